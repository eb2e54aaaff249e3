/** A full disk refuses the records of clients, stays online, and frees what it can at once. */
import { FileError } from '@millrace/platform';
import { errorName } from '@millrace/protocol/internal';
import { isDiskFull, type Log, StorageError } from '@millrace/storage';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { expect, test, vi } from 'vitest';
import { contentOf, fill, lasting, type Logs, parseBatch, segmentPath, segmentsOnDisk, TOPIC_ID, withLogs } from './simulated-logs.js';
import { asClient } from './world.js';

expectLoggedErrors('the disk of /a is full');

/** The disk reports a size of 16,000 bytes, of which 1,000 are the reserve. */
async function leaveFree({ files, wait }: Logs, usable: number): Promise<void> {
  vi.spyOn(files, 'freeBytes').mockReturnValue({ total: 16_000, usable });
  await wait(600);
}

test.each([
  ['ENOSPC', 'write', undefined, true],
  ['EDQUOT', 'open', undefined, true],
  ['ENOSPC', 'sync', undefined, false],
  ['EIO', 'write', undefined, false],
  ['ENOSPC', 'replace', 'write', true],
  ['ENOSPC', 'replace', 'fsync', false],
])('%s in %s (%s) may be retried when there is room: %s', (code, operation, syscall, expected) => {
  const error = new FileError(code, operation, '/a', { syscall });
  expect([isDiskFull(error), isDiskFull(new StorageError('io', '/a', 'failed', error))]).toEqual([expected, expected]);
});

test.each([
  [1_000, 't', 'client', 'NONE', false, false],
  [999, 't', 'client', 'KAFKA_STORAGE_ERROR', true, false],
  [499, 't', 'client', 'KAFKA_STORAGE_ERROR', true, false],
  [999, 't', 'follower', 'KAFKA_STORAGE_ERROR', true, false],
  [500, 't', 'coordinator', 'NONE', true, false],
  [499, 't', 'coordinator', 'KAFKA_STORAGE_ERROR', true, true],
  [500, '__consumer_offsets', 'follower', 'NONE', true, false],
  [0, '__cluster_metadata', 'coordinator', 'NONE', false, false],
] as const)('an append that would leave %i bytes, to %s by a %s, returns %s', (left, topic, origin, error, isFull, isReserveFull) =>
  withLogs(async (logs) => {
    const log = await logs.create('', {}, topic);
    const batch = parseBatch('0:a');
    await leaveFree(logs, left + batch.length);
    const { errorCode } = origin === 'follower' ? log.appendAsFollower(batch, 0) : log.append(batch, { ...asClient, origin });
    expect(errorName(errorCode)).toBe(error);
    expect(log.space).toMatchObject({ isFull, isReserveFull });
  }),
);

test('reports a full disk once, and accepts records again when twice the reserve is free', () =>
  withLogs(async (logs) => {
    const log = await logs.create('');
    const onRoom = vi.fn();
    logs.manager.onRoom = onRoom;
    const errors: (string | null)[] = [];
    for (const usable of [900, 1_999, 2_000]) {
      await leaveFree(logs, usable);
      errors.push(log.append(parseBatch('0:a'), asClient).errorMessage);
      log.append(parseBatch('0:a'), { ...asClient, origin: 'coordinator' });
    }
    expect(errors).toEqual(['The disk of /a is full.', 'The disk of /a is full.', null]);
    expect(onRoom).toHaveBeenCalledOnce();
    expect(logs.node.logger.lines.filter((line) => line.includes('is full'))).toEqual([expect.stringContaining('900 bytes are free')]);
  }));

test('applies retention and removes deleted files without their delays, for as long as the disk is full', () =>
  withLogs(async (logs) => {
    const { create, manager, files, wait } = logs;
    const log = await create('0:a | 1:b | 2:c');
    await manager.delete(await create('0:a', {}, 'deleted'));
    await leaveFree(logs, 900);
    log.append(parseBatch('0:a'), asClient);
    for (const start of [1, 2]) {
      log.deleteRecordsBefore(start);
      await wait(1_500);
      expect(segmentsOnDisk(log)[0]).toBe(start);
      expect(files.exists(segmentPath(log, start - 1, '.log.deleted'))).toBe(false);
    }
    expect(files.list('/a').filter((name) => name.endsWith('-delete'))).toEqual([]);
  }));

test('places a new partition on a disk with room, even if that has more logs', () =>
  withLogs(async ({ manager }) => {
    manager.directories[0].space.noteFull('no room');
    const logs = [0, 1].map((partition) => manager.create({ topic: 't', partition, topicId: TOPIC_ID, config: lasting }));
    expect(logs.map((log) => log.directory)).toEqual(['/b/t-0', '/b/t-1']);
  }));

test('keeps a batch that was written in part in memory, and writes it whole when there is room', () =>
  withLogs(async ({ create, node: { disk }, files, wait }) => {
    const log = await create('0:a');
    const size = log.sizeInBytes;
    log.append(parseBatch('0:b'), asClient);
    disk.faults.capacityBytes = disk.tree.usedBytes + 10;
    await expect(log.whenWritten(2)).rejects.toThrow('ENOSPC');
    const flushed = log.flush();
    await wait(1_200);
    expect(log).toMatchObject({ failure: null, isWaitingForRoom: true, writtenOffset: 1, logEndOffset: 2 });
    expect(files.stat(segmentPath(log, 0)).size).toBe(size);
    disk.faults.capacityBytes = Infinity;
    await flushed;
    await wait(1_200);
    expect(log).toMatchObject({ isWaitingForRoom: false, flushedOffset: 2 });
    expect(await contentOf(await fill(log, '2:c'))).toBe('0:a 1:b 2:c');
  }));

