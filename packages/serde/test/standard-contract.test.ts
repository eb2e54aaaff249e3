import { randomUUID } from 'node:crypto';
import { toStandardJsonSchema } from '@valibot/to-json-schema';
import { type } from 'arktype';
import * as v from 'valibot';
import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { jsonSerializer } from '@millrace/serde';
import { FakeRegistry } from './fake-registry.js';

async function registered(schema, options = {}) {
  const fake = new FakeRegistry();
  await jsonSerializer({ registry: fake.client(), schema, ...options }).prepare('t');
  return JSON.parse(fake.stored[0].schema);
}

test.each([
  [z.email(), { format: 'email' }],
  [z.iso.time(), {}],
  [z.string().regex(/^a/), { pattern: '^a' }],
  [z.string().startsWith('a'), { pattern: '^a.*' }],
  [z.email().regex(/^a/), { allOf: [{ pattern: '^a' }] }],
  [toStandardJsonSchema(v.pipe(v.string(), v.ulid())), {}],
  [toStandardJsonSchema(v.pipe(v.string(), v.email(), v.regex(/^a/))), { format: 'email', pattern: '^a' }],
  [type('string.email').and(/^a/), { format: 'email', allOf: [{ pattern: '^a' }] }],
  [type(/^a/), { pattern: '^a' }],
])('registers only the patterns that the application wrote (%#)', async (schema, expected) => {
  expect(await registered(schema)).toEqual({ $schema: expect.any(String), type: 'string', ...expected });
});

test.each([
  [z.object({ a: z.number().default(Math.random) })],
  [z.object({ a: z.number().default(process.pid) })],
  [z.object({ a: z.string().default('EUR') })],
  [z.object({ a: z.number().default(Date.UTC(2026, 0)) })],
  [z.object({ a: z.string().default(() => '2026-08-22') })],
  [z.object({ a: z.string().default(randomUUID()) })],
  [toStandardJsonSchema(v.object({ a: v.optional(v.number(), Math.random) }))],
  [type({ a: ['number', '=', Math.random] })],
])('registers a property with a default as optional (%#)', async (schema) => {
  const { properties, required = [] } = await registered(schema);
  expect([properties.a, required]).toEqual([{ type: expect.any(String) }, []]);
});

test('does not take properties and constants for keywords', async () => {
  const schema = z.object({
    default: z.string(),
    pattern: z.object({ pattern: z.string() }).meta({ examples: [{ pattern: 'x', default: 1 }] }),
  });
  expect(await registered(schema)).toEqual(JSON.parse(JSON.stringify(z.toJSONSchema(schema))));
});

test('registers draft 7 on request', async () => {
  expect(await registered(z.tuple([z.string()]), { draft: '7' })).toMatchObject({
    $schema: 'http://json-schema.org/draft-07/schema#',
    items: [{ type: 'string' }],
    additionalItems: false,
  });
});

