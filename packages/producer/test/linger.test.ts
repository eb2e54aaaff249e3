import { describe, expect, test } from 'vitest';
import { lingerAfterRequest } from '../src/linger.js';
import { ProducerWorld } from './producer-world.js';
import { TransactionWorld } from './transaction-world.js';

test.each([
  ['a request that skips the linger uses up one skip', [3, 8], 0, 0, [2, 8]],
  ['a full batch or a flush shows nothing', [0, 8], 4.9, 4.9, [0, 8]],
  ['a useless wait starts skipping, and doubles the next run of skips', [0, 8], 5, 5, [8, 16]],
  ['records in the first half alone make no wait useful', [0, 2], 5, 2.5, [2, 4]],
  ['the skips have a limit', [0, 1024], 5, 5, [1024, 1024]],
  ['a record in the second half makes the wait useful', [0, 512], 5, 2, [0, 2]],
  ['a useful wait behind another request ends the skipping', [700, 1024], 5, 0, [0, 2]],
  ['the same useless wait counts once for several brokers', [8, 16], 5, 5, [7, 16]],
])('%s', (_title, [skips, nextSkips], waitedMs, idleMs, expected) => {
  expect(lingerAfterRequest({ skips, nextSkips }, { waitedMs, idleMs }, 5)).toEqual({ skips: expected[0], nextSkips: expected[1] });
});

test('a request that follows a response uses up a sixteenth of a skip', () => {
  const outcome = { waitedMs: 0, idleMs: 0, followsResponse: true };
  expect(lingerAfterRequest({ skips: 3, nextSkips: 8 }, outcome, 5)).toEqual({ skips: 3 - 1 / 16, nextSkips: 8 });
});

/** Runs `load` on a connected producer, and returns its virtual duration and its requests. Each partition must be in order. */
async function measure(load, { lingerMs, roundTripMs = 0.2, brokers = 1 } = {}) {
  const world = new ProducerWorld(1, 4);
  world.simulation.network.faults.delayMs = [roundTripMs / 2, roundTripMs / 2];
  for (const partition of [0, 1, 2, 3]) world.topic.leaderIds[partition] = 1 + (partition % brokers);
  const { clock } = world.simulation.node('client').platform;
  const producer = world.producer({ lingerMs });
  const values: string[][] = [[], [], [], []];
  let count = 0;
  const send = () => {
    const partition = count++ % 4;
    values[partition].push(String(count));
    return producer.send({ topic: 't', partition, value: String(count) });
  };
  const wait = (ms) => new Promise((resolve) => world.simulation.after(ms, resolve));
  const result = await world.run(async () => {
    await world.addBroker();
    await Promise.all(values.map(send));
    await wait(100);
    world.requests = 0;
    const startMs = clock.monotonic();
    await load({ send, wait, random: world.simulation.random });
    return { ms: clock.monotonic() - startMs, requests: world.requests };
  });
  expect(world.logs.map((log) => log.values)).toEqual(values);
  return result;
}

/** Each caller works for up to `workMs`, and then awaits a record. */
const callers =
  (count, rounds, workMs = 0) =>
  ({ send, wait, random }) =>
    Promise.all(
      Array.from({ length: count }, async () => {
        for (let round = 0; round < rounds; round++) {
          if (workMs > 0) await wait(workMs * random.float());
          await send();
        }
      }),
    );

/** Records arrive at random times, and nobody waits for the one before. */
const arrivals =
  (perSecond, count) =>
  async ({ send, wait, random }) => {
    const sent = [];
    for (let index = 0; index < count; index++) {
      sent.push(send());
      await wait((-Math.log(1 - random.float()) * 1000) / perSecond);
    }
    await Promise.all(sent);
  };

describe('without lingerMs', () => {
  test.each([1, 2])('sends 1,000 awaited records to %i brokers with only one wait', async (brokers) => {
    const { ms } = await measure(callers(1, 1_000), { brokers });
    expect(ms).toBeCloseTo(1_000 * 0.2 + 5, 0);
  });

  test('serves callers that each await a record at least three times as fast as a linger of 5 ms does', async () => {
    const load = callers(10, 50, 1);
    expect((await measure(load)).ms).toBeLessThan((await measure(load, { lingerMs: 5 })).ms / 3);
  });

  test.each([
    [200, 200],
    [500, 300],
    [1_000, 260],
    [5_000, 240],
  ])('sends random arrivals of %i a second in at most %i requests a second', async (perSecond, most) => {
    const { ms, requests } = await measure(arrivals(perSecond, 1_000));
    // The first 32 requests of a producer do not wait at any rate.
    expect(((requests - 32) * 1000) / ms).toBeLessThan(most);
  });

  test('batches a steady load again after many awaited records', async () => {
    const { requests } = await measure(async (tools) => {
      await callers(1, 100)(tools);
      await arrivals(5_000, 3_000)(tools);
    });
    // 100 awaited records, at most 128 further skips, and one request for each linger in 600 ms.
    expect(requests).toBeLessThan(100 + 128 + 125);
  });

  test.each([10, 20, 100])('is as fast as a linger of 5 ms for overlapping callers, with a round trip of %i ms', async (roundTripMs) => {
    const load = callers(30, 8, 2);
    expect((await measure(load, { roundTripMs })).ms).toBeLessThan((await measure(load, { roundTripMs, lingerMs: 5 })).ms * 1.05);
  });

  test.each([1, 2] as const)('sends the awaited records of a transaction of version %i at once, and in order', async (version) => {
    const world = new TransactionWorld(1, version, 2);
    world.simulation.network.faults.delayMs = [0.1, 0.1];
    const { clock } = world.simulation.node('client').platform;
    const producer = world.transactional({ lingerMs: undefined });
    const callsAtWrites: string[] = [];
    world.fault = (_bytes, partition) => void callsAtWrites.push(`${partition} after ${world.calls.length}`);
    const ms = await world.run(() =>
      producer.transaction(async (transaction) => {
        await transaction.send({ topic: 't', partition: 0, value: 'a' });
        const startMs = clock.monotonic();
        for (const value of ['b', 'c']) await transaction.send({ topic: 't', partition: 1, value });
        return clock.monotonic() - startMs;
      }),
    );
    expect(ms).toBeLessThan(1);
    expect(world.logs.map((log) => log.values)).toEqual([['a'], ['b', 'c']]);
    // Version 1 adds each partition to the transaction ahead of its first batch.
    expect(callsAtWrites).toEqual(version === 1 ? ['0 after 2', '1 after 3', '1 after 3'] : ['0 after 1', '1 after 1', '1 after 1']);
  });
});

test.each([0, 5, 20])('with lingerMs=%i, each awaited record waits exactly that long', async (lingerMs) => {
  const { ms } = await measure(callers(1, 50), { lingerMs });
  expect(ms).toBeCloseTo(50 * (lingerMs + 0.2), 0);
});

test('lingers again after a flush', async () => {
  const world = new ProducerWorld(1);
  const producer = world.producer({ lingerMs: 1_000 });
  await world.run(async () => {
    await Promise.all([producer.send({ topic: 't', value: 'flushed' }), producer.flush()]);
    const sent = producer.send({ topic: 't', value: 'lingers' });
    await new Promise<void>((resolve) => world.simulation.after(900, resolve));
    expect(world.logs[0]!.values).toEqual(['flushed']);
    expect(await sent).toMatchObject({ offset: 1 });
  });
});
