import fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseJson, readJson, writeJson } from '../src/index.js';
import { parseExactJson } from '../src/json-parser.js';

function outcome(parse: () => unknown): unknown {
  try {
    return parse();
  } catch (error) {
    return error.name;
  }
}

test('accepts and refuses what the engine does', () => {
  const pieces = [
    '"',
    '"a"',
    '"__proto__"',
    String.raw`"\u0000"`,
    String.raw`"\u00001"`,
    String.raw`"\\"`,
    String.raw`"\"1"`,
    ...'{}[],: 01-.e\\'.split(''),
  ];
  const piece = fc.constantFrom(...pieces);
  const joined = fc.array(piece, { maxLength: 5 }).map((parts) => parts.join(''));
  const texts = fc.oneof(
    joined,
    fc.json(),
    fc.tuple(piece, joined).map(([key, value]) => `{${key}:${value}}`),
  );
  fc.assert(
    fc.property(
      texts,
      (text) =>
        void expect(outcome(() => parseExactJson(text, { numberOf: Number, maxDepth: Infinity }))).toEqual(outcome(() => JSON.parse(text))),
    ),
    { numRuns: 5000 },
  );
});

test('keeps the numbers and the order of keys of a large text', () => {
  const text = '{"b":1541815603606036481,"7":[1.10,-0,1e400],"a":"\\u00001"}';
  expect(writeJson(readJson(text.padEnd(2 ** 21)))).toBe(text);
  expect(parseJson(text.padEnd(2 ** 21))).toEqual(parseJson(text));
});

test('gives each number its path', () => {
  const paths = [];
  parseExactJson('{"a":[1,{"b":2},[],3],"c":4}', { numberOf: (text, path) => paths.push([text, ...path]), maxDepth: 9 });
  expect(paths).toEqual([
    ['1', 'a', 0],
    ['2', 'a', 1, 'b'],
    ['3', 'a', 3],
    ['4', 'c'],
  ]);
});

test('only the given limit bounds the nesting', () => {
  const deep = '['.repeat(100_000) + ']'.repeat(100_000);
  expect(parseExactJson(deep, { numberOf: Number, maxDepth: Infinity })).toHaveLength(1);
  expect(() => readJson(deep)).toThrow('JSON is nested more than 4000 deep at position 4001');
});
