/** Deletes segments by age, by size of the log, or because they are before its start. Oldest first, never beyond the high watermark. */
import { sleep } from '@millrace/platform/waiting';
import type { LogSegment } from '../segment/log-segment.js';
import { isDiskFull } from '../storage-error.js';
import { syncLogFile } from './log-flusher.js';
import { ownOffsets } from './log-offsets.js';
import type { TieringConfig } from './log-tiering.js';
import type { Log } from './log.js';

type MayDelete = (segment: LogSegment, endOffset: number) => boolean;

/** One pass over a log. */
interface Pass {
  readonly log: Log;
  /** Called if the name of the first remaining segment is not durable. Nothing is deleted unless it returns true. */
  readonly makeStartDurable: (first: LogSegment) => boolean;
}

/** Deletes up to `maxSegments` segments and returns the number deleted. Call again until it returns 0. It may block for a sync. */
export function deleteOldSegments(log: Log, now: number, maxSegments: number): number {
  return runPass({ log, makeStartDurable: (first) => tryToMakeStartDurable(log, first) }, now, maxSegments);
}

/** The same without blocking. Segments that must wait for a sync are deleted after it, and are not counted. */
export function startDeletingOldSegments(log: Log, now: number, maxSegments: number): number {
  let isWaiting = false;
  const makeStartDurable = (first: LogSegment): boolean => {
    // A step of the barrier may be waiting for the room that this deletion frees.
    if (log.barrier.needsRoom) return tryToMakeStartDurable(log, first);
    if (!isWaiting) log.barrier.add(() => deleteAfterSync(log, first, now, maxSegments));
    isWaiting = true;
    return false;
  };
  return runPass({ log, makeStartDurable }, now, maxSegments);
}

/** It does not wait for a flush, because on a full disk the flush waits for the room that this deletion frees. */
async function deleteAfterSync(log: Log, first: LogSegment, now: number, maxSegments: number): Promise<void> {
  if (log.producerState.size > 0) await log.producerState.snapshots.sync(first.baseOffset);
  try {
    const cut = unsyncedCutBefore(first);
    if (cut !== null) await syncLogFile(cut);
    await first.makeNameDurableAsync();
  } catch (error) {
    if (isDiskFull(error)) return;
    throw error;
  }
  while (!log.isClosed && startDeletingOldSegments(log, now, maxSegments) === maxSegments) await sleep(log.environment.timers, 0);
}

/** The previous segment, if its last truncation is not synced. If a power failure undid that and the deletion, the two would overlap. */
function unsyncedCutBefore({ predecessor: last }: LogSegment): LogSegment | null {
  return last !== null && !last.isClosed && last.held.isOpen && last.syncedTruncations !== last.truncations ? last : null;
}

function runPass(pass: Pass, now: number, maxSegments: number): number {
  const { log } = pass;
  if (log.failure !== null) return 0;
  const { retentionMs, cleanupDelete, tiering } = log.config;
  const isBeforeStart: MayDelete = (_segment, endOffset) => endOffset <= log.logStartOffset && log.removals.approvesStart(endOffset);
  let deleted = deleteWhile(pass, 'before the log start offset', maxSegments, isBeforeStart);
  if (tiering !== null) {
    deleted += deleteCopied(pass, tiering, now, maxSegments - deleted);
    rollIfDue(log, tiering, now);
    return deleted;
  }
  if (!cleanupDelete) return deleted;
  if (retentionMs >= 0)
    deleted += deleteWhile(
      pass,
      `retention.ms=${retentionMs}`,
      maxSegments - deleted,
      (segment) => now - segment.largestTimestampMs() > retentionMs,
    );
  return deleted + deleteBySize(pass, maxSegments - deleted);
}

