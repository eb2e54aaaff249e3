import { type } from 'arktype';
import { expect, test, vi } from 'vitest';
import { z } from 'zod';
import { jsonSerializer } from '@millrace/serde';
import { knownBug } from '@millrace/tests/settings/known-bug.js';
import { FakeRegistry } from './fake-registry.js';

const dated = z.object({ at: z.string().transform((text) => new Date(text)) });
const noted = dated.extend({ note: z.string().optional() });

function subjectAt(level) {
  const fake = Object.assign(new FakeRegistry(), { level });
  const onWarning = vi.fn();
  const deploy = (schema, options = {}) => jsonSerializer({ registry: fake.client(), schema, onWarning, ...options }).prepare('t');
  return { fake, deploy, onWarning, closings: () => fake.stored.map(({ schema }) => JSON.parse(schema).additionalProperties === false) };
}

test.each([
  ['BACKWARD', [true, true]],
  ['FORWARD', [false, false]],
])('adds a field beside a transformation at level %s', async (level, expected) => {
  const { deploy, closings, onWarning } = subjectAt(level);
  for (const schema of [dated, noted, dated]) await deploy(schema);
  await deploy(noted, { useLatestVersion: true });
  if (level === 'BACKWARD') await deploy(dated, { useLatestVersion: true });
  expect([closings(), onWarning.mock.calls]).toEqual([expected, []]);
});

test('leaves a new subject open at level FULL, where a closed one would lock out producers of 0.5', async () => {
  const { deploy, closings, onWarning } = subjectAt('FULL');
  for (const schema of [dated, dated.extend({ note: z.unknown().optional() })]) await deploy(schema);
  expect([closings(), onWarning.mock.calls]).toEqual([[false, false], []]);
});

test('adds a nullable field whose default is inside of the union', async () => {
  const { fake, deploy } = subjectAt('BACKWARD');
  for (const more of [{}, { unit: z.string().default('kg').nullable() }]) await deploy(z.object({ id: z.int(), ...more }));
  expect(fake.stored.map(({ schema }) => JSON.parse(schema).required)).toEqual([['id'], ['id']]);
});

test('keeps a subject closed whose level becomes FULL', async () => {
  const { fake, deploy, closings } = subjectAt('BACKWARD');
  await deploy(dated);
  fake.level = 'FULL';
  await deploy(dated.describe('An event'));
  expect(closings()).toEqual([true, true]);
});

test('leaves an existing subject and the schemas of keys open', async () => {
  const { fake, deploy, closings } = subjectAt('NONE');
  fake.register('t-value', { schemaType: 'JSON', schema: JSON.stringify(z.toJSONSchema(dated, { io: 'input' })) });
  for (const schema of [dated, noted]) await deploy(schema);
  await deploy(dated, { part: 'key' });
  expect(closings()).toEqual([false, false, false]);
});

test.each([
  [[dated.transform((one) => ({ ...one, count: 1 }))], 'z.strictObject()'],
  [[dated, dated.extend({ more: z.object({ note: z.string().optional() }).optional() })], 'make the new object a strict one'],
  [[noted, dated], 'keep a removed property'],
])('warns if a subject gets an open object (%#)', async (schemas, advice) => {
  const { deploy, onWarning } = subjectAt('BACKWARD');
  for (const schema of schemas) await deploy(schema);
  expect(onWarning.mock.calls).toEqual([[expect.stringContaining(advice)]]);
});

test('refuses a narrower format, unless the subject has that version or no level', async () => {
  const { fake, deploy } = subjectAt('BACKWARD');
  for (const id of [z.uuid(), z.string(), z.uuid()]) await deploy(z.object({ id }));
  await expect(deploy(z.object({ id: z.email() }))).rejects.toThrow('requires a format or value at #/properties/id');
  fake.level = 'NONE';
  await deploy(z.object({ id: z.email() }));
  expect(fake.stored).toHaveLength(3);
});

