/** Turns the rows of a result into records. */
import { type DataObject, type Schema, schemaOf, type SourcePosition, type SourceRecord } from '@millrace/connect';
import { standardType, wholeNumber } from './cells.js';
import type { Column, Row } from './dialect.js';
import { jdbcColumn, withKafkaTimes } from './jdbc-columns.js';
import type { Origin } from './origins.js';
import type { SourceSettings } from './source-options.js';

export type RecordMaker = (row: Row, offset: SourcePosition | null) => SourceRecord;

/** The smallest type that holds all whole numbers with this many digits. */
const wholeTypes = [
  [2, 'int8'],
  [4, 'int16'],
  [9, 'int32'],
  [18, 'int64'],
] as const;

/** @param keyNames the primary key; without one, records have no key */
export function recordMaker(origin: Origin, found: readonly Column[], keyNames: readonly string[], settings: SourceSettings): RecordMaker {
  const columns = found.map((column) => lossless(converted(column, settings), settings));
  const twice = columns.find(({ name }, index) => columns.findIndex((other) => other.name === name) !== index);
  if (twice !== undefined) throw new Error(`two columns are named ${twice.name}. Rename one with AS`);
  const keys = keyNames.flatMap((key) => columns.filter(({ name }) => name === key));
  // Avro and Protobuf allow only such names.
  const schemaName = (origin.name?.table ?? 'query').replace(/\W|^(?=\d)/g, '_');
  const valueSchema = structOfColumns(settings.isJdbc && origin.name === null ? null : schemaName, columns);
  const keySchema =
    settings.isJdbc || keys.length === 0 || keys.length < keyNames.length ? null : structOfColumns(`${schemaName}_key`, keys);
  return (row, sourceOffset) => {
    const value: DataObject = Object.fromEntries(
      columns.map(({ name, read }, index) => [name, row[index] === null ? null : read(row[index]!)]),
    );
    const key = keySchema === null ? null : Object.fromEntries(keyNames.map((name) => [name, value[name] ?? null]));
    return {
      topic: origin.topic,
      keySchema,
      key,
      valueSchema,
      value,
      sourcePartition: sourceOffset === null ? null : origin.partition,
      sourceOffset,
    };
  };
}

/** Some values have no form in their schema, such as NaN in a decimal and the date 0000-00-00. Reading one throws. */
function lossless(column: Column, { allowsNullForInvalid }: SourceSettings): Column {
  const read: Column['read'] = (value) => {
    const data = column.read(value);
    const loss = data === null && !allowsNullForInvalid ? `${String(value)} would become null` : (column.lossOf?.(value) ?? null);
    if (loss === null) return data;
    throw new Error(`in the column ${column.name}, ${loss}. Correct the value, or cast the column to text in a view or query`);
  };
  return { ...column, read };
}

function structOfColumns(name: string | null, columns: readonly Column[]): Schema {
  return schemaOf('struct', { name, fields: columns.map((column) => ({ name: column.name, schema: column.schema })) });
}

function converted(found: Column, settings: SourceSettings): Column {
  const mapping = settings['numeric.mapping'];
  if (!settings.isJdbc) return withKafkaTimes(mapped(found, mapping), settings);
  const column = mapped({ ...found, ...found.jdbc }, found.jdbc?.isDecimal === true ? 'none' : mapping);
  return jdbcColumn(withKafkaTimes(column, settings), found.isRequired === true && !settings['column.optional']);
}

function mapped(column: Column, mapping: string): Column {
  const { schema, precision = Infinity } = column;
  if (mapping === 'none' || standardType({ schema, value: null }) !== 'numeric') return column;
  const whole = wholeTypes.find(([digits]) => precision > 0 && precision <= digits)?.[1];
  if (schema.parameters?.['scale'] === '0') {
    const read: Column['read'] = (value) => (value === 'NaN' ? null : wholeNumber(String(value)));
    return whole === undefined ? column : { ...column, schema: schemaOf(whole, { isOptional: true }), read };
  }
  const isDouble = (mapping === 'best_fit_eager_double' && precision > 0) || (mapping === 'best_fit' && whole !== undefined);
  return isDouble ? { ...column, schema: schemaOf('float64', { isOptional: true }), read: Number } : column;
}
