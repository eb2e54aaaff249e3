/** Serdes of Kafka Streams, beside those of `@millrace/serialization`, and their use inside a task. */
import { valueText } from '@millrace/config/options';
import { isPromise } from '@millrace/platform/value-kinds';
import { partitionForKey } from '@millrace/protocol/internal';
import { hasJsonDate, isPlainJson, json, SerdeError, text, type Serde } from '@millrace/serialization';
import { UnexpectedPromise } from './promises.js';
import { ProgramError, StreamsError } from './streams-error.js';
import type { StreamPartitioner } from './topology/topology.js';
import type { Window, Windowed } from './windows.js';

/** Whole numbers as eight bytes, as Java's LongSerde writes them. Counts have this format. For numbers beyond 2^53, use `bigLong`. */
export function long(): Serde<number> {
  return numeric<number>(8, {
    write: (bytes, value) => {
      if (!Number.isSafeInteger(value)) throw new TypeError(`expected a whole number, got ${valueText(value)}`);
      writeLong(bytes, value, 0);
    },
    read: (bytes) => {
      const value = intAt(bytes, 0) * 2 ** 32 + (intAt(bytes, 4) >>> 0);
      if (!Number.isSafeInteger(value)) throw new RangeError(`a number cannot hold ${viewOf(bytes).getBigInt64(0)} exactly: use bigLong()`);
      return value;
    },
    parse: Number,
  });
}

/** All of Java's Long, as bigint. */
export function bigLong(): Serde<bigint> {
  return numeric<bigint>(8, {
    write: (bytes, value) => {
      if (typeof value !== 'bigint' || BigInt.asIntN(64, value) !== value)
        throw new TypeError(`expected a bigint of 64 bits, got ${valueText(value)}`);
      bytes.writeBigInt64BE(value);
    },
    read: (bytes) => viewOf(bytes).getBigInt64(0),
    parse: BigInt,
  });
}

/** Java's Integer: four bytes. */
export function integer(): Serde<number> {
  return numeric<number>(4, {
    write: (bytes, value) => {
      if (typeof value !== 'number' || (value | 0) !== value)
        throw new TypeError(`expected a whole number of 32 bits, got ${valueText(value)}`);
      bytes.writeInt32BE(value);
    },
    read: (bytes) => intAt(bytes, 0),
    parse: Number,
  });
}

/** Java's Double: eight bytes. Unlike JSON, it keeps NaN and Infinity. */
export function double(): Serde<number> {
  return numeric<number>(8, {
    write: (bytes, value) => {
      if (typeof value !== 'number') throw new TypeError(`expected a number, got ${valueText(value)}`);
      bytes.writeDoubleBE(value);
    },
    read: (bytes) => viewOf(bytes).getFloat64(0),
    parse: Number,
  });
}

interface NumberFormat<T> {
  write(bytes: Buffer, value: T): void;
  read(bytes: Uint8Array): T;
  readonly parse: (text: string) => T;
}

const parsers = new WeakMap<object, (text: string) => unknown>();

function numeric<T>(length: number, format: NumberFormat<T>): Serde<T> {
  const serde = serdeOf<T>(
    (_topic, value) => {
      const bytes = Buffer.allocUnsafe(length);
      format.write(bytes, value);
      return bytes;
    },
    (_topic, bytes) => {
      if (bytes.length !== length) throw new TypeError(`expected ${length} bytes, got ${bytes.length}`);
      return format.read(bytes);
    },
  );
  parsers.set(serde, format.parse);
  return serde;
}

/** The key that a text stands for, such as one in a URL. @throws SerdeError, SyntaxError or RangeError */
export function keyOfText(serde: Serde<unknown>, topic: string, given: string): unknown {
  const parse = parsers.get(serde);
  // A registry's formats have no text, so their keys are given as JSON.
  if (parse === undefined)
    return serde.serializer.prepare === undefined ? now(serde.deserializer.deserialize(topic, Buffer.from(given))) : JSON.parse(given);
  if (!/^-?\d+(\.\d+)?$/.test(given)) throw new RangeError(`key '${given}': expected a number`);
  return parse(given);
}

