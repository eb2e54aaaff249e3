/** Compares outputs of a validation library, which may hold dates, sets, maps and instances of the application's classes. */
import { hasMembers } from '@millrace/serialization';

export type Path = readonly (string | number)[];
type Members = Readonly<Record<string, unknown>>;

/** Also ends the walk through a value that contains itself. */
export const MAX_DEPTH = 500;

export function isPlainObject(value: unknown): value is Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

/** Whether `one` is plain JSON data and the same as the JSON of `other`, which may have a `Date` in the place of its string. */
export function isSameJson(one: unknown, other: unknown, depth: number = 0): boolean {
  if (typeof one === 'string' && other instanceof Date) return one === other.toJSON();
  if (typeof one !== 'object' || one === null || typeof other !== 'object' || other === null)
    return one === other && typeof one !== 'bigint';
  if (depth > MAX_DEPTH || Array.isArray(one) !== Array.isArray(other)) return false;
  if (!Array.isArray(one) && !isPlainObject(one)) return false;
  return isPlainList(one) && isPlainList(other) ? hasSameItems(one, other, depth + 1) : hasSameMembers(one, other, depth + 1);
}

/** Whether an array has neither holes nor named members, so that its indexes need not become strings. */
function isPlainList(value: object): value is readonly unknown[] {
  return Array.isArray(value) && !value.includes(undefined) && Object.values(value).length === value.length;
}

function hasSameItems(one: readonly unknown[], other: readonly unknown[], depth: number): boolean {
  if (one.length !== other.length) return false;
  for (let index = 0; index < one.length; index++) if (!isSameJson(one[index], other[index], depth)) return false;
  return true;
}

function hasSameMembers(one: object, other: object, depth: number): boolean {
  const members = one as Members;
  const otherMembers = other as Members;
  const names = Object.keys(one);
  for (const name of names) if (!isSameJson(members[name], otherMembers[name], depth)) return false;
  if (one === other) return true;
  return Object.keys(other).every(
    (name, index) => name === names[index] || Object.hasOwn(one, name) || isSameJson(members[name], otherMembers[name], depth),
  );
}

/** The places at which two outputs differ. An object whose content cannot be seen, or that contains itself, differs from every other one. */
export function differences(one: unknown, other: unknown): Path[] {
  const found: Path[] = [];
  return compared(one, other, [], found) ? found : [[]];
}

/** Returns false at once at the limit of depth, because a walk through all cycles of a value would not end. */
function compared(one: unknown, other: unknown, path: (string | number)[], found: Path[]): boolean {
  if (path.length > MAX_DEPTH) return false;
  if (one === other || Object.is(one, other)) return true;
  if (isCollection(one) && isCollection(other)) {
    const inner: Path[] = [];
    const hasEnded = compared([...one], [...other], path, inner);
    if (inner.length > 0) found.push([...path]);
    return hasEnded;
  }
  const steps = sharedSteps(one, other);
  if (steps === undefined && !hasSameJson(one, other)) found.push([...path]);
  for (const step of steps ?? []) {
    path.push(step);
    const hasEnded = compared((one as Members)[step], (other as Members)[step], path, found);
    path.pop();
    if (!hasEnded) return false;
  }
  return true;
}

/** Undefined if the two cannot be compared member by member. */
function sharedSteps(one: unknown, other: unknown): Iterable<string | number> | undefined {
  if (Array.isArray(one) && Array.isArray(other)) return one.length === other.length ? one.keys() : undefined;
  if (!hasMembers(one) || !hasMembers(other) || hasToJson(one) || hasToJson(other)) return undefined;
  const names = Object.keys(one);
  const others = Object.keys(other);
  return others.every((name, index) => name === names[index]) ? names : new Set([...names, ...others]);
}

function hasSameJson(one: unknown, other: unknown): boolean {
  return hasToJson(one) && hasToJson(other) && JSON.stringify(one) === JSON.stringify(other);
}

export function hasToJson(value: unknown): value is { toJSON(): unknown } {
  return typeof value === 'object' && value !== null && typeof (value as Members)['toJSON'] === 'function';
}

function isCollection(value: unknown): value is Iterable<unknown> {
  return value instanceof Set || value instanceof Map || value instanceof Uint8Array;
}

/** The value and all that can be seen in it, except inside of the `closed` objects. */
export function partsOf(value: unknown, closed?: WeakSet<object>): Set<unknown> {
  const parts = new Set([value]);
  for (const part of parts) {
    if (typeof part !== 'object' || part === null || part instanceof Uint8Array || closed?.has(part)) continue;
    for (const inner of isCollection(part) ? part : Object.values(part)) parts.add(inner);
  }
  return parts;
}

/** An instance of a class may keep data in private fields, where no comparison sees it. */
export function mayHideData(part: unknown): boolean {
  if (typeof part !== 'object' || part === null) return typeof part === 'function';
  return !(Array.isArray(part) || isPlainObject(part) || isCollection(part) || part instanceof Date || part instanceof URL);
}
