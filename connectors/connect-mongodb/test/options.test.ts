import { enforceRules, readOptions } from '@millrace/connect/internal';
import { expect, test } from 'vitest';
import { mongoSink, mongoSource } from '../src/index.js';
import { sourceOptions } from '../src/source/options.js';
import { topicMapper } from '../src/source/topics.js';

/** Validation opens no connection. */
const base = { 'connection.uri': 'mongodb://127.0.0.1:1', database: 'shop' };

test.each([
  [{ 'connection.uri': 'mongodb://app:se/cret@127.0.0.1' }, 'Percent-encode'],
  [{ 'connection.uri': 'mongodb://127.0.0.1/?authMechanism=MONGODB-AWS' }, 'Authenticate with SCRAM'],
  [{ 'connection.uri': 'mongodb://127.0.0.1/?raw=true' }, 'parameter raw is not supported'],
  [{ 'connection.ssl.truststore': 'ca.jks' }, 'needs tls=true'],
  [{ database: '', collection: 'a' }, 'needs the option database'],
  [{ pipeline: '[{$match: }]' }, 'pipeline: Invalid JSON at character 11'],
  [{ 'startup.mode': 'earliest' }, 'expected one of latest'],
  [{ 'startup.mode.timestamp.start.at.operation.time': '5' }, 'needs startup.mode=timestamp'],
  [{ 'startup.mode': 'timestamp', 'startup.mode.timestamp.start.at.operation.time': '1700000000000' }, 'seconds, not milliseconds'],
  [{ 'output.schema.value': '{}' }, 'needs output.format.value=schema'],
  [{ 'topic.namespace.map': '{"/.*": "{table}"}' }, "topic.namespace.map: '{table}'"],
  [{ 'topic.mapper': 'my.Mapper' }, 'topic.mapper is not supported'],
])('the source refuses %j', (config, message) => {
  expect(() => enforceRules(mongoSource, { ...base, ...config })).toThrow(message);
});

test.each([
  [{ 'connection.uri': 'mongodb://127.0.0.1/?w=0' }, 'hides failed writes'],
  [{ 'value.projection.type': 'BlockList', 'value.projection.list': 'password' }, 'BlockListValueProjector in post.processor.chain'],
  [{ 'change.data.capture.handler': 'mongodb.ChangeStreamHandler', 'value.projection.list': 'password' }, 'has no effect with'],
  [{ 'namespace.mapper.value.collection.field': 'kind' }, 'need each other'],
  [{ 'delete.on.null.values': 'true' }, 'reads the key'],
  [{ 'document.id.strategy': 'my.Ids' }, 'Java classes cannot be loaded'],
  [{ 'topic.override.a.b.colection': 'c' }, 'an option that can differ by topic'],
  [{ 'topic.override.a.b.max.batch.size': 'x' }, 'topic.override.a.b: Invalid value x'],
  [{ 'csfle.enabled': 'true' }, 'Encrypt the fields'],
  [{ database: 'a.b' }, 'does not allow'],
])('the sink refuses %j', (config, message) => {
  expect(() => enforceRules(mongoSink, { ...base, ...config })).toThrow(message);
});

test('gives each collection a legal topic of its own', () => {
  const topicOf = topicMapper(readOptions(sourceOptions, base));
  expect(topicOf('shop', 'aufträge')).toBe('shop.auftr_u00e4ge');
  expect(topicOf('shop', '名'.repeat(70))).toHaveLength(249);
  expect(topicOf('shop', '名'.repeat(70))).not.toBe(topicOf('shop', '名'.repeat(71)));
});

test('promises exactly-once only without a copy', () => {
  expect([{}, { 'copy.existing': 'true' }, { 'startup.mode': 'COPY_EXISTING' }].map(mongoSource.isExactlyOnce)).toEqual([
    true,
    false,
    false,
  ]);
});
