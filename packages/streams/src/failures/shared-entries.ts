/**
 * A processor can use any entry of its stores, so its records wait for all earlier ones that can still be rolled back. That takes the
 * concurrency from a later lookup. As long as no entry is used for records with different keys, they only wait for those with their own key.
 */

/** A processor with an entry for all records shows that in its first calls, which run one after the other. */
const SERIAL_CALLS = 8;
const MAX_BYTES = 1024 * 1024;
/** About what an entry of a map takes. */
const ENTRY_BYTES = 64;

export class SharedEntries {
  /** The key of the record that has written each entry. */
  readonly #writers = new Map<string, unknown>();
  readonly #onShared: () => void;
  #isShared = false;
  #calls = 0;
  #bytes = 0;
  #recordKey: unknown = null;

  /** `onShared` is called once, before the processor gets an entry that a record with another key has written. */
  constructor(onShared: () => void) {
    this.#onShared = onShared;
  }

  /** Whether the next call must wait for all earlier records. */
  get locksAll(): boolean {
    return this.#isShared || this.#calls < SERIAL_CALLS || this.#bytes > MAX_BYTES;
  }

  /** `hasWriters` returns whether a write to the stores can still be rolled back. */
  onCall(recordKey: unknown, hasWriters: () => boolean): void {
    this.#calls++;
    // Records without a key do not wait for each other, so each counts as another key.
    this.#recordKey = recordKey ?? Symbol('no key');
    if (this.#bytes <= MAX_BYTES || hasWriters()) return;
    this.#writers.clear();
    this.#bytes = 0;
  }

  /** Null stands for a range of entries. */
  onUse(entry: string | null, isWrite: boolean): void {
    if (this.#isShared) return;
    if (entry === null || (this.#writers.has(entry) && this.#writers.get(entry) !== this.#recordKey)) {
      this.#isShared = true;
      this.#writers.clear();
      this.#onShared();
    } else if (isWrite && !this.#writers.has(entry)) {
      this.#writers.set(entry, this.#recordKey);
      this.#bytes += ENTRY_BYTES + entry.length + String(this.#recordKey).length;
    }
  }
}