const event = (tag, base = dated) => base.extend({ tag: z.literal(tag) });
const events = (...branches) => z.discriminatedUnion('tag', branches);
const closedTags = ({ schema }) =>
  JSON.parse(schema).oneOf.flatMap((one) => (one.additionalProperties === false ? one.properties.tag.const : []));

test.each([
  ['a', 'b', 'c'],
  ['c', 'a', 'b'],
])('adds a field to all types of a union that has grown to %s, %s and %s', async (...tags) => {
  const { fake, deploy, onWarning } = subjectAt('BACKWARD');
  await deploy(events(event('a'), event('b')));
  for (const base of [dated, noted]) await deploy(events(...tags.map((tag) => event(tag, base))));
  expect([fake.stored.map(closedTags), onWarning.mock.calls]).toEqual([[['a', 'b'], tags, tags], []]);
});

test.each(['BACKWARD', 'BACKWARD_TRANSITIVE'])('finds and extends a union whose branches 0.6 closed by position, at %s', async (level) => {
  const { fake, deploy } = subjectAt(level);
  const history = ['ab', 'cab', 'dcab'].map((tags) => events(...tags.split('').map((tag) => event(tag))));
  for (const schema of history) {
    const json = z.toJSONSchema(schema, { io: 'input' });
    for (const branch of json.oneOf.slice(0, 2)) branch.additionalProperties = false;
    fake.register('t-value', { schemaType: 'JSON', schema: JSON.stringify(json) });
  }
  for (const options of [{}, { autoRegister: false }]) for (const schema of history) await deploy(schema, options);
  await deploy(events(event('e'), event('d'), event('c', noted), event('a'), event('b')));
  expect(fake.stored.map((one) => closedTags(one).join(''))).toEqual(['ab', 'ca', 'dc', 'edc']);
});

knownBug(
  'adds a field to one of two ArkType event types that differ only in their tag',
  'incompatible with an earlier schema',
  async () => {
    const { fake, deploy } = subjectAt('BACKWARD');
    for (const more of [{}, { 'note?': 'string' }])
      await deploy(type({ '+': 'delete', tag: '"a"' }).or({ '+': 'delete', tag: '"b"', ...more }));
    expect(fake.stored).toHaveLength(2);
  },
);

test('judges the formats of a change, and not those of the history', async () => {
  const { fake, deploy } = subjectAt('NONE');
  for (const id of [z.string(), z.uuid()]) await deploy(z.object({ id }));
  fake.level = 'BACKWARD_TRANSITIVE';
  const note = z.string().optional();
  await deploy(z.object({ id: z.uuid(), note }));
  await expect(deploy(z.object({ id: z.email(), note }))).rejects.toThrow('compared with version 3');
});

test.each([
  [z.number(), z.number().meta({ format: 'double' }), 'registered'],
  [z.string(), z.string().meta({ format: 'password' }), 'registered'],
  [z.string().optional(), z.string().optional().meta({ format: 'phone' }), 'registered'],
  [z.string(), z.email().catch('a@example.com'), 'registered'],
  [z.string(), z.string().check(z.email()), 'requires a format'],
  [z.string(), z.string().refine(Boolean).meta({ format: 'phone' }), 'requires a format'],
])('refuses a new format only if a reader enforces it (%#)', async (before, after, expected) => {
  const { deploy } = subjectAt('BACKWARD');
  await deploy(z.object({ field: before, mail: z.email() }));
  expect(await deploy(z.object({ field: after, mail: z.email() })).then(() => 'registered', String)).toContain(expected);
});

test.each([
  [z.string(), z.uuid(), 1],
  [z.enum(['a', 'b']), z.enum(['a', 'c']), 1],
  [z.uuid(), z.string(), 0],
  [z.enum(['a', 'b']), z.string(), 0],
  [z.enum(['a', 'b']), z.enum(['a', 'b', 'c']), 0],
])('refuses narrower keys of a map, and registers wider ones (%#)', async (before, after, count) => {
  const { fake, deploy, onWarning } = subjectAt('BACKWARD');
  const errors = [];
  for (const keys of [before, after])
    await deploy(z.object({ counts: z.partialRecord(keys, z.number()) })).catch((error) => errors.push(error.message));
  expect([fake.stored.length, onWarning.mock.calls]).toEqual([2 - count, []]);
  expect(errors).toEqual(Array(count).fill(expect.stringContaining('#/properties/counts/propertyNames')));
});

