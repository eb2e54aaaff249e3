/**
 * The log of one partition. An append assigns offsets at once, `LogWriter` writes the bytes later, and `LogDurability` has them synced.
 * The invariants:
 *
 * - `logEndOffset` (appended) ≥ `writtenOffset` (in the file) ≥ `durableOffset` (synced, perhaps only in the journal) ≥ `flushedOffset`.
 * - Only a truncation or a failure removes records from the end, and it fails those who wait for their offsets.
 * - A failed file call fails the log for good: it drops its unwritten records, and takes no more. A full disk only makes it wait.
 */
import { ensureCodec, ErrorCode, ZSTD } from '@millrace/protocol/internal';
import type { Files, Steps } from '@millrace/platform';
import type { DiskSpace } from '../directory/disk-space.js';
import { LogJournal } from '../journal/log-journal.js';
import { activeProducersOf, type ActiveProducer } from '../producer-state/active-producers.js';
import type { ProducerState } from '../producer-state/producer-state.js';
import { LogSegment, type RollLimits } from '../segment/log-segment.js';
import { RecentBatches } from '../segment/recent-batches.js';
import { asStorageError, isDiskFull, StorageError } from '../storage-error.js';
import { refused, type AppendOptions, type AppendResult } from './append-result.js';
import { checkAhead, type CheckedBatch } from './batch-checks.js';
import type { LeaderEpochs } from './leader-epochs.js';
import { appendAsFollower, appendAsLeader } from './log-appender.js';
import type { LogConfig, LogEnvironment } from './log-config.js';
import { LogDamage } from './log-damage.js';
import { LogDurability } from './log-durability.js';
import { LogFlusher } from './log-flusher.js';
import { LogOffsets, ownOffsets, type LoadedOffsets } from './log-offsets.js';
import { collectAborted, failedRead, readLog, type LogRead, type ReadOptions } from './log-reader.js';
import { LogRemovals } from './log-removals.js';
import { deleteOldSegments, startDeletingOldSegments } from './log-retention.js';
import { LogSegments } from './log-segments.js';
import { extendLastSummary } from './log-summaries.js';
import { LogSummary } from './log-summary.js';
import { LogTail } from './log-tail.js';
import { endTiering } from './log-tiering.js';
import { findMaxTimestamp, findTimestamp, type TimestampOffset } from './timestamp-lookup.js';
import { restartAt, removeUnwritten, truncateLog } from './log-truncation.js';
import { ReadPace } from './read-pace.js';
import { LogWriter } from './log-writer.js';
import { OffsetWaiters, whenReached } from './offset-waiters.js';
import { WriteBarrier } from './write-barrier.js';

/** What loading found in the directory of the log. */
export interface LoadedLog extends LoadedOffsets {
  environment: LogEnvironment;
  directory: string;
  topic: string;
  partition: number;
  /** 22 characters. */
  topicId: string;
  config: LogConfig;
  segments: LogSegment[];
  leaderEpochs: LeaderEpochs;
  producerState: ProducerState;
  /** The names of the files in the directory. */
  names?: readonly string[];
}

export class Log {
  readonly topic: string;
  readonly partition: number;
  readonly topicId: string;
  config: LogConfig;
  /** Called when a truncation lowered `cleanedOffset`. */
  onCleanedOffsetLowered: (() => void) | null = null;
  /** Called before a truncation removes committed records. A follower does that if its new leader was not in sync. */
  onHighWatermarkLowered: (() => void) | null = null;
  /** Called before a truncation lowers `recoveryPoint`. If the old one is stored, it must be replaced before the next write. */
  onRecoveryPointLowered: (() => void) | null = null;
  /** Called after `writtenOffset`, `durableOffset` or `flushedOffset` moved, but never during an append. */
  onWritten: ((log: Log) => void) | null = null;
  /** Called once, when a file call failed and the log accepts no more appends. The log directory uses it to go offline as well. */
  onFailed: ((log: Log, error: StorageError) => void) | null = null;
  /** Called before `onFailed`, after the records that were not written yet were removed from the log. */
  onTakenBack: (() => void) | null = null;
  /** Called each time that a write finds no room. The records stay in the log, and are written when there is room. */
  onDiskFull: (() => void) | null = null;
  /** The disk of the log. Without it, a full disk fails the log like any other error. */
  space: DiskSpace | null = null;
  readonly durability: LogDurability;
  readonly damage: LogDamage;
  readonly removals: LogRemovals;

