import { resultsOf } from '../src/internal.js';
import { FakeBroker } from '@millrace/network-client/fake-broker';
import { Simulation } from '@millrace/platform/simulated';
import { ErrorCode } from '@millrace/protocol';
import { alterShareGroupOffsetsApi } from '@millrace/protocol/messages/alter-share-group-offsets';
import { deleteShareGroupOffsetsApi } from '@millrace/protocol/messages/delete-share-group-offsets';
import { describeShareGroupOffsetsApi } from '@millrace/protocol/messages/describe-share-group-offsets';
import { findCoordinatorApi } from '@millrace/protocol/messages/find-coordinator';
import { listGroupsApi } from '@millrace/protocol/messages/list-groups';
import { shareGroupDescribeApi } from '@millrace/protocol/messages/share-group-describe';
import { streamsGroupDescribeApi } from '@millrace/protocol/messages/streams-group-describe';
import { expect, test } from 'vitest';
import { Admin } from '../src/index.js';

const TOPIC_ID = 'BBBBBBBBBBBBBBBBBBBBBA';

function world(seed: number) {
  const simulation = new Simulation(seed);
  const broker = new FakeBroker(simulation.node('broker').platform, 'broker');
  const admin = new Admin({ bootstrapServers: 'broker:9092', platform: simulation.node('client').platform, defaultApiTimeoutMs: 5_000 });
  broker.handle(findCoordinatorApi, ({ coordinatorKeys }) => ({
    throttleTimeMs: 0,
    coordinators: coordinatorKeys.map((key) => ({ key, nodeId: 1, host: 'broker', port: 9092, errorCode: 0, errorMessage: null })),
  }));
  return { broker, admin, tell: <T>(story: () => Promise<T>): Promise<T> => simulation.complete(broker.listen().then(story)) };
}

test('lists the groups of all types, or only those of consumers', async () => {
  const { broker, admin, tell } = world(1);
  const group = (groupId: string, protocolType: string, groupType: string) => ({ groupId, protocolType, groupState: 'Stable', groupType });
  const filters: unknown[] = [];
  broker.handle(listGroupsApi, ({ statesFilter, typesFilter }) => {
    filters.push([statesFilter, typesFilter]);
    return {
      throttleTimeMs: 0,
      errorCode: 0,
      groups: [
        group('s', 'share', 'share'),
        group('c', 'consumer', 'classic'),
        group('connect', 'connect', 'classic'),
        group('by-hand', '', 'classic'),
        group('n', 'consumer', 'consumer'),
      ],
    };
  });
  await tell(async () => {
    const names = (groups: readonly { groupId: string }[]): string[] => groups.map(({ groupId }) => groupId);
    expect(names(await admin.listGroups({ states: ['Stable'], types: ['share', 'classic'] }))).toEqual([
      'by-hand',
      'c',
      'connect',
      'n',
      's',
    ]);
    expect(filters).toEqual([[['Stable'], ['share', 'classic']]]);
    expect(names(await admin.listGroups({ protocolTypes: ['connect', 'share'] }))).toEqual(['connect', 's']);
    expect(names(await admin.listConsumerGroups())).toEqual(['by-hand', 'c', 'n']);
  });
});

test('describes the members of a share group', async () => {
  const { broker, admin, tell } = world(2);
  broker.handle(shareGroupDescribeApi, ({ groupIds }) => ({
    throttleTimeMs: 0,
    groups: groupIds.map((groupId) => ({
      errorCode: groupId === 'g' ? 0 : ErrorCode.GROUP_ID_NOT_FOUND,
      errorMessage: groupId === 'g' ? null : 'Group none not found.',
      groupId,
      groupState: groupId === 'g' ? 'Stable' : 'Dead',
      groupEpoch: 5,
      assignmentEpoch: 4,
      assignorName: 'simple',
      members: [
        {
          memberId: 'm',
          rackId: 'r',
          memberEpoch: 4,
          clientId: 'c',
          clientHost: '/h',
          subscribedTopicNames: ['t'],
          assignment: { topicPartitions: [{ topicId: TOPIC_ID, topicName: 't', partitions: [0, 2] }] },
        },
      ],
    })),
  }));
  const assignment = [
    { topic: 't', partition: 0 },
    { topic: 't', partition: 2 },
  ];
  expect(await tell(() => admin.describeShareGroups(['g', 'none']))).toMatchObject([
    {
      error: null,
      state: 'Stable',
      epoch: 5,
      assignmentEpoch: 4,
      members: [{ memberId: 'm', rackId: 'r', epoch: 4, clientId: 'c', clientHost: '/h', assignment }],
    },
    { error: { name: 'GROUP_ID_NOT_FOUND', message: "share group 'none': Group none not found." } },
  ]);
});

