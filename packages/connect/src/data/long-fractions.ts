/**
 * A value without a schema holds a fraction that a double would change as a `JsonNumber`. Only the HTTP sources make such values. `Data` does
 * not name the class, because the worker replaces it before it calls a converter that does not know it.
 */
import { JsonNumber } from '@millrace/text';
import { isRounded } from '@millrace/text/number-text';
import { DataError } from '../errors.js';
import type { OptionRow } from '../options/option.js';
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

/** The option of the converters that read JSON. */
export const roundingOption: { readonly 'rounding.enabled': OptionRow & { readonly type: 'BOOLEAN' } } = {
  'rounding.enabled': {
    type: 'BOOLEAN',
    default: false,
    importance: 'LOW',
    doc: 'Whether a sink may get a rounded number if it has more digits than a double, and no Connect schema gives its type. Otherwise the record fails.',
  },
};

/** @throws DataError */
export function exactDouble(text: string): number {
  if (!isRounded(text)) return Number(text);
  throw new DataError(
    'The record has a number that a 64-bit float would round. Declare it as a Decimal in a schema, or pass the JSON on with StringConverter. To round it, set value.converter.rounding.enabled=true where value.converter is set, in the connector or in the worker. For a key, use key.converter.',
  );
}
