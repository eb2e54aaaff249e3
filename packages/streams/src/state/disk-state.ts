/**
 * State on disk. Each task has a directory with an LMDB environment, and each store a database in it. Changes wait in memory until they are
 * committed in Kafka, and are then written in one transaction together with the offsets of the changelogs. So after a crash a store is as it
 * was at an earlier commit, and only the rest of its changelog must be read.
 */
import { createHash } from 'node:crypto';
import type { Files, Platform } from '@millrace/platform';
import type { Database, RootDatabase } from 'lmdb';
import { StreamsError } from '../streams-error.js';
import type { Entries, Entry } from './entries.js';
import { sortedByText } from './sorted-map.js';
import { keyBytes, keyText } from './state-store.js';

type OpenDatabase = (typeof import('lmdb'))['open'];

/** LMDB accepts keys of up to 1,978 bytes. Of a key with this length or more, it gets this many bytes and a digest. */
const HEAD_BYTES = 1_900;
/** Begins every key, because LMDB refuses an empty one. */
const KEY_MARK = '\x01';
/** Sorts after every digest. */
const afterDigests = '\xff'.repeat(33);
/** The layout of keys and values. A store with another one is restored again. */
const FORMAT = 2;
/** Changelogs keep deletions for this long. What is older can contain keys that were deleted since then. */
const MAX_AGE_MS = 86_400_000;
/** Old windows are deleted in steps, because one transaction stops everything else. */
const MAX_DROPPED_KEYS = 20_000;
const MAX_UNWRITTEN_ENTRIES = 10_000;
/** A write copies every page that it changes. With few entries for each write, a restoration would write about one page for each record. */
const MAX_RESTORED_ENTRIES = 100_000;
const MAX_UNWRITTEN_BYTES = 16 * 1024 * 1024;
const MAX_UNWRITTEN_MS = 2_000;

/** The directory of an application, which belongs to one instance. */
export class StateDirectory {
  readonly path: string;
  readonly #platform: Platform;
  readonly #open: OpenDatabase;
  readonly #release: () => void;

  private constructor(path: string, platform: Platform, open: OpenDatabase, release: () => void) {
    this.path = path;
    this.#platform = platform;
    this.#open = open;
    this.#release = release;
  }

  /**
   * Deletes old state, if the changelogs can restore it.
   * @throws StreamsError if another instance uses the directory
   */
  static async open(path: string, platform: Platform, isRestorable: (taskId: string) => boolean = () => true): Promise<StateDirectory> {
    const { files, clock } = platform;
    files.makeDirectory(path);
    const lock = files.lock(`${path}/.lock`);
    if (lock === null)
      throw new StreamsError(`stateDir: another instance uses '${path}'. Each instance on a machine needs its own stateDir`);
    try {
      for (const task of taskIdsIn(path, files).filter(isRestorable)) {
        const content = files.stat(`${path}/${task}/data.mdb`);
        if (content !== null && content.modifiedMs < clock.now() - MAX_AGE_MS) await files.removeDirectory(`${path}/${task}`);
      }
      return new StateDirectory(path, platform, (await import('lmdb')).open, () => lock.release());
    } catch (error) {
      lock.release();
      throw error;
    }
  }

