import fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseJson, readJson, writeJson } from '../src/index.js';
import { parseLargeJson } from '../src/large-json.js';

function outcome(parse: () => unknown): unknown {
  try {
    return parse();
  } catch (error) {
    return String(error);
  }
}

test('accepts and refuses what the engine does', () => {
  const pieces = [
    '"',
    '"a"',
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
    fc.property(texts, (text) => void expect(outcome(() => parseLargeJson(text, Number))).toEqual(outcome(() => JSON.parse(text)))),
    { numRuns: 5000 },
  );
});

test('keeps the numbers and the order of keys of a large text', () => {
  const text = '{"b":1541815603606036481,"7":[1.10,-0,1e400],"a":"\\u00001"}';
  expect(writeJson(readJson(text.padEnd(2 ** 21)))).toBe(text);
  expect(parseJson(text.padEnd(2 ** 21))).toEqual(parseJson(text));
});
