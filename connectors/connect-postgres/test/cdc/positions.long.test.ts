/** A stored offset is continued exactly, or the task says why it cannot be. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startBroker } from '@millrace/broker';
import { startWorker } from '@millrace/connect';
import { debeziumPostgresSource, postgresCdcSource } from '../../src/index.js';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { titled } from '@millrace/tests/compatibility/foreign-programs.js';
import { missingPostgres, PostgresServer } from '@millrace/tests/connect/postgres-server.js';
import { workerProperties } from '@millrace/tests/connect/worker-properties.js';
import { newDatabase, RunningCapture } from './running-capture.js';

describe.skipIf(missingPostgres !== null)(titled('positions of change data capture', missingPostgres), () => {
  let server: PostgresServer;
  beforeAll(async () => void (server = await PostgresServer.start()));
  afterAll(() => server?.remove());

  /** A capture that has read row 1 and has left its slot. */
  async function stopped(connector = postgresCdcSource) {
    const { name, sql, config } = await newDatabase(
      server,
      'CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1); CREATE TABLE other (id int)',
    );
    const capture = new RunningCapture(connector, { ...config, 'keep.copies.equal': 'false', 'table.include.list': 'public.t' });
    await capture.start({}, 1);
    return { name, sql, capture };
  }

  describe.each([postgresCdcSource, debeziumPostgresSource])('$name', (connector) => {
    test('fails at a slot that is gone or was made again, and takes a snapshot with when_needed', async () => {
      const { name, sql, capture } = await stopped(connector);
      await sql(`SELECT pg_drop_replication_slot('${name}'); INSERT INTO t VALUES (2)`);
      expect(String(await capture.start())).toContain('is gone');
      await sql(`SELECT pg_create_logical_replication_slot('${name}', 'pgoutput')`);
      expect(String(await capture.start())).toMatch(/begins at .* after the offset .* delete its offsets/);
      void capture.start({ 'snapshot.mode': 'when_needed' });
      expect(await capture.untilEvent('t r2')).toEqual(['t r1', 't r1', 't r2']);
    });

    test('advances an idle slot, and does not take that for a gap', async () => {
      const { name, sql, capture } = await stopped(connector);
      void capture.start();
      const [{ lsn }] = await sql('INSERT INTO other VALUES (1) RETURNING pg_current_wal_insert_lsn() AS lsn');
      await capture.until(
        async () => (await sql(`SELECT FROM pg_replication_slots WHERE slot_name = '${name}' AND confirmed_flush_lsn > '${lsn}'`)).length,
      );
      await capture.stop();
      await sql('INSERT INTO t VALUES (2)');
      void capture.start();
      expect(await capture.untilEvent('t c2')).toEqual(['t r1', 't c2']);
    });

    test('writes each record once with a restart after every batch', async () => {
      const { sql, config } = await newDatabase(
        server,
        'CREATE TABLE a (id int PRIMARY KEY); CREATE TABLE b (id int); ALTER TABLE b REPLICA IDENTITY FULL; CREATE TABLE c (id int, k text, PRIMARY KEY (k, id)); INSERT INTO a VALUES (3), (1), (2); INSERT INTO c SELECT id, id % 2 FROM a',
      );
      const capture = new RunningCapture(connector, { ...config, 'max.batch.size': '2', 'skipped.operations': 'none' });
      await capture.start({}, 1);
      await sql('DELETE FROM a WHERE id = 1; INSERT INTO b VALUES (1); TRUNCATE b');
      while (!capture.events.includes('c r3')) expect(await capture.start({}, 1)).toBeUndefined();
      await sql('UPDATE a SET id = 4 WHERE id = 2; INSERT INTO b VALUES (5), (6), (7)');
      while (!capture.events.includes('b c7')) expect(await capture.start({}, 1)).toBeUndefined();
      expect(capture.events.join()).toBe('a r1,a d1,b c1,b t,a r2,a r3,c r2,c r1,c r3,a d2,a c4,b c5,b c6,b c7');
    });
  });

  test('fails at an offset of another server or beyond the log, and at a gap after an offset of Debezium', async () => {
    const { capture } = await stopped();
    const { offset } = capture;
    for (const [wrong, message] of [
      [{ ...offset, system: '1' }, 'system identifier 1'],
      [{ ...offset, timeline: 9 }, 'timeline 9'],
      [{ lsn: 'FF/0', event: 0 }, 'FF/0 is beyond'],
      [{ lsn: 100, lsn_commit: 100, txId: 1 }, 'after the offset 0/64'],
      [{ lsn: 'what' }, 'Offsets of PostgreSQL are'],
    ] as const) {
      capture.offset = wrong;
      expect(String(await capture.start())).toContain(message);
    }
  });

  test('passes on what waits in a slot before it takes a new snapshot', async () => {
    const { sql, capture } = await stopped();
    await sql('UPDATE t SET id = 2');
    capture.offset = null;
    void capture.start();
    expect(await capture.untilEvent('t r2')).toEqual(['t r1', 't d1', 't c2', 't r2']);
  });

  test('continues an offset of record format 1 inside a transaction, and keeps that format', async () => {
    const { name, sql, config } = await newDatabase(
      server,
      'CREATE TABLE t (id int PRIMARY KEY, u int NOT NULL UNIQUE, price money, hosts inet[]); ALTER TABLE t REPLICA IDENTITY USING INDEX t_u_key; CREATE PUBLICATION millrace FOR TABLE t',
    );
    await sql(`SELECT pg_create_logical_replication_slot('${name}', 'pgoutput')`);
    await sql("INSERT INTO t SELECT i, i, 1234.5, '{::1}' FROM generate_series(1, 3) i");
    const [{ data: begin }] = await sql(
      `SELECT data FROM pg_logical_slot_peek_binary_changes('${name}', NULL, 1, 'proto_version', '1', 'publication_names', 'millrace')`,
    );
    const capture = new RunningCapture(postgresCdcSource, { ...config, 'keep.copies.equal': 'false', 'max.batch.size': '1' });
    capture.offset = { lsn: `0/${begin.readUInt32BE(5).toString(16)}`, event: 1 };
    await capture.start({}, 1);
    await capture.start({}, 1);
    await sql('UPDATE t SET price = price * -1 WHERE id = 1; DELETE FROM t WHERE id = 1');
    await capture.start({ 'record.format.version': '2' }, 2);
    expect(capture.values.map(({ after }, index) => [capture.records[index]!.key, after?.price, after?.hosts])).toEqual([
      [{ u: 2 }, '$1,234.50', '{::1}'],
      [{ u: 3 }, '$1,234.50', '{::1}'],
      [{ id: 1 }, '-1234.50', ['::1']],
      [{ u: 1 }, undefined, undefined],
    ]);
  });

  test('writes each row once through restarts of a task with exactly-once support', async () => {
    const { sql, config } = await newDatabase(server, 'CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t SELECT generate_series(1, 600)');
    const broker = await startBroker();
    onTestFinished(() => broker.stop());
    const properties = {
      ...workerProperties(broker.bootstrapServers),
      'key.converter': 'JsonConverter',
      'value.converter': 'JsonConverter',
      'exactly.once.source.support': 'enabled',
    };
    const worker = await startWorker({ properties, connectors: [debeziumPostgresSource] });
    onTestFinished(() => worker.stop());
    const body = JSON.stringify({
      ...config,
      'connector.class': debeziumPostgresSource.name,
      'exactly.once.support': 'required',
      'max.batch.size': '20',
    });
    expect((await fetch(`${worker.url}/connectors/${config.name}/config`, { method: 'PUT', body })).status).toBe(201);
    await using consumer = new Consumer({
      bootstrapServers: broker.bootstrapServers,
      groupId: 'once',
      enableAutoCommit: false,
      autoOffsetReset: 'earliest',
      isolationLevel: 'read_committed',
    });
    consumer.subscribe('shop.public.t');
    const ids: number[] = [];
    for (const id of [1, 600, 601, 900, 1200]) {
      while (!ids.includes(id)) for (const { keyText } of await consumer.poll()) ids.push(JSON.parse(keyText!).payload.id);
      await fetch(`${worker.url}/connectors/${config.name}/tasks/0/restart`, { method: 'POST' });
      if (id === 600) await sql('INSERT INTO t SELECT generate_series(601, 1200)');
    }
    expect(ids).toEqual(Array.from({ length: 1200 }, (_, index) => index + 1));
  });

  test('hides a renamed column after its offsets are deleted or altered, until its pattern is removed', async () => {
    const { sql, config } = await newDatabase(server, "CREATE TABLE t (id int PRIMARY KEY, secret text); INSERT INTO t VALUES (1, 'x')");
    const broker = await startBroker();
    onTestFinished(() => broker.stop());
    const properties = {
      ...workerProperties(broker.bootstrapServers),
      'key.converter': 'JsonConverter',
      'value.converter': 'JsonConverter',
    };
    const worker = await startWorker({ properties, connectors: [postgresCdcSource] });
    onTestFinished(() => worker.stop());
    const call = (method: string, path: string, body?: object) =>
      fetch(`${worker.url}/connectors/${config.name}/${path}`, { method, body: body && JSON.stringify(body) });
    const offsets = async () => (await (await call('GET', 'offsets')).json()).offsets;
    const stop = async () => {
      await call('PUT', 'stop');
      await expect.poll(async () => (await (await call('GET', 'status')).json()).tasks, { timeout: 20_000 }).toEqual([]);
    };
    await using consumer = new Consumer({
      bootstrapServers: broker.bootstrapServers,
      groupId: 'hidden',
      enableAutoCommit: false,
      autoOffsetReset: 'earliest',
    });
    consumer.subscribe('shop.public.t');
    const rows: object[] = [];
    const untilRows = async (count: number) => {
      while (rows.length < count) for (const { valueText } of await consumer.poll()) rows.push(JSON.parse(valueText!).payload.after);
    };
    const plain = { ...config, 'connector.class': postgresCdcSource.name, 'keep.copies.equal': 'false' };
    await call('PUT', 'config', { ...plain, 'column.exclude.list': 'public.t.secret' });
    await untilRows(1);
    await stop();
    await sql('ALTER TABLE t RENAME secret TO token');
    expect([(await call('DELETE', 'offsets')).status, (await call('DELETE', 'offsets')).status, await offsets()]).toEqual([200, 200, []]);
    await call('PUT', 'resume');
    await untilRows(2);
    expect(rows).toEqual([{ id: 1 }, { id: 1 }]);

    await stop();
    await sql("ALTER TABLE t RENAME token TO pin; INSERT INTO t VALUES (2, 'y')");
    const [{ partition, offset }] = await offsets();
    expect((await call('PATCH', 'offsets', { offsets: [{ partition, offset: { lsn: offset.lsn } }] })).status).toBe(200);
    await call('PUT', 'resume');
    await untilRows(3);
    expect(rows[2]).toEqual({ id: 2 });

    await stop();
    await call('DELETE', 'offsets');
    await call('PUT', 'config', { ...plain, 'column.exclude.list': 'public.t.other' });
    await call('PUT', 'resume');
    // The slot can repeat the insert before the snapshot.
    do await untilRows(rows.length + 1);
    while (!rows.slice(3).some((row) => row['id'] === 1));
    expect(rows.slice(3)).toContainEqual({ id: 1, pin: 'x' });
  });

  test('obeys each signal of a topic once, in any partition and through a restart', async () => {
    const broker = await startBroker({ logLevel: 'error', properties: { 'num.partitions': 2 } });
    const { bootstrapServers } = broker;
    const producer = new Producer({ bootstrapServers });
    onTestFinished(() => producer.close().then(() => broker.stop()));
    const { sql, capture } = await stopped();
    const send = (partition: number, key: string, value: string) => producer.send({ topic: 'shop-signal', partition, key, value });
    const execute = (type: string) => JSON.stringify({ type: 'execute-snapshot', data: { type, 'data-collections': ['public.t'] } });
    await send(1, 'another', execute('blocking'));
    await send(1, 'shop', '[]');
    await send(1, 'shop', execute('INCREMENTAL'));
    void capture.start({
      'signal.enabled.channels': 'kafka',
      'signal.kafka.bootstrap.servers': bootstrapServers,
      'status.update.interval.ms': '3600000',
    });
    await capture.until(() => capture.events.length === 2);
    await capture.stop();
    void capture.start();
    await send(0, 'shop', execute('blocking'));
    await capture.until(() => capture.events.length === 3);
    await send(1, 'shop', '{"type": "unknown"}');
    await capture.until(() => capture.warnings.length === 2);
    await sql('INSERT INTO t VALUES (2)');
    await capture.untilEvent('t c2');
    expect(capture.values.map(({ source }) => source.snapshot)).toEqual(['true', 'incremental', 'true', 'false']);
    expect(capture.warnings).toEqual([
      'cannot process a signal shop-signal-1@1 expected a JSON object with type and data',
      'cannot process a signal shop-signal-1@3 the type unknown is unknown',
    ]);
  });

  test('lets the server shut down while the worker takes nothing, and follows it to a new timeline', async () => {
    const { name, sql, capture } = await stopped();
    const [{ data_directory: directory }] = await sql('SHOW data_directory');
    let resume!: () => void;
    const paused = new Promise<void>((resolve) => (resume = resolve));
    capture.onBatch = () => paused;
    void capture.start({ 'max.queue.size': '2' });
    await sql('INSERT INTO t VALUES (2)');
    await capture.untilEvent('t c2');
    await sql('INSERT INTO t VALUES (3)');
    const pid = Number.parseInt(readFileSync(join(directory, 'postmaster.pid'), 'utf8'));
    process.kill(pid, 'SIGINT');
    await expect.poll(() => existsSync(join(directory, 'postmaster.pid'))).toBe(false);
    writeFileSync(join(directory, 'standby.signal'), '');
    await server.run();
    const client = await server.connect(name);
    await client.query('SELECT pg_promote()');
    await client.query('INSERT INTO t VALUES (4)');
    await client.end();
    resume();
    expect(await capture.untilEvent('t c4')).toEqual(['t r1', 't c2', 't c3', 't c4']);
    await capture.stop();
    capture.offset = { ...capture.offset, timeline: 1 };
    expect(String(await capture.start())).toContain('where timeline 1 ends');
  });

  test('waits with a trace while an earlier task holds the slot, and continues after the remedy', async () => {
    const { sql, capture } = await stopped();
    const earlier = new RunningCapture(postgresCdcSource, capture.config);
    earlier.offset = capture.offset;
    let unfreeze = () => {};
    earlier.onBatch = () => new Promise<void>((resolve) => (unfreeze = resolve));
    void earlier.start({}, 1);
    await sql('INSERT INTO t VALUES (2)');
    await earlier.untilEvent('t c2');
    capture.offset = earlier.offset;
    capture.undelivered = new Map();
    void capture.start();
    try {
      await capture.until(() => capture.warnings.join().includes('leave the slot'));
      const trace = capture.undelivered.get('all tables');
      expect(trace).toMatch(new RegExp(`wal_sender_timeout.*127.0.0.1:${server.port}`));
      await sql(/SELECT pg_terminate_backend\(\d+\)/.exec(trace!)![0]);
      await sql('INSERT INTO t VALUES (3)');
      await capture.untilEvent('t c3');
      expect(capture.undelivered.get('all tables')).toBeNull();
    } finally {
      unfreeze();
    }
  });

  test('waits with a trace while its server is a standby that cannot decode, and continues after the promotion', async ({ skip }) => {
    const { name, sql, capture } = await stopped();
    const [{ data, version }] = await sql(
      "SELECT current_setting('data_directory') AS data, current_setting('server_version_num') AS version",
    );
    skip(Number(version) >= 160_000, 'this version can decode on a standby');
    capture.undelivered = new Map();
    const ended = capture.start();
    await sql('INSERT INTO t VALUES (2)');
    await capture.untilEvent('t c2');
    await sql('CHECKPOINT');
    await server.kill();
    writeFileSync(join(data, 'standby.signal'), '');
    await server.run();
    const waited = expect.poll(() => capture.undelivered.get('all tables')).toMatch(new RegExp(`is a standby.*127.0.0.1:${server.port}`));
    const failure = await Promise.race([ended, waited.then(() => undefined)]);
    const client = await server.connect(name);
    await client.query('SELECT pg_promote()');
    await client.query('INSERT INTO t VALUES (3)');
    await client.end();
    expect(failure).toBeUndefined();
    expect(await capture.untilEvent('t c3')).toEqual(['t r1', 't c2', 't c3']);
    expect(capture.undelivered.get('all tables')).toBeNull();
  });

  test('waits for a standby that is behind the offset, and fails if it is promoted there', async () => {
    const { sql, capture } = await stopped();
    const [{ data_directory: data }] = await sql('SHOW data_directory');
    // Without a checkpoint since its last promotion, the standby would accept connections before it has replayed this database.
    await sql('CHECKPOINT');
    await server.kill();
    writeFileSync(join(data, 'standby.signal'), '');
    await server.run();
    capture.offset = { ...capture.offset, lsn: 'F/0' };
    const ended = capture.start();
    await capture.until(() => capture.warnings.join().includes('The standby has not reached the offset F/0'));
    const client = await server.connect();
    await client.query('SELECT pg_promote()');
    await client.end();
    expect(String(await ended)).toContain('The offset F/0 is beyond');
  });
});