  // The rest is public only for the other files of this package.
  /** @internal */
  readonly [ownOffsets]: LogOffsets;
  readonly environment: LogEnvironment;
  readonly segments: LogSegments;
  readonly summary: LogSummary;
  readonly leaderEpochs: LeaderEpochs;
  readonly producerState: ProducerState;
  readonly recentBatches: RecentBatches = new RecentBatches();
  /** @internal */
  readonly tail: LogTail = new LogTail(this);
  readonly writer: LogWriter;
  readonly barrier: WriteBarrier = new WriteBarrier(this);
  readonly readPace: ReadPace;
  /**
   * How well the last large batch was compressed. It tells how large the next one is before it is decompressed.
   * It begins as a fraction, because the first one in a field makes V8 discard all compiled code that uses a log.
   */
  compressionRatio = 4.5;
  /** When the next append starts a new segment. */
  rollLimits!: RollLimits;
  #directory: string;
  readonly #writtenWaiters = new OffsetWaiters<Error | null>(null);
  #isClosed = false;
  #failure: StorageError | null = null;
  #isWaitingForRoom = false;
  #truncations = 0;
  /** A failed log can still be read, but which transactions are open may be lost with its files. */
  #stableBeforeFailure = Infinity;

  constructor(loaded: LoadedLog) {
    this.environment = loaded.environment;
    this.#directory = loaded.directory;
    this.topic = loaded.topic;
    this.partition = loaded.partition;
    this.topicId = loaded.topicId;
    this.config = loaded.config;
    this.segments = new LogSegments(loaded.segments);
    this.leaderEpochs = loaded.leaderEpochs;
    this.producerState = loaded.producerState;
    this[ownOffsets] = new LogOffsets(`${loaded.topic}-${loaded.partition}`, loaded);
    this.producerState.transactions.onHighWatermark(loaded.highWatermark);
    const journal = new LogJournal(this);
    this.durability = new LogDurability(this, new LogFlusher(this, journal), journal);
    this.summary = new LogSummary(this, loaded.names ?? []);
    this.removals = new LogRemovals(this, loaded.names ?? []);
    this.damage = new LogDamage(this, loaded.names ?? []);
    this.readPace = ReadPace.of(loaded.environment);
    this.writer = new LogWriter(this);
    this.updateConfig(loaded.config);
  }

  get logStartOffset(): number {
    return this[ownOffsets].start;
  }

  get logEndOffset(): number {
    return this[ownOffsets].end;
  }

  get writtenOffset(): number {
    return this[ownOffsets].written;
  }

  get flushedOffset(): number {
    return this[ownOffsets].flushed;
  }

  /** The records before this offset survive a power failure. */
  get durableOffset(): number {
    return this[ownOffsets].durable;
  }

  /** Recovery after a crash starts here: everything before is durable. */
  get recoveryPoint(): number {
    return this[ownOffsets].recoveryPoint;
  }

  get highWatermark(): number {
    return this[ownOffsets].highWatermark;
  }

  /** The log cleaner has cleaned everything before this offset. */
  get cleanedOffset(): number {
    return this[ownOffsets].cleaned;
  }

  /** The local records before this offset have a finished and recorded copy in remote storage. */
  get copiedOffset(): number {
    return this[ownOffsets].copied;
  }

  /** An alias of `updateCopiedOffset`, with the same check. */
  set copiedOffset(offset: number) {
    this.updateCopiedOffset(offset);
  }

  /** Tiered storage reports its progress here. Throws if the offset is beyond the log. */
  updateCopiedOffset(offset: number): void {
    this[ownOffsets].noteCopied(offset);
  }

  get failure(): StorageError | null {
    return this.#failure;
  }

  /** Whether a write found no room, and the files do not have everything yet. The log refuses appends meanwhile. */
  get isWaitingForRoom(): boolean {
    return this.#isWaitingForRoom;
  }

