/**
 * The end of a run. The consumer stays in its group while the application may have something to commit (`stay-rules.ts`), and then leaves.
 * It remembers the partitions of the run until it has joined again. docs/reference/consumer.md has the table of calls for each state.
 */
import { fetchCommitted, partitionKey, type NetworkClient, type OffsetToCommit } from '@millrace/network-client';
import { waitForFarewell } from '@millrace/network-client';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import type { Assignment } from '../assignment.js';
import type { Commits } from '../commits.js';
import type { ConsumerSettings } from '../consumer-options.js';
import type { GroupMembership } from '../group/group-membership.js';
import type { RebalanceTrace } from '../group/rebalance-trace.js';
import type { PartitionState } from '../partition-state.js';
import type { Poller } from '../poller.js';
import type { Positions } from '../positions.js';
import type { HandlerCall } from './handler-offsets.js';
import { countShortRuns, type RunEnd } from './stay-rules.js';
import { moveToCommit, Stay } from './stay.js';

export { LEAVE_DELAY_MS } from './stay-rules.js';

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
  readonly positions: Positions;
  readonly rebalanceTrace: RebalanceTrace;
  /** Null unless the consumer has a subscription. */
  membership(): GroupMembership | null;
  consumed(states?: Iterable<PartitionState>): OffsetToCommit[];
  /** An automatic commit that includes the seeks. Never rejects. */
  commitLast(): Promise<void>;
}

export class Departure {
  state: 'reading' | 'staying' | 'left' = 'reading';
  /** The group has given the subscription an assignment, which may be empty. */
  wasAssigned = false;
  readonly #parts: DepartureParts;
  /** The partitions that the member had when it left, by their keys. */
  readonly #former = new Map<string, PartitionState>();
  /** The application has moved these since the run has ended. */
  readonly #sought = new Set<PartitionState>();
  readonly #successors = new WeakMap<PartitionState, PartitionState>();
  #hasRejoined = false;
  /** The outcome of the last transaction may be unknown, so only the committed offsets say where to go on. */
  #wasTransactional = false;
  #stay: Stay | null = null;
  /** The calls that have outlasted the stop. Nothing else in this consumer has their records until it reads again. */
  #lastCalls = new WeakSet<HandlerCall>();
  #hasJoined = false;
  /** The application has said where a partition starts, before the group's offset was read. */
  #hasChosenStart = false;
  #shortRuns = 0;
  #leaving: Promise<void> | null = null;

  constructor(parts: DepartureParts) {
    this.#parts = parts;
  }

  /** Until the consumer has joined again, they stand in for its assignment. */
  get former(): ReadonlyMap<string, PartitionState> {
    return this.#hasRejoined ? new Map() : this.#former;
  }

  get hasLeft(): boolean {
    return this.state !== 'reading' && this.former.size > 0;
  }

  /** Null unless the positions can still move to a late commit. */
  get lookup(): Promise<void> | null {
    return this.#stay?.lastLookup ?? null;
  }

  /** Where the run ended in the former partitions. */
  positions(): OffsetToCommit[] {
    return this.#parts.consumed(this.#former.values());
  }

  /** The partitions whose pauses count: the assigned ones, or else those that the next assignment inherits from, even after an empty one. */
  get kept(): ReadonlyMap<string, PartitionState> {
    return this.#parts.assigned.size > 0 ? this.#parts.assigned : this.#former;
  }

  /** Whether the partition is still the application's to resume, although the member may have left and joined meanwhile. */
  isKept(state: PartitionState): boolean {
    const successor = this.#successors.get(state);
    return successor === undefined ? this.kept.get(state.key) === state : this.isKept(successor);
  }

