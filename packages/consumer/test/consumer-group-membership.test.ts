import type { Decoded } from '@millrace/protocol';
import { consumerGroupHeartbeatApi, type ConsumerGroupHeartbeatRequest } from '@millrace/protocol/messages/consumer-group-heartbeat';
import { pollProcessed } from '@millrace/tests/settings/poll-processed.js';
import { expect, test } from 'vitest';
import type { Consumer, ConsumerOptions } from '../src/index.js';
import { GroupWorld, partitionsOf, pollUntil, TOPIC_ID } from './group-world.js';

const OTHER_ID = 'CCCCCCCCCCCCCCCCCCCCCA';

/** A coordinator with one member. The test sets the target assignment, and the member gets what it may own now. */
class CoordinatorWorld extends GroupWorld {
  /** Partitions of the topic 't'. */
  target: number[];
  epoch = 0;
  readonly requests: Decoded<ConsumerGroupHeartbeatRequest>[] = [];
  /** The error code of the next heartbeat. */
  error = 0;
  #sent = '';

  constructor(seed: number, partitions: number) {
    super(seed, partitions);
    this.target = this.assignment.map(({ partition }) => partition);
    this.broker.handle(consumerGroupHeartbeatApi, (request) => {
      this.requests.push(request);
      const plain = { throttleTimeMs: 0, errorCode: 0, memberId: request.memberId, heartbeatIntervalMs: 1_000 };
      if (this.error !== 0) {
        const errorCode = this.error;
        this.error = 0;
        this.epoch = 0;
        return { ...plain, errorCode, errorMessage: 'no', memberEpoch: 0 };
      }
      if (request.memberEpoch < 0) return { ...plain, memberEpoch: request.memberEpoch };
      const text = this.target.join();
      const isNews = request.memberEpoch === 0 || text !== this.#sent;
      if (isNews) this.epoch++;
      this.#sent = text;
      return {
        ...plain,
        memberEpoch: this.epoch,
        ...(isNews && { assignment: { topicPartitions: [{ topicId: TOPIC_ID, partitions: this.target }] } }),
      };
    });
  }

  member(options: Partial<ConsumerOptions> = {}): Consumer {
    return this.consumer({ groupProtocol: 'consumer', ...options });
  }
}

const ownedIn = (request: Decoded<ConsumerGroupHeartbeatRequest> | undefined): unknown =>
  request?.topicPartitions?.flatMap(({ partitions }) => [...partitions]) ?? null;

test('joins with all fields, and later sends only those that changed', async () => {
  const world = new CoordinatorWorld(1, 2);
  const consumer = world.member({ groupRemoteAssignor: 'range', clientRack: 'r1', maxPollIntervalMs: 60_000 });
  consumer.subscribe('t');
  await world.run(async () => {
    await pollUntil(consumer, () => world.requests.length === 4);
    const [join, confirmation, quiet] = world.requests;
    expect(join).toMatchObject({
      groupId: 'g',
      memberEpoch: 0,
      rackId: 'r1',
      rebalanceTimeoutMs: 60_000,
      subscribedTopicNames: ['t'],
      subscribedTopicRegex: null,
      serverAssignor: 'range',
      topicPartitions: [],
    });
    const unchanged = { memberEpoch: 1, rebalanceTimeoutMs: -1, subscribedTopicNames: null, serverAssignor: null };
    expect(confirmation).toMatchObject({ ...unchanged, topicPartitions: [{ topicId: TOPIC_ID, partitions: [0, 1] }] });
    expect(quiet).toMatchObject({ ...unchanged, topicPartitions: null });
    await consumer.close();
    expect(world.requests.at(-1)).toMatchObject({ memberEpoch: -1, memberId: join?.memberId });
  });
});

test('commits and gives up partitions before it confirms that, and then takes the new ones', async () => {
  const world = new CoordinatorWorld(2, 4);
  world.target = [0, 1];
  const calls: string[] = [];
  const names = (partitions: readonly { partition: number }[]): string => partitions.map(({ partition }) => partition).join();
  const consumer = world.member({
    autoCommitIntervalMs: 60_000,
    rebalanceListener: {
      onAssigned: (partitions) => void calls.push(`+${names(partitions)}`),
      onRevoked: (partitions) => void calls.push(`-${names(partitions)} after ${world.commits.length > 0 ? 'a' : 'no'} commit`),
    },
  });
  consumer.subscribe('t');
  await world.run(async () => {
    await pollUntil(consumer, () => partitionsOf(consumer).length === 2);
    while ((await pollProcessed(consumer)).isEmpty);
    world.commits.length = 0;
    world.target = [1, 3];
    const before = world.requests.length;
    await pollUntil(consumer, () => partitionsOf(consumer).includes(3));
    expect(calls).toEqual(['+0,1', '-0 after a commit', '+3']);
    await world.wait(100);
    expect(
      world.requests
        .slice(before)
        .map(ownedIn)
        .filter((owned) => owned !== null),
    ).toEqual([[1, 3]]);
    await consumer.close();
  });
});

