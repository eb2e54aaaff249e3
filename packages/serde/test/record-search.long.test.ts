import { expect, onTestFinished, test, vi } from 'vitest';
import { z } from 'zod';
import { defineTopic } from '@millrace/serde';

test('writes no member that the schema strips beyond the limit of trials, and warns of the cost', async () => {
  const schema = z
    .array(z.object({ count: z.number().optional(), pin: z.string().optional() }))
    .transform((lines) => lines.reduce((sum, { count = 0 }) => sum + count, 0));
  const value = Array.from({ length: 1_001 }, () => ({ count: 1, pin: 'SECRET' }));
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const record = await defineTopic('t', { value: schema, writes: 'input' }).encode({ value });
  expect(Buffer.from(record.value).toString()).toBe(JSON.stringify(value.map(({ count }) => ({ count }))));
  expect(warn.mock.calls.filter(([message]) => /2000 validations.*set writes: 'output'/.test(message))).toHaveLength(1);
});

const cents = z.array(z.number().transform((euros) => euros * 100));
const prices = Array.from({ length: 2_100 }, () => 1);
const addsUp = (order) => order.prices.reduce((sum, price) => sum + price) === 210_000;

test.each([
  ['a union', z.union([z.object({ prices: z.array(z.string().transform(Number)) }), z.object({ error: z.string() })]), prices.map(String)],
  ['a refinement', z.object({ prices: cents }).refine(addsUp), prices],
  [
    'a refinement of strings',
    z
      .object({ prices: z.array(z.string().transform((text) => `${text}0`)) })
      .refine((order) => order.prices.every((text) => text === '10')),
    prices.map(String),
  ],
])('writes more transformed items than the limit under %s, without stripped members', async (_name, schema, given) => {
  const { value } = await defineTopic('t', { value: schema, writes: 'input' }).encode({ value: { pin: 'SECRET', prices: given } });
  expect(Buffer.from(value).toString()).toBe(JSON.stringify({ prices: given }));
});
