/** What the stores for keys, versions, windows and sessions have in common: how they write keys and values, and where they keep them. */
import type { KeySerializer, Serde } from '@millrace/serialization';
import { writeNow, writeStored } from '../serdes.js';
import type { Entry } from './entries.js';
import type { EntryFormat } from './key-value-store.js';
import { keyBytes, keyText, type StoreContext, type StoreFlushListener } from './state-store.js';
import { readStored } from './stored-bytes.js';
import type { StoredEntries } from './stored-entries.js';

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
    if (typeof key === 'string') {
      this.#lastKey = key;
      this.#lastText = text;
    }
    return text;
  }

  /** For a key that the store will return. A lookup may have a `Date`, which finds the key with its text. */
  protected storedKeyText(key: K): string {
    return this.keyText(key, writeStored);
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
