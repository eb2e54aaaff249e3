/** Finds the bytes of a fetch: from an offset to a range of a segment file. */
import { BATCH_HEADER_BYTES, ErrorCode, ProtocolError } from '@millrace/protocol/internal';
import type { AbortedTransaction } from '../index/transaction-index.js';
import { numberOfRaw } from '../raw-int64.js';
import { firstOffsetOf, lastOffsetOf } from '../segment/batch-fields.js';
import { BatchScan } from '../segment/batch-scan.js';
import type { LogSegment } from '../segment/log-segment.js';
import { LogSlice } from './log-slice.js';
import { readRemote } from './log-tiering.js';
import type { Log } from './log.js';

export interface ReadOptions {
  upTo: 'logEnd' | 'highWatermark' | 'lastStable';
  /** Return the first batch even if it is larger than `maxBytes`. Otherwise a batch that does not fit is not returned at all. */
  minOneBatch: boolean;
  /** With `upTo: 'logEnd'`, a follower gets uncommitted batches from memory if they are there. */
  isFollower?: boolean;
  /** A consumer that keeps up with the log gets small batches from memory. */
  isConsumer?: boolean;
}

/** Records in a segment file, or from remote storage in memory. */
export type RecordsSlice = Pick<LogSlice, 'kind' | 'byteLength' | 'readInto' | 'release'> & Partial<Pick<LogSlice, 'sendTo'>>;

export interface LogRead {
  /** 0, OFFSET_OUT_OF_RANGE, KAFKA_STORAGE_ERROR, or CORRUPT_MESSAGE if the offset is in a damaged range. */
  errorCode: number;
  /** Null if there are no records between the offset and the bound. The caller must release it. */
  records: RecordsSlice | null;
  /** An offset after the last returned record, not necessarily the next one. */
  upperBoundOffset: number;
  logStartOffset: number;
  logEndOffset: number;
  highWatermark: number;
  lastStableOffset: number;
  /** The records are in an older segment than the bound. A read ends with its segment, so no append can make this one larger. */
  isInOlderSegment?: boolean;
}

/** For one search at a time, which is synchronous. */
const headers = new Uint8Array(65_536);

interface Place {
  index: number;
  segment: LogSegment;
  position: number;
  batchSize: number;
}

export function readLog(log: Log, offset: number, maxBytes: number, options: ReadOptions): LogRead {
  try {
    return readWhole(log, offset, maxBytes, options);
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    // Another replica takes over from a failed log, and a consumer would stop at CORRUPT_MESSAGE.
    if (log.failure !== null) return failedRead(log);
    // Known damage was logged when it was found.
    log.environment.logger[log.damage.needsRepair ? 'debug' : 'error']('cannot read a damaged batch', {
      topic: log.topic,
      partition: log.partition,
      offset,
      reason: error.message,
    });
    return readResult(log, ErrorCode.CORRUPT_MESSAGE, null, -1);
  }
}

function readWhole(log: Log, offset: number, maxBytes: number, options: ReadOptions): LogRead {
  if (!Number.isSafeInteger(offset) || offset < log.logStartOffset || offset > log.logEndOffset)
    return readResult(log, ErrorCode.OFFSET_OUT_OF_RANGE, null, -1);
  const bound = upperOffset(log, options.upTo);
  if (offset < log.localLogStartOffset) {
    const remote = readRemote(log, offset, bound, maxBytes, options);
    return { ...failedRead(log), ...remote, isInOlderSegment: remote.records !== null };
  }
  if (offset >= bound) return readResult(log, 0, null, offset);
  const copies = readTail(log, offset, bound, maxBytes, options);
  if (copies !== null) return readResult(log, 0, copies, bound);
  const place = locate(log, offset);
  if (place === null) return readResult(log, 0, null, offset);
  if (!options.minOneBatch && maxBytes < place.batchSize) return readResult(log, 0, null, offset);
  const { segment, position } = place;
  const end = Math.min(positionOfBound(log, place, bound), nextDamage(segment, position));
  // The search for the bound has found this batch damaged.
  if (segment.damageAt(position) !== undefined) return readWhole(log, offset, maxBytes, options);
  const length = Math.max(0, Math.min(Math.max(maxBytes, place.batchSize), end - position));
  if (length === 0) return readResult(log, 0, null, offset);
  if (options.isConsumer === true && segment === log.segments.active && length === end - position) log.tail.noteCaughtUp(bound, length);
  const segmentEnd = log.segments.endOffsetOf(place.index, log.logEndOffset);
  // Only a search for aborted transactions gains from a close bound, which takes a second search in the index.
  const upperBound = length === end - position || options.upTo !== 'lastStable' ? segmentEnd : upperBoundOf(log, place, length);
  const slice = new LogSlice(segment, position, length, log.readPace, options.upTo !== 'logEnd', log.damage, offset);
  return readResult(log, 0, slice, Math.min(bound, upperBound), segment !== log.segments.active && bound >= segmentEnd);
}

function readTail({ tail }: Log, offset: number, bound: number, maxBytes: number, options: ReadOptions): LogSlice | null {
  if (options.isConsumer === true) return tail.readForConsumer(offset, bound, maxBytes);
  return options.isFollower === true && options.upTo === 'logEnd' ? tail.readForFollower(offset, maxBytes) : null;
}

/** The result for a log whose files have failed. */
export function failedRead(log: Log): LogRead {
  return readResult(log, ErrorCode.KAFKA_STORAGE_ERROR, null, -1);
}

