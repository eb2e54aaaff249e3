/** Turns records into the changes of tables. */
import { type DataObject, type Schema, schemaOf, type SinkRecord, TableError } from '@millrace/connect';
import { isDataObject, memberOf } from '@millrace/connect/internal';
import { documentOf, type Cell } from './cells.js';
import { timestampCell } from './sink-cells.js';
import type { SinkSettings } from './sink-options.js';
import { isUnavailable } from './unavailable.js';

/** Cells by field. */
export type Cells = ReadonlyMap<string, Cell>;

export interface RowChange {
  /** Empty in a deletion of all rows. */
  readonly key: Cells;
  /** Includes the key. Null: the row is deleted. */
  readonly row: Cells | null;
  /** The fields whose values the source did not repeat. They are not in `row`. */
  readonly unchanged: readonly string[];
  /** Whether the source has no earlier row with this key. */
  readonly isNew: boolean;
  /** The key that the row had before this change. */
  readonly formerKey?: Cells;
}

const coordinates = [
  ['topic', schemaOf('string')],
  ['partition', schemaOf('int32')],
  ['offset', schemaOf('int64')],
] as const;
/** Debezium's records that are not about rows. */
const otherRecords = /^io\.debezium\.connector\.\w+\.(?:SchemaChangeValue|MessageValue)$/;
const noCells: Cells = new Map();

/**
 * Null if there is nothing to write.
 * @param wasKeyless whether the sink follows the deletes of this topic as those of a table without a key. Its table may have got one since, which the copy does not use.
 * @throws Error if the record has no key or no fields
 */
export function changeOf(record: SinkRecord, settings: SinkSettings, wasKeyless: boolean): RowChange | null {
  if (otherRecords.test(record.valueSchema?.name ?? '')) return null;
  const event = eventOf(record);
  if (event?.['op'] === 't') return truncation(record, settings);
  const cells = event === null ? valueCells(record, settings) : eventCells(record, 'after', settings);
  if (record.key === null && settings['pk.mode'] === 'record_key' && settings.flavor !== 'debezium') {
    if (event !== null) return keylessChange(record, cells, settings);
    // This tombstone follows the event that has deleted the row.
    if (cells === null && declaredKeysOf(record, settings).length > 0) return null;
  }
  // The events of a table without a key have the whole old row, which is all that shows which row was deleted or updated.
  const isFoundByOldRow = hasKeyInValue(settings) && wasKeyless;
  if (cells === null) return deletion(record, settings, isFoundByOldRow);
  return written(record, cells, keyOf(record, cells, settings), settings, isFoundByOldRow);
}

/** Only the user knows which columns of a table without a key identify its rows. */
function keylessChange(record: SinkRecord, after: Cells | null, settings: SinkSettings): RowChange | null {
  if (after === null && !settings['delete.enabled']) return deletion(record, settings, false);
  const cells = after ?? eventCells(record, 'before', settings) ?? noCells;
  const fields = declaredKeysOf(record, settings).find((names) => names.every((name) => cells.has(name)));
  if (fields === undefined) {
    const entry = `${record.topic}:${[...cells.keys()].join('+')}`;
    const remedy = `add \`${entry}\` to keyless.pk.fields, with only the columns that identify a row. Rows that are equal in them become one row. If no columns without nulls do that, ${skippingRemedy(record)}`;
    throw new TableError({ table: record.topic, isTopic: true, problem: 'pk.mode=record_key, but the record has no key', remedy });
  }
  const nullField = fields.find((name) => cells.get(name)!.value === null);
  if (nullField !== undefined) throw nullInDeclaredKey(record, nullField);
  const key = keyOf(record, cells, { ...settings, 'pk.mode': 'record_value', 'pk.fields': fields });
  return after === null ? { key, row: null, unchanged: [], isNew: false } : written(record, after, key, settings, true);
}

