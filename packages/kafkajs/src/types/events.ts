/** The names and payloads of the instrumentation events. */
import type { Unchecked } from './client.js';
import type { TopicOffsets } from './cluster.js';

export interface InstrumentationEvent<Payload> {
  id: string;
  type: string;
  timestamp: number;
  payload: Payload;
}
// oxlint-disable-next-line no-unused-vars -- Programs pass this argument.
export type RemoveInstrumentationEventListener<_Name> = () => void;
export type ValueOf<T> = T[keyof T];

export type ClientEventNames<Kind extends string> = {
  CONNECT: `${Kind}.connect`;
  DISCONNECT: `${Kind}.disconnect`;
  REQUEST: `${Kind}.network.request`;
  REQUEST_TIMEOUT: `${Kind}.network.request_timeout`;
  REQUEST_QUEUE_SIZE: `${Kind}.network.request_queue_size`;
};
export type AdminEvents = ClientEventNames<'admin'>;
export type ProducerEvents = ClientEventNames<'producer'>;
export type ConsumerEvents = ClientEventNames<'consumer'> & {
  [Name in Exclude<keyof EventsByName, keyof AdminEvents>]: `consumer.${Lowercase<Name>}`;
};

export interface EventsByName {
  CONNECT: ConnectEvent;
  DISCONNECT: DisconnectEvent;
  REQUEST: RequestEvent;
  REQUEST_TIMEOUT: RequestTimeoutEvent;
  REQUEST_QUEUE_SIZE: RequestQueueSizeEvent;
  GROUP_JOIN: ConsumerGroupJoinEvent;
  REBALANCING: ConsumerRebalancingEvent;
  RECEIVED_UNSUBSCRIBED_TOPICS: ConsumerReceivedUnsubcribedTopicsEvent;
  HEARTBEAT: ConsumerHeartbeatEvent;
  FETCH_START: ConsumerFetchStartEvent;
  FETCH: ConsumerFetchEvent;
  START_BATCH_PROCESS: ConsumerStartBatchProcessEvent;
  END_BATCH_PROCESS: ConsumerEndBatchProcessEvent;
  COMMIT_OFFSETS: ConsumerCommitOffsetsEvent;
  STOP: InstrumentationEvent<null>;
  CRASH: ConsumerCrashEvent;
}

/** The part of each client that reports events. */
export interface EventSource<Names> {
  readonly events: Names;
  /** Returns a function that removes the listener. */
  on<Type extends ValueOf<Names>>(
    eventName: Type,
    listener: (
      event: ValueOf<{ [Name in keyof Names & keyof EventsByName as Names[Name] extends Type ? Name : never]: EventsByName[Name] }>,
    ) => void,
  ): () => void;
  on(eventName: ValueOf<Names>, listener: (event: InstrumentationEvent<Unchecked>) => void): () => void;
}

export type ConnectEvent = InstrumentationEvent<null>;
export type DisconnectEvent = InstrumentationEvent<null>;
export type RequestQueueSizeEvent = InstrumentationEvent<{ broker: string; clientId: string; queueSize: number }>;
export type RequestTimeoutEvent = InstrumentationEvent<{
  broker: string;
  clientId: string;
  correlationId: number;
  apiName: string;
  apiKey: number;
  apiVersion: number;
  createdAt: number;
  sentAt: number;
  pendingDuration: number;
}>;
export type RequestEvent = InstrumentationEvent<RequestTimeoutEvent['payload'] & { duration: number; size: number }>;

export interface IMemberAssignment {
  [topic: string]: number[];
}
export type ConsumerRebalancingEvent = InstrumentationEvent<{ groupId: string; memberId: string }>;
export type ConsumerGroupJoinEvent = InstrumentationEvent<{
  groupId: string;
  memberId: string;
  leaderId: string;
  isLeader: boolean;
  groupProtocol: string;
  memberAssignment: IMemberAssignment;
  duration: number;
}>;
/** The name has the spelling of kafkajs. */
export type ConsumerReceivedUnsubcribedTopicsEvent = InstrumentationEvent<{
  groupId: string;
  memberId: string;
  generationId: number;
  assignedTopics: string[];
  topicsSubscribed: string[];
  topicsNotSubscribed: string[];
}>;
export type ConsumerHeartbeatEvent = InstrumentationEvent<{ groupId: string; memberId: string; groupGenerationId: number }>;
export type ConsumerCommitOffsetsEvent = InstrumentationEvent<ConsumerHeartbeatEvent['payload'] & { topics: TopicOffsets[] }>;
export type ConsumerFetchStartEvent = InstrumentationEvent<{ nodeId: number }>;
export type ConsumerFetchEvent = InstrumentationEvent<{ nodeId: number; numberOfBatches: number; duration: number }>;
export interface IBatchProcessEvent {
  topic: string;
  partition: number;
  batchSize: number;
  firstOffset: string;
  lastOffset: string;
  highWatermark: string;
  offsetLag: string;
  offsetLagLow: string;
}
export type ConsumerStartBatchProcessEvent = InstrumentationEvent<IBatchProcessEvent>;
export type ConsumerEndBatchProcessEvent = InstrumentationEvent<IBatchProcessEvent & { duration: number }>;
export type ConsumerCrashEvent = InstrumentationEvent<{ groupId: string; error: Error; restart: boolean }>;
