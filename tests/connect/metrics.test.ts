/** The MBeans of a worker with a source, a sink that skips a record, and a task that fails. */
import { readFileSync } from 'node:fs';
import { startBroker, type RunningBroker } from '@millrace/broker';
import { defineSink, defineSource, startWorker, type RunningWorker } from '@millrace/connect';
import { serveMetrics } from '@millrace/metrics';
import { nodePlatform } from '@millrace/platform';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { monitoringFile } from '../monitoring/queries.js';
import { request } from './requests.js';
import { workerProperties } from './worker-properties.js';
import { expectLoggedErrors } from '../settings/logged-errors.js';

const source = defineSource({
  name: 'test.Source',
  version: '7',
  options: {},
  async *read({ reportUndelivered }) {
    reportUndelivered!('public.links', 'it has no key');
    yield ['1', '2', 'not JSON', null].map((value, at) => ({ topic: 'values', value, sourcePartition: {}, sourceOffset: { at } }));
  },
});
const sink = defineSink({ name: 'test.Sink', version: '1', options: {}, open: () => ({ put() {} }) });

const platform = nodePlatform({ log: { level: 'silent' } });
const samples = () => platform.metrics.snapshot().filter(({ name }) => name.startsWith('kafka.connect:'));
const bean = (type: string) => () =>
  Object.fromEntries(
    samples().flatMap(({ name, attribute, value }) => (name === `kafka.connect:type=${type}` ? [[attribute, value]] : [])),
  );

let broker: RunningBroker;
let worker: RunningWorker;
beforeAll(async () => {
  broker = await startBroker();
  const properties = { ...workerProperties(broker.bootstrapServers), 'session.timeout.ms': 120_000 };
  worker = await startWorker({ properties, connectors: [source, sink], platform });
  await request(worker, 'PUT', '/connectors/in/config', {
    'connector.class': 'test.Source',
    transforms: 'drop',
    'transforms.drop.type': 'org.apache.kafka.connect.transforms.Filter',
    'transforms.drop.predicate': 'empty',
    predicates: 'empty',
    'predicates.empty.type': 'org.apache.kafka.connect.transforms.predicates.RecordIsTombstone',
  });
  const json = {
    'connector.class': 'test.Sink',
    topics: 'values',
    'value.converter': 'JsonConverter',
    'value.converter.schemas.enable': false,
  };
  await request(worker, 'PUT', '/connectors/strict/config', json);
  await request(worker, 'PUT', '/connectors/out/config', {
    ...json,
    'errors.tolerance': 'all',
    'errors.deadletterqueue.topic.name': 'dead',
    'errors.deadletterqueue.topic.replication.factor': 1,
  });
});
afterAll(async () => {
  await worker?.stop();
  await broker?.stop();
});

test('counts records before and after the transformations, and errors', async () => {
  expectLoggedErrors(/^a record failed \(stage=VALUE_CONVERTER .*"not JSON/);
  expectLoggedErrors(/^a task has failed \(connector=strict .*"not JSON/);
  await expect
    .poll(bean('source-task-metrics,connector=in,task=0'))
    .toMatchObject({ 'source-record-poll-total': 4, 'source-record-write-total': 3, 'source-record-active-count': 0 });
  await expect
    .poll(bean('sink-task-metrics,connector=out,task=0'))
    .toMatchObject({ 'sink-record-read-total': 3, 'sink-record-send-total': 2, 'sink-record-active-count': 0, 'partition-count': 1 });
  expect(bean('task-error-metrics,connector=out,task=0')()).toMatchObject({
    'total-record-errors': 1,
    'total-records-skipped': 1,
    'deadletterqueue-produce-requests': 1,
    'deadletterqueue-produce-failures': 0,
  });
  await expect
    .poll(bean('connect-worker-metrics,connector=strict'))
    .toMatchObject({ 'connector-failed-task-count': 1, 'connector-running-task-count': 0 });
  expect(bean('connect-worker-metrics')()).toMatchObject({ 'connector-count': 3, 'task-count': 3, 'connector-startup-success-total': 3 });
  expect(bean('connect-worker-rebalance-metrics')()).toMatchObject({ 'connect-protocol': 'sessioned', 'leader-name': `${worker.url}/` });
});

test("has exactly the MBeans and attributes that Apache's worker declares, and the counts of notes and of undelivered tables", () => {
  const ours = samples().map(({ name, attribute }) => {
    const [type, ...tags] = name.replace('kafka.connect:type=', '').split(',');
    return `${type}(${tags.map((tag) => tag.split('=')[0]).join()}) ${attribute}`;
  });
  expect([...new Set(ours)].toSorted()).toEqual(
    readFileSync(new URL('apache-mbeans.txt', import.meta.url), 'utf8')
      .trim()
      .split('\n')
      .concat('connect-note-metrics(connector) count', 'connect-undelivered-metrics(connector,task) count')
      .toSorted(),
  );
});

test('counts the tables that a running task does not deliver', () => {
  expect(bean('connect-undelivered-metrics,connector=in,task=0')()).toEqual({ count: 1 });
  expect(bean('connect-undelivered-metrics,connector=out,task=0')()).toEqual({ count: 0 });
});

test('serves the metrics that the README and the alert rules name', async () => {
  const server = await serveMetrics(platform, { setting: 'metrics.port', host: '127.0.0.1', port: 0 });
  const text = await request({ url: `http://127.0.0.1:${server.port}` }, 'GET', '/metrics');
  await server.close();
  const names = readFileSync(new URL('../../docs/guides/connect.md', import.meta.url), 'utf8').match(/(?<=`)kafka_\w+/g)!;
  names.push(...monitoringFile('rules.yml').match(/kafka_connect_\w+/g)!);
  expect(names.filter((name) => !text.includes(`\n${name}{connector=`))).toEqual([]);
});

test('follows the state of a connector, and removes its MBeans with it', async () => {
  await request(worker, 'PUT', '/connectors/in/pause');
  await expect.poll(bean('connector-task-metrics,connector=in,task=0')).toMatchObject({ status: 'paused' });
  await expect.poll(bean('connector-metrics,connector=in')).toEqual({
    status: 'paused',
    'connector-type': 'source',
    'connector-class': 'test.Source',
    'connector-version': '7',
  });
  await request(worker, 'DELETE', '/connectors/in');
  await expect.poll(() => samples().filter(({ name }) => name.includes('connector=in'))).toEqual([]);
  await worker.stop();
  expect(samples()).toEqual([]);
});
