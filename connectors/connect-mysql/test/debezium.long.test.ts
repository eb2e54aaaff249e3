/** One database feeds Debezium and our connector. MILLRACE_SEEDS sets the number of seeds. */
import { jsonText } from '@millrace/connect';
import { unclassifiedOptions } from '@millrace/connect/internal';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { javaDebeziumMysql } from '@millrace/tests/compatibility/foreign-programs.js';
import { differences } from '@millrace/tests/connect/debezium/compare-records.js';
import { Debezium } from '@millrace/tests/connect/debezium/debezium.js';
import { RunningCapture } from '@millrace/tests/connect/debezium/running-capture.js';
import { randomTables } from './random-tables.js';
import { connectors, withEachServer } from './servers.js';
import { seeds } from '@millrace/tests/settings/seeds.js';

const jars = javaDebeziumMysql();

const variants: Record<string, string>[] = [
  {},
  {
    'time.precision.mode': 'connect',
    'decimal.handling.mode': 'double',
    'bigint.unsigned.handling.mode': 'precise',
    'binary.handling.mode': 'hex',
  },
  {
    'time.precision.mode': 'isostring',
    'decimal.handling.mode': 'STRING',
    'field.name.adjustment.mode': 'avro',
    'tombstones.on.delete': 'false',
  },
  {
    'time.precision.mode': 'microseconds',
    'enable.time.adjuster': 'false',
    'binary.handling.mode': 'base64',
    'extended.headers.enabled': 'false',
  },
];

