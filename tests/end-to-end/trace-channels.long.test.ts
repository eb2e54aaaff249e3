/** The tracing channels of the clients, as a subscriber of `node:diagnostics_channel` sees them. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { tracingChannel } from 'node:diagnostics_channel';
import { Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { startBroker, type RunningBroker } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import { consumerStream } from '@millrace/client/node-streams';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { pollProcessed } from '../settings/poll-processed.js';

const SUCCEEDED = 'start end asyncStart asyncEnd';
const FAILED = 'start end error asyncStart asyncEnd';
const orders = { topic: 'orders', partition: 0 };
let broker: RunningBroker;
let kafka: Kafka;

beforeAll(async () => {
  const properties = { 'group.share.heartbeat.interval.ms': 100, 'group.share.min.heartbeat.interval.ms': 100 };
  broker = await startBroker({ logLevel: 'silent', properties });
  kafka = new Kafka({ bootstrapServers: broker.bootstrapServers, clientId: 'shop', logLevel: 'silent' });
  const producer = kafka.producer({ lingerMs: 60_000 });
  void producer.sendBatch('orders', [{ key: 'ann', value: 'lamp' }, { value: 'book' }]);
  await producer.close();
});
afterAll(() => broker.stop());

/** Returns the contexts, each with the names of its `events`. */
function watch(name: string, onStart = (_context) => {}) {
  const contexts = [];
  const note = (event: string) => (context) => void (context.events += ` ${event}`);
  const start = (context) => (contexts.push(Object.assign(context, { events: 'start' })), onStart(context));
  const subscribers = { start, end: note('end'), error: note('error'), asyncStart: note('asyncStart'), asyncEnd: note('asyncEnd') };
  const channel = tracingChannel(`millrace:${name}`);
  channel.subscribe(subscribers);
  onTestFinished(() => void channel.unsubscribe(subscribers));
  return contexts;
}

function member(groupId: string, options = {}, topic = 'orders') {
  const consumer = kafka.consumer({ groupId, autoOffsetReset: 'earliest', ...options });
  consumer.subscribe(topic);
  onTestFinished(() => consumer.close());
  return consumer;
}

const poll = async (consumer) => (await pollProcessed(consumer, { timeoutMs: 60_000 })).records;

test('send has the outcome, replaces the trace headers of a consumed record, and leaves unawaited failures to onError', async () => {
  const sends = watch('send', ({ addedHeaders }) => addedHeaders.push(['trace', '7']));
  const errors = [];
  const producer = kafka.producer({ onError: (error) => errors.push(error.name) });
  await producer.send({ topic: 'echo', key: 'ann', value: 'lamp' });
  const consumer = member('echo', {}, 'echo');
  await producer.send((await poll(consumer))[0]);
  const [again] = await poll(consumer);
  expect([again.keyText, again.valueText, again.headers.map(({ key }) => key)]).toEqual(['ann', 'lamp', ['trace']]);
  void producer.send({ topic: 'echo', value: new Uint8Array(2_000_000) });
  await producer.close();
  await expect.poll(() => errors).toEqual(['MESSAGE_TOO_LARGE']);
  expect(sends).toMatchObject([
    { events: SUCCEEDED, clientId: 'shop', record: { value: 'lamp' }, result: { offset: 0 } },
    { events: SUCCEEDED, result: { offset: 1 } },
    { events: FAILED, error: { name: 'MESSAGE_TOO_LARGE' } },
  ]);
});

test('send refuses a header of a subscriber that is neither text nor bytes', async () => {
  const sends = watch('send', ({ addedHeaders }) => addedHeaders.push(['trace', 7]));
  await using producer = kafka.producer();
  await expect(producer.send({ topic: 'echo', value: '' })).rejects.toThrow("header 'trace': expected a string");
  expect(sends).toMatchObject([{ events: FAILED }]);
});

/** Each reads until `handle` resolves with true. */
const ways = {
  run: (consumer, handle, options = {}) =>
    consumer.run({ ...options, eachMessage: async ({ message }) => (await handle(message)) && void consumer.stop() }),
  'run by key': (consumer, handle) => ways.run(consumer, handle, { recordsConcurrentlyProcessed: 2 }),
  eachBatch: (consumer, handle) =>
    consumer.run({ eachBatch: ({ messages }) => Promise.all(messages.map(handle)).then(() => void consumer.stop()) }),
  async poll(consumer, handle) {
    for (const record of await pollProcessed(consumer, { timeoutMs: 60_000 })) await handle(record);
    await consumer.poll({ timeoutMs: 0 });
  },
  async 'for await'(consumer, handle) {
    for await (const record of consumer) if (await handle(record)) break;
  },
  stream(consumer, handle) {
    const stream = consumerStream(consumer);
    const write = (record, _, done) => void handle(record).then((isLast) => done(isLast ? stream.stop() : null), done);
    return pipeline(stream, new Writable({ objectMode: true, write }));
  },
};

