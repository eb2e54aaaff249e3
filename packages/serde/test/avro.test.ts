import fc from 'fast-check';
import { describe, expect, expectTypeOf, test } from 'vitest';
import { avroDeserializer, avroSerializer, type AvroType } from '@millrace/serde';
import { FakeRegistry } from './fake-registry.js';

const order = {
  type: 'record',
  name: 'Order',
  namespace: 'com.acme',
  fields: [
    { name: 'id', type: 'string' },
    { name: 'total', type: 'int' },
    { name: 'note', type: ['null', 'string'], default: null },
    { name: 'lines', type: { type: 'array', items: { type: 'record', name: 'Line', fields: [{ name: 'price', type: 'double' }] } } },
  ],
} as const;

function roundTrip(schema: unknown, options: { long?: 'number' | 'bigint' | 'auto'; unions?: 'named' } = {}) {
  const registry = new FakeRegistry().client();
  const serializer = avroSerializer({ registry, schema: JSON.stringify(schema), ...options });
  const deserializer = avroDeserializer({ registry, ...options });
  return async (value: unknown): Promise<unknown> => deserializer.deserialize('t', await serializer.serialize('t', value));
}

describe('the bytes of Avro', () => {
  test('are a zero byte, the schema ID and the value as in the specification', async () => {
    const registry = new FakeRegistry();
    const serializer = avroSerializer({ registry: registry.client(), schema: order });
    const bytes = await serializer.serialize('orders', { id: 'a7', total: -3, note: 'hi', lines: [{ price: 1.5 }] });
    //                                      id           "a7"          -3    1: "hi"         one line, 1.5, end
    expect([...bytes]).toEqual([0, 0, 0, 0, 1, 4, 0x61, 0x37, 5, 2, 4, 0x68, 0x69, 2, 0, 0, 0, 0, 0, 0, 0xf8, 0x3f, 0]);
    expect(registry.requests).toEqual(['GET /subjects/orders-value/versions', 'POST /subjects/orders-value/versions']);
  });

  test('are returned without a promise once the topic is known', async () => {
    const serializer = avroSerializer({ registry: new FakeRegistry().client(), schema: order });
    const value = { id: 'a', total: 1, note: null, lines: [] };
    const first = await serializer.serialize('orders', value);
    expect(serializer.serialize('orders', value)).toEqual(first);
  });

  test('have no length for a top-level schema of bytes', async () => {
    const registry = new FakeRegistry().client();
    const bytes = await avroSerializer({ registry, schema: '"bytes"' }).serialize('t', Uint8Array.of(7, 8));
    expect([...bytes]).toEqual([0, 0, 0, 0, 1, 7, 8]);
    expect(await avroDeserializer({ registry }).deserialize('t', bytes)).toEqual(Buffer.of(7, 8));
    const long = await avroSerializer({ registry, schema: '"bytes"' }).serialize('t', new Uint8Array(200_000));
    expect(long.length).toBe(200_005);
  });

  test('may exceed the shared buffer', async () => {
    const values = roundTrip('string');
    for (const length of [10, 100_000, 3_000_000, 20]) expect(await values('x'.repeat(length))).toBe('x'.repeat(length));
  });

  test('are null for null', () => {
    const registry = new FakeRegistry().client();
    expect(avroSerializer({ registry, schema: order }).serialize('orders', null)).toBeNull();
    expect(avroDeserializer({ registry }).deserialize('orders', null)).toBeNull();
  });
});

