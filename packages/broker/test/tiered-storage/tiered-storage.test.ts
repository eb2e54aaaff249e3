/** Tiered storage over the network: reads from remote segments, retention, and changes of the leader. */
import { ErrorCode } from '@millrace/protocol';
import { describe, expect, test } from 'vitest';
import { writeDeadLetters } from '../../src/share-groups/dead-letters.js';
import { alterReplicaLogDirs, deleteRecords, deleteTopics, electLeaders, fetch } from '../apis.js';
import { batch, valuesIn } from '../story.js';
import { range, tellTiered } from './tiered-story.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { ofDamagedLogs } from '@millrace/tests/settings/storage-errors.js';

const [EARLIEST, MAX_TIMESTAMP, EARLIEST_LOCAL, LATEST_TIERED, EARLIEST_PENDING_UPLOAD] = [-2, -3, -4, -5, -6];
const committedOnly = { isolationLevel: 1 };

describe('reads', () => {
  test('return the records that are only in remote storage, also after a restart and a loss of power', () =>
    tellTiered(1, { 'log.flush.interval.messages': '1' }, async (story) => {
      await story.create();
      await story.produce(20);
      await story.untilTiered();
      expect(story.log()).toMatchObject({ logStartOffset: 0, localLogStartOffset: 18 });
      expect(story.remote.paths('.log')).toHaveLength(6);
      expect(await story.values()).toEqual(range(0, 20));
      expect(await story.values(1, 7, { partitionMaxBytes: 1 })).toEqual(range(7, 20));
      expect(story.metric('RemoteCopyRequestsPerSec,topic=t')).toBe(6);
      expect(story.metric('RemoteFetchBytesPerSec')).toBe(story.metric('RemoteLogSizeBytes,topic=t'));
      story.cluster.crash(1, { powerLost: true });
      await story.cluster.restart(1);
      // Until `__remote_log_metadata` is readable again, a fetch gets an error that clients retry.
      await story.cluster.until(() => story.log().copiedOffset > 0);
      expect(await story.values()).toEqual(range(0, 20));
      await story.cluster.stop(1);
      await story.cluster.restart(1);
      expect(await story.values()).toEqual(range(0, 20));
      expect(await story.offsetAt(EARLIEST)).toMatchObject({ offset: 0, leaderEpoch: 0 });
    }));

  test('repair the only replica from remote storage', () =>
    tellTiered(1, {}, async (story) => {
      expectLoggedErrors(...ofDamagedLogs);
      await story.create({ 'local.retention.bytes': '-1' });
      await story.produce(10);
      await story.cluster.until(() => story.log().copiedOffset === 9);
      const { files, segments, damage } = story.log();
      files.open(segments.at(1)!.pathOf('.log'), 'truncate').close();
      expect(damage.checkAt(3)).toBe(true);
      await story.cluster.until(() => !damage.needsRepair);
      expect([story.log().localLogStartOffset, await story.values()]).toEqual([0, range(0, 10)]);
    }));

  test('give the dead letters of a share group their values', () =>
    tellTiered(1, {}, async (story) => {
      await story.create();
      await story.cluster.createTopic('dlq.t', 1, 1, { 'errors.deadletterqueue.group.enable': 'true' });
      await story.produce(11);
      await story.untilTiered();
      const letters = {
        groupId: 'g',
        source: story.cluster.replica(1, 't'),
        ranges: [{ firstOffset: 4, lastOffset: 9, deliveryCount: 1, reason: '' }],
      };
      await writeDeadLetters(story.cluster.node(1).node, { topic: 'dlq.t', copiesRecords: true }, letters, new Map());
      const { records } = story.cluster.replica(1, 'dlq.t').log.read(0, 10_000, { upTo: 'logEnd', minOneBatch: true });
      const bytes = new Uint8Array(records!.byteLength);
      await records!.readInto(bytes, 0, 0, bytes.length);
      expect([story.log().localLogStartOffset, valuesIn(bytes)]).toEqual([9, range(4, 10).map((offset) => `${offset - 4}:${offset}`)]);
    }));

  test('return segments of several chunks, and a batch that is larger than a chunk', () =>
    tellTiered(1, {}, async (story) => {
      await story.create({ 'internal.segment.bytes': '6000000', 'max.message.bytes': '4000000' });
      for (const [offset, size] of [900_000, 900_000, 900_000, 2_500_000, 10, 1_000_000].entries())
        await story.cluster.produceTo(1, 't', batch([`${offset} ${'x'.repeat(size)}`]));
      await story.untilTiered();
      expect(story.log().localLogStartOffset).toBe(5);
      expect(await story.values(1, 3)).toEqual(range(3, 6));
      expect(await story.values()).toEqual(range(0, 6));
    }));

  test('leave out aborted records, wherever their markers are, and an open transaction stays local', () =>
    tellTiered(1, {}, async (story) => {
      await story.create();
      story.transact(1, 'RECORD');
      story.transact(2, 'RECORD');
      await story.produce(5);
      story.transact(2, 'COMMIT');
      story.transact(1, 'ABORT');
      await story.produce(3);
      story.transact(1, 'RECORD');
      await story.produce(6);
      await story.cluster.wait(5_000);
      expect(story.log()).toMatchObject({ lastStableOffset: 12, localLogStartOffset: 12 });
      story.transact(1, 'ABORT');
      await story.untilTiered();
      expect(story.log().localLogStartOffset).toBe(18);
      const committed = [...range(1, 7), ...range(9, 12), ...range(13, 19)];
      expect(await story.values(1, 0, committedOnly)).toEqual(committed);
      expect(await story.values(1, 0, { ...committedOnly, partitionMaxBytes: 1 })).toEqual(committed);
      expect(await story.values()).toHaveLength(committed.length + 2);
    }));

  test('fail with an error that clients retry while the store is down or damaged, and local records stay readable', () =>
    tellTiered(1, {}, async (story) => {
      await story.create();
      await story.produce(10);
      await story.untilTiered();
      story.remote.isDown = true;
      expect(await story.fetch(1, 0)).toMatchObject({ errorCode: ErrorCode.KAFKA_STORAGE_ERROR });
      expect(await story.offsetAt(0)).toMatchObject({ errorCode: ErrorCode.KAFKA_STORAGE_ERROR });
      expect(await story.values(1, 9)).toEqual([9]);
      expect(story.metric('RemoteFetchErrorsPerSec')).toBe(1);
      story.remote.isDown = false;
      const [, second = ''] = story.remote.paths('.log');
      const content = story.remote.files.readAll(second);
      story.remote.files.replace(second, new Uint8Array(content.length));
      expect(await story.fetch(1, 3)).toMatchObject({ errorCode: ErrorCode.CORRUPT_MESSAGE });
      story.remote.files.replace(second, content);
      await story.cluster.wait(1_000);
      expect(await story.values()).toEqual(range(0, 10));
    }));

  test('ListOffsets finds the ends of both tiers, and records by time', () =>
    tellTiered(1, {}, async (story) => {
      await story.create();
      expect(await story.offsetAt(LATEST_TIERED)).toMatchObject({ errorCode: 0, offset: -1 });
      const startMs = story.nowMs;
      await story.produce(11, (offset) => startMs + (offset === 7 ? 500 : offset * 10));
      await story.untilTiered();
      const offsetsAt = async (...timestamps: number[]): Promise<number[]> =>
        (await Promise.all(timestamps.map((timestamp) => story.offsetAt(timestamp)))).map(({ offset }) => offset);
      expect(await offsetsAt(EARLIEST, EARLIEST_LOCAL, LATEST_TIERED, EARLIEST_PENDING_UPLOAD, MAX_TIMESTAMP)).toEqual([0, 9, 8, 9, 7]);
      expect(await offsetsAt(0, startMs + 41, startMs + 100, startMs + 501)).toEqual([0, 5, 7, -1]);
      expect(await story.offsetAt(startMs + 31)).toMatchObject({ offset: 4, timestamp: startMs + 40, leaderEpoch: 0 });
      await story.produce(1, () => startMs + 600);
      expect(await offsetsAt(startMs + 501, MAX_TIMESTAMP)).toEqual([11, 11]);
      story.remote.maxDelayMs = 1e9;
      expect(await story.offsetAt(0)).toMatchObject({ errorCode: ErrorCode.REQUEST_TIMED_OUT });
    }));
});

