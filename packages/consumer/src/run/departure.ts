/**
 * A run owns its membership: when it has ended, the consumer leaves its group and lets its connections close. The application can still
 * commit, seek and pause, so the partitions of the run are remembered until the consumer has joined again.
 */
import { fetchCommitted, partitionKey, type NetworkClient, type OffsetToCommit } from '@millrace/network-client';
import { waitForFarewell } from '@millrace/network-client/internal';
import type { Timer } from '@millrace/platform';
import { ErrorCode, KafkaError } from '@millrace/protocol';
import type { Assignment } from '../assignment.js';
import type { Commits } from '../commits.js';
import type { ConsumerSettings } from '../consumer-options.js';
import type { GroupMembership } from '../group/group-membership.js';
import type { RebalanceTrace } from '../group/rebalance-trace.js';
import type { PartitionState } from '../partition-state.js';
import type { Poller } from '../poller.js';

/** How long a member stays after its run if the application may still need the membership. */
export const LEAVE_DELAY_MS = 5_000;
/** With automatic commits there is nothing to flush, but the application may commit past a failed record, or run again. */
const SHORT_LEAVE_DELAY_MS = 1_000;
/** After a run, a connection closes when it has been idle for this long. */
export const IDLE_AFTER_RUN_MS = 200;
export const RUN_HAS_ENDED = 'the run has ended';
/** Without a response, the session ends by itself. */
const LEAVE_WAIT_MS = 3_000;

export interface DepartureParts {
  readonly client: NetworkClient;
  readonly settings: ConsumerSettings;
  readonly assigned: Assignment;
  readonly commits: Commits;
  readonly poller: Poller;
  readonly rebalanceTrace: RebalanceTrace;
  /** Null unless the consumer has a subscription. */
  membership(): GroupMembership | null;
}

export class Departure {
  /** Until the consumer reads again. */
  hasRunEnded = false;
  readonly #parts: DepartureParts;
  /** The partitions that the member had when it left, by their keys. */
  readonly #former = new Map<string, PartitionState>();
  /** The application has moved these since the run has ended. */
  readonly #sought = new Set<PartitionState>();
  readonly #successors = new WeakMap<PartitionState, PartitionState>();
  #hasRejoined = false;
  /** The outcome of the last transaction may be unknown, so only the committed offsets say where to go on. */
  #wasTransactional = false;
  #timer: Timer | null = null;
  #leaving: Promise<void> | null = null;

  constructor(parts: DepartureParts) {
    this.#parts = parts;
  }

  /** Until the consumer has joined again, they stand in for its assignment. */
  get former(): ReadonlyMap<string, PartitionState> {
    return this.#hasRejoined ? new Map() : this.#former;
  }

  get hasLeft(): boolean {
    return this.hasRunEnded && this.former.size > 0;
  }

