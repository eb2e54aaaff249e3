/** How the producers of a round have batched their records, from their own metrics. */
import type { MetricSample } from '@millrace/platform';

export interface Batching {
  readonly batches: number;
  readonly requests: number;
}

/** The totals of the producers of one process. They have equal loads, so the mean of their averages is that of all their batches. */
export function batchingOf(samples: readonly MetricSample[]): Batching {
  const valuesOf = (type: string, wanted: string): number[] =>
    samples
      .filter(({ name, attribute }) => attribute === wanted && name.includes(`type=${type},`))
      .map(({ value }) => Number(value))
      .filter((value) => value > 0);
  const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
  const count = (totals: readonly number[], averages: readonly number[]): number =>
    averages.length === 0 ? 0 : sum(totals) / (sum(averages) / averages.length);
  return {
    batches: count(valuesOf('producer-topic-metrics', 'byte-total'), valuesOf('producer-metrics', 'batch-size-avg')),
    requests: count(valuesOf('producer-metrics', 'record-send-total'), valuesOf('producer-metrics', 'records-per-request-avg')),
  };
}
