/** The life of a share group over the network: members, partitions, offsets, and its end. */
import { ErrorCode } from '@millrace/protocol';
import { alterShareGroupOffsetsApi } from '@millrace/protocol/messages/alter-share-group-offsets';
import { deleteShareGroupOffsetsApi } from '@millrace/protocol/messages/delete-share-group-offsets';
import { describeShareGroupOffsetsApi } from '@millrace/protocol/messages/describe-share-group-offsets';
import { shareGroupDescribeApi } from '@millrace/protocol/messages/share-group-describe';
import { shareGroupHeartbeatApi } from '@millrace/protocol/messages/share-group-heartbeat';
import { expect, test } from 'vitest';
import { createPartitions, deleteGroups, deleteTopics, findCoordinator, listGroups } from '../apis.js';
import { batch, type Story, withBroker } from '../story.js';

const settings = { 'share.coordinator.state.topic.num.partitions': '2' };

async function beat(story: Story, memberId: string, memberEpoch: number, topics: string[] | null = null) {
  return story.request(shareGroupHeartbeatApi, { groupId: 'g', memberId, memberEpoch, subscribedTopicNames: topics });
}

async function begin(story: Story, partitions = 2): Promise<string> {
  const topicId = await story.createTopic('t', {}, partitions);
  await story.request(findCoordinator, { keyType: 0, coordinatorKeys: ['g'] });
  await story.wait(10);
  return topicId;
}

/** Joins, and waits until the share coordinator has begun the partitions. Returns the epoch and the partitions of the member. */
async function join(story: Story, memberId: string): Promise<{ epoch: number; partitions: number[] }> {
  let { memberEpoch, errorCode, errorMessage, assignment } = await beat(story, memberId, 0, ['t']);
  expect([errorCode, errorMessage]).toEqual([0, null]);
  for (let waited = 0; (assignment?.topicPartitions.length ?? 0) === 0 && waited < 30; waited++) {
    await story.wait(1_000);
    ({ memberEpoch, assignment } = await beat(story, memberId, memberEpoch));
  }
  return { epoch: memberEpoch, partitions: assignment?.topicPartitions.flatMap((one) => one.partitions) ?? [] };
}

async function startOffsets(story: Story): Promise<(readonly [number, number, number])[]> {
  const { groups } = await story.request(describeShareGroupOffsetsApi, { groups: [{ groupId: 'g', topics: null }] });
  return groups[0]!.topics.flatMap(({ partitions }) =>
    partitions.map(({ partitionIndex, startOffset, lag }) => [partitionIndex, startOffset, lag] as const),
  );
}

test('assigns each partition to a member, and shares partitions among more members', () =>
  withBroker(settings, async (story) => {
    await begin(story);
    expect((await join(story, 'a')).partitions).toEqual([0, 1]);
    const b = await join(story, 'b');
    const c = await join(story, 'c');
    expect([b.partitions.length, c.partitions.length]).toEqual([1, 1]);
    const { groups } = await story.request(shareGroupDescribeApi, { groupIds: ['g', 'none'], includeAuthorizedOperations: false });
    expect(groups).toMatchObject([
      { groupId: 'g', groupState: 'Stable', assignorName: 'simple', members: [{ memberId: 'a' }, { memberId: 'b' }, { memberId: 'c' }] },
      { groupId: 'none', errorCode: ErrorCode.GROUP_ID_NOT_FOUND },
    ]);
    expect((await story.request(listGroups, { statesFilter: [], typesFilter: ['share'] })).groups).toMatchObject([
      { groupId: 'g', protocolType: 'share', groupState: 'Stable', groupType: 'share' },
    ]);
  }));

test('removes members that leave or send no heartbeats, also after a crash', () =>
  withBroker(settings, async (story) => {
    await begin(story);
    const { epoch } = await join(story, 'a');
    await join(story, 'b');
    expect(await beat(story, 'b', -1)).toMatchObject({ errorCode: 0, memberEpoch: -1 });
    expect(await beat(story, 'b', 1)).toMatchObject({ errorCode: ErrorCode.UNKNOWN_MEMBER_ID });
    expect(await beat(story, 'a', epoch + 5)).toMatchObject({ errorCode: ErrorCode.FENCED_MEMBER_EPOCH });
    await story.killAndStart();
    await story.wait(100);
    const state = async () =>
      (await story.request(shareGroupDescribeApi, { groupIds: ['g'], includeAuthorizedOperations: false })).groups[0]!.groupState;
    expect(await state()).toBe('Stable');
    await story.wait(46_000);
    expect(await state()).toBe('Empty');
  }));

test('gives members the partitions that a topic gets later', () =>
  withBroker(settings, async (story) => {
    await begin(story, 1);
    let { epoch } = await join(story, 'a');
    await story.request(createPartitions, { topics: [{ name: 't', count: 3, assignments: null }], timeoutMs: 1000, validateOnly: false });
    let partitions: number[] = [];
    for (let round = 0; round < 10 && partitions.length < 3; round++) {
      await story.wait(2_000);
      const response = await beat(story, 'a', epoch);
      epoch = response.memberEpoch;
      partitions = response.assignment?.topicPartitions.flatMap((one) => one.partitions) ?? partitions;
    }
    expect(partitions).toEqual([0, 1, 2]);
  }));

