/** What the sink needs from a database to follow the migrations of its source. Names of tables are quoted, and those of columns are not. */
import type { Capacity } from './capacity.js';
import type { Connection } from './dialect.js';

export interface Evolution {
  /** The table exists. */
  definitionsOf(connection: Connection, table: string): Promise<readonly ColumnDefinition[]>;
  /** The columns of each unique index, including the primary key. */
  uniqueKeysOf(connection: Connection, table: string): Promise<readonly (readonly string[])[]>;
  /** Whether an upsert succeeds without a unique index on its key, and then adds a row. */
  readonly upsertsWithoutIndex?: boolean;
  /** The statement that sets the primary key, if the database has one. */
  changeKey?(connection: Connection, table: string, columns: readonly string[], hasKey: boolean): Promise<string>;
  /** @param type from `definitionsOf` or `Dialect.columnType` */
  capacityOf(type: string): Capacity;
  /** The statements that convert a column with its values. Null if the database cannot do that. */
  changeType(connection: Connection, table: string, column: ColumnDefinition, change: TypeChange): Promise<readonly string[] | null>;
  /** The statements that drop NOT NULL. */
  allowNulls(connection: Connection, table: string, column: string): Promise<readonly string[]>;
  /** The statements that let one connection at a time change a table, which need not exist. `abort` replaces `release` after a failure. */
  lock(table: string): { readonly take: readonly string[]; readonly release: string; readonly abort: string };
  /** A statement that waits for the open transactions that have written to a table, if a DELETE passes over their rows. */
  waitForWriters?(table: string): string;
  /**
   * A query for the quoted names of the other tables in which a foreign key follows the deletes of the table in its parameter.
   * If a failed statement aborts a transaction, a second column must be `denied` for a table that the user may not read.
   */
  readonly cascadingTables?: string;
  /** The column whose NOT NULL has caused the error, if any. */
  requiredColumnOf(error: unknown): string | null;
  /** Whether the type of a column has refused a value. */
  isValueError(error: unknown): boolean;
  /** The column that such an error names. Without it, the column is found by the value that the error quotes. */
  refusingColumnOf?(error: Error): string | null;
}

export interface TypeChange {
  readonly type: string;
  readonly isKey: boolean;
}

export interface ColumnDefinition {
  readonly name: string;
  /** As the database writes it, such as `numeric(6,2)`. */
  readonly type: string;
  readonly capacity: Capacity;
  /** The expression of its default, if `changeType` needs it. */
  readonly fallback?: string | null;
  /** Whether it is part of the primary key. */
  readonly isKey?: boolean;
  /** No statement may write such a column. */
  readonly isComputed: boolean;
  /** `GENERATED ALWAYS AS IDENTITY`: an INSERT can write it with `OVERRIDING SYSTEM VALUE`, and an UPDATE cannot. */
  readonly isAlwaysIdentity?: boolean;
}
