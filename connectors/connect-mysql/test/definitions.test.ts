/** What statements do to definitions, and how GTIDs and options are read. */
import { enforceRules, readOptions } from '@millrace/connect/internal';
import { describe, expect, test } from 'vitest';
import { GtidSet } from '../src/binlog/gtids.js';
import { Setup } from '../src/cdc/setup.js';
import { capturedColumn } from '../src/cdc/types.js';
import { Catalog } from '../src/ddl/catalog.js';
import { effectOf } from '../src/ddl/statements.js';
import { debeziumMysqlSource } from '../src/index.js';

/** The table `t` after the statements, with a `!` at required columns. */
function after(...statements: string[]): string | null {
  const catalog = new Catalog(false);
  for (const sql of statements) {
    const effect = effectOf({ sql, database: 'shop', sqlMode: 0, serverCharset: 'latin1', isMariadb: false }, catalog);
    if (effect.kind === 'schema') catalog.apply(effect);
  }
  const table = catalog.tableOf({ schema: 'shop', table: 't' });
  const columns = table?.columns.map((one) =>
    [one.name + (one.optional ? '' : '!'), one.typeName, one.charsetName, one.defaultValueExpression].filter(Boolean).join(' '),
  );
  return table && `${columns!.join(', ')} key ${table.primaryKeyColumnNames.join()}`;
}

