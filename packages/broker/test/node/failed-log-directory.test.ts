/** One of two log directories fails: its partitions are offline, and are not replaced by empty ones. */
import { describe, expect, test } from 'vitest';
import { ErrorCode, ZERO_UUID } from '@millrace/protocol/internal';
import { deleteTopics, describeTopicPartitions, findCoordinator, heartbeat, metadata, offsetCommit } from '../apis.js';
import { batch, committedOffset, withBroker, type Story, valuesIn } from '../story.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { ofFailedDisks } from '@millrace/tests/settings/storage-errors.js';

expectLoggedErrors(...ofFailedDisks);

const twoDirectories = { 'log.dirs': '/data,/more', 'offsets.topic.num.partitions': '2' };

const directoryOf = (story: Story, topic: string, partition: number) => story.node.node.logs.get(topic, partition)?.directory;

function partitionInMore(story: Story, topic: string, count: number): number {
  return Array.from({ length: count }, (_, index) => index).find((index) => directoryOf(story, topic, index)!.startsWith('/more/'))!;
}

/** A group whose offsets are stored in the second directory. */
async function groupInMore(story: Story): Promise<string> {
  await story.request(findCoordinator, { keyType: 0, coordinatorKeys: ['a'] });
  const { groups } = story.node.node;
  const names = ['a', 'b', 'c', 'd', 'e', 'f'];
  return names.find((name) => directoryOf(story, '__consumer_offsets', groups.partitionFor(name))!.startsWith('/more/'))!;
}

const commitOf = (groupId: string, offset: number) => ({
  groupId,
  generationIdOrMemberEpoch: -1,
  memberId: '',
  groupInstanceId: null,
  topics: [{ name: 't', partitions: [{ partitionIndex: 0, committedOffset: offset, committedLeaderEpoch: 0, committedMetadata: '' }] }],
});

describe('a log directory that cannot be read at the start', () => {
  test('keeps its partitions offline until it is back, with their records', () =>
    withBroker(twoDirectories, async (story) => {
      await story.createTopic('t', {}, 4);
      const partition = partitionInMore(story, 't', 4);
      await story.produceTo('t', partition, batch(['a', 'b']));
      await story.stop();
      story.host.disk.failNext('list', 'EIO', '/more');
      await story.start();
      expect(await story.fetchFrom('t', partition, 0)).toMatchObject({ errorCode: ErrorCode.KAFKA_STORAGE_ERROR });
      expect(await story.produceTo('t', partition, batch(['c']))).toMatchObject({ errorCode: ErrorCode.KAFKA_STORAGE_ERROR });
      await story.restart();
      expect(valuesIn((await story.fetchFrom('t', partition, 0)).records)).toEqual(['0:a', '1:b']);
    }));

  test('does not reset committed offsets', () =>
    withBroker(twoDirectories, async (story) => {
      await story.createTopic('t');
      const group = await groupInMore(story);
      await story.request(offsetCommit, commitOf(group, 7), 9);
      await story.stop();
      story.host.disk.failNext('list', 'EIO', '/more');
      await story.start();
      expect(await committedOffset(story, group, 't', 0)).toMatchObject({ errorCode: ErrorCode.NOT_COORDINATOR });
      const { coordinators } = await story.request(findCoordinator, { keyType: 0, coordinatorKeys: [group] });
      expect(coordinators[0]).toMatchObject({ errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE });
      await story.restart();
      expect(await committedOffset(story, group, 't', 0)).toMatchObject({ errorCode: 0, committedOffset: 7 });
    }));

  test('leaves room for new topics in the other directory', () =>
    withBroker(twoDirectories, async (story) => {
      await story.stop();
      story.host.disk.failNext('list', 'EIO', '/more');
      await story.start();
      await story.createTopic('new', {}, 2);
      expect(await story.produceTo('new', 1, batch(['a']))).toMatchObject({ errorCode: 0, baseOffset: 0 });
      expect(directoryOf(story, 'new', 1)).toBe('/data/new-1');
    }));
});

test('Metadata and DescribeTopicPartitions list the replicas of a failed directory as offline until it is back', () =>
  withBroker(twoDirectories, async (story) => {
    await story.createTopic('t', {}, 2);
    const partition = partitionInMore(story, 't', 2);
    const offline = async () => {
      await story.wait(3000);
      const responses = [
        await story.request(metadata, { topics: null, allowAutoTopicCreation: false, includeTopicAuthorizedOperations: false }),
        await story.request(describeTopicPartitions, { topics: [{ name: 't' }], responsePartitionLimit: 10, cursor: null }),
      ];
      return responses.flatMap(({ topics }) => [partition, 1 - partition].map((index) => topics[0].partitions[index].offlineReplicas));
    };
    expect(await offline()).toEqual([[], [], [], []]);
    story.host.disk.failNext('write', 'EIO', '/more/');
    await story.produceTo('t', partition, batch(['x']));
    expect(await offline()).toEqual([[1], [], [1], []]);
    await story.restart();
    expect(await offline()).toEqual([[], [], [], []]);
  }));

test('a topic that was deleted and created again while a directory is read-only does not prevent the next start', () =>
  withBroker(twoDirectories, async (story) => {
    await story.createTopic('t', {}, 2);
    const partition = partitionInMore(story, 't', 2);
    await story.produceTo('t', partition, batch(['old']));
    story.host.disk.failNext('write', 'EIO', '/more/');
    await story.produceTo('t', partition, batch(['x']));
    story.host.disk.failNext('rename', 'EROFS', `/more/t-${partition}`);
    await story.request(deleteTopics, { topics: [{ name: 't', topicId: ZERO_UUID }], timeoutMs: 1000 });
    await story.createTopic('t', {}, 2);
    expect(await story.produceTo('t', partition, batch(['new']))).toMatchObject({ errorCode: 0 });
    await story.restart();
    expect(valuesIn((await story.fetchFrom('t', partition, 0)).records)).toEqual(['0:new']);
  }));

test.each(['1', '9223372036854775807'])(
  'requests of groups fail after a failed sync of __consumer_offsets, with log.flush.interval.messages=%s',
  (interval) =>
    withBroker({ ...twoDirectories, 'log.flush.interval.messages': interval }, async (story) => {
      await story.createTopic('t');
      const group = await groupInMore(story);
      const index = story.node.node.groups.partitionFor(group);
      await story.request(offsetCommit, commitOf(group, 1), 9);
      story.host.disk.failNext('sync', 'EIO', `/more/__consumer_offsets-${index}`);
      await story.request(offsetCommit, commitOf(group, 2), 9);
      await story.node.node.logs
        .get('__consumer_offsets', index)!
        .flush()
        .catch(() => {});
      expect(await committedOffset(story, group, 't', 0)).toMatchObject({ errorCode: ErrorCode.NOT_COORDINATOR });
      const beat = { groupId: group, generationId: 1, memberId: 'm', groupInstanceId: null };
      expect(await story.request(heartbeat, beat)).toMatchObject({ errorCode: ErrorCode.NOT_COORDINATOR });
    }),
);
