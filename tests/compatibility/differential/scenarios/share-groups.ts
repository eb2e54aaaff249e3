/** Share groups: their members, their offsets, the records that they share, and the state that share coordinators keep. */
import type { Message, Peer, Session } from '../peer.js';
import { batch } from './batches.js';
import { untilCoordinated } from './coordinators.js';
import type { Scenario } from './scenario.js';

const FOR_SHARE = 2;
/** Members are identified by UUIDs, because a share session is too. */
const ALICE = 'AAAAAAAAQACAAAAAAAAAAQ';
const BOB = 'AAAAAAAAQACAAAAAAAAAAg';
const NOWHERE = 'AAAAAAAAQACAAAAAAAAACQ';

type Batch = readonly [firstOffset: number, lastOffset: number, ...types: number[]];

/** Waits for the share coordinator of a partition. */
async function untilKept(peer: Peer, group: string, topicId: string): Promise<void> {
  const found = ({ coordinators }: Message): boolean => (coordinators as { errorCode: number }[])[0]?.errorCode === 0;
  await peer.until('FindCoordinator', 6, { keyType: FOR_SHARE, coordinatorKeys: [`${group}:${topicId}:0`] }, found);
  const request = { groupId: group, topics: [{ topicId, partitions: [{ partition: 0, leaderEpoch: -1 }] }] };
  // Code 3 says that the coordinator does not know the new topic yet, and 14 to 16 that it is not ready.
  const ready = ({ results }: Message): boolean => {
    const [result] = results as { partitions: { errorCode: number }[] }[];
    return ![3, 14, 15, 16].includes(result!.partitions[0]!.errorCode);
  };
  await peer.until('ReadShareGroupStateSummary', 1, request, ready);
}

const heartbeat = (
  groupId: string,
  memberId: string,
  memberEpoch: number,
  topics: string[] | null = null,
  rackId: string | null = null,
) => ({
  groupId,
  memberId,
  memberEpoch,
  rackId,
  subscribedTopicNames: topics,
});

/** Joins a group, and waits until the member has partitions. Returns its epoch. */
async function join(peer: Peer, group: string, memberId: string, topic: string): Promise<number> {
  await untilCoordinated(peer);
  // A coordinator that does not know the topic yet would give the group one more epoch.
  await peer.untilPublished();
  const version = 1;
  let epoch = 0;
  await peer.until('ShareGroupHeartbeat', version, heartbeat(group, memberId, 0, [topic]), (answer) => {
    epoch = Number(answer['memberEpoch']);
    return (answer['assignment'] as { topicPartitions: unknown[] } | null)?.topicPartitions.length === 1;
  });
  return epoch;
}

/** Makes the group begin at the first record of each partition, and gives it no dead-letter topic, which is Apache's default. */
async function fromEarliest(peer: Peer, group: string): Promise<void> {
  const configs = [
    { name: 'share.auto.offset.reset', value: 'earliest', configOperation: 0 },
    { name: 'errors.deadletterqueue.topic.name', value: '', configOperation: 0 },
  ];
  await peer.call('IncrementalAlterConfigs', 1, 'a share group begins early', {
    resources: [{ resourceType: 32, resourceName: group, configs }],
    validateOnly: false,
  });
}

const batches = (given: readonly Batch[]) =>
  given.map(([firstOffset, lastOffset, ...acknowledgeTypes]) => ({ firstOffset, lastOffset, acknowledgeTypes }));

interface Fetching {
  epoch: number;
  partitions?: Record<number, readonly Batch[]>;
  forgotten?: number[];
  maxRecords?: number;
  batchSize?: number;
  member?: string | null;
  /** Long where records are there, because a busy broker may need a while to find them. Without records, the broker waits that long. */
  maxWaitMs?: number;
}

