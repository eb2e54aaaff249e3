import type { compressInSteps } from '../compression/index.js';
import {
  BATCH_HEADER_BYTES,
  BATCH_LOG_OVERHEAD,
  CONTROL_BIT,
  DELETE_HORIZON_BIT,
  LOG_APPEND_TIME_BIT,
  type TimestampType,
  TRANSACTIONAL_BIT,
} from './batch-header.js';
import { updateCrc, writeInt16, writeInt32, writeInt64 } from './batch-header-writes.js';
import { headerNameBytes } from './header-names.js';
import { RecordCursor } from './record-cursor.js';
import { recordBodySize, type RecordHeader } from './record-size.js';
import { RecordView } from './record-view.js';
import { varintSize, writeVarint, writeVarlong } from './varint.js';

/** Properties of a new batch. The defaults are those of a simple producer. */
export interface RecordBatchOptions {
  /** 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd. */
  readonly codec?: number;
  readonly compressionLevel?: number;
  readonly timestampType?: TimestampType;
  readonly producerId?: number;
  readonly producerEpoch?: number;
  readonly baseSequence?: number;
  readonly transactional?: boolean;
  readonly control?: boolean;
  /** Maximum size of the batch before compression. The first record always fits. */
  readonly maxBytes?: number;
  readonly baseOffset?: number;
  readonly partitionLeaderEpoch?: number;
  /** Replaces the largest timestamp of the records: the append time with LogAppendTime, or the previous value of a compacted batch. */
  readonly maxTimestamp?: number;
  /** Time after which tombstones can be removed (KIP-534). Stored as base timestamp. */
  readonly deleteHorizonMs?: number;
  /** Last offset delta of a compacted batch, if its last record was removed. */
  readonly lastOffsetDelta?: number;
}

const INITIAL_BYTES = 1024;
const noHeaders: readonly RecordHeader[] = [];

/**
 * A `RecordBatchBuilder` that imports no codec, so that a producer can load them on demand. `append` encodes each record directly into the
 * final buffer.
 */
export class PlainBatchBuilder {
  readonly options: RecordBatchOptions;
  #bytes: Uint8Array;
  #length = BATCH_HEADER_BYTES;
  #count = 0;
  #lastOffsetDelta = -1;
  #baseTimestamp = -1;
  #maxTimestamp = -1;

  /** Pass the buffer of a batch that is no longer needed as `buffer` to reuse it. */
  constructor(options: RecordBatchOptions = {}, buffer: Uint8Array = new Uint8Array(INITIAL_BYTES)) {
    this.options = options;
    this.#bytes = buffer.length < BATCH_HEADER_BYTES ? new Uint8Array(INITIAL_BYTES) : buffer;
  }

  get recordCount(): number {
    return this.#count;
  }

  /** Current size of the batch before compression. */
  get estimatedSize(): number {
    return this.#length;
  }

  /** Largest timestamp so far, or -1. */
  get maxTimestamp(): number {
    return this.#maxTimestamp;
  }

