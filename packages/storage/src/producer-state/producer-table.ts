/** What a log knows about its producers, in one row each. */
import { batchLastOffset, batchLastOffsetDelta, batchLastSequence, readInt32 } from '@millrace/protocol/internal';
import type { RawInt64 } from '../raw-int64.js';
import { MAX_TIMESTAMP_AT, NO_PRODUCER_EPOCH, NO_SEQUENCE, sequenceBefore } from '../segment/batch-fields.js';
import { type ProducerEntry, RETAINED_BATCHES, type RetainedBatch } from './producer-entry.js';
import {
  APPENDED_MS,
  BATCH_COUNT,
  BATCH_FIELDS,
  BATCHES,
  batchField,
  COORDINATOR_EPOCH,
  EPOCH,
  LAST_OFFSET,
  LAST_SEQUENCE,
  LAST_TIMESTAMP,
  OFFSET_DELTA,
  PRODUCER_ID,
  TIMESTAMP,
  TRANSACTION_OFFSET,
} from './producer-fields.js';
import { EVICTABLE_QUEUE, NO_ROW, OPEN_QUEUE, ProducerRows, startOfRow } from './producer-rows.js';

const TWO32 = 2 ** 32;

export class ProducerTable extends ProducerRows {
  /** The producers that count as appended at the start of the node: see `AppendClock.ofStored`. */
  undatedCount = 0;
  readonly #startedMs: number;

  constructor(startedMs = 0) {
    super();
    this.#startedMs = startedMs;
  }

  /** Adds a producer that has no epoch and no batches yet. */
  addProducer(high: number, low: number): number {
    const row = this.add(high, low);
    for (let field = EPOCH; field < BATCH_COUNT; field++) this.set(row, field, -1);
    this.set(row, EPOCH, NO_PRODUCER_EPOCH);
    this.set(row, BATCH_COUNT, 0);
    return row;
  }

  /** The nearest number. */
  getInt64(row: number, field: number): number {
    const high = this.get(row, field);
    const low = this.get(row, field + 1);
    // V8 keeps the result of the multiplication on the heap even if it is small.
    return high === low >> 31 ? low : high * TWO32 + (low >>> 0);
  }

  setInt64(row: number, field: number, value: number): void {
    this.set(row, field, Math.floor(value / TWO32));
    this.set(row, field + 1, value);
  }

  getRaw(row: number, field: number): RawInt64 {
    return { high: this.get(row, field), low: this.get(row, field + 1) >>> 0 };
  }

