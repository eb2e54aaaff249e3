import { expect, test } from 'vitest';
import { z } from 'zod';
import { defineTopic } from '@millrace/serde';
import { isSameJson } from '../src/json/output-differences.js';

test.each([
  ['2026-07-01T10:00:00.000Z', 1],
  ['2026-07-01T12:00:00+02:00', 2],
])('the time %s is written in UTC after %i validations', async (at, expected) => {
  let validations = 0;
  const value = z.object({ at: z.coerce.date() }).refine(() => ++validations > 0);
  const record = await defineTopic('t', { value }).encode({ value: { at } });
  expect([Buffer.from(record.value).toString(), validations]).toEqual(['{"at":"2026-07-01T10:00:00.000Z"}', expected]);
});

test('a time that the schema changes is not written as it was given', async () => {
  const value = z.object({ at: z.string().transform((at) => new Date(at.slice(0, 10))) });
  const record = await defineTopic('t', { value }).encode({ value: { at: '2026-07-01T10:00:00.000Z' } });
  expect(Buffer.from(record.value).toString()).toBe('{"at":"2026-07-01T00:00:00.000Z"}');
});

test.each([
  [[1, [2]], [1, [2]], true],
  [[1, 2], [1, 3], false],
  [[1], [1, 2], false],
  [[1, undefined], [1], true],
  [Object.assign([1], { index: 0 }), [1], false],
  [{ a: 1, b: 2 }, { b: 2, a: 1 }, true],
  [{ a: 1 }, { a: 1, b: undefined }, true],
  [{ a: 1 }, { a: 1, b: 2 }, false],
])('%j has the JSON of %j: %s', (one, other, expected) => {
  expect([isSameJson(one, other), isSameJson(other, one)]).toEqual([expected, expected]);
});
