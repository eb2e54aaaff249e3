/** Only one round of syncs runs at a time: a second one would treat bytes as synced that the first is still syncing. */
import { FileError } from '@millrace/platform';
import { Simulation } from '@millrace/platform/simulated';
import { openLog } from '@millrace/storage';
import { expect, test, vi } from 'vitest';
import { rebuildProducers } from '../src/repair/rebuild-producers.js';
import { fill, parseBatch, segmentPath, segmentsOnDisk, withLogs } from './simulated-logs.js';
import { asClient, batchOf, drain, logOptions } from './world.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { ofFailedDisks } from '@millrace/tests/settings/storage-errors.js';

expectLoggedErrors(...ofFailedDisks);

test.each([0, 1, 2, 3, 4, 5, 6, 7])('flushes everything if a call comes %i microtasks after a round', async (ticks) => {
  const simulation = new Simulation(1);
  const node = simulation.node('node');
  node.disk.faults.lossRate = 1;
  const { platform } = node;
  platform.files.makeDirectory('/data');
  platform.files.syncDirectory('/');
  let flushedOffset = -1;
  const story = async (): Promise<void> => {
    const log = await openLog(platform, logOptions());
    platform.files.syncDirectory('/data');
    log.append(batchOf(['a']), asClient);
    await log.flush();
    log.append(batchOf(['b']), asClient);
    const first = log.durability.whenFlushed(2);
    await log.whenWritten(2);
    const second = log.flush();
    await first;
    log.append(batchOf(['c']), asClient);
    log.writer.drain();
    for (let tick = 0; tick < ticks; tick++) await Promise.resolve();
    void log.flush();
    await Promise.race([second, log.durability.whenFlushed(3)]);
    flushedOffset = log.flushedOffset;
    node.crash();
  };
  void story();
  await simulation.run({ until: () => node.crashed, maxTimeMs: 10_000 });
  const again = await simulation.complete(openLog(node.restart(), logOptions()));
  expect(flushedOffset).toBeGreaterThanOrEqual(2);
  expect(again.logEndOffset).toBeGreaterThanOrEqual(flushedOffset);
});

test('rejects once if both the file and the index of a sealed segment fail', async () => {
  const simulation = new Simulation(1);
  const node = simulation.node('node');
  const story = async (): Promise<void> => {
    node.platform.files.makeDirectory('/data');
    const log = await openLog(node.platform, logOptions());
    log.append(batchOf(['a']), asClient);
    await log.whenWritten(1);
    for (let count = 0; count < 2; count++) node.disk.failNext('sync', 'EIO', '.log');
    node.disk.failNext('open', 'EACCES', '.timeindex');
    log.roll();
    await expect(log.durability.whenFlushed(1)).rejects.toThrow('/data/');
    // The simulation fails on unhandled rejections.
    await new Promise<void>((resolve) => node.platform.timers.schedule(100, resolve));
  };
  await simulation.complete(story());
});

/** After a failed sync the system may drop the bytes and report success for the next sync. */
test('syncs nothing more after a failure', async () => {
  const simulation = new Simulation(1);
  const node = simulation.node('node');
  const story = async (): Promise<void> => {
    node.platform.files.makeDirectory('/data');
    const log = await openLog(node.platform, logOptions());
    log.append(batchOf(['a']), asClient);
    await log.whenWritten(1);
    node.disk.failNext('sync', 'EIO', '.log');
    const flushes = [log.flush(), log.flush()];
    const outcomes = await Promise.allSettled(flushes);
    expect(outcomes.map(({ status }) => status)).toEqual(['rejected', 'rejected']);
    expect(log.flushedOffset).toBe(0);
  };
  await simulation.complete(story());
});

test.each([0, 5, 15, 25, 35])('writes the next segment if a repair rebuilds indexes %i ms into a round', async (delayMs) => {
  const simulation = new Simulation(1);
  const { platform, disk } = simulation.node('node');
  disk.faults.syncMs = [10, 10];
  const pause = (ms: number) => new Promise<void>((resolve) => platform.timers.schedule(ms, resolve));
  const story = async (): Promise<number> => {
    platform.files.makeDirectory('/data');
    const log = await openLog(platform, logOptions());
    log.append(batchOf(['a']), asClient);
    // The round of the roll waits for this one, and so includes the record of the next segment.
    const earlier = log.flush();
    await pause(5);
    log.append(batchOf(['b']), asClient);
    log.roll();
    log.append(batchOf(['c']), asClient);
    await earlier;
    await pause(delayMs);
    log.damage.mark(0);
    drain(rebuildProducers(log, new Map()))();
    await log.flush();
    return log.flushedOffset;
  };
  expect(await simulation.complete(story())).toBe(3);
});

