import { ProtocolError } from '../protocol-error.js';
import { decodeBlock } from './blocks-wasm.js';
import type { OutputBuffer } from './output-buffer.js';

/** The LZ4 block format: sequences of a token, literals and a match up to 64 KiB back (lz4_Block_format.md). */

const HASH_BITS = 14;
const hashes: Int32Array = new Int32Array(1 << HASH_BITS);
const LEAST_MATCH = 4;
// Required by the format: the last match starts at least 12 bytes before the end, and the last 5 bytes are literals.
const MATCH_START_MARGIN = 12;
const LAST_LITERALS = 5;
/** Up to this length, a loop copies faster than a call of `set`. */
const FEW_BYTES = 64;

/** Compresses `input[start, end)`, at most 64 KiB, to `output` at `at`. Returns the end of the output, or -1 if it would exceed `limit`. */
export function compressLz4Block(input: Uint8Array, start: number, end: number, output: Uint8Array, at: number, limit: number): number {
  hashes.fill(start - 1);
  let out = at;
  let literal = start;
  let position = start;
  let misses = 64;
  const matchLimit = end - LAST_LITERALS;
  while (position < end - MATCH_START_MARGIN) {
    const word = word32(input, position);
    const hash = Math.imul(word, 0x9e3779b1) >>> (32 - HASH_BITS);
    const candidate = hashes[hash]!;
    hashes[hash] = position;
    if (candidate < start || position - candidate > 0xffff || word32(input, candidate) !== word) {
      position += misses++ >>> 6;
      continue;
    }
    misses = 64;
    let match = LEAST_MATCH;
    while (position + match < matchLimit && input[candidate + match] === input[position + match]) match++;
    if (out + (position - literal) + (position - literal) / 255 + match / 255 + 8 > limit) return -1;
    out = emitLiterals(input, literal, position, Math.min(match - LEAST_MATCH, 15), output, out);
    out = emitMatch(position - candidate, match, output, out);
    position += match;
    literal = position;
  }
  if (out + (end - literal) + (end - literal) / 255 + 2 > limit) return -1;
  return emitLiterals(input, literal, end, 0, output, out);
}

/** Returns a function like `compressLz4Block` that takes the longest match among up to `attempts` earlier positions. */
export function searchingLz4Compressor(attempts: number): typeof compressLz4Block {
  return (input, start, end, output, at, limit) => {
    // For each position, the one before it with the same hash.
    const chain = new Int32Array(end - start);
    hashes.fill(start - 1);
    let out = at;
    let literal = start;
    for (let position = start; position < end - MATCH_START_MARGIN; position++) {
      const hash = Math.imul(word32(input, position), 0x9e3779b1) >>> (32 - HASH_BITS);
      let candidate = (chain[position - start] = hashes[hash]!);
      hashes[hash] = position;
      if (position < literal) continue;
      const longest = end - LAST_LITERALS - position;
      let match = 0;
      let distance = 0;
      for (let left = attempts; left > 0 && candidate >= start && match < longest; left--, candidate = chain[candidate - start]!) {
        if (input[candidate + match] !== input[position + match]) continue;
        let length = 0;
        while (length < longest && input[candidate + length] === input[position + length]) length++;
        if (length <= match) continue;
        match = length;
        distance = position - candidate;
      }
      if (match < LEAST_MATCH) continue;
      if (out + (position - literal) + (position - literal) / 255 + match / 255 + 8 > limit) return -1;
      out = emitLiterals(input, literal, position, Math.min(match - LEAST_MATCH, 15), output, out);
      out = emitMatch(distance, match, output, out);
      literal = position + match;
    }
    if (out + (end - literal) + (end - literal) / 255 + 2 > limit) return -1;
    return emitLiterals(input, literal, end, 0, output, out);
  };
}

function emitMatch(distance: number, match: number, output: Uint8Array, at: number): number {
  output[at] = distance;
  output[at + 1] = distance >>> 8;
  return match - LEAST_MATCH >= 15 ? emitLength(match - LEAST_MATCH - 15, output, at + 2) : at + 2;
}

function emitLiterals(input: Uint8Array, start: number, end: number, matchBits: number, output: Uint8Array, at: number): number {
  const length = end - start;
  let out = at;
  output[out++] = (Math.min(length, 15) << 4) | matchBits;
  if (length >= 15) out = emitLength(length - 15, output, out);
  if (length > 32) output.set(input.subarray(start, end), out);
  else for (let i = 0; i < length; i++) output[out + i] = input[start + i]!;
  return out + length;
}

function emitLength(length: number, output: Uint8Array, at: number): number {
  let out = at;
  let left = length;
  for (; left >= 255; left -= 255) output[out++] = 255;
  output[out++] = left;
  return out;
}

/** Decompresses the block `input[start, end)` and appends it to `output`. Matches must not reach back before `from`. */
export function decompressLz4Block(input: Uint8Array, start: number, end: number, output: OutputBuffer, from: number): void {
  const decoded = decodeBlock('lz4', input, start, end);
  if (decoded === null) readSequences(input, start, end, output, from);
  else output.append(decoded);
}

function readSequences(input: Uint8Array, start: number, end: number, output: OutputBuffer, from: number): void {
  // Inlined on purpose: a sequence yields only about ten bytes, and a function call would cost more than that.
  let { bytes, length } = output;
  let at = start;
  while (at < end) {
    const token = input[at++]!;
    let literals = token >>> 4;
    if (literals === 15) {
      let byte = 255;
      while (byte === 255) {
        if (at >= end) throw cut(at);
        byte = input[at++]!;
        literals += byte;
      }
    }
    if (at + literals > end) throw cut(at);
    if (length + literals > bytes.length) bytes = output.grown(length, literals);
    if (literals > FEW_BYTES) bytes.set(input.subarray(at, at + literals), length);
    else for (let i = 0; i < literals; i++) bytes[length + i] = input[at + i]!;
    length += literals;
    at += literals;
    if (at === end) {
      output.length = length;
      return;
    }
    if (at + 2 > end) throw cut(at);
    const distance = input[at]! | (input[at + 1]! << 8);
    at += 2;
    let match = (token & 15) + LEAST_MATCH;
    if (match === 15 + LEAST_MATCH) {
      let byte = 255;
      while (byte === 255) {
        if (at >= end) throw cut(at);
        byte = input[at++]!;
        match += byte;
      }
    }
    if (distance === 0 || distance > length - from)
      throw new ProtocolError('malformed', `lz4 match points ${distance} bytes back, but only ${length - from} precede it`, at);
    if (length + match > bytes.length) bytes = output.grown(length, match);
    if (match > FEW_BYTES && distance >= match) bytes.copyWithin(length, length - distance, length - distance + match);
    else for (let i = length; i < length + match; i++) bytes[i] = bytes[i - distance]!;
    length += match;
  }
  throw cut(end);
}

function cut(at: number): ProtocolError {
  return new ProtocolError('malformed', 'lz4 block is incomplete', at);
}

function word32(bytes: Uint8Array, at: number): number {
  return bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);
}
