/**
 * The order of a table's keys, worked out only where it is read. The IDs are in blocks with adjacent key ranges, at first in one unsorted
 * block. A scan splits the block that it enters as quicksort does, and leaves the other parts unsorted. So a table without scans never sorts,
 * and a long scan sorts a little at each step.
 */
import { withIndex, type PackedRows } from './packed-rows.js';
import { firstNotBefore } from './table.js';

const MAX_SORTED_IDS = 128;
const PIVOT_SAMPLES = 9;
/** Its multiples spread the samples evenly, without a period that the keys could share. */
const GOLDEN_RATIO = 0.618_033_988_75;

interface Block {
  /** The block has the keys from this one to before that of the next block. */
  low: string;
  ids: number[];
  isSorted: boolean;
}

export class KeyOrder {
  readonly #rows: PackedRows;
  readonly #blocks: Block[] = [{ low: '', ids: [], isSorted: false }];
  /** For each ID in an unsorted block, its index there. */
  #indexes: Int32Array = new Int32Array(16);
  /** No key is outside of these bounds. Removals do not narrow them. */
  lowest: string | null = null;
  highest = '';

  constructor(rows: PackedRows) {
    this.#rows = rows;
  }

  add(id: number, key: string): void {
    if (this.lowest === null || key < this.lowest) this.lowest = key;
    if (key > this.highest) this.highest = key;
    this.#indexes = withIndex(this.#indexes, id);
    const index = this.#blockOf(key);
    const { ids, isSorted } = this.#blocks[index]!;
    if (!isSorted) return this.#append(ids, id);
    this.#insert(ids, id, key, this.#sameLength(index));
    if (ids.length <= MAX_SORTED_IDS) return;
    const upper = ids.splice(MAX_SORTED_IDS / 2);
    this.#blocks.splice(index + 1, 0, { low: this.#rows.key(upper[0]!), ids: upper, isSorted: true });
  }

  remove(id: number, key: string): void {
    const index = this.#blockOf(key);
    const { ids, isSorted } = this.#blocks[index]!;
    if (isSorted) ids.splice(ids.indexOf(id), 1);
    else {
      const last = ids.pop()!;
      if (last !== id) ids[(this.#indexes[last] = this.#indexes[id]!)] = last;
    }
    if (ids.length > 0 || this.#blocks.length === 1) return;
    this.#blocks.splice(index, 1);
    this.#blocks[0]!.low = '';
  }

  /** The first key from `low` on is at `start` of the sorted `ids`. The keys after those begin at `next`, if there are any. */
  seek(low: string): { ids: readonly number[]; start: number; next: string | undefined } {
    let index = this.#blockOf(low);
    while (this.#blocks[index]!.ids.length > MAX_SORTED_IDS) if (this.#split(index) <= low) index++;
    const block = this.#blocks[index]!;
    if (!block.isSorted) {
      const sameLength = this.#sameLength(index);
      for (const id of block.ids.splice(0)) this.#insert(block.ids, id, this.#rows.key(id), sameLength);
      block.isSorted = true;
    }
    return { ids: block.ids, start: this.#search(block.ids, low, 0), next: this.#blocks[index + 1]?.low };
  }

  /** Returns the first key of the upper part. */
  #split(index: number): string {
    const block = this.#blocks[index]!;
    const { ids } = block;
    const samples = Array.from({ length: PIVOT_SAMPLES }, (_, n) =>
      this.#rows.key(ids[Math.floor(((n * GOLDEN_RATIO) % 1) * ids.length)]!),
    );
    const pivot = samples.sort()[PIVOT_SAMPLES >> 1]!;
    const sameLength = this.#sameLength(index);
    // The upper part moves to the front of the array. Two growing arrays would leave several times its size as garbage.
    let upperCount = 0;
    for (let at = 0; at < ids.length; at++) {
      const id = ids[at]!;
      if (this.#rows.compare(id, pivot, sameLength) < 0) continue;
      ids[at] = ids[upperCount]!;
      this.#indexes[id] = upperCount;
      ids[upperCount++] = id;
    }
    block.ids = ids.splice(upperCount);
    for (let at = 0; at < block.ids.length; at++) this.#indexes[block.ids[at]!] = at;
    this.#blocks.splice(index + 1, 0, { low: pivot, ids, isSorted: false });
    return pivot;
  }

  #append(ids: number[], id: number): void {
    this.#indexes[id] = ids.length;
    ids.push(id);
  }

  #insert(ids: number[], id: number, key: string, sameLength: number): void {
    const place = this.#search(ids, key, sameLength);
    for (let index = ids.push(id) - 1; index > place; index--) ids[index] = ids[index - 1]!;
    ids[place] = id;
  }

  #search(ids: readonly number[], key: string, sameLength: number): number {
    return firstNotBefore(ids.length, (index) => this.#rows.compare(ids[index]!, key, sameLength) < 0);
  }

  #blockOf(key: string): number {
    const blocks = this.#blocks;
    return blocks.length === 1 ? 0 : firstNotBefore(blocks.length, (index) => blocks[index]!.low <= key) - 1;
  }

  /** The length of a prefix that all keys of the block share. */
  #sameLength(index: number): number {
    const low = index === 0 ? (this.lowest ?? '') : this.#blocks[index]!.low;
    const high = this.#blocks[index + 1]?.low ?? this.highest;
    let length = 0;
    for (const end = Math.min(low.length, high.length); length < end && low.charCodeAt(length) === high.charCodeAt(length);) length++;
    return length;
  }
}
