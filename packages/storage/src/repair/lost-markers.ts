/**
 * Finds the transaction markers that must be written in the place of skipped offsets. Without its marker, a transaction would stay open or
 * share the outcome of its producer's next one. The outcome comes from the damaged bytes if their checksum proves it, or from the index of
 * aborted transactions if that was built before the damage, or else from the operator.
 */
import {
  BATCH_HEADER_BYTES,
  BATCH_LOG_OVERHEAD,
  batchBaseSequence,
  batchDamage,
  batchProducerEpoch,
  batchProducerId,
  batchSizeInBytes,
  isControlBatch,
  isTransactional,
} from '@millrace/protocol/internal';
import { abortedTransactions } from '../log/log-reader.js';
import type { Claim } from '../log/log-removals.js';
import type { Log } from '../log/log.js';
import { readEndTransactionMarker } from '../producer-state/end-transaction-marker.js';
import { transactionsOnly } from '../producer-state/producer-state.js';
import { numberOfRaw, writeInt32 } from '../raw-int64.js';
import { firstOffsetOf, isLegacy, lastOffsetOf, MAGIC_END_BYTES } from '../segment/batch-fields.js';
import { BatchScan } from '../segment/batch-scan.js';
import type { DamagedBytes } from '../segment/log-segment.js';
import type { OffsetRange } from './patch-log.js';

export type Outcome = 'ABORT' | 'COMMIT';

export interface Marker {
  readonly type: Outcome;
  readonly producerId: number;
  readonly producerEpoch: number;
}

export interface Skip {
  readonly damage: DamagedBytes;
  readonly damagedBytes: Uint8Array;
  /** What the damaged range will consist of, in order: batches from other replicas, and the offsets that are skipped. */
  readonly content: AsyncIterable<Uint8Array | OffsetRange>;
  /** The operator's decision for the transaction whose intact records have these offsets. */
  readonly outcomeOf: ((records: OffsetRange) => Outcome | null) | undefined;
}

export interface LostMarkers {
  /** By offset. */
  readonly markers: Map<number, Marker>;
  /** The intact records of the transactions whose outcome is unknown. Nothing may be skipped while there is one. */
  readonly undecided: OffsetRange[];
}

/** The intact records of a transaction up to some offset. */
interface OpenTransaction extends OffsetRange {
  readonly producerId: number;
  readonly producerEpoch: number;
}

/** A transaction that is open where offsets are skipped. */
interface Interrupted {
  readonly transaction: OpenTransaction;
  readonly skipped: OffsetRange;
  /** The next marker of its producer, which ends the transaction unless another one is written. */
  nextMarker: { readonly type: Outcome; readonly offset: number } | null;
}

/** The record of a marker has 17 bytes, and a few more with a delete horizon. */
const MAX_MARKER_BYTES = BATCH_HEADER_BYTES + 26;
const LENGTH_AT = 8;

/** Later damage must be repaired first, so that the next marker of each producer is known. */
export async function lostMarkers(log: Log, claim: Claim, skip: Skip): Promise<LostMarkers> {
  const lost: LostMarkers = { markers: new Map(), undecided: [] };
  const proven = provenMarkers(skip.damagedBytes);
  if (proven?.length === 0) return lost;
  const interrupted = await interruptedTransactions(log, claim, skip);
  // If the offsets are too few for all, the transactions with the oldest records have ended in earlier damage.
  interrupted.sort(
    (left, right) => right.skipped.firstOffset - left.skipped.firstOffset || right.transaction.endOffset - left.transaction.endOffset,
  );
  const gaps = [...log.damage.ranges, ...interrupted.map(({ skipped }) => skipped)];
  for (const one of interrupted) {
    const { transaction, skipped } = one;
    const { producerId, producerEpoch, firstOffset, endOffset } = transaction;
    const outcome =
      proven === null
        ? (skip.outcomeOf?.(transaction) ?? knownOutcome(log, one))
        : (proven.find((marker) => marker.producerId === producerId)?.type ?? 'continues');
    if (outcome === 'continues' || outcome === one.nextMarker?.type) continue;
    let offset = skipped.firstOffset;
    while (lost.markers.has(offset)) offset++;
    if (outcome !== null && offset < skipped.endOffset) {
      lost.markers.set(offset, { type: outcome, producerId, producerEpoch });
      noteMarker(interrupted, producerId, outcome, offset);
      continue;
    }
    const mayEndEarlier = gaps.some((gap) => gap.endOffset > endOffset && gap.endOffset <= skipped.firstOffset);
    if (endOffset > log.logStartOffset && (outcome === null || !mayEndEarlier)) lost.undecided.push({ firstOffset, endOffset });
  }
  return lost;
}

function noteMarker(interrupted: readonly Interrupted[], producerId: number, type: Outcome, offset: number): void {
  for (const one of interrupted) {
    const isNext = one.skipped.firstOffset <= offset && offset < (one.nextMarker?.offset ?? Infinity);
    if (isNext && one.transaction.producerId === producerId) one.nextMarker = { type, offset };
  }
}

/** 'continues' if the transaction has not ended within the skipped offsets; null if nothing says so. */
function knownOutcome(log: Log, { transaction, skipped, nextMarker }: Interrupted): Outcome | 'continues' | null {
  const { producerId, endOffset } = transaction;
  // No consumer gets these records, so it only matters that the transaction ends.
  if (endOffset <= log.logStartOffset) return nextMarker?.type ?? 'ABORT';
  const aborted = abortedTransactions(log, endOffset - 1, endOffset).find((entry) => numberOfRaw(entry.producerId) === producerId);
  if (aborted !== undefined && aborted.lastOffset < skipped.endOffset) {
    // If a replay has skipped the transaction's own marker, the index has given it the abort of its producer's next one.
    const mayBeOfNext = log.damage.unstableOffset < endOffset && aborted.lastOffset > skipped.firstOffset;
    return mayBeOfNext ? null : 'ABORT';
  }
  // Recovery has rebuilt the indexes and the producer state without the damaged bytes.
  if (log.damage.unstableOffset < Infinity) return null;
  const openSince = log.producerState.findById(producerId)?.currentTransactionFirstOffset ?? -1;
  return aborted !== undefined || (openSince >= 0 && openSince < endOffset) ? 'continues' : 'COMMIT';
}

