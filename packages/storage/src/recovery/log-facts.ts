/** What the files of a log show, as plain values. `open-segments.ts` gathers them, and the tables of cases decide on them. */
import type { SegmentSummary } from '../segment/segment-summary.js';

export interface LogFacts {
  readonly directory: string;
  readonly names: readonly string[];
  /** One for each `.log` file, by base offset. */
  readonly segments: readonly SegmentFacts[];
  /** All summaries of segments, the longest first. A copy on top of other files leaves several for one base offset. */
  readonly summaries: readonly SegmentSummary[];
  /** Where the summary of the log says that its first segment begins; null if it does not say. */
  readonly firstOffset: number | null;
  /** Segments before this offset were deleted, and a copy has brought them back. It is 0 if there are none. */
  readonly deletedOffset: number;
  /** The log is from Apache Kafka or from a release without summaries. */
  readonly lacksSummary: boolean;
  readonly isTiered: boolean;
  /** The broker was shut down cleanly, and no segment has a mark. */
  readonly isClean: boolean;
  readonly recoveryPoint: number;
  readonly logStartOffset: number;
  /** Compaction explains the gaps before this offset. */
  readonly compactedOffset: number;
}

export interface SegmentFacts {
  readonly baseOffset: number;
  readonly fileSize: number;
  readonly hasMark: boolean;
  /** The longest summary with this base offset. */
  readonly summary: SegmentSummary | null;
  /** The summary that has the size of the file. Of several, it is one that the indexes confirm. */
  readonly fittingSummary: SegmentSummary | null;
  readonly isConfirmedByIndexes: boolean;
  /** Why the indexes cannot be used; null if they can. */
  readonly indexFault: string | null;
  /** Null if the headers were not read, because no case needs them. */
  readonly tail: Tail | null;
}

/** What the last batch headers of a segment say. */
export interface Tail {
  /** The offset after the last readable batch. */
  readonly endOffset: number;
  /** The batches reach this far even if one header is damaged. */
  readonly certainOffset: number;
  /** No invalid bytes follow. */
  readonly isComplete: boolean;
  readonly isInOrder: boolean;
}
