import { describe, expect, test } from 'vitest';
import { ErrorCode } from '@millrace/protocol';
import type { Log } from '@millrace/storage';
import { asClient, batchOf, memoryEnvironment, newLog, START_MS, valuesFrom } from './world.js';

const basesOf = (log: Log): number[] => log.segments.all.map((segment) => segment.baseOffset);
const oneBatch = batchOf(['a']).length;

describe('the log rolls a segment', () => {
  test('before it exceeds segment.bytes', async () => {
    const log = await newLog(memoryEnvironment(), { segmentBytes: 2 * oneBatch });
    for (let index = 0; index < 5; index++) log.append(batchOf(['a']), asClient);
    expect(basesOf(log)).toEqual([0, 2, 4]);
    await log.flush();
    expect(log.files.list(log.directory).filter((name) => name.endsWith('.log'))).toEqual(
      [0, 2, 4].map((base) => `${String(base).padStart(20, '0')}.log`),
    );
    expect(await valuesFrom(log, 0)).toEqual(['a', 'a', 'a', 'a', 'a']);
  });

  test('when the next record is segment.ms newer than its first batch', async () => {
    const log = await newLog(memoryEnvironment(), { segmentMs: 1000 });
    for (const time of [0, 1000, 1001, 1500, 2002]) log.append(batchOf(['a'], { timestamp: START_MS + time }), asClient);
    expect(basesOf(log)).toEqual([0, 2, 4]);
  });

  test('earlier by a random part of segment.jitter.ms', async () => {
    const log = await newLog(memoryEnvironment(), { segmentMs: 1000, segmentJitterMs: 1000 });
    const [segment] = log.segments.all;
    expect(segment!.rollJitterMs).toBeGreaterThanOrEqual(0);
    expect(segment!.rollJitterMs).toBeLessThan(1000);
    log.append(batchOf(['a']), asClient);
    log.append(batchOf(['a'], { timestamp: START_MS + 1001 - segment!.rollJitterMs }), asClient);
    expect(basesOf(log)).toEqual([0, 1]);
  });

  test('when an index is full', async () => {
    // Room for three entries of 8 bytes, and two of 12 bytes, one of which is reserved for sealing.
    const log = await newLog(memoryEnvironment(), { segmentIndexBytes: 24, indexIntervalBytes: 1 });
    for (let index = 0; index < 6; index++) log.append(batchOf(['a'], { timestamp: START_MS + index }), asClient);
    expect(log.segments.all.length).toBeGreaterThan(1);
    for (const segment of log.segments.all) {
      expect(segment.offsetIndex.count).toBeLessThanOrEqual(3);
      expect(segment.timeIndex.count).toBeLessThanOrEqual(2);
    }
    expect(await valuesFrom(log, 0)).toHaveLength(6);
  });

  test('and writes a producer snapshot at the base offset of the next one', async () => {
    const log = await newLog(memoryEnvironment(), { segmentBytes: 2 * oneBatch });
    for (let sequence = 0; sequence < 3; sequence++)
      log.append(batchOf(['a'], { producerId: 5, producerEpoch: 0, baseSequence: sequence }), asClient);
    expect(basesOf(log)).toEqual([0, 2]);
    expect(log.producerState.snapshots.offsets).toEqual([2]);
  });
});

describe('recompression', () => {
  test('fails if the batch becomes larger than the topic allows', async () => {
    const log = await newLog(memoryEnvironment(), { compressionType: 'uncompressed', maxMessageBytes: 2000, segmentBytes: 100_000 });
    const packed = batchOf(['x'.repeat(5000)], { codec: 1 });
    expect(packed.length).toBeLessThan(1000);
    expect(log.append(packed, asClient)).toMatchObject({ errorCode: ErrorCode.MESSAGE_TOO_LARGE });
    log.updateConfig({ ...log.config, maxMessageBytes: 1_000_000, segmentBytes: 2000 });
    expect(log.append(batchOf(['x'.repeat(5000)], { codec: 1 }), asClient)).toMatchObject({ errorCode: ErrorCode.RECORD_LIST_TOO_LARGE });
    expect(log.logEndOffset).toBe(0);
  });
});

test('a timestamp far in the future holds up rolling by time and retention.ms, but not segment.bytes and DeleteRecords', async () => {
  const year = 365 * 86_400_000;
  const log = await newLog(memoryEnvironment(), { segmentMs: 1000, retentionMs: 1000, messageTimestampAfterMaxMs: 2 * year });
  const append = (timestamp: number) => log.append(batchOf(['a'], { timestamp }), { ...asClient, now: START_MS + 10_000 });
  for (const timestamp of [START_MS, START_MS + year, START_MS + 5_000, START_MS + 10_000]) expect(append(timestamp).errorCode).toBe(0);
  expect(log.segments.all.map(({ baseOffset }) => baseOffset)).toEqual([0, 1]);
  log.updateConfig({ ...log.config, segmentBytes: 100 });
  append(START_MS + 10_000);
  await log.flush();
  log.updateHighWatermark(5);
  log.applyRetention(START_MS + 60_000);
  expect(log.segments.all.map(({ baseOffset }) => baseOffset)).toEqual([1, 4]);
  log.deleteRecordsBefore(4);
  log.applyRetention(START_MS + 60_000);
  expect(log.logStartOffset).toBe(5);
});
