/** What all formats need to know about JavaScript values, so that none of them writes something other than it was given. */

export interface ValueProblem {
  readonly detail: string;
  /** Names and indexes that lead to the value, outermost first. */
  readonly path: (string | number)[];
}

/** Objects of these classes keep their content outside of their members, even if somebody has added members. */
const hidingTags = /^\[object (?:Map|Set|WeakMap|WeakSet|Date|RegExp|Error|String|Number|Boolean|BigInt|ArrayBuffer)\]$/;

/**
 * Whether a value is an object whose content is in its own members: a plain object, or an instance of an ordinary class. A Map, a Date
 * or a promise would be written as an empty object.
 */
export function hasMembers(value: unknown): value is Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null) return false;
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === Object.prototype || prototype === null) return true;
  if (Array.isArray(value) || ArrayBuffer.isView(value) || typeof (value as { then?: unknown }).then === 'function') return false;
  // The tag also identifies objects of another realm, such as those in Jest.
  const tag = Object.prototype.toString.call(value);
  if (hidingTags.test(tag)) return false;
  if (Object.keys(value).length > 0) return true;
  return tag === '[object Object]' && !(Symbol.iterator in value) && !hasGetters(prototype);
}

function hasGetters(prototype: object): boolean {
  return Object.entries(Object.getOwnPropertyDescriptors(prototype)).some(([name, member]) => name !== '__proto__' && 'get' in member);
}

/** The class of an object for messages, such as `a Map`. */
export function className(value: object): string {
  const name = (value.constructor as { readonly name?: string } | undefined)?.name || 'object';
  return `${/^[AEIOaeio]/.test(name) ? 'an' : 'a'} ${name}`;
}

/** False for a string with half of a surrogate pair, which UTF-8 would replace with U+FFFD. Old browsers cannot check it. */
export function isWellFormed(text: string): boolean {
  // The method is part of ES2024.
  return (text as { isWellFormed?(): boolean }).isWellFormed?.() !== false;
}

/** `$.lines[3].price`; names that are not identifiers are quoted. */
export function pathText(path: readonly (string | number)[]): string {
  const steps = path.map((step) => {
    if (typeof step === 'number') return `[${step}]`;
    return /^[\p{L}_$][\p{L}\p{Nd}_$]*$/u.test(step) ? `.${step}` : `[${JSON.stringify(step)}]`;
  });
  return `$${steps.join('')}`;
}
