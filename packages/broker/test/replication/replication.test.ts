/** Three combined nodes: replication factor 3, a leader and two followers. */
import { expect, test } from 'vitest';
import { ErrorCode } from '@millrace/protocol';
import { electLeaders, updateFeatures } from '../apis.js';
import { tellCluster } from '../cluster-story.js';
import { batch, valuesIn } from '../story.js';

test('acks=all is acknowledged when all in-sync replicas have the record, and every replica has the same bytes', () =>
  tellCluster(3, {}, async (story) => {
    await story.createTopic('t');
    const leader = await story.leaderOf('t');
    expect(await story.produceTo(leader, 't', batch(['a', 'b']))).toMatchObject({ errorCode: 0, baseOffset: 0 });
    for (const { id } of story.members) {
      const { log } = story.replica(id, 't');
      expect([id, log.logEndOffset]).toEqual([id, 2]);
    }
    expect(valuesIn((await story.fetchFrom(leader, 't')).records)).toEqual(['0:a', '1:b']);
  }));

test.each([
  ['waits for the next records', {}, '2', 0],
  [
    'goes out at once with a replica selector',
    { 'replica.selector.class': 'org.apache.kafka.common.replica.RackAwareReplicaSelector' },
    '2',
    1,
  ],
  ['goes out at once if no successor could commit', {}, '3', 1],
])('a new high watermark %s', (_, properties, minIsr, early) =>
  tellCluster(3, properties, async (story) => {
    await story.createTopic('t', 1, 3, { 'min.insync.replicas': minIsr });
    const leader = await story.leaderOf('t');
    const after = async (ms: number): Promise<number[]> => {
      await new Promise<void>((resolve) => story.simulation.after(ms, resolve));
      return story.members.filter(({ id }) => id !== leader).map(({ id }) => story.replica(id, 't').log.highWatermark);
    };
    await after(2000);
    await story.produceTo(leader, 't', batch(['a']));
    expect(await after(15)).toEqual([early, early]);
    expect(await after(50)).toEqual([1, 1]);
    await story.produceTo(leader, 't', batch(['b']));
    story.replica(leader, 't').writes.prepareHandover(1000);
    expect(await after(15)).toEqual([2, 2]);
  }),
);

test.each([0, 20, 40])('a high watermark reaches the followers in time while another partition gets records every %i ms', (pauseMs) =>
  tellCluster(3, {}, async (story) => {
    const names = ['a', 'b', 'c', 'd'];
    const leaders: number[] = [];
    for (const name of names) {
      await story.createTopic(name, 1, 3, { 'min.insync.replicas': '2' });
      leaders.push(await story.leaderOf(name));
    }
    const leader = leaders.find((id, index) => leaders.indexOf(id) < index);
    const [idle, busy] = names.filter((_, index) => leaders[index] === leader);
    await story.wait(2000);
    for (let end = 1; end <= 5; end++) {
      await story.produceTo(leader, idle, batch(['a']));
      const seen: number[] = [];
      story.simulation.after(60, () => seen.push(...story.members.map(({ id }) => story.replica(id, idle).log.highWatermark)));
      while (seen.length === 0) {
        await story.wait(pauseMs);
        await story.produceTo(leader, busy, batch(['b']));
      }
      expect(seen).toEqual([end, end, end]);
    }
  }),
);

test('a follower takes over after the crash of the leader, with every acknowledged record', () =>
  tellCluster(3, {}, async (story) => {
    await story.createTopic('t');
    const first = await story.leaderOf('t');
    await story.produceTo(first, 't', batch(['a']));
    story.crash(first);
    const other = story.members.find(({ running }) => running !== null)!.id;
    await story.until(() => {
      const { image } = story.node(other).node;
      return ![first, -1].includes(image.topicByName('t')!.partitions[0]!.leader);
    });
    const second = await story.leaderOf('t');
    expect(await story.produceTo(second, 't', batch(['b']))).toMatchObject({ errorCode: 0, baseOffset: 1 });
    await story.restart(first);
    await story.until(() => story.node(second).node.image.topicByName('t')!.partitions[0]!.isr.length === 3);
    expect(valuesIn((await story.fetchFrom(second, 't')).records)).toEqual(['0:a', '1:b']);
    expect(story.replica(first, 't').log.logEndOffset).toBe(2);
  }));

test('a node that stops hands over its leaderships, also if the controller needs longer than a heartbeat interval', () =>
  tellCluster(3, { 'broker.heartbeat.interval.ms': '150', 'broker.session.timeout.ms': '2000' }, async (story) => {
    await story.createTopic('t', 3);
    const { id, running } = story.members.find((member) => !member.running!.activeController!.isActive)!;
    const led = (): number => running!.node.image.topicByName('t')!.partitions.filter(({ leader }) => leader === id).length;
    expect(led()).toBe(1);
    story.simulation.network.faults.delayMs = [60, 60];
    await story.stop(id);
    expect(led()).toBe(0);
  }));

