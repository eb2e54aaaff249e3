import type { BrokerNode } from '@millrace/network-client';
import { ErrorCode } from '@millrace/protocol/internal';
import { describeEligibleLeaders } from './describe-eligible-leaders.js';
import { itemError, retry, type AdminContext, type ItemResult } from './admin-context.js';

export interface PartitionDescription {
  readonly partition: number;
  /** Null while the partition has no leader. */
  readonly leader: BrokerNode | null;
  readonly leaderEpoch: number;
  /** Broker ids, the preferred leader first. */
  readonly replicas: readonly number[];
  readonly inSyncReplicas: readonly number[];
  readonly offlineReplicas: readonly number[];
  /** Replicas that may become leader although they are not in sync (KIP-966). Null if the broker does not support it. */
  readonly eligibleLeaderReplicas: readonly number[] | null;
  readonly lastKnownEligibleLeaderReplicas: readonly number[] | null;
}

export interface TopicDescription extends ItemResult {
  readonly topic: string;
  readonly topicId: string;
  readonly isInternal: boolean;
  readonly partitions: readonly PartitionDescription[];
}

const unknownLeaders = { eligibleLeaderReplicas: null, lastKnownEligibleLeaderReplicas: null };

export interface TopicListing {
  readonly topic: string;
  readonly topicId: string;
  readonly isInternal: boolean;
}

export async function listTopics(context: AdminContext, options: { includeInternal?: boolean } = {}): Promise<TopicListing[]> {
  const response = await retry(context, 'Metadata', () => context.client.metadata.ask({ topics: null, allowAutoTopicCreation: false }));
  return response.topics
    .filter((topic) => topic.name !== null && (options.includeInternal === true || !topic.isInternal))
    .map((topic) => ({ topic: topic.name!, topicId: topic.topicId, isInternal: topic.isInternal }))
    .toSorted((left, right) => (left.topic < right.topic ? -1 : 1));
}

/** Returns topics with their partitions sorted by number. */
export async function describeTopics(context: AdminContext, topics: readonly string[] | null): Promise<TopicDescription[]> {
  const response = await retry(context, 'Metadata', () => context.client.metadata.ask({ topics, allowAutoTopicCreation: false }));
  const existing = response.topics.flatMap(({ name, errorCode }) => (name === null || errorCode !== ErrorCode.NONE ? [] : [name]));
  const eligible = existing.length === 0 ? null : await describeEligibleLeaders(context, existing);
  const brokers = new Map(
    response.brokers.map((broker): [number, BrokerNode] => [
      broker.nodeId,
      { nodeId: broker.nodeId, host: broker.host, port: broker.port, rack: broker.rack },
    ]),
  );
  return response.topics.map((topic) => ({
    topic: topic.name ?? '',
    topicId: topic.topicId,
    isInternal: topic.isInternal,
    error: itemError(topic.errorCode, `topic '${topic.name}'`),
    partitions: topic.partitions
      .toSorted((left, right) => left.partitionIndex - right.partitionIndex)
      .map((partition) => ({
        partition: partition.partitionIndex,
        leader: brokers.get(partition.leaderId) ?? null,
        leaderEpoch: partition.leaderEpoch,
        replicas: partition.replicaNodes,
        inSyncReplicas: partition.isrNodes,
        offlineReplicas: partition.offlineReplicas,
        ...(eligible?.get(topic.name ?? '')?.get(partition.partitionIndex) ?? unknownLeaders),
      })),
  }));
}