  /** The tasks whose state is here. */
  taskIds(): string[] {
    return taskIdsIn(this.path, this.#platform.files);
  }

  task(taskId: string, storeCount: number): TaskState {
    return new TaskState(this.#open, `${this.path}/${taskId}`, storeCount, this.#platform);
  }

  close(): void {
    this.#release();
  }
}

function taskIdsIn(path: string, files: Files): string[] {
  return files.list(path).filter((name) => /^\d+_\d+$/.test(name));
}

/** Deletes the state of an application on this machine. @throws StreamsError if an instance uses it */
export async function deleteState(path: string, files: Files): Promise<void> {
  if (!files.exists(path)) return;
  const lock = files.lock(`${path}/.lock`);
  if (lock === null) throw new StreamsError(`cleanUp: another instance uses '${path}'`);
  lock.release();
  await files.removeDirectory(path);
}

/** What is known about a store, apart from its entries. */
interface Checkpoint {
  readonly format: number;
  /** The changelog, which can be another one with the same name. */
  readonly topicId: string;
  /** The store has all changes before this offset of the changelog. */
  readonly offset: number;
  readonly writtenMs: number;
  readonly latestMs: number;
  readonly sequence: number;
}

const binary = { encoding: 'binary', keyEncoding: 'binary' } as const;

export class TaskState {
  readonly #clock: Platform['clock'];
  readonly #root: RootDatabase<Buffer, Buffer>;
  readonly #checkpoints: Database<Checkpoint, string>;
  readonly #stores = new Map<string, DiskEntries>();
  readonly #topicIds = new Map<string, string>();
  readonly #offsets = new Map<string, number>();
  #writtenMs: number;

  constructor(open: OpenDatabase, path: string, storeCount: number, { clock }: Platform) {
    this.#clock = clock;
    this.#root = open<Buffer, Buffer>({ path, maxDbs: storeCount + 1, ...binary });
    this.#checkpoints = this.#root.openDB<Checkpoint, string>({ name: 'checkpoints', encoding: 'json', keyEncoding: 'ordered-binary' });
    this.#writtenMs = clock.monotonic();
  }

  entries(store: string): Entries {
    const entries = new DiskEntries(this.#root.openDB<Buffer, Buffer>({ name: `store ${store}`, ...binary }));
    const checkpoint = this.#checkpoints.get(store);
    if (checkpoint !== undefined) {
      entries.progress.latestMs = checkpoint.latestMs;
      entries.progress.sequence = checkpoint.sequence;
    }
    this.#stores.set(store, entries);
    return entries;
  }

  /** Where to begin in the changelog of a store. A store that is too old, or that belongs to a deleted topic, is emptied. */
  async begin(store: string, topicId: string, endOffset: number): Promise<number> {
    const entries = this.#stores.get(store);
    // Some stores are always in memory.
    if (entries === undefined) return 0;
    const checkpoint = this.#checkpoints.get(store);
    const isUsable =
      checkpoint?.format === FORMAT &&
      checkpoint.topicId === topicId &&
      checkpoint.offset <= endOffset &&
      checkpoint.writtenMs > this.#clock.now() - MAX_AGE_MS;
    if (!isUsable) {
      await this.#checkpoints.remove(store);
      await entries.clear();
    }
    const offset = isUsable ? checkpoint.offset : 0;
    this.#topicIds.set(store, topicId);
    this.#offsets.set(store, offset);
    return offset;
  }

  get isWriteDue(): boolean {
    return this.#isDue(MAX_UNWRITTEN_ENTRIES);
  }

  get isRestoredWriteDue(): boolean {
    return this.#isDue(MAX_RESTORED_ENTRIES);
  }

  #isDue(maxEntries: number): boolean {
    let unwritten = 0;
    for (const entries of this.#stores.values()) unwritten += entries.unwritten;
    if (unwritten >= maxEntries || this.unwrittenBytes >= MAX_UNWRITTEN_BYTES) return true;
    return unwritten > 0 && this.#clock.monotonic() - this.#writtenMs >= MAX_UNWRITTEN_MS;
  }

  get unwrittenBytes(): number {
    let bytes = 0;
    for (const entries of this.#stores.values()) bytes += entries.unwrittenBytes;
    return bytes;
  }

  /** Notes that the stores have all changes before these offsets of their changelogs. */
  advance(offsets: Iterable<readonly [store: string, offset: number]>): void {
    for (const [store, offset] of offsets) this.#offsets.set(store, offset);
  }

  /** Writes all changes. Until then nothing else may change the stores. */
  async write(): Promise<void> {
    await this.#root.transaction(() => {
      for (const [store, entries] of this.#stores) {
        entries.write();
        const [topicId, offset] = [this.#topicIds.get(store), this.#offsets.get(store)];
        if (topicId === undefined || offset === undefined) continue;
        this.#checkpoints.putSync(store, { format: FORMAT, topicId, offset, writtenMs: this.#clock.now(), ...entries.progress });
      }
    });
    for (const entries of this.#stores.values()) entries.onWritten();
    this.#writtenMs = this.#clock.monotonic();
  }

  /** Forgets what was not written. */
  async close(): Promise<void> {
    await this.#root.close();
  }
}

class DiskEntries implements Entries {
  readonly progress = { latestMs: -1, sequence: 0 };
  readonly #database: Database<Buffer, Buffer>;
  readonly #changes = sortedByText<Entry | null>();
  #dropsBefore: string | null = null;
  unwrittenBytes = 0;

  constructor(database: Database<Buffer, Buffer>) {
    this.#database = database;
  }

  get unwritten(): number {
    return this.#changes.size;
  }

  get size(): number {
    return (this.#database.getStats() as { entryCount: number }).entryCount + this.#changes.size;
  }

  get(key: string): Entry | undefined {
    const changed = this.#changes.get(key);
    if (changed !== undefined) return changed ?? undefined;
    const value = this.#database.getBinary(diskKey(key));
    return value === undefined ? undefined : decodeEntry(value, key.length >= HEAD_BYTES);
  }

  set(key: string, entry: Entry | null): void {
    this.#changes.set(key, entry);
    this.unwrittenBytes += key.length + (entry?.bytes.length ?? 0);
  }

  list(low: string, high: string): [string, Entry][] {
    return low < high ? [...this.scan(low, high)] : [];
  }

  *scan(low: string | undefined, high: string | undefined): IterableIterator<[string, Entry]> {
    const changes = this.#changes.clone().entries(low);
    const nextChange = (): [string, Entry | null] | null => {
      const { done, value } = changes.next();
      return done === true || (high !== undefined && value[0] >= high) ? null : value;
    };
    let change = nextChange();
    for (const [text, entry] of this.#written(low ?? '', high)) {
      for (; change !== null && change[0] < text; change = nextChange()) if (change[1] !== null) yield [change[0], change[1]];
      if (change === null || change[0] !== text) yield [text, entry];
    }
    for (; change !== null; change = nextChange()) if (change[1] !== null) yield [change[0], change[1]];
  }

  /** Long keys with the same head follow each other in the order of their digests, so they are sorted here. */
  *#written(low: string, high: string | undefined): IterableIterator<[string, Entry]> {
    const start = keyBytes(KEY_MARK + low.slice(0, HEAD_BYTES));
    const end = high === undefined || high.length <= HEAD_BYTES ? high : high.slice(0, HEAD_BYTES) + afterDigests;
    const long: [string, Entry][] = [];
    const takeSorted = (): [string, Entry][] => long.splice(0).sort(([left], [right]) => (left < right ? -1 : 1));
    for (const { key, value } of this.#database.getRange({ start, ...(end !== undefined && { end: keyBytes(KEY_MARK + end) }) })) {
      const head = keyText(key).slice(KEY_MARK.length, KEY_MARK.length + HEAD_BYTES);
      if (long.length > 0 && long[0]![0].slice(0, HEAD_BYTES) !== head) yield* takeSorted();
      if (head.length < HEAD_BYTES) yield [head, decodeEntry(value, false)];
      else {
        const text = head + value.toString('latin1', 12, 12 + value.readUInt32BE(8));
        if (text >= low && (high === undefined || text < high)) long.push([text, decodeEntry(value, true)]);
      }
    }
    yield* takeSorted();
  }

  deleteBefore(high: string): void {
    this.#dropsBefore = high;
    const first = this.#changes.minKey();
    if (first !== undefined && first < high) this.#changes.deleteRange(first, high, false);
  }

  /** Inside of a transaction. */
  write(): void {
    for (const [key, entry] of this.#changes.entries()) {
      if (entry === null) this.#database.removeSync(diskKey(key));
      else this.#database.putSync(diskKey(key), encodeEntry(key, entry));
    }
    if (this.#dropsBefore === null) return;
    const old = [...this.#database.getKeys({ end: diskKey(this.#dropsBefore), limit: MAX_DROPPED_KEYS })];
    for (const key of old) this.#database.removeSync(key);
    if (old.length < MAX_DROPPED_KEYS) this.#dropsBefore = null;
  }

  onWritten(): void {
    this.#changes.clear();
    this.unwrittenBytes = 0;
  }

  async clear(): Promise<void> {
    this.progress.latestMs = -1;
    this.progress.sequence = 0;
    await this.#database.clearAsync();
  }
}

function diskKey(key: string): Buffer {
  if (key.length < HEAD_BYTES) return keyBytes(KEY_MARK + key);
  return Buffer.concat([keyBytes(KEY_MARK + key.slice(0, HEAD_BYTES)), createHash('sha256').update(key, 'latin1').digest()]);
}

/** The timestamp, for a long key the length and the bytes of what follows its head, then the value. */
function encodeEntry(key: string, { bytes, timestamp }: Entry): Buffer {
  const isLong = key.length >= HEAD_BYTES;
  const start = isLong ? 12 + key.length - HEAD_BYTES : 8;
  const buffer = Buffer.allocUnsafe(start + bytes.length);
  buffer.writeDoubleBE(timestamp);
  if (isLong) buffer.write(key.slice(HEAD_BYTES), buffer.writeUInt32BE(key.length - HEAD_BYTES, 8), 'latin1');
  buffer.set(bytes, start);
  return buffer;
}

function decodeEntry(buffer: Buffer, isLong: boolean): Entry {
  return { bytes: buffer.subarray(isLong ? 12 + buffer.readUInt32BE(8) : 8), timestamp: buffer.readDoubleBE() };
}
