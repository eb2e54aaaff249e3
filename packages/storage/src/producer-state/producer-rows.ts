/**
 * A hash table of producers in rows of integers. The rows are outside the JavaScript heap, so millions of them cost the garbage collector
 * nothing. Each row is in one of two queues, in the order of the last append.
 *
 * Rows have no gaps, so that memory returns when producers leave. Therefore a removal changes the number of the last row.
 */
import { NEWER, NEXT_IN_BUCKET, OLDER, PRODUCER_ID, QUEUE, ROW_FIELDS } from './producer-fields.js';

export const NO_ROW: number = -1;

export const EVICTABLE_QUEUE = 0;
/** The producers with an open transaction. */
export const OPEN_QUEUE = 1;

const PAGE_BITS = 6;
const PAGE_ROWS = 1 << PAGE_BITS;
const MIN_BUCKETS = 2;
const noPage = new Int32Array(0);

export class ProducerRows {
  /** The first page starts with one row and doubles, because most partitions have few producers. */
  readonly #pages: Int32Array[] = [];
  #buckets = new Int32Array(MIN_BUCKETS).fill(NO_ROW);
  /** `#pages[0]` and the ends of both queues are fields, because each further object costs a batch a cache miss. */
  #firstPage: Int32Array = noPage;
  #oldestEvictable = NO_ROW;
  #newestEvictable = NO_ROW;
  #oldestOpen = NO_ROW;
  #newestOpen = NO_ROW;
  #size = 0;
  #openCount = 0;

  get size(): number {
    return this.#size;
  }

  get openCount(): number {
    return this.#openCount;
  }

  /** The page that has the fields of a row, from `startOfRow` on. */
  pageOf(row: number): Int32Array {
    return row < PAGE_ROWS ? this.#firstPage : this.#pages[row >> PAGE_BITS]!;
  }

  get(row: number, field: number): number {
    return this.pageOf(row)[startOfRow(row) + field]!;
  }

  set(row: number, field: number, value: number): void {
    this.pageOf(row)[startOfRow(row) + field] = value;
  }

  /** Both halves of the ID are signed. */
  find(high: number, low: number): number {
    let row = this.#buckets[this.#bucketOf(high, low)]!;
    while (row !== NO_ROW) {
      const page = this.pageOf(row);
      const start = startOfRow(row);
      if (page[start + PRODUCER_ID + 1] === low && page[start + PRODUCER_ID] === high) break;
      row = page[start + NEXT_IN_BUCKET]!;
    }
    return row;
  }

