/**
 * Copies of the small batches that a leader has appended and not yet committed. Its followers are about to fetch exactly these, and get them
 * without a system call. Committed records always come from the file, so whoever reads them later finds any damage there.
 */
import type { ExternalRecords } from '@millrace/protocol';
import { StorageError } from '../storage-error.js';
import type { LogEnvironment } from './log-config.js';
import type { Log } from './log.js';

/** For all logs of a node. A batch that finds no room is read from its file. */
export const MAX_UNCOMMITTED_BYTES: number = 8 * 1024 * 1024;
/** For a larger batch, the further copy costs more than the reads of two followers. */
export const MAX_COPIED_BATCH_BYTES = 16_384;
const PAGE_BYTES = 65_536;
/** This bounds the time of a search, and the objects for tiny batches. */
const MAX_BATCHES_PER_LOG = 64;

/** Batches of any logs fill a page one after the other. It is used again when neither a log nor a response needs any of them. */
interface Page {
  readonly bytes: Uint8Array;
  filled: number;
  holders: number;
}

interface Copy {
  readonly baseOffset: number;
  readonly endOffset: number;
  readonly page: Page;
  readonly bytes: Uint8Array;
}

const pagesOfNodes = new WeakMap<LogEnvironment, Pages>();

class Pages {
  readonly #all: Page[] = [];
  #current: Page | undefined;

  static of(environment: LogEnvironment): Pages {
    const pages = pagesOfNodes.get(environment) ?? new Pages();
    pagesOfNodes.set(environment, pages);
    return pages;
  }

  /** Undefined if all pages are in use. */
  withRoom(length: number): Page | undefined {
    const current = this.#current;
    if (current?.holders === 0) current.filled = 0;
    if (current !== undefined && current.filled + length <= PAGE_BYTES) return current;
    const next = this.#all.find(({ holders }) => holders === 0) ?? this.#add();
    if (next === undefined) return undefined;
    next.filled = 0;
    this.#current = next;
    return next;
  }

  #add(): Page | undefined {
    if (this.#all.length * PAGE_BYTES >= MAX_UNCOMMITTED_BYTES) return undefined;
    const page = { bytes: new Uint8Array(PAGE_BYTES), filled: 0, holders: 0 };
    this.#all.push(page);
    return page;
  }
}

export class UncommittedBatches {
  readonly #log: Log;
  readonly #pages: Pages;
  /** Consecutive batches, the oldest first. */
  readonly #copies: Copy[] = [];
  #findings = 0;

  constructor(log: Log) {
    this.#log = log;
    this.#pages = Pages.of(log.environment);
  }

  /** Call it after the append of this batch. */
  add(batch: Uint8Array, baseOffset: number): void {
    const copies = this.#copies;
    if (copies.length > 0 && copies[copies.length - 1]!.endOffset !== baseOffset) this.clear();
    const page = batch.length > MAX_COPIED_BATCH_BYTES ? undefined : this.#pages.withRoom(batch.length);
    if (page === undefined) return this.clear();
    if (copies.length === MAX_BATCHES_PER_LOG) copies.shift()!.page.holders--;
    const bytes = page.bytes.subarray(page.filled, page.filled + batch.length);
    bytes.set(batch);
    page.filled += batch.length;
    page.holders++;
    copies.push({ baseOffset, endOffset: this.#log.logEndOffset, page, bytes });
  }

  /** Call it with each new high watermark. */
  dropBefore(offset: number): void {
    const copies = this.#copies;
    while (copies.length > 0 && copies[0]!.baseOffset < offset) copies.shift()!.page.holders--;
  }

  clear(): void {
    this.dropBefore(Infinity);
  }

  /** All batches from this offset to the end of the log. Null if one of them has no copy, or if they are larger than `maxBytes`. */
  read(offset: number, maxBytes: number): UncommittedSlice | null {
    const { findings, needsRepair } = this.#log.damage;
    // A follower must stop before known damage, and then copy what the repair has made of it.
    if (needsRepair || findings !== this.#findings) this.clear();
    this.#findings = findings;
    const copies = this.#copies;
    let first = copies.length - 1;
    if (first < 0 || copies[first]!.endOffset !== this.#log.logEndOffset) return null;
    let byteLength = 0;
    for (; first >= 0 && copies[first]!.baseOffset >= offset; first--) byteLength += copies[first]!.bytes.length;
    if (byteLength === 0 || byteLength > maxBytes || copies[first + 1]!.baseOffset !== offset) return null;
    return new UncommittedSlice(this.#log, copies.slice(first + 1), byteLength);
  }
}

/** Like a `LogSlice`. It keeps its pages until it is released. */
export class UncommittedSlice implements ExternalRecords {
  readonly kind = 'external';
  readonly byteLength: number;
  readonly #log: Log;
  readonly #truncations: number;
  readonly #copies: readonly Copy[];
  #isReleased = false;

  constructor(log: Log, copies: readonly Copy[], byteLength: number) {
    this.byteLength = byteLength;
    this.#log = log;
    this.#truncations = log.truncations;
    this.#copies = copies;
    for (const { page } of copies) page.holders++;
  }

  readInto(target: Uint8Array, targetOffset: number, from: number, length: number): number {
    if (from < 0 || length < 0 || from + length > this.byteLength)
      throw new RangeError(`bytes ${from} to ${from + length} of a slice of ${this.byteLength}`);
    const log = this.#log;
    if (this.#isReleased) throw new StorageError('io', log.directory, 'the slice was released');
    if (log.truncations !== this.#truncations) throw new StorageError('io', log.directory, 'truncated while it was read');
    let position = 0;
    for (const { bytes } of this.#copies) {
      const start = Math.max(0, from - position);
      const end = Math.min(bytes.length, from + length - position);
      if (end > start)
        target.set(end - start === bytes.length ? bytes : bytes.subarray(start, end), targetOffset + position + start - from);
      position += bytes.length;
    }
    return length;
  }

  /** May be called more than once. */
  release(): void {
    if (this.#isReleased) return;
    this.#isReleased = true;
    for (const { page } of this.#copies) page.holders--;
  }
}
