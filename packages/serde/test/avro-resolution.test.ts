/** Reading with another schema returns the value that was written, or fails. */
import { describe, expect, test } from 'vitest';
import { avroDeserializer, avroSerializer } from '@millrace/serde';
import { FakeRegistry } from './fake-registry.js';

const record = (name: string, fields: object[], more = {}) => ({ type: 'record', name, fields, ...more });

async function resolved(writer: unknown, reader: unknown, value: unknown, options = {}): Promise<unknown> {
  const registry = new FakeRegistry().client();
  const schemaOf = (type: unknown) => JSON.stringify(record('R', [{ name: 'x', type }]));
  const bytes = await avroSerializer({ registry, schema: schemaOf(writer) }).serialize('t', { x: value });
  return (await avroDeserializer<{ x: unknown }>({ registry, schema: schemaOf(reader), ...options }).deserialize('t', bytes)).x;
}

describe('branches with the same short name', () => {
  const [id, mail] = ['id', 'mail'].map((name) => ({ name, type: 'string' })) as [object, object];
  const [ofOrders, ofUsers] = [record('orders.Created', [id]), record('users.Created', [id, mail])];
  const user = { id: 'u', mail: 'm' };

  test.each<[string, unknown, unknown]>([
    ['its full name', [ofOrders, ofUsers], { 'users.Created': user }],
    ['an alias', [ofOrders, record('users.Joined', [id, mail], { aliases: ['Created'] })], { 'users.Joined': user }],
    ['the short name if the other one is taken', [ofOrders, record('v2.Created', [id, mail])], { 'v2.Created': user }],
  ])('finds the branch by %s', async (_how, reader, expected) => {
    expect(await resolved([ofOrders, ofUsers], reader, { 'users.Created': user })).toEqual(expected);
  });

  test.each<[string, unknown, string]>([
    ['lacks the branch', ['null', ofOrders], 'record users.Created cannot be read as any of null, record orders.Created'],
    ['has only the other record', ofOrders, 'record users.Created cannot be read as record orders.Created'],
    ['needs another field', [ofOrders, record('users.Created', [{ name: 'age', type: 'int' }])], 'lacks field age of record users.Created'],
    ['has two that fit', [record('a.Created', [id]), record('b.Created', [id])], 'could be record a.Created or record b.Created'],
  ])('fails if the reader %s', async (_how, reader, message) => {
    await expect(resolved([ofOrders, ofUsers], reader, { 'users.Created': user })).rejects.toThrow(message);
  });

  test('keeps enums and fixed types apart', async () => {
    const enums = [
      { type: 'enum', name: 'a.E', symbols: ['X'], default: 'X' },
      { type: 'enum', name: 'b.E', symbols: ['Y'] },
    ];
    expect(await resolved(enums, enums, { 'b.E': 'Y' })).toEqual({ 'b.E': 'Y' });
    const fixed = ['a.F', 'b.F'].map((name) => ({ type: 'fixed', name, size: 1 }));
    expect(await resolved(fixed, fixed, { 'b.F': Buffer.of(1) })).toEqual({ 'b.F': Buffer.of(1) });
  });
});

describe('logical types', () => {
  const decimal = (precision: number, scale: number) => ({ type: 'bytes', logicalType: 'decimal', precision, scale });
  const fixed = (scale: number) => ({ ...decimal(9, scale), type: 'fixed', name: 'F', size: 4 });
  const big = { type: 'bytes', logicalType: 'big-decimal' };
  const time = (logicalType: string) => ({ type: ['date', 'time-millis'].includes(logicalType) ? 'int' : 'long', logicalType });

  test.each<[unknown, unknown, unknown, unknown]>([
    [decimal(10, 2), decimal(12, 4), '-12.34', '-12.3400'],
    [decimal(10, 2), ['null', decimal(10, 1)], '12.30', '12.3'],
    [fixed(2), fixed(3), '12.34', '12.340'],
    [decimal(10, 2), big, '12.34', '12.34'],
    [big, decimal(10, 3), '12.34', '12.340'],
    [time('timestamp-micros'), time('timestamp-millis'), -5_000n, new Date(-5)],
    [time('timestamp-millis'), time('timestamp-nanos'), new Date(5), 5_000_000n],
    [time('time-millis'), time('time-micros'), '10:11:12.123', '10:11:12.123000'],
    [time('local-timestamp-nanos'), time('local-timestamp-micros'), '2026-01-01T00:00:01.5', '2026-01-01T00:00:01.500000'],
  ])('keep their value from %j to %j', async (writer, reader, value, expected) => {
    expect(await resolved(writer, reader, value)).toEqual(expected);
  });

  test("are converted with logicalTypes: 'none' too", async () => {
    expect(await resolved(time('timestamp-millis'), time('timestamp-micros'), new Date(5), { logicalTypes: 'none' })).toBe(5_000);
  });

  test.each<[unknown, unknown, unknown, string]>([
    [decimal(10, 2), decimal(10, 1), '12.34', '12.34 has more than 1 digits after the decimal point'],
    [decimal(4, 2), decimal(4, 3), '12.34', '12.34 has more than 4 digits'],
    [time('timestamp-micros'), time('timestamp-millis'), 5_001n, '5001 in timestamp-micros cannot be read as timestamp-millis'],
    [time('timestamp-millis'), time('timestamp-nanos'), new Date('9999-12-31'), 'cannot be read as timestamp-nanos without changing it'],
    [time('date'), time('timestamp-millis'), '2026-01-01', 'date cannot be read as timestamp-millis'],
    [time('timestamp-millis'), time('local-timestamp-millis'), new Date(5), 'timestamp-millis cannot be read as local-timestamp-millis'],
  ])('are refused from %j to %j', async (writer, reader, value, message) => {
    await expect(resolved(writer, reader, value)).rejects.toThrow(message);
  });

  test('are refused beyond 64 bits, those of the application too', async () => {
    await expect(resolved(time('timestamp-nanos'), 'long', 2n ** 63n)).rejects.toThrow(
      'expected a long of 64 bits, got 9223372036854775808n at $.x',
    );
    const logicalTypes = { 'timestamp-millis': { valueKind: 'number', fromAvro: Number, toAvro: Number } } as const;
    const serializer = avroSerializer({
      registry: new FakeRegistry().client(),
      schema: JSON.stringify(time('timestamp-millis')),
      logicalTypes,
    });
    await expect(serializer.serialize('t', 1.5)).rejects.toThrow('expected a long of 64 bits, got 1.5');
  });
});

test('a null in the default of a record is not replaced by the default of its field', async () => {
  const inner = record('Inner', [
    { name: 'a', type: ['string', 'null'], default: 'x' },
    { name: 'b', type: ['null', 'int'] },
  ]);
  const reader = record('Outer', [{ name: 'added', type: inner, default: { a: null, b: null } }]);
  expect(await resolved(record('Outer', []), reader, {})).toEqual({ added: { a: null, b: null } });
});

test('a record inside of an unreadable one fails when it refers back to it', async () => {
  const outer = (more: object[]) => record('A', [{ name: 'b', type: record('B', [{ name: 'a', type: ['null', 'A'] }]) }, ...more]);
  const pair = (a: object) =>
    record('Pair', [
      { name: 'first', type: ['null', a] },
      { name: 'second', type: 'B' },
    ]);
  const value = { first: null, second: { a: { b: { a: null } } } };
  await expect(resolved(pair(outer([])), pair(outer([{ name: 'n', type: 'int' }])), value)).rejects.toThrow(
    'record A cannot be read as record A',
  );
});
