/**
 * A topic as one type: how its keys and values are written and read. `encode` returns what a producer sends, `decode` takes what
 * a consumer received, so the topic, the part and the types cannot be mixed up.
 */
import { checkOptionNames, valueText } from '@millrace/config/options';
import { isPromise } from '@millrace/platform/value-kinds';
import {
  json,
  SerdeError,
  text,
  type Deserializer,
  type HeadersToRead,
  type KeySerializer,
  type Part,
  type RecordHeaders,
  type Serde,
  type Serializer,
} from '@millrace/serialization';
import { headerEntries, memberProblem } from '@millrace/serialization';
import {
  AS_STORED,
  isStandardSchema,
  standardDeserializer,
  standardSerializer,
  type StandardInput,
  type StandardOptions,
  type StandardOutput,
  type StandardSchema,
} from './json/standard-schema.js';
import { warnTo, type Warn } from './warnings.js';
import { headerOf } from './wire/headers.js';
import { isSchemaIdHeader } from './wire/schema-id.js';

/** A record to write. A null value deletes the key in a compacted topic. */
export interface RecordToEncode<K, V> {
  readonly key?: K | null;
  readonly value: V | null;
  readonly headers?: readonly (readonly [string, Uint8Array | string | null])[];
  readonly partition?: number;
  /** Milliseconds since the epoch. */
  readonly timestamp?: number;
}

/** `encode` takes headers in every form. `RecordToEncode` has only pairs, because programs read its members too. */
type WithAnyHeaders<K, V> = Omit<RecordToEncode<K, V>, 'headers'> & {
  readonly headers?: RecordHeaders | undefined;
  /** The received record in a result of `decode`. Its headers are written unless `headers` is given. */
  readonly record?: RecordToDecode;
};

/** The same record in bytes, as `producer.send` takes it. */
export interface EncodedTopicRecord {
  readonly topic: string;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: [string, Uint8Array | string | null][];
  readonly partition?: number;
  readonly timestamp?: number;
}

/** The fields that `decode` needs. Records of the Millrace consumer and messages of kafkajs have them. */
export interface RecordToDecode {
  /** If given, it must be the name of this topic, or of a retry or dead-letter topic to which `run` has moved the record from there. */
  readonly topic?: string;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers?: HeadersToRead;
}

/** What is read of a type that is written. Protobuf serializers also take plain objects with missing fields, but what is read is a message. */
export type AsRead<T> = [Extract<T, ProtobufMessage>] extends [never] ? T : Extract<T, ProtobufMessage>;

interface ProtobufMessage {
  readonly $typeName: string;
}

export interface DecodedRecord<K, V, R> {
  readonly key: K | null;
  readonly value: V | null;
  /** The record as it was received, for its offset, timestamp and headers. */
  readonly record: R;
}

/** Key and value of a topic's records: `RecordOf<typeof orders>`. */
export type RecordOf<T> =
  // oxlint-disable-next-line no-unused-vars -- the types that are written do not matter here
  T extends Topic<infer _K, infer _V, infer K, infer V> ? { readonly key: AsRead<K> | null; readonly value: AsRead<V> | null } : never;

/** A Standard Schema, or serializers that were created with one. Its defaults and transformations give the two directions different types. */
type StandardPart =
  | StandardSchema
  | { readonly serializer: Serializer<never> & { readonly schema: StandardSchema }; readonly deserializer: Deserializer<unknown> };
type AnyPart = StandardPart | Serde<unknown>;
type Written<P> = P extends StandardSchema
  ? StandardInput<P>
  : P extends { readonly serializer: { readonly schema: infer S extends StandardSchema } }
    ? StandardInput<S>
    : P extends { readonly serializer: Serializer<infer T> }
      ? T
      : never;
type Read<P> = P extends StandardSchema
  ? StandardOutput<P>
  : P extends { readonly deserializer: Deserializer<infer T> }
    ? unknown extends T
      ? Written<P>
      : T
    : never;

type Side = NonNullable<StandardOptions['writes']>;

interface TopicWrites {
  /**
   * The side of a Standard Schema that records hold, for each part or for both. Values hold the `output` by default. A key needs this
   * option, which sorts its members, unless it is a string, number or boolean that its schema leaves unchanged.
   */
  readonly writes?: Side | { readonly key?: Side; readonly value?: Side };
}

/** `K` and `V` are the types that are written. */
export class Topic<K, V, ReadKey = K, ReadValue = V> {
  readonly name: string;
  readonly #key: Serde<K>;
  readonly #value: Serde<V>;

  constructor(name: string, { key, value }: { readonly key: Serde<K>; readonly value: Serde<V> }) {
    this.name = name;
    this.#key = key;
    this.#value = value;
  }

