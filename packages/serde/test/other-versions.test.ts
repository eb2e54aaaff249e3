import { describe, expect, test, vi } from 'vitest';
import { avroDeserializer, avroSerializer, fieldEncryption, jsonDeserializer, jsonSerializer, localKms } from '@millrace/serde';
import { FakeRegistry } from './fake-registry.js';

const record = (name, fields) => ({ type: 'record', name, fields });
const id = { name: 'id', type: 'int' };
const discount = { name: 'discount', type: 'int', default: 0 };

describe('writing with another version', () => {
  async function write(registered, schema, value, more = {}) {
    const registry = new FakeRegistry();
    registry.register('t-value', { schema: JSON.stringify(registered) });
    return [
      ...(await avroSerializer({ registry: registry.client(), schema, useLatestVersion: true, ...more }).serialize('t', value)),
    ].slice(5);
  }

  test('rejects a field that would be dropped, unless it has its default', async () => {
    const [older, newer] = [[id], [id, discount]].map((fields) => ({ type: 'array', items: ['null', record('R', fields)] }));
    await expect(write(older, newer, [null, { id: 1, discount: 30 }])).rejects.toMatchObject({
      message: expect.stringContaining('record R has no field discount at $[1].discount'),
      isBadRecord: false,
    });
    expect(await write(older, newer, [{ id: 1, discount: 0, other: 1 }, { id: 2 }])).toEqual([4, 2, 2, 2, 4, 0]);
  });

  test('drops fields and rounds floats with a warning if it is not strict, but changes no unit', async () => {
    const lax = { compatibilityStrict: false, onWarning: vi.fn() };
    const [older, newer] = [[id], [id, discount]].map((fields) => ({ type: 'array', items: record('R', fields) }));
    const values = [1, 2].map((n) => ({ id: n, discount: 30 }));
    expect(await write(older, newer, values, lax)).toEqual([4, 2, 4, 0]);
    expect(await write('float', '"double"', 0.1, lax)).toEqual([0xcd, 0xcc, 0xcc, 0x3d]);
    expect(lax.onWarning.mock.calls.flat()).toEqual([
      'schema 1 of subject t-value: a value is dropped, because record R has no field discount',
      'schema 1 of subject t-value: a value is rounded to a float',
    ]);
    const [nanos, micros] = ['nanos', 'micros'].map((unit) => ({ type: 'long', logicalType: `timestamp-${unit}` }));
    await expect(write(nanos, micros, 5n, lax)).rejects.toThrow('the unit or scale');
  });

  test('rejects a number that would change', async () => {
    const [nanos, micros] = ['nanos', 'micros'].map((unit) => ({ type: 'long', logicalType: `timestamp-${unit}` }));
    await expect(write(nanos, micros, 5n)).rejects.toThrow('the unit or scale of the registered timestamp-nanos');
    await expect(write('float', '"int"', 2 ** 24 + 1)).rejects.toThrow('would be rounded to a float');
  });
});

test("reads with the references of the reader's schema, in the context of the writer", async () => {
  const fake = new FakeRegistry();
  fake.register('line', { schema: JSON.stringify(record('Line', [discount])) });
  for (const fields of [[id], [id, discount]]) fake.register(':.shop:line', { schema: JSON.stringify(record('Line', fields)) });
  const at = (version) => [{ name: 'Line', subject: 'line', version }];
  const schema = record('Order', [{ name: 'line', type: 'Line' }]);
  const options = { registry: fake.client(), schema, subjectName: () => ':.shop:t-value' };
  const bytes = await avroSerializer({ ...options, references: at(1) }).serialize('t', { line: { id: 7 } });
  expect(await avroDeserializer({ ...options, references: at(2) }).deserialize('t', bytes)).toEqual({ line: { id: 7, discount: 0 } });
  await expect(avroDeserializer(options).deserialize('t', bytes)).rejects.toThrow('pass references');
});

