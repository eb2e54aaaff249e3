/**
 * The leader's view of the replicas of its partition: the progress of each follower, the in-sync set, and the change of this set that was
 * requested from the controller (KIP-497). Has no clock and sends nothing: callers pass the time and carry out the returned changes.
 */
import assert from 'node:assert';
import { isHealthier, type ReplicaHealth } from './replica-health.js';

/** The progress of a follower, according to its Fetch requests. */
export interface FollowerProgress {
  /** -1 before its first fetch in this leader epoch. */
  logEndOffset: number;
  logStartOffset: number;
  lastFetchMs: number;
  /** The last time at which it had all records of the leader. */
  lastCaughtUpMs: number;
  /** The leader's log end at the time of the last fetch. */
  leaderEndOffset: number;
  /** The offset of the last response with records; -1 before the first. */
  sentOffset: number;
  /** -1 if the request did not have it. */
  brokerEpoch: number;
  /** Fit until the follower reports otherwise, which one of Apache Kafka never does. */
  health: ReplicaHealth;
}

interface Follower extends FollowerProgress {
  readonly id: number;
  /** Whether it is in the committed in-sync set. */
  isInSync: boolean;
}

/** Partitions without followers share this array, so that it stays in the processor's cache. */
const noFollowers: readonly Follower[] = [];

/** The state of a partition in the metadata. */
export interface ReplicaAssignment {
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
}

export class InSyncReplicas {
  readonly #nodeId: number;
  #assignment: ReplicaAssignment;
  /** `#track` derives these four from the assignment. Each batch reads them, and the assignment's arrays would cost it several cache misses. */
  #followers = noFollowers;
  #inSyncCount = 0;
  #count = 0;
  #partitionEpoch = -1;
  /** The requested in-sync set, as long as the controller may still apply it. */
  #pending: readonly number[] | null = null;
  #hasUnfitFollower = false;

  /** @param now monotonic time; members of the in-sync set count as caught up at this time */
  constructor(nodeId: number, assignment: ReplicaAssignment, now: number) {
    this.#nodeId = nodeId;
    this.#assignment = assignment;
    this.#track(now);
  }

  /** The committed in-sync set, including this node. */
  get isr(): readonly number[] {
    return this.#assignment.isr;
  }

  /** All replicas, including this node. */
  get all(): readonly number[] {
    return this.#assignment.replicas;
  }

  /** The length of `isr`. */
  get inSyncCount(): number {
    return this.#inSyncCount;
  }

  /** The length of `all`. */
  get count(): number {
    return this.#count;
  }

  get partitionEpoch(): number {
    return this.#partitionEpoch;
  }

  /** The in-sync set that the controller may apply at any moment; null if no change is pending. */
  get requestedIsr(): readonly number[] | null {
    return this.#pending;
  }

  get hasPendingChange(): boolean {
    return this.#pending !== null;
  }

  get hasUnfitFollower(): boolean {
    return this.#hasUnfitFollower;
  }

  follower(id: number): FollowerProgress | undefined {
    return this.#find(id);
  }

  /** Whether this broker is a follower in the committed in-sync set. */
  hasInSyncFollower(id: number): boolean {
    return this.#find(id)?.isInSync === true;
  }

