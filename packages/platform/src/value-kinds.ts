/** Recognizes built-in values. `instanceof` alone misses those of another realm, such as those of a test in Jest's sandbox. */

export function isError(value: unknown): value is Error {
  return value instanceof Error || Object.prototype.toString.call(value) === '[object Error]';
}

export function isPromise(value: unknown): value is Promise<unknown> {
  return typeof value === 'object' && typeof (value as Promise<unknown> | null)?.then === 'function';
}

export function isDate(value: unknown): value is Date {
  return typeof value === 'object' && typeof (value as Date | null)?.getTime === 'function';
}

export function isRegExp(value: unknown): value is RegExp {
  return Object.prototype.toString.call(value) === '[object RegExp]';
}
