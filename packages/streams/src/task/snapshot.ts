/** Copies what a processor forwards or an aggregate emits, because they may go on changing it while the record waits. */
import { EventEmitter } from 'node:events';
import { isDeepStrictEqual, types } from 'node:util';
import { markedLike } from '@millrace/serialization';

type Fields = Record<string, unknown>;

export class Snapshot {
  /** Whether a part cannot be copied, such as an object with private fields. */
  isIncomplete = false;
  readonly #record: object;
  /** By original. Null until a copy is needed. */
  #copies: Map<object, object> | null = null;

  constructor(record: object) {
    this.#record = record;
  }

  /**
   * Returns the value with copies in place of the forwarded objects. A mapper can have put those into its result, so objects that contain
   * them are replaced too. All others stay what they are.
   */
  keep<T>(value: T): T {
    this.#copies ??= this.#copyAll(holdersIn(this.#record).keys(), new Map());
    if (this.#copies.has(value as object)) return this.#copies.get(value as object) as T;
    const forwarded = this.#copies;
    const holders = holdersIn(value, forwarded);
    const affected = new Set([...holders.keys()].filter((part) => forwarded.has(part)));
    for (const part of affected) for (const holder of holders.get(part)!) affected.add(holder);
    const containers = [...affected].filter((part) => !forwarded.has(part));
    return (this.#copyAll(containers, forwarded).get(value as object) ?? value) as T;
  }

  #copyAll(originals: Iterable<object>, known: ReadonlyMap<object, object>): Map<object, object> {
    const copies = new Map<object, object>();
    for (const original of originals)
      if (isData(original)) copies.set(original, markedLike(original, shallowCopy(original)));
      else this.isIncomplete = true;
    const copyOf = (part: unknown): unknown => copies.get(part as object) ?? known.get(part as object) ?? part;
    for (const [original, copy] of copies) fill(original, copy, copyOf);
    return copies;
  }
}

/** The content of a value that passes by reference, for the case that somebody changes it while it waits. */
export class Original<T> {
  readonly #value: T;
  readonly #copy: T;
  /** Whether a change can go unnoticed, because a part cannot be copied. */
  readonly isIncomplete: boolean;

  constructor(value: T) {
    const snapshot = isObject(value) ? new Snapshot(value) : null;
    this.#value = value;
    this.#copy = snapshot === null ? value : snapshot.keep(value);
    this.isIncomplete = snapshot?.isIncomplete === true;
  }

  get hasChanged(): boolean {
    return !isDeepStrictEqual(this.#value, this.#copy);
  }

  /** The value itself, unless it has changed. */
  get(): T {
    return this.hasChanged ? this.#copy : this.#value;
  }
}

/** Returns the objects of a value, each with those that contain it. It leaves out frozen parts, and does not look into `leaves`. */
function holdersIn(value: unknown, leaves?: ReadonlyMap<object, object>): Map<object, object[]> {
  const holders = new Map<object, object[]>(isObject(value) ? [[value, []]] : []);
  // The loop also visits what it adds, so neither cycles nor deep values need recursion.
  for (const holder of holders.keys()) {
    if (leaves?.has(holder) === true || !isData(holder)) continue;
    for (const member of membersOf(holder)) {
      if (!isObject(member) || Object.isFrozen(member)) continue;
      if (!holders.has(member)) holders.set(member, []);
      holders.get(member)!.push(holder);
    }
  }
  return holders;
}

function membersOf(value: unknown): readonly unknown[] {
  if (Array.isArray(value)) return value;
  if (value instanceof Map || value instanceof Set) return [...(value.values() as Iterable<unknown>)];
  return !isObject(value) || ArrayBuffer.isView(value) ? [] : Object.values(value);
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

function shallowCopy(value: object): object {
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === Object.prototype) return { ...value };
  if (Array.isArray(value)) return Object.assign(value.slice(), 'index' in value ? value : null);
  // The method of Buffer would share the memory.
  if (types.isTypedArray(value)) return Uint8Array.prototype.slice.call(value);
  if (prototype === Date.prototype) return new Date(value as Date);
  if (prototype === Map.prototype) return new Map();
  if (prototype === Set.prototype) return new Set();
  return Object.create(prototype, Object.getOwnPropertyDescriptors(value)) as object;
}

function fill(original: object, copy: object, copyOf: (part: unknown) => unknown): void {
  if (Array.isArray(copy)) for (let index = 0; index < copy.length; index++) copy[index] = copyOf(copy[index]);
  else if (copy instanceof Map) for (const [key, part] of original as typeof copy) copy.set(key, copyOf(part));
  else if (copy instanceof Set) for (const part of original as typeof copy) copy.add(copyOf(part));
  else if (!ArrayBuffer.isView(copy))
    for (const [name, part] of Object.entries(copy as Fields)) if (isObject(part)) Reflect.set(copy, name, copyOf(part));
}

const copiedClasses = new WeakMap<object, boolean>([Object, Date, Map, Set].map(({ prototype }) => [prototype, true]));

/** Connections and clients are emitters, and are not data. */
function isData(value: object): boolean {
  if (Array.isArray(value) || types.isTypedArray(value)) return true;
  const prototype = Object.getPrototypeOf(value) as object | null;
  return copiedClasses.get(prototype!) ?? hasOnlyPublicFields(prototype);
}

/** Only the source of a class shows whether it has private fields or internal slots. Its methods would fail on a copy. */
function hasOnlyPublicFields(prototype: object | null): boolean {
  const parent = prototype === null ? null : (Object.getPrototypeOf(prototype) as object | null);
  if (prototype === null || parent === null) return true;
  const { constructor } = prototype;
  const source = typeof constructor === 'function' ? Function.prototype.toString.call(constructor) : '[native code]';
  const isOpen = constructor !== EventEmitter && !/\.#|\[native code\]|PrivateField|__private/.test(source) && hasOnlyPublicFields(parent);
  if (!copiedClasses.has(prototype)) copiedClasses.set(prototype, isOpen);
  return isOpen;
}
