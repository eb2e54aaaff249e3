/** What the callers of a failed, closed or truncated log get. */
import { ErrorCode } from '@millrace/protocol';
import { type Log, StorageError } from '@millrace/storage';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { expect, test, vi } from 'vitest';
import { contentOf, lasting, type Logs, parseBatch, TOPIC_ID, withLogs } from './simulated-logs.js';
import { asClient, START_MS } from './world.js';

expectLoggedErrors(/^(log failed|log directory is offline).*(broken disk|\/a\/t-0.*EIO)/);

const broken = new StorageError('io', '/a', 'broken disk');
const everything = { upTo: 'logEnd', minOneBatch: true } as const;

test.each<[string, (log: Log, logs: Logs) => unknown]>([
  ['a flush', (log) => log.flush()],
  ['a wait for a write', (log) => log.whenWritten(3)],
  ['a wait for a sync', (log) => log.durability.whenFlushed(3)],
  ['a truncation', (log) => log.truncateTo(1)],
  ['a new start', (log) => log.truncateFullyAndStartAt(9)],
  ['a job', (log) => log.removals.claim().check()],
  ['a new partition', (_, { manager }) => manager.directories[0].create('new', 0, TOPIC_ID, lasting)],
])('a failed directory refuses %s with its first error, and its records stay readable', (_, call) =>
  withLogs(async (logs) => {
    const log = await logs.create('0:a 1:b');
    log.fail(broken);
    await expect(async () => call(log, logs)).rejects.toBe(broken);
    expect(await contentOf(log)).toBe('0:a 1:b');
  }),
);

test('a failure takes the other logs of its directory offline, once, and they change no more', () =>
  withLogs(async ({ create, manager }) => {
    const log = await create('0:a | 1:b', { retentionMs: 0 });
    const onFailed = vi.fn();
    manager.onDirectoryFailed = onFailed;
    (await create('', {}, 'other')).fail(broken);
    const later = new StorageError('io', '/a', 'later');
    expect([log.fail(later), manager.directories[0].fail(later)]).toEqual([broken, broken]);
    expect(onFailed).toHaveBeenCalledOnce();
    const refusal = { errorCode: ErrorCode.KAFKA_STORAGE_ERROR, errorMessage: '/a: broken disk' };
    expect([log.append(parseBatch('0:c'), asClient), log.appendAsFollower(parseBatch('2:c'), 0)]).toMatchObject([refusal, refusal]);
    expect(log.applyRetention(START_MS + 1)).toBe(0);
    expect(await manager.directories[0].checkpointHighWatermarks()).toBe(false);
    expect(manager.describe().map(({ totalBytes }) => totalBytes)).toEqual([-1, 2 ** 40]);
    expect((await create('', {}, 'new')).directory).toBe('/b/new-0');
  }));

test.each<[string, (log: Log, logs: Logs) => unknown, string]>([
  ['an append', (log) => log.append(parseBatch('0:a'), asClient), 'the log is closed'],
  ['replicated records', (log) => log.appendAsFollower(parseBatch('1:a'), 0), 'the log is closed'],
  ['a read', (log) => log.read(0, 100, everything), 'the log is closed'],
  ['a truncation', (log) => log.truncateTo(0), 'the log is closed'],
  ['a job', (log) => log.removals.claim(), 'the log is closed or in use'],
  ['a second deletion', (log, { manager }) => manager.delete(log), 'the log is not open on this node'],
  ['to be set aside', (log, { manager }) => manager.directories[0].putAside(log, '-stray'), 'the log is not in /a'],
])('a deleted log refuses %s, and its successor is not affected', (_, call, message) =>
  withLogs(async (logs) => {
    const log = await logs.create('0:old');
    await logs.manager.delete(log);
    const next = await logs.create('0:new');
    await expect(async () => call(log, logs)).rejects.toThrow(message);
    expect([next.failure, await contentOf(next)]).toEqual([null, '0:new']);
  }),
);

