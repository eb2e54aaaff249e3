/**
 * Who may do what, on brokers with a StandardAuthorizer. The name of a resource says what clients may do with it, and the name of a user says
 * what that user may do with the cluster. So the responses show which permissions each API needs, and what it returns without them.
 */
import type { SaslOptions } from '@millrace/network-client';
import { AclOperation, AclPatternType, AclPermission, AclResourceType, CLUSTER_RESOURCE } from '@millrace/protocol/internal';
import type { Message, Peer } from '../peer.js';
import { batch } from './batches.js';
import { type Scenario, since } from './scenario.js';
import { topologyOf } from './streams-groups.js';

const { TOPIC, GROUP, CLUSTER, TRANSACTIONAL_ID, USER } = AclResourceType;
type Operation = keyof typeof AclOperation;

const allOperations: readonly Operation[] = [
  'ALL',
  'READ',
  'WRITE',
  'CREATE',
  'DELETE',
  'ALTER',
  'DESCRIBE',
  'DESCRIBE_CONFIGS',
  'ALTER_CONFIGS',
];
const clusterOperations: readonly Operation[] = [
  'ALL',
  'CREATE',
  'ALTER',
  'DESCRIBE',
  'CLUSTER_ACTION',
  'DESCRIBE_CONFIGS',
  'ALTER_CONFIGS',
  'IDEMPOTENT_WRITE',
];
/** The user without any permission for the cluster. */
const CLIENT = 'client';
const userNames: readonly string[] = [CLIENT, ...clusterOperations];
const ADMIN = 'admin';
const PASSWORD = 'secret';

/** The user that may do everything. */
export const admin: SaslOptions = login(ADMIN);
export const superUser = `User:${ADMIN}`;
/** For the JAAS setting of both brokers. */
export const passwords: string = [ADMIN, ...userNames].map((user) => `user_${user}="${PASSWORD}"`).join(' ');

function login(username: string): SaslOptions {
  return { mechanism: 'PLAIN', username, password: PASSWORD };
}

const withPermission = (suffix: string): string[] => [...allOperations, 'NONE'].map((permission) => `${permission}.${suffix}`);
/** Topics that exist, and groups and transactional IDs. What clients may do with the last four depends on more than an operation. */
const resourceNames: readonly string[] = [...withPermission('x'), 'DENIED.x', 'OTHER-HOST.x', 'LITERAL', 'LITERAL.x'];
const readable: readonly string[] = ['ALL.x', 'READ.x', 'LITERAL'];
const NEW_OWNER = 'User:owner';

function acl(resourceType: number, resourceName: string, operation: Operation, more: object = {}) {
  return {
    resourceType,
    resourceName,
    resourcePatternType: AclPatternType.LITERAL,
    principal: 'User:*',
    host: '*',
    operation: AclOperation[operation],
    permissionType: AclPermission.ALLOW,
    ...more,
  };
}

const prefixed = { resourcePatternType: AclPatternType.PREFIXED };
const deny = { permissionType: AclPermission.DENY };
const aclRows: readonly object[] = [
  ...[TOPIC, GROUP, TRANSACTIONAL_ID].flatMap((type) => [
    ...allOperations.map((operation) => acl(type, `${operation}.`, operation, prefixed)),
    acl(type, 'DENIED.', 'ALL', prefixed),
    acl(type, 'DENIED.x', 'ALL', deny),
    acl(type, 'OTHER-HOST.x', 'ALL', { host: '10.0.0.1' }),
    acl(type, 'LITERAL', 'ALL'),
  ]),
  ...clusterOperations.map((operation) => acl(CLUSTER, CLUSTER_RESOURCE, operation, { principal: `User:${operation}` })),
  // Otherwise every user could get a producer ID, because there are topics to write to.
  ...clusterOperations.map((operation) => acl(TOPIC, '*', 'WRITE', { principal: `User:${operation}`, ...deny })),
  acl(USER, NEW_OWNER, 'CREATE_TOKENS', { principal: `User:${CLIENT}` }),
  acl(USER, NEW_OWNER, 'DESCRIBE_TOKENS', { principal: 'User:DESCRIBE' }),
];

