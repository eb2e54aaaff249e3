/** Copies a value as writing and parsing its JSON would, in a fraction of the time. */
import { hasToJson } from './output-differences.js';

/** Also ends the walk through a value that contains itself. */
const MAX_DEPTH = 100;

/** Undefined if JSON might change or refuse any part of the value. Only its real text can tell what a reader gets then. */
export function plainCopy(value: unknown, depth: number = 0): unknown {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return value;
  // JSON has no negative zero, and a reader may get a larger integer as a bigint.
  if (typeof value === 'number') return Math.abs(value) <= Number.MAX_SAFE_INTEGER && !Object.is(value, -0) ? value : undefined;
  if (typeof value !== 'object' || depth > MAX_DEPTH || hasToJson(value)) return undefined;
  if (Array.isArray(value)) return copiedItems(value, depth + 1);
  return Object.getPrototypeOf(value) === Object.prototype ? copiedMembers(value as Record<string, unknown>, depth + 1) : undefined;
}

function copiedItems(items: readonly unknown[], depth: number): unknown[] | undefined {
  const copy: unknown[] = [];
  for (let index = 0; index < items.length; index++) {
    const item = plainCopy(items[index], depth);
    if (item === undefined) return undefined;
    copy.push(item);
  }
  return copy;
}

function copiedMembers(members: Readonly<Record<string, unknown>>, depth: number): object | undefined {
  const copy: Record<string, unknown> = {};
  for (const name of Object.keys(members)) {
    const given = members[name];
    if (given === undefined) continue;
    const member = plainCopy(given, depth);
    // An assignment to `__proto__` would set the prototype.
    if (member === undefined || name === '__proto__') return undefined;
    copy[name] = member;
  }
  return copy;
}
