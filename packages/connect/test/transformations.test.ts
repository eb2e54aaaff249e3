/** What the comparison with Java in tests/connect/plugin-oracle.long.test.ts cannot show: older options, deliberate differences, and refusals. */
import { describe, expect, test, vi } from 'vitest';
import { jsonConverter } from '../src/converters/json-converter.js';
import { dateSchema, decimalSchema, schemaOf, structOf, timestampSchema } from '../src/index.js';
import { simpleDateFormat } from '../src/internal.js';
import { validateConnector } from '../src/options/validate-connector.js';
import { Plugins } from '../src/plugins.js';
import { connectRecordOf } from '../src/worker/conversion.js';

const plugins = new Plugins();
const text = schemaOf('string');
const create = (name, config = {}, services = {}) => plugins.transformations.find(name).create(config, services);
const record = (valueSchema, value) => connectRecordOf({ topic: 't', valueSchema, value });
const json = ({ valueSchema, value }) => String(jsonConverter.create({ 'schemas.enable': 'false' }).toBytes(valueSchema, value, 't'));

const columns = structOf({ id: text, aggregatetype: text, aggregateid: text, payload: text }, { name: 'db.t.Value', isOptional: true });
const envelope = structOf(
  { before: columns, after: columns, source: structOf({ table: text }), op: text, ts_ms: schemaOf('int64') },
  { name: 'db.t.Envelope' },
);
const row = { id: '1', aggregatetype: 'Order', aggregateid: '7', payload: '{}' };
const event = (op, more = {}) =>
  record(envelope, {
    before: null,
    after: null,
    [op === 'd' ? 'before' : 'after']: { ...row, ...more },
    source: { table: 't' },
    op,
    ts_ms: 5,
  });

describe('ExtractNewRecordState', () => {
  test.each([
    [{}, [null, undefined]],
    [{ 'drop.tombstones': 'false' }, [undefined, null]],
    [{ 'drop.tombstones': 'true' }, [undefined, undefined]],
    [{ 'delete.handling.mode': 'none', 'drop.tombstones': 'false' }, [null, null]],
    [{ 'delete.handling.mode': 'rewrite' }, [{ ...row, __deleted: 'true' }, undefined]],
    [{ 'drop.deletes': 'false' }, [null, undefined]],
    [{ 'delete.handling.mode': 'rewrite', 'delete.tombstone.handling.mode': 'drop' }, [undefined, undefined]],
  ])('with %j turns a delete and its tombstone into %o', (config, values) => {
    expect([event('d'), record(null, null)].map((one) => create('ExtractNewRecordState', config)(one)?.value)).toEqual(values);
  });

  test('passes a truncate event to a sink that takes it, and drops it only on request', () => {
    const truncation = event('t');
    truncation.value.after = null;
    expect(create('ExtractNewRecordState', {}, { takesTruncates: true })(truncation)).toBe(truncation);
    expect(() => create('ExtractNewRecordState')(truncation)).toThrow('set drop.truncates=true');
    expect(() => create('ExtractNewRecordState', { 'route.by.field': 'id' }, { takesTruncates: true })(truncation)).toThrow('truncated');
    for (const config of [{ 'drop.truncates': 'true' }, { 'delete.tombstone.handling.mode': 'drop' }])
      expect(create('ExtractNewRecordState', config, { takesTruncates: true })(truncation)).toBeNull();
  });

  test('adds metadata by its older options, with one schema for all rows', () => {
    const unwrap = create('UnwrapFromEnvelope', { 'add.source.fields': 'table', 'operation.header': 'true' });
    expect(unwrap(event('c'))).toMatchObject({ value: { ...row, __table: 't' }, headers: [{ key: '__debezium-operation', value: 'c' }] });
    expect(unwrap(event('c')).valueSchema).toBe(unwrap(event('u')).valueSchema);
  });
});

describe('EventRouter', () => {
  const expands = { 'table.expand.json.payload': 'true' };

  test.each(
    [
      ['{"price":1234.567890123456789012,"id":9007199254740993,"large":123456789012345678901}'],
      ['{"lines":[{"price":2},{"price":2.5}]}', '{"lines":[{"price":2.0},{"price":2.5}]}'],
      ['{"a":[{"b":{"c":1}},{"b":{"d":2}}]}', '{"a":[{"b":{"c":1,"d":null}},{"b":{"c":null,"d":2}}]}'],
      ['{"first name":"Ann"}', '{"first_name":"Ann"}'],
      ['{"a":[1,true]}', '"{\\"a\\":[1,true]}"'],
    ].map(([payload, expected = payload]) => [payload, expected]),
  )('loses nothing of %s', (payload, expected) => {
    expect(json(create('EventRouter', { ...expands, 'field.name.adjustment.mode': 'avro' })(event('c', { payload })))).toBe(expected);
  });

  test('shares a schema among events of the same shape and route', () => {
    const route = create('EventRouter', { ...expands, 'table.fields.additional.placement': 'id:envelope' });
    const [first, second, third] = ['{"a":1}', '{"a":2}', '{"b":1}'].map((payload) => route(event('c', { payload })));
    expect(second.valueSchema).toBe(first.valueSchema);
    expect(json(third)).toBe('{"payload":{"b":1},"id":"1"}');
    expect(route(event('c', { aggregatetype: 'User', payload: '{"a":1}' })).valueSchema.name).toBe('db.t.User.Value');
  });

  test('prefers the current option for a missing column to the older one', () => {
    const older = { 'table.fields.additional.placement': 'absent:header', 'table.fields.additional.error.on.missing': 'false' };
    const inserted = event('c', { payload: '{}' });
    expect(create('EventRouter', older)(inserted).value).toBe('{}');
    expect(() => create('EventRouter', { ...older, 'table.field.additional.missing': 'error' })(inserted)).toThrow(
      'The field absent is needed',
    );
  });

  test('logs an update that it skips, and takes older options', () => {
    const logger = { warn: vi.fn() };
    expect(create('EventRouter', {}, { logger })(event('u'))).toBeNull();
    expect(logger.warn).toHaveBeenCalledWith(expect.stringContaining('was updated'));
    expect(() => create('EventRouter', { 'debezium.op.invalid.behavior': 'fatal' })(event('u'))).toThrow('was updated');
    expect(create('EventRouter', { 'table.field.event.payload.id': 'id' })(event('c')).key).toBe('1');
  });

  test('keeps the partition in a sink', () => {
    expect(create('EventRouter')({ ...event('c'), partition: 2, offset: 0 })).toMatchObject({ topic: 'outbox.event.Order', partition: 2 });
  });
});

