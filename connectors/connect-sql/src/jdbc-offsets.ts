/** The offsets of Confluent's JDBC source, which have an instant where a position has the value of the column. */
import type { SourcePosition } from '@millrace/connect';
import type { Calendar } from './calendar.js';
import { parseTimestamp } from './times.js';

/** A value that is not a timestamp stays as it is. */
export function jdbcOffsetOf(position: SourcePosition, calendar: Calendar): SourcePosition {
  const parsed = parseTimestamp(String(position['timestamp']));
  if (parsed === null) return position;
  const timestamp = calendar.instantOf(parsed.ms);
  // The clock skips some times in spring. Their instant would be read back as an hour later, and the rows in between would be lost.
  if (calendar.wallOf(timestamp) !== parsed.ms || !/^\d{4}-[^B]+$/.test(String(position['timestamp']))) return position;
  return { ...position, timestamp, timestamp_nanos: (timestamp - Math.floor(timestamp / 1_000) * 1_000) * 1_000_000 + parsed.nanos };
}

/** @param sample a value of the column. SQLite compares text, so the position needs the same form. */
export function positionOf(offset: SourcePosition, sample: string, calendar: Calendar): SourcePosition {
  const { timestamp, timestamp_nanos: nanos, ...rest } = offset;
  if (typeof timestamp !== 'number' || !Number.isNaN(Number(sample))) return offset;
  const [day = '', clock, ms = ''] = new Date(calendar.wallOf(timestamp)).toISOString().split(/[T.Z]/);
  if (sample.length === day.length) return { ...rest, timestamp: day };
  const digits = typeof nanos === 'number' ? String(nanos).padStart(9, '0') : ms;
  const fraction = digits.replace(/0+$/, '').padEnd(/\.(\d+)/.exec(sample)?.[1]?.length ?? 0, '0');
  const separator = sample[day.length] === 'T' ? 'T' : ' ';
  return { ...rest, timestamp: `${day}${separator}${clock}${fraction === '' ? '' : '.'}${fraction}${sample.endsWith('Z') ? 'Z' : ''}` };
}