describe('Avro values', () => {
  test('have the type of a literal schema', () => {
    expectTypeOf<AvroType<typeof order>>().toEqualTypeOf<{ id: string; total: number; note: string | null; lines: { price: number }[] }>();
    const tree = {
      type: 'record',
      name: 'Tree',
      fields: [
        { name: 'kids', type: { type: 'array', items: 'Tree' } },
        { name: 'at', type: { type: 'long', logicalType: 'timestamp-millis' } },
        { name: 'n', type: 'long' },
      ],
    } as const;
    expectTypeOf<AvroType<typeof tree, bigint>['kids'][number]['at']>().toEqualTypeOf<Date>();
    expectTypeOf<AvroType<typeof tree, bigint>['n']>().toEqualTypeOf<bigint>();
    const mixed = ['null', 'int', 'long', { type: 'enum', name: 'E', symbols: ['A', 'B'] }] as const;
    expectTypeOf<AvroType<typeof mixed>>().toEqualTypeOf<null | { int: number } | { long: number } | { E: 'A' | 'B' }>();
  });

  const leaves: [string, unknown, fc.Arbitrary<unknown>][] = [
    ['null', 'null', fc.constant(null)],
    ['boolean', 'boolean', fc.boolean()],
    ['int', 'int', fc.integer()],
    ['long', 'long', fc.maxSafeInteger()],
    ['float', 'float', fc.float({ noNaN: true })],
    ['double', 'double', fc.double({ noNaN: true })],
    ['string', 'string', fc.string({ unit: 'grapheme' })],
    ['bytes', { type: 'array', items: 'bytes' }, fc.array(fc.uint8Array().map((bytes) => Buffer.from(bytes)))],
    ['fixed', { type: 'fixed', name: 'F', size: 3 }, fc.uint8Array({ minLength: 3, maxLength: 3 }).map((bytes) => Buffer.from(bytes))],
    ['enum', { type: 'enum', name: 'E', symbols: ['A', 'B'] }, fc.constantFrom('A', 'B')],
    [
      'map',
      { type: 'map', values: 'int' },
      fc.dictionary(
        fc.string().filter((key) => key !== '__proto__'),
        fc.integer(),
        { noNullPrototype: true },
      ),
    ],
    ['decimal', { type: 'array', items: { type: 'bytes', logicalType: 'decimal', precision: 12, scale: 3 } }, fc.array(decimals(12, 3))],
    ['decimal fixed', { type: 'fixed', name: 'D', size: 6, logicalType: 'decimal', precision: 12, scale: 0 }, decimals(12, 0)],
    [
      'big-decimal',
      { type: 'array', items: { type: 'bytes', logicalType: 'big-decimal' } },
      fc.array(fc.nat({ max: 20 }).chain((scale) => decimals(30, scale))),
    ],
    ['uuid', { type: 'string', logicalType: 'uuid' }, fc.uuid()],
    ['uuid fixed', { type: 'fixed', name: 'U', size: 16, logicalType: 'uuid' }, fc.uuid()],
    ['timestamp-millis', { type: 'long', logicalType: 'timestamp-millis' }, fc.date({ noInvalidDate: true })],
    ['timestamp-micros', { type: 'long', logicalType: 'timestamp-micros' }, fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n })],
    ['timestamp-nanos', { type: 'long', logicalType: 'timestamp-nanos' }, fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n })],
    [
      'duration',
      { type: 'fixed', name: 'L', size: 12, logicalType: 'duration' },
      fc.record(
        { months: fc.nat({ max: 0xffffffff }), days: fc.nat({ max: 0xffffffff }), milliseconds: fc.nat({ max: 0xffffffff }) },
        { noNullPrototype: true },
      ),
    ],
  ];

  test.each(leaves)('of type %s are read as they were written, alone, in unions, records and arrays', async (name, type, values) => {
    const branches = name === 'null' ? ['string', type] : ['null', type];
    const schema = {
      type: 'record',
      name: 'R',
      fields: [
        { name: 'one', type },
        { name: 'maybe', type: branches },
        { name: 'many', type: { type: 'array', items: reference(type) } },
      ],
    };
    if (typeof type === 'object' && type !== null && 'name' in type) branches[1] = type.name;
    const trip = roundTrip(schema);
    await fc.assert(
      fc.asyncProperty(
        fc.record(
          { one: values, maybe: name === 'null' ? fc.constant('x') : fc.option(values), many: fc.array(values, { maxLength: 3 }) },
          { noNullPrototype: true },
        ),
        async (value) => {
          expect(await trip(value)).toEqual(value);
        },
      ),
      { numRuns: 100 },
    );
  });

  const wide: [string, string, fc.Arbitrary<bigint>][] = [
    ['date', 'int', fc.bigInt({ min: -(2n ** 31n), max: 2n ** 31n - 1n })],
    ['time-millis', 'int', fc.bigInt({ min: 0n, max: 86_399_999n })],
    ['time-micros', 'long', fc.bigInt({ min: 0n, max: 86_399_999_999n })],
    ['local-timestamp-millis', 'long', fc.bigInt({ min: -(2n ** 53n), max: 2n ** 53n })],
    ['local-timestamp-micros', 'long', fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n })],
    ['local-timestamp-nanos', 'long', fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n })],
  ];

  test.each(wide)('of type %s have a text for every number, and the text gives the same number', async (logicalType, type, numbers) => {
    const registry = new FakeRegistry().client();
    const raw = avroSerializer({ registry, schema: JSON.stringify({ type, logicalType }), long: 'bigint', logicalTypes: 'none' });
    const texts = avroSerializer({ registry, schema: JSON.stringify({ type, logicalType }) });
    const read = avroDeserializer({ registry });
    await fc.assert(
      fc.asyncProperty(numbers, async (number) => {
        const bytes = await raw.serialize('t', type === 'int' ? Number(number) : number);
        const text = await read.deserialize('t', bytes);
        expect(typeof text).toBe('string');
        expect(await texts.serialize('t', text)).toEqual(bytes);
      }),
      { numRuns: 200 },
    );
  });

  test.each([
    [{ type: 'int', logicalType: 'date' }, '2024-02-29', 19_782],
    [{ type: 'int', logicalType: 'date' }, '1969-12-31', -1],
    [{ type: 'int', logicalType: 'time-millis' }, '10:11:12.123', 36_672_123],
    [{ type: 'long', logicalType: 'time-micros' }, '00:00:01.000002', 1_000_002],
    [{ type: 'long', logicalType: 'local-timestamp-millis' }, '1970-01-01T00:00:00.001', 1],
    [{ type: 'long', logicalType: 'timestamp-millis' }, new Date('2026-08-22T10:00:00Z'), Date.UTC(2026, 7, 22, 10)],
    [{ type: 'long', logicalType: 'timestamp-micros' }, 1_000_001n, 1_000_001],
  ])('of type %j: %s is stored as %d', async (schema, value, raw) => {
    const registry = new FakeRegistry().client();
    const bytes = await avroSerializer({ registry, schema: JSON.stringify(schema) }).serialize('t', value);
    expect(await avroDeserializer({ registry, logicalTypes: 'none' }).deserialize('t', bytes)).toBe(raw);
    expect(await avroDeserializer({ registry }).deserialize('t', bytes)).toEqual(value);
  });

  test('may be bigint for longs beyond 2^53', async () => {
    const max = 2n ** 63n - 1n;
    expect(await roundTrip('long', { long: 'bigint' })(max)).toBe(max);
    expect(await roundTrip('long', { long: 'auto' })(max)).toBe(max);
    expect(await roundTrip('long', { long: 'auto' })(7n)).toBe(7);
    const registry = new FakeRegistry().client();
    const bytes = await avroSerializer({ registry, schema: '"long"', long: 'bigint' }).serialize('t', max);
    expect(() => avroDeserializer({ registry, long: 'text' as 'bigint' })).toThrow('long: expected number, bigint or auto, got "text"');
    await expect(avroDeserializer({ registry }).deserialize('t', bytes)).rejects.toThrow(
      "a long is beyond 2^53; read it with long: 'bigint' or 'auto'",
    );
  });

  test('name the branch of a union only if branches have the same kind of value', async () => {
    const trip = roundTrip(['null', 'int', 'long', { type: 'record', name: 'a.R', fields: [] }]);
    for (const value of [null, { int: 1 }, { long: 2 }, { 'a.R': {} }]) expect(await trip(value)).toEqual(value);
    const bare = roundTrip(
      ['null', 'string', { type: 'long', logicalType: 'timestamp-micros' }, { type: 'long', name: 'x', type2: 1 }].slice(0, 3),
    );
    for (const value of [null, 'a', 5n]) expect(await bare(value)).toEqual(value);
    const dates = roundTrip(['string', { type: 'int', logicalType: 'date' }]);
    expect(await dates({ int: '2026-01-01' })).toEqual({ int: '2026-01-01' });
  });

  test("names every branch with unions: 'named', as Avro's JSON encoding does", async () => {
    const trip = roundTrip(['null', 'string'], { unions: 'named' });
    for (const value of [null, { string: 'a' }]) expect(await trip(value)).toEqual(value);
    await expect(trip('a')).rejects.toThrow('got "a"');
    expect(() => roundTrip('int', { unions: 'bare' as 'named' })).toThrow('unions: expected named, got "bare"');
  });

  test.each([
    [{ id: 'a', total: 'x', note: null, lines: [] }, '$.total: expected int, got "x"', 'expected int, got "x" at $.total'],
    [{ id: 'a', total: 1, note: null, lines: [{ price: 1 }, { price: null }] }, '', 'expected double, got null at $.lines[1].price'],
    [{ id: 'a', total: 1, note: 5, lines: [] }, '', 'expected one of null, string, got 5 at $.note'],
    [{ total: 1, lines: [] }, '', 'expected string, got undefined at $.id'],
    ['text', '', 'expected record com.acme.Order, got "text"'],
  ])('are refused with the name of the field: %j', async (value, _label, message) => {
    const serializer = avroSerializer<unknown>({ registry: new FakeRegistry().client(), schema: JSON.stringify(order) });
    await expect(serializer.serialize('orders', value)).rejects.toThrow(`value of topic orders: ${message}`);
  });

  test('of logical types are refused with the reason', async () => {
    await expect(roundTrip({ type: 'int', logicalType: 'date' })('2026-02-30')).rejects.toThrow(
      'expected date, got "2026-02-30": the calendar has no such day',
    );
    await expect(
      roundTrip({ type: 'fixed', name: 'D', size: 2, logicalType: 'decimal', precision: 4, scale: 1 })('1234.5'),
    ).rejects.toThrow('1234.5 has more than 4 digits');
    await expect(roundTrip({ type: 'fixed', name: 'F', size: 2 })(Uint8Array.of(1))).rejects.toThrow(
      'expected 2 bytes of fixed F, got 1 bytes',
    );
  });
});

