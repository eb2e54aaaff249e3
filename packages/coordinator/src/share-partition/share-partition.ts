/**
 * A partition as one share group consumes it (KIP-932), on the leader of the partition. It knows which records are delivered to which
 * member. Acknowledgements are written to the share coordinator first; deliveries are not, so after a restart they are made again.
 */
import { ErrorCode, firstLoneDelivery, type OffsetRange } from '@millrace/protocol/internal';
import { combineStateBatches, type StateBatch } from '../share-state/state-batches.js';
import { type AcknowledgedRun, type Acknowledgement, AcknowledgeType, runsOf } from './acknowledgements.js';
import { type InFlightRange, InFlightRanges, isTerminal, RecordState, type StateChange } from './in-flight-ranges.js';

/** The stored count is an int32. */
const MAX_COMPLETE_COUNT = 2_147_483_647;
const CANNOT_RENEW = 'share.renew.acknowledge.enable is false for this group';

/** The settings of the share group. */
export interface SharePartitionLimits {
  /** `share.record.lock.duration.ms` */
  readonly lockMs: number;
  /** `share.delivery.count.limit` */
  readonly deliveryCount: number;
  /** `share.partition.max.record.locks`. Finished records and dead letters do not count. */
  readonly recordLocks: number;
  /** How many ranges the stored state may have. */
  readonly stateRanges: number;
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
  /** Set for a member that keeps redelivered records apart. It gets those one at a time, and none with a higher delivery count than this. */
  readonly maxDeliveryCount?: number | undefined;
}

/** Whether a member has lost these records through no fault of theirs, so that their delivery does not count. */
export type IsSpared = (range: Readonly<Pick<InFlightRange, 'firstOffset' | 'lastOffset' | 'deliveryCount' | 'memberId'>>) => boolean;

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

export interface RefusedAcknowledgement {
  readonly errorCode: number;
  readonly errorMessage: string;
}

/** What became of acknowledgements that were handled separately. */
export interface SeparateResult {
  /** It must be written, and then passed to `complete`. */
  readonly change: StateChange | null;
  /** All other records were acknowledged. */
  readonly refused: readonly OffsetRange[];
  /** Why the first of them was refused. */
  readonly refusal: RefusedAcknowledgement | null;
}

