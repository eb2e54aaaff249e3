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
  /** -1 if the request did not have it. */
  brokerEpoch: number;
  /** Fit until the follower reports otherwise, which one of Apache Kafka never does. */
  health: ReplicaHealth;
}

/** The state of a partition in the metadata. */
export interface ReplicaAssignment {
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
}

export class InSyncReplicas {
  readonly #nodeId: number;
  readonly #followers = new Map<number, FollowerProgress>();
  #assignment: ReplicaAssignment;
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

  get partitionEpoch(): number {
    return this.#assignment.partitionEpoch;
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
    return this.#followers.get(id);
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
    const progress = this.#followers.get(id);
    if (progress === undefined) return false;
    if (brokerEpoch !== progress.brokerEpoch && !this.#assignment.isr.includes(id)) this.#forgetPace(id);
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
    for (const id of this.#assignment.isr) lowest = Math.min(lowest, this.#offsetOf(id, ownOffset));
    if (this.#pending !== null) for (const id of this.#pending) lowest = Math.min(lowest, this.#offsetOf(id, ownOffset));
    return lowest;
  }

  /**
   * Returns the lowest offset of the followers that keep pace with the leader but are not in sync yet; Infinity without any. The high
   * watermark waits for them. Under steady writes it would otherwise always be one round trip ahead, and they could never join.
   */
  lowestJoining(maxLagMs: number, now: number, isEligible: (id: number, brokerEpoch: number) => boolean): number {
    let lowest = Infinity;
    for (const [id, { lastCaughtUpMs, brokerEpoch, logEndOffset }] of this.#followers) {
      if (this.#assignment.isr.includes(id) || now - lastCaughtUpMs > maxLagMs) continue;
      if (isEligible(id, brokerEpoch)) lowest = Math.min(lowest, logEndOffset);
    }
    return lowest;
  }

  /** Returns the in-sync set with this follower added, or null if it cannot join now. */
  withJoining(id: number, highWatermark: number, epochStartOffset: number): readonly number[] | null {
    const progress = this.#followers.get(id);
    if (progress === undefined || this.#pending !== null || this.#assignment.isr.includes(id)) return null;
    if (progress.logEndOffset < Math.max(highWatermark, epochStartOffset)) return null;
    return [...this.#assignment.isr, id];
  }

  /** Returns the in-sync set without followers that have lagged for longer than `maxLagMs`, or null if none has. */
  withoutLagging(leaderEndOffset: number, maxLagMs: number, now: number): readonly number[] | null {
    if (this.#pending !== null) return null;
    const keep = this.#assignment.isr.filter((id) => {
      const progress = this.#followers.get(id);
      return progress === undefined || progress.logEndOffset === leaderEndOffset || now - progress.lastCaughtUpMs <= maxLagMs;
    });
    return keep.length === this.#assignment.isr.length ? null : keep;
  }

  /** Call this with each fetch of a follower. */
  recordHealth(id: number, health: ReplicaHealth): void {
    const progress = this.#followers.get(id);
    if (progress === undefined || progress.health === health) return;
    progress.health = health;
    this.#hasUnfitFollower = [...this.#followers.values()].some((follower) => follower.health !== 'fit');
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
    const progress = this.#followers.get(id);
    if (progress === undefined) return;
    progress.lastCaughtUpMs = -Infinity;
    progress.lastFetchMs = -1;
  }

  #healthOf(id: number, ownHealth: ReplicaHealth): ReplicaHealth {
    return id === this.#nodeId ? ownHealth : (this.#followers.get(id)?.health ?? 'fit');
  }

  #offsetOf(id: number, ownOffset: number): number {
    return id === this.#nodeId ? ownOffset : (this.#followers.get(id)?.logEndOffset ?? -1);
  }

  #track(now: number): void {
    const { replicas, isr } = this.#assignment;
    for (const id of replicas) {
      if (id === this.#nodeId || this.#followers.has(id)) continue;
      this.#followers.set(id, {
        logEndOffset: -1,
        logStartOffset: -1,
        lastFetchMs: -1,
        lastCaughtUpMs: isr.includes(id) ? now : -Infinity,
        leaderEndOffset: -1,
        brokerEpoch: -1,
        health: 'fit',
      });
    }
    for (const id of this.#followers.keys()) if (!replicas.includes(id)) this.#followers.delete(id);
  }
}
