/**
 * An index file: entries of a fixed size in ascending order. The active segment keeps its entries in memory and writes them when it is
 * sealed and flushed; after a crash they are built again from the log. Entries of a sealed segment are searched in the file, of which
 * only the parts that were read last take memory. Kafka preallocates the index of an active segment, so zeros at the end are not entries.
 */
import { type File, FileError, type Files } from '@millrace/platform';
import { StorageError } from '../storage-error.js';
import { writeFully } from '../segment/held-file.js';
import { isUnreadable } from '../segment/unreadable.js';

const INITIAL_ENTRIES = 16;
const PAGE_ENTRIES = 512;
const MOST_PAGES = 256;
const MOST_PAGES_PER_FILE = 2 ** 20;

/**
 * The parts of index files that were read last. A consumer of old records searches the same parts at each fetch, and would otherwise open the
 * file and read a dozen entries each time.
 */
class RecentPages {
  readonly #pages = new Map<number, Uint8Array>();
  #files = 0;

  /** A number for the present content of a file. It needs a new one after a change. */
  newFile(): number {
    return ++this.#files;
  }

  page(file: number, number: number, read: () => Uint8Array): Uint8Array {
    const key = file * MOST_PAGES_PER_FILE + number;
    let page = this.#pages.get(key);
    if (page === undefined) {
      page = read();
      for (const oldest of this.#pages.keys()) {
        if (this.#pages.size < MOST_PAGES) break;
        this.#pages.delete(oldest);
      }
      this.#pages.set(key, page);
    }
    return page;
  }
}

const recentPages = new WeakMap<Files, RecentPages>();

function recentPagesOf(files: Files): RecentPages {
  let pages = recentPages.get(files);
  if (pages === undefined) recentPages.set(files, (pages = new RecentPages()));
  return pages;
}

export class IndexFile {
  path: string;
  /** Why the file cannot be used; null if it can. The index then has no entries, which makes searches slow but not wrong. */
  lostBecause: string | null = null;
  readonly #files: Files;
  readonly #entryBytes: number;
  /** All entries; null if they are only in the file. */
  #content: Uint8Array | null;
  /** -1 until the file was searched for its last entry. */
  #count: number;
  /** The number of entries in the file; -1 if the next write must replace the whole file. */
  #stored: number;
  readonly #recent: RecentPages;
  /** The number of the content of the file in `#recent`; 0 if it has none. */
  #recentFile = 0;
  /** The file while it is searched, if it had to be opened. */
  #searched: File | null = null;

  private constructor(files: Files, path: string, entryBytes: number, fresh: boolean) {
    this.#files = files;
    this.path = path;
    this.#entryBytes = entryBytes;
    this.#content = fresh ? new Uint8Array(INITIAL_ENTRIES * entryBytes) : null;
    this.#count = fresh ? 0 : -1;
    this.#stored = -1;
    this.#recent = recentPagesOf(files);
  }

  /** An index without entries. The first flush replaces the content of the file. */
  static empty(files: Files, path: string, entryBytes: number): IndexFile {
    return new IndexFile(files, path, entryBytes, true);
  }

  static existing(files: Files, path: string, entryBytes: number): IndexFile {
    return new IndexFile(files, path, entryBytes, false);
  }

