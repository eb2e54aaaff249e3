/**
 * Writes the saved records of one partition, and compares a partition with them. The nth saved record gets the offset `base + n`. So the end
 * offset of the partition says where to continue, and a restore needs no state of its own.
 */
import type { ConsumerRecord } from '@millrace/consumer';
import type { TopicPartition } from '@millrace/network-client';
import { batchRecordCount, type RecordReader } from '@millrace/protocol/internal';
import { ToolError } from '../../cli/tool.js';
import { batchAt, readerOf, type PartitionFile } from './partition-file.js';
import type { Content } from './record-writer.js';

export interface Target extends TopicPartition {
  readonly file: PartitionFile;
  /** The offset of the first saved record. Empty records fill the offsets before it, and are deleted at the end. */
  readonly base: number;
  /** The offset after the last one. */
  readonly end: number;
  readonly offsetHeader: string | null;
  /** Adapts a saved record that refers to the former cluster. Each run must get the same result, because it compares the records. */
  readonly rewrite: (record: Content & { readonly offset: number }) => Content;
  /** Corrects an offset `base + n` for the records that a registry has written between the saved ones. */
  readonly shifted: (offset: number) => number;
}

const filler: Content = { key: null, value: null, headers: [], timestamp: -1 };
const FILLERS_AT_ONCE = 50_000;

/**
 * Reads the records that a partition must have, in the order of their offsets. Many partitions are open at once, so it keeps only the bytes
 * of an unfinished batch: as objects, small records take twenty times as much.
 */
export class Contents {
  readonly #target: Target;
  /** Of the next batch in the file, in bytes. */
  #position = 0;
  #reader: RecordReader | null = null;
  /** The offsets that the next saved record gets, and the first one of the next batch. */
  #offset: number;
  #batchEnd: number;

  constructor(target: Target) {
    this.#target = target;
    this.#offset = this.#batchEnd = target.base;
  }

  /** The records from this offset to the end of their batch. Empty at the end of the partition. */
  batchFrom(start: number): Content[] {
    const { base } = this.#target;
    if (start < base) return Array.from({ length: Math.min(FILLERS_AT_ONCE, base - start) }, () => filler);
    const first = this.#at(start);
    const batch = first === undefined ? [] : [first];
    while (this.#reader !== null) batch.push(this.#at(this.#offset)!);
    return batch;
  }

  /** Retention and compaction may have removed the records before it. @throws ToolError unless it is the record in the backup */
  check(record: ConsumerRecord): void {
    const expected = record.offset < this.#target.base ? filler : this.#at(record.offset);
    if (expected === undefined || !isSame(expected, record)) throw foreignRecord(this.#target, record.offset);
  }

  #at(offset: number): Content | undefined {
    const { file, offsetHeader, rewrite } = this.#target;
    while (this.#reader !== null || this.#position < file.saved.bytes) {
      if (this.#reader === null) {
        const bytes = batchAt(file, this.#position);
        this.#position += bytes.length;
        this.#batchEnd += batchRecordCount(bytes, 0);
        this.#reader = readerOf(bytes);
      }
      const record = this.#reader.nextRecord()!;
      if (++this.#offset >= this.#batchEnd) this.#reader = null;
      if (this.#offset > offset) return offsetHeader === null ? rewrite(record) : withOffset(rewrite(record), offsetHeader, record.offset);
    }
    return undefined;
  }
}

export function foreignRecord({ topic, partition }: TopicPartition, offset: number): ToolError {
  return new ToolError(
    `Offset ${offset} of ${topic}-${partition} does not have the record of the backup. Delete the topic, or use --prefix.`,
  );
}

function withOffset({ key, value, timestamp, headers }: Content, name: string, offset: number): Content {
  return { key, value, timestamp, headers: [...headers, { key: name, value: Buffer.from(String(offset)) }] };
}

export function isSame(expected: Content, { key, value, timestamp, headers }: Content): boolean {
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
