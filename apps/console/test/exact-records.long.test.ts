/** Random records keep their bytes from Export to Import, and through "Edit and send". */
import { avroSerializer, protobufSerializer, SchemaRegistryClient } from '@millrace/serde';
import fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { decoders, type Draft, type TypedPart } from '../src/api.js';
import { editedRecord, newRecord } from '../src/draft.js';
import type { ShownRecord } from '../src/record-content.js';
import { codecs, editableText } from '../src/values/encodings.js';
import { type Fixture, orderSchemas, startFixture } from './record-fixture.js';

const SEED = Number(process.env['SEED'] ?? 1);

let fixture: Fixture;
let written: unknown[];

const long = fc.oneof(fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n), fc.constant(1541815603606036481n));
const decimal = fc.tuple(fc.bigInt(1n, 10n ** 35n), fc.constantFrom('00', '10', '99')).map((parts) => parts.join('.'));
const double = fc.oneof(fc.double(), fc.constantFrom(NaN, -0, Infinity));
const text = fc.string({
  unit: fc.oneof(
    fc.constantFrom('\n', '\r', '\r\n', '\\', '"', ' ', ':', '\uFEFF', '\u2028', '\0'),
    fc.string({ unit: 'binary', maxLength: 1 }),
  ),
});
const json = fc
  .tuple(long, decimal, text)
  .map(([id, amount, note]) => `{"id":${id},"amount":${amount},"7":1.0,"note":${JSON.stringify(note)}}`);
const plain = fc.oneof(
  fc.constantFrom(null, Buffer.alloc(0)),
  fc.oneof(text, json).map((one) => Buffer.from(one)),
  fc.uint8Array({ maxLength: 20 }),
  long.map((number) => codecs.int64.write(String(number))),
  fc.constantFrom('7ff8000000000001', '00000003', '82a26964cf15659f1d5f000001a166ca3f800000').map((hex) => Buffer.from(hex, 'hex')),
);
const order = fc.record(
  { id: long, amount: decimal, ratio: double, at: long, note: fc.option(text), raw: fc.uint8Array() },
  { noNullPrototype: true },
);

const bytesOf = ({ key, value, headers }: Pick<ShownRecord, 'key' | 'value' | 'headers'>): unknown => {
  const hex = (bytes: Uint8Array | null): string | null => (bytes === null ? null : Buffer.from(bytes).toString('hex'));
  return [hex(key), hex(value), headers.map((header) => [header.key, hex(header.value)])];
};

beforeAll(async () => {
  fixture = await startFixture();
  const ids = {
    AVRO: await fixture.register('avro-value', 'AVRO', orderSchemas.AVRO),
    PROTOBUF: await fixture.register('protobuf-value', 'PROTOBUF', orderSchemas.PROTOBUF),
    JSON: await fixture.register('json-value', 'JSON', orderSchemas.JSON),
  };
  const registry = new SchemaRegistryClient({ urls: fixture.registryUrl });
  const avro = avroSerializer<unknown>({ registry, useLatestVersion: true, long: 'bigint' });
  const protobuf = protobufSerializer<object>({ registry, useLatestVersion: true });
  const value = fc.oneof(
    plain,
    order.map((one) => avro.serialize('avro', one)),
    order.map(({ id, ratio, note, raw }) => protobuf.serialize('protobuf', { id, ratio, raw, ...(note !== null && { note }) })),
    json.map((one) => Buffer.concat([Buffer.of(0, 0, 0, 0, ids.JSON), Buffer.from(one)])),
  );
  const headers = fc.array(fc.record({ key: text, value: plain }), { maxLength: 3 });
  await fixture.create('source');
  written = [];
  for (const [index, sample] of fc.sample(fc.record({ key: plain, value, headers }), { seed: SEED, numRuns: 120 }).entries()) {
    const record = { ...sample, value: await sample.value };
    await fixture.producer.send({ topic: 'source', ...record, timestamp: Date.now() - index });
    written.push(bytesOf(record));
  }
});
afterAll(() => fixture.stop());