/** A member of the groups that are described. */
const MEMBER = 'AAAAAAAAQACAAAAAAAAAAQ';
const NO_MEMBER = 'AAAAAAAAQACAAAAAAAAACQ';
const SHARE_GROUP = 'ALL.share';
const BY_PATTERN = 'ALL.by-pattern';

/** Makes the ACLs, topics, coordinators and groups that the scenarios need. */
export async function prepare(peer: Peer): Promise<void> {
  await peer.call('CreateAcls', 3, 'permissions', { creations: aclRows });
  const filter = { resourceTypeFilter: 1, resourceNameFilter: null, patternTypeFilter: 1, principalFilter: null, hostFilter: null };
  const hasAll = ({ resources }: Message): boolean =>
    (resources as { acls: unknown[] }[]).flatMap(({ acls }) => acls).length === aclRows.length;
  await peer.until('DescribeAcls', 3, { ...filter, operation: 1, permissionType: 1 }, hasAll);
  const topics = resourceNames.map((name) => ({ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }));
  await peer.call('CreateTopics', 7, 'topics', { topics });
  for (const name of resourceNames) peer.knownIds.set(await peer.topicId(name), name);
  const [topicId] = peer.knownIds.keys();
  for (const [keyType, key] of ['ALL.x', 'ALL.x', `ALL.x:${topicId}:0`].entries()) {
    const isFound = ({ coordinators }: Message): boolean => (coordinators as { errorCode: number }[])[0]?.errorCode === 0;
    await peer.until('FindCoordinator', 6, { keyType, coordinatorKeys: [key] }, isFound);
  }
  const hasNoError = ({ errorCode }: Message): boolean => errorCode === 0;
  for (const transactionalId of resourceNames) {
    const { producerId } = await peer.until('InitProducerId', 4, { transactionalId, transactionTimeoutMs: 60_000 }, hasNoError);
    peer.knownIds.set(`producer ${String(producerId)}`, `producer ${transactionalId}`);
  }
  const assignedTopics = ({ assignment }: Message): number =>
    ((assignment as Message | null)?.['topicPartitions'] as unknown[] | undefined)?.length ?? 0;
  const isAssigned = (answer: Message): boolean => assignedTopics(answer) === 1;
  const consumer = { memberId: MEMBER, memberEpoch: 0, rebalanceTimeoutMs: 60_000, topicPartitions: [] };
  for (const topic of ['ALL.x', 'NONE.x']) {
    const request = { ...consumer, groupId: `DESCRIBE.reads-${topic}`, subscribedTopicNames: [topic] };
    await peer.until('ConsumerGroupHeartbeat', 1, request, isAssigned);
  }
  // Only topics that the client may describe are assigned.
  const byPattern = { ...consumer, groupId: BY_PATTERN, subscribedTopicRegex: '.*\\.x' };
  await peer.until('ConsumerGroupHeartbeat', 1, byPattern, (answer) => assignedTopics(answer) > 0, login(CLIENT));
  const sharing = { groupId: SHARE_GROUP, memberId: MEMBER, memberEpoch: 0, subscribedTopicNames: ['ALL.x'] };
  await peer.until('ShareGroupHeartbeat', 1, sharing, isAssigned);
  await peer.until('ShareGroupHeartbeat', 1, { ...sharing, memberEpoch: -1, subscribedTopicNames: null }, hasNoError);
  const client = peer.session(login(CLIENT));
  await client.call('CreateDelegationToken', 3, 'a token', newToken('owner'));
  client.close();
  await peer.until('DescribeDelegationToken', 3, { owners: null }, ({ tokens }) => (tokens as unknown[]).length === 1);
}

const newToken = (owner: string) => ({ ownerPrincipalType: 'User', ownerPrincipalName: owner, renewers: [], maxLifetimeMs: -1 });

