/** Adapts a cell to the column that stores it, by the settings of the sink. */
import { schemaOf } from '@millrace/connect';
import { logicalNames } from '@millrace/connect/internal';
import { DAY_MS } from '@millrace/text/time-units';
import { JSON_SCHEMA, scalarOf, standardType, type Cell } from './cells.js';
import type { SinkSettings } from './sink-options.js';
import type { TargetColumn } from './target-table.js';
import { splitMicros } from './times.js';

const localSchema = schemaOf('int64', { isOptional: true, name: 'io.debezium.time.Timestamp' });
/** Marks the fields of `timestamp.fields.list`, which are instants. */
const instantSchema = schemaOf('int64', { isOptional: true, name: 'io.debezium.time.MicroTimestamp' });
const textSchema = schemaOf('string', { isOptional: true, name: 'io.debezium.time.IsoTimestamp' });
const numberTypes = new Set(['smallint', 'integer', 'bigint', 'real', 'double precision', 'numeric']);

/** A field of `timestamp.fields.list`. */
export function timestampCell({ schema, value }: Cell, settings: SinkSettings): Cell {
  if (value === null) return { schema: instantSchema, value };
  if (typeof value === 'object') return { schema, value };
  if (!/^-?\d+$/.test(String(value))) return { schema: textSchema, value };
  return { schema: instantSchema, value: BigInt(value) / (settings['timestamp.precision.mode'] === 'nanoseconds' ? 1_000n : 1n) };
}

/** The cell that gives a new column its type. */
export function modelOf(cell: Cell, { flavor }: SinkSettings): Cell {
  const { schema } = cell;
  if (flavor === 'millrace' || schema === null || schema === instantSchema || schema === textSchema) return cell;
  if (schema.name === logicalNames.timestamp) return { schema: localSchema, value: null };
  // Confluent's sink does not know Debezium's names.
  const isPlain = flavor === 'confluent' && schema.type !== 'struct' && schema.name?.startsWith('io.debezium.') === true;
  return isPlain ? { schema: { ...schema, name: null }, value: null } : cell;
}

/** The cell is not null. */
export function fitted(cell: Cell, column: Pick<TargetColumn, 'schema' | 'definition'>, settings: SinkSettings): Cell {
  const { schema, value } = cell;
  const kind = column.definition?.capacity.kind;
  // PostgreSQL refuses `true` and `3.0` for an integer.
  if (typeof value === 'boolean') return kind === 'exact' || kind === 'float' ? { schema: null, value: Number(value) } : cell;
  if (kind === 'exact' && column.schema.type.startsWith('int') && typeof value !== 'number' && standardType(cell) === 'numeric') {
    const whole = /^(-?\d+)\.0+$/.exec(String(scalarOf(cell)))?.[1];
    if (whole !== undefined) return { schema: null, value: BigInt(whole) };
  }
  const isJava = settings.flavor !== 'millrace';
  if (typeof value === 'string')
    return isJava && schema?.type === 'string' && column.schema.name === JSON_SCHEMA ? { schema: column.schema, value } : cell;
  const name = schema?.name ?? '';
  if (!(value instanceof Date) && !name.startsWith('io.debezium.time.')) return cell;
  const type = standardType({ schema: column.schema, value: null });
  if (numberTypes.has(type) && (isJava || name.includes('.Nano')))
    return { schema: null, value: value instanceof Date ? value.getTime() : value };
  if (type === 'timestamptz') return cell;
  if (schema === instantSchema) {
    const [ms, rest] = splitMicros(value as bigint);
    return { schema, value: BigInt(settings.calendar.wallOf(ms)) * 1_000n + BigInt(rest) };
  }
  if (!(value instanceof Date)) return cell;
  const wall = (name === logicalNames.date ? settings.dateCalendar : settings.calendar).wallOf(value.getTime());
  if (wall === value.getTime() && !isJava) return cell;
  if (name === logicalNames.date) return { schema, value: new Date(wall) };
  return name === logicalNames.time ? { schema, value: new Date((wall + DAY_MS) % DAY_MS) } : { schema: localSchema, value: wall };
}
