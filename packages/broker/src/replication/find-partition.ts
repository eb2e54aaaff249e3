/** Finds the partition that a request names, among the replicas on this node. */
import type { MetadataImage, TopicImage } from '@millrace/metadata';
import { ErrorCode } from '@millrace/protocol/internal';
import type { LogManager } from '@millrace/storage';
import type { Partition } from './partition.js';
import type { Partitions } from './partitions.js';

/** The partition, or the error code for the client. */
export type FoundPartition = Partition | ErrorCode;

export interface ReplicaParts {
  readonly nodeId: number;
  readonly image: MetadataImage;
  readonly logs: LogManager;
  readonly partitions: Partitions;
}

/** Finds a partition that this node leads. */
export function findPartition(node: ReplicaParts, topic: string, index: number): FoundPartition {
  return ifLeader(findReplica(node, topic, index));
}

export function findPartitionById(node: ReplicaParts, topicId: string, index: number): FoundPartition {
  return ifLeader(findReplicaById(node, topicId, index));
}

/** Finds a partition that this node leads or follows. */
export function findReplica(node: ReplicaParts, topic: string, index: number): FoundPartition {
  return findIn(node, node.image.topicByName(topic), index, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
}

export function findReplicaById(node: ReplicaParts, topicId: string, index: number): FoundPartition {
  return findIn(node, node.image.topicById(topicId), index, ErrorCode.UNKNOWN_TOPIC_ID);
}

/** Finds a partition that this node leads in the epoch that the client knows (-1 for none). The epoch is checked first, as in Kafka. */
export function findLeader(node: ReplicaParts, topic: string, index: number, knownEpoch: number): FoundPartition {
  const found = findReplica(node, topic, index);
  if (typeof found === 'number') return found;
  const errorCode = found.checkLeaderEpoch(knownEpoch);
  return errorCode === ErrorCode.NONE ? ifLeader(found) : errorCode;
}

/** A partition in a failed log directory keeps its own error after the controller has taken the leadership away, as in Kafka. */
function ifLeader(found: FoundPartition): FoundPartition {
  if (typeof found === 'number' || found.isLeader) return found;
  return found.isOffline ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.NOT_LEADER_OR_FOLLOWER;
}

/**
 * Always looks up by the topic's ID: while a topic is deleted and created again, the partitions of the old one can still be
 * here. What they acknowledged would be lost.
 */
function findIn(node: ReplicaParts, topic: TopicImage | undefined, index: number, unknownTopic: ErrorCode): FoundPartition {
  if (topic === undefined) return unknownTopic;
  return node.partitions.get(topic.id, index) ?? whyNotHere(node, topic, index);
}

/** A client retries after every one of these errors except for an unknown partition. */
function whyNotHere({ nodeId, logs }: ReplicaParts, topic: TopicImage, index: number): ErrorCode {
  const registration = topic.partitions[index];
  if (registration === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  if (!registration.replicas.includes(nodeId)) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
  const { state } = logs.find(topic.name, index, topic.id);
  const lacksRoom = state === 'absent' && logs.directories.some(({ space }) => space.isFull);
  return state === 'offline' || lacksRoom ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.NOT_LEADER_OR_FOLLOWER;
}
