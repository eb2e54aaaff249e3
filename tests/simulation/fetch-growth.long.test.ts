/** Compares a consumer whose fetches grow with one that has `maxPartitionFetchBytes` at 1 MiB. Both are 30 ms away from a real broker. */
import { Kafka } from '@millrace/client';
import { expect, test } from 'vitest';
import { BROKER_HOST } from './broker-host.js';
import { bootstrapServers, withBroker } from './recipes/deployment.js';
import { numbers } from './run-scene.js';

const MIB = 1_048_576;
const PER_MIB = 16;
const value = new Uint8Array(MIB / PER_MIB - 200);
/** The limit for the transfer and the processing of a grown fetch, at this round trip. */
const BUSY_MS = 480;
/** The simulated network delays each parcel by a random time. */
const JITTER_MS = 20;

/** Runs the story for both consumers. `backlogs` has the size of each partition in MiB. */
async function compare(backlogs, story, { bytesPerSecond = 100 * MIB, handlerMs = 0, options = {} } = {}) {
  const results = {};
  await withBroker(
    1,
    async (simulation) => {
      const { network } = simulation;
      network.faults.windowBytes = 8 * MIB;
      network.faults.pieceBytes = MIB / 4;
      const kafkaAt = (host) => new Kafka({ bootstrapServers, platform: simulation.node(host).platform });
      const near = kafkaAt('near');
      const producer = near.producer();
      await near.admin().createTopics([{ topic: 't', partitions: backlogs.length }]);
      for (const [partition, size] of backlogs.entries())
        if (size > 0) await producer.sendBatch('t', Array(size * PER_MIB).fill({ partition, value }));
      const wait = (delayMs) => new Promise((resolve) => simulation.after(delayMs, resolve));
      for (const [host, own] of Object.entries({ fixed: { maxPartitionFetchBytes: MIB }, grown: {} })) {
        const seen = { records: [], responses: [], failures: [], mostAheadBytes: 0 };
        const startMs = simulation.timeMs;
        const start = (at = host) => {
          network.setDistance(at, BROKER_HOST, 15);
          network.setBandwidth(at, bytesPerSecond);
          const consumer = kafkaAt(at).consumer({ groupId: host, clientId: host, ...options, ...own });
          consumer.on('request', ({ api, error, responseBytes }) => {
            if (error !== null) seen.failures.push(error.code);
            if (api !== 'Fetch') return;
            seen.responses.push(responseBytes);
            const aheadBytes = seen.responses.reduce((sum, bytes) => sum + bytes) - (seen.records.length * MIB) / PER_MIB;
            seen.mostAheadBytes = Math.max(seen.mostAheadBytes, aheadBytes);
          });
          consumer.subscribe('t');
          const eachMessage = async ({ message: { partition, offset } }) => {
            seen.records.push({ partition, offset, atMs: simulation.timeMs - startMs, consumer });
            if (handlerMs > 0) await wait(handlerMs);
          };
          running.push([consumer, consumer.run({ eachMessage })]);
          return consumer;
        };
        const running = [];
        /** Returns how long it took. */
        const until = async (isSo) => {
          const sinceMs = simulation.timeMs;
          while (!isSo()) await wait(5);
          return simulation.timeMs - sinceMs;
        };
        const read = (size) => until(() => seen.records.length >= size * PER_MIB);
        const outcome = await story({ host, network, near, producer, seen, start, wait, until, read });
        expect(seen.failures).not.toContain('ETIMEDOUT');
        for (const [consumer, run] of running) await Promise.all([consumer.close(), run]);
        const [firstMs, lastMs] = [seen.records[0].atMs, seen.records.at(-1).atMs];
        results[host] = { ...seen, outcome, firstMs, readMs: lastMs - firstMs, largest: Math.max(...seen.responses) / MIB };
      }
    },
    { 'group.initial.rebalance.delay.ms': 0 },
  );
  const { fixed, grown } = results;
  const firstSize = ({ responses }) => responses.find((bytes) => bytes > value.length) / MIB;
  expect(firstSize(grown)).toBeCloseTo(firstSize(fixed));
  expect(grown.firstMs).toBeLessThan(fixed.firstMs + 30 + JITTER_MS);
  return results;
}

