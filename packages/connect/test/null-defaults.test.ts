/** A null stays null in a value, although its field has a default. Keys have the bytes of release 0.9, where it gets the default. */
import { expect, test } from 'vitest';
import { schemaOf, structOf, timestampSchema } from '../src/index.js';
import { Plugins } from '../src/plugins.js';
import { connectRecordOf } from '../src/worker/conversion.js';

const plugins = new Plugins();
const schema = structOf({
  id: schemaOf('int32'),
  region: schemaOf('string', { isOptional: true, defaultValue: 'eu' }),
  at: { ...timestampSchema(), isOptional: true, defaultValue: new Date(5) },
});
const row = { id: 7, region: null, at: null };
const record = connectRecordOf({ topic: 't', keySchema: schema, key: row, valueSchema: schema, value: row });
const json = (side: string, config = {}) =>
  plugins.converters.find('JsonConverter').create({ 'converter.type': side, 'schemas.enable': 'false', ...config });
const transform = (name: string, config, given = record) => plugins.transformations.find(name).create(config)(given);
const keyOf = ({ keySchema, key }) => String(json('key').toBytes(keySchema, key, 't'));
const valueOf = ({ valueSchema, value }) => String(json('value').toBytes(valueSchema, value, 't'));
const NULLS = '{"id":7,"region":null,"at":null}';
const DEFAULTS = '{"id":7,"region":"eu","at":5}';

test('JsonConverter writes and reads the null of a value', () => {
  expect([keyOf(record), valueOf(record)]).toEqual([DEFAULTS, NULLS]);
  const converter = json('value', { 'schemas.enable': 'true' });
  expect(converter.fromBytes(converter.toBytes(schema, row, 't'), 't').value).toEqual(row);
  expect(String(json('value', { 'replace.null.with.default': 'true' }).toBytes(schema, row, 't'))).toBe(DEFAULTS);
  expect(String(json('key', { 'replace.null.with.default': 'false' }).toBytes(schema, row, 't'))).toBe(NULLS);
});

test('JsonConverter gives the default to a required field, and to a member that the JSON lacks', () => {
  const fields = [
    { field: 'required', type: 'int32', default: 1 },
    { field: 'missing', type: 'int32', optional: true, default: 2 },
  ];
  const bytes = Buffer.from(JSON.stringify({ schema: { type: 'struct', fields }, payload: { required: null } }));
  expect(json('value', { 'schemas.enable': 'true' }).fromBytes(bytes, 't').value).toEqual({ required: 1, missing: 2 });
});

test('StringConverter keeps the bytes of a key, also behind a transformation', () => {
  const converter = plugins.converters.find('StringConverter').create({ 'converter.type': 'key' });
  const textOf = ({ keySchema, key }) => String(converter.toBytes(keySchema, key, 't'));
  expect(textOf(record)).toBe('Struct{id=7}');
  expect(textOf(transform('ReplaceField$Key', { exclude: 'at' }))).toBe('Struct{id=7,region=eu}');
  expect(textOf(transform('ValueToKey', { fields: 'id,region' }))).toBe('Struct{id=7,region=eu}');
});

test('a struct in a header keeps its nulls', () => {
  expect(String(plugins.converters.find('SimpleHeaderConverter').create({}).toBytes(schema, row, 't'))).toBe(NULLS);
});

test.each([
  ['Cast', { spec: 'at:int64' }, DEFAULTS],
  ['Flatten', {}, DEFAULTS],
  ['HeaderFrom', { fields: 'id', headers: 'id', operation: 'move' }, '{"region":"eu","at":5}'],
  ['InsertField', { 'topic.field': 'topic' }, '{"id":7,"region":"eu","at":5,"topic":"t"}'],
  ['MaskField', { fields: 'region' }, '{"id":7,"region":"","at":5}'],
  ['ReplaceField', { exclude: 'id' }, '{"region":"eu","at":5}'],
  ['SetSchemaMetadata', { 'schema.name': 'Row' }, DEFAULTS],
  ['TimestampConverter', { field: 'at', 'target.type': 'string', format: 'yyyy' }, '{"id":7,"region":"eu","at":"1970"}'],
])('%s keeps the nulls of a value, and the bytes of a key, also one that is made from that value', (name, config, key) => {
  const changed = transform(`${name}$Value`, config);
  expect(JSON.parse(valueOf(changed))).toMatchObject({ region: null, at: null });
  expect(valueOf(transform(`${name}$Value`, { ...config, 'replace.null.with.default': 'true' }))).toBe(key);
  expect(keyOf(transform(`${name}$Key`, config))).toBe(key);
  const made = transform('ValueToKey', { fields: Object.keys(JSON.parse(key)).join() }, changed);
  expect(keyOf(made)).toBe(key);
  expect(made.key).toEqual(transform(`${name}$Key`, config).key);
});

test.each([
  ['MaskField', { fields: 'region' }, 'Cast', { spec: 'region:string' }, '{"region":"","at":5}'],
  ['MaskField', { fields: 'region' }, 'Flatten', {}, '{"region":"","at":5}'],
  ['TimestampConverter', { field: 'at', 'target.type': 'unix' }, 'MaskField', { fields: 'at' }, '{"region":"eu","at":0}'],
  ['MaskField', { fields: 'at' }, 'TimestampConverter', { field: 'at', 'target.type': 'unix' }, '{"region":"eu","at":0}'],
])('a key keeps its bytes if %s with %j and then %s have changed its value', (first, firstConfig, second, secondConfig, key) => {
  const changed = transform(`${second}$Value`, secondConfig, transform(`${first}$Value`, firstConfig));
  expect(keyOf(transform('ValueToKey', { fields: 'region,at' }, changed))).toBe(key);
});

test('ExtractField keeps a null value, and gives a key the default', () => {
  expect(transform('ExtractField$Value', { field: 'region' }).value).toBeNull();
  expect(transform('ExtractField$Key', { field: 'region' }).key).toBe('eu');
});

test('the transformations of Debezium keep the nulls of a row', () => {
  const text = schemaOf('string');
  const columns = { ...schema, isOptional: true, fields: [...schema.fields, { name: 'aggregatetype', schema: text }] };
  const envelope = structOf({ before: columns, after: columns, op: text, ts_ms: schemaOf('int64') }, { name: 't.Envelope' });
  const event = { ...record, valueSchema: envelope, value: { before: null, after: { ...row, aggregatetype: 'a' }, op: 'c', ts_ms: 1 } };
  expect(transform('ExtractNewRecordState', { 'delete.tombstone.handling.mode': 'rewrite' }, event).value).toMatchObject(row);
  const routed = transform('EventRouter', { 'table.field.event.key': 'region', 'table.field.event.payload': 'at' }, event);
  expect(routed).toMatchObject({ key: 'eu', value: null });
});
