/** Which tables, rows and values change data capture passes on, and its kinds of snapshots. */
import { JsonData } from '@millrace/connect/internal';
import { debeziumPostgresSource, postgresCdcSource } from '../../src/index.js';
import { seededRandom } from '@millrace/platform/simulated';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { titled } from '@millrace/tests/compatibility/foreign-programs.js';
import { missingPostgres, PostgresServer } from '@millrace/tests/connect/postgres-server.js';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { checkHistory } from './random-history.js';
import { randomTables } from './random-tables.js';
import { newDatabase, RunningCapture } from './running-capture.js';

const LARGE = "(SELECT string_agg(md5(i::text), '') FROM generate_series(1, 300) i)";
const UNAVAILABLE = '__debezium_unavailable_value';
const SIGNALS = 'CREATE TABLE signals (id serial PRIMARY KEY, type text, data text);';
const table = (name: string) => `CREATE TABLE ${name} (id int PRIMARY KEY); INSERT INTO ${name} VALUES (1);`;
const signal = (type: string, data: object) => `INSERT INTO signals (type, data) VALUES ('${type}', '${JSON.stringify(data)}');`;
const signalled = { 'snapshot.mode': 'no_data', 'signal.data.collection': 'public.signals', 'table.include.list': 'public.t' };

