/** Turns the keys and values of records into bytes, with the serializers that the producer was given. */
import { serialized } from '@millrace/network-client';
import { isPromise } from '@millrace/platform/value-kinds';
import type { KeySerializer, Serde, Serializer } from '@millrace/serialization';
import { ensureData, headerEntries, isHeaderMap, type Data, type ProducerRecord } from './producer-record.js';

type AnySerializer = Serializer<unknown> | Serde<unknown>;

export class RecordSerializer {
  readonly #key: KeySerializer<unknown> | null;
  readonly #value: Serializer<unknown> | null;

  /** @throws TypeError for an object without `serialize` */
  constructor(key: AnySerializer | undefined, value: AnySerializer | undefined) {
    this.#key = serializerOf('keySerializer', key);
    this.#value = serializerOf('valueSerializer', value);
  }

  /** Returns a promise only if a serializer does, as those do that must first ask a schema registry. @throws what a serializer throws */
  serialize(record: ProducerRecord<unknown, unknown>): ProducerRecord | Promise<ProducerRecord> {
    if (this.#key === null && this.#value === null) return checked(record, record.key, record.value);
    if (serialized in record) return checked(record, record.key, record.value);
    return this.#applySerializers(record);
  }

  #applySerializers(record: ProducerRecord<unknown, unknown>): ProducerRecord | Promise<ProducerRecord> {
    const { topic, key = null, value } = record;
    // Serializers may add headers, such as the id of a schema.
    const headers = headerEntries(record.headers ?? []).map(([name, content]): [string, Data] => [name, content]);
    this.#key?.checkKey?.(topic, key);
    const keyBytes = this.#key === null ? key : this.#key.serialize(topic, key, headers);
    // Nobody awaits the key if the value's serializer throws.
    if (isPromise(keyBytes)) keyBytes.then(undefined, () => {});
    const valueBytes = this.#value === null ? value : this.#value.serialize(topic, value, headers);
    const written = { ...record, topic, headers, timestamp: record.timestamp };
    if (!isPromise(keyBytes) && !isPromise(valueBytes)) return checked(written, keyBytes, valueBytes);
    for (const header of headers) header[1] = copyOf(header[1]);
    return Promise.all([copyOf(keyBytes), copyOf(valueBytes)]).then(([awaitedKey, awaitedValue]) =>
      checked(written, awaitedKey, awaitedValue),
    );
  }
}

/**
 * For a record that has to wait or has failed: the application may reuse its object and its buffers as soon as `send` returns. The copy has
 * the form of the original, valid or not, because `onError` gets it. Objects that are meant for a serializer are not copied.
 */
export function captured(record: ProducerRecord<unknown, unknown>): ProducerRecord {
  const copy: Record<string, unknown> = { ...record };
  // The spread misses getters, such as those of a consumed record.
  if ('topic' in record) copy['topic'] = record.topic;
  if ('partition' in record) copy['partition'] = record.partition;
  if ('key' in record) copy['key'] = copyOf(record.key);
  if ('value' in record) copy['value'] = copyOf(record.value);
  if ('headers' in record) copy['headers'] = copyOfHeaders(record.headers);
  if ('timestamp' in record) copy['timestamp'] = record.timestamp;
  return copy as unknown as ProducerRecord;
}

function copyOfHeaders(headers: unknown): unknown {
  if (typeof headers !== 'object' || headers === null) return headers;
  if (Array.isArray(headers)) return headers.map(copyOfHeader);
  if (isHeaderMap(headers)) return new Map([...headers].map(([name, content]) => [name, copyOfHeader(content)]));
  return Object.fromEntries(Object.entries(headers).map(([name, content]) => [name, copyOfHeader(content)]));
}

function copyOfHeader(header: unknown): unknown {
  if (Array.isArray(header)) return header.map(copyOf);
  const isPair = typeof header === 'object' && header !== null && 'key' in header && 'value' in header;
  return isPair ? { key: header.key, value: copyOf(header.value) } : copyOf(header);
}

/** A partitioner must still get a Buffer, but the `slice` of a Buffer does not copy. */
function copyOf<T>(data: T): T {
  return data instanceof Uint8Array ? (Uint8Array.prototype.slice.call(data) as T) : data;
}

function serializerOf(option: string, given: AnySerializer | undefined): Serializer<unknown> | null {
  if (given === undefined) return null;
  const serializer = typeof given === 'object' && given !== null && 'serializer' in given ? given.serializer : given;
  if (typeof serializer?.serialize !== 'function')
    throw new TypeError(`${option}: expected a serializer such as json(), but it has no method 'serialize'`);
  return serializer;
}

function checked(record: ProducerRecord<unknown, unknown>, key: unknown, value: unknown): ProducerRecord {
  if (key !== undefined) ensureData('send: key', key);
  ensureData('send: value', value);
  if (record.key === key && record.value === value) return record as ProducerRecord;
  const { topic, partition, headers, timestamp } = record;
  return { topic, partition, key: key as Data | undefined, value: value as Data, headers, timestamp };
}
