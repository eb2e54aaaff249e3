/** A value without a schema can have a number that a double would change. The HTTP sources make such values. */
import { metricsRegistry, nodePlatform } from '@millrace/platform';
import { parseJsonKeepingDigits } from '@millrace/text';
import { expect, test } from 'vitest';
import { jsonConverter } from '../src/converters/json-converter.js';
import { Beans } from '../src/metrics/beans.js';
import { Plugins } from '../src/plugins.js';
import { connectRecordOf, Conversion } from '../src/worker/conversion.js';
import { SubmittedOffsets } from '../src/worker/submitted-offsets.js';

const LONG = '1234.567890123456789012';
const worker = { 'key.converter': 'StringConverter', 'value.converter': 'JsonConverter', 'value.converter.schemas.enable': 'false' };
const ownConverter = {
  name: 'test.Own',
  version: '1',
  options: {},
  isForRecords: true,
  create: () => ({ toBytes: (_schema, value) => Buffer.from(JSON.stringify(value)) }),
};

function conversionOf(config) {
  const log = [];
  const platform = nodePlatform({ log: { write: (line) => void log.push(line) } });
  const conversion = new Conversion(new Plugins([], [ownConverter]), config, worker, new Beans(metricsRegistry(platform.clock)), platform);
  const encode = (json) => {
    const record = connectRecordOf({ topic: 't', value: parseJsonKeepingDigits(json) });
    return conversion.encode(conversion.transform(record, {}), {});
  };
  return { encode, log };
}

function transformed(type, options, number) {
  const config = Object.entries({ type: `org.apache.kafka.connect.transforms.${type}`, ...options });
  const { encode } = conversionOf({
    transforms: 't',
    ...Object.fromEntries(config.map(([name, value]) => [`transforms.t.${name}`, value])),
  });
  return encode(`{"a":${number},"b":{"c":${number}}}`);
}

test.each([
  ['Cast$Value', { spec: 'a:string' }, LONG, `"${LONG}"`],
  ['Cast$Value', { spec: 'a:int64' }, '9007199254740993.5', '9007199254740993'],
  ['Cast$Value', { spec: 'a:int32' }, '0.99999999999999999999', '0'],
  ['Cast$Value', { spec: 'a:int32' }, '-9007199254740993.5', '-2147483648'],
  ['Cast$Value', { spec: 'a:int64' }, '1e400', '9223372036854775807'],
  ['Cast$Value', { spec: 'a:float64' }, LONG, '1234.567890123457'],
  ['Cast$Value', { spec: 'a:boolean' }, LONG, 'true'],
  ['MaskField$Value', { fields: 'a' }, LONG, '0'],
  ['MaskField$Value', { fields: 'a', replacement: '0.5' }, LONG, '0.5'],
  [
    'TimestampConverter$Value',
    { field: 'a', 'target.type': 'string', format: 'ss.SSS', 'unix.precision': 'seconds' },
    '1700000000.999999999',
    '"20.999"',
  ],
])('%s with %j makes of %s %s', (type, options, number, expected) => {
  expect(String(transformed(type, options, number).value)).toBe(`{"a":${expected},"b":{"c":${number}}}`);
});

test('moves the number with all its digits', () => {
  expect(String(transformed('Flatten$Value', {}, LONG).value)).toBe(`{"a":${LONG},"b.c":${LONG}}`);
  expect(String(transformed('ExtractField$Value', { field: 'a' }, LONG).value)).toBe(LONG);
  expect(String(transformed('ValueToKey', { fields: 'a' }, LONG).key)).toBe(`{a=${LONG}}`);
  const { headers } = transformed('HeaderFrom$Value', { fields: 'a,b', headers: 'a,b', operation: 'copy' }, LONG);
  expect(headers.map(([, value]) => String(value))).toEqual([LONG, `{"c":${LONG}}`]);
});

test('does not take the number for a map', () => {
  expect(() => transformed('ExtractField$Value', { field: 'a.text', 'field.syntax.version': 'V2' }, LONG)).toThrow('found: number');
});

test('gives other converters a double, and warns once', () => {
  const { encode, log } = conversionOf({ 'value.converter': 'test.Own' });
  expect(String(encode('[0.1]').value)).toBe('[0.1]');
  expect(log).toEqual([]);
  expect([1, 2].map(() => String(encode(`{"a":[${LONG}]}`).value))).toEqual(['{"a":[1234.567890123457]}', '{"a":[1234.567890123457]}']);
  expect(log).toEqual([expect.stringContaining('test.Own')]);
  const bytes = conversionOf({ 'value.converter': 'DoubleConverter' }).encode(LONG).value;
  expect(Buffer.from(bytes).readDoubleBE()).toBe(Number(LONG));
});

test('tells partitions with 64-bit numbers apart', () => {
  const offsets = new SubmittedOffsets();
  const all = [2n ** 60n, 2n ** 60n + 1n].map((id) => ({ partition: { id }, offset: { n: 1 } }));
  for (const { partition, offset } of all) offsets.submit(partition, offset)();
  expect(offsets.take()).toEqual(all);
});

test.each([
  ['value', 'false', `{"a":[${LONG}]}`],
  ['key', 'false', `{"a":[${LONG}]}`],
  ['value', 'true', `{"schema":null,"payload":{"a":[${LONG}]}}`],
])('JsonConverter rounds a number in a %s only if that is enabled (schemas.enable=%s)', (type, schemas, json) => {
  const read = (text, more = {}) =>
    jsonConverter.create({ 'converter.type': type, 'schemas.enable': schemas, ...more }).fromBytes(Buffer.from(text), 't').value;
  for (const number of [LONG, '1e400', '1e-400']) expect(() => read(json.replace(LONG, number))).toThrow('rounding.enabled=true');
  expect(read(json, { 'rounding.enabled': 'true' })).toEqual({ a: [Number(LONG)] });
  expect(read(json.replace(LONG, '0.10000000000000001,0.30000000000000004,1.50000000000000000000,9007199254740993'))).toEqual({
    a: [0.1, 0.1 + 0.2, 1.5, 9007199254740993n],
  });
});
