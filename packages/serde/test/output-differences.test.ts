import { expect, test } from 'vitest';
import { z } from 'zod';
import { defineTopic } from '@millrace/serde';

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
