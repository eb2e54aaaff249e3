/** Where a consumer without a committed offset begins, and what keeps it from beginning. */
import { metadataApi } from '@millrace/network-client';
import { ErrorCode } from '@millrace/protocol';
import { listOffsetsApi } from '@millrace/protocol/messages/list-offsets';
import { expect, test } from 'vitest';
import type { ConsumerOptions } from '../src/index.js';
import { GroupWorld, pollUntil } from './group-world.js';

test.each<[Partial<ConsumerOptions>, boolean, number | undefined]>([
  [{}, false, 0],
  [{ enableAutoCommit: false }, false, undefined],
  [{}, true, undefined],
])('with latest and %j (subscribed again: %s), the first record of an added partition is %s', async (options, resubscribes, expected) => {
  const world = new GroupWorld(1, 1);
  const consumer = world.consumer({ autoOffsetReset: 'latest', metadataMaxAgeMs: 200, ...options });
  consumer.subscribe('t');
  await world.run(async () => {
    expect((await consumer.poll({ timeoutMs: 300 })).count).toBe(0);
    world.broker.topics.get('t')!.leaderEpochs.push(0);
    world.assignment.push({ topic: 't', partition: 1 });
    await consumer.poll();
    if (resubscribes) await consumer.unsubscribe();
    consumer.subscribe('t');
    expect((await consumer.poll()).of('t', 1)[0]?.offset).toBe(expected);
  });
});

test('commits the latest offset at once, so that a successor skips no record', async () => {
  const world = new GroupWorld(1, 1);
  const consumer = world.consumer({ autoOffsetReset: 'latest' });
  consumer.assign(world.assignment);
  await world.run(() => consumer.poll());
  expect(world.commits).toEqual([{ partition: 0, offset: 100, generation: -1 }]);
});

test.each([
  [60_000, (nowMs: number) => nowMs - 60_000],
  [Number.MAX_SAFE_INTEGER, () => 0],
])('byDurationMs=%i looks up a time that long ago, but none before 1970', async (byDurationMs, expected) => {
  const world = new GroupWorld(1, 1);
  const timestamps: number[] = [];
  world.broker.handle(listOffsetsApi, (request) => {
    timestamps.push(request.topics[0]!.partitions[0]!.timestamp);
    return world.handlers.get(listOffsetsApi.key)!(request) as never;
  });
  const consumer = world.consumer({ autoOffsetReset: { byDurationMs } });
  consumer.assign(world.assignment);
  await world.run(() => pollUntil(consumer, () => timestamps.length > 0));
  expect(timestamps[0]).toBeCloseTo(expected(world.simulation.node('client').platform.clock.now()), -3);
});

test.each(['TOPIC_AUTHORIZATION_FAILED', 'INVALID_TOPIC_EXCEPTION'] as const)(
  'throws if the metadata of its topic has %s',
  async (name) => {
    const world = new GroupWorld(1, 1);
    const metadata = world.broker.metadata(['t']);
    world.broker.handle(metadataApi, () => ({
      ...metadata,
      topics: [{ ...metadata.topics[0]!, errorCode: ErrorCode[name], partitions: [] }],
    }));
    const consumer = world.consumer();
    consumer.assign(world.assignment);
    consumer.seek(world.assignment[0]!, 0);
    await world.run(async () => {
      await expect(consumer.poll()).rejects.toMatchObject({ name });
      await expect(consumer.partitionsFor('t')).rejects.toMatchObject({ name });
    });
  },
);
