/**
 * Finds the partitions of a fetch session that can have news, so that a request costs nothing for the others. A partition is quiet from a read
 * without news until it reports data, or a request names it.
 */
import type { FetchPartition } from './fetch-session-cache.js';
import type { DataWaiter, Partition } from './partition.js';

export class QuietPartitions {
  /** The fetch that waits. It hears of each quiet partition that reports data. */
  waiter: DataWaiter | null = null;
  /** The partitions that are not quiet. */
  readonly awake: Set<FetchPartition>;
  readonly #watches = new Map<FetchPartition, DataWaiter & { readonly source: Partition }>();

  constructor(partitions: Iterable<FetchPartition>) {
    this.awake = new Set(partitions);
  }

  settle(partition: FetchPartition, source: Partition): void {
    if (this.#watches.get(partition)?.source === source) return;
    this.forget(partition);
    const watch = { source, moreData: (): void => this.#report(partition) };
    this.#watches.set(partition, watch);
    source.watchData(watch);
  }

  wake(partition: FetchPartition): void {
    this.#unwatch(partition);
    this.awake.add(partition);
  }

  forget(partition: FetchPartition): void {
    this.#unwatch(partition);
    this.awake.delete(partition);
  }

  /** Ends the wait of an earlier fetch. There can be one on another connection. */
  dismiss(): void {
    const { waiter } = this;
    this.waiter = null;
    waiter?.moreData();
  }

  close(): void {
    this.dismiss();
    for (const partition of this.#watches.keys()) this.#unwatch(partition);
  }

  #report(partition: FetchPartition): void {
    this.wake(partition);
    this.waiter?.moreData();
  }

  #unwatch(partition: FetchPartition): void {
    const watch = this.#watches.get(partition);
    watch?.source.unwatchData(watch);
    this.#watches.delete(partition);
  }
}
