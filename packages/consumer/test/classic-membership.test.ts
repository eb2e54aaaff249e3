import { heartbeatApi as heartbeat } from '@millrace/protocol/messages/heartbeat';
import { joinGroupApi as joinGroup } from '@millrace/protocol/messages/join-group';
import { leaveGroupApi as leaveGroup } from '@millrace/protocol/messages/leave-group';
import { syncGroupApi as syncGroup } from '@millrace/protocol/messages/sync-group';
import { FakeBroker } from '@millrace/network-client/fake-broker';
import { Simulation } from '@millrace/platform/simulated';
import { pollProcessed } from '@millrace/tests/settings/poll-processed.js';
import { expect, test } from 'vitest';
import { decodeMember, encodeAssignment, encodeSubscription } from '../src/group/consumer-protocol.js';
import { Consumer, assignors } from '../src/index.js';
import { findCoordinator, GroupWorld, partitionsOf, pollUntil, slowCommits } from './group-world.js';

test('ignores an assignment of a generation that the member has lost', async () => {
  const world = new GroupWorld(20, 2);
  const consumer = world.consumer({ heartbeatIntervalMs: 20 });
  consumer.subscribe('t');
  await world.run(async () => {
    await pollProcessed(consumer, { timeoutMs: 1 });
    await world.wait(200);
    expect(world.generation).toBe(1);
    world.broker.handle(heartbeat, () => ({ throttleTimeMs: 0, errorCode: 25 }));
    world.beforeJoinResponse = () => world.wait(5_000);
    await world.wait(200);
    for (let count = 0; count < 20; count++) expect((await pollProcessed(consumer, { timeoutMs: 100 })).count).toBe(0);
    expect(consumer.assignment()).toEqual([]);
    await consumer.close();
  });
});

test('a refused session timeout is an error that names the settings of the broker', async () => {
  const world = new GroupWorld(22, 1);
  world.joinError = 26;
  const consumer = world.consumer({ sessionTimeoutMs: 3_500 });
  consumer.subscribe('t');
  await world.run(async () => {
    await expect(pollProcessed(consumer, { timeoutMs: 5_000 })).rejects.toThrow(
      /sessionTimeoutMs=3500 .*group\.min\.session\.timeout\.ms \(default 6000\).*group\.max\.session\.timeout\.ms \(default 1800000\)/,
    );
    await consumer.close();
  });
});

test('ignores an assignment from before unsubscribe after subscribing again', async () => {
  const world = new GroupWorld(21, 2);
  const consumer = world.consumer();
  consumer.subscribe('t');
  await world.run(async () => {
    await pollProcessed(consumer, { timeoutMs: 1 });
    await world.wait(200);
    await consumer.unsubscribe();
    expect(world.members.size).toBe(0);
    world.beforeJoinResponse = () => world.wait(5_000);
    consumer.subscribe('t');
    for (let count = 0; count < 20; count++) await pollProcessed(consumer, { timeoutMs: 100 });
    expect(consumer.assignment()).toEqual([]);
    await consumer.close();
  });
});

test('loses its partitions after maxPollIntervalMs without a poll, even if the LeaveGroup response is late', async () => {
  const world = new GroupWorld(22, 2);
  const calls: string[] = [];
  const consumer = world.consumer({
    maxPollIntervalMs: 1_000,
    heartbeatIntervalMs: 20,
    rebalanceListener: { onLost: () => void calls.push('lost'), onRevoked: () => void calls.push('revoked') },
  });
  consumer.subscribe('t');
  await world.run(async () => {
    await pollUntil(consumer, () => consumer.assignment().length === 2);
    world.broker.handle(leaveGroup, async () => {
      await world.wait(2_000);
      return { throttleTimeMs: 0, errorCode: 0, members: [] };
    });
    await world.wait(1_500);
    await pollProcessed(consumer, { timeoutMs: 1 });
    expect(calls).toEqual(['lost']);
    await pollUntil(consumer, () => consumer.assignment().length === 2);
    for (let count = 0; count < 10; count++) await pollProcessed(consumer, { timeoutMs: 100 });
    expect(consumer.assignment()).toHaveLength(2);
    await consumer.close();
  });
});

