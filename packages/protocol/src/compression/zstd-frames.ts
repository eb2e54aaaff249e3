import { ProtocolError } from '../protocol-error.js';
import { littleEndian } from './little-endian.js';

/** Parses zstd frames (RFC 8878, section 3.1), to find their blocks and how much memory they can need. */

const FRAME_MAGIC = 0xfd2fb528;
const SKIPPABLE_MAGIC = 0x184d2a5;
export const MAX_BLOCK_BYTES: number = 128 * 1024;
// The default limit of zstd's own decoder.
const MAX_WINDOW_BYTES = 128 * 1024 * 1024;

export interface TameFrames {
  /** A copy in which no frame declares a larger window than its blocks can fill, because decoders allocate the declared size. */
  readonly bytes: Uint8Array;
  /** Where its steps end, and so with the last one the copy. Each step lies within a frame, and has one block that is not empty. */
  readonly steps: number[];
}

/** Checks that `bytes` consists of complete frames. */
export function tameZstdFrames(bytes: Uint8Array): TameFrames {
  const tame: TameFrames = { bytes: new Uint8Array(bytes.length), steps: [] };
  let at = 0;
  while (at < bytes.length) {
    if (at + 5 > bytes.length) throw cut(at);
    const magic = word32(bytes, at);
    if (magic >>> 4 === SKIPPABLE_MAGIC) {
      if (at + 8 > bytes.length) throw cut(at);
      at += 8 + word32(bytes, at + 4);
      if (at > bytes.length) throw cut(at);
      continue;
    }
    if (magic !== FRAME_MAGIC) throw new ProtocolError('malformed', 'not a zstd frame', at);
    at = tameFrame(bytes, at, tame);
  }
  return tame;
}

// The copy always has a window descriptor and no content size, because only this form allows any window.
function tameFrame(bytes: Uint8Array, start: number, tame: TameFrames): number {
  const descriptor = bytes[start + 4]!;
  const singleSegment = (descriptor & 0x20) !== 0;
  const dictionaryBytes = [0, 1, 2, 4][descriptor & 3]!;
  const sizeCode = descriptor >>> 6;
  const sizeBytes = sizeCode === 0 ? (singleSegment ? 1 : 0) : 2 ** sizeCode;
  const blocks = start + 5 + (singleSegment ? 0 : 1) + dictionaryBytes + sizeBytes;
  if (blocks > bytes.length) throw cut(bytes.length);
  if ((descriptor & 8) !== 0) throw new ProtocolError('malformed', 'zstd frame header has a reserved bit', start + 4);
  for (let i = 0; i < dictionaryBytes; i++) {
    if (bytes[blocks - sizeBytes - 1 - i] !== 0)
      throw new ProtocolError('malformed', 'zstd frame needs a dictionary, which is not supported', start + 4);
  }
  const claimed = singleSegment
    ? littleEndian(bytes, blocks - sizeBytes, sizeBytes) + (sizeCode === 1 ? 256 : 0)
    : windowBytes(bytes[start + 5]!);
  if (!singleSegment && claimed > MAX_WINDOW_BYTES)
    throw new ProtocolError('malformed', `zstd window of ${claimed} bytes is too large`, start + 5);
  const { end, possible, filled } = scanBlocks(bytes, blocks);
  const hasChecksum = (descriptor & 4) !== 0;
  const frameEnd = end + (hasChecksum ? 4 : 0);
  if (frameEnd > bytes.length) throw cut(bytes.length);
  if (filled.length === 0) return frameEnd;
  // No header is shorter than this one.
  const header = [0x28, 0xb5, 0x2f, 0xfd, descriptor & 4, windowDescriptor(Math.min(claimed, possible))];
  const length = tame.steps.at(-1) ?? 0;
  const shift = length + header.length - blocks;
  tame.bytes.set(header, length);
  tame.bytes.set(bytes.subarray(blocks, frameEnd), blocks + shift);
  for (const at of [...filled.slice(1), frameEnd]) tame.steps.push(at + shift);
  return frameEnd;
}

function scanBlocks(bytes: Uint8Array, start: number): { end: number; possible: number; filled: number[] } {
  const filled: number[] = [];
  let at = start;
  let possible = 0;
  for (let last = false; !last;) {
    if (at + 3 > bytes.length) throw cut(at);
    const header = littleEndian(bytes, at, 3);
    const type = (header >>> 1) & 3;
    const size = header >>> 3;
    last = (header & 1) === 1;
    if (type === 3 || size > MAX_BLOCK_BYTES) throw new ProtocolError('malformed', 'zstd block header is damaged', at);
    if (size > 0) filled.push(at);
    possible += type === 2 ? MAX_BLOCK_BYTES : size;
    at += 3 + (type === 1 ? 1 : size);
    if (at > bytes.length) throw cut(bytes.length);
  }
  return { end: at, possible, filled };
}

function windowBytes(descriptor: number): number {
  const base = 2 ** (10 + (descriptor >>> 3));
  return base + (base / 8) * (descriptor & 7);
}

/** The descriptor of the smallest window that holds `bytes`: a power of two, at least one block. */
function windowDescriptor(bytes: number): number {
  let exponent = 17;
  while (2 ** exponent < bytes) exponent++;
  return (exponent - 10) << 3;
}

function cut(at: number): ProtocolError {
  return new ProtocolError('malformed', 'zstd frame is incomplete', at);
}

function word32(bytes: Uint8Array, at: number): number {
  return littleEndian(bytes, at, 4);
}
