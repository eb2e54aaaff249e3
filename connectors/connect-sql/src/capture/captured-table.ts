/** Rows and changes of one table as records in Debezium's format. */
import {
  ConfigError,
  type ConnectHeader,
  type Data,
  DataError,
  type DataObject,
  type Field,
  type Schema,
  schemaOf,
  type SourceRecord,
} from '@millrace/connect';
import type { TableName } from '../table-filter.js';
import { UnfitValue, type CapturedColumn, type Row } from './columns.js';
import { fullName } from './filters.js';
import { fieldName, schemaName, topicName } from './names.js';
import type { CaptureOptions } from './options.js';
import { placeholderOf } from './placeholders.js';
import type { CaptureSetup } from './setup.js';
import { checkPublished } from './unused-patterns.js';

/** A record without its place in the source. */
export type Change = Omit<SourceRecord, 'sourcePartition' | 'sourceOffset'>;

/** `r` is a row of a snapshot; `c`, `u`, `d` and `t` are an insert, an update, a delete and a truncation. */
export type Operation = 'r' | 'c' | 'u' | 'd' | 't';

/** Wraps rows in values. A `Moment` is what the database knows about the time and place of a change. */
export interface Envelope<Moment> {
  readonly headers: readonly ConnectHeader[];
  schemaOf(name: string, row: Schema): Schema;
  valueOf(table: TableName, op: Operation, before: Data, after: Data, moment: Moment): DataObject;
}

/** The parts of a session that records need. */
export interface TableRules<Moment> {
  readonly setup: CaptureSetup<CaptureOptions>;
  readonly envelope: Envelope<Moment>;
  /** Whether a table without a key gets tombstones too. */
  readonly hasKeylessTombstones: boolean;
  readonly progress: { readonly incremental: { awaitsTruncate(table: string): boolean } };
}

export interface TableShape {
  readonly name: TableName;
  /** The partitioned tables above it, whose filters and masks for columns apply too. */
  readonly aliases: readonly TableName[];
  /** Returns the full names that a column had earlier or has in the original of a shadow table. Their exclusions and masks apply too. */
  readonly formerNames?: (column: string) => readonly string[];
  readonly columns: readonly CapturedColumn[];
  readonly key: readonly string[];
}

type Member = CapturedColumn & { readonly field: string; readonly placeholder: Data };

export class CapturedTable<Moment> {
  readonly name: TableName;
  /** The columns in values. */
  readonly members: readonly Member[];
  readonly #topic: string;
  readonly #rules: TableRules<Moment>;
  readonly #types: ReadonlyMap<string, string>;
  readonly #shown: ReadonlySet<string>;
  readonly #key: Struct;
  readonly #row: Struct;
  /** The key of deletes that lack a column of the usual key. */
  #loggedKey: Struct | null = null;
  readonly #envelopes = new Map<Schema, Schema>();
  #hasRecords = false;

  /** @throws ConfigError */
  constructor({ name, aliases, formerNames = () => [], columns, key }: TableShape, rules: TableRules<Moment>) {
    const { options, filters, masks } = rules.setup;
    this.name = name;
    this.#rules = rules;
    this.#topic = topicName(options, options['topic.prefix'], name.schema, name.table);
    const tables = [name, ...aliases].map(fullName);
    const namesOf = (column: string): string[] => tables.map((table) => `${table}.${column}`);
    const memberOf = (column: CapturedColumn): Member => ({
      ...column,
      field: fieldName(options, column.name),
      placeholder: column.forNull ?? placeholderOf(column.schema, options['unavailable.value.placeholder']),
    });
    const isHidden = (column: string): boolean => hides(rules.setup, [...namesOf(column), ...formerNames(column)]);
    this.members = (options['column.optional'] ? columns.map(asOptional) : columns).flatMap((column) => {
      const [own, others] = [namesOf(column.name), formerNames(column.name)];
      if (!filters.columns.has(...own)) return [];
      const origin = others.find(filters.columns.excludes) ?? (masks.hides(own) ? undefined : others.find((one) => masks.hides([one])));
      if (origin === undefined) return memberOf(masks.apply(tables, column));
      rules.setup.warn(`${own[0]} inherits the exclusion or mask of ${origin}.`);
      const masked = filters.columns.excludes(origin) ? null : masks.inherit(origin, column);
      return masked === null ? [] : memberOf(masked);
    });
    this.#types = new Map(columns.map((column) => [column.name, column.typeName]));
    this.#shown = new Set([...key, ...this.members.flatMap((member) => (isHidden(member.name) ? [] : member.name))]);
    if (new Set(this.members.map(({ field }) => field)).size < this.members.length)
      throw new ConfigError(`Two columns of ${fullName(name)} get the same name: set field.name.adjustment.mode=avro_unicode`);
    checkPublished(rules.setup, 'table', fullName(name));
    for (const member of this.members) if (!isHidden(member.name)) checkPublished(rules.setup, 'column', namesOf(member.name)[0]!);
    for (const column of key.filter(isHidden)) {
      const problem = `${namesOf(column)[0]} is masked or excluded in values, but keys still have it. Choose another key with message.key.columns.`;
      if (masks.masks([...namesOf(column), ...formerNames(column)])) throw new ConfigError(problem);
      rules.setup.warn(problem);
    }
    const keyColumns = key.flatMap((wanted) => columns.filter((column) => column.name === wanted));
    this.#key = new Struct(keyColumns.map(memberOf), this.#named('Key'), false);
    this.#row = new Struct(this.members, this.#named('Value'), true);
  }

