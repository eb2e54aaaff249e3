/** Who may do what, with logins and ACLs as a client sees them. */
import { type Api, type BrokerConnection, openConnection, type SaslOptions } from '@millrace/network-client';
import { nodePlatform } from '@millrace/platform';
import { AclOperation, AclPatternType, AclPermission, AclResourceType } from '@millrace/protocol/internal';
import { apiByKey } from '@millrace/protocol/internal/apis';
import { consumerGroupHeartbeatApi } from '@millrace/protocol/messages/consumer-group-heartbeat';
import { createAclsApi } from '@millrace/protocol/messages/create-acls';
import { deleteAclsApi } from '@millrace/protocol/messages/delete-acls';
import { describeAclsApi } from '@millrace/protocol/messages/describe-acls';
import { shareFetchApi } from '@millrace/protocol/messages/share-fetch';
import { describe, expect, test, vi } from 'vitest';
import { NodeAuthorizer } from '../../src/access/node-authorizer.js';
import { startCluster } from '../../src/index.js';
import { apiTable } from '../../src/internal.js';
import * as apis from '../apis.js';
import { patientNodes } from '../patient-nodes.js';
import { batch, type Properties, type Story, valuesIn, withBroker } from '../story.js';
import { CHANGELOG, heartbeatOf, streamsGroupDescribe, streamsGroupHeartbeat } from '../streams-requests.js';

const { TOPIC, GROUP, CLUSTER, TRANSACTIONAL_ID } = AclResourceType;
const { READ, WRITE, CREATE, DELETE, DESCRIBE } = AclOperation;

