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

  test('sends a truncate event before the first key that is text instead of a number', async () => {
    const { sql, capture, run } = await created(TABLE);
    await run();
    await sql("ALTER TABLE t ALTER id TYPE text; INSERT INTO t VALUES ('a')");
    await capture.untilEvent('t ra');
    expect(capture.events.filter((event) => event.startsWith('t ')).slice(0, 3)).toEqual(['t r1', 't r2', 't t']);
    expect([new Set(capture.copyOf('t')), [...capture.notes]]).toEqual([new Set(['1', '2', 'a']), []]);
  });

  const doubts = [
    [TABLE, ['ALTER TABLE t ALTER id TYPE bigint USING id + 10'], [11, 12]],
    [PARTITIONED, ['DROP TABLE t1'], [2]],
    [PARTITIONED, ['TRUNCATE t1, t2'], []],
    [PARTITIONED, ['ALTER TABLE t DETACH PARTITION t1', 'DELETE FROM t1', 'ALTER TABLE t ATTACH PARTITION t1 FOR VALUES IN (1)'], [2]],
    [PARTITIONED, ['CREATE TABLE t3 PARTITION OF t FOR VALUES IN (3)', 'INSERT INTO t VALUES (3)', 'DROP TABLE t3'], [1, 2]],
  ];

  const QUESTION = /public.t may have lost keys.*rewritten.tables=true.*rewritten.tables=false/;

  test.each(doubts)('goes on if keys may be gone, and truncates when the user decides, case %#', async (definitions, statements, ids) => {
    const { sql, capture, run, migrate } = await created(definitions);
    await run();
    await migrate(...statements);
    // The question outlasts a restart, and the dismissal of its note.
    for (let starts = 0; starts < 2; starts++) {
      capture.notes.clear();
      void capture.start();
      await capture.until(() => capture.notes.has('keys of public.t'));
      const [{ id }] = await sql('INSERT INTO marks DEFAULT VALUES RETURNING id');
      await capture.untilEvent(`marks c${id}`);
      await migrate();
    }
    expect(capture.reasons.get('keys of public.t')).toMatch(QUESTION);
    expect(capture.events.filter((event) => /^t [rt]/.test(event))).toEqual(['t r1', 't r2']);
    await run({ 'truncate.rewritten.tables': 'true' });
    // If the source first reads the log for a TRUNCATE of the whole table, it decides at its next check, which can come after the mark.
    await capture.until(() => capture.events.includes('t t'));
    await migrate();
    await run();
    expect([capture.copyOf('t'), [...capture.notes]]).toEqual([ids, []]);
  });

  test.each([
    [{ 'truncate.rewritten.tables': 'false' }, 'SELECT 1', ['t r1', 't r2', 't r3'], []],
    [{ 'keep.copies.equal': 'false' }, 'SELECT 1', [], ['old keys in public.t', 'values in public.t']],
    [{}, 'ALTER TABLE t DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (id, n)', ['t t', 't r1', 't r2', 't r3'], []],
    [{}, 'DROP TABLE t', [], []],
  ])('a table streams while its snapshot waits, until %j and %s', async (options, statement, events, notes) => {
    const { sql, capture, run, migrate } = await created(TABLE);
    await run();
    await sql('ALTER TABLE t ALTER id TYPE bigint');
    await capture.until(() => capture.notes.has('keys of public.t'));
    await sql('ALTER TABLE t ADD vip bool DEFAULT true; INSERT INTO t VALUES (3, 3)');
    await capture.untilEvent('t c3');
    await migrate(statement);
    await run(options);
    expect(capture.events.filter((event) => event.startsWith('t '))).toEqual(['t r1', 't r2', 't c3', ...events]);
    expect([...capture.notes]).toEqual(notes);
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

  const remedyIn = (text: string) => /run `(ALTER TABLE .*? REPLICA IDENTITY FULL)`/.exec(text)[1];

  test.each(classes)('$name goes on while a new table has no key', async (source) => {
    const { sql, capture, run, migrate } = await created(TABLE, {}, source);
    capture.undelivered = new Map();
    await run();
    await sql(KEYLESS);
    await capture.until(() => capture.undelivered.has('public.links'));
    capture.skippedMs = 3_600_000;
    await sql('UPDATE links SET id = 2; INSERT INTO t VALUES (3)');
    await capture.untilEvent('t c3');
    await migrate();
    await run();
    await sql(remedyIn(capture.undelivered.get('public.links')));
    await capture.untilEvent('links r2');
    expect([capture.copyOf('links'), capture.undelivered.get('public.links'), [...capture.notes]]).toEqual([[2], null, []]);
  });

  const signalIn = (text: string) => `INSERT INTO signals (type, data) VALUES ('execute-snapshot', '${/the data (\{.*\})/.exec(text)[1]}')`;
  const SIGNALS = 'CREATE TABLE signals (id serial PRIMARY KEY, type text, data text)';
  const signalled = { 'signal.data.collection': 'public.signals' };

  test('notes the rows that a table gets before its key if no snapshot will read them', async () => {
    const { sql, capture, run } = await created(SIGNALS, { ...signalled, 'snapshot.mode': 'no_data' });
    capture.undelivered = new Map();
    await run();
    await sql(KEYLESS);
    await capture.until(() => capture.notes.has('snapshot of public.links'));
    await sql(remedyIn(capture.undelivered.get('public.links')));
    await capture.until(() => capture.undelivered.get('public.links') === null);
    await sql(signalIn(capture.reasons.get('snapshot of public.links')));
    await capture.untilEvent('links r1');
    expect([capture.copyOf('links'), [...capture.notes]]).toEqual([[1], []]);
  });

  test('restarts although its user may not publish a new table', async () => {
    const owner = `CREATE ROLE app LOGIN REPLICATION PASSWORD 'made-up'; GRANT CREATE ON SCHEMA public TO app;
      DO $$ BEGIN EXECUTE format('GRANT CREATE ON DATABASE %I TO app', current_database()); END $$; SET ROLE app; ${TABLE}`;
    const { sql, capture, run, migrate } = await created(owner, { 'database.user': 'app', 'database.password': 'made-up' });
    capture.undelivered = new Map();
    await run();
    await migrate('RESET ROLE; CREATE TABLE other (id int PRIMARY KEY); INSERT INTO other VALUES (7); GRANT SELECT ON other TO app');
    await run();
    await sql(/Run (.*), or exclude/.exec(capture.undelivered.get('public.other'))[1]);
    await capture.untilEvent('other r7');
  });

  test('notes a deferrable key that comes after the first start, with a remedy that brings the rows back', async () => {
    const { sql, capture, run } = await created(SIGNALS, signalled);
    await run();
    await sql('CREATE TABLE t (id int PRIMARY KEY DEFERRABLE); ALTER TABLE t REPLICA IDENTITY FULL; INSERT INTO t VALUES (1), (2)');
    await capture.untilEvent('t r2');
    await sql('UPDATE t SET id = id + 1');
    await capture.untilEvent('t c3');
    await sql('ALTER TABLE t DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (id) NOT DEFERRABLE');
    await sql(signalIn(capture.reasons.get('deferrable key of public.t')));
    await capture.untilEvent('t r3');
    expect(capture.copyOf('t')).toEqual([2, 3]);
  });

  const INDEXED = 'CREATE TABLE t (id int PRIMARY KEY, u int NOT NULL UNIQUE); INSERT INTO t VALUES (1, 1), (2, 2), (3, 3)';
  const USE_INDEX = 'ALTER TABLE t REPLICA IDENTITY USING INDEX t_u_key';
  const identityIn = (text: string) => /`(ALTER TABLE .*? REPLICA IDENTITY DEFAULT)`/.exec(text)[1];
  /** The IDs that compaction leaves in the topic. */
  const compacted = ({ records }: RunningCapture) =>
    [...new Map(records.filter(({ topic }) => topic === 'shop.public.t').map(({ key, value }) => [JSON.stringify(key), value])).values()]
      .flatMap((value) => value?.after?.id ?? [])
      .toSorted((left, right) => left - right);

  test.each(['statement', 'option'])(
    'refuses a replica identity without the primary key, and accepts the %s in its error',
    async (remedy) => {
      const { sql, capture, run } = await created(`${INDEXED}; ${USE_INDEX}`);
      const error = await run().then(() => 'started', String);
      expect(error).toMatch(/replica identity of public.t lacks.*message.key.columns/);
      if (remedy === 'statement') await sql(identityIn(error));
      await run(remedy === 'option' ? { 'message.key.columns': 'public.t:u' } : {});
      await sql('DELETE FROM t WHERE id = 1; UPDATE t SET id = 4 WHERE id = 2; INSERT INTO t VALUES (5, 5)');
      await capture.untilEvent('t c5');
      expect([compacted(capture), [...capture.notes]]).toEqual([[3, 4, 5], []]);
    },
  );

  test.each([
    'CREATE TABLE t (id int PRIMARY KEY, u int NOT NULL); CREATE UNIQUE INDEX t_u_key ON t (u, id)',
    'CREATE TABLE t (id int, u int NOT NULL UNIQUE)',
  ])('accepts a replica identity that has the key of the records, case %#', async (table) => {
    const { sql, capture, run } = await created(`${table}; ${USE_INDEX}; INSERT INTO t VALUES (1, 1), (2, 2)`);
    await run();
    await sql('DELETE FROM t WHERE id = 1; INSERT INTO t VALUES (3, 3)');
    await capture.untilEvent('t c3');
    expect([compacted(capture), [...capture.notes]]).toEqual([[2, 3], []]);
  });

  test.each(classes)('goes on with a note if a replica identity loses the primary key later, case %#', async (source) => {
    const { sql, capture, run, migrate } = await created(`${INDEXED}; ${SIGNALS}`, signalled, source);
    await run();
    await migrate(USE_INDEX, 'DELETE FROM t WHERE id = 1');
    await run();
    expect(compacted(capture)).toEqual([1, 2, 3]);
    const note = capture.reasons.get('replica identity of public.t');
    await sql(identityIn(note));
    capture.records.length = 0;
    await sql(signalIn(note));
    await capture.untilEvent('t r3');
    await sql('DELETE FROM t WHERE id = 2; INSERT INTO t VALUES (4, 4)');
    await capture.untilEvent('t c4');
    expect(compacted(capture)).toEqual([3, 4]);
  });

  const DROP_KEY = 'ALTER TABLE t DROP CONSTRAINT t_pkey';

  test.each([
    [postgresCdcSource, [2, 3], []],
    [debeziumPostgresSource, [1, 2, 3], ['deletes in public.t']],
  ])('lets the application change a table that has lost its key, case %#', async (source, ids, notes) => {
    const { sql, capture, run } = await created(TABLE, {}, source);
    capture.undelivered = new Map();
    await run();
    await sql(DROP_KEY);
    await capture.until(() => capture.undelivered.get('public.t')?.includes('lacks public.t'));
    await sql('DELETE FROM t WHERE id = 1; INSERT INTO t VALUES (3)');
    await sql(remedyIn(capture.undelivered.get('public.t')));
    await capture.untilEvent('t r3');
    expect([capture.copyOf('t'), [...capture.notes]]).toEqual([ids, notes]);
  });

  const outbox = { transforms: 'outbox', 'transforms.outbox.type': 'io.debezium.transforms.outbox.EventRouter' };

  test.each([
    outbox,
    { ...outbox, 'keep.copies.equal': 'true', 'snapshot.altered.tables': 'true' },
    { 'snapshot.mode': 'no_data' },
    { 'snapshot.added.tables': 'false' },
    { 'snapshot.altered.tables': 'false' },
    { 'snapshot.include.collection.list': 'public.marks' },
  ])('with %j, fails at a lost key, and loses no row', async (options) => {
    const { sql, capture, run } = await created(TABLE, options);
    await run();
    await sql(DROP_KEY);
    const error = String(await capture.until(() => false).catch((thrown) => thrown));
    await sql('INSERT INTO t VALUES (3)');
    await sql(`${remedyIn(error)}; DELETE FROM t WHERE id = 3`);
    void capture.start();
    expect(await capture.untilEvent('t d3')).toContain('t c3');
  });

  test('shows a table that has lost its key in a publication of all tables', async () => {
    const { sql, capture, run } = await created(TABLE, { 'publication.autocreate.mode': 'all_tables' }, debeziumPostgresSource);
    capture.undelivered = new Map();
    await run();
    await sql(DROP_KEY);
    await capture.until(() => capture.undelivered.has('public.t'));
    await sql(`${remedyIn(capture.undelivered.get('public.t'))}; DELETE FROM t WHERE id = 1`);
    await capture.until(() => capture.undelivered.get('public.t') === null && capture.events.includes('t d1'));
    expect(capture.copyOf('t')).toEqual([2]);
  });

  test.each([
    ['false', 2],
    ['true', 4],
  ])('a new source that skips changes needs keep.copies.equal, here %s, and one with an offset does not', async (value, rows) => {
    const { capture, run, migrate } = await created(TABLE, { 'skipped.operations': 'u,d,t' });
    expect(String(await capture.start())).toContain(`keep.copies.equal=${value}`);
    expect(capture.offset).toBeNull();
    await run({ 'keep.copies.equal': value });
    await migrate('ALTER TABLE t ADD gift bool DEFAULT false');
    await run(value === 'true' ? { 'keep.copies.equal': 'auto' } : {});
    expect(capture.events.filter((event) => event.startsWith('t '))).toHaveLength(rows);
  });

  test.each([
    ['snapshot.added.tables', 'true', ['t r1', 't r2', 't r3']],
    ['publication.autocreate.mode', 'all_tables', ['t c3']],
  ])("Debezium's class with snapshot.altered.tables=false needs %s=%s at its first start", async (option, value, events) => {
    const options = { 'snapshot.altered.tables': 'false', 'table.include.list': 'public.t,public.marks' };
    const { capture, run, migrate } = await created(TABLE, options, debeziumPostgresSource);
    expect(String(await capture.start())).toContain(`${option}=${value}`);
    await run({ [option]: value });
    await migrate(
      'CREATE TABLE u (LIKE t INCLUDING ALL); INSERT INTO u TABLE t; DROP TABLE t; ALTER TABLE u RENAME TO t',
      'INSERT INTO t VALUES (3)',
    );
    delete capture.config[option];
    await run();
    expect(capture.events.filter((event) => event.startsWith('t '))).toEqual(['t r1', 't r2', ...events]);
  });

  test('keeps an array with two dimensions and NaN as text on request', async () => {
    const { sql, capture, run } = await created('CREATE TABLE t (id int PRIMARY KEY, grid int[], rate numeric(5, 2))');
    await run();
    await sql("INSERT INTO t VALUES (1, '{{1,2},{3,4}}', 'NaN')");
    await expect(capture.until(() => false)).rejects.toThrow(/public.t.grid: .* column.text.list/);
    await run({ 'column.text.list': 'public.t.grid,public.t.rate' });
    const rows = capture.values.filter(({ source }) => source.table === 't').map(({ after }) => after);
    expect(rows).toEqual([{ id: 1, grid: '{{1,2},{3,4}}', rate: 'NaN' }]);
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
