/**
 * The part of tiered storage (KIP-405) that a log knows. Its start and its leader epochs include the records that are only in remote storage:
 *
 *     logStartOffset     localLogStartOffset     copiedOffset            logEndOffset
 *     ├── remote only ───┼── remote and local ───┼── local only ─────────┤
 */
import { ErrorCode } from '@millrace/protocol/internal';
import type { ProducerEntry } from '../producer-state/producer-entry.js';
import { transactionsOnly } from '../producer-state/producer-state.js';
import { replayFromSnapshot } from '../recovery/replay-producers.js';
import type { ReplicaRead } from '../repair/other-replica.js';
import type { EpochEntry } from './leader-epochs.js';
import { ownOffsets } from './log-offsets.js';
import type { LogRead, ReadOptions } from './log-reader.js';
import type { Log } from './log.js';

/** The effective settings of a tiered topic. */
export interface TieringConfig {
  /** -1: no limit. */
  readonly localRetentionMs: number;
  /** -1: no limit. */
  readonly localRetentionBytes: number;
  readonly isCopyDisabled: boolean;
  /** A closed segment is copied when it is this old, or when `copyLagBytes` follow it. -1: only the other one counts. */
  readonly copyLagMs: number;
  readonly copyLagBytes: number;
  /** The settings of the topic are not known yet, so it may not be tiered at all. */
  readonly isAssumed?: boolean;
}

export type RemoteRead = Pick<LogRead, 'errorCode' | 'records' | 'upperBoundOffset'>;

/** Serves the offsets before the first local segment. */
export interface RemoteReads {
  /** Returns batches that end before `bound`. If they are not in memory yet, returns no records and loads them for the next call. */
  read(log: Log, offset: number, bound: number, maxBytes: number, minOneBatch: boolean): RemoteRead;
  /** Like `Log.collectAborted`, for the records that `read` has just returned. */
  collectAborted(log: Log, fromOffset: number, toOffset: number): { producerId: number; firstOffset: number }[] | null;
  /** Reads what remote storage has, also of local segments, and waits for it. For the broker's own use. */
  copiesOf?(log: Log): (offset: number) => Promise<ReplicaRead>;
  /** The last intact producer snapshot in remote storage up to this offset; null if there is none. `snapshot` has its bytes, if available. */
  producersBefore?(log: Log, offset: number): Promise<{ offset: number; producers: ProducerEntry[]; snapshot?: Uint8Array } | null>;
}

/** What a replica needs to continue at `offset` without the records before it. */
export interface TieredState {
  readonly offset: number;
  readonly logStartOffset: number;
  readonly leaderEpochs: readonly EpochEntry[];
  /** The content of the producer snapshot at `offset`. */
  readonly producerSnapshot: Uint8Array;
}

/** Only replicas read up to the end of the log, and they do not copy what is in remote storage. */
export function readRemote(log: Log, offset: number, bound: number, maxBytes: number, { upTo, minOneBatch }: ReadOptions): RemoteRead {
  const { remoteReads } = log.environment;
  if (upTo !== 'logEnd' && remoteReads !== undefined) return remoteReads.read(log, offset, bound, maxBytes, minOneBatch);
  const errorCode = upTo === 'logEnd' ? ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE : ErrorCode.KAFKA_STORAGE_ERROR;
  return { errorCode, records: null, upperBoundOffset: -1 };
}

/** The topic is no longer tiered, so the log starts at its first local record. */
export function endTiering(log: Log): void {
  log[ownOffsets].forgetRemote(log.localLogStartOffset);
  log.leaderEpochs.truncateFromStart(log.logStartOffset);
  log.updateCopiedOffset(0);
}

/** Removes all records of `copy`. It continues at the first local record of `original`. Throws a `StorageError`. */
export function restartLike(original: Log, copy: Log): void {
  const { logStartOffset, localLogStartOffset: offset } = original;
  if (offset === logStartOffset) return copy.truncateFullyAndStartAt(offset);
  copy.updateConfig(original.config);
  const leaderEpochs = original.leaderEpochs.entries;
  const producerSnapshot = snapshotAt(original, offset);
  // The snapshot may lack transactions. The copy then stays at the start of the log, and starts over after the repair.
  if (original.damage.unstableOffset <= logStartOffset) return copy.truncateFullyAndStartAt(logStartOffset);
  restartAfterRemote(copy, { offset, logStartOffset, leaderEpochs, producerSnapshot });
}

/** The producer snapshot at the base offset of a segment. If it is missing or damaged, the state that the earlier local segments give. */
export function snapshotAt(log: Log, offset: number): Uint8Array {
  const { segments, producerState } = log;
  const state = producerState.scratch();
  for (const _ of replayFromSnapshot(state, segments.all, Math.max(0, segments.floorIndex(offset)))) void _;
  log.damage.report();
  if (!transactionsOnly(producerState.snapshots).tryToLoad(offset)) log.damage.checkFirstSnapshot();
  return state.encode();
}

/** Removes all local records. The log continues after those in remote storage, durably after the next flush. Throws a `StorageError`. */
export function restartAfterRemote(log: Log, { offset, logStartOffset, leaderEpochs, producerSnapshot }: TieredState): void {
  const { files, producerState, environment } = log;
  log.truncateFullyAndStartAt(logStartOffset);
  try {
    // The new segment comes last. After a crash before that, the log is empty at its start, and recovery drops the epochs and the snapshot.
    for (const { epoch, startOffset } of leaderEpochs) if (startOffset < offset) log.leaderEpochs.assign(epoch, startOffset);
    log.leaderEpochs.truncateFromStart(logStartOffset);
    producerState.snapshots.write(offset, producerSnapshot);
    producerState.snapshots.finishWrites();
    const empty = log.segments.active;
    log.addSegment(offset);
    log.segments.remove(empty);
    // If both segments survived a crash, the remote records would look like a gap in the local log.
    log.removals.remove(empty, 0);
    const { active } = log.segments;
    log.barrier.add(async () => {
      await log.leaderEpochs.flush();
      await producerState.snapshots.sync(offset);
      await files.syncDirectoryAsync(log.directory);
      await active.makeNameDurableAsync();
    });
    log[ownOffsets].skipRemote(offset);
    producerState.reload(logStartOffset, offset, environment.clock.now(), (error) => {
      throw error;
    });
  } catch (error) {
    throw log.fail(error);
  }
}
