/** The bytes of a key decide its partition, and the order of an object's members is a part of its bytes. */
import { hasWarned } from '@millrace/platform/warnings';
import type { Warn } from '../warnings.js';
import { hasToJson, isPlainObject } from './output-differences.js';
import { asJson, type RecordRules } from './read-back.js';

const MAX_LAYOUTS = 100;
const MAX_LAYOUT_LENGTH = 1_000;

/**
 * The key with the members of all objects sorted by the UTF-16 code units of their names. JavaScript puts names that are array indexes
 * first, in numeric order. Topics depend on this order, so it must never change.
 */
export function sortedKey(key: unknown, rules: RecordRules): unknown {
  const sorted = (part: unknown): unknown => {
    if (Array.isArray(part)) return part.map(sorted);
    if (!isPlainObject(part)) return part;
    if (hasToJson(part)) return sorted(rules.throughJson(part));
    return Object.fromEntries(sortedNames(part).map((name) => [name, sorted(part[name])]));
  };
  return sorted(asJson(key, rules));
}

/** Returns each key as it is, and warns once if two have the same members in different orders. It remembers only the first layouts. */
export function orderWatcher(warn: Warn): (key: unknown) => unknown {
  const layouts = new Set<string>();
  const sortedLayouts = new Set<string>();
  return (key) => {
    if (typeof key !== 'object' || hasWarned(layouts, 'MLR_KEY_ORDER')) return key;
    const layout = layoutOf(key, Object.keys);
    if (layout.length > MAX_LAYOUT_LENGTH || layouts.has(layout)) return key;
    const sortedLayout = layoutOf(key, sortedNames);
    if (sortedLayouts.has(sortedLayout)) {
      warn(
        'MLR_KEY_ORDER',
        'two keys have the same members in different orders, so equal keys can go to different partitions. Build all keys in one order, ' +
          "or set writes: 'output' or writes: 'input' to sort their members. Setting writes can move existing keys to other partitions",
        { oncePer: layouts },
      );
    } else if (layouts.size < MAX_LAYOUTS) {
      layouts.add(layout);
      sortedLayouts.add(sortedLayout);
    }
    return key;
  };
}

/** The names in a key, without its values. The walk ends once the text is too long, so also for a key that contains itself. */
function layoutOf(key: unknown, namesOf: (part: object) => string[]): string {
  let layout = '';
  const visit = (part: unknown): void => {
    if (typeof part !== 'object' || part === null || ArrayBuffer.isView(part) || hasToJson(part)) return;
    layout += '{';
    for (const name of namesOf(part)) {
      if (layout.length > MAX_LAYOUT_LENGTH) return;
      const member: unknown = Reflect.get(part, name);
      if (member === undefined) continue;
      layout += `${name.length}:${name}`;
      visit(member);
    }
    layout += '}';
  };
  visit(key);
  return layout;
}

function sortedNames(part: object): string[] {
  return Object.keys(part).toSorted();
}
