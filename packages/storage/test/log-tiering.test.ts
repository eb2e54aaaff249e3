/** A log whose oldest records are only in remote storage. */
import { ErrorCode } from '@millrace/protocol';
import { type Log, restartLike } from '@millrace/storage';
import { repairLog } from '@millrace/storage';
import { decodeProducerSnapshot, snapshotAt } from '@millrace/storage/tiering';
import { expect, test, vi } from 'vitest';
import { contentOf, fill, lasting, type Logs, parseBatch, segmentPath, segmentsOnDisk, withLogs } from './simulated-logs.js';
import { START_MS } from './world.js';

const tiering = { localRetentionMs: 0, localRetentionBytes: -1, isCopyDisabled: false, copyLagMs: 0, copyLagBytes: 0 };
const configOf = () => ({ ...lasting, tiering });

/** The offsets 0 and 1 are remote, and a transaction is open since offset 1. */
async function tieredLog({ create }: Logs): Promise<Log> {
  const log = await fill(await create('0:a 1:b@7 |', { tiering }), '2:c | 3:d@8 | 4:e', 3);
  log.updateCopiedOffset(2);
  log.applyRetention(START_MS + 1);
  return log;
}

test.each([
  ['logEnd', true, 'OFFSET_MOVED_TO_TIERED_STORAGE', []],
  ['highWatermark', true, 'NONE', [[0, 5, 100, true]]],
  ['lastStable', true, 'NONE', [[0, 1, 100, true]]],
  ['highWatermark', false, 'KAFKA_STORAGE_ERROR', []],
] as const)('a read of a remote offset up to %s, with remote storage: %s, returns %s', (upTo, hasStore, error, calls) =>
  withLogs(async (logs) => {
    await tieredLog(logs);
    await logs.manager.shutdown(1);
    const aborted = [{ producerId: 9, firstOffset: 0 }];
    const read = vi.fn(() => ({ errorCode: 0, records: null, upperBoundOffset: 0 }));
    const remoteReads = hasStore ? { read, collectAborted: () => aborted } : undefined;
    const log = (await logs.open({ platform: { ...logs.platform, remoteReads }, configOf })).get('t', 0);
    expect(log.read(0, 100, { upTo, minOneBatch: true })).toMatchObject({ errorCode: ErrorCode[error], logStartOffset: 0 });
    expect(read.mock.calls.map((call) => call.slice(1))).toEqual(calls);
    expect([log.collectAborted(1, 5), log.collectAborted(2, 5)]).toEqual([hasStore ? aborted : null, []]);
  }),
);

test('starts at its first local record when tiering is turned off', () =>
  withLogs(async (logs) => {
    const log = await tieredLog(logs);
    log.updateConfig(log.config);
    expect(log).toMatchObject({ logStartOffset: 0, copiedOffset: 2, firstUnstableOffset: 1 });
    log.updateConfig(lasting);
    expect(log).toMatchObject({ logStartOffset: 2, copiedOffset: 0, firstUnstableOffset: 2 });
  }));

test('keeps its start if it is truncated to a remote offset', () =>
  withLogs(async (logs) => {
    const log = await tieredLog(logs);
    log.truncateTo(1);
    expect(log).toMatchObject({ logStartOffset: 0, logEndOffset: 0, copiedOffset: 0, firstUnstableOffset: null });
  }));

test.each<[string, (log: Log) => unknown, Partial<Log>]>([
  ['after the remote records', () => {}, { logStartOffset: 0, logEndOffset: 2, firstUnstableOffset: 1, latestEpoch: 0 }],
  ['at a local start', (log) => log.deleteRecordsBefore(3), { logStartOffset: 3, logEndOffset: 3, firstUnstableOffset: null }],
  ['at the start if the snapshot is lost', (log) => log.files.removeSync(segmentPath(log, 2, '.snapshot')), { logEndOffset: 0 }],
])('a copy continues %s, also after a restart', (_, change, expected) =>
  withLogs(async (logs) => {
    const log = await tieredLog(logs);
    const copy = await logs.create('0:old', {}, 'copy');
    change(log);
    restartLike(log, copy);
    expect(copy).toMatchObject(expected);
    expect(await contentOf(copy)).toBe('');
    await logs.manager.shutdown(1);
    expect((await logs.open({ configOf: () => copy.config })).get('copy', 0)).toMatchObject(expected);
  }),
);

test.each([
  [3, [1]],
  [4, [1, 3]],
])('builds the missing snapshot at offset %i, with the transactions that are open since %j', (offset, firstOffsets) =>
  withLogs(async (logs) => {
    const log = await tieredLog(logs);
    logs.files.removeSync(segmentPath(log, offset, '.snapshot'));
    const producers = decodeProducerSnapshot(snapshotAt(log, offset), 'snapshot');
    expect(producers.map((producer) => producer.currentTransactionFirstOffset)).toEqual(firstOffsets);
    expect(log.damage.needsRepair).toBe(false);
  }),
);

test('deletes the segments before each new start only when the checkpoint has that start', () =>
  withLogs(async (logs) => {
    const log = await tieredLog(logs);
    for (const start of [3, 4]) {
      log.deleteRecordsBefore(start);
      expect(log.applyRetention(START_MS)).toBe(0);
      await logs.wait(1_000);
      expect(new TextDecoder().decode(logs.files.readAll('/a/log-start-offset-checkpoint'))).toContain(`t 0 ${start}\n`);
      expect(segmentsOnDisk(log)[0]).toBe(start);
    }
  }));

test('holds back read_committed consumers until remote storage has supplied a lost first snapshot', () =>
  withLogs(async (logs) => {
    const path = segmentPath(await tieredLog(logs), 2, '.snapshot');
    await logs.manager.shutdown(1);
    logs.files.removeSync(path);
    const read = vi.fn(async (offset: number) => ({ records: parseBatch(['0:a', '1:b@7'][offset]), committedOffset: 2 }));
    const log = (await logs.open({ platform: { ...logs.platform, remoteReads: { copiesOf: () => read } }, configOf })).get('t', 0);
    const repair = () => repairLog(log, { sources: [], maySkip: () => true, mayMerge: true });
    read.mockResolvedValueOnce('unreachable').mockRejectedValueOnce(new Error('unexpected'));
    await expect(repair()).rejects.toThrow('remote storage cannot supply offset 0');
    await expect(repair()).rejects.toThrow('unexpected');
    expect(log.lastStableOffset).toBe(0);
    await repair();
    expect([log.lastStableOffset, log.damage.needsRepair, logs.files.exists(path)]).toEqual([1, false, true]);
  }));

test.each([
  [-1, 0, [0, 1]],
  [0, -1, [0, 1]],
  [60_000, -1, [0]],
])(
  'an idle log with localRetentionMs=%i and localRetentionBytes=%i continues with the segments %j',
  (localRetentionMs, localRetentionBytes, expected) =>
    withLogs(async ({ create }) => {
      const log = await create('0:a', { tiering: { ...tiering, localRetentionMs, localRetentionBytes } });
      log.applyRetention(START_MS + 1);
      expect(segmentsOnDisk(await fill(log, '1:b'))).toEqual(expected);
    }),
);

test('does not roll for local retention while an older segment waits for its copy', () =>
  withLogs(async ({ create }) => {
    const log = await create('0:a | 1:b', { tiering });
    log.applyRetention(START_MS + 1);
    expect(segmentsOnDisk(await fill(log, '2:c'))).toEqual([0, 1]);
  }));
