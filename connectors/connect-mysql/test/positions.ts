/** Restarts, gaps, other servers and logins. These tests share their servers with those of tables, because a start takes seconds. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createCertificate } from '@millrace/key-stores';
import { expect, onTestFinished, test } from 'vitest';
import { RunningCapture } from '@millrace/tests/connect/debezium/running-capture.js';
import { mysqlDialect } from '../src/internal.js';
import { connectors, type Stack } from './servers.js';

const TABLE = 'CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1)';

export function positions(stack: Stack): void {
  const { flavor, sql } = stack;
  const purge = async () => {
    await sql('FLUSH BINARY LOGS');
    const { file } = await stack.end();
    // MariaDB keeps a file until its readers have left and its checkpoint is written.
    await expect.poll(async () => (await sql(`PURGE BINARY LOGS TO '${file}'`), await sql('SHOW BINARY LOGS')).length).toBe(1);
  };

  test('continues exactly after each record of a transaction', async () => {
    const capture = await stack.capture('CREATE TABLE t (id int PRIMARY KEY); CREATE TABLE other (id int)', {
      'table.include.list': 'shop.t',
      'provide.transaction.metadata': 'true',
      'tombstones.on.delete': 'false',
    });
    await stack.settle(
      capture,
      'BEGIN; INSERT INTO t VALUES (1), (2); INSERT INTO other VALUES (1); DELETE FROM t; COMMIT; FLUSH BINARY LOGS; INSERT INTO t VALUES (3)',
    );
    const all = [...capture.records];
    const shown = (records) =>
      records.map(({ value }) => [value.op ?? value.status, value.after ?? value.before, value.transaction ?? value.event_count]);
    expect(all).toHaveLength(9);
    for (const [index, { sourceOffset, value }] of all.entries()) {
      if (value.status === 'BEGIN') continue;
      await capture.stop();
      [capture.records.length, capture.offset] = [0, sourceOffset];
      void capture.start({ 'include.query': String(index % 2 === 0) });
      await stack.settle(capture);
      expect(shown(capture.records)).toEqual(shown(all.slice(index + 1)));
    }
  });

  test.each(flavor === 'mysql' ? ['minimal', 'none'] : ['minimal'])(
    'lets writers go on, and repeats a snapshot without losing a delete: %s',
    async (mode) => {
      const capture = new RunningCapture(connectors[flavor], await stack.database(`${TABLE}, (2), (3), (4)`));
      capture.onBatch = () => sql('DELETE FROM t WHERE id = 1');
      await capture.start({ 'max.batch.size': '1', 'snapshot.locking.mode': mode }, 1);
      void capture.start();
      await capture.untilEvent('t r4');
      await stack.settle(capture, 'INSERT INTO t VALUES (5)');
      expect(capture.events).toEqual(['t r1', 't d1', 't r2', 't r3', 't r4', 't c5']);
    },
  );

  test('continues by GTID on another server', async () => {
    const capture = await stack.capture(TABLE);
    const tagged =
      flavor === 'mysql'
        ? "SET gtid_next = 'AUTOMATIC:blue'; INSERT INTO t VALUES (2); SET gtid_next = 'AUTOMATIC'"
        : 'SET gtid_domain_id = 3; INSERT INTO t VALUES (2); SET gtid_domain_id = 0';
    await stack.settle(capture, `${tagged}; ALTER TABLE t ADD n int`);
    expect(capture.values[1].source.gtid).toMatch(flavor === 'mysql' ? /^[\da-f-]{36}:blue:1$/ : /^3-1-1$/);
    await capture.stop();
    await sql('INSERT INTO t VALUES (3, 3)');
    await stack.server.kill();
    rmSync(join(stack.server.directory, 'data/auto.cnf'), { force: true });
    await stack.server.run(['--server-id=2']);
    // The files of a replica have other names.
    capture.offset = { ...capture.offset, file: 'other.000900', pos: 4 };
    void capture.start();
    await stack.settle(capture, 'USE shop; INSERT INTO t VALUES (4, 4); ALTER TABLE t ADD m int');
    await capture.stop();
    void capture.start();
    await stack.settle(capture, 'INSERT INTO t VALUES (5, 5, 5)');
    expect(capture.values.map(({ after }) => after)).toEqual([
      { id: 1 },
      { id: 2 },
      { id: 3, n: 3 },
      { id: 4, n: 4 },
      { id: 5, n: 5, m: 5 },
    ]);
  });

  test('fails after a purge that took changes, or takes a new snapshot if it may', async () => {
    const capture = await stack.capture(TABLE);
    await capture.stop();
    await purge();
    void capture.start();
    await stack.settle(capture, 'INSERT INTO t VALUES (2)');
    await capture.stop();
    await sql('INSERT INTO t VALUES (3)');
    await purge();
    expect(String(await capture.start())).toMatch(/cannot send the log.*snapshot.mode=when_needed/s);
    void capture.start({ 'snapshot.mode': 'when_needed' });
    expect(await capture.untilEvent('t r3')).toEqual(['t r1', 't c2', 't r1', 't r2', 't r3']);
  });

  test('fails at the commit of an XA transaction whose rows are purged', async () => {
    const capture = await stack.capture(TABLE);
    const other = await stack.server.connect();
    onTestFinished(() => other.destroy());
    await other.query("XA START 'old'; INSERT INTO shop.t VALUES (2); XA END 'old'; XA PREPARE 'old'");
    await stack.settle(capture).then(() => capture.stop());
    await purge();
    await other.query("XA COMMIT 'old'");
    expect(String(await capture.start())).toContain("the XA transaction X'6f6c64',X'',1 is committed, but the server has purged");
  });

  test('waits for a replica that is behind, even if it may take a new snapshot', async () => {
    const capture = await stack.capture(TABLE, { 'snapshot.mode': 'when_needed' });
    await capture.stop();
    // The server is made a replica that has not started, and gets the missing transaction by hand.
    const uuid = '22222222-2222-2222-2222-222222222222';
    const [gtid, configure, apply, reset] =
      flavor === 'mysql'
        ? [
            `${uuid}:1`,
            `CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = ${stack.server.port}`,
            `SET gtid_next = '${uuid}:1'; INSERT INTO t VALUES (2); SET gtid_next = 'AUTOMATIC'`,
            'RESET REPLICA ALL',
          ]
        : [
            '8-8-1',
            'SET GLOBAL gtid_slave_pos = @@gtid_binlog_pos',
            'SET gtid_domain_id = 8, server_id = 8; INSERT INTO t VALUES (2); SET gtid_domain_id = 0, server_id = DEFAULT',
            "SET GLOBAL gtid_slave_pos = ''",
          ];
    onTestFinished(async () => void (await sql(reset)));
    await sql(configure);
    capture.offset = { ...capture.offset, server_identity: 'primary', gtids: `${String(capture.offset!['gtids'])},${gtid}` };
    void capture.start();
    await capture.until(() => capture.warnings.length > 0);
    await stack.settle(capture, `${apply}; INSERT INTO t VALUES (3)`);
    expect(capture.events).toEqual(['t r1', 't c3']);
    expect(capture.warnings[0]).toContain('is a replica that lacks transactions');
  });

  if (flavor === 'mysql')
    test('supports allowPublicKeyRetrieval in the URL of the polling source and the sink', async () => {
      await sql("CREATE USER plain IDENTIFIED BY 'made-up'");
      const url = `jdbc:mysql://127.0.0.1:${stack.server.port}/?useSSL=false`;
      const connect = (more: string) => mysqlDialect.connect({ url: url + more, user: 'plain', password: 'made-up' });
      await expect(connect('')).rejects.toThrow('allowPublicKeyRetrieval');
      await (await connect('&allowPublicKeyRetrieval=true')).close();
    });

  test('refuses the offset of another log', async () => {
    const capture = await stack.capture(TABLE);
    await capture.stop();
    const { gtids: _gtids, ...offset } = capture.offset!;
    const foreign = flavor === 'mysql' ? '11111111-1111-1111-1111-111111111111:1-5' : '9-9-9';
    for (const [change, message] of [
      [{ gtids: foreign }, 'lacks some of the transactions'],
      [{ server_identity: 'other' }, 'in the log of the server other'],
      [{ file_ts_sec: 5 }, 'is another file than the one that was read'],
      [{ pos: 2 ** 31 }, 'does not reach'],
      [{ file: 'bin.000001' }, 'has purged the binary log bin.000001'],
    ] as const) {
      capture.offset = { ...offset, ...change };
      expect(String(await capture.start())).toContain(message);
    }
  });

  test('fails without its history, and rebuilds it if it may', async () => {
    const capture = await stack.capture(TABLE);
    await capture.stop();
    await sql('INSERT INTO t VALUES (2)');
    expect(String(await capture.start({ 'schema.history.internal.kafka.topic': 'lost' }))).toMatch(
      /the topic lost lacks.*snapshot.mode=recovery/,
    );
    void capture.start({ 'snapshot.mode': 'recovery' });
    await capture.untilEvent('t c2');
    await capture.stop();
    void capture.start({ 'snapshot.mode': 'initial' });
    await stack.settle(capture, 'INSERT INTO t VALUES (3)');
    expect(capture.events).toEqual(['t r1', 't c2', 't c3']);
  });

  test('fails if another reader has its ID', async () => {
    const capture = await stack.capture(TABLE);
    void new RunningCapture(connectors[flavor], capture.config).start({ 'schema.history.internal.kafka.topic': 'second' });
    await expect(capture.until(() => false)).rejects.toThrow('another reader of the log has the same ID');
  });

  test('checks TLS and the login, and reads a log without GTIDs or checksums', async () => {
    const { directory } = stack.server;
    const validity = { validFromMs: Date.now() - 1e6, validForDays: 2 };
    const authority = createCertificate({ commonName: 'authority', issuer: null, ...validity });
    const own = createCertificate({ commonName: 'server', issuer: authority, hosts: ['db.test'], ...validity });
    const file = (name: string, text: string) => (writeFileSync(join(directory, name), text), join(directory, name));
    await stack.server.kill();
    await stack.server.run([
      `--ssl-key=${file('key.pem', own.key)}`,
      `--ssl-cert=${file('cert.pem', own.cert)}`,
      '--binlog-checksum=NONE',
      flavor === 'mysql' ? '--gtid-mode=OFF' : '--ssl',
    ]);
    const capture = await stack.capture(`${TABLE}; CREATE TABLE signals (id int, type text, data text)`, {
      'database.ssl.mode': 'disabled',
      'signal.data.collection': 'shop.signals',
      'table.include.list': 'shop.t',
    });
    await capture.stop();
    const failure = async (options) => String(await capture.start(options));
    expect(await failure({ 'database.ssl.mode': 'verify_ca' })).toMatch(/certificate/);
    expect(await failure({ 'database.ssl.mode': 'verify_identity', 'database.ssl.truststore': file('ca.pem', authority.cert) })).toMatch(
      /altnames/,
    );
    expect(await failure({ 'database.ssl.mode': 'verify_ca', 'database.password': 'wrong' })).toMatch(/Access denied/);
    void capture.start({ 'database.password': 'made-up' });
    await stack.settle(
      capture,
      `ALTER TABLE t ADD n int; INSERT INTO t VALUES (2, 2); INSERT INTO signals VALUES (1, 'execute-snapshot', '{"data-collections":["shop.t"]}')`,
    );
    expect(await capture.untilEvent('t r2')).toEqual(['t r1', 't c2', 't r1', 't r2']);
  });
}
