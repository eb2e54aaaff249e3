/** The types of MySQL in Connect's data model, and back. */
import { decimalSchema, schemaOf, type SchemaType } from '@millrace/connect';
import { isDataObject } from '@millrace/connect/internal';
import type { Cell, Column } from '@millrace/connect-sql';
import {
  documentOf,
  JSON_SCHEMA,
  scalarOf,
  standardType,
  jdbcTimeType,
  wholeNumber,
  type StandardType,
} from '@millrace/connect-sql/internal';
import type { FieldPacket } from 'mysql2';

type Reader = Omit<Column, 'name' | 'write'>;

/** `enum_field_types` of the client/server protocol. */
const codes = {
  tiny: 1,
  short: 2,
  long: 3,
  float: 4,
  double: 5,
  timestamp: 7,
  longLong: 8,
  int24: 9,
  date: 10,
  time: 11,
  dateTime: 12,
  year: 13,
  bit: 16,
  vector: 242,
  json: 245,
  decimal: 246,
  geometry: 255,
} as const;
const NOT_NULL_FLAG = 1;
const UNSIGNED_FLAG = 32;
const BINARY_CHARSET = 63;
const MAX_SCALE = 30;

const ownTypes: Partial<Record<StandardType, string>> = {
  real: 'float',
  text: 'longtext',
  xml: 'longtext',
  blob: 'longblob',
  uuid: 'char(36)',
  time: 'time(6)',
  timetz: 'varchar(32)',
  timestamp: 'datetime(6)',
  // TIMESTAMP ends in 2038.
  timestamptz: 'datetime(6)',
};

const MAX_INDEX_BYTES = 3072;
const CHARACTER_BYTES = 4;
const MAX_KEY_LENGTH = 255;
/** In an index. No other type of fixed size needs more than 8. */
const fixedBytes: Partial<Record<StandardType, number>> = { boolean: 1, smallint: 2, date: 3, integer: 4, numeric: 30 };

export function columnType(cell: Cell, isKey: boolean, key: readonly Cell[] = [cell]): string {
  const type = standardType(cell);
  if (type === 'numeric')
    return `decimal(65, ${Math.max(0, Math.min(Number(cell.schema?.parameters?.['scale'] ?? MAX_SCALE), MAX_SCALE))})`;
  if (isKey && type === 'text') return `varchar(${keyLengthOf(key)})`;
  if (isKey && type === 'blob') return `varbinary(${CHARACTER_BYTES * keyLengthOf(key)})`;
  return ownTypes[type] ?? type;
}

/** An index needs a length for text and bytes. Those columns share what the others leave of it. */
function keyLengthOf(key: readonly Cell[]): number {
  const fixed = key.map(standardType).filter((type) => type !== 'text' && type !== 'blob');
  const freeBytes = fixed.reduce((bytes, type) => bytes - (fixedBytes[type] ?? 8), MAX_INDEX_BYTES);
  return Math.min(MAX_KEY_LENGTH, Math.floor(freeBytes / CHARACTER_BYTES / (key.length - fixed.length)));
}

/** The session reads a backslash as an escape. */
export function literal(text: string, cell: Cell): string {
  return `'${(standardType(cell) === 'timestamptz' ? inUtc(text) : text).replace(/['\\]/g, '$&$&')}'`;
}

export function columnOf(field: FieldPacket): Column {
  const reader = readerOf(field);
  const hasTimestamps = field.columnType === codes.date || field.columnType === codes.dateTime || field.columnType === codes.timestamp;
  const write = (cell: Cell): unknown => {
    const value = reader.schema.name === JSON_SCHEMA ? documentOf(cell) : scalarOf(fitted(cell, field));
    if (value instanceof Uint8Array) return Buffer.from(value);
    if (typeof value === 'string') return hasTimestamps ? inUtc(value) : value;
    // Compared with a number, text is converted: deleting the key 0 would delete all rows whose key is a word.
    const number = typeof value === 'boolean' ? Number(value) : value;
    return field.columnType === codes.bit ? number : String(number);
  };
  return { name: field.name, ...reader, isRequired: (Number(field.flags) & NOT_NULL_FLAG) !== 0, jdbc: jdbcOf(field), write };
}

