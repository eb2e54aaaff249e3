/** One database feeds Debezium and our connector under Debezium's class name. MILLRACE_SEEDS sets the number of seeds. */
import { debeziumPostgresSource, postgresCdcSource } from '../../src/index.js';
import { unclassifiedOptions } from '@millrace/connect/internal';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { javaDebezium, titled } from '@millrace/tests/compatibility/foreign-programs.js';
import { missingPostgres, PostgresServer } from '@millrace/tests/connect/postgres-server.js';
import { differences } from '@millrace/tests/connect/debezium/compare-records.js';
import { Debezium } from '@millrace/tests/connect/debezium/debezium.js';
import { randomTables } from './random-tables.js';
import { newDatabase, RunningCapture } from './running-capture.js';
import { seeds } from '@millrace/tests/settings/seeds.js';

const jars = javaDebezium();
const missing = missingPostgres ?? jars.missing;

const variants: Record<string, string>[] = [
  {},
  {
    'time.precision.mode': 'connect',
    'decimal.handling.mode': 'double',
    'hstore.handling.mode': 'map',
    'provide.transaction.metadata': 'true',
    'publish.via.partition.root': 'true',
    'table.exclude.list': 'public.u\\d',
  },
  {
    'time.precision.mode': 'isostring',
    'decimal.handling.mode': 'STRING',
    'interval.handling.mode': 'string',
    'binary.handling.mode': 'hex',
    'tombstones.on.delete': 'false',
  },
  {
    'time.precision.mode': 'microseconds',
    'schema.name.adjustment.mode': 'avro',
    'field.name.adjustment.mode': 'avro',
    'topic.prefix': 'my-shop',
    'include.unknown.datatypes': 'true',
  },
  {
    'time.precision.mode': 'nanoseconds',
    'schema.name.adjustment.mode': 'avro_unicode',
    'field.name.adjustment.mode': 'avro_unicode',
    'binary.handling.mode': 'base64-url-safe',
    'unavailable.value.placeholder': 'gone',
  },
  {
    'time.precision.mode': 'adaptive_time_microseconds',
    'column.propagate.source.type': '.*',
    'extended.headers.enabled': 'false',
    'topic.delimiter': '_',
  },
];

