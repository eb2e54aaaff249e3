/**
 * Decides whether a figure stays flat. Only the longest life of a process counts, because a restart hides a leak. Its first quarter is
 * the warm-up. The rest is cut into three parts, and the median of the last part may exceed that of the first by an allowance.
 * Medians ignore the peaks that faults cause.
 */

const MIN_SAMPLES = 12;

export interface Sample {
  readonly value: number;
  /** Changes with each restart. A figure that outlives processes, such as the size of a directory, always has the same one. */
  readonly life: number;
}

/** The last median may be `first × (1 + ratio) + plus`. */
export interface Allowance {
  readonly ratio: number;
  readonly plus: number;
}

export interface Trend {
  readonly medians: readonly [first: number, middle: number, last: number];
  /** Of all lives. */
  readonly peak: number;
  /** Null if the figure is not judged. */
  readonly limit: number | null;
  readonly verdict: 'flat' | 'GROWS' | 'not judged';
}

/** The samples are evenly spaced. A figure is not judged without an allowance, or if no life has a third of the samples and at least 12. */
export function trendOf(samples: readonly Sample[], allowance: Allowance | null): Trend {
  const lives = new Map<number, number[]>(samples.map(({ life }) => [life, []]));
  for (const { life, value } of samples) lives.get(life)!.push(value);
  const longest = [...lives.values()].reduce((one, other) => (other.length > one.length ? other : one), []);
  const quarter = (index: number): number =>
    median(longest.slice(Math.floor((longest.length * index) / 4), Math.ceil((longest.length * (index + 1)) / 4)));
  const medians = [quarter(1), quarter(2), quarter(3)] as const;
  const peak = samples.reduce((most, { value }) => Math.max(most, value), 0);
  if (allowance === null || longest.length < Math.max(MIN_SAMPLES, samples.length / 3))
    return { medians, peak, limit: null, verdict: 'not judged' };
  const limit = medians[0] * (1 + allowance.ratio) + allowance.plus;
  return { medians, peak, limit, verdict: medians[2] > limit ? 'GROWS' : 'flat' };
}

function median(values: readonly number[]): number {
  return values.toSorted((one, other) => one - other)[Math.floor(values.length / 2)] ?? 0;
}
