/**
 * Copies the byte arrays in plain data and adds the copies to `moved`. An array is often a small view of a large buffer, and a message
 * would copy all of that buffer.
 */
export function withOwnBytes(data: unknown, moved: ArrayBuffer[]): unknown {
  if (data instanceof Uint8Array) {
    const copy = new Uint8Array(data);
    moved.push(copy.buffer);
    return copy;
  }
  if (typeof data !== 'object' || data === null || Object.getPrototypeOf(data) !== Object.prototype) return data;
  return Object.fromEntries(Object.entries(data).map(([name, value]) => [name, withOwnBytes(value, moved)]));
}
