/** A key keeps the bytes that a release wrote, or is rejected with a recipe that keeps them. */
import { readFileSync } from 'node:fs';
import avsc from 'avsc';
import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { avroSerializer, defineTopic, json, jsonSerializer, protobufSerializer } from '@millrace/serde';
import { registersEveryChange } from '@millrace/serde/internal';
import { FakeRegistry } from './fake-registry.js';
import { avroKey, hex, jsonKey, keptKeys, PROTO_KEY, standardKeys } from './released-keys.js';

const released = JSON.parse(readFileSync(new URL('released/keys.json', import.meta.url), 'utf8'));

function topicOf(name) {
  const fake = new FakeRegistry();
  fake.stored.push(...released[name].versions);
  const write = async (create, options, key) => hex(await create({ registry: fake.client(), part: 'key', ...options }).serialize('t', key));
  return { fake, write, id: fake.stored.at(-1).id, ...released[name] };
}

const plainKey = async (options, key) => hex((await defineTopic('t', { value: json(), ...options }).encode({ key, value: null })).key);

describe.each(Object.entries(standardKeys))('a zod key with %s', (name, { schema, key, writes, stored = key, storedPlain = stored }) => {
  test('is rejected without a registry, and json() keeps its bytes', async () => {
    await expect(plainKey({ key: schema, writes }, key)).rejects.toMatchObject({
      message: expect.stringMatching(/existing topic, set key: json\(\).*new topic/),
      isBadRecord: false,
    });
    expect(await plainKey({ key: json() }, storedPlain)).toBe(released[name].plain);
  });

  test('is rejected with a registry, and useSchemaId keeps its bytes', async () => {
    const { write, id, registered } = topicOf(name);
    await expect(write(jsonSerializer, { schema, writes }, key)).rejects.toThrow(/existing topic.*useSchemaId.*new topic/);
    expect(await write(jsonSerializer, { useSchemaId: id }, stored)).toBe(registered);
  });
});

test.each(Object.entries(keptKeys))('a zod key keeps its bytes, also with a description: %s', async (name, { schema, key, writes }) => {
  const { fake, write, registered, plain } = topicOf(name);
  expect(await plainKey({ key: schema, writes }, key)).toBe(plain);
  expect(await plainKey({ key: schema, writes: { key: writes } }, key)).toBe(plain);
  for (const own of [schema, schema.describe('A key')]) expect(await write(jsonSerializer, { schema: own, writes }, key)).toBe(registered);
  expect(fake.stored).toHaveLength(2);
});

test('a choice for the values of a topic does not apply to its keys', async () => {
  const { schema, key } = standardKeys['an object'];
  const value = z.number().transform((euros) => euros * 100);
  await expect(defineTopic('t', { value }).encode({ value: 2 })).rejects.toThrow("writes: { value: 'input' }");
  await expect(plainKey({ key: schema, value, writes: { value: 'input' } }, key)).rejects.toThrow("writes: { key: 'output' }");
  expect(() => defineTopic('t', { value, writes: { key: 'input' } })).toThrow('writes needs a Standard Schema');
  expect(() => defineTopic('t', { value, writes: { values: 'input' } })).toThrow('values');
});

test('the default for values does not apply to a serializer that may write keys', async () => {
  const { schema, key } = standardKeys['an object'];
  const { write, fake } = topicOf('an object');
  await expect(write(jsonSerializer, { schema, part: undefined, subjectName: () => 't-key' }, key)).rejects.toThrow("set part: 'value'");
  const serializer = jsonSerializer({ registry: fake.client(), schema });
  expect(() => serializer.checkKey('t', key)).toThrow("a serializer of keys needs part: 'key'");
});

const withField = (more) => ({ ...avroKey, fields: [{ ...avroKey.fields[0], ...more }] });
const withProperty = (id) => ({ ...jsonKey, properties: { ...jsonKey.properties, id } });
const formats = {
  avro: { create: avroSerializer, key: { id: 7 } },
  json: { create: jsonSerializer, key: { shop: 'a', id: 7 } },
  protobuf: { create: protobufSerializer, key: { id: 7 } },
};

