import { create, createFileRegistry, fromBinary, fromJson, toBinary, type DescMessage } from '@bufbuild/protobuf';
import { FileDescriptorProtoSchema, FileDescriptorSetSchema, StructSchema, TimestampSchema } from '@bufbuild/protobuf/wkt';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { dataCheck, parseSchema } from '@millrace/schema';
import { protobufDeserializer, protobufSerializer, qualifiedReferenceNameStrategy, recordNameStrategy } from '@millrace/serde';
import { FakeRegistry } from './fake-registry.js';

const COMMON = 'syntax = "proto3"; package acme; message Money { int64 units = 1; }';
const ORDERS = `syntax = "proto3"; package acme; import "acme/common.proto"; import "google/protobuf/timestamp.proto";
enum Kind { NEW = 0; OLD = 1; }
message Order { string id = 1; Money total = 2; google.protobuf.Timestamp at = 3; oneof how { string card = 4; bool cash = 5; } map<string, int32> counts = 6;
  message Skip {} message Line { double price = 1; } }
message Payment { repeated Kind kinds = 1; bytes token = 2; }`;

/** Descriptors as generated code has them, the files under their own names. */
function generated(): { order: DescMessage; line: DescMessage; payment: DescMessage } {
  const file = (name: string, text: string) => {
    const resolve = () => ({ schema: COMMON });
    const schema = parseSchema('PROTOBUF', {
      schema: text,
      references: text === COMMON ? [] : [{ name: 'acme/common.proto', subject: 'c', version: 1 }],
      resolve,
    });
    return { ...fromBinary(FileDescriptorProtoSchema, Buffer.from(schema.formattedString('serialized'), 'base64')), name };
  };
  const registry = createFileRegistry(
    create(FileDescriptorSetSchema, {
      file: [TimestampSchema.file.proto, file('acme/common.proto', COMMON), file('acme/orders.proto', ORDERS)],
    }),
  );
  const need = (name: string): DescMessage => registry.getMessage(name) ?? expect.fail(`no ${name}`);
  return { order: need('acme.Order'), line: need('acme.Order.Line'), payment: need('acme.Payment') };
}

const { order, line, payment } = generated();

