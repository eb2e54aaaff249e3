/** Java's `SimpleDateFormat` in UTC and the US locale. */
import { DAY_MS } from '@millrace/text/time-units';
import { ConfigError } from '../errors.js';
import { dateOf, dayOf, months, weekdayOf, weekdays, weekStartOf } from './java-calendar.js';
import { dateParser, type Part } from './parse-date.js';

export interface DateFormat {
  format(date: Date): string;
  /** Null if the text does not match. */
  parse(text: string): Date | null;
}

/** @param nowMs the time that years of two digits are close to. @throws ConfigError if Java refuses the pattern too */
export function simpleDateFormat(pattern: string, nowMs: number = Date.UTC(2026, 0)): DateFormat {
  const parts = partsOf(pattern);
  return { format: (date) => parts.map((part) => part.literal ?? formatPart(part, date)).join(''), parse: dateParser(parts, nowMs) };
}

function partsOf(pattern: string): Part[] {
  const parts: Part[] = [];
  for (const [token] of pattern.matchAll(/''|'(?:[^']|'')*'|([a-zA-Z])\1*|[^a-zA-Z']+|'/g)) {
    const letter = token[0] ?? '';
    if (letter === "'") {
      if (token.length === 1) throw new ConfigError(`Unterminated quote in the date format ${pattern}`);
      parts.push({ letter, length: 0, literal: token === "''" ? "'" : token.slice(1, -1).replaceAll("''", "'") });
    } else if (!/[a-zA-Z]/.test(letter)) parts.push({ letter, length: 0, literal: token });
    else if (!'GyYMLwWDdFEuaHkKhmsSzZX'.includes(letter) || token.startsWith('XXXX'))
      throw new ConfigError(`${token} has no meaning in the date format ${pattern}: put text in single quotes`);
    else parts.push({ letter, length: token.length, literal: null });
  }
  return parts;
}

function formatPart({ letter, length }: Part, date: Date): string {
  const named = (name: string = ''): string => (length > 3 ? name : name.slice(0, 3));
  if (letter === 'X') return 'Z';
  if (letter === 'Z') return '+0000';
  if (letter === 'z') return length > 3 ? 'Coordinated Universal Time' : 'UTC';
  if (letter === 'a') return date.getUTCHours() < 12 ? 'AM' : 'PM';
  if (letter === 'E') return named(weekdays[date.getUTCDay()]);
  const value = timeFields[letter]?.(date) ?? dateField(letter, Math.floor(date.getTime() / DAY_MS));
  if (letter === 'G') return value > 0 ? 'AD' : 'BC';
  if ('ML'.includes(letter) && length > 2) return named(months[value - 1]);
  return String('yY'.includes(letter) && length === 2 ? value % 100 : value).padStart(length, '0');
}

const timeFields: Readonly<Record<string, (date: Date) => number>> = {
  H: (date) => date.getUTCHours(),
  k: (date) => date.getUTCHours() || 24,
  K: (date) => date.getUTCHours() % 12,
  h: (date) => date.getUTCHours() % 12 || 12,
  m: (date) => date.getUTCMinutes(),
  s: (date) => date.getUTCSeconds(),
  S: (date) => date.getUTCMilliseconds(),
};

function dateField(letter: string, day: number): number {
  // A week belongs to the year of its Saturday.
  const { year, month, dayOfMonth } = dateOf('Yw'.includes(letter) ? weekStartOf(day) + 6 : day);
  switch (letter) {
    case 'G':
    case 'Y':
      return year;
    case 'y':
      return year > 0 ? year : 1 - year;
    case 'd':
      return dayOfMonth;
    case 'D':
      return day - dayOf(year, 0, 1) + 1;
    case 'F':
      return Math.ceil(dayOfMonth / 7);
    case 'u':
      return weekdayOf(day) || 7;
    case 'w':
    case 'W':
      return (weekStartOf(day) - weekStartOf(dayOf(year, letter === 'w' ? 0 : month, 1))) / 7 + 1;
    default:
      return month + 1;
  }
}
