/** The producer, its transactions and its partitioners. */
import type { CompressionTypes } from '../constants.js';
import type { Logger, RetryOptions } from './client.js';
import type { Offsets, PartitionMetadata } from './cluster.js';
import type { EventSource, ProducerEvents } from './events.js';

export interface ProducerConfig {
  createPartitioner?: ICustomPartitioner;
  /** The broker drops the duplicates that retries cause. By default that applies to sends with `acks: -1`, if it assigns a producer ID. */
  idempotent?: boolean;
  transactionalId?: string;
  /** Default 60000 ms. */
  transactionTimeout?: number;
  /** Default true. */
  allowAutoTopicCreation?: boolean;
  /** Default 300000 ms. */
  metadataMaxAge?: number;
  /** For each connection. Default: no limit. */
  maxInFlightRequests?: number;
  retry?: RetryOptions;
}

export type Sender = {
  /** Resolves with one result for each partition, and with none for `acks: 0`. */
  send(record: ProducerRecord): Promise<RecordMetadata[]>;
  sendBatch(batch: ProducerBatch): Promise<RecordMetadata[]>;
};

export type Producer = Sender &
  EventSource<ProducerEvents> & {
    connect(): Promise<void>;
    /** Waits for the sends under way. */
    disconnect(): Promise<void>;
    transaction(): Promise<Transaction>;
    isIdempotent(): boolean;
    logger(): Logger;
  };

export type Transaction = Sender & {
  sendOffsets(offsets: Offsets & { consumerGroupId: string }): Promise<void>;
  commit(): Promise<void>;
  abort(): Promise<void>;
  isActive(): boolean;
};

export interface IHeaders {
  [name: string]: Buffer | string | (Buffer | string)[] | undefined;
}

export interface Message {
  value: Buffer | string | null;
  key?: Buffer | string | null;
  headers?: IHeaders;
  partition?: number;
  /** Milliseconds since the epoch. Default: now. */
  timestamp?: string;
}

export interface TopicMessages {
  topic: string;
  messages: Message[];
}

export interface ProducerBatch {
  topicMessages?: TopicMessages[];
  /** -1 waits for all in-sync replicas, 1 for the leader, and 0 for nobody. Default -1. */
  acks?: number;
  /** How long the leader waits for the replicas. Default 30000 ms. */
  timeout?: number;
  compression?: CompressionTypes;
}

export interface ProducerRecord extends TopicMessages, Omit<ProducerBatch, 'topicMessages'> {}

export type RecordMetadata = {
  topicName: string;
  partition: number;
  errorCode: number;
  baseOffset?: string;
  logAppendTime?: string;
  logStartOffset?: string;
  /** Only brokers before Kafka 0.11 have this and `timestamp`. */
  offset?: string;
  timestamp?: string;
};

export interface PartitionerArgs {
  topic: string;
  partitionMetadata: PartitionMetadata[];
  message: Message;
}
export type ICustomPartitioner = () => (args: PartitionerArgs) => number;
export type DefaultPartitioner = ICustomPartitioner;
export type LegacyPartitioner = ICustomPartitioner;
