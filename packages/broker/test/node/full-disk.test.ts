/** A full disk refuses records, loses none, and accepts them again when there is room. */
import type { SimulatedNode } from '@millrace/platform/simulated';
import { ErrorCode, ZERO_UUID } from '@millrace/protocol/internal';
import { describe, expect, test } from 'vitest';
import { readinessProblem } from '../../src/node/node-checks.js';
import { alterReplicaLogDirs, deleteRecords, deleteTopics, findCoordinator, offsetCommit } from '../apis.js';
import { type ClusterStory, tellCluster } from '../cluster-story.js';
import { batch, committedOffset, type Story, valuesIn, withBroker } from '../story.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { ofFailedDisks, ofFullDisks } from '@millrace/tests/settings/storage-errors.js';

expectLoggedErrors(...ofFailedDisks, ...ofFullDisks);

const { KAFKA_STORAGE_ERROR, NONE } = ErrorCode;
const large = 'x'.repeat(20_000);
const smallSegments = { 'internal.segment.bytes': '100000' };

/** As if another program had filled the disk, so that the broker finds it out in a write. */
function leaveRoom({ disk }: SimulatedNode, bytes: number): void {
  disk.faults.capacityBytes = disk.tree.usedBytes + bytes;
}

async function untilRoom(story: Story): Promise<void> {
  await story.wait(2_000);
  expect(story.node.node.logs.directories.map(({ error, space }) => [error, space.isFull])).toEqual([[null, false]]);
}

/** Produces to a disk of 1 MB until the broker refuses. Returns the number of records. */
async function fillWithRecords(story: Story, configs = {}): Promise<number> {
  story.host.disk.faults.capacityBytes = 1_000_000;
  await story.createTopic('t', { ...smallSegments, ...configs });
  for (let count = 0; ; count++) {
    const { errorCode, errorMessage } = await story.produceTo('t', 0, batch([large]));
    if (errorCode === NONE) continue;
    expect({ errorCode, errorMessage }).toEqual({ errorCode: KAFKA_STORAGE_ERROR, errorMessage: 'The disk of /data is full.' });
    expect(count).toBeGreaterThan(40);
    return count;
  }
}

async function commit(story: Story, committedOffset: number): Promise<number> {
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, committedOffset, committedLeaderEpoch: 0, committedMetadata: '' }] }];
  const request = { groupId: 'g', generationIdOrMemberEpoch: -1, memberId: '', groupInstanceId: null, topics };
  return (await story.request(offsetCommit, request, 9)).topics[0]!.partitions[0]!.errorCode;
}

async function openGroup(story: Story): Promise<void> {
  await story.request(findCoordinator, { keyType: 0, coordinatorKeys: ['g'] });
  await story.wait(100);
}

const values = async (story: Story, topic = 't'): Promise<string[]> => valuesIn((await story.fetchFrom(topic, 0, 0)).records);

describe('a disk that producers fill', () => {
  test('keeps a reserve for groups, for a restart, and for deleting the topic', () =>
    withBroker({}, async (story) => {
      const count = await fillWithRecords(story);
      await openGroup(story);
      expect(await commit(story, count)).toBe(NONE);
      await story.killAndStart();
      // The restart has removed the journal, which took the room of one batch.
      expect(await story.produceTo('t', 0, batch([large]))).toMatchObject({ errorCode: NONE });
      expect(await story.produceTo('t', 0, batch([large]))).toMatchObject({ errorCode: KAFKA_STORAGE_ERROR });
      expect(await story.fetchFrom('t', 0, count - 1)).toMatchObject({ errorCode: NONE, highWatermark: count + 1 });
      expect(await committedOffset(story, 'g', 't', 0)).toMatchObject({ committedOffset: count });
      await story.createTopic('u');
      await story.request(deleteTopics, { topics: [{ name: 't', topicId: ZERO_UUID }], timeoutMs: 1000 });
      await untilRoom(story);
      expect(await story.produceTo('u', 0, batch([large]))).toMatchObject({ errorCode: NONE, baseOffset: 0 });
    }));

  test('keeps the reserve from a topic that only looks internal', () =>
    withBroker({}, async (story) => {
      await story.createTopic('__mine');
      await fillWithRecords(story);
      expect(await story.produceTo('__mine', 0, batch(['a']))).toMatchObject({ errorCode: KAFKA_STORAGE_ERROR });
    }));

  test('has room soon after DeleteRecords', () =>
    withBroker({}, async (story) => {
      const count = await fillWithRecords(story);
      await story.request(deleteRecords, { topics: [{ name: 't', partitions: [{ partitionIndex: 0, offset: 20 }] }], timeoutMs: 1000 });
      await untilRoom(story);
      expect(await story.produceTo('t', 0, batch([large]))).toMatchObject({ errorCode: NONE, baseOffset: count, logStartOffset: 20 });
    }));

  test('applies the retention before its interval has passed', () =>
    withBroker({}, async (story) => {
      const count = await fillWithRecords(story, { 'retention.bytes': '200000' });
      await untilRoom(story);
      expect(await story.produceTo('t', 0, batch([large]))).toMatchObject({ errorCode: NONE, baseOffset: count });
    }));
});

