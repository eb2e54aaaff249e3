/** The admin client. Each call checks its arguments here and does its work in a file of its own. */
import { numberOption, type OptionTable } from '@millrace/config/options';
import {
  ClientMetrics,
  clientOptionTable,
  clientSettings,
  NetworkClient,
  type ClientEvent,
  type ClientEvents,
  type ClientOptions,
  type CommittedOffset,
  type ControllerOptions,
  type Health,
  type HealthOptions,
  type OffsetResponse,
  type OffsetToCommit,
  type SignalOptions,
  type TopicPartition,
  type VersionRange,
} from '@millrace/network-client';
import { abortable, checkHealth, checkSharedOptions } from '@millrace/network-client';
import { createAcls, deleteAcls, describeAcls, type Acl, type AclFilter, type DeletedAcls } from './acls.js';
import type { AdminContext, ItemResult, QuotaOptions } from './admin-context.js';
import { alterReplicaLogDirs, type ReplicaMove } from './alter-replica-log-dirs.js';
import { alterConfigs, type ConfigChanges } from './alter-configs.js';
import { ensureChanged } from './change-error.js';
import * as check from './check-arguments.js';
import type { ConfigResource, ConfigResourceType } from './config-resource.js';
import { listConsumerGroupOffsets, alterConsumerGroupOffsets, deleteConsumerGroupOffsets } from './consumer-group-offsets.js';
import {
  alterClientQuotas,
  describeClientQuotas,
  type EntityQuotas,
  type QuotaChanges,
  type QuotaEntity,
  type QuotaFilter,
} from './client-quotas.js';
import { createPartitions, type NewPartitions } from './create-partitions.js';
import { createTopics, type NewTopic, type CreatedTopic } from './create-topics.js';
import {
  createDelegationToken,
  type DelegationToken,
  describeDelegationTokens,
  expireDelegationToken,
  type NewDelegationToken,
  renewDelegationToken,
} from './delegation-tokens.js';
import { deleteConsumerGroups } from './delete-consumer-groups.js';
import { deleteRecords, type RecordsToDelete, type DeletedRecords } from './delete-records.js';
import { deleteTopics, type DeletedTopic } from './delete-topics.js';
import { describeCluster, type ClusterDescription } from './describe-cluster.js';
import { describeConfigs, type ConfigQuestion, type ConfigDescription } from './describe-configs.js';
import { describeConsumerGroups, type GroupDescription } from './describe-consumer-groups.js';
import { describeLogDirs, type LogDirDescription } from './describe-log-dirs.js';
import { describeMetadataQuorum, type QuorumDescription } from './describe-metadata-quorum.js';
import { describeProducers, type PartitionProducers } from './describe-producers.js';
import { describeTopics, listTopics, type TopicDescription, type TopicListing } from './describe-topics.js';
import { ensureTopics } from './ensure-topics.js';
import { electLeaders, type ElectionResult, type ElectionType } from './elect-leaders.js';
import { apiVersions, describeFeatures, updateFeatures, type FeatureMetadata, type FeatureUpdate } from './features.js';
import { listConfigResources } from './list-config-resources.js';
import { listConsumerGroups, listGroups, type GroupFilter, type GroupListing } from './list-groups.js';
import { listOffsets, type OffsetSpec } from './list-offsets.js';
import {
  alterPartitionReassignments,
  listPartitionReassignments,
  type NewReassignment,
  type PartitionReassignment,
} from './partition-reassignments.js';
import { addRaftVoter, removeRaftVoter, type RaftVoterEndpoint } from './raft-voters.js';
import { removeMembersFromConsumerGroup, type MemberToRemove, type RemovedMember } from './remove-members.js';
import {
  alterUserScramCredentials,
  describeUserScramCredentials,
  type ScramChange,
  type UserScramCredentials,
} from './scram-credentials.js';
import {
  alterShareGroupOffsets,
  deleteShareGroupOffsets,
  describeShareGroups,
  listShareGroupOffsets,
  type ShareGroupDescription,
  type ShareGroupOffset,
} from './share-groups.js';
import { describeStreamsGroups, type StreamsGroupDescription } from './streams-groups.js';
import {
  abortTransaction,
  describeTransactions,
  fenceProducer,
  listTransactions,
  type HangingTransaction,
  type TransactionDescription,
  type TransactionFilter,
  type TransactionListing,
} from './transactions.js';
import { unregisterBroker, unregisterController } from './unregister-nodes.js';

