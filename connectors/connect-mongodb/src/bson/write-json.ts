/** Extended JSON with the spaces and escapes of the Java driver. A key must have the same bytes here, or it moves to another partition. */
import { doubleText } from '@millrace/text/java-numbers';
import { DAY_MS } from '@millrace/text/time-units';
import type { Binary } from 'bson';
import { Deprecated, msOf, type Document, type Tagged, type Value } from './values.js';

/** The values of `output.json.formatter`. */
export type JsonFormat = 'DefaultJson' | 'ExtendedJson' | 'SimplifiedJson';

const notPlain = /[^ !#-[\]-~]/;
const escaped = /["\\\p{C}\p{M}\p{Lm}\p{Zl}\p{Zp}\u{10000}-\u{10ffff}]/gu;

export function jsonOf(value: Value, format: JsonFormat): string {
  if (typeof value === 'string') return quoted(value);
  if (value instanceof Map) {
    let text = '';
    for (const [name, member] of value) text += `${text === '' ? '' : ', '}${quoted(name)}: ${jsonOf(member, format)}`;
    return `{${text}}`;
  }
  if (typeof value === 'number') return format === 'ExtendedJson' ? `{"$numberInt": "${value}"}` : String(value);
  if (typeof value === 'bigint') return format === 'SimplifiedJson' ? String(value) : `{"$numberLong": "${value}"}`;
  if (typeof value === 'boolean' || value === null) return String(value);
  if (Array.isArray(value)) return `[${value.map((element) => jsonOf(element, format)).join(', ')}]`;
  if (value instanceof Date) return dateJson(msOf(value), format);
  if (!(value instanceof Deprecated)) return taggedJson(value, format);
  if (value.pointer === null) return '{"$undefined": true}';
  return format === 'ExtendedJson' ? `{"$dbPointer": ${jsonOf(value.pointer, format)}}` : jsonOf(value.pointer, format);
}

function taggedJson(value: Tagged, format: JsonFormat): string {
  switch (value._bsontype) {
    case 'ObjectId':
      return format === 'SimplifiedJson' ? `"${value.toHexString()}"` : `{"$oid": "${value.toHexString()}"}`;
    case 'Decimal128':
      return wrapped('$numberDecimal', value.toString(), format);
    case 'BSONSymbol':
      return wrapped('$symbol', value.value, format);
    case 'Double':
      return doubleJson(value.value, format);
    case 'Binary':
      return binaryJson(value, format);
    case 'Timestamp':
      return `{"$timestamp": {"t": ${value.t}, "i": ${value.i}}}`;
    case 'BSONRegExp':
      return format === 'DefaultJson'
        ? `{"$regex": ${quoted(value.pattern)}, "$options": "${value.options}"}`
        : `{"$regularExpression": {"pattern": ${quoted(value.pattern)}, "options": "${value.options}"}}`;
    case 'Code':
      return `{"$code": ${quoted(value.code)}${value.scope === null ? '' : `, "$scope": ${jsonOf(value.scope as Document, format)}`}}`;
    case 'MinKey':
      return '{"$minKey": 1}';
    case 'MaxKey':
      return '{"$maxKey": 1}';
  }
}

function wrapped(tag: string, text: string, format: JsonFormat): string {
  return format === 'SimplifiedJson' ? quoted(text) : `{"${tag}": ${quoted(text)}}`;
}

function doubleJson(value: number, format: JsonFormat): string {
  const isFinite = Number.isFinite(value);
  const text = isFinite ? doubleText(value) : String(value);
  return format === 'DefaultJson' || (format === 'SimplifiedJson' && isFinite) ? text : `{"$numberDouble": "${text}"}`;
}

function binaryJson(value: Binary, format: JsonFormat): string {
  const content = `"${value.toString('base64')}"`;
  if (format === 'SimplifiedJson') return content;
  const subtype = `"${value.sub_type.toString(16).toUpperCase().padStart(2, '0')}"`;
  return format === 'DefaultJson'
    ? `{"$binary": ${content}, "$type": ${subtype}}`
    : `{"$binary": {"base64": ${content}, "subType": ${subtype}}}`;
}

function dateJson(ms: number | bigint, format: JsonFormat): string {
  if (format === 'DefaultJson') return `{"$date": ${ms}}`;
  if (format === 'ExtendedJson') return `{"$date": {"$numberLong": "${ms}"}}`;
  // The calendar repeats after 400 years, which brings every date into the range of JavaScript.
  const cycleMs = 146_097n * BigInt(DAY_MS);
  const near = new Date(Number(BigInt(ms) % cycleMs));
  const year = near.getUTCFullYear() + 400 * Number(BigInt(ms) / cycleMs);
  const sign = year < 0 ? '-' : year > 9999 ? '+' : '';
  return `"${sign}${String(Math.abs(year)).padStart(4, '0')}${near
    .toISOString()
    .slice(4)
    .replace(/\.?0*Z/, 'Z')}"`;
}

function quoted(text: string): string {
  return `"${notPlain.test(text) ? text.replace(escaped, escapeOf) : text}"`;
}

function escapeOf(character: string): string {
  if (character < '\x7f') return JSON.stringify(character).slice(1, -1);
  return character.replace(/[^]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
