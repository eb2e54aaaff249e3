/** What leaders and followers return to the fetches of replicas and consumers. */
import { Simulation } from '@millrace/platform/simulated';
import { buildEndTransactionMarker, ErrorCode } from '@millrace/protocol/internal';
import { describe, expect, test } from 'vitest';
import {
  alterPartitionReassignments,
  createTopics,
  deleteRecords,
  electLeaders,
  fetch,
  listOffsets,
  offsetForLeaderEpoch,
} from '../apis.js';
import { ClusterStory, tellCluster } from '../cluster-story.js';
import { batch, valuesIn, withBroker } from '../story.js';

const stateOf = (story: ClusterStory, id = 1) => story.node(id).node.image.topicByName('t')!.partitions[0]!;

async function read(story: ClusterStory, id: number, partition: object = {}, request: object = {}, version = 12) {
  const topic = version >= 13 ? { topicId: story.node(id).node.image.topicByName('t')!.id } : { topic: 't' };
  const topics = [{ ...topic, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 2 ** 20, ...partition }] }];
  const { responses } = await story.ask(id, fetch, { maxWaitMs: 0, minBytes: 0, maxBytes: 2 ** 20, topics, ...request }, version);
  return responses[0]!.partitions[0]!;
}

/** A partition on three of the nodes with the records a and b. Returns its replicas, the leader first. */
async function twoRecords(story: ClusterStory): Promise<[number, number, number]> {
  await story.createTopic('t');
  const replicas = stateOf(story).replicas as [number, number, number];
  for (const value of ['a', 'b']) await story.produceTo(replicas[0], 't', batch([value]));
  await story.wait(100);
  return replicas;
}

async function moveLeader(story: ClusterStory, replicas: number[]): Promise<void> {
  const [id = -1] = replicas;
  await story.ask(id, alterPartitionReassignments, {
    timeoutMs: 5_000,
    topics: [{ name: 't', partitions: [{ partitionIndex: 0, replicas }] }],
  });
  await story.ask(id, electLeaders, { electionType: 0, topicPartitions: [{ topic: 't', partitions: [0] }], timeoutMs: 5_000 });
  await story.until(() => replicas.every((one) => story.replica(one, 't').leaderId === id));
}

