/** A field that is tagged for encryption is encrypted or refused, and is decrypted before anything else converts it. */
import { describe, expect, test } from 'vitest';
import type { Rule } from '@millrace/schema';
import * as serde from '@millrace/serde';
import { FakeRegistry } from './fake-registry.js';

const pii = { 'confluent:tags': ['PII'] };
const params = { 'encrypt.kek.name': 'k', 'encrypt.kms.type': 'local-kms', 'encrypt.kms.key.id': 'main' };
const hide: Rule = { name: 'hide', kind: 'TRANSFORM', mode: 'WRITEREAD', type: 'ENCRYPT', tags: ['PII'], params };
const record = (fields: object[], name = 'R') => ({ type: 'record', name, fields });
const tagged = (type: unknown, more = {}) => record([{ name: 'x', type, ...pii, ...more }]);
const decimal = (scale: number) => ({ type: 'bytes', logicalType: 'decimal', precision: 9, scale });
const proto = (body: string, syntax = 'proto3') =>
  `syntax = "${syntax}"; import "confluent/meta.proto"; import "google/protobuf/wrappers.proto"; ${body.replaceAll('PII', '[(confluent.field_meta).tags = "PII"]')}`;
const ID = '0a1b2c3d-0000-4000-8000-0123456789ab';

function setUp(format: 'avro' | 'json' | 'protobuf') {
  const fake = new FakeRegistry();
  const options = (secret = 's') => {
    const registry = fake.client();
    return { registry, rules: { executors: serde.fieldEncryption({ registry: registry.deks, kms: [serde.localKms({ secret })] }) } };
  };
  const textOf = (schema: unknown) => (typeof schema === 'string' ? schema : JSON.stringify(schema));
  const serializers = { avro: serde.avroSerializer, json: serde.jsonSerializer, protobuf: serde.protobufSerializer };
  const deserializers = { avro: serde.avroDeserializer, json: serde.jsonDeserializer, protobuf: serde.protobufDeserializer };
  const makeSerializer = serializers[format] as (options: object) => serde.Serializer<unknown>;
  const makeDeserializer = deserializers[format] as (options: object) => serde.Deserializer<unknown>;
  return {
    write: async (schema: unknown, value: unknown, domainRules = [hide], more = {}) =>
      Buffer.from(await makeSerializer({ ...options(), schema: textOf(schema), ruleSet: { domainRules }, ...more }).serialize('t', value)),
    read: async (bytes: Uint8Array, more = {}, secret = 's') => makeDeserializer({ ...options(secret), ...more }).deserialize('t', bytes),
    register: (schema: unknown, domainRules: Rule[]) =>
      fake.register('t-value', { schemaType: format.toUpperCase() as 'AVRO', schema: textOf(schema), ruleSet: { domainRules } }),
  };
}

describe('Avro', () => {
  test.each<[string, object, unknown, unknown, string]>([
    ['a default', tagged('string', { default: 'nobody' }), undefined, 'nobody', 'nobody'],
    ['a uuid', tagged(['null', { type: 'string', logicalType: 'uuid' }]), ID, ID, ID],
    ['a decimal', tagged(['null', decimal(0)]), '825373492', '825373492', '1234'],
    ['a leading U+FEFF', tagged('string'), '\ufeffid,name', '\ufeffid,name', 'id,name'],
  ])('encrypts %s', async (_what, schema, x, expected, clear) => {
    const { write, read } = setUp('avro');
    const bytes = await write(schema, { x });
    expect(bytes.includes(clear)).toBe(false);
    expect(await read(bytes)).toEqual({ x: expected });
  });

  test('encrypts what is stored for a logical type, whatever the options are', async () => {
    const { write, read } = setUp('avro');
    expect(await read(await write(tagged(decimal(2)), { x: Buffer.of(1, 0) }, [hide], { logicalTypes: 'none' }))).toEqual({ x: '2.56' });
    expect(await read(await write(tagged(decimal(2)), { x: '2.56' }), { logicalTypes: 'none' })).toEqual({ x: Buffer.of(1, 0) });
  });

  test('encrypts a field twice if two rules have its tags, also with a condition in between', async () => {
    const { write, read } = setUp('avro');
    const condition: Rule = { name: 'c', kind: 'CONDITION', mode: 'WRITEREAD', type: 'CEL', expr: 'message.at > timestamp(0)' };
    const schema = record([
      { name: 'x', type: decimal(2), 'confluent:tags': ['PII', 'PCI'] },
      { name: 'at', type: { type: 'long', logicalType: 'timestamp-millis' }, default: 5000 },
    ]);
    const bytes = await write(schema, { x: '1.50' }, [hide, condition, { ...hide, name: 'again', tags: ['PCI'] }]);
    expect(await read(bytes)).toEqual({ x: '1.50', at: new Date(5000) });
  });

  test('gives a reader without the key the ciphertext, but never as a decimal', async () => {
    const { write, read } = setUp('avro');
    const lenient = [{ ...hide, onFailure: 'ERROR,NONE' }];
    const ofUuid = await write(tagged({ type: 'string', logicalType: 'uuid' }), { x: ID }, lenient);
    expect(await read(ofUuid, {}, 'other')).toEqual({ x: expect.stringMatching(/^[\w+/]{80,}=*$/) });
    const ofDecimal = await write(tagged(decimal(2)), { x: '1.50' }, lenient);
    await expect(read(ofDecimal, {}, 'other')).rejects.toThrow('cannot decrypt the decimal in field R.x');
    expect(await read(ofDecimal, { logicalTypes: 'none' }, 'other')).toEqual({ x: expect.any(Buffer) });
  });

  test.each<[string, object, Rule[], unknown]>([
    ['another scale and name', record([{ name: 'y', aliases: ['x'], type: decimal(4), ...pii }]), [hide], { y: '1.5000' }],
    [
      'a new tagged field',
      record([...tagged(decimal(2)).fields, { name: 'n', type: 'string', default: 'd', ...pii }]),
      [hide],
      { x: '1.50', n: 'd' },
    ],
    ['no rule', record([{ name: 'x', type: decimal(2) }]), [], { x: '1.50' }],
    ['another key', tagged(decimal(2)), [{ ...hide, params: { ...params, 'encrypt.kek.name': 'other' } }], { x: '1.50' }],
  ])('is read with a later version that has %s', async (_what, later, rules, expected) => {
    const { write, read, register } = setUp('avro');
    const bytes = await write(tagged(decimal(2)), { x: '1.50' });
    register(later, rules);
    expect(await read(bytes, { useLatestVersion: true })).toEqual(expected);
    expect(await read(bytes, { schema: JSON.stringify(later) })).toEqual(expected);
  });

  test('reads records from before the rule with the version that has it', async () => {
    const { write, read, register } = setUp('avro');
    const bytes = await write(tagged('string'), { x: 'clear' }, []);
    register(tagged('string'), [hide]);
    expect(await read(bytes, { useLatestVersion: true })).toEqual({ x: 'clear' });
  });
});

