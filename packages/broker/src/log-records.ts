/** Reads a log batch by batch, to rebuild the state of a coordinator. The event loop is free between two reads. A failed read takes the log offline. */
import { FileError, type Timers } from '@millrace/platform';
import { ErrorCode, RecordReader } from '@millrace/protocol';
import type { Log } from '@millrace/storage';

/** Some hundred records, which are replayed in about a millisecond. */
const STEP_BYTES = 64 * 1024;

/**
 * Yields a reader positioned at each batch from offset `from` (default: the start of the log) to `to` (default: its end).
 * @param source its log can be replaced meanwhile by one with the same records
 */
export async function* readBatches(
  timers: Timers,
  source: { readonly log: Log },
  from: number = source.log.logStartOffset,
  to?: number,
): AsyncGenerator<RecordReader, void, void> {
  let offset = from;
  while (offset < (to ?? source.log.logEndOffset)) {
    const { log } = source;
    const found = log.read(offset, STEP_BYTES, { upTo: 'logEnd', minOneBatch: true });
    if (found.errorCode !== ErrorCode.NONE)
      throw new Error(`reading ${log.topic}-${log.partition} at offset ${offset} failed with error ${found.errorCode}`);
    if (found.records === null) return;
    const bytes = new Uint8Array(found.records.byteLength);
    try {
      const read = await found.records.readInto(bytes, 0, 0, bytes.length);
      if (read < bytes.length) throw new Error(`${log.topic}-${log.partition} gave ${read} of ${bytes.length} bytes at offset ${offset}`);
    } catch (error) {
      // Otherwise this node stays the leader of a partition that it cannot read.
      throw error instanceof FileError ? log.fail(error) : error;
    } finally {
      found.records.release();
    }
    const reader = new RecordReader(bytes);
    let next = offset;
    while (reader.nextBatch()) {
      next = reader.lastOffset + 1;
      if (next > offset) yield reader;
    }
    if (next <= offset) throw new Error(`no whole batch at offset ${offset} of ${log.topic}-${log.partition}`);
    offset = next;
    await new Promise<void>((resolve) => {
      timers.soon(resolve);
    });
  }
}
