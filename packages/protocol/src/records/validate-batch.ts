import { ZSTD } from '../compression/codec.js';
import { forValidation } from '../compression/decoding.js';
import { validatedLz4 } from '../compression/lz4.js';
import { crc32cWithWalk } from '../crc/crc32c.js';
import { ErrorCode } from '../error-code.js';
import { ProtocolError } from '../protocol-error.js';
import {
  BATCH_CRC_START,
  BATCH_HEADER_BYTES,
  batchBaseOffset,
  batchBaseSequence,
  batchBaseTimestamp,
  batchCodec,
  batchLastOffsetDelta,
  batchMagic,
  batchMaxTimestamp,
  batchProducerId,
  batchRecordCount,
  batchSizeInBytes,
  isControlBatch,
  timestampType,
} from './batch-header.js';
import { computeBatchCrc } from './batch-header-writes.js';
import { batchDamage, nextBatchSize } from './batch-scan.js';
import type { BatchRules, BatchValidation } from './batch-validation.js';
import { decompressBatch } from './decompress-batch.js';
import { RecordCursor } from './record-cursor.js';
import { RecordWalk, walkRecords } from './walk-records.js';

/**
 * The broker's checks of a batch before it appends it, as Kafka's LogValidator makes them: the records are walked once,
 * and no object is made for any.
 */

// Never entered twice: validation is synchronous.
const sharedCursor: RecordCursor = new RecordCursor();
const walk: RecordWalk = new RecordWalk();
const noBytes: Uint8Array = new Uint8Array(0);
const NO_TIMESTAMP = -1;

/**
 * Checks the records of one partition in a Produce request: exactly one whole batch of magic 2, and that batch.
 * True if it may be appended, else `result` says why not.
 */
export function validateProduceRecords(records: Uint8Array, rules: BatchRules, result: BatchValidation): boolean {
  result.clear();
  try {
    const size = nextBatchSize(records, 0);
    if (size === 0) return result.fail(ErrorCode.INVALID_RECORD, 'records have no whole batch');
    const magic = batchMagic(records, 0);
    if (magic !== 2) return result.fail(ErrorCode.INVALID_RECORD, `record batch has magic ${magic}, only 2 can be produced`);
    if (batchCodec(records, 0) === ZSTD && size >= BATCH_HEADER_BYTES && rules.zstdAllowed === false) {
      return result.fail(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, 'zstd needs version 7 of the request');
    }
    if (nextBatchSize(records, size) !== 0) return result.fail(ErrorCode.INVALID_RECORD, 'records have more than one batch');
  } catch (error) {
    return failWith(error, ErrorCode.CORRUPT_MESSAGE, result);
  }
  return validateBatch(records, 0, rules, result);
}

/** Checks the whole batch at `position`, which `nextBatchSize` has found. True if it may be appended. */
export function validateBatch(buffer: Uint8Array, position: number, rules: BatchRules, result: BatchValidation): boolean {
  result.clear();
  const magic = batchMagic(buffer, position);
  if (magic !== 2) return result.fail(ErrorCode.INVALID_RECORD, `record batch has magic ${magic}, only 2 is kept`);
  const damage = batchDamage(buffer, position, computeCrcAndWalk);
  if (damage !== '') return result.fail(ErrorCode.CORRUPT_MESSAGE, damage);
  if (!validateHeader(buffer, position, rules, result)) return false;
  try {
    return validateRecords(buffer, position, rules, result);
  } catch (error) {
    return failWith(error, ErrorCode.INVALID_RECORD, result);
  } finally {
    // Let go of the bytes.
    sharedCursor.reset(noBytes, 0, 0);
  }
}

/** Afterwards `walk.end` is -1 unless WebAssembly has walked over the records. */
function computeCrcAndWalk(buffer: Uint8Array, position: number): number {
  if (batchCodec(buffer, position) !== 0) {
    walk.end = -1;
    return computeBatchCrc(buffer, position);
  }
  const end = position + batchSizeInBytes(buffer, position);
  return crc32cWithWalk(buffer, position + BATCH_CRC_START, end, position + BATCH_HEADER_BYTES, batchRecordCount(buffer, position), walk);
}

