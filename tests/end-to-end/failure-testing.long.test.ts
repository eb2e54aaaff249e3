/** The faults and the waiting calls of the embedded broker, with whole clients. */
import { startBroker, startCluster } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import { expect, test } from 'vitest';
import { quickGroups, scramLogin, securedClient, startSecuredBroker } from '../runtimes/secured-broker.js';

const properties = {
  ...quickGroups,
  'offsets.topic.num.partitions': 1,
  'transaction.state.log.num.partitions': 1,
  'share.coordinator.state.topic.num.partitions': 1,
};
const [topic, groupId, timeoutMs] = ['orders', 'billing', 300_000];
const clientOf = ({ bootstrapServers }) => new Kafka({ bootstrapServers, logLevel: 'silent', retryBackoffMs: 10 });
const stored = async (broker) => (await broker.readRecords({ topic, timeoutMs })).map(({ valueText }) => valueText);

test.each(['classic', 'consumer'])(
  'redelivers uncommitted records after a rebalance and an eviction in a %s group',
  async (groupProtocol) => {
    await using broker = await startBroker({ properties });
    await using producer = clientOf(broker).producer();
    await producer.send({ topic, value: 'a' });
    const classic = groupProtocol === 'classic' && { heartbeatIntervalMs: 50, partitionAssignors: ['range'] };
    const options = { groupId, groupProtocol, clientId: 'worker', autoOffsetReset: 'earliest', enableAutoCommit: false, ...classic };
    await using consumer = clientOf(broker).consumer(options);
    consumer.subscribe(topic);
    const delivery = () => expect.poll(async () => [...(await consumer.poll({ timeoutMs: 50 }))].length).toBe(1);
    await delivery();
    await broker.faults.rebalance({ groupId });
    await delivery();
    await expect(broker.faults.evictMember({ groupId, clientId: 'other', timeoutMs: 0 })).rejects.toThrow(
      'has no client other, only worker',
    );
    await broker.faults.evictMember({ groupId, clientId: 'worker' });
    await delivery();
    await Promise.all([broker.waitForConsumed({ groupId, topic, timeoutMs }), consumer.commit()]);
  },
);

test('waits for the acknowledgements of a share group, whose first record chaos delivers again', async () => {
  await using broker = await startBroker({ properties });
  await using admin = clientOf(broker).admin();
  await admin.alterConfigs([{ type: 'group', name: groupId, changes: [{ name: 'share.auto.offset.reset', value: 'earliest' }] }]);
  await using producer = clientOf(broker).producer({ transactionalId: 'shop' });
  await producer.transaction((transaction) => transaction.send({ topic, value: 'a' }));
  broker.faults.chaos({ seed: 1, rate: 0 });
  await using consumer = clientOf(broker).shareConsumer({ groupId });
  consumer.subscribe(topic);
  const seen = [];
  const running = consumer.run({ eachMessage: ({ message }) => void seen.push(message.valueText) });
  await broker.waitForConsumed({ groupId, topic, timeoutMs });
  expect(seen).toEqual(['a', 'a']);
  await broker.faults.evictMember({ groupId });
  await producer.transaction((transaction) => transaction.send({ topic, value: 'b' }));
  await broker.waitForConsumed({ groupId, topic, timeoutMs });
  expect(seen.at(-1)).toBe('b');
  await Promise.all([consumer.stop(), running]);
});

test.each([1, 2])('times out a transaction of version %i, and skips its records and all markers', async (level) => {
  await using broker = await startBroker({ properties });
  await using admin = clientOf(broker).admin();
  if (level === 1) await admin.updateFeatures([{ feature: 'transaction.version', level, type: 'safe-downgrade' }]);
  await using producer = clientOf(broker).producer({ transactionalId: 'shop', compression: 'gzip' });
  await producer.transaction((transaction) => transaction.send({ topic, value: 'committed' }));
  expect(await stored(broker)).toEqual(['committed']);
  await admin.alterConsumerGroupOffsets(groupId, [{ topic, partition: 0, offset: 1 }]);
  const whileOpen = [];
  const late = producer.transaction(async (transaction) => {
    await transaction.send({ topic, value: 'late' });
    whileOpen.push(await stored(broker), await broker.waitForConsumed({ groupId, topic, timeoutMs: 0 }).catch(String));
    await broker.faults.timeOutTransaction({ transactionalId: 'shop', timeoutMs });
  });
  await expect(late).rejects.toThrow('took longer than transactionTimeoutMs');
  expect(whileOpen).toEqual([['committed'], expect.stringContaining('orders-0 has an open transaction from offset 2')]);
  await broker.waitForConsumed({ groupId, topic, timeoutMs });
  expect(await stored(broker)).toEqual(['committed']);
});

