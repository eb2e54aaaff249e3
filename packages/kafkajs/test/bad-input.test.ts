/** Input that kafkajs ignores, or reports late and without its name. */
import { expect, test } from 'vitest';
import ours from '../src/index.js';
import { startWorld } from './compare.js';

const kafka = (options = {}) => new ours.Kafka({ brokers: [], ...options });

test.each([
  ['new Kafka: config=undefined: expected an object', () => new ours.Kafka()],
  ["logLevel='error': expected a number", () => kafka({ logLevel: 'error' })],
  ['logCreator=5: expected a function', () => kafka({ logCreator: 5 })],
  ['socketFactory=5: expected a function', () => kafka({ socketFactory: 5 })],
  ['sasl.mechanism=undefined: expected a string', () => kafka({ sasl: { username: 'shop' } })],
  ["partitionAssigners[0]='range': expected a function", () => kafka().consumer({ groupId: 'billing', partitionAssigners: ['range'] })],
  ['restartOnFailure=false: expected a function', () => kafka().consumer({ groupId: 'billing', retry: { restartOnFailure: false } })],
])('refuses %s', (message, create) => {
  expect(create).toThrow(message);
});

test('refuses headers in a Map or a string, and writes nothing', async () => {
  await using world = await startWorld(ours);
  await world.topic('orders');
  const producer = await world.producer();
  for (const headers of [new Map([['trace', '1']]), '{"trace":"1"}'])
    await expect(producer.send({ topic: 'orders', messages: [{ value: '', headers }] })).rejects.toThrow(/headers=.*expected an object/);
  expect(await world.admin.fetchTopicOffsets('orders')).toMatchObject([{ high: '0' }]);
});