export interface AdminOptions extends ClientOptions, ControllerOptions {
  /** The timeout of a call, including its retries. Default: 60000 ms. */
  defaultApiTimeoutMs?: number | undefined;
}

export const adminOptionTable: OptionTable<AdminOptions> = {
  ...clientOptionTable,
  bootstrapControllers: { type: 'string | string[]' },
  defaultApiTimeoutMs: { type: 'number', default: 60_000, min: 1 },
};

/** Requests that may be in flight to one broker at a time. */
const MAX_IN_FLIGHT_REQUESTS = 20;

/**
 * Creates, changes and describes topics, configs, groups, offsets, quotas, users and the cluster.
 *
 * Calls about several items return a result for each of them, with `error: KafkaError | null`. If an item of a change fails, the call
 * rejects with a ChangeError that has these results, unless `validateOnly` is set. A failure of the whole call rejects too:
 * with a TypeError or RangeError for a wrong argument, before anything is sent; with a KafkaError when a broker refused; with a
 * NetworkError when no broker could be reached for `defaultApiTimeoutMs`. The last argument of each call takes a `signal`. After it,
 * nothing more is sent, but the cluster may carry out what it has got.
 */
export class Admin {
  readonly #context: AdminContext;
  readonly #metrics: ClientMetrics;

  /** Connects on first use. @throws TypeError or RangeError naming the option that is wrong */
  constructor(options: AdminOptions) {
    checkSharedOptions('new Admin()', options, adminOptionTable);
    const client = new NetworkClient(clientSettings(options, 'millrace-admin'), MAX_IN_FLIGHT_REQUESTS);
    this.#metrics = new ClientMetrics(client, 'admin');
    this.#metrics.add('admin-client-metrics', client.traffic.readings);
    this.#context = { client, timeoutMs: numberOption(adminOptionTable, options, 'defaultApiTimeoutMs') };
  }

  /**
   * Creates topics. Resolves when the controller has created them; brokers may need a moment longer to know them.
   * `validateOnly` checks without creating. The result of an existing topic has the error TOPIC_ALREADY_EXISTS, which does not reject.
   * If the quota for changes is used up, waits and tries again, unless `retryOnQuotaViolation` is false.
   */
  async createTopics(
    topics: readonly NewTopic[],
    options?: SignalOptions & QuotaOptions & { validateOnly?: boolean },
  ): Promise<CreatedTopic[]> {
    check.newTopics('createTopics: topics', topics);
    check.switches('validateOnly', 'retryOnQuotaViolation')('createTopics: options', options);
    return this.#change(options, (context) => createTopics(context, topics, options));
  }

  /**
   * Creates those of the topics that do not exist. An existing topic is never changed.
   * @throws ChangeError if a topic could not be created, or exists with fewer partitions or with another default for one of the configs.
   * A value that was set on the topic is accepted. The other topics are created.
   */
  async ensureTopics(topics: readonly NewTopic[], options?: SignalOptions & QuotaOptions): Promise<void> {
    check.newTopics('ensureTopics: topics', topics);
    check.switches('retryOnQuotaViolation')('ensureTopics: options', options);
    await this.#change(options, (context) => ensureTopics(context, topics, options));
  }

  /** Deletes topics, each given by its name or as `{ topicId }`. */
  async deleteTopics(
    topics: readonly (string | { readonly topicId: string })[],
    options?: SignalOptions & QuotaOptions,
  ): Promise<DeletedTopic[]> {
    check.topicsToDelete('deleteTopics: topics', topics);
    check.switches('retryOnQuotaViolation')('deleteTopics: options', options);
    return this.#change(options, (context) => deleteTopics(context, topics, options));
  }

  /** Returns the names and ids of all topics, sorted by name. `includeInternal` adds those such as `__consumer_offsets`. */
  async listTopics(options?: SignalOptions & { includeInternal?: boolean }): Promise<TopicListing[]> {
    check.switches('includeInternal')('listTopics: options', options);
    return this.#call(options, (context) => listTopics(context, options));
  }

