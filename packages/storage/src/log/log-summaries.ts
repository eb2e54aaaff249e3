/** Keeps the summaries of a log's segments up to date. See `SegmentSummary`. */
import { METADATA_TOPIC } from '../directory/directory-names.js';
import type { LogSegment } from '../segment/log-segment.js';
import type { Log } from './log.js';

/** Call it when the records of a closed segment are synced. */
export function summarize(log: Log, segment: LogSegment): void {
  // The metadata log has no gaps, and every start reads all of it.
  if ((segment.size === 0 && segment === log.segments.active) || log.topic === METADATA_TOPIC) return;
  const { baseOffset, size, indexChecksum } = segment;
  const endOffset = log.segments.endOffsetAfter(segment, log.logEndOffset);
  const epochChecksum = log.leaderEpochs.checksum(baseOffset, endOffset);
  if (segment.setSummary({ baseOffset, endOffset, size, indexChecksum, epochChecksum })) log.durability.noteNewNames();
}

/** For a damaged log. If its checkpoint were lost too, nothing else would tell the damage in its active segment from a torn write. */
export async function flushAndSummarize(log: Log): Promise<void> {
  const { truncations, logEndOffset: endOffset } = log;
  const { active } = log.segments;
  const { baseOffset, size } = active;
  await log.flush();
  const isUnchanged = log.truncations === truncations && !active.isSealed && !active.isClosed && !log.removals.isRetired;
  if (!isUnchanged || active.damage.length === 0 || log.topic === METADATA_TOPIC) return;
  const epochChecksum = log.leaderEpochs.checksum(baseOffset, endOffset);
  try {
    if (active.setSummary({ baseOffset, endOffset, size, indexChecksum: active.indexChecksum, epochChecksum }))
      log.durability.noteNewNames();
  } catch (error) {
    throw log.fail(error);
  }
  await log.flush();
}

/** The same for damage that recovery has found, which it keeps only if it was synced. */
export function summarizeRecoveredDamage({ segments: { active }, leaderEpochs, topic, files, directory }: Log): void {
  const last = active.damage.at(-1);
  if (last === undefined || last.endPosition <= (active.summary?.size ?? 0) || topic === METADATA_TOPIC) return;
  const { baseOffset, indexChecksum } = active;
  const { endOffset, endPosition: size } = last;
  const epochChecksum = leaderEpochs.checksum(baseOffset, endOffset);
  if (active.setSummary({ baseOffset, endOffset, size, indexChecksum, epochChecksum })) files.syncDirectory(directory);
}

/** Call it before a new segment begins. If a follower continues after a gap, that must not look like a missing segment. */
export function extendLastSummary({ segments, leaderEpochs }: Log, endOffset: number): void {
  const segment = segments.active.size > 0 ? segments.active : segments.all.at(-2);
  const summary = segment?.summary ?? null;
  if (summary === null || summary.size !== segment!.size || summary.endOffset >= endOffset) return;
  segment!.setSummary({ ...summary, endOffset, epochChecksum: leaderEpochs.checksum(summary.baseOffset, endOffset) });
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
