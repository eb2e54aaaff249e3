import { ErrorCode } from '@millrace/protocol';
import { initProducerIdApi } from '@millrace/protocol/messages/init-producer-id';
import { expect, test } from 'vitest';
import { ProducerWorld } from './producer-world.js';

const record = { topic: 't', value: 'a' };

/** A producer, with the addresses that it has connected to and the APIs of its requests. */
function observed(world, options = {}) {
  const producer = world.producer(options);
  const seen = { connected: [], apis: [] };
  producer.on('connect', ({ broker }) => seen.connected.push(broker));
  producer.on('request', ({ api }) => seen.apis.push(api));
  return { producer, ...seen };
}

test.each([
  [1, ['broker:9092']],
  [2, ['broker:9092', 'other:9092']],
])('connects only to the bootstrap address and to leader %i', async (leaderId, expected) => {
  const world = new ProducerWorld(1);
  world.topic.leaderIds = [leaderId];
  const { producer, connected } = observed(world);
  await world.run(() => world.addBroker().then(() => producer.send(record)));
  expect([connected, world.identities]).toEqual([expected, 1]);
});

test.each([
  ['a tunnel to the announced address', { addressMap: { 'broker:9092': 'broker:9092' } }, ['broker:9092']],
  ['a load balancer', { bootstrapServers: 'lb:9092', addressMap: { 'lb:9092': 'other:9092' } }, ['lb:9092', 'broker:9092']],
])('writes to the leader behind %s', async (_name, options, expected) => {
  const world = new ProducerWorld(1);
  const { producer, connected } = observed(world, options);
  await world.run(() => world.addBroker().then(() => producer.send(record)));
  expect([connected, world.broker.seen.get('Produce')]).toEqual([expected, 1]);
});

test('counts Produce for the leader in the metrics, although it uses the bootstrap connection', async () => {
  const world = new ProducerWorld(1);
  await world.run(() => world.producer().send(record));
  const samples = world.simulation.node('client').platform.metrics.snapshot();
  const totals = samples.filter(({ attribute }) => attribute === 'request-total');
  const totalOf = (node) => totals.find((sample) => JSON.stringify(sample).includes(node)).value;
  expect([totalOf('node--1'), totalOf('node-1')]).toEqual([3, 1]);
});

test('gets metadata while the leader holds a Produce on the former bootstrap connection', async () => {
  const world = new ProducerWorld(1);
  world.beforeResponse = () => new Promise(() => {});
  const { producer, apis } = observed(world);
  await world.run(async () => {
    void producer.send(record);
    await new Promise((resolve) => world.simulation.after(100, resolve));
    void producer.send({ topic: 'unknown', value: 'b' });
    await new Promise((resolve) => world.simulation.after(20, resolve));
  });
  expect(apis).toEqual(['ApiVersions', 'InitProducerId', 'Metadata', 'ApiVersions', 'Metadata']);
});

test('connects again if the former bootstrap connection is lost', async () => {
  const world = new ProducerWorld(1);
  world.fault = () => (world.requests === 1 ? 'lost response' : undefined);
  await world.run(() => world.producer().send(record));
  expect([world.requests, world.logs[0].values]).toEqual([2, ['a']]);
});

test('reports a denied producer ID, and writes once the permission is given', async () => {
  const world = new ProducerWorld(1);
  let errorCode = ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
  world.broker.handle(initProducerIdApi, () => ({ throttleTimeMs: 0, errorCode, producerId: 7, producerEpoch: 0 }));
  const producer = world.producer();
  await world.run(async () => {
    await expect(producer.send(record)).rejects.toThrow('this user may not write to any topic');
    errorCode = ErrorCode.NONE;
    await producer.send(record);
  });
  expect(world.logs[0].values).toEqual(['a']);
});

test('requests no producer ID without idempotence', async () => {
  const world = new ProducerWorld(1);
  const { producer, apis } = observed(world, { acks: 1 });
  await world.run(() => producer.send(record));
  expect(apis).toEqual(['ApiVersions', 'Metadata', 'Produce']);
});
