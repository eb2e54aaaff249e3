/** The program millrace-connect and the servers around it. Each server starts when the first test needs it. */
import { writeFileSync } from 'node:fs';
import { startBroker } from '@millrace/broker';
import { parseJson } from '@millrace/connect/internal';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { startRegistry } from '@millrace/schema-registry';
import { avroDeserializer, avroSerializer, SchemaRegistryClient } from '@millrace/serde';
import { expect, onTestFinished } from 'vitest';
import { javaOpenSearch } from '../../compatibility/foreign-programs.js';
import { freePort } from '../../processes/free-port.js';
import { bundleProgram } from '../../processes/program.js';
import { KillableProcess } from '../killable-process.js';
import { missingMariadb } from '../mariadb-server.js';
import { startOpenSearch } from '../opensearch-server.js';
import { missingPostgres, PostgresServer } from '../postgres-server.js';
import { request } from '../requests.js';
import { startS3 } from '../s3-server.js';
import { sql, startMariadb } from '../sql-database.js';
import { workerProperties } from '../worker-properties.js';
import { pauseAndFindTrace } from '../trace-of.js';

const searchJars = javaOpenSearch();
export const missing = missingPostgres ?? missingMariadb ?? searchJars.missing;
const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter';

const stops = [];
let count = 0;

export async function stopServers() {
  for (const stop of stops.toReversed()) await stop();
}

function shared(start, stop) {
  let started;
  return () => (started ??= start().then((server) => (stops.push(() => stop(server)), server)));
}

export const broker = shared(
  () => startBroker(),
  (one) => one.stop(),
);
export const s3 = shared(startS3, (one) => one.remove());
export const search = shared(
  () => startOpenSearch(searchJars.classPath),
  (one) => one.remove(),
);
const postgresServer = shared(
  () => PostgresServer.start(),
  (one) => one.remove(),
);
const mariadbServer = shared(startMariadb, (one) => one.server.remove());

const registry = shared(
  async () => {
    const { bootstrapServers } = await broker();
    return startRegistry({
      properties: {
        'kafkastore.bootstrap.servers': bootstrapServers,
        'kafkastore.timeout.ms': '30000',
        'kafkastore.topic.replication.factor': '1',
        listeners: 'http://127.0.0.1:0',
      },
    });
  },
  (one) => one.stop(),
);

const worker = shared(
  async () => {
    const program = bundleProgram('millrace-connect');
    const url = `http://127.0.0.1:${await freePort()}`;
    const properties = {
      ...workerProperties((await broker()).bootstrapServers),
      listeners: url,
      'key.converter': JSON_CONVERTER,
      'value.converter': JSON_CONVERTER,
    };
    const file = `${program.path}.properties`;
    writeFileSync(
      file,
      Object.entries(properties)
        .map((pair) => pair.join('='))
        .join('\n'),
    );
    const child = new KillableProcess(process.execPath, [program.path, file], `${url}/health`);
    await child.start();
    return { url, child, program };
  },
  ({ child, program }) => child.kill().then(() => program.remove()),
);

/** A new database for one test. `query` returns the rows of its last statement, such as `1|one|null`. */
export async function postgres(setup = '', name = `db${++count}`) {
  const server = await postgresServer();
  const admin = await server.connect();
  if (name !== 'postgres') await admin.query(`CREATE DATABASE ${name}`);
  const client = await server.connect(name);
  onTestFinished(async () => {
    // All configurations use the default name of the slot, which exists once for a server.
    const drop = 'SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE database = $1';
    await expect.poll(async () => (await client.query(drop, [name])).rowCount).toBe(0);
    await Promise.all([admin.end(), client.end()]);
  });
  const query = async (text: string) => {
    const results = await client.query({ text, rowMode: 'array', types: { getTypeParser: () => String } });
    return [results]
      .flat()
      .at(-1)
      .rows.map((row) => row.map(String).join('|'));
  };
  await query(setup);
  const address = {
    'database.hostname': '127.0.0.1',
    'database.port': server.port,
    'database.user': 'postgres',
    'database.password': 'secret',
    'database.dbname': name,
  };
  return { query, address, url: `jdbc:postgresql://127.0.0.1:${server.port}/${name}` };
}

/** The database is empty again after the test. */
export async function mariadb(...setup: string[]) {
  const database = await mariadbServer();
  const query = (...statements: string[]) => sql(database, ...statements);
  onTestFinished(async () => void (await query('DROP DATABASE shop', 'CREATE DATABASE shop CHARACTER SET utf8mb4')));
  await query('SELECT 1', ...setup);
  return {
    query,
    address: { 'connection.url': database.url.replace('app:secret@', ''), 'connection.user': 'app', 'connection.password': 'secret' },
  };
}

