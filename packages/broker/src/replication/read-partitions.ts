/** Reads several partitions for one Fetch within its byte limits. */
import type { Platform } from '@millrace/platform';
import { ErrorCode } from '@millrace/protocol/internal';
import type { RecordsSlice } from '@millrace/storage';
import type { ReplicationThrottles } from '../quotas/replication-throttles.js';
import type { FetchPartition } from './fetch-session-cache.js';
import { findPartition, findPartitionById, findReplica, findReplicaById, type ReplicaParts } from './find-partition.js';
import { currentLeader } from '../metadata/endpoints.js';
import type { Partition } from './partition.js';

/** Kafka's replica ID for a reader that is no follower and may read from any replica. */
export const DEBUGGING_REPLICA_ID = -2;
/** Verifying this much takes about a millisecond. */
const MAX_REPAIR_BYTES = 1_048_576;

export interface ReadLimits {
  /** Limit for all partitions together. The first batch is returned whole even if it is larger (KIP-74). */
  maxBytes: number;
  upTo: 'highWatermark' | 'lastStable' | 'logEnd';
  byTopicId: boolean;
  /** The broker that fetches as a follower; null for a consumer. */
  follower: { readonly id: number; readonly brokerEpoch: number } | null;
  /** Another broker reads to repair its replica. */
  isRepair?: boolean;
  /** The broker may have been fenced without its knowing. */
  isCutOff?: boolean;
  /** The rack of a consumer that may read from followers, '' for none. Null if only the leader may be read. */
  rack: string | null;
  /** The names and IDs of topics that the client may not read; null if it may read all. */
  denied: ReadonlySet<string> | null;
}

export interface PartitionRead {
  requested: FetchPartition;
  /** Null if the partition is not on this node. */
  source: Partition | null;
  errorCode: number;
  highWatermark: number;
  lastStableOffset: number;
  logStartOffset: number;
  records: RecordsSlice | null;
  /** Whether `records` are in an older segment than the end of what the client may read. */
  isInOlderSegment: boolean;
  abortedTransactions: { producerId: number; firstOffset: number }[] | null;
  divergingEpoch: { epoch: number; endOffset: number } | null;
  /** The follower of this partition that fetches; null for a consumer. */
  followerId: number | null;
  /** The replica that the consumer should read from, because it is closer; -1 for this one. */
  preferredReadReplica: number;
  /** The leader of the partition, if the request must go there (KIP-951). */
  currentLeader: { leaderId: number; leaderEpoch: number } | null;
}

interface ReadParts extends ReplicaParts {
  readonly platform: Platform;
  readonly throttles: ReplicationThrottles;
  readonly replicaSelector: ((partition: Partition, rack: string, fetchOffset: number) => number) | null;
}

/** Records the progress of a follower in each partition: it has stored all records before its fetch offset. */
export function recordProgress(node: ReadParts, requested: readonly FetchPartition[], { follower, byTopicId }: ReadLimits): void {
  for (const one of requested) {
    const partition = byTopicId ? findPartitionById(node, one.topicId, one.partition) : findPartition(node, one.topic, one.partition);
    if (typeof partition === 'number' || follower === null || partition.checkLeaderEpoch(one.currentLeaderEpoch) !== ErrorCode.NONE)
      continue;
    // If the logs have diverged, the follower must truncate first. Its end offset means nothing yet.
    if (divergence(partition, one) !== null || one.fetchOffset > partition.log.logEndOffset) continue;
    // The follower must begin again at the start of this log. Until then it does not keep pace, whatever its offset says.
    if (one.fetchOffset < partition.log.logStartOffset) continue;
    if (partition.admitCopy(follower, one) !== 'continue') continue;
    partition.recordFetch(follower.id, follower.brokerEpoch, one.fetchOffset, one.logStartOffset, one.health);
  }
}

export function readPartitions(node: ReadParts, requested: readonly FetchPartition[], limits: ReadLimits): PartitionRead[] {
  let bytesLeft = limits.maxBytes;
  let foundAny = false;
  const reads: PartitionRead[] = [];
  for (const one of requested) {
    const read = readPartition(node, one, limits, bytesLeft, !foundAny);
    const length = read.records?.byteLength ?? 0;
    if (length > 0) foundAny = true;
    bytesLeft = Math.max(0, bytesLeft - length);
    reads.push(read);
  }
  return reads;
}

export function releaseReads(reads: readonly PartitionRead[]): void {
  for (const read of reads) {
    read.records?.release();
    read.records = null;
  }
}

