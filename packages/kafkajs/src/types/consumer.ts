/** The consumer, its handlers and its partition assigners. */
import type { GroupDescription } from './admin.js';
import type { Logger, RetryOptions } from './client.js';
import type { Broker, Cluster, Offsets, TopicPartitionOffset, TopicPartitionOffsetAndMetadata, TopicPartitions } from './cluster.js';
import type { ConsumerEvents, EventSource } from './events.js';
import type { IHeaders } from './producer.js';

export interface ConsumerConfig {
  groupId: string;
  /** Not in kafkajs. With 'consumer' the broker assigns the partitions (KIP-848), and sets the session and the heartbeats. Default 'classic'. */
  groupProtocol?: 'classic' | 'consumer';
  /** Default: `PartitionAssigners.roundRobin`. */
  partitionAssigners?: PartitionAssigner[];
  /** Default 30000 ms. */
  sessionTimeout?: number;
  /** How long a rebalance waits for the handlers. Default 60000 ms. */
  rebalanceTimeout?: number;
  /** Default 3000 ms. */
  heartbeatInterval?: number;
  /** Default 1. */
  minBytes?: number;
  /** Default 10 MiB. */
  maxBytes?: number;
  /** Default 1 MiB. */
  maxBytesPerPartition?: number;
  /** Default 5000 ms. */
  maxWaitTimeInMs?: number;
  /** Also returns the messages of open and aborted transactions. Default false. */
  readUncommitted?: boolean;
  rackId?: string;
  /** Default true. */
  allowAutoTopicCreation?: boolean;
  /** Default 300000 ms. */
  metadataMaxAge?: number;
  maxInFlightRequests?: number;
  retry?: RetryOptions;
}

export type Consumer = EventSource<ConsumerEvents> & {
  connect(): Promise<void>;
  /** Stops first. */
  disconnect(): Promise<void>;
  /** A RegExp stands for the topics that match it now. */
  subscribe(subscription: ConsumerSubscribeTopics | ConsumerSubscribeTopic): Promise<void>;
  /** Resolves when the consumer has joined its group, or has crashed. */
  run(config?: ConsumerRunConfig): Promise<void>;
  /** Waits for the handlers, commits what they have finished, and leaves the group. Do not await it in a handler. */
  stop(): Promise<void>;
  /** Each offset is that of the next message to read. */
  commitOffsets(offsets: TopicPartitionOffsetAndMetadata[]): Promise<void>;
  /** With `autoCommit` it also commits the offset. */
  seek(position: TopicPartitionOffset): void;
  pause(topics: { topic: string; partitions?: number[] }[]): void;
  resume(topics: { topic: string; partitions?: number[] }[]): void;
  paused(): TopicPartitions[];
  describeGroup(): Promise<GroupDescription>;
  logger(): Logger;
};

export type ConsumerSubscribeTopics = { topics: (string | RegExp)[]; fromBeginning?: boolean };
export type ConsumerSubscribeTopic = { topic: string | RegExp; fromBeginning?: boolean };
export type ConsumerGroup = { groupId: string; generationId: number; memberId: string; coordinator: Broker };

export type ConsumerRunConfig = {
  eachMessage?: EachMessageHandler;
  eachBatch?: EachBatchHandler;
  /** A batch counts as processed when `eachBatch` returns. Default true, but a call that pauses must then resolve its last offset. */
  eachBatchAutoResolve?: boolean;
  /** Default 1. */
  partitionsConsumedConcurrently?: number;
  /** Commits after each batch. Default true. */
  autoCommit?: boolean;
  /** Also commits within a batch, after this many milliseconds. */
  autoCommitInterval?: number | null;
  /** Also commits within a batch, after this many messages. */
  autoCommitThreshold?: number | null;
};

export type EachMessageHandler = (payload: EachMessagePayload) => Promise<void>;
export type EachBatchHandler = (payload: EachBatchPayload) => Promise<void>;
export type ConsumerEachMessagePayload = EachMessagePayload;
export type ConsumerEachBatchPayload = EachBatchPayload;

export interface EachMessagePayload {
  topic: string;
  partition: number;
  message: KafkaMessage;
  /** Heartbeats are sent without this call. It rejects if a rebalance waits for the handler. */
  heartbeat(): Promise<void>;
  /** Pauses this partition. Returns a function that resumes it. */
  pause(): () => void;
}

export interface EachBatchPayload extends Pick<EachMessagePayload, 'heartbeat' | 'pause'> {
  batch: Batch;
  /** Marks the messages up to this one as processed. */
  resolveOffset(offset: string): void;
  /** Commits these offsets. Without any, commits the resolved ones if the interval or the threshold is reached. */
  commitOffsetsIfNecessary(offsets?: Offsets): Promise<void>;
  uncommittedOffsets(): Offsets;
  /** False after `stop`. */
  isRunning(): boolean;
  /** True after a `seek` in this partition, and when the group has gone on without this member. */
  isStale(): boolean;
}

export type Batch = {
  topic: string;
  partition: number;
  highWatermark: string;
  messages: KafkaMessage[];
  isEmpty(): boolean;
  firstOffset(): string | null;
  lastOffset(): string;
  /** The number of offsets in the partition after the last of this batch. */
  offsetLag(): string;
  /** The number of offsets in the partition after the first of this batch. */
  offsetLagLow(): string;
};

export interface MessageFields {
  offset: string;
  timestamp: string;
  key: Buffer | null;
  value: Buffer | null;
  attributes: number;
}
export interface RecordBatchEntry extends MessageFields {
  headers: IHeaders;
  size?: never;
}
/** Messages of the formats before Kafka 0.11 also arrive as `RecordBatchEntry`. Programs build this form in their tests. */
export interface MessageSetEntry extends MessageFields {
  size: number;
  headers?: never;
}
export type KafkaMessage = MessageSetEntry | RecordBatchEntry;

export type PartitionAssigner = (parts: { cluster: Cluster; groupId: string; logger: Logger }) => Assigner;
export type Assigner = {
  name: string;
  version: number;
  /** Returns the subscription of this member for the leader. */
  protocol(subscription: { topics: string[] }): GroupState;
  /** Runs on the leader, with its topics. */
  assign(group: { members: GroupMember[]; topics: string[] }): Promise<GroupMemberAssignment[]>;
};
export type GroupState = { name: string; metadata: Buffer };
export type GroupMember = { memberId: string; memberMetadata: Buffer };
export type GroupMemberAssignment = { memberId: string; memberAssignment: Buffer };
export type Assignment = { [topic: string]: number[] };
export type MemberMetadata = { version: number; topics: string[]; userData: Buffer };
export type MemberAssignment = { version: number; assignment: Assignment; userData: Buffer };
export interface ISerializer<T> {
  encode(value: T): Buffer;
  decode(bytes: Buffer): T | null;
}
