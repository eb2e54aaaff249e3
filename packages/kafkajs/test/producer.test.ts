/** The producer, compared with that of kafkajs. */
import { gunzipSync, gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import ours from '../src/index.js';
import { compare, outcome, outcomes, range, read, startWorld } from './compare.js';

test('writes the same messages to the same partitions', async () => {
  const { messages } = await compare(async (world) => {
    await world.topic('orders', 5);
    await world.topic('mails');
    const producer = await world.producer({ idempotent: false });
    const timestamp = '1700000000000';
    const headers = { text: 'ü', bytes: Buffer.of(0, 255), list: ['a', 'b', 'c'], empty: '' };
    const keyed = range(30).map((index) => ({
      key: index % 2 ? `customer-${index}` : Buffer.of(index),
      value: index === 3 ? null : `${index}`,
      headers,
      timestamp,
    }));
    const results = await outcomes({
      plain: () => producer.send({ topic: 'orders', messages: keyed }),
      gzip: () => producer.send({ topic: 'orders', compression: world.library.CompressionTypes.GZIP, acks: 1, messages: keyed }),
      none: () => producer.send({ topic: 'orders', messages: [] }),
      batch: () =>
        producer.sendBatch({
          topicMessages: ['orders', 'mails', 'orders'].map((topic) => ({
            topic,
            messages: [{ partition: 0, key: '', value: '', timestamp }],
          })),
        }),
      unacknowledged: () => producer.send({ topic: 'orders', acks: 0, messages: [{ partition: 4, value: Buffer.of(1), timestamp }] }),
    });
    const messages = await read(await world.consumer('orders'), 63);
    // Without a producer ID these mean nothing. kafkajs writes 0, and Kafka's own clients write -1.
    for (const { batchContext } of messages) Object.assign(batchContext, { firstSequence: null, producerEpoch: null });
    return { results, messages };
  });
  expect(messages).toHaveLength(63);
});

test('gives a partitioner the same arguments', async () => {
  await compare(async (world) => {
    await world.topic('orders', 2);
    const calls = [];
    const producer = await world.producer({ createPartitioner: () => (args) => calls.push(args) % 2 });
    return [
      await producer.send({
        topic: 'orders',
        messages: [
          { key: 'a', value: 'b' },
          { value: null, partition: 1 },
        ],
      }),
      calls,
    ];
  });
});

test('fails with the same errors', async () => {
  const results = await compare(async (world) => {
    await world.topic('orders');
    const producer = await world.producer({ allowAutoTopicCreation: false, retry: { retries: 2 } });
    const send = (topic, value) => producer.send({ topic, messages: [{ value }] });
    return outcomes({
      tooLarge: () => send('orders', Buffer.alloc(2e6)),
      unknown: () => send('missing', ''),
      invalid: () => send('no spaces', ''),
      number: () => send('orders', 7).catch(({ name }) => name),
      after: () => send('orders', ''),
      disconnected: () => producer.disconnect().then(() => send('orders', '')),
      again: async () => {
        // kafkajs ends its new socket if the end of the old one arrives after the connect. The broker handles that end ahead of this request.
        await world.topic('other');
        await producer.connect();
        return send('orders', '');
      },
    });
  });
  expect(results).toMatchObject({ tooLarge: { rejects: { type: 'MESSAGE_TOO_LARGE' } }, again: [{ baseOffset: '1' }] });
});

test('creates a missing topic, and keeps the order of idempotent sends that are not awaited', async () => {
  await using world = await startWorld(ours);
  const producer = await world.producer({ idempotent: true });
  await producer.send({ topic: 'new', messages: [{ value: '0' }] });
  await Promise.all(range(19).map((index) => producer.send({ topic: 'new', messages: [{ value: `${index + 1}` }] })));
  const values = (await read(await world.consumer('new'), 20)).map(({ value, batchContext }) => [
    Number(value),
    batchContext.firstSequence,
  ]);
  expect(values).toEqual(range(20).map((index) => [index, index]));
});

test.each([1, 2])('commits and aborts transactions with their offsets, in version %i of transactions', async (version) => {
  const seen = await compare(async (world) => {
    if (version === 1) await world.useTransactionsOfVersion1();
    await world.topic('orders');
    const producer = await world.producer({ transactionalId: 'one', idempotent: true, maxInFlightRequests: 1 });
    const steps = [];
    for (const [index, end] of ['commit', 'abort', 'commit'].entries()) {
      const transaction = await producer.transaction();
      steps.push(
        await outcome(() => producer.transaction()),
        await transaction.send({ topic: 'orders', messages: [{ value: `${end} ${index}` }] }),
      );
      await transaction.sendOffsets({
        consumerGroupId: 'source',
        topics: [{ topic: 'orders', partitions: [{ partition: 0, offset: `${index + 1}` }] }],
      });
      steps.push(transaction.isActive(), await transaction[end](), transaction.isActive(), await outcome(() => transaction.commit()));
    }
    await (await producer.transaction()).commit();
    const values = async (options, count) => (await read(await world.consumer('orders', options), count)).map(({ value }) => String(value));
    return {
      steps,
      committed: await values({}, 2),
      all: await values({ groupId: 'all', readUncommitted: true }, 3),
      offsets: await world.committed('orders', 'source'),
    };
  });
  expect(seen).toMatchObject({ committed: ['commit 0', 'commit 2'], all: ['commit 0', 'abort 1', 'commit 2'], offsets: ['3'] });
});

test('is fenced by a producer with the same transactional ID', async () => {
  const result = await compare(async (world) => {
    await world.topic('orders');
    const first = await (await world.producer({ transactionalId: 'one' })).transaction();
    await first.send({ topic: 'orders', messages: [{ value: 'old' }] });
    await (await world.producer({ transactionalId: 'one' })).transaction();
    return outcome(() => first.commit());
  });
  expect(result).toMatchObject({ rejects: { type: 'INVALID_PRODUCER_EPOCH' } });
});

test('uses a codec that the program registers', async () => {
  const seen = await compare(async (world) => {
    const { CompressionCodecs, CompressionTypes } = world.library;
    await world.topic('orders');
    const calls = [];
    const builtIn = CompressionCodecs[CompressionTypes.GZIP];
    CompressionCodecs[CompressionTypes.GZIP] = () => ({
      compress: async ({ buffer }) => (calls.push('compress'), gzipSync(buffer)),
      decompress: async (buffer) => (calls.push('decompress'), gunzipSync(buffer)),
    });
    try {
      const producer = await world.producer({ idempotent: true });
      for (const compression of [1, 0]) await producer.send({ topic: 'orders', compression, messages: [{ value: 'a' }, { value: 'b' }] });
      return [(await read(await world.consumer('orders'), 4)).map(({ value }) => String(value)), calls];
    } finally {
      CompressionCodecs[CompressionTypes.GZIP] = builtIn;
    }
  });
  expect(seen).toEqual([
    ['a', 'b', 'a', 'b'],
    ['compress', 'decompress'],
  ]);
});

test('emits the same events', async () => {
  await compare(async (world) => {
    await world.topic('orders');
    const producer = world.kept(world.kafka().producer({ maxInFlightRequests: 1, idempotent: false }));
    const events = new Map();
    for (const type of Object.values(producer.events))
      producer.on(type, ({ id, timestamp, payload }) => {
        const fields = Object.entries(payload ?? {}).map(([name, value]) => [
          name,
          /clientId|apiName|apiKey/.test(name) ? value : typeof value,
        ]);
        events.set(`${String(type)} ${payload?.apiName}`, [typeof id, typeof timestamp, Object.fromEntries(fields)]);
      });
    await producer.connect();
    await Promise.all(range(3).map(() => producer.send({ topic: 'orders', messages: [{ value: '' }] })));
    await producer.disconnect();
    expect(events.size).toBe(6);
    return Object.fromEntries(events);
  });
});

test('writes nothing of a call that fails while it waits for its topics, and does not commit without it', async () => {
  await using world = await startWorld(ours);
  await world.topic('orders');
  const producer = await world.producer({ transactionalId: 'one' });
  for (const [topic, value] of [
    ['no spaces', ''],
    ['new', 7],
  ]) {
    const transaction = await producer.transaction();
    const topicMessages = [
      { topic: 'orders', messages: [{ value: '' }] },
      { topic, messages: [{ value }] },
    ];
    const settled = await Promise.allSettled([transaction.sendBatch({ topicMessages }), transaction.commit()]);
    expect(settled).toMatchObject([{ status: 'rejected' }, { reason: { name: 'KafkaJSNonRetriableError' } }]);
    await transaction.abort();
  }
  expect(await producer.send({ topic: 'orders', messages: [{ value: '' }] })).toMatchObject([{ baseOffset: '0' }]);
});
