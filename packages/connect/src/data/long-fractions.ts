/**
 * A value without a schema holds a fraction that a double would change as a `JsonNumber`. Only the HTTP sources make such values. `Data` does
 * not name the class, because the worker replaces it before it calls a converter that does not know it.
 */
import { JsonNumber } from '@millrace/text';
import { dataObject, isDataObject, type Data } from './schema.js';

export function hasLongFraction(json: unknown): boolean {
  if (typeof json !== 'object' || json === null || ArrayBuffer.isView(json)) return false;
  return json instanceof JsonNumber || Object.values(json).some(hasLongFraction);
}

/** Returns the value itself if it has none. */
export function replaceLongFractions(json: unknown, replace: (text: string) => number | string): unknown {
  const copy = (value: Data): Data => {
    if (value instanceof JsonNumber) return replace(value.text);
    if (Array.isArray(value)) return value.map(copy);
    return isDataObject(value) ? dataObject(Object.entries(value).map(([key, member]) => [key, copy(member)])) : value;
  };
  return hasLongFraction(json) ? copy(json as Data) : json;
}
