/** Appends batches: checks them, assigns offsets, updates the producer state. This is synchronous; the bytes are written later. */
import {
  BATCH_HEADER_BYTES,
  batchCodec,
  batchSizeInBytes,
  ensureValidBatch,
  ErrorCode,
  nextBatchSize,
  ProtocolError,
  setBaseOffset,
  setPartitionLeaderEpoch,
} from '@millrace/protocol/internal';
import { METADATA_TOPIC } from '../directory/directory-names.js';
import { topicsWithReserve } from '../directory/disk-space.js';
import { numberOfRaw } from '../raw-int64.js';
import { firstOffsetOf, hasProducerId, lastOffsetOf, leaderEpochOf, maxTimestampOf, showsCompaction } from '../segment/batch-fields.js';
import { appended, refused, type AppendOptions, type AppendResult } from './append-result.js';
import { checkBatch, checkConformed, conformBatch } from './batch-checks.js';
import { ownOffsets } from './log-offsets.js';
import { restartAt } from './log-truncation.js';
import type { Log } from './log.js';

const warnedOfLz4 = new WeakSet<Log>();

export function appendAsLeader(log: Log, batch: Uint8Array, options: AppendOptions): AppendResult {
  const failure = log.failure;
  if (failure !== null) return refused(ErrorCode.KAFKA_STORAGE_ERROR, failure.message);
  if (!hasRoom(log, batch.length, options.origin !== 'client')) return refusedForRoom(log);
  const checked = options.checked?.config === log.config ? options.checked : null;
  const refusal = (checked === null ? checkBatch(batch, log.config, options) : checked.refusal) ?? checkProducerOf(log, batch, options);
  if (refusal !== null) return refusal;
  const bytes = conformBatch(batch, log.config, options, checked);
  const tooLarge = checkConformed(bytes, batch, log.config);
  if (tooLarge !== null) return tooLarge;
  if (bytes !== batch && batchCodec(bytes, 0) === batchCodec(batch, 0)) warnOfLz4(log);
  const baseOffset = log.logEndOffset;
  setBaseOffset(bytes, 0, baseOffset);
  setPartitionLeaderEpoch(bytes, 0, options.leaderEpoch);
  appendBatch(log, bytes, options.now, options.isReplicated === true, options.onStored);
  return appended(baseOffset, log.logEndOffset - 1, log.config.messageTimestampType === 'LogAppendTime' ? options.now : -1, false);
}

function warnOfLz4(log: Log): void {
  if (warnedOfLz4.has(log)) return;
  warnedOfLz4.add(log);
  log.environment.logger.warn(
    'a producer sends LZ4 frames that Java consumers cannot read, and that Apache Kafka may refuse; compressing them again. ' +
      'Configure its LZ4 library for independent blocks, or update it',
    { topic: log.topic, partition: log.partition },
  );
}

/** The metadata log is never refused, because the quorum cannot take an append back. Its records wait in memory instead. */
function hasRoom({ space, topic, isWaitingForRoom }: Log, bytes: number, isFromBroker: boolean): boolean {
  if (space === null) return true;
  return topic === METADATA_TOPIC || (!isWaitingForRoom && space.take(bytes, isFromBroker || topicsWithReserve.has(topic)));
}

function refusedForRoom(log: Log): AppendResult {
  return refused(ErrorCode.KAFKA_STORAGE_ERROR, `The disk of ${log.space!.path} is full.`);
}

/** Returns an error, the result for a duplicate, or null if the batch may be appended. */
function checkProducerOf(log: Log, batch: Uint8Array, options: AppendOptions): AppendResult | null {
  if (!hasProducerId(batch, 0)) return null;
  if (options.origin === 'client') {
    const duplicate = log.producerState.duplicateOf(batch, 0);
    if (duplicate !== undefined) {
      // Kafka returns the timestamp of the first append, also with CreateTime.
      return appended(duplicate.lastOffset - duplicate.offsetDelta, duplicate.lastOffset, numberOfRaw(duplicate.timestamp), true);
    }
  }
  const refusal = log.producerState.check(batch, 0, options.origin === 'client');
  return refusal === null ? null : refused(refusal.errorCode, refusal.reason);
}

