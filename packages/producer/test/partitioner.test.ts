import { Simulation } from '@millrace/platform/simulated';
import { ErrorCode } from '@millrace/protocol';
import { expect, test } from 'vitest';
import { StickyPartition } from '../src/partitioner.js';
import { ProducerWorld } from './producer-world.js';

test('refuses a partition that does not exist', async () => {
  const world = new ProducerWorld(38);
  const producer = world.producer({ partitioner: () => Number.NaN });
  await world.run(async () => {
    await expect(producer.send({ topic: 't', value: 'x' })).rejects.toThrow(
      "partitioner: it returned NaN for topic 't', expected a whole number from 0 to 0",
    );
    await producer.close();
  });
});

test('a partition whose batches pile up gets fewer records without a key', () => {
  const sticky = new StickyPartition(new Simulation(1).random, 1);
  const queues = [{ waiting: [] }, { waiting: Array.from({ length: 9 }) }, { waiting: [] }, { waiting: [] }];
  const counts = [0, 0, 0, 0];
  for (let count = 0; count < 3_000; count++) {
    sticky.switch(4, [0, 1, 2], queues);
    counts[sticky.add(1)]!++;
  }
  // Partition 3 has no leader.
  expect(counts.map((count) => Math.round(count / 300))).toEqual([5, 1, 5, 0]);
});

test.each([
  [false, 1],
  [true, 3],
])('with partitionerIgnoreKeys %s, records with one key go to %i partitions, a batch at a time', async (partitionerIgnoreKeys, count) => {
  const world = new ProducerWorld(39, 3);
  const producer = world.producer({ partitionerIgnoreKeys, batchSize: 1_000 });
  const records = Array.from({ length: 200 }, () => ({ key: 'k', value: 'x'.repeat(99) }));
  const partitions = (await world.run(() => producer.sendBatch('t', records))).map(({ partition }) => partition);
  expect([new Set(partitions).size, new Set(partitions.slice(0, 10)).size]).toEqual([count, 1]);
});

test.each([
  [0, [0, 1, 2]],
  [50, [0, 2]],
])(
  'with partitionerAvailabilityTimeoutMs %i and partition 1 stuck, records go to %j',
  async (partitionerAvailabilityTimeoutMs, expected) => {
    const world = new ProducerWorld(40, 3);
    const producer = world.producer({ partitionerAvailabilityTimeoutMs, batchSize: 200, retryBackoffMs: 1_000 });
    world.fault = (_, partition) => (partition === 1 && world.simulation.timeMs < 2_000 ? ErrorCode.NOT_ENOUGH_REPLICAS : undefined);
    const written = await world.run(async () => {
      void producer.send({ topic: 't', partition: 1, value: 'stuck' });
      await new Promise<void>((resolve) => void world.simulation.node('timer').platform.timers.schedule(500, resolve));
      return producer.sendBatch(
        't',
        Array.from({ length: 50 }, () => ({ value: 'x'.repeat(99) })),
      );
    });
    expect(new Set(written.map(({ partition }) => partition))).toEqual(new Set(expected));
  },
);
