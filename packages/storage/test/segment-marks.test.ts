/** A segment with a mark need not be durable before the next one is written, because recovery finds out if it has lost its end. */
import { memoryFiles } from '@millrace/platform/memory';
import { setBaseOffset } from '@millrace/protocol/internal';
import { openLog, type Log } from '@millrace/storage';
import { expect, test, vi } from 'vitest';
import { asClient, batchOf, environmentOver, logOptions, valuesFrom } from './world.js';

const options = logOptions({ markedSegmentBytes: 1 });
const FIRST = '/data/orders-0/00000000000000000000';

/** A log with the records a and b. Only a is synced, and no further sync of its segment ends before `finishSyncs`. */
async function markedLog() {
  const files = memoryFiles();
  const log = await openLog(environmentOver(files), options);
  log.append(batchOf(['a']), asClient);
  await log.flush();
  const syncedBytes = log.sizeInBytes;
  let finishSyncs = (): void => {};
  const finished = new Promise<void>((resolve) => (finishSyncs = resolve));
  log.segments.active.held.file.sync = () => finished;
  log.append(batchOf(['b']), asClient);
  await log.whenWritten(2);
  const reopen = (): Promise<Log> => openLog(environmentOver(files), options);
  return { files, log, syncedBytes, finishSyncs, reopen };
}

async function rolledLog() {
  const made = await markedLog();
  made.log.roll();
  made.log.append(batchOf(['c']), asClient);
  await made.log.whenWritten(3);
  return made;
}

test('writes the next segment during the sync, and removes the mark after it', async () => {
  const { files, log, finishSyncs } = await rolledLog();
  expect([log.flushedOffset, files.exists(`${FIRST}.unsynced.deleted`)]).toEqual([1, true]);
  finishSyncs();
  await log.durability.whenFlushed(3);
  expect(files.exists(`${FIRST}.unsynced.deleted`)).toBe(false);
});

test('a segment that rolls below 32 MiB has its mark in time', async () => {
  const log = await openLog(environmentOver(memoryFiles()), logOptions({ segmentBytes: 8_388_608 }));
  const first = log.segments.active;
  const markedAt = [];
  while (log.segments.active === first) {
    markedAt.push(first.hasMark);
    await log.whenWritten(log.append(batchOf(['x'.repeat(500_000)]), asClient).lastOffset + 1);
  }
  expect(markedAt).toEqual([false, false, false, false, false, true, true, true, true]);
});

test('keeps both segments after the process was killed', async () => {
  const { reopen } = await rolledLog();
  const log = await reopen();
  expect(await valuesFrom(log, 0)).toEqual(['a', 'b', 'c']);
  expect(log.flushedOffset).toBe(0);
});

test('ends the log with a segment that has lost whole batches, instead of leaving a hole', async () => {
  const { files, syncedBytes, reopen } = await rolledLog();
  files.open(`${FIRST}.log`, 'readWrite').truncate(syncedBytes);
  const log = await reopen();
  expect([await valuesFrom(log, 0), log.logEndOffset]).toEqual([['a'], 1]);
});

test('waits for the sync before a segment that follows a gap, and keeps that segment after a crash', async () => {
  const { log, finishSyncs, reopen } = await markedLog();
  log.roll(10);
  const batch = batchOf(['c']);
  setBaseOffset(batch, 0, 10);
  log.appendAsFollower(batch, 0);
  expect(log.segments.active.mayBeWritten).toBe(false);
  finishSyncs();
  await log.whenWritten(11);
  expect(await valuesFrom(await reopen(), 0)).toEqual(['a', 'b', 'c']);
});

test('waits for the sync if a loss of power could undo a truncation', async () => {
  const { log } = await markedLog();
  log.truncateTo(1);
  log.append(batchOf(['x']), asClient);
  log.roll();
  expect(log.segments.active.mayBeWritten).toBe(false);
});

test('syncs a segment of an earlier process before it relies on its mark', async () => {
  const log = await (await markedLog()).reopen();
  log.append(batchOf(['c']), asClient);
  await log.whenWritten(3);
  await expect.poll(() => log.segments.active.isCoveredByMark).toBe(true);
  expect(log.flushedOffset).toBe(3);
});

test('removes the mark together with its segment', async () => {
  const { files, log } = await rolledLog();
  log.updateHighWatermark(3);
  log.deleteRecordsBefore(2);
  log.applyRetention(0);
  expect(files.exists(`${FIRST}.unsynced.deleted`)).toBe(false);
});

test('syncs only the full segment after a roll, because a sync delays the writes to its file', async () => {
  const { log, finishSyncs } = await rolledLog();
  const sync = vi.spyOn(log.segments.active.held.file, 'sync');
  finishSyncs();
  await expect.poll(() => log.recoveryPoint).toBeGreaterThan(1);
  expect([log.recoveryPoint, sync.mock.calls.length]).toEqual([2, 0]);
});

test('writes a third segment while the first one is still synced', async () => {
  const { log, reopen } = await rolledLog();
  await expect.poll(() => log.segments.active.isCoveredByMark).toBe(true);
  log.roll();
  log.append(batchOf(['d']), asClient);
  await log.whenWritten(4);
  expect(log.flushedOffset).toBe(1);
  expect(await valuesFrom(await reopen(), 0)).toEqual(['a', 'b', 'c', 'd']);
});

test('moves the recovery point to the new segment also if an earlier flush has synced the full one', async () => {
  const log = await openLog(environmentOver(memoryFiles()), options);
  log.append(batchOf(['a']), asClient);
  await log.flush();
  log.append(batchOf(['b']), asClient);
  void log.flush();
  log.append(batchOf(['c']), asClient);
  log.roll();
  log.append(batchOf(['d']), asClient);
  await expect.poll(() => log.recoveryPoint).toBe(3);
});

test('syncs the name of the new segment in the background, so that retention need not block for it', async () => {
  const { log, finishSyncs } = await rolledLog();
  finishSyncs();
  await expect.poll(() => log.segments.active.hasNewName).toBe(false);
});
