/** The positions of the last batches in the active segment. Reads at the end of the log use them instead of the index. */
const KEPT = 256;

export class RecentBatches {
  /** Pairs of an offset and a position, so that an append touches one cache line. */
  readonly #pairs: Float64Array = new Float64Array(2 * KEPT);
  #count = 0;

  add(baseOffset: number, position: number): void {
    const at = placeOf(this.#count++);
    this.#pairs[at] = baseOffset;
    this.#pairs[at + 1] = position;
  }

  clear(): void {
    this.#count = 0;
  }

  /** A position at or before the batch with this offset; -1 if that batch is not among the last ones. */
  positionOf(offset: number): number {
    const oldest = Math.max(0, this.#count - KEPT);
    if (offset < this.#pairs[placeOf(oldest)]!) return -1;
    for (let index = this.#count - 1; index >= oldest; index--) {
      if (this.#pairs[placeOf(index)]! <= offset) return this.#pairs[placeOf(index) + 1]!;
    }
    return -1;
  }
}

function placeOf(index: number): number {
  return 2 * (index % KEPT);
}
