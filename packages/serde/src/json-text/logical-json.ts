/**
 * Avro's logical types in JSON, for the command line and the web console. Avro's JSON encoding has a decimal as its bytes and a time as
 * a count, while people write `"12.30"` and `"2026-08-22T10:11:12Z"`.
 *
 * The two forms overlap for decimals: "1" is also the byte 49. So bytes that look typed are printed as `"\u0031"`, which is the same
 * string to every other program, and a string that consists of escapes is always read as bytes.
 */
import type { AvroTypeNode } from '@millrace/schema';
import { JsonNumber, plainJson, writeJson, type Json } from '@millrace/text';
import { avroTypeOptions } from '../avro/avro-options.js';
import { localText, localUnitsOf } from '../avro/logical-types/calendar.js';
import { decimalText } from '../avro/logical-types/decimal.js';
import type { AvroBase } from '../avro/logical-types/logical-types.js';
import { logicalValueOf, type LogicalValue } from '../avro/logical-values.js';
import { messageOf, ValueError } from '../serde-error.js';

/** `avro` is Avro's JSON encoding, and `text` is what people write. */
export type LogicalForm = 'avro' | 'text';

/** A string that looks like a number, and whose characters are also the bytes of a valid decimal. */
export interface AmbiguousDecimal {
  readonly text: string;
  /** The decimal that the bytes stand for. */
  readonly asBytes: string;
}

export interface LogicalReading {
  /** How to read a string for a decimal. A function accepts both forms, and decides or throws where a string could be either. */
  readonly form: LogicalForm | ((decimal: AmbiguousDecimal) => LogicalForm);
  /** The JSON as it was written, because parsing loses the escapes. */
  readonly source: string;
}

