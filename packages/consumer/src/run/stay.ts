/**
 * How long a member stays in its group after its run. Only a member can commit to a group that has others, but nobody reads its partitions
 * meanwhile. After a short delay it leaves, unless it has one of these reasons:
 *
 * | reason        | the application may still            | limit                                                           |
 * | ------------- | ------------------------------------ | --------------------------------------------------------------- |
 * | `short runs`  | run again, too briefly for a join    | `maxPollIntervalMs`                                             |
 * | `uncommitted` | flush and commit its handled records | `commitWaitMs`, and `stopTimeoutMs` once the group waits        |
 * | `failure`     | commit past the failed record        | the shorter of those two                                        |
 *
 * A reason never keeps the process alive: when that has nothing else to do, no commit can follow, and the member leaves.
 */
import { fetchCommitted, partitionKey, type NetworkClient, type OffsetToCommit } from '@millrace/network-client';
import { beforeExit, withTimeout } from '@millrace/network-client/internal';
import type { Timer } from '@millrace/platform';
import { warn } from '@millrace/platform/internal/warnings';
import type { Assignment } from '../assignment.js';
import type { ConsumerSettings } from '../consumer-options.js';
import type { GroupMembership } from '../group/group-membership.js';
import type { PartitionState } from '../partition-state.js';

/** Time for a commit of any offsets, and for the `close` that says whether a static member leaves for good. */
export const LEAVE_DELAY_MS = 5_000;
/** With automatic commits, it only saves a rebalance if the next call follows at once. */
const SHORT_LEAVE_DELAY_MS = 1_000;
const REVIEW_INTERVAL_MS = 2_000;
/** Connections keep the process alive, so they must close between two heartbeats. */
const IDLE_MS = 25;
/** Without a response to its last lookup, the consumer keeps its positions. */
const LAST_LOOKUP_MS = 3_000;

type Reason = 'short runs' | 'uncommitted' | 'failure';

export interface RunEnd {
  readonly hasFailed: boolean;
  readonly stopTimeoutMs: number;
  readonly commitWaitMs: number | null;
}

export interface StayParts extends RunEnd {
  readonly client: NetworkClient;
  readonly settings: ConsumerSettings;
  readonly assigned: Assignment;
  readonly membership: GroupMembership;
  readonly runsAgain: boolean;
  /** The application has chosen its start with a seek, and has never called `commit`. */
  readonly hasOwnOffsets: boolean;
  leave(): void;
}

export class Stay {
  /** The lookup at the end, while it is under way. Polls and automatic commits must wait for it. Never rejects. */
  lastLookup: Promise<void> | null = null;
  readonly #parts: StayParts;
  readonly #sinceMs: number;
  readonly #forgetExit: () => void;
  readonly #sought = new WeakSet<PartitionState>();
  /** Null after the end. */
  #timer: Timer | null;
  #reason: Reason | null = null;
  #awaitedSinceMs = Infinity;
  #hasCommitted = false;
  #hasLookedUp = false;

  constructor(parts: StayParts) {
    const { clock, timers } = parts.client.platform;
    const { enableAutoCommit, groupInstanceId } = parts.settings;
    const delayMs = enableAutoCommit && groupInstanceId === null ? SHORT_LEAVE_DELAY_MS : LEAVE_DELAY_MS;
    this.#parts = parts;
    this.#sinceMs = clock.monotonic();
    this.#timer = timers.schedule(Math.min(delayMs, parts.commitWaitMs ?? Infinity), () => void this.#review());
    this.#forgetExit = beforeExit(() => this.#leave());
    // Later lookups recognize a new commit by these offsets.
    if (!enableAutoCommit && !parts.runsAgain) void this.#refresh();
  }

  onSeek(state: PartitionState): void {
    this.#sought.add(state);
  }

