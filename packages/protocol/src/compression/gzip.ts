/** Gzip with the runtime's zlib. The import `#gzip` in package.json selects this file or gzip-portable.ts. */
import type * as Zlib from 'node:zlib';
import { crc32 } from '../crc/crc32.js';
import { ProtocolError } from '../protocol-error.js';
import type { Codec } from './codec.js';
import { GZIP_STEP_BYTES } from './encoding.js';
import { littleEndian } from './little-endian.js';
import type { OutputBuffer } from './output-buffer.js';

/** Deflate cannot turn one byte into more. */
const MAX_EXPANSION = 1032;
const MIN_CHUNK_BYTES = 1024;
const WINDOW_BYTES = 32_768;
const memberHeader = Uint8Array.of(0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff);

let loaded: typeof Zlib | undefined;
/** An import would slow down the start of every client. */
const zlib = (): typeof Zlib => (loaded ??= process.getBuiltinModule('node:zlib'));

export const gzip: Codec = {
  id: 1,
  name: 'gzip',
  compress: (bytes, level = -1) => plain(zlib().gzipSync(bytes, { level: zlibLevel(level) })),
  decompress(bytes, maxBytes) {
    try {
      const result = zlib().gunzipSync(bytes, { maxOutputLength: Math.max(1, maxBytes), chunkSize: chunkBytes(bytes, maxBytes) });
      // Records are views of the result. They must not keep a chunk that was too large, or the pool that small Buffers share.
      return result.length * 2 < result.buffer.byteLength ? new Uint8Array(result) : plain(result);
    } catch (cause) {
      throw new ProtocolError('malformed', `gzip: ${cause instanceof Error ? cause.message : 'damaged'}`, 0, { cause });
    }
  },
};

/** Writes one member, because librdkafka reads only the first. Each step ends on a whole byte, and may refer to the bytes before it. */
export function* gzipEncoder(bytes: Uint8Array, output: OutputBuffer, level = -1): Generator<void, void, void> {
  if (bytes.length <= GZIP_STEP_BYTES) return output.append(gzip.compress(bytes, level));
  const { constants, deflateRawSync } = zlib();
  output.append(memberHeader);
  let checksum = 0;
  for (let at = 0; at < bytes.length; at += GZIP_STEP_BYTES) {
    if (at > 0) yield;
    const piece = bytes.subarray(at, at + GZIP_STEP_BYTES);
    const finishFlush = at + piece.length === bytes.length ? constants.Z_FINISH : constants.Z_SYNC_FLUSH;
    const history = at > 0 && { dictionary: bytes.subarray(at - WINDOW_BYTES, at) };
    output.append(deflateRawSync(piece, { level: zlibLevel(level), finishFlush, ...history }));
    checksum = zlib().crc32?.(piece, checksum) ?? crc32(piece, 0, piece.length, checksum);
  }
  output.appendLittleEndian(checksum, 4);
  output.appendLittleEndian(bytes.length, 4);
}

function zlibLevel(level: number): number {
  return level >= 1 && level <= 9 ? level : -1;
}

/**
 * Room for the whole result, by the size that the stream declares at its end. Otherwise zlib fills chunks of 16 KiB and joins them: that
 * takes twice the memory, and the allocator does not return small chunks to the operating system. A false size takes no more
 * memory than a true one could.
 */
function chunkBytes(bytes: Uint8Array, maxBytes: number): number {
  const declared = bytes.length < 4 ? 0 : littleEndian(bytes, bytes.length - 4, 4);
  // zlib takes another chunk after a full one.
  return Math.max(MIN_CHUNK_BYTES, bytes.length, 1 + Math.min(declared, bytes.length * MAX_EXPANSION, maxBytes));
}

/** Returns a plain Uint8Array, because `slice` and JSON work differently on a Buffer. */
function plain(bytes: Uint8Array): Uint8Array {
  return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
