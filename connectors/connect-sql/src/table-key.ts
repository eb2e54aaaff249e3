/**
 * Follows the key of the records that are upserted into one table. If it changes while the table is empty, as after a truncate event, the
 * primary key moves. If the table has rows, the task fails with a remedy.
 */
import { schemaOf, type SinkRecord } from '@millrace/connect';
import type { Cell } from './cells.js';
import type { KeyNote } from './column-notes.js';
import { topicOf } from './key-changes.js';
import { eventOf, type Cells } from './row-changes.js';
import { modelOf } from './sink-cells.js';
import type { TableChange } from './statements.js';
import type { Target, TargetTable } from './target-table.js';

const anyText: Cell = { schema: schemaOf('string'), value: null };
const noIndex = /ON CONFLICT/;
const conflict = /unique|duplicate entry/i;

export class TableKey {
  readonly #table: TargetTable;
  readonly #target: Target;
  /** By topic. Looking a note up for each record would take too long. */
  readonly #notes = new Map<string, KeyNote | null>();
  /** The signatures of keys that can take turns, because each has a unique index. */
  readonly #alternatives = new Set<string>();

  constructor(table: TargetTable, target: Target) {
    this.#table = table;
    this.#target = target;
  }

  /** Whether the earlier change must be written first, because `check` may exclude all records before the later one. */
  separates(earlier: TableChange, later: TableChange): boolean {
    if (this.#isWholeRow || later.key.size === 0) return false;
    const isAlike = hasSameFields(earlier.key, later.key);
    if (isAlike && (earlier.row !== null || later.row === null)) return false;
    const note = this.#noteOf(later.origin);
    if (later.row !== null) return !isAlike || signatureOf(later.key) !== note?.signature;
    return this.#misfitOf(later.key, note) !== null;
  }

  /** @throws TableError if the key has changed, and the rows of the table cannot follow */
  async check(changes: readonly TableChange[]): Promise<void> {
    if (this.#isWholeRow) return;
    for (const change of changes) {
      const signature = signatureOf(change.key);
      const note = this.#noteOf(change.origin);
      if (change.key.size === 0 || signature === note?.signature || this.#alternatives.has(signature)) continue;
      // A delete can have the columns of a replica identity as its key, which is no migration.
      if (change.row === null && (!this.#table.exists || this.#misfitOf(change.key, note) === null)) continue;
      await this.#adopt(change);
    }
  }

  /** Whether it has the key that was noted last, in a table that was emptied or whose key has changed. */
  isDeleteWithNewKey({ origin, key, row }: TableChange): boolean {
    if (row !== null || !this.#table.exists || !this.#table.cutoffs.has(origin)) return false;
    return key.size > 0 && signatureOf(key) === this.#noteOf(origin)?.signature;
  }

  /** The table must have the columns of the key. If the database refuses the change, `explain` gives the statement. */
  async moveIfEmpty({ origin, key }: TableChange): Promise<void> {
    const table = this.#table;
    const fields = [...key.keys()];
    if (!this.#target.settings['auto.evolve'] || this.#isWholeRow || !table.cutoffs.has(origin)) return;
    const isDue = async (): Promise<boolean> => !table.hasUniqueIndex(fields) && !(await this.#hasRows(''));
    if (!(await isDue())) return;
    await table.alter(async () => {
      await this.#target.notes.refreshOrRetry();
      return table.cutoffs.isStale || !(await isDue()) ? null : this.#moveStatements(key);
    });
  }

  /** Null unless the primary key has refused a row because the records have another key. */
  async explain({ origin, key, row }: TableChange, failure: Error): Promise<Error | null> {
    const { keyColumns, cutoffs } = this.#table;
    const names = [...key.keys()].flatMap((field) => this.#table.columnOf(field)?.name ?? []);
    if (row === null || this.#isPrimary(key) || names.length < key.size) return null;
    const required = this.#target.dialect.evolution!.requiredColumnOf(failure);
    const isOldKey = conflict.test(failure.message) || keyColumns.some((column) => column.name === required);
    if (!noIndex.test(failure.message) && !(isOldKey && cutoffs.has(origin))) return null;
    const statements = await this.#moveStatements(key);
    const remedy =
      statements === null
        ? `give the table the primary key (${names.join(', ')})`
        : `run \`${statements.join('; ')}\` in the target database`;
    const problem = `the key of the records is (${names.join(', ')}), which is not the primary key (${failure.message})`;
    return this.#table.errorOf({ column: names[0]!, problem, remedy }, true);
  }

  /** All fields are the key then, and a new one is no migration of it. */
  get #isWholeRow(): boolean {
    const { settings } = this.#target;
    return settings['pk.mode'] === 'record_value' && settings['pk.fields'].length === 0;
  }

  async #adopt(change: TableChange): Promise<void> {
    const { origin, key } = change;
    const table = this.#table;
    const signature = signatureOf(key);
    const fields = [...key.keys()];
    // Another task notes the new key before it writes a row with it, so the rows must be looked at first.
    const hasRows = await this.#hasRows('');
    await this.#refresh();
    if (table.cutoffs.isStale) return;
    const note = this.#noteOf(origin) ?? this.#firstNote(change);
    if (note === null || note.signature === signature) return this.#setNote(origin, note ?? { signature, fields, former: [] });
    const isNoted = note.signature !== '';
    const fits = this.#misfitOf(key, note) === null;
    if (fits && table.hasUniqueIndex(fields) && table.hasUniqueIndex(note.fields)) {
      if (isNoted) this.#alternatives.add(signature);
      return this.#setNote(origin, { ...note, signature, fields });
    }
    const isReady = !hasRows || (fits && this.#isPrimary(key));
    const unfilled = isReady ? null : await this.#unfilledField(change, note);
    if (isNoted || unfilled !== null) {
      const layout = await this.#target.layoutOf(topicOf(origin));
      if (layout.partitionCount > 1 && !isReady) throw this.#copyFromEnd(unfilled ?? fields[0]!, note.fields, fields);
      // After a restart, the records before this one would change the key back.
      if (layout.partitionCount === 1) await table.cutoffs.startAt(origin, layout);
    }
    if (unfilled !== null) throw this.#copyAgain(unfilled, note.fields, fields);
    const former = hasRows ? [...note.former, ...note.fields].filter((field) => !key.has(field)) : [];
    this.#alternatives.clear();
    await this.#setNote(origin, { signature, fields, former: [...new Set(former)] });
  }

  /** Without a note, the primary key stands for the key of earlier records. Flat records may lack it because the table numbers its rows. */
  #firstNote({ origin, row }: TableChange): KeyNote | null {
    const fields = this.#table.keyColumns.map(({ name }) => name);
    const isOfRecords = eventOf(origin) !== null || fields.every((field) => row?.has(field) === true);
    return fields.length > 0 && isOfRecords ? { signature: '', fields, former: [] } : null;
  }

  /** A field of the key for which some row has no value. */
  async #unfilledField({ origin, key }: TableChange, note: KeyNote): Promise<string | null> {
    const misfit = this.#misfitOf(key, note);
    if (misfit !== null) return misfit;
    for (const field of key.keys()) {
      // The name of a former key may belong to another column by now. For a table that has lost its key, the user has declared the columns.
      if (origin.key !== null && note.former.includes(field)) return field;
      if (await this.#hasRows(`WHERE ${this.#target.dialect.quoted(this.#table.columnOf(field)!.name)} IS NULL`)) return field;
    }
    return null;
  }

  /** A field of the key that has no column, or whose schema has become text while its column has numbers. */
  #misfitOf(key: Cells, note: KeyNote | null): string | null {
    const earlier = note?.signature.split(',') ?? [];
    for (const [field, cell] of key) {
      const column = this.#table.columnOf(field);
      if (column === undefined) return field;
      if (isText(cell) && earlier.includes(field) && column.definition?.capacity.kind === 'exact') return field;
    }
    return null;
  }

  #isPrimary(key: Cells): boolean {
    const { keyColumns } = this.#table;
    return key.size === keyColumns.length && [...key.keys()].every((field) => keyColumns.includes(this.#table.columnOf(field)!));
  }

  async #hasRows(condition: string): Promise<boolean> {
    if (!this.#table.exists) return false;
    const { rows } = await this.#target.connection.query(`SELECT 1 FROM ${this.#table.name} ${condition} LIMIT 1`);
    return rows.length > 0;
  }

  /** Null if the database cannot move a primary key. */
  async #moveStatements(key: Cells): Promise<string[] | null> {
    const { connection, dialect, settings } = this.#target;
    const { keyColumns, name } = this.#table;
    const statements: string[] = [];
    const keyModels = Array.from(key.values(), (cell) => modelOf(cell, settings));
    for (const [field, cell] of key) {
      // MySQL indexes only text with a length.
      const { definition } = this.#table.columnOf(field)!;
      const model = [modelOf(cell, settings), anyText].find(
        (one) => definition?.type === dialect.columnType(one, definition?.isKey === true),
      );
      const type = model === undefined ? undefined : dialect.columnType(model, true, keyModels);
      if (type !== undefined && type !== definition!.type)
        statements.push(...((await dialect.evolution!.changeType(connection, name, definition!, { type, isKey: true })) ?? []));
    }
    const names = Array.from(key.keys(), (field) => this.#table.columnOf(field)!.name);
    const move = await dialect.evolution!.changeKey?.(connection, name, names, keyColumns.length > 0);
    return move === undefined ? null : [...statements, move];
  }

  #copyAgain(column: string, earlier: readonly string[], fields: readonly string[]): Error {
    const problem = `${changeText(earlier, fields)}, and the rows of the table lack its values`;
    const refill = 'Have the source send all rows again, unless it has keep.copies.equal=true and does that itself';
    const remedy = `${this.#emptying(fields)}. Then restart the task. ${refill}. If the column was only renamed, you can rename it in the table instead`;
    return this.#table.errorOf({ column, problem, remedy }, true);
  }

  #copyFromEnd(column: string, earlier: readonly string[], fields: readonly string[]): Error {
    const problem = `${changeText(earlier, fields)}, and no truncate event says which records of the other partitions are older`;
    const skip = 'stop the sink with PUT /connectors/<name>/stop, and move its offsets in this topic to the end';
    const prevention = 'keep.copies.equal=true in a CDC source, with truncate.enabled=true in the sink, prevent such cases';
    const refill =
      'have the source send all rows again: signal a snapshot or, if it takes no signals, stop it, delete its offsets and resume it';
    const remedy = `${skip}. Then ${this.#emptying(fields)}. Resume the sink, and ${refill}. ${prevention}`;
    return this.#table.errorOf({ column, problem, remedy }, true);
  }

  #emptying(fields: readonly string[]): string {
    const emptying = `empty the table, and give it the primary key (${fields.join(', ')})`;
    return this.#target.settings['auto.create']
      ? `run \`DROP TABLE ${this.#table.name}\` in the target database, or ${emptying}`
      : emptying;
  }

  async #refresh(): Promise<void> {
    await this.#target.notes.refresh();
    this.#notes.clear();
    await this.#table.describe();
  }

  #noteOf(record: SinkRecord): KeyNote | null {
    const topic = topicOf(record);
    if (!this.#notes.has(topic)) this.#notes.set(topic, this.#target.notes.keyOf(this.#table.name, topic));
    return this.#notes.get(topic) ?? null;
  }

  async #setNote(record: SinkRecord, note: KeyNote): Promise<void> {
    this.#notes.set(topicOf(record), note);
    this.#target.notes.setKey(this.#table.name, topicOf(record), note);
    await this.#target.notes.save();
  }
}

function changeText(earlier: readonly string[], fields: readonly string[]): string {
  if (earlier.join() === fields.join()) return `the key of the records has changed the type of (${fields.join(', ')})`;
  return `the key of the records has changed from (${earlier.join(', ')}) to (${fields.join(', ')})`;
}

function isText({ schema }: Cell): boolean {
  return schema?.type === 'string';
}

function hasSameFields(one: Cells, other: Cells): boolean {
  for (const [field, cell] of one) if (!other.has(field) || isText(other.get(field)!) !== isText(cell)) return false;
  return one.size === other.size;
}

/** Differs for keys with other fields, and for a field that has become text. */
function signatureOf(key: Cells): string {
  const parts = Array.from(key, ([field, cell]) => (isText(cell) ? `${field}:text` : field));
  return parts.toSorted().join();
}
