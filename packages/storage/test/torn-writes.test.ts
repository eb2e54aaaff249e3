/** Without its recovery point, a log has only its bytes to tell damage from a torn write. */
import { seededRandom, Simulation } from '@millrace/platform/simulated';
import { defaultLogConfig, formatDirectory, LogManager, openLog } from '@millrace/storage';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { asClient, batchOf, logOptions, memoryEnvironment, newLog } from './world.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { ofDamagedLogs } from '@millrace/tests/settings/storage-errors.js';

expectLoggedErrors(...ofDamagedLogs);

const withoutCheckpoint = logOptions({}, { isRecoveryPointLost: true });

function appendSome(log, random) {
  const values = () => Array.from({ length: 1 + random.below(3) }, () => 'x'.repeat(random.below(300)));
  for (let left = 1 + random.below(5); left > 0; left--) log.append(batchOf(values()), asClient);
}

function flipBit(files, path, position, bit) {
  const byte = files.readAll(path)[position] ^ (1 << bit);
  const file = files.open(path, 'readWrite');
  file.writeSync(Uint8Array.of(byte), 0, 1, position);
  file.close();
}

test('undetected damage in synced records is no torn write after the checkpoint is lost', async () => {
  const environment = memoryEnvironment();
  const { files } = environment;
  const first = await newLog(environment);
  for (const values of [['a'], ['b', 'c'], ['d', 'e', 'f']]) first.append(batchOf(values), asClient);
  await first.flush();
  first.abandon();
  const path = first.segments.active.pathOf('.log');
  const intact = files.readAll(path);
  const lastBatchAt = intact.length - batchOf(['d', 'e', 'f']).length;
  for (let position = 0; position < intact.length; position++) {
    // Nothing confirms the base offset of the last batch.
    if (position >= lastBatchAt && position < lastBatchAt + 8) continue;
    const copy = memoryEnvironment();
    copy.files.makeDirectory(first.directory);
    copy.files.replace(path, intact);
    flipBit(copy.files, path, position, position % 8);
    const second = await openLog(copy, withoutCheckpoint);
    second.abandon();
    expect([second.logEndOffset, second.sizeInBytes], `byte ${position}`).toEqual([6, intact.length]);
  }
});

test('a loss of power leaves no damage, and spares a damaged batch that was synced', async () => {
  for (const seed of seeds({ short: 100, full: 5000 })) {
    const random = seededRandom(seed);
    const simulation = new Simulation(seed);
    const node = simulation.node('node');
    node.disk.faults.lossRate = 0.5;
    const run = async () => {
      const first = await newLog(node.platform);
      for (const directory of ['/', '/data']) node.platform.files.syncDirectory(directory);
      appendSome(first, random);
      first.append(batchOf(['last']), asClient);
      await first.flush();
      const { logEndOffset: syncedOffset, sizeInBytes: syncedBytes } = first;
      appendSome(first, random);
      await first.whenWritten(first.logEndOffset);
      node.crash({ powerLost: true });
      node.restart();
      const isDamaged = seed % 2 === 0;
      if (isDamaged) flipBit(node.platform.files, first.segments.active.pathOf('.log'), syncedBytes - 3, 0);
      const second = await openLog(node.platform, withoutCheckpoint);
      second.abandon();
      expect(second.logEndOffset, `seed ${seed}`).toBeGreaterThanOrEqual(syncedOffset);
      const expected = isDamaged ? [{ firstOffset: syncedOffset - 1, endOffset: syncedOffset }] : [];
      expect(second.damage.ranges, `seed ${seed}`).toMatchObject(expected);
    };
    await simulation.complete(run(), { maxTimeMs: 60_000 });
  }
});

test.each([
  ['missing', (files, path) => files.removeSync(path)],
  ['empty', (files, path) => files.replace(path, new Uint8Array(0))],
  ['damaged', (files, path) => flipBit(files, path, 6, 0)],
])('a log directory whose checkpoint is %s keeps the records behind damage', async (_, spoil) => {
  const simulation = new Simulation(1);
  const node = simulation.node('node');
  formatDirectory(node.platform.files, '/data', { version: 1, clusterId: 'cluster', nodeId: 1, directoryId: 'AAAAAAAAAAAAAAAAAAAA0g' });
  const open = () => LogManager.open({ platform: node.platform, directories: ['/data'], clusterId: 'cluster', nodeId: 1 });
  const run = async () => {
    const manager = await open();
    const log = manager.create({ topic: 'orders', partition: 0, topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', config: defaultLogConfig });
    for (const value of 'ab') log.append(batchOf([value]), asClient);
    await log.flush();
    await manager.checkpointRecoveryPoints();
    node.crash({ powerLost: false });
    node.restart();
    flipBit(node.platform.files, log.segments.active.pathOf('.log'), 62, 0);
    spoil(node.platform.files, '/data/recovery-point-offset-checkpoint');
    const found = (await open()).get('orders', 0);
    expect([found.logEndOffset, found.damage.ranges]).toMatchObject([2, [{ firstOffset: 0, endOffset: 1 }]]);
  };
  await simulation.complete(run(), { maxTimeMs: 60_000 });
});
