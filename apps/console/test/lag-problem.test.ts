import { expect, test } from 'vitest';
import { lagProblem } from '../src/lag-problem.js';

test.each([
  ['billing', 21_000, 20_500, null, 50, 'falls behind: 21,000 records wait, 500 more within a minute'],
  ['billing', 21_000, 12_000, 19_000, 1_000, 'falls behind: 21,000 records wait, 9,000 more within a minute'],
  ['billing', 21_000, 21_000, null, 0, 'is behind: 21,000 records wait'],
  ['billing', 21_000, 21_000, null, null, 'is behind: 21,000 records wait'],
  ['billing', 21_000, 40_000, 21_000, 50, 'catches up: 21,000 records wait'],
  ['commits-seldom', 29_000, 200, 2_000, 1_000, null],
  ['connect-archive', 59_000, 200, 2_000, 1_000, null],
  ['billing', 5_000, 5_000, null, null, null],
  ['billing', 999, 0, 999, 0, null],
])('%s with the lag %d, which was %d, and %s at its commit, at the rate %s: %s', (groupId, lag, lagBefore, lagAtCommit, rate, expected) => {
  expect(lagProblem({ groupId, state: 'Stable', lag, lagBefore, lagAtCommit, rate })).toBe(expected);
});
