/**
 * Applies the clauses of one CREATE TABLE or ALTER TABLE. As in the server, DROP, CHANGE and RENAME refer to the columns from before the
 * statement, so two columns can swap their names. So do IF EXISTS and IF NOT EXISTS. AFTER and indexes refer to the new names.
 */
import type { ColumnSource } from './catalog.js';
import { readCharset, readColumn, readDefault, type ColumnDefinition } from './column-definition.js';
import { canBeKey, indexesOf, PRIMARY, readParts, sortedIndexes, withName, type Index } from './indexes.js';
import { attributeOf, isSameName as isSame, kindOf, type Column, type Table } from './table.js';
import type { Tokens } from './tokens.js';

interface Slot {
  /** Null for a new column. */
  readonly oldName: string | null;
  column: Column;
  isComputed?: boolean;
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

export class TableEditor {
  readonly #old: Table;
  readonly #databaseCharset: string | null;
  #slots: Slot[];
  /** New columns and those with FIRST or AFTER, in the order of the statement. */
  readonly #moves: { readonly slot: Slot; readonly after: ColumnDefinition['after'] }[] = [];
  readonly #oldIndexes: readonly Index[];
  /** The new names of old indexes. Null: it is dropped. */
  readonly #indexNames = new Map<Index, string | null>();
  readonly #newIndexes: Index[] = [];
  /** The columns that the clauses so far have defined. */
  readonly #defined: string[] = [];
  #charset: string | null;
  #hasOwnCharset = false;
  #convertsTo: string | null = null;
  #isVersioned: boolean;

  constructor(old: Table, databaseCharset: string | null) {
    this.#old = old;
    this.#databaseCharset = databaseCharset;
    this.#slots = old.columns.map((column) => ({ oldName: column.name, column }));
    this.#oldIndexes = indexesOf(old);
    this.#charset = old.defaultCharsetName ?? databaseCharset;
    this.#isVersioned = attributeOf(old, 'versioned') !== null;
  }

