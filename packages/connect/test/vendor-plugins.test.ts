import { expect, test } from 'vitest';
import { classAdvice } from '../src/options/class-advice.js';
import { Plugins } from '../src/plugins.js';
import { validRegex } from '../src/transforms/topics.js';

const plugins = new Plugins();
const record = {
  topic: 'in',
  key: 'by-key',
  value: { a: { 'b.c': 'deep' }, n: 7 },
  headers: ['old', 'new'].map((value) => ({ key: 'to', value })),
};
const topicOf = (part: string, config) => plugins.transformations.find(`ExtractTopic$${part}`)!.create(config)(record)!.topic;

test.each([
  ['Key', {}, 'by-key'],
  ['Value', { field: 'n' }, '7'],
  ['Value', { field: '$["a"]["b.c"]', 'field.format': 'JSON_PATH' }, 'deep'],
  ['Value', { field: "$.a['b.c']", 'field.format': 'JSON_PATH' }, 'deep'],
  ['Value', { field: 'none', 'skip.missing.or.null': 'true' }, 'in'],
  ['Header', { field: 'to' }, 'new'],
])('ExtractTopic$%s with %j routes to %s', (part, config, topic) => {
  expect(topicOf(part, config)).toBe(topic);
});

test.each([
  ['Value', { field: 'none' }, 'the field none of the value is missing or null'],
  ['Value', { field: 'a' }, 'expected a topic'],
  ['Value', { field: '$.a[0]', 'field.format': 'JSON_PATH' }, 'without indexes or filters'],
  ['Header', {}, 'needs the name of a header'],
])('ExtractTopic$%s refuses %j', (part, config, message) => {
  expect(() => topicOf(part, config)).toThrow(message);
});

test('BinaryDataConverter passes bytes on, and gives other values to its delegate', () => {
  const plugin = plugins.converters.find('io.debezium.converters.BinaryDataConverter')!;
  const delegate = { 'delegate.converter.type': 'JsonConverter', 'delegate.converter.type.schemas.enable': 'false' };
  const converter = plugin.create({ 'converter.type': 'value', ...delegate });
  expect(converter.toBytes(null, Buffer.of(0, 255), 't')).toEqual(Buffer.of(0, 255));
  expect(Buffer.from(converter.toBytes(null, { ts_ms: 1 }, 't')!).toString()).toBe('{"ts_ms":1}');
  expect(() => plugin.create({}).toBytes(null, { ts_ms: 1 }, 't')).toThrow('Set delegate.converter.type');
  expect(() => plugin.create({ 'delegate.converter.type': 'Nope' })).toThrow('no such converter');
});

test('names the alternative to a filter by content and to a possessive quantifier', () => {
  expect(classAdvice('io.confluent.connect.transforms.Filter$Value', plugins.transformations.all)).toContain('ExtractTopic');
  expect(validRegex('(.++)')).toContain('Write + for ++');
});
