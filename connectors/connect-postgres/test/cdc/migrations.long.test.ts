/** Which DDL starts a snapshot and which does not, and what a migration may do to publications, types and partitions. */
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { titled } from '@millrace/tests/compatibility/foreign-programs.js';
import { missingPostgres, PostgresServer } from '@millrace/tests/connect/postgres-server.js';
import { knownBug } from '@millrace/tests/settings/known-bug.js';
import { debeziumPostgresSource, postgresCdcSource } from '../../src/index.js';
import { postgresDialect } from '../../src/internal.js';
import { newDatabase, RunningCapture } from './running-capture.js';

const TABLE = `CREATE TYPE role AS ENUM ('a'); CREATE TABLE t (id int PRIMARY KEY, n int, s varchar(5), roles role[]);
  INSERT INTO t VALUES (1, 1, 'x', '{a}')`;

describe.skipIf(missingPostgres !== null)(titled('migrations under change data capture', missingPostgres), () => {
  let server: PostgresServer;
  beforeAll(async () => void (server = await PostgresServer.start()));
  afterAll(() => server?.remove());

  async function started(definitions: string, options: Record<string, string> = {}, source = debeziumPostgresSource) {
    const { sql, config } = await newDatabase(server, `${definitions}; CREATE TABLE marks (id serial PRIMARY KEY)`);
    const publication = source === debeziumPostgresSource && { 'publication.autocreate.mode': 'all_tables' };
    const capture = new RunningCapture(source, { ...config, 'keep.copies.equal': 'false', ...publication, ...options });
    void capture.start();
    await capture.until(() => capture.offset?.['tables_pending'] === '');
    /** Runs the statements while the connector is stopped, and waits until it has caught up. Returns the new warnings. */
    const migrate = async (...statements: string[]) => {
      await capture.stop();
      const known = capture.warnings.length;
      for (const statement of statements) await sql(statement);
      const [{ id }] = await sql('INSERT INTO marks DEFAULT VALUES RETURNING id');
      void capture.start();
      await capture.untilEvent(`marks c${id}`);
      return capture.warnings.slice(known);
    };
    return { sql, config, capture, migrate };
  }

  const outbox = { transforms: 'other, outbox', 'transforms.outbox.type': 'io.debezium.transforms.outbox.EventRouter' };

  test.each([
    [{}, /set keep.copies.equal=true/],
    [outbox, /the log has no rows for that\.$/],
    [{ ...outbox, 'snapshot.added.tables': 'true' }, /the log has no rows for that\.$/],
    [{ ...outbox, 'transforms.outbox.predicate': 'p' }, /because consumers would get all rows again/],
    [{ 'snapshot.mode': 'no_data' }, /because snapshot.mode is no_data/],
  ])('only warns of DDL with %o', async (options, warning) => {
    const { migrate } = await started(TABLE, options);
    expect(await migrate('ALTER TABLE t ADD vip bool DEFAULT false')).toEqual([expect.stringMatching(warning)]);
  });

  const declined = { 'snapshot.altered.tables': 'false' };
  const listed = { 'table.include.list': 'public.t,public.marks' };
  const twin = 'CREATE TABLE twin (id bigint PRIMARY KEY); INSERT INTO twin SELECT id FROM t';
  const takeOver = 'DROP TABLE t; ALTER TABLE twin RENAME TO t; INSERT INTO t VALUES (2)';
  const newNames = {
    rename: ['ALTER TABLE t RENAME TO u; INSERT INTO u VALUES (2)'],
    'quick swap': [`${twin}; ${takeOver}`],
    'slow swap': [twin, takeOver],
  };

  test.each([
    ['rename', {}, true],
    ['rename', declined, false],
    ['rename', outbox, false],
    ['rename', { ...outbox, 'snapshot.altered.tables': 'true' }, true],
    ['rename', { ...declined, 'keep.copies.equal': 'true' }, true],
    ['quick swap', { ...listed, ...declined }, false],
    ['slow swap', listed, true],
    ['slow swap', { ...listed, ...declined }, false],
    ['slow swap', { ...listed, ...outbox }, false],
    ['slow swap', { ...listed, ...declined, 'publication.autocreate.mode': 'filtered' }, true],
  ])('a %s with %o loses no row, and sends old rows again: %s', async (migration, options, repeats) => {
    const { capture, migrate } = await started(TABLE, options);
    for (const statement of newNames[migration]) await migrate(statement);
    await capture.until(() => capture.offset['tables_pending'] === '');
    expect(capture.events.filter((event) => /^[tu] r1/.test(event)).length > 1).toBe(repeats);
    expect(capture.events).toContainEqual(expect.stringMatching(/^[tu] [cr]2/));
  });

  test('removes a note only after a snapshot that has begun after its cause', async () => {
    const tables = `${TABLE}; INSERT INTO t VALUES (2), (3), (4); CREATE TABLE signals (id serial PRIMARY KEY, type text, data text)`;
    const { sql, capture } = await started(tables, { 'signal.data.collection': 'public.signals', 'incremental.snapshot.chunk.size': '1' });
    const snapshot = async () => {
      capture.records.length = 0;
      await sql(`INSERT INTO signals (type, data) VALUES ('execute-snapshot', '{"data-collections": ["public.t"]}')`);
      await capture.untilEvent('t r4');
      await capture.until(() => !JSON.stringify(capture.offset).includes('jobs'));
    };
    capture.onBatch = async () => {
      if (!capture.events.includes('t r1')) return;
      capture.onBatch = () => {};
      await sql('ALTER TABLE t RENAME n TO m; UPDATE t SET m = 2 WHERE id = 2');
    };
    await snapshot();
    expect([...capture.notes]).toEqual(['values in public.t']);
    await snapshot();
    expect([...capture.notes]).toEqual([]);
  });

  test('notes the deletes that a table had before it got a key', async () => {
    const inserts = "CREATE PUBLICATION inserts_kept FOR TABLE t WITH (publish = 'insert, truncate', publish_via_partition_root = true)";
    const definitions = `CREATE TABLE t (id int); INSERT INTO t VALUES (1), (2); ${inserts}`;
    const { capture, migrate } = await started(definitions, { 'slot.name': 'kept' }, postgresCdcSource);
    await migrate('INSERT INTO t VALUES (3)');
    expect(capture.events).toContain('t c3');
    expect([...capture.notes]).toEqual([]);
    await migrate('DELETE FROM t WHERE id = 1', 'ALTER TABLE t ADD PRIMARY KEY (id)');
    expect([...capture.notes]).toEqual(['deletes in public.t']);
  });

  test.each([
    [{}, ['deletes in public.t']],
    [{ 'skipped.operations': 't' }, []],
    [{ 'skipped.operations': 'none' }, []],
  ])('a TRUNCATE with %o leaves the notes %j', async (options, notes) => {
    const { capture, migrate } = await started(TABLE, options);
    await migrate('TRUNCATE t');
    expect([...capture.notes]).toEqual(notes);
  });

  test.each([
    ['ALTER id TYPE bigint USING id + 100', ['old keys in public.t']],
    ['DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (id, n)', ['old keys in public.t']],
    ['ALTER n TYPE bigint USING n + 100', []],
  ])('after %s, a snapshot leaves the notes %j', async (clause, notes) => {
    const tables = `${TABLE}; CREATE TABLE signals (id serial PRIMARY KEY, type text, data text)`;
    const { sql, capture, migrate } = await started(tables, { 'signal.data.collection': 'public.signals' });
    await migrate(`ALTER TABLE t ${clause}`);
    expect([...capture.notes]).toContain('values in public.t');
    await sql(`INSERT INTO signals (type, data) VALUES ('execute-snapshot', '{"data-collections": ["public.t"]}')`);
    await capture.until(() => !capture.notes.has('values in public.t'));
    expect([...capture.notes]).toEqual(notes);
  });

  const suspicion = /Copies may be out of date.* To tell, compare/;
  const RECREATE = `ALTER TABLE t ALTER roles TYPE text[]; DROP TYPE role; CREATE TYPE role AS ENUM ('a');
    ALTER TABLE t ALTER roles TYPE role[] USING roles::role[]`;
  test.each([
    ['ALTER TABLE t RENAME n TO m', { 'values in public.t': /Copies are out of date until.*"incremental"/ }],
    ['ALTER TABLE t ADD vip bool DEFAULT false', { 'values in public.t': /Copies are out of date until/ }],
    ['ALTER TABLE t ALTER n TYPE bigint', { 'values in public.t': suspicion }],
    [RECREATE, { 'values in public.t': /a label of the column roles was removed or renamed.* may be out of date/ }],
    [
      'ALTER TABLE t ALTER id TYPE bigint',
      { 'old keys in public.t': /may have lost keys.* To tell, compare/, 'values in public.t': suspicion },
    ],
    [
      'ALTER TABLE t DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (id, n)',
      { 'old keys in public.t': /has other keys now.* Give each copy the new key.* To tell, compare/, 'values in public.t': suspicion },
    ],
    [
      'ALTER TABLE t DROP CONSTRAINT t_pkey, ADD k int DEFAULT 1, ADD PRIMARY KEY (id, k)',
      { 'old keys in public.t': /has other keys now/, 'values in public.t': /Copies are out of date/ },
    ],
  ])('the notes after %s say what the source knows', async (statement, texts) => {
    const { capture, migrate } = await started(TABLE.replace("('a')", "('a', 'unused')"), {}, postgresCdcSource);
    await migrate(statement);
    const expected = Object.entries(texts).map(([subject, text]) => [subject, expect.stringMatching(text)]);
    expect(Object.fromEntries(capture.reasons)).toEqual(Object.fromEntries(expected));
  });

  test('the signal of the note about old keys removes the note about values', async () => {
    const tables = `${TABLE}; CREATE TABLE signals (id serial PRIMARY KEY, type text, data text)`;
    const { sql, capture, migrate } = await started(tables, { 'signal.data.collection': 'public.signals' }, postgresCdcSource);
    await migrate('ALTER TABLE t DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (id, n)');
    expect([...capture.notes]).toEqual(['old keys in public.t', 'values in public.t']);
    const [, type, data] = /the type (\S+) and the data (\{.*\})/.exec(capture.reasons.get('old keys in public.t'));
    await sql(`INSERT INTO signals (type, data) VALUES ('${type}', '${data}')`);
    await capture.until(() => !capture.notes.has('values in public.t'));
  });

  test('a snapshot leaves the note about a generated column, whose remedy brings its values', async () => {
    const tables = `${TABLE}; CREATE TABLE signals (id serial PRIMARY KEY, type text, data text)`;
    const { sql, capture, migrate } = await started(tables, { 'signal.data.collection': 'public.signals' }, postgresCdcSource);
    await migrate('ALTER TABLE t ADD twice int GENERATED ALWAYS AS (2 * n) STORED');
    const [, type, data] = /the type (\S+) and the data (\{.*\})/.exec(capture.reasons.get('values in public.t'));
    await sql(`INSERT INTO signals (type, data) VALUES ('${type}', '${data}')`);
    await capture.until(() => !capture.notes.has('values in public.t'));
    expect([...capture.notes]).toEqual(['generated column public.t.twice']);
    const [, option, value] = /Set (\S+)=(\w+)/.exec(capture.reasons.get('generated column public.t.twice'));
    capture.config[option] = value;
    await migrate();
    await capture.until(() => capture.values.some(({ after }) => after?.twice === 2));
  });

  test.each([
    [outbox, []],
    [{ ...outbox, 'transforms.outbox.predicate': 'p' }, ['deletes in public.t', 'old keys in public.t', 'values in public.t']],
  ])('a source with %j has the notes %j', async (options, notes) => {
    const { capture, migrate } = await started(TABLE, options);
    await migrate('ALTER TABLE t ADD vip bool DEFAULT false, ALTER id TYPE bigint', 'TRUNCATE t');
    expect([...capture.notes].toSorted()).toEqual(notes);
  });

  const partitioned = 'CREATE TABLE t (id int PRIMARY KEY) PARTITION BY LIST (id); CREATE TABLE t1 PARTITION OF t FOR VALUES IN (1)';
  const attach = 'CREATE TABLE t2 (LIKE t); INSERT INTO t2 VALUES (2); ALTER TABLE t ATTACH PARTITION t2 FOR VALUES IN (2)';
  test.each([
    ['DROP TABLE t1', ['old keys in public.t']],
    ['ALTER TABLE t DETACH PARTITION t1', ['old keys in public.t']],
    [attach, ['values in public.t']],
    ['CREATE TABLE t2 PARTITION OF t FOR VALUES IN (2); INSERT INTO t VALUES (2)', []],
  ])('%s leaves the notes %j, and starts no snapshot', async (statements, notes) => {
    const options = { 'snapshot.altered.tables': 'true' };
    const { capture, migrate } = await started(`${partitioned}; INSERT INTO t VALUES (1)`, options, postgresCdcSource);
    await migrate(statements);
    expect([...capture.notes]).toEqual(notes);
    expect(JSON.stringify(capture.offset)).not.toContain('jobs');
    expect(capture.events.filter((event) => /^t [rt]/.test(event))).toEqual(['t r1']);
  });

  test('a partition that has changed while it was detached gets a note', async () => {
    const { capture, migrate } = await started(`${partitioned}; INSERT INTO t VALUES (1)`, {}, postgresCdcSource);
    await migrate('ALTER TABLE t DETACH PARTITION t1', 'DELETE FROM t1', 'ALTER TABLE t ATTACH PARTITION t1 FOR VALUES IN (1)');
    expect([...capture.notes]).toContain('old keys in public.t');
  });

  test('a partition that was filled and dropped during a stop gets a note', async () => {
    const { capture, migrate } = await started(partitioned, {}, postgresCdcSource);
    await migrate('CREATE TABLE t2 PARTITION OF t FOR VALUES IN (2)', 'INSERT INTO t VALUES (2)', 'DROP TABLE t2');
    expect(capture.events).toContain('t c2');
    expect([...capture.notes]).toEqual(['old keys in public.t']);
  });

  test('reads an outbox again on request', async () => {
    const { capture, migrate } = await started(TABLE, { ...outbox, 'snapshot.altered.tables': 'true' });
    expect(await migrate('ALTER TABLE t ADD vip bool DEFAULT false')).toEqual([]);
    await capture.until(() => capture.events.filter((event) => event === 't r1').length === 2);
  });

  test('names exactly the DDL that changes values', async () => {
    const { migrate } = await started(TABLE, { 'snapshot.altered.tables': 'false' });
    const alter = (clause: string) => `ALTER TABLE t ${clause}`;
    const cases = [
      [[alter('ADD m int'), alter('ALTER s TYPE text'), alter('ALTER n SET NOT NULL'), "ALTER TYPE role ADD VALUE 'b'"], null],
      [['VACUUM FULL t'], null],
      [['UPDATE t SET m = 1', alter('DROP m')], null],
      [[alter('ADD m int')], 'the column m was added in place of another one'],
      [[alter('ALTER n TYPE int USING n * 100')], 'ALTER TABLE has rewritten its rows'],
      [[alter('ALTER n TYPE bigint')], 'the column n was converted from integer to bigint'],
      [[alter('ADD vip bool DEFAULT false')], 'the column vip was added with values'],
      [["ALTER TYPE role RENAME VALUE 'a' TO 'c'"], 'a label of the column roles was renamed'],
      [[alter('RENAME s TO u')], 'the column s was renamed to u'],
      [[alter('RENAME u TO v'), "UPDATE t SET v = 'y'", alter('RENAME v TO u')], 'the column v was renamed or dropped'],
      [
        ['CREATE TABLE b (id int PRIMARY KEY); INSERT INTO b VALUES (1); ALTER TABLE b ADD k int DEFAULT 1'],
        'the column k was added with values',
      ],
      [['ALTER TABLE b DROP CONSTRAINT b_pkey, ADD PRIMARY KEY (k, id)'], 'its key has changed to (k, id)'],
      [['ALTER TABLE b RENAME TO c'], 'renamed to public.c, so its changes go to the topic for that name'],
      [['DROP TABLE c'], 'public.c was dropped'],
      [['CREATE TABLE b (id int PRIMARY KEY)'], 'public.b has the name of an earlier table'],
      [['CREATE TABLE c (id int PRIMARY KEY)'], 'public.c has the name of an earlier table'],
    ];
    for (const [statements, cause] of cases)
      expect(await migrate(...statements), statements.join()).toEqual(cause === null ? [] : [expect.stringContaining(cause)]);
  });

  const strict = { 'keep.copies.equal': 'true' };
  const truncating = { ...strict, 'truncate.rewritten.tables': 'true' };
  const rereading = { 'snapshot.altered.tables': 'true' };
  const isIdle = ({ offset }: RunningCapture) => offset['incremental'] === undefined && offset['tables_pending'] === '';

  /** Each case has statements, the IDs that they leave in `t`, and whether they need a truncate event. */
  async function expectCopies({ capture, migrate }, cases): Promise<void> {
    for (const [statements, ids, truncates] of cases) {
      const known = capture.events.length;
      await migrate(...statements);
      await capture.until(() => isIdle(capture));
      expect([capture.copyOf('t'), capture.events.slice(known).includes('t t')], statements.join()).toEqual([ids, truncates]);
    }
  }

  test.each(['all_tables', 'filtered'])('truncates only a topic that may have other keys, with the publication %s', async (mode) => {
    const create = (id: number) => `CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (${id})`;
    await expectCopies(await started(TABLE, { ...truncating, 'publication.autocreate.mode': mode }), [
      [['ALTER TABLE t ADD vip bool DEFAULT false, ALTER n TYPE bigint', 'ALTER TABLE t RENAME s TO u'], [1], false],
      [['VACUUM FULL t'], [1], false],
      [['INSERT INTO t VALUES (2)', 'ALTER TABLE t ALTER id TYPE int USING id + 10, ALTER n TYPE int'], [11, 12], true],
      [['ALTER TABLE t RENAME TO u', 'DELETE FROM u WHERE id = 11', 'ALTER TABLE u RENAME TO t'], [12], true],
      [['DROP TABLE t', create(3), 'DROP TABLE t', create(4)], [4], true],
      [['TRUNCATE t', 'INSERT INTO t VALUES (5)'], [5], true],
      [['ALTER TABLE t ALTER id TYPE bigint'], [5], true],
    ]);
  });

  const RENUMBER = 'ALTER TABLE t ALTER id TYPE bigint USING id + 1000';

  const SWAP = 'CREATE TABLE u (LIKE t INCLUDING ALL); INSERT INTO u TABLE t; DROP TABLE t; ALTER TABLE u RENAME TO t';

  test('truncates unasked only if the table or its key was replaced', async () => {
    await expectCopies(await started(TABLE, strict), [
      [['ALTER TABLE t ALTER id SET DEFAULT 0'], [1], false],
      [['VACUUM FULL t'], [1], false],
      [['ALTER TABLE t DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (id, n)'], [1], true],
      [['ALTER TABLE t RENAME n TO m'], [1], true],
      [[SWAP], [1], true],
    ]);
  });

  test('truncates on request when a rewrite may hide that keys are gone', async () => {
    const definitions = `CREATE TABLE t (id int PRIMARY KEY) PARTITION BY LIST (id);
      CREATE TABLE t1 PARTITION OF t FOR VALUES IN (1); CREATE TABLE t2 PARTITION OF t DEFAULT; INSERT INTO t VALUES (1), (2)`;
    const options = { ...truncating, 'publish.via.partition.root': 'true' };
    await expectCopies(await started(definitions, options), [[['TRUNCATE t1', 'ALTER TABLE t ADD n serial'], [2], true]]);
    await expectCopies(await started(TABLE, options), [
      [['ALTER TABLE t ALTER n TYPE bigint'], [1], false],
      [[RENUMBER], [1001], true],
    ]);
  });

  test.each(['false', 'true'])('reads the rows again that were updated just before DDL, with keep.copies.equal=%s', async (mode) => {
    const definitions = 'CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t SELECT id, id FROM generate_series(1, 20) id';
    // With small batches, the task sees the DDL in the catalog while most of the updates still wait in the log.
    const { sql, capture, migrate } = await started(definitions, {
      ...rereading,
      'keep.copies.equal': mode,
      'max.batch.size': '2',
    });
    const update = 'UPDATE t SET n = n + 1';
    const migrations = [
      ['ALTER TABLE t ADD m int', 'UPDATE t SET m = n * 10', 'ALTER TABLE t DROP n', 'ALTER TABLE t RENAME m TO n'],
      [update, 'ALTER TABLE t ADD k int DEFAULT 5'],
      [update, 'ALTER TABLE t RENAME k TO l'],
      [`${update}; ALTER TABLE t ALTER n TYPE int USING n * 2`],
    ];
    for (const statements of migrations) {
      await migrate(...statements);
      await capture.until(() => isIdle(capture));
      const rows = capture.values.filter(({ source }) => source.table === 't').map(({ after }) => after);
      const expected = await sql('SELECT * FROM t ORDER BY id');
      const copy = expected.map(({ id }) => rows.findLast((row) => row.id === id));
      expect(copy, statements.join()).toEqual(expected);
    }
  });

  test('takes a snapshot of a table that is renamed right after it has taken a used name', async () => {
    const options = { ...strict, 'publication.autocreate.mode': 'filtered', 'status.update.interval.ms': '1000' };
    const { sql, capture } = await started(TABLE, options);
    await sql('DROP TABLE t; CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (2)');
    await capture.untilEvent('t r2');
    await sql('ALTER TABLE t RENAME TO u');
    await capture.untilEvent('u r2');
    expect(capture.copyOf('u')).toEqual([2]);
  });

  test('reads a table again whose partitions have moved rows', async () => {
    const part = (id: number) => `CREATE TABLE t${id} PARTITION OF t FOR VALUES IN (${id}); INSERT INTO t VALUES (${id})`;
    const definitions = `CREATE TABLE t (id int PRIMARY KEY) PARTITION BY LIST (id); ${part(1)}; ${part(2)}`;
    await expectCopies(await started(definitions, { ...truncating, 'publish.via.partition.root': 'true' }), [
      [[part(3)], [1, 2, 3], false],
      [['ALTER TABLE t DETACH PARTITION t1'], [2, 3], true],
      [['TRUNCATE t2'], [3], true],
      [['ALTER TABLE t ATTACH PARTITION t1 FOR VALUES IN (1)'], [1, 3], false],
      [['CREATE TABLE t4 (LIKE t); INSERT INTO t4 VALUES (4); ALTER TABLE t ATTACH PARTITION t4 FOR VALUES IN (4)'], [1, 3, 4], false],
      [['ALTER TABLE t ADD n serial'], [1, 3, 4], true],
      [['DROP TABLE t1, t2, t3, t4'], [], true],
    ]);
  });

  test('reads nothing again for a partition that is created, or attached while it is empty', async () => {
    const definitions = 'CREATE TABLE t (id int PRIMARY KEY, at date DEFAULT now()) PARTITION BY LIST (id)';
    const { capture, migrate } = await started(definitions, strict, postgresCdcSource);
    await migrate('CREATE TABLE t1 PARTITION OF t FOR VALUES IN (1); INSERT INTO t VALUES (1)');
    await migrate('CREATE TABLE t2 (LIKE t); ALTER TABLE t ATTACH PARTITION t2 FOR VALUES IN (2)');
    await capture.until(() => isIdle(capture));
    expect(capture.events).toEqual(['t c1', 'marks c1', 'marks c2']);
  });

  const asReader = (user: string, more: string, options = {}) =>
    started(
      `${TABLE}; CREATE ROLE ${user} LOGIN REPLICATION PASSWORD 'made-up'; GRANT SELECT ON t TO ${user};
       ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO ${user}; CREATE PUBLICATION dbz_publication FOR ALL TABLES; ${more}`,
      { ...options, 'database.user': user, 'database.password': 'made-up' },
    );
  const SECURED = 'ALTER TABLE t ENABLE ROW LEVEL SECURITY';

  test.each([
    ['unlisted', '', true],
    ['tenant', 'CREATE POLICY p ON t USING (n = 2); CREATE POLICY q ON t TO postgres USING (true)', true],
    ['limited', 'CREATE POLICY p ON t USING (true); CREATE POLICY q ON t AS RESTRICTIVE USING (n = 2)', true],
    ['trusted', 'CREATE POLICY p ON t USING (n = 2); CREATE POLICY q ON t TO trusted USING (true)', false],
  ])('reports a snapshot only if row-level security filters it: %s', async (user, policies, isFiltered) => {
    const { capture } = await asReader(user, `${SECURED}; ${policies}`);
    expect([capture.events, capture.warnings]).toEqual(isFiltered ? [[], [expect.stringContaining('BYPASSRLS')]] : [['t r1'], []]);
  });

  test('copies a table whose policy lets the connector see all rows, although the catalog does not prove that', async () => {
    const { capture } = await asReader('named', `${SECURED}; CREATE POLICY p ON t USING (current_user = 'named')`, strict);
    expect([capture.events, capture.warnings]).toEqual([['t r1'], [expect.stringContaining('BYPASSRLS')]]);
  });

  test.each([
    ['filtered', SECURED, 'BYPASSRLS', 'ALTER ROLE filtered BYPASSRLS'],
    ['partial', 'REVOKE SELECT ON t FROM partial; GRANT SELECT (id) ON t TO partial', 'grant SELECT', 'GRANT SELECT ON t TO partial'],
    ['denied', 'REVOKE SELECT ON t FROM denied', 'grant SELECT', 'GRANT SELECT ON t TO denied'],
  ])('sends no truncate event until it can read the whole table: %s', async (user, obstacle, message, remedy) => {
    const running = await asReader(user, '', truncating);
    await running.sql(`${obstacle}; ALTER TABLE t ALTER id TYPE int USING id + 10; INSERT INTO t VALUES (2)`);
    await running.capture.untilEvent('t c2');
    await running.migrate();
    await running.capture.until(() => running.capture.notes.has('repair of public.t'));
    expect(running.capture.reasons.get('repair of public.t')).toMatch(new RegExp(`${message}|permission denied`));
    expect(running.capture.events).toEqual(['t r1', 't c2', 'marks c1']);
    await expectCopies(running, [[[remedy], [2, 11], true]]);
    expect([...running.capture.notes]).toEqual([]);
  });

  test.each([
    [{}, strict, [], undefined, ['Keys keep the partitions']],
    [{}, strict, ['ordered_partitions'], undefined, ['Keys keep the partitions']],
    [{}, strict, ['ordered_partitions', 'table_shapes'], undefined, ['Keys keep the partitions']],
    [strict, {}, ['ordered_partitions'], 'key', []],
    [strict, { 'keep.copies.equal': 'false' }, ['ordered_partitions'], 'key', []],
    [{}, { 'ordered.partitions': 'true' }, [], 'key', ['moves keys to other partitions']],
    [{ 'column.exclude.list': 'public.t.n' }, { 'column.exclude.list': '' }, [], undefined, ['lists of columns have changed']],
  ])('follows a change of options from %j to %j, with an offset that lacks %j', async (first, next, members, routing, warnings) => {
    const { capture, migrate } = await started(TABLE, first);
    await capture.stop();
    for (const member of members) delete capture.offset[member];
    Object.assign(capture.config, next);
    expect(await migrate()).toEqual(warnings.map((warning) => expect.stringContaining(warning)));
    expect(capture.records.at(-1).routing).toBe(routing);
  });

  test('applies slot.failover to an existing slot, or says that the server cannot', async () => {
    const { sql, config, capture, migrate } = await started(TABLE);
    capture.config['slot.failover'] = 'true';
    const warnings = await migrate();
    const [slot] = await sql(`SELECT * FROM pg_replication_slots WHERE slot_name = '${config['slot.name']}'`);
    expect([slot.failover, warnings]).toEqual('failover' in slot ? [true, []] : [undefined, [expect.stringContaining('PostgreSQL 17')]]);
  });

  test('polls a column as optional while its NOT NULL is not validated', async () => {
    const { name, sql } = await newDatabase(server, 'CREATE TABLE t (id int NOT NULL, n int); INSERT INTO t VALUES (1, NULL)');
    const [{ server_version_num: version }] = await sql('SHOW server_version_num');
    await sql(`ALTER TABLE t ADD CONSTRAINT filled ${version >= 180_000 ? 'NOT NULL n' : 'CHECK (n IS NOT NULL)'} NOT VALID`);
    const connection = await postgresDialect.connect({ url: server.options(name)['connection.url'], isReadOnly: true });
    const columns = await connection.describe('SELECT * FROM t');
    await connection.close();
    expect(columns.map(({ isRequired }) => isRequired)).toEqual([true, false]);
  });

  test('clears the timeouts of its sessions', async () => {
    const timeouts = "FROM pg_settings WHERE name IN ('idle_session_timeout', 'transaction_timeout')";
    const { capture } = await started(
      `${TABLE}; DO $$ DECLARE one text; BEGIN FOR one IN SELECT name ${timeouts} LOOP
         EXECUTE format('ALTER DATABASE %I SET %I = 900000', current_database(), one); END LOOP; END $$`,
      {
        'snapshot.select.statement.overrides': 'public.t',
        'snapshot.select.statement.overrides.public.t': `SELECT count(*) AS id ${timeouts} AND setting <> '0'`,
      },
    );
    expect(capture.events).toEqual(['t r0']);
  });

  test('takes a table out of the publication while it lacks its key', async () => {
    const { sql, capture } = await started(`${TABLE}; INSERT INTO t VALUES (2)`, {
      ...truncating,
      'publication.autocreate.mode': 'filtered',
    });
    await sql('ALTER TABLE t DROP CONSTRAINT t_pkey');
    await capture.until(() => capture.warnings.some((warning) => warning.includes('lacks public.t, so its changes are not captured')));
    await sql('DELETE FROM t WHERE id = 1; INSERT INTO t VALUES (3)');
    await sql('ALTER TABLE t ADD PRIMARY KEY (id)');
    await capture.untilEvent('t r3');
    expect(capture.copyOf('t')).toEqual([2, 3]);
  });

  knownBug('the application can delete rows right after it has dropped their key', 'does not have a replica identity', async () => {
    const { sql, capture } = await started(TABLE, { ...strict, 'publication.autocreate.mode': 'filtered' });
    await capture.stop();
    await sql('ALTER TABLE t DROP CONSTRAINT t_pkey');
    expect(await sql('DELETE FROM t RETURNING id')).toEqual([{ id: 1 }]);
  });

  test('goes on until a table with a used name can have a snapshot', async () => {
    const { capture, migrate } = await started(TABLE, { ...truncating, 'snapshot.altered.tables': 'false' });
    await migrate('DROP TABLE t; CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (2)');
    expect(capture.reasons.get('repair of public.t')).toMatch(
      /public\.t: .* because snapshot.altered.tables is false. Remedy: change that/,
    );
    expect(capture.events).toEqual(['t r1', 't c2', 'marks c1']);
    await capture.stop();
    void capture.start({ 'snapshot.altered.tables': 'true' });
    await capture.untilEvent('t r2');
    expect(capture.copyOf('t')).toEqual([2]);
  });

  test('removes the rows that were deleted in a gap', async () => {
    const { sql, config, capture } = await started(`${TABLE}; INSERT INTO t VALUES (2)`, truncating);
    await capture.stop();
    await expect.poll(() => sql(`SELECT pg_drop_replication_slot('${config['slot.name']}')`)).toHaveLength(1);
    await sql('DELETE FROM t WHERE id = 1; INSERT INTO t VALUES (3)');
    expect(String(await capture.start())).toContain('Set snapshot.mode=when_needed');
    void capture.start({ 'snapshot.mode': 'when_needed' });
    await capture.until(() => capture.events.includes('t r3') && isIdle(capture));
    expect(capture.copyOf('t')).toEqual([2, 3]);
  });

  test('reports a rename that a change shows before the next look at the catalog', async () => {
    const { sql, capture } = await started(TABLE, { 'status.update.interval.ms': '600000' });
    await sql('INSERT INTO marks DEFAULT VALUES');
    await capture.untilEvent('marks c1');
    await sql('ALTER TABLE t RENAME TO u; INSERT INTO u VALUES (2)');
    await capture.until(() => capture.events.some((event) => event.startsWith('u ')));
    expect(capture.warnings).toEqual([expect.stringContaining('public.t was renamed to public.u')]);
  });

  test('continues an offset without shapes, and reads a table again after the next migration', async () => {
    const { capture, migrate } = await started(TABLE, rereading);
    await capture.stop();
    delete capture.offset['table_shapes'];
    await migrate();
    expect(capture.offset).not.toHaveProperty('incremental');
    await migrate('ALTER TABLE t RENAME s TO u');
    await capture.until(() => capture.values.some(({ after }) => after.u === 'x'));
    expect(capture.events.filter((event) => event.startsWith('t '))).toEqual(['t r1', 't r1']);
  });

  test('reads a table again that got a column while its offset had no shapes', async () => {
    const { capture, migrate } = await started(TABLE, rereading);
    await capture.stop();
    delete capture.offset['table_shapes'];
    await migrate('ALTER TABLE t ADD vip bool DEFAULT true');
    await capture.until(() => capture.values.some(({ after }) => after.vip === true));
    expect(capture.events.filter((event) => event.startsWith('t '))).toEqual(['t r1', 't r1']);
  });

  test('keeps an array of enums an array if its type is replaced before the change is read', async () => {
    const { capture, migrate } = await started(TABLE, { 'snapshot.altered.tables': 'false' });
    await migrate(
      "INSERT INTO t (id, roles) VALUES (2, '{a}')",
      "CREATE TYPE next AS ENUM ('a', 'b'); ALTER TABLE t ALTER roles TYPE next[] USING roles::text::next[]; DROP TYPE role",
    );
    expect(capture.values[1].after).toMatchObject({ id: 2, roles: ['a'] });
  });

  test.each([
    ['another key', { 'message.key.columns': 'public.t:n' }, 'UPDATE t SET id = id + 1', ['t u2', 't u3']],
    ['its own columns', { 'message.key.columns': 'public.t:id' }, 'UPDATE t SET n = 0 WHERE id = 2', ['t u2']],
  ])('fails at a deferrable key in the copy mode, until message.key.columns names %s', async (_, remedy, statement, events) => {
    const { sql, config } = await newDatabase(
      server,
      'CREATE TABLE t (id int PRIMARY KEY DEFERRABLE, n int NOT NULL); ALTER TABLE t REPLICA IDENTITY FULL; INSERT INTO t VALUES (1, 7), (2, 8)',
    );
    const capture = new RunningCapture(postgresCdcSource, config);
    expect(String(await capture.start())).toMatch(/public\.t is deferrable.*message\.key\.columns/);
    expect(capture.events).toEqual([]);
    void capture.start(remedy);
    await capture.until(() => capture.offset?.['tables_pending'] === '');
    await sql(statement);
    await capture.untilEvent(events.at(-1)!);
    expect(capture.events).toEqual(['t r1', 't r2', ...events]);
  });

  test('warns of a deferrable key, and of a column that only snapshots have', async () => {
    const { migrate } = await started(
      'CREATE TABLE t (id int PRIMARY KEY DEFERRABLE, twice int GENERATED ALWAYS AS (2 * id) STORED); ALTER TABLE t REPLICA IDENTITY FULL',
    );
    const warnings = (await migrate('INSERT INTO t VALUES (1)')).join();
    expect(warnings).toContain('The primary key of public.t is deferrable');
    expect(warnings).toContain('Only snapshots have the generated column public.t.twice');
  });

  test('names each generated column that records lack, unless it is excluded', async () => {
    const generated = 'int GENERATED ALWAYS AS (2 * id) STORED';
    const { capture, migrate } = await started(
      `CREATE TABLE t (id int PRIMARY KEY, n int, first ${generated}, hidden ${generated}); INSERT INTO t VALUES (1, 1)`,
      { 'column.exclude.list': 'public.t.hidden' },
      postgresCdcSource,
    );
    await migrate(`ALTER TABLE t ADD later ${generated}`, `ALTER TABLE t DROP n, ADD n ${generated}`);
    const named = capture.warnings.flatMap((warning) => /lack the generated column public\.t\.(\w+)/.exec(warning)?.[1] ?? []);
    expect(new Set(named)).toEqual(new Set(['first', 'later', 'n']));
  });

  test('reads a table again when a column stops being generated', async () => {
    const { capture, migrate } = await started(
      'CREATE TABLE t (id int PRIMARY KEY, twice int GENERATED ALWAYS AS (2 * id) STORED); INSERT INTO t VALUES (1)',
      rereading,
      postgresCdcSource,
    );
    await migrate('ALTER TABLE t ALTER twice DROP EXPRESSION');
    await capture.until(() => capture.events.filter((event) => event === 't r1').length === 2);
    expect(capture.values[capture.events.lastIndexOf('t r1')].after).toEqual({ id: 1, twice: 2 });
  });

  test.each([
    ['', 'DROP CONSTRAINT t_pkey'],
    ['', 'DROP COLUMN k'],
    ['PARTITION BY RANGE (k); CREATE TABLE part PARTITION OF t DEFAULT', 'DROP CONSTRAINT t_pkey'],
  ])('lets a migration change rows without their key, with the trigger of the guide: %s %s', async (partitions, clause) => {
    const guide = readFileSync(new URL('../../../../docs/guides/change-data-capture.md', import.meta.url), 'utf8');
    const trigger = /CREATE FUNCTION keep_replica_identity[^`]+/.exec(guide)[0];
    const definitions = `${trigger} CREATE TABLE t (k int PRIMARY KEY, id int) ${partitions}; INSERT INTO t VALUES (1, 1), (2, 2)`;
    const { sql, capture, migrate } = await started(definitions, truncating, postgresCdcSource);
    await migrate(`ALTER TABLE t ${clause}; DELETE FROM t WHERE id = 1`);
    await capture.until(() => isIdle(capture));
    expect(capture.copyOf('t')).toEqual([2]);
    await sql('DROP TABLE t');
  });

  test.each([
    ['DROP TABLE low', [12]],
    ['ALTER TABLE t DETACH PARTITION low', [12]],
    ['DROP TABLE t; CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (3)', [3]],
  ])('removes the rows of a new table after a crash: %s', async (statement, ids) => {
    const { sql, capture, migrate } = await started('SELECT 1', { ...truncating, 'lsn.flush.mode': 'manual' }, postgresCdcSource);
    capture.flushedOffset = capture.offset;
    await sql(`CREATE TABLE t (id int PRIMARY KEY) PARTITION BY RANGE (id); CREATE TABLE low PARTITION OF t FOR VALUES FROM (0) TO (10);
      CREATE TABLE high PARTITION OF t DEFAULT; INSERT INTO t VALUES (1), (12)`);
    await capture.untilEvent('t r12');
    await capture.stop();
    capture.offset = capture.flushedOffset;
    await migrate(statement);
    await capture.until(() => isIdle(capture));
    expect(capture.copyOf('t')).toEqual(ids);
  });

  test('waits while its database is closed for maintenance', async () => {
    const { sql, config, capture } = await started(TABLE);
    const operator = await server.connect();
    await capture.stop();
    await operator.query(`ALTER DATABASE ${config.name} ALLOW_CONNECTIONS false`);
    void capture.start();
    await capture.until(() => capture.warnings.some((warning) => warning.includes('not currently accepting connections')));
    await operator.query(`ALTER DATABASE ${config.name} ALLOW_CONNECTIONS true`);
    await operator.end();
    await sql('INSERT INTO t VALUES (2)');
    expect(await capture.untilEvent('t c2')).toEqual(['t r1', 't c2']);
  });

  test('leaves the default publication to others if its plugin knows none, unless that exists', async () => {
    const names = 'SELECT pubname FROM pg_publication';
    const own = await started(TABLE, { 'plugin.name': 'wal2json' });
    await own.migrate();
    expect(await own.sql(names)).toEqual([{ pubname: `millrace_${own.config['slot.name']}` }]);
    const shared = await started(`${TABLE}; CREATE PUBLICATION dbz_publication FOR TABLE t`, { 'plugin.name': 'wal2json' });
    await shared.migrate();
    expect(await shared.sql(names)).toEqual([{ pubname: 'dbz_publication' }]);
  });

  test('masks a partition that is created and dropped before its changes are read', async () => {
    const { capture, migrate } = await started('CREATE TABLE t (id int PRIMARY KEY, card text) PARTITION BY LIST (id)', {
      'column.mask.with.2.chars': 'public.t.card',
    });
    await migrate('CREATE TABLE t1 PARTITION OF t DEFAULT', "INSERT INTO t VALUES (1, 'secret')", 'DROP TABLE t1');
    expect(capture.values[0].after).toEqual({ id: 1, card: '**' });
  });
});