test('claims no partitions after giving them up to join, whichever assignors it supports', async () => {
  const world = new GroupWorld(25, 2);
  const claims: number[] = [];
  world.broker.handle(joinGroup, ({ protocols }) => {
    const cooperative = protocols.find(({ name }) => name === 'cooperative-sticky')!;
    claims.push(decodeMember('me', null, cooperative.metadata, assignors['cooperative-sticky']).ownedPartitions.length);
    world.isRebalancing = false;
    world.members.add('me');
    return {
      throttleTimeMs: 0,
      errorCode: 0,
      generationId: ++world.generation,
      protocolType: 'consumer',
      protocolName: 'cooperative-sticky',
      leader: 'other',
      skipAssignment: false,
      memberId: 'me',
      members: [],
    };
  });
  const consumer = world.consumer({ partitionAssignors: ['range', 'cooperative-sticky'], heartbeatIntervalMs: 20 });
  consumer.subscribe('t');
  await world.run(async () => {
    await pollUntil(consumer, () => consumer.assignment().length === 2);
    world.isRebalancing = true;
    await pollUntil(consumer, () => claims.length === 2);
    expect(claims).toEqual([0, 0]);
    await consumer.close();
  });
});

test.each(['unsubscribe', 'close'] as const)('%s while a rebalance begins leaves the group for good', async (how) => {
  const world = new GroupWorld(26, 2);
  const consumer = world.consumer({ heartbeatIntervalMs: 20, autoCommitIntervalMs: 60_000 });
  consumer.subscribe('t');
  await world.run(async () => {
    await pollUntil(consumer, () => consumer.assignment().length === 2);
    await pollProcessed(consumer);
    slowCommits(world, 1_000);
    world.isRebalancing = true;
    await world.wait(50);
    const polled = pollProcessed(consumer, { timeoutMs: 100 }).catch(() => {});
    await world.wait(500);
    const startedMs = world.simulation.timeMs;
    await consumer[how]();
    await polled;
    await world.wait(5_000);
    expect(world.generation).toBe(1);
    expect(world.members.size).toBe(0);
    expect(world.simulation.timeMs - startedMs).toBeLessThan(10_000);
    await consumer.close();
  });
});

test('keeps the new assignment when subscribing again before unsubscribe has ended', async () => {
  const world = new GroupWorld(27, 2);
  const consumer = world.consumer();
  consumer.subscribe('t');
  await world.run(async () => {
    await pollUntil(consumer, () => consumer.assignment().length === 2);
    const unsubscribed = consumer.unsubscribe();
    consumer.subscribe('t');
    await pollUntil(consumer, () => consumer.assignment().length === 2 && world.generation === 2);
    await unsubscribed;
    expect(consumer.assignment()).toHaveLength(2);
    await consumer.close();
  });
});

test('unsubscribe leaves the group even if the rebalance listener throws', async () => {
  const world = new GroupWorld(28, 2);
  const consumer = world.consumer({
    rebalanceListener: {
      onRevoked: () => {
        throw new Error('no');
      },
    },
  });
  consumer.subscribe('t');
  await world.run(async () => {
    await pollUntil(consumer, () => consumer.assignment().length === 2);
    await expect(consumer.unsubscribe()).rejects.toThrow('no');
    expect(world.members.size).toBe(0);
    expect(consumer.assignment()).toEqual([]);
    await consumer.close();
  });
});

test.each(['unsubscribe', 'close'] as const)('%s does not wait for a JoinGroup that the coordinator holds', async (how) => {
  const world = new GroupWorld(29, 2);
  const consumer = world.consumer({ heartbeatIntervalMs: 20 });
  consumer.subscribe('t');
  await world.run(async () => {
    await pollUntil(consumer, () => consumer.assignment().length === 2);
    world.beforeJoinResponse = () => world.wait(20_000);
    world.isRebalancing = true;
    for (let count = 0; count < 10; count++) await pollProcessed(consumer, { timeoutMs: 100 });
    const startedMs = world.simulation.timeMs;
    await consumer[how]();
    expect(world.simulation.timeMs - startedMs).toBeLessThan(2_000);
    expect(world.members.size).toBe(0);
    await consumer.close();
  });
});

test.each(['unsubscribe', 'close'] as const)(
  '%s while the coordinator holds a JoinGroup commits the records polled since then',
  async (how) => {
    const world = new GroupWorld(35, 1);
    const consumer = world.consumer({ heartbeatIntervalMs: 20, autoCommitIntervalMs: 60_000 });
    consumer.subscribe('t');
    await world.run(async () => {
      await pollUntil(consumer, () => consumer.assignment().length === 1);
      await pollProcessed(consumer, { maxRecords: 10 });
      world.beforeJoinResponse = () => world.wait(20_000);
      world.isRebalancing = true;
      await world.wait(100);
      for (let given = 0; given < 30;) given += [...(await pollProcessed(consumer, { maxRecords: 10 }))].length;
      const position = await consumer.position({ topic: 't', partition: 0 });
      expect(world.commits.at(-1)?.offset ?? 0).toBeLessThan(position);
      await consumer[how]();
      expect(world.commits.at(-1)).toEqual({ partition: 0, offset: position, generation: 1 });
      await consumer.close();
    });
  },
);

