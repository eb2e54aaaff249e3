/** The acknowledgements of a request, as runs of records with the same type. */
import type { OffsetRange } from '@millrace/protocol/internal';

export const AcknowledgeType = { GAP: 0, ACCEPT: 1, RELEASE: 2, REJECT: 3, RENEW: 4 } as const;

export interface Acknowledgement extends OffsetRange {
  /** One for each record, or one for all. */
  readonly acknowledgeTypes: readonly number[];
}

export interface AcknowledgedRun extends OffsetRange {
  readonly type: number;
  /** A release that does not count as a delivery. */
  readonly isUncounted: boolean;
}

/** Leaves out the records before `startOffset`. Both lists must be in ascending order. */
export function runsOf(
  acknowledgements: readonly Acknowledgement[],
  startOffset: number,
  uncounted: readonly OffsetRange[] = [],
): AcknowledgedRun[] {
  const runs: AcknowledgedRun[] = [];
  let index = 0;
  for (const acknowledgement of acknowledgements) {
    for (let firstOffset = Math.max(acknowledgement.firstOffset, startOffset); firstOffset <= acknowledgement.lastOffset;) {
      const type = typeAt(acknowledgement, firstOffset);
      while (index < uncounted.length && uncounted[index]!.lastOffset < firstOffset) index++;
      const range = type === AcknowledgeType.RELEASE ? uncounted[index] : undefined;
      const isUncounted = range !== undefined && range.firstOffset <= firstOffset;
      const border = range === undefined ? Infinity : isUncounted ? range.lastOffset : range.firstOffset - 1;
      const lastOffset = endOfRun(acknowledgement, firstOffset, Math.min(border, acknowledgement.lastOffset));
      runs.push({ firstOffset, lastOffset, type, isUncounted });
      firstOffset = lastOffset + 1;
    }
  }
  return runs;
}

function typeAt({ firstOffset, acknowledgeTypes }: Acknowledgement, offset: number): number {
  return acknowledgeTypes[acknowledgeTypes.length === 1 ? 0 : offset - firstOffset]!;
}

function endOfRun(acknowledgement: Acknowledgement, from: number, limit: number): number {
  if (acknowledgement.acknowledgeTypes.length === 1) return limit;
  const type = typeAt(acknowledgement, from);
  let last = from;
  while (last < limit && typeAt(acknowledgement, last + 1) === type) last++;
  return last;
}
