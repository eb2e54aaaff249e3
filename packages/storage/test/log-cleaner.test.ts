/** In which order and at which pace the cleaner works, and what stops it. */
import { updateCrc } from '@millrace/protocol/internal';
import { defaultLogCleanerSettings, type Log } from '@millrace/storage';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { expect, test } from 'vitest';
import { contentOf, fill, lasting, type Logs, parseBatch, segmentsOnDisk, withLogs } from './simulated-logs.js';
import { START_MS } from './world.js';

const compacted = { cleanupCompact: true, minCleanableDirtyRatio: 0, deleteRetentionMs: 0 };

test.each<[string, (log: Log, logs: Logs) => unknown, string, number]>([
  ['nothing happens', () => {}, '2:a=3', 3],
  ['the cleaner stops', (_, { manager }) => manager.cleaner.stop(), '0:a=1 1:a=2 2:a=3', 0],
  ['compaction is turned off', (log) => log.updateConfig(lasting), '0:a=1 1:a=2 2:a=3', 0],
  ['the log is truncated', (log) => log.truncateTo(2), '0:a=1 1:a=2', 0],
  ['the disk has no room', (_, { node }) => node.disk.failNext('write', 'ENOSPC', '.cleaned'), '0:a=1 1:a=2 2:a=3', 0],
])('a throttled cleaning leaves a whole log if %s', (_, interrupt, content, cleanedOffset) =>
  withLogs(async (logs) => {
    const { cleaner, directories } = logs.manager;
    cleaner.updateSettings({ ...defaultLogCleanerSettings, maxBytesPerSecond: 100 });
    const log = await logs.create('0:a=1 1:a=2 2:a=3 |', compacted);
    const cleaning = cleaner.cleanNow();
    await logs.wait(1_000);
    await interrupt(log, logs);
    await cleaning;
    expect([await contentOf(log), log.cleanedOffset, log.failure]).toEqual([content, cleanedOffset, null]);
    expect(cleaner.uncleanableLogs(directories[0])).toEqual([]);
    expect(logs.files.list(log.directory).filter((name) => name.endsWith('.cleaned'))).toEqual([]);
  }),
);

test('skips a damaged log, and reports it as uncleanable', () =>
  withLogs(async ({ create, manager }) => {
    expectLoggedErrors(/^found damaged records.*\/a\/damaged-0/);
    const log = await create('0:a=1 1:a=2 | !2:b=1 3:b=2 |', compacted, 'damaged');
    await log.damage.verify();
    await manager.cleaner.cleanNow();
    expect([log.cleanedOffset, manager.cleaner.statistics.maxDirtyRatio]).toEqual([0, 0]);
    expect(manager.cleaner.uncleanableLogs(manager.directories[0]).map(({ topic }) => topic)).toEqual(['damaged']);
  }));

test('cleans the log with the largest share of dirty bytes first', () =>
  withLogs(async ({ create, manager, node }) => {
    const logs = [await create('0:a=1 |', compacted, 'half'), await create('0:a=1 |', compacted, 'most')];
    await manager.cleaner.cleanNow();
    await fill(logs[0], '1:a=2 |');
    await fill(logs[1], '1:a=2 2:a=3 |');
    await manager.cleaner.cleanNow();
    const cleaned = node.logger.lines.flatMap((line) => /cleaned a log.*(half|most)/.exec(line)?.[1] ?? []);
    expect(cleaned).toEqual(['half', 'most', 'most', 'half']);
  }));

test.each([
  [10_000, ['0:a=1 1:b=1 2:a', '1:b=1 2:a', '1:b=1']],
  [2 ** 63, ['0:a=1 1:b=1 2:a', '0:a=1 1:b=1 2:a', '0:a=1 1:b=1 2:a']],
])('with max.compaction.lag.ms=%d, an idle log goes through %j', (lagMs, expected) =>
  withLogs(async ({ create, manager: { cleaner }, wait, platform, node }) => {
    // The records are from START_MS.
    const maxCompactionLagMs = lagMs + platform.clock.now() - START_MS;
    const log = await create('0:a=1 1:b=1 2:a', { cleanupCompact: true, deleteRetentionMs: 60_000, maxCompactionLagMs });
    const contents: string[] = [];
    for (const ms of [5000, 6000, 61_000]) {
      await wait(ms);
      await cleaner.cleanNow();
      contents.push(await contentOf(log));
    }
    expect(contents).toEqual(expected);
    // Nothing is left to remove, so the log is not written again.
    const cleanings = node.logger.lines.filter((line) => line.includes('cleaned a log')).length;
    await wait(200_000);
    await cleaner.cleanNow();
    expect(node.logger.lines.filter((line) => line.includes('cleaned a log'))).toHaveLength(cleanings);
  }),
);

