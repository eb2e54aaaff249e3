/** The default intervals of a worker, in virtual time. */
import { defineSink, defineSource } from '@millrace/connect';
import { startWorkerWithoutApi } from '@millrace/connect/internal';
import { Admin } from '@millrace/admin';
import { Producer } from '@millrace/producer';
import { expect, test } from 'vitest';
import { workerProperties } from '../connect/worker-properties.js';
import { bootstrapServers, simulatedBroker } from './connect-broker.js';

const { 'offset.flush.interval.ms': _interval, ...properties } = workerProperties(bootstrapServers);

// With exactly-once, each of the two offsets is followed by a transaction marker.
test.each([
  { support: 'disabled', written: 2 },
  { support: 'enabled', written: 4 },
])('a source stores an offset within a second, and only once, with exactly-once $support', async ({ support, written }) => {
  const simulation = await simulatedBroker(1);
  let [offset, stored]: unknown[] = [null, null];
  const source = defineSource({
    name: 'Idle',
    version: '1',
    options: {},
    async *read({ signal, sleep, offsetOf }) {
      for (const sourcePartition = { p: 1 }; !signal.aborted; await sleep(50)) {
        stored = offsetOf(sourcePartition);
        yield [{ topic: '', isOffsetOnly: true, sourcePartition, sourceOffset: { at: (offset ??= 0) as number } }];
      }
    },
  });
  const start = [{ name: 'a', 'connector.class': 'Idle' }];
  await simulation.complete(
    startWorkerWithoutApi({
      platform: simulation.node('worker').platform,
      properties: { ...properties, 'exactly.once.source.support': support },
      connectors: [source],
      start,
    }),
  );
  await simulation.run({ until: () => stored !== null, maxTimeMs: 60_000 });
  offset = 1;
  await simulation.run({ maxTimeMs: 1_300 });
  expect(stored).toEqual({ at: 1 });
  await simulation.run({ maxTimeMs: 30_000 });
  const admin = new Admin({ bootstrapServers, platform: simulation.node('client').platform });
  const ends = await simulation.complete(
    admin.listOffsets([0, 1, 2].map((partition) => ({ topic: 'connect-offsets', partition, at: 'latest' }))),
  );
  expect(ends.reduce((sum, end) => sum + end.offset, 0)).toBe(written);
});

test('a sink finds a new topic of its pattern, and commits, within seconds', async () => {
  const simulation = await simulatedBroker(1);
  let [puts, flushes] = [0, 0];
  const sink = defineSink({
    name: 'Counting',
    version: '1',
    options: {},
    open: () => ({ put: () => void puts++, flush: () => void flushes++ }),
  });
  const start = [{ name: 'a', 'connector.class': 'Counting', 'topics.regex': 'shop[.].*' }];
  await simulation.complete(startWorkerWithoutApi({ platform: simulation.node('worker').platform, properties, connectors: [sink], start }));
  await simulation.run({ maxTimeMs: 30_000 });
  const client = { bootstrapServers, platform: simulation.node('client').platform };
  await simulation.complete(new Producer(client).send({ topic: 'shop.orders', value: 'a' }));
  await simulation.run({ until: () => puts > 0, maxTimeMs: 10_000 });
  expect(puts).toBe(1);
  await simulation.run({ maxTimeMs: 6_500 });
  expect(await simulation.complete(new Admin(client).listConsumerGroupOffsets('connect-a'))).toMatchObject([{ offset: 1 }]);
  const before = flushes;
  await simulation.run({ maxTimeMs: 30_000 });
  expect(flushes).toBe(before);
});
