/** A table of the sink: finds, creates and extends it. */
import {
  RetriableError,
  TableError,
  type DamageOptions,
  textOf,
  type SinkRecord,
  type TableProblem,
  type TopicLayout,
} from '@millrace/connect';
import { isDataObject, memberOf } from '@millrace/connect/internal';
import { scalarOf, type Cell } from './cells.js';
import type { ColumnNotes } from './column-notes.js';
import { ColumnReview } from './column-review.js';
import { columnsOf, type Column, type Dialect } from './dialect.js';
import type { ColumnDefinition } from './evolution.js';
import { eventOf, hasSchemas, skippingRemedy, type Cells } from './row-changes.js';
import { fitted, modelOf } from './sink-cells.js';
import type { SinkSettings } from './sink-options.js';
import type { TableChange } from './statements.js';
import { TableCutoffs } from './table-cutoffs.js';
import { TableKey } from './table-key.js';
import type { WatchedConnection } from './watched-connection.js';

export interface Target {
  readonly dialect: Dialect;
  readonly connection: WatchedConnection;
  readonly settings: SinkSettings;
  readonly notes: ColumnNotes;
  /** Whether other tasks may empty a table while this one writes to it. */
  readonly isShared: boolean;
  /** Whether even a single statement needs a transaction, so that it cannot commit after it was given up. */
  readonly avoidsAutocommit: boolean;
  layoutOf(topic: string): Promise<TopicLayout>;
  report(subject: string, reason: string | null): void;
  reportDamage(subject: string, reason: string, options?: DamageOptions): Promise<void>;
  onDefined(statement: string): void;
}

/** Whether a failure says nothing about the records, so that all of them are written again later. */
export function isInterruption(error: unknown, dialect: Dialect): boolean {
  return error instanceof RetriableError || dialect.isTemporary(error);
}

/** Only a dialect with `evolution` gives a definition. */
export type TargetColumn = Column & { readonly definition?: ColumnDefinition | undefined };

/** The quoted name. Null for a tombstone if the name is in the event before it. @throws Error if the record lacks a part of the name */
export function tableOf(record: SinkRecord, dialect: Dialect, settings: SinkSettings): string | null {
  const { 'table.name.format': format, flavor } = settings;
  if (record.value === null && format.includes('${source.')) return null;
  const name = format.replace(/\$\{(?:topic|source\.(\w+))\}/g, (whole, field: string | undefined) => {
    if (field === undefined) return flavor === 'debezium' ? record.topic.replaceAll('.', '_') : record.topic;
    const source = eventOf(record)?.['source'];
    const part = isDataObject(source) ? memberOf(source, field) : null;
    if (part === null) throw new Error(`the record has no value for ${whole}: expected an event of Debezium`);
    return textOf(part);
  });
  checkName(name);
  if (flavor === 'millrace')
    return dialect.quoted(...(dialect.hasSchemas ? name.split('.').slice(-2) : [name]).map((part) => nameOf(part, dialect, settings)));
  const parts = Array.from(
    name.matchAll(/"([^"]+)"|`([^`]+)`|[^.]+/g),
    ([part, one, other]) => one ?? other ?? nameOf(part, dialect, settings),
  );
  return dialect.quoted(...parts.slice(-2));
}

/** Names are quoted in any case, so that a record cannot add SQL. Without quotes they would differ only in case. */
function nameOf(name: string, dialect: Dialect, settings: SinkSettings): string {
  return settings['quote.sql.identifiers'] === 'never' ? (dialect.unquoted?.(name) ?? name) : name;
}

/** Databases take this character for the end of the statement. */
function checkName(name: string): void {
  if (name.includes('\0')) throw new Error(`the name ${JSON.stringify(name)} contains U+0000, which SQL does not allow. Rename it`);
}

export class TargetTable {
  /** Quoted. */
  readonly name: string;
  /** Whether one statement for several rows has the same effect as one for each. */
  isBatchable = true;
  /** Null unless rows are upserted into a database with `evolution`. */
  readonly key: TableKey | null;
  readonly cutoffs: TableCutoffs;
  readonly #target: Target;
  readonly #review: ColumnReview | null;
  /** By folded name. Null unless the table is known to exist. */
  #columns: Map<string, TargetColumn> | null = null;
  #uniqueKeys: readonly (readonly string[])[] = [];

