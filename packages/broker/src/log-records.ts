/** Reads a log batch by batch, to rebuild the state of a coordinator. The event loop is free between two reads. A failed read takes the log offline. */
import { FileError, type Timers } from '@millrace/platform';
import { ErrorCode, RecordReader } from '@millrace/protocol/internal';
import type { Log, LogCopy } from '@millrace/storage';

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
  for await (const chunk of readChunks(timers, source, STEP_BYTES, from, to)) yield* chunk;
}

/** The same with the batches of one read together. The caller must go through all of them before it takes the next chunk. */
export async function* readChunks(
  timers: Timers,
  source: { readonly log: Log },
  chunkBytes: number,
  from: number = source.log.logStartOffset,
  to?: number,
): AsyncGenerator<Iterable<RecordReader>, void, void> {
  // The cleaner must not purge the tombstone of a value that was read already.
  const copies = new Map<Log, LogCopy>();
  const logAt = (offset: number): Log => {
    const { log } = source;
    if (!log.config.cleanupCompact) return log;
    if (!copies.has(log)) copies.set(log, log.removals.copies.open());
    copies.get(log)!.advance(offset, true);
    return log;
  };
  try {
    yield* chunksOf(timers, logAt, chunkBytes, from, () => to ?? source.log.logEndOffset);
  } finally {
    for (const copy of copies.values()) copy.close();
  }
}

async function* chunksOf(
  timers: Timers,
  logAt: (offset: number) => Log,
  chunkBytes: number,
  from: number,
  end: () => number,
): AsyncGenerator<Iterable<RecordReader>, void, void> {
  let offset = from;
  while (offset < end()) {
    const log = logAt(offset);
    const found = log.read(offset, chunkBytes, { upTo: 'logEnd', minOneBatch: true });
    const damage =
      found.errorCode === ErrorCode.CORRUPT_MESSAGE ? log.damage.ranges.find(({ endOffset }) => offset < endOffset) : undefined;
    if (damage !== undefined)
      throw new Error(`${damage.path} is damaged at offsets ${damage.firstOffset} to ${damage.endOffset - 1}: ${damage.reason}`);
    if (found.errorCode !== ErrorCode.NONE)
      throw new Error(`reading ${log.topic}-${log.partition} at offset ${offset} failed with error ${found.errorCode}`);
    if (found.records === null) return;
    const bytes = new Uint8Array(found.records.byteLength);
    try {
      const read = await found.records.readInto(bytes, 0, 0, bytes.length);
      if (read < bytes.length) throw new Error(`${log.topic}-${log.partition} gave ${read} of ${bytes.length} bytes at offset ${offset}`);
      // The next read ends before the damage.
      if (!log.isClosed && log.damage.checkAt(offset, bytes.length)) continue;
    } catch (error) {
      // Otherwise this node stays the leader of a partition that it cannot read.
      throw error instanceof FileError ? log.fail(error) : error;
    } finally {
      found.records.release();
    }
    const position = { offset };
    yield batchesIn(bytes, position);
    if (position.offset === offset) throw new Error(`no whole batch at offset ${offset} of ${log.topic}-${log.partition}`);
    offset = position.offset;
    await new Promise<void>((resolve) => {
      timers.soon(resolve);
    });
  }
}

/** Skips the batches before the position, and moves it behind each one that it yields. */
function* batchesIn(bytes: Uint8Array, position: { offset: number }): Generator<RecordReader, void, void> {
  const reader = new RecordReader(bytes);
  while (reader.nextBatch()) {
    if (reader.lastOffset < position.offset) continue;
    position.offset = reader.lastOffset + 1;
    yield reader;
  }
}
