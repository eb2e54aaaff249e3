/** Translates the former offsets of a partition to those that a restore gives its records. */
import { batchRecordCount } from '@millrace/protocol/internal';
import { batchAt, readerOf, type PartitionFile } from './partition-file.js';

interface IndexedBatch {
  /** In the file, in bytes. */
  readonly position: number;
  /** The former and the new offset of its first record. */
  readonly former: number;
  readonly offset: number;
}

/** It keeps one entry for each batch, and the offsets of one batch, because a partition can have a gap after every record. */
export class OffsetMap {
  readonly #file: PartitionFile;
  readonly #base: number;
  #index: readonly IndexedBatch[] | null = null;
  #recent: { readonly batch: IndexedBatch; readonly offsets: readonly number[] } | null = null;

  /** @param base the new offset of the first saved record */
  constructor(file: PartitionFile, base: number) {
    this.#file = file;
    this.#base = base;
  }

  /** The new offset of the first record at or after a former position, or the end of the partition. */
  from(position: number): number {
    const { firstOffset, lastOffset, records } = this.#file.saved;
    if (position <= firstOffset) return this.#base;
    if (position > lastOffset) return this.#base + records;
    if (lastOffset - firstOffset < records) return this.#base + position - firstOffset;
    const index = (this.#index ??= this.#readIndex());
    const batch = index[countWhile(index, ({ former }) => former <= position) - 1]!;
    return batch.offset + countWhile(this.#offsetsOf(batch), (former) => former < position);
  }

  /** The new offset of the record that had this offset. Null if the backup lacks that record. */
  of(former: number): number | null {
    const offset = this.from(former);
    return this.from(former + 1) > offset ? offset : null;
  }

  #readIndex(): IndexedBatch[] {
    const index: IndexedBatch[] = [];
    for (let position = 0, offset = this.#base; position < this.#file.saved.bytes;) {
      const bytes = batchAt(this.#file, position);
      index.push({ position, former: Number(new DataView(bytes.buffer, bytes.byteOffset).getBigInt64(0)), offset });
      position += bytes.length;
      offset += batchRecordCount(bytes, 0);
    }
    return index;
  }

  #offsetsOf(batch: IndexedBatch): readonly number[] {
    if (this.#recent?.batch === batch) return this.#recent.offsets;
    const reader = readerOf(batchAt(this.#file, batch.position));
    const offsets: number[] = [];
    for (let record = reader.nextRecord(); record !== undefined; record = reader.nextRecord()) offsets.push(record.offset);
    this.#recent = { batch, offsets };
    return offsets;
  }
}

/** A binary search: the items that pass the test must come first. */
function countWhile<Item>(items: readonly Item[], test: (item: Item) => boolean): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (test(items[middle]!)) low = middle + 1;
    else high = middle;
  }
  return low;
}
