/** The cleaner purges no tombstone or marker that a live copy still needs, and any other copy learns that it must start over. */
import { defaultLogCleanerSettings } from '@millrace/storage';
import { expect, test } from 'vitest';
import { contentOf, fill, withLogs } from './simulated-logs.js';
import { memoryEnvironment, newLog } from './world.js';

const compacted = { cleanupCompact: true, minCleanableDirtyRatio: 0, deleteRetentionMs: 0 };

test.each([
  [1, 'alive', '1:a 2:b=1 3:c=1', true],
  [2, 'alive', '2:b=1 3:c=1', true],
  [1, 'dead', '2:b=1 3:c=1', false],
  [1, 'closed', '2:b=1 3:c=1', false],
])('with a copy at offset %i that is %s, the cleaner leaves %s', (offset, state, content, mayContinue) =>
  withLogs(async ({ create, manager }) => {
    const log = await create('0:a=1 1:a 2:b=1 |', compacted);
    const { copies } = log.removals;
    copies.open().advance(3, false);
    const copy = copies.open(() => state !== 'dead');
    copy.advance(offset, false);
    if (state === 'closed') copy.close();
    await manager.cleaner.cleanNow();
    await fill(log, '3:c=1 |');
    await manager.cleaner.cleanNow();
    expect(await contentOf(log)).toBe(content);
    expect((state === 'closed' ? copies.open() : copy).advance(offset, false)).toBe(mayContinue);
    expect(copy.advance(0, true)).toBe(true);
  }),
);

test.each([
  [3_600_000, 1, 1],
  [3_600_001, 1, Infinity],
  [3_600_001, 2, 2],
])('a copy that goes within %i ms from offset 1 to %i allows purging before %d', async (afterMs, offset, purgeable) => {
  let nowMs = 5;
  const log = await newLog({ ...memoryEnvironment(), clock: { now: () => nowMs, monotonic: () => nowMs } });
  const copy = log.removals.copies.open();
  copy.advance(1, false);
  nowMs += afterMs;
  copy.advance(offset, false);
  expect(log.removals.copies.purgeableOffset).toBe(purgeable);
  await log.close();
});

test.each([
  ['0:a 1:b 2:c', 3, 0],
  ['0:a 2:b 3:c', 4, 3],
  ['0:a 2:b 4:c 5:d', 6, 5],
  ['0:a 2:b 4:c 5:d', 3, 3],
])('a follower that has copied %s and keeps it up to %i may lack tombstones before %i, also after a restart', (batches, end, purged) =>
  withLogs(async ({ create, manager, open }) => {
    const log = await create(batches);
    log.truncateTo(end);
    expect(log.removals.copies.purgedOffset).toBe(purged);
    await manager.shutdown(1);
    expect((await open()).get('t', 0).removals.copies.purgedOffset).toBe(purged);
  }),
);

test('one job at a time has a log, and retention runs when it ends', () =>
  withLogs(async ({ create, platform }) => {
    const log = await create('0:a | 1:b', { retentionBytes: 69 });
    const claim = log.removals.claim();
    expect(() => log.removals.claim()).toThrow('the log is closed or in use');
    expect(log.applyRetention(platform.clock.now())).toBe(0);
    claim.release();
    expect(log.logStartOffset).toBe(1);
    const next = log.removals.claim();
    log.truncateTo(1);
    expect(() => next.check()).toThrow('the log was truncated');
  }));

test('a copy that begins during a cleaning still gets the tombstone that was about to be purged', () =>
  withLogs(async ({ create, manager: { cleaner }, files, wait }) => {
    const log = await create('0:a=1 1:a 2:b=1 |', compacted);
    await cleaner.cleanNow();
    await fill(log, '3:c=1 |');
    cleaner.updateSettings({ ...defaultLogCleanerSettings, maxBytesPerSecond: 100 });
    const cleaning = cleaner.cleanNow();
    while (!files.list(log.directory).some((name) => name.endsWith('.cleaned'))) await wait(100);
    log.removals.copies.open().advance(1, false);
    await cleaning;
    expect([await contentOf(log), log.cleanedOffset]).toEqual(['1:a 2:b=1 3:c=1', 3]);
  }));
