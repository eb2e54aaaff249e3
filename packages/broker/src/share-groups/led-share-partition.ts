/**
 * A partition that this node leads, as one share group consumes it: the state machine `SharePartition` with its timers, and the share
 * coordinator that keeps its state.
 */
import {
  type AcquiredRecords,
  type Acquisition,
  type DeadLetters,
  RecordState,
  type RefusedAcknowledgement,
  SharePartition,
  type StateChange,
} from '@millrace/coordinator';
import type { Timer } from '@millrace/platform';
import { WarningLimit } from '@millrace/platform/warnings';
import { ErrorCode, errorMessage } from '@millrace/protocol/internal';
import type { ShareAcknowledgeRequestAcknowledgementBatch } from '@millrace/protocol/messages/share-acknowledge';
import { readShareState, requestShareState, type ShareStateParts, writeShareState } from '../coordinators/share-state.js';
import type { ShareMetrics, SharePartitionName } from '../metrics/share-metrics.js';
import type { ReplicaParts } from '../replication/find-partition.js';
import type { DataWaiter, Partition } from '../replication/partition.js';
import { writeDeadLetters } from './dead-letters.js';
import { startOffsetOf, type StartOffsetParts } from './start-offset.js';
import type { ShareGroups, ShareGroupSettings } from './share-groups.js';

/** The group begins in this partition: its settings say where. */
const UNINITIALIZED = -1;
const DEAD_LETTER_RETRY_MS = 5_000;
const REJECTED = 'Offset rejected by client.';
const DELIVERED_TOO_OFTEN = 'Offset delivery count exceeded the threshold.';
const accepted: RefusedAcknowledgement = { errorCode: ErrorCode.NONE, errorMessage: '' };

export interface SharePartitionParts extends ReplicaParts, ShareStateParts, StartOffsetParts {
  readonly shareGroups: ShareGroups;
  readonly shareMetrics: ShareMetrics;
}

export class LedSharePartition {
  readonly groupId: string;
  readonly partition: Partition;
  readonly #leaderEpoch: number;
  readonly #node: SharePartitionParts;
  readonly #waiters = new Set<DataWaiter>();
  #state: SharePartition | null = null;
  #stateEpoch = 0;
  #errorCode: number = ErrorCode.NONE;
  #sendsDeadLetters = false;
  /** Set from a failed write of dead letters until the next successful one. */
  #retryTimer: Timer | null = null;
  readonly #heldReports: WarningLimit;
  /** Resolves when the dead letters are written, or a write has failed. */
  archiving: Promise<void> = Promise.resolve();
  #lockTimer: { readonly timer: Timer; readonly atMs: number } | null = null;
  /** Whether a fetch reads the log now. Another one would read the same records. */
  isReading = false;

  constructor(node: SharePartitionParts, groupId: string, partition: Partition) {
    this.#node = node;
    this.groupId = groupId;
    this.partition = partition;
    this.#leaderEpoch = partition.leaderEpoch;
    this.#heldReports = new WarningLimit(node.platform.clock);
    const held = (): number => (this.#retryTimer === null ? 0 : (this.#state?.deadLetterCount ?? 0));
    node.shareMetrics.addPartition(this.#name, () => this.#state?.inFlightCount ?? 0, held);
    this.#load().catch((error: unknown) => {
      node.platform.logger.error(`cannot load the state of group ${groupId} for ${partition.name}`, { error: String(error) });
      this.close(ErrorCode.UNKNOWN_SERVER_ERROR);
    });
  }

