/**
 * Reads the batches of a segment, verifies each one, and continues behind damage. The CRC covers neither the base offset nor the leader epoch,
 * so these are compared with the adjacent batches.
 */
import { BATCH_HEADER_BYTES, batchDamage, batchMagic, batchSizeInBytes } from '@millrace/protocol/internal';
import { firstOffsetOf, lastOffsetOf, leaderEpochOf, MAGIC_END_BYTES, NO_LEADER_EPOCH } from './batch-fields.js';
import { BatchScan } from './batch-scan.js';
import type { DamagedBytes, LogSegment } from './log-segment.js';

/** The position of a batch, and the lowest offset that it may have. */
export interface Boundary {
  readonly position: number;
  readonly offset: number;
}

export interface CheckOptions {
  /** Default: the start of the segment. */
  readonly from?: Boundary;
  /** Where the offsets of the segment end; Infinity if that is unknown. */
  readonly endOffset: number;
  /** An offset at which a batch is known to have ended. */
  readonly recoveryPoint?: number;
  /** The leader epoch that an offset should have; -1 if it is unknown. */
  readonly epochAt?: (offset: number) => number;
  readonly chunkBytes?: number;
}

export const CHECKED_CHUNK_BYTES = 262_144;
const MAGIC_AT = MAGIC_END_BYTES - 1;

/** Yields the scan at each intact batch, and each damaged range, known or not. The caller decides whether to add it to the segment. */
export function* checkedBatches(segment: LogSegment, options: CheckOptions): Generator<BatchScan | DamagedBytes, void, void> {
  const limit = segment.size;
  let { position, offset } = options.from ?? { position: 0, offset: segment.baseOffset };
  const chunkBytes = Math.max(64, Math.min(options.chunkBytes ?? CHECKED_CHUNK_BYTES, limit - position));
  const scan = new BatchScan(segment, position, { whole: true, chunkBytes, limit });
  let previousEpoch = NO_LEADER_EPOCH;
  while (position < limit) {
    let damage = segment.damageAt(position);
    if (damage === undefined) {
      const invalid = scan.next() ? batchFault(segment, scan, offset, options.endOffset) : scan.damage;
      const moved = invalid === '' ? movedBatches(scan, offset, options) : 0;
      const reason =
        invalid || (moved > 0 ? 'the offsets of a batch do not fit those around it' : epochFault(scan, previousEpoch, offset - 1, options));
      if (reason === '') {
        position += scan.size;
        offset = lastOffsetOf(scan.buffer, scan.at) + 1;
        previousEpoch = leaderEpochOf(scan.buffer, scan.at);
        yield scan;
        continue;
      }
      const last = { position: moved > 1 ? position + scan.size : position, offset };
      const isOnlyEpoch = invalid === '' && moved === 0;
      // The CRC confirms where such a batch ends. Together with invalid bytes behind it, only another replica could repair it.
      const next = isOnlyEpoch
        ? { position: position + scan.size, offset: lastOffsetOf(scan.buffer, scan.at) + 1 }
        : nextIntact(segment, last, { position: limit, offset: options.endOffset });
      const isUnreadable = segment.unreadable.overlap({ position, endPosition: next.position });
      damage = {
        position,
        endPosition: next.position,
        firstOffset: offset,
        endOffset: next.offset,
        reason: isUnreadable ? 'the disk cannot read some of the bytes' : reason,
        isOnlyEpoch,
        isUnreadable,
      };
    }
    yield damage;
    ({ endPosition: position, endOffset: offset } = damage);
    scan.continueAt(position);
  }
}

/** An intact batch at or before this offset, according to the index. The index can be damaged too, so both must agree. */
export function boundaryBefore(segment: LogSegment, offset: number): Boundary {
  const { offsetIndex, baseOffset } = segment;
  for (let wanted = offset; wanted >= baseOffset;) {
    const position = offsetIndex.positionFor(wanted);
    const indexed = position <= 0 ? null : offsetIndex.offsetFromPosition(position);
    if (indexed === null || indexed > wanted) break;
    const scan = intactAt(segment, position, baseOffset, Infinity);
    if (scan !== null && lastOffsetOf(scan.buffer, scan.at) === indexed) return { position, offset: firstOffsetOf(scan.buffer, scan.at) };
    wanted = indexed - 1;
  }
  return { position: 0, offset: baseOffset };
}

/**
 * Leaves out the last whole batch of a read if a gap precedes it. No later batch confirms its offset, and a copy that took a raised offset for
 * true would skip records. As the first batch of the next read, its own log verifies it.
 */
export function withoutLastAfterGap(records: Uint8Array): Uint8Array {
  let previous = -1;
  let last = -1;
  for (let at = 0; at + BATCH_HEADER_BYTES <= records.length;) {
    const size = batchSizeInBytes(records, at);
    if (size < BATCH_HEADER_BYTES || at + size > records.length) break;
    previous = last;
    last = at;
    at += size;
  }
  return previous >= 0 && firstOffsetOf(records, last) > lastOffsetOf(records, previous) + 1 ? records.subarray(0, last) : records;
}

