/** What a log does with new settings, with calls that have nothing to do, and when it closes or fails during a flush. */
import { FileError } from '@millrace/platform';
import { type Log, StorageError } from '@millrace/storage';
import { describe, expect, test, vi } from 'vitest';
import { withLogs } from './simulated-logs.js';
import { asClient, batchOf, memoryEnvironment, newLog } from './world.js';

const broken = new StorageError('io', '/data', 'broken');

async function writtenLog(config = {}): Promise<Log> {
  const log = await newLog(memoryEnvironment(), config);
  log.append(batchOf(['a']), asClient);
  await log.whenWritten(1);
  return log;
}

test('new settings forget the copied offset, and the same ones do not', async () => {
  const log = await writtenLog();
  log.updateCopiedOffset(1);
  log.updateConfig(log.config);
  expect(log.copiedOffset).toBe(1);
  log.updateConfig({ ...log.config });
  expect(log.copiedOffset).toBe(0);
});

test.each([
  [true, 100, 100],
  [true, 900, 500],
  [false, 100, 500],
])('with compaction %s and a maximum lag of %i ms, segments roll after %i ms', async (cleanupCompact, maxCompactionLagMs, expected) => {
  const log = await writtenLog({ cleanupCompact, maxCompactionLagMs, segmentMs: 500 });
  expect(log.rollLimits.segmentMs).toBe(expected);
});

test('an empty segment is replaced only by one at another offset, whose name is synced at once', async () => {
  const log = await newLog();
  const { active } = log.segments;
  log.roll();
  expect(log.segments.active).toBe(active);
  const sync = vi.spyOn(log.files, 'syncDirectory');
  log.roll(5);
  expect([log.segments.all.map(({ baseOffset }) => baseOffset), sync.mock.calls]).toEqual([[5], [[log.directory]]]);
});

test('flushed records stay flushed after a failure, and the failed log closes without an error', async () => {
  const log = await writtenLog();
  await log.flush();
  log.fail(broken);
  await log.durability.whenFlushed(1);
  await log.close();
  expect(log.isClosed).toBe(true);
});

test('closing an abandoned log changes no file', async () => {
  const log = await writtenLog();
  log.abandon();
  const names = log.files.list(log.directory);
  await log.close();
  expect(log.files.list(log.directory)).toEqual(names);
});

describe('a flush counts no record as flushed', () => {
  test.each([
    ['its file', (log) => vi.spyOn(log.segments.active.held.file, 'sync'), true],
    ['its directory', (log) => vi.spyOn(log.files, 'syncDirectoryAsync'), false],
  ])('if the log fails during the sync of %s', async (_, spyOn, isSecond) => {
    const log = await writtenLog();
    if (isSecond) await log.flush();
    const { flushedOffset } = log;
    log.append(batchOf(['b']), asClient);
    spyOn(log).mockImplementation((): unknown => Promise.resolve(log.fail(broken)));
    await expect(log.flush()).rejects.toBe(broken);
    expect(log.flushedOffset).toBe(flushedOffset);
  });

  test.each([
    ['fails', (log) => log.fail(broken), 'broken'],
    ['is closed', (log) => log.abandon(), 'the log is closed'],
  ])('if the log %s while the flush waits at the write barrier', async (_, end, message) => {
    const log = await writtenLog();
    let pass;
    const passed = new Promise<void>((resolve) => (pass = resolve));
    log.barrier.add(() => passed);
    vi.spyOn(log.barrier, 'passed').mockImplementationOnce(async () => {
      end(log);
      pass();
    });
    await expect(log.flush()).rejects.toThrow(message);
    expect(log.flushedOffset).toBe(0);
  });
});

test('a flush syncs the directory only for new names, such as that of the file of the leader epochs', async () => {
  const log = await writtenLog();
  await log.flush();
  const sync = vi.spyOn(log.files, 'syncDirectoryAsync');
  await log.flush();
  expect(sync).not.toHaveBeenCalled();
  log.assignEpochStart(5, 1);
  await log.flush();
  expect(sync).toHaveBeenCalledOnce();
});

test('a log fails if the mark of its segment cannot be synced', async () => {
  const log = await newLog(memoryEnvironment(), { markedSegmentBytes: 1 });
  vi.spyOn(log.files, 'syncDirectoryAsync').mockRejectedValue(new FileError('EIO', 'sync', log.directory));
  const failed = new Promise((resolve) => (log.onFailed = (_, error) => resolve(error.message)));
  log.append(batchOf(['a']), asClient);
  expect(await failed).toContain('EIO');
});

test('an abandoned log gives back the memory of its unwritten batches', () =>
  withLogs(async ({ create }) => {
    const log = await create('0:a');
    log.append(batchOf(['b']), asClient);
    expect(log.space.backlogBytes).toBeGreaterThan(0);
    log.abandon();
    expect(log.space.backlogBytes).toBe(0);
  }));

test('an abandoned log deletes no more files', () =>
  withLogs(async ({ create, files, wait }) => {
    const log = await create('0:a | 1:b', { fileDeleteDelayMs: 1_000 });
    log.truncateTo(0);
    await log.flush();
    log.abandon();
    const names = files.list(log.directory);
    await wait(2_000);
    expect(files.list(log.directory)).toEqual(names);
  }));

test('the directory is synced before and after a full segment loses its mark', async () => {
  const log = await writtenLog({ markedSegmentBytes: 1 });
  await log.flush();
  const first = log.segments.active;
  const marks: boolean[] = [];
  vi.spyOn(log.files, 'syncDirectoryAsync').mockImplementation(async () => void marks.push(first.hasMark));
  log.roll();
  await log.flush();
  expect(marks.slice(0, 2)).toEqual([true, false]);
});

test.each([
  ['has never had a record', '', 0],
  ['was truncated to nothing', '0:a', 1],
])('closing a log that %s flushes it only if it has something to lose', (_, batches, flushes) =>
  withLogs(async ({ create }) => {
    const log = await create(batches);
    log.truncateTo(0);
    const flush = vi.spyOn(log, 'flush');
    await log.close();
    expect(flush).toHaveBeenCalledTimes(flushes);
  }),
);

test.each([
  [0, 0],
  [100, 99],
  [5_000, 999],
])('with segment.ms=1000 and segment.jitter.ms=%i, a new segment rolls up to %i ms earlier', (segmentJitterMs, expected) =>
  withLogs(async ({ create, platform }) => {
    const log = await create('0:a', { segmentMs: 1_000, segmentJitterMs });
    vi.spyOn(platform.random, 'below').mockImplementation((limit) => limit - 1);
    log.roll();
    expect(log.segments.active.rollJitterMs).toBe(expected);
  }),
);
