import type { RecordWalk } from '../records/walk-records.js';
import { advanceCrc32cByTable } from './crc32c-table.js';
import { Crc32cWasm } from './crc32c-wasm.js';

/** For shorter input, the copy into WebAssembly's memory costs more than it saves. */
const LEAST_WASM_BYTES = 128;
const wasm = Crc32cWasm.load();

/**
 * The unsigned CRC-32C (Castagnoli, RFC 3720) of `bytes[start, end)`. To check data in pieces, pass the CRC of the previous
 * pieces as `seed`.
 */
export function crc32c(bytes: Uint8Array, start = 0, end: number = bytes.length, seed = 0): number {
  const isQuick = wasm !== undefined && suitsWasm(bytes, start, end);
  return ~(isQuick ? wasm.advance(~seed, bytes, start, end) : advanceCrc32cByTable(~seed, bytes, start, end)) >>> 0;
}

/**
 * The CRC of bytes that should have `count` records from `firstRecord` on. Also fills `walk`, or sets `walk.end` to -1 if the caller must
 * walk over the records.
 */
export function crc32cWithWalk(
  bytes: Uint8Array,
  start: number,
  end: number,
  firstRecord: number,
  count: number,
  walk: RecordWalk,
): number {
  walk.end = -1;
  if (wasm === undefined || !suitsWasm(bytes, start, end)) return crc32c(bytes, start, end);
  const register = wasm.advance(-1, bytes, start, end, firstRecord);
  wasm.takeWalk(count, walk);
  return ~register >>> 0;
}

/** For a range that leaves the buffer, WebAssembly would read what the previous call has left in its memory. */
function suitsWasm(bytes: Uint8Array, start: number, end: number): boolean {
  return end - start >= LEAST_WASM_BYTES && start >= 0 && end <= bytes.length;
}
