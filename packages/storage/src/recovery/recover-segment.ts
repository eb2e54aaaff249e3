/** Reads a segment batch by batch, checks each one, and rebuilds indexes, leader epochs and producer state. */
import { batchDamage } from '@millrace/protocol';
import type { LeaderEpochs } from '../log/leader-epochs.js';
import type { ProducerState } from '../producer-state/producer-state.js';
import { firstOffsetOf, hasProducerId, lastOffsetOf, leaderEpochOf } from '../segment/batch-fields.js';
import { BatchScan } from '../segment/batch-scan.js';
import type { LogSegment } from '../segment/log-segment.js';

export interface RecoveredSegment {
  /** The offset after the last valid batch. */
  endOffset: number;
  /** The number of bytes that were removed. */
  truncatedBytes: number;
  /** Why the batch at the end was not valid; empty if nothing was removed. */
  damage: string;
}

const CHUNK_BYTES = 1_048_576;

/** Takes a step per batch. `state` must include everything before the segment. `beforeCut` runs before the file is truncated. */
export function* recoverSegment(
  segment: LogSegment,
  indexIntervalBytes: number,
  state: ProducerState,
  epochs: LeaderEpochs,
  beforeCut: () => void,
): Generator<void, RecoveredSegment, void> {
  segment.resetIndexes();
  const scan = new BatchScan(segment, 0, { whole: true, chunkBytes: Math.min(CHUNK_BYTES, Math.max(64, segment.size)) });
  let endOffset = segment.baseOffset;
  let validBytes = 0;
  let damage = '';
  while (scan.next()) {
    const { buffer, at } = scan;
    damage = damageOf(segment, scan, endOffset);
    if (damage !== '') break;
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
  return { endOffset, truncatedBytes, damage: damage === '' ? scan.damage : damage };
}

function damageOf(segment: LogSegment, scan: BatchScan, expected: number): string {
  const { buffer, at } = scan;
  const damage = batchDamage(buffer, at);
  if (damage !== '') return damage;
  const baseOffset = firstOffsetOf(buffer, at);
  if (baseOffset < expected) return `a batch begins at offset ${baseOffset}, expected ${expected} or later`;
  if (lastOffsetOf(buffer, at) < baseOffset) return `the batch of offset ${baseOffset} ends at offset ${lastOffsetOf(buffer, at)}`;
  if (!segment.takesOffset(lastOffsetOf(buffer, at))) return `offset ${lastOffsetOf(buffer, at)} is too large for the segment`;
  return '';
}
