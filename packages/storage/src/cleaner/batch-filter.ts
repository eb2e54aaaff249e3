/**
 * Decides which records of a batch stay, and writes the batch again without the others. Offsets, sequence numbers and the last offset of
 * the batch do not change. The rules are those of Kafka's `Cleaner` and `MemoryRecords.filterTo`.
 */
import { callTask, type Steps, type Task } from '@millrace/platform';
import {
  batchBaseOffset,
  batchBaseTimestamp,
  batchProducerEpoch,
  batchRecordCount,
  hasDeleteHorizon,
  isControlBatch,
  RecordCursor,
} from '@millrace/protocol/internal';
import type { ProducerState } from '../producer-state/producer-state.js';
import { batchWorkerScript } from '../batch-worker-script.js';
import { hasProducerId, isLegacy, lastOffsetOf } from '../segment/batch-fields.js';
import { damagedRecord, type OpenBatch, openSmallBatch, withOpenBatch } from './batch-records.js';
import type { CleanedTransactions } from './cleaned-transactions.js';
import { KeyOffsets, type KeyTable } from './key-offsets.js';
import { emptyBatch, rewriteBatch } from './rewrite-batch.js';

export interface FilterOptions {
  keys: KeyOffsets;
  transactions: CleanedTransactions;
  producers: ProducerState;
  nowMs: number;
  deleteRetentionMs: number;
  /** The end of the range that is cleaned. Its last batch stays, so that the segment still says where it ends. */
  endOffset: number;
  /** Tombstones and markers from this offset on stay after their delete horizon, because a copy of the log has not read them. */
  purgeableOffset: number;
}

/** What the header of a batch and the state of the log say about its records. */
interface RecordRules {
  readonly nowMs: number;
  readonly deleteRetentionMs: number;
  /** The tombstones or the marker of the batch may be removed. */
  readonly mayPurge: boolean;
  /** A marker whose transaction has no batches any more. */
  readonly isObsolete: boolean;
  /** The batch stays even if it has no records. */
  readonly mustStay: boolean;
}

interface RecordsOfBatch {
  readonly batch: Uint8Array;
  readonly table: KeyTable;
  readonly rules: RecordRules;
}

/** The new batch, or null if nothing of it stays. */
type Filtered = Uint8Array | 'unchanged' | null;

export const filterRecordsTask: Task<RecordsOfBatch, Filtered> = {
  script: batchWorkerScript,
  name: 'filterRecords',
  run: ({ batch, table, rules }) => withOpenBatch(batch, (open) => filterRecords(open, new KeyOffsets(table), rules)),
};

const RECORDS_PER_STEP = 256;

/** The records that stay, as pairs of start and end in the decompressed bytes. Adjacent records share a pair. */
interface Kept {
  readonly ranges: number[];
  count: number;
  hasTombstone: boolean;
}

export class BatchFilter {
  /** The end of the last batch that has lost a tombstone or a marker; 0 if none has. */
  purgedOffset = 0;
  /** When the first of the remaining tombstones can be removed. */
  nextPurgeMs: number = Infinity;
  readonly #options: FilterOptions;

  constructor(options: FilterOptions) {
    this.#options = options;
  }

  /** Returns the bytes of the cleaned batch, or null if nothing of it stays. */
  *filter(source: Uint8Array, position: number, size: number): Steps<Uint8Array | null> {
    const batch = source.subarray(position, position + size);
    const { keys, nowMs, deleteRetentionMs } = this.#options;
    const isControl = !isLegacy(batch, 0) && isControlBatch(batch, 0);
    const isObsolete = this.#isObsolete(batch, isControl);
    const mustStay = this.#mustStay(batch, isControl);
    const endOffset = lastOffsetOf(batch, 0) + 1;
    const isExpired = !isLegacy(batch, 0) && hasDeleteHorizon(batch, 0) && batchBaseTimestamp(batch, 0) <= nowMs;
    const mayPurge = isExpired && endOffset <= this.#options.purgeableOffset;
    if (isObsolete && (!isControl || mayPurge)) {
      if (isControl) this.purgedOffset = endOffset;
      return mustStay ? emptyBatch(batch, 0) : null;
    }
    const rules = { nowMs, deleteRetentionMs, mayPurge, isObsolete, mustStay };
    const open = openSmallBatch(batch, 0);
    const filtered: Filtered =
      open === null ? yield* callTask(filterRecordsTask, { batch, table: keys.table, rules }) : yield* filterRecords(open, keys, rules);
    if (mayPurge && filtered !== 'unchanged') this.purgedOffset = endOffset;
    const result = filtered === 'unchanged' ? batch : filtered;
    if (result !== null && !isControl && !mayPurge && !isLegacy(result, 0) && hasDeleteHorizon(result, 0))
      // An expired tombstone waits for a copy of the log, which can take long.
      this.nextPurgeMs = Math.min(this.nextPurgeMs, isExpired ? nowMs + deleteRetentionMs : batchBaseTimestamp(result, 0));
    return result;
  }

