/**
 * Finds the members of an input that a schema reads. Standard Schema cannot list them, and the output does not show them if a
 * transformation renames or wraps them. A library never reads a member that it strips, so it validates a copy that has getters.
 */
import { hasMembers } from '@millrace/serialization';
import { hasToJson, isPlainObject, MAX_DEPTH } from '../output-differences.js';

/** The objects that have getters. Each read makes a new one, so a walk through an input that contains itself must not enter them. */
export const watchedObjects: WeakSet<object> = new WeakSet();

export class WatchedInput {
  /** The value to validate. It has what a reader would see, such as the text of a Date. */
  readonly copy: unknown;
  readonly #original: unknown;
  readonly #members: object | undefined;
  readonly #items: readonly WatchedInput[] | undefined;
  readonly #read: Map<string, WatchedInput> | undefined;

  /** `checkPrivate` may reject an instance that shows its members only through `toJSON`. */
  constructor(original: unknown, checkPrivate: () => void, depth: number = 0) {
    const json = hasToJson(original) ? original.toJSON() : original;
    this.#original = original;
    this.copy = json;
    if (depth > MAX_DEPTH || typeof json !== 'object') return;
    if (Array.isArray(original)) {
      this.#items = original.map((item) => new WatchedInput(item, checkPrivate, depth + 1));
      this.copy = this.#items.map(({ copy }) => copy);
    } else if (hasMembers(json)) {
      if (!hasMembers(original)) checkPrivate();
      const members = hasMembers(original) ? original : json;
      this.#members = members;
      this.#read = new Map();
      this.copy = withGetters(members, this.#read, (member) => new WatchedInput(member, checkPrivate, depth + 1));
    }
  }

  /**
   * The input with only the members that were read. `isKeptWhole` decides about an object that the schema may have passed on as it is.
   */
  kept(isKeptWhole: (copy: unknown, isUnread: boolean) => boolean): unknown {
    if (this.#items !== undefined) return this.#items.map((item) => item.kept(isKeptWhole));
    const read = this.#read;
    if (read === undefined || isKeptWhole(this.copy, read.size === 0)) return this.#original;
    const names = namesOf(this.#members!).filter((name) => read.has(name));
    return Object.fromEntries(names.map((name) => [name, read.get(name)!.kept(isKeptWhole)]));
  }
}

function withGetters(
  original: Readonly<Record<string, unknown>>,
  read: Map<string, WatchedInput>,
  watch: (member: unknown) => WatchedInput,
): object {
  const copy = {};
  watchedObjects.add(copy);
  for (const name of namesOf(original)) {
    Object.defineProperty(copy, name, {
      enumerable: Object.hasOwn(original, name),
      configurable: true,
      get() {
        if (!read.has(name)) read.set(name, watch(original[name]));
        return read.get(name)!.copy;
      },
      // ArkType clones an object with its getters, and assigns the transformed members.
      set(this: object, value: unknown) {
        Object.defineProperty(this, name, { value, writable: true });
      },
    });
  }
  return copy;
}

/** An instance of a class may have its fields as getters. */
function namesOf(object: object): string[] {
  const names = Object.keys(object);
  for (let owner = object; !isPlainObject(owner);) {
    owner = Object.getPrototypeOf(owner) as object;
    const members = Object.entries(Object.getOwnPropertyDescriptors(owner));
    names.push(...members.filter(([name, { get }]) => get !== undefined && !names.includes(name)).map(([name]) => name));
  }
  return names;
}
