import { jsonDataCheck, jsonValueCheck, parseSchema } from '@millrace/schema';
import { Ajv } from 'ajv';
import { Ajv2019 } from 'ajv/dist/2019.js';
import { Ajv2020 } from 'ajv/dist/2020.js';
import ajvDraft04 from 'ajv-draft-04';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';

const dialects = {
  'http://json-schema.org/draft-04/schema#': ajvDraft04.default,
  'http://json-schema.org/draft-07/schema#': Ajv,
  'https://json-schema.org/draft/2019-09/schema': Ajv2019,
  'https://json-schema.org/draft/2020-12/schema': Ajv2020,
} as const;

const values: readonly unknown[] = [
  null, true, false, 0, 1, -1, 1.5, 0.3, 3, 10, '', 'a', 'abc', 'abcdef', '𝒳𝒴', '𝒳', '𝒳𝒴𝒳', '𝒳𝒴ab', '1', [], [1], ['a'], ['a', 1], ['a', 'a'], [1, 1.0], [{ a: 1, b: 2 }, { b: 2, a: 1 }],
  {}, { a: 1 }, { a: 'x' }, { a: 'x', b: 2 }, { a: 'x', b: 'y', c: 3 }, { b: 1 }, { x1: 1 }, { x1: 'z', y: 1 }, { a: { a: { a: 'x' } } }, { kind: 'b', b: 1 }, { kind: 'a', a: 's' },
];

const everywhere: readonly object[] = [
  {}, { type: 'integer' }, { type: ['string', 'null'] }, { type: 'number', minimum: 1, maximum: 3 }, { multipleOf: 2 }, { enum: [1, 'a', { a: 1 }, null] },
  { minLength: 2, maxLength: 3 }, { pattern: '^a.c' }, { pattern: '\\u0061' }, { minItems: 1, maxItems: 2 }, { uniqueItems: true }, { items: { type: 'string' } },
  { properties: { a: { type: 'string' } }, required: ['a'] }, { properties: { a: {} }, additionalProperties: false }, { patternProperties: { '^x': { type: 'number' } }, additionalProperties: { type: 'integer' } },
  { minProperties: 1, maxProperties: 2 }, { allOf: [{ type: 'object' }, { required: ['b'] }] }, { anyOf: [{ type: 'string' }, { minimum: 2 }] }, { oneOf: [{ type: 'number' }, { minimum: 2 }] },
  { not: { type: 'object' } }, { properties: { a: { $ref: '#' } } }, { definitions: { s: { type: 'string' } }, properties: { a: { $ref: '#/definitions/s' } } },
];

const classic: readonly object[] = [
  { items: [{ type: 'string' }, { type: 'number' }], additionalItems: false }, { dependencies: { a: ['b'], b: { required: ['a'] } } },
];

const since6: readonly object[] = [
  { const: { a: 1 } }, { contains: { type: 'string' } }, { propertyNames: { minLength: 2 } }, { exclusiveMinimum: 0, exclusiveMaximum: 3 },
  // eslint-disable-next-line unicorn/no-thenable
  { if: { required: ['a'] }, then: { required: ['b'] }, else: { maxProperties: 1 } },
];

const modern: readonly object[] = [
  { dependentRequired: { a: ['b'] } }, { dependentSchemas: { b: { required: ['c'] } } }, { contains: { type: 'number' }, minContains: 0, maxContains: 1 },
  { properties: { a: true }, unevaluatedProperties: false }, { allOf: [{ properties: { a: true } }], properties: { b: true }, unevaluatedProperties: false },
  { oneOf: [{ properties: { kind: { const: 'a' }, a: true }, required: ['kind'] }, { properties: { kind: { const: 'b' }, b: true }, required: ['kind'] }], unevaluatedProperties: false },
  { anyOf: [{ properties: { a: { type: 'string' } }, required: ['a'] }, { properties: { b: { type: 'number' } }, required: ['b'] }], unevaluatedProperties: false },
  // eslint-disable-next-line unicorn/no-thenable
  { if: { properties: { kind: { const: 'a' } }, required: ['kind'] }, then: { properties: { a: true } }, unevaluatedProperties: false },
  { $ref: '#/$defs/d', unevaluatedProperties: { type: 'number' }, $defs: { d: { properties: { a: true } } } },
];

