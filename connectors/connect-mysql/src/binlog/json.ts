/** MySQL's binary form of JSON as text without spaces, as Debezium writes it. Numbers keep all their digits. */
import { doubleText } from '@millrace/text/java-numbers';
import { Cursor } from '../wire/cursor.js';
import { fractionText, packedClock, packedDateTime, readDecimal } from './scalars.js';

const LITERAL = 4;
const literals = ['null', 'true', 'false'];

export function jsonOf(bytes: Buffer): string {
  // A NOT NULL column that got no value is empty.
  return bytes.length === 0 ? 'null' : valueAt(bytes, bytes[0]!, 1);
}

function valueAt(bytes: Buffer, type: number, at: number): string {
  if (type < LITERAL) return containerAt(bytes, at, type < 2, type % 2 === 0 ? 2 : 4);
  if (type === LITERAL) return literals[bytes[at]!]!;
  if (type <= 8) return String(type % 2 === 1 ? bytes.readIntLE(at, type < 7 ? 2 : 4) : bytes.readUIntLE(at, type < 7 ? 2 : 4));
  if (type <= 10) return String(type === 9 ? bytes.readBigInt64LE(at) : bytes.readBigUInt64LE(at));
  if (type === 11) return doubleText(bytes.readDoubleLE(at));
  const cursor = new Cursor(bytes, at);
  if (type === 12) return JSON.stringify(cursor.text(readLength(cursor)));
  if (type === 15) return opaque(cursor.uint(1), new Cursor(cursor.take(readLength(cursor))));
  throw new Error(`a JSON value has the unknown type ${type}`);
}

/** The number of members and the size, the places of the keys, and the types and places of the values. Small values replace their place. */
function containerAt(bytes: Buffer, start: number, isObject: boolean, width: number): string {
  const cursor = new Cursor(bytes, start);
  const count = cursor.uint(width);
  cursor.skip(width);
  const keys: string[] = [];
  while (isObject && keys.length < count)
    keys.push(`${JSON.stringify(new Cursor(bytes, start + cursor.uint(width)).text(cursor.uint(2)))}:`);
  const members: string[] = [];
  while (members.length < count) {
    const [type, at, place] = [cursor.uint(1), cursor.at, cursor.uint(width)];
    const isInline = type >= LITERAL && type <= (width === 2 ? 6 : 8);
    members.push((keys[members.length] ?? '') + valueAt(bytes, type, isInline ? at : start + place));
  }
  return isObject ? `{${members.join(',')}}` : `[${members.join(',')}]`;
}

/** A value with one of the types of columns. */
function opaque(type: number, cursor: Cursor): string {
  if (type === 246) return readDecimal(cursor, cursor.uint(1), cursor.uint(1));
  if (![7, 10, 11, 12].includes(type)) return `"base64:type${type}:${cursor.text(cursor.remaining, 'base64')}"`;
  const signed = BigInt.asIntN(64, cursor.uint64());
  const value = signed < 0n ? -signed : signed;
  const [packed, fraction] = [Number(value >> 24n), fractionText(Number(value & 0xff_ffffn), 6)];
  if (type === 11) return `"${signed < 0n ? '-' : ''}${packedClock(packed)}${fraction}"`;
  return `"${type === 10 ? packedDateTime(packed).slice(0, 10) : packedDateTime(packed) + fraction}"`;
}

function readLength(cursor: Cursor): number {
  for (let [length, unit] = [0, 1]; ; unit *= 128) {
    const byte = cursor.uint(1);
    length += (byte & 0x7f) * unit;
    if (byte < 0x80) return length;
  }
}
