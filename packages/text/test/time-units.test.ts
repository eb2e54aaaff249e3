import { expect, test } from 'vitest';
import { shortDurationMs } from '../src/time-units.js';

test.each([
  ['500ms', 500],
  ['30s', 30_000],
  ['1h30m', 5_400_000],
  [' 1 day 12 hours ', 129_600_000],
  ['1.5d', 129_600_000],
  ['12H', 43_200_000],
  ['2w', 1_209_600_000],
])('reads %j as %i ms', (text, ms) => expect(shortDurationMs(text)).toBe(ms));

test.each(['', '7', '-1', '-1d', 'd', '1h30', '6M', '6 months', '1,5d', '1.000 s', '1e3s', '999999999999999w'])('rejects %j', (text) =>
  expect(shortDurationMs(text)).toBeNull(),
);
