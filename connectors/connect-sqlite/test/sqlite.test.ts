/** The connectors for SQLite, on a file. */
import { existsSync, writeFileSync } from 'node:fs';
import { type Config, decimalSchema, schemaOf } from '@millrace/connect';
import { readOptions } from '@millrace/connect/internal';
import { defineSqlSink, type Dialect } from '@millrace/connect-sql';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { idsOf, testSink, testSource } from '@millrace/tests/connect/sql-contract.js';
import {
  copy,
  driveSink,
  driveSource,
  record,
  sql,
  startSqlite,
  typedRecord,
  type Database,
} from '@millrace/tests/connect/sql-database.js';
import { testJdbcClasses } from '@millrace/tests/connect/sql-jdbc-contract.js';
import { testSinkOrder } from '@millrace/tests/connect/sql-order-contract.js';

let database: Database;
beforeAll(async () => {
  database = await startSqlite();
});
afterAll(() => database.server.remove());

testSource(() => database);
testSink(() => database);
testSinkOrder(() => database);
testJdbcClasses(() => database);

test('copies values of all types', async () => {
  await sql(
    database,
    'CREATE TABLE types (id INTEGER PRIMARY KEY, flag BOOLEAN, price DECIMAL(6, 2), data BLOB, day DATE, name TEXT)',
    "INSERT INTO types VALUES (1, 1, 1.5, x'00ff', '2024-02-29', 'ž'), (2, 0, 2, x'', NULL, '')",
  );
  const [first] = await copy(database, 'types', 'copied');
  expect(first!.value).toEqual({ id: 1, flag: true, price: 1.5, data: Uint8Array.of(0, 255), day: '2024-02-29', name: 'ž' });
  expect(await sql(database, 'SELECT * FROM types EXCEPT SELECT * FROM copied')).toEqual([]);
});

test('needs one round trip for records that fit into one statement, and a transaction for others', async () => {
  const verbs: string[] = [];
  const connect: Dialect['connect'] = async (login) => {
    const connection = await database.dialect.connect(login);
    return { ...connection, query: (text, parameters) => (verbs.push(text.split(' ')[0]!), connection.query(text, parameters)) };
  };
  const sink = await driveSink({ ...database, sink: defineSqlSink('Counted', { ...database.dialect, connect }) }, 'trips');
  await sink.put(record(1, { name: 'a' }));
  verbs.length = 0;
  await sink.put(record(2, { name: 'b' }), record(3, { name: 'c' }));
  await sink.put(record(2, null), record(4, { name: 'd' }));
  expect(verbs).toEqual(['INSERT', 'BEGIN', 'DELETE', 'INSERT', 'COMMIT']);
});

test('refuses text that the driver would cut', async () => {
  const sink = await driveSink(database, 'cut');
  await sink.put(record(1, { name: 'a\0b' }));
  expect(sink.skipped).toEqual([expect.stringContaining('U+0000')]);
});

test('reads strings whole, whatever characters they have', async () => {
  const names = ['a\0b', '\0', '\x01"', '["ž"]', ''];
  const values = names.map((name, id) => `(${id}, CAST(x'${Buffer.from(name).toString('hex')}' AS TEXT))`);
  await sql(database, 'CREATE TABLE whole (id INTEGER PRIMARY KEY, name TEXT)', `INSERT INTO whole VALUES ${values.join()}`);
  for (const mode of ['bulk', 'incrementing']) {
    const records = await driveSource(database, { mode, 'table.whitelist': 'whole' }).poll();
    expect(records.map(({ value }) => value)).toEqual(names.map((name, id) => ({ id, name })));
  }
});

test.each([
  ['seconds', "unixepoch('now', shift)", 'UTC'],
  ['millis', "unixepoch('now', shift) * 1000", 'UTC'],
  ['iso', "strftime('%FT%TZ', 'now', shift)", 'Asia/Tokyo'],
  ['local', "datetime('now', shift, '9 hours')", 'Asia/Tokyo'],
])('compares timestamps in the form %s with the current time', async (table, time, zone) => {
  await sql(
    database,
    `CREATE TABLE ${table} (id INT, changed, created)`,
    `WITH t (id, shift) AS (VALUES (1, '-1 hour'), (2, '1 hour')) INSERT INTO ${table} SELECT id, NULL, ${time} FROM t`,
  );
  const source = driveSource(database, {
    mode: 'timestamp',
    'table.whitelist': table,
    'timestamp.column.name': 'changed,created',
    'db.timezone': zone,
  });
  expect(idsOf([...(await source.poll()), ...(await source.poll())])).toEqual([1]);
});