const micros = schemaOf('int64', { name: 'io.debezium.time.MicroTimestamp' });

test.each([
  ['ReplaceField', { blacklist: 'secret' }, null, { id: 1, secret: 'x' }, '{"id":1}'],
  ['ReplaceField', { whitelist: 'id' }, null, { id: 1, secret: 'x' }, '{"id":1}'],
  ['Cast', { spec: 'float64' }, decimalSchema(2), '12.50', '12.5'],
  ['Cast', { spec: 'int64' }, decimalSchema(1), '9007199254740993.9', '9007199254740993'],
  ['Cast', { spec: 'string' }, dateSchema(), new Date('1960-02-03'), '"1960-02-03"'],
  ['MaskField', { fields: 'a' }, structOf({ a: decimalSchema(2) }), { a: '12.50' }, '{"a":"AA=="}'],
  ['TimestampConverter', { 'target.type': 'Timestamp' }, micros, 1_700_000_000_123_999, '1700000000123'],
  ['TimestampConverter', { 'target.type': 'Timestamp' }, micros, 2n ** 63n - 1n, '9223372036854775'],
  ['HoistField', { field: 'a' }, timestampSchema(), 2n ** 63n - 1n, '{"a":9223372036854775807}'],
])('%s with %j gives a value that can be written', (name, config, schema, value, expected) => {
  expect(json(create(`${name}$Value`, config)(record(schema, value)))).toBe(expected);
});

test.each(['0.1', '1234.56789', '1234.567890123456789012', '9007199254740993', '[16777217,0.5]', '12e45678', '12:30'])(
  'the header %s keeps its digits',
  (header) => {
    const converter = plugins.converters.find('SimpleHeaderConverter').create({});
    const { schema, value } = converter.fromBytes(Buffer.from(header), 't');
    expect(String(converter.toBytes(schema, value, 't'))).toBe(header);
  },
);

test.each([
  ['GMT+02:00', '08:00'],
  ['+05:30', '04:30'],
  ['PST', '18:00'],
  ['Pacific Daylight Time', '17:00'],
  ['IST', undefined],
  ['GMT+99', undefined],
])('reads 10:00 %s as %s', (zone, time) => {
  for (const letter of 'zZX') expect(simpleDateFormat(`HH:mm ${letter}`).parse(`10:00 ${zone}`)?.toISOString().slice(11, 16)).toBe(time);
});

test.each([
  ['key', null, '{id=7}'],
  ['value', null, '{"id":"7"}'],
  ['value', structOf({ id: text }), 'Struct{id=7}'],
])('StringConverter writes a %s, case %#', (side, schema, expected) => {
  expect(String(plugins.converters.find('StringConverter').create({ 'converter.type': side }).toBytes(schema, { id: '7' }, 't'))).toBe(
    expected,
  );
});

const transform = (type, config) =>
  Object.fromEntries([['transforms', 'a'], ...Object.entries({ type, ...config }).map(([name, value]) => [`transforms.a.${name}`, value])]);

test.each([
  [transform('TimestampRouter', { 'timestamp.format': 'yyyy-qq' }), 'qq has no meaning'],
  [transform('ExtractNewRecordState', { 'add.fields': 'op,table:op' }), 'adds __op twice'],
  [transform('EventRouter', { 'table.fields.additional.placement': 'type:body' }), 'header, envelope or partition'],
  [transform('ByLogicalTableRouter', { 'topic.regex': '.*', 'topic.replacement': '$1' }), 'no group $1'],
  [{ 'key.converter': 'StringConverter', 'key.converter.converter.encoding': 'EBCDIC' }, 'expected UTF-8'],
  [{ 'key.converter': 'JsonConverter', 'key.converter.schema.content': '{' }, 'is not a schema'],
])('validation refuses %j', (config, message) => {
  const { configs } = validateConnector(plugins, { name: 'a', 'connector.class': 'FileStreamSink', topics: 't', file: 'f', ...config }, {});
  expect(configs.flatMap(({ value }) => value.errors)).toEqual([expect.stringContaining(message)]);
});
