/** What the sources do with the shortest configuration. */
import { expect, test } from 'vitest';
import { RunningCapture } from '@millrace/tests/connect/debezium/running-capture.js';
import { openSink } from '@millrace/tests/connect/opened-sink.js';
import { mysqlCdcSource, mysqlSink } from '../src/index.js';
import { withEachServer } from './servers.js';

const TABLE = 'CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1), (2)';

withEachServer('the defaults of change data capture in', (stack) => {
  const own = async (definitions: string) => new RunningCapture(mysqlCdcSource, await stack.database(definitions));

  test('MySqlCdcSource keeps values, and follows migrations', async () => {
    const capture = await own(
      `${TABLE}; ALTER TABLE t ADD n bigint unsigned DEFAULT 18446744073709551615, ADD day date DEFAULT '0001-01-01'`,
    );
    void capture.start();
    await capture.untilEvent('t r2');
    expect(capture.values[0].after).toEqual({ id: 1, n: '18446744073709551615', day: -719_162 });
    await stack.sql('ALTER TABLE t ADD vip int DEFAULT 7');
    await capture.until(() => capture.values.some(({ after }) => after?.vip === 7));
    await stack.settle(capture, 'TRUNCATE t; INSERT INTO t (id) VALUES (3)');
    expect(capture.copyOf('t')).toEqual([3]);
  });

  if (stack.flavor === 'mariadb')
    test.each([{ 'cascade.snapshot.max.rows': '100000' }, { 'cascade.notes.enabled': 'false' }])(
      'MySqlCdcSource starts with a cascading delete only with %j',
      async (options) => {
        const capture = await own(`${TABLE}; CREATE TABLE u (id int PRIMARY KEY, FOREIGN KEY (id) REFERENCES t (id) ON DELETE CASCADE)`);
        expect(String(await capture.start())).toContain(Object.entries(options)[0].join('='));
        expect(capture.records).toEqual([]);
        void capture.start(options);
        await capture.untilEvent('t r2');
        await stack.settle(capture, 'INSERT INTO u VALUES (1)');
        expect(capture.events).toEqual(['t r1', 't r2', 'u c1']);
      },
    );

  if (stack.flavor === 'mariadb')
    test('MySqlCdcSource goes on with a note at a cascading delete that comes later', async () => {
      const capture = await own(`${TABLE}; CREATE TABLE u (id int PRIMARY KEY); INSERT INTO u VALUES (1), (2)`);
      void capture.start();
      await capture.untilEvent('u r2');
      await stack.settle(capture, 'ALTER TABLE u ADD FOREIGN KEY (id) REFERENCES t (id) ON DELETE CASCADE; DELETE FROM t WHERE id = 1');
      expect([capture.copyOf('t'), [...capture.notes]]).toEqual([[2], ['cascaded rows in shop.u']]);
      await capture.stop();
      void capture.start({ 'cascade.snapshot.max.rows': '100' });
      await stack.settle(capture, 'INSERT INTO t VALUES (3); INSERT INTO u VALUES (3); DELETE FROM t WHERE id = 2');
      await capture.untilEvent('u r3');
      expect(capture.copyOf('u')).toEqual([3]);
    });

  test('MySqlCdcSource sends a truncate event before the first key that is text instead of a number', async () => {
    const capture = await own(TABLE);
    void capture.start();
    await capture.untilEvent('t r2');
    await stack.sql("ALTER TABLE t MODIFY id varchar(9); INSERT INTO t VALUES ('a')");
    await capture.untilEvent('t ra');
    expect(capture.events.slice(0, 3)).toEqual(['t r1', 't r2', 't t']);
    expect([new Set(capture.copyOf('t')), [...capture.notes]]).toEqual([new Set(['1', '2', 'a']), []]);
  });

  test.each([
    [{}, [], ['u r3']],
    [{ 'snapshot.added.tables': 'false' }, [], []],
    [{}, ['table_lists'], []],
  ])('with %j and an offset without %j, an added table gives %j', async (options, members, events) => {
    const capture = await stack.capture(`${TABLE}; CREATE TABLE u (id int PRIMARY KEY); INSERT INTO u VALUES (3)`, {
      'table.include.list': 'shop.t',
    });
    await capture.stop();
    for (const member of members) delete capture.offset[member];
    for (const id of [4, 5]) {
      void capture.start({ ...options, 'table.include.list': 'shop.t,shop.u' });
      await stack.settle(capture, `INSERT INTO t VALUES (${id})`);
      await capture.until(() => capture.offset['work'] === undefined);
      await capture.stop();
    }
    expect(capture.events.filter((event) => / r/.test(event))).toEqual(['t r1', 't r2', ...events]);
  });

  test.each([
    [{}, [4, 5], []],
    [{ 'keep.copies.equal': 'false' }, [3, 4, 5], ['deletes in shop.u']],
  ])('with %j, a table that returns to the capture has the rows %j in a copy, and the notes %j', async (options, rows, notes) => {
    const capture = await own(`${TABLE}; CREATE TABLE u (id int PRIMARY KEY); INSERT INTO u VALUES (3), (4); CREATE TABLE v LIKE t`);
    const start = (tables: string) => void capture.start({ ...options, 'table.include.list': tables });
    start('shop.t,shop.u');
    await capture.untilEvent('u r4');
    await stack.settle(capture, 'INSERT INTO t VALUES (3)');
    for (const id of [3, 4]) {
      await capture.stop();
      start('shop.t');
      await stack.settle(
        capture,
        `DELETE FROM u WHERE id = 3; DELETE FROM t WHERE id = ${id}; REPLACE INTO u VALUES (5); REPLACE INTO v VALUES (6)`,
      );
    }
    await capture.stop();
    start('shop.t,shop.u,shop.v');
    await capture.untilEvent('u r5');
    await capture.untilEvent('v r6');
    await capture.until(() => capture.offset['work'] === undefined);
    expect(capture.copyOf('u')).toEqual(rows);
    expect(capture.events.filter((event) => event.startsWith('v'))).toEqual(['v r6']);
    expect([...capture.notes]).toEqual(notes);
  });

  test("Debezium's class keeps an early year, and changes no key unasked", async () => {
    const capture = await stack.capture(`CREATE TABLE t (id int, since date, day date, PRIMARY KEY (id, since));
      INSERT INTO t VALUES (1, '1970-01-01', '0001-01-01')`);
    expect(capture.values[0].after.day).toBe(-719_162);
    await stack.sql("INSERT INTO t VALUES (2, '0070-01-01', NULL)");
    await expect(capture.until(() => false)).rejects.toThrow(/enable.time.adjuster=true.*enable.time.adjuster=false/);
    void capture.start({ 'enable.time.adjuster': 'true' });
    await capture.untilEvent('t c2');
    expect(capture.records.at(-1).key).toEqual({ id: 2, since: 0 });
  });

  test('a sink writes records anywhere but to their own table', async () => {
    const capture = await stack.capture(TABLE);
    const record = { ...capture.records[0], partition: 0, offset: 0 };
    const login = {
      'connection.url': `jdbc:mysql://127.0.0.1:${stack.server.port}/shop`,
      'connection.user': 'app',
      'connection.password': 'secret',
    };
    const write = async (one, table: string) => {
      const sink = await openSink(mysqlSink, { ...login, 'table.name.format': table });
      await sink.task.put([one]);
      return sink.skipped;
    };
    await expect(write(record, '${source.table}')).rejects.toThrow('would overwrite its own source');
    expect(await write(record, 'copy')).toEqual([]);
    const headers = record.headers.map((header) => ({ ...header, value: 'server=other' }));
    expect(await write({ ...record, headers }, '${source.table}')).toEqual([]);
  });
});
