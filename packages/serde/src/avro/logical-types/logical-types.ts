/**
 * Avro's logical types as TypeScript values. Every value that is written is read back exactly.
 *
 *   decimal, big-decimal                       '12.30'
 *   uuid                                       'f81d4fae-7dec-11d0-a765-00a0c91e6bf6'
 *   date                                       '2026-08-22'
 *   time-millis, time-micros                   '10:11:12.123'
 *   timestamp-millis                           Date
 *   timestamp-micros, timestamp-nanos          bigint, since the epoch
 *   local-timestamp-millis, -micros, -nanos    '2026-08-22T10:11:12.123'
 *   duration                                   { months, days, milliseconds }
 */
import { isDate } from '@millrace/platform/value-kinds';
import { twosComplement } from '@millrace/text/decimal';
import { asBuffer } from '../../wire/as-buffer.js';
import { AvroInput, AvroOutput } from '../avro-bytes.js';
import { dayText, epochDayOf, localText, localUnitsOf, timeText, timeUnitsOf } from './calendar.js';
import { decimalOf, decimalText, unscaledOfBytes, unscaledOf } from './decimal.js';

export type AvroLogicalTypeName =
  | 'decimal'
  | 'big-decimal'
  | 'uuid'
  | 'date'
  | 'time-millis'
  | 'time-micros'
  | 'timestamp-millis'
  | 'timestamp-micros'
  | 'timestamp-nanos'
  | 'local-timestamp-millis'
  | 'local-timestamp-micros'
  | 'local-timestamp-nanos'
  | 'duration';

/** The value that Avro itself stores: a number, a bigint for logical types with `isWide`, bytes or a string. */
export type AvroBase = number | bigint | string | Uint8Array;

/** The Avro type that the logical type belongs to. */
export interface LogicalTypePlace {
  readonly kind: 'int' | 'long' | 'string' | 'bytes' | 'fixed';
  readonly precision: number;
  readonly scale: number;
  /** The size of a fixed in bytes; 0 for other types. */
  readonly size: number;
}

/** The kind of a JavaScript value. Unions use it to find the branch of a value. */
export type ValueKind = 'null' | 'boolean' | 'number' | 'bigint' | 'string' | 'bytes' | 'array' | 'object';

export interface AvroLogicalType {
  readonly valueKind: ValueKind;
  /** The long may exceed 2^53, so `fromAvro` and `toAvro` use bigint. */
  readonly isWide?: boolean;
  fromAvro(base: AvroBase, place: LogicalTypePlace): unknown;
  /** @throws TypeError or RangeError for a value that cannot be written */
  toAvro(value: unknown, place: LogicalTypePlace): AvroBase;
}

export interface AvroDuration {
  readonly months: number;
  readonly days: number;
  readonly milliseconds: number;
}

const decimal: AvroLogicalType = {
  valueKind: 'string',
  fromAvro: (base, { scale }) => decimalText(unscaledOfBytes(asBytes(base)), scale),
  toAvro: (value, { precision, scale, kind, size }) =>
    twosComplement(unscaledOf(asText(value), precision, scale), kind === 'fixed' ? size : undefined),
};

/** Each value has its own scale: the length of the unscaled bytes, the bytes, then the scale. */
const bigDecimal: AvroLogicalType = {
  valueKind: 'string',
  fromAvro: (base) => {
    const input = new AvroInput(asBuffer(asBytes(base)), 0);
    const unscaled = unscaledOfBytes(input.view(input.long()));
    return decimalText(unscaled, input.int());
  },
  toAvro: (value) => {
    const { unscaled, scale } = decimalOf(asText(value));
    const digits = twosComplement(unscaled);
    const output = new AvroOutput(digits.length + 20);
    output.start(0);
    output.long(digits.length);
    output.bytes(digits);
    output.long(scale);
    return output.finish(0);
  },
};

const uuidPattern = /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/i;