function validateHeader(buffer: Uint8Array, position: number, rules: BatchRules, result: BatchValidation): boolean {
  const count = batchRecordCount(buffer, position);
  const lastOffsetDelta = batchLastOffsetDelta(buffer, position);
  if (count <= 0) return result.fail(ErrorCode.INVALID_RECORD, `record batch says ${count} records`);
  if (lastOffsetDelta !== count - 1) {
    return result.fail(ErrorCode.INVALID_RECORD, `record batch of ${count} records has last offset delta ${lastOffsetDelta}`);
  }
  if (rules.fromClient === false) return true;
  if (batchBaseOffset(buffer, position) !== 0) {
    return result.fail(ErrorCode.INVALID_RECORD, `record batch of a client has base offset ${batchBaseOffset(buffer, position)}`);
  }
  if (isControlBatch(buffer, position)) return result.fail(ErrorCode.INVALID_RECORD, 'clients may not write control batches');
  if (batchProducerId(buffer, position) >= 0 && batchBaseSequence(buffer, position) < 0) {
    return result.fail(ErrorCode.INVALID_RECORD, `record batch with producer id ${batchProducerId(buffer, position)} has no sequence`);
  }
  return true;
}

function validateRecords(buffer: Uint8Array, position: number, rules: BatchRules, result: BatchValidation): boolean {
  const cursor = sharedCursor;
  const compressed = batchCodec(buffer, position) !== 0;
  if (compressed) {
    validatedLz4.isUnreadableInJava = false;
    const records = decompressBatch(buffer, position, rules.maxDecompressedBytes, forValidation);
    result.isUnreadableInJava = validatedLz4.isUnreadableInJava;
    cursor.reset(records, 0, records.length);
  } else cursor.reset(buffer, position + BATCH_HEADER_BYTES, position + batchSizeInBytes(buffer, position));
  result.recordBytes = cursor.limit - cursor.position;
  const count = batchRecordCount(buffer, position);
  const base = batchBaseTimestamp(buffer, position);
  const appended = timestampType(buffer, position) === 'LogAppendTime';
  const appendTime = batchMaxTimestamp(buffer, position);
  const keyed = rules.compacted === true;
  const stampedByClient = appended && rules.timestampType === 'LogAppendTime' && rules.fromClient !== false;
  const contiguous = compressed || rules.strictOffsets === true;
  const [earliest, latest] = timestampLimits(rules);
  if (!appended && (walk.end >= 0 || walkRecords(cursor.buffer, cursor.position, cursor.limit, count, walk))) {
    const isInOrder = walk.end === cursor.limit && walk.isContiguous && (walk.hasAllKeys || !keyed);
    const greatest = base + walk.greatest;
    if (isInOrder && base + walk.least >= earliest && greatest <= latest && greatest >= 0) {
      result.recordCount = count;
      result.maxTimestamp = greatest;
      result.maxTimestampOffsetDelta = walk.greatestAt;
      return true;
    }
  }
  for (let index = 0; index < count; index++) {
    if (!cursor.next()) return result.fail(ErrorCode.INVALID_RECORD, `${cursor.damage} (byte ${cursor.position})`, index);
    if (contiguous && cursor.offsetDelta !== index)
      return result.fail(ErrorCode.INVALID_RECORD, `record has offset delta ${cursor.offsetDelta}`, index);
    const timestamp = appended ? appendTime : base + cursor.timestampDelta;
    if (keyed && cursor.keyLength < 0)
      result.refuse(ErrorCode.INVALID_RECORD, 'the record has no key, which a compacted topic requires', index);
    else if (stampedByClient) result.refuse(ErrorCode.INVALID_TIMESTAMP, 'only the broker may set the timestamp type LogAppendTime', index);
    else if ((timestamp < earliest || timestamp > latest) && timestamp !== NO_TIMESTAMP)
      result.refuse(ErrorCode.INVALID_TIMESTAMP, `timestamp ${timestamp} is not between ${earliest} and ${latest}`, index);
    if (timestamp > result.maxTimestamp) {
      result.maxTimestamp = timestamp;
      result.maxTimestampOffsetDelta = cursor.offsetDelta;
    }
  }
  if (cursor.position !== cursor.limit) return result.fail(ErrorCode.INVALID_RECORD, `record batch has bytes after its ${count} records`);
  result.recordCount = count;
  if (result.errorCode === ErrorCode.NONE) return true;
  const [first] = result.refusedRecords;
  result.message = `${result.refusedCount} of ${count} records are invalid; record ${first!.index}: ${first!.message}`;
  return false;
}

function timestampLimits(rules: BatchRules): [number, number] {
  const { nowMs, timestampBeforeMaxMs = Infinity, timestampAfterMaxMs = Infinity } = rules;
  if (nowMs === undefined || rules.timestampType === 'LogAppendTime') return [-Infinity, Infinity];
  return [nowMs - timestampBeforeMaxMs, nowMs + timestampAfterMaxMs];
}

function failWith(error: unknown, code: number, result: BatchValidation): false {
  if (!(error instanceof ProtocolError)) throw error;
  return result.fail(code, error.message);
}
