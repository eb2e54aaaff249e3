import { memoryFiles } from '@millrace/platform/memory';
import { Simulation } from '@millrace/platform/simulated';
import { buildEndTransactionMarker, ErrorCode } from '@millrace/protocol/internal';
import { openLog, type Log } from '@millrace/storage';
import { describe, expect, test } from 'vitest';
import {
  asClient,
  asCoordinator,
  batchOf,
  drain,
  environmentOver,
  logOptions,
  environmentAt,
  memoryEnvironment,
  newLog,
  START_MS,
  valuesFrom,
} from './world.js';

const keepProducers = { producerIdExpirationMs: 2 ** 63 };

function send(
  log: Log,
  baseSequence: number,
  options: { epoch?: number; count?: number; transactional?: boolean; producerId?: number } = {},
): ReturnType<Log['append']> {
  const { epoch = 0, count = 2, transactional = false, producerId = 9 } = options;
  const values = Array.from({ length: count }, (_, index) => `${baseSequence + index}`);
  return log.append(batchOf(values, { producerId, producerEpoch: epoch, baseSequence, transactional }), asClient);
}

describe('idempotent producers', () => {
  test('get the same offsets for a duplicate of the last five batches, and an error for a gap', async () => {
    const log = await newLog();
    for (let sequence = 0; sequence < 14; sequence += 2) send(log, sequence);
    expect(send(log, 12)).toMatchObject({ errorCode: 0, duplicate: true, baseOffset: 12, lastOffset: 13 });
    expect(send(log, 4)).toMatchObject({ errorCode: 0, duplicate: true, baseOffset: 4, lastOffset: 5 });
    expect(send(log, 2).errorCode).toBe(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    expect(send(log, 16).errorCode).toBe(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    expect(log.logEndOffset).toBe(14);
  });

  test('must start a new epoch at sequence 0, and are fenced in an old one', async () => {
    const log = await newLog();
    send(log, 0);
    expect(send(log, 2, { epoch: 1 }).errorCode).toBe(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    expect(send(log, 0, { epoch: 1 }).errorCode).toBe(0);
    expect(send(log, 2, { epoch: 0 }).errorCode).toBe(ErrorCode.INVALID_PRODUCER_EPOCH);
  });

  test('are known after a close and after a crash', async () => {
    for (const closes of [true, false]) {
      const environment = memoryEnvironment();
      const log = await newLog(environment, keepProducers);
      send(log, 0);
      send(log, 2);
      await log.whenWritten(4);
      if (closes) await log.close();
      else log.abandon();
      const again = await openLog(environment, logOptions(keepProducers, { wasClosed: closes }));
      expect(send(again, 2)).toMatchObject({ duplicate: true, baseOffset: 2 });
      expect(send(again, 4)).toMatchObject({ errorCode: 0, baseOffset: 4 });
    }
  });

  test('are known with their last five batches from a snapshot', async () => {
    for (const closes of [true, false]) {
      const environment = memoryEnvironment();
      const log = await newLog(environment, keepProducers);
      for (let sequence = 0; sequence < 12; sequence += 2) send(log, sequence);
      send(log, 0, { producerId: 10 });
      log.roll();
      await log.flush();
      if (closes) await log.close();
      else log.abandon();
      const again = await openLog(environment, logOptions(keepProducers, { wasClosed: closes, recoveryPoint: 14 }));
      expect(send(again, 2)).toMatchObject({ duplicate: true, baseOffset: 2 });
      expect(send(again, 10)).toMatchObject({ duplicate: true, baseOffset: 10 });
      expect(send(again, 0, { producerId: 10 })).toMatchObject({ duplicate: true, baseOffset: 12 });
      expect(send(again, 0).errorCode).toBe(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
      expect(send(again, 12)).toMatchObject({ errorCode: 0, duplicate: false, baseOffset: 14 });
      expect(again.activeProducers().map(({ producerId, lastSequence }) => [producerId, lastSequence])).toEqual([
        [9, 13],
        [10, 1],
      ]);
    }
  });

  test('expire', async () => {
    const log = await newLog(environmentAt(), { producerIdExpirationMs: 1000 });
    send(log, 0);
    log.producerState.expire(START_MS + 1);
    expect(log.activeProducers().length).toBe(1);
    log.producerState.expire(START_MS + 5000);
    expect(log.activeProducers()).toEqual([]);
  });
});

describe('transactions', () => {
  test('hold back the last stable offset until their marker is replicated', async () => {
    const log = await newLog(memoryEnvironment(), keepProducers);
    send(log, 0, { transactional: true });
    log.append(batchOf(['plain']), asClient);
    log.updateHighWatermark(3);
    expect(log.firstUnstableOffset).toBe(0);
    expect(log.lastStableOffset).toBe(0);
    const marker = buildEndTransactionMarker({ type: 'ABORT', coordinatorEpoch: 1, producerId: 9, producerEpoch: 0, timestamp: START_MS });
    expect(log.append(marker, asCoordinator).errorCode).toBe(0);
    expect(log.lastStableOffset).toBe(0);
    log.updateHighWatermark(4);
    expect(log.lastStableOffset).toBe(4);
    expect(log.collectAborted(0, 4)).toEqual([{ producerId: 9, firstOffset: 0 }]);
    expect(log.collectAborted(4, 5)).toEqual([]);
  });
});

describe('damage', () => {
  const torn: [string, (bytes: Uint8Array) => Uint8Array, number][] = [
    ['a torn tail', (bytes) => bytes.subarray(0, bytes.length - 7), 9],
    ['zeros at the end', (bytes) => new Uint8Array([...bytes, ...new Uint8Array(500)]), 10],
    ['noise at the end', (bytes) => new Uint8Array([...bytes, ...new Uint8Array(500).fill(0x5a)]), 10],
    ['a flipped bit in the middle', (bytes) => bytes.map((byte, at) => (at === Math.floor(bytes.length / 2) + 3 ? byte ^ 4 : byte)), 5],
  ];
  test.each(torn)('%s is removed by recovery', async (_name, damage, end) => {
    const files = memoryFiles();
    const log = await newLog(environmentOver(files));
    for (let index = 0; index < 10; index++) log.append(batchOf([`v${index}`]), asClient);
    await log.whenWritten(10);
    log.abandon();
    const path = '/data/orders-0/00000000000000000000.log';
    files.replace(path, damage(files.readAll(path).slice()));
    const again = await openLog(environmentOver(files), logOptions());
    expect(again.logEndOffset).toBe(end);
    expect(await valuesFrom(again, 0)).toEqual(Array.from({ length: end }, (_, index) => `v${index}`));
    expect(again.append(batchOf(['next']), asClient).baseOffset).toBe(end);
  });

  test('a second power failure does not bring back what recovery removed', async () => {
    const simulation = new Simulation(1);
    const node = simulation.node('node');
    node.disk.faults.lossRate = 1;
    const path = '/data/orders-0/00000000000000000000.log';
    const { files } = node.platform;
    files.makeDirectory('/data');
    const log = await simulation.complete(openLog(node.platform, logOptions()));
    log.append(batchOf(['a']), asClient);
    await simulation.complete(log.flush());
    const file = files.open(path, 'readWrite');
    const kept = file.size();
    const torn = batchOf(['torn']).subarray(0, -1);
    file.writeSync(torn, 0, torn.length, kept);
    file.syncSync();
    for (const directory of ['/', '/data', '/data/orders-0']) files.syncDirectory(directory);
    node.crash();
    await simulation.complete(openLog(node.restart(), logOptions()));
    node.crash({ powerLost: true });
    expect(node.restart().files.open(path, 'read').size()).toBe(kept);
  });

  test('records after a batch with a garbled leader epoch survive the next recovery', async () => {
    const files = memoryFiles();
    const path = '/data/orders-0/00000000000000000000.log';
    const log = await newLog(environmentOver(files));
    log.append(batchOf(['v0']), { ...asClient, leaderEpoch: 1 });
    await log.whenWritten(1);
    log.abandon();
    const bytes = files.readAll(path).slice();
    // The CRC does not cover the leader epoch.
    new DataView(bytes.buffer).setInt32(12, 4560);
    files.replace(path, bytes);
    const again = await openLog(environmentOver(files), logOptions());
    again.append(batchOf(['v1']), { ...asClient, leaderEpoch: 2 });
    await again.flush();
    again.abandon();
    expect(await valuesFrom(await openLog(environmentOver(files), logOptions()), 0)).toEqual(['v0', 'v1']);
  });

  test.each([
    ['this process', false],
    ['a process that was killed', true],
  ])('a power failure does not mix new records with those that %s truncated', async (_name, isKilled) => {
    const old = ['a', 'b', 'c', 'd'].map((letter) => letter.repeat(300));
    const next = 'x'.repeat(300);
    for (let seed = 1; seed <= 40; seed++) {
      const simulation = new Simulation(seed);
      const node = simulation.node('node');
      node.disk.faults.lossRate = 0.5;
      let log = await simulation.complete(openLog(node.platform, logOptions()));
      for (const value of old) log.append(batchOf([value]), asClient);
      await simulation.complete(log.flush());
      for (const directory of ['/', '/data']) node.platform.files.syncDirectory(directory);
      log.truncateTo(1);
      if (isKilled) {
        node.crash({ powerLost: false });
        log = await simulation.complete(openLog(node.restart(), logOptions()));
      }
      log.append(batchOf([next]), asClient);
      await simulation.complete(log.whenWritten(2));
      node.crash({ powerLost: true });
      const again = await simulation.complete(openLog(node.restart(), logOptions()));
      expect([[old[0]], [old[0], next]], `seed ${seed}`).toContainEqual(await simulation.complete(valuesFrom(again, 0)));
    }
  });
});

describe('removing records', () => {
  test('truncates to an offset, and fails reads of removed bytes', async () => {
    const log = await newLog();
    for (let index = 0; index < 6; index++) log.append(batchOf([`v${index}`]), asClient);
    await log.whenWritten(6);
    const slice = log.read(0, 10_000, { upTo: 'logEnd', minOneBatch: true }).records!;
    expect(log.truncateTo(3)).toBe(true);
    expect(log.truncateTo(3)).toBe(false);
    expect(() => slice.readInto(new Uint8Array(slice.byteLength), 0, 0, slice.byteLength)).toThrow('truncated');
    slice.release();
    log.append(batchOf(['new']), asClient);
    expect(await valuesFrom(log, 0)).toEqual(['v0', 'v1', 'v2', 'new']);
    log.truncateFullyAndStartAt(40);
    expect([log.logStartOffset, log.logEndOffset]).toEqual([40, 40]);
    expect(() => log.truncateTo(-1)).toThrow(RangeError);
  });

  test('deletes segments by size, by age and before the log start, never beyond the high watermark', async () => {
    const log = await newLog(memoryEnvironment(), { segmentBytes: 250, retentionBytes: 400, retentionMs: -1 });
    for (let index = 0; index < 20; index++) log.append(batchOf([`v${index}`]), asClient);
    await log.flush();
    expect(log.applyRetention(START_MS)).toBe(0);
    expect(() => log.deleteRecordsBefore(1)).toThrow(RangeError);
    log.updateHighWatermark(20);
    expect(log.applyRetention(START_MS)).toBeGreaterThan(3);
    expect(log.sizeInBytes).toBeGreaterThanOrEqual(400);
    expect(log.deleteRecordsBefore(19)).toBe(true);
    expect(await valuesFrom(log, 19)).toEqual(['v19']);
    log.updateConfig({ ...log.config, retentionBytes: -1, retentionMs: 1000 });
    log.applyRetention(START_MS + 10_000);
    expect([log.logStartOffset, log.logEndOffset, log.sizeInBytes]).toEqual([20, 20, 0]);
  });

  test('finds offsets by time', async () => {
    const log = await newLog();
    for (let index = 0; index < 5; index++) log.append(batchOf(['a', 'b'], { timestamp: START_MS + index * 100 }), asClient);
    expect(drain(log.offsetForTimestamp(START_MS + 101))).toEqual({ offset: 3, timestamp: START_MS + 101, leaderEpoch: 0 });
    expect(drain(log.offsetForTimestamp(START_MS + 9999))).toBeNull();
    expect(drain(log.maxTimestampOffset())).toMatchObject({ offset: 9, timestamp: START_MS + 401 });
  });
});

test('a log that cannot wait for room removes unwritten records and fails later appends', async () => {
  const environment = environmentOver(memoryFiles({ capacityBytes: 3000 }));
  const log = await newLog(environment);
  log.append(batchOf(['a']), asClient);
  await log.whenWritten(1);
  log.append(batchOf(['x'.repeat(5000)]), asClient);
  await expect(log.whenWritten(2)).rejects.toMatchObject({ name: 'StorageError', kind: 'io' });
  expect([log.logEndOffset, log.writtenOffset]).toEqual([1, 1]);
  expect(log.append(batchOf(['b']), asClient).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
  expect(await valuesFrom(log, 0)).toEqual(['a']);
});

test('warns of a missing index only if no crash explains it', async () => {
  const environment = memoryEnvironment();
  const { lines } = environment.logger as unknown as { lines: string[] };
  const first = await newLog(environment);
  first.append(batchOf(['a']), asClient);
  await first.whenWritten(1);
  first.abandon();
  const second = await openLog(environment, logOptions());
  expect(lines).toEqual([]);
  await second.close();
  environment.files.removeSync('/data/orders-0/00000000000000000000.index');
  await (await openLog(environment, logOptions({}, { wasClosed: true }))).close();
  expect(lines).toEqual([expect.stringContaining('WARN rebuilding the indexes of a segment') as string]);
});