const longestPauseMs = ({ records }) => Math.max(...records.slice(1).map(({ atMs }, index) => atMs - records[index].atMs));

const reading =
  (size) =>
  ({ start, read }) => {
    start();
    return read(size);
  };

test('a backlog of one partition arrives in order and more than twice as fast, and an explicit size holds', async () => {
  const { fixed, grown } = await compare([64], reading(64));
  expect(grown.records.map(({ offset }) => offset)).toEqual(numbers(0, 64 * PER_MIB));
  expect(grown.readMs).toBeLessThan(fixed.readMs / 2);
  expect([Math.round(fixed.largest), Math.round(grown.largest)]).toEqual([1, 16]);
});

test.each([
  ['a link of 4 Mbit/s', { bytesPerSecond: 500_000 }],
  ['a slow handler', { handlerMs: 50, options: { maxPollRecords: 2 } }],
])('fetches do not grow with %s', async (_, conditions) => {
  const { fixed, grown } = await compare([8], reading(8), conditions);
  expect(grown.largest).toBe(fixed.largest);
});

test('a slow handler that gets a whole response in one poll gets at most twice as much', async () => {
  const { grown } = await compare([16], reading(16), { handlerMs: 50 });
  expect(Math.round(grown.largest)).toBe(2);
});

test('fetches shrink without a timeout when the link drops to 4 Mbit/s', async () => {
  const { grown } = await compare([40], async ({ host, network, seen, start, read }) => {
    start();
    await read(12);
    network.setBandwidth(host, 500_000);
    await read(36);
    return [...seen.failures];
  });
  // The response of 16 MiB is given up.
  expect([Math.round(grown.largest), grown.outcome]).toEqual([8, ['ECONNABORTED']]);
  expect(grown.responses.at(-1)).toBeLessThan(1.01 * MIB);
});

/** TCP shrinks its window with the bandwidth. The simulated link drops nothing, and would carry a large window also for a closed connection. */
function setLink(network, host, bytesPerSecond) {
  network.setBandwidth(host, bytesPerSecond);
  network.faults.windowBytes = Math.min(8 * MIB, bytesPerSecond);
}

test.each([[[64]], [[24, 24, 24]], [Array(12).fill(8)]])(
  'records keep coming when the link drops to 4 Mbit/s, and fetches grow again afterwards: backlogs of %j MiB',
  async (backlogs) => {
    const total = backlogs.reduce((sum, size) => sum + size);
    const { grown } = await compare(backlogs, async ({ host, network, seen, start, wait, read }) => {
      setLink(network, host, 100 * MIB);
      start();
      await read(12);
      setLink(network, host, 500_000);
      await wait(30_000);
      setLink(network, host, 100 * MIB);
      const responses = seen.responses.length;
      await read(total);
      return { failures: [...seen.failures], largest: Math.max(...seen.responses.slice(responses)) / MIB };
    });
    expect(grown.outcome.failures).toEqual(['ECONNABORTED']);
    expect(longestPauseMs(grown)).toBeLessThan(7_000);
    expect(grown.outcome.largest).toBeGreaterThan(7);
    for (const [index, size] of backlogs.entries())
      expect(grown.records.filter(({ partition }) => partition === index).map(({ offset }) => offset)).toEqual(numbers(0, size * PER_MIB));
  },
);

test('a grown fetch is not given up if the link drops only to 60 Mbit/s, or while the broker holds it', async () => {
  const story = async ({ host, network, start, wait, read }) => {
    setLink(network, host, 100 * MIB);
    start();
    await read(12);
    setLink(network, host, 7_500_000);
    await read(31);
    await wait(20_000);
  };
  const { grown } = await compare([31], story, { options: { fetchMaxWaitMs: 10_000 } });
  expect([Math.round(grown.largest), grown.failures]).toEqual([16, []]);
});

