/** Counts what a client allocates and copies. Unlike its CPU time, that hardly depends on the machine or on its load. */
import { GCProfiler, getHeapStatistics } from 'node:v8';

export interface ClientCounts {
  /** On the JavaScript heap. */
  readonly allocatedBytes: number;
  /** By `Uint8Array.set` and `Buffer.write`. Copies within codecs and by the kernel are not counted. */
  readonly copiedBytes: number;
}

/** It replaces methods for the rest of the process, which makes them slower. */
export async function countWork(work: () => Promise<void>): Promise<ClientCounts> {
  let copiedBytes = 0;
  // oxlint-disable-next-line typescript/unbound-method
  const { set } = Uint8Array.prototype;
  Uint8Array.prototype.set = function (source, offset) {
    copiedBytes += source.length;
    set.call(this, source, offset);
  };
  const buffers = Buffer.prototype as { write: (...given: unknown[]) => number };
  const { write } = buffers;
  buffers.write = function (...given) {
    const written = write.apply(this, given);
    copiedBytes += written;
    return written;
  };

  const profiler = new GCProfiler();
  profiler.start();
  const usedBefore = getHeapStatistics().used_heap_size;
  await work();
  let allocatedBytes = getHeapStatistics().used_heap_size - usedBefore;
  for (const { beforeGC, afterGC } of profiler.stop().statistics)
    allocatedBytes += beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize;
  return { allocatedBytes, copiedBytes };
}
