/** Stores with a value for each key and start of a window. */
import type { Serde } from '@millrace/serialization';
import type { Windowed } from '../windows.js';
import { commonParts, plain, timestamped, TIMESTAMP_BYTES, type EntryFormat, type ValueAndTimestamp } from './key-value-store.js';
import { KeyedStore } from './keyed-store.js';
import { intText, restLengths, segmentLayout, textInt, textLong } from './segment-keys.js';
import {
  keyText,
  type StateStore,
  type StoreBuilder,
  type StoreContext,
  type StoreFlushListener,
  type StoreOptions,
} from './state-store.js';
import { checkStoreOptions } from './store-options.js';
import { TimeSegments, type WindowReaders } from './time-segments.js';

export interface ReadOnlyWindowStore<K, V> {
  readonly name: string;
  /** The value of the window that begins at this time. */
  fetch(key: K, start: number): V | null;
  /** The values of the windows of a key that begin in this time, both ends included, the earliest first. */
  fetchRange(key: K, from: number, to: number): [start: number, value: V][];
  /** The windows of all keys that begin in this time. Default: all that are kept. */
  all(from?: number, to?: number): [Windowed<K>, V][];
}

export interface WindowStore<K, V> extends StateStore, ReadOnlyWindowStore<K, V> {
  /** As `all`, also with windows that are too old for others, as long as they are there. */
  closed(from: number, to: number): [Windowed<K>, V][];
  /** As `closed`, step by step. The store must not change meanwhile. */
  scanClosed?(from: number, to: number): IterableIterator<[Windowed<K>, V]>;
  /** Whether a window that begins at this time is deleted when one that begins at `latestStart` is put. */
  drops(start: number, latestStart: number): boolean;
  /** As `fetch`, also for a window that has closed a moment ago. */
  fetchForJoin?(key: K, start: number): V | null;
  /** Null deletes the value. */
  put(key: K, value: V | null, start: number): void;
  /** Returns false without a cache. */
  onFlush?(listener: StoreFlushListener<Windowed<K>, V>, needsOldValues: boolean): boolean;
}

export interface WindowStoreOptions<K, V> extends StoreOptions {
  name: string;
  key: Serde<K>;
  value: Serde<V>;
  /** How long after its start a window is kept. */
  retentionMs: number;
  windowSizeMs: number;
  /** Keeps several values for the same key and time, as joins need them. Default false. */
  retainDuplicates?: boolean;
}

/** The number of characters of a sequence number, which separates duplicates. */
const SEQUENCE_LENGTH = restLengths.window;
const noSequence = intText(0);

class SegmentedWindowStore<K, V> extends KeyedStore<K, V> implements WindowStore<K, V> {
  readonly #windowSizeMs: number;
  readonly #retainDuplicates: boolean;
  readonly #segments: TimeSegments;

  constructor(
    options: WindowStoreOptions<K, unknown>,
    context: StoreContext,
    format: EntryFormat<V>,
    valueBytes: number,
    readers?: WindowReaders,
    isFinal = false,
  ) {
    const { windowSizeMs, retentionMs, retainDuplicates = false, caching = false } = options;
    const layout = segmentLayout('window', retentionMs, isFinal);
    // The stores of joins also keep the headers in their changelogs.
    const segments = new TimeSegments(context, layout, { caching, valueBytes, logsHeaders: retainDuplicates }, readers);
    super(options, context, format, segments.stored);
    this.#windowSizeMs = windowSizeMs;
    this.#retainDuplicates = retainDuplicates;
    this.#segments = segments;
  }