interface Given {
  readonly version: number;
  /** The topics that exist, with IDs that differ between the brokers. */
  readonly topics: readonly { readonly name: string; readonly topicId: string }[];
  readonly user: string;
}

type Requests = Readonly<Record<string, Message>>;

interface Row {
  readonly api: string;
  readonly about?: string;
  /** Default: `CLIENT`. */
  readonly users?: readonly string[];
  /** The requests of each user, by what they are about. */
  requests(given: Given): Requests;
  /** Topics that the requests create a moment after their responses. */
  creates?(version: number): readonly string[];
}

/** One request for each name. */
const each = (request: (name: string) => Message, names: readonly string[] = resourceNames): Requests =>
  Object.fromEntries(names.map((name) => [name, request(name)]));
/** For an API that needs a permission for the cluster. */
const onCluster = (api: string, request: (given: Given) => Message): Row => ({
  api,
  about: 'permissions for the cluster',
  users: userNames,
  requests: (given) => ({ cluster: request(given) }),
});

const firstPartition = [{ partitionIndex: 0 }];
const oneTopic = [{ name: 'ALL.x', partitions: firstPartition }];
const producer = { producerId: 4_000_000, producerEpoch: 0 };
const ofState = ({ topics }: Given, partition: object): Message => ({
  groupId: 'states',
  topics: [{ topicId: topics[0]!.topicId, partitions: [{ partition: 0, ...partition }] }],
});
const committed = ({ topics }: Given, ...names: string[]) =>
  topics
    .filter(({ name }) => names.length === 0 || names.includes(name))
    .map((topic) => ({ ...topic, partitions: [{ partitionIndex: 0, committedOffset: 0, committedMetadata: '' }] }));
const aclFilter = (resourceNameFilter: string) => ({
  resourceTypeFilter: TOPIC,
  resourceNameFilter,
  patternTypeFilter: AclPatternType.LITERAL,
  principalFilter: null,
  hostFilter: null,
  operation: AclOperation.ANY,
  permissionType: AclPermission.ANY,
});
const newTopic = (name: string) => ({ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] });
const fetched = (topics: Given['topics']) => ({
  maxWaitMs: 0,
  minBytes: 0,
  maxBytes: 1 << 20,
  topics: topics.map(({ name, topicId }) => ({
    topic: name,
    topicId,
    partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 << 20 }],
  })),
});

const CONFIG_TOPIC = 2;
const CONFIG_BROKER = 4;
const CONFIG_METRICS = 16;
const CONFIG_GROUP = 32;
/** Settings of all kinds, with valid values. */
const settings = (withGroups: boolean) => [
  ...resourceNames.map((name) => ({ type: CONFIG_TOPIC, name, key: 'retention.ms', value: '1000' })),
  ...(withGroups ? resourceNames.map((name) => ({ type: CONFIG_GROUP, name, key: 'consumer.session.timeout.ms', value: '50000' })) : []),
  { type: CONFIG_BROKER, name: '1', key: 'log.retention.ms', value: '1000' },
  { type: CONFIG_METRICS, name: 'metrics', key: 'interval.ms', value: '1000' },
];
const changedSettings = (withGroups: boolean, more: object = {}): Message => ({
  resources: settings(withGroups).map(({ type, name, key, value }) => ({
    resourceType: type,
    resourceName: name,
    configs: [{ name: key, value, ...more }],
  })),
  validateOnly: true,
});

