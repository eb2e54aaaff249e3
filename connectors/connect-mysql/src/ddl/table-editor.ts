/**
 * Applies the clauses of one CREATE TABLE or ALTER TABLE. As in the server, DROP, CHANGE and RENAME refer to the columns from before the
 * statement, so two columns can swap their names. AFTER and indexes refer to the new names.
 */
import { readCharset, readColumn, readDefault, type ColumnDefinition } from './column-definition.js';
import { attributeOf, kindOf, type Column, type Table } from './table.js';
import type { Tokens } from './tokens.js';

interface Slot {
  /** Null for a new column. */
  readonly oldName: string | null;
  column: Column;
}

const otherDefinitions = [
  'INDEX',
  'KEY',
  'FULLTEXT',
  'SPATIAL',
  'FOREIGN',
  'CHECK',
  'PERIOD FOR',
  'PERIOD IF',
  'VECTOR INDEX',
  'VECTOR KEY',
  'PARTITION',
];

const isSame = (left: string | null, right: string): boolean => left?.toLowerCase() === right.toLowerCase();

export class TableEditor {
  readonly #old: Table;
  readonly #databaseCharset: string | null;
  #slots: Slot[];
  /** New columns and those with FIRST or AFTER, in the order of the statement. */
  readonly #moves: { readonly slot: Slot; readonly after: ColumnDefinition['after'] }[] = [];
  readonly #indexes: { readonly name: string | null; readonly columns: readonly string[] }[] = [];
  /** The unique index that serves as the key. Null for the primary key. */
  #keyIndex: string | null;
  #keepsKey = true;
  #charset: string | null;
  #converts = false;
  #isVersioned: boolean;

  constructor(old: Table, databaseCharset: string | null) {
    this.#old = old;
    this.#databaseCharset = databaseCharset;
    this.#slots = old.columns.map((column) => ({ oldName: column.name, column }));
    this.#keyIndex = attributeOf(old, 'keyIndex');
    this.#charset = old.defaultCharsetName ?? databaseCharset;
    this.#isVersioned = attributeOf(old, 'versioned') !== null;
  }

  /** A column, an index or a constraint. */
  define(tokens: Tokens, isOptional: boolean = false): void {
    let name: string | null = null;
    if (tokens.takes('CONSTRAINT IF NOT EXISTS', 'CONSTRAINT') && !tokens.sees('PRIMARY', 'UNIQUE', 'FOREIGN', 'CHECK'))
      name = tokens.name();
    if (tokens.takes('PRIMARY KEY')) return this.addIndex(null, tokens);
    if (tokens.takes('UNIQUE KEY', 'UNIQUE INDEX', 'UNIQUE')) {
      tokens.takes('IF NOT EXISTS');
      return this.addIndex(tokens.sees('(', 'USING') ? (name ?? '') : tokens.name(), tokens);
    }
    if (tokens.sees(...otherDefinitions)) return;
    const { column, after } = this.#read(tokens);
    const exists = this.#slots.some((slot) => isSame(slot.column.name, column.name)) || this.#added(column.name) !== undefined;
    if (!isOptional || !exists) this.#moves.push({ slot: { oldName: null, column }, after });
  }

  /** @param name null for the primary key, and empty if the server chooses it */
  addIndex(name: string | null, tokens: Tokens): void {
    while (!tokens.sees('(')) tokens.next();
    const parts = tokens.list();
    // An index of expressions cannot be the key.
    if (parts.some((part) => part.sees('('))) return;
    const columns = parts.map((part) => part.name());
    this.#indexes.push({ name: name === '' ? columns[0]! : name, columns });
  }