describe('schema resolution', () => {
  async function evolve(writer: unknown, reader: unknown, value: unknown): Promise<unknown> {
    const registry = new FakeRegistry();
    const bytes = await avroSerializer({ registry: registry.client(), schema: JSON.stringify(writer) }).serialize('t', value);
    registry.register('t-value', { schema: JSON.stringify(reader) });
    return avroDeserializer({ registry: registry.client(), useLatestVersion: true }).deserialize('t', bytes);
  }
  const record = (fields: unknown[], name = 'R') => ({ type: 'record', name, fields });

  test('converts values to the schema of the deserializer', async () => {
    const registry = new FakeRegistry().client();
    const id = { name: 'id', type: 'string' } as const;
    const old = { type: 'record', name: 'R', fields: [id, { name: 'note', type: 'string' }] } as const;
    const current = { type: 'record', name: 'R', fields: [id, { name: 'currency', type: 'string', default: 'EUR' }] } as const;
    const bytes = await avroSerializer({ registry, schema: old }).serialize('t', { id: 'a7', note: 'x' });
    const deserializer = avroDeserializer({ registry, schema: current });
    expect(await deserializer.deserialize('t', bytes)).toEqual({ id: 'a7', currency: 'EUR' });
    expect(deserializer.deserialize('t', bytes)).toEqual({ id: 'a7', currency: 'EUR' });
    const other = { type: 'record', name: 'R', fields: [{ name: 'number', type: 'int' }] } as const;
    await expect(avroDeserializer({ registry, schema: other }).deserialize('t', bytes)).rejects.toThrow(
      "the reader's schema cannot read the writer's",
    );
  });

  test.each<[string, unknown, unknown, unknown, unknown]>([
    [
      'a new field with a default',
      record([{ name: 'a', type: 'int' }]),
      record([
        { name: 'a', type: 'long' },
        { name: 'b', type: 'string', default: 'x' },
      ]),
      { a: 1 },
      { a: 1, b: 'x' },
    ],
    ['another namespace', record([{ name: 'a', type: 'int' }], 'x.R'), record([{ name: 'a', type: 'int' }], 'y.R'), { a: 1 }, { a: 1 }],
    ['a default of a later branch', record([]), record([{ name: 'b', type: ['null', 'string'], default: 'x' }]), {}, { b: 'x' }],
    [
      'an enum with a default',
      { type: 'enum', name: 'E', symbols: ['A', 'Z'] },
      { type: 'enum', name: 'E', symbols: ['A', 'B'], default: 'B' },
      'Z',
      'B',
    ],
    [
      'a type before a promotion in a union',
      record([{ name: 'a', type: 'int' }]),
      record([{ name: 'a', type: ['float', 'int'] }]),
      { a: 3 },
      { a: { int: 3 } },
    ],
    [
      'a logical type where there was none',
      record([{ name: 'a', type: 'long' }]),
      record([{ name: 'a', type: { type: 'long', logicalType: 'timestamp-millis' } }]),
      { a: 5 },
      { a: new Date(5) },
    ],
    [
      'none where there was a logical type',
      record([{ name: 'a', type: { type: 'int', logicalType: 'date' } }]),
      record([{ name: 'a', type: 'long' }]),
      { a: '1970-01-03' },
      { a: 2 },
    ],
    [
      'text as bytes',
      record([{ name: 'a', type: 'string' }]),
      record([{ name: 'a', type: 'bytes' }]),
      { a: 'hi' },
      { a: Buffer.from('hi') },
    ],
    ['an alias', record([{ name: 'old', type: 'int' }]), record([{ name: 'new', aliases: ['old'], type: 'int' }]), { old: 1 }, { new: 1 }],
    [
      'a type used before it is defined',
      record([{ name: 'a', type: 'int' }]),
      record([
        { name: 'a', type: 'int' },
        { name: 'b', type: ['null', 'Later'], default: null },
        { name: 'c', type: ['null', record([], 'Later')], default: null },
      ]),
      { a: 1 },
      { a: 1, b: null, c: null },
    ],
  ])('reads %s', async (_name, writer, reader, value, expected) => {
    expect(await evolve(writer, reader, value)).toEqual(expected);
  });

  test('fails with the reason', async () => {
    await expect(evolve(record([{ name: 'a', type: 'string' }]), record([{ name: 'a', type: 'int' }]), { a: '1' })).rejects.toThrow(
      "the reader's schema cannot read the writer's",
    );
  });
});

