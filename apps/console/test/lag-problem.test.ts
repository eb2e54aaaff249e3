import { expect, test } from 'vitest';
import { lagProblem } from '../src/lag-problem.js';

test.each([
  [21_000, 20_500, 50, 'falls behind: 21,000 records wait, 500 more within a minute'],
  [21_000, 12_000, 1_000, 'falls behind: 21,000 records wait, 9,000 more within a minute'],
  [21_000, 21_000, 0, 'is behind: 21,000 records wait'],
  [21_000, 21_000, null, 'is behind: 21,000 records wait'],
  [21_000, 40_000, 50, 'catches up: 21,000 records wait'],
  [5_000, 200, 1_000, null],
  [5_000, 5_000, null, null],
  [999, 0, 0, null],
])('a group with members and the lag %d, which was %d, at the rate %s: %s', (lag, lagBefore, rate, expected) => {
  expect(lagProblem({ state: 'Stable', lag, lagBefore, rate })).toBe(expected);
});
