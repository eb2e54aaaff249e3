/**
 * What a segment had when it was last closed and synced, in the name of an empty file. Kafka's files cannot show that a segment or an index is
 * missing or cut: a gap looks like compaction, and a missing `.txnindex` like a segment without aborts. The summary shows both.
 *
 * It is a name, so it needs no sync of its own, and the file system keeps it in order with the renames of the segment. Whatever removes or
 * shortens a segment must remove the summary first. The name does not begin with the offset, so that it survives `rm 00000000000000000042.*`.
 */
import { offsetFileName, SUMMARY_SUFFIX } from './file-names.js';

export interface SegmentSummary {
  readonly baseOffset: number;
  readonly endOffset: number;
  /** Of the `.log` file, which may have grown since. */
  readonly size: number;
  /** `LogSegment.indexChecksum` at that size. */
  readonly indexChecksum: number;
  /** `LeaderEpochs.checksum` of these offsets. */
  readonly epochChecksum: number;
}

/** No segment has this size. It gives a missing one a byte that can be damaged. */
const UNKNOWN_SIZE = 1;

/** For offsets that have lost their segments together with the summaries. */
export function unknownSummary(baseOffset: number, endOffset: number): SegmentSummary {
  return { baseOffset, endOffset, size: UNKNOWN_SIZE, indexChecksum: 0, epochChecksum: 0 };
}

export function isUnknown(summary: SegmentSummary | null): boolean {
  return summary?.size === UNKNOWN_SIZE;
}

export function summaryName({ baseOffset, endOffset, size, indexChecksum, epochChecksum }: SegmentSummary): string {
  return `segment-${offsetFileName(baseOffset, `.${endOffset}-${size}-${indexChecksum}-${epochChecksum}${SUMMARY_SUFFIX}`)}`;
}

/** Null for other names. */
export function parseSummaryName(name: string): SegmentSummary | null {
  if (!name.endsWith(SUMMARY_SUFFIX)) return null;
  const found = /^segment-(\d{20})\.(\d{1,16})-(\d{1,10})-(\d{1,10})-(\d{1,10})$/.exec(name.slice(0, -SUMMARY_SUFFIX.length));
  if (found === null) return null;
  return {
    baseOffset: Number(found[1]),
    endOffset: Number(found[2]),
    size: Number(found[3]),
    indexChecksum: Number(found[4]),
    epochChecksum: Number(found[5]),
  };
}
