/** Serdes that need neither a schema nor a registry. */
import { inexactNumber, parseWithInexactStrings } from './inexact-numbers.js';
import { jsonProblem } from './json-problem.js';
import { KeyOrder, markedAsRead, type KeySerializer } from './key-order.js';
import { SerdeError } from './serde-error.js';
import type { Deserializer, Serde, Serializer } from './serializer.js';
import { isWellFormed, pathText, type ValueProblem } from './values.js';

export interface JsonOptions {
  /**
   * How a number that JavaScript would round, such as a 64-bit ID, is read: `'refuse'` fails, `'string'` returns its text, and `'round'`
   * rounds it. Default: `'refuse'`.
   */
  inexactNumbers?: 'refuse' | 'string' | 'round';
  /** For keys: the order in which the members of each object are written. Other members keep their places. Default: none. */
  keyOrder?: readonly string[];
}

/** JSON in UTF-8. `T` is only a type: values are not checked against it. */
export function json<T = unknown>(options: JsonOptions = {}): Serde<T> {
  const { inexactNumbers = 'refuse', keyOrder } = options;
  const unknown = Object.keys(options).find((name) => name !== 'inexactNumbers' && name !== 'keyOrder');
  if (unknown !== undefined) throw new TypeError(`json(): unknown option ${unknown}; the options are inexactNumbers and keyOrder`);
  if (inexactNumbers !== 'refuse' && inexactNumbers !== 'string' && inexactNumbers !== 'round')
    throw new TypeError(`json(): inexactNumbers: expected refuse, string or round, got ${String(inexactNumbers)}`);
  const plain = serdeOf<T>(jsonBytes, (content) => markedAsRead(jsonValue(utf8.decode(content), inexactNumbers) as T));
  jsonDeserializers.add(plain.deserializer);
  const order = new KeyOrder(keyOrder);
  const serializeKey = (topic: string, key: T | null): unknown => plain.serializer.serialize(topic, order.checked(topic, key));
  const serializer: KeySerializer<T> =
    keyOrder === undefined
      ? { ...plain.serializer, checkKey: (topic, key) => void order.checked(topic, key) }
      : { serialize: serializeKey as Serializer<T>['serialize'] };
  return { ...plain, serializer };
}

const jsonDeserializers = new WeakSet<object>();

/** Whether `json()` has made this deserializer, which returns a `Date` as a string. */
export function isPlainJson(deserializer: object): boolean {
  return jsonDeserializers.has(deserializer);
}

const bytesWithDates = new WeakSet<Uint8Array>();

/** Whether `json()` has written a `Date` into these bytes. It notes that while it checks the value, which saves a second walk. */
export function hasJsonDate(content: Uint8Array): boolean {
  return bytesWithDates.has(content);
}

/** Text in UTF-8. */
export function text(): Serde<string> {
  return serdeOf<string>(
    (value) => {
      if (typeof value !== 'string') throw new TypeError(`expected a string, got ${nameOf(value)}`);
      const ascii = shortAsciiBytes(value);
      if (ascii !== null) return ascii;
      if (!isWellFormed(value)) throw new TypeError('the string has half of a surrogate pair, which UTF-8 cannot represent');
      return textBytes(value);
    },
    (content) => shortAsciiText(content) ?? utf8.decode(content),
  );
}

/** Bytes as they are. */
export function bytes(): Serde<Uint8Array> {
  return serdeOf<Uint8Array>(
    (value) => {
      if (!(value instanceof Uint8Array)) throw new TypeError(`expected a Uint8Array, got ${nameOf(value)}`);
      return nodeBuffer === undefined || nodeBuffer.isBuffer(value)
        ? value
        : nodeBuffer.from(value.buffer, value.byteOffset, value.byteLength);
    },
    (content) => content,
  );
}

/** `fatal`: damaged text is an error, not a replacement character. `ignoreBOM`: a leading U+FEFF is part of the text. */
const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** kafkajs accepts only Buffers. Browsers have none. */
const nodeBuffer = globalThis.Buffer as typeof Buffer | undefined;
const encoder = new TextEncoder();

