import { unclassifiedOptions } from '@millrace/connect/internal';
import { testSink } from '@millrace/connect/testing';
import { expect, test } from 'vitest';
import { defineDebeziumJdbcSink, defineJdbcSink, defineJdbcSource } from '../src/index.js';

const dialects = ['postgresql', 'mysql'].map((scheme) => ({ schemes: [scheme], locate: String }));
const [source, sink, debezium] = [defineJdbcSource(dialects), defineJdbcSink(dialects), defineDebeziumJdbcSink(dialects)];

const common = `connection.url connection.user connection.password connection.attempts connection.backoff.ms dialect.name db.timezone
  date.calendar.system quote.sql.identifiers table.types jdbc.credentials.provider.class`;
const ofSource = `${common} poll.interval.ms batch.max.rows max.buffer.size poll.linger.ms numeric.precision.mapping numeric.mapping mode
  incrementing.column.name timestamp.column.name timestamp.columns.mapping incrementing.column.mapping timestamp.initial timestamp.granularity
  table.monitoring.startup.polling.limit.ms table.poll.interval.ms table.whitelist table.blacklist table.include.list table.exclude.list
  schema.pattern catalog.pattern query query.masked topic.prefix validate.non.null timestamp.delay.interval.ms query.suffix
  query.retry.attempts transaction.isolation.mode`;
const ofSink = `${common} table.name.format max.retries retry.backoff.ms batch.size delete.enabled replace.null.with.default auto.create
  auto.evolve insert.mode pk.fields pk.mode fields.whitelist string.output.value.column.name date.timezone timestamp.precision.mode
  timestamp.fields.list trim.sensitive.log mssql.use.merge.holdlock`;
const ofDebezium = `connection.provider connection.url connection.username connection.password connection.pool.min_size connection.pool.max_size
  connection.pool.timeout insert.mode truncate.enabled schema.evolution quote.identifiers column.naming.strategy collection.table.format
  dialect.postgres.postgis.schema dialect.postgres.unnest.insert.enabled dialect.sqlserver.identity.insert dialect.starrocks.catalog.name
  use.reduction.buffer flush.max.retries flush.retry.delay.ms connection.restart.on.errors use.time.zone database.time_zone
  collection.name.format table.name.format collection.naming.strategy table.naming.strategy field.include.list field.exclude.list
  delete.enabled primary.key.mode batch.size keyed.message.batch.mode primary.key.fields cloud.events.schema.name.pattern enable.sces`;

test.each([
  [source, ofSource],
  [sink, ofSink],
  [debezium, ofDebezium],
])('classifies every option of the Java connector %#', (connector, names) => {
  expect(unclassifiedOptions(connector, names.split(/\s+/))).toEqual([]);
});

test.each([
  [{ 'connection.url': 'jdbc:oracle:thin:@db' }, sink, 'expected a URL for jdbc:postgresql, jdbc:mysql'],
  [{ 'connection.sslmode': 'require' }, sink, 'into connection.url'],
  [{ 'delete.enabled': 'true' }, sink, 'needs pk.mode=record_key'],
  [{ 'insert.mode': 'UPSERT' }, debezium, 'primary.key.mode=none'],
  [{ 'table.errors.tolerance': 'all' }, sink, 'errors.deadletterqueue.topic.name'],
  [{ 'truncate.cascade.enabled': 'true' }, debezium, 'drop the foreign keys'],
  [{ 'use.time.zone': 'Asia/Tokyo' }, debezium, 'written in UTC'],
])('refuses %o', async (config, connector, advice) => {
  await expect(async () => testSink(connector, { 'connection.url': 'jdbc:mysql://127.0.0.1', ...config })).rejects.toThrow(advice);
});