/** The header at this position, whether or not it is valid. Bytes beyond the end of the segment are zero. */
export function headerAt(segment: LogSegment, position: number): Uint8Array {
  const header = new Uint8Array(BATCH_HEADER_BYTES);
  segment.readSync(header, 0, header.length, position);
  return header;
}

function batchFault(segment: LogSegment, { buffer, at }: BatchScan, expected: number, endOffset: number): string {
  const damage = batchDamage(buffer, at);
  if (damage !== '') return damage;
  const baseOffset = firstOffsetOf(buffer, at);
  const lastOffset = lastOffsetOf(buffer, at);
  if (baseOffset < expected) return `a batch begins at offset ${baseOffset}, expected ${expected} or later`;
  if (lastOffset < baseOffset) return `the batch of offset ${baseOffset} ends at offset ${lastOffset}`;
  if (!segment.takesOffset(lastOffset) || lastOffset >= endOffset) return `offset ${lastOffset} is too large for the segment`;
  return '';
}

/** A raised base offset looks like a gap, followed by an overlap. Returns 1 if this batch is wrong, and 2 if it may also be the next one. */
function movedBatches(scan: BatchScan, expected: number, { recoveryPoint }: CheckOptions): number {
  const { buffer, at, nextAt } = scan;
  const gap = firstOffsetOf(buffer, at) - expected;
  if (gap === 0) return 0;
  const endOffset = lastOffsetOf(buffer, at) + 1;
  if (nextAt < 0) return endOffset - gap === recoveryPoint ? 1 : 0;
  const nextOffset = firstOffsetOf(buffer, nextAt);
  if (nextOffset >= endOffset || nextOffset < endOffset - gap) return 0;
  return nextOffset === endOffset - gap ? 1 : 2;
}

/**
 * A copy of the log would diverge again and again at a batch that contradicts the list of epochs. But that list has no checksum either,
 * so it counts only if it is right about the adjacent batches.
 */
function epochFault({ buffer, at, nextAt }: BatchScan, previous: number, previousOffset: number, { epochAt }: CheckOptions): string {
  const epoch = leaderEpochOf(buffer, at);
  const following = nextAt < 0 ? NO_LEADER_EPOCH : leaderEpochOf(buffer, nextAt);
  if (epochAt === undefined || epoch === NO_LEADER_EPOCH || (epoch === previous && epoch === following)) return '';
  const expected = epochAt(lastOffsetOf(buffer, at));
  if (expected < 0 || epoch === expected) return '';
  const contradicts = (found: number, offset: number): boolean => found >= 0 && epochAt(offset) >= 0 && found !== epochAt(offset);
  if (contradicts(previous, previousOffset) || (nextAt >= 0 && contradicts(following, firstOffsetOf(buffer, nextAt)))) return '';
  // Without a neighbour that the list confirms, equal epochs speak against the list.
  if (epoch === following && epochAt(firstOffsetOf(buffer, nextAt)) < 0) return '';
  return `a batch has leader epoch ${epoch}, expected ${expected}`;
}

function intactAt(segment: LogSegment, position: number, expected: number, endOffset: number): BatchScan | null {
  const scan = new BatchScan(segment, position, { whole: true, chunkBytes: 256 });
  return scan.next() && scan.position === position && batchFault(segment, scan, expected, endOffset) === '' ? scan : null;
}

/** Where the damage ends. The length in its header is tried first, because the value of a record can look like a batch. */
function nextIntact(segment: LogSegment, damaged: Boundary, segmentEnd: Boundary): Boundary {
  const known = segment.damage.find(({ position }) => position > damaged.position && position < segmentEnd.position);
  const end = known === undefined ? segmentEnd : { position: known.position, offset: known.firstOffset };
  const tryAt = (position: number): Boundary | null => {
    const scan = intactAt(segment, position, damaged.offset, end.offset);
    return scan === null ? null : { position, offset: firstOffsetOf(scan.buffer, scan.at) };
  };
  const declared = damaged.position + batchSizeInBytes(headerAt(segment, damaged.position), 0);
  const following = declared > damaged.position && declared < end.position ? tryAt(declared) : null;
  if (following !== null || declared === end.position) return following ?? end;
  const chunk = new Uint8Array(Math.min(CHECKED_CHUNK_BYTES, end.position - damaged.position));
  for (let start = damaged.position + 1; ;) {
    const count = segment.readSync(chunk, 0, Math.min(chunk.length, end.position - start), start);
    if (count <= MAGIC_AT) {
      const readable = segment.unreadable.endAt(start + count);
      if (readable === null || readable >= end.position) return end;
      start = readable;
      continue;
    }
    for (let at = 0; at + MAGIC_AT < count; at++) {
      if (batchMagic(chunk, at) !== 2 || !segment.takesOffset(firstOffsetOf(chunk, at))) continue;
      const found = tryAt(start + at);
      if (found !== null) return found;
    }
    start += count - MAGIC_AT;
  }
}
