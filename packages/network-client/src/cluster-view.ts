/** An immutable view of the cluster from Metadata responses. The leader of a partition never goes back to an earlier epoch. */
import type { Decoded } from '@millrace/protocol';
import { ZERO_UUID } from '@millrace/protocol/internal';
import type { MetadataResponse } from '@millrace/protocol/messages/metadata';
import type { BrokerNode } from './address.js';

export interface PartitionView {
  readonly topic: string;
  readonly partition: number;
  /** -1 if there is none. */
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
  readonly inSyncReplicas: readonly number[];
  readonly offlineReplicas: readonly number[];
  readonly errorCode: number;
}

export interface TopicView {
  readonly name: string;
  /** 22 characters; the zero ID if the broker is too old to send one. */
  readonly topicId: string;
  readonly isInternal: boolean;
  readonly errorCode: number;
  /** By partition number. Partitions that the response lacks are holes. */
  readonly partitions: readonly PartitionView[];
  readonly authorizedOperations: number;
}

export const ZERO_TOPIC_ID: typeof ZERO_UUID = ZERO_UUID;

export class ClusterView {
  static readonly empty: ClusterView = new ClusterView(null, -1, new Map(), new Map());
  readonly clusterId: string | null;
  readonly controllerId: number;
  readonly brokers: ReadonlyMap<number, BrokerNode>;
  readonly topics: ReadonlyMap<string, TopicView>;

  constructor(
    clusterId: string | null,
    controllerId: number,
    brokers: ReadonlyMap<number, BrokerNode>,
    topics: ReadonlyMap<string, TopicView>,
  ) {
    this.clusterId = clusterId;
    this.controllerId = controllerId;
    this.brokers = brokers;
    this.topics = topics;
  }

  partition(topic: string, partition: number): PartitionView | undefined {
    return this.topics.get(topic)?.partitions[partition];
  }

  /** The leader of the partition, if it is known. */
  leader(topic: string, partition: number): BrokerNode | undefined {
    const view = this.partition(topic, partition);
    return view === undefined ? undefined : this.brokers.get(view.leaderId);
  }

  topicById(topicId: string): TopicView | undefined {
    for (const topic of this.topics.values()) if (topic.topicId === topicId) return topic;
    return undefined;
  }

  /** The view after a response. Topics in the response are replaced; others stay if `keeps` returns true. */
  updatedBy(response: Decoded<MetadataResponse>, keeps: (topic: string) => boolean): ClusterView {
    const brokers = new Map<number, BrokerNode>();
    for (const { nodeId, host, port, rack } of response.brokers) brokers.set(nodeId, { nodeId, host, port, rack });
    const topics = new Map<string, TopicView>();
    for (const [name, topic] of this.topics) if (keeps(name)) topics.set(name, topic);
    for (const topic of response.topics) {
      if (topic.name !== null) topics.set(topic.name, topicView(topic, topic.name, this.topics.get(topic.name)));
    }
    return new ClusterView(response.clusterId, response.controllerId, brokers, topics);
  }

  /** The view with a new leader from a Produce or Fetch response (KIP-951), or this view if the epoch is not later. */
  withLeader(topic: string, partition: number, leaderId: number, leaderEpoch: number, nodes: readonly BrokerNode[]): ClusterView {
    const known = this.topics.get(topic);
    const old = known?.partitions[partition];
    if (known === undefined || old === undefined || leaderEpoch <= old.leaderEpoch) return this;
    const brokers = new Map(this.brokers);
    for (const node of nodes) brokers.set(node.nodeId, node);
    if (!brokers.has(leaderId)) return this;
    const partitions = known.partitions.slice();
    partitions[partition] = { ...old, leaderId, leaderEpoch };
    const topics = new Map(this.topics);
    topics.set(topic, { ...known, partitions });
    return new ClusterView(this.clusterId, this.controllerId, brokers, topics);
  }
}

type TopicResponse = Decoded<MetadataResponse>['topics'][number];

function topicView(topic: TopicResponse, name: string, known: TopicView | undefined): TopicView {
  const partitions: PartitionView[] = [];
  // The epochs of a topic that was created again begin with 0, so they cannot be compared with the old ones.
  const comparable = known !== undefined && known.topicId === topic.topicId ? known : undefined;
  for (const current of topic.partitions) {
    const old = comparable?.partitions[current.partitionIndex];
    partitions[current.partitionIndex] =
      old !== undefined && current.leaderEpoch >= 0 && current.leaderEpoch < old.leaderEpoch
        ? old
        : {
            topic: name,
            partition: current.partitionIndex,
            leaderId: current.leaderId,
            leaderEpoch: current.leaderEpoch,
            replicas: current.replicaNodes,
            inSyncReplicas: current.isrNodes,
            offlineReplicas: current.offlineReplicas,
            errorCode: current.errorCode,
          };
  }
  const { topicId, isInternal, errorCode, topicAuthorizedOperations } = topic;
  return { name, topicId, isInternal, errorCode, partitions, authorizedOperations: topicAuthorizedOperations };
}
