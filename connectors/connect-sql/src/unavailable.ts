/** Debezium's placeholders for a large value that an update did not change, so that it is not in the log of the database. */
import type { Data } from '@millrace/connect';
import { isDataObject, memberOf } from '@millrace/connect/internal';

export const UNAVAILABLE = '__debezium_unavailable_value';
/** The UUID of version 3 for this text. */
const UNAVAILABLE_UUID = 'b68a35a7-17ad-35b3-af2a-ae46edb4545a';
const bytes = Buffer.from(UNAVAILABLE);
/** An hstore can be JSON, and bytes can be text. */
const texts = [UNAVAILABLE, JSON.stringify({ [UNAVAILABLE]: UNAVAILABLE }), bytes.toString('base64'), bytes.toString('hex')];

/** Whether the source does not know the value, because it has not changed. */
export function isUnavailable(value: Data): boolean {
  if (typeof value === 'string') return texts.includes(value);
  if (value instanceof Uint8Array) return bytes.equals(value);
  if (!Array.isArray(value)) return isDataObject(value) && memberOf(value, UNAVAILABLE) === UNAVAILABLE;
  const elements = value as readonly Data[];
  if (elements.length === 1) return elements[0] === UNAVAILABLE_UUID || isUnavailable(elements[0]!);
  return (
    elements.length === bytes.length && elements.every((element, index) => typeof element !== 'object' && Number(element) === bytes[index])
  );
}
