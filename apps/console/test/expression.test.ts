import { expect, test } from 'vitest';
import { expressionFilter } from '../src/search/expression.js';

const value = { text: '{"id":7,"tags":["a"],"city":{"name":"Oslo"},"note":null}', isJson: true, typed: undefined };
const verdict = (expression: string) =>
  expressionFilter(expression)({ partition: 0, offset: 0, timestamp: 0, size: 0, key: value, value, headers: [['h', '1']] })();

test.each([
  ['value.id in ["7", "8"]', 'a number is compared with a string'],
  ['7 in value.tags', 'a number is compared with a string'],
  ['value.tags.exists(tag, tag in[1])', 'a string is compared with a number'],
  ['value.tags == "a"', 'a string is compared with a list'],
  ['"Oslo" == value.city', 'a string is compared with an object'],
])('says that %s does not fit', (expression, message) => {
  expect(verdict(expression)).toEqual({ isMissing: false, message });
});

test.each([
  ['value.id in [7.0] && "a" in value.tags && "name" in value.city && "h" in headers', true],
  ['(value.id + 1) * 2 in [16] && (value.id) in ([1] + [7]) && partition in [0]', true],
  ['(value.id in [7]) in [true] && value.tags == ["a"] && value.city == key.city', true],
  ['(offset + 3) / 2 == 1.5 && 3 / 2 == 1.5 && size(value.tags) / 4 / 2 == 0.125 && value.id / 2 == 3.5', true],
  ['offset / 2 == 1.5 || offset / 2 == 1', false],
  ['value.id in [8, "7"] || value.id in [] || value.note in ["a"] || value.city == null', false],
])('%s is %s', (expression, expected) => {
  expect(verdict(expression)).toBe(expected);
});
