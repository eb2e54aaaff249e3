/** The ways in which a text names a type of BSON: `{"$numberLong": "7"}` in Extended JSON, and `NumberLong(7)` in the shell. */
import { Binary, BSONRegExp, BSONSymbol, Code, Decimal128, Double, MaxKey, MinKey, ObjectId, Timestamp, UUID } from 'bson';
import { asDocument, asString, dateOf, Deprecated, type Document, type Value } from './values.js';

/** Returns the document itself if it does not stand for a value. @throws Error */
export function unwrapped(document: Document): Value {
  if (document.size > 2 || document.keys().next().value?.startsWith('$') !== true) return document;
  const [tag = '', second] = [...document.keys()].toSorted();
  const value = document.get(tag);
  const text = (name: string): string => asString(document.get(name), name);
  const inner = (name: string): Value | undefined => asDocument(value, tag).get(name);
  switch (second === undefined ? tag : `${tag} ${second}`) {
    case '$oid':
      return ObjectId.createFromHexString(text(tag));
    case '$numberInt':
      return Number(integerOf(value, 32));
    case '$numberLong':
      return integerOf(value, 64);
    case '$numberDouble':
      return doubleOf(text(tag));
    case '$numberDecimal':
      return Decimal128.fromString(text(tag));
    case '$date':
      return dateFrom(value);
    case '$binary':
      return binaryOf(inner('base64'), inner('subType'));
    case '$binary $type':
      return binaryOf(value, document.get('$type'));
    case '$uuid':
      return new UUID(text(tag));
    case '$timestamp':
      return timestampOf(inner('t'), inner('i'));
    case '$regularExpression':
      return new BSONRegExp(asString(inner('pattern'), 'pattern'), asString(inner('options'), 'options'));
    case '$options $regex':
      return typeof document.get('$regex') === 'string' ? new BSONRegExp(text('$regex'), text(tag)) : document;
    case '$symbol':
      return new BSONSymbol(text(tag));
    case '$code':
      return new Code(text(tag));
    case '$code $scope':
      return new Code(text(tag), asDocument(document.get('$scope'), '$scope'));
    case '$minKey':
      return new MinKey();
    case '$maxKey':
      return new MaxKey();
    case '$undefined':
      return new Deprecated(null);
    case '$dbPointer':
      return new Deprecated(asDocument(value, tag));
    default:
      return document;
  }
}

/** @throws Error */
export function constructed(name: string, [first, second]: readonly Value[]): Value {
  switch (name) {
    case 'ObjectId':
      return ObjectId.createFromHexString(asString(first, name));
    case 'NumberInt':
      return Number(integerOf(first, 32));
    case 'NumberLong':
      return integerOf(first, 64);
    case 'NumberDecimal':
      return Decimal128.fromString(asString(first, name));
    case 'Date':
    case 'ISODate':
      if (second !== undefined) throw new Error(`${name} takes one argument`);
      return dateFrom(first);
    case 'BinData':
      return binaryOf(second, first);
    case 'UUID':
      return new UUID(asString(first, name));
    case 'Timestamp':
      return timestampOf(first, second);
    case 'MinKey':
      return new MinKey();
    case 'MaxKey':
      return new MaxKey();
    default:
      throw new Error('expected a value. A string needs quotes');
  }
}

/** Reads ISO 8601. A time without a zone is UTC. @throws Error */
export function isoDateOf(text: string): Date {
  const [, day, time = '00:00', zone = 'Z'] =
    /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?) ?(Z|[+-]\d\d(?::?\d\d)?)?)?$/.exec(text) ?? [];
  const date = new Date(`${day}T${time}${zone.length === 3 ? `${zone}:00` : zone}`);
  // JavaScript takes February 30 for a day in March.
  if (day === undefined || Number.isNaN(date.getTime()) || !new Date(day).toISOString().startsWith(day))
    throw new Error('expected a date such as 2026-01-31T12:00:00Z');
  return date;
}

function dateFrom(value: Value | undefined): Date {
  return typeof value === 'string' ? isoDateOf(value) : dateOf(integerOf(value, 64));
}

function integerOf(value: Value | undefined, bits: number): bigint {
  const text = typeof value === 'object' ? '' : String(value);
  if (/^[+-]?\d{1,19}$/.test(text) && BigInt.asIntN(bits, BigInt(text)) === BigInt(text)) return BigInt(text);
  throw new Error(`expected an integer of ${bits} bits`);
}

function doubleOf(text: string): Double {
  if (text.trim() === '' || (Number.isNaN(Number(text)) && text !== 'NaN')) throw new Error('$numberDouble: expected a number');
  return new Double(Number(text));
}

function timestampOf(seconds: Value | undefined, increment: Value | undefined): Timestamp {
  return new Timestamp({ t: Number(integerOf(seconds, 64)), i: Number(integerOf(increment, 64)) });
}

function binaryOf(content: Value | undefined, subtype: Value | undefined): Binary {
  const base64 = asString(content, '$binary');
  const hex = typeof subtype === 'number' ? subtype.toString(16) : asString(subtype, 'the subtype of $binary');
  if (!/^[A-Za-z\d+/]*={0,2}$/.test(base64) || !/^[\da-f]{1,2}$/i.test(hex))
    throw new Error('$binary: expected base64 and a subtype of one byte');
  return Binary.createFromBase64(base64, Number.parseInt(hex, 16));
}
