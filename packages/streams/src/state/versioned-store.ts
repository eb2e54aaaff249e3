/**
 * Stores that also keep the earlier values of each key for some time. So a join finds the value that was valid at the time of a record
 * (KIP-889).
 */
import type { Serde } from '@millrace/serialization';
import type { Entry } from './entries.js';
import { commonParts, timestamped, type ValueAndTimestamp } from './key-value-store.js';
import { KeyedStore, type StoredRow } from './keyed-store.js';
import { LATEST_PREFIX, longText, segmentLayout, textLong } from './segment-keys.js';
import { keyText, type StateStore, type StoreBuilder, type StoreContext, type StoreOptions } from './state-store.js';
import { checkStoreOptions } from './store-options.js';
import { StoredEntries } from './stored-entries.js';

export interface VersionedRecord<V> extends ValueAndTimestamp<V> {
  /** The time of the next value or deletion. Infinity for the latest value. */
  readonly validTo: number;
}

export interface ReadOnlyVersionedKeyValueStore<K, V> {
  readonly name: string;
  /** The latest value, or the one that was valid at the time `asOf`. Null if there was none, or if the history does not go that far back. */
  get(key: K, asOf?: number): VersionedRecord<V> | null;
  /** The values that were valid at some time from `from` to `to`, the earliest first. Default: all that are kept. */
  history(key: K, from?: number, to?: number): VersionedRecord<V>[];
}

export interface VersionedKeyValueStore<K, V> extends StateStore, ReadOnlyVersionedKeyValueStore<K, V> {
  /**
   * Sets the value from this time on; null deletes the key. Returns the time of the next value, or Infinity if this is the latest one. Returns
   * null, and changes nothing, if the time is before the history.
   */
  put(key: K, value: V | null, timestamp: number): number | null;
  /** Deletes the key from this time on. Returns the value that was valid then. */
  delete(key: K, timestamp: number): VersionedRecord<V> | null;
}

export interface VersionedKeyValueStoreOptions<K, V> extends Omit<StoreOptions, 'caching'> {
  name: string;
  key: Serde<K>;
  value: Serde<V>;
  /** How long a value is kept after the next one. Records that are older than this are dropped. */
  historyRetentionMs: number;
}

/** A value that was replaced or deleted. A deletion that was followed by another change has no bytes. */
interface PastVersion {
  readonly from: number;
  readonly to: number;
  readonly bytes: Uint8Array | null;
}

/**
 * The latest values are in one place. Past ones are in segments of time, by key and by their end, so that old ones go with their whole
 * segment. A key has no value in the gaps between its versions.
 */
class SegmentedVersionedStore<K, V> extends KeyedStore<K, ValueAndTimestamp<V>> implements VersionedKeyValueStore<K, V> {
  readonly #historyMs: number;
  readonly #segmentMs: number;
  readonly #timeLimit: StoreContext['timeLimit'];
  /** The first segment after the last write, while the limit holds the store's time back. Otherwise null. */
  #limitedSegment: number | null = null;

  constructor(options: VersionedKeyValueStoreOptions<K, V>, context: StoreContext) {
    const stored = new StoredEntries(context, { caching: false, prefixLength: 0, valueBytes: 0, logsHeaders: false });
    super(options, context, timestamped(options.value, context), stored);
    this.#historyMs = options.historyRetentionMs;
    this.#timeLimit = context.timeLimit;
    const layout = segmentLayout('versioned', options.historyRetentionMs);
    stored.entries.arrange?.(layout);
    this.#segmentMs = layout.segmentMs;
  }

  get(key: K, asOf = Infinity): VersionedRecord<V> | null {
    const text = this.keyText(key);
    const latest = this.stored.entries.get(LATEST_PREFIX + text);
    if (latest !== undefined && latest.timestamp <= asOf) return this.#record(latest, Infinity);
    const version = asOf < this.#earliest ? null : this.#endedAfter(text, asOf).next().value;
    if (version === null || version.bytes === null || version.from > asOf) return null;
    return this.#record({ bytes: version.bytes, timestamp: version.from }, version.to);
  }

