/**
 * Holds back the changes of tables until a commit, or until the cache is full: of several changes of a key only the last one goes to the
 * changelog and to the processors that follow. Sizes and order are Java's, so that a program has the same results.
 */
import type { RecordContext } from '../processor.js';
import type { Entries, Entry } from './entries.js';

export const DEFAULT_CACHE_MAX_BYTES: number = 10 * 1024 * 1024;

/** A lookup of a join in a table, which finds out whether it has seen a change that the table has not passed on. */
export interface EarlyRead {
  readonly reader: object;
  /** Called once for each reader when that change has been passed on, or dropped. */
  readonly onPassedOn: () => void;
  /** Whether it has seen a change that waits in a cache. */
  isCached: boolean;
  /** Whether it has seen a change that is being passed on. */
  isPassing: boolean;
}

/** What all stores of an instance share. */
export class RecordCache {
  readonly maxBytes: number;
  /** The most other changes that are passed on with an evicted one. Java passes on all, which would block the event loop. */
  readonly maxEvictedChanges: number;
  bytes = 0;
  /** Only joins of tables need to know which changes have been passed on. */
  hasJoins = false;
  /** Set during `lookUp`. */
  lookup: EarlyRead | 'passed on' | null = null;

  constructor(maxBytes: number, maxEvictedChanges: number = Infinity) {
    this.maxBytes = maxBytes;
    this.maxEvictedChanges = maxEvictedChanges;
  }

  /** With 'passed on', `read` does not see the changes that tables have not passed on. */
  lookUp<T>(lookup: RecordCache['lookup'], read: () => T): T {
    const outer = this.lookup;
    this.lookup = lookup;
    try {
      return read();
    } finally {
      this.lookup = outer;
    }
  }
}

export interface FlushedChange {
  readonly key: string;
  readonly entry: Entry | null;
  /** What was passed on before. */
  readonly before: Entry | null;
  /** Of the record that made the last change. */
  readonly context: RecordContext;
}

/**
 * An entry is in two rings: that of all entries by their last use, and, while it has a change, that of the changes. The order of a Map cannot
 * replace them, because finding its first entry takes longer with each deletion.
 */
class CachedEntry {
  readonly key: string;
  entry: Entry | null = null;
  bytes = 0;
  before: Entry | null = null;
  /** Null if the entry has no change. */
  context: RecordContext | null = null;
  older: CachedEntry = this;
  newer: CachedEntry = this;
  olderChange: CachedEntry = this;
  newerChange: CachedEntry = this;

  constructor(key: string) {
    this.key = key;
  }
}

/** Java's estimate for an entry without its key, value, topic and headers. */
const ENTRY_BYTES = 45;

/** The part of one store. Its entries are always up to date: only what is known about changes waits here. */
export class StoreCache {
  readonly #shared: RecordCache;
  readonly #entries: Entries;
  /** How many bytes Java adds to a value, such as its timestamp. */
  readonly #valueBytes: number;
  readonly #onFlush: (change: FlushedChange) => void;
  readonly #cached = new Map<string, CachedEntry>();
  /** Closes both rings: the oldest entry follows it, and the newest one is before it. */
  #end = new CachedEntry('');
  #bytes = 0;
  /** The changes of a running flush that wait for their turn. */
  readonly #flushing = new Map<string, FlushedChange>();
  /** For metrics. */
  onRead: ((isHit: boolean) => void) | null = null;

  constructor(shared: RecordCache, entries: Entries, valueBytes: number, onFlush: (change: FlushedChange) => void) {
    this.#shared = shared;
    this.#entries = entries;
    this.#valueBytes = valueBytes;
    this.#onFlush = onFlush;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get hasChanges(): boolean {
    return this.#end.newerChange !== this.#end;
  }

  /** With `keeps`, an entry that was read stays in the cache. */
  get(key: string, keeps: boolean): Entry | undefined {
    const cached = this.#cached.get(key);
    this.onRead?.(cached !== undefined);
    if (cached !== undefined) {
      this.#use(cached);
      return cached.entry ?? undefined;
    }
    const entry = this.#entries.get(key);
    if (keeps && entry !== undefined) this.#keep(this.#add(key), entry, 0);
    return entry;
  }

  /** Looks only into the cache, which can have windows that the store has deleted. */
  peek(key: string): Entry | undefined {
    return this.#cached.get(key)?.entry ?? undefined;
  }

  /** The entry that a waiting change replaces: null if the key is new, and undefined if no change waits. */
  replaced(key: string): Entry | null | undefined {
    const flushing = this.#flushing.get(key);
    if (flushing !== undefined) return flushing.before;
    const cached = this.#cached.get(key);
    return cached === undefined || cached.context === null ? undefined : cached.before;
  }

  put(key: string, entry: Entry | null, context: RecordContext): void {
    const cached = this.#cached.get(key) ?? this.#add(key);
    if (cached.context === null) cached.before = cached.entry ?? this.#entries.get(key) ?? null;
    this.#entries.set(key, entry);
    this.#change(cached, entry, context);
  }