test('skips compacted and deleted records', async () => {
  await using broker = await startBroker({ properties: { ...properties, 'log.cleaner.backoff.ms': 20, 'log.initial.task.delay.ms': 0 } });
  await using admin = clientOf(broker).admin();
  const configs = { 'cleanup.policy': 'compact,delete', 'retention.ms': '-1', 'segment.ms': '1', 'min.cleanable.dirty.ratio': '0' };
  await admin.createTopics([{ topic, partitions: 1, configs }]);
  await using producer = clientOf(broker).producer();
  for (const [index, key] of ['a', 'b', 'b', 'c'].entries())
    await producer.send({ topic, key, value: key + index, timestamp: 1000 * (index + 1) });
  await expect.poll(() => stored(broker)).toEqual(['a0', 'b2', 'c3']);
  await admin.alterConsumerGroupOffsets(groupId, [{ topic, partition: 0, offset: 1 }]);
  await expect(broker.waitForConsumed({ groupId, topic, timeoutMs: 0 })).rejects.toThrow(
    'orders-0 is committed up to offset 1 and ends at 4',
  );
  await admin.deleteRecords([{ topic, partition: 0, beforeOffset: 4 }]);
  await broker.waitForConsumed({ groupId, topic, timeoutMs: 0 });
  expect(await stored(broker)).toEqual([]);
});

test('works with TLS and SASL, also before the authentication', async () => {
  await using broker = await startSecuredBroker();
  const faults = ['ApiVersions', 'Produce'].map((api) => broker.faults.inject({ api, times: 1, delayMs: 1, dropResponse: true }));
  await using producer = new Kafka({ ...securedClient(broker), sasl: scramLogin, logLevel: 'silent' }).producer({
    enableIdempotence: false,
  });
  await producer.send({ topic, value: 'a' });
  expect([faults.map(({ count }) => count), await stored(broker)]).toEqual([
    [1, 1],
    ['a', 'a'],
  ]);
});

test('spares the traffic between brokers, moves leaders, and keeps its rules through a restart', async () => {
  // A busy machine must not look like a dead broker.
  const patient = { 'broker.session.timeout.ms': 20_000, 'controller.quorum.fetch.timeout.ms': 20_000 };
  await using cluster = await startCluster({ nodes: 2, controllers: 1, logLevel: 'silent', properties: { ...properties, ...patient } });
  const ofBrokers = ['Fetch', 'AddPartitionsToTxn'].map((api) => cluster.faults.inject({ api, dropRequest: true }));
  await using producer = clientOf(cluster).producer({ transactionalId: 'shop' });
  await producer.transaction((transaction) => transaction.send({ topic, value: 'a' }));
  const moved = await cluster.faults.moveLeader({ topic, timeoutMs });
  await producer.transaction((transaction) => transaction.send({ topic, value: 'b' }));
  expect(await stored(cluster)).toEqual(['a', 'b']);
  expect(await cluster.faults.moveLeader({ topic, timeoutMs })).toBe(3 - moved);
  const lost = cluster.faults.inject({ api: 'Produce', times: 1, dropResponse: true });
  await cluster.nodes[0].stop();
  await cluster.nodes[0].start();
  expect(await cluster.faults.moveLeader({ topic, to: 1, timeoutMs })).toBe(1);
  await using plain = clientOf(cluster).producer({ enableIdempotence: false });
  await plain.send({ topic, value: 'c' });
  expect(await stored(cluster)).toEqual(['a', 'b', 'c', 'c']);
  expect([lost, ...ofBrokers].map(({ count }) => count)).toEqual([1, 0, 0]);
});
