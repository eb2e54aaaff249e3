import { expect, test } from 'vitest';
import { parseSchema } from '../src/index.js';
import { jsonProjection } from '../src/internal.js';

const closed = (properties: object) => ({ type: 'object', additionalProperties: false, properties });
const onlyA = closed({ a: {} });
const given = { a: 1, b: 2, c: 3 };

test.each<[string, object, unknown, unknown]>([
  ['an open object', { properties: { a: {} } }, given, given],
  ['patterns', { ...onlyA, patternProperties: { '^c': {} } }, given, { a: 1, c: 3 }],
  ['referenced items', { items: { $ref: '#/definitions/row' }, definitions: { row: onlyA } }, [given], [{ a: 1 }]],
  ['a map', { additionalProperties: onlyA }, { b: given }, { b: { a: 1 } }],
  ['the branch with its tag', { oneOf: [closed({ a: { const: 0 }, b: {} }), closed({ a: { const: 1 } })] }, given, { a: 1 }],
  ['the largest branch', { anyOf: [onlyA, closed({ a: {}, b: {} })] }, given, { a: 1, b: 2 }],
])('keeps what is declared by %s', (_title, json, value, expected) => {
  const schema = parseSchema('JSON', { schema: JSON.stringify(json) });
  expect(jsonProjection(schema, { parse: JSON.parse, toValidate: (one) => one })(value)).toEqual(expected);
});
