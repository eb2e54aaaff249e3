import { FakeBroker } from '@millrace/network-client/fake-broker';
import { Simulation } from '@millrace/platform/simulated';
import { ErrorCode, RecordBatchBuilder } from '@millrace/protocol';
import { apiVersionsApi } from '@millrace/protocol/messages/api-versions';
import { fetchApi, fetchRequest } from '@millrace/protocol/messages/fetch';
import { findCoordinatorApi } from '@millrace/protocol/messages/find-coordinator';
import { metadataRequest } from '@millrace/protocol/messages/metadata';
import { offsetFetchApi } from '@millrace/protocol/messages/offset-fetch';
import { pollProcessed } from '@millrace/tests/settings/poll-processed.js';
import { expect, test } from 'vitest';
import { Consumer, type ConsumerOptions } from '../src/index.js';
import { GroupWorld } from './group-world.js';

const TOPIC_ID = 'BBBBBBBBBBBBBBBBBBBBBB';
const at = { topic: 't', partition: 0 };
const END = 100;

function records(offset: number): Uint8Array {
  if (offset >= END) return new Uint8Array(0);
  const builder = new RecordBatchBuilder({ baseOffset: offset });
  for (let next = offset; next < Math.min(offset + 10, END); next++) builder.append(1, null, new TextEncoder().encode(String(next)));
  return builder.build().slice();
}

function response(offset: number, partition: { errorCode?: number; preferredReadReplica?: number } = {}) {
  const isEmpty = (partition.errorCode ?? 0) !== 0 || (partition.preferredReadReplica ?? -1) >= 0;
  const fields = {
    partitionIndex: 0,
    errorCode: 0,
    highWatermark: END,
    lastStableOffset: END,
    logStartOffset: 0,
    abortedTransactions: null,
  };
  const bytes = isEmpty ? new Uint8Array(0) : records(offset);
  return {
    throttleTimeMs: 0,
    errorCode: 0,
    sessionId: 0,
    responses: [{ topicId: TOPIC_ID, partitions: [{ ...fields, ...partition, records: bytes }] }],
  };
}

/** Broker 1 leads the only partition; broker 2 follows, in the rack of the consumer. */
class RackWorld {
  readonly simulation = new Simulation(1);
  readonly leader = new FakeBroker(this.simulation.node('leader').platform, 'leader', 1);
  readonly follower = new FakeBroker(this.simulation.node('follower').platform, 'follower', 2);

  constructor() {
    this.leader.neighbours.push(this.follower);
    this.follower.neighbours.push(this.leader);
    for (const broker of [this.leader, this.follower]) broker.topics.set('t', { topicId: TOPIC_ID, leaderEpochs: [0], leaderIds: [1] });
    this.leader.handle(fetchApi, ({ rackId }) => response(0, { preferredReadReplica: rackId === 'b' ? 2 : -1 }));
    this.follower.handle(fetchApi, ({ topics }) => response(topics[0]!.partitions[0]!.fetchOffset));
  }

  async run(story: (consumer: Consumer) => Promise<void>, options: Partial<ConsumerOptions> = {}): Promise<void> {
    const { platform } = this.simulation.node('client');
    const consumer = new Consumer({ bootstrapServers: 'leader:9092', platform, clientRack: 'b', ...options });
    consumer.assign([at]);
    consumer.seek(at, 0);
    await this.simulation.complete(Promise.all([this.leader.listen(), this.follower.listen()]).then(() => story(consumer)));
  }

  fetches(broker: FakeBroker): number {
    return broker.seen.get('Fetch') ?? 0;
  }
}