const count = z.number().optional();
const maps = [
  z.record(z.string(), count),
  z.record(z.uuid(), count),
  z.partialRecord(z.enum(['a', 'b']), count),
  z.partialRecord(z.enum(['a', 'b', 'c']), count),
  z.strictObject({}),
  z.strictObject({ a: count }),
  z.strictObject({ a: count, c: count }),
  z.object({ a: count }).catchall(count),
];
const keyed = ['a', 'b', 'c', 'other', 'f81d4fae-7dec-41d0-a765-00a0c91e6bf6'].map((key) => ({ [key]: 1 }));

test.each(['BACKWARD', 'FORWARD'])('refuses a change of keys only if a reader would reject a record, at %s', async (level) => {
  const wrong = [];
  for (const wrap of [(map) => map, (map) => map.nullable()])
    for (const [before, after] of maps.flatMap((one) => maps.map((other) => [one, other]))) {
      const { deploy } = subjectAt(level);
      const [older, newer] = [before, after].map((map) => z.object({ mail: z.email(), counts: wrap(map) }));
      await deploy(older);
      const outcome = await deploy(newer).then(() => 'registered', String);
      const [writer, reader] = level === 'BACKWARD' ? [before, after] : [after, before];
      const isSafe = keyed.every((value) => !writer.safeParse(value).success || reader.safeParse(value).success);
      if (isSafe ? outcome.includes('requires a format') : outcome === 'registered')
        wrong.push(`${maps.indexOf(before)} to ${maps.indexOf(after)}: ${outcome}`);
    }
  expect(wrong).toEqual([]);
});

knownBug('refuses a narrower format that has no name of its own', 'instead of rejecting', async () => {
  const { deploy } = subjectAt('BACKWARD');
  await deploy(z.iso.datetime({ offset: true }));
  await expect(deploy(z.iso.datetime())).rejects.toThrow('requires a format');
});

test.each([
  [z.string(), z.enum(['a', 'b']), z.enum(['a', 'b', 'c'])],
  [z.number(), z.literal([1, 2]), z.literal([1, 2, 3])],
])('refuses an enum in place of a nullable type, but lets it grow (%#)', async (any, few, more) => {
  const narrowed = subjectAt('BACKWARD');
  await narrowed.deploy(any.nullable());
  await expect(narrowed.deploy(few.nullable())).rejects.toThrow('requires a format or value');
  const { fake, deploy } = subjectAt('BACKWARD');
  for (const schema of [few, more, any]) await deploy(schema);
  expect(fake.stored).toHaveLength(3);
});

class Hidden {
  readonly #text: string;
  constructor(text: string) {
    this.#text = text;
  }
  text(): string {
    return this.#text;
  }
}
const lower = z.object({ a: z.string().transform((text) => text.toLowerCase()) });
const hiding = z.object({ a: z.string().transform((text) => new Hidden(text)), b: z.object({ c: z.string().optional() }) });

test.each([
  ['a member that overwrite adds', lower.overwrite((one) => ({ ...one, n: 1 })), { a: 'X' }, { a: 'x', n: 1 }],
  ['one that it adds deeper', z.array(lower).overwrite(([one]) => [{ ...one, n: 1 }]), [{ a: 'X' }], [{ a: 'x', n: 1 }]],
  ['only unknown members beside a private field', hiding, { a: 'x', b: { q: 1 } }, { a: 'x', b: { q: 1 } }, 'input'],
])('a new subject takes %s', async (_name, schema, value, expected, writes) => {
  const serializer = jsonSerializer({ registry: new FakeRegistry().client(), schema, writes, onWarning: () => {} });
  expect(JSON.parse(String((await serializer.serialize('t', value)).subarray(5)))).toEqual(expected);
});
