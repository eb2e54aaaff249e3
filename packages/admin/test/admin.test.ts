import { resultsOf } from '../src/internal.js';
import { Simulation } from '@millrace/platform/simulated';
import { ErrorCode, type KafkaError } from '@millrace/protocol';
import { consumerGroupDescribeApi } from '@millrace/protocol/messages/consumer-group-describe';
import { createTopicsApi } from '@millrace/protocol/messages/create-topics';
import { deleteGroupsApi } from '@millrace/protocol/messages/delete-groups';
import { describeConfigsApi } from '@millrace/protocol/messages/describe-configs';
import { describeGroupsApi } from '@millrace/protocol/messages/describe-groups';
import { findCoordinatorApi } from '@millrace/protocol/messages/find-coordinator';
import { listOffsetsApi } from '@millrace/protocol/messages/list-offsets';
import { offsetCommitApi } from '@millrace/protocol/messages/offset-commit';
import { expect, test } from 'vitest';
import { FakeBroker } from '@millrace/network-client/fake-broker';
import { Admin } from '../src/index.js';

function world(seed: number) {
  const simulation = new Simulation(seed);
  const broker = new FakeBroker(simulation.node('broker').platform, 'broker');
  const admin = new Admin({ bootstrapServers: 'broker:9092', platform: simulation.node('client').platform, defaultApiTimeoutMs: 5_000 });
  const coordinator = { key: 'g', nodeId: 1, host: 'broker', port: 9092, errorCode: 0, errorMessage: null };
  broker.handle(findCoordinatorApi, (request, version) =>
    version < 4
      ? { ...coordinator, throttleTimeMs: 0 }
      : { throttleTimeMs: 0, coordinators: request.coordinatorKeys.map((key) => ({ ...coordinator, key })) },
  );
  return { simulation, broker, admin, tell: <T>(story: () => Promise<T>): Promise<T> => simulation.complete(broker.listen().then(story)) };
}

const created = (name: string, errorCode: number, errorMessage: string | null = null) => ({
  throttleTimeMs: 0,
  topics: [{ name, topicId: 'BBBBBBBBBBBBBBBBBBBBBB', errorCode, errorMessage, configs: null }],
});

test('returns an error that names the item and has the reason of the broker', async () => {
  const { broker, admin, tell } = world(1);
  broker.handle(createTopicsApi, () => created('t', ErrorCode.POLICY_VIOLATION, 'no topics on Fridays'));
  const [result] = await tell(() => resultsOf(admin.createTopics([{ topic: 't' }])));
  expect(result?.error).toMatchObject({ name: 'POLICY_VIOLATION', message: "creating topic 't': no topics on Fridays" });
});

test('says that a group still has members if its offsets cannot be changed', async () => {
  const { broker, admin, tell } = world(1);
  const partitions = [{ partitionIndex: 0, errorCode: ErrorCode.UNKNOWN_MEMBER_ID }];
  broker.handle(offsetCommitApi, () => ({ throttleTimeMs: 0, topics: [{ name: 't', partitions }] }));
  await expect(tell(() => admin.alterConsumerGroupOffsets('g', [{ topic: 't', partition: 0, offset: 0 }]))).rejects.toMatchObject({
    name: 'UNKNOWN_MEMBER_ID',
    message: expect.stringContaining("group 'g', because it still has members"),
  });
});

test('retries when another broker has become the controller', async () => {
  const { broker, admin, tell } = world(2);
  let calls = 0;
  broker.handle(createTopicsApi, () => created('t', ++calls < 3 ? ErrorCode.NOT_CONTROLLER : ErrorCode.NONE));
  expect(await tell(() => admin.createTopics([{ topic: 't' }]))).toMatchObject([{ topic: 't', error: null }]);
  expect(calls).toBe(3);
});

