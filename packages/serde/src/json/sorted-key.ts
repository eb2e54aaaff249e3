/** The bytes of a key decide its partition, and the order of an object's members is a part of its bytes. */
import { hasToJson, isPlainObject } from './output-differences.js';
import { asJson, type RecordRules } from './read-back.js';

/**
 * The key with the members of all objects sorted by the UTF-16 code units of their names. JavaScript puts names that are array indexes
 * first, in numeric order. Topics depend on this order, so it must never change.
 */
export function sortedKey(key: unknown, rules: RecordRules): unknown {
  const sorted = (part: unknown): unknown => {
    if (Array.isArray(part)) return part.map(sorted);
    if (!isPlainObject(part)) return part;
    if (hasToJson(part)) return sorted(rules.throughJson(part));
    return Object.fromEntries(
      Object.keys(part)
        .toSorted()
        .map((name) => [name, sorted(part[name])]),
    );
  };
  return sorted(asJson(key, rules));
}