test('Protobuf leaves an absent field absent, and decrypts a field that a later version has renamed', async () => {
  const { write, read, register } = setUp('protobuf');
  const bytes = await write(proto('message M { optional string a = 1 PII; optional string b = 2 PII; optional int32 n = 3; }', 'proto2'), {
    a: 'x',
  });
  expect(Object.entries((await read(bytes)) as object)).toEqual([
    ['$typeName', 'M'],
    ['a', 'x'],
  ]);
  register(proto('message M { string renamed = 1; string added = 4 PII; }'), [hide]);
  expect(await read(bytes, { useLatestVersion: true })).toEqual({ $typeName: 'M', renamed: 'x', added: '' });
});

test.each<['avro' | 'json' | 'protobuf', unknown, unknown, string]>([
  ['avro', tagged({ type: 'fixed', name: 'F', size: 1 }), { x: Buffer.of(1) }, 'field R.x has the type FIXED'],
  ['avro', tagged({ type: 'enum', name: 'E', symbols: ['A'] }), { x: 'A' }, 'field R.x has the type ENUM'],
  ['avro', tagged('int', { default: 1 }), {}, 'field R.x has the type INT'],
  [
    'avro',
    tagged(record([{ name: 'city', type: 'string' }], 'A')),
    { x: { city: 'Oslo' } },
    'R.x is tagged, but A.city inside of it is not',
  ],
  ['avro', record([{ name: 'x', type: { type: 'string', ...pii } }]), { x: 'a' }, 'Put the tag on the field'],
  [
    'avro',
    record([
      { name: 'x', type: { type: 'string', ...pii } },
      { name: 'y', type: 'string', ...pii },
    ]),
    { x: 'a', y: 'b' },
    'the tag is on the type or the items of R.x',
  ],
  ['protobuf', proto('message M { E e = 1 PII; } enum E { A = 0; }'), {}, 'field M.e has the type ENUM'],
  [
    'protobuf',
    proto('message M { google.protobuf.StringValue s = 1 PII; }'),
    { s: 'a' },
    'M.s is tagged, but google.protobuf.StringValue.value',
  ],
  ['json', { properties: { a: { type: 'object', ...pii } } }, { a: { b: 'x' } }, '$.a is tagged, but $.a.b inside of it is not'],
  ['json', { properties: { a: { items: pii }, b: pii } }, { a: ['x'] }, 'the tag is on the type or the items of $.a'],
  ['json', { type: 'string', ...pii }, 'x', 'Put the tag on the field'],
  ['json', { properties: { a: pii } }, { a: 'half \ud83d' }, 'field $.a: the string has half of a surrogate pair'],
])('%s refuses what would stay in clear text or change (%#)', async (format, schema, value, message) => {
  await expect(setUp(format).write(schema, value)).rejects.toThrow(message);
});

test('accepts a tagged record whose fields are all encrypted', async () => {
  const { write, read } = setUp('avro');
  const bytes = await write(tagged(record([{ name: 'city', type: 'string', ...pii }], 'A')), { x: { city: 'Oslo' } });
  expect([bytes.includes('Oslo'), await read(bytes)]).toEqual([false, { x: { city: 'Oslo' } }]);
});

test.each(['NONE', 'NONE,NONE'])('never writes clear text after a failure, even with the action %s', async (onFailure) => {
  const broken = { ...hide, onFailure, params: { ...params, 'encrypt.kms.type': 'unknown-kms' } };
  await expect(setUp('avro').write(tagged('string'), { x: 'a' }, [broken])).rejects.toThrow(
    'rule hide failed: key k needs the KMS unknown-kms',
  );
});
