/** Which log directory a partition gets, what a start refuses, and when the cleaner works. */
import type { Platform } from '@millrace/platform';
import { Simulation } from '@millrace/platform/simulated';
import { describe, expect, test } from 'vitest';
import {
  defaultLogCleanerSettings,
  defaultLogConfig,
  formatDirectory,
  type Log,
  LogManager,
  type LogManagerOptions,
  type NewLog,
} from '../src/index.js';
import { asClient, batchOf, drain, valuesFrom } from './world.js';

const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ';
const OTHER_ID = 'BBBBBBBBBBBBBBBBBBBBBQ';
const ids = { '/a': 'AAAAAAAAAAAAAAAAAAAAAg', '/b': 'AAAAAAAAAAAAAAAAAAAAAw' };

interface Disks {
  platform: Platform;
  open: (options?: Partial<LogManagerOptions>) => Promise<LogManager>;
  wait: (ms: number) => Promise<void>;
}

function withDisks(story: (disks: Disks) => Promise<void>): Promise<void> {
  const simulation = new Simulation(1);
  const { platform } = simulation.node('node');
  const owner = { clusterId: 'cluster', nodeId: 1 };
  for (const [path, directoryId] of Object.entries(ids)) formatDirectory(platform.files, path, { version: 1, ...owner, directoryId });
  const open = (options = {}) => LogManager.open({ platform, directories: ['/a', '/b'], ...owner, ...options });
  return simulation.complete(story({ platform, open, wait: (ms) => new Promise((resolve) => simulation.after(ms, resolve)) }));
}

const newLog = (topic: string, more: Partial<NewLog> = {}): NewLog => ({
  topic,
  partition: 0,
  topicId: TOPIC_ID,
  config: defaultLogConfig,
  ...more,
});

async function fill(log: Log, values: string[]): Promise<Log> {
  for (const value of values) log.append(batchOf([value], { timestamp: 1 }), asClient);
  await log.flush();
  log.updateHighWatermark(log.logEndOffset);
  return log;
}

test.each<[string, (manager: LogManager) => Partial<NewLog>, string]>([
  ['the directory with the fewest logs', () => ({}), '/b'],
  ['the given directory', ({ directories }) => ({ directory: directories[0] }), '/a'],
  ['a directory that is not cordoned', () => ({ avoid: new Set(['/b']) }), '/a'],
  ['a cordoned directory if there is no other', () => ({ avoid: new Set(['/a', '/b']) }), '/b'],
])('a new partition goes to %s', (_, wish, path) =>
  withDisks(async ({ open }) => {
    const manager = await open();
    manager.create(newLog('first'));
    expect(manager.create(newLog('t', wish(manager))).directory).toBe(`${path}/t-0`);
  }),
);

test.each<[string, NewLog]>([
  ['the partition already exists', newLog('first')],
  ['cannot be the name of a partition directory', newLog('../t')],
])('refuses a new partition with: %s', (message, log) =>
  withDisks(async ({ open }) => {
    const manager = await open();
    manager.create(newLog('first'));
    expect(() => manager.create(log)).toThrow(message);
    expect(manager.describe()).toMatchObject([
      { error: null, logs: [{ topic: 'first' }] },
      { error: null, logs: [] },
    ]);
  }),
);

test.each<[string, Partial<LogManagerOptions>]>([
  ['the directory is not formatted', { directories: ['/a', '/c'] }],
  ['belongs to node 1, not to node 2', { nodeId: 2 }],
  ['no log directory is given', { directories: [] }],
])('a start that fails with "%s" leaves the directories unlocked and clean', (message, options) =>
  withDisks(async ({ open }) => {
    await (await open()).shutdown(7);
    await expect(open(options)).rejects.toThrow(message);
    expect((await open()).cleanShutdownBrokerEpoch).toBe(7);
    await expect(open()).rejects.toThrow('another broker is using this directory');
  }),
);