  /** Also takes a result of `decode`. @throws SerdeError for a key or value that cannot be written; TypeError for a missing or misspelt part */
  async encode(given: WithAnyHeaders<K, V>): Promise<EncodedTopicRecord> {
    const { key = null, value, headers, ...rest } = given;
    // The result has all parts, so `send` could not tell that one was missing.
    const problem = memberProblem(given);
    if (problem !== null) throw new TypeError(`topic ${this.name}: ${problem}`);
    // A copy, because serializers may add the schema ID to the headers.
    const written = headers === undefined ? receivedHeaders(this.name, given.record) : pairsOf(this.name, headers);
    const parts = both(
      () => {
        const serializer: KeySerializer<K> = this.#key.serializer;
        serializer.checkKey?.(this.name, key);
        return serializer.serialize(this.name, key, written);
      },
      () => this.#value.serializer.serialize(this.name, value, written),
    );
    const [keyBytes, valueBytes] = Array.isArray(parts) ? parts : await parts;
    return { ...rest, topic: this.name, key: keyBytes, value: valueBytes, headers: written };
  }

  /** @throws SerdeError for bytes that cannot be read; TypeError for a record of another topic */
  async decode<R extends RecordToDecode>(record: R): Promise<DecodedRecord<AsRead<ReadKey>, AsRead<ReadValue>, R>> {
    if (wrapsRecords(record))
      throw new TypeError(
        `topic ${this.name}: decode() expected one record, got an object without a key and a value. In eachMessage, pass the message property`,
      );
    if (record.topic !== undefined && record.topic !== this.name && originOf(record) !== this.name)
      throw new TypeError(
        `topic ${this.name} cannot decode a record of topic ${record.topic}. To decode it anyway, pass only its key, value and headers`,
      );
    const { headers } = record;
    const parts = both(
      () => this.#key.deserializer.deserialize(this.name, record.key, headers),
      () => this.#value.deserializer.deserialize(this.name, record.value, headers),
    );
    const [key, value] = Array.isArray(parts) ? parts : await parts;
    // A deserializer has the type of its serializer, which `AsRead` narrows to what it returns.
    return { key: key as AsRead<ReadKey> | null, value: value as AsRead<ReadValue> | null, record };
  }
}

/**
 * Defines a topic by its serdes. Keys are text unless `key` is given. Serializers with a schema need `part: 'key'` for keys.
 * A Standard Schema, such as one of zod, stands for JSON that it validates, without a registry.
 *
 *   const orders = defineTopic('orders', { value: json<Order>() });
 */
export function defineTopic<V extends StandardPart>(
  name: string,
  serdes: { readonly key?: undefined; readonly value: V } & TopicWrites,
): Topic<string, Written<V>, string, Read<V>>;
export function defineTopic<K extends AnyPart, V extends StandardPart>(
  name: string,
  serdes: { readonly key: K; readonly value: V } & TopicWrites,
): Topic<Written<K>, Written<V>, Read<K>, Read<V>>;
export function defineTopic<K extends StandardPart, V>(
  name: string,
  serdes: { readonly key: K; readonly value: Serde<V> } & TopicWrites,
): Topic<Written<K>, V, Read<K>, V>;
export function defineTopic<V>(name: string, serdes: { readonly key?: undefined; readonly value: Serde<V> }): Topic<string, V>;
export function defineTopic<K, V>(name: string, serdes: { readonly key: Serde<K>; readonly value: Serde<V> }): Topic<K, V>;
export function defineTopic(
  name: string,
  serdes: { readonly key?: unknown; readonly value: unknown } & TopicWrites,
): Topic<unknown, unknown> {
  if (typeof name !== 'string' || name === '') throw new TypeError(`defineTopic(): expected the name of a topic, got ${valueText(name)}`);
  const caller = `defineTopic('${name}')`;
  checkOptionNames(caller, serdes, { key: {}, value: {}, writes: {} }, '{ value: json() }');
  const { key = text(), value, writes } = serdes;
  const isForEach = typeof writes === 'object' && writes !== null;
  if (isForEach) checkOptionNames(`${caller}: writes`, writes, { key: {}, value: {} }, "{ key: 'output' }");
  const sides = isForEach ? writes : { key: writes, value: writes };
  const isUsed = [sides.key === undefined || isStandardSchema(key), sides.value === undefined || isStandardSchema(value)];
  if (isForEach ? isUsed.includes(false) : !isUsed.includes(true))
    throw new TypeError(`${caller}: writes needs a Standard Schema as key or value; with a registry, pass it to jsonSerializer()`);
  return new Topic(name, { key: serdeOf(caller, 'key', key, sides.key), value: serdeOf(caller, 'value', value, sides.value) });
}

