/** The steps that lead from the input of a validation to its output, one for each field, and which of them a failed reading points to. */
import { isPlainObject, MAX_DEPTH, partsOf, type Path } from '../output-differences.js';

export interface FieldChange {
  readonly path: Path;
  /** Undefined removes the member. */
  readonly output: unknown;
  /** The removals of members inside of the field, for the case that the field itself must stay. */
  readonly inner: () => FieldChange[];
}

/** `varying` has the keys of the places that differ in each output, such as a random ID. */
export function fieldChanges(input: unknown, output: unknown, varying: ReadonlySet<string>, path: Path = []): FieldChange[] {
  if (path.length > MAX_DEPTH || input === output) return [];
  if (Array.isArray(input) && Array.isArray(output) && input.length === output.length)
    return input.flatMap((item, index) => fieldChanges(item, output[index], varying, [...path, index]));
  if (isPlainObject(input) && isPlainObject(output)) return memberChanges(input, output, varying, path);
  const inner = (): FieldChange[] => removalsIn(input, partsOf(output), path);
  // A record of null would delete the key, and an array has no gaps.
  const isWritable = path.length === 0 ? output !== null && output !== undefined : output !== undefined;
  return isWritable ? [{ path, output, inner }] : inner();
}

function memberChanges(
  input: Readonly<Record<string, unknown>>,
  output: Readonly<Record<string, unknown>>,
  varying: ReadonlySet<string>,
  path: Path,
): FieldChange[] {
  const lacks = (object: Readonly<Record<string, unknown>>, name: string): boolean =>
    !Object.hasOwn(object, name) || object[name] === undefined;
  const added = Object.keys(output).filter((name) => lacks(input, name) && !lacks(output, name));
  const gone = Object.keys(input).filter((name) => lacks(output, name) && !lacks(input, name));
  const shared = Object.keys(input).filter((name) => !lacks(input, name) && !lacks(output, name));
  const moved = partsOf(added.map((name) => output[name]));
  const additions = added.map((name) => ({ path: [...path, name], output: output[name], inner: () => [] }));
  const isVarying = (change: FieldChange): boolean => varying.has(pathKey(change.path));
  return [
    ...shared.flatMap((name) => fieldChanges(input[name], output[name], varying, [...path, name])),
    ...gone.flatMap((name) => removalsOf(input[name], moved, [...path, name])),
    // If members are gone, a new one may be only another name, which a reader strips. A random default must be written, though.
    ...additions.filter((change) => gone.length === 0 || isVarying(change)),
  ];
}

/** A value that the output has under another name is kept without a trial. */
function removalsOf(member: unknown, moved: ReadonlySet<unknown>, path: Path): FieldChange[] {
  const inner = (): FieldChange[] => removalsIn(member, moved, path);
  return isMoved(member, moved) ? inner() : [{ path, output: undefined, inner }];
}

function isMoved(member: unknown, moved: ReadonlySet<unknown>): boolean {
  return [...partsOf(member)].some((part) => moved.has(part));
}

function removalsIn(input: unknown, moved: ReadonlySet<unknown>, path: Path): FieldChange[] {
  if (path.length > MAX_DEPTH || moved.has(input)) return [];
  if (Array.isArray(input)) return input.flatMap((item, index) => removalsIn(item, moved, [...path, index]));
  if (!isPlainObject(input)) return [];
  return Object.entries(input).flatMap(([name, member]) => removalsOf(member, moved, [...path, name]));
}

/** Whether the output has each member of the input in its place, so that the schema has stripped nothing. */
export function hasSameMembers(input: unknown, output: unknown, depth: number = 0): boolean {
  if (typeof input !== 'object' || input === null) return input === undefined || output !== undefined;
  if (depth > MAX_DEPTH) return false;
  if (Array.isArray(input))
    return (
      Array.isArray(output) &&
      input.length === output.length &&
      input.every((item, index) => hasSameMembers(item, output[index], depth + 1))
    );
  if (!isPlainObject(input) || !isPlainObject(output)) return false;
  return Object.keys(input).every((name) => Object.hasOwn(output, name) && hasSameMembers(input[name], output[name], depth + 1));
}

/** Copies only the objects on the paths of the changes. */
export function withChanges(input: unknown, changes: readonly FieldChange[]): unknown {
  const holder = [input];
  const copies = new Set<unknown>();
  for (const { path, output } of changes) {
    let parent: object = holder;
    let step: string | number = 0;
    for (const next of path) {
      const child = Reflect.get(parent, step) as object;
      const copy = copies.has(child) ? child : Array.isArray(child) ? [...(child as unknown[])] : { ...child };
      copies.add(copy);
      setMember(parent, step, copy);
      parent = copy;
      step = next;
    }
    if (output === undefined) Reflect.deleteProperty(parent, step);
    else setMember(parent, step, output);
  }
  return holder[0];
}

/** An assignment to `__proto__` would set the prototype. */
function setMember(parent: object, step: string | number, value: unknown): void {
  Object.defineProperty(parent, step, { value, enumerable: true, writable: true, configurable: true });
}

export function pathKey(path: Path): string {
  return JSON.stringify(path.map(String));
}

/**
 * For each failure, the changes that may have caused it: those of its field, or else those of the nearest object that has any. No change
 * is in two groups. A place in `varying` fails without any change, so it only speaks against removals, whose effect it could hide.
 */
export function suspectsOf(changes: readonly FieldChange[], failures: readonly Path[], varying: ReadonlySet<string>): FieldChange[][] {
  if (failures.length === 0) return [];
  if (changes.length === 1 && varying.size === 0) return [[...changes]];
  const all = byPrefix(changes);
  const removals = byPrefix(changes.filter(({ output }) => output === undefined));
  const groups = new Set<FieldChange[]>();
  for (const path of failures) {
    const keys = prefixKeys(path).toReversed();
    const nearest = keys.findIndex((key) => all.has(key));
    const group = all.get(keys[nearest]!)!;
    const isOwn = nearest === 0 || group[0]!.path.length === path.length - nearest;
    const suspects = isOwn || !varying.has(pathKey(path)) ? group : keys.map((key) => removals.get(key)).find(Boolean);
    if (suspects !== undefined) groups.add(suspects);
  }
  const taken = new Set<FieldChange>();
  const disjoint: FieldChange[][] = [];
  for (const group of [...groups].toSorted((one, other) => one.length - other.length)) {
    if (group.some((change) => taken.has(change))) continue;
    for (const change of group) taken.add(change);
    disjoint.push(group);
  }
  return disjoint;
}

function byPrefix(changes: readonly FieldChange[]): Map<string, FieldChange[]> {
  const index = new Map<string, FieldChange[]>();
  for (const change of changes) {
    for (const key of prefixKeys(change.path)) {
      if (!index.has(key)) index.set(key, []);
      index.get(key)!.push(change);
    }
  }
  return index;
}

function prefixKeys(path: Path): string[] {
  return Array.from({ length: path.length + 1 }, (_, length) => pathKey(path.slice(0, length)));
}
