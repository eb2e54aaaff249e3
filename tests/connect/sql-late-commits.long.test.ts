/** The polling source with writers whose transactions commit in another order than that of their IDs and timestamps. */
import { writeFileSync } from 'node:fs';
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { titled } from '../compatibility/foreign-programs.js';
import { missingMariadb } from './mariadb-server.js';
import { missingPgbouncer, startPgbouncer } from './pgbouncer.js';
import { missingPostgres } from './postgres-server.js';
import { driveSource, open, sql, startMariadb, startPostgres, type Database } from './sql-database.js';

const modes = ['incrementing', 'timestamp', 'timestamp+incrementing'];
const patience = { timeout: 60_000, interval: 20 };
let database: Database;
let tableCount = 0;

const asUser = (user: string): Database => ({ ...database, url: database.url.replace('app:secret', user) });

async function session(...statements: string[]) {
  const connection = await open(database);
  onTestFinished(() => connection.close());
  for (const statement of statements) await connection.query(statement);
  return connection;
}

async function createTable(): Promise<string> {
  const table = `orders_${++tableCount}`;
  await sql(
    database,
    `CREATE TABLE ${table} (id serial PRIMARY KEY, item text, at timestamp(6) NOT NULL DEFAULT current_timestamp(6))`,
    insert(table, 'first'),
  );
  return table;
}

const insert = (table: string, item: string) => `INSERT INTO ${table} (item) VALUES ('${item}')`;

function follow(table: string, mode: string, config = {}, from = database) {
  const report = vi.fn();
  const options = { mode, ...('query' in config || { 'table.whitelist': table }), 'timestamp.column.name': 'at', ...config };
  const source = driveSource(from, options, null, { reportUndelivered: report });
  const items: string[] = [];
  const poll = async () => {
    items.push(...(await source.poll()).map(({ value }) => value!['item']));
    return items;
  };
  return { poll, report, until: (...expected: string[]) => expect.poll(poll, patience).toEqual(expected) };
}

/** Waits until a source that ignores open transactions would read every committed row. */
async function untilOld(table: string): Promise<void> {
  const isOld = () => sql(database, `SELECT count(*) FROM ${table} WHERE at > now() - interval '3' second`);
  await expect.poll(isOld, patience).toEqual(['0']);
}

