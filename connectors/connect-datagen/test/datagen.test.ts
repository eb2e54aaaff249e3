import { readFileSync } from 'node:fs';
import { textOf, type DataObject, type SourcePosition, type SourceRecord } from '@millrace/connect';
import { JsonData, readOptions } from '@millrace/connect/internal';
import { nodePlatform } from '@millrace/platform';
import { expect, test } from 'vitest';
import { datagenSource } from '../src/index.js';
import { quickstarts } from '../src/quickstarts.js';

const platform = nodePlatform();

/** Returns all records of a task, which needs `iterations` to have an end. */
async function generate(given: Record<string, string>, stored: SourcePosition | null = null): Promise<SourceRecord[]> {
  const config = { 'kafka.topic': 'test', 'max.interval': '0', iterations: '20', 'random.seed': '1', ...given };
  const records: SourceRecord[] = [];
  const batches = datagenSource.read({
    options: readOptions(datagenSource.options, config),
    config,
    signal: new AbortController().signal,
    platform,
    logger: platform.logger,
    sleep: async () => {},
    offsetOf: () => stored,
    onWritten: () => {},
  });
  for await (const batch of batches) records.push(...batch);
  return records;
}
const valuesOf = (records: readonly SourceRecord[]) => records.map(({ value }) => value as DataObject);

test.each([
  ['users', 'userid', /^User_[1-9]$/],
  ['pageviews', 'viewtime', /^\d{13}$/],
  ['orders', 'orderid', /^\d+$/],
  ['STOCK_TRADES', 'symbol', /^Z[A-Z]+$/],
])('%s has the key %s', async (quickstart, field, pattern) => {
  const records = await generate({ quickstart });
  expect(records).toHaveLength(20);
  for (const { key, value, valueSchema } of records) {
    expect(key).toMatch(pattern);
    expect(key).toBe(textOf((value as DataObject)[field]!));
    expect(Object.keys(value as DataObject)).toEqual(valueSchema!.fields.map(({ name }) => name));
  }
});

test('a task goes on where it was, with the same values as without a stop', async () => {
  const config = { quickstart: 'stock_trades' };
  const all = await generate(config);
  expect(all.at(-1)!.sourceOffset).toEqual({ 'current.iteration': 20 });
  expect(valuesOf(await generate(config, all[7]!.sourceOffset))).toEqual(valuesOf(all).slice(8));
  expect(valuesOf(await generate({ ...config, 'task.id': '1' }))).not.toEqual(valuesOf(all));
});

test('values follow the rules of an own schema', async () => {
  const rule = (type: string, rules: object) => ({ type, 'arg.properties': rules });
  const fields = {
    code: rule('string', { regex: '[A-C]{2}-\\d+x?', prefix: '<', suffix: '>' }),
    step: rule('int', { iteration: { start: 10, step: 5, restart: 25 } }),
    ratio: rule('double', { range: { min: 2, max: 3 } }),
    kind: { type: 'enum', name: 'Kind', symbols: ['A', 'B'] },
    note: ['null', rule('string', { length: 3 })],
    tags: { type: 'array', items: rule('boolean', { odds: 1 }), 'arg.properties': { length: { min: 1, max: 3 } } },
    at: { type: 'long', logicalType: 'timestamp-millis', 'arg.properties': { options: [5] } },
  };
  const schema = { type: 'record', name: 'Test', fields: Object.entries(fields).map(([name, type]) => ({ name, type })) };
  const values = valuesOf(await generate({ 'schema.string': JSON.stringify(schema) }));
  expect(values.slice(0, 4).map(({ step }) => step)).toEqual([10, 15, 20, 10]);
  for (const { code, ratio, kind, note, tags, at } of values) {
    expect(code).toMatch(/^<[A-C]{2}-\d{1,11}x?>$/);
    expect(ratio).toBeGreaterThanOrEqual(2);
    expect(ratio).toBeLessThan(3);
    expect(['A', 'B']).toContain(kind);
    expect(note === null || /^[a-z]{3}$/.test(note as string)).toBe(true);
    expect([[true], [true, true]]).toContainEqual(tags);
    expect(at).toEqual(new Date(5));
  }
  expect(new Set(values.map(({ note }) => note === null)).size).toBe(2);
});

