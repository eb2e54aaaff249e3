import avsc from 'avsc';
import { expect, test } from 'vitest';
import { avroDeserializer, avroSerializer, fieldEncryption, localKms } from '@millrace/serde';
import { FakeRegistry } from './fake-registry.js';

const record = (name, fields) => ({ type: 'record', name, fields });

class Link extends avsc.types.LogicalType {
  _fromValue(text) {
    return new URL(text);
  }
  _toValue(url) {
    return url instanceof URL ? url.href : undefined;
  }
}

const long = avsc.types.LongType.__with({
  fromBuffer: (bytes) => bytes.readBigInt64LE(),
  toBuffer: (value) => Buffer.from(BigInt64Array.of(value).buffer),
  fromJSON: BigInt,
  toJSON: Number,
  isValid: (value) => typeof value === 'bigint',
  compare: (one, other) => Number(one - other),
});

const typeOf = (schema) => avsc.Type.forSchema(schema, { logicalTypes: { link: Link }, registry: { long }, wrapUnions: true });
const page = { name: 'page', type: { type: 'string', logicalType: 'link' }, 'confluent:tags': ['PII'] };
const withLink = (type) => avsc.Type.forSchema(record('Visit', [page, { name: 'a', type }]), { logicalTypes: { link: Link } });
const url = new URL('file:///secret');

async function through(writer, reader, value) {
  const registry = new FakeRegistry().client();
  const bytes = await avroSerializer({ registry, schema: writer }).serialize('t', value);
  return avroDeserializer({ registry, schema: reader }).deserialize('t', bytes);
}

test('applies the logical types, long type and wrapped unions of the type', async () => {
  const type = typeOf(record('Visit', [page, { name: 'id', type: ['null', 'long'] }]));
  const value = { page: url, id: { long: -(2n ** 63n) } };
  expect(await through(type, type, value)).toEqual(value);
  expect(await through(type, undefined, { page: url, id: { long: 5n } })).toEqual({ page: url.href, id: 5 });
});

test('reads other versions', async () => {
  const kind = (symbols) => ({ name: 'kind', type: { type: 'enum', name: 'Kind', symbols, default: 'A' } });
  const reader = typeOf(record('Visit', [{ name: 'id', type: 'long', default: 3 }, kind(['A']), page]));
  expect(await through(record('Visit', [page, kind(['A', 'B'])]), reader, { page: url.href, kind: 'B' })).toEqual({
    id: 3n,
    kind: 'A',
    page: url,
  });
});

test('writes top-level bytes without their length', async () => {
  expect(await through(typeOf('bytes'), undefined, Buffer.of(1, 2))).toEqual(Buffer.of(1, 2));
  expect(await through('"bytes"', typeOf('bytes'), Buffer.of(1, 2))).toEqual(Buffer.of(1, 2));
});

test.each(['null', 'int'])('checks the length of an array of %s before avsc gets the bytes', async (items) => {
  const registry = new FakeRegistry();
  registry.register('t-value', { schema: JSON.stringify({ type: 'array', items }) });
  const deserializer = avroDeserializer({ registry: registry.client(), schema: typeOf({ type: 'array', items }) });
  await expect(deserializer.deserialize('t', Buffer.from('0000000001feffffff0f00', 'hex'))).rejects.toThrow('has 2147483647 items');
});

test.each([
  ['int', 'x', 'expected int, got "x"'],
  [['null', 'string'], '\ud800', 'UTF-8 cannot represent'],
  [{ type: 'map', values: 'int' }, new Map([['a', 1]]), 'got a Map'],
  ['float', 1e300, 'got 1e+300'],
  ['long', -(2 ** 52) - 1, 'got -4503599627370497'],
])('rejects a value that avsc cannot keep as %j', async (items, value, message) => {
  const type = withLink({ type: 'array', items });
  await expect(through(type, type, { page: url, a: [value] })).rejects.toMatchObject({
    reason: 'VALUE',
    message: expect.stringContaining(`${message} at $.a[0]`),
  });
});

test('rejects a long that avsc would read as another', async () => {
  const type = withLink('long');
  await expect(through(JSON.stringify(type), type, { page: url.href, a: -(2 ** 52) - 1 })).rejects.toThrow('it would change a long');
});

test.each([
  ['bytes', Uint8Array.of(1), Buffer.of(1)],
  [['null', 'long'], -(2 ** 52) - 1, -(2 ** 52) - 1],
  ['long', Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER],
])('a plain type for %j keeps the values that its schema keeps', async (schema, value, expected) => {
  const type = avsc.Type.forSchema(schema);
  expect(await through(type, type, value)).toEqual(expected);
  await expect(through(type, type, new Map())).rejects.toMatchObject({ reason: 'VALUE', isBadRecord: true });
});

const params = { 'encrypt.kek.name': 'k', 'encrypt.kms.type': 'local-kms', 'encrypt.kms.key.id': 'k' };
const ruleSet = { domainRules: [{ name: 'hide', kind: 'TRANSFORM', mode: 'WRITEREAD', type: 'ENCRYPT', tags: ['PII'], params }] };

test.each([{ ruleSet }, { ruleSet, autoRegister: false }, { useLatestVersion: true }])(
  'finds and applies the registered file (%#)',
  async (choice) => {
    const fake = new FakeRegistry();
    const file = record('Visit', [page, { name: 'day', type: { type: 'int', logicalType: 'date' } }]);
    fake.register('t-value', { schema: JSON.stringify(file), ruleSet });
    const registry = fake.client();
    const rules = { executors: fieldEncryption({ registry: registry.deks, kms: [localKms({ secret: 'only-for-tests' })] }) };
    const options = { registry, rules, schema: typeOf(file) };
    const bytes = await avroSerializer({ ...options, ...choice }).serialize('t', { page: url, day: 3 });
    expect([fake.stored.length, String(bytes).includes('secret')]).toEqual([1, false]);
    expect(await avroDeserializer(options).deserialize('t', bytes)).toEqual({ page: url, day: 3 });
    await expect(avroSerializer({ ...options, ruleSet }).prepare('unregistered')).rejects.toThrow('rule hide encrypts nothing');
  },
);

test('rejects a decimal type that does not export its scale', () => {
  class Decimal extends avsc.types.LogicalType {}
  const decimal = { type: 'bytes', logicalType: 'decimal', precision: 9, scale: 2 };
  const options = { registry: new FakeRegistry().client(), schema: avsc.Type.forSchema(decimal, { logicalTypes: { decimal: Decimal } }) };
  for (const create of [avroSerializer, avroDeserializer]) expect(() => create(options)).toThrow("Implement the logical type's _export");
});
