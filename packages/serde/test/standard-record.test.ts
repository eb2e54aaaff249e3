import { type } from 'arktype';
import * as v from 'valibot';
import { describe, expect, test, vi } from 'vitest';
import { z } from 'zod';
import { defineTopic, json, jsonSerializer } from '@millrace/serde';
import { FakeRegistry } from './fake-registry.js';

const mask = (card) => `****${card.slice(-4)}`;
const cents = z.number().transform((euros) => euros * 100);
const ofInput = { writes: 'input' };

async function withRegistry(schema, value, options: object = { onWarning() {} }) {
  const bytes = await jsonSerializer({ registry: new FakeRegistry().client(), schema, ...options }).serialize('t', value);
  return JSON.parse(String(bytes.subarray(5)));
}

async function withoutRegistry(schema, value, options: object = {}) {
  const record = await defineTopic('t', { value: schema, ...options }).encode({ value });
  return JSON.parse(Buffer.from(record.value).toString());
}

class Hidden {
  readonly #content;
  readonly kind = 'hidden';
  constructor(content) {
    this.#content = content;
  }
  get content() {
    return this.#content;
  }
}

class Row {
  readonly secret = 'x';
  readonly connection = new Map();
  get user_id() {
    return 'u1';
  }
}

const user = z.object({ user_id: z.string() });
const renamed = user.transform(({ user_id }) => ({ userId: user_id }));

test.each([
  ['a renamed member', renamed, { user_id: 'u1', secret: 'x' }, { user_id: 'u1' }],
  ['an instance with getters', renamed, new Row(), { user_id: 'u1' }],
  ['an asynchronous schema', user.transform(async (one) => [one.user_id]), { user_id: 'u1', secret: 'x' }, { user_id: 'u1' }],
  [
    'a coercion next to a conversion',
    z.object({ count: z.coerce.number(), code: z.string().trim().max(3), price: cents }),
    { count: '12', code: ' abc ', price: 2, secret: 'x' },
    { count: '12', code: ' abc ', price: 2 },
  ],
  [
    'private fields',
    z.object({ note: z.string().optional(), free: z.any() }).transform((one) => new Hidden(one)),
    { note: 'n', free: { a: 1 }, secret: 'x' },
    { note: 'n', free: { a: 1 } },
  ],
  ['keys without values', z.object({ free: z.any().transform(Object.keys) }), { free: { a: 1 }, secret: 'x' }, { free: { a: 1 } }],
  ['an output of null', z.string().transform(() => null), 'a', 'a'],
])('the input has only what the schema keeps: %s', async (_name, schema, value, expected) => {
  expect(await withRegistry(schema, value, ofInput)).toEqual(expected);
  expect(await withoutRegistry(schema, value, ofInput)).toEqual(expected);
});

test('needs no JSON Schema to find the members that are stripped', async () => {
  const schema = v.pipe(
    v.object({ id: v.string() }),
    v.transform(({ id }) => ({ userId: id })),
  );
  expect(await withoutRegistry(schema, { id: 'u1', secret: 'x' }, ofInput)).toEqual({ id: 'u1' });
  const picked = type({ id: 'string' }).pipe(({ id }) => ({ userId: id }));
  expect(await withoutRegistry(picked, { id: 'u1', secret: 'x' }, ofInput)).toEqual({ id: 'u1' });
});

test('keeps to the registered type of a field', async () => {
  const schema = z.object({ count: z.coerce.string().transform(Number), day: z.string().transform((text) => new Date(text)) });
  expect(await withRegistry(schema, { count: '12', day: '1970-01-01' }, ofInput)).toEqual({ count: '12', day: '1970-01-01' });
  await expect(withRegistry(schema, { count: '12', day: '1970-01-01' }, { writes: 'output' })).rejects.toThrow('back at $.count');
});

describe.each([withRegistry, withoutRegistry])('a declared side (%#)', (write) => {
  const asInput = (schema, value) => write(schema, value, { writes: 'input' });

  test('coerces a field that a transformation renames', async () => {
    const schema = z
      .object({ item_count: z.coerce.number(), item_code: z.string().trim().max(3) })
      .transform(({ item_count, item_code }) => ({ itemCount: item_count, itemCode: item_code }));
    const value = { item_count: '12', item_code: ' abc ' };
    expect(await asInput(schema, value)).toEqual(value);
  });

  test('the input is what preprocess and catch were given', async () => {
    const schema = z.object({ count: z.preprocess(Number, z.number()), size: z.number().catch(0) });
    expect(await asInput(schema, { count: '1', size: 'big' })).toEqual({ count: '1', size: 'big' });
  });

  test('the input has defaults, but no member that the schema computes', async () => {
    let calls = 0;
    const fields = { id: z.number().default(() => ++calls), price: cents.default(500), note: z.string().optional() };
    const schema = z.strictObject(fields).transform((one) => ({ ...one, note: one.note ?? null, total: one.price }));
    expect(await asInput(schema, {})).toEqual({ id: expect.any(Number) });
  });

  test('the input is rejected if a reader would compute another default', async () => {
    let calls = 0;
    const schema = z.object({ user_id: z.number().default(() => ++calls) }).transform(({ user_id }) => ({ userId: user_id }));
    await expect(asInput(schema, {})).rejects.toThrow(/pass a random or time-dependent value.*\$\.userId/);
  });

  test('an instance with private fields is not taken for its JSON', async () => {
    const schema = z.object({ box: z.object({ note: z.string().optional() }).transform((one) => new Hidden(one)) });
    const value = { box: { note: 'n' } };
    await expect(write(schema, value, { writes: 'output' })).rejects.toThrow('back at $.box;');
    expect(await asInput(schema, value)).toEqual(value);
  });

  test('the output of a Date is its JSON', async () => {
    const schema = z.string().transform((text) => new Date(text));
    expect(await write(schema, '1970-01-01', { writes: 'output' })).toBe('1970-01-01T00:00:00.000Z');
    expect(await asInput(schema, '1970-01-01')).toBe('1970-01-01');
  });
});