describe('statements', () => {
  const AB = 'CREATE TABLE t (a int PRIMARY KEY, b text)';

  test.each([
    [
      ['create table `shop` . t (a serial, b double precision unsigned default -1.5e3)'],
      'a! BIGINT UNSIGNED, b DOUBLE PRECISION UNSIGNED -1.5e3 key a',
    ],
    [
      ["CREATE TABLE t (a int /* , x int */, -- y int,\n b char(2) /*!50000 NOT NULL */ COMMENT 'NOT NULL, key') # z"],
      'a INT, b! CHAR latin1 key ',
    ],
    [
      ['CREATE TABLE t (a int CHECK (a IS NOT NULL) REFERENCES o.first (id) ON DELETE SET DEFAULT, 1b int, KEY (a), UNIQUE ((a + 1)))'],
      'a INT, 1b INT key ',
    ],
    [
      ['CREATE DATABASE shop COLLATE utf8mb4_bin', 'CREATE TABLE t (a text, b text COLLATE ascii_bin)'],
      'a TEXT utf8mb4, b TEXT ascii key ',
    ],
    [[AB, 'ALTER TABLE t ADD (c text, d int), DEFAULT CHARSET = gbk'], 'a! INT, b TEXT latin1, c TEXT gbk, d INT key a'],
    [[AB, 'ALTER TABLE t CHANGE A b int, CHANGE b a int FIRST'], 'a INT, b! INT key b'],
    [[AB, 'ALTER TABLE t DROP PRIMARY KEY, ADD CONSTRAINT p PRIMARY KEY USING BTREE (b(5) DESC, a)'], 'a! INT, b! TEXT latin1 key b,a'],
    [
      [AB, "ALTER TABLE t ADD IF NOT EXISTS a text, DROP COLUMN IF EXISTS z, ALTER b SET DEFAULT _utf8'x' 'y'"],
      'a! INT, b TEXT latin1 xy key a',
    ],
    [['CREATE TABLE t (a int NOT NULL, b int UNIQUE)', 'CREATE UNIQUE INDEX i ON t (a)'], 'a! INT, b INT key a'],
    [['CREATE TABLE t (a int NOT NULL, UNIQUE i (a))', 'ALTER TABLE t RENAME KEY i TO j', 'DROP INDEX j ON t'], 'a! INT key '],
    [['CREATE TABLE u (a int)', 'SET STATEMENT x=1 FOR ALTER TABLE u RENAME TO t, ADD b int'], 'a INT, b INT key '],
    [
      [AB, 'CREATE TABLE IF NOT EXISTS t (z int)', 'DROP TEMPORARY TABLE t', 'ALTER TABLE t DROP PARTITION b, c'],
      'a! INT, b TEXT latin1 key a',
    ],
    [[AB, 'ALTER TABLE .t ADD c int, ADD d int, MODIFY t.c bigint'], 'a! INT, b TEXT latin1, d INT, c BIGINT key a'],
    [[AB, 'ALTER TABLE t DROP COLUMN IF EXISTS b, ADD COLUMN IF NOT EXISTS b int'], 'a! INT key a'],
    [
      [AB, 'ALTER TABLE t CONVERT TO CHARSET utf8mb4, DEFAULT CHARSET gbk', 'ALTER TABLE t ADD c text'],
      'a! INT, b TEXT utf8mb4, c TEXT gbk key a',
    ],
    [[AB, 'ALTER TABLE t ADD PRIMARY KEY IF NOT EXISTS (b(5))'], 'a! INT, b TEXT latin1 key a'],
    [['CREATE TABLE t (a int NOT NULL UNIQUE, b int NOT NULL UNIQUE)', 'ALTER TABLE t MODIFY a int'], 'a INT, b! INT key b'],
    [[AB, 'DROP DATABASE shop'], null],
    [[AB, 'ALTER TABLE t DROP unknown'], null],
    [['CREATE TABLE t (a strange)'], null],
  ])('%j', (statements, expected) => expect(after(...statements)).toBe(expected));

  test.each([
    ['REPLACE INTO tools.sums (n) SELECT COUNT(*) FROM t', 'tools.sums'],
    ['INSERT LOW_PRIORITY IGNORE t SET a = (SELECT 1 FROM u)', 'shop.t'],
    ["LOAD DATA INFILE 'u' REPLACE INTO TABLE `t` (a)", 'shop.t'],
    ['WITH c AS (SELECT 1 FROM u) UPDATE t SET a = 1 ORDER BY a, b', 'shop.t'],
    ['UPDATE (t AS u, u t) LEFT JOIN (SELECT 1 FROM w) d ON f(1, 2) JOIN o.v USING (a) SET u.a = f(t.a, 1), o.v.b = 2', 'shop.t o.v'],
    ['UPDATE t, u SET a = 1', 'shop.t shop.u'],
    ['DELETE FROM t WHERE a IN (SELECT a FROM u)', 'shop.t'],
    ['DELETE QUICK x.*, v FROM t PARTITION (p) x, u, v', 'shop.t shop.v'],
    ['DELETE FROM x USING u JOIN t x', 'shop.t'],
    ['SELECT `shop`.`f`(1)', ''],
  ])('finds what %s writes to', (sql, expected) => {
    const { names } = effectOf({ sql, database: 'shop', sqlMode: 0, serverCharset: 'latin1', isMariadb: false }, new Catalog(false));
    expect(names.map(({ schema, table }) => `${schema}.${table}`).join(' ')).toBe(expected);
  });
});

describe('GTIDs', () => {
  const uuid = '3e11fa47-71ca-11e1-9e33-c80aa9429562';

  test("joins MySQL's ranges, and keeps tags apart", () => {
    const set = new GtidSet(`${uuid.toUpperCase()}:1-3:5:blue:1,\n${uuid}:4`);
    expect(String(set)).toBe(`${uuid}:1-5:blue:1-1`);
    expect([`${uuid}:2-5`, `${uuid}:6`, `${uuid}:blue:2`, ''].map((text) => set.contains(new GtidSet(text)))).toEqual([
      true,
      false,
      false,
      true,
    ]);
  });

  test("keeps the last transaction of each of MariaDB's domains", () => {
    expect(String(new GtidSet('0-2-18446744073709551615,0-1-5,1-1-7'))).toBe('0-2-18446744073709551615,1-1-7');
  });

  test('refuses an offset that could become part of a statement', () => {
    expect(() => debeziumMysqlSource.checkOffset!({}, {}, { file: 'bin.1', pos: 4, gtids: "0-1-1'" })).toThrow('expected GTIDs');
  });
});

