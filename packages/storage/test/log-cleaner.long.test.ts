/**
 * Cleans random logs at random moments and crashes at any file call. After each cleaning and each restart, a consumer must still find the
 * last value of each key at its old offset. The seed repeats a failure.
 */
import type { Platform, Random } from '@millrace/platform';
import { seededRandom, Simulation, type SimulatedNode } from '@millrace/platform/simulated';
import { defaultLogCleanerSettings, defaultLogConfig, formatDirectory, LogManager, type Log, type LogConfig } from '@millrace/storage';
import { describe, expect, test } from 'vitest';
import { CompactedModel } from './cleaner-model.js';
import { asClient, batchOf } from './world.js';
import { caseCount, firstSeed } from '@millrace/tests/settings/seeds.js';

const LIVES = 5;
const STEPS_PER_LIFE = 80;
const config: LogConfig = {
  ...defaultLogConfig,
  segmentBytes: 1500,
  indexIntervalBytes: 200,
  retentionMs: -1,
  cleanupCompact: true,
  cleanupDelete: false,
  minCleanableDirtyRatio: 0,
  deleteRetentionMs: 300,
  producerIdExpirationMs: 2 ** 63,
  fileDeleteDelayMs: 50,
};

interface History {
  model: CompactedModel;
  flushed: number;
  written: number;
  /** Power was lost since the last check. */
  powerLost: boolean;
  /** max.compaction.lag.ms of this seed; null for none. */
  maxLagMs: number | null;
  cleanings: number;
  removed: number;
}

