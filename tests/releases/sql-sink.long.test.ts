/** The current SQL sink continues from the offsets and the notes of an earlier release, and must write the rows that the earlier one wrote. */
import { expect, onTestFinished, test } from 'vitest';
import { postgresCdcSource, postgresSink } from '@millrace/connect-postgres';
import { titled } from '../compatibility/foreign-programs.js';
import { missingPostgres, PostgresServer } from '../connect/postgres-server.js';
import { archiveNames } from './archive.js';
import { copiedRows, copiedTables, query, sinkConfig } from './copied-database.js';
import { call, startWorker } from './installation.js';
import { openArchive, packages } from './opened-archive.js';

test.skipIf(missingPostgres !== null).each(archiveNames(/-sink-/))(titled('%s follows a migration', missingPostgres), async (archive) => {
  const { stored, servers } = await openArchive(archive);
  const server = await PostgresServer.start();
  onTestFinished(() => server.remove());
  await query(server, 'postgres', 'CREATE DATABASE copy');
  await query(server, 'copy', stored.dump);
  const worker = await startWorker(packages, servers, [postgresCdcSource, postgresSink]);
  onTestFinished(() => worker.stop());
  for (const table of copiedTables) {
    await call(`${worker.url}/connectors/${table}/config`, 'PUT', sinkConfig(server, table, archive.split('-')[0]));
    await call(`${worker.url}/connectors/${table}/resume`, 'PUT');
  }
  const tasksOf = async (table: string) => (await call(`${worker.url}/connectors/${table}/status`, 'GET')).tasks;
  const progress = async () => ({
    tasks: (await Promise.all(copiedTables.map(tasksOf))).flat().map(({ state, trace }) => trace ?? state),
    rows: await copiedRows(server),
  });
  expect(stored.atEnd).toMatchObject({ items: [{ id: 2 }, { id: 3, price: 3.1234 }], tags: [{ tag: 'groß' }] });
  await expect.poll(progress, { timeout: 60_000, interval: 500 }).toEqual({ tasks: ['RUNNING', 'RUNNING'], rows: stored.atEnd });
});