function shareFetch(group: string | null, topicId: string, fetching: Fetching): Message {
  const { epoch, partitions = {}, forgotten = [], maxRecords = 500, batchSize = 500, member = ALICE, maxWaitMs = 500 } = fetching;
  const asked = Object.entries(partitions).map(([partitionIndex, given]) => ({
    partitionIndex: Number(partitionIndex),
    acknowledgementBatches: batches(given),
  }));
  return {
    groupId: group,
    memberId: member,
    shareSessionEpoch: epoch,
    maxWaitMs,
    minBytes: 1,
    maxBytes: 1 << 20,
    maxRecords,
    batchSize,
    topics: asked.length > 0 ? [{ topicId, partitions: asked }] : [],
    forgottenTopicsData: forgotten.length > 0 ? [{ topicId, partitions: forgotten }] : [],
  };
}

const acknowledge = (group: string | null, topicId: string, epoch: number, partitionIndex: number, ...given: Batch[]): Message => ({
  groupId: group,
  memberId: ALICE,
  shareSessionEpoch: epoch,
  topics: given.length > 0 ? [{ topicId, partitions: [{ partitionIndex, acknowledgementBatches: batches(given) }] }] : [],
});

/** Makes a topic with ten records in its first partition, which a new group reads from the beginning. */
async function shared(peer: Peer, tag: string): Promise<{ topicId: string; session: Session }> {
  const topicId = await peer.createTopic(tag, 2);
  const topicData = [{ name: tag, partitionData: [{ index: 0, records: batch(['a', 'b']) }] }];
  for (let written = 0; written < 5; written++) await peer.call('Produce', 9, 'the ground', { acks: -1, timeoutMs: 5_000, topicData });
  await fromEarliest(peer, tag);
  await join(peer, tag, ALICE, tag);
  return { topicId, session: peer.session() };
}

const ofState = (groupId: string, topicId: string, ...partitions: object[]): Message => ({ groupId, topics: [{ topicId, partitions }] });