  /** Returns partitions, leaders and replicas of these topics, or of all topics for null. Creates no topic. */
  async describeTopics(topics: readonly string[] | null, options?: SignalOptions): Promise<TopicDescription[]> {
    check.topicNames('describeTopics: topics', topics);
    check.signalOption('describeTopics: options', options);
    return this.#call(options, (context) => describeTopics(context, topics));
  }

  /** Adds partitions until a topic has `totalCount` of them. `validateOnly` checks without adding. */
  async createPartitions(
    topics: readonly NewPartitions[],
    options?: SignalOptions & QuotaOptions & { validateOnly?: boolean },
  ): Promise<(ItemResult & { readonly topic: string })[]> {
    check.newPartitions('createPartitions: topics', topics);
    check.switches('validateOnly', 'retryOnQuotaViolation')('createPartitions: options', options);
    return this.#change(options, (context) => createPartitions(context, topics, options));
  }

  /** Deletes the records of partitions before `beforeOffset`; -1 stands for the high watermark, which deletes all. */
  async deleteRecords(records: readonly RecordsToDelete[], options?: SignalOptions): Promise<DeletedRecords[]> {
    check.recordsToDelete('deleteRecords: records', records);
    check.signalOption('deleteRecords: options', options);
    return this.#change(options, (context) => deleteRecords(context, records));
  }

  /** Returns the configs of topics, brokers, groups and others, all or those in `names`. */
  async describeConfigs(
    resources: readonly ConfigQuestion[],
    options?: SignalOptions & { includeSynonyms?: boolean; includeDocumentation?: boolean },
  ): Promise<ConfigDescription[]> {
    check.configQuestions('describeConfigs: resources', resources);
    check.switches('includeSynonyms', 'includeDocumentation')('describeConfigs: options', options);
    return this.#call(options, (context) => describeConfigs(context, resources, options));
  }

  /** Changes configs and keeps those that are not named (KIP-339). `validateOnly` checks without changing. */
  async alterConfigs(
    resources: readonly ConfigChanges[],
    options?: SignalOptions & { validateOnly?: boolean },
  ): Promise<(ConfigResource & ItemResult)[]> {
    check.configChanges('alterConfigs: resources', resources);
    check.switches('validateOnly')('alterConfigs: options', options);
    return this.#change(options, (context) => alterConfigs(context, resources, options));
  }

  /** Returns everything that has configs, or only resources of these types (KIP-1142). */
  async listConfigResources(types?: readonly ConfigResourceType[], options?: SignalOptions): Promise<ConfigResource[]> {
    check.optional(check.resourceTypes)('listConfigResources: types', types);
    check.signalOption('listConfigResources: options', options);
    return this.#call(options, (context) => listConfigResources(context, types));
  }

  /** Returns the quotas whose entity matches all filters, and with `strict: false` also those of entities with further parts. */
  async describeClientQuotas(filters: readonly QuotaFilter[], options?: SignalOptions & { strict?: boolean }): Promise<EntityQuotas[]> {
    check.quotaFilters('describeClientQuotas: filters', filters);
    check.switches('strict')('describeClientQuotas: options', options);
    return this.#call(options, (context) => describeClientQuotas(context, filters, options));
  }

  /** Sets quotas of users, client ids and addresses, and removes those that are null. `validateOnly` checks without changing. */
  async alterClientQuotas(
    changes: readonly QuotaChanges[],
    options?: SignalOptions & { validateOnly?: boolean },
  ): Promise<({ readonly entity: QuotaEntity } & ItemResult)[]> {
    check.quotaChanges('alterClientQuotas: changes', changes);
    check.switches('validateOnly')('alterClientQuotas: options', options);
    return this.#change(options, (context) => alterClientQuotas(context, changes, options));
  }

  /** Returns the mechanisms and iterations of these users' SCRAM credentials, or of all users for null. */
  async describeUserScramCredentials(users: readonly string[] | null, options?: SignalOptions): Promise<UserScramCredentials[]> {
    check.userNames('describeUserScramCredentials: users', users);
    check.signalOption('describeUserScramCredentials: options', options);
    return this.#call(options, (context) => describeUserScramCredentials(context, users));
  }

  /** Sets SCRAM credentials of users, and removes those without a `password`. The password itself is never sent. */
  async alterUserScramCredentials(
    changes: readonly ScramChange[],
    options?: SignalOptions,
  ): Promise<({ readonly user: string } & ItemResult)[]> {
    check.scramChanges('alterUserScramCredentials: changes', changes);
    check.signalOption('alterUserScramCredentials: options', options);
    return this.#change(options, (context) => alterUserScramCredentials(context, changes));
  }

