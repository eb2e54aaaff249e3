/** The LZ4 block format: sequences of a token, literals and a match up to 64 KiB back (lz4_Block_format.md). */
import { copyLiterals, copyMatch } from './copies.js';
import { load16, load32, load8, store16, store8 } from './instructions.js';
import { BAD_DISTANCE, BAD_END, BLOCK, INCOMPLETE, SEQUENCE_BYTES, SEQUENCES, TOO_LONG, WINDOW } from './layout.js';

/**
 * Decodes `[BLOCK, end)` into `[out, limit)`. Matches may reach back to `first`. Returns the end of the output, or an error code.
 * Unless `isStrict` is 0, a block with matches must end with 5 literals, and its last match must begin 12 bytes before its end.
 */
export function decodeLz4(end: number, first: number, out: number, limit: number, isStrict: number): number {
  let at = BLOCK;
  let lastMatch = 0;
  while (at < end) {
    const token = load8(at);
    at++;
    let count = token >> 4;
    if (count === 15) {
      for (; load8(at) === 255 && at < end; at++) count += 255;
      count += load8(at);
      at++;
    }
    if (count > end - at) return INCOMPLETE;
    if (count > limit - out) return TOO_LONG;
    copyLiterals(out, at, count);
    at += count;
    out += count;
    if (at + 2 >= end) {
      if (at !== end) return INCOMPLETE;
      if (isStrict !== 0 && lastMatch !== 0 && (count < 5 || out - lastMatch < 12)) return BAD_END;
      return out;
    }
    lastMatch = out;
    const distance = load16(at);
    at += 2;
    count = (token & 15) + 4;
    if (count === 19) {
      for (; load8(at) === 255 && at + 1 < end; at++) count += 255;
      count += load8(at);
      at++;
    }
    if (distance === 0 || distance > out - first) return BAD_DISTANCE;
    if (count > limit - out) return TOO_LONG;
    copyMatch(out, distance, count);
    out += count;
  }
  return INCOMPLETE;
}

/** Writes the first `length` bytes of `WINDOW` to `BLOCK`, with the sequences that a search has found. Returns the end of the block. */
export function encodeLz4(length: number, sequencesEnd: number): number {
  let at = WINDOW;
  let out = BLOCK;
  for (let sequence = SEQUENCES; sequence < sequencesEnd; sequence += SEQUENCE_BYTES) {
    const literals = load32(sequence);
    const match = load32(sequence + 4) - 4;
    out = writeLz4Literals(out, at, literals, match < 15 ? match : 15);
    store16(out, load32(sequence + 8));
    out = writeLz4Count(out + 2, match);
    at += literals + match + 4;
  }
  return writeLz4Literals(out, at, WINDOW + length - at, 0);
}

function writeLz4Literals(out: number, from: number, count: number, matchBits: number): number {
  store8(out, ((count < 15 ? count : 15) << 4) | matchBits);
  const start = writeLz4Count(out + 1, count);
  copyLiterals(start, from, count);
  return start + count;
}

/** Writes the part of a count that does not fit in the token. */
function writeLz4Count(out: number, count: number): number {
  for (let left = count - 15; left >= 0; left -= 255) {
    store8(out, left < 255 ? left : 255);
    out++;
  }
  return out;
}
