/** Dates and times between the text of SQL and Connect's data. Schemas have Debezium's names, because Kafka's types lose microseconds. */
import { type Data, type Schema, schemaOf, type SchemaType } from '@millrace/connect';
import { DAY_MS } from '@millrace/text/time-units';

/** The schema of a column, and how its text becomes a value. */
export interface ValueType {
  readonly schema: Schema;
  read(text: string): Data;
}

const MICROS_PER_MS = 1_000;
/** The calendar repeats after 400 years. That reaches the years that PostgreSQL has and Date lacks. */
const MS_PER_CYCLE = 146_097 * DAY_MS;
/** What Debezium writes for timestamps without an end. */
const MAX_TIMESTAMP = 9_223_372_036_825_200_000n;
const MIN_TIMESTAMP = -9_223_372_036_832_400_000n;

/**
 * The type of a column with dates or times. The text of a `timestamptz` must be in UTC.
 * @param precision digits after the seconds: values are milliseconds up to 3, and microseconds above
 */
export function jdbcTimeType(kind: 'date' | 'time' | 'timestamp' | 'timestamptz', precision: number, isOptional: boolean): ValueType {
  const named = (name: string, type: SchemaType, read: ValueType['read']): ValueType => ({
    schema: schemaOf(type, { isOptional, name: `io.debezium.time.${name}`, version: 1 }),
    read,
  });
  switch (kind) {
    case 'date':
      return named('Date', 'int32', daysOf);
    case 'time':
      if (precision <= 3) return named('Time', 'int32', (text) => microsOfTime(text) / MICROS_PER_MS);
      return named('MicroTime', 'int64', microsOfTime);
    case 'timestamp':
      if (precision <= 3) return named('Timestamp', 'int64', (text) => timestampOf(text, 'ms'));
      return named('MicroTimestamp', 'int64', (text) => timestampOf(text, 'micros'));
    case 'timestamptz':
      return named('ZonedTimestamp', 'string', (text) => text.replace(' ', 'T').replace(/(?<=\d)(?:\+00)?$/, 'Z'));
  }
}

/** A date or time as text for SQL. Null if the value is something else, or is text already. */
export function textOfTime(schema: Schema | null, value: Data): string | null {
  switch (schema?.name) {
    case 'io.debezium.time.Date':
      return withEnds(value, 2_146_033_979, -2_147_472_691, () => isoDate(Number(value) * DAY_MS));
    case 'io.debezium.time.Time':
      return timeText(Number(value) * 1_000);
    case 'io.debezium.time.MicroTime':
      return timeText(Number(value));
    case 'io.debezium.time.Timestamp':
      return withEnds(value, MAX_TIMESTAMP, MIN_TIMESTAMP, () => timestampText(BigInt(value as number) * 1_000n));
    case 'io.debezium.time.MicroTimestamp':
      return withEnds(value, MAX_TIMESTAMP, MIN_TIMESTAMP, () => timestampText(BigInt(value as number)));
    case 'io.debezium.time.NanoTime':
      return timeText(Math.floor(Number(value) / 1_000)) + nanoDigits(BigInt(value as number));
    case 'io.debezium.time.NanoTimestamp':
      return withEnds(value, MAX_TIMESTAMP, MIN_TIMESTAMP, () => {
        const rest = nanoDigits(BigInt(value as number));
        return timestampText((BigInt(value as number) - BigInt(rest)) / 1_000n) + rest;
      });
    case 'io.debezium.time.IsoDate':
    case 'io.debezium.time.IsoTime':
    case 'io.debezium.time.IsoTimestamp':
      return withEra((value as string).replace(/Z$/, ''));
    case 'io.debezium.time.ZonedTimestamp':
      return withEra(value as string);
    case 'org.apache.kafka.connect.data.Date':
      return isoDate((value as Date).getTime());
    case 'org.apache.kafka.connect.data.Time':
      return timeText((value as Date).getTime() * 1_000);
    default:
      return value instanceof Date ? withEra(value.toISOString()) : null;
  }
}

/** Reads a date or a timestamp as if it were in UTC. `nanos` follow the last millisecond. Null if it is not in the calendar. */
export function parseTimestamp(text: string): { readonly ms: number; readonly nanos: number } | null {
  const match = /^(\d{4,})-((?!00)\d\d-(?!00)\d\d)(?:[ T]([\d:]{5,8})(?:\.(\d+))?)?(?:Z|\+00|\+00:00)?( BC)?$/.exec(text);
  if (match === null) return null;
  const [, year = '', day = '', clock = '0', fraction = '', era] = match;
  const digits = fraction.padEnd(9, '0');
  const ms = utcMs(year, day, era !== undefined) + microsOfTime(clock) / MICROS_PER_MS + Number(digits.slice(0, 3));
  return { ms, nanos: Number(digits.slice(3, 9)) };
}

