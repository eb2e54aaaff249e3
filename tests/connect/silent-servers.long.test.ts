/**
 * The server of each built-in connector goes silent, and later works again for new connections only. The connectors have their default
 * timeouts, so all tests run concurrently. Elasticsearch and the HTTP endpoint are mocks, and the other servers are real.
 */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as wait } from 'node:timers/promises';
import { startBroker } from '@millrace/broker';
import { startWorker } from '@millrace/connect';
import { elasticsearchSink } from '@millrace/connect-elasticsearch';
import { httpSink, httpSource } from '@millrace/connect-http';
import { mirrorSource } from '@millrace/connect-mirror';
import { mongoSink, mongoSource } from '@millrace/connect-mongodb';
import { debeziumMariadbSource } from '@millrace/connect-mysql';
import { postgresCdcSource } from '@millrace/connect-postgres';
import { redisSink, redisStreamSource } from '@millrace/connect-redis';
import { s3Sink } from '@millrace/connect-s3';
import { avroConverter } from '@millrace/connect-schema-registry';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { startRegistry } from '@millrace/schema-registry';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { titled } from '../compatibility/foreign-programs.js';
import { freePort } from '../processes/free-port.js';
import { BinlogServer, missingServer } from './binlog-server.js';
import { missingMongodb, MongodbServer } from './mongodb-server.js';
import { silentPlatform } from './opened-sink.js';
import { missingPostgres, PostgresServer } from './postgres-server.js';
import { request } from './requests.js';
import { startS3 } from './s3-server.js';
import { SilentProxy } from './silent-proxy.js';
import { workerProperties } from './worker-properties.js';

/** For a busy machine. A connector that hangs takes many minutes. */
const MARGIN_MS = 20_000;
const missingRedis = spawnSync('redis-server', ['--version']).status === 0 ? null : 'missing: redis-server';
const missing = missingPostgres ?? missingServer('mariadb') ?? missingMongodb ?? missingRedis;

const cleanups = [];
/** The values in each topic that a source writes. */
const produced = new Map<string, string>();
let broker, worker, producer, postgres, mariadb, mongodb, s3, redisPort, directory;

const until = (check, timeout) => vi.waitUntil(check, { timeout, interval: 250 });
const redis = (...command) => execFileSync('redis-cli', ['-p', String(redisPort), ...command], { encoding: 'utf8' });
const taskOf = async (name) => JSON.parse(await request(worker, 'GET', `/connectors/${name}/status`)).tasks?.[0] ?? {};
const json = { 'value.converter': 'JsonConverter', 'value.converter.schemas.enable': 'false' };