test('reports how long a log has waited beyond max.compaction.lag.ms', () =>
  withLogs(async ({ create, manager: { cleaner }, wait }) => {
    cleaner.updateSettings({ ...defaultLogCleanerSettings, maxBytesPerSecond: 100 });
    await create('0:a=1 |', { ...compacted, maxCompactionLagMs: 5_000 });
    const cleaning = cleaner.cleanNow();
    await wait(100);
    expect(cleaner.statistics.maxCompactionDelayMs).toBe(cleaner.statistics.lastCheckMs - START_MS - 5_000);
    await cleaning;
    expect(cleaner.statistics.maxCompactionDelayMs).toBe(0);
  }));

test.each([
  [139, [0, 1, 2, 3]],
  [140, [0, 2, 3]],
  [210, [0, 3]],
])('with segment.bytes=%i joins segments of 70 bytes into %j', (segmentBytes, segments) =>
  withLogs(async ({ create, manager }) => {
    const log = await create('0:a=1 | 1:b=1 | 2:c=1 |', { ...compacted, segmentBytes });
    await manager.cleaner.cleanNow();
    expect(segmentsOnDisk(log)).toEqual(segments);
  }),
);

test.each([
  ['0:a=1@7 1:ABORT@7 2:a=2@7 3:COMMIT@7', '2:a=2 3:COMMIT'],
  ['0:a=1@7 1:COMMIT@7 2:a=2@7 3:COMMIT@7', '2:a=2 3:COMMIT'],
  ['0:a=1@7 1:COMMIT@7 2:a=2@7 3:ABORT@7', '0:a=1 1:COMMIT 3:ABORT'],
  ['0:a=1@7 1:a@8 2:ABORT@8 3:COMMIT@7', '0:a=1 2:ABORT 3:COMMIT'],
  ['0:a=1,b=1,c=1 3:b', '0:a=1 2:c=1'],
])('three cleanings of %s leave %s', (batches, content) =>
  withLogs(async ({ create, manager }) => {
    const log = await create(batches, compacted);
    for (const offset of [4, 5, 6]) {
      await fill(log, `${offset}:z=1 |`);
      await manager.cleaner.cleanNow();
    }
    expect(await contentOf(log)).toBe(`${content} 6:z=1`);
  }),
);

test('cleans records that replace truncated ones, also after a restart', () =>
  withLogs(async ({ create, manager, open }) => {
    const log = await create('0:a=1 1:b=1 2:c=1 |', compacted);
    await manager.cleaner.cleanNow();
    log.truncateTo(1);
    await fill(log, '1:a=2 2:a=3 |');
    await manager.shutdown(1);
    const next = await open({ configOf: () => log.config });
    expect(next.get('t', 0).cleanedOffset).toBe(1);
    await next.cleaner.cleanNow();
    expect(await contentOf(next.get('t', 0))).toBe('2:a=3');
  }));

test('gives up a log with a malformed record under a valid checksum, and removes nothing', () =>
  withLogs(async ({ create, manager }) => {
    expectLoggedErrors(/^cannot clean a log.*malformed-record/);
    const log = await create('0:a=1 1:a=2', compacted, 'malformed-record');
    const batch = parseBatch('2:a=3').with(61, 126);
    updateCrc(batch, 0);
    log.appendAsFollower(batch, 0);
    await fill(log, '|');
    await manager.cleaner.cleanNow();
    expect(manager.cleaner.uncleanableLogs(manager.directories[0]).map(({ topic }) => topic)).toEqual(['malformed-record']);
    expect(log).toMatchObject({ sizeInBytes: 210, failure: null });
  }));