describe('Protobuf', () => {
  test('registers imported files first, each under its own subject', async () => {
    const registry = new FakeRegistry();
    const serializer = protobufSerializer({ registry: registry.client(), messages: [order] });
    const bytes = await serializer.serialize('orders', create(order, { id: 'a7' }));
    expect(registry.stored.map(({ subject, references }) => ({ subject, references }))).toEqual([
      { subject: 'acme/common.proto', references: undefined },
      { subject: 'orders-value', references: [{ name: 'acme/common.proto', subject: 'acme/common.proto', version: 1 }] },
    ]);
    expect(registry.stored[1]?.schema).toContain('message Order {\n  string id = 1;');
    expect([...bytes]).toEqual([0, 0, 0, 0, 2, 0, 0x0a, 2, 0x61, 0x37]);
  });

  test.each([true, false])('finds the files that the code was generated from, with autoRegister: %s', async (autoRegister) => {
    const registry = new FakeRegistry();
    for (const schema of [COMMON, COMMON.replace('int64', 'int32')]) {
      const { version } = registry.register('common', { schemaType: 'PROTOBUF', schema });
      const references = [{ name: 'acme/common.proto', subject: 'common', version }];
      registry.register('t-value', { schemaType: 'PROTOBUF', schema: ORDERS, references });
    }
    const bytes = await protobufSerializer({ registry: registry.client(), messages: [order], autoRegister }).serialize('t', {});
    expect([bytes[4], registry.stored.length]).toEqual([2, 4]);
  });

  test('identifies the message type in the data', async () => {
    const registry = new FakeRegistry();
    const client = registry.client();
    const serializer = protobufSerializer({
      registry: client,
      messages: [order, line, payment],
      referenceName: qualifiedReferenceNameStrategy,
    });
    expect([...(await serializer.serialize('t', create(line, { price: 1 })))].slice(0, 8)).toEqual([0, 0, 0, 0, 2, 4, 0, 2]);
    const bytes = await serializer.serialize('t', create(payment, { kinds: [1, 0] }));
    expect([...bytes].slice(0, 7)).toEqual([0, 0, 0, 0, 2, 2, 2]);
    expect(registry.stored[0]?.subject).toBe('acme.common');
    // Without generated code too.
    expect(await protobufDeserializer({ registry: client }).deserialize('t', bytes)).toMatchObject({
      $typeName: 'acme.Payment',
      kinds: [1, 0],
    });
    expect(await protobufDeserializer({ registry: client, messages: [payment] }).deserialize('t', bytes)).toEqual(
      create(payment, { kinds: [1, 0] }),
    );
  });

  test('accepts plain objects and a file without generated code', async () => {
    const registry = new FakeRegistry().client();
    const schema = 'syntax = "proto3"; message A { int32 x = 1; } message B { string y = 1; repeated A as = 2; }';
    const serializer = protobufSerializer<object>({ registry, schema, messageName: 'B', subjectName: recordNameStrategy });
    const bytes = await serializer.serialize('t', { y: 'hi', as: [{ x: 1 }] });
    expect([...bytes].slice(0, 7)).toEqual([0, 0, 0, 0, 1, 2, 2]);
    expect(await protobufDeserializer({ registry }).deserialize('t', bytes)).toMatchObject({ $typeName: 'B', y: 'hi', as: [{ x: 1 }] });
    expect((await registry.latestVersion('B')).id).toBe(1);
  });

  test('writes the indexes after the GUID in the header', async () => {
    const client = new FakeRegistry().client();
    const headers: Record<string, unknown> = {};
    const payload = await protobufSerializer({ registry: client, messages: [payment], idIn: 'header' }).serialize(
      't',
      create(payment, { token: Uint8Array.of(1) }),
      headers,
    );
    expect([...payload]).toEqual([0x12, 1, 1]);
    expect(Buffer.isBuffer(payload)).toBe(true);
    expect([...(headers['__value_schema_id'] as Uint8Array)].slice(17)).toEqual([2, 2]);
    expect(await protobufDeserializer({ registry: client }).deserialize('t', payload, headers)).toMatchObject({ token: Uint8Array.of(1) });
  });

  test('reads any message that it wrote', async () => {
    const client = new FakeRegistry().client();
    const serializer = protobufSerializer({ registry: client, messages: [order] });
    const deserializer = protobufDeserializer({ registry: client, messages: [order] });
    const values = fc.record(
      {
        id: fc.string({ unit: 'grapheme' }),
        total: fc.record({ units: fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }) }, { noNullPrototype: true }),
        how: fc.oneof(
          fc.record({ case: fc.constant('card'), value: fc.string({ unit: 'grapheme' }) }, { noNullPrototype: true }),
          fc.record({ case: fc.constant('cash'), value: fc.boolean() }, { noNullPrototype: true }),
        ),
        counts: fc.dictionary(
          fc.string({ unit: 'grapheme' }).filter((key) => key !== '__proto__'),
          fc.integer(),
          { noNullPrototype: true },
        ),
      },
      { noNullPrototype: true },
    );
    await fc.assert(
      fc.asyncProperty(values, async (value) => {
        const message = create(order, value);
        expect(toBinary(order, await deserializer.deserialize('t', await serializer.serialize('t', message)))).toEqual(
          toBinary(order, message),
        );
      }),
    );
  });

  test.each<[unknown, string]>([
    ['text', 'expected a message, got "text"'],
    [{ $typeName: 'acme.Nothing' }, 'message acme.Nothing is not in the option messages, which has acme.Order'],
    [create(order, { id: 5 as unknown as string }), 'expected string, got 5 at $.id'],
    [create(order, { total: { units: 2n ** 63n } }), 'expected int64, got 9223372036854775808n at $.total.units'],
    [create(order, { counts: { a: 1.5 } }), 'expected int32, got 1.5 at $.counts.a'],
    [create(order, { how: { case: 'cash', value: 'yes' } }), 'expected bool, got "yes" at $.cash'],
  ])('refuses %o', async (value, message) => {
    const serializer = protobufSerializer<object>({ registry: new FakeRegistry().client(), messages: [order] });
    await expect((async () => serializer.serialize('t', value as object))()).rejects.toThrow(message);
  });

  test.each([
    [[0, 0, 0, 0, 1], 'expected message indexes after the schema ID'],
    [[0, 0, 0, 0, 1, 2, 8], 'No message at index [4] of the schema'],
    [[0, 0, 0, 0, 1, 0, 8, 0xff], 'cannot read 2 bytes as acme.Money'],
  ])('refuses the bytes %j', async (bytes, message) => {
    const registry = new FakeRegistry();
    registry.register('t-value', { schemaType: 'PROTOBUF', schema: COMMON });
    await expect(
      (async () => protobufDeserializer({ registry: registry.client() }).deserialize('t', Uint8Array.from(bytes)))(),
    ).rejects.toMatchObject({ reason: 'DATA', message: expect.stringContaining(message) as string });
  });
});

