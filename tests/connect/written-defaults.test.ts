/** A form writes out the defaults that the REST API shows. That must not change what a connector does. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startBroker } from '@millrace/broker';
import { startWorker } from '@millrace/connect';
import { readOptions } from '@millrace/connect/internal';
import { debeziumMysqlSource, mysqlCdcSource } from '@millrace/connect-mysql';
import { debeziumPostgresSource, postgresCdcSource } from '@millrace/connect-postgres';
import { sqliteSink } from '@millrace/connect-sqlite';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openSink, recordsOf } from './opened-sink.js';
import { request } from './requests.js';
import { workerProperties } from './worker-properties.js';

const directory = mkdtempSync(join(tmpdir(), 'millrace-defaults-'));
const connectors = [postgresCdcSource, debeziumPostgresSource, mysqlCdcSource, debeziumMysqlSource, sqliteSink];
const required = {
  'connection.url': `jdbc:sqlite:${join(directory, 'copy')}`,
  'database.hostname': '127.0.0.1',
  'database.user': 'connect',
  'database.dbname': 'shop',
  'database.server.id': '1',
  'topic.prefix': 'shop',
  'schema.history.internal.kafka.bootstrap.servers': '127.0.0.1:1',
  'schema.history.internal.kafka.topic': 'history',
};
let broker;
let worker;

beforeAll(async () => {
  broker = await startBroker();
  worker = await startWorker({ properties: workerProperties(broker.bootstrapServers), connectors });
});

afterAll(async () => {
  await worker?.stop();
  await broker?.stop();
  rmSync(directory, { recursive: true });
});

async function defaultsOf({ name, options }): Promise<Record<string, string>> {
  const definitions = JSON.parse(await request(worker, 'GET', `/connector-plugins/${name}/config`));
  const own = definitions.filter((one) => one.name in options && one.default_value !== null);
  return Object.fromEntries(own.map((one) => [one.name, one.default_value]));
}

test.each(connectors)('$name reads its written defaults as it reads none', async (connector) => {
  const defaults = await defaultsOf(connector);
  expect(Object.values(defaults)).toContain('auto');
  for (const given of [required, { ...required, 'keep.copies.equal': 'true' }]) {
    const written = { ...defaults, ...given, name: 'a', topics: 'a', 'connector.class': connector.name };
    expect(readOptions(connector.options, written)).toEqual(readOptions(connector.options, given));
    const { configs } = JSON.parse(await request(worker, 'PUT', `/connector-plugins/${connector.name}/config/validate`, written));
    expect(configs.flatMap(({ value }) => value.errors)).toEqual([]);
  }
});

test.each([
  [{}, ['deletes in archive']],
  [{ 'delete.enabled': 'true' }, []],
])('an archive with written defaults and %j leaves out %j', async (more, expected) => {
  const subjects = [];
  const config = { ...(await defaultsOf(sqliteSink)), ...required, 'pk.mode': 'record_value', 'pk.fields': 'a', ...more };
  const sink = await openSink(sqliteSink, config, Infinity, new Map(), { reportDamage: async (subject) => subjects.push(subject) });
  await sink.task.put(recordsOf('archive', [{ op: 'd', before: { a: 1 }, after: null, source: {} }]));
  expect(subjects).toEqual(expected);
});
