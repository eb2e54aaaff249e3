import fc from 'fast-check';
import { describe, expect, expectTypeOf, test } from 'vitest';
import { jsonDeserializer, jsonSerializer, type JsonType } from '@millrace/serde';
import { FakeRegistry } from './fake-registry.js';

const order = {
  type: 'object',
  title: 'Order',
  properties: {
    id: { type: 'string', pattern: '^a' },
    total: { type: 'integer', minimum: 0 },
    kind: { enum: ['new', 'old'] },
    lines: { type: 'array', items: { $ref: '#/definitions/line' } },
  },
  required: ['id', 'total'],
  additionalProperties: false,
  definitions: { line: { type: 'object', properties: { price: { type: 'number' } }, required: ['price'] } },
} as const;

describe('JSON with a schema', () => {
  test('is the schema ID and the text', async () => {
    const registry = new FakeRegistry().client();
    const bytes = await jsonSerializer({ registry, schema: order }).serialize('orders', { id: 'a', total: 1 });
    expect(Buffer.from(bytes).toString('latin1')).toBe('\0\0\0\0\x01{"id":"a","total":1}');
    expect(await jsonDeserializer({ registry }).deserialize('orders', bytes)).toEqual({ id: 'a', total: 1 });
  });

  test('is typed by a literal schema', () => {
    expectTypeOf<JsonType<typeof order>>().toEqualTypeOf<{
      id: string;
      total: number;
      kind?: 'new' | 'old';
      lines?: { price: number }[];
    }>();
  });

  test('reads any value that it wrote', async () => {
    const registry = new FakeRegistry().client();
    const serializer = jsonSerializer({ registry, schema: '{}' });
    const deserializer = jsonDeserializer({ registry });
    await fc.assert(
      fc.asyncProperty(
        fc.jsonValue().filter((value) => value !== null),
        async (value) => {
          expect(await deserializer.deserialize('t', await serializer.serialize('t', value))).toEqual(JSON.parse(JSON.stringify(value)));
        },
      ),
    );
  });

  test.each([
    [{ id: 'a' }, 'the required property total is missing'],
    [{ id: 'a', total: -1 }, 'expected a number >= 0, got -1 at $.total'],
    [{ id: 'b', total: 1 }, 'expected a match of the pattern ^a, got "b" at $.id'],
    [{ id: 'a', total: 1, more: 2 }, 'the schema does not allow this property at $.more'],
    [{ id: 'a', total: 1, lines: [{ price: 1 }, { price: '2' }] }, 'expected number, got string at $.lines[1].price'],
    [{ id: 'a', total: 1, kind: 'x' }, 'expected one of "new", "old", got "x" at $.kind'],
    [5n, 'JSON cannot represent the value'],
    [() => 1, 'expected a value that JSON can represent, got a function'],
  ])('refuses %o with the name of the field', async (value, message) => {
    await expect(
      jsonSerializer<unknown>({ registry: new FakeRegistry().client(), schema: JSON.stringify(order) }).serialize('t', value),
    ).rejects.toThrow(message);
  });

  test('checks data against its schema unless validate is false', async () => {
    const registry = new FakeRegistry().client();
    const bytes = await jsonSerializer<unknown>({ registry, schema: JSON.stringify(order), validate: false }).serialize('t', { id: 7 });
    await expect(jsonDeserializer({ registry }).deserialize('t', bytes)).rejects.toMatchObject({
      reason: 'DATA',
      message: 'value of topic t: the required property total is missing (schema ID 1)',
    });
    expect(await jsonDeserializer({ registry, validate: false }).deserialize('t', bytes)).toEqual({ id: 7 });
  });

  test.each([
    ['http://json-schema.org/draft-04/schema#', { minimum: 1, exclusiveMinimum: true }],
    ['http://json-schema.org/draft-06/schema#', { exclusiveMinimum: 1 }],
    ['http://json-schema.org/draft-07/schema#', { exclusiveMinimum: 1 }],
    ['https://json-schema.org/draft/2019-09/schema', { exclusiveMinimum: 1 }],
    ['https://json-schema.org/draft/2020-12/schema', { exclusiveMinimum: 1 }],
  ])('supports %s', async ($schema, keywords) => {
    const serializer = jsonSerializer({ registry: new FakeRegistry().client(), schema: JSON.stringify({ $schema, ...keywords }) });
    await expect(serializer.serialize('t', 1)).rejects.toThrow('expected a number > 1, got 1');
    expect(await serializer.serialize('t', 2)).toBeDefined();
  });

  test('resolves references to other subjects', async () => {
    const registry = new FakeRegistry();
    registry.register('line', { schemaType: 'JSON', schema: JSON.stringify({ type: 'object', required: ['price'] }) });
    const schema = JSON.stringify({ type: 'array', items: { $ref: 'line.json' } });
    const serializer = jsonSerializer({
      registry: registry.client(),
      schema,
      references: [{ name: 'line.json', subject: 'line', version: 1 }],
    });
    await expect(serializer.serialize('t', [{}])).rejects.toThrow('the required property price is missing at $[0]');
    const bytes = await serializer.serialize('t', [{ price: 1 }]);
    expect(await jsonDeserializer({ registry: registry.client() }).deserialize('t', bytes)).toEqual([{ price: 1 }]);
  });

  test('runs patterns in linear time, and needs native patterns to write with lookaround', async () => {
    const hang = jsonSerializer({ registry: new FakeRegistry().client(), schema: '{"pattern":"^(a+)+$"}' });
    await expect(hang.serialize('t', `${'a'.repeat(50_000)}!`)).rejects.toThrow('expected a match of the pattern');
    const ahead = { registry: new FakeRegistry().client(), schema: '{"pattern":"^(?=.*b)a"}' };
    const warnings: string[] = [];
    const linear = jsonSerializer(ahead);
    for (const value of ['b', 'ab'])
      await expect((async () => linear.serialize('t', value))()).rejects.toMatchObject({
        message: expect.stringContaining("set patterns: 'native'"),
        isBadRecord: false,
      });
    const reader = jsonDeserializer({ registry: ahead.registry, onWarning: (message) => warnings.push(message) });
    expect(await reader.deserialize('t', await jsonSerializer({ ...ahead, validate: false }).serialize('t', 'b'))).toBe('b');
    expect(warnings).toEqual([expect.stringContaining('not checked against the pattern "^(?=.*b)a"')]);
    const native = jsonSerializer({ ...ahead, patterns: 'native' });
    expect(await native.serialize('t', 'ab')).toBeDefined();
    expect(() => native.serialize('t', 'b')).toThrow('expected a match of the pattern');
  });

  test.each([
    [[0, 0, 0, 0, 1, 0x7b], 'as JSON: '],
    [[0, 0, 0, 0, 1, 0x22, 0xff, 0x22], 'as JSON: '],
  ])('refuses %j', async (bytes, message) => {
    const registry = new FakeRegistry();
    registry.register('t-value', { schemaType: 'JSON', schema: '{}' });
    await expect(jsonDeserializer({ registry: registry.client() }).deserialize('t', Uint8Array.from(bytes))).rejects.toThrow(message);
  });
});

