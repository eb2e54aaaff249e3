/** The life of a streams group over the network. The package `coordinator` tests its decisions. */
import { ErrorCode } from '@millrace/protocol';
import { expect, test } from 'vitest';
import { deleteGroups, describeConfigs, findCoordinator, listGroups, updateFeatures } from '../apis.js';
import { CHANGELOG, heartbeatOf, streamsGroupDescribe, streamsGroupHeartbeat } from '../streams-requests.js';
import { type Story, withBroker } from '../story.js';

async function begin(story: Story): Promise<void> {
  await story.createTopic('orders', {}, 2);
  await story.request(findCoordinator, { keyType: 0, coordinatorKeys: ['g'] });
  await story.wait(10);
}

const beat = (story: Story, memberId: string, memberEpoch: number, source?: string) =>
  story.request(streamsGroupHeartbeat, heartbeatOf(memberId, memberEpoch, source));
const describeGroup = async (story: Story) =>
  (await story.request(streamsGroupDescribe, { groupIds: ['g'], includeAuthorizedOperations: false })).groups[0]!;

test('creates the internal topics, assigns the tasks, and survives a crash', () =>
  withBroker({}, async (story) => {
    await begin(story);
    const first = await beat(story, 'a', 0);
    expect(first).toMatchObject({ errorCode: 0, memberEpoch: 1, activeTasks: [], heartbeatIntervalMs: 5_000 });
    expect(first.status!.map(({ statusCode, statusDetail }) => [statusCode, statusDetail])).toEqual([
      [5, 'Assignment delayed due to the configured initial rebalance delay.'],
      [3, `Internal topics are missing: ${CHANGELOG}`],
    ]);
    await story.wait(3_100);
    expect(story.partitionsOf(CHANGELOG)).toHaveLength(2);
    const resources = [{ resourceType: 2, resourceName: CHANGELOG, configurationKeys: ['cleanup.policy'] }];
    expect((await story.request(describeConfigs, { resources })).results[0]!.configs).toMatchObject([{ value: 'compact' }]);
    await story.wait(1_000);
    const second = await beat(story, 'a', 1);
    expect(second).toMatchObject({ errorCode: 0, status: [], activeTasks: [{ subtopologyId: '0', partitions: [0, 1] }] });
    expect(await describeGroup(story)).toMatchObject({ groupState: 'Stable', assignorName: 'sticky', members: [{ memberId: 'a' }] });
    const listed = await story.request(listGroups, { statesFilter: [], typesFilter: ['streams'] });
    expect(listed.groups).toMatchObject([{ groupId: 'g', protocolType: 'streams', groupState: 'Stable', groupType: 'streams' }]);
    const gauge = 'kafka.server:type=group-coordinator-metrics,state=Stable streams-group-count';
    expect(story.host.platform.metrics.snapshot().find(({ name, attribute }) => `${name} ${attribute}` === gauge)?.value).toBe(1);

    await story.killAndStart();
    await story.wait(100);
    expect(await beat(story, 'a', second.memberEpoch)).toMatchObject({ errorCode: 0, memberEpoch: second.memberEpoch, activeTasks: null });
    expect(await story.request(deleteGroups, { groupsNames: ['g'] })).toMatchObject({
      results: [{ errorCode: ErrorCode.NON_EMPTY_GROUP }],
    });
    expect(await beat(story, 'a', -1)).toMatchObject({ errorCode: 0, memberEpoch: -1 });
    expect(await story.request(deleteGroups, { groupsNames: ['g'] })).toMatchObject({ results: [{ errorCode: 0 }] });
    expect(await describeGroup(story)).toMatchObject({ errorCode: ErrorCode.GROUP_ID_NOT_FOUND });
  }));

test('says why it cannot create an internal topic', () =>
  withBroker({ 'group.streams.initial.rebalance.delay.ms': '0' }, async (story) => {
    await begin(story);
    const request = heartbeatOf('a', 0);
    request.topology!.subtopologies[0]!.stateChangelogTopics[0]!.replicationFactor = 3;
    await story.request(streamsGroupHeartbeat, request);
    await story.wait(1_000);
    const { status } = await beat(story, 'a', 2);
    expect(status).toMatchObject([{ statusCode: 3 }]);
    expect(status![0]!.statusDetail).toMatch(
      new RegExp(`^Internal topics are missing: ${CHANGELOG}; Creation failed: ${CHANGELOG} \\(.*replica`, 'i'),
    );
  }));

test('refuses topologies with internal topics or invalid names, and every request without the feature', () =>
  withBroker({}, async (story) => {
    await begin(story);
    const invalid = { errorCode: ErrorCode.STREAMS_INVALID_TOPOLOGY };
    expect(await beat(story, 'a', 0, '__consumer_offsets')).toMatchObject(invalid);
    expect(await beat(story, 'a', 0, 'a/b')).toMatchObject(invalid);
    const featureUpdates = [{ feature: 'streams.version', maxVersionLevel: 0, upgradeType: 2 }];
    expect(await story.request(updateFeatures, { timeoutMs: 1000, featureUpdates })).toMatchObject({ errorCode: 0 });
    expect(await beat(story, 'a', 0)).toMatchObject({ errorCode: ErrorCode.UNSUPPORTED_VERSION });
    expect(await describeGroup(story)).toMatchObject({ errorCode: ErrorCode.UNSUPPORTED_VERSION });
  }));
