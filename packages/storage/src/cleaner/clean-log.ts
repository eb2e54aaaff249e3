/**
 * Cleans one log: reads the keys of its uncleaned part, then writes all segments before the end of that part again without outdated
 * records. Files are read and written in the thread pool. Everything else runs in steps, or for large batches in another thread.
 */
import { FileError, runSteps, type Steps } from '@millrace/platform';
import { batchSizeInBytes } from '@millrace/protocol';
import type { LogEnvironment } from '../log/log-config.js';
import { syncSegment } from '../log/log-flusher.js';
import { abortedTransactions } from '../log/log-reader.js';
import type { Log } from '../log/log.js';
import { CLEANED_SUFFIX, LOG_SUFFIX } from '../segment/file-names.js';
import { LogSegment } from '../segment/log-segment.js';
import { StorageError } from '../storage-error.js';
import { BatchChunks } from './batch-chunks.js';
import { BatchFilter } from './batch-filter.js';
import type { CleanableRange } from './cleanable-range.js';
import { CleanedTransactions } from './cleaned-transactions.js';
import { BYTES_PER_SLOT, KeyOffsets, newKeyTable } from './key-offsets.js';
import { readKeys } from './read-keys.js';
import { replaceSegments } from './replace-segments.js';
import { groupSegments } from './segment-groups.js';

export interface CleaningOptions {
  environment: LogEnvironment;
  /** The limit for the map of keys. */
  keyBufferBytes: number;
  keyLoadFactor: number;
  ioBufferBytes: number;
  isStopped: () => boolean;
  /** Waits as long as the limit for the throughput requires. */
  throttle: (bytes: number) => Promise<void>;
}

export interface CleaningResult {
  /** Everything before this offset is clean now. */
  cleanedOffset: number;
  bytesRead: number;
  bytesWritten: number;
  keyBufferUtilization: number;
}

/** The log was closed, truncated or reconfigured meanwhile. Nothing is wrong with it, and the next round tries again. */
export class CleaningAborted extends Error {
  override readonly name = 'CleaningAborted';
}

const SMALLEST_BUFFER_BYTES = 4096;
/** Fewer keys per slot make look-ups faster, as long as the limit allows it. */
const SLOTS_PER_OFFSET = 1.5;

export function cleanLog(log: Log, range: CleanableRange, options: CleaningOptions): Promise<CleaningResult> {
  return new LogCleaning(log, range, options).run();
}

class LogCleaning {
  readonly #log: Log;
  readonly #range: CleanableRange;
  readonly #options: CleaningOptions;
  readonly #truncations: number;
  readonly #nowMs: number;
  readonly #keys: KeyOffsets;
  #buffer: Uint8Array;
  #bytesRead = 0;
  #bytesWritten = 0;

  constructor(log: Log, range: CleanableRange, options: CleaningOptions) {
    this.#log = log;
    this.#range = range;
    this.#options = options;
    this.#truncations = log.truncations;
    this.#nowMs = options.environment.clock.now();
    const needed = Math.ceil((range.endOffset - range.firstDirtyOffset) * SLOTS_PER_OFFSET) + 2;
    const slots = Math.min(needed, Math.floor(options.keyBufferBytes / BYTES_PER_SLOT));
    this.#keys = new KeyOffsets(newKeyTable(options.environment.random, slots, options.keyLoadFactor));
    this.#buffer = new Uint8Array(Math.max(SMALLEST_BUFFER_BYTES, options.ioBufferBytes));
  }

