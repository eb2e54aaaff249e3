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
    expect((await write(fake, own, options))[4]).toBe(1);
    expect(fake.stored).toHaveLength(1);
    expect((await write(fake, own.extend({ added: z.string().optional() }), options))[4]).toBe(2);
  });

  test('takes a new property although an older zod printed its tuple without a length', async () => {
    expect((await write(subjectWith(ofOlderZod, 'BACKWARD'), schema.extend({ added: z.string().optional() })))[4]).toBe(2);
  });

  test('keeps the schema ID of keys that have the current spelling, although a later version has another', async () => {
    const own = z.object({ note: fields.note });
    const current = z.toJSONSchema(own);
    const fake = new FakeRegistry();
    for (const text of [current, { ...current, properties: { note: ofOlderZod.properties.note } }])
      fake.register('t-key', { schemaType: 'JSON', schema: JSON.stringify(text) });
    expect((await write(fake, own, { part: 'key' }))[4]).toBe(1);
  });

  test.each([
    [{}, 1],
    [{ part: 'value' }, 0],
  ])('warns if a subject that may be for keys gets another spelling: %j', async (options, count) => {
    const fake = new FakeRegistry();
    fake.register('ids', { schemaType: 'JSON', schema: JSON.stringify({ ...z.toJSONSchema(z.email()), pattern: '^.+@.+$' }) });
    const warnings = [];
    const onWarning = (message) => warnings.push(message);
    const serializer = jsonSerializer({ registry: fake.client(), schema: z.email(), subjectName: () => 'ids', onWarning, ...options });
    await serializer.serialize('t', 'ann@example.com');
    expect(warnings).toEqual(Array(count).fill(expect.stringContaining('subject ids has this schema in another spelling as version 1')));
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

  test('can evolve at a level that forbids removing a pattern', async () => {
    const fake = subjectWith(z.toJSONSchema(z.object(fields)), 'FULL');
    expect((await write(fake, z.object(fields).describe('A user')))[4]).toBe(2);
  });

  test('can evolve at level FULL after the library has changed a pattern', async () => {
    const text = JSON.parse(JSON.stringify(z.toJSONSchema(z.object(fields))));
    text.properties.email.pattern = '^.+@.+$';
    expect((await write(subjectWith(text, 'FULL'), z.object(fields).describe('A user')))[4]).toBe(2);
    const changed = z.object({ ...fields, code: z.string().regex(/a$/) });
    await expect(write(subjectWith(text, 'FULL'), changed)).rejects.toMatchObject({ reason: 'REGISTRY' });
  });

  test.each(['FULL', 'FORWARD'])('gets no default in a new version at level %s', async (level) => {
    const first = z.object({ ...fields, id: z.string().default(randomUUID), host: z.string() });
    const next = () => first.extend({ host: z.string().default(randomUUID()) }).describe('A user');
    for (const text of [z.toJSONSchema(first), await registered(first)]) {
      const fake = subjectWith(text, level);
      for (const options of [{}, {}, { autoRegister: false }, { useLatestVersion: true }])
        expect((await write(fake, next(), options))[4]).toBe(2);
      expect(fake.stored[1].schema).not.toContain('default');
    }
  });

  test.each([{}, { autoRegister: false }])(
    'does not stand for a schema with another pattern of the application, with %j',
    async (options) => {
      const changed = schema.extend({ code: z.string().regex(/a$/) });
      await expect(write(subjectWith(ofOlderZod, 'BACKWARD'), changed, options)).rejects.toMatchObject({ reason: 'REGISTRY' });
    },
  );
});
