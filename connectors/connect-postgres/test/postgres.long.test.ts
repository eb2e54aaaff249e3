/** Changes of a real PostgreSQL server as records, and records as rows. */
import { startBroker, type RunningBroker } from '@millrace/broker';
import { startWorker, type RunningWorker } from '@millrace/connect';
import { postgresCdcSource, postgresSink } from '../src/index.js';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import type { Client } from 'pg';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { titled } from '@millrace/tests/compatibility/foreign-programs.js';
import { missingPostgres, PostgresServer } from '@millrace/tests/connect/postgres-server.js';
import { workerProperties } from '@millrace/tests/connect/worker-properties.js';
import { allowLoggedErrors } from '@millrace/tests/settings/logged-errors.js';

describe.skipIf(missingPostgres !== null)(titled('PostgreSQL', missingPostgres), () => {
  let server: PostgresServer;
  let broker: RunningBroker;
  let worker: RunningWorker;
  let client: Client;

  beforeAll(async () => {
    [server, broker] = await Promise.all([PostgresServer.start(), startBroker()]);
    client = await server.connect();
    worker = await start();
  });
  afterAll(async () => {
    await worker?.stop();
    await client?.end();
    await Promise.all([server?.remove(), broker?.stop()]);
  });

  const start = (): Promise<RunningWorker> =>
    startWorker({
      properties: { ...workerProperties(broker.bootstrapServers), 'key.converter': 'JsonConverter', 'value.converter': 'JsonConverter' },
      connectors: [postgresCdcSource, postgresSink],
    });

  async function configure(name: string, config: Record<string, string>): Promise<void> {
    const response = await fetch(`${worker.url}/connectors/${name}/config`, {
      method: 'PUT',
      body: JSON.stringify({ ...server.options('postgres'), ...config }),
    });
    if (!response.ok) throw new Error(await response.text());
  }

  interface Envelope {
    readonly op: string;
    readonly before: Record<string, unknown> | null;
    readonly after: Record<string, unknown> | null;
  }

  /** Reads the records of a topic: key and value without their schemas. */
  async function read(topic: string, count: number): Promise<[unknown, Envelope | null][]> {
    const consumer = new Consumer({
      bootstrapServers: broker.bootstrapServers,
      groupId: `${topic}-${count}`,
      enableAutoCommit: false,
      autoOffsetReset: 'earliest',
    });
    consumer.subscribe(topic);
    const found: [unknown, Envelope | null][] = [];
    const payload = (text: string | null): unknown => (text === null ? null : (JSON.parse(text) as { readonly payload: unknown }).payload);
    while (found.length < count)
      for (const { keyText, valueText } of await consumer.poll()) found.push([payload(keyText), payload(valueText) as Envelope]);
    await consumer.close();
    return found;
  }

  const summary = ([key, value]: [unknown, Envelope | null]): unknown => [key, value?.op, value?.before, value?.after];

  test('captures rows, and then changes in the order of their transactions, through a change of the table', async () => {
    await client.query('CREATE TABLE items (id int PRIMARY KEY, name text)');
    await client.query("INSERT INTO items VALUES (1, 'one'), (2, 'two')");
    await configure('items', {
      'connector.class': 'PostgresCdcSource',
      'topic.prefix': 'shop',
      'table.include.list': 'public\\.items',
      'slot.name': 'items',
      'publication.name': 'items',
    });
    expect((await read('shop.public.items', 2)).map(summary)).toEqual([
      [{ id: 1 }, 'r', null, { id: 1, name: 'one' }],
      [{ id: 2 }, 'r', null, { id: 2, name: 'two' }],
    ]);

    await client.query("UPDATE items SET name = 'uno' WHERE id = 1");
    await client.query('DELETE FROM items WHERE id = 2');
    await client.query('UPDATE items SET id = 3 WHERE id = 1');
    await client.query('ALTER TABLE items ADD COLUMN price numeric(6, 2)');
    await client.query("INSERT INTO items VALUES (4, 'four', 4.5)");
    expect((await read('shop.public.items', 9)).slice(2).map(summary)).toEqual([
      [{ id: 1 }, 'u', null, { id: 1, name: 'uno' }],
      [{ id: 2 }, 'd', { id: 2, name: null }, null],
      [{ id: 2 }, undefined, undefined, undefined],
      [{ id: 1 }, 'd', { id: 1, name: null }, null],
      [{ id: 1 }, undefined, undefined, undefined],
      [{ id: 3 }, 'c', null, { id: 3, name: 'uno' }],
      [{ id: 4 }, 'c', null, { id: 4, name: 'four', price: 'AcI=' }],
    ]);
  });

  test('gives each connector its own slot, keeps the tables of both published, and refuses a slot that is taken', async () => {
    allowLoggedErrors(/^a task has failed \(connector=intruder .*the slot is in use by/);
    await client.query('CREATE TABLE lefts (id int PRIMARY KEY); CREATE TABLE rights (id int PRIMARY KEY)');
    await client.query('INSERT INTO lefts VALUES (1); INSERT INTO rights VALUES (1)');
    const capture = (name: string, table: string, more: Record<string, string> = {}): Promise<void> =>
      configure(name, { 'connector.class': 'PostgresCdcSource', 'topic.prefix': 'two', 'table.include.list': `public.${table}`, ...more });
    await Promise.all([capture('a-side', 'lefts'), capture('A.side', 'rights')]);
    await Promise.all([read('two.public.lefts', 1), read('two.public.rights', 1)]);
    await client.query('INSERT INTO lefts VALUES (2); INSERT INTO rights VALUES (2)');
    for (const table of ['lefts', 'rights'])
      expect((await read(`two.public.${table}`, 2)).map(([, value]) => value?.op)).toEqual(['r', 'c']);

    const { rows } = await client.query<{ name: string }>(
      "SELECT slot_name AS name FROM pg_replication_slots WHERE slot_name ~ '^millrace_a_side_[0-9a-f]{8}$'",
    );
    expect(rows).toHaveLength(2);
    await capture('intruder', 'lefts', { 'slot.name': rows[0]!.name });
    const status = async (): Promise<string> => (await fetch(`${worker.url}/connectors/intruder/status`)).text();
    await expect.poll(status).toContain(`the slot is in use by '${rows[0]!.name}'`);
    await expect(capture('wrong', 'lefts', { 'slot.name': 'My-Slot' })).rejects.toThrow('small letters, digits and underscores');
  });

  /** Starts connectors that copy one table to the database `copy`. */
  async function replicate(table: string, more: Record<string, string> = {}): Promise<Client> {
    const { rowCount } = await client.query("SELECT FROM pg_database WHERE datname = 'copy'");
    if (rowCount === 0) await client.query('CREATE DATABASE copy');
    await configure(`${table}-source`, {
      'connector.class': 'PostgresCdcSource',
      'topic.prefix': 'copied',
      'table.include.list': `public\\.${table}`,
      'slot.name': table,
      'publication.name': table,
    });
    await configure(`${table}-sink`, {
      'connector.class': 'PostgresSink',
      topics: `copied.public.${table}`,
      ...server.options('copy'),
      ...more,
    });
    return server.connect('copy');
  }

  const rowsOf = async (from: Client, table: string): Promise<unknown[]> => {
    const { rows } = await from.query<{ row: string }>(`SELECT t::text AS row FROM ${table} t ORDER BY id`).catch(() => ({ rows: [] }));
    return rows.map(({ row }) => row);
  };

  test('copies values of all types without a loss', async () => {
    const definition = `
      CREATE TYPE mood AS ENUM ('good', 'bad');
      CREATE TABLE types (
        id bigint PRIMARY KEY, flag boolean, small smallint, big bigint, single real, double double precision, price numeric(20, 4),
        number numeric, name text, code char(5), data bytea, day date, clock time, clock_zone timetz, moment timestamp, moment_ms timestamp(3),
        instant timestamptz, span interval, document json, tree jsonb, uid uuid, numbers int[], names text[], address inet, feeling mood,
        large text
      )`;
    await client.query(definition);
    await client.query(`INSERT INTO types VALUES
      (9223372036854775807, true, -32768, -9223372036854775808, 1.5e-7, 0.1, -12345678.9000, 3.14159265358979323846264338327950288, 'ž "quoted" \\ {}
', 'ab', '\\x00ff10', '2024-02-29', '23:59:59.999999', '01:02:03+05:30', '2024-02-29 12:34:56.123456', '1969-12-31 23:59:59.999',
       '2024-02-29 12:34:56.123456+02', '1 year 2 mons -3 days 04:05:06.7', '{"a" : 12345678901234567890}', '{"b": [1.10, null]}',
       '6f1c2b0e-2c1a-4d7c-9d3a-0123456789ab', '{1,NULL,3}', '{"a,b","c\\"d",NULL}', '10.0.0.0/8', 'bad', NULL),
      (1, false, 0, 0, 0, 0, 0, 0, '', '', '', '0044-03-15 BC', '00:00', '00:00Z', '0044-03-15 01:02:03.5 BC', '1900-01-01',
       'infinity', '0', 'true', '"text"', NULL, '{}', '{}', '::1', 'good', NULL),
      (2, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 'infinity', NULL, NULL, '-infinity', 'infinity', NULL, NULL, NULL,
       NULL, NULL, NULL, NULL, NULL, NULL, NULL)`);
    // Too large to be logged with every update, and random so that it cannot be compressed.
    const large = `(SELECT string_agg(md5(i::text), '') FROM generate_series(1, 1000) i)`;
    await client.query(`INSERT INTO types (id, large) VALUES (3, ${large})`);
    await client.query('CREATE DATABASE copy');
    const copy = await server.connect('copy');
    await copy.query(definition);
    await copy.end();

    const target = await replicate('types');
    await expect.poll(() => rowsOf(target, 'types')).toEqual(await rowsOf(client, 'types'));
    await client.query("UPDATE types SET name = 'changed'");
    await client.query('DELETE FROM types WHERE id = 1');
    const expected = await rowsOf(client, 'types');
    expect(expected).toHaveLength(3);
    await expect.poll(() => rowsOf(target, 'types')).toEqual(expected);
    await target.end();
  });

  test('creates tables and adds columns, and leaves out rows that the database refuses', async () => {
    await client.query('CREATE TABLE people (id int, region text, name text, PRIMARY KEY (region, id))');
    await client.query("INSERT INTO people VALUES (1, 'eu', 'Ada'), (1, 'us', 'Bob')");
    const target = await replicate('people', { 'errors.tolerance': 'all' });
    await expect.poll(() => rowsOf(target, 'people')).toEqual(await rowsOf(client, 'people'));
    await target.query("ALTER TABLE people ADD CHECK (name <> 'poison')");
    await client.query('ALTER TABLE people ADD COLUMN born date');
    await client.query(
      "INSERT INTO people SELECT i, 'eu', CASE i WHEN 50 THEN 'poison' ELSE 'name' END, '2000-01-01' FROM generate_series(2, 100) i",
    );
    await client.query("UPDATE people SET region = 'uk' WHERE id = 7");
    const expected = (await rowsOf(client, 'people')).filter((row) => !String(row).includes('poison'));
    await expect.poll(() => rowsOf(target, 'people')).toEqual(expected);
    await target.end();
  });

  test('empties a table behind ExtractNewRecordState only with truncate.enabled', async () => {
    allowLoggedErrors(/the source table was truncated/);
    await client.query('CREATE TABLE flat (id int PRIMARY KEY); INSERT INTO flat VALUES (1)');
    const unwrap = { transforms: 'row', 'transforms.row.type': 'io.debezium.transforms.ExtractNewRecordState', 'errors.tolerance': 'all' };
    const target = await replicate('flat', unwrap);
    await expect.poll(() => rowsOf(target, 'flat')).toEqual(['(1)']);
    await client.query('TRUNCATE flat; INSERT INTO flat VALUES (2)');
    const status = async () => (await fetch(`${worker.url}/connectors/flat-sink/status`)).text();
    await expect.poll(status).toMatch(/FAILED.*truncate.enabled=true.*truncate.enabled=false/);
    expect(await rowsOf(target, 'flat')).toEqual(['(1)']);
    await (await replicate('flat', { ...unwrap, 'truncate.enabled': 'true' })).end();
    await expect.poll(() => rowsOf(target, 'flat')).toEqual(['(2)']);
    await target.end();
  });

  test('advances the slot of a source without records, and names it for the deletion', async () => {
    await client.query('CREATE TABLE quiet (id int PRIMARY KEY); CREATE TABLE busy (id int)');
    await configure('quiet', {
      'connector.class': 'PostgresCdcSource',
      'topic.prefix': 'quiet',
      'table.include.list': 'public.quiet',
      'slot.name': 'quiet',
      'status.update.interval.ms': '100',
    });
    const slotsAfter = async (lsn: string) =>
      (await client.query("SELECT FROM pg_replication_slots WHERE slot_name = 'quiet' AND confirmed_flush_lsn > $1", [lsn])).rowCount;
    await expect.poll(() => slotsAfter('0/0')).toBe(1);
    const [{ lsn }] = (await client.query('INSERT INTO busy VALUES (1) RETURNING pg_current_wal_insert_lsn() AS lsn')).rows;
    await expect.poll(() => slotsAfter(lsn)).toBe(1);
    const { cleanup } = await (await fetch(`${worker.url}/connectors/quiet/cleanup`)).json();
    expect(cleanup).toContain("SELECT pg_drop_replication_slot('quiet')");
    expect((await fetch(`${worker.url}/connectors/quiet`, { method: 'DELETE' })).status).toBe(204);
    expect(await slotsAfter(lsn)).toBe(1);
  });

  test('writes JSON without schemas, with the coordinates in Kafka as the key', async () => {
    const producer = new Producer({ bootstrapServers: broker.bootstrapServers });
    await producer.sendBatch('events', [{ value: '{"user": "ada", "size": 1}' }, { value: '{"user": "bob", "size": 1.5, "tags": ["a"]}' }]);
    await producer.close();
    await configure('events', {
      'connector.class': 'PostgresSink',
      topics: 'events',
      'pk.mode': 'kafka',
      'value.converter': 'JsonConverter',
      'value.converter.schemas.enable': 'false',
    });
    const rows = async (): Promise<unknown> =>
      (await client.query('SELECT "user", size, tags, __connect_offset AS at FROM events ORDER BY at').catch(() => null))?.rows;
    await expect.poll(rows).toEqual([
      { user: 'ada', size: '1', tags: null, at: '0' },
      { user: 'bob', size: '1.5', tags: ['a'], at: '1' },
    ]);
  });
});
