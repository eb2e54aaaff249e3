/** Applies what `scan-cases.ts` decides: rebuilds indexes, removes torn writes, restores the producer state, and makes the `Log`. */
import { METADATA_TOPIC } from '../directory/directory-names.js';
import { LeaderEpochs } from '../log/leader-epochs.js';
import type { LogEnvironment } from '../log/log-config.js';
import { summarize, summarizeRecoveredDamage } from '../log/log-summaries.js';
import { logSummariesIn } from '../log/log-summary.js';
import { Log } from '../log/log.js';
import { AppendClock, AppendTimes } from '../producer-state/append-times.js';
import { ProducerState, transactionsOnly } from '../producer-state/producer-state.js';
import { SnapshotFiles } from '../producer-state/snapshot-files.js';
import { DELETED_SUFFIX, EPOCHS_SUFFIX, LEFTOVER_SUFFIX, offsetOfFileName, PURGED_SUFFIX } from '../segment/file-names.js';
import { LogSegment } from '../segment/log-segment.js';
import type { LoadOptions } from './load-options.js';
import { type RecoveredSegment, recoverSegment } from './recover-segment.js';
import { replayFromSnapshot, replaySteps } from './replay-producers.js';
import { endsLog, firstToScan, replayOffset, type ScanFacts, type Synced, syncedPart } from './scan-cases.js';
import type { ExaminedLog } from './scan-facts.js';

const DELETED_SEGMENTS =
  'segments that the broker had deleted are back, as after a copy that kept deleted files. ' +
  'Consumers can read them, perhaps with gaps, until retention or delete-records removes them';

export class LogScan {
  readonly #environment: LogEnvironment;
  readonly #options: LoadOptions;
  readonly #examined: ExaminedLog;
  readonly #facts: ScanFacts;
  readonly #state: ProducerState;
  readonly #epochs: LeaderEpochs;
  #segments: LogSegment[];
  #logEndOffset: number;
  #gapEnd = 0;

  constructor(environment: LogEnvironment, options: LoadOptions, examined: ExaminedLog) {
    const { files } = environment;
    const { directory, config } = options;
    this.#environment = environment;
    this.#options = options;
    this.#examined = examined;
    this.#facts = examined.facts;
    const snapshots = new SnapshotFiles(files, directory, examined.facts.names);
    const appendTimes = new AppendTimes(options.producerLimit?.clock ?? new AppendClock(environment.clock));
    for (const segment of examined.segments)
      appendTimes.noteSegment(segment.baseOffset, files.stat(segment.pathOf('.log'))?.modifiedMs ?? segment.createdMs);
    this.#state = new ProducerState(snapshots, config.producerIdExpirationMs, appendTimes, options.topic).limitBy(options.producerLimit);
    this.#epochs = new LeaderEpochs(files, directory, [...examined.epochs.entries]);
    this.#segments = [...examined.segments];
    this.#logEndOffset = examined.endOffset ?? 0;
  }

