/** How all stores keep their entries: each change goes to the changelog, at once or, with a cache, when the cache is flushed. */
import type { Entries, Entry, Progress } from './entries.js';
import { StoreCache } from './record-cache.js';
import { keyBytes, type StoreContext, type StoreWrite } from './state-store.js';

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

/** A write that is in the entries, and has not reached the cache or the changelog. */
class TentativeWrite implements StoreWrite {
  bytes = 0;
  replaced: [key: string, before: Entry | null, after: Entry | null][] = [];
  effects: (() => void)[] = [];
  readonly #entries: Entries;
  readonly #change: (write: TentativeWrite) => void;

  constructor(entries: Entries, change: (write: TentativeWrite) => void) {
    this.#entries = entries;
    this.#change = change;
  }

  preview(): () => void {
    const progress: Progress = { ...this.#entries.progress };
    this.#change(this);
    return () => {
      for (const [key, entry] of this.replaced.toReversed()) this.#entries.set(key, entry);
      Object.assign(this.#entries.progress, progress);
      [this.bytes, this.replaced, this.effects] = [0, [], []];
    };
  }

  apply(): void {
    for (const effect of this.effects) effect();
  }
}

export class StoredEntries {
  readonly entries: Entries;
  readonly #context: StoreContext;
  readonly #options: StoredEntriesOptions;
  readonly #cache: StoreCache | null;
  #listener: FlushListener | null = null;
  #needsBefore = false;
  /** The write whose preview is in progress. */
  #tentative: TentativeWrite | null = null;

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
    if (this.#cache === null) return this.entries.get(key);
    if (this.#readsFlushed) return this.getPastCache(key);
    if (!this.#context.journal) return this.#cache.get(key, this.#options.prefixLength === 0);
    // The cache does not have previews, and must not get them.
    this.#cache.onRead?.(this.#cache.peek(key) !== undefined);
    return this.entries.get(key);
  }

  /** As `get`, but it neither fills the cache nor counts as a use of it. */
  getPastCache(key: string): Entry | undefined {
    const replaced = this.#readsFlushed ? this.#cache?.replaced(key) : undefined;
    return replaced === undefined ? this.entries.get(key) : (replaced ?? undefined);
  }

  /** Only a table passes its changes on. Other stores always show their latest entries. */
  get #readsFlushed(): boolean {
    return this.#listener !== null && this.#context.cache.readsFlushed;
  }

  get hasCache(): boolean {
    return this.#cache !== null;
  }

  /** Returns only what is in the cache, or can be on its way there. */
  cached(key: string): Entry | undefined {
    if (this.#cache === null) return undefined;
    const replaced = this.#readsFlushed ? this.#cache.replaced(key) : undefined;
    if (replaced !== undefined) return replaced ?? undefined;
    return (this.#context.journal ? this.entries.get(key) : undefined) ?? this.#cache.peek(key);
  }

  /** Runs `change` now, or through the journal. It may only change `progress` and call the methods below. */
  write(change: () => void): void {
    const { journal } = this.#context;
    if (journal) journal.add(this.#tentativeWrite(change));
    else change();
  }

  put(key: string, entry: Entry | null): void {
    if (this.#cache !== null && this.#tentative === null) return this.#cache.put(key, entry, this.#context.record);
    this.set(key, entry);
    if (this.#cache === null) this.log(key, entry);
    else this.#cacheLater(this.#tentative!, key, entry);
  }

  /** As `put`, without the cache and the changelog. */
  set(key: string, entry: Entry | null): void {
    const write = this.#tentative;
    if (write !== null) {
      const before = this.entries.get(key) ?? null;
      write.replaced.push([key, before, entry]);
      write.bytes += key.length + (before?.bytes.length ?? 0) + (entry?.bytes.length ?? 0);
    }
    this.entries.set(key, entry);
  }

  deleteBefore(high: string): void {
    if (this.#tentative === null) this.entries.deleteBefore(high);
    else this.#tentative.effects.push(() => this.entries.deleteBefore(high));
  }

  /** A deletion has the time `deletedMs`, by default that of the record. */
  log(key: string, entry: Entry | null, deletedMs?: number): void {
    if (this.#tentative !== null) return this.#logLater(this.#tentative, key, entry, deletedMs);
    const { timestamp, headers } = this.#context.record;
    const { prefixLength, logsHeaders } = this.#options;
    const logged = keyBytes(prefixLength === 0 ? key : key.slice(prefixLength));
    this.#context.log(logged, entry?.bytes ?? null, entry?.timestamp ?? deletedMs ?? timestamp, logsHeaders ? headers : []);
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

  #logLater(write: TentativeWrite, key: string, entry: Entry | null, deletedMs: number | undefined): void {
    if (write.replaced.length === 0) write.bytes += key.length + (entry?.bytes.length ?? 0);
    write.effects.push(() => this.log(key, entry, deletedMs));
  }

  #cacheLater(write: TentativeWrite, key: string, entry: Entry | null): void {
    const before = write.replaced.at(-1)![1];
    write.effects.push(() => this.#cache!.putWritten(key, entry, before, this.#context.record));
  }

  #tentativeWrite(change: () => void): TentativeWrite {
    return new TentativeWrite(this.entries, (write) => {
      this.#tentative = write;
      try {
        change();
      } finally {
        this.#tentative = null;
      }
    });
  }
}
