/** Opens the segments in a directory. */
import type { Files } from '@millrace/platform';
import {
  INDEX_SUFFIX,
  LOG_SUFFIX,
  MARK_SUFFIX,
  offsetFileName,
  offsetOfFileName,
  TIME_INDEX_SUFFIX,
  TRANSACTION_INDEX_SUFFIX,
} from '../segment/file-names.js';
import { LogSegment } from '../segment/log-segment.js';
import { lastOffsetOf, maxTimestampOf, NO_TIMESTAMP } from '../segment/batch-fields.js';
import { BatchScan } from '../segment/batch-scan.js';
import { isUnreadable } from '../segment/unreadable.js';
import { numberOfRaw } from '../raw-int64.js';
import type { LogConfig, LogEnvironment } from '../log/log-config.js';
import { OFFSET_ENTRY_BYTES } from '../index/offset-index.js';
import { TIME_ENTRY_BYTES } from '../index/time-index.js';
import { withMissingSegments } from './missing-segments.js';

export interface OpenedSegments {
  segments: LogSegment[];
  /** Segments whose indexes are missing or invalid, and what is wrong with them. */
  unindexed: Map<LogSegment, string>;
}

export function openSegments(environment: LogEnvironment, directory: string, listed: readonly string[], config: LogConfig): OpenedSegments {
  const { files, clock, random } = environment;
  const { names, summaries } = withMissingSegments(environment, directory, listed);
  removeOrphans(environment, directory, names);
  const jitterLimit = Math.min(config.segmentJitterMs, config.segmentMs);
  const opened: OpenedSegments = { segments: [], unindexed: new Map() };
  for (const name of names) {
    const baseOffset = offsetOfFileName(name, LOG_SUFFIX);
    if (baseOffset < 0) continue;
    const rollJitterMs = jitterLimit < 1 ? 0 : random.below(jitterLimit);
    const segment = new LogSegment({
      files,
      directory,
      baseOffset,
      isNew: false,
      createdMs: clock.now(),
      rollJitterMs,
      summary: summaries.get(baseOffset),
    });
    segment.isSealed = true;
    opened.segments.push(segment);
    const wrong = indexFault(environment, segment);
    if (wrong !== null) opened.unindexed.set(segment, wrong);
  }
  for (const name of names.filter((candidate) => candidate.endsWith(MARK_SUFFIX))) {
    const marked = opened.segments.find((segment) => segment.baseOffset === offsetOfFileName(name, MARK_SUFFIX));
    if (marked === undefined) files.removeSync(`${directory}/${name}`);
    else marked.hasMark = true;
  }
  return opened;
}

/** Apache Kafka fills the index of its active segment with zeros until it closes the log. Millrace never does. */
export function hasPreallocatedIndex(files: Files, directory: string, names: readonly string[]): boolean {
  const name = names.findLast((candidate) => offsetOfFileName(candidate, INDEX_SUFFIX) >= 0);
  if (name === undefined) return false;
  const file = files.open(`${directory}/${name}`, 'read');
  try {
    const entry = new Uint8Array(OFFSET_ENTRY_BYTES);
    const position = file.size() - entry.length;
    return position >= 0 && file.readSync(entry, 0, entry.length, position) === entry.length && entry.every((byte) => byte === 0);
  } catch (error) {
    if (isUnreadable(error)) return false;
    throw error;
  } finally {
    file.close();
  }
}

function removeOrphans(environment: LogEnvironment, directory: string, names: readonly string[]): void {
  const present = new Set(names);
  for (const name of names) {
    for (const suffix of [INDEX_SUFFIX, TIME_INDEX_SUFFIX, TRANSACTION_INDEX_SUFFIX]) {
      const offset = offsetOfFileName(name, suffix);
      if (offset < 0 || present.has(offsetFileName(offset, LOG_SUFFIX))) continue;
      environment.logger.warn('removing an index file without its segment', { path: `${directory}/${name}` });
      environment.files.removeSync(`${directory}/${name}`);
    }
  }
}

/** Checks the indexes, and reads only a few headers of the log. Returns null if they are valid. */
function indexFault({ files }: LogEnvironment, segment: LogSegment): string | null {
  const { offsetIndex, timeIndex, transactionIndex } = segment;
  for (const [index, entryBytes] of [
    [offsetIndex, OFFSET_ENTRY_BYTES],
    [timeIndex, TIME_ENTRY_BYTES],
  ] as const) {
    const stat = files.stat(index.path);
    if (stat === null) return `${index.path} is missing`;
    if (stat.size % entryBytes !== 0) return `${index.path} has ${stat.size} bytes, expected a multiple of ${entryBytes}`;
  }
  const lastOffset = offsetIndex.last();
  const lastTime = timeIndex.last();
  const lost = offsetIndex.entries.lostBecause ?? timeIndex.entries.lostBecause ?? transactionIndex.check(segment.baseOffset);
  if (lost !== null) return lost;
  if (
    lastOffset !== undefined &&
    (lastOffset.offset < segment.baseOffset || lastOffset.position < 0 || lastOffset.position >= segment.size)
  )
    return `the last entry of ${offsetIndex.path} is outside the segment`;
  if (lastTime !== undefined && lastTime.offset < segment.baseOffset) return `the last entry of ${timeIndex.path} is outside the segment`;
  if (segment.summary === null) return hasLargestTimestamp(segment) ? null : `${timeIndex.path} lacks the largest timestamp`;
  if (segment.summary.size !== segment.size) return 'the segment has grown since its indexes were written';
  return segment.summary.indexChecksum === segment.indexChecksum ? null : 'the indexes have changed since the segment was closed';
}

/** Retention relies on the last entry of the time index. Its own batch must confirm it, and so must the last batches of the segment. */
function hasLargestTimestamp(segment: LogSegment): boolean {
  const { offsetIndex, maxTimestamp, maxTimestampOffset } = segment;
  let largest = NO_TIMESTAMP;
  for (const offset of [maxTimestampOffset, Infinity]) {
    const scan = new BatchScan(segment, Math.max(0, offsetIndex.positionFor(offset)), { whole: false, chunkBytes: 4096 });
    while (scan.next()) {
      largest = Math.max(largest, maxTimestampOf(scan.buffer, scan.at));
      if (lastOffsetOf(scan.buffer, scan.at) >= offset) break;
    }
  }
  return largest === (maxTimestamp === null ? NO_TIMESTAMP : numberOfRaw(maxTimestamp));
}
