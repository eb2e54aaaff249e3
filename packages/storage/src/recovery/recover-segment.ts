/** Reads a segment batch by batch, checks each one, and rebuilds indexes, leader epochs and producer state. */
import { batchLastOffsetDelta, batchSizeInBytes } from '@millrace/protocol';
import type { LeaderEpochs } from '../log/leader-epochs.js';
import type { ProducerState } from '../producer-state/producer-state.js';
import { firstOffsetOf, hasProducerId, lastOffsetOf, leaderEpochOf, showsCompaction } from '../segment/batch-fields.js';
import { BatchScan } from '../segment/batch-scan.js';
import { checkedBatches, headerAt } from '../segment/checked-batches.js';
import type { DamagedBytes, LogSegment } from '../segment/log-segment.js';
import { hasValidCrc, writtenPart } from './torn-writes.js';
import { unstableOffsetOf } from './replay-producers.js';

export interface RecoveredSegment {
  /** The offset after the last valid batch. */
  endOffset: number;
  /** The number of bytes that were removed. */
  truncatedBytes: number;
  /** Why the batch at the end was not valid; empty if nothing was removed. */
  damage: string;
  /** The end of the last batch after the recovery point that was compacted when this log copied it; 0 if there is none. */
  gapEnd: number;
}

/** What is known to have been synced. Invalid bytes there are damage, not a torn write, and recovery keeps them and all that follows. */
export interface Synced {
  readonly recoveryPoint: number;
  /** More may have been synced than `recoveryPoint` says. */
  readonly isRecoveryPointLost: boolean;
  /** The log was closed in order, or another segment follows this one, which has no mark. */
  readonly isWholeSegment: boolean;
  /** The base offset of the next segment; Infinity for the last one. */
  readonly endOffset: number;
  /** The content of the file. A flush writes it before the recovery point moves. */
  readonly epochs: LeaderEpochs;
}

const CHUNK_BYTES = 1_048_576;

/** Takes a step per batch. `state` must include everything before the segment. `beforeCut` runs before the file is truncated. */
export function* recoverSegment(
  segment: LogSegment,
  indexIntervalBytes: number,
  state: ProducerState,
  epochs: LeaderEpochs,
  synced: Synced,
  beforeCut: () => void,
): Generator<void, RecoveredSegment, void> {
  segment.resetIndexes();
  const { recoveryPoint } = synced;
  const epochAt = (offset: number): number => (offset < recoveryPoint ? synced.epochs.epochAt(offset) : -1);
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
      for (const { epoch, startOffset } of synced.epochs.entries)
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
  const truncatedBytes = segment.size - validBytes;
  if (truncatedBytes > 0) {
    beforeCut();
    segment.held.file.truncate(validBytes);
    // Otherwise the next power failure could bring the removed bytes back below records that are written now.
    segment.held.file.syncSync();
    segment.size = validBytes;
    segment.writtenSize = validBytes;
  } else {
    // The process that crashed may have truncated the file without a sync.
    segment.syncedTruncations = -1;
  }
  segment.finish();
  return { endOffset, truncatedBytes, damage, gapEnd };
}

/** The part of these invalid bytes that is damage; null if a crash explains all of them. */
function keptPart(segment: LogSegment, bytes: DamagedBytes, synced: Synced): DamagedBytes | null {
  const endOffset = endOfSynced(segment, bytes, synced);
  if (endOffset !== null) return { ...bytes, endOffset };
  return synced.isRecoveryPointLost && bytes.isUnreadable !== true ? writtenPart(segment, bytes) : null;
}

/** The offset at which the log continues behind these bytes; null if a crash explains them. */
function endOfSynced(segment: LogSegment, bytes: DamagedBytes, { recoveryPoint, isWholeSegment }: Synced): number | null {
  const { position, endPosition, firstOffset, endOffset } = bytes;
  if (endPosition < segment.size) return firstOffset < recoveryPoint || isWholeSegment || bytes.isUnreadable === true ? endOffset : null;
  if (firstOffset < recoveryPoint) return isWholeSegment && endOffset < Infinity ? endOffset : Math.min(endOffset, recoveryPoint);
  // Apache Kafka begins a segment before the previous one is synced, so its logs can have an incomplete batch at the end of any segment.
  const header = headerAt(segment, position);
  if (!isWholeSegment || (position + batchSizeInBytes(header, 0) !== endPosition && !hasValidCrc(segment, bytes))) return null;
  return endOffset < Infinity ? endOffset : firstOffset + Math.max(0, batchLastOffsetDelta(header, 0)) + 1;
}
