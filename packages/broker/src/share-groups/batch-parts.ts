/**
 * Cuts the batches of a share fetch down to their acquired records. A worker with slow jobs acquires a few at a time, and would otherwise
 * download the whole batch for each of them. A part has the header of its batch and gaps between its offsets, as after compaction.
 */
import {
  BATCH_HEADER_BYTES,
  batchBaseOffset,
  batchCodec,
  batchCrc,
  batchDamage,
  batchLastOffset,
  batchMagic,
  batchRecordCount,
  batchSizeInBytes,
  decompressBatch,
  type OffsetRange,
  setPlainRecords,
  ProtocolError,
  RecordCursor,
} from '@millrace/protocol/internal';

/** A smaller batch costs about as much as the rest of its response. */
const MIN_BATCH_BYTES = 1024;
/** The event loop decompresses a batch, so one with more records is sent whole. */
export const MAX_OPENED_BYTES: number = 4 * 1024 * 1024;
export const MAX_CACHE_BYTES: number = 32 * 1024 * 1024;
const ENTRY_BYTES = 256;

export class BatchParts {
  /** The records of compressed batches, the least recently used first. Null for a batch that is too large or damaged. */
  readonly #opened = new Map<string, Uint8Array | null>();
  #cachedBytes = 0;

  get cachedBytes(): number {
    return this.#cachedBytes;
  }

  /** `partition` identifies the log that has these complete batches. */
  cut(partition: string, batches: Uint8Array, acquired: readonly OffsetRange[]): Uint8Array {
    const pieces: Uint8Array[] = [];
    let copiedUntil = 0;
    for (let start = 0, end = 0; start < batches.length; start = end) {
      end = start + batchSizeInBytes(batches, start);
      const part = end - start < MIN_BATCH_BYTES ? null : this.#partOf(partition, batches.subarray(start, end), acquired);
      if (part === null) continue;
      pieces.push(batches.subarray(copiedUntil, start), part);
      copiedUntil = end;
    }
    return pieces.length === 0 ? batches : Buffer.concat([...pieces, batches.subarray(copiedUntil)]);
  }

  /** Returns null if the batch is sent whole. The client must find the damage of a batch, which a new checksum would hide. */
  #partOf(partition: string, batch: Uint8Array, acquired: readonly OffsetRange[]): Uint8Array | null {
    if (batchMagic(batch, 0) < 2) return null;
    const first = batchBaseOffset(batch, 0);
    const last = batchLastOffset(batch, 0);
    const ranges = acquired.filter(({ firstOffset, lastOffset }) => firstOffset <= last && lastOffset >= first);
    ranges.sort((one, other) => one.firstOffset - other.firstOffset);
    if (ranges.length === 0) return new Uint8Array(0);
    const offsets = ranges.reduce((sum, range) => sum + Math.min(last, range.lastOffset) - Math.max(first, range.firstOffset) + 1, 0);
    if (2 * offsets > last - first + 1) return null;
    const records = batchCodec(batch, 0) === 0 ? open(batch) : this.#openOnce(partition, batch);
    const part = records === null ? null : partWith(batch, records, ranges);
    // A part is not compressed.
    return part !== null && part.length < batch.length ? part : null;
  }

  #openOnce(partition: string, batch: Uint8Array): Uint8Array | null {
    // After a truncation, or a compaction, another batch can have the same offset.
    const key = `${partition}:${batchBaseOffset(batch, 0)}:${batchCrc(batch, 0)}`;
    let records = this.#opened.get(key);
    if (records === undefined) {
      const opened = open(batch);
      // A codec can return a view of much more memory.
      records = opened === null ? null : new Uint8Array(opened);
      this.#cachedBytes += sizeOf(records);
    }
    this.#opened.delete(key);
    this.#opened.set(key, records);
    for (const [oldest, entry] of this.#opened) {
      if (this.#cachedBytes <= MAX_CACHE_BYTES) break;
      this.#opened.delete(oldest);
      this.#cachedBytes -= sizeOf(entry);
    }
    return records;
  }
}

function sizeOf(records: Uint8Array | null): number {
  return ENTRY_BYTES + (records?.length ?? 0);
}

function open(batch: Uint8Array): Uint8Array | null {
  if (batchDamage(batch, 0) !== '') return null;
  try {
    return decompressBatch(batch, 0, MAX_OPENED_BYTES);
  } catch (error) {
    if (error instanceof ProtocolError) return null;
    throw error;
  }
}

/** Returns null if a record is damaged, and no bytes if compaction has removed all records of the ranges. */
function partWith(batch: Uint8Array, records: Uint8Array, ranges: readonly OffsetRange[]): Uint8Array | null {
  const baseOffset = batchBaseOffset(batch, 0);
  const cursor = new RecordCursor();
  cursor.reset(records, 0, records.length);
  /** The start and the end of each run of acquired records. */
  const runs: [start: number, end: number][] = [];
  let count = 0;
  let index = 0;
  for (let left = batchRecordCount(batch, 0); left > 0 && index < ranges.length; left--) {
    const start = cursor.position;
    if (!cursor.next()) return null;
    const offset = baseOffset + cursor.offsetDelta;
    while (index < ranges.length && ranges[index]!.lastOffset < offset) index++;
    if (index === ranges.length || offset < ranges[index]!.firstOffset) continue;
    count++;
    const run = runs.at(-1);
    if (run?.[1] === start) run[1] = cursor.position;
    else runs.push([start, cursor.position]);
  }
  if (count === 0) return new Uint8Array(0);
  const header = batch.subarray(0, BATCH_HEADER_BYTES);
  const part = Buffer.concat([header, ...runs.map(([start, end]) => records.subarray(start, end))]);
  setPlainRecords(part, count);
  return part;
}
