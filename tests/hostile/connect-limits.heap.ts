/** Connect and its connectors at their default limits. Only `small-heap.config.ts` runs this file. */
import { startBroker } from '@millrace/broker';
import { decimalSchema, defineSource, schemaOf, startWorker, structOf } from '@millrace/connect';
import { JsonData } from '@millrace/connect/internal';
import { testSource } from '@millrace/connect/testing';
import { elasticsearchSink } from '@millrace/connect-elasticsearch';
import { mongoSink, mongoSource } from '@millrace/connect-mongodb';
import { postgresCdcSource } from '@millrace/connect-postgres';
import { s3Sink } from '@millrace/connect-s3';
import { nodePlatform } from '@millrace/platform';
import { JsonNumber } from '@millrace/text';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { titled } from '../compatibility/foreign-programs.js';
import { missingMongodb, MongodbServer } from '../connect/mongodb-server.js';
import { openSink, recordsOf, silentPlatform } from '../connect/opened-sink.js';
import { missingPostgres, PostgresServer } from '../connect/postgres-server.js';
import { request } from '../connect/requests.js';
import { startS3 } from '../connect/s3-server.js';
import { driveSink, driveSource, sql, startSqlite, typedRecord } from '../connect/sql-database.js';
import { workerProperties } from '../connect/worker-properties.js';
import { MEBIBYTE } from './process-memory.js';
import { serve } from './http-server.js';
import { times } from './small-heap.js';

test('a worker pauses a source when 10,000 records wait for Kafka', async () => {
  const counts = { read: 0, written: 0, waiting: 0 };
  const record = { topic: 'many', value: 'a', sourcePartition: null, sourceOffset: null, onDone: () => counts.written++ };
  async function* read() {
    for (; counts.read < 33_000; counts.read += 11_000) {
      counts.waiting = Math.max(counts.waiting, counts.read - counts.written);
      yield times(11_000, () => record);
    }
  }
  await using broker = await startBroker({ logLevel: 'silent' });
  const connectors = [defineSource({ name: 'Many', version: '1', options: {}, read })];
  await using worker = await startWorker({ connectors, properties: workerProperties(broker.bootstrapServers) });
  await request(worker, 'PUT', '/connectors/many/config', { 'connector.class': 'Many' });
  await expect.poll(() => counts.written).toBe(33_000);
  expect(counts.waiting).toBeLessThanOrEqual(10_000);
});

test('a converter limits the scale and the exponent of a decimal', () => {
  const json = new JsonData({ isNumeric: true, usesDefaults: true });
  const read = (scale: number, payload: string) =>
    json.fromJson(decimalSchema(scale), payload.startsWith('"') ? JSON.parse(payload) : new JsonNumber(payload));
  expect([read(16_383, '"AQ=="'), read(-16_383, '"AQ=="')]).toEqual([`0.${'0'.repeat(16_382)}1`, `1${'0'.repeat(16_383)}`]);
  for (const scale of [16_384, -16_384]) expect(() => read(scale, '"AQ=="')).toThrow('beyond ±16383');
  expect([read(0, '1e1000'), read(1000, '1e-1000')]).toEqual([`1${'0'.repeat(1000)}`, `0.${'0'.repeat(999)}1`]);
  for (const number of ['1e1001', '1e-1001']) expect(() => read(1001, number)).toThrow('outside the range of a Decimal');
});

test('a SQL sink limits the scale of a decimal', async () => {
  const database = await startSqlite();
  onTestFinished(() => database.server.remove());
  await sql(database, 'CREATE TABLE decimals (id int PRIMARY KEY, n text)');
  const sink = await driveSink(database, 'decimals');
  const schema = schemaOf('struct', { name: 'io.debezium.data.VariableScaleDecimal' });
  await sink.put(...[16_383, 16_384, 2e9].map((scale, id) => typedRecord(id, { n: [schema, { scale, value: Uint8Array.of(1) }] })));
  expect(await sql(database, 'SELECT id, length(n) FROM decimals')).toEqual(['0|16385']);
  expect(sink.skipped).toEqual([expect.stringContaining('scale 16384'), expect.stringContaining('scale 2000000000')]);
});

