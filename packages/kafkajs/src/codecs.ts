/** `CompressionCodecs`. All codecs are built in, and a program can still replace each by its own. */
import {
  BATCH_HEADER_BYTES,
  BATCH_LOG_OVERHEAD,
  batchCodec,
  batchMagic,
  CODEC_MASK,
  codecById,
  DEFAULT_MAX_DECOMPRESSED_BYTES,
  ensureCodec,
  ensureValidBatch,
  nextBatchSize,
  updateCrc,
} from '@millrace/protocol/internal';
import { CompressionTypes } from './constants.js';

interface Codec {
  compress(encoder: { readonly buffer: Buffer }): Buffer | Promise<Buffer>;
  decompress(buffer: Buffer): Buffer | Promise<Buffer>;
}

// oxlint-disable-next-line typescript/no-explicit-any -- Packages with codecs have types of their own, which must be assignable.
type CodecFactory = () => any;

const LENGTH_POSITION = 8;
const CODEC_POSITION = 22;

const builtInCodec =
  (id: number): CodecFactory =>
  (): Codec => ({
    compress: ({ buffer }) => ensureCodec(id).then(() => asBuffer(codecById(id).compress(buffer))),
    decompress: async (buffer) => asBuffer(codecById(id).decompress(buffer, DEFAULT_MAX_DECOMPRESSED_BYTES)),
  });

const builtIn = { 1: builtInCodec(1), 2: builtInCodec(2), 3: builtInCodec(3), 4: builtInCodec(4) };

export const CompressionCodecs: Record<Exclude<CompressionTypes, CompressionTypes.None>, CodecFactory> = { ...builtIn };

export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

export function isReplaced(id: number): boolean {
  return CompressionCodecs[id as 1] !== builtIn[id as 1];
}

export function hasReplacedCodec(): boolean {
  return (
    isReplaced(CompressionTypes.GZIP) ||
    isReplaced(CompressionTypes.Snappy) ||
    isReplaced(CompressionTypes.LZ4) ||
    isReplaced(CompressionTypes.ZSTD)
  );
}

/** Compresses a batch with the codec of the program. */
export async function compressBatch(batch: Uint8Array, id: number): Promise<Uint8Array> {
  const codec = CompressionCodecs[id as 1]() as Codec;
  return withRecords(batch, await codec.compress({ buffer: asBuffer(batch.subarray(BATCH_HEADER_BYTES)) }), id);
}

/** Decompresses those of the fetched batches for which the program has a codec. */
export async function decompressBatches(bytes: Uint8Array): Promise<Uint8Array> {
  const batches: Uint8Array[] = [];
  for (let at = 0, size = nextBatchSize(bytes, at); size > 0; at += size, size = nextBatchSize(bytes, at)) {
    const batch = bytes.subarray(at, at + size);
    const id = batchMagic(batch, 0) === 2 ? batchCodec(batch, 0) : 0;
    if (isReplaced(id)) {
      // The new checksum would hide damage.
      ensureValidBatch(batch, 0);
      const codec = CompressionCodecs[id as 1]() as Codec;
      batches.push(withRecords(batch, await codec.decompress(asBuffer(batch.subarray(BATCH_HEADER_BYTES))), 0));
    } else batches.push(batch);
  }
  return Buffer.concat(batches);
}

function withRecords(batch: Uint8Array, records: Uint8Array, id: number): Uint8Array {
  const changed = Buffer.concat([batch.subarray(0, BATCH_HEADER_BYTES), records]);
  changed.writeInt32BE(changed.length - BATCH_LOG_OVERHEAD, LENGTH_POSITION);
  changed[CODEC_POSITION] = (changed[CODEC_POSITION]! & ~CODEC_MASK) | id;
  updateCrc(changed, 0);
  return changed;
}
