/** Writes the markers that end a transaction: into the partitions of this node, or through the brokers that lead the others. */
import type { Platform } from '@millrace/platform';
import { buildEndTransactionMarker, ErrorCode } from '@millrace/protocol/internal';
import { writeTxnMarkersApi, type WriteTxnMarkersRequestWritableTxnMarker } from '@millrace/protocol/messages/write-txn-markers';
import { GROUP_METADATA_TOPIC } from '../internal-topics.js';
import type { BrokerPeers } from '../metadata/broker-peers.js';
import { findPartition, type ReplicaParts } from '../replication/find-partition.js';
import type { Partition } from '../replication/partition.js';
import type { GroupCoordinators } from './group-coordinators.js';
import type { MarkerResult } from './transaction-coordinators.js';
import type { Verifications } from './transaction-partitions.js';

type Marker = WriteTxnMarkersRequestWritableTxnMarker;
type Topics = Marker['topics'];

const NO_LEADER = -1;
/** From this version on, a marker has a higher epoch than the transaction that it ends (KIP-890). */
const FIRST_VERSION_WITH_EPOCH_BUMP = 2;
/** A transaction in this epoch can be ended only by a marker of the same epoch. */
const LAST_PRODUCER_EPOCH = 0x7fff;

interface MarkerParts extends ReplicaParts {
  readonly platform: Platform;
  readonly peers: BrokerPeers;
  readonly groups: GroupCoordinators;
  readonly verifications: Verifications;
}

/** Sends the marker to all leaders, and reports the result of each. */
export function writeMarkerToLeaders(node: MarkerParts, marker: Marker, report: (result: MarkerResult) => void): void {
  for (const [leader, topics] of byLeader(node, marker.topics)) {
    const part = { ...marker, topics };
    // The partition was deleted with its data, so it has no transaction to end.
    if (leader === null) report(resultOf(part, ErrorCode.NONE));
    else if (leader === NO_LEADER) report(resultOf(part, ErrorCode.LEADER_NOT_AVAILABLE));
    else if (leader === node.nodeId) void writeMarker(node, part).then(report);
    else {
      node.peers.send(leader, writeTxnMarkersApi, { markers: [part] }).then(
        ({ markers: [result] }) => report(result ?? resultOf(part, ErrorCode.UNKNOWN_SERVER_ERROR)),
        () => report(resultOf(part, ErrorCode.NETWORK_EXCEPTION)),
      );
    }
  }
}

function byLeader(node: MarkerParts, topics: Topics): Map<number | null, Topics> {
  const found = new Map<number | null, Topics>();
  for (const { name, partitionIndexes } of topics) {
    const registrations = node.image.topicByName(name)?.partitions;
    const indexes = new Map<number | null, number[]>();
    for (const index of partitionIndexes) {
      const leader = registrations?.[index]?.leader ?? null;
      indexes.set(leader, [...(indexes.get(leader) ?? []), index]);
    }
    for (const [leader, own] of indexes) found.set(leader, [...(found.get(leader) ?? []), { name, partitionIndexes: own }]);
  }
  return found;
}

function resultOf({ producerId, topics }: Marker, errorCode: number): MarkerResult {
  return {
    producerId,
    topics: topics.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, errorCode, unknownTags: undefined })),
      unknownTags: undefined,
    })),
    unknownTags: undefined,
  };
}

/** Resolves when the marker is committed in every partition that this node leads. */
export async function writeMarker(node: MarkerParts, marker: Marker): Promise<MarkerResult> {
  const topics = marker.topics.map(async ({ name, partitionIndexes }) => ({
    name,
    partitions: await Promise.all(
      partitionIndexes.map(async (partitionIndex) => ({
        partitionIndex,
        errorCode: await writeTo(node, findPartition(node, name, partitionIndex), marker),
        unknownTags: undefined,
      })),
    ),
    unknownTags: undefined,
  }));
  return { producerId: marker.producerId, topics: await Promise.all(topics), unknownTags: undefined };
}

function writeTo(node: MarkerParts, partition: Partition | ErrorCode, marker: Marker): ErrorCode | Promise<ErrorCode> {
  if (typeof partition === 'number') return partition;
  if (partition.isUnderMinIsr) return ErrorCode.NOT_ENOUGH_REPLICAS;
  const now = node.platform.clock.now();
  const { producerId, producerEpoch, coordinatorEpoch, transactionResult: isCommit } = marker;
  const batch = buildEndTransactionMarker({
    type: isCommit ? 'COMMIT' : 'ABORT',
    producerId,
    producerEpoch,
    coordinatorEpoch,
    timestamp: now,
  });
  const state = partition.log.producerState.find(batch, 0);
  const bumpsEpoch = (marker.transactionVersion ?? 0) >= FIRST_VERSION_WITH_EPOCH_BUMP;
  if (state !== undefined && bumpsEpoch && producerEpoch <= state.epoch) {
    // The marker was written before, and its response was lost.
    if (state.epoch === producerEpoch && state.currentTransactionFirstOffset < 0) return committed(partition);
    if (producerEpoch !== LAST_PRODUCER_EPOCH) return ErrorCode.INVALID_PRODUCER_EPOCH;
  }
  node.verifications.cancel(partition, producerId, bumpsEpoch ? producerEpoch : null);
  const { errorCode } = partition.append(batch, 'coordinator', now);
  if (errorCode !== ErrorCode.NONE) return errorCode as ErrorCode;
  if (partition.topic === GROUP_METADATA_TOPIC) node.groups.onTransactionEnded(partition.index, producerId, isCommit);
  return committed(partition);
}

function committed(partition: Partition): Promise<ErrorCode> {
  return new Promise((resolve) => {
    partition.writes.whenCommitted(partition.log.logEndOffset, (errorCode) => resolve(errorCode as ErrorCode));
  });
}
