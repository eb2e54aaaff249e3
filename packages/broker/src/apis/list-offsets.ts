/** ListOffsets (KIP-79, KIP-734, KIP-405): finds an offset by timestamp, or one of the special offsets. */
import { runSteps, type Steps } from '@millrace/platform';
import { AclOperation, ErrorCode, ProtocolError, type Decoded } from '@millrace/protocol/internal';
import {
  listOffsetsApi,
  type ListOffsetsRequest,
  type ListOffsetsRequestListOffsetsPartition,
  type ListOffsetsResponse,
  type ListOffsetsResponseListOffsetsPartitionResponse,
} from '@millrace/protocol/messages/list-offsets';
import { onTopics, requestedName } from '../access/guard.js';
import type { BrokerServices } from './services.js';
import { findLeader, findReplica } from '../replication/find-partition.js';
import type { Partition } from '../replication/partition.js';
import type { TieredOffsets } from '../tiered-storage/remote-offsets.js';
import { type AnyHandler, handler } from './handler.js';

const LATEST = -1;
const EARLIEST = -2;
const MAX_TIMESTAMP = -3;
const EARLIEST_LOCAL = -4;
const LATEST_TIERED = -5;
const EARLIEST_PENDING_UPLOAD = -6;
/** The first version that supports each special timestamp. */
const firstVersions: ReadonlyMap<number, number> = new Map([
  [LATEST, 1],
  [EARLIEST, 1],
  [MAX_TIMESTAMP, 7],
  [EARLIEST_LOCAL, 8],
  [LATEST_TIERED, 9],
  [EARLIEST_PENDING_UPLOAD, 11],
]);
const READ_COMMITTED = 1;
/** Enough for a response about a few partitions whose indexes are intact. */
const STEPS_AT_ONCE = 256;
const NO_EPOCH = -1;
/** The replica ID of tools that compare replicas. */
const DEBUGGING_REPLICA = -2;

type RequestedPartition = Decoded<ListOffsetsRequestListOffsetsPartition>;

interface Found {
  timestamp: number;
  offset: number;
  leaderEpoch: number;
}
const nothing: Found = { timestamp: -1, offset: -1, leaderEpoch: NO_EPOCH };
/** There is such a record, but a client may not read it yet. */
const tooLate: Found = { ...nothing };

/** A follower sees the whole log of its leader, and a debugging tool that of any replica. */
type ReaderKind = 'debugging' | 'replica' | 'readCommitted' | 'readUncommitted';

export const listOffsets: AnyHandler = handler(listOffsetsApi, {
  permission: onTopics(AclOperation.DESCRIBE, requestedName, ({ name, partitions }, errorCode) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
  })),
  handle(node, request, context): ListOffsetsResponse | Promise<ListOffsetsResponse> {
    const searching = node.remoteLogs?.offsets.search(request) ?? null;
    if (searching !== null)
      return searching.then((tiered) => runSteps(node.platform, responseSteps(node, request, context.apiVersion, tiered)));
    const steps = responseSteps(node, request, context.apiVersion, null);
    for (let taken = 0; taken < STEPS_AT_ONCE; taken++) {
      const step = steps.next();
      if (step.done === true) return step.value;
      if (step.value !== undefined) return runSteps(node.platform, steps, step.value);
    }
    // A search by timestamp can scan a whole segment. Other requests must be served meanwhile.
    return runSteps(node.platform, steps);
  },
});

function* responseSteps(
  node: BrokerServices,
  request: Decoded<ListOffsetsRequest>,
  apiVersion: number,
  tiered: TieredOffsets | null,
): Steps<ListOffsetsResponse> {
  const topics: ListOffsetsResponse['topics'] = [];
  const reader = readerOf(request);
  for (const [name, requested] of requestedByTopic(request)) {
    const partitions: ListOffsetsResponseListOffsetsPartitionResponse[] = [];
    for (const one of requested.values()) {
      partitions.push(yield* resultFor(node, name, one, reader, apiVersion, tiered));
      yield;
    }
    if (partitions.length > 0) topics.push({ name, partitions });
  }
  return { throttleTimeMs: 0, topics };
}

function readerOf({ replicaId, isolationLevel }: Decoded<ListOffsetsRequest>): ReaderKind {
  if (replicaId === DEBUGGING_REPLICA) return 'debugging';
  return replicaId >= 0 ? 'replica' : isolationLevel === READ_COMMITTED ? 'readCommitted' : 'readUncommitted';
}

/** The entries for each partition. Topics and partitions keep the order in which they are first named. */
function requestedByTopic(request: Decoded<ListOffsetsRequest>): Map<string, Map<number, [RequestedPartition, ...RequestedPartition[]]>> {
  const topics = new Map<string, Map<number, [RequestedPartition, ...RequestedPartition[]]>>();
  for (const { name, partitions } of request.topics) {
    const known = topics.get(name) ?? new Map<number, [RequestedPartition, ...RequestedPartition[]]>();
    topics.set(name, known);
    for (const requested of partitions) {
      const same = known.get(requested.partitionIndex);
      if (same === undefined) known.set(requested.partitionIndex, [requested]);
      else same.push(requested);
    }
  }
  return topics;
}

