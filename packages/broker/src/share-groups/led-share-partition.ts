/**
 * A partition that this node leads, as one share group consumes it: the state machine `SharePartition` with its timers, and the share
 * coordinator that keeps its state.
 */
import {
  type AcquiredRecords,
  type Acknowledgement,
  type Acquisition,
  type IsSpared,
  RecordState,
  type RefusedAcknowledgement,
  SharePartition,
  type StateChange,
} from '@millrace/coordinator';
import type { Timer } from '@millrace/platform';
import { type AcknowledgementDetails, ErrorCode, errorMessage, type HandlerFailure, type OffsetRange } from '@millrace/protocol/internal';
import { readShareState, requestShareState, type ShareStateParts, writeShareState } from '../coordinators/share-state.js';
import type { ShareMetrics, SharePartitionName } from '../metrics/share-metrics.js';
import type { ReplicaParts } from '../replication/find-partition.js';
import type { DataWaiter, Partition } from '../replication/partition.js';
import { DeadLetterSender } from './dead-letter-sender.js';
import { startOffsetOf, type StartOffsetParts } from './start-offset.js';
import type { ShareGroups, ShareGroupSettings } from './share-groups.js';
import type { ShareSession } from './share-sessions.js';

/** The group begins in this partition: its settings say where. */
const UNINITIALIZED = -1;
const accepted: RefusedAcknowledgement = { errorCode: ErrorCode.NONE, errorMessage: '' };

export interface SharePartitionParts extends ReplicaParts, ShareStateParts, StartOffsetParts {
  readonly shareGroups: ShareGroups;
  readonly shareMetrics: ShareMetrics;
}

export interface AcknowledgeOutcome extends RefusedAcknowledgement {
  /** If the error applies only to some records. */
  readonly refused?: readonly OffsetRange[];
}

export class LedSharePartition {
  readonly groupId: string;
  readonly partition: Partition;
  readonly #leaderEpoch: number;
  readonly #node: SharePartitionParts;
  readonly #waiters = new Set<DataWaiter>();
  readonly #loading: Promise<void>;
  #state: SharePartition | null = null;
  #stateEpoch = 0;
  #errorCode: number = ErrorCode.NONE;
  #deadLetters: DeadLetterSender | null = null;
  /** The acknowledgements and releases that are being written. */
  readonly #writes = new Set<Promise<unknown>>();
  #lockTimer: { readonly timer: Timer; readonly atMs: number } | null = null;
  /** Whether a fetch reads the log now. Another one would read the same records. */
  isReading = false;