function textBytes(value: string): Uint8Array {
  return nodeBuffer === undefined ? encoder.encode(value) : nodeBuffer.from(value);
}

/** Up to this length, which most keys have, a loop is faster than the call of native code. */
const MAX_LOOPED_LENGTH = 24;
/** The arguments of `fromCharCode`, by their number. */
const charCodes = Array.from({ length: MAX_LOOPED_LENGTH + 1 }, (_, length) => Array.from({ length }, () => 0));

function shortAsciiBytes(value: string): Uint8Array | null {
  if (value.length > MAX_LOOPED_LENGTH || nodeBuffer === undefined) return null;
  const content = nodeBuffer.allocUnsafe(value.length);
  for (let index = 0; index < value.length; index++) {
    const code = value.charCodeAt(index);
    if (code > 0x7f) return null;
    content[index] = code;
  }
  return content;
}

function shortAsciiText(content: Uint8Array): string | null {
  if (!(content instanceof Uint8Array) || content.length > MAX_LOOPED_LENGTH) return null;
  const codes = charCodes[content.length]!;
  for (let index = 0; index < content.length; index++) {
    const code = content[index]!;
    if (code > 0x7f) return null;
    codes[index] = code;
  }
  return String.fromCharCode.apply(null, codes);
}

function jsonBytes(value: unknown): Uint8Array {
  let hasDate = false;
  const problem = jsonProblem(value, (part) => {
    hasDate ||= isDate(part);
    return false;
  });
  if (problem !== undefined) throw new TypeError(problemText(problem));
  const written = JSON.stringify(value);
  // If `toJSON` returns null, the value would read as a deleted record.
  if (written === 'null') throw new TypeError(`expected a value that JSON can represent, got ${String(value)}`);
  const content = textBytes(written);
  if (hasDate) bytesWithDates.add(content);
  return content;
}

/** It also finds a Date of another realm, such as Jest's. The first condition is much faster than the second. */
function isDate(value: unknown): boolean {
  return (value as Partial<Date> | undefined)?.toJSON !== undefined && Object.prototype.toString.call(value) === '[object Date]';
}

function jsonValue(written: string, inexactNumbers: JsonOptions['inexactNumbers']): unknown {
  if (inexactNumbers === 'string') return parseWithInexactStrings(written);
  const value: unknown = JSON.parse(written);
  if (inexactNumbers === 'round') return value;
  const problem = inexactNumber(written);
  if (problem === undefined) return value;
  throw new RangeError(`${problemText(problem)}; read it with json({ inexactNumbers: 'string' }), or allow it with 'round'`);
}

function problemText({ detail, path }: ValueProblem): string {
  return path.length === 0 ? detail : `${detail} at ${pathText(path)}`;
}

function serdeOf<T>(toBytes: (value: T) => Uint8Array, fromBytes: (content: Uint8Array) => T): Serde<T> {
  const serialize = (topic: string, value: T | null): Uint8Array | null => {
    if (value === null) return null;
    try {
      if (value === undefined) throw new TypeError('expected a value, got undefined; to delete a key, pass null');
      return toBytes(value);
    } catch (error) {
      throw new SerdeError('VALUE', messageOf(error), { topic }, error);
    }
  };
  const deserialize = (topic: string, content: Uint8Array | null | undefined): T | null => {
    if (content === null || content === undefined) return null;
    try {
      return fromBytes(content);
    } catch (error) {
      throw new SerdeError('DATA', `cannot read ${content.length} bytes: ${messageOf(error)}`, { topic }, error);
    }
  };
  // The overloads say that null is returned only for null.
  return {
    serializer: { serialize: serialize as Serializer<T>['serialize'] },
    deserializer: { deserialize: deserialize as Deserializer<T>['deserialize'] },
  };
}

function nameOf(value: unknown): string {
  return value === undefined
    ? 'undefined'
    : Array.isArray(value)
      ? 'an array'
      : `${typeof value === 'object' ? 'an' : 'a'} ${typeof value}`;
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
