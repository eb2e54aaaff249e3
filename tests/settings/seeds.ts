/**
 * How much a test does. `npm test` and `npm run test:long` set these variables from `--seed`, `--seeds` and `--full`, and vitest can be
 * given them directly: MILLRACE_SEED is the first seed, MILLRACE_SEEDS the number of seeds, and MILLRACE_FULL=1 selects the full form.
 * MILLRACE_FIRST_SEED (`--first-seed`) changes the first seed and keeps each test's number of seeds.
 */

export interface Counts {
  /** For a costly test in the list of `.ci/run`, which leaves the other seeds to `npm run test:long`. Default: `short`. */
  readonly ci?: number;
  readonly short: number;
  readonly full: number;
}

export interface SeedOptions extends Counts {
  readonly first?: number;
  /** Seeds that have found a bug. They run in every form, unless the command line selects seeds. */
  readonly failedOnce?: readonly number[];
}

/** Whether this is `npm run test:long -- --ci`. */
export function isCiList(): boolean {
  return process.env['MILLRACE_CI_LIST'] === '1';
}

/** Chooses between the short form of a test and its full form. */
export function byForm<T>({ short, full }: { short: T; full: T }): T {
  return process.env['MILLRACE_FULL'] === '1' ? full : short;
}

/** The seed of a test that draws all its cases from one. */
export function firstSeed(byDefault = 1): number {
  return wholeNumber('MILLRACE_SEED', 0) ?? wholeNumber('MILLRACE_FIRST_SEED', 0) ?? byDefault;
}

/** The number of cases or rounds of a test that draws them from one seed. */
export function caseCount({ short, full, ci = short }: Counts): number {
  return wholeNumber('MILLRACE_SEEDS', 1) ?? byForm({ short: isCiList() ? ci : short, full });
}

/** Consecutive seeds. A first seed without a count selects that seed alone, which is how a failure is reproduced. */
export function seeds({ first, failedOnce = [], ...counts }: SeedOptions): number[] {
  const isSelected = wholeNumber('MILLRACE_SEED', 0) !== undefined;
  const length = caseCount(isSelected ? { short: 1, full: 1 } : counts);
  const consecutive = Array.from({ length }, (_, index) => firstSeed(first) + index);
  return isSelected ? consecutive : [...new Set([...consecutive, ...failedOnce])];
}

function wholeNumber(name: string, least: number): number | undefined {
  const text = process.env[name];
  if (text === undefined || text === '') return undefined;
  if (!/^\d{1,15}$/.test(text) || Number(text) < least) throw new RangeError(`${name}=${text}: expected a whole number ≥ ${least}`);
  return Number(text);
}
