/** ListOffsets, OffsetForLeaderEpoch and DeleteRecords. */
import { describe, expect, test } from 'vitest';
import { BATCH_HEADER_BYTES, ErrorCode } from '@millrace/protocol/internal';
import { deleteRecords, findCoordinator, listOffsets, offsetForLeaderEpoch } from '../apis.js';
import { tellCluster } from '../cluster-story.js';
import { batch, withBroker, valuesIn, type Story } from '../story.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { ofDamagedLogs, ofFailedDisks } from '@millrace/tests/settings/storage-errors.js';

const { UNSUPPORTED_VERSION, UNKNOWN_TOPIC_OR_PARTITION, OFFSET_OUT_OF_RANGE } = ErrorCode;

async function offsetAt(
  story: Story,
  timestamp: number,
  options: { version?: number; isolationLevel?: number; partition?: number; epoch?: number } = {},
) {
  const { version = 11, isolationLevel = 0, partition = 0, epoch = -1 } = options;
  const topics = [{ name: 't', partitions: [{ partitionIndex: partition, currentLeaderEpoch: epoch, timestamp }] }];
  const response = await story.request(listOffsets, { replicaId: -1, isolationLevel, topics, timeoutMs: 1000 }, version);
  const { errorCode, timestamp: found, offset, leaderEpoch } = response.topics[0]!.partitions[0]!;
  return [errorCode, found, offset, leaderEpoch];
}

describe('ListOffsets', () => {
  const nothing = [0, -1, -1, -1];

  test('finds the first record at or after a timestamp, in any order of timestamps', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      await story.produceTo(
        't',
        0,
        batch([
          { value: 'a', timestamp: 100 },
          { value: 'b', timestamp: 300 },
        ]),
      );
      await story.produceTo('t', 0, batch([{ value: 'c', timestamp: 200 }]));
      expect(await offsetAt(story, 0)).toEqual([0, 100, 0, 0]);
      expect(await offsetAt(story, 100)).toEqual([0, 100, 0, 0]);
      expect(await offsetAt(story, 101)).toEqual([0, 300, 1, 0]);
      expect(await offsetAt(story, 301)).toEqual(nothing);
      expect(await offsetAt(story, 100, { version: 1 })).toEqual([0, 100, 0, -1]);
    }));

  test('searches thousands of batches with the same timestamp without blocking the event loop', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      const partition = story.partition('t', 0)!;
      const same = batch([{ value: 'v', timestamp: 100 }]);
      for (let count = 0; count < 6000; count++) partition.append(same.slice(), 'client', story.nowMs);
      await story.produceTo('t', 0, batch([{ value: 'late', timestamp: 300 }]));
      expect(await offsetAt(story, 200)).toEqual([0, 300, 6000, 0]);
    }));

  test('reports a disk failure during a search by timestamp', () =>
    withBroker({}, async (story) => {
      expectLoggedErrors(...ofFailedDisks);
      await story.createTopic('t');
      await story.produceTo('t', 0, batch([{ value: 'a', timestamp: 100 }]));
      story.host.disk.failNext('read', 'EACCES', '/t-0/');
      expect(await offsetAt(story, 100)).toEqual([ErrorCode.KAFKA_STORAGE_ERROR, -1, -1, -1]);
      await story.node.failed;
    }));

  test('reports a damaged batch without taking the log offline', () =>
    withBroker({}, async (story) => {
      expectLoggedErrors(...ofDamagedLogs);
      await story.createTopic('t');
      await story.produceTo('t', 0, batch([{ value: 'a'.repeat(100), timestamp: 100 }], { codec: 1 }));
      await story.produceTo('t', 0, batch([{ value: 'b', timestamp: 200 }]));
      const file = story.host.platform.files.open('/data/t-0/00000000000000000000.log', 'readWrite');
      file.writeSync(new Uint8Array(10).fill(7), 0, 10, BATCH_HEADER_BYTES);
      file.close();
      expect(await offsetAt(story, 100)).toEqual([ErrorCode.CORRUPT_MESSAGE, -1, -1, -1]);
      expect(await offsetAt(story, 150)).toEqual([0, 200, 1, 0]);
      expect(await story.produceTo('t', 0, batch(['c']))).toMatchObject({ errorCode: 0, baseOffset: 2 });
    }));

  test('supports each special timestamp from its version on', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      await story.produceTo(
        't',
        0,
        batch([
          { value: 'a', timestamp: 100 },
          { value: 'b', timestamp: 300 },
          { value: 'c', timestamp: 200 },
        ]),
      );
      const unsupported = [UNSUPPORTED_VERSION, -1, -1, -1];
      expect(await offsetAt(story, -1)).toEqual([0, -1, 3, 0]);
      expect(await offsetAt(story, -2)).toEqual([0, -1, 0, 0]);
      expect(await offsetAt(story, -3, { version: 6 })).toEqual(unsupported);
      expect(await offsetAt(story, -3, { version: 7 })).toEqual([0, 300, 1, 0]);
      expect(await offsetAt(story, -4, { version: 7 })).toEqual(unsupported);
      expect(await offsetAt(story, -4, { version: 8 })).toEqual([0, -1, 0, 0]);
      expect(await offsetAt(story, -5, { version: 8 })).toEqual(unsupported);
      expect(await offsetAt(story, -5, { version: 9 })).toEqual(nothing);
      expect(await offsetAt(story, -6, { version: 10 })).toEqual(unsupported);
      expect(await offsetAt(story, -6, { version: 11 })).toEqual(nothing);
      expect(await offsetAt(story, -7)).toEqual(unsupported);
    }));

  test('stops at the last stable offset for read_committed', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      await story.produceTo('t', 0, batch([{ value: 'a', timestamp: 100 }]));
      const { log } = story.partition('t', 0)!;
      const open = batch([{ value: 'open', timestamp: 500 }], { producerId: 8, producerEpoch: 0, baseSequence: 0, transactional: true });
      log.append(open, { leaderEpoch: 0, origin: 'coordinator', now: story.nowMs });
      await story.wait(5);
      expect(await offsetAt(story, -1)).toEqual([0, -1, 2, 0]);
      expect(await offsetAt(story, -1, { isolationLevel: 1 })).toEqual([0, -1, 1, 0]);
      expect(await offsetAt(story, 200)).toEqual([0, 500, 1, 0]);
      expect(await offsetAt(story, 200, { isolationLevel: 1 })).toEqual(nothing);
      expect(await offsetAt(story, -3, { isolationLevel: 1 })).toEqual(nothing);
    }));

  test('refuses unknown partitions, another leader epoch, and a partition that is named twice', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      expect(await offsetAt(story, -1, { partition: 4 })).toEqual([UNKNOWN_TOPIC_OR_PARTITION, -1, -1, -1]);
      expect(await offsetAt(story, -1, { epoch: 3 })).toEqual([ErrorCode.UNKNOWN_LEADER_EPOCH, -1, -1, -1]);
      const partitions = [0, 0].map((partitionIndex) => ({ partitionIndex, timestamp: -1 }));
      const { topics } = await story.request(listOffsets, { replicaId: -1, isolationLevel: 0, topics: [{ name: 't', partitions }] }, 7);
      expect(topics[0]!.partitions.map(({ partitionIndex, errorCode }) => [partitionIndex, errorCode])).toEqual([
        [0, ErrorCode.INVALID_REQUEST],
      ]);
    }));

  test('returns only start and end for an empty log', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      expect(await offsetAt(story, -1)).toEqual([0, -1, 0, 0]);
      // The leader's epoch starts at the end of the log, although it has no records yet.
      expect(await offsetAt(story, -2)).toEqual([0, -1, 0, 0]);
      expect(await offsetAt(story, -3)).toEqual(nothing);
      expect(await offsetAt(story, 0)).toEqual(nothing);
    }));
});

