/**
 * Compares the cells of rows with the columns of their table. If a value does not fit and its field has changed its type since the sink
 * first wrote the column, that is a migration: the column is widened, or the task fails. Any other rounding needs `rounding.enabled`.
 */
import { isUtf8 } from 'node:buffer';
import { decimalSchema, type Schema, schemaOf } from '@millrace/connect';
import { typeTextOf } from '@millrace/connect/internal';
import { contains, fitOf, isPlainText, type Capacity, type Fit } from './capacity.js';
import { scalarOf, standardType, type Cell } from './cells.js';
import type { ColumnNote } from './column-notes.js';
import type { ColumnDefinition, Evolution } from './evolution.js';
import { eventOf, hasSchemas, type RowChange } from './row-changes.js';
import { fitted, modelOf } from './sink-cells.js';
import type { TableChange } from './statements.js';
import type { Target, TargetColumn, TargetTable } from './target-table.js';

type Action = 'none' | 'note' | 'refuse' | 'warn' | 'widen';

const text = schemaOf('string');
const anyDecimal = schemaOf('struct', { name: 'io.debezium.data.VariableScaleDecimal' });
const zonedTimestamp = schemaOf('string', { name: 'io.debezium.time.ZonedTimestamp' });
/** MySQL can index up to 768 characters, but no TEXT. */
const varcharLengths = [255, 512, 768];
/** The columns of a key share that length, so one can grow only if the others shrink. */
const SHARE_INDEX = 'in one ALTER TABLE, give the columns of the key the lengths that their values need, at most 768 characters in all';
const numberTypes = new Set(['smallint', 'integer', 'bigint', 'real', 'double precision', 'numeric']);

export class ColumnReview {
  readonly #table: TargetTable;
  readonly #target: Target;
  readonly #evolution: Evolution;
  /** Looking a note up for each cell would take longer than writing the cell. */
  readonly #notes = new WeakMap<TargetColumn, ColumnNote | null>();

  constructor(table: TargetTable, target: Target, evolution: Evolution) {
    this.#table = table;
    this.#target = target;
    this.#evolution = evolution;
  }

