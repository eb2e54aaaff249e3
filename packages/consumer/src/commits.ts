/** Commits offsets: when the application asks for it, every `autoCommitIntervalMs`, and before partitions are given up. */
import {
  commitOffsets,
  isRetriableFailure,
  LEAVING_CHANNEL,
  type Committer,
  type NetworkClient,
  type OffsetToCommit,
} from '@millrace/network-client';
import { TraceChannel } from '@millrace/network-client/internal';
import { ErrorCode, KafkaError } from '@millrace/protocol';
import type { ConsumerSettings } from './consumer-options.js';
import type { GroupMembership } from './group/group-membership.js';

/** The time-out of a commit that is not retried. */
const ONCE = 0;
const channel = new TraceChannel('commit');
const withoutMember: Committer = { memberId: '', generation: -1, groupInstanceId: null };

export interface CommitSource {
  /** Null without a group, and while the partitions are chosen with `assign`. */
  membership(): GroupMembership | null;
  /** The positions after the records that are known to be processed. */
  consumed(): OffsetToCommit[];
}

export class Commits {
  readonly #client: NetworkClient;
  readonly #settings: ConsumerSettings;
  readonly #source: CommitSource;
  #nextAutoCommitMs = 0;
  #isAutoCommitting = false;
  #last: Promise<void> = Promise.resolve();

  constructor(client: NetworkClient, settings: ConsumerSettings, source: CommitSource) {
    this.#client = client;
    this.#settings = settings;
    this.#source = source;
  }

  /** The member as its commits name it. */
  get committer(): Committer {
    return this.#source.membership()?.committer ?? withoutMember;
  }

  /** Commits with retries. @throws KafkaError, and TypeError without a group */
  async commit(offsets: readonly OffsetToCommit[], signal?: AbortSignal): Promise<void> {
    await this.#commit(offsets, this.#settings.defaultApiTimeoutMs, false, this.#client.withSignal(signal));
  }

  /** Commits if that is automatic, and if it is possible now. */
  async autoCommit(timeoutMs: number = this.#client.settings.requestTimeoutMs): Promise<void> {
    if (!this.#settings.enableAutoCommit || this.#settings.groupId === null || this.#mustWait) return;
    const { platform, settings } = this.#client;
    this.#nextAutoCommitMs = platform.clock.monotonic() + this.#settings.autoCommitIntervalMs;
    await this.#commit(this.#source.consumed(), timeoutMs, true, this.#client).catch((error: Error) => {
      if (isRetriableFailure(error))
        this.#nextAutoCommitMs = Math.min(this.#nextAutoCommitMs, platform.clock.monotonic() + settings.retryBackoffMaxMs);
      platform.logger.warn('offsets could not be committed', { group: this.#settings.groupId, error: error.message });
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

  async #commit(offsets: readonly OffsetToCommit[], timeoutMs: number, isAutomatic: boolean, client: NetworkClient): Promise<void> {
    const { groupId } = this.#settings;
    if (groupId === null) throw new TypeError('commit: the option groupId is required');
    // `close` must not disconnect before an earlier commit has ended. Its caller gets its failure.
    if (offsets.length === 0) return this.#last.catch(() => {});
    const committer = this.committer;
    const attempt = (): Promise<void> =>
      this.#commitOnce(client, groupId, committer, offsets).catch((error: unknown) => {
        // The offsets of the other partitions are committed. Retrying for a deleted partition would delay the whole group.
        if (!isAutomatic || !(error instanceof KafkaError) || error.code !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) throw error;
        this.#client.platform.logger.warn('an offset could not be committed', { group: groupId, error: error.message });
      });
    const { clock } = this.#client.platform;
    const deadlineMs = clock.monotonic() + timeoutMs;
    const commit = (): Promise<void> =>
      timeoutMs === ONCE
        ? attempt()
        : client.retry(`OffsetCommit for group '${groupId}'`, Math.max(0, deadlineMs - clock.monotonic()), attempt);
    // One after the other: a retry of an earlier commit could undo a later one.
    this.#last = this.#last.then(commit, commit);
    const committing = this.#last;
    const { clientId } = client.settings;
    await (channel.isObserved ? channel.around({ clientId, groupId, offsets, isAutomatic }, () => committing) : committing);
  }

  async #commitOnce(client: NetworkClient, groupId: string, committer: Committer, offsets: readonly OffsetToCommit[]): Promise<void> {
    if (this.#mustWait) throw new KafkaError(ErrorCode.REBALANCE_IN_PROGRESS, `commit: group '${groupId}' is rebalancing`);
    // In a new generation another member may own the partitions and have committed more.
    const member = this.#renewed(committer);
    if (member === null) throw new KafkaError(ErrorCode.REBALANCE_IN_PROGRESS, `commit: group '${groupId}' has a new generation`);
    try {
      const isHeld = this.#source.membership()?.isJoining === true;
      // The coordinator would take a static member without an ID for a second one with the same groupInstanceId.
      const named = member.memberId === '' ? { ...member, groupInstanceId: null } : member;
      await commitOffsets(client, groupId, named, offsets, isHeld ? { channel: LEAVING_CHANNEL } : {});
    } catch (error) {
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
  get #mustWait(): boolean {
    const membership = this.#source.membership();
    return membership !== null && membership.isJoining && !membership.isReleasing;
  }

  #renewed(committer: Committer): Committer | null {
    const membership = this.#source.membership();
    if (membership !== null) return membership.renewed(committer);
    return committer.generation < 0 ? committer : null;
  }
}