describe.skipIf(missingPostgres !== null)(titled('tables of change data capture', missingPostgres), () => {
  let server: PostgresServer;
  beforeAll(async () => void (server = await PostgresServer.start()));
  afterAll(() => server?.remove());

  async function started(definitions: string, options: Record<string, string> = {}, connector = postgresCdcSource) {
    const { sql, config } = await newDatabase(server, definitions);
    const capture = new RunningCapture(connector, { ...config, 'keep.copies.equal': 'false', ...options });
    const ended = capture.start();
    await capture.until(() => capture.offset?.['tables_pending'] === '');
    return { sql, capture, ended };
  }

  describe.each([postgresCdcSource, debeziumPostgresSource])('$name', (connector) => {
    test('has the rows of tables that are created, renamed or included later', async () => {
      const { sql, capture } = await started(table('a') + table('b') + table('x'), { 'table.include.list': 'public.a.*' }, connector);
      await sql(table('a2'));
      await capture.untilEvent('a2 r1');
      await sql('ALTER TABLE x RENAME TO a3');
      await capture.untilEvent('a3 r1');
      await capture.stop();
      void capture.start({ 'table.include.list': 'public.[ab].{0,1}' });
      await capture.untilEvent('b r1');
      await sql('INSERT INTO b VALUES (2)');
      expect(await capture.untilEvent('b c2')).toEqual(['a r1', 'a2 r1', 'a3 r1', 'b r1', 'b c2']);
    });

    test('sends the changes of partitions to their included table, with its masks', async () => {
      const { sql, capture } = await started(
        `CREATE TABLE t (id int PRIMARY KEY, card text) PARTITION BY LIST (id); CREATE TABLE t1 PARTITION OF t FOR VALUES IN (1);
         INSERT INTO t VALUES (1, 'a'); CREATE PUBLICATION p FOR ALL TABLES`,
        { 'publication.name': 'p', 'table.include.list': 'public.t', 'column.mask.with.2.chars': 'public.t.card' },
        connector,
      );
      await sql("CREATE TABLE t2 (card text, id int NOT NULL); ALTER TABLE t ATTACH PARTITION t2 DEFAULT; INSERT INTO t VALUES (2, 'b')");
      expect(await capture.untilEvent('t c2')).toEqual(['t r1', 't c2']);
      expect(capture.values.map(({ after }) => JSON.stringify(after))).toEqual(['{"id":1,"card":"**"}', '{"id":2,"card":"**"}']);
    });

    test('has a record for every value of every type, also in a log that is older than the catalog', async () => {
      const { definitions, transaction, alteration } = randomTables(7, () => true);
      const { sql, capture } = await started(
        `${definitions}; CREATE TABLE z (id int PRIMARY KEY, n int, grid int[], round numeric(3,-2))`,
        {},
        connector,
      );
      await capture.stop();
      for (let round = 0; round < 30; round++) await sql(round % 10 === 5 ? alteration() : transaction());
      await sql(
        "INSERT INTO z VALUES (1, NULL, '[0:1][0:1]={{1,2},{3,4}}', 1234); UPDATE z SET n = 1; ALTER TABLE z ALTER n SET NOT NULL; DROP TABLE large; DROP TYPE mood CASCADE",
      );
      void capture.start();
      await capture.untilEvent('z u1');
      const json = new JsonData({ isNumeric: false, usesDefaults: true });
      for (const { valueSchema, value } of capture.records) expect(() => json.toJson(valueSchema!, value!)).not.toThrow();
      expect(capture.values.at(-2).after).toEqual({ id: 1, n: null, grid: [1, 2, 3, 4], round: '1200' });
      expect(capture.warnings.join()).toContain('public.z.grid: an array has several dimensions');
    });

    test('reads large values again for a new key, for types without a placeholder, and on request', async () => {
      const { sql, capture } = await started(
        `CREATE TABLE t (id int PRIMARY KEY, body text, wanted text, vector real[]); INSERT INTO t SELECT 1, ${LARGE}, ${LARGE}, array_agg(sin(i)) FROM generate_series(1, 1536) i`,
        {
          'post.processors': 'again',
          'post.processors.again.type': 'io.debezium.processors.reselect.ReselectColumnsPostProcessor',
          'post.processors.again.reselect.columns.include.list': 'public.t:wanted',
        },
        connector,
      );
      await sql('UPDATE t SET id = 2; UPDATE t SET id = 2');
      await capture.untilEvent('t u2');
      const [first, , moved, updated] = capture.values.map(({ after }) => after);
      expect([moved, updated]).toEqual([
        { ...first, id: 2 },
        { ...first, id: 2, body: UNAVAILABLE },
      ]);
    });
  });

  // Only PostgreSQL 18 and later reject any of these.
  test('warns exactly for the tables whose generated columns make the server reject deletes', async () => {
    const columns = 'id int, twice int GENERATED ALWAYS AS (id * 2) STORED';
    const { sql, config } = await newDatabase(
      server,
      `CREATE TABLE whole (${columns}); ALTER TABLE whole REPLICA IDENTITY FULL; CREATE TABLE keyed (${columns}, PRIMARY KEY (twice));
      CREATE TABLE plain (${columns}, PRIMARY KEY (id) INCLUDE (twice)); INSERT INTO plain VALUES (1);
      CREATE PUBLICATION millrace FOR ALL TABLES`,
    );
    const capture = new RunningCapture(postgresCdcSource, config);
    void capture.start();
    await capture.untilEvent('plain r1');
    for (const table of ['whole', 'keyed', 'plain']) {
      const isRejected = await sql(`DELETE FROM ${table}`).then(
        () => false,
        () => true,
      );
      expect(capture.warnings.join().includes(`delete rows of public.${table}`), table).toBe(isRejected);
    }
  });

  test('keeps out of a snapshot what the publication or the filters keep out', async () => {
    const { capture } = await started(
      `CREATE TABLE t (id int PRIMARY KEY, secret text); INSERT INTO t VALUES (1, 'a'), (2, 'b'); CREATE TABLE heir () INHERITS (t); INSERT INTO heir VALUES (3);
       CREATE PUBLICATION millrace FOR TABLE ONLY t (id) WHERE (id > 1)`,
      { 'table.blacklist': 'public.heir' },
    );
    expect(capture.values.map(({ after }) => after)).toEqual([{ id: 2 }]);
  });

  test('fails instead of leaving a masked number readable', async () => {
    await expect(started(table('t'), { 'column.mask.with.2.chars': '.*' })).rejects.toThrow('public.t.id, whose type int4 is not text');
  });

  test('does not publish a new table until it has a key', async () => {
    const { sql, capture } = await started(table('a'));
    await sql('CREATE TABLE b AS SELECT 1 AS id');
    await capture.until(() => capture.warnings.join().includes('lacks public.b'));
    await sql('UPDATE b SET id = 2; ALTER TABLE b ADD PRIMARY KEY (id)');
    expect(await capture.untilEvent('b r2')).toEqual(['a r1', 'b r2']);
  });

  test('limits batches in bytes, and has the rows of a table that is rewritten during the snapshot', async () => {
    const { sql, config } = await newDatabase(
      server,
      `CREATE TABLE a AS SELECT generate_series(1, 30) AS id, repeat('x', 200000) AS body; ALTER TABLE a ADD PRIMARY KEY (id); ${table('b')}`,
    );
    const capture = new RunningCapture(postgresCdcSource, { ...config, 'keep.copies.equal': 'false', 'max.queue.size.in.bytes': '300000' });
    const sizes: number[] = [];
    capture.onBatch = ({ length }) => sql(sizes.push(length) === 1 ? 'ALTER TABLE b ALTER id TYPE bigint' : 'SELECT pg_sleep(0.01)');
    void capture.start();
    await capture.untilEvent('b r1');
    await sql('INSERT INTO a SELECT id + 30, body FROM a');
    expect(await capture.untilEvent('a c60')).toHaveLength(61);
    expect(Math.max(...sizes)).toBeLessThanOrEqual(2);
  });

  test('reads once with initial_only and leaves nothing behind, and at each start with always', async () => {
    const { sql, capture, ended } = await started(table('t'), { 'snapshot.mode': 'initial_only' });
    expect([await ended, await capture.start(), capture.events]).toEqual([undefined, undefined, ['t r1']]);
    expect(
      await sql(
        'SELECT 1 FROM pg_publication UNION SELECT 1 FROM pg_replication_slots WHERE database = current_database() AND NOT temporary',
      ),
    ).toEqual([]);
    await capture.start({ 'snapshot.mode': 'always' }, 1);
    await capture.start({}, 1);
    expect(capture.events).toEqual(['t r1', 't r1', 't r1']);
  });

  test('writes heartbeats and runs their query', async () => {
    const { capture } = await started(table('t'), { 'heartbeat.interval.ms': '20', 'heartbeat.action.query': 'UPDATE t SET id = id + 1' });
    await capture.until(() => capture.values.some(({ after }) => after?.id === 3));
    expect(capture.records[1]).toMatchObject({ topic: '__debezium-heartbeat.shop', key: { serverName: 'shop' } });
  });

  test('waits for the first table of an empty database, and says so', async () => {
    const { sql, config } = await newDatabase(server, '');
    const capture = new RunningCapture(postgresCdcSource, config);
    capture.undelivered = new Map();
    void capture.start();
    await capture.until(() => capture.offset?.['tables_pending'] === '');
    expect(capture.undelivered.get('tables')).toContain('The task waits for one');
    await sql(table('t'));
    await capture.untilEvent('t r1');
    await sql('INSERT INTO t VALUES (2)');
    await capture.untilEvent('t c2');
    expect(capture.undelivered.get('tables')).toBeNull();
  });

  test.each([
    ['', { 'table.include.list': 'public.t' }, 'table.include.list=public.t matches no table'],
    [table('t'), { 'schema.include.list': 'hr' }, 'has no table to capture'],
  ])('fails at its first start if the database "%s" has no table for %o', async (definitions, options, error) => {
    const { config } = await newDatabase(server, definitions);
    expect(String(await new RunningCapture(postgresCdcSource, { ...config, ...options }).start())).toContain(error);
  });

  test('warns of each pattern that matches nothing', async () => {
    const { capture } = await started('CREATE TABLE t (id int PRIMARY KEY, card text, password text)', {
      'schema.include.list': 'public,hr',
      'table.include.list': 'public.t,orders',
      'column.exclude.list': 'public.t.card,public.t.passwort',
      'column.mask.hash.MD5.with.salt.secret': 'public.t.pin',
    });
    expect(capture.warnings.map((one) => one.split(' matches no')[0])).toEqual([
      'schema.include.list: the pattern hr',
      'table.include.list: the pattern orders',
      'column.exclude.list: the pattern public.t.passwort',
      'column.mask.hash.MD5.with.salt.…: the pattern public.t.pin',
    ]);
  });

  test('obeys signals, and logs wrong ones', async () => {
    const { sql, capture } = await started(`${SIGNALS} ${table('t')} INSERT INTO t VALUES (2), (3)`, signalled);
    const execute = (type: string, filter: string) =>
      signal('execute-snapshot', {
        type,
        'data-collections': ['"public"."t"'],
        'additional-conditions': [{ 'data-collection': 'public.t', filter }],
      });
    await sql(
      signal('unknown', {}) + execute('blocking', 'DELETE FROM t') + execute('incremental', 'true); COMMIT; DELETE FROM t; SELECT (1'),
    );
    await capture.until(() => capture.warnings.length === 3);
    expect(capture.warnings.join()).toMatch(/type unknown.*read-only.*giving up an incremental/);
    await sql(
      execute('incremental', 'true') + signal('stop-snapshot', {}) + execute('incremental', 'id = 2') + signal('pause-snapshot', {}),
    );
    await sql(execute('blocking', 'SELECT * FROM t WHERE id = 3'));
    await capture.untilEvent('t r3');
    await sql(signal('resume-snapshot', {}));
    expect(await capture.untilEvent('t r2')).toEqual(['t r3', 't r2']);
    expect(capture.values[1].source.snapshot).toBe('incremental');
  });

  test('keeps columns hidden through renames, in shadow tables and in detached partitions, until their rule is removed', async () => {
    const { sql, capture } = await started(
      `CREATE TABLE t (id int PRIMARY KEY, password text, card text) PARTITION BY LIST (id); CREATE TABLE part PARTITION OF t DEFAULT;
       INSERT INTO t VALUES (1, 'secret', '42')`,
      { 'column.exclude.list': 'public.t.password', 'column.mask.with.2.chars': 'public.t.card' },
    );
    await capture.stop();
    await sql(`ALTER TABLE t RENAME password TO phrase; CREATE TABLE t_new AS TABLE t; CREATE TABLE _t_gho AS SELECT id, card::int FROM t;
      CREATE SCHEMA repack; CREATE TABLE repack.table_1 AS TABLE t; ALTER TABLE t DETACH PARTITION part; ALTER TABLE t RENAME TO u;
      CREATE TABLE other PARTITION OF u DEFAULT; INSERT INTO u TABLE part;
      ALTER TABLE t_new REPLICA IDENTITY FULL; ALTER TABLE _t_gho REPLICA IDENTITY FULL; ALTER TABLE repack.table_1 REPLICA IDENTITY FULL`);
    void capture.start();
    await capture.until(() => capture.events.includes('u r1') && capture.offset!['tables_pending'] === '');
    const masked = { id: 1, card: '**' };
    expect(capture.values.map(({ source, after }) => [source.table, after])).toEqual([
      ['t', masked],
      ['u', masked],
      ['_t_gho', { id: 1 }],
      ['part', masked],
      ['t_new', masked],
      ['u', masked],
    ]);
    await capture.stop();
    await sql("INSERT INTO u VALUES (2, 'open', '43')");
    void capture.start({ 'column.exclude.list': '' });
    await capture.untilEvent('u c2');
    expect(capture.values.at(-1).after).toEqual({ id: 2, phrase: 'open', card: '**' });
  });

  test.each([
    ['ALTER TABLE t RENAME TO u', { id: 1 }],
    ['ALTER TABLE t ADD ssn text; ALTER TABLE t RENAME TO u', { id: 1 }],
    ['DROP TABLE retired; ALTER TABLE t RENAME TO u', { id: 1 }],
    ['CREATE TABLE u (id int PRIMARY KEY, password text); INSERT INTO u VALUES (1, 7)', { id: 1, password: '7' }],
  ])('hides columns only in the successor of a table that was replaced unseen, and then %s', async (statement, row) => {
    const { sql, capture } = await started("CREATE TABLE t (id int PRIMARY KEY, password text); INSERT INTO t VALUES (1, 'secret')", {
      'column.exclude.list': 'public.t.password,.*ssn',
    });
    await capture.stop();
    await sql(
      `CREATE TABLE _t_new (LIKE t INCLUDING ALL); INSERT INTO _t_new TABLE t; ALTER TABLE t RENAME TO retired; ALTER TABLE _t_new RENAME TO t; ${statement}`,
    );
    void capture.start();
    await capture.untilEvent('u r1');
    expect(capture.values.find(({ source }) => source.table === 'u').after).toEqual(row);
    expect(capture.warnings.join().includes('public.u may be a copy')).toBe(!('password' in row));
  });

  test('keeps a hidden primary key out of keys, and does not take a renamed column for a dropped secret', async () => {
    const { sql, capture } = await started('CREATE TABLE t (email text PRIMARY KEY, id int, password text, name text)', {
      'column.exclude.list': 'public.t.(email|password)',
      'message.key.columns': 'public.t:id',
      'snapshot.mode': 'no_data',
    });
    await sql("ALTER TABLE t DROP password; INSERT INTO t VALUES ('a', 1, 'x')");
    await capture.untilEvent('t c1');
    await sql("ALTER TABLE t RENAME TO u; INSERT INTO u VALUES ('b', 2, 'y'); ALTER TABLE u RENAME name TO title");
    await capture.untilEvent('u c2');
    expect([capture.records[1].key, capture.values[1].after]).toEqual([{ id: 2 }, { id: 2, name: 'y' }]);
    await sql("ALTER TABLE u RENAME id TO n; INSERT INTO u VALUES ('c', 3)");
    await expect(capture.until(() => capture.records.length > 2)).rejects.toThrow('message.key.columns matches no column of public.u');
  });

  test('an incremental snapshot has all rows with equal surrogate keys, or says why not', async () => {
    const { sql, capture } = await started(
      `${SIGNALS} CREATE TABLE t AS SELECT id, round(id / 4, id) AS day, nullif(id, 5) AS gap, 1 AS same, repeat('x', 100) FROM generate_series(0, 11) id;
       ALTER TABLE t REPLICA IDENTITY FULL`,
      { ...signalled, 'incremental.snapshot.chunk.size': '3', 'max.queue.size.in.bytes': '400' },
    );
    for (const key of ['day', 'gap', 'same'])
      await sql(signal('execute-snapshot', { 'data-collections': ['public.t'], 'surrogate-key': key }));
    await capture.until(() => /has NULL values.*too many rows have the same same/.test(capture.warnings.join()));
    expect(capture.values.map(({ after }) => after.id).toSorted((left, right) => left - right)).toEqual([...Array(12).keys()]);
  });

  test.each(['t', 'u'])(
    'an incremental snapshot has the whole row that moves out of its range, with skipped.operations=%s',
    async (skipped) => {
      const { sql, capture } = await started(
        `${SIGNALS} CREATE TABLE t (id int PRIMARY KEY, n int, body text); INSERT INTO t SELECT id, id, ${LARGE} FROM generate_series(1, 4) id`,
        { ...signalled, 'incremental.snapshot.chunk.size': '1', 'skipped.operations': skipped },
      );
      capture.onBatch = () => sql('ALTER TABLE t ADD IF NOT EXISTS added int DEFAULT 7; UPDATE t SET n = 0 WHERE n = 3');
      await sql(signal('execute-snapshot', { 'data-collections': ['public.t'], 'surrogate-key': 'n' }));
      await capture.untilEvent('t r4');
      expect(capture.values.map(({ after }) => [after.id, after.body.length, after.added])).toEqual([
        [1, 9600, undefined],
        [3, 9600, 7],
        [2, 9600, 7],
        [4, 9600, 7],
      ]);
    },
  );

  test.each(seeds({ short: 8, full: 200 }))('the topics equal the tables after the random history %i', (seed) =>
    checkHistory(server, [postgresCdcSource, debeziumPostgresSource], seed),
  );

  test('an incremental snapshot gives the table, through changes and restarts', async () => {
    const { sql, capture } = await started(
      `${SIGNALS} CREATE TABLE t (id int PRIMARY KEY, n int, body text); INSERT INTO t SELECT id, 0, CASE id % 2 WHEN 0 THEN ${LARGE} END FROM generate_series(1, 200) id`,
      { ...signalled, 'incremental.snapshot.chunk.size': '10' },
    );
    await capture.stop();
    await sql(signal('execute-snapshot', { 'data-collections': ['public.t'] }));
    const random = seededRandom(1);
    // Each of these commits between a batch and the query for the next chunk.
    capture.onBatch = (records) =>
      records.some(({ value }) => value?.op === 'r') &&
      sql(`UPDATE t SET n = n + 1 WHERE id % 3 = ${random.below(3)}; UPDATE t SET n = n + 1 WHERE id % 5 = 0;
        DELETE FROM t WHERE id = ${random.below(200)}; UPDATE t SET id = -id WHERE id = ${random.below(200)}`);
    for (let restarts = 0; restarts < 3; restarts++) await capture.start({}, 3);
    void capture.start();
    await capture.until(() => !('incremental' in capture.offset!));
    await sql('INSERT INTO t VALUES (999, 0)');
    await capture.untilEvent('t c999');
    const copy = new Map();
    for (const { before, after } of capture.values) {
      if (after === null) copy.delete(before.id);
      else {
        expect(after.n).toBeGreaterThanOrEqual(copy.get(after.id)?.n ?? 0);
        copy.set(after.id, after.body === UNAVAILABLE ? { ...after, body: copy.get(after.id)?.body } : after);
      }
    }
    expect([...copy.values()].toSorted((left, right) => left.id - right.id)).toEqual(await sql('SELECT * FROM t ORDER BY id'));
    const reads = capture.events.filter((event) => event.startsWith('t r'));
    expect(new Set(reads).size).toBe(reads.length);
  });
});