async function live(platform: Platform, history: History, random: Random): Promise<void> {
  const own = history.maxLagMs === null ? config : { ...config, maxCompactionLagMs: history.maxLagMs };
  const manager = await LogManager.open({
    platform,
    directories: ['/data'],
    clusterId: 'cluster',
    nodeId: 1,
    configOf: () => own,
    // A map of 20 slots is often full before the end of the uncleaned part.
    settings: { cleaner: { ...defaultLogCleanerSettings, ioBufferBytes: 600, dedupeBufferBytes: random.below(2) === 0 ? 480 : 100_000 } },
  });
  const log = manager.get('orders', 0) ?? manager.create({ topic: 'orders', partition: 0, topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', config: own });
  const { model } = history;
  expect(log.logEndOffset).toBeGreaterThanOrEqual(history.powerLost ? history.flushed : history.written);
  history.powerLost = false;
  history.flushed = Math.min(log.flushedOffset, log.logEndOffset);
  history.written = log.logEndOffset;
  model.truncateTo(log.logEndOffset);
  log.updateHighWatermark(log.logEndOffset);
  model.verifyProducers(log);
  await model.verify(log, log.logEndOffset, false);
  log.onWritten = (it) => {
    history.flushed = Math.max(history.flushed, it.flushedOffset);
    history.written = Math.max(history.written, it.writtenOffset);
  };
  for (let count = 0; count < STEPS_PER_LIFE; count++) await step(platform, manager, log, history, random);
  if (history.maxLagMs !== null) await stayIdle(platform, manager, log, history.model);
  if (random.below(2) === 0) await manager.shutdown(1);
}

async function stayIdle(platform: Platform, manager: LogManager, log: Log, model: CompactedModel): Promise<void> {
  // Two producers have transactions.
  model.endTransaction(log);
  model.endTransaction(log);
  await log.flush();
  log.updateHighWatermark(log.logEndOffset);
  for (let round = 0; round < 3; round++) {
    await new Promise<void>((resolve) => platform.timers.schedule(defaultLogCleanerSettings.backoffMs + 1000, resolve));
    await manager.cleaner.cleanNow();
  }
  await model.verifyErased(log);
}

async function step(platform: Platform, manager: LogManager, log: Log, history: History, random: Random): Promise<void> {
  const { model } = history;
  const choice = random.below(100);
  if (choice < 65) model.write(log);
  else if (choice < 77) model.endTransaction(log);
  else if (choice < 80) log.roll();
  else if (choice < 85) await log.flush();
  else if (choice < 88) await manager.checkpointRecoveryPoints();
  else if (choice < 92) await new Promise<void>((resolve) => platform.timers.schedule(random.below(200), resolve));
  else {
    await log.whenWritten(log.logEndOffset);
    log.updateHighWatermark(log.writtenOffset);
    await log.flush();
    const before = log.sizeInBytes;
    const cleaning = manager.cleaner.cleanNow();
    // The log is used meanwhile.
    for (let count = random.below(4); count > 0; count--) model.write(log);
    await model.verify(log, log.logEndOffset, false);
    await cleaning;
    expect(manager.cleaner.uncleanableLogs(manager.directories[0]!)).toEqual([]);
    history.cleanings++;
    if (log.sizeInBytes < before) history.removed++;
    await model.verify(log, log.cleanedOffset, true);
  }
}

async function runLives(node: SimulatedNode, random: Random): Promise<History> {
  formatDirectory(node.platform.files, '/data', { version: 1, clusterId: 'cluster', nodeId: 1, directoryId: 'AAAAAAAAAAAAAAAAAAAAAg' });
  const history: History = {
    model: new CompactedModel(node.platform, random),
    flushed: 0,
    written: 0,
    powerLost: false,
    maxLagMs: random.below(2) === 0 ? null : 1 + random.below(1000),
    cleanings: 0,
    removed: 0,
  };
  for (let life = 0; life < LIVES; life++) {
    const crashed = new Promise<void>((resolve) => {
      node.onCrash = resolve;
    });
    const powerLost = random.below(3) > 0;
    node.crashAtFileCall(1 + random.below(900), { powerLost });
    await Promise.race([
      live(node.platform, history, random).catch((error: unknown) => {
        if (!node.crashed) throw error;
      }),
      crashed,
    ]);
    if (!node.crashed) node.crash({ powerLost });
    await crashed;
    history.powerLost ||= powerLost;
    node.restart();
  }
  await live(node.platform, history, random);
  return history;
}

test('cleans the other logs if the disk has no room for the first one', async () => {
  const simulation = new Simulation(1);
  const { platform, disk } = simulation.node('node');
  formatDirectory(platform.files, '/data', { version: 1, clusterId: 'cluster', nodeId: 1, directoryId: 'AAAAAAAAAAAAAAAAAAAAAg' });
  const clean = async (): Promise<number[][]> => {
    const manager = await LogManager.open({ platform, directories: ['/data'], clusterId: 'cluster', nodeId: 1, configOf: () => config });
    const logs: Log[] = [];
    for (const topic of ['large', 'small']) {
      const log = manager.create({ topic, partition: 0, topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', config });
      log.append(batchOf(['a', 'b', 'a']), asClient);
      log.roll();
      await log.whenWritten(3);
      log.updateHighWatermark(3);
      await log.flush();
      logs.push(log);
    }
    disk.failNext('write', 'ENOSPC', '.cleaned');
    const cleaned: number[][] = [];
    for (let round = 0; round < 2; round++) {
      await manager.cleaner.cleanNow();
      cleaned.push(logs.map(({ cleanedOffset }) => cleanedOffset));
    }
    await manager.shutdown(1);
    return cleaned;
  };
  expect(await simulation.complete(clean())).toEqual([
    [0, 3],
    [3, 3],
  ]);
});

describe('crashes at any file call', () => {
  const seeds = caseCount({ short: 12, full: 500 });
  const first = firstSeed();
  test(`keep the last value of each key, in ${seeds} seeds from ${first} on`, async () => {
    const sum = { cleanings: 0, removed: 0 };
    for (let seed = first; seed < first + seeds; seed++) {
      const simulation = new Simulation(seed);
      const node = simulation.node('node');
      try {
        const { cleanings, removed } = await simulation.complete(runLives(node, seededRandom(seed)), { maxTimeMs: 12_000_000 });
        sum.cleanings += cleanings;
        sum.removed += removed;
      } catch (error) {
        throw new Error(`seed ${seed}: ${String(error)}`, { cause: error });
      }
    }
    expect(sum.cleanings).toBeGreaterThan(seeds);
    expect(sum.removed).toBeGreaterThan(seeds / 2);
  });
});