test('tries again what the quota for changes refuses, and returns the results in order', async () => {
  const { simulation, broker, admin, tell } = world(5);
  const asked: string[][] = [];
  broker.handle(createTopicsApi, ({ topics }) => {
    asked.push(topics.map(({ name }) => name));
    const isFirst = asked.length % 2 === 1;
    const results = topics.flatMap(({ name }) => created(name, isFirst && name !== 'c' ? ErrorCode.THROTTLING_QUOTA_EXCEEDED : 0).topics);
    return { throttleTimeMs: isFirst ? 2_000 : 0, topics: results };
  });
  const topics = ['a', 'b', 'c'].map((topic) => ({ topic }));
  const codes = (results: { error: KafkaError | null }[]) => results.map(({ error }) => error?.code ?? 0);
  await tell(async () => {
    const startedMs = simulation.timeMs;
    const results = await admin.createTopics(topics);
    expect(results.map(({ topic }) => topic)).toEqual(['a', 'b', 'c']);
    expect(codes(results)).toEqual([0, 0, 0]);
    expect(simulation.timeMs - startedMs).toBeGreaterThanOrEqual(2_000);
    expect(codes(await resultsOf(admin.createTopics(topics, { retryOnQuotaViolation: false })))).toEqual([89, 89, 0]);
  });
  expect(asked).toEqual([
    ['a', 'b', 'c'],
    ['a', 'b'],
    ['a', 'b', 'c'],
  ]);
});

test.each([3, 6])('finds the coordinator again after it has moved, with FindCoordinator v%i', async (version) => {
  const { broker, admin, tell } = world(3);
  broker.maxVersions.set(findCoordinatorApi.key, version);
  let calls = 0;
  broker.handle(deleteGroupsApi, ({ groupsNames }) => {
    const errorCode = ++calls === 1 ? ErrorCode.NOT_COORDINATOR : ErrorCode.NON_EMPTY_GROUP;
    return { throttleTimeMs: 0, results: groupsNames.map((groupId) => ({ groupId, errorCode })) };
  });
  const [result] = await tell(() => resultsOf(admin.deleteConsumerGroups(['g'])));
  expect(result).toMatchObject({ groupId: 'g', error: { name: 'NON_EMPTY_GROUP' } });
  expect(broker.seen.get('FindCoordinator')).toBe(2);
});

test('rejects after defaultApiTimeoutMs with the last error', async () => {
  const { broker, admin, tell } = world(4);
  broker.handle(createTopicsApi, () => created('t', ErrorCode.NOT_CONTROLLER));
  await expect(tell(() => admin.createTopics([{ topic: 't' }]))).rejects.toThrow(
    'CreateTopics: not done within 5000 ms. Last error: no controller is active. Do most of the controllers run, and can they reach each other?',
  );
});

test('fetches the configs of a broker from that broker, and refuses a name that is not a broker id', async () => {
  const { broker, admin, tell } = world(5);
  broker.handle(describeConfigsApi, ({ resources }) => ({
    throttleTimeMs: 0,
    results: resources.map(({ resourceType, resourceName }) => ({
      errorCode: 0,
      errorMessage: null,
      resourceType,
      resourceName,
      configs: [
        {
          name: 'log.dirs',
          value: '/data',
          readOnly: true,
          configSource: 4,
          isSensitive: false,
          synonyms: [],
          configType: 2,
          documentation: null,
        },
      ],
    })),
  }));
  const [described] = await tell(() => admin.describeConfigs([{ type: 'broker', name: '1' }]));
  expect(described?.configs).toEqual([
    {
      name: 'log.dirs',
      value: '/data',
      source: 'STATIC_BROKER_CONFIG',
      isReadOnly: true,
      isSensitive: false,
      type: 'STRING',
      documentation: null,
      synonyms: [],
    },
  ]);
  await expect(admin.describeConfigs([{ type: 'broker', name: 'one' }])).rejects.toThrow(
    "broker 'one': expected the id of a broker as the name",
  );
});

