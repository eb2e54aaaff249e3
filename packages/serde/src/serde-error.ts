/** Errors of codecs, which know the place in the value but not the topic, and the text of values in messages. */
import { className, hasMembers, pathText } from '@millrace/serialization';

/** Thrown by codecs for a wrong value. Serializers turn it into a SerdeError with the topic. */
export class ValueError extends Error {
  override readonly name = 'ValueError';
  readonly detail: string;
  readonly path: readonly (string | number)[];

  /** @param path names and indexes that lead to the value, outermost first */
  constructor(path: readonly (string | number)[], detail: string, cause?: unknown) {
    super(path.length === 0 ? detail : `${detail} at ${pathText(path)}`, { cause });
    this.detail = detail;
    this.path = path;
  }

  /** The same error, seen from the object or array that the value is in. */
  within(step: string | number): ValueError {
    return new ValueError([step, ...this.path], this.detail, this.cause);
  }
}

export function mismatch(expected: string, value: unknown): ValueError {
  return new ValueError([], `expected ${expected}, got ${shown(value)}`);
}

/** Rules are asynchronous, so they would wait for a promise and pass on its result unchecked. */
export function refusePromise(value: unknown): void {
  if (typeof (value as { readonly then?: unknown } | null | undefined)?.then === 'function') throw mismatch('a value', value);
}

export function illFormedString(): ValueError {
  return new ValueError([], 'the string has half of a surrogate pair, which UTF-8 cannot represent');
}

/** Whether a number stays finite, or not, with 32 bits. */
export function fitsFloat(value: number): boolean {
  return Number.isFinite(Math.fround(value)) || !Number.isFinite(value);
}

/** The text of a value in a message, at most 100 characters. */
export function shown(value: unknown): string {
  if (value === undefined) return 'undefined';
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value === 'function' || typeof value === 'symbol') return `a ${typeof value}`;
  if (typeof value === 'number') return String(value);
  if (value instanceof Uint8Array) return `${value.length} bytes`;
  if (typeof value === 'object' && value !== null && !Array.isArray(value) && !hasMembers(value)) return className(value);
  let text: string;
  try {
    text = JSON.stringify(value, (_key, inner: unknown) => (typeof inner === 'bigint' ? `${inner}n` : inner)) ?? typeof value;
  } catch {
    return typeof value;
  }
  return text.length > 100 ? `${text.slice(0, 100)}…` : text;
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