describe('a disk without any room', () => {
  const idempotent = (value: string, baseSequence: number) => batch([value], { producerId: 1, producerEpoch: 0, baseSequence });

  test.each([-1, 1])('hides a torn batch, and has it once after the retry, with acks=%i', (acks) =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      await story.produceTo('t', 0, idempotent('a', 0));
      const fileSize = (): number => story.host.platform.files.stat('/data/t-0/00000000000000000000.log')!.size;
      const before = fileSize();
      leaveRoom(story.host, 30);
      for (let attempt = 0; attempt < 3; attempt++) {
        expect(await story.produceTo('t', 0, idempotent('b', 1), { acks })).toMatchObject({ errorCode: KAFKA_STORAGE_ERROR });
        await story.wait(40_000);
      }
      expect([await values(story), fileSize()]).toEqual([['0:a'], before]);
      leaveRoom(story.host, Infinity);
      await untilRoom(story);
      expect(await story.produceTo('t', 0, idempotent('b', 1))).toMatchObject({ errorCode: NONE, baseOffset: 1 });
      expect(await story.produceTo('t', 0, idempotent('c', 2))).toMatchObject({ errorCode: NONE, baseOffset: 2 });
      await story.killAndStart();
      expect(await values(story)).toEqual(['0:a', '1:b', '2:c']);
    }),
  );

  test.each([
    ['open', '.log'],
    ['write', '.log'],
    ['open', '.snapshot'],
    ['write', '.snapshot'],
    ['open', '.index'],
    ['write', '.timeindex'],
    ['open', 'leader-epoch-checkpoint'],
    ['write', 'leader-epoch-checkpoint'],
    ['rename', 'leader-epoch-checkpoint'],
  ])('repeats the %s of %s when the quota is used up during a roll', (operation, file) =>
    // Otherwise the sync of the first record would write the leader epochs, and not that of the roll.
    withBroker({ 'millrace.sync.unreplicated.enable': String(file !== 'leader-epoch-checkpoint') }, async (story) => {
      await story.createTopic('t', { 'internal.segment.bytes': '100' });
      await story.produceTo('t', 0, idempotent('a', 0));
      const { fileErrors } = story.simulation.faults;
      for (let count = 0; count < 3; count++) story.host.disk.failNext(operation, 'EDQUOT', file);
      await story.produceTo('t', 0, idempotent('b', 1));
      await story.wait(2_000);
      await untilRoom(story);
      expect(story.simulation.faults.fileErrors).toBe(fileErrors + 3);
      expect(await story.produceTo('t', 0, idempotent('b', 1))).toMatchObject({ errorCode: NONE, baseOffset: 1 });
      expect(story.host.platform.files.list('/data/t-0')).toEqual(
        expect.arrayContaining(['00000000000000000000.index', '00000000000000000001.snapshot', 'leader-epoch-checkpoint']),
      );
      expect(story.partition('t', 0)!.log.flushedOffset).toBeGreaterThan(0);
    }),
  );

  test('fails if a sync finds no room, also while a write finds none', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t', { 'flush.messages': '1' });
      story.host.disk.failNext('write', 'ENOSPC', 't-0/leader-epoch-checkpoint');
      story.host.disk.failNext('sync', 'ENOSPC', 't-0/00000000000000000000.log');
      expect(await story.produceTo('t', 0, batch(['a']))).toMatchObject({ errorCode: KAFKA_STORAGE_ERROR });
      expect((await story.node.failed).message).toBe('all log directories have failed: /data (ENOSPC)');
    }));

  test('keeps the coordinator of a group', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      await openGroup(story);
      await commit(story, 1);
      leaveRoom(story.host, 0);
      expect(await commit(story, 2)).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE);
      expect(await commit(story, 3)).toBe(ErrorCode.NOT_COORDINATOR);
      leaveRoom(story.host, Infinity);
      await untilRoom(story);
      expect(await commit(story, 4)).toBe(NONE);
      await story.killAndStart();
      expect(await committedOffset(story, 'g', 't', 0)).toMatchObject({ committedOffset: 4 });
    }));

  test('serves reads while the metadata log waits', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      await story.produceTo('t', 0, batch(['a']));
      leaveRoom(story.host, 0);
      await expect(story.createTopic('u')).rejects.toThrow(`error ${ErrorCode.REQUEST_TIMED_OUT}`);
      await story.wait(60_000);
      expect(await values(story)).toEqual(['0:a']);
      leaveRoom(story.host, Infinity);
      await story.wait(5_000);
      for (const topic of ['t', 'u']) expect(await story.produceTo(topic, 0, batch(['b']))).toMatchObject({ errorCode: NONE });
    }));

  test.each(['makeDirectory', 'write'])('creates a partition later if its %s finds no room', (operation) =>
    withBroker({}, async (story) => {
      story.host.disk.failNext(operation, 'ENOSPC', '/data/t-0');
      await story.createTopic('t');
      expect(await story.produceTo('t', 0, batch(['a']))).toMatchObject({ errorCode: KAFKA_STORAGE_ERROR });
      await untilRoom(story);
      await story.produceTo('t', 0, batch(['b']));
      await story.restart();
      expect(await values(story)).toEqual(['0:b']);
    }),
  );

  test('does not keep the node from stopping', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      await story.produceTo('t', 0, batch(['a']));
      leaveRoom(story.host, 0);
      await story.produceTo('t', 0, batch(['b']));
      await story.stop();
      expect(story.host.platform.files.exists('/data/.kafka_cleanshutdown')).toBe(false);
      leaveRoom(story.host, Infinity);
      await story.start();
      expect(await values(story)).toEqual(['0:a']);
    }));
});

