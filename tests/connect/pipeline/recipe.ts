/** The recipe of the guide, with the tables that Prisma 5 and Drizzle create. No task may need an operator. */
import { exec } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, onTestFinished } from 'vitest';
import { blockWith, edited } from '../../end-to-end/samples/page-samples.js';
import { request } from '../requests.js';
import { pauseAndFindTrace } from '../trace-of.js';
import type { Server } from './databases.js';
import { guideSink, guideSource, guideWorker } from './pipeline.js';

const joinTable = (name: string) =>
  `CREATE TABLE "${name}" ("A" int NOT NULL REFERENCES "Post" ON DELETE CASCADE, "B" text NOT NULL);
   CREATE UNIQUE INDEX ON "${name}" ("A", "B"); INSERT INTO "${name}" VALUES (1, 'a'), (2, 'b')`;

export async function followRecipe({ worker, registry, bootstrapServers }, from: Server, to: Server): Promise<void> {
  const call = (method: string, path: string, body?: unknown) => request(worker, method, `/connectors/${path}`, body);
  const source = await from.open();
  const target = await to.open();
  await source.use('drizzle');
  await source.use('recipe');
  await target.use('recipe_copy');
  onTestFinished(async () => {
    await call('DELETE', 'shop');
    await call('DELETE', 'copy');
    await request(registry, 'PUT', '/config', { compatibility: 'BACKWARD' });
    await source.drop('recipe');
    await source.drop('drizzle');
    await target.drop('recipe_copy');
    await Promise.all([source.close(), target.close()]);
  });
  await source.query(`CREATE TABLE drizzle.__drizzle_migrations (id serial PRIMARY KEY); INSERT INTO drizzle.__drizzle_migrations VALUES (1);
    CREATE TABLE _prisma_migrations (id varchar(36) PRIMARY KEY); INSERT INTO _prisma_migrations VALUES ('a');
    CREATE TABLE "Post" (id serial PRIMARY KEY, code int); INSERT INTO "Post" VALUES (1, 1), (2, 2); ${joinTable('_PostToTag')}`);
  const { code } = blockWith('docs/guides/copy-a-database.md', 'curl ');
  await promisify(exec)(edited(code, { 'http://localhost:8081': registry.url }));
  const converters = {
    ...guideWorker,
    'key.converter.schema.registry.url': registry.url,
    'value.converter.schema.registry.url': registry.url,
  };
  await call('PUT', 'shop/config', {
    ...guideSource,
    ...converters,
    ...from.source('recipe', 0, bootstrapServers),
    'schema.include.list': 'recipe,drizzle',
  });
  await call('PUT', 'copy/config', { ...guideSink, ...converters, ...to.sink('recipe_copy', guideSink['table.name.format']) });
  const rowsOf = (table: string) => expect.poll(() => target.query(`SELECT * FROM ${table}`), { timeout: 90_000, interval: 300 });
  await rowsOf('_PostToTag').toHaveLength(2);

  await source.query(`${joinTable('_PostToUser')}; ALTER TABLE "Post" ALTER code TYPE text USING '0' || code`);
  await rowsOf('_PostToUser').toHaveLength(2);
  // Prisma 6 gives join tables a primary key.
  await source.query('ALTER TABLE "_PostToTag" ADD PRIMARY KEY ("A", "B"); DELETE FROM "Post" WHERE id = 1');
  await rowsOf('Post').toEqual([{ id: 2, code: '02' }]);
  for (const table of ['_PostToTag', '_PostToUser']) await rowsOf(table).toEqual([{ A: 2, B: 'b' }]);
  for (const name of ['shop', 'copy']) expect(await pauseAndFindTrace(worker, name)).toBeUndefined();
}
