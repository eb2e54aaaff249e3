import { runSteps } from '@millrace/platform';
import { ProtocolError, RecordBatchBuilder } from '@millrace/protocol';
import { expect, test } from 'vitest';
import { asClient, batchOf, drain, memoryEnvironment, newLog, START_MS } from './world.js';

/** The time index has the last offset of a batch, but an earlier record of the batch can be the first match. */
test('finds the first matching record within a batch', async () => {
  const log = await newLog(undefined, { indexIntervalBytes: 1, segmentBytes: 400 });
  for (let batch = 0; batch < 12; batch++) {
    // Three records, one millisecond apart. The next batch begins with the last timestamp of this one.
    log.append(batchOf([`${batch}a`, `${batch}b`, `${batch}c`], { timestamp: START_MS + 2 * batch }), asClient);
  }
  expect(log.segments.all.length).toBeGreaterThan(2);
  for (let ms = 0; ms <= 24; ms++) {
    const batch = Math.max(0, Math.ceil(ms / 2) - 1);
    const expected = ms === 0 ? 0 : 3 * batch + (ms - 2 * batch);
    expect([ms, drain(log.offsetForTimestamp(START_MS + ms))?.offset]).toEqual([ms, expected]);
  }
  expect(drain(log.offsetForTimestamp(START_MS + 25))).toBeNull();
});

test('finds the first record if all records of a batch have the same timestamp', async () => {
  const log = await newLog(undefined, { indexIntervalBytes: 1 });
  for (let batch = 0; batch < 4; batch++) {
    const builder = new RecordBatchBuilder({});
    for (let record = 0; record < 3; record++) builder.append(START_MS + batch, null, new Uint8Array(10));
    log.append(builder.build().slice(), asClient);
  }
  for (let batch = 0; batch < 4; batch++)
    expect(drain(log.offsetForTimestamp(START_MS + batch))).toMatchObject({ offset: 3 * batch, timestamp: START_MS + batch });
});

test('searches in steps, also if retention deletes the segment meanwhile', async () => {
  const log = await newLog(undefined, { retentionMs: 1, producerIdExpirationMs: 2 ** 63 });
  for (let batch = 0; batch < 200; batch++) log.append(batchOf(['v'], { timestamp: START_MS }), asClient);
  log.append(batchOf(['late'], { timestamp: START_MS + 1000 }), asClient);
  await log.flush();
  const steps = log.offsetForTimestamp(START_MS + 500);
  let taken = 0;
  let step = steps.next();
  for (; step.done !== true; step = steps.next()) {
    taken++;
    if (taken > 1) continue;
    log.updateHighWatermark(log.logEndOffset);
    expect(log.applyRetention(START_MS + 10_000)).toBe(1);
  }
  expect(taken).toBeGreaterThan(10);
  expect(step.value).toMatchObject({ offset: 200, timestamp: START_MS + 1000 });
  expect(log.failure).toBeNull();
});

test.each([0, 1])('finds a record in a batch that is large after decompression (codec %i)', async (codec) => {
  const environment = memoryEnvironment();
  const log = await newLog(environment);
  log.append(batchOf(['a', 'x'.repeat(500_000), 'c'], { codec }), asClient);
  await log.flush();
  expect(await runSteps(environment, log.offsetForTimestamp(START_MS + 2))).toEqual({ offset: 2, timestamp: START_MS + 2, leaderEpoch: 0 });
  const file = environment.files.open('/data/orders-0/00000000000000000000.log', 'readWrite');
  // Header checks still pass, but the records are damaged.
  file.writeSync(new Uint8Array(20).fill(0xff), 0, 20, 61);
  file.close();
  await expect(runSteps(environment, log.offsetForTimestamp(START_MS + 2))).rejects.toThrow(ProtocolError);
  expect(log.failure).toBeNull();
});

test('finds no record before the log start offset, also within a batch', async () => {
  const log = await newLog(undefined, { indexIntervalBytes: 1 });
  for (const timestamp of [START_MS, START_MS]) log.append(batchOf(['a', 'b', 'c'], { timestamp }), asClient);
  await log.flush();
  log.updateHighWatermark(6);
  log.deleteRecordsBefore(4);
  expect(drain(log.offsetForTimestamp(START_MS))).toMatchObject({ offset: 4, timestamp: START_MS + 1 });
});

test('returns no deleted record as that with the largest timestamp', async () => {
  const log = await newLog();
  for (const value of ['a', 'b']) log.append(batchOf([value]), asClient);
  await log.flush();
  log.updateHighWatermark(2);
  expect(drain(log.maxTimestampOffset())).toMatchObject({ offset: 0, timestamp: START_MS });
  log.deleteRecordsBefore(1);
  expect(drain(log.maxTimestampOffset())).toMatchObject({ offset: 1, timestamp: START_MS });
});