  /** Returns the ACLs that match, or all. */
  async describeAcls(filter?: AclFilter, options?: SignalOptions): Promise<Acl[]> {
    check.optional(check.aclFilter)('describeAcls: filter', filter);
    check.signalOption('describeAcls: options', options);
    return this.#call(options, (context) => describeAcls(context, filter));
  }

  /** Creates ACLs. Those that exist already are left as they are. */
  async createAcls(acls: readonly Acl[], options?: SignalOptions): Promise<(Acl & ItemResult)[]> {
    check.acls('createAcls: acls', acls);
    check.signalOption('createAcls: options', options);
    return this.#change(options, (context) => createAcls(context, acls));
  }

  /** Deletes the ACLs that match any of the filters, and returns them. An empty filter matches all. */
  async deleteAcls(filters: readonly AclFilter[], options?: SignalOptions): Promise<DeletedAcls[]> {
    check.aclFilters('deleteAcls: filters', filters);
    check.signalOption('deleteAcls: options', options);
    return this.#change(options, (context) => deleteAcls(context, filters));
  }

  /** Creates a delegation token, with which workers log in instead of the password of its owner. */
  async createDelegationToken(token: NewDelegationToken = {}, options?: SignalOptions): Promise<DelegationToken> {
    check.delegationToken('createDelegationToken: token', token);
    check.signalOption('createDelegationToken: options', options);
    return this.#call(options, (context) => createDelegationToken(context, token));
  }

  /** Extends the life of a token, by default by `delegation.token.expiry.time.ms`. Returns when it expires, in milliseconds since 1970. */
  async renewDelegationToken(hmac: string, renewPeriodMs?: number, options?: SignalOptions): Promise<number> {
    check.text('renewDelegationToken: hmac', hmac);
    check.optional(check.integer)('renewDelegationToken: renewPeriodMs', renewPeriodMs);
    check.signalOption('renewDelegationToken: options', options);
    return this.#call(options, (context) => renewDelegationToken(context, hmac, renewPeriodMs));
  }

  /** Ends a token after `expiryPeriodMs`, by default at once. Returns when it expires, in milliseconds since 1970. */
  async expireDelegationToken(hmac: string, expiryPeriodMs?: number, options?: SignalOptions): Promise<number> {
    check.text('expireDelegationToken: hmac', hmac);
    check.optional(check.integer)('expireDelegationToken: expiryPeriodMs', expiryPeriodMs);
    check.signalOption('expireDelegationToken: options', options);
    return this.#call(options, (context) => expireDelegationToken(context, hmac, expiryPeriodMs));
  }

  /** Returns the tokens that these users own or may renew, such as `User:alice`, or all for null, as far as this client may see them. */
  async describeDelegationTokens(owners: readonly string[] | null, options?: SignalOptions): Promise<DelegationToken[]> {
    check.principals('describeDelegationTokens: owners', owners);
    check.signalOption('describeDelegationTokens: options', options);
    return this.#call(options, (context) => describeDelegationTokens(context, owners));
  }

  /** Returns the cluster's id, its controller and its brokers. */
  async describeCluster(options?: SignalOptions & { includeFencedBrokers?: boolean }): Promise<ClusterDescription> {
    check.switches('includeFencedBrokers')('describeCluster: options', options);
    return this.#call(options, (context) => describeCluster(context, options));
  }

  /** Returns all groups, sorted by id, or only those in these states, of these types and protocol types, and of these coordinators. */
  async listGroups(
    options?: SignalOptions & GroupFilter & { protocolTypes?: readonly string[]; brokerIds?: readonly number[] },
  ): Promise<GroupListing[]> {
    check.groupFilter('listGroups: options', options);
    return this.#call(options, (context) => listGroups(context, options));
  }

  /** Returns the groups of consumers, sorted by id, or only those in these states and of these types. */
  async listConsumerGroups(options?: SignalOptions & GroupFilter): Promise<GroupListing[]> {
    check.consumerGroupFilter('listConsumerGroups: options', options);
    return this.#call(options, (context) => listConsumerGroups(context, options));
  }

