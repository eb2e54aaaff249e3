/** A coordinator whose followers are down has changes that it cannot commit. */
import { ErrorCode } from '@millrace/protocol';
import { initializeShareGroupStateApi } from '@millrace/protocol/messages/initialize-share-group-state';
import { readShareGroupStateSummaryApi } from '@millrace/protocol/messages/read-share-group-state-summary';
import { expect, test, vi } from 'vitest';
import {
  deleteGroups,
  describeGroups,
  describeTransactions,
  findCoordinator,
  heartbeat,
  initProducerId,
  listGroups,
  listTransactions,
  offsetCommit,
  offsetFetch,
} from '../apis.js';
import { type ClusterStory, tellCluster } from '../cluster-story.js';

const { NONE, COORDINATOR_NOT_AVAILABLE } = ErrorCode;
const properties = {
  'offsets.topic.num.partitions': '1',
  'offsets.commit.timeout.ms': '2000',
  'transaction.state.log.num.partitions': '1',
  'transaction.state.log.replication.factor': '3',
  'share.coordinator.state.topic.num.partitions': '1',
  'share.coordinator.state.topic.replication.factor': '3',
  'share.coordinator.write.timeout.ms': '3000',
};

/** Makes a change, crashes the followers of its coordinator, and makes another. Returns the coordinator's node. */
async function stall(story: ClusterStory, keyType: number, key: string, change: (id: number, round: number) => Promise<number>) {
  let id: number;
  do {
    await story.wait(100);
    id = (await story.ask(1, findCoordinator, { keyType, coordinatorKeys: [key] })).coordinators[0].nodeId;
  } while (id < 0 || (await change(id, 1)) !== NONE);
  for (const other of story.members) if (other.id !== id) story.crash(other.id);
  expect(await change(id, 2)).toBe(COORDINATOR_NOT_AVAILABLE);
  return id;
}

/** Returns the result, and the whole seconds of virtual time that it took. */
async function timed<T>(story: ClusterStory, id: number, request: () => Promise<T>): Promise<[T, number]> {
  const { clock } = story.member(id).host.platform;
  const begunMs = clock.monotonic();
  return [await request(), Math.round((clock.monotonic() - begunMs) / 1000)];
}

test('lists groups at once, and fails their other reads after the commit timeout until the followers return', () =>
  tellCluster(3, properties, async (story) => {
    await story.createTopic('t');
    const member = { groupId: 'g', generationIdOrMemberEpoch: -1, memberId: '', groupInstanceId: null };
    const id = await stall(story, 0, 'g', async (node, committedOffset) => {
      const topics = [{ name: 't', partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: '' }] }];
      const response = await story.ask(node, offsetCommit, { ...member, groupId: `g${committedOffset}`, topics }, 9);
      return response.topics[0].partitions[0].errorCode;
    });
    const list = () => story.ask(id, listGroups, { statesFilter: [], typesFilter: [] });
    expect(await timed(story, id, list)).toMatchObject([{ errorCode: NONE, groups: [{ groupId: 'g1' }, { groupId: 'g2' }] }, 0]);

    const cancel = vi.spyOn(story.replica(id, '__consumer_offsets').writes, 'cancelWhenCommitted');
    const offsets = async () => (await story.ask(id, offsetFetch, { groups: [{ groupId: 'g2', topics: null }] }, 8)).groups[0];
    const reads = [
      offsets,
      async () => (await story.ask(id, describeGroups, { groups: ['g2'] })).groups[0],
      async () => (await story.ask(id, deleteGroups, { groupsNames: ['other'] })).results[0],
      () => story.ask(id, heartbeat, { ...member, generationId: 1 }),
    ];
    for (const read of reads) expect(await timed(story, id, read)).toMatchObject([{ errorCode: COORDINATOR_NOT_AVAILABLE }, 2]);
    expect(cancel).toHaveBeenCalledTimes(reads.length);
    expect((await offsets()).topics).toEqual([]);

    await Promise.all(story.members.filter(({ running }) => running === null).map((other) => story.restart(other.id)));
    await story.wait(15_000);
    expect(await offsets()).toMatchObject({ errorCode: NONE, topics: [{ partitions: [{ committedOffset: 2 }] }] });
  }));

test('fails the reads of transactions after request.timeout.ms', () =>
  tellCluster(3, properties, async (story) => {
    const id = await stall(story, 1, 'tx', async (node) => {
      const request = { transactionalId: 'tx', transactionTimeoutMs: 60_000, producerId: -1, producerEpoch: -1 };
      return (await story.ask(node, initProducerId, request, 5)).errorCode;
    });
    const reads = [
      () => story.ask(id, listTransactions, { stateFilters: [], producerIdFilters: [] }),
      async () => (await story.ask(id, describeTransactions, { transactionalIds: ['tx'] })).transactionStates[0],
    ];
    for (const read of reads) expect(await timed(story, id, read)).toMatchObject([{ errorCode: COORDINATOR_NOT_AVAILABLE }, 30]);
  }));

test('fails the reads of share state after share.coordinator.write.timeout.ms', () =>
  tellCluster(3, properties, async (story) => {
    await story.createTopic('t');
    const topicId = story.node(1).node.image.topicByName('t').id;
    const about = (data: object) => ({ groupId: 's', topics: [{ topicId, partitions: [{ partition: 0, ...data }] }] });
    const id = await stall(story, 2, `s:${topicId}:0`, async (node, stateEpoch) => {
      const { results } = await story.ask(node, initializeShareGroupStateApi, about({ stateEpoch, startOffset: stateEpoch }));
      return results[0].partitions[0].errorCode;
    });
    const read = async () => (await story.ask(id, readShareGroupStateSummaryApi, about({ leaderEpoch: 0 }))).results[0].partitions[0];
    expect(await timed(story, id, read)).toMatchObject([{ errorCode: COORDINATOR_NOT_AVAILABLE, startOffset: 0 }, 3]);
  }));
