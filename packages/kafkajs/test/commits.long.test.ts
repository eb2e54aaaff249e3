/** No offset is committed before its handler has finished, whatever happens meanwhile. */
import { startCluster } from '@millrace/broker';
import { expect, test } from 'vitest';
import ours from '../src/index.js';
import { gate, nextEvent, outcome, range, read, startWorld, until } from './compare.js';

const quickHeartbeats = { 'group.consumer.heartbeat.interval.ms': 50, 'group.consumer.min.heartbeat.interval.ms': 50 };

/** Starts a consumer whose handler waits at offset 1 of partition 0. */
async function blocked(world, options = {}, run = {}) {
  const consumer = await world.consumer('orders', options);
  const [entered, release] = [gate(), gate()];
  const done: string[] = [];
  await consumer.run({
    ...run,
    async eachMessage({ partition, message }) {
      if (partition === 0 && message.offset === '1') {
        entered.open();
        await release;
      }
      done.push(`${partition}:${message.offset}`);
    },
  });
  await entered;
  return { consumer, release, done };
}

test('commits only the finished messages of a partition while another one commits, and keeps its session', async () => {
  await using world = await startWorld(ours);
  await world.topic('orders', 2, 3);
  const { consumer, release } = await blocked(world, {}, { partitionsConsumedConcurrently: 2 });
  await (await world.producer()).send({ topic: 'orders', messages: [0, 1].map((partition) => ({ partition, value: '' })) });
  await until(async () => (await world.committed('orders'))[1] === '4');
  await nextEvent(consumer, 'HEARTBEAT');
  await nextEvent(consumer, 'HEARTBEAT');
  expect(await world.committed('orders')).toEqual(['1', '4']);
  release.open();
  await until(async () => (await world.committed('orders'))[0] === '4');
});

test('waits for the handler when it stops, and begins no other message', async () => {
  await using world = await startWorld(ours);
  await world.topic('orders', 1, 4);
  const { consumer, release, done } = await blocked(world);
  const stopped = consumer.stop();
  await nextEvent(consumer, 'HEARTBEAT');
  expect(await world.committed('orders')).toEqual(['-1']);
  release.open();
  await stopped;
  expect([done, await world.committed('orders')]).toEqual([['0:0', '0:1'], ['2']]);
});

test.each([undefined, 'consumer'])(
  'hands partitions over after the handler, without a gap or a repeat, with groupProtocol %s',
  async (groupProtocol) => {
    await using world = await startWorld(ours, quickHeartbeats);
    await world.topic('orders', 2, 4);
    const { consumer, release, done } = await blocked(world, { groupProtocol });
    const rebalancing = nextEvent(consumer, 'REBALANCING');
    const second = await world.consumer('orders', { groupProtocol });
    const assigned = gate();
    second.on(second.events.GROUP_JOIN, ({ payload }) => payload.memberAssignment.orders && assigned.open());
    const joined = second.run({ eachMessage: async ({ partition, message }) => void done.push(`${partition}:${message.offset}`) });
    await (groupProtocol ? joined : until(async () => (await second.describeGroup()).members.length === 2));
    // From the second of these on, the first member knows of the rebalance.
    const heartbeats = { count: 0 };
    consumer.on(consumer.events.REQUEST, ({ payload }) => payload.apiName.endsWith('Heartbeat') && heartbeats.count++);
    await until(() => heartbeats.count >= 3);
    expect(Number((await world.committed('orders'))[0])).toBeLessThanOrEqual(1);
    release.open();
    await Promise.all([rebalancing, joined, assigned]);
    await until(async () => (await world.committed('orders')).join() === '4,4');
    expect(done.toSorted()).toEqual(range(2).flatMap((partition) => range(4).map((offset) => `${partition}:${offset}`)));
  },
);

test('commits nothing of a handler that the group has given up on', async () => {
  await using world = await startWorld(ours);
  await world.topic('orders', 1, 4);
  const { consumer, release, done } = await blocked(world, { rebalanceTimeout: 1000 });
  expect((await read(await world.consumer('orders', { rebalanceTimeout: 1000 }), 4)).length).toBe(4);
  // The group is empty now, and would accept a commit without a generation.
  const rejoined = nextEvent(consumer, 'GROUP_JOIN');
  release.open();
  await rejoined;
  await consumer.stop();
  expect([done, await world.committed('orders')]).toEqual([['0:0', '0:1'], ['4']]);
});

test.each(['isRunning', 'heartbeat'])('does not resolve a batch whose handler has returned early because of %s', async (helper) => {
  await using world = await startWorld(ours);
  await world.topic('orders', 1, 4);
  const consumer = await world.consumer('orders');
  const entered = gate();
  await consumer.run({
    async eachBatch({ resolveOffset, isRunning, heartbeat }) {
      resolveOffset('0');
      entered.open();
      await until(() =>
        helper === 'isRunning'
          ? !isRunning()
          : heartbeat().then(
              () => false,
              ({ type }) => type === 'REBALANCE_IN_PROGRESS',
            ),
      );
      if (helper === 'heartbeat') void consumer.stop();
    },
  });
  await entered;
  if (helper === 'heartbeat') await (await world.consumer('orders')).run({ autoCommit: false, eachMessage: async () => {} });
  await consumer.stop();
  expect(await world.committed('orders')).toEqual(['1']);
});