/** Debezium writes null for these, leaves them out or fails. We keep them. */
function isComparable(options: Record<string, string>, type: string, value: string): boolean {
  if (/^(?:name|(?:bit.*|box|line|lseg|path|polygon|circle|tsvector)\[\])$/.test(type)) return false;
  if (type.startsWith('numeric') && type.endsWith('[]') && /NaN|Infinity/.test(value)) return false;
  if (
    options['include.unknown.datatypes'] &&
    /^(?:money|name|varbit.*|interval|xml|point|price|code|amount|pair|pg_lsn|int4multirange)\[\]$/.test(type)
  )
    return false;
  if (options['binary.handling.mode'] && type === 'bytea' && value === 'LARGE') return false;
  // It also makes up shapes for deleted rows.
  if (/^(?:mood\[\]|box|line|lseg|path|polygon|circle)$/.test(type) && value === 'NOT NULL') return false;
  // Debezium reports one length of this type in snapshots and another in changes.
  if (options['column.propagate.source.type'] && /^numeric(?!\()/.test(type)) return false;
  const mode = options['time.precision.mode'];
  if (mode === 'connect' && /^(?:date|timestamp(?!tz))/.test(type) && value.endsWith('infinity')) return false;
  if (mode === 'nanoseconds' && /^timestamp(?!tz)/.test(type) && /^(?:1500|0044|12345)/.test(value)) return false;
  return true;
}

describe.skipIf(missing !== null)(titled('Debezium', missing), () => {
  let server: PostgresServer;
  let debezium: Debezium;

  beforeAll(async () => {
    debezium = new Debezium(jars.classPath, debeziumPostgresSource.name);
    [server] = await Promise.all([PostgresServer.start(), debezium.until(() => debezium.options)]);
  });
  afterEach(() => debezium.stop());
  afterAll(async () => {
    debezium?.kill();
    await server?.remove();
  });

  /** Runs each step when both have read everything before it, because both look at the catalog of that moment. */
  async function compare(definitions: string, options: Record<string, string>, steps: string[][]): Promise<string[]> {
    const { name, sql, config } = await newDatabase(
      server,
      `${definitions}; CREATE TABLE zmarks (id serial PRIMARY KEY); INSERT INTO zmarks VALUES (0)`,
    );
    const ours = new RunningCapture(debeziumPostgresSource, {
      'snapshot.altered.tables': 'false',
      'snapshot.added.tables': 'true',
      ...config,
      ...options,
      'slot.name': `${name}_ours`,
      'publication.name': 'ours',
    });
    const hasMarks = ({ records }: Debezium | RunningCapture, count: number) =>
      records.filter(({ topic }) => topic.endsWith('zmarks')).length === count &&
      (count === 1 || !options['provide.transaction.metadata'] || records.at(-1)!.topic.endsWith('transaction'));
    debezium.start({ ...config, ...options });
    await debezium.until(
      async () => (await sql(`SELECT FROM pg_stat_replication WHERE state = 'streaming'`)).length > 0 && hasMarks(debezium, 1),
    );
    void ours.start();
    await ours.until(() => hasMarks(ours, 1));
    for (const [index, step] of steps.entries()) {
      for (const transaction of [...step, 'INSERT INTO zmarks DEFAULT VALUES']) await sql(transaction);
      for (const one of [ours, debezium]) await one.until(() => hasMarks(one, index + 2));
    }
    return differences(ours.records, debezium.records);
  }

  test('each of its options is classified, and has its default under its class name', () => {
    const defaults = Object.entries(debezium.options!);
    expect(defaults.length).toBeGreaterThan(100);
    for (const connector of [debeziumPostgresSource, postgresCdcSource])
      expect(unclassifiedOptions(connector, Object.keys(debezium.options!))).toEqual([]);
    // Debezium's default makes the updates of tables without a key fail.
    const changed = 'publication.autocreate.mode';
    const shared = defaults.filter(([name, value]) => value !== null && name in debeziumPostgresSource.options && name !== changed);
    expect(shared.map(([name]) => [name, String(debeziumPostgresSource.options[name]!.default)])).toEqual(shared);
  });

  test.each(seeds({ short: variants.length, full: 24, first: 0 }))('writes the same records for random tables, seed %i', async (seed) => {
    const options = variants[seed % variants.length]!;
    const { definitions, transaction, alteration } = randomTables(seed, (type, value) => isComparable(options, type, value));
    const steps = Array.from({ length: 3 }, () => [alteration(), ...Array.from({ length: 8 }, transaction)]);
    expect(await compare(definitions, options, steps)).toEqual([]);
  });

  test('writes the same records with filters, masks, other keys, truncations and messages', async () => {
    const insert = (
      id: number,
    ) => `INSERT INTO users VALUES (${id}, 'secret', '4000', 'ž😀@example.org', 'Ada', 'long text', 'a${id}'), (${id + 1}, NULL, NULL, NULL, NULL, NULL, 'b${id}');
      INSERT INTO hr.pay VALUES (${id}); INSERT INTO indexed VALUES (${id}, 1); INSERT INTO uniques VALUES (${id}); INSERT INTO visits VALUES (${id}, 1, 2), (${id + 1}, 3, 4)`;
    const definitions = `CREATE SCHEMA hr; CREATE TABLE hr.pay (id int); CREATE TABLE users (id int PRIMARY KEY, password text, card text, mail text, name varchar(20), note text, login text);
      CREATE TABLE indexed (id int NOT NULL UNIQUE, n int); ALTER TABLE indexed REPLICA IDENTITY USING INDEX indexed_id_key; CREATE TABLE uniques (id int UNIQUE);
      ALTER TABLE uniques REPLICA IDENTITY FULL;
      CREATE TABLE visits (id int PRIMARY KEY, a int, b int); ${insert(1)}`;
    const options = {
      'schema.exclude.list': 'hr',
      'column.exclude.list': 'public.users.password,public.visits.id',
      'column.mask.with.8.chars': '.*\\.CARD',
      'column.mask.hash.SHA-256.with.salt.pepper': 'public.users.mail',
      'column.mask.hash.v2.MD5.with.salt.x': 'public.users.name',
      'column.truncate.to.4.chars': 'public.users.note',
      'message.key.columns': 'public.visits:b,a',
      'replica.identity.autoset.values': 'public.visits:FULL',
      'skip.messages.without.change': 'true',
      'snapshot.select.statement.overrides': 'public.visits',
      'snapshot.select.statement.overrides.public.visits': 'SELECT * FROM visits WHERE a = 1',
      'skipped.operations': 'none',
      'message.prefix.exclude.list': 'hidden',
    };
    const changes = [
      insert(5),
      'UPDATE visits SET id = id + 10; UPDATE visits SET a = 9; UPDATE indexed SET id = id + 10; DELETE FROM indexed; UPDATE users SET id = 9 WHERE id = 1; DELETE FROM users',
      "TRUNCATE users, visits; SELECT pg_logical_emit_message(true, 'outbox', 'a'), pg_logical_emit_message(true, 'hidden', 'b')",
      "SELECT pg_logical_emit_message(false, 'outbox', 'c')",
    ];
    expect(await compare(definitions, options, [changes])).toEqual([]);
  });

  test.each([0, 2, 3, 4, 5])('hands its slot and the offset of record %i over to us, and takes them back', async (last) => {
    const { name, sql, config } = await newDatabase(server, 'CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (0)');
    debezium.start({ ...config, 'lsn.flush.mode': 'manual' });
    await debezium.until(() => debezium.records.length === 1);
    // This transaction is first in the log and commits second. The rows of a COPY share one place.
    const slow = await server.connect(name);
    await slow.query("BEGIN; COPY t FROM PROGRAM 'seq 3 5'");
    await sql('INSERT INTO t VALUES (1), (2)');
    await slow.query('COMMIT');
    await slow.end();
    await debezium.until(() => debezium.records.length === 6);
    const ours = new RunningCapture(debeziumPostgresSource, config);
    ours.offset = debezium.records[last]!.offset;
    void ours.start();
    await debezium.stop();
    await sql('DELETE FROM t WHERE id = 0');
    expect(await ours.untilEvent('t d0')).toEqual(['t c1', 't c2', 't c3', 't c4', 't c5', 't d0'].slice(last));
    await ours.until(() => ours.offset!['messageType'] === 'COMMIT');
    await ours.stop();
    await sql('INSERT INTO t VALUES (6), (7)');
    debezium.start({ ...config, 'slot.retry.delay.ms': '200' }, ours.offset);
    const ids = () => debezium.records.map(({ key }) => JSON.parse(key).payload.id);
    await debezium.until(() => ids().includes(7));
    expect(ids()).toEqual([6, 7]);
  });
});
