/** Decompresses blocks of LZ4 and snappy in WebAssembly; scripts/blocks-wasm.ts has the code. The decoders in JavaScript find out what is wrong. */
import { instantiate } from '../web-assembly.js';
import { blocksModule } from './blocks-wasm-bytes.js';
import { INPUT, MAX_BLOCK_BYTES, OUTPUT } from './blocks-wasm-memory.js';

type Format = 'lz4' | 'snappy';

interface Exports extends Record<Format, (at: number, end: number, first: number, limit: number) => number> {
  memory: { buffer: ArrayBuffer };
}

let decoders: { readonly exports: Exports; readonly bytes: Uint8Array } | null | undefined;

/**
 * Decodes `input[start, end)`: a block of LZ4 without matches in earlier blocks, or one of snappy after its length. The result is valid until the
 * next call. Null if the block is damaged, unusual or too large, and without WebAssembly SIMD.
 */
export function decodeBlock(format: Format, input: Uint8Array, start: number, end: number): Uint8Array | null {
  if (decoders === undefined) {
    const exports = instantiate<Exports>(blocksModule);
    decoders = exports === undefined ? null : { exports, bytes: new Uint8Array(exports.memory.buffer) };
  }
  if (decoders === null || end - start > MAX_BLOCK_BYTES) return null;
  const { exports, bytes } = decoders;
  bytes.set(input.subarray(start, end), INPUT);
  const outputEnd = exports[format](INPUT, INPUT + end - start, OUTPUT, OUTPUT + MAX_BLOCK_BYTES);
  return outputEnd < 0 ? null : bytes.subarray(OUTPUT, outputEnd);
}
