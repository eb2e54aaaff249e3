/** Compresses a batch with the codec of the topic's `compression.type`. */
import {
  BATCH_HEADER_BYTES,
  batchCodec,
  BATCH_LOG_OVERHEAD,
  type Codec,
  codecById,
  codecByName,
  decompressBatch,
  ProtocolError,
  updateCrc,
} from '@millrace/protocol/internal';
import { writeInt32 } from '../raw-int64.js';
import { type LogConfig, MAX_STORED_RECORD_BYTES } from './log-config.js';

const CODEC_BITS = 0x07;

export function needsRecompression(batch: Uint8Array, compressionType: LogConfig['compressionType']): boolean {
  return compressionType !== 'producer' && batchCodec(batch, 0) !== codecOf(compressionType).id;
}

/**
 * Returns the same batch if it already has the codec, or if the codec is not loaded yet.
 * @param isForced also compresses a batch again that keeps its codec
 */
export function recompress(batch: Uint8Array, { compressionType, compressionLevel }: LogConfig, isForced: boolean = false): Uint8Array {
  if (!isForced && !needsRecompression(batch, compressionType)) return batch;
  const target = compressionType === 'producer' ? codecById(batchCodec(batch, 0)) : codecOf(compressionType);
  const records = decompressBatch(batch, 0, MAX_STORED_RECORD_BYTES);
  const payload = compressed(records, target.id, compressionLevel);
  if (payload === null) return batch;
  const changed = withRecords(batch, target.id, payload);
  updateCrc(changed, 0);
  return changed;
}

/** A batch with the same header, and with records that are compressed with this codec. Its checksum is not updated. */
export function withRecords(batch: Uint8Array, codec: number, payload: Uint8Array): Uint8Array {
  const changed = new Uint8Array(BATCH_HEADER_BYTES + payload.length);
  changed.set(batch.subarray(0, BATCH_HEADER_BYTES));
  changed.set(payload, BATCH_HEADER_BYTES);
  writeInt32(changed, 8, changed.length - BATCH_LOG_OVERHEAD);
  changed[22] = (changed[22]! & ~CODEC_BITS) | codec;
  return changed;
}

function codecOf(compressionType: Exclude<LogConfig['compressionType'], 'producer'>): Codec {
  return codecByName(compressionType === 'uncompressed' ? 'none' : compressionType)!;
}

function compressed(records: Uint8Array, codec: number, level: number | null): Uint8Array | null {
  try {
    return codecById(codec).compress(records, level ?? undefined);
  } catch (error) {
    if (error instanceof ProtocolError) return null;
    throw error;
  }
}