test.each([
  [{}, 'Set one of quickstart, schema.string and schema.filename'],
  [{ quickstart: 'user' }, 'expected users, pageviews, orders, stock_trades'],
  [{ 'schema.filename': '/missing' }, 'schema.filename=/missing: '],
  [{ 'schema.string': '"string"' }, 'schema.string: expected a record'],
  [{ 'schema.string': '{"type": "record", "name": "A", "fields": []}', 'schema.keyfield': 'id' }, 'schema.keyfield=id'],
  [{ 'schema.string': '{"type": "string", "arg.properties": {"regexp": ""}}' }, 'arg.properties.regexp: the generator has no such rule'],
  [{ 'schema.string': '{"type": "string", "arg.properties": {"regex": "(a|b)"}}' }, 'regex=(a|b): the generator supports'],
])('wrong options are named: %j', async (config, message) => {
  await expect(generate(config)).rejects.toThrow(message);
});

test('the schema of the README gives records that follow its rules', async () => {
  const [, schema = ''] = /```json\n([^]*?)```/.exec(readFileSync(new URL('../README.md', import.meta.url), 'utf8')) ?? [];
  const pages = valuesOf(await generate({ 'schema.string': schema })).map((visit) => visit['page']);
  expect(pages).toEqual(Array.from({ length: 20 }, () => expect.stringMatching(/^\/products\/\d{1,3}$/) as string));
});

test('the connector of the README writes records', async () => {
  const readme = readFileSync(new URL('../README.md', import.meta.url), 'utf8');
  const configs = Array.from(readme.matchAll(/-d '(\{[^']+\})'/g), ([, json]) => JSON.parse(json!) as Record<string, string>);
  expect(configs).toHaveLength(1);
  for (const config of configs) {
    expect(datagenSource.name.endsWith(`.${config['connector.class']}Connector`)).toBe(true);
    expect(await generate(config)).toHaveLength(20);
  }
});

test.each(Object.keys(quickstarts))('keys and values of %s fit their schemas', async (quickstart) => {
  const json = new JsonData({ isNumeric: false, usesDefaults: false });
  for (const { key, keySchema, value, valueSchema } of await generate({ quickstart })) {
    expect(json.fromJson(valueSchema, json.toJson(valueSchema, value))).toEqual(value);
    expect(String(json.toJson(keySchema, key))).toBe(String(value[quickstarts[quickstart].key]));
  }
});

test.each([
  ['"long"', '{"iteration": {"start": 9007199254740993}}', [9007199254740993n, 9007199254740994n]],
  ['"long"', '{"range": {"min": 9007199254740993, "max": 9007199254740994}}', [9007199254740993n, 9007199254740993n]],
  ['"string"', '{"iteration": {"start": 1, "initial": 2, "restart": 3}, "prefix": "n"}', ['n2', 'n1']],
  ['"boolean"', '{"iteration": {"start": true}}', [true, false]],
  ['"array", "items": "int"', '{"options": [[7]]}', [[7], [7]]],
  ['"bytes", "logicalType": "decimal", "scale": 2', '{"range": {"min": -0.05, "max": -0.04}}', ['-0.05', '-0.05']],
  [
    '"bytes", "logicalType": "decimal", "scale": 18',
    '{"range": {"min": 1234.567890123456789012, "max": 1234.567890123456789013}}',
    ['1234.567890123456789012', '1234.567890123456789012'],
  ],
  [
    '"bytes", "logicalType": "decimal", "scale": 18',
    '{"range": {"min": 1.1, "max": 1.1}}',
    ['1.100000000000000000', '1.100000000000000000'],
  ],
  ['"bytes", "logicalType": "decimal", "scale": 2', '{"range": {"min": -0.056, "max": -0.056}}', ['-0.06', '-0.06']],
  [
    '"bytes", "logicalType": "decimal", "scale": 18',
    '{"options": [1234.567890123456789012]}',
    ['1234.567890123456789012', '1234.567890123456789012'],
  ],
  ['"double"', '{"options": [0.10000000000000001]}', [0.1, 0.1]],
])('the type %s follows %s', async (type, rules, expected) => {
  const schema = `{"type": "record", "name": "A", "fields": [{"name": "a", "type": {"type": ${type}, "arg.properties": ${rules}}}]}`;
  expect(valuesOf(await generate({ 'schema.string': schema, iterations: '2' })).map(({ a }) => a)).toEqual(expected);
});
