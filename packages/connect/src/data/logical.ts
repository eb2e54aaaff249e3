/** Connect's logical types, and the primitive values that stand for them in JSON. */
import { JsonNumber } from '@millrace/text';
import {
  compareDecimals,
  fromTwosComplement,
  MAX_EXPONENT,
  parseDecimal,
  plainText,
  twosComplement,
  withScale,
} from '@millrace/text/decimal';
import { DAY_MS } from '@millrace/text/time-units';
import { DataError } from '../errors.js';
import { logicalNames, type Data, type Schema } from './schema.js';

/** Every decimal of this length survives a 64-bit float. */
const EXACT_DIGITS = 15;
/** That of PostgreSQL. Each value has as many digits as its scale, however few bytes it has. */
const MAX_SCALE = 16_383;
/** A parameter of a Decimal that came from a JSON number, and becomes one again whatever `decimal.format` is. */
export const ALWAYS_NUMERIC = 'json.numeric';

/** Converts the value of a logical type to its primitive value. Null if the schema has no logical type. */
export function primitiveOf(schema: Schema, value: Data): { readonly value: Data } | null {
  if (schema.name === logicalNames.decimal) return { value: unscaledBytes(schema, value) };
  const days = schema.name === logicalNames.date;
  const isTime = schema.name === logicalNames.time;
  if (!days && !isTime && schema.name !== logicalNames.timestamp) return null;
  if (!isTime && isBeyondDate(value, days ? DAY_MS : 1)) return { value };
  if (!(value instanceof Date)) throw new DataError(`Invalid type for ${shortName(schema)}, expected Date but was ${typeName(value)}`);
  const ms = value.getTime();
  if (Number.isNaN(ms)) throw new DataError(`Invalid value for ${shortName(schema)}: the Date has no time`);
  if (days && ms % DAY_MS !== 0) throw new DataError('Kafka Connect Date type should not have any time fields set to non-zero values.');
  if (isTime && (ms < 0 || ms > DAY_MS))
    throw new DataError('Kafka Connect Time type should not have any date fields set to non-zero values.');
  return { value: days ? ms / DAY_MS : ms };
}

/** The opposite of `primitiveOf`. */
export function logicalOf(schema: Schema, primitive: Data): { readonly value: Data } | null {
  switch (schema.name) {
    case logicalNames.decimal:
      return { value: plainText({ unscaled: fromTwosComplement(primitive as Uint8Array), scale: scaleOf(schema) }) };
    case logicalNames.date:
      return { value: isBeyondDate(primitive, DAY_MS) ? primitive : new Date(Number(primitive) * DAY_MS) };
    case logicalNames.time:
    case logicalNames.timestamp:
      return { value: isBeyondDate(primitive, 1) ? primitive : new Date(Number(primitive)) };
    default:
      return null;
  }
}

/** Such a value, as for `infinity` in PostgreSQL, stays a number. */
function isBeyondDate(value: Data, unitMs: number): boolean {
  return (typeof value === 'bigint' || Number.isInteger(value)) && Math.abs(Number(value)) * unitMs > 100_000_000 * DAY_MS;
}

export function isDecimal(schema: Schema | null): boolean {
  return schema?.name === logicalNames.decimal;
}

/** A `JsonNumber` if a double could change a digit, or with `keepsScale` a trailing zero. @throws DataError */
export function numberOfDecimal(value: Data, keepsScale: boolean): number | bigint | JsonNumber {
  const [, sign = '', whole, fraction = ''] = (typeof value === 'string' && /^([+-]?)(\d+)(?:\.(\d*))?$/.exec(value)) || [];
  if (whole === undefined) throw new DataError(`Invalid type for Decimal, expected text such as '12.50' but was ${typeName(value)}`);
  if (fraction === '') return BigInt(sign === '-' ? `-${whole}` : whole);
  const number = new JsonNumber(`${sign === '-' ? sign : ''}${BigInt(whole)}.${fraction}`);
  return keepsScale || (whole + fraction).replace(/^0+/, '').length > EXACT_DIGITS || !number.fitsDouble ? number : Number(number.text);
}

/** Gives a number from JSON the scale of its schema, which trailing zeros may lack. */
export function decimalOfNumber(schema: Schema, json: unknown): string {
  if (typeof json !== 'number' && typeof json !== 'bigint' && !(json instanceof JsonNumber))
    throw new DataError(`Invalid type for Decimal, underlying representation should be numeric or bytes but was ${typeof json}`);
  const [, sign = '', whole, fraction = '', exponent = '0'] = /^(-?)(\d+)(?:\.(\d+))?(?:e(.+))?$/i.exec(json.toString()) ?? [];
  if (whole === undefined || Math.abs(Number(exponent)) > MAX_EXPONENT)
    throw new DataError(`The number ${json.toString().slice(0, 40)} is outside the range of a Decimal`);
  const point = whole.length + Number(exponent);
  const digits = '0'.repeat(Math.max(0, 1 - point)) + (whole + fraction).padEnd(point, '0');
  const start = Math.max(1, point);
  let end = digits.length;
  while (end > start && digits[end - 1] === '0') end--;
  const decimals = digits.slice(start, end).padEnd(scaleOf(schema), '0');
  return `${sign}${BigInt(digits.slice(0, start))}${decimals === '' ? '' : `.${decimals}`}`;
}

export function shortName(schema: Schema): string {
  return schema.name?.split('.').at(-1) ?? schema.type;
}

export function typeName(value: Data): string {
  if (value === null) return 'null';
  if (value instanceof JsonNumber) return 'number';
  return typeof value === 'object' ? value.constructor.name : typeof value;
}

export function scaleOf(schema: Schema): number {
  const scale = Number(schema.parameters?.['scale'] ?? Number.NaN);
  if (!Number.isInteger(scale)) throw new DataError('Invalid Decimal schema: scale parameter not found.');
  if (Math.abs(scale) > MAX_SCALE) throw new DataError(`Invalid Decimal schema: the scale ${scale} is beyond ±${MAX_SCALE}`);
  return scale;
}

const MAX_SHORT_DECIMAL = 15;
const plainDecimal = /^-?\d+(?:\.\d+)?$/;

function unscaledBytes(schema: Schema, value: Data): Uint8Array {
  const scale = scaleOf(schema);
  // Most decimals are short and have the scale of their schema, so they need no BigInt.
  if (
    typeof value === 'string' &&
    value.length <= MAX_SHORT_DECIMAL &&
    plainDecimal.test(value) &&
    value.length - (value.indexOf('.') + 1 || value.length) === scale
  )
    return bytesOfInteger(Number(value.replace('.', '')));
  const given = typeof value === 'string' ? parseDecimal(value) : null;
  if (given === null) throw new DataError(`Invalid type for Decimal, expected text such as '12.50' but was ${typeName(value)}`);
  if (given.scale === scale) return twosComplement(given.unscaled);
  const scaled = withScale(given, scale);
  if (scale < 0 && compareDecimals(scaled, given) === 0) return twosComplement(scaled.unscaled);
  throw new DataError(
    `Decimal value has mismatching scale for given Decimal schema. Schema has scale ${scale}, value has scale ${given.scale}.`,
  );
}

function bytesOfInteger(value: number): Uint8Array {
  let length = 1;
  for (let limit = 128; value >= limit || value < -limit; limit *= 256) length++;
  const bytes = new Uint8Array(length);
  for (let rest = value; length > 0; rest = Math.floor(rest / 256)) bytes[--length] = rest;
  return bytes;
}