  /** Applies the metadata, unless this leader already got something newer from the controller. A newer state ends a requested change. */
  update(assignment: ReplicaAssignment, now: number): void {
    if (assignment.partitionEpoch < this.#assignment.partitionEpoch) return;
    if (assignment.partitionEpoch > this.#assignment.partitionEpoch) this.#pending = null;
    for (const id of this.#assignment.isr) if (!assignment.isr.includes(id)) this.#forgetPace(id);
    this.#assignment = assignment;
    this.#track(now);
  }

  /** Records that a follower has all records before `fetchOffset`. Returns false if it is not a replica of this partition. */
  recordFetch(id: number, brokerEpoch: number, fetchOffset: number, logStartOffset: number, leaderEndOffset: number, now: number): boolean {
    const progress = this.#find(id);
    if (progress === undefined) return false;
    if (brokerEpoch !== progress.brokerEpoch && !progress.isInSync) this.#forgetPace(id);
    if (fetchOffset >= leaderEndOffset) progress.lastCaughtUpMs = now;
    // It now has all that the leader had at the last fetch, so it was caught up at that time.
    else if (progress.lastFetchMs >= 0 && fetchOffset >= progress.leaderEndOffset) {
      progress.lastCaughtUpMs = Math.max(progress.lastCaughtUpMs, progress.lastFetchMs);
    }
    progress.logEndOffset = fetchOffset;
    progress.logStartOffset = logStartOffset;
    progress.leaderEndOffset = leaderEndOffset;
    progress.lastFetchMs = now;
    progress.brokerEpoch = brokerEpoch;
    return true;
  }

  /**
   * Returns the offset up to which all in-sync replicas have the log. While a change is requested, both the old and the new set count: a
   * replica that is joining must have the records too, and one that is leaving is still waited for.
   */
  highWatermark(ownOffset: number): number {
    let lowest = ownOffset;
    for (const { isInSync, logEndOffset } of this.#followers) if (isInSync) lowest = Math.min(lowest, logEndOffset);
    if (this.#pending !== null) for (const id of this.#pending) lowest = Math.min(lowest, this.#offsetOf(id, ownOffset));
    return lowest;
  }

  /**
   * Returns the lowest offset of the followers that keep pace with the leader but are not in sync yet; Infinity without any. The high
   * watermark waits for them. Under steady writes it would otherwise always be one round trip ahead, and they could never join.
   */
  lowestJoining(maxLagMs: number, now: number, isEligible: (id: number, brokerEpoch: number) => boolean): number {
    let lowest = Infinity;
    for (const { id, isInSync, lastCaughtUpMs, brokerEpoch, logEndOffset } of this.#followers) {
      if (isInSync || now - lastCaughtUpMs > maxLagMs) continue;
      if (isEligible(id, brokerEpoch)) lowest = Math.min(lowest, logEndOffset);
    }
    return lowest;
  }

  /** Returns the in-sync set with this follower added, or null if it cannot join now. */
  withJoining(id: number, highWatermark: number, epochStartOffset: number): readonly number[] | null {
    const progress = this.#find(id);
    if (progress === undefined || this.#pending !== null || progress.isInSync) return null;
    if (progress.logEndOffset < Math.max(highWatermark, epochStartOffset)) return null;
    return [...this.#assignment.isr, id];
  }

  /** Returns the in-sync set without followers that have lagged for longer than `maxLagMs`, or null if none has. */
  withoutLagging(leaderEndOffset: number, maxLagMs: number, now: number): readonly number[] | null {
    if (this.#pending !== null) return null;
    const keep = this.#assignment.isr.filter((id) => {
      const progress = this.#find(id);
      return progress === undefined || progress.logEndOffset === leaderEndOffset || now - progress.lastCaughtUpMs <= maxLagMs;
    });
    return keep.length === this.#assignment.isr.length ? null : keep;
  }

  /** Call this with each fetch of a follower. */
  recordHealth(id: number, health: ReplicaHealth): void {
    const progress = this.#find(id);
    if (progress === undefined || progress.health === health) return;
    progress.health = health;
    this.#hasUnfitFollower = this.#followers.some((follower) => follower.health !== 'fit');
  }

  /** Whether at least `minIsr` healthier replicas are in sync. Such a replica must not be, because it would only delay the others. */
  isDispensable(id: number, ownHealth: ReplicaHealth, minIsr: number): boolean {
    const health = this.#healthOf(id, ownHealth);
    if (health === 'fit') return false;
    return this.#assignment.isr.filter((other) => isHealthier(this.#healthOf(other, ownHealth), health)).length >= minIsr;
  }

  /** Returns the in-sync set without its dispensable followers, or null if it has none. */
  withoutUnfit(ownHealth: ReplicaHealth, minIsr: number): readonly number[] | null {
    const keep = this.#assignment.isr.filter((id) => id === this.#nodeId || !this.isDispensable(id, ownHealth, minIsr));
    return keep.length === this.#assignment.isr.length ? null : keep;
  }

  /** Call this when the set is requested from the controller. */
  request(isr: readonly number[]): void {
    // The high watermark would stop waiting for the members of the earlier request, which the controller may still apply.
    assert(this.#pending === null, 'an in-sync set is requested while another request is pending');
    assert(isr.length > 0 && isr.every((id) => this.all.includes(id)), 'a requested in-sync set must consist of replicas');
    this.#pending = isr;
  }

  /** The controller did not make the requested change, so the committed set is valid. */
  abandonRequest(): void {
    this.#pending = null;
  }

  /** A follower that was away or has restarted may be far behind. Until it has caught up again, producers must not wait for it. */
  #forgetPace(id: number): void {
    const progress = this.#find(id);
    if (progress === undefined) return;
    progress.lastCaughtUpMs = -Infinity;
    progress.lastFetchMs = -1;
  }

  #find(id: number): Follower | undefined {
    for (const follower of this.#followers) if (follower.id === id) return follower;
    return undefined;
  }

  #healthOf(id: number, ownHealth: ReplicaHealth): ReplicaHealth {
    return id === this.#nodeId ? ownHealth : (this.#find(id)?.health ?? 'fit');
  }

  #offsetOf(id: number, ownOffset: number): number {
    return id === this.#nodeId ? ownOffset : (this.#find(id)?.logEndOffset ?? -1);
  }

  #track(now: number): void {
    const { replicas, isr, partitionEpoch } = this.#assignment;
    // The high watermark would not wait for another member.
    assert(
      isr.every((id) => replicas.includes(id)),
      'an in-sync set must consist of replicas',
    );
    const ids = replicas.filter((id) => id !== this.#nodeId);
    const followers = ids.map((id) => this.#find(id) ?? newFollower(id, isr.includes(id) ? now : -Infinity));
    for (const follower of followers) follower.isInSync = isr.includes(follower.id);
    this.#followers = followers.length === 0 ? noFollowers : followers;
    this.#inSyncCount = isr.length;
    this.#count = replicas.length;
    this.#partitionEpoch = partitionEpoch;
  }
}

function newFollower(id: number, lastCaughtUpMs: number): Follower {
  return {
    id,
    isInSync: false,
    logEndOffset: -1,
    logStartOffset: -1,
    lastFetchMs: -1,
    lastCaughtUpMs,
    leaderEndOffset: -1,
    sentOffset: -1,
    brokerEpoch: -1,
    health: 'fit',
  };
}
