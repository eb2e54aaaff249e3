/** Runs an encoder, at once or in steps. */
import { OutputBuffer } from './output-buffer.js';

/** Compressing this much takes a few milliseconds. */
export const GZIP_STEP_BYTES = 65_536;

/** Appends the compressed form of `bytes` to `output`, and yields between blocks. Other encoders may run while it is suspended. */
export type Encoder = (bytes: Uint8Array, output: OutputBuffer, level?: number) => Generator<void, void, void>;

const SPARE_BYTES = 1_048_576;
/** With this memory for the output, a batch takes one allocation, of its exact size. */
let spare: Uint8Array | undefined;

/** Returns `headerBytes` zeros and then the compressed bytes. */
export function* encode(encoder: Encoder, bytes: Uint8Array, level?: number, headerBytes = 0): Generator<void, Uint8Array, void> {
  const memory = spare ?? new Uint8Array(SPARE_BYTES);
  spare = undefined;
  const output = new OutputBuffer(0, Infinity, memory.fill(0, 0, headerBytes));
  output.reserve(headerBytes);
  output.length = headerBytes;
  yield* encoder(bytes, output, level);
  spare = memory;
  return new Uint8Array(output.result());
}

export function atOnce<T>(steps: Generator<void, T, void>): T {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}

/** A small input gets a small hash table, because the table must be cleared first. */
export function hashBitsFor(length: number, maxBits: number): number {
  return Math.max(8, Math.min(maxBits, 31 - Math.clz32(length)));
}
