/** Holds back the records of a stream, so that a versioned table gets its late changes before they are joined (KIP-923). */
import type { Serde } from '@millrace/serialization';
import type { RecordContext, StreamRecord } from '../processor.js';
import { commonParts } from '../state/key-value-store.js';
import type { Entry } from '../state/entries.js';
import { plain } from '../state/key-value-store.js';
import { KeyedStore } from '../state/keyed-store.js';
import { keyBytes, keyText, type StateStore, type StoreBuilder, type StoreContext } from '../state/state-store.js';
import { StoredEntries } from '../state/stored-entries.js';
import { intText, longText, textInt, textLong } from '../state/time-segments.js';
import type { LimitedTime } from '../task/time-limit.js';
import { milliseconds, type Duration } from '../windows.js';
import { decodeBuffered, encodeBuffered } from './suppress.js';

/** Entries have Java's keys: a zero, the time, the key, and a number that separates equal ones. So they are ordered by time. */
export class JoinBuffer<K, V> extends KeyedStore<K, V> implements StateStore {
  readonly #context: StoreContext;
  readonly #graceMs: number;

  constructor(name: string, { key, value }: { key: Serde<K>; value: Serde<V> }, graceMs: number, context: StoreContext) {
    const stored = new StoredEntries(context, { caching: false, prefixLength: 0, valueBytes: 0, logsHeaders: false });
    super({ name, key }, context, plain(value, context), stored);
    this.#context = context;
    this.#graceMs = graceMs;
  }

  /** Returns false for a record that is too late to be held back. */
  put({ key, value, timestamp }: StreamRecord<K, V>, time: LimitedTime): boolean {
    const { progress } = this.stored.entries;
    time.see(timestamp);
    if (timestamp < time.limited(progress.latestMs) - this.#graceMs) return false;
    const text = this.keyText(key);
    const change = { newValue: this.format.write(value).bytes, oldValue: null };
    const bytes = encodeBuffered({ prior: null, change, context: this.#context.record }, 0);
    this.stored.write(() => {
      progress.latestMs = Math.max(progress.latestMs, timestamp);
      progress.sequence = (progress.sequence + 1) & 0x7fff_ffff;
      this.#set(`\0${longText(timestamp)}${text}${intText(progress.sequence)}`, { bytes, timestamp });
    });
    return true;
  }

  get latestMs(): number {
    return this.stored.entries.progress.latestMs;
  }

  /** When the records are due, in ascending order. */
  *dueTimes(untilMs: number): Iterable<number> {
    const high = `\0${longText(Math.max(0, untilMs - this.#graceMs + 1))}`;
    for (const [, { timestamp }] of this.stored.entries.scan('\0', high)) yield timestamp + this.#graceMs;
  }

  /** Takes the records whose time has come, the earliest first. */
  *take(timeMs: number): IterableIterator<[context: RecordContext, read: () => StreamRecord<K, V>]> {
    const { entries } = this.stored;
    const dueMs = timeMs - this.#graceMs;
    if (dueMs < 0) return;
    for (const [text, { bytes, timestamp }] of entries.scan('\0', `\0${longText(dueMs + 1)}`)) {
      // First, so that a record that cannot be joined does not come back.
      this.stored.write(() => this.#set(text, null));
      const { change, context } = decodeBuffered(bytes).buffered;
      const key = text.slice(9, -4);
      const value = change.newValue!;
      const stored = { timestamp, headers: context.headers, isInput: true, bytes: () => ({ key: keyBytes(key), value }) };
      yield [
        { ...context, stored },
        () => ({ key: this.readKey(key), value: this.format.read({ bytes: value, timestamp }), timestamp, headers: context.headers }),
      ];
    }
  }

  restore(key: Uint8Array, value: Uint8Array | null): void {
    const text = keyText(key);
    const timestamp = textLong(text, 1);
    const { entries } = this.stored;
    entries.progress.latestMs = Math.max(entries.progress.latestMs, timestamp);
    // A deletion has the number of an earlier record, and the numbers after it can be in use.
    if (value !== null) entries.progress.sequence = textInt(text.slice(-4));
    entries.set(text, value === null ? null : { bytes: value, timestamp });
  }

  #set(text: string, entry: Entry | null): void {
    this.stored.set(text, entry);
    this.stored.log(text, entry === null ? null : { bytes: entry.bytes, timestamp: -1 }, -1);
  }
}

export interface JoinBufferOptions<K, V> {
  readonly key: Serde<K>;
  readonly value: Serde<V>;
  readonly gracePeriod: Duration;
  /** Of the table; null if it has no versions. */
  readonly historyMs: number | null;
}

/** @throws TypeError or RangeError if the table does not have the values of that time */
export function joinBuffer<K, V>(name: string, { gracePeriod, historyMs, ...serdes }: JoinBufferOptions<K, V>): StoreBuilder {
  const graceMs = milliseconds('gracePeriod', gracePeriod);
  if (historyMs === null)
    throw new TypeError(`gracePeriod=${gracePeriod}: KTable must be versioned to use a grace period in a stream table join.`);
  if (graceMs > historyMs)
    throw new RangeError(`gracePeriod=${gracePeriod}: History retention must be at least grace period. It is ${historyMs} ms.`);
  const build = (context: StoreContext): StateStore => new JoinBuffer(name, serdes, graceMs, context);
  return { ...commonParts(serdes), name, retentionMs: null, build };
}
