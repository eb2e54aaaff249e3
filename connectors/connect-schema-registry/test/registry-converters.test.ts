/** Records go through Avro and a schema registry, and come back as they were. */
import { startBroker, type RunningBroker } from '@millrace/broker';
import {
  dateSchema,
  decimalSchema,
  defineSink,
  defineSource,
  schemaOf,
  type SinkRecord,
  startWorker,
  structOf,
  timestampSchema,
} from '@millrace/connect';
import { avroConverter } from '../src/index.js';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { startRegistry, type RunningRegistry } from '@millrace/schema-registry';
import { avroDeserializer, SchemaRegistryClient } from '@millrace/serde';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { workerProperties } from '@millrace/tests/connect/worker-properties.js';
import { allowLoggedErrors, expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';

/** The workers of these tests share their topics, and each has only the plugins of its own test. */
const ofEarlierConnectors = /^a (connector|task) has failed \(connector=(source|sink|plain) .*Failed to find any class/;

let broker: RunningBroker;
let registry: RunningRegistry;

beforeAll(async () => {
  broker = await startBroker();
  registry = await startRegistry({
    properties: {
      'kafkastore.bootstrap.servers': broker.bootstrapServers,
      'kafkastore.timeout.ms': '30000',
      'kafkastore.topic.replication.factor': '1',
      listeners: 'http://127.0.0.1:0',
    },
  });
});
afterAll(async () => {
  await registry?.stop();
  await broker?.stop();
});

const address = structOf(
  { city: schemaOf('string'), zip: schemaOf('int16', { isOptional: true }) },
  { name: 'shop.Address', isOptional: true },
);
const order = structOf(
  {
    id: schemaOf('int64'),
    price: decimalSchema(2),
    day: dateSchema(true),
    at: timestampSchema(),
    tags: schemaOf('array', { valueSchema: schemaOf('string', { isOptional: true }) }),
    counts: schemaOf('map', { keySchema: schemaOf('string'), valueSchema: schemaOf('int8') }),
    data: schemaOf('bytes'),
    from: address,
    to: address,
  },
  { name: 'shop.Order', version: 2 },
);
const values = [
  {
    id: 9_007_199_254_740_993n,
    price: '-12.50',
    day: new Date('2024-02-29'),
    at: new Date('2024-02-29T12:34:56.789Z'),
    tags: ['a', null],
    counts: { one: 1 },
    data: Buffer.from([0, 255]),
    from: { city: 'Zürich', zip: 8000 },
    to: { city: 'Bern', zip: null },
  },
  { id: 2, price: '0.00', day: null, at: new Date(0), tags: [], counts: {}, data: Buffer.alloc(0), from: null, to: null },
];

test('records keep their schemas and values', async () => {
  const source = defineSource({
    name: 'test.Orders',
    version: '1',
    options: {},
    async *read({ sleep }) {
      const common = { topic: 'orders', keySchema: schemaOf('string'), sourcePartition: null, sourceOffset: null };
      yield [
        ...values.map((value, index) => ({ ...common, key: String(index), valueSchema: order, value })),
        { ...common, key: 'gone', valueSchema: null, value: null },
      ];
      await sleep(2 ** 30);
    },
  });
  const received: SinkRecord[] = [];
  const sink = defineSink({
    name: 'test.Memory',
    version: '1',
    options: {},
    open: () => ({ put: (records) => void received.push(...records) }),
  });
  const avro = 'io.confluent.connect.avro.AvroConverter';
  const worker = await startWorker({
    properties: {
      ...workerProperties(broker.bootstrapServers),
      'key.converter': avro,
      'key.converter.schema.registry.url': registry.url,
      'value.converter': avro,
      'value.converter.schema.registry.url': registry.url,
    },
    connectors: [source, sink],
    converters: [avroConverter],
    start: [
      { name: 'source', 'connector.class': 'test.Orders' },
      { name: 'sink', 'connector.class': 'test.Memory', topics: 'orders' },
    ],
  });
  await expect.poll(() => received.length).toBe(3);
  expect(received.map(({ key }) => key)).toEqual(['0', '1', 'gone']);
  expect(received.map(({ value }) => value)).toEqual([...values, null]);
  expect(received[0]!.valueSchema).toEqual(order);

  // Other programs read the same records.
  const consumer = new Consumer({ bootstrapServers: broker.bootstrapServers, groupId: 'test', autoOffsetReset: 'earliest' });
  consumer.subscribe('orders');
  const [first] = (await consumer.poll({ timeoutMs: 60_000 })).records;
  await consumer.close();
  const deserializer = avroDeserializer({ registry: new SchemaRegistryClient({ urls: registry.url }), long: 'auto' });
  expect(await deserializer.deserialize('orders', first!.value)).toMatchObject({
    id: 9_007_199_254_740_993n,
    price: '-12.50',
    day: '2024-02-29',
    from: { city: 'Zürich', zip: 8000 },
  });
  await worker.stop();
});

test('a failed task names the converter and the record', async () => {
  allowLoggedErrors(ofEarlierConnectors);
  expectLoggedErrors(/^a record failed \(stage=KEY_CONVERTER .*Unknown magic byte/);
  expectLoggedErrors(/^a task has failed \(connector=plain .*Unknown magic byte/);
  await using producer = new Producer({ bootstrapServers: broker.bootstrapServers });
  await producer.send({ topic: 'plain', key: 'ada', value: null });
  const sink = defineSink({ name: 'test.Nowhere', version: '1', options: {}, open: () => ({ put: () => {} }) });
  const converter = { 'key.converter': avroConverter.name, 'key.converter.schema.registry.url': registry.url };
  const worker = await startWorker({
    properties: { ...workerProperties(broker.bootstrapServers), ...converter },
    connectors: [sink],
    converters: [avroConverter],
    start: [{ name: 'plain', 'connector.class': sink.name, topics: 'plain' }],
  });
  onTestFinished(() => worker.stop());
  await expect
    .poll(async () => (await fetch(`${worker.url}/connectors/plain/status`)).text())
    .toContain(`for its format (key.converter=${avroConverter.name}, topic plain, partition 0, offset 0)`);
});

test('a refused schema fails the task despite errors.tolerance=all, with its field and a remedy that works', async () => {
  allowLoggedErrors(ofEarlierConnectors);
  expectLoggedErrors(/^a record failed \(stage=VALUE_CONVERTER .*topic migrated, field vip/);
  expectLoggedErrors(/^a task has failed \(connector=migrating .*topic migrated, field vip/);
  const eventOf = (fields) => {
    const row = structOf({ id: schemaOf('int32'), ...fields }, { name: 'my-shop.t.Value', isOptional: true });
    return structOf({ before: row, after: row }, { name: 'my-shop.t.Envelope' });
  };
  const written = new Set<number>();
  const source = defineSource({
    name: 'test.Migrating',
    version: '1',
    options: {},
    async *read() {
      yield [{}, { vip: schemaOf('boolean') }].map((fields, id) => ({
        topic: 'migrated',
        sourcePartition: null,
        sourceOffset: null,
        valueSchema: eventOf(fields),
        value: { before: null, after: { id, ...(id === 1 && { vip: true }) } },
        onDone: (isWritten) => isWritten && written.add(id),
      }));
    },
  });
  const converter = { 'value.converter': avroConverter.name, 'value.converter.schema.registry.url': registry.url };
  const worker = await startWorker({
    properties: { ...workerProperties(broker.bootstrapServers), ...converter },
    connectors: [source],
    converters: [avroConverter],
    start: [{ name: 'migrating', 'connector.class': source.name, 'errors.tolerance': 'all' }],
  });
  onTestFinished(() => worker.stop());
  const task = async () => (await (await fetch(`${worker.url}/connectors/migrating/status`)).json()).tasks?.[0];
  await expect.poll(async () => (await task())?.state).toBe('FAILED');
  const { trace } = await task();
  expect(trace).toContain(
    'topic migrated, field vip: the new schema is incompatible with the subject migrated-value: vip was added as required, without a default. Remedy: set column.optional=true',
  );
  const [, path, body] = /`PUT (\S+) (\{.*?\})`/.exec(trace)!;
  await fetch(registry.url + path, { method: 'PUT', body, headers: { 'content-type': 'application/json' } });
  await fetch(`${worker.url}/connectors/migrating/tasks/0/restart`, { method: 'POST' });
  await expect.poll(() => written.has(1)).toBe(true);
});
