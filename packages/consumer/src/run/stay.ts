/**
 * A member that stays in its group after its run: gathers the facts for `stay-rules.ts`, and follows late commits meanwhile. Only the first
 * delay keeps the process alive. When that has nothing else to do, no commit can follow, and the member leaves.
 */
import { fetchCommitted, partitionKey, type NetworkClient, type OffsetToCommit } from '@millrace/network-client';
import { beforeExit, withTimeout } from '@millrace/network-client';
import type { Timer } from '@millrace/platform';
import { warn } from '@millrace/platform/warnings';
import type { Assignment } from '../assignment.js';
import type { ConsumerSettings } from '../consumer-options.js';
import type { GroupMembership } from '../group/group-membership.js';
import type { PartitionState } from '../partition-state.js';
import { decideStay, runsAgain, type RunFacts, type StayDecision, type StayReason } from './stay-rules.js';

const REVIEW_INTERVAL_MS = 2_000;
/** Connections keep the process alive, so they must close between two heartbeats. */
const IDLE_MS = 25;
/** Without a response to its last lookup, the consumer keeps its positions. */
const LAST_LOOKUP_MS = 3_000;

export interface StayParts {
  readonly client: NetworkClient;
  readonly settings: ConsumerSettings;
  readonly assigned: Assignment;
  readonly membership: GroupMembership;
  readonly run: RunFacts;
  leave(): void;
}

export class Stay {
  /** The lookup at the end, while it is under way. Polls and automatic commits must wait for it. Never rejects. */
  lastLookup: Promise<void> | null = null;
  readonly #parts: StayParts;
  readonly #sinceMs: number;
  readonly #sought = new WeakSet<PartitionState>();
  #forgetExit: () => void = () => {};
  /** Null unless the member stays. */
  #timer: Timer | null = null;
  #reason: StayReason | null = null;
  #awaitedAfterMs = Infinity;
  #hasCommitted = false;
  #hasLookedUp = false;

  constructor(parts: StayParts) {
    this.#parts = parts;
    this.#sinceMs = parts.client.platform.clock.monotonic();
  }

  /** Returns false if the member must leave at once. */
  begin(): boolean {
    const { client, settings, run } = this.#parts;
    const decision = this.#decide();
    if (decision === null) return false;
    this.#reason = decision.reason;
    this.#timer = client.platform.timers.schedule(decision.limitMs, () => void this.#review());
    this.#forgetExit = beforeExit(() => this.#leave());
    // Later lookups recognize a new commit by these offsets.
    if (!settings.enableAutoCommit && !runsAgain(run)) void this.#refresh();
    return true;
  }

  onSeek(state: PartitionState): void {
    this.#sought.add(state);
  }

  onCommit(): void {
    this.#hasCommitted = true;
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
    const { client, settings } = this.#parts;
    const { clock, timers, logger } = client.platform;
    if (!settings.enableAutoCommit || this.#decide()?.reason === 'failure') await this.#refresh();
    if (this.#timer === null) return;
    const elapsedMs = clock.monotonic() - this.#sinceMs;
    if (this.#isAwaited) this.#awaitedAfterMs = Math.min(this.#awaitedAfterMs, elapsedMs);
    const decision = this.#decide();
    if (decision === null || elapsedMs >= decision.limitMs) return this.#leave();
    if (decision.reason === 'uncommitted' && this.#reason === 'delay')
      warn(
        logger,
        'MLR_RUN_UNCOMMITTED',
        'the run has ended with uncommitted records, so the consumer keeps its partitions. Call commit, unsubscribe or close to hand them on, or limit the wait with the option commitWaitMs of run',
        { fields: { group: settings.groupId, waitMs: Math.round(decision.limitMs) } },
      );
    this.#reason = decision.reason;
    client.pool.limitIdleTime(IDLE_MS);
    this.#timer = timers.schedule(REVIEW_INTERVAL_MS, () => void this.#review(), { keepAlive: false });
  }

  get #isAwaited(): boolean {
    const { membership, run } = this.#parts;
    // The join that a short run has begun waits for the group, and not the group for it.
    if (runsAgain(run) && membership.isJoining) return false;
    // Many services only log a failed run, and the other members must then go on without it.
    return membership.isAwaited || (run.hasFailed && !membership.isAlone);
  }

  #decide(): StayDecision | null {
    const { settings, assigned, membership, run } = this.#parts;
    const states = [...assigned.values()];
    return decideStay({
      ...run,
      enableAutoCommit: settings.enableAutoCommit,
      isStatic: settings.groupInstanceId !== null,
      maxPollIntervalMs: settings.maxPollIntervalMs,
      hasJustEnded: this.#reason === null,
      isLost: membership.isLost,
      isAlone: membership.isAlone,
      isBehind: states.some((state) => Math.min(state.handledUntil, state.position) > Math.max(0, state.committedOffset)),
      hasGroupOffsets: states.some((state) => state.committedOffset >= 0),
      hasCommitted: this.#hasCommitted,
      awaitedAfterMs: this.#awaitedAfterMs,
    });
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
      if (this.#hasLookedUp && !runsAgain(this.#parts.run) && !this.#sought.has(state)) moveToCommit(state, offset, this.#parts.settings);
    }
    this.#hasLookedUp = true;
  }

  #leave(): void {
    this.end('leave');
    this.#parts.leave();
  }
}

/** A member that has left goes on at a late commit. One that stays must too, or its automatic commit would undo it. */
export function moveToCommit(state: PartitionState, offset: number, { enableAutoCommit }: ConsumerSettings): void {
  // Manual commits can lag behind a run, so an earlier offset does not ask for its records again.
  if (offset > state.position || (offset < state.position && enableAutoCommit)) state.seek(offset);
}