  constructor(node: SharePartitionParts, groupId: string, partition: Partition) {
    this.#node = node;
    this.groupId = groupId;
    this.partition = partition;
    this.#leaderEpoch = partition.leaderEpoch;
    const held = (): number => this.#deadLetters?.heldCount ?? 0;
    node.shareMetrics.addPartition(this.#name, () => this.#state?.inFlightCount ?? 0, held);
    this.#loading = this.#load().catch((error: unknown) => {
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

  /** Resolves when the dead letters are written, or a write has failed. */
  get archiving(): Promise<void> {
    return this.#deadLetters?.archiving ?? Promise.resolve();
  }

  /** Whether records wait that the group cannot get until it has finished others. */
  isFull({ limits, readCommitted }: ShareGroupSettings): boolean {
    if (this.#state === null || this.errorCode !== ErrorCode.NONE) return false;
    const { log } = this.partition;
    return this.#state.isFullBefore(readCommitted ? log.lastStableOffset : log.highWatermark, limits);
  }

  /** Returns where to read records that can be acquired; null if there are none now. */
  nextFetchOffset(settings: ShareGroupSettings, maxDeliveryCount?: number): number | null {
    if (this.#state === null || this.isReading || this.errorCode !== ErrorCode.NONE) return null;
    this.#state.startAt(this.partition.log.logStartOffset);
    return this.#state.nextFetchOffset(settings.limits, maxDeliveryCount);
  }

  acquire(request: Acquisition, settings: ShareGroupSettings): AcquiredRecords[] {
    if (this.#state === null || this.errorCode !== ErrorCode.NONE) return [];
    const acquired = this.#state.acquire(request, settings.limits, this.#now);
    if (acquired.length > 0) this.#watchLocks(this.#now + settings.limits.lockMs);
    return acquired;
  }

  /**
   * Resolves when the acknowledgements are written, or with the reason why they are refused.
   * @param details null for a client that expects Kafka's rules
   */
  async acknowledge(
    memberId: string,
    batches: readonly Acknowledgement[],
    details: AcknowledgementDetails | null,
  ): Promise<AcknowledgeOutcome> {
    // A late accept can be the first request of a new session.
    if (this.#state === null && details !== null) await this.#loading;
    const state = this.#state;
    if (state === null) return refusal(this.errorCode === ErrorCode.NONE ? ErrorCode.COORDINATOR_NOT_AVAILABLE : this.errorCode);
    const { limits } = this.settings;
    const result =
      details === null
        ? state.acknowledge(memberId, batches, limits, this.#now)
        : state.acknowledgeSeparately(memberId, batches, details.uncounted, limits, this.#now);
    if (result === 'busy') {
      await Promise.all(this.#writes);
      return this.acknowledge(memberId, batches, details);
    }
    if (result === null) return accepted;
    if ('errorCode' in result) return result;
    if ('changed' in result) return this.#commit(result);
    // Such releases take effect without a write.
    if (details!.uncounted.length > 0) this.notify();
    const outcome = result.change === null ? accepted : await this.#commit(result.change, details!.failures);
    return outcome !== accepted || result.refusal === null ? outcome : { ...result.refusal, refused: result.refused };
  }

  /** The member has left. Its records become available to others. */
  async release(session: ShareSession, isUncounted: boolean): Promise<void> {
    const isSpared: IsSpared = (range) => isUncounted || this.#waitedForItsTurn(session, range);
    const change = this.#state?.release(session.memberId, this.settings.limits, isSpared) ?? null;
    // Releases that do not count take effect without a write.
    this.notify();
    if (change !== null) await this.#commit(change);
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
    this.#deadLetters?.close();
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
    this.#deadLetters = new DeadLetterSender(this.#node, this, this.#state, (change) => this.#write(change));
    this.notify();
    this.#deadLetters.send();
  }

  async #commit(change: StateChange, failures: readonly HandlerFailure[] = []): Promise<RefusedAcknowledgement> {
    const write = this.#writeAndComplete(change, failures);
    this.#writes.add(write);
    try {
      return await write;
    } finally {
      this.#writes.delete(write);
    }
  }

  async #writeAndComplete(change: StateChange, failures: readonly HandlerFailure[]): Promise<RefusedAcknowledgement> {
    let errorCode: number = ErrorCode.UNKNOWN_SERVER_ERROR;
    try {
      errorCode = await this.#write(change);
    } finally {
      // Other acknowledgements of these records wait for this.
      this.#state!.complete(change, errorCode === ErrorCode.NONE);
    }
    // A lock can have expired meanwhile.
    if (errorCode !== ErrorCode.NONE) this.#watchLocks(this.#state!.nextExpiryMs);
    else this.#logDiscarded(change);
    if (errorCode === ErrorCode.NONE && this.#errorCode === ErrorCode.NONE) this.#deadLetters!.failures.keep(failures, change);
    this.notify();
    this.#deadLetters!.send();
    return errorCode === ErrorCode.NONE ? accepted : refusal(errorCode);
  }

  async #write({ startOffset, deliveryCompleteCount, stateBatches }: Omit<StateChange, 'changed'>): Promise<number> {
    if (this.errorCode !== ErrorCode.NONE) return this.errorCode;
    const epochs = { stateEpoch: this.#stateEpoch, leaderEpoch: this.#leaderEpoch };
    const data = { partition: this.partition.index, ...epochs, startOffset, deliveryCompleteCount, stateBatches: [...stateBatches] };
    const result = await requestShareState(this.#node, writeShareState, this.#key, data);
    const errorCode = clientErrorCode(result.errorCode ?? ErrorCode.NONE);
    if (isFenced(errorCode)) this.close(errorCode);
    return errorCode;
  }

  #logDiscarded({ changed }: StateChange): void {
    const archived = changed.filter(({ deliveryState }) => deliveryState === RecordState.ARCHIVED);
    if (archived.length === 0) return;
    const { deadLetters, limits } = this.settings;
    for (const batch of deadLetters === null ? archived : []) {
      if (batch.deliveryCount < limits.deliveryCount) continue;
      const records = `records ${batch.firstOffset} to ${batch.lastOffset} of ${this.partition.name}`;
      this.#node.platform.logger.warn(`discarded ${records} at their delivery limit: group ${this.groupId} has no dead-letter topic`);
    }
  }

  /** Looks for expired locks no later than at this time. */
  #watchLocks(atMs: number | null): void {
    if (atMs === null || this.#errorCode !== ErrorCode.NONE || (this.#lockTimer !== null && this.#lockTimer.atMs <= atMs)) return;
    this.#lockTimer?.timer.cancel();
    const run = (): void => {
      this.#lockTimer = null;
      this.#releaseExpired();
      this.#watchLocks(this.#state!.nextExpiryMs);
    };
    const delayMs = Math.max(0, Math.ceil(atMs - this.#now));
    this.#lockTimer = { timer: this.#node.platform.timers.schedule(delayMs, run, { keepAlive: false }), atMs };
  }

  /** A worker names the record that it runs alone. So its other records with that delivery count were not running, and caused no crash. */
  #waitedForItsTurn(session: ShareSession | null, { firstOffset, lastOffset, deliveryCount }: Parameters<IsSpared>[0]): boolean {
    const runState = session?.runState;
    if (runState?.loneDeliveryCount !== deliveryCount) return false;
    const { loneRecord } = runState;
    if (loneRecord?.topicId !== this.partition.topicId || loneRecord.partition !== this.partition.index) return true;
    return loneRecord.offset < firstOffset || loneRecord.offset > lastOffset;
  }

  #releaseExpired(): void {
    if (this.errorCode !== ErrorCode.NONE) return;
    const { sessions } = this.#node.shareGroups;
    const isSpared: IsSpared = (range) => this.#waitedForItsTurn(sessions.find(this.groupId, range.memberId!), range);
    const change = this.#state?.releaseExpired(this.settings.limits, this.#now, isSpared) ?? null;
    this.notify();
    if (change === null) return;
    this.#node.shareMetrics.lockExpired(
      this.#name,
      change.changed.reduce((sum, { firstOffset, lastOffset }) => sum + lastOffset - firstOffset + 1, 0),
    );
    this.#logDiscarded(change);
    this.#deadLetters!.send();
    // If this fails, the deliveries do not count after a restart.
    const onWritten = (errorCode: number): void => {
      if (errorCode !== ErrorCode.NONE) this.#state!.writeAgain(change);
    };
    this.#write(change).then(onWritten, (error: unknown) => {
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
