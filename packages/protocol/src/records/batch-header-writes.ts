import { crc32c } from '../crc/crc32c.js';
import { BATCH_CRC_START, BATCH_LOG_OVERHEAD, batchSizeInBytes, CODEC_MASK, LOG_APPEND_TIME_BIT } from './batch-header.js';

/** Changes to a batch in place. Call `updateCrc` after a change, except of the base offset and leader epoch, which the checksum does not cover. */

/** Like Kafka's `setLastOffset`, but takes the first offset. Not covered by the checksum. */
export function setBaseOffset(buffer: Uint8Array, position: number, baseOffset: number): void {
  writeInt64(buffer, position, baseOffset);
}

/** Not covered by the checksum. */
export function setPartitionLeaderEpoch(buffer: Uint8Array, position: number, leaderEpoch: number): void {
  writeInt32(buffer, position + 12, leaderEpoch);
}

/** Sets the largest timestamp. With `logAppendTime` it applies to all records. Call `updateCrc` afterwards. */
export function setMaxTimestamp(buffer: Uint8Array, position: number, maxTimestamp: number, logAppendTime: boolean): void {
  const attributes = buffer[position + 22]!;
  buffer[position + 22] = logAppendTime ? attributes | LOG_APPEND_TIME_BIT : attributes & ~LOG_APPEND_TIME_BIT;
  writeInt64(buffer, position + 35, maxTimestamp);
}

/** For a copied header that is followed by other, uncompressed records up to the end of the buffer. Updates the checksum. */
export function setPlainRecords(batch: Uint8Array, recordCount: number): void {
  writeInt32(batch, 8, batch.length - BATCH_LOG_OVERHEAD);
  batch[22] = batch[22]! & ~CODEC_MASK;
  writeInt32(batch, 57, recordCount);
  updateCrc(batch, 0);
}

/** Updates the checksum after other changes. */
export function updateCrc(buffer: Uint8Array, position: number): void {
  writeInt32(buffer, position + 17, computeBatchCrc(buffer, position));
}

/** Computes the unsigned checksum. */
export function computeBatchCrc(buffer: Uint8Array, position: number): number {
  return crc32c(buffer, position + BATCH_CRC_START, position + batchSizeInBytes(buffer, position));
}

export function writeInt16(buffer: Uint8Array, at: number, value: number): void {
  buffer[at] = value >>> 8;
  buffer[at + 1] = value;
}

export function writeInt32(buffer: Uint8Array, at: number, value: number): void {
  buffer[at] = value >>> 24;
  buffer[at + 1] = value >>> 16;
  buffer[at + 2] = value >>> 8;
  buffer[at + 3] = value;
}

/** Writes 2^63 and more as Long.MAX_VALUE, because that is the nearest double of Long.MAX_VALUE. */
export function writeInt64(buffer: Uint8Array, at: number, value: number): void {
  if (value >= 2 ** 63) {
    writeInt32(buffer, at, 0x7fff_ffff);
    writeInt32(buffer, at + 4, -1);
    return;
  }
  writeInt32(buffer, at, Math.floor(value / 0x1_0000_0000) | 0);
  writeInt32(buffer, at + 4, value | 0);
}
