/** The calendar of Java's `Date` in the US locale: Julian until October 1582, with weeks that start on Sunday. Days count from 1970-01-01. */
import { DAY_MS } from '@millrace/text/time-units';

const FIRST_GREGORIAN_DAY = -141_427;
/** Julian years are counted from March of the year 0, so that the leap day is the last one. */
const JULIAN_ORIGIN = -719_470;

export const months: readonly string[] = 'January February March April May June July August September October November December'.split(' ');
export const weekdays: readonly string[] = 'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ');

/** January is 0. A month or day beyond its range carries over. */
export function dayOf(year: number, month: number, dayOfMonth: number): number {
  const gregorian = new Date(0).setUTCFullYear(year, month, dayOfMonth) / DAY_MS;
  if (!(gregorian < FIRST_GREGORIAN_DAY)) return gregorian;
  const years = year + Math.floor((month - 2) / 12);
  return JULIAN_ORIGIN + Math.floor(years * 365.25) + Math.floor((153 * modulo(month - 2, 12) + 2) / 5) + dayOfMonth - 1;
}

export function dateOf(day: number): { readonly year: number; readonly month: number; readonly dayOfMonth: number } {
  if (day >= FIRST_GREGORIAN_DAY) {
    const date = new Date(day * DAY_MS);
    return { year: date.getUTCFullYear(), month: date.getUTCMonth(), dayOfMonth: date.getUTCDate() };
  }
  const years = Math.floor((4 * (day - JULIAN_ORIGIN) + 3) / 1461);
  const rest = day - JULIAN_ORIGIN - Math.floor(years * 365.25);
  const fromMarch = Math.floor((5 * rest + 2) / 153);
  return {
    year: years + (fromMarch >= 10 ? 1 : 0),
    month: (fromMarch + 2) % 12,
    dayOfMonth: rest - Math.floor((153 * fromMarch + 2) / 5) + 1,
  };
}

/** Sunday is 0. */
export function weekdayOf(day: number): number {
  return modulo(day + 4, 7);
}

export function weekStartOf(day: number): number {
  return day - weekdayOf(day);
}

export function modulo(value: number, divisor: number): number {
  return ((value % divisor) + divisor) % divisor;
}
