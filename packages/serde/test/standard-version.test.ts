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
  ['only unknown members beside a private field', hiding, { a: 'x', b: { q: 1 } }, { a: 'x', b: { q: 1 } }],
])('a new subject takes %s', async (_name, schema, value, expected) => {
  const serializer = jsonSerializer({ registry: new FakeRegistry().client(), schema, onWarning: () => {} });
  expect(JSON.parse(String((await serializer.serialize('t', value)).subarray(5)))).toEqual(expected);
});
