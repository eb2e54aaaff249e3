/**
 * Copies a value before a serializer waits, because the caller may change it as soon as `serialize` returns. The schema may be unknown
 * yet, so the copy must look to every encoder and rule as the value did, also if the value is wrong.
 */
import { hasMembers } from '@millrace/serialization';

/** What an encoder reads of an instance of a class: `toJSON` or its own members, or the members and getters that a schema may name. */
export type Reads = 'json' | ((name: string) => boolean);

/** No format writes deeper values. */
const MAX_DEPTH = 2_000;
/** Getters such as `negated` create instances of their own class without end. This many of those are followed. */
const MAX_RECURSIVE_INSTANCES = 500;

const originals = new WeakMap<object, object>();

export function captured<T>(value: T, reads: Reads): T {
  return new Capture(reads).copy(value, '', 0) as T;
}

/** Private fields cannot be copied, so code that fails on the copy of an instance needs the instance itself. */
export function originalOf(value: unknown): object | undefined {
  return originals.get(value as object);
}

/** Getters may have effects, such as loading a relation. So if the whole text of the schema is known, only its words are read. */
export function namesIn(schema: { readonly schema?: unknown; readonly references?: readonly unknown[] | undefined }): Reads {
  if (typeof schema.schema !== 'string' || (schema.references?.length ?? 0) > 0) return () => true;
  const folded = (text: string): string => text.replaceAll('_', '').toLowerCase();
  const words = new Set(folded(schema.schema).split(/[\s"=;{}>]+/));
  return (name) => words.has(folded(name));
}

class Capture {
  readonly #reads: Reads;
  readonly #copies = new Map<object, unknown>();
  /** The prototypes whose getters are being followed. */
  readonly #open: unknown[] = [];
  #recursiveInstances = 0;

  constructor(reads: Reads) {
    this.#reads = reads;
  }

  copy(value: unknown, key: string | number, depth: number): unknown {
    if (typeof value !== 'object' || value === null || depth > MAX_DEPTH) return value;
    if (ArrayBuffer.isView(value)) return value instanceof Uint8Array ? Uint8Array.prototype.slice.call(value) : value;
    if (this.#copies.has(value)) return this.#copies.get(value);
    const prototype = Object.getPrototypeOf(value) as object | null;
    const tag = Object.prototype.toString.call(value);
    if (tag === '[object Date]' && value.constructor.name === 'Date') return new Date((value as Date).getTime());
    if (this.#reads === 'json' && 'toJSON' in value && typeof value.toJSON === 'function') return this.#instance(value, key, depth);
    if (Array.isArray(value)) {
      const items: unknown[] = [];
      this.#copies.set(value, items);
      for (let index = 0; index < value.length; index++) items.push(this.copy(value[index], index, depth + 1));
      return items;
    }
    if (isPlain(value)) {
      const copy = Object.create(prototype) as object;
      this.#copies.set(value, copy);
      for (const name of Reflect.ownKeys(value)) {
        const member: unknown = Reflect.get(value, name);
        define(copy, value, name, typeof name === 'string' ? this.copy(member, name, depth + 1) : member);
      }
      return copy;
    }
    // The content of a Map or a promise is out of reach, and the encoders reject them.
    return tag === '[object Object]' || hasMembers(value) ? this.#instance(value, key, depth) : value;
  }

  #instance(value: object, key: string | number, depth: number): object {
    const reads = this.#reads;
    const members = Object.create(Object.getPrototypeOf(value) as object | null) as object;
    const results = new Map<string | symbol, unknown>();
    const copy = new Proxy(members, {
      get: (_members, name) => (results.has(name) ? results.get(name) : memberOf(members, value, name)),
    });
    this.#copies.set(value, copy);
    originals.set(copy, value);
    const toJSON: unknown = reads === 'json' ? Reflect.get(value, 'toJSON') : undefined;
    let written: unknown = value;
    try {
      if (typeof toJSON === 'function') written = toJSON.call(value, String(key));
    } catch {
      // The encoder calls it again, and reports the place.
      this.#copies.set(value, value);
      return value;
    }
    for (const name of Object.keys(value)) {
      const member: unknown = Reflect.get(value, name);
      // Entities point to their database connection, for example, which must not be copied for each record.
      const isData = reads === 'json' ? written === value : reads(name) || Array.isArray(member) || isPlain(member);
      define(members, value, name, isData ? this.copy(member, name, depth + 1) : member);
    }
    if (reads !== 'json') this.#readGetters(value, reads, results, depth);
    else if (typeof toJSON === 'function') {
      const result = this.copy(written, key, depth + 1);
      results.set('toJSON', () => result);
    }
    return copy;
  }

  #readGetters(value: object, reads: (name: string) => boolean, results: Map<string | symbol, unknown>, depth: number): void {
    const prototype: unknown = Object.getPrototypeOf(value);
    if (this.#open.includes(prototype) && ++this.#recursiveInstances > MAX_RECURSIVE_INSTANCES) return;
    this.#open.push(prototype);
    for (let owner = value; Object.getPrototypeOf(owner) !== null; owner = Object.getPrototypeOf(owner) as object) {
      for (const name of Object.getOwnPropertyNames(owner)) {
        if (results.has(name) || isEnumerable(value, name) || !reads(name)) continue;
        try {
          const member: unknown = Reflect.get(value, name);
          if (typeof member !== 'function') results.set(name, this.copy(member, name, depth + 1));
        } catch {
          // If the getter is a field, the encoder calls it again and gets the error.
        }
      }
    }
    this.#open.pop();
  }
}

/** This includes objects of another realm, and Protobuf messages, whose prototype only has defaults. */
function isPlain(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return Object.getPrototypeOf(Object.getPrototypeOf(value) ?? value) === null || Object.hasOwn(value, '$typeName');
}

function isEnumerable(value: object, name: string | symbol): boolean {
  return Object.prototype.propertyIsEnumerable.call(value, name);
}

function define(copy: object, original: object, name: string | symbol, value: unknown): void {
  const enumerable = isEnumerable(original, name);
  // An assignment is faster, but would call a setter such as `__proto__`.
  if (enumerable && !(name in copy)) (copy as Record<string | symbol, unknown>)[name] = value;
  else Object.defineProperty(copy, name, { value, enumerable, writable: true, configurable: true });
}

/** A method runs on the copy, unless it needs private fields. */
function memberOf(members: object, original: object, name: string | symbol): unknown {
  if (Object.hasOwn(members, name)) return Reflect.get(members, name);
  const member: unknown = Reflect.get(original, name);
  if (typeof member !== 'function' || name === 'constructor') return member;
  return function (this: unknown, ...args: unknown[]): unknown {
    try {
      return Reflect.apply(member, this, args);
    } catch (error) {
      if (error instanceof TypeError) return Reflect.apply(member, original, args);
      throw error;
    }
  };
}
