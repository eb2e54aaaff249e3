/**
 * Finds records by time for ListOffsets: the time index leads to a batch, and the batch to a record. A damaged batch throws a
 * ProtocolError, because the rest of the log is still good.
 * The search runs in steps: if timestamps do not increase, the index has no entries and all headers of a segment may have to be read.
 */
import { MAX_STORED_RECORD_BYTES } from './log-config.js';
import { callTask, type Steps, type Task } from '@millrace/platform';
import { batchPartitionLeaderEpoch, ProtocolError, RecordReader } from '@millrace/protocol/internal';
import { batchWorkerScript } from '../batch-worker-script.js';
import { compareInt64, numberOfRaw, type RawInt64 } from '../raw-int64.js';
import { firstOffsetOf, isLegacy, lastOffsetOf, maxTimestampOf } from '../segment/batch-fields.js';
import { BatchScan } from '../segment/batch-scan.js';
import type { LogSegment } from '../segment/log-segment.js';
import type { Log } from './log.js';

export interface TimestampOffset {
  offset: number;
  timestamp: number;
  leaderEpoch: number;
}

const HEADERS_PER_STEP = 16;
/** Reading records of this size takes about 2 ms. */
const MAX_BYTES_IN_PLACE = 131_072;

interface SearchedBatch {
  readonly batch: Uint8Array;
  readonly timestamp: number;
  readonly fromOffset: number;
}

export const findRecordTask: Task<SearchedBatch, TimestampOffset | { readonly damage: string } | null> = {
  script: batchWorkerScript,
  name: 'findRecord',
  run(searched) {
    try {
      return findRecord(searched, MAX_STORED_RECORD_BYTES);
    } catch (error) {
      if (error instanceof ProtocolError) return { damage: error.message };
      throw error;
    }
  },
};

export function* findTimestamp(log: Log, timestamp: number): Steps<TimestampOffset | null> {
  const limit = log.logEndOffset;
  for (let from = log.logStartOffset, end = from; from < Math.min(limit, log.logEndOffset); from = end) {
    // Since the last step, retention may have deleted segments, and the cleaner may have replaced them.
    const index = Math.max(0, log.segments.floorIndex(from));
    const segment = log.segments.at(index)!;
    end = log.segments.endOffsetOf(index, log.logEndOffset);
    const largest = segment.maxTimestamp;
    if (largest !== null && numberOfRaw(largest) >= timestamp) {
      // An index entry has the last offset of its batch, but an earlier record of that batch can be the first match.
      const indexed = Math.max(segment.timeIndex.offsetFor(timestamp), from);
      const found = yield* findInSegment(log, segment, timestamp, indexed, Math.max(from, log.logStartOffset));
      if (found !== null) return found;
    }
  }
  return null;
}

/** Searches from the batch with offset `indexed`, or from one before it. */
function* findInSegment(
  log: Log,
  segment: LogSegment,
  timestamp: number,
  indexed: number,
  fromOffset: number,
): Steps<TimestampOffset | null> {
  let reached = indexed;
  segment.held.hold();
  try {
    const headers = new BatchScan(segment, segment.offsetIndex.positionFor(indexed), { whole: false });
    for (let count = 1; headers.next(); count++) {
      if (count % HEADERS_PER_STEP === 0) yield;
      const { buffer, at } = headers;
      if (lastOffsetOf(buffer, at) >= fromOffset && maxTimestampOf(buffer, at) >= timestamp) {
        headers.mustHaveEnded(fromOffset);
        const found = yield* findInBatch(segment, headers.position, headers.size, timestamp, fromOffset);
        if (found !== null) return found;
      }
      reached = lastOffsetOf(buffer, at) + 1;
    }
    headers.mustHaveEnded(fromOffset);
    return null;
  } catch (error) {
    if (error instanceof ProtocolError) log.damage.onSuspect?.(reached);
    throw error;
  } finally {
    segment.held.release();
  }
}

function* findInBatch(
  segment: LogSegment,
  position: number,
  size: number,
  timestamp: number,
  fromOffset: number,
): Steps<TimestampOffset | null> {
  const batch = new Uint8Array(size);
  if (segment.readSync(batch, 0, size, position) < size)
    throw new ProtocolError('malformed', `the batch at position ${position} cannot be read`);
  const searched = { batch, timestamp, fromOffset };
  try {
    if (size <= MAX_BYTES_IN_PLACE) return findRecord(searched, MAX_BYTES_IN_PLACE);
  } catch (error) {
    // The reason may be the limit.
    if (!(error instanceof ProtocolError)) throw error;
  }
  const found = yield* callTask(findRecordTask, searched);
  if (found !== null && 'damage' in found) throw new ProtocolError('malformed', found.damage);
  return found;
}

function findRecord({ batch, timestamp, fromOffset }: SearchedBatch, maxDecompressedBytes: number): TimestampOffset | null {
  const reader = new RecordReader(batch, { checkCrcs: false, maxDecompressedBytes });
  if (!reader.nextBatch()) return null;
  for (let record = reader.nextRecord(); record !== undefined; record = reader.nextRecord()) {
    if (record.timestamp >= timestamp && record.offset >= fromOffset) {
      return { offset: record.offset, timestamp: record.timestamp, leaderEpoch: batchPartitionLeaderEpoch(reader.buffer, reader.position) };
    }
  }
  return null;
}

export function* findMaxTimestamp(log: Log): Steps<TimestampOffset | null> {
  let best: LogSegment | null = null;
  let largest: RawInt64 | null = null;
  for (const segment of log.segments.all) {
    const candidate = segment.maxTimestamp;
    if (candidate === null || (largest !== null && compareInt64(candidate.high, candidate.low, largest.high, largest.low) <= 0)) continue;
    best = segment;
    largest = candidate;
  }
  if (best === null || largest === null) return null;
  const from = Math.max(log.logStartOffset, baseOffsetOfLargest(best));
  return yield* findInSegment(log, best, numberOfRaw(largest), from, from);
}

function baseOffsetOfLargest(segment: LogSegment): number {
  const scan = new BatchScan(segment, segment.offsetIndex.positionFor(segment.maxTimestampOffset), { whole: false, chunkBytes: 64 });
  // The header of a compressed message of the old formats does not have its first offset.
  return scan.next() && !isLegacy(scan.buffer, scan.at) ? firstOffsetOf(scan.buffer, scan.at) : segment.baseOffset;
}