const allLogicalTypes = avroTypeOptions({});
const instantDigits: Readonly<Record<string, 3 | 6 | 9>> = { 'timestamp-millis': 3, 'timestamp-micros': 6, 'timestamp-nanos': 9 };
const plainNumber = /^([+-]?\d+)(?:\.(\d+))?(?:e([+-]?\d{1,4}))?$/i;
/** This includes spellings that are rejected, such as `12,30` and `$5`, so that they are not taken for bytes. */
const numberLike = /^(?:[A-Z]{3} )?[-+($£¥ .,]{0,4}\d[\d.,' _\u00A0]*(?:[eE][+-]?\d+)?(?:[)%$]|[A-Z]{3})?$|^(?:NaN|N\/A|null|-?Infinity)$/;
const printable = /^[ -~]+$/;
const escapedStrings = new WeakMap<LogicalReading, ReadonlySet<string>>();

/** Undefined if both forms are the same, as for a UUID in a string. */
export function logicalOf(type: AvroTypeNode): LogicalValue | undefined {
  return type.kind === 'string' ? undefined : logicalValueOf(type, allLogicalTypes);
}

/** The two forms are the same for a UUID in a string, but people mistype one. @throws ValueError */
export function checkTypedString(type: AvroTypeNode, json: Json, reading: LogicalReading): void {
  const logical = reading.form === 'text' ? logicalValueOf(type, allLogicalTypes) : undefined;
  if (logical !== undefined) logicalBase(logical, json, reading);
}

/** The JSON for a stored value. Undefined if Avro's JSON encoding is to be used. */
export function logicalJson(logical: LogicalValue, base: AvroBase, form: LogicalForm): string | undefined {
  const readable = form === 'text' ? readableOf(logical, base) : undefined;
  if (readable !== undefined) return JSON.stringify(readable);
  if (!isDecimal(logical)) return undefined;
  const bytes = Buffer.from(base as Uint8Array);
  const needsEscapes = form === 'text' || looksTyped(logical, bytes.toString('latin1'));
  return needsEscapes ? `"${bytes.toString('hex').replaceAll(/../g, '\\u00$&')}"` : undefined;
}

/** The value to store. Undefined if the JSON is in Avro's JSON encoding. @throws ValueError */
export function logicalBase(logical: LogicalValue, json: Json, reading: LogicalReading): AvroBase | undefined {
  try {
    return isReadable(logical, json, reading) ? baseOfReadable(logical, json) : undefined;
  } catch (error) {
    throw new ValueError([], `cannot read ${writeJson(json).slice(0, 100)} as ${logical.name}: ${messageOf(error)}`, error);
  }
}

/** Whether the JSON is a value of the type as people write it. A union finds its branch by this. */
export function fitsReadable(logical: LogicalValue, json: Json): boolean {
  try {
    baseOfReadable(logical, json);
    return true;
  } catch {
    return false;
  }
}

function isReadable(logical: LogicalValue, json: Json, reading: LogicalReading): boolean {
  if (logical.name === 'duration') return json instanceof Map || (typeof json === 'string' && /^P[\dYMWDTHS.]+$/.test(json));
  if (typeof json !== 'string') return isDecimal(logical) && json instanceof JsonNumber;
  if (logical.name === 'uuid') return reading.form === 'text' || json.length !== 16;
  if (!isDecimal(logical)) return reading.form === 'text' || logical.place.kind === 'int' || !/^-?\d+$/.test(json);
  if (reading.form === 'avro' || isEscaped(json, reading)) return false;
  if (reading.form === 'text') return true;
  if (!looksTyped(logical, json)) return false;
  const asBytes = decimalOfBytes(logical, json);
  return asBytes === undefined || reading.form({ text: json, asBytes }) === 'text';
}

function baseOfReadable(logical: LogicalValue, json: Json): AvroBase {
  const digits = instantDigits[logical.name];
  if (digits !== undefined) return instantOf(typeof json === 'string' ? json : '', digits);
  if (json instanceof Map && json.size > 3) throw new RangeError('expected only months, days and milliseconds');
  const isNumber = isDecimal(logical) && (typeof json === 'string' || json instanceof JsonNumber);
  return logical.type.toAvro(isNumber ? withoutExponent(String(json)) : plainJson(json), logical.place);
}

/** Undefined for a value that could not be typed again, such as the hour 25 or a decimal beyond its precision. */
function readableOf({ name, type, place }: LogicalValue, base: AvroBase): unknown {
  const digits = instantDigits[name];
  try {
    if (digits !== undefined) {
      const text = `${localText(BigInt(base as bigint), digits)}Z`;
      instantOf(text, digits);
      return text;
    }
    const value = type.fromAvro(base, place);
    type.toAvro(value, place);
    return value;
  } catch {
    return undefined;
  }
}

function instantOf(text: string, digits: 3 | 6 | 9): bigint {
  const [, day, time, sign, hours = 0, minutes = 0] =
    /^([+\d-]+)[T ]([\d:.]+)(?:Z|([+-])([01]\d|2[0-3])(?::?([0-5]\d))?)$/.exec(text) ?? [];
  if (day === undefined) throw new RangeError('expected a time with a zone, such as 2026-08-22T10:11:12Z');
  const offsetSeconds = (sign === '-' ? -60 : 60) * (Number(hours) * 60 + Number(minutes));
  const units = localUnitsOf(`${day}T${time}`, digits) - BigInt(offsetSeconds) * 10n ** BigInt(digits);
  if (BigInt.asIntN(64, units) !== units) throw new RangeError('the time does not fit into 64 bits');
  return units;
}

function withoutExponent(text: string): string {
  const [, whole = '', fraction = '', exponent] = plainNumber.exec(text) ?? [];
  return exponent === undefined ? text : decimalText(BigInt(whole + fraction), fraction.length - Number(exponent));
}

function isDecimal({ name }: LogicalValue): boolean {
  return name.endsWith('decimal');
}

function looksTyped(logical: LogicalValue, text: string): boolean {
  return numberLike.test(text) || (printable.test(text) && decimalOfBytes(logical, text) === undefined);
}

function decimalOfBytes(logical: LogicalValue, text: string): string | undefined {
  if (logical.place.kind === 'fixed' && logical.place.size !== text.length) return undefined;
  return readableOf(logical, Buffer.from(text, 'latin1')) as string | undefined;
}

function isEscaped(text: string, reading: LogicalReading): boolean {
  if (!reading.source.includes('"\\u00')) return false;
  if (!escapedStrings.has(reading)) {
    const literals = reading.source.match(/"(?:\\u00[\da-fA-F]{2})+"/g) ?? [];
    escapedStrings.set(reading, new Set(literals.map((literal) => JSON.parse(literal) as string)));
  }
  return escapedStrings.get(reading)!.has(text);
}
