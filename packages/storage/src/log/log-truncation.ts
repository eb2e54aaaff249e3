/** Removes the end of a log: records, indexes, leader epochs and producer state from an offset on. */
import { FileError } from '@millrace/platform';
import { RecordReader } from '@millrace/protocol/internal';
import { encodeProducerSnapshot } from '../producer-state/producer-snapshot.js';
import { replayProducers } from '../recovery/replay-producers.js';
import { firstOffsetOf, isLegacy, lastOffsetOf } from '../segment/batch-fields.js';
import { BatchScan } from '../segment/batch-scan.js';
import { boundaryBefore } from '../segment/checked-batches.js';
import type { LogSegment } from '../segment/log-segment.js';
import { StorageError } from '../storage-error.js';
import { ownOffsets } from './log-offsets.js';
import type { Log } from './log.js';

const NO_OFFSET = -1;

interface Cut {
  position: number;
  /** Where the log ends afterwards. */
  endOffset: number;
}

/** Returns false if the log ends at `offset` or before it. */
export function truncateLog(log: Log, offset: number): boolean {
  if (!Number.isSafeInteger(offset) || offset < 0) throw new RangeError(`${log.directory}: cannot truncate to offset ${offset}`);
  if (offset >= log.logEndOffset) {
    // A leader notes its epoch before it appends a record. If it lost its leadership first, another epoch begins at that offset.
    log.leaderEpochs.truncateFromEnd(log.logEndOffset);
    return false;
  }
  const segment = log.segments.at(log.segments.floorIndex(offset));
  if (segment === undefined || offset < log.logStartOffset) {
    // A tiered log keeps its start, because the records before `offset` are still in remote storage.
    restartAt(log, log.config.tiering === null ? offset : Math.min(offset, log.logStartOffset));
    return true;
  }
  const { position, endOffset } = findCut(log, segment, offset);
  // The log starts within the first batch that is removed.
  if (endOffset < log.logStartOffset) {
    restartAt(log, log.logStartOffset);
    return true;
  }
  reportTruncation(log, 'log truncated', endOffset);
  log.lowerHighWatermark(endOffset);
  // This comes first and defers the cut, because a loss of power can keep half of it.
  if (endOffset < log.recoveryPoint) log.onRecoveryPointLowered?.();
  cutSegments(log, segment, position, endOffset);
  settleAt(log, endOffset);
  return true;
}

function reportTruncation({ environment, topic, partition, logEndOffset, highWatermark }: Log, message: string, offset: number): void {
  environment.logger.info(message, { topic, partition, logEndOffset: offset, formerLogEndOffset: logEndOffset, highWatermark });
}

/** Batches are removed whole. In a gap between batches there is nothing to remove, and the log then ends inside the gap. */
function findCut(log: Log, segment: LogSegment, offset: number): Cut {
  // A damaged header before the offset must not cost the intact records between the two.
  log.damage.checkAt(offset);
  const damaged = segment.damage.find(({ firstOffset, endOffset }) => firstOffset <= offset && offset < endOffset);
  if (damaged !== undefined) return { position: damaged.position, endOffset: damaged.firstOffset };
  const scan = new BatchScan(segment, boundaryBefore(segment, offset).position, { whole: false });
  while (scan.next()) {
    if (lastOffsetOf(scan.buffer, scan.at) >= offset)
      return { position: scan.position, endOffset: Math.min(offset, baseOffsetAt(segment, scan)) };
  }
  return { position: scan.position, endOffset: offset };
}

function baseOffsetAt(segment: LogSegment, { buffer, at, position, size }: BatchScan): number {
  if (!isLegacy(buffer, at)) return firstOffsetOf(buffer, at);
  const bytes = new Uint8Array(size);
  segment.readSync(bytes, 0, size, position);
  const reader = new RecordReader(bytes);
  reader.nextBatch();
  return reader.baseOffset;
}

/** Takes a failed log back to what its files have. The files themselves may refuse by now. */
export function removeUnwritten(log: Log, writtenOffset: number): void {
  log.writer.clear();
  const first = log.segments.all.find((segment) => segment.pending.length > 0);
  const steps = [
    (): void => {
      if (first === undefined) return;
      // The barrier of a failed log runs no steps.
      if (removeAfter(log, first)) log.files.syncDirectory(log.directory);
      first.truncateTo(first.writtenSize, writtenOffset, false);
    },
    (): void => settleAt(log, writtenOffset),
    (): void => {
      if (first?.held.isOpen === true && first.deferredCuts === 0) first.held.file.truncate(first.writtenSize);
    },
  ];
  for (const step of steps) attempt(log, step);
}

