import { expect, test } from 'vitest';
import { ProducerWorld } from './producer-world.js';

test.each([
  [1, ['broker:9092', 'broker:9092']],
  [2, ['broker:9092', 'other:9092']],
])('connects only to the bootstrap address and to leader %i', async (leaderId, expected) => {
  const world = new ProducerWorld(1);
  world.topic.leaderIds = [leaderId];
  const producer = world.producer();
  const connected = [];
  producer.on('connect', ({ broker }) => connected.push(broker));
  await world.run(() => world.addBroker().then(() => producer.send({ topic: 't', value: 'a' })));
  expect(connected).toEqual(expected);
});
