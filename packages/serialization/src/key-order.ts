/** The bytes of a key decide its partition, and in JSON the order of an object's members is a part of those bytes. */
import { SerdeError } from './serde-error.js';
import type { Serializer } from './serializer.js';
import { hasMembers, pathText } from './values.js';

/** The characters of names that one serializer remembers. Further orders are not checked. */
const MAX_CHARACTERS = 65_536;
/** What an entry costs beside its names. */
const ENTRY_CHARACTERS = 32;
/** Deeper objects are neither checked nor reordered. It also ends the walk through a key that contains itself. */
const MAX_DEPTH = 16;

export interface KeySerializer<T> extends Serializer<T> {
  /** A serializer that takes keys and values cannot tell them apart, so its caller passes each key here first. @throws SerdeError */
  checkKey?(topic: string, key: unknown): void;
}

/** Its constructor returns the argument, so a subclass adds its private fields to that object. */
// oxlint-disable-next-line no-extraneous-class -- only a class can do this
class Existing {
  constructor(object: object) {
    return object;
  }
}

/** The application cannot see this mark, and it costs a small part of an entry in a WeakSet. */
class ReadObject extends Existing {
  readonly #isRead = true;

  static has(object: object): boolean {
    return #isRead in object && object.#isRead;
  }
}

/** Marks what a deserializer returns. A topic may have keys in several orders, and a program must be able to copy or delete each of them. */
export function markedAsRead<T>(value: T): T {
  return typeof value !== 'object' || value === null || ReadObject.has(value) ? value : (new ReadObject(value) as T);
}

/** Returns the copy, which counts as read if its original does. */
export function markedLike<T>(original: object, copy: T): T {
  return ReadObject.has(original) ? markedAsRead(copy) : copy;
}

/** The objects at one path in the keys of a topic. */
class Place {
  /** By the sorted names. */
  readonly orders = new Map<string, readonly string[]>();
  /** By the name of the member. The items of an array share one place. */
  readonly inner = new Map<string, Place>();
  last: readonly string[] = [];
}

export class KeyOrder {
  readonly #declared: readonly string[] | undefined;
  readonly #topics = new Place();
  #characters = 0;

  /** @throws TypeError unless `declared` is undefined or a list of different names */
  constructor(declared?: readonly string[]) {
    const isList = Array.isArray(declared) && declared.every((name) => typeof name === 'string');
    if (declared !== undefined && (!isList || new Set(declared).size < declared.length))
      throw new TypeError(`keyOrder: expected a list of different names, such as ['shop', 'sku'], got ${JSON.stringify(declared)}`);
    this.#declared = declared && [...declared];
  }

  /** Returns the key with the declared order. @throws SerdeError if an earlier key of the topic had the same members in another order */
  checked<T>(topic: string, given: T): T {
    if (typeof given !== 'object' || given === null) return given;
    const key = this.#declared === undefined ? given : (reordered(given, this.#declared, [given]) as T);
    if (!ReadObject.has(given)) this.#check(topic, key, this.#place(this.#topics, topic), []);
    return key;
  }

  #check(topic: string, given: unknown, place: Place | undefined, path: (string | number)[]): void {
    const part = asWritten(given);
    if (place === undefined || path.length > MAX_DEPTH || !(Array.isArray(part) || hasMembers(part))) return;
    const steps = Array.isArray(part) ? [...part.keys()] : Object.keys(part).filter((name) => part[name] !== undefined);
    if (!Array.isArray(part)) this.#compare(topic, steps as string[], place, path);
    for (const step of steps) {
      const member: unknown = Reflect.get(part, step);
      if (typeof member === 'object' && member !== null)
        this.#check(topic, member, this.#place(place, typeof step === 'number' ? '' : step), [...path, step]);
    }
  }

  #compare(topic: string, names: readonly string[], place: Place, path: readonly (string | number)[]): void {
    if (names.length < 2 || isSameList(names, place.last)) return;
    const members = JSON.stringify(names.toSorted());
    const first = place.orders.get(members);
    if (first !== undefined && !isSameList(first, names))
      throw new SerdeError(
        'VALUE',
        `the members at ${pathText(path)} have the order ${JSON.stringify(names)}, but an earlier key had ${JSON.stringify(first)}, so equal keys would get different bytes. ` +
          this.#advice(first, place),
        // Either order can be the wrong one, so a caller that skips bad records must not skip this one.
        { topic, part: 'key', isBadRecord: false },
      );
    if (first === undefined && !this.#reserve(members)) return;
    place.orders.set(members, names);
    place.last = names;
  }

  /** The list applies to every object of every key, so it is only suggested if it changes no order that was seen. */
  #advice(first: readonly string[], place: Place): string {
    const places = [this.#topics];
    // The loop also visits what is added to the list while it runs.
    for (const { inner } of places) places.push(...inner.values());
    const seen = places.flatMap(({ orders }) => [...orders.values()]);
    const list = [...place.orders.values()]
      .filter((names) => first.every((name) => names.includes(name)))
      .toSorted((one, other) => other.length - one.length)
      .map((names) => [...(this.#declared ?? []).filter((name) => !names.includes(name)), ...names])
      .find((order) => seen.every((names) => isSameList(names, inOrder(names, order))));
    return list === undefined
      ? "Build each key in the order that the topic's keys have. Do not set keyOrder, because other objects in the keys have these names in another order"
      : `Pass the order that the topic's keys have to json() or jsonSerializer(), as in keyOrder: ${JSON.stringify(list)}`;
  }

  #place(outer: Place, name: string): Place | undefined {
    if (!outer.inner.has(name) && this.#reserve(name)) outer.inner.set(name, new Place());
    return outer.inner.get(name);
  }

  #reserve(text: string): boolean {
    const characters = this.#characters + text.length + ENTRY_CHARACTERS;
    if (characters <= MAX_CHARACTERS) this.#characters = characters;
    return characters <= MAX_CHARACTERS;
  }
}

/** Copies only the objects that change, because a serializer may know the class of another, such as that of an exact number. */
function reordered(given: object, order: readonly string[], outer: readonly object[]): unknown {
  const part = asWritten(given);
  const inner = (member: unknown): unknown =>
    typeof member !== 'object' || member === null || outer.length > MAX_DEPTH || outer.includes(member)
      ? member
      : reordered(member, order, [...outer, member]);
  if (Array.isArray(part)) return part.map(inner);
  if (!hasMembers(part)) return given;
  const names = Object.keys(part);
  const members = inOrder(names, order).map((name) => [name, inner(part[name])] as const);
  return members.every(([name, member], index) => name === names[index] && member === part[name]) ? given : Object.fromEntries(members);
}

/** Only the members that the list names change places, so a list that lacks an optional member does not move the keys that have it. */
function inOrder(names: readonly string[], order: readonly string[]): string[] {
  const listed = order.filter((name) => names.includes(name));
  let next = 0;
  return names.map((name) => (order.includes(name) ? listed[next++]! : name));
}

function asWritten(part: unknown): unknown {
  const { toJSON } = part as { readonly toJSON?: unknown };
  if (typeof toJSON !== 'function' || part instanceof Date || ArrayBuffer.isView(part)) return part;
  try {
    return toJSON.call(part);
  } catch {
    // The serializer reports this failure with its place.
    return undefined;
  }
}

function isSameList(one: readonly string[], other: readonly string[]): boolean {
  return one.length === other.length && one.every((name, index) => name === other[index]);
}
