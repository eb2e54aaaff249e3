/**
 * Looks for lost files in a log that has no summaries, as one of Apache Kafka or of an earlier release. Its files prove only some losses.
 * The others get a warning, because false damage would stop the consumers of an intact log.
 */
import type { Report } from './file-changes.js';
import type { LogFacts } from './log-facts.js';
import type { ScanFacts } from './scan-cases.js';

const GAP =
  'offsets are missing between two segments, and consumers skip them. Unless the topic was compacted, a segment is lost: ' +
  'stop the broker, and remove this partition directory if another replica is intact';
const LOST_START =
  'the oldest segments are missing, although the leader epochs show no deletion. Unless you have removed them, they are lost: ' +
  'stop the broker, and remove this partition directory if another replica is intact';

/** The gaps between segments that no known compaction explains. */
export function unexplainedGaps(facts: LogFacts): { firstOffset: number; endOffset: number }[] {
  const { segments, lacksSummary, compactedOffset, logStartOffset } = facts;
  if (!lacksSummary) return [];
  return segments.flatMap(({ summary, hasMark, tail }, index) => {
    const endOffset = segments[index + 1]?.baseOffset ?? 0;
    // After a mark, the scan decides.
    if (summary !== null || hasMark || tail === null || !tail.isComplete) return [];
    return endOffset > Math.max(tail.endOffset, compactedOffset, logStartOffset) ? [{ firstOffset: tail.endOffset, endOffset }] : [];
  });
}

export function gapWarnings(facts: ScanFacts): Report[] {
  const { directory, segments, lacksSummary, firstEpochOffset, isClean, isTiered, compactedOffset, logStartOffset } = facts;
  const warning = (message: string, firstOffset: number, endOffset: number): Report => ({
    type: 'warn',
    message,
    fields: { directory, firstOffset, lastOffset: endOffset - 1 },
  });
  const warnings = unexplainedGaps(facts).map(({ firstOffset, endOffset }) => warning(GAP, firstOffset, endOffset));
  const firstStored = segments[0]?.baseOffset ?? 0;
  const firstExpected = Math.max(firstEpochOffset, logStartOffset);
  // Retention moves the start of the first epoch too, but that may not be on disk before a clean shutdown.
  if (lacksSummary && isClean && !isTiered && firstStored > Math.max(firstExpected, compactedOffset))
    warnings.unshift(warning(LOST_START, firstExpected, firstStored));
  return warnings;
}
