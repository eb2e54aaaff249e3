/**
 * Commits offsets: when the application asks for it, every `autoCommitIntervalMs`, and before partitions are given up. One request is in
 * flight at a time, because the retry of an earlier commit could undo a later one. The commits that wait meanwhile share the next request.
 */
import {
  commitOffsets,
  isRetriableFailure,
  LEAVING_CHANNEL,
  partitionKey,
  type Committer,
  type NetworkClient,
  type OffsetToCommit,
} from '@millrace/network-client';
import { TraceChannel, type IdentifiedOffset } from '@millrace/network-client';
import { logFailure } from '@millrace/platform/log-failure';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import type { ConsumerSettings } from './consumer-options.js';
import type { GroupMembership } from './group/group-membership.js';
import { withoutFinished } from './run/finished-records.js';
import { currentOffsets, isMissing, isUnknownTopic } from './topic-ids.js';

/** The time-out of a commit that is not retried. */
const ONCE = 0;
const channel = new TraceChannel('commit');
const withoutMember: Committer = { memberId: '', generation: -1, groupInstanceId: null };

export interface CommitSource {
  /** Null without a group, and while the partitions are chosen with `assign`. */
  membership(): GroupMembership | null;
  /** The positions after the records that are known to be processed. */
  consumed(): OffsetToCommit[];
  /** The ID of the topic in which the consumer has read the partition with this key, if any. */
  topicIdOf(key: string): string | null;
}

/** These errors concern single offsets, so they must not fail the other commits of a request. */
const offsetCodes: ReadonlySet<number> = new Set([
  ErrorCode.OFFSET_METADATA_TOO_LARGE,
  ErrorCode.INVALID_COMMIT_OFFSET_SIZE,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
]);

export interface CommitCall {
  /** Called when the requests before it have ended. */
  offsets(): readonly OffsetToCommit[];
  /** Called before the next request is made. */
  onCommitted?(offsets: readonly OffsetToCommit[], committer: Committer): void;
  readonly timeoutMs?: number;
  readonly isAutomatic?: boolean;
  readonly signal?: AbortSignal | undefined;
}

interface Waiting {
  readonly call: CommitCall;
  readonly committer: Committer;
  readonly deadlineMs: number;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

export class Commits {
  /** Whether this consumer keeps its offsets in the group. */
  isInUse: boolean;
  /** Sends the automatic commits of a run with transactions. An OffsetCommit could arrive after one of those, and undo it. */
  transactions: { commitPositions(): Promise<void> } | null = null;
  readonly #client: NetworkClient;
  readonly #settings: ConsumerSettings;
  readonly #source: CommitSource;
  #nextAutoCommitMs = 0;
  #isAutoCommitting = false;
  #last: Promise<void> = Promise.resolve();
  /** The commits of the last request, until it begins. */
  #open: Waiting[] | null = null;

  constructor(client: NetworkClient, settings: ConsumerSettings, source: CommitSource) {
    this.#client = client;
    this.#settings = settings;
    this.#source = source;
    this.isInUse = settings.enableAutoCommit;
  }

  get isTransactional(): boolean {
    return this.transactions !== null;
  }

