/**
 * Finds the partitions of a fetch session that can have news, so that a request costs nothing for the others. A partition is quiet from a read
 * without news until it reports data, or a request names it.
 */
import type { FetchPartition } from './fetch-session-cache.js';
import type { DataChange, DataWaiter, Partition } from './partition.js';

/** A session whose client has gone must not cost each append a call for ever. */
const MAX_UNREAD_REPORTS = 64;

/** A partition is deferred if its only news is a high watermark for a follower, which the next records of the partition can take along. */
export type Activity = 'quiet' | 'deferred' | 'awake';

/** With a replica selector, consumers wait at a follower for the high watermark, so that follower is `eager`. */
export type FetcherKind = 'consumer' | 'follower' | 'eager';

/** The state of one partition of a session. */
export class PartitionWatch implements DataWaiter {
  readonly requested: FetchPartition;
  activity: Activity = 'quiet';
  /** Since when the follower lacks a high watermark; null if it does not. */
  owedSinceMs: number | null = null;
  isListed = false;
  readonly #session: QuietPartitions;
  #source: Partition | null = null;
  #unreadReports = 0;

  constructor(session: QuietPartitions, requested: FetchPartition) {
    this.#session = session;
    this.requested = requested;
  }

  /** The replica of the last read, for as long as it reports its changes. */
  get source(): Partition | null {
    return this.#source;
  }

  /** Call it after each read. @param source null if the partition is not on this node */
  follow(source: Partition | null): void {
    this.#unreadReports = 0;
    if (source === this.#source) return;
    this.#source?.unwatchData(this);
    this.#source = source;
    source?.watchData(this);
  }

  moreData(change?: DataChange): void {
    const session = this.#session;
    if (change === 'written' && session.fetcher === 'consumer') return;
    // A replica that has left this node does not lead, and its watch would keep its log in memory. The next read watches again.
    if (++this.#unreadReports > MAX_UNREAD_REPORTS || this.#source?.isLeader !== true) this.follow(null);
    const mayWait = change === 'committed' && session.fetcher === 'follower' && this.#source?.isHighWatermarkUrgent === false;
    if (this.activity !== 'awake') session.set(this.requested, mayWait ? 'deferred' : 'awake');
    session.waiter?.moreData();
  }
}

export class QuietPartitions {
  /** The fetch that waits. It hears of each partition that reports data after a read. */
  waiter: DataWaiter | null = null;
  fetcher: FetcherKind = 'eager';
  /** All partitions that are not quiet, and those that have become quiet since the last `list`. */
  readonly #listed: PartitionWatch[] = [];

  /** Since when the follower lacks the oldest high watermark; Infinity if it has all. */
  get owedSinceMs(): number {
    let oldest = Infinity;
    for (const { owedSinceMs } of this.#listed) if (owedSinceMs !== null && owedSinceMs < oldest) oldest = owedSinceMs;
    return oldest;
  }

  set(partition: FetchPartition, activity: Activity): PartitionWatch {
    const watch = (partition.watch ??= new PartitionWatch(this, partition));
    watch.activity = activity;
    if (activity === 'quiet') watch.owedSinceMs = null;
    else if (!watch.isListed) {
      watch.isListed = true;
      this.#listed.push(watch);
    }
    return watch;
  }

  /** The partitions that are awake, or were deferred for at least `deferMs`. */
  list(nowMs: number, deferMs: number): FetchPartition[] {
    const due: FetchPartition[] = [];
    const listed = this.#listed;
    let kept = 0;
    for (const watch of listed) {
      watch.isListed = watch.activity !== 'quiet';
      if (!watch.isListed) continue;
      listed[kept++] = watch;
      if (watch.activity === 'deferred') watch.owedSinceMs ??= nowMs;
      if (watch.activity === 'awake' || nowMs - watch.owedSinceMs! >= deferMs) due.push(watch.requested);
    }
    while (listed.length > kept) listed.pop();
    return due;
  }

  forget(partition: FetchPartition): void {
    this.set(partition, 'quiet').follow(null);
  }

  /** Ends the wait of an earlier fetch. There can be one on another connection. */
  dismiss(): void {
    const { waiter } = this;
    this.waiter = null;
    waiter?.moreData();
  }
}
