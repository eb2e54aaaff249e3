/**
 * Writes the saved records of one partition, and compares a partition with them. The nth saved record gets the offset `base + n`. So the end
 * offset of the partition says where to continue, and a restore needs no state of its own.
 */
import type { ConsumerRecord } from '@millrace/consumer';
import type { TopicPartition } from '@millrace/network-client';
import type { RecordView } from '@millrace/protocol';
import { ToolError } from '../../cli/tool.js';
import { batchAt, recordsOf, savedBatches, type PartitionFile } from './partition-file.js';
import type { Content } from './record-writer.js';

export interface Target extends TopicPartition {
  readonly file: PartitionFile;
  /** The offset of the first saved record. Empty records fill the offsets before it, and are deleted at the end. */
  readonly base: number;
  /** The offset after the last one. */
  readonly end: number;
  readonly offsetHeader: string | null;
}

const filler: Content = { key: null, value: null, headers: [], timestamp: -1 };
const FILLERS_AT_ONCE = 50_000;

/** The records from an offset on, in batches. A generator would keep its last batch in memory while other partitions have their turn. */
export class Contents {
  readonly #target: Target;
  /** Of the next record to return. */
  #offset: number;
  /** The next batch of the file: its position in bytes, and the offset that its first record gets. */
  #position = 0;
  #batchOffset: number;

  constructor(target: Target, start: number) {
    this.#target = target;
    this.#offset = start;
    this.#batchOffset = target.base;
  }

  /** Returns an empty batch at the end. */
  next(): readonly Content[] {
    const { base } = this.#target;
    const batch =
      this.#offset < base ? Array.from({ length: Math.min(FILLERS_AT_ONCE, base - this.#offset) }, () => filler) : this.#nextSaved();
    this.#offset += batch.length;
    return batch;
  }

  #nextSaved(): readonly Content[] {
    const { file, offsetHeader } = this.#target;
    while (this.#position < file.saved.bytes) {
      const bytes = batchAt(file, this.#position);
      const batch = recordsOf(bytes);
      const wanted = batch.slice(this.#offset - this.#batchOffset);
      this.#position += bytes.length;
      this.#batchOffset += batch.length;
      if (wanted.length > 0) return offsetHeader === null ? wanted : wanted.map((record) => withOffset(record, offsetHeader));
    }
    return [];
  }
}

/** Compares the records of a partition with the saved ones, from offset `start` on. Retention and compaction may have removed some. */
export class Comparison {
  readonly #target: Target;
  readonly #contents: Contents;
  #batch: readonly Content[] = [];
  /** The offset after the batch. */
  #batchEnd: number;

  constructor(target: Target, start: number) {
    this.#target = target;
    this.#contents = new Contents(target, start);
    this.#batchEnd = start;
  }

  /** @throws ToolError unless it is the record in the backup */
  check(record: ConsumerRecord): void {
    while (record.offset >= this.#batchEnd) {
      this.#batch = this.#contents.next();
      if (this.#batch.length === 0) throw foreignRecord(this.#target, record.offset);
      this.#batchEnd += this.#batch.length;
    }
    const expected = this.#batch.at(record.offset - this.#batchEnd);
    if (expected === undefined || !isSame(expected, record)) throw foreignRecord(this.#target, record.offset);
    if (record.offset === this.#batchEnd - 1) this.dropBatch();
  }

  /** Frees the memory for other partitions. */
  dropBatch(): void {
    this.#batch = [];
  }
}

export function foreignRecord({ topic, partition }: TopicPartition, offset: number): ToolError {
  return new ToolError(
    `Offset ${offset} of ${topic}-${partition} does not have the record of the backup. Delete the topic, or use --prefix.`,
  );
}

/** For each former position, the new offset of the first record at or after it. */
export function translateOffsets({ file, base, end }: Target, positions: readonly number[]): Map<number, number> {
  const translated = new Map(positions.map((position) => [position, end]));
  const waiting = positions.filter((position) => position <= file.saved.lastOffset).toSorted((left, right) => right - left);
  let next = base;
  for (const batch of savedBatches(file)) {
    if (waiting.length === 0) break;
    for (const { offset } of batch) {
      while ((waiting.at(-1) ?? Infinity) <= offset) translated.set(waiting.pop()!, next);
      next++;
    }
  }
  return translated;
}

function withOffset({ key, value, timestamp, headers, offset }: RecordView, name: string): Content {
  return { key, value, timestamp, headers: [...headers, { key: name, value: Buffer.from(String(offset)) }] };
}

function isSame(expected: Content, { key, value, timestamp, headers }: Content): boolean {
  return (
    (expected.timestamp < 0 || expected.timestamp === timestamp) &&
    isSameBytes(expected.key, key) &&
    isSameBytes(expected.value, value) &&
    expected.headers.length === headers.length &&
    expected.headers.every((header, index) => header.key === headers[index]!.key && isSameBytes(header.value, headers[index]!.value))
  );
}

function isSameBytes(left: Uint8Array | null, right: Uint8Array | null): boolean {
  return left === null || right === null ? left === right : Buffer.compare(left, right) === 0;
}
