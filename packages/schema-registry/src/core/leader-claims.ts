/**
 * Decides which writer's records count. A leader claims the log with a NOOP that has a higher epoch and the leader's name, and signs
 * its records with both. After a later claim, every reader ignores records that an earlier leader still writes. Records without a
 * signature, such as those of Confluent's registry, always count. So a leader that does not know yet that it was replaced does no
 * harm, and learns it by reading its own ignored record.
 */
export interface Writer {
  readonly epoch: number;
  readonly name: string;
}

/** The header with the leader's signature. Other registries ignore it. */
export const WRITER_HEADER = 'millrace.writer';

export type Verdict = 'applies' | 'void';

export class LeaderClaims {
  #current: Writer = { epoch: 0, name: '' };
  /**
   * Keys whose last record is ignored. Compaction would keep that record instead of the valid one, so the leader writes the valid
   * one again.
   */
  readonly #spoiled = new Set<string>();

  get current(): Writer {
    return this.#current;
  }

  get spoiledKeys(): readonly string[] {
    return [...this.#spoiled];
  }

  /**
   * Judges the next record of the log. `key` is null for records without a meaningful key. If a claim was compacted away, the first
   * record with its signature stands for it.
   */
  judge(writer: Writer | null, key: string | null): Verdict {
    const verdict = this.#allows(writer) ? 'applies' : 'void';
    if (key === null) return verdict;
    if (verdict === 'void') this.#spoiled.add(key);
    else this.#spoiled.delete(key);
    return verdict;
  }

  #allows(writer: Writer | null): boolean {
    if (writer === null) return true;
    if (writer.epoch > this.#current.epoch) this.#current = writer;
    return writer.epoch === this.#current.epoch && writer.name === this.#current.name;
  }
}

export function writerText({ epoch, name }: Writer): string {
  return `${epoch}:${name}`;
}

/** Returns null if the text is not a signature. */
export function parseWriter(text: string): Writer | null {
  const match = /^(\d{1,15}):(.+)$/s.exec(text);
  return match === null ? null : { epoch: Number(match[1]), name: match[2] ?? '' };
}