function nullInDeclaredKey(record: SinkRecord, column: string): TableError {
  const problem = 'it is in keyless.pk.fields, but a row has null in it';
  const remedy = `${skippingRemedy(record)}. Or remove the field from keyless.pk.fields, if the others identify a row`;
  return new TableError({ table: record.topic, isTopic: true, column, problem, remedy });
}

/** The older records of the topic never get a key, so the sink must pass them. */
export function skippingRemedy({ topic }: SinkRecord): string {
  return `add \`${topic}\` to keyless.skip.topics, and give the source table a primary key. With keep.copies.equal=true, the source then sends all its rows again`;
}

/** Whether a change event or its tombstone identifies no row. A truncate event needs no key. */
export function lacksKey(record: SinkRecord): boolean {
  const { key, value } = record;
  const event = eventOf(record);
  if (value !== null && (event === null || event['op'] === 't')) return false;
  return key === null || (isDataObject(key) && Object.values(key).includes(null));
}

function declaredKeysOf({ topic }: SinkRecord, settings: SinkSettings): string[][] {
  const entries = settings['keyless.pk.fields'].filter((entry) => entry.startsWith(`${topic}:`));
  return entries.map((entry) => entry.slice(topic.length + 1).split('+'));
}

function written(record: SinkRecord, cells: Cells, key: Cells, settings: SinkSettings, isFoundByOldRow: boolean): RowChange {
  const row = new Map<string, Cell>();
  const unchanged: string[] = [];
  for (const [name, cell] of cells) {
    if (!key.has(name) && !settings.isWritten(record.topic, name)) continue;
    if (!isUnavailable(cell.value)) row.set(name, cell);
    else if (!key.has(name)) unchanged.push(name);
  }
  for (const [name, cell] of key) row.set(name, cell);
  const isNew = eventOf(record)?.['op'] === 'c' || record.headers.some((header) => header.key === OLD_KEY);
  const formerKey = isFoundByOldRow ? formerKeyOf(record, key, settings) : null;
  return { key, row, unchanged, isNew, ...(formerKey !== null && { formerKey }) };
}

/** The Java classes have their own rules for deletes in this mode. */
export function hasKeyInValue(settings: SinkSettings): boolean {
  return settings.flavor === 'millrace' && settings['pk.mode'] === 'record_value';
}

/** Null unless an update of a table without a key has changed the columns that are the key of its copy. */
function formerKeyOf(record: SinkRecord, key: Cells, settings: SinkSettings): Cells | null {
  if (!settings['delete.enabled'] || settings['insert.mode'] !== 'upsert') return null;
  const before = eventCells(record, 'before', settings);
  if (before === null) return null;
  const former = new Map([...before].filter(([name, cell]) => key.has(name) && cell.value !== null));
  return former.size < key.size || keyText(former) === keyText(key) ? null : former;
}

/** The header of an insert that is the second half of a change of the key. */
export const OLD_KEY = '__debezium.oldkey';
/** Each such header of that insert names a field that is null only because the source could not read its unchanged large value. */
export const UNREAD = '__millrace.unread';
/** The header that identifies the server of a source. It is no part of any row. */
export const ORIGIN = '__millrace.origin';

/** The value of the record if it is an event of Debezium. */
export function eventOf({ valueSchema, value }: SinkRecord): DataObject | null {
  if (!isDataObject(value)) return null;
  const isEvent =
    valueSchema?.name?.endsWith('.Envelope') === true ||
    (valueSchema === null && ['before', 'after', 'source', 'op'].every((name) => name in value));
  if (isEvent && valueSchema?.name?.endsWith('CloudEvents.Envelope') === true)
    throw new Error('CloudEvents are not supported. Let the source write its own events');
  return isEvent && ('op' in value || 'after' in value) ? value : null;
}

/** Whether the fields of the row are those of a schema, so that other records have them too. */
export function hasSchemas({ row, key }: RowChange): boolean {
  const others = [...(row ?? [])].filter(([name]) => !key.has(name));
  return (others.length > 0 ? others : [...key]).every(([, cell]) => cell.schema !== null);
}

