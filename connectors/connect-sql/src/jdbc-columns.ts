/** Columns with the types that Confluent's JDBC source gives them. */
import { type Data, dateSchema, type Schema, schemaOf, timeSchema, timestampSchema } from '@millrace/connect';
import { logicalNames } from '@millrace/connect/internal';
import { DAY_MS } from '@millrace/text/time-units';
import { Calendar } from './calendar.js';
import { standardType, wholeNumber } from './cells.js';
import type { Column } from './dialect.js';
import type { SourceSettings } from './source-options.js';
import { microsOfTime, parseTimestamp } from './times.js';

type Value = Parameters<Column['read']>[0];

/** The ends of Date stand for the infinities of PostgreSQL. */
const MAX_DATE_MS = 8.64e15;

/** Without Debezium's names, and required if the database says so. */
export function jdbcColumn(column: Column, isRequired: boolean): Column {
  const { schema, precision } = column;
  const parameters =
    schema.name === logicalNames.decimal
      ? { ...schema.parameters, 'connect.decimal.precision': String(Math.max(0, precision ?? 0)) }
      : null;
  const name = schema.name?.startsWith('io.debezium.') === true ? { name: null, version: null } : {};
  return { ...column, schema: { ...schema, ...name, parameters, isOptional: !isRequired } };
}

/** Gives dates and times Kafka's types, or what `timestamp.granularity` selects. */
export function withKafkaTimes(column: Column, settings: SourceSettings): Column {
  const granularity = settings['timestamp.granularity'].toLowerCase();
  const type = standardType({ schema: column.schema, value: null });
  if (granularity === 'debezium' || !['date', 'time', 'timetz', 'timestamp', 'timestamptz'].includes(type)) return column;
  const local = new Calendar(settings['db.timezone'], settings['date.calendar.system']);
  const utc = new Calendar('UTC', settings['date.calendar.system']);
  if (type === 'time' || type === 'timetz') return { ...column, schema: timeSchema(true), read: (value) => timeOf(String(value), local) };
  const [schema, write] = type === 'date' ? [dateSchema(true), dateOf] : formOf(granularity, local);
  const read = (value: Value): Data => {
    // The JDBC driver of SQLite stores milliseconds.
    if (typeof value === 'bigint') return write(Number(value), 0);
    const text = String(value);
    if (text.endsWith('infinity')) return write(text.startsWith('-') ? -MAX_DATE_MS : MAX_DATE_MS, 0);
    const parsed = parseTimestamp(text);
    if (parsed === null) return column.read(value);
    return write((type === 'timestamp' && !text.endsWith('Z') ? local : utc).instantOf(parsed.ms), parsed.nanos);
  };
  return { ...column, schema, read };
}

function formOf(granularity: string, calendar: Calendar): [Schema, (ms: number, nanos: number) => Data] {
  if (granularity === 'connect_logical') return [timestampSchema(true), dateOf];
  const digits = granularity.startsWith('micros') ? 3 : 6;
  const rest = (nanos: number): string => String(nanos).padStart(6, '0').slice(0, digits);
  const count = (ms: number, nanos: number): bigint => BigInt(ms) * 10n ** BigInt(digits) + BigInt(rest(nanos));
  if (granularity.endsWith('long')) return [schemaOf('int64', { isOptional: true }), (ms, nanos) => wholeNumber(count(ms, nanos))];
  const text = schemaOf('string', { isOptional: true });
  if (!granularity.includes('iso')) return [text, (ms, nanos) => String(count(ms, nanos))];
  return [text, (ms, nanos) => dateOf(calendar.wallOf(ms)).toISOString().replace('Z', rest(nanos))];
}

function dateOf(ms: number): Date {
  return new Date(Math.max(-MAX_DATE_MS, Math.min(ms, MAX_DATE_MS)));
}

function timeOf(text: string, calendar: Calendar): Date {
  const [clock = '', zone] = text.split(/(?<=\d)(?=[+-])/);
  const wall = Math.floor(microsOfTime(clock) / 1_000);
  // A duration of MySQL is no time of day. It stays as it is, so that the converter refuses it.
  if (wall < 0 || wall >= DAY_MS) return new Date(wall);
  return new Date(((zone === undefined ? calendar : new Calendar(zone)).instantOf(wall) + DAY_MS) % DAY_MS);
}
