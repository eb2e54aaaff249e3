/** What a consumer does after each response to Fetch and ListOffsets, as Kafka's own consumer does. */
import { metadataApi } from '@millrace/network-client';
import { ErrorCode } from '@millrace/protocol';
import { fetchApi } from '@millrace/protocol/messages/fetch';
import { listOffsetsApi } from '@millrace/protocol/messages/list-offsets';
import { expect, test } from 'vitest';
import type { ConsumerOptions } from '../src/index.js';
import { matchingTopics } from '../src/subscription.js';
import { GroupWorld, TOPIC_ID } from './group-world.js';

const at = { topic: 't', partition: 0 };
const other = { topic: 't', partition: 1 };
type Code = keyof typeof ErrorCode;

function reading(options: Partial<ConsumerOptions> = {}) {
  const world = new GroupWorld(1, 2);
  const consumer = world.consumer({ enableAutoCommit: false, ...options });
  consumer.assign([at]);
  consumer.seek(at, 20);
  /** The next fetch gets this for a partition. */
  const respondOnce = (partition: object, onRequest: () => void = () => {}): void => {
    const usual = world.handlers.get(fetchApi.key)!;
    world.broker.handle(fetchApi, () => {
      world.broker.handle(fetchApi, usual as never);
      onRequest();
      const partitions = [{ partitionIndex: 0, errorCode: 0, highWatermark: -1, abortedTransactions: null, records: null, ...partition }];
      return { throttleTimeMs: 0, errorCode: 0, sessionId: 0, responses: [{ topicId: TOPIC_ID, partitions }] };
    });
  };
  const offsets = async (maxRecords = 1): Promise<number[]> => (await consumer.poll({ maxRecords })).records.map(({ offset }) => offset);
  return { world, consumer, respondOnce, offsets };
}

test.each<Code>([
  'NOT_LEADER_OR_FOLLOWER',
  'UNKNOWN_TOPIC_OR_PARTITION',
  'UNKNOWN_TOPIC_ID',
  'INCONSISTENT_TOPIC_ID',
  'FENCED_LEADER_EPOCH',
  'UNKNOWN_LEADER_EPOCH',
  'KAFKA_STORAGE_ERROR',
  'UNKNOWN_SERVER_ERROR',
])('refreshes the metadata after %s, and fetches the same offset again', async (code) => {
  const { world, consumer, respondOnce, offsets } = reading();
  let before = 0;
  respondOnce({ errorCode: ErrorCode[code] }, () => (before = world.broker.seen.get('Metadata')!));
  await world.run(async () => {
    await consumer.partitionsFor('t');
    expect(await offsets()).toEqual([20]);
  });
  expect(world.broker.seen.get('Metadata')).toBeGreaterThan(before);
});

test.each<Code>(['CORRUPT_MESSAGE', 'TOPIC_AUTHORIZATION_FAILED', 'OFFSET_OUT_OF_RANGE'])(
  'throws %s and keeps the position',
  async (code) => {
    const { world, respondOnce, offsets } = reading({ autoOffsetReset: 'none' });
    respondOnce({ errorCode: ErrorCode[code] });
    await world.run(async () => {
      await expect(offsets()).rejects.toMatchObject({ name: code });
      expect(await offsets()).toEqual([20]);
    });
  },
);

test.each(['in flight', 'received'])('a seek voids an error for the old position that is %s', async (when) => {
  const { world, consumer, respondOnce, offsets } = reading({ autoOffsetReset: 'none' });
  respondOnce({ errorCode: ErrorCode.OFFSET_OUT_OF_RANGE }, () => when === 'in flight' && consumer.seek(at, 30));
  await world.run(async () => {
    await consumer.partitionsFor('t');
    await consumer.poll({ timeoutMs: 0 });
    await world.wait(100);
    consumer.seek(at, 30);
    expect(await offsets()).toEqual([30]);
  });
});

test('ignores a partition that it did not ask for', async () => {
  const { world, respondOnce, offsets } = reading();
  respondOnce({ partitionIndex: 1, errorCode: ErrorCode.CORRUPT_MESSAGE });
  await world.run(async () => expect(await offsets()).toEqual([20]));
});

test.each<Code>(['TOPIC_AUTHORIZATION_FAILED', 'INVALID_TOPIC_EXCEPTION'])(
  'throws %s of the metadata, also with a known position',
  async (code) => {
    const { world, consumer, offsets } = reading();
    const topics = [{ errorCode: ErrorCode[code], name: 't', topicId: TOPIC_ID, partitions: [] }];
    world.broker.handle(metadataApi, () => ({ ...world.broker.metadata([]), topics }));
    await world.run(async () => {
      await expect(offsets()).rejects.toMatchObject({ name: code });
      await consumer.unsubscribe();
      consumer.subscribe('t');
      await expect(offsets()).rejects.toMatchObject({ name: code });
    });
  },
);