describe('OffsetForLeaderEpoch', () => {
  test('returns the end offset of an epoch', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      await story.produceTo('t', 0, batch(['a', 'b']));
      // A restarted broker leads in a new epoch.
      await story.restart();
      await story.produceTo('t', 0, batch(['c']));
      const epochNow = story.partition('t', 0)!.leaderEpoch;
      expect(epochNow).toBeGreaterThan(0);
      const ask = async (leaderEpoch: number, partition = 0, currentLeaderEpoch = -1) => {
        const topics = [{ topic: 't', partitions: [{ partition, currentLeaderEpoch, leaderEpoch }] }];
        const response = await story.request(offsetForLeaderEpoch, { replicaId: -2, topics });
        const found = response.topics[0]!.partitions[0]!;
        return [found.errorCode, found.leaderEpoch, found.endOffset];
      };
      expect(await ask(0)).toEqual([0, 0, 2]);
      expect(await ask(epochNow)).toEqual([0, epochNow, 3]);
      expect(await ask(epochNow + 1)).toEqual([0, -1, -1]);
      expect(await ask(-1)).toEqual([0, -1, -1]);
      expect(await ask(0, 9)).toEqual([UNKNOWN_TOPIC_OR_PARTITION, -1, -1]);
      expect(await ask(0, 0, 0)).toEqual([ErrorCode.FENCED_LEADER_EPOCH, -1, -1]);
    }));
});

