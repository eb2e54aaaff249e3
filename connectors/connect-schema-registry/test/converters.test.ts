import { readFileSync } from 'node:fs';
import {
  type Converter,
  type ConverterPlugin,
  type Data,
  dateSchema,
  decimalSchema,
  type Schema,
  schemaOf,
  structOf,
  timeSchema,
  timestampSchema,
} from '@millrace/connect';
import { NotLoaded } from '@millrace/connect/internal';
import { checkCompatibility, parseSchema } from '@millrace/schema';
import { protobufSerializer, SchemaRegistryClient, type RegisteredSchema, type SchemaToRegister } from '@millrace/serde';
import { JsonNumber, jsonText } from '@millrace/text';
import { beforeEach, describe, expect, test, vi } from 'vitest';
import { avroConverter, jsonSchemaConverter, protobufConverter } from '../src/index.js';

/** What the registry has. The ID of a schema is its place, from 1. */
let stored: (RegisteredSchema & { readonly subject: string })[];
/** The response to the next request, if it is not the usual one. */
let refusal: { readonly status: number; readonly body: object } | null;

/** A registry that accepts only valid schemas. */
function respond(url: string, body: string | undefined): { readonly status: number; readonly body: object } {
  const [, root, name, id] = new URL(url).pathname.split('/').map(decodeURIComponent);
  if (root === 'schemas') return { status: 200, body: stored[Number(id) - 1]! };
  if (body === undefined) {
    const found = url.includes('/versions/1?') ? stored.find(({ subject }) => subject === name) : undefined;
    return found === undefined ? { status: 404, body: { error_code: 40402 } } : { status: 200, body: { ...found, version: 1 } };
  }
  const { schema, schemaType = 'AVRO' } = JSON.parse(body) as SchemaToRegister;
  const text = parseSchema(schemaType as string, { schema, isNew: true }).canonicalString;
  const known = stored.find((one) => one.schema === text && one.subject === name);
  if (known === undefined) stored.push({ id: stored.length + 1, schema: text, schemaType, subject: name! });
  return { status: 200, body: known ?? stored.at(-1)! };
}

beforeEach(() => {
  stored = [];
  refusal = null;
  vi.stubGlobal('fetch', async (url: string, init: { readonly body?: string }) => {
    const { status, body } = refusal ?? respond(url, init.body);
    return { status, headers: { get: () => null }, text: async () => JSON.stringify(body) };
  });
  return () => vi.unstubAllGlobals();
});

function create(plugin: ConverterPlugin, config: Record<string, string> = {}): Converter {
  return plugin.create({ 'schema.registry.url': 'http://registry', ...config });
}

/** Calls a converter as a task does. */
async function loaded<Result>(run: () => Result): Promise<Result> {
  try {
    return run();
  } catch (error) {
    if (!(error instanceof NotLoaded)) throw error;
    await error.loading;
    return loaded(run);
  }
}

const write = (converter: Converter, schema: Schema, value: Data) => loaded(() => converter.toBytes(schema, value, 'orders'));

async function readBack(converter: Converter, schema: Schema, value: Data) {
  const bytes = await write(converter, schema, value);
  return loaded(() => converter.fromBytes(bytes, 'orders'));
}

const address = structOf(
  { city: schemaOf('string'), zip: schemaOf('int16', { isOptional: true }) },
  { name: 'shop.Address', isOptional: true },
);
const order = structOf(
  {
    id: schemaOf('int64'),
    price: decimalSchema(2),
    day: dateSchema(true),
    time: timeSchema(),
    at: timestampSchema(),
    rate: schemaOf('float64'),
    tags: schemaOf('array', { valueSchema: schemaOf('string') }),
    counts: schemaOf('map', { keySchema: schemaOf('string'), valueSchema: schemaOf('int32') }),
    data: schemaOf('bytes'),
    isNew: schemaOf('boolean'),
    from: address,
    to: address,
  },
  { name: 'shop.Order', version: 2 },
);
const values = [
  {
    id: 9_007_199_254_740_993n,
    price: '-12.50',
    day: new Date('2024-02-29'),
    time: new Date(12_345_678),
    at: new Date('2024-02-29T12:34:56.789Z'),
    rate: 0.1,
    tags: ['a', ''],
    counts: { one: 1 },
    data: Buffer.from([0, 255]),
    isNew: true,
    from: { city: 'Zürich', zip: 8000 },
    to: { city: 'Bern', zip: null },
  },
  {
    id: -2,
    price: '0.05',
    day: null,
    time: new Date(0),
    at: new Date(-1),
    rate: 0,
    tags: [],
    counts: {},
    data: Buffer.alloc(0),
    isNew: false,
    from: null,
    to: null,
  },
];