  /** Returns the state, members and assignments of groups, classic ones and those of KIP-848. */
  async describeConsumerGroups(groupIds: readonly string[], options?: SignalOptions): Promise<GroupDescription[]> {
    check.groupIds('describeConsumerGroups: groupIds', groupIds);
    check.signalOption('describeConsumerGroups: options', options);
    return this.#call(options, (context) => describeConsumerGroups(context, groupIds));
  }

  /** Deletes groups with their committed offsets. A group that has members fails with NON_EMPTY_GROUP. */
  async deleteConsumerGroups(groupIds: readonly string[], options?: SignalOptions): Promise<(ItemResult & { readonly groupId: string })[]> {
    check.groupIds('deleteConsumerGroups: groupIds', groupIds);
    check.signalOption('deleteConsumerGroups: options', options);
    return this.#change(options, (context) => deleteConsumerGroups(context, groupIds));
  }

  /** Returns the committed offsets of these partitions, or of all partitions that have one. */
  async listConsumerGroupOffsets(
    groupId: string,
    partitions?: readonly TopicPartition[] | null,
    options?: SignalOptions,
  ): Promise<CommittedOffset[]> {
    check.groupId('listConsumerGroupOffsets: groupId', groupId);
    if (partitions !== null) check.optional(check.partitions)('listConsumerGroupOffsets: partitions', partitions);
    check.signalOption('listConsumerGroupOffsets: options', options);
    return this.#call(options, (context) => listConsumerGroupOffsets(context, groupId, partitions));
  }

  /** Sets committed offsets. The group must have no members, or the call rejects with UNKNOWN_MEMBER_ID. */
  async alterConsumerGroupOffsets(groupId: string, offsets: readonly OffsetToCommit[], options?: SignalOptions): Promise<void> {
    check.groupId('alterConsumerGroupOffsets: groupId', groupId);
    check.offsetsToCommit('alterConsumerGroupOffsets: offsets', offsets);
    check.signalOption('alterConsumerGroupOffsets: options', options);
    return this.#call(options, (context) => alterConsumerGroupOffsets(context, groupId, offsets));
  }

  /** Deletes committed offsets. A topic that the group is subscribed to fails with GROUP_SUBSCRIBED_TO_TOPIC. */
  async deleteConsumerGroupOffsets(
    groupId: string,
    partitions: readonly TopicPartition[],
    options?: SignalOptions,
  ): Promise<(TopicPartition & ItemResult)[]> {
    check.groupId('deleteConsumerGroupOffsets: groupId', groupId);
    check.partitions('deleteConsumerGroupOffsets: partitions', partitions);
    check.signalOption('deleteConsumerGroupOffsets: options', options);
    return this.#change(options, (context) => deleteConsumerGroupOffsets(context, groupId, partitions));
  }

  /** Returns the state, topology, members and tasks of streams groups. `listConsumerGroupOffsets` returns their offsets. */
  async describeStreamsGroups(groupIds: readonly string[], options?: SignalOptions): Promise<StreamsGroupDescription[]> {
    check.groupIds('describeStreamsGroups: groupIds', groupIds);
    check.signalOption('describeStreamsGroups: options', options);
    return this.#call(options, (context) => describeStreamsGroups(context, groupIds));
  }

  /** Returns the state, members and assignments of share groups. */
  async describeShareGroups(groupIds: readonly string[], options?: SignalOptions): Promise<ShareGroupDescription[]> {
    check.groupIds('describeShareGroups: groupIds', groupIds);
    check.signalOption('describeShareGroups: options', options);
    return this.#call(options, (context) => describeShareGroups(context, groupIds));
  }

  /** Returns where a share group is in these partitions, or in all of its partitions. */
  async listShareGroupOffsets(
    groupId: string,
    partitions?: readonly TopicPartition[] | null,
    options?: SignalOptions,
  ): Promise<ShareGroupOffset[]> {
    check.groupId('listShareGroupOffsets: groupId', groupId);
    if (partitions !== null) check.optional(check.partitions)('listShareGroupOffsets: partitions', partitions);
    check.signalOption('listShareGroupOffsets: options', options);
    return this.#call(options, (context) => listShareGroupOffsets(context, groupId, partitions));
  }

