/** A crash while retention deletes all segments. The remaining files must still say where the log ends. */
import { seededRandom, Simulation } from '@millrace/platform/simulated';
import { defaultLogConfig, formatDirectory, LogManager, makeDurableDirectory, openLog, type LogConfig } from '@millrace/storage';
import { expect, test } from 'vitest';
import { withLogs } from './simulated-logs.js';
import { asClient, batchOf, logOptions } from './world.js';

const config: LogConfig = { ...defaultLogConfig, retentionMs: 0, fileDeleteDelayMs: 1 };
const properties = { version: 1, clusterId: 'cluster', nodeId: 1, directoryId: 'AAAAAAAAAAAAAAAAAAAAAg' } as const;

test.each([true, false])('offsets are never assigned twice (power lost: %s)', async (powerLost) => {
  for (let seed = 1; seed <= 60; seed++) {
    const simulation = new Simulation(seed);
    const node = simulation.node('node');
    const { platform } = node;
    let end = 0;
    const live = async (): Promise<void> => {
      formatDirectory(platform.files, '/data', properties);
      const manager = await LogManager.open({ platform, directories: ['/data'], clusterId: 'cluster', nodeId: 1 });
      const log = manager.create({ topic: 'orders', partition: 0, topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', config });
      log.append(batchOf(['a', 'b', 'c']), asClient);
      await log.flush();
      log.updateHighWatermark(3);
      end = 3;
      node.crashAtFileCall(1 + seededRandom(seed).below(40), { powerLost });
      for (let round = 0; round < 5; round++) {
        log.applyRetention(2 ** 52);
        await log.flush();
      }
    };
    void live().catch((error: unknown) => {
      if (!node.crashed) throw error;
    });
    await simulation.run({ until: () => node.crashed, maxTimeMs: 5_000 });
    node.crash({ powerLost });
    const again = await simulation.complete(
      LogManager.open({ platform: node.restart(), directories: ['/data'], clusterId: 'cluster', nodeId: 1, configOf: () => config }),
    );
    expect([seed, again.get('orders', 0)?.logEndOffset]).toEqual([seed, end]);
  }
});

test('the log continues at the same offset after all records were deleted', async () => {
  const simulation = new Simulation(1);
  const { platform } = simulation.node('node');
  const run = async (): Promise<void> => {
    formatDirectory(platform.files, '/data', properties);
    const manager = await LogManager.open({ platform, directories: ['/data'], clusterId: 'cluster', nodeId: 1 });
    const log = manager.create({ topic: 'orders', partition: 0, topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', config });
    log.append(batchOf(['a', 'b', 'c']), asClient);
    await log.flush();
    log.updateHighWatermark(3);
    log.applyRetention(2 ** 52);
    await log.flush();
    await new Promise<void>((resolve) => platform.timers.schedule(100, resolve));
    expect(log).toMatchObject({ logStartOffset: 3, logEndOffset: 3 });
    expect(log.segments.all.length).toBe(1);
    expect(platform.files.list('/data/orders-0').filter((name) => name.endsWith('.log'))).toEqual(['00000000000000000003.log']);
  };
  await simulation.complete(run());
});

test('a log that lost the records before its start continues there, also after a loss of power', async () => {
  const simulation = new Simulation(1);
  const node = simulation.node('node');
  const open = (platform: typeof node.platform) =>
    LogManager.open({ platform, directories: ['/data'], clusterId: 'cluster', nodeId: 1, configOf: () => config });
  const run = async ({ files, timers }: typeof node.platform): Promise<void> => {
    formatDirectory(files, '/data', properties);
    const created = await open(node.platform);
    await created.create({ topic: 'orders', partition: 0, topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', config }).flush();
    await created.shutdown(-1);
    files.replace('/data/log-start-offset-checkpoint', new TextEncoder().encode('0\n1\norders 0 3\n'));
    expect((await open(node.platform)).get('orders', 0)).toMatchObject({ logStartOffset: 3, logEndOffset: 3 });
    // Meanwhile the checkpoint is written again.
    await new Promise<void>((resolve) => timers.schedule(100_000, resolve));
  };
  await simulation.complete(run(node.platform));
  node.crash({ powerLost: true });
  const again = await simulation.complete(open(node.restart()));
  expect(again.get('orders', 0)?.logEndOffset).toBe(3);
});

test('keeps the last sequence of a producer whose records were all deleted just before a loss of power', async () => {
  const options = logOptions({ producerIdExpirationMs: 2 ** 63 });
  for (let seed = 1; seed <= 60; seed++) {
    const simulation = new Simulation(seed);
    const node = simulation.node('node');
    makeDurableDirectory(node.platform.files, '/data/orders-0');
    const run = async (): Promise<void> => {
      const log = await openLog(node.platform, options);
      for (const baseSequence of [0, 1]) {
        log.append(batchOf(['a'], { producerId: 1, producerEpoch: 0, baseSequence }), asClient);
        await log.flush();
        log.updateHighWatermark(log.logEndOffset);
        log.deleteRecordsBefore(log.logEndOffset);
        log.applyRetention(0);
      }
    };
    await simulation.complete(run());
    node.crash({ powerLost: true });
    const again = await simulation.complete(openLog(node.restart(), options));
    expect([seed, again.activeProducers()[0]?.lastSequence]).toEqual([seed, 1]);
  }
});

test.each([
  ['before retention', ['request', 'retention'], 1],
  ['after retention', ['retention', 'request'], 1],
  ['before a restart', ['request', 'retention', 'restart'], 1],
  ['by retention alone', ['retention'], 0],
])('the start after a loss of power is right if a whole segment was deleted %s', (_, steps, start) =>
  withLogs(async ({ create, manager, node, open }) => {
    node.disk.faults.lossRate = 1;
    const log = await create('0:a=1', { retentionBytes: 1 });
    log.roll();
    log.append(batchOf(['b']), asClient);
    await log.flush();
    let current = manager;
    for (const step of steps) {
      if (step === 'request') log.deleteRecordsBefore(1);
      else if (step === 'retention') expect(log.applyRetention(0)).toBe(1);
      else {
        await current.checkpointLogStartOffsets();
        node.crash({ powerLost: false });
        node.restart();
        current = await open();
      }
    }
    await current.checkpointLogStartOffsets();
    node.crash({ powerLost: true });
    node.restart();
    expect((await open()).get('t', 0)!.logStartOffset).toBe(start);
  }),
);
