import { consumerTable, producerTable } from '@millrace/config';
import { consumerOptionTable } from '@millrace/consumer/internal';
import { Producer } from '@millrace/producer';
import { producerOptionTable } from '@millrace/producer/internal';
import { expect, test } from 'vitest';
import { clientSettings } from '../src/cli/client-settings.js';
import { consumerOptions } from '../src/tools/console/connect-consumer.js';
import { producerOptions } from '../src/tools/console/connect-producer.js';

const given = { 'bootstrap.servers': '127.0.0.1:1', 'enable.metrics.push': 'false', 'enable.idempotence': 'true' };
const ofProducer = (more = {}) => producerOptions(clientSettings(producerTable, { ...given, ...more }));

test('passes on every number and switch of the clients that Kafka has a setting for', () => {
  const missing = (table, options) =>
    Object.keys(table).filter((name) => ['number', 'boolean'].includes(typeof table[name].default) && !(name in options));
  const ours = ['bootstrapTimeoutMs', 'maxResponseBytes'];
  expect(missing(consumerOptionTable, consumerOptions(clientSettings(consumerTable, given)))).toEqual(ours);
  // Only producer-perf-test has transactions, and it adds their settings.
  expect(missing(producerOptionTable, ofProducer())).toEqual([...ours, 'transactionTimeoutMs']);
});

test.each([
  ['180000', 180_000],
  ['-1', -1],
  ['9223372036854775807', 2 ** 31 - 1],
])('connections.max.idle.ms=%s becomes %i', async (text, expected) => {
  const options = ofProducer({ 'connections.max.idle.ms': text });
  expect(options.connectionsMaxIdleMs).toBe(expected);
  await new Producer(options).close();
});

test("obeys Kafka's partitioners, and refuses others", () => {
  const { partitioner } = ofProducer({ 'partitioner.class': 'org.apache.kafka.clients.producer.RoundRobinPartitioner' });
  expect(['a', 'b', 'a', 'a'].map((topic) => partitioner(topic, null, null, 2))).toEqual([0, 0, 1, 0]);
  expect(ofProducer({ 'partitioner.ignore.keys': 'true' }).partitionerIgnoreKeys).toBe(true);
  expect(() => ofProducer({ 'partitioner.class': 'com.acme.ByRegion' })).toThrow('partitioner.class=com.acme.ByRegion');
});
