/** The dialect and the SQL connectors for SQLite. The driver has the API of `node:sqlite`, which Node.js 20 lacks, and locks files as other programs do. */
import type { SinkConnector, SourceConnector } from '@millrace/connect';
import { defineSqlSink, defineSqlSource, type Column, type Connection, type Dialect, type Login, type Row } from '@millrace/connect-sql';
import { inBatches, onConflict, quoted } from '@millrace/connect-sql/internal';
import { columnOf, columnType } from './columns.js';
import { evolution } from './evolution.js';
import { wholeStringsOf, withWholeStrings } from './whole-strings.js';

/** The driver blocks the event loop while it waits for a lock. After this time, the connector tries again later. */
const BUSY_TIMEOUT_MS = 20;
/** None of these is the fault of a record. The driver gives most errors no result code, only SQLite's text for it. */
const temporaryErrors =
  /^(?:Failed to [\w ]+: )?(?:database (?:\w+ )?is locked|database or disk is full|disk I\/O error|unable to open|attempt to write a readonly|locking protocol|out of memory|interrupted|database schema has changed)/;
const systemErrors =
  /^(?:Failed to [\w ]+: )?(?:database disk image is malformed|malformed database|file is not a database|access permission denied)/;
/** Only the garbage collector frees a statement, and it does not know their size. So they are reused. */
const MAX_STATEMENTS = 64;

/** For URLs such as `jdbc:sqlite:/var/lib/shop.db`. */
export const sqliteDialect: Dialect = {
  schemes: ['sqlite'],
  locate: pathOf,
  connect,
  isTemporary: (error) => temporaryErrors.test((error as Error).message),
  isSystemFailure: (error) => systemErrors.test((error as Error).message),
  isMissingTable: (error) => /^(?:Failed to [\w ]+: )?no such table/.test((error as Error).message),
  quoted,
  literal: (text) => `'${text.replaceAll("'", "''")}'`,
  folded: (name) => name.replace(/[A-Z]/g, (letter) => letter.toLowerCase()),
  placeholder: () => '?',
  hasSchemas: false,
  now: "unixepoch('subsec')",
  tables: `SELECT schema AS table_schema, name, upper(type) FROM pragma_table_list
    WHERE type IN ('table', 'view') AND name NOT GLOB 'sqlite_*'`,
  primaryKey: 'SELECT name FROM pragma_table_info(?, ?) WHERE pk > 0 ORDER BY pk',
  columnType,
  onConflict,
  evolution,
};

/** Polls tables or a query. It opens the file for reading only. */
export const sqliteSource: SourceConnector = defineSqlSource('millrace.sqlite.SqliteSourceConnector', sqliteDialect);
/** Writes records as rows. It creates the file if that is missing. */
export const sqliteSink: SinkConnector = defineSqlSink('millrace.sqlite.SqliteSinkConnector', sqliteDialect);

function pathOf(url: string): string {
  const path = /^(?:jdbc:)?sqlite:(?!:memory:|file:)([^?]+)$/.exec(url)?.[1];
  if (path === undefined) throw new Error('expected jdbc:sqlite:/path/of/file.db, without parameters');
  return path;
}

async function connect({ url, isReadOnly }: Login): Promise<Connection> {
  // Loaded on first use: most workers have no connector for SQLite.
  const { DatabaseSync } = (await import('@millrace/connect-sqlite/internal/driver')) as Pick<
    typeof import('@photostructure/sqlite'),
    'DatabaseSync'
  >;
  const database = new DatabaseSync(pathOf(url), { readOnly: isReadOnly, timeout: BUSY_TIMEOUT_MS, readBigInts: true, returnArrays: true });
  try {
    // A commit must be on disk before its offsets are committed. This also fails if the file is not a database.
    database.exec('PRAGMA synchronous = EXTRA');
  } catch (error) {
    database.close();
    throw error;
  }
  const statements = new Map<string, ReturnType<typeof database.prepare>>();
  const prepare: typeof database.prepare = (sql) => {
    if (statements.size > MAX_STATEMENTS) statements.clear();
    if (!statements.has(sql)) statements.set(sql, database.prepare(sql));
    return statements.get(sql)!;
  };
  let cursor: IterableIterator<Row> | undefined;
  const endReading = (): void => {
    cursor?.return?.();
    cursor = undefined;
    if (database.isTransaction) database.exec('ROLLBACK');
  };
  const columnsNow = (sql: string): Column[] => {
    // A connection notices a changed table only when a statement runs. The version keeps older statements out of use.
    const version = prepare('SELECT schema_version FROM pragma_schema_version, sqlite_schema LIMIT 1').all()[0]?.[0];
    return prepare(`${sql}\n-- ${String(version)}`)
      .columns()
      .map(columnOf);
  };
  return {
    async query(sql, parameters = []) {
      // Other databases allow this, and SQLite ends a transaction by itself after some errors.
      if (sql === 'ROLLBACK' && !database.isTransaction) return { columns: [], rows: [] };
      const statement = prepare(sql);
      const rows: Row[] = statement.all(...parameters);
      return { columns: statement.columns().map(columnOf), rows };
    },
    async describe(sql) {
      const statement = prepare(sql);
      // A statement notices a changed table only when it runs.
      statement.all();
      const required = prepare('SELECT 1 FROM pragma_table_info(?) WHERE name = ? AND "notnull"');
      return statement
        .columns()
        .map((one) => ({ ...columnOf(one), isRequired: required.all(one.table ?? '', one.column ?? '').length > 0 }));
    },
    async *stream(sql, parameters, maxRows) {
      // Under one read lock, the columns cannot change between the two statements.
      database.exec('BEGIN');
      try {
        const columns = columnsNow(sql);
        cursor = prepare(withWholeStrings(sql, columns.length)).iterate(...parameters);
        for await (const rows of inBatches(cursor, maxRows)) yield { columns, rows: rows.map(wholeStringsOf) };
      } finally {
        if (database.isOpen) endReading();
      }
    },
    async close() {
      // Without this, the file stays locked until all statements are freed.
      endReading();
      database.close();
    },
  };
}
