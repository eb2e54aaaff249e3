/** Types, definitions, logged forms and signals. The oracle is the server: a change must equal the row that a query returns. */
import { Producer } from '@millrace/producer';
import { expect, onTestFinished, test } from 'vitest';
import { RunningCapture } from '@millrace/tests/connect/debezium/running-capture.js';
import { randomTables } from './random-tables.js';
import { exactly, literalOf, rareTypes, sampleTypes } from './sample-types.js';
import { connectors, withEachServer } from './servers.js';
import { exactlyOnce } from './exactly-once.js';
import { commits } from './commits.js';
import { compareParser, runSeed } from './generator.js';
import { migrations } from './migrations.js';
import { positions } from './positions.js';
import { seeds } from '@millrace/tests/settings/seeds.js';

const SIGNALS = 'CREATE TABLE signals (id varchar(40) PRIMARY KEY, type varchar(40), data text)';
const withSignals = { 'signal.data.collection': 'shop.signals', 'table.exclude.list': 'shop.signals' };
let signals = 0;
const signal = (data: object) => `INSERT INTO signals VALUES (${++signals}, 'execute-snapshot', '${JSON.stringify(data)}')`;

/** MySQL's queries put spaces into JSON, and BOOLEAN is a number in its catalog. */
function comparable(row) {
  const isJson = (name: string, value: unknown) => name.startsWith('json') && typeof value === 'string';
  return Object.entries(row).map(([name, value]) => [
    name,
    isJson(name, value) ? JSON.parse(value as string) : name.startsWith('boolean') ? Number(value ?? -1) : value,
  ]);
}

