/** The definitions of all tables at one place in the log. Only `apply` changes them, in the same way for the log and for the history. */
import { fullName, type TableName, type VacatedName, VacatedNames } from '@millrace/connect-sql/internal';
import type { Table } from './table.js';

export interface TableChange {
  readonly type: 'CREATE' | 'ALTER' | 'DROP';
  readonly name: TableName;
  /** The name before a RENAME. */
  readonly previous?: TableName | undefined;
  /** The table after LIKE. */
  readonly like?: TableName;
  readonly renamed?: Origin['columns'];
  /** Where each column of `table` has its values from, if the statement has edited the columns. */
  readonly sources?: readonly ColumnSource[];
  /** Null if the table is gone, or its definition is unknown from now on. */
  readonly table: Table | null;
}

export interface ColumnSource {
  /** Null for a new column. */
  readonly oldName: string | null;
  /** Whether the statement fills the column in existing rows, with a default or an expression. */
  readonly isComputed: boolean;
}

export interface DatabaseChange {
  readonly name: string;
  /** Null if the database is dropped. */
  readonly charset: string | null;
}

/** The names that a table and its columns have had. */
export interface Origin {
  readonly tables: readonly TableName[];
  readonly columns: readonly (readonly [current: string, former: string])[];
}

export interface OriginChange {
  readonly name: TableName;
  readonly origin: Origin | null;
}

interface Database {
  charset: string | null;
  readonly tables: Map<string, Table>;
  readonly origins: Map<string, Origin>;
  /** The columns that each table has lost. A copy may still have their values. */
  readonly lostColumns: Map<string, string[]>;
}

export interface SchemaChange {
  readonly origins?: readonly OriginChange[] | undefined;
  readonly database?: DatabaseChange;
  readonly tables: readonly TableChange[];
}

const MAX_LOST_COLUMNS = 1_000;

export class Catalog {
  readonly #foldsNames: boolean;
  readonly #databases = new Map<string, Database>();
  readonly #vacated = new VacatedNames();

  /** @param foldsNames whether the server has `lower_case_table_names` */
  constructor(foldsNames: boolean) {
    this.#foldsNames = foldsNames;
  }

  get names(): TableName[] {
    return [...this.#databases].flatMap(([schema, { tables }]) => Array.from(tables.keys(), (table) => ({ schema, table })));
  }

  get vacated(): VacatedName[] {
    return this.#vacated.all;
  }

  folded(name: string): string {
    return this.#foldsNames ? name.toLowerCase() : name;
  }

  tableOf({ schema, table }: TableName): Table | null {
    return this.#databases.get(this.folded(schema))?.tables.get(this.folded(table)) ?? null;
  }

  originOf({ schema, table }: TableName): Origin | null {
    return this.#databases.get(this.folded(schema))?.origins.get(this.folded(table)) ?? null;
  }

  hasHadColumn(name: TableName, column: string): boolean {
    const lost = this.#databases.get(this.folded(name.schema))?.lostColumns.get(this.folded(name.table)) ?? [];
    return lost.includes(column) || this.tableOf(name)?.columns.some((one) => one.name === column) === true;
  }

  /** Whether a table had this name, and none has it now. */
  isVacated(name: TableName): boolean {
    return this.#vacated.has(this.folded(fullName(name)));
  }

  charsetOf(database: string): string | null {
    return this.#databases.get(this.folded(database))?.charset ?? null;
  }

  apply({ database, tables, origins = [] }: SchemaChange): void {
    if (database?.charset === null) this.#dropDatabase(this.folded(database.name));
    else if (database !== undefined) this.#open(database.name).charset = database.charset;
    for (const { name, origin } of origins)
      if (origin === null) this.#open(name.schema).origins.delete(this.folded(name.table));
      else this.#open(name.schema).origins.set(this.folded(name.table), origin);
    for (const change of tables) {
      const { name, previous, table } = change;
      this.#noteVacated(change);
      this.#noteLostColumns(name, table);
      for (const gone of [previous ?? name, name]) this.#databases.get(this.folded(gone.schema))?.tables.delete(this.folded(gone.table));
      if (table !== null) this.#open(name.schema).tables.set(this.folded(name.table), table);
    }
  }

  #dropDatabase(schema: string): void {
    for (const name of this.names) if (name.schema === schema) this.#vacated.add(fullName(name), null);
    this.#databases.delete(schema);
  }

  #noteVacated({ type, name, previous = name }: TableChange): void {
    const isLeft = type === 'DROP' || fullName(previous) !== fullName(name);
    const successor = type === 'DROP' ? null : this.folded(fullName(name));
    if (isLeft && this.tableOf(previous) !== null) this.#vacated.add(this.folded(fullName(previous)), successor);
    if (type !== 'DROP') this.#vacated.delete(this.folded(fullName(name)));
  }

  #noteLostColumns(name: TableName, table: Table | null): void {
    const lostColumns = this.#databases.get(this.folded(name.schema))?.lostColumns;
    const key = this.folded(name.table);
    if (table === null) lostColumns?.delete(key);
    if (table === null || lostColumns === undefined) return;
    const kept = new Set(table.columns.map((column) => column.name));
    const lost = this.tableOf(name)?.columns.flatMap((column) => (kept.has(column.name) ? [] : column.name)) ?? [];
    if (lost.length > 0) lostColumns.set(key, [...(lostColumns.get(key) ?? []), ...lost].slice(-MAX_LOST_COLUMNS));
  }

  #open(database: string): Database {
    const name = this.folded(database);
    if (!this.#databases.has(name))
      this.#databases.set(name, { charset: null, tables: new Map(), origins: new Map(), lostColumns: new Map() });
    return this.#databases.get(name)!;
  }
}
