/** Implements `AdminPort` with the admin client, configured by Kafka's properties. */
import { Admin, type ItemResult, type OffsetSpec } from '@millrace/admin';
import { adminTable } from '@millrace/config';
import { partitionKey } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { ErrorCode, KafkaError } from '@millrace/protocol';
import type {
  AdminPort,
  ClusterCalls,
  GroupDescription,
  OffsetResponse,
  OffsetTime,
  TopicDescription,
  TopicPartition,
} from './admin-port.js';
import { adminOptions, clientSettings } from './client-settings.js';
import { oneLine } from './run-tool.js';
export { watchConnections } from './connection-watch.js';

export function connectAdmin(properties: Readonly<Record<string, string>>, platform: Platform): AdminPort {
  const settings = clientSettings(adminTable, properties);
  const admin = new Admin({ ...adminOptions(settings), platform, defaultApiTimeoutMs: settings.int('default.api.timeout.ms') });
  return {
    ...topicsOf(admin),
    ...groupsOf(admin),
    ...settingsOf(admin),
    ...quotasAndCredentialsOf(admin),
    ...clusterCallsOf(admin),
    close: () => admin.close(),
  };
}

type TopicCalls = Pick<AdminPort, 'createTopic' | 'listTopics' | 'describeTopics' | 'deleteTopics' | 'createPartitions' | 'listOffsets'>;
type GroupCalls = Pick<AdminPort, 'listGroups' | 'describeGroups' | 'deleteGroup' | 'committedOffsets' | 'commitOffsets' | 'deleteOffsets'>;
type SettingCalls = Pick<AdminPort, 'describeCluster' | 'describeConfigs' | 'configResourceNames' | 'alterConfigs' | 'apiVersions'>;

type QuotaAndCredentialCalls = Pick<AdminPort, 'describeQuotas' | 'alterQuotas' | 'describeCredentials' | 'alterCredentials'>;

function topicsOf(admin: Admin): TopicCalls {
  // Kafka's tool says that the quota is used up, instead of waiting.
  const once = { retryOnQuotaViolation: false };
  return {
    createTopic: async ({ name, ...topic }) => throwFirstError(await admin.createTopics([{ topic: name, ...topic }], once)),
    listTopics: async () =>
      (await admin.listTopics({ includeInternal: true })).map(({ topic, ...listing }) => ({ name: topic, ...listing })),
    describeTopics: (names) => describeTopics(admin, names),
    deleteTopics: async (names) => throwFirstError(await admin.deleteTopics(names, once)),
    createPartitions: async (topic, totalCount, assignments) =>
      throwFirstError(await admin.createPartitions([{ topic, totalCount, ...(assignments !== null && { assignments }) }], once)),
    listOffsets: (partitions, time) => listOffsets(admin, partitions, time),
  };
}

function groupsOf(admin: Admin): GroupCalls {
  return {
    listGroups: async (filter) => (await admin.listGroups(filter)).map((group) => ({ ...group, type: capitalized(group.type) })),
    describeGroups: (groupIds) => describeGroups(admin, groupIds),
    deleteGroup: async (groupId) => throwFirstError(await admin.deleteConsumerGroups([groupId])),
    committedOffsets: async (groupId) =>
      (await admin.listConsumerGroupOffsets(groupId)).map(({ topic, partition, offset, leaderEpoch }) => ({
        topic,
        partition,
        offset,
        leaderEpoch: leaderEpoch < 0 ? null : leaderEpoch,
      })),
    commitOffsets: (groupId, offsets) => (offsets.length === 0 ? Promise.resolve() : admin.alterConsumerGroupOffsets(groupId, offsets)),
    deleteOffsets: (groupId, partitions) => admin.deleteConsumerGroupOffsets(groupId, partitions),
  };
}

