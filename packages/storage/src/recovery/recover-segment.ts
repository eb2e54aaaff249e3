/** Reads a segment batch by batch, checks each one, and rebuilds indexes, leader epochs and producer state in memory. */
import { batchLastOffsetDelta, batchSizeInBytes } from '@millrace/protocol/internal';
import type { LeaderEpochs } from '../log/leader-epochs.js';
import type { ProducerState } from '../producer-state/producer-state.js';
import { firstOffsetOf, hasProducerId, lastOffsetOf, leaderEpochOf, showsCompaction } from '../segment/batch-fields.js';
import { BatchScan } from '../segment/batch-scan.js';
import { checkedBatches, headerAt } from '../segment/checked-batches.js';
import type { DamagedBytes, LogSegment } from '../segment/log-segment.js';
import { hasValidCrc, writtenPart } from './torn-writes.js';
import { unstableOffsetOf } from './replay-producers.js';
import { endOfDamage, type Synced } from './scan-cases.js';

export interface RecoveredSegment {
  /** The offset after the last valid batch. */
  endOffset: number;
  /** The size of the torn write at the end, which the caller must remove. */
  tornBytes: number;
  /** Why the batch at the end was not valid; empty without a torn write. */
  damage: string;
  /** The end of the last batch after the recovery point that was compacted when this log copied it; 0 if there is none. */
  gapEnd: number;
}

const CHUNK_BYTES = 1_048_576;

/** Takes a step per batch. `state` must include everything before the segment. `storedEpochs` is right up to the recovery point. */
export function* recoverSegment(
  segment: LogSegment,
  indexIntervalBytes: number,
  state: ProducerState,
  epochs: LeaderEpochs,
  synced: Synced,
  storedEpochs: LeaderEpochs,
): Generator<void, RecoveredSegment, void> {
  segment.resetIndexes();
  const { recoveryPoint } = synced;
  const epochAt = (offset: number): number => (offset < recoveryPoint ? storedEpochs.epochAt(offset) : -1);
  let endOffset = segment.baseOffset;
  let validBytes = 0;
  let gapEnd = 0;
  let damage = '';
  for (const scan of checkedBatches(segment, { endOffset: synced.endOffset, recoveryPoint, epochAt, chunkBytes: CHUNK_BYTES })) {
    if (!(scan instanceof BatchScan)) {
      const kept = keptPart(segment, scan, synced);
      if (kept === null) {
        // Unreadable bytes may be intact, so they must not be removed like a torn write.
        if (scan.isUnreadable === true) throw segment.unreadable.error!;
        damage = scan.reason;
        break;
      }
      segment.addDamage({ ...kept, unstableOffset: unstableOffsetOf(state) });
      for (const { epoch, startOffset } of storedEpochs.entries)
        if (startOffset >= endOffset && startOffset < kept.endOffset && epoch > (epochs.latestEpoch ?? -1))
          epochs.assign(epoch, startOffset);
      endOffset = kept.endOffset;
      validBytes = kept.endPosition;
      if (kept.endPosition === scan.endPosition) continue;
      damage = 'a torn write follows damaged records';
      break;
    }
    const { buffer, at } = scan;
    if (endOffset >= recoveryPoint && showsCompaction(buffer, at, endOffset)) gapEnd = lastOffsetOf(buffer, at) + 1;
    segment.noteBatch(buffer, at, scan.position, indexIntervalBytes);
    const epoch = leaderEpochOf(buffer, at);
    if (epoch >= 0 && epoch > (epochs.latestEpoch ?? -1)) epochs.assign(epoch, firstOffsetOf(buffer, at));
    if (hasProducerId(buffer, at)) {
      const completed = state.apply(buffer, at);
      if (completed?.aborted === true) segment.transactionIndex.append(completed);
    }
    endOffset = lastOffsetOf(buffer, at) + 1;
    validBytes += scan.size;
    yield;
  }
  state.endOffset = endOffset;
  return { endOffset, tornBytes: segment.size - validBytes, damage, gapEnd };
}

/** The part of these invalid bytes that is damage; null if a crash explains all of them. */
function keptPart(segment: LogSegment, bytes: DamagedBytes, synced: Synced): DamagedBytes | null {
  const isLast = bytes.endPosition >= segment.size;
  const endOffset = endOfDamage({ ...bytes, isLast, offsetCount: isLast ? offsetCountOf(segment, bytes) : null }, synced);
  if (endOffset !== null) return { ...bytes, endOffset };
  return synced.isRecoveryPointLost && bytes.isUnreadable !== true ? writtenPart(segment, bytes) : null;
}

/** Null unless the bytes are one complete batch. */
function offsetCountOf(segment: LogSegment, bytes: DamagedBytes): number | null {
  const header = headerAt(segment, bytes.position);
  const isOneBatch = bytes.position + batchSizeInBytes(header, 0) === bytes.endPosition || hasValidCrc(segment, bytes);
  return isOneBatch ? Math.max(0, batchLastOffsetDelta(header, 0)) + 1 : null;
}