// A partition that is named twice gets one error.
function* resultFor(
  node: BrokerServices,
  topic: string,
  [requested, ...again]: [RequestedPartition, ...RequestedPartition[]],
  reader: ReaderKind,
  apiVersion: number,
  tiered: TieredOffsets | null,
): Steps<ListOffsetsResponseListOffsetsPartitionResponse> {
  if (again.length > 0) return { partitionIndex: requested.partitionIndex, errorCode: ErrorCode.INVALID_REQUEST };
  return yield* lookUp(node, topic, requested, reader, apiVersion, tiered?.get(requested));
}

function* lookUp(
  node: BrokerServices,
  topic: string,
  requested: RequestedPartition,
  reader: ReaderKind,
  apiVersion: number,
  tiered: Found | number | undefined,
): Steps<ListOffsetsResponseListOffsetsPartitionResponse> {
  const { partitionIndex } = requested;
  if (requested.timestamp < 0 && apiVersion < (firstVersions.get(requested.timestamp) ?? Infinity)) {
    return { partitionIndex, errorCode: ErrorCode.UNSUPPORTED_VERSION };
  }
  const partition =
    reader === 'debugging'
      ? findReplica(node, topic, partitionIndex)
      : findLeader(node, topic, partitionIndex, requested.currentLeaderEpoch);
  if (typeof partition === 'number') return { partitionIndex, errorCode: partition };
  const epochError = partition.checkLeaderEpoch(requested.currentLeaderEpoch);
  if (epochError !== ErrorCode.NONE) return { partitionIndex, errorCode: epochError };
  if (typeof tiered === 'number') return { partitionIndex, errorCode: tiered };
  const found = yield* findOrDamaged(partition, requested.timestamp, reader, tiered);
  if (found instanceof ProtocolError) {
    node.platform.logger.error(`${partition.name} has a damaged batch`, { error: found.message });
    return { partitionIndex, errorCode: ErrorCode.CORRUPT_MESSAGE };
  }
  if (partition.log.failure !== null) return { partitionIndex, errorCode: ErrorCode.KAFKA_STORAGE_ERROR };
  // A new leader may not know yet what was committed before. A client that got an older end of the log would read records again (KIP-207).
  if (
    reader !== 'replica' &&
    reader !== 'debugging' &&
    partition.isHighWatermarkBehind &&
    (requested.timestamp === LATEST || found === tooLate)
  ) {
    return { partitionIndex, errorCode: apiVersion >= 5 ? ErrorCode.OFFSET_NOT_AVAILABLE : ErrorCode.LEADER_NOT_AVAILABLE };
  }
  // A replaced leader has an older end too. Connect and Streams would take their state up to there for complete, and repeat records.
  if (requested.timestamp === LATEST && reader !== 'debugging' && partition.mayBeDeposed && node.standing.mayBeFenced)
    return { partitionIndex, errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER };
  // Versions before 4 have no leader epoch.
  return { partitionIndex, errorCode: ErrorCode.NONE, ...found, leaderEpoch: apiVersion >= 4 ? found.leaderEpoch : NO_EPOCH };
}

function* findOrDamaged(
  partition: Partition,
  timestamp: number,
  reader: ReaderKind,
  tiered: Found | undefined,
): Steps<Found | ProtocolError> {
  try {
    return yield* find(partition, timestamp, reader, tiered);
  } catch (error) {
    if (error instanceof ProtocolError) return error;
    throw error;
  }
}

/** @param tiered the result for a tiered partition, which has been searched already */
function* find(partition: Partition, timestamp: number, reader: ReaderKind, tiered: Found | undefined): Steps<Found> {
  const { log, leaderEpoch } = partition;
  const end = reader === 'readUncommitted' ? log.highWatermark : reader === 'readCommitted' ? log.lastStableOffset : log.logEndOffset;
  switch (timestamp) {
    case LATEST:
      return { timestamp: -1, offset: end, leaderEpoch };
    case EARLIEST:
    case EARLIEST_LOCAL: {
      // A repair asks whether any replica still has the oldest records.
      const earliest = reader === 'debugging' ? log.damage.firstPresentOffset : log.logStartOffset;
      const offset = timestamp === EARLIEST ? earliest : log.localLogStartOffset;
      return { timestamp: -1, offset, leaderEpoch: epochAt(partition, offset) };
    }
    case LATEST_TIERED:
    case EARLIEST_PENDING_UPLOAD:
      return tiered ?? nothing;
    default: {
      const found = tiered ?? (yield* timestamp === MAX_TIMESTAMP ? log.maxTimestampOffset() : log.offsetForTimestamp(timestamp));
      if (found === null) return nothing;
      return found.offset >= end ? tooLate : found;
    }
  }
}

// Kafka returns the epoch of the first record, or none if no epoch starts at or before the offset.
function epochAt(partition: Partition, offset: number): number {
  return partition.log.leaderEpochs.epochAt(offset);
}