function settingsOf(admin: Admin): SettingCalls {
  return {
    describeCluster: async (options) => {
      const { clusterId, controllerId, brokers } = await admin.describeCluster(options);
      return { clusterId, controllerId, nodes: brokers.map(({ nodeId, ...node }) => ({ id: nodeId, ...node })) };
    },
    describeConfigs: async (resource) => {
      const described = await admin.describeConfigs([resource], { includeSynonyms: true });
      throwFirstError(described);
      return described.flatMap(({ configs }) => [...configs]);
    },
    configResourceNames: async (type) => (await admin.listConfigResources([type])).map(({ name }) => name),
    alterConfigs: async ({ type, name }, changes) => throwFirstError(await admin.alterConfigs([{ type, name, changes }])),
    apiVersions: async (nodeId) =>
      [...(await admin.apiVersions(nodeId))].map(([apiKey, { min, max }]) => ({ apiKey, minVersion: min, maxVersion: max })),
  };
}

function quotasAndCredentialsOf(admin: Admin): QuotaAndCredentialCalls {
  return {
    describeQuotas: (parts) => admin.describeClientQuotas(parts),
    alterQuotas: async (entity, quotas) => throwFirstError(await admin.alterClientQuotas([{ entity, quotas }])),
    describeCredentials: async (users) => {
      const described = (await admin.describeUserScramCredentials(users)).filter(({ error }) => error?.name !== 'RESOURCE_NOT_FOUND');
      throwFirstError(described);
      return described;
    },
    alterCredentials: async (changes) => throwFirstError(await admin.alterUserScramCredentials(changes)),
  };
}

function clusterCallsOf(admin: Admin): ClusterCalls {
  return {
    deleteRecords: (...args) => admin.deleteRecords(...args),
    electLeaders: (...args) => admin.electLeaders(...args),
    alterPartitionReassignments: (...args) => admin.alterPartitionReassignments(...args),
    listPartitionReassignments: (...args) => admin.listPartitionReassignments(...args),
    describeLogDirs: (...args) => admin.describeLogDirs(...args),
    alterReplicaLogDirs: (...args) => admin.alterReplicaLogDirs(...args),
    describeMetadataQuorum: () => admin.describeMetadataQuorum(),
    addRaftVoter: (...args) => admin.addRaftVoter(...args),
    removeRaftVoter: (...args) => admin.removeRaftVoter(...args),
    unregisterBroker: (...args) => admin.unregisterBroker(...args),
    unregisterController: (...args) => admin.unregisterController(...args),
    describeProducers: (...args) => admin.describeProducers(...args),
    listTransactions: (...args) => admin.listTransactions(...args),
    describeTransactions: (...args) => admin.describeTransactions(...args),
    abortTransaction: (...args) => admin.abortTransaction(...args),
    fenceProducer: (...args) => admin.fenceProducer(...args),
    describeFeatures: (...args) => admin.describeFeatures(...args),
    updateFeatures: (...args) => admin.updateFeatures(...args),
    describeStreamsGroups: (...args) => admin.describeStreamsGroups(...args),
    describeShareGroups: (...args) => admin.describeShareGroups(...args),
    listShareGroupOffsets: (...args) => admin.listShareGroupOffsets(...args),
    alterShareGroupOffsets: (...args) => admin.alterShareGroupOffsets(...args),
    deleteShareGroupOffsets: (...args) => admin.deleteShareGroupOffsets(...args),
    createAcls: (...args) => admin.createAcls(...args),
    describeAcls: (...args) => admin.describeAcls(...args),
    deleteAcls: (...args) => admin.deleteAcls(...args),
    createDelegationToken: (...args) => admin.createDelegationToken(...args),
    renewDelegationToken: (...args) => admin.renewDelegationToken(...args),
    expireDelegationToken: (...args) => admin.expireDelegationToken(...args),
    describeDelegationTokens: (...args) => admin.describeDelegationTokens(...args),
    removeMembersFromConsumerGroup: (...args) => admin.removeMembersFromConsumerGroup(...args),
  };
}

/** Throws the first error of a list of results. */
function throwFirstError(results: readonly ItemResult[]): void {
  for (const { error } of results) if (error !== null) throw error;
}

