/** Finds the first position of each partition in the background: the committed offset, or the one that `autoOffsetReset` names. */
import {
  fetchStoredOffsets,
  isRetriableFailure,
  listOffsets,
  offsetTimestamps,
  partitionKey,
  partitionText,
  type ClusterView,
  type CommittedOffset,
  type NetworkClient,
  type OffsetResponse,
} from '@millrace/network-client';
import { withTimeout, type ChangeSignal } from '@millrace/network-client';
import { warn } from '@millrace/platform/warnings';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import type { Assignment } from './assignment.js';
import type { AutoOffsetReset, ConsumerSettings } from './consumer-options.js';
import type { GroupMembership } from './group/group-membership.js';
import type { PartitionState } from './partition-state.js';
import { FinishedRecords } from './run/finished-records.js';
import { topicIdIn } from './topic-ids.js';

/** A lookup of committed offsets ends after this long, so that it can say what it waits for. The next poll repeats it. */
const LOOKUP_MS = 10_000;
const METADATA_WAIT_MS = 1_000;

/** The topics and partitions that came into being while the consumer was waiting for their records. */
export interface AddedPartitions {
  has(state: PartitionState): boolean;
  /** These partitions have been given their first positions. */
  onStarted(states: readonly PartitionState[]): void;
}

export class Positions {
  /** Called for a position that the next owner of its partition would not find again, such as the end. */
  onStartChosen: () => void = () => {};
  readonly #client: NetworkClient;
  readonly #settings: ConsumerSettings;
  readonly #assigned: Assignment;
  readonly #changed: ChangeSignal;
  readonly #membership: () => GroupMembership | null;
  readonly #retryTopics: ReadonlySet<string>;
  readonly #added: AddedPartitions;
  readonly #inLookup = new Set<PartitionState>();
  readonly #former = new WeakSet<PartitionState>();
  #failure: Error | null = null;

  constructor(
    client: NetworkClient,
    settings: ConsumerSettings,
    assigned: Assignment,
    changed: ChangeSignal,
    membership: () => GroupMembership | null,
    retryTopics: ReadonlySet<string>,
    added: AddedPartitions,
  ) {
    this.#client = client;
    this.#settings = settings;
    this.#assigned = assigned;
    this.#changed = changed;
    this.#membership = membership;
    this.#retryTopics = retryTopics;
    this.#added = added;
  }

