/** Reads where the records of a source come from. JavaScript can omit or misspell the two members that the type requires. */
import type { Logger } from '@millrace/platform';
import type { SourcePosition, SourceRecord } from '../connector.js';

export interface RecordPosition {
  readonly partition: SourcePosition | null;
  readonly offset: SourcePosition | null;
}

type Member = 'sourcePartition' | 'sourceOffset';

const effects: Readonly<Record<Member, string>> = {
  sourcePartition: 'its offset is not stored',
  sourceOffset: 'it removes the stored offset of its sourcePartition',
};

export class RecordPositions {
  readonly #logger: Logger;
  readonly #reported = new Set<Member>();

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** An omitted member is null. That shows only after a restart, so the first record without it gets a warning. */
  of(record: Pick<SourceRecord, 'topic'> & Partial<Pick<SourceRecord, Member>>): RecordPosition {
    const { topic, sourcePartition, sourceOffset } = record;
    if (sourcePartition === undefined) this.#report('sourcePartition', topic);
    else if (sourcePartition !== null && sourceOffset === undefined) this.#report('sourceOffset', topic);
    return { partition: sourcePartition ?? null, offset: sourceOffset ?? null };
  }

  #report(member: Member, topic: string): void {
    if (this.#reported.has(member)) return;
    this.#reported.add(member);
    const effect = `a record of a source has no ${member}, so ${effects[member]}, and a restart may repeat or skip records`;
    this.#logger.warn(`${effect}; set ${member}, or pass null if you mean that`, { topic });
  }
}
