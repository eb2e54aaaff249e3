/** Dates, times and intervals in each of Debezium's modes. The text is that of a session in UTC with ISO styles. */
import { dateSchema, timeSchema, timestampSchema } from '@millrace/connect';
import { wholeNumber, type ValueType } from '@millrace/connect-sql';
import { UnfitValue } from '../capture/columns.js';
import { named } from './type.js';

const MS_PER_DAY = 86_400_000;
const MICROS_PER_DAY = 86_400_000_000;
const DAYS_PER_400_YEARS = 146_097;
/** A twelfth of 365.25 days. */
const SECONDS_PER_MONTH = 2_629_800n;
const MAX_LONG = 2n ** 63n - 1n;
/** What Debezium writes for `infinity` and `-infinity`. */
const endlessDays = new Map([
  ['infinity', 2_146_033_979],
  ['-infinity', -2_147_472_691],
]);
const endlessMs = new Map([
  ['infinity', 9_223_372_036_825_200_000n],
  ['-infinity', -9_223_372_036_832_400_000n],
]);
const endlessDates = new Map([
  ['infinity', '+5877611-06-21Z'],
  ['-infinity', '-5877611-06-22Z'],
]);
const endlessTexts = new Map([
  ['infinity', '+292278994-08-16T23:00:00Z'],
  ['-infinity', '-292275055-05-16T23:00:00Z'],
]);
const endlessLong = new Map([
  ['infinity', MAX_LONG],
  ['-infinity', -MAX_LONG - 1n],
]);

export function dateType(mode: string): ValueType {
  if (mode === 'connect') return { schema: dateSchema(), read: (text) => dateOf(text, () => daysOf(text) * MS_PER_DAY) };
  if (mode === 'isostring') return named('time.IsoDate', 'string', (text) => endlessDates.get(text) ?? `${isoDate(text)}Z`);
  return named('time.Date', 'int32', (text) => endlessDays.get(text) ?? daysOf(text));
}

export function timeType(mode: string, precision: number): ValueType {
  const msOf = (text: string): number => Math.floor(microsOfDay(text) / 1_000);
  if (mode === 'connect') return { schema: timeSchema(), read: (text) => new Date(msOf(text)) };
  if (mode === 'isostring') return named('time.IsoTime', 'string', (text) => `${text.replace(/^24/, '00')}Z`);
  if (mode === 'nanoseconds') return named('time.NanoTime', 'int64', (text) => microsOfDay(text) * 1_000);
  return mode === 'adaptive' && precision <= 3 ? named('time.Time', 'int32', msOf) : named('time.MicroTime', 'int64', microsOfDay);
}

export function timestampType(mode: string, precision: number): ValueType {
  const clock = (text: string): string => text.split(' ')[1]!;
  const micros = (text: string): bigint => BigInt(daysOf(text)) * BigInt(MICROS_PER_DAY) + BigInt(microsOfDay(clock(text)));
  const ms = (text: string): bigint => BigInt(daysOf(text)) * BigInt(MS_PER_DAY) + BigInt(microsOfDay(clock(text))) / 1_000n;
  if (mode === 'connect') return { schema: timestampSchema(), read: (text) => dateOf(text, () => Number(ms(text))) };
  if (mode === 'isostring')
    return named('time.IsoTimestamp', 'string', (text) => endlessTexts.get(text) ?? `${isoDate(text)}T${clock(text)}Z`);
  if (mode === 'nanoseconds') return named('time.NanoTimestamp', 'int64', (text) => endlessLong.get(text) ?? long(micros(text) * 1_000n));
  if (mode !== 'microseconds' && precision <= 3) return named('time.Timestamp', 'int64', (text) => endlessMs.get(text) ?? long(ms(text)));
  return named('time.MicroTimestamp', 'int64', (text) => endlessLong.get(text) ?? long(micros(text)));
}

