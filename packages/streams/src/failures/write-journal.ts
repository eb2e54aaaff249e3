/**
 * The writes and outputs of a task's units of work that can still fail. Reads see a write at once, but caches, changelogs and topics only
 * get those of units that succeed. Concurrent calls can write the same key, so entries take effect in the order in which they were made.
 */
import type { RecordContext } from '../processor.js';
import type { StoreWrite } from '../state/state-store.js';
import type { Cursor } from '../task/frame.js';
import { isEarlier, type Position } from '../task/pending-calls.js';
import type { RunningNode } from '../task/running-node.js';
import type { Unit } from './unit-of-work.js';

/** From this size on, the task takes no further record. */
const FULL_BYTES = 8 * 1024 * 1024;
/** Above this size, the oldest entries take effect although their unit has not ended. */
const MAX_JOURNAL_BYTES = 32 * 1024 * 1024;
/** About what the objects of an entry take. */
const ENTRY_BYTES = 512;
/** The array is shortened after this many entries, if they are at least half of it. */
const MIN_REMOVED_ENTRIES = 256;

/** An output has nothing to preview, and the time of an operator nothing to apply. */
export type JournalWrite = Partial<StoreWrite> & { readonly sink?: RunningNode };

interface Entry {
  readonly write: JournalWrite;
  /** Null if the write stays whatever happens. */
  unit: Unit | null;
  readonly record: RecordContext;
  readonly bytes: number;
  undo: (() => void) | undefined;
}

export class WriteJournal {
  readonly #cursor: Cursor;
  /** Null stands for an entry that was applied or rolled back. The one at `#next` is never null. */
  readonly #entries: (Entry | null)[] = [];
  /** The units that have written to a store and have not ended, in any order. A Set is slow if each record enters and leaves it. */
  readonly #writers: Unit[] = [];
  #next = 0;
  #removed = 0;
  #bytes = 0;
  #isApplying = false;

  constructor(cursor: Cursor) {
    this.#cursor = cursor;
  }

  /** The number of entries that were ever added. */
  get count(): number {
    return this.#removed + this.#entries.length;
  }

  get isEmpty(): boolean {
    return this.#bytes === 0;
  }

  get isFull(): boolean {
    return this.#bytes >= FULL_BYTES;
  }

  /** Not while an entry is applied: later writes would overtake the changes that it evicts from a cache. */
  get mustShrink(): boolean {
    return this.#bytes > MAX_JOURNAL_BYTES && !this.#isApplying;
  }

  get canApply(): boolean {
    return !this.isEmpty && (this.#entries[this.#next]!.unit?.isFinal ?? true);
  }

  add(write: JournalWrite, unit: Unit | null, record: RecordContext, store: string | null): void {
    const undo = write.preview?.();
    const bytes = ENTRY_BYTES + (write.bytes ?? 0);
    this.#entries.push({ write, unit, record, bytes, undo });
    this.#bytes += bytes;
    if (unit === null || store === null) return;
    unit.onWritten(store);
    if (!this.#writers.includes(unit)) this.#writers.push(unit);
  }

  /** Whether a call must wait, because it could read a write that may be rolled back. It only waits for earlier units, so none deadlocks. */
  isLocked(stores: readonly string[], key: unknown, position: Position): boolean {
    for (const unit of this.#writers) if (isEarlier(unit.position, position) && stores.some((store) => unit.locks(store, key))) return true;
    return false;
  }

  /** Call it when the last call of a unit is done. */
  end(unit: Unit): void {
    const writers = this.#writers;
    const at = writers.indexOf(unit);
    if (at >= 0) {
      writers[at] = writers[writers.length - 1]!;
      writers.pop();
    }
    if (unit.isDiscarded) this.#rollBack(unit);
  }

  /** Applies the oldest entries, as far as their units have succeeded. */
  apply(maxEntries: number): void {
    for (let left = maxEntries; left > 0 && this.canApply; left--) this.#applyOldest();
  }

  /** Applies entries until the journal is within its limit. It stops at a unit that has failed, which starts no further work. */
  shrink(): void {
    while (this.mustShrink) {
      const oldest = this.#entries[this.#next]!;
      if (oldest.unit?.hasFailed === true) return;
      oldest.unit?.keep('overflowed');
      this.#applyOldest();
    }
  }

  #applyOldest(): void {
    const { write, record } = this.#entries[this.#next]!;
    this.#remove(this.#next);
    this.#advance();
    const before = this.#cursor.frame.record;
    this.#cursor.frame.record = record;
    this.#isApplying = true;
    write.apply?.();
    this.#isApplying = false;
    this.#cursor.frame.record = before;
  }

  /** Later writes of other units are undone too, and then repeated, because each remembers what it has replaced. */
  #rollBack({ firstEntry }: Unit): void {
    const entries = this.#entries;
    const before = this.#cursor.frame.record;
    let first = Math.max(this.#next, firstEntry - this.#removed);
    while (first < entries.length && entries[first]?.unit?.isDiscarded !== true) first++;
    for (let at = entries.length - 1; at >= first; at--) entries[at]?.undo?.();
    for (let at = first; at < entries.length; at++) {
      const entry = entries[at];
      if (entry?.write.sink !== undefined && entry.unit?.isDiscarded === true && entry.unit.spares(entry.write.sink)) entry.unit = null;
      if (entry?.unit?.isDiscarded === true) this.#remove(at);
      else if (entry) {
        this.#cursor.frame.record = entry.record;
        entry.undo = entry.write.preview?.();
      }
    }
    this.#cursor.frame.record = before;
    this.#advance();
  }

  #remove(at: number): void {
    this.#bytes -= this.#entries[at]!.bytes;
    this.#entries[at] = null;
  }

  #advance(): void {
    const entries = this.#entries;
    while (this.#next < entries.length && entries[this.#next] === null) this.#next++;
    if (this.#next < MIN_REMOVED_ENTRIES || 2 * this.#next < entries.length) return;
    entries.splice(0, this.#next);
    this.#removed += this.#next;
    this.#next = 0;
  }
}
