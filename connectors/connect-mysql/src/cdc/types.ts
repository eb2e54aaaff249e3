/** The schema and the values of each type of column, as Debezium has them. */
import { type Data, type DataObject, decimalSchema, type Schema, schemaOf } from '@millrace/connect';
import {
  binaryType,
  type CapturedColumn,
  dateType,
  geometrySchema,
  microsOfDay,
  named,
  plain,
  pointSchema,
  rescaled,
  timestampType,
  timeType,
  twoDigits,
  UnfitValue,
  uuidText,
  type ValueType,
  wholeNumber,
  withParameters,
  zonedTimestampType,
} from '@millrace/connect-sql/internal';
import { isUnsigned, kindOf, labelsOf, type Column, type Kind } from '../ddl/table.js';
import type { CdcOptions } from './options.js';

const EPOCH = '1970-01-01 00:00:00';
const bytesOf = (text: string): Buffer => Buffer.from(text, 'latin1');

export function capturedColumn(column: Column, given: CdcOptions, isKey: boolean = false): CapturedColumn {
  const options = isKey || given['enable.time.adjuster'] !== null ? given : { ...given, 'enable.time.adjuster': false };
  const kind = kindOf(column);
  const type = valueTypeOf(column, kind, options);
  return {
    name: column.name,
    schema: { ...type.schema, isOptional: column.optional, defaultValue: defaultOf(column, kind, type) },
    read: (text) => type.read(text),
    forUnlogged: null,
    typeName: column.typeName,
    length: column.length ?? null,
    scale: column.scale ?? null,
  };
}

function valueTypeOf(column: Column, kind: Kind, options: CdcOptions): ValueType {
  const { length = 0, scale } = column;
  const mode = options['time.precision.mode'];
  const allowed = (): Record<string, string> => ({
    allowed: labelsOf(column)
      .map((label) => label.replaceAll(/[\\,]/g, '\\$&'))
      .join(','),
  });
  switch (kind) {
    case 'boolean':
      return plain('boolean', (text) => text !== '0');
    case 'tinyint':
      return plain(isUnsigned(column) ? 'int16' : 'int8', Number);
    case 'smallint':
      return plain(isUnsigned(column) ? 'int32' : 'int16', Number);
    case 'mediumint':
      return plain('int32', Number);
    case 'int':
      return plain(isUnsigned(column) ? 'int64' : 'int32', Number);
    case 'bigint':
      if (!isUnsigned(column)) return plain('int64', wholeNumber);
      return options['bigint.unsigned.handling.mode'] === 'long' ? plain('int64', unsignedLong) : decimalType(20, 0, 'precise');
    case 'float':
      // Debezium gives a FLOAT(8,2) the digits of its binary value, so a copy would have 4.289999961853027 for 4.29.
      if (scale !== undefined && options['keep.copies.equal'])
        return plain('float64', (text) => Number(Math.fround(Number(text)).toFixed(scale)));
      return plain(scale === undefined ? 'float32' : 'float64', (text) => Math.fround(Number(text)));
    case 'double':
      return plain('float64', Number);
    case 'decimal':
      return decimalType(length, scale ?? 0, options['decimal.handling.mode']);
    case 'bit':
      if (length <= 1) return plain('boolean', (text) => text !== '0');
      return named('data.Bits', 'bytes', (text) => Buffer.from(BigUint64Array.of(BigInt(text)).buffer, 0, (length + 7) >> 3), {
        length: String(length),
      });
    case 'year':
      return named('time.Year', 'int32', Number);
    case 'date':
      return withOddDates(dateType(mode), column, options);
    case 'time':
      return durationType(mode, length);
    case 'datetime':
      return withOddDates(timestampType(mode, length), column, options);
    case 'timestamp':
      return withOddDates(zonedTimestampType(length), column, options);
    case 'text':
      return plain('string', String);
    case 'bytes':
      return binaryType(options['binary.handling.mode'], bytesOf);
    case 'json':
      return named('data.Json', 'string', String);
    case 'enum':
      return named('data.Enum', 'string', String, allowed());
    case 'set':
      return named('data.EnumSet', 'string', String, allowed());
    case 'point':
      return shapeType(pointSchema, (wkb, srid) => ({ x: wkb.readDoubleLE(5), y: wkb.readDoubleLE(13), wkb, srid }));
    case 'geometry':
      return shapeType(geometrySchema, (wkb, srid) => ({ wkb, srid, extensions: null }));
    case 'vector':
      return {
        schema: schemaOf('array', { name: 'io.debezium.data.FloatVector', version: 1, valueSchema: schemaOf('float32') }),
        read: (text) => [...new Float32Array(Uint8Array.from(bytesOf(text)).buffer)],
      };
    case 'uuid':
      return named('data.Uuid', 'string', (text) => uuidText(bytesOf(text)));
    case 'inet':
      return plain('string', (text) => addressOf(bytesOf(text)));
  }
}

function unsignedLong(text: string): Data {
  if (text.length < 19 || BigInt(text) < 2n ** 63n) return wholeNumber(text);
  throw new UnfitValue(
    'a number does not fit into int64. Set bigint.unsigned.handling.mode=precise to keep it.',
    wholeNumber(BigInt.asIntN(64, BigInt(text))),
  );
}

function decimalType(precision: number, scale: number, mode: string): ValueType {
  if (mode !== 'precise') return mode === 'double' ? plain('float64', Number) : plain('string', String);
  return { schema: withParameters(decimalSchema(scale), { 'connect.decimal.precision': String(precision) }), read: String };
}

