/** What ends an application of Kafka Streams, and what the next one finds. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@millrace/admin';
import { startBroker, type RunningBroker } from '@millrace/broker';
import { Producer } from '@millrace/producer';
import { startRegistry } from '@millrace/schema-registry';
import { avroDeserializer, avroSerializer, SchemaRegistryClient } from '@millrace/serde';
import { KafkaStreams, StreamsBuilder, type StreamsOptions } from '@millrace/streams';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { streamsGroupSettings } from '../compatibility/streams-group-suite.js';

let broker: RunningBroker;
let admin: Admin;
let producer: Producer;

beforeAll(async () => {
  broker = await startBroker({ properties: streamsGroupSettings });
  admin = new Admin({ bootstrapServers: broker.bootstrapServers });
  producer = new Producer({ bootstrapServers: broker.bootstrapServers });
});

afterAll(async () => {
  await Promise.all([admin.close(), producer.close()]);
  await broker.stop();
});

async function start(builder: StreamsBuilder, options: StreamsOptions): Promise<KafkaStreams> {
  const common = { bootstrapServers: broker.bootstrapServers, commitIntervalMs: 20, consumer: { fetchMaxWaitMs: 20 } };
  const app = new KafkaStreams(builder.build(), { ...common, logLevel: 'error', ...options });
  await app.start();
  return app;
}

test.each(['classic', 'streams'] as const)('stops when its input topic is deleted, in a %s group', async (groupProtocol) => {
  const topic = `gone-${groupProtocol}`;
  await admin.createTopics([{ topic, partitions: 2 }]);
  const builder = new StreamsBuilder();
  builder.stream(topic).groupByKey().count();
  const errors: string[] = [];
  const app = await start(builder, {
    applicationId: topic,
    groupProtocol,
    metadataMaxAgeMs: 100,
    onError: ({ message }) => errors.push(message),
  });
  await admin.deleteTopics([topic]);
  await expect
    .poll(() => errors)
    .toEqual([`Missing source topics: input topic '${topic}' does not exist. Create it, then start the application`]);
  await app.close();
  expect(app.state).toBe('ERROR');
});

test('the stream time does not go back after a restart', async () => {
  await admin.createTopics([{ topic: 'timed', partitions: 1, configs: { 'retention.ms': '-1' } }]);
  const times: number[] = [];
  for (const [round, timestamp] of [9_000, 2_000].entries()) {
    const builder = new StreamsBuilder();
    builder.stream('timed').process((context) => ({ process: () => void times.push(context.streamTimeMs) }));
    await producer.send({ topic: 'timed', value: '1', timestamp });
    const app = await start(builder, { applicationId: 'timed' });
    await expect.poll(() => times).toHaveLength(round + 1);
    await app.close();
  }
  expect(times).toEqual([9_000, 9_000]);
});

test('counts empty and long keys on disk, also after a changelog that was written from memory', async () => {
  const stateDir = mkdtempSync(join(tmpdir(), 'millrace-keys-'));
  onTestFinished(() => rmSync(stateDir, { recursive: true }));
  await admin.createTopics([{ topic: 'keys', partitions: 1 }]);
  const keys = ['', 'k'.repeat(10_000), 'short'];
  for (const [round, options] of [{}, { stateDir }, { stateDir }].entries()) {
    const builder = new StreamsBuilder();
    builder.stream('keys').groupByKey().count({ store: 'counts' });
    await producer.sendBatch(
      'keys',
      keys.map((key) => ({ key, value: '1' })),
    );
    const app = await start(builder, { applicationId: 'keys', ...options });
    await expect.poll(() => [...app.keyValueStore('counts').all()]).toEqual(keys.map((key) => [key, round + 1]));
    await app.close();
    expect(app.state).toBe('NOT_RUNNING');
  }
});

test('keeps Avro in stores, joins and regrouped tables, and restores it with a newer schema', async () => {
  interface Item {
    owner: string;
    price: number;
  }
  const properties = { 'kafkastore.timeout.ms': '30000', 'millrace.log.level': 'silent' };
  const server = await startRegistry({ bootstrapServers: broker.bootstrapServers, properties });
  await admin.createTopics(['items', 'owners'].map((topic) => ({ topic, partitions: 1 })));
  const fields = [
    { name: 'owner', type: 'string' },
    { name: 'price', type: 'int' },
    { name: 'note', type: 'string', default: '' },
  ];
  for (const round of [1, 2]) {
    const registry = new SchemaRegistryClient({ urls: server.url });
    const schema = JSON.stringify({ type: 'record', name: 'Item', fields: fields.slice(0, round + 1) });
    const value = { serializer: avroSerializer<Item>({ registry, schema }), deserializer: avroDeserializer<Item>({ registry, schema }) };
    const send = async (topic: string, key: string, price: number) =>
      producer.send({ topic, key, value: await value.serializer.serialize(topic, { owner: 'ann', price }) });
    if (round === 1) await send('owners', 'ann', 100);
    await send('items', `item-${round}`, 5);
    const add = (left: Item, right: Item): Item => ({ ...left, price: left.price + right.price });
    const builder = new StreamsBuilder();
    builder
      .table('items', { value })
      .join(builder.table('owners', { value }), ({ owner }) => owner, add, { value })
      .groupBy((_key, item) => [item.owner, item], { value })
      .reduce(add, (sum, item) => ({ ...sum, price: sum.price - item.price }), { store: 'sums', value });
    const app = await start(builder, { applicationId: 'avro' });
    await expect.poll(() => app.keyValueStore<string, Item>('sums').get('ann')?.price).toBe(105 * round);
    await app.close();
  }
  await server.stop();
});

test('starts with nothing but a global table', async () => {
  await admin.createTopics([{ topic: 'rates', partitions: 1 }]);
  await producer.send({ topic: 'rates', key: 'EUR', value: '2' });
  const builder = new StreamsBuilder();
  builder.globalTable('rates', { store: 'rates' });
  const app = await start(builder, { applicationId: 'rates' });
  expect([app.state, app.keyValueStore('rates').get('EUR')]).toEqual(['RUNNING', 2]);
  await app.close();
});

test('names a record of a global table that it cannot read, and skips it if that is allowed', async () => {
  await admin.createTopics([{ topic: 'spoiled', partitions: 1 }]);
  await producer.sendBatch(
    'spoiled',
    ['{', '2'].map((value) => ({ key: 'EUR', value })),
  );
  const builder = new StreamsBuilder();
  builder.globalTable('spoiled', { store: 'rates' });
  await expect(start(builder, { applicationId: 'spoiled' })).rejects.toThrow('topic spoiled, partition 0, offset 0');
  await using app = await start(builder, { applicationId: 'spoiled', onFailedRecord: () => 'continue' });
  expect(app.keyValueStore('rates').get('EUR')).toBe(2);
});
