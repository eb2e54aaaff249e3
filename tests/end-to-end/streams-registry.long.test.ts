/** Avro, JSON Schema and Protobuf in the operators of Kafka Streams, and a registry that is away. */
import { startRegistry } from '@millrace/schema-registry';
import {
  avroDeserializer,
  avroSerializer,
  jsonDeserializer,
  jsonSerializer,
  protobufDeserializer,
  protobufSerializer,
  SchemaRegistryClient,
} from '@millrace/serde';
import { bytes, JoinWindows, StreamsBuilder, Suppressed, TimeWindows, TopologyTestDriver, type Serde } from '@millrace/streams';
import { afterAll, describe, expect, test } from 'vitest';
import { patiently, streamsSetup } from './streams-setup.js';

const { admin, bootstrapServers, producer, scene, read } = await streamsSetup();
const server = await startRegistry({ bootstrapServers });
afterAll(() => server.stop());

type Row = Record<string, string>;
type Options = { idIn?: 'header' | 'prefix'; part?: 'key' | 'value'; registry?: SchemaRegistryClient };
const common = ({ part = 'value', registry = new SchemaRegistryClient({ urls: server.url }) }: Options) => ({ part, registry });

/** Each makes the serde of a record with one field. Different fields are not compatible in Avro. */
const formats: Record<string, (field: string, options?: Options) => Serde<Row>> = {
  avro: (field, options = {}) => ({
    serializer: avroSerializer<Row>({
      ...options,
      ...common(options),
      schema: { type: 'record', name: field, fields: [{ name: field, type: 'string' }] },
    }),
    deserializer: avroDeserializer<Row>(common(options)),
  }),
  json: (field, options = {}) => ({
    serializer: jsonSerializer<Row>({
      ...options,
      ...common(options),
      schema: { type: 'object', properties: { [field]: { type: 'string' } }, required: [field] },
    }),
    deserializer: jsonDeserializer<Row>(common(options)),
  }),
  protobuf: (field, options = {}) => ({
    serializer: protobufSerializer<Row>({
      ...options,
      ...common(options),
      schema: `syntax = "proto3"; message M${field} { string ${field} = 1; }`,
    }),
    deserializer: protobufDeserializer<Row>(common(options)),
  }),
};

describe.each(Object.keys(formats).flatMap((format) => (['prefix', 'header'] as const).map((idIn) => [format, idIn] as const)))(
  '%s with the ID in a %s',
  (format, idIn) => {
    test('works in joins, aggregations, windows and the test driver', async () => {
      const id = `${format}-${idIn}`;
      const [order, place, result] = ['to', 'city', 'text'].map((field) => formats[format]!(field, { idIn })) as [
        Serde<Row>,
        Serde<Row>,
        Serde<Row>,
      ];
      const builder = new StreamsBuilder();
      const [orders, places] = [builder.stream(`${id}-orders`, { value: order }), builder.stream(`${id}-places`, { value: place })];
      const [orderTable, placeTable] = [orders.toTable(), places.toTable()];
      const both = (left: Row | null, right: Row | null): Row => ({ text: `${left?.['to']} ${right?.['city']}` });
      const last = (_earlier: Row, later: Row): Row => later;
      const results = {
        outer: orders.outerJoin(places, both, JoinWindows.ofTimeDifference(10).withGrace(0)),
        table: orders.selectKey((_key, { to }) => to!).join(placeTable, both),
        foreign: orderTable.join(placeTable, ({ to }) => to, both).toStream(),
        regrouped: placeTable
          .groupBy((_key, row) => ['all', row], { value: place })
          .reduce(last, last)
          .toStream()
          .mapValues((row) => both(null, row)),
        final: orders
          .groupBy((_key, row) => row, { key: formats[format]!('to', { idIn, part: 'key' }) })
          .windowedBy(TimeWindows.ofSize(10).withGrace(0))
          .reduce(last)
          .suppress(Suppressed.untilWindowCloses())
          .toStream()
          .map(({ key }, row): [string, Row] => [key['to']!, both(row, null)]),
      };
      for (const [name, stream] of Object.entries(results)) stream.to(() => `${id}-${name}`, { value: result });
      orders.to(`${id}-prefixed`, { value: formats[format]!('to') });

      // oxlint-disable-next-line typescript/await-thenable -- the linter can miss Symbol.asyncDispose in tests
      await using driver = new TopologyTestDriver(builder.build(), { applicationId: id });
      await driver.prepare();
      await driver.createInputTopic(`${id}-places`, { value: place }).pipeInput('p', { city: 'Oslo' }, 0);
      for (const [key, time] of [
        ['o1', 1],
        ['o2', 100],
      ] as const)
        await driver.createInputTopic(`${id}-orders`, { value: order }).pipeInput(key, { to: 'p' }, time);
      const written = async (name: string, field = 'text') =>
        (await driver.createOutputTopic(`${id}-${name}`, { value: result }).readRecordsAsync()).map(({ value }) => value![field]);
      expect(await written('outer')).toEqual(['undefined Oslo', 'p undefined']);
      expect(await written('table')).toEqual(['p Oslo', 'p Oslo']);
      expect(await written('foreign')).toEqual(['p Oslo', 'p Oslo']);
      expect(await written('regrouped')).toEqual(['undefined Oslo']);
      expect(await written('final')).toEqual(['p undefined']);
      expect(await written('prefixed', 'to')).toEqual(['p', 'p']);
    });
  },
);