withEachServer('capture from', (stack) => {
  const { flavor, sql } = stack;

  test('reads each type exactly, in snapshots and in changes', async () => {
    const types = [...Object.entries(sampleTypes[flavor]), ...Object.entries(rareTypes[flavor])];
    const nameOf = (type: string) => (type.startsWith('json') ? 'json' : 'v');
    const inserts = (first: number) =>
      types
        .map(
          ([, samples], table) =>
            `INSERT INTO t${table} VALUES ${samples.map((one, index) => `(${first + index}, ${literalOf(one)})`).join()}`,
        )
        .join(';');
    const tables = types.map(
      ([type], table) => `CREATE TABLE t${table} (id int PRIMARY KEY, \`${nameOf(type)}\` ${type} NULL) ENGINE MyISAM`,
    );
    const capture = await stack.capture(`${tables.join(';')}; ${inserts(0)}`, exactly);
    await stack.settle(capture, inserts(100));
    for (const [table, [type, samples]] of types.entries()) {
      const [read, changed] = ['r', 'c'].map((op) =>
        capture.values.filter((one) => one.source.table === `t${table}` && one.op === op).map(({ after: { id: _id, ...row } }) => row),
      );
      expect.soft([type, changed!.map(comparable)]).toEqual([type, read!.map(comparable)]);
      const wanted = samples.map((sample, index) => (typeof sample === 'string' ? changed![index] : { [nameOf(type)]: sample[1] }));
      expect.soft([type, changed]).toEqual([type, wanted]);
    }
    expect(capture.warnings.filter((warning) => !warning.includes('not in the calendar'))).toEqual([]);
  });

  test('reads each type from the metadata in the log alone', async () => {
    // The log shows these types of MariaDB as bytes.
    const types = [...Object.entries(sampleTypes[flavor]), ...Object.entries(rareTypes[flavor])].filter(
      ([type]) => !/uuid|inet/.test(type),
    );
    const columns = `(${types.map(([type], index) => `${type.split(/\W/)[0]}_${index} ${type} NULL`).toSorted()}, last text CHARSET latin2, z int unsigned)`;
    const values = types.map(([type, samples], index) => `${type.split(/\W/)[0]}_${index} = ${literalOf(samples[0])}`).join();
    const capture = await stack.capture('CREATE TABLE first (id int)', exactly);
    await stack.setGlobal('binlog_row_metadata', 'FULL');
    await capture.stop();
    await sql(`CREATE TABLE t ${columns} ENGINE MyISAM; INSERT INTO t SET ${values}, last = 'ž', z = 4e9;
      SET sql_log_bin = 0; CREATE TABLE u LIKE t; SET sql_log_bin = 1; INSERT INTO u SELECT * FROM t; DROP TABLE u`);
    void capture.start();
    await stack.settle(capture);
    expect(comparable(capture.values[1].after)).toEqual(comparable(capture.values[0].after));
    expect(capture.warnings.filter((warning) => !warning.includes('not in the calendar'))).toEqual([
      expect.stringContaining('shop.u was dropped'),
    ]);
  });

  test.each(seeds({ short: 1, full: 24, first: 0 }))('follows random changes of definitions across restarts, seed %i', async (seed) => {
    const { definitions, transaction, alteration } = randomTables(seed, flavor, (_type, value) => value !== 'ADD NOT NULL');
    const capture = await stack.capture(definitions, { ...exactly, 'snapshot.altered.tables': 'false' });
    for (let round = 0; round < 4; round++) {
      const { offset } = capture;
      await stack.settle(capture, Array.from({ length: 10 }, () => `${alteration()}; ${transaction()}`).join(';'));
      await capture.stop();
      // The history is ahead of this offset, as after a crash.
      capture.offset = offset;
      void capture.start();
      await stack.settle(capture);
    }
    capture.records.length = 0;
    const tables = (await sql('SHOW TABLES')).map((row) => Object.values(row)[0]);
    await stack.settle(capture, tables.map((table) => `UPDATE ${String(table)} SET id = id + 100000`).join(';'));
    const fresh = new RunningCapture(connectors[flavor], { ...capture.config, 'schema.history.internal.kafka.topic': `fresh${seed}` });
    await fresh.start({ 'snapshot.mode': 'initial_only' });
    const rowsOf = ({ records }: RunningCapture) =>
      records
        .filter(({ value }) => value?.after)
        .map(({ topic, key, value, valueSchema }) => {
          const fields = valueSchema.fields[0].schema.fields.filter(({ name }) => !/^(?:json|boolean)/.test(name));
          return { id: `${topic} ${key.id}`, fields, row: comparable(value.after) };
        })
        .toSorted((left, right) => left.id.localeCompare(right.id));
    expect(rowsOf(fresh).length).toBeGreaterThan(20);
    expect(rowsOf(capture)).toEqual(rowsOf(fresh));
    expect(capture.warnings.filter((warning) => warning.includes('definition'))).toEqual([]);
  });

  test('follows statements in other modes and character sets, and keeps names as text', async () => {
    const capture = await stack.capture('CREATE TABLE t (id int PRIMARY KEY, a int, b varchar(5)) CHARSET latin1', {
      'snapshot.altered.tables': 'false',
    });
    await stack.settle(
      capture,
      `ALTER TABLE t CHANGE a b int unsigned, CHANGE b a varchar(5); INSERT INTO t VALUES (1, 4000000000, 'é');
       ALTER TABLE t CONVERT TO CHARSET utf16; INSERT INTO t VALUES (2, 0, '😀');
       CREATE TABLE u LIKE t; ALTER TABLE u DROP b, ADD __proto__ int; RENAME TABLE t TO x, u TO t, x TO u; INSERT INTO t VALUES (3, 'c', 5);
       CREATE TABLE copy AS SELECT id FROM t; CREATE TEMPORARY TABLE u (other int); DROP TEMPORARY TABLE u; DELETE FROM u WHERE id = 1;
       CREATE TABLE g (id int PRIMARY KEY, v int AS (id + 1) VIRTUAL, w int INVISIBLE DEFAULT 7); INSERT INTO g (id) VALUES (1);
       SET sql_mode = 'ANSI_QUOTES,NO_BACKSLASH_ESCAPES'`,
    );
    await sql(`CREATE TABLE "a\`.b" (id int PRIMARY KEY, "e""" enum('\\', 'n')); SET sql_mode = 'ALLOW_INVALID_DATES'`);
    await sql('INSERT INTO `a``.b` VALUES (1, 1); SET character_set_client = latin1');
    await sql("CREATE TABLE l (`é` enum('é'))");
    await stack.settle(capture, 'SET character_set_client = utf8mb4; INSERT INTO l VALUES (1)');
    expect(capture.values.map(({ source, before, after }) => `${source.table} ${JSON.stringify(after ?? before)}`)).toEqual([
      't {"id":1,"b":4000000000,"a":"é"}',
      't {"id":2,"b":0,"a":"😀"}',
      't {"id":3,"a":"c","__proto__":5}',
      'copy {"id":3}',
      'u {"id":1,"b":4000000000,"a":"é"}',
      'g {"id":1,"v":2,"w":7}',
      'a`.b {"id":1,"e\\"":"\\\\"}',
      'l {"é":"é"}',
    ]);
  });

  test('reads compressed logs, and a value that needs several packets', async () => {
    const [start, end] =
      flavor === 'mysql'
        ? ['binlog_transaction_compression = 1', 'binlog_transaction_compression = 0']
        : ['GLOBAL log_bin_compress = 1', 'GLOBAL log_bin_compress = 0'];
    const capture = await stack.capture("CREATE TABLE t (id int PRIMARY KEY, v longtext); INSERT INTO t VALUES (1, REPEAT('a', 17000000))");
    await stack.settle(
      capture,
      `INSERT INTO t VALUES (2, REPEAT('b', 17000000)); SET ${start}; ALTER TABLE t ADD n int COMMENT '${'long '.repeat(80)}';
       BEGIN; INSERT INTO t VALUES (3, REPEAT('c', 900000), 1), (4, 'd', 1); UPDATE t SET n = 2 WHERE id = 3; DELETE FROM t WHERE id = 3; COMMIT; SET ${end}`,
    );
    expect(capture.events).toEqual(['t r1', 't c2', 't c3', 't c4', 't u3', 't d3']);
    expect(capture.values.map(({ after, before }) => (after ?? before).v.length)).toEqual([17e6, 17e6, 9e5, 1, 9e5, 9e5]);
  });

  if (flavor === 'mariadb')
    test('skips sequences and hidden hashes, and refuses tables with versions', async () => {
      const capture = await stack.capture('CREATE SEQUENCE s NOCACHE; CREATE TABLE t (id int PRIMARY KEY, v text UNIQUE)');
      await stack.settle(
        capture,
        "INSERT INTO t VALUES (NEXTVAL(s), 'a'); SET binlog_alter_two_phase = 1; ALTER TABLE t ADD n int; SET binlog_alter_two_phase = 0; UPDATE t SET n = 1",
      );
      expect(capture.values.map(({ after }) => after)).toEqual([
        { id: 1, v: 'a' },
        { id: 1, v: 'a', n: 1 },
      ]);
      await expect(stack.settle(capture, 'CREATE TABLE v (id int) WITH SYSTEM VERSIONING; INSERT INTO v VALUES (1)')).rejects.toThrow(
        'shop.v has system versioning',
      );
    });

  test.each([
    [
      "SET binlog_format = 'STATEMENT'; INSERT INTO t (id) VALUES (2); SET binlog_format = 'ROW'",
      'logged a change of shop.t as a statement',
    ],
    ["SET binlog_row_image = 'MINIMAL'; UPDATE t SET n = 2; SET binlog_row_image = 'FULL'", 'logged only some columns of shop.t'],
    ...(flavor === 'mysql'
      ? [
          [
            "SET binlog_row_value_options = 'PARTIAL_JSON'; UPDATE t SET j = JSON_SET(j, '$[0]', 2); SET binlog_row_value_options = ''",
            'a part of a JSON value',
          ],
        ]
      : []),
  ])('fails instead of losing a change: %s', async (statements, message) => {
    const capture = await stack.capture(
      `CREATE TABLE t (id int PRIMARY KEY, n int, j json); INSERT INTO t VALUES (1, 1, '[1, "${'j'.repeat(99)}"]')`,
    );
    await expect(stack.settle(capture, statements)).rejects.toThrow(message);
    void capture.start();
    await expect(stack.settle(capture)).rejects.toThrow(message);
    void capture.start({ 'event.processing.failure.handling.mode': 'warn', 'inconsistent.schema.handling.mode': 'warn' });
    await stack.settle(capture);
    expect(capture.warnings).toEqual([expect.stringContaining(message)]);
  });

  test('captures XA transactions, savepoints and tables without transactions', async () => {
    const capture = await stack.capture('CREATE TABLE t (id int PRIMARY KEY); CREATE TABLE m (id int PRIMARY KEY) ENGINE MyISAM');
    await stack.settle(
      capture,
      `XA START 'a'; INSERT INTO t VALUES (1); XA END 'a'; XA PREPARE 'a'; XA COMMIT 'a'; XA START 'b'; INSERT INTO t VALUES (2); XA END 'b'; XA COMMIT 'b' ONE PHASE;
       BEGIN; INSERT INTO t VALUES (3); SAVEPOINT s; INSERT INTO t VALUES (4); ROLLBACK TO s; INSERT INTO t VALUES (5); COMMIT; INSERT INTO m VALUES (6)`,
    );
    expect(capture.events).toEqual(['t c1', 't c2', 't c3', 't c5', 'm c6']);
    expect(capture.offset!['work']).toBeUndefined();
  });

  test('refuses a blocking snapshot when 256 KiB of them wait', async () => {
    const capture = await stack.capture(`${SIGNALS}; CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1)`, withSignals);
    await capture.stop();
    const work = JSON.stringify({ prepared: ['x'.repeat((256 << 10) - '{"prepared":[""]}'.length)] });
    capture.offset = { ...capture.offset, work };
    void capture.start();
    await stack.settle(capture, `${signal({ 'data-collections': ['shop.t'], type: 'blocking' })}; INSERT INTO t VALUES (2)`);
    expect(capture.events).toEqual(['t r1', 't c2']);
    expect(capture.warnings).toEqual([expect.stringMatching(/^cannot process a signal .*at most 256 KiB/)]);
    const statements = "XA START 'a'; INSERT INTO t VALUES (3); XA END 'a'; XA PREPARE 'a'; XA COMMIT 'a'";
    await stack.settle(capture, statements);
    expect(capture.events.at(-1)).toBe('t c3');
    expect(capture.offset!['work']).toBe(work);
  });

  test('ends a batch of changes at max.queue.size.in.bytes, by default 16 MiB', async () => {
    const capture = await stack.capture('CREATE TABLE t (id int PRIMARY KEY, v longtext)');
    for (const [limit, rowBytes] of [
      [0, 6 << 20],
      [25_000, 10_000],
    ]) {
      await capture.stop();
      const rows = Array.from({ length: 4 }, (_, n) => `(${limit + n}, REPEAT('a', ${rowBytes}))`);
      const compress = (isOn: number) => (flavor === 'mysql' ? `SET binlog_transaction_compression = ${isOn}` : 'DO 0');
      await sql(`${compress(1)}; INSERT INTO t VALUES ${rows.join()}; ${compress(0)}`);
      const sizes: number[] = [];
      capture.onBatch = (records) => sizes.push(records.length);
      void capture.start({ 'max.queue.size.in.bytes': String(limit) });
      await stack.settle(capture);
      expect(sizes.reduce((sum, size) => sum + size)).toBe(4);
      expect(Math.max(...sizes)).toBe(3);
    }
  });

  test('takes an incremental snapshot while rows change and the task restarts', async () => {
    const rows = Array.from({ length: 300 }, (_, n) => `('${['z', 'a'][n % 2]}', 'é''${n % 7}', x'f${n % 3}', ${n}, 0)`);
    const capture = await stack.capture(
      `${SIGNALS}; CREATE TABLE t (e enum('z','a'), s varchar(9) CHARSET latin1, b binary(2), id int, n int, PRIMARY KEY (e, s, b, id)); INSERT INTO t VALUES ${rows.join()}`,
      { ...withSignals, 'snapshot.mode': 'no_data', 'incremental.snapshot.chunk.size': '9' },
    );
    await capture.stop();
    await sql(`INSERT INTO signals VALUES ('wrong', 'execute-snapshot', '{'); ${signal({ 'data-collections': ['shop.t'] })}`);
    let round = 0;
    capture.onBatch = () =>
      ++round < 60 && sql(`UPDATE t SET n = n + 1 WHERE id % 150 = ${round}; DELETE FROM t WHERE id = ${299 - round}`);
    await capture.start({}, 12);
    expect(capture.offset!['incremental']).toBeDefined();
    void capture.start();
    await capture.until(() => capture.offset!['incremental'] === undefined);
    round = Infinity;
    await stack.settle(capture);
    const copy = new Map(capture.records.map(({ key, value }) => [key.id, value?.after?.n]));
    expect(new Map([...copy].filter(([, n]) => n !== undefined))).toEqual(
      new Map((await sql('SELECT id, n FROM t')).map(({ id, n }) => [id, n])),
    );
    expect(capture.warnings).toEqual([expect.stringContaining('cannot process a signal')]);
  });

  if (flavor === 'mysql')
    test('drops a deleted row with JSON from the chunk of a table without a primary key', async () => {
      const capture = await stack.capture(`${SIGNALS}; CREATE TABLE t (id int, j json); INSERT INTO t VALUES (1, '{"a": 1}'), (2, '[]')`, {
        ...withSignals,
        'snapshot.mode': 'no_data',
        'message.key.columns': 'shop.t:id',
      });
      // The condition holds the query of the chunk after it has seen the row.
      await sql(`DO GET_LOCK(1, 0); ${signal({ 'data-collections': ['shop.t'], 'additional-condition': 'GET_LOCK(id, 600)' })}`);
      await capture.until(async () => (await sql('SHOW PROCESSLIST')).some(({ State }) => State === 'User lock'));
      await sql('DELETE FROM t WHERE id = 1; DO RELEASE_LOCK(1)');
      expect(await capture.untilEvent('t r2')).toEqual(['t d1', 't r2']);
    });

  test('puts a blocking snapshot at its place among the changes', async () => {
    const capture = await stack.capture(`${SIGNALS}; CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 1), (2, 2)`, {
      ...withSignals,
      'snapshot.mode': 'no_data',
    });
    await capture.stop();
    const conditions = [{ 'data-collection': 'shop.t', filter: 'SELECT id FROM shop.t WHERE id > 1' }];
    await sql(
      `${signal({ 'data-collections': ['shop.t'], type: 'blocking', 'additional-conditions': conditions })}; INSERT INTO t VALUES (3, 3)`,
    );
    void capture.start();
    await capture.untilEvent('t r3');
    await stack.settle(capture, 'INSERT INTO t VALUES (4, 4)');
    expect(capture.events).toEqual(['t c3', 't r2', 't r3', 't c4']);
  });

  test('keeps other tables out of the history if it is told so, and finds one that joins later', async () => {
    const capture = await stack.capture('CREATE TABLE a (id int PRIMARY KEY); CREATE TABLE hidden (id int PRIMARY KEY)', {
      'table.include.list': 'shop.a',
      'include.schema.changes': 'true',
      'schema.history.internal.store.only.captured.tables.ddl': 'true',
    });
    await stack.settle(capture, 'ALTER TABLE hidden ADD n int');
    expect(capture.values.filter(({ ddl }) => ddl.includes('hidden'))).toEqual([]);
    await capture.stop();
    void capture.start({ 'table.include.list': 'shop.a,shop.hidden' });
    await stack.settle(capture, 'INSERT INTO hidden VALUES (1, 2)');
    expect(capture.values.at(-1).after).toEqual({ id: 1, n: 2 });
  });

  test('takes signals from a topic once, also for a table that the history has left out', async () => {
    const { bootstrapServers } = stack.broker;
    const producer = new Producer({ bootstrapServers });
    onTestFinished(() => producer.close());
    const send = (type: string, table: string) =>
      producer.sendBatch('db-signal', [
        { key: 'db', value: JSON.stringify({ type: 'execute-snapshot', data: { type, 'data-collections': [table] } }) },
      ]);
    await send('blocking', 'shop.a');
    const capture = await stack.capture(
      'CREATE TABLE a (PRIMARY KEY (id)) SELECT 1 AS id; CREATE TABLE b (PRIMARY KEY (id)) SELECT 2 AS id',
      {
        'table.include.list': 'shop.a',
        'snapshot.mode': 'no_data',
        'signal.enabled.channels': 'kafka',
        'signal.kafka.bootstrap.servers': bootstrapServers,
        'schema.history.internal.store.only.captured.tables.ddl': 'true',
      },
    );
    await capture.untilEvent('a r1').then(() => capture.stop());
    await send('incremental', 'shop.b');
    void capture.start({ 'table.include.list': 'shop.a,shop.b' });
    expect(await capture.untilEvent('b r2')).toEqual(['a r1', 'b r2']);
  });

  test('warns of a misspelt name for signals, queries and keys', async () => {
    const capture = await stack.capture('CREATE TABLE t (id int PRIMARY KEY)', {
      'signal.data.collection': 'shop.singals',
      'snapshot.select.statement.overrides': 'shop.t,shop.u',
      'snapshot.select.statement.overrides.shop.t': 'SELECT * FROM shop.t',
      'snapshot.select.statement.overrides.shop.u': 'SELECT * FROM shop.t',
      'message.key.columns': 'shop.t:id,di',
    });
    expect(capture.warnings).toEqual([
      expect.stringContaining('message.key.columns: shop.t:di matches no column'),
      expect.stringContaining('signal.data.collection: the table shop.singals'),
      expect.stringContaining('snapshot.select.statement.overrides: the table shop.u'),
    ]);
  });

  if (flavor === 'mysql')
    test('names the rights that a snapshot lacks', async () => {
      const statements = 'CREATE TABLE t (id int); CREATE USER reader; GRANT SELECT ON *.* TO reader';
      await expect(stack.capture(statements, { 'database.user': 'reader', 'database.password': '' })).rejects.toThrow(
        'Grant RELOAD or LOCK TABLES',
      );
    });

  test('writes heartbeats, and stays connected while the log is quiet', async () => {
    const capture = await stack.capture('CREATE TABLE t (id int)', { 'heartbeat.interval.ms': '20' });
    await capture.until(() => capture.records.length > 3);
    expect(new Set(capture.records.map(({ topic }) => topic))).toEqual(new Set(['__debezium-heartbeat.db']));
    expect(capture.warnings).toEqual([]);
  });

  test.each(seeds({ short: 4, full: 200 }))('keeps each topic equal to its table, seed %i', (seed) =>
    runSeed(seed, connectors[flavor], stack.server, stack.broker.bootstrapServers),
  );

  test.each(seeds({ short: 2, full: 100 }))('parses random DDL as the server runs it, seed %i', async (seed) => {
    await stack.database('DO 0');
    await compareParser(seed, stack);
  });

  commits(stack);
  migrations(stack);
  exactlyOnce(stack);
  positions(stack);
});
