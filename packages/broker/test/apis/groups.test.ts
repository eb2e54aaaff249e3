/** Classic groups over the network, also after a restart or a crash of the broker. */
import { describe, expect, test } from 'vitest';
import { ErrorCode } from '@millrace/protocol';
import {
  deleteGroups,
  deleteTopics,
  describeGroups,
  findCoordinator,
  heartbeat,
  joinGroup,
  leaveGroup,
  listGroups,
  offsetCommit,
  offsetDelete,
  offsetFetch,
  syncGroup,
} from '../apis.js';
import { withBroker, type Story } from '../story.js';

const bytes = (text: string) => new TextEncoder().encode(text);
const text = (value: Uint8Array | null) => (value === null ? null : new TextDecoder().decode(value));
const { COORDINATOR_LOAD_IN_PROGRESS, GROUP_ID_NOT_FOUND, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode;

const join = (memberId: string, more: object = {}) => ({
  groupId: 'g',
  sessionTimeoutMs: 10_000,
  rebalanceTimeoutMs: 5000,
  memberId,
  groupInstanceId: null,
  protocolType: 'consumer',
  protocols: [{ name: 'range', metadata: bytes('subscription') }],
  reason: null,
  ...more,
});
const sync = (memberId: string, generationId: number, more: object = {}) => ({
  groupId: 'g',
  generationId,
  memberId,
  groupInstanceId: null,
  protocolType: 'consumer',
  protocolName: 'range',
  assignments: [{ memberId, assignment: bytes(`for ${memberId.slice(0, 6)}`) }],
  ...more,
});
const commit = (committedOffset: number, more: object = {}) => ({
  groupId: 'g',
  generationIdOrMemberEpoch: -1,
  memberId: '',
  groupInstanceId: null,
  topics: [{ name: 't', partitions: [{ partitionIndex: 0, committedOffset, committedLeaderEpoch: 0, committedMetadata: 'meta' }] }],
  ...more,
});

async function coordinator(story: Story): Promise<void> {
  await story.createTopic('t', {}, 2);
  const { coordinators } = await story.request(findCoordinator, { keyType: 0, coordinatorKeys: ['g'] });
  expect(coordinators).toMatchObject([{ key: 'g', nodeId: 1, host: 'broker', port: 9092, errorCode: 0 }]);
}

/** A group with one member, which has its assignment. */
async function stable(story: Story, more: object = {}): Promise<string> {
  await coordinator(story);
  let joined = await story.request(joinGroup, join('', more));
  if (joined.errorCode === ErrorCode.MEMBER_ID_REQUIRED) joined = await story.request(joinGroup, join(joined.memberId, more));
  expect(joined).toMatchObject({ errorCode: 0, generationId: 1 });
  const groupInstanceId = 'groupInstanceId' in more ? more.groupInstanceId : null;
  expect(await story.request(syncGroup, sync(joined.memberId, 1, { groupInstanceId }))).toMatchObject({
    errorCode: 0,
    protocolName: 'range',
  });
  return joined.memberId;
}

async function fetched(story: Story, groupId = 'g') {
  const { groups } = await story.request(
    offsetFetch,
    { groups: [{ groupId, memberId: null, memberEpoch: -1, topics: null }], requireStable: true },
    9,
  );
  const partitions = (groups[0]!.topics ?? []).flatMap(({ name, partitions: found }) =>
    found.map(({ partitionIndex, committedOffset, metadata, committedLeaderEpoch }) => [
      name,
      partitionIndex,
      committedOffset,
      metadata,
      committedLeaderEpoch,
    ]),
  );
  return [groups[0]!.errorCode, partitions];
}

describe('FindCoordinator', () => {
  test('returns the coordinators of several groups and transactional IDs', () =>
    withBroker({}, async (story) => {
      await coordinator(story);
      const codes = async (keyType: number) =>
        (await story.request(findCoordinator, { keyType, coordinatorKeys: ['a', 'b'] })).coordinators.map(({ key, errorCode }) => [
          key,
          errorCode,
        ]);
      expect(await codes(0)).toEqual([
        ['a', 0],
        ['b', 0],
      ]);
      expect(await codes(1)).toEqual(['a', 'b'].map((key) => [key, 0]));
      expect(await codes(9)).toEqual(['a', 'b'].map((key) => [key, ErrorCode.INVALID_REQUEST]));
      expect(await story.request(findCoordinator, { keyType: 0, key: 'g' }, 2)).toMatchObject({ errorCode: 0, nodeId: 1, host: 'broker' });
    }));

  test('creates __consumer_offsets with the configured settings', () =>
    withBroker({ 'offsets.topic.num.partitions': '3', 'offsets.topic.segment.bytes': '2000000' }, async (story) => {
      await coordinator(story);
      expect(story.partitionsOf('__consumer_offsets').length).toBe(3);
      expect(story.node.node.logs.get('__consumer_offsets', 0)!.config).toMatchObject({
        cleanupCompact: true,
        cleanupDelete: false,
        segmentBytes: 2_000_000,
        compressionType: 'producer',
      });
    }));
});

describe('a group', () => {
  test('waits for more members before its first generation, and later for every member to rejoin', () =>
    withBroker({ 'group.initial.rebalance.delay.ms': '3000' }, async (story) => {
      await coordinator(story);
      const other = await story.connect('other');
      const before = story.nowMs;
      const [{ memberId: a }, { memberId: b }] = [
        await story.request(joinGroup, join('')),
        await other.sendVersion(joinGroup, join(''), 9),
      ];
      const [first, second] = await Promise.all([story.request(joinGroup, join(a)), other.sendVersion(joinGroup, join(b), 9)]);
      expect(story.nowMs - before).toBeGreaterThanOrEqual(3000);
      expect([first.generationId, second.generationId, first.leader]).toEqual([1, 1, second.leader]);
      const members = [...first.members, ...second.members].map(({ memberId, metadata }) => [memberId, text(metadata)]);
      expect(new Map(members as [string, string][])).toEqual(
        new Map([
          [a, 'subscription'],
          [b, 'subscription'],
        ]),
      );
      const assignments = [a, b].map((memberId) => ({ memberId, assignment: bytes(memberId === a ? 'A' : 'B') }));
      const results = await Promise.all([
        story.request(syncGroup, sync(a, 1, { assignments: first.leader === a ? assignments : [] })),
        other.sendVersion(syncGroup, sync(b, 1, { assignments: first.leader === b ? assignments : [] }), 5),
      ]);
      expect(results.map(({ errorCode, assignment }) => [errorCode, text(assignment)])).toEqual([
        [0, 'A'],
        [0, 'B'],
      ]);
      other.close();
    }));

  test('removes members that send no heartbeats or do not rejoin', () =>
    withBroker({}, async (story) => {
      const memberId = await stable(story);
      await story.wait(9000);
      expect((await story.request(heartbeat, { groupId: 'g', generationId: 1, memberId })).errorCode).toBe(0);
      await story.wait(9000);
      const other = await story.connect('other');
      const { memberId: id } = await other.sendVersion(joinGroup, join(''), 9);
      const before = story.nowMs;
      const joined = await other.sendVersion(joinGroup, join(id), 9);
      // The session of the silent member ends before the rebalance timeout.
      expect(joined).toMatchObject({ errorCode: 0, generationId: 2, leader: id });
      expect(story.nowMs - before).toBeLessThan(5100);
      expect((await story.request(heartbeat, { groupId: 'g', generationId: 1, memberId })).errorCode).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
      other.close();
    }));

  test('removes several members at once, by member or instance ID', () =>
    withBroker({}, async (story) => {
      await stable(story, { groupInstanceId: 'i' });
      const members = [
        { memberId: 'nobody', groupInstanceId: null },
        { memberId: '', groupInstanceId: 'i' },
        { memberId: '', groupInstanceId: 'none' },
      ];
      const response = await story.request(leaveGroup, { groupId: 'g', members });
      expect(response).toMatchObject({
        errorCode: 0,
        members: [
          { errorCode: ErrorCode.UNKNOWN_MEMBER_ID },
          { groupInstanceId: 'i', errorCode: 0 },
          { errorCode: ErrorCode.UNKNOWN_MEMBER_ID },
        ],
      });
      const { groups } = await story.request(describeGroups, { groups: ['g', 'none'], includeAuthorizedOperations: true });
      expect(groups.map(({ groupState, errorCode, authorizedOperations }) => [groupState, errorCode, authorizedOperations])).toEqual([
        ['Empty', 0, 3400],
        ['Dead', GROUP_ID_NOT_FOUND, -2147483648],
      ]);
    }));

  test('is listed by state and type, and can be deleted when it is empty', () =>
    withBroker({}, async (story) => {
      await stable(story);
      await story.request(offsetCommit, commit(7, { groupId: 'simple' }), 9);
      const list = async (statesFilter: string[], typesFilter: string[] = []) => {
        const { groups } = await story.request(listGroups, { statesFilter, typesFilter });
        return groups
          .map(({ groupId, groupState, groupType, protocolType }) => [groupId, groupState, groupType, protocolType].join())
          .toSorted((a, b) => a.localeCompare(b));
      };
      expect(await list([])).toEqual(['g,Stable,classic,consumer', 'simple,Empty,classic,']);
      expect(await list(['stable'])).toEqual(['g,Stable,classic,consumer']);
      expect(await list([], ['consumer'])).toEqual([]);
      const { results } = await story.request(deleteGroups, { groupsNames: ['g', 'simple', 'none'] });
      expect(results.map(({ groupId, errorCode }) => [groupId, errorCode])).toEqual([
        ['g', ErrorCode.NON_EMPTY_GROUP],
        ['simple', 0],
        ['none', GROUP_ID_NOT_FOUND],
      ]);
      expect(await fetched(story, 'simple')).toEqual([0, []]);
    }));
});

describe('offsets', () => {
  test('are committed and fetched in every version', () =>
    withBroker({}, async (story) => {
      await coordinator(story);
      const topicId = await story.topicId('t');
      for (let version = 2; version <= 10; version++) {
        const [topic] = commit(version).topics;
        const request = commit(version, { topics: [version >= 10 ? { topicId, partitions: topic!.partitions } : topic] });
        const { topics } = await story.request(offsetCommit, request, version);
        expect([version, topics[0]!.partitions[0]!.errorCode]).toEqual([version, 0]);
        expect(await fetched(story)).toEqual([0, [['t', 0, version, 'meta', version >= 6 ? 0 : -1]]]);
      }
      for (let version = 1; version <= 7; version++) {
        const { topics } = await story.request(offsetFetch, { groupId: 'g', topics: [{ name: 't', partitionIndexes: [0, 1] }] }, version);
        expect([version, topics[0]!.partitions.map(({ committedOffset, errorCode }) => [committedOffset, errorCode])]).toEqual([
          version,
          [
            [10, 0],
            [-1, 0],
          ],
        ]);
      }
      const groups = [
        {
          groupId: 'g',
          topics: [
            { topicId, partitionIndexes: [0] },
            { topicId: 'AAAAAAAAAAAAAAAAAAAABQ', partitionIndexes: [0] },
          ],
        },
      ];
      const byId = await story.request(offsetFetch, { groups }, 10);
      expect(
        byId.groups[0]!.topics.map((topic) => [topic.topicId, topic.partitions[0]!.committedOffset, topic.partitions[0]!.errorCode]),
      ).toEqual([
        [topicId, 10, 0],
        ['AAAAAAAAAAAAAAAAAAAABQ', -1, ErrorCode.UNKNOWN_TOPIC_ID],
      ]);
    }));

  test('are refused for unknown partitions and with too long metadata', () =>
    withBroker({ 'offset.metadata.max.bytes': '10' }, async (story) => {
      await coordinator(story);
      const partition = (partitionIndex: number, committedMetadata = '') => ({
        partitionIndex,
        committedOffset: 1,
        committedLeaderEpoch: -1,
        committedMetadata,
      });
      const topics = [
        { name: 't', partitions: [partition(0, 'x'.repeat(11)), partition(1), partition(9)] },
        { name: 'none', partitions: [partition(0)] },
      ];
      const response = await story.request(offsetCommit, commit(0, { topics }), 9);
      const codes = response.topics.map(({ name, partitions }) => [
        name,
        ...partitions.map(({ partitionIndex, errorCode }) => `${partitionIndex} ${errorCode}`),
      ]);
      expect(codes).toEqual([
        ['t', `0 ${ErrorCode.OFFSET_METADATA_TOO_LARGE}`, '1 0', `9 ${UNKNOWN_TOPIC_OR_PARTITION}`],
        ['none', `0 ${UNKNOWN_TOPIC_OR_PARTITION}`],
      ]);
    }));

  test('are written with offsets.topic.compression.codec', () =>
    withBroker({ 'offsets.topic.compression.codec': '1' }, async (story) => {
      await coordinator(story);
      await story.request(offsetCommit, commit(3), 9);
      const written = story.partitionsOf('__consumer_offsets').find(({ log }) => log.logEndOffset > 0)!;
      const { records } = await story.fetchFrom('__consumer_offsets', written.index, 0);
      expect(records![22]! & 7).toBe(1);
      await story.restart();
      await story.wait(50);
      expect(await fetched(story)).toEqual([0, [['t', 0, 3, 'meta', 0]]]);
    }));

  test('fail if they are not committed within offsets.commit.timeout.ms', () =>
    withBroker({ 'offsets.commit.timeout.ms': '1000' }, async (story) => {
      await coordinator(story);
      const partitions = story.partitionsOf('__consumer_offsets');
      // Simulates a disk that never finishes writing.
      for (const partition of partitions) partition.log.onWritten = null;
      const before = story.nowMs;
      const { topics } = await story.request(offsetCommit, commit(3), 9);
      expect(topics[0]!.partitions[0]!.errorCode).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE);
      expect(story.nowMs - before).toBeGreaterThanOrEqual(1000);
      for (const partition of partitions) partition.writes.advance();
      expect((await fetched(story))[1]).toHaveLength(1);
    }));

  test('are deleted by OffsetDelete, and with their topic', () =>
    withBroker({}, async (story) => {
      await coordinator(story);
      await story.request(offsetCommit, commit(3), 9);
      const topics = [
        { name: 't', partitions: [{ partitionIndex: 0 }] },
        { name: 'none', partitions: [{ partitionIndex: 0 }] },
      ];
      const response = await story.request(offsetDelete, { groupId: 'g', topics });
      expect(response.topics.map(({ name, partitions }) => [name, partitions[0]!.errorCode])).toEqual([
        ['t', 0],
        ['none', UNKNOWN_TOPIC_OR_PARTITION],
      ]);
      expect(await fetched(story)).toEqual([0, []]);
      await story.request(offsetCommit, commit(4), 9);
      await story.request(deleteTopics, { topics: [{ name: 't', topicId: 'AAAAAAAAAAAAAAAAAAAAAA' }], timeoutMs: 1000 });
      await story.wait(10);
      expect(await fetched(story)).toEqual([0, []]);
    }));

  test('expire offsets.retention.minutes after the last member left', () =>
    withBroker({ 'offsets.retention.minutes': '1', 'offsets.retention.check.interval.ms': '10000' }, async (story) => {
      const memberId = await stable(story);
      await story.request(offsetCommit, commit(3, { memberId, generationIdOrMemberEpoch: 1 }), 9);
      for (let beat = 0; beat < 20; beat++) {
        await story.wait(5000);
        await story.request(heartbeat, { groupId: 'g', generationId: 1, memberId });
      }
      expect((await fetched(story))[1]).toHaveLength(1);
      await story.request(leaveGroup, { groupId: 'g', members: [{ memberId, groupInstanceId: null }] });
      await story.wait(50_000);
      expect((await fetched(story))[1]).toHaveLength(1);
      await story.wait(21_000);
      expect(await fetched(story)).toEqual([0, []]);
      expect((await story.request(listGroups, {})).groups).toEqual([]);
    }));
});

