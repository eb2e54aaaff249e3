import { Simulation } from '@millrace/platform/simulated';
import { expect, test } from 'vitest';
import { Admin } from '../src/index.js';

/** Calls as JavaScript makes them: without types. */
type AnyAdmin = Record<string, (...args: unknown[]) => Promise<unknown>>;

function admin(): AnyAdmin {
  // Nothing listens in this simulation: a call that gets as far as a request fails with another error.
  return new Admin({ bootstrapServers: 'broker:9092', platform: new Simulation(1).node('client').platform }) as unknown as AnyAdmin;
}

const partition = { topic: 't', partition: 0 };

const refusals: [string, unknown[], string][] = [
  ['electLeaders', ['PREFERRED', null], "electLeaders: type: expected one of preferred, unclean, but got 'PREFERRED'"],
  ['electLeaders', ['preferred'], 'electLeaders: partitions: expected a list, or null for all partitions, but got undefined'],
  [
    'alterPartitionReassignments',
    [[partition]],
    'alterPartitionReassignments: reassignments[0].replicas: expected a list, or null for a cancelled reassignment, but got undefined',
  ],
  ['listPartitionReassignments', ['t'], 'listPartitionReassignments: partitions: expected a list such as'],
  ['alterReplicaLogDirs', [[{ ...partition, brokerId: 1 }]], "alterReplicaLogDirs: moves[0]: unknown member 'brokerId'; use 'nodeId'"],
  ['addRaftVoter', [4, 'abc', []], "addRaftVoter: voterDirectoryId: expected the directory.id in the controller's meta.properties"],
  ['removeRaftVoter', ['4'], "removeRaftVoter: voterId: expected a whole number, but got '4'"],
  ['unregisterBroker', [], 'unregisterBroker: brokerId: expected a whole number, but got undefined'],
  ['unregisterController', ['c'], "unregisterController: controllerId: expected a whole number, but got 'c'"],
  ['createTopics', [], "createTopics: topics: expected a list such as [{ topic: 'orders', partitions: 3 }], but got undefined"],
  ['ensureTopics', [['abc']], 'ensureTopics: topics[0]: expected an object such as'],
  ['createTopics', [['abc']], "createTopics: topics[0]: expected an object such as { topic: 'orders', partitions: 3 }, but got 'abc'"],
  ['createTopics', [[{ topic: 't', numPartitions: 7 }]], "createTopics: topics[0]: unknown member 'numPartitions'; use 'partitions'"],
  [
    'createTopics',
    [[{ topic: 't', configs: new Map([['cleanup.policy', 'compact']]) }]],
    "createTopics: topics[0].configs: expected an object such as { 'retention.ms': '60000' }, but got a Map",
  ],
  ['alterClientQuotas', [[{ entity: { user: 'alice' }, quotas: new Map([['producer_byte_rate', 1]]) }]], 'but got a Map'],
  ['createTopics', [{ topics: [] }], 'createTopics: topics: expected a list such as'],
  ['createTopics', [[{ topic: 't', partitions: '7' }]], "createTopics: topics[0].partitions: expected a whole number, but got '7'"],
  [
    'createTopics',
    [[{ topic: 't', replicas: 1 }]],
    "createTopics: topics[0]: unknown member 'replicas'; the known members are topic, partitions",
  ],
  [
    'createTopics',
    [[{ topic: 't' }], { validateonly: true }],
    "createTopics: options: unknown member 'validateonly'; the known members are validateOnly",
  ],
  [
    'createTopics',
    [[{ topic: 't' }], { validateOnly: 'yes' }],
    "createTopics: options.validateOnly: expected true or false, but got 'yes'",
  ],
  ['deleteTopics', ['t'], "deleteTopics: topics: expected a list such as ['orders'], but got 't'"],
  ['deleteTopics', [[5]], 'deleteTopics: topics[0]: expected the name of a topic, but got 5'],
  ['deleteTopics', [[{ name: 't' }]], 'deleteTopics: topics[0].topicId: expected a string, but got undefined'],
  ['listTopics', [{ internal: true }], "listTopics: options: unknown member 'internal'"],
  ['describeTopics', [], 'describeTopics: topics: expected a list, or null for all topics, but got undefined'],
  ['describeTopics', ['t'], "describeTopics: topics: expected a list such as ['orders'], but got 't'"],
  ['createPartitions', [[{ topic: 't', count: 7 }]], "createPartitions: topics[0]: unknown member 'count'; use 'totalCount'"],
  ['createPartitions', [[{ topic: 't' }]], 'createPartitions: topics[0].totalCount: expected a whole number, but got undefined'],
  ['deleteRecords', [[partition]], 'deleteRecords: records[0].beforeOffset: expected a whole number, but got undefined'],
  ['describeConfigs', [[{ type: 2, name: 't' }]], 'describeConfigs: resources[0].type: expected one of topic, broker, '],
  ['alterConfigs', [[{ type: 'topic', name: 't' }]], 'alterConfigs: resources[0].changes: expected a list such as'],
  [
    'alterConfigs',
    [[{ type: 'topic', name: 't', changes: [{ name: 'retention.ms', value: 5 }] }]],
    'alterConfigs: resources[0].changes[0].value: expected a string or null, but got 5',
  ],
  ['listConfigResources', ['topic'], 'listConfigResources: types: expected a list'],
  ['describeClientQuotas', [], 'describeClientQuotas: filters: expected a list'],
  ['describeClientQuotas', [[{ type: 'users' }]], 'describeClientQuotas: filters[0].type: expected one of user, client-id, ip'],
  ['alterClientQuotas', [[{ entity: { user: 'a' } }]], 'alterClientQuotas: changes[0].quotas: expected an object such as'],
  ['describeUserScramCredentials', [], 'describeUserScramCredentials: users: expected a list, or null for all users, but got undefined'],
  [
    'alterUserScramCredentials',
    [[{ user: 'a', mechanism: 'PLAIN' }]],
    'alterUserScramCredentials: changes[0].mechanism: expected one of SCRAM-SHA-256',
  ],
  ['createDelegationToken', [{ owner: 'alice' }], "createDelegationToken: token.owner: expected a principal, such as 'User:alice'"],
  ['describeDelegationTokens', [['alice']], 'describeDelegationTokens: owners[0]: expected a principal'],
  ['expireDelegationToken', ['x', '7'], 'expireDelegationToken: expiryPeriodMs: expected a whole number'],
  ['renewDelegationToken', [7], 'renewDelegationToken: hmac: expected a string'],
  ['createAcls', [[{ resourceType: 'topics' }]], 'createAcls: acls[0].resourceType: expected one of topic, group, '],
  ['describeAcls', [{ topic: 't' }], "describeAcls: filter: unknown member 'topic'"],
  ['deleteAcls', [[{ user: 'alice' }]], "deleteAcls: filters[0]: unknown member 'user'"],
  ['describeCluster', [true], 'describeCluster: options: expected an object'],
  ['listConsumerGroups', [{ states: 'Stable' }], 'listConsumerGroups: options.states: expected a list'],
  ['listConsumerGroups', [{ protocolTypes: ['share'] }], "listConsumerGroups: options: unknown member 'protocolTypes'"],
  ['listGroups', [{ protocolTypes: 'share' }], 'listGroups: options.protocolTypes: expected a list'],
  ['describeShareGroups', ['g'], 'describeShareGroups: groupIds: expected a list'],
  ['describeStreamsGroups', ['g'], 'describeStreamsGroups: groupIds: expected a list'],
  ['deleteShareGroups', [], 'deleteShareGroups: groupIds: expected a list'],
  ['listShareGroupOffsets', ['g', {}], 'listShareGroupOffsets: partitions: expected a list'],
  ['alterShareGroupOffsets', ['g', [partition]], 'alterShareGroupOffsets: offsets[0].offset: expected a whole number'],
  ['deleteShareGroupOffsets', ['g', null], "deleteShareGroupOffsets: topics: expected a list such as ['orders'], but got null"],
  ['describeConsumerGroups', ['g'], "describeConsumerGroups: groupIds: expected a list such as ['billing'], but got 'g'"],
  ['deleteConsumerGroups', [], 'deleteConsumerGroups: groupIds: expected a list'],
  ['listConsumerGroupOffsets', [], 'listConsumerGroupOffsets: groupId: expected the id of a group, but got undefined'],
  ['listConsumerGroupOffsets', [{ groupId: 'g' }], 'listConsumerGroupOffsets: groupId: expected the id of a group, but got { groupId }'],
  ['alterConsumerGroupOffsets', ['g'], 'alterConsumerGroupOffsets: offsets: expected a list'],
  ['alterConsumerGroupOffsets', ['g', [partition]], 'alterConsumerGroupOffsets: offsets[0].offset: expected a whole number'],
  ['deleteConsumerGroupOffsets', ['g', [{ topic: 't' }]], 'deleteConsumerGroupOffsets: partitions[0].partition: expected a whole number'],
  ['removeMembersFromConsumerGroup', ['g'], "removeMembersFromConsumerGroup: members: expected 'all' or a list"],
  ['listOffsets', [[{ ...partition, at: 'newest' }]], 'listOffsets: questions[0].at: expected latest, earliest, '],
  ['listOffsets', [[partition]], 'listOffsets: questions[0].at: expected latest, earliest, '],
  [
    'listOffsets',
    [[{ ...partition, at: { timestamp: Number.NaN } }]],
    'listOffsets: questions[0].at.timestamp: expected a whole number, but got NaN',
  ],
  ['describeLogDirs', [1], 'describeLogDirs: nodeIds: expected a list'],
  ['describeProducers', [], 'describeProducers: partitions: expected a list'],
  ['listTransactions', [{ state: 'Ongoing' }], "listTransactions: filter: unknown member 'state'"],
  ['describeTransactions', ['a'], "describeTransactions: transactionalIds: expected a list such as ['payments-1'], but got 'a'"],
  ['abortTransaction', [partition], 'abortTransaction: transaction.producerId: expected a whole number'],
  ['fenceProducer', [''], 'fenceProducer: transactionalId: expected the transactional ID of a producer'],
  ['describeFeatures', ['1'], "describeFeatures: nodeId: expected a whole number, but got '1'"],
  ['updateFeatures', [[{ feature: 'metadata.version' }]], 'updateFeatures: updates[0].level: expected a whole number'],
  ['apiVersions', [], 'apiVersions: nodeId: expected a whole number, but got undefined'],
];

