/** Reads dates as Java's lenient `SimpleDateFormat` does: values carry over, the last of two rival fields wins, and text may follow. */
import { DAY_MS } from '@millrace/text/time-units';
import { dayOf, modulo, months, weekdayOf, weekdays, weekStartOf } from './java-calendar.js';

export interface Part {
  readonly letter: string;
  readonly length: number;
  /** Set for text that stands for itself. */
  readonly literal: string | null;
}

/** The values by letter, in the order in which they were read. */
type Fields = Map<string, number>;
type Token = readonly [text: string, value: number];

/** Letters that set the same field as another one. */
const sameFields: Readonly<Record<string, string>> = { L: 'M', k: 'H', K: 'h', u: 'E', Z: 'z', X: 'z' };

/** Hours east of Greenwich. Names that stand for several zones, such as IST, are left out: a guess would shift times in silence. */
const zones: readonly (readonly [number, ...string[]])[] = [
  [-10, 'HST'],
  [-9, 'AKST', 'Alaska Standard Time'],
  [-8, 'PST', 'AKDT', 'Pacific Standard Time', 'Alaska Daylight Time'],
  [-7, 'MST', 'PDT', 'Mountain Standard Time', 'Pacific Daylight Time'],
  [-6, 'CST', 'MDT', 'Central Standard Time', 'Mountain Daylight Time'],
  [-5, 'EST', 'CDT', 'Eastern Standard Time', 'Central Daylight Time'],
  [-4, 'AST', 'EDT', 'Atlantic Standard Time', 'Eastern Daylight Time'],
  [-3.5, 'NST'],
  [-3, 'ADT', 'BRT', 'Atlantic Daylight Time'],
  [-2.5, 'NDT'],
  [0, 'Z', 'UTC', 'GMT', 'WET', 'Coordinated Universal Time', 'Greenwich Mean Time'],
  [1, 'CET', 'WEST', 'WAT', 'BST', 'Central European Standard Time', 'British Summer Time'],
  [2, 'CEST', 'EET', 'SAST', 'CAT', 'Central European Summer Time', 'Eastern European Standard Time'],
  [3, 'EEST', 'MSK', 'EAT', 'Eastern European Summer Time'],
  [5, 'PKT'],
  [5.5, 'India Standard Time'],
  [7, 'WIB', 'ICT'],
  [8, 'HKT', 'SGT', 'AWST', 'China Standard Time'],
  [9, 'JST', 'KST', 'Japan Standard Time'],
  [9.5, 'ACST'],
  [10, 'AEST'],
  [10.5, 'ACDT'],
  [11, 'AEDT'],
  [12, 'NZST'],
  [13, 'NZDT'],
];

const longAndShort = (names: readonly string[], first: number): Token[] =>
  names.flatMap((name, index): Token[] => [
    [name, index + first],
    [name.slice(0, 3), index + first],
  ]);

const names: Readonly<Record<string, readonly Token[]>> = {
  G: longAndShort(['BC', 'AD'], 0),
  a: longAndShort(['AM', 'PM'], 0),
  E: longAndShort(weekdays, 0),
  M: longAndShort(months, 1),
  z: zones.flatMap(([hours, ...all]) => all.map((name): Token => [name, hours * 60])),
};

export function dateParser(parts: readonly Part[], nowMs: number): (text: string) => Date | null {
  // Two digits mean a year from 80 years ago to 20 years from now.
  const firstYear = new Date(nowMs).getUTCFullYear() - 80;
  const centuryStartMs = new Date(nowMs).setUTCFullYear(firstYear);
  return (text) => {
    const read = readFields(parts, text);
    if (read === null) return null;
    const { fields, shortYear } = read;
    if (shortYear !== null) {
      const year = firstYear + modulo(fields.get(shortYear)! - firstYear, 100);
      if (timeOf(fields.set(shortYear, year)) < centuryStartMs && year === firstYear) fields.set(shortYear, year + 100);
    }
    const date = new Date(timeOf(fields));
    return Number.isNaN(date.getTime()) ? null : date;
  };
}

