/**
 * AlterPartition: a leader changes the in-sync replicas, or reports that it has recovered from an unclean election (KIP-497, KIP-704).
 * This also completes a reassignment, when the added replicas are in sync.
 */
import {
  changedPartition,
  type MetadataRecord,
  NO_LEADER_CHANGE,
  type PartitionRegistration,
  RECOVERED,
  RECOVERING,
} from '@millrace/metadata';
import { ErrorCode } from '@millrace/protocol/internal';
import type {
  AlterPartitionRequest,
  AlterPartitionRequestPartitionData,
  AlterPartitionResponse,
  AlterPartitionResponsePartitionData,
} from '@millrace/protocol/messages/alter-partition';
import { type ControllerState, hasOnlineDirectory, isActive, uncleanElectionEnabled } from './controller-state.js';
import { type Decision, refusal } from './decision.js';
import { partitionChange } from './partition-change.js';

export function alterPartition(state: ControllerState, request: AlterPartitionRequest): Decision<AlterPartitionResponse> {
  const { brokerId, brokerEpoch = -1 } = request;
  const broker = state.image.brokers.get(brokerId);
  if (broker === undefined || broker.epoch !== brokerEpoch) {
    return refusal({ throttleTimeMs: 0, errorCode: ErrorCode.STALE_BROKER_EPOCH, topics: [] });
  }
  const records: MetadataRecord[] = [];
  const topics = request.topics.map(({ topicId, partitions }) => ({
    topicId,
    partitions: partitions.map((partition) => alterOne(state, brokerId, topicId, partition, records)),
  }));
  return { records, events: [], response: { throttleTimeMs: 0, errorCode: ErrorCode.NONE, topics } };
}

function alterOne(
  state: ControllerState,
  brokerId: number,
  topicId: string,
  request: AlterPartitionRequestPartitionData,
  records: MetadataRecord[],
): AlterPartitionResponsePartitionData {
  const { partitionIndex } = request;
  const topic = state.image.topicById(topicId);
  if (topic === undefined) return failed(partitionIndex, ErrorCode.UNKNOWN_TOPIC_ID);
  const partition = topic.partitions[partitionIndex];
  if (partition === undefined) return failed(partitionIndex, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  const errorCode = refuse(state, brokerId, partition, request);
  if (errorCode !== ErrorCode.NONE) return failed(partitionIndex, errorCode);
  const record = partitionChange(state, topic, partitionIndex, {
    election: uncleanElectionEnabled(state, topic.name) ? 'unclean' : 'online',
    isr: inSync(request),
    isFromLeader: true,
    leaderRecoveryState: request.leaderRecoveryState ?? RECOVERED,
  });
  if (record?.type !== 'PartitionChangeRecord') return described(partitionIndex, partition);
  records.push(record);
  const { leader } = record.record;
  // The leader was removed from the replicas or has left the in-sync set, so it must not go on with the state that it requested.
  if (leader !== brokerId && leader !== NO_LEADER_CHANGE) return failed(partitionIndex, ErrorCode.NEW_LEADER_ELECTED);
  return described(partitionIndex, changedPartition(partition, record.record));
}

function inSync(request: AlterPartitionRequestPartitionData): number[] {
  const withEpochs = request.newIsrWithEpochs ?? [];
  return withEpochs.length > 0 ? withEpochs.map((broker) => broker.brokerId ?? -1) : (request.newIsr ?? []);
}

// The order of the checks is Kafka's. If the request is ahead of this controller, this controller may be the outdated one, so that comes
// first.
function refuse(
  state: ControllerState,
  brokerId: number,
  partition: PartitionRegistration,
  request: AlterPartitionRequestPartitionData,
): number {
  const { leaderEpoch, partitionEpoch } = request;
  if (leaderEpoch > partition.leaderEpoch || partitionEpoch > partition.partitionEpoch) return ErrorCode.NOT_CONTROLLER;
  if (leaderEpoch < partition.leaderEpoch) return ErrorCode.FENCED_LEADER_EPOCH;
  if (brokerId !== partition.leader) return ErrorCode.INVALID_REQUEST;
  if (partitionEpoch < partition.partitionEpoch) return ErrorCode.INVALID_UPDATE_VERSION;
  const isr = inSync(request);
  const isSubset = isr.every((id) => partition.replicas.includes(id)) && new Set(isr).size === isr.length;
  // Unlike in Kafka, a leader may leave the set to the other members. A broker does that if its disk is full.
  const isHandOver = isr.length > 0 && isr.length === partition.isr.length - 1 && isr.every((id) => partition.isr.includes(id));
  if (!isSubset || !(isr.includes(partition.leader) || isHandOver)) return ErrorCode.INVALID_REQUEST;
  const recovering = (request.leaderRecoveryState ?? RECOVERED) === RECOVERING;
  if (recovering && (isr.length > 1 || partition.leaderRecoveryState === RECOVERED)) return ErrorCode.INVALID_REQUEST;
  // Without a successor, the partition would get no leader or an unclean one.
  const isOnline = (id: number): boolean => hasOnlineDirectory(state.image, id, partition.directories[partition.replicas.indexOf(id)]);
  if (!isr.includes(partition.leader) && !isr.some(isOnline)) return ErrorCode.INELIGIBLE_REPLICA;
  return isr.every((id) => isActive(state.image, id) && epochMatches(state, id, request)) ? ErrorCode.NONE : ErrorCode.INELIGIBLE_REPLICA;
}

// -1 means that the leader does not know the epoch of the replica.
function epochMatches(state: ControllerState, id: number, request: AlterPartitionRequestPartitionData): boolean {
  const epoch = request.newIsrWithEpochs?.find((broker) => broker.brokerId === id)?.brokerEpoch ?? -1;
  return epoch === -1 || epoch === state.image.brokers.get(id)?.epoch;
}

function described(partitionIndex: number, partition: PartitionRegistration): AlterPartitionResponsePartitionData {
  const { leader, leaderEpoch, isr, leaderRecoveryState, partitionEpoch } = partition;
  return { partitionIndex, errorCode: ErrorCode.NONE, leaderId: leader, leaderEpoch, isr: [...isr], leaderRecoveryState, partitionEpoch };
}

function failed(partitionIndex: number, errorCode: number): AlterPartitionResponsePartitionData {
  return { partitionIndex, errorCode, leaderId: 0, leaderEpoch: 0, isr: [], leaderRecoveryState: RECOVERED, partitionEpoch: 0 };
}