describe.each<[string, (story: Story) => Promise<void>]>([
  ['a restart', (story) => story.restart()],
  ['a kill', (story) => story.killAndStart()],
])('after %s', (_what, again) => {
  const whenLoaded = async (story: Story) => {
    while ((await story.request(listGroups, {})).errorCode === COORDINATOR_LOAD_IN_PROGRESS) await story.wait(1);
  };

  test('groups and offsets are unchanged, and members continue', () =>
    withBroker({}, async (story) => {
      const memberId = await stable(story);
      await story.request(offsetCommit, commit(3, { memberId, generationIdOrMemberEpoch: 1 }), 9);
      await story.request(offsetCommit, commit(5, { groupId: 'simple' }), 9);
      await again(story);
      await whenLoaded(story);
      expect(await fetched(story)).toEqual([0, [['t', 0, 3, 'meta', 0]]]);
      expect(await fetched(story, 'simple')).toEqual([0, [['t', 0, 5, 'meta', 0]]]);
      const { groups } = await story.request(describeGroups, { groups: ['g'] });
      expect(groups[0]).toMatchObject({
        groupState: 'Stable',
        protocolType: 'consumer',
        protocolData: 'range',
        members: [{ memberId, clientId: 'client', clientHost: '/client' }],
      });
      expect(text(groups[0]!.members[0]!.memberAssignment)).toBe(`for ${memberId.slice(0, 6)}`);
      expect((await story.request(heartbeat, { groupId: 'g', generationId: 1, memberId })).errorCode).toBe(0);
      // Without heartbeats the member is removed.
      await story.wait(11_000);
      expect((await story.request(describeGroups, { groups: ['g'] })).groups[0]).toMatchObject({ groupState: 'Empty', members: [] });
    }));

  test('deleted offsets stay deleted, and a static member keeps its place', () =>
    withBroker({}, async (story) => {
      const memberId = await stable(story, { groupInstanceId: 'i' });
      await story.request(offsetCommit, commit(5, { groupId: 'simple' }), 9);
      await story.request(deleteGroups, { groupsNames: ['simple'] });
      await again(story);
      await whenLoaded(story);
      expect((await story.request(listGroups, {})).groups.map(({ groupId }) => groupId)).toEqual(['g']);
      const back = await story.request(joinGroup, join('', { groupInstanceId: 'i' }));
      expect(back).toMatchObject({ errorCode: 0, generationId: 1, skipAssignment: true });
      const fenced = { groupId: 'g', generationId: 1, memberId, groupInstanceId: 'i' };
      expect((await story.request(heartbeat, fenced)).errorCode).toBe(ErrorCode.FENCED_INSTANCE_ID);
    }));
});

describe('names that are too long for a record', () => {
  test('are refused', () =>
    withBroker({}, async (story) => {
      await coordinator(story);
      // Strings in flexible requests can be longer than in records.
      for (const names of [{ protocolType: 'x'.repeat(40_000) }, { groupId: 'y'.repeat(40_000) }])
        expect(await story.request(joinGroup, join('', names))).toMatchObject({ errorCode: ErrorCode.INVALID_REQUEST });
      expect(await story.request(joinGroup, join('', { groupId: 'another' }))).toMatchObject({ errorCode: ErrorCode.MEMBER_ID_REQUIRED });
    }));
});