async function describeTopics(admin: Admin, names: readonly string[]): Promise<TopicDescription[]> {
  const topics = await admin.describeTopics(names);
  for (const { topic, error } of topics)
    if (error !== null) throw Object.assign(new Error(`topic '${topic}': ${oneLine(error)}`), { name: error.name });
  return topics.map(({ topic: name, topicId, isInternal, partitions }) => ({
    name,
    topicId,
    isInternal,
    partitions: partitions.map(
      ({ partition, leader, replicas, inSyncReplicas, eligibleLeaderReplicas, lastKnownEligibleLeaderReplicas }) => ({
        partition,
        leader: leader?.nodeId ?? null,
        replicas,
        isr: inSyncReplicas,
        elr: eligibleLeaderReplicas,
        lastKnownElr: lastKnownEligibleLeaderReplicas,
      }),
    ),
  }));
}

async function describeGroups(admin: Admin, groupIds: readonly string[]): Promise<GroupDescription[]> {
  const groups = await admin.describeConsumerGroups(groupIds);
  return groups.map(({ groupId, error, state, assignor, coordinator, epoch, targetAssignmentEpoch, members }) => {
    const isMissing = error?.name === 'GROUP_ID_NOT_FOUND';
    if (error !== null && !isMissing) throw error;
    return {
      groupId,
      state: isMissing ? 'Dead' : state,
      protocol: assignor,
      coordinator: { id: coordinator.nodeId, host: coordinator.host, port: coordinator.port },
      epoch,
      targetAssignmentEpoch,
      members: members.map(({ clientHost, ...member }) => ({ ...member, host: clientHost })),
    };
  });
}

const offsetSpecs: Readonly<Record<Exclude<OffsetTime, number>, OffsetSpec>> = {
  latest: 'latest',
  earliest: 'earliest',
  'max-timestamp': 'maxTimestamp',
  'earliest-local': 'earliestLocal',
  'latest-tiered': 'latestTiered',
  'earliest-pending-upload': 'earliestPendingUpload',
};

/** A partition without a leader gets its error at once. The client would wait for a leader until its time is up. */
async function listOffsets(admin: Admin, partitions: readonly TopicPartition[], time: OffsetTime): Promise<OffsetResponse[]> {
  const at = typeof time === 'number' ? { timestamp: time } : offsetSpecs[time];
  const found = new Map<string, Pick<OffsetResponse, 'offset' | 'error'>>();
  const keyOf = ({ topic, partition }: TopicPartition): string => partitionKey(topic, partition);
  const lookUp = async (some: readonly TopicPartition[]): Promise<void> => {
    if (some.length === 0) return;
    for (const one of await admin.listOffsets(some.map(({ topic, partition }) => ({ topic, partition, at }))))
      found.set(keyOf(one), { offset: one.offset, error: null });
  };
  const withLeaders = async (): Promise<TopicPartition[]> => {
    for (const one of await leaderless(admin, partitions))
      found.set(keyOf(one), { offset: -1, error: new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE, 'the partition has no leader') });
    return partitions.filter((one) => !found.has(keyOf(one)));
  };
  const fail = (one: TopicPartition, error: Error): void => void found.set(keyOf(one), { offset: -1, error });
  const led = await withLeaders();
  // If the lookup of all fails, each is looked up alone, to find out which partition failed.
  await lookUp(led).catch(async (failure: Error) => {
    if (led.length === 1) fail(led[0]!, failure);
    else await Promise.all((await withLeaders()).map((one) => lookUp([one]).catch((error: Error) => fail(one, error))));
  });
  return partitions.map(({ topic, partition }) => ({ topic, partition, ...found.get(partitionKey(topic, partition))! }));
}

async function leaderless(admin: Admin, partitions: readonly TopicPartition[]): Promise<TopicPartition[]> {
  if (partitions.length === 0) return [];
  const topics = await admin.describeTopics([...new Set(partitions.map(({ topic }) => topic))]);
  return topics.flatMap(({ topic, partitions: all }) =>
    all.flatMap(({ partition, leader }) => (leader === null ? [{ topic, partition }] : [])),
  );
}

/** The protocol has `classic`, Kafka's tools print `Classic`. */
function capitalized(text: string): string {
  return text === '' ? 'Classic' : text.charAt(0).toUpperCase() + text.slice(1);
}
