/** Converts timestamps between text, Unix time and Connect's Date, Time and Timestamp. */
import { JsonNumber } from '@millrace/text';
import { withScale } from '@millrace/text/decimal';
import { DAY_MS } from '@millrace/text/time-units';
import { ConfigError, DataError } from '../errors.js';
import { isAuto } from '../options/option.js';
import { integerOf, requireDecimal } from '../data/decimal.js';
import { logicalOf, typeName } from '../data/logical.js';
import { textOf } from '../data/text.js';
import {
  dataObject,
  dateSchema,
  logicalNames,
  memberOf,
  schemaOf,
  timeSchema,
  timestampSchema,
  type Data,
  type Schema,
} from '../data/schema.js';
import { changedDefaults, currentDefault, keyAndValue, replaceNullWithDefault, requireObject, schemaCache, structValues } from './parts.js';
import { simpleDateFormat } from './simple-date-format.js';
import type { TransformationPlugin } from './transformation.js';

type TimestampType = 'string' | 'unix' | 'Date' | 'Time' | 'Timestamp';

const NS_OF_A_MS = 1_000_000n;
/** How many nanoseconds a unit of Unix time has. */
const precisions: Readonly<Record<string, bigint>> = {
  seconds: 1_000_000_000n,
  milliseconds: NS_OF_A_MS,
  microseconds: 1_000n,
  nanoseconds: 1n,
};
/** Read as milliseconds, these values would lie tens of thousands of years ahead. */
const namedPrecisions: ReadonlyMap<string | null | undefined, bigint> = new Map([
  ['io.debezium.time.MicroTimestamp', 1_000n],
  ['io.debezium.time.MicroTime', 1_000n],
  ['io.debezium.time.NanoTimestamp', 1n],
  ['io.debezium.time.NanoTime', 1n],
]);

export const timestampConverter: readonly TransformationPlugin[] = keyAndValue(
  'TimestampConverter',
  {
    field: { type: 'STRING', default: '', importance: 'HIGH', doc: 'The field with the timestamp. Empty: the whole value is one.' },
    'target.type': {
      type: 'STRING',
      check: '[string, unix, Date, Time, Timestamp]',
      importance: 'HIGH',
      doc: 'What the timestamp becomes.',
    },
    format: { type: 'STRING', default: '', doc: 'The format of text, in the notation of `SimpleDateFormat`.' },
    'unix.precision': {
      type: 'STRING',
      default: 'milliseconds',
      hasAuto: true,
      check: '[nanoseconds, microseconds, milliseconds, seconds]',
      importance: 'LOW',
      doc: "The unit of Unix time. `auto` is milliseconds, but reads Debezium's types in their own units.",
    },
    ...replaceNullWithDefault,
  },
  (
    { field, 'target.type': target, format: pattern, 'unix.precision': precision, 'replace.null.with.default': usesDefault },
    { config, clock },
  ) => {
    if (target === 'string' && pattern.trim() === '')
      throw new ConfigError('TimestampConverter requires format option to be specified when using string timestamps');
    const format = pattern.trim() === '' ? null : simpleDateFormat(pattern, clock?.now());
    const unit = precisions[precision] ?? NS_OF_A_MS;
    const isDeclared = !isAuto(config['unix.precision']);
    const unitOf = (schema: Schema | null): bigint => (isDeclared ? unit : (namedPrecisions.get(schema?.name) ?? unit));

    const read = (value: Data, schema: Schema | null): Date => {
      const type = schema === null ? typeOfValue(value) : typeOfSchema(schema);
      if (type === 'unix') return dateOf(msOf(value, unitOf(schema)));
      if (type !== 'string') return requireDate(value, type);
      const date = format?.parse(textOf(value)) ?? null;
      if (date === null) throw new DataError(`Could not parse timestamp: value (${textOf(value)}) does not match pattern (${pattern})`);
      return date;
    };
    const write = (date: Date): Data => {
      const ms = date.getTime();
      if (target === 'string') return format?.format(date) ?? null;
      if (target === 'unix') return unixOf(BigInt(ms), unit);
      if (target === 'Date') return new Date(Math.floor(ms / DAY_MS) * DAY_MS);
      return target === 'Time' ? new Date(((ms % DAY_MS) + DAY_MS) % DAY_MS) : date;
    };
    const convert = (value: Data, schema: Schema | null): Data => {
      if (value === null) return null;
      const isUnix = (schema === null ? typeOfValue(value) : typeOfSchema(schema)) === 'unix';
      // These two targets also hold times beyond the range of a Date, such as `infinity` of PostgreSQL.
      if (isUnix && target === 'Timestamp') return logicalOf(timestampSchema(), unixOf(msOf(value, unitOf(schema)), NS_OF_A_MS))!.value;
      return isUnix && target === 'unix' ? unixOf(msOf(value, unit), unit) : write(read(value, schema));
    };
    const changed = schemaCache((schema) => ({
      ...schema,
      defaultValue: null,
      fields: schema.fields.map((one) => {
        if (one.name !== field) return one;
        const converted = schemaOfType(target as TimestampType, one.schema.isOptional);
        if (usesDefault === null) changedDefaults.set(converted, () => convert(currentDefault(one.schema), one.schema));
        return { name: field, schema: converted };
      }),
    }));

    return (part) => {
      const { schema, value } = part;
      if (field !== '' && value === null && schema?.type === 'struct') return { schema: changed(schema), value };
      if (field === '' || value === null) {
        const converted = field === '' && schema !== null ? schemaOfType(target as TimestampType, schema.isOptional) : schema;
        return { schema: converted, value: convert(value, schema) };
      }
      const object = requireObject(part, 'converting timestamp formats');
      if (schema === null)
        return { schema, value: dataObject([...Object.entries(object), [field, convert(memberOf(object, field), null)]]) };
      const own = schema.fields.find((one) => one.name === field)?.schema ?? null;
      const members = structValues(object, schema.fields, usesDefault);
      return {
        schema: changed(schema),
        value: dataObject(members.map(([name, member]) => [name, name === field ? convert(member, own) : member])),
      };
    };
  },
);