test.each([
  ['avro', 'nothing', { schema: avroKey }],
  ['avro', 'a comment', { schema: withField({ doc: 'The customer' }) }],
  ['avro', 'an alias and an attribute', { schema: { ...withField({ aliases: ['number'], owner: 'shop' }), doc: 'A key' } }],
  ['avro', 'metadata', { schema: avroKey, metadata: { properties: { owner: 'shop' } } }],
  ['avro', 'a subject that only ends in -key', { schema: withField({ doc: 'A' }), part: undefined, subjectName: () => 't-key' }],
  ['json', 'a description', { schema: withProperty({ description: 'The item', type: 'integer' }) }],
  ['protobuf', 'another message of the file', { schema: PROTO_KEY.replace('name = 1;', 'name = 1; int32 age = 2;') }],
])('%s keys keep their schema ID if %s changes', async (format, _change, options) => {
  const { fake, write, registered } = topicOf(format);
  for (const autoRegister of [undefined, true, false])
    expect(await write(formats[format].create, { ...options, autoRegister }, formats[format].key)).toBe(registered);
  expect(fake.stored).toHaveLength(2);
});

test("an Avro key gets the program's default under the existing schema ID", async () => {
  const { write, registered } = topicOf('avro');
  expect(await write(avroSerializer, { schema: withField({ default: 7 }) }, {})).toBe(registered);
});

const rule = { name: 'positive', kind: 'CONDITION', type: 'CEL', mode: 'WRITE', expr: 'true' };

test.each([
  ['avro', 'a type', { schema: withField({ type: 'double' }) }],
  ['avro', 'a field', { schema: { ...avroKey, fields: [...avroKey.fields, { name: 'shop', type: 'string', default: '' }] } }],
  ['avro', 'a logical type', { schema: withField({ type: { type: 'long', logicalType: 'time-micros' } }), logicalTypes: 'none' }],
  ['avro', 'a tag', { schema: withField({ 'confluent:tags': ['PII'] }) }],
  ['avro', 'a rule', { schema: avroKey, ruleSet: { domainRules: [rule] } }],
  ['json', 'a type', { schema: withProperty({ type: 'number' }) }],
  ['json', 'its library', { schema: z.object({ shop: z.string(), id: z.number() }), writes: 'output' }],
  ['protobuf', 'a field number', { schema: PROTO_KEY.replace('id = 1', 'id = 2') }],
])('%s keys need an explicit registration if %s changes', async (format, _change, options) => {
  const { fake, write, id, registered } = topicOf(format);
  const { create, key } = formats[format];
  for (const autoRegister of [undefined, false])
    await expect(write(create, { ...options, autoRegister }, key)).rejects.toMatchObject({
      message: expect.stringMatching(/To keep the existing keys.*useSchemaId.* 2 .*autoRegister: true/),
      isBadRecord: false,
    });
  expect(fake.stored).toHaveLength(2);
  expect(await write(create, { useSchemaId: id }, key)).toBe(registered);
  const moved = await write(create, { ...options, autoRegister: true }, key);
  expect([moved.slice(0, 10), await write(create, options, key)]).toEqual(['0000000003', moved]);
});

test.each([undefined, true, false])('keys need an ID if several have their encoding (autoRegister: %s)', async (autoRegister) => {
  const { fake, write, id, registered } = topicOf('avro');
  fake.register('t-key', { schema: JSON.stringify(withField({ doc: 'A' })) });
  for (const schema of [avroKey, withField({ doc: 'A' }), withField({ doc: 'B' })]) {
    await expect(write(avroSerializer, { schema, autoRegister }, { id: 7 })).rejects.toThrow(
      /version 1 \(ID 2\), version 2 \(ID 3\).*useSchemaId/,
    );
    expect(await write(avroSerializer, { schema, useSchemaId: id }, { id: 7 })).toBe(registered);
  }
  expect(fake.stored).toHaveLength(3);
});