  /** Adds a row for a new ID, as the newest evictable producer. The caller must set all of its own fields. */
  add(high: number, low: number): number {
    const row = this.#size;
    if (row === this.#buckets.length) this.#rehash(2 * row);
    this.#reserve(row);
    this.#size++;
    this.set(row, PRODUCER_ID, high);
    this.set(row, PRODUCER_ID + 1, low);
    this.#addToBucket(row);
    this.#enqueue(row, EVICTABLE_QUEUE);
    return row;
  }

  remove(row: number): void {
    this.#dequeue(row);
    this.#replaceInBucket(row, this.get(row, NEXT_IN_BUCKET));
    const last = --this.#size;
    if (row !== last) this.#move(last, row);
    this.#shrink();
  }

  /** Makes the row the newest one of this queue. */
  moveToEnd(row: number, queue: number): void {
    if (this.#newestIn(queue) === row) return;
    this.#dequeue(row);
    this.#enqueue(row, queue);
  }

  oldestIn(queue: number): number {
    return queue === OPEN_QUEUE ? this.#oldestOpen : this.#oldestEvictable;
  }

  #newestIn(queue: number): number {
    return queue === OPEN_QUEUE ? this.#newestOpen : this.#newestEvictable;
  }

  /** The next row of the same queue. */
  newerThan(row: number): number {
    return this.get(row, NEWER);
  }

  #reserve(row: number): void {
    const index = row >> PAGE_BITS;
    const page = this.#pages[index];
    if (page === undefined) this.#pages.push(new Int32Array(index === 0 ? ROW_FIELDS : PAGE_ROWS * ROW_FIELDS));
    else if (startOfRow(row) === page.length) (this.#pages[index] = new Int32Array(2 * page.length)).set(page);
    this.#firstPage = this.#pages[0]!;
  }

  /** Some slack stays, so that a table of steady size does not allocate and drop the same memory again and again. */
  #shrink(): void {
    const pages = this.#pages;
    const first = pages[0]!;
    if (this.#size <= (pages.length - 1.5) * PAGE_ROWS) pages.pop();
    else if (first.length > ROW_FIELDS * Math.max(1, 4 * this.#size)) this.#firstPage = pages[0] = first.slice(0, first.length / 2);
    if (this.#buckets.length > Math.max(MIN_BUCKETS, 4 * this.#size)) this.#rehash(this.#buckets.length / 2);
  }

  #move(from: number, to: number): void {
    const source = this.pageOf(from);
    const target = this.pageOf(to);
    for (let field = 0; field < ROW_FIELDS; field++) target[startOfRow(to) + field] = source[startOfRow(from) + field]!;
    this.#replaceInBucket(from, to);
    const queue = this.get(to, QUEUE);
    this.#join(queue, this.get(to, OLDER), to);
    this.#join(queue, to, this.get(to, NEWER));
  }

  #enqueue(row: number, queue: number): void {
    this.set(row, QUEUE, queue);
    this.#join(queue, this.#newestIn(queue), row);
    this.#join(queue, row, NO_ROW);
    if (queue === OPEN_QUEUE) this.#openCount++;
  }

  #dequeue(row: number): void {
    const queue = this.get(row, QUEUE);
    this.#join(queue, this.get(row, OLDER), this.get(row, NEWER));
    if (queue === OPEN_QUEUE) this.#openCount--;
  }

  /** Makes two rows neighbours. `NO_ROW` stands for that end of the queue. */
  #join(queue: number, older: number, newer: number): void {
    if (older !== NO_ROW) this.set(older, NEWER, newer);
    else if (queue === OPEN_QUEUE) this.#oldestOpen = newer;
    else this.#oldestEvictable = newer;
    if (newer !== NO_ROW) this.set(newer, OLDER, older);
    else if (queue === OPEN_QUEUE) this.#newestOpen = older;
    else this.#newestEvictable = older;
  }

  /** Fibonacci hashing, which spreads consecutive IDs evenly. */
  #bucketOf(high: number, low: number): number {
    return Math.imul(low ^ Math.imul(high, 0x85eb_ca6b), 0x9e37_79b1) >>> (Math.clz32(this.#buckets.length) + 1);
  }

  #bucketOfRow(row: number): number {
    return this.#bucketOf(this.get(row, PRODUCER_ID), this.get(row, PRODUCER_ID + 1));
  }

  #addToBucket(row: number): void {
    const bucket = this.#bucketOfRow(row);
    this.set(row, NEXT_IN_BUCKET, this.#buckets[bucket]!);
    this.#buckets[bucket] = row;
  }

  /** Redirects the link that leads to this row. */
  #replaceInBucket(row: number, replacement: number): void {
    const bucket = this.#bucketOfRow(row);
    let before = this.#buckets[bucket]!;
    if (before === row) {
      this.#buckets[bucket] = replacement;
      return;
    }
    while (this.get(before, NEXT_IN_BUCKET) !== row) before = this.get(before, NEXT_IN_BUCKET);
    this.set(before, NEXT_IN_BUCKET, replacement);
  }

  #rehash(bucketCount: number): void {
    this.#buckets = new Int32Array(bucketCount).fill(NO_ROW);
    for (let row = 0; row < this.#size; row++) this.#addToBucket(row);
  }
}

export function startOfRow(row: number): number {
  return (row & (PAGE_ROWS - 1)) * ROW_FIELDS;
}