  get count(): number {
    if (this.#count < 0) this.#count = this.#countStored();
    return this.#count;
  }

  /** Whether there is anything to write. */
  get isDirty(): boolean {
    return this.#content !== null && this.#stored !== this.#count;
  }

  /** Adds an entry and returns where to write it. */
  append(): { bytes: Uint8Array; at: number } {
    const content = this.#loaded();
    const at = this.count * this.#entryBytes;
    if (at === content.length) {
      const grown = new Uint8Array(Math.max(INITIAL_ENTRIES * this.#entryBytes, content.length * 2));
      grown.set(content);
      this.#content = grown;
    }
    this.#count++;
    return { bytes: this.#content!, at };
  }

  /** Removes all entries. */
  reset(): void {
    this.lostBecause = null;
    this.#recentFile = 0;
    this.#content = new Uint8Array(INITIAL_ENTRIES * this.#entryBytes);
    this.#count = 0;
    this.#stored = -1;
  }

  /** Takes the entries of an index that was built in memory. */
  adopt(other: IndexFile): void {
    this.reset();
    this.#content = other.#loaded();
    this.#count = other.count;
  }

  /** A copy of all entries. If they are not in memory, it reads what the file has now, in the thread pool. */
  read(): Promise<Uint8Array> {
    return this.#read(true);
  }

  async #read(mayRetry: boolean): Promise<Uint8Array> {
    const bytes = new Uint8Array(this.count * this.#entryBytes);
    if (this.#content !== null) bytes.set(this.#content.subarray(0, bytes.length));
    if (this.#content !== null || bytes.length === 0) return bytes;
    let file: File | undefined;
    try {
      file = this.#files.open(this.path, 'read');
      if ((await file.read(bytes, 0, bytes.length, 0)) < bytes.length)
        throw new StorageError('corrupt', this.path, 'the file is too short');
      return bytes;
    } catch (error) {
      if (mayRetry && isUnreadable(error)) return await this.#read(false);
      this.#lose(error);
      return new Uint8Array(0);
    } finally {
      file?.close();
    }
  }

  /** Removes all entries but the first `entries`. */
  keep(entries: number): void {
    if (entries >= this.count) return;
    this.#loaded().fill(0, entries * this.#entryBytes);
    this.#count = Math.min(entries, this.#count);
    if (this.#stored > entries) this.#stored = -1;
  }

  /** Returns what `read` makes of an entry; undefined if the entry does not exist. */
  at<T>(index: number, read: (bytes: Uint8Array, at: number) => T): T | undefined {
    if (index < 0 || index >= this.count) return undefined;
    if (this.#content !== null) return read(this.#content, index * this.#entryBytes);
    return this.#searching(() => read(this.#pageOf(index), this.#atInPage(index)), undefined);
  }

  /** The index of the last entry for which `isAfter` is false; -1 if there is none. */
  floor(isAfter: (bytes: Uint8Array, at: number) => boolean): number {
    const count = this.count;
    return count === 0 ? -1 : this.#searching(() => this.#floorWithin(count, isAfter), -1);
  }

  /** Writes the entries that the file lacks. The caller syncs and closes the returned file. Returns null if the file is complete. */
  write(): File | null {
    if (!this.isDirty) return null;
    const content = this.#loaded();
    const file = this.#files.open(this.path, this.#stored < 0 ? 'truncate' : 'create');
    try {
      const from = Math.max(0, this.#stored) * this.#entryBytes;
      const length = this.#count * this.#entryBytes - from;
      if (length > 0) writeFully(file, content.subarray(from, from + length), length, from);
      this.#stored = this.#count;
      return file;
    } catch (error) {
      file.close();
      throw error;
    }
  }

  /** Frees the memory of an index that is complete in its file. */
  releaseMemory(): void {
    if (!this.isDirty) this.#content = null;
  }

  #loaded(): Uint8Array {
    if (this.#content !== null) return this.#content;
    const count = this.count;
    const content = new Uint8Array(Math.max(INITIAL_ENTRIES, count) * this.#entryBytes);
    const readAll = (): boolean => {
      const length = count * this.#entryBytes;
      if (this.#open().readSync(content, 0, length, 0) < length) throw new StorageError('corrupt', this.path, 'the file is too short');
      return true;
    };
    if (count > 0 && !this.#searching(readAll, false)) return this.#content!;
    this.#recentFile = 0;
    this.#content = content;
    // If preallocated zeros follow the entries, the next write must replace the file.
    const fileBytes = this.#files.stat(this.path)?.size ?? 0;
    this.#stored = fileBytes === count * this.#entryBytes ? count : -1;
    return content;
  }

  #countStored(): number {
    const size = this.#files.stat(this.path)?.size ?? 0;
    const entries = Math.floor(size / this.#entryBytes);
    if (entries === 0) return 0;
    return this.#searching(() => this.#floorWithin(entries, (bytes, at) => isZero(bytes, at, this.#entryBytes)), -1) + 1;
  }

  #floorWithin(count: number, isAfter: (bytes: Uint8Array, at: number) => boolean): number {
    let low = -1;
    let high = count - 1;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      const content = this.#content;
      const after = content === null ? isAfter(this.#pageOf(middle), this.#atInPage(middle)) : isAfter(content, middle * this.#entryBytes);
      if (after) high = middle - 1;
      else low = middle;
    }
    return low;
  }

  #searching<T>(search: () => T, ifLost: T, mayRetry: boolean = true): T {
    try {
      return search();
    } catch (error) {
      if (mayRetry && isUnreadable(error)) return this.#searching(search, ifLost, false);
      this.#lose(error);
      return ifLost;
    } finally {
      this.#searched?.close();
      this.#searched = null;
    }
  }

  /** Throws errors on that are not about this one file. */
  #lose(error: unknown): void {
    const isMissing = error instanceof FileError && error.code === 'ENOENT';
    if (!(error instanceof StorageError || isMissing || isUnreadable(error))) throw error;
    this.reset();
    this.lostBecause = error.message;
  }

  #open(): File {
    this.#searched ??= this.#files.open(this.path, 'read');
    return this.#searched;
  }

  #atInPage(index: number): number {
    return (index % PAGE_ENTRIES) * this.#entryBytes;
  }

  /** The part of the file that has this entry. */
  #pageOf(index: number): Uint8Array {
    if (this.#recentFile === 0) this.#recentFile = this.#recent.newFile();
    const number = Math.floor(index / PAGE_ENTRIES);
    const page = this.#recent.page(this.#recentFile, number, () => {
      const bytes = new Uint8Array(PAGE_ENTRIES * this.#entryBytes);
      return bytes.subarray(0, this.#open().readSync(bytes, 0, bytes.length, number * bytes.length));
    });
    if (this.#atInPage(index) + this.#entryBytes > page.length) throw new StorageError('corrupt', this.path, `ends within entry ${index}`);
    return page;
  }
}

function isZero(bytes: Uint8Array, at: number, length: number): boolean {
  for (let index = at; index < at + length; index++) if (bytes[index] !== 0) return false;
  return true;
}
