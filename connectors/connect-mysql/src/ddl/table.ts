/** The definition of a table, in the form that Debezium has in its history and in its records of schema changes. */
import { START_OVER } from '@millrace/connect-sql/internal';
import { readQuoted } from './tokens.js';

export interface Column {
  readonly name: string;
  readonly jdbcType: number;
  /** As it was declared, without its size: `INTEGER UNSIGNED`. */
  readonly typeName: string;
  readonly charsetName: string | null;
  readonly length?: number | undefined;
  readonly scale?: number | undefined;
  readonly optional: boolean;
  readonly autoIncremented: boolean;
  readonly generated: boolean;
  readonly hasDefaultValue: boolean;
  readonly defaultValueExpression?: string | undefined;
  /** The labels as literals of SQL. */
  readonly enumValues?: readonly string[] | undefined;
}

export interface Table {
  readonly defaultCharsetName: string | null;
  /** Without a primary key, the columns of the first unique index that has no optional one. */
  readonly primaryKeyColumnNames: readonly string[];
  /** Empty for a sequence of MariaDB, which logs its state as rows. */
  readonly columns: readonly Column[];
  /** See `Attribute`. */
  readonly attributes?: readonly { readonly name: string; readonly value: string }[];
}

/**
 * `keyIndex` names the unique index that serves as the key. `unique` marks a table that has or had any. `versioned` marks MariaDB's tables with a history.
 * `indexes` has all indexes as JSON.
 */
export type Attribute = 'keyIndex' | 'unique' | 'versioned' | 'indexes';

/** The names of types with their number in JDBC. Names that share a kind are stored in the same way. */
const types = {
  boolean: { 'BOOL|BOOLEAN': 16 },
  tinyint: { 'TINYINT|INT1': -6 },
  smallint: { 'SMALLINT|INT2': 5 },
  mediumint: { 'MEDIUMINT|INT3|MIDDLEINT': 4 },
  int: { 'INT|INTEGER|INT4': 4 },
  bigint: { 'BIGINT|INT8|SERIAL': -5 },
  float: { 'FLOAT|FLOAT4': 6 },
  double: { 'DOUBLE PRECISION|DOUBLE|FLOAT8': 8, REAL: 7 },
  decimal: { 'DECIMAL|DEC|FIXED': 3, NUMERIC: 2 },
  bit: { BIT: -7 },
  year: { YEAR: 4 },
  date: { DATE: 91 },
  time: { TIME: 92 },
  datetime: { DATETIME: 93 },
  timestamp: { TIMESTAMP: 2014 },
  bytes: { BINARY: -2, VARBINARY: -3, 'TINYBLOB|BLOB|MEDIUMBLOB|LONGBLOB|LONG VARBINARY': 2004 },
  text: {
    'CHAR|CHARACTER': 1,
    'VARCHAR|VARCHARACTER|CHAR VARYING|CHARACTER VARYING|TINYTEXT|TEXT|MEDIUMTEXT|LONGTEXT|LONG|LONG VARCHAR|LONG CHAR VARYING': 12,
    'NCHAR|NATIONAL CHAR|NATIONAL CHARACTER': -15,
    'NVARCHAR|NATIONAL VARCHAR|NCHAR VARCHAR|NCHAR VARYING|NATIONAL CHAR VARYING|NATIONAL CHARACTER VARYING': -9,
  },
  enum: { ENUM: 1 },
  set: { SET: 1 },
  json: { JSON: 1111 },
  point: { POINT: 1111 },
  geometry: { 'GEOMETRY|LINESTRING|POLYGON|MULTIPOINT|MULTILINESTRING|MULTIPOLYGON|GEOMETRYCOLLECTION|GEOMCOLLECTION': 1111 },
  vector: { VECTOR: 1111 },
  uuid: { UUID: 1111 },
  inet: { 'INET4|INET6': 1111 },
} as const;

