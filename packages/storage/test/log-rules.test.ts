/** The everyday rules of one log, as Kafka's UnifiedLog has them: retention, leader epochs, truncation and the appends of a follower. */
import { errorName } from '@millrace/protocol/internal';
import { describe, expect, test } from 'vitest';
import { defaultLogConfig, type Log, type LogConfig } from '../src/index.js';
import { asClient, asCoordinator, batchOf, drain, newLog, START_MS, valuesFrom } from './world.js';

const segmentBytes = batchOf(['a', 'b']).length;

/** Four segments with two committed records each. Their leader epochs are 1, 1, 3 and 5, and they are a second apart. */
async function fourSegments(config: Partial<LogConfig> = {}, highWatermark = 8): Promise<Log> {
  const log = await newLog(undefined, { segmentBytes, ...config });
  for (const [index, leaderEpoch] of [1, 1, 3, 5].entries())
    log.append(batchOf(['a', 'b'], { timestamp: START_MS + 1_000 * index }), { ...asClient, leaderEpoch });
  await log.flush();
  log.updateHighWatermark(highWatermark);
  return log;
}

/** The last records of the segments are 4, 3, 2 and 1 seconds old then. */
const NOW_MS = START_MS + 4_001;

describe('retention', () => {
  test.each<[Partial<LogConfig>, number, number]>([
    [{ retentionMs: 3_000 }, 8, 2],
    [{ retentionMs: 2_999 }, 8, 4],
    [{ retentionMs: 0 }, 8, 8],
    [{ retentionMs: 0 }, 5, 4],
    [{ retentionMs: -1 }, 8, 0],
    [{ retentionMs: 0, cleanupDelete: false }, 8, 0],
    [{ retentionBytes: 2 * segmentBytes }, 8, 4],
    [{ retentionBytes: 2 * segmentBytes + 1 }, 8, 2],
    [{ retentionBytes: 0 }, 8, 8],
  ])('with %j and the high watermark %i moves the start to %i', async (config, highWatermark, start) => {
    await using log = await fourSegments(config, highWatermark);
    expect(log.applyRetention(NOW_MS)).toBe(start / 2);
    expect(log).toMatchObject({ logStartOffset: start, logEndOffset: 8, sizeInBytes: (4 - start / 2) * segmentBytes });
    expect(log.applyRetention(NOW_MS)).toBe(0);
  });

  test('deletes the segments before a new start, also of a compacted topic', async () => {
    await using log = await fourSegments({ cleanupDelete: false }, 6);
    expect(() => log.deleteRecordsBefore(7)).toThrow('offset 7 is beyond the high watermark 6');
    expect([log.deleteRecordsBefore(5), log.deleteRecordsBefore(5)]).toEqual([true, false]);
    expect(log.applyRetention(NOW_MS)).toBe(2);
    expect(log.logStartOffset).toBe(5);
    expect(log.endOffsetForEpoch(1)).toEqual({ epoch: 1, endOffset: 5 });
  });

  const tiered = (localRetentionMs: number, localRetentionBytes: number) => ({ tiering: { localRetentionMs, localRetentionBytes } });

  test.each<[Partial<LogConfig>, number, number]>([
    [tiered(-1, -1), 6, 0],
    [tiered(3_000, -1), 6, 2],
    [tiered(-1, 2 * segmentBytes), 6, 4],
    [tiered(0, -1), 3, 2],
    [tiered(0, -1), 8, 6],
  ])('with %j and copies up to %i keeps the local records from %i', async (config, copiedOffset, localStart) => {
    await using log = await fourSegments(config);
    log.updateCopiedOffset(copiedOffset);
    log.applyRetention(NOW_MS);
    expect(log).toMatchObject({ logStartOffset: 0, localLogStartOffset: localStart });
  });

  test.each<[Partial<LogConfig>, number]>([
    [tiered(-1, -1), 0],
    [tiered(10_000, -1), 0],
    [tiered(0, -1), 1],
    [tiered(-1, 0), 1],
  ])('with %j lets the only record of an idle partition leave the disk: %i', async (config, localStart) => {
    await using log = await newLog(undefined, config);
    log.append(batchOf(['a']), asClient);
    await log.flush();
    log.updateHighWatermark(1);
    log.updateCopiedOffset(1);
    log.applyRetention(NOW_MS);
    await log.flush();
    log.applyRetention(NOW_MS);
    expect(log.localLogStartOffset).toBe(localStart);
  });

  test('forgets the copies when the configuration changes, because tiering may have been off in between', async () => {
    await using log = await fourSegments(tiered(0, -1));
    log.updateCopiedOffset(6);
    log.updateConfig({ ...defaultLogConfig, ...tiered(0, -1) });
    expect(log.applyRetention(NOW_MS)).toBe(0);
  });
});

test.each([
  [-1, -1, -1],
  [0, 0, 0],
  [1, 1, 4],
  [2, 1, 4],
  [3, 3, 6],
  [5, 5, 8],
  [6, -1, -1],
])('a follower in epoch %i learns that epoch %i ends at %i', async (asked, epoch, endOffset) => {
  await using log = await fourSegments();
  expect(log.endOffsetForEpoch(asked)).toEqual({ epoch, endOffset });
});

test('an epoch without records gives way to the next one, and a truncation at the end removes it', async () => {
  await using log = await fourSegments();
  log.assignEpochStart(6, 8);
  log.assignEpochStart(7, 8);
  expect(log.endOffsetForEpoch(6)).toEqual({ epoch: 5, endOffset: 8 });
  expect(log.truncateTo(8)).toBe(false);
  expect(log.latestEpoch).toBe(5);
});

