/**
 * Fields of the batches in a segment, whatever their format. Segments from before Kafka 0.11 have messages with magic 0 or 1, which
 * have no leader epoch and no producer. A compressed one gives only the last of its offsets without being decompressed.
 */
import {
  batchBaseOffset,
  batchLastOffset,
  batchMagic,
  batchMaxTimestamp,
  batchPartitionLeaderEpoch,
  batchRecordCount,
  legacyMessageTimestamp,
} from '@millrace/protocol/internal';
import { readRawInt64, type RawInt64 } from '../raw-int64.js';

/** From `baseOffset` to `magic`. */
export const MAGIC_END_BYTES = 17;
/** The smallest batch of any format. */
export const SMALLEST_BATCH_BYTES = 26;
export const MAX_TIMESTAMP_AT = 35;
export const PRODUCER_ID_AT = 43;
const LEGACY_TIMESTAMP_AT = 18;

export const NO_PRODUCER_EPOCH = -1;
export const NO_SEQUENCE = -1;
export const NO_TIMESTAMP = -1;
export const NO_LEADER_EPOCH = -1;

export function isLegacy(bytes: Uint8Array, at: number): boolean {
  return batchMagic(bytes, at) < 2;
}

/** The first offset; for a compressed message of the old formats the last one. */
export function firstOffsetOf(bytes: Uint8Array, at: number): number {
  return batchBaseOffset(bytes, at);
}

export function lastOffsetOf(bytes: Uint8Array, at: number): number {
  return isLegacy(bytes, at) ? batchBaseOffset(bytes, at) : batchLastOffset(bytes, at);
}

export function maxTimestampOf(bytes: Uint8Array, at: number): number {
  return isLegacy(bytes, at) ? legacyMessageTimestamp(bytes, at) : batchMaxTimestamp(bytes, at);
}

/** As `maxTimestampOf`, bit for bit. */
export function rawMaxTimestampOf(bytes: Uint8Array, at: number): RawInt64 {
  if (batchMagic(bytes, at) === 0) return { high: -1, low: 0xffff_ffff };
  return readRawInt64(bytes, at + (isLegacy(bytes, at) ? LEGACY_TIMESTAMP_AT : MAX_TIMESTAMP_AT));
}

export function leaderEpochOf(bytes: Uint8Array, at: number): number {
  return isLegacy(bytes, at) ? NO_LEADER_EPOCH : batchPartitionLeaderEpoch(bytes, at);
}

/** The first byte has the sign of the ID. */
export function hasProducerId(bytes: Uint8Array, at: number): boolean {
  return !isLegacy(bytes, at) && bytes[at + PRODUCER_ID_AT]! < 0x80;
}

/** Whether records are missing in this batch, or between `expected` and it. The placeholder of skipped offsets has no timestamp, and does not count. */
export function showsCompaction(bytes: Uint8Array, at: number, expected: number): boolean {
  if (isLegacy(bytes, at)) return false;
  const count = batchRecordCount(bytes, at);
  if (count > batchLastOffset(bytes, at) - expected) return false;
  return count > 0 || batchBaseOffset(bytes, at) > expected || batchMaxTimestamp(bytes, at) !== NO_TIMESTAMP;
}

/** The sequence number `steps` before this one. Sequence numbers wrap from 2^31-1 to 0. */
export function sequenceBefore(sequence: number, steps: number): number {
  return sequence < steps ? 0x7fff_ffff - (steps - sequence) + 1 : sequence - steps;
}
