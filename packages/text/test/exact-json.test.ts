import {
  formatJson,
  JsonNumber,
  jsonText,
  parseJson,
  parseJsonFile,
  parseJsonKeepingDigits,
  plainJson,
  readJson,
  writeJson,
} from '@millrace/text';
import fc from 'fast-check';
import { expect, test } from 'vitest';

const numbers = fc.stringMatching(/^-?(0|[1-9]\d{0,30})(\.\d{1,30})?([eE][+-]?\d{1,3})?$/);
const keys = fc.oneof(fc.string(), fc.nat(20).map(String), fc.constantFrom('__proto__', 'toJSON', '"7":', '\\'));
const { text: texts } = fc.letrec<{ text: string }>((tie) => ({
  text: fc.oneof(
    { maxDepth: 4 },
    fc.oneof(
      numbers,
      fc.constantFrom('null', 'true'),
      keys.map((key) => JSON.stringify(key)),
    ),
    fc.array(tie('text'), { maxLength: 4 }).map((items) => `[${items.join(',')}]`),
    fc
      .uniqueArray(fc.tuple(keys, tie('text')), { selector: ([key]) => key, maxLength: 4 })
      .map((members) => `{${members.map(([key, text]) => `${JSON.stringify(key)}:${text}`).join(',')}}`),
  ),
}));

test('writes any text as it was read', () => {
  fc.assert(
    fc.property(texts, (text) => {
      expect(writeJson(readJson(text))).toBe(text);
      expect(writeJson(readJson(formatJson(text)))).toBe(text);
      expect(formatJson(writeJson(readJson(text), 3), 0)).toBe(text);
      expect(plainJson(readJson(text))).toEqual(parseJson(text));
    }),
    { seed: 1, numRuns: 500 },
  );
});

test('indents like JSON.stringify', () => {
  const value = { a: [1, {}, [], { 'b, c': '[ ]' }], d: null };
  expect(formatJson(JSON.stringify(value, null, 7))).toBe(JSON.stringify(value, null, 2));
});

test('keeps repeated keys and escapes when it formats', () => {
  expect(formatJson('{ "a": 1.0, "a": "\\u00fc" }', 0)).toBe('{"a":1.0,"a":"\\u00fc"}');
});

test('reads large integers as bigint, and writes them', () => {
  expect(parseJson('[1541815603606036481,9007199254740991,1.5]')).toEqual([1541815603606036481n, 9007199254740991, 1.5]);
  expect(jsonText({ id: 2n ** 63n, price: new JsonNumber('1.10'), none: undefined })).toBe('{"id":9223372036854775808,"price":1.10}');
});

test('refuses what JSON cannot express', () => {
  expect(() => writeJson({ a: Number.NaN })).toThrow('JSON has no number NaN');
  expect(() => new JsonNumber('01')).toThrow(SyntaxError);
  for (const text of ['', '{"1":}', '[1,]', '.5', 'e5', '['.repeat(100_000)]) expect(() => readJson(text)).toThrow(SyntaxError);
});

test('names the file and the line of an error', () => {
  expect(() => parseJsonFile('{\n"a": 1,\n}', 'x.json')).toThrow('x.json, line 3: not valid JSON: Expected a member name in double quotes');
  expect(() => parseJsonFile('\n', 'x.json')).toThrow('x.json, line 1: expected JSON, but the file is empty');
});

test('keeps the digits of a fraction only if a double would change it', () => {
  const [plain, long] = [
    ['1e21', '1e300', '1.500000000000000000', '-0.0', '0.30000000000000004', '5e-324'],
    ['0.10000000000000001', '9007199254740993.0', '1e400', '1e-400', '4e-324'],
  ];
  expect(parseJsonKeepingDigits(`[${[...plain, ...long].join()}]`)).toEqual([
    ...plain.map(Number),
    ...long.map((text) => new JsonNumber(text)),
  ]);
});