test.each(decoders)('an import of an export with the decoder %s has the same bytes and times', async (decoder) => {
  const topic = await fixture.create(`imported-${decoder}`);
  const file = new Uint8Array(await (await fixture.request(`source/export?keyAs=${decoder}&valueAs=${decoder}`)).arrayBuffer());
  expect(await fixture.json(`${topic}/import`, { body: file })).toEqual({ records: written.length });
  const [originals, copies] = await Promise.all([fixture.stored('source'), fixture.stored(topic)]);
  expect(copies.map(bytesOf)).toEqual(written);
  expect(copies.map(({ timestamp }) => timestamp)).toEqual(originals.map(({ timestamp }) => timestamp));
});

test('"Edit and send" writes the same bytes without an edit, and also from the texts alone', async () => {
  await Promise.all([fixture.create('unedited'), fixture.create('retyped')]);
  const drafts: Draft[] = [];
  for (const offset of written.keys()) drafts.push(await fixture.json<Draft>(`source/records/0/${offset}/draft`));
  expect(drafts.filter(({ value }) => value?.encoding === 'schema').length).toBeGreaterThan(written.length / 2);
  for (const draft of drafts) {
    const edited = editedRecord(draft);
    // A field of a browser changes line breaks.
    const typed = (now: TypedPart | null, isOneLine: boolean): TypedPart | null =>
      now && { ...now, text: now.text.replaceAll(/\r\n?|\n/g, isOneLine ? '' : '\n') };
    const retyped = {
      key: typed(edited.key.now, true),
      value: typed(edited.value.now, false),
      headers: edited.headers.map(([name, { now }]) => [name, typed(now, false)]),
    };
    const responses = await Promise.all([
      fixture.json('unedited/records', { body: newRecord(edited) }),
      fixture.json('retyped/records', { body: retyped }),
    ]);
    expect(responses).toEqual([expect.objectContaining({ partition: 0 }), expect.objectContaining({ partition: 0 })]);
  }
  expect((await fixture.stored('unedited')).map(bytesOf)).toEqual(written);
  expect((await fixture.stored('retyped')).map(bytesOf)).toEqual(written);
});

test('the text for editing gives the same bytes, whatever the decoder is', () => {
  fc.assert(
    fc.property(plain, fc.constantFrom(...decoders), (bytes, decoder) => {
      const { encoding, text: editable } = editableText(Buffer.from(bytes ?? []), decoder, true);
      expect(editable).not.toMatch(/[\r\n]/);
      expect(Buffer.from(codecs[encoding].write(editable))).toEqual(Buffer.from(bytes ?? []));
    }),
    { seed: SEED, numRuns: 2_000 },
  );
});

test.each([
  ['{"value":"a"}\n\n{"value":', 'Line 3: '],
  ['{"value":{"base64":"?"}}', 'Line 1: value: expected base64'],
  ['{"value":{"id":1}}', 'Line 1: value: expected a string'],
  ['{"value":"a","partition":1}', 'refusing has no partition 1'],
  ['{"value":"a","header":[]}', "the member 'header' is unknown"],
  ['{"value":"••••••","isMasked":true}', 'masked fields'],
  ['{"value":"4","valueBytes":{"base64":"AAAAAw==","decoder":"int32"}}', 'value is not what valueBytes holds'],
])('an import refuses %j, and writes nothing', async (file, message) => {
  await fixture.create('refusing');
  expect(await fixture.json('refusing/import', { body: Buffer.from(file) })).toMatchObject({ message: expect.stringContaining(message) });
  expect(await fixture.stored('refusing')).toEqual([]);
});

test('an import writes plain text to a topic with a schema only on request, and reads UTF-16', async () => {
  await fixture.create('avro');
  const body = Buffer.from('\uFEFF{"value":"Zürich"}\r\n', 'utf16le');
  expect(await fixture.json('avro/import', { body })).toMatchObject({ message: expect.stringContaining('expect that of avro-value') });
  await fixture.json('avro/import?plain=true', { body });
  expect((await fixture.stored('avro')).map(({ valueText }) => valueText)).toEqual(['Zürich']);
});