  /** As `put`, for an entry that has replaced `before` in the store already. */
  putWritten(key: string, entry: Entry | null, before: Entry | null, context: RecordContext): void {
    const cached = this.#cached.get(key) ?? this.#add(key);
    if (cached.context === null) cached.before = cached.entry ?? before;
    this.#change(cached, entry, context);
  }

  #change(cached: CachedEntry, entry: Entry | null, context: RecordContext): void {
    if (cached.context !== null) unlinkChange(cached);
    cached.context = withoutStoredRecord(context);
    cached.newerChange = this.#end;
    cached.olderChange = this.#end.olderChange;
    cached.olderChange.newerChange = cached;
    this.#end.olderChange = cached;
    this.#keep(cached, entry, contextBytes(context));
  }

  /** Passes on the oldest changes, by default all. */
  flush(maxChanges: number = Infinity): void {
    const before = this.#bytes;
    this.#flush([], maxChanges);
    this.#shared.bytes += this.#bytes - before;
  }

  /** Gives the memory back to the other stores. Changes that were not passed on are lost. */
  close(): void {
    this.#shared.bytes -= this.#bytes;
    this.#bytes = 0;
    this.#cached.clear();
    this.#end = new CachedEntry('');
  }

  #add(key: string): CachedEntry {
    const cached = new CachedEntry(key);
    this.#cached.set(key, cached);
    return cached;
  }

  #use(cached: CachedEntry): void {
    unlink(cached);
    cached.newer = this.#end;
    cached.older = this.#end.older;
    cached.older.newer = cached;
    this.#end.older = cached;
  }

  #keep(cached: CachedEntry, entry: Entry | null, extraBytes: number): void {
    const bytes = ENTRY_BYTES + cached.key.length + (entry === null ? 0 : entry.bytes.length + this.#valueBytes) + extraBytes;
    this.#bytes += bytes - cached.bytes;
    this.#shared.bytes += bytes - cached.bytes;
    cached.entry = entry;
    cached.bytes = bytes;
    this.#use(cached);
    while (this.#shared.bytes > this.#shared.maxBytes && this.#cached.size > 0) this.#evict();
  }

  /** With a changed entry, other changes of the store go too. */
  #evict(): void {
    const before = this.#bytes;
    const oldest = this.#end.newer;
    this.#drop(oldest);
    if (oldest.context !== null) this.#flush([takeChange(oldest)], this.#shared.maxEvictedChanges);
    // The shared size changes at the end, as in Java: what follows an eviction finds the cache full too.
    this.#shared.bytes += this.#bytes - before;
  }

  #flush(changes: FlushedChange[], maxChanges: number): void {
    for (let left = maxChanges; left > 0 && this.hasChanges; left--) changes.push(takeChange(this.#end.newerChange));
    if (this.#shared.hasJoins) for (let at = 1; at < changes.length; at++) this.#flushing.set(changes[at]!.key, changes[at]!);
    try {
      for (const change of changes) {
        if (this.#flushing.size > 0) this.#flushing.delete(change.key);
        // A lookup can fill the cache, and must not extend to the nodes that get the evicted changes.
        if (this.#shared.lookup === null) this.#onFlush(change);
        else this.#shared.lookUp(null, () => this.#onFlush(change));
      }
    } catch (error) {
      this.#flushing.clear();
      throw error;
    }
    for (const { key, entry } of changes) {
      const deleted = entry === null ? this.#cached.get(key) : undefined;
      if (deleted?.context === null) this.#drop(deleted);
    }
  }

  #drop(cached: CachedEntry): void {
    unlink(cached);
    this.#bytes -= cached.bytes;
    this.#cached.delete(cached.key);
  }
}

function unlink({ older, newer }: CachedEntry): void {
  older.newer = newer;
  newer.older = older;
}

function unlinkChange({ olderChange, newerChange }: CachedEntry): void {
  olderChange.newerChange = newerChange;
  newerChange.olderChange = olderChange;
}

function takeChange(cached: CachedEntry): FlushedChange {
  const change = { key: cached.key, entry: cached.entry, before: cached.before, context: cached.context! };
  unlinkChange(cached);
  cached.olderChange = cached;
  cached.newerChange = cached;
  cached.before = null;
  cached.context = null;
  return change;
}

/** A context can refer to the row of an earlier table, whose size the cache does not know. */
export function withoutStoredRecord(context: RecordContext): RecordContext {
  const { timestamp, headers, metadata, stored } = context;
  return stored === undefined ? context : { timestamp, headers, metadata };
}

function contextBytes({ metadata, headers }: RecordContext): number {
  let bytes = metadata?.topic.length ?? 0;
  for (const { key, value } of headers) bytes += key.length + (value?.length ?? 0);
  return bytes;
}