  /** NONE as long as the partition can be used, also while its state is read. */
  get errorCode(): number {
    const { partition } = this;
    if (this.#errorCode === ErrorCode.NONE && (!partition.isLeader || partition.leaderEpoch !== this.#leaderEpoch))
      this.close(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    return this.#errorCode;
  }

  get settings(): ShareGroupSettings {
    return this.#node.shareGroups.settingsOf(this.groupId);
  }

  /** Returns where to read records that can be acquired; null if there are none now. */
  nextFetchOffset(settings: ShareGroupSettings): number | null {
    if (this.#state === null || this.isReading || this.errorCode !== ErrorCode.NONE) return null;
    this.#state.startAt(this.partition.log.logStartOffset);
    return this.#state.nextFetchOffset(settings.limits);
  }

  acquire(request: Acquisition, settings: ShareGroupSettings): AcquiredRecords[] {
    if (this.#state === null || this.errorCode !== ErrorCode.NONE) return [];
    const acquired = this.#state.acquire(request, settings.limits, this.#now);
    if (acquired.length > 0) this.#watchLocks();
    return acquired;
  }

  /** Resolves when the acknowledgements are written, or with the reason why they are refused. */
  async acknowledge(memberId: string, batches: ShareAcknowledgeRequestAcknowledgementBatch[]): Promise<RefusedAcknowledgement> {
    if (this.#state === null) return refusal(this.errorCode === ErrorCode.NONE ? ErrorCode.COORDINATOR_NOT_AVAILABLE : this.errorCode);
    const change = this.#state.acknowledge(memberId, batches, this.settings.limits, this.#now);
    if (change === null) return accepted;
    return 'errorCode' in change ? change : this.#writeAndComplete(change);
  }

  /** The member has left. Its records become available to others. */
  async release(memberId: string): Promise<void> {
    const change = this.#state?.release(memberId, this.settings.limits) ?? null;
    if (change !== null) await this.#writeAndComplete(change);
  }

  watch(waiter: DataWaiter): void {
    this.#waiters.add(waiter);
  }

  unwatch(waiter: DataWaiter): void {
    this.#waiters.delete(waiter);
  }

  notify(except: DataWaiter | null = null): void {
    for (const waiter of [...this.#waiters]) if (waiter !== except) waiter.moreData();
  }

  close(errorCode: number): void {
    if (this.#errorCode === ErrorCode.NONE) this.#node.shareMetrics.removePartition(this.#name);
    this.#errorCode = errorCode;
    this.#lockTimer?.timer.cancel();
    this.#lockTimer = null;
    this.#retryTimer?.cancel();
    this.notify();
  }

  get #name(): SharePartitionName {
    return { groupId: this.groupId, topic: this.partition.topic, partition: this.partition.index };
  }

  get #now(): number {
    return this.#node.platform.clock.monotonic();
  }

  get #key(): { groupId: string; topicId: string; partition: number } {
    return { groupId: this.groupId, topicId: this.partition.topicId, partition: this.partition.index };
  }

  async #load(): Promise<void> {
    const begunMs = this.#now;
    const request = { partition: this.partition.index, leaderEpoch: this.#leaderEpoch };
    const { errorCode, stateEpoch, startOffset, stateBatches } = await requestShareState(this.#node, readShareState, this.#key, request);
    const isNotYetKnown = startOffset === UNINITIALIZED && this.partition.isHighWatermarkBehind;
    // Java's consumer retries after OFFSET_NOT_AVAILABLE, but fails after errors of a coordinator.
    if (isNotYetKnown || clientErrorCode(errorCode) === ErrorCode.COORDINATOR_NOT_AVAILABLE)
      return this.close(ErrorCode.OFFSET_NOT_AVAILABLE);
    if (errorCode !== ErrorCode.NONE) return this.close(clientErrorCode(errorCode));
    const { autoOffsetReset } = this.settings;
    const start = startOffset === UNINITIALIZED ? await startOffsetOf(this.#node, autoOffsetReset, this.partition) : startOffset;
    this.#stateEpoch = stateEpoch;
    // Until the first acknowledgement, each load would otherwise choose a later start, and skip the records in between.
    if (startOffset === UNINITIALIZED && autoOffsetReset !== 'earliest') {
      const failure = await this.#write({ startOffset: start, deliveryCompleteCount: 0, stateBatches: [] });
      if (failure !== ErrorCode.NONE) return this.close(this.errorCode === ErrorCode.NONE ? ErrorCode.OFFSET_NOT_AVAILABLE : failure);
    }
    this.#node.shareMetrics.loaded(this.#now - begunMs);
    this.#state = new SharePartition(start, stateBatches);
    this.notify();
    this.#sendDeadLetters();
  }

  async #writeAndComplete(change: StateChange): Promise<RefusedAcknowledgement> {
    const errorCode = await this.#write(change);
    this.#state?.complete(change, errorCode === ErrorCode.NONE);
    // A lock can have expired meanwhile.
    if (errorCode !== ErrorCode.NONE) this.#watchLocks();
    else this.#logDiscarded(change);
    this.notify();
    this.#sendDeadLetters();
    return errorCode === ErrorCode.NONE ? accepted : refusal(errorCode);
  }

  async #write({ startOffset, deliveryCompleteCount, stateBatches }: StateChange): Promise<number> {
    if (this.errorCode !== ErrorCode.NONE) return this.errorCode;
    const epochs = { stateEpoch: this.#stateEpoch, leaderEpoch: this.#leaderEpoch };
    const data = { partition: this.partition.index, ...epochs, startOffset, deliveryCompleteCount, stateBatches: [...stateBatches] };
    const result = await requestShareState(this.#node, writeShareState, this.#key, data);
    const errorCode = clientErrorCode(result.errorCode ?? ErrorCode.NONE);
    if (isFenced(errorCode)) this.close(errorCode);
    return errorCode;
  }

  #logDiscarded({ stateBatches }: StateChange): void {
    const archived = stateBatches.filter(({ deliveryState }) => deliveryState === RecordState.ARCHIVED);
    if (archived.length === 0) return;
    const { deadLetters, limits } = this.settings;
    for (const batch of deadLetters === null ? archived : []) {
      if (batch.deliveryCount < limits.deliveryCount) continue;
      const records = `records ${batch.firstOffset} to ${batch.lastOffset} of ${this.partition.name}`;
      this.#node.platform.logger.warn(`discarded ${records} at their delivery limit: group ${this.groupId} has no dead-letter topic`);
    }
  }

  #sendDeadLetters(): void {
    if (this.#sendsDeadLetters) return;
    this.#sendsDeadLetters = true;
    this.archiving = this.#archiveDeadLetters();
  }

  async #archiveDeadLetters(): Promise<void> {
    try {
      for (let letters = this.#nextDeadLetters; letters !== null; letters = this.#nextDeadLetters) {
        const change = this.#state!.archive({ ...letters, lastOffset: await this.#writeDeadLetters(letters) });
        this.#retryTimer = null;
        if (change === null) continue;
        // If this fails, the records are written to the dead-letter topic again after a restart.
        await this.#write(change);
        this.#state!.complete(change, true);
        this.notify();
      }
      this.#retryTimer = null;
      this.#sendsDeadLetters = false;
    } catch (error) {
      this.#holdDeadLetters(error as Error);
    }
  }

  /** The records stay open, so the partition delivers at most `share.partition.max.record.locks` offsets past them. */
  #holdDeadLetters({ message }: Error): void {
    if (this.errorCode !== ErrorCode.NONE) return;
    const { logger, timers } = this.#node.platform;
    // A single failure is usual while the topic is created or its leader changes.
    if (this.#retryTimer !== null && this.#heldReports.allows()) {
      const topic = `${this.settings.deadLetters?.topic}, the dead-letter topic of group ${this.groupId}`;
      logger.error(`holding ${this.#state!.deadLetterCount} records of ${this.partition.name} until they can be written to ${topic}`, {
        error: message,
      });
    }
    const retry = (): void => void (this.archiving = this.#archiveDeadLetters());
    this.#retryTimer = timers.schedule(DEAD_LETTER_RETRY_MS, retry, { keepAlive: false });
  }

  get #nextDeadLetters(): DeadLetters | null {
    const letters = this.errorCode === ErrorCode.NONE ? this.#state?.deadLetters : null;
    if (letters == null) return null;
    // The range changes when it is archived.
    const { firstOffset, lastOffset, deliveryCount, isRejected } = letters;
    return { firstOffset, lastOffset, deliveryCount, isRejected };
  }

  /** Returns the last offset that may be archived. */
  async #writeDeadLetters(letters: DeadLetters): Promise<number> {
    const { deadLetters, limits } = this.settings;
    const { logger } = this.#node.platform;
    const { isRejected, deliveryCount, firstOffset } = letters;
    const reason = isRejected || deliveryCount < limits.deliveryCount ? REJECTED : DELIVERED_TOO_OFTEN;
    const lastOffset =
      deadLetters === null
        ? letters.lastOffset
        : await writeDeadLetters(this.#node, deadLetters, { groupId: this.groupId, source: this.partition, reason, ...letters });
    this.#node.shareMetrics.deadLetters.mark(lastOffset - firstOffset + 1);
    const records = `records ${firstOffset} to ${lastOffset} of ${this.partition.name}`;
    if (deadLetters === null) logger.warn(`discarded ${records}: group ${this.groupId} has no dead-letter topic`);
    else if (!isRejected)
      logger.warn(`wrote ${records} to ${deadLetters.topic}, the dead-letter topic of group ${this.groupId}`, { reason });
    return lastOffset;
  }

  #watchLocks(): void {
    const atMs = this.#state?.nextExpiryMs ?? null;
    if (atMs === null || this.#errorCode !== ErrorCode.NONE || (this.#lockTimer !== null && this.#lockTimer.atMs <= atMs)) return;
    this.#lockTimer?.timer.cancel();
    const run = (): void => {
      this.#lockTimer = null;
      this.#releaseExpired();
      this.#watchLocks();
    };
    const delayMs = Math.max(0, Math.ceil(atMs - this.#now));
    this.#lockTimer = { timer: this.#node.platform.timers.schedule(delayMs, run, { keepAlive: false }), atMs };
  }

  #releaseExpired(): void {
    const change = this.errorCode === ErrorCode.NONE ? (this.#state?.releaseExpired(this.settings.limits, this.#now) ?? null) : null;
    if (change === null) return;
    this.#node.shareMetrics.lockExpired(
      this.#name,
      change.stateBatches.reduce((sum, { firstOffset, lastOffset }) => sum + lastOffset - firstOffset + 1, 0),
    );
    this.#logDiscarded(change);
    this.notify();
    this.#sendDeadLetters();
    // If this fails, the deliveries do not count after a restart.
    this.#write(change).catch((error: unknown) => {
      this.#node.platform.logger.error(`cannot write the state of group ${this.groupId} for ${this.partition.name}`, {
        error: String(error),
      });
    });
  }
}

function refusal(errorCode: number): RefusedAcknowledgement {
  return { errorCode, errorMessage: errorMessage(errorCode) };
}

/** What a client gets if the share coordinator refuses a request. */
function clientErrorCode(errorCode: number): number {
  switch (errorCode) {
    case ErrorCode.NONE:
    case ErrorCode.GROUP_ID_NOT_FOUND:
    case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
      return errorCode;
    case ErrorCode.NOT_COORDINATOR:
    case ErrorCode.COORDINATOR_NOT_AVAILABLE:
    case ErrorCode.COORDINATOR_LOAD_IN_PROGRESS:
      return ErrorCode.COORDINATOR_NOT_AVAILABLE;
    case ErrorCode.FENCED_LEADER_EPOCH:
    case ErrorCode.FENCED_STATE_EPOCH:
      return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    default:
      return ErrorCode.UNKNOWN_SERVER_ERROR;
  }
}

/** After these errors the state in memory is not the right one any more. */
function isFenced(errorCode: number): boolean {
  return (
    errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER ||
    errorCode === ErrorCode.GROUP_ID_NOT_FOUND ||
    errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
  );
}