  constructor(name: string, target: Target) {
    this.name = name;
    this.#target = target;
    this.cutoffs = new TableCutoffs(this, target);
    const { evolution } = target.dialect;
    this.#review = evolution === undefined ? null : new ColumnReview(this, target, evolution);
    this.key = evolution === undefined || target.settings['insert.mode'] !== 'upsert' ? null : new TableKey(this, target);
  }

  get exists(): boolean {
    return this.#columns !== null;
  }

  get keyColumns(): TargetColumn[] {
    return [...(this.#columns?.values() ?? [])].filter((column) => column.definition?.isKey === true);
  }

  /** Whether a unique index has exactly these fields. */
  hasUniqueIndex(fields: readonly string[]): boolean {
    return this.#uniqueKeysWithin(fields).some((columns) => columns.length === fields.length);
  }

  /** Whether an upsert would add a second row with this key. */
  needsSearch(key: Cells): boolean {
    return this.#target.dialect.evolution?.upsertsWithoutIndex === true && this.#uniqueKeysWithin([...key.keys()]).length === 0;
  }

  columnOf(field: string): TargetColumn | undefined {
    return this.columnNamed(this.#nameOf(field));
  }

  columnNamed(name: string): TargetColumn | undefined {
    return this.#columns?.get(this.#target.dialect.folded(name));
  }

  /** @param isOfTable false if other records of the table may not have the problem, so that `errors.tolerance=all` skips this one */
  errorOf(problem: Omit<TableProblem, 'table'>, isOfTable: boolean): Error {
    const error = new TableError({ table: this.name, ...problem });
    return isOfTable ? error : Object.assign(new Error(error.message), { column: problem.column });
  }

  /** Adds the column and a remedy to the refusal of a change. Null if the table was changed, so that it can be written now. */
  async explain(change: TableChange, failure: Error): Promise<Error | null> {
    await this.describe();
    if (failure instanceof TableError) return failure;
    if (/^schema ".*" does not exist/.test(failure.message))
      return this.errorOf(
        { problem: failure.message, remedy: 'create the schema, leave the topic out, or change table.name.format' },
        false,
      );
    const review = this.exists ? this.#review : null;
    const explained = review === null ? failure : ((await this.key?.explain(change, failure)) ?? (await review.explain(change, failure)));
    if (explained === null || !this.#refusesDeclaredKey(change, failure, explained)) return explained;
    const problem = `the database refuses (${[...change.key.keys()].join(', ')}) as its primary key: ${failure.message}`;
    return this.errorOf({ problem, remedy: `${skippingRemedy(change.origin)}. Or name other columns in keyless.pk.fields` }, true);
  }

  /** Columns of the user's choice may be too long for an index, or of a type that has none. */
  #refusesDeclaredKey({ origin, key }: TableChange, failure: Error, { column }: Error & { readonly column?: string }): boolean {
    const { settings, dialect } = this.#target;
    const isDeclared = origin.key === null && key.size > 0 && settings['pk.mode'] === 'record_key';
    if (!isDeclared || dialect.isSystemFailure?.(failure) === true) return false;
    if (!this.exists || failure.message.includes('index row')) return true;
    return failure.message.includes('too long') && this.keyColumns.some(({ name }) => name === column);
  }

  /** Creates the table or its missing columns, and widens columns. @throws Error if the options forbid that */
  async prepare(given: readonly TableChange[]): Promise<void> {
    const { settings } = this.#target;
    let cells = cellsOf(given);
    if (!this.exists || [...cells.keys()].some((name) => !this.#has(name))) await this.describe();
    await this.key?.check(given);
    // A delete can be the first record with a new key, and needs its columns as a row does.
    const changes = given.map((change) => (this.key?.isDeleteWithNewKey(change) === true ? { ...change, row: change.key } : change));
    if (changes.some((change, index) => change !== given[index])) cells = cellsOf(changes);
    const typed = [...cells].filter(([, cell]) => hasType(cell));
    for (const [name] of typed) checkName(name);
    const isOfTable = changes.every(hasSchemas);
    if (!this.exists && typed.length > 0 && !settings['auto.create'])
      throw this.errorOf({ problem: 'the table does not exist', remedy: `set ${settings.terms.create} or create it` }, isOfTable);
    if (!this.exists || settings['auto.evolve']) this.#refuseGuessedTypes(changes);
    if (!this.exists && typed.length > 0)
      await this.#create(
        typed,
        changes.flatMap(({ row }) => row ?? []),
        changes.find(({ row }) => row !== null)!.key,
      );
    for (const [name, cell] of typed) {
      if (this.#has(name)) continue;
      const statement = `ALTER TABLE ${this.name} ADD COLUMN ${this.#definition(name, cell, new Map())}`;
      if (!settings['auto.evolve']) {
        const remedy = `run \`${statement}\` in the target database, or set ${settings.terms.evolve}`;
        throw this.errorOf({ column: name, problem: `the table has no column ${name}`, remedy }, isOfTable);
      }
      await this.#define(statement, () => this.#has(name));
    }
    const written = changes.find(({ row }) => row !== null);
    if (written !== undefined) await this.key?.moveIfEmpty(written);
    await this.#review?.check(changes);
  }

  /** Without its schema, a change event has a decimal as base64 and a date as a number. A column for those values would keep them so. */
  #refuseGuessedTypes(changes: readonly TableChange[]): void {
    if (this.#target.settings.flavor !== 'millrace') return;
    for (const { origin, row } of changes) {
      if (origin.valueSchema !== null || eventOf(origin) === null) continue;
      const [column] = [...(row ?? [])].find(([name, cell]) => hasType(cell) && !this.#has(name)) ?? [];
      if (column === undefined) continue;
      const missing = this.exists ? `the column ${column}` : 'the table';
      const problem = `${missing} does not exist, and a change event without a schema does not show the types of its columns`;
      const remedy = `set value.converter.schemas.enable=true for the source and the sink, and send the rows again to a new topic. Or create ${missing} yourself`;
      throw this.errorOf({ problem, remedy }, true);
    }
  }

  /**
   * Plans a change under the lock, or a slower task could undo what another has just done.
   * Returns the end of a sentence that says why it failed, or an empty string.
   */
  async alter(plan: () => Promise<readonly string[] | null>): Promise<string> {
    const { connection, dialect } = this.#target;
    const statements: string[] = [];
    let reason = '';
    try {
      await this.underLock(async () => {
        await this.describe();
        statements.push(...((await plan()) ?? []));
        for (const statement of statements) await connection.query(statement);
      });
      for (const statement of statements) this.#target.onDefined(statement);
    } catch (error) {
      if (isInterruption(error, dialect)) throw error;
      reason = `. The sink could not change the column: ${(error as Error).message}`;
      if (/\bview\b/.test(reason)) reason += '. Drop the view before you apply the remedy, and create it again afterwards';
    }
    await this.describe();
    return reason;
  }

  /**
   * Runs `work` while no other task does. After an interruption, closing the connection releases the lock.
   * @param mayExpire false if the server must not release the lock while `work` waits for Kafka
   */
  async underLock(work: () => Promise<void>, mayExpire: boolean = true): Promise<void> {
    const { connection, dialect } = this.#target;
    if (dialect.evolution === undefined) return work();
    const { take, release, abort } = dialect.evolution.lock(this.name);
    try {
      for (const statement of take) {
        await connection.query(statement);
        if (mayExpire && statement.startsWith('BEGIN') && connection.limitTransaction !== undefined)
          await connection.query(connection.limitTransaction);
      }
      await work();
      await (release === 'COMMIT' ? connection.commit() : connection.query(release));
    } catch (error) {
      if (!isInterruption(error, dialect)) await connection.query(abort);
      throw error;
    }
  }

  async #create(cells: readonly (readonly [string, Cell])[], rows: readonly Cells[], key: Cells): Promise<void> {
    const { settings, dialect, connection } = this.#target;
    const isJava = settings.flavor !== 'millrace';
    const columns = new Map<string, string>();
    for (const [name, cell] of cells) {
      const isRequired = isJava && rows.every((row) => row.get(name)?.schema?.isOptional === false);
      columns.set(dialect.folded(this.#nameOf(name)), this.#definition(name, cell, key) + (isRequired ? ' NOT NULL' : ''));
    }
    const parts = [...columns.values()];
    // With a primary key, an insert that is repeated after a crash would fail the task.
    if (key.size > 0 && (isJava || settings['insert.mode'] !== 'insert'))
      parts.push(`PRIMARY KEY (${Array.from(key.keys(), (name) => dialect.quoted(this.#nameOf(name))).join(', ')})`);
    await this.#define(`CREATE TABLE ${this.name} (${parts.join(', ')}) ${connection.tableOptions ?? ''}`, () => this.exists);
    if (this.#review !== null) this.#target.notes.setCreated(this.name);
  }

  #definition(name: string, cell: Cell, key: Cells): string {
    const { dialect, settings } = this.#target;
    const isKey = key.has(name);
    const model = modelOf(cell, settings);
    const keyModels = Array.from(key.values(), (one) => modelOf(one, settings));
    const definition = `${dialect.quoted(this.#nameOf(name))} ${dialect.columnType(model, isKey, keyModels)}`;
    const value = cell.schema?.defaultValue ?? null;
    if (settings.flavor === 'millrace' || isKey || (typeof value === 'object' && !(value instanceof Date))) return definition;
    const fallback = fitted({ schema: cell.schema, value }, { schema: model.schema! }, settings);
    const text = typeof value === 'boolean' ? String(value) : dialect.literal?.(String(scalarOf(fallback)), model);
    if (text !== undefined) checkName(text);
    return text === undefined ? definition : `${definition} DEFAULT (${text})`;
  }

  /** Another task may make the same change at the same time, so only the outcome counts. */
  async #define(statement: string, isDone: () => boolean): Promise<void> {
    const failure = await this.#target.connection.query(statement).then(
      () => null,
      (error: Error) => error,
    );
    await this.describe();
    if (failure === null) this.#target.onDefined(statement);
    else if (!isDone()) throw failure;
  }

  async describe(): Promise<void> {
    const { connection, dialect } = this.#target;
    try {
      const columns = await columnsOf(connection, this.name);
      const definitions = new Map((await dialect.evolution?.definitionsOf(connection, this.name))?.map((one) => [one.name, one]));
      this.#columns = new Map(
        columns.map((column) => [dialect.folded(column.name), { ...column, definition: definitions.get(column.name) }]),
      );
      this.#uniqueKeys = (await dialect.evolution?.uniqueKeysOf(connection, this.name)) ?? [];
      if (dialect.lateEffects !== undefined)
        this.isBatchable = (await connection.query(dialect.lateEffects, [this.name])).rows.length === 0;
    } catch (error) {
      if (!dialect.isMissingTable(error)) throw error;
      this.#columns = null;
    }
  }

  #uniqueKeysWithin(fields: readonly string[]): (readonly string[])[] {
    const names = fields.map((field) => this.columnOf(field)?.name);
    return this.#uniqueKeys.filter((columns) => columns.every((column) => names.includes(column)));
  }

  #nameOf(field: string): string {
    const { dialect, settings } = this.#target;
    return settings.flavor === 'debezium' && settings['quote.sql.identifiers'] === 'never'
      ? field.toLowerCase()
      : nameOf(field, dialect, settings);
  }

  #has(field: string): boolean {
    return this.columnOf(field) !== undefined;
  }
}

/** For each field of the rows, a cell that shows its type if any does. */
function cellsOf(changes: readonly TableChange[]): Map<string, Cell> {
  const cells = new Map<string, Cell>();
  for (const { row } of changes) for (const [name, cell] of row ?? []) if (!hasType(cells.get(name))) cells.set(name, cell);
  return cells;
}

/** A null without a schema does not show its type, so its column is added with the first value. */
function hasType(cell: Cell | undefined): boolean {
  return cell !== undefined && (cell.schema !== null || cell.value !== null);
}