test.each([false, true])('a flush of new leader epochs renames a summary, unless the log is closed meanwhile: %s', (isClosed) =>
  withLogs(async ({ create }) => {
    const log = await fill(await create('0:a'), '1:b | 2:c', 1);
    const [first] = log.segments.all;
    const { epochChecksum } = first.summary;
    log.deleteRecordsBefore(1);
    const flush = log.leaderEpochs.flush.bind(log.leaderEpochs);
    if (isClosed) vi.spyOn(log.leaderEpochs, 'flush').mockImplementation(() => flush().then(() => log.abandon()));
    await log.flush();
    expect(first.summary.epochChecksum === epochChecksum).toBe(isClosed);
  }),
);

test('a flush after a roll writes the time index of the old segment', () =>
  withLogs(async ({ create }) => {
    const log = await create('0:a 1:b |');
    expect(log.files.stat(segmentPath(log, 0, '.timeindex')).size).toBe(12);
  }));

test('the round of a roll reports the full segment as flushed before it writes the next one, and then syncs the new name', () =>
  withLogs(async ({ create, files, wait }) => {
    const log = await create('0:a');
    const sync = files.syncDirectoryAsync.bind(files);
    let syncedNames: number[] = [];
    vi.spyOn(files, 'syncDirectoryAsync').mockImplementation((path) => {
      syncedNames = segmentsOnDisk(log);
      return sync(path);
    });
    log.appendAsFollower(parseBatch('1:b'), 0);
    log.roll();
    log.appendAsFollower(parseBatch('2:c'), 0);
    await log.whenWritten(3);
    expect(log.flushedOffset).toBe(2);
    await wait(100);
    expect([log.flushedOffset, syncedNames]).toEqual([2, [0, 2]]);
  }));

test.each([
  ['start', ['start', 'barrier', 'epochs', 'segment', 'end']],
  ['epochs', ['start', 'epochs', 'barrier', 'segment', 'end']],
  ['segment', ['start', 'epochs', 'segment', 'barrier', 'end']],
])('a flush takes no further step while a barrier is up that was raised at its step "%s"', (raisedAt, expected) =>
  withLogs(async ({ create, wait }) => {
    const log = await create('0:a');
    log.appendAsFollower(parseBatch('1:b'), 0);
    await log.whenWritten(2);
    const steps: string[] = [];
    const note = async (step: string): Promise<void> => {
      steps.push(step);
      if (step === raisedAt) log.barrier.add(() => wait(100).then(() => note('barrier')));
    };
    vi.spyOn(log.leaderEpochs, 'flush').mockImplementation(() => note('epochs'));
    vi.spyOn(log.segments.active.held.file, 'sync').mockImplementation(() => note('segment'));
    await note('start');
    await log.flush();
    expect([...steps, 'end']).toEqual(expected);
  }),
);

test.each([
  [10, 20],
  [20, 10],
])('a full disk after %i ms does not hide a sync that fails after %i ms', (fullMs, failedMs) =>
  withLogs(async ({ create, wait }) => {
    const log = await create('0:a');
    const failAfter = (ms: number, code: string, call: string) => () =>
      wait(ms).then(() => Promise.reject(new FileError(code, call, log.directory)));
    vi.spyOn(log.leaderEpochs, 'flush').mockImplementationOnce(failAfter(fullMs, 'ENOSPC', 'write'));
    vi.spyOn(log.segments.active.held.file, 'sync').mockImplementationOnce(failAfter(failedMs, 'EIO', 'sync'));
    await expect(fill(log, '1:b')).rejects.toThrow('EIO');
    expect(log.flushedOffset).toBe(1);
  }),
);

test('LogFlushRateAndTimeMs counts only the flushes that sync a segment', () =>
  withLogs(async ({ create, platform }) => {
    const log = await create('0:a');
    const record = vi.spyOn(platform.metrics.timer('kafka.log:type=LogFlushStats,name=LogFlushRateAndTimeMs', 'calls'), 'record');
    await log.flush();
    expect(record).toHaveBeenCalledTimes(0);
    await fill(log, '1:b');
    expect(record).toHaveBeenCalledTimes(1);
  }));

test('a flush that waits for a write rejects if the log is closed meanwhile', () =>
  withLogs(async ({ create, wait }) => {
    const log = await create('0:a');
    log.barrier.add(() => wait(100));
    log.appendAsFollower(parseBatch('1:b'), 0);
    const outcome = log.flush().catch((error: Error) => error.message);
    await wait(50);
    log.abandon();
    expect(await Promise.race([outcome, wait(1_000).then(() => 'still waiting')])).toContain('the log is closed');
  }));