function testServer(start: () => Promise<Database>, reader: () => Database): void {
  beforeAll(async () => {
    database = await start();
    return () => database.server.remove();
  });

  test('sends a row that commits after a later one, and goes on after a rollback', async () => {
    const table = await createTable();
    const query = { query: `SELECT * FROM ${table} WHERE item <> '?'`, 'topic.prefix': 't', 'incrementing.column.name': 'id' };
    const sources = modes.flatMap((mode) => [follow(table, mode, {}, reader()), follow(table, mode, query, reader())]);
    for (const source of sources) await source.until('first');
    const slow = await session('BEGIN', insert(table, 'slow'));
    const undone = await session('BEGIN', insert(table, 'undone'));
    await sql(database, insert(table, 'quick'));
    await untilOld(table);
    for (const source of sources) expect(await source.poll()).toEqual(['first']);
    await slow.query('COMMIT');
    await undone.query('ROLLBACK');
    for (const source of sources) await source.until('first', 'slow', 'quick');
  });

  test('sends every row of concurrent writers once, while some transaction is always open', async () => {
    const table = await createTable();
    const sources = modes.map((mode) => follow(table, mode, { 'batch.max.rows': '7' }, reader()));
    const committed = ['first'];
    let isWriting = true;
    const writers = [0, 1, 2, 3].map(async (writer) => {
      const connection = await session();
      const sleep = database.dialect.hasSchemas ? 'pg_sleep' : 'sleep';
      for (let count = 1; isWriting; count++) {
        await connection.query('BEGIN');
        await connection.query(insert(table, `${writer}-${count}`));
        await connection.query(`SELECT ${sleep}(${[0.005, 0.02, 0.3, 2.5][writer]})`);
        await connection.query(count % 7 === 0 ? 'ROLLBACK' : 'COMMIT');
        if (count % 7 !== 0) committed.push(`${writer}-${count}`);
      }
    });
    const pollAll = () => Promise.all(sources.map(({ poll }) => poll()));
    await expect.poll(async () => (await pollAll()).every((items) => items.includes('3-2')), patience).toBe(true);
    isWriting = false;
    await Promise.all(writers);
    for (const { poll } of sources) await expect.poll(async () => (await poll()).toSorted(), patience).toEqual(committed.toSorted());
  });

  test('by ID does not wait for a transaction that reads the table and writes to another', async () => {
    const [table, other] = [await createTable(), await createTable()];
    await session('BEGIN', `SELECT * FROM ${table}`, insert(other, 'unrelated'));
    const source = follow(table, 'incrementing', {}, reader());
    await sql(database, 'BEGIN', insert(table, 'gap'), 'ROLLBACK', insert(table, 'second'));
    await source.until('first', 'second');
  });

  test('by ID does not wait for a writer of the table if no ID is missing', async () => {
    const table = await createTable();
    const source = follow(table, 'incrementing', {}, reader());
    await source.until('first');
    await session('BEGIN', `UPDATE ${table} SET item = 'changed' WHERE id = 1`);
    await sql(database, insert(table, 'second'));
    expect(await source.poll()).toEqual(['first', 'second']);
  });

  test('reports a long wait until it ends', async () => {
    const table = await createTable();
    const slow = await session('BEGIN', insert(table, 'slow'));
    await sql(database, insert(table, 'quick'));
    const source = follow(table, 'incrementing');
    await source.poll();
    expect(source.report).toHaveBeenLastCalledWith(expect.stringContaining(table), null);
    await withClockAhead(source.poll);
    expect(source.report).toHaveBeenLastCalledWith(
      expect.stringContaining(table),
      expect.stringMatching(/^new rows wait for .*transaction/),
    );
    await slow.query('COMMIT');
    await source.until('first', 'slow', 'quick');
    expect(source.report).toHaveBeenLastCalledWith(expect.stringContaining(table), null);
  });

  test('by ID waits for timestamp.delay.interval.ms instead of transactions', async () => {
    const table = await createTable();
    await session('BEGIN', insert(table, 'endless'));
    await sql(database, insert(table, 'quick'));
    const source = follow(table, 'incrementing', { 'timestamp.delay.interval.ms': '600000' });
    expect(await source.poll()).toEqual([]);
    expect(await withClockAhead(source.poll)).toEqual(['first', 'quick']);
  });
}

async function withClockAhead<Result>(run: () => Promise<Result>): Promise<Result> {
  const { dialect } = database;
  const { now } = dialect;
  Object.assign(dialect, { now: `${now} + 3600` });
  return run().finally(() => Object.assign(dialect, { now }));
}

async function expectDelayRequired(table: string): Promise<void> {
  for (const mode of modes) {
    await expect(follow(table, mode).poll()).rejects.toThrow(/standby.*timestamp.delay.interval.ms/);
    await follow(table, mode, { 'timestamp.delay.interval.ms': '100' }).until('first');
  }
  expect(await follow(table, 'bulk').poll()).toEqual(['first']);
}

