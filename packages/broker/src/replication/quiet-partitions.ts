/**
 * Finds the partitions of a fetch session that can have news, so that a request costs nothing for the others. A partition is quiet from a read
 * without news until it reports data, or a request names it.
 */
import type { FetchPartition } from './fetch-session-cache.js';
import type { DataWaiter, Partition } from './partition.js';

/** A session whose client has gone must not cost each append a call for ever. */
const MAX_UNREAD_REPORTS = 64;

interface Watch extends DataWaiter {
  readonly source: Partition;
  unreadReports: number;
}

export class QuietPartitions {
  /** The fetch that waits. It hears of each partition that reports data after a read. */
  waiter: DataWaiter | null = null;
  /** The partitions that are not quiet. */
  readonly awake: Set<FetchPartition>;
  readonly #watches = new Map<FetchPartition, Watch>();

  constructor(partitions: Iterable<FetchPartition>) {
    this.awake = new Set(partitions);
  }

  /** Call it after each read of a partition. @param source null if the partition is not on this node */
  noteRead(partition: FetchPartition, source: Partition | null, isQuiet: boolean): void {
    const watch = this.#watches.get(partition);
    if (watch?.source === source) watch.unreadReports = 0;
    else this.#watch(partition, source);
    if (isQuiet) this.awake.delete(partition);
    else this.awake.add(partition);
  }

  wake(partition: FetchPartition): void {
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

  #watch(partition: FetchPartition, source: Partition | null): void {
    this.#unwatch(partition);
    if (source === null) return;
    const watch: Watch = { source, unreadReports: 0, moreData: () => this.#report(partition, watch) };
    this.#watches.set(partition, watch);
    source.watchData(watch);
  }

  #report(partition: FetchPartition, watch: Watch): void {
    this.awake.add(partition);
    watch.unreadReports++;
    // A replica that has left this node does not lead, and its watch would keep its log in memory. The next read watches again.
    if (watch.unreadReports > MAX_UNREAD_REPORTS || !watch.source.isLeader) this.#unwatch(partition);
    this.waiter?.moreData();
  }

  #unwatch(partition: FetchPartition): void {
    const watch = this.#watches.get(partition);
    watch?.source.unwatchData(watch);
    this.#watches.delete(partition);
  }
}
