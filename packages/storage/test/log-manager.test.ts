import { describe, expect, test, vi } from 'vitest';
import { FileError } from '@millrace/platform';
import { Simulation, type SimulatedNode } from '@millrace/platform/simulated';
import { defaultLogConfig, formatDirectory, LogManager, type Log, type LogConfig, type LogManagerSettings } from '@millrace/storage';
import { asClient, batchOf } from './world.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { ofFailedDisks } from '@millrace/tests/settings/storage-errors.js';

expectLoggedErrors(...ofFailedDisks);

const oneBatch = batchOf(['a']).length;
const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ';

interface Context {
  manager: LogManager;
  node: SimulatedNode;
  wait: (ms: number) => Promise<void>;
  create: (topic: string, config?: Partial<LogConfig>) => Log;
}

async function withManager(settings: Partial<LogManagerSettings>, story: (context: Context) => Promise<void>): Promise<void> {
  const simulation = new Simulation(1);
  const node = simulation.node('node');
  const { platform } = node;
  const run = async (): Promise<void> => {
    formatDirectory(platform.files, '/disk', { version: 1, clusterId: 'cluster', nodeId: 1, directoryId: 'AAAAAAAAAAAAAAAAAAAAAg' });
    const manager = await LogManager.open({ platform, directories: ['/disk'], clusterId: 'cluster', nodeId: 1, settings });
    const wait = (ms: number) => new Promise<void>((resolve) => void platform.timers.schedule(ms, resolve));
    const create = (topic: string, config: Partial<LogConfig> = {}): Log =>
      manager.create({ topic, partition: 0, topicId: TOPIC_ID, config: { ...defaultLogConfig, segmentBytes: 2 * oneBatch, ...config } });
    await story({ manager, node, wait, create });
    await manager.shutdown(1);
  };
  await simulation.complete(run(), { maxTimeMs: 3_600_000 });
}

const fill = (log: Log, count: number, now: number): void => {
  for (let index = 0; index < count; index++) log.append(batchOf(['a'], { timestamp: now }), { ...asClient, now });
};

test('a partition can be created beside the unfinished copy of its lost log, which is kept', () =>
  withManager({}, async ({ manager, node, create }) => {
    const future = manager.directories[0].createFuture({ topic: 't', partition: 0, topicId: TOPIC_ID, config: defaultLogConfig });
    fill(future, 1, 0);
    await future.flush();
    expect(create('t').logEndOffset).toBe(0);
    const { files } = node.platform;
    const stray = files.list('/disk').find((name) => name.endsWith('-stray'));
    expect(files.stat(`/disk/${stray}/00000000000000000000.log`).size).toBe(oneBatch);
    expect(manager.futureLogs()).toEqual([]);
  }));

test('a long recovery logs its progress, and stops with it', async () => {
  const simulation = new Simulation(1);
  const { platform } = simulation.node('node');
  const info = vi.fn();
  // Each step takes a little over a second, so that none ends near a report.
  const runStepped = async (steps) => {
    for (;;) {
      const { done, value } = steps.next();
      if (done) return value;
      await new Promise<void>((resolve) => simulation.after(1050, resolve));
    }
  };
  const timers = { runStepped, schedule: (...args) => platform.timers.schedule(...args), soon: (run) => platform.timers.soon(run) };
  const options = { directories: ['/disk'], clusterId: 'cluster', nodeId: 1 };
  const run = async (): Promise<void> => {
    formatDirectory(platform.files, '/disk', { version: 1, clusterId: 'cluster', nodeId: 1, directoryId: 'AAAAAAAAAAAAAAAAAAAAAg' });
    const first = await LogManager.open({ platform, ...options });
    for (const topic of ['a', 'b', 'c', 'd', 'e'])
      fill(first.create({ topic, partition: 0, topicId: TOPIC_ID, config: defaultLogConfig }), 1, 0);
    await first.shutdown(1, false);
    const logger = Object.assign(Object.create(platform.logger), { info });
    const second = await LogManager.open({ platform: { ...platform, timers, logger }, ...options });
    await new Promise<void>((resolve) => simulation.after(10_000, resolve));
    await second.shutdown(1);
  };
  await simulation.complete(run());
  expect(info.mock.calls).toEqual([
    ['recovering logs after an unclean shutdown', { directory: '/disk', loaded: 1, left: 4 }],
    ['recovering logs after an unclean shutdown', { directory: '/disk', loaded: 3, left: 2 }],
  ]);
});

