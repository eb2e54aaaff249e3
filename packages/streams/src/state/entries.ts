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
/** A Map stops the event loop while it grows, and cannot have more than 2^24 keys. */
const MAX_INDEXED_KEYS = 2 ** 21;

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
  /** Some or all of the cells. With many keys, most steps of a search in the tree miss the processor's caches. */
  readonly #index = new Map<string, Cell>();

  get size(): number {
    return this.#cells.size;
  }

  get(key: string): Entry | undefined {
    const cell = this.#index.get(key) ?? (this.#index.size === this.#cells.size ? undefined : this.#cells.get(key));
    return cell === undefined ? undefined : entryOf(cell);
  }

  set(key: string, entry: Entry | null): void {
    if (entry === null) {
      this.#index.delete(key);
      this.#cells.delete(key);
      return;
    }
    const present = this.#index.get(key);
    if (present?.scans === this.#scans) {
      present.content = contentOf(entry.bytes);
      present.timestamp = entry.timestamp;
      return;
    }
    const cell = { content: contentOf(entry.bytes), timestamp: entry.timestamp, scans: this.#scans };
    this.#cells.set(key, cell);
    if (present !== undefined || this.#index.size < MAX_INDEXED_KEYS) this.#index.set(key, cell);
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
    const first = this.#cells.minKey();
    if (first === undefined || first >= high) return;
    this.#cells.deleteRange(first, high, false);
    this.#index.clear();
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