test('a rebalance listener can commit while the consumer closes', async () => {
  const world = new CoordinatorWorld(2, 1);
  const failures: unknown[] = [];
  const consumer: Consumer = world.member({
    enableAutoCommit: false,
    rebalanceListener: {
      onRevoked: () => consumer.commit([{ topic: 't', partition: 0, offset: 5 }]).catch((error) => void failures.push(error)),
    },
  });
  consumer.subscribe('t');
  await world.run(async () => {
    await pollUntil(consumer, () => partitionsOf(consumer).length === 1);
    world.commits.length = 0;
    await consumer.close();
    expect(failures).toEqual([]);
    expect(world.commits).toHaveLength(1);
    await expect(consumer.commit()).rejects.toThrow('the consumer is closed');
  });
});

test.each([25, 69, 110])('loses its partitions after error %i and joins again', async (error) => {
  const world = new CoordinatorWorld(3, 2);
  const calls: string[] = [];
  const consumer = world.member({ rebalanceListener: { onLost: ({ length }) => void calls.push(`lost ${length}`) } });
  consumer.subscribe('t');
  await world.run(async () => {
    await pollUntil(consumer, () => partitionsOf(consumer).length === 2);
    world.error = error;
    await pollUntil(consumer, () => calls.length === 1);
    await pollUntil(consumer, () => partitionsOf(consumer).length === 2);
    expect(calls).toEqual(['lost 2']);
    const joins = world.requests.filter(({ memberEpoch }) => memberEpoch === 0);
    expect(joins.map(ownedIn)).toEqual([[], []]);
    expect(new Set(world.requests.map(({ memberId }) => memberId)).size).toBe(1);
    await consumer.close();
  });
});

test('commits again with the current epoch after STALE_MEMBER_EPOCH', async () => {
  const world = new CoordinatorWorld(4, 2);
  const consumer = world.member({ enableAutoCommit: false });
  consumer.subscribe('t');
  await world.run(async () => {
    await pollUntil(consumer, () => partitionsOf(consumer).length === 2);
    const old = consumer.groupMetadata().generation;
    world.target = [0];
    world.fate = () => (consumer.groupMetadata().generation === old ? 113 : 0);
    await consumer.commit([{ topic: 't', partition: 0, offset: 7 }]);
    expect(world.commits).toEqual([{ partition: 0, offset: 7, generation: old + 1 }]);
    await consumer.close();
  });
});

test('a commit from before the member was fenced does not reach the group', async () => {
  const world = new CoordinatorWorld(5, 2);
  const consumer = world.member({ enableAutoCommit: false });
  consumer.subscribe('t');
  await world.run(async () => {
    await pollUntil(consumer, () => partitionsOf(consumer).length === 2);
    world.fate = () => 25;
    world.error = 25;
    await expect(consumer.commit([{ topic: 't', partition: 0, offset: 7 }])).rejects.toMatchObject({ name: 'UNKNOWN_MEMBER_ID' });
    await consumer.close();
  });
});

test('gives a transaction the fenced member, so that its offsets are refused', async () => {
  const world = new CoordinatorWorld(9, 2);
  const consumer = world.member({ enableAutoCommit: false });
  consumer.subscribe('t');
  await world.run(async () => {
    await pollUntil(consumer, () => partitionsOf(consumer).length === 2);
    const member = consumer.groupMetadata();
    world.error = 25;
    const { length } = world.requests;
    while (world.requests.length <= length) await world.wait(100);
    await world.wait(100);
    // The positions are still those of that member. The coordinator would accept offsets without a member.
    expect(consumer.consumedOffsets()).toHaveLength(2);
    expect(consumer.groupMetadata()).toEqual(member);
    await consumer.unsubscribe();
    expect(consumer.groupMetadata()).toMatchObject({ memberId: '', generation: -1 });
    await consumer.close();
  });
});

test('leaves after maxPollIntervalMs without a poll, and loses its partitions', async () => {
  const world = new CoordinatorWorld(6, 2);
  const calls: string[] = [];
  const consumer = world.member({ maxPollIntervalMs: 3_000, rebalanceListener: { onLost: () => void calls.push('lost') } });
  consumer.subscribe('t');
  await world.run(async () => {
    await pollUntil(consumer, () => partitionsOf(consumer).length === 2);
    await world.wait(10_000);
    expect(world.requests.at(-1)?.memberEpoch).toBe(-1);
    await pollUntil(consumer, () => calls.length === 1 && partitionsOf(consumer).length === 2);
    await consumer.close();
  });
});

test('a static member leaves with epoch -2, and a replaced one stays away', async () => {
  const world = new CoordinatorWorld(7, 1);
  const first = world.member({ groupInstanceId: 'i' });
  const second = world.member({ groupInstanceId: 'i' });
  await world.run(async () => {
    first.subscribe('t');
    await pollUntil(first, () => partitionsOf(first).length === 1);
    await first.close();
    expect(world.requests.at(-1)).toMatchObject({ memberEpoch: -2, instanceId: 'i' });
    second.subscribe('t');
    await pollUntil(second, () => partitionsOf(second).length === 1);
    world.error = 82;
    await expect(pollUntil(second, () => false)).rejects.toMatchObject({ name: 'FENCED_INSTANCE_ID' });
    const sent = world.requests.length;
    await expect(pollProcessed(second)).rejects.toMatchObject({ name: 'FENCED_INSTANCE_ID' });
    await world.wait(5_000);
    expect(world.requests).toHaveLength(sent);
    expect(partitionsOf(second)).toEqual([]);
    await second.close();
  });
});

