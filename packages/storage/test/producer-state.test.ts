/** The rules for sequences, epochs, markers and snapshots of producers, through the log that applies them. */
import { buildEndTransactionMarker, ErrorCode } from '@millrace/protocol/internal';
import { type Log, type LogEnvironment, openLog } from '@millrace/storage';
import { describe, expect, test } from 'vitest';
import { asClient, asCoordinator, batchOf, bytesAt, logOptions, environmentAt, memoryEnvironment, newLog, START_MS } from './world.js';

const LAST_SEQUENCE = 0x7fff_ffff;
const { OUT_OF_ORDER_SEQUENCE_NUMBER: OUT_OF_ORDER, INVALID_PRODUCER_EPOCH: OLD_EPOCH } = ErrorCode;
const keepProducers = { producerIdExpirationMs: 2 ** 63 };

interface Batch {
  readonly producerId?: number;
  readonly producerEpoch?: number;
  readonly transactional?: boolean;
  readonly count?: number;
}

const data = (baseSequence: number, { count = 1, ...more }: Batch = {}) =>
  batchOf(Array<string>(count).fill('a'), { producerId: 9, producerEpoch: 0, baseSequence, ...more });
const send = (log: Log, sequence: number, batch: Batch = {}): number => log.append(data(sequence, batch), asClient).errorCode;
const begin = (log: Log, producerId = 9): number => send(log, 0, { producerId, transactional: true });

function end(log: Log, { producerId = 9, producerEpoch = 0, coordinatorEpoch = 5, type = 'ABORT' as 'ABORT' | 'COMMIT' } = {}): number {
  const marker = buildEndTransactionMarker({ type, coordinatorEpoch, producerId, producerEpoch, timestamp: START_MS });
  return log.append(marker, asCoordinator).errorCode;
}

/** Closes the log, which writes a snapshot, and opens it again. */
async function reopened(environment: LogEnvironment, log: Log, config = keepProducers, damage?: (path: string) => void): Promise<Log> {
  await log.close();
  damage?.(log.producerState.snapshots.pathOf(log.logEndOffset));
  return openLog(environment, logOptions(config, { wasClosed: true, recoveryPoint: log.logEndOffset }));
}

describe('sequences', () => {
  test.each([
    ['continue at 0 after the largest one', LAST_SEQUENCE, 1, 0],
    ['wrap around within a batch', LAST_SEQUENCE - 1, 4, 2],
  ])('%s', async (_, first, count, next) => {
    const log = await newLog();
    expect([send(log, first, { count }), send(log, next + 1), send(log, next)]).toEqual([0, OUT_OF_ORDER, 0]);
  });

  test.each([
    ['both ends', 0, 3, 0],
    ['only the first sequence', 0, 2, OUT_OF_ORDER],
    ['only the last sequence', 1, 2, OUT_OF_ORDER],
  ])('decide on a retry that shares %s with a stored batch', async (_, first, count, errorCode) => {
    const log = await newLog();
    expect([send(log, 0, { count: 3 }), send(log, first, { count }), log.logEndOffset]).toEqual([0, errorCode, 3]);
  });

  test('are not checked for the batches of a coordinator', async () => {
    const log = await newLog();
    for (const offset of [0, 1]) expect(log.append(data(0, { transactional: true }), asCoordinator)).toMatchObject({ baseOffset: offset });
  });

  test('are not checked by a follower, which still learns them', async () => {
    const leader = await newLog();
    for (const sequence of [7, 20]) leader.append(data(sequence), asCoordinator);
    const follower = await newLog();
    expect(follower.appendAsFollower(await bytesAt(leader, 0), 0).errorCode).toBe(0);
    expect([send(follower, 8), send(follower, 21)]).toEqual([OUT_OF_ORDER, 0]);
  });
});