test.each<[string, boolean, (platform: Platform) => unknown, number | null]>([
  ['an orderly shutdown', true, () => {}, 7],
  ['a shutdown that left another log open', false, () => {}, null],
  ['the removal of a partition by hand', true, ({ files }) => files.removeDirectory('/a/t-0'), null],
])('decides whether the broker has all its records after %s', (_, isOrderly, meanwhile, epoch) =>
  withDisks(async ({ open, platform }) => {
    const manager = await open();
    await fill(manager.create(newLog('t')), ['a']);
    await manager.shutdown(7, isOrderly);
    await meanwhile(platform);
    expect((await open()).cleanShutdownBrokerEpoch).toBe(epoch);
  }),
);

test('a deleted log frees its name at once, and its files after the delay', () =>
  withDisks(async ({ open, platform, wait }) => {
    const manager = await open({ settings: { fileDeleteDelayMs: 1_000 } });
    const log = await fill(manager.create(newLog('t')), ['a']);
    await manager.delete(log);
    expect(manager.find('t', 0, TOPIC_ID)).toEqual({ state: 'absent' });
    await expect(manager.delete(log)).rejects.toThrow('the log is not open on this node');
    const leftovers = (): string[] => platform.files.list('/a').filter((name) => name.startsWith('t-0'));
    expect(leftovers()).toEqual([expect.stringMatching(/-delete$/)]);
    await wait(2_000);
    expect(leftovers()).toEqual([]);
  }));

test.each<[string, Partial<NewLog>, string[] | null, number | undefined]>([
  ['the longest stray', {}, null, 3],
  ['a stray in the place of an empty log', {}, [], 3],
  ['no stray in the place of a log with records', {}, ['a'], undefined],
  ['no stray of another topic', { topicId: OTHER_ID }, null, undefined],
  ['no stray of another partition', { partition: 1 }, null, undefined],
])('takes back %s, also after a restart', (_, wanted, current, logEndOffset) =>
  withDisks(async ({ open }) => {
    const first = await open();
    for (const values of [['a'], ['a', 'b', 'c'], ['a', 'b']]) first.setAsideAsStray(await fill(first.create(newLog('t')), values));
    await first.shutdown(1);
    const manager = await open();
    if (current !== null) await fill(manager.create(newLog('t')), current);
    expect(drain(manager.takeBackStray(newLog('t', wanted)))?.logEndOffset).toBe(logEndOffset);
  }),
);

test('a topic that was created again sets the log of its predecessor aside', () =>
  withDisks(async ({ open, platform }) => {
    const manager = await open();
    await fill(manager.create(newLog('t')), ['a']);
    expect(manager.find('t', 0, OTHER_ID)).toEqual({ state: 'absent' });
    const log = manager.create(newLog('t', { topicId: OTHER_ID }));
    expect(manager.logs()).toEqual([log]);
    expect(platform.files.list('/a')).toContainEqual(expect.stringMatching(/^t-0\..*-stray$/));
  }));

describe('the cleaner', () => {
  const config = { ...defaultLogConfig, cleanupCompact: true, cleanupDelete: false, segmentBytes: batchOf(['a']).length };

  test.each<[object, number, number]>([
    [{}, 900, 4],
    [{}, 2_000, 2],
    [{ isEnabled: false }, 2_000, 4],
    [{ maxBytesPerSecond: 10 }, 2_000, 4],
    [{ maxBytesPerSecond: 10 }, 100_000, 2],
  ])('with %j has after %i ms left %i of 4 records', (settings, afterMs, count) =>
    withDisks(async ({ open, wait }) => {
      const manager = await open({ settings: { cleaner: { ...defaultLogCleanerSettings, backoffMs: 1_000, ...settings } } });
      const log = await fill(manager.create(newLog('t', { config })), ['a', 'a', 'a', 'a']);
      await wait(afterMs);
      expect(await valuesFrom(log, 0)).toHaveLength(count);
    }),
  );

  test('reports the largest share of dirty bytes, also of a log that it leaves alone', () =>
    withDisks(async ({ open }) => {
      const manager = await open();
      const lazy = { ...config, minCleanableDirtyRatio: 1 };
      await fill(manager.create(newLog('t', { config: lazy })), ['a', 'a']);
      await manager.cleaner.cleanNow();
      expect(manager.cleaner.statistics).toMatchObject({ maxDirtyRatio: 1, maxCompactionDelayMs: 0, recopyRatio: 0 });
    }));
});
