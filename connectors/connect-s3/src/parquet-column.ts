/** Connect's types as those of Parquet. Lists, maps and annotations follow LogicalTypes.md of apache/parquet-format. */
import { DataError, textOf, type Data, type Schema } from '@millrace/connect';
import { isDataObject, logicalNames, memberOf, primitiveOf } from '@millrace/connect/internal';
import type { ParquetWriter } from 'hyparquet-writer';

type Element = ParquetWriter['schema'][number];
type Convert = (value: Data, size: { bytes: number }) => unknown;

export interface Column {
  /** The column and its descendants, depth first. */
  readonly elements: Element[];
  /** Returns the value for the writer, and adds its estimated size to `size`. @throws DataError that names the field */
  readonly convert: Convert;
}

interface ColumnType {
  readonly element: Omit<Element, 'name'>;
  readonly descendants?: readonly Element[];
  /** Returns undefined if the value does not have this type. */
  readonly convert: Convert;
}

/** The most that Spark, Trino and DuckDB support. A column has more only if its schema asks for them. */
const DECIMAL_DIGITS = 38;
/** The limit of PostgreSQL. */
const MAX_DECIMAL_DIGITS = 1_000;
const BYTES_PER_VALUE = 8;
/** Ends the walk through a recursive schema, which Parquet cannot express. */
const MAX_DEPTH = 64;
/** Debezium's times are whole numbers, from columns without a time zone. */
const debeziumTimes = new Map<string | null, Omit<Element, 'name'>>([
  ['io.debezium.time.Date', { type: 'INT32', converted_type: 'DATE' }],
  ['io.debezium.time.Time', { type: 'INT32', logical_type: { type: 'TIME', unit: 'MILLIS', isAdjustedToUTC: false } }],
  ['io.debezium.time.MicroTime', { type: 'INT64', logical_type: { type: 'TIME', unit: 'MICROS', isAdjustedToUTC: false } }],
  ['io.debezium.time.NanoTime', { type: 'INT64', logical_type: { type: 'TIME', unit: 'NANOS', isAdjustedToUTC: false } }],
  ['io.debezium.time.Timestamp', { type: 'INT64', logical_type: { type: 'TIMESTAMP', unit: 'MILLIS', isAdjustedToUTC: false } }],
  ['io.debezium.time.MicroTimestamp', { type: 'INT64', logical_type: { type: 'TIMESTAMP', unit: 'MICROS', isAdjustedToUTC: false } }],
  ['io.debezium.time.NanoTimestamp', { type: 'INT64', logical_type: { type: 'TIMESTAMP', unit: 'NANOS', isAdjustedToUTC: false } }],
]);

/** @param path the names from the root to this column @throws DataError if Parquet has no such type */
export function columnOf(schema: Schema, path: readonly string[]): Column {
  if (path.length > MAX_DEPTH) throw new DataError(`${path.slice(0, 2).join('.')} has more than ${MAX_DEPTH} levels`);
  const { element, descendants = [], convert } = logicalType(schema, path) ?? plainType(schema, path);
  return {
    elements: [{ name: path.at(-1)!, repetition_type: schema.isOptional ? 'OPTIONAL' : 'REQUIRED', ...element }, ...descendants],
    convert(given, size) {
      size.bytes += BYTES_PER_VALUE + (typeof given === 'string' || given instanceof Uint8Array ? given.length : 0);
      if (given === null && schema.isOptional) return null;
      const value = given ?? schema.defaultValue;
      const converted = value === null ? undefined : convert(value, size);
      if (converted !== undefined) return converted;
      const expected =
        element.scale === undefined ? schema.type : `a decimal of at most ${element.precision} digits with scale ${element.scale}`;
      throw new DataError(`${path.join('.')} is ${textOf(value).slice(0, 100)}: expected ${expected}`);
    },
  };
}

function logicalType(schema: Schema, path: readonly string[]): ColumnType | null {
  const annotated = debeziumTimes.get(schema.name);
  if (annotated?.type === schema.type.toUpperCase()) return { ...plainType(schema, path), element: annotated };
  const time = (bits: number, annotation: NonNullable<Element['converted_type']>): ColumnType => {
    const { element, convert } = integerType(bits);
    return {
      element: { ...element, converted_type: annotation },
      convert(value, size) {
        if (value instanceof Date && Number.isNaN(value.getTime())) throw new DataError(`${path.join('.')} is outside the range of dates`);
        return convert(primitiveOf(schema, value)!.value, size);
      },
    };
  };
  switch (schema.name) {
    case logicalNames.decimal:
      return decimalType(schema, path);
    case logicalNames.date:
      return time(32, 'DATE');
    case logicalNames.time:
      return time(32, 'TIME_MILLIS');
    case logicalNames.timestamp:
      return time(64, 'TIMESTAMP_MILLIS');
    default:
      return null;
  }
}