/** The sources of an index by ID. */
export async function documents(index: string) {
  await request(await search(), 'POST', `/${index}/_refresh`);
  const { hits } = parseJson(await request(await search(), 'GET', `/${index}/_search`));
  return Object.fromEntries((hits?.hits ?? []).map((hit) => [hit['_id'], hit['_source']]));
}

export const post = async (config, name = `connector-${++count}`) =>
  JSON.parse(await request(await worker(), 'POST', '/connectors', { name, config }));

/** Runs a connector until the end of the test, when no task may have failed, and no option may be unknown. */
export async function run(config) {
  const { child } = await worker();
  const logged = child.output.length;
  const { name, message } = await post({ 'tasks.max': 1, ...config });
  expect(message).toBeUndefined();
  onTestFinished(async ({ task }) => {
    const log = child.output.slice(logged);
    if (task.result?.state === 'fail') console.error(log);
    const trace = await pauseAndFindTrace(await worker(), name);
    await request(await worker(), 'DELETE', `/connectors/${name}`);
    expect(trace).toBeUndefined();
    expect(log.match(/.*is unknown.*/g)).toBeNull();
  });
}

/** The options of a list of transformations, each given by its alias. */
export function transforms(chain) {
  const options = Object.entries(chain).flatMap(([alias, own]) =>
    Object.entries(own).map(([name, value]) => [`transforms.${alias}.${name}`, value]),
  );
  return { transforms: Object.keys(chain).join(), ...Object.fromEntries(options) };
}

export const kafkas = (name: string) => `org.apache.kafka.connect.transforms.${name}`;
export const textKeys = { 'key.converter': 'org.apache.kafka.connect.storage.StringConverter' };
export const plainJson = { 'value.converter': JSON_CONVERTER, 'value.converter.schemas.enable': false };
export const avro = async (side = 'value') => ({
  [`${side}.converter`]: 'io.confluent.connect.avro.AvroConverter',
  [`${side}.converter.schema.registry.url`]: (await registry()).url,
});
const avroOptions = async () => ({
  registry: new SchemaRegistryClient({ urls: (await registry()).url }),
  long: 'auto',
  logicalTypes: 'none',
});

/** 2026-03-04 05:06:07 UTC, the time of all records that `produce` writes. */
export const TIME = Date.UTC(2026, 2, 4, 5, 6, 7);

/** Writes pairs of key and value: as Avro with these types of fields, or as JSON without them. */
export async function produce(topic: string, records, types?) {
  await using producer = new Producer({ bootstrapServers: (await broker()).bootstrapServers });
  const fields = Object.entries(types ?? {}).map(([name, type]) => ({ name, type, ...(Array.isArray(type) && { default: null }) }));
  const serializer = types && avroSerializer({ ...(await avroOptions()), schema: JSON.stringify({ type: 'record', name: 'Row', fields }) });
  for (const [key, value] of records)
    await producer.send({
      topic,
      key,
      timestamp: TIME,
      value: value && ((await serializer?.serialize(topic, value)) ?? JSON.stringify(value)),
    });
}

/** Waits for that many records of a topic with one partition. Avro and JSON are decoded, without the schema of JsonConverter. */
export async function consume(topic: string, wanted: number) {
  await using consumer = new Consumer({
    bootstrapServers: (await broker()).bootstrapServers,
    autoOffsetReset: 'earliest',
    allowAutoCreateTopics: false,
  });
  consumer.assign([{ topic, partition: 0 }]);
  const decoded = async (bytes, text) => {
    if (bytes?.[0] === 0) return avroDeserializer(await avroOptions()).deserialize(topic, bytes);
    const json = text?.startsWith('{') ? parseJson(text) : text;
    return json?.schema === undefined ? json : json.payload;
  };
  const records = [];
  while (records.length < wanted)
    for (const { key, keyText, value, valueText, headers } of await consumer.poll())
      records.push({
        key: await decoded(key, keyText),
        value: await decoded(value, valueText),
        headers: Object.fromEntries(headers.map((header) => [header.key, header.value && Buffer.from(header.value).toString()])),
      });
  return records;
}

export const pairs = async (topic: string, wanted: number) => (await consume(topic, wanted)).map(({ key, value }) => [key, value]);
