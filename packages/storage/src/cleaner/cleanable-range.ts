/** Which part of a log the cleaner may clean, and how much it is worth. */
import { numberOfRaw } from '../raw-int64.js';
import type { Log } from '../log/log.js';
import { LOG_SUFFIX } from '../segment/file-names.js';
import type { LogSegment } from '../segment/log-segment.js';

export interface CleanableRange {
  /** Everything before this offset was cleaned. */
  firstDirtyOffset: number;
  /** The base offset of the first segment that must not be cleaned yet. */
  endOffset: number;
  /** The share of uncleaned bytes among those before `endOffset`. */
  dirtyRatio: number;
  dirtyBytes: number;
  /** How long records have waited beyond `max.compaction.lag.ms`; 0 if none has. */
  overdueMs: number;
}

/**
 * The active segment, open transactions, records that are not replicated or synced, and young records are not cleaned.
 * @param isPurging counts the last cleaned offset as dirty, so that a log without new records can lose its tombstones
 */
export function cleanableRange(log: Log, nowMs: number, isPurging: boolean = false): CleanableRange {
  const { segments, logStartOffset, logEndOffset, lastStableOffset, config } = log;
  // A crash can undo a new log start offset. So a tombstone before it must remove its key's values too, or they would outlive it.
  const firstOffset = Math.min(logStartOffset, segments.all[0]!.baseOffset);
  const isKnown = log.cleanedOffset >= firstOffset && log.cleanedOffset <= logEndOffset;
  const firstDirtyOffset = isKnown ? Math.max(firstOffset, log.cleanedOffset - Number(isPurging)) : firstOffset;
  let cleanBytes = 0;
  let dirtyBytes = 0;
  let endOffset = firstDirtyOffset;
  let oldestMs = Infinity;
  for (const [index, segment] of segments.all.entries()) {
    if (segment === segments.active) break;
    const segmentEnd = segments.endOffsetOf(index, logEndOffset);
    if (segmentEnd <= firstDirtyOffset) {
      cleanBytes += segment.size;
      continue;
    }
    if (segmentEnd > lastStableOffset || !segment.isDurable) break;
    if (config.minCompactionLagMs > 0 && segmentTimeMs(segment.maxTimestamp) > nowMs - config.minCompactionLagMs) break;
    dirtyBytes += segment.size;
    endOffset = segmentEnd;
    if (hasMaxLag(log, nowMs) && segment.size > 0) oldestMs = Math.min(oldestMs, firstRecordMs(log, segment, nowMs));
  }
  return {
    firstDirtyOffset,
    endOffset,
    dirtyBytes,
    dirtyRatio: dirtyBytes === 0 ? 0 : dirtyBytes / (cleanBytes + dirtyBytes),
    overdueMs: Math.max(0, nowMs - config.maxCompactionLagMs - oldestMs),
  };
}

export function hasMaxLag({ config }: Log, nowMs: number): boolean {
  return config.maxCompactionLagMs < nowMs;
}

/** Whether the active segment has records that are due. Without a new write, nothing else would close it. */
export function needsRoll(log: Log, nowMs: number): boolean {
  const { active } = log.segments;
  if (!hasMaxLag(log, nowMs) || active.size === 0 || active.pending.length > 0 || log.space?.isFull === true) return false;
  return nowMs - firstRecordMs(log, active, nowMs) > log.config.maxCompactionLagMs;
}

/** From when `max.compaction.lag.ms` counts. A producer must not put that off with a missing or future timestamp. */
function firstRecordMs({ files }: Log, segment: LogSegment, nowMs: number): number {
  const first = segment.firstBatchTimestamp();
  return first > 0 && first <= nowMs ? first : (files.stat(segment.pathOf(LOG_SUFFIX))?.modifiedMs ?? segment.createdMs);
}

function segmentTimeMs(timestamp: { high: number; low: number } | null): number {
  return timestamp === null ? -Infinity : numberOfRaw(timestamp);
}