/** Local retention of a tiered log. The start of the log stays, because the records are in remote storage. */
function deleteCopied(pass: Pass, { localRetentionMs, localRetentionBytes }: TieringConfig, now: number, maxSegments: number): number {
  const { log } = pass;
  let excess = localRetentionBytes < 0 ? -1 : log.sizeInBytes - localRetentionBytes;
  return deleteWhile(pass, 'local retention; remote storage has them', maxSegments, (segment, endOffset) => {
    // Such a segment counts as copied, whether it is or not.
    if (endOffset <= log.logStartOffset) return false;
    const isTooOld = localRetentionMs >= 0 && now - segment.largestTimestampMs() > localRetentionMs;
    if (!isTooOld && excess < segment.size) return false;
    excess -= segment.size;
    // The leader epochs and the producer snapshot of the next segment must be durable, because nothing could rebuild them.
    return segment !== log.segments.active && endOffset <= Math.min(log.copiedOffset, log.flushedOffset);
  });
}

/** Only closed segments are copied, so the last records of an idle partition would never leave the disk. */
function rollIfDue(log: Log, { localRetentionMs, localRetentionBytes }: TieringConfig, now: number): void {
  const { active, all } = log.segments;
  if (all.length > 1 || active.size === 0 || active.pending.length > 0) return;
  const isTooOld = localRetentionMs >= 0 && now - active.largestTimestampMs() > localRetentionMs;
  if (isTooOld || localRetentionBytes === 0) log.roll();
}

function deleteBySize(pass: Pass, maxSegments: number): number {
  const { log } = pass;
  const { retentionBytes } = log.config;
  if (retentionBytes < 0) return 0;
  let excess = log.sizeInBytes - retentionBytes;
  return deleteWhile(pass, `retention.bytes=${retentionBytes}`, maxSegments, (segment) => {
    if (excess - segment.size < 0) return false;
    excess -= segment.size;
    return true;
  });
}

function deleteWhile({ log, makeStartDurable }: Pass, reason: string, maxSegments: number, mayDelete: MayDelete): number {
  const count = countDeletable(log, maxSegments, mayDelete);
  if (count === 0 || !log.removals.approvesRetention()) return 0;
  if (count === log.segments.all.length) log.roll();
  // The name of the first remaining segment may be all that says where the log ends, so it must be durable before the others are removed.
  const first = log.segments.at(count)!;
  if (first.hasNewName && !makeStartDurable(first)) return 0;
  const start = first.baseOffset;
  const removed = log.segments.removeFirst(count);
  // If such a segment came back torn, recovery would delete the later ones. So no later record is durable before its removal is.
  if (removed.some((segment) => !segment.isDurable)) log.durability.noteNewNames();
  const [fromOffset, bytes] = [removed[0]!.baseOffset, removed.reduce((sum, { size }) => sum + size, 0)];
  const { topic, partition } = log;
  log.environment.logger.info('segments deleted', { topic, partition, segments: count, fromOffset, beforeOffset: start, bytes, reason });
  for (const segment of removed) {
    log.removals.remove(segment, log.config.fileDeleteDelayMs);
    log.producerState.snapshots.remove(segment.baseOffset);
  }
  if (start > log.logStartOffset && log.config.tiering === null) log[ownOffsets].deleteBefore(start);
  log.leaderEpochs.truncateFromStart(log.logStartOffset);
  log.summary.update();
  return count;
}

/** Returns false if the disk has no room even for an empty file. */
function tryToMakeStartDurable(log: Log, segment: LogSegment): boolean {
  // Without the deleted records, an older snapshot would make the next batch of a producer look out of order.
  if (log.producerState.size > 0) log.producerState.snapshots.syncNow(segment.baseOffset);
  try {
    unsyncedCutBefore(segment)?.held.file.syncSync();
    segment.makeNameDurable();
    return true;
  } catch (error) {
    if (isDiskFull(error)) return false;
    throw error;
  }
}

function countDeletable(log: Log, maxSegments: number, mayDelete: MayDelete): number {
  let count = 0;
  for (const [index, segment] of log.segments.all.entries()) {
    if (count >= maxSegments) break;
    const endOffset = log.segments.endOffsetOf(index, log.logEndOffset);
    const isEmptyActive = segment === log.segments.active && segment.size === 0;
    // Records that are not written yet are not old.
    if (isEmptyActive || endOffset > log.highWatermark || segment.pending.length > 0 || !mayDelete(segment, endOffset)) break;
    count++;
  }
  return count;
}
