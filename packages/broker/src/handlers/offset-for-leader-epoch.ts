/** OffsetForLeaderEpoch (KIP-101, KIP-320): where an epoch of a partition ended. */
import { ErrorCode, type Decoded } from '@millrace/protocol';
import {
  offsetForLeaderEpochRequest,
  offsetForLeaderEpochResponse,
  type OffsetForLeaderEpochRequest,
  type OffsetForLeaderEpochRequestOffsetForLeaderPartition,
  type OffsetForLeaderEpochResponse,
  type OffsetForLeaderEpochResponseEpochEndOffset,
} from '@millrace/protocol/messages/offset-for-leader-epoch';
import type { BrokerServices } from '../node/broker-services.js';
import { findLeader } from '../replication/find-partition.js';
import { type AnyHandler, handler } from './handler.js';

export const offsetForLeaderEpoch: AnyHandler = handler({
  request: offsetForLeaderEpochRequest,
  response: offsetForLeaderEpochResponse,
  next: 'after-response',
  handle(node: BrokerServices, request: Decoded<OffsetForLeaderEpochRequest>): OffsetForLeaderEpochResponse {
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