test('leaders and followers check the leader epoch of a request first, and only consumers since v11 may read from a follower', () =>
  tellCluster(3, {}, async (story) => {
    const [follower, leader, third] = await twoRecords(story);
    await moveLeader(story, [leader, follower, third]);
    const errorsAt = async (id: number, currentLeaderEpoch: number): Promise<number[]> => {
      const listed = [{ name: 't', partitions: [{ partitionIndex: 0, currentLeaderEpoch, timestamp: -2 }] }];
      const epochs = [{ topic: 't', partitions: [{ partition: 0, currentLeaderEpoch, leaderEpoch: 0 }] }];
      return [
        (await read(story, id, { currentLeaderEpoch })).errorCode,
        (await read(story, id, { currentLeaderEpoch }, {}, 10)).errorCode,
        (await story.ask(id, listOffsets, { replicaId: -1, isolationLevel: 0, topics: listed })).topics[0]!.partitions[0]!.errorCode,
        (await story.ask(id, offsetForLeaderEpoch, { replicaId: -1, topics: epochs })).topics[0]!.partitions[0]!.errorCode,
      ];
    };
    const four = (errorCode: number): number[] => Array<number>(4).fill(errorCode);
    for (const id of [leader, follower]) {
      expect(await errorsAt(id, 0)).toEqual(four(ErrorCode.FENCED_LEADER_EPOCH));
      expect(await errorsAt(id, 2)).toEqual(four(ErrorCode.UNKNOWN_LEADER_EPOCH));
    }
    for (const epoch of [-1, 1]) {
      expect(await errorsAt(leader, epoch)).toEqual(four(ErrorCode.NONE));
      expect(await errorsAt(follower, epoch)).toEqual(four(ErrorCode.NOT_LEADER_OR_FOLLOWER).with(0, ErrorCode.NONE));
    }
    expect((await read(story, follower, {}, { replicaId: third })).errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    const latest = [{ name: 't', partitions: [{ partitionIndex: 0, timestamp: -1 }] }];
    const { topics } = await story.ask(leader, listOffsets, { replicaId: -1, isolationLevel: 0, topics: latest });
    expect(topics[0]!.partitions[0]).toMatchObject({ offset: 2, leaderEpoch: 1 });
  }));

test('a leader says where the log of a reader has diverged', () =>
  tellCluster(3, {}, async (story) => {
    const [first, second, third] = await twoRecords(story);
    await moveLeader(story, [third, first, second]);
    await moveLeader(story, [second, first, third]);
    await story.produceTo(second, 't', batch(['c']));
    const diverging = async (lastFetchedEpoch: number, fetchOffset: number) => {
      const { errorCode, divergingEpoch } = await read(story, second, { lastFetchedEpoch, fetchOffset });
      return [errorCode, divergingEpoch.epoch, divergingEpoch.endOffset];
    };
    expect(await diverging(0, 2)).toEqual([0, -1, -1]);
    expect(await diverging(0, 3)).toEqual([0, 0, 2]);
    expect(await diverging(1, 2)).toEqual([0, 0, 2]);
    expect(await diverging(2, 9)).toEqual([0, 2, 3]);
    expect(await diverging(3, 3)).toEqual([ErrorCode.OFFSET_OUT_OF_RANGE, -1, -1]);
  }));

test('a leader refuses brokers that are not replicas, and fetches from before a restart', () =>
  tellCluster(4, {}, async (story) => {
    const replicas = await twoRecords(story);
    const [leader, follower] = replicas;
    const replicaId = [1, 2, 3, 4].find((id) => !replicas.includes(id))!;
    expect((await read(story, leader, { currentLeaderEpoch: 0 }, { replicaId })).errorCode).toBe(ErrorCode.UNKNOWN_LEADER_EPOCH);
    expect((await read(story, leader, {}, { replicaId })).errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    const { epoch } = story.node(leader).node.image.brokers.get(follower)!;
    const asFollower = async (replicaEpoch: number) =>
      (await read(story, leader, { fetchOffset: 2 }, { replicaState: { replicaId: follower, replicaEpoch } }, 15)).errorCode;
    expect([await asFollower(epoch - 1), await asFollower(epoch)]).toEqual([ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.NONE]);
  }));

test('followers read beyond the high watermark, and a fetch that fails does not count as their progress', () =>
  tellCluster(3, {}, async (story) => {
    const [leader, follower] = await twoRecords(story);
    await story.ask(leader, deleteRecords, { topics: [{ name: 't', partitions: [{ partitionIndex: 0, offset: 1 }] }], timeoutMs: 5_000 });
    story.member(follower).host.pause(1_500);
    await story.produceTo(leader, 't', batch(['c']), 1);
    expect(await read(story, leader, { fetchOffset: 2 })).toMatchObject({ errorCode: 0, highWatermark: 2, records: { length: 0 } });
    expect(valuesIn((await read(story, leader, { fetchOffset: 2 }, { replicaId: follower })).records)).toEqual(['2:c']);
    for (const partition of [{ fetchOffset: 0 }, { fetchOffset: 9 }, { fetchOffset: 3, currentLeaderEpoch: 1 }]) {
      expect((await read(story, leader, partition, { replicaId: follower })).errorCode).not.toBe(ErrorCode.NONE);
      expect(story.replica(leader, 't').replicas!.follower(follower)!.logEndOffset).toBe(2);
    }
  }));

test('a leader that becomes a follower ends the fetches and appends that wait', () =>
  tellCluster(3, {}, async (story) => {
    const [leader, follower] = await twoRecords(story);
    const partition = story.replica(leader, 't');
    const state = stateOf(story, leader);
    const resignSoon = (leaderEpoch: number): void =>
      story.simulation.after(100, () => partition.update({ ...state, leader: follower, leaderEpoch }));
    const waiting = { maxWaitMs: 30_000, minBytes: 1 };
    const begunMs = story.simulation.timeMs;
    resignSoon(1);
    expect((await read(story, leader, { fetchOffset: 2, currentLeaderEpoch: 0 }, waiting)).errorCode).toBe(ErrorCode.FENCED_LEADER_EPOCH);
    partition.update({ ...state, leaderEpoch: 2 });
    resignSoon(3);
    expect((await read(story, leader, { fetchOffset: 2 }, waiting, 10)).errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    partition.update({ ...state, leaderEpoch: 4 });
    resignSoon(5);
    expect((await story.produceTo(leader, 't', batch(['c']))).errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    expect(story.simulation.timeMs - begunMs).toBeLessThan(1_000);
  }));

describe('replica.selector.class', () => {
  async function inRacks(selector: string | null, run: (story: ClusterStory) => Promise<void>, rackOf = (id: number) => id): Promise<void> {
    const simulation = new Simulation(1);
    const story = new ClusterStory(simulation, 3, selector === null ? {} : { 'replica.selector.class': selector });
    for (const member of story.members) member.properties = { 'broker.rack': `rack-${rackOf(member.id)}` };
    await simulation.complete(story.startAll().then(() => run(story)));
  }

  test('sends a consumer at once to the in-sync follower in its rack, which then serves it', () =>
    inRacks('org.apache.kafka.common.replica.RackAwareReplicaSelector', async (story) => {
      const [leader, follower, stopped] = await twoRecords(story);
      await story.stop(stopped);
      const from = async (id: number, rack: number) => {
        const { preferredReadReplica, records } = await read(story, id, {}, { rackId: `rack-${rack}`, maxWaitMs: 30_000, minBytes: 1 });
        return [preferredReadReplica, valuesIn(records).length];
      };
      const begunMs = story.simulation.timeMs;
      expect(await from(leader, follower)).toEqual([follower, 0]);
      expect(story.simulation.timeMs - begunMs).toBeLessThan(100);
      for (const rack of [leader, stopped, 9]) expect(await from(leader, rack)).toEqual([-1, 2]);
      for (const rack of [follower, leader]) expect(await from(follower, rack)).toEqual([-1, 2]);
      const waiting = read(story, follower, { fetchOffset: 2 }, { maxWaitMs: 30_000, minBytes: 1 });
      await story.produceTo(leader, 't', batch(['c']));
      expect(valuesIn((await waiting).records)).toEqual(['2:c']);
      expect(story.simulation.timeMs - begunMs).toBeLessThan(400);
    }));

  test('selects the most advanced follower in the rack, and none that lacks the fetch offset', () =>
    inRacks(
      'org.apache.kafka.common.replica.RackAwareReplicaSelector',
      async (story) => {
        const assignments = [{ partitionIndex: 0, brokerIds: [1, 2, 3] }];
        const topic = { name: 't', numPartitions: -1, replicationFactor: -1, assignments, configs: [] };
        await story.ask(1, createTopics, { topics: [topic], timeoutMs: 10_000 });
        await story.wait(1_000);
        const selected = async (fetchOffset: number) => (await read(story, 1, { fetchOffset }, { rackId: 'rack-2' })).preferredReadReplica;
        const produceWithout = async (follower: number) => {
          story.simulation.network.block('n1', `n${follower}`);
          await story.produceTo(1, 't', batch(['a']), 1);
          await story.wait(200);
        };
        await produceWithout(2);
        expect([await selected(0), await selected(1)]).toEqual([3, 3]);
        await produceWithout(3);
        expect([await selected(1), await selected(2)]).toEqual([3, -1]);
      },
      (id) => (id === 1 ? 1 : 2),
    ));

  test('is the leader by default', () =>
    inRacks(null, async (story) => {
      const [leader, follower] = await twoRecords(story);
      expect(await read(story, leader, {}, { rackId: `rack-${follower}` })).toMatchObject({ preferredReadReplica: -1 });
    }));

  test('is named in a warning if it is another class', () =>
    withBroker({ 'replica.selector.class': 'com.example.Nearest' }, async ({ host }) => {
      expect(host.logger.lines.join('\n')).toMatch(/WARN.*replica.selector.class=com.example.Nearest has no effect/);
    }));
});

test('a read_committed fetch that waits for the end of a transaction learns that it was aborted', () =>
  withBroker({}, async (story) => {
    await story.createTopic('t');
    const producer = { producerId: 7, producerEpoch: 0 };
    const write = (bytes: Uint8Array) => story.partition('t', 0)!.append(bytes, 'coordinator', story.nowMs);
    write(batch(['a'], { ...producer, baseSequence: 0, transactional: true }));
    story.simulation.after(100, () => write(buildEndTransactionMarker({ ...producer, type: 'ABORT', coordinatorEpoch: 0, timestamp: 0 })));
    const topics = [{ topic: 't', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }] }];
    const { responses } = await story.request(fetch, { maxWaitMs: 10_000, minBytes: 1, maxBytes: 1000, isolationLevel: 1, topics }, 12);
    expect(responses[0]!.partitions[0]).toMatchObject({ lastStableOffset: 2, abortedTransactions: [{ producerId: 7, firstOffset: 0 }] });
  }));

test('DeleteRecords works with an empty cleanup.policy', () =>
  withBroker({}, async (story) => {
    await story.createTopic('t', { 'cleanup.policy': '' });
    await story.produceTo('t', 0, batch(['a', 'b']));
    const { topics } = await story.request(deleteRecords, {
      topics: [{ name: 't', partitions: [{ partitionIndex: 0, offset: 1 }] }],
      timeoutMs: 1_000,
    });
    expect(topics[0]!.partitions[0]).toMatchObject({ errorCode: 0, lowWatermark: 1 });
  }));

test('a leader that stopped cleanly serves the committed records again before any follower has fetched', () =>
  tellCluster(5, { 'replica.high.watermark.checkpoint.interval.ms': '3600000' }, async (story) => {
    await story.createTopic('t', 1, 2);
    const [leader = -1, follower = -1] = stateOf(story).replicas;
    await story.produceTo(leader, 't', batch(['a']));
    await story.stop(follower);
    await story.produceTo(leader, 't', batch(['uncommitted']), 1);
    await story.stop(leader);
    await story.restart(leader);
    await story.until(() => story.replica(leader, 't').isLeader);
    expect(valuesIn((await read(story, leader)).records)).toEqual(['0:a']);
  }));

test('a follower with a high replica.fetch.min.bytes copies old segments without waiting for more', () =>
  tellCluster(3, { 'replica.fetch.min.bytes': '1000', 'replica.fetch.wait.max.ms': '2000' }, async (story) => {
    await story.createTopic('t', 1, 1, { 'internal.segment.bytes': '100' });
    const { leader } = stateOf(story);
    for (let count = 0; count < 10; count++) await story.produceTo(leader, 't', batch(['a']));
    const follower = (leader % 3) + 1;
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas: [leader, follower] }] }];
    await story.ask(leader, alterPartitionReassignments, { timeoutMs: 5_000, topics });
    await story.wait(1_500);
    expect(story.replica(follower, 't').log.logEndOffset).toBe(9);
  }));
