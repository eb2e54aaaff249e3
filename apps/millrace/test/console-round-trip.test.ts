/** What the console consumer prints, the console producer reads back without a change. */
import { startBroker, type RunningBroker } from '@millrace/broker';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { startRegistry, type RunningRegistry } from '@millrace/schema-registry';
import { avroSerializer, protobufSerializer, SchemaRegistryClient } from '@millrace/serde';
import fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runTool } from '../src/run-tool.js';
import { fakeIo } from './fake-io.js';
import { anyRecords, contentOf, decimals, doubles, longs, texts, type Content } from './random-records.js';

const COUNT = 200;
let broker: RunningBroker;
let registry: RunningRegistry;
let client: SchemaRegistryClient;

beforeAll(async () => {
  broker = await startBroker({ logLevel: 'silent' });
  registry = await startRegistry({
    properties: {
      'kafkastore.bootstrap.servers': broker.bootstrapServers,
      'kafkastore.timeout.ms': '30000',
      listeners: 'http://127.0.0.1:0',
      'millrace.log.level': 'silent',
    },
  });
  client = new SchemaRegistryClient({ urls: registry.url });
});
afterAll(async () => {
  await registry.stop();
  await broker.stop();
});

const sample = <T>(arbitrary: fc.Arbitrary<T>): T[] => fc.sample(arbitrary, { seed: 7, numRuns: COUNT });
const values = (all: readonly (Uint8Array | null)[]): Content[] => all.map((value) => ({ key: null, value, headers: [] }));

async function tool(args: readonly string[], input: readonly (string | Uint8Array)[] = [], files: Record<string, string> = {}) {
  const io = fakeIo({ input, files, environment: { MILLRACE_BOOTSTRAP_SERVERS: broker.bootstrapServers } });
  return { code: await runTool(args, io), printed: io.printedBytes(), complaints: io.complaints };
}

const produce = (topic: string, flags: readonly string[], input: string | Uint8Array, files: Record<string, string> = {}) =>
  tool(['console-producer', '--topic', topic, '--timeout', '0', '--request-timeout-ms', '60000', ...flags], [input], files);

async function stored(topic: string, count: number) {
  const consumer = new Consumer({ bootstrapServers: broker.bootstrapServers, autoOffsetReset: 'earliest' });
  consumer.assign([{ topic, partition: 0 }]);
  const [end] = await consumer.endOffsets([{ topic, partition: 0 }]);
  expect(end?.offset).toBe(count);
  const records = [];
  while (records.length < count) records.push(...(await consumer.poll({ timeoutMs: 1000 })));
  await consumer.close();
  return records.map(contentOf);
}

async function expectSameCopy(topic: string, records: readonly Content[], reading: readonly string[], writing = reading): Promise<void> {
  const producer = new Producer({ bootstrapServers: broker.bootstrapServers });
  await Promise.all(
    records.map(({ key, value, headers }) =>
      producer.send({ topic, partition: 0, key, value, headers: headers.map((h) => [h.key, h.value]) }),
    ),
  );
  await producer.close();
  const from = ['--topic', topic, '--partition', '0', '--from-beginning', '--max-messages', String(records.length)];
  const { printed, complaints } = await tool(['console-consumer', ...from, ...reading]);
  expect(complaints).toEqual([`Processed a total of ${records.length} messages`]);
  expect((await produce(`${topic}-copy`, writing, printed)).complaints).toEqual([]);
  expect(await stored(`${topic}-copy`, records.length)).toEqual(records.map(contentOf));
}

test('copies any keys, values and headers with --json', async () => {
  await expectSameCopy('any', sample(anyRecords), ['--json']);
});

test('copies binary lines as text, if they contain no separator', async () => {
  const bytes = fc.uint8Array().map((all) => all.filter((byte) => ![9, 10, 13].includes(byte)));
  const records = sample(fc.record({ key: bytes, value: bytes, headers: fc.constant([]) }));
  await expectSameCopy('lines', records, ['--formatter-property', 'print.key=true'], ['--reader-property', 'parse.key=true']);
});

const packed = (size: number, write: (bytes: Buffer) => unknown) => {
  const bytes = Buffer.alloc(size);
  write(bytes);
  return bytes;
};