  onCommit(given: readonly OffsetToCommit[]): void {
    this.#hasCommitted = true;
    if (this.#reason === null || this.#timer === null) return;
    for (const { topic, partition, offset } of given) {
      const state = this.#parts.assigned.get(partitionKey(topic, partition));
      if (state !== undefined) this.#move(state, offset);
    }
  }

  /** Ends without leaving. `next` is what the consumer is about to do. */
  end(next: 'read' | 'leave'): void {
    const awaitsCommit = this.#reason === 'uncommitted' || this.#reason === 'failure';
    const needsPositions = next === 'read' || this.#parts.settings.enableAutoCommit;
    if (this.#timer !== null && awaitsCommit && needsPositions) this.lastLookup = this.#lookUpLast();
    this.#timer?.cancel();
    this.#timer = null;
    this.#forgetExit();
  }

  async #review(): Promise<void> {
    const { client, settings, membership, hasFailed } = this.#parts;
    const { clock, timers, logger } = client.platform;
    if (!settings.enableAutoCommit || this.#findReason() === 'failure') await this.#refresh();
    if (this.#timer === null) return;
    // Many services only log a failed run, and the other members must then go on without it.
    const isAwaited = membership.isAwaited || (hasFailed && !membership.isAlone);
    if (isAwaited) this.#awaitedSinceMs = Math.min(this.#awaitedSinceMs, clock.monotonic());
    const reason = this.#findReason();
    if (reason === null || clock.monotonic() >= this.#deadlineMs(reason)) return this.#leave();
    if (reason === 'uncommitted' && this.#reason === null)
      warn(
        logger,
        'MLR_RUN_UNCOMMITTED',
        'the run has ended with uncommitted records, so the consumer keeps its partitions. Call commit, unsubscribe or close to hand them on, or limit the wait with the option commitWaitMs of run',
        { fields: { group: settings.groupId, waitMs: Math.round(this.#deadlineMs(reason) - this.#sinceMs) } },
      );
    this.#reason = reason;
    client.pool.limitIdleTime(IDLE_MS);
    this.#timer = timers.schedule(REVIEW_INTERVAL_MS, () => void this.#review(), { keepAlive: false });
  }

  #findReason(): Reason | null {
    const { settings, assigned, membership, runsAgain, hasFailed } = this.#parts;
    if (runsAgain) return 'short runs';
    if (membership.isLost) return null;
    const isBehind = [...assigned.values()].some(
      (state) => Math.min(state.handledUntil, state.position) > Math.max(0, state.committedOffset),
    );
    if (isBehind && !settings.enableAutoCommit && this.#expectsCommit()) return 'uncommitted';
    return hasFailed && !this.#hasCommitted && !membership.isAlone ? 'failure' : null;
  }

  /** Other members need not wait for an application that neither reads nor writes the group's offsets. */
  #expectsCommit(): boolean {
    const { assigned, membership, hasOwnOffsets, commitWaitMs } = this.#parts;
    if (!hasOwnOffsets || commitWaitMs !== null || membership.isAlone) return true;
    return [...assigned.values()].some((state) => state.committedOffset >= 0);
  }

  #deadlineMs(reason: Reason): number {
    const { settings, stopTimeoutMs, commitWaitMs } = this.#parts;
    if (reason === 'short runs') return this.#sinceMs + settings.maxPollIntervalMs;
    return Math.min(this.#sinceMs + (commitWaitMs ?? settings.maxPollIntervalMs), this.#awaitedSinceMs + stopTimeoutMs);
  }

  /** Only the coordinator knows what the application has committed in its own transactions. Null without a response. */
  async #lookUp(timeoutMs: number): Promise<OffsetToCommit[] | null> {
    const { client, settings, assigned, membership } = this.#parts;
    if (assigned.size === 0 || membership.isLost || membership.isJoining) return null;
    return fetchCommitted(client, settings.groupId!, [...assigned.values()], timeoutMs).catch(() => null);
  }

  async #refresh(): Promise<void> {
    const committed = await this.#lookUp(0);
    if (this.#timer !== null) this.#follow(committed);
  }

  async #lookUpLast(): Promise<void> {
    const { timers } = this.#parts.client.platform;
    this.#follow(await withTimeout(timers, LAST_LOOKUP_MS, this.#lookUp(LAST_LOOKUP_MS), () => null));
    this.lastLookup = null;
  }

  #follow(committed: readonly OffsetToCommit[] | null): void {
    if (committed === null) return;
    for (const { topic, partition, offset } of committed) {
      const state = this.#parts.assigned.get(partitionKey(topic, partition));
      if (state === undefined || offset === state.committedOffset) continue;
      state.committedOffset = offset;
      // The offsets of the first response can be old, such as those ahead of a replay.
      if (this.#hasLookedUp && !this.#parts.runsAgain) this.#move(state, offset);
    }
    this.#hasLookedUp = true;
  }

  /** A member that has left goes on at a late commit. One that has waited for it must too, or its automatic commit would undo it. */
  #move(state: PartitionState, offset: number): void {
    if (this.#sought.has(state) || offset === state.position) return;
    // Manual commits can lag behind a run, so an earlier offset does not ask for its records again.
    if (offset > state.position || this.#parts.settings.enableAutoCommit) state.seek(offset);
  }

  #leave(): void {
    this.end('leave');
    this.#parts.leave();
  }
}
