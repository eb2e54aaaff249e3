import { Decompress } from 'fzstd';
import { ProtocolError } from '../protocol-error.js';
import type { Codec } from './codec.js';
import { OutputBuffer } from './output-buffer.js';
import { MAX_BLOCK_BYTES, type TameFrames, tameZstdFrames } from './zstd-frames.js';

/** Zstandard, by its reference library in WebAssembly, which `load` fetches. Until then, a decoder in JavaScript decompresses. */

interface Memory {
  readonly ptr: number;
  readonly size: number;
}

/** The inside of `Zstd`. Its public methods copy each result through an array, at 25 MB a second. */
interface Library {
  readonly _mainModule: { malloc(size: number): Memory; free(memory: Memory): void; heapView(memory: Memory): Uint8Array };
  readonly _zstdClass: {
    compressBound(size: number): number;
    compress(output: number, capacity: number, input: number, size: number, level: number): number;
    isError(result: number): number;
  };
  readonly _zstd: {
    /** Returns the size of the output, and 0 after an error. */
    decompressChunk(output: number, capacity: number, input: number, size: number): number;
    reset(): void;
  };
}

const DEFAULT_LEVEL = 3;

let library: Library | undefined;
let isRequested = false;

export const zstd: Codec = {
  id: 4,
  name: 'zstd',
  load,
  get isLoaded() {
    return library !== undefined;
  },
  compress(bytes, level = DEFAULT_LEVEL) {
    if (library === undefined)
      throw new ProtocolError('invalid-value', 'zstd is not loaded: await ensureCodec(4) before the first compress');
    const { _mainModule: heap, _zstdClass: functions } = library;
    return withMemory(library, bytes, functions.compressBound(bytes.length), (from, to) => {
      const size = functions.compress(to.ptr, to.size, from.ptr, from.size, level);
      if (functions.isError(size) !== 0) throw new ProtocolError('invalid-value', `zstd cannot compress at level ${level}`);
      return heap.heapView({ ptr: to.ptr, size }).slice();
    });
  },
  decompress(bytes, maxBytes, memory) {
    // If it cannot be loaded, the decoder in JavaScript stays.
    if (!isRequested) load().catch(() => {});
    const frames = tameZstdFrames(bytes);
    const output = new OutputBuffer(0, maxBytes, memory);
    if (frames.steps.length === 0) return output.result();
    if (library === undefined) decodeInJavaScript(frames, output);
    else decode(library, frames, output);
    return output.result();
  },
};

async function load(): Promise<void> {
  if (library !== undefined) return;
  isRequested = true;
  const { Zstd } = await import('@hpcc-js/wasm-zstd');
  library = (await Zstd.load()) as unknown as Library;
}

/** Runs `work` with a copy of `bytes` and room for the output in the library's memory. */
function withMemory<T>({ _mainModule: heap }: Library, bytes: Uint8Array, capacity: number, work: (from: Memory, to: Memory) => T): T {
  const [from, to] = [heap.malloc(bytes.length), heap.malloc(capacity)];
  try {
    if (from.ptr === 0 || to.ptr === 0) throw new ProtocolError('invalid-value', `zstd has no memory for ${bytes.length} bytes`);
    heap.heapView(from).set(bytes);
    return work(from, to);
  } finally {
    heap.free(to);
    heap.free(from);
  }
}

/**
 * Decodes a stream, as Kafka's consumers do: a single call would accept blocks that are too large for them. A step without output has
 * failed.
 */
function decode(loaded: Library, { bytes, steps }: TameFrames, output: OutputBuffer): void {
  const { _mainModule: heap, _zstd: stream } = loaded;
  stream.reset();
  withMemory(loaded, bytes, 2 * MAX_BLOCK_BYTES, (from, to) => {
    let start = 0;
    for (const end of steps) {
      const size = stream.decompressChunk(to.ptr, to.size, from.ptr + start, end - start);
      if (size === 0) throw new ProtocolError('malformed', 'zstd block is damaged, or the checksum after it does not match', start);
      output.append(heap.heapView({ ptr: to.ptr, size }));
      start = end;
    }
  });
}

function decodeInJavaScript({ bytes, steps }: TameFrames, output: OutputBuffer): void {
  try {
    // The decoder returns one block at a time, so the limit is checked every 128 KiB.
    new Decompress((chunk) => output.append(chunk)).push(bytes.subarray(0, steps.at(-1)), true);
  } catch (cause) {
    if (cause instanceof ProtocolError) throw cause;
    throw new ProtocolError('malformed', `zstd: ${cause instanceof Error ? cause.message : 'damaged'}`, 0, { cause });
  }
}
