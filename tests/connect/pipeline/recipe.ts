/** The recipe of the guide, with the tables that Prisma 5, Auth.js and Drizzle create. No task may need an operator, or warn. */
import { exec } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished } from 'vitest';
import { blockWith, edited } from '../../end-to-end/samples/page-samples.js';
import { request } from '../requests.js';
import { pauseAndFindTrace } from '../trace-of.js';
import type { Server } from './databases.js';
import { guideSink, guideSource, guideWorker } from './pipeline.js';

const GUIDE = 'docs/guides/copy-a-database.md';
const millrace = join(import.meta.dirname, '../../../node_modules/.bin/millrace');

const joinTable = (name: string) =>
  `CREATE TABLE "${name}" ("A" int NOT NULL REFERENCES "Post" ON DELETE CASCADE, "B" text NOT NULL);
   CREATE UNIQUE INDEX ON "${name}" ("A", "B"); INSERT INTO "${name}" VALUES (1, 'a'), (2, 'b')`;

export async function followRecipe({ worker, registry, bootstrapServers, warnings }, from: Server, to: Server): Promise<void> {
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
  await source.query(`CREATE TABLE "VerificationToken" (identifier text NOT NULL, token text NOT NULL UNIQUE, UNIQUE (identifier, token));
    INSERT INTO "VerificationToken" VALUES ('a', '1'), ('a', '2');
    CREATE TABLE "Account" (id serial PRIMARY KEY); INSERT INTO "Account" VALUES (1);
    CREATE TABLE visits (id int PRIMARY KEY) PARTITION BY RANGE (id); CREATE TABLE all_visits PARTITION OF visits DEFAULT; INSERT INTO visits VALUES (1)`);
  const keylessIn = async (database) => (await database.query(blockWith(GUIDE, 'information_schema').code)).map((row) => row.table_name);
  expect((await keylessIn(source)).toSorted()).toEqual(['VerificationToken', '_PostToTag']);
  const runTool = (text: string, edits = {}) =>
    promisify(exec)(
      edited(blockWith(GUIDE, text).code, {
        'npx millrace': `"${millrace}"`,
        'shop-signal': `shop-signal --bootstrap-server ${bootstrapServers}`,
        ...edits,
      }),
    );
  await runTool('topics create');
  warnings.length = 0;
  const { code } = blockWith(GUIDE, 'curl ');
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
    'signal.kafka.bootstrap.servers': bootstrapServers,
    // The guide leaves this decision to the first migration that converts a key.
    'truncate.rewritten.tables': 'true',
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

  await source.query(`DELETE FROM "VerificationToken" WHERE token = '1'; TRUNCATE visits; INSERT INTO visits VALUES (2);
    ALTER TABLE "Account" DROP CONSTRAINT "Account_pkey", ALTER id DROP DEFAULT, ALTER id TYPE text, ADD PRIMARY KEY (id);
    INSERT INTO "Account" VALUES ('c')`);
  await rowsOf('VerificationToken').toEqual([{ identifier: 'a', token: '2' }]);
  await rowsOf('visits').toEqual([{ id: 2 }]);
  await rowsOf('Account ORDER BY id').toEqual([{ id: '1' }, { id: 'c' }]);
  expect(await keylessIn(target)).toEqual([]);

  await target.query('DELETE FROM Post');
  await runTool('execute-snapshot', { 'public.': 'recipe.' });
  await rowsOf('Post').toHaveLength(1);
  for (const name of ['shop', 'copy']) expect(await pauseAndFindTrace(worker, name)).toBeUndefined();
  expect(warnings).toEqual([]);
}
