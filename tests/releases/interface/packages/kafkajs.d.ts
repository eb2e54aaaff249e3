import * as api from './api.js';
import { ConnectionOptions } from 'node:tls';
import { Socket } from 'node:net';
interface Acl {
  principal: string;
  host: string;
  operation: AclOperationTypes;
  permissionType: AclPermissionTypes;
}
type AclEntry = Acl & AclResource;
interface AclFilter extends Omit<AclEntry, 'resourceName' | 'principal' | 'host'> {
  resourceName?: string;
  principal?: string;
  host?: string;
}
declare enum AclOperationTypes {
  UNKNOWN = 0,
  ANY = 1,
  ALL = 2,
  READ = 3,
  WRITE = 4,
  CREATE = 5,
  DELETE = 6,
  ALTER = 7,
  DESCRIBE = 8,
  CLUSTER_ACTION = 9,
  DESCRIBE_CONFIGS = 10,
  ALTER_CONFIGS = 11,
  IDEMPOTENT_WRITE = 12
}
declare enum AclPermissionTypes {
  UNKNOWN = 0,
  ANY = 1,
  DENY = 2,
  ALLOW = 3
}
interface AclResource {
  resourceType: AclResourceTypes;
  resourceName: string;
  resourcePatternType: ResourcePatternTypes;
}
declare enum AclResourceTypes {
  UNKNOWN = 0,
  ANY = 1,
  TOPIC = 2,
  GROUP = 3,
  CLUSTER = 4,
  TRANSACTIONAL_ID = 5,
  DELEGATION_TOKEN = 6
}
type Admin = EventSource<AdminEvents> & {
  connect(): Promise<void>;
  disconnect(): Promise<void>;
  logger(): Logger;
  describeCluster(): Promise<{
    clusterId: string;
    controller: number | null;
    brokers: {
      nodeId: number;
      host: string;
      port: number;
    }[];
  }>;
  listTopics(): Promise<string[]>;
  fetchTopicMetadata(options?: {
    topics: string[];
  }): Promise<{
    topics: ITopicMetadata[];
  }>;
  createTopics(options: {
    topics: ITopicConfig[];
    waitForLeaders?: boolean;
    validateOnly?: boolean;
    timeout?: number;
  }): Promise<boolean>;
  createPartitions(options: {
    topicPartitions: ITopicPartitionConfig[];
    validateOnly?: boolean;
    timeout?: number;
  }): Promise<boolean>;
  deleteTopics(options: {
    topics: string[];
    timeout?: number;
  }): Promise<void>;
  deleteTopicRecords(options: {
    topic: string;
    partitions: SeekEntry[];
  }): Promise<void>;
  fetchTopicOffsets(topic: string): Promise<(SeekEntry & {
    high: string;
    low: string;
  })[]>;
  fetchTopicOffsetsByTimestamp(topic: string, timestamp?: number): Promise<SeekEntry[]>;
  fetchOffsets(options: {
    groupId: string;
    topics?: string[];
    resolveOffsets?: boolean;
  }): Promise<{
    topic: string;
    partitions: FetchOffsetsPartition[];
  }[]>;
  setOffsets(options: {
    groupId: string;
    topic: string;
    partitions: SeekEntry[];
  }): Promise<void>;
  resetOffsets(options: {
    groupId: string;
    topic: string;
    earliest?: boolean;
  }): Promise<void>;
  listGroups(): Promise<{
    groups: GroupOverview[];
  }>;
  describeGroups(groupIds: string[]): Promise<GroupDescriptions>;
  deleteGroups(groupIds: string[]): Promise<DeleteGroupsResult[]>;
  describeConfigs(options: {
    resources: ResourceConfigQuery[];
    includeSynonyms?: boolean;
  }): Promise<DescribeConfigResponse>;
  alterConfigs(options: {
    resources: IResourceConfig[];
    validateOnly?: boolean;
  }): Promise<Unchecked>;
  createAcls(options: {
    acl: AclEntry[];
  }): Promise<boolean>;
  describeAcls(filter: AclFilter): Promise<DescribeAclResponse>;
  deleteAcls(options: {
    filters: AclFilter[];
  }): Promise<DeleteAclResponse>;
  alterPartitionReassignments(options: {
    topics: PartitionReassignment[];
    timeout?: number;
  }): Promise<void>;
  listPartitionReassignments(options: {
    topics?: TopicPartitions[];
    timeout?: number;
  }): Promise<ListPartitionReassignmentsResponse>;
};
interface AdminConfig {
  retry?: RetryOptions;
}
type AdminEvents = ClientEventNames<'admin'>;
type ApiVersions = Record<number, {
  minVersion: number;
  maxVersion: number;
}>;
type Assigner = {
  name: string;
  version: number;
  protocol(subscription: {
    topics: string[];
  }): GroupState;
  assign(group: {
    members: GroupMember[];
    topics: string[];
  }): Promise<GroupMemberAssignment[]>;
};
declare const AssignerProtocol: {
  MemberMetadata: ISerializer<MemberMetadata>;
  MemberAssignment: ISerializer<MemberAssignment>;
};
type Assignment = {
  [topic: string]: number[];
};
type AuthenticationProviderArgs = {
  host: string;
  port: number;
  logger: Logger;
  saslAuthenticate: <Result>(args: SaslAuthenticateArgs<Result>) => Promise<Result | void>;
};
type Authenticator = {
  authenticate: () => Promise<void>;
};
type Batch = {
  topic: string;
  partition: number;
  highWatermark: string;
  messages: KafkaMessage[];
  isEmpty(): boolean;
  firstOffset(): string | null;
  lastOffset(): string;
  offsetLag(): string;
  offsetLagLow(): string;
};
type Broker = Unchecked;
interface BrokerMetadata {
  brokers: {
    nodeId: number;
    host: string;
    port: number;
    rack?: string;
  }[];
  topicMetadata: {
    topic: string;
    topicErrorCode: number;
    partitionMetadata: PartitionMetadata[];
  }[];
}
type BrokersFunction = () => string[] | Promise<string[]>;
type ClientEventNames<Kind extends string> = {
  CONNECT: `${Kind}.connect`;
  DISCONNECT: `${Kind}.disconnect`;
  REQUEST: `${Kind}.network.request`;
  REQUEST_TIMEOUT: `${Kind}.network.request_timeout`;
  REQUEST_QUEUE_SIZE: `${Kind}.network.request_queue_size`;
};
type Cluster = {
  connect(): Promise<void>;
  disconnect(): Promise<void>;
  isConnected(): boolean;
  getNodeIds(): number[];
  metadata(options?: {
    topics?: string[];
  }): Promise<BrokerMetadata>;
  refreshMetadata(): Promise<void>;
  refreshMetadataIfNecessary(): Promise<void>;
  addTargetTopic(topic: string): Promise<void>;
  addMultipleTargetTopics(topics: string[]): Promise<void>;
  findTopicPartitionMetadata(topic: string): PartitionMetadata[];
  findLeaderForPartitions(topic: string, partitions: number[]): Record<string, number[]>;
  findGroupCoordinatorMetadata(group: {
    groupId: string;
  }): Promise<CoordinatorMetadata>;
  defaultOffset(options: {
    fromBeginning: boolean;
  }): number;
  fetchTopicsOffset(topics: {
    topic: string;
    partitions: {
      partition: number;
    }[];
    fromBeginning?: boolean;
    fromTimestamp?: number;
  }[]): Promise<TopicOffsets[]>;
  findBroker(node: {
    nodeId: string;
  }): Promise<Broker>;
  findControllerBroker(): Promise<Broker>;
  findGroupCoordinator(group: {
    groupId: string;
  }): Promise<Broker>;
  removeBroker(address: {
    host: string;
    port: number;
  }): void;
};
type CodecFactory = () => any;
declare const CompressionCodecs: Record<Exclude<CompressionTypes, CompressionTypes.None>, CodecFactory>;
declare enum CompressionTypes {
  None = 0,
  GZIP = 1,
  Snappy = 2,
  LZ4 = 3,
  ZSTD = 4
}
interface ConfigEntries extends ConfigSynonyms {
  isDefault: boolean;
  isSensitive: boolean;
  readOnly: boolean;
  configSynonyms: ConfigSynonyms[];
}
declare enum ConfigResourceTypes {
  UNKNOWN = 0,
  TOPIC = 2,
  BROKER = 4,
  BROKER_LOGGER = 8
}
declare enum ConfigSource {
  UNKNOWN = 0,
  TOPIC_CONFIG = 1,
  DYNAMIC_BROKER_CONFIG = 2,
  DYNAMIC_DEFAULT_BROKER_CONFIG = 3,
  STATIC_BROKER_CONFIG = 4,
  DEFAULT_CONFIG = 5,
  DYNAMIC_BROKER_LOGGER_CONFIG = 6
}
interface ConfigSynonyms {
  configName: string;
  configValue: string;
  configSource: ConfigSource;
}
type ConnectEvent = InstrumentationEvent<null>;
type Consumer = EventSource<ConsumerEvents> & {
  connect(): Promise<void>;
  disconnect(): Promise<void>;
  subscribe(subscription: ConsumerSubscribeTopics | ConsumerSubscribeTopic): Promise<void>;
  run(config?: ConsumerRunConfig): Promise<void>;
  stop(): Promise<void>;
  commitOffsets(offsets: TopicPartitionOffsetAndMetadata[]): Promise<void>;
  seek(position: TopicPartitionOffset): void;
  pause(topics: {
    topic: string;
    partitions?: number[];
  }[]): void;
  resume(topics: {
    topic: string;
    partitions?: number[];
  }[]): void;
  paused(): TopicPartitions[];
  describeGroup(): Promise<GroupDescription>;
  logger(): Logger;
};
type ConsumerCommitOffsetsEvent = InstrumentationEvent<ConsumerHeartbeatEvent['payload'] & {
  topics: TopicOffsets[];
}>;
interface ConsumerConfig {
  groupId: string;
  groupProtocol?: 'classic' | 'consumer';
  partitionAssigners?: PartitionAssigner[];
  sessionTimeout?: number;
  rebalanceTimeout?: number;
  heartbeatInterval?: number;
  minBytes?: number;
  maxBytes?: number;
  maxBytesPerPartition?: number;
  maxWaitTimeInMs?: number;
  readUncommitted?: boolean;
  rackId?: string;
  allowAutoTopicCreation?: boolean;
  metadataMaxAge?: number;
  maxInFlightRequests?: number;
  retry?: RetryOptions;
}
type ConsumerCrashEvent = InstrumentationEvent<{
  groupId: string;
  error: Error;
  restart: boolean;
}>;
type ConsumerEachBatchPayload = EachBatchPayload;
type ConsumerEachMessagePayload = EachMessagePayload;
type ConsumerEndBatchProcessEvent = InstrumentationEvent<IBatchProcessEvent & {
  duration: number;
}>;
type ConsumerEvents = ClientEventNames<'consumer'> & {
  [Name in Exclude<keyof EventsByName, keyof AdminEvents>]: `consumer.${Lowercase<Name>}`;
};
type ConsumerFetchEvent = InstrumentationEvent<{
  nodeId: number;
  numberOfBatches: number;
  duration: number;
}>;
type ConsumerFetchStartEvent = InstrumentationEvent<{
  nodeId: number;
}>;
type ConsumerGroup = {
  groupId: string;
  generationId: number;
  memberId: string;
  coordinator: Broker;
};
type ConsumerGroupJoinEvent = InstrumentationEvent<{
  groupId: string;
  memberId: string;
  leaderId: string;
  isLeader: boolean;
  groupProtocol: string;
  memberAssignment: IMemberAssignment;
  duration: number;
}>;
type ConsumerGroupState = 'Empty' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable' | 'Dead' | 'Unknown';
type ConsumerHeartbeatEvent = InstrumentationEvent<{
  groupId: string;
  memberId: string;
  groupGenerationId: number;
}>;
type ConsumerRebalancingEvent = InstrumentationEvent<{
  groupId: string;
  memberId: string;
}>;
type ConsumerReceivedUnsubcribedTopicsEvent = InstrumentationEvent<{
  groupId: string;
  memberId: string;
  generationId: number;
  assignedTopics: string[];
  topicsSubscribed: string[];
  topicsNotSubscribed: string[];
}>;
type ConsumerRunConfig = {
  eachMessage?: EachMessageHandler;
  eachBatch?: EachBatchHandler;
  eachBatchAutoResolve?: boolean;
  partitionsConsumedConcurrently?: number;
  autoCommit?: boolean;
  autoCommitInterval?: number | null;
  autoCommitThreshold?: number | null;
};
type ConsumerStartBatchProcessEvent = InstrumentationEvent<IBatchProcessEvent>;
type ConsumerSubscribeTopic = {
  topic: string | RegExp;
  fromBeginning?: boolean;
};
type ConsumerSubscribeTopics = {
  topics: (string | RegExp)[];
  fromBeginning?: boolean;
};
interface CoordinatorMetadata {
  errorCode: number;
  coordinator: {
    nodeId: number;
    host: string;
    port: number;
  };
}
type DefaultPartitioner = ICustomPartitioner;
interface DeleteAclFilterResponses extends ErrorFields {
  matchingAcls: MatchingAcl[];
}
interface DeleteAclResponse {
  throttleTime: number;
  filterResponses: DeleteAclFilterResponses[];
}
type DeleteGroupsResult = {
  groupId: string;
  errorCode?: number;
  error?: KafkaJSProtocolError;
};
type DescribeAclResource = AclResource & {
  acls: Acl[];
};
interface DescribeAclResponse extends ErrorFields {
  throttleTime: number;
  resources: DescribeAclResource[];
}
interface DescribeConfigResponse {
  throttleTime: number;
  resources: {
    resourceType: ConfigResourceTypes;
    resourceName: string;
    errorCode: number;
    errorMessage: string;
    configEntries: ConfigEntries[];
  }[];
}
type DisconnectEvent = InstrumentationEvent<null>;
type EachBatchHandler = (payload: EachBatchPayload) => Promise<void>;
interface EachBatchPayload extends Pick<EachMessagePayload, 'heartbeat' | 'pause'> {
  batch: Batch;
  resolveOffset(offset: string): void;
  commitOffsetsIfNecessary(offsets?: Offsets): Promise<void>;
  uncommittedOffsets(): Offsets;
  isRunning(): boolean;
  isStale(): boolean;
}
type EachMessageHandler = (payload: EachMessagePayload) => Promise<void>;
interface EachMessagePayload {
  topic: string;
  partition: number;
  message: KafkaMessage;
  heartbeat(): Promise<void>;
  pause(): () => void;
}
interface ErrorFields {
  errorCode: number;
  errorMessage?: string;
}
interface EventSource<Names> {
  readonly events: Names;
  on<Type extends ValueOf<Names>>(eventName: Type, listener: (event: ValueOf<{
    [Name in keyof Names & keyof EventsByName as Names[Name] extends Type ? Name : never]: EventsByName[Name];
  }>) => void): () => void;
  on(eventName: ValueOf<Names>, listener: (event: InstrumentationEvent<Unchecked>) => void): () => void;
}
interface EventsByName {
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
type FetchOffsetsPartition = PartitionOffset & {
  metadata: string | null;
};
type GroupDescription = GroupOverview & {
  state: ConsumerGroupState;
  protocol: string;
  members: MemberDescription[];
};
type GroupDescriptions = {
  groups: GroupDescription[];
};
type GroupMember = {
  memberId: string;
  memberMetadata: Buffer;
};
type GroupMemberAssignment = {
  memberId: string;
  memberAssignment: Buffer;
};
type GroupOverview = {
  groupId: string;
  protocolType: string;
};
type GroupState = {
  name: string;
  metadata: Buffer;
};
interface IBatchProcessEvent {
  topic: string;
  partition: number;
  batchSize: number;
  firstOffset: string;
  lastOffset: string;
  highWatermark: string;
  offsetLag: string;
  offsetLagLow: string;
}
type ICustomPartitioner = () => (args: PartitionerArgs) => number;
interface IHeaders {
  [name: string]: Buffer | string | (Buffer | string)[] | undefined;
}
interface IMemberAssignment {
  [topic: string]: number[];
}
interface IResourceConfig {
  type: ConfigResourceTypes;
  name: string;
  configEntries: IResourceConfigEntry[];
}
interface IResourceConfigEntry {
  name: string;
  value: string;
}
interface ISerializer<T> {
  encode(value: T): Buffer;
  decode(bytes: Buffer): T | null;
}
type ISocketFactory = (args: ISocketFactoryArgs) => Socket;
interface ISocketFactoryArgs {
  host: string;
  port: number;
  ssl: ConnectionOptions;
  onConnect: () => void;
}
interface ITopicConfig {
  topic: string;
  numPartitions?: number;
  replicationFactor?: number;
  replicaAssignment?: ReplicaAssignment[];
  configEntries?: IResourceConfigEntry[];
}
interface ITopicMetadata {
  name: string;
  partitions: PartitionMetadata[];
}
interface ITopicPartitionConfig {
  topic: string;
  count: number;
  assignments?: number[][];
}
interface InstrumentationEvent<Payload> {
  id: string;
  type: string;
  timestamp: number;
  payload: Payload;
}
declare class Kafka {
  constructor(config: KafkaConfig);
  producer(config?: ProducerConfig): Producer;
  consumer(config: ConsumerConfig): Consumer;
  admin(config?: AdminConfig): Admin;
  logger(): Logger;
}
interface KafkaConfig {
  brokers: string[] | BrokersFunction;
  clientId?: string;
  ssl?: ConnectionOptions | boolean;
  sasl?: SASLOptions | Mechanism;
  socketFactory?: ISocketFactory;
  connectionTimeout?: number;
  authenticationTimeout?: number;
  reauthenticationThreshold?: number;
  requestTimeout?: number;
  enforceRequestTimeout?: boolean;
  retry?: RetryOptions;
  logLevel?: logLevel;
  logCreator?: logCreator;
}
declare class KafkaJSAggregateError extends Error {
  readonly name: string;
  readonly errors: Reason[];
  constructor(reason: Reason, errors: Reason[]);
}
declare class KafkaJSAlterPartitionReassignmentsError extends KafkaJSProtocolError {
  readonly name: string;
  readonly topic: string | undefined;
  readonly partition: number | undefined;
  constructor(reason: Reason, topic?: string, partition?: number);
}
declare class KafkaJSBrokerNotFound extends KafkaJSError {
  readonly name: string;
}
declare class KafkaJSConnectionClosedError extends KafkaJSConnectionError {
  readonly name: string;
  readonly host: string | undefined;
  readonly port: number | undefined;
  constructor(reason: Reason, { host, port }?: {
    host?: string;
    port?: number;
  });
}
declare class KafkaJSConnectionError extends KafkaJSError {
  readonly name: string;
  readonly broker: string;
  readonly code: string;
  constructor(reason: Reason, metadata?: KafkaJSConnectionErrorMetadata);
}
interface KafkaJSConnectionErrorMetadata {
  broker?: string;
  code?: string;
}
declare class KafkaJSCreateTopicError extends KafkaJSProtocolError {
  readonly name: string;
  readonly topic: string;
  constructor(reason: Reason, topic: string);
}
declare class KafkaJSDeleteGroupsError extends KafkaJSError {
  readonly name: string;
  readonly groups: DeleteGroupsResult[];
  constructor(reason: Reason, groups?: KafkaJSDeleteGroupsErrorGroups[]);
}
interface KafkaJSDeleteGroupsErrorGroups {
  groupId: string;
  errorCode: number;
  error: KafkaJSError;
}
declare class KafkaJSDeleteTopicRecordsError extends KafkaJSError {
  readonly name: string;
  readonly partitions: KafkaJSDeleteTopicRecordsErrorPartition[];
  constructor({ topic, partitions }: KafkaJSDeleteTopicRecordsErrorTopic);
}
interface KafkaJSDeleteTopicRecordsErrorPartition {
  partition: number;
  offset: string;
  error: KafkaJSError;
}
interface KafkaJSDeleteTopicRecordsErrorTopic {
  topic: string;
  partitions: KafkaJSDeleteTopicRecordsErrorPartition[];
}
declare class KafkaJSError extends Error {
  readonly name: string;
  readonly retriable: boolean;
  readonly helpUrl?: string;
  readonly cause?: Error;
  constructor(reason?: Reason, { retriable, cause }?: KafkaJSErrorMetadata);
}
interface KafkaJSErrorMetadata {
  retriable?: boolean;
  cause?: Error;
  topic?: string;
  partitionId?: number;
  metadata?: PartitionMetadata;
}
declare class KafkaJSFetcherRebalanceError extends Error {
}
declare class KafkaJSGroupCoordinatorNotFound extends KafkaJSNonRetriableError {
  readonly name: string;
}
declare class KafkaJSInvalidLongError extends KafkaJSNonRetriableError {
}
declare class KafkaJSInvalidVarIntError extends KafkaJSNonRetriableError {
}
declare class KafkaJSInvariantViolation extends KafkaJSNonRetriableError {
  readonly name: string;
}
declare class KafkaJSLockTimeout extends KafkaJSTimeout {
  readonly name: string;
}
declare class KafkaJSMemberIdRequired extends KafkaJSProtocolError {
  readonly name: string;
  readonly memberId: string;
  constructor(reason: Reason, metadata?: {
    memberId: string;
  });
}
declare class KafkaJSMetadataNotLoaded extends KafkaJSError {
  readonly name: string;
}
declare class KafkaJSNoBrokerAvailableError extends KafkaJSError {
  readonly name: string;
}
declare class KafkaJSNonRetriableError extends KafkaJSError {
  readonly name: string;
  constructor(reason?: Reason, metadata?: {
    cause?: Error;
  });
}
declare class KafkaJSNotImplemented extends KafkaJSNonRetriableError {
  readonly name: string;
}
declare class KafkaJSNumberOfRetriesExceeded extends KafkaJSNonRetriableError {
  readonly name: string;
  readonly stack: string;
  readonly retryCount: number;
  readonly retryTime: number;
  constructor(reason: Reason, metadata?: KafkaJSNumberOfRetriesExceededMetadata);
}
interface KafkaJSNumberOfRetriesExceededMetadata {
  retryCount: number;
  retryTime: number;
}
declare class KafkaJSOffsetOutOfRange extends KafkaJSProtocolError {
  readonly name: string;
  readonly topic: string;
  readonly partition: number;
  constructor(reason: Reason, metadata?: KafkaJSOffsetOutOfRangeMetadata);
}
interface KafkaJSOffsetOutOfRangeMetadata {
  topic: string;
  partition: number;
}
declare class KafkaJSPartialMessageError extends KafkaJSNonRetriableError {
  readonly name: string;
}
declare class KafkaJSProtocolError extends KafkaJSError {
  readonly name: string;
  readonly type: string;
  readonly code: number;
  constructor(reason: Reason, metadata?: {
    retriable?: boolean;
  });
}
declare class KafkaJSRequestTimeoutError extends KafkaJSError {
  readonly name: string;
  readonly broker: string;
  readonly correlationId: number;
  readonly createdAt: number;
  readonly sentAt: number;
  readonly pendingDuration: number;
  constructor(reason: Reason, metadata?: KafkaJSRequestTimeoutErrorMetadata);
}
interface KafkaJSRequestTimeoutErrorMetadata {
  broker: string;
  clientId: string;
  correlationId: number;
  createdAt: number;
  sentAt: number;
  pendingDuration: number;
}
declare class KafkaJSSASLAuthenticationError extends KafkaJSNonRetriableError {
  readonly name: string;
}
declare class KafkaJSServerDoesNotSupportApiKey extends KafkaJSNonRetriableError {
  readonly name: string;
  readonly apiKey: number;
  readonly apiName: string;
  constructor(reason: Reason, metadata?: KafkaJSServerDoesNotSupportApiKeyMetadata);
}
interface KafkaJSServerDoesNotSupportApiKeyMetadata {
  apiKey: number;
  apiName: string;
}
declare class KafkaJSStaleTopicMetadataAssignment extends KafkaJSError {
  readonly name: string;
  readonly topic: string;
  readonly unknownPartitions: PartitionMetadata[];
  constructor(reason: Reason, metadata?: KafkaJSStaleTopicMetadataAssignmentMetadata);
}
interface KafkaJSStaleTopicMetadataAssignmentMetadata {
  topic: string;
  unknownPartitions: PartitionMetadata[];
}
declare class KafkaJSTimeout extends KafkaJSNonRetriableError {
  readonly name: string;
}
declare class KafkaJSTopicMetadataNotLoaded extends KafkaJSMetadataNotLoaded {
  readonly name: string;
  readonly topic: string;
  constructor(reason: Reason, metadata?: KafkaJSTopicMetadataNotLoadedMetadata);
}
interface KafkaJSTopicMetadataNotLoadedMetadata {
  topic: string;
}
declare class KafkaJSUnsupportedMagicByteInMessageSet extends KafkaJSNonRetriableError {
  readonly name: string;
}
type KafkaMessage = MessageSetEntry | RecordBatchEntry;
type LegacyPartitioner = ICustomPartitioner;
interface ListPartitionReassignmentsResponse {
  topics: OngoingTopicReassignment[];
}
interface LogEntry {
  namespace: string;
  level: logLevel;
  label: string;
  log: LoggerEntryContent;
}
type Logger = Record<'error' | 'warn' | 'info' | 'debug', (message: string, extra?: object) => void> & {
  namespace: (namespace: string, level?: logLevel) => Logger;
  setLogLevel: (level: logLevel) => void;
};
interface LoggerEntryContent {
  readonly timestamp: string;
  readonly message: string;
  [field: string]: Unchecked;
}
interface MatchingAcl extends AclEntry, ErrorFields {
}
type Mechanism = {
  mechanism: string;
  authenticationProvider: (args: AuthenticationProviderArgs) => Authenticator;
};
type MemberAssignment = {
  version: number;
  assignment: Assignment;
  userData: Buffer;
};
type MemberDescription = {
  memberId: string;
  clientId: string;
  clientHost: string;
  memberMetadata: Buffer;
  memberAssignment: Buffer;
};
type MemberMetadata = {
  version: number;
  topics: string[];
  userData: Buffer;
};
interface Message {
  value: Buffer | string | null;
  key?: Buffer | string | null;
  headers?: IHeaders;
  partition?: number;
  timestamp?: string;
}
interface MessageFields {
  offset: string;
  timestamp: string;
  key: Buffer | null;
  value: Buffer | null;
  attributes: number;
}
interface MessageSetEntry extends MessageFields {
  size: number;
  headers?: never;
}
interface OauthbearerProviderResponse {
  value: string;
  extensions?: Record<string, string>;
}
interface Offsets {
  topics: TopicOffsets[];
}
type OffsetsByTopicPartition = Offsets;
interface OngoingPartitionReassignment {
  partitionIndex: number;
  partition?: number;
  replicas: number[];
  addingReplicas?: number[];
  removingReplicas?: number[];
}
interface OngoingTopicReassignment {
  topic: string;
  name?: string;
  partitions: OngoingPartitionReassignment[];
}
type PartitionAssigner = (parts: {
  cluster: Cluster;
  groupId: string;
  logger: Logger;
}) => Assigner;
declare const PartitionAssigners: {
  roundRobin: PartitionAssigner;
};
type PartitionMetadata = {
  partitionId: number;
  partitionErrorCode: number;
  leader: number;
  replicas: number[];
  isr: number[];
  offlineReplicas?: number[];
};
interface PartitionOffset {
  partition: number;
  offset: string;
}
interface PartitionReassignment {
  topic: string;
  partitionAssignment: ReplicaAssignment[];
}
interface PartitionerArgs {
  topic: string;
  partitionMetadata: PartitionMetadata[];
  message: Message;
}
declare const Partitioners: Record<'DefaultPartitioner' | 'LegacyPartitioner' | 'JavaCompatiblePartitioner', ICustomPartitioner>;
type PasswordLogin<Name> = {
  mechanism: Name;
  username: string;
  password: string;
};
type Producer = Sender & EventSource<ProducerEvents> & {
  connect(): Promise<void>;
  disconnect(): Promise<void>;
  transaction(): Promise<Transaction>;
  isIdempotent(): boolean;
  logger(): Logger;
};
interface ProducerBatch {
  topicMessages?: TopicMessages[];
  acks?: number;
  timeout?: number;
  compression?: CompressionTypes;
}
interface ProducerConfig {
  createPartitioner?: ICustomPartitioner;
  idempotent?: boolean;
  transactionalId?: string;
  transactionTimeout?: number;
  allowAutoTopicCreation?: boolean;
  metadataMaxAge?: number;
  maxInFlightRequests?: number;
  retry?: RetryOptions;
}
type ProducerEvents = ClientEventNames<'producer'>;
interface ProducerRecord extends TopicMessages, Omit<ProducerBatch, 'topicMessages'> {
}
type Reason = Error | string;
interface RecordBatchEntry extends MessageFields {
  headers: IHeaders;
  size?: never;
}
type RecordMetadata = {
  topicName: string;
  partition: number;
  errorCode: number;
  baseOffset?: string;
  logAppendTime?: string;
  logStartOffset?: string;
  offset?: string;
  timestamp?: string;
};
type RemoveInstrumentationEventListener<_Name> = () => void;
interface ReplicaAssignment {
  partition: number;
  replicas: number[];
}
type RequestEvent = InstrumentationEvent<RequestTimeoutEvent['payload'] & {
  duration: number;
  size: number;
}>;
type RequestQueueSizeEvent = InstrumentationEvent<{
  broker: string;
  clientId: string;
  queueSize: number;
}>;
type RequestTimeoutEvent = InstrumentationEvent<{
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
interface ResourceConfigQuery {
  type: ConfigResourceTypes;
  name: string;
  configNames?: string[];
}
declare enum ResourcePatternTypes {
  UNKNOWN = 0,
  ANY = 1,
  MATCH = 2,
  LITERAL = 3,
  PREFIXED = 4
}
interface RetryOptions {
  retries?: number;
  initialRetryTime?: number;
  multiplier?: number;
  maxRetryTime?: number;
  factor?: number;
  restartOnFailure?: (error: Error) => Promise<boolean>;
}
type SASLMechanism = SASLOptions['mechanism'];
type SASLOptions = PasswordLogin<'plain'> | PasswordLogin<'scram-sha-256'> | PasswordLogin<'scram-sha-512'> | {
  mechanism: 'oauthbearer';
  oauthBearerProvider: () => Promise<OauthbearerProviderResponse>;
} | {
  mechanism: 'aws';
  authorizationIdentity: string;
  accessKeyId: string;
  secretAccessKey: string;
  sessionToken?: string;
};
type SaslAuthenticateArgs<Result> = {
  request: SaslAuthenticationRequest;
  response?: SaslAuthenticationResponse<Result>;
};
type SaslAuthenticationRequest = {
  encode: () => Buffer | Promise<Buffer>;
};
type SaslAuthenticationResponse<Result> = {
  decode: (bytes: Buffer) => Buffer | Promise<Buffer>;
  parse: (decoded: Buffer) => Result;
};
type SeekEntry = PartitionOffset;
type Sender = {
  send(record: ProducerRecord): Promise<RecordMetadata[]>;
  sendBatch(batch: ProducerBatch): Promise<RecordMetadata[]>;
};
interface TopicMessages {
  topic: string;
  messages: Message[];
}
interface TopicOffsets {
  topic: string;
  partitions: PartitionOffset[];
}
type TopicPartition = {
  topic: string;
  partition: number;
};
type TopicPartitionOffset = TopicPartition & {
  offset: string;
};
type TopicPartitionOffsetAndMetadata = TopicPartitionOffset & {
  metadata?: string | null;
};
type TopicPartitions = {
  topic: string;
  partitions: number[];
};
type Transaction = Sender & {
  sendOffsets(offsets: Offsets & {
    consumerGroupId: string;
  }): Promise<void>;
  commit(): Promise<void>;
  abort(): Promise<void>;
  isActive(): boolean;
};
type Unchecked = any;
type ValueOf<T> = T[keyof T];
declare const all: typeof api;
type logCreator = (level: logLevel) => (entry: LogEntry) => void;
declare enum logLevel {
  NOTHING = 0,
  ERROR = 1,
  WARN = 2,
  INFO = 4,
  DEBUG = 5
}
export type { Acl };
export type { AclEntry };
export type { AclFilter };
export { AclOperationTypes };
export { AclPermissionTypes };
export type { AclResource };
export { AclResourceTypes };
export type { Admin };
export type { AdminConfig };
export type { AdminEvents };
export type { ApiVersions };
export type { Assigner };
export { AssignerProtocol };
export type { Assignment };
export type { AuthenticationProviderArgs };
export type { Authenticator };
export type { Batch };
export type { Broker };
export type { BrokerMetadata };
export type { BrokersFunction };
export type { ClientEventNames };
export type { Cluster };
export { CompressionCodecs };
export { CompressionTypes };
export type { ConfigEntries };
export { ConfigResourceTypes };
export { ConfigSource };
export type { ConfigSynonyms };
export type { ConnectEvent };
export type { Consumer };
export type { ConsumerCommitOffsetsEvent };
export type { ConsumerConfig };
export type { ConsumerCrashEvent };
export type { ConsumerEachBatchPayload };
export type { ConsumerEachMessagePayload };
export type { ConsumerEndBatchProcessEvent };
export type { ConsumerEvents };
export type { ConsumerFetchEvent };
export type { ConsumerFetchStartEvent };
export type { ConsumerGroup };
export type { ConsumerGroupJoinEvent };
export type { ConsumerGroupState };
export type { ConsumerHeartbeatEvent };
export type { ConsumerRebalancingEvent };
export type { ConsumerReceivedUnsubcribedTopicsEvent };
export type { ConsumerRunConfig };
export type { ConsumerStartBatchProcessEvent };
export type { ConsumerSubscribeTopic };
export type { ConsumerSubscribeTopics };
export type { CoordinatorMetadata };
export type { DefaultPartitioner };
export type { DeleteAclFilterResponses };
export type { DeleteAclResponse };
export type { DeleteGroupsResult };
export type { DescribeAclResource };
export type { DescribeAclResponse };
export type { DescribeConfigResponse };
export type { DisconnectEvent };
export type { EachBatchHandler };
export type { EachBatchPayload };
export type { EachMessageHandler };
export type { EachMessagePayload };
export type { ErrorFields };
export type { EventSource };
export type { EventsByName };
export type { FetchOffsetsPartition };
export type { GroupDescription };
export type { GroupDescriptions };
export type { GroupMember };
export type { GroupMemberAssignment };
export type { GroupOverview };
export type { GroupState };
export type { IBatchProcessEvent };
export type { ICustomPartitioner };
export type { IHeaders };
export type { IMemberAssignment };
export type { IResourceConfig };
export type { IResourceConfigEntry };
export type { ISerializer };
export type { ISocketFactory };
export type { ISocketFactoryArgs };
export type { ITopicConfig };
export type { ITopicMetadata };
export type { ITopicPartitionConfig };
export type { InstrumentationEvent };
export { Kafka };
export type { KafkaConfig };
export { KafkaJSAggregateError };
export { KafkaJSAlterPartitionReassignmentsError };
export { KafkaJSBrokerNotFound };
export { KafkaJSConnectionClosedError };
export { KafkaJSConnectionError };
export type { KafkaJSConnectionErrorMetadata };
export { KafkaJSCreateTopicError };
export { KafkaJSDeleteGroupsError };
export type { KafkaJSDeleteGroupsErrorGroups };
export { KafkaJSDeleteTopicRecordsError };
export type { KafkaJSDeleteTopicRecordsErrorPartition };
export type { KafkaJSDeleteTopicRecordsErrorTopic };
export { KafkaJSError };
export type { KafkaJSErrorMetadata };
export { KafkaJSFetcherRebalanceError };
export { KafkaJSGroupCoordinatorNotFound };
export { KafkaJSInvalidLongError };
export { KafkaJSInvalidVarIntError };
export { KafkaJSInvariantViolation };
export { KafkaJSLockTimeout };
export { KafkaJSMemberIdRequired };
export { KafkaJSMetadataNotLoaded };
export { KafkaJSNoBrokerAvailableError };
export { KafkaJSNonRetriableError };
export { KafkaJSNotImplemented };
export { KafkaJSNumberOfRetriesExceeded };
export type { KafkaJSNumberOfRetriesExceededMetadata };
export { KafkaJSOffsetOutOfRange };
export type { KafkaJSOffsetOutOfRangeMetadata };
export { KafkaJSPartialMessageError };
export { KafkaJSProtocolError };
export { KafkaJSRequestTimeoutError };
export type { KafkaJSRequestTimeoutErrorMetadata };
export { KafkaJSSASLAuthenticationError };
export { KafkaJSServerDoesNotSupportApiKey };
export type { KafkaJSServerDoesNotSupportApiKeyMetadata };
export { KafkaJSStaleTopicMetadataAssignment };
export type { KafkaJSStaleTopicMetadataAssignmentMetadata };
export { KafkaJSTimeout };
export { KafkaJSTopicMetadataNotLoaded };
export type { KafkaJSTopicMetadataNotLoadedMetadata };
export { KafkaJSUnsupportedMagicByteInMessageSet };
export type { KafkaMessage };
export type { LegacyPartitioner };
export type { ListPartitionReassignmentsResponse };
export type { LogEntry };
export type { Logger };
export type { LoggerEntryContent };
export type { MatchingAcl };
export type { Mechanism };
export type { MemberAssignment };
export type { MemberDescription };
export type { MemberMetadata };
export type { Message };
export type { MessageFields };
export type { MessageSetEntry };
export type { OauthbearerProviderResponse };
export type { Offsets };
export type { OffsetsByTopicPartition };
export type { OngoingPartitionReassignment };
export type { OngoingTopicReassignment };
export type { PartitionAssigner };
export { PartitionAssigners };
export type { PartitionMetadata };
export type { PartitionOffset };
export type { PartitionReassignment };
export type { PartitionerArgs };
export { Partitioners };
export type { PasswordLogin };
export type { Producer };
export type { ProducerBatch };
export type { ProducerConfig };
export type { ProducerEvents };
export type { ProducerRecord };
export type { RecordBatchEntry };
export type { RecordMetadata };
export type { RemoveInstrumentationEventListener };
export type { ReplicaAssignment };
export type { RequestEvent };
export type { RequestQueueSizeEvent };
export type { RequestTimeoutEvent };
export type { ResourceConfigQuery };
export { ResourcePatternTypes };
export type { RetryOptions };
export type { SASLMechanism };
export type { SASLOptions };
export type { SaslAuthenticateArgs };
export type { SaslAuthenticationRequest };
export type { SaslAuthenticationResponse };
export type { SeekEntry };
export type { Sender };
export type { TopicMessages };
export type { TopicOffsets };
export type { TopicPartition };
export type { TopicPartitionOffset };
export type { TopicPartitionOffsetAndMetadata };
export type { TopicPartitions };
export type { Transaction };
export type { Unchecked };
export type { ValueOf };
export { all as default };
export type { logCreator };
export { logLevel };
