/** Connect's data as the values of columns. */
import { decimalSchema, jsonText, type Data, type Schema, type SchemaAndValue } from '@millrace/connect';
import { isDataObject, logicalOf } from '@millrace/connect/internal';
import { parseJsonKeepingDigits } from '@millrace/text';
import { textOfTime } from './times.js';

export type Cell = SchemaAndValue;

/** The types of new columns. A dialect replaces those that its database does not have. */
export type StandardType =
  | 'smallint'
  | 'integer'
  | 'bigint'
  | 'real'
  | 'double precision'
  | 'numeric'
  | 'boolean'
  | 'text'
  | 'blob'
  | 'json'
  | 'uuid'
  | 'xml'
  | 'date'
  | 'time'
  | 'timetz'
  | 'timestamp'
  | 'timestamptz';

export type Scalar = null | boolean | number | bigint | string | Uint8Array;

const VARIABLE_DECIMAL = 'io.debezium.data.VariableScaleDecimal';
/** No database has more digits. Without a limit, a few bytes would become a gigabyte of zeros. */
const MAX_SCALE = 131_072;
/** The name of the schema of text that is a JSON document. */
export const JSON_SCHEMA = 'io.debezium.data.Json';

/** Types by the names of schemas: those of Debezium and of Kafka. */
const namedTypes: Readonly<Record<string, StandardType>> = {
  'io.debezium.time.Date': 'date',
  'io.debezium.time.Time': 'time',
  'io.debezium.time.MicroTime': 'time',
  'io.debezium.time.Timestamp': 'timestamp',
  'io.debezium.time.MicroTimestamp': 'timestamp',
  'io.debezium.time.ZonedTimestamp': 'timestamptz',
  'io.debezium.time.ZonedTime': 'timetz',
  'io.debezium.time.NanoTime': 'time',
  'io.debezium.time.NanoTimestamp': 'timestamp',
  'io.debezium.time.IsoDate': 'date',
  'io.debezium.time.IsoTime': 'time',
  'io.debezium.time.IsoTimestamp': 'timestamp',
  [VARIABLE_DECIMAL]: 'numeric',
  [JSON_SCHEMA]: 'json',
  'io.debezium.data.Uuid': 'uuid',
  'io.debezium.data.Xml': 'xml',
  'org.apache.kafka.connect.data.Decimal': 'numeric',
  'org.apache.kafka.connect.data.Date': 'date',
  'org.apache.kafka.connect.data.Time': 'time',
  'org.apache.kafka.connect.data.Timestamp': 'timestamptz',
};

const types: Readonly<Record<Schema['type'], StandardType>> = {
  int8: 'smallint',
  int16: 'smallint',
  int32: 'integer',
  int64: 'bigint',
  float32: 'real',
  float64: 'double precision',
  boolean: 'boolean',
  string: 'text',
  bytes: 'blob',
  array: 'json',
  map: 'json',
  struct: 'json',
};

/** The type that fits the schema of a cell, or its value if it has no schema. */
export function standardType({ schema, value }: Cell): StandardType {
  if (schema !== null)
    return schema.name !== null && Object.hasOwn(namedTypes, schema.name) ? namedTypes[schema.name]! : types[schema.type];
  if (typeof value === 'object') return value instanceof Uint8Array ? 'blob' : value instanceof Date ? 'timestamptz' : 'json';
  // A number without a schema may have a fraction in the next record.
  return typeof value === 'string' ? 'text' : typeof value === 'boolean' ? 'boolean' : 'numeric';
}

/** A whole number as Connect has it: a bigint only beyond ±2^53. */
export function wholeNumber(value: string | bigint): number | bigint {
  return Number.isSafeInteger(Number(value)) ? Number(value) : BigInt(value);
}

/** The value for an ordinary column: dates and times as text, and arrays, maps and structs as JSON. */
export function scalarOf(cell: Cell): Scalar {
  const { schema, value } = cell;
  if (value === null || value instanceof Uint8Array) return value;
  if (schema?.name === VARIABLE_DECIMAL && isDataObject(value)) {
    const scale = Number(value['scale']);
    if (!(Math.abs(scale) <= MAX_SCALE)) throw new Error(`a decimal has the scale ${scale}: expected at most ${MAX_SCALE} digits`);
    return logicalOf(decimalSchema(scale), value['value']!)!.value as string;
  }
  return textOfTime(schema, value) ?? (typeof value === 'object' ? documentOf(cell) : value);
}

/** The value for a JSON column. @throws SyntaxError if a document inside it is not JSON */
export function documentOf({ schema, value }: Cell): string {
  // A document goes on as it is, with all digits of its numbers.
  return schema?.name === JSON_SCHEMA && typeof value === 'string' ? value : jsonText(jsonValue(schema, value));
}

function jsonValue(schema: Schema | null, value: Data): unknown {
  if (value === null) return null;
  if (schema?.name === JSON_SCHEMA) return parseJsonKeepingDigits(value as string);
  const time = textOfTime(schema, value);
  if (time !== null) return time;
  if (typeof value === 'number') return Number.isFinite(value) ? value : String(value);
  if (typeof value !== 'object') return value;
  if (value instanceof Uint8Array) return `\\x${Buffer.from(value).toString('hex')}`;
  if (Array.isArray(value)) return (value as readonly Data[]).map((element) => jsonValue(schema?.valueSchema ?? null, element));
  const entries: Iterable<readonly [Data, Data]> = value instanceof Map ? (value as ReadonlyMap<Data, Data>) : Object.entries(value);
  const members = new Map(schema?.fields.map((field) => [field.name, field.schema]));
  return Object.fromEntries(
    Array.from(entries, ([key, member]) => {
      const name = typeof key === 'string' ? key : jsonText(jsonValue(schema?.keySchema ?? null, key));
      return [name, jsonValue(members.get(name) ?? schema?.valueSchema ?? null, member)];
    }),
  );
}