function pairsOf(topic: string, headers: RecordHeaders): EncodedTopicRecord['headers'] {
  const wrong = (given: unknown): TypeError =>
    new TypeError(`topic ${topic}: headers: expected { name: value } or a list of [name, value], got ${valueText(given)}`);
  if (typeof headers !== 'object' || headers === null) throw wrong(headers);
  return headerEntries(headers).map((header) => {
    if (!Array.isArray(header)) throw wrong(header);
    return [header[0], header[1]];
  });
}

/** The schema IDs describe the received bytes. A reader would apply them to the new ones. */
function receivedHeaders(topic: string, record: RecordToDecode | undefined): EncodedTopicRecord['headers'] {
  if (record === undefined) return [];
  return pairsOf(topic, (record?.headers ?? []) as RecordHeaders).filter(([name]) => !isSchemaIdHeader(name));
}

/** Whether it is an array, or the argument of `eachMessage` or `eachBatch`. These have no value, so they would be read as tombstones. */
function wrapsRecords(given: Partial<RecordToDecode & Record<'message' | 'messages' | 'batch', unknown>>): boolean {
  if (given.value !== undefined || given.key !== undefined) return false;
  return Array.isArray(given) || (given.message ?? given.messages ?? given.batch) !== undefined;
}

/** The topic in which a record of a retry or dead-letter topic was read first; '' for other records. */
function originOf({ headers }: RecordToDecode): string {
  return new TextDecoder().decode(headerOf(headers, '__consumer.errors.topic'));
}

function serdeOf(caller: string, part: Part, given: unknown, writes: StandardOptions['writes']): Serde<unknown> {
  if (!isStandardSchema(given)) {
    checkSerde(caller, part, given);
    return given;
  }
  const { serializer, deserializer } = json();
  const warn: Warn = (code, message, once) => warnTo()(code, `${caller}: ${message}`, once);
  const keyRecipe = part === 'key' ? `To keep the keys of an existing topic, set key: json(), ${AS_STORED}` : undefined;
  // A `writes` for both parts would also sort the keys.
  const optionText = (side: Side): string => `writes: { ${part}: '${side}' }`;
  return {
    serializer: standardSerializer(given, serializer, part, { writes, warn, keyRecipe, optionText }),
    deserializer: standardDeserializer(given, deserializer, part),
  };
}

function checkSerde(caller: string, part: Part, serde: unknown): asserts serde is Serde<unknown> {
  const place = `${caller}: ${part}`;
  const { serializer, deserializer } = (serde ?? {}) as { readonly [Name in keyof Serde<unknown>]?: Partial<Serde<unknown>[Name]> | null };
  if (serializer === undefined || deserializer === undefined)
    throw new TypeError(`${place}: expected json(), text(), bytes() or { serializer, deserializer }, got ${valueText(serde)}`);
  if (typeof serializer?.serialize !== 'function')
    throw new TypeError(`${place}.serializer: expected a serializer such as avroSerializer({ … }), got ${valueText(serializer)}`);
  if (typeof deserializer?.deserialize !== 'function')
    throw new TypeError(`${place}.deserializer: expected a deserializer such as avroDeserializer({ … }), got ${valueText(deserializer)}`);
  const { part: own = part } = serializer as Serde<unknown>['serializer'];
  if (own !== part) throw new TypeError(`${place}: the serializer would use the subject of the ${own}s. Create it with part: '${part}'`);
}

/**
 * Starts both before it waits, because the caller may change the record as soon as the call returns. The key's error comes first. It
 * returns a promise only if a part fails or needs one, because promises cost more than the serialization of a small record.
 */
function both<K, V>(ofKey: () => K | Promise<K>, ofValue: () => V | Promise<V>): [K, V] | Promise<[K, V]> {
  const key = started(ofKey);
  const value = started(ofValue);
  return isPromise(key) || isPromise(value) ? bothAwaited(ofPart('key', key), ofPart('value', value)) : [key as K, value as V];
}

function started<T>(run: () => T | Promise<T>): T | Promise<T> {
  try {
    return run();
  } catch (error) {
    return Promise.reject(error);
  }
}

async function bothAwaited<K, V>(key: Promise<K>, value: Promise<V>): Promise<[K, V]> {
  value.catch(() => {});
  return [await key, await value];
}

/** Adds the part to errors of serdes that do not know it. */
async function ofPart<T>(part: Part, result: T | Promise<T>): Promise<T> {
  try {
    return await result;
  } catch (error) {
    if (!(error instanceof SerdeError) || error.part !== undefined) throw error;
    throw new SerdeError(error.reason, error.detail, { topic: error.topic, part, isBadRecord: error.isBadRecord }, error.cause);
  }
}