describe('retention', () => {
  test('deletes no local segment while the store is down, also after retention.ms', () =>
    tellTiered(1, {}, async (story) => {
      story.remote.isDown = true;
      await story.create({ 'local.retention.ms': '1000', 'retention.ms': '5000' });
      await story.produce(10);
      await story.cluster.wait(10_000);
      expect(story.log()).toMatchObject({ logStartOffset: 0, localLogStartOffset: 0 });
      // All attempts were for the same remote segment.
      expect([story.metric('RemoteCopyLagSegments'), story.metric('RemoteLogMetadataCount')]).toEqual([3, 1]);
      expect(story.metric('RemoteCopyErrorsPerSec')).toBeGreaterThan(3);
      story.remote.isDown = false;
      await story.cluster.until(() => story.log().logStartOffset === 10 && story.remote.paths().length === 0);
    }));

  test('deletes no local segment whose copy cannot be recorded', () =>
    tellTiered(1, { 'rlmm.config.remote.log.metadata.topic.replication.factor': '2' }, async (story) => {
      await story.create();
      await story.produce(10);
      await story.cluster.wait(10_000);
      expect(story.log().localLogStartOffset).toBe(0);
      expect(story.cluster.member(1).host.logger.lines.join('\n')).toContain('cannot create __remote_log_metadata');
    }));

  test('moves the records of an idle partition after local.retention.ms, and deletes them after retention.ms', () =>
    tellTiered(1, {}, async (story) => {
      await story.create({ 'local.retention.bytes': '-2', 'local.retention.ms': '5000', 'retention.ms': '20000' });
      await story.produce(4);
      await story.cluster.wait(4_000);
      expect(story.log()).toMatchObject({ copiedOffset: 3, localLogStartOffset: 0 });
      await story.cluster.wait(6_000);
      expect(story.log()).toMatchObject({ logStartOffset: 0, localLogStartOffset: 4 });
      await story.produce(1);
      await story.cluster.wait(12_000);
      expect(await story.offsetAt(EARLIEST)).toMatchObject({ offset: 4 });
      expect(await story.fetch(1, 3)).toMatchObject({ errorCode: ErrorCode.OFFSET_OUT_OF_RANGE });
      expect(story.remote.paths('.log')).toHaveLength(1);
      expect(await story.values(1, 4)).toEqual([4]);
    }));

  test('counts both tiers for retention.bytes, and a crash does not bring the deleted offsets back', () =>
    tellTiered(1, {}, async (story) => {
      await story.create({ 'retention.bytes': '500' });
      await story.produce(20);
      await story.cluster.wait(5_000);
      expect(story.log()).toMatchObject({ logStartOffset: 12, localLogStartOffset: 18 });
      expect(story.remote.paths('.log')).toHaveLength(2);
      story.cluster.crash(1, { powerLost: false });
      await story.cluster.restart(1);
      await story.cluster.until(() => story.log().logStartOffset === 12);
      expect(await story.values(1, 12)).toEqual(range(12, 20));
    }));

  test('leaves no gap behind the remote segments if a crash follows the deletion of records without a copy', () =>
    tellTiered(1, { 'log.flush.interval.messages': '1', 'log.flush.start.offset.checkpoint.interval.ms': '3600000' }, async (story) => {
      await story.create();
      await story.produce(7);
      await story.untilTiered();
      story.remote.maxDelayMs = 1e9;
      await story.produce(10);
      await story.cluster.wait(2_000);
      story.log().deleteRecordsBefore(12);
      await story.cluster.until(() => story.log().segments.at(0).baseOffset === 12);
      story.cluster.crash(1, { powerLost: false });
      await story.cluster.restart(1);
      expect(await story.offsetAt(EARLIEST)).toMatchObject({ offset: 12 });
      await story.cluster.until(() => story.log().highWatermark === 17);
      expect(await story.values(1, 12)).toEqual(range(12, 17));
      story.cluster.crash(1, { powerLost: false });
    }));

  test('follows DeleteRecords within a remote segment', () =>
    tellTiered(1, {}, async (story) => {
      await story.create();
      await story.produce(10);
      await story.untilTiered();
      await story.cluster.ask(1, deleteRecords, {
        topics: [{ name: 't', partitions: [{ partitionIndex: 0, offset: 4 }] }],
        timeoutMs: 1000,
      });
      await story.cluster.until(() => story.remote.paths('.log').length === 2);
      await story.cluster.stop(1);
      await story.cluster.restart(1);
      expect(await story.fetch(1, 3)).toMatchObject({ errorCode: ErrorCode.OFFSET_OUT_OF_RANGE });
      expect(await story.offsetAt(0)).toMatchObject({ offset: 4 });
      expect(await story.values(1, 4)).toEqual(range(4, 10));
    }));

  test('deletes the segments of a deleted topic, also if the broker crashes first, and keeps those of a new topic with its name', () =>
    tellTiered(1, {}, async (story) => {
      await story.create();
      await story.produce(10);
      await story.untilTiered();
      story.remote.isDown = true;
      await story.cluster.ask(1, deleteTopics, { topics: [{ name: 't' }], timeoutMs: 1000 });
      story.cluster.crash(1, { powerLost: false });
      story.remote.isDown = false;
      await story.cluster.restart(1);
      await story.create();
      await story.produce(4);
      await story.untilTiered();
      await story.cluster.until(() => story.remote.paths().length === 5);
      expect(await story.values()).toEqual(range(0, 4));
    }));
});

