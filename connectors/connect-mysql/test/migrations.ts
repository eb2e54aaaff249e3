/** Definitions that only the server knows, and exclusions and masks through renames and Percona's tools. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { titled } from '@millrace/tests/compatibility/foreign-programs.js';
import { RunningCapture } from '@millrace/tests/connect/debezium/running-capture.js';
import { checkNoMarker, MARKER } from '@millrace/tests/connect/generator/checks.js';
import { connectors, type Stack } from './servers.js';

const USERS = `CREATE TABLE users (id int PRIMARY KEY, name varchar(20), password varchar(20), card varchar(20));
  INSERT INTO users VALUES (1, 'a', '${MARKER}', '${MARKER}')`;
const rules = { 'column.exclude.list': 'shop.users.password', 'column.mask.with.2.chars': 'shop.users.card' };
const missing = existsSync('/usr/bin/pt-online-schema-change') ? null : 'missing: percona-toolkit';
const unlogged = (text: string) => `SET sql_log_bin = 0; ${text}; SET sql_log_bin = 1`;

export function migrations(stack: Stack): void {
  const { flavor, sql } = stack;

  test('names exactly the DDL that changes values or leaves rows behind', async () => {
    const capture = await stack.capture("CREATE TABLE t (id int PRIMARY KEY, n int, s varchar(5), e enum('a'))", {
      'snapshot.altered.tables': 'false',
    });
    const swap = (clause: string) =>
      `CREATE TABLE _t_gho LIKE t; ALTER TABLE _t_gho ${clause}; RENAME TABLE t TO _t_del, _t_gho TO t; DROP TABLE _t_del`;
    const cases = [
      ["ALTER TABLE t ADD m int DEFAULT NULL, MODIFY n bigint, MODIFY s text, MODIFY e enum('a', 'b'), ADD INDEX (n)", null],
      [swap('ADD o int'), null],
      [swap('ADD p int DEFAULT 1'), 'the column p was added with values'],
      ['ALTER TABLE t DROP m', null],
      ['ALTER TABLE t ADD m int', 'the column m was added in place of another one'],
      ['ALTER TABLE t DROP o, ADD o int', 'the column o was added in place of another one'],
      ['ALTER TABLE t ADD twice int AS (2 * id) STORED', 'the column twice was added with values'],
      ['ALTER TABLE t MODIFY n decimal(6, 2)', 'the column n has a new definition'],
      ['ALTER TABLE t CHANGE s u text', 'the column s was renamed to u'],
      ['ALTER TABLE t DROP PRIMARY KEY', null],
      ['ALTER TABLE t ADD PRIMARY KEY (id, p)', 'its key has changed to (id, p)'],
      ['RENAME TABLE t TO v', ['shop.t was renamed to shop.v', 'the table was renamed from shop.t']],
      ['DROP TABLE v', 'shop.v was dropped'],
      ['CREATE TABLE t (id int PRIMARY KEY)', 'shop.t has the name of an earlier table'],
      ['CREATE TABLE v (id int PRIMARY KEY)', 'shop.v has the name of an earlier table'],
      [
        'CREATE TABLE c (id int PRIMARY KEY, up int, FOREIGN KEY (up) REFERENCES c (id) ON DELETE CASCADE)',
        flavor === 'mariadb' ? 'shop.c has a foreign key with ON DELETE CASCADE' : null,
      ],
    ];
    for (const [statements, cause] of cases) {
      await stack.settle(capture, statements);
      expect(capture.warnings.splice(0), statements).toEqual([cause ?? []].flat().map((text) => expect.stringContaining(text)));
    }
  });

  test.each([
    ['a change', 'INSERT INTO t VALUES (2, 18000000000000000000, 4.29)'],
    ['a snapshot after DDL', `${unlogged('INSERT INTO t VALUES (2, 18000000000000000000, 4.29)')}; ALTER TABLE t ADD n int DEFAULT 1`],
  ])('sends a copy no substitute for a value in %s', async (_, statements) => {
    const definition = 'CREATE TABLE t (id int PRIMARY KEY, hash bigint unsigned, price float(8, 2))';
    const capture = await stack.capture(definition, { 'keep.copies.equal': 'true', 'truncate.rewritten.tables': 'true' });
    await stack.settle(capture);
    await sql(statements);
    await expect(capture.until(() => false)).rejects.toThrow(/shop.t.hash: .* Set bigint.unsigned.handling.mode=precise/);
    void capture.start({ 'bigint.unsigned.handling.mode': 'precise' });
    const row = () => capture.values.find(({ after }) => after?.id === 2)?.after;
    await capture.until(row);
    expect(row()).toMatchObject({ hash: '18000000000000000000', price: 4.29 });
  });

  test('truncates only a topic that may have other keys', async () => {
    const definitions =
      'CREATE TABLE t (id int PRIMARY KEY, n int) PARTITION BY RANGE (id) (PARTITION p VALUES LESS THAN (2), PARTITION q VALUES LESS THAN (9))';
    const capture = await stack.capture(`${definitions}; INSERT INTO t VALUES (1, 0), (5, 0), (6, 0)`, {
      'keep.copies.equal': 'true',
      'truncate.rewritten.tables': 'true',
    });
    const cases = [
      ['ALTER TABLE t ADD vip int DEFAULT 1, MODIFY n text', [1, 5, 6], false],
      ['ALTER TABLE t DROP PARTITION p', [5, 6], true],
      ['ALTER TABLE t REMOVE PARTITIONING; ALTER TABLE t MODIFY id bigint', [5, 6], false],
      ['ALTER TABLE t DROP PRIMARY KEY, DROP id, ADD id int AUTO_INCREMENT PRIMARY KEY', [1, 2], true],
      ['ALTER TABLE t MODIFY id int; ALTER TABLE t DROP PRIMARY KEY', [1, 2], true],
      [
        'CREATE TABLE parts LIKE t; ALTER TABLE parts PARTITION BY HASH (id); INSERT INTO parts (id, vip) VALUES (1, 1), (7, 1); ALTER TABLE parts EXCHANGE PARTITION p0 WITH TABLE t',
        [1, 7],
        true,
      ],
    ];
    if (flavor === 'mariadb')
      cases.push(['ALTER IGNORE TABLE t ADD UNIQUE (vip)', [1], true], ['CREATE OR REPLACE TABLE t (id int PRIMARY KEY)', [], true]);
    for (const [statements, ids, truncates] of cases) {
      const known = capture.events.length;
      await stack.settle(capture, statements);
      await capture.until(() => capture.offset['incremental'] === undefined && capture.offset['work'] === undefined);
      expect([capture.copyOf('t'), capture.events.slice(known).includes('t t')], statements).toEqual([ids, truncates]);
    }
  });

  test.each([
    ['DROP PARTITION q', ['old keys in shop.t']],
    ['TRUNCATE PARTITION p', ['old keys in shop.t']],
    ['DROP PRIMARY KEY, ADD PRIMARY KEY (id, n)', ['old keys in shop.t', 'values in shop.t']],
    ['MODIFY id bigint', []],
    ['ADD PARTITION (PARTITION r VALUES IN (3))', []],
  ])('outside the copy mode, %s leaves the notes %j', async (clause, notes) => {
    const partitions = 'PARTITION BY LIST (id) (PARTITION p VALUES IN (1), PARTITION q VALUES IN (2))';
    const capture = await stack.capture(`CREATE TABLE t (id int PRIMARY KEY, n int NOT NULL) ${partitions}; INSERT INTO t VALUES (1, 0)`);
    await stack.settle(capture, `ALTER TABLE t ${clause}`);
    expect([...capture.notes]).toEqual(notes);
    expect(capture.events.filter((event) => event.startsWith('t '))).toEqual(['t r1']);
  });

  test.each([
    ['RENAME COLUMN n TO m', /Copies are out of date until/],
    ['DROP PRIMARY KEY, ADD PRIMARY KEY (id, n)', /Copies may be out of date/],
    ['MODIFY n decimal(20, 2)', /Copies may be out of date.* To tell, compare/],
  ])('the note after %s says what the source knows', async (clause, text) => {
    const capture = await stack.capture('CREATE TABLE t (id int PRIMARY KEY, n int)');
    await stack.settle(capture, `ALTER TABLE t ${clause}`);
    const keys = clause.includes('KEY') ? [['old keys in shop.t', expect.stringMatching(/has other keys now.* To tell, compare/)]] : [];
    expect([...capture.reasons]).toEqual([...keys, ['values in shop.t', expect.stringMatching(text)]]);
  });

  test('truncates unasked only if the table or its key was replaced', async () => {
    const definition =
      'CREATE TABLE t (id int PRIMARY KEY, n int) PARTITION BY LIST (id) (PARTITION p VALUES IN (1), PARTITION q VALUES IN (2))';
    const capture = await stack.capture(`${definition}; INSERT INTO t VALUES (1, 0)`, { 'keep.copies.equal': 'true' });
    const swap = (clause: string) =>
      `CREATE TABLE _t_gho LIKE t; ALTER TABLE _t_gho ${clause}; INSERT INTO _t_gho SELECT * FROM t; RENAME TABLE t TO _t_del, _t_gho TO t; DROP TABLE _t_del`;
    const cases = [
      [swap('ADD PARTITION (PARTITION r VALUES IN (3))'), true],
      ['ALTER TABLE t MODIFY id bigint', false],
      [swap('DROP PRIMARY KEY, ADD PRIMARY KEY (id, n)'), true],
      ['ALTER TABLE t RENAME COLUMN n TO m', true],
    ];
    for (const [statements, truncates] of cases) {
      const known = capture.events.length;
      await stack.settle(capture, statements);
      await capture.until(() => capture.offset['incremental'] === undefined);
      expect([capture.copyOf('t'), capture.events.slice(known).includes('t t')], statements).toEqual([[1], truncates]);
    }
    const known = capture.events.length;
    await stack.settle(capture, 'ALTER TABLE t DROP PARTITION p; INSERT INTO t VALUES (2, 0)');
    await capture.stop();
    capture.notes.clear();
    void capture.start();
    await stack.settle(capture, 'INSERT INTO t VALUES (3, 0)');
    expect([...capture.notes]).toEqual(['keys of shop.t']);
    expect(capture.events.slice(known)).toEqual(['t c2', 't c3']);
    await capture.stop();
    void capture.start({ 'truncate.rewritten.tables': 'true' });
    await capture.untilEvent('t r3');
    expect([capture.copyOf('t'), [...capture.notes]]).toEqual([[2, 3], []]);
  });

  test.each([
    ['unread', 'INSERT'],
    ['halfread', 'INSERT, SELECT (id)'],
  ])('sends no truncate event until it can read the whole table: %s', async (name, privileges) => {
    const config = await stack.database('CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0)');
    const user = `${name}@'127.0.0.1'`;
    await sql(`CREATE USER ${user} IDENTIFIED BY 'made-up'; GRANT SELECT ON shop.t TO ${user};
      GRANT RELOAD, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO ${user}`);
    const capture = new RunningCapture(connectors[flavor], { ...config, 'keep.copies.equal': 'true', 'database.user': name });
    void capture.start();
    await capture.untilEvent('t r1');
    await capture.stop();
    await sql(`REVOKE SELECT ON shop.t FROM ${user}; GRANT ${privileges} ON shop.t TO ${user};
      ALTER TABLE t DROP PRIMARY KEY, ADD PRIMARY KEY (id, n); INSERT INTO t VALUES (2, 0)`);
    void capture.start();
    expect(await capture.untilEvent('t c2')).toEqual(['t r1', 't c2']);
    expect(capture.reasons.get('repair of shop.t')).toContain('SELECT command denied');
    await capture.stop();
    await sql(`GRANT SELECT ON shop.t TO ${user}`);
    void capture.start();
    await capture.until(() => capture.events.includes('t t') && capture.offset['incremental'] === undefined);
    expect(capture.copyOf('t')).toEqual([1, 2]);
  });

  test('removes the rows that were deleted in a gap', async () => {
    const capture = await stack.capture('CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1), (2)', {
      'keep.copies.equal': 'true',
      'truncate.rewritten.tables': 'true',
    });
    await capture.stop();
    await sql('DELETE FROM t WHERE id = 1; INSERT INTO t VALUES (3)');
    capture.offset = { file: 'purged.000001', pos: 4, ordered_partitions: true };
    expect(String(await capture.start())).toContain('Set snapshot.mode=when_needed');
    void capture.start({ 'snapshot.mode': 'when_needed' });
    await capture.until(() => capture.events.includes('t r3') && capture.offset['incremental'] === undefined);
    expect(capture.copyOf('t')).toEqual([2, 3]);
  });

  if (flavor === 'mysql')
    test('lets a snapshot without a lock and without GTIDs wait for a running write', async () => {
      const config = await stack.database('CREATE TABLE t (id int PRIMARY KEY)');
      const setModes = (...modes: string[]) => sql(modes.map((mode) => `SET GLOBAL gtid_mode = ${mode}`).join(';'));
      await setModes('ON_PERMISSIVE', 'OFF_PERMISSIVE', 'OFF');
      onTestFinished(() => setModes('OFF_PERMISSIVE', 'ON_PERMISSIVE', 'ON'));
      // The lock keeps the writer inside a statement, as a slow commit does.
      await sql("DO GET_LOCK('commit', 0)");
      const writer = await stack.server.connect();
      onTestFinished(() => writer.end());
      const writing = writer.query("INSERT INTO shop.t VALUES (1), (1 + GET_LOCK('commit', 600))");
      await expect.poll(() => sql("SELECT 1 FROM information_schema.processlist WHERE state = 'User lock'")).toHaveLength(1);
      const login = { 'database.user': 'app', 'database.password': 'secret' };
      const capture = new RunningCapture(connectors.mysql, { ...config, ...login, 'snapshot.locking.mode': 'none' });
      void capture.start();
      const lists = "SHOW GLOBAL STATUS LIKE 'Com_select'";
      const first = Number((await sql(lists))[0].Value);
      await capture.until(async () => capture.offset !== null || Number((await sql(lists))[0].Value) > first + 30);
      expect(capture.offset).toBeNull();
      await sql("DO RELEASE_LOCK('commit')");
      await writing;
      await capture.until(() => capture.events.length >= 2);
      expect(capture.warnings).toEqual([]);
    });

  test('takes a definition from the server after DDL that is not logged', async () => {
    const capture = await stack.capture(USERS, rules);
    await stack.settle(capture, "UPDATE users SET name = 'b'");
    await stack.settle(capture, `${unlogged('ALTER TABLE users MODIFY password varchar(20) AFTER id')}; UPDATE users SET name = 'c'`);
    await stack.settle(capture, `${unlogged('ALTER TABLE users ADD n int, RENAME COLUMN password TO word')}; UPDATE users SET n = 1`);
    expect(capture.values.slice(2).map(({ after }) => after)).toEqual([
      { id: 1, name: 'c', card: '**' },
      { id: 1, name: 'c', card: '**', n: 1 },
    ]);
  });

  test.each([
    [`UPDATE users SET name = 'b'; ${unlogged('ALTER TABLE users MODIFY password varchar(20) AFTER id')}`, 'may be older than that change'],
    [
      `${unlogged('ALTER TABLE users ADD n int')}; UPDATE users SET n = 1; ALTER TABLE users ADD m int`,
      '5 columns in the log and 4 in the history',
    ],
  ])('fails if no definition is known to belong to a row: %s', async (statements, message) => {
    const capture = await stack.capture(USERS, rules);
    await capture.stop();
    await sql(`SET timestamp = UNIX_TIMESTAMP() - 5; ${statements}; SET timestamp = DEFAULT`);
    expect(String(await capture.start())).toContain(message);
    void capture.start({ 'inconsistent.schema.handling.mode': 'warn' });
    await stack.settle(capture);
    expect([capture.events, capture.warnings]).toEqual([['users r1'], [expect.stringContaining(message)]]);
  });

  test('hides the columns of a renamed table in a new snapshot, and the shadow of an excluded table', async () => {
    const capture = await stack.capture(`${USERS}; CREATE TABLE vault AS SELECT * FROM users`, {
      ...rules,
      'table.exclude.list': 'shop.vault',
      'snapshot.altered.tables': 'false',
    });
    await stack.settle(
      capture,
      'CREATE TABLE _vault_gho AS SELECT * FROM vault; ALTER TABLE users RENAME people, RENAME COLUMN card TO pan',
    );
    await capture.stop();
    capture.offset = null;
    void capture.start();
    expect(await capture.untilEvent('people r1')).toEqual(['users r1', 'people r1']);
    expect(capture.values[1].after).toEqual({ id: 1, name: 'a', pan: '**' });
  });

  // Debian's version of the tools sends statements that MySQL 8.4 has removed.
  if (flavor === 'mariadb')
    test.skipIf(missing !== null)(titled('runs beside pt-online-schema-change and pt-table-checksum', missing), async () => {
      const capture = await stack.capture(USERS, { ...rules, 'table.exclude.list': 'shop.checksums', 'snapshot.altered.tables': 'true' });
      const login = `h=127.0.0.1,P=${stack.server.port},u=app,p=secret`;
      const run = (tool: string, ...flags: string[]) =>
        promisify(execFile)(tool, ['--no-version-check', '--recursion-method=none', ...flags]);
      const alter = 'ADD n int FIRST, CHANGE password word varchar(30)';
      await run('pt-online-schema-change', '--execute', '--no-check-alter', `--alter=${alter}`, `${login},D=shop,t=users`);
      await run('pt-table-checksum', '--databases=shop', '--replicate=shop.checksums', login);
      await capture.until(() => capture.events.length === 3);
      await stack.settle(capture, 'UPDATE users SET n = 2');
      expect(capture.events).toEqual(['users r1', '_users_new c1', 'users r1', 'users u1']);
      expect(capture.values[3].after).toEqual({ n: 2, id: 1, name: 'a', card: '**' });
      expect(capture.warnings).toContainEqual(expect.stringContaining('shop.checksums as a statement'));
      checkNoMarker(capture.records);
    });
}
