/** Partitions that move between brokers, and leaders that return to their preferred brokers. */
import { ErrorCode } from '@millrace/protocol';
import { expect, test } from 'vitest';
import { alterPartitionReassignments, electLeaders, listPartitionReassignments } from '../apis.js';
import { type ClusterStory, tellCluster } from '../cluster-story.js';
import { batch, valuesIn } from '../story.js';

function partitionOf(story: ClusterStory, id: number) {
  return story.node(id).node.image.topicByName('t')!.partitions[0]!;
}

test('a partition moves to another broker with its records, and the old replica is deleted', () =>
  tellCluster(4, {}, async (story) => {
    await story.createTopic('t');
    const { replicas, leader } = partitionOf(story, 1);
    await story.produceTo(leader, 't', batch(['a', 'b']));
    const target = [1, 2, 3, 4].filter((id) => id !== leader);
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas: target }] }];
    const { responses } = await story.ask(1, alterPartitionReassignments, { timeoutMs: 10_000, topics });
    expect(responses[0]!.partitions[0]!.errorCode).toBe(ErrorCode.NONE);
    await story.until(() => story.members.every(({ id }) => partitionOf(story, id).replicas.length === 3));
    expect(partitionOf(story, 1)).toMatchObject({ replicas: target, addingReplicas: [], removingReplicas: [] });
    expect((await story.ask(2, listPartitionReassignments, { timeoutMs: 10_000, topics: null })).topics).toEqual([]);
    const added = target.find((id) => !replicas.includes(id))!;
    expect(story.replica(added, 't').log.logEndOffset).toBe(2);
    await story.until(() => !story.hasReplica(leader, 't'));
    const next = await story.leaderOf('t', 0, added);
    expect(await story.produceTo(next, 't', batch(['c']))).toMatchObject({ errorCode: 0, baseOffset: 2 });
    expect(valuesIn((await story.fetchFrom(next, 't')).records)).toEqual(['0:a', '1:b', '2:c']);
  }));

test('leaders return to their preferred brokers, on request and after the check interval', () =>
  tellCluster(3, { 'leader.imbalance.check.interval.seconds': '20' }, async (story) => {
    await story.createTopic('t');
    const [preferred = -1] = partitionOf(story, 1).replicas;
    const other = preferred === 1 ? 2 : 1;
    const isBack = (): boolean => partitionOf(story, other).isr.length === 3;
    await story.stop(preferred);
    await story.restart(preferred);
    await story.until(isBack);
    expect(partitionOf(story, other).leader).not.toBe(preferred);
    const topicPartitions = [{ topic: 't', partitions: [0] }];
    await story.ask(other, electLeaders, { electionType: 0, topicPartitions, timeoutMs: 10_000 });
    await story.until(() => partitionOf(story, other).leader === preferred);
    await story.stop(preferred);
    await story.restart(preferred);
    await story.until(isBack);
    await story.until(() => partitionOf(story, other).leader === preferred);
  }));

test('refuses an election while the successor lacks a record with acks=1, and stops holding such writes afterwards', () =>
  tellCluster(3, { 'min.insync.replicas': '1', 'replica.lag.time.max.ms': '120000' }, async (story) => {
    await story.createTopic('t', 1, 1);
    const controller = story.node(1).node.quorum.leaderId;
    const [leader, successor] = [1, 2, 3].filter((id) => id !== controller);
    const assign = async (replicas: number[]) => {
      await story.ask(controller, alterPartitionReassignments, {
        timeoutMs: 10_000,
        topics: [{ name: 't', partitions: [{ partitionIndex: 0, replicas }] }],
      });
      await story.wait(3000);
    };
    const elect = () => story.ask(controller, electLeaders, { electionType: 0, topicPartitions: null, timeoutMs: 60_000 });
    await assign([leader]);
    await assign([successor, leader]);
    story.simulation.network.block(`n${leader}`, `n${successor}`);
    expect(await story.produceTo(leader, 't', batch(['a']), 1)).toMatchObject({ errorCode: 0 });
    expect((await elect()).errorCode).toBe(ErrorCode.REQUEST_TIMED_OUT);
    await story.wait(15_000);
    expect(await story.produceTo(leader, 't', batch(['b']), 1)).toMatchObject({ errorCode: 0 });
    expect(partitionOf(story, controller)).toMatchObject({ leader, isr: [leader, successor] });
    story.simulation.network.heal();
    expect((await elect()).errorCode).toBe(ErrorCode.NONE);
    await story.until(() => story.replica(successor, 't').isLeader);
    expect(story.replica(successor, 't').log.logEndOffset).toBe(2);
  }));

test('a partition with one replica takes writes while it is copied, until an added replica becomes an eligible leader', () =>
  tellCluster(3, { 'min.insync.replicas': '2', 'replica.lag.time.max.ms': '5000' }, async (story) => {
    await story.createTopic('t', 1, 1);
    const controller = story.node(1).node.quorum.leaderId;
    const [leader, late] = [1, 2, 3].filter((id) => id !== controller);
    const assign = async (replicas: number[]) => {
      const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas }] }];
      await story.ask(controller, alterPartitionReassignments, { timeoutMs: 10_000, topics });
      await story.wait(3000);
    };
    await assign([leader]);
    await story.stop(late);
    await assign([leader, late]);
    expect(partitionOf(story, leader)).toMatchObject({ isr: [leader], addingReplicas: [late] });
    expect(await story.produceTo(leader, 't', batch(['a']))).toMatchObject({ errorCode: 0, baseOffset: 0 });

    await assign([leader, late, controller]);
    expect(partitionOf(story, leader).isr).toEqual([leader, controller]);
    const partition = story.replica(leader, 't');
    const { partitionEpoch } = partitionOf(story, leader);
    partition.update({
      ...partitionOf(story, leader),
      isr: [leader],
      eligibleLeaderReplicas: [controller],
      partitionEpoch: partitionEpoch + 1,
    });
    expect(partition.isUnderMinIsr).toBe(true);
  }));
