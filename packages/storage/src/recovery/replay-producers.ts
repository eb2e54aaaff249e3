/** Adds the batches from `state.endOffset` up to `endOffset` to the producer state. */
import type { ProducerState } from '../producer-state/producer-state.js';
import { firstOffsetOf, hasProducerId, lastOffsetOf } from '../segment/batch-fields.js';
import { BatchScan } from '../segment/batch-scan.js';
import { boundaryBefore, checkedBatches } from '../segment/checked-batches.js';
import type { LogSegment } from '../segment/log-segment.js';

/**
 * For damage that is skipped in this state. It is finite even if no transaction is open, because one may begin and end within the damage:
 * then no index has it, and a repair can still bring some of its records back.
 */
export function unstableOffsetOf(state: ProducerState): number {
  return Math.min(state.transactions.firstOpenOffset, Number.MAX_SAFE_INTEGER);
}

export function replayProducers(state: ProducerState, segments: readonly LogSegment[], logStartOffset: number, endOffset: number): void {
  for (const _ of replaySteps(state, segments, logStartOffset, endOffset)) void _;
}

/** Gives an empty state everything before a segment, from the nearest valid snapshot on. Changes no file. */
export function* replayFromSnapshot(state: ProducerState, segments: readonly LogSegment[], index: number): Generator<void, void, void> {
  let first = index;
  while (!state.tryToLoad(segments[first]!.baseOffset) && first > 0) first--;
  yield* replaySteps(state, segments, segments[first]!.baseOffset, segments[index]!.baseOffset);
}

/** Takes a step per batch, so that loading does not block the event loop. Damage is added to its segment and skipped. */
export function* replaySteps(
  state: ProducerState,
  segments: readonly LogSegment[],
  logStartOffset: number,
  endOffset: number,
): Generator<void, void, void> {
  const from = Math.max(state.endOffset, logStartOffset);
  for (const [index, segment] of segments.entries()) {
    const end = segments[index + 1]?.baseOffset ?? endOffset;
    if (end <= from || segment.baseOffset >= endOffset) continue;
    for (const item of checkedBatches(segment, { from: boundaryBefore(segment, from), endOffset: end })) {
      if (!(item instanceof BatchScan)) {
        if (item.firstOffset >= endOffset) break;
        if (item.endOffset > from) item.unstableOffset = unstableOffsetOf(state);
        segment.addDamage(item);
        continue;
      }
      const { buffer, at } = item;
      if (firstOffsetOf(buffer, at) >= endOffset) break;
      if (lastOffsetOf(buffer, at) >= from && hasProducerId(buffer, at)) state.apply(buffer, at);
      yield;
    }
  }
  state.endOffset = endOffset;
}
