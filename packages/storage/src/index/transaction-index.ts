/**
 * The aborted transactions of a segment, in the order in which they ended. An entry has 34 bytes: version int16 = 0, producerId int64,
 * firstOffset int64, lastOffset int64, lastStableOffset int64. Without an entry there is no file.
 * The file is read once, when the log is opened and the summary of the segment can confirm it.
 */
import { readInt16, readInt64 } from '@millrace/protocol/internal';
import { type RawInt64, readRawInt64, writeInt16, writeInt64, writeRawInt64 } from '../raw-int64.js';
import type { File, Files } from '@millrace/platform';
import { StorageError } from '../storage-error.js';
import { writeFully } from '../segment/held-file.js';
import { readDerived } from '../segment/unreadable.js';

export const TRANSACTION_ENTRY_BYTES = 34;

export interface AbortedTransaction {
  producerId: RawInt64;
  firstOffset: number;
  lastOffset: number;
  /** The last stable offset of the log right after this transaction ended. */
  lastStableOffset: number;
}

export class TransactionIndex {
  path: string;
  readonly #files: Files;
  #entries: AbortedTransaction[] | null;
  /** The number of entries in the file; -1 if the next write must replace the whole file. */
  #stored: number;

  constructor(files: Files, path: string, isNew: boolean) {
    this.#files = files;
    this.path = path;
    this.#entries = isNew ? [] : null;
    this.#stored = isNew ? -1 : 0;
  }

  get entries(): readonly AbortedTransaction[] {
    return this.#loaded();
  }

  /** The entries from this one on, as the file has them. */
  encoded(from: number = 0): Uint8Array {
    const entries = this.#loaded();
    const bytes = new Uint8Array((entries.length - from) * TRANSACTION_ENTRY_BYTES);
    for (let index = from; index < entries.length; index++) encode(entries[index]!, bytes, (index - from) * TRANSACTION_ENTRY_BYTES);
    return bytes;
  }

  append(transaction: AbortedTransaction): void {
    this.#loaded().push(transaction);
  }

  /**
   * Adds the transactions with records in [fetchOffset, upperBoundOffset). Returns true if no later segment can have one: all
   * transactions below the upper bound had ended when the last entry was written.
   */
  collect(fetchOffset: number, upperBoundOffset: number, into: AbortedTransaction[]): boolean {
    for (const entry of this.#loaded()) {
      if (entry.lastOffset >= fetchOffset && entry.firstOffset < upperBoundOffset) into.push(entry);
      if (entry.lastStableOffset >= upperBoundOffset) return true;
    }
    return false;
  }

  /** Removes the transactions that ended at this offset or later. */
  truncateTo(offset: number): void {
    const entries = this.#loaded();
    const kept = entries.filter((entry) => entry.lastOffset < offset);
    if (kept.length === entries.length) return;
    this.#entries = kept;
    if (this.#stored > kept.length) this.#stored = -1;
  }

  /** Removes all entries. */
  reset(): void {
    this.#entries = [];
    this.#stored = -1;
  }

  get isDirty(): boolean {
    if (this.#entries === null || this.#stored === this.#entries.length) return false;
    return this.#entries.length > 0 || this.#files.exists(this.path);
  }

  /** Works like `IndexFile.write`. */
  write(): File | null {
    if (!this.isDirty) return null;
    const entries = this.#entries!;
    const from = Math.max(0, this.#stored);
    const bytes = this.encoded(from);
    const file = this.#files.open(this.path, this.#stored < 0 ? 'truncate' : 'create');
    try {
      if (bytes.length > 0) writeFully(file, bytes, bytes.length, from * TRANSACTION_ENTRY_BYTES);
      this.#stored = entries.length;
      return file;
    } catch (error) {
      file.close();
      throw error;
    }
  }

  /** The entries stay in memory, because nothing would confirm them after another read. */
  releaseMemory(): void {}

  /** Returns what is wrong with the file; null if nothing is. */
  check(baseOffset: number): string | null {
    try {
      for (const entry of this.#loaded())
        if (entry.lastOffset < baseOffset) return `an entry ends at ${entry.lastOffset}, before the segment`;
      return null;
    } catch (error) {
      if (error instanceof StorageError) return error.message;
      throw error;
    }
  }

  #loaded(): AbortedTransaction[] {
    if (this.#entries === null) {
      const entries = this.#files.exists(this.path) ? decodeTransactionIndex(readDerived(this.#files, this.path), this.path) : [];
      this.#entries = entries;
      this.#stored = entries.length;
    }
    return this.#entries;
  }
}

function encode(entry: AbortedTransaction, bytes: Uint8Array, at: number): void {
  writeInt16(bytes, at, 0);
  writeRawInt64(bytes, at + 2, entry.producerId);
  writeInt64(bytes, at + 10, entry.firstOffset);
  writeInt64(bytes, at + 18, entry.lastOffset);
  writeInt64(bytes, at + 26, entry.lastStableOffset);
}

/** Throws a `StorageError` of kind 'corrupt' if the bytes are invalid. */
export function decodeTransactionIndex(bytes: Uint8Array, path: string): AbortedTransaction[] {
  if (bytes.length % TRANSACTION_ENTRY_BYTES !== 0) {
    throw new StorageError('corrupt', path, `${bytes.length} bytes, expected a multiple of ${TRANSACTION_ENTRY_BYTES}`);
  }
  const entries: AbortedTransaction[] = [];
  for (let at = 0; at < bytes.length; at += TRANSACTION_ENTRY_BYTES) {
    const version = readInt16(bytes, at);
    if (version < 0) throw new StorageError('corrupt', path, `version ${version} at byte ${at}, expected 0`);
    entries.push({
      producerId: readRawInt64(bytes, at + 2),
      firstOffset: readInt64(bytes, at + 10),
      lastOffset: readInt64(bytes, at + 18),
      lastStableOffset: readInt64(bytes, at + 26),
    });
  }
  return entries;
}