describe.skipIf(missingPostgres !== null)(titled('PostgreSQL', missingPostgres), () => {
  const reader = () => ({ ...database, url: database.url.replace('user=postgres', 'user=reader') });
  testServer(async () => {
    const started = await startPostgres();
    await sql(started, 'CREATE USER reader', 'ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO reader');
    return started;
  }, reader);

  test('by time waits for a transaction that has not written yet, but not for a dump or another source', async () => {
    const table = await createTable();
    const source = follow(table, 'timestamp', {}, reader());
    await source.until('first');
    await session("SET application_name = 'pg_dump'", 'BEGIN READ ONLY', `TABLE ${table}`);
    const paused = await database.dialect.connect({ url: database.url, user: null, password: null, isReadOnly: true });
    onTestFinished(() => paused.close());
    await paused.stream(`TABLE ${table}`, [], 1)[Symbol.asyncIterator]().next();
    const slow = await session('BEGIN');
    await sql(database, insert(table, 'quick'));
    await untilOld(table);
    expect(await source.poll()).toEqual(['first']);
    await slow.query(insert(table, 'slow'));
    await slow.query('COMMIT');
    await source.until('first', 'slow', 'quick');
  });

  test.each(['serial', 'int GENERATED BY DEFAULT AS IDENTITY'])('waits for a transaction that has only taken an ID of %s', async (type) => {
    const table = `taken_${++tableCount}`;
    await sql(database, `CREATE TABLE ${table} (id ${type} PRIMARY KEY, item text)`, `CREATE VIEW ${table}_view AS TABLE ${table}`);
    const slow = await session('BEGIN', `SELECT nextval('${table}_id_seq')`);
    await sql(database, insert(table, 'quick'));
    const source = follow(`${table}_view`, 'incrementing', { 'table.types': 'VIEW', 'incrementing.column.name': 'id' }, reader());
    expect(await source.poll()).toEqual([]);
    await slow.query(`INSERT INTO ${table} VALUES (1, 'slow')`);
    await slow.query('COMMIT');
    await source.until('slow', 'quick');
  });

  test('waits for a writer of a table partition', async () => {
    await sql(
      database,
      'CREATE TABLE parts (id int PRIMARY KEY, item text) PARTITION BY RANGE (id)',
      'CREATE TABLE parts_all PARTITION OF parts DEFAULT',
      "INSERT INTO parts VALUES (2, 'quick')",
    );
    const slow = await session("INSERT INTO parts_all VALUES (0, 'first')", 'BEGIN', "INSERT INTO parts_all VALUES (1, 'slow')");
    const source = follow('parts', 'incrementing');
    expect(await source.poll()).toEqual([]);
    await slow.query('COMMIT');
    await source.until('first', 'slow', 'quick');
  });

  test('waits for a transaction that is prepared meanwhile', async () => {
    const table = await createTable();
    const slow = await session('BEGIN', insert(table, 'slow'));
    await sql(database, insert(table, 'quick'));
    await untilOld(table);
    const sources = modes.map((mode) => follow(table, mode));
    for (const source of sources) expect(await source.poll()).toEqual([]);
    await slow.query("PREPARE TRANSACTION 'slow'");
    for (const source of [...sources, ...sources]) expect(await source.poll()).toEqual([]);
    await slow.query("COMMIT PREPARED 'slow'");
    for (const source of sources) await source.until('first', 'slow', 'quick');
  });

  test.skipIf(missingPgbouncer !== null)('waits behind a pooler', async () => {
    const table = await createTable();
    const { port } = new URL(database.url.slice('jdbc:'.length));
    const url = database.url.replace(port, String(await startPgbouncer(Number(port), 'transaction')));
    const slow = await session('BEGIN', insert(table, 'slow'));
    await sql(database, insert(table, 'quick'));
    await untilOld(table);
    const sources = modes.map((mode) => follow(table, mode, {}, { ...database, url }));
    for (const source of sources) expect(await source.poll()).toEqual([]);
    await slow.query('COMMIT');
    for (const source of sources) await source.until('first', 'slow', 'quick');
  });

  test('needs a delay for the tables of a subscription, and for no other', async () => {
    const [table, other] = [await createTable(), await createTable()];
    const [[port], [version]] = [await sql(database, 'SHOW port'), await sql(database, 'SHOW server_version_num')];
    const [name] = await sql(database, 'SELECT current_database()');
    const options = `enabled = false, create_slot = false, slot_name = NONE, copy_data = false${Number(version) >= 160_000 ? ', password_required = false' : ''}`;
    const [sockets] = await sql(database, 'SHOW unix_socket_directories');
    await sql(
      database,
      `CREATE PUBLICATION shop FOR TABLE ${table}`,
      `CREATE SUBSCRIPTION shop CONNECTION 'host=${sockets || '127.0.0.1'} port=${port} dbname=${name} user=postgres password=${new URL(database.url.replace('jdbc:', '')).searchParams.get('password')}' PUBLICATION shop WITH (${options})`,
    );
    await expectDelayRequired(table);
    const query = { query: `SELECT * FROM ${table}`, 'topic.prefix': 't', 'incrementing.column.name': 'id' };
    await expect(follow(table, 'incrementing', query, reader()).poll()).rejects.toThrow('replica');
    await follow(other, 'incrementing', {}, reader()).until('first');
  });

  test('needs a delay on a standby', async () => {
    const table = await createTable();
    const [directory] = await sql(database, 'SHOW data_directory');
    await database.server.kill();
    writeFileSync(`${directory}/standby.signal`, '');
    await database.server.run();
    await expectDelayRequired(table);
  });
});

