/** The topics of `TopologyTestDriver`. */
import { isPromise } from '@millrace/platform/value-kinds';
import type { RecordHeader } from '@millrace/protocol';
import type { Deserializer, Serializer } from '@millrace/serialization';
import { now } from './serdes.js';
import { keyText } from './state/state-store.js';
import { StreamsError } from './streams-error.js';
import { headerOf, type HeaderPairs } from './task/sink-writer.js';
import { milliseconds, type Duration } from './windows.js';

/** A record that the topology has written. */
export interface TestRecord<K, V> {
  readonly key: K | null;
  readonly value: V | null;
  /** -1 for records that get the time of their writing. */
  readonly timestamp: number;
  readonly headers: readonly RecordHeader[];
}

export type WrittenRecord = TestRecord<Uint8Array, Uint8Array>;

/** The end of a call of the driver. A synchronous topology is there when the call returns, so only others need to await it. */
// oxlint-disable-next-line no-redundant-type-constituents -- with `void`, callers that return it from a void function still compile
export type Completion = void & PromiseLike<void>;

type Pipe = (record: WrittenRecord | Promise<WrittenRecord>) => Completion;

export class TestInputTopic<K, V> {
  readonly topic: string;
  readonly #key: Serializer<K>;
  readonly #value: Serializer<V>;
  readonly #pipe: Pipe;
  #timeMs = 0;

  constructor(topic: string, key: Serializer<K>, value: Serializer<V>, pipe: Pipe | ((record: WrittenRecord) => void)) {
    this.topic = topic;
    this.#key = key;
    this.#value = value;
    // Only a serializer that returns promises makes a record a promise.
    this.#pipe = pipe as Pipe;
  }

  /** Writes a record and processes it. Without a timestamp it has the time of this topic, which begins at 0. */
  pipeInput(key: K | null, value: V | null, timestamp: number = this.#timeMs, headers: readonly RecordHeader[] = []): Completion {
    const pairs: HeaderPairs = headers.map((header) => [header.key, header.value]);
    const parts = [this.#key.serialize(this.topic, key, pairs), this.#value.serialize(this.topic, value, pairs)] as const;
    const recordOf = (bytes: readonly [Uint8Array | null, Uint8Array | null]): WrittenRecord => ({
      key: bytes[0],
      value: bytes[1],
      timestamp,
      headers: pairs.map(headerOf),
    });
    return this.#pipe(
      isPromise(parts[0]) || isPromise(parts[1])
        ? Promise.all([Promise.resolve(parts[0]), Promise.resolve(parts[1])]).then(recordOf)
        : recordOf([parts[0], parts[1]]),
    );
  }

  /** Writes records one after the other, and advances the time of this topic by `advance` after each. */
  pipeKeyValueList(records: Iterable<readonly [K | null, V | null]>, advance: Duration = 0): Completion {
    let last = Promise.resolve() as PromiseLike<void> as Completion;
    for (const [key, value] of records) {
      last = this.pipeInput(key, value);
      this.advanceTime(advance);
    }
    return last;
  }

  /** Advances the time of records without a timestamp. It calls no punctuators. */
  advanceTime(duration: Duration): void {
    this.#timeMs += milliseconds('duration', duration);
  }
}

export class TestOutputTopic<K, V> {
  readonly topic: string;
  readonly #key: Deserializer<K>;
  readonly #value: Deserializer<V>;
  readonly #records: () => WrittenRecord[];

  constructor(topic: string, key: Deserializer<K>, value: Deserializer<V>, records: () => WrittenRecord[]) {
    this.topic = topic;
    this.#key = key;
    this.#value = value;
    this.#records = records;
  }

  get isEmpty(): boolean {
    return this.#records().length === 0;
  }

  /** Takes the next record. @throws StreamsError if there is none */
  readRecord(): TestRecord<K, V> {
    const record = this.#records().shift();
    if (record === undefined) throw new StreamsError(`topic '${this.topic}' has no more records`);
    const { key, value, timestamp, headers } = record;
    return {
      key: now(this.#key.deserialize(this.topic, key, headers)),
      value: now(this.#value.deserialize(this.topic, value, headers)),
      timestamp,
      headers,
    };
  }

  readRecords(): TestRecord<K, V>[] {
    const records: TestRecord<K, V>[] = [];
    while (!this.isEmpty) records.push(this.readRecord());
    return records;
  }

  /** As `readRecords`, for serdes that ask a registry. */
  async readRecordsAsync(): Promise<TestRecord<K, V>[]> {
    const records: TestRecord<K, V>[] = [];
    for (const { key, value, timestamp, headers } of this.#records().splice(0)) {
      const read = {
        key: await this.#key.deserialize(this.topic, key, headers),
        value: await this.#value.deserialize(this.topic, value, headers),
      };
      records.push({ ...read, timestamp, headers });
    }
    return records;
  }

  /** Takes the next record. @throws StreamsError if there is none */
  readKeyValue(): [K | null, V | null] {
    const { key, value } = this.readRecord();
    return [key, value];
  }

  /** Takes all records, and returns the last value of each key. Keys are the same if their bytes are. */
  readKeyValuesToMap(): Map<K | null, V | null> {
    const keys = this.#records().map(({ key }) => key && keyText(key));
    return new Map(new Map(this.readKeyValues().map((pair, index) => [keys[index], pair])).values());
  }

  readKeyValues(): [K | null, V | null][] {
    return this.readRecords().map(({ key, value }): [K | null, V | null] => [key, value]);
  }
}