describe('retention', () => {
  test('is applied to all logs every log.retention.check.interval.ms', () =>
    withManager({ retentionCheckIntervalMs: 1000 }, async ({ create, node, wait }) => {
      const now = node.platform.clock.now();
      const byTime = create('time', { retentionMs: 5000 });
      const bySize = create('size', { retentionMs: -1, retentionBytes: 10 * oneBatch });
      const kept = create('kept', { retentionMs: -1 });
      for (const log of [byTime, bySize, kept]) {
        fill(log, 101, now);
        await log.flush();
        log.updateHighWatermark(101);
      }
      await wait(3000);
      expect([byTime.segments.all.length, bySize.segments.all.length, kept.segments.all.length]).toEqual([51, 6, 51]);
      await wait(4000);
      expect([byTime.sizeInBytes, byTime.logStartOffset, byTime.logEndOffset]).toEqual([0, 101, 101]);
      expect(kept.logStartOffset).toBe(0);
    }));

  test('renames the files and removes them after file.delete.delay.ms', () =>
    withManager({ retentionCheckIntervalMs: 1000 }, async ({ create, node, wait }) => {
      const log = create('t', { retentionMs: 2000, fileDeleteDelayMs: 10_000 });
      fill(log, 4, node.platform.clock.now());
      await log.flush();
      log.updateHighWatermark(4);
      await wait(4000);
      const deleted = () => node.platform.files.list(log.directory).filter((name) => name.endsWith('.log.deleted')).length;
      expect(deleted()).toBe(2);
      await wait(11_000);
      expect(deleted()).toBe(0);
    }));

  test('continues with the other logs if one is deleted meanwhile', () =>
    withManager({ retentionCheckIntervalMs: 1_000_000 }, async ({ create, manager, node }) => {
      const logs = ['a', 'b', 'c'].map((topic) => create(topic, { retentionMs: 1000 }));
      for (const log of logs) {
        fill(log, 60, node.platform.clock.now() - 100_000);
        await log.flush();
        log.updateHighWatermark(60);
      }
      const steps = manager.retentionSteps(node.platform.clock.now());
      steps.next();
      await manager.delete(logs[1]!);
      while (steps.next().done !== true);
      expect(manager.directories[0]!.error).toBeNull();
      expect([logs[0]!.sizeInBytes, logs[2]!.sizeInBytes]).toEqual([0, 0]);
    }));
});

describe('flushing', () => {
  test('happens flush.ms after the last flush', () =>
    withManager({ flushCheckIntervalMs: 100 }, async ({ create, node, wait }) => {
      const log = create('t', { flushMs: 1000, segmentBytes: 1_000_000 });
      await wait(1500);
      fill(log, 1, node.platform.clock.now());
      await wait(150);
      expect(log.flushedOffset).toBe(1);
      fill(log, 1, node.platform.clock.now());
      await wait(500);
      expect([log.writtenOffset, log.flushedOffset]).toEqual([2, 1]);
      await wait(700);
      expect(log.flushedOffset).toBe(2);
    }));

  test('happens after flush.messages records', () =>
    withManager({}, async ({ create, node, wait }) => {
      const log = create('t', { flushMessages: 3, segmentBytes: 1_000_000 });
      fill(log, 2, node.platform.clock.now());
      await wait(100);
      expect([log.writtenOffset, log.flushedOffset]).toEqual([2, 0]);
      fill(log, 1, node.platform.clock.now());
      await wait(100);
      expect(log.flushedOffset).toBe(3);
    }));

  test('does not happen for the mark that a new segment gets at 32 MiB', () =>
    withManager({}, async ({ create, node, wait }) => {
      const log = create('t', { segmentBytes: 1_000_000_000, maxMessageBytes: 10_000_000 });
      // Key and value: six megabytes a batch.
      const large = 'x'.repeat(3_000_000);
      for (let index = 0; index < 5; index++) log.append(batchOf([large]), { ...asClient, now: node.platform.clock.now() });
      await log.whenWritten(5);
      await wait(5000);
      expect([log.flushedOffset, log.segments.active.hasMark]).toEqual([0, false]);
      log.append(batchOf([large]), { ...asClient, now: node.platform.clock.now() });
      await log.whenWritten(6);
      await wait(5000);
      expect([log.flushedOffset, log.segments.active.hasMark]).toEqual([0, true]);
    }));
});