test.each(['leader-epoch-checkpoint', '.snapshot', '.timeindex', '02.log'])('a flush completes after %s has found no room', (name) =>
  withLogs(async ({ create, node }) => {
    const log = await create('0:a');
    node.disk.failNext('write', 'ENOSPC', name);
    await fill(log, '1:b | 2:c', 1);
    // The flush writes a snapshot a second time before it waits for room.
    expect(node.logger.lines.some((line) => line.includes('is full'))).toBe(name !== '.snapshot');
    expect(log).toMatchObject({ failure: null, flushedOffset: 3 });
    expect(await contentOf(log)).toBe('0:a 1:b 2:c');
  }),
);

test('never writes a producer snapshot that has found no room, after its records are truncated', () =>
  withLogs(async ({ create, node, files }) => {
    const log = await create('0:a 1:b@7');
    node.disk.failNext('write', 'ENOSPC', '.snapshot');
    log.roll();
    log.truncateTo(1);
    await fill(log, '1:c');
    expect([await contentOf(log), files.exists(segmentPath(log, 2, '.snapshot'))]).toEqual(['0:a 1:c', false]);
  }));

const noRoom = new FileError('ENOSPC', 'write', '/a');

test.each([false, true])('a flush that waits for room tries again, unless the log has failed meanwhile: %s', (hasFailed) =>
  withLogs(async ({ create, wait }) => {
    if (hasFailed) expectLoggedErrors(/^(log failed|log directory is offline).*broken disk/);
    const log = await create('0:a');
    const attempts = vi.spyOn(log.leaderEpochs, 'flush').mockRejectedValueOnce(noRoom);
    const outcome = log.flush().catch((error: unknown) => error);
    await wait(100);
    const failure = hasFailed ? log.fail(new StorageError('io', '/a', 'broken disk')) : undefined;
    expect(await outcome).toBe(failure);
    expect(attempts).toHaveBeenCalledTimes(hasFailed ? 1 : 2);
  }),
);

test('a write that finds no room does not create the file of the next segment', () =>
  withLogs(async ({ create, node }) => {
    const log = await create('0:a');
    log.appendAsFollower(parseBatch('1:b'), 0);
    log.roll();
    node.disk.failNext('write', 'ENOSPC', '00.log');
    await expect(log.whenWritten(2)).rejects.toThrow('ENOSPC');
    expect(segmentsOnDisk(log)).toEqual([0]);
  }));

test.each([false, true])('removes the part of a batch that was written during a sync (the batch is truncated: %s)', (isTruncated) =>
  withLogs(async ({ create, files, wait }) => {
    const log = await create('0:a');
    const size = log.sizeInBytes;
    const { file } = log.segments.active.held;
    vi.spyOn(file, 'writev').mockImplementationOnce(async ([batch], position) => {
      await wait(10);
      if (isTruncated) log.truncateTo(1);
      file.writeSync(batch, 0, 10, position);
      throw noRoom;
    });
    vi.spyOn(file, 'sync').mockImplementationOnce(() => wait(200));
    void log.flush();
    log.appendAsFollower(parseBatch('1:b'), 0);
    await wait(100);
    expect([log.isWaitingForRoom, files.stat(segmentPath(log, 0)).size]).toEqual([true, size]);
  }),
);

test.each<[string, (log: Log, attempt: () => Promise<void>) => unknown]>([
  ['a step of the barrier', (log, attempt) => log.barrier.add(attempt)],
  ['a flush', (log, attempt) => vi.spyOn(log.leaderEpochs, 'flush').mockImplementation(attempt) && log.flush()],
])('the log waits for room until the second attempt of %s has ended', (_, begin) =>
  withLogs(async ({ create, wait }) => {
    const log = await create('0:a');
    const attempt = vi.fn(() => wait(2_000)).mockRejectedValueOnce(noRoom);
    begin(log, attempt);
    await wait(2_000);
    expect(log.isWaitingForRoom).toBe(true);
    await wait(2_000);
    expect([log.isWaitingForRoom, attempt.mock.calls.length]).toEqual([false, 2]);
  }),
);

test('repeats a write that has found no room, although no flush waits for it', () =>
  withLogs(async ({ create, node, wait }) => {
    const log = await create('0:a');
    node.disk.failNext('write', 'ENOSPC', '.log');
    log.appendAsFollower(parseBatch('1:b'), 0);
    await wait(1_200);
    expect([log.isWaitingForRoom, log.writtenOffset]).toEqual([false, 2]);
  }));

test('reports a full disk once, however many logs find no room on it', () =>
  withLogs(async ({ create, node }) => {
    const logs = [await create('0:a'), await create('0:a', {}, 'other')];
    for (const log of logs) {
      node.disk.failNext('write', 'ENOSPC', segmentPath(log, 0));
      log.appendAsFollower(parseBatch('1:b'), 0);
    }
    await Promise.all(logs.map((log) => expect(log.whenWritten(2)).rejects.toThrow('ENOSPC')));
    expect(node.logger.lines.filter((line) => line.includes('is full'))).toHaveLength(1);
  }));
