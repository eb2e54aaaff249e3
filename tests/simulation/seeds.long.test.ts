/**
 * Many seeds of each simulation. vitest.config.ts starts this file first, so that its processes
 * use the time that all other tests leave. More seeds: `npm run simulate -- 20000`
 */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { failingSeeds } from './failing-seeds.js';
import type { Job, ResultOf } from './seed-process.js';
import { SeedProcesses } from './seed-processes.js';
import { totals } from './seeds.js';
import { seeds } from '../settings/seeds.js';

const TIMEOUT_MS = 18_000_000;
const failedOnce: Partial<Record<Job, number[]>> = {
  clusters: [14, 19, 123, 235, 288, 676, 926, 4346, 12_606, 16_087, 19_576],
  'one-broker': [107, 170],
  'exactly-once': [84, 368, 741],
  mixed: [
    74, 87, 96, 138, 179, 199, 209, 294, 319, 337, 539, 572, 581, 624, 671, 690, 945, 1084, 1156, 1299, 1578, 1638, 1701, 1770, 1783, 1896,
  ],
  rebalances: [11, 103],
  sharing: [10, 68],
};
let processes: SeedProcesses;

beforeAll(async () => {
  processes = await SeedProcesses.start();
});
afterAll(() => processes?.stop());

/** Runs all seeds, also after a failure, so that the test names each one that fails. Known bugs have their own tests below. */
async function runAll<J extends Job>(job: J, counts: Parameters<typeof seeds>[0]): Promise<ResultOf<J>[]> {
  const isKnown = (seed: number): boolean => failingSeeds.some((known) => known.job === job && known.seed === seed);
  const others = seeds({ ci: 2, ...counts, failedOnce: failedOnce[job] }).filter((seed) => !isKnown(seed));
  const outcomes = await Promise.allSettled(others.map((seed) => processes.run(job, seed)));
  const failures = outcomes.flatMap((outcome) => (outcome.status === 'rejected' ? outcome.reason.message : []));
  // The reporter prints an assertion's details only after the last test, which can be hours later.
  expect(failures, failures.map((failure) => failure.slice(0, 500)).join('\n')).toEqual([]);
  return outcomes.flatMap((outcome) => (outcome.status === 'fulfilled' ? outcome.value : []));
}

/** Each seed must also take its own course, and the same one when it runs again. */
async function runRepeatable<J extends 'clusters' | 'exactly-once' | 'steady-load' | 'one-broker'>(job: J, short: number) {
  const outcomes = await runAll(job, { short, full: 1_000 });
  console.log(totals(outcomes));
  expect(new Set(outcomes.map(({ traceHash }) => traceHash)).size).toBe(outcomes.length);
  expect(await processes.run(job, outcomes[0]!.seed)).toEqual(outcomes[0]);
  return outcomes;
}

describe('under faults', { timeout: TIMEOUT_MS }, () => {
  test.for([
    ['a cluster loses, doubles and reorders nothing', 'clusters'],
    ['one broker keeps its promises', 'one-broker'],
  ] as const)('%s', async ([, job]) => {
    await runRepeatable(job, 30);
  });

  test('each record is processed exactly once', async () => {
    const outcomes = await runRepeatable('exactly-once', 30);
    for (const { acknowledged } of outcomes.slice(0, 11)) expect(acknowledged).toBeGreaterThanOrEqual(60);
  });

  test('a cluster of distant nodes makes progress while the load runs', async () => {
    const outcomes = await runRepeatable('steady-load', 6);
    for (const { acknowledged, commits, starts } of outcomes.slice(0, 6)) {
      expect(acknowledged).toBeGreaterThan(500);
      expect(commits).toBeGreaterThan(10);
      expect(starts).toBeGreaterThanOrEqual(8);
    }
  });

  test('replicas, consumers and backups match the model when the features of storage meet', async () => {
    const outcomes = await runAll('mixed', { short: 30, full: 2_000 });
    expect(await processes.run('mixed', outcomes[0]!.seed)).toEqual(outcomes[0]);
  });

  test('each record is in the state and in the results of Kafka Streams exactly once', async () => {
    for (const { acknowledged } of await runAll('streams', { short: 25, full: 500 })) expect(acknowledged).toBeGreaterThanOrEqual(40);
  });

  test('a controller that balances by itself loses nothing, and comes to rest', async () => {
    const outcomes = await runAll('balancing', { first: 3, short: 13, full: 200 });
    expect(Math.min(...outcomes.map(({ moves }) => moves))).toBeGreaterThan(0);
    expect(outcomes.reduce((sum, { faultsDuringMoves }) => sum + faultsDuringMoves, 0)).toBeGreaterThan(3 * outcomes.length);
  });

  test('no partition has two owners in a generation', async () => {
    const outcomes = await runAll('rebalances', { first: 0, short: 12, full: 200 });
    for (const { reads } of outcomes) expect(reads).toBeGreaterThan(1_000);
    for (const { generations } of outcomes.slice(0, 4)) expect(generations).toBeGreaterThan(4);
  });

  test('share groups lose no record and accept none twice', async () => {
    const outcomes = await runAll('sharing', { short: 9, full: 200 });
    for (const { accepted } of outcomes) expect(accepted).toBeGreaterThan(1_000);
    for (const { faults } of outcomes.slice(0, 4)) expect(faults).toBeGreaterThan(5);
  });
});

test(
  'without faults, no member of a group with both protocols loses its partitions or reads a record again',
  { timeout: TIMEOUT_MS },
  async () => {
    const groups = await runAll('quiet-groups', { ci: 320, short: 320, full: 3_000 });
    for (const group of groups.slice(0, 20)) expect(group.revocations).toBeGreaterThan(0);
    const revocations = groups.reduce((sum, group) => sum + group.revocations, 0);
    expect(revocations).toBeGreaterThan(1_000);
    expect(groups.reduce((sum, group) => sum + group.lateCommits, 0)).toBeLessThan(revocations / 100);
  },
);

for (const { job, seed, failure } of failingSeeds)
  test(`seed ${seed} of ${job} still shows its known bug`, { timeout: TIMEOUT_MS }, async () => {
    await expect(processes.run(job, seed)).rejects.toThrow(failure);
  });
