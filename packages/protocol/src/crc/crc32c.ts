import type { RecordWalk } from '../records/walk-records.js';
import { advanceCrc32cByTable } from './crc32c-table.js';
import { Crc32cWasm } from './crc32c-wasm.js';

/** For shorter input, the copy into WebAssembly's memory costs more than it saves. */
const LEAST_WASM_BYTES = 128;
/** Loading the module takes as long as the tables need for this much, so a program that sends a few records does without it. */
const BYTES_BEFORE_WASM = 65_536;

let wasm: Crc32cWasm | undefined;
let bytesUntilWasm = BYTES_BEFORE_WASM;

/**
 * The unsigned CRC-32C (Castagnoli, RFC 3720) of `bytes[start, end)`. To check data in pieces, pass the CRC of the previous
 * pieces as `seed`.
 */
export function crc32c(bytes: Uint8Array, start = 0, end: number = bytes.length, seed = 0): number {
  if (wasm !== undefined && suitsWasm(bytes, start, end)) return ~wasm.advance(~seed, bytes, start, end) >>> 0;
  if (bytesUntilWasm > 0 && (bytesUntilWasm -= end - start) <= 0) {
    wasm = Crc32cWasm.load();
    return crc32c(bytes, start, end, seed);
  }
  return ~advanceCrc32cByTable(~seed, bytes, start, end) >>> 0;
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
