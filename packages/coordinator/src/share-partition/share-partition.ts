/**
 * A partition as one share group consumes it (KIP-932), on the leader of the partition. It knows which records are delivered to which
 * member. Acknowledgements are written to the share coordinator first; deliveries are not, so after a restart they are made again.
 */
import { ErrorCode, firstLoneDelivery } from '@millrace/protocol/internal';
import { combineStateBatches, type StateBatch } from '../share-state/state-batches.js';
import { type InFlightRange, InFlightRanges, isTerminal, RecordState, type StateChange } from './in-flight-ranges.js';

const AcknowledgeType = { GAP: 0, ACCEPT: 1, RELEASE: 2, REJECT: 3, RENEW: 4 } as const;

/** The settings of the share group. */
export interface SharePartitionLimits {
  /** `share.record.lock.duration.ms` */
  readonly lockMs: number;
  /** `share.delivery.count.limit` */
  readonly deliveryCount: number;
  /** `share.partition.max.record.locks` */
  readonly recordLocks: number;
  /** `share.renew.acknowledge.enable` */
  readonly canRenew: boolean;
  /** Whether the group has a dead-letter topic. It gets the records before they are archived. */
  readonly hasDeadLetterTopic: boolean;
}

/** A batch of the log. */
export interface FetchedBatch {
  readonly firstOffset: number;
  readonly lastOffset: number;
  /** The records of an aborted transaction, which a `read_committed` group never gets. */
  readonly isAborted: boolean;
}

export interface Acquisition {
  readonly memberId: string;
  /** Where the log was read; the first batch can begin before or after it. */
  readonly fetchOffset: number;
  readonly batches: readonly FetchedBatch[];
  readonly maxRecords: number;
  /** New records are acquired in groups of about this many. They begin at the batches of the log. */
  readonly batchSize: number;
  /** Never acquires more than `maxRecords`. Otherwise a batch of the log is acquired whole. */
  readonly isStrict: boolean;
}

export interface AcquiredRecords {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly deliveryCount: number;
}

/** Records for the dead-letter topic. */
export interface DeadLetters extends AcquiredRecords {
  /** Whether a member rejected them. After a restart this is not known, and false. */
  readonly isRejected: boolean;
}

export interface Acknowledgement {
  readonly firstOffset: number;
  readonly lastOffset: number;
  /** One for each record, or one for all. */
  readonly acknowledgeTypes: readonly number[];
}

export interface RefusedAcknowledgement {
  readonly errorCode: number;
  readonly errorMessage: string;
}

export class SharePartition {
  readonly #ranges = new InFlightRanges();
  #startOffset: number;
  /** The first offset that was never delivered. */
  #nextOffset: number;