describe('truncation', () => {
  test.each([
    [0, 6, 0, 6, 3],
    [0, 5, 0, 4, 1],
    [0, 0, 0, 0, null],
    [3, 3, 3, 3, null],
    [3, 1, 1, 1, null],
  ])('of a log that starts at %i to %i leaves %i to %i, in epoch %s', async (start, offset, logStartOffset, end, latestEpoch) => {
    await using log = await fourSegments();
    log.deleteRecordsBefore(start);
    expect(log.truncateTo(offset)).toBe(true);
    expect(log).toMatchObject({ logStartOffset, logEndOffset: end, highWatermark: end, latestEpoch });
    expect(log.append(batchOf(['new']), { ...asClient, leaderEpoch: 6 }).baseOffset).toBe(end);
    expect(await valuesFrom(log, end)).toEqual(['new']);
  });

  test.each([-1, 1.5])('refuses the offset %d, and the log stays online', async (offset) => {
    await using log = await fourSegments();
    expect(() => log.truncateTo(offset)).toThrow(`cannot truncate to offset ${offset}`);
    expect(() => log.truncateFullyAndStartAt(offset)).toThrow(`cannot start at offset ${offset}`);
    expect(log).toMatchObject({ failure: null, logEndOffset: 8 });
  });
});

const followed = (baseOffset: number, partitionLeaderEpoch = 5): number[] => [...batchOf(['a', 'b'], { baseOffset, partitionLeaderEpoch })];

test.each<[string, number[], string, number]>([
  ['two batches', [...followed(8), ...followed(10)], 'NONE', 12],
  ['a batch behind a gap', followed(20), 'NONE', 22],
  ['a batch and a part of the next', [...followed(8), ...followed(10).slice(0, -1)], 'NONE', 10],
  ['a batch of a later leader', [...followed(8), ...followed(10, 6)], 'NONE', 10],
  ['no batch', [], 'NONE', 8],
  ['offsets that it has', followed(7), 'OFFSET_OUT_OF_RANGE', 8],
  ['batches that overlap', [...followed(8), ...followed(9)], 'OFFSET_OUT_OF_RANGE', 8],
  ['an offset beyond 2^53', followed(2 ** 60), 'OFFSET_OUT_OF_RANGE', 8],
  ['a damaged second batch', [...followed(8), ...followed(10).with(-1, 9)], 'CORRUPT_MESSAGE', 8],
])('a follower gets %s', async (_, records, error, logEndOffset) => {
  await using log = await fourSegments({ segmentBytes: 10_000 });
  const result = log.appendAsFollower(Uint8Array.from(records), 5);
  expect([errorName(result.errorCode), log.logEndOffset]).toEqual([error, logEndOffset]);
  if (error === 'NONE') expect(result.lastOffset).toBe(logEndOffset - 1);
});

test('an empty follower takes the whole batch in which its log starts, but none before it', async () => {
  await using log = await newLog();
  log.truncateFullyAndStartAt(9);
  expect(errorName(log.appendAsFollower(Uint8Array.from(followed(6)), 5).errorCode)).toBe('OFFSET_OUT_OF_RANGE');
  expect(log.appendAsFollower(Uint8Array.from(followed(8)), 5)).toMatchObject({ baseOffset: 8, lastOffset: 9 });
  expect(log.logStartOffset).toBe(9);
  expect(await valuesFrom(log, 9)).toEqual(['b']);
});

test.each<[string, number[], string]>([
  ['a batch beyond max.message.bytes', followed(0), 'NONE'],
  ['two batches', [...followed(0), ...followed(0)], 'INVALID_RECORD'],
  ['an unknown format', followed(0).with(16, 9), 'CORRUPT_MESSAGE'],
])('a coordinator appends %s', async (_, records, error) => {
  await using log = await newLog(undefined, { maxMessageBytes: 1 });
  expect(errorName(log.append(Uint8Array.from(records), asCoordinator).errorCode)).toBe(error);
});

test.each([
  [0, 0, 0],
  [0, 1_001, 3],
  [0, 1_002, 4],
  [3, 0, 3],
  [0, 3_002, undefined],
])('in a log that starts at %i, the first record at or after %i ms has offset %s', async (start, afterMs, offset) => {
  await using log = await fourSegments();
  log.deleteRecordsBefore(start);
  expect(drain(log.offsetForTimestamp(START_MS + afterMs))?.offset).toBe(offset);
});

test('finds the first record with the largest timestamp, also in an earlier segment', async () => {
  await using log = await newLog(undefined, { segmentBytes });
  expect(drain(log.maxTimestampOffset())).toBeNull();
  for (const timestamp of [5, 9, 9, 7]) log.append(batchOf(['a', 'b'], { timestamp }), asClient);
  expect(drain(log.maxTimestampOffset())).toEqual({ offset: 3, timestamp: 10, leaderEpoch: 0 });
});

test.each([1, 9, 2.5])('a read of the offset %d is out of range in a log from 2 to 8', async (offset) => {
  await using log = await fourSegments();
  log.deleteRecordsBefore(2);
  expect(errorName(log.read(offset, 1_000, { upTo: 'logEnd', minOneBatch: true }).errorCode)).toBe('OFFSET_OUT_OF_RANGE');
});
