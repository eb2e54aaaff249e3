/** A failed job whose worker gets none of the later jobs, because other workers have taken the partition's whole window. */
import { Simulation } from '@millrace/platform/simulated';
import { expect, test } from 'vitest';
import { withQueue } from './share-workers.js';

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