/** The keys of tumbling, hopping and sliding windows: the key and the start of the window. `sizeMs` gives the end. */
export function timeWindowed<K>(key: Serde<K>, sizeMs: number): Serde<Windowed<K>> {
  return windowed(
    key,
    (topic, { key: inner, window }) => withLongs(writeNow(key, topic, inner), [window.start]),
    (topic, bytes) => {
      const start = Number(viewOf(bytes).getBigInt64(bytes.length - 8));
      const window: Window = { start, end: start + sizeMs };
      return whenRead(key.deserializer.deserialize(topic, bytes.subarray(0, -8)), (inner) => ({ key: inner, window }));
    },
  );
}

/** The keys of session windows: the key, the end and the start of the session. */
export function sessionWindowed<K>(key: Serde<K>): Serde<Windowed<K>> {
  return windowed(
    key,
    (topic, { key: inner, window }) => withLongs(writeNow(key, topic, inner), [window.end, window.start]),
    (topic, bytes) => {
      const view = viewOf(bytes);
      const window: Window = { start: Number(view.getBigInt64(bytes.length - 8)), end: Number(view.getBigInt64(bytes.length - 16)) };
      return whenRead(key.deserializer.deserialize(topic, bytes.subarray(0, -16)), (inner) => ({ key: inner, window }));
    },
  );
}

function windowed<K>(
  inner: Serde<K>,
  write: (topic: string, value: Windowed<K>) => Uint8Array,
  read: (topic: string, bytes: Uint8Array) => Windowed<K> | Promise<Windowed<K>>,
): Serde<Windowed<K>> {
  const serde = wrapping(serdeOf<Windowed<K>>(write, read), { serde: inner });
  innerSerdes.set(serde, inner as Serde<unknown>);
  return serde;
}

const innerSerdes = new WeakMap<object, Serde<unknown>>();

/** A serde with the topic that it is called for. */
export interface SerdeUse {
  readonly serde: Serde<unknown>;
  readonly topic: string;
  /** No schema is registered for it. */
  readonly isOnlyRead?: boolean;
}

/** Without `topicOf`, it gets the topic of the outer serde. */
type Wrapped = Omit<SerdeUse, 'topic'> & { readonly topicOf?: (outerTopic: string) => string };
const wrapped = new WeakMap<object, readonly Wrapped[]>();

/** Notes that `outer` needs the results of other serdes at once, and returns it. */
export function wrapping<T>(outer: Serde<T>, ...inner: Wrapped[]): Serde<T> {
  wrapped.set(outer, inner);
  return outer;
}

/** The serdes inside of this one, at any depth. */
export function innerUses(outer: Serde<unknown>, outerTopic: string): SerdeUse[] {
  return (wrapped.get(outer) ?? []).flatMap(({ serde, topicOf, isOnlyRead = false }) => {
    const topic = topicOf?.(outerTopic) ?? outerTopic;
    return [{ serde, topic }, ...innerUses(serde, topic)].map((use) => (isOnlyRead ? { ...use, isOnlyRead } : use));
  });
}

const originals = new WeakMap<object, Serde<unknown>>();

/** Notes that `adapted` passes its values to a serde of the application, and returns it. */
export function standingFor<T>(adapted: Serde<T>, original: Serde<T>): Serde<T> {
  originals.set(adapted, original);
  return adapted;
}

export function originalOf(serde: Serde<unknown>): Serde<unknown> {
  return originals.get(serde) ?? serde;
}

/** All windows of a key go to the same partition. Undefined for keys without a window. */
export function windowedPartitioner(key: Serde<unknown> | undefined): StreamPartitioner | undefined {
  const inner = key === undefined ? undefined : innerSerdes.get(key);
  if (inner === undefined) return undefined;
  return (topic, windowedKey, _value, partitionCount) => {
    const bytes = writeNow(inner, topic, (windowedKey as Windowed<unknown>).key);
    return partitionForKey(bytes, partitionCount);
  };
}

