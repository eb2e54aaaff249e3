/** The current connectors continue from the offsets and the schema history of an earlier release, without a gap and without a first snapshot. */
import { expect, onTestFinished, test } from 'vitest';
import { mongoSource } from '@millrace/connect-mongodb';
import { debeziumMariadbSource, debeziumMysqlSource } from '@millrace/connect-mysql';
import { titled } from '../compatibility/foreign-programs.js';
import { missingServer } from '../connect/binlog-server.js';
import { missingMongodb } from '../connect/mongodb-server.js';
import { archiveNames } from './archive.js';
import { CAPTURED_TOPIC, startDatabase } from './captured-databases.js';
import { topicContents } from './contents.js';
import { call, startWorker } from './installation.js';
import { openArchive, packages } from './opened-archive.js';

const rows = [
  { op: 'r', after: { id: 1, name: 'eins' } },
  { op: 'c', after: { size: 'klein', id: 2, name: 'zwei' } },
  { op: 'c', after: { size: 'groß', id: 3, name: 'drei' } },
  { op: 'c', after: { id: 4, title: 'vier' } },
  { op: 'c', after: { id: 5, title: 'fünf' } },
];
const documents = [1, 2, 3, 4, 5].map((row) => ({ fullDocument: { _id: `item ${row}` } }));

for (const kind of ['mysql', 'mariadb', 'mongodb'] as const) {
  const missing = kind === 'mongodb' ? missingMongodb : missingServer(kind);
  test.skipIf(missing !== null).each(archiveNames(new RegExp(`-${kind}-`)))(titled('%s continues', missing), async (archive) => {
    const { stored, servers } = await openArchive(archive);
    const database = await startDatabase(kind);
    onTestFinished(() => database.remove());
    await database.restore(stored.database);
    const worker = await startWorker(packages, servers, [debeziumMysqlSource, debeziumMariadbSource, mongoSource]);
    onTestFinished(() => worker.stop());
    const url = `${worker.url}/connectors/items`;
    expect(await call(`${url}/offsets`, 'GET')).toEqual(stored.offsets);
    await call(`${url}/config`, 'PUT', database.config(servers));
    await call(`${url}/resume`, 'PUT');
    await database.write(5);
    const progress = async () => ({
      tasks: (await call(`${url}/status`, 'GET')).tasks.map(({ state, trace }) => [state, trace]),
      values: (await topicContents(packages, servers, CAPTURED_TOPIC)).partitions[0]!.records.map((record) =>
        JSON.parse(Buffer.from(record[3], 'latin1').toString()),
      ),
    });
    // The log renames a column after the stored offset. The status says so, and no row is sent again.
    const trace = kind === 'mongodb' ? undefined : expect.stringMatching(/^Not delivered: values in shop.items: .* renamed to title.*$/);
    await expect
      .poll(progress, { timeout: 60_000, interval: 500 })
      .toMatchObject({ tasks: [['RUNNING', trace]], values: kind === 'mongodb' ? documents : rows });
  });
}
