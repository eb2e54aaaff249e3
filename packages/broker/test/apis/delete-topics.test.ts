/** Nothing of a deleted topic affects a new topic of the same name, also not after a crash. */
import { ErrorCode, ZERO_UUID } from '@millrace/protocol/internal';
import { describe, expect, test } from 'vitest';
import { createTopics, deleteRecords, deleteTopics, describeConfigs, findCoordinator, offsetCommit, offsetFetch } from '../apis.js';
import { batch, committedOffset, type Story, withBroker, valuesIn } from '../story.js';

const deleteTopic = (story: Story) => story.request(deleteTopics, { topics: [{ name: 't', topicId: ZERO_UUID }], timeoutMs: 1000 });

async function trimmedTopic(story: Story, partitions: number): Promise<void> {
  await story.createTopic('t', {}, partitions);
  const indexes = Array.from({ length: partitions }, (_, index) => index);
  for (const index of indexes) for (let count = 0; count < 10; count++) await story.produceTo('t', index, batch([`old${count}`]));
  const trimmed = indexes.map((partitionIndex) => ({ partitionIndex, offset: 8 }));
  await story.request(deleteRecords, { topics: [{ name: 't', partitions: trimmed }], timeoutMs: 1000 });
  // Until then the checkpoint of log start offsets is written.
  await story.wait(3000);
}

describe('a topic that is created again', () => {
  test.each([1, 20])('keeps its records after a crash if the old one was trimmed (%i partitions)', (partitions) =>
    withBroker({ 'log.flush.start.offset.checkpoint.interval.ms': '1000' }, async (story) => {
      await trimmedTopic(story, partitions);
      await deleteTopic(story);
      await story.createTopic('t');
      for (const value of ['a', 'b', 'c']) await story.produceTo('t', 0, batch([value]));
      await story.killAndStart();
      const found = await story.fetchFrom('t', 0, 0);
      expect(found).toMatchObject({ errorCode: 0, logStartOffset: 0, highWatermark: 3 });
      expect(valuesIn(found.records)).toEqual(['0:a', '1:b', '2:c']);
    }),
  );

  test('has no committed offsets, also if the broker was killed right after the deletion', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      await story.request(findCoordinator, { keyType: 0, coordinatorKeys: ['g'] });
      const partitions = [{ partitionIndex: 0, committedOffset: 1000, committedLeaderEpoch: 0, committedMetadata: '' }];
      const member = { groupId: 'g', generationIdOrMemberEpoch: -1, memberId: '', groupInstanceId: null };
      await story.request(offsetCommit, { ...member, topics: [{ name: 't', partitions }] }, 9);
      await deleteTopic(story);
      await story.killAndStart();
      await story.createTopic('t');
      expect(await committedOffset(story, 'g', 't', 0)).toMatchObject({ errorCode: 0, committedOffset: -1 });
      const all = { groupId: 'g', memberId: null, memberEpoch: -1, topics: null };
      const { groups } = await story.request(offsetFetch, { groups: [all], requireStable: true }, 9);
      expect(groups[0]!.topics!.flatMap((topic) => topic.partitions!).filter((offset) => offset.committedOffset !== -1)).toEqual([]);
    }));

  test('has none of the settings of the old one', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t', { 'retention.ms': '1000' });
      await deleteTopic(story);
      await story.createTopic('t');
      const resources = [{ resourceType: 2, resourceName: 't', configurationKeys: ['retention.ms'] }];
      const { results } = await story.request(describeConfigs, { resources });
      expect(results[0]!.configs[0]!.value).toBe('604800000');
    }));

  test('loses no acknowledged record while the partitions of the old one are still being deleted', () =>
    withBroker({}, async (story) => {
      const count = 50;
      await story.createTopic('t', {}, count);
      const idOf = () => story.node.node.image.topicByName('t')?.id;
      const [deleter, creator] = [await story.connect(), await story.connect()];
      const topic = { name: 't', numPartitions: count, replicationFactor: 1, assignments: [], configs: [] };
      const deleting = deleter.sendVersion(deleteTopics, { topics: [{ name: 't', topicId: ZERO_UUID }], timeoutMs: 60_000 }, 6);
      while (idOf() !== undefined) await story.wait(0.1);
      const creating = creator.sendVersion(createTopics, { topics: [topic], timeoutMs: 60_000 }, 7);
      while (idOf() === undefined) await story.wait(0.1);
      let acknowledged = 0;
      for (let round = 0; round < 100; round++) {
        const { errorCode } = await story.produceTo('t', count - 1, batch(['new']));
        if (errorCode === ErrorCode.NONE) acknowledged++;
        else await story.wait(0.1);
      }
      await Promise.all([deleting, creating]);
      for (const connection of [deleter, creator]) connection.close();
      expect(acknowledged).toBeGreaterThan(0);
      expect((await story.fetchFrom('t', count - 1, 0)).highWatermark).toBe(acknowledged);
    }));
});