  /** The columns that records need. */
  get columns(): string[] {
    return [...new Set([...this.members, ...this.#key.members].map(({ name }) => name))];
  }

  /** Whether records have the real values of a column. */
  shows(column: string): boolean {
    return this.#shown.has(column);
  }

  typesOf(columns: readonly string[]): string {
    return columns.map((column) => this.#types.get(column)).join();
  }

  changesKey(before: Row | null, after: Row): boolean {
    return before !== null && this.#key.members.some(({ name }) => before[name] !== undefined && before[name] !== after[name]);
  }

  /**
   * The records of a change. A new definition may have another key, which a copy can adopt only while it is empty. So its first record
   * follows a truncate event if all rows will be sent again anyway.
   */
  changes(op: Operation, before: Row | null, after: Row | null, moment: Moment): Change[] {
    const isFirst = !this.#hasRecords;
    this.#hasRecords = true;
    if (!isFirst || op === 't' || !this.#rules.progress.incremental.awaitsTruncate(fullName(this.name)))
      return this.#changes(op, before, after, moment);
    // By this mark, a sink tells the event from that of a TRUNCATE statement.
    const truncation = this.#change('t', null, null, { ...moment, snapshot: 'incremental' }, null);
    return [truncation, ...this.#changes(op, before, after, moment)];
  }

  /** An update of the key deletes one row and creates another. Deletes end with a tombstone. */
  #changes(op: Operation, before: Row | null, after: Row | null, moment: Moment): Change[] {
    const { options } = this.#rules.setup;
    const isSkipped = (one: Operation): boolean => options['skipped.operations'].includes(one);
    if (op === 'u' && this.changesKey(before, after!)) {
      if (isSkipped('u')) return [];
      const [oldKey, newKey] = [this.#keyOf(before), this.#keyOf(after)];
      return [
        ...(isSkipped('d') ? [] : this.#delete(before!, moment, { key: '__debezium.newkey', schema: newKey.keySchema, value: newKey.key })),
        ...(isSkipped('c')
          ? []
          : [this.#change('c', null, after, moment, { key: '__debezium.oldkey', schema: oldKey.keySchema, value: oldKey.key })]),
      ];
    }
    if (isSkipped(op)) return [];
    if (op === 'd') return this.#delete(before!, moment, null);
    if (
      op === 'u' &&
      options['skip.messages.without.change'] &&
      before !== null &&
      this.members.every(({ name }) => before[name] === after![name])
    )
      return [];
    return [this.#change(op, before, after, moment, null)];
  }

  #delete(row: Row, moment: Moment, header: ConnectHeader | null): Change[] {
    const change = this.#change('d', row, null, moment, header);
    const hasTombstone = this.#rules.setup.options['tombstones.on.delete'] && (change.key !== null || this.#rules.hasKeylessTombstones);
    return hasTombstone ? [change, { ...change, valueSchema: null, value: null }] : [change];
  }

  #change(op: Operation, oldRow: Row | null, newRow: Row | null, moment: Moment, header: ConnectHeader | null): Change {
    const { envelope, setup } = this.#rules;
    const before = oldRow && this.#read(oldRow, this.#row, 'forUnlogged');
    const after = newRow && this.#read(newRow, this.#row, 'placeholder');
    const row = this.#row.schemaFor(before, after);
    let valueSchema = this.#envelopes.get(row);
    if (valueSchema === undefined) {
      valueSchema = envelope.schemaOf(this.#named('Envelope'), row);
      this.#envelopes.set(row, valueSchema);
      this.#rules.setup.noteSchema(fullName(this.name), row);
    }
    const { keySchema, key } = this.#keyOf(newRow ?? oldRow);
    const headers = header === null ? envelope.headers : [header, ...envelope.headers];
    const value = envelope.valueOf(this.name, op, before, after, moment);
    const isRouted = setup.ordersKeys || (key === null && setup.options['ordered.partitions']);
    if (!isRouted) return { topic: this.#topic, keySchema, key, valueSchema, value, headers };
    // V8 is slow to add a property to a spread object.
    return { topic: this.#topic, keySchema, key, valueSchema, value, headers, routing: op === 't' ? 'all' : 'key' };
  }

  #keyOf(row: Row | null): { readonly keySchema: Schema | null; readonly key: Data } {
    if (row === null || this.#key.members.length === 0) return { keySchema: null, key: null };
    const struct = this.#key.members.every(({ name }) => name in row) ? this.#key : this.#loggedKeyOf(row);
    const key = this.#read(row, struct, 'placeholder');
    return { keySchema: struct.schemaFor(key, null), key };
  }

  /** A key with made-up values would delete another row in a copy. The logged columns identify the right one. */
  #loggedKeyOf(row: Row): Struct {
    this.#rules.setup.warn(
      `The database does not log the key of deleted rows of ${fullName(this.name)}, so deletes have the logged columns as their key. Log whole rows, or name these columns in message.key.columns.`,
    );
    return (this.#loggedKey ??= new Struct(
      this.members.filter(({ name }) => name in row),
      this.#named('Key'),
      false,
    ));
  }

  #read(row: Row, { members, blank }: Struct, missing: 'placeholder' | 'forUnlogged'): DataObject {
    const values: Record<string, Data> = { ...blank };
    for (const member of members) {
      const text = row[member.name];
      values[member.field] = text === undefined ? member[missing] : text === null ? (member.forNull ?? null) : this.#value(member, text);
    }
    return values;
  }

  #value(member: Member, text: string): Data {
    try {
      return member.read(text);
    } catch (error) {
      const mode = this.#rules.setup.options['event.converting.failure.handling.mode'];
      const message = `${fullName(this.name)}.${member.name}: ${(error as Error).message}`;
      if (!(error instanceof UnfitValue)) throw new DataError(message);
      const substitute = error.substitute === null ? 'null' : 'a substitute';
      if (mode === 'fail')
        throw new DataError(`${message} To get ${substitute} in its place, set event.converting.failure.handling.mode=warn.`);
      if (mode === 'warn') this.#rules.setup.warn(`${message} Records have ${substitute} in its place.`);
      return error.substitute;
    }
  }

  #named(kind: string): string {
    return schemaName(this.#rules.setup.options, `${this.#topic}.${kind}`);
  }
}

/** Whether an exclusion or a mask matches one of the full names of a column. */
export function hides({ filters, masks }: CaptureSetup<CaptureOptions>, names: readonly string[]): boolean {
  return masks.hides(names) || names.some(filters.columns.excludes);
}

/** A registry accepts a new field only if it has a default, which an optional one always has: null. */
function asOptional(column: CapturedColumn): CapturedColumn {
  return { ...column, schema: { ...column.schema, isOptional: true, defaultValue: null }, forUnlogged: null };
}

class Struct {
  readonly members: readonly Member[];
  /** A copy of it has every field as its own property, so that even `__proto__` can be assigned. */
  readonly blank: DataObject;
  readonly #required: readonly string[];
  readonly #strict: Schema;
  readonly #lenient: Schema;

  constructor(members: readonly Member[], name: string, isOptional: boolean) {
    const fields = members.map(({ field, schema }): Field => ({ name: field, schema }));
    this.members = members;
    this.blank = Object.fromEntries(fields.map((field) => [field.name, null]));
    this.#required = fields.flatMap((field) => (field.schema.isOptional ? [] : [field.name]));
    this.#strict = schemaOf('struct', { name, isOptional, fields });
    this.#lenient = {
      ...this.#strict,
      fields: fields.map((field) => ({ ...field, schema: { ...field.schema, isOptional: true, defaultValue: null } })),
    };
  }

  /** A required column can be null in a change that is older than its constraint. Such a record has optional fields. */
  schemaFor(one: DataObject | null, other: DataObject | null): Schema {
    return this.#required.some((name) => one?.[name] === null || other?.[name] === null) ? this.#lenient : this.#strict;
  }
}