export type Kind = keyof typeof types;

export const typesByName: ReadonlyMap<string, { readonly kind: Kind; readonly jdbcType: number }> = new Map(
  Object.entries(types).flatMap(([kind, rows]) =>
    Object.entries(rows).flatMap(([names, jdbcType]) => names.split('|').map((name) => [name, { kind: kind as Kind, jdbcType }] as const)),
  ),
);

/** @throws Error */
export function kindOf({ name, typeName, charsetName, length = 0, scale }: Column): Kind {
  const kind = typesByName.get(typeName.toUpperCase().replaceAll(/ (?:UNSIGNED|SIGNED|ZEROFILL|BINARY)/g, ''))?.kind;
  if (kind === undefined) throw new Error(`the column ${name} has the unknown type ${typeName}`);
  if (kind === 'float' && scale === undefined && length > 24) return 'double';
  return kind === 'text' && charsetName === 'binary' ? 'bytes' : kind;
}

export function isUnsigned({ typeName }: Column): boolean {
  return /UNSIGNED|ZEROFILL|SERIAL/i.test(typeName);
}

export function labelsOf({ enumValues = [] }: Column): string[] {
  return enumValues.map((literal) => (/^["']/.test(literal) ? readQuoted(literal, 1, literal[0]!, true)[0] : literal));
}

export function literalOf(label: string): string {
  return `'${label.replaceAll('\\', '\\\\').replaceAll("'", "''")}'`;
}

export function isSameName(left: string | null, right: string): boolean {
  return left?.toLowerCase() === right.toLowerCase();
}

/** All forms of UTF-8 are read in the same way. */
export function isSameCharset(left: string | null, right: string | null): boolean {
  return left === right || [left, right].every((name) => name?.startsWith('utf8') ?? true);
}

/**
 * Returns the server's definition with those known columns that say the same, or `known` itself if all do. The server forgets how a column
 * was declared, and the schema of a BOOLEAN must not change to a number.
 */
export function merged(current: Table, known: Table | null): Table {
  if (known === null) return current;
  const byName = new Map(known.columns.map((column) => [column.name, column]));
  const columns = current.columns.map((column) => [byName.get(column.name)].find((old) => old && isShownAs(old, column)) ?? column);
  const restOf = (table: Table): string =>
    JSON.stringify([table.columns.length, table.primaryKeyColumnNames, attributeOf(table, 'versioned')]);
  const isSame = restOf(current) === restOf(known) && columns.every((column, index) => column === known.columns[index]);
  return isSame ? known : { ...current, columns };
}

function isShownAs(known: Column, shown: Column): boolean {
  const [declared, kind] = [kindOf(known), kindOf(shown)];
  if (known.optional !== shown.optional) return false;
  if (declared !== kind) return (declared === 'boolean' && kind === 'tinyint') || (declared === 'json' && shown.typeName === 'LONGTEXT');
  const hasLength = /time|bit|decimal/.test(kind) || shown.typeName.startsWith('VAR');
  const labels = labelsOf(known).join('\0');
  return (
    isUnsigned(known) === isUnsigned(shown) &&
    (!hasLength || (Math.max(0, known.length ?? 0) === (shown.length ?? 0) && (known.scale ?? 0) === (shown.scale ?? 0))) &&
    (kind !== 'text' || isSameCharset(known.charsetName, shown.charsetName)) &&
    [labels, labels.replaceAll(/[\u{10000}-\u{10FFFF}]/gu, '?')].includes(labelsOf(shown).join('\0'))
  );
}

export function attributeOf(table: Table, wanted: Attribute): string | null {
  return table.attributes?.find(({ name }) => name === wanted)?.value ?? null;
}

/** The advice for a definition that is missing or wrong. */
export const RECOVER: string = `If no table has been altered since, choose a new schema.history.internal.kafka.topic and set snapshot.mode=recovery. Otherwise ${START_OVER}.`;