describe('damaged data', () => {
  const registry = new FakeRegistry();
  registry.register('t-value', { schema: JSON.stringify(order) });
  registry.register('j-value', { schemaType: 'JSON', schema: '{}' });
  const deserializer = avroDeserializer({ registry: registry.client() });
  test.each([
    [[], 'NO_SCHEMA_ID', 'the bytes are empty'],
    [[5, 0, 0, 0, 1], 'NO_SCHEMA_ID', 'the first byte is 5 instead of 0'],
    [[0, 0, 0], 'NO_SCHEMA_ID', 'expected a schema ID of 5 bytes, got 3 bytes'],
    [[0, 0, 0, 0, 99], 'REGISTRY', 'Schema 99 not found (schema ID 99)'],
    [[0, 0, 0, 0, 2], 'SCHEMA', 'schema 2 has the type JSON, but this deserializer reads AVRO'],
    [[0, 0, 0, 0, 1, 4, 0x61], 'DATA', 'cannot read 2 bytes as com.acme.Order: '],
    [[0, 0, 0, 0, 1, 0, 0, 8], 'DATA', 'the union has no branch 4, only null, string at $.note'],
    [[0, 0, 0, 0, 1, 0, 0, 0, 0, 9], 'DATA', '1 bytes follow the value'],
  ])('%j is refused with the reason %s', async (bytes, reason, message) => {
    const failure = await Promise.resolve()
      .then(() => deserializer.deserialize('t', Uint8Array.from(bytes)))
      .then(
        () => undefined,
        (error: unknown) => error,
      );
    expect(failure).toMatchObject({ name: 'SerdeError', reason, topic: 't', part: 'value' });
    expect(String(failure)).toContain(message);
  });

  test('causes only SerdeErrors', async () => {
    await fc.assert(
      fc.asyncProperty(fc.uint8Array({ maxLength: 40 }), async (payload) => {
        try {
          await deserializer.deserialize('t', Uint8Array.of(0, 0, 0, 0, 1, ...payload));
        } catch (error) {
          expect(error).toMatchObject({ name: 'SerdeError' });
        }
      }),
    );
  });
});