const cases = {
  'http://json-schema.org/draft-04/schema#': [...everywhere, ...classic, { minimum: 1, exclusiveMinimum: true }, { maximum: 3, exclusiveMaximum: true }],
  'http://json-schema.org/draft-07/schema#': [...everywhere, ...classic, ...since6],
  'https://json-schema.org/draft/2019-09/schema': [...everywhere, ...classic.slice(0, 1), ...since6, ...modern, { allOf: [{ items: [true] }], unevaluatedItems: false }],
  'https://json-schema.org/draft/2020-12/schema': [...everywhere, ...since6, ...modern, { prefixItems: [{ type: 'string' }], items: { type: 'number' } }, { prefixItems: [true], unevaluatedItems: false }],
} as const;

describe.each(Object.entries(dialects))('%s', (dialect, Validator) => {
  const ajv = new Validator({ strict: false, allErrors: false, validateSchema: false });
  test.each(cases[dialect as keyof typeof cases])('%j accepts the same values as ajv', (schema) => {
    const written = { $schema: dialect, ...schema };
    const check = jsonValueCheck(parseSchema('JSON', { schema: JSON.stringify(written) }));
    const validate = ajv.compile(written);
    for (const value of values) expect(check(value) === undefined, JSON.stringify(value)).toBe(validate(value));
  });
});

test('follows the specification where ajv does not', () => {
  const check = (schema: object) => jsonValueCheck(parseSchema('JSON', { schema: JSON.stringify(schema) }));
  expect(check({ multipleOf: 0.1 })(0.3)).toBeUndefined();
  expect(check({ multipleOf: 0.1 })(0.35)?.detail).toBe('expected a multiple of 0.1, got 0.35');
  const items = check({ $schema: 'https://json-schema.org/draft/2020-12/schema', contains: { type: 'string' }, unevaluatedItems: false });
  expect(items(['a', 'b'])).toBeUndefined();
  expect(items(['a', 1])).toEqual({ detail: 'the schema allows no value here', place: '$[1]' });
});

test('a problem has its place in the value', () => {
  const schema = { properties: { lines: { items: { properties: { 'a b': { type: 'integer' } } } } } };
  const check = jsonDataCheck(parseSchema('JSON', { schema: JSON.stringify(schema) }));
  expect(check(Buffer.from('{"lines":[{},{"a b":"x"}]}'))).toEqual({ detail: 'expected integer, got string', place: '$.lines[1]["a b"]' });
  expect(check(Buffer.from('{"lines":'))?.detail).toMatch(/^the text is not JSON: /);
  expect(check(Uint8Array.of(0x22, 0xff, 0x22))).toEqual({ detail: 'the text is not UTF-8', place: '$' });
  expect(check(Buffer.from('{"lines":[]}'))).toBeUndefined();
});

test('applies referenced schemas', () => {
  const schema = parseSchema('JSON', {
    schema: '{"properties":{"a":{"$ref":"part.json#/definitions/p"}}}',
    references: [{ name: 'part.json', subject: 'part', version: 1 }],
    resolve: () => ({ schema: '{"definitions":{"p":{"type":"string"}}}' }),
  });
  expect(jsonValueCheck(schema)({ a: 1 })).toEqual({ detail: 'expected string, got number', place: '$.a' });
});

test('skips patterns that RE2 does not support, unless they are run natively', () => {
  const parsed = parseSchema('JSON', { schema: '{"pattern":"^(?=a)\\\\w+$","patternProperties":{"(?<!x)y":false},"additionalProperties":false}' });
  const check = jsonValueCheck(parsed);
  expect(check('b')).toBeUndefined();
  expect(check({ z: 1 })).toBeUndefined();
  const native = jsonValueCheck(parsed, { patterns: 'native' });
  expect(native('b')?.detail).toBe('expected a match of the pattern ^(?=a)\\w+$, got "b"');
  expect(native({ z: 1 })?.place).toBe('$.z');
});

test('a pattern with exponential backtracking runs in linear time', () => {
  const check = jsonValueCheck(parseSchema('JSON', { schema: '{"pattern":"^(a+)+$"}' }));
  expect(check(`${'a'.repeat(50_000)}!`)?.detail).toMatch(/^expected a match of the pattern/);
});

