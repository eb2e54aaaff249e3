import { expect, test } from 'vitest';
import { spreadOf } from '../src/percentiles.js';
import { JobTally } from '../src/queues/job-tally.js';
import { redisVersion } from '../src/queues/redis-process.js';
import { queueTable } from '../src/queues/report.js';

const job = (index: number) => ({ index, sentMs: 100, text: '' });

test('describes only the jobs since the last load, and fails after a duplicate', async () => {
  const tally = new JobTally();
  tally.add(job(0), 900);
  expect(await tally.reach(1)).toMatchObject({ medianLatencyMs: 800 });
  const arrivals = tally.reach(4);
  for (const index of [1, 2, 3]) tally.add(job(index), 100 + 4 * index);
  expect(await arrivals).toEqual({ lastMs: 112, medianLatencyMs: 8, p99LatencyMs: 12 });
  for (const index of [3, 4]) tally.add(job(index), 200);
  await expect(tally.reach(5)).rejects.toThrow('1 of 5 jobs ran twice');
});

test('shows ratios above 1 where Millrace is better, round by round', () => {
  const always = (byRound: number[]) => new Proxy({}, { get: () => ({ ...spreadOf(byRound), byRound }) });
  const table = queueTable(always([10, 40, 30]), always([5, 10, 10]));
  expect(table).toMatch(/jobs per second +30.0 +10.0 +3.00 \(2.00–4.00\)/);
  expect(table).toMatch(/median latency, ms +30.0 +10.0 +0.33 \(0.25–0.50\)/);
});

test('has no version of a Redis that is not installed', () => {
  expect(redisVersion('millrace-no-such-program')).toBeNull();
});