function readResult(
  log: Log,
  errorCode: number,
  records: RecordsSlice | null,
  upperBoundOffset: number,
  isInOlderSegment = false,
): LogRead {
  return {
    errorCode,
    records,
    upperBoundOffset,
    logStartOffset: log.logStartOffset,
    logEndOffset: log.logEndOffset,
    highWatermark: log.highWatermark,
    lastStableOffset: log.lastStableOffset,
    isInOlderSegment,
  };
}

function upperOffset(log: Log, upTo: ReadOptions['upTo']): number {
  if (upTo === 'logEnd') return log.logEndOffset;
  return upTo === 'highWatermark' ? log.highWatermark : log.lastStableOffset;
}

/** The batch with this offset, or the first one after it; null if there is none. Throws a `ProtocolError` if damage may hide it. */
function locate(log: Log, offset: number): Place | null {
  let index = Math.max(0, log.segments.floorIndex(offset));
  for (let segment = log.segments.at(index); segment !== undefined; segment = log.segments.at(++index)) {
    const scan = findBatch(log, segment, offset);
    // Going on would skip the damaged records without an error.
    scan.mustHaveEnded(offset);
    if (scan.size > 0) return { index, segment, position: scan.position, batchSize: scan.size };
  }
  return null;
}

function nextDamage({ damage }: LogSegment, from: number): number {
  for (const { position } of damage) if (position >= from) return position;
  return Infinity;
}

/** A search that does not end at its offset has met a gap from compaction, or a damaged header. Only the checksums can tell which. */
function findBatch(log: Log, segment: LogSegment, offset: number): BatchScan {
  const scan = searchHeaders(log, segment, offset);
  const isExact = scan.size > 0 && firstOffsetOf(scan.buffer, scan.at) <= offset;
  const isPlausible = isExact && lastOffsetOf(scan.buffer, scan.at) < log.logEndOffset;
  return isPlausible || !log.damage.checkAt(offset) ? scan : searchHeaders(log, segment, offset);
}

/** The returned scan is at the batch, or at the end of the segment, or at a damaged batch. */
function searchHeaders(log: Log, segment: LogSegment, offset: number): BatchScan {
  if (segment === log.segments.active) {
    const recent = log.recentBatches.positionOf(offset);
    if (recent >= 0) return scanTo(segment, offset, recent, BATCH_HEADER_BYTES);
  }
  const indexed = segment.offsetIndex.positionFor(offset);
  const { path, lostBecause } = segment.offsetIndex.entries;
  if (lostBecause !== null) log.damage.noteWrongIndex(segment, { path, reason: lostBecause });
  if (indexed > 0 && indexed < segment.size) {
    const scan = scanTo(segment, offset, indexed, 4096);
    // If the index is wrong, search the whole segment.
    if (scan.size > 0 && startsNotAfter(scan, offset, indexed)) return scan;
  }
  return scanTo(segment, offset, 0, indexed === 0 ? 4096 : 65_536);
}

function startsNotAfter(scan: BatchScan, offset: number, indexed: number): boolean {
  return scan.position > indexed || firstOffsetOf(scan.buffer, scan.at) <= offset;
}

function scanTo(segment: LogSegment, offset: number, position: number, chunkBytes: number): BatchScan {
  const scan = new BatchScan(segment, position, { whole: false, buffer: headers.subarray(0, chunkBytes) });
  while (scan.next()) if (lastOffsetOf(scan.buffer, scan.at) >= offset) break;
  return scan;
}

function positionOfBound(log: Log, from: Place, bound: number): number {
  if (bound >= log.segments.endOffsetOf(from.index, log.logEndOffset)) return from.segment.size;
  const { position, size, buffer, at } = findBatch(log, from.segment, bound);
  const isInside = size > 0 && firstOffsetOf(buffer, at) < bound;
  // A bound is almost always between two batches. A damaged header that claims it would keep readers waiting before that batch.
  return isInside && log.damage.checkAt(bound) ? findBatch(log, from.segment, bound).position : position;
}

/** Too low a bound would hide aborted transactions, so the header of a batch must confirm what the index says. */
function upperBoundOf(log: Log, { segment, index, position }: Place, length: number): number {
  const indexed = segment.offsetIndex.offsetFromPosition(position + length);
  const segmentEnd = log.segments.endOffsetOf(index, log.logEndOffset);
  if (indexed === null) return segmentEnd;
  const indexedPosition = segment.offsetIndex.positionFor(indexed);
  if (indexedPosition < position + length) return segmentEnd;
  const scan = scanTo(segment, 0, indexedPosition, BATCH_HEADER_BYTES);
  return scan.size > 0 && firstOffsetOf(scan.buffer, scan.at) <= indexed && indexed < segmentEnd ? indexed : segmentEnd;
}

/** The aborted transactions with records in [fromOffset, toOffset), for read_committed consumers. */
export function collectAborted(log: Log, fromOffset: number, toOffset: number): { producerId: number; firstOffset: number }[] {
  return abortedTransactions(log, fromOffset, toOffset).map((transaction) => ({
    producerId: numberOfRaw(transaction.producerId),
    firstOffset: transaction.firstOffset,
  }));
}

export function abortedTransactions(log: Log, fromOffset: number, toOffset: number): AbortedTransaction[] {
  const found: AbortedTransaction[] = [];
  let index = Math.max(0, log.segments.floorIndex(fromOffset));
  for (let segment = log.segments.at(index); segment !== undefined; segment = log.segments.at(++index)) {
    if (segment.transactionIndex.collect(fromOffset, toOffset, found)) break;
  }
  return found;
}