const USERS = 'username="admin" password="a" user_admin="a" user_alice="b"';
const withLogins: Properties = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required ${USERS};`,
};
const withAcls: Properties = {
  ...withLogins,
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:admin;User:ANONYMOUS',
};
const admin: SaslOptions = { mechanism: 'PLAIN', username: 'admin', password: 'a' };
const alice: SaslOptions = { mechanism: 'PLAIN', username: 'alice', password: 'b' };

const acl = (resourceType: number, resourceName: string, operation: number, more: object = {}) => ({
  resourceType,
  resourceName,
  resourcePatternType: AclPatternType.LITERAL,
  principal: 'User:alice',
  host: '*',
  operation,
  permissionType: AclPermission.ALLOW,
  ...more,
});

/** All errors in a response, wherever they are. */
function errorsIn(value: unknown): number[] {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return [];
  return Object.entries(value).flatMap(([name, inner]) => (name === 'errorCode' && inner !== 0 ? [inner as number] : errorsIn(inner)));
}

interface Clients {
  readonly story: Story;
  readonly admin: BrokerConnection;
  readonly alice: BrokerConnection;
}

function withClients(run: (clients: Clients) => Promise<void>, properties: Properties = withAcls): Promise<void> {
  return withBroker(properties, async (story) => {
    const clients = { story, admin: await story.logIn(admin), alice: await story.logIn(alice) };
    const made = await clients.admin.send(apis.createTopics, newTopics('t', 'other'));
    expect(errorsIn(made)).toEqual([]);
    await run(clients);
  });
}

const newTopics = (...names: string[]) => ({
  topics: names.map((name) => ({ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] })),
  timeoutMs: 1000,
});
const produced = (...names: string[]) => ({
  transactionalId: null,
  acks: -1,
  timeoutMs: 1000,
  topicData: names.map((name) => ({ name, partitionData: [{ index: 0, records: batch([name]) }] })),
});
const fetched = (...names: string[]) => ({
  maxWaitMs: 0,
  minBytes: 0,
  maxBytes: 2 ** 20,
  topics: names.map((topic) => ({ topic, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 2 ** 20 }] })),
});

test.each(apiTable.flatMap((row) => row.on.map((kind) => [row.name, kind, row] as const)))(
  '%s on a %s has a guard',
  async (_, _kind, row) => {
    expect((await row.load()).permission).toBeTypeOf('function');
  },
);

describe('without any ACL for it, a client gets an error from', () => {
  const group = { groupId: 'g', memberId: 'm', generationId: 1 };
  const inTransaction = { transactionalId: 'x', producerId: 1, producerEpoch: 0 };
  const settings = [{ resourceType: 2, resourceName: 't', configs: [], configurationKeys: null }];
  const topicFilter = {
    resourceTypeFilter: TOPIC,
    resourceNameFilter: null,
    patternTypeFilter: 1,
    principalFilter: null,
    hostFilter: null,
  };
  const newest = new Map(apiTable.map(({ key, maxVersion }) => [key, maxVersion]));
  const cases: readonly [number, Api<never, unknown>, object, version?: number][] = (
    [
      [29, apis.produce, produced('t'), 12],
      [29, apis.fetch, fetched('t'), 12],
      [29, apis.metadata, { topics: [{ name: 't' }] }],
      [29, apis.describeTopicPartitions, { topics: [{ name: 't' }], responsePartitionLimit: 10, cursor: null }],
      [
        29,
        apis.listOffsets,
        { replicaId: -1, isolationLevel: 0, topics: [{ name: 't', partitions: [{ partitionIndex: 0, timestamp: -1 }] }] },
      ],
      [29, apis.createTopics, newTopics('new')],
      [29, apis.deleteTopics, { topics: [{ name: 't' }], timeoutMs: 1000 }],
      [29, apis.deleteRecords, { topics: [{ name: 't', partitions: [{ partitionIndex: 0, offset: 0 }] }], timeoutMs: 1000 }],
      [29, apis.createPartitions, { topics: [{ name: 't', count: 2, assignments: null }], timeoutMs: 1000, validateOnly: false }],
      [29, apis.describeConfigs, { resources: settings }],
      [29, apis.alterConfigs, { resources: settings, validateOnly: false }],
      [29, apis.incrementalAlterConfigs, { resources: settings, validateOnly: false }],
      [29, apis.offsetForLeaderEpoch, { topics: [{ topic: 't', partitions: [{ partition: 0, leaderEpoch: 0 }] }] }],
      [29, apis.describeProducers, { topics: [{ name: 't', partitionIndexes: [0] }] }],
      [30, apis.findCoordinator, { keyType: 0, coordinatorKeys: ['g'] }],
      [30, apis.joinGroup, { ...group, sessionTimeoutMs: 10_000, protocolType: 'consumer', protocols: [] }],
      [30, apis.syncGroup, { ...group, assignments: [] }],
      [30, apis.heartbeat, group],
      [30, apis.leaveGroup, { groupId: 'g', members: [{ memberId: 'm' }] }],
      [
        30,
        apis.offsetCommit,
        { ...group, topics: [{ name: 't', partitions: [{ partitionIndex: 0, committedOffset: 1, committedMetadata: null }] }] },
        9,
      ],
      [30, apis.offsetFetch, { groups: [{ groupId: 'g', topics: null }] }],
      [30, apis.offsetDelete, { groupId: 'g', topics: [] }],
      [30, apis.describeGroups, { groups: ['g'] }],
      [30, apis.deleteGroups, { groupsNames: ['g'] }],
      [30, streamsGroupHeartbeat, heartbeatOf('m', 0)],
      [30, streamsGroupDescribe, { groupIds: ['g'], includeAuthorizedOperations: false }],
      [53, apis.initProducerId, { transactionalId: 'x', transactionTimeoutMs: 1000 }],
      [53, apis.addOffsetsToTxn, { ...inTransaction, groupId: 'g' }],
      [53, apis.endTxn, { ...inTransaction, committed: true }],
      [53, apis.describeTransactions, { transactionalIds: ['x'] }],
      [31, apis.initProducerId, { transactionalId: null, transactionTimeoutMs: 1000 }],
      [31, apis.describeClientQuotas, { components: [], strict: false }],
      [31, apis.alterClientQuotas, { entries: [{ entity: [{ entityType: 'user', entityName: 'alice' }], ops: [] }], validateOnly: false }],
      [31, apis.describeUserScramCredentials, { users: null }],
      [31, apis.alterUserScramCredentials, { deletions: [{ name: 'alice', mechanism: 1 }], upsertions: [] }],
      [31, apis.describeQuorum, { topics: [] }],
      [31, apis.updateFeatures, { featureUpdates: [] }],
      [31, apis.electLeaders, { electionType: 0, topicPartitions: null, timeoutMs: 1000 }],
      [31, apis.electLeaders, { topicPartitions: [{ topic: 't', partitions: [0] }], timeoutMs: 1000 }, 0],
      [31, apis.listPartitionReassignments, { timeoutMs: 1000, topics: null }],
      [31, apis.alterPartitionReassignments, { timeoutMs: 1000, topics: [] }],
      [31, apis.describeLogDirs, { topics: null }],
      [31, apis.listConfigResources, { resourceTypes: [] }],
      [31, createAclsApi, { creations: [acl(TOPIC, 't', READ)] }],
      [31, describeAclsApi, { ...topicFilter, operation: 1, permissionType: 1 }],
      [31, deleteAclsApi, { filters: [{ ...topicFilter, operation: 1, permissionType: 1 }] }],
    ] as const
  ).map(([code, called, ...rest]) => [code, called as unknown as Api<never, unknown>, ...rest] as const);

  test('every API that names a resource', () =>
    withClients(async (clients) => {
      const name = (called: Api<never, unknown>) => apiByKey(called.request.apiKey!)!.name;
      const seen: unknown[] = [];
      for (const [, called, request, version = newest.get(called.request.apiKey!)!] of cases) {
        // Another connection each, because an unexpected error closes it.
        const connection = await clients.story.logIn(alice);
        const response = await connection.sendVersion(called, request as never, version).catch((error: Error) => error.message);
        seen.push([name(called), typeof response === 'string' ? response : [...new Set(errorsIn(response))]]);
      }
      expect(seen).toEqual(cases.map(([code, called]) => [name(called), [code]]));
    }));
});

test('lists only what a client may see', () =>
  withClients(async (clients) => {
    const visible = async () => (await clients.alice.send(apis.metadata, { topics: null })).topics.map(({ name }) => name);
    expect(await visible()).toEqual([]);
    expect((await clients.alice.send(apis.listGroups, {})).groups).toEqual([]);
    await clients.admin.send(createAclsApi, { creations: [acl(TOPIC, 'o', DESCRIBE, { resourcePatternType: AclPatternType.PREFIXED })] });
    expect(await visible()).toEqual(['other']);
  }));

test('allows exactly what the ACLs say, in one request for several topics, and after a restart', () =>
  withClients(async (clients) => {
    const creations = [acl(TOPIC, 't', READ), acl(TOPIC, 'other', WRITE), acl(TOPIC, 'mine', CREATE), acl(GROUP, 'g', READ)];
    expect(errorsIn(await clients.admin.send(createAclsApi, { creations }))).toEqual([]);
    const check = async (connection: BrokerConnection) => {
      const { responses } = await connection.sendVersion(apis.produce, produced('t', 'other'), 12);
      const codes = responses.map(({ name, partitionResponses }) => [name, partitionResponses[0]!.errorCode]);
      expect(new Map(codes as [string, number][])).toEqual(new Map([['t', 29], ['other', 0]])); // prettier-ignore
      const read = await connection.sendVersion(apis.fetch, fetched('t', 'other'), 12);
      const found = read.responses.map(({ topic, partitions: [partition] }) => [topic, partition!.errorCode, valuesIn(partition!.records)]);
      expect(found).toEqual(expect.arrayContaining([['t', 0, ['0:t']], ['other', 29, []]])); // prettier-ignore
    };
    await clients.admin.sendVersion(apis.produce, produced('t'), 12);
    await check(clients.alice);
    const { topics } = await clients.alice.send(apis.createTopics, newTopics('mine', 'yours'));
    expect(topics.map(({ name, errorCode }) => [name, errorCode])).toEqual([['mine', 0], ['yours', 29]]); // prettier-ignore
    expect(errorsIn(await clients.alice.send(apis.findCoordinator, { keyType: 0, coordinatorKeys: ['g'] }))).not.toContain(30);
    await clients.story.restart();
    await check(await clients.story.logIn(alice));
  }));

test('responds about the rest of a request as if the denied topics were not in it', () =>
  withClients(async (clients) => {
    const creations = [acl(GROUP, 'g', DELETE)];
    await clients.admin.send(createAclsApi, { creations });
    await clients.admin.send(apis.findCoordinator, { keyType: 0, coordinatorKeys: ['g'] });
    const topics = [{ name: 'other', partitions: [{ partitionIndex: 0 }] }];
    const deletion = await clients.alice.send(apis.offsetDelete, { groupId: 'g', topics });
    expect(deletion).toMatchObject({ errorCode: 69, topics: [] });
    const { topics: described } = await clients.alice.send(apis.metadata, {
      topics: [{ name: '__consumer_offsets' }],
      includeTopicAuthorizedOperations: true,
    });
    expect(described).toMatchObject([{ errorCode: 29, isInternal: false, topicAuthorizedOperations: -2147483648 }]);
    // No permission is needed to learn that a type of coordinator does not exist.
    const { coordinators } = await clients.alice.send(apis.findCoordinator, { keyType: 9, coordinatorKeys: ['g'] });
    expect(coordinators).toMatchObject([{ errorCode: 42 }]);
  }));

test('assigns only topics that the client may describe to a subscription by a pattern', () =>
  withClients(async (clients) => {
    await clients.admin.send(createAclsApi, { creations: [acl(GROUP, 'g', READ), acl(TOPIC, 't', READ)] });
    await clients.admin.send(apis.findCoordinator, { keyType: 0, coordinatorKeys: ['g'] });
    const joining = { groupId: 'g', memberId: 'm', memberEpoch: 0, rebalanceTimeoutMs: 60_000, topicPartitions: [] };
    for (let assigned: unknown[] = []; assigned.length === 0; await clients.story.wait(100)) {
      const { errorCode, assignment } = await clients.alice.send(consumerGroupHeartbeatApi, { ...joining, subscribedTopicRegex: '.*' });
      expect(errorCode).toBe(0);
      assigned = assignment?.topicPartitions ?? [];
      expect(assigned.length).toBeLessThan(2);
    }
  }));

test('shares the topics that a client may read, and returns an error for each other one', () =>
  withClients(async (clients) => {
    await clients.admin.send(createAclsApi, { creations: [acl(GROUP, 'g', READ), acl(TOPIC, 't', READ)] });
    const { topics } = await clients.admin.send(apis.metadata, { topics: [{ name: 't' }, { name: 'other' }] });
    const [readable, denied] = ['t', 'other'].map((name) => topics.find((topic) => topic.name === name)!.topicId);
    const fetch = async (shareSessionEpoch: number, acknowledgementBatches: object[]) => {
      const { errorCode, responses } = await clients.alice.send(shareFetchApi, {
        groupId: 'g',
        memberId: 'AAAAAAAAQACAAAAAAAAAAQ',
        shareSessionEpoch,
        maxWaitMs: 0,
        minBytes: 0,
        maxRecords: 1,
        batchSize: 1,
        topics: [readable, denied].map((topicId) => ({ topicId: topicId!, partitions: [{ partitionIndex: 0, acknowledgementBatches }] })),
        forgottenTopicsData: [],
      } as never);
      expect(errorCode).toBe(0);
      return new Map(responses.map(({ topicId, partitions: [partition] }) => [topicId, partition!]));
    };
    const fetched = await fetch(0, []);
    expect(fetched.get(denied!)?.errorCode).toBe(29);
    expect(fetched.get(readable!)?.errorCode).not.toBe(29);
    const acknowledged = await fetch(1, [{ firstOffset: 0, lastOffset: 0, acknowledgeTypes: [1] }]);
    expect(acknowledged.get(denied!)?.acknowledgeErrorCode).toBe(29);
    expect(acknowledged.get(readable!)?.acknowledgeErrorCode).not.toBe(29);
  }));

test('a member of a streams group must be allowed to use its topics, and to create internal ones', () =>
  withClients(async (clients) => {
    const join = () => clients.alice.send(streamsGroupHeartbeat, heartbeatOf('m', 0, 't'));
    const describeGroup = () => clients.alice.send(streamsGroupDescribe, { groupIds: ['g'], includeAuthorizedOperations: true });
    await clients.admin.send(apis.findCoordinator, { keyType: 0, coordinatorKeys: ['g'] });
    await clients.story.wait(10);
    await clients.admin.send(createAclsApi, { creations: [acl(GROUP, 'g', READ)] });
    expect((await join()).errorCode).toBe(29);
    await clients.admin.send(createAclsApi, { creations: [acl(TOPIC, 't', DESCRIBE), acl(TOPIC, CHANGELOG, DESCRIBE)] });
    const { errorCode, status } = await join();
    expect([errorCode, status?.at(-1)?.statusDetail]).toEqual([
      0,
      `Internal topics are missing: ${CHANGELOG}; Unauthorized to CREATE on topics ${CHANGELOG}.`,
    ]);
    expect((await describeGroup()).groups).toMatchObject([{ errorCode: 0, authorizedOperations: (1 << READ) | (1 << DESCRIBE) }]);
    await clients.admin.send(createAclsApi, { creations: [acl(TOPIC, 't', DESCRIBE, { permissionType: AclPermission.DENY })] });
    expect((await describeGroup()).groups).toMatchObject([{ errorCode: 29, topology: null }]);
  }));

test('shows and deletes ACLs by filters', () =>
  withClients(async (clients) => {
    const creations = [
      acl(TOPIC, 't', READ),
      acl(TOPIC, 't', WRITE),
      acl(CLUSTER, 'kafka-cluster', CREATE),
      acl(TRANSACTIONAL_ID, 'x', WRITE),
    ];
    await clients.admin.send(createAclsApi, { creations });
    const filter = { patternTypeFilter: 1, principalFilter: 'User:alice', hostFilter: null, permissionType: 1 };
    const list = async () => {
      const all = { ...filter, resourceTypeFilter: 1, resourceNameFilter: null, operation: 1 };
      const { resources } = await clients.admin.send(describeAclsApi, all);
      return resources.flatMap(({ resourceName, acls }) => acls.map(({ operation }) => `${resourceName} ${operation}`)).toSorted();
    };
    expect(await list()).toEqual(['kafka-cluster 5', 't 3', 't 4', 'x 4']);
    for (const field of ['resourceTypeFilter', 'patternTypeFilter', 'operation', 'permissionType'])
      for (const unknown of [0, 99]) {
        const request = { ...filter, resourceTypeFilter: 1, resourceNameFilter: null, operation: 1, [field]: unknown };
        expect(await clients.admin.send(describeAclsApi, request), `${field}=${unknown}`).toMatchObject({ errorCode: 42, resources: [] });
      }
    const writes = { ...filter, resourceTypeFilter: 1, resourceNameFilter: null, operation: WRITE };
    const { filterResults } = await clients.admin.send(deleteAclsApi, { filters: [writes] });
    expect(filterResults[0]!.matchingAcls.map(({ resourceName }) => resourceName).toSorted()).toEqual(['t', 'x']);
    expect(await list()).toEqual(['kafka-cluster 5', 't 3']);
  }));

test('refuses ACLs if the broker has no authorizer, because nothing would obey them', () =>
  withClients(async (clients) => {
    const { results } = await clients.admin.send(createAclsApi, { creations: [acl(TOPIC, 't', READ)] });
    expect(results).toMatchObject([{ errorCode: 54, errorMessage: 'No Authorizer is configured.' }]);
  }, withLogins));

test('every node of a cluster checks the client that asked, also when it forwards the request', async () => {
  const login =
    'org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="a" user_admin="a" user_alice="b";';
  const cluster = await startCluster({
    logLevel: 'silent',
    properties: {
      ...withAcls,
      ...patientNodes,
      'super.users': 'User:admin',
      'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
      'sasl.mechanism.controller.protocol': 'PLAIN',
      'listener.name.plaintext.plain.sasl.jaas.config': login,
      'listener.name.controller.plain.sasl.jaas.config': login,
    },
  });
  const settings = {
    platform: nodePlatform({ log: { level: 'silent' } }),
    clientId: 'test',
    requestTimeoutMs: 60_000,
    connectTimeoutMs: 60_000,
    maxInFlightRequests: 5,
    maxResponseBytes: 1 << 20,
  };
  const topic = (name: string) => ({ name, numPartitions: 1, replicationFactor: 3, assignments: [], configs: [] });
  const create = async (connection: BrokerConnection, name: string) =>
    (await connection.send(apis.createTopics, { topics: [topic(name)], timeoutMs: 30_000 })).topics[0]!.errorCode;
  for (const broker of cluster.nodes) {
    const [byAdmin, byAlice] = [
      await openConnection(broker, { ...settings, sasl: admin }),
      await openConnection(broker, { ...settings, sasl: alice }),
    ];
    const creations = [acl(TOPIC, `mine${broker.id}`, CREATE)];
    expect(errorsIn(await byAlice.send(createAclsApi, { creations }))).toEqual([31]);
    expect(errorsIn(await byAdmin.send(createAclsApi, { creations }))).toEqual([]);
    await expect.poll(() => create(byAlice, `mine${broker.id}`)).toBe(0);
    expect(await create(byAlice, `yours${broker.id}`)).toBe(29);
    byAdmin.close();
    byAlice.close();
  }
  await cluster.stop();
});

test('a client that may only describe a topic cannot delete it while it is created', () =>
  withClients(async (clients) => {
    await clients.admin.send(createAclsApi, { creations: [acl(TOPIC, '*', DESCRIBE)] });
    for (let round = 0; round < 20; round++) {
      const name = `new-${round}`;
      const [, deletion] = await Promise.all([
        clients.admin.send(apis.createTopics, newTopics(name)),
        clients.alice.sendVersion(apis.deleteTopics, { topicNames: [name], timeoutMs: 1000 }, 5),
      ]);
      expect(errorsIn(deletion)).toBeOneOf([[3], [29]]);
    }
  }));

test('an unknown topic ID is reported as unknown, not as denied', () =>
  withClients(async (clients) => {
    const topicId = 'AAAAAAAAQACAAAAAAAAACQ';
    const topicData = [{ topicId, partitionData: [{ index: 0, records: batch(['a']) }] }];
    expect(errorsIn(await clients.alice.sendVersion(apis.produce, { ...produced(), topicData }, 13))).toEqual([100]);
    expect(errorsIn(await clients.alice.sendVersion(apis.deleteTopics, { topics: [{ topicId }], timeoutMs: 1000 }, 6))).toEqual([100]);
  }));

describe('a fetch session whose topics were allowed', () => {
  /** Returns a function that sends the next request of the session, and returns its errors. */
  async function checkedSession(clients: Clients, owner: BrokerConnection, topic: string) {
    await clients.admin.send(createAclsApi, { creations: [acl(TOPIC, 't', READ)] });
    const { sessionId } = await owner.sendVersion(apis.fetch, { ...fetched(topic), sessionEpoch: 0 }, 12);
    let sessionEpoch = 1;
    const next = async (connection: BrokerConnection, ...added: string[]) =>
      errorsIn(await connection.sendVersion(apis.fetch, { ...fetched(...added), sessionId, sessionEpoch: sessionEpoch++ }, 12));
    expect(await next(owner)).toEqual([]);
    return next;
  }

  test('is checked again when an ACL is revoked, and not for each request', () =>
    withClients(async (clients) => {
      const next = await checkedSession(clients, clients.alice, 't');
      const checks = vi.spyOn(NodeAuthorizer.prototype, 'allows');
      const errors = await next(clients.alice, 't');
      const ofAlice = checks.mock.calls.filter(([{ user }]) => user === 'alice');
      checks.mockRestore();
      expect([errors, ofAlice]).toEqual([[], []]);
      const ofTopic = { resourceTypeFilter: TOPIC, resourceNameFilter: 't', patternTypeFilter: AclPatternType.LITERAL };
      const filter = { ...ofTopic, principalFilter: null, hostFilter: null, operation: READ, permissionType: AclPermission.ALLOW };
      await clients.admin.send(deleteAclsApi, { filters: [filter] });
      expect([await next(clients.alice), await next(clients.alice)]).toEqual([[29], [29]]);
    }));

  test('is checked again when a topic is added', () =>
    withClients(async (clients) => {
      const next = await checkedSession(clients, clients.alice, 't');
      expect(await next(clients.alice, 'other')).toEqual([29]);
    }));

  test('is checked again for another user', () =>
    withClients(async (clients) => {
      const next = await checkedSession(clients, clients.admin, 'other');
      expect(await next(clients.alice)).toEqual([29]);
    }));
});