export function zonedTimestampType(precision: number): ValueType {
  return named('time.ZonedTimestamp', 'string', (text) => {
    if (endlessMs.has(text)) return text;
    const [, clock, fraction = ''] = / ([\d:]+)(?:\.(\d+))?/.exec(text)!;
    return `${isoDate(text)}T${clock}${precision === 0 ? '' : `.${fraction.padEnd(precision, '0').slice(0, precision)}`}Z`;
  });
}

export const zonedTimeType: ValueType = named('time.ZonedTime', 'string', (text) => {
  const [, clock = '', fraction = '', sign, zone = ''] = /^([\d:]+)(\.\d+)?([+-])(.+)$/.exec(text)!;
  const utc = microsOfDay(clock) + (sign === '+' ? -1 : 1) * microsOfDay(zone);
  return `${new Date(utc / 1_000).toISOString().slice(11, 19)}${fraction}Z`;
});

export function intervalType(mode: string): ValueType {
  const partsOf = (text: string): string[] => {
    const parts = /^P(?:(-?\d+)Y)?(?:(-?\d+)M)?(?:(-?\d+)D)?(?:T(?:(-?\d+)H)?(?:(-?\d+)M)?(?:([-\d.]+)S)?)?$/.exec(text)!;
    return parts.slice(1).map((part: string | undefined) => part ?? '0');
  };
  if (mode === 'string')
    return named('time.Interval', 'string', (text) => {
      if (endlessLong.has(text)) return text;
      const [years, months, days, hours, minutes, seconds] = partsOf(text);
      return `P${years}Y${months}M${days}DT${hours}H${minutes}M${seconds}S`;
    });
  return named('time.MicroDuration', 'int64', (text) => {
    if (endlessLong.has(text)) return endlessLong.get(text)!;
    const parts = partsOf(text);
    const seconds = [12n * SECONDS_PER_MONTH, SECONDS_PER_MONTH, 86_400n, 3_600n, 60n].reduce(
      (sum, unit, index) => sum + unit * BigInt(parts[index]!),
      0n,
    );
    return long(seconds * 1_000_000n + BigInt(Math.round(Number(parts[5]) * 1_000_000)), 'interval.handling.mode=string');
  });
}

function yearOf(text: string): number {
  return text.endsWith(' BC') ? 1 - Number.parseInt(text) : Number.parseInt(text);
}

/** The calendar repeats after 400 years, which brings every year of PostgreSQL into the range of Date. */
function daysOf(text: string): number {
  const [year, at] = [yearOf(text), text.indexOf('-')];
  const cycles = Math.floor((year - 2000) / 400);
  return (
    Date.UTC(year - cycles * 400, Number(text.slice(at + 1, at + 3)) - 1, Number(text.slice(at + 4, at + 6))) / MS_PER_DAY +
    cycles * DAYS_PER_400_YEARS
  );
}

function isoDate(text: string): string {
  const [year, at] = [yearOf(text), text.indexOf('-')];
  return `${year < 0 ? '-' : year > 9999 ? '+' : ''}${String(Math.abs(year)).padStart(4, '0')}${text.slice(at, at + 6)}`;
}

function microsOfDay(text: string): number {
  const [hours = 0, minutes = 0, seconds = 0] = text.split(':').map(Number);
  return (hours * 3_600 + minutes * 60) * 1_000_000 + Math.round(seconds * 1_000_000);
}

function long(value: bigint, remedy: string = 'time.precision.mode=isostring'): number | bigint {
  if (BigInt.asIntN(64, value) !== value) throw new UnfitValue(`a time does not fit into 64 bits. Set ${remedy} to keep it.`);
  return wholeNumber(String(value));
}

/** Times beyond the range of Date become its ends, which keeps their order. */
function dateOf(text: string, ms: () => number): Date {
  const date = new Date(endlessMs.has(text) ? Number.NaN : ms());
  if (!Number.isNaN(date.getTime())) return date;
  const end = new Date((text.startsWith('-') ? -1e8 : 1e8) * MS_PER_DAY);
  throw new UnfitValue('a time is infinite or after the year 275760. Set time.precision.mode=adaptive to keep it.', end);
}