describe('a subject with the text that the library prints', () => {
  const fields = { email: z.email(), code: z.string().regex(/^a/), pair: z.tuple([z.string()]), note: z.string().nullable() };
  const schema = z.object({ ...fields, id: z.string().default(randomUUID) });
  const value = { email: 'ann@example.com', code: 'a', pair: ['b'], note: null };
  const ofOlderZod = JSON.parse(JSON.stringify(z.toJSONSchema(schema)));
  ofOlderZod.properties.email.pattern = '^.+@.+$';
  ofOlderZod.properties.pair = { type: 'array', prefixItems: [{ type: 'string' }] };
  ofOlderZod.properties.note = { anyOf: [{ type: 'string' }, { type: 'null' }] };

  function subjectWith(text, level) {
    const fake = new FakeRegistry();
    fake.register('t-value', { schemaType: 'JSON', schema: JSON.stringify(text) });
    fake.level = level;
    return fake;
  }

  const write = async (fake, own, options = {}) =>
    jsonSerializer({ registry: fake.client(), schema: own, ...options }).serialize('t', value);

  test.each([{}, { autoRegister: false }, { useLatestVersion: true }])('gets no new version with %j', async (options) => {
    for (const [text, own] of [
      [z.toJSONSchema(z.object(fields)), z.object(fields)],
      [ofOlderZod, schema],
    ]) {
      const fake = subjectWith(text, 'FULL');
      expect((await write(fake, own, options))[4]).toBe(1);
      expect(fake.stored).toHaveLength(1);
    }
  });

  test.each([
    ['t-key', { part: 'key' }],
    ['ids', { part: 'key', subjectName: () => 'ids' }],
    ['shop.t-key', { subjectName: () => 'shop.t-key' }],
  ])('keeps the schema ID in the keys of %s after an update of the library', async (subject, options) => {
    const fake = new FakeRegistry();
    const own = z.object({ email: fields.email, note: fields.note });
    const { email, note } = ofOlderZod.properties;
    fake.register(subject, { schemaType: 'JSON', schema: JSON.stringify({ ...z.toJSONSchema(own), properties: { email, note } }) });
    fake.level = 'BACKWARD';
    for (const autoRegister of [undefined, true])
      expect((await write(fake, own, { ...options, writes: 'output', autoRegister }))[4]).toBe(1);
    expect(fake.stored).toHaveLength(1);
    const extended = own.extend({ added: z.string().optional() });
    await expect(write(fake, extended, { ...options, writes: 'output' })).rejects.toThrow('would move keys');
    expect((await write(fake, extended, { ...options, writes: 'output', autoRegister: true }))[4]).toBe(2);
  });

  test.each([{}, { autoRegister: true }, { autoRegister: false }])(
    'keeps the schema ID of keys that have this text, although a later version has the registered form, with %j',
    async (options) => {
      const fake = new FakeRegistry();
      for (const text of [z.toJSONSchema(z.email()), await registered(z.email())])
        fake.register('t-key', { schemaType: 'JSON', schema: JSON.stringify(text) });
      const serializer = jsonSerializer({ registry: fake.client(), schema: z.email(), part: 'key', ...options });
      expect((await serializer.serialize('t', value.email))[4]).toBe(1);
    },
  );

  test('keeps the schema ID of keys that have the current spelling, although a later version has another', async () => {
    const own = z.object({ note: fields.note });
    const current = z.toJSONSchema(own);
    const fake = new FakeRegistry();
    for (const text of [current, { ...current, properties: { note: ofOlderZod.properties.note } }])
      fake.register('t-key', { schemaType: 'JSON', schema: JSON.stringify(text) });
    expect((await write(fake, own, { part: 'key', writes: 'output' }))[4]).toBe(1);
  });

  test('needs the part if the name of the subject does not show it', async () => {
    const fake = new FakeRegistry();
    const prepare = (options) =>
      jsonSerializer({ registry: fake.client(), schema: z.email(), subjectName: () => 'ids', ...options }).prepare('t');
    await expect(prepare({})).rejects.toThrow("Set part: 'key' or part: 'value'");
    expect(fake.stored).toEqual([]);
    await prepare({ part: 'value' });
    expect(fake.stored).toHaveLength(1);
  });

  test('gets a new version for values if a format accepts more', async () => {
    const fake = subjectWith(z.toJSONSchema(z.iso.datetime()), 'BACKWARD');
    const serializer = jsonSerializer({ registry: fake.client(), schema: z.iso.datetime({ offset: true }) });
    expect((await serializer.serialize('t', '2026-08-22T10:00:00+02:00'))[4]).toBe(2);
  });

  test.each([undefined, 'input', 'output'])('keeps its defaults, and takes a new property with one, with writes: %s', async (writes) => {
    const own = z.object({ ...fields, unit: z.string().default('kg') });
    const fake = subjectWith(z.toJSONSchema(own), 'BACKWARD');
    expect((await write(fake, own, { writes, autoRegister: false }))[4]).toBe(1);
    expect((await write(fake, own.extend({ pid: z.number().default(process.pid) }), { writes }))[4]).toBe(2);
  });

  test.each([
    ['BACKWARD', ofOlderZod],
    ['FORWARD', z.toJSONSchema(schema)],
    ['FULL', z.toJSONSchema(schema)],
  ])('refuses a change at level %s until the exported schema is registered', async (level, text) => {
    const fake = subjectWith(text, level);
    const changed = schema.describe('A user');
    await expect(write(fake, changed)).rejects.toThrow('incompatible with an earlier schema');
    fake.register('t-value', { schemaType: 'JSON', schema: JSON.stringify(await registered(schema)) });
    expect((await write(fake, changed))[4]).toBe(3);
  });

  test('finds a version that kept a property required when it got a default', async () => {
    const fake = subjectWith(await registered(z.object({ ...fields, host: z.string() })), 'FULL');
    const own = z.object({ ...fields, host: z.string().default(randomUUID()) });
    for (const options of [{}, { autoRegister: false }, { useLatestVersion: true }]) expect((await write(fake, own, options))[4]).toBe(1);
  });

  test.each([{}, { autoRegister: false }])(
    'does not stand for a schema with another pattern of the application, with %j',
    async (options) => {
      const changed = schema.extend({ code: z.string().regex(/a$/) });
      await expect(write(subjectWith(ofOlderZod, 'BACKWARD'), changed, options)).rejects.toMatchObject({ reason: 'REGISTRY' });
    },
  );
});
