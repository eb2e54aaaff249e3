/** The keys of files: `<topics.dir>/<topic>/<directory of the partitioner>/<topic>+<partition>+<first offset><extension>`. */
import { ConfigError, DataError, textOf, type Data, type Schema, type SinkRecord } from '@millrace/connect';
import { isDataObject, memberOf, simpleDateFormat } from '@millrace/connect/internal';
import { DAY_MS } from '@millrace/text/time-units';
import { simpleName, type Options } from './options.js';
import { fieldSchema } from './projection.js';

export interface Place {
  readonly directory: string;
  /** The key of the file, if the record is its first one. */
  readonly key: string;
  /** The time of the record by `timestamp.extractor`, in milliseconds since the epoch. */
  readonly timeMs: number;
}

type Partitioner = (record: SinkRecord, timeMs: number) => string;

const HOUR_MS = 3_600_000;
/** The limit of S3. */
const MAX_KEY_BYTES = 1_024;
const DAILY_FORMAT = "'year'=YYYY/'month'=MM/'day'=dd";
const NANOS_PER_MS = 1_000_000n;
const nanosPerUnit = new Map([
  ['io.debezium.time.Date', BigInt(DAY_MS) * NANOS_PER_MS],
  ['io.debezium.time.MicroTimestamp', 1_000n],
  ['io.debezium.time.NanoTimestamp', 1n],
]);

export class Layout {
  /** Whether the time of a record decides about its directory. */
  readonly isByTime: boolean;
  readonly #options: Options;
  readonly #extension: string;
  readonly #zone: Intl.DateTimeFormat;
  readonly #partitioner: Partitioner;

  /** @throws ConfigError */
  constructor(options: Options, extension: string) {
    this.#options = options;
    this.#extension = extension;
    try {
      this.#zone = new Intl.DateTimeFormat('en-US', { timeZone: options.timezone, timeZoneName: 'longOffset' });
    } catch {
      throw new ConfigError(`timezone=${options.timezone}: expected a name such as UTC or Europe/Berlin`);
    }
    this.isByTime = !['DefaultPartitioner', 'FieldPartitioner'].includes(simpleName(options['partitioner.class']));
    this.#partitioner = this.#choosePartitioner();
  }

  /** @throws DataError if the record lacks its time or a field of the partitioner */
  placeOf(record: SinkRecord, nowMs: number): Place {
    const { 'topics.dir': top, 'file.delim': delimiter, 'filename.offset.zero.pad.width': width } = this.#options;
    const timeMs = this.#timeOf(record, nowMs);
    const directory = `${top === '' ? '' : `${top}/`}${record.topic}/${this.#partitioner(record, timeMs)}`;
    // With the transformed topic in the name, two topics that are routed to one would replace each other's files.
    const name = [record.originalTopic ?? record.topic, record.partition, String(record.offset).padStart(width, '0')].join(delimiter);
    const key = `${directory}/${name}${this.#extension}`;
    if (Buffer.byteLength(key) > MAX_KEY_BYTES) throw new DataError(`The key ${key.slice(0, 100)}… has more than ${MAX_KEY_BYTES} bytes`);
    return { directory, key, timeMs };
  }