test.each([
  ['long', longs.map((value) => packed(8, (bytes) => bytes.writeBigInt64BE(value)))],
  ['integer', fc.integer().map((value) => packed(4, (bytes) => bytes.writeInt32BE(value)))],
  ['double', doubles.map((value) => packed(8, (bytes) => bytes.writeDoubleBE(value)))],
  ['float', fc.float().map((value) => packed(4, (bytes) => bytes.writeFloatBE(value)))],
  ['bytes', fc.uint8Array().map((bytes) => Buffer.from(bytes))],
])('copies the format %s', async (format, arbitrary) => {
  await expectSameCopy(`text-${format}`, values(sample(arbitrary)), ['--value-format', format]);
  await expectSameCopy(`json-${format}`, values(sample(arbitrary)), ['--value-format', format, '--json']);
});

test('copies Avro', async () => {
  const fields = { id: 'long', d: 'double', f: 'float', raw: 'bytes', text: 'string', either: ['null', 'long', 'double', 'string'] };
  const schema = JSON.stringify({ type: 'record', name: 'A', fields: Object.entries(fields).map(([name, type]) => ({ name, type })) });
  await client.register('avro-copy-value', { schema });
  const serializer = avroSerializer({ registry: client, schema, long: 'bigint', unions: 'named' });
  const either = fc.oneof(fc.constant(null), fc.record({ long: longs }), fc.record({ double: doubles }), fc.record({ string: texts }));
  const all = sample(fc.option(fc.record({ id: longs, d: doubles, f: fc.float(), raw: fc.uint8Array(), text: texts, either })));
  const records = values(await Promise.all(all.map(async (value) => serializer.serialize('avro', value))));
  await expectSameCopy('avro', records, ['--schema-registry', registry.url]);
});

test('copies any message of a Protobuf file', async () => {
  const schema = `syntax = "proto3"; message First { string a = 1; }
    message Second { int64 id = 1; fixed64 big = 2; double d = 3; optional float f = 4; bytes raw = 5; string text = 6; repeated sint64 ids = 7; }`;
  await client.register('proto-copy-value', { schemaType: 'PROTOBUF', schema });
  const serializer = protobufSerializer({ registry: client, schema, messageName: 'Second' });
  const big = fc.bigInt(0n, 2n ** 64n - 1n);
  const all = sample(
    fc.option(fc.record({ id: longs, big, d: doubles, f: fc.float(), raw: fc.uint8Array(), text: texts, ids: fc.array(longs) })),
  );
  const records = values(await Promise.all(all.map(async (value) => serializer.serialize('proto', value))));
  await expectSameCopy('proto', records, ['--schema-registry', registry.url, '--json']);
});

test('copies JSON with a schema', async () => {
  const { id } = await client.register('schema-copy-value', { schemaType: 'JSON', schema: '{"type":"object"}' });
  const json = fc
    .tuple(longs, decimals, texts)
    .map(([long, decimal, text]) => `{"id":${long},"7":[${decimal}],"t":${JSON.stringify(text)}}`);
  const records = values(sample(json).map((text) => Buffer.concat([Uint8Array.of(0, 0, 0, 0, id), Buffer.from(text)])));
  await expectSameCopy('schema', records, ['--schema-registry', registry.url]);
});

test.each([
  ['a byte order mark', Buffer.from('\uFEFFk\tgrün\r\n\r\n')],
  ['UTF-16', Buffer.from('\uFEFFk\tgrün\r\n \r\n', 'utf16le')],
])('reads input with %s and a blank last line', async (name, input) => {
  const topic = name.replaceAll(' ', '-');
  expect(await produce(topic, ['--reader-property', 'parse.key=true'], input)).toMatchObject({ code: 0, complaints: [] });
  expect(await stored(topic, 1)).toEqual([contentOf({ key: Buffer.from('k'), value: Buffer.from('grün'), headers: [] })]);
});

