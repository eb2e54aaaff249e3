/** Change data capture sends a placeholder for a large value that an update did not change, because the log does not have the value. */
import { isDeepStrictEqual } from 'node:util';

const TEXT = '__debezium_unavailable_value';
/** The name-based UUID of the text, which stands in arrays of UUIDs. */
const UUID = 'b68a35a7-17ad-35b3-af2a-ae46edb4545a';
const bytes = Buffer.from(TEXT);
const base64 = bytes.toString('base64');

/** Whether the value of a column is the placeholder for its type, as Connect's data or as JSON. */
export function isUnavailable(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return value === TEXT || value === base64;
  if (value instanceof Uint8Array) return bytes.equals(value);
  if (!Array.isArray(value)) return Object.hasOwn(value, TEXT) && isDeepStrictEqual(value, { [TEXT]: TEXT });
  if (value.length === 1) return value[0] === UUID || isUnavailable(value[0]);
  return value.length === bytes.length && value.every((one, index) => typeof one !== 'object' && Number(one) === bytes[index]);
}
