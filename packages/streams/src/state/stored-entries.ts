/** How all stores keep their entries: each change goes to the changelog, at once or, with a cache, when the cache is flushed. */
import { appended } from '../short-lists.js';
import type { Entries, Entry, Progress } from './entries.js';
import { StoreCache, type FlushedChange } from './record-cache.js';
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
  replaced: [key: string, before: Entry | null][] | null = null;
  #effects: (() => void)[] | null = null;
  #undos: (() => void)[] | null = null;
  readonly #entries: Entries;
  readonly #run: (write: TentativeWrite, change: () => void) => void;
  readonly #change: () => void;

  constructor(entries: Entries, run: (write: TentativeWrite, change: () => void) => void, change: () => void) {
    this.#entries = entries;
    this.#run = run;
    this.#change = change;
  }

  preview(): () => void {
    const progress: Progress = { ...this.#entries.progress };
    this.#run(this, this.#change);
    return () => {
      for (const [key, entry] of this.replaced?.toReversed() ?? []) this.#entries.set(key, entry);
      for (const undo of this.#undos ?? []) undo();
      Object.assign(this.#entries.progress, progress);
      [this.bytes, this.replaced, this.#effects, this.#undos] = [0, null, null, null];
    };
  }

  apply(): void {
    if (this.#effects !== null) for (const effect of this.#effects) effect();
  }

  onApply(effect: () => void): void {
    this.#effects = appended(this.#effects, effect);
  }

  onUndo(undo: () => void): void {
    this.#undos = appended(this.#undos, undo);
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
  /** By key: the joins that have read a change before the cache has passed it on. */
  readonly #earlyReaders = new Map<string, Map<object, () => void>>();
  /** By key: the entries that the writes in the journal have replaced, oldest first. The cache gets those writes later. */
  readonly #previewed = new Map<string, (Entry | null)[]>();

  constructor(context: StoreContext, options: StoredEntriesOptions) {
    this.entries = context.entries();
    this.#context = context;
    this.#options = options;
    this.#cache =
      options.caching && context.isUncached !== true && context.cache.maxBytes > 0
        ? new StoreCache(context.cache, this.entries, options.valueBytes, (change) => this.#passOn(change))
        : null;
    if (this.#cache !== null) context.onCache?.(this.#cache);
  }

  get(key: string): Entry | undefined {
    if (this.#cache === null) return this.entries.get(key);
    const passed = this.#onLookup(key);
    if (passed !== undefined) return passed ?? undefined;
    if (this.#context.cache.lookup === 'passed on') return this.entries.get(key);
    if (!this.#context.journal) return this.#cache.get(key, this.#options.prefixLength === 0);
    // The cache does not have previews, and must not get them.
    this.#cache.onRead?.(this.#cache.peek(key) !== undefined);
    return this.entries.get(key);
  }

  /** As `get`, but it neither fills the cache nor counts as a use of it. */
  getPastCache(key: string): Entry | undefined {
    const replaced = this.#onLookup(key);
    return replaced === undefined ? this.entries.get(key) : (replaced ?? undefined);
  }

  get hasCache(): boolean {
    return this.#cache !== null;
  }

  /** Returns only what is in the cache, or can be on its way there. */
  cached(key: string): Entry | undefined {
    if (this.#cache === null) return undefined;
    const replaced = this.#onLookup(key);
    if (replaced !== undefined) return replaced ?? undefined;
    return (this.#context.journal ? this.entries.get(key) : undefined) ?? this.#cache.peek(key);
  }

  /** Runs `change` now, or through the journal. It may only change `progress` and call the methods below. */
  write(change: () => void): void {
    const { journal } = this.#context;
    if (journal) journal.add(new TentativeWrite(this.entries, this.#preview, change));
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
      write.replaced = appended(write.replaced, [key, before]);
      write.bytes += key.length + (before?.bytes.length ?? 0) + (entry?.bytes.length ?? 0);
    }
    this.entries.set(key, entry);
  }

  deleteBefore(high: string): void {
    if (this.#tentative === null) this.entries.deleteBefore(high);
    else this.#tentative.onApply(() => this.entries.deleteBefore(high));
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
    // What remains has waited for writes that were rolled back.
    if (this.#previewed.size === 0 && this.#cache?.hasChanges === false) this.#earlyReaders.clear();
  }

  #passOn({ key, entry, before, context: changed }: FlushedChange): void {
    const readers = this.#earlyReaders.size === 0 ? undefined : this.#earlyReaders.get(key);
    if (readers !== undefined) this.#earlyReaders.delete(key);
    const current = this.#context.record;
    this.#context.record = changed;
    // The nodes after a table know nothing of a key that was created and deleted in the cache.
    if (this.#listener === null || entry !== null || before !== null) {
      this.log(key, entry);
      this.#listener?.(key, entry, this.#needsBefore ? before : null);
    }
    if (readers !== undefined) for (const onPassedOn of readers.values()) onPassedOn();
    this.#context.record = current;
  }

  /** Notes a join that reads a waiting change. Returns the entry that the change replaces if the join wants that one. */
  #onLookup(key: string): Entry | null | undefined {
    const { lookup } = this.#context.cache;
    // Only a table passes its changes on. Other stores always show their latest entries.
    if (lookup === null || this.#listener === null) return undefined;
    const cached = this.#cache!.replaced(key);
    const replaced = cached === undefined ? this.#previewed.get(key)?.[0] : cached;
    if (replaced === undefined || lookup === 'passed on') return replaced;
    lookup.isCached = true;
    if (!this.#earlyReaders.has(key)) this.#earlyReaders.set(key, new Map());
    this.#earlyReaders.get(key)!.set(lookup.reader, lookup.onPassedOn);
    return undefined;
  }

  #logLater(write: TentativeWrite, key: string, entry: Entry | null, deletedMs: number | undefined): void {
    if (write.replaced === null) write.bytes += key.length + (entry?.bytes.length ?? 0);
    write.onApply(() => this.log(key, entry, deletedMs));
  }

  #cacheLater(write: TentativeWrite, key: string, entry: Entry | null): void {
    const before = write.replaced!.at(-1)![1];
    if (this.#context.cache.hasJoins) this.#notePreview(write, key, before);
    write.onApply(() => this.#cache!.putWritten(key, entry, before, this.#context.record));
  }

  #notePreview(write: TentativeWrite, key: string, before: Entry | null): void {
    const replaced = this.#previewed.get(key) ?? [];
    this.#previewed.set(key, replaced);
    replaced.push(before);
    const remove = (end: 'shift' | 'pop'): void => {
      replaced[end]();
      if (replaced.length === 0) this.#previewed.delete(key);
    };
    write.onApply(() => remove('shift'));
    write.onUndo(() => remove('pop'));
  }

  readonly #preview = (write: TentativeWrite, change: () => void): void => {
    this.#tentative = write;
    try {
      change();
    } finally {
      this.#tentative = null;
    }
  };
}