test('finds the type of a schema in a .json file from its text', async () => {
  const files = { 'j.json': '{"type":"object"}', 'a.json': '{"type":"record","name":"R","fields":[]}' };
  for (const file of Object.keys(files))
    expect((await produce(file, ['--schema-registry', registry.url, '--value-schema', file], '{}\n\n', files)).complaints).toEqual([]);
  expect((await client.latestVersion('j.json-value')).schemaType).toBe('JSON');
  expect((await client.latestVersion('a.json-value')).schemaType).toBe('AVRO');
});

test.each([
  [['--json'], '{"value":{"a":1}}', 'expected the value as a string, null or {"base64":"…"}. For other values, give --value-format.'],
  [['--json'], '{"value":{"base64":"a!"}}', 'the value is not valid base64'],
  [['--json'], '{"value":"a","header":[]}', 'a record has no member "header": expected key, value and headers'],
  [['--json'], '{"value":"a","valueSchemaId":1}', 'the value was written with a schema: give --schema-registry and --value-format'],
  [['--value-format', 'short'], '32768', '32768 does not fit the 16 bits of the format short'],
])('refuses a line that it would have to change: %j %s', async (flags, line, message) => {
  expect(await produce('refused', flags, line)).toMatchObject({ code: 1, complaints: [expect.stringContaining(`line 1: ${message}`)] });
});

test.each([
  ['flag', `--schema-registry URL --key 7 --tombstone`, {}, 'the key of the tombstone is written as text'],
  ['property', `--reader-property schema.registry.url=URL --key 7 --tombstone`, {}, 'the key of the tombstone is written as text'],
  ['client', `--command-property schema.registry.url=URL --key 7 --tombstone`, {}, 'must also be in --schema-registry'],
  ['variable', `--key 7 --tombstone`, { SCHEMA_REGISTRY_URL: 'URL' }, 'the key of the tombstone is written as text'],
  ['value', `--schema-registry URL --key 7`, {}, 'the keys are written without the schema of named-by-value-key'],
  ['text', ``, { SCHEMA_REGISTRY_URL: 'URL' }, 'the values are written without the schema of named-by-text-value'],
  ['schema', `--schema-registry URL --key 7 --key-format avro --tombstone`, {}, null],
  ['declared', `--schema-registry URL --key 7 --key-format string --tombstone`, {}, null],
])('produce checks the subjects of its text in the case %s: %s', async (name, flags, variables, warning) => {
  const topic = `named-by-${name}`;
  await tool(['topics', 'create', topic]);
  for (const part of ['key', 'value']) await client.register(`${topic}-${part}`, { schema: '"long"' });
  const io = fakeIo({ environment: 'SCHEMA_REGISTRY_URL' in variables ? { SCHEMA_REGISTRY_URL: registry.url } : {} });
  const warnings = () => io.complaints.filter((line) => line.includes(' schema '));
  // The input stays open for the registry, so that the result does not depend on its speed.
  async function* input() {
    yield Buffer.from('1\n');
    await expect.poll(warnings).toHaveLength(1);
  }
  const args = [
    'produce',
    topic,
    '--bootstrap-server',
    broker.bootstrapServers,
    ...(flags.replace('URL', registry.url).match(/\S+/g) ?? []),
  ];
  expect(await runTool(args, { ...io, input: input() })).toBe(0);
  expect(warnings()).toEqual(warning === null ? [] : [expect.stringContaining(warning)]);
});

test('produce registers no schema for a topic that does not exist', async () => {
  const args = ['produce', 'misspelt', '--schema-registry', registry.url, '--value-schema', 'a.avsc'];
  expect(await tool(args, ['1\n'], { 'a.avsc': '"long"' })).toMatchObject({
    code: 1,
    complaints: [expect.stringContaining('does not exist')],
  });
  expect(await (await fetch(`${registry.url}/subjects`)).json()).not.toContain('misspelt-value');
});

test('produce shows how to quote a key whose schema is a string', async () => {
  await tool(['topics', 'create', 'quoted']);
  await client.register('quoted-key', { schema: '"string"' });
  const args = ['produce', 'quoted', '--schema-registry', registry.url, '--key-format', 'avro', '--tombstone', '--key'];
  expect(await tool([...args, 'bob'])).toMatchObject({ code: 1, complaints: [expect.stringContaining(`--key '"text"'`)] });
  expect((await tool([...args, '"bob"'])).code).toBe(0);
});