export class SharePartition {
  readonly #ranges = new InFlightRanges();
  /** For each member, the span of the records that it held when a late accept of another member finished them. */
  readonly #overtaken = new Map<string, OffsetRange>();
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
    this.#ranges.join(startOffset, this.#nextOffset);
    this.#moveStart();
  }

  /** All records before it are acknowledged or archived. */
  get startOffset(): number {
    return this.#startOffset;
  }

  /** The number of offsets that were delivered and are neither acknowledged nor archived. */
  get inFlightCount(): number {
    return this.#ranges.unfinishedCount;
  }

  /** Returns where to read records that can be acquired. Null while the group has too many unfinished ones. */
  nextFetchOffset(limits: SharePartitionLimits, maxDeliveryCount: number = Infinity): number | null {
    const [available] = this.#ranges.settled(RecordState.AVAILABLE, 1, maxDeliveryCount);
    if (available !== undefined) return available.firstOffset;
    return this.#freeLocks(limits) > 0 ? this.#nextOffset : null;
  }

  /** Whether only the limits keep the group from getting records before this offset. */
  isFullBefore(endOffset: number, limits: SharePartitionLimits): boolean {
    return this.#nextOffset < endOffset && this.nextFetchOffset(limits) === null;
  }

  /** Delivers records to a member, and locks them. */
  acquire(request: Acquisition, limits: SharePartitionLimits, nowMs: number): AcquiredRecords[] {
    const { batches, fetchOffset, maxRecords, isStrict, maxDeliveryCount } = request;
    // A member with `maxDeliveryCount` calls no handler at the last delivery, so those records need not be kept apart.
    const comesAlone = (delivery: number): boolean =>
      delivery >= firstLoneDelivery(limits.deliveryCount) &&
      (isStrict || (maxDeliveryCount !== undefined && delivery < limits.deliveryCount));
    const [firstBatch, lastBatch] = [batches[0], batches.at(-1)];
    if (firstBatch === undefined || lastBatch === undefined || lastBatch.lastOffset < this.#startOffset) return [];
    // Compaction has removed the records that should have been here.
    this.#skip(fetchOffset, firstBatch.firstOffset - 1);
    this.#archiveAborted(batches);
    const acquired: AcquiredRecords[] = [];
    const acquire = (range: InFlightRange): void => {
      this.#ranges.set(range, RecordState.ACQUIRED, null);
      range.deliveryCount++;
      range.memberId = request.memberId;
      range.lockedUntilMs = nowMs + limits.lockMs;
      acquired.push({ firstOffset: range.firstOffset, lastOffset: range.lastOffset, deliveryCount: range.deliveryCount });
    };

    let count = 0;
    let isAlone = false;
    for (const range of this.#ranges.cut(firstBatch.firstOffset, lastBatch.lastOffset)) {
      if (count >= maxRecords || isAlone) break;
      if (!isAvailable(range) || range.deliveryCount >= (maxDeliveryCount ?? Infinity)) continue;
      const most = comesAlone(range.deliveryCount + 1) ? 1 : mostAtOnce(range, limits);
      // Records that failed often can be the reason why a member fails, so they do not take others with them.
      isAlone = most < Infinity;
      if (isAlone && count > 0) break;
      const size = Math.min(range.lastOffset - range.firstOffset + 1, most, isStrict ? maxRecords - count : Infinity);
      this.#ranges.cut(range.firstOffset, range.firstOffset + size - 1);
      acquire(range);
      count += size;
    }
    const newRecords = Math.min(maxRecords - count, this.#freeLocks(limits));
    if (!isAlone && newRecords > 0) {
      for (const range of this.#addFetched(request, newRecords, limits)) if (isAvailable(range)) acquire(range);
    }
    this.#moveStart();
    return acquired;
  }

  /**
   * All or none are accepted. The result must be written, and then passed to `complete`; null if there is nothing to write.
   * `busy`: nothing has changed, because the result depends on a change that is being written. Call again after that.
   */
  acknowledge(
    memberId: string,
    acknowledgements: readonly Acknowledgement[],
    limits: SharePartitionLimits,
    nowMs: number,
  ): StateChange | RefusedAcknowledgement | 'busy' | null {
    const runs = runsOf(acknowledgements, this.#startOffset);
    if (this.#overtaken.has(memberId) && runs.some((run) => this.#isBeingWritten(run))) return 'busy';
    const change = this.#newChange();
    const changed: InFlightRange[] = [];
    for (const run of runs) {
      const refusal = this.#refusal(memberId, run, limits);
      if (refusal !== null) {
        for (const range of changed) this.#ranges.set(range, range.state, null);
        return refusal;
      }
      for (const range of this.#ranges.cut(run.firstOffset, run.lastOffset)) {
        if (run.type === AcknowledgeType.RENEW) range.lockedUntilMs = nowMs + limits.lockMs;
        else changed.push(this.#begin(change, range, run.type, limits));
      }
    }
    return this.#finish(change, changed);
  }

  /**
   * As `acknowledge`, but a refused record does not affect the others, and an accept needs no lock.
   * @param uncounted the releases among these records do not count as deliveries
   */
  acknowledgeSeparately(
    memberId: string,
    acknowledgements: readonly Acknowledgement[],
    uncounted: readonly OffsetRange[],
    limits: SharePartitionLimits,
    nowMs: number,
  ): SeparateResult | 'busy' {
    const runs = runsOf(acknowledgements, this.#startOffset, uncounted);
    if (runs.some((run) => this.#isBeingWritten(run))) return 'busy';
    const change = this.#newChange();
    const changed: InFlightRange[] = [];
    const refused: OffsetRange[] = [];
    let refusal: RefusedAcknowledgement | null = null;
    const refuse = (firstOffset: number, lastOffset: number, why: string): void => {
      refusal ??= refusalOf(ErrorCode.INVALID_RECORD_STATE, { firstOffset, lastOffset }, why);
      const continues = firstOffset <= (refused.at(-1)?.lastOffset ?? -Infinity) + 1;
      refused.push({ firstOffset: continues ? refused.pop()!.firstOffset : firstOffset, lastOffset });
    };
    for (const { firstOffset, lastOffset, type, isUncounted } of runs) {
      for (const range of this.#ranges.cut(firstOffset, lastOffset)) {
        const why = whyNotHeld(range, memberId) ?? (type === AcknowledgeType.RENEW && !limits.canRenew ? CANNOT_RENEW : null);
        const isLate = why !== null && type === AcknowledgeType.ACCEPT && (isAvailable(range) || isLocked(range));
        if (isLate) changed.push(this.#beginLateAccept(change, range, limits));
        else if (why !== null) refuse(range.firstOffset, range.lastOffset, why);
        else if (type === AcknowledgeType.RENEW) range.lockedUntilMs = nowMs + limits.lockMs;
        else if (isUncounted) this.#undoDelivery(range);
        else changed.push(this.#begin(change, range, type, limits));
      }
      if (lastOffset >= this.#nextOffset) refuse(Math.max(firstOffset, this.#nextOffset), lastOffset, this.#neverDelivered);
    }
    return { change: this.#finish(change, changed), refused, refusal };
  }

  /** The member has left. Its records are available again when the change is written, or at once if their delivery does not count. */
  release(memberId: string, limits: SharePartitionLimits, isSpared?: IsSpared): StateChange | null {
    this.#overtaken.delete(memberId);
    const held = this.#ranges.all().filter((range) => isLocked(range) && range.memberId === memberId);
    return this.#releaseAll(held, limits, isSpared);
  }

  /** The records whose lock has expired are available at once. The change should be written, but nothing waits for it. */
  releaseExpired(limits: SharePartitionLimits, nowMs: number, isSpared?: IsSpared): StateChange | null {
    const expired = this.#ranges.all().filter((range) => isLocked(range) && range.lockedUntilMs <= nowMs);
    const released = this.#releaseAll(expired, limits, isSpared);
    if (released !== null) this.complete(released, true);
    return released;
  }

  /** When the next lock expires; null without locks. */
  get nextExpiryMs(): number | null {
    let next: number | null = null;
    for (const range of this.#ranges.all()) if (isLocked(range)) next = Math.min(next ?? Infinity, range.lockedUntilMs);
    return next;
  }

  /** The next records for the dead-letter topic, as up to `maxRanges` ranges in order. */
  deadLetters(maxRanges: number): DeadLetters[] {
    // The ranges change when they are archived.
    return this.#ranges
      .settled(RecordState.ARCHIVING, maxRanges)
      .map(({ firstOffset, lastOffset, deliveryCount, isRejected }) => ({ firstOffset, lastOffset, deliveryCount, isRejected }));
  }

  /** The number of offsets that wait for the dead-letter topic. */
  get deadLetterCount(): number {
    return this.#ranges.count(RecordState.ARCHIVING);
  }

  /** Archives records after they were written to the dead-letter topic. The result must be written, and then passed to `complete`. */
  archive(written: readonly OffsetRange[]): StateChange | null {
    const ranges = written
      .flatMap(({ firstOffset, lastOffset }) => this.#ranges.cut(firstOffset, lastOffset))
      .filter(({ state }) => state === RecordState.ARCHIVING);
    const change = this.#newChange();
    for (const range of ranges) this.#ranges.set(range, range.state, { state: RecordState.ARCHIVED, change });
    return this.#finish(change, ranges);
  }

  /** Makes a change effective, or takes it back if it could not be written. */
  complete(change: StateChange, isWritten: boolean): void {
    for (const { firstOffset, lastOffset } of change.changed) {
      for (const range of this.#ranges.overlapping(firstOffset, lastOffset)) {
        if (range.next?.change !== change) continue;
        if (isWritten) {
          range.deliveryCount = countAfter(range);
          range.memberId = null;
        }
        this.#ranges.set(range, isWritten ? range.next.state : range.state, null);
      }
      this.#ranges.join(firstOffset, lastOffset);
    }
    if (!isWritten) this.writeAgain(change);
    this.#moveStart();
  }

  /** The write of this change has failed, so the next one includes its finished records. */
  writeAgain({ stateBatches }: StateChange): void {
    for (const { firstOffset, lastOffset } of stateBatches) this.#ranges.markUnwritten(firstOffset, lastOffset);
  }

  /** The log has deleted its first records, so nobody can get them any more. */
  startAt(logStartOffset: number): void {
    if (logStartOffset <= this.#startOffset) return;
    this.#startOffset = logStartOffset;
    this.#nextOffset = Math.max(this.#nextOffset, logStartOffset);
    this.#moveStart();
  }

  /** How many more records may be delivered for the first time. */
  #freeLocks({ recordLocks, stateRanges }: SharePartitionLimits): number {
    const locks = this.#ranges.unfinishedCount - this.deadLetterCount;
    return Math.min(recordLocks - locks, stateRanges - this.#ranges.mostRanges);
  }

  #add(firstOffset: number, lastOffset: number, state: RecordState = RecordState.AVAILABLE, deliveryCount = 0): void {
    const batch = { size: lastOffset - firstOffset + 1 };
    const unlocked = { memberId: null, lockedUntilMs: 0, isRejected: false, next: null };
    this.#ranges.append({ firstOffset, lastOffset, state, deliveryCount, batch, ...unlocked });
    this.#nextOffset = lastOffset + 1;
  }

  /** Adds records that were never delivered, in groups that begin at batches of the log. Returns their ranges. */
  #addFetched({ batches, batchSize, isStrict }: Acquisition, maxRecords: number, limits: SharePartitionLimits): InFlightRange[] {
    // Aborted and compacted records do not count, or a small limit would need a fetch for every few of them.
    const begin = batches.find(({ lastOffset, isAborted }) => lastOffset >= this.#nextOffset && !isAborted);
    const skipped = { from: this.#nextOffset, to: begin === undefined ? batches.at(-1)!.lastOffset : begin.firstOffset - 1 };
    if (skipped.to >= skipped.from) {
      this.#add(skipped.from, skipped.to);
      this.#skip(skipped.from, skipped.to);
    }
    const first = this.#nextOffset;
    const most = first + maxRecords - 1;
    const end = batches.find(({ lastOffset }) => lastOffset >= most)?.lastOffset ?? batches.at(-1)!.lastOffset;
    // A whole batch may exceed the limit of locks, but not that of the stored state.
    const last = Math.min(end, isStrict ? most : Infinity, first + limits.stateRanges - this.#ranges.mostRanges - 1);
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
    for (const range of this.#ranges.cut(from, to)) {
      if (!isAvailable(range)) continue;
      this.#ranges.set(range, RecordState.ARCHIVED, null);
      this.#ranges.markUnwritten(range.firstOffset, range.lastOffset);
    }
    this.#ranges.join(from, to);
  }

  #moveStart(): void {
    this.#ranges.removeBefore(this.#startOffset);
    this.#startOffset = this.#ranges.all()[0]?.firstOffset ?? this.#nextOffset;
  }

  /** A dead letter cannot be acknowledged, whatever becomes of its change. */
  #isBeingWritten({ firstOffset, lastOffset }: OffsetRange): boolean {
    return this.#ranges.overlapping(firstOffset, lastOffset).some(({ state, next }) => next !== null && state !== RecordState.ARCHIVING);
  }

  get #neverDelivered(): string {
    return `no record from ${this.#nextOffset} on was delivered`;
  }

  #refusal(memberId: string, run: AcknowledgedRun, { canRenew }: SharePartitionLimits): RefusedAcknowledgement | null {
    if (run.lastOffset >= this.#nextOffset) return refusalOf(ErrorCode.INVALID_REQUEST, run, this.#neverDelivered);
    for (const range of this.#ranges.overlapping(run.firstOffset, run.lastOffset)) {
      const why = this.#wasOvertaken(memberId, range, run) ? null : whyNotHeld(range, memberId);
      if (why !== null) return refusalOf(ErrorCode.INVALID_RECORD_STATE, run, why);
    }
    return run.type === AcknowledgeType.RENEW && !canRenew ? refusalOf(ErrorCode.INVALID_RECORD_STATE, run, CANNOT_RENEW) : null;
  }

  /** The member has done nothing wrong, and an error would cost it all other acknowledgements of its request. */
  #wasOvertaken(memberId: string, range: InFlightRange, run: OffsetRange): boolean {
    const span = this.#overtaken.get(memberId);
    if (span === undefined || !isTerminal(range.state)) return false;
    return (
      Math.max(range.firstOffset, run.firstOffset) >= span.firstOffset && Math.min(range.lastOffset, run.lastOffset) <= span.lastOffset
    );
  }

  #newChange(): MutableChange {
    return { startOffset: this.#startOffset, deliveryCompleteCount: 0, changed: [], stateBatches: [] };
  }

  #begin(change: MutableChange, range: InFlightRange, type: number, limits: SharePartitionLimits): InFlightRange {
    this.#ranges.set(range, range.state, { state: stateAfter(range, type, limits), change });
    range.isRejected = type === AcknowledgeType.REJECT;
    return range;
  }

  #beginLateAccept(change: MutableChange, range: InFlightRange, limits: SharePartitionLimits): InFlightRange {
    if (range.memberId !== null) {
      const { firstOffset, lastOffset } = this.#overtaken.get(range.memberId) ?? range;
      const span = { firstOffset: Math.min(firstOffset, range.firstOffset), lastOffset: Math.max(lastOffset, range.lastOffset) };
      this.#overtaken.set(range.memberId, span);
    }
    return this.#begin(change, range, AcknowledgeType.ACCEPT, limits);
  }

  /** Deliveries are not stored, so there is nothing to write. */
  #undoDelivery(range: InFlightRange): void {
    this.#ranges.set(range, RecordState.AVAILABLE, null);
    range.deliveryCount--;
    range.memberId = null;
  }

  #releaseAll(ranges: readonly InFlightRange[], limits: SharePartitionLimits, isSpared: IsSpared | undefined): StateChange | null {
    const change = this.#newChange();
    const changed: InFlightRange[] = [];
    for (const range of ranges) {
      if (isSpared?.(range) === true) this.#undoDelivery(range);
      else changed.push(this.#begin(change, range, AcknowledgeType.RELEASE, limits));
    }
    return this.#finish(change, changed);
  }

  #finish(change: MutableChange, changed: readonly InFlightRange[]): StateChange | null {
    if (changed.length === 0) return null;
    const unwritten = this.#ranges.takeUnwritten().map(batchOf);
    change.changed = combineStateBatches(changed.map(batchOf), this.#startOffset);
    change.stateBatches =
      unwritten.length === 0 ? change.changed : combineStateBatches([...change.changed, ...unwritten], this.#startOffset);
    change.deliveryCompleteCount = Math.min(this.#ranges.completeCount, MAX_COMPLETE_COUNT);
    return change;
  }
}

/** A change while it is put together. */
type MutableChange = { -readonly [Key in keyof StateChange]: StateChange[Key] };

/** A change of an available record is a late accept. It counts as a delivery, or a stored release whose response was lost could win over it. */
function countAfter({ state, deliveryCount, next }: InFlightRange): number {
  return state === RecordState.AVAILABLE && next !== null ? deliveryCount + 1 : deliveryCount;
}

function batchOf(range: InFlightRange): StateBatch {
  const { firstOffset, lastOffset, state, next } = range;
  return { firstOffset, lastOffset, deliveryState: next?.state ?? state, deliveryCount: countAfter(range) };
}

/** The texts are Kafka's meaning: clients show them. */
function whyNotHeld(range: InFlightRange, memberId: string): string | null {
  if (range.state !== RecordState.ACQUIRED) return 'the lock has expired, or they are acknowledged';
  if (range.next !== null) return 'another acknowledgement is being written';
  return range.memberId === memberId ? null : 'another member has acquired them';
}

function refusalOf(errorCode: number, { firstOffset, lastOffset }: OffsetRange, why: string): RefusedAcknowledgement {
  return { errorCode, errorMessage: `Records ${firstOffset} to ${lastOffset}: ${why}.` };
}

function isAvailable({ state, next }: InFlightRange): boolean {
  return state === RecordState.AVAILABLE && next === null;
}

function isLocked({ state, next }: InFlightRange): boolean {
  return state === RecordState.ACQUIRED && next === null;
}

function stateAfter({ deliveryCount }: InFlightRange, type: number, limits: SharePartitionLimits): RecordState {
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