function readPartition(
  node: ReadParts,
  requested: FetchPartition,
  limits: ReadLimits,
  bytesLeft: number,
  minOneBatch: boolean,
): PartitionRead {
  if (limits.denied?.has(limits.byTopicId ? requested.topicId : requested.topic) === true)
    return notServed(node, requested, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  const partition = limits.byTopicId
    ? findReplicaById(node, requested.topicId, requested.partition)
    : findReplica(node, requested.topic, requested.partition);
  if (typeof partition === 'number') return notServed(node, requested, partition);
  const epochError = partition.checkLeaderEpoch(requested.currentLeaderEpoch);
  if (epochError !== ErrorCode.NONE) return notServed(node, requested, epochError);
  // Only a consumer of version 11 or later may read from a follower.
  if (!partition.isLeader && limits.rack === null) return notServed(node, requested, ErrorCode.NOT_LEADER_OR_FOLLOWER);
  const followerError = limits.follower === null ? ErrorCode.NONE : checkFollower(partition, limits.follower, requested);
  if (followerError !== ErrorCode.NONE) return notServed(node, requested, followerError);
  if (requested.fetchOffset < partition.log.logStartOffset) return failed(requested, partition, ErrorCode.OFFSET_OUT_OF_RANGE);
  if (limits.isRepair === true) return readForRepair(partition, requested, limits, Math.min(bytesLeft, MAX_REPAIR_BYTES), minOneBatch);
  // The consumer may have its offset from a later leader. OFFSET_OUT_OF_RANGE would make it reset, and so repeat or skip records.
  if (limits.follower === null && requested.fetchOffset > partition.log.logEndOffset && partition.mayBeDeposed)
    return failed(requested, partition, ErrorCode.NOT_LEADER_OR_FOLLOWER);
  if (limits.isCutOff === true && mayHideRecords(partition, requested, limits))
    return failed(requested, partition, ErrorCode.NOT_LEADER_OR_FOLLOWER);
  const diverging = divergence(partition, requested);
  if (diverging === 'unknown') return failed(requested, partition, ErrorCode.OFFSET_OUT_OF_RANGE);
  if (diverging !== null)
    return {
      ...failed(requested, partition, ErrorCode.NONE),
      ...offsetsOf(partition),
      divergingEpoch: diverging,
    };
  const verdict = limits.follower === null ? 'continue' : partition.admitCopy(limits.follower, requested);
  if (verdict === 'wait') return failed(requested, partition, ErrorCode.KAFKA_STORAGE_ERROR);
  // The logs "diverge" at offset 0, which makes a follower of Apache Kafka start over as well.
  if (verdict === 'start over')
    return {
      ...failed(requested, partition, ErrorCode.NONE),
      ...offsetsOf(partition),
      divergingEpoch: { epoch: requested.lastFetchedEpoch, endOffset: 0 },
    };
  if (isThrottled(node, partition, limits))
    return {
      ...failed(requested, partition, ErrorCode.NONE),
      ...offsetsOf(partition),
      followerId: limits.follower?.id ?? null,
    };
  const preferred =
    limits.rack === null || limits.rack === '' ? -1 : (node.replicaSelector?.(partition, limits.rack, requested.fetchOffset) ?? -1);
  if (preferred >= 0)
    return {
      ...failed(requested, partition, ErrorCode.NONE),
      ...offsetsOf(partition),
      preferredReadReplica: preferred,
    };
  return readLog(partition, requested, limits, bytesLeft, minOneBatch);
}

/** An empty response would tell the consumer that it has all records. An error makes it look for a new leader. */
function mayHideRecords({ log, isLeader, mayBeDeposed }: Partition, { fetchOffset }: FetchPartition, { upTo }: ReadLimits): boolean {
  if (upTo === 'logEnd' || (isLeader && !mayBeDeposed)) return false;
  return fetchOffset >= (upTo === 'lastStable' ? log.lastStableOffset : log.highWatermark);
}

/** A repair also needs records that this replica does not know to be committed. */
function readForRepair(
  partition: Partition,
  requested: FetchPartition,
  limits: ReadLimits,
  maxBytes: number,
  minOneBatch: boolean,
): PartitionRead {
  const upTo = requested.fetchOffset < partition.log.localLogStartOffset ? 'highWatermark' : 'logEnd';
  partition.checkForDamage(requested.fetchOffset, maxBytes);
  const read = readLog(partition, requested, { ...limits, upTo }, maxBytes, minOneBatch);
  if (read.records !== null) partition.holdForRepair();
  return read;
}

function checkFollower(partition: Partition, { id, brokerEpoch }: NonNullable<ReadLimits['follower']>, requested: FetchPartition): number {
  if (partition.isFormerProcess(id, brokerEpoch)) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
  if (partition.replicas?.follower(id) !== undefined) return ErrorCode.NONE;
  // A reassignment adds replicas without a new leader epoch, and the new replica may learn of it before the leader does.
  return requested.currentLeaderEpoch < 0 ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.UNKNOWN_LEADER_EPOCH;
}

/** Whether a follower that is not in sync must wait, because the leader's quota for replication is used up (KIP-73). */
function isThrottled({ platform, throttles }: ReadParts, { replicas, throttled }: Partition, { follower }: ReadLimits): boolean {
  if (follower === null || !throttled.asLeader || replicas === null || replicas.isr.includes(follower.id)) return false;
  return throttles.leader.isExceeded(platform.clock.monotonic());
}

/** Builds the response for a partition that another broker leads, with that leader (KIP-951). */
function notServed(node: ReadParts, requested: FetchPartition, errorCode: number): PartitionRead {
  const read = failed(requested, null, errorCode);
  if (errorCode !== ErrorCode.NOT_LEADER_OR_FOLLOWER && errorCode !== ErrorCode.FENCED_LEADER_EPOCH) return read;
  const topic = requested.topic === '' ? node.image.topicById(requested.topicId) : node.image.topicByName(requested.topic);
  return { ...read, currentLeader: currentLeader(topic, requested.partition) };
}

function readLog(
  partition: Partition,
  requested: FetchPartition,
  limits: ReadLimits,
  bytesLeft: number,
  minOneBatch: boolean,
): PartitionRead {
  const log = partition.log;
  const maxBytes = Math.min(requested.maxBytes, bytesLeft);
  const found = log.read(requested.fetchOffset, maxBytes, {
    upTo: limits.upTo,
    minOneBatch,
    isFollower: limits.follower !== null,
    isConsumer: limits.upTo !== 'logEnd',
  });
  // A follower of Apache Kafka takes the start of the log from this response.
  if (found.errorCode === ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE)
    return { ...failed(requested, partition, found.errorCode), ...offsetsOf(partition) };
  // Clients retry after this error, and give up after CORRUPT_MESSAGE.
  if (found.errorCode === ErrorCode.CORRUPT_MESSAGE && limits.isRepair !== true && partition.mayRepair(requested.fetchOffset))
    return failed(requested, partition, ErrorCode.KAFKA_STORAGE_ERROR);
  if (found.errorCode !== ErrorCode.NONE) return failed(requested, partition, found.errorCode);
  let abortedTransactions = null;
  if (limits.upTo === 'lastStable') {
    abortedTransactions = found.records === null ? [] : log.collectAborted(requested.fetchOffset, found.upperBoundOffset);
    if (abortedTransactions === null) {
      found.records?.release();
      return failed(requested, partition, ErrorCode.KAFKA_STORAGE_ERROR);
    }
  }
  return {
    requested,
    source: partition,
    errorCode: ErrorCode.NONE,
    highWatermark: log.highWatermark,
    lastStableOffset: log.lastStableOffset,
    logStartOffset: log.logStartOffset,
    records: found.records,
    isInOlderSegment: found.isInOlderSegment === true,
    abortedTransactions,
    divergingEpoch: null,
    followerId: limits.follower?.id ?? null,
    preferredReadReplica: -1,
    currentLeader: null,
  };
}

// KIP-595: if the log has diverged since the epoch that the reader read last, returns where. Returns 'unknown' for an epoch that the log
// does not know.
function divergence(partition: Partition, requested: FetchPartition): { epoch: number; endOffset: number } | 'unknown' | null {
  if (requested.lastFetchedEpoch < 0) return null;
  if (requested.lastFetchedEpoch === partition.log.latestEpoch && requested.fetchOffset <= partition.log.logEndOffset) return null;
  const end = partition.log.endOffsetForEpoch(requested.lastFetchedEpoch);
  if (end.epoch < 0 || end.endOffset < 0) return 'unknown';
  if (end.epoch < requested.lastFetchedEpoch || end.endOffset < requested.fetchOffset)
    return { epoch: end.epoch, endOffset: end.endOffset };
  return null;
}

function offsetsOf(partition: Partition): {
  highWatermark: number;
  lastStableOffset: number;
  logStartOffset: number;
} {
  const { highWatermark, lastStableOffset, logStartOffset } = partition.log;
  return { highWatermark, lastStableOffset, logStartOffset };
}

/** As in Kafka, these errors have an empty list of aborted transactions, and others null. */
const withEmptyList: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
]);

function failed(requested: FetchPartition, source: Partition | null, errorCode: number): PartitionRead {
  return {
    requested,
    source,
    errorCode,
    highWatermark: -1,
    lastStableOffset: -1,
    logStartOffset: -1,
    records: null,
    isInOlderSegment: false,
    abortedTransactions: withEmptyList.has(errorCode) ? [] : null,
    divergingEpoch: null,
    followerId: null,
    preferredReadReplica: -1,
    currentLeader: null,
  };
}
