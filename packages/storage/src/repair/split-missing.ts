/** One empty file can stand for many missing segments. Their records may not fit into one, so a repair first divides the offsets. */
import type { Claim } from '../log/log-removals.js';
import type { Log } from '../log/log.js';
import { LOG_SUFFIX, offsetFileName } from '../segment/file-names.js';
import { LogSegment } from '../segment/log-segment.js';
import { summaryName, unknownSummary } from '../segment/segment-summary.js';

/** @param cuts ascending offsets within the segment, at which batches begin. An error fails the log. */
export function splitMissing(log: Log, claim: Claim, missing: LogSegment, cuts: readonly number[]): void {
  const { files, directory, segments } = log;
  const { createdMs, rollJitterMs } = missing;
  const baseOffsets = [missing.baseOffset, ...cuts];
  const endOffset = segments.endOffsetAfter(missing, log.logEndOffset);
  const summaries = baseOffsets.map((baseOffset, index) => unknownSummary(baseOffset, baseOffsets[index + 1] ?? endOffset));
  claim.check();
  try {
    // The summaries come first, so that a crash leaves no empty segment that counts as intact.
    for (const summary of summaries.slice(1)) {
      files.open(`${directory}/${summaryName(summary)}`, 'create').close();
      files.open(`${directory}/${offsetFileName(summary.baseOffset, LOG_SUFFIX)}`, 'create').close();
    }
    missing.setSummary(summaries[0]!);
    const parts = summaries.map(
      (summary) => new LogSegment({ files, directory, baseOffset: summary.baseOffset, isNew: false, createdMs, rollJitterMs, summary }),
    );
    const damage = missing.damage[0]!;
    for (const [index, part] of parts.entries()) {
      part.resetIndexes();
      part.finish();
      part.addDamage({ ...damage, firstOffset: part.baseOffset, endOffset: summaries[index]!.endOffset });
      log.damage.mark(part.baseOffset);
    }
    segments.replace([missing], ...parts);
    missing.close();
  } catch (error) {
    throw log.fail(error);
  }
}
