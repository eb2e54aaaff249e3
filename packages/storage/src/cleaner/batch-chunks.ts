/** Reads a segment in chunks of whole, verified batches. A wrong offset that the cleaner took for true would make it remove the wrong record. */
import { batchCodec, ensureCodec, ZSTD } from '@millrace/protocol/internal';
import { JobAborted } from '../log/log-removals.js';
import type { Log } from '../log/log.js';
import { isLegacy, lastOffsetOf } from '../segment/batch-fields.js';
import { BatchScan } from '../segment/batch-scan.js';
import type { LogSegment } from '../segment/log-segment.js';

export interface BatchChunk {
  readonly buffer: Uint8Array;
  /** The number of bytes in `buffer` that are batches. */
  readonly length: number;
}

/** Each chunk is valid until the next one is requested. */
export async function* batchChunks(
  log: Log,
  segment: LogSegment,
  fromOffset: number,
  buffer: Uint8Array,
): AsyncGenerator<BatchChunk, void, void> {
  let length = 0;
  for await (const item of log.damage.read(segment)) {
    if (!(item instanceof BatchScan)) throw new JobAborted('the log is damaged');
    const batch = item.buffer.subarray(item.at, item.at + item.size);
    if (lastOffsetOf(batch, 0) < fromOffset) continue;
    if (!isLegacy(batch, 0) && batchCodec(batch, 0) === ZSTD) await ensureCodec(ZSTD);
    if (length > 0 && length + batch.length > buffer.length) {
      yield { buffer, length };
      length = 0;
    }
    if (batch.length > buffer.length) buffer = new Uint8Array(batch.length);
    buffer.set(batch, length);
    length += batch.length;
  }
  if (length > 0) yield { buffer, length };
}