test('a full log directory leaves the other one alone, which gets the new partitions and the moved ones', () =>
  withBroker({ 'log.dirs': '/data,/more' }, async (story) => {
    await story.createTopic('t', {}, 2);
    const pathOf = (topic: string, index: number): string => story.partition(topic, index)!.log.directory;
    expect(pathOf('t', 1)).toBe('/more/t-1');
    await story.produceTo('t', 1, batch(['a']));
    for (let count = 0; count < 20; count++) story.host.disk.failNext('write', 'ENOSPC', '/more/t-1/0');
    expect(await story.produceTo('t', 1, batch(['b']))).toMatchObject({ errorCode: KAFKA_STORAGE_ERROR });
    expect(await story.produceTo('t', 0, batch(['a']))).toMatchObject({ errorCode: NONE });
    await story.createTopic('u', {}, 2);
    expect([pathOf('u', 0), pathOf('u', 1)]).toEqual(['/data/u-0', '/data/u-1']);
    await story.request(alterReplicaLogDirs, { dirs: [{ path: '/data', topics: [{ name: 't', partitions: [1] }] }] });
    await story.wait(1_000);
    expect(await story.produceTo('t', 1, batch(['c']))).toMatchObject({ errorCode: NONE, baseOffset: 2 });
    expect(valuesIn((await story.fetchFrom('t', 1, 0)).records)).toEqual(['0:a', '1:b', '2:c']);
  }));