describe.each([
  ['avro', { schema: JSON.stringify(withField({ doc: 'A' })) }],
  ['json', { schemaType: 'JSON', schema: JSON.stringify({ ...jsonKey, description: 'A' }) }],
  ['protobuf', { schemaType: 'PROTOBUF', schema: `${PROTO_KEY}\n// A` }],
])('%s keys whose subject has got a version with another comment', (format, commented) => {
  const { create, key } = formats[format];

  function withComment() {
    const topic = topicOf(format);
    topic.fake.stored.push({ ...commented, subject: 't-key', version: 2, id: 9, guid: topic.fake.stored[0].guid });
    return topic;
  }

  test.each([{ schema: commented.schema }, { useLatestVersion: true }])(
    'fail, and keep their bytes after each remedy (%#)',
    async (options) => {
      const { fake, write, id, registered } = withComment();
      await expect(write(create, options, key)).rejects.toMatchObject({
        message: expect.stringMatching(/only in comments.*useSchemaId.*permanently delete the version/),
        isBadRecord: false,
      });
      expect(await write(create, { useSchemaId: id }, key)).toBe(registered);
      fake.stored.pop();
      expect(await write(create, options, key)).toBe(registered);
    },
  );

  test('move to that version with its ID as useSchemaId', async () => {
    const { write, id, registered } = withComment();
    const idOf = (number) => `00${number.toString(16).padStart(8, '0')}`;
    expect(await write(create, { useSchemaId: 9 }, key)).toBe(registered.replace(idOf(id), idOf(9)));
    expect(registered.startsWith(idOf(id))).toBe(true);
  });

  test("get that version from Connect's converters, as values do", async () => {
    const { write } = withComment();
    for (const options of [{ [registersEveryChange]: true }, { part: 'value', subjectName: () => 't-key' }])
      expect(await write(create, { useLatestVersion: true, ...options }, key)).toMatch(/^0000000009/);
  });
});

test.each([
  ['Avro', avroSerializer, (doc) => withField({ doc })],
  ['avsc', avroSerializer, (doc) => avsc.Type.forSchema(withField({ doc }))],
  ['JSON', jsonSerializer, (description) => ({ ...jsonKey, description })],
])('%s keys keep their schema ID if their serializer has no part', async (_name, create, schemaOf) => {
  const fake = new FakeRegistry();
  const deploy = async (comment) => {
    const serializer = create({ registry: fake.client(), schema: schemaOf(comment), subjectName: () => 'shop.Key' });
    const topic = defineTopic('t', { key: { serializer, deserializer: json().deserializer }, value: json() });
    return hex((await topic.encode({ key: create === jsonSerializer ? formats.json.key : { id: 7 }, value: null })).key);
  };
  const first = await deploy('A');
  expect([await deploy('B'), fake.stored.length]).toEqual([first, 1]);
});

test('keys get no new version if the client may not read their subject', async () => {
  const { fake, write } = topicOf('avro');
  fake.failures.push({ status: 403, body: '{"error_code":40301,"message":"denied"}' });
  await expect(write(avroSerializer, { schema: withField({ doc: 'A' }) }, { id: 7 })).rejects.toThrow(/denied.*Give it that permission/);
  expect(fake.stored).toHaveLength(2);
});

test('keyOrder keeps the bytes of keys that are built in two orders', async () => {
  const keyOrder = ['shop', 'id'];
  const { write, registered } = topicOf('json');
  expect(await write(jsonSerializer, { schema: jsonKey, keyOrder }, { id: 7, shop: 'a' })).toBe(registered);
  expect(await plainKey({ key: json({ keyOrder }) }, { id: 1, shop: 'a' })).toBe(released['an object'].plain);
});