/** Responds to everything, and keeps the bodies. */
async function mockServer(respond) {
  const bodies = [];
  const server = createServer((incoming, response) => {
    void text(incoming).then((body) => {
      bodies.push(body);
      response.setHeader('content-type', 'application/json').end(JSON.stringify(respond(body)));
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  cleanups.push(() => server.close());
  return { port: server.address().port, read: () => bodies.join() };
}

async function postgresCapture(name, { port }) {
  const admin = await postgres.connect();
  await admin.query(`CREATE DATABASE ${name}`).finally(() => admin.end());
  const client = await postgres.connect(name);
  cleanups.push(() => client.end());
  await client.query('CREATE TABLE t (word text PRIMARY KEY)');
  const config = { ...postgres.options(name), 'connector.class': 'PostgresCdcSource', 'database.port': port, 'topic.prefix': name };
  delete config['connection.url'];
  const write = (word) => client.query('INSERT INTO t VALUES ($1)', [word]);
  return { port: postgres.port, config, topic: `${name}.public.t`, write, client };
}

/** The time until the trace shows the failure, and a function that prepares the server. */
const sinks = {
  http: [
    30_000,
    async (_name, { address }) => ({
      ...(await mockServer(() => ({}))),
      config: { 'connector.class': 'HttpSink', 'http.url': `http://${address}/` },
    }),
  ],
  elasticsearch: [
    60_000,
    async (_name, { address }) => ({
      ...(await mockServer((body) => ({ items: (body.match(/"word"/g) ?? []).map(() => ({ index: { status: 201 } })) }))),
      config: { 'connector.class': 'ElasticsearchSink', 'connection.url': `http://${address}` },
    }),
  ],
  s3: [
    60_000,
    (name, { address }) => ({
      port: Number(new URL(s3.config['store.url']).port),
      read: async () => JSON.stringify(await s3.read(`topics/${name}/`)),
      config: {
        ...s3.config,
        'connector.class': s3Sink.name,
        'store.url': `http://${address}`,
        'flush.size': '1',
        'format.class': 'JsonFormat',
      },
    }),
  ],
  redis: [
    30_000,
    (name, { address }) => ({
      port: redisPort,
      read: () => redis('XRANGE', name, '-', '+'),
      config: { 'connector.class': 'RedisSink', 'redis.uri': `redis://${address}`, 'redis.command': 'XADD' },
    }),
  ],
  // The driver connects again after 40 seconds, and then looks for a server for 30.
  mongodb: [
    70_000,
    (name, { address }) => ({
      port: Number(mongodb.host.split(':')[1]),
      read: async () => JSON.stringify(await mongodb.client.db('copy').collection(name).find().toArray()),
      config: { 'connector.class': mongoSink.name, 'connection.uri': `mongodb://${address}/?directConnection=true`, database: 'copy' },
    }),
  ],
};

const sources = {
  postgres: [45_000, postgresCapture],
  mariadb: [
    45_000,
    async (name, { port }) => {
      await mariadb.sql(`CREATE DATABASE ${name}; CREATE TABLE ${name}.t (word varchar(20) PRIMARY KEY)`);
      const config = {
        ...mariadb.options,
        'database.port': port,
        'topic.prefix': name,
        'database.include.list': name,
        'schema.history.internal.kafka.bootstrap.servers': broker.bootstrapServers,
        'schema.history.internal.kafka.topic': 'history',
      };
      return {
        port: mariadb.port,
        config,
        topic: `${name}.${name}.t`,
        write: (word) => mariadb.sql(`INSERT INTO ${name}.t VALUES ('${word}')`),
      };
    },
  ],
  mongodb: [
    45_000,
    async (name, { address }) => ({
      port: Number(mongodb.host.split(':')[1]),
      topic: `${name}.t`,
      write: (word) => mongodb.client.db(name).collection('t').insertOne({ word }),
      config: {
        ...(await mongodb.fromNow()),
        'connector.class': mongoSource.name,
        'connection.uri': `mongodb://${address}/?directConnection=true`,
        database: name,
      },
    }),
  ],
  redis: [
    31_000,
    (name, { address }) => ({
      port: redisPort,
      topic: name,
      write: (word) => redis('XADD', name, '*', 'word', word),
      config: { 'connector.class': 'RedisStreamSource', 'redis.uri': `redis://${address}`, 'redis.stream.name': name },
    }),
  ],
  http: [
    32_000,
    async (name, { address }) => {
      const items = [];
      const config = { 'connector.class': 'HttpSource', topic: name, 'http.url': `http://${address}/`, 'offset.pointer': '/id' };
      const write = (word) => items.push({ id: items.length, word });
      return { ...(await mockServer(() => items)), topic: name, write, config: { ...config, 'poll.interval.ms': '1000' } };
    },
  ],
};

/** Starts a connector behind a proxy, and waits for its first record. */
async function start(name, prepare) {
  const proxy = await SilentProxy.start();
  cleanups.push(() => proxy.close());
  const given = await prepare(name, proxy);
  proxy.target = given.port;
  const write = given.write ?? ((word) => producer.send({ topic: name, key: word, value: JSON.stringify({ word }) }));
  const read = given.topic === undefined ? given.read : () => produced.get(given.topic) ?? '';
  const delivered = (word, timeout) => until(async () => (await read()).includes(word), timeout + MARGIN_MS);
  await write('first');
  const config = { ...json, ...(given.write === undefined && { topics: name }), ...given.config };
  expect(await request(worker, 'PUT', `/connectors/${name}/config`, config)).not.toContain('error_code');
  await delivered('first', 30_000);
  return { ...given, proxy, write, delivered };
}

async function traceOf(name, pattern, timeout) {
  await until(async () => pattern.test((await taskOf(name)).trace ?? ''), timeout + MARGIN_MS);
  const { state, trace } = await taskOf(name);
  expect(state).toBe('RUNNING');
  return trace;
}

vi.setConfig({ maxConcurrency: Infinity });

describe.skipIf(missing !== null).concurrent(titled('a silent server', missing), () => {
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'millrace-silent-'));
    [postgres, mariadb, mongodb, s3] = [
      await PostgresServer.start(),
      await BinlogServer.start('mariadb'),
      await MongodbServer.start(),
      await startS3(),
    ];
    redisPort = await freePort();
    const server = spawn('redis-server', ['--port', String(redisPort), '--bind', '127.0.0.1', '--save', ''], { stdio: 'ignore' });
    cleanups.push(() => server.kill('SIGKILL'));
    broker = await startBroker({ properties: { 'group.initial.rebalance.delay.ms': 0 } });
    const { bootstrapServers } = broker;
    producer = new Producer({ bootstrapServers });
    const { 'group.id': _group, ...alone } = workerProperties(bootstrapServers);
    worker = await startWorker({
      platform: silentPlatform,
      properties: { ...alone, 'offset.storage.file.filename': join(directory, 'offsets') },
      connectors: [
        ...[httpSink, elasticsearchSink, s3Sink, redisSink, mongoSink],
        ...[postgresCdcSource, debeziumMariadbSource, mongoSource, redisStreamSource, httpSource, mirrorSource],
      ],
      converters: [avroConverter],
    });
    const consumer = new Consumer({ bootstrapServers, groupId: 'test', autoOffsetReset: 'earliest', metadataMaxAgeMs: 1_000 });
    consumer.subscribe({ pattern: /from_.*/ });
    void consumer.run({
      eachMessage: ({ topic, message }) => void produced.set(topic, (produced.get(topic) ?? '') + String(message.value)),
    });
    cleanups.push(() => Promise.all([consumer.close(), producer.close()]));
  });

  afterAll(async () => {
    await worker?.stop();
    for (const cleanup of cleanups) await cleanup();
    await Promise.all([postgres?.remove(), mariadb?.remove(), mongodb?.remove(), s3?.remove(), broker?.stop()]);
    rmSync(directory, { recursive: true });
  });

  test.each(Object.keys(sinks))('is noticed by the %s sink, which then writes again', async (kind) => {
    const [name, [noticeMs, prepare]] = [`to_${kind}`, sinks[kind]];
    const { proxy, write, delivered } = await start(name, prepare);
    proxy.silence();
    await write('second');
    await traceOf(name, /trying again after/, noticeMs);
    proxy.recover();
    await delivered('second', noticeMs);
    await until(async () => (await taskOf(name)).trace === undefined, MARGIN_MS);
  });

  test.each(Object.keys(sinks))('does not hold up a restart of the %s sink', async (kind) => {
    const name = `restarted_${kind}`;
    const { proxy, write, delivered } = await start(name, async (...given) => {
      const prepared = await sinks[kind][1](...given);
      return { ...prepared, config: { ...prepared.config, ...(kind === 'redis' && { 'redis.timeout': '600' }) } };
    });
    proxy.silence();
    await write('second');
    await wait(2_000);
    proxy.recover();
    await request(worker, 'POST', `/connectors/${name}/tasks/0/restart`);
    await delivered('second', 0);
  });

  test.each(Object.keys(sources))('is named in the trace of the %s source, which then reads again', async (kind) => {
    const [name, [noticeMs, prepare]] = [`from_${kind}`, sources[kind]];
    const { proxy, write, delivered } = await start(name, prepare);
    proxy.silence();
    await write('second');
    expect(await traceOf(name, /again after/, noticeMs)).toContain(proxy.address);
    proxy.recover();
    await delivered('second', noticeMs);
    await until(async () => (await taskOf(name)).trace === undefined, MARGIN_MS);
  });

  test('is noticed by a PostgreSQL source that has lost its connections while new ones work', async () => {
    const { proxy, write, delivered } = await start('from_lost', postgresCapture);
    proxy.silence();
    proxy.recover();
    await write('second');
    await delivered('second', 45_000);
  });

  test('is not assumed while the server of a capture is idle, or waits for a transaction', async () => {
    const { proxy, client, write, delivered } = await start('from_slow', postgresCapture);
    await wait(3_000);
    const { connectionCount } = proxy;
    await wait(35_000);
    expect(proxy.connectionCount).toBe(connectionCount);
    // The snapshot of the next start needs a new slot, which waits for open transactions.
    await client.query("BEGIN; INSERT INTO t VALUES ('second')");
    await request(worker, 'PATCH', '/connectors/from_slow/config', { 'snapshot.mode': 'always' });
    for (let second = 0; second < 60; second++) expect(await wait(1_000).then(() => taskOf('from_slow'))).not.toHaveProperty('trace');
    await client.query('COMMIT').then(() => write('third'));
    await delivered('third', 0);
  });

  test('is noticed by the S3 sink in the middle of a response', async () => {
    const store = createServer((_incoming, response) => void response.writeHead(200, { 'content-length': 100 }).write('{'));
    await once(store.listen(0, '127.0.0.1'), 'listening');
    cleanups.push(() => store.close().closeAllConnections());
    const { config } = sinks.s3[1]('stalled', { address: `127.0.0.1:${store.address().port}` });
    await producer.send({ topic: 'stalled', value: '{}' });
    await request(worker, 'PUT', '/connectors/stalled/config', { ...json, ...config, topics: 'stalled' });
    await traceOf('stalled', /trying again after/, 60_000);
  });

  test('does not stop MirrorMaker', async () => {
    const { proxy, write, delivered } = await start('from_kafka', async (name, { address }) => {
      const port = await freePort();
      const source = await startBroker({ port, properties: { 'advertised.listeners': `PLAINTEXT://${address}` } });
      const writer = new Producer({ bootstrapServers: address });
      cleanups.unshift(() => writer.close().then(() => source.stop()));
      const config = {
        'connector.class': mirrorSource.name,
        'source.cluster.alias': name,
        'source.cluster.bootstrap.servers': address,
        'target.cluster.bootstrap.servers': broker.bootstrapServers,
        'replication.factor': '1',
        'offset-syncs.topic.replication.factor': '1',
        'key.converter': 'ByteArrayConverter',
        'value.converter': 'ByteArrayConverter',
      };
      return { port, config, topic: `${name}.t`, write: (value) => writer.send({ topic: 't', value }) };
    });
    proxy.silence();
    await wait(10_000);
    proxy.recover();
    await write('second');
    await delivered('second', 45_000);
  });

  test('is noticed by a converter that needs its registry', async () => {
    const registry = await startRegistry({
      properties: {
        'kafkastore.bootstrap.servers': broker.bootstrapServers,
        'kafkastore.timeout.ms': '30000',
        'kafkastore.topic.replication.factor': '1',
        listeners: 'http://127.0.0.1:0',
      },
    });
    const proxy = Object.assign(await SilentProxy.start(), { target: Number(new URL(registry.url).port) });
    cleanups.push(() => (proxy.close(), registry.stop()));
    proxy.silence();
    const file = join(directory, 'lines');
    writeFileSync(file, 'first\n');
    const avro = { 'value.converter': avroConverter.name, 'value.converter.schema.registry.url': `http://${proxy.address}` };
    await request(worker, 'PUT', '/connectors/avro/config', { 'connector.class': 'FileStreamSource', file, topic: 'from_file', ...avro });
    await traceOf('avro', /^Waiting: the converter/, 30_000);
    proxy.recover();
    await until(() => produced.get('from_file')?.includes('first'), 30_000 + MARGIN_MS);
  });
});