/** In an order in which no request takes away what a later one needs. */
const rows: readonly Row[] = [
  {
    api: 'Metadata',
    requests: ({ version, topics }) => ({
      'by name': {
        topics: resourceNames.map((name) => ({ name })),
        ...since(version, 4, { allowAutoTopicCreation: false }),
        ...since(version, 8, { includeTopicAuthorizedOperations: true }),
      },
      all: { topics: version === 0 ? [] : null },
      ...since(version, 12, { 'by ID': { topics: topics.map(({ topicId }) => ({ topicId, name: null })) } }),
    }),
  },
  {
    api: 'Metadata',
    about: 'permissions for the cluster',
    users: userNames,
    requests: ({ version, user }): Requests => {
      if (version === 10) return { operations: { topics: [], includeClusterAuthorizedOperations: true } };
      const topics = ['NONE', 'CREATE', 'DESCRIBE', 'ALL'].map((permission) => ({ name: `${permission}.for-${user}` }));
      return version === 13 ? { 'new topics': { topics, allowAutoTopicCreation: true } } : {};
    },
    creates: (version) =>
      version === 13 ? [...userNames.map((user) => `ALL.for-${user}`), 'DESCRIBE.for-ALL', 'DESCRIBE.for-CREATE'] : [],
  },
  { api: 'DescribeTopicPartitions', requests: () => ({ named: { topics: resourceNames.map((name) => ({ name })) }, all: { topics: [] } }) },
  {
    api: 'ListOffsets',
    requests: () => ({
      topics: { replicaId: -1, topics: resourceNames.map((name) => ({ name, partitions: [{ partitionIndex: 0, timestamp: -1 }] })) },
    }),
  },
  { api: 'Fetch', requests: ({ topics }) => ({ topics: fetched(topics) }) },
  onCluster('Fetch', ({ version, topics }) => ({
    ...fetched(topics),
    ...(version < 15 ? { replicaId: 7 } : { replicaState: { replicaId: 7, replicaEpoch: 1 } }),
  })),
  {
    api: 'Produce',
    requests: ({ topics }) => {
      const produced = (records: Uint8Array, more: object = {}) => ({
        acks: -1,
        timeoutMs: 60_000,
        topicData: topics.map((topic) => ({ ...topic, partitionData: [{ index: 0, records }] })),
        ...more,
      });
      // The topics of these requests are denied, so that the transactional ID alone decides about the error.
      const topicData = topics.filter(({ name }) => name === 'NONE.x');
      const records = batch(['a'], { ...producer, baseSequence: 0, transactional: true });
      const inTransaction = (transactionalId: string | null): Message => ({
        ...produced(records, { transactionalId }),
        topicData: topicData.map((topic) => ({ ...topic, partitionData: [{ index: 0, records }] })),
      });
      return { topics: produced(batch(['a'])), ...each(inTransaction), 'no transactional ID': inTransaction(null) };
    },
  },
  {
    api: 'DeleteRecords',
    requests: () => ({
      topics: { topics: resourceNames.map((name) => ({ name, partitions: [{ partitionIndex: 0, offset: 0 }] })), timeoutMs: 60_000 },
    }),
  },
  {
    api: 'OffsetForLeaderEpoch',
    about: 'permissions for the cluster and topics',
    users: userNames,
    requests: () => ({ topics: { topics: resourceNames.map((topic) => ({ topic, partitions: [{ partition: 0, leaderEpoch: 0 }] })) } }),
  },
  { api: 'DescribeProducers', requests: () => ({ topics: { topics: resourceNames.map((name) => ({ name, partitionIndexes: [0] })) } }) },
  {
    api: 'CreatePartitions',
    requests: () => ({
      topics: { topics: resourceNames.map((name) => ({ name, count: 2, assignments: null })), timeoutMs: 60_000, validateOnly: true },
    }),
  },
  {
    api: 'CreateTopics',
    about: 'permissions for the cluster and topics',
    users: userNames,
    requests: () => ({ topics: { topics: withPermission('new').map(newTopic), validateOnly: true } }),
  },
  // Groups.
  {
    api: 'OffsetCommit',
    requests: (given) => ({
      ...each((groupId) => ({ groupId, memberId: '', topics: committed(given, 'ALL.x') })),
      topics: { groupId: 'ALL.x', memberId: '', topics: committed(given) },
    }),
  },
  {
    api: 'OffsetFetch',
    requests: ({ version, topics }): Requests => {
      const requested = topics.map((topic) => ({ ...topic, partitionIndexes: [0] }));
      if (version >= 8) {
        return {
          'all groups': { groups: resourceNames.map((groupId) => ({ groupId, topics: requested })) },
          'all offsets': { groups: resourceNames.map((groupId) => ({ groupId, topics: null })) },
        };
      }
      const one = requested.filter(({ name }) => name === 'ALL.x');
      return {
        ...each((groupId) => ({ groupId, topics: one })),
        topics: { groupId: 'ALL.x', topics: requested },
        ...since(version, 2, { 'all offsets': { groupId: 'ALL.x', topics: null } }),
      };
    },
  },
  {
    api: 'FindCoordinator',
    requests: ({ version }) =>
      Object.assign(
        {},
        ...(version === 0 ? [0] : [0, 1]).map((keyType): Requests => {
          const type = since(version, 1, { keyType });
          if (version >= 4) return { [`type ${keyType}`]: { ...type, coordinatorKeys: resourceNames } };
          return Object.fromEntries(resourceNames.map((key) => [`type ${keyType}, ${key}`, { ...type, key }]));
        }),
      ) as Requests,
  },
  {
    api: 'FindCoordinator',
    about: 'permissions for the cluster',
    users: userNames,
    requests: ({ version, topics }) => {
      const key = `states:${topics[0]!.topicId}:0`;
      return version === 0 ? {} : { shares: { keyType: 2, ...(version >= 4 ? { coordinatorKeys: [key] } : { key }) } };
    },
  },
  {
    api: 'JoinGroup',
    requests: () => each((groupId) => ({ groupId, sessionTimeoutMs: 10_000, memberId: '', protocolType: 'consumer', protocols: [] })),
  },
  {
    api: 'SyncGroup',
    requests: ({ version }) =>
      each((groupId) => ({
        groupId,
        generationId: 1,
        memberId: 'm',
        assignments: [],
        ...since(version, 5, { protocolType: 'consumer', protocolName: 'range' }),
      })),
  },
  { api: 'Heartbeat', requests: () => each((groupId) => ({ groupId, generationId: 1, memberId: 'm' })) },
  {
    api: 'LeaveGroup',
    requests: ({ version }) => each((groupId) => ({ groupId, ...(version < 3 ? { memberId: 'm' } : { members: [{ memberId: 'm' }] }) })),
  },
  {
    api: 'DescribeGroups',
    requests: ({ version }) => ({ groups: { groups: resourceNames, ...since(version, 3, { includeAuthorizedOperations: true }) } }),
  },
  onCluster('ListGroups', () => ({})),
  {
    api: 'ConsumerGroupHeartbeat',
    requests: () => {
      const beat = (groupId: string, topic: string) => ({ groupId, memberId: MEMBER, memberEpoch: 5, subscribedTopicNames: [topic] });
      return { ...each((groupId) => beat(groupId, 'ALL.x')), ...each((topic) => beat('ALL.new', topic), withPermission('topic')) };
    },
  },
  {
    api: 'ConsumerGroupDescribe',
    requests: () => ({
      groups: {
        groupIds: [...resourceNames, 'DESCRIBE.reads-ALL.x', 'DESCRIBE.reads-NONE.x', BY_PATTERN],
        includeAuthorizedOperations: true,
      },
    }),
  },
  {
    api: 'OffsetDelete',
    requests: () => ({
      ...each((groupId) => ({ groupId, topics: oneTopic })),
      topics: { groupId: 'ALL.x', topics: resourceNames.map((name) => ({ name, partitions: firstPartition })) },
      'topics of a group that is not there': { groupId: 'ALL.new', topics: [{ name: 'NONE.x', partitions: firstPartition }] },
    }),
  },
  // Transactions.
  {
    api: 'InitProducerId',
    requests: () => each((transactionalId) => ({ transactionalId, transactionTimeoutMs: 60_000 })),
  },
  onCluster('InitProducerId', () => ({ transactionalId: null, transactionTimeoutMs: 60_000 })),
  {
    api: 'AddPartitionsToTxn',
    requests: ({ version }): Requests => {
      if (version >= 4) return {};
      const add = (transactionalId: string, names: readonly string[]): Message => ({
        v3AndBelowTransactionalId: transactionalId,
        v3AndBelowProducerId: producer.producerId,
        v3AndBelowProducerEpoch: producer.producerEpoch,
        v3AndBelowTopics: names.map((name) => ({ name, partitions: [0] })),
      });
      return { ...each((transactionalId) => add(transactionalId, ['ALL.x'])), topics: add('ALL.x', resourceNames) };
    },
  },
  {
    api: 'AddPartitionsToTxn',
    about: 'permissions for the cluster',
    users: userNames,
    requests: ({ version }): Requests => {
      const transaction = { transactionalId: 'ALL.x', ...producer, verifyOnly: true, topics: [{ name: 'ALL.x', partitions: [0] }] };
      return version < 4 ? {} : { transactions: { transactions: [transaction] } };
    },
  },
  {
    api: 'AddOffsetsToTxn',
    requests: () => ({
      ...each((transactionalId) => ({ transactionalId, ...producer, groupId: 'ALL.x' })),
      ...Object.fromEntries(resourceNames.map((groupId) => [`group ${groupId}`, { transactionalId: 'ALL.x', ...producer, groupId }])),
    }),
  },
  {
    api: 'TxnOffsetCommit',
    requests: (given) => {
      const commit = (transactionalId: string, groupId: string, ...names: string[]): Message => ({
        transactionalId,
        groupId,
        ...producer,
        topics: committed(given, ...names),
      });
      return {
        ...each((transactionalId) => commit(transactionalId, 'ALL.x', 'NONE.x')),
        ...Object.fromEntries(resourceNames.map((groupId) => [`group ${groupId}`, commit('ALL.x', groupId, 'NONE.x')])),
        topics: commit('ALL.x', 'ALL.x'),
      };
    },
  },
  { api: 'EndTxn', requests: () => each((transactionalId) => ({ transactionalId, ...producer, committed: true })) },
  onCluster('WriteTxnMarkers', () => ({
    markers: [{ ...producer, transactionResult: true, topics: [{ name: 'nowhere', partitionIndexes: [0] }], coordinatorEpoch: 0 }],
  })),
  { api: 'DescribeTransactions', requests: () => ({ transactions: { transactionalIds: resourceNames } }) },
  { api: 'ListTransactions', requests: () => ({ transactions: { stateFilters: [], producerIdFilters: [] } }) },
  // Share groups.
  {
    api: 'ShareGroupHeartbeat',
    requests: () => {
      const beat = (groupId: string, topic: string) => ({ groupId, memberId: MEMBER, memberEpoch: 5, subscribedTopicNames: [topic] });
      return { ...each((groupId) => beat(groupId, 'ALL.x')), ...each((topic) => beat('ALL.new', topic), withPermission('topic')) };
    },
  },
  {
    api: 'ShareGroupDescribe',
    requests: () => ({ groups: { groupIds: [...resourceNames, SHARE_GROUP], includeAuthorizedOperations: true } }),
  },
  {
    api: 'ShareFetch',
    requests: ({ topics }) =>
      each((groupId) => ({
        groupId,
        memberId: MEMBER,
        shareSessionEpoch: 0,
        maxWaitMs: 0,
        minBytes: 0,
        maxBytes: 1 << 20,
        maxRecords: 1,
        batchSize: 1,
        // The response for the others depends on how fast the broker loads the state of a new share partition.
        topics: topics
          .filter(({ name }) => !readable.includes(name))
          .map(({ topicId }) => ({ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches: [] }] })),
        forgottenTopicsData: [],
      })),
  },
  {
    api: 'ShareAcknowledge',
    requests: () => each((groupId) => ({ groupId, memberId: NO_MEMBER, shareSessionEpoch: 1, topics: [] })),
  },
  {
    api: 'DescribeShareGroupOffsets',
    requests: () => ({
      groups: { groups: resourceNames.map((groupId) => ({ groupId, topics: [{ topicName: 'ALL.x', partitions: [0] }] })) },
      topics: { groups: [{ groupId: SHARE_GROUP, topics: resourceNames.map((topicName) => ({ topicName, partitions: [0] })) }] },
      'all topics': { groups: [{ groupId: SHARE_GROUP, topics: null }] },
    }),
  },
  {
    api: 'AlterShareGroupOffsets',
    requests: () => {
      const alter = (groupId: string, names: readonly string[]): Message => ({
        groupId,
        topics: names.map((topicName) => ({ topicName, partitions: [{ partitionIndex: 0, startOffset: 0 }] })),
      });
      return { ...each((groupId) => alter(groupId, ['ALL.x'])), topics: alter(SHARE_GROUP, resourceNames) };
    },
  },
  {
    api: 'DeleteShareGroupOffsets',
    requests: () => ({
      ...each((groupId) => ({ groupId, topics: [{ topicName: 'ALL.x' }] })),
      topics: { groupId: SHARE_GROUP, topics: resourceNames.map((topicName) => ({ topicName })) },
    }),
  },
  {
    api: 'StreamsGroupHeartbeat',
    requests: () => {
      // Only a member that joins may send its topology. So the requests that are allowed fail too, and make no group.
      const beat = (groupId: string, topic: string) => ({
        groupId,
        memberId: MEMBER,
        memberEpoch: 5,
        endpointInformationEpoch: -1,
        topology: topologyOf(topic),
      });
      return { ...each((groupId) => beat(groupId, 'ALL.x')), ...each((topic) => beat('ALL.new', topic), withPermission('topic')) };
    },
  },
  { api: 'StreamsGroupDescribe', requests: () => ({ groups: { groupIds: resourceNames, includeAuthorizedOperations: true } }) },
  onCluster('InitializeShareGroupState', (given) => ofState(given, { stateEpoch: 1, startOffset: 0 })),
  onCluster('ReadShareGroupState', (given) => ofState(given, { leaderEpoch: 0 })),
  onCluster('WriteShareGroupState', (given) => ofState(given, { stateEpoch: 1, leaderEpoch: 0, startOffset: 0, stateBatches: [] })),
  onCluster('ReadShareGroupStateSummary', (given) => ofState(given, { leaderEpoch: 0 })),
  onCluster('DeleteShareGroupState', (given) => ofState(given, {})),
  // The cluster, and settings.
  {
    api: 'DescribeConfigs',
    about: 'permissions for the cluster, topics and groups',
    users: userNames,
    requests: () => ({
      settings: {
        resources: settings(true).map(({ type, name, key }) => ({ resourceType: type, resourceName: name, configurationKeys: [key] })),
      },
    }),
  },
  {
    api: 'AlterConfigs',
    about: 'permissions for the cluster and topics',
    users: userNames,
    requests: () => ({ settings: changedSettings(false) }),
  },
  {
    api: 'IncrementalAlterConfigs',
    about: 'permissions for the cluster, topics and groups',
    users: userNames,
    requests: () => ({ settings: changedSettings(true, { configOperation: 0 }) }),
  },
  onCluster('ListConfigResources', ({ version }) => since(version, 1, { resourceTypes: [CONFIG_METRICS] })),
  onCluster('DescribeAcls', () => aclFilter('LITERAL')),
  onCluster('CreateAcls', () => ({ creations: [acl(TOPIC, 'unused', 'READ')] })),
  onCluster('DeleteAcls', () => ({ filters: [aclFilter('nowhere')] })),
  onCluster('AlterReplicaLogDirs', () => ({ dirs: [{ path: '/nowhere', topics: [{ name: 'ALL.x', partitions: [0] }] }] })),
  onCluster('DescribeLogDirs', () => ({ topics: [{ topic: 'NONE.x', partitions: [0] }] })),
  onCluster('ElectLeaders', ({ version }) => ({
    ...since(version, 1, { electionType: 0 }),
    topicPartitions: [{ topic: 'ALL.x', partitions: [0] }],
  })),
  onCluster('AlterPartitionReassignments', () => ({ topics: [{ name: 'ALL.x', partitions: [{ partitionIndex: 0, replicas: null }] }] })),
  onCluster('ListPartitionReassignments', () => ({ topics: [{ name: 'ALL.x', partitionIndexes: [0] }] })),
  onCluster('DescribeClientQuotas', () => ({ components: [{ entityType: 'user', matchType: 0, match: 'nobody' }], strict: true })),
  onCluster('AlterClientQuotas', () => ({
    entries: [{ entity: [{ entityType: 'user', entityName: 'nobody' }], ops: [{ key: 'producer_byte_rate', value: 1000, remove: false }] }],
    validateOnly: true,
  })),
  onCluster('DescribeUserScramCredentials', () => ({ users: [{ name: 'nobody' }] })),
  onCluster('AlterUserScramCredentials', () => ({ deletions: [{ name: 'nobody', mechanism: 1 }], upsertions: [] })),
  onCluster('DescribeQuorum', () => ({ topics: [{ topicName: '__cluster_metadata', partitions: firstPartition }] })),
  onCluster('DescribeCluster', () => ({ includeClusterAuthorizedOperations: true })),
  onCluster('UpdateFeatures', () => ({ featureUpdates: [{ feature: 'no.such.feature', maxVersionLevel: 1 }] })),
  onCluster('UnregisterBroker', () => ({ brokerId: 77 })),
  onCluster('UnregisterController', () => ({ controllerId: 77 })),
  onCluster('AddRaftVoter', () => ({ clusterId: 'another', timeoutMs: 1000, voterId: 77, voterDirectoryId: MEMBER, listeners: [] })),
  onCluster('RemoveRaftVoter', () => ({ clusterId: 'another', voterId: 77, voterDirectoryId: MEMBER })),
  // The client that created the token may see it.
  { api: 'DescribeDelegationToken', users: userNames, requests: () => ({ tokens: { owners: null } }) },
  {
    api: 'CreateDelegationToken',
    requests: ({ version }): Requests => {
      return version < 3 ? {} : { 'for an owner': newToken('owner'), 'for another': newToken('another') };
    },
  },
  // What is deleted.
  { api: 'DeleteGroups', requests: () => ({ groups: { groupsNames: resourceNames } }) },
  {
    api: 'DeleteTopics',
    users: [CLIENT, 'ALL', 'CREATE'],
    requests: ({ version, topics, user }): Requests => {
      const deletion = (names: readonly string[]) => ({
        ...(version < 6 ? { topicNames: names } : { topics: names.map((name) => ({ name })) }),
        timeoutMs: 60_000,
      });
      const kept = resourceNames.filter((name) => !['ALL.x', 'DELETE.x', 'LITERAL'].includes(name));
      const byId = { topics: topics.map(({ topicId }) => ({ topicId })), timeoutMs: 60_000 };
      return {
        'that are not there': deletion(withPermission('absent')),
        ...(user === CLIENT && { 'without permission': deletion(kept), ...since(version, 6, { 'by ID': byId }) }),
      };
    },
  },
];

export const accessScenarios: readonly Scenario[] = rows.map(({ api, about = 'permissions', users = [CLIENT], requests, creates }) => ({
  name: about,
  api,
  async run(peer, version) {
    const topics = Array.from(peer.knownIds, ([topicId, name]) => ({ name, topicId })).filter(({ name }) => resourceNames.includes(name));
    for (const user of users) {
      const session = peer.session(login(user));
      for (const [what, message] of Object.entries(requests({ version, topics, user }))) {
        await session.call(api, version, users.length === 1 ? what : `${user}, ${what}`, message);
      }
      session.close();
    }
    for (const name of creates?.(version) ?? []) await peer.topicId(name);
  },
}));