test('bytes that are copied keep the header with their schema', async () => {
  const builder = new StreamsBuilder();
  builder.stream('original', { value: bytes() }).to('copy');
  const driver = new TopologyTestDriver(builder.build());
  const value = formats['avro']!('to', { idIn: 'header' });
  await driver.createInputTopic('original', { value }).pipeInput('a', { to: 'p' });
  expect(await driver.createOutputTopic('copy', { value }).readRecordsAsync()).toMatchObject([{ value: { to: 'p' } }]);
});

test('records wait for a registry that is away, and only one with an unknown schema is a dead letter', async () => {
  const { input, output, dead, send, application, untilCommitted } = await scene();
  const { serializer } = formats['avro']!('to');
  await send([
    await serializer.serialize(input, { to: 'a' }),
    Buffer.from([0, 0, 0, 99, 99, 0]),
    await serializer.serialize(input, { to: 'b' }),
  ]);
  const failing = (): Options => {
    let failures = 3;
    const flaky: typeof fetch = async (...request) => (failures-- > 0 ? new Response('', { status: 503 }) : fetch(...request));
    return { registry: new SchemaRegistryClient({ urls: server.url, maxRetries: 0, fetch: flaky }) };
  };
  const program = (b: StreamsBuilder) =>
    b.stream(input, { value: formats['avro']!('to', failing()) }).to(output, { value: formats['avro']!('to', failing()) });
  await application(program, { deadLetterTopic: dead }).start();
  await untilCommitted(3);
  const keysOf = async (topic: string) => (await read(topic)).map(({ keyText }) => keyText);
  await expect.poll(async () => [await keysOf(output), await keysOf(dead)], patiently).toEqual([['k0', 'k2'], ['k1']]);
});

test.each(['table', 'globalTable'] as const)('a %s with useLatestVersion uses the subject of its input', async (kind) => {
  const { input, send, application } = await scene();
  await send([await formats['avro']!('to').serializer.serialize(input, { to: 'a' })]);
  for (let starts = 0; starts < 2; starts++) {
    const options = { ...common({}), useLatestVersion: true };
    const value = { serializer: avroSerializer(options), deserializer: avroDeserializer(options) };
    const app = application((b) => b[kind](input, { value, store: 'rows' }));
    await app.start();
    await expect.poll(() => app.keyValueStore('rows').get('k0'), patiently).toEqual({ to: 'a' });
    await app.close();
  }
});

test('a table with useLatestVersion for its keys stops after a new version of them, and is right after the reset', async () => {
  const { input, applicationId, application, untilCommitted } = await scene();
  const part = common({ part: 'key' });
  const send = async (type: string, round: number) => {
    const schema = { type: 'record', name: 'Key', fields: [{ name: 'id', type }] };
    const serializer = avroSerializer({ ...part, schema, autoRegister: true });
    for (const id of [1, 2, 3]) await producer.send({ topic: input, key: await serializer.serialize(input, { id }), value: `${round}` });
  };
  const start = async () => {
    const options = common({ part: 'key' });
    const key = { serializer: avroSerializer({ ...options, useLatestVersion: true }), deserializer: avroDeserializer(options) };
    const app = application((builder) => builder.table(input, { key, store: 'rows' }));
    await app.start();
    return app;
  };
  const expectRows = async (round: number) => {
    const app = await start();
    await untilCommitted(3 * round);
    expect([...app.keyValueStore('rows').all()].map(([, value]) => value)).toEqual([round, round, round]);
    await app.close();
  };
  await send('int', 1);
  await expectRows(1);
  await send('int', 2);
  await expectRows(2);

  await send('long', 3);
  await expect(start()).rejects.toThrow(/store rows has keys of an older schema version.*streams-application-reset/);
  // These are the steps of that tool.
  await expect
    .poll(async () => (await admin.listGroups()).find(({ groupId }) => groupId === applicationId)?.state, patiently)
    .toBe('Empty');
  await admin.alterConsumerGroupOffsets(applicationId, [{ topic: input, partition: 0, offset: 0 }]);
  await admin.deleteTopics([`${applicationId}-rows-changelog`]);
  await expectRows(3);
});