function decimals(precision: number, scale: number): fc.Arbitrary<string> {
  const limit = 10n ** BigInt(precision) - 1n;
  return fc.bigInt({ min: -limit, max: limit }).map((unscaled) => {
    const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, '0');
    return `${unscaled < 0n ? '-' : ''}${scale === 0 ? digits : `${digits.slice(0, -scale)}.${digits.slice(-scale)}`}`;
  });
}

function reference(type: unknown): unknown {
  return typeof type === 'object' && type !== null && 'name' in type ? type.name : type;
}

async function through(schema: string, value: unknown): Promise<unknown> {
  const registry = new FakeRegistry().client();
  return avroDeserializer({ registry }).deserialize('t', await avroSerializer({ registry, schema }).serialize('t', value));
}

const withDefault = (type: string, value: string) =>
  `{"type":"record","name":"R","fields":[{"name":"a","type":${type},"default":${value}}]}`;

test.each<[string, string, unknown]>([
  ['"double"', '"NaN"', Number.NaN],
  ['"float"', '1e400', Number.POSITIVE_INFINITY],
  ['"double"', '100000000000000000000', 1e20],
  ['["double","null"]', '100000000000000000000', 1e20],
  ['{"type":"array","items":"double"}', '[1, 100000000000000000000]', [1, 1e20]],
  ['{"type":"map","values":"double"}', '{"x": 100000000000000000000}', { x: 1e20 }],
  ['{"type":"record","name":"I","fields":[{"name":"b","type":"double"}]}', '{"b": 100000000000000000000}', { b: 1e20 }],
])('fills in the default of %s: %s', async (type, sent, value) => {
  expect(await through(withDefault(type, sent), {})).toEqual({ a: value });
});

