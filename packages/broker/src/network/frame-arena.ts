/**
 * One block of memory that large frames of all sizes share. Each gets the first gap that fits, so the same pages serve again and again, and the
 * system provides only those that were written.
 */
export const ARENA_BYTES: number = 128 * 1024 * 1024;

export class FrameArena {
  readonly buffer: ArrayBuffer = new ArrayBuffer(ARENA_BYTES);
  /** The ranges in use, by their position. Each has megabytes, so there are few. */
  readonly #ranges: Uint8Array[] = [];
  #rangesAtReview: readonly Uint8Array[] = [];
  #wasUsed = false;

  /** Returns null if no gap is large enough. */
  take(size: number): Uint8Array | null {
    let start = 0;
    let index = 0;
    for (const range of this.#ranges) {
      if (range.byteOffset - start >= size) break;
      start = range.byteOffset + range.length;
      index++;
    }
    if (start + size > ARENA_BYTES) return null;
    const range = new Uint8Array(this.buffer, start, size);
    this.#ranges.splice(index, 0, range);
    this.#wasUsed = true;
    return range;
  }

  give(range: Uint8Array): void {
    this.#ranges.splice(this.#ranges.indexOf(range), 1);
  }

  /**
   * Returns whether the arena is worth keeping: it was used since the last review, and little of it was held all that time. Batches that are
   * truncated or deleted before their write never return their range.
   */
  review(): boolean {
    const stuck = this.#ranges.filter((range) => this.#rangesAtReview.includes(range));
    const isWorthKeeping = this.#wasUsed && stuck.reduce((sum, range) => sum + range.length, 0) < ARENA_BYTES / 4;
    this.#rangesAtReview = [...this.#ranges];
    this.#wasUsed = false;
    return isWorthKeeping;
  }
}