test.each([
  ['Avro', avroConverter, {}],
  ['JSON Schema', jsonSchemaConverter, {}],
  ['JSON Schema with decimals as numbers', jsonSchemaConverter, { 'decimal.format': 'numeric' }],
  ['Protobuf', protobufConverter, { 'optional.for.nullables': 'true' }],
])('%s keeps all values', async (_name, plugin, config) => {
  const converter = create(plugin, config);
  for (const value of values) {
    const result = await readBack(converter, order, value);
    // Some return a Buffer, which is not equal to other bytes.
    expect({ ...(result.value as typeof value), data: Buffer.from((result.value as typeof value).data) }).toEqual(value);
    // Protobuf has no versions of messages, and always allows empty lists.
    if (plugin !== protobufConverter) expect(result.schema).toEqual(order);
  }
  expect(converter.toBytes(null, null, 'orders')).toBeNull();
  expect(converter.fromBytes(null, 'orders')).toEqual({ schema: null, value: null });
  expect(stored.map(({ subject }) => subject)).toEqual(['orders-value']);
});

test.each([
  ['Avro', avroConverter],
  ['JSON Schema', jsonSchemaConverter],
  ['Protobuf', protobufConverter],
])('%s keeps keys that are not structs', async (_name, plugin) => {
  const converter = create(plugin, { 'converter.type': 'key', 'auto.register.schemas': 'true' });
  expect(await readBack(converter, schemaOf('string'), 'a')).toEqual({ schema: schemaOf('string'), value: 'a' });
  expect(stored[0]!.subject).toBe('orders-key');
});

test('registers each change of a key schema, even a comment', async () => {
  const converter = create(avroConverter, { 'converter.type': 'key' });
  const keyWith = (doc: string) => write(converter, structOf({ id: schemaOf('int32', { doc }) }, { name: 'shop.Key' }), { id: 1 });
  await keyWith('A');
  const answer = globalThis.fetch;
  vi.stubGlobal('fetch', (url: string, init: RequestInit) =>
    init.method === 'GET' && /versions(\?|$)/.test(url) ? Promise.resolve(Response.json([1])) : answer(url, init),
  );
  expect((await keyWith('B'))![4]).toBe(2);
});

test('the README names the converters and their options', () => {
  const readme = readFileSync(new URL('../README.md', import.meta.url), 'utf8');
  const plugins = [avroConverter, jsonSchemaConverter, protobufConverter];
  expect(readme.match(/io\.confluent\.connect\.\w+\.\w+Converter/g)!.toSorted()).toEqual(plugins.map(({ name }) => name).toSorted());
  const options = Array.from(readme.matchAll(/`value\.converter\.([\w.]+)`/g), ([, name]) => name);
  expect(options).toHaveLength(2);
  for (const name of options) expect(plugins.some((plugin) => name! in plugin.options)).toBe(true);
});

test('subjects can have the names of records', async () => {
  const config = { 'value.subject.name.strategy': 'io.confluent.kafka.serializers.subject.RecordNameStrategy' };
  for (const plugin of [avroConverter, jsonSchemaConverter, protobufConverter]) await readBack(create(plugin, config), order, values[1]!);
  expect(new Set(stored.map(({ subject }) => subject))).toEqual(new Set(['shop.Order']));
});

test('a record fails if the registry refuses its schema', async () => {
  refusal = { status: 409, body: { error_code: 409, message: 'incompatible' } };
  await expect(write(create(jsonSchemaConverter), order, values[1]!)).rejects.toMatchObject({ name: 'DataError' });
});