test('releases its lock when it stops in the middle of a table', async () => {
  await sql(database, 'CREATE TABLE locks (id INT)', 'INSERT INTO locks VALUES (1), (2), (3)');
  const connection = await database.dialect.connect({ url: database.url, user: null, password: null, isReadOnly: true });
  await connection.stream('SELECT * FROM locks', [], 1)[Symbol.asyncIterator]().next();
  await expect(sql(database, 'DELETE FROM locks')).rejects.toThrow('locked');
  await connection.close();
  await sql(database, 'DELETE FROM locks');
});

test('waits for a missing file without creating it, and fails for one that is not a database', async () => {
  const url = `${database.url}.other`;
  const source = driveSource({ ...database, url }, { mode: 'bulk' });
  await source.poll();
  expect(existsSync(database.dialect.locate(url))).toBe(false);
  writeFileSync(database.dialect.locate(url), 'text '.repeat(100));
  await expect(source.poll()).rejects.toThrow('not a database');
});

test('divides tables among tasks, and reports invalid options together', async () => {
  const { source, url } = database;
  const options = (config: Config) => readOptions(source.options, { 'connection.url': url, mode: 'incrementing', ...config });
  expect(await source.tasks!(options({ 'table.whitelist': 'a,b,c' }), 2)).toEqual([
    { 'table.whitelist': 'a,c' },
    { 'table.whitelist': 'b' },
  ]);
  expect(() => options({ 'connection.url': 'shop.db', mode: 'all', 'table.include.list': '(', 'db.timezone': 'Mars' })).toThrow(
    /expected jdbc:sqlite.*\n.*mode.*\n.*table.include.list.*\n.*Mars/,
  );
  expect(() => source.tasks!(options({ mode: 'timestamp', query: 'SELECT 1' }), 1)).toThrow(/timestamp.column.name\n.*topic.prefix/);
  expect(() => source.checkOffset!(options({}), { table: 'main.a' }, { incrementing: '1 OR 1' })).toThrow('expected a whole number');
  await expect(driveSink(database, 'a', { 'pk.mode': 'none' })).rejects.toThrow('insert.mode=upsert needs a key');
});

/** The second record needs a wider column `n`. */
async function widen(table: string, column: string): Promise<void> {
  await sql(database, `CREATE TABLE ${table} (id int PRIMARY KEY, other text CHECK (other IN ('a,', 'b')), ${column})`);
  const sink = await driveSink(database, table);
  await sink.put(typedRecord(1, { n: [schemaOf('int32'), 1] }), typedRecord(2, { n: [decimalSchema(20), '2.50000000000000000001'] }));
  if (sink.skipped.length > 0) throw new Error(sink.skipped.join());
}

test.each([
  ['checked', 'n int CHECK (n > 0)'],
  ['collated', '[n] int /* a, b */ COLLATE NOCASE'],
  ['referring', '"n" int REFERENCES referring (id)'],
  ['ignoring', 'n int NOT NULL ON CONFLICT IGNORE'],
])('does not widen a column that would lose a constraint: %s', async (table, column) => {
  await expect(widen(table, column)).rejects.toThrow('create the table again');
  expect((await sql(database, `SELECT sql FROM sqlite_schema WHERE name = '${table}'`)).join()).toContain(column);
});

test('keeps NOT NULL of a column that it widens', async () => {
  await widen('required', "n int NOT NULL DEFAULT 'check'");
  expect(await sql(database, 'SELECT n FROM required ORDER BY id')).toEqual(['1', '2.50000000000000000001']);
  await expect(sql(database, 'INSERT INTO required (id, n) VALUES (3, NULL)')).rejects.toThrow('NOT NULL');
});
