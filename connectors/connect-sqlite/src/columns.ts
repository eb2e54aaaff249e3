/** The types of SQLite in Connect's data model, and back. A column can hold any value, whatever its declared type is. */
import { type Data, schemaOf, type SchemaType } from '@millrace/connect';
import type { Cell, Column, Row } from '@millrace/connect-sql';
import { scalarOf, standardType, jdbcTimeType, wholeNumber, type StandardType } from '@millrace/connect-sql/internal';

/** The first match counts, as in the rules for affinity at sqlite.org/datatype3.html. Everything else is text. */
const declaredTypes: readonly (readonly [RegExp, SchemaType])[] = [
  [/INT/i, 'int64'],
  [/CHAR|CLOB|TEXT/i, 'string'],
  [/BLOB/i, 'bytes'],
  [/REAL|FLOA|DOUB|NUM|DEC/i, 'float64'],
  [/BOOL/i, 'boolean'],
];

const ownTypes: Partial<Record<StandardType, string>> = {
  smallint: 'INTEGER',
  integer: 'INTEGER',
  bigint: 'INTEGER',
  real: 'REAL',
  'double precision': 'REAL',
  boolean: 'BOOLEAN',
  blob: 'BLOB',
};

export function columnType(cell: Cell): string {
  const type = standardType(cell);
  // Decimals are text, because NUMERIC keeps only 15 digits of a number with a fraction.
  return type === 'numeric' && cell.schema === null ? 'NUMERIC' : (ownTypes[type] ?? 'TEXT');
}

export function columnOf({ name, type: declared }: { readonly name: string; readonly type?: string | null }): Column {
  const type = declaredTypes.find(([pattern]) => pattern.test(declared ?? ''))?.[1] ?? 'string';
  const time = /^(?:DATETIME|TIMESTAMP)/i.test(declared ?? '') ? 'timestamp' : /^DATE$/i.test(declared ?? '') ? 'date' : null;
  const jdbc = time === null ? {} : { schema: jdbcTimeType(time, 3, true).schema };
  return { name, schema: schemaOf(type, { isOptional: true }), jdbc, read: (value) => read(type, value), write };
}

function read(type: SchemaType, value: Row[number]): Data {
  if (value instanceof Uint8Array) return value;
  if (type === 'string') return String(value);
  if (type === 'bytes') return Buffer.from(String(value));
  if (type === 'float64' && value === 'NaN') return Number.NaN;
  if (typeof value !== 'bigint') return value;
  return type === 'boolean' ? value !== 0n : wholeNumber(value);
}

/** The driver may bind a number as REAL, which a column of text would store as `1.0`. */
function write(cell: Cell): unknown {
  const value = scalarOf(cell);
  if (typeof value === 'string' && value.includes('\0')) throw new Error('text cannot contain the character U+0000');
  // SQLite would store NaN as NULL, and has no integers beyond 64 bits.
  if (Number.isNaN(value) || (typeof value === 'bigint' && BigInt.asIntN(64, value) !== value)) return String(value);
  return typeof value === 'boolean' || (typeof value === 'number' && Number.isSafeInteger(value)) ? BigInt(value) : value;
}