test('each call reports a refused login', async () => {
  const { world, consumer } = reading({ sasl: { mechanism: 'PLAIN', username: 'a', password: 'b' } });
  const calls = [
    () => consumer.poll(),
    () => consumer.partitionsFor('t'),
    () => consumer.beginningOffsets([at]),
    () => consumer.endOffsets([at]),
    () => consumer.offsetsForTimes([{ ...at, timestamp: 0 }]),
    () => consumer.commit([{ ...at, offset: 1 }]),
    () => consumer.committed([at]),
  ];
  await world.run(async () => {
    for (const call of calls) await expect(call()).rejects.toThrow('SaslHandshake');
  });
});

test('keeps the records of a paused partition until it is resumed, unless a seek drops them', async () => {
  const { world, consumer, offsets } = reading();
  await world.run(async () => {
    expect(await offsets(3)).toEqual([20, 21, 22]);
    consumer.pause([at]);
    const fetches = world.broker.seen.get('Fetch');
    expect([await offsets(), consumer.paused(), await consumer.position(at), consumer.lag(at)]).toEqual([[], [at], 23, 77]);
    consumer.resume([at]);
    expect([await offsets(2), world.broker.seen.get('Fetch')]).toEqual([[23, 24], fetches]);
    consumer.pause([at]);
    consumer.seekToEnd([at]);
    expect([await consumer.position(at), consumer.paused()]).toEqual([100, [at]]);
    consumer.assign([other]);
    expect((await consumer.poll()).records[0]).toMatchObject({ partition: 1, offset: 0 });
  });
});

test('names the leader epoch and the isolation level in its requests, and closes its fetch session', async () => {
  const { world, consumer } = reading({ isolationLevel: 'read_committed' });
  world.broker.topics.get('t')!.leaderEpochs[0] = 7;
  const requests: unknown[] = [];
  for (const { key, ...rest } of [listOffsetsApi, fetchApi]) {
    const usual = world.handlers.get(key)!;
    world.broker.handle(
      { key, ...rest } as never,
      async (request) => (requests.push(request), { ...((await usual(request)) as object), sessionId: 9 }) as never,
    );
  }
  await world.run(() =>
    consumer
      .endOffsets([at])
      .then(() => consumer.poll({ maxRecords: 1 }))
      .then(() => consumer.close()),
  );
  const asked = { isolationLevel: 1, topics: [{ partitions: [{ currentLeaderEpoch: 7 }] }] };
  expect(requests).toMatchObject([asked, asked, { sessionId: 9, sessionEpoch: -1 }]);
});

test.each<Code>(['NOT_LEADER_OR_FOLLOWER', 'OFFSET_NOT_AVAILABLE', 'LEADER_NOT_AVAILABLE', 'FENCED_LEADER_EPOCH', 'UNKNOWN_LEADER_EPOCH'])(
  'looks up offsets again after %s, until defaultApiTimeoutMs',
  async (code) => {
    const { world, consumer } = reading({ defaultApiTimeoutMs: 2_000 });
    world.listErrors.set(1, ErrorCode[code]);
    await world.run(async () => {
      await expect(consumer.beginningOffsets([other])).rejects.toThrow('not done within 2000 ms');
      world.simulation.after(500, () => world.listErrors.clear());
      expect((await consumer.endOffsets([at, other, at])).map(({ partition, offset }) => [partition, offset])).toEqual([
        [0, 100],
        [1, 100],
        [0, 100],
      ]);
      expect(await consumer.endOffsets([])).toEqual([]);
    });
  },
);

test.each(['seek', 'assign'])('a %s while a position is looked up wins', async (call) => {
  const { world, consumer } = reading();
  consumer.seekToEnd([at]);
  world.beforeListResponse = () => {
    world.beforeListResponse = () => {};
    if (call === 'seek') consumer.seek(at, 0);
    else consumer.assign([other]);
  };
  await world.run(async () => expect((await consumer.poll()).records[0]).toMatchObject({ partition: call === 'seek' ? 0 : 1, offset: 0 }));
});

test('a pattern matches internal topics if they are not excluded', () => {
  expect(matchingTopics(/.*/, [{ name: '__consumer_offsets', isInternal: true }], false)).toEqual(['__consumer_offsets']);
});
