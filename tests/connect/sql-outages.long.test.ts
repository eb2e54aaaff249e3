/** The sink and the polling source with real servers that go silent, fail over, or hold a lock. */
import { execFileSync, spawn } from 'node:child_process';
import dns from 'node:dns';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { RetriableError, type Config, type SinkRecord } from '@millrace/connect';
import { beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { titled } from '../compatibility/foreign-programs.js';
import { IsolatedHosts, missingNamespaces } from '../processes/isolated-hosts.js';
import { DatabaseLink } from './database-link.js';
import { missingMariadb } from './mariadb-server.js';
import { openSink } from './opened-sink.js';
import { missingPgbouncer, startPgbouncer } from './pgbouncer.js';
import { missingPostgres } from './postgres-server.js';
import { idsOf } from './sql-contract.js';
import { driveSource, open, record, sql, startMariadb, startPostgres, type Database } from './sql-database.js';

interface Statements {
  readonly lock: string;
  /** Finds the sessions that wait for a lock. */
  readonly waiting: string;
  /** Finds the other sessions that have an open transaction or run a statement. */
  readonly busy: string;
  readonly withoutTls: string;
}

let database: Database;
let statements: Statements;
let tableCount = 0;
let table: string;

const serverPort = (): number => Number(/:(\d+)\//.exec(database.url)![1]);
const urlAt = (host: string, port: number, more = ''): string => database.url.replace(/127\.0\.0\.1:\d+/, `${host}:${port}`) + more;
const plainUrlAt = (host: string, port: number): string => urlAt(host, port).split('?')[0] + statements.withoutTls;
const rows = (): Promise<string[]> => sql(database, `SELECT id, total FROM ${table} ORDER BY id`);
const order = (total: number, id = 1): SinkRecord => record(id, { total }, total);
const until = (check: () => unknown): Promise<unknown> => vi.waitUntil(check, { timeout: 60_000, interval: 20 });
const untilWaiting = (): Promise<unknown> => until(async () => (await sql(database, statements.waiting)).length > 0);
const untilQuiet = (): Promise<unknown> => until(async () => (await sql(database, statements.busy)).length === 0);

/** `put` returns the error, or null. */
async function startSink(link: DatabaseLink | null, url: string, config: Config = {}) {
  const cancelling = new AbortController();
  const more = { ...(link !== null && { platform: link.platform }), cancelSignal: cancelling.signal };
  const all = { name: table, 'connection.url': url, 'table.name.format': table, ...config };
  const { task, warnings } = await openSink(database.sink, all, Infinity, new Map(), more);
  const put = async (...records: SinkRecord[]): Promise<string | null> =>
    Promise.resolve(task.put(records)).then(
      () => null,
      (error: Error) => `${error.name}: ${error.message}`,
    );
  return { put, warnings, cancel: () => cancelling.abort(new RetriableError('cancelled')) };
}

/** A sink that has written the row `1|0`. */
async function startWarmSink(...given: Parameters<typeof startSink>): ReturnType<typeof startSink> {
  const sink = await startSink(...given);
  expect(await sink.put(order(0))).toBeNull();
  return sink;
}

/** Returns the function that releases the lock. */
async function lockTable(statement = statements.lock): Promise<() => Promise<void>> {
  const holder = await open(database);
  onTestFinished(() => holder.close());
  await holder.query('BEGIN');
  await holder.query(statement.replace('$table', table));
  return () => holder.close();
}

/** Two addresses of the server. `db.test` leads to the first until `failOver` is called. */
async function twoAddresses() {
  const first = await DatabaseLink.open(serverPort());
  const second = await DatabaseLink.open(serverPort(), { host: '127.0.0.2', port: first.port });
  let address = '127.0.0.1';
  const { lookup } = dns;
  const spy = vi.spyOn(dns, 'lookup').mockImplementation((_name, options, callback) => lookup(address, options, callback));
  onTestFinished(() => spy.mockRestore());
  return { first, second, url: urlAt('db.test', first.port), failOver: () => (address = '127.0.0.2') };
}

function testOutages(start: () => Promise<Database>, own: Statements): void {
  beforeAll(async () => {
    [database, statements] = [await start(), own];
    return () => database.server.remove();
  });
  beforeEach(async () => {
    table = `orders_${++tableCount}`;
    await sql(database, `CREATE TABLE ${table} (id int PRIMARY KEY, total int)`);
  });

  test('the sink leaves a silent server, and connects again by name', async () => {
    const { first, second, url, failOver } = await twoAddresses();
    const sink = await startWarmSink(first, url);
    first.silence();
    failOver();
    first.taskMs = 0;
    expect(await sink.put(order(1))).toMatch(
      /^RetriableError: the database db\.test:\d+\/\w+ is not available: no response from 127.0.0.1/,
    );
    expect([first.taskMs < 45_000, second.count]).toEqual([true, 0]);
    expect([await sink.put(order(1)), await rows(), second.openCount]).toEqual([null, ['1|1'], 1]);
  });

  test.each(['incrementing', 'bulk'])('the source with mode=%s leaves a silent server, and names it in its trace', async (mode) => {
    const { first, url, failOver } = await twoAddresses();
    const reportUndelivered = vi.fn();
    const config = { mode, 'table.whitelist': table };
    const source = driveSource({ ...database, url }, config, null, { platform: first.platform, reportUndelivered });
    expect(await source.poll()).toEqual([]);
    await sql(database, `INSERT INTO ${table} VALUES (1, 1)`);
    first.silence();
    failOver();
    expect(await source.poll()).toEqual([]);
    expect(reportUndelivered).toHaveBeenLastCalledWith(expect.stringContaining(table), expect.stringMatching(/db\.test.*no response from/));
    expect(idsOf(await source.poll())).toEqual([1]);
    expect(reportUndelivered).toHaveBeenLastCalledWith(expect.stringContaining(table), null);
  });

  test('the source leaves a server that goes silent in the middle of a result', async () => {
    const link = await DatabaseLink.open(serverPort());
    const ids = Array.from({ length: 300 }, (_, id) => id);
    await sql(database, `INSERT INTO ${table} (id) VALUES (${ids.join('), (')})`);
    const query = `SELECT id, repeat('x', 20000) AS filler FROM ${table}`;
    const config = { mode: 'timestamp', 'timestamp.column.name': 'id', query, 'batch.max.rows': '5' };
    const source = driveSource({ ...database, url: urlAt('127.0.0.1', link.port) }, config, null, { platform: link.platform });
    const before = idsOf(await source.poll(async () => link.silence()));
    link.acceptAgain();
    expect(before.length).toBeLessThan(ids.length);
    expect([...before, ...idsOf(await source.poll())]).toEqual(ids);
  });

  test('sink and source report no outage that has ended before their next statement', async () => {
    const sink = await startWarmSink(null, database.url);
    const reportUndelivered = vi.fn();
    const source = driveSource(database, { mode: 'bulk', 'table.whitelist': table }, null, { reportUndelivered });
    await source.poll();
    await database.server.kill();
    await database.server.run();
    expect([await sink.put(order(2, 2)), idsOf(await source.poll())]).toEqual([null, [1, 2]]);
    expect(reportUndelivered.mock.calls.filter(([, reason]) => reason !== null)).toEqual([]);
  });

  test('the sink leaves a connection that a NAT has forgotten', async () => {
    const link = await DatabaseLink.open(serverPort());
    const sink = await startWarmSink(link, urlAt('127.0.0.1', link.port));
    link.forget();
    expect(await sink.put(order(1))).toContain('although the server is not running the statement');
    expect([await sink.put(order(1)), await rows()]).toEqual([null, ['1|1']]);
  });

  test('sink and source wait for a lock, and have a second connection only meanwhile', async () => {
    const [link, sourceLink] = [await DatabaseLink.open(serverPort()), await DatabaseLink.open(serverPort())];
    const sink = await startWarmSink(link, urlAt('127.0.0.1', link.port));
    const config = { mode: 'bulk', 'table.whitelist': table };
    const source = driveSource({ ...database, url: urlAt('127.0.0.1', sourceLink.port) }, config, null, { platform: sourceLink.platform });
    const release = await lockTable();
    const [written, read] = [sink.put(order(1)), source.poll()];
    await until(() => link.count > 5 && sourceLink.count > 5);
    await release();
    expect([await written, idsOf(await read), await rows()]).toEqual([null, [1], ['1|1']]);
    await until(() => link.openCount === 1);
    const { count } = link;
    await wait(1_000);
    expect(link.count).toBe(count);
  });

  test('a pause of the process does not count as silence', async () => {
    const link = await DatabaseLink.open(serverPort());
    const sink = await startWarmSink(link, urlAt('127.0.0.1', link.port));
    const release = await lockTable();
    const written = sink.put(order(1));
    await untilWaiting();
    link.count = 0;
    // Each pause begins when a check has connected, and is a minute for the task.
    for (const count of [1, 2]) {
      while (link.count < count) await new Promise(setImmediate);
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 3_100);
    }
    await release();
    expect(await written).toBeNull();
  });

  test('a write that was given up does not commit when its lock is released', async () => {
    const link = await DatabaseLink.open(serverPort());
    const sink = await startWarmSink(link, urlAt('127.0.0.1', link.port));
    const release = await lockTable();
    const written = sink.put(order(1));
    await untilWaiting();
    link.silence();
    expect(await written).toContain('no response from');
    await release();
    await link.deliverHeld();
    expect(await rows()).toEqual(['1|0']);
  });

  test.each<Config>([{}, { 'offsets.table': 'offsets' }])('a COMMIT that a proxy has held back does nothing, with %j', async (config) => {
    const link = await DatabaseLink.open(serverPort());
    const sink = await startWarmSink(link, plainUrlAt('127.0.0.1', link.port), config);
    link.silentAt = 'COMMIT';
    expect(await sink.put(order(1), order(2, 2))).toContain('no response from');
    link.acceptAgain();
    // The old session still has its locks, and the task has been restarted.
    const successor = await startSink(link, plainUrlAt('127.0.0.1', link.port), config);
    expect(await successor.put(order(3))).toBeNull();
    await link.deliverHeld();
    expect(await rows()).toEqual(['1|3']);
  });

  test.skipIf(missingNamespaces() !== null)(titled('a COMMIT is not sent again when the link returns', missingNamespaces()), async () => {
    const [hosts, directory] = [new IsolatedHosts(1), mkdtempSync(join(tmpdir(), 'millrace-link-'))];
    onTestFinished(() => (hosts.remove(), rmSync(directory, { recursive: true })));
    const link = await DatabaseLink.open(serverPort(), { path: join(directory, 'socket') });
    const address = `${hosts.address(1)}/24`;
    const relay = `const net = require('net');
      net.createServer({ noDelay: true }, (client) => {
        const server = net.connect('${directory}/socket');
        client.on('error', () => server.end()).pipe(server).pipe(client);
      }).listen(7000, () => console.log('ready'))`;
    const [program, ...onHost] = hosts.command(1);
    const child = spawn(program, [...onHost, process.execPath, '-e', relay]);
    onTestFinished(() => void child.kill());
    await once(child.stdout, 'data');
    const setAddress = (action: string) => execFileSync(program, [...onHost, 'ip', 'address', action, address, 'dev', 'eth0']);
    const { dialect } = database;
    const { connect } = dialect;
    // The far host loses its address right before the COMMIT is sent.
    let isArmed = false;
    const spy = vi.spyOn(dialect, 'connect').mockImplementation(async (login) => {
      const connection = await connect(login);
      const query = (text: string, parameters) => {
        if (isArmed && text === 'COMMIT') setAddress('del');
        return connection.query(text, parameters);
      };
      return { ...connection, query };
    });
    onTestFinished(() => spy.mockRestore());
    const sink = await startWarmSink(link, urlAt(hosts.address(1), 7000));
    isArmed = true;
    expect(await sink.put(order(1))).toContain('no response from');
    isArmed = false;
    // A socket that was only closed would stay, with the COMMIT in its queue.
    expect(execFileSync('ss', ['-Htn', 'dst', hosts.address(1)], { encoding: 'utf8' })).toBe('');
    setAddress('add');
    await until(async () => (await sink.put(order(2, 2))) === null);
    await untilQuiet();
    expect(await rows()).toEqual(['1|0', '2|2']);
  });

  test('a cancelled task gives up a write that waits for a lock, and leaves no session behind', async () => {
    const sink = await startWarmSink(null, database.url);
    const release = await lockTable();
    const written = sink.put(order(1));
    await untilWaiting();
    sink.cancel();
    expect([await written, await sink.put(order(1))]).toEqual(['RetriableError: cancelled', 'RetriableError: cancelled']);
    await until(async () => (await sql(database, statements.waiting)).length === 0);
    await release();
    await untilQuiet();
    expect(await rows()).toEqual(['1|0']);
  });

  test.each(['a write', 'the login'])('a cancelled task gives up %s on a silent server', async (what) => {
    const link = await DatabaseLink.open(serverPort());
    const sink = await (what === 'a write' ? startWarmSink : startSink)(null, urlAt('127.0.0.1', link.port));
    link.silence();
    const written = sink.put(order(1));
    await until(() => link.count > 0);
    sink.cancel();
    expect(await written).toBe('RetriableError: cancelled');
  });
}

describe.skipIf(missingPostgres !== null)(titled('PostgreSQL', missingPostgres), () => {
  testOutages(startPostgres, {
    lock: 'LOCK $table',
    waiting: "SELECT 1 FROM pg_stat_activity WHERE wait_event_type = 'Lock'",
    busy: "SELECT 1 FROM pg_stat_activity WHERE backend_type = 'client backend' AND xact_start IS NOT NULL AND pid <> pg_backend_pid()",
    withoutTls: '?user=postgres',
  });

  /** Returns the timeout that a transaction of the sink has. */
  async function idleTimeoutAt(url: string, config: Config = {}): Promise<string> {
    await sql(database, `ALTER TABLE ${table} ADD IF NOT EXISTS seen text DEFAULT current_setting('idle_in_transaction_session_timeout')`);
    await sql(database, `DELETE FROM ${table}`);
    await startWarmSink(null, url, config);
    return String(await sql(database, `SELECT seen FROM ${table}`));
  }
  const withTimeout = (value: string): string => `&options=-c%20idle_in_transaction_session_timeout=${value}`;

  test('transactions have an idle timeout, unless the user has set one', async () => {
    await sql(database, 'CREATE USER patient SUPERUSER', 'ALTER USER patient SET idle_in_transaction_session_timeout = 0');
    expect(await idleTimeoutAt(database.url)).toBe('90s');
    expect(await idleTimeoutAt(database.url, { 'offsets.table': 'offsets' })).toBe('90s');
    expect(await idleTimeoutAt(database.url + withTimeout('7min'))).toBe('7min');
    expect(await idleTimeoutAt(database.url, { 'connection.user': 'patient' })).toBe('0');
  });

  test('the sink notes no lost commits on a standby that has yet to replay them', async () => {
    const config = { name: table, 'connection.url': database.url, 'table.name.format': table, 'offsets.table': 'offsets' };
    const reportDamage = vi.fn(async () => {});
    const { task } = await openSink(database.sink, config, Infinity, new Map(), { reportDamage });
    const replayTo = (offset: number) => sql(database, `UPDATE offsets SET last_offset = ${offset} WHERE connector = '${table}'`);
    const setReadOnly = (isOn: boolean) =>
      sql(database, 'SET default_transaction_read_only = off', `ALTER DATABASE postgres SET default_transaction_read_only = ${isOn}`);
    await task.put([order(0), order(1)]);
    await task.stop?.();
    await replayTo(0);
    await setReadOnly(true);
    const refusal = await Promise.resolve(task.put([order(2)])).catch((error: unknown) => error);
    await setReadOnly(false);
    await replayTo(1);
    await task.put([order(2)]);
    expect([refusal, reportDamage.mock.calls, await rows()]).toEqual([expect.any(RetriableError), [], ['1|2']]);
  });

  test('the sink waits for a lock although the server refuses further connections', async () => {
    await sql(database, 'CREATE USER single CONNECTION LIMIT 1', `GRANT ALL ON ${table} TO single`);
    const link = await DatabaseLink.open(serverPort());
    const sink = await startWarmSink(link, urlAt('127.0.0.1', link.port), { 'connection.user': 'single' });
    const release = await lockTable();
    const written = sink.put(order(1));
    await until(() => link.count > 8);
    await release();
    expect(await written).toBeNull();
  });

  test('a cancelled task ends a COMMIT that waits for a lock', async () => {
    await sql(
      database,
      'CREATE TABLE totals AS SELECT generate_series(0, 1) AS total',
      'ALTER TABLE totals ADD PRIMARY KEY (total)',
      `ALTER TABLE ${table} ADD FOREIGN KEY (total) REFERENCES totals INITIALLY DEFERRED`,
    );
    const sink = await startWarmSink(null, database.url);
    const release = await lockTable('SELECT FROM totals FOR UPDATE');
    const written = sink.put(order(1));
    await untilWaiting();
    sink.cancel();
    expect(await written).toMatch(/^RetriableError/);
    await release();
    await untilQuiet();
    expect(await rows()).toEqual(['1|0']);
  });

  describe.skipIf(missingPgbouncer !== null)(titled('through PgBouncer', missingPgbouncer), () => {
    test('transactions have an idle timeout, which other clients do not get', async () => {
      const url = urlAt('127.0.0.1', await startPgbouncer(serverPort(), 'transaction'));
      expect([await idleTimeoutAt(url), await idleTimeoutAt(url + withTimeout('7min'))]).toEqual(['90s', '7min']);
      const changed = "SELECT name FROM pg_settings WHERE name ~ '^(idle_in|tcp_keep)' AND source <> 'default'";
      expect(await sql({ ...database, url }, changed)).toEqual([]);
    });

    test('the server frees the locks of a worker that has become unreachable', async () => {
      const link = await DatabaseLink.open(await startPgbouncer(serverPort(), 'transaction'));
      const gone = await startWarmSink(link, urlAt('127.0.0.1', link.port, withTimeout('3s')));
      link.silentAt = 'COMMIT';
      const lost = gone.put(order(1, 1));
      await until(() => link.isSilent);
      expect(await (await startSink(null, database.url)).put(order(2))).toBeNull();
      await lost;
      await link.deliverHeld();
      expect(await rows()).toEqual(['1|2']);
    });

    test.each(['session', 'transaction'] as const)(
      'the sink waits for a lock with a full pool in %s mode, until cancelled',
      async (mode) => {
        const link = await DatabaseLink.open(await startPgbouncer(serverPort(), mode));
        const sink = await startWarmSink(link, urlAt('127.0.0.1', link.port));
        const release = await lockTable();
        const written = sink.put(order(1));
        await until(() => link.count > 8);
        sink.cancel();
        expect(await written).toBe('RetriableError: cancelled');
        await release();
        await untilQuiet();
        expect(await rows()).toEqual(['1|0']);
      },
    );

    test('the sink writes single statements, with a warning, if the pooler allows no transactions', async () => {
      // PgBouncer closes the connection after BEGIN. If it does so between two pipelined writes, the sink sees only EPIPE in that attempt.
      // The link runs in this event loop, so it forwards nothing until the sink has made all its writes.
      const link = await DatabaseLink.open(await startPgbouncer(serverPort(), 'statement'));
      const sink = await startSink(null, urlAt('127.0.0.1', link.port));
      expect([await sink.put(order(1)), await sink.put(order(1))]).toEqual([expect.stringMatching(/^RetriableError/), null]);
      expect([sink.warnings, await rows()]).toEqual([[expect.stringContaining('pool_mode=transaction')], ['1|1']]);
    });
  });
});

describe.skipIf(missingMariadb !== null)(titled('MariaDB', missingMariadb), () => {
  testOutages(() => startMariadb([]), {
    lock: 'LOCK TABLES $table WRITE',
    waiting: "SELECT 1 FROM information_schema.processlist WHERE state LIKE 'Waiting for table%'",
    busy: "SELECT 1 FROM information_schema.processlist WHERE command <> 'Sleep' AND id <> CONNECTION_ID()",
    withoutTls: '?sslMode=DISABLED&allowPublicKeyRetrieval=true',
  });
});
