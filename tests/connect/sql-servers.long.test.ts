/** The polling source and the sink on real servers. */
import { readFileSync } from 'node:fs';
import { schemaOf } from '@millrace/connect';
import { defineJdbcSource } from '@millrace/connect-sql';
import { UNAVAILABLE } from '@millrace/connect-sql/internal';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { titled } from '../compatibility/foreign-programs.js';
import { Certificates } from '../end-to-end/certificates.js';
import { missingMariadb } from './mariadb-server.js';
import { missingPostgres } from './postgres-server.js';
import { idsOf, testSink, testSource } from './sql-contract.js';
import {
  copy,
  driveSink,
  driveSource,
  open,
  record,
  sql,
  startMariadb,
  startPostgres,
  typedRecord,
  type Database,
} from './sql-database.js';
import { testJdbcClasses } from './sql-jdbc-contract.js';
import { testSinkOrder } from './sql-order-contract.js';

let database: Database;

const named = (type, name: string, more = {}) => schemaOf(type, { name: `io.debezium.${name}`, ...more });
const arrayOf = (valueSchema) => schemaOf('array', { valueSchema });
const variableDecimal = named('struct', 'data.VariableScaleDecimal');
const withUrl = (change: (url: string) => string): Database => ({ ...database, url: change(database.url) });

/** Each case has the type of a column, a schema, a value, and the text that the column must then have. */
async function expectStored(table: string, cases, read = (column: string, _type: string) => column): Promise<void> {
  await sql(database, `CREATE TABLE ${table} (id int PRIMARY KEY, ${cases.map(([type], index) => `c${index} ${type}`).join()})`);
  const row = typedRecord(1, Object.fromEntries(cases.map(([, schema, value], index) => [`c${index}`, [schema, value]])));
  for (const name of [table, `${table}_created`]) {
    const sink = await driveSink(database, name);
    await sink.put(row);
    expect(sink.skipped).toEqual([]);
  }
  const [found] = await sql(database, `SELECT ${cases.map(([type], index) => read(`c${index}`, type)).join()} FROM ${table}`);
  expect(found!.split('|')).toEqual(cases.map((one) => one[3]));
}

async function expectRetryAfterTimeOut(impatient: Database, lock: string): Promise<void> {
  await sql(database, 'CREATE TABLE locked (id int PRIMARY KEY)');
  const [sink, other] = [await driveSink(impatient, 'locked'), await open(database)];
  await other.query('BEGIN');
  await other.query(lock);
  await expect(sink.put(record(1, {}))).rejects.toMatchObject({ name: 'RetriableError' });
  await other.close();
  await expect.poll(() => sink.put(record(1, {})).then(() => sql(database, 'SELECT * FROM locked'))).toEqual(['1']);
  expect(sink.skipped).toEqual([]);
}

function testServer(start: () => Promise<Database>): void {
  beforeAll(async () => {
    database = await start();
    return () => database.server.remove();
  });
  testSource(() => database);
  testSink(() => database);
  testSinkOrder(() => database);
  testJdbcClasses(() => database);

  test('turns decimals into numbers with numeric.mapping', async () => {
    await sql(
      database,
      'CREATE TABLE prices (a decimal(9), b decimal(18, 2), c decimal(19, 2))',
      'INSERT INTO prices VALUES (1, 2.5, 3.5)',
    );
    const [found] = await driveSource(database, { mode: 'bulk', 'table.whitelist': 'prices', 'numeric.mapping': 'best_fit' }).poll();
    expect(found!.value).toEqual({ a: 1, b: 2.5, c: '3.50' });
    expect(found!.valueSchema!.fields.map(({ schema }) => schema.type)).toEqual(['int32', 'float64', 'bytes']);
  });

  test('continues after the server was killed in the middle of a large result', async () => {
    const ids = Array.from({ length: 400 }, (_, id) => id);
    await sql(database, 'CREATE TABLE large (id int PRIMARY KEY)', `INSERT INTO large VALUES (${ids.join('), (')})`);
    const query = "SELECT id, repeat('x', 100000) AS filler FROM large";
    const source = driveSource(database, { mode: 'timestamp', 'timestamp.column.name': 'id', query, 'batch.max.rows': '5' });
    const before = idsOf(await source.poll(() => database.server.kill()));
    await database.server.run();
    expect([...before, ...idsOf(await source.poll())]).toEqual(ids);
  });

  test('fails for an unknown user instead of waiting', async () => {
    await expect(driveSource(database, { mode: 'bulk', 'connection.user': 'stranger' }).poll()).rejects.toThrow('stranger');
  });
}