  /** The next time of `rotate.schedule.interval.ms`, which counts from local midnight. Infinity without a schedule. */
  nextRotationMs(nowMs: number): number {
    const intervalMs = this.#options['rotate.schedule.interval.ms'];
    return intervalMs > 0 ? nowMs + intervalMs - ((this.#localMs(nowMs) % DAY_MS) % intervalMs) : Infinity;
  }

  #choosePartitioner(): Partitioner {
    const { 'partition.field.name': fields, 'path.format': pattern, 'partition.duration.ms': durationMs } = this.#options;
    switch (simpleName(this.#options['partitioner.class'])) {
      case 'FieldPartitioner':
        if (fields.length === 0) throw new ConfigError('FieldPartitioner needs partition.field.name');
        return ({ value }) => fields.map((name) => `${name}=${segmentOf(fieldAt(value, name))}`).join('/');
      case 'TimeBasedPartitioner':
        if (pattern === '' || durationMs <= 0) throw new ConfigError('TimeBasedPartitioner needs path.format and partition.duration.ms');
        return this.#byTime(pattern, durationMs);
      case 'DailyPartitioner':
        return this.#byTime(DAILY_FORMAT, DAY_MS);
      case 'HourlyPartitioner':
        return this.#byTime(`${DAILY_FORMAT}/'hour'=HH`, HOUR_MS);
      default:
        return ({ partition }) => `partition=${partition}`;
    }
  }

  #byTime(pattern: string, durationMs: number): Partitioner {
    if (/[^YyMdHms\W\d_]/.test(pattern.replaceAll(/'[^']*'/g, '')))
      throw new ConfigError(`path.format=${pattern}: expected the letters Y, M, d, H, m and s, and other text in single quotes`);
    if (pattern.replaceAll(/'[^']*'/g, '').includes('MMM'))
      throw new ConfigError(`path.format=${pattern}: names of months are not supported, use MM`);
    // The patterns are those of Joda-Time, where Y is the ordinary year.
    const format = simpleDateFormat(pattern.replaceAll(/'[^']*'|Y/g, (token) => (token === 'Y' ? 'y' : token)).replaceAll(/^\/|\/$/g, ''));
    return (_record, timeMs) => format.format(new Date(Math.floor(this.#localMs(timeMs) / durationMs) * durationMs));
  }

  /** Shifts a time so that its fields in UTC are those of the time zone. */
  #localMs(timeMs: number): number {
    const [, sign, hours = 0, minutes = 0] = /GMT(\D)(\d\d):(\d\d)/.exec(this.#zone.format(timeMs)) ?? [];
    return timeMs + (sign === '+' ? 1 : -1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
  }

  #timeOf({ timestamp, value, valueSchema }: SinkRecord, nowMs: number): number {
    const { 'timestamp.extractor': extractor, 'timestamp.field': field } = this.#options;
    if (extractor === 'Wallclock') return nowMs;
    const time = extractor === 'Record' ? timestamp : fieldAt(value, field);
    const schema = extractor === 'Record' ? null : field.split('.').reduce<Schema | null | undefined>(fieldSchema, valueSchema);
    const timeMs = millisecondsOf(time, schema?.name);
    if (!Number.isNaN(timeMs)) return timeMs;
    const source = extractor === 'Record' ? 'The timestamp' : `The field ${field}`;
    throw new DataError(
      `${source} is ${time instanceof Date ? 'invalid' : textOf(time)}: expected milliseconds since the epoch or ISO 8601`,
    );
  }
}

/** NaN if the value is not a time. Text without a zone is UTC, so that all workers agree. */
function millisecondsOf(time: Data, type: string | null | undefined): number {
  if (typeof time === 'bigint' || (typeof time === 'number' && Number.isInteger(time)))
    return new Date(Number((BigInt(time) * (nanosPerUnit.get(type ?? '') ?? NANOS_PER_MS)) / NANOS_PER_MS)).getTime();
  if (typeof time === 'number' || time instanceof Date) return new Date(time).getTime();
  if (typeof time !== 'string' || !/^\d{4}-\d\d-\d\d(?:T|$)/.test(time)) return Number.NaN;
  return Date.parse(/T[\d:.]+$/.test(time) ? `${time}Z` : time);
}

/** @param path names separated by dots */
function fieldAt(value: Data, path: string): Data {
  return path.split('.').reduce<Data>((parent, name) => {
    if (!isDataObject(parent) || !Object.hasOwn(parent, name)) throw new DataError(`The value has no field ${path}`);
    return memberOf(parent, name);
  }, value);
}

/** Escapes with percent signs, as Hive does, so that a value cannot leave its directory. */
function segmentOf(value: Data): string {
  // The round trip replaces lone surrogates, which a URL cannot have.
  return Buffer.from(textOf(value))
    .toString()
    .replaceAll(/[\p{Cc}%/\\=?#]/gu, encodeURIComponent);
}
