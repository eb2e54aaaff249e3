/** How numbers, sizes and times are written. */
import { DAY_MS } from '@millrace/text/time-units';

const whole = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const short = new Intl.NumberFormat('en', { notation: 'compact', maximumFractionDigits: 1 });
const units = ['B', 'KB', 'MB', 'GB', 'TB', 'PB'];

/** `–` for unknown values. */
export function count(value: number | null | undefined): string {
  return value === null || value === undefined ? '–' : whole.format(value);
}

export function shortCount(value: number | null | undefined): string {
  return value === null || value === undefined ? '–' : value < 10_000 ? whole.format(value) : short.format(value);
}

export function bytes(value: number | null | undefined): string {
  if (value === null || value === undefined) return '–';
  // 1,020 MB is written as 1.0 GB.
  const unit = value < 1 ? 0 : Math.min(units.length - 1, Math.max(0, Math.floor(Math.log2(value / 0.98) / 10)));
  const scaled = value / 2 ** (10 * unit);
  return `${scaled >= 100 || unit === 0 ? whole.format(scaled) : scaled.toFixed(1)} ${units[unit]}`;
}

export function rate(value: number | null | undefined): string {
  if (value === null || value === undefined) return '–';
  return value > 0 && value < 10 ? value.toFixed(1) : shortCount(value);
}

/** Local time with milliseconds, with the date unless it is today. */
export function time(ms: number): string {
  if (ms < 0) return '–';
  const date = new Date(ms);
  // Some producers write nanoseconds, which are beyond the last date of JavaScript.
  if (Number.isNaN(date.getTime())) return String(ms);
  const clock = `${date.toLocaleTimeString('en-GB')}.${String(date.getMilliseconds()).padStart(3, '0')}`;
  return date.toDateString() === new Date().toDateString() ? clock : `${dateText(date)} ${clock}`;
}

/** In the form that `<input type="datetime-local">` takes. */
export function localTime(ms: number): string {
  const date = new Date(ms);
  return `${dateText(date)}T${date.toLocaleTimeString('en-GB')}`;
}

function dateText(date: Date): string {
  return `${date.getFullYear()}-${String(date.getMonth() + 1).padStart(2, '0')}-${String(date.getDate()).padStart(2, '0')}`;
}

/** Adds the duration to settings in milliseconds, and the size to settings in bytes: `604800000` is `7 days`. */
export function configMeaning(name: string, value: string | null): string {
  const number = Number(value);
  if (value === null || value === '' || !Number.isFinite(number) || number < 1_000) return '';
  if (number >= 9e18) return 'no limit';
  if (/\bms$/.test(name)) {
    const [unit, size] = (
      [
        ['day', DAY_MS],
        ['hour', 3_600_000],
        ['minute', 60_000],
        ['second', 1_000],
      ] as const
    ).find(([, ms]) => number >= ms)!;
    const rounded = Math.round((10 * number) / size) / 10;
    return `${rounded} ${unit}${rounded === 1 ? '' : 's'}`;
  }
  return /bytes/.test(name) ? bytes(number) : '';
}

export function plural(value: number, one: string, many: string = `${one}s`): string {
  return `${count(value)} ${value === 1 ? one : many}`;
}

/** Two units at most: `3 min 20 s`. */
export function duration(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1_000));
  const [days, hours, minutes] = [Math.floor(seconds / 86_400), Math.floor(seconds / 3_600) % 24, Math.floor(seconds / 60) % 60];
  if (days > 0) return `${days} d ${hours} h`;
  if (hours > 0) return `${hours} h ${minutes} min`;
  return minutes > 0 ? `${minutes} min ${seconds % 60} s` : `${seconds} s`;
}