function readFields(parts: readonly Part[], text: string): { readonly fields: Fields; readonly shortYear: string | null } | null {
  const fields: Fields = new Map();
  let shortYear: string | null = null;
  let rest = text;
  for (const [index, part] of parts.entries()) {
    const { letter, length, literal } = part;
    if (literal !== null) {
      if (!startsWith(rest, literal)) return null;
      rest = rest.slice(literal.length);
      continue;
    }
    const field = sameFields[letter] ?? letter;
    // A number right before another one has at most its own length.
    const token = isNumeric(part) ? readNumber(isNumeric(parts[index + 1]) ? rest.slice(0, length) : rest) : readName(field, rest);
    if (token === null) return null;
    const [found, value] = token;
    if ('yY'.includes(letter)) shortYear = length <= 2 && /^\s*\d\d$/.test(found) ? letter : null;
    fields.delete(field);
    fields.set(field, (letter === 'k' && value === 24) || (letter === 'h' && value === 12) ? 0 : value);
    rest = rest.slice(found.length);
  }
  return { fields, shortYear };
}

function isNumeric(part: Part | undefined): boolean {
  return part?.literal === null && !'GEazZX'.includes(part.letter) && !('ML'.includes(part.letter) && part.length > 2);
}

function readNumber(text: string): Token | null {
  const found = /^[ \t]*-?\d+/.exec(text)?.[0];
  return found === undefined ? null : [found, Number(found)];
}

function readName(field: string, text: string): Token | null {
  if (field === 'z' && /^[ \t]*(?:GMT|UTC)?[+-]/i.test(text)) {
    const [found, sign, hours, minutes = 0] = /^[^+-]*([+-])(\d\d?)(?::?(\d\d))?/.exec(text) ?? [];
    if (found === undefined || Number(hours) > 23 || Number(minutes) > 59) return null;
    return [found, (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes))];
  }
  const trimmed = text.trimStart();
  const token = names[field]?.find(([name]) => startsWith(trimmed, name));
  return token === undefined ? null : [text.slice(0, text.length - trimmed.length + token[0].length), token[1]];
}

function startsWith(text: string, start: string): boolean {
  return text.slice(0, start.length).toLowerCase() === start.toLowerCase();
}

function timeOf(fields: Fields): number {
  const get = (letter: string): number => fields.get(letter) ?? 0;
  const hours = lastOf(fields, ['H', 'ha']) === 'H' ? get('H') : get('h') + 12 * get('a');
  return dayOfFields(fields) * DAY_MS + ((hours * 60 + get('m') - get('z')) * 60 + get('s')) * 1_000 + get('S');
}

function dayOfFields(fields: Fields): number {
  const get = (letter: string): number => fields.get(letter) ?? 1;
  const weekday = modulo(fields.get('E') ?? 0, 7);
  const inWeek = (first: number, week: number): number => weekStartOf(first) + 7 * (week - 1) + weekday;
  if (lastOf(fields, ['y', 'Y']) === 'Y') return inWeek(dayOf(get('Y'), 0, 1), get('w'));
  const ofEra = fields.get('y') ?? 1970;
  const year = get('G') === 0 ? 1 - ofEra : ofEra;
  const first = dayOf(year, get('M') - 1, 1);
  switch ((lastOf(fields, ['d', 'D', 'WE', 'FE', 'wE']) ?? lastOf(fields, ['W', 'F', 'w', 'E']) ?? 'd')[0]) {
    case 'd':
      return dayOf(year, get('M') - 1, get('d'));
    case 'D':
      return dayOf(year, 0, 1) + get('D') - 1;
    case 'w':
      return inWeek(dayOf(year, 0, 1), get('w'));
    case 'W':
      return inWeek(first, get('W'));
    default:
      return first + modulo(weekday - weekdayOf(first), 7) + 7 * (get('F') - 1);
  }
}

/** The group of letters that the text has completed last. */
function lastOf(fields: Fields, groups: readonly string[]): string | undefined {
  const order = [...fields.keys()];
  const end = (group: string): number => order.findLastIndex((letter) => group.includes(letter));
  const complete = groups.filter((group) => group.split('').every((letter) => fields.has(letter)));
  return complete.toSorted((left, right) => end(left) - end(right)).at(-1);
}