  get truncations(): number {
    return this.#truncations;
  }

  get directory(): string {
    return this.#directory;
  }

  get files(): Files {
    return this.environment.files;
  }

  /** The start of the records on this machine. With tiered storage it can be later than `logStartOffset`. */
  get localLogStartOffset(): number {
    return this.config.tiering === null ? this.logStartOffset : Math.max(this.logStartOffset, this.segments.at(0)!.baseOffset);
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  get sizeInBytes(): number {
    return this.segments.sizeInBytes;
  }

  /** The first offset of a transaction that is open, or whose marker is not replicated; null if there is none. */
  get firstUnstableOffset(): number | null {
    const first = this.producerState.transactions.firstUnstableOffset;
    return first === null ? null : Math.max(first, this.logStartOffset);
  }

  /** Consumers with isolation.level=read_committed read up to here. */
  get lastStableOffset(): number {
    const first = this.firstUnstableOffset;
    const beforeDamage = Math.max(this.damage.unstableOffset, this.logStartOffset);
    return Math.min(first ?? this.highWatermark, this.highWatermark, this.#stableBeforeFailure, beforeDamage);
  }

  /** Null before the first record. */
  get latestEpoch(): number | null {
    return this.leaderEpochs.latestEpoch;
  }

  updateConfig(config: LogConfig): void {
    if (config.tiering === null && this.config.tiering !== null) endTiering(this);
    // Tiering may have been off between the two configurations, and then its copies are being deleted.
    else if (config !== this.config) this.updateCopiedOffset(0);
    const wasAssumed = this.config.tiering?.isAssumed === true;
    this.config = config;
    if (wasAssumed && this.#failure === null) this.#orFail(() => this.damage.checkFirstSnapshot(), undefined);
    // The cleaner never cleans the active segment, so records must leave it in time.
    const segmentMs = config.cleanupCompact ? Math.min(config.segmentMs, config.maxCompactionLagMs) : config.segmentMs;
    this.rollLimits = { segmentBytes: config.segmentBytes, segmentMs, segmentIndexBytes: config.segmentIndexBytes };
    this.leaderEpochs.needsChecksum = config.tiering !== null;
    this.producerState.expirationMs = config.producerIdExpirationMs;
    if (config.compressionType === 'zstd') void ensureCodec(ZSTD);
  }

  /**
   * Checks a client's batch for `append`, in another thread if it is large after decompression. Then the event loop is free meanwhile.
   * Returns null if there is no need: `append` checks the batch itself.
   */
  checkAhead(batch: Uint8Array, options: AppendOptions): CheckedBatch | Promise<CheckedBatch> | null {
    return checkAhead(this, batch, options);
  }

  /**
   * Appends one record batch: checks it, and writes its offset and leader epoch into `batch`. The caller must not change the bytes
   * afterwards. After an error the log is unchanged.
   */
  append(batch: Uint8Array, options: AppendOptions): AppendResult {
    this.#mustBeOpen();
    try {
      return appendAsLeader(this, batch, options);
    } catch (error) {
      return refused(ErrorCode.KAFKA_STORAGE_ERROR, this.fail(error).message);
    }
  }

  /**
   * Appends whole batches as a leader sent them, with their offsets. Batches of an epoch after `leaderEpoch` are left out, and so is an
   * incomplete batch at the end.
   * @param onStored runs when all batches are in their files and `records` may change. It does not run if none is appended, or if the last
   * one is removed before.
   */
  appendAsFollower(records: Uint8Array, leaderEpoch: number, onStored?: () => void): AppendResult {
    this.#mustBeOpen();
    try {
      return appendAsFollower(this, records, leaderEpoch, this.environment.clock.now(), onStored);
    } catch (error) {
      return refused(ErrorCode.KAFKA_STORAGE_ERROR, this.fail(error).message);
    }
  }

  /** Notes where an epoch begins. A new leader does this before its first append. */
  assignEpochStart(epoch: number, startOffset: number): void {
    this.leaderEpochs.assign(epoch, startOffset);
  }

  /** Resolves when everything before `offset` is in the file. Rejects with a `StorageError` if the log fails or the disk is full. */
  whenWritten(offset: number): Promise<void> {
    if (this.writtenOffset >= offset) return Promise.resolve();
    const { endError } = this;
    return endError === null ? whenReached(this.#writtenWaiters, offset) : Promise.reject(endError);
  }

  /** Why nothing more is written or synced, so that a new wait would never end; null while the log works. */
  get endError(): Error | null {
    return this.failure ?? (this.#isClosed ? this.#closedError() : null);
  }

  /** See `LogDurability.flush`. */
  flush(): Promise<void> {
    return this.durability.flush();
  }

  /** @internal Called by the writer: everything before this offset is in the files. */
  noteWritten(endOffset: number, needsFlush: boolean): void {
    this[ownOffsets].noteWritten(endOffset);
    this.#writtenWaiters.reached(endOffset);
    this.durability.onWritten(needsFlush);
    this.onWritten?.(this);
  }

  /** @internal See `DurableLog`. */
  noteSynced(): void {
    this.onWritten?.(this);
  }

  #failWaiters(error: Error): void {
    this.#writtenWaiters.fail(this.writtenOffset, error);
    this.durability.failWaiters(error);
  }

  /** @internal Called by the writer. The batches stay in its queue, and its next `drain` tries them again. */
  noteWriteFailed(error: unknown): void {
    if (!this.waitForRoom(error)) return void this.fail(error);
    try {
      // The write may have left a part of a batch. After a truncation of the log, no later write would replace those bytes.
      for (const { held, isDirty, pending, writtenSize, deferredCuts } of this.segments.all)
        if (held.isOpen && deferredCuts === 0 && (isDirty || pending.length > 0) && held.file.size() > writtenSize)
          held.file.truncate(writtenSize);
    } catch (cause) {
      this.fail(cause);
    }
  }

  /**
   * Returns false unless the disk is full and the log can wait for room. The unwritten records must stay in the log: followers may have
   * them already, and the producer state and the coordinators count on them.
   */
  waitForRoom(cause: unknown): boolean {
    const { space } = this;
    if (space === null || space.isClosed || this.failure !== null || this.#isClosed || !isDiskFull(cause)) return false;
    const error = asStorageError(cause, this.#directory);
    space.noteFull(error.message);
    if (!this.isWaitingForRoom) space.retryLater(() => this.#writeAgain(space));
    this.#isWaitingForRoom = true;
    this.#failWaiters(error);
    this.onDiskFull?.();
    return true;
  }

  #writeAgain(space: DiskSpace): void {
    this.#isWaitingForRoom =
      this.failure === null && !this.#isClosed && (!this.writer.isIdle || this.barrier.isUp || this.durability.isFlushing);
    if (!this.isWaitingForRoom) return;
    space.retryLater(() => this.#writeAgain(space));
    this.writer.drain();
  }

  /** For truncation. Call it before the files change. */
  lowerHighWatermark(offset: number): void {
    if (offset >= this.highWatermark) return;
    this[ownOffsets].lowerHighWatermark(offset);
    this.onHighWatermarkLowered?.();
  }

  /** For truncation. Fails those who wait for an offset after `keptOffset`: it may have other records later. */
  onTruncated(keptOffset: number): void {
    this.#truncations++;
    this.tail.clear();
    this.removals.revoke('the log was truncated');
    this.removals.copies.noteTruncated(Math.max(0, keptOffset));
    this.updateCopiedOffset(0);
    if (this.cleanedOffset > this.logEndOffset) {
      this[ownOffsets].noteCleaned(this.logEndOffset);
      this.onCleanedOffsetLowered?.();
    }
    const error = new StorageError('io', this.#directory, `truncated to offset ${this.logEndOffset}`);
    this.#writtenWaiters.fail(keptOffset, error);
    this.#writtenWaiters.reached(this.writtenOffset);
    this.durability.onTruncated(keptOffset, error);
  }

  /** Removes records that are not written yet, and refuses appends from now on. Returns the error to throw. */
  fail(cause: unknown): StorageError {
    const error = asStorageError(cause, this.#directory);
    if (this.failure !== null) return this.failure;
    // A flush was under way when the log was deleted. Its files no longer matter.
    if (this.#isClosed) return error;
    this.#stableBeforeFailure = this.lastStableOffset;
    this.#failure = error;
    this[ownOffsets].endChecks();
    this.tail.clear();
    this.environment.logger.error('log failed', { topic: this.topic, partition: this.partition, error });
    this.#failWaiters(error);
    removeUnwritten(this, this.writtenOffset);
    this.onTakenBack?.();
    this.onFailed?.(this, error);
    return error;
  }

  /** Moves the high watermark forward, at most to the end of the log. Returns false if it did not move. */
  updateHighWatermark(offset: number): boolean {
    const moved = Math.min(Math.max(offset, this.logStartOffset), this.logEndOffset);
    if (moved <= this.highWatermark) return false;
    this[ownOffsets].raiseHighWatermark(moved);
    this.producerState.transactions.onHighWatermark(moved);
    return true;
  }

  /** Finds the range of a file to send. Reads only headers. */
  read(offset: number, maxBytes: number, options: ReadOptions): LogRead {
    this.#mustBeOpen();
    try {
      return readLog(this, offset, maxBytes, options);
    } catch (error) {
      this.fail(error);
      return failedRead(this);
    }
  }

  /** The aborted transactions with records in [fromOffset, toOffset). Null if they cannot be read: the records must not be returned then. */
  collectAborted(fromOffset: number, toOffset: number): { producerId: number; firstOffset: number }[] | null {
    if (fromOffset < this.localLogStartOffset && this.config.tiering !== null)
      return this.environment.remoteReads?.collectAborted(this, fromOffset, toOffset) ?? null;
    return this.#orFail(() => collectAborted(this, fromOffset, toOffset), null);
  }

  /** The first record at or after this time; null if there is none. Throws a `ProtocolError` if damage may hide it. */
  *offsetForTimestamp(timestamp: number): Steps<TimestampOffset | null> {
    return yield* this.#lookUp(findTimestamp(this, timestamp));
  }

  /** The first record with the largest timestamp; null if the log is empty. Throws like `offsetForTimestamp`. */
  *maxTimestampOffset(): Steps<TimestampOffset | null> {
    return yield* this.#lookUp(findMaxTimestamp(this));
  }

  *#lookUp(steps: Steps<TimestampOffset | null>): Steps<TimestampOffset | null> {
    try {
      return yield* steps;
    } catch (error) {
      this.fail(error);
      return null;
    }
  }

  /** A failed file call takes the log offline. A failed log can still be read if its files can. */
  #orFail<T>(run: () => T, otherwise: T): T {
    try {
      return run();
    } catch (error) {
      this.fail(error);
      return otherwise;
    }
  }

  /** The largest known epoch up to this one, and its end offset; -1 and -1 if there is none. */
  endOffsetForEpoch(epoch: number): { epoch: number; endOffset: number } {
    return this.leaderEpochs.endOffsetFor(epoch, this.logEndOffset);
  }

  activeProducers(): ActiveProducer[] {
    return activeProducersOf(this.producerState);
  }

  /** Starts a new segment at the end of the log, or at the base offset of the next batch. */
  roll(baseOffset: number = this.logEndOffset): void {
    this.#mustBeOpen();
    const active = this.segments.active;
    if (active.size === 0 && active.baseOffset === baseOffset) return;
    const { config, environment } = this;
    this.producerState.endOffset = baseOffset;
    this.producerState.takeSnapshot();
    active.finish();
    extendLastSummary(this, baseOffset);
    this.addSegment(baseOffset);
    const next = this.segments.active;
    // The file of a truncated segment can still have batches. So it stays, and is synced before the next one is written.
    const isReplaced = active.size === 0 && active.truncations === 0;
    next.predecessor = isReplaced ? active.predecessor : active;
    if (isReplaced) {
      // The name of an empty segment may be all that says where the log ends, so the new one must be durable first.
      if (next.mayBeWritten) next.makeNameDurable();
      this.segments.remove(active);
      this.removals.remove(active, 0);
    }
    environment.logger.debug('rolled the active segment', {
      topic: this.topic,
      partition: this.partition,
      baseOffset,
      segmentBytes: config.segmentBytes,
    });
    this.durability.onRolled();
  }

  /** Adds an empty segment, which becomes the active one. */
  addSegment(baseOffset: number): void {
    const { segmentJitterMs, segmentMs } = this.config;
    const jitterLimit = Math.min(segmentJitterMs, segmentMs);
    const segment = new LogSegment({
      files: this.files,
      directory: this.#directory,
      baseOffset,
      isNew: true,
      createdMs: this.environment.clock.now(),
      rollJitterMs: jitterLimit < 1 ? 0 : this.environment.random.below(jitterLimit),
    });
    this.segments.add(segment);
    this.recentBatches.clear();
    this.tail.clear();
  }

  /** Moves the start of the log forward. Returns false if it did not move. Throws a `RangeError` if `offset` is beyond the high watermark. */
  deleteRecordsBefore(offset: number): boolean {
    if (offset > this.highWatermark)
      throw new RangeError(`${this.#directory}: offset ${offset} is beyond the high watermark ${this.highWatermark}`);
    const isMoved = offset > this.logStartOffset;
    if (isMoved) {
      this[ownOffsets].deleteBefore(offset);
      this.leaderEpochs.truncateFromStart(offset);
    }
    // Retention may have removed these records already, but not durably.
    this[ownOffsets].noteRequestedStart(offset);
    return isMoved;
  }

  /** Deletes up to `maxSegments` segments that are too old, too many, or before `logStartOffset`. Returns their number. */
  applyRetention(now: number, maxSegments: number = Infinity): number {
    this.#mustBeOpen();
    return deleteOldSegments(this, now, maxSegments);
  }

  /** Like `applyRetention`, but never blocks for a sync. Segments that must wait for one are deleted after it, and are not counted. */
  startRetention(now: number, maxSegments: number = Infinity): number {
    this.#mustBeOpen();
    return startDeletingOldSegments(this, now, maxSegments);
  }

  /**
   * Removes all batches with this offset or a later one. Returns false if there are none. `logEndOffset` is lower than `offset`
   * afterwards if a removed batch began before it. The removal is durable after the next flush.
   */
  truncateTo(offset: number): boolean {
    return this.#orThrow(() => truncateLog(this, offset));
  }

  /**
   * Removes all records and continues at this offset, as a follower does that has fallen behind the start of its leader's log. That is durable
   * before the next record is written, and after the next flush.
   */
  truncateFullyAndStartAt(offset: number): void {
    this.#orThrow(() => restartAt(this, offset));
  }

  /** Throws a `StorageError` if the log has failed or if a file call fails now. */
  #orThrow<T>(run: () => T): T {
    this.#mustBeOpen();
    if (this.failure !== null) throw this.failure;
    try {
      return run();
    } catch (error) {
      if (error instanceof RangeError) throw error;
      throw this.fail(error);
    }
  }

  /** Must be called after the directory was renamed. */
  movedTo(directory: string): void {
    this.#directory = directory;
    for (const segment of this.segments.all) segment.moveTo(directory);
    this.leaderEpochs.moveTo(directory);
    this.producerState.snapshots.moveTo(directory);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  /** Syncs everything and writes a producer snapshot, so that the next start has nothing to recover. */
  async close(): Promise<void> {
    if (this.#isClosed) return;
    // A log that never had a record has nothing to lose. With thousands of them, the syncs would delay the shutdown by minutes.
    const isNew = this.logEndOffset === 0 && this.truncations === 0;
    this.removals.retire();
    try {
      if (this.failure === null && !isNew) {
        this.producerState.takeSnapshot();
        this.segments.active.finish();
        this.summary.renew();
        await this.flush();
      }
    } catch (error) {
      throw this.fail(error);
    } finally {
      this.abandon();
    }
  }

  /** Closes the files without syncing them. */
  abandon(): void {
    this.#isClosed = true;
    this.removals.retire();
    this.removals.cancel();
    this.writer.clear();
    this.tail.clear();
    this.producerState.limitBy();
    for (const segment of this.segments.all) segment.close();
    this.#failWaiters(this.#closedError());
  }

  #mustBeOpen(): void {
    if (this.#isClosed) throw this.#closedError();
  }

  #closedError(): StorageError {
    return new StorageError('io', this.#directory, 'the log is closed');
  }
}