  /**
   * Appends a record. Returns its size, or -1 if the batch is full and the record was not added. `offsetDelta` is for batches
   * with gaps, as compaction leaves them.
   */
  append(
    timestamp: number,
    key: Uint8Array | null,
    value: Uint8Array | null,
    headers: readonly RecordHeader[] = noHeaders,
    offsetDelta: number = this.#lastOffsetDelta + 1,
  ): number {
    const base = this.#count === 0 ? (this.options.deleteHorizonMs ?? timestamp) : this.#baseTimestamp;
    const body = recordBodySize(timestamp - base, offsetDelta, key, value, headers);
    const size = varintSize(body) + body;
    if (this.#count > 0 && this.#length + size > (this.options.maxBytes ?? Infinity)) return -1;
    if (this.#length + size > this.#bytes.length) this.#grow(this.#length + size);
    const bytes = this.#bytes;
    let at = writeVarint(bytes, this.#length, body);
    bytes[at++] = 0;
    at = writeVarlong(bytes, at, timestamp - base);
    at = writeVarint(bytes, at, offsetDelta);
    at = writeBytes(bytes, at, key);
    at = writeBytes(bytes, at, value);
    at = writeVarint(bytes, at, headers.length);
    for (let i = 0; i < headers.length; i++) at = writeHeader(bytes, at, headers[i]!);
    this.#length = at;
    this.#baseTimestamp = base;
    this.#maxTimestamp = Math.max(this.#maxTimestamp, timestamp);
    this.#lastOffsetDelta = offsetDelta;
    this.#count++;
    return size;
  }

  /**
   * Returns the finished batch. Without compression it is a view of the builder's buffer, so do not append after this. Pass false to leave
   * out the checksum, if the header is changed and `updateCrc` called before anybody reads the batch.
   */
  build(withCrc: boolean = true): Uint8Array {
    if ((this.options.codec ?? 0) !== 0) throw new Error('a batch with a codec must be built with buildWith');
    return this.#finish(this.#bytes.subarray(0, this.#length), withCrc);
  }

  /** As `RecordBatchBuilder.buildInSteps`. */
  *buildWith(compress: typeof compressInSteps, withCrc: boolean): Generator<void, Uint8Array, void> {
    const { codec = 0, compressionLevel } = this.options;
    if (codec === 0) return this.build(withCrc);
    const records = this.#bytes.subarray(BATCH_HEADER_BYTES, this.#length);
    return this.#finish(yield* compress(codec, records, compressionLevel, BATCH_HEADER_BYTES), withCrc);
  }

  /** Reads the records back, as views of the builder's buffer. Their offsets are relative to the batch. */
  records(): RecordView[] {
    const cursor = new RecordCursor();
    cursor.reset(this.#bytes, BATCH_HEADER_BYTES, this.#length);
    return Array.from({ length: this.#count }, () => {
      cursor.next();
      return new RecordView(cursor, cursor.offsetDelta, this.#baseTimestamp + cursor.timestampDelta, 'CreateTime', -1);
    });
  }

  #finish(batch: Uint8Array, withCrc: boolean): Uint8Array {
    this.#writeHeader(batch);
    if (withCrc) updateCrc(batch, 0);
    return batch;
  }

  #writeHeader(batch: Uint8Array): void {
    const options = this.options;
    writeInt64(batch, 0, options.baseOffset ?? 0);
    writeInt32(batch, 8, batch.length - BATCH_LOG_OVERHEAD);
    writeInt32(batch, 12, options.partitionLeaderEpoch ?? -1);
    batch[16] = 2;
    writeInt16(batch, 21, this.#attributes());
    writeInt32(batch, 23, options.lastOffsetDelta ?? this.#lastOffsetDelta);
    writeInt64(batch, 27, this.#count === 0 ? (options.deleteHorizonMs ?? -1) : this.#baseTimestamp);
    writeInt64(batch, 35, options.maxTimestamp ?? this.#maxTimestamp);
    writeInt64(batch, 43, options.producerId ?? -1);
    writeInt16(batch, 51, options.producerEpoch ?? -1);
    writeInt32(batch, 53, options.baseSequence ?? -1);
    writeInt32(batch, 57, this.#count);
  }

  #attributes(): number {
    const { codec = 0, timestampType, transactional, control, deleteHorizonMs } = this.options;
    let attributes = codec;
    if (timestampType === 'LogAppendTime') attributes |= LOG_APPEND_TIME_BIT;
    if (transactional === true) attributes |= TRANSACTIONAL_BIT;
    if (control === true) attributes |= CONTROL_BIT;
    if (deleteHorizonMs !== undefined) attributes |= DELETE_HORIZON_BIT;
    return attributes;
  }

  #grow(needed: number): void {
    const grown = new Uint8Array(Math.max(needed, this.#bytes.length * 2));
    grown.set(this.#bytes.subarray(0, this.#length));
    this.#bytes = grown;
  }
}

function writeBytes(buffer: Uint8Array, at: number, bytes: Uint8Array | null): number {
  if (bytes === null) return writeVarint(buffer, at, -1);
  const start = writeVarint(buffer, at, bytes.length);
  // For short keys and values a loop is faster than a call of `set`.
  if (bytes.length > 32) buffer.set(bytes, start);
  else for (let i = 0; i < bytes.length; i++) buffer[start + i] = bytes[i]!;
  return start + bytes.length;
}

function writeHeader(buffer: Uint8Array, at: number, header: RecordHeader): number {
  return writeBytes(buffer, writeBytes(buffer, at, headerNameBytes(header.key)), header.value);
}