test('returns record 0 after a seek to 50 while connecting and a seek back to 0 with the fetch in flight', async () => {
  const simulation = new Simulation(1);
  const broker = new FakeBroker(simulation.node('broker').platform, 'broker');
  broker.topics.set('t', { topicId: TOPIC_ID, leaderEpochs: [0] });
  let onFetch = (): void => {};
  const fetched: number[] = [];
  broker.handle(fetchApi, async (request) => {
    const { fetchOffset } = request.topics[0]!.partitions[0]!;
    fetched.push(fetchOffset);
    onFetch();
    await new Promise<void>((resolve) => simulation.after(5, resolve));
    return response(fetchOffset);
  });
  const consumer = new Consumer({ bootstrapServers: 'broker:9092', platform: simulation.node('client').platform });
  const first = await simulation.complete(
    broker.listen().then(async () => {
      consumer.assign([at]);
      consumer.seek(at, 0);
      await consumer.partitionsFor('t');
      const polled = pollProcessed(consumer, { timeoutMs: 5_000 });
      await new Promise<void>((resolve) => simulation.after(0.01, resolve));
      consumer.seek(at, 50);
      onFetch = () => {
        onFetch = () => {};
        consumer.seek(at, 0);
      };
      return (await polled).records[0]!.offset;
    }),
  );
  expect(fetched).toEqual([50, 0]);
  expect(first).toBe(0);
});

test('a partition that is revoked or unassigned while the connection opens is not fetched', async () => {
  const world = new RackWorld();
  await world.run(async (consumer) => {
    await consumer.partitionsFor('t');
    const polled = pollProcessed(consumer, { timeoutMs: 500 });
    await new Promise<void>((resolve) => world.simulation.after(0.01, resolve));
    consumer.assign([]);
    expect((await polled).count).toBe(0);
    expect(world.fetches(world.leader)).toBe(0);
  });
});

test('a partition that gets another leader while the connection opens is not fetched from the former one', async () => {
  const world = new RackWorld();
  const { leader: former, follower: current, simulation } = world;
  former.handle(fetchApi, () => response(0, { errorCode: ErrorCode.OFFSET_OUT_OF_RANGE }));
  const apiKeys = [fetchRequest, metadataRequest].map(({ apiKey, minVersion, maxVersion }) => ({ apiKey, minVersion, maxVersion }));
  let handshakeMs = 0;
  former.handle(apiVersionsApi, async () => {
    await new Promise<void>((resolve) => simulation.after(handshakeMs, resolve));
    return { errorCode: 0, apiKeys };
  });
  await world.run(
    async (consumer) => {
      consumer.seek(at, 40);
      consumer.pause([at]);
      // Opens the connections for metadata, so that only the one for the fetch is slow.
      await pollProcessed(consumer, { timeoutMs: 2_000 });
      const handshakes = former.seen.get('ApiVersions')!;
      handshakeMs = 1_000;
      for (const broker of [former, current]) broker.topics.set('t', { topicId: TOPIC_ID, leaderEpochs: [1], leaderIds: [2] });
      consumer.resume([at]);
      expect((await pollProcessed(consumer, { timeoutMs: 5_000 })).records[0]?.offset).toBe(40);
      expect(former.seen.get('ApiVersions')).toBe(handshakes + 1);
      expect(world.fetches(former)).toBe(0);
    },
    // Below the shortest pause between refreshes, so that one follows the other while the connection opens.
    { clientRack: '', metadataMaxAgeMs: 50 },
  );
});

test('a committed offset of a later leader epoch is not fetched from a leader that was deposed', async () => {
  const { leader: deposed, follower: current, simulation } = new RackWorld();
  current.topics.set('t', { topicId: TOPIC_ID, leaderEpochs: [1], leaderIds: [2] });
  deposed.handle(fetchApi, () => response(0, { errorCode: ErrorCode.OFFSET_OUT_OF_RANGE }));
  for (const broker of [deposed, current])
    broker.handle(findCoordinatorApi, ({ coordinatorKeys }) => ({
      coordinators: coordinatorKeys.map((key) => ({
        key,
        nodeId: 2,
        host: 'follower',
        port: current.port,
        errorCode: 0,
        errorMessage: null,
      })),
    }));
  const committed = { partitionIndex: 0, committedOffset: 40, committedLeaderEpoch: 1, metadata: '', errorCode: 0 };
  current.handle(offsetFetchApi, ({ groups }) => ({
    groups: groups.map(({ groupId }) => ({ groupId, errorCode: 0, topics: [{ name: 't', partitions: [committed] }] })),
  }));
  const { platform } = simulation.node('client');
  const consumer = new Consumer({ bootstrapServers: 'leader:9092', platform, groupId: 'g', autoOffsetReset: 'earliest' });
  consumer.assign([at]);
  const story = async (): Promise<number | undefined> => {
    await Promise.all([deposed.listen(), current.listen()]);
    return (await pollProcessed(consumer, { timeoutMs: 5_000 })).records[0]?.offset;
  };
  expect(await simulation.complete(story())).toBe(40);
  expect(deposed.seen.get('Fetch')).toBeUndefined();
});