test.each(refusals)('%s(%j) rejects with an error that names the argument', async (call, args, message) => {
  const error: unknown = await admin()[call]!(...args).catch((failure: unknown) => failure);
  expect(error).toSatisfy((failure) => failure instanceof TypeError || failure instanceof RangeError);
  expect((error as Error).message).toContain(message);
});

test('every call that takes arguments is tried with a wrong one', () => {
  const withoutArguments = ['constructor', 'describeMetadataQuorum', 'health', 'close', 'on'];
  const calls = Object.getOwnPropertyNames(Admin.prototype).filter((name) => !withoutArguments.includes(name));
  expect(new Set(refusals.map(([call]) => call))).toEqual(new Set(calls));
});

test.each<[unknown, string]>([
  [undefined, 'new Admin(): expected an object of options'],
  [{ bootstrapServer: 'broker:9092' }, "new Admin(): unknown option 'bootstrapServer'. Did you mean 'bootstrapServers'?"],
  [{ bootstrapServers: 'broker:9092', ssl: true }, "ssl needs securityProtocol: 'SSL'"],
  [{ bootstrapServers: 'broker:9092', defaultApiTimeoutMs: 0 }, 'defaultApiTimeoutMs=0'],
])('refuses the options %j by name', (options, message) => {
  expect(() => new Admin(options as { bootstrapServers: string })).toThrow(message);
});

test('a password is never shown in an error', async () => {
  const change = { user: 'a', mechanism: 'SCRAM-SHA-256', password: { secret: 'hunter2' } };
  await expect(admin()['alterUserScramCredentials']!([change])).rejects.toThrow(
    /^alterUserScramCredentials: changes\[0\]\.password: expected a string or bytes that are not empty; leave it out to remove the credential$/,
  );
});
