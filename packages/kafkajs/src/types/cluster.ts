/** Partitions, offsets, and the view of the cluster that a partition assigner gets. */
import type { Unchecked } from './client.js';

export type TopicPartition = { topic: string; partition: number };
export type TopicPartitions = { topic: string; partitions: number[] };
export type TopicPartitionOffset = TopicPartition & { offset: string };
export type TopicPartitionOffsetAndMetadata = TopicPartitionOffset & { metadata?: string | null };
export interface PartitionOffset {
  partition: number;
  offset: string;
}
export interface TopicOffsets {
  topic: string;
  partitions: PartitionOffset[];
}
export interface Offsets {
  topics: TopicOffsets[];
}
export type OffsetsByTopicPartition = Offsets;

export type PartitionMetadata = {
  partitionId: number;
  partitionErrorCode: number;
  /** -1 if there is none. */
  leader: number;
  replicas: number[];
  isr: number[];
  offlineReplicas?: number[];
};

export interface BrokerMetadata {
  brokers: { nodeId: number; host: string; port: number; rack?: string }[];
  topicMetadata: { topic: string; topicErrorCode: number; partitionMetadata: PartitionMetadata[] }[];
}

export interface CoordinatorMetadata {
  errorCode: number;
  coordinator: { nodeId: number; host: string; port: number };
}
export type ApiVersions = Record<number, { minVersion: number; maxVersion: number }>;

/** The connections to single brokers are not offered: the methods that would return one reject with KafkaJSNotImplemented. */
export type Broker = Unchecked;

export type Cluster = {
  connect(): Promise<void>;
  disconnect(): Promise<void>;
  isConnected(): boolean;
  getNodeIds(): number[];
  metadata(options?: { topics?: string[] }): Promise<BrokerMetadata>;
  refreshMetadata(): Promise<void>;
  refreshMetadataIfNecessary(): Promise<void>;
  addTargetTopic(topic: string): Promise<void>;
  addMultipleTargetTopics(topics: string[]): Promise<void>;
  findTopicPartitionMetadata(topic: string): PartitionMetadata[];
  findLeaderForPartitions(topic: string, partitions: number[]): Record<string, number[]>;
  findGroupCoordinatorMetadata(group: { groupId: string }): Promise<CoordinatorMetadata>;
  defaultOffset(options: { fromBeginning: boolean }): number;
  fetchTopicsOffset(
    topics: { topic: string; partitions: { partition: number }[]; fromBeginning?: boolean; fromTimestamp?: number }[],
  ): Promise<TopicOffsets[]>;
  findBroker(node: { nodeId: string }): Promise<Broker>;
  findControllerBroker(): Promise<Broker>;
  findGroupCoordinator(group: { groupId: string }): Promise<Broker>;
  removeBroker(address: { host: string; port: number }): void;
};