describe('the first batch of an unknown producer', () => {
  const expectFirst = (log: Log, sequence: number, batch: Batch = {}, beginsAtZero = false): void =>
    log.producerState.expectFirst(data(sequence, batch), 0, beginsAtZero, START_MS);

  test('has at most the lowest sequence that was announced in its epoch', async () => {
    const log = await newLog();
    for (const sequence of [6, 5, 7]) expectFirst(log, sequence);
    expect([send(log, 6), send(log, 5), send(log, 6)]).toEqual([OUT_OF_ORDER, 0, 0]);
  });

  test('is not bound by what was announced in an older epoch, also if that comes late', async () => {
    const log = await newLog();
    expectFirst(log, 1);
    expectFirst(log, 5, { producerEpoch: 1 });
    expectFirst(log, 2);
    expect([send(log, 6, { producerEpoch: 1 }), send(log, 5, { producerEpoch: 1 })]).toEqual([OUT_OF_ORDER, 0]);
  });

  test('has sequence 0 with transaction.version 2', async () => {
    const log = await newLog();
    expectFirst(log, 3, {}, true);
    expect([send(log, 3), send(log, 0)]).toEqual([OUT_OF_ORDER, 0]);
  });

  test('has any sequence again after producer.id.expiration.ms, and behind 1,000 other producers', async () => {
    const log = await newLog(memoryEnvironment(), { producerIdExpirationMs: 1000 });
    for (let producerId = 0; producerId <= 1000; producerId++) expectFirst(log, 0, { producerId });
    expect([send(log, 5, { producerId: 0 }), send(log, 5, { producerId: 1 })]).toEqual([0, OUT_OF_ORDER]);
    log.producerState.expire(START_MS + 999);
    expect(send(log, 5, { producerId: 1 })).toBe(OUT_OF_ORDER);
    log.producerState.expire(START_MS + 1000);
    expect(send(log, 5, { producerId: 1 })).toBe(0);
  });
});

describe('a marker', () => {
  test.each([true, false])('with a new epoch fences the old one, and the new one begins at 0 (known producer: %s)', async (isKnown) => {
    const environment = memoryEnvironment();
    const first = await newLog(environment, keepProducers);
    if (isKnown) begin(first);
    expect(end(first, { producerEpoch: 1 })).toBe(0);
    const log = await reopened(environment, first);
    expect(log.activeProducers()).toMatchObject([{ producerEpoch: 1, lastSequence: -1, coordinatorEpoch: 5, lastTimestamp: START_MS }]);
    expect([send(log, 1), end(log)]).toEqual([OLD_EPOCH, OLD_EPOCH]);
    expect([send(log, 1, { producerEpoch: 1 }), send(log, 0, { producerEpoch: 1 })]).toEqual([OUT_OF_ORDER, 0]);
  });

  test('of a former coordinator is refused, also after a restart', async () => {
    const environment = memoryEnvironment();
    const log = await newLog(environment, keepProducers);
    expect([end(log), end(log, { coordinatorEpoch: 4 }), end(log)]).toEqual([0, ErrorCode.TRANSACTION_COORDINATOR_FENCED, 0]);
    expect(end(await reopened(environment, log), { coordinatorEpoch: 4 })).toBe(ErrorCode.TRANSACTION_COORDINATOR_FENCED);
  });

  test('without records of its transaction aborts nothing', async () => {
    const log = await newLog();
    end(log);
    begin(log);
    end(log, { type: 'COMMIT' });
    end(log);
    log.updateHighWatermark(4);
    expect([log.collectAborted(0, 4), log.lastStableOffset]).toEqual([[], 4]);
  });

  test('whose record the log cleaner has removed ends nothing', async () => {
    const log = await newLog();
    begin(log);
    const marker = buildEndTransactionMarker({ type: 'ABORT', coordinatorEpoch: 5, producerId: 9, producerEpoch: 0, timestamp: START_MS });
    const empty = marker.slice(0, 61);
    new DataView(empty.buffer).setInt32(8, 49);
    new DataView(empty.buffer).setInt32(57, 0);
    expect([log.producerState.apply(empty, 0), log.firstUnstableOffset]).toEqual([null, 0]);
  });
});