export const shareGroupScenarios: readonly Scenario[] = [
  {
    name: 'members of a share group',
    api: 'ShareGroupHeartbeat',
    async run(peer, version, tag) {
      await peer.createTopic(tag, 2);
      await untilCoordinated(peer);
      const beat = (about: string, ...message: Parameters<typeof heartbeat>) =>
        peer.call('ShareGroupHeartbeat', version, about, heartbeat(...message));
      await beat('without a group', '', ALICE, 0, [tag]);
      await beat('without a member', tag, '', 0, [tag]);
      await beat('without topics', tag, ALICE, 0);
      await beat('with an empty rack', tag, ALICE, 0, [tag], '');
      await beat('with an epoch below -1', tag, ALICE, -2, [tag]);
      await beat('of a group that is not there', tag, ALICE, 3);
      await beat('leaves a group that is not there', tag, ALICE, -1);
      const epoch = await join(peer, tag, ALICE, tag);
      await beat('in its epoch', tag, ALICE, epoch);
      await beat('in a later epoch', tag, ALICE, epoch + 5);
      await beat('of an unknown member', tag, BOB, 3);
      await beat('joins again', tag, ALICE, 0, [tag]);
      await beat('of a topic that is not there', tag, BOB, 0, [`${tag}-nowhere`]);
      await beat('leaves', tag, BOB, -1);
      await beat('leaves again', tag, BOB, -1);
      await peer.call('SyncGroup', 5, 'a consumer in a share group', { groupId: tag, generationId: 0, memberId: BOB, assignments: [] });
      await peer.call('DeleteGroups', 2, 'a share group with members', { groupsNames: [tag] });
    },
  },
  {
    name: 'share groups are described',
    api: 'ShareGroupDescribe',
    async run(peer, version, tag) {
      const topicId = await peer.createTopic(tag, 2);
      const ask = (about: string, ...groupIds: string[]) =>
        peer.call('ShareGroupDescribe', version, about, { groupIds, includeAuthorizedOperations: true });
      await join(peer, tag, ALICE, tag);
      await untilKept(peer, tag, topicId);
      await ask('with a member', tag);
      await ask('that are not there', `${tag}-nowhere`, '');
      await ask('nothing');
      await peer.call('ShareGroupHeartbeat', 1, 'leaves', heartbeat(tag, ALICE, -1));
      await ask('without members', tag);
      await peer.call('ListGroups', 5, 'share groups', { statesFilter: ['Empty'], typesFilter: ['share'] });
      await peer.call('DeleteGroups', 2, 'a share group', { groupsNames: [tag] });
      await ask('that was deleted', tag);
    },
  },
  {
    name: 'offsets of share groups are described',
    api: 'DescribeShareGroupOffsets',
    async run(peer, version, tag) {
      const { topicId } = await shared(peer, tag);
      const ask = (about: string, groupId: string, topics: object[] | null) =>
        peer.call('DescribeShareGroupOffsets', version, about, { groups: [{ groupId, topics }] });
      await ask('before the first fetch', tag, null);
      await peer.call('AlterShareGroupOffsets', 0, 'with members', { groupId: tag, topics: [] });
      await peer.call('ShareGroupHeartbeat', 1, 'leaves', heartbeat(tag, ALICE, -1));
      await peer.call('AlterShareGroupOffsets', 0, 'to 2', {
        groupId: tag,
        topics: [{ topicName: tag, partitions: [{ partitionIndex: 0, startOffset: 2 }] }],
      });
      await untilKept(peer, tag, topicId);
      await ask('all', tag, null);
      await ask('nothing', tag, []);
      await ask('a partition', tag, [{ topicName: tag, partitions: [0] }]);
      await ask('a partition that is not there', tag, [{ topicName: tag, partitions: [7] }]);
      await ask('a topic that is not there', tag, [{ topicName: `${tag}-nowhere`, partitions: [0] }]);
      await ask('of a group that is not there', `${tag}-nowhere`, null);
    },
  },
  {
    name: 'offsets of share groups are changed',
    api: 'AlterShareGroupOffsets',
    async run(peer, version, tag) {
      await shared(peer, tag);
      await peer.call('ShareGroupHeartbeat', 1, 'leaves', heartbeat(tag, ALICE, -1));
      const ask = (about: string, groupId: string, topicName: string, partitionIndex: number, startOffset: number) =>
        peer.call('AlterShareGroupOffsets', version, about, {
          groupId,
          topics: [{ topicName, partitions: [{ partitionIndex, startOffset }] }],
        });
      await ask('well', tag, tag, 0, 3);
      await ask('back', tag, tag, 0, 0);
      await ask('a partition that is not there', tag, tag, 7, 0);
      await ask('a topic that is not there', tag, `${tag}-nowhere`, 0, 0);
      await ask('of a group that is not there', `${tag}-nowhere`, tag, 0, 0);
      await ask('of the group without a name', '', tag, 0, 0);
    },
  },
  {
    name: 'offsets of share groups are deleted',
    api: 'DeleteShareGroupOffsets',
    async run(peer, version, tag) {
      await shared(peer, tag);
      const ask = (about: string, groupId: string, ...topics: string[]) =>
        peer.call('DeleteShareGroupOffsets', version, about, { groupId, topics: topics.map((topicName) => ({ topicName })) });
      await ask('with members', tag, tag);
      await peer.call('ShareGroupHeartbeat', 1, 'leaves', heartbeat(tag, ALICE, -1));
      await ask('well', tag, tag);
      await ask('again', tag, tag);
      await ask('a topic that is not there', tag, `${tag}-nowhere`);
      await ask('nothing', tag);
      await ask('of a group that is not there', `${tag}-nowhere`, tag);
      await ask('of the group without a name', '', tag);
    },
  },
  {
    name: 'records are shared',
    api: 'ShareFetch',
    async run(peer, version, tag) {
      const { topicId, session } = await shared(peer, tag);
      const ask = (about: string, fetching: Fetching, group: string | null = tag) =>
        session.call('ShareFetch', version, about, shareFetch(group, topicId, fetching));
      await ask('without a group', { epoch: 0, partitions: { 0: [] } }, null);
      await ask('of a member that is no UUID', { epoch: 4, partitions: { 0: [] }, member: 'a-member-that-has-no-uuid' });
      await ask('in a session that is not there', { epoch: 4 });
      await ask('with acknowledgements at once', { epoch: 0, partitions: { 0: [[0, 0, 1]] } });
      await ask('three records', { epoch: 0, partitions: { 0: [] }, maxRecords: 3, maxWaitMs: 10_000 });
      await ask('in an old epoch', { epoch: 9 });
      await ask('accepts a record and gets others', { epoch: 1, partitions: { 0: [[0, 0, 1]] }, maxWaitMs: 10_000 });
      await ask('accepts it again', { epoch: 2, partitions: { 0: [[0, 0, 1]] } });
      // Apache's broker looks for the released record again only when the time is over.
      await ask('releases, rejects, leaves out', { epoch: 3, partitions: { 0: [[1, 3, 2, 3, 0]] }, maxWaitMs: 2_000 });
      await ask('a partition that is not there', { epoch: 4, partitions: { 7: [] } });
      await ask('without the partition', { epoch: 5, forgotten: [0, 7] });
      await ask('ends the session', { epoch: -1, partitions: { 0: [[4, 5, 1]] } });
      await ask('ends it again', { epoch: -1 });
      session.close();
    },
  },
  {
    name: 'acknowledgements',
    api: 'ShareAcknowledge',
    async run(peer, version, tag) {
      const { topicId, session } = await shared(peer, tag);
      const ask = (about: string, epoch: number, partition: number, ...given: Batch[]) =>
        session.call('ShareAcknowledge', version, about, acknowledge(tag, topicId, epoch, partition, ...given));
      await ask('without a session', 1, 0, [0, 0, 1]);
      await ask('to begin a session', 0, 0, [0, 0, 1]);
      const all = { epoch: 0, partitions: { 0: [] }, maxWaitMs: 10_000 };
      await session.call('ShareFetch', version, 'all', shareFetch(tag, topicId, all));
      await ask('in an old epoch', 7, 0, [0, 0, 1]);
      await ask('one', 1, 0, [0, 0, 1]);
      await ask('one twice', 2, 0, [0, 0, 1]);
      await ask('a type for each', 3, 0, [1, 3, 1, 2, 3]);
      await ask('too many types', 4, 0, [4, 5, 1, 1, 1]);
      await ask('an unknown type', 5, 0, [4, 5, 9]);
      await ask('an end before the beginning', 6, 0, [5, 4, 1]);
      await ask('batches that overlap', 7, 0, [4, 5, 1], [5, 6, 1]);
      await ask('records that were not fetched', 8, 0, [400, 500, 1]);
      await ask('a partition that is not there', 9, 7, [0, 0, 1]);
      await ask('without types', 10, 0, [4, 5]);
      await ask('a renewal', 11, 0, [4, 5, 4]);
      if (version >= 2)
        await session.call('ShareAcknowledge', version, 'a renewal that says so', {
          ...acknowledge(tag, topicId, 12, 0, [4, 5, 4]),
          isRenewAck: true,
        });
      await ask('the end', -1, 0, [6, 6, 1]);
      session.close();
    },
  },
  {
    name: 'state of a share group begins',
    api: 'InitializeShareGroupState',
    async run(peer, version, tag) {
      const topicId = await peer.createTopic(tag);
      await untilKept(peer, tag, topicId);
      const ask = (about: string, group: string, topic: string, partition: number, stateEpoch: number, startOffset = 5) =>
        peer.call('InitializeShareGroupState', version, about, ofState(group, topic, { partition, stateEpoch, startOffset }));
      await ask('well', tag, topicId, 0, 3);
      await ask('again', tag, topicId, 0, 3);
      await ask('with an old epoch', tag, topicId, 0, 2);
      await ask('with a new epoch', tag, topicId, 0, 4, -1);
      await ask('a partition that is not there', tag, topicId, 7, 0);
      await ask('a topic that is not there', tag, NOWHERE, 0, 0);
      await ask('a negative partition', tag, topicId, -1, 0);
      await ask('without a group', '', topicId, 0, 0);
    },
  },
  {
    name: 'state of a share group is written',
    api: 'WriteShareGroupState',
    async run(peer, version, tag) {
      const topicId = await peer.createTopic(tag);
      await untilKept(peer, tag, topicId);
      const ask = (about: string, more: object, ...stateBatches: object[]) =>
        peer.call(
          'WriteShareGroupState',
          version,
          about,
          ofState(tag, topicId, { partition: 0, stateEpoch: 1, leaderEpoch: 0, startOffset: 0, stateBatches, ...more }),
        );
      const read = () => peer.call('ReadShareGroupState', 0, 'what was written', ofState(tag, topicId, { partition: 0, leaderEpoch: 0 }));
      const states = { firstOffset: 0, lastOffset: 9, deliveryState: 0, deliveryCount: 1 };
      await ask('before it began', {}, states);
      await peer.call('InitializeShareGroupState', 0, 'begin', ofState(tag, topicId, { partition: 0, stateEpoch: 1, startOffset: 0 }));
      await ask('a batch', {}, states);
      await ask('a part of it', {}, { ...states, firstOffset: 3, lastOffset: 4, deliveryState: 2 });
      await read();
      await ask('a later beginning', { startOffset: 4 });
      await read();
      await ask('an old epoch', { stateEpoch: 0 }, states);
      await ask('a later leader', { leaderEpoch: 4 }, states);
      await ask('an old leader', { leaderEpoch: 3 }, states);
      await ask('a partition that is not there', { partition: 7 }, states);
    },
  },
  {
    name: 'state of a share group is read',
    api: 'ReadShareGroupState',
    async run(peer, version, tag) {
      const topicId = await peer.createTopic(tag);
      await untilKept(peer, tag, topicId);
      const ask = (about: string, topic: string, partition: number, leaderEpoch: number) =>
        peer.call('ReadShareGroupState', version, about, ofState(tag, topic, { partition, leaderEpoch }));
      await ask('before it began', topicId, 0, 0);
      await peer.call('InitializeShareGroupState', 0, 'begin', ofState(tag, topicId, { partition: 0, stateEpoch: 1, startOffset: 7 }));
      await ask('by a leader', topicId, 0, 2);
      await ask('by an old leader', topicId, 0, 1);
      await ask('by nobody', topicId, 0, -1);
      await ask('a partition that is not there', topicId, 7, 0);
      await ask('a topic that is not there', NOWHERE, 0, 0);
    },
  },
  {
    name: 'state of a share group is summed up',
    api: 'ReadShareGroupStateSummary',
    async run(peer, version, tag) {
      const topicId = await peer.createTopic(tag);
      await untilKept(peer, tag, topicId);
      const ask = (about: string, topic: string, partition: number, leaderEpoch: number) =>
        peer.call('ReadShareGroupStateSummary', version, about, ofState(tag, topic, { partition, leaderEpoch }));
      await ask('before it began', topicId, 0, 0);
      await peer.call('InitializeShareGroupState', 0, 'begin', ofState(tag, topicId, { partition: 0, stateEpoch: 1, startOffset: 7 }));
      await ask('by a leader', topicId, 0, 2);
      await ask('by an old leader', topicId, 0, 1);
      await ask('a partition that is not there', topicId, 7, 0);
      await ask('a topic that is not there', NOWHERE, 0, 0);
    },
  },
  {
    name: 'state of a share group is deleted',
    api: 'DeleteShareGroupState',
    async run(peer, version, tag) {
      const topicId = await peer.createTopic(tag);
      await untilKept(peer, tag, topicId);
      const ask = (about: string, topic: string, partition: number) =>
        peer.call('DeleteShareGroupState', version, about, ofState(tag, topic, { partition }));
      await ask('before it began', topicId, 0);
      await peer.call('InitializeShareGroupState', 0, 'begin', ofState(tag, topicId, { partition: 0, stateEpoch: 1, startOffset: 7 }));
      await ask('well', topicId, 0);
      await ask('again', topicId, 0);
      await ask('a partition that is not there', topicId, 7);
      await ask('a topic that is not there', NOWHERE, 0);
    },
  },
];
