import { expect, test } from 'vitest';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { runSeed } from './simulated-registries.js';

test('registries lose nothing under crashes and partitions', async () => {
  const all = seeds({ ci: 40, short: 150, full: 2_000, failedOnce: [67] });
  const sum = { acknowledged: 0, failed: 0, crashes: 0, cuts: 0, leaders: 0 };
  for (const seed of all) {
    const outcome = await runSeed(seed).catch((error: Error) => {
      throw new Error(`seed ${seed}: ${error.message}`, { cause: error });
    });
    sum.acknowledged += outcome.acknowledged;
    sum.failed += outcome.failed;
    sum.crashes += outcome.crashes;
    sum.cuts += outcome.cuts;
    sum.leaders += outcome.leaders;
  }
  console.log(JSON.stringify(sum));
  expect(sum.acknowledged).toBeGreaterThan(80 * all.length);
});