  /** Lets a share group continue at these offsets. It must have no members, or the call rejects with NON_EMPTY_GROUP. */
  async alterShareGroupOffsets(
    groupId: string,
    offsets: readonly (TopicPartition & { readonly offset: number })[],
    options?: SignalOptions,
  ): Promise<(TopicPartition & ItemResult)[]> {
    check.groupId('alterShareGroupOffsets: groupId', groupId);
    check.offsetsToCommit('alterShareGroupOffsets: offsets', offsets);
    check.signalOption('alterShareGroupOffsets: options', options);
    return this.#change(options, (context) => alterShareGroupOffsets(context, groupId, offsets));
  }

  /** A share group forgets these topics. It must have no members, or the call rejects with NON_EMPTY_GROUP. */
  async deleteShareGroupOffsets(
    groupId: string,
    topics: readonly string[],
    options?: SignalOptions,
  ): Promise<(ItemResult & { readonly topic: string })[]> {
    check.groupId('deleteShareGroupOffsets: groupId', groupId);
    check.topicList('deleteShareGroupOffsets: topics', topics);
    check.signalOption('deleteShareGroupOffsets: options', options);
    return this.#change(options, (context) => deleteShareGroupOffsets(context, groupId, topics));
  }

  /** Removes members from a classic group, which then rebalances. */
  async removeMembersFromConsumerGroup(
    groupId: string,
    members: readonly MemberToRemove[] | 'all',
    options?: SignalOptions,
  ): Promise<RemovedMember[]> {
    check.groupId('removeMembersFromConsumerGroup: groupId', groupId);
    check.membersToRemove('removeMembersFromConsumerGroup: members', members);
    check.signalOption('removeMembersFromConsumerGroup: options', options);
    return this.#change(options, (context) => removeMembersFromConsumerGroup(context, groupId, members));
  }

  /** Deletes share groups with their offsets. A group that has members fails with NON_EMPTY_GROUP. */
  async deleteShareGroups(groupIds: readonly string[], options?: SignalOptions): Promise<(ItemResult & { readonly groupId: string })[]> {
    check.groupIds('deleteShareGroups: groupIds', groupIds);
    check.signalOption('deleteShareGroups: options', options);
    return this.#change(options, (context) => deleteConsumerGroups(context, groupIds));
  }

  /**
   * Returns an offset for each question: where `at` is in the partition's log. `at` is a name such as 'earliest' or 'latest', or
   * `{ timestamp }` in milliseconds since the epoch for the first record that is at least as late. With `readCommitted`, 'latest'
   * is the last stable offset.
   */
  async listOffsets(
    questions: readonly (TopicPartition & { readonly at: OffsetSpec })[],
    options?: SignalOptions & { readCommitted?: boolean },
  ): Promise<OffsetResponse[]> {
    check.places('listOffsets: questions', questions);
    check.switches('readCommitted')('listOffsets: options', options);
    return this.#call(options, (context) => listOffsets(context, questions, options));
  }

  /**
   * Elects leaders of partitions, or with null of all partitions that need it. 'preferred' makes the first replica the leader. 'unclean' also
   * takes a replica that is not in sync if no other is left: the records that it lacks are lost. A partition that has the right leader already
   * has the error ELECTION_NOT_NEEDED, or is left out with null.
   */
  async electLeaders(type: ElectionType, partitions: readonly TopicPartition[] | null, options?: SignalOptions): Promise<ElectionResult[]> {
    check.electionType('electLeaders: type', type);
    check.partitionsOrAll('electLeaders: partitions', partitions);
    check.signalOption('electLeaders: options', options);
    return this.#change(options, (context) => electLeaders(context, type, partitions));
  }

  /**
   * Starts to move partitions to other brokers, or cancels that with `replicas: null`. It takes as long as the copying: follow it with
   * `listPartitionReassignments`.
   */
  async alterPartitionReassignments(
    reassignments: readonly NewReassignment[],
    options?: SignalOptions & { allowReplicationFactorChange?: boolean },
  ): Promise<(TopicPartition & ItemResult)[]> {
    check.reassignments('alterPartitionReassignments: reassignments', reassignments);
    check.switches('allowReplicationFactorChange')('alterPartitionReassignments: options', options);
    return this.#change(options, (context) => alterPartitionReassignments(context, reassignments, options));
  }

