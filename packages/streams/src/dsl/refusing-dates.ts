/** JSON returns a `Date` as a string, and every comparison of that string with the `Date` of the next record is false. */
import { isDate } from '@millrace/platform/value-kinds';
import { isPlainJson, jsonProblem, type Serde } from '@millrace/serialization';
import { checkFunction } from '../arguments.js';
import { defaultSerdes } from '../serdes.js';
import { ProgramError } from '../streams-error.js';

/** Returns an aggregator that fails if its result has a `Date` that the store would not return. */
export function refusingDates<K, V, VOut>(
  store: { readonly name: string; readonly value: Serde<VOut> },
  aggregator: (key: K, value: V, aggregate: VOut) => VOut,
): typeof aggregator {
  if (store.value !== defaultSerdes.value && !isPlainJson(store.value?.deserializer)) return aggregator;
  checkFunction('aggregate(): the aggregator', aggregator);
  const refuseDate = (part: unknown): false => {
    // The serde refuses an invalid date itself, as the fault of its record.
    if (!isDate(part) || Number.isNaN(part.getTime())) return false;
    throw new ProgramError(
      `the aggregate in store ${store.name} has a Date, which JSON returns as a string, so comparisons with it would be wrong. Convert it with toISOString() before the aggregation, which keeps the state`,
    );
  };
  return (key, value, aggregate) => {
    const result = aggregator(key, value, aggregate);
    // This visits what JSON would write. The serde reports the other problems.
    if (typeof result === 'object') jsonProblem(result, refuseDate);
    return result;
  };
}
