/** A real database with its source and sink, which a test can drive without a worker. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  type Config,
  type Data,
  type OptionTable,
  type Schema,
  schemaOf,
  type SinkConnector,
  type SinkRecord,
  type SourceConnector,
  type SourceContext,
  type SourcePosition,
  type SourceRecord,
  structOf,
} from '@millrace/connect';
import { readOptions } from '@millrace/connect/internal';
import { mysqlSink, mysqlSource } from '@millrace/connect-mysql';
import { mysqlDialect } from '@millrace/connect-mysql/internal';
import { postgresSink, postgresSource } from '@millrace/connect-postgres';
import { postgresDialect } from '@millrace/connect-postgres/internal';
import type { Connection, Dialect } from '@millrace/connect-sql';
import { sqliteSink, sqliteSource } from '@millrace/connect-sqlite';
import { sqliteDialect } from '@millrace/connect-sqlite/internal';
import { onTestFinished } from 'vitest';
import { MariadbServer } from './mariadb-server.js';
import { openSink, silentPlatform, type OpenedSink } from './opened-sink.js';
import { PostgresServer } from './postgres-server.js';

export interface Database {
  readonly url: string;
  readonly dialect: Dialect;
  readonly source: SourceConnector;
  readonly sink: SinkConnector;
  readonly server: Pick<PostgresServer, 'kill' | 'run' | 'remove'>;
}

export async function startPostgres(): Promise<Database> {
  const server = await PostgresServer.start();
  return {
    url: server.options('postgres')['connection.url']!,
    dialect: postgresDialect,
    source: postgresSource,
    sink: postgresSink,
    server,
  };
}

export async function startMariadb(flags: readonly string[] = []): Promise<Database> {
  const server = await MariadbServer.start(flags);
  return { url: server.url, dialect: mysqlDialect, source: mysqlSource, sink: mysqlSink, server };
}

/** SQLite has no server. It is away while another connection locks the file. */
export async function startSqlite(): Promise<Database> {
  const directory = mkdtempSync(join(tmpdir(), 'millrace-sqlite-'));
  const url = `jdbc:sqlite:${directory}/shop.db`;
  const lock = await open({ url, dialect: sqliteDialect });
  await lock.query('PRAGMA busy_timeout = 300000');
  const server = {
    kill: async () => void (await lock.query('BEGIN EXCLUSIVE')),
    run: async () => void (await lock.query('ROLLBACK')),
    async remove() {
      await lock.close();
      // The driver keeps the file open until its statements are collected, and Windows removes no such file.
      if (process.platform !== 'win32') rmSync(directory, { recursive: true });
    },
  };
  return { url, dialect: sqliteDialect, source: sqliteSource, sink: sqliteSink, server };
}

export function open({ url, dialect }: Pick<Database, 'url' | 'dialect'>): Promise<Connection> {
  return dialect.connect({ url, user: null, password: null, isReadOnly: false });
}

/** Returns the rows of the last statement, such as `1|one|null`. */
export async function sql(database: Database, ...statements: readonly string[]): Promise<string[]> {
  const connection = await open(database);
  try {
    for (const statement of statements.slice(0, -1)) await connection.query(statement);
    return (await connection.query(statements.at(-1)!)).rows.map((row) => row.map(String).join('|'));
  } finally {
    await connection.close();
  }
}

export interface DrivenSource {
  /** Runs the source until its next wait, and returns its records. */
  poll(afterBatch?: (batch: readonly SourceRecord[]) => Promise<unknown>): Promise<SourceRecord[]>;
  /** The milliseconds of all waits so far. */
  readonly waits: number[];
}

export function driveSource(
  { source, url }: Database,
  config: Config,
  offset: SourcePosition | null | ((partition: SourcePosition) => SourcePosition | null) = null,
  more: Partial<SourceContext<OptionTable>> = {},
): DrivenSource {
  const stopping = new AbortController();
  const waits: number[] = [];
  let onWait = (_: null): void => {};
  let wake = (): void => {};
  const sleep = async (ms: number): Promise<void> => {
    if (ms === 0) return;
    waits.push(ms);
    onWait(null);
    await new Promise<void>((resolve) => (wake = resolve));
  };
  const context: Partial<SourceContext<OptionTable>> = {
    options: readOptions(source.options, { 'connection.url': url, ...config }),
    config,
    platform: silentPlatform,
    logger: silentPlatform.logger,
    signal: stopping.signal,
    sleep,
    offsetOf: typeof offset === 'function' ? offset : () => offset,
    ...more,
  };
  const batches = source.read(context as SourceContext<OptionTable>)[Symbol.asyncIterator]();
  let next: ReturnType<typeof batches.next> | null = null;
  onTestFinished(async () => {
    stopping.abort();
    wake();
    await batches.return?.();
  });
  return {
    waits,
    async poll(afterBatch) {
      const records: SourceRecord[] = [];
      const waiting = new Promise<null>((resolve) => (onWait = resolve));
      for (wake(); ; next = null) {
        const batch = await Promise.race([(next ??= batches.next()), waiting]);
        if (batch === null || batch.done === true) return records;
        records.push(...batch.value);
        await afterBatch?.(batch.value);
      }
    },
  };
}

export interface DrivenSink extends OpenedSink {
  put(...records: readonly SinkRecord[]): Promise<void>;
}

export async function driveSink({ sink, url }: Database, table: string, config: Config = {}): Promise<DrivenSink> {
  const opened = await openSink(sink, { 'connection.url': url, 'table.name.format': table, ...config });
  return { ...opened, put: async (...records) => opened.task.put(records) };
}

/** A record without schemas, with the key `{ id }`. */
export function record(id: Data, value: Data, offset = 0): SinkRecord {
  return { topic: 'topic', partition: 0, offset, keySchema: null, key: { id }, valueSchema: null, value, timestamp: null, headers: [] };
}

/** A record with schemas, with the key `{ id }`. */
export function typedRecord(id: number, cells: Record<string, [Schema, Data]>): SinkRecord {
  const part = (index: number) => Object.fromEntries(Object.entries(cells).map(([name, cell]) => [name, cell[index]]));
  return { ...record(id, part(1)), keySchema: structOf({ id: schemaOf('int32') }), valueSchema: structOf(part(0)) };
}

/** An event of Debezium without schemas. */
export function event(op: string, id: Data, after: Data, headers: Record<string, Data> = {}): SinkRecord {
  const value = { op, before: op === 'd' ? { id } : null, after, source: { table: 'Origin' } };
  return { ...record(id, value), headers: Object.entries(headers).map(([key, value]) => ({ key, schema: null, value })) };
}

/** Gives an event the schema of an envelope, without which a sink creates no table for it. */
export function enveloped(change: SinkRecord): SinkRecord {
  return { ...change, valueSchema: structOf({}, { name: 'Origin.Envelope' }) };
}

/** Copies a table with source and sink, and returns the records. */
export async function copy(database: Database, from: string, to: string): Promise<SourceRecord[]> {
  const records = await driveSource(database, { mode: 'bulk', 'table.whitelist': from }).poll();
  const sink = await driveSink(database, to);
  await sink.put(...records.map((one) => ({ ...record(null, null), ...one, partition: 0 })));
  if (sink.skipped.length > 0) throw new Error(sink.skipped.join('\n'));
  return records;
}
