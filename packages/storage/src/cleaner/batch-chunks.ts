/** Reads a segment in chunks of whole batches, in the thread pool. A damaged batch throws a `ProtocolError` or a `StorageError`. */
import { BATCH_LOG_OVERHEAD, batchCodec, batchMagic, batchSizeInBytes, ensureCodec, nextBatchSize, ZSTD } from '@millrace/protocol';
import type { LogSegment } from '../segment/log-segment.js';

export class BatchChunks {
  buffer: Uint8Array;
  /** The number of bytes in `buffer` that are whole batches. */
  length = 0;
  readonly #segment: LogSegment;
  #position: number;

  /** The segment must be held while it is read. */
  constructor(segment: LogSegment, position: number, buffer: Uint8Array) {
    this.#segment = segment;
    this.#position = position;
    this.buffer = buffer;
  }

  /** Returns false at the end of the segment. */
  async next(): Promise<boolean> {
    this.#position += this.length;
    this.length = 0;
    const left = this.#segment.size - this.#position;
    if (left <= 0) return false;
    for (;;) {
      const wanted = Math.min(left, this.buffer.length);
      const count = await this.#segment.held.file.read(this.buffer, 0, wanted, this.#position);
      if (count < wanted) throw this.#segment.corrupt(`read ${count} bytes, expected ${wanted}`, this.#position);
      const needsZstd = this.#findBatches(count);
      if (needsZstd) await ensureCodec(ZSTD);
      if (this.length > 0) return true;
      const needed = count < BATCH_LOG_OVERHEAD ? Infinity : batchSizeInBytes(this.buffer, 0);
      if (needed > left) throw this.#segment.corrupt(`the last batch is incomplete`, this.#position);
      this.buffer = new Uint8Array(needed);
    }
  }

  /** Returns whether a batch is compressed with zstd, whose codec is loaded on demand. */
  #findBatches(count: number): boolean {
    let needsZstd = false;
    for (let size = nextBatchSize(this.buffer, 0, count); size > 0; size = nextBatchSize(this.buffer, this.length, count)) {
      if (batchMagic(this.buffer, this.length) === 2 && batchCodec(this.buffer, this.length) === ZSTD) needsZstd = true;
      this.length += size;
    }
    return needsZstd;
  }
}