  history(key: K, from = 0, to = Infinity): VersionedRecord<V>[] {
    const text = this.keyText(key);
    const records: VersionedRecord<V>[] = [];
    for (const { from: timestamp, to: validTo, bytes } of this.#endedAfter(text, Math.max(from, this.#earliest)))
      if (timestamp <= to && bytes !== null) records.push(this.#record({ bytes, timestamp }, validTo));
    const latest = this.stored.entries.get(LATEST_PREFIX + text);
    if (latest !== undefined && latest.timestamp <= to) records.push(this.#record(latest, Infinity));
    return records;
  }

  put(key: K, value: V | null, timestamp: number): number | null {
    const text = this.storedKeyText(key);
    const entry = this.entryOf(value === null ? null : { value, timestamp });
    let validTo: number | null = null;
    this.stored.write(() => {
      this.#timeLimit?.see(timestamp);
      validTo = timestamp < this.#earliest ? null : this.#insert(text, entry?.bytes ?? null, timestamp);
      // Java logs what is too old, and drops it again in a restoration. That only works if time follows the order of the changelog.
      if (validTo !== null || this.#timeLimit === undefined) this.stored.log(text, entry, timestamp);
    });
    return validTo;
  }

  delete(key: K, timestamp: number): VersionedRecord<V> | null {
    const present = timestamp < this.#earliest ? null : this.get(key, timestamp);
    this.put(key, null, timestamp);
    return present;
  }

  *rows(): IterableIterator<StoredRow> {
    for (const [text, entry] of this.stored.entries.scan(LATEST_PREFIX, undefined))
      yield this.rowOf(text.slice(LATEST_PREFIX.length), entry, Math.max(entry.timestamp, this.#earliest));
  }

  restore(key: Uint8Array, value: Uint8Array | null, timestamp: number): void {
    if (this.#timeLimit !== undefined || timestamp >= this.#earliest) this.#insert(keyText(key), value, timestamp);
  }

  #insert(key: string, bytes: Uint8Array | null, timestamp: number): number {
    this.#advance(timestamp);
    const { entries } = this.stored;
    const latest = entries.get(LATEST_PREFIX + key);
    if (latest !== undefined && timestamp >= latest.timestamp) {
      if (timestamp > latest.timestamp) this.#keep(key, { from: latest.timestamp, to: timestamp, bytes: latest.bytes });
      this.stored.set(LATEST_PREFIX + key, bytes === null ? null : { bytes, timestamp });
      return Infinity;
    }
    const next = this.#endedAfter(key, timestamp).next().value;
    if (next === null && latest === undefined) {
      if (bytes !== null) this.stored.set(LATEST_PREFIX + key, { bytes, timestamp });
      // Values that come late must end at this deletion, and find it by a version that ends here.
      else if (entries.get(this.#placeOf(key, timestamp)) === undefined) this.#keep(key, { from: timestamp, to: timestamp, bytes });
      return Infinity;
    }
    let to = latest?.timestamp ?? Infinity;
    if (next !== null) to = next.from > timestamp ? next.from : next.to;
    if (next !== null && next.from < timestamp) this.#keep(key, { ...next, to: timestamp });
    this.#keep(key, { from: timestamp, to, bytes });
    return to;
  }

  /** The earliest time that the history covers. */
  get #earliest(): number {
    const { latestMs } = this.stored.entries.progress;
    return (this.#timeLimit?.limited(latestMs) ?? latestMs) - this.#historyMs;
  }

  #advance(timestamp: number): void {
    const { entries } = this.stored;
    const before = this.#limitedSegment ?? Math.floor(this.#earliest / this.#segmentMs);
    if (timestamp > entries.progress.latestMs) entries.progress.latestMs = timestamp;
    const first = Math.floor(this.#earliest / this.#segmentMs);
    this.#limitedSegment = this.#earliest + this.#historyMs < entries.progress.latestMs ? first : null;
    if (first > before && first > 0) this.stored.deleteBefore(longText(first));
  }

  /** Replaces the version with the same end. */
  #keep(key: string, { from, to, bytes }: PastVersion): void {
    // The first byte says whether there is a value.
    const content = bytes === null ? Uint8Array.of(0) : Buffer.concat([Uint8Array.of(1), bytes]);
    this.stored.set(this.#placeOf(key, to), { bytes: content, timestamp: from });
  }

  #placeOf(key: string, to: number): string {
    return longText(Math.floor(to / this.#segmentMs)) + key + longText(to);
  }

  /** The versions of a key that ended after this time, the earliest first. */
  *#endedAfter(key: string, time: number): Generator<PastVersion, null> {
    const { entries } = this.stored;
    const first = Math.max(0, time + 1);
    for (let segment = Math.floor(first / this.#segmentMs); segment * this.#segmentMs <= entries.progress.latestMs; segment++) {
      const place = longText(segment) + key;
      for (const [text, { bytes, timestamp }] of entries.list(place + longText(first), `${place}\x01`)) {
        // Other keys may begin with this one.
        if (text.length !== place.length + 8) continue;
        yield { from: timestamp, to: textLong(text, place.length), bytes: bytes[0] === 0 ? null : bytes.subarray(1) };
      }
    }
    return null;
  }

  #record(entry: Entry, validTo: number): VersionedRecord<V> {
    return { ...this.format.read(entry), validTo };
  }
}

/** A store that keeps the earlier values of each key. It has no cache. */
export function versionedKeyValueStore<K, V>(options: VersionedKeyValueStoreOptions<K, V>): StoreBuilder<VersionedKeyValueStore<K, V>> {
  checkStoreOptions(options, 'historyRetentionMs');
  const { name, historyRetentionMs } = options;
  const build = (context: StoreContext): VersionedKeyValueStore<K, V> => new SegmentedVersionedStore(options, context);
  return { ...commonParts(options), name, retentionMs: null, historyRetentionMs, build };
}
