/**
 * One database follows another one while worker and server are killed, and while a table changes. In the end both are equal.
 * A second worker copies tables with foreign keys and unique indexes. MILLRACE_SEED gives them other changes.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startBroker } from '@millrace/broker';
import { seededRandom } from '@millrace/platform/simulated';
import type { Client } from 'pg';
import { expect, test } from 'vitest';
import { titled } from '@millrace/tests/compatibility/foreign-programs.js';
import { bundleProgram } from '@millrace/tests/processes/program.js';
import { missingPostgres, PostgresServer } from '@millrace/tests/connect/postgres-server.js';
import { changeTiedRows, TIED_ROWS, TIED_TABLES } from './tied-tables.js';
import { startConnect } from '@millrace/tests/connect/worker-process.js';
import { workerProperties } from '@millrace/tests/connect/worker-properties.js';
import { firstSeed } from '@millrace/tests/settings/seeds.js';
import { watchLog } from '@millrace/tests/settings/logged-errors.js';

const FIRST_ROWS = 20_000;
const ROUNDS = 5;
const ROWS_PER_ROUND = 10_000;

/** Changes in transactions of all sizes. After a lost connection it is not known whether the last one was committed, which is fine. */
async function changeRows(client: Client, round: number): Promise<void> {
  const first = FIRST_ROWS + round * ROWS_PER_ROUND;
  if (round === 3) await client.query('ALTER TABLE accounts ADD COLUMN note text');
  await client.query(`INSERT INTO accounts (id, balance) SELECT i, i FROM generate_series(${first}, ${first + ROWS_PER_ROUND - 1}) i`);
  await client.query(`UPDATE accounts SET balance = balance + ${round} WHERE id % 10 = ${round}`);
  await client.query(`DELETE FROM accounts WHERE id % 100 = ${round + 2}`);
  for (let id = first; id < first + 200; id++) await client.query('UPDATE accounts SET balance = balance * 2 WHERE id = $1', [id]);
}

/** The worker, the source and the sink, as the README of connect-sql sets them up. */
function tiedConfigs(server: PostgresServer, bootstrapServers: string): Record<string, string>[] {
  return [
    {
      ...workerProperties(bootstrapServers),
      'key.converter': 'JsonConverter',
      'value.converter': 'JsonConverter',
      'exactly.once.source.support': 'enabled',
      // The sink commits nothing to Kafka, so a kill repeats all of its records.
      'offset.flush.interval.ms': '600000',
      'session.timeout.ms': '6000',
      'heartbeat.interval.ms': '1000',
      'scheduled.rebalance.max.delay.ms': '0',
      'consumer.session.timeout.ms': '6000',
    },
    {
      name: 'tied-source',
      'connector.class': 'PostgresCdcSource',
      ...server.options('postgres'),
      'topic.prefix': 'tied',
      'publication.name': 'tied',
      'table.include.list': 'public.folders,public.files',
      transforms: 'join',
      'transforms.join.type': 'org.apache.kafka.connect.transforms.RegexRouter',
      'transforms.join.regex': 'tied.public.*',
      'transforms.join.replacement': 'tied',
    },
    {
      name: 'tied-sink',
      'connector.class': 'PostgresSink',
      ...server.options('copy'),
      topics: 'tied',
      'table.name.format': '${source.table}',
      'offsets.table': 'connect_offsets',
      'consumer.override.isolation.level': 'read_committed',
      'consumer.override.max.poll.records': '37',
    },
  ];
}

