/** A producer without `onError`: each record that is not written reaches the program once, by its promise, `flush`, `close` or the exit code. */
import { ErrorCode } from '@millrace/protocol';
import { allowLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { ProducerWorld } from './producer-world.js';

allowLoggedErrors('records were not written, and nobody awaited them', 'the process exits');

function scene(options = {}, seed = 1) {
  const world = new ProducerWorld(seed, 2);
  const checks = new Set<() => boolean>();
  const check = (hasFailed) => (checks.add(hasFailed), () => checks.delete(hasFailed));
  const { platform, logger } = world.simulation.node('client');
  const producer = world.producer({ ...options, platform: { ...platform, exit: { check } } });
  const exit = () => Number([...checks].some((hasFailed) => hasFailed()));
  const sleep = (ms) => new Promise((resolve) => world.simulation.after(ms, resolve));
  const refuse = () => void (world.fault = () => ErrorCode.INVALID_RECORD);
  return { world, producer, checks, exit, sleep, refuse, logger };
}

const record = { topic: 't', partition: 0, value: 'v' };

test('flush rejects once, with the count and the first cause', async () => {
  const { world, producer, refuse, exit, checks } = scene();
  await world.run(async () => {
    void producer.send({ ...record, timestamp: -1 });
    refuse();
    void producer.sendBatch('t', [{ value: 'a' }, { value: 'b' }]);
    await expect(producer.flush()).rejects.toMatchObject({
      name: 'UnwrittenRecordsError',
      message: expect.stringMatching(/^3 records were not written, and nobody awaited them. The first failure: send: timestamp=-1/),
      count: 3,
      cause: expect.any(RangeError),
    });
    await producer.flush();
    expect([checks.size, exit()]).toEqual([0, 0]);
  });
});

test('concurrent calls all reject, and one that its signal has ended leaves the failure to the next', async () => {
  const { world, producer, refuse, sleep } = scene();
  await world.run(async () => {
    refuse();
    void producer.send(record);
    expect(await Promise.allSettled([producer.flush(), producer.flush()])).toMatchObject([
      { reason: { count: 1 } },
      { reason: { count: 1 } },
    ]);
    void producer.send(record);
    const stop = new AbortController();
    const flushed = producer.flush({ signal: stop.signal });
    stop.abort();
    await expect(flushed).rejects.toMatchObject({ name: 'AbortError' });
    await sleep(1_000);
    await expect(producer.flush()).rejects.toMatchObject({ count: 1 });
  });
});

test.each(['close', Symbol.asyncDispose])('%s rejects after it has closed everything', async (method) => {
  const { world, producer, refuse } = scene();
  await world.run(async () => {
    refuse();
    void producer.send(record);
    await expect(producer[method]()).rejects.toMatchObject({ count: 1, cause: { name: 'INVALID_RECORD' } });
    expect(await producer.health()).toMatchObject({ problemCodes: ['CLIENT_CLOSED'] });
    await producer.close();
  });
});

test('with onError, only records without an outcome fail the exit code', async () => {
  const { world, producer, refuse, exit, logger } = scene({ onError: () => {} });
  await world.run(async () => {
    refuse();
    void producer.send(record);
    await producer.flush();
    expect(exit()).toBe(0);
    void producer.send(record);
    void producer.send({ ...record, topic: 'unknown' });
    expect(exit()).toBe(1);
    expect(logger.lines.at(-1)).toContain('the process exits before its records are written: await producer.close() first (records=2)');
  });
});

test('a server that never flushes still has the exact count', async () => {
  const { world, producer, sleep } = scene();
  await world.run(async () => {
    for (let count = 1; count <= 250; count++) void producer.send({ ...record, timestamp: -count });
    await sleep(10);
    await expect(producer.close()).rejects.toMatchObject({ count: 250, cause: { message: expect.stringContaining('timestamp=-1:') } });
  });
});

test('reports each lost record once, in seeded programs', async () => {
  const problems = [];
  for (const seed of seeds({ short: 150, full: 5000 })) {
    const problem = await problemOf(seed);
    if (problem !== null) problems.push(`seed ${seed}: ${problem}`);
  }
  expect(problems).toEqual([]);
});

async function problemOf(seed) {
  const limits = { maxBlockMs: 200, requestTimeoutMs: 5_000, deliveryTimeoutMs: 6_000 };
  const { world, producer, exit, sleep } = scene(
    { ...limits, batchSize: seed % 2 ? 120 : 16_384, bufferMemory: seed % 5 ? 1 << 20 : 400 },
    seed,
  );
  const { random } = world.simulation;
  const pick = (choices) => choices[random.below(choices.length)];
  const failureRate = pick([0, 0.2, 0.6]);
  const fault = () => (random.float() < failureRate ? pick([ErrorCode.INVALID_RECORD, ErrorCode.MESSAGE_TOO_LARGE]) : undefined);
  const flaws = failureRate === 0 ? [{}] : [{}, {}, {}, {}, { partition: 1 }, { topic: 'missing' }, { timestamp: -5 }];
  /** By value, the promises that the program has not looked at. */
  const unseen = new Map();
  let count = 0;
  const lost = () => [...unseen.keys()].filter((value) => !world.logs.some((log) => log.values.includes(value))).length;

  async function checked(method) {
    const reported = await producer[method]().then(
      () => 0,
      (error) => error.count,
    );
    const expected = lost();
    unseen.clear();
    return reported === expected ? null : `${method} reports ${reported} of ${expected} lost records`;
  }

  return world.run(async () => {
    // A program that collects its promises gets native ones.
    if (seed % 3 === 0) for (let round = 0; round < 2; round++) await Promise.all(Array.from({ length: 20 }, () => producer.send(record)));
    world.fault = fault;
    for (let step = 0; step < 12; step++) {
      const action = pick(['send', 'send', 'look', 'flush', 'sleep']);
      for (let left = action === 'send' ? 1 + random.below(6) : 0; left > 0; left--) {
        const value = `record ${count++}`;
        unseen.set(value, producer.send({ topic: 't', value, ...pick(flaws) }));
      }
      if (action === 'sleep') await sleep(random.below(300));
      for (const [value, sent] of action === 'look' ? [...unseen].filter(() => random.below(2) === 0) : []) {
        unseen.delete(value);
        await sent.catch(() => {});
      }
      const problem = action === 'flush' ? await checked('flush') : null;
      if (problem !== null) return problem;
    }
    const end = pick(['close', 'exit', 'late exit']);
    if (end === 'close') return (await checked('close')) ?? (exit() === 0 ? null : 'the exit code is 1 after close');
    if (end === 'late exit') await sleep(10_000);
    const [code, expected] = [exit(), Number(lost() > 0)];
    // A record can be written while its response is on the way.
    return code === expected || (end === 'exit' && code === 1 && unseen.size > 0)
      ? null
      : `the exit code is ${code} with ${lost()} lost records`;
  });
}
