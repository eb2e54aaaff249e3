import fc from 'fast-check';
import { expect, test } from 'vitest';
import { jsonConverter } from '../src/converters/json-converter.js';
import { jsonText } from '../src/index.js';
import { JsonData } from '../src/internal.js';

const converter = jsonConverter.create({ 'decimal.format': 'NUMERIC' });
const decimal = (scale: number) =>
  `{"type":"bytes","optional":false,"name":"org.apache.kafka.connect.data.Decimal","version":1,"parameters":{"scale":"${scale}"}}`;
const read = (schema: string, payload: string) => converter.fromBytes(Buffer.from(`{"schema":${schema},"payload":${payload}}`), 't');

function writtenAgain(schemaText: string, payload: string): string {
  const { schema, value } = read(schemaText, payload);
  return Buffer.from(converter.toBytes(schema, value, 't')!)
    .toString()
    .split('"payload":')[1]!
    .slice(0, -1);
}

test('reads and writes any decimal with all its digits', () => {
  fc.assert(
    fc.property(fc.stringMatching(/^(-?[1-9]\d{0,24}|0)\.\d{1,30}$/), (text) => {
      const schema = decimal(text.split('.')[1]!.length);
      expect(read(schema, text).value).toBe(text);
      expect(writtenAgain(schema, text)).toBe(text);
    }),
    { seed: 1, numRuns: 500 },
  );
});

test.each([
  ['1e-25', 26, '0.00000000000000000000000010'],
  ['-1.5E+22', 1, '-15000000000000000000000.0'],
  ['1.234567890123456789012e3', 18, '1234.567890123456789012'],
  ['1.5', 3, '1.500'],
])('reads %s with the scale %i', (text, scale, value) => {
  expect(read(decimal(scale), text).value).toBe(value);
});

test('refuses an exponent that would fill the memory', () => {
  expect(() => read(decimal(2), '1e999999999')).toThrow('The number 1e999999999 is outside the range of a Decimal');
});

test.each(['"NaN"', '"Infinity"', '"-Infinity"', '-0.0', '0.1'])('keeps the floating-point number %s', (text) => {
  for (const type of ['float', 'double']) {
    expect(read(`{"type":"${type}"}`, text).value).toBe(Number(text.replaceAll('"', '')));
    expect(writtenAgain(`{"type":"${type}"}`, text)).toBe(text);
  }
});

test('gives connectors plain numbers where there is no schema', () => {
  const bytes = Buffer.from('{"schema":null,"payload":{"a":[0.10000000000000000001],"id":1541815603606036481}}');
  expect(jsonConverter.create({ 'rounding.enabled': 'true' }).fromBytes(bytes, 't').value).toEqual({ a: [0.1], id: 1541815603606036481n });
  expect(Buffer.from(converter.toBytes(null, [Number.NaN], 't')!).toString()).toBe('{"schema":null,"payload":["NaN"]}');
});

test('lets sinks write a decimal with a large scale as a number', () => {
  const { schema, value } = read(decimal(18), '1.5');
  expect(jsonText(new JsonData({ isNumeric: true, usesDefaults: true }).toJson(schema, value))).toBe('1.500000000000000000');
});

test('writes the fields of a struct in the order of its schema, whatever their names are', () => {
  const struct = (...fields: [string, object][]) => ({
    type: 'struct',
    optional: true,
    fields: fields.map(([field, schema]) => ({ ...schema, field })),
  });
  const schema = struct(
    ['a"\n', { type: 'string' }],
    ['7', { type: 'int64' }],
    ['__proto__', struct(['toJSON', { type: 'boolean' }], ['zero', { type: 'double' }])],
    ['empty', struct()],
    ['none', struct()],
    ['list', { type: 'array', items: { type: 'int64' } }],
  );
  const payload = String.raw`{"a\"\n":"\\é","7":9007199254740993,"__proto__":{"toJSON":true,"zero":-0.0},"empty":{},"none":null,"list":[9007199254740993]}`;
  const value = {
    'a"\n': '\\é',
    7: 2n ** 53n + 1n,
    ['__proto__']: { toJSON: true, zero: -0 },
    empty: {},
    list: [2n ** 53n + 1n],
  };
  const bytes = converter.toBytes(read(JSON.stringify(schema), 'null').schema, value, 't')!;
  expect(Buffer.from(bytes).toString().split('"payload":')[1]).toBe(`${payload}}`);
});