describe('values that JSON.stringify changes', () => {
  const write = (schema: object, value: unknown) =>
    jsonSerializer<unknown>({ registry: new FakeRegistry().client(), schema: JSON.stringify(schema) }).serialize('t', value);

  test('refuses NaN and the infinities, which would become null', async () => {
    await expect(write({ type: 'number' }, Number.NaN)).rejects.toThrow('expected number, got NaN');
    await expect(write({ properties: { a: { type: ['number', 'string'] } } }, { a: Number.POSITIVE_INFINITY })).rejects.toThrow(
      'expected number or string, got Infinity at $.a',
    );
  });

  test('checks a Date as the text that is written', async () => {
    const schema = { properties: { at: { type: 'string', format: 'date-time' } } };
    await expect(write(schema, { at: new Date(0) })).resolves.toBeInstanceOf(Uint8Array);
    await expect(write(schema, { at: 'yesterday' })).rejects.toThrow('expected the format date-time, got "yesterday" at $.at');
  });

  test('ignores members that are not written', async () => {
    await expect(write({ properties: { a: { type: 'string' } } }, { a: undefined })).resolves.toBeInstanceOf(Uint8Array);
    await expect(write({ required: ['a'] }, { a: undefined })).rejects.toThrow('the required property a is missing');
    await expect(write({ required: ['constructor'] }, {})).rejects.toThrow('the required property constructor is missing');
    await expect(write({ properties: { toString: { type: 'string' } } }, {})).resolves.toBeInstanceOf(Uint8Array);
  });
});

