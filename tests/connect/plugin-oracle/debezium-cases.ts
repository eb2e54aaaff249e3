/** One random configuration and change event for each of Debezium's transformations. */
import { jsonText, schemaOf, structOf } from '@millrace/connect';
import { patterns, replacements } from './apache-cases.js';
import { fieldNames, type RandomData } from './random-data.js';

const [text, long] = [schemaOf('string'), schemaOf('int64')];
const optional = (schema, more = {}) => ({ ...schema, isOptional: true, ...more });
const source = structOf({
  connector: text,
  ts_ms: long,
  snapshot: optional(text, { defaultValue: 'false' }),
  table: text,
  lsn: optional(long),
});
const transaction = optional(structOf({ id: text, total_order: long }));
const either = [true, false];
const adjustments = ['none', 'avro', 'avro_unicode'];

function event(random: RandomData, table, operations: string, fixed = {}) {
  const row = optional(table, { name: 'shop.orders.Value' });
  const schema = structOf(
    { before: row, after: row, source, transaction, op: text, ts_ms: optional(long), ts_us: optional(long) },
    { name: 'shop.orders.Envelope', version: 2 },
  );
  const op = random.pick(...operations.split(''));
  const rowFor = (some: string) => (some.includes(op) ? { ...random.value({ ...row, isOptional: false }), ...fixed } : null);
  const value = { ...random.value(schema), before: rowFor('ud'), after: rowFor('cru'), op, ts_ms: random.below(2e12) };
  const other = random.pick({ schema: null, value: null }, random.row());
  return { ...random.record(random.oneIn(6) ? other : { schema, value }, random.typed(random.struct(0))), offset: null };
}

function unwrapCase(random: RandomData) {
  const metadata = () =>
    random.some(['op', 'table', 'lsn:position', 'source.ts_ms', 'ts_ms', 'ts_us', 'snapshot', 'id', 'transaction.total_order', 'nothing']);
  const table = random.struct(1);
  const record = event(random, { ...table, fields: [...table.fields, { name: 'target', schema: optional(text) }] }, 'cruuddt');
  record.headers.push({ key: 'unchanged', schema: schemaOf('array', { valueSchema: text }), value: random.some(fieldNames) });
  const config = random.options({
    'delete.tombstone.handling.mode': ['drop', 'tombstone', 'rewrite', 'rewrite', 'rewrite-with-tombstone', 'delete-to-tombstone'],
    'add.fields': [metadata()],
    'add.fields.prefix': ['', 'cdc_'],
    'add.headers': [metadata()],
    'add.headers.prefix': ['', 'cdc_'],
    'route.by.field': ['target', 'target', '', 'id'],
    'drop.fields.header.name': ['unchanged', 'nothing'],
    'drop.fields.from.key': either,
    'drop.fields.keep.schema.compatible': either,
    'replace.null.with.default': either,
  });
  return { config, record };
}

function outboxCase(random: RandomData) {
  const table = structOf({
    id: random.scalarSchema(),
    aggregatetype: text,
    aggregateid: random.scalarSchema(),
    type: optional(text),
    payload: optional(text, { name: 'io.debezium.data.Json' }),
    at: optional(long, { name: `io.debezium.time.${random.pick('', 'Micro', 'Nano')}Timestamp` }),
    number: schemaOf('int32'),
  });
  const odd = random.pick(
    null,
    '',
    ' ',
    'text',
    '{',
    '[1]',
    '{"a":1.0,"7":{}}',
    '{"a":[{"b":1},{"b":2}],"c":[[{"d":1}]]}',
    '{"a":0.12345678901234567890123}',
  );
  const fixed = {
    payload: random.oneIn(3) ? odd : jsonText(random.plainObject()),
    aggregatetype: random.pick('Order', 'a.b.c'),
    at: random.pick(null, random.below(2e15)),
  };
  const placements = random.some([
    'type:header',
    'type:header:eventType',
    'type:envelope',
    'at:envelope:when',
    'number:partition',
    'id:HEADER:again',
    'nothing:header',
  ]);
  const config = random.options({
    'table.field.event.id': ['type', 'id'],
    'table.field.event.key': ['id', 'type'],
    'table.field.event.payload': ['payload', 'payload', 'aggregateid'],
    'table.field.event.timestamp': ['at'],
    'table.field.event.schema.version': ['number'],
    'table.fields.additional.placement': [placements],
    'table.field.additional.missing': ['error', 'ignore'],
    'table.expand.json.payload': [true],
    'table.json.payload.null.behavior': ['ignore', 'optional_bytes'],
    'table.json.payload.empty.array.behavior': ['ignore', 'optional_string'],
    'field.name.adjustment.mode': adjustments,
    'table.op.invalid.behavior': ['warn', 'error', 'fatal'],
    'route.by.field': ['aggregatetype', 'type'],
    'route.topic.regex': ['(?<routedByValue>\\w+)', '(?<routedByValue>.).*'],
    'route.topic.replacement': ['${routedByValue}.events', 'all'],
    'route.tombstone.on.empty.payload': either,
  });
  return { config, record: event(random, table, 'cccccccrudt', fixed) };
}

function routerCase(random: RandomData) {
  const config = {
    'topic.regex': random.pick(...patterns, '(.*)', '(.*)'),
    'topic.replacement': random.pick(...replacements, '$1', '$1_all'),
    ...random.options({ 'key.enforce.uniqueness': either, 'key.field.name': ['shard', 'id'], 'schema.name.adjustment.mode': adjustments }),
    ...(random.oneIn(2) && { 'key.field.regex': '.*_(\\d+)', 'key.field.replacement': random.pick('$1', 'shard $1', '') }),
  };
  return { config, record: event(random, random.struct(1), 'crudt') };
}

export const debeziumCases = {
  ExtractNewRecordState: unwrapCase,
  EventRouter: outboxCase,
  ByLogicalTableRouter: routerCase,
  ToLogicalTopicRouter: routerCase,
};
