/** A sink that lists its topics misses a renamed table. The status of the source says so for exactly as long as that is true. */
import { expect, onTestFinished } from 'vitest';
import { request } from '../requests.js';
import type { Server } from './databases.js';

export async function missRename({ worker, bootstrapServers }, server: Server, name: string): Promise<void> {
  const call = (method: string, path: string, body?: unknown) => request(worker, method, `/connectors/${name}-${path}`, body);
  const database = await server.open();
  await database.use(`${name}_copy`);
  await database.use(name);
  onTestFinished(async () => {
    await call('DELETE', 'source');
    await call('DELETE', 'sink');
    await database.drop(name);
    await database.drop(`${name}_copy`);
    await database.close();
  });
  const sink = server.sink(`${name}_copy`, '${source.table}');
  const rowsOf = (table: string) => expect.poll(() => database.query(`SELECT id FROM ${name}_copy.${table}`), { timeout: 90_000 });
  const status = () => expect.poll(() => call('GET', 'source/status'), { timeout: 90_000 });
  await database.query('CREATE TABLE a (id int PRIMARY KEY); INSERT INTO a VALUES (1)');
  await call('PUT', 'source/config', {
    ...server.source(name, 0, bootstrapServers),
    'topic.prefix': 'db',
    'snapshot.altered.tables': 'true',
  });
  await call('PUT', 'sink/config', { ...sink, topics: `db.${name}.a`, 'consumer.override.metadata.max.age.ms': '200' });
  await rowsOf('a').toHaveLength(1);

  await database.query('ALTER TABLE a RENAME TO b; ALTER TABLE b RENAME TO c');
  const notice = `${name}.a: it was renamed to ${name}.c, and the sink ${name}-sink does not read the topic db.${name}.c`;
  await status().toContain(notice);
  await call('PUT', 'source/stop');
  await status().toContain('"tasks":[]');
  await call('PUT', 'source/resume');
  await status().toContain(notice);

  await call('PUT', 'sink/config', { ...sink, 'topics.regex': `db[.]${name}[.].*`, 'consumer.override.metadata.max.age.ms': '200' });
  await status().not.toContain('Not delivered');
  await rowsOf('c').toHaveLength(1);
}
