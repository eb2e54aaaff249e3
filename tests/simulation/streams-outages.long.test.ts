/** Kafka Streams outlasts outages of Kafka, and links that are too narrow for its transactions. */
import { Admin } from '@millrace/admin';
import { Producer } from '@millrace/producer';
import { bytes, KafkaStreams, StreamsBuilder } from '@millrace/streams';
import { expect, test } from 'vitest';
import { seeds } from '../settings/seeds.js';
import { BROKER_HOST } from './broker-host.js';
import { bootstrapServers, simulatedBroker } from './connect-broker.js';
import { runStreams } from './streams.js';

test.each(seeds({ ci: 2, short: 12, full: 300 }))('an application goes on after ten minutes without Kafka: seed %i', async (seed) => {
  expect((await runStreams(seed, { outageMs: 600_000 })).acknowledged).toBeGreaterThanOrEqual(40);
});

test.each([
  { story: 'an expired', delayMs: 100, expiries: [1, 2] },
  { story: 'a slow', delayMs: 10, expiries: [0] },
])('transactions stay small enough for their link after $story commit', async ({ delayMs, expiries }) => {
  const simulation = await simulatedBroker(1);
  const count = 2_000;
  const near = { bootstrapServers, platform: simulation.node('operator').platform };
  const admin = new Admin(near);
  await simulation.complete(admin.createTopics(['scans', 'archive'].map((topic) => ({ topic, partitions: 12 }))));
  const records = Array.from({ length: count }, (_, index) => ({ key: String(index), value: new Uint8Array(9_000) }));
  await simulation.complete(new Producer(near).sendBatch('scans', records));
  // One batch of 16 KiB is in flight, so the round trip limits the output, but not the input.
  simulation.network.faults.windowBytes = 64 << 20;
  simulation.network.setDistance('app', BROKER_HOST, delayMs);
  const builder = new StreamsBuilder();
  builder.stream('scans', { value: bytes() }).to('archive', { value: bytes() });
  const node = simulation.node('app');
  const app = new KafkaStreams(builder.build(), {
    applicationId: 'archiver',
    bootstrapServers,
    platform: node.platform,
    processingGuarantee: 'exactly_once_v2',
    producer: { batchSize: 16_384, maxRequestSize: 16_384, maxInFlightRequestsPerConnection: 1 },
  });
  await simulation.complete(app.start());
  const steps = new Set([0]);
  for (let second = 0; second < 900 && !steps.has(count); second++) {
    await simulation.run({ maxTimeMs: 1_000 });
    steps.add((await simulation.complete(admin.listConsumerGroupOffsets('archiver'))).reduce((sum, { offset }) => sum + offset, 0));
  }
  const ends = [...steps];
  expect(ends.at(-1)).toBe(count);
  // Half of the timeout of ten seconds.
  const fitting = 5_000 / (2 * delayMs);
  const lastSizes = ends.slice(-4).map((end, index, last) => end - (last[index - 1] ?? end));
  expect(Math.max(...lastSizes)).toBeLessThan(1.2 * fitting);
  expect(Math.max(...lastSizes)).toBeGreaterThan(0.8 * fitting);
  // An eighth of the first transaction can still be too much, depending on how many records the first poll has brought.
  expect(expiries).toContain(node.logger.lines.filter((line) => line.includes('producer.transactionTimeoutMs')).length);
});
