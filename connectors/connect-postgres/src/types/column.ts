/** A column of PostgreSQL with its schema: type, default value and size. */
import type { Data } from '@millrace/connect';
import { type CapturedColumn, rescaled, type ValueType } from '@millrace/connect-sql/internal';
import { valueTypeOf, type Mapping } from './mapping.js';
import { digitsOf, UNLIMITED } from './numbers.js';
import type { Type } from './type.js';

export interface ColumnFacts {
  readonly name: string;
  readonly type: Type;
  readonly isOptional: boolean;
  /** The default, as an expression of SQL. */
  readonly expression: string | null;
}

const byName = <Value>(rows: Record<string, Value>): ReadonlyMap<string, Value> =>
  new Map(Object.entries(rows).flatMap(([names, value]) => names.split(' ').map((name) => [name, value] as const)));

/** The types whose schemas have defaults, with the value that stands for the result of a function. */
const computedDefaults = byName({
  'bool int2 int4 int8 float4 float8 numeric bit varbit': '0',
  'text varchar bpchar xml': '',
  'json jsonb': '{}',
  uuid: '00000000-0000-0000-0000-000000000000',
  'date timestamp timestamptz': '1970-01-01 00:00:00',
  time: '00:00:00',
  interval: 'PT0S',
});
/** What a required column has in a deleted row, if it differs from that. */
const zeros = byName({
  'json jsonb uuid': '',
  'oid money': '0',
  timetz: '00:00:00+00',
  point: '0,0',
  sparsevec: '{}/0',
});
const lengths = byName({
  'bool char': 1,
  int2: 5,
  'int4 oid': 10,
  int8: 19,
  float4: 8,
  float8: 17,
  date: 13,
  time: 8,
  timetz: 14,
  timestamp: 22,
  timestamptz: 28,
  interval: 49,
});
const serials = byName({ int2: 'smallserial', int4: 'serial', int8: 'bigserial' });

/** Null if the column is left out. */
export function capturedColumn(facts: ColumnFacts, mapping: Mapping): CapturedColumn | null {
  const { name, type, expression } = facts;
  const mapped = valueTypeOf(type, mapping);
  if (mapped === null) return null;
  const isDebezium = mapping.format === 'debezium';
  const isOptional = facts.isOptional || (type.name !== 'point' && mapped.schema.name?.startsWith('io.debezium.data.geometry') === true);
  const defaultValue = isDebezium && expression !== null ? defaultOf(type, mapped, expression) : null;
  const zero = type.element === null ? (zeros.get(type.name) ?? computedDefaults.get(type.name) ?? '') : '{}';
  return {
    name,
    schema: { ...mapped.schema, isOptional, defaultValue },
    read: (text) => mapped.read(text),
    forUnlogged:
      isOptional || !isDebezium
        ? null
        : (defaultValue ?? (type.name === 'timestamptz' ? '1970-01-01T00:00:00Z' : constantOf(type, mapped, zero))),
    typeName: (expression?.startsWith('nextval(') ? serials.get(type.declared) : null) ?? type.declared,
    ...sizeOf(type.element ?? type),
  };
}

function defaultOf(type: Type, mapped: ValueType, expression: string): Data {
  if (type.isDomain || mapped.schema.type === 'struct' || expression.startsWith('NULL::')) return null;
  const computed = computedDefaults.get(type.name);
  if (computed === undefined && type.labels === null) return null;
  const [, quoted, bare] = /^(?:B?'((?:[^']|'')*)'(?:::[^']*)?|(-?[\d.]+|true|false))$/s.exec(expression) ?? [];
  const constant = quoted?.replaceAll("''", "'") ?? bare;
  const isComputed = /^\(*[\w."]+\(|^(?:CURRENT_(?:DATE|TIME)|LOCALTIME)/.test(expression);
  const text = constant ?? (isComputed ? computed : undefined);
  return text === undefined ? null : constantOf(type, mapped, text);
}

/** Null for a constant of another type, which only the database can cast. */
function constantOf(type: Type, mapped: ValueType, text: string): Data {
  try {
    const digits = type.name === 'numeric' ? digitsOf(type.mod) : null;
    const [whole = '', fraction = ''] = text.replace('-', '').split('.');
    const value = mapped.read(
      digits === null ? text : rescaled(BigInt(whole + fraction), text.startsWith('-'), fraction.length, Math.max(digits.scale, 0)),
    );
    return typeof value === 'number' && mapped.schema.type.startsWith('int') && !Number.isInteger(value) ? null : value;
  } catch {
    return null;
  }
}

/** Length and scale as JDBC reports them. */
function sizeOf({ name, mod }: Type): Pick<CapturedColumn, 'length' | 'scale'> {
  const length = lengths.get(name) ?? UNLIMITED;
  if (name === 'numeric') return { length: digitsOf(mod)?.precision ?? 0, scale: digitsOf(mod)?.scale ?? null };
  if (name.startsWith('float')) return { length, scale: length };
  if (name === 'interval') return { length, scale: mod < 0 ? 6 : Math.min(mod & 0xffff, 6) };
  if (name.startsWith('time')) return { length: length + (mod < 0 ? 7 : mod === 0 ? 0 : Math.max(mod, 2) + 1), scale: mod < 0 ? 6 : mod };
  if (mod >= 0 && (name === 'varchar' || name === 'bpchar')) return { length: mod - 4, scale: 0 };
  return { length: mod >= 0 && name.endsWith('bit') ? mod : length, scale: 0 };
}
