/** Keeps the summaries of a log's segments up to date. See `SegmentSummary`. */
import { METADATA_TOPIC } from '../directory/directory-names.js';
import type { LogSegment } from '../segment/log-segment.js';
import type { Log } from './log.js';

/** Call it when the records of a closed segment are synced. */
export function summarize(log: Log, segment: LogSegment): void {
  // The metadata log has no gaps, and every start reads all of it.
  if (segment.size === 0 || log.topic === METADATA_TOPIC) return;
  const { baseOffset, size, indexChecksum } = segment;
  const endOffset = log.segments.endOffsetAfter(segment, log.logEndOffset);
  const epochChecksum = log.leaderEpochs.checksum(baseOffset, endOffset);
  if (segment.setSummary({ baseOffset, endOffset, size, indexChecksum, epochChecksum })) log.hasNewNames = true;
}

/** Call it when the file of the leader epochs was written. It has none before the start of the log. */
export function summarizeEpochsAtStart(log: Log): void {
  for (const segment of log.segments.all) {
    if (segment.baseOffset >= log.logStartOffset) return;
    const { summary } = segment;
    if (summary === null) continue;
    segment.setSummary({ ...summary, epochChecksum: log.leaderEpochs.checksum(summary.baseOffset, summary.endOffset) });
  }
}
