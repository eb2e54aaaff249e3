/** Calls that do not fit their arguments or the state of the consumer fail with a message that names the remedy. */
import { expect, test } from 'vitest';
import { type Consumer, type ConsumerOptions, ShareConsumer, type ShareConsumerOptions } from '../src/index.js';
import { GroupWorld } from './group-world.js';

const partition = { topic: 't', partition: 0 };
const eachMessage = (): void => {};
const transaction = { transaction: async () => {} };
const committed = { isolationLevel: 'read_committed' } as const;

test.each<[string, object]>([
  ["isolationLevel='committed': expected", { isolationLevel: 'committed' }],
  ['expected at least one assignor', { partitionAssignors: [] }],
  ["unknown assignor 'random'", { partitionAssignors: ['random'] }],
  ["two assignors have the name 'range'", { partitionAssignors: ['range', { name: 'range' }] }],
  ["groupProtocol='new': expected", { groupProtocol: 'new' }],
  ['groupInstanceId', { groupInstanceId: '' }],
  ['groupInstanceId', { groupInstanceId: 5 }],
  ['expected less than sessionTimeoutMs', { heartbeatIntervalMs: 6_000, sessionTimeoutMs: 6_000 }],
])('a consumer refuses its options with: %s', (message, options) => {
  expect(() => new GroupWorld(1, 1).consumer(options)).toThrow(message);
});

test.each<[string, unknown]>([
  ['expected at least one topic', []],
  ['is not a topic name', ['t', '']],
  ['is not a topic name', [5]],
  ['null is not a topic, a list of topics or { pattern }', null],
  ['use { pattern: /t/ }', /t/],
  ['Coming from kafkajs', { topic: 't' }],
  ['Coming from kafkajs', { topics: ['t'] }],
  ["pattern: '' is not a RegExp", { pattern: '' }],
  ['pattern: 5 is not a RegExp', { pattern: 5 }],
])('subscribe says: %s', (message, topics) => {
  expect(() => new GroupWorld(1, 1).consumer().subscribe(topics as never)).toThrow(message);
});

type State = 'new' | 'subscribed' | 'assigned' | 'running';

test.each<[string, State, Partial<ConsumerOptions>, (consumer: Consumer) => unknown]>([
  ['run: subscribe to topics or assign partitions first', 'new', {}, (consumer) => consumer.run({ eachMessage })],
  ['run: this consumer is running already', 'running', {}, (consumer) => consumer.run({ eachMessage })],
  ['run: transaction needs subscribe', 'assigned', committed, (consumer) => consumer.run({ eachMessage, transaction })],
  [
    "needs a consumer with isolationLevel: 'read_committed'",
    'subscribed',
    { isolationLevel: 'read_uncommitted' },
    (consumer) => consumer.run({ eachMessage, transaction }),
  ],
  ['enforceRebalance: expected the reason as a string', 'subscribed', {}, (consumer) => consumer.enforceRebalance(5 as never)],
  ['enforceRebalance: subscribe to topics first', 'assigned', {}, (consumer) => consumer.enforceRebalance()],
  ["requires groupProtocol 'classic'", 'subscribed', { groupProtocol: 'consumer' }, (consumer) => consumer.enforceRebalance()],
  ['consumedOffsets: the consumer commits by itself', 'subscribed', {}, (consumer) => consumer.consumedOffsets()],
  ['consumedOffsets: run has not finished', 'running', { enableAutoCommit: false }, (consumer) => consumer.consumedOffsets()],
  ['lag: t-0 is not assigned to this consumer', 'subscribed', {}, (consumer) => consumer.lag(partition)],
  ['for await: this consumer processes records with run', 'running', {}, (consumer) => consumer.records().next()],
  ['committed: the option groupId is required', 'assigned', { groupId: undefined }, (consumer) => consumer.committed([partition])],
  ['commit: ', 'assigned', {}, (consumer) => consumer.commit([{ ...partition, offset: -5 }])],
])('a consumer says: %s', async (message, state, options, call) => {
  const world = new GroupWorld(1, 1);
  const consumer = world.consumer(options);
  await world.run(async () => {
    if (state === 'assigned') consumer.assign([partition]);
    else if (state !== 'new') consumer.subscribe('t');
    if (state === 'running') void consumer.run({ eachMessage });
    await expect(async () => call(consumer)).rejects.toThrow(message);
    await consumer.close();
  });
});

test('commit is refused while the transactions of a run commit the offsets', async () => {
  const world = new GroupWorld(1, 1);
  const consumer = world.consumer(committed);
  consumer.subscribe('t');
  await world.run(async () => {
    void consumer.run({ eachMessage, transaction });
    await expect(consumer.commit()).rejects.toThrow('the transactions of this run commit the offsets');
    await consumer.close();
  });
});

const explicit = { shareAcknowledgementMode: 'explicit' } as const;
const record = { ...partition, offset: 0 };

test.each<[string, State | 'closed', Partial<ShareConsumerOptions>, (consumer: ShareConsumer) => unknown]>([
  ['share groups have no patterns', 'new', {}, (consumer) => consumer.subscribe({ pattern: /t/ } as never)],
  ['poll: subscribe to topics first', 'new', {}, (consumer) => consumer.poll()],
  ['commit: the consumer is closed', 'closed', {}, (consumer) => consumer.commit()],
  ['poll: this consumer processes records with run', 'running', {}, (consumer) => consumer.poll()],
  ['run: eachMessage: expected a function', 'subscribed', {}, (consumer) => consumer.run({} as never)],
  ["requires shareAcknowledgementMode 'explicit'", 'subscribed', {}, (consumer) => consumer.acknowledge(record)],
  ['run acknowledges the records itself', 'running', explicit, (consumer) => consumer.acknowledge(record)],
  ["type 'drop': expected", 'subscribed', explicit, (consumer) => consumer.acknowledge(record, 'drop' as never)],
  ['not a record of the last poll', 'subscribed', explicit, (consumer) => consumer.acknowledge(record)],
  ['the previous poll has not ended', 'subscribed', {}, (consumer) => Promise.all([consumer.poll().catch(() => {}), consumer.poll()])],
])('a share consumer says: %s', async (message, state, options, call) => {
  const world = new GroupWorld(1, 1);
  const { platform } = world.simulation.node('client');
  const consumer = new ShareConsumer({ bootstrapServers: 'broker:9092', platform, groupId: 'g', ...options });
  await world.run(async () => {
    if (state !== 'new') consumer.subscribe('t');
    // This broker knows no share groups, so the run fails at its first response.
    if (state === 'running') consumer.run({ eachMessage }).catch(() => {});
    if (state === 'closed') await consumer.close();
    await expect(async () => call(consumer)).rejects.toThrow(message);
    await consumer.close();
  });
});
