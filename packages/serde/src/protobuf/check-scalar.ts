/** Checks scalars, enums and the keys of maps. The encoder would write `'false'` as true, and the key `'1.5'` as 1. */
import { ScalarType, type DescEnum } from '@bufbuild/protobuf';
import { isWellFormed } from '@millrace/serialization';
import { fitsFloat, illFormedString, mismatch } from '../serde-error.js';

/**
 * Returns the value in the form that a message has.
 *
 * @param longAsString the field has the option `jstype = JS_STRING`
 * @throws ValueError
 */
export function checkedScalar(scalar: ScalarType, value: unknown, longAsString: boolean = false): unknown {
  switch (scalar) {
    case ScalarType.STRING:
      if (typeof value !== 'string') break;
      if (!isWellFormed(value)) throw illFormedString();
      return value;
    case ScalarType.BYTES:
      if (value instanceof Uint8Array) return value;
      if (Array.isArray(value) && value.every((byte) => typeof byte === 'number' && byte === (byte & 0xff))) return Uint8Array.from(value);
      break;
    case ScalarType.BOOL:
      if (typeof value === 'boolean') return value;
      break;
    case ScalarType.FLOAT:
    case ScalarType.DOUBLE:
      if (typeof value === 'number' && (scalar === ScalarType.DOUBLE || fitsFloat(value))) return value;
      break;
    case ScalarType.INT32:
    case ScalarType.SINT32:
    case ScalarType.SFIXED32:
      if (typeof value === 'number' && value === (value | 0)) return value;
      break;
    case ScalarType.UINT32:
    case ScalarType.FIXED32:
      if (typeof value === 'number' && value === value >>> 0) return value;
      break;
    default: {
      const long = typeof value === 'string' && /^-?\d{1,20}$/.test(value) ? BigInt(value) : value;
      if (typeof long === 'bigint' && isInRange(scalar, long)) return longAsString ? String(long) : long;
    }
  }
  throw mismatch(scalarName(scalar), value);
}

/** A reader drops the numbers that a closed enum, such as one of proto2, does not have. */
export function checkedEnum(type: DescEnum, value: unknown): number {
  if (typeof value === 'number' && value === (value | 0) && (type.open || type.value[value] !== undefined)) return value;
  throw mismatch(`a number of enum ${type.typeName}`, value);
}

export function checkMapKey(scalar: ScalarType, key: string): void {
  if (scalar === ScalarType.STRING) {
    if (!isWellFormed(key)) throw illFormedString();
    return;
  }
  const isValid =
    scalar === ScalarType.BOOL ? key === 'true' || key === 'false' : /^(?:0|-?[1-9]\d{0,19})$/.test(key) && isInRange(scalar, BigInt(key));
  if (!isValid) throw mismatch(`a key of type ${scalarName(scalar)}`, key);
}

/** For the types that are whole numbers, and for bool. */
export function isInRange(scalar: ScalarType, value: bigint): boolean {
  switch (scalar) {
    case ScalarType.BOOL:
      return value === 0n || value === 1n;
    case ScalarType.UINT32:
    case ScalarType.FIXED32:
      return BigInt.asUintN(32, value) === value;
    case ScalarType.UINT64:
    case ScalarType.FIXED64:
      return BigInt.asUintN(64, value) === value;
    default:
      return BigInt.asIntN(isLong(scalar) ? 64 : 32, value) === value;
  }
}

const longs: ReadonlySet<ScalarType> = new Set([
  ScalarType.INT64,
  ScalarType.UINT64,
  ScalarType.SINT64,
  ScalarType.FIXED64,
  ScalarType.SFIXED64,
]);

export function isLong(scalar: ScalarType): boolean {
  return longs.has(scalar);
}

export function scalarName(scalar: ScalarType): string {
  return ScalarType[scalar].toLowerCase();
}
