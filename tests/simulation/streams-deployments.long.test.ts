/** Rolling deployments between related topologies. `MILLRACE_SEED=n` runs one seed, to repeat a failure. */
import { expect, test } from 'vitest';
import { seeds } from '../settings/seeds.js';
import { runWithGaps } from './streams-deployments-gaps.js';
import { runDeployment } from './streams-deployments.js';

test.each(seeds({ ci: 2, short: 16, full: 400, failedOnce: [1, 3, 9, 13, 17, 39, 65, 100] }))(
  'no order is lost or joined without its table in deployment %i',
  async (seed) => {
    expect(await runDeployment(seed)).toBeGreaterThanOrEqual(6);
  },
);

test.each(seeds({ ci: 2, short: 16, full: 400 }))('tables are complete, and streams skip only named gaps, after downtime %i', (seed) =>
  expect(runWithGaps(seed)).resolves.toBeUndefined(),
);