describe('producers', () => {
  test('are forgotten producer.id.expiration.ms after their last record', () =>
    withManager({ producerExpirationCheckIntervalMs: 1000 }, async ({ create, node, wait }) => {
      const log = create('t', { producerIdExpirationMs: 5000 });
      const now = node.platform.clock.now();
      log.append(batchOf(['a'], { timestamp: now, producerId: 5, producerEpoch: 0, baseSequence: 0 }), { ...asClient, now });
      await wait(4000);
      expect(log.activeProducers()).toHaveLength(1);
      await wait(2100);
      expect(log.activeProducers()).toEqual([]);
    }));
});

describe('checkpoints', () => {
  const textOf = (node: SimulatedNode, name: string): string => new TextDecoder().decode(node.platform.files.readAll(`/disk/${name}`));

  test('are written again if a log is deleted during a write', () =>
    withManager({}, async ({ manager, create, node }) => {
      const log = create('t');
      fill(log, 5, node.platform.clock.now());
      await log.flush();
      const before = manager.checkpointRecoveryPoints();
      await manager.delete(log);
      await before;
      expect(textOf(node, 'recovery-point-offset-checkpoint')).toBe('0\n0\n');
    }));

  test('have the recovery points, log start offsets and high watermarks', () =>
    withManager(
      { recoveryPointCheckpointIntervalMs: 1000, logStartOffsetCheckpointIntervalMs: 1000, highWatermarkCheckpointIntervalMs: 1000 },
      async ({ create, node, wait }) => {
        const log = create('t', { segmentBytes: 1_000_000 });
        fill(log, 5, node.platform.clock.now());
        await log.flush();
        log.updateHighWatermark(4);
        log.deleteRecordsBefore(2);
        await wait(1500);
        expect(textOf(node, 'recovery-point-offset-checkpoint')).toBe('0\n2\nt 0 5\nmillrace:crc32c 0 985029141\n');
        expect(textOf(node, 'replication-offset-checkpoint')).toBe('0\n2\nt 0 4\nmillrace:crc32c 0 3369982230\n');
        expect(textOf(node, 'log-start-offset-checkpoint')).toBe('0\n2\nt 0 2\nmillrace:crc32c 0 4001119998\n');
      },
    ));
});

describe('a log that is deleted while a flush is under way', () => {
  const epochsOf = (log: Log): string => new TextDecoder().decode(log.files.readAll(`${log.directory}/leader-epoch-checkpoint`));

  test.each(Array.from({ length: 40 }, (_, index) => index))('does not affect the log directory or a new log of that name (%i)', (step) =>
    withManager({ fileDeleteDelayMs: step % 2 === 0 ? 60_000 : 1 }, async ({ create, manager, node, wait }) => {
      Object.assign(node.disk.faults, { slowness: 5 });
      const old = create('t');
      old.append(batchOf(['a', 'b', 'c']), asClient);
      old.roll();
      old.append(batchOf(['d'], { partitionLeaderEpoch: 7 }), { ...asClient, leaderEpoch: 7 });
      old.flush().catch(() => {});
      await wait(step / 4);
      const deleted = manager.delete(old);
      const next = create('t');
      next.append(batchOf(['e']), { ...asClient, leaderEpoch: 0 });
      await deleted;
      await next.flush();
      await wait(1000);
      expect(manager.directories[0]!.error).toBeNull();
      expect(epochsOf(next)).toBe('0\n1\n0 0\n');
      expect(node.platform.files.list(next.directory)).toEqual([
        '00000000000000000000.log',
        'leader-epoch-checkpoint',
        `log-${next.topicId}-from-0.summary.deleted`,
        'partition.metadata',
      ]);
    }),
  );
});

test('reports an empty file of leader epochs only if the log has records, and without a stack', async () => {
  const simulation = new Simulation(1);
  const { platform, logger } = simulation.node('node');
  const open = () => LogManager.open({ platform, directories: ['/disk'], clusterId: 'cluster', nodeId: 1 });
  const run = async (): Promise<void> => {
    formatDirectory(platform.files, '/disk', { version: 1, clusterId: 'cluster', nodeId: 1, directoryId: 'AAAAAAAAAAAAAAAAAAAAAg' });
    const manager = await open();
    const logs = ['idle', 'used'].map((topic) => manager.create({ topic, partition: 0, topicId: TOPIC_ID, config: defaultLogConfig }));
    fill(logs[1]!, 1, platform.clock.now());
    await manager.shutdown(1);
    for (const log of logs) platform.files.replace(`${log.directory}/leader-epoch-checkpoint`, new Uint8Array());
    await (await open()).shutdown(1);
  };
  await simulation.complete(run());
  expect(logger.lines.filter((line) => line.includes('leader epochs'))).toEqual([
    expect.stringMatching(/WARN rebuilding .* \(error="\/disk\/used-0\/leader-epoch-checkpoint: [^\n]*"\)$/),
  ]);
});