test('lists the offsets of a share group, and null where it has none', async () => {
  const { broker, admin, tell } = world(3);
  const asked: unknown[] = [];
  broker.handle(describeShareGroupOffsetsApi, ({ groups }) => {
    asked.push(groups[0]?.topics);
    const partition = { errorCode: 0, errorMessage: null };
    return {
      throttleTimeMs: 0,
      groups: groups.map(({ groupId }) => ({
        groupId,
        errorCode: groupId === 'g' ? 0 : ErrorCode.GROUP_ID_NOT_FOUND,
        errorMessage: null,
        topics: [
          {
            topicName: 't',
            topicId: TOPIC_ID,
            partitions: [
              { ...partition, partitionIndex: 0, startOffset: 7, leaderEpoch: 1, lag: 3 },
              { ...partition, partitionIndex: 1, startOffset: -1, leaderEpoch: -1, lag: -1 },
            ],
          },
        ],
      })),
    };
  });
  await tell(async () => {
    const partition = { topic: 't', partition: 1 };
    expect(await admin.listShareGroupOffsets('g')).toMatchObject([
      { topic: 't', partition: 0, startOffset: 7, leaderEpoch: 1, lag: 3 },
      { partition: 1, startOffset: null, leaderEpoch: null, lag: null },
    ]);
    await admin.listShareGroupOffsets('g', [partition]);
    expect(asked).toMatchObject([null, [{ topicName: 't', partitions: [1] }]]);
    await expect(admin.listShareGroupOffsets('none')).rejects.toMatchObject({ name: 'GROUP_ID_NOT_FOUND' });
  });
});

test('alters and deletes the offsets of a share group without members', async () => {
  const { broker, admin, tell } = world(4);
  let errorCode: number = ErrorCode.NONE;
  broker.handle(alterShareGroupOffsetsApi, ({ topics }) => ({
    throttleTimeMs: 0,
    errorCode,
    responses: topics.map(({ topicName, partitions }) => ({
      topicName,
      topicId: TOPIC_ID,
      partitions: partitions.map(({ partitionIndex, startOffset }) => ({ partitionIndex, errorCode: startOffset === 5 ? 0 : 1 })),
    })),
  }));
  broker.handle(deleteShareGroupOffsetsApi, ({ topics }) => ({
    throttleTimeMs: 0,
    errorCode,
    responses: topics.map(({ topicName }) => ({ topicName, topicId: TOPIC_ID, errorCode: topicName === 't' ? 0 : 3 })),
  }));
  const offsets = [
    { topic: 't', partition: 0, offset: 5 },
    { topic: 't', partition: 1, offset: 6 },
  ];
  await tell(async () => {
    expect(await resultsOf(admin.alterShareGroupOffsets('g', offsets))).toMatchObject([
      { error: null },
      { error: { name: 'OFFSET_OUT_OF_RANGE' } },
    ]);
    expect(await resultsOf(admin.deleteShareGroupOffsets('g', ['t', 'u']))).toMatchObject([
      { topic: 't', error: null },
      { topic: 'u', error: { name: 'UNKNOWN_TOPIC_OR_PARTITION' } },
    ]);
    errorCode = ErrorCode.NON_EMPTY_GROUP;
    await expect(admin.alterShareGroupOffsets('g', offsets)).rejects.toMatchObject({ name: 'NON_EMPTY_GROUP' });
    await expect(admin.deleteShareGroupOffsets('g', ['t'])).rejects.toMatchObject({ name: 'NON_EMPTY_GROUP' });
  });
});

test('describes the topology and the tasks of a streams group', async () => {
  const { broker, admin, tell } = world(5);
  const topicOf = (name: string) => ({ name, partitions: 0, replicationFactor: 0, topicConfigs: [] });
  const tasks = [{ subtopologyId: '0', partitions: [0, 2] }];
  const none = { activeTasks: [], standbyTasks: [], warmupTasks: [] };
  const found = {
    errorCode: 0,
    errorMessage: null,
    groupState: 'Stable',
    groupEpoch: 5,
    assignmentEpoch: 4,
    topology: {
      epoch: 1,
      subtopologies: [
        {
          subtopologyId: '0',
          sourceTopics: ['t'],
          repartitionSinkTopics: ['g-r-repartition'],
          stateChangelogTopics: [topicOf('g-s-changelog')],
          repartitionSourceTopics: [],
        },
      ],
    },
    members: [
      {
        memberId: 'm',
        memberEpoch: 4,
        instanceId: null,
        rackId: 'r',
        clientId: 'c',
        clientHost: '/h',
        topologyEpoch: 1,
        processId: 'p',
        userEndpoint: { host: 'here', port: 8080 },
        clientTags: [],
        taskOffsets: [],
        taskEndOffsets: [],
        assignment: { ...none, activeTasks: tasks },
        targetAssignment: { ...none, standbyTasks: tasks },
        isClassic: false,
      },
    ],
  };
  const unknown = { errorCode: ErrorCode.GROUP_ID_NOT_FOUND, errorMessage: 'Group none not found.', groupState: 'Dead' };
  broker.handle(streamsGroupDescribeApi, ({ groupIds }) => ({
    throttleTimeMs: 0,
    groups: groupIds.map((groupId) => ({ ...found, ...(groupId === 'none' && { ...unknown, topology: null, members: [] }), groupId })),
  }));
  expect(await tell(() => admin.describeStreamsGroups(['g', 'none']))).toMatchObject([
    {
      groupId: 'g',
      error: null,
      state: 'Stable',
      coordinator: { nodeId: 1, host: 'broker', port: 9092 },
      epoch: 5,
      assignmentEpoch: 4,
      topologyEpoch: 1,
      subtopologies: [{ sourceTopics: ['t'], repartitionSinkTopics: ['g-r-repartition'], stateChangelogTopics: ['g-s-changelog'] }],
      members: [
        {
          memberId: 'm',
          processId: 'p',
          userEndpoint: { host: 'here', port: 8080 },
          assignment: { activeTasks: tasks, standbyTasks: [] },
          targetAssignment: { activeTasks: [], standbyTasks: tasks },
        },
      ],
    },
    { error: { name: 'GROUP_ID_NOT_FOUND', message: "streams group 'none': Group none not found." }, topologyEpoch: null, members: [] },
  ]);
});