function attempt(log: Log, step: () => void): void {
  try {
    step();
  } catch (error) {
    if (!(error instanceof StorageError || error instanceof FileError)) throw error;
    log.environment.logger.error('cannot remove unwritten records of a failed log', { topic: log.topic, partition: log.partition, error });
  }
}

/** Ends a segment at `position`, removes the later ones, and makes it the active one. */
function cutSegments(log: Log, segment: LogSegment, position: number, endOffset: number): void {
  const hadFiles = removeAfter(log, segment);
  log.durability.beforeCut(segment);
  // If a loss of power kept the cut and brought the summary back, the removed batches would count as lost.
  const hadSummary = segment.setSummary(null);
  if (hadFiles || hadSummary) log.barrier.add(() => log.files.syncDirectoryAsync(log.directory));
  if (log.barrier.isUp && position < segment.size) deferCut(log, segment);
  segment.truncateTo(position, endOffset, !log.barrier.isUp && !log.writer.isWriting(segment));
}

/** Newest first: a loss of power may keep less of the log, but never a hole in it. Returns whether one of the segments had a file. */
function removeAfter(log: Log, segment: LogSegment): boolean {
  const removed = log.segments.removeFrom(segment.baseOffset + 1).toReversed();
  const hadFile = removed.some(({ held }) => held.isOpen);
  for (const later of removed) {
    later.discard();
    log.removals.remove(later, log.config.fileDeleteDelayMs);
  }
  segment.isSealed = false;
  return hadFile;
}

/** If the file were shortened before the removal of the later ones is durable, a loss of power could leave a hole between them. */
function deferCut(log: Log, segment: LogSegment): void {
  segment.deferredCuts++;
  log.barrier.add(async () => {
    await log.writer.withoutTruncatedWrite();
    // The segment already has the size of its last cut, and the steps that must precede that one are still to come.
    if (segment.deferredCuts === 1 && !segment.isClosed && segment.held.isOpen) {
      segment.held.file.truncate(segment.writtenSize);
      segment.isDirty = true;
    }
    segment.deferredCuts--;
  });
}

function settleAt(log: Log, offset: number): void {
  log.durability.noteNewNames();
  // The end may lie in a gap after the last batch. It is reached when that batch is written.
  const unwritten = log.segments.all.findLast((segment) => segment.pending.length > 0)?.pending.at(-1);
  if (unwritten !== undefined) unwritten.endOffset = offset;
  log[ownOffsets].truncate(offset, unwritten === undefined);
  log.writer.forgetEmpty();
  log.recentBatches.clear();
  log.leaderEpochs.truncateFromEnd(offset);
  log.onTruncated(offset);
  reloadProducers(log);
}

function reloadProducers(log: Log): void {
  const { producerState, environment, segments, logStartOffset, logEndOffset } = log;
  producerState.reload(logStartOffset, logEndOffset, environment.clock.now(), (error) =>
    environment.logger.warn('ignoring a damaged producer snapshot', { error }),
  );
  producerState.transactions.onHighWatermark(log.highWatermark);
  replayProducers(producerState, segments.all, logStartOffset, logEndOffset);
  log.damage.report();
}

/** Removes all records. The log continues at `offset`. Its start can be within the first batch that follows. */
export function restartAt(log: Log, offset: number, logStartOffset: number = offset): void {
  if (!Number.isSafeInteger(offset) || offset < 0) throw new RangeError(`${log.directory}: cannot start at offset ${offset}`);
  reportTruncation(log, 'log emptied', offset);
  log.lowerHighWatermark(logStartOffset);
  for (const segment of log.segments.removeFirst(log.segments.all.length).toReversed()) {
    segment.discard();
    log.removals.remove(segment, log.config.fileDeleteDelayMs);
  }
  log.writer.clear();
  const { snapshots } = log.producerState;
  // A crash can take the start of a tiered log back. A first segment without a snapshot would then count as damage.
  const needsSnapshot = log.config.tiering !== null && offset > 0;
  if (needsSnapshot) {
    snapshots.write(offset, encodeProducerSnapshot());
    snapshots.syncNow(offset);
  }
  log.addSegment(offset);
  // The name of the empty segment is all that says where the log continues.
  const { active } = log.segments;
  if (needsSnapshot && snapshots.lacksRoom(offset)) {
    log.barrier.add(async () => {
      snapshots.finishWrites();
      await snapshots.sync(offset);
    });
  } else void active.held.file;
  log.barrier.add(() => active.makeNameDurableAsync());
  log.durability.noteNewNames();
  log.leaderEpochs.clear();
  snapshots.removeWhere((other) => other !== offset || !needsSnapshot);
  log.producerState.clear(offset);
  log.producerState.appendTimes?.clear();
  if (offset < log.recoveryPoint) log.onRecoveryPointLowered?.();
  log[ownOffsets].restart(logStartOffset, offset);
  log.onTruncated(NO_OFFSET);
}