describe('plain objects', () => {
  const schema = `syntax = "proto3"; import "google/protobuf/timestamp.proto"; import "google/protobuf/struct.proto"; import "google/protobuf/wrappers.proto";
    message Order { string customer_id = 1; oneof kind { string name = 2; Line line = 3; } repeated Line lines = 4; map<string, Line> by_key = 5;
      google.protobuf.Timestamp placed_at = 6; google.protobuf.Struct extra = 7; google.protobuf.StringValue note = 8; google.protobuf.Timestamp paid_at = 9; }
    message Line { int32 unit_price = 1; }`;
  const through = async (value: object, text = schema): Promise<unknown> => {
    const registry = new FakeRegistry().client();
    return protobufDeserializer({ registry }).deserialize('t', await protobufSerializer({ registry, schema: text }).serialize('t', value));
  };

  test('may use the names of the file and those of generated code', async () => {
    const expected = {
      customerId: 'c7',
      kind: { case: 'line', value: { unitPrice: 1 } },
      lines: [{ unitPrice: 2 }, { unitPrice: 3 }],
      byKey: { a: { unitPrice: 4 } },
      placedAt: { seconds: 1n, nanos: 5_000_000 },
      extra: { a: { b: [1] } },
      note: 'x',
    };
    const camel = { ...expected, placedAt: new Date(1_005) };
    expect(await through(camel)).toMatchObject(expected);
    const snake = {
      customer_id: 'c7',
      line: { unit_price: 1 },
      lines: [{ unit_price: 2 }, { unitPrice: 3 }],
      by_key: { a: { unit_price: 4 } },
      placed_at: { seconds: 1n, nanos: 5_000_000 },
      paid_at: null,
      extra: { a: { b: [1] } },
      note: 'x',
    };
    expect(await through(snake)).toMatchObject(expected);
  });

  test.each<[object, string]>([
    [
      { custmerId: 'c7' },
      'message Order has no field custmerId, only customer_id, lines, by_key, placed_at, extra, note, paid_at, kind at $.custmerId',
    ],
    [{ lines: [{}, { price: 1 }] }, 'message Line has no field price, only unit_price at $.lines[1].price'],
    [{ by_key: { a: { price: 1 } } }, 'at $.by_key.a.price'],
    [{ name: 'x', line: {} }, 'more than one field of the oneof kind is set at $.line'],
    [{ kind: { case: 'nme', value: 'x' } }, 'expected { case, value } with one of the cases name, line'],
    [{ kind: 'x' }, 'expected { case, value } with one of the cases name, line'],
    [{ line: new Date(0) }, 'expected Line, got'],
  ])('are refused if a member would be lost: %j', async (value, message) => {
    await expect(through(value)).rejects.toThrow(message);
  });

  test('may have members that every object inherits', async () => {
    const text =
      'syntax = "proto3"; message M { string constructor = 1; optional string hasOwnProperty = 2; string toString = 3; map<string, string> m = 4; }';
    const value: object = JSON.parse('{"constructor":"a","toString":"b","m":{"__proto__":"c","constructor":"d"}}') as object;
    const read = (await through(value, text)) as { readonly m: object };
    expect(read).toMatchObject({ constructor$: 'a', toString$: 'b' });
    expect(JSON.stringify(read.m)).toBe('{"__proto__":"c","constructor":"d"}');
    expect(await through({ hasOwnProperty: 'x' }, text)).toMatchObject({ hasOwnProperty: 'x' });
  });
});

