/** Generated columns, which the log lacks and a task that keeps copies equal reads from the table. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { titled } from '@millrace/tests/compatibility/foreign-programs.js';
import { missingPostgres, PostgresServer } from '@millrace/tests/connect/postgres-server.js';
import { debeziumPostgresSource, postgresCdcSource } from '../../src/index.js';
import { newDatabase, RunningCapture } from './running-capture.js';

const TWICE = 'twice int NOT NULL GENERATED ALWAYS AS (2 * n) STORED';
const TABLE = `CREATE TABLE t (id int PRIMARY KEY, ${TWICE}, n int)`;
/** From PostgreSQL 18, a publication that the connector creates would log the values. */
const PUBLICATION = 'CREATE PUBLICATION p FOR TABLE t';
const sources = { own: postgresCdcSource, Debezium: debeziumPostgresSource };

describe.skipIf(missingPostgres !== null)(titled('generated columns', missingPostgres), () => {
  let server: PostgresServer;
  beforeAll(async () => {
    server = await PostgresServer.start();
  });
  afterAll(() => server?.remove());

  describe.each(Object.keys(sources))('with the %s class', (name) => {
    async function started(definitions: string, options = {}) {
      const { sql, config } = await newDatabase(server, `${definitions}; INSERT INTO t (id, n) VALUES (1, 1)`);
      const defaults = {
        'keep.copies.equal': 'true',
        'truncate.rewritten.tables': 'true',
        'publication.name': 'p',
        'publish.via.partition.root': 'true',
      };
      const capture = new RunningCapture(sources[name], { ...config, ...defaults, ...options });
      void capture.start();
      await capture.untilEvent('t r1');
      const rowOf = async (event: string) => {
        await capture.untilEvent(event);
        return capture.values[capture.events.lastIndexOf(event)].after;
      };
      return { sql, capture, rowOf };
    }

    test.each([TABLE, `${TABLE} PARTITION BY RANGE (id); CREATE TABLE part PARTITION OF t DEFAULT`])(
      'gives snapshots and changes the same schema: %s',
      async (definitions) => {
        const { sql, capture, rowOf } = await started(definitions);
        await sql('UPDATE t SET n = 4');
        expect(await rowOf('t r1')).toEqual({ id: 1, twice: 2, n: 1 });
        expect(await rowOf('t u1')).toEqual({ id: 1, twice: 8, n: 4 });
        expect(capture.records.at(-1).valueSchema).toEqual(capture.records[0].valueSchema);
        expect(capture.warnings).toEqual([]);
      },
    );

    test('gives null for a row that is gone', async () => {
      const { sql, rowOf } = await started(`${TABLE}; ${PUBLICATION}`);
      await sql('UPDATE t SET n = 4; DELETE FROM t');
      expect(await rowOf('t u1')).toEqual({ id: 1, twice: null, n: 4 });
    });

    test('finds a row without a key by all its values', async () => {
      const others = `j json DEFAULT '{}', b bool DEFAULT true, c char(3) DEFAULT 'a', z timestamptz DEFAULT now(), none text`;
      const { sql, capture, rowOf } = await started(`CREATE TABLE t (id int, n int, ${TWICE}, ${others}); ${PUBLICATION}`);
      await sql('INSERT INTO t (id, n) VALUES (1, 5)');
      expect(await rowOf('t c1')).toMatchObject({ n: 5, twice: 10 });
      expect(capture.warnings.join()).toContain('Each change of public.t scans the table for the generated column twice');
    });

    test('lets the application update a table with REPLICA IDENTITY FULL', async () => {
      const { sql, rowOf } = await started(`CREATE TABLE t (id int, n int, ${TWICE}); ALTER TABLE t REPLICA IDENTITY FULL`);
      await sql('UPDATE t SET n = 4');
      expect(await rowOf('t u1')).toEqual({ id: 1, n: 4, twice: 8 });
    });

    test('keeps an excluded column hidden after a rename', async () => {
      const { sql, rowOf } = await started(TABLE, { 'column.exclude.list': 'public.t.twice' });
      await sql('ALTER TABLE t RENAME twice TO other; UPDATE t SET n = 4');
      expect(await rowOf('t u1')).toEqual({ id: 1, n: 4 });
    });

    test('respects the column list of a publication', async () => {
      const { sql, rowOf } = await started(`${TABLE}; ${PUBLICATION} (id)`);
      await sql('UPDATE t SET n = 4');
      expect([await rowOf('t r1'), await rowOf('t u1')]).toEqual([{ id: 1 }, { id: 1 }]);
    });

    test('reads the table again when the advice of the warning is followed', async () => {
      const { sql, capture, rowOf } = await started(TABLE, { 'keep.copies.equal': 'false' });
      await sql('UPDATE t SET n = 4');
      expect(await rowOf('t u1')).toEqual({ id: 1, n: 4 });
      expect(capture.warnings.join()).toContain('Set keep.copies.equal=true');
      await capture.stop();
      void capture.start({ 'keep.copies.equal': 'true', 'truncate.rewritten.tables': 'true' });
      await capture.until(() => capture.events.at(-1) === 't r1');
      expect(await rowOf('t r1')).toEqual({ id: 1, twice: 8, n: 4 });
    });

    test.each(['ALTER twice TYPE numeric(9, 2)', 'RENAME n TO m; ALTER TABLE t RENAME id TO other; ALTER TABLE t ADD id int'])(
      'describes the table again if a migration overtakes its changes: %s',
      async (migration) => {
        const { sql, capture, rowOf } = await started(TABLE, { 'decimal.handling.mode': 'double' });
        await sql('UPDATE t SET n = 2');
        await rowOf('t u1');
        await sql(`UPDATE t SET n = 4; ALTER TABLE t ${migration}`);
        await capture.until(() => capture.values.at(-1).op === 'r');
        expect(capture.values.at(-1).after.twice).toBe(8);
      },
    );

    test('follows a column that is added with the storage that the server prefers', async () => {
      const { sql, capture, rowOf } = await started(TABLE);
      const [{ server_version_num: version }] = await sql('SHOW server_version_num');
      await sql(`ALTER TABLE t ADD label varchar(9) GENERATED ALWAYS AS (n::text) ${version >= 180_000 ? 'VIRTUAL' : 'STORED'}`);
      await capture.until(() => capture.values.at(-1).after?.label === '1');
      await sql('UPDATE t SET n = 4');
      expect(await rowOf('t u1')).toEqual({ id: 1, twice: 8, n: 4, label: '4' });
    });
  });
});