test('a record can wait for a registry that fails for long', async () => {
  // After most other failures the client itself tries again, with pauses.
  refusal = { status: 507, body: { error_code: 507, message: 'no disk space' } };
  const converter = create(jsonSchemaConverter);
  for (let attempt = 0; attempt < 10; attempt++)
    await expect(write(converter, order, values[1]!)).rejects.toMatchObject({ name: 'RetriableError' });
  refusal = null;
  expect(await write(converter, order, values[1]!)).toBeInstanceOf(Uint8Array);
});

const avroRecord = (name: string, field: string, type: string) => JSON.stringify({ type: 'record', name, fields: [{ name: field, type }] });
const jsonObject = (field: string, type: object) =>
  JSON.stringify({ type: 'object', properties: { [field]: type }, definitions: { text: { type: 'string' } } });

test.each([
  ['AVRO', avroConverter, avroRecord('Order', 'price', 'Price'), (field: string) => avroRecord('Price', field, 'string'), [2, 55]],
  [
    'JSON',
    jsonSchemaConverter,
    jsonObject('price', { $ref: 'Price' }),
    (field: string) => jsonObject(field, { $ref: '#/definitions/text' }),
    Buffer.from('{"price":{"net":"7"}}'),
  ],
  [
    'PROTOBUF',
    protobufConverter,
    'syntax = "proto3"; import "Price"; message Order { Price price = 1; }',
    (field: string) => `syntax = "proto3"; message Price { string ${field} = 1; }`,
    [0, 10, 3, 10, 1, 55],
  ],
] as const)('resolves the references of %s in the context of the schema', async (schemaType, plugin, schema, price, payload) => {
  stored.push(
    { id: 1, schemaType, subject: ':.shop:orders-value', schema, references: [{ name: 'Price', subject: 'price', version: 1 }] },
    { id: 2, schemaType, subject: ':.shop:price', schema: price('net') },
    { id: 3, schemaType, subject: 'price', schema: price('tax') },
  );
  const converter = create(plugin);
  const { value } = await loaded(() => converter.fromBytes(Uint8Array.of(0, 0, 0, 0, 1, ...payload), 'orders'));
  expect(value).toEqual({ price: { net: '7' } });
});

describe('JSON Schema', () => {
  const read = async (schema: object, json: unknown, config: Record<string, string> = {}) => {
    const id = stored.push({ id: stored.length + 1, schema: JSON.stringify(schema), schemaType: 'JSON', subject: 'orders-value' });
    const converter = create(jsonSchemaConverter, config);
    return loaded(() => converter.fromBytes(Buffer.concat([Buffer.from([0, 0, 0, 0, id]), Buffer.from(jsonText(json))]), 'orders'));
  };

  test('rounds a number only if Connect has declared a float, or rounding is enabled', async () => {
    const long = new JsonNumber('0.10000000000000000001');
    await expect(read({ type: 'number' }, long)).rejects.toThrow('rounding.enabled=true');
    expect(await read({ type: 'number' }, long, { 'rounding.enabled': 'true' })).toMatchObject({ value: 0.1 });
    expect(await read({ type: 'number', 'connect.type': 'float64' }, long)).toMatchObject({ value: 0.1 });
  });

  test('is written with what only Connect knows', async () => {
    const schema = structOf(
      { id: schemaOf('int32'), note: schemaOf('string', { isOptional: true, defaultValue: '-' }) },
      { name: 'shop.Note' },
    );
    const bytes = await write(create(jsonSchemaConverter), schema, { id: 1, note: null });
    expect(Buffer.from(bytes!).toString('latin1')).toBe('\0\0\0\0\x01{"id":1,"note":null}');
    expect(JSON.parse(stored[0]!.schema)).toEqual({
      type: 'object',
      title: 'shop.Note',
      properties: {
        id: { type: 'integer', 'connect.type': 'int32', 'connect.index': 0 },
        note: { oneOf: [{ type: 'null' }, { type: 'string', default: '-' }], 'connect.index': 1 },
      },
    });
  });

  test('is read in the forms that people write', async () => {
    const schema = {
      $defs: { name: { type: 'string' }, person: { type: 'object', properties: { name: { $ref: '#/$defs/name' } }, required: ['name'] } },
      allOf: [{ $ref: '#/$defs/person' }, { properties: { age: { type: ['integer', 'null'] } } }],
      properties: {
        labels: { type: 'object', additionalProperties: { type: 'number' } },
        id: { oneOf: [{ type: 'string' }, { type: 'integer' }] },
        state: { enum: ['new', 'old'] },
      },
    };
    const json = { name: 'Ada', age: null, labels: { a: 1.5 }, id: 5, state: 'old' };
    const { value } = await read(schema, json);
    expect(value).toEqual({
      ...json,
      id: { 'io.confluent.connect.json.OneOf.field.0': null, 'io.confluent.connect.json.OneOf.field.1': 5 },
    });
  });

  test('lets members be missing only if the option allows it', async () => {
    const schema = { type: 'object', properties: { a: { type: 'string' }, b: { type: 'string' } }, required: ['a'] };
    await expect(read(schema, { a: 'x' })).rejects.toThrow('Invalid null value for required STRING field');
    const lenient = { 'use.optional.for.nonrequired': 'true' };
    expect((await read(schema, { a: 'x' }, lenient)).value).toEqual({ a: 'x', b: null });
    await expect(read(schema, { b: 'x' }, lenient)).rejects.toThrow('Invalid null value for required STRING field');
  });

  test.each([
    [{ type: 'object', properties: { a: true } }, 'Connect needs a type for each value'],
    [{ $ref: 'other.json' }, 'The JSON Schema refers to other.json, which is in another subject'],
    [{ type: 'object', properties: { a: { allOf: [{ $ref: '#' }] } } }, 'The JSON Schema # contains itself'],
  ])('names what Connect cannot represent: %j', async (schema, message) => {
    await expect(read(schema, { a: {} })).rejects.toThrow(message);
  });
});

