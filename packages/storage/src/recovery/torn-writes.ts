/**
 * Tells damage from a torn write by the bytes alone, for a log whose recovery point is lost. A crash leaves a file that ends within a batch, or
 * zeros in the place of unwritten sectors. Intact batches behind invalid ones prove nothing, because sectors reach the disk in any order.
 */
import {
  BATCH_HEADER_BYTES,
  BATCH_LOG_OVERHEAD,
  batchDamage,
  batchLastOffsetDelta,
  batchMagic,
  batchRecordCount,
  batchSizeInBytes,
} from '@millrace/protocol/internal';
import { writeInt32 } from '../raw-int64.js';
import { MAGIC_END_BYTES } from '../segment/batch-fields.js';
import { headerAt } from '../segment/checked-batches.js';
import type { DamagedBytes, LogSegment } from '../segment/log-segment.js';

type Positions = Pick<DamagedBytes, 'position' | 'endPosition'>;

const SECTOR_BYTES = 512;
const BASE_OFFSET_BYTES = 8;
const LAST_OFFSET_DELTA_AT = 23;
const MAX_GUESSED_BATCH_BYTES = 16_777_216;

/** The part at the start of these invalid bytes that was written completely; null if there is none. */
export function writtenPart(segment: LogSegment, bytes: DamagedBytes): DamagedBytes | null {
  let position = bytes.position;
  let offset = bytes.firstOffset;
  while (position + BATCH_HEADER_BYTES <= bytes.endPosition) {
    const header = headerAt(segment, position);
    const isLast = hasValidCrc(segment, { position, endPosition: bytes.endPosition });
    const endPosition = isLast ? bytes.endPosition : position + batchSizeInBytes(header, 0);
    const isBatch = isLast || batchMagic(header, 0) === 2;
    if (!isBatch || endPosition < position + BATCH_HEADER_BYTES || endPosition > bytes.endPosition) break;
    if (hasUnwrittenSector(segment, { position, endPosition, firstOffset: offset })) break;
    offset += offsetCount(segment, { position, endPosition });
    position = endPosition;
  }
  const rest = { position, endPosition: bytes.endPosition, firstOffset: offset };
  if (bytes.endPosition < segment.size && !hasUnwrittenSector(segment, rest)) return bytes;
  return position === bytes.position ? null : { ...bytes, endPosition: position, endOffset: Math.min(offset, bytes.endOffset) };
}

/** Whether the bytes are one batch of the current format, whatever its length and magic say. */
export function hasValidCrc(segment: LogSegment, positions: Positions): boolean {
  const batch = guessedBatch(segment, positions);
  return batch !== null && batchDamage(batch, 0) === '';
}

function guessedBatch(segment: LogSegment, { position, endPosition }: Positions): Uint8Array | null {
  const size = endPosition - position;
  if (size < BATCH_HEADER_BYTES || size > MAX_GUESSED_BATCH_BYTES) return null;
  const batch = new Uint8Array(size);
  segment.readSync(batch, 0, size, position);
  writeInt32(batch, BASE_OFFSET_BYTES, size - BATCH_LOG_OVERHEAD);
  batch[MAGIC_END_BYTES - 1] = 2;
  return batch;
}

/** The last offset delta may be what is damaged. The CRC then confirms the number of records. */
function offsetCount(segment: LogSegment, positions: Positions): number {
  const header = headerAt(segment, positions.position);
  const recordCount = batchRecordCount(header, 0);
  const batch = guessedBatch(segment, positions);
  if (batch !== null) writeInt32(batch, LAST_OFFSET_DELTA_AT, recordCount - 1);
  if (batch !== null && batchDamage(batch, 0) === '') return recordCount;
  return Math.max(0, batchLastOffsetDelta(header, 0)) + 1;
}

/** The first sector can have earlier batches, so only its rest counts. */
function hasUnwrittenSector(segment: LogSegment, { position, endPosition, firstOffset }: Positions & { firstOffset: number }): boolean {
  const sector = new Uint8Array(SECTOR_BYTES);
  for (let from = position; from < endPosition;) {
    const length = Math.min(SECTOR_BYTES - (from % SECTOR_BYTES), segment.size - from);
    const count = segment.readSync(sector, 0, length, from);
    // A base offset begins with zeros anyway.
    const shouldBeZeros = from === position && length < BASE_OFFSET_BYTES && firstOffset < 256 ** (BASE_OFFSET_BYTES - length);
    if (!shouldBeZeros && count === length && sector.subarray(0, length).every((byte) => byte === 0)) return true;
    from += length;
  }
  return false;
}
