/** How all stores keep their entries: each change goes to the changelog, at once or, with a cache, when the cache is flushed. */
import type { Entries, Entry } from './entries.js';
import { StoreCache } from './record-cache.js';
import { keyBytes, type StoreContext } from './state-store.js';

export interface StoredEntriesOptions {
  readonly caching: boolean;
  /** The characters before the key of the changelog. */
  readonly prefixLength: number;
  /** How many bytes Java's cache adds to a value. */
  readonly valueBytes: number;
  /** Whether the changelog has the headers of the records. */
  readonly logsHeaders: boolean;
}

/** Gets the change of a key. `before` is null if nobody needs it. */
type FlushListener = (key: string, entry: Entry | null, before: Entry | null) => void;

export class StoredEntries {
  readonly entries: Entries;
  readonly #context: StoreContext;
  readonly #options: StoredEntriesOptions;
  readonly #cache: StoreCache | null;
  #listener: FlushListener | null = null;
  #needsBefore = false;

  constructor(context: StoreContext, options: StoredEntriesOptions) {
    this.entries = context.entries();
    this.#context = context;
    this.#options = options;
    this.#cache =
      options.caching && context.cache.maxBytes > 0
        ? new StoreCache(context.cache, this.entries, options.valueBytes, ({ key, entry, before, context: changed }) => {
            const old = entry === null || this.#needsBefore ? before : null;
            // Nobody has seen this key.
            if (this.#listener !== null && entry === null && old === null) return;
            const current = context.record;
            context.record = changed;
            this.log(key, entry);
            this.#listener?.(key, entry, this.#needsBefore ? old : null);
            context.record = current;
          })
        : null;
    if (this.#cache !== null) context.onCache?.(this.#cache);
  }

  get(key: string): Entry | undefined {
    return this.#cache === null ? this.entries.get(key) : this.#cache.get(key, this.#options.prefixLength === 0);
  }

  get hasCache(): boolean {
    return this.#cache !== null;
  }

  /** Returns only what is in the cache. */
  cached(key: string): Entry | undefined {
    return this.#cache?.peek(key);
  }

  put(key: string, entry: Entry | null): void {
    if (this.#cache !== null) return this.#cache.put(key, entry, this.#context.record);
    this.entries.set(key, entry);
    this.log(key, entry);
  }

  log(key: string, entry: Entry | null): void {
    const { timestamp, headers } = this.#context.record;
    const { prefixLength, logsHeaders } = this.#options;
    const logged = keyBytes(prefixLength === 0 ? key : key.slice(prefixLength));
    this.#context.log(logged, entry?.bytes ?? null, entry?.timestamp ?? timestamp, logsHeaders ? headers : []);
  }

  /** `listener` gets the changes when the cache is flushed. Returns false without a cache. */
  onFlush(listener: FlushListener, needsBefore: boolean): boolean {
    if (this.#cache === null) return false;
    this.#listener = listener;
    this.#needsBefore = needsBefore;
    return true;
  }

  flush(): void {
    this.#cache?.flush();
  }
}