describe('Protobuf', () => {
  test('is written with what only Connect knows', async () => {
    await readBack(create(protobufConverter), order, values[0]!);
    const { schema } = stored[0]!;
    expect(schema).toContain('package shop;');
    expect(schema).toMatch(/confluent\.type\.Decimal price = 2 \[\(confluent\.field_meta\) = \{/);
    expect(schema).toContain('map<string, int32> counts = 8;');
    expect(schema).toContain('message Address {');
  });

  test('loses null only with optional.for.nullables=false', async () => {
    const schema = structOf({ n: schemaOf('int32', { isOptional: true }) }, { name: 'N' });
    expect((await readBack(create(protobufConverter), schema, { n: null })).value).toEqual({ n: null });
    expect((await readBack(create(protobufConverter, { 'optional.for.nullables': 'false' }), schema, { n: null })).value).toEqual({ n: 0 });
  });

  test('gives a sink the same schema for values with and without `optional`', async () => {
    const schema = structOf(
      {
        id: schemaOf('int32'),
        n: schemaOf('int32', { isOptional: true }),
        address,
        counts: schemaOf('map', { keySchema: schemaOf('string'), valueSchema: schemaOf('int32') }),
      },
      { name: 'N' },
    );
    const value = { id: 1, n: 2, address: null, counts: {} };
    const before = await readBack(create(protobufConverter, { 'optional.for.nullables': 'false' }), schema, value);
    expect(await readBack(create(protobufConverter), schema, value)).toEqual(before);
    expect(before.schema!.fields.map((field) => field.schema.isOptional)).toEqual([true, true, true, true]);
    expect(stored.map((one) => one.schema.includes('optional'))).toEqual([false, true]);
    const [older, newer] = stored.map(({ schema: text }) => parseSchema('PROTOBUF', { schema: text }));
    expect(checkCompatibility(newer!, [{ schema: older!, version: 1 }], 'FULL')).toMatchObject({ isCompatible: true });
  });

  test('of other programs is read with enums, choices and wrappers', async () => {
    const schema = `syntax = "proto3"; package shop; import "google/protobuf/wrappers.proto";
      message Payment { enum Kind { NEW = 0; OLD = 1; } Kind kind = 1; oneof how { string card = 2; uint64 cash = 3; }
        map<int32, bool> flags = 4; google.protobuf.Int64Value tip = 5; repeated Kind before = 6; }`;
    const serializer = protobufSerializer({ registry: new SchemaRegistryClient({ urls: 'http://registry' }), schema });
    const bytes = await serializer.serialize('orders', { kind: 1, cash: 5n, flags: { 7: true }, tip: 3n, before: [0, 1] });
    const converter = create(protobufConverter, { 'enhanced.protobuf.schema.support': 'true' });
    const result = await loaded(() => converter.fromBytes(bytes, 'orders'));
    expect(result.schema!.name).toBe('shop.Payment');
    expect(result.value).toEqual({
      how_0: { card: null, cash: 5 },
      kind: 'OLD',
      flags: new Map([[7, true]]),
      tip: { value: 3 },
      before: ['NEW', 'OLD'],
    });
  });

  test.each([
    [schemaOf('array', { valueSchema: schemaOf('array', { valueSchema: schemaOf('string') }) }), 'a: Protobuf has no arrays or maps whose'],
    [schemaOf('map', { keySchema: schemaOf('float64'), valueSchema: schemaOf('string') }), 'a: the keys of a map must be strings'],
  ])('names what it cannot represent', (schema, message) => {
    expect(() => create(protobufConverter).toBytes(structOf({ a: schema }), { a: [] }, 'orders')).toThrow(message);
  });
});

describe('names that the format forbids', () => {
  const text = schemaOf('string');
  const row = structOf(
    { 'a-b': text, a_b: text, 'größe $': text, '1st': text, constructor: text },
    { name: 'my-shop.2024.Order Details.Value', isOptional: true },
  );
  const schema = structOf({ before: row, after: row }, { name: 'my-shop.2024.Order Details.Envelope' });
  const value = { before: null, after: { 'a-b': '1', a_b: '2', 'größe $': '3', '1st': '4', constructor: '5' } };
  const scrubbed = { before: null, after: { a_b2: '1', a_b: '2', gr_C3_B6_C3_9Fe__24: '3', x1st: '4', constructor: '5' } };

  test('come back from Avro and JSON Schema', async () => {
    for (const plugin of [avroConverter, jsonSchemaConverter])
      expect(await readBack(create(plugin), schema, value)).toEqual({ schema, value });
    expect(JSON.parse(stored[0]!.schema).namespace).toBe('my_shop.x2024.Order_Details');
  });

  test('are changed by Protobuf and by scrub.invalid.names', async () => {
    expect((await readBack(create(avroConverter, { 'scrub.invalid.names': 'true' }), schema, value)).value).toEqual(scrubbed);
    expect((await readBack(create(protobufConverter), schema, value)).value).toEqual(scrubbed);
  });
});

describe('Avro', () => {
  const [int, long] = [schemaOf('int32'), schemaOf('int64')];
  const named = (fields: Record<string, Schema>) => structOf(fields, { name: 'Same', isOptional: true });

  test.each([
    ['structs without names inside each other', { a: structOf({ b: structOf({ c: int }) }) }, { a: { b: { c: 1 } } }],
    ['different structs with one name', { a: named({ x: int }), b: named({ y: int }) }, { a: { x: 1 }, b: { y: 2 } }],
    ['maps with numbers as keys', { a: schemaOf('map', { keySchema: int, valueSchema: long }) }, { a: new Map([[1, 2n ** 60n]]) }],
    [
      'defaults',
      { a: { ...long, defaultValue: 2n ** 60n + 1n }, b: { ...decimalSchema(2, true), defaultValue: '-1.50' } },
      { a: 1, b: '2.00' },
    ],
    ['a negative scale and a time beyond Date', { a: decimalSchema(-2), b: timestampSchema() }, { a: '1200', b: 2n ** 63n - 1n }],
  ])('keeps %s', async (_title, fields, value) => {
    expect(await readBack(create(avroConverter), structOf(fields), value)).toEqual({ schema: structOf(fields), value });
  });

  test('leaves out the properties of Connect on request', async () => {
    await write(create(avroConverter, { 'connect.meta.data': 'false' }), order, values[1]!);
    expect(stored[0]!.schema).not.toContain('"connect.');
  });

  test('keeps enums and full names with enhanced.avro.schema.support', async () => {
    const color = { type: 'enum', name: 'Color', symbols: ['RED', 'BLUE'] };
    const avro = {
      type: 'record',
      name: 'shop.Car',
      fields: [
        { name: 'color', type: color },
        { name: 'roof', type: ['int', 'Color'] },
      ],
    };
    stored.push({ id: 1, schema: JSON.stringify(avro), schemaType: 'AVRO', subject: 'cars' });
    const read = (converter: Converter) => loaded(() => converter.fromBytes(Uint8Array.of(0, 0, 0, 0, 1, 2, 2, 0), 'cars'));
    expect((await read(create(avroConverter))).value).toEqual({ color: 'BLUE', roof: { int: null, Color: 'RED' } });
    const enhanced = create(avroConverter, { 'enhanced.avro.schema.support': 'true' });
    const { schema, value } = await read(enhanced);
    expect(value).toEqual({ color: 'BLUE', roof: { int: null, 'shop.Color': 'RED' } });
    await write(enhanced, schema!, value);
    expect(JSON.parse(stored[1]!.schema).fields[0].type).toEqual(color);
  });
});

// The bytes and the schemas are those of release 0.9.
test.each([
  [
    'Avro',
    avroConverter,
    '00000000010e000465750200',
    '{"type":"record","name":"Key","fields":[{"name":"id","type":"int"},{"name":"region","type":[{"type":"string","connect.default":"eu"},"null"],"default":"eu"},{"name":"shard","type":["null","int"],"default":null}],"connect.name":"Key"}',
  ],
  [
    'JSON',
    jsonSchemaConverter,
    '00000000017b226964223a372c22726567696f6e223a226575222c227368617264223a307d',
    '{"type":"object","properties":{"id":{"type":"integer","connect.type":"int32","connect.index":0},"region":{"oneOf":[{"type":"null"},{"type":"string","default":"eu"}],"connect.index":1},"shard":{"oneOf":[{"type":"null"},{"type":"integer","connect.type":"int32"}],"connect.index":2}},"title":"Key"}',
  ],
  [
    'Protobuf',
    protobufConverter,
    '000000000100080712026575',
    'syntax = "proto3"; message Key { int32 id = 1; string region = 2; int32 shard = 3; }',
  ],
])('%s keeps the bytes and the schema of a key with a null, and the null of a value', async (type, plugin, hex, text) => {
  const region = schemaOf('string', { isOptional: true, defaultValue: 'eu' });
  const schema = structOf({ id: schemaOf('int32'), region, shard: schemaOf('int32', { isOptional: true }) }, { name: 'Key' });
  const value = { id: 7, region: null, shard: 0 };
  expect(Buffer.from((await write(create(plugin, { 'converter.type': 'key' }), schema, value))!).toString('hex')).toBe(hex);
  expect(stored[0]!.schema).toBe(parseSchema(type.toUpperCase(), { schema: text, isNew: true }).canonicalString);
  expect((await readBack(create(plugin), schema, value)).value).toEqual(value);
});

describe.each([avroConverter, jsonSchemaConverter, protobufConverter])('the options of $name', (plugin) => {
  const schema = structOf({ a: schemaOf('string', { isOptional: true, defaultValue: '-' }) });

  test.each([
    ['false', '-'],
    ['true', null],
    ['auto', null],
  ])('with ignore.default.for.nullables=%s, null becomes %s', async (ignores, a) => {
    const converter = create(plugin, { 'ignore.default.for.nullables': ignores, 'optional.for.nullables': 'true' });
    expect((await readBack(converter, schema, { a: null })).value).toEqual({ a });
  });

  test.each([
    [{ 'schema.registry.basic.auth.user.info': 'ann:a:b' }, `Basic ${btoa('ann:a:b')}`],
    [{ 'bearer.auth.token': 'abc' }, 'Bearer abc'],
    [{ 'request.header.X-Team': 'blue' }, 'blue'],
  ])('%j reaches the registry', async (config, header) => {
    const requests = vi.fn(fetch);
    vi.stubGlobal('fetch', requests);
    await write(create(plugin, config), schema, { a: 'x' });
    expect(Object.values(requests.mock.calls[0]![1]!.headers!)).toContain(header);
  });

  test('use.schema.id writes with that schema', async () => {
    const bytes = await write(create(plugin), schema, { a: 'x' });
    const converter = create(plugin, { 'auto.register.schemas': 'false', 'use.schema.id': '1' });
    expect(await loaded(() => converter.toBytes(schema, { a: 'x' }, 'other'))).toEqual(bytes);
  });
});
