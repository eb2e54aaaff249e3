import { expect, test } from 'vitest';
import { seeds } from '../settings/seeds.js';
import { failures, runRecovery } from './recovery.js';

const cases = seeds({ ci: 6, short: 12, full: 300, failedOnce: [2, 9, 18, 25, 42] }).map((seed) => [
  failures[seed % failures.length],
  seed,
]);

test.each(cases)('all services make progress soon after %s: seed %i', async (failure, seed) => {
  expect((await runRecovery(seed, failure)).size).toBe(7);
});
