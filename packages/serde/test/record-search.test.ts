import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { z } from 'zod';
import * as serde from '@millrace/serde';
import { FakeRegistry } from './fake-registry.js';
import { searchedRecords } from './searched-records.js';

async function written(schema, value, options = {}) {
  const warnings = [];
  const onWarning = (message) => warnings.push(message);
  const serializer = serde.jsonSerializer({ registry: new FakeRegistry().client(), schema, onWarning, ...options });
  const record = JSON.parse(String((await serializer.serialize('t', value)).subarray(5)));
  return { record, warnings };
}

test('writes the recorded bytes', async () => {
  const recorded = JSON.parse(readFileSync(new URL('released/searched-records.json', import.meta.url), 'utf8'));
  expect(await searchedRecords(serde, () => new FakeRegistry().client())).toEqual(recorded);
});

const date = z.string().transform((text) => new Date(text));
const codec = z.codec(z.string(), z.date(), { decode: (text) => new Date(text), encode: (made) => made.toISOString() });
const LOCAL = '2026-03-01T00:30:00.123456+02:00';
const UTC = '2026-02-28T22:30:00.123Z';

test.each([
  ['a parsed date', date, LOCAL, {}, UTC],
  ['a day', codec, '2026-03-01', {}, '2026-03-01T00:00:00.000Z'],
  ['a list of dates', z.array(date), [UTC, LOCAL], {}, [UTC, UTC]],
  ['a declared output', date, LOCAL, { writes: 'output' }, UTC],
  ['a declared input', date, LOCAL, { writes: 'input' }, LOCAL],
  ['a masked date', z.string().transform((text) => new Date(text.slice(0, 4))), LOCAL, {}, '2026-01-01T00:00:00.000Z'],
  ['a changed string', z.string().transform((text) => text.toLowerCase()), 'Ab', {}, 'ab'],
])('writes the output unless the input is declared: %s', async (_name, at, given, options, expected) => {
  for (const others of [{ unit: 'kg' }, { secret: 'x' }]) {
    expect(await written(z.object({ at, unit: z.string().default('kg') }), { at: given, ...others }, options)).toEqual({
      record: { at: expected, unit: 'kg' },
      warnings: [],
    });
  }
});

const line = z.union([z.object({ pin: z.number() }), z.object({ count: z.number() })]);
const total = z.array(line).transform((lines) => lines.reduce((sum, { count }) => sum + count, 0));

test.each([{ writes: 'input' }, { writes: 'input', part: 'key' }])(
  'strips members that need hundreds of trials, with %j',
  async (options) => {
    const lines = Array.from({ length: 105 }, () => ({ count: 1, pin: 'SECRET' }));
    expect((await written(total, lines, options)).record).toEqual(lines.map(() => ({ count: 1 })));
  },
);

test('keeps the string of a date beside a field that holds its input, without a registry', async () => {
  const topic = serde.defineTopic('t', {
    value: z.object({ cents: z.number().transform((euros) => euros * 100), at: date }),
    writes: 'input',
  });
  const value = { cents: 3, at: LOCAL };
  expect(Buffer.from((await topic.encode({ value })).value).toString()).toBe(JSON.stringify(value));
});
