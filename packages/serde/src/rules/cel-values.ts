/** Converts plain data to CEL values. */
import { isMessage } from '@bufbuild/protobuf';
import { timestampFromDate } from '@bufbuild/protobuf/wkt';
import { isDate } from '@millrace/platform/value-kinds';
import { hasMembers } from '@millrace/serialization';
import { JsonNumber } from '@millrace/text';

/** In CEL, int and double are different types, so whole numbers become bigint. */
export function plainToCel(value: unknown, wholeAreInts: boolean = true): unknown {
  if (typeof value === 'number') return wholeAreInts && Number.isSafeInteger(value) ? BigInt(value) : value;
  if (value === undefined) return null;
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array || isMessage(value)) return value;
  if (isDate(value)) return timestampFromDate(value);
  if (Array.isArray(value)) return value.map((item) => plainToCel(item, wholeAreInts));
  // Copying the members of these would lose their content. CEL fails if an expression uses one that it does not know.
  if (value instanceof JsonNumber || !hasMembers(value)) return value;
  return new Map(Object.entries(value).map(([key, member]) => [key, plainToCel(member, wholeAreInts)]));
}

/** Replaces each JsonNumber in a result of `plainToCel`. */
export function withNearestDoubles(value: unknown): unknown {
  if (value instanceof JsonNumber) return Number(value.text);
  if (Array.isArray(value)) return value.map(withNearestDoubles);
  return value instanceof Map ? new Map(Array.from(value, ([key, member]) => [key, withNearestDoubles(member)])) : value;
}