  /** Commits, if that is automatic. Never rejects. */
  async afterRun(end: RunEnd, calls: readonly HandlerCall[]): Promise<void> {
    const { client, assigned, commits } = this.#parts;
    const membership = this.#parts.membership();
    this.state = membership === null ? 'left' : 'staying';
    this.#wasTransactional = commits.isTransactional;
    this.#lastCalls = new WeakSet(membership?.isLost === true ? [] : calls.filter(({ state }) => state.isAssigned));
    if (membership === null) client.pool.limitIdleTime(IDLE_AFTER_RUN_MS);
    else {
      this.#shortRuns = countShortRuns(this.#shortRuns, end, this.#hasJoined);
      const hasOwnOffsets = this.#hasChosenStart && !commits.isInUse;
      const run = { ...end, isTransactional: commits.isTransactional, shortRuns: this.#shortRuns, hasOwnOffsets };
      this.#stay = new Stay({ ...this.#parts, membership, run, leave: () => void this.#leave(membership) });
      if (!this.#stay.begin()) return this.#leave(membership);
    }
    await this.#parts.commitLast();
    await commits.flush();
    if (this.#wasTransactional) for (const state of assigned.values()) state.forgetPosition();
  }

  /** Whether `commit` of this class takes the offsets of this handler, or without one, those of the application. */
  acceptsCommitOf(call: HandlerCall | undefined): boolean {
    return this.state !== 'reading' && (call === undefined || (this.#lastCalls.has(call) && !this.#wasTransactional));
  }

  /** The consumer reads again. Its next poll joins the group, if it has left. */
  onRead(): void {
    if (this.state === 'reading') return;
    this.state = 'reading';
    this.#stay?.end('read');
    if (this.#former.size === 0) this.#sought.clear();
    this.#parts.client.pool.limitIdleTime(null);
  }

  /** For `close` and `unsubscribe`, which leave the group themselves. Returns the departure or lookup under way, if any. */
  cancel(): Promise<void> | null {
    this.#stay?.end('leave');
    if (this.state === 'staying') this.state = 'left';
    return this.#leaving ?? this.lookup;
  }

  forget(): void {
    this.#former.clear();
    this.#sought.clear();
  }

  onSeek(state: PartitionState): void {
    this.#stay?.onSeek(state);
    if (this.state !== 'reading' || !state.isAssigned) this.#sought.add(state);
    else if (!state.hasPosition || state.isNew) this.#hasChosenStart = true;
  }

  /** Hands on what the application has done to the former partitions. With KIP-848, the first assignment of a member can be empty. */
  onAssigned(states: readonly PartitionState[]): void {
    this.wasAssigned = true;
    this.#hasRejoined = true;
    this.#hasJoined ||= states.length > 0 || this.#parts.settings.groupProtocol === 'classic';
    for (const state of states) {
      const former = this.#former.get(state.key);
      if (former === undefined) continue;
      this.#successors.set(former, state);
      state.isPaused = former.isPaused;
      state.rewound = former.rewound;
      if (!this.#sought.has(former)) state.former = former.hasPosition && !this.#wasTransactional ? former : null;
      else if (former.hasPosition) state.continueFrom(former);
      else if (former.reset !== null) state.seekTo(former.reset);
    }
    if (states.length > 0) this.forget();
  }

  /** Commits these offsets, or the positions at the end of the run. */
  async commit(given: readonly OffsetToCommit[] | undefined, signal?: AbortSignal): Promise<void> {
    if (this.hasLeft) return this.#commitWithoutMember(given, signal);
    const { assigned, commits, settings } = this.#parts;
    const committed = commits.commit(given ?? this.#parts.consumed(), signal);
    // An automatic commit can follow before the response.
    for (const { topic, partition, offset } of given ?? []) {
      const state = assigned.get(partitionKey(topic, partition));
      if (state !== undefined && !this.#sought.has(state)) moveToCommit(state, offset, settings);
    }
    await committed;
    this.#stay?.onCommit();
  }

  /** Only an empty group accepts this, so only offsets that have changed are sent. */
  async #commitWithoutMember(given: readonly OffsetToCommit[] | undefined, signal?: AbortSignal): Promise<void> {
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
      const message = `commit: this consumer left group '${groupId}' when its run ended, and the group has other members. Commit earlier, or raise commitWaitMs and stopTimeoutMs`;
      throw new KafkaError(error.code, message, { cause: error });
    });
    // After the next join, the consumer must not take its own commit for a reset of the group's offsets.
    for (const { topic, partition, offset } of news) {
      const state = this.#former.get(partitionKey(topic, partition));
      if (state !== undefined) state.committedOffset = offset;
    }
  }

  /** The automatic commit of `close` includes the seeks since the run. Never rejects. */
  async commitSought(): Promise<void> {
    const { client, settings, positions } = this.#parts;
    if (!this.hasLeft || !settings.enableAutoCommit) return;
    const seeking = [...this.#sought].filter(({ isSeeking }) => isSeeking);
    if (seeking.length > 0) await positions.awaitSeeks(seeking);
    await this.commit(this.#parts.consumed(this.#sought)).catch((error: Error) =>
      client.platform.logger.warn('offsets could not be committed', { group: settings.groupId, error: error.message }),
    );
  }

  #leave(membership: GroupMembership): Promise<void> {
    const { client, poller } = this.#parts;
    this.state = 'left';
    this.#hasJoined = false;
    this.#leaving = poller
      .betweenSteps(() => this.#release(membership))
      .finally(() => {
        this.#leaving = null;
        if (this.state !== 'reading') client.pool.limitIdleTime(IDLE_AFTER_RUN_MS);
      });
    return this.#leaving;
  }

  async #release(membership: GroupMembership): Promise<void> {
    const { client, assigned, commits, rebalanceTrace } = this.#parts;
    // Lost partitions count too, or a late commit would have no offsets, and succeed.
    const states = [...assigned.values()];
    // The application may resume them while the rebalance listener runs.
    for (const state of states) this.#former.set(state.key, state);
    if (this.lookup !== null) await this.lookup;
    try {
      await membership.release();
    } catch (error) {
      client.platform.logger.warn('the rebalance listener failed at the end of the run', { error: (error as Error).message });
    }
    for (const state of states) {
      state.fetched = null;
      this.#hasRejoined = false;
    }
    await commits.flush();
    rebalanceTrace.leave();
    await waitForFarewell(client.platform.timers, membership.leave(RUN_HAS_ENDED), LEAVE_WAIT_MS);
  }
}
