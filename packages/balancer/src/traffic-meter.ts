/** Estimates the write rate of partitions from the growth of their logs, because the admin API has no metrics. */
import type { ClusterState } from './cluster-state.js';
import { type Cluster, nameOf } from './planner/cluster.js';

/** Older growth fades, so that the estimate follows the load but not its bursts. */
const HALF_LIFE_MS = 3_600_000;

export class TrafficMeter {
  #samples = new Map<string, { readonly bytes: number; readonly grownBytes: number; readonly watchedMs: number }>();
  #lastMs = 0;

  /** Returns the cluster with the rates of the partitions that were watched for `minMs`. */
  *measure(state: ClusterState, nowMs: number, minMs: number): Generator<void, Cluster, void> {
    const earlier = this.#samples;
    const elapsedMs = nowMs - this.#lastMs;
    const kept = 0.5 ** (elapsedMs / HALF_LIFE_MS);
    this.#samples = new Map();
    this.#lastMs = nowMs;
    const partitions = [];
    for (const partition of state.partitions) {
      const { bytes, logs } = partition;
      const last = earlier.get(nameOf(partition));
      let { grownBytes = 0, watchedMs = 0 } = last ?? {};
      // An interval in which retention or compaction has shrunk the log says nothing about the writes.
      if (last !== undefined && bytes >= last.bytes) {
        grownBytes = grownBytes * kept + bytes - last.bytes;
        watchedMs = watchedMs * kept + elapsedMs;
      }
      if (logs.length > 0) this.#samples.set(nameOf(partition), { bytes, grownBytes, watchedMs });
      partitions.push(watchedMs > minMs ? { ...partition, bytesPerSecond: (1000 * grownBytes) / watchedMs } : partition);
      yield;
    }
    return { brokers: state.brokers, partitions };
  }
}
