/** What a truncation tells the log directory, when it shortens a file, and which errors it passes on. */
import { FileError } from '@millrace/platform';
import { StorageError } from '@millrace/storage';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { expect, test, vi } from 'vitest';
import { ownOffsets } from '../src/log/log-offsets.js';
import { contentOf, fill, parseBatch, segmentPath, withLogs } from './simulated-logs.js';

expectLoggedErrors(/^(log failed|log directory is offline|cannot remove unwritten records).*(broken|EIO)/);

const tiering = { localRetentionMs: -1, localRetentionBytes: -1 };

test.each([
  ['truncateTo', 1, 1],
  ['truncateFullyAndStartAt', 1, 1],
  ['truncateFullyAndStartAt', 9, 0],
])('%s(%i) lowers the recovery point and the cleaned offset %i times', (method, offset, times) =>
  withLogs(async ({ create }) => {
    const log = await create('0:a 1:b | 2:c');
    log[ownOffsets].noteCleaned(2);
    const lowered = [vi.spyOn(log, 'onRecoveryPointLowered'), vi.spyOn(log, 'onCleanedOffsetLowered')];
    log[method](offset);
    expect(lowered.map(({ mock }) => mock.calls.length)).toEqual([times, times]);
  }),
);

test('a truncation of uncommitted records keeps the high watermark', () =>
  withLogs(async ({ create }) => {
    const log = await create('0:a');
    for (const word of ['1:b', '2:c']) log.appendAsFollower(parseBatch(word), 0);
    const lowered = vi.spyOn(log, 'onHighWatermarkLowered');
    log.truncateTo(2);
    expect([log.highWatermark, lowered.mock.calls]).toEqual([1, []]);
  }));

test('a file is shortened only when the removal of its summary and of later segments is durable', () =>
  withLogs(async ({ create, files }) => {
    const log = await create('0:a 1:b |');
    const batchesInFile = () => files.stat(segmentPath(log, 0)).size / parseBatch('0:a').length;
    log.onRecoveryPointLowered = null;
    log.truncateTo(1);
    expect(batchesInFile()).toBe(2);
    await log.flush();
    expect(batchesInFile()).toBe(1);
  }));

test('a tiered log that is truncated below its start continues at that offset', () =>
  withLogs(async ({ create }) => {
    const log = await create('0:a 1:b 2:c', { tiering });
    log.deleteRecordsBefore(2);
    log.truncateTo(1);
    expect([log.logStartOffset, log.logEndOffset]).toEqual([1, 1]);
  }));

test.each(['truncateTo', 'truncateFullyAndStartAt'])('%s refuses a negative offset, and the log stays usable', (method) =>
  withLogs(async ({ create }) => {
    const log = await create('0:a');
    expect(() => log[method](-1)).toThrow(RangeError);
    expect([log.failure, await contentOf(log)]).toEqual([null, '0:a']);
  }),
);

test.each([
  [new StorageError('io', '/a', 'broken'), false],
  [new FileError('EIO', 'read', '/a'), false],
  [new TypeError('a bug'), true],
])('a failed log that meets %s while it removes unwritten records throws it: %s', (error, isThrown) =>
  withLogs(async ({ create }) => {
    const log = await create('0:a');
    vi.spyOn(log.producerState, 'reload').mockImplementation(() => {
      throw error;
    });
    const failure = new StorageError('io', '/a', 'broken');
    if (isThrown) expect(() => log.fail(failure)).toThrow(error);
    else expect(log.fail(failure)).toBe(failure);
  }),
);

test('a failed log makes the removal of an unwritten segment durable', () =>
  withLogs(async ({ create, files }) => {
    const log = await create('0:a');
    log.appendAsFollower(parseBatch('1:b'), 0);
    log.roll();
    void log.segments.active.held.file;
    const sync = vi.spyOn(files, 'syncDirectory');
    log.fail(new StorageError('io', '/a', 'broken'));
    expect([log.logEndOffset, sync.mock.calls]).toEqual([1, [[log.directory]]]);
  }));

test('nothing is written until the removal of a summary is durable', () =>
  withLogs(async ({ create, manager, open }) => {
    await create('0:a 1:b');
    await manager.shutdown(1);
    const log = (await open()).get('t', 0);
    log.onRecoveryPointLowered = log.onHighWatermarkLowered = null;
    expect(log.segments.active.summary).not.toBeNull();
    log.truncateTo(1);
    expect(log.barrier.isUp).toBe(true);
  }));

test('a log whose first segment begins after a gap can be truncated to an offset in that gap', () =>
  withLogs(async ({ create }) => {
    const log = await create('');
    log.roll(5);
    await fill(log, '5:a');
    expect([log.logStartOffset, log.localLogStartOffset]).toEqual([0, 0]);
    log.truncateTo(3);
    expect([log.logStartOffset, log.logEndOffset]).toEqual([3, 3]);
  }));

test.each([
  [1, 1],
  [2, 2],
  [3, 2],
  [4, 4],
  [5, 5],
])('a log with damage at offsets 2 and 3 that is truncated to %i ends at %i', (offset, endOffset) =>
  withLogs(async ({ create }) => {
    expectLoggedErrors(/^found damaged records/);
    const log = await create('0:a 1:b !2:c !3:d 4:e 5:f');
    await log.damage.verify();
    log.truncateTo(offset);
    expect([log.logEndOffset, log.sizeInBytes / parseBatch('0:a').length]).toEqual([endOffset, endOffset]);
  }),
);

test.each([
  [null, 9, []],
  [tiering, 9, [9]],
  [tiering, 0, []],
])('a log with tiering %j that starts again at %i keeps the producer snapshots %j', (given, offset, expected) =>
  withLogs(async ({ create }) => {
    const log = await create('0:a@7 | 1:b', { tiering: given });
    log.truncateFullyAndStartAt(offset);
    expect(log.producerState.snapshots.offsets).toEqual(expected);
  }),
);

test('after a roll, the next segment gets its file only when the deferred cut of an empty one is done', () =>
  withLogs(async ({ create, files }) => {
    const log = await create('0:a | 1:b | 2:c');
    log.truncateTo(1);
    const sizes: number[] = [];
    const open = files.open.bind(files);
    vi.spyOn(files, 'open').mockImplementation((path, ...rest) => {
      if (path === segmentPath(log, 5)) sizes.push(files.stat(segmentPath(log, 1)).size);
      return open(path, ...rest);
    });
    log.roll(5);
    await fill(log, '5:d');
    expect([sizes, await contentOf(log)]).toEqual([[0], '0:a 5:d']);
  }));
