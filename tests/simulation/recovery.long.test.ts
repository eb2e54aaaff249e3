import { expect, test } from 'vitest';
import { seeds } from '../settings/seeds.js';
import { cuts, failures, runRecovery } from './recovery.js';

const cases = seeds({ ci: 6, short: 12, full: 300, failedOnce: [2, 9, 18, 25, 42, 50] }).map((seed) => [
  failures[seed % failures.length],
  seed,
]);

test.each(cases)('all services make progress soon after %s: seed %i', async (failure, seed) => {
  expect((await runRecovery(seed, failure)).size).toBe(7);
});

const cutCases = seeds({ ci: 3, short: 7, full: 200, failedOnce: [20] }).map((seed) => [cuts[seed % cuts.length], seed]);

test.each(cutCases)('all services go on during a %s, or log what they wait for: seed %i', async (cut, seed) => {
  expect((await runRecovery(seed, cut)).size).toBe(7);
});