test('an enum has only its own symbols, not the members that every object inherits', async () => {
  const schema = '{"type":"enum","name":"E","symbols":["A","B"]}';
  await expect(through(schema, 'toString')).rejects.toThrow('expected a symbol of enum E, got "toString"');
  expect(await through(schema, 'B')).toBe('B');
});

test('a map keeps every key, and no key changes its prototype', async () => {
  const map = (await through(
    '{"type":"map","values":{"type":"map","values":"int"}}',
    JSON.parse('{"__proto__":{"admin":1},"a":{}}'),
  )) as Record<string, unknown>;
  expect(Object.keys(map)).toEqual(['__proto__', 'a']);
  expect(map['admin']).toBeUndefined();
});

/** Data that no serializer wrote. The schema is registered as one that the registry took earlier, with fewer checks. */
async function read(schema: unknown, payload: readonly number[]): Promise<unknown> {
  const registry = new FakeRegistry();
  registry.store('t-value', { schema: JSON.stringify(schema) });
  return avroDeserializer({ registry: registry.client() }).deserialize('t', Uint8Array.from([0, 0, 0, 0, 1, ...payload]));
}

function varint(value: number): number[] {
  const bytes: number[] = [];
  let rest = 2n * BigInt(value);
  for (; rest > 0x7fn; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80);
  return [...bytes, Number(rest)];
}

