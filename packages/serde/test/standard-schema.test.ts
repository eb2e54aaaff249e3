import { createHash } from 'node:crypto';
import { toStandardJsonSchema } from '@valibot/to-json-schema';
import { type } from 'arktype';
import * as v from 'valibot';
import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { avroSerializer, defineTopic, jsonDeserializer, jsonSerializer, protobufSerializer } from '@millrace/serde';
import { FakeRegistry } from './fake-registry.js';

const valibot = v.object({ total: v.number(), currency: v.optional(v.string(), 'EUR') });
const zod = z.object({ total: z.number(), currency: z.string().default('EUR') });

function serdeOf(schema, registry = new FakeRegistry().client(), writes?) {
  return { serializer: jsonSerializer({ registry, schema, writes }), deserializer: jsonDeserializer({ registry, schema }) };
}

test.each([
  ['zod', zod],
  ['Valibot', toStandardJsonSchema(valibot)],
  ['ArkType', type({ total: 'number', currency: 'string = "EUR"' })],
])('%s validates in both directions, and registers as JSON Schema', async (_name, schema) => {
  const fake = new FakeRegistry();
  const { serializer, deserializer } = serdeOf(schema, fake.client());
  expect(String((await serializer.serialize('t', { total: 1 })).subarray(5))).toBe('{"total":1,"currency":"EUR"}');
  expect(JSON.parse(fake.stored[0].schema).properties).toMatchObject({
    total: { type: 'number' },
    currency: { type: 'string' },
  });
  expect(() => serializer.serialize('t', { total: 'a lot' })).toThrow('at $.total');
  expect([serializer.serialize('t', null), deserializer.deserialize('t', null)]).toEqual([null, null]);
  const read = async (value) => deserializer.deserialize('t', await serdeOf({}, fake.client()).serializer.serialize('t', value));
  expect(await read({ total: 2 })).toEqual({ total: 2, currency: 'EUR' });
  await expect(read({ total: 'a lot' })).rejects.toMatchObject({ reason: 'DATA', isBadRecord: true });
});

describe.each([
  ['with a registry', (schema, writes) => defineTopic('t', { value: serdeOf(schema, undefined, writes) })],
  ['without a registry', (schema, writes) => defineTopic('t', { value: schema, writes })],
])('a topic %s', (_name, topicOf) => {
  test.each([
    [z.number().transform((euros) => euros * 100), 2, 200],
    [z.number().overwrite((euros) => euros * 100), 2, 200],
    [z.string().trim().max(1), ' a ', 'a'],
    [z.iso.date().transform((text) => new Date(text)), '1970-01-01', new Date(0)],
    [type('string.numeric.parse'), '2', 2],
  ])('transforms a value once (%#)', async (schema, value, expected) => {
    const topic = topicOf(schema, 'input');
    expect((await topic.decode(await topic.encode({ value }))).value).toEqual(expected);
  });

  test.each([
    ['a hash', z.string().transform((text) => createHash('sha256').update(text).digest('hex'))],
    [
      'a mask that its own result does not pass',
      z
        .string()
        .length(16)
        .transform((card) => card.slice(-4)),
    ],
  ])('rejects %s instead of writing the original', async (_name, card) => {
    await expect(topicOf(z.object({ card })).encode({ value: { card: '4111111111111111' } })).rejects.toMatchObject({
      message: expect.stringMatching(/back at \$\.card; .* Only if the schema hashes or masks nothing/),
      isBadRecord: false,
    });
  });

  test.each([
    [z.number(), undefined],
    [z.number().transform(String), 'input'],
  ])('writes defaults, and no member that the schema strips (%#)', async (n, writes) => {
    let calls = 0;
    const topic = topicOf(z.object({ n, id: z.number().default(() => ++calls) }), writes);
    const record = await topic.encode({ value: { n: 1, password: 'secret' } });
    expect(String(record.value)).not.toContain('secret');
    expect((await topic.decode(record)).value).toEqual((await topic.decode(record)).value);
  });

  test('validates asynchronously what the value was at the call', async () => {
    const topic = topicOf(z.any().refine(async ({ n }) => n < 3));
    const value = { n: 0 };
    const results = [1, 2, 3].map((n) => topic.encode({ value: Object.assign(value, { n }) }));
    const read = results.map((result) =>
      result.then(
        async (record) => (await topic.decode(record)).value.n,
        ({ reason }) => reason,
      ),
    );
    expect(await Promise.all(read)).toEqual([1, 2, 'VALUE']);
  });
});

test('rejects a value that could not be read back', async () => {
  await expect(defineTopic('t', { value: z.date(), writes: 'input' }).encode({ value: new Date(0) })).rejects.toThrow(
    'would reject the JSON of the value',
  );
  expect(() => serdeOf(z.date())).toThrow('zod cannot convert it to JSON Schema');
});

test('needs a converter only to register the schema', async () => {
  expect(() => serdeOf(valibot)).toThrow('toStandardJsonSchema()');
  const registry = new FakeRegistry().client();
  await registry.register('t-value', { schemaType: 'JSON', schema: '{}' });
  const bytes = await jsonSerializer({ registry, schema: valibot, useLatestVersion: true }).serialize('t', { total: 1 });
  expect(await jsonDeserializer({ registry, schema: valibot }).deserialize('t', bytes)).toEqual({ total: 1, currency: 'EUR' });
});

test('registers the result of z.toJSONSchema as it is', async () => {
  const [fake, schema] = [new FakeRegistry(), z.toJSONSchema(zod, { target: 'draft-07' })];
  await serdeOf(schema, fake.client()).serializer.prepare('t');
  expect(fake.stored[0].schema).toBe(JSON.stringify(schema));
});

test.each([
  [zod.shape],
  [{ type: 'object', properties: zod.shape }],
  [{ total: 'number' }],
  [{ type: 'object', safeParse() {} }],
  [new Map()],
  [[]],
  [7],
  [() => {}],
])('rejects what is not a schema (%#)', (schema) => {
  for (const create of [jsonSerializer, jsonDeserializer])
    expect(() => create({ registry: new FakeRegistry().client(), schema })).toThrow('expected a JSON Schema or a Standard Schema');
});

test('the other formats reject a Standard Schema', () => {
  const options = { registry: new FakeRegistry().client(), schema: z.string() };
  expect(() => avroSerializer(options)).toThrow('got one of zod');
  expect(() => protobufSerializer(options)).toThrow('expected the text of a .proto file');
});

test('does not take a record with an ID for a schema', () => {
  const registry = new FakeRegistry().client();
  expect(() => jsonSerializer({ registry, schema: { id: 'a7', total: 3 } })).toThrow('expected a JSON Schema');
  expect(() => jsonSerializer({ registry, schema: { id: 'urn:anything' } })).not.toThrow();
});
