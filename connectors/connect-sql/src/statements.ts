/**
 * The statements for changes, in the order of the changes. Foreign keys, unique indexes and triggers tie rows to each other, so only
 * neighbours share a statement, and no change is dropped for a later one.
 */
import { documentOf } from './cells.js';
import type { Column } from './dialect.js';
import { keyText, type Cells, type RowChange } from './row-changes.js';
import { fitted } from './sink-cells.js';
import type { Target, TargetTable } from './target-table.js';

export interface Statement {
  readonly sql: string;
  readonly parameters: readonly unknown[];
  /** Of a query: returns the statements that depend on whether it has found a row. */
  readonly next?: (isFound: boolean) => readonly Statement[];
}

export interface TableChange extends RowChange {
  readonly table: TargetTable;
}

/** SQLite has the lowest limits: 32,766 parameters, and expressions that are 1,000 levels deep. */
const MAX_PARAMETERS = 32_766;
const MAX_DELETIONS = 250;

/** The tables must be prepared. @throws Error if a change does not fit its table */
export function statementsOf(changes: readonly TableChange[], target: Target): Statement[] {
  const runs: Run[] = [];
  for (const change of changes) if (runs.at(-1)?.add(change) !== true) runs.push(new Run(change, target));
  return runs.flatMap((run) => run.statements());
}

/** Neighbours with the same table, action and fields. */
class Run {
  readonly #first: TableChange;
  readonly #target: Target;
  readonly #action: string;
  readonly #rows: Cells[];
  readonly #keys: readonly string[];
  readonly #fields: readonly string[];
  /** The fields outside the key that have a column of their own. */
  readonly #others: string[] = [];
  readonly #columns = new Map<string, Column>();
  /** Pairs of fields that the database takes for one column, such as `id` and `ID`. */
  readonly #twins: [string, string][] = [];
  /** An upsert can write a row only once. */
  readonly #written = new Set<string>();
  readonly #parameters: unknown[] = [];