test('the polling SQL source ends a batch at 16 MiB', async () => {
  const database = await startSqlite();
  onTestFinished(() => database.server.remove());
  await sql(database, 'CREATE TABLE wide (id int PRIMARY KEY)', `INSERT INTO wide VALUES (${times(70, Number).join('), (')})`);
  const query = `SELECT id, hex(zeroblob(${MEBIBYTE / 4})) AS body FROM wide`;
  const sizes: number[] = [];
  const records = await driveSource(database, { mode: 'bulk', query, 'topic.prefix': 'wide' }).poll(async ({ length }) =>
    sizes.push(length),
  );
  expect([records.length, Math.max(...sizes)]).toEqual([70, 32]);
});

test('the Elasticsearch sink writes the documents beyond 16 MiB that wait after a conflict', async () => {
  const written: string[] = [];
  const url = await serve(async (asked, response) => {
    const lines = Buffer.concat(await asked.toArray())
      .toString()
      .split('\n');
    const actions = asked.url!.includes('_bulk')
      ? lines.filter((line) => line.startsWith('{"index"')).map((line) => JSON.parse(line).index)
      : [];
    written.push(...actions.filter(({ version }) => Number(version) >= 99).map(({ _id }) => _id));
    const conflict = { status: 409, error: { type: 'version_conflict_engine_exception', reason: 'current version [99] is higher' } };
    const items = actions.map(({ version }) => ({ index: Number(version) >= 99 ? { status: 200 } : conflict }));
    response.setHeader('content-type', 'application/json').end(JSON.stringify({ items }));
  });
  const { task } = await openSink(elasticsearchSink, { 'connection.url': url, 'schema.ignore': 'true' });
  const records = recordsOf(
    't',
    times(17, () => ({ text: 'x'.repeat(MEBIBYTE - 1000) })),
    (offset) => ({ key: `k${offset}` }),
  );
  await task.put(records.slice(0, 16));
  expect(written).toEqual([]);
  await task.put(records.slice(16));
  expect(written).toEqual(['k0']);
});

test('the S3 sink limits the digits of a decimal in Parquet', async () => {
  const s3 = await startS3();
  onTestFinished(() => s3.remove());
  const { task, skipped } = await openSink(s3Sink, { ...s3.config, 'format.class': 'ParquetFormat', 'flush.size': '1' });
  const decimal = (digits: number) => ({ ...decimalSchema(0), parameters: { scale: '0', 'connect.decimal.precision': String(digits) } });
  const value = { n: '9'.repeat(1000) };
  await task.put(recordsOf('t', [value, value], (offset) => ({ valueSchema: structOf({ n: decimal(1000 + offset) }) })));
  expect(task.preCommit!('t', 0, 2)).toBe(2);
  expect(skipped).toEqual([expect.stringContaining('offset 1: value.n has the precision 1001')]);
});

