import { Simulation } from '@millrace/platform/simulated';
import { allowLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { runShortLoops } from './share-workers-loops.js';
import {
  runCrashingWorkers,
  runReadingWorkers,
  runShareWorkers,
  runWorkersWithDeadLetters,
  withQueue,
  type Job,
  type JobQueue,
  type QueueShape,
} from './share-workers.js';

const inQueue = <T>(shape: QueueShape, story: (queue: JobQueue) => Promise<T>): Promise<T> => withQueue(new Simulation(1), shape, story);

/** The virtual time from the first attempt of these jobs to the last one. */
function spanMs(jobs: readonly Job[]): number {
  const timesMs = jobs.flatMap(({ attempts }) => attempts.map(({ atMs }) => atMs));
  return Math.max(...timesMs) - Math.min(...timesMs);
}

test.each(seeds({ ci: 2, short: 16, full: 1_000, failedOnce: [2, 12, 14] }))(
  'seed %i: workers with default options share all jobs and lose none',
  runShareWorkers,
);

test.each(seeds({ ci: 4, short: 16, full: 1_000, failedOnce: [1, 2, 6, 7, 8] }))(
  'seed %i: workers that crash lose no job',
  runCrashingWorkers,
);

test.each(seeds({ ci: 4, short: 16, full: 1_000 }))('seed %i: workers with dead letters lose no job', runWorkersWithDeadLetters);

test.each(seeds({ ci: 4, short: 16, full: 1_000 }))(
  'seed %i: workers with poll or for await repeat no job without a warning',
  runReadingWorkers,
);

test.each(seeds({ ci: 4, short: 16, full: 1_000 }))('seed %i: short loops use up no delivery of a good job', runShortLoops);

/** Starts a worker with ten slots that can crash. */
function startCrashing(queue: JobQueue): void {
  allowLoggedErrors('no worker finished the record');
  queue.hasOwnHosts = true;
  queue.runOptions = { recordsConcurrentlyProcessed: 10 };
  queue.readGroupLetters();
  queue.start();
}

test('quick jobs go on while the slow neighbours of a crashing job run one at a time', () =>
  inQueue({}, async (queue) => {
    const [crashing, ...slow] = await queue.add(7, (index) =>
      index === 0 ? { crashes: true, durationMs: 1_500 } : { durationMs: 40_000 },
    );
    startCrashing(queue);
    while (slow.every(({ attempts }) => attempts.length < 3)) await queue.wait(1_000);
    for (let count = 0; count < 20; count++) {
      const [quick] = await queue.add(1);
      await queue.wait(1_000);
      expect(quick!.successes).toBe(1);
      await queue.wait(9_000);
    }
    await queue.finishWithLetters();
    expect(queue.jobs.filter(({ letters }) => letters.length > 0)).toEqual([crashing]);
    expect(slow.map(({ attempts }) => attempts.length)).toEqual(Array(6).fill(3));
  }));

test('jobs that wait for a retry do not become dead letters with a crashing job', () =>
  inQueue({}, async (queue) => {
    queue.outageEndsMs = queue.simulation.timeMs + 70_000;
    const jobs = await queue.add(31, (index) => ({ crashes: index === 30, durationMs: 50 }));
    startCrashing(queue);
    await queue.finishWithLetters();
    expect(jobs.filter(({ letters }) => letters.length > 0)).toEqual([jobs[30]]);
    expect(jobs[0]!.attempts.at(-1)!.deliveryCount).toBe(4);
  }));

test('a job that crashes its worker after its handler has failed becomes a dead letter', () =>
  inQueue({}, async (queue) => {
    await queue.add(1, () => ({ crashes: true, isBad: true, durationMs: 100 }));
    startCrashing(queue);
    await queue.finishWithLetters();
    expect(queue.crashCount).toBe(4);
  }));

test('a worker reports a slow job that runs alone', () =>
  inQueue({}, async (queue) => {
    const [job] = await queue.add(1, () => ({ durationMs: 40_000 }));
    startCrashing(queue);
    for (let delivery = 1; delivery <= 4; delivery++) {
      while (job!.attempts.length < delivery) await queue.wait(100);
      if (delivery < 4) queue.crash(queue.workers[0]!);
    }
    const { consumer, host } = queue.workers[0]!;
    const text = 'offset 0 of jobs-0 must run alone at its delivery 4';
    expect((await consumer.health()).problems).toEqual([]);
    await queue.wait(15_000);
    expect(await consumer.health()).toMatchObject({ problemCodes: ['RECORD_STUCK'], problems: [expect.stringContaining(text)] });
    expect(queue.simulation.node(host).logger.lines.filter((line) => JSON.stringify(line).includes(text))).toHaveLength(1);
    await queue.finishWithLetters();
    expect([job!.successes, (await consumer.health()).problems]).toEqual([1, []]);
  }));

test.each([1, 3])('quick jobs are fetched in large parts from %i brokers', async (brokers) => {
  const drainMs = (consumerOptions: object): Promise<number> =>
    inQueue({ brokers, partitions: 3 }, async (queue) => {
      queue.consumerOptions = consumerOptions;
      await queue.add(6_000, (index) => ({ partition: index % 3, durationMs: 1 }));
      queue.start();
      await queue.finish();
      return spanMs(queue.jobs);
    });
  expect((await drainMs({})) / (await drainMs({ shareAcquireMode: 'batch_optimized' }))).toBeLessThan(1.1);
});

test('brokers without jobs delay neither a backlog nor a new job', () =>
  inQueue({ brokers: 3, partitions: 3 }, async (queue) => {
    await queue.add(20, () => ({ durationMs: 1_500 }));
    queue.start();
    await queue.finish();
    expect(spanMs(queue.jobs)).toBeLessThan(20 * 1_500);
    for (const partition of [0, 1, 2]) {
      await queue.wait(3_100);
      const [job] = await queue.add(1, () => ({ partition }));
      await queue.wait(50);
      expect(job!.successes).toBe(1);
    }
  }));

test('a backlog of slow jobs on three brokers uses one delivery for each job', () =>
  inQueue({ brokers: 3, partitions: 3 }, async (queue) => {
    await queue.add(18, (index) => ({ partition: index % 3, durationMs: 10_000 }));
    queue.start();
    await queue.finish();
    expect(queue.jobs.map(({ attempts }) => attempts[0]!.deliveryCount)).toEqual(Array(18).fill(1));
  }));

test('a bad job takes no slot between its attempts, and becomes a dead letter with its error', () =>
  inQueue({}, async (queue) => {
    const [bad] = await queue.add(1, () => ({ isBad: true }));
    const good = await queue.add(100);
    queue.readGroupLetters();
    queue.start();
    await queue.finish();
    expect(spanMs(good)).toBeLessThan(1_000);
    expect(bad!.letters).toMatchObject([{ message: 'a bad job', exception: 'Error', attempts: '19' }]);
    expect([bad!.attempts.map(({ deliveryCount }) => deliveryCount), bad!.letters.length]).toEqual([Array(19).fill(1), 1]);
  }));

test('a new worker gets past bad jobs that hold all locks once their retries are used up', () =>
  inQueue({ groupConfigs: { 'share.partition.max.record.locks': '100' } }, async (queue) => {
    queue.runOptions = { recordsConcurrentlyProcessed: 20, retries: 4 };
    const jobs = await queue.add(2_100, (index) => ({ isBad: index < 100 }));
    queue.start();
    while (jobs[99]!.attempts.length === 0) await queue.wait(10);
    await queue.wait(2_000);
    expect((await queue.workers[0]!.consumer.health()).problems).toEqual([expect.stringMatching(/^jobs-0 delivers no more records/)]);
    await queue.restartOldest();
    await queue.wait(30_000);
    expect(jobs.filter(({ successes }) => successes === 1)).toHaveLength(2_000);
    expect((await queue.workers[0]!.consumer.health()).problems).toEqual([]);
  }));

test('an outage in the middle of a large backlog loses no job', () =>
  inQueue({}, async (queue) => {
    const jobs = await queue.add(6_000, () => ({ durationMs: 1 }));
    for (let count = 0; count < 3; count++) queue.start();
    while (jobs[3_000]!.successes === 0) await queue.wait(10);
    queue.outageEndsMs = queue.simulation.timeMs + 300_000;
    await queue.wait(300_000);
    await queue.finish();
    expect(jobs.filter(({ successes }) => successes === 1)).toHaveLength(6_000);
  }));

test.each([1, 3])('new jobs and retries that take ten seconds alternate in one slot, with %i brokers', (brokers) =>
  inQueue({ brokers, partitions: 3 }, async (queue) => {
    await queue.add(10, () => ({ isBad: true, failureMs: 10_000 }));
    queue.start();
    await queue.wait(250_000);
    const good = await queue.add(10, (index) => ({ partition: index % 2 }));
    await queue.wait(10 * 10_000 + 5_000);
    const timesMs = good.flatMap(({ attempts }) => attempts.map(({ atMs }) => atMs)).toSorted((one, other) => one - other);
    expect(timesMs.slice(1).map((atMs, index) => Math.round((atMs - timesMs[index]!) / 1_000))).toEqual(Array(9).fill(10));
  }),
);

test('a worker keeps 10,000 jobs waiting in an outage, reports that, and logs little', () =>
  inQueue({}, async (queue) => {
    const jobs = await queue.add(10_500);
    queue.outageEndsMs = queue.simulation.timeMs + 35_000;
    queue.start();
    await queue.wait(30_000);
    expect(jobs.filter(({ attempts }) => attempts.length > 0).length).toBeOneOf([10_000, 10_001]);
    expect((await queue.workers[0]!.consumer.health()).problems).toEqual([
      expect.stringContaining('wait for a retry (maxWaitingRecords=10000)'),
      expect.stringContaining('jobs-0 is stuck at offset'),
    ]);
    await queue.wait(20_000);
    await queue.finish();
    expect(jobs.filter(({ attempts }) => attempts.at(-1)!.deliveryCount > 1)).toEqual([]);
    expect(queue.simulation.node('workers').logger.lines.length).toBeLessThan(100);
  }));

test.each([
  [10, 20],
  [1, 100],
])('at 50 jobs per second, %i slots acknowledge 100 jobs in about %i requests, and begin each at once', (slots, requests) =>
  inQueue({}, async (queue) => {
    let acknowledged = 0;
    queue.runOptions = { recordsConcurrentlyProcessed: slots };
    queue.consumerOptions = { acknowledgementCommitCallback: () => acknowledged++ };
    queue.start();
    await queue.wait(10_000);
    for (let count = 0; count < 100; count++) {
      const [job] = await queue.add(1);
      const storedMs = queue.simulation.timeMs;
      await queue.wait(15);
      expect(job!.attempts[0]!.atMs - storedMs).toBeLessThan(5);
    }
    await queue.wait(1_000);
    expect(acknowledged / requests).toBeCloseTo(1, 0);
  }),
);

test.each([1, 10])('a job that succeeds after its connection was lost is not run again in %i slots', (slots) =>
  inQueue({}, async (queue) => {
    queue.runOptions = { recordsConcurrentlyProcessed: slots };
    const [job] = await queue.add(1, () => ({ durationMs: 20_000 }));
    queue.start();
    while (job!.attempts.length === 0) await queue.wait(100);
    queue.simulation.network.reset('workers', 'n1');
    await queue.wait(60_000);
    expect([job!.attempts.length, job!.successes]).toEqual([1, 1]);
  }),
);

test('releases a failed job before its lock expires if the group allows no renewals', () =>
  inQueue({ groupConfigs: { 'share.renew.acknowledge.enable': 'false' } }, async (queue) => {
    allowLoggedErrors('no worker finished the record');
    await queue.add(1, () => ({ isBad: true }));
    queue.readGroupLetters();
    queue.start();
    await queue.finish();
    expect(spanMs(queue.jobs)).toBeLessThan(4 * 15_000);
  }));

test.each<[QueueShape, object]>([
  [{ groupConfigs: { 'share.delivery.count.limit': '2' } }, {}],
  [{}, { shareAcquireMode: 'batch_optimized' }],
  [{}, { shareAcquireMode: 'record_limit' }],
])('keeps the jobs behind a long one with %j and %j', (shape, consumerOptions) =>
  inQueue(shape, async (queue) => {
    queue.consumerOptions = consumerOptions;
    await queue.add(60, (index) => ({ durationMs: index === 40 ? 40_000 : 0 }));
    queue.start();
    await queue.finish();
    expect(queue.jobs.map(({ attempts }) => attempts[0]!.deliveryCount)).toEqual(Array(60).fill(1));
  }),
);
