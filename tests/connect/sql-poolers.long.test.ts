/** The connectors for PostgreSQL behind PgBouncer. Every setting of the server that shapes values differs from what they need. */
import { postgresCdcSource } from '@millrace/connect-postgres';
import { beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { titled } from '../compatibility/foreign-programs.js';
import { missingPgbouncer, startPgbouncer } from './pgbouncer.js';
import { missingPostgres, type PostgresServer } from './postgres-server.js';
import { testSource } from './sql-contract.js';
import { copy, driveSink, driveSource, record, sql, startPostgres, type Database } from './sql-database.js';

const missing = missingPostgres ?? missingPgbouncer;
const serverSettings = {
  TimeZone: 'America/New_York',
  DateStyle: 'German, DMY',
  IntervalStyle: 'sql_standard',
  bytea_output: 'escape',
  extra_float_digits: '-3',
};
const IGNORES_OPTIONS = 'ignore_startup_parameters = options';

let direct: Database;
let server: PostgresServer;

async function pooled(mode, more = '', parameters = ''): Promise<Database> {
  const port = await startPgbouncer(server.port, mode, more);
  return { ...direct, url: direct.url.replace(`:${server.port}/`, `:${port}/`) + parameters };
}

const valuesOf = async (database: Database, config) => (await driveSource(database, config).poll()).map(({ value }) => value);
const withOptions = (options: string): string => `&options=${encodeURIComponent(options)}`;

describe.skipIf(missing !== null)(titled('PostgreSQL behind PgBouncer', missing), () => {
  beforeAll(async () => {
    direct = await startPostgres();
    server = direct.server as PostgresServer;
    await sql(
      direct,
      ...Object.entries(serverSettings).map(([name, value]) => `ALTER DATABASE postgres SET ${name} = '${value}'`),
      'CREATE TABLE samples (id int PRIMARY KEY, at timestamptz NOT NULL, day date, span interval, data bytea, ratio float8)',
      String.raw`INSERT INTO samples VALUES (1, '2020-06-01 12:00Z', '2020-02-03', '1 day 2 hours', '\x00ff', 0.1::float8 + 0.2)`,
      'CREATE SCHEMA "My \\ shop"',
      'CREATE ROLE tenant SUPERUSER',
    );
    return () => server.remove();
  });

  describe.each([
    ['session', ''],
    ['transaction', ''],
    ['transaction', IGNORES_OPTIONS],
    ['statement', ''],
  ])('in %s mode with "%s"', (mode, more) => {
    const sourceModes = mode === 'statement' ? ['timestamp+incrementing'] : ['timestamp+incrementing', 'timestamp', 'bulk'];

    test.each(sourceModes)('a source with mode=%s reads the same values as without it', async (sourceMode) => {
      const config = { mode: sourceMode, 'table.whitelist': 'samples', 'timestamp.column.name': 'at' };
      const expected = await valuesOf(direct, config);
      expect(expected).toMatchObject([{ at: expect.stringMatching(/^2020-06-01T12:00:00[.0]*Z$/), span: 'P1DT2H', ratio: 0.1 + 0.2 }]);
      expect(await valuesOf(await pooled(mode, more), config)).toEqual(expected);
    });

    test('a source reads with the schema and the options of its URL', async () => {
      const options = withOptions(String.raw`-c role=tenant --lock-timeout=7s -capp.name=a\ 'b\\`);
      const settings = ['app.name', 'lock_timeout'].map((name, index) => `current_setting('${name}') AS s${index}`);
      const query = `SELECT 1 AS id, current_schema::text AS place, current_user::text AS who, ${settings.join()}`;
      const config = { mode: 'incrementing', 'incrementing.column.name': 'id', query };
      const parameters = `&currentSchema=${encodeURIComponent('"My \\ shop"')}${options}`;
      for (const database of [{ ...direct, url: direct.url + parameters }, await pooled(mode, more, parameters)])
        expect(await valuesOf(database, config)).toEqual([{ id: 1, place: 'My \\ shop', who: 'tenant', s0: "a 'b\\", s1: '7s' }]);
    });

    // A change of a table needs a transaction.
    if (mode === 'statement') return;

    test('a sink creates, changes and writes only the table in currentSchema', async () => {
      await sql(direct, 'DROP SCHEMA IF EXISTS staging CASCADE', 'DROP TABLE IF EXISTS orders', 'CREATE SCHEMA staging');
      await sql(direct, 'CREATE TABLE orders (id int PRIMARY KEY, owner text)', "INSERT INTO orders VALUES (1, 'a customer')");
      const sink = await driveSink(await pooled(mode, more, '&currentSchema=staging'), 'orders');
      await sink.put(record(1, { owner: 'test' }));
      await sink.put(record(2, { owner: 'test', total: 5 }), record('three', { owner: [] }), record(4, { owner: 'test' }));
      expect(await sql(direct, 'TABLE public.orders')).toEqual(['1|a customer']);
      expect(await sql(direct, "SELECT id, total FROM staging.orders WHERE owner = 'test' ORDER BY 1")).toEqual([
        '1|null',
        '2|5',
        '4|null',
      ]);
    });
  });

  test('a copy is equal, and the other clients of the session keep their settings', async () => {
    const database = await pooled('transaction', '', '&currentSchema=public&options=-c%20role=tenant');
    await copy(database, 'samples', 'copied');
    expect(await sql(direct, 'SELECT count(*) FROM samples JOIN copied USING (id, at, day, data, ratio)')).toEqual(['1']);
    const other = await server.connect('postgres', Number(/:(\d+)\//.exec(database.url)![1]));
    const expected = { ...serverSettings, search_path: '"$user", public', role: 'none' };
    const settings = Object.keys(expected).map((name) => `current_setting('${name}') AS "${name}"`);
    const { rows } = await other.query(`SELECT ${settings.join()}`);
    await other.end();
    expect(rows).toEqual([expected]);
  });

  test.each([
    ['-c default_transaction_read_only=on', 'use ALTER ROLE … SET default_transaction_read_only'],
    ['-c lock_timeuot=1s', 'unrecognized configuration parameter "lock_timeuot"'],
    ['endpoint=shop', 'refuses the connection: unsupported'],
    ['-S 1024', 'options has -S: expected -c name=value'],
  ])('source and sink fail with options=%s', async (options, message) => {
    const database = await pooled('transaction', '', withOptions(options));
    const write = async () => (await driveSink(database, 'never')).put(record(1, {}));
    for (const run of [write, () => valuesOf(database, { mode: 'bulk', 'table.whitelist': 'samples' })])
      await expect(run()).rejects.toMatchObject({
        name: expect.not.stringMatching(/Retriable/),
        message: expect.stringContaining(message),
      });
  });

  test.each([
    ['', 'refuses the connection'],
    [IGNORES_OPTIONS, 'has dropped the settings'],
  ])('change data capture fails with "%s"', async (more, message) => {
    const port = String(await startPgbouncer(server.port, 'session', more));
    const config = { ...server.options('postgres'), name: 'shop', 'database.port': port, 'topic.prefix': 'shop' };
    await expect(driveSource({ ...direct, source: postgresCdcSource }, config).poll()).rejects.toThrow(
      new RegExp(`127.0.0.1:${port} ${message}.*Connect to PostgreSQL directly`),
    );
  });
});

describe.skipIf(missing !== null)(titled('the polling source behind PgBouncer in transaction mode', missing), () => {
  let database: Database;
  beforeAll(async () => {
    direct = await startPostgres();
    server = direct.server as PostgresServer;
    await sql(direct, ...Object.entries(serverSettings).map(([name, value]) => `ALTER DATABASE postgres SET ${name} = '${value}'`));
    return () => server.remove();
  });
  // With round robin, consecutive transactions of a connection get different sessions.
  beforeEach(async () => {
    database = await pooled('transaction', 'default_pool_size = 20\nmin_pool_size = 3\nserver_round_robin = 1');
  });
  testSource(() => database);
});
