/** The definitions of all tables at one place in the log. Only `apply` changes them, in the same way for the log and for the history. */
import type { TableName } from '@millrace/connect-sql';
import type { Table } from './table.js';

export interface TableChange {
  readonly type: 'CREATE' | 'ALTER' | 'DROP';
  readonly name: TableName;
  /** The name before a RENAME. */
  readonly previous?: TableName | undefined;
  /** Null if the table is gone, or its definition is unknown from now on. */
  readonly table: Table | null;
}

export interface DatabaseChange {
  readonly name: string;
  /** Null if the database is dropped. */
  readonly charset: string | null;
}

export interface SchemaChange {
  readonly database?: DatabaseChange;
  readonly tables: readonly TableChange[];
}

export class Catalog {
  readonly #foldsNames: boolean;
  readonly #databases = new Map<string, { charset: string | null; readonly tables: Map<string, Table> }>();

  /** @param foldsNames whether the server has `lower_case_table_names` */
  constructor(foldsNames: boolean) {
    this.#foldsNames = foldsNames;
  }

  get names(): TableName[] {
    return [...this.#databases].flatMap(([schema, { tables }]) => Array.from(tables.keys(), (table) => ({ schema, table })));
  }

  folded(name: string): string {
    return this.#foldsNames ? name.toLowerCase() : name;
  }

  tableOf({ schema, table }: TableName): Table | null {
    return this.#databases.get(this.folded(schema))?.tables.get(this.folded(table)) ?? null;
  }

  charsetOf(database: string): string | null {
    return this.#databases.get(this.folded(database))?.charset ?? null;
  }

  apply({ database, tables }: SchemaChange): void {
    if (database?.charset === null) this.#databases.delete(this.folded(database.name));
    else if (database !== undefined) this.#open(database.name).charset = database.charset;
    for (const { name, previous, table } of tables) {
      for (const gone of [previous ?? name, name]) this.#databases.get(this.folded(gone.schema))?.tables.delete(this.folded(gone.table));
      if (table !== null) this.#open(name.schema).tables.set(this.folded(name.table), table);
    }
  }

  #open(database: string): { charset: string | null; readonly tables: Map<string, Table> } {
    const name = this.folded(database);
    if (!this.#databases.has(name)) this.#databases.set(name, { charset: null, tables: new Map() });
    return this.#databases.get(name)!;
  }
}
