/** What a consumer does after each response to Fetch and ListOffsets, as Kafka's own consumer does. */
import { metadataApi } from '@millrace/network-client';
import { ErrorCode, RecordBatchBuilder } from '@millrace/protocol';
import { fetchApi } from '@millrace/protocol/messages/fetch';
import { listOffsetsApi } from '@millrace/protocol/messages/list-offsets';
import { offsetFetchApi } from '@millrace/protocol/messages/offset-fetch';
import { pollProcessed } from '@millrace/tests/settings/poll-processed.js';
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

test.each<[Code, boolean]>([
  ['FETCH_SESSION_ID_NOT_FOUND', false],
  ['INVALID_FETCH_SESSION_EPOCH', false],
  ['FETCH_SESSION_TOPIC_ID_ERROR', true],
])('fetches again after %s for the whole request, with a backoff: %s', async (code, hasBackoff) => {
  const { world, offsets } = reading({ retryBackoffMs: 500 });
  const usual = world.handlers.get(fetchApi.key)!;
  world.broker.handle(fetchApi, () => {
    world.broker.handle(fetchApi, usual as never);
    return { throttleTimeMs: 0, errorCode: ErrorCode[code], sessionId: 0, responses: [] };
  });
  await world.run(async () => expect([await offsets(), world.simulation.timeMs >= 500]).toEqual([[20], hasBackoff]));
});

test('throws if the broker supports no version of Fetch that it can send', async () => {
  const { world, offsets } = reading();
  world.broker.maxVersions.set(fetchApi.key, 3);
  await world.run(() => expect(offsets()).rejects.toMatchObject({ name: 'UNSUPPORTED_VERSION' }));
});

test('returns the records before a damaged batch, and throws in the next poll', async () => {
  const { world, respondOnce, offsets } = reading();
  const [intact, damaged] = [20, 21].map((baseOffset) => {
    const builder = new RecordBatchBuilder({ baseOffset });
    builder.append(1, null, null);
    return [...builder.build()];
  });
  respondOnce({ highWatermark: 100, records: Uint8Array.from([...intact!, ...damaged!.with(-1, 1)]) });
  await world.run(async () => {
    expect(await offsets(5)).toEqual([20]);
    await expect(offsets()).rejects.toThrow('records of t-0 from offset 21');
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
  expect(requests).toMatchObject([asked, { ...asked, minBytes: 1 }, { sessionId: 9, sessionEpoch: -1 }]);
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

test('a seek to the end while the committed offset is looked up wins', async () => {
  const { world, consumer } = reading();
  const usual = world.handlers.get(offsetFetchApi.key)!;
  world.broker.handle(offsetFetchApi, (request) => (consumer.seekToEnd([other]), usual(request) as never));
  consumer.assign([other]);
  await world.run(async () => expect(await consumer.position(other)).toBe(100));
});

test.each<[Code, number]>([
  ['UNSTABLE_OFFSET_COMMIT', 1],
  ['COORDINATOR_LOAD_IN_PROGRESS', 0],
])('after %s for its committed offsets, warns %i times of an open transaction', async (code, count) => {
  const warnings: string[] = [];
  const logger = { debug() {}, info() {}, error() {}, warn: (message: string) => void warnings.push(message) };
  const { world, consumer } = reading({ logger, defaultApiTimeoutMs: 500 });
  const groups = [{ groupId: 'g', errorCode: ErrorCode[code], topics: [] }];
  world.broker.handle(offsetFetchApi, () => ({ throttleTimeMs: 0, groups }));
  consumer.assign([other]);
  await world.run(() => consumer.poll({ timeoutMs: 3_000 }));
  expect(warnings.filter((line) => line.includes('waits for an open transaction'))).toHaveLength(count);
});

test('position gives up at defaultApiTimeoutMs if the broker does not respond', async () => {
  const { world, consumer } = reading({ defaultApiTimeoutMs: 300 });
  world.broker.handle(listOffsetsApi, () => new Promise<never>(() => {}));
  consumer.seekToEnd([at]);
  await world.run(async () => {
    await expect(consumer.position(at)).rejects.toThrow('position of t-0: not within 300 ms');
    expect(world.simulation.timeMs).toBeCloseTo(300, -2);
  });
});

test('partitionsFor uses cached metadata until it is older than metadataMaxAgeMs', async () => {
  const { world, consumer } = reading({ metadataMaxAgeMs: 5_000 });
  await world.run(async () => {
    expect(await consumer.partitionsFor('t')).toHaveLength(2);
    world.broker.topics.get('t')!.leaderEpochs.push(0);
    expect(await consumer.partitionsFor('t')).toHaveLength(2);
    await world.wait(6_000);
    expect(await consumer.partitionsFor('t')).toHaveLength(3);
  });
});

test('unsubscribe drops the partitions of a consumer without a group', async () => {
  const { world, consumer } = reading({ groupId: undefined });
  await world.run(() => consumer.unsubscribe());
  expect(consumer.assignment()).toEqual([]);
});

test('close retries its automatic commit while the coordinator loads', async () => {
  const { world, consumer } = reading({ enableAutoCommit: true });
  const errors = [ErrorCode.COORDINATOR_LOAD_IN_PROGRESS];
  await world.run(async () => {
    expect([...(await pollProcessed(consumer, { maxRecords: 1 }))]).toHaveLength(1);
    world.fate = () => errors.shift() ?? 0;
    await consumer.close();
  });
  expect(world.commits.at(-1)).toEqual({ partition: 0, offset: 21, generation: -1 });
});

test('a pattern matches internal topics if they are not excluded', () => {
  expect(matchingTopics(/.*/, [{ name: '__consumer_offsets', isInternal: true }], false)).toEqual(['__consumer_offsets']);
});
