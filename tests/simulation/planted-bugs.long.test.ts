/** The bugs that each simulation must find within a fixed number of seeds. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { plantedBalancingBugs } from './planted-balancing-bugs.js';
import { plantedBugs } from './planted-bugs.js';
import { plantedClusterBugs } from './planted-cluster-bugs.js';
import { plantedProgressBugs } from './planted-progress-bugs.js';
import { plantedTransactionBugs } from './planted-transaction-bugs.js';
import { SeedProcesses } from './seed-processes.js';

const TIMEOUT_MS = 18_000_000;
let processes: SeedProcesses;

beforeAll(async () => {
  processes = await SeedProcesses.start();
});
afterAll(() => processes?.stop());

describe.concurrent('the simulation finds', { timeout: TIMEOUT_MS }, () => {
  test.for([
    ...plantedBugs.map((bug, index) => ({ ...bug, index, job: 'one-broker-bug' as const })),
    ...plantedClusterBugs.map((bug, index) => ({ ...bug, index, job: 'cluster-bug' as const })),
    ...plantedProgressBugs.map((bug, index) => ({ ...bug, index, job: 'progress-bug' as const })),
    ...plantedBalancingBugs.map((bug, index) => ({ ...bug, index, job: 'balancing-bug' as const })),
    ...plantedTransactionBugs.map((bug, index) => ({ ...bug, index, job: 'transaction-bug' as const })),
  ])('$name', async ({ job, index, found }) => {
    expect(await processes.run(job, index)).toMatch(found);
  });

  test.for([
    ['state of Kafka Streams that is lost with its instance', 'streams-without-logging'],
    ['records that Kafka Streams counts twice', 'streams-at-least-once'],
  ] as const)('%s', async ([, job]) => {
    const tenSeeds = async (): Promise<void> => {
      for (let seed = 1; seed <= 10; seed++) await processes.run(job, seed);
    };
    await expect(tenSeeds()).rejects.toThrow('and its results add');
  });
});
