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