test('with fewer in-sync replicas than min.insync.replicas acks=all is refused, and acks=1 is not', () =>
  tellCluster(3, { 'broker.session.timeout.ms': '3000' }, async (story) => {
    await story.createTopic('t', 1, 3, { 'min.insync.replicas': '3' });
    const leader = await story.leaderOf('t');
    const follower = story.members.find(({ id }) => id !== leader && !story.node(id).activeController!.isActive)!.id;
    story.crash(follower);
    await story.until(() => story.node(leader).node.image.topicByName('t')!.partitions[0]!.isr.length === 2);
    expect((await story.produceTo(leader, 't', batch(['a']))).errorCode).toBe(ErrorCode.NOT_ENOUGH_REPLICAS);
    expect((await story.produceTo(leader, 't', batch(['a']), 1)).errorCode).toBe(ErrorCode.NONE);
  }));

test('a follower that stopped cleanly takes over when the last in-sync replica has lost unsynced records', () =>
  tellCluster(3, {}, async (story) => {
    await story.createTopic('t');
    const leader = await story.leaderOf('t');
    await story.produceTo(leader, 't', batch(['a', 'b']));
    const followers = story.members.map(({ id }) => id).filter((id) => id !== leader);
    for (const id of followers) await story.stop(id);
    story.member(leader).host.disk.faults.lossRate = 1;
    story.crash(leader, { powerLost: true });
    await Promise.all(story.members.map(({ id }) => story.restart(id)));
    await story.until(() => story.node(leader).node.image.topicByName('t')!.partitions[0]!.isr.length === 3);
    expect(valuesIn((await story.fetchFrom(await story.leaderOf('t'), 't')).records)).toEqual(['0:a', '1:b']);
  }));

test('a broker that waits for its cluster deletes no records before it knows the settings of their topics', () =>
  tellCluster(3, { 'log.retention.ms': '1000', 'log.retention.check.interval.ms': '1000' }, async (story) => {
    await story.createTopic('t', 1, 3, { 'retention.ms': '-1' });
    await story.produceTo(await story.leaderOf('t'), 't', batch(['a']));
    await story.wait(6_000);
    for (const id of [1, 2, 3]) story.crash(id, { powerLost: false });
    const starting = story.restart(1);
    await story.wait(3_000);
    await Promise.all([starting, story.restart(2), story.restart(3)]);
    expect(story.replica(1, 't').log.logStartOffset).toBe(0);
  }));

test('after all nodes were killed, a partition waits for the last one, unless an unclean election is requested', () =>
  tellCluster(3, {}, async (story) => {
    const featureUpdates = [{ feature: 'eligible.leader.replicas.version', maxVersionLevel: 1, upgradeType: 1 }];
    expect(await story.ask(1, updateFeatures, { timeoutMs: 5_000, featureUpdates })).toMatchObject({ errorCode: 0 });
    await story.createTopic('t', 2);
    await story.produceTo(await story.leaderOf('t'), 't', batch(['a']));
    for (const id of [1, 2, 3]) story.crash(id, { powerLost: false });
    await Promise.all([story.restart(1), story.restart(2)]);
    await story.wait(20_000);
    expect([await story.leaderOf('t', 0), await story.leaderOf('t', 1)]).toEqual([-1, -1]);
    await story.ask(1, electLeaders, { electionType: 1, topicPartitions: [{ topic: 't', partitions: [0] }], timeoutMs: 5_000 });
    await story.wait(1_000);
    expect(valuesIn((await story.fetchFrom(await story.leaderOf('t'), 't')).records)).toEqual(['0:a']);
    expect(await story.leaderOf('t', 1)).toBe(-1);
    await story.restart(3);
    await story.wait(1_000);
    expect(await story.leaderOf('t', 1)).toBe(3);
  }));

test('a leader that was replaced without knowing it does not make a consumer reset its offset', () =>
  tellCluster(3, {}, async (story) => {
    await story.createTopic('t');
    const former = await story.leaderOf('t');
    await story.produceTo(former, 't', batch(['a']));
    expect((await story.fetchFrom(former, 't', 2)).errorCode).toBe(ErrorCode.OFFSET_OUT_OF_RANGE);
    const others = [1, 2, 3].filter((id) => id !== former);
    for (const id of others) story.simulation.network.partition(`n${former}`, `n${id}`);
    await story.until(() => others.some((id) => story.replica(id, 't').isLeader));
    expect(story.replica(former, 't').isLeader).toBe(true);
    expect((await story.fetchFrom(former, 't', 2)).errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    story.simulation.network.heal();
  }));
