/** A failed job whose worker gets none of the later jobs, because other workers have taken the partition's whole window. */
import { Simulation } from '@millrace/platform/simulated';
import { expect, test } from 'vitest';
import { knownBug } from '../settings/known-bug.js';
import { seeds } from '../settings/seeds.js';
import { withQueue, type Job } from './share-workers.js';

test.each([
  { bad: [0], brokers: 1 },
  { bad: [300], brokers: 3 },
  { bad: [0, 700], brokers: 1 },
])('new workers get past the bad jobs $bad in a full window, on $brokers brokers', ({ bad, brokers }) =>
  withQueue(new Simulation(1), { brokers }, async (queue) => {
    queue.runOptions = { recordsConcurrentlyProcessed: 3 };
    const jobs = await queue.add(3_000, (index) => ({ isBad: bad.includes(index) }));
    queue.start();
    while (jobs[bad[0]! + 1_999]!.successes === 0) await queue.wait(10);
    await queue.restartOldest();
    queue.start();
    await queue.wait(30_000);
    expect(jobs.filter(({ successes }) => successes === 1).length).toBe(3_000 - bad.length);
  }),
);

test.each([
  { count: 2_000, open: 1 },
  { count: 2_100, open: 15 },
])('an outage loses none of the first $open of $count jobs, although the rest of their window is done', ({ count, open }) =>
  withQueue(new Simulation(1), {}, async (queue) => {
    queue.runOptions = { recordsConcurrentlyProcessed: 20 };
    const jobs = await queue.add(count, (index) => ({ isBad: index < open }));
    queue.start();
    while (jobs[1_999]!.successes === 0) await queue.wait(10);
    queue.outageEndsMs = queue.simulation.timeMs + 60_000;
    for (const job of jobs) Object.assign(job, { isBad: false });
    queue.runOptions = {};
    await queue.restartOldest();
    queue.start();
    await queue.wait(400_000);
    expect(jobs.filter(({ successes }) => successes === 1).length).toBe(count);
  }),
);

test.each(seeds({ ci: 1, short: 3, full: 50, failedOnce: [1] }))(
  'seed %i: four workers get through a backlog in which every 100th job is bad',
  (seed) =>
    withQueue(new Simulation(seed), {}, async (queue) => {
      for (let count = 0; count < 4; count++) queue.start();
      await queue.wait(8_000);
      const jobs = await queue.add(4_500, (index) => ({ isBad: index % 100 === 0 }));
      await queue.wait(150_000);
      expect(jobs.filter(({ successes }) => successes === 1).length).toBe(4_455);
    }),
);

test.each(seeds({ ci: 1, short: 3, full: 50 }))('seed %i: an outage during a backlog with bad jobs loses no good one', (seed) =>
  withQueue(new Simulation(seed), {}, async (queue) => {
    queue.runOptions = { recordsConcurrentlyProcessed: 3 };
    for (let count = 0; count < 4; count++) queue.start();
    const jobs = await queue.add(3_500, (index) => ({ isBad: index % 100 === 0, durationMs: 1 }));
    const lastBefore = jobs[1_800 + queue.simulation.random.below(1_000)]!;
    while (lastBefore.attempts.length === 0) await queue.wait(10);
    queue.outageEndsMs = queue.simulation.timeMs + 60_000;
    const isOpen = (job: Job): boolean => !job.isBad && job.successes === 0;
    while (jobs.some(isOpen) && queue.simulation.timeMs < queue.outageEndsMs + 600_000) await queue.wait(1_000);
    expect(jobs.filter(isOpen).length).toBe(0);
  }),
);

function replaceWorkerAtBadJobs(runOptions: object): Promise<void> {
  return withQueue(new Simulation(1), {}, async (queue) => {
    queue.runOptions = { ...runOptions, recordsConcurrentlyProcessed: 20 };
    const jobs = await queue.add(2_100, (index) => ({ isBad: index < 15 }));
    queue.start();
    while (jobs[1_999]!.successes === 0) await queue.wait(10);
    await queue.restartOldest();
    await queue.wait(30_000);
    expect(jobs.filter(({ attempts }) => attempts.length === 0).length, 'waiting jobs').toBe(0);
  });
}

knownBug('a new worker gets past 15 bad jobs in a full window', 'waiting jobs: expected 100', () => replaceWorkerAtBadJobs({}));

test('retryBackoffMs gets a new worker past 15 bad jobs in a full window', () => replaceWorkerAtBadJobs({ retryBackoffMs: 600 }));
