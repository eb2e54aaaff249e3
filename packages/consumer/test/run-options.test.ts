import { expect, test } from 'vitest';
import { GroupWorld } from './group-world.js';

const eachMessage = (): void => {};
const eachBatch = (): void => {};
const producer = { send() {}, transaction() {} };
const deadLetter = { topic: 'dead', producer };
const retryTopics = [{ topic: 'retry', delayMs: 1 }];

test.each<[string, unknown]>([
  ['expected { eachMessage } or { eachBatch }', null],
  ['expected { eachMessage } or { eachBatch }', eachMessage],
  ['expected either eachMessage or eachBatch', {}],
  ['expected either eachMessage or eachBatch', { eachMessage, eachBatch }],
  ['eachBatch: expected a function', { eachBatch: 5 }],
  ['eachBatchAutoResolve needs eachBatch', { eachMessage, eachBatchAutoResolve: true }],
  ['eachBatchAutoResolve=0: expected true or false', { eachBatch, eachBatchAutoResolve: 0 }],
  ['eachBatchAutoResolve: false cannot be used with transaction', { eachBatch, eachBatchAutoResolve: false, transaction: {} }],
  ['deadLetter needs eachMessage', { eachBatch, deadLetter }],
  ['deadLetter: expected { topic, producer }', { eachMessage, deadLetter: null }],
  ['deadLetter: expected { topic, producer }', { eachMessage, deadLetter: { topic: '', producer } }],
  ['deadLetter.producer: expected a Producer or a function', { eachMessage, deadLetter: { topic: 'dead', producer: {} } }],
  ['recordsConcurrentlyProcessed needs eachMessage', { eachBatch, recordsConcurrentlyProcessed: 2 }],
  ['leave out partitionsConcurrentlyProcessed', { eachMessage, recordsConcurrentlyProcessed: 2, partitionsConcurrentlyProcessed: 2 }],
  ['readAheadBytes needs recordsConcurrentlyProcessed', { eachMessage, readAheadBytes: 5 }],
  ['transaction: expected a Producer with a transactionalId', { eachMessage, transaction: {} }],
  ['cannot be used with transaction', { eachMessage, transaction: producer, partitionsConcurrentlyProcessed: 2 }],
  ['callsPerTransaction needs transaction', { eachMessage, callsPerTransaction: 10 }],
  ['callsPerTransaction=0: expected a whole number of at least 1', { eachMessage, transaction: producer, callsPerTransaction: 0 }],
  ['retryTopics needs the same producer in deadLetter', { eachMessage, transaction: { ...producer }, retryTopics, deadLetter }],
  ['retryTopics: expected a list', { eachMessage, retryTopics: 'retry', deadLetter }],
  ['retryTopics needs deadLetter', { eachMessage, retryTopics }],
  ["topic 'dead' is used twice", { eachMessage, retryTopics: [{ topic: 'dead', delayMs: 1 }], deadLetter }],
  ['retryTopics[0].delayMs', { eachMessage, retryTopics: [{ topic: 'retry', delayMs: -1 }], deadLetter }],
])('run refuses its options with: %s', async (message, options) => {
  const world = new GroupWorld(1, 1);
  const consumer = world.consumer();
  consumer.subscribe('t');
  await expect(world.run(async () => consumer.run(options as never))).rejects.toThrow(message);
});
