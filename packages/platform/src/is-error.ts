/** `instanceof Error` alone misses the errors of another realm, such as those of a test in Jest's sandbox. */
export function isError(value: unknown): value is Error {
  return value instanceof Error || Object.prototype.toString.call(value) === '[object Error]';
}
