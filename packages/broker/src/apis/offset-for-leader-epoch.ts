/** OffsetForLeaderEpoch (KIP-101, KIP-320): where an epoch of a partition ended. */
import { AclOperation, ErrorCode, type Decoded } from '@millrace/protocol/internal';
import {
  offsetForLeaderEpochApi,
  type OffsetForLeaderEpochRequest,
  type OffsetForLeaderEpochRequestOffsetForLeaderPartition,
  type OffsetForLeaderEpochResponse,
  type OffsetForLeaderEpochResponseEpochEndOffset,
} from '@millrace/protocol/messages/offset-for-leader-epoch';
import { onTopics } from '../access/guard.js';
import type { BrokerServices } from './services.js';
import { findLeader } from '../replication/find-partition.js';
import { type AnyHandler, handler } from './handler.js';

const ofClients = onTopics<Decoded<OffsetForLeaderEpochRequest>, OffsetForLeaderEpochResponse>(
  AclOperation.DESCRIBE,
  ({ topic }) => topic,
  ({ topic, partitions }, errorCode) => ({
    topic,
    partitions: partitions.map(({ partition }) => ({ partition, errorCode })),
  }),
);

export const offsetForLeaderEpoch: AnyHandler = handler(offsetForLeaderEpochApi, {
  permission: (access, request, context) =>
    access.allowsOnCluster(AclOperation.CLUSTER_ACTION, false) ? null : ofClients(access, request, context),
  handle(node, request): OffsetForLeaderEpochResponse {
    const topics = request.topics.map((topic) => ({
      topic: topic.topic,
      partitions: topic.partitions.map((requested) => endOfEpoch(node, topic.topic, requested)),
    }));
    return { throttleTimeMs: 0, topics };
  },
});

function endOfEpoch(
  node: BrokerServices,
  topic: string,
  requested: Decoded<OffsetForLeaderEpochRequestOffsetForLeaderPartition>,
): OffsetForLeaderEpochResponseEpochEndOffset {
  const partition = findLeader(node, topic, requested.partition, requested.currentLeaderEpoch);
  if (typeof partition === 'number') return { partition: requested.partition, errorCode: partition };
  const { epoch, endOffset } = partition.log.endOffsetForEpoch(requested.leaderEpoch);
  return { partition: requested.partition, errorCode: ErrorCode.NONE, leaderEpoch: epoch, endOffset };
}