  dropIndex(name: string): void {
    if (isSame(this.#keyIndex ?? 'PRIMARY', name)) this.#keepsKey = false;
  }

  /** The options of the table. */
  setOptions(tokens: Tokens): void {
    while (!tokens.isDone && !tokens.sees('PARTITION', 'SELECT')) {
      const isSet = !tokens.sees('COLLATE');
      const charset = readCharset(tokens);
      if (charset !== undefined) this.#charset = charset ?? (isSet ? this.#databaseCharset : this.#charset);
      else if (tokens.takes('WITH SYSTEM VERSIONING')) this.#isVersioned = true;
      else tokens.skip();
    }
  }

  /** One clause of ALTER TABLE. */
  alter(tokens: Tokens): void {
    if (tokens.takes('ADD SYSTEM VERSIONING')) this.#isVersioned = true;
    else if (tokens.takes('ADD COLUMN', 'ADD')) {
      const isOptional = tokens.takes('IF NOT EXISTS');
      for (const part of tokens.sees('(') ? tokens.list() : [tokens]) this.define(part, isOptional);
    } else if (tokens.takes('DROP')) this.#drop(tokens);
    else if (tokens.takes('CHANGE COLUMN', 'CHANGE')) this.#change(tokens, true);
    else if (tokens.takes('MODIFY COLUMN', 'MODIFY')) this.#change(tokens, false);
    else if (tokens.takes('RENAME COLUMN')) {
      const slot = this.#find(tokens.takes('IF EXISTS'), tokens.name());
      tokens.takes('TO');
      if (slot !== undefined) slot.column = { ...slot.column, name: tokens.name() };
    } else if (tokens.takes('RENAME INDEX', 'RENAME KEY')) {
      tokens.takes('IF EXISTS');
      if (isSame(this.#keyIndex, tokens.name()) && tokens.takes('TO')) this.#keyIndex = tokens.name();
    } else if (tokens.sees('ALTER INDEX', 'ALTER KEY', 'ALTER CHECK', 'ALTER CONSTRAINT', 'ORDER BY')) return;
    else if (tokens.takes('ALTER COLUMN', 'ALTER')) this.#setDefault(tokens);
    else {
      if (tokens.takes('CONVERT TO')) this.#converts = true;
      this.setOptions(tokens);
    }
  }

  /** @throws Error */
  build(): Table {
    const slots = this.#slots;
    for (const { slot, after } of this.#moves) {
      if (slots.includes(slot)) slots.splice(slots.indexOf(slot), 1);
      const previous = typeof after === 'string' ? slots.findIndex(({ column }) => isSame(column.name, after)) : -1;
      if (typeof after === 'string' && previous < 0) throw new Error(`the column ${after} is unknown`);
      slots.splice(after === undefined ? slots.length : previous + 1, 0, slot);
    }
    if (new Set(slots.map(({ column }) => column.name.toLowerCase())).size < slots.length)
      throw new Error('two columns have the same name');
    const { key, index } = this.#key();
    const columns = slots.map(({ column }): Column => {
      const hasText = ['text', 'enum', 'set'].includes(kindOf(column));
      const charsetName = hasText && (this.#converts || column.charsetName === null) ? this.#charset : column.charsetName;
      return { ...column, charsetName, optional: column.optional && !(index === null && key.includes(column.name)) };
    });
    const unique = this.#indexes.some(({ name }) => name !== null) || attributeOf(this.#old, 'unique') !== null;
    const attributes = Object.entries({ keyIndex: index, unique, versioned: this.#isVersioned }).flatMap(([name, value]) =>
      value ? { name, value: String(value) } : [],
    );
    return { defaultCharsetName: this.#charset, primaryKeyColumnNames: key, columns, attributes };
  }

  #key(): { readonly key: string[]; readonly index: string | null } {
    const named = (name: string): Slot | undefined => this.#slots.find(({ column }) => isSame(column.name, name));
    const kept = this.#old.primaryKeyColumnNames.flatMap(
      (name) => (this.#slots.find(({ oldName }) => isSame(oldName, name)) ?? named(name))?.column.name ?? [],
    );
    const hasOld = this.#keepsKey && kept.length > 0;
    // A unique index allows many rows with NULL.
    const isRequired = ({ columns }: { readonly columns: readonly string[] }): boolean =>
      columns.every((name) => named(name)?.column.optional === false);
    const added = this.#indexes.find(({ name }) => name === null) ?? (hasOld ? undefined : this.#indexes.find(isRequired));
    if (added !== undefined) return { key: added.columns.flatMap((name) => named(name)?.column.name ?? []), index: added.name };
    return hasOld ? { key: kept, index: this.#keyIndex } : { key: [], index: null };
  }

  #read(tokens: Tokens): ColumnDefinition {
    const definition = readColumn(tokens);
    const { column, index, isVersioned } = definition;
    if (index !== null) this.#indexes.push({ name: index === 'primary' ? null : column.name, columns: [column.name] });
    this.#isVersioned ||= isVersioned;
    return definition;
  }

  #drop(tokens: Tokens): void {
    if (tokens.takes('PRIMARY KEY')) return this.dropIndex('PRIMARY');
    if (tokens.takes('SYSTEM VERSIONING')) return void (this.#isVersioned = false);
    if (tokens.takes('INDEX', 'KEY', 'CONSTRAINT')) {
      tokens.takes('IF EXISTS');
      return this.dropIndex(tokens.name());
    }
    if (tokens.sees(...otherDefinitions)) return;
    tokens.takes('COLUMN');
    const dropped = this.#find(tokens.takes('IF EXISTS'), tokens.name());
    this.#slots = this.#slots.filter((slot) => slot !== dropped);
  }

  #change(tokens: Tokens, hasOldName: boolean): void {
    const slot = this.#find(tokens.takes('IF EXISTS'), hasOldName ? tokens.name() : (tokens.peek()?.text ?? ''));
    if (slot === undefined) return;
    const { column, after } = this.#read(tokens);
    slot.column = column;
    if (after !== undefined) this.#moves.push({ slot, after });
  }

  #setDefault(tokens: Tokens): void {
    const slot = this.#find(tokens.takes('IF EXISTS'), tokens.name());
    if (slot === undefined || !tokens.sees('SET DEFAULT', 'DROP DEFAULT')) return;
    const value = tokens.takes('SET DEFAULT') ? readDefault(tokens, kindOf(slot.column)) : undefined;
    slot.column = { ...slot.column, defaultValueExpression: value, hasDefaultValue: slot.column.optional || value !== undefined };
  }

  #find(isOptional: boolean, name: string): Slot | undefined {
    const slot = this.#slots.find(({ oldName }) => isSame(oldName, name)) ?? this.#added(name);
    if (slot === undefined && !isOptional) throw new Error(`the column ${name} is unknown`);
    return slot;
  }

  #added(name: string): Slot | undefined {
    return this.#moves.find(({ slot }) => isSame(slot.column.name, name))?.slot;
  }
}