/** A TIME is a duration of up to 838 hours in either direction. */
function durationType(mode: string, precision: number): ValueType {
  const type = timeType(mode, precision);
  if (mode !== 'connect' && mode !== 'isostring') {
    const unit = mode === 'nanoseconds' ? 1_000 : 1;
    return { schema: type.schema, read: (text) => (text[0] === '-' ? 0 - microsOfDay(text.slice(1)) : microsOfDay(text)) * unit };
  }
  const read = (text: string): Data => {
    if (/^(?:[01]\d|2[0-3]):/.test(text)) return type.read(trimmed(text));
    throw new UnfitValue('a TIME is not a time of the day. Set time.precision.mode=adaptive_time_microseconds to keep it.');
  };
  return { schema: type.schema, read };
}

function trimmed(text: string): string {
  return text.includes('.') ? text.replace(/\.?0*$/, '') : text;
}

/** MySQL can store days that no calendar has. They become null, or 1970-01-01 in a required column. */
function withOddDates(type: ValueType, { optional }: Column, options: CdcOptions): ValueType {
  const isIso = type.schema.name === 'io.debezium.time.IsoTimestamp';
  const read = (text: string): Data => {
    const year = twoDigits(text, 0) * 100 + twoDigits(text, 2);
    const month = twoDigits(text, 5);
    const day = twoDigits(text, 8);
    if (month === 0 || day === 0 || (day > 28 && day > new Date(Date.UTC(2000 + (year % 400), month, 0)).getUTCDate()))
      throw new UnfitValue('a date such as 0000-00-00 is not in the calendar.', optional ? null : type.read(EPOCH));
    if (year < 100 && options['enable.time.adjuster'] === null)
      throw new Error(
        'a key has a year before 100. Set enable.time.adjuster=true to move it, which keeps the keys of a connector that has run before, or enable.time.adjuster=false to keep the year.',
      );
    const moved = year < 100 && options['enable.time.adjuster'] ? `${year + (year < 70 ? 2000 : 1900)}${text.slice(4)}` : text;
    return type.read(isIso ? trimmed(moved) : moved);
  };
  return { schema: type.schema, read };
}

/** The server puts the reference system in front of the "well-known binary" form. */
function shapeType(schema: Schema, read: (wkb: Buffer, srid: number | null) => DataObject): ValueType {
  return {
    schema,
    read(text) {
      if (text === '') throw new UnfitValue('a geometry is empty.');
      const bytes = bytesOf(text);
      return read(bytes.subarray(4), bytes.readInt32LE() || null);
    },
  };
}

function addressOf(bytes: Buffer): string {
  if (bytes.length === 4) return bytes.join('.');
  const short = new URL(`http://[${bytes.toString('hex').replaceAll(/.{4}(?!$)/g, '$&:')}]`).hostname.slice(1, -1);
  const [isEmbedded, mapped = ''] = /^::(ffff:)?\w+:\w+$/.exec(short) ?? [];
  return isEmbedded === undefined ? short : `::${mapped}${bytes.subarray(12).join('.')}`;
}

/** Null for a default that only the server can convert. It shows in schemas alone, because the log has every value. */
function defaultOf(column: Column, kind: Kind, type: ValueType): Data {
  // The epoch stands for CURRENT_TIMESTAMP, and converters would write it in place of NULL. Debezium drops it for this type only.
  if (kind === 'timestamp' && column.optional && column.defaultValueExpression === EPOCH) return null;
  try {
    const text = column.defaultValueExpression === undefined ? undefined : storedForm(column, kind, column.defaultValueExpression);
    if (text === undefined) return null;
    return type.schema.type === 'float64' ? Number(text) : type.read(text);
  } catch (error) {
    return error instanceof UnfitValue ? error.substitute : null;
  }
}

function storedForm(column: Column, kind: Kind, text: string): string | undefined {
  const rounded = (scale: number): string | undefined => {
    const [, sign, whole, fraction = ''] = /^([-+]?)(\d*)(?:\.(\d*))?$/.exec(text.trim()) ?? [];
    return whole === undefined
      ? undefined
      : rescaled(BigInt(`0${whole}${fraction}`), sign === '-', fraction.length, scale).replace(/^-(?=[0.]+$)/, '');
  };
  if (kind === 'boolean' && /^(?:true|false)$/i.test(text)) return String(Number(text.length === 4));
  if (kind.endsWith('int') || ['boolean', 'decimal', 'year'].includes(kind)) return rounded(column.scale ?? 0);
  if (kind === 'float' || kind === 'double') return Number.isFinite(Number(text)) ? text : undefined;
  if (kind === 'bit') return String(BigInt(`0b${text}`));
  if (kind === 'time') return /(?:^| )(-?\d+:\d\d:\d\d(?:\.\d+)?)$/.exec(text)?.[1];
  if (kind.startsWith('date') || kind === 'timestamp') {
    const [, day, clock = ' 00:00:00'] = /^(\d{4}-\d\d-\d\d)( \d\d:\d\d:\d\d(?:\.\d+)?)?$/.exec(text === '0' ? '0000-00-00' : text) ?? [];
    return day && day + clock;
  }
  if (kind === 'bytes')
    return Buffer.from(text)
      .toString('latin1')
      .padEnd(column.typeName === 'BINARY' ? (column.length ?? 1) : 0, '\0');
  return ['text', 'enum', 'set', 'json'].includes(kind) ? text : undefined;
}
