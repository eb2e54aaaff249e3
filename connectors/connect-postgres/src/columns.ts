/** The columns of the polling source and the sink. The type of a column decides how a cell is written. */
import { type Data, type DataObject, decimalSchema, type Schema, schemaOf, textOf } from '@millrace/connect';
import { isDataObject, logicalNames } from '@millrace/connect/internal';
import type { Cell, Column } from '@millrace/connect-sql';
import { documentOf, JSON_SCHEMA, scalarOf, standardType } from '@millrace/connect-sql/internal';
import type { FieldDef } from 'pg';
import { TYPE_MOD_HEADER, typeOf } from './column-types.js';

export const DURATION = 'io.debezium.time.MicroDuration';
const BITS = 'io.debezium.data.Bits';
const oids = { text: [25, 1042, 1043], bit: 1560, numeric: 1700 };
/** What Confluent's source gives a `numeric` without a scale. */
const JDBC_SCALE = 127;
/** Debezium's length for `bit varying` without a limit. */
const ANY_LENGTH = 2 ** 31 - 1;
const MAX_BITS = 83_886_080;

const namedTypes = new Map([
  [DURATION, 'interval'],
  ['io.debezium.time.NanoDuration', 'interval'],
  ['io.debezium.time.Interval', 'interval'],
  [BITS, 'varbit'],
  ['io.debezium.data.geometry.Point', 'point'],
]);

export function columnType(cell: Cell): string {
  const element = cell.schema?.type === 'array' ? cell.schema.valueSchema : null;
  if (element !== null) {
    const type = columnType({ schema: element, value: null });
    if (element.type !== 'array' && (type !== 'jsonb' || element.type === 'string')) return `${type}[]`;
  }
  const type = namedTypes.get(cell.schema?.name ?? '') ?? standardType(cell);
  return type === 'json' ? 'jsonb' : type === 'blob' ? 'bytea' : type;
}

/** @param typeName from pg_type, where that of an array begins with `_` */
export function columnOf({ name, dataTypeID: oid, dataTypeModifier: typeMod }: FieldDef, typeName: string = ''): Column {
  const { schema, read } = typeOf(oid, typeMod);
  const type = typeName.replace(/^_/, '');
  const write =
    schema.name === JSON_SCHEMA ? documentOf : oids.text.includes(oid) ? scalarOf : (cell: Cell) => parameterOf(cell, type, typeMod);
  return {
    name,
    schema,
    precision: (typeMod - TYPE_MOD_HEADER) >> 16,
    jdbc: jdbcOf(oid, typeMod),
    read: (text) => read(String(text)),
    ...(schema.type === 'array' && { lossOf: (text) => lossInArray(String(text), schema) }),
    write,
  };
}

function lossInArray(text: string, { valueSchema }: Schema): string | null {
  if (valueSchema?.name === logicalNames.decimal && text.includes('NaN')) return 'NaN would become null';
  return /^[^{]*\{\{/.test(text) ? 'an array with several dimensions would become flat' : null;
}

function jdbcOf(oid: number, typeMod: number): NonNullable<Column['jdbc']> {
  if (oid === oids.bit && typeMod === 1) return { schema: schemaOf('boolean'), read: (text) => text === '1' };
  if (oid !== oids.numeric || typeMod >= 0) return {};
  const read: Column['read'] = (text) => {
    const [whole = '', fraction = ''] = String(text).split('.');
    return /\d/.test(whole) ? `${whole}.${fraction.padEnd(JDBC_SCALE, '0')}` : null;
  };
  return { schema: decimalSchema(JDBC_SCALE), read };
}

function parameterOf(cell: Cell, type: string, typeMod: number): unknown {
  const { schema, value } = cell;
  if (value === null) return null;
  if (Array.isArray(value)) {
    if (type === 'vector' || type === 'halfvec') return documentOf(cell);
    // The driver writes arrays in the notation of PostgreSQL.
    return value.map((element: Data) => parameterOf({ schema: schema?.valueSchema ?? null, value: element }, type, typeMod));
  }
  if (type === 'interval' && typeof value !== 'string') return intervalOf(cell);
  if (type === 'bit' || type === 'varbit') return bitsOf(cell, type === 'bit' ? typeMod : -1);
  if (type === 'hstore') return hstoreOf(cell);
  if (schema?.name?.endsWith('Duration') === true && type === 'time')
    return scalarOf({ schema: { ...schema, name: schema.name.replace('Duration', 'Time') }, value });
  if (type.startsWith('float') && Object.is(value, -0)) return '-0';
  return (isDataObject(value) ? structText(value, type) : null) ?? scalarOf(cell);
}

function intervalOf(cell: Cell): unknown {
  const name = cell.schema?.name;
  if (name !== DURATION && name !== 'io.debezium.time.NanoDuration') return scalarOf(cell);
  const micros = BigInt(cell.value as number) / (name === DURATION ? 1n : 1_000n);
  // Up to PostgreSQL 14, each number must fit into 32 bits.
  return `${micros / 3_600_000_000n} hours ${(micros / 1_000_000n) % 3_600n} seconds ${micros % 1_000_000n} microseconds`;
}

/** Debezium puts the lowest byte first, and leaves out leading zeros. */
function bitsOf(cell: Cell, columnLength: number): unknown {
  const { schema, value } = cell;
  if (typeof value === 'boolean') return Number(value);
  if (schema?.name !== BITS || !(value instanceof Uint8Array)) return scalarOf(cell);
  const digits = Array.from(value.toReversed(), (byte) => byte.toString(2).padStart(8, '0')).join('');
  const length = columnLength > 0 ? columnLength : Number(schema.parameters?.['length'] ?? ANY_LENGTH);
  return digits.replace(/^0+(?=.)/, '').padStart(length > MAX_BITS ? 0 : length, '0');
}

function hstoreOf(cell: Cell): unknown {
  const pairs = cell.schema?.name === JSON_SCHEMA ? (JSON.parse(documentOf(cell)) as Data) : cell.value;
  if (!isDataObject(pairs)) return scalarOf(cell);
  const quote = (value: Data): string => (value === null ? 'NULL' : `"${textOf(value).replace(/["\\]/g, '\\$&')}"`);
  return Object.entries(pairs)
    .map((pair) => pair.map(quote).join('=>'))
    .join();
}

/** Null unless the struct is what Debezium writes for this type. */
function structText({ x, y, wkb, srid, dimensions, vector }: DataObject, type: string): string | null {
  if (type === 'point' && typeof x === 'number' && typeof y === 'number') return `(${x},${y})`;
  if ((type === 'geometry' || type === 'geography') && wkb instanceof Uint8Array)
    return `${typeof srid === 'number' ? `SRID=${srid};` : ''}${Buffer.from(wkb).toString('hex')}`;
  if (type === 'sparsevec' && vector instanceof Map)
    return `{${Array.from(vector, (pair) => pair.join(':')).join()}}/${Number(dimensions)}`;
  return null;
}