test('returns several offsets of one partition in the order of the questions', async () => {
  const { broker, admin, tell } = world(6);
  broker.topics.set('t', { topicId: 'BBBBBBBBBBBBBBBBBBBBBB', leaderEpochs: [7] });
  broker.handle(listOffsetsApi, ({ topics }) => ({
    throttleTimeMs: 0,
    topics: topics.map(({ name, partitions }) => {
      expect(new Set(partitions.map((partition) => partition.partitionIndex)).size).toBe(partitions.length);
      expect(partitions.every((partition) => partition.currentLeaderEpoch === 7)).toBe(true);
      return {
        name,
        partitions: partitions.map(({ partitionIndex, timestamp }) => ({
          partitionIndex,
          errorCode: 0,
          timestamp: -1,
          offset: timestamp === -2 ? 10 : 20,
          leaderEpoch: 7,
        })),
      };
    }),
  }));
  const at = { topic: 't', partition: 0 };
  const answers = await tell(() =>
    admin.listOffsets([
      { ...at, at: 'latest' },
      { ...at, at: 'earliest' },
      { ...at, at: { timestamp: 5 } },
    ]),
  );
  expect(answers.map((answer) => answer.offset)).toEqual([20, 10, 20]);
});

test('refuses a kind of offset that the broker does not support', async () => {
  const { broker, admin, tell } = world(7);
  broker.topics.set('t', { topicId: 'BBBBBBBBBBBBBBBBBBBBBB', leaderEpochs: [0] });
  broker.handle(listOffsetsApi, () => 'close');
  broker.maxVersions.set(listOffsetsApi.key, 6);
  await expect(tell(() => admin.listOffsets([{ topic: 't', partition: 0, at: 'maxTimestamp' }]))).rejects.toThrow(
    'broker 1 supports ListOffsets up to v6, but this lookup requires v7',
  );
});

test('describes a group of the KIP-848 protocol when there is no classic one', async () => {
  const { broker, admin, tell } = world(8);
  const missing = {
    errorCode: ErrorCode.GROUP_ID_NOT_FOUND,
    errorMessage: null,
    groupId: 'g',
    groupState: 'Dead',
    protocolType: '',
    protocolData: '',
    members: [],
  };
  broker.handle(describeGroupsApi, () => ({ throttleTimeMs: 0, groups: [missing] }));
  const owned = { topicPartitions: [{ topicId: 'BBBBBBBBBBBBBBBBBBBBBB', topicName: 't', partitions: [0, 1] }] };
  const member = {
    memberId: 'm',
    instanceId: 'i',
    memberEpoch: 3,
    clientId: 'c',
    clientHost: '/h',
    subscribedTopicNames: ['t'],
    memberType: 1,
    assignment: owned,
    targetAssignment: { topicPartitions: [] },
  };
  let errorCode: number = ErrorCode.NONE;
  broker.handle(consumerGroupDescribeApi, () => ({
    throttleTimeMs: 0,
    groups: [
      {
        errorCode,
        groupId: 'g',
        groupState: 'Reconciling',
        groupEpoch: 5,
        assignmentEpoch: 4,
        assignorName: 'uniform',
        members: errorCode === 0 ? [member] : [],
      },
    ],
  }));
  const partitions = [
    { topic: 't', partition: 0 },
    { topic: 't', partition: 1 },
  ];
  await tell(async () => {
    expect(await admin.describeConsumerGroups(['g'])).toMatchObject([
      {
        error: null,
        state: 'Reconciling',
        assignor: 'uniform',
        epoch: 5,
        targetAssignmentEpoch: 4,
        type: 'consumer',
        members: [
          {
            memberId: 'm',
            groupInstanceId: 'i',
            clientHost: '/h',
            assignment: partitions,
            epoch: 3,
            targetAssignment: [],
            upgraded: true,
          },
        ],
      },
    ]);
    errorCode = ErrorCode.GROUP_ID_NOT_FOUND;
    expect(await admin.describeConsumerGroups(['g'])).toMatchObject([{ error: { name: 'GROUP_ID_NOT_FOUND' }, state: 'Dead' }]);
  });
});

test('reports a missing group as Dead on a broker that has only classic groups', async () => {
  const { broker, admin, tell } = world(9);
  broker.handle(describeGroupsApi, () => ({
    throttleTimeMs: 0,
    groups: [{ errorCode: 0, errorMessage: null, groupId: 'g', groupState: 'Dead', protocolType: '', protocolData: '', members: [] }],
  }));
  expect(await tell(() => admin.describeConsumerGroups(['g']))).toMatchObject([{ error: null, state: 'Dead', epoch: null }]);
});