/** What is used for keys and values without a serde. */
export interface DefaultSerdes {
  readonly key: Serde<unknown>;
  readonly value: Serde<unknown>;
}

/** Those of a topology that names none. */
export const defaultSerdes: DefaultSerdes = {
  key: asDefault(text(), 'key', 'text'),
  value: asDefault(json(), 'value', 'JSON'),
};

/** Its errors say that the serde is missing, because the program does not show which one has failed. */
function asDefault({ serializer, deserializer }: Serde<unknown>, part: 'key' | 'value', format: string): Serde<unknown> {
  const advice = `Without a serde, ${part}s are ${format}: pass { ${part}: serde } to the operator that reads, writes or stores them`;
  const advised =
    <In, Out>(convert: (topic: string, data: In) => Out) =>
    (topic: string, data: In): Out => {
      try {
        return convert(topic, data);
      } catch (error) {
        if (!(error instanceof SerdeError)) throw error;
        const hasSchemaId = data instanceof Uint8Array && data.length >= 5 && data[0] === 0 && error.reason === 'DATA';
        const detail = hasSchemaId ? `${data.length} bytes begin with 0, as those with a schema in a registry do` : error.detail;
        throw new SerdeError(error.reason, `${detail}. ${advice}`, { topic, part }, error.cause);
      }
    };
  return {
    serializer: { serialize: advised((topic, value: unknown) => serializer.serialize(topic, value)) },
    deserializer: { deserialize: advised((topic, bytes: Uint8Array | null | undefined) => deserializer.deserialize(topic, bytes)) },
  };
}

/** @throws TypeError naming the place if `key` or `value` is given but is not a serde, such as `json` instead of `json()` */
export function checkSerdes(place: string, serdes: { readonly key?: unknown; readonly value?: unknown }): void {
  for (const part of ['key', 'value'] as const) {
    const serde = serdes[part] as Partial<Serde<unknown>> | null | undefined;
    const own = serde?.serializer?.part ?? part;
    if (own !== part)
      throw new TypeError(`${place}: ${part}: the serializer would use the subject of the ${own}s. Create it with part: '${part}'`);
    if (
      serde === undefined ||
      (typeof serde?.serializer?.serialize === 'function' && typeof serde.deserializer?.deserialize === 'function')
    )
      continue;
    const isHalf = ['serializer', 'deserializer', 'serialize', 'deserialize'].some((name) => name in Object(serde));
    throw new TypeError(
      isHalf
        ? `${place}: ${part}: expected a serde with both a serializer and a deserializer, because Streams may write and read these records again: { serializer: avroSerializer({ registry, schema }), deserializer: avroDeserializer({ registry }) }`
        : `${place}: ${part}: expected a serde, such as json(), text() or { serializer, deserializer }`,
    );
  }
}

/** Passes on the promise of an inner deserializer. A source waits for it, because another instance can write a newer schema at any time. */
export function whenRead<In, Out>(inner: In | Promise<In>, use: (value: In) => Out | Promise<Out>): Out | Promise<Out> {
  return isPromise(inner) ? inner.then(use) : use(inner);
}

/** The result of a serde that must not wait. */
export function now<T>(result: T | Promise<T>): T {
  if (isPromise(result)) {
    result.catch(() => {}); // the error below says what to do
    throw new UnexpectedPromise(
      'the serde returned a promise, but state stores and windowed keys need a serde that works at once, such as json(). Serdes of a registry do if their subjects are named after the topic and their schemas have no rules. In a test, await driver.prepare() first, and read with readRecordsAsync()',
    );
  }
  return result;
}

/** The bytes of a value inside a store or inside other bytes, where it has no headers and cannot wait. */
export function writeNow<T>(serde: Serde<T>, topic: string, value: T): Uint8Array;
export function writeNow<T>(serde: Serde<T>, topic: string, value: T | null): Uint8Array | null;
export function writeNow<T>({ serializer }: Serde<T>, topic: string, value: T | null): Uint8Array | null {
  return now(
    serializer.serializeWithoutHeaders === undefined
      ? serializer.serialize(topic, value)
      : serializer.serializeWithoutHeaders(topic, value),
  );
}