describe('in a cluster', () => {
  /** Only the writes of `t` fail, as if the metadata log had its own disk. Returns the leader and a follower. */
  async function withFullDisk(story: ClusterStory, role: 'leader' | 'follower'): Promise<[number, number]> {
    await story.createTopic('t');
    const leader = await story.leaderOf('t');
    const follower = (leader % 3) + 1;
    await story.produceTo(leader, 't', batch(['a']));
    const { disk } = story.member(role === 'leader' ? leader : follower).host;
    for (let count = 0; count < 1000; count++) disk.failNext('write', 'ENOSPC', '/data/t-0/0');
    return [leader, follower];
  }

  async function untilEqual(story: ClusterStory, expected: string[]): Promise<void> {
    for (const { host } of story.members) host.disk.forgetFailures();
    const leader = await story.leaderOf('t');
    await story.until(() => story.replica(leader, 't').replicas?.isr.length === 3);
    await story.wait(2_000);
    for (const { host } of story.members)
      expect(valuesIn(host.platform.files.readAll('/data/t-0/00000000000000000000.log'))).toEqual(expected);
  }

  test('a follower does not count as having what it could not write, and catches up later', () =>
    tellCluster(3, { 'replica.lag.time.max.ms': '6000' }, async (story) => {
      const [leader, follower] = await withFullDisk(story, 'follower');
      expect(await story.produceTo(leader, 't', batch(['b']), -1, 1_000)).toMatchObject({ errorCode: NONE });
      expect(story.replica(leader, 't').replicas!.isr).not.toContain(follower);
      await story.wait(2_000);
      expect(story.replica(leader, 't').replicas!.follower(follower)).toMatchObject({ logEndOffset: 1, health: 'cannotAppend' });
      expect(await story.produceTo(leader, 't', batch(['c']), -1, 1_000)).toMatchObject({ errorCode: NONE });
      await untilEqual(story, ['0:a', '1:b', '2:c']);
    }));

  test('a follower that acks=all needs stays in sync, and the write waits for it', () =>
    tellCluster(3, { 'min.insync.replicas': '3' }, async (story) => {
      const [leader, follower] = await withFullDisk(story, 'follower');
      expect(await story.produceTo(leader, 't', batch(['b']), -1, 3_000)).toMatchObject({ errorCode: ErrorCode.REQUEST_TIMED_OUT });
      expect(story.replica(leader, 't').replicas!.isr).toContain(follower);
      expect(readinessProblem(story.node(follower).node)).toBeNull();
      await untilEqual(story, ['0:a', '1:b']);
    }));

  test('writes go on if the active controller has no room at all', () =>
    tellCluster(3, {}, async (story) => {
      await story.createTopic('t');
      await story.wait(1_000);
      const full = story.node(1).node.quorum.leaderId;
      const other = (full % 3) + 1;
      leaveRoom(story.member(full).host, 0);
      const begunMs = story.simulation.timeMs;
      const write = async () => (await story.produceTo(await story.leaderOf('t', 0, other), 't', batch(['a']), -1, 1_000)).errorCode;
      while ((await write()) !== NONE && story.simulation.timeMs - begunMs < 60_000) await story.wait(100);
      expect(story.simulation.timeMs - begunMs).toBeLessThan(6_000);
      expect(story.node(other).node.image.topicByName('t')!.partitions[0]!.isr).not.toContain(full);
      leaveRoom(story.member(full).host, Infinity);
      await story.until(() => story.node(other).node.image.topicByName('t')!.partitions[0]!.isr.length === 3);
    }));

  test('a node without room for the result of a controller election waits, and does not exit', () =>
    tellCluster(3, {}, async (story) => {
      await story.createTopic('t');
      const { quorum } = story.node(story.node(1).node.quorum.leaderId).node;
      const full = (quorum.leaderId % 3) + 1;
      const { host } = story.member(full);
      for (let count = 0; count < 10; count++) host.disk.failNext('write', 'ENOSPC', 'quorum-state');
      quorum.resign();
      await story.wait(3_000);
      expect(readinessProblem(story.node(full).node)).not.toBeNull();
      await story.until(() => readinessProblem(story.node(full).node) === null);
      expect(host.logger.lines.filter((line) => line.includes('ERROR'))).toEqual([expect.stringContaining('no room for quorum-state')]);
    }));

  test('a node without room for the metadata names that cause, and its unreplicated partition returns with the room', () =>
    tellCluster(3, {}, async (story) => {
      await story.createTopic('t', 1, 1);
      const full = await story.leaderOf('t');
      await story.produceTo(full, 't', batch(['a']));
      const other = story.node((full % 3) + 1).node;
      const leader = (): number => other.image.topicByName('t')!.partitions[0]!.leader;
      const { host } = story.member(full);
      for (let count = 0; count < 1000; count++) host.disk.failNext('write', 'ENOSPC', '__cluster_metadata-0/0');
      story.node(other.quorum.leaderId).node.quorum.resign();
      await story.wait(30_000);
      expect([leader(), readinessProblem(story.node(full).node)]).toEqual([-1, 'the disk of the metadata log is full']);
      host.disk.forgetFailures();
      await story.until(() => leader() === full);
      await story.wait(2_000);
      expect(valuesIn((await story.fetchFrom(full, 't')).records)).toEqual(['0:a']);
    }));

  test('a leader hands the partition over', () =>
    tellCluster(3, {}, async (story) => {
      const [full] = await withFullDisk(story, 'leader');
      await story.wait(10_000);
      const retried = () => batch(['b'], { producerId: 1, producerEpoch: 0, baseSequence: 0 });
      for (let count = 0; count < 2; count++)
        expect(await story.produceTo(full, 't', retried())).toMatchObject({ errorCode: KAFKA_STORAGE_ERROR });
      await story.wait(1_000);
      const next = await story.leaderOf('t');
      expect(next).not.toBe(full);
      expect(await story.produceTo(next, 't', retried())).toMatchObject({ errorCode: NONE, baseOffset: 1 });
      expect(await story.produceTo(next, 't', batch(['c']))).toMatchObject({ errorCode: NONE, baseOffset: 2 });
      await untilEqual(story, ['0:a', '1:b', '2:c']);
    }));

  test.each([0, 3_000])('a leader stays if an in-sync replica has died %i ms ago', (ms) =>
    tellCluster(3, { 'min.insync.replicas': '1' }, async (story) => {
      await story.createTopic('t', 1, 2);
      const full = await story.leaderOf('t');
      await story.produceTo(full, 't', batch(['a']));
      const replica = story.replica(full, 't');
      const dead = replica.replicas!.isr.find((id) => id !== full)!;
      story.crash(dead, { powerLost: true });
      await story.wait(ms);
      for (let count = 0; count < 1000; count++) story.member(full).host.disk.failNext('write', 'ENOSPC', '/data/t-0/0');
      for (const value of ['b', 'refused']) await story.produceTo(full, 't', batch([value]));
      await story.wait(20_000);
      expect(await story.leaderOf('t')).toBe(full);
      await story.restart(dead);
      await story.wait(2_000);
      expect(valuesIn((await story.fetchFrom(full, 't')).records)).toEqual(['0:a']);
    }),
  );

  test('a leader stays if the others are too few for acks=all', () =>
    tellCluster(3, { 'min.insync.replicas': '3' }, async (story) => {
      const [full] = await withFullDisk(story, 'leader');
      for (const value of ['b', 'refused']) await story.produceTo(full, 't', batch([value]));
      await story.wait(2_000);
      expect(await story.leaderOf('t')).toBe(full);
      await untilEqual(story, ['0:a', '1:b']);
    }));

  test('a full follower frees its disk when records are deleted', () =>
    tellCluster(3, {}, async (story) => {
      await story.createTopic('t', 1, 3, smallSegments);
      const leader = await story.leaderOf('t');
      const full = (leader % 3) + 1;
      story.member(full).host.disk.faults.capacityBytes = 1_000_000;
      for (let count = 0; count < 60; count++) await story.produceTo(leader, 't', batch([large]), 1);
      await story.until(() => !story.replica(leader, 't').replicas!.isr.includes(full));
      const topics = [{ name: 't', partitions: [{ partitionIndex: 0, offset: 28 }] }];
      const response = await story.ask(leader, deleteRecords, { topics, timeoutMs: 10_000 });
      expect(response.topics[0]!.partitions[0]).toMatchObject({ errorCode: NONE, lowWatermark: 28 });
      await story.until(() => story.replica(leader, 't').replicas!.isr.includes(full));
      expect(story.replica(full, 't').log.writtenOffset).toBe(60);
    }));
});