/** Reads from the last snapshot before the damage up to the next marker of each interrupted transaction. */
async function interruptedTransactions(log: Log, claim: Claim, { damage, content }: Skip): Promise<Interrupted[]> {
  claim.check();
  const segments = log.segments.all.slice();
  const first = segments.findIndex((segment) => segment.damage.includes(damage));
  const { index, open } = openAtSnapshot(log, first);
  const interrupted: Interrupted[] = [];
  const take = (bytes: Uint8Array, at: number): void => {
    if (isLegacy(bytes, at) || !isTransactional(bytes, at)) return;
    const producerId = batchProducerId(bytes, at);
    const marker = isControlBatch(bytes, at) ? markerAt(bytes, at) : undefined;
    if (marker === null) return;
    if (marker !== undefined) noteMarker(interrupted, producerId, marker.type, firstOffsetOf(bytes, at));
    const firstOffset = open.get(producerId)?.firstOffset ?? firstOffsetOf(bytes, at);
    const producerEpoch = batchProducerEpoch(bytes, at);
    if (marker === undefined) open.set(producerId, { producerId, producerEpoch, firstOffset, endOffset: lastOffsetOf(bytes, at) + 1 });
    else open.delete(producerId);
  };
  let hasPassed = false;
  for (const segment of segments.slice(index)) {
    for await (const item of log.damage.read(segment)) {
      if (item instanceof BatchScan) take(item.buffer, item.at);
      if (item === damage) {
        for await (const part of content) {
          if (part instanceof Uint8Array) take(part, 0);
          else for (const transaction of open.values()) interrupted.push({ transaction, skipped: part, nextMarker: null });
        }
        hasPassed = true;
      }
      claim.check();
      if (hasPassed && interrupted.every(({ nextMarker }) => nextMarker !== null)) return interrupted;
    }
    claim.check();
  }
  return interrupted;
}

/** The transactions that are open at the base of the last segment up to this one that has a snapshot. */
function openAtSnapshot(log: Log, upTo: number): { index: number; open: Map<number, OpenTransaction> } {
  const { segments, producerState, removals } = log;
  const state = transactionsOnly(producerState.snapshots);
  let index = upTo;
  // A snapshot can have a transaction as open whose marker was purged since. But only the first one knows of those in remote storage.
  const remoteEnd = log.localLogStartOffset > log.logStartOffset ? log.localLogStartOffset : -1;
  const isUsable = ({ baseOffset }: { baseOffset: number }): boolean =>
    (baseOffset >= removals.copies.purgedOffset || baseOffset === remoteEnd) && state.tryToLoad(baseOffset);
  while (!isUsable(segments.at(index)!) && index > 0) index--;
  const open = new Map<number, OpenTransaction>();
  for (const { producerId: raw, epoch, currentTransactionFirstOffset: firstOffset, batches } of state.entriesInTransaction()) {
    const producerId = numberOfRaw(raw);
    const endOffset = Math.max(firstOffset, batches.at(-1)?.lastOffset ?? firstOffset) + 1;
    open.set(producerId, { producerId, producerEpoch: epoch, firstOffset, endOffset });
  }
  return { index, open };
}

/** The markers among damaged bytes that are one batch; null if they could have any. */
function provenMarkers(damaged: Uint8Array): Marker[] | null {
  if (damaged.length < BATCH_HEADER_BYTES) return null;
  const restored = restoredBatch(damaged);
  if (restored !== null) {
    const marker = isControlBatch(restored, 0) ? markerAt(restored, 0) : null;
    return marker === null ? [] : [marker];
  }
  // A marker differs from a client's batch in two fields, and in its size from most.
  const looksLikeRecords = !isControlBatch(damaged, 0) && (!isTransactional(damaged, 0) || batchBaseSequence(damaged, 0) >= 0);
  return batchSizeInBytes(damaged, 0) === damaged.length && (damaged.length > MAX_MARKER_BYTES || looksLikeRecords) ? [] : null;
}

/** The batch whose checksum matches after a change of its length, of its magic, or, in a small one, of any one byte; null if there is none. */
function restoredBatch(damaged: Uint8Array): Uint8Array | null {
  const batch = damaged.slice();
  writeInt32(batch, LENGTH_AT, batch.length - BATCH_LOG_OVERHEAD);
  batch[MAGIC_END_BYTES - 1] = 2;
  if (batchDamage(batch, 0) === '') return batch;
  if (batch.length > MAX_MARKER_BYTES || damaged.every((byte) => byte === 0)) return null;
  for (let at = MAGIC_END_BYTES; at < batch.length; at++) {
    for (let value = 0; value < 256; value++) {
      batch[at] = value;
      if (batchDamage(batch, 0) === '') return batch;
    }
    batch[at] = damaged[at]!;
  }
  return null;
}

/** Null for other control batches, and for a marker that compaction has emptied. */
function markerAt(bytes: Uint8Array, at: number): Marker | null {
  const marker = readEndTransactionMarker(bytes, at);
  if (marker === null) return null;
  return { type: marker.aborts ? 'ABORT' : 'COMMIT', producerId: batchProducerId(bytes, at), producerEpoch: batchProducerEpoch(bytes, at) };
}