  constructor(first: TableChange, target: Target) {
    const { key, row, table } = first;
    this.#first = first;
    this.#target = target;
    this.#action = row === null ? 'delete' : target.settings['insert.mode'];
    this.#rows = [row ?? key];
    this.#keys = [...key.keys()];
    this.#fields = [...(row ?? key).keys()];
    this.#written.add(keyText(key));
    const owners = new Map<Column, string>();
    for (const field of new Set([...this.#keys, ...this.#fields])) {
      const column = table.columnOf(field);
      if (column === undefined) continue;
      this.#columns.set(field, column);
      if (owners.has(column)) this.#twins.push([owners.get(column)!, field]);
      else if (!key.has(field)) this.#others.push(field);
      owners.set(column, field);
    }
  }

  /** False if the change needs another statement. */
  add(change: TableChange): boolean {
    const { key, row, table } = change;
    const limit = Math.min(row === null ? MAX_DELETIONS : MAX_PARAMETERS / row.size, this.#target.settings['batch.size']);
    if (table !== this.#first.table || (row === null) !== (this.#action === 'delete') || this.#action === 'update') return false;
    if (!table.isBatchable || this.#rows.length + 1 > limit || !isWhole(change) || !isWhole(this.#first)) return false;
    if (!hasExactly(key, this.#keys) || !hasExactly(row ?? key, this.#fields)) return false;
    if (this.#action === 'upsert' && this.#written.add(keyText(key)).size === this.#rows.length) return false;
    this.#rows.push(row ?? key);
    return true;
  }

  statements(): Statement[] {
    const { table, formerKey, unchanged, isNew, key } = this.#first;
    if (this.#action === 'delete') return table.exists ? [this.#delete(this.#rows)] : [];
    for (const [one, other] of this.#twins)
      if (this.#rows.some((row) => documentOf(row.get(one)!) !== documentOf(row.get(other)!)))
        throw new Error(`the fields ${one} and ${other} are one column, but have different values. Rename one`);
    if (this.#keys.length + this.#others.length === 0) throw new Error('the record has no field that can be a column');
    if (this.#action === 'update') return this.#update(this.#others, key);
    if (formerKey !== undefined) return [this.#move(formerKey), ...this.#upsertPart()];
    if (unchanged.length > 0 && isNew) return [this.#updateOrRefuse()];
    return unchanged.length > 0 && this.#action === 'upsert' ? this.#upsertPart() : [this.#insert()];
  }

  #insert(): Statement {
    const ending = this.#action === 'upsert' ? this.#target.dialect.onConflict(this.#names(this.#keys), this.#names(this.#others)) : '';
    return this.#statement(`${this.#into()} VALUES ${this.#rows.map((row) => `(${this.#values(row)})`).join()} ${ending}`);
  }

  /** An upsert would check NOT NULL for the columns that it leaves out, even if the row exists. */
  #upsertPart(): Statement[] {
    const { table, key } = this.#first;
    const update = this.#update(this.#others, key);
    // MySQL checks that even for a SELECT without rows. The form below is for a pipeline, because it waits for no result.
    if (this.#target.connection.isPipelined !== true) return [this.#find((isFound) => (isFound ? update : [this.#insert()]))];
    const select = `SELECT ${this.#values(this.#rows[0]!)} FROM (SELECT 1) t`;
    return [
      ...update,
      this.#statement(`${this.#into()} ${select} WHERE NOT EXISTS (SELECT 1 FROM ${table.name} WHERE ${this.#match(key)})`),
    ];
  }

  /** The new key exists if the records come a second time. The database can also take both keys for equal. */
  #move(formerKey: Cells): Statement {
    const { table, key } = this.#first;
    return {
      ...this.#statement(`SELECT 1 FROM ${table.name} WHERE ${this.#match(key)} AND NOT ${this.#match(formerKey)}`),
      next: (isFound) => (isFound ? [this.#delete([formerKey])] : this.#update([...this.#keys, ...this.#others], formerKey)),
    };
  }

  #updateOrRefuse(): Statement {
    const { key, unchanged } = this.#first;
    const next = (isFound: boolean): Statement[] => {
      if (isFound && this.#action === 'upsert') return this.#update(this.#others, key);
      throw new Error(
        `the key has changed, and the record lacks the large value of ${unchanged.join(', ')}. Copy this row yourself, and set REPLICA IDENTITY FULL for the source table`,
      );
    };
    return this.#find(next);
  }

  #find(next: (isFound: boolean) => Statement[]): Statement {
    const { table, key } = this.#first;
    return { ...this.#statement(`SELECT 1 FROM ${table.name} WHERE ${this.#match(key)} LIMIT 1`), next };
  }

  #update(fields: readonly string[], key: Cells): Statement[] {
    if (fields.length === 0) return [];
    return [
      this.#statement(`UPDATE ${this.#first.table.name} SET ${this.#pairs(this.#rows[0]!, fields).join(', ')} WHERE ${this.#match(key)}`),
    ];
  }

  #delete(keys: readonly Cells[]): Statement {
    return this.#statement(`DELETE FROM ${this.#first.table.name} WHERE ${keys.map((key) => this.#match(key)).join(' OR ')}`);
  }

  #into(): string {
    return `INSERT INTO ${this.#first.table.name} (${this.#names([...this.#keys, ...this.#others]).join(', ')})`;
  }

  #values(row: Cells): string {
    return [...this.#keys, ...this.#others].map((field) => this.#bind(row, field)).join();
  }

  #match(key: Cells): string {
    return this.#keys.length === 0 ? 'TRUE' : `(${this.#pairs(key, this.#keys).join(' AND ')})`;
  }

  #pairs(row: Cells, fields: readonly string[]): string[] {
    return this.#names(fields).map((name, index) => `${name} = ${this.#bind(row, fields[index]!)}`);
  }

  #names(fields: readonly string[]): string[] {
    return fields.map((field) => this.#target.dialect.quoted(this.#columnOf(field).name));
  }

  #bind(row: Cells, field: string): string {
    const [cell, column] = [row.get(field)!, this.#columnOf(field)];
    const parameter = cell.value === null ? null : column.write(fitted(cell, column, this.#target.settings));
    return this.#target.dialect.placeholder(this.#parameters.push(parameter));
  }

  #columnOf(field: string): Column {
    const column = this.#columns.get(field);
    if (column === undefined) throw new Error(`the table has no column ${field}`);
    return column;
  }

  /** Takes the parameters that were bound for this text. */
  #statement(sql: string): Statement {
    return { sql, parameters: this.#parameters.splice(0) };
  }
}

function isWhole({ unchanged, formerKey }: RowChange): boolean {
  return unchanged.length === 0 && formerKey === undefined;
}

function hasExactly(cells: Cells, fields: readonly string[]): boolean {
  return cells.size === fields.length && fields.every((field) => cells.has(field));
}
