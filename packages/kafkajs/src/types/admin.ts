/** The admin client, its arguments and its results. */
import type {
  AclOperationTypes,
  AclPermissionTypes,
  AclResourceTypes,
  ConfigResourceTypes,
  ConfigSource,
  ResourcePatternTypes,
} from '../constants.js';
import type { KafkaJSProtocolError } from '../errors.js';
import type { Logger, RetryOptions, Unchecked } from './client.js';
import type { PartitionMetadata, PartitionOffset, TopicPartitions } from './cluster.js';
import type { AdminEvents, EventSource } from './events.js';

export interface AdminConfig {
  retry?: RetryOptions;
}

export type Admin = EventSource<AdminEvents> & {
  connect(): Promise<void>;
  disconnect(): Promise<void>;
  logger(): Logger;
  describeCluster(): Promise<{ clusterId: string; controller: number | null; brokers: { nodeId: number; host: string; port: number }[] }>;

  listTopics(): Promise<string[]>;
  /** Without topics, it returns all. */
  fetchTopicMetadata(options?: { topics: string[] }): Promise<{ topics: ITopicMetadata[] }>;
  /** Resolves with false if a topic exists already. */
  createTopics(options: { topics: ITopicConfig[]; waitForLeaders?: boolean; validateOnly?: boolean; timeout?: number }): Promise<boolean>;
  /** Resolves with undefined, as in kafkajs, whose type this is. */
  createPartitions(options: { topicPartitions: ITopicPartitionConfig[]; validateOnly?: boolean; timeout?: number }): Promise<boolean>;
  deleteTopics(options: { topics: string[]; timeout?: number }): Promise<void>;
  /** Deletes the records before each offset; all of them for '-1'. */
  deleteTopicRecords(options: { topic: string; partitions: SeekEntry[] }): Promise<void>;

  fetchTopicOffsets(topic: string): Promise<(SeekEntry & { high: string; low: string })[]>;
  fetchTopicOffsetsByTimestamp(topic: string, timestamp?: number): Promise<SeekEntry[]>;
  /** `resolveOffsets` replaces '-1' and '-2' by the end and the start of the partition, and commits that. */
  fetchOffsets(options: {
    groupId: string;
    topics?: string[];
    resolveOffsets?: boolean;
  }): Promise<{ topic: string; partitions: FetchOffsetsPartition[] }[]>;
  /** The group must have no members. */
  setOffsets(options: { groupId: string; topic: string; partitions: SeekEntry[] }): Promise<void>;
  resetOffsets(options: { groupId: string; topic: string; earliest?: boolean }): Promise<void>;

  listGroups(): Promise<{ groups: GroupOverview[] }>;
  describeGroups(groupIds: string[]): Promise<GroupDescriptions>;
  deleteGroups(groupIds: string[]): Promise<DeleteGroupsResult[]>;

  describeConfigs(options: { resources: ResourceConfigQuery[]; includeSynonyms?: boolean }): Promise<DescribeConfigResponse>;
  /** Replaces all settings of each resource: those that are left out get their defaults. */
  alterConfigs(options: { resources: IResourceConfig[]; validateOnly?: boolean }): Promise<Unchecked>;

  createAcls(options: { acl: AclEntry[] }): Promise<boolean>;
  describeAcls(filter: AclFilter): Promise<DescribeAclResponse>;
  deleteAcls(options: { filters: AclFilter[] }): Promise<DeleteAclResponse>;

  alterPartitionReassignments(options: { topics: PartitionReassignment[]; timeout?: number }): Promise<void>;
  listPartitionReassignments(options: { topics?: TopicPartitions[]; timeout?: number }): Promise<ListPartitionReassignmentsResponse>;
};

export interface ITopicConfig {
  topic: string;
  numPartitions?: number;
  replicationFactor?: number;
  replicaAssignment?: ReplicaAssignment[];
  configEntries?: IResourceConfigEntry[];
}
export interface ITopicPartitionConfig {
  topic: string;
  count: number;
  assignments?: number[][];
}
export interface ITopicMetadata {
  name: string;
  partitions: PartitionMetadata[];
}
export type SeekEntry = PartitionOffset;
export type FetchOffsetsPartition = PartitionOffset & { metadata: string | null };

export type ConsumerGroupState = 'Empty' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable' | 'Dead' | 'Unknown';
export type GroupOverview = { groupId: string; protocolType: string };
export type GroupDescription = GroupOverview & { state: ConsumerGroupState; protocol: string; members: MemberDescription[] };
export type GroupDescriptions = { groups: GroupDescription[] };
export type MemberDescription = {
  memberId: string;
  clientId: string;
  clientHost: string;
  memberMetadata: Buffer;
  memberAssignment: Buffer;
};
export type DeleteGroupsResult = { groupId: string; errorCode?: number; error?: KafkaJSProtocolError };

export interface ResourceConfigQuery {
  type: ConfigResourceTypes;
  name: string;
  configNames?: string[];
}
export interface IResourceConfig {
  type: ConfigResourceTypes;
  name: string;
  configEntries: IResourceConfigEntry[];
}
export interface IResourceConfigEntry {
  name: string;
  value: string;
}
export interface ConfigSynonyms {
  configName: string;
  configValue: string;
  configSource: ConfigSource;
}
export interface ConfigEntries extends ConfigSynonyms {
  isDefault: boolean;
  isSensitive: boolean;
  readOnly: boolean;
  configSynonyms: ConfigSynonyms[];
}
export interface DescribeConfigResponse {
  throttleTime: number;
  resources: {
    resourceType: ConfigResourceTypes;
    resourceName: string;
    errorCode: number;
    errorMessage: string;
    configEntries: ConfigEntries[];
  }[];
}

export interface Acl {
  principal: string;
  host: string;
  operation: AclOperationTypes;
  permissionType: AclPermissionTypes;
}
export interface AclResource {
  resourceType: AclResourceTypes;
  resourceName: string;
  resourcePatternType: ResourcePatternTypes;
}
export type AclEntry = Acl & AclResource;
/** A name that is left out matches all. */
export interface AclFilter extends Omit<AclEntry, 'resourceName' | 'principal' | 'host'> {
  resourceName?: string;
  principal?: string;
  host?: string;
}
export interface ErrorFields {
  errorCode: number;
  errorMessage?: string;
}
export type DescribeAclResource = AclResource & { acls: Acl[] };
export interface DescribeAclResponse extends ErrorFields {
  throttleTime: number;
  resources: DescribeAclResource[];
}
export interface MatchingAcl extends AclEntry, ErrorFields {}
export interface DeleteAclFilterResponses extends ErrorFields {
  matchingAcls: MatchingAcl[];
}
export interface DeleteAclResponse {
  throttleTime: number;
  filterResponses: DeleteAclFilterResponses[];
}

export interface ReplicaAssignment {
  partition: number;
  replicas: number[];
}
export interface PartitionReassignment {
  topic: string;
  partitionAssignment: ReplicaAssignment[];
}
export interface ListPartitionReassignmentsResponse {
  topics: OngoingTopicReassignment[];
}
/** kafkajs declares `topic` and `partitionIndex`, but returns `name` and `partition`. Both are here. */
export interface OngoingTopicReassignment {
  topic: string;
  name?: string;
  partitions: OngoingPartitionReassignment[];
}
export interface OngoingPartitionReassignment {
  partitionIndex: number;
  partition?: number;
  replicas: number[];
  addingReplicas?: number[];
  removingReplicas?: number[];
}
