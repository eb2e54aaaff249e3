/** Checks that a worker gets each job once, and keeps how long each took to reach it. */
import { percentile } from '../percentiles.js';

export interface Job {
  /** Counts from 0 in each queue. */
  readonly index: number;
  readonly sentMs: number;
  readonly text: string;
}

export interface Arrivals {
  /** When the last job reached the handler. */
  readonly lastMs: number;
  readonly medianLatencyMs: number;
  readonly p99LatencyMs: number;
}

/** The monotonic clock of the system, which all its processes share. */
export function systemMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}

export class JobTally {
  readonly #seen = new Set<number>();
  #latencies: number[] = [];
  #lastMs = 0;
  #duplicates = 0;
  #waiter: { readonly total: number; readonly resolve: () => void } | null = null;

  add({ index, sentMs }: Job, nowMs: number): void {
    if (this.#seen.has(index)) this.#duplicates++;
    this.#seen.add(index);
    this.#latencies.push(nowMs - sentMs);
    this.#lastMs = nowMs;
    if (this.#seen.size === this.#waiter?.total) this.#waiter.resolve();
  }

  /** Waits until the queue has delivered this many jobs in all, and describes those since the last call. @throws after a duplicate */
  async reach(total: number): Promise<Arrivals> {
    if (this.#seen.size < total) await new Promise<void>((resolve) => (this.#waiter = { total, resolve }));
    if (this.#duplicates > 0) throw new Error(`${this.#duplicates} of ${total} jobs ran twice, expected each once`);
    const sorted = Float64Array.from(this.#latencies).toSorted();
    this.#latencies = [];
    return { lastMs: this.#lastMs, medianLatencyMs: percentile(sorted, 0.5), p99LatencyMs: percentile(sorted, 0.99) };
  }
}