function schemaOfType(type: TimestampType, isOptional: boolean): Schema {
  switch (type) {
    case 'string':
      return schemaOf('string', { isOptional });
    case 'unix':
      return schemaOf('int64', { isOptional });
    case 'Date':
      return dateSchema(isOptional);
    case 'Time':
      return timeSchema(isOptional);
    default:
      return timestampSchema(isOptional);
  }
}

function typeOfSchema(schema: Schema): TimestampType {
  if (schema.name === logicalNames.timestamp) return 'Timestamp';
  if (schema.name === logicalNames.date) return 'Date';
  if (schema.name === logicalNames.time) return 'Time';
  if (schema.type === 'string') return 'string';
  if (schema.type === 'int64') return 'unix';
  throw new DataError(`Schema ${schema.type.toUpperCase()} does not correspond to a known timestamp type format`);
}

function typeOfValue(value: Data): TimestampType {
  if (value instanceof Date) return 'Timestamp';
  if (typeof value === 'number' || typeof value === 'bigint' || value instanceof JsonNumber) return 'unix';
  if (typeof value === 'string') return 'string';
  throw new DataError(`TimestampConverter does not support ${typeName(value)} objects as timestamps`);
}

function msOf(value: Data, unit: bigint): bigint {
  if (typeof value !== 'number' && typeof value !== 'bigint' && !(value instanceof JsonNumber))
    throw new DataError(`Expected Unix timestamp to be a Long, but found ${typeName(value)}`);
  const { unscaled, scale } = requireDecimal(String(value));
  return withScale({ unscaled: unscaled * unit, scale }, 0).unscaled / NS_OF_A_MS;
}

function dateOf(ms: bigint): Date {
  const date = new Date(Number(ms));
  if (Number.isNaN(date.getTime())) throw new DataError(`The time ${ms} ms is out of range for a date: check unix.precision`);
  return date;
}

function unixOf(ms: bigint, unit: bigint): number | bigint {
  const time = (ms * NS_OF_A_MS) / unit;
  if (BigInt.asIntN(64, time) !== time) throw new DataError(`The time ${ms} ms is out of range for 64 bits: check unix.precision`);
  return integerOf(time);
}

function requireDate(value: Data, type: string): Date {
  if (value instanceof Date) return value;
  throw new DataError(`Expected ${type} to be a Date, but found ${typeName(value)}`);
}