describe('values that the library would change', () => {
  const schema = `syntax = "proto3"; import "google/protobuf/struct.proto";
    message M { string user_id = 1; oneof kind { string name = 2; } M inner = 3; google.protobuf.Struct extra = 4; }`;
  const through = async (value: object): Promise<unknown> => {
    const registry = new FakeRegistry().client();
    return protobufDeserializer({ registry }).deserialize('t', await protobufSerializer({ registry, schema }).serialize('t', value));
  };
  const nested = (depth: number): object => (depth === 1 ? {} : { inner: nested(depth - 1) });
  const nestedList = (depth: number): unknown => (depth === 0 ? 1 : [nestedList(depth - 1)]);

  test.each<[object, string]>([
    [new Map([['userId', 'a']]), 'expected M, got a Map'],
    [{ $typeName: 'M', usrId: 'a' }, 'message M has no field usrId'],
    [{ userId: 'a', user_id: 'b' }, 'userId and user_id are the same field'],
    [{ kind: { name: 'a' } }, 'expected { case, value } with one of the cases name'],
    [{ kind: { case: 'name' } }, 'expected string, got undefined at $.name'],
    [nested(101), 'messages are nested more than 100 deep'],
    [{ extra: { a: nestedList(49) } }, 'messages are nested more than 100 deep'],
  ])('are refused (%#)', (value, message) => expect(through(value)).rejects.toThrow(message));

  test('come back from getters, from a Struct as a message, and from the greatest depth', async () => {
    class User {
      readonly #id = 'u';
      get userId() {
        return this.#id;
      }
    }
    expect(await through({ inner: Object.assign(new User(), { name: 'n' }) })).toMatchObject({
      inner: { userId: 'u', kind: { value: 'n' } },
    });
    expect(await through(new User())).toMatchObject({ userId: 'u' });
    expect(await through({ extra: fromJson(StructSchema, { a: [1] }) })).toHaveProperty('extra', { a: [1] });
    expect(await through({ ...nested(100), extra: { a: nestedList(48) } })).toMatchObject({ ...nested(100), extra: { a: nestedList(48) } });
  });
});

describe('a field whose type has changed', () => {
  async function read(writer: string, reader: string, x: unknown): Promise<unknown> {
    const fake = new FakeRegistry();
    const file = (type: string) => `syntax = "proto3"; message M { N n = 1; } message N { ${type} x = 1; }`;
    const bytes = await protobufSerializer({ registry: fake.client(), schema: file(writer) }).serialize('t', { n: { x } });
    fake.register('t-value', { schemaType: 'PROTOBUF', schema: file(reader) });
    const deserializer = protobufDeserializer<{ n: { x: unknown } }>({ registry: fake.client(), useLatestVersion: true });
    return (await deserializer.deserialize('t', bytes)).n.x;
  }

  test.each<[string, string, unknown, unknown]>([
    ['int64', 'int32', -5n, -5],
    ['int32', 'repeated int64', 5, [5n]],
    ['string', 'bytes', 'a', Uint8Array.of(97)],
    ['string', 'int32', '', 0],
  ])('is read from %s as %s if the value stays', async (writer, reader, x, expected) => {
    expect(await read(writer, reader, x)).toEqual(expected);
  });

  test.each<[string, string, unknown]>([
    ['int64', 'int32', 2n ** 32n + 5n],
    ['int32', 'uint32', -1],
    ['int32', 'sint32', 5],
    ['string', 'int32', 'a'],
    ['fixed32', 'float', 5],
    ['repeated int32', 'int32', [5]],
    ['map<int64, bool>', 'map<int32, bool>', { 4294967301: true }],
  ])('is refused from %s as %s if the value would change', async (writer, reader, x) => {
    await expect(read(writer, reader, x)).rejects.toThrow(`was written as ${writer} and cannot be read as ${reader} at $.n.x`);
  });
});

