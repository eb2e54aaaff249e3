/** Turns the keys and values of records into bytes, with the serializers that the producer was given. */
import { isPromise } from '@millrace/config/internal/options';
import type { Serde, Serializer } from '@millrace/serialization';
import { ensureData, headerEntries, type Data, type ProducerRecord } from './producer-record.js';

type AnySerializer = Serializer<unknown> | Serde<unknown>;

export class RecordSerializer {
  readonly #key: Serializer<unknown> | null;
  readonly #value: Serializer<unknown> | null;

  /** @throws TypeError for an object without `serialize` */
  constructor(key: AnySerializer | undefined, value: AnySerializer | undefined) {
    this.#key = serializerOf('keySerializer', key);
    this.#value = serializerOf('valueSerializer', value);
  }

  /** Returns a promise only if a serializer does, as those do that must first ask a schema registry. @throws what a serializer throws */
  serialize(record: ProducerRecord<unknown, unknown>): ProducerRecord | Promise<ProducerRecord> {
    if (this.#key === null && this.#value === null) return checked(record, record.key, record.value);
    const { topic, key = null, value } = record;
    // Serializers may add headers, such as the id of a schema.
    const headers = headerEntries(record.headers ?? []).map(([name, content]): [string, Data] => [name, content]);
    const keyBytes = this.#key === null ? key : this.#key.serialize(topic, key, headers);
    const valueBytes = this.#value === null ? value : this.#value.serialize(topic, value, headers);
    const written = { ...record, topic, headers };
    if (!isPromise(keyBytes) && !isPromise(valueBytes)) return checked(written, keyBytes, valueBytes);
    return Promise.all([keyBytes, valueBytes]).then(([awaitedKey, awaitedValue]) => checked(written, awaitedKey, awaitedValue));
  }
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