test('keeps the offset of a seek when the handler of the old batch returns', async () => {
  await using world = await startWorld(ours);
  await world.topic('orders', 1, 4);
  const consumer = await world.consumer('orders');
  const ended = nextEvent(consumer, 'END_BATCH_PROCESS');
  await consumer.run({
    async eachBatch({ pause, resolveOffset }) {
      pause();
      consumer.seek({ topic: 'orders', partition: 0, offset: '1' });
      resolveOffset('3');
    },
  });
  await ended;
  await consumer.stop();
  expect(await world.committed('orders')).toEqual(['1']);
});

test('applies a seek to the next assignment if the group has refused its commit', async () => {
  await using world = await startWorld(ours);
  await world.topic('orders', 1, 4);
  const { consumer, release, done } = await blocked(world, { rebalanceTimeout: 1000 });
  await read(await world.consumer('orders', { rebalanceTimeout: 1000 }), 4);
  consumer.seek({ topic: 'orders', partition: 0, offset: '3' });
  await (await world.producer()).send({ topic: 'orders', messages: [{ value: '' }] });
  release.open();
  await until(() => done.includes('0:4'));
  expect(done).toEqual(['0:0', '0:1', '0:3', '0:4']);
});

test.each([true, false])('applies a seek only once across rebalances, with autoCommit %s', async (autoCommit) => {
  await using world = await startWorld(ours);
  await world.topic('orders', 1, 4);
  await world.admin.setOffsets({ groupId: 'billing', topic: 'orders', partitions: [{ partition: 0, offset: '4' }] });
  const isVisitor = ({ memberId }) => memberId.startsWith('visitor');
  // The first member keeps the partition.
  const partitionAssigners = [
    (parts) => {
      const assigner = ours.PartitionAssigners.roundRobin(parts);
      const without = ours.AssignerProtocol.MemberAssignment.encode({ version: 0, assignment: {} });
      const assign = async ({ members, topics }) => [
        ...(await assigner.assign({ members: members.filter((member) => !isVisitor(member)), topics })),
        ...members.filter(isVisitor).map(({ memberId }) => ({ memberId, memberAssignment: without })),
      ];
      return { ...assigner, assign };
    },
  ];
  const consumer = await world.consumer('orders', { partitionAssigners });
  const seen: string[] = [];
  const rebalance = async () => {
    const joined = nextEvent(consumer, 'GROUP_JOIN');
    const other = await world.consumer('orders', { partitionAssigners }, world.kafka({ clientId: 'visitor' }));
    await Promise.all([other.run({ eachMessage: async () => {} }), joined]);
    const joinedAlone = nextEvent(consumer, 'GROUP_JOIN');
    await Promise.all([other.stop(), joinedAlone]);
  };
  await consumer.run({ autoCommit, eachMessage: async ({ message }) => void seen.push(message.offset) });
  consumer.pause([{ topic: 'orders' }]);
  consumer.seek({ topic: 'orders', partition: 0, offset: '2' });
  await rebalance();
  consumer.resume([{ topic: 'orders' }]);
  const producer = await world.producer();
  await producer.send({ topic: 'orders', messages: [{ value: '' }] });
  await until(() => seen.includes('4'));
  await consumer.commitOffsets([{ topic: 'orders', partition: 0, offset: '5' }]);
  await rebalance();
  await producer.send({ topic: 'orders', messages: [{ value: '' }] });
  await until(() => seen.includes('5'));
  expect(seen).toEqual(['2', '3', '4', '5']);
});

test.each([
  ['-1', '4'],
  ['-2', '0'],
])('commits a seek to %s before the next message', async (offset, expected) => {
  await using world = await startWorld(ours);
  await world.topic('orders', 1, 4);
  await world.admin.setOffsets({ groupId: 'billing', topic: 'orders', partitions: [{ partition: 0, offset: '2' }] });
  const consumer = await world.consumer('orders');
  const committed = nextEvent(consumer, 'COMMIT_OFFSETS');
  const running = consumer.run({ eachMessage: async () => {} });
  consumer.pause([{ topic: 'orders' }]);
  consumer.seek({ topic: 'orders', partition: 0, offset });
  await Promise.all([running, committed]);
  expect(await world.committed('orders')).toEqual([expected]);
});

test('stores where a new group began, so that a crash at its first message skips nothing', async () => {
  await using world = await startWorld(ours);
  await world.topic('orders', 1, 4);
  const consumer = await world.consumer([]);
  await consumer.subscribe({ topic: 'orders' });
  const crashed = nextEvent(consumer, 'CRASH');
  await consumer.run({ eachMessage: () => Promise.reject(new TypeError('bug')) });
  const producer = await world.producer();
  await nextEvent(consumer, 'FETCH');
  await producer.send({ topic: 'orders', messages: [{ value: '' }] });
  await crashed;
  expect(await world.committed('orders')).toEqual(['4']);
});