/** The schema is registered with its references, and the value comes back from the bytes. */
async function through(schema: object, value: unknown, referenced: Readonly<Record<string, object>> = {}): Promise<unknown> {
  const fake = new FakeRegistry();
  for (const [name, content] of Object.entries(referenced)) fake.register(name, { schemaType: 'JSON', schema: JSON.stringify(content) });
  const references = Object.keys(referenced).map((name) => ({ name, subject: name, version: 1 }));
  const registry = fake.client();
  const bytes = await jsonSerializer<unknown>({ registry, schema: JSON.stringify(schema), references }).serialize('t', value);
  return jsonDeserializer({ registry }).deserialize('t', bytes);
}

test.each([19.99, 143.48, 1.15, 4.02, 1e-2])('%d is a multiple of 0.01', async (price) => {
  const schema = { type: 'object', properties: { price: { type: 'number', multipleOf: 0.01 } } };
  expect(await through(schema, { price })).toEqual({ price });
  await expect(through(schema, { price: price + 0.001 })).rejects.toThrow('expected a multiple of 0.01');
});

describe('references', () => {
  const customer = { type: 'object', properties: { id: { type: 'integer' } } };

  test.each(['http://example.com/schemas/order.json', '/schemas/order', 'file:///a/b.json', 'urn:order'])(
    'are found by their names from a schema with $id %s',
    async ($id) => {
      const schema = { $id, type: 'object', properties: { c: { $ref: 'customer.json' } } };
      expect(await through(schema, { c: { id: 1 } }, { 'customer.json': customer })).toEqual({ c: { id: 1 } });
      await expect(through(schema, { c: { id: 'x' } }, { 'customer.json': customer })).rejects.toThrow(
        'expected integer, got string at $.c.id',
      );
    },
  );

  test('lead from a schema of 2020-12 to one of draft 7', async () => {
    const old = {
      $schema: 'http://json-schema.org/draft-07/schema#',
      properties: { a: { $ref: '#/definitions/a', type: 'null' } },
      definitions: { a: { type: 'string' } },
    };
    const schema = { $schema: 'https://json-schema.org/draft/2020-12/schema', oneOf: [{ $ref: 'old.json' }] };
    // Draft 7 ignores what stands beside $ref.
    expect(await through(schema, { a: 'x' }, { 'old.json': old })).toEqual({ a: 'x' });
  });
});

