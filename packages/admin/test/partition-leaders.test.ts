import { resultsOf } from '../src/internal.js';
import { FakeBroker } from '@millrace/network-client/fake-broker';
import { Simulation } from '@millrace/platform/simulated';
import { ErrorCode } from '@millrace/protocol';
import { createTopicsApi } from '@millrace/protocol/messages/create-topics';
import { deleteRecordsApi } from '@millrace/protocol/messages/delete-records';
import { describeProducersApi } from '@millrace/protocol/messages/describe-producers';
import { expect, test } from 'vitest';
import { Admin } from '../src/index.js';

/** A broker that leads `t-0` and returns `codes` for it one after another, then NONE. */
function world(codes: number[] = []): { admin: Admin; complete: <T>(call: () => Promise<T>) => Promise<T>; received: () => number } {
  const simulation = new Simulation(1);
  const broker = new FakeBroker(simulation.node('broker').platform, 'broker');
  let received = 0;
  const nextCode = (): number => codes[received++] ?? ErrorCode.NONE;
  broker.topics.set('t', { topicId: 'BBBBBBBBBBBBBBBBBBBBBB', leaderEpochs: [0] });
  broker.handle(deleteRecordsApi, ({ topics }) => ({
    throttleTimeMs: 0,
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, lowWatermark: 5, errorCode: nextCode() })),
    })),
  }));
  broker.handle(describeProducersApi, ({ topics }) => ({
    throttleTimeMs: 0,
    topics: topics.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => ({
        partitionIndex,
        errorCode: nextCode(),
        errorMessage: null,
        activeProducers: [],
      })),
    })),
  }));
  const admin = new Admin({ bootstrapServers: 'broker:9092', platform: simulation.node('client').platform });
  return { admin, complete: (call) => simulation.complete(broker.listen().then(call)), received: () => received };
}

const oneWithoutLeader = [
  ['t', null],
  ['nope', 'UNKNOWN_TOPIC_OR_PARTITION'],
];

test('deletes records of the other partitions when one has no leader', async () => {
  const { admin, complete } = world();
  const results = await complete(() =>
    resultsOf(
      admin.deleteRecords([
        { topic: 't', partition: 0, beforeOffset: 5 },
        { topic: 'nope', partition: 0, beforeOffset: 5 },
      ]),
    ),
  );
  expect(results.map(({ topic, error }) => [topic, error?.name ?? null])).toEqual(oneWithoutLeader);
});

test('describes producers of the other partitions when one has no leader', async () => {
  const { admin, complete } = world();
  const results = await complete(() =>
    admin.describeProducers([
      { topic: 't', partition: 0 },
      { topic: 'nope', partition: 0 },
    ]),
  );
  expect(results.map(({ topic, error }) => [topic, error?.name ?? null])).toEqual(oneWithoutLeader);
});

test('retries after the leader has moved, but not after an error that no retry can change', async () => {
  const moving = world([ErrorCode.NOT_LEADER_OR_FOLLOWER]);
  const moved = await moving.complete(() => moving.admin.deleteRecords([{ topic: 't', partition: 0, beforeOffset: 5 }]));
  expect(moved).toEqual([{ topic: 't', partition: 0, lowWatermark: 5, error: null }]);
  expect(moving.received()).toBe(2);

  const refusing = world([ErrorCode.OFFSET_OUT_OF_RANGE]);
  const [refused] = await refusing.complete(() =>
    resultsOf(refusing.admin.deleteRecords([{ topic: 't', partition: 0, beforeOffset: 50 }])),
  );
  expect(refused!.error!.name).toBe('OFFSET_OUT_OF_RANGE');
  expect(refusing.received()).toBe(1);
});

test('refuses an offset that is not a whole number', async () => {
  const { admin, complete } = world();
  await expect(complete(() => admin.deleteRecords([{ topic: 't', partition: 0, beforeOffset: Number.NaN }]))).rejects.toThrow(/offset/i);
});

test('a call ends after defaultApiTimeoutMs, also if its last request has no response yet', async () => {
  const simulation = new Simulation(1);
  const broker = new FakeBroker(simulation.node('broker').platform, 'broker');
  broker.handle(createTopicsApi, () => 'no response');
  const { platform } = simulation.node('client');
  const admin = new Admin({ bootstrapServers: 'broker:9092', platform, requestTimeoutMs: 25_000, defaultApiTimeoutMs: 60_000 });
  const call = broker.listen().then(() => admin.createTopics([{ topic: 't' }]));
  await expect(simulation.complete(call)).rejects.toThrow(
    /^CreateTopics: not done within 60000 ms. Last error: .*no response to CreateTopics/,
  );
  expect(simulation.timeMs).toBeLessThan(60_100);
});
