/** Compares change data capture from MariaDB with Debezium. Values are JSON without schemas, and all other options are the defaults. */
import { javaDebeziumMysql } from '@millrace/tests/compatibility/foreign-programs.js';
import { BinlogServer, missingServer } from '@millrace/tests/connect/binlog-server.js';
import { compareSources, countOf } from './source-comparison.js';

const count = countOf(process.argv[2]);
const jars = javaDebeziumMysql();
const missing = jars.missing ?? missingServer('mariadb');
if (missing !== null) throw new Error(missing);

const server = await BinlogServer.start('mariadb', ['--innodb-buffer-pool-size=512M']);
let runs = 0;
try {
  await server.sql('CREATE DATABASE shop; USE shop');
  await compareSources(count, jars.classPath, async (changes, bootstrapServers) => {
    const table = `orders${++runs}`;
    await server.sql(
      `CREATE TABLE ${table} (id bigint PRIMARY KEY, customer varchar(40), total decimal(12,2), at datetime(3)); INSERT INTO ${table} (id) VALUES (0)`,
    );
    const source = {
      ...server.options,
      'database.server.id': String(100 + runs),
      'table.include.list': `shop.${table}`,
      'schema.history.internal.kafka.bootstrap.servers': bootstrapServers,
      'schema.history.internal.kafka.topic': `history${runs}`,
      'key.converter': 'org.apache.kafka.connect.json.JsonConverter',
      'key.converter.schemas.enable': 'false',
      'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
      'value.converter.schemas.enable': 'false',
    };
    const insert = `INSERT INTO ${table} SELECT seq, CONCAT('customer ', seq % 997), seq + 0.25, FROM_UNIXTIME(seq) FROM seq_1_to_${changes}`;
    return { changes, table, source, commit: () => server.sql(insert) };
  });
} finally {
  await server.remove();
}