test('a consumer with a quota is as fast, and pauses no longer', async () => {
  const { fixed, grown } = await compare([48], async ({ host, near, start, read }) => {
    await near.admin().alterClientQuotas([{ entity: { 'client-id': host }, quotas: { consumer_byte_rate: MIB } }]);
    start();
    await read(48);
  });
  // The broker grants the quota in bursts, so the end depends on where the last burst falls.
  expect(grown.readMs).toBeLessThan(fixed.readMs + longestPauseMs(fixed) / 2);
  expect(longestPauseMs(grown)).toBeLessThan(1.05 * longestPauseMs(fixed));
});

test('a seek waits only for the fetch in flight, and its own fetch has the first size', async () => {
  const { fixed, grown } = await compare([48], async ({ seen, start, until, read }) => {
    const consumer = start();
    await read(12);
    const count = seen.records.length;
    consumer.seek({ topic: 't', partition: 0 }, 3);
    const waitMs = await until(() => seen.records.length > count);
    return { waitMs, offset: seen.records[count].offset, bytes: seen.responses.at(-1) };
  });
  expect(grown.outcome).toMatchObject({ offset: 3, bytes: fixed.outcome.bytes });
  expect(grown.outcome.waitMs).toBeLessThan(fixed.outcome.waitMs + BUSY_MS);
});

test('a member that joins during a backlog waits at most for a part of a fetch, and no record is repeated', async () => {
  const story = async ({ host, seen, start, until, read }) => {
    start();
    await read(8);
    const second = start(`${host}-2`);
    const waitMs = await until(() => seen.records.some(({ consumer }) => consumer === second));
    await read(96);
    return waitMs;
  };
  const { fixed, grown } = await compare([48, 48], story, { options: { heartbeatIntervalMs: 200 } });
  expect(grown.largest).toBeGreaterThan(4);
  // The requests of the first member share its link with the fetch in flight.
  expect(grown.outcome).toBeLessThan(fixed.outcome + BUSY_MS / 4);
  for (const partition of [0, 1])
    expect(grown.records.filter((record) => record.partition === partition).map(({ offset }) => offset)).toEqual(numbers(0, 48 * PER_MIB));
});

test('only the first live record of a quiet partition waits for a grown fetch', async () => {
  const { fixed, grown } = await compare([80, 0], async ({ producer, seen, start, until, read }) => {
    start();
    await read(12);
    const waitsMs = [];
    for (let sent = 0; sent < 8; sent++) {
      const { offset } = await producer.send({ topic: 't', partition: 1, value: 'live' });
      waitsMs.push(await until(() => seen.records.some((record) => record.partition === 1 && record.offset === offset)));
    }
    return waitsMs;
  });
  const [firstMs, ...laterMs] = grown.outcome;
  expect(grown.largest).toBeGreaterThan(8);
  expect(firstMs).toBeLessThan(fixed.outcome[0] + BUSY_MS);
  expect(Math.max(...laterMs)).toBeLessThan(Math.max(...fixed.outcome) + JITTER_MS);
});

test('grown fetches stay within fetchMaxBytes', async () => {
  const fetchMaxBytes = 12 * MIB;
  const { grown } = await compare([24, 24, 24], reading(72), { handlerMs: 1, options: { fetchMaxBytes, maxPollRecords: 4 } });
  expect(grown.largest).toBeGreaterThan(5);
  expect(grown.mostAheadBytes).toBeLessThanOrEqual(fetchMaxBytes);
});

test('with more backlogs than fit into memory, each partition gets its turns as soon', async () => {
  const backlogs = numbers(0, 1_000).map((partition) => (partition % 50 === 0 ? 4 : 0));
  const { fixed, grown } = await compare(backlogs, reading(80), { options: { fetchMaxBytes: 8 * MIB } });
  const turns = ({ records }) => records.slice(0, 40 * PER_MIB).map(({ partition }) => partition);
  expect(turns(grown)).toEqual(turns(fixed));
  expect(grown.readMs).toBeLessThan(fixed.readMs + JITTER_MS);
});
