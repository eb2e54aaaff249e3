/** Intervals, and times of the day with a zone. */
import { endlessLong, long, microsOfDay, named, type ValueType } from '@millrace/connect-sql/internal';

/** A twelfth of 365.25 days. */
const SECONDS_PER_MONTH = 2_629_800n;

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