describe('schemas that the registry accepts can be used', () => {
  const string = { type: 'string' };
  const object = (properties: object, more: object = {}) => ({ type: 'object', properties, ...more });
  test.each<[string, object]>([
    ['$schema of 2020-12 with http:', { $schema: 'http://json-schema.org/draft/2020-12/schema', ...object({ a: string }) }],
    ['$schema of 2019-09 with http:', { $schema: 'http://json-schema.org/draft/2019-09/schema', ...object({ a: string }) }],
    ['$schema of draft 4 with https:', { $schema: 'https://json-schema.org/draft-04/schema#', ...object({ a: string }) }],
    [
      'the URL of the metaschema as $id',
      { $id: 'http://json-schema.org/draft-07/schema#', $schema: 'http://json-schema.org/draft-07/schema#', ...object({ a: string }) },
    ],
    ['an id as Jackson writes it', { id: 'urn:jsonschema:com:acme:Order', ...object({ a: string }) }],
    ['required: [] in draft 4', { $schema: 'http://json-schema.org/draft-04/schema#', required: [], ...object({ a: string }) }],
    ['a member required twice', object({ a: string }, { required: ['a', 'a'] })],
    ['an enum with a value twice', object({ a: { enum: ['x', 'x'] } })],
    ['examples that are no list', object({ a: { type: 'string', examples: 'x' } })],
    ['nullable beside $ref', object({ a: { $ref: '#/definitions/s', nullable: true } }, { definitions: { s: string } })],
    ['nullable beside oneOf', object({ a: { oneOf: [string], nullable: true } })],
    ['the same $id twice', object({ a: { $id: '#item', type: 'string' }, b: { $id: '#item', type: 'integer' } })],
    [
      'a pointer as $id',
      { $schema: 'https://json-schema.org/draft/2019-09/schema', ...object({ a: { $id: '#/properties/a', type: 'string' } }) },
    ],
  ])('%s', async (_name, schema) => {
    expect(await through(schema, { a: 'x' })).toEqual({ a: 'x' });
    await expect(through(schema, { a: 5 })).rejects.toMatchObject({ reason: 'VALUE' });
  });
});

test.each(['constructor', 'toString', 'hasOwnProperty', '__proto__', 'toJSON'])(
  'a member named %s is data like any other',
  async (name) => {
    const value: unknown = JSON.parse(`{"${name}":"x"}`);
    const schema = JSON.parse(`{"properties":{"${name}":{"type":"string"}},"required":["${name}"],"additionalProperties":false}`) as object;
    expect(JSON.stringify(await through(schema, value))).toBe(`{"${name}":"x"}`);
    await expect(through(schema, {})).rejects.toThrow(`the required property ${name} is missing`);
  },
);

test('a value nested too deep to compare is refused', async () => {
  const registry = new FakeRegistry();
  registry.register('t-value', { schemaType: 'JSON', schema: '{"uniqueItems":true}' });
  const payload = Buffer.from(`${'['.repeat(100_000)}${']'.repeat(100_000)}`);
  await expect(
    jsonDeserializer({ registry: registry.client() }).deserialize('t', Buffer.concat([Buffer.of(0, 0, 0, 0, 1), payload])),
  ).rejects.toMatchObject({ reason: 'DATA', message: expect.stringContaining('nested more than 500 deep') as string });
});

test('reads a record that violates only a format with one warning, unless validate is set', async () => {
  const registry = new FakeRegistry().client();
  const schema = { type: 'object', properties: { at: { type: 'string', format: 'date-time' }, count: { type: 'integer' } } };
  const value = { at: '2026-01-31T12:00:00.123456' };
  const unchecked = jsonSerializer({ registry, schema, validate: false });
  const bytes = await unchecked.serialize('t', value);
  const warnings: string[] = [];
  const reader = jsonDeserializer({ registry, onWarning: (message) => warnings.push(message) });
  expect([await reader.deserialize('t', bytes), reader.deserialize('t', bytes)]).toEqual([value, value]);
  expect(warnings).toEqual([expect.stringMatching(/format .* \$\.at.*validate: true/)]);
  const invalid = await unchecked.serialize('t', { ...value, count: 'x' });
  expect(() => reader.deserialize('t', invalid)).toThrow('at $.count');
  await expect(jsonDeserializer({ registry, validate: true }).deserialize('t', bytes)).rejects.toThrow('the format date-time');
  await expect(jsonSerializer({ registry, schema }).serialize('t', value)).rejects.toThrow('the format date-time');
});
