/**
 * Chooses the partition of a record. With a key: by murmur2, as the Java client does, so that all clients agree. Without a key: one
 * random partition until it received a batch's worth of bytes, then another (KIP-480, KIP-794).
 */
import type { Random } from '@millrace/platform';

/**
 * Returns a partition from 0 to `partitionCount` - 1. `key` and `value` are the bytes that will be written, valid only during the
 * call. It is not called for records that name their partition.
 */
export type Partitioner = (topic: string, key: Uint8Array | null, value: Uint8Array | null, partitionCount: number) => number;

/** The partition that a topic's records without a key currently go to. */
export class StickyPartition {
  readonly #random: Random;
  readonly #switchBytes: number;
  #partition = -1;
  #bytes = 0;

  constructor(random: Random, switchBytes: number) {
    this.#random = random;
    this.#switchBytes = Math.max(1, switchBytes);
  }

  mustSwitch(partitionCount: number): boolean {
    return this.#partition < 0 || this.#partition >= partitionCount || this.#bytes >= this.#switchBytes;
  }

  /** `available` lists the partitions that have a leader; if none has one, all are used. `queues` has the batches that wait, by partition. */
  switch(partitionCount: number, available: readonly number[], queues: readonly { readonly waiting: readonly unknown[] }[]): void {
    this.#bytes = 0;
    const others = available.length > 1 ? available.filter((partition) => partition !== this.#partition) : available;
    const backlogs = others.map((partition) => queues[partition]?.waiting.length ?? 0);
    this.#partition = others.length === 0 ? this.#random.below(partitionCount) : others[this.#pick(backlogs)]!;
  }

  /** Counts a record, and returns its partition. */
  add(recordBytes: number): number {
    this.#bytes += recordBytes;
    return this.#partition;
  }

  /** The longer a queue, the less likely its partition: a slow broker gets fewer records. */
  #pick(backlogs: readonly number[]): number {
    const ceiling = backlogs.reduce((most, backlog) => Math.max(most, backlog), 0) + 1;
    let left = this.#random.below(backlogs.reduce((sum, backlog) => sum + ceiling - backlog, 0));
    return backlogs.findIndex((backlog) => (left -= ceiling - backlog) < 0);
  }
}
