/** The sink with the class name, the options and the defaults of Debezium's JDBC connector. */
import { defineSink, type OptionsOf, type SinkConnector, type UnsupportedOption } from '@millrace/connect';
import { MILLRACE_VERSION, readOptions } from '@millrace/connect/internal';
import { connectionOptions, dialectOf, type ConnectionTable } from './connection.js';
import type { Dialect } from './dialect.js';
import { removedSinkOptions } from './other-options.js';
import { settingsOf, sinkOptions, type SinkSettings } from './sink-options.js';
import { keyProblems } from './sink.js';
import { Writer } from './writer.js';

const options = {
  'connection.username': {
    type: 'STRING',
    default: null,
    importance: 'HIGH',
    doc: 'The user name for authentication. It replaces `connection.user`.',
  },
  'collection.name.format': {
    type: 'STRING',
    default: null,
    importance: 'HIGH',
    doc: 'The table, with `${topic}` or fields such as `${source.table}`. Dots in the topic become `_`. Default: `table.name.format`.',
  },
  'table.name.format': { ...sinkOptions['table.name.format'], doc: 'The older name of `collection.name.format`.' },
  'insert.mode': { ...sinkOptions['insert.mode'], default: 'insert' },
  'primary.key.mode': {
    type: 'STRING',
    default: 'none',
    check: '(case insensitive) [none, kafka, record_key, record_value, record_header]',
    importance: 'HIGH',
    doc: 'The primary key: none, topic with partition and offset, fields of the key, fields of the value, or headers.',
  },
  'primary.key.fields': sinkOptions['pk.fields'],
  'delete.enabled': { ...sinkOptions['delete.enabled'], default: false, hasAuto: false },
  'truncate.enabled': { type: 'BOOLEAN', default: false, doc: 'Whether the event of a TRUNCATE deletes all rows.' },
  'schema.evolution': {
    type: 'STRING',
    default: 'none',
    check: '(case insensitive) [none, basic]',
    doc: 'With `basic`, missing tables and columns are created, and columns are widened or lose NOT NULL after a migration.',
  },
  'quote.identifiers': { type: 'BOOLEAN', default: false, doc: 'Whether the names of tables and columns keep their case.' },
  'field.include.list': { type: 'LIST', default: '', doc: 'The fields to write, as `field` or `topic:field`. Default: all.' },
  'field.exclude.list': { type: 'LIST', default: '', doc: 'The fields to leave out, as `field` or `topic:field`.' },
  'batch.size': { ...sinkOptions['batch.size'], default: 500 },
  'flush.max.retries': {
    ...sinkOptions['max.retries'],
    default: 5,
    doc: 'After a missing permission or a corrupt table, the sink retries for this many times `flush.retry.delay.ms`. Outages are retried without a limit.',
  },
  'flush.retry.delay.ms': {
    ...sinkOptions['retry.backoff.ms'],
    default: 1000,
    doc: 'Multiplied by `flush.max.retries`, the time for which the sink retries.',
  },
  'text.nul.replacement': sinkOptions['text.nul.replacement'],
  'auto.lengthen': sinkOptions['auto.lengthen'],
  'rounding.enabled': sinkOptions['rounding.enabled'],
  'merge.enabled': sinkOptions['merge.enabled'],
  'offsets.table': sinkOptions['offsets.table'],
} as const;

const unsupported: readonly UnsupportedOption[] = [
  ...removedSinkOptions,
  {
    names: ['use.time.zone', 'database.time_zone'],
    accepted: ['UTC', 'Etc/UTC', 'GMT', 'Z'],
    refused: 'Times are written in UTC. Use columns with a time zone.',
  },
  {
    names: ['collection.naming.strategy', 'table.naming.strategy'],
    accepted: ['io.debezium.sink.naming.DefaultCollectionNamingStrategy', 'io.debezium.connector.jdbc.naming.DefaultTableNamingStrategy'],
    refused: 'Use collection.name.format or the transformation RegexRouter.',
  },
  {
    names: ['column.naming.strategy'],
    accepted: ['io.debezium.connector.jdbc.naming.DefaultColumnNamingStrategy'],
    refused: 'Use the transformation ReplaceField.',
  },
  { names: ['collection.table.format'], accepted: ['${table}'], refused: 'Use collection.name.format.' },
  { names: ['cloud.events.schema.name.pattern'], refused: 'The sink does not read CloudEvents. Let the source write its own events.' },
  { names: ['field*list'], accepted: [''], refused: 'Use field.include.list or field.exclude.list.' },
  {
    names: ['connection.provider', 'connection.pool.*', 'hibernate.c3p0.*', 'hibernate.agroal.*'],
    noEffect: 'Each task has one connection.',
  },
  { names: ['hibernate.dialect'], noEffect: 'The URL selects the dialect.' },
  { names: ['hibernate.*'], refused: 'Put the parameters of the connection into connection.url.' },
  { names: ['connection.restart.on.errors'], noEffect: 'A task always connects again.' },
  {
    names: ['use.reduction.buffer', 'keyed.message.batch.mode', 'enable.sces', 'dialect.postgres.unnest.insert.enabled'],
    noEffect: 'Every record is written in its order, and neighbours share a statement.',
  },
  { names: ['dialect.postgres.postgis.schema'], noEffect: 'The sink calls no function of PostGIS.' },
  { names: ['dialect.sqlserver.*', 'dialect.starrocks.*'], noEffect: 'They are for other databases.' },
];

/** The URL selects the dialect. */
export function defineDebeziumJdbcSink(dialects: readonly Dialect[]): SinkConnector {
  return defineSink({
    name: 'io.debezium.connector.jdbc.JdbcSinkConnector',
    version: MILLRACE_VERSION,
    options: { ...connectionOptions(dialects), ...options },
    unsupported,
    check: (given) =>
      given['field.include.list'].length > 0 && given['field.exclude.list'].length > 0
        ? [{ name: 'field.exclude.list', message: 'Set field.include.list or field.exclude.list, not both' }]
        : keyProblems(translate(given)),
    open: (context) => new Writer(dialectOf(dialects, context.options['connection.url']), translate(context.options), context),
  });
}

function translate(given: OptionsOf<ConnectionTable & typeof options>): SinkSettings {
  const { 'field.include.list': included, 'field.exclude.list': excluded } = given;
  const evolves = given['schema.evolution'].toLowerCase() === 'basic';
  const renamed = {
    'connection.user': given['connection.username'] ?? given['connection.user'],
    'table.name.format': given['collection.name.format'] ?? given['table.name.format'],
    'pk.mode': given['primary.key.mode'],
    'pk.fields': given['primary.key.fields'],
    'auto.create': evolves,
    'auto.evolve': evolves,
    'quote.sql.identifiers': given['quote.identifiers'] ? 'always' : 'never',
    'max.retries': given['flush.max.retries'],
    'retry.backoff.ms': given['flush.retry.delay.ms'],
  };
  const listed = new Set(
    [...included, ...excluded].map((entry) =>
      entry
        .split(':')
        .map((part) => part.trim())
        .join(':'),
    ),
  );
  const isInclusion = included.length > 0;
  return {
    ...settingsOf({ ...readOptions(sinkOptions, {}), ...given, ...renamed }, 'debezium'),
    terms: {
      keyMode: 'primary.key.mode',
      keyFields: 'primary.key.fields',
      create: 'schema.evolution=basic',
      evolve: 'schema.evolution=basic',
    },
    isWritten: (topic, field) => (listed.has(field) || listed.has(`${topic}:${field}`)) === isInclusion,
  };
}
