/** The SQL sink through migrations of its source, on real databases. MILLRACE_MYSQLD runs MariaDB's part on MySQL. */
import { decimalSchema, schemaOf } from '@millrace/connect';
import { cutoffHeader } from '@millrace/connect/internal';
import { beforeAll, describe, expect, test } from 'vitest';
import { titled } from '../compatibility/foreign-programs.js';
import { knownBug } from '../settings/known-bug.js';
import { seeds } from '../settings/seeds.js';
import { missingMariadb } from './mariadb-server.js';
import { openSink } from './opened-sink.js';
import { missingPostgres } from './postgres-server.js';
import {
  driveSink,
  enveloped,
  event,
  record,
  sql,
  startMariadb,
  startPostgres,
  startSqlite,
  typedRecord,
  type Database,
} from './sql-database.js';
import { testDrops } from './sql-sink-drops.js';
import { checkMigrations } from './sql-sink-migrations.js';
import { testTruncations } from './sql-sink-truncations.js';

let database: Database;

const int = schemaOf('int32');

function testMigrations(start: () => Promise<Database>): void {
  beforeAll(async () => {
    database = await start();
    return () => database.server.remove();
  });

  test.each(seeds({ short: 15, full: 200 }))('keeps every value, or fails with a remedy that works: seed %i', (seed) =>
    checkMigrations(database, seed),
  );

  test.each([
    [3, 1],
    [3, 2],
    [4, 0],
    [7, 3],
    [15, 1],
  ])('creates a table whose key has %i strings and %i numbers', async (strings, numbers) => {
    const table = `wide_key_${strings}_${numbers}`;
    const cells = Array.from({ length: strings + numbers }, (_, at) => [
      `k${at}`,
      at < strings ? [schemaOf('string'), 'a'] : [schemaOf('int64'), 1],
    ]);
    const sink = await driveSink(database, table, {
      'pk.mode': 'record_value',
      'pk.fields': Object.keys(Object.fromEntries(cells)).join(),
    });
    await sink.put(...[1, 2].map((n) => typedRecord(n, { ...Object.fromEntries(cells), n: [int, n] })));
    expect(await sql(database, `SELECT n FROM ${table}`)).toEqual(['2']);
  });

  const named = (type, name: string) => schemaOf(type, { name: `io.debezium.${name}` });
  const bytes = Buffer.from([0xff, 0, 0xfe]);

  test.each([
    ['endless', [named('string', 'time.ZonedTimestamp'), '2026-01-01T00:00:00Z'], [null, 'infinity'], /^infinity$/],
    ['ancient', [named('int32', 'time.Date'), 0], [null, -800_000], /^0222-09-04 BC$/],
    ['nan', [schemaOf('float64'), 1.5], [null, NaN], /^(?:NaN|null)$/],
    ['negative', [named('int64', 'time.MicroTime'), 0], [null, -3_600e6], /^-01:00:00/],
    ['long', [named('int64', 'time.MicroTime'), 0], [null, 360_000e6], /^100:00:00/],
    ['unquoted', [named('string', 'data.Json'), '[1]'], [schemaOf('string'), 'word'], /^word$/],
    ['binary', [schemaOf('string'), 'a\\b'], [schemaOf('bytes'), bytes], /^(?:\\xff00fe|\ufffd\0\ufffd|255,0,254)$/],
  ])('stores a value that its own column may refuse, at least after the remedy: %s', async (name, first, [schema, value], expected) => {
    const table = `odd_${name}`;
    const odd = () => typedRecord(2, { word: [schemaOf('string'), 'infinity'], v: [schema ?? first[0], value] });
    const sink = await driveSink(database, table);
    await sink.put(typedRecord(1, { v: first }), odd());
    for (const failure of sink.skipped) {
      const pattern = /column v: .*Remedy: run `(.+)` in the target database/s;
      expect(failure).toMatch(pattern);
      await sql(database, ...pattern.exec(failure)![1]!.split('; '));
      await (await driveSink(database, table)).put(odd());
    }
    expect(await sql(database, `SELECT v FROM ${table} WHERE id = 2`)).toEqual([expect.stringMatching(expected)]);
  });

  test.each([
    ['false', ['public'], [/takes the records of shop.public.users.*shop.auth.users.*merge.enabled=true/], []],
    [null, ['public'], [/takes the records of shop.public.users.*shop.auth.users.*merge.enabled=true/], []],
    ['true', ['auth'], [], []],
  ])('treats a second topic for a table as merge.enabled=%s says, also after a restart', async (merges, rows, skipped, warnings) => {
    const config = {
      'connection.url': database.url,
      'table.name.format': `\${source.table}_${merges}`,
      ...(merges !== null && { 'merge.enabled': merges }),
    };
    const notes = new Map();
    const userOf = (schema: string) => ({
      ...record(1, { op: 'c', before: null, after: { id: 1, name: schema }, source: { schema, table: 'users' } }),
      topic: `shop.${schema}.users`,
    });
    await sql(database, `CREATE TABLE users_${merges} (id int PRIMARY KEY, name text)`);
    await (await openSink(database.sink, config, Infinity, notes)).task.put([userOf('public')]);
    const sink = await openSink(database.sink, config, Infinity, notes);
    await sink.task.put([userOf('public'), userOf('auth')]);
    const found = await sql(database, `SELECT name FROM users_${merges}`);
    expect([found, sink.skipped, sink.warnings]).toEqual([
      rows,
      skipped.map((pattern) => expect.stringMatching(pattern)),
      warnings.map((pattern) => expect.stringMatching(pattern)),
    ]);
  });

  test('keeps the default of a column that it widens and relaxes', async () => {
    await sql(database, 'CREATE TABLE stars (id int PRIMARY KEY, n int NOT NULL DEFAULT 7)');
    const sink = await driveSink(database, 'stars');
    await sink.put(typedRecord(1, { n: [int, 1] }), typedRecord(2, { n: [decimalSchema(20), '2.50000000000000000001'] }));
    await sink.put(typedRecord(3, { n: [decimalSchema(20, true), null] }));
    const rows = await sql(database, 'INSERT INTO stars (id) VALUES (4)', 'SELECT n FROM stars ORDER BY id');
    expect([sink.skipped, rows.map((row) => row.replace(/\.0+$/, ''))]).toEqual([[], ['1', '2.50000000000000000001', 'null', '7']]);
  });

  test('leaves NOT NULL alone if the field was always optional, and names the column', async () => {
    await sql(database, 'CREATE TABLE strict_one (id int PRIMARY KEY, n int NOT NULL)');
    const sink = await driveSink(database, 'strict_one');
    await sink.put(...[1, null].map((n, id) => typedRecord(id, { n: [{ ...int, isOptional: true }, n] })));
    expect(sink.skipped).toEqual([expect.stringMatching(/column n: the field is null .* Remedy: run `ALTER TABLE/)]);
  });

  test.each([
    ['with', (n: string) => typedRecord(1, { n: [decimalSchema(4), n] })],
    ['without', (n: string) => record(1, { n })],
  ])('refuses to round the first value of a column %s a schema, and has a remedy that works', async (name, recordOf) => {
    const table = `narrow_${name}`;
    await sql(database, `CREATE TABLE ${table} (id int PRIMARY KEY, n decimal(30,2))`);
    const digits = '12345678901234567890.0049';
    const sink = await driveSink(database, table);
    const failure = await Promise.resolve(sink.put(recordOf(digits))).then(() => sink.skipped[0], String);
    const pattern = /column n: .*would round.*Remedy: run `(.+)` in the target database, or set rounding.enabled=true/s;
    expect([failure, await sql(database, `SELECT n FROM ${table}`)]).toEqual([expect.stringMatching(pattern), []]);
    await sql(database, ...pattern.exec(failure!)![1]!.split('; '));
    await (await driveSink(database, table)).put(recordOf(digits));
    expect(await sql(database, `SELECT n FROM ${table}`)).toEqual([digits]);
  });

  test('warns once of a column that rounds values without a schema, and never changes it', async () => {
    await sql(database, 'CREATE TABLE loose (id int PRIMARY KEY, n float4)');
    const sink = await driveSink(database, 'loose', { 'rounding.enabled': 'true' });
    for (const n of [1.5, 2n ** 62n + 1n, 2n ** 62n + 3n]) await sink.put(record(1, { n }));
    expect([sink.skipped, sink.warnings]).toEqual([[], [expect.stringMatching(/rounds its values.*"column":"n"/)]]);
  });

  test('follows the deletes and updates of a table without a key', async () => {
    const sink = await driveSink(database, 'links', { 'pk.mode': 'record_value', 'pk.fields': 'a,b', 'delete.enabled': 'true' });
    const change = (op, before, after) => ({ ...enveloped(record(0, { op, before, after, source: {} })), key: null });
    await sink.put(...[1, 2, 3].map((b) => change('c', null, { a: 1, b, note: 'old' })));
    const changes = () => [
      change('d', { a: 1, b: 1, note: 'old' }, null),
      { ...record(0, null), key: null },
      change('u', { a: 1, b: 2, note: 'old' }, { a: 1, b: 4, note: 'moved' }),
      change('u', { a: 1, b: 3, note: 'old' }, { a: 1, b: 3, note: 'new' }),
    ];
    for (let delivery = 0; delivery < 2; delivery++) {
      await sink.put(...changes());
      expect([sink.skipped, await sql(database, 'SELECT note FROM links ORDER BY b')]).toEqual([[], ['new', 'moved']]);
    }
  });

  test('follows a table that gets a key, also after a restart, and warns of the deletes that it skips', async () => {
    const config = {
      'connection.url': database.url,
      'table.name.format': 'pairs',
      'pk.mode': 'record_value',
      'pk.fields': 'a,b',
      'delete.enabled': 'true',
    };
    const notes = new Map();
    const change = (key, op, before, after) => ({ ...enveloped(record(0, { op, before, after, source: {} })), key });
    const first = await openSink(database.sink, config, Infinity, notes);
    await first.task.put([1, 2, 3].map((b) => change(null, 'c', null, { a: 1, b })));
    const second = await openSink(database.sink, config, Infinity, notes);
    const ofKeyedTable = { ...change({ id: 3 }, 'd', { id: 3, a: 1, b: 3 }, null), topic: 'keyed' };
    await second.task.put([
      change({ id: 1 }, 'd', { id: 1, a: 1, b: 1 }, null),
      record(1, null),
      change({ id: 2 }, 'u', { id: 2, a: 1, b: 2 }, { id: 2, a: 1, b: 4 }),
      { ...change(null, 't', null, null), topic: 'keyed' },
      ofKeyedTable,
      { ...ofKeyedTable },
    ]);
    expect((await sql(database, 'SELECT b FROM pairs ORDER BY b')).map(Number)).toEqual([3, 4]);
    expect([second.skipped, second.warnings]).toEqual([
      [],
      [
        expect.stringMatching(/has got a key.*keep REPLICA IDENTITY FULL.*make \(id\)/),
        expect.stringMatching(/skips the deletes.*"topic":"keyed"/),
      ],
    ]);
  });

  test('has a remedy that works if the deletes of a table have only its new key', async () => {
    const sink = await driveSink(database, 'tags', { 'pk.mode': 'record_value', 'pk.fields': 'a,b', 'delete.enabled': 'true' });
    const change = (offset, key, op, before, after) => ({ ...enveloped(record(0, { op, before, after, source: {} })), key, offset });
    const rest = () => [
      change(4, { id: 2 }, 'd', { id: 2, a: null, b: null }, null),
      change(5, { id: 3 }, 'r', null, { id: 3, a: 1, b: 3 }),
      change(6, { id: 1 }, 'u', null, { id: 1, a: 1, b: 9 }),
    ];
    await sink.put(...[1, 2, 3].map((b) => change(b - 1, null, 'c', null, { a: 1, b })));
    await sink.put(change(3, { id: 1 }, 'r', null, { id: 1, a: 1, b: 1 }), rest()[0]);
    expect(sink.skipped).toEqual([expect.stringMatching(/NULL in \(id\), and make \(id\) the primary key.*record_key.* to 4 with/)]);
    await sql(
      database,
      'CREATE TABLE keyed_tags (id int PRIMARY KEY, a int, b int)',
      'INSERT INTO keyed_tags SELECT id, a, b FROM tags WHERE id IS NOT NULL',
    );
    await (await driveSink(database, 'keyed_tags')).put(...rest());
    expect(await sql(database, 'SELECT id, b FROM keyed_tags ORDER BY id')).toEqual(['1|9', '3|3']);
  });

  test('has remedies that work for a renamed column of pk.fields', async () => {
    const config = { 'connection.url': database.url, 'table.name.format': 'joins', 'pk.mode': 'record_value' };
    const notes = new Map();
    const open = (fields) => openSink(database.sink, { ...config, 'pk.fields': fields }, Infinity, notes);
    const insert = (name, value) => {
      const row = schemaOf('struct', { fields: ['a', name].map((field) => ({ name: field, schema: int })) });
      const valueSchema = schemaOf('struct', { name: 'joins.Envelope', fields: [{ name: 'after', schema: row }] });
      return { ...record(0, { op: 'c', after: { a: 1, [name]: value } }, value), key: null, valueSchema };
    };
    const before = await open('a,b');
    await before.task.put([insert('b', 1), insert('c', 2)]);
    expect(before.skipped).toEqual([expect.stringMatching(/lacks the key field b.*correct pk.fields.*rename it in the table.* to 2 with/)]);
    const after = await open('a,c');
    await after.task.put([insert('c', 2)]);
    expect(after.skipped).toEqual([expect.stringMatching(/column c: .* from \(a, b\) to \(a, c\).*rename it in the table/)]);
    await sql(database, 'ALTER TABLE joins RENAME COLUMN b TO c');
    await (await open('a,c')).task.put([insert('c', 2)]);
    expect(await sql(database, 'SELECT a, c FROM joins ORDER BY c')).toEqual(['1|1', '1|2']);
  });

  /** The rows of a table whose key is its first column. */
  async function openKeyed(table: string, partitionCount = 1) {
    const notes = new Map();
    const config = { 'connection.url': database.url, 'table.name.format': table };
    const open = () => openSink(database.sink, config, Infinity, notes, { layoutOf: async () => ({ topicId: 'a', partitionCount }) });
    const change = (offset, before, after, partition = 0) => ({
      ...enveloped(record(0, { op: after === null ? 'd' : 'c', before, after, source: {} })),
      key: Object.fromEntries(Object.entries(after ?? before).slice(0, 1)),
      partition,
      offset,
    });
    return { open, change };
  }

  test('asks for a new copy if its rows lack the new key, and then leaves out older records', async () => {
    const { open, change } = await openKeyed('carriers');
    const records = () => [change(0, null, { id: 1 }), change(1, null, { id: 2 }), change(2, null, { code: 7, id: 1 })];
    const first = await open();
    await first.task.put(records());
    expect(first.skipped).toEqual([expect.stringMatching(/column code: .* from \(id\) to \(code\).*Remedy: run `DROP TABLE/)]);
    await sql(database, 'DROP TABLE carriers');
    const second = await open();
    await second.task.put([...records(), change(3, null, { code: 8, id: 1 })]);
    const codes = await sql(database, 'SELECT code FROM carriers ORDER BY code');
    expect([second.skipped, codes.map(Number)]).toEqual([[], [7, 8]]);
  });

  test('applies a delete with the new key that precedes the first row with it', async () => {
    const { open, change } = await openKeyed('forerunner');
    const sink = await open();
    await sink.task.put([change(0, null, { id: 1, code: 7 }), change(1, null, { id: 2, code: 8 })]);
    await sink.task.put([change(2, { code: 7 }, null), change(3, null, { code: 8, id: 3 })]);
    expect((await sql(database, 'SELECT code FROM forerunner')).map(Number)).toEqual([8]);
  });

  test('asks for a copy from the end if the key changes in several partitions without a truncate event', async () => {
    const { open, change } = await openKeyed('spread', 2);
    const first = await open();
    await first.task.put([change(0, null, { id: 1 }), change(1, null, { code: 7, id: 1 })]);
    expect(first.skipped).toEqual([expect.stringMatching(/column code: .*Remedy: stop the sink.*to the end. Then run `DROP TABLE/)]);
    await sql(database, 'DROP TABLE spread');
    const second = await open();
    await second.task.put([change(2, null, { code: 7, id: 1 }), change(5, null, { code: 8, id: 2 }, 1)]);
    expect([second.skipped, (await sql(database, 'SELECT code FROM spread ORDER BY code')).map(Number)]).toEqual([[], [7, 8]]);
  });

  test('lengthens a varchar for a change event, in the key and in a unique index too', async () => {
    await sql(database, 'CREATE TABLE slugs (id varchar(255) PRIMARY KEY, email varchar(5) UNIQUE, bio varchar(5))');
    const sink = await driveSink(database, 'slugs', { 'auto.lengthen': 'true' });
    const row = { id: 'i'.repeat(300), email: 'e'.repeat(100), bio: 'b'.repeat(20_000) };
    await sink.put(event('c', row.id, row));
    expect([sink.skipped, await sql(database, 'SELECT * FROM slugs')]).toEqual([[], [Object.values(row).join('|')]]);
  });

  test('lengthens the key of a table that it has created', async () => {
    const sink = await driveSink(database, 'own_slugs');
    for (const id of ['i', 'i'.repeat(300)]) await sink.put(enveloped(event('c', id, { id })));
    expect([sink.skipped, await sql(database, 'SELECT length(id) FROM own_slugs ORDER BY 1')]).toEqual([[], ['1', '300']]);
  });

  test('keeps the rows of an archive with pk.mode=record_value, and names the option that deletes them', async () => {
    const reports = [];
    const config = { 'connection.url': database.url, 'table.name.format': 'archive', 'pk.mode': 'record_value', 'pk.fields': 'a' };
    const sink = await openSink(database.sink, config, Infinity, new Map(), { reportDamage: async (_, reason) => reports.push(reason) });
    const change = (op, before, after) => ({ ...enveloped(record(0, { op, before, after, source: {} })), key: null });
    await sink.task.put([change('c', null, { a: 1 }), change('u', { a: 1 }, { a: 2 }), change('d', { a: 2 }, null)]);
    expect((await sql(database, 'SELECT a FROM archive ORDER BY a')).map(Number)).toEqual([1, 2]);
    expect(reports).toEqual([expect.stringContaining('Set delete.enabled=true')]);
  });

  test('reports a missing table as a failure that no tolerance skips', async () => {
    const errors = [];
    const config = {
      'connection.url': database.url,
      'table.name.format': 'absent',
      'auto.create': 'false',
    };
    const sink = await openSink(database.sink, config, Infinity, new Map(), { skip: async (_, error) => void errors.push(error) });
    await sink.task.put([typedRecord(1, { n: [int, 1] })]);
    expect(errors.map(({ cause }) => cause?.isOfTable === true)).toEqual([true]);
  });

  testTruncations(() => database);
  testDrops(() => database);

  test('applies a delete with the old key from a partition that lags', async () => {
    const { open, change } = await openKeyed('lagging', 2);
    const sink = await open();
    await sink.task.put([change(0, null, { id: 1, code: 7 }), change(1, null, { id: 2, code: 8 })]);
    await sql(
      database,
      'DROP TABLE lagging',
      'CREATE TABLE lagging (id int, code int PRIMARY KEY)',
      'INSERT INTO lagging VALUES (1, 7), (2, 8)',
    );
    const restarted = await open();
    await restarted.task.put([change(2, null, { code: 7, id: 1 }), change(0, { id: 2 }, null, 1)]);
    expect([restarted.skipped, await sql(database, 'SELECT id FROM lagging')]).toEqual([[], ['1']]);
  });

  test('replaces U+0000 on request', async () => {
    const sink = await driveSink(database, 'nul', { 'text.nul.replacement': '$&' });
    await sink.put(record(1, { name: 'a\0b' }));
    expect(await sql(database, 'SELECT name FROM nul')).toEqual(['a$&b']);
  });
}

describe.skipIf(missingPostgres !== null)(titled('PostgreSQL', missingPostgres), () => {
  testMigrations(startPostgres);

  test.each([
    ['no_select', 'USAGE ON SCHEMA no_select'],
    ['no_usage', 'SELECT ON no_usage.remarks'],
  ])('truncates a table to which an unreadable one refers, and takes that one for filled: %s', async (name, grant) => {
    await sql(
      database,
      `CREATE ROLE ${name} LOGIN PASSWORD 'made-up'`,
      `CREATE TABLE ${name} (id int PRIMARY KEY)`,
      `ALTER TABLE ${name} OWNER TO ${name}`,
      `INSERT INTO ${name} VALUES (1)`,
      `CREATE SCHEMA ${name}`,
      `CREATE TABLE ${name}.remarks (id int REFERENCES ${name} ON DELETE CASCADE)`,
      `GRANT ${grant} TO ${name}`,
    );
    const login = { 'connection.url': database.url, 'connection.user': name, 'connection.password': 'made-up' };
    const config = { ...login, 'table.name.format': name, 'truncate.enabled': 'true' };
    const context = { layoutOf: async () => ({ topicId: 'a', partitionCount: 1 }) };
    const truncation = {
      ...record(0, { op: 't', before: null, after: null, source: { snapshot: 'incremental' } }),
      key: null,
      offset: 0,
      headers: [cutoffHeader({ topicId: 'a', offsets: [0] })],
    };
    const guarded = await openSink(database.sink, config, Infinity, new Map(), context);
    await guarded.task.put([truncation]);
    expect(guarded.skipped).toEqual([expect.stringMatching(/drop the foreign key of \S*remarks/)]);
    expect(await sql(database, `TABLE ${name}`)).toEqual(['1']);
  });

  test('names the column that refuses U+0000 or a long text', async () => {
    await sql(database, 'CREATE TABLE named (id int PRIMARY KEY, a text, b varchar(2))');
    const sink = await driveSink(database, 'named');
    await sink.put(record(1, { a: '\0', b: '' }), record(2, { a: '', b: 'abc' }), { ...event('c', 3, { a: '' }), key: null });
    const errors = [
      /column a: .*set text.nul.replacement=/,
      /column b: .*ALTER "b" TYPE text/,
      /no key. Remedy: add `\S+:\S+` to keyless.pk.fields/,
    ];
    expect(sink.skipped).toEqual(errors.map((error) => expect.stringMatching(error)));
  });

  test('keeps the length of a column that the user has created', async () => {
    await sql(database, 'CREATE TABLE countries (id varchar(2) PRIMARY KEY, code varchar(2))');
    const sink = await driveSink(database, 'countries');
    await sink.put(event('c', 'a', { id: 'a', code: 'abc' }), event('c', 'abc', { id: 'abc', code: 'a' }));
    expect(sink.skipped).toEqual(Array(2).fill(expect.stringContaining('or set auto.lengthen=true')));
  });

  test('widens the elements of an array', async () => {
    const arrayOf = (valueSchema) => schemaOf('array', { valueSchema });
    const sink = await driveSink(database, 'lists');
    await sink.put(typedRecord(1, { n: [arrayOf(int), [1]] }), typedRecord(2, { n: [arrayOf(decimalSchema(1)), ['2.5', null]] }));
    expect(await sql(database, 'SELECT n FROM lists ORDER BY id')).toEqual(['{1}', '{2.5,NULL}']);
  });

  test('says why it cannot widen a column', async () => {
    await sql(database, 'CREATE TABLE viewed (id int PRIMARY KEY, n int)', 'CREATE VIEW viewer AS TABLE viewed');
    const sink = await driveSink(database, 'viewed');
    await sink.put(typedRecord(1, { n: [int, 1] }), ...['2.0', '2.5'].map((n) => typedRecord(2, { n: [decimalSchema(1), n] })));
    expect(sink.skipped).toEqual([expect.stringMatching(/column n: the field changed from int32 to decimal.*used by a view/)]);
    expect(await sql(database, 'SELECT n FROM viewed ORDER BY id')).toEqual(['1', '2']);
  });

  test('writes an identity column outside the key, and refuses to lose its change', async () => {
    await sql(database, 'CREATE TABLE serials (id int PRIMARY KEY, n int GENERATED ALWAYS AS IDENTITY, a text)');
    const sink = await driveSink(database, 'serials');
    await sink.put(record(1, { n: 5, a: 'x' }), record(1, { n: 5, a: 'y' }), record(1, { n: 6, a: 'z' }));
    expect(await sql(database, 'TABLE serials')).toEqual(['1|5|y']);
    await sql(database, /run `(.*)`/.exec(sink.skipped[0]!)![1]!);
    await (await driveSink(database, 'serials')).put(record(1, { n: 6, a: 'z' }));
    expect(await sql(database, 'TABLE serials')).toEqual(['1|6|z']);
  });

  test('first advises rounding for a number without a schema, and then writes its cents', async () => {
    await sql(database, 'CREATE TABLE money (id int PRIMARY KEY, n decimal(12,2))');
    const sink = await driveSink(database, 'money');
    const failure = await Promise.resolve(sink.put(record(1, { n: 40 + 19.99 }))).then(() => sink.skipped[0], String);
    expect(failure).toMatch(/column n: .*would round.*Remedy: set rounding.enabled=true, or /s);
    await (await driveSink(database, 'money', { 'rounding.enabled': 'true' })).put(record(1, { n: 40 + 19.99 }));
    expect(await sql(database, 'SELECT n FROM money')).toEqual(['59.99']);
  });
});

describe.skipIf(missingMariadb !== null)(titled('MariaDB', missingMariadb), () => {
  testMigrations(startMariadb);

  test('advises sharing the index differently if a value is too long for a wide key', async () => {
    const sink = await driveSink(database, 'long_key', { 'pk.mode': 'record_value', 'pk.fields': 'a,b,c,d' });
    const row = () => enveloped(event('c', 1, { a: 'x'.repeat(200), b: 'b', c: 'c', d: 'd' }));
    await sink.put(row());
    expect(sink.skipped).toEqual([expect.stringMatching(/column a: .*Remedy: in one ALTER TABLE, give the columns of the key/)]);
    await sql(database, 'ALTER TABLE long_key MODIFY a varchar(200), MODIFY b varchar(9), MODIFY c varchar(9), MODIFY d varchar(9)');
    await sink.put(row());
    expect(await sql(database, 'SELECT length(a) FROM long_key')).toEqual(['200']);
  });

  test('names a topic of keyless.skip.topics from its start until a record has a key', async () => {
    const reasons = [];
    const config = { 'connection.url': database.url, 'keyless.skip.topics': 'journal' };
    const sink = await openSink(database.sink, config, Infinity, new Map(), { reportUndelivered: (_, reason) => reasons.push(reason) });
    expect(reasons).toEqual([expect.stringContaining('keyless.skip.topics')]);
    await sink.task.put([{ ...enveloped(event('c', 1, { id: 1 })), topic: 'journal' }]);
    expect(reasons.at(-1)).toBeNull();
  });

  test('recommends no double for a float that became a decimal', () => checkMigrations(database, 122));

  test('replaces a row although its key has no unique index, and warns once', async () => {
    await sql(database, 'CREATE TABLE unindexed (id int, n int PRIMARY KEY)');
    const sink = await driveSink(database, 'unindexed');
    await sink.put(record(1, { n: 1 }), record(2, { n: 2 }));
    await sink.put(record(3, { n: 3 }), record(1, { n: 4 }), record(3, { n: 5 }));
    expect(await sql(database, 'SELECT id, n FROM unindexed ORDER BY id')).toEqual(['1|4', '2|2', '3|5']);
    expect(sink.warnings).toEqual([expect.stringMatching(/has no unique index.*unindexed.*unique index on \(id\)/)]);
  });
});

describe('SQLite', () => {
  testMigrations(startSqlite);

  knownBug('a table without a key does not fail the task for the other tables', 'keyless.skip.topics', async () => {
    await sql(database, 'CREATE TABLE beside_backup (id int PRIMARY KEY, n int)');
    // With the default errors.tolerance, a worker fails the task for a record that the sink passes to `skip`.
    const skip = (_record, error) => Promise.reject(error);
    const { task } = await openSink(database.sink, { 'connection.url': database.url }, Infinity, new Map(), { skip });
    const keyless = { ...enveloped(event('c', 1, { id: 1 })), topic: 'backup', key: null };
    await task.put([keyless, { ...record(1, { n: 5 }), topic: 'beside_backup' }]);
    expect(await sql(database, 'SELECT n FROM beside_backup')).toEqual(['5']);
  });
});
