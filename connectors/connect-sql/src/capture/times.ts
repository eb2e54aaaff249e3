/** Dates and times in each of Debezium's modes. The text is that of a session in UTC with ISO styles. */
import { dateSchema, timeSchema, timestampSchema } from '@millrace/connect';
import { DAY_MS } from '@millrace/text/time-units';
import { wholeNumber } from '../cells.js';
import type { ValueType } from '../times.js';
import { UnfitValue } from './columns.js';
import { named } from './value-types.js';

const MICROS_PER_DAY = 86_400_000_000;
const DAYS_PER_400_YEARS = 146_097;
const MAX_LONG = 2n ** 63n - 1n;
const ZERO = 0x30;
const usualClock = /^\d\d:\d\d:\d\d(?:\.\d{1,6})?$/;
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
export const endlessLong: ReadonlyMap<string, bigint> = new Map([
  ['infinity', MAX_LONG],
  ['-infinity', -MAX_LONG - 1n],
]);

export function dateType(mode: string): ValueType {
  if (mode === 'connect') return { schema: dateSchema(), read: (text) => dateOf(text, () => daysOf(text) * DAY_MS) };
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
  const clock = (text: string): string => text.slice(text.indexOf(' ') + 1, text.endsWith(' BC') ? -3 : text.length);
  const micros = (text: string): bigint => BigInt(daysOf(text)) * BigInt(MICROS_PER_DAY) + BigInt(microsOfDay(clock(text)));
  const ms = (text: string): bigint => BigInt(daysOf(text)) * BigInt(DAY_MS) + BigInt(microsOfDay(clock(text))) / 1_000n;
  // Most times fit into a double, which is much faster.
  const counted = (text: string, unit: number, exact: (text: string) => bigint): number | bigint => {
    const days = daysOf(text) * (MICROS_PER_DAY / unit);
    return Math.abs(days) < 9e15 ? days + Math.floor(microsOfDay(clock(text)) / unit) : long(exact(text));
  };
  if (mode === 'connect') return { schema: timestampSchema(), read: (text) => dateOf(text, () => Number(ms(text))) };
  if (mode === 'isostring')
    return named('time.IsoTimestamp', 'string', (text) => endlessTexts.get(text) ?? `${isoDate(text)}T${clock(text)}Z`);
  if (mode === 'nanoseconds') return named('time.NanoTimestamp', 'int64', (text) => endlessLong.get(text) ?? long(micros(text) * 1_000n));
  if (mode !== 'microseconds' && precision <= 3)
    return named('time.Timestamp', 'int64', (text) => endlessMs.get(text) ?? counted(text, 1_000, ms));
  return named('time.MicroTimestamp', 'int64', (text) => endlessLong.get(text) ?? counted(text, 1, micros));
}

export function zonedTimestampType(precision: number): ValueType {
  return named('time.ZonedTimestamp', 'string', (text) => {
    if (endlessMs.has(text)) return text;
    const [, clock, fraction = ''] = / ([\d:]+)(?:\.(\d+))?/.exec(text)!;
    return `${isoDate(text)}T${clock}${precision === 0 ? '' : `.${fraction.padEnd(precision, '0').slice(0, precision)}`}Z`;
  });
}

function yearOf(text: string): number {
  return text.endsWith(' BC') ? 1 - Number.parseInt(text) : Number.parseInt(text);
}

/** The calendar repeats after 400 years, which brings every year of PostgreSQL into the range of Date. */
function daysOf(text: string): number {
  const [year, at] = [yearOf(text), text.indexOf('-')];
  const cycles = Math.floor((year - 2000) / 400);
  return Date.UTC(year - cycles * 400, twoDigits(text, at + 1) - 1, twoDigits(text, at + 4)) / DAY_MS + cycles * DAYS_PER_400_YEARS;
}

function isoDate(text: string): string {
  const [year, at] = [yearOf(text), text.indexOf('-')];
  return `${year < 0 ? '-' : year > 9999 ? '+' : ''}${String(Math.abs(year)).padStart(4, '0')}${text.slice(at, at + 6)}`;
}

export function microsOfDay(text: string): number {
  // Splitting takes several times as long, so only durations and offsets get there.
  if (usualClock.test(text)) {
    let micros = (twoDigits(text, 0) * 3_600 + twoDigits(text, 3) * 60 + twoDigits(text, 6)) * 1_000_000;
    for (let at = 9, unit = 100_000; at < text.length; at++, unit /= 10) micros += (text.charCodeAt(at) - ZERO) * unit;
    return micros;
  }
  const [hours = 0, minutes = 0, seconds = 0] = text.split(':').map(Number);
  return (hours * 3_600 + minutes * 60) * 1_000_000 + Math.round(seconds * 1_000_000);
}

export function twoDigits(text: string, at: number): number {
  return (text.charCodeAt(at) - ZERO) * 10 + text.charCodeAt(at + 1) - ZERO;
}

export function long(value: bigint, remedy: string = 'time.precision.mode=isostring'): number | bigint {
  if (BigInt.asIntN(64, value) !== value) throw new UnfitValue(`a time does not fit into 64 bits. Set ${remedy} to keep it.`);
  return wholeNumber(String(value));
}

/** Times beyond the range of Date become its ends, which keeps their order. */
function dateOf(text: string, ms: () => number): Date {
  const date = new Date(endlessMs.has(text) ? Number.NaN : ms());
  if (!Number.isNaN(date.getTime())) return date;
  const end = new Date((text.startsWith('-') ? -1e8 : 1e8) * DAY_MS);
  throw new UnfitValue('a time is infinite or after the year 275760. Set time.precision.mode=adaptive to keep it.', end);
}