test('resets, describes and deletes the offsets of an empty group', () =>
  withBroker(settings, async (story) => {
    const topicId = await begin(story);
    for (let record = 0; record < 5; record++) await story.produceTo('t', 0, batch(['x']));
    const topics = [
      { topicName: 't', partitions: [0, 7].map((partitionIndex) => ({ partitionIndex, startOffset: 2 })) },
      { topicName: 'none', partitions: [{ partitionIndex: 0, startOffset: 0 }] },
    ];
    await join(story, 'a');
    expect(await story.request(alterShareGroupOffsetsApi, { groupId: 'g', topics })).toMatchObject({
      errorCode: ErrorCode.NON_EMPTY_GROUP,
    });
    await beat(story, 'a', -1);
    const unknown = { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION };
    expect(await story.request(alterShareGroupOffsetsApi, { groupId: 'g', topics })).toMatchObject({
      errorCode: 0,
      responses: [
        {
          topicName: 't',
          topicId,
          partitions: [
            { partitionIndex: 0, errorCode: 0 },
            { partitionIndex: 7, ...unknown },
          ],
        },
        { topicName: 'none', partitions: [unknown] },
      ],
    });
    expect(await startOffsets(story)).toEqual([
      [0, 2, 3],
      [1, -1, -1],
    ]);
    expect(
      await story.request(deleteShareGroupOffsetsApi, { groupId: 'g', topics: [{ topicName: 't' }, { topicName: 'none' }] }),
    ).toMatchObject({
      errorCode: 0,
      responses: [
        { topicName: 't', errorCode: 0 },
        { topicName: 'none', ...unknown },
      ],
    });
    expect(await startOffsets(story)).toEqual([]);
  }));

test('says that there are no offsets to delete for a topic that the group has not read', () =>
  withBroker(settings, async (story) => {
    await begin(story);
    await story.createTopic('unread');
    await join(story, 'a');
    await beat(story, 'a', -1);
    const { responses } = await story.request(deleteShareGroupOffsetsApi, { groupId: 'g', topics: [{ topicName: 'unread' }] });
    expect(responses).toMatchObject([
      { topicName: 'unread', errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, errorMessage: 'There is no offset information to delete.' },
    ]);
    expect(await startOffsets(story)).toHaveLength(2);
  }));

test('deletes a group with its state, and forgets deleted topics', () =>
  withBroker(settings, async (story) => {
    await begin(story);
    await join(story, 'a');
    expect(await story.request(deleteGroups, { groupsNames: ['g'] })).toMatchObject({
      results: [{ errorCode: ErrorCode.NON_EMPTY_GROUP }],
    });
    expect(await startOffsets(story)).toHaveLength(2);
    await beat(story, 'a', -1);
    await story.request(deleteTopics, { topicNames: ['t'], timeoutMs: 1000 }, 5);
    await story.wait(10);
    expect(await startOffsets(story)).toEqual([]);
    expect(await story.request(deleteGroups, { groupsNames: ['g'] })).toMatchObject({ results: [{ errorCode: 0 }] });
    expect((await story.request(listGroups, { statesFilter: [], typesFilter: [] })).groups).toEqual([]);
  }));

test('describes and deletes a group whose coordinator moved while a topic was deleted', () =>
  withBroker({ ...settings, 'offsets.topic.num.partitions': '1' }, async (story) => {
    const topicId = await begin(story);
    await join(story, 'a');
    await beat(story, 'a', -1);
    // The coordinator before this one did not write that the first topic of this name is gone.
    const topics = ['AAAAAAAAAAAAAAAAAAAAAQ', topicId];
    const initializedTopics = topics.map((id) => ({ topicId: id, topicName: 't', partitions: [0, 1], unknownTags: undefined }));
    const value = { initializingTopics: [], initializedTopics, deletingTopics: [], unknownTags: undefined };
    const record = { type: 'share-group-state-partition-metadata', key: { groupId: 'g' }, value } as const;
    story.node.node.groups.decideInAll(() => ({ records: [record], events: [], responses: [], deadlines: [] }));
    expect(await startOffsets(story)).toHaveLength(2);
    expect(await story.request(deleteGroups, { groupsNames: ['g'] })).toMatchObject({ results: [{ errorCode: 0 }] });
  }));

test.each([
  [{ memberId: '' }, ErrorCode.INVALID_REQUEST],
  [{ groupId: '' }, ErrorCode.INVALID_REQUEST],
  [{ rackId: '' }, ErrorCode.INVALID_REQUEST],
  [{ subscribedTopicNames: null }, ErrorCode.INVALID_REQUEST],
  [{ memberEpoch: -2 }, ErrorCode.INVALID_REQUEST],
  [{ memberEpoch: 3 }, ErrorCode.GROUP_ID_NOT_FOUND],
])('refuses a first heartbeat with %o', (change, errorCode) =>
  withBroker(settings, async (story) => {
    await begin(story);
    const request = { groupId: 'g', memberId: 'a', memberEpoch: 0, rackId: null, subscribedTopicNames: ['t'], ...change };
    expect(await story.request(shareGroupHeartbeatApi, request)).toMatchObject({ errorCode, assignment: null });
  }),
);