/** Equal keys have equal texts. */
export function keyText(key: Cells): string {
  return Array.from(key.values(), documentOf).join();
}

function truncation(
  { topic }: SinkRecord,
  { 'truncate.enabled': isEnabled, 'delete.enabled': deletes, 'pk.mode': mode }: SinkSettings,
): RowChange | null {
  if (isEnabled === null && deletes && mode === 'record_key')
    throw new TableError({
      table: topic,
      isTopic: true,
      problem: 'the source table was truncated',
      remedy: 'set truncate.enabled=true to delete all rows, or truncate.enabled=false to keep them',
    });
  return isEnabled ? { key: noCells, row: null, unchanged: [], isNew: false } : null;
}

function deletion(record: SinkRecord, settings: SinkSettings, isFoundByOldRow: boolean): RowChange | null {
  const { 'delete.enabled': isEnabled, 'pk.mode': mode, flavor } = settings;
  if (!isEnabled && flavor === 'confluent')
    throw new Error('the record deletes a row. Set delete.enabled=true and pk.mode=record_key, or filter such records out');
  if (!isEnabled || (mode !== 'record_key' && flavor !== 'debezium' && !isFoundByOldRow)) return null;
  const before = mode === 'record_value' ? eventCells(record, 'before', settings) : noCells;
  if (before === null) return null;
  const hasOldRow = settings['pk.fields'].every((name) => before.get(name)?.value !== null);
  const otherKey = isFoundByOldRow && !hasOldRow ? otherKeyOf(record, settings) : null;
  if (otherKey !== null) throw missingOldRow(record, otherKey);
  return { key: keyOf(record, before, settings), row: null, unchanged: [], isNew: false };
}

/** The fields of the record's key. Null if it has none, or if they include all of `pk.fields`. */
export function otherKeyOf({ key }: SinkRecord, settings: SinkSettings): string[] | null {
  if (!isDataObject(key)) return null;
  const fields = Object.keys(key);
  return settings['pk.fields'].every((name) => fields.includes(name)) ? null : fields;
}

/** The rows without the new key are deleted in the source, or are still to come in the snapshot that adding its column has started. */
function missingOldRow({ topic, partition, offset }: SinkRecord, fields: readonly string[]): TableError {
  const key = fields.join(', ');
  const problem = `the source table has got the key (${key}), and its deletes lack the values of pk.fields`;
  const remedy = `stop the sink with PUT /connectors/<name>/stop. In the target table, delete the rows with NULL in (${key}), and make (${key}) the primary key. Set pk.mode=record_key, remove pk.fields, and set the offset of partition ${partition} to ${offset} with PATCH /connectors/<name>/offsets, because earlier records have no key. Then resume the sink`;
  return new TableError({ table: topic, isTopic: true, problem, remedy });
}

function keyOf(record: SinkRecord, row: Cells, settings: SinkSettings): Cells {
  const { 'pk.mode': mode, 'pk.fields': names, terms } = settings;
  if (mode === 'none') return noCells;
  if (mode === 'kafka')
    return new Map(coordinates.map(([name, schema], index) => [names[index] ?? `__connect_${name}`, { schema, value: record[name] }]));
  const cells = mode === 'record_value' ? row : keyCells(record, settings);
  const key = names.length === 0 ? cells : new Map([...cells].filter(([name]) => names.includes(name)));
  const missing = (names.length > 0 ? names : [...key.keys()]).filter((name) => {
    const value = key.get(name)?.value ?? null;
    return value === null || isUnavailable(value);
  });
  const absent = missing.find((name) => !cells.has(name));
  if (absent !== undefined && hasKeyInValue(settings) && record.valueSchema !== null && eventOf(record) !== null)
    throw missingKeyField(record, absent, settings);
  if (missing.length > 0) {
    const canSkip = settings.flavor !== 'debezium' && mode === 'record_key' && eventOf(record) !== null && lacksKey(record);
    const remedy = canSkip ? `. Remedy: ${skippingRemedy(record)}` : '';
    throw new Error(`${terms.keyMode}=${mode}: the record has no value for the key field ${missing.join(', ')}${remedy}`);
  }
  if (key.size === 0) throw missingKey(record, settings);
  return key;
}