test('commits nothing without a handler', async () => {
  await using world = await startWorld(ours);
  await world.topic('orders', 1, 4);
  const consumer = await world.consumer('orders');
  const fetched = nextEvent(consumer, 'FETCH');
  await consumer.run();
  await fetched;
  await nextEvent(consumer, 'HEARTBEAT');
  await consumer.stop();
  expect(await world.committed('orders')).toEqual(['-1']);
});

test('cannot commit a transaction that lacks a message, and goes on after the abort', async () => {
  await using world = await startWorld(ours);
  await world.topic('orders');
  const producer = await world.producer({ transactionalId: 'one' });
  const first = await producer.transaction();
  await first.send({ topic: 'orders', messages: [{ value: 'debit' }] });
  const failed = outcome(() => first.send({ topic: 'orders', messages: [{ value: Buffer.alloc(2e6) }] }));
  await expect(first.commit()).rejects.toThrow('can only be aborted');
  expect(await failed).toMatchObject({ rejects: { type: 'MESSAGE_TOO_LARGE' } });
  await first.abort();
  const second = await producer.transaction();
  await Promise.all([second.send({ topic: 'orders', messages: [{ value: 'whole' }] }), second.commit()]);
  expect((await read(await world.consumer('orders'), 1)).map(({ value }) => String(value))).toEqual(['whole']);
});

test('writes each message once and processes all of them while a broker is killed', async () => {
  const cluster = await startCluster({ logLevel: 'silent', properties: { 'offsets.topic.num.partitions': 1 } });
  await using world = await startWorld(ours, {}, cluster);
  await world.topic('orders', 3);
  const producer = await world.producer({ idempotent: true });
  const consumer = await world.consumer('orders');
  const seen = new Map();
  await consumer.run({
    eachMessage: async ({ partition, message }) => void seen.set(`${partition}:${message.offset}`, `${partition}:${message.value}`),
  });
  const sends = range(30).map((value) =>
    producer.send({ topic: 'orders', messages: range(3).map((partition) => ({ partition, value: `${value}` })) }),
  );
  await sends[10];
  const [{ partitions }] = (await world.admin.fetchTopicMetadata({ topics: ['__consumer_offsets'] })).topics;
  cluster.nodes[partitions[0].leader - 1].kill();
  await Promise.all(sends);
  await until(async () => (await world.committed('orders')).join() === '30,30,30');
  expect([...seen.keys()]).toEqual([...seen.values()]);
  expect(seen.size).toBe(90);
});

test.each(['crash', 'rebalance'])('stores where a new group began in a partition that no handler has had before a %s', async (event) => {
  await using world = await startWorld(ours);
  await world.topic('orders', 2, 4);
  const consumer = await world.consumer([]);
  await consumer.subscribe({ topic: 'orders' });
  await consumer.run({ eachMessage: () => Promise.reject(new TypeError('bug')) });
  consumer.pause([{ topic: 'orders', partitions: [1] }]);
  await new Promise((resolve) => consumer.on(consumer.events.REQUEST, ({ payload }) => payload.apiName === 'Fetch' && resolve()));
  const ended = nextEvent(consumer, event === 'crash' ? 'CRASH' : 'GROUP_JOIN');
  const messages = (event === 'crash' ? [0, 1] : [1]).map((partition) => ({ partition, value: '' }));
  await (await world.producer()).send({ topic: 'orders', messages });
  if (event === 'rebalance') await (await world.consumer('orders')).run();
  await ended;
  expect(await world.committed('orders')).toEqual(['4', '4']);
});

test('replaces the commit of a seek beyond the end, which would skip later messages', async () => {
  await using world = await startWorld(ours);
  await world.topic('orders', 1, 4);
  const consumer = await world.consumer([]);
  await consumer.subscribe({ topic: 'orders' });
  await consumer.run({ eachMessage: async () => {} });
  consumer.seek({ topic: 'orders', partition: 0, offset: '9' });
  await until(async () => (await world.committed('orders'))[0] === '4');
  await consumer.stop();
  expect(await world.committed('orders')).toEqual(['4']);
});

test('does not repeat a message that is resolved during the commit of its batch', async () => {
  await using world = await startWorld(ours);
  await world.topic('orders', 1, 3);
  const consumer = await world.consumer('orders');
  const starts: string[] = [];
  await consumer.run({
    eachBatchAutoResolve: false,
    async eachBatch({ batch, resolveOffset }) {
      if (starts.push(batch.firstOffset()) > 1) return resolveOffset('2');
      resolveOffset('0');
      void nextEvent(consumer, 'COMMIT_OFFSETS').then(() => resolveOffset('1'));
    },
  });
  await until(() => starts.length > 1);
  expect(starts).toEqual(['0', '2']);
});