test("rejects a reader's JSON Schema that cannot be used", async () => {
  const registry = new FakeRegistry().client();
  const bytes = await jsonSerializer({ registry, schema: {} }).serialize('t', {});
  await expect(jsonDeserializer({ registry, schema: { type: 7 } }).deserialize('t', bytes)).rejects.toMatchObject({
    message: expect.stringContaining('schema of the deserializer cannot be used'),
    isBadRecord: false,
  });
});

test('looks up a schema that is registered in another spelling', async () => {
  const fake = new FakeRegistry();
  for (const schema of ['{"type":"integer","minimum":1}', '{"type":"integer"}']) fake.register('t-value', { schemaType: 'JSON', schema });
  const write = (minimum) =>
    jsonSerializer({ registry: fake.client(), schema: { minimum, type: 'integer' }, autoRegister: false }).serialize('t', 5);
  expect((await write(1))[4]).toBe(1);
  await expect(write(2)).rejects.toThrow('Schema not found');
});

const needs = (name, more = {}) => ({ properties: { [name]: { default: 1 }, ...more }, required: [name] });

test.each([
  [needs('a', { b: { default: 2 } }), {}, { a: 1 }],
  [needs('a'), { a: null }, { a: null }],
  [needs('__proto__'), {}, JSON.parse('{"__proto__":1}')],
  [{ oneOf: [needs('a', { k: { const: 1 } }), needs('b', { k: { const: 2 } })] }, { k: 2 }, { k: 2, b: 1 }],
  [{ anyOf: [needs('a'), needs('b')] }, { b: 5 }, { b: 5 }],
  [{ allOf: [needs('a'), needs('b')] }, {}, { a: 1, b: 1 }],
  [{ items: [needs('a')], additionalItems: needs('b') }, [{}, {}], [{ a: 1 }, { b: 1 }]],
  [
    { patternProperties: { x: needs('a') }, additionalProperties: needs('b') },
    { x: {}, y: {} },
    { x: { a: 1 }, y: { b: 1 } },
  ],
  [needs('a', { next: { $ref: '#' } }), { next: {} }, { a: 1, next: { a: 1 } }],
])('fills in the defaults that %j requires', async (schema, value, expected) => {
  const registry = new FakeRegistry().client();
  const bytes = await jsonSerializer({ registry, schema: {} }).serialize('t', value);
  await registry.register('t-value', { schemaType: 'JSON', schema: JSON.stringify(schema) });
  for (const options of [{ schema }, { useLatestVersion: true }])
    expect(await jsonDeserializer({ registry, ...options }).deserialize('t', bytes)).toEqual(expected);
});

test('does not decrypt the default of an encrypted property that became required', async () => {
  const registry = new FakeRegistry().client();
  const params = { 'encrypt.kek.name': 'k', 'encrypt.kms.type': 'local-kms', 'encrypt.kms.key.id': 'k' };
  const ruleSet = { domainRules: [{ name: 'hide', kind: 'TRANSFORM', mode: 'WRITEREAD', type: 'ENCRYPT', tags: ['PII'], params }] };
  const rules = { executors: fieldEncryption({ registry: registry.deks, kms: [localKms({ secret: 'only-for-tests' })] }) };
  const secret = { type: 'string', default: 'none', 'confluent:tags': ['PII'] };
  const older = { type: 'object', properties: { email: secret, phone: secret } };
  const schema = { ...older, required: ['email', 'phone'] };
  const bytes = await jsonSerializer({ registry, schema: older, ruleSet, rules }).serialize('t', { email: 'a@b' });
  expect(String(bytes)).not.toContain('a@b');
  await registry.register('t-value', { schemaType: 'JSON', schema: JSON.stringify(schema), ruleSet });
  for (const options of [{ schema }, { useLatestVersion: true }])
    expect(await jsonDeserializer({ registry, rules, ...options }).deserialize('t', bytes)).toEqual({ email: 'a@b', phone: 'none' });
});