describe('DeleteRecords', () => {
  const ask = async (story: Story, offset: number, topic = 't', partitionIndex = 0) => {
    const { topics } = await story.request(deleteRecords, {
      timeoutMs: 1000,
      topics: [{ name: topic, partitions: [{ partitionIndex, offset }] }],
    });
    const { errorCode, lowWatermark } = topics[0]!.partitions[0]!;
    return [errorCode, lowWatermark];
  };

  test('increases the log start offset, up to the high watermark', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      await story.produceTo('t', 0, batch(['a', 'b', 'c']));
      expect(await ask(story, 1)).toEqual([0, 1]);
      expect(await ask(story, 0)).toEqual([0, 1]);
      expect(await ask(story, 4)).toEqual([OFFSET_OUT_OF_RANGE, -1]);
      expect(await ask(story, -2)).toEqual([OFFSET_OUT_OF_RANGE, -1]);
      expect((await story.fetchFrom('t', 0, 0)).errorCode).toBe(OFFSET_OUT_OF_RANGE);
      expect(await offsetAt(story, -2)).toEqual([0, -1, 1, 0]);
      expect(await offsetAt(story, 0)).toEqual([0, 1_767_225_600_000, 1, 0]);
      expect(await ask(story, -1)).toEqual([0, 3]);
      expect(await offsetAt(story, 0)).toEqual([0, -1, -1, -1]);
      await story.produceTo('t', 0, batch(['d']));
      expect(valuesIn((await story.fetchFrom('t', 0, 3)).records)).toEqual(['3:d']);
    }));

  test('is kept over a restart, and over a power failure right after the response', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      await story.produceTo('t', 0, batch(['a', 'b', 'c']));
      await ask(story, 1);
      await story.restart();
      expect(await offsetAt(story, -2)).toEqual([0, -1, 1, 0]);
      await ask(story, 2);
      await story.cutPowerAndStart();
      expect(await offsetAt(story, -2)).toEqual([0, -1, 2, 0]);
    }));

  test('is kept by followers that sync their writes, if all machines lose power', () =>
    tellCluster(3, { 'log.flush.interval.messages': '1' }, async (story) => {
      await story.createTopic('t', 1, 3);
      const leader = await story.leaderOf('t');
      await story.produceTo(leader, 't', batch(['a', 'b', 'c']));
      const topics = [{ name: 't', partitions: [{ partitionIndex: 0, offset: 2 }] }];
      const response = await story.ask(leader, deleteRecords, { topics, timeoutMs: 10_000 });
      expect(response.topics[0].partitions[0]).toMatchObject({ errorCode: 0, lowWatermark: 2 });
      for (const { id, host } of story.members) {
        host.disk.faults.lossRate = 1;
        story.crash(id, { powerLost: true });
        const checkpoint = host.restart().files.readAll('/data/log-start-offset-checkpoint');
        expect(Buffer.from(checkpoint).toString()).toContain('\nt 0 2\n');
      }
    }));

  test('fails if the new start finds no room on the disk, and a retry saves it', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      await story.produceTo('t', 0, batch(['a', 'b', 'c']));
      expectLoggedErrors('the disk of /data is full');
      story.host.disk.failNext('write', 'ENOSPC', 'log-start-offset-checkpoint');
      expect(await ask(story, 2)).toEqual([ErrorCode.KAFKA_STORAGE_ERROR, -1]);
      expect(await ask(story, 2)).toEqual([0, 2]);
      await story.killAndStart();
      expect(await offsetAt(story, -2)).toEqual([0, -1, 2, 0]);
    }));

  test('refuses compacted, internal and unknown topics', () =>
    withBroker({}, async (story) => {
      await story.createTopic('t');
      await story.createTopic('compacted', { 'cleanup.policy': 'compact' });
      expect(await ask(story, 0, 'compacted')).toEqual([ErrorCode.POLICY_VIOLATION, -1]);
      expect(await ask(story, 0, '__consumer_offsets')).toEqual([UNKNOWN_TOPIC_OR_PARTITION, -1]);
      await story.request(findCoordinator, { keyType: 0, coordinatorKeys: ['g'] });
      expect(await ask(story, 0, '__consumer_offsets')).toEqual([ErrorCode.INVALID_TOPIC_EXCEPTION, -1]);
      expect(await ask(story, 0, 't', 5)).toEqual([UNKNOWN_TOPIC_OR_PARTITION, -1]);
      expect(await ask(story, 0, 'none')).toEqual([UNKNOWN_TOPIC_OR_PARTITION, -1]);
    }));
});

test('a follower responds only to the replica ID of debugging tools', () =>
  tellCluster(3, {}, async (story) => {
    await story.createTopic('t');
    const leader = await story.leaderOf('t');
    await story.produceTo(leader, 't', batch(['a', 'b']));
    const ask = async (replicaId: number, currentLeaderEpoch = -1) => {
      const topics = [{ name: 't', partitions: [{ partitionIndex: 0, timestamp: -1, currentLeaderEpoch }] }];
      return (await story.ask((leader % 3) + 1, listOffsets, { replicaId, topics })).topics[0]!.partitions[0];
    };
    expect(await ask(-2)).toMatchObject({ errorCode: 0, offset: 2 });
    expect(await ask(-2, 9)).toMatchObject({ errorCode: ErrorCode.UNKNOWN_LEADER_EPOCH });
    expect(await ask(-1)).toMatchObject({ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER });
  }));