const uuid: AvroLogicalType = {
  valueKind: 'string',
  fromAvro: (base) => (typeof base === 'string' ? base : uuidText(asBytes(base))),
  toAvro: (value, { kind }) => {
    const text = asText(value);
    if (!uuidPattern.test(text)) throw new RangeError('expected a UUID such as f81d4fae-7dec-11d0-a765-00a0c91e6bf6');
    return kind === 'fixed' ? uuidBytes(text) : text;
  },
};

const date: AvroLogicalType = {
  valueKind: 'string',
  fromAvro: (base) => dayText(Number(base)),
  toAvro: (value) => epochDayOf(asText(value)),
};

const timestampMillis: AvroLogicalType = {
  valueKind: 'object',
  fromAvro: (base) => {
    const instant = new Date(Number(base));
    if (Number.isNaN(instant.getTime()))
      throw new RangeError(`${Number(base)} ms since the epoch exceeds the range of Date; read it with logicalTypes: 'none'`);
    return instant;
  },
  toAvro: (value) => {
    if (!isDate(value)) throw new TypeError('expected a Date');
    if (Number.isNaN(value.getTime())) throw new RangeError('the Date is invalid');
    return value.getTime();
  },
};

const wideTimestamp: AvroLogicalType = {
  valueKind: 'bigint',
  isWide: true,
  fromAvro: (base) => BigInt(base as bigint),
  toAvro: (value) => {
    if (typeof value !== 'bigint') throw new TypeError('expected a bigint');
    return value;
  },
};

const duration: AvroLogicalType = {
  valueKind: 'object',
  fromAvro: (base) => {
    const bytes = asBytes(base);
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    return { months: view.getUint32(0, true), days: view.getUint32(4, true), milliseconds: view.getUint32(8, true) };
  },
  toAvro: (value) => {
    const { months, days, milliseconds } = (typeof value === 'object' && value !== null ? value : {}) as Partial<AvroDuration>;
    const bytes = new Uint8Array(12);
    [months, days, milliseconds].forEach((part, index) => {
      if (typeof part !== 'number' || !Number.isInteger(part) || part < 0 || part > 0xffffffff)
        throw new RangeError('expected { months, days, milliseconds }, each a whole number from 0 to 4294967295');
      new DataView(bytes.buffer).setUint32(4 * index, part, true);
    });
    return bytes;
  },
};

function timeOfDay(digits: 3 | 6): AvroLogicalType {
  return { valueKind: 'string', fromAvro: (base) => timeText(Number(base), digits), toAvro: (value) => timeUnitsOf(asText(value), digits) };
}

function localTimestamp(digits: 3 | 6 | 9): AvroLogicalType {
  return {
    valueKind: 'string',
    isWide: true,
    fromAvro: (base) => localText(BigInt(base as bigint), digits),
    toAvro: (value) => {
      const units = localUnitsOf(asText(value), digits);
      if (BigInt.asIntN(64, units) !== units) throw new RangeError('the date-time does not fit into 64 bits');
      return units;
    },
  };
}

export const avroLogicalTypes: Readonly<Record<AvroLogicalTypeName, AvroLogicalType>> = {
  decimal,
  'big-decimal': bigDecimal,
  uuid,
  date,
  'time-millis': timeOfDay(3),
  'time-micros': timeOfDay(6),
  'timestamp-millis': timestampMillis,
  'timestamp-micros': wideTimestamp,
  'timestamp-nanos': wideTimestamp,
  'local-timestamp-millis': localTimestamp(3),
  'local-timestamp-micros': localTimestamp(6),
  'local-timestamp-nanos': localTimestamp(9),
  duration,
};

function asText(value: unknown): string {
  if (typeof value !== 'string') throw new TypeError('expected a string');
  return value;
}

function asBytes(base: AvroBase): Uint8Array {
  return typeof base === 'string' ? new TextEncoder().encode(base) : (base as Uint8Array);
}

function uuidText(bytes: Uint8Array): string {
  if (bytes.length !== 16) return new TextDecoder().decode(bytes);
  const hex = Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join('-');
}

function uuidBytes(text: string): Uint8Array {
  const hex = text.replaceAll('-', '');
  return Uint8Array.from({ length: 16 }, (_, index) => Number.parseInt(hex.slice(2 * index, 2 * index + 2), 16));
}