  /** Returns the reassignments in progress, of all partitions or of these. */
  async listPartitionReassignments(partitions?: readonly TopicPartition[], options?: SignalOptions): Promise<PartitionReassignment[]> {
    check.optional(check.partitions)('listPartitionReassignments: partitions', partitions);
    check.signalOption('listPartitionReassignments: options', options);
    return this.#call(options, (context) => listPartitionReassignments(context, partitions));
  }

  /**
   * Starts to move replicas to other log directories of their brokers. Follow it with `describeLogDirs`: the copy has `isFuture` until it
   * replaces the replica.
   */
  async alterReplicaLogDirs(moves: readonly ReplicaMove[], options?: SignalOptions): Promise<(ReplicaMove & ItemResult)[]> {
    check.replicaMoves('alterReplicaLogDirs: moves', moves);
    check.signalOption('alterReplicaLogDirs: options', options);
    return this.#change(options, (context) => alterReplicaLogDirs(context, moves));
  }

  /** Returns the log directories of these brokers (default: all) and the sizes in bytes of their replicas (default: all). */
  async describeLogDirs(
    nodeIds?: readonly number[],
    partitions?: readonly TopicPartition[],
    options?: SignalOptions,
  ): Promise<LogDirDescription[]> {
    check.optional(check.nodeIds)('describeLogDirs: nodeIds', nodeIds);
    check.optional(check.partitions)('describeLogDirs: partitions', partitions);
    check.signalOption('describeLogDirs: options', options);
    return this.#call(options, (context) => describeLogDirs(context, nodeIds, partitions));
  }

  /** Returns the idempotent and transactional producers that have written to partitions, as the leaders or the replicas on one broker know them. */
  async describeProducers(partitions: readonly TopicPartition[], nodeId?: number, options?: SignalOptions): Promise<PartitionProducers[]> {
    check.partitions('describeProducers: partitions', partitions);
    check.optional(check.integer)('describeProducers: nodeId', nodeId);
    check.signalOption('describeProducers: options', options);
    return this.#call(options, (context) => describeProducers(context, partitions, nodeId));
  }

  /** Lists transactional producers with the state of their last transaction. */
  async listTransactions(filter?: TransactionFilter, options?: SignalOptions): Promise<TransactionListing[]> {
    check.transactionFilter('listTransactions: filter', filter);
    check.signalOption('listTransactions: options', options);
    return this.#call(options, (context) => listTransactions(context, filter));
  }

  /** Describes the last transaction of each transactional ID. */
  async describeTransactions(transactionalIds: readonly string[], options?: SignalOptions): Promise<TransactionDescription[]> {
    check.transactionalIds('describeTransactions: transactionalIds', transactionalIds);
    check.signalOption('describeTransactions: options', options);
    return this.#call(options, (context) => describeTransactions(context, transactionalIds));
  }

  /**
   * Aborts a transaction in one partition, past its coordinator. Only for one that hangs: the coordinator no longer knows it, and it holds
   * up `read_committed` consumers. @throws KafkaError
   */
  async abortTransaction(transaction: HangingTransaction, options?: SignalOptions): Promise<void> {
    check.hangingTransaction('abortTransaction: transaction', transaction);
    check.signalOption('abortTransaction: options', options);
    return this.#call(options, (context) => abortTransaction(context, transaction));
  }

  /** Aborts the open transaction of a transactional ID, and fences its producer. @throws KafkaError */
  async fenceProducer(transactionalId: string, options?: SignalOptions): Promise<void> {
    check.transactionalId('fenceProducer: transactionalId', transactionalId);
    check.signalOption('fenceProducer: options', options);
    return this.#call(options, (context) => fenceProducer(context, transactionalId));
  }

  /** Returns the feature levels that one broker (default: any) supports, and those in force in the cluster. */
  async describeFeatures(nodeId?: number, options?: SignalOptions): Promise<FeatureMetadata> {
    check.optional(check.integer)('describeFeatures: nodeId', nodeId);
    check.signalOption('describeFeatures: options', options);
    return this.#call(options, (context) => describeFeatures(context, nodeId));
  }

  /** Changes the feature levels in force. `validateOnly` checks without changing. */
  async updateFeatures(
    updates: readonly FeatureUpdate[],
    options?: SignalOptions & { validateOnly?: boolean },
  ): Promise<(ItemResult & { readonly feature: string })[]> {
    check.featureUpdates('updateFeatures: updates', updates);
    check.switches('validateOnly')('updateFeatures: options', options);
    return this.#change(options, (context) => updateFeatures(context, updates, options));
  }

