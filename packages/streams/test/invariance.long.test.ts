import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, onTestFinished, test } from 'vitest';
import { DroppedRecords } from '../src/task/dropped-records.js';
import { compareRuns } from './invariance/compare-runs.js';
import { compareWithModel } from './invariance/compare-with-model.js';
import { replace } from './run-program.js';

const failedOnce = [978, 1_213, 1_772, 1_834, 1_946, 2_290, 2_558, 3_860, 4_089];

test('promises, restarts, stores on disk, caches and skipped records do not change the results', async () => {
  // The programs that are also compared with Java have records without a key, which Java skips.
  onTestFinished(replace(DroppedRecords.prototype, 'incomplete', () => {}));
  const all = seeds({ ci: 30, short: 100, full: 5_000, failedOnce });
  const differences: string[] = [];
  let withResults = 0;
  for (const seed of all) {
    const compared = await compareRuns(seed);
    differences.push(...compared.differences);
    if (compared.records > 0) withResults++;
  }
  expect(differences).toEqual([]);
  // Programs that write nothing prove nothing.
  expect(withResults).toBeGreaterThanOrEqual(Math.floor(0.9 * all.length));
}, 3_600_000);

test('values, skipped records, retries and dead letters follow a model of the rules', async () => {
  const differences: string[] = [];
  for (const seed of seeds({ ci: 100, short: 300, full: 5_000, failedOnce })) differences.push(...(await compareWithModel(seed)));
  expect(differences).toEqual([]);
}, 3_600_000);