  /** Where the run ended in the former partitions. */
  positions(): OffsetToCommit[] {
    return positionsOf(this.#former.values());
  }

  /** Whether the partition is still the application's to resume, although the member may have left and joined meanwhile. */
  isKept(state: PartitionState): boolean {
    const successor = this.#successors.get(state);
    return successor === undefined ? state.isAssigned || this.former.get(state.key) === state : this.isKept(successor);
  }

  /** Commits, if that is automatic. Never rejects. */
  async afterRun(): Promise<void> {
    const { client, settings, commits } = this.#parts;
    const membership = this.#parts.membership();
    this.hasRunEnded = true;
    this.#wasTransactional = commits.isTransactional;
    if (membership !== null && commits.isTransactional) return this.#leave(membership);
    // Only a member can commit to a group that has others, and only `close` says whether a static member leaves for good.
    const delayMs = settings.enableAutoCommit && settings.groupInstanceId === null ? SHORT_LEAVE_DELAY_MS : LEAVE_DELAY_MS;
    if (membership === null) client.pool.limitIdleTime(IDLE_AFTER_RUN_MS);
    else this.#timer = client.platform.timers.schedule(delayMs, () => void this.#leave(membership));
    await commits.autoCommit();
    await commits.flush();
  }

  /** The consumer reads again. Its next poll joins the group, if it has left. */
  onRead(): void {
    if (!this.hasRunEnded) return;
    this.hasRunEnded = false;
    this.#timer?.cancel();
    if (this.#former.size === 0) this.#sought.clear();
    this.#parts.client.pool.limitIdleTime(null);
  }

  /** For `close` and `unsubscribe`, which leave the group themselves. Returns the departure under way, if any. */
  cancel(): Promise<void> | null {
    this.#timer?.cancel();
    return this.#leaving;
  }

  forget(): void {
    this.#former.clear();
    this.#sought.clear();
  }

  onSeek(state: PartitionState): void {
    if (this.hasRunEnded || !state.isAssigned) this.#sought.add(state);
  }

  /** Hands on what the application has done to the former partitions. With KIP-848, the first assignment of a member can be empty. */
  onAssigned(states: readonly PartitionState[]): void {
    this.#hasRejoined = true;
    for (const state of states) {
      const former = this.#former.get(state.key);
      if (former === undefined) continue;
      this.#successors.set(former, state);
      state.isPaused = former.isPaused;
      if (!this.#sought.has(former)) state.former = former.hasPosition && !this.#wasTransactional ? former : null;
      else if (former.hasPosition) state.continueFrom(former);
      else if (former.reset !== null) state.resetTo(former.reset);
    }
    if (states.length > 0) this.forget();
  }

  /** Commits these offsets, or the former positions, without a member. Only an empty group accepts that, so only news are sent. */
  async commit(given: readonly OffsetToCommit[] | undefined, signal?: AbortSignal): Promise<void> {
    const { client, settings, commits } = this.#parts;
    const groupId = settings.groupId!;
    const wanted = given ?? this.positions();
    await this.#leaving;
    if (wanted.length === 0) return;
    const found = await fetchCommitted(client.withSignal(signal), groupId, wanted, settings.defaultApiTimeoutMs, null);
    const committed = new Map(found.map((one) => [partitionKey(one.topic, one.partition), one]));
    const news = wanted.filter(({ topic, partition, offset, metadata }) => {
      const key = partitionKey(topic, partition);
      const last = committed.get(key);
      if (last === undefined) return true;
      // The next owner may have got further.
      if (given === undefined && !this.#sought.has(this.#former.get(key)!)) return offset > last.offset;
      return offset !== last.offset || (metadata !== undefined && metadata !== last.metadata);
    });
    await commits.commit(news, signal).catch((error: unknown) => {
      if (!(error instanceof KafkaError) || error.code !== ErrorCode.UNKNOWN_MEMBER_ID) throw error;
      const message = `commit: this consumer left group '${groupId}' when its run ended, and the group has other members`;
      throw new KafkaError(error.code, message, { cause: error });
    });
  }

  /** The automatic commit of `close` includes the seeks since the run. Never rejects. */
  async commitSought(): Promise<void> {
    const { client, settings } = this.#parts;
    if (!this.hasLeft || !settings.enableAutoCommit) return;
    await this.commit(positionsOf(this.#sought)).catch((error: Error) =>
      client.platform.logger.warn('offsets could not be committed', { group: settings.groupId, error: error.message }),
    );
  }

  #leave(membership: GroupMembership): Promise<void> {
    const { client, poller } = this.#parts;
    this.#leaving = poller
      .betweenSteps(() => this.#release(membership))
      .finally(() => {
        this.#leaving = null;
        if (this.hasRunEnded) client.pool.limitIdleTime(IDLE_AFTER_RUN_MS);
      });
    return this.#leaving;
  }

  async #release(membership: GroupMembership): Promise<void> {
    const { client, assigned, commits, rebalanceTrace } = this.#parts;
    const states = membership.isLost ? [] : [...assigned.values()];
    try {
      await membership.release();
    } catch (error) {
      client.platform.logger.warn('the rebalance listener failed at the end of the run', { error: (error as Error).message });
    }
    for (const state of states) {
      state.fetched = null;
      this.#former.set(state.key, state);
      this.#hasRejoined = false;
    }
    await commits.flush();
    rebalanceTrace.leave();
    await waitForFarewell(client.platform.timers, membership.leave(RUN_HAS_ENDED), LEAVE_WAIT_MS);
  }
}

function positionsOf(states: Iterable<PartitionState>): OffsetToCommit[] {
  return [...states]
    .filter(({ hasPosition }) => hasPosition)
    .map(({ topic, partition, position, positionEpoch, finished }) => {
      const commit = { topic, partition, offset: position, leaderEpoch: positionEpoch };
      return finished?.addTo(commit) ?? commit;
    });
}
