/** What the stores for keys, versions, windows and sessions have in common: how they write keys and values, and where they keep them. */
import type { KeySerializer, Serde } from '@millrace/serialization';
import { writeNow, writeStored } from '../serdes.js';
import type { Entry } from './entries.js';
import type { EntryFormat, ValueAndTimestamp } from './key-value-store.js';
import { keyBytes, keyText, type StateStore, type StoreContext, type StoreFlushListener } from './state-store.js';
import { readStored } from './stored-bytes.js';
import type { StoredEntries } from './stored-entries.js';

/** The store of a table without windows. */
export interface RowStore extends StateStore {
  /** The current rows in the order of their keys' bytes. */
  rows(): IterableIterator<StoredRow>;
}

export interface StoredRow {
  /** A versioned store keeps the row if its deletion has an earlier timestamp. */
  readonly earliestDeletionMs: number;
  keyBytes(): Uint8Array;
  value(): unknown;
  /** During `work`, the key stands for this row, also if its serde has since begun to write other bytes for it. */
  withKey(work: (key: unknown) => void): void;
}

export abstract class KeyedStore<K, V> {
  readonly name: string;
  protected readonly stored: StoredEntries;
  protected readonly format: EntryFormat<V>;
  readonly #key: Serde<K>;
  readonly #context: StoreContext;
  readonly #changelogTopic: string;
  /** A key is usually written right after it was read. Only a string is remembered, because an object can change. */
  #lastKey: unknown = NaN;
  #lastText = '';
  #keepsLastKey = false;

  constructor(
    { name, key }: { readonly name: string; readonly key: Serde<K> },
    context: StoreContext,
    format: EntryFormat<V>,
    stored: StoredEntries,
  ) {
    this.name = name;
    this.stored = stored;
    this.format = format;
    this.#key = key;
    this.#context = context;
    this.#changelogTopic = context.changelogTopic;
  }

  get restoresPlainly(): boolean {
    return true;
  }

  flush(): void {
    this.stored.flush();
  }

  protected keyText(key: K, write: typeof writeNow = writeNow): string {
    if (key === this.#lastKey) return this.#lastText;
    (this.#key.serializer as KeySerializer<K>).checkKey?.(this.#changelogTopic, key);
    const text = keyText(write(this.#key, this.#changelogTopic, key));
    if (typeof key === 'string' && !this.#keepsLastKey) {
      this.#lastKey = key;
      this.#lastText = text;
    }
    return text;
  }

  /** For a key that the store will return. A lookup may have a `Date`, which finds the key with its text. */
  protected storedKeyText(key: K): string {
    return this.keyText(key, writeStored);
  }

  protected rowOf(text: string, entry: Entry, earliestDeletionMs: number): StoredRow {
    return {
      earliestDeletionMs,
      keyBytes: () => keyBytes(text),
      // The stores of tables keep a timestamp with each value.
      value: () => (this.format.read(entry) as ValueAndTimestamp<unknown>).value,
      withKey: (work) => {
        this.#lastKey = this.readKey(text);
        this.#lastText = text;
        this.#keepsLastKey = true;
        try {
          work(this.#lastKey);
        } finally {
          this.#lastKey = NaN;
          this.#keepsLastKey = false;
        }
      },
    };
  }

  protected readKey(text: string): K {
    return readStored(this.#key, this.#changelogTopic, keyBytes(text));
  }

  protected entryOf(value: V | null): Entry | null {
    const entry = value === null ? null : this.format.write(value);
    this.#context.beforeWrite?.(entry?.timestamp);
    if (entry === null) return null;
    // A serde can return the caller's own bytes, which may change before the journal applies the write.
    return this.#context.journal ? { bytes: Buffer.from(entry.bytes), timestamp: entry.timestamp } : entry;
  }

  protected read(entry: Entry | null | undefined): V | null {
    return entry === null || entry === undefined ? null : this.format.read(entry);
  }

  /** `keyOf` makes the key that the listener gets from the key of an entry. Returns false without a cache. */
  protected listen<Key>(listener: StoreFlushListener<Key, V>, needsOldValues: boolean, keyOf: (text: string) => Key): boolean {
    return this.stored.onFlush((text, entry, before) => listener(keyOf(text), this.read(entry), this.read(before)), needsOldValues);
  }
}