describe.skipIf(missingPostgres !== null)(titled('PostgreSQL', missingPostgres), () => {
  testServer(startPostgres);

  test('copies arrays, documents and times into a new table, with the key in its order', async () => {
    await sql(
      database,
      'CREATE TABLE types (a int, b uuid, names text[], tree jsonb, trees jsonb[], at timestamptz, data bytea, PRIMARY KEY (b, a) INCLUDE (at))',
      `INSERT INTO types VALUES (1, gen_random_uuid(), '{"a,b",NULL}', 'null', '{"[1.10]"}', now(), '\\x00ff')`,
    );
    const [first] = await copy(database, 'types', 'public.copied');
    expect(Object.keys(first!.key!)).toEqual(['b', 'a']);
    expect(await sql(database, 'TABLE copied')).toEqual(await sql(database, 'TABLE types'));
  });

  test("stores the values of Debezium's types", async () => {
    await sql(database, 'CREATE EXTENSION hstore');
    await expectStored('logical', [
      ['interval', named('int64', 'time.MicroDuration'), -3_600_000_001, 'PT-1H-0.000001S'],
      ['interval[]', arrayOf(named('int64', 'time.NanoDuration')), [61e9], '{PT1M1S}'],
      ['bigint', named('int64', 'time.MicroDuration'), 5, '5'],
      ['interval', named('string', 'time.Interval'), 'P1Y2M3DT4H5M6.78S', 'P1Y2M3DT4H5M6.78S'],
      ['numeric', variableDecimal, { scale: 20, value: Buffer.from('7fffffffffffffffff', 'hex') }, '23.61183241434822606847'],
      ['numeric[]', arrayOf(variableDecimal), [{ scale: 2, value: Buffer.of(0, 150) }, null], '{1.50,NULL}'],
      ['timestamp', named('int64', 'time.NanoTimestamp'), -1_000, '1969-12-31 23:59:59.999999'],
      ['timestamp', named('int64', 'time.MicroTimestamp'), 2n ** 63n - 1n, 'infinity'],
      ['timestamptz', named('string', 'time.ZonedTimestamp'), '-0043-03-15T00:00:00Z', '0044-03-15 00:00:00+00 BC'],
      ['time', named('int64', 'time.NanoTime'), 1_000_001_000, '00:00:01.000001'],
      ['date', named('string', 'time.IsoDate'), '2024-02-29Z', '2024-02-29'],
      ['date', named('int32', 'time.Date'), 2_145_042_905, '5874897-12-31'],
      ['date', named('int32', 'time.Date'), -2_147_472_691, '-infinity'],
      ['bit(10)', named('bytes', 'data.Bits', { parameters: { length: '10' } }), Buffer.of(2, 1), '0100000010'],
      ['bit', schemaOf('boolean'), true, '1'],
      ['point', named('struct', 'data.geometry.Point'), { x: 1.5, y: 2 }, '(1.5,2)'],
      ['hstore', named('string', 'data.Json'), '{"a":"\\"","b":null}', '"a"=>"\\"", "b"=>NULL'],
      ['jsonb', arrayOf(named('string', 'data.Json')), ['1.00000000000000000001'], '[1.00000000000000000001]'],
      ['bytea[]', arrayOf(schemaOf('bytes')), [Uint8Array.of(255)], '{"\\\\xff"}'],
      ['float8', schemaOf('float64'), -0, '-0'],
      ["int[] DEFAULT '{7}'", arrayOf(schemaOf('int32')), [...Buffer.from(UNAVAILABLE)], '{7}'],
      ["bytea[] DEFAULT '{}'", arrayOf(schemaOf('bytes')), [Buffer.from(UNAVAILABLE)], '{}'],
      ["hstore DEFAULT ''", schemaOf('map'), { [UNAVAILABLE]: UNAVAILABLE }, ''],
    ]);
  });

  test('lets a cascade end before it writes the next row', async () => {
    await sql(
      database,
      'CREATE TABLE codes (id int PRIMARY KEY, code text UNIQUE, parent text REFERENCES codes (code) ON UPDATE CASCADE)',
      "INSERT INTO codes VALUES (1, 'a')",
    );
    const sink = await driveSink(database, 'codes');
    await sink.put(record(1, { code: 'b', parent: null }), record(2, { code: 'a', parent: null }), record(3, { code: 'c', parent: 'a' }));
    expect(await sql(database, 'SELECT parent FROM codes WHERE id = 3')).toEqual(['a']);
  });

  test.each([
    ["'NaN'::numeric(5, 2)", 'NaN would become null', 'NaN'],
    ["'{{1}}'::int[]", 'would become flat', '{{1}}'],
    ["'{NaN}'::numeric(5)[]", 'NaN would become null', '{NaN}'],
  ])('fails at %s, and reads it as text', async (value, loss, text) => {
    for (const source of [database.source, defineJdbcSource([database.dialect])]) {
      const read = (column: string) =>
        driveSource({ ...database, source }, { mode: 'bulk', query: `SELECT ${column} a`, 'topic.prefix': 't' }).poll();
      await expect(read(value)).rejects.toThrow(new RegExp(`column a, .*${loss}.*cast the column to text`));
      expect(await read(`${value}::text`)).toMatchObject([{ value: { a: text } }]);
    }
  });

  test.each(['incrementing', 'timestamp'])('with mode=%s skips no row of a batch with such a value', async (mode) => {
    const [table, other] = [`nan_${mode}`, `sound_${mode}`];
    await sql(
      database,
      `CREATE TABLE ${table} (id int PRIMARY KEY, price numeric(5, 2))`,
      `CREATE TABLE ${other} (id int PRIMARY KEY)`,
      `INSERT INTO ${table} VALUES (1, 1), (2, 'NaN'), (3, 3)`,
    );
    const source = driveSource(database, { mode, 'timestamp.column.name': 'id', 'table.whitelist': `${table},${other}` });
    expect(await source.poll()).toEqual([]);
    await sql(database, `UPDATE ${table} SET price = 2 WHERE id = 2`);
    expect(idsOf(await source.poll())).toEqual([1, 2, 3]);
  });

  test.each(['', '&socketTimeout=600'])('fails at an error in the middle of a result, with the parameters "%s"', async (more) => {
    const config = { mode: 'bulk', query: 'SELECT 1 / n AS n FROM generate_series(-2, 0) n', 'topic.prefix': 't' };
    await expect(
      driveSource(
        withUrl((url) => url + more),
        config,
      ).poll(),
    ).rejects.toThrow('division by zero');
  });

  test('has a value for NaN in a float, and for infinity', async () => {
    const query = "SELECT '{NaN}'::real[] a, NULL b, 1.5::numeric c, 'infinity'::timestamptz d, '01:00+02'::timetz e";
    const [found] = await driveSource({ ...database, source: defineJdbcSource([database.dialect]) }, { mode: 'bulk', query }).poll();
    expect(found!.value).toEqual({ a: [NaN], b: null, c: '1.5'.padEnd(129, '0'), d: new Date(8.64e15), e: new Date(23 * 3_600_000) });
  });

  test('retries after a time-out', () =>
    expectRetryAfterTimeOut(
      withUrl((url) => `${url}&options=-c%20statement_timeout=300`),
      'LOCK locked',
    ));

  test('waits for a missing right, and passes over a valid record only into a dead letter', async () => {
    await sql(database, 'CREATE USER guest', 'CREATE TABLE guarded (id int PRIMARY KEY)');
    const plain = await driveSink(database, 'guarded', { 'connection.user': 'guest' });
    const keeping = await driveSink(database, 'guarded', { 'connection.user': 'guest', 'errors.deadletterqueue.topic.name': 'dead' });
    for (const sink of [plain, keeping]) {
      await expect(sink.put(record(1, {}))).rejects.toMatchObject({ name: 'RetriableError' });
      sink.time.nowMs += 30_000;
    }
    await expect(plain.put(record(1, {}))).rejects.toMatchObject({ name: 'Error', message: expect.stringContaining('permission denied') });
    await keeping.put(record(1, {}));
    await sql(database, 'GRANT ALL ON guarded TO guest');
    await keeping.put(record(2, {}));
    expect([plain.skipped.length, keeping.skipped.length, await sql(database, 'TABLE guarded')]).toEqual([0, 1, ['2']]);
  });

  test('takes a URL with currentSchema and without a database', async () => {
    await sql(database, 'CREATE SCHEMA "My shop"');
    const sink = await driveSink(
      withUrl((url) => `${url.replace('/postgres?', '/?')}&currentSchema="My shop"&stringtype=unspecified`),
      'placed',
    );
    await sink.put(record(1, {}));
    expect(await sql(database, 'TABLE "My shop".placed')).toEqual(['1']);
  });

  test('uses TLS if the server offers it, and checks and shows certificates as the URL says', async ({ onTestFinished }) => {
    const tls = (parameters: string) =>
      sql(
        withUrl((url) => url + parameters),
        'SELECT ssl, client_dn FROM pg_stat_ssl WHERE pid = pg_backend_pid()',
      ).then(String);
    expect(await tls('')).toBe('f|null');
    await expect(tls('&sslmode=require')).rejects.toThrow('does not support SSL');
    const certificates = new Certificates();
    onTestFinished(() => certificates.remove());
    const root = certificates.make('root');
    const [server, client] = ['server', 'client'].map((name) => certificates.make(name, { issuer: root, names: ['IP:127.0.0.1'] }));
    // The server reads only a key that it owns, so it writes the files itself.
    for (const [name, path] of Object.entries({
      'server.key': server!.key,
      'server.crt': server!.certificate,
      'root.crt': root.certificate,
    }))
      await sql(
        database,
        `COPY (SELECT regexp_split_to_table('${readFileSync(path, 'utf8')}', '\n')) TO PROGRAM 'umask 077; cat > ${name}'`,
      );
    await sql(database, "ALTER SYSTEM SET ssl_ca_file = 'root.crt'", 'ALTER SYSTEM SET ssl = on', 'SELECT pg_reload_conf()');
    await expect.poll(() => tls('')).toBe('t|null');
    expect([await tls('&sslmode=disable'), await tls('&sslmode=allow')]).toEqual(['f|null', 'f|null']);
    await expect(tls('&ssl=true')).rejects.toThrow('certificate');
    expect(await tls(`&ssl=true&sslrootcert=${root.certificate}&sslcert=${client!.certificate}&sslkey=${client!.key}`)).toMatch(
      /^t\|.*client/,
    );
  });

  test('does not mix tables of two schemas in one topic', async () => {
    await sql(database, 'CREATE SCHEMA other', 'CREATE TABLE twin AS SELECT 1 AS id', 'CREATE TABLE other.twin AS SELECT 2 AS id');
    const config = { mode: 'bulk', 'table.whitelist': 'twin' };
    await expect(driveSource(database, config).poll()).rejects.toThrow('both the table other.twin and the table public.twin');
    expect(idsOf(await driveSource(database, { ...config, 'schema.pattern': 'oth%' }).poll())).toEqual([2]);
  });
});

