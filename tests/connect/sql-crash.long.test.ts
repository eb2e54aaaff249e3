/**
 * The bundled worker copies a table from each database to the next one, while it and the servers are killed and the tables change.
 * The number of rows in each table must be a multiple of 4,000.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { startBroker } from '@millrace/broker';
import type { Config } from '@millrace/connect';
import { Consumer } from '@millrace/consumer';
import { expect, onTestFinished, test, vi } from 'vitest';
import { titled } from '../compatibility/foreign-programs.js';
import { bundleProgram } from '../processes/program.js';
import { pollProcessed } from '../settings/poll-processed.js';
import { missingMariadb } from './mariadb-server.js';
import { missingPostgres } from './postgres-server.js';
import { sql, startMariadb, startPostgres, startSqlite, type Database } from './sql-database.js';
import { workerProperties } from './worker-properties.js';
import { byForm } from '../settings/seeds.js';
import { watchLog } from '../settings/logged-errors.js';

const rowsPerRound = byForm({ short: 8_000, full: 100_000 }) / 4;
const missing = missingPostgres ?? missingMariadb;

/** The worker may hold the lock of SQLite, or not have created a table yet. */
const insist = (database: Database, statement: string): Promise<string[]> =>
  vi.waitFor(() => sql(database, statement), { timeout: 300_000 });

function connectorsOf(from: Database, to: Database, index: number): Config[] {
  return [
    {
      name: `source-${index}`,
      'connector.class': from.source.name,
      'connection.url': from.url,
      'connection.backoff.ms': '200',
      mode: 'timestamp+incrementing',
      'timestamp.column.name': 'changed',
      'table.whitelist': 'items',
      'topic.prefix': `${index}-`,
      'poll.interval.ms': '100',
      'errors.tolerance': 'all',
    },
    {
      name: `sink-${index}`,
      'connector.class': to.sink.name,
      'connection.url': to.url,
      topics: `${index}-items`,
      'table.name.format': 'copied',
      'errors.tolerance': 'all',
      'errors.deadletterqueue.topic.name': 'refused',
      'errors.deadletterqueue.topic.replication.factor': '1',
      // The group does not wait for a killed member that comes back with the same ID.
      'consumer.override.group.instance.id': 'only',
    },
  ];
}

test.skipIf(missing !== null)(titled('copies tables between PostgreSQL, MariaDB and SQLite through crashes', missing), async () => {
  const program = bundleProgram('millrace-connect');
  const [broker, ...databases] = await Promise.all([startBroker(), startPostgres(), startMariadb(), startSqlite()]);
  let worker: ChildProcess | undefined;
  const killWorker = async (): Promise<unknown> => worker?.kill('SIGKILL') === true && once(worker, 'exit');
  onTestFinished(async () => {
    await killWorker();
    await Promise.all([broker.stop(), ...databases.map(({ server }) => server.remove())]);
    program.remove();
  });
  const everywhere = (statement: string): Promise<string[][]> => Promise.all(databases.map((database) => insist(database, statement)));
  const { 'group.id': _group, ...properties } = workerProperties(broker.bootstrapServers);
  const files = [
    {
      ...properties,
      'key.converter': 'JsonConverter',
      'value.converter': 'JsonConverter',
      'offset.storage.file.filename': `${program.path}.offsets`,
    },
    ...databases.flatMap((from, index) => connectorsOf(from, databases[(index + 1) % databases.length]!, index)),
  ].map((config, index) => {
    const path = join(dirname(program.path), `${index}.properties`);
    writeFileSync(
      path,
      Object.entries(config).reduce((text, [name, value]) => `${text}${name}=${value}\n`, ''),
    );
    return path;
  });
  const startWorker = (): ChildProcess =>
    watchLog(spawn(process.execPath, [program.path, ...files], { stdio: ['ignore', 'pipe', 'inherit'] }));

  await everywhere('CREATE TABLE items (id int PRIMARY KEY, size int, changed timestamp NULL)');
  await everywhere('CREATE INDEX changes ON items (changed, id)');
  await everywhere('CREATE TABLE copied (id int PRIMARY KEY, size int CHECK (size >= 0))');
  // Poison for each sink, and for the converter of a source.
  await everywhere("INSERT INTO items VALUES (-1, -1, '2019-01-01 00:00:00')");
  await insist(databases[2], "INSERT INTO items VALUES (-2, 'text', '2019-01-01 00:00:00')");
  worker = startWorker();
  for (let round = 0; round < 4; round++) {
    const first = round * rowsPerRound;
    for (let start = first; start < first + rowsPerRound; start += 1_000) {
      const rows = Array.from({ length: 1_000 }, (_, index) => `(${start + index}, ${index}, '202${round}-01-01 00:00:00')`);
      await everywhere(`INSERT INTO items (id, size, changed) VALUES ${rows.join()}`);
    }
    await everywhere(`ALTER TABLE items ADD COLUMN note${round} text`);
    await everywhere(
      `UPDATE items SET size = size + 1, note${round} = 'new', changed = '202${round}-06-01 00:00:00' WHERE id % 10 = ${round}`,
    );
    // The kill comes as soon as one sink has begun with this round.
    await expect.poll(() => everywhere(`SELECT count(*) FROM copied WHERE id = ${first + 9}`)).toContainEqual(['1']);
    if (round === 1) {
      await killWorker();
      worker = startWorker();
    }
    if (round === 2) {
      await Promise.all(databases.map(({ server }) => server.kill()));
      await Promise.all(databases.map(({ server }) => server.run()));
    }
  }
  const rowsOf = (table: string): string => `SELECT id, size, note0, note1, note2, note3 FROM ${table} ORDER BY id`;
  const expected = await insist(databases[0], rowsOf('items WHERE id >= 0'));
  expect(expected).toHaveLength(4 * rowsPerRound);
  const differences = (rows: string[]): number =>
    Math.abs(rows.length - expected.length) + rows.filter((row, index) => row !== expected[index]).length;
  await expect.poll(async () => (await everywhere(rowsOf('copied'))).map(differences), { interval: 500 }).toEqual([0, 0, 0]);

  await using consumer = new Consumer({ bootstrapServers: broker.bootstrapServers, groupId: 'refused', autoOffsetReset: 'earliest' });
  consumer.subscribe('refused');
  const refused: (string | null)[] = [];
  await expect
    .poll(async () => refused.push(...Array.from(await pollProcessed(consumer), ({ keyText }) => keyText)))
    .toBeGreaterThanOrEqual(3);
  for (const key of refused) expect(key).toContain('{"id":-1}');
});
