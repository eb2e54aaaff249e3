import { BATCH_HEADER_BYTES, BATCH_LOG_OVERHEAD, batchCrc, batchMagic, readInt32 } from './batch-header.js';
import { batchError } from './batch-error.js';
import { computeBatchCrc } from './batch-header-writes.js';
import { legacyMessageDamage } from './legacy-messages.js';

/** Finds and checks batches. The messages of the old formats (magic 0 and 1) start with the same fields and count as batches here. */

const BYTES_TO_MAGIC = 17;
const LEAST_LEGACY_LENGTH = 14;
const MAX_INT32 = 0x7fff_ffff;

/**
 * Returns the size of the batch at `position`, including its header, or 0 if the batch is incomplete. That is not an error,
 * because a fetch response may end inside a batch.
 * @throws ProtocolError `malformed` for an impossible length or magic
 */
export function nextBatchSize(buffer: Uint8Array, position: number, limit: number = buffer.length): number {
  const left = limit - position;
  if (left < BATCH_LOG_OVERHEAD) return 0;
  const length = readInt32(buffer, position + 8);
  if (length < LEAST_LEGACY_LENGTH || length > MAX_INT32 - BATCH_LOG_OVERHEAD) {
    throw batchError('batchLength', `invalid record batch length ${length}`, position + 8);
  }
  if (left < BYTES_TO_MAGIC) return 0;
  const magic = batchMagic(buffer, position);
  if (magic < 0 || magic > 2) throw batchError('magic', `unknown record batch magic ${magic}, expected 0 to 2`, position + 16);
  return left < length + BATCH_LOG_OVERHEAD ? 0 : length + BATCH_LOG_OVERHEAD;
}

/** What is wrong with the length or checksum of the whole batch at `position`; empty if nothing is. */
export function batchDamage(buffer: Uint8Array, position: number, computeCrc: typeof computeBatchCrc = computeBatchCrc): string {
  if (batchMagic(buffer, position) < 2) return legacyMessageDamage(buffer, position);
  const size = BATCH_LOG_OVERHEAD + readInt32(buffer, position + 8);
  if (size < BATCH_HEADER_BYTES) return `record batch of ${size} bytes is smaller than its header of ${BATCH_HEADER_BYTES}`;
  const stored = batchCrc(buffer, position);
  const computed = computeCrc(buffer, position);
  return stored === computed ? '' : `record batch has crc ${stored}, its bytes have ${computed}`;
}

/**
 * Checks the length and checksum of the whole batch at `position`.
 * @throws ProtocolError `malformed`
 */
export function ensureValidBatch(buffer: Uint8Array, position: number): void {
  const damage = batchDamage(buffer, position);
  if (damage !== '') throw batchError('crc', damage, position + 17);
}
