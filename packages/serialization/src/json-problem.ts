/** Finds what `JSON.stringify` would change or drop without an error. */
import { className, hasMembers, type ValueProblem } from './values.js';

/** Also ends the search in a value that contains itself. */
const MAX_DEPTH = 2_000;

type IsExact = (value: unknown) => boolean;

/**
 * Undefined if JSON keeps the value. An object with `toJSON`, such as a Date, counts as what that returns, and a member that is undefined
 * counts as missing.
 *
 * @param isExact accepts the numbers that the caller writes itself, such as a bigint
 */
export function jsonProblem(value: unknown, isExact?: IsExact): ValueProblem | undefined {
  return problemOf(value, '', 0, isExact);
}

function problemOf(value: unknown, key: string | number, depth: number, isExact: IsExact | undefined): ValueProblem | undefined {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return undefined;
  if (typeof value === 'number') return Number.isFinite(value) ? undefined : refused(String(value));
  if (isExact?.(value) === true) return undefined;
  if (value === undefined) return refused('undefined');
  if (typeof value !== 'object' && typeof value !== 'bigint') return refused(`a ${typeof value}`);
  if (depth > MAX_DEPTH) return { detail: `the value contains itself, or is nested more than ${MAX_DEPTH} deep`, path: [] };
  const { toJSON } = value as { readonly toJSON?: unknown };
  if (typeof toJSON !== 'function') return contentProblem(value, depth, isExact);
  if (toJSON === Date.prototype.toJSON && value instanceof Date) return Number.isNaN(value.getTime()) ? invalidDate() : undefined;
  // A Buffer would come back as `{ type: 'Buffer', data }`.
  if (ArrayBuffer.isView(value)) return refused(className(value));
  let written: unknown;
  try {
    written = toJSON.call(value, String(key));
  } catch (error) {
    return { detail: `toJSON failed: ${error instanceof Error ? error.message : String(error)}`, path: [] };
  }
  if (written === null && Object.prototype.toString.call(value) === '[object Date]') return invalidDate();
  if (written === undefined && typeof key === 'string' && depth > 0) return undefined;
  return typeof written === 'object' && written !== null
    ? contentProblem(written, depth, isExact)
    : problemOf(written, key, depth + 1, isExact);
}

function contentProblem(value: object | bigint, depth: number, isExact: IsExact | undefined): ValueProblem | undefined {
  if (typeof value === 'bigint') return refused(`the BigInt ${value}`);
  if (Array.isArray(value)) {
    for (let index = 0; index < value.length; index++) {
      const found = problemOf(value[index], index, depth + 1, isExact);
      if (found !== undefined) return within(found, index, depth);
    }
    return undefined;
  }
  if (value.constructor !== Object && !hasMembers(value)) return refused(className(value));
  const members = value as Readonly<Record<string, unknown>>;
  // Unlike `Object.keys`, this loop creates no array.
  for (const name in members) {
    const member = members[name];
    if (typeof member === 'string' || member === undefined) continue;
    const found = problemOf(member, name, depth + 1, isExact);
    if (found === undefined || !Object.hasOwn(members, name)) continue;
    // In an instance of a class, a function is a method and not data.
    if (typeof member !== 'function' || value.constructor === Object) return within(found, name, depth);
  }
  return undefined;
}

/** The steps of the path that a message shows. */
const MAX_STEPS = 50;

function within(found: ValueProblem, step: string | number, depth: number): ValueProblem {
  if (depth < MAX_STEPS) found.path.unshift(step);
  return found;
}

function invalidDate(): ValueProblem {
  return refused('an invalid Date');
}

function refused(what: string): ValueProblem {
  return { detail: `expected a value that JSON can represent, got ${what}`, path: [] };
}
