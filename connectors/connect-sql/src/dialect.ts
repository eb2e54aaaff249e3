/** Everything that differs between databases. The source and the sink write standard SQL around it. */
import type { Socket } from 'node:net';
import type { Data, Schema } from '@millrace/connect';
import type { Cell } from './cells.js';
import type { Evolution } from './evolution.js';
import type { OpenWrites } from './open-writes.js';
import type { TableName } from './table-filter.js';

export interface Dialect {
  /** What follows `jdbc:` in its URLs. A connector for several databases needs it. */
  readonly schemes?: readonly string[];
  /** Returns the place of the database for messages, without a password. @throws Error that says what is wrong with the URL */
  locate(url: string): string;
  /** The session must be in UTC, and commit each statement outside of a transaction. */
  connect(login: Login): Promise<Connection>;
  /** Whether the same call may succeed later, on a new connection. */
  isTemporary(error: unknown): boolean;
  /** Whether an operator must act, and any other record would fail too: a missing right, or a damaged table. */
  isSystemFailure?(error: unknown): boolean;
  isMissingTable(error: unknown): boolean;
  /** Whether the error comes from a pooler that allows only single statements. */
  forbidsTransactions?(error: unknown): boolean;
  /** A name in SQL, from its parts. */
  quoted(...names: readonly string[]): string;
  /** The name that the database makes of one without quotes. Default: the same. */
  unquoted?(name: string): string;
  /** Text as the default of a new column for this cell. Without it, such columns get no default. */
  literal?(text: string, cell: Cell): string;
  /** The end of a SELECT that must see the latest rows, if a transaction otherwise reads from a snapshot. */
  readonly forUpdate?: string;
  /** Two names mean the same column if this returns the same text for them. */
  folded(name: string): string;
  /** @param position from 1 */
  placeholder(position: number): string;
  /** Whether a database has several schemas, so that the name of a table can include one. */
  readonly hasSchemas: boolean;
  /** An expression for the time of the database, in seconds since the epoch. */
  readonly now: string;
  /** A query for all tables of users. Its columns are `table_schema`, the name, and a type that is `VIEW` for views. */
  readonly tables: string;
  /** The same for the other databases of the server, if a connection can read them. Their names are in `table_schema`. */
  readonly otherTables?: string;
  /** An expression for the name of the database, if it has schemas. */
  readonly catalog?: string;
  /** A query for the names in a primary key, in order. Its parameters are table and schema. */
  readonly primaryKey: string;
  /** A query that finds a row if triggers or cascades of a table run only at the end of a statement. Its parameter is the quoted name. */
  readonly lateEffects?: string;
  /** A database needs it if several transactions can write at once. Otherwise its source misses rows that commit late. */
  readonly openWrites?: OpenWrites;
  /** @internal Whether the URL asks for null in place of a value that its schema cannot hold. */
  allowsNullForInvalid?(url: string): boolean;
  /** @internal Whether a quoted table is the one from which a source for change data capture with this header has read. */
  isOrigin?(connection: Connection, table: string, origin: string, source: TableName): Promise<boolean>;
  /** The type of a new column for this cell. @param key all cells of the key, which share the size of an index */
  columnType(cell: Cell, isKey: boolean, key?: readonly Cell[]): string;
  /** The end of an INSERT that makes it update the other columns if the key exists. All names are quoted. */
  onConflict(keys: readonly string[], others: readonly string[]): string;
  /** Without it, the sink only adds columns, and does not notice one that rounds values. */
  readonly evolution?: Evolution;
}

export interface Login {
  readonly url: string;
  /** Null: the one in the URL. */
  readonly user: string | null;
  readonly password: string | null;
  /** True for a source, which must not create a database. */
  readonly isReadOnly: boolean;
  /**
   * Returns a new socket for the driver, which must call its `connect(port, host)`. If a dialect uses it, tasks notice a silent server,
   * and can give up a statement. Its `isTemporary` must then accept the code ETIMEDOUT.
   */
  readonly createSocket?: () => Socket;
}