describe.skipIf(missingMariadb !== null)(titled('MariaDB', missingMariadb), () => {
  let certificates: Certificates;
  testServer(() => {
    certificates = new Certificates();
    const { key, certificate } = certificates.make('server', { issuer: certificates.make('root'), names: ['DNS:localhost'] });
    return startMariadb([`--ssl-key=${key}`, `--ssl-cert=${certificate}`]);
  });
  afterAll(() => certificates.remove());

  test('copies values of all types, into the same columns and into new ones', async () => {
    const cases: [type: string, literal: string, value: unknown][] = [
      ['int AUTO_INCREMENT PRIMARY KEY', '0', 0],
      ['tinyint unsigned', '255', 255],
      ['int unsigned', '4294967295', 4_294_967_295],
      ['bigint', '-9223372036854775808', -(2n ** 63n)],
      ['bigint unsigned', '18446744073709551615', '18446744073709551615'],
      ['decimal(30, 4)', '-12345678901234567890.5', '-12345678901234567890.5000'],
      ['float', '16777215', 16_777_215],
      ['double', '1e-300', 1e-300],
      ['bit', '1', true],
      ['bit(9)', '257', Buffer.of(1, 1)],
      ['blob', "x'00ff'", Buffer.of(0, 255)],
      ['text', "'ž😀'", 'ž😀'],
      ["enum('a', 'b')", "'b'", 'b'],
      ['json', `'["ž", 12345678901234567890]'`, '["ž", 12345678901234567890]'],
      ['year', '2024', 2024],
      ['date', "'2024-02-29'", 19_782],
      ['time(6)', "'-800:00:00.000010'", -2_880_000_000_010],
      ['datetime', "'1970-01-02 00:00:00'", 86_400_000],
      ['datetime(6)', "'1969-12-31 23:59:59.999999'", -1],
      ['timestamp NULL', "'2024-02-29 00:00:00'", '2024-02-29T00:00:00Z'],
      ['timestamp(6) NULL', "'1970-01-01 00:00:01.000001'", '1970-01-01T00:00:01.000001Z'],
    ];
    await sql(
      database,
      `CREATE TABLE types (${cases.map(([type], index) => `c${index} ${type}`).join()})`,
      `INSERT INTO types VALUES (${cases.map(([, literal]) => literal).join()})`,
      'CREATE TABLE same LIKE types',
    );
    await copy(database, 'types', 'same');
    await copy(database, 'same', 'shop.created');
    await sql(database, 'DELETE FROM same');
    await copy(database, 'shop.created', 'same');
    const [found] = await driveSource(database, { mode: 'bulk', 'table.whitelist': 'same' }).poll();
    expect(Object.values(found!.value!)).toEqual(cases.map(([, , value]) => value));
  });

  test('fails at a zero date, unless the URL asks for null', async () => {
    await sql(database, 'CREATE TABLE zeros (day date)', "INSERT INTO zeros VALUES ('0000-00-00')");
    const config = { mode: 'bulk', 'table.whitelist': 'zeros' };
    await expect(driveSource(database, config).poll()).rejects.toThrow('column day, 0000-00-00 would become null');
    const lenient = withUrl((url) => `${url}${url.includes('?') ? '&' : '?'}zeroDateTimeBehavior=CONVERT_TO_NULL`);
    expect(await driveSource(lenient, config).poll()).toMatchObject([{ value: { day: null } }]);
  });

  test("stores the values of Debezium's types", () =>
    expectStored(
      'logical',
      [
        ['time(6)', named('int64', 'time.MicroDuration'), 3_600_000_001, '01:00:00.000001'],
        ['decimal(5, 2)', variableDecimal, { scale: 2, value: Buffer.of(0, 150) }, '1.50'],
        ['datetime(6)', named('int64', 'time.NanoTimestamp'), 1_000, '1970-01-01 00:00:00.000001'],
        ['bit(10)', named('bytes', 'data.Bits'), Buffer.of(2, 1), '102'],
        ['bit(64)', schemaOf('int64'), 2n ** 62n + 1n, '4000000000000001'],
        [
          'point',
          named('struct', 'data.geometry.Point'),
          { wkb: Buffer.from('0101000000000000000000f03f0000000000000040', 'hex'), srid: null },
          'POINT(1 2)',
        ],
      ],
      (column, type) => `${type === 'point' ? 'ST_AsText' : type.startsWith('bit') ? 'hex' : 'concat'}(${column})`,
    ));

  test('retries after a time-out', async () => {
    const limit = String(await sql(database, 'SELECT VERSION()')).includes('MariaDB') ? 'max_statement_time=1' : 'max_execution_time=1000';
    await expectRetryAfterTimeOut(
      withUrl((url) => `${url.split('?')[0]}?sessionVariables=${limit}`),
      'LOCK TABLES locked WRITE',
    );
  });

  test('finds tables with a URL without a database', async () => {
    await sql(database, 'CREATE TABLE anywhere AS SELECT 1 AS id');
    const read = (pattern: string) =>
      driveSource(
        withUrl((url) => url.replace('/shop', '')),
        { mode: 'bulk', 'table.whitelist': 'anywhere', 'catalog.pattern': pattern },
      ).poll();
    expect(idsOf(await read('sh%'))).toEqual([1]);
    await expect(read('other')).rejects.toThrow('no table anywhere');
  });

  test('skips values that are too long for their column or for a packet', async () => {
    const sink = await driveSink(database, 'sizes');
    await sink.put(
      record('k'.repeat(256), { text: '' }),
      ...[2_000_000, 700_000, 700_001].map((size) => record(`k${size}`, { text: 'x'.repeat(size) })),
    );
    expect(sink.skipped).toEqual([expect.stringContaining('too long'), expect.stringContaining('max_allowed_packet=1048576')]);
    expect(await sql(database, 'SELECT length(text) FROM sizes ORDER BY 1')).toEqual(['700000', '700001']);
  });

  test('checks the certificate as sslMode says', async () => {
    const trusted = `sslrootcert=${certificates.path('root.crt')}`;
    const version = (parameters: string, host = '127.0.0.1'): Promise<string> =>
      sql(
        { ...database, url: `${database.url.replace('127.0.0.1', host).split('?')[0]}?${parameters}` },
        "SHOW STATUS LIKE 'Ssl_version'",
      ).then(String);
    expect(await version('serverTimezone=UTC')).toContain('TLS');
    expect(await version('useSSL=false')).not.toContain('TLS');
    await expect(version('useSSL=true&verifyServerCertificate=true')).rejects.toThrow('certificate');
    expect(await version('sslMode=REQUIRED')).toContain('TLS');
    expect(await version(`sslMode=VERIFY_CA&${trusted}`)).toContain('TLS');
    expect(await version(`sslMode=VERIFY_IDENTITY&${trusted}`, 'localhost')).toContain('TLS');
    await expect(version('sslMode=VERIFY_CA')).rejects.toThrow('certificate');
    await expect(version(`sslMode=VERIFY_IDENTITY&${trusted}`)).rejects.toThrow('127.0.0.1');
  });
});