test.each([
  ['^\\p{Letter}+$', '123'],
  ['^[a-z]{1,2000}$', '123'],
  ['^.+$', 'a\rb'],
  ['^\\S+$', '10\u00a0kg'],
])('reads, but does not write, what version 0.3 accepts for the pattern %s', async (pattern, a) => {
  const schema = { properties: { a: { pattern }, b: { pattern: '^b' } } };
  const options = { registry: new FakeRegistry().client(), schema, onWarning: vi.fn() };
  const [unchecked, deserializer] = [jsonSerializer({ ...options, validate: false }), jsonDeserializer(options)];
  const read = async (value) => deserializer.deserialize('t', await unchecked.serialize('t', value));
  expect([await read({ a }), await read({ a })]).toEqual([{ a }, { a }]);
  expect(options.onWarning.mock.calls).toEqual([[expect.stringContaining('violates a pattern of its schema at $.a')]]);
  await expect(read({ a, b: 'x' })).rejects.toThrow('expected a match');
  await expect(jsonSerializer(options).serialize('t', { a })).rejects.toThrow('expected a match');
});

describe('a refresh of the latest version', () => {
  async function expired() {
    const fake = new FakeRegistry();
    const state = { nowMs: 0, gate: Promise.resolve(), timeOut: () => {} };
    const clock = { now: () => state.nowMs, monotonic: () => state.nowMs };
    const timers = { schedule: (_ms, timeOut) => ((state.timeOut = timeOut), { cancel() {} }) };
    const registry = fake.client({
      latestTtlMs: 10,
      clock,
      maxRetries: 0,
      fetch: (...request) => state.gate.then(() => fake.fetch(...request)),
    });
    const onWarning = vi.fn();
    const serializer = avroSerializer({ registry, useLatestVersion: true, clock, timers, onWarning });
    const writtenId = async () => (await serializer.serialize('t', 1))[4];
    fake.register('t-value', { schema: '"int"' });
    await writtenId();
    fake.register('t-value', { schema: '"long"' });
    state.nowMs = 10;
    return { fake, state, writtenId, onWarning };
  }

  test('keeps the known version in an outage, and tries again later', async () => {
    const { fake, state, writtenId } = await expired();
    fake.failures.push({ status: 503, body: '' });
    expect([await writtenId(), await writtenId()]).toEqual([1, 1]);
    state.nowMs = 20;
    expect(await writtenId()).toBe(2);
  });

  test('goes on in the background if the registry hangs', async () => {
    const { state, writtenId, onWarning } = await expired();
    let respond = () => {};
    state.gate = new Promise((resolve) => (respond = resolve));
    const first = writtenId();
    state.timeOut();
    expect([await first, await writtenId()]).toEqual([1, 1]);
    expect(onWarning.mock.calls).toEqual([[expect.stringContaining('cannot refresh subject t-value')]]);
    respond();
    await expect.poll(writtenId).toBe(2);
  });

  test('fails if the registry denies access', async () => {
    const { fake, writtenId } = await expired();
    fake.failures.push({ status: 403, body: '' });
    await expect(writtenId()).rejects.toThrow('HTTP 403');
  });
});

test('useLatestVersion reads JSON of a later version than the cached one, and still refuses what no version allows', async () => {
  const fake = new FakeRegistry();
  const register = (properties) =>
    fake.register('t-value', { schemaType: 'JSON', schema: JSON.stringify({ type: 'object', additionalProperties: false, properties }) });
  const framed = (schemaId, value) => Buffer.from([0, 0, 0, 0, schemaId, ...Buffer.from(JSON.stringify(value))]);
  const deserializer = jsonDeserializer({ registry: fake.client(), useLatestVersion: true });
  const read = async (schemaId, value) => deserializer.deserialize('t', framed(schemaId, value));
  register({ id: {}, removed: {} });
  register({ id: {} });
  expect(await read(2, { id: 1 })).toEqual({ id: 1 });
  register({ id: {}, note: {} });
  expect(await read(3, { id: 1, note: 'x' })).toEqual({ id: 1, note: 'x' });
  await expect(read(3, { id: 1, typo: 'x' })).rejects.toThrow('does not allow this property at $.typo');
  await expect(read(1, { id: 1, removed: 'x' })).rejects.toThrow('does not allow this property at $.removed');
});