/** Runs one statement at a time, and rejects with the errors of the driver. */
export interface Connection {
  /** The end of CREATE TABLE, which can depend on the server. */
  readonly tableOptions?: string;
  /** Whether `query` can be called before earlier calls have ended. After an error, the rest of a transaction must fail. */
  readonly isPipelined?: boolean;
  /** The statement after BEGIN that makes the server end the transaction if its client is gone. */
  readonly limitTransaction?: string;
  /** Null if the connection has no session of its own, as behind a pooler. */
  identify?(): Promise<ServerSession | null>;
  /** The columns of a query, if the catalog knows more about them than its result. */
  describe?(sql: string): Promise<readonly Column[]>;
  query(sql: string, parameters?: readonly unknown[]): Promise<Result>;
  /** Yields a result of any size in parts of 1 to `maxRows` rows. Close the connection if you do not read them all. */
  stream(sql: string, parameters: readonly unknown[], maxRows: number): AsyncIterable<Result>;
  /** Like `stream`, for a caller that reads all parts at once. A dialect has it if that takes fewer round trips. */
  scan?(sql: string, parameters: readonly unknown[], maxRows: number): AsyncIterable<Result>;
  /** Rolls back an open transaction. Never rejects. */
  close(): Promise<void>;
}

/** The server's side of a connection. `other` has the same user, but may lead to another server, where both methods must do nothing. */
export interface ServerSession {
  /** Whether the server knows that the session has ended, or waits for its client. */
  isIdle(other: Connection): Promise<boolean>;
  /** Ends the session if it still exists, which rolls back its transaction. */
  end(other: Connection): Promise<void>;
}

/** Values as the driver has them, in the order of the columns. Dates and times are text. */
export type Row = readonly (null | string | number | bigint | Uint8Array)[];

export interface Result {
  readonly columns: readonly Column[];
  readonly rows: readonly Row[];
}

export interface Column {
  readonly name: string;
  /** Always optional, so that adding or removing a column is a compatible change. */
  readonly schema: Schema;
  /** The number of digits, if the column has decimals. */
  readonly precision?: number;
  /** Whether the column is known to have no nulls. */
  readonly isRequired?: boolean;
  /** How the column differs for the JDBC driver. `numeric.mapping` of Confluent's source passes over what that calls DECIMAL. */
  readonly jdbc?: Partial<Pick<Column, 'schema' | 'read'>> & { readonly isDecimal?: boolean };
  /** Must not throw. It returns a value that does not fit the schema as it is, so that `errors.tolerance` applies in the converter. */
  read(value: NonNullable<Row[number]>): Data;
  /** Says what `read` loses of a value that does not become null, if anything. */
  lossOf?(value: NonNullable<Row[number]>): string | null;
  /** Returns the parameter that stores a cell in this column. The cell is not null. */
  write(cell: Cell): unknown;
}

/** @param from the SQL after FROM */
export async function columnsOf(connection: Connection, from: string): Promise<readonly Column[]> {
  const sql = `SELECT * FROM ${from} t LIMIT 0`;
  return connection.describe?.(sql) ?? (await connection.query(sql)).columns;
}

/** A name in standard SQL. */
export function quoted(...names: readonly string[]): string {
  return names.map((name) => `"${name.replaceAll('"', '""')}"`).join('.');
}

/** `Dialect.onConflict` of PostgreSQL and SQLite. */
export function onConflict(keys: readonly string[], others: readonly string[]): string {
  const action = others.length === 0 ? 'NOTHING' : `UPDATE SET ${others.map((name) => `${name} = EXCLUDED.${name}`).join(', ')}`;
  return `ON CONFLICT (${keys.join(', ')}) DO ${action}`;
}

/** A batch ends with the row that reaches this size. */
export const MAX_BATCH_BYTES: number = 16 << 20;

export function sizeOfRow(row: Row): number {
  let bytes = 0;
  for (const value of row) bytes += 8 + (typeof value === 'string' || value instanceof Uint8Array ? Buffer.byteLength(value) : 0);
  return bytes;
}

/** Groups the rows of a driver that yields them one by one. No batch is empty. */
export async function* inBatches(rows: AsyncIterable<Row> | Iterable<Row>, maxRows: number): AsyncGenerator<Row[]> {
  const batch: Row[] = [];
  let bytes = 0;
  for await (const row of rows) {
    bytes += sizeOfRow(row);
    if (batch.push(row) < maxRows && bytes < MAX_BATCH_BYTES) continue;
    bytes = 0;
    yield batch.splice(0);
  }
  if (batch.length > 0) yield batch;
}