  /**
   * Starts a lookup of the missing positions. `wanted` may be a partition of a run that has ended.
   * @throws the error of an earlier lookup, if a retry would not help
   */
  find(wanted?: PartitionState): void {
    if (this.#failure !== null) {
      const failure = this.#failure;
      this.#failure = null;
      throw failure;
    }
    const missing: PartitionState[] = [];
    for (const state of this.#assigned.withoutPosition) if (!this.#inLookup.has(state)) missing.push(state);
    if (wanted?.isAssigned === false && !this.#inLookup.has(wanted)) {
      this.#former.add(wanted);
      missing.push(wanted);
    }
    if (missing.length === 0) return;
    for (const state of missing) this.#inLookup.add(state);
    this.#find(missing)
      .catch((error: Error) => {
        // The next poll retries after a retriable error, however long that lasts.
        const isNeeded = !this.#client.isClosed && missing.some((state) => this.#isStillMissing(state));
        if (isNeeded && !isRetriableFailure(error) && !isEpochError(error)) this.#failure = error;
      })
      .finally(() => this.#endLookup(missing));
  }

  /** Resolves when these partitions have positions. A partition without a leader must not hold up the others, so the wait is limited. */
  async waitFor(states: readonly PartitionState[], isOver: () => boolean): Promise<void> {
    const { clock, logger } = this.#client.platform;
    const deadlineMs = clock.monotonic() + this.#longestWaitMs;
    // The poll throws the failure of a lookup.
    while (this.#failure === null && !isOver()) {
      const missing = states.find((state) => this.#isStillMissing(state));
      if (missing === undefined) return;
      const leftMs = deadlineMs - clock.monotonic();
      if (leftMs <= 0) return logger.warn(`${partitionText(missing)}: onAssigned is called although the position is still unknown`);
      this.find();
      await this.#changed.wait(leftMs);
    }
  }

  /**
   * Looks up where the seeks of these partitions lead, even if they are given up meanwhile. It needs no poll, and shares no failure with one.
   * @throws KafkaError after `defaultApiTimeoutMs`
   */
  async finishSeeks(states: readonly PartitionState[], onFound?: (found: OffsetResponse) => void): Promise<void> {
    for (const state of states) this.#former.add(state);
    await this.#reset(states, onFound);
  }

  /** For the last automatic commit of these partitions, which must not hold up the group. Never rejects. */
  async awaitSeeks(states: readonly PartitionState[], limitMs: number = this.#longestWaitMs): Promise<void> {
    const { timers, logger } = this.#client.platform;
    const lookup = this.finishSeeks(states).catch((error: Error) => error.message);
    const error = await withTimeout(timers, limitMs, lookup, () => `no offset within ${limitMs} ms`);
    const missing = states.find(({ isSeeking }) => isSeeking);
    if (missing !== undefined)
      logger.warn(`${partitionText(missing)}: the seek is not committed`, { group: this.#settings.groupId, error });
  }

  get #longestWaitMs(): number {
    return Math.min(LOOKUP_MS, this.#settings.maxPollIntervalMs / 2);
  }

  async #find(missing: PartitionState[]): Promise<void> {
    const fresh = missing.filter((state) => state.reset === null);
    if (fresh.length > 0) await this.#startAtCommitted(fresh);
    const toReset = missing.filter((state) => this.#isStillMissing(state) && state.reset !== null);
    if (toReset.length > 0) await this.#reset(toReset);
  }

  async #startAtCommitted(states: PartitionState[]): Promise<void> {
    const { groupId, autoOffsetReset } = this.#settings;
    // Old metadata would hide that a topic was created again.
    const refreshing = this.#membership() === null ? null : this.#freshView();
    const found = groupId === null ? [] : await this.#committed(groupId, states);
    const view = await refreshing;
    const committed = new Map(found.map((offset) => [partitionKey(offset.topic, offset.partition), offset]));
    let without: PartitionState | null = null;
    for (const state of states) {
      if (!this.#isStillMissing(state) || state.reset !== null) continue;
      const offset = committed.get(state.key);
      const { former } = state;
      state.former = null;
      if (former !== null && this.#isCurrent(former, offset)) {
        state.continueFrom(former);
        state.committedOffset = offset?.offset ?? -1;
        continue;
      }
      // The admin client of kafkajs stores this in place of the first offset.
      if (offset?.offset === offsetTimestamps.earliest) {
        state.resetTo('earliest');
        state.isStarting = true;
        continue;
      }
      if (offset !== undefined) state.startAtCommitted(offset.offset, offset.leaderEpoch);
      // A record can be written to a retry topic before a member has its partition. It must not be skipped.
      else if (this.#retryTopics.has(state.topic)) state.resetTo('earliest');
      else if (autoOffsetReset !== 'none') state.resetTo(state.ownReset ?? autoOffsetReset ?? 'earliest');
      else without ??= state;
      state.isStarting = state.reset !== null;
      if (offset === undefined) continue;
      state.finished = FinishedRecords.of(offset);
      state.committedOffset = offset.offset;
      state.topicId = view === null ? null : topicIdIn(view, state.topic);
    }
    if (without !== null)
      throw new KafkaError(
        ErrorCode.OFFSET_OUT_OF_RANGE,
        `${partitionText(without)} has no committed offset, and autoOffsetReset is 'none'`,
      );
  }

  /** Null after a failure. A broker that hangs must not hold up the partitions of the others. */
  #freshView(): Promise<ClusterView | null> {
    const { metadata, platform } = this.#client;
    return withTimeout(platform.timers, METADATA_WAIT_MS, metadata.refresh(), () => null).catch(() => null);
  }

  /** Another member or a reset may have changed the offset since the last run. Only manual commits can lag behind a run. */
  #isCurrent({ position, committedOffset }: PartitionState, committed: CommittedOffset | undefined): boolean {
    const offset = committed?.offset ?? -1;
    return offset === position || (offset < position && offset === (this.#settings.enableAutoCommit ? -1 : committedOffset));
  }

  async #committed(groupId: string, states: PartitionState[]): Promise<CommittedOffset[]> {
    const { groupProtocol, defaultApiTimeoutMs } = this.#settings;
    const membership = groupProtocol === 'consumer' ? this.#membership() : null;
    const member = membership?.committer ?? null;
    try {
      const timeoutMs = Math.min(defaultApiTimeoutMs, LOOKUP_MS);
      const stored = await fetchStoredOffsets(this.#client, groupId, states, { timeoutMs, member, requireStable: true });
      return stored.filter(({ offset }) => offset >= 0 || offset === offsetTimestamps.earliest);
    } catch (error) {
      if (error instanceof KafkaError && error.code === ErrorCode.UNSTABLE_OFFSET_COMMIT) this.#warnOfPending(states, error);
      // Wait for the current epoch before the next attempt.
      if (error instanceof KafkaError && member !== null) await membership?.onOffsetError(error.code, member);
      throw error;
    }
  }

  #warnOfPending(states: readonly PartitionState[], error: KafkaError): void {
    warn(
      this.#client.platform.logger,
      'MLR_PENDING_OFFSETS',
      'the consumer waits for an open transaction that has offsets of its group. If that producer has crashed, start it again with the same transactionalId, or wait for its transactionTimeoutMs',
      { oncePer: states.at(-1) ?? this, fields: { group: this.#settings.groupId, error: error.message } },
    );
  }

  /** Uses each response when it comes, so that a partition without one does not delay the others. */
  async #reset(states: readonly PartitionState[], onFound?: (found: OffsetResponse) => void): Promise<void> {
    const nowMs = this.#client.platform.clock.now();
    const resets = new Map(states.map((state) => [state.key, { state, reset: state.reset!, askedEpoch: this.#leaderEpochOf(state) }]));
    const questions = states.map((state) => ({
      topic: state.topic,
      partition: state.partition,
      timestamp: timestampOf(state.reset!, nowMs),
    }));
    const { defaultApiTimeoutMs: timeoutMs, readCommitted } = this.#settings;
    await listOffsets(this.#client, questions, {
      timeoutMs,
      readCommitted,
      onResponse: (found) => {
        const { state, reset, askedEpoch } = resets.get(partitionKey(found.topic, found.partition))!;
        // A seek may have changed the position meanwhile.
        if (this.#isStillMissing(state) && state.reset === reset) {
          const { isStarting } = state;
          // All records of an added partition were written after the subscription, and its end would skip the first ones.
          if (isStarting && reset === 'latest' && this.#settings.autoOffsetReset === 'latest' && this.#added.has(state))
            state.resetTo('earliest');
          else if (found.offset >= 0) state.seek(found.offset, found.leaderEpoch);
          else state.resetTo('latest'); // no record is that recent: begin with the next one
          state.isStarting = isStarting;
          // The offset comes from the leader itself. Checking it there could only reset it again and again.
          state.validatedEpoch = askedEpoch ?? this.#leaderEpochOf(state) ?? -1;
          if (reset !== 'earliest') this.onStartChosen();
        }
        onFound?.(found);
        this.#endLookup([state]);
      },
    });
    this.#added.onStarted(states);
  }

  #leaderEpochOf({ topic, partition }: PartitionState): number | undefined {
    return this.#client.metadata.view.partition(topic, partition)?.leaderEpoch;
  }

  #endLookup(states: readonly PartitionState[]): void {
    for (const state of states) this.#inLookup.delete(state);
    this.#changed.raise();
  }

  #isStillMissing(state: PartitionState): boolean {
    return !state.hasPosition && (state.isAssigned || this.#former.has(state));
  }
}

/** The membership has changed since the request. The next attempt has the current epoch, if the partition is still assigned. */
function isEpochError(error: unknown): boolean {
  return error instanceof KafkaError && (error.code === ErrorCode.STALE_MEMBER_EPOCH || error.code === ErrorCode.UNKNOWN_MEMBER_ID);
}

function timestampOf(reset: AutoOffsetReset, nowMs: number): number {
  if (typeof reset === 'object') return Math.max(0, nowMs - reset.byDurationMs);
  return reset === 'earliest' ? offsetTimestamps.earliest : offsetTimestamps.latest;
}
