import { expect, test } from 'vitest';
import { RequestIds } from '../src/request-ids.js';

test('remembers the last 10,000 requests', () => {
  const ids = new RequestIds();
  for (let id = 0; id <= 10_000; id++) ids.get(String(id)).hasBegun = true;
  expect([ids.get('1').hasBegun, ids.get('0').hasBegun]).toEqual([true, false]);
  expect(() => ids.get('x'.repeat(65))).toThrow('up to 64');
});