  /** Makes the columns ready for the rows. @throws TableError if a column cannot follow a migration, or would round a value */
  async check(changes: readonly RowChange[]): Promise<void> {
    let isFresh = false;
    for (const change of changes)
      for (const [field, cell] of change.row ?? []) {
        if (this.#actionFor(field, cell) === 'none') continue;
        // Another task or an operator may have changed the column.
        if (!isFresh) await this.#refresh();
        isFresh = true;
        if (this.#actionFor(field, cell) === 'note') this.#note(field, cell);
        if (this.#actionFor(field, cell) === 'refuse') await this.#refuse(field, cell, this.#isKey(field, change));
        if (this.#actionFor(field, cell) === 'warn') this.#warn(field, cell, await this.#remedy(field, cell, this.#isKey(field, change)));
        if (this.#actionFor(field, cell) === 'widen') await this.#widen(field, cell, this.#isKey(field, change));
      }
    await this.#target.notes.save();
  }

  /** Adds the column and a remedy to the database's refusal of a row. Null if the table was changed, so that the row can be written. */
  async explain(change: TableChange, failure: Error): Promise<Error | null> {
    const required = this.#evolution.requiredColumnOf(failure);
    if (required !== null) return this.#relax(change, required, failure);
    if (!this.#evolution.isValueError(failure)) return failure;
    const cells = [...(change.row ?? [])];
    const withNul = cells.find(([, { value }]) => typeof value === 'string' && value.includes('\0'))?.[0];
    if (withNul !== undefined && /0x00|U\+0000/.test(failure.message))
      return this.#errorOf(withNul, failure.message, 'set text.nul.replacement=? or another text to replace U+0000', false);
    const foreign = cells.filter(([field, cell]) => this.#fit(field, cell) === 'foreign');
    const overflowing = cells.find(([field, cell]) => this.#fit(field, cell) === 'overflow');
    const named = foreign.find(([, cell]) => failure.message.includes(String(scalarOf(cell))));
    const refused = overflowing ?? named ?? (foreign.length === 1 ? foreign[0] : undefined);
    if (refused === undefined) return this.#explainUnforeseen(change, failure);
    const [field, cell] = refused;
    const isKey = this.#isKey(field, change);
    let reason = '';
    const { settings, notes } = this.#target;
    const isText = this.#table.columnOf(field)!.definition!.capacity.kind === 'text';
    const canLengthen = isText && settings['auto.evolve'] && eventOf(change.origin) !== null;
    // Schemas lack the length of text, so a long value is no sign of a migration. The sink itself limits only the keys that it creates.
    if (canLengthen && isKey) await notes.refresh();
    const lengthens = canLengthen && (settings['auto.lengthen'] || (isKey && notes.wasCreated(this.#table.name)));
    if (lengthens) {
      reason = await this.#table.alter(() => this.#lengthening(field, cell, isKey));
      if (this.#fit(field, cell) === 'exact') return null;
    }
    const remedy = isKey && reason.includes('key was too long') ? SHARE_INDEX : await this.#remedy(field, cell, isKey);
    return this.#errorOf(
      field,
      failure.message + reason,
      canLengthen && !lengthens ? `${remedy}, or set auto.lengthen=true` : remedy,
      false,
    );
  }

  /** Types of one kind differ between databases at their ends, such as `infinity`, NaN and a time of 100 hours. */
  async #explainUnforeseen(change: TableChange, failure: Error): Promise<Error> {
    const name = this.#evolution.refusingColumnOf?.(failure) ?? null;
    for (const [field, cell] of change.row ?? []) {
      const column = this.#table.columnOf(field);
      if (column?.definition === undefined || cell.value === null || (name !== null && column.name !== name)) continue;
      const isText = column.definition.capacity.kind === 'text';
      const isRefused = isText ? isBinary(cell) : name !== null || failure.message.includes(`"${String(scalarOf(cell))}"`);
      if (!isRefused) continue;
      const isKey = this.#isKey(field, change);
      const type = this.#target.dialect.columnType(isText ? cell : { schema: text, value: null }, isKey);
      const statements = await this.#retyping(field, type, isKey);
      if (statements !== null) return this.#errorOf(field, failure.message, running(statements), false);
    }
    return failure;
  }

  async #lengthening(field: string, cell: Cell, isKey: boolean): Promise<readonly string[] | null> {
    if (this.#fit(field, cell) === 'exact') return null;
    const varchar = varcharLengths
      .map((length) => `varchar(${length})`)
      .find((type) => fitOf(cell, this.#evolution.capacityOf(type)) === 'exact');
    const type = varchar ?? this.#widerType(field, cell, isKey);
    return type === null ? null : this.#retyping(field, type, isKey);
  }

  /** The primary key may still have the columns of an earlier key. */
  #isKey(field: string, { key }: RowChange): boolean {
    return key.has(field) || this.#table.columnOf(field)?.definition?.isKey === true;
  }

  #actionFor(field: string, cell: Cell): Action {
    const column = this.#table.columnOf(field);
    if (column?.definition === undefined || column.definition.isComputed) return 'none';
    const { schema } = cell;
    const note = this.#noteOf(column);
    if (schema !== null && (note?.columnType !== column.definition.type || (isRequired(column, schema) && !note.wasRequired)))
      return 'note';
    const fit = this.#fit(field, cell);
    if (fit === 'exact') return 'none';
    if (schema !== null && !note!.hasRounded && note!.fieldType !== typeTextOf(schema)) return 'widen';
    if (fit !== 'rounded') return 'none';
    if (!this.#target.settings['rounding.enabled']) return 'refuse';
    return this.#target.notes.hasWarned(this.#table.name, column.name) && (schema === null || note!.hasRounded) ? 'none' : 'warn';
  }

  #fit(field: string, cell: Cell): Fit {
    const column = this.#table.columnOf(field);
    if (cell.value === null || column?.definition === undefined) return 'exact';
    const { settings } = this.#target;
    const written = fitted(cell, column, settings);
    const fit = fitOf(written, column.definition.capacity);
    // The Java classes take text for a document, which it need not be.
    if (written !== cell && column.definition.capacity.kind === 'json' && typeof cell.value === 'string' && !isJson(cell.value))
      return 'foreign';
    // A time goes into a numeric column as a plain number, which only Confluent's sink does by default.
    const isRawTime = written !== cell && written.schema === null && /^(?:date|time)/.test(standardType(cell));
    return fit === 'exact' && isRawTime && settings.flavor !== 'confluent' ? 'foreign' : fit;
  }

  #note(field: string, { schema }: Cell): void {
    const column = this.#table.columnOf(field)!;
    const note = this.#noteOf(column);
    const columnType = column.definition!.type;
    const kept = note?.columnType === columnType ? note : { columnType, fieldType: typeTextOf(schema!), hasRounded: false };
    this.#setNote(column, { ...kept, wasRequired: note?.wasRequired === true || isRequired(column, schema!) });
  }

  /** The error is one of the table, because a tolerant sink would otherwise lose the whole row instead of some digits. */
  async #refuse(field: string, cell: Cell, isKey: boolean): Promise<never> {
    const { type } = this.#table.columnOf(field)!.definition!;
    const remedies = [await this.#remedy(field, cell, isKey), 'set rounding.enabled=true'];
    // The extra digits of a number without a schema are usually the error of floating-point arithmetic, which no column should keep.
    const remedy = (cell.schema === null && typeof cell.value === 'number' ? remedies.toReversed() : remedies).join(', or ');
    throw this.#errorOf(field, `the type ${type} would round the value of its field`, remedy, true);
  }

  #warn(field: string, { schema }: Cell, remedy: string): void {
    const column = this.#table.columnOf(field)!;
    this.#target.notes.warnOfRounding(this.#table.name, column.name, { type: column.definition!.type, remedy });
    const note = this.#noteOf(column);
    if (schema !== null && !note!.hasRounded) this.#setNote(column, { ...note!, hasRounded: true });
  }

  async #widen(field: string, cell: Cell, isKey: boolean): Promise<void> {
    const { settings } = this.#target;
    const note = this.#noteOf(this.#table.columnOf(field)!)!;
    let reason = '';
    if (settings['auto.evolve']) {
      reason = await this.#table.alter(async () => {
        const type = this.#fit(field, cell) === 'exact' ? null : this.#widerType(field, cell, isKey);
        return type === null ? null : this.#retyping(field, type, isKey);
      });
      const column = this.#table.columnOf(field)!;
      this.#setNote(column, { ...note, columnType: column.definition!.type });
      await this.#target.notes.save();
      if (this.#fit(field, cell) === 'exact') return;
    }
    const { type } = this.#table.columnOf(field)!.definition!;
    const problem = `the field changed from ${note.fieldType} to ${typeTextOf(cell.schema!)}, and the type ${type} does not hold its value${reason}`;
    let remedy = await this.#remedy(field, cell, isKey);
    if (this.#widerType(field, cell, isKey) === null)
      remedy += `. If the table is empty, or you can convert its values, give the column the type ${this.#target.dialect.columnType(modelOf(cell, settings), isKey)} instead`;
    else if (!settings['auto.evolve']) remedy += `, or set ${settings.terms.evolve}`;
    throw this.#errorOf(field, problem, remedy, true);
  }

  /** The sink waits for the refusal, because a default or a trigger may fill the column. */
  async #relax(change: RowChange, name: string, failure: Error): Promise<Error | null> {
    const column = this.#table.columnNamed(name);
    const isUnchanged = change.unchanged.some((field) => this.#table.columnOf(field) === column);
    if (column?.definition === undefined || change.row === null || isUnchanged) return failure;
    const field = [...change.row.keys()].find((one) => this.#table.columnOf(one) === column);
    const cell = field === undefined ? undefined : change.row.get(field);
    if (field !== undefined && (change.key.has(field) || cell!.value !== null)) return failure;
    const { connection, settings } = this.#target;
    const note = this.#noteOf(column);
    const isDropped = cell === undefined && hasSchemas(change);
    const isMigration = note !== null && (isDropped || (note.wasRequired && cell?.schema?.isOptional === true));
    const statements = (): Promise<readonly string[]> => this.#evolution.allowNulls(connection, this.#table.name, column.name);
    let reason = '';
    if (isMigration && settings['auto.evolve']) {
      reason = await this.#table.alter(statements);
      // If the column allowed nulls already, the refusal came from another table, through a trigger.
      // MariaDB accepts the statement for a column of the primary key, but changes nothing.
      const isRelaxed = column.isRequired === true && this.#table.columnNamed(name)?.isRequired !== true;
      if (reason === '' && isRelaxed) return null;
    }
    const problem = `${cell === undefined ? 'the record has no such field' : 'the field is null'} (${failure.message})${reason}`;
    return this.#errorOf(column.name, problem, running(await statements()), isMigration || isDropped);
  }

  /** Text holds every value, so it is the remedy if there is no wider type. */
  async #remedy(field: string, cell: Cell, isKey: boolean): Promise<string> {
    const type = this.#widerType(field, cell, isKey) ?? this.#target.dialect.columnType({ schema: text, value: null }, isKey);
    const isEnough = fitOf(cell, this.#evolution.capacityOf(type)) === 'exact';
    const statements = isEnough ? await this.#retyping(field, type, isKey) : null;
    return statements === null ? 'create the table again, with a type for this column that holds the value' : running(statements);
  }

  #retyping(field: string, type: string, isKey: boolean): Promise<readonly string[] | null> {
    const definition: ColumnDefinition = this.#table.columnOf(field)!.definition!;
    return this.#evolution.changeType(this.#target.connection, this.#table.name, definition, { type, isKey });
  }

  /** The first type that holds both the values of the column and the new one. */
  #widerType(field: string, cell: Cell, isKey: boolean): string | null {
    const { dialect, settings } = this.#target;
    const column = this.#table.columnOf(field)!;
    const { capacity } = column.definition!;
    const types = candidates(modelOf(cell, settings), capacity).map((model) => dialect.columnType(model, isKey));
    const isWider = (type: string): boolean => {
      const wider = this.#evolution.capacityOf(type);
      return contains(wider, capacity) && fitOf(fitted(cell, column, settings), wider) === 'exact';
    };
    return types.find(isWider) ?? null;
  }

  async #refresh(): Promise<void> {
    await this.#target.notes.refresh();
    await this.#table.describe();
  }

  #noteOf(column: TargetColumn): ColumnNote | null {
    if (!this.#notes.has(column)) this.#notes.set(column, this.#target.notes.of(this.#table.name, column.name));
    return this.#notes.get(column) ?? null;
  }

  #setNote(column: TargetColumn, note: ColumnNote): void {
    this.#notes.set(column, note);
    this.#target.notes.set(this.#table.name, column.name, note);
  }

  #errorOf(field: string, problem: string, remedy: string, isOfTable: boolean): Error {
    return this.#table.errorOf({ column: this.#table.columnOf(field)?.name ?? field, problem, remedy }, isOfTable);
  }
}

/** A column keeps NOT NULL after the primary key has moved away from it. */
function isRequired({ definition }: TargetColumn, { isOptional }: Schema): boolean {
  return !isOptional || definition?.isKey === true;
}

/** The cell itself, and then cells of the wider types of its family. */
function candidates(cell: Cell, capacity: Capacity): Cell[] {
  const { schema } = cell;
  if (capacity.kind === 'array' && schema?.valueSchema) {
    const elements = candidates({ schema: schema.valueSchema, value: null }, capacity.element);
    return elements.map((element) => ({ schema: { ...schema, valueSchema: element.schema }, value: null }));
  }
  const wider: Schema[] = [];
  const type = standardType(cell);
  if (numberTypes.has(type)) {
    const scale = Math.max('scale' in capacity ? capacity.scale : 0, Number(schema?.parameters?.['scale'] ?? 0));
    // A double may hold this value of a decimal or a bigint, and round the next.
    const fitsDouble = type !== 'numeric' && type !== 'bigint';
    if (type === 'real' || type === 'double precision' || (capacity.kind === 'float' && fitsDouble)) wider.push(schemaOf('float64'));
    else if (Number.isFinite(scale)) wider.push(schemaOf('int64'), decimalSchema(scale));
    wider.push(anyDecimal);
  }
  if (type === 'timestamp') wider.push(zonedTimestamp);
  if (capacity.kind === 'text' || capacity.kind === 'json' || isPlainText(cell)) wider.push(text);
  return [cell, ...wider.map((one) => ({ schema: one, value: null }))];
}

/** Bytes that a column of text may refuse. */
function isBinary({ value }: Cell): boolean {
  return value instanceof Uint8Array && (!isUtf8(value) || value.includes(0));
}

function isJson(document: string): boolean {
  try {
    JSON.parse(document);
    return true;
  } catch {
    return false;
  }
}

function running(statements: readonly string[]): string {
  return `run \`${statements.join('; ')}\` in the target database`;
}
