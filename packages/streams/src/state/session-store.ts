/** Stores with a value for each key and session. */
import type { Serde } from '@millrace/serialization';
import type { Window, Windowed } from '../windows.js';
import { commonParts, plain } from './key-value-store.js';
import { KeyedStore } from './keyed-store.js';
import { longText, restLengths, segmentLayout, textLong } from './segment-keys.js';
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

export interface ReadOnlySessionStore<K, V> {
  readonly name: string;
  fetchSession(key: K, window: Window): V | null;
  /** The sessions of a key that end at `earliestEnd` or later and begin at `latestStart` or earlier. Default: all that are kept. */
  findSessions(key: K, earliestEnd?: number, latestStart?: number): [Windowed<K>, V][];
  /** The sessions of all keys that end in this time. Default: all that are kept. */
  all(earliestEnd?: number, latestEnd?: number): [Windowed<K>, V][];
}

export interface SessionStore<K, V> extends StateStore, ReadOnlySessionStore<K, V> {
  /** The sessions that ended in this time, by their end and start. They can be older than what is kept for others. */
  closed(earliestEnd: number, latestEnd: number): [Windowed<K>, V][];
  /** As `closed`, step by step. The store must not change meanwhile. */
  scanClosed?(earliestEnd: number, latestEnd: number): IterableIterator<[Windowed<K>, V]>;
  /** Whether a session that ended at this time is deleted when one that ends at `latestEnd` is put. */
  drops(end: number, latestEnd: number): boolean;
  /** As `fetchSession`, also for a session that has closed a moment ago. */
  fetchForJoin?(key: K, window: Window): V | null;
  /** Null deletes the session. */
  put(session: Windowed<K>, value: V | null): void;
  /** Returns false without a cache. */
  onFlush?(listener: StoreFlushListener<Windowed<K>, V>, needsOldValues: boolean): boolean;
}

export interface SessionStoreOptions<K, V> extends StoreOptions {
  name: string;
  key: Serde<K>;
  value: Serde<V>;
  /** How long after its end a session is kept. */
  retentionMs: number;
}

/** The number of characters of the start. Entries are ordered by their end. */
const START_LENGTH = restLengths.session;

class SegmentedSessionStore<K, V> extends KeyedStore<K, V> implements SessionStore<K, V> {
  readonly #segments: TimeSegments;
  /** No session is longer. Null until a search needs it. */
  #longestMs: number | null = null;

  constructor(options: SessionStoreOptions<K, V>, context: StoreContext, readers?: WindowReaders, isFinal = false) {
    const { value, retentionMs, caching = false } = options;
    const segments = new TimeSegments(
      context,
      segmentLayout('session', retentionMs, isFinal),
      { caching, valueBytes: 0, logsHeaders: false, includesEnd: readers !== undefined },
      readers,
    );
    super(options, context, plain(value, context), segments.stored);
    this.#segments = segments;
  }

  put({ key, window }: Windowed<K>, value: V | null): void {
    const text = this.storedKeyText(key);
    const entry = this.entryOf(value);
    const { start, end } = window;
    if (this.#longestMs !== null) this.#longestMs = Math.max(this.#longestMs, end - start);
    this.stored.write(() => this.#segments.put(text, end, longText(start), entry));
  }

  fetchSession(key: K, { start, end }: Window): V | null {
    return this.read(this.#segments.get(this.keyText(key), end, longText(start)));
  }

  fetchForJoin(key: K, { start, end }: Window): V | null {
    return this.read(this.#segments.getForJoin(this.keyText(key), end, longText(start)));
  }

  findSessions(key: K, earliestEnd = 0, latestStart: number = Number.MAX_SAFE_INTEGER): [Windowed<K>, V][] {
    const sessions: [Windowed<K>, V][] = [];
    // In a backlog, the store can have days of sessions after the record, and each minute of them is a segment to look into.
    const latestEnd = this.#segments.isFarBehind(latestStart) ? latestStart + this.#findLongestMs() : Number.MAX_SAFE_INTEGER;
    for (const { time: end, rest, entry } of this.#segments.of(this.keyText(key), earliestEnd, latestEnd)) {
      const start = textLong(rest, 0);
      if (start <= latestStart) sessions.push([{ key, window: { start, end } }, this.format.read(entry)]);
    }
    return sessions;
  }

  all(earliestEnd = 0, latestEnd: number = Number.MAX_SAFE_INTEGER): [Windowed<K>, V][] {
    return this.#segments
      .all(earliestEnd, latestEnd)
      .map(({ key, time, rest, entry }): [Windowed<K>, V] => [this.#session(key, time, rest), this.format.read(entry)]);
  }

  closed(earliestEnd: number, latestEnd: number): [Windowed<K>, V][] {
    return [...this.scanClosed(earliestEnd, latestEnd)];
  }

  *scanClosed(earliestEnd: number, latestEnd: number): IterableIterator<[Windowed<K>, V]> {
    for (const { key, time, rest, entry } of this.#segments.closed(earliestEnd, latestEnd))
      yield [this.#session(key, time, rest), this.format.read(entry)];
  }

  drops(end: number, latestEnd: number): boolean {
    return this.#segments.drops(end, latestEnd);
  }

  get restoreMarkMs(): number {
    return this.#segments.restoreMarkMs;
  }

  keepUnsent(closedMs: number): void {
    this.#segments.keepUnsent(closedMs);
  }

  restore(key: Uint8Array, value: Uint8Array | null, timestamp: number): void {
    this.#longestMs = null;
    this.#segments.restore(keyText(key), value, timestamp);
  }

  onFlush(listener: StoreFlushListener<Windowed<K>, V>, needsOldValues: boolean): boolean {
    return this.listen(listener, needsOldValues, (text) => {
      const end = text.length - 8 - START_LENGTH;
      return this.#session(text.slice(8, end), textLong(text, end), text.slice(end + 8));
    });
  }

  #findLongestMs(): number {
    if (this.#longestMs !== null) return this.#longestMs;
    let longestMs = 0;
    for (const [text] of this.stored.entries.scan(undefined, undefined)) {
      const at = text.length - START_LENGTH;
      longestMs = Math.max(longestMs, textLong(text, at - 8) - textLong(text, at));
    }
    return (this.#longestMs = longestMs);
  }

  #session(text: string, end: number, start: string): Windowed<K> {
    return { key: this.readKey(text), window: { start: textLong(start, 0), end } };
  }
}

export function sessionStore<K, V>(options: SessionStoreOptions<K, V>): StoreBuilder<SessionStore<K, V>> {
  checkStoreOptions(options, 'retentionMs');
  const { name, retentionMs } = options;
  return { ...commonParts(options), isSession: true, name, retentionMs, build: (context) => new SegmentedSessionStore(options, context) };
}

/** A session includes its end, so a record can still join it at the end of the retention. The store keeps it for one millisecond more. */
export function sessionTableStore<K, V>(options: SessionStoreOptions<K, V>, readers: WindowReaders): StoreBuilder<SessionStore<K, V>> {
  return {
    ...sessionStore(options),
    build(context) {
      return new SegmentedSessionStore(options, context, readers, this.isFinal);
    },
  };
}
