/** Reads a segment batch by batch, checks each one, and rebuilds indexes, leader epochs and producer state. */
import { BATCH_HEADER_BYTES, BATCH_LOG_OVERHEAD, batchDamage, batchLastOffsetDelta, batchSizeInBytes } from '@millrace/protocol';
import type { LeaderEpochs } from '../log/leader-epochs.js';
import type { ProducerState } from '../producer-state/producer-state.js';
import { writeInt32 } from '../raw-int64.js';
import { firstOffsetOf, hasProducerId, lastOffsetOf, leaderEpochOf, MAGIC_END_BYTES, showsCompaction } from '../segment/batch-fields.js';
import { BatchScan } from '../segment/batch-scan.js';
import { checkedBatches, headerAt } from '../segment/checked-batches.js';
import type { DamagedBytes, LogSegment } from '../segment/log-segment.js';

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
  /** The log was closed in order, or another segment follows this one, which has no mark. */
  readonly isWholeSegment: boolean;
  /** The base offset of the next segment; Infinity for the last one. */
  readonly endOffset: number;
  /** The content of the file. A flush writes it before the recovery point moves. */
  readonly epochs: LeaderEpochs;
}

const CHUNK_BYTES = 1_048_576;
const MAX_GUESSED_BATCH_BYTES = 16_777_216;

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
      const keptEnd = endOfSynced(segment, scan, synced);
      if (keptEnd === null) {
        // Unreadable bytes may be intact, so they must not be removed like a torn write.
        if (scan.isUnreadable === true) throw segment.unreadable.error!;
        damage = scan.reason;
        break;
      }
      segment.addDamage({ ...scan, endOffset: keptEnd, unstableOffset: state.transactions.firstOpenOffset });
      for (const { epoch, startOffset } of synced.epochs.entries)
        if (startOffset >= endOffset && startOffset < keptEnd && epoch > (epochs.latestEpoch ?? -1)) epochs.assign(epoch, startOffset);
      endOffset = keptEnd;
      validBytes = scan.endPosition;
      continue;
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

/** Whether the bytes are one batch of the current format, whatever its length and magic say. */
export function hasValidCrc(segment: LogSegment, { position, endPosition }: DamagedBytes): boolean {
  const size = endPosition - position;
  if (size < BATCH_HEADER_BYTES || size > MAX_GUESSED_BATCH_BYTES) return false;
  const batch = new Uint8Array(size);
  segment.readSync(batch, 0, size, position);
  writeInt32(batch, 8, size - BATCH_LOG_OVERHEAD);
  batch[MAGIC_END_BYTES - 1] = 2;
  return batchDamage(batch, 0) === '';
}
