/**
 * BSON's values in a form that the driver writes unchanged. A document is a Map, because an object moves names such as "7" to the front,
 * and MongoDB compares documents by their order. A number is an int32, and a bigint an int64.
 */
import { DataError } from '@millrace/connect';
import type { Binary, BSONRegExp, BSONSymbol, Code, Decimal128, Double, MaxKey, MinKey, ObjectId, Timestamp } from 'bson';

export type Document = Map<string, Value>;
export type Tagged = Binary | BSONRegExp | BSONSymbol | Code | Decimal128 | Double | MaxKey | MinKey | ObjectId | Timestamp;
export type Value = null | boolean | number | bigint | string | Date | Tagged | Deprecated | Value[] | Document;

/** MongoDB refuses deeper documents, and they could overflow the stack. */
export const MAX_DEPTH = 200;

/** Old databases can have the types Undefined and DBPointer, which the driver cannot write. */
export class Deprecated {
  /** `$ref` and `$id` of a DBPointer, or null for Undefined. */
  readonly pointer: Document | null;

  constructor(pointer: Document | null) {
    this.pointer = pointer;
  }

  toBSON(): never {
    throw new DataError(`The driver cannot write the deprecated BSON type ${this.pointer === null ? 'Undefined' : 'DBPointer'}`);
  }
}

/** A date beyond the range of JavaScript, which the driver would write as 1970. Applications use the largest one for "never". */
class FarDate extends Date {
  readonly ms: bigint;

  constructor(ms: bigint) {
    super(0);
    this.ms = ms;
  }

  override getTime(): number {
    return Number(this.ms);
  }

  toBSON(): this {
    if (BigInt(this.getTime()) === this.ms || this.ms === 2n ** 63n - 1n) return this;
    throw new DataError(`The driver cannot write the date ${this.ms} exactly`);
  }
}

export function dateOf(ms: bigint): Date {
  return Math.abs(Number(ms)) <= 8.64e15 ? new Date(Number(ms)) : new FarDate(ms);
}

export function msOf(date: Date): number | bigint {
  return date instanceof FarDate ? date.ms : date.getTime();
}

export function isInt64(value: bigint): boolean {
  return BigInt.asIntN(64, value) === value;
}

export function documentOf(fields: Readonly<Record<string, Value>>): Document {
  return new Map(Object.entries(fields));
}

/** Follows a path with dots. A field that has the dots in its name comes first. */
export function valueAt(document: Document, path: string): Value | undefined {
  const dot = path.indexOf('.');
  if (dot < 0 || document.has(path)) return document.get(path);
  const inner = document.get(path.slice(0, dot));
  return inner instanceof Map ? valueAt(inner, path.slice(dot + 1)) : undefined;
}

/** Errors name the type and not the value, which may be personal data. */
export function typeOf(value: Value | undefined): string {
  if (value === undefined) return 'nothing';
  if (value === null) return 'null';
  if (typeof value === 'number') return 'int32';
  if (typeof value === 'bigint') return 'int64';
  if (typeof value !== 'object') return typeof value;
  if (value instanceof Map) return 'document';
  if (value instanceof Date) return 'date';
  if (value instanceof Deprecated) return 'a deprecated type';
  return Array.isArray(value) ? 'array' : value._bsontype;
}

/** @throws DataError */
export function asDocument(value: Value | undefined, place: string): Document {
  if (value instanceof Map) return value;
  throw new DataError(`${place}: expected a document, found ${typeOf(value)}`);
}

/** @throws DataError */
export function asArray(value: Value | undefined, place: string): Value[] {
  if (Array.isArray(value)) return value;
  throw new DataError(`${place}: expected an array, found ${typeOf(value)}`);
}

/** @throws DataError */
export function asString(value: Value | undefined, place: string): string {
  if (typeof value === 'string') return value;
  throw new DataError(`${place}: expected a string, found ${typeOf(value)}`);
}