  put(key: K, value: V | null, start: number): void {
    const text = this.storedKeyText(key);
    const entry = this.entryOf(value);
    this.stored.write(() => {
      const { progress } = this.stored.entries;
      if (this.#retainDuplicates) progress.sequence = (progress.sequence + 1) & 0x7fff_ffff;
      // A deletion does not say which of the duplicates it means: the new sequence number has no entry.
      this.#segments.put(text, start, this.#retainDuplicates ? intText(progress.sequence) : noSequence, entry);
    });
  }

  fetch(key: K, start: number): V | null {
    return this.read(this.#segments.get(this.keyText(key), start, noSequence));
  }

  fetchForJoin(key: K, start: number): V | null {
    return this.read(this.#segments.getForJoin(this.keyText(key), start, noSequence));
  }

  fetchRange(key: K, from: number, to: number): [number, V][] {
    return this.#segments.of(this.keyText(key), from, to).map(({ time, entry }): [number, V] => [time, this.format.read(entry)]);
  }

  all(from = 0, to: number = Number.MAX_SAFE_INTEGER): [Windowed<K>, V][] {
    return this.#segments.all(from, to).map(({ key, time, entry }): [Windowed<K>, V] => [this.#window(key, time), this.format.read(entry)]);
  }

  closed(from: number, to: number): [Windowed<K>, V][] {
    return [...this.scanClosed(from, to)];
  }

  *scanClosed(from: number, to: number): IterableIterator<[Windowed<K>, V]> {
    for (const { key, time, entry } of this.#segments.closed(from, to)) yield [this.#window(key, time), this.format.read(entry)];
  }

  drops(start: number, latestStart: number): boolean {
    return this.#segments.drops(start, latestStart);
  }

  get restoreMarkMs(): number {
    return this.#segments.restoreMarkMs;
  }

  keepUnsent(closedMs: number): void {
    this.#segments.keepUnsent(closedMs - this.#windowSizeMs);
  }

  restore(key: Uint8Array, value: Uint8Array | null, timestamp: number): void {
    const text = keyText(key);
    if (this.#retainDuplicates) this.stored.entries.progress.sequence = textInt(text.slice(-SEQUENCE_LENGTH));
    this.#segments.restore(text, value, timestamp);
  }

  onFlush(listener: StoreFlushListener<Windowed<K>, V>, needsOldValues: boolean): boolean {
    return this.listen(listener, needsOldValues, (text) => {
      const end = text.length - 8 - SEQUENCE_LENGTH;
      return this.#window(text.slice(8, end), textLong(text, end));
    });
  }

  #window(text: string, start: number): Windowed<K> {
    return { key: this.readKey(text), window: { start, end: start + this.#windowSizeMs } };
  }
}

/** A window store for processors and joins. */
export function windowStore<K, V>(options: WindowStoreOptions<K, V>): StoreBuilder<WindowStore<K, V>> {
  checkStoreOptions(options, 'retentionMs', 'windowSizeMs');
  const { name, value, retentionMs } = options;
  const build = (context: StoreContext): WindowStore<K, V> => new SegmentedWindowStore(options, context, plain(value, context), 0);
  return { ...commonParts(options), name, retentionMs, windowSizeMs: storedSizeOf(options), build };
}

/** A window store that remembers the timestamp of each value, as windowed tables do. */
export function timestampedWindowStore<K, V>(options: WindowStoreOptions<K, V>): StoreBuilder<WindowStore<K, ValueAndTimestamp<V>>> {
  return windowTableStore(options, { readsClosed: false });
}

export function windowTableStore<K, V>(
  options: WindowStoreOptions<K, V>,
  readers: WindowReaders,
): StoreBuilder<WindowStore<K, ValueAndTimestamp<V>>> {
  checkStoreOptions(options, 'retentionMs', 'windowSizeMs');
  const { name, value, retentionMs } = options;
  return {
    ...commonParts(options),
    hasTimestamps: true,
    name,
    retentionMs,
    windowSizeMs: storedSizeOf(options),
    build(context) {
      return new SegmentedWindowStore(options, context, timestamped(value, context), TIMESTAMP_BYTES, readers, this?.isFinal);
    },
  };
}

/** Joins store single records, which do not depend on the size. */
function storedSizeOf({ retainDuplicates, windowSizeMs }: { retainDuplicates?: boolean; windowSizeMs: number }): number | undefined {
  return retainDuplicates === true ? undefined : windowSizeMs;
}