  /** Returns the leader, voters and observers of the KRaft quorum. */
  async describeMetadataQuorum(options?: SignalOptions): Promise<QuorumDescription> {
    check.signalOption('describeMetadataQuorum: options', options);
    return this.#call(options, (context) => describeMetadataQuorum(context));
  }

  /**
   * Adds a controller to the voters of the quorum, and resolves when the change is committed (KIP-853). The controller must run already, as an
   * observer. `clusterId` makes the call fail in any other cluster.
   */
  async addRaftVoter(
    voterId: number,
    voterDirectoryId: string,
    endpoints: readonly RaftVoterEndpoint[],
    options?: SignalOptions & { clusterId?: string },
  ): Promise<void> {
    check.integer('addRaftVoter: voterId', voterId);
    check.directoryId('addRaftVoter: voterDirectoryId', voterDirectoryId);
    check.endpoints('addRaftVoter: endpoints', endpoints);
    check.clusterIdOption('addRaftVoter: options', options);
    return this.#call(options, (context) => addRaftVoter(context, voterId, voterDirectoryId, endpoints, options));
  }

  /** Removes a controller from the voters of the quorum (KIP-853). Stop it afterwards. */
  async removeRaftVoter(voterId: number, voterDirectoryId: string, options?: SignalOptions & { clusterId?: string }): Promise<void> {
    check.integer('removeRaftVoter: voterId', voterId);
    check.directoryId('removeRaftVoter: voterDirectoryId', voterDirectoryId);
    check.clusterIdOption('removeRaftVoter: options', options);
    return this.#call(options, (context) => removeRaftVoter(context, voterId, voterDirectoryId, options));
  }

  /** Removes the registration of a broker that does not come back. Move its partitions away and stop it first. */
  async unregisterBroker(brokerId: number, options?: SignalOptions): Promise<void> {
    check.integer('unregisterBroker: brokerId', brokerId);
    check.signalOption('unregisterBroker: options', options);
    return this.#call(options, (context) => unregisterBroker(context, brokerId));
  }

  /** Removes the registration of a controller that does not come back. Needs metadata.version 4.4-IV2. */
  async unregisterController(controllerId: number, options?: SignalOptions): Promise<void> {
    check.integer('unregisterController: controllerId', controllerId);
    check.signalOption('unregisterController: options', options);
    return this.#call(options, (context) => unregisterController(context, controllerId));
  }

  /** Returns the versions of each API that a broker supports, by API key. */
  async apiVersions(nodeId: number, options?: SignalOptions): Promise<ReadonlyMap<number, VersionRange>> {
    check.integer('apiVersions: nodeId', nodeId);
    check.signalOption('apiVersions: options', options);
    return this.#call(options, (context) => apiVersions(context, nodeId));
  }

  /**
   * Calls `listener` at each event of this name, such as 'connect' or 'request'. Returns a function that removes the listener.
   * @throws TypeError for an unknown name
   */
  on<Name extends keyof ClientEvents>(name: Name, listener: (event: ClientEvent<ClientEvents, Name>) => void): () => void {
    return this.#context.client.events.on(name, listener);
  }

  /** Whether a broker responds. Resolves also if not. */
  health(options: HealthOptions = {}): Promise<Health> {
    return checkHealth(this.#context.client, options);
  }

  /** Closes the connections. Calls that are not finished reject. */
  close(): Promise<void> {
    this.#context.client.close();
    this.#metrics.close();
    return Promise.resolve();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  async #change<Result extends ItemResult>(
    options: (SignalOptions & { validateOnly?: boolean }) | undefined,
    work: (context: AdminContext) => Promise<Result[]>,
  ): Promise<Result[]> {
    const results = await this.#call(options, work);
    return options?.validateOnly === true ? results : ensureChanged(results);
  }

  #call<T>(options: SignalOptions | undefined, work: (context: AdminContext) => Promise<T>): Promise<T> {
    const signal = options?.signal;
    signal?.throwIfAborted();
    return abortable(signal, work({ ...this.#context, client: this.#context.client.withSignal(signal) }));
  }
}