describe('damaged lengths', () => {
  const row = {
    type: 'record',
    name: 'Row',
    fields: [
      { name: 'id', type: 'int' },
      { name: 'name', type: 'string' },
    ],
  };
  const empty = { type: 'record', name: 'Empty', fields: [{ name: 'nothing', type: 'null' }] };
  const lengths = [1_000, 1e8, 2 ** 31 - 1, Number.MAX_SAFE_INTEGER];

  test.each([
    [{ type: 'array', items: 'int' }],
    [{ type: 'array', items: row }],
    [{ type: 'map', values: 'long' }],
    ['string'],
    [{ type: 'array', items: 'bytes' }],
    [{ type: 'array', items: { type: 'bytes', logicalType: 'big-decimal' } }],
  ])('are refused before memory is used for them: %j', async (schema) => {
    for (const length of lengths) await expect(read(schema, [...varint(length), 2, 2])).rejects.toMatchObject({ reason: 'DATA' });
  });

  test('of items without content are refused beyond a limit', async () => {
    for (const items of ['null', empty]) {
      expect(await read({ type: 'array', items }, [...varint(1e6), 0])).toHaveLength(1e6);
      await expect(read({ type: 'array', items }, [...varint(1e8), 0])).rejects.toThrow('at most 1000000 are read');
      await expect(read({ type: 'array', items }, [...varint(6e5), ...varint(6e5), 0])).rejects.toThrow('at most 1000000 are read');
    }
    await expect(through('{"type":"array","items":"null"}', Array.from({ length: 1_000_001 }).fill(null))).rejects.toThrow(
      'arrays have more than 1000000 items without content',
    );
  });

  test('of decimals are refused beyond a limit, as is the scale of a schema', async () => {
    const decimal = { type: 'array', items: { type: 'bytes', logicalType: 'decimal', precision: 4, scale: 2 } };
    const long = new Uint8Array(1_000_000).fill(0x55);
    await expect(read(decimal, [2, ...varint(long.length), ...long, 0])).rejects.toThrow('a decimal has 1000000 bytes');
    const big = { type: 'array', items: { type: 'bytes', logicalType: 'big-decimal' } };
    expect(await read(big, [2, 6, 2, 12, 5, 0])).toEqual(['12000']);
    await expect(read(big, [2, 14, 2, 12, ...varint(2 ** 31 - 1), 0])).rejects.toThrow('a decimal has the scale 2147483647');
    const hostile = { type: 'array', items: { type: 'bytes', logicalType: 'decimal', precision: 2 ** 31, scale: 2 ** 31 - 1 } };
    await expect(read(hostile, [2, 2, 1, 0])).rejects.toThrow('a decimal has the scale');
    await expect(through(JSON.stringify(hostile), ['1'])).rejects.toThrow('a decimal has the scale');
  });

  test('of nested records end at a limit, when read and when written', async () => {
    const list = { type: 'record', name: 'List', fields: [{ name: 'next', type: ['null', 'List'], default: null }] };
    expect(await read(list, [...Array<number>(499).fill(2), 0])).toHaveProperty('next');
    await expect(read(list, [...Array<number>(501).fill(2), 0])).rejects.toThrow('records are nested');
    await expect(read(list, Array<number>(100_000).fill(2))).rejects.toThrow('records are nested');
    const cyclic: { next?: unknown } = {};
    cyclic.next = cyclic;
    await expect(through(JSON.stringify(list), cyclic)).rejects.toThrow('records are nested more than 500 deep');
  });
});

