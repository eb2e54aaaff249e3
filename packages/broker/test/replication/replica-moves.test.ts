/** Replicas that move between the two log directories of a broker. */
import { ErrorCode } from '@millrace/protocol';
import { describe, expect, test } from 'vitest';
import { alterPartitionReassignments, alterReplicaLogDirs } from '../apis.js';
import { tellCluster } from '../cluster-story.js';
import { batch, valuesIn, withBroker } from '../story.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { ofFailedDisks, ofFullDisks } from '@millrace/tests/settings/storage-errors.js';
import { described, directories, limitMoves, move, namesIn, otherPath, pathOf, until } from './moved-replicas.js';

describe('AlterReplicaLogDirs', () => {
  test('moves a replica while records are produced, and tells the controller', () =>
    withBroker(directories, async (story) => {
      const topicId = await story.createTopic('t', { 'segment.bytes': '1048576' });
      const large = 'x'.repeat(300_000);
      for (let count = 0; count < 10; count++) await story.produceTo('t', 0, batch([large]));
      const [from, to] = [pathOf(story), otherPath(story)];
      let isProducing = true;
      let produced = 10;
      const producing = (async () => {
        for (; isProducing; produced++) {
          expect(await story.produceTo('t', 0, batch([`${produced}`]))).toMatchObject({ errorCode: 0, baseOffset: produced });
        }
      })();
      expect(await move(story, to)).toBe(ErrorCode.NONE);
      await until(story, () => pathOf(story) === to);
      const before = produced;
      await until(story, () => produced > before + 5);
      isProducing = false;
      await producing;
      expect(valuesIn((await story.fetchFrom('t', 0, 10)).records)).toEqual(
        Array.from({ length: produced - 10 }, (_, index) => `${index + 10}:${index + 10}`),
      );
      const { image, logs } = story.node.node;
      expect(image.partition(topicId, 0)!.directories).toEqual([logs.directoryOf(story.partition('t', 0)!.log)!.directoryId]);
      expect(await described(story)).toEqual([{ logDir: to, isFutureKey: false, offsetLag: 0 }]);
      expect([namesIn(story, to), namesIn(story, from)]).toEqual([['t-0'], [expect.stringMatching(/-delete$/)]]);
    }));

  test('shows the copy as a future replica, continues it after a restart, and removes it if the replica shall stay', () =>
    withBroker({ ...directories, 'replica.fetch.max.bytes': '1000' }, async (story) => {
      await story.createTopic('t');
      for (let count = 0; count < 5; count++) await story.produceTo('t', 0, batch(['x'.repeat(900_000)]));
      await limitMoves(story, '100000');
      const [from, to] = [pathOf(story), otherPath(story)];
      expect(await move(story, to)).toBe(ErrorCode.NONE);
      const isCopying = () => story.node.node.logs.futureLogs().some(({ logEndOffset }) => logEndOffset > 0);
      await until(story, isCopying);
      const future = { logDir: to, isFutureKey: true, offsetLag: 5 - story.node.node.logs.futureLogs()[0]!.logEndOffset };
      expect(await described(story)).toEqual(expect.arrayContaining([{ logDir: from, isFutureKey: false, offsetLag: 0 }, future]));
      expect(namesIn(story, to)).toEqual([expect.stringMatching(/^t-0\.[0-9a-f]{32}-future$/)]);
      await story.restart();
      await until(story, isCopying);
      expect(pathOf(story)).toBe(from);
      expect(await move(story, from)).toBe(ErrorCode.NONE);
      expect(await described(story)).toEqual([{ logDir: from, isFutureKey: false, offsetLag: 0 }]);
      await limitMoves(story, '100000000');
      expect(await move(story, to)).toBe(ErrorCode.NONE);
      await until(story, () => pathOf(story) === to);
      expect(story.partition('t', 0)!.log.logEndOffset).toBe(5);
    }));

  test('returns the errors of Kafka and changes nothing', () =>
    withBroker({ ...directories, 'cordoned.log.dirs': '/more' }, async (story) => {
      await story.createTopic('t');
      await story.createTopic('l'.repeat(215));
      expect(await move(story, '/elsewhere')).toBe(ErrorCode.LOG_DIR_NOT_FOUND);
      expect(await move(story, '/more')).toBe(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
      expect(await move(story, '/data', 'l'.repeat(215))).toBe(ErrorCode.INVALID_TOPIC_EXCEPTION);
      expect(await move(story, '/data', 't', 1)).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      expect(await move(story, '/data', 'none')).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      expect(await move(story, '/data')).toBe(ErrorCode.NONE);
      expect(story.node.node.logs.futureLogs()).toEqual([]);
    }));

  test('chooses the directory of a replica that comes later', () =>
    tellCluster(2, { ...directories, 'min.insync.replicas': '1' }, async (story) => {
      for (const name of ['t', 'u']) {
        await story.createTopic(name, 1, 1);
        const leader = await story.leaderOf(name);
        const added = 3 - leader;
        const path = name === 't' ? '/data' : '/more';
        const dirs = [{ path, topics: [{ name, partitions: [0] }] }];
        const { results } = await story.ask(added, alterReplicaLogDirs, { dirs });
        expect(results[0]!.partitions[0]!.errorCode).toBe(ErrorCode.REPLICA_NOT_AVAILABLE);
        const topics = [{ name, partitions: [{ partitionIndex: 0, replicas: [leader, added] }] }];
        await story.ask(leader, alterPartitionReassignments, { timeoutMs: 10_000, topics });
        await story.until(() => story.hasReplica(added, name));
        expect(story.replica(added, name).log.directory).toBe(`${path}/${name}-0`);
      }
    }));
});

describe('a move to a directory that fails', () => {
  test('leaves the replica where it is', () =>
    withBroker(directories, async (story) => {
      await story.createTopic('t');
      await story.produceTo('t', 0, batch(['a']));
      story.host.disk.failNext('write', 'EIO', '-future/0');
      expectLoggedErrors(...ofFailedDisks);
      expect(await move(story, '/more')).toBe(ErrorCode.NONE);
      await until(story, () => story.node.node.logs.directories[1]!.error !== null);
      expect(await story.produceTo('t', 0, batch(['b']))).toMatchObject({ errorCode: 0, baseOffset: 1 });
      expect(await move(story, '/more')).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
      await story.restart();
      await until(story, () => pathOf(story) === '/more');
      expect(valuesIn((await story.fetchFrom('t', 0, 0)).records)).toEqual(['0:a', '1:b']);
    }));

  test.each(['EIO', 'ENOSPC'])('keeps the old log if the last records cannot be written to the new one (%s)', (code) =>
    withBroker(directories, async (story) => {
      await story.createTopic('t');
      await story.produceTo('t', 0, batch(['a']));
      const { logs, moves } = story.node.node;
      // Hold back the last step until the old log has a record that the copy lacks.
      const { onTargetChanged } = moves;
      moves.onTargetChanged = null;
      await move(story, '/more');
      await until(story, () => moves.targetOf(story.partition('t', 0)!) !== null);
      expect(await story.produceTo('t', 0, batch(['b']))).toMatchObject({ errorCode: 0 });
      for (let count = 0; count < 100; count++) story.host.disk.failNext('write', code, '-future/0');
      expectLoggedErrors(...ofFailedDisks, ...ofFullDisks);
      onTargetChanged!(story.partition('t', 0)!);
      await until(story, () => logs.futureLogs().length === 0);
      await story.stop();
      story.host.disk.forgetFailures();
      await story.start();
      await until(story, () => story.partition('t', 0)!.log.highWatermark > 0);
      expect(valuesIn((await story.fetchFrom('t', 0, 0)).records)).toEqual(['0:a', '1:b']);
    }),
  );
});

test('a move goes on in a new leader epoch and while the log is compacted, and compaction goes on after it', () =>
  withBroker({ ...directories, 'log.cleaner.backoff.ms': '100', 'replica.fetch.max.bytes': '1000' }, async (story) => {
    const compacted = { 'cleanup.policy': 'compact', 'internal.segment.bytes': '2000', 'min.cleanable.dirty.ratio': '0' };
    const topicId = await story.createTopic('t', compacted);
    const write = async (from: number): Promise<void> => {
      for (let count = from; count < from + 20; count++)
        await story.produceTo('t', 0, batch([{ key: `k${count % 2}`, value: String(count).padEnd(900) }]));
    };
    await write(0);
    await limitMoves(story, '100');
    const to = otherPath(story);
    expect(await move(story, to)).toBe(ErrorCode.NONE);
    await story.wait(10);
    story.partition('t', 0)!.update({ ...story.node.node.image.partition(topicId, 0)!, leaderEpoch: 1 });
    await write(20);
    await story.wait(1_000);
    expect(pathOf(story)).not.toBe(to);
    await limitMoves(story, '100000000');
    await until(story, () => pathOf(story) === to);
    await write(40);
    await until(story, () => story.partition('t', 0)!.log.sizeInBytes < 5_000);
    const { log } = story.partition('t', 0)!;
    expect([log.logEndOffset, log.latestEpoch]).toEqual([60, 1]);
    expect(valuesIn((await story.fetchFrom('t', 0, 58)).records).map((value) => value.trim())).toEqual(['58:58', '59:59']);
  }));
