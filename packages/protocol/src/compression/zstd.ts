import { Decompress } from 'fzstd';
import { ProtocolError } from '../protocol-error.js';
import type { Codec } from './codec.js';
import { OutputBuffer } from './output-buffer.js';
import { tameZstdFrames } from './zstd-frames.js';

/**
 * Zstandard, by its reference library in WebAssembly, which `load` fetches. A decoder in JavaScript needs no preparation. It has the streams
 * that come before the library, and those that are large or damaged.
 */

interface Memory {
  readonly ptr: number;
  readonly size: number;
}

type Places = [output: number, capacity: number, input: number, size: number];

/** The inside of `Zstd`. Its public methods have no limit for the output, and copy each result through an array, at 25 MB a second. */
interface Library {
  readonly _mainModule: { malloc(size: number): Memory; free(memory: Memory): void; heapView(memory: Memory): Uint8Array };
  readonly _zstdClass: {
    compressBound(size: number): number;
    compress(...placesAndLevel: [...Places, level: number]): number;
    readonly decompress: (...places: Places) => number;
    isError(result: number): number;
  };
}

const DEFAULT_LEVEL = 3;
/** The library's memory never shrinks. */
const MAX_LIBRARY_OUTPUT_BYTES = 8 * 1024 * 1024;

let library: Library | undefined;
let isRequested = false;

export const zstd: Codec = {
  id: 4,
  name: 'zstd',
  load,
  compress(bytes, level = DEFAULT_LEVEL) {
    if (library === undefined)
      throw new ProtocolError('invalid-value', 'zstd is not loaded: await ensureCodec(4) before the first compress');
    const { _zstdClass: functions } = library;
    const output = new OutputBuffer(0, functions.compressBound(bytes.length));
    if (!call(library, bytes, output, output.limit, (...places) => functions.compress(...places, level)))
      throw new ProtocolError('invalid-value', `zstd cannot compress ${bytes.length} bytes at level ${level}`);
    return output.result();
  },
  decompress(bytes, maxBytes, memory) {
    // If it cannot be loaded, the decoder in JavaScript stays.
    if (!isRequested) load().catch(() => {});
    const tame = tameZstdFrames(bytes);
    const output = new OutputBuffer(0, maxBytes, memory);
    const capacity = Math.min(maxBytes, MAX_LIBRARY_OUTPUT_BYTES);
    const isDone = library !== undefined && tame.length <= capacity && call(library, tame, output, capacity, library._zstdClass.decompress);
    if (!isDone && tame.length > 0) decodeInJavaScript(tame, output);
    return output.result();
  },
};

async function load(): Promise<void> {
  if (library !== undefined) return;
  isRequested = true;
  const { Zstd } = await import('@hpcc-js/wasm-zstd');
  library = (await Zstd.load()) as unknown as Library;
}

/** Appends what a function of the library makes of `bytes`. Returns false after an error. */
function call(
  { _mainModule: heap, _zstdClass: functions }: Library,
  bytes: Uint8Array,
  output: OutputBuffer,
  capacity: number,
  run: (...places: Places) => number,
): boolean {
  const [from, to] = [heap.malloc(bytes.length), heap.malloc(capacity)];
  try {
    if (from.ptr === 0 || to.ptr === 0) return false;
    heap.heapView(from).set(bytes);
    const size = run(to.ptr, capacity, from.ptr, bytes.length);
    if (functions.isError(size) !== 0) return false;
    output.append(heap.heapView({ ptr: to.ptr, size }));
    return true;
  } finally {
    heap.free(to);
    heap.free(from);
  }
}

function decodeInJavaScript(frames: Uint8Array, output: OutputBuffer): void {
  try {
    // The decoder returns one block at a time, so the limit is checked every 128 KiB.
    new Decompress((chunk) => output.append(chunk)).push(frames, true);
  } catch (cause) {
    if (cause instanceof ProtocolError) throw cause;
    throw new ProtocolError('malformed', `zstd: ${cause instanceof Error ? cause.message : 'damaged'}`, 0, { cause });
  }
}