describe('settings', () => {
  test('remote.log.copy.disable keeps the remote records readable until retention.ms ends them and the local ones', () =>
    tellTiered(1, {}, async (story) => {
      await story.create({ 'retention.ms': '20000' });
      await story.produce(7);
      await story.untilTiered();
      expect(await story.configure({ 'remote.log.copy.disable': 'true', 'local.retention.bytes': '-2' })).toMatchObject({ errorCode: 0 });
      await story.produce(7);
      await story.cluster.wait(5_000);
      expect(story.remote.paths('.log')).toHaveLength(2);
      expect(await story.values()).toEqual(range(0, 14));
      await story.cluster.until(() => story.log().logStartOffset === 14 && story.log().sizeInBytes === 0);
      expect(story.remote.paths()).toEqual([]);
    }));

  test('remote.storage.enable=false needs remote.log.delete.on.disable, and can be turned on again', () =>
    tellTiered(1, {}, async (story) => {
      await story.create();
      await story.produce(7);
      await story.untilTiered();
      expect(await story.configure({ 'remote.storage.enable': 'false' })).toMatchObject({ errorCode: ErrorCode.INVALID_CONFIG });
      await story.configure({ 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' });
      await story.cluster.until(() => story.remote.paths().length === 0);
      expect(await story.offsetAt(EARLIEST)).toMatchObject({ offset: 6 });
      await story.cluster.stop(1);
      await story.cluster.restart(1);
      expect(await story.offsetAt(EARLIEST)).toMatchObject({ offset: 6 });
      await story.configure({ 'remote.storage.enable': 'true' });
      await story.produce(7);
      await story.untilTiered();
      expect(await story.values(1, 6)).toEqual(range(6, 14));
    }));

  test('remote.copy.lag.ms and the quota delay the copies', () =>
    tellTiered(1, { 'remote.log.manager.copy.max.bytes.per.second': '50' }, async (story) => {
      await story.create({ 'remote.copy.lag.ms': '5000', 'local.retention.bytes': '-2' });
      await story.produce(10);
      await story.cluster.wait(4_500);
      expect(story.remote.paths()).toEqual([]);
      await story.cluster.wait(3_000);
      expect(story.log().copiedOffset).toBe(3);
      await story.cluster.until(() => story.log().copiedOffset === 9);
    }));

  test('a broker does not start with bad settings, or without tiered storage while a topic needs it', () =>
    tellTiered(1, {}, async (story) => {
      await story.create();
      await story.produce(7);
      await story.untilTiered();
      await story.cluster.stop(1);
      for (const [name, value, message] of [
        ['rsm.config.storage.root', '/missing', 'rsm.config.storage.root=/missing: expected a directory that exists'],
        ['rsm.config.storage.root', '', 'rsm.config.storage.root is missing'],
        ['rlmm.config.remote.log.metadata.topic.min.isr', 'two', 'min.isr=two: expected a whole number ≥ 1'],
        ['remote.log.metadata.manager.class.name', 'Other', 'class.name=Other: expected org.apache.kafka'],
        ['remote.log.storage.system.enable', 'false', 'Topic t has remote.storage.enable=true'],
      ] as const) {
        story.cluster.member(1).properties = { [name]: value };
        await expect(story.cluster.start(1)).rejects.toThrow(message);
      }
      story.cluster.member(1).properties = {};
      await story.cluster.start(1);
      expect(await story.values()).toEqual(range(0, 7));
    }));
});

describe('replicas', () => {
  test('a new leader serves the remote records and continues the copies', () =>
    tellTiered(3, {}, async (story) => {
      await story.create();
      await story.produce(10);
      await story.untilTiered(1, 2, 3);
      await story.cluster.stop(story.leader);
      await story.cluster.until(() => story.leader >= 0);
      await story.produce(10);
      await story.untilTiered(...story.runningIds);
      for (const id of story.runningIds) expect(await story.values(id)).toEqual(range(0, 20));
      expect(story.remote.paths('.log')).toHaveLength(6);
      expect(await story.offsetAt(LATEST_TIERED)).toMatchObject({ offset: 17, leaderEpoch: story.registration.leaderEpoch });
    }));

  test('a former leader that still sees tiering off does not delete the copies of the new leader', () =>
    tellTiered(3, { 'replica.lag.time.max.ms': '1000' }, async (story) => {
      const { cluster } = story;
      await story.create();
      await story.produce(7);
      await story.untilTiered(1, 2, 3);
      await story.configure({ 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' });
      await cluster.until(() => story.remote.paths().length === 0);
      const [former, next, third] = story.registration.replicas as [number, number, number];
      await story.reassign([next, third, former]);
      // From here on no metadata reach the replica of the former leader.
      cluster.replica(former, 't').update = () => false;
      story.log(former).updateConfig = () => {};
      await cluster.ask(next, electLeaders, { electionType: 0, topicPartitions: [{ topic: 't', partitions: [0] }], timeoutMs: 5_000 });
      await story.configure({ 'remote.storage.enable': 'true' });
      await cluster.until(() => cluster.replica(next, 't').isLeader && story.log(next).config.tiering !== null);
      for (const value of range(7, 17)) await cluster.produceTo(next, 't', batch([{ value: String(value), timestamp: story.nowMs }]));
      await cluster.wait(5_000);
      expect(cluster.replica(former, 't').isLeader).toBe(true);
      expect(story.log(next).localLogStartOffset).toBeGreaterThan(6);
      expect(await story.values(next, 6)).toEqual(range(6, 17));
    }));

  test('a new replica takes the leader epochs and the producers from remote storage, and then leads', () =>
    tellTiered(3, { 'min.insync.replicas': '1' }, async (story) => {
      await story.create({}, 2);
      const first = batch(['0'], { producerId: 7, producerEpoch: 0, baseSequence: 0 });
      await story.cluster.produceTo(story.leader, 't', first);
      await story.reassign([story.registration.replicas.find((id) => id !== story.leader)!]);
      await story.produce(6);
      story.transact(8, 'RECORD');
      await story.produce(2);
      story.transact(8, 'ABORT');
      await story.untilTiered();
      const epochs = [...story.log().leaderEpochs.entries];
      expect(epochs).toHaveLength(2);
      const added = [1, 2, 3].findLast((id) => id !== story.leader)!;
      await story.reassign([added]);
      expect(story.metric('BuildRemoteLogAuxStateRequestsPerSec')).toBe(1);
      story.cluster.crash(added, { powerLost: false });
      await story.cluster.restart(added);
      await story.cluster.until(() => story.leader === added);
      expect(story.log()).toMatchObject({ logStartOffset: 0, localLogStartOffset: 9 });
      expect(story.log().leaderEpochs.entries.slice(0, 2)).toEqual(epochs);
      expect(await story.cluster.produceTo(added, 't', first)).toMatchObject({ errorCode: 0, baseOffset: 0 });
      expect(await story.values(added, 0, committedOnly)).toEqual([...range(0, 7), 8, 9]);
    }));

  test('a follower that was away gets OFFSET_MOVED_TO_TIERED_STORAGE, and catches up when the store is back', () =>
    tellTiered(3, {}, async (story) => {
      await story.create();
      await story.produce(2);
      const away = story.runningIds.find((id) => id !== story.leader)!;
      await story.cluster.stop(away);
      await story.produce(12);
      await story.untilTiered();
      const moved = { errorCode: ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE, logStartOffset: 0 };
      expect(await story.fetch(story.leader, 2, { replicaId: away })).toMatchObject(moved);
      story.remote.isDown = true;
      await story.cluster.restart(away);
      await story.cluster.wait(3_000);
      expect(story.log(away).logEndOffset).toBe(2);
      story.remote.isDown = false;
      await story.cluster.until(() => story.registration.isr.length === 3);
      expect(await story.values(away)).toEqual(range(0, 14));
    }));

  test.each([false, true])('follower.fetch.last.tiered.offset.enable=%s decides where a new replica starts', (isEnabled) =>
    tellTiered(3, { 'follower.fetch.last.tiered.offset.enable': String(isEnabled) }, async (story) => {
      await story.create({}, 2);
      await story.produce(7);
      await story.untilTiered();
      await story.configure({ 'local.retention.bytes': '100000' });
      await story.produce(10);
      await story.cluster.until(() => story.log().copiedOffset === 15);
      expect(story.log().localLogStartOffset).toBe(6);
      const added = story.runningIds.find((id) => !story.registration.replicas.includes(id))!;
      await story.reassign([...story.registration.replicas, added]);
      await story.cluster.until(() => story.registration.isr.length === 3 && story.log(added).highWatermark === 17);
      expect(story.log(added).localLogStartOffset).toBe(isEnabled ? 15 : 6);
      expect(await story.values(added)).toEqual(range(0, 17));
    }),
  );

  test('after an unclean election no replica returns the remote records that the new leader lacks', () =>
    tellTiered(3, { 'min.insync.replicas': '1' }, async (story) => {
      await story.create({ 'unclean.leader.election.enable': 'true' }, 2);
      const [old, next] = [story.leader, story.registration.replicas.find((id) => id !== story.leader)!];
      await story.produce(4);
      await story.cluster.stop(next);
      await story.produce(9);
      await story.untilTiered();
      story.remote.isDown = true;
      await story.cluster.restart(next);
      await story.cluster.stop(old);
      story.remote.isDown = false;
      await story.cluster.until(() => story.leader === next);
      expect(story.log().logEndOffset).toBe(4);
      for (const value of range(104, 115)) await story.cluster.produceTo(next, 't', batch([String(value)]));
      await story.untilTiered();
      await story.cluster.restart(old);
      await story.cluster.until(() => story.registration.isr.length === 2);
      for (const id of [old, next]) expect(await story.values(id)).toEqual([...range(0, 4), ...range(104, 115)]);
    }));

  test('a replica moves to another log directory with its start and its producers', () =>
    tellTiered(1, { 'log.dirs': '/data,/more' }, async (story) => {
      await story.create();
      const first = batch(['0'], { producerId: 7, producerEpoch: 0, baseSequence: 0 });
      await story.cluster.produceTo(1, 't', first);
      await story.produce(9);
      await story.untilTiered();
      const path = story.log().directory.startsWith('/data') ? '/more' : '/data';
      await story.cluster.ask(1, alterReplicaLogDirs, { dirs: [{ path, topics: [{ name: 't', partitions: [0] }] }] });
      await story.cluster.until(() => story.log().directory === `${path}/t-0`);
      expect(await story.cluster.produceTo(1, 't', first)).toMatchObject({ errorCode: 0, baseOffset: 0 });
      await story.produce(6);
      await story.untilTiered();
      expect(await story.values()).toEqual(range(0, 16));
    }));
});

test('remote.log.manager.fetch.max.bytes.per.second delays remote reads only', () =>
  tellTiered(1, { 'remote.log.manager.fetch.max.bytes.per.second': '1' }, async (story) => {
    await story.create();
    await story.produce(10);
    await story.untilTiered();
    const bytesAt = async (offset: number) => {
      const { errorCode, records } = await story.fetch(1, offset);
      return [errorCode, (records?.length ?? 0) > 0];
    };
    expect([await bytesAt(0), await bytesAt(6), await bytesAt(9)]).toEqual([
      [0, true],
      [0, false],
      [0, true],
    ]);
  }));

test('one fetch reads several partitions from remote storage, within its limit of bytes', () =>
  tellTiered(1, {}, async (story) => {
    const { cluster } = story;
    await story.create();
    await cluster.createTopic('u', 1, 1, {
      'remote.storage.enable': 'true',
      'internal.segment.bytes': '250',
      'local.retention.bytes': '1',
    });
    for (let count = 0; count < 4; count++) for (const topic of ['t', 'u']) await cluster.produceTo(1, topic, batch(['0']));
    await cluster.until(() => ['t', 'u'].every((topic) => cluster.replica(1, topic).log.localLogStartOffset === 3));
    const topics = ['t', 'u'].map((topic) => ({ topic, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }] }));
    const { length } = batch(['0']);
    const batchesWithin = async (maxBytes: number) => {
      const { responses } = await cluster.ask(1, fetch, { maxWaitMs: 5_000, minBytes: maxBytes, maxBytes, topics }, 12);
      return responses.map(({ partitions }) => Math.floor((partitions[0]!.records?.length ?? 0) / length));
    };
    // A fetch returns with the first partition that is loaded. The other one is loaded meanwhile.
    await batchesWithin(6 * length);
    await cluster.wait(1_000);
    expect([await batchesWithin(6 * length), await batchesWithin(3 * length)]).toEqual([
      [3, 3],
      [3, 0],
    ]);
  }));

test('a fetch from remote storage waits for its records, but not for min.bytes', () =>
  tellTiered(1, {}, async (story) => {
    await story.create();
    await story.produce(7);
    await story.untilTiered();
    const begunMs = story.nowMs;
    const topics = [{ topic: 't', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 2 ** 20 }] }];
    const { responses } = await story.cluster.ask(1, fetch, { maxWaitMs: 60_000, minBytes: 2 ** 20, maxBytes: 2 ** 20, topics }, 12);
    expect(responses[0].partitions[0].records).toHaveLength(3 * batch(['0']).length);
    expect(story.nowMs - begunMs).toBeLessThan(1_000);
  }));

test('a new replica counts its failures to take its state from remote storage', () =>
  tellTiered(2, { 'min.insync.replicas': '1', 'rlmm.config.remote.log.metadata.topic.replication.factor': '1' }, async (story) => {
    await story.create({}, 1);
    await story.produce(7);
    await story.untilTiered();
    const { leader } = story;
    story.remote.isDown = true;
    const moved = story.reassign([leader, 3 - leader]);
    await story.cluster.until(() => Number(story.metric('BuildRemoteLogAuxStateErrorsPerSec', 3 - leader)) > 0);
    story.remote.isDown = false;
    await moved;
    await story.cluster.until(() => story.registration.isr.length === 2);
  }));
