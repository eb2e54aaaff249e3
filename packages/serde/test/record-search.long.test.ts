import { expect, test } from 'vitest';
import { z } from 'zod';
import { defineTopic } from '@millrace/serde';

test('rejects a value at the limit of trials, and so writes no member that the schema strips', async () => {
  const schema = z
    .array(z.object({ count: z.number().optional(), pin: z.string().optional() }))
    .transform((lines) => lines.reduce((sum, { count = 0 }) => sum + count, 0));
  const value = Array.from({ length: 1_001 }, () => ({ count: 1, pin: 'SECRET' }));
  await expect(defineTopic('t', { value: schema }).encode({ value })).rejects.toThrow(/2000 validations.*set writes: 'output'/);
});

const cents = z.array(z.number().transform((euros) => euros * 100));
const prices = Array.from({ length: 2_100 }, () => 1);
const addsUp = (order) => order.prices.reduce((sum, price) => sum + price) === 210_000;

test.each([
  ['a union', z.union([z.object({ prices: z.array(z.string().transform(Number)) }), z.object({ error: z.string() })]), prices.map(String)],
  ['a refinement', z.object({ prices: cents }).refine(addsUp), prices],
])('writes more transformed items than the limit under %s, without stripped members', async (_name, schema, given) => {
  const { value } = await defineTopic('t', { value: schema }).encode({ value: { pin: 'SECRET', prices: given } });
  expect(Buffer.from(value).toString()).toBe(JSON.stringify({ prices: given }));
});

test('rejects a value whose mask was not tried at the limit', async () => {
  const schema = z.object({ pin: z.string().transform(() => '***'), prices: cents }).refine(addsUp);
  await expect(defineTopic('t', { value: schema }).encode({ value: { pin: 'SECRET', prices } })).rejects.toThrow('2000 validations');
});
