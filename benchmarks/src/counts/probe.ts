/** Is loaded into a broker with `--import`. On SIGUSR2 it writes what only the process itself can count to a file beside this script. */
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { GCProfiler, getHeapStatistics } from 'node:v8';
import { isMainThread } from 'node:worker_threads';
import { shareMetrics } from '@millrace/platform';

/** Totals since the start of the process. */
export interface ProbeCounts {
  /** On the JavaScript heap of the main thread. */
  readonly allocatedBytes: number;
  /** By `Uint8Array.set`, with which the broker makes all its copies of records. */
  readonly copiedBytes: number;
  readonly followerFetches: number;
}

if (isMainThread) {
  const metrics = shareMetrics();
  let collectedBytes = 0;
  let copiedBytes = 0;
  let profiler = new GCProfiler();
  profiler.start();

  // oxlint-disable-next-line typescript/unbound-method
  const { set } = Uint8Array.prototype;
  Uint8Array.prototype.set = function (source, offset) {
    copiedBytes += source.length;
    set.call(this, source, offset);
  };

  process.on('SIGUSR2', () => {
    const followerFetches = metrics
      .snapshot()
      .filter(({ name, attribute }) => attribute === 'Count' && name.includes('name=RequestsPerSec,request=FetchFollower'))
      .reduce((sum, { value }) => sum + Number(value), 0);
    for (const { beforeGC, afterGC } of profiler.stop().statistics)
      collectedBytes += beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize;
    profiler = new GCProfiler();
    profiler.start();
    const counts: ProbeCounts = { allocatedBytes: collectedBytes + getHeapStatistics().used_heap_size, copiedBytes, followerFetches };
    const path = join(import.meta.dirname, `probe-${process.pid}.json`);
    writeFileSync(`${path}.new`, JSON.stringify(counts));
    renameSync(`${path}.new`, path);
  });
}