describe('an open transaction', () => {
  test('refuses batches of its producer that are not transactional, and they change nothing', async () => {
    const log = await newLog();
    begin(log);
    expect([send(log, 1), send(log, 1, { transactional: true })]).toEqual([ErrorCode.INVALID_TXN_STATE, 0]);
  });

  test('holds back the last stable offset, whichever transactions end after it began', async () => {
    const log = await newLog();
    for (const producerId of [1, 2, 3]) begin(log, producerId);
    const stable = [2, 1, 3].map((producerId) => {
      end(log, { producerId });
      log.updateHighWatermark(log.logEndOffset);
      return log.lastStableOffset;
    });
    expect(stable).toEqual([0, 2, 6]);
  });

  test('keeps its producer from expiring, at run time and at a start, while others expire', async () => {
    const environment = environmentAt();
    const config = { producerIdExpirationMs: 1000 };
    const first = await newLog(environment, config);
    send(first, 0, { producerId: 1 });
    begin(first);
    const log = await reopened(environment, first, config);
    log.producerState.expire(START_MS + 5000);
    expect(log.activeProducers()).toMatchObject([{ producerId: 9, currentTransactionStartOffset: 1 }]);
    expect([log.firstUnstableOffset, send(log, 5, { producerId: 1 })]).toEqual([1, 0]);
  });

  test('is open again when its marker is truncated, and gone with its first record', async () => {
    const log = await newLog(memoryEnvironment(), keepProducers);
    send(log, 0, { producerId: 1 });
    begin(log);
    end(log);
    log.producerState.takeSnapshot();
    await log.whenWritten(3);
    log.truncateTo(2);
    expect([log.firstUnstableOffset, log.producerState.snapshots.latestUpTo(3) <= 2]).toEqual([1, true]);
    log.truncateTo(1);
    expect([log.firstUnstableOffset, log.activeProducers().length]).toEqual([null, 1]);
    begin(log);
    await log.whenWritten(2);
    log.truncateFullyAndStartAt(10);
    expect([log.firstUnstableOffset, log.activeProducers()]).toEqual([null, []]);
    expect(log.producerState.snapshots.offsets.filter((offset) => offset < 10)).toEqual([]);
  });
});

describe('snapshots', () => {
  test.each([
    ['empty', () => new Uint8Array(0)],
    ['cut off', (bytes: Uint8Array) => bytes.subarray(0, bytes.length - 3)],
    ['damaged', (bytes: Uint8Array) => bytes.map((byte, at) => (at === 20 ? byte ^ 1 : byte))],
  ])('that are %s are replaced by the batches of the log', async (_, change) => {
    const environment = memoryEnvironment();
    const first = await newLog(environment, keepProducers);
    send(first, 0);
    first.roll();
    send(first, 1);
    const log = await reopened(environment, first, keepProducers, (path) => {
      const bytes = change(environment.files.readAll(path));
      const file = environment.files.open(path, 'truncate');
      file.writeSync(bytes, 0, bytes.length, 0);
      file.close();
    });
    expect([send(log, 3), send(log, 2)]).toEqual([OUT_OF_ORDER, 0]);
  });

  test('are written once for an offset, and deleted with their segments', async () => {
    const log = await newLog(memoryEnvironment(), keepProducers);
    const { snapshots } = log.producerState;
    log.producerState.takeSnapshot();
    expect(snapshots.offsets).toEqual([]);
    for (const sequence of [0, 1, 2]) {
      send(log, sequence);
      log.roll();
      log.producerState.takeSnapshot();
    }
    await log.flush();
    expect(snapshots.offsets).toEqual([1, 2, 3]);
    log.updateHighWatermark(3);
    log.updateConfig({ ...log.config, retentionMs: -1 });
    log.deleteRecordsBefore(2);
    log.applyRetention(START_MS);
    expect(snapshots.offsets).toEqual([2, 3]);
  });

  test.each([
    [
      [0, 2],
      [2, 4],
    ],
    [[0, 2, 5], [2]],
  ])('without a segment are removed, except the newest after the segments at %j', async (baseOffsets, kept) => {
    const log = await newLog();
    for (const sequence of [0, 1, 2, 3]) {
      send(log, sequence);
      log.producerState.takeSnapshot();
    }
    log.producerState.snapshots.removeStrays(new Set(baseOffsets));
    expect(log.producerState.snapshots.offsets).toEqual(kept);
  });
});