describe('options', () => {
  const config = {
    'database.hostname': 'localhost',
    'database.user': 'cdc',
    'database.server.id': '7',
    'topic.prefix': 'db',
    'schema.history.internal.kafka.bootstrap.servers': 'localhost:9092',
    'schema.history.internal.kafka.topic': 'history',
  };

  test("translates the names of Debezium 1 and of the driver, and ignores leftovers beside today's", () => {
    const older = {
      'database.hostname': 'localhost',
      'database.user': 'cdc',
      'database.server.name': 'old',
      'database.useSSL': 'true',
      'database.history.kafka.bootstrap.servers': 'localhost:9093',
      'database.history.kafka.topic': 'old-history',
      'database.history.store.only.monitored.tables.ddl': 'true',
      'database.history.consumer.client.id': 'reader',
    };
    const read = (given) => {
      enforceRules(debeziumMysqlSource, given);
      const { options, historyClients, storesOnlyCaptured } = new Setup(
        readOptions(debeziumMysqlSource.options, given),
        given,
        'mysql',
        null,
      );
      return [
        options['schema.history.internal.kafka.topic'],
        options['database.ssl.mode'],
        storesOnlyCaptured,
        historyClients.consumer.clientId,
      ];
    };
    expect(read(older)).toEqual(['old-history', 'required', true, 'reader']);
    expect(read({ ...older, ...config, 'database.useSSL': 'false' })).toEqual(['history', 'preferred', false, undefined]);
  });

  test('takes choices in any case', () => {
    expect(readOptions(debeziumMysqlSource.options, { ...config, 'snapshot.mode': 'NO_DATA' })['snapshot.mode']).toBe('NO_DATA');
  });

  test('rejects an invalid signal topic only if its channel is enabled', () => {
    const validate = (topic: string, channels: string) => () =>
      enforceRules(debeziumMysqlSource, {
        ...config,
        'signal.kafka.bootstrap.servers': 'localhost:9092',
        'signal.kafka.topic': topic,
        'signal.enabled.channels': channels,
      });
    for (const topic of ['my signals', 'a,b', '.', '..', 'a'.repeat(250)]) {
      expect(validate(topic, 'kafka')).toThrow(`signal.kafka.topic=${topic}: expected a topic name`);
      expect(validate(topic, 'source')).not.toThrow();
    }
    for (const topic of ['', 'Db_1.signal-topic', '...', 'a'.repeat(249)]) expect(validate(topic, 'kafka')).not.toThrow();
  });

  test.each([
    ['schema.history.internal.kafka.topic', 'db', 'Give the history a topic of its own'],
    ['schema.history.internal', 'io.debezium.storage.file.history.FileSchemaHistory', 'The history is kept in Kafka'],
    ['schema.history.internal.file.filename', 'history.dat', 'The history is kept in Kafka'],
    ['schema.include.list', 'shop', 'Use database.include.list'],
    ['column.exlude.list', 'shop.users.password', 'Check the spelling'],
    ['database.exclude.list', '(', 'cannot use the pattern'],
  ])('refuses %s=%s', (name, value, advice) => {
    expect(() => enforceRules(debeziumMysqlSource, { ...config, [name]: value })).toThrow(advice);
  });
});

test.each([
  ['timestamp NULL DEFAULT CURRENT_TIMESTAMP', null],
  ['timestamp(3) NULL DEFAULT NOW(3)', null],
  ['timestamp NOT NULL DEFAULT CURRENT_TIMESTAMP', '1970-01-01T00:00:00Z'],
  ["timestamp NULL DEFAULT '2020-01-02 03:04:05'", '2020-01-02T03:04:05Z'],
  ['datetime NULL DEFAULT CURRENT_TIMESTAMP', 0],
])('the schema of %s has the default %j', (definition, expected) => {
  const catalog = new Catalog(false);
  const sql = `CREATE TABLE t (a ${definition})`;
  catalog.apply(effectOf({ sql, database: 'shop', sqlMode: 0, serverCharset: 'latin1', isMariadb: false }, catalog));
  const [column] = catalog.tableOf({ schema: 'shop', table: 't' })!.columns;
  expect(capturedColumn(column, { 'time.precision.mode': 'adaptive_time_microseconds' }).schema.defaultValue).toBe(expected);
});