  get isAutomatic(): boolean {
    return (this.#settings.enableAutoCommit || this.isTransactional) && this.#settings.groupId !== null;
  }

  /** The member as its commits name it. */
  get committer(): Committer {
    return this.#source.membership()?.committer ?? withoutMember;
  }

  /** Commits with retries. @throws KafkaError, and TypeError without a group */
  async commit(offsets: readonly OffsetToCommit[], signal?: AbortSignal): Promise<void> {
    await this.#commit(offsets, this.#settings.defaultApiTimeoutMs, false, signal);
  }

  /** Commits offsets that are known when `lookup` ends, even if it fails. Later commits wait, so that this one cannot undo them. */
  async commitAfter(lookup: Promise<void>, offsets: () => OffsetToCommit[], signal?: AbortSignal): Promise<void> {
    const ended = lookup.catch(() => {}); // it is awaited again below
    this.#open = null;
    this.#last = this.#last.then(() => ended);
    await this.enqueue({ offsets, signal });
    await lookup;
  }

  /** Commits if that is automatic, and if it is possible now. */
  async autoCommit(timeoutMs: number = this.#client.settings.requestTimeoutMs): Promise<void> {
    if (!this.isAutomatic || this.mustWait) return;
    const { platform, settings } = this.#client;
    this.#nextAutoCommitMs = platform.clock.monotonic() + this.#settings.autoCommitIntervalMs;
    const committing = this.transactions?.commitPositions() ?? this.#commit(this.#source.consumed(), timeoutMs, true);
    await committing.catch((error: Error) => {
      if (isRetriableFailure(error))
        this.#nextAutoCommitMs = Math.min(this.#nextAutoCommitMs, platform.clock.monotonic() + settings.retryBackoffMaxMs);
      logFailure(platform.logger, 'warn', 'offsets could not be committed', error, { group: this.#settings.groupId });
    });
  }

  /**
   * Starts an automatic commit if it is time for one. Skipped while one is in flight: the next one has newer positions, and an explicit
   * commit must not wait for a queue.
   */
  autoCommitIfDue(): void {
    if (this.#isAutoCommitting || this.#client.platform.clock.monotonic() < this.#nextAutoCommitMs) return;
    this.#isAutoCommitting = true;
    void this.autoCommit(ONCE).finally(() => {
      this.#isAutoCommitting = false;
    });
  }

  makeDue(): void {
    this.#nextAutoCommitMs = 0;
  }

  /** Adds the IDs of the topics in which these offsets were read. */
  identify(offsets: readonly IdentifiedOffset[]): IdentifiedOffset[] {
    return offsets.map(({ topic, partition, offset, leaderEpoch, metadata, ofTopicId }) => ({
      topic,
      partition,
      offset,
      leaderEpoch,
      metadata,
      ofTopicId: ofTopicId ?? this.#source.topicIdOf(partitionKey(topic, partition)),
    }));
  }

  /** Resolves when all commits so far have ended. Their callers get their failures. */
  flush(): Promise<void> {
    return this.#last;
  }

  enqueue(call: CommitCall): Promise<void> {
    const { committer } = this;
    const deadlineMs = this.#client.platform.clock.monotonic() + (call.timeoutMs ?? this.#settings.defaultApiTimeoutMs);
    const first = this.#open?.[0];
    this.isInUse = true;
    if (first === undefined || kindOf(first.call, first.committer) !== kindOf(call, committer)) {
      const calls = (this.#open = []);
      this.#last = this.#last.then(() => this.#send(calls));
    }
    return new Promise((resolve, reject) => void this.#open!.push({ call, committer, deadlineMs, resolve, reject }));
  }

  async #commit(offsets: readonly OffsetToCommit[], timeoutMs: number, isAutomatic: boolean, signal?: AbortSignal): Promise<void> {
    const { groupId } = this.#settings;
    if (groupId === null) throw new TypeError('commit: the option groupId is required');
    if (offsets.length === 0) return this.flush();
    const identified = this.identify(offsets);
    const committing = this.enqueue({ offsets: () => identified, timeoutMs, isAutomatic, signal });
    const { clientId } = this.#client.settings;
    await (channel.isObserved ? channel.around({ clientId, groupId, offsets, isAutomatic }, () => committing) : committing);
  }

  /** Settles the calls, and never rejects. The last offset of each partition counts. */
  async #send(calls: readonly Waiting[]): Promise<void> {
    if (this.#open === calls) this.#open = null;
    const { committer, deadlineMs, call: first } = calls[0]!;
    const { timeoutMs, isAutomatic, signal } = first;
    const { platform, settings } = this.#client;
    const groupId = this.#settings.groupId!;
    const client = this.#client.withSignal(calls.every(({ call }) => call.signal === signal) ? signal : undefined);
    const lists = calls.map(({ call }) => call.offsets());
    const identified = lists.map((list) => this.identify(list));
    const attempt = async (): Promise<void> => {
      const byPartition = new Map<string, IdentifiedOffset>();
      for (const [index, { call }] of calls.entries())
        if (call.signal?.aborted !== true)
          for (const one of identified[index]!) byPartition.set(partitionKey(one.topic, one.partition), one);
      const latest = [...byPartition.values()];
      // A deleted topic may be back, and older brokers take offsets by its name.
      if (latest.some(({ topic }) => isMissing(client.metadata.view, topic))) await client.metadata.refresh();
      const offsets = currentOffsets(client.metadata.view, latest);
      if (offsets.length === 0) return;
      await this.#commitOnce(client, groupId, committer, offsets).catch((error: unknown) => {
        if (!isUnknownTopic(error)) throw error;
        client.metadata.refresh().catch(() => {}); // the next attempt reports it
        // The offsets of the other partitions are committed. Retrying for a deleted partition would delay the whole group.
        if (isAutomatic !== true) throw error;
        platform.logger.warn('an offset could not be committed', { group: groupId, error: error.message });
      });
    };
    try {
      const leftMs = Math.max(0, deadlineMs - platform.clock.monotonic());
      await (timeoutMs === ONCE ? attempt() : client.retry(`OffsetCommit for group '${groupId}'`, leftMs, attempt));
      for (const [index, { call, resolve }] of calls.entries()) {
        call.onCommitted?.(lists[index]!, committer);
        resolve();
      }
    } catch (error) {
      if (calls.length > 1 && error instanceof KafkaError && offsetCodes.has(error.code)) {
        for (const call of calls) await this.#send([call]);
        return;
      }
      // An attempt can outlast the deadlines of later calls too. With one more for each of them, a rebalance would wait for minutes.
      const spentMs = Math.max(deadlineMs + settings.retryBackoffMaxMs, platform.clock.monotonic());
      const hasTime = (call: Waiting): boolean => isRetriableFailure(error) && call.deadlineMs > spentMs;
      for (const call of calls) if (!hasTime(call)) call.reject(error);
      if (calls.some(hasTime)) await this.#send(calls.filter(hasTime));
    }
  }

  async #commitOnce(client: NetworkClient, groupId: string, committer: Committer, offsets: readonly OffsetToCommit[]): Promise<void> {
    if (this.mustWait) throw new KafkaError(ErrorCode.REBALANCE_IN_PROGRESS, `commit: group '${groupId}' is rebalancing`);
    // In a new generation another member may own the partitions and have committed more.
    const member = this.#renewed(committer);
    if (member === null) throw new KafkaError(ErrorCode.REBALANCE_IN_PROGRESS, `commit: group '${groupId}' has a new generation`);
    try {
      const isHeld = this.#source.membership()?.isJoining === true;
      // The coordinator would take a static member without an ID for a second one with the same groupInstanceId.
      const named = member.memberId === '' ? { ...member, groupInstanceId: null } : member;
      await commitOffsets(client, groupId, named, offsets, isHeld ? { channel: LEAVING_CHANNEL } : {});
    } catch (error) {
      const plain = error instanceof KafkaError && offsetCodes.has(error.code) ? withoutFinished(offsets) : null;
      if (plain !== null) return this.#commitOnce(client, groupId, committer, plain);
      const isInGroup = error instanceof KafkaError && member.generation >= 0 && this.#renewed(member) !== null;
      const isFixed = isInGroup && (await this.#source.membership()?.onOffsetError(error.code, member));
      if (isFixed !== true) throw error;
      await this.#commitOnce(client, groupId, committer, offsets);
    }
  }

  /**
   * The broker would handle a commit only after the JoinGroup in flight, when the rebalance is over: it could undo a later commit. A member
   * that leaves commits what it gives up over another connection.
   */
  get mustWait(): boolean {
    const membership = this.#source.membership();
    return membership !== null && membership.isJoining && !membership.isReleasing;
  }

  #renewed(committer: Committer): Committer | null {
    const membership = this.#source.membership();
    if (membership !== null) return membership.renewed(committer);
    return committer.generation < 0 ? committer : null;
  }
}

/** Only commits of one kind can share a request. */
function kindOf({ timeoutMs, isAutomatic }: CommitCall, { memberId, generation }: Committer): string {
  return `${timeoutMs} ${isAutomatic} ${generation} ${memberId}`;
}