/** As `writeNow`, for bytes that the application reads again. @throws ProgramError */
export function writeStored<T>(serde: Serde<T>, topic: string, value: T): Uint8Array;
export function writeStored<T>(serde: Serde<T>, topic: string, value: T | null): Uint8Array | null;
export function writeStored<T>(serde: Serde<T>, topic: string, value: T | null): Uint8Array | null {
  const bytes = writeNow(serde, topic, value);
  refuseDate(serde, topic, bytes);
  return bytes;
}

/** JSON returns a `Date` as a string, and every comparison of that string with a `Date` is false. @throws ProgramError */
export function refuseDate<T>(serde: Serde<T>, topic: string, bytes: Uint8Array | null): void {
  if (bytes === null || !hasJsonDate(bytes)) return;
  if (serde.deserializer !== defaultSerdes.value.deserializer && !isPlainJson(serde.deserializer)) return;
  throw new ProgramError(
    `a key or value for ${topic} has a Date, which JSON returns as a string, so comparisons with it would be wrong. Convert it with toISOString() before that step, which keeps the state, and compare it with other such strings`,
  );
}

/** Big-endian, as in Java. */
export function longs(...values: number[]): Buffer {
  return withLongs(noBytes, values);
}

const noBytes = Buffer.alloc(0);

function withLongs(head: Uint8Array, values: readonly number[]): Buffer {
  const bytes = Buffer.allocUnsafe(head.length + 8 * values.length);
  bytes.set(head);
  for (let index = 0; index < values.length; index++) writeLong(bytes, values[index]!, head.length + 8 * index);
  return bytes;
}

/** Counts and windows are written and read for each record, where a BigInt or a DataView costs more than the rest. */
function writeLong(bytes: Buffer, value: number, at: number): void {
  if (!Number.isSafeInteger(value)) return void bytes.writeBigInt64BE(BigInt(value), at);
  for (let index = 3, high = Math.floor(value / 2 ** 32) | 0, low = value | 0; index >= 0; index--, high >>= 8, low >>= 8) {
    bytes[at + index] = high;
    bytes[at + 4 + index] = low;
  }
}

function intAt(bytes: Uint8Array, at: number): number {
  return (bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!;
}

export function ints(...values: number[]): Buffer {
  const bytes = Buffer.allocUnsafe(4 * values.length);
  for (const [index, value] of values.entries()) bytes.writeInt32BE(value, 4 * index);
  return bytes;
}

export function concat(...parts: readonly Uint8Array[]): Buffer {
  return Buffer.concat(parts);
}

export function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/** Null stays null, and errors name the topic. */
export function serdeOf<T>(
  write: (topic: string, value: T) => Uint8Array,
  read: (topic: string, bytes: Uint8Array) => T | Promise<T>,
): Serde<T> {
  const guarded = <Result>(topic: string, reason: 'VALUE' | 'DATA', convert: () => Result): Result => {
    try {
      return convert();
    } catch (error) {
      if (error instanceof SerdeError || error instanceof StreamsError) throw error;
      throw new SerdeError(reason, (error as Error).message, { topic }, error);
    }
  };
  const serialize = (topic: string, value: T | null): Uint8Array | null =>
    value === null ? null : guarded(topic, 'VALUE', () => write(topic, value));
  const deserialize = (topic: string, bytes: Uint8Array | null | undefined): T | Promise<T> | null =>
    bytes === null || bytes === undefined ? null : guarded(topic, 'DATA', () => read(topic, bytes));
  // The overloads say that null is returned only for null.
  return {
    serializer: { serialize: serialize as Serde<T>['serializer']['serialize'] },
    deserializer: { deserialize: deserialize as Serde<T>['deserializer']['deserialize'] },
  };
}
