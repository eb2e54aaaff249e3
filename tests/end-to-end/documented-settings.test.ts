/** The settings in samples that cannot run in a test, because they name other machines, must be known and have valid values. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { adminTable, loadBrokerConfig, propertiesRecord, readSettings, schemaRegistryTable, type SettingsTable } from '@millrace/config';
import type { Config } from '@millrace/connect';
import { readOptions } from '@millrace/connect/internal';
import { mysqlCdcSource, mysqlSink, mysqlSource } from '@millrace/connect-mysql';
import { postgresCdcSource, postgresSink, postgresSource } from '@millrace/connect-postgres';
import { sqliteSink, sqliteSource } from '@millrace/connect-sqlite';
import { configsOfPage, readmeConfigs } from '../connect/opened-sink.js';

const read = (path: string): string => readFileSync(join(import.meta.dirname, '../..', path), 'utf8');
const blocksOf = (page: string): Config[] =>
  Array.from(read(page).matchAll(/^```properties\n([^]*?)^```$/gm), ([, text = '']) => propertiesRecord(text));

/** Most samples are additions to the file of a node. */
function problemsOfBroker(properties: Config): unknown[] {
  const { 'advertised.listeners': _advertised, ...defaults } = propertiesRecord(read('deploy/container/server.properties'));
  const providers = { readText: () => 'keystore=secret', environment: {} };
  const { errors, warnings } = loadBrokerConfig({ defaults, properties, providers });
  return [...errors, ...warnings];
}

function problemsIn(table: SettingsTable, properties: Config): unknown[] {
  const given = new Map(Object.entries(properties).map(([name, text]) => [name, { text, origin: null }]));
  const { problems, unknown } = readSettings(table, given);
  return [...problems, ...unknown];
}

test.each(['docs/security.md', 'docs/monitoring.md', 'docs/tiered-storage.md', 'packages/remote-storage-s3/README.md'])('%s', (page) => {
  const blocks = blocksOf(page);
  expect(blocks).not.toEqual([]);
  const problems = blocks.flatMap((block) => {
    if ('kafkastore.bootstrap.servers' in block) return problemsIn(schemaRegistryTable, block);
    if ('security.protocol' in block) return problemsIn(adminTable, { 'bootstrap.servers': 'localhost:9092', ...block });
    return problemsOfBroker(block);
  });
  expect(problems).toEqual([]);
});

test('the nodes of deploy/compose.yaml', () => {
  const [shared = '', ...nodes] = read('deploy/compose.yaml').split(/^ {2}kafka-\d:$/m);
  expect(nodes).toHaveLength(3);
  for (const node of nodes) {
    const variables = Array.from((shared + node).matchAll(/(KAFKA_\w+): (.+)/g), ([, name = '', value = '']) => [name, value] as const);
    const { errors, warnings } = loadBrokerConfig({ environment: Object.fromEntries(variables) });
    expect([...errors, ...warnings]).toEqual([]);
  }
});

test('the connectors for SQL databases in their READMEs and guides', () => {
  const connectors = [mysqlCdcSource, mysqlSink, mysqlSource, postgresCdcSource, postgresSink, postgresSource, sqliteSink, sqliteSource];
  const configs = [
    ...['connect-mysql', 'connect-postgres', 'connect-sqlite'].flatMap(readmeConfigs),
    ...['docs/guides/change-data-capture.md', 'docs/guides/mysql-change-data-capture.md'].flatMap(configsOfPage),
    ...blocksOf('connectors/connect-sql/README.md'),
  ];
  expect(configs.length).toBeGreaterThanOrEqual(10);
  const ofWorker = [
    'name',
    'connector.class',
    'topics',
    'topics.regex',
    'key.converter',
    'value.converter',
    'value.converter.schemas.enable',
  ];
  for (const config of configs) {
    const { options } = connectors.find(
      ({ name }) => name === config['connector.class'] || name.endsWith(`.${config['connector.class']}Connector`),
    )!;
    expect(Object.keys(config).filter((name) => !(name in options) && !ofWorker.includes(name))).toEqual([]);
    expect(() => readOptions(options, config)).not.toThrow();
  }
});

test('the file of a node in the README of millrace-broker', () => {
  const [, text = ''] = /<<'END'\n([^]*?)^END$/m.exec(read('apps/millrace-broker/README.md')) ?? [];
  const { errors, warnings } = loadBrokerConfig({ text });
  expect([...errors, ...warnings]).toEqual([]);
});

test.each(['deploy/compose.yaml', 'docs/containers.md', 'docs/all-cores.md', 'Dockerfile'])(
  '%s publishes ports only on loopback',
  (path) => {
    const hosts = Array.from(read(path).matchAll(/(?:-p |ports: \[')([\d.]+):/g), ([, host]) => host);
    expect(new Set(hosts)).toEqual(new Set(['127.0.0.1']));
  },
);
