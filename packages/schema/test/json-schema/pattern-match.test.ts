import { patternFinds } from '@millrace/schema/internal';
import { caseCount, firstSeed } from '@millrace/tests/settings/seeds.js';
import fc from 'fast-check';
import { expect, test } from 'vitest';

const members = String.raw`a é 😀 \s \S \d \D \w \W \n \v \0 \cM \x41 \u00a0 \u{1F600} \ud83d\ude00 \. \/ \p{L} \P{Lu} \p{Script=Greek} \P{ASCII}`;
const member = fc.constantFrom(...members.split(' '));
const set = fc
  .tuple(fc.constantFrom('', '^'), fc.array(fc.oneof(member, fc.constantFrom('a-z', '[', ':', '\\b', '\\-')), { maxLength: 3 }))
  .map(([negation, parts]) => `[${negation}${parts.join('')}]`);

function patterns(depth: number): fc.Arbitrary<string> {
  const groups = depth === 0 ? [] : [fc.array(patterns(depth - 1), { maxLength: 2 }).map((parts) => `(${parts.join('|')})`)];
  const count = fc.constantFrom('', '', '*', '+?', '?', '{2}', '{0}', '{1,3}', '{2,}');
  const repeated = fc.tuple(fc.oneof(member, set, fc.constant('.'), ...groups), count).map((parts) => parts.join(''));
  return fc.array(fc.oneof(repeated, repeated, fc.constantFrom('^', '$', '\\b')), { maxLength: 3 }).map((parts) => parts.join(''));
}

const text = fc.string({ unit: fc.constantFrom(...Array.from('aAé😀α1_ .-/[\n\r\v\0\b\u00a0\u2028\ufeff\u0085')), maxLength: 3 });

test('matches what RegExp matches', () => {
  const property = fc.property(patterns(2), fc.array(text, { minLength: 20, maxLength: 20 }), (inner, texts) => {
    for (const pattern of [inner, `^(?:${inner})$`])
      expect(texts.map((one) => patternFinds(pattern, one))).toEqual(texts.map((one) => new RegExp(pattern, 'u').test(one)));
  });
  fc.assert(property, { seed: firstSeed(), numRuns: caseCount({ short: 200, full: 20_000 }) });
});

test('matches what RegExp matches for a sequence of repeated sets', () => {
  const atom = fc.constantFrom(...String.raw`a 1 - . \$ \d \D \w \W \s \S [a-c] [^a\d] [^\S] [\d\-é] [^] [] [^\p{L}]`.split(' '));
  const run = fc.tuple(atom, fc.constantFrom('', '', '*', '+', '?', '+?', '{2}', '{0}', '{1,2}')).map((parts) => parts.join(''));
  const pattern = fc.tuple(fc.constantFrom('', '^'), fc.array(run, { maxLength: 3 }), fc.constantFrom('', '$'));
  const code = fc.string({ unit: fc.constantFrom(...Array.from('aad11-$ \n\r\x7f\x80é😀')), maxLength: 4 });
  const property = fc.property(pattern, fc.array(code, { minLength: 50, maxLength: 50 }), (parts, texts) => {
    const source = parts.flat().join('');
    expect(texts.map((one) => patternFinds(source, one))).toEqual(texts.map((one) => new RegExp(source, 'u').test(one)));
  });
  fc.assert(property, { seed: firstSeed(), numRuns: caseCount({ short: 300, full: 20_000 }) });
});

test.each(['^a{1,2000}$', '^a{1001}$', '^a{1500,}$', '^(?:a{50}){20,40}$', '^(?:a{1001}){0,2}$'])(
  'counts beyond 1,000 in %s',
  (pattern) => {
    for (const length of [0, 1, 999, 1000, 1001, 1499, 1500, 2000, 2001, 2002])
      expect(patternFinds(pattern, 'a'.repeat(length)), String(length)).toBe(new RegExp(pattern).test('a'.repeat(length)));
  },
);

test.each([
  [String.raw`^\p{Letter}+$`, 'é𝒜', '123'],
  [String.raw`^\p{L}\-\_\s$`, 'é-_\u00a0', 'p{L}-_ '],
  [String.raw`^[\w-.]{\s$`, '-{\u00a0', ',{ '],
  ['(?i)^a$', 'A', 'b'],
  [String.raw`\A[[:alpha:]]\z`, 'b', '1'],
])('%s matches %j but not %j', (pattern, matching, other) => {
  expect([patternFinds(pattern, matching), patternFinds(pattern, other)]).toEqual([true, false]);
});

test.each(['(?=a)', '(a)\\1', '(?<n>a)\\k<n>', '(', '[^]a{99999999}', '('.repeat(9_000)])(
  'skips a pattern that it cannot run (%#)',
  (pattern) => {
    expect(patternFinds(pattern, 'a')).toBeUndefined();
  },
);

test.each([
  ['^[^]]+$', 'abc', 'a]'],
  ['^[]a]+$', ']a', 'b'],
  ['^\\a$', '\x07', 'a'],
])('%s, which the flag u forbids, means what it does in Java', (pattern, match, other) => {
  expect([patternFinds(pattern, match), patternFinds(pattern, other)]).toEqual([true, false]);
});