describe('names that the registry accepts can be used', () => {
  const value = { type: 'record', name: 'Value', fields: [{ name: 'id', type: 'int' }] };
  const envelope = {
    type: 'record',
    name: 'Envelope',
    namespace: 'my-server.inventory.customers',
    fields: [
      { name: 'before', type: ['null', value], default: null },
      { name: 'after', type: ['null', 'Value'], default: null },
    ],
  };
  const field = (name: string, type: unknown = 'int') => ({ type: 'record', name: 'R', fields: [{ name, type }] });
  test.each<[string, object, unknown, number[]]>([
    ['a dash in the namespace, as Debezium writes', envelope, { before: null, after: { id: 1 } }, [0, 2, 2]],
    ['a digit first', { ...value, namespace: '1st.db' }, { id: 1 }, [2]],
    ['a $ for a class inside a class', { ...value, namespace: 'com.example.Outer$' }, { id: 1 }, [2]],
    ['a field in Unicode', field('größe'), { größe: 1 }, [2]],
    ['a record in Unicode', { ...value, name: 'Größe' }, { id: 1 }, [2]],
    ['a symbol in Unicode', field('e', { type: 'enum', name: 'E', symbols: ['rot', 'grün'] }), { e: 'grün' }, [2]],
    ['a field named constructor', field('constructor'), { constructor: 1 }, [2]],
    ['a field named __proto__', field('__proto__'), JSON.parse('{"__proto__":1}'), [2]],
  ])('%s', async (_name, schema, data, payload) => {
    const registry = new FakeRegistry();
    registry.store('t-value', { schema: JSON.stringify(schema) });
    const client = registry.client();
    const bytes = await avroSerializer<unknown>({ registry: client, useLatestVersion: true }).serialize('t', data);
    expect([...bytes.subarray(5)]).toEqual(payload);
    expect(JSON.stringify(await avroDeserializer({ registry: client }).deserialize('t', bytes))).toBe(JSON.stringify(data));
  });

  test('a field named like an inherited member is missing if the value does not have it', async () => {
    await expect(through(JSON.stringify(field('constructor')), {})).rejects.toThrow('expected int, got undefined at $.constructor');
  });
});

describe('a stored default that does not fit its type', () => {
  test.each<[string, unknown, string | null, number[], unknown]>([
    ['null for a string', 'string', null, [2, 0x78], 'x'],
    ['a string for an int', 'int', '0', [2], 1],
    ['null for an array', { type: 'array', items: 'string' }, null, [0], []],
    ['an unknown symbol', { type: 'enum', name: 'E', symbols: ['A'] }, '', [0], 'A'],
    ['a fixed of another length', { type: 'fixed', name: 'F', size: 1 }, 'ab', [7], Buffer.of(7)],
  ])('does not matter if the field is there: %s', async (_name, type, value, payload, expected) => {
    const schema = { type: 'record', name: 'R', fields: [{ name: 'a', type, default: value }] };
    expect(await read(schema, payload)).toEqual({ a: expected });
    const registry = new FakeRegistry();
    registry.store('t-value', { schema: JSON.stringify(schema) });
    await expect(avroSerializer<unknown>({ registry: registry.client(), useLatestVersion: true }).serialize('t', {})).rejects.toThrow(
      'got undefined at $.a',
    );
  });
});

test('extra members are ignored unless a field falls back to its default, which may be a misspelt name', async () => {
  const schema = '{"type":"record","name":"R","fields":[{"name":"id","type":"int"},{"name":"note","type":"string","default":""}]}';
  expect(await through(schema, { id: 1, note: 'x', more: 2 })).toEqual({ id: 1, note: 'x' });
  expect(await through(schema, { id: 1, note: undefined })).toEqual({ id: 1, note: '' });
  await expect(through(schema, { id: 1, notes: 'x' })).rejects.toThrow('record R has no field notes, and note is missing');
});

test('a logical type may use another serializer while a value is written', async () => {
  const registry = new FakeRegistry().client();
  const inner = avroSerializer({ registry, schema: '"string"' });
  await inner.serialize('inner', 'x');
  const date = {
    valueKind: 'string',
    fromAvro: String,
    toAvro: (value: unknown) => (inner.serialize('inner', String(value)) as Uint8Array).length,
  } as const;
  const schema =
    '{"type":"record","name":"R","fields":[{"name":"a","type":"string"},{"name":"b","type":{"type":"int","logicalType":"date"}}]}';
  const bytes = await avroSerializer<unknown>({ registry, schema, logicalTypes: { date } }).serialize('t', { a: 'abc', b: 'xyz' });
  expect([...bytes.subarray(5)]).toEqual([6, 0x61, 0x62, 0x63, 18]);
});
