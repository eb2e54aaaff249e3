/**
 * The partitions of a log directory that have lost records while the broker was down, with the offsets that they had reached.
 * The other checkpoints soon describe the shorter logs, but the next election may be several restarts away.
 */
import type { LogEnvironment } from '../log/log-config.js';
import { isDiskFull } from '../storage-error.js';
import { parseDirectoryName } from './directory-names.js';
import { OffsetCheckpoint, type PartitionOffset } from './offset-checkpoint.js';

export const SHORTENED_LOGS_FILE = 'shortened-offset-checkpoint';

/** A power failure takes only records that were not synced. Synced ones are lost to an operator or to a damaged disk. */
export type RecordLoss = 'synced' | 'unsynced';

/** Where a log ended, as far as it was synced, and as far as it was only committed. */
export type FormerEnds = Readonly<Record<RecordLoss, number>>;

const NO_ENDS: FormerEnds = { synced: 0, unsynced: 0 };

/** No topic can have a colon in its name. */
const UNSYNCED_PREFIX = 'unsynced:';

export class ShortenedLogs {
  readonly #environment: LogEnvironment;
  readonly #checkpoint: OffsetCheckpoint;
  readonly #logs = new Map<string, { topic: string; partition: number; ends: FormerEnds }>();
  #hasGrown = false;

  constructor(environment: LogEnvironment, directory: string) {
    this.#environment = environment;
    this.#checkpoint = new OffsetCheckpoint(environment.files, `${directory}/${SHORTENED_LOGS_FILE}`, () => this.#entries());
  }

  /** Whether this start has found that a partition lacks records, as after an operator has restored a copy. */
  get hasGrown(): boolean {
    return this.#hasGrown;
  }

  read(): void {
    for (const [name, offset] of this.#checkpoint.read(this.#environment.logger)) {
      if (name.startsWith(UNSYNCED_PREFIX)) this.#raise(name.slice(UNSYNCED_PREFIX.length), { unsynced: offset });
      else this.#raise(name, { synced: offset });
    }
  }

  /** Both are 0 for a partition that has lost nothing. */
  formerEnds(name: string): FormerEnds {
    return this.#logs.get(name)?.ends ?? NO_ENDS;
  }

  /** Blocks until the offsets, which are given by directory name, are durable. */
  add(formerEnds: ReadonlyMap<string, Partial<FormerEnds>>): void {
    if (formerEnds.size === 0) return;
    this.#hasGrown = true;
    for (const [name, ends] of formerEnds) this.#raise(name, ends);
    this.#save();
  }

  keepOnly(isNeeded: (topic: string, partition: number) => boolean): void {
    const { size } = this.#logs;
    for (const [name, { topic, partition }] of this.#logs) if (!isNeeded(topic, partition)) this.#logs.delete(name);
    if (this.#logs.size < size) this.#save();
  }

  #raise(name: string, { synced = 0, unsynced = 0 }: Partial<FormerEnds>): void {
    const parsed = parseDirectoryName(name);
    if (parsed.kind !== 'log') return;
    const known = this.formerEnds(name);
    const ends = { synced: Math.max(synced, known.synced), unsynced: Math.max(unsynced, known.unsynced) };
    this.#logs.set(name, { topic: parsed.topic, partition: parsed.partition, ends });
  }

  #entries(): PartitionOffset[] {
    return [...this.#logs.values()].flatMap(({ topic, partition, ends }) => [
      { topic, partition, offset: ends.synced },
      { topic: UNSYNCED_PREFIX + topic, partition, offset: ends.unsynced },
    ]);
  }

  #save(): void {
    try {
      this.#checkpoint.writeNow();
    } catch (error) {
      // A full disk keeps the other checkpoints as they are too, so the next start finds the same losses.
      if (!isDiskFull(error)) throw error;
    }
  }
}

/** Compares the loaded logs with the checkpoints. All maps are keyed by directory name. */
export function findShortened(
  logs: ReadonlyMap<string, { readonly logEndOffset: number }>,
  recoveryPoints: ReadonlyMap<string, number>,
  highWatermarks: ReadonlyMap<string, number>,
): Map<string, Partial<FormerEnds>> {
  const found = new Map<string, Partial<FormerEnds>>();
  for (const name of new Set([...recoveryPoints.keys(), ...highWatermarks.keys()])) {
    const ends = { synced: recoveryPoints.get(name) ?? 0, unsynced: highWatermarks.get(name) ?? 0 };
    if (lossOf(ends, logs.get(name)?.logEndOffset ?? 0) !== null) found.set(name, ends);
  }
  return found;
}

export function lossOf({ synced, unsynced }: FormerEnds, logEndOffset: number): RecordLoss | null {
  if (logEndOffset < synced) return 'synced';
  return logEndOffset < unsynced ? 'unsynced' : null;
}