/** Converts the types of Debezium that this column would misread. @throws Error if a decimal would lose digits in any column */
function fitted(cell: Cell, { columnType: code, decimals, name }: FieldPacket): Cell {
  const { schema, value } = cell;
  if (code === codes.time && schema?.name?.endsWith('Duration') === true)
    return { schema: { ...schema, name: schema.name.replace('Duration', 'Time') }, value };
  if (code === codes.bit && schema?.name === 'io.debezium.data.Bits' && value instanceof Uint8Array)
    return { schema, value: value.toReversed() };
  // The driver would send the digits as text, and the column would store their bytes.
  if (code === codes.bit && typeof value === 'bigint')
    return { schema: null, value: Buffer.from(BigInt.asUintN(64, value).toString(16).padStart(16, '0'), 'hex') };
  if (code === codes.geometry && isDataObject(value) && value['wkb'] instanceof Uint8Array) {
    const stored = Buffer.concat([Buffer.alloc(4), value['wkb']]);
    stored.writeUInt32LE(Number(value['srid'] ?? 0));
    return { schema: null, value: stored };
  }
  if (code === codes.decimal && decimals === MAX_SCALE && schema !== null && /\.\d{30}0*[1-9]/.test(String(scalarOf(cell))))
    throw new Error(
      `${name} has more than ${MAX_SCALE} digits after the point. Use a column of text, or one with a lower scale to round it`,
    );
  return cell;
}

function jdbcOf({ columnType: code, columnLength }: FieldPacket): NonNullable<Column['jdbc']> {
  if (code === codes.longLong) return plain('int64', (value) => wholeNumber(String(value)));
  if (code === codes.bit && columnLength === 1) return plain('int8', (value) => (value as Uint8Array)[0]!);
  return { isDecimal: code === codes.decimal };
}

function readerOf({ columnType: code, columnLength = 0, decimals, flags, characterSet, extendedFormat }: FieldPacket): Reader {
  const isUnsigned = (Number(flags) & UNSIGNED_FLAG) !== 0;
  // MariaDB stores JSON as text.
  switch (extendedFormat === 'json' ? codes.json : code) {
    case codes.tiny:
      return plain(isUnsigned ? 'int16' : 'int8');
    case codes.short:
      return plain(isUnsigned ? 'int32' : 'int16');
    case codes.int24:
    case codes.year:
      return plain('int32');
    case codes.long:
      return plain(isUnsigned ? 'int64' : 'int32');
    case codes.longLong:
      return isUnsigned ? { schema: decimalSchema(0, true), read: String } : plain('int64', (value) => wholeNumber(String(value)));
    case codes.float:
      return plain('float32');
    case codes.double:
      return plain('float64');
    case codes.decimal:
      // The length includes the point and the sign.
      return { schema: decimalSchema(decimals, true), precision: columnLength - Math.sign(decimals) - (isUnsigned ? 0 : 1), read: String };
    case codes.bit:
      return columnLength === 1 ? plain('boolean', (value) => (value as Uint8Array)[0] === 1) : plain('bytes');
    case codes.date:
      return temporal('date', 0);
    case codes.time:
      // 838 hours in milliseconds do not fit into an int32.
      return temporal('time', 6);
    case codes.dateTime:
      return temporal('timestamp', decimals);
    case codes.timestamp:
      return temporal('timestamptz', decimals);
    case codes.json:
      return { schema: schemaOf('string', { isOptional: true, name: JSON_SCHEMA, version: 1 }), read: String };
    case codes.geometry:
    case codes.vector:
      // The driver parses these into points and arrays.
      return plain('string', (value) => JSON.stringify(value));
    default:
      return plain(characterSet === BINARY_CHARSET ? 'bytes' : 'string');
  }
}

function plain(type: SchemaType, read: Column['read'] = (value) => value): Reader {
  return { schema: schemaOf(type, { isOptional: true }), read };
}

/** A date with a zero for its month or day is not in the calendar, and becomes null. */
function temporal(kind: Parameters<typeof jdbcTimeType>[0], precision: number): Reader {
  const { schema, read } = jdbcTimeType(kind, precision, true);
  return { schema, read: (value) => (/^\d{4}-(?:00|\d\d-00)/.test(String(value)) ? null : read(String(value))) };
}

/** MariaDB accepts no time zone in a timestamp. */
function inUtc(text: string): string {
  const [, seconds, fraction = '', zone] = /^(.{10}T[\d:]{8})(\.\d+)?(Z|[+-]\d\d:\d\d)$/.exec(text) ?? [];
  return zone === undefined ? text : new Date(`${seconds}${zone}`).toISOString().replace('T', ' ').replace('.000Z', fraction);
}
