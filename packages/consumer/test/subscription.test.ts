import { describe, expect, test } from 'vitest';
import { ShareConsumer } from '../src/index.js';
import { matchingTopics } from '../src/subscription.js';
import { GroupWorld } from './group-world.js';

const topics = ['orders', 'orders-eu', 'old-orders', '__consumer_offsets'].map((name) => ({ name, isInternal: name.startsWith('__') }));

test('a pattern matches whole names and no internal topics', () => {
  expect(matchingTopics(/orders/, topics)).toEqual(['orders']);
  expect(matchingTopics(/orders.*|old.*/g, topics)).toEqual(['old-orders', 'orders', 'orders-eu']);
  expect(matchingTopics(/.*/, topics)).not.toContain('__consumer_offsets');
});

describe.each([
  ['consumer', (world: GroupWorld) => world.consumer()],
  [
    'share consumer',
    ({ simulation }: GroupWorld) =>
      new ShareConsumer({ bootstrapServers: 'broker:9092', platform: simulation.node('client').platform, groupId: 'g' }),
  ],
])('before its first read, a %s', (_, make) => {
  test('refuses a subscription that drops a topic, until it has unsubscribed', async () => {
    const world = new GroupWorld(1, 1);
    const consumer = make(world);
    await world.run(async () => {
      consumer.subscribe('a');
      expect(() => consumer.subscribe('b')).toThrow(/subscription to 'a'.*one list.*unsubscribe/);
      consumer.subscribe(['a', 'b']);
      await consumer.unsubscribe();
      consumer.subscribe('t');
    });
  });

  test('refuses a second argument', () => {
    expect(() => make(new GroupWorld(1, 1)).subscribe('t', { onAssigned() {} })).toThrow(/one argument.*rebalanceListener/);
  });
});

test('before the first read, a pattern replaces only topics that it matches, and is not replaced', () => {
  const consumer = new GroupWorld(1, 1).consumer();
  consumer.subscribe('orders');
  expect(() => consumer.subscribe({ pattern: /sales.*/ })).toThrow("subscription to 'orders'");
  consumer.subscribe({ pattern: /orders.*/ });
  expect(() => consumer.subscribe('sales')).toThrow('subscription to the pattern /orders.*/');
});

test('after a read, each subscription replaces the last one', async () => {
  const world = new GroupWorld(1, 1);
  const consumer = world.consumer();
  consumer.subscribe('t');
  await world.run(() => consumer.poll({ timeoutMs: 0 }));
  for (const topic of ['a', 'b']) expect(() => consumer.subscribe(topic)).not.toThrow();
});

test.each<[RegExp, boolean]>([
  [/^orders\./, true],
  [/\.eu$/g, true],
  [/^orders\..*/, false],
  [/^orders\.$/, false],
  [/orders\.|t/, false],
  [/sales/, false],
])('a run with the pattern %s fails for a partial match: %s', async (pattern, fails) => {
  const world = new GroupWorld(1, 1);
  world.broker.topics.set('orders.eu', { topicId: 'CCCCCCCCCCCCCCCCCCCCCA', leaderEpochs: [0] });
  const consumer = world.consumer();
  consumer.subscribe({ pattern });
  await world.run(async () => {
    const running = consumer.run({ stopAtEnd: true, eachMessage() {} });
    await (fails ? expect(running).rejects.toThrow("matches only a part of 'orders.eu'") : expect(running).resolves.toBeUndefined());
  });
});

test.each([
  ['seekToEnd', 100],
  ['seekToBeginning', 0],
] as const)('%s is refused before the first assignment, and works in onAssigned', async (seek, position) => {
  const world = new GroupWorld(1, 1);
  world.keepsCommits = true;
  world.commits.push({ partition: 0, offset: 50, generation: 0 });
  const consumer = world.consumer({ rebalanceListener: { onAssigned: (partitions) => consumer[seek](partitions) } });
  consumer.subscribe('t');
  expect(() => consumer[seek]()).toThrow(/autoOffsetReset.*onAssigned/);
  await world.run(async () => {
    await consumer.poll({ timeoutMs: 1_000, maxRecords: 1 }).then((records) => consumer.rewind(records));
    expect(await consumer.position({ topic: 't', partition: 0 })).toBe(position);
  });
});

test('a member that has got no partitions may seek all of them', async () => {
  const world = new GroupWorld(1, 1);
  world.assignment = [];
  const consumer = world.consumer({ rebalanceListener: { onAssigned: () => consumer.seekToEnd() } });
  consumer.subscribe('t');
  await world.run(() => consumer.poll({ timeoutMs: 1_000 }));
  expect(() => consumer.seekToBeginning()).not.toThrow();
});