  async run(): Promise<CleaningResult> {
    const keys = this.#keys;
    await this.#readAllKeys();
    const cleanedOffset = keys.latestOffset + 1;
    if (cleanedOffset <= this.#range.firstDirtyOffset)
      throw new Error(`the keys of one batch do not fit into log.cleaner.dedupe.buffer.size=${this.#options.keyBufferBytes}: increase it`);
    const transactions = new CleanedTransactions();
    for (const group of groupSegments(this.#log.segments, cleanedOffset, this.#log.config)) await this.#cleanGroup(group, transactions);
    return { cleanedOffset, bytesRead: this.#bytesRead, bytesWritten: this.#bytesWritten, keyBufferUtilization: keys.utilization };
  }

  async #readAllKeys(): Promise<void> {
    const { firstDirtyOffset, endOffset } = this.#range;
    const { segments } = this.#log;
    const transactions = new CleanedTransactions();
    transactions.expect(abortedTransactions(this.#log, firstDirtyOffset, endOffset));
    for (const segment of segments.all.slice()) {
      if (segment.baseOffset >= endOffset) return;
      const segmentEnd = segments.endOffsetAfter(segment, endOffset);
      if (segmentEnd <= firstDirtyOffset) continue;
      const position = segment.baseOffset >= firstDirtyOffset ? 0 : segment.offsetIndex.positionFor(firstDirtyOffset);
      const isComplete = await this.#eachChunk(segment, position, (chunk) =>
        this.#stepped(readKeys(chunk, firstDirtyOffset, this.#keys, transactions)),
      );
      if (!isComplete) return;
      // The segment may end with a gap.
      this.#keys.latestOffset = segmentEnd - 1;
    }
  }

  /** Stops and returns false when `run` returns false. */
  async #eachChunk(segment: LogSegment, position: number, run: (chunk: BatchChunks) => Promise<boolean>): Promise<boolean> {
    segment.held.hold();
    try {
      const chunk = new BatchChunks(segment, position, this.#buffer);
      while (await chunk.next()) {
        this.#check();
        this.#buffer = chunk.buffer;
        this.#bytesRead += chunk.length;
        if (!(await run(chunk))) return false;
        await this.#options.throttle(chunk.length);
        this.#check();
      }
      return true;
    } finally {
      segment.held.release();
    }
  }

  async #cleanGroup(sources: readonly LogSegment[], transactions: CleanedTransactions): Promise<void> {
    this.#check();
    const log = this.#log;
    const { files } = this.#options.environment;
    const [first] = sources;
    const cleaned = new LogSegment({
      files,
      directory: log.directory,
      baseOffset: first!.baseOffset,
      isNew: true,
      createdMs: first!.createdMs,
      rollJitterMs: first!.rollJitterMs,
      nameSuffix: CLEANED_SUFFIX,
    });
    try {
      transactions.onAbortedKept = (transaction) => cleaned.transactionIndex.append(transaction);
      // The file must exist even if no batch stays.
      void cleaned.held.file;
      for (const source of sources) await this.#copy(source, cleaned, transactions);
      cleaned.finish();
      await syncSegment(cleaned);
      this.#check();
      if (sources.some((source) => source.isClosed)) throw new CleaningAborted('retention deleted a segment');
      // Retention uses this time for segments without timestamps.
      files.setModified(cleaned.pathOf(LOG_SUFFIX), files.stat(sources.at(-1)!.pathOf(LOG_SUFFIX))?.modifiedMs ?? this.#nowMs);
    } catch (error) {
      cleaned.close();
      // The directory of a closed log may belong to another log by now. The next start removes the files.
      if (!log.isClosed) await cleaned.removeFiles();
      throw error;
    }
    try {
      await replaceSegments(log, sources, cleaned);
    } catch (error) {
      throw log.fail(error);
    }
    this.#check();
  }

  async #copy(source: LogSegment, cleaned: LogSegment, transactions: CleanedTransactions): Promise<void> {
    const log = this.#log;
    transactions.expect(abortedTransactions(log, source.baseOffset, log.segments.endOffsetAfter(source, log.logEndOffset)));
    const filter = new BatchFilter({
      keys: this.#keys,
      transactions,
      producers: log.producerState,
      nowMs: this.#nowMs,
      deleteRetentionMs: log.config.deleteRetentionMs,
      endOffset: this.#range.endOffset,
    });
    await this.#eachChunk(source, 0, async (chunk) => {
      const batches = await this.#stepped(filterChunk(filter, chunk));
      await this.#append(cleaned, batches);
      return true;
    });
  }

  async #append(cleaned: LogSegment, batches: readonly Uint8Array[]): Promise<void> {
    const bytes = new Uint8Array(batches.reduce((sum, batch) => sum + batch.length, 0));
    const start = cleaned.size;
    let length = 0;
    for (const batch of batches) {
      bytes.set(batch, length);
      cleaned.noteBatch(batch, 0, start + length, this.#log.config.indexIntervalBytes);
      length += batch.length;
    }
    for (let done = 0; done < length;) done += await cleaned.held.file.write(bytes, done, length - done, start + done);
    cleaned.size += length;
    cleaned.writtenSize = cleaned.size;
    cleaned.warm.add(start, length);
    this.#bytesWritten += length;
    await this.#options.throttle(length);
  }

  #stepped<T>(steps: Steps<T>): Promise<T> {
    return runSteps(this.#options.environment, steps);
  }

  /** After a truncation the last value of a key may be gone, and the map would remove the one before it as well. */
  #check(): void {
    const log = this.#log;
    if (log.failure !== null) throw log.failure;
    if (this.#options.isStopped() || log.isClosed) throw new CleaningAborted('the log was closed');
    if (log.truncations !== this.#truncations) throw new CleaningAborted('the log was truncated');
    if (!log.config.cleanupCompact) throw new CleaningAborted('the log is no longer compacted');
  }
}

function* filterChunk(filter: BatchFilter, { buffer, length }: BatchChunks): Steps<Uint8Array[]> {
  const kept: Uint8Array[] = [];
  for (let at = 0; at < length;) {
    const size = batchSizeInBytes(buffer, at);
    const batch = yield* filter.filter(buffer, at, size);
    if (batch !== null) kept.push(batch);
    at += size;
    yield;
  }
  return kept;
}

/** Whether the disk is full. Even if a sync says so, that is no reason to give up on a log, because the old segments are still complete. */
export function lacksRoom(error: unknown): boolean {
  const cause = error instanceof StorageError ? error.cause : error;
  return cause instanceof FileError && (cause.code === 'ENOSPC' || cause.code === 'EDQUOT');
}