describe('a busy disk', () => {
  test('does not block the event loop during checkpoints, the first flush of a log, or the deletion of many', () =>
    withManager({}, async ({ manager, create, node }) => {
      const { files, clock } = node.platform;
      const logs = Array.from({ length: 20 }, (_, index) => create(`t${index}`));
      const [blockingSyncs, renames, syncs] = (['syncDirectory', 'rename', 'syncDirectoryAsync'] as const).map((name) =>
        vi.spyOn(files, name),
      );
      fill(logs[0]!, 1, clock.now());
      await logs[0]!.flush();
      await manager.directories[0]!.checkpointAll();
      expect(renames!.mock.calls.filter(([from]) => from.startsWith('/disk/recovery'))).toEqual([]);
      syncs!.mockClear();
      await Promise.all(logs.map((log) => manager.delete(log)));
      expect(blockingSyncs).not.toHaveBeenCalled();
      expect(syncs!.mock.calls.length).toBeLessThan(logs.length);
    }));

  test('keeps the files of a deleted log until its new name is durable', () =>
    withManager({ fileDeleteDelayMs: 0 }, async ({ manager, create, node, wait }) => {
      const directories = (): string[] => node.platform.files.list('/disk').filter((name) => name.startsWith('t-0'));
      let finishSync = (): void => {};
      vi.spyOn(node.platform.files, 'syncDirectoryAsync').mockReturnValueOnce(new Promise((resolve) => (finishSync = resolve)));
      const deleted = manager.delete(create('t'));
      await wait(1000);
      expect([directories(), manager.directories[0]!.outgoing]).toEqual([[expect.stringMatching(/-delete$/)], []]);
      finishSync();
      await deleted;
      await wait(1000);
      expect(directories()).toEqual([]);
    }));

  test('does not let a late checkpoint give the offsets of a deleted topic to a new one', () =>
    withManager({}, async ({ manager, create, node, wait }) => {
      const { files, clock } = node.platform;
      const log = create('t');
      fill(log, 1, clock.now());
      log.updateHighWatermark(1);
      const rename = files.renameAsync.bind(files);
      vi.spyOn(files, 'renameAsync').mockImplementationOnce((from, to) => wait(1000).then(() => rename(from, to)));
      const written = manager.directories[0]!.checkpointHighWatermarks();
      await wait(500);
      manager.setAsideAsStray(log);
      const created = create('t');
      fill(created, 1, clock.now());
      await created.whenWritten(1);
      const stored = () => new TextDecoder().decode(files.readAll('/disk/replication-offset-checkpoint'));
      expect(stored()).toBe('0\n2\nt 0 0\nmillrace:crc32c 0 256331273\n');
      expect(await written).toBe(true);
      expect(stored()).toBe('0\n2\nt 0 0\nmillrace:crc32c 0 256331273\n');
    }));

  test('writes a checkpoint again if a new topic has made it obsolete, but has found no room for its own', () =>
    withManager({}, async ({ manager, create, node, wait }) => {
      const { files, clock } = node.platform;
      const [log, other] = [create('t'), create('other')];
      for (const one of [log, other]) {
        fill(one, 1, clock.now());
        one.updateHighWatermark(1);
        one.deleteRecordsBefore(1);
      }
      const rename = files.renameAsync.bind(files);
      vi.spyOn(files, 'renameAsync').mockImplementationOnce((from, to) => wait(1000).then(() => rename(from, to)));
      const written = manager.directories[0]!.checkpointLogStartOffsets();
      await wait(500);
      manager.setAsideAsStray(log);
      vi.spyOn(files, 'replace').mockImplementationOnce((path) => {
        throw new FileError('ENOSPC', 'replace', path);
      });
      expect(() => create('t')).toThrow('no space');
      expect(await written).toBe(true);
      expect(new TextDecoder().decode(files.readAll('/disk/log-start-offset-checkpoint'))).toBe(
        '0\n2\nother 0 1\nmillrace:crc32c 0 3129335076\n',
      );
    }));
});