test.skipIf(missingPostgres !== null)(titled('a database follows another one through crashes', missingPostgres), async () => {
  const directory = mkdtempSync(join(tmpdir(), 'millrace-connect-'));
  const program = bundleProgram('millrace-connect');
  const [server, broker] = await Promise.all([PostgresServer.start(), startBroker()]);
  const { 'group.id': _group, ...properties } = workerProperties(broker.bootstrapServers);
  const file = (name: string, settings: Record<string, string>): string => {
    const lines = Object.entries(settings).map((entry) => entry.join('='));
    writeFileSync(join(directory, name), lines.join('\n'));
    return join(directory, name);
  };
  const files = [
    file('worker.properties', {
      ...properties,
      'key.converter': 'JsonConverter',
      'value.converter': 'JsonConverter',
      'offset.storage.file.filename': join(directory, 'offsets'),
      // The group of the sink waits this long for a killed worker.
      'consumer.session.timeout.ms': '6000',
    }),
    file('source.properties', {
      name: 'source',
      'connector.class': 'PostgresCdcSource',
      ...server.options('postgres'),
      'topic.prefix': 'bank',
      'table.include.list': 'public.accounts',
    }),
    file('sink.properties', { name: 'sink', 'connector.class': 'PostgresSink', ...server.options('copy'), topics: 'bank.public.accounts' }),
  ];
  const start = (): ChildProcess => watchLog(spawn(process.execPath, [program.path, ...files], { stdio: ['ignore', 'pipe', 'inherit'] }));
  let worker: ChildProcess | null = null;
  /** The number of rows and a sum over their contents. */
  const digest = async (database: string): Promise<unknown> => {
    const client = await server.connect(database).catch(() => null);
    const result = await client
      ?.query("SELECT count(*), sum(hashtextextended(format('%s %s %s', id, balance, note), 0)) FROM accounts")
      .catch(() => null);
    await client?.end().catch(() => {});
    return result?.rows[0] ?? null;
  };
  const hasCopied = async (round: number): Promise<boolean> => {
    const client = await server.connect('copy').catch(() => null);
    const result = await client?.query('SELECT balance FROM accounts WHERE id = 1').catch(() => null);
    await client?.end().catch(() => {});
    return Number(result?.rows[0]?.balance) === -round;
  };
  const rowsOf = async (database: string, sql: string): Promise<unknown> => {
    const client = await server.connect(database);
    try {
      return (await client.query(sql)).rows;
    } finally {
      await client.end();
    }
  };
  const expectTiedCopy = async (): Promise<void> =>
    expect.poll(() => rowsOf('copy', TIED_ROWS), { interval: 200 }).toEqual(await rowsOf('postgres', TIED_ROWS));
  const random = seededRandom(firstSeed());
  try {
    let client = await server.connect();
    await client.query('CREATE DATABASE copy');
    await client.query('CREATE TABLE accounts (id int PRIMARY KEY, balance numeric(30, 2))');
    await client.query(`INSERT INTO accounts SELECT i, i FROM generate_series(0, ${FIRST_ROWS - 1}) i`);
    await rowsOf('copy', TIED_TABLES);
    await client.query(`${TIED_TABLES}; INSERT INTO folders VALUES (-1, NULL, -1, '')`);
    const tied = startConnect(program, ...tiedConfigs(server, broker.bootstrapServers));
    worker = start();
    for (let round = 0; round < ROUNDS; round++) {
      // The copy has what came before, so that a kill hits the changes of this round.
      await expect.poll(() => hasCopied(round - 1), { interval: 200 }).toBe(true);
      await expectTiedCopy();
      await changeRows(client, round);
      await changeTiedRows(client, random, 600);
      await client.query('UPDATE accounts SET balance = $1 WHERE id = 1', [-round]);
      if (round % 3 === 1) {
        const ended = new Promise((resolve) => worker!.once('exit', resolve));
        worker.kill('SIGKILL');
        await Promise.all([ended, tied.crash()]);
        worker = start();
      }
      if (round % 3 === 2) {
        await server.kill();
        await server.run();
        client = await server.connect();
      }
    }
    await client.query("UPDATE accounts SET note = 'last' WHERE id = 1");
    await changeTiedRows(client, random, 100);
    await client.end();
    await expectTiedCopy();
    const expected = await digest('postgres');
    expect(expected).not.toBeNull();
    await expect.poll(() => digest('copy'), { interval: 500 }).toEqual(expected);
  } finally {
    worker?.kill('SIGKILL');
    await broker.stop();
    await server.remove();
    program.remove();
    rmSync(directory, { recursive: true });
  }
});
