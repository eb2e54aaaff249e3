import { expect, test } from 'vitest';
import { splitAtLetters, splitAtMatches } from '../src/matches.js';

test.each([
  ['Ann and ann', 'ANN', ['', 'Ann', ' and ', 'ann', '']],
  ['a.c abc (a.c', '(a.c', ['a.c abc ', '(a.c', '']],
  ['İstanbul', 'bul', ['İstan', 'bul', '']],
  ['text', '', ['text']],
  ['text', 'other', ['text']],
])('splits %s at %s', (text, wanted, pieces) => expect(splitAtMatches(text, wanted)).toEqual(pieces));

test('marks 200 matches, and keeps the rest of the text', () => {
  const pieces = splitAtMatches('ab'.repeat(1_000), 'a');
  expect([pieces.length, pieces.join('')]).toEqual([401, 'ab'.repeat(1_000)]);
});

test.each([
  ['odev', ['', 'o', 'r', 'd', '', 'e', 'r-e', 'v', 'ents']],
  ['event', ['order-', 'event', 's']],
  ['x', ['order-events']],
])('finds the letters of %s in a name', (wanted, pieces) => expect(splitAtLetters('order-events', wanted)).toEqual(pieces));