test('writes a default of the process that a transformation renames', async () => {
  const schema = z.object({ host_name: z.string().default('a') }).transform(({ host_name }) => ({ hostName: host_name }));
  expect(await withoutRegistry(schema, {}, { writes: 'input' })).toEqual({ host_name: 'a' });
});

test('writes the current value of a renamed default inside a list', async () => {
  let today = 'Monday';
  const item = z.object({ made_on: z.string().default(() => today) }).transform(({ made_on }) => ({ madeOn: made_on }));
  const serializer = jsonSerializer({ registry: new FakeRegistry().client(), schema: z.array(item), writes: 'input' });
  for (today of ['Monday', 'Tuesday'])
    expect(JSON.parse(String((await serializer.serialize('t', [{}])).subarray(5)))).toEqual([{ made_on: today }]);
});

test('validates a long list a few times, not once for each item', async () => {
  const calls = vi.fn((value) => value);
  const schema = z.preprocess(calls, z.array(z.object({ card: z.string(), price: cents, user: renamed })));
  const items = Array.from({ length: 300 }, () => ({ card: '41111234', price: 2, user: { user_id: 'u1', secret: 'x' } }));
  expect(await withoutRegistry(schema, items, ofInput)).toEqual(items.map(() => ({ card: '41111234', price: 2, user: { user_id: 'u1' } })));
  expect(calls.mock.calls.length).toBeLessThan(8);
});

test('handles values that contain themselves', async () => {
  const linked = (node) => Object.assign(node, { left: node, right: node });
  expect(await withoutRegistry(renamed, { user_id: 'u1', secret: linked({}) }, ofInput)).toEqual({ user_id: 'u1' });
  for (const options of [{}, ofInput])
    await expect(withoutRegistry(user.transform(linked), { user_id: 'u1' }, options)).rejects.toThrow('a reader would');
  await expect(withoutRegistry(z.object({ price: cents, free: z.any() }), { price: 2, free: linked({}) }, ofInput)).rejects.toMatchObject({
    reason: 'VALUE',
  });
});

test.each([{}, { writes: 'output' }])('rejects an output that a reader would not get back, with %j', async (options) => {
  expect(await withRegistry(z.string().transform(mask), '41111234', options)).toBe('****1234');
  await expect(withRegistry(z.object({ price: cents }), { price: 2 }, options)).rejects.toMatchObject({
    message: expect.stringContaining('back at $.price; transform the value before you write it'),
    isBadRecord: false,
  });
  await expect(defineTopic('t', { value: cents, ...options }).encode({ value: 2 })).rejects.toThrow("set writes: { value: 'input' }");
});

test('refuses options that cannot work', async () => {
  await expect(withRegistry({ type: 'number' }, 1, { writes: 'input' })).rejects.toThrow('writes: it needs a Standard Schema');
  await expect(withRegistry(cents, 1, { writes: true })).rejects.toThrow("writes: expected 'input' or 'output'");
  await expect(withRegistry(cents, 1, { draft: '4' })).rejects.toThrow("draft: expected '7' or '2020-12'");
  expect(() => defineTopic('t', { value: json(), writes: 'input' })).toThrow('writes needs a Standard Schema');
});

test('writes the same bytes for equal keys whose properties are in another order', async () => {
  const topic = defineTopic('t', { key: z.object({ shop: z.string(), id: z.int() }), value: z.string(), writes: 'output' });
  const bytesOf = async (key) => Buffer.from((await topic.encode({ key, value: '' })).key).toString();
  expect(await bytesOf({ id: 1, shop: 'a' })).toBe(await bytesOf({ shop: 'a', id: 1 }));
});

test.each([
  [{ b: [{ z: 1, y: 2 }], a: 1, B: 1, 10: 1, 9: 1, é: 1 }, '{"9":1,"10":1,"B":1,"a":1,"b":[{"y":2,"z":1}],"é":1}'],
  [JSON.parse('{"b":1,"__proto__":2}'), '{"__proto__":2,"b":1}'],
  [{ b: { toJSON: () => ({ z: 1, y: 2 }) }, a: undefined }, '{"b":{"y":2,"z":1}}'],
  [{ day: new Date(0), a: 1 }, '{"a":1,"day":"1970-01-01T00:00:00.000Z"}'],
])('sorts the members of a key with writes (%#)', async (key, text) => {
  const topic = defineTopic('t', {
    key: 'day' in key ? z.object({ day: z.coerce.date(), a: z.int() }) : z.unknown(),
    value: json(),
    writes: 'input',
  });
  expect(Buffer.from((await topic.encode({ key, value: null })).key).toString()).toBe(text);
});

test('sorts what may be a key, but no value', async () => {
  const schema = z.object({ b: z.int(), a: z.int() }).refine(async () => true);
  const namesWith = async (options) => Object.keys(await withRegistry(schema, { b: 1, a: 2 }, { writes: 'output', ...options }));
  expect(await namesWith({ part: 'key' })).toEqual(['a', 'b']);
  expect(await namesWith({ subjectName: () => 's-value' })).toEqual(['a', 'b']);
  expect(await namesWith({ subjectName: () => 's', part: 'value' })).toEqual(['b', 'a']);
  expect(await namesWith({})).toEqual(['b', 'a']);
});
