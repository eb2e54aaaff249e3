/** Latencies in buckets that are 1 % wide. Their size is fixed, and those of several processes can be added up. */
const LEAST_MS = 0.01;
const LOG_WIDTH = Math.log(1.01);
/** The last bucket begins at about nine hours. */
const BUCKETS = 2200;
const fractions = { p50: 0.5, p75: 0.75, p90: 0.9, p95: 0.95, p99: 0.99, 'p99.9': 0.999, max: 1 };

/** In milliseconds. */
export type Percentiles = Record<keyof typeof fractions, number>;

export function newBuckets(): number[] {
  return Array.from({ length: BUCKETS }, () => 0);
}

export function addLatency(buckets: number[], ms: number, records: number = 1): void {
  const index = Math.ceil(Math.log(Math.max(1, ms / LEAST_MS)) / LOG_WIDTH);
  buckets[Math.min(index, BUCKETS - 1)]! += records;
}

/** Each is the upper end of its bucket. Null without any record. */
export function percentilesOf(all: readonly (readonly number[])[]): Percentiles | null {
  let total = 0;
  const upTo = newBuckets().map((_, index) => {
    for (const buckets of all) total += buckets[index]!;
    return total;
  });
  if (total === 0) return null;
  const msAt = (fraction: number): number => LEAST_MS * Math.exp(LOG_WIDTH * upTo.findIndex((records) => records >= fraction * total));
  return Object.fromEntries(Object.entries(fractions).map(([name, fraction]) => [name, msAt(fraction)])) as Percentiles;
}