test('looks up the names of topics that the broker chose by a pattern', async () => {
  const world = new CoordinatorWorld(8, 1);
  const consumer = world.member();
  consumer.subscribe({ pattern: 't.*' });
  await world.run(async () => {
    world.broker.topics.set('t', { topicId: OTHER_ID, leaderEpochs: [0] });
    await pollUntil(consumer, () => world.requests.length === 3);
    expect(world.requests[0]).toMatchObject({ subscribedTopicRegex: 't.*', subscribedTopicNames: [] });
    expect(consumer.assignment()).toEqual([]);
    world.broker.topics.set('t', { topicId: TOPIC_ID, leaderEpochs: [0] });
    await pollUntil(consumer, () => consumer.assignment().length === 1);
    while ((await pollProcessed(consumer)).isEmpty);
    consumer.subscribe('t');
    await world.wait(100);
    expect(world.requests.at(-1)).toMatchObject({ subscribedTopicRegex: '', subscribedTopicNames: ['t'] });
    await consumer.close();
  });
});

test('unsubscribe and subscribe again leaves and joins in this order', async () => {
  const world = new CoordinatorWorld(9, 2);
  const consumer = world.member();
  consumer.subscribe('t');
  await world.run(async () => {
    await pollUntil(consumer, () => partitionsOf(consumer).length === 2);
    await world.wait(100);
    const before = world.requests.length;
    const unsubscribed = consumer.unsubscribe();
    consumer.subscribe('t');
    await pollUntil(consumer, () => partitionsOf(consumer).length === 2 && world.epoch === 2);
    await unsubscribed;
    const epochs = world.requests.slice(before).map(({ memberEpoch }) => memberEpoch);
    expect(epochs.filter((epoch) => epoch <= 0)).toEqual([-1, 0]);
    expect(partitionsOf(consumer)).toEqual([0, 1]);
    await consumer.close();
  });
});

test('poll throws the reason of the broker, and says what to do if it knows no such groups', async () => {
  const world = new CoordinatorWorld(10, 1);
  const consumer = world.member();
  const old = new GroupWorld(10, 1);
  const onOld = old.consumer({ groupProtocol: 'consumer' });
  for (const each of [consumer, onOld]) each.subscribe('t');
  await world.run(async () => {
    world.error = 112;
    await expect(pollUntil(consumer, () => false)).rejects.toThrow("group 'g': no");
    await pollUntil(consumer, () => partitionsOf(consumer).length === 1);
    await consumer.close();
  });
  await old.run(async () => {
    await expect(pollUntil(onOld, () => false)).rejects.toThrow(
      /does not support ConsumerGroupHeartbeat\. Use groupProtocol 'classic' until the cluster is upgraded/,
    );
    await onOld.close();
  });
});

test.each([1, 2, 3, 4, 5, 6])('seed %i: owns the assigned partitions after lost connections and fencing', async (seed) => {
  const world = new CoordinatorWorld(seed, 6);
  const consumer = world.member({ retryBackoffMs: 10 });
  consumer.subscribe('t');
  const { random, network } = world.simulation;
  await world.run(async () => {
    network.faults.resetRate = 0.02;
    for (let round = 0; round < 40; round++) {
      world.target = [0, 1, 2, 3, 4, 5].filter(() => random.float() < 0.5);
      if (random.float() < 0.2) world.error = random.float() < 0.5 ? 25 : 110;
      await pollProcessed(consumer, { timeoutMs: random.below(3_000) });
    }
    network.faults.resetRate = 0;
    world.error = 0;
    for (let round = 0; round < 20; round++) await pollProcessed(consumer, { timeoutMs: 500 });
    expect(partitionsOf(consumer)).toEqual(world.target);
    expect(ownedIn(world.requests.findLast((request) => request.topicPartitions !== null))).toEqual(world.target);
    await consumer.close();
  });
});

test('does not join until its RegExp matches a topic', async () => {
  const world = new CoordinatorWorld(1, 1);
  const consumer = world.member();
  consumer.subscribe({ pattern: /none/ });
  await world.run(() => pollProcessed(consumer, { timeoutMs: 2_000 }).then(() => consumer.close()));
  expect(world.requests).toEqual([]);
});

test('advises a RegExp, and not the classic protocol, if the broker is too old for a pattern', async () => {
  const world = new CoordinatorWorld(1, 1);
  world.broker.maxVersions.set(consumerGroupHeartbeatApi.key, 0);
  const consumer = world.member();
  consumer.subscribe({ pattern: 't.*' });
  await world.run(() => expect(pollProcessed(consumer)).rejects.toThrow(/too old for the pattern 't\.\*'.* looks for the topics itself$/));
});
