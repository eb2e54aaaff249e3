/** JavaScript clients write and read while the nodes of a cluster restart. `rolling-restart.long.test.ts` has the others. */
import './node-22-parts.js';
import kafkajs from 'kafkajs';
import { test } from 'vitest';
import { startMember } from './platformatic-member.js';
import { surviveRollingRestart, type Traffic } from './rolling-restart.js';

// Imported after node-22-parts.js, which must run first.
const platformatic = await import('@platformatic/kafka');

test('kafkajs loses nothing and gets no error while every node restarts', () =>
  surviveRollingRestart(async (bootstrapServers, topic, received): Promise<Traffic> => {
    const kafka = new kafkajs.Kafka({
      brokers: bootstrapServers.split(','),
      logLevel: kafkajs.logLevel.NOTHING,
      connectionTimeout: 60_000,
      retry: { retries: 200, maxRetryTime: 2000 },
    });
    const producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1 });
    const consumer = kafka.consumer({ groupId: 'readers' });
    await consumer.connect();
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({
      eachMessage: ({ message }) => {
        received(message.value!.toString());
        return Promise.resolve();
      },
    });
    await producer.connect();
    return {
      send: async (value) => void (await producer.send({ topic, messages: [{ key: value, value }] })),
      finish: () => producer.disconnect(),
      leave: () => consumer.disconnect(),
      kill: () => void consumer.disconnect(),
    };
  }));

test('@platformatic/kafka loses nothing and gets no error while every node restarts', () =>
  surviveRollingRestart(async (bootstrapServers, topic, received): Promise<Traffic> => {
    const options = {
      clientId: 'rolling-restart',
      bootstrapBrokers: bootstrapServers.split(','),
      retries: 500,
      retryDelay: 100,
      connectTimeout: 60_000,
    };
    const producer = new platformatic.Producer({ ...options, idempotent: true });
    const consumer = new platformatic.Consumer({ ...options, groupId: 'readers', maxWaitTime: 100 });
    const member = await startMember(consumer, topic, ({ value }) => received(value.toString()));
    return {
      ...member,
      async send(value) {
        member.expectNoErrors();
        await producer.send({ messages: [{ topic, key: Buffer.from(value), value: Buffer.from(value) }], acks: -1 });
      },
      finish: () => producer.close(),
    };
  }));