test('a member whose pattern no longer matches a topic still joins rebalances', async () => {
  const world = new GroupWorld(30, 2);
  const consumer = world.consumer({ heartbeatIntervalMs: 20, metadataMaxAgeMs: 500 });
  consumer.subscribe({ pattern: /t.*/ });
  await world.run(async () => {
    await pollUntil(consumer, () => consumer.assignment().length === 2);
    world.broker.topics.clear();
    world.assignment = [];
    for (let count = 0; count < 20; count++) await pollProcessed(consumer, { timeoutMs: 100 });
    expect(consumer.assignment()).toEqual([]);
    const { generation } = world;
    expect(generation).toBeGreaterThan(1);
    world.isRebalancing = true;
    for (let count = 0; count < 20; count++) await pollProcessed(consumer, { timeoutMs: 100 });
    expect(world.generation).toBe(generation + 1);
    await consumer.close();
  });
});

test('a consumer that unsubscribes while joining leaves when the response comes', async () => {
  const world = new GroupWorld(3, 1);
  const consumer = world.consumer();
  world.beforeJoinResponse = () => world.wait(1_000);
  consumer.subscribe('t');
  await world.run(async () => {
    await pollProcessed(consumer, { timeoutMs: 500 });
    await consumer.unsubscribe();
    consumer.assign([{ topic: 't', partition: 0 }]);
    await world.wait(20_000);
    expect([...world.members]).toEqual([]);
    await consumer.close();
  });
});

test('takes its new partitions even if onRevoked throws', async () => {
  const world = new GroupWorld(4, 4);
  world.assignment = [0, 1].map((partition) => ({ topic: 't', partition }));
  const consumer = world.consumer({
    heartbeatIntervalMs: 20,
    rebalanceListener: {
      onRevoked: () => {
        throw new Error('out of order');
      },
    },
  });
  consumer.subscribe('t');
  await world.run(async () => {
    await pollUntil(consumer, () => consumer.assignment().length === 2);
    world.assignment = [1, 2].map((partition) => ({ topic: 't', partition }));
    world.isRebalancing = true;
    await expect(pollUntil(consumer, () => false)).rejects.toThrow('out of order');
    for (let count = 0; count < 100; count++) await pollProcessed(consumer, { timeoutMs: 100 });
    expect(partitionsOf(consumer)).toEqual([1, 2]);
    await consumer.close();
  });
});

test('a static leader that returns and skips the assignment still joins again when a topic grows (KIP-814)', async () => {
  const simulation = new Simulation(1);
  const broker = new FakeBroker(simulation.node('broker').platform, 'broker');
  const topic = { topicId: 'BBBBBBBBBBBBBBBBBBBBBB', leaderEpochs: [0] };
  broker.topics.set('t', topic);
  const metadata = encodeSubscription(assignors.range, { topics: ['t'], last: [], owned: [], generation: -1, rack: '' });
  broker.handle(findCoordinator, ({ coordinatorKeys }) => ({
    throttleTimeMs: 0,
    coordinators: coordinatorKeys.map((key) => ({ key, nodeId: 1, host: 'broker', port: broker.port, errorCode: 0, errorMessage: null })),
  }));
  broker.handle(joinGroup, () => ({
    throttleTimeMs: 0,
    errorCode: 0,
    generationId: 3,
    protocolType: 'consumer',
    protocolName: 'range',
    leader: 'me',
    skipAssignment: true,
    memberId: 'me',
    members: [{ memberId: 'me', groupInstanceId: 'instance', metadata }],
  }));
  const shared: number[] = [];
  broker.handle(syncGroup, ({ assignments }) => {
    shared.push(assignments.length);
    return { throttleTimeMs: 0, errorCode: 0, protocolType: 'consumer', protocolName: 'range', assignment: encodeAssignment([]) };
  });
  broker.handle(heartbeat, () => ({ throttleTimeMs: 0, errorCode: 0 }));
  const consumer = new Consumer({
    bootstrapServers: 'broker:9092',
    platform: simulation.node('client').platform,
    groupId: 'g',
    groupInstanceId: 'instance',
    enableAutoCommit: false,
    metadataMaxAgeMs: 1_000,
  });
  consumer.subscribe('t');
  const story = async (): Promise<void> => {
    await broker.listen();
    for (let count = 0; count < 10; count++) await pollProcessed(consumer, { timeoutMs: 500 });
    expect(broker.seen.get('JoinGroup')).toBe(1);
    topic.leaderEpochs.push(0);
    for (let count = 0; count < 10; count++) await pollProcessed(consumer, { timeoutMs: 500 });
    expect(broker.seen.get('JoinGroup')).toBe(2);
  };
  await simulation.complete(story());
  expect(shared).toEqual([0, 0]);
});