  constructor(startOffset: number, stateBatches: readonly StateBatch[]) {
    this.#startOffset = startOffset;
    this.#nextOffset = startOffset;
    for (const { firstOffset, lastOffset, deliveryState, deliveryCount } of stateBatches) {
      // These were delivered, but not acknowledged before the restart.
      if (firstOffset > this.#nextOffset) this.#add(this.#nextOffset, firstOffset - 1);
      this.#add(firstOffset, lastOffset, deliveryState as RecordState, deliveryCount);
    }
    this.#moveStart();
  }

  /** All records before it are acknowledged or archived. */
  get startOffset(): number {
    return this.#startOffset;
  }

  /** The number of offsets that were delivered and are neither acknowledged nor archived. */
  get inFlightCount(): number {
    let count = 0;
    for (const { firstOffset, lastOffset, state } of this.#ranges.all()) if (!isTerminal(state)) count += lastOffset - firstOffset + 1;
    return count;
  }

  /** Returns where to read records that can be acquired. Null while the group has too many locks. */
  nextFetchOffset({ recordLocks }: SharePartitionLimits): number | null {
    const available = this.#ranges.all().find(isAvailable);
    if (available !== undefined) return available.firstOffset;
    return this.#nextOffset - this.#startOffset < recordLocks ? this.#nextOffset : null;
  }

  /** Delivers records to a member, and locks them. */
  acquire(request: Acquisition, limits: SharePartitionLimits, nowMs: number): AcquiredRecords[] {
    const { batches, fetchOffset, isStrict } = request;
    const [firstBatch, lastBatch] = [batches[0], batches.at(-1)];
    if (firstBatch === undefined || lastBatch === undefined || lastBatch.lastOffset < this.#startOffset) return [];
    // Compaction has removed the records that should have been here.
    this.#skip(fetchOffset, firstBatch.firstOffset - 1);
    this.#archiveAborted(batches);
    const acquired: AcquiredRecords[] = [];
    const freeLocks = limits.recordLocks - (this.#nextOffset - this.#startOffset);
    const mayAddRecords = freeLocks > 0;
    const maxRecords = mayAddRecords ? Math.min(request.maxRecords, freeLocks) : request.maxRecords;
    const acquire = (range: InFlightRange): void => {
      range.state = RecordState.ACQUIRED;
      range.deliveryCount++;
      range.memberId = request.memberId;
      range.lockedUntilMs = nowMs + limits.lockMs;
      acquired.push({ firstOffset: range.firstOffset, lastOffset: range.lastOffset, deliveryCount: range.deliveryCount });
    };

    let count = 0;
    let isAlone = false;
    for (const range of this.#ranges.cut(firstBatch.firstOffset, lastBatch.lastOffset)) {
      if (count >= maxRecords || isAlone) break;
      if (!isAvailable(range)) continue;
      const most = isStrict && range.deliveryCount + 1 >= firstLoneDelivery(limits.deliveryCount) ? 1 : mostAtOnce(range, limits);
      // Records that failed often can be the reason why a member fails, so they do not take others with them.
      isAlone = most < Infinity;
      if (isAlone && count > 0) break;
      const size = Math.min(range.lastOffset - range.firstOffset + 1, most, isStrict ? maxRecords - count : Infinity);
      this.#ranges.cut(range.firstOffset, range.firstOffset + size - 1);
      acquire(range);
      count += size;
    }
    if (!isAlone && mayAddRecords && count < maxRecords) {
      for (const range of this.#addFetched(request, maxRecords - count)) if (isAvailable(range)) acquire(range);
    }
    this.#moveStart();
    return acquired;
  }

  /** All or none are accepted. The result must be written, and then passed to `complete`; null if there is nothing to write. */
  acknowledge(
    memberId: string,
    acknowledgements: readonly Acknowledgement[],
    limits: SharePartitionLimits,
    nowMs: number,
  ): StateChange | RefusedAcknowledgement | null {
    const change = this.#newChange();
    const changed: InFlightRange[] = [];
    for (const { firstOffset, lastOffset, acknowledgeTypes } of acknowledgements) {
      for (let first = Math.max(firstOffset, this.#startOffset); first <= lastOffset;) {
        const type = acknowledgeTypes[acknowledgeTypes.length === 1 ? 0 : first - firstOffset];
        let last = lastOffset;
        if (acknowledgeTypes.length > 1) for (last = first; last < lastOffset && acknowledgeTypes[last + 1 - firstOffset] === type;) last++;
        const refused = this.#refusal(memberId, first, last, type, limits);
        if (refused !== null) {
          for (const range of changed) range.next = null;
          return refused;
        }
        const ranges = this.#ranges.cut(first, last);
        if (type === AcknowledgeType.RENEW) for (const range of ranges) range.lockedUntilMs = nowMs + limits.lockMs;
        else changed.push(...this.#begin(change, ranges, type, limits));
        first = last + 1;
      }
    }
    return this.#finish(change, changed);
  }

  /** The member has left. Its records are available again when the change is written. */
  release(memberId: string, limits: SharePartitionLimits): StateChange | null {
    const held = this.#ranges.all().filter((range) => isLocked(range) && range.memberId === memberId);
    const change = this.#newChange();
    return this.#finish(change, this.#begin(change, held, AcknowledgeType.RELEASE, limits));
  }

  /** The records whose lock has expired are available at once. The change should be written, but nothing waits for it. */
  releaseExpired(limits: SharePartitionLimits, nowMs: number): StateChange | null {
    const expired = this.#ranges.all().filter((range) => isLocked(range) && range.lockedUntilMs <= nowMs);
    const change = this.#newChange();
    const released = this.#finish(change, this.#begin(change, expired, AcknowledgeType.RELEASE, limits));
    if (released !== null) this.complete(released, true);
    return released;
  }

  /** When the next lock expires; null without locks. */
  get nextExpiryMs(): number | null {
    let next: number | null = null;
    for (const range of this.#ranges.all()) if (isLocked(range)) next = Math.min(next ?? Infinity, range.lockedUntilMs);
    return next;
  }

  /** The next records for the dead-letter topic; null if there are none. */
  get deadLetters(): DeadLetters | null {
    return this.#ranges.all().find(({ state, next }) => state === RecordState.ARCHIVING && next === null) ?? null;
  }

  /** The number of offsets that wait for the dead-letter topic. */
  get deadLetterCount(): number {
    let count = 0;
    for (const { firstOffset, lastOffset, state } of this.#ranges.all())
      if (state === RecordState.ARCHIVING) count += lastOffset - firstOffset + 1;
    return count;
  }

  /** Archives records after they were written to the dead-letter topic. The result must be written, and then passed to `complete`. */
  archive({ firstOffset, lastOffset }: AcquiredRecords): StateChange | null {
    const ranges = this.#ranges.cut(firstOffset, lastOffset).filter(({ state }) => state === RecordState.ARCHIVING);
    const change = this.#newChange();
    for (const range of ranges) range.next = { state: RecordState.ARCHIVED, change };
    return this.#finish(change, ranges);
  }

  /** Makes a change effective, or takes it back if it could not be written. */
  complete(change: StateChange, isWritten: boolean): void {
    const [from, to] = [change.stateBatches[0]!.firstOffset, change.stateBatches.at(-1)!.lastOffset];
    for (const range of this.#ranges.overlapping(from, to)) {
      if (range.next?.change !== change) continue;
      if (isWritten) {
        range.state = range.next.state;
        range.memberId = null;
      }
      range.next = null;
    }
    this.#ranges.join(from, to);
    this.#moveStart();
  }

  /** The log has deleted its first records, so nobody can get them any more. */
  startAt(logStartOffset: number): void {
    if (logStartOffset <= this.#startOffset) return;
    this.#ranges.removeBefore(logStartOffset);
    this.#startOffset = logStartOffset;
    this.#nextOffset = Math.max(this.#nextOffset, logStartOffset);
    this.#moveStart();
  }

  #add(firstOffset: number, lastOffset: number, state: RecordState = RecordState.AVAILABLE, deliveryCount = 0): void {
    const batch = { size: lastOffset - firstOffset + 1 };
    const unlocked = { memberId: null, lockedUntilMs: 0, isRejected: false, next: null };
    this.#ranges.append({ firstOffset, lastOffset, state, deliveryCount, batch, ...unlocked });
    this.#nextOffset = lastOffset + 1;
  }

  /** Adds records that were never delivered, in groups that begin at batches of the log. Returns their ranges. */
  #addFetched({ batches, batchSize, isStrict }: Acquisition, maxRecords: number): InFlightRange[] {
    let first = Math.max(this.#nextOffset, batches[0]!.firstOffset);
    // Aborted records do not count, or a small limit would need a fetch for every few of them.
    for (const { firstOffset, lastOffset, isAborted } of batches) {
      if (lastOffset < first) continue;
      first = Math.max(first, firstOffset);
      if (!isAborted) break;
      this.#add(first, lastOffset, RecordState.ARCHIVED);
      first = lastOffset + 1;
    }
    const most = first + maxRecords - 1;
    const end = batches.find(({ lastOffset }) => lastOffset >= most)?.lastOffset ?? batches.at(-1)!.lastOffset;
    const last = isStrict ? Math.min(end, most) : end;
    if (last < first) return [];
    let from = first;
    for (const { firstOffset } of batches) {
      if (firstOffset > last) break;
      if (firstOffset - from < batchSize) continue;
      this.#add(from, firstOffset - 1);
      from = firstOffset;
    }
    this.#add(from, last);
    this.#archiveAborted(batches);
    return this.#ranges.cut(first, last);
  }

  #archiveAborted(batches: readonly FetchedBatch[]): void {
    for (const { firstOffset, lastOffset, isAborted } of batches) if (isAborted) this.#skip(firstOffset, lastOffset);
  }

  /** Nobody can get these offsets. */
  #skip(from: number, to: number): void {
    if (to < from) return;
    for (const range of this.#ranges.cut(from, to)) if (isAvailable(range)) range.state = RecordState.ARCHIVED;
  }

  #moveStart(): void {
    const unfinished = this.#ranges.all().find(({ state }) => !isTerminal(state));
    this.#startOffset = unfinished?.firstOffset ?? this.#nextOffset;
    this.#ranges.removeBefore(this.#startOffset);
  }

  /** The texts are Kafka's meaning: clients show them. */
  #refusal(
    memberId: string,
    first: number,
    last: number,
    type: number | undefined,
    { canRenew }: SharePartitionLimits,
  ): RefusedAcknowledgement | null {
    const refuse = (errorCode: number, why: string): RefusedAcknowledgement => ({
      errorCode,
      errorMessage: `Records ${first} to ${last}: ${why}.`,
    });
    if (last >= this.#nextOffset) return refuse(ErrorCode.INVALID_REQUEST, `no record from ${this.#nextOffset} on was delivered`);
    for (const range of this.#ranges.overlapping(first, last)) {
      if (range.state !== RecordState.ACQUIRED)
        return refuse(ErrorCode.INVALID_RECORD_STATE, 'the lock has expired, or they are acknowledged');
      if (range.next !== null) return refuse(ErrorCode.INVALID_RECORD_STATE, 'another acknowledgement is being written');
      if (range.memberId !== memberId) return refuse(ErrorCode.INVALID_RECORD_STATE, 'another member has acquired them');
    }
    if (type === AcknowledgeType.RENEW && !canRenew)
      return refuse(ErrorCode.INVALID_RECORD_STATE, 'share.renew.acknowledge.enable is false for this group');
    return null;
  }

  #newChange(): MutableChange {
    return { startOffset: this.#startOffset, deliveryCompleteCount: 0, stateBatches: [] };
  }

  #begin(change: MutableChange, ranges: InFlightRange[], type: number | undefined, limits: SharePartitionLimits): InFlightRange[] {
    for (const range of ranges) {
      range.next = { state: stateAfter(range, type, limits), change };
      range.isRejected = type === AcknowledgeType.REJECT;
    }
    return ranges;
  }

  #finish(change: MutableChange, changed: readonly InFlightRange[]): StateChange | null {
    if (changed.length === 0) return null;
    const batches = changed.map(({ firstOffset, lastOffset, deliveryCount, next }) => {
      return { firstOffset, lastOffset, deliveryState: next!.state, deliveryCount };
    });
    change.stateBatches = combineStateBatches(batches, this.#startOffset);
    for (const { firstOffset, lastOffset, state, next } of this.#ranges.all())
      if (isTerminal(next?.state ?? state)) change.deliveryCompleteCount += lastOffset - firstOffset + 1;
    return change;
  }
}

/** A change while it is put together. */
type MutableChange = { -readonly [Key in keyof StateChange]: StateChange[Key] };

function isAvailable({ state }: InFlightRange): boolean {
  return state === RecordState.AVAILABLE;
}

function isLocked({ state, next }: InFlightRange): boolean {
  return state === RecordState.ACQUIRED && next === null;
}

function stateAfter({ deliveryCount }: InFlightRange, type: number | undefined, limits: SharePartitionLimits): RecordState {
  if (type === AcknowledgeType.ACCEPT) return RecordState.ACKNOWLEDGED;
  if (type === AcknowledgeType.RELEASE && deliveryCount < limits.deliveryCount) return RecordState.AVAILABLE;
  return limits.hasDeadLetterTopic && type !== AcknowledgeType.GAP ? RecordState.ARCHIVING : RecordState.ARCHIVED;
}

/** After half of its deliveries, a batch is delivered in smaller and smaller parts, and for the last time one record at a time. */
function mostAtOnce({ deliveryCount, batch }: InFlightRange, limits: SharePartitionLimits): number {
  const fullDeliveries = Math.max(2, Math.ceil(limits.deliveryCount / 2));
  if (deliveryCount < fullDeliveries) return Infinity;
  if (deliveryCount === limits.deliveryCount - 1) return 1;
  return Math.max(1, batch.size >> (deliveryCount - fullDeliveries + 1));
}