test('nested alternatives end at the limit of steps', () => {
  const levels = Array.from({ length: 40 }, (_, level) => [`l${level}`, { anyOf: [{ $ref: `#/definitions/l${level + 1}` }, { $ref: `#/definitions/l${level + 1}` }] }]);
  const schema = { $ref: '#/definitions/l0', definitions: { ...Object.fromEntries(levels), l40: false } };
  expect(jsonValueCheck(parseSchema('JSON', { schema: JSON.stringify(schema) }))(1)?.detail).toBe('the validation takes more than 1000000 steps');
  const endless = { allOf: [{ $ref: '#' }] };
  expect(jsonValueCheck(parseSchema('JSON', { schema: JSON.stringify(endless) }))(1)?.detail).toBe('schemas apply each other more than 500 deep');
});

test('never throws, whatever the value', () => {
  const checks = Object.entries(cases).flatMap(([dialect, schemas]) => schemas.map((schema) => jsonValueCheck(parseSchema('JSON', { schema: JSON.stringify({ $schema: dialect, ...schema }) }))));
  fc.assert(
    fc.property(fc.jsonValue(), (value) => {
      for (const check of checks) check(value);
    }),
    { numRuns: 200 },
  );
});

test.each<[string, readonly string[], readonly string[]]>([
  ['date', ['2024-02-29', '1999-12-31'], ['2023-02-29', '2024-13-01', '2024-1-1', 'x']],
  ['time', ['10:11:12', '23:59:60Z', '10:11:12.123+02:00'], ['24:00:00Z', '10:11', 'x']],
  ['date-time', ['2024-02-29T10:11:12Z', '2024-02-29t10:11:12.5+02:00'], ['2024-02-29', '2024-02-30T10:11:12Z', '2024-02-29T10:11:12']],
  ['email', ['a@b.example', 'kim+x@host'], ['a', '@b', 'a@b@c', 'a b@c']],
  ['hostname', ['a.example', 'localhost', 'x-1.y.'], ['-a', 'a..b', 'a_b', '', 'x'.repeat(64)]],
  ['ipv4', ['127.0.0.1', '255.255.255.255'], ['256.0.0.1', '1.2.3', '1.2.3.4.5']],
  ['ipv6', ['::1', '::', '1:2:3:4:5:6:7:8', 'fe80::1:2', '::ffff:1.2.3.4'], ['1:2:3', '1::2::3', '1:2:3:4:5:6:7:8:9', 'g::', '1.2.3.4::']],
  ['uri', ['http://a/b?c#d', 'urn:x:y'], ['a/b', 'http://a b', '']],
  ['uri-reference', ['a/b', '#x', ''], ['a b', '<x>']],
  ['uuid', ['f81d4fae-7dec-11d0-a765-00a0c91e6bf6'], ['f81d4fae']],
  ['json-pointer', ['', '/a/b~0~1'], ['a', '/~2']],
  ['unknown', ['anything'], []],
])('checks the format %s in draft 7, and not since 2019-09', (format, valid, invalid) => {
  const checkOf = ($schema: string) => jsonValueCheck(parseSchema('JSON', { schema: JSON.stringify({ $schema, format }) }));
  const check = checkOf('http://json-schema.org/draft-07/schema#');
  for (const text of valid) expect(check(text), text).toBeUndefined();
  for (const text of invalid) expect(check(text)?.detail, text).toBe(`expected the format ${format}, got ${JSON.stringify(text)}`);
  const annotation = checkOf('https://json-schema.org/draft/2019-09/schema');
  for (const text of invalid) expect(annotation(text)).toBeUndefined();
});

test('refuses a value for which a pattern is too large, and runs usual patterns on values of any size', () => {
  const check = (pattern: string, value: string) => jsonValueCheck(parseSchema('JSON', { schema: JSON.stringify({ pattern }) }))(value)?.detail;
  const large = '.{0,999}'.repeat(5);
  expect(check(large, 'a')).toBeUndefined();
  expect(check(large, 'a'.repeat(10_000))).toBe('a pattern of the schema is too large for this value');
  expect(check('.{0,999}'.repeat(600), 'a')).toBe('a pattern of the schema is too large for this value');
  expect(check('^.{1,1000}', 'a'.repeat(1_000_000))).toBeUndefined();
});
