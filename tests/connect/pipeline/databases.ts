/** The servers of the pipeline behind one interface. Each seed gets a schema in PostgreSQL and a database in the others. */
import { expect } from 'vitest';
import { BinlogServer, type Flavor } from '../binlog-server.js';
import { PostgresServer } from '../postgres-server.js';
import type { Column, Dialect } from './application.js';

export interface Database {
  readonly dialect: Dialect;
  /** Returns the rows of a query, and throws for any statement that fails. */
  query(sql: string): Promise<Record<string, unknown>[]>;
  /** Creates a schema, and makes it the current one. */
  use(schema: string): Promise<void>;
  drop(schema: string): Promise<void>;
  close(): Promise<void>;
}

export interface Server {
  open(): Promise<Database>;
  source(schema: string, seed: number, bootstrapServers: string): Record<string, string>;
  /** @param table a placeholder of `table.name.format` */
  sink(schema: string, table: string): Record<string, string>;
  remove(): Promise<void>;
}

export async function startPostgres(): Promise<Server> {
  const server = await PostgresServer.start();
  const { 'connection.url': url, ...address } = server.options('postgres');
  const debezium = { 'connector.class': 'io.debezium.connector.postgresql.PostgresConnector', 'plugin.name': 'pgoutput' };
  return {
    async open() {
      const client = await server.connect();
      const query = async (text) => [await client.query({ text, types: { getTypeParser: () => String } })].flat().at(-1).rows;
      return {
        dialect: 'postgres',
        query,
        use: (schema) => query(`CREATE SCHEMA ${schema}; SET search_path = ${schema}`),
        async drop(schema) {
          const slots = `SELECT CASE WHEN NOT active THEN pg_drop_replication_slot(slot_name) END FROM pg_replication_slots WHERE slot_name = '${schema}'`;
          await expect.poll(() => query(slots)).toEqual([]);
          await query(`DROP SCHEMA ${schema} CASCADE; DROP PUBLICATION IF EXISTS ${schema}`);
        },
        close: () => client.end(),
      };
    },
    source: (schema, seed) => ({
      ...address,
      ...(seed % 3 === 0 ? { 'connector.class': 'PostgresCdcSource' } : debezium),
      'schema.include.list': schema,
      'slot.name': schema,
      'slot.retry.delay.ms': '100',
      'slot.max.retries': '600',
      'publication.name': schema,
      'publication.autocreate.mode': 'filtered',
      'status.update.interval.ms': '300',
      // The task then sees DDL in the catalog while older changes still wait in the log.
      ...(seed % 8 >= 6 && { 'max.batch.size': '1' }),
    }),
    sink: (schema, table) => ({ 'connector.class': 'PostgresSink', 'connection.url': url, 'table.name.format': `${schema}.${table}` }),
    remove: () => server.remove(),
  };
}

export async function startMysql(flavor: Flavor): Promise<Server> {
  const server = await BinlogServer.start(flavor);
  return {
    async open() {
      const connection = await server.connect();
      const query = async (text) => (await connection.query(text))[0];
      await query("SET sql_mode = 'STRICT_ALL_TABLES'");
      return {
        dialect: 'mysql',
        query,
        use: (schema) => query(`CREATE DATABASE ${schema}; USE ${schema}`),
        drop: (schema) => query(`DROP DATABASE ${schema}`),
        close: () => connection.end(),
      };
    },
    source: (schema, seed, bootstrapServers) => ({
      ...server.options,
      'database.server.id': String(1_000 + (seed % 1_000_000)),
      'database.include.list': schema,
      'table.exclude.list': '.*[.]hidden_.*',
      'cascade.snapshot.max.rows': seed % 3 === 0 ? '2' : '1000',
      'include.schema.changes': 'false',
      'schema.history.internal.kafka.bootstrap.servers': bootstrapServers,
      'schema.history.internal.kafka.topic': `${schema}-history`,
    }),
    sink: (schema, table) => ({
      'table.name.format': table,
      'connector.class': 'MySqlSink',
      'connection.url': `jdbc:mysql://127.0.0.1:${server.port}/${schema}`,
      'connection.user': 'app',
      'connection.password': 'secret',
    }),
    remove: () => server.remove(),
  };
}

/** A value in a form that depends neither on the server nor on how wide its column is. */
export function comparable(value, { type }: Column): string | null {
  if (value === null || value === undefined) return null;
  const text = String(value);
  if (type === 'real') return String(Math.fround(Number(text)));
  if (type === 'double') return String(Number(text));
  if (type === 'flag') return String(['t', 'true', '1'].includes(text));
  if (type === 'name' || type === 'text' || type === 'enum') return text;
  const trimmed = text.includes('.') ? text.replace(/\.?0*$/, '') : text;
  return trimmed.replace(' 00:00:00', '');
}