test.each<[string, (log: Log) => unknown]>([
  ['/a: broken disk', (log) => log.fail(broken)],
  ['/a/t-0: the log is closed', (log) => log.abandon()],
  ['/a/t-0: truncated to offset 1', (log) => log.truncateTo(1)],
])('a producer that waits for its record gets "%s"', (message, end) =>
  withLogs(async ({ create }) => {
    const log = await create('0:a');
    log.append(parseBatch('0:b'), asClient);
    const waiting = Promise.allSettled([log.whenWritten(2), log.durability.whenFlushed(2)]);
    end(log);
    expect(await waiting).toMatchObject([{ reason: { message } }, { reason: { message } }]);
  }),
);

test.each([10, 150])('a flush confirms nothing if the log fails %i ms after it began', (afterMs) =>
  withLogs(async ({ create, node, wait }) => {
    const log = await create('0:a');
    node.disk.faults.syncMs = [100, 100];
    log.append(parseBatch('0:b'), { ...asClient, leaderEpoch: 1 });
    const flushed = log.flush().catch((error: unknown) => error);
    await wait(afterMs);
    log.fail(broken);
    expect([await flushed, log.flushedOffset]).toEqual([broken, 1]);
  }),
);

test.each([
  ['ENOSPC', ErrorCode.NONE],
  ['EIO', ErrorCode.KAFKA_STORAGE_ERROR],
])('a follower that gets %s while it notes a gap from compaction returns error %i', (code, errorCode) =>
  withLogs(async ({ create, node }) => {
    const log = await create('0:a');
    node.disk.failNext('open', code, 'purged');
    expect(log.appendAsFollower(parseBatch('5:b'), 0).errorCode).toBe(errorCode);
  }),
);

test('a slice gives no bytes outside its range, and none after its release', () =>
  withLogs(async ({ create }) => {
    const { records } = (await create('0:a 1:b 2:c')).read(1, 1, everything);
    const target = new Uint8Array(200);
    expect(() => records.readInto(target, 0, -1, 1)).toThrow('bytes -1 to 0 of a slice of 69');
    expect(() => records.readInto(target, 0, 1, -1)).toThrow('bytes 1 to 0 of a slice of 69');
    expect(() => records.readInto(target, 0, 1, 69)).toThrow('bytes 1 to 70 of a slice of 69');
    records.release();
    expect(() => records.readInto(target, 0, 0, 69)).toThrow('the slice was released');
  }));

test.each<[string, string, (log: Log) => unknown]>([
  ['a truncation', 'broken disk', (log) => log.fail(broken)],
  ['a truncation', 'the log is closed', (log) => log.abandon()],
  ['room', 'broken disk', (log) => log.fail(broken)],
  ['room', 'the log is closed', (log) => log.abandon()],
])('a flush that waits for %s ends with "%s"', (cause, message, end) =>
  withLogs(async ({ create, node, wait }) => {
    const log = await create('0:a | 1:b');
    if (cause === 'room') {
      expectLoggedErrors('the disk of /a is full');
      log.assignEpochStart(1, 2);
      node.disk.failNext('write', 'ENOSPC', 'leader-epoch-checkpoint');
    } else {
      node.disk.faults.syncMs = [500, 500];
      log.truncateTo(0);
    }
    const flushed = log.flush();
    await wait(100);
    end(log);
    await expect(flushed).rejects.toThrow(message);
  }),
);

test.each<[string, (log: Log) => unknown]>([
  ['a truncation', (log) => log.truncateTo(0)],
  ['the mark of a large segment', (log) => log.append(parseBatch('0:c'), asClient)],
])('a log goes offline if the sync for %s fails in the background', (_, change) =>
  withLogs(async ({ create, node, wait }) => {
    const log = await create('0:a | 1:b', { markedSegmentBytes: 100 });
    node.disk.failNext('syncDirectory', 'EIO', '/a/t-0');
    change(log);
    await wait(1_000);
    expect(log.failure?.message).toContain('EIO');
  }),
);
