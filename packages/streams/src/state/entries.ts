/** The content of a state store: bytes with a time, in the order of their keys. In memory, or on disk (see disk-state.ts). */
import { sortedByText } from './sorted-map.js';
import { keyBytes, keyText } from './state-store.js';

export interface Entry {
  readonly bytes: Uint8Array;
  readonly timestamp: number;
}

/** Keys are bytes as text; see `keyText`. */
export interface Entries {
  /** On disk an estimate. */
  readonly size: number;
  /** Numbers that are kept with the entries: the latest time of a window or session (-1 before the first), and the last sequence number. */
  readonly progress: { latestMs: number; sequence: number };
  get(key: string): Entry | undefined;
  /** Null deletes the entry. */
  set(key: string, entry: Entry | null): void;
  /** The entries from `low` to before `high`. */
  list(low: string, high: string): [string, Entry][];
  /** The same step by step; undefined means no limit. Changes made meanwhile do not show. */
  scan(low: string | undefined, high: string | undefined): IterableIterator<[string, Entry]>;
  /** Deletes the entries before `high`. On disk this can happen later, so nobody may read them any more. */
  deleteBefore(high: string): void;
}

/** Up to this length, a string takes no more of the heap than a Buffer with its own memory. */
const MAX_TEXT_BYTES = 160;

/** An entry in memory. */
interface Cell {
  content: string | Uint8Array;
  timestamp: number;
  /** The number of scans that began before the cell was made. A later scan can still read the cell, which then must not change. */
  readonly scans: number;
}

export class MemoryEntries implements Entries {
  readonly progress = { latestMs: -1, sequence: 0 };
  readonly #cells = sortedByText<Cell>();
  #scans = 0;
  /** An aggregation reads a key and then writes it. With many keys, each search of the tree misses the processor's caches. */
  #lastKey: string | null = null;
  #lastCell: Cell | undefined = undefined;

  get size(): number {
    return this.#cells.size;
  }

  get(key: string): Entry | undefined {
    if (key !== this.#lastKey) {
      this.#lastKey = key;
      this.#lastCell = this.#cells.get(key);
    }
    return this.#lastCell === undefined ? undefined : entryOf(this.#lastCell);
  }

  set(key: string, entry: Entry | null): void {
    if (entry !== null && this.#lastCell?.scans === this.#scans && key === this.#lastKey) {
      this.#lastCell.content = contentOf(entry.bytes);
      this.#lastCell.timestamp = entry.timestamp;
      return;
    }
    this.#lastKey = key;
    this.#lastCell = entry === null ? undefined : { content: contentOf(entry.bytes), timestamp: entry.timestamp, scans: this.#scans };
    if (this.#lastCell === undefined) this.#cells.delete(key);
    else this.#cells.set(key, this.#lastCell);
  }

  list(low: string, high: string): [string, Entry][] {
    return this.#cells.getRange(low, high).map(([key, cell]) => [key, entryOf(cell)]);
  }

  *scan(low: string | undefined, high: string | undefined): IterableIterator<[string, Entry]> {
    this.#scans++;
    // A copy costs little, because it shares its nodes, and lets callers change the store meanwhile.
    for (const [key, cell] of this.#cells.clone().entries(low)) {
      if (high !== undefined && key >= high) return;
      yield [key, entryOf(cell)];
    }
  }

  deleteBefore(high: string): void {
    this.#lastKey = null;
    const first = this.#cells.minKey();
    if (first !== undefined && first < high) this.#cells.deleteRange(first, high, false);
  }
}

/** A value is often a small part of Node's pool of buffers or of a response, and would keep all of that in memory. */
function contentOf(bytes: Uint8Array): Cell['content'] {
  if (bytes.length <= MAX_TEXT_BYTES) return keyText(bytes);
  if (2 * bytes.length >= bytes.buffer.byteLength) return bytes;
  const copy = Buffer.allocUnsafeSlow(bytes.length);
  copy.set(bytes);
  return copy;
}

function entryOf({ content, timestamp }: Cell): Entry {
  return { bytes: typeof content === 'string' ? keyBytes(content) : content, timestamp };
}