async function sharer(groupId: string) {
  await using admin = kafka.admin();
  await admin.alterConfigs([{ type: 'group', name: groupId, changes: [{ name: 'share.auto.offset.reset', value: 'earliest' }] }]);
  const consumer = kafka.shareConsumer({ groupId });
  consumer.subscribe('orders');
  onTestFinished(() => consumer.close());
  return consumer;
}

test.each([...Object.keys(ways), 'shared run', 'shared poll', 'shared for await'])('process is open while %s works', async (name) => {
  const spans = watch('process');
  const [way, groupId] = [name.replace('shared ', ''), name.replaceAll(' ', '-')];
  const during = [];
  await ways[way](way === name ? member(groupId) : await sharer(groupId), async (record) => {
    await new Promise(setImmediate);
    return during.push(spans.find(({ records }) => records.includes(record)).events) === 2;
  });
  await new Promise(setImmediate);
  expect(during).toEqual(['start end', 'start end']);
  const offsets = way === 'poll' || way === 'eachBatch' ? [[0, 1]] : [[0], [1]];
  expect(spans.map((span) => [span.events, span.groupId, span.records.map(({ offset }) => offset)])).toEqual(
    offsets.map((list) => [SUCCEEDED, groupId, list]),
  );
});

test.each(['run', 'stream'])('process has the error of %s', async (way) => {
  const spans = watch('process');
  const error = Object.assign(new Error('no'), { retriable: false });
  await expect(ways[way](member(`failing-${way}`), () => Promise.reject(error))).rejects.toBe(error);
  await expect.poll(() => spans[0].events).toBe(FAILED);
  expect(spans[0].error).toBe(error);
});

test('a bound store is set in each call of run', async () => {
  const store = new AsyncLocalStorage();
  const { start } = tracingChannel('millrace:process');
  start.bindStore(store, ({ records }) => records[0].valueText);
  onTestFinished(() => void start.unbindStore(store));
  const seen = [];
  await ways['run by key'](member('stores'), () => new Promise(setImmediate).then(() => seen.push(store.getStore()) === 2));
  expect(seen).toEqual(['lamp', 'book']);
});

test('a stream that marks nothing keeps a limited number of spans open', async () => {
  await using producer = kafka.producer();
  await producer.sendBatch(
    'many',
    Array.from({ length: 4_100 }, () => ({ value: '' })),
  );
  const spans = watch('process');
  const stream = consumerStream(member('unmarked', {}, 'many'));
  for await (const { offset } of stream) if (offset === 4_099) stream.stop();
  await expect.poll(() => spans.filter(({ events }) => events === SUCCEEDED).length).toBe(4);
});

test.each(['classic', 'consumer'])('commit and rebalance have their outcomes in a %s group', async (groupProtocol) => {
  const [commits, rebalances] = [watch('commit'), watch('rebalance')];
  const consumer = member(groupProtocol, { groupProtocol, enableAutoCommit: false });
  await poll(consumer);
  await consumer.commit();
  await expect(consumer.commit([{ ...orders, offset: 0, metadata: 'x'.repeat(5_000) }])).rejects.toThrow('too long');
  expect(commits).toMatchObject([{ events: SUCCEEDED, isAutomatic: false, offsets: [{ ...orders, offset: 2 }] }, { events: FAILED }]);
  expect(rebalances.at(-1)).toMatchObject({ events: SUCCEEDED, groupId: groupProtocol, partitions: [], result: [orders] });

  const rebalanceListener = { onAssigned: () => Promise.reject(new Error('no')) };
  await expect(poll(member(`${groupProtocol}-failing`, { groupProtocol, rebalanceListener }))).rejects.toThrow('no');
  expect(rebalances.at(-1)).toMatchObject({ events: FAILED, error: { message: 'no' } });
});

test('a rebalance ends when its consumer is closed', async () => {
  const rebalances = watch('rebalance');
  const consumer = member('leaving');
  await consumer.poll({ timeoutMs: 0 });
  await consumer.close();
  expect(rebalances).toMatchObject([{ events: FAILED }]);
});
