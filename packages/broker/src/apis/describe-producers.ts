/** DescribeProducers (KIP-664): the producers that are known to a partition. */
import { AclOperation, ErrorCode, errorMessage } from '@millrace/protocol/internal';
import {
  describeProducersApi,
  type DescribeProducersResponse,
  type DescribeProducersResponsePartitionResponse,
} from '@millrace/protocol/messages/describe-producers';
import { checkTopicName } from '@millrace/controller';
import { onTopics, requestedName } from '../access/guard.js';
import type { BrokerServices } from './services.js';
import { findReplica } from '../replication/find-partition.js';
import { type AnyHandler, handler } from './handler.js';
import { inTopics } from './shared/request-limits.js';

export const describeProducers: AnyHandler = handler(describeProducersApi, {
  permission: onTopics(AclOperation.READ, requestedName, ({ name, partitionIndexes }, errorCode) => ({
    name,
    partitions: partitionIndexes.map((partitionIndex) => ({
      partitionIndex,
      errorCode,
      errorMessage: errorMessage(errorCode),
      activeProducers: [],
    })),
  })),
  countErrors({ topics }, errors): void {
    for (const { partitions } of topics) for (const { errorCode } of partitions) errors.error(errorCode);
  },
  handle(node, request): DescribeProducersResponse {
    const topics = request.topics.map((topic) => ({
      name: topic.name,
      partitions: topic.partitionIndexes.map((index) => describe(node, topic.name, index)),
    }));
    return { throttleTimeMs: 0, topics };
  },
  dropRepeats: inTopics,
});

function describe(node: BrokerServices, topic: string, partitionIndex: number): DescribeProducersResponsePartitionResponse {
  // Followers respond too, as in Kafka: `transactions find-hanging --broker-id` searches all replicas of a broker.
  const replica = findReplica(node, topic, partitionIndex);
  const partition = typeof replica !== 'number' && replica.isOffline ? ErrorCode.KAFKA_STORAGE_ERROR : replica;
  if (typeof partition === 'number') return { partitionIndex, ...errorOf(node, topic, partition), activeProducers: [] };
  const activeProducers = partition.log.activeProducers().map((producer) => ({
    producerId: producer.producerId,
    producerEpoch: producer.producerEpoch,
    lastSequence: producer.lastSequence,
    lastTimestamp: producer.lastTimestamp,
    coordinatorEpoch: producer.coordinatorEpoch,
    currentTxnStartOffset: producer.currentTransactionStartOffset,
  }));
  return { partitionIndex, errorCode: ErrorCode.NONE, errorMessage: null, activeProducers };
}

function errorOf(node: BrokerServices, topic: string, errorCode: number): { errorCode: number; errorMessage: string | null } {
  const problem = checkTopicName(topic);
  if (problem !== null) return { errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION, errorMessage: problem };
  const exists = node.image.topicByName(topic) !== undefined;
  return { errorCode, errorMessage: exists ? null : 'This server does not host this topic-partition.' };
}