describe.skipIf(missingPostgres !== null)(titled('change data capture', missingPostgres), () => {
  let server: PostgresServer;
  let client;
  beforeAll(async () => {
    server = await PostgresServer.start();
    client = await server.connect();
    await client.query('CREATE TABLE signals (id serial PRIMARY KEY, type text, data text)');
  });
  afterAll(async () => {
    await client?.end();
    await server?.remove();
  });

  async function capture(table: string, more: object = {}) {
    const log: string[] = [];
    const platform = nodePlatform({ log: { level: 'info', write: (line) => log.push(line) } });
    const own = { 'topic.prefix': 'shop', 'slot.name': table, 'table.include.list': `public.${table}` };
    const source = await testSource(postgresCdcSource, { ...server.options('postgres'), ...own, ...more }, { platform });
    onTestFinished(() => source.stop());
    return { source, log };
  }

  test('passes on more rows and changes than fit into the heap', async () => {
    const rows = (from: number) => `SELECT generate_series(${from}, ${from + 299}) AS id, repeat('x', ${MEBIBYTE}) AS body`;
    await client.query(`CREATE TABLE wide AS ${rows(0)}; ALTER TABLE wide ADD PRIMARY KEY (id)`);
    const { source } = await capture('wide');
    const ids: number[] = [];
    for (let count = 0; count < 600; count++) {
      ids.push((await source.take(1))[0].value.after.id);
      if (count === 0) await client.query(`INSERT INTO wide ${rows(300)}`);
    }
    expect(ids).toEqual(times(600, Number));
  });

  test('skips a signal that is too long, and one for which too many snapshots wait', async () => {
    await client.query('CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1)');
    const { source, log } = await capture('t', { 'signal.data.collection': 'public.signals' });
    await source.take(1);
    const signal = (type: string, data: string) => client.query('INSERT INTO signals (type, data) VALUES ($1, $2)', [type, data]);
    for (const length of [65_536, 65_537]) await signal('log', `{"message":"of ${length}"}`.padEnd(length));
    await signal('pause-snapshot', '{}');
    const snapshot = JSON.stringify({ 'data-collections': ['public.t'], 'additional-condition': 'true'.padEnd(65_000) });
    for (let count = 0; count < 5; count++) await signal('execute-snapshot', snapshot);
    await client.query('INSERT INTO t VALUES (2)');
    expect(await source.take(1)).toMatchObject([{ value: { after: { id: 2 } } }]);
    expect(log.join().match(/of 6553\d|at most 65536 characters|too many snapshots wait/g)).toEqual([
      'of 65536',
      'at most 65536 characters',
      'too many snapshots wait',
    ]);
  });
});

describe.skipIf(missingMongodb !== null)(titled('the connectors for MongoDB', missingMongodb), () => {
  let server: MongodbServer;
  beforeAll(async () => void (server = await MongodbServer.start()));
  afterAll(() => server?.remove());

  test('refuse a document above 16 MiB or 200 levels', async () => {
    const { task, skipped } = await openSink(mongoSink, { 'connection.uri': server.uri, database: 'shop', 'errors.tolerance': 'all' });
    const nested = (levels: number) => `${'{a:'.repeat(levels)}1${'}'.repeat(levels)}`;
    // The server itself refuses more than 180 levels.
    await task.put(
      recordsOf('items', [{ a: 'x'.repeat(16 * MEBIBYTE - 1000) }, nested(170), { a: 'x'.repeat(16 * MEBIBYTE) }, nested(201)]),
    );
    expect(await server.client.db('shop').collection('items').countDocuments()).toBe(2);
    expect(skipped).toEqual([expect.stringContaining('16 MiB'), expect.stringContaining('200 levels')]);
  });

  test('pass on more events than fit into the heap, and fail at one above 16 MiB', async () => {
    const config = { 'connection.uri': server.uri, database: 'shop', collection: 'events', 'change.stream.full.document': 'updateLookup' };
    await using source = await testSource(mongoSource, { ...config, ...(await server.fromNow()) }, { platform: silentPlatform });
    const events = server.client.db('shop').collection('events');
    for (let id = 0; id < 20; id++) await events.insertOne({ _id: id, a: 'x'.repeat(15 * MEBIBYTE) });
    for (let id = 0; id < 20; id++) expect((await source.take(1))[0].value.length).toBeGreaterThan(15 * MEBIBYTE);
    // The event has the new value twice.
    await events.updateOne({ _id: 0 }, { $set: { a: 'y'.repeat(9 * MEBIBYTE) } });
    await expect(source.take(1)).rejects.toThrow('An event has more than 16 MiB');
  });
});