function plainType(schema: Schema, path: readonly string[]): ColumnType {
  switch (schema.type) {
    case 'boolean':
      return { element: { type: 'BOOLEAN' }, convert: (value) => (typeof value === 'boolean' ? value : undefined) };
    case 'float32':
    case 'float64':
      return {
        element: { type: schema.type === 'float32' ? 'FLOAT' : 'DOUBLE' },
        convert: (value) => (typeof value === 'number' || typeof value === 'bigint' ? Number(value) : undefined),
      };
    case 'string':
      return {
        element: { type: 'BYTE_ARRAY', converted_type: 'UTF8' },
        convert: (value) => (typeof value === 'string' ? value : undefined),
      };
    case 'bytes':
      // A view would keep the whole fetch response in memory.
      return { element: { type: 'BYTE_ARRAY' }, convert: (value) => (value instanceof Uint8Array ? new Uint8Array(value) : undefined) };
    case 'array':
      return listType(schema, path);
    case 'map':
      return mapType(schema, path);
    case 'struct':
      return structType(schema, path);
    default:
      return integerType(schema.type === 'int64' ? 64 : 32);
  }
}

function integerType(bits: number): ColumnType {
  if (bits === 32)
    return { element: { type: 'INT32' }, convert: (value) => (typeof value === 'number' && (value | 0) === value ? value : undefined) };
  return {
    element: { type: 'INT64' },
    convert(value) {
      const whole = typeof value === 'number' && Number.isInteger(value) ? BigInt(value) : value;
      return typeof whole === 'bigint' && BigInt.asIntN(bits, whole) === whole ? whole : undefined;
    },
  };
}

function decimalType({ parameters }: Schema, path: readonly string[]): ColumnType {
  // Parquet has no negative scales. Such values are whole numbers.
  const scale = Math.max(0, Number(parameters?.['scale']));
  const precision = Math.max(DECIMAL_DIGITS, scale, Number(parameters?.['connect.decimal.precision'] ?? 0));
  if (!Number.isInteger(scale) || !Number.isInteger(precision) || precision > MAX_DECIMAL_DIGITS)
    throw new DataError(`${path.join('.')} has the precision ${precision} and scale ${scale}: expected at most ${MAX_DECIMAL_DIGITS}`);
  const decimalLimit = 10n ** BigInt(precision);
  const length = Math.ceil((decimalLimit.toString(2).length + 1) / 8);
  return {
    element: { type: 'FIXED_LEN_BYTE_ARRAY', type_length: length, converted_type: 'DECIMAL', precision, scale },
    convert(value) {
      const [, whole, fraction = ''] = /^([+-]?\d+)(?:\.(\d*))?$/.exec(textOf(value)) ?? [];
      if (whole === undefined || fraction.length > scale) return undefined;
      const unscaled = BigInt(whole + fraction.padEnd(scale, '0'));
      return unscaled < decimalLimit && unscaled > -decimalLimit ? unscaled : undefined;
    },
  };
}

function listType(schema: Schema, path: readonly string[]): ColumnType {
  const { elements, convert } = columnOf(schema.valueSchema!, [...path, 'element']);
  return {
    element: { converted_type: 'LIST', num_children: 1 },
    descendants: [{ name: 'list', repetition_type: 'REPEATED', num_children: 1 }, ...elements],
    convert: (value, size) => (Array.isArray(value) ? value.map((element: Data) => convert(element, size)) : undefined),
  };
}

function mapType(schema: Schema, path: readonly string[]): ColumnType {
  const keys = columnOf({ ...schema.keySchema!, isOptional: false }, [...path, 'key']);
  const values = columnOf(schema.valueSchema!, [...path, 'value']);
  return {
    element: { converted_type: 'MAP', num_children: 1 },
    descendants: [{ name: 'key_value', repetition_type: 'REPEATED', num_children: 2 }, ...keys.elements, ...values.elements],
    convert(map, size) {
      if (!(map instanceof Map) && !isDataObject(map)) return undefined;
      const entries: (readonly [Data, Data])[] = map instanceof Map ? [...map] : Object.entries(map);
      return entries.map(([key, value]) => ({ key: keys.convert(key, size), value: values.convert(value, size) }));
    },
  };
}

function structType({ fields }: Schema, path: readonly string[]): ColumnType {
  if (fields.length === 0) throw new DataError(`${path.join('.')} is a struct without fields, which Parquet cannot store`);
  const columns = fields.map(({ name, schema }) => ({ name, ...columnOf(schema, [...path, name]) }));
  return {
    element: { num_children: columns.length },
    descendants: columns.flatMap(({ elements }) => elements),
    convert: (value, size) =>
      isDataObject(value)
        ? Object.fromEntries(columns.map(({ name, convert }) => [name, convert(memberOf(value, name), size)]))
        : undefined,
  };
}