/** All later events of the table lack the field too, and the earlier ones lack its new name. */
function missingKeyField({ topic, partition, offset }: SinkRecord, field: string, { terms }: SinkSettings): TableError {
  const problem = `the record lacks the key field ${field}`;
  const remedy = `stop the sink with PUT /connectors/<name>/stop, and correct ${terms.keyFields}. If the column was renamed, also rename it in the table, and set the offset of partition ${partition} to ${offset} with PATCH /connectors/<name>/offsets, because earlier records have the old name. Then resume the sink`;
  return new TableError({ table: topic, isTopic: true, problem, remedy });
}

/** If a change event has no key, its table has none. */
function missingKey(record: SinkRecord, { 'pk.mode': mode, terms }: SinkSettings): Error {
  const problem = `${terms.keyMode}=${mode}, but the record has no key`;
  const remedy = `move this topic to a sink of its own (list the others in topics, because topics.regex has no lookahead), with ${terms.keyMode}=record_value and its unique columns in ${terms.keyFields}, or with ${terms.keyMode}=kafka for a row per record`;
  const error = new TableError({ table: record.topic, isTopic: true, problem, remedy });
  return eventOf(record) === null ? new Error(error.message) : error;
}

function keyCells({ keySchema, key, headers }: SinkRecord, settings: SinkSettings): Cells {
  if (settings['pk.mode'] === 'record_header')
    return new Map(headers.flatMap((header) => (header.key === ORIGIN ? [] : [[header.key, header]])));
  if (key === null) return noCells;
  if (isDataObject(key)) return cellsOf(keySchema, key, settings);
  const [name] = settings['pk.fields'];
  if (name === undefined) throw new Error(`the key is a single value: name its column in ${settings.terms.keyFields}`);
  return new Map([[name, { schema: keySchema, value: key }]]);
}

function valueCells({ valueSchema: schema, value }: SinkRecord, settings: SinkSettings): Cells | null {
  if (value === null) return null;
  if (isDataObject(value)) return cellsOf(schema, value, settings);
  const name = settings['string.output.value.column.name'];
  if (schema?.type !== 'string' || name === '') throw new Error('the value has no fields: expected an object or a struct');
  return new Map([[name, { schema, value }]]);
}

function eventCells(record: SinkRecord, side: 'before' | 'after', settings: SinkSettings): Cells | null {
  const row = memberOf(eventOf(record) ?? {}, side);
  if (row === null) return null;
  if (!isDataObject(row)) throw new Error(`"${side}" of the event has no fields: expected an object or a struct`);
  return cellsOf(record.valueSchema?.fields.find(({ name }) => name === side)?.schema ?? null, row, settings);
}

function cellsOf(struct: Schema | null, object: DataObject, settings: SinkSettings): Cells {
  const schemas = new Map(struct?.fields.map((field) => [field.name, field.schema]));
  const nul = settings['text.nul.replacement'];
  const cells = new Map<string, Cell>();
  for (const [name, member] of Object.entries(object)) {
    const schema = schemas.get(name) ?? struct?.valueSchema ?? null;
    const value = member ?? (settings['replace.null.with.default'] ? (schema?.defaultValue ?? null) : null);
    const cell = { schema, value: typeof value === 'string' && nul !== null ? value.replaceAll('\0', () => nul) : value };
    const original = settings.flavor === 'debezium' ? schema?.parameters?.['__debezium.source.column.name'] : undefined;
    cells.set(original ?? name, settings['timestamp.fields.list'].includes(name) ? timestampCell(cell, settings) : cell);
  }
  return cells;
}
