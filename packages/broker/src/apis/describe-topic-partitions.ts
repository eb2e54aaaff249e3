/** DescribeTopicPartitions (KIP-966): describes topics in pages, with their eligible leader replicas. */
import { AclOperation, AclResourceType, ErrorCode, ZERO_UUID, type Decoded } from '@millrace/protocol/internal';
import type { PartitionRegistration, TopicImage } from '@millrace/metadata';
import {
  describeTopicPartitionsApi,
  type DescribeTopicPartitionsRequest,
  type DescribeTopicPartitionsResponse,
  type DescribeTopicPartitionsResponseDescribeTopicPartitionsResponsePartition,
  type DescribeTopicPartitionsResponseDescribeTopicPartitionsResponseTopic,
} from '@millrace/protocol/messages/describe-topic-partitions';
import { checkTopicName } from '@millrace/controller';
import type { BrokerServices } from './services.js';
import { checkedByHandler, split } from '../access/guard.js';
import { isInternalTopic } from '../internal-topics.js';
import { type AnyHandler, handler } from './handler.js';
import { offlineReplicas } from './shared/offline-replicas.js';

export const describeTopicPartitions: AnyHandler = handler(describeTopicPartitionsApi, {
  permission: checkedByHandler,
  handle(node, request, { access }): DescribeTopicPartitionsResponse {
    const { cursor } = request;
    if (cursor !== null && cursor.partitionIndex < 0) return refuseAll(request);
    const requested = request.topics.length > 0 ? request.topics.map((topic) => topic.name) : [...node.image.topics.idByName.keys()];
    const isNamed = request.topics.length > 0;
    const { allowed, denied } = split([...new Set(requested)], (name) =>
      access.allows(AclOperation.DESCRIBE, AclResourceType.TOPIC, name, isNamed),
    );
    const names = allowed.sort().filter((name) => cursor === null || name >= cursor.topicName);
    // If the request lists topics, its cursor must name one of them. Otherwise the topic may have been deleted since the last page.
    if (cursor !== null && request.topics.length > 0 && !requested.includes(cursor.topicName)) return wrongCursor(requested);
    let room = Math.max(1, Math.min(request.responsePartitionLimit, node.settings.maxRequestPartitionSizeLimit));
    const response: DescribeTopicPartitionsResponse = { throttleTimeMs: 0, topics: [], nextCursor: null };
    for (const name of names) {
      const topic = node.image.topicByName(name);
      if (topic === undefined) {
        if (room <= 0) {
          response.nextCursor = { topicName: name, partitionIndex: 0 };
          break;
        }
        response.topics.push(missing(name));
        continue;
      }
      const from = Math.min(cursor?.topicName === name ? cursor.partitionIndex : 0, topic.partitions.length);
      const to = Math.min(topic.partitions.length, from + room);
      if (room > 0) response.topics.push(page(node, topic, from, to));
      room -= to - from;
      if (to < topic.partitions.length) {
        response.nextCursor = { topicName: name, partitionIndex: to };
        break;
      }
    }
    for (const topic of response.topics)
      topic.topicAuthorizedOperations = access.operationsOn(AclResourceType.TOPIC, topic.name ?? '', true);
    if (isNamed && cursor === null) for (const name of denied) response.topics.push(failed(name, ErrorCode.TOPIC_AUTHORIZATION_FAILED));
    return response;
  },
});

function refuseAll(request: Decoded<DescribeTopicPartitionsRequest>): DescribeTopicPartitionsResponse {
  const topics = request.topics.map(({ name }) => failed(name, ErrorCode.INVALID_REQUEST));
  return { throttleTimeMs: 0, topics, nextCursor: null };
}

/** Does not say whether the topic exists. */
function failed(name: string, errorCode: ErrorCode): DescribeTopicPartitionsResponseDescribeTopicPartitionsResponseTopic {
  return { errorCode, name, topicId: ZERO_UUID, isInternal: false, partitions: [] };
}

function page(
  node: BrokerServices,
  topic: TopicImage,
  from: number,
  to: number,
): DescribeTopicPartitionsResponseDescribeTopicPartitionsResponseTopic {
  return {
    errorCode: ErrorCode.NONE,
    name: topic.name,
    topicId: topic.id,
    isInternal: isInternalTopic(topic.name),
    partitions: topic.partitions.slice(from, to).map((partition, at) => describe(node, partition, from + at)),
  };
}

function describe(
  node: BrokerServices,
  partition: PartitionRegistration,
  partitionIndex: number,
): DescribeTopicPartitionsResponseDescribeTopicPartitionsResponsePartition {
  const isAlive = (id: number) => node.image.brokers.get(id)?.fenced === false;
  const hasLeader = partition.leader >= 0 && isAlive(partition.leader);
  return {
    errorCode: hasLeader ? ErrorCode.NONE : ErrorCode.LEADER_NOT_AVAILABLE,
    partitionIndex,
    leaderId: hasLeader ? partition.leader : -1,
    leaderEpoch: partition.leaderEpoch,
    replicaNodes: [...partition.replicas],
    isrNodes: [...partition.isr],
    eligibleLeaderReplicas: [...partition.eligibleLeaderReplicas],
    lastKnownElr: [...partition.lastKnownElr],
    offlineReplicas: offlineReplicas(node.image, partition),
  };
}

function missing(name: string): DescribeTopicPartitionsResponseDescribeTopicPartitionsResponseTopic {
  const errorCode = checkTopicName(name) === null ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.INVALID_TOPIC_EXCEPTION;
  return {
    errorCode,
    name,
    topicId: ZERO_UUID,
    isInternal: isInternalTopic(name),
    partitions: [],
  };
}

function wrongCursor(requested: readonly string[]): DescribeTopicPartitionsResponse {
  const topics = requested.map((name) => failed(name, ErrorCode.INVALID_REQUEST));
  return { throttleTimeMs: 0, topics, nextCursor: null };
}
