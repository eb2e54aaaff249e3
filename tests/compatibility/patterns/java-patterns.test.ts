import { patternSize, patternSizeProblem, translateJavaPattern } from '@millrace/config/patterns';
import { RE2JS } from 're2js';
import { expect, test } from 'vitest';
import { randomPatterns, translatedResults } from './random-patterns.js';
import { firstSeed } from '../../settings/seeds.js';

test.each([
  [String.raw`\p{Alnum}+`, 'a1', 'é'],
  [String.raw`\p{L}+`, 'aé', 'p{L}'],
  [String.raw`\Aa\z`, 'a', 'Aaz'],
  [String.raw`\Qa.b\E+`, 'a.bb', 'axb'],
  ['[a-z&&[^x]]', 'a', 'x'],
  ['[a[0-9]]', '5', 'a]'],
  ['[[:alpha:]]', ':', 'b'],
  ['[]a]', ']', 'b'],
  ['(?i)ké', 'Ké', 'kÉ'],
  ['a(?i:b)c', 'aBc', 'aBC'],
  ['(?i)[^a]', 'b', 'A'],
  [String.raw`\s`, '\u000b', '\u00a0'],
  [String.raw`\h\v`, '\u00a0\n', 'h\u000b'],
  ['.', '😀', '\u0085'],
  [String.raw`a\-\_\0101\e`, 'a-_A\u001b', 'a'],
])('%s matches %j but not %j', (pattern, ...texts) => {
  for (const engine of ['re2', 'javascript'] as const)
    expect(translatedResults({ pattern, texts }, engine, false)).toEqual(['true', 'false']);
});

test.each([
  ['a++', 'the possessive quantifier ++ is not supported'],
  ['(?>a)', 'the group (?>…) is not supported'],
  ['(?x)a b', 'the flag x is not supported'],
  [String.raw`\p{InGreek}`, String.raw`the property \p{InGreek} is not supported`],
  [String.raw`(a)?\1`, 'a backreference to a group that may have captured nothing is not supported'],
  ['*a', '* has nothing to repeat'],
  ['[a', 'missing closing ]'],
  ['('.repeat(101), 'nested more than 100 levels deep'],
])('refuses %s', (pattern, message) => expect(() => translateJavaPattern(pattern, 'javascript')).toThrow(message));

test('any pattern is refused, or matches the same texts in both engines', () => {
  let compared = 0;
  for (const one of randomPatterns(firstSeed(), 1500)) {
    const [re2, javascript] = [translatedResults(one, 're2', false), translatedResults(one, 'javascript', false)];
    if (re2 === null || javascript === null) continue;
    expect(re2, one.pattern).toEqual(javascript);
    compared++;
  }
  expect(compared).toBeGreaterThan(300);
});

test('the size of a pattern is at least half of that of its program', () => {
  const tricks = [
    '.{0,999}',
    '(a|bc){30}',
    '(?:abcdefgh)(?i){99}',
    String.raw`(?:abcdefgh)\Q\E{99}`,
    '(?:[)]abcdef){99}',
    '(?:[[:alpha:])]abc){99}',
  ];
  for (const pattern of [...tricks, ...randomPatterns(2, 1500).map((one) => `(?:${one.pattern}){20}`)]) {
    let size: number;
    try {
      size = RE2JS.compile(pattern).programSize();
    } catch {
      continue;
    }
    expect(2 * patternSize(pattern) + 2, pattern).toBeGreaterThanOrEqual(size);
  }
});

test.each([
  ['500 names', Array.from({ length: 500 }, (_, index) => String(index).padStart(38, 'x')).join('|'), true],
  ['any name', '[a-zA-Z0-9._-]{1,249}', true],
  ['large counts', '.{0,999}'.repeat(11), false],
  ['many properties', String.raw`\pL`.repeat(400), false],
  ['wide ranges in both cases', `(?i)${String.raw`[b-\x{1e900}]`.repeat(10)}`, false],
  ['32,768 characters', '(?:)'.repeat(8192), false],
])('limits the size of patterns: %s', (_name, pattern, isAllowed) => expect(patternSizeProblem(pattern) === null).toBe(isAllowed));
