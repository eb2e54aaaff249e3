/** Opens the segments in a directory, and gathers the facts about them. It changes no file. */
import type { Files } from '@millrace/platform';
import { METADATA_TOPIC } from '../directory/directory-names.js';
import { OFFSET_ENTRY_BYTES } from '../index/offset-index.js';
import { TIME_ENTRY_BYTES } from '../index/time-index.js';
import type { LogEnvironment } from '../log/log-config.js';
import { logSummariesIn } from '../log/log-summary.js';
import { numberOfRaw } from '../raw-int64.js';
import { firstOffsetOf, lastOffsetOf, maxTimestampOf, NO_TIMESTAMP } from '../segment/batch-fields.js';
import { BatchScan } from '../segment/batch-scan.js';
import { INDEX_SUFFIX, LOG_SUFFIX, MARK_SUFFIX, offsetOfFileName, PURGED_SUFFIX } from '../segment/file-names.js';
import { indexChecksumOf, LogSegment } from '../segment/log-segment.js';
import { isUnknown, parseSummaryName, type SegmentSummary } from '../segment/segment-summary.js';
import { isUnreadable } from '../segment/unreadable.js';
import type { LoadOptions } from './load-options.js';
import type { LogFacts, SegmentFacts, Tail } from './log-facts.js';

export interface OpenedSegments {
  /** In the order of `facts.segments`. */
  readonly segments: readonly LogSegment[];
  readonly facts: LogFacts;
}

export function* openSegments(
  environment: LogEnvironment,
  options: LoadOptions,
  names: readonly string[],
): Generator<void, OpenedSegments, void> {
  const baseOffsets = offsetsIn(names, LOG_SUFFIX);
  const marks = offsetsIn(names, MARK_SUFFIX);
  const summaries = names.flatMap((name) => parseSummaryName(name) ?? []);
  summaries.sort((left, right) => right.endOffset - left.endOffset || right.size - left.size);
  const summariesAt = new Map(baseOffsets.map((offset): [number, SegmentSummary[]] => [offset, []]));
  for (const summary of summaries) summariesAt.get(summary.baseOffset)?.push(summary);
  const segments: LogSegment[] = [];
  const found: SegmentFacts[] = [];
  let reachedOffset = 0;
  for (const [index, baseOffset] of baseOffsets.entries()) {
    const own = summariesAt.get(baseOffset)!;
    const segment = openSegment(environment, options, baseOffset, own[0]);
    segment.hasMark = marks.includes(baseOffset);
    segments.push(segment);
    const facts = segmentFacts(environment, segment, own);
    const mayOverlap = baseOffset < reachedOffset || (facts.fittingSummary?.endOffset ?? Infinity) > (baseOffsets[index + 1] ?? Infinity);
    // The quorum checks the offsets of the metadata log itself.
    const tail = mayOverlap && options.topic !== METADATA_TOPIC ? yield* readTail(segment, facts.indexFault === null) : null;
    reachedOffset = Math.max(reachedOffset, tail?.endOffset ?? 0);
    found.push({ ...facts, tail });
  }
  return { segments, facts: logFacts(options, { names, segments: found, summaries }) };
}

function offsetsIn(names: readonly string[], suffix: string): number[] {
  return names.map((name) => offsetOfFileName(name, suffix)).filter((offset) => offset >= 0);
}

function openSegment(
  environment: LogEnvironment,
  { directory, config }: LoadOptions,
  baseOffset: number,
  summary?: SegmentSummary,
): LogSegment {
  const { files, clock, random } = environment;
  const jitterLimit = Math.min(config.segmentJitterMs, config.segmentMs);
  const rollJitterMs = jitterLimit < 1 ? 0 : random.below(jitterLimit);
  const segment = new LogSegment({ files, directory, baseOffset, isNew: false, createdMs: clock.now(), rollJitterMs, summary });
  segment.isSealed = true;
  return segment;
}

function logFacts(options: LoadOptions, listed: Pick<LogFacts, 'names' | 'segments' | 'summaries'>): LogFacts {
  const { directory, topic, config, wasClosed, recoveryPoint, logStartOffset, cleanedOffset = 0 } = options;
  const { names, segments } = listed;
  const logSummaries = logSummariesIn(names);
  const namedOffset = Math.max(...logSummaries.map(({ firstOffset }) => firstOffset ?? 0));
  return {
    ...listed,
    directory,
    firstOffset: logSummaries[0]?.firstOffset ?? null,
    deletedOffset: segments.findIndex(({ baseOffset }) => baseOffset === namedOffset) > 0 ? namedOffset : 0,
    lacksSummary: logSummaries.length === 0 && topic !== METADATA_TOPIC,
    isTiered: config.tiering !== null,
    isClean: wasClosed && !segments.some(({ hasMark }) => hasMark),
    recoveryPoint,
    logStartOffset,
    compactedOffset: Math.max(cleanedOffset, ...offsetsIn(names, PURGED_SUFFIX)),
  };
}

function segmentFacts(environment: LogEnvironment, segment: LogSegment, summaries: readonly SegmentSummary[]): Omit<SegmentFacts, 'tail'> {
  const { baseOffset, hasMark, summary } = segment;
  const fileSize = segment.hasLostBytes ? segment.held.file.size() : segment.size;
  const fault = indexFault(environment, segment);
  const fitting = summaries.filter((one) => one.size === fileSize && !isUnknown(one));
  const confirmed = fitting.find((one) => (fault === null && one === summary) || hasIndexesOf(segment, one));
  const fittingSummary = confirmed ?? fitting[0] ?? null;
  return { baseOffset, fileSize, hasMark, summary, fittingSummary, isConfirmedByIndexes: confirmed !== undefined, indexFault: fault };
}

/** A segment without aborts has no transaction index, so a copy leaves that of an older segment in place. */
function hasIndexesOf(segment: LogSegment, { indexChecksum }: SegmentSummary): boolean {
  if (indexChecksumOf(segment, new Uint8Array(0)) === indexChecksum) return true;
  return segment.transactionIndex.check(segment.baseOffset) === null && segment.indexChecksum === indexChecksum;
}

function* readTail(segment: LogSegment, isIndexed: boolean): Generator<void, Tail, void> {
  const { offsetIndex, timeIndex, baseOffset } = segment;
  const position = isIndexed ? Math.max(0, offsetIndex.positionFor(Infinity)) : 0;
  const scan = new BatchScan(segment, position, { whole: false, chunkBytes: isIndexed ? 4096 : 65_536 });
  let endOffset = baseOffset;
  let certainOffset = baseOffset;
  let isInOrder = true;
  while (scan.next()) {
    const firstOffset = firstOffsetOf(scan.buffer, scan.at);
    isInOrder &&= firstOffset >= endOffset && lastOffsetOf(scan.buffer, scan.at) >= firstOffset;
    // Each batch confirms the end of the previous one. Without a gap between them, that confirms its own first offset too.
    certainOffset = firstOffset === endOffset ? endOffset + 1 : endOffset;
    endOffset = lastOffsetOf(scan.buffer, scan.at) + 1;
    if (!isIndexed) yield;
  }
  if ([offsetIndex.last(), timeIndex.last()].some((entry) => entry?.offset === endOffset - 1)) certainOffset = endOffset;
  return { endOffset, certainOffset, isComplete: scan.damage === '', isInOrder };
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