  #setRaw(row: number, field: number, { high, low }: RawInt64): void {
    this.set(row, field, high);
    this.set(row, field + 1, low);
  }

  epochOf(row: number): number {
    return this.get(row, EPOCH);
  }

  coordinatorEpochOf(row: number): number {
    return this.get(row, COORDINATOR_EPOCH);
  }

  appendedMsOf(row: number): number {
    return this.getInt64(row, APPENDED_MS);
  }

  /** The first offset of the open transaction, or -1. */
  transactionOffsetOf(row: number): number {
    return this.getInt64(row, TRANSACTION_OFFSET);
  }

  setTransactionOffset(row: number, offset: number): void {
    this.setInt64(row, TRANSACTION_OFFSET, offset);
  }

  /** Ends the open transaction with the marker at this position. */
  addMarker(row: number, coordinatorEpoch: number, bytes: Uint8Array, at: number): void {
    this.set(row, COORDINATOR_EPOCH, coordinatorEpoch);
    this.set(row, LAST_TIMESTAMP, readInt32(bytes, at + MAX_TIMESTAMP_AT));
    this.set(row, LAST_TIMESTAMP + 1, readInt32(bytes, at + MAX_TIMESTAMP_AT + 4));
    this.setTransactionOffset(row, -1);
  }

  hasOpenTransaction(row: number): boolean {
    return this.get(row, TRANSACTION_OFFSET) >= 0;
  }

  lastSequenceOf(row: number): number {
    const count = this.get(row, BATCH_COUNT);
    return count === 0 ? NO_SEQUENCE : this.get(row, batchField(count - 1) + LAST_SEQUENCE);
  }

  /** Finds the retained batch with the same epoch, first sequence and last sequence. */
  findDuplicate(row: number, epoch: number, firstSequence: number, lastSequence: number): RetainedBatch | undefined {
    const page = this.pageOf(row);
    const start = startOfRow(row);
    if (epoch !== page[start + EPOCH]) return undefined;
    const end = batchField(page[start + BATCH_COUNT]!);
    for (let batch = BATCHES; batch < end; batch += BATCH_FIELDS) {
      if (page[start + batch + LAST_SEQUENCE] !== lastSequence) continue;
      if (sequenceBefore(lastSequence, page[start + batch + OFFSET_DELTA]!) === firstSequence) return this.#batchAt(row, batch);
    }
    return undefined;
  }

  /** A new epoch starts without batches. */
  moveToEpoch(row: number, epoch: number): void {
    if (this.get(row, EPOCH) === epoch) return;
    this.set(row, EPOCH, epoch);
    this.set(row, BATCH_COUNT, 0);
  }

  /** This runs for every batch, so it looks up the page only once. */
  addBatch(row: number, bytes: Uint8Array, at: number): void {
    const page = this.pageOf(row);
    const start = startOfRow(row);
    const count = page[start + BATCH_COUNT]!;
    const batch = start + batchField(Math.min(count, RETAINED_BATCHES - 1));
    // `copyWithin` would call into the runtime, which takes longer than this loop.
    if (count === RETAINED_BATCHES) for (let field = start + BATCHES; field < batch; field++) page[field] = page[field + BATCH_FIELDS]!;
    else page[start + BATCH_COUNT] = count + 1;
    const lastOffset = batchLastOffset(bytes, at);
    page[batch + LAST_SEQUENCE] = batchLastSequence(bytes, at);
    page[batch + LAST_OFFSET] = Math.floor(lastOffset / TWO32);
    page[batch + LAST_OFFSET + 1] = lastOffset;
    page[batch + OFFSET_DELTA] = batchLastOffsetDelta(bytes, at);
    page[start + LAST_TIMESTAMP] = page[batch + TIMESTAMP] = readInt32(bytes, at + MAX_TIMESTAMP_AT);
    page[start + LAST_TIMESTAMP + 1] = page[batch + TIMESTAMP + 1] = readInt32(bytes, at + MAX_TIMESTAMP_AT + 4);
  }

  /** Call this after each change. */
  markNewest(row: number, appendedMs: number): void {
    this.undatedCount += Number(appendedMs === this.#startedMs) - Number(this.getInt64(row, APPENDED_MS) === this.#startedMs);
    this.setInt64(row, APPENDED_MS, appendedMs);
    this.moveToEnd(row, this.hasOpenTransaction(row) ? OPEN_QUEUE : EVICTABLE_QUEUE);
  }

  override remove(row: number): void {
    if (this.getInt64(row, APPENDED_MS) === this.#startedMs) this.undatedCount--;
    super.remove(row);
  }

  /** The last append of the producer that is evicted next. Infinity if all producers have an open transaction. */
  oldestAppendMs(): number {
    const row = this.oldestIn(EVICTABLE_QUEUE);
    return row === NO_ROW ? Infinity : this.getInt64(row, APPENDED_MS);
  }

  /** Some producer must be without an open transaction. */
  evictOldest(): void {
    this.remove(this.oldestIn(EVICTABLE_QUEUE));
  }

  /** Returns a copy. */
  entryAt(row: number): ProducerEntry {
    const batches: RetainedBatch[] = [];
    for (let index = 0; index < this.get(row, BATCH_COUNT); index++) batches.push(this.#batchAt(row, batchField(index)));
    return {
      producerId: this.getRaw(row, PRODUCER_ID),
      epoch: this.get(row, EPOCH),
      batches,
      coordinatorEpoch: this.get(row, COORDINATOR_EPOCH),
      lastTimestamp: this.getRaw(row, LAST_TIMESTAMP),
      currentTransactionFirstOffset: this.getInt64(row, TRANSACTION_OFFSET),
    };
  }

  setEntry(row: number, entry: ProducerEntry): void {
    this.set(row, EPOCH, entry.epoch);
    this.set(row, COORDINATOR_EPOCH, entry.coordinatorEpoch);
    this.#setRaw(row, LAST_TIMESTAMP, entry.lastTimestamp);
    this.setInt64(row, TRANSACTION_OFFSET, entry.currentTransactionFirstOffset);
    let count = 0;
    for (const { lastSequence, lastOffset, offsetDelta, timestamp } of entry.batches.slice(-RETAINED_BATCHES)) {
      const batch = batchField(count++);
      this.set(row, batch + LAST_SEQUENCE, lastSequence);
      this.setInt64(row, batch + LAST_OFFSET, lastOffset);
      this.set(row, batch + OFFSET_DELTA, offsetDelta);
      this.#setRaw(row, batch + TIMESTAMP, timestamp);
    }
    this.set(row, BATCH_COUNT, count);
  }

  #batchAt(row: number, batch: number): RetainedBatch {
    return {
      lastSequence: this.get(row, batch + LAST_SEQUENCE),
      lastOffset: this.getInt64(row, batch + LAST_OFFSET),
      offsetDelta: this.get(row, batch + OFFSET_DELTA),
      timestamp: this.getRaw(row, batch + TIMESTAMP),
    };
  }
}
