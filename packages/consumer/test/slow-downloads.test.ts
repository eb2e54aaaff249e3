import { expect, test } from 'vitest';
import { isTooSlow, responseLimitAfter } from '../src/slow-downloads.js';

test.each([
  ['is given up if its rest takes much longer than a small one', 16_000, 15_500, true],
  ['is given up if it has stalled', 5_000, 5_000, true],
  ['goes on while the broker holds the fetch', 0, 0, false],
  ['goes on if it has only just begun', 0, 16_000, false],
  ['goes on if it ends within two more seconds', 12_000, 8_000, false],
  ['goes on if less than a small one is missing', 900, 900, false],
])('a response %s', (_, missingBefore, missingNow, isGivenUp) => {
  expect(isTooSlow(missingBefore, missingNow, 1_000)).toBe(isGivenUp);
});

test.each([
  ['stays after a slow transfer', 1_000, 2_000, 1_000],
  ['doubles after a quick transfer', 1_000, 900, 2_000],
  ['ends at fetchMaxBytes', 32_000, 10, Infinity],
  ['does not begin with a slow transfer', Infinity, 30_000, Infinity],
])('the limit of a response %s', (_, limitBytes, transferMs, next) => {
  expect(responseLimitAfter(limitBytes, transferMs, 50_000)).toBe(next);
});