/** Appends batches from a leader. They have their offsets, and begin at or after the end of this log. */
export function appendAsFollower(log: Log, records: Uint8Array, leaderEpoch: number, now: number, onStored?: () => void): AppendResult {
  const failure = log.failure;
  if (failure !== null) return refused(ErrorCode.KAFKA_STORAGE_ERROR, failure.message);
  if (!hasRoom(log, records.length, false)) return refusedForRoom(log);
  const scanned = checkFollowed(log, records, leaderEpoch);
  if (typeof scanned !== 'number') return scanned;
  if (scanned === 0) return appended(log.logEndOffset, log.logEndOffset - 1, -1, false);
  const baseOffset = firstOffsetOf(records, 0);
  if (baseOffset < log.logEndOffset) restartAt(log, baseOffset, log.logStartOffset);
  let gapEnd = 0;
  for (let at = 0; at < scanned;) {
    const size = batchSizeInBytes(records, at);
    const batch = size === records.length ? records : records.subarray(at, at + size);
    at += batch.length;
    if (showsCompaction(batch, 0, log.logEndOffset)) gapEnd = lastOffsetOf(batch, 0) + 1;
    appendBatch(log, batch, now, false, at === scanned ? onStored : undefined);
  }
  if (gapEnd > 0) log.removals.copies.noteGap(gapEnd);
  return appended(baseOffset, log.logEndOffset - 1, -1, false);
}

/**
 * Returns the number of bytes to append, or an error. An incomplete batch at the end and batches of an epoch after the leader's are left
 * for the next fetch.
 */
function checkFollowed(log: Log, records: Uint8Array, leaderEpoch: number): number | AppendResult {
  let expected = firstExpected(log, records);
  let at = 0;
  try {
    for (let size = nextBatchSize(records, 0); size > 0; size = nextBatchSize(records, at)) {
      ensureValidBatch(records, at);
      if (leaderEpochOf(records, at) > leaderEpoch) break;
      const baseOffset = firstOffsetOf(records, at);
      const lastOffset = lastOffsetOf(records, at);
      if (baseOffset < expected || lastOffset < baseOffset || !Number.isSafeInteger(lastOffset)) {
        return refused(
          ErrorCode.OFFSET_OUT_OF_RANGE,
          `the batch at byte ${at} begins at offset ${baseOffset}, expected ${expected} or later`,
        );
      }
      expected = lastOffset + 1;
      at += size;
    }
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    return refused(ErrorCode.CORRUPT_MESSAGE, error.message);
  }
  return at;
}

/**
 * DeleteRecords can move the start of the leader's log into a batch. A follower whose log is empty and starts there gets the whole
 * batch, which begins before the end of its log.
 */
function firstExpected(log: Log, records: Uint8Array): number {
  const { logEndOffset } = log;
  if (logEndOffset > log.logStartOffset || records.length < BATCH_HEADER_BYTES) return logEndOffset;
  return lastOffsetOf(records, 0) >= logEndOffset ? Math.min(firstOffsetOf(records, 0), logEndOffset) : logEndOffset;
}

/** Adds a batch that has its offsets to the active segment. */
function appendBatch(log: Log, batch: Uint8Array, now: number, isReplicated: boolean, onStored?: () => void): void {
  const baseOffset = firstOffsetOf(batch, 0);
  const lastOffset = lastOffsetOf(batch, 0);
  if (log.segments.active.shouldRoll(batch.length, maxTimestampOf(batch, 0), lastOffset, now, log.rollLimits)) log.roll(baseOffset);
  const segment = log.segments.active;
  log.leaderEpochs.assign(leaderEpochOf(batch, 0), baseOffset);
  segment.noteBatch(batch, 0, segment.size, log.config.indexIntervalBytes);
  log.recentBatches.add(baseOffset, segment.size);
  log.tail.add(batch, baseOffset, segment.size, isReplicated);
  segment.append(batch, lastOffset + 1, onStored);
  if (hasProducerId(batch, 0)) {
    const completed = log.producerState.append(batch);
    if (completed?.aborted === true) segment.transactionIndex.append(completed);
  }
  log.producerState.endOffset = lastOffset + 1;
  log[ownOffsets].noteAppended(lastOffset + 1);
  log.writer.enqueue(segment);
}