/** Debezium changes these values, leaves them out or fails. We keep them. */
function isComparable(options: Record<string, string>, type: string, value: string): boolean {
  if (/COMPRESSED|inet/.test(type) || ['ADD NOT NULL', "'2021-02-31'", "'2020-00-10'", "'\u0081'"].includes(value)) return false;
  // It rounds REAL to a float, garbles a negative TIME in JSON, and cuts a default at the end of int64.
  if (type === 'real' || type.startsWith('json /*') || (type === 'bigint unsigned' && value === 'DEFAULT')) return false;
  // Its snapshots have only six digits of a FLOAT, and no fraction if that is zero. Its changes shift a UUID that ends with zeros.
  if ((type === 'float' && value === '16777215') || (type === 'year' && value === '0')) return false;
  if ((type === 'timestamp(5)' && value.endsWith(":00'")) || (type === 'uuid' && value.endsWith("00'"))) return false;
  if (options['time.precision.mode'] && /^time\b/.test(type) && /^'(?:-|838)/.test(value)) return false;
  return true;
}

/** Removes what differs between any two runs. */
function adjust({ value }): void {
  const { source, status } = value?.payload ?? {};
  if (source && source.snapshot !== 'false') source.ts_ms = source.ts_us = source.ts_ns = 'some';
  // Debezium reads a default through a double.
  for (const field of value?.schema.fields.flatMap(({ fields }) => fields ?? []) ?? [])
    if (field.default !== undefined && /^900719925474099[23]$/.test(jsonText(field.default))) field.default = 'about 2^53';
  if (status) value.payload.ts_ms = 'some';
}

withEachServer(
  'Debezium and we on',
  (stack) => {
    const { flavor, sql } = stack;
    const connector = connectors[flavor];
    let debezium: Debezium;
    beforeAll(() => void (debezium = new Debezium(jars.classPath, connector.name)));
    afterEach(() => debezium.stop());
    afterAll(() => debezium?.kill());

    async function compare(definitions: string, options: Record<string, string>, steps: string[], topics = /./): Promise<string[]> {
      const ours = await stack.capture(`${definitions}; CREATE TABLE zmarks (id int PRIMARY KEY); INSERT INTO zmarks VALUES (0)`, {
        'enable.time.adjuster': 'true',
        ...options,
        'snapshot.altered.tables': 'false',
      });
      const marks = ({ records }: Debezium | RunningCapture) => records.filter(({ topic }) => topic.endsWith('zmarks')).length;
      debezium.start({
        ...ours.config,
        'database.server.id': '99',
        'schema.history.internal': 'io.debezium.relational.history.MemorySchemaHistory',
      });
      await debezium.until(() => marks(debezium) === 1);
      for (const step of [...steps, 'INSERT INTO zmarks VALUES (1)']) await sql(step);
      await ours.until(() => marks(ours) === 2);
      await debezium.until(() => marks(debezium) === 2);
      const upToMark = (records) =>
        records
          .slice(
            0,
            records.findLastIndex(({ topic }) => topic.endsWith('zmarks')),
          )
          .filter(({ topic }) => topics.test(topic));
      expect(upToMark(ours.records).length).toBeGreaterThan(5);
      return differences(upToMark(ours.records), upToMark(debezium.records), adjust);
    }

    test('each of its options is classified, and has its default', async () => {
      await debezium.until(() => debezium.options);
      const defaults = Object.entries(debezium.options!);
      expect(defaults.length).toBeGreaterThan(100);
      expect.soft(unclassifiedOptions(connector, Object.keys(debezium.options!))).toEqual([]);
      // With Debezium's defaults, early years change, and MariaDB's connections have no TLS.
      const changed = ['enable.time.adjuster', 'database.ssl.mode'];
      const shared = defaults.filter(([name, value]) => value !== null && name in connector.options && !changed.includes(name));
      expect(shared.map(([name]) => [name, String(connector.options[name]!.default)])).toEqual(shared);
    });

    test.each(seeds({ short: variants.length, full: 24, first: 0 }))('write the same records for random tables, seed %i', async (seed) => {
      const options = variants[seed % variants.length]!;
      const { definitions, transaction, alteration } = randomTables(seed, flavor, (type, value) => isComparable(options, type, value));
      const steps = Array.from({ length: 10 }, () => [alteration(), transaction(), transaction()]).flat();
      expect(await compare(definitions, options, steps)).toEqual([]);
    });

    test.each(variants.slice(0, 2))('write the same records for each kind of default of a time, with %j', async (options) => {
      const columns = ['timestamp', 'datetime'].flatMap((type) =>
        ['', '(3)'].flatMap((digits) =>
          ['', `DEFAULT CURRENT_TIMESTAMP${digits}`, "DEFAULT '2020-01-02 03:04:05'"].flatMap((fallback) =>
            ['NULL', 'NOT NULL'].map((nullness) => `${type}${digits} ${nullness} ${fallback}`),
          ),
        ),
      );
      const values = columns.map((column) => (column.includes('NOT NULL') ? "'2021-01-01 00:00:00.125'" : 'NULL'));
      const insert = (id: number): string => `INSERT INTO times VALUES (${id}, ${values.join()})`;
      const table = `CREATE TABLE times (id int PRIMARY KEY, ${columns.map((column, at) => `c${at} ${column}`).join()})`;
      // Both are the same instant. A required column can be in a key, which another schema would move to another partition.
      const required = columns.indexOf('timestamp(3) NOT NULL DEFAULT CURRENT_TIMESTAMP(3)');
      const spelling = `c${required}/default: ours "1970-01-01T00:00:00.000Z", Debezium "1970-01-01T00:00:00Z"`;
      expect(await compare(`${table}; ${insert(1)}`, options, [2, 3, 4, 5, 6].map(insert))).toEqual(
        ['before', 'after'].map((row) => `/value/schema/fields/${row}/fields/${spelling}`),
      );
    });

    test('write the same records with filters, masks, other keys, truncations, statements and transactions', async () => {
      const insert = (
        id: number,
      ) => `BEGIN; INSERT INTO users VALUES (${id}, 'secret', '4000', 'ž😀@example.org', 'long text'), (${id + 1}, NULL, NULL, NULL, NULL);
        INSERT INTO pay VALUES (${id}); INSERT INTO uniques VALUES (${id}); INSERT INTO plain VALUES (${id}); INSERT INTO visits VALUES (${id}, 1, 2), (${id + 1}, 3, 4); COMMIT`;
      const definitions = `CREATE TABLE pay (id int); CREATE TABLE users (id int PRIMARY KEY, password text, card text, mail varchar(40), note text);
        CREATE TABLE plain (id int UNIQUE); CREATE TABLE uniques (id int NOT NULL UNIQUE); CREATE TABLE visits (id int PRIMARY KEY, a int, b decimal(4,1)); ${insert(1)}`;
      const options = {
        'table.exclude.list': 'shop.pay',
        'column.exclude.list': 'shop.users.password,shop.visits.id',
        'column.mask.with.8.chars': '.*\\.CARD',
        'column.mask.hash.SHA-256.with.salt.pepper': 'shop.users.mail',
        'column.truncate.to.4.chars': 'shop.users.note',
        'column.propagate.source.type': 'shop.visits.*',
        'message.key.columns': 'shop.visits:b,a',
        'skip.messages.without.change': 'true',
        'snapshot.select.statement.overrides': 'shop.visits',
        'snapshot.select.statement.overrides.shop.visits': 'SELECT * FROM shop.visits WHERE a = 1',
        'skipped.operations': 'none',
        'include.query': 'true',
      };
      const changes = [
        flavor === 'mysql' ? 'SET binlog_rows_query_log_events = 1' : 'DO 0',
        insert(5),
        'UPDATE visits SET id = id + 10; UPDATE visits SET a = 9; DELETE FROM plain; DELETE FROM uniques; UPDATE users SET id = 9 WHERE id = 1',
        'TRUNCATE TABLE users',
      ];
      expect(await compare(definitions, options, changes)).toEqual([]);
    });

    test('write the same records for the begin and end of transactions', async () => {
      const steps = ['BEGIN; INSERT INTO t VALUES (1), (2); UPDATE t SET id = 3 WHERE id = 2; COMMIT', 'DELETE FROM t'];
      expect(await compare('CREATE TABLE t (id int PRIMARY KEY)', { 'provide.transaction.metadata': 'true' }, steps)).toEqual([]);
    });

    test('write the same records for changes of definitions', async () => {
      const steps = [
        "CREATE TABLE u (id bigint unsigned AUTO_INCREMENT PRIMARY KEY, name varchar(9) NOT NULL DEFAULT 'a', e enum('x','y'), d decimal(5,2))",
        'ALTER TABLE u ADD at datetime(3) AFTER id, DROP d',
        'RENAME TABLE u TO v',
        'DROP TABLE v',
      ];
      expect(await compare('DO 0', { 'include.schema.changes': 'true' }, steps, /^db$/)).toEqual([]);
    });

    async function handOver(): Promise<void> {
      const config = await stack.database('CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (0)');
      debezium.start({ ...config, 'include.schema.changes': 'true', 'schema.history.internal.kafka.recovery.poll.interval.ms': '50' });
      const rows = () => debezium.records.filter(({ topic }) => topic === 'db.shop.t');
      await debezium.until(() => rows().length === 1);
      const first = debezium.records.length - 1;
      await sql(`BEGIN; INSERT INTO t VALUES (1), (2); INSERT INTO t VALUES (3), (4); COMMIT; ALTER TABLE t ADD a int unsigned;
        INSERT INTO t VALUES (5, 4000000000); ALTER TABLE t CHANGE a b int unsigned; INSERT INTO t VALUES (6, 6)`);
      await debezium.until(() => rows().length === 7);
      await debezium.stop();
      await sql("ALTER TABLE t ADD c enum('x','y'); INSERT INTO t VALUES (7, 7, 'y')");
      const all = [{ id: 0 }, { id: 1 }, { id: 2 }, { id: 3 }, { id: 4 }, { id: 5, a: 4e9 }, { id: 6, b: 6 }, { id: 7, b: 7, c: 'y' }];
      const ours = new RunningCapture(connector, { ...config, 'snapshot.altered.tables': 'false' });
      let done = 0;
      for (const { topic, offset } of debezium.records.slice(first)) {
        if (topic !== 'db') done++;
        [ours.records.length, ours.offset] = [0, offset];
        void ours.start();
        await stack.settle(ours);
        await ours.stop();
        expect([offset, ours.values.map(({ after }) => after)]).toEqual([offset, all.slice(done)]);
      }
      await sql("INSERT INTO t VALUES (8, 8, 'x')");
      debezium.start(config, ours.offset);
      await debezium.until(() => rows().length > 0);
      expect(rows().map(({ value }) => JSON.parse(value).payload.after)).toEqual([{ id: 8, b: 8, c: 'x' }]);
    }

    test('hand over at the offset of each record, and back', handOver);

    if (flavor === 'mysql')
      test('hand over without GTIDs', async () => {
        for (const mode of ['ON_PERMISSIVE', 'OFF_PERMISSIVE', 'OFF']) await sql(`SET GLOBAL gtid_mode = ${mode}`);
        await handOver();
      });
  },
  jars.missing,
);
