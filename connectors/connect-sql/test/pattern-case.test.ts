import { expect, test } from 'vitest';
import { matcherOf } from '../src/capture/filters.js';

test.each(['(?-i)_.+To.+', 'public[.](?s-i:Post)'])('refuses the pattern %s, which turns on case', (pattern) => {
  expect(() => matcherOf('table.include.list', pattern)).toThrow(/table.include.list: .*patterns ignore case/);
});

test('takes an escaped bracket for a part of a name', () => {
  expect(matcherOf('table.include.list', 'a\\(?-i')('A-I')).toBe(true);
});
