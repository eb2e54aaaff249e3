import { expect, test } from 'vitest';
import { PatternCache } from '../src/patterns/pattern-cache.js';

test('compiles the oldest patterns again when they take more than 32 MiB', () => {
  let compiled = 0;
  const cache = new PatternCache(() => compiled++);
  // Each takes about 6 MB.
  expect('abcdeafba'.split('').map((letter) => cache.get(letter.repeat(10_000)))).toEqual([0, 1, 2, 3, 4, 0, 5, 1, 6]);
});
