/** Percentiles (nearest rank) of measurements, and the median, minimum and maximum of rounds. */

export interface Spread {
  median: number;
  min: number;
  max: number;
  rounds: number;
  /** The value of each round, if another side was measured in the same rounds. */
  byRound?: readonly number[];
}

/** The smallest value that at least `fraction` (0 to 1) of the values do not exceed. `sorted` must be ascending and not empty. */
export function percentile(sorted: ArrayLike<number>, fraction: number): number {
  const rank = Math.max(1, Math.ceil(fraction * sorted.length));
  const value = sorted[rank - 1];
  if (value === undefined) throw new RangeError(`cannot take percentile ${fraction} of ${sorted.length} values`);
  return value;
}

/** Median, minimum and maximum of one or more rounds. */
export function spreadOf(values: readonly number[]): Spread {
  if (values.length === 0) throw new RangeError('cannot take the median of no rounds');
  const sorted = values.toSorted((a, b) => a - b);
  const upper = sorted[sorted.length >> 1]!;
  const median = sorted.length % 2 === 1 ? upper : (sorted[(sorted.length >> 1) - 1]! + upper) / 2;
  return { median, min: sorted[0]!, max: sorted.at(-1)!, rounds: sorted.length };
}

/** The median and the range of the ratios of two sides that were measured in the same rounds. */
export function ratioWithRange(ours: readonly number[], theirs: readonly number[]): string {
  const { median, min, max } = spreadOf(ours.map((value, round) => value / theirs[round]!));
  return `${median.toFixed(2)} (${min.toFixed(2)}–${max.toFixed(2)})`;
}