  /** A column, an index or a constraint. */
  define(tokens: Tokens, isOptional: boolean = false): void {
    let name: string | null = null;
    if (tokens.takes('CONSTRAINT IF NOT EXISTS', 'CONSTRAINT') && !tokens.sees('PRIMARY', 'UNIQUE', 'FOREIGN', 'CHECK'))
      name = tokens.name();
    if (tokens.takes('PRIMARY KEY')) return this.addIndex(PRIMARY, true, tokens.takes('IF NOT EXISTS'), tokens);
    const isUnique = tokens.takes('UNIQUE');
    if (tokens.takes('KEY', 'INDEX') || isUnique) {
      const ifMissing = tokens.takes('IF NOT EXISTS');
      return this.addIndex(tokens.sees('(', 'USING') ? (name ?? '') : tokens.name(), isUnique, ifMissing, tokens);
    }
    if (tokens.sees(...otherDefinitions)) return;
    const taken = isOptional ? [...this.#old.columns.map((column) => column.name), ...this.#defined] : [];
    const { column, after, hasDefault, hasExpression } = this.#read(tokens, isOptional);
    const slot = { oldName: null, column, isComputed: hasDefault || hasExpression };
    if (!taken.some((one) => isSame(one, column.name))) this.#moves.push({ slot, after });
  }

  /** @param name empty if the server chooses it */
  addIndex(name: string, isUnique: boolean, ifMissing: boolean, tokens: Tokens): void {
    this.#addIndex({ name, isUnique, parts: readParts(tokens) }, ifMissing);
  }

  dropIndex(name: string): void {
    this.#renameIndex(name, null);
  }

  /** The options of the table. */
  setOptions(tokens: Tokens): void {
    while (!tokens.isDone && !tokens.sees('PARTITION', 'SELECT')) {
      const isSet = !tokens.sees('COLLATE');
      const charset = readCharset(tokens);
      if (charset !== undefined) [this.#charset, this.#hasOwnCharset] = [charset ?? (isSet ? this.#databaseCharset : this.#charset), true];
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
      this.#renameIndex(tokens.name(), (tokens.takes('TO'), tokens.name()));
    } else if (tokens.sees('ALTER INDEX', 'ALTER KEY', 'ALTER CHECK', 'ALTER CONSTRAINT', 'ORDER BY')) return;
    else if (tokens.takes('ALTER COLUMN', 'ALTER')) this.#setDefault(tokens);
    else if (tokens.takes('CONVERT TO')) {
      this.#convertsTo = readCharset(tokens) ?? this.#databaseCharset;
      if (!this.#hasOwnCharset) this.#charset = this.#convertsTo;
    } else this.setOptions(tokens);
  }

  /** @throws Error */
  build(isMariadb: boolean): Table {
    const slots = this.#slots;
    for (const { slot, after } of this.#moves) {
      if (slots.includes(slot)) slots.splice(slots.indexOf(slot), 1);
      const previous = typeof after === 'string' ? slots.findIndex(({ column }) => isSame(column.name, after)) : -1;
      if (typeof after === 'string' && previous < 0) throw new Error(`the column ${after} is unknown`);
      slots.splice(after === undefined ? slots.length : previous + 1, 0, slot);
    }
    if (new Set(slots.map(({ column }) => column.name.toLowerCase())).size < slots.length)
      throw new Error('two columns have the same name');
    const unsorted = this.#indexes();
    const primary = unsorted.find(({ name }) => name === PRIMARY)?.parts ?? [];
    const columns = slots.map(({ column }): Column => {
      const hasText = ['text', 'enum', 'set'].includes(kindOf(column));
      const charsetName = hasText ? (this.#convertsTo ?? column.charsetName ?? this.#charset) : column.charsetName;
      return { ...column, charsetName, optional: column.optional && !primary.some(([name]) => name === column.name) };
    });
    const indexes = sortedIndexes(unsorted, columns);
    const key = indexes.find((index) => canBeKey(index, columns));
    const attributes = Object.entries({
      keyIndex: key?.name !== PRIMARY && key?.name,
      unique: indexes.some(({ name, isUnique }) => isUnique && name !== PRIMARY) || attributeOf(this.#old, 'unique') !== null,
      versioned: this.#isVersioned,
      indexes: JSON.stringify(isMariadb && !this.#sortsInMariadb() ? unsorted : indexes),
    }).flatMap(([name, value]) => (value ? { name, value: String(value) } : []));
    return { defaultCharsetName: this.#charset, primaryKeyColumnNames: key?.parts.map(([name]) => name) ?? [], columns, attributes };
  }

  /** One for each column that `build` has returned. */
  get sources(): ColumnSource[] {
    return this.#slots.map(({ oldName, isComputed = false }) => ({ oldName, isComputed }));
  }

  /** MariaDB sorts indexes only if a statement adds one or breaks the key. */
  #sortsInMariadb(): boolean {
    const keyIndex = attributeOf(this.#old, 'keyIndex');
    const isBroken = (name: string): boolean => {
      const slot = this.#slots.find(({ oldName, column }) => isSame(oldName ?? column.name, name));
      return slot === undefined || (keyIndex !== null && slot.column.optional);
    };
    const isDropped = [...this.#indexNames].some(([{ name }, to]) => to === null && name === (keyIndex ?? PRIMARY));
    return this.#newIndexes.length > 0 || (!isDropped && this.#old.primaryKeyColumnNames.some(isBroken));
  }

  #indexes(): Index[] {
    const indexes: Index[] = [];
    for (const index of [...this.#oldIndexes, ...this.#newIndexes]) {
      const isOld = this.#oldIndexes.includes(index);
      const parts = index.parts.flatMap(([part, prefix]) => {
        const slot = this.#slots.find(({ oldName, column }) => isSame((isOld ? oldName : null) ?? column.name, part));
        return part === '' || slot !== undefined ? [[slot?.column.name ?? '', prefix] as const] : [];
      });
      const name = this.#indexNames.get(index);
      if (name !== null && parts.length > 0) indexes.push(withName({ ...index, name: name ?? index.name, parts }, indexes));
    }
    return indexes;
  }

  #addIndex(index: Index, ifMissing: boolean): void {
    const nameOf = ({ name, parts }: Index): string => name || parts[0]![0];
    const others = [...this.#oldIndexes, ...this.#newIndexes.filter(({ isUnique }) => isUnique === index.isUnique)];
    if (!ifMissing || !others.some((other) => isSame(nameOf(other), nameOf(index)))) this.#newIndexes.push(index);
  }

  #renameIndex(from: string, to: string | null): void {
    const index = this.#oldIndexes.find(({ name }) => isSame(name, from));
    if (index !== undefined) this.#indexNames.set(index, to);
  }

  #read(tokens: Tokens, ifMissing: boolean): ColumnDefinition {
    const definition = readColumn(tokens);
    const { column, index, isVersioned } = definition;
    if (index !== null) this.#addIndex({ name: index === 'primary' ? PRIMARY : '', isUnique: true, parts: [[column.name, 0]] }, ifMissing);
    this.#defined.push(column.name);
    this.#isVersioned ||= isVersioned;
    return definition;
  }

  #drop(tokens: Tokens): void {
    if (tokens.takes('PRIMARY KEY')) return this.dropIndex(PRIMARY);
    if (tokens.takes('SYSTEM VERSIONING')) return void (this.#isVersioned = false);
    if (tokens.takes('INDEX', 'KEY', 'CONSTRAINT')) {
      tokens.takes('IF EXISTS');
      return this.dropIndex(tokens.name());
    }
    if (tokens.sees(...otherDefinitions)) return;
    tokens.takes('COLUMN');
    const dropped = this.#find(tokens.takes('IF EXISTS'), tokens.path().at(-1)!);
    this.#slots = this.#slots.filter((slot) => slot !== dropped);
  }

  #change(tokens: Tokens, hasOldName: boolean): void {
    const slot = this.#find(tokens.takes('IF EXISTS'), (hasOldName ? tokens : tokens.copy()).path().at(-1)!);
    if (slot === undefined) return void this.#defined.push(tokens.path().at(-1)!);
    const { column, after, hasDefault, hasExpression } = this.#read(tokens, false);
    slot.column = column;
    slot.isComputed = hasExpression || (hasDefault && slot.oldName === null);
    // MariaDB removes a column that the same statement has added, and adds it again.
    if (after !== undefined || slot.oldName === null) this.#moves.push({ slot, after });
  }

  #setDefault(tokens: Tokens): void {
    const slot = this.#find(tokens.takes('IF EXISTS'), tokens.name());
    if (slot === undefined || !tokens.sees('SET DEFAULT', 'DROP DEFAULT')) return;
    const value = tokens.takes('SET DEFAULT') ? readDefault(tokens, kindOf(slot.column)) : undefined;
    slot.column = { ...slot.column, defaultValueExpression: value, hasDefaultValue: slot.column.optional || value !== undefined };
  }

  #find(isOptional: boolean, name: string): Slot | undefined {
    if (isOptional && !this.#old.columns.some((column) => isSame(column.name, name))) return undefined;
    const slot = this.#slots.find(({ oldName }) => isSame(oldName, name)) ?? this.#added(name);
    if (slot === undefined && !isOptional) throw new Error(`the column ${name} is unknown`);
    return slot;
  }

  #added(name: string): Slot | undefined {
    return this.#moves.find(({ slot }) => isSame(slot.column.name, name))?.slot;
  }
}