test('a file that only passes on another one stands for it, as text and as a descriptor', async () => {
  const fake = new FakeRegistry();
  const reference = (name: string) => [{ name, subject: name, version: 1 }];
  fake.register('new.proto', { schemaType: 'PROTOBUF', schema: COMMON });
  const file = create(FileDescriptorProtoSchema, { name: 'old.proto', dependency: ['new.proto'], publicDependency: [0] });
  const descriptor = Buffer.from(toBinary(FileDescriptorProtoSchema, file)).toString('base64');
  fake.register('old.proto', { schemaType: 'PROTOBUF', schema: descriptor, references: reference('new.proto') });
  const registry = fake.client();
  const schema = 'syntax = "proto3"; import public "old.proto";';
  const bytes = await protobufSerializer({ registry, schema, references: reference('old.proto') }).serialize('t', { units: 7n });
  expect([...bytes]).toEqual([0, 0, 0, 0, 3, 0, 8, 7]);
  expect(await protobufDeserializer({ registry }).deserialize('t', bytes)).toEqual({ $typeName: 'acme.Money', units: 7n });
  const resolve = ({ subject }: { subject: string }) => fake.stored.find((stored) => stored.subject === subject);
  expect(dataCheck(parseSchema('PROTOBUF', { schema, references: reference('old.proto'), resolve }))(bytes.subarray(5))).toBeUndefined();
});

test('messages nested too deep are refused, as by other libraries', async () => {
  const registry = new FakeRegistry();
  registry.register('t-value', { schemaType: 'PROTOBUF', schema: 'syntax = "proto3"; message A { A a = 1; repeated int32 n = 2; }' });
  const deserializer = protobufDeserializer({ registry: registry.client() });
  const read = async (levels: number) => {
    let nested: number[] = [];
    for (let depth = 1; depth < levels; depth++) nested = [0x0a, ...lengthBytes(nested.length), ...nested];
    return deserializer.deserialize('t', Uint8Array.from([0, 0, 0, 0, 1, 0, ...nested]));
  };
  expect(await read(100)).toHaveProperty('a');
  await expect(read(102)).rejects.toThrow('recursion');
  // A packed list that claims 2^31 items.
  expect(() => deserializer.deserialize('t', Uint8Array.of(0, 0, 0, 0, 1, 0, 0x12, 0xff, 0xff, 0xff, 0xff, 7, 1))).toThrow('cannot read');
});

function lengthBytes(length: number): number[] {
  return length < 128 ? [length] : [(length & 0x7f) | 0x80, length >> 7];
}

test('writes and reads a schema whose imports have no reference, or one with another name', async () => {
  const fake = new FakeRegistry();
  const register = (subject, text, ...names) =>
    fake.register(subject, {
      schemaType: 'PROTOBUF',
      schema: `syntax = "proto3"; import "validate/validate.proto"; ${text}`,
      references: names.map((name) => ({ name: `${name}.proto`, subject: name, version: 1 })),
    });
  register('unit', 'message Unit { string code = 1 [(validate.rules).string.len = 3]; }');
  register('price', 'import public "common/unit.proto"; message Price { int32 cents = 1; Unit unit = 2; }', 'unit');
  register('offers-value', 'import "price.proto"; message Offer { Price price = 1; }', 'price');
  const registry = fake.client();
  const offer = { price: { cents: 250, unit: { code: 'EUR' } } };
  const bytes = await protobufSerializer({ registry, useLatestVersion: true }).serialize('offers', offer);
  expect(await protobufDeserializer({ registry }).deserialize('offers', bytes)).toMatchObject(offer);
});
