import type { Connection } from '@millrace/platform';
import { openLog, type Log, type ReadOptions } from '@millrace/storage';
import { expect, test } from 'vitest';
import { asClient, batchOf, bytesAt, logOptions, memoryEnvironment, newLog } from './world.js';

/** Returns the position in the file as the number of bytes sent. */
const sendFile: Connection['sendFile'] = (_before, _file, position) => position;
const connection = { sendFile } as Connection;

function sendFrom(log: Log, from: number, upTo: ReadOptions['upTo']): number | null {
  const records = log.read(0, 1_000, { upTo, minOneBatch: true }).records!;
  try {
    return records.sendTo!(connection, [], from, 10);
  } finally {
    records.release();
  }
}

test('sends without a copy only what is written and committed', async () => {
  const log = await newLog();
  log.append(batchOf(['a']), asClient);
  log.updateHighWatermark(1);
  expect(sendFrom(log, 5, 'highWatermark')).toBeNull();
  await log.whenWritten(1);
  expect((['highWatermark', 'lastStable', 'logEnd'] as const).map((upTo) => sendFrom(log, 5, upTo))).toEqual([5, 5, null]);
});

test('sends nothing without a copy that may have to come from the disk', async () => {
  const environment = memoryEnvironment();
  const first = await newLog(environment);
  first.append(batchOf(['a']), asClient);
  await first.close();
  const log = await openLog(environment, logOptions({}, { wasClosed: true, recoveryPoint: 1, highWatermark: 1 }));
  expect(sendFrom(log, 5, 'highWatermark')).toBeNull();
  await bytesAt(log, 0);
  expect(sendFrom(log, 5, 'highWatermark')).toBe(5);
});

test('refuses to send a range that was truncated', async () => {
  const log = await newLog();
  log.append(batchOf(['a']), asClient);
  await log.whenWritten(1);
  log.updateHighWatermark(1);
  const records = log.read(0, 1_000, { upTo: 'highWatermark', minOneBatch: true }).records!;
  log.truncateTo(0);
  expect(() => records.sendTo!(connection, [], 0, 10)).toThrow('truncated to 0 while it was read');
});

test('refuses to read outside of a slice, and after its release', async () => {
  const log = await newLog();
  for (const value of ['a', 'b', 'c']) log.append(batchOf([value]), asClient);
  await log.whenWritten(3);
  const records = log.read(1, 1, { upTo: 'logEnd', minOneBatch: true }).records!;
  const read = async (from: number, length: number): Promise<unknown> => records.readInto(new Uint8Array(1_000), 0, from, length);
  await expect(read(-1, 2)).rejects.toThrow('bytes -1 to 1 of a slice');
  await expect(read(1, records.byteLength)).rejects.toThrow(`of a slice of ${records.byteLength}`);
  records.release();
  await expect(read(0, 1)).rejects.toThrow('the slice was released');
});