describe.skipIf(missingMariadb !== null)(titled('MariaDB', missingMariadb), () => {
  testServer(startMariadb, () => asUser('reader'));

  test.each(['reader', 'monitor'])('as %s, waits for an update that waits for a lock', async (user) => {
    const table = await createTable();
    const source = follow(table, 'timestamp+incrementing', {}, asUser(user));
    await source.until('first');
    const holder = await session('BEGIN', `SELECT * FROM ${table} WHERE id = 1 FOR UPDATE`);
    const update = `UPDATE ${table} SET item = 'slow', at = now(6) WHERE id = 1`;
    const updated = (await session()).query(update);
    await expect.poll(() => sql(database, 'SELECT info FROM information_schema.processlist'), patience).toContain(update);
    await sql(database, insert(table, 'quick'));
    await untilOld(table);
    expect(await source.poll()).toEqual(['first']);
    await holder.query('COMMIT');
    await updated;
    await source.until('first', 'slow', 'quick');
  });

  test('by time does not wait for a transaction that reads the table and writes to another', async () => {
    const [table, other] = [await createTable(), await createTable()];
    await session('BEGIN', `SELECT * FROM ${table}`, insert(other, 'unrelated'));
    await sql(database, insert(table, 'second'));
    await follow(table, 'timestamp', {}, asUser('monitor')).until('first', 'second');
  });

  test('notices an open insert although an open delete keeps the number of rows', async () => {
    const table = await createTable();
    const slow = await session('BEGIN', insert(table, 'slow'), `DELETE FROM ${table} WHERE id = 1`);
    await sql(database, insert(table, 'quick'));
    const source = follow(table, 'incrementing');
    expect(await source.poll()).toEqual([]);
    await slow.query('COMMIT');
    await source.until('slow', 'quick');
  });

  test('needs a delay on a replica that is not read-only', async () => {
    const table = await createTable();
    const [port] = await sql(database, 'SELECT @@port');
    await sql(asUser('admin'), `CHANGE MASTER TO master_host = '127.0.0.1', master_port = ${port}`, 'START SLAVE SQL_THREAD');
    onTestFinished(async () => void (await sql(asUser('admin'), 'STOP SLAVE', 'RESET SLAVE ALL')));
    await expectDelayRequired(table);
    await expect(follow(table, 'incrementing', {}, asUser('reader')).poll()).rejects.toThrow('replica');
  });

  test('needs a delay on a read-only server, but survives a switchover', async () => {
    const table = await createTable();
    const running = follow(table, 'incrementing');
    await running.until('first');
    await sql(asUser('admin'), 'SET GLOBAL read_only = 1');
    await expectDelayRequired(table);
    await running.poll();
    expect(running.report).toHaveBeenLastCalledWith(expect.stringContaining(table), expect.stringContaining('standby'));
    await sql(asUser('admin'), 'SET GLOBAL read_only = 0', insert(table, 'second'));
    await running.until('first', 'second');
  });
});