/** Returns the milliseconds, and the microseconds after them. */
export function splitMicros(micros: bigint): [ms: number, rest: number] {
  const rest = ((micros % 1_000n) + 1_000n) % 1_000n;
  return [Number((micros - rest) / 1_000n), Number(rest)];
}

function nanoDigits(nanos: bigint): string {
  return String(((nanos % 1_000n) + 1_000n) % 1_000n).padStart(3, '0');
}

/** ISO 8601 gives years outside 1 to 9999 a sign, which SQL does not read. */
function withEra(text: string): string {
  const [, digits, rest] = /^([+-]\d{4,}|0000)(-(?!00).*)$/.exec(text) ?? [];
  if (digits === undefined) return text;
  const year = Number(digits);
  return `${String(year > 0 ? year : 1 - year).padStart(4, '0')}${rest}${year > 0 ? '' : ' BC'}`;
}

/** PostgreSQL writes years before 1 as `0044-03-15 BC`. */
function daysOf(text: string): number {
  if (text.endsWith('infinity')) return text.startsWith('-') ? -2_147_483_648 : 2_147_483_647;
  return utcMs(text.slice(0, text.indexOf('-')), text.slice(text.indexOf('-') + 1), text.endsWith(' BC')) / DAY_MS;
}

function utcMs(year: string, monthAndDay: string, isBeforeChrist: boolean): number {
  const number = isBeforeChrist ? 1 - Number(year) : Number(year);
  const inCycle = new Date(0).setUTCFullYear(number % 400, Number(monthAndDay.slice(0, 2)) - 1, Number(monthAndDay.slice(3, 5)));
  return Math.trunc(number / 400) * MS_PER_CYCLE + inCycle;
}

/** A time of MySQL is a duration, and can be negative. */
export function microsOfTime(text: string): number {
  if (text.startsWith('-')) return -microsOfTime(text.slice(1));
  const [hours = '0', minutes = '0', seconds = '0'] = text.split(':');
  return (Number(hours) * 3600 + Number(minutes) * 60) * 1_000_000 + Math.round(Number(seconds) * 1_000_000);
}

function timestampOf(text: string, unit: 'ms' | 'micros'): number | bigint {
  if (text.endsWith('infinity')) return text.startsWith('-') ? MIN_TIMESTAMP : MAX_TIMESTAMP;
  const [date = '', time = '', era] = text.split(' ');
  const micros = microsOfTime(time);
  const dayMs = utcMs(date.slice(0, date.indexOf('-')), date.slice(date.indexOf('-') + 1), era === 'BC');
  if (unit === 'ms') {
    const ms = dayMs + micros / MICROS_PER_MS;
    return ms <= Number.MAX_SAFE_INTEGER ? ms : BigInt(dayMs) + BigInt(micros) / 1_000n;
  }
  const value = dayMs * MICROS_PER_MS + micros;
  return Number.isSafeInteger(value) ? value : BigInt(dayMs) * 1_000n + BigInt(micros);
}

/** Versions of Debezium differ in the numbers for infinity, but all are at these ends or beyond. */
function withEnds(value: Data, last: number | bigint, first: number | bigint, text: () => string): string {
  return (value as number) >= last ? 'infinity' : (value as number) <= first ? '-infinity' : text();
}

/** PostgreSQL has no negative years and no year 0. */
function isoDate(ms: number): string {
  const date = new Date(ms % MS_PER_CYCLE);
  const year = date.getUTCFullYear() + Math.trunc(ms / MS_PER_CYCLE) * 400;
  const monthAndDay = date.toISOString().replace(/T.*/, '').slice(-6);
  return year > 0 ? `${String(year).padStart(4, '0')}${monthAndDay}` : `${String(1 - year).padStart(4, '0')}${monthAndDay} BC`;
}

function timeText(micros: number): string {
  if (micros < 0) return `-${timeText(-micros)}`;
  const seconds = Math.floor(micros / 1_000_000);
  const parts = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60, seconds % 60].map((part) => String(part).padStart(2, '0'));
  return `${parts.join(':')}.${String(micros % 1_000_000).padStart(6, '0')}`;
}

function timestampText(micros: bigint): string {
  const perDay = 86_400_000_000n;
  const time = ((micros % perDay) + perDay) % perDay;
  const date = isoDate(Number((micros - time) / 1_000n));
  const [day = '', era] = date.split(' ');
  return `${day} ${timeText(Number(time))}${era === undefined ? '' : ` ${era}`}`;
}
