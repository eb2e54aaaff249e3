/** What a source does with the shortest configuration: it keeps a copy equal or fails, and never harms its database. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { readOptions } from '@millrace/connect/internal';
import { titled } from '@millrace/tests/compatibility/foreign-programs.js';
import { openSink } from '@millrace/tests/connect/opened-sink.js';
import { missingPostgres, PostgresServer } from '@millrace/tests/connect/postgres-server.js';
import { debeziumPostgresSource, postgresCdcSource, postgresSink } from '../../src/index.js';
import { newDatabase, RunningCapture } from './running-capture.js';

const TABLE = 'CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 1), (2, 2)';
const PARTITIONED = `CREATE TABLE t (id int PRIMARY KEY) PARTITION BY LIST (id); CREATE TABLE t1 PARTITION OF t FOR VALUES IN (1);
  CREATE TABLE t2 PARTITION OF t FOR VALUES IN (2); INSERT INTO t VALUES (1), (2)`;
const KEYLESS = 'CREATE TABLE links (id int); INSERT INTO links VALUES (1)';
const classes = [postgresCdcSource, debeziumPostgresSource];

describe.skipIf(missingPostgres !== null)(titled('the defaults of change data capture', missingPostgres), () => {
  let server: PostgresServer;
  beforeAll(async () => void (server = await PostgresServer.start()));
  afterAll(() => server?.remove());

  async function created(definitions: string, options: Record<string, string> = {}, source = postgresCdcSource) {
    const { name, sql, config } = await newDatabase(server, `${definitions}; CREATE TABLE marks (id serial PRIMARY KEY)`);
    const capture = new RunningCapture(source, { ...config, ...options });
    const isIdle = () => capture.offset?.['tables_pending'] === '' && capture.offset['incremental'] === undefined;
    /** Starts the source, and waits until it has caught up. */
    const run = async (more = {}) => {
      void capture.start(more);
      await capture.until(() => capture.offset !== null);
      const [{ id }] = await sql('INSERT INTO marks DEFAULT VALUES RETURNING id');
      await capture.until(() => capture.copyOf('marks').includes(id) && isIdle());
    };
    const migrate = async (...statements: string[]) => {
      await capture.stop();
      for (const statement of statements) await sql(statement);
    };
    return { name, sql, capture, run, migrate };
  }

  test.each([
    [TABLE, 'ALTER TABLE t ADD vip bool DEFAULT true', [1, 2], false],
    [TABLE, 'TRUNCATE t; INSERT INTO t VALUES (3)', [3], true],
    [TABLE, 'DROP TABLE t; CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (3)', [3], true],
    [PARTITIONED, 'TRUNCATE t; INSERT INTO t VALUES (2)', [2], true],
    [PARTITIONED, 'TRUNCATE t; INSERT INTO t VALUES (1), (2); TRUNCATE t2', [1], true],
  ])('keeps a copy equal without an option, case %#', async (definitions, statement, ids, truncates) => {
    const { capture, run, migrate } = await created(definitions);
    await run();
    await migrate(statement);
    await run();
    expect([capture.copyOf('t'), capture.events.includes('t t'), [...capture.notes]]).toEqual([ids, truncates, []]);
    if (!truncates) expect(capture.values.findLast(({ source }) => source.table === 't').after.vip).toBe(true);
  });

  const doubts = [
    [TABLE, ['ALTER TABLE t ALTER id TYPE bigint USING id + 10'], [11, 12]],
    [PARTITIONED, ['DROP TABLE t1'], [2]],
    [PARTITIONED, ['TRUNCATE t1, t2'], []],
    [PARTITIONED, ['ALTER TABLE t DETACH PARTITION t1', 'DELETE FROM t1', 'ALTER TABLE t ATTACH PARTITION t1 FOR VALUES IN (1)'], [2]],
    [PARTITIONED, ['CREATE TABLE t3 PARTITION OF t FOR VALUES IN (3)', 'INSERT INTO t VALUES (3)', 'DROP TABLE t3'], [1, 2]],
  ];

  test.each(doubts)('fails if keys may be gone, until the user decides, case %#', async (definitions, statements, ids) => {
    const { capture, run, migrate } = await created(definitions);
    await run();
    await migrate(...statements);
    expect(String(await capture.start())).toMatch(/public.t may have lost keys.*rewritten.tables=true.*rewritten.tables=false/);
    expect(capture.events).not.toContain('t t');
    await run({ 'truncate.rewritten.tables': 'true' });
    // If the source first reads the log for a TRUNCATE of the whole table, it decides at its next check, which can come after the mark.
    await capture.until(() => capture.events.includes('t t'));
    await migrate();
    await run();
    expect(capture.copyOf('t')).toEqual(ids);
  });

  test.each([{ 'truncate.rewritten.tables': 'false' }, { 'skipped.operations': 't' }])('empties no copy with %j', async (options) => {
    const { capture, run, migrate } = await created(TABLE, options);
    await run();
    await migrate('ALTER TABLE t ALTER id TYPE bigint');
    await run();
    await migrate('DROP TABLE t; CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (3)');
    await run();
    expect(capture.copyOf('t')).toEqual([1, 2, 3]);
  });

  test.each([
    ['true', 4],
    ['false', 2],
  ])('a source that ran without the mode fails until it has keep.copies.equal=%s', async (value, rows) => {
    const { capture, run, migrate } = await created(TABLE, { 'keep.copies.equal': 'false' });
    await run();
    await migrate('ALTER TABLE t ADD vip bool DEFAULT true');
    const known = capture.records.length;
    expect(String(await capture.start({ 'keep.copies.equal': 'auto' }))).toMatch(/keep.copies.equal=true.*keep.copies.equal=false/);
    expect(capture.records).toHaveLength(known);
    await run({ 'keep.copies.equal': value });
    expect(capture.events.filter((event) => event.startsWith('t '))).toHaveLength(rows);
    expect(capture.records.filter(({ routing }) => routing === 'key')).toEqual([]);
  });

  test.each([
    [{}, 9600],
    [{ 'snapshot.mode': 'no_data' }, 9600],
    [{ 'keep.copies.equal': 'false' }, '__debezium_unavailable_value'.length],
    [{ 'unavailable.value.placeholder': 'same' }, 4],
  ])('with %j, an unchanged large value has %i characters', async (options, length) => {
    const large = "ALTER TABLE t ADD body text; UPDATE t SET body = (SELECT string_agg(md5(i::text), '') FROM generate_series(1, 300) i)";
    const { capture, run, migrate } = await created(`${TABLE}; ${large}`, options);
    await run();
    await migrate('UPDATE t SET n = 5 WHERE id = 1');
    await run();
    expect(capture.values[capture.events.indexOf('t u1')].after.body).toHaveLength(length);
  });

  test.each([
    [postgresCdcSource, {}],
    [debeziumPostgresSource, { 'table.include.list': 'public.links,public.marks' }],
    [debeziumPostgresSource, { 'publication.autocreate.mode': 'all_tables', 'table.include.list': 'public.marks' }],
  ])('fails before it publishes a table without an identity, with a statement that works, case %#', async (source, options) => {
    const { sql, capture, run } = await created(KEYLESS, options, source);
    const error = String(await capture.start());
    expect(await sql('UPDATE links SET id = 2 RETURNING id')).toEqual([{ id: 2 }]);
    expect(await sql('SELECT FROM pg_replication_slots WHERE database = current_database()')).toEqual([]);
    await sql(/run `(ALTER TABLE .*? REPLICA IDENTITY FULL)`/.exec(error)[1]);
    await run();
    expect(await sql('DELETE FROM links RETURNING id')).toEqual([{ id: 2 }]);
  });

  test.each(classes)('$name waits for the key of a new table, and then fails', async (source) => {
    const { sql, capture, run } = await created(TABLE, {}, source);
    await run();
    await sql(KEYLESS);
    await capture.until(() => capture.warnings.join().includes('lacks public.links'));
    capture.skippedMs = 60_000;
    await expect(capture.until(() => false)).rejects.toThrow('ALTER TABLE "public"."links" REPLICA IDENTITY FULL');
    await sql('UPDATE links SET id = 2; ALTER TABLE links ADD PRIMARY KEY (id)');
    await run();
    expect(capture.copyOf('links')).toEqual([2]);
  });

  test.each([
    ['SELECT 1', {}, ['marks', 't']],
    ['SELECT 1', { 'publication.name': 'p' }, ['marks', 't']],
    ['CREATE PUBLICATION p FOR TABLE t', { 'publication.name': 'p' }, ['t']],
    ['CREATE PUBLICATION dbz_publication FOR TABLE t', {}, ['t']],
  ])("Debezium's class adds only captured tables, and only to its own publication: %s %j", async (publication, options, tables) => {
    const listed = { ...options, 'table.include.list': 'public.t' };
    const { sql, capture } = await created(`${TABLE}; ${KEYLESS}; ${publication}`, listed, debeziumPostgresSource);
    await capture.start({}, 1);
    void capture.start({ 'table.include.list': 'public.t,public.marks' });
    await sql('INSERT INTO t VALUES (3)');
    await capture.untilEvent('t c3');
    expect((await sql('SELECT tablename FROM pg_publication_tables ORDER BY 1')).map((row) => row.tablename)).toEqual(tables);
  });

  test.each([
    [{ 'column.exclude.list': 't.secret' }, 'only the end of public.t.secret'],
    [{ 'column.mask.with.2.chars': 'secret' }, 'only the end of public.t.secret'],
    [{ 'table.exclude.list': 't' }, 'only the end of public.t,'],
    [{ 'column.mask.with.2.chars': 'public.t.id' }, 'keys still have it'],
  ])('publishes nothing with %j', async (options, message) => {
    const { capture } = await created("CREATE TABLE t (id text PRIMARY KEY, secret text); INSERT INTO t VALUES ('a', 'b')", options);
    expect(String(await capture.start())).toContain(message);
    expect(capture.records).toEqual([]);
  });

  test('fails at a later column that only the end of an exclusion matches', async () => {
    const { sql, capture, run } = await created(TABLE, { 'column.exclude.list': 't.secret' });
    await run();
    await sql("ALTER TABLE t ADD secret text; UPDATE t SET secret = 'hash'");
    await expect(capture.until(() => false)).rejects.toThrow('only the end of public.t.secret');
    expect(JSON.stringify(capture.values)).not.toContain('hash');
  });

  test.each(classes)('a sink writes the records of $name anywhere but to their own table', async (source) => {
    const { name, sql, capture, run } = await created(TABLE, {}, source);
    await run();
    await sql('UPDATE t SET n = 9');
    const event = { ...capture.records.find(({ topic }) => topic === 'shop.public.t'), partition: 0, offset: 0 };
    const row = { ...event, valueSchema: event.valueSchema.fields[0].schema, value: event.value.after };
    const write = async (database: string, record, options = {}) => {
      const sink = await openSink(postgresSink, { 'connection.url': server.options(database)['connection.url'], ...options });
      await sink.task.put([record]);
      return sink.skipped;
    };
    for (const record of [event, row]) await expect(write(name, record)).rejects.toThrow('would overwrite its own source');
    expect(await sql('SELECT n FROM t')).toEqual([{ n: 9 }, { n: 9 }]);
    expect(await write(name, event, { 'table.name.format': 'copy' })).toEqual([]);
    const other = await created(TABLE, {}, source);
    await other.run();
    expect(await write(other.name, event)).toEqual([]);
  });

  test.each(classes)('$name names the statements that remove what it has created', async (source) => {
    const { sql, capture, run } = await created(TABLE, {}, source);
    await run();
    await capture.stop();
    const text = source.cleanup(readOptions(source.options, capture.config), capture.config);
    const [, slot, publication] = /run: (.*?)\. If.*run: (.*)/.exec(text);
    await expect.poll(() => sql(slot)).toHaveLength(1);
    await sql(publication);
    expect(await sql('SELECT FROM pg_publication UNION SELECT FROM pg_replication_slots WHERE database = current_database()')).toEqual([]);
  });
});
