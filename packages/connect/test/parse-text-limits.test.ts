import { expect, test } from 'vitest';
import { parseText } from '../src/data/parse-text.js';

test('a text that is nested more than 500 deep stays a string', () => {
  const nested = (depth: number): string => `${'['.repeat(depth)}1${']'.repeat(depth)}`;
  expect(parseText(nested(500)).value).toBeInstanceOf(Array);
  expect(parseText(nested(501)).value).toBe(nested(501));
});
