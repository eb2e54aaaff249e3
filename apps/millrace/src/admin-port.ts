/** What the tools need of a cluster. connect-admin.ts implements it with the admin client; tests use fake-admin.ts. */
import type { Admin } from '@millrace/admin';

export interface TopicPartition {
  topic: string;
  partition: number;
}

export interface ClusterNode {
  id: number;
  host: string;
  port: number;
  rack: string | null;
  isFenced: boolean;
}

export interface NewTopic {
  name: string;
  /** Default: as the broker is configured. */
  partitions?: number;
  replicationFactor?: number;
  /** The broker IDs of each partition, instead of the two counts. */
  assignments?: readonly (readonly number[])[];
  configs: Readonly<Record<string, string>>;
}

export interface TopicListing {
  name: string;
  topicId: string;
  isInternal: boolean;
}

export interface PartitionDescription {
  partition: number;
  /** Null if there is none. */
  leader: number | null;
  replicas: readonly number[];
  isr: readonly number[];
  /** Null if the broker does not report it. */
  elr: readonly number[] | null;
  lastKnownElr: readonly number[] | null;
}

export interface TopicDescription extends TopicListing {
  partitions: readonly PartitionDescription[];
}

export type ConfigResourceType = 'topic' | 'broker' | 'group' | 'client-metrics' | 'broker-logger';

export interface ConfigResource {
  type: ConfigResourceType;
  /** Empty for the defaults of all brokers. */
  name: string;
}

export interface ConfigEntry {
  name: string;
  value: string | null;
  /** `DYNAMIC_TOPIC_CONFIG`, `DEFAULT_CONFIG`, … */
  source: string;
  isSensitive: boolean;
  synonyms: readonly { name: string; value: string | null; source: string }[];
}

export interface ConfigChange {
  name: string;
  /** Null deletes the setting. */
  value: string | null;
}

export type QuotaEntityType = 'user' | 'client-id' | 'ip';

/** Null means the default of the type. */
export type QuotaEntity = Readonly<Partial<Record<QuotaEntityType, string | null>>>;

export type ScramMechanism = 'SCRAM-SHA-256' | 'SCRAM-SHA-512';

export interface CredentialChange {
  user: string;
  mechanism: ScramMechanism;
  /** Leave it out to remove the credential. */
  password?: string;
  iterations?: number;
}

export interface GroupListing {
  groupId: string;
  /** `Stable`, `Empty`, … */
  state: string;
  /** `Classic`, `Consumer`, … */
  type: string;
  /** `consumer` for consumer groups. */
  protocolType: string;
}

export interface GroupMember {
  memberId: string;
  groupInstanceId: string | null;
  clientId: string;
  host: string;
  assignment: readonly TopicPartition[];
  /** Null in a classic group, which has no epochs and no target assignment. */
  epoch: number | null;
  targetAssignment: readonly TopicPartition[] | null;
  /** False for a member that still uses the classic protocol in a group of KIP-848. */
  upgraded: boolean | null;
}

export interface GroupDescription {
  groupId: string;
  state: string;
  /** The assignor. */
  protocol: string;
  coordinator: { id: number; host: string; port: number };
  epoch: number | null;
  targetAssignmentEpoch: number | null;
  members: readonly GroupMember[];
}

export interface CommittedOffset extends TopicPartition {
  offset: number;
  leaderEpoch: number | null;
}

/** Which offset of a partition: a name as in Kafka's tool, or milliseconds since the epoch. */
export type OffsetTime = 'latest' | 'earliest' | 'max-timestamp' | 'earliest-local' | 'latest-tiered' | 'earliest-pending-upload' | number;

export interface OffsetResponse extends TopicPartition {
  /** -1 if there is none. */
  offset: number;
  /** Why the offset is not known. */
  error: Error | null;
}

export interface ApiVersionRange {
  apiKey: number;
  minVersion: number;
  maxVersion: number;
}

export interface PartitionResult extends TopicPartition {
  error: Error | null;
}

/** Calls about replicas, transactions, the quorum, features, share groups and streams groups, as the admin client has them. */
export type ClusterCalls = Pick<
  Admin,
  | 'deleteRecords'
  | 'electLeaders'
  | 'alterPartitionReassignments'
  | 'listPartitionReassignments'
  | 'describeLogDirs'
  | 'alterReplicaLogDirs'
  | 'describeMetadataQuorum'
  | 'addRaftVoter'
  | 'removeRaftVoter'
  | 'unregisterBroker'
  | 'unregisterController'
  | 'describeProducers'
  | 'listTransactions'
  | 'describeTransactions'
  | 'abortTransaction'
  | 'fenceProducer'
  | 'describeFeatures'
  | 'updateFeatures'
  | 'describeStreamsGroups'
  | 'describeShareGroups'
  | 'listShareGroupOffsets'
  | 'alterShareGroupOffsets'
  | 'deleteShareGroupOffsets'
  | 'removeMembersFromConsumerGroup'
  | 'createAcls'
  | 'describeAcls'
  | 'deleteAcls'
  | 'createDelegationToken'
  | 'renewDelegationToken'
  | 'expireDelegationToken'
  | 'describeDelegationTokens'
>;

export interface AdminPort extends ClusterCalls {
  createTopic(topic: NewTopic): Promise<void>;
  listTopics(): Promise<TopicListing[]>;
  describeTopics(names: readonly string[]): Promise<TopicDescription[]>;
  deleteTopics(names: readonly string[]): Promise<void>;
  createPartitions(topic: string, totalCount: number, assignments: readonly (readonly number[])[] | null): Promise<void>;
  describeCluster(options?: { includeFencedBrokers?: boolean }): Promise<{ clusterId: string; controllerId: number; nodes: ClusterNode[] }>;
  describeConfigs(resource: ConfigResource): Promise<ConfigEntry[]>;
  /** Names of the resources of this type that have settings. */
  configResourceNames(type: ConfigResourceType): Promise<string[]>;
  alterConfigs(resource: ConfigResource, changes: readonly ConfigChange[]): Promise<void>;
  /** For entities that have exactly these parts. A part without a name matches any name. */
  describeQuotas(
    parts: readonly { type: QuotaEntityType; name?: string | null }[],
  ): Promise<{ entity: QuotaEntity; quotas: ReadonlyMap<string, number> }[]>;
  /** Null removes a quota. */
  alterQuotas(entity: QuotaEntity, quotas: Readonly<Record<string, number | null>>): Promise<void>;
  /** Null means all users. Users without credentials are left out. */
  describeCredentials(
    users: readonly string[] | null,
  ): Promise<{ user: string; credentials: readonly { mechanism: string; iterations: number }[] }[]>;
  alterCredentials(changes: readonly CredentialChange[]): Promise<void>;
  listGroups(filter: { states?: readonly string[]; types?: readonly string[] }): Promise<GroupListing[]>;
  /** A group that does not exist has the state `Dead`. */
  describeGroups(groupIds: readonly string[]): Promise<GroupDescription[]>;
  deleteGroup(groupId: string): Promise<void>;
  committedOffsets(groupId: string): Promise<CommittedOffset[]>;
  commitOffsets(groupId: string, offsets: readonly (TopicPartition & { offset: number })[]): Promise<void>;
  deleteOffsets(groupId: string, partitions: readonly TopicPartition[]): Promise<PartitionResult[]>;
  listOffsets(partitions: readonly TopicPartition[], time: OffsetTime): Promise<OffsetResponse[]>;
  apiVersions(nodeId: number): Promise<ApiVersionRange[]>;
  close(): Promise<void>;
}
