/**
 * Cleans one log: reads the keys of its uncleaned part, then writes all segments before the end of that part again without outdated
 * records. Files are read and written in the thread pool. Everything else runs in steps, or for large batches in another thread.
 */
import { FileError, runSteps, type Steps } from '@millrace/platform';
import { batchSizeInBytes } from '@millrace/protocol/internal';
import type { LogEnvironment } from '../log/log-config.js';
import { ownOffsets } from '../log/log-offsets.js';
import { abortedTransactions } from '../log/log-reader.js';
import { type Claim, JobAborted } from '../log/log-removals.js';
import type { Log } from '../log/log.js';
import type { LogSegment } from '../segment/log-segment.js';
import { StorageError } from '../storage-error.js';
import { type BatchChunk, batchChunks } from './batch-chunks.js';
import { BatchFilter } from './batch-filter.js';
import type { CleanableRange } from './cleanable-range.js';
import { CleanedTransactions } from './cleaned-transactions.js';
import { BYTES_PER_SLOT, KeyOffsets, newKeyTable } from './key-offsets.js';
import { readKeys } from './read-keys.js';
import { Replacement, replaceSegments } from './replace-segments.js';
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
  /** When the first of the remaining tombstones can be removed; Infinity if there is none. */
  nextPurgeMs: number;
}

const SMALLEST_BUFFER_BYTES = 4096;
/** Fewer keys per slot make look-ups faster, as long as the limit allows it. */
const SLOTS_PER_OFFSET = 1.5;

export function cleanLog(log: Log, claim: Claim, range: CleanableRange, options: CleaningOptions): Promise<CleaningResult> {
  return new LogCleaning(log, claim, range, options).run();
}

class LogCleaning {
  readonly #log: Log;
  readonly #range: CleanableRange;
  readonly #options: CleaningOptions;
  readonly #claim: Claim;
  readonly #nowMs: number;
  readonly #keys: KeyOffsets;
  readonly #buffer: Uint8Array;
  #bytesRead = 0;
  #bytesWritten = 0;
  #nextPurgeMs = Infinity;

  constructor(log: Log, claim: Claim, range: CleanableRange, options: CleaningOptions) {
    this.#log = log;
    this.#range = range;
    this.#options = options;
    this.#claim = claim;
    this.#nowMs = options.environment.clock.now();
    const needed = Math.ceil((range.endOffset - range.firstDirtyOffset) * SLOTS_PER_OFFSET) + 2;
    const slots = Math.min(needed, Math.floor(options.keyBufferBytes / BYTES_PER_SLOT));
    this.#keys = new KeyOffsets(newKeyTable(options.environment.random, slots, options.keyLoadFactor));
    this.#buffer = new Uint8Array(Math.max(SMALLEST_BUFFER_BYTES, options.ioBufferBytes));
  }

  async run(): Promise<CleaningResult> {
    const keys = this.#keys;
    this.#check();
    await this.#readAllKeys();
    this.#check();
    const cleanedOffset = keys.latestOffset + 1;
    if (cleanedOffset <= this.#range.firstDirtyOffset)
      throw new Error(`the keys of one batch do not fit into log.cleaner.dedupe.buffer.size=${this.#options.keyBufferBytes}: increase it`);
    const transactions = new CleanedTransactions();
    for (const group of groupSegments(this.#log.segments, cleanedOffset, this.#log.config)) await this.#cleanGroup(group, transactions);
    this.#check();
    this.#log[ownOffsets].noteCleaned(cleanedOffset);
    return {
      cleanedOffset,
      bytesRead: this.#bytesRead,
      bytesWritten: this.#bytesWritten,
      keyBufferUtilization: keys.utilization,
      nextPurgeMs: this.#nextPurgeMs,
    };
  }

  async #readAllKeys(): Promise<void> {
    const { firstDirtyOffset, endOffset } = this.#range;
    const { segments } = this.#log;
    const transactions = new CleanedTransactions();
    transactions.expect(abortedTransactions(this.#log, firstDirtyOffset, endOffset));
    for (const segment of segments.all.slice()) {
      this.#check();
      if (segment.baseOffset >= endOffset) return;
      const segmentEnd = segments.endOffsetAfter(segment, endOffset);
      if (segmentEnd <= firstDirtyOffset) continue;
      const isComplete = await this.#eachChunk(segment, firstDirtyOffset, (chunk) =>
        this.#stepped(readKeys(chunk, firstDirtyOffset, this.#keys, transactions)),
      );
      if (!isComplete) return;
      // The segment may end with a gap.
      this.#keys.latestOffset = segmentEnd - 1;
    }
  }

  /** Stops and returns false when `run` returns false. */
  async #eachChunk(segment: LogSegment, fromOffset: number, run: (chunk: BatchChunk) => Promise<boolean>): Promise<boolean> {
    for await (const chunk of batchChunks(this.#log, segment, fromOffset, this.#buffer)) {
      this.#check();
      this.#bytesRead += chunk.length;
      if (!(await run(chunk))) return false;
      await this.#options.throttle(chunk.length);
      this.#check();
    }
    this.#check();
    return true;
  }

  async #cleanGroup(sources: readonly LogSegment[], transactions: CleanedTransactions): Promise<void> {
    this.#check();
    const log = this.#log;
    const { copies } = log.removals;
    const filter = new BatchFilter({
      keys: this.#keys,
      transactions,
      producers: log.producerState,
      nowMs: this.#nowMs,
      deleteRetentionMs: log.config.deleteRetentionMs,
      endOffset: this.#range.endOffset,
      purgeableOffset: copies.purgeableOffset,
    });
    const cleaned = new Replacement(log, sources);
    try {
      transactions.onAbortedKept = (transaction) => cleaned.segment.transactionIndex.append(transaction);
      for (const source of sources) {
        this.#check();
        transactions.expect(abortedTransactions(log, source.baseOffset, log.segments.endOffsetAfter(source, log.logEndOffset)));
        await this.#eachChunk(source, 0, (chunk) => this.#copy(chunk, filter, cleaned));
      }
      await cleaned.finish(this.#claim);
      this.#check();
      if (filter.purgedOffset > copies.purgeableOffset) throw new JobAborted('a new copy of the log needs its tombstones');
      copies.notePurged(filter.purgedOffset);
      this.#nextPurgeMs = Math.min(this.#nextPurgeMs, filter.nextPurgeMs);
    } catch (error) {
      await cleaned.discard();
      throw error;
    }
    await replaceSegments(log, this.#claim, [cleaned]);
  }

  async #copy(chunk: BatchChunk, filter: BatchFilter, cleaned: Replacement): Promise<boolean> {
    const length = await cleaned.append(await this.#stepped(filterChunk(filter, chunk)));
    this.#bytesWritten += length;
    await this.#options.throttle(length);
    return true;
  }

  #stepped<T>(steps: Steps<T>): Promise<T> {
    return runSteps(this.#options.environment, steps);
  }

  #check(): void {
    this.#claim.check();
    if (this.#options.isStopped()) throw new JobAborted('the cleaner was stopped');
    if (!this.#log.config.cleanupCompact) throw new JobAborted('the log is no longer compacted');
  }
}

function* filterChunk(filter: BatchFilter, { buffer, length }: BatchChunk): Steps<Uint8Array[]> {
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