  *steps(): Generator<void, Log, void> {
    const { logStartOffset, highWatermark } = this.#options;
    const first = firstToScan(this.#facts);
    const needsScan = first < this.#segments.length;
    const stateIsCurrent = needsScan || this.#segments.length === 0;
    this.#warnOfFindings(first);
    this.#keepOneChecksum();
    yield* this.#rebuildIndexesBefore(first);
    if (needsScan) yield* this.#scanFrom(first);
    const localStart = Math.max(logStartOffset, this.#segments[0]?.baseOffset ?? logStartOffset);
    const start = this.#options.config.tiering === null ? localStart : logStartOffset;
    if (this.#segments.length === 0 || this.#logEndOffset < localStart) this.#startEmptyAt(localStart);
    this.#epochs.truncateFromEnd(this.#logEndOffset);
    this.#epochs.truncateFromStart(start);
    this.#state.snapshots.removeStrays(new Set(this.#segments.map((segment) => segment.baseOffset)));
    if (!stateIsCurrent) yield* this.#loadProducersAt(this.#logEndOffset, start);
    this.#segments.at(-1)!.isSealed = false;
    const { directory, topic, partition, topicId, config } = this.#options;
    const recoveryPoint = this.#facts.isClean ? this.#logEndOffset : Math.min(this.#options.recoveryPoint, this.#logEndOffset);
    // The recovery point can be from before a truncation. What was appended since may not be synced, but only from this segment on.
    const unsynced = this.#segments.find((segment) => segment.hasMark) ?? this.#segments.at(-1)!;
    const log = new Log({
      names: this.#facts.names,
      environment: this.#environment,
      directory,
      topic,
      partition,
      topicId,
      config,
      segments: this.#segments,
      leaderEpochs: this.#epochs,
      producerState: this.#state,
      logStartOffset: start,
      requestedStart: logStartOffset,
      logEndOffset: this.#logEndOffset,
      recoveryPoint,
      flushedOffset: this.#facts.isClean ? recoveryPoint : Math.min(recoveryPoint, unsynced.baseOffset),
      highWatermark: Math.max(localStart, Math.min(highWatermark, this.#logEndOffset)),
    });
    this.#summarize(log);
    this.#warnOfLostEnd();
    if (this.#gapEnd > 0) log.removals.copies.noteGap(this.#gapEnd);
    return log;
  }

  /** The last segment has no summary after a crash, so only the checkpoint can show that it is gone. A truncation can explain that too. */
  #warnOfLostEnd(): void {
    const { topic, partition, recoveryPoint } = this.#options;
    const fields = { topic, partition, logEndOffset: this.#logEndOffset, recoveryPoint };
    if (this.#logEndOffset < recoveryPoint && topic !== METADATA_TOPIC)
      this.#environment.logger.warn(
        'a log ends before its recovery point; unless it was being truncated, it has lost synced records',
        fields,
      );
  }

  /** Apache Kafka and earlier releases write no summaries, and a crash can come before one is written. */
  #summarize(log: Log): void {
    for (const [index, segment] of this.#segments.entries()) {
      if (segment.summary?.size === segment.size || segment.hasMark) continue;
      const isSynced = this.#facts.isClean || (this.#segments[index + 1]?.baseOffset ?? Infinity) <= log.recoveryPoint;
      if (isSynced) summarize(log, segment);
    }
    summarizeRecoveredDamage(log);
    log.summary.update();
  }

  /** A copy on top of other files leaves several checksums of the leader epochs. One stays, which the next write replaces. */
  #keepOneChecksum(): void {
    const names = this.#facts.names.filter((name) => name.endsWith(EPOCHS_SUFFIX));
    const kept = this.#examined.epochs.checksumName ?? names[0] ?? null;
    for (const name of names) if (name !== kept) this.#environment.files.removeSync(`${this.#options.directory}/${name}`);
    this.#epochs.checksumName = kept;
  }

  #warnOfFindings(first: number): void {
    const { logger } = this.#environment;
    const { directory, segments, lacksEpochs, isClean, deletedOffset } = this.#facts;
    const { epochsError: error } = this.#examined;
    if (deletedOffset > 0) logger.warn(DELETED_SEGMENTS, { directory, beforeOffset: deletedOffset });
    if (lacksEpochs && error !== null) logger.warn('rebuilding the leader epochs from the whole log', { error });
    for (const [index, { indexFault: reason }] of segments.entries()) {
      // After a crash the segments from `first` on are scanned anyway, and the newest one has no index on disk yet.
      if (reason !== null && (isClean || index < first))
        logger.warn('rebuilding the indexes of a segment', { segment: this.#segments[index]!.pathOf('.log'), reason });
    }
  }

  *#rebuildIndexesBefore(first: number): Generator<void, void, void> {
    for (let index = 0; index < first; index++) {
      if (this.#facts.segments[index]!.indexFault === null) continue;
      const state = transactionsOnly(this.#state.snapshots);
      yield* replayFromSnapshot(state, this.#segments, index);
      const recovered = yield* this.#read(index, syncedPart(this.#facts, index, true), state);
      this.#finish(this.#segments[index]!, recovered);
    }
  }

  *#scanFrom(first: number): Generator<void, void, void> {
    // The file may have epochs of records that a truncation removed before the crash.
    this.#epochs.truncateFromEnd(this.#segments[first]!.baseOffset);
    yield* this.#loadProducersAt(this.#segments[first]!.baseOffset);
    for (let index = first; index < this.#segments.length; index++) {
      if (index > first) this.#snapshotAtBase(index);
      const segment = this.#segments[index]!;
      const recovered = yield* this.#read(index, syncedPart(this.#facts, index, false), this.#state);
      this.#logEndOffset = recovered.endOffset;
      // The later segments go first, because a crash after the truncation would leave a hole before them.
      if (endsLog(this.#facts, index, { endOffset: recovered.endOffset, isTorn: recovered.tornBytes > 0 })) this.#dropAfter(index);
      this.#finish(segment, recovered);
      const next = this.#segments[index + 1];
      if (!segment.hasMark || next === undefined) continue;
      // The next segment was written before this one was durable.
      segment.endOffset = next.baseOffset;
      segment.markedTruncations = segment.truncations;
      next.predecessor = segment;
    }
  }

  #read(index: number, synced: Synced, state: ProducerState): Generator<void, RecoveredSegment, void> {
    const { indexIntervalBytes } = this.#options.config;
    return recoverSegment(this.#segments[index]!, indexIntervalBytes, state, this.#epochs, synced, this.#examined.epochs);
  }

  #finish(segment: LogSegment, { endOffset, tornBytes, damage, gapEnd }: RecoveredSegment): void {
    this.#gapEnd = Math.max(this.#gapEnd, gapEnd);
    if (tornBytes > 0) {
      segment.size -= tornBytes;
      segment.writtenSize = segment.size;
      segment.held.file.truncate(segment.size);
      // Otherwise the next power failure could bring the removed bytes back below records that are written now.
      segment.held.file.syncSync();
      const fields = { segment: segment.pathOf('.log'), endOffset, truncatedBytes: tornBytes, reason: damage };
      this.#environment.logger.warn('recovery truncated a log', fields);
    } else {
      // The process that crashed may have truncated the file without a sync.
      segment.syncedTruncations = -1;
    }
    segment.finish();
  }

  *#loadProducersAt(offset: number, start: number = this.#options.logStartOffset): Generator<void, void, void> {
    this.#reload(start, offset);
    this.#state.transactions.onHighWatermark(this.#options.highWatermark);
    yield* replaySteps(this.#state, this.#segments, Math.max(start, replayOffset(this.#facts)), offset);
  }

  /** Like Kafka, writes a producer snapshot at the base offset of each scanned segment. */
  #snapshotAtBase(index: number): void {
    this.#state.endOffset = this.#segments[index]!.baseOffset;
    this.#state.takeSnapshot();
  }

  /** Removes the newest segment first and syncs each removal, so that a crash in between leaves no hole in the log. */
  #dropAfter(index: number): void {
    const { files, logger } = this.#environment;
    // A clean shutdown leaves no mark. This one is from a copy, so the later segments may have acknowledged records.
    const isFromCopy = this.#facts.hasShutdownMarker && this.#segments[index]!.hasMark;
    for (const segment of this.#segments.splice(index + 1).toReversed()) {
      if (isFromCopy) this.#setAside(segment);
      else logger.warn('deleting a segment that follows a damaged one', { segment: segment.pathOf('.log') });
      this.#remove(segment);
      files.syncDirectory(this.#options.directory);
    }
  }

  #setAside(segment: LogSegment): void {
    const { files, logger } = this.#environment;
    const fields = { segment: segment.pathOf('.log'), movedTo: segment.pathOf(LEFTOVER_SUFFIX) };
    segment.setSummary(null);
    files.rename(fields.segment, fields.movedTo);
    logger.warn('a segment follows an older and incomplete copy, so the log ends before it', fields);
  }

  #remove(segment: LogSegment): void {
    segment.renameWithSuffix(DELETED_SUFFIX);
    segment.removeFiles().catch((error: unknown) => this.#environment.logger.warn('cannot remove a deleted segment', { error }));
  }

  #reload(start: number, offset: number): void {
    const { logger, clock } = this.#environment;
    const state = this.#state;
    state.reload(start, offset, clock.now(), (error) => logger.warn('ignoring a damaged producer snapshot', { error }));
    // The marker of a transaction that an old snapshot has as open may have been purged since. That transaction would never end.
    const isOutdated = this.#facts.names.some((name) => offsetOfFileName(name, PURGED_SUFFIX) > state.endOffset);
    // No replay could find a transaction again that began in remote storage.
    const hasRemoteRecords = this.#options.config.tiering !== null && start < (this.#segments[0]?.baseOffset ?? 0);
    if (isOutdated && !hasRemoteRecords && state.transactions.firstOpenOffset < Infinity) state.clear(start);
  }

  #startEmptyAt(offset: number): void {
    const { files, clock } = this.#environment;
    const { directory } = this.#options;
    for (const { name } of logSummariesIn(this.#facts.names)) files.removeSync(`${directory}/${name}`);
    for (const segment of this.#segments) this.#remove(segment);
    const segment = new LogSegment({ files, directory, baseOffset: offset, isNew: true, createdMs: clock.now(), rollJitterMs: 0 });
    // The checkpoint of log starts leaves out this log from now on. So the name of the empty segment is all that says where it continues.
    if (offset > 0) segment.makeNameDurable();
    this.#segments = [segment];
    this.#logEndOffset = offset;
    this.#state.clear(offset);
  }
}
