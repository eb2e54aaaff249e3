/**
 * An application migrates its database between writes and restarts, while a source, Avro and the SQL sink copy it into another one. The copy
 * becomes equal value by value, or a task fails with table, column and a remedy that works. No statement of the application ever fails.
 * Where options let a copy become wrong while all tasks run, a note names the table through any restart, and its remedy works too.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, test } from 'vitest';
import { titled } from '../compatibility/foreign-programs.js';
import { isCiList, seeds } from '../settings/seeds.js';
import { missingServer } from './binlog-server.js';
import { startMysql, startPostgres } from './pipeline/databases.js';
import { copyCases, repairAfterLostHistory, repairCopy, resumeOutbox } from './pipeline/gap-remedies.js';
import { missRename } from './pipeline/missed-rename.js';
import { readers, Shop } from './pipeline/other-readers.js';
import { notingSetups, Pipeline, startServices } from './pipeline/pipeline.js';
import { followRecipe } from './pipeline/recipe.js';
import { missingPostgres } from './postgres-server.js';

const missing = missingPostgres ?? missingServer('mariadb') ?? (isCiList() ? null : missingServer('mysql'));
/** The targets of each source, which the seeds take in turn. */
const targets = {
  postgres: ['postgres', 'mariadb'],
  mariadb: ['mariadb', 'postgres'],
  ...(!isCiList() && { mysql: ['mysql', 'postgres'] }),
};

describe.skipIf(missing !== null)(titled('a copy stays equal through migrations', missing), () => {
  const servers = {};
  let directory;
  let services;

  beforeAll(async () => {
    // Initializing a server blocks the event loop, which would use up the timeouts of a starting broker.
    servers.postgres = await startPostgres();
    servers.mariadb = await startMysql('mariadb');
    if (!isCiList()) servers.mysql = await startMysql('mysql');
    directory = mkdtempSync(join(tmpdir(), 'millrace-pipeline-'));
    services = await startServices(join(directory, 'offsets'));
  });

  afterAll(async () => {
    await services?.stop();
    await Promise.all(Object.values(servers).map((server) => server.remove()));
    if (directory !== undefined) rmSync(directory, { recursive: true });
  });

  test.each(['postgres', 'mariadb'])('shows a renamed table of %s while a sink misses it', (source) =>
    missRename(services, servers[source], `${source}_renamed`),
  );

  for (const source of ['postgres', 'mariadb']) {
    test.each(copyCases)(`a remedy for a gap in the log of ${source} ends with a right copy: %j`, (one) =>
      repairCopy(services, servers[source], servers.postgres, `gap_${source}_${copyCases.indexOf(one)}`, one),
    );
    test.each([0, 1])(`remedy %i for a gap in the outbox of ${source} repeats only the events that it names`, (choice) =>
      resumeOutbox(services, servers[source], `outbox_${source}_${choice}`, choice),
    );
  }

  test.each(['initial', 'no_data'])('the remedy for a lost schema history ends with a right copy after snapshot.mode=%s', (mode) =>
    repairAfterLostHistory(services, servers.mariadb, servers.postgres, `history_${mode}`, mode),
  );

  test('copies the tables of Prisma and Drizzle with the recipe of the guide', () =>
    followRecipe(services, servers.postgres, servers.mariadb));

  for (const source of ['postgres', 'mariadb'])
    for (const seed of seeds({ ci: source === 'postgres' ? 5 : 1, short: 5, full: 100 })) {
      const reader = readers[seed % readers.length];
      const target = seed % 4 === 2 && !isCiList() ? 'mysql' : 'postgres';
      test(`serves other readers of ${source}, with a copy in ${target}: ${reader}, seed ${seed}`, () =>
        new Shop(services, source, seed).run(reader, servers[source], servers[target]));
    }

  for (const [source, choices] of Object.entries(targets))
    for (const seed of seeds({ ci: 1, short: 5, full: 100, failedOnce: [97] })) {
      const target = choices[Math.floor(seed / 2) % 2];
      test(`from ${source} to ${target}, seed ${seed}`, () => new Pipeline(services, source, seed).run(servers[source], servers[target]));
    }

  for (const [source, choices] of Object.entries(targets))
    for (const seed of seeds({
      ci: source === 'postgres' ? 3 : 1,
      short: 3,
      full: 100,
      failedOnce: { postgres: [22], mariadb: [12] }[source],
    })) {
      const target = choices[Math.floor(seed / 2) % 2];
      // The seed modulo 3 chooses the class of the source, and each class must meet each setup.
      const setup = notingSetups[(seed + Math.floor(seed / 9)) % notingSetups.length];
      test(`marks each wrong table from ${source} to ${target}: ${setup}, seed ${seed}`, () =>
        new Pipeline(services, `noted_${source}`, seed, setup).run(servers[source], servers[target]));
    }
});
