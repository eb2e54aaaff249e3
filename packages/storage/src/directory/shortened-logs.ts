/**
 * The partitions of a log directory that have lost records while the broker was down, with the offsets that they had reached.
 * The other checkpoints soon describe the shorter logs, but the next election may be several restarts away.
 */
import type { LogEnvironment } from '../log/log-config.js';
import { isDiskFull } from '../storage-error.js';
import { parseDirectoryName } from './directory-names.js';
import { OffsetCheckpoint, type PartitionOffset } from './offset-checkpoint.js';

export const SHORTENED_LOGS_FILE = 'shortened-offset-checkpoint';

export class ShortenedLogs {
  readonly #environment: LogEnvironment;
  readonly #checkpoint: OffsetCheckpoint;
  readonly #formerEnds = new Map<string, PartitionOffset>();

  constructor(environment: LogEnvironment, directory: string) {
    this.#environment = environment;
    this.#checkpoint = new OffsetCheckpoint(environment.files, `${directory}/${SHORTENED_LOGS_FILE}`, () => [...this.#formerEnds.values()]);
  }

  read(): void {
    for (const [name, offset] of this.#checkpoint.read(this.#environment.logger)) this.#set(name, offset);
  }

  /** 0 for a partition that has lost nothing. */
  formerEnd(name: string): number {
    return this.#formerEnds.get(name)?.offset ?? 0;
  }

  /** Blocks until the offsets, which are given by directory name, are durable. */
  add(formerEnds: ReadonlyMap<string, number>): void {
    for (const [name, offset] of formerEnds) this.#set(name, Math.max(offset, this.formerEnd(name)));
    if (formerEnds.size > 0) this.#save();
  }

  keepOnly(isNeeded: (topic: string, partition: number) => boolean): void {
    const { size } = this.#formerEnds;
    for (const [name, { topic, partition }] of this.#formerEnds) if (!isNeeded(topic, partition)) this.#formerEnds.delete(name);
    if (this.#formerEnds.size < size) this.#save();
  }

  #set(name: string, offset: number): void {
    const parsed = parseDirectoryName(name);
    if (parsed.kind === 'log') this.#formerEnds.set(name, { topic: parsed.topic, partition: parsed.partition, offset });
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
