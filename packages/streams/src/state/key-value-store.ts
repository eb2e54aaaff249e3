/** Stores with one value for each key, in the order of the keys' bytes. */
import type { Serde } from '@millrace/serialization';
import { writeStored } from '../serdes.js';
import type { Entry } from './entries.js';
import { KeyedStore, type StoredRow } from './keyed-store.js';
import {
  keyText,
  type StateStore,
  type StoreBuilder,
  type StoreContext,
  type StoreFlushListener,
  type StoreOptions,
} from './state-store.js';
import { checkStoreOptions } from './store-options.js';
import { readStored } from './stored-bytes.js';
import { StoredEntries } from './stored-entries.js';

export interface ValueAndTimestamp<V> {
  readonly value: V;
  readonly timestamp: number;
}

export interface ReadOnlyKeyValueStore<K, V> {
  readonly name: string;
  get(key: K): V | null;
  /** All entries in the order of the keys' bytes. */
  all(): IterableIterator<[K, V]>;
  /** The entries from one key to another, both included. Null: without a limit. */
  range(from: K | null, to: K | null): IterableIterator<[K, V]>;
  /** The number of entries. For a store on disk it is an estimate. */
  readonly size: number;
}

export interface KeyValueStore<K, V> extends StateStore, ReadOnlyKeyValueStore<K, V> {
  /** Null deletes the key. */
  put(key: K, value: V | null): void;
  /** Returns the present value, or puts the new one and returns null. */
  putIfAbsent(key: K, value: V): V | null;
  /** Returns the deleted value. */
  delete(key: K): V | null;
  /** Returns false without a cache. */
  onFlush?(listener: StoreFlushListener<K, V>, needsOldValues: boolean): boolean;
}

/** How the values of a store become entries. */
export interface EntryFormat<V> {
  write(value: V): Entry;
  read(entry: Entry): V;
}

class EntriesKeyValueStore<K, V> extends KeyedStore<K, V> implements KeyValueStore<K, V> {
  constructor(
    options: KeyValueStoreOptions<K, unknown>,
    context: StoreContext,
    format: EntryFormat<V>,
    valueBytes: number,
    logsHeaders = false,
  ) {
    const { caching = false } = options;
    super(options, context, format, new StoredEntries(context, { caching, prefixLength: 0, valueBytes, logsHeaders }));
  }

  get size(): number {
    return this.stored.entries.size;
  }

  get(key: K): V | null {
    const text = this.keyText(key);
    return this.read(this.stored.get(text));
  }

  put(key: K, value: V | null): void {
    const text = this.storedKeyText(key);
    const entry = this.entryOf(value);
    this.stored.write(() => this.stored.put(text, entry));
  }

  putIfAbsent(key: K, value: V): V | null {
    const present = this.get(key);
    if (present === null) this.put(key, value);
    return present;
  }

  delete(key: K): V | null {
    const present = this.get(key);
    this.put(key, null);
    return present;
  }

  all(): IterableIterator<[K, V]> {
    return this.range(null, null);
  }

  *range(from: K | null, to: K | null): IterableIterator<[K, V]> {
    // The smallest text after the last key.
    const high = to === null ? undefined : `${this.keyText(to)}\0`;
    for (const [text, entry] of this.stored.entries.scan(from === null ? undefined : this.keyText(from), high))
      yield [this.readKey(text), this.format.read(entry)];
  }

  *rows(): IterableIterator<StoredRow> {
    for (const [text, entry] of this.stored.entries.scan(undefined, undefined)) yield this.rowOf(text, entry, -1);
  }

  restore(key: Uint8Array, value: Uint8Array | null, timestamp: number): void {
    this.stored.entries.set(keyText(key), value === null ? null : { bytes: value, timestamp });
  }

  onFlush(listener: StoreFlushListener<K, V>, needsOldValues: boolean): boolean {
    return this.listen(listener, needsOldValues, (text) => this.readKey(text));
  }
}

export interface KeyValueStoreOptions<K, V> extends StoreOptions {
  name: string;
  key: Serde<K>;
  value: Serde<V>;
}

/** A store for processors. */
export function keyValueStore<K, V>(options: KeyValueStoreOptions<K, V>): StoreBuilder<KeyValueStore<K, V>> {
  checkStoreOptions(options);
  const build = (context: StoreContext): KeyValueStore<K, V> =>
    new EntriesKeyValueStore(options, context, plain(options.value, context), 0);
  return { ...commonParts(options), name: options.name, retentionMs: null, build };
}

/** A store that remembers the timestamp of each value, as tables do. */
export function timestampedKeyValueStore<K, V>(options: KeyValueStoreOptions<K, V>): StoreBuilder<KeyValueStore<K, ValueAndTimestamp<V>>> {
  checkStoreOptions(options);
  const build = (context: StoreContext): KeyValueStore<K, ValueAndTimestamp<V>> =>
    new EntriesKeyValueStore(options, context, timestamped(options.value, context), TIMESTAMP_BYTES);
  return { ...commonParts(options), hasTimestamps: true, name: options.name, retentionMs: null, build };
}

/** As `timestampedKeyValueStore`. The changelog has the headers of the records, as that of Java's subscriptions. */
export function subscriptionStore<K, V>(options: KeyValueStoreOptions<K, V>): StoreBuilder<KeyValueStore<K, ValueAndTimestamp<V>>> {
  const build = (context: StoreContext): KeyValueStore<K, ValueAndTimestamp<V>> =>
    new EntriesKeyValueStore(options, context, timestamped(options.value, context), TIMESTAMP_BYTES, true);
  return { ...timestampedKeyValueStore(options), build };
}

/** Java writes the timestamp before the value. */
export const TIMESTAMP_BYTES = 8;

/** Values that have the time of the record that is being processed. */
export function plain<V>(value: Serde<V>, context: StoreContext): EntryFormat<V> {
  const { changelogTopic } = context;
  return {
    write: (data) => ({ bytes: writeStored(value, changelogTopic, data), timestamp: context.record.timestamp }),
    read: ({ bytes }) => readStored(value, changelogTopic, bytes),
  };
}

export function timestamped<V>(value: Serde<V>, { changelogTopic }: StoreContext): EntryFormat<ValueAndTimestamp<V>> {
  return {
    write: (data) => ({ bytes: writeStored(value, changelogTopic, data.value), timestamp: data.timestamp }),
    read: ({ bytes, timestamp }) => ({ value: readStored(value, changelogTopic, bytes), timestamp }),
  };
}

export function commonParts<K, V>(
  options: StoreOptions & { key: Serde<K>; value: Serde<V> },
): Pick<StoreBuilder, 'logging' | 'logConfig' | 'key' | 'value'> {
  const { logging = true, logConfig = {}, key, value } = options;
  return { logging, logConfig, key: key as Serde<unknown>, value: value as Serde<unknown> };
}
