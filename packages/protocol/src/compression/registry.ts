import { gzip, gzipEncoder } from '#gzip';
import { ProtocolError } from '../protocol-error.js';
import type { Codec } from './codec.js';
import { encode, type Encoder } from './encoding.js';
import { lz4, lz4Encoder } from './lz4.js';
import { snappy, snappyEncoder } from './snappy.js';
import { zstd, zstdEncoder } from './zstd.js';

/** No compression. Returns the given bytes, not a copy. */
export const none: Codec = {
  id: 0,
  name: 'none',
  compress: (bytes) => bytes,
  decompress(bytes, maxBytes) {
    if (bytes.length > maxBytes) throw new ProtocolError('malformed', `has more than ${maxBytes} bytes`);
    return bytes;
  },
};

/** Indexed by codec ID. */
const codecs: Codec[] = [none, gzip, snappy, lz4, zstd];
const encoders = new Map<Codec, Encoder>([
  [gzip, gzipEncoder],
  [snappy, snappyEncoder],
  [lz4, lz4Encoder],
  [zstd, zstdEncoder],
]);

/** Replaces the codec with the same ID. */
export function registerCodec(codec: Codec): void {
  codecs[codec.id] = codec;
}

/**
 * Returns the codec for an ID from a batch's attributes.
 * @throws ProtocolError `malformed` for an unknown ID
 */
export function codecById(id: number): Codec {
  const codec = codecs[id];
  if (codec === undefined) throw new ProtocolError('malformed', `unknown compression codec ${id}`);
  return codec;
}

/** Returns the codec for a `compression.type`, or undefined for an unknown one. */
export function codecByName(name: string): Codec | undefined {
  return codecs.find((codec) => codec.name === name);
}

/**
 * Compresses like `Codec.compress`, but yields after each block, so that the caller can let the event loop run. A codec from `registerCodec`
 * takes one step. `bytes` must not change until the end.
 * @param headerBytes the number of zeros that the result has before the compressed bytes
 */
export function* compressInSteps(id: number, bytes: Uint8Array, level?: number, headerBytes = 0): Generator<void, Uint8Array, void> {
  const codec = codecById(id);
  const encoder = encoders.get(codec);
  if (encoder !== undefined) return yield* encode(encoder, bytes, level, headerBytes);
  const compressed = codec.compress(bytes, level);
  const result = new Uint8Array(headerBytes + compressed.length);
  result.set(compressed, headerBytes);
  return result;
}

/** Prepares a codec from `registerCodec` for `compress`. The built-in ones are always ready. */
export async function ensureCodec(id: number): Promise<void> {
  await codecById(id).load?.();
}
