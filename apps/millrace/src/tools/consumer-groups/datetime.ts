/** Times and durations on the command line. */
import { shortDurationMs } from '@millrace/text/time-units';
import { ToolError } from '../../cli/tool.js';

/** Parses the value of a flag that takes a time, an age, or milliseconds since 1970. */
export function startTimeMs(flag: string, text: string, nowMs: number): number {
  if (/^(?:0|\d{12,14})$/.test(text)) return Number(text);
  // Seconds since 1970, or a date without hyphens, would silently select the whole topic.
  if (/^\d+$/.test(text))
    throw new ToolError(`${flag} ${text}: expected milliseconds since 1970 (13 digits), a date, or an age such as 15m`);
  const isAge = /^(?:P|[\d.]+ *[a-z])/i.test(text);
  return Math.max(0, isAge ? nowMs - durationMs(text) : epochMs(text));
}

/** Parses `2026-01-31T12:00:00.000`. The time of day, or its seconds, milliseconds and zone are optional; the default zone is UTC. */
export function epochMs(text: string): number {
  const match = /^(\d{4}-\d{2}-\d{2})(?:(T\d{2}:\d{2}(?::\d{2}(?:\.\d{1,3})?)?)(Z|[+-]\d{2}(?::?\d{2})?)?)?$/.exec(text.replace(' ', 'T'));
  const [, day = '', time = 'T00:00', zone = 'Z'] = match ?? [];
  const ms = isDay(day)
    ? Date.parse(day + time + (/^[+-]\d{2}$/.test(zone) ? `${zone}:00` : zone.replace(/^([+-]\d{2})(\d{2})$/, '$1:$2')))
    : Number.NaN;
  if (Number.isNaN(ms)) throw new ToolError(`${text} is not a time of the form yyyy-MM-dd or yyyy-MM-ddTHH:mm:ss.sss`);
  return ms;
}

/** Rejects 30 February, which `Date` reads as 2 March. */
function isDay(text: string): boolean {
  const ms = Date.parse(`${text}T00:00Z`);
  return !Number.isNaN(ms) && new Date(ms).toISOString().startsWith(text);
}

/** Parses `1h30m` or `P1DT2H3M4.5S` into milliseconds. In the second form, the whole and each part may have a sign. */
export function durationMs(text: string): number {
  const short = shortDurationMs(text);
  if (short !== null) return short;
  const match = /^([+-]?)P(?=.)(?:([+-]?\d+)D)?(?:T(?=.)(?:([+-]?\d+)H)?(?:([+-]?\d+)M)?(?:([+-]?\d+(?:\.\d{1,9})?)S)?)?$/i.exec(text);
  if (match === null) throw new ToolError(`${text} is not a duration of the form PnDTnHnMnS, or such as 30s, 1h30m or 2d`);
  const [days = 0, hours = 0, minutes = 0, seconds = 0] = match.slice(2).map((part) => Number(part ?? 0));
  const ms = Math.round(((days * 24 + hours) * 60 + minutes) * 60_000 + seconds * 1000);
  return match[1] === '-' ? -ms : ms;
}