  #isObsolete(batch: Uint8Array, isControl: boolean): boolean {
    const { transactions } = this.#options;
    if (isLegacy(batch, 0)) return false;
    return isControl ? transactions.endsEmpty(batch, 0) : transactions.isAborted(batch, 0);
  }

  /** The last batch of an active producer has its last sequence number, and recovery needs that to detect duplicates. */
  #mustStay(batch: Uint8Array, isControl: boolean): boolean {
    const lastOffset = lastOffsetOf(batch, 0);
    if (lastOffset + 1 === this.#options.endOffset) return true;
    if (!hasProducerId(batch, 0)) return false;
    const producer = this.#options.producers.find(batch, 0);
    if (producer === undefined) return false;
    const last = producer.batches.at(-1);
    if (last !== undefined) return last.lastOffset === lastOffset;
    return isControl && producer.epoch === batchProducerEpoch(batch, 0);
  }
}

function* filterRecords(open: OpenBatch, keys: KeyOffsets, rules: RecordRules): Generator<undefined, Filtered, unknown> {
  const { buffer, at, records } = open;
  const { nowMs, deleteRetentionMs, isObsolete, mustStay } = rules;
  const horizonMs = hasDeleteHorizon(buffer, at) ? batchBaseTimestamp(buffer, at) : null;
  const kept = yield* chooseRecords(open, keys, rules.mayPurge);
  if (kept.count === 0) return mustStay ? emptyBatch(buffer, at) : null;
  const needsHorizon = horizonMs === null && (kept.hasTombstone || isObsolete);
  if (kept.count === batchRecordCount(buffer, at) && !needsHorizon) return 'unchanged';
  // Compressing takes as long as decompressing and choosing together.
  yield;
  return rewriteBatch(buffer, at, records, kept.ranges, kept.count, needsHorizon ? nowMs + deleteRetentionMs : null);
}

function* chooseRecords(
  { buffer, at, records }: OpenBatch,
  keys: KeyOffsets,
  mayRemoveTombstones: boolean,
): Generator<undefined, Kept, unknown> {
  const kept: Kept = { ranges: [], count: 0, hasTombstone: false };
  const cursor = new RecordCursor();
  const baseOffset = batchBaseOffset(buffer, at);
  const isControl = isControlBatch(buffer, at);
  cursor.reset(records, 0, records.length);
  for (let left = batchRecordCount(buffer, at); left > 0; left--) {
    const start = cursor.position;
    if (!cursor.next()) throw damagedRecord(baseOffset, cursor.damage);
    if (isControl || isCurrent(cursor, baseOffset + cursor.offsetDelta, keys, mayRemoveTombstones)) {
      if (kept.ranges.at(-1) === start) kept.ranges.pop();
      else kept.ranges.push(start);
      kept.ranges.push(cursor.position);
      kept.count++;
      if (!isControl && cursor.valueLength < 0) kept.hasTombstone = true;
    }
    if (left % RECORDS_PER_STEP === 0) yield;
  }
  return kept;
}

function isCurrent(cursor: RecordCursor, offset: number, keys: KeyOffsets, mayRemoveTombstones: boolean): boolean {
  const { buffer, keyStart, keyLength, valueLength } = cursor;
  // The map does not have the keys after this offset.
  if (offset > keys.latestOffset) return true;
  if (keyLength < 0 || (valueLength < 0 && mayRemoveTombstones)) return false;
  return offset >= keys.get(buffer, keyStart, keyLength);
}
