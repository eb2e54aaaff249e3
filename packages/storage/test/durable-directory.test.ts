import { nodeFiles } from '@millrace/platform';
import { Simulation } from '@millrace/platform/simulated';
import { defaultLogConfig, formatDirectory, LogManager, makeDurableDirectory, readMetaProperties } from '@millrace/storage';
import { expect, test } from 'vitest';
import { makeDurableDirectoryAsync } from '../src/directory/durable-directory.js';
import { asClient, batchOf } from './world.js';

const properties = { version: 1, clusterId: 'cluster', nodeId: 1, directoryId: 'AAAAAAAAAAAAAAAAAAAAAg' } as const;

test('keeps a formatted directory and its parents after a loss of power', () => {
  const node = new Simulation(1).node('node');
  node.disk.faults.lossRate = 1;
  formatDirectory(node.platform.files, '/srv/millrace/data', properties);
  node.crash();
  expect(readMetaProperties(node.restart().files, '/srv/millrace/data')).toMatchObject(properties);
});

test('syncs a directory that a killed process had created without syncing it', async () => {
  for (let call = 1; call <= 8; call++) {
    const simulation = new Simulation(call);
    const node = simulation.node('node');
    node.disk.faults.lossRate = 1;
    node.crashAtFileCall(call, { powerLost: false });
    expect(() => formatDirectory(node.platform.files, '/srv/data', properties)).toThrow();
    const platform = node.restart();
    formatDirectory(platform.files, '/srv/data', properties);
    await simulation.complete(LogManager.open({ platform, directories: ['/srv/data'], clusterId: 'cluster', nodeId: 1 }));
    node.crash();
    expect(readMetaProperties(node.restart().files, '/srv/data')).toMatchObject(properties);
  }
});

test('keeps flushed records in a segment whose name a killed process had not synced', async () => {
  const simulation = new Simulation(1);
  const node = simulation.node('node');
  node.disk.faults.lossRate = 1;
  const live = async (expectedEnd: number): Promise<void> => {
    const { platform } = node;
    formatDirectory(platform.files, '/data', properties);
    const manager = await LogManager.open({ platform, directories: ['/data'], clusterId: 'cluster', nodeId: 1 });
    const log =
      manager.get('orders', 0) ??
      manager.create({ topic: 'orders', partition: 0, topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', config: defaultLogConfig });
    expect(log.logEndOffset).toBe(expectedEnd);
    log.append(batchOf(['a']), asClient);
    await log.flush();
    if (expectedEnd > 0) return;
    log.roll();
    log.append(batchOf(['b']), asClient);
    await log.whenWritten(2);
  };
  await simulation.complete(live(0));
  node.crash({ powerLost: false });
  node.restart();
  await simulation.complete(live(2));
  node.crash();
  node.restart();
  await simulation.complete(live(3));
});

test('keeps flushed records of a partition that was still empty at a clean shutdown', async () => {
  const simulation = new Simulation(1);
  const node = simulation.node('node');
  node.disk.faults.lossRate = 1;
  formatDirectory(node.platform.files, '/data', properties);
  const open = () => LogManager.open({ platform: node.platform, directories: ['/data'], clusterId: 'cluster', nodeId: 1 });
  await simulation.complete(
    open().then(async (manager) => {
      manager.create({ topic: 'orders', partition: 0, topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', config: defaultLogConfig });
      await manager.shutdown(1);
      const log = (await open()).get('orders', 0)!;
      log.append(batchOf(['a']), asClient);
      await log.flush();
    }),
  );
  node.crash();
  node.restart();
  const log = (await simulation.complete(open())).get('orders', 0);
  expect(log).toMatchObject({ topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', logEndOffset: 1 });
});

test('accepts relative paths, trailing slashes and parents without read permission', () => {
  expect(() => makeDurableDirectory(nodeFiles(), '.')).not.toThrow();
  expect(() => makeDurableDirectory(nodeFiles(), 'test/')).not.toThrow();
  const node = new Simulation(1).node('node');
  node.disk.failNext('syncDirectory', 'EACCES');
  expect(() => makeDurableDirectory(node.platform.files, '/srv/data')).not.toThrow();
  node.disk.failNext('syncDirectory', 'EIO');
  expect(() => makeDurableDirectory(node.platform.files, '/srv/data')).toThrow('EIO');
});

test.each([
  ['EACCES', undefined],
  ['EPERM', undefined],
  ['EIO', 'EIO'],
  ['ENOSPC', 'ENOSPC'],
] as const)('in the thread pool, a sync that fails with %s rejects with %s', async (code, expected) => {
  const simulation = new Simulation(1);
  const node = simulation.node('node');
  node.disk.failNext('syncDirectory', code);
  const made = makeDurableDirectoryAsync(node.platform.files, '/srv/data');
  expect(await simulation.complete(made.catch((error) => error.code))).toBe(expected);
});