test('fetches from the replica that the leader names, and asks the leader again after metadataMaxAgeMs', async () => {
  const world = new RackWorld();
  await world.run(
    async (consumer) => {
      for (let count = 0; count < END;) count += (await pollProcessed(consumer, { timeoutMs: 3_000 })).count;
      expect(world.fetches(world.leader)).toBe(1);
      expect(world.fetches(world.follower)).toBeGreaterThanOrEqual(10);
      await new Promise<void>((resolve) => world.simulation.after(60_000, resolve));
      consumer.seek(at, 0);
      await pollProcessed(consumer, { timeoutMs: 3_000 });
      expect(world.fetches(world.leader)).toBe(2);
    },
    { metadataMaxAgeMs: 60_000 },
  );
});

test('an offset that the follower does not have is fetched from the leader, and the position stays', async () => {
  const world = new RackWorld();
  let isLagging = true;
  world.follower.handle(fetchApi, () => response(0, { errorCode: ErrorCode.OFFSET_OUT_OF_RANGE }));
  world.leader.handle(fetchApi, ({ topics }) => {
    const { fetchOffset } = topics[0]!.partitions[0]!;
    const names = isLagging;
    isLagging = false;
    return response(fetchOffset, { preferredReadReplica: names ? 2 : -1 });
  });
  await world.run(async (consumer) => {
    consumer.seek(at, 40);
    expect((await pollProcessed(consumer, { timeoutMs: 3_000 })).records[0]?.offset).toBe(40);
  });
});

test('returns to the leader when the replica is lost', async () => {
  const world = new RackWorld();
  await world.run(async (consumer) => {
    expect((await pollProcessed(consumer, { timeoutMs: 3_000, maxRecords: 10 })).count).toBe(10);
    world.simulation.node('follower').crash({ powerLost: false });
    world.leader.neighbours.length = 0;
    world.leader.handle(fetchApi, ({ topics }) => response(topics[0]!.partitions[0]!.fetchOffset));
    let offset = -1;
    while (offset < 90) offset = (await pollProcessed(consumer, { timeoutMs: 3_000 })).records.at(-1)?.offset ?? offset;
    expect(world.fetches(world.leader)).toBeGreaterThan(1);
  });
});

test('does not ask the leader in a tight loop for a replica that the metadata does not have', async () => {
  const world = new RackWorld();
  world.leader.handle(fetchApi, () => response(0, { preferredReadReplica: 7 }));
  await world.run(async (consumer) => {
    expect((await pollProcessed(consumer, { timeoutMs: 3_000 })).count).toBe(0);
    expect(world.fetches(world.leader)).toBeLessThan(40);
  });
});

test('does not let the broker hold a fetch for an idle partition while another one has a backlog', async () => {
  const world = new GroupWorld(1, 2);
  await world.run(async () => {
    const consumer = world.consumer({ fetchMaxWaitMs: 20_000 });
    const idle = { topic: 't', partition: 1 };
    consumer.assign([at, idle]);
    consumer.seek(at, 0);
    consumer.seek(idle, world.end);
    const offsets: number[] = [];
    for (let polls = 0; polls < 30; polls++)
      for (const { offset } of await pollProcessed(consumer, { timeoutMs: 100, maxRecords: 5 })) offsets.push(offset);
    expect(offsets).toHaveLength(world.end);
    await consumer.close();
  });
});
