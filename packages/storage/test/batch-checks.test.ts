/** Large batches are checked and searched in another thread, with the same results as small ones. */
import { runSteps } from '@millrace/platform';
import { batchCodec, batchMaxTimestamp, errorName, ProtocolError, setMaxTimestamp, updateCrc } from '@millrace/protocol/internal';
import { decompressTask, type LogConfig, mayBeLarge } from '@millrace/storage';
import { expect, test } from 'vitest';
import { fill, withLogs } from './simulated-logs.js';
import { asClient, batchOf, bytesAt, recordsFrom, START_MS } from './world.js';

const GZIP = 1;
/** The keys repeat the values, so the records have twice this size. */
const LONG = 'x'.repeat(270_000);
const batches = {
  small: batchOf(['a', 'b']),
  large: batchOf([LONG, 'b']),
  'small gzip': batchOf(['a', 'b'], { codec: GZIP }),
  'large gzip': batchOf([LONG, 'b'], { codec: GZIP }),
};

function placeOf(checked: unknown): string {
  if (checked === null) return 'by the append';
  return checked instanceof Promise ? 'in a thread' : 'at once';
}

test.each<[keyof typeof batches, Partial<LogConfig>, string, string, number | null]>([
  ['small', { compressionType: 'gzip' }, 'by the append', 'NONE', GZIP],
  ['large', {}, 'by the append', 'NONE', 0],
  ['large', { compressionType: 'gzip' }, 'in a thread', 'NONE', GZIP],
  ['small gzip', {}, 'at once', 'NONE', GZIP],
  ['small gzip', { compressionType: 'uncompressed' }, 'at once', 'NONE', 0],
  ['small gzip', { messageTimestampAfterMaxMs: 0 }, 'in a thread', 'INVALID_TIMESTAMP', null],
  ['small gzip', { segmentBytes: 70 }, 'in a thread', 'RECORD_LIST_TOO_LARGE', null],
  ['large gzip', {}, 'in a thread', 'NONE', GZIP],
  ['large gzip', { maxMessageBytes: 100 }, 'by the append', 'MESSAGE_TOO_LARGE', null],
  ['large gzip', { compressionType: 'uncompressed', maxMessageBytes: 9_000 }, 'in a thread', 'MESSAGE_TOO_LARGE', null],
  ['large gzip', { compressionType: 'uncompressed', segmentBytes: 9_000 }, 'in a thread', 'RECORD_LIST_TOO_LARGE', null],
])('a %s batch for a topic with %j is checked %s: %s', (name, config, place, error, codec) =>
  withLogs(async ({ create, platform }) => {
    const log = await create('', config);
    const batch = batches[name].slice();
    const checking = log.checkAhead(batch, asClient);
    expect([mayBeLarge(batch), placeOf(checking)]).toEqual([name !== 'small', place]);
    expect(errorName(log.append(batch, { ...asClient, checked: await checking }).errorCode)).toBe(error);
    const stored = await bytesAt(log, 0);
    expect(stored.length === 0 ? null : batchCodec(stored, 0)).toBe(codec);
    const found = await runSteps(platform, log.offsetForTimestamp(START_MS + 1));
    expect(found).toEqual(codec === null ? null : { offset: 1, timestamp: START_MS + 1, leaderEpoch: 0 });
  }),
);

test('checks a batch again if the settings have changed since its check', () =>
  withLogs(async ({ create }) => {
    const log = await create('');
    const batch = batches['small gzip'].slice();
    const checked = await log.checkAhead(batch, asClient);
    log.updateConfig({ ...log.config, maxMessageBytes: batch.length - 1 });
    expect(errorName(log.append(batch, { ...asClient, checked }).errorCode)).toBe('MESSAGE_TOO_LARGE');
  }));

test.each([
  ['an intact batch', batches['small gzip'], 1_000, batches.small.subarray(61)],
  ['no batch beyond the limit', batches['small gzip'], 5, undefined],
  ['no batch with a wrong checksum', batches['small gzip'].with(30, 1), 1_000, undefined],
])('decompresses %s', async (_, batch, maxDecompressedBytes, records) => {
  expect((await decompressTask.run({ batch, maxDecompressedBytes }))?.subarray(61)).toEqual(records);
});

test('a search by time reports a batch that cannot be decompressed, and the log stays online', () =>
  withLogs(async ({ create, platform }) => {
    const log = await create('');
    const batch = batches['small gzip'].with(61, 0);
    updateCrc(batch, 0);
    log.appendAsFollower(batch, 0);
    await expect(runSteps(platform, log.offsetForTimestamp(START_MS))).rejects.toThrow(ProtocolError);
    expect(log.failure).toBeNull();
  }));

test('the cleaner compacts a large batch, and keeps the timestamp of the remaining record', () =>
  withLogs(async ({ create, manager }) => {
    const log = await create('', { cleanupCompact: true });
    log.append(batches['large gzip'].slice(), asClient);
    await fill(log, '2:key-b |');
    await manager.cleaner.cleanNow();
    expect((await recordsFrom(log, 0)).map(({ offset }) => offset)).toEqual([0, 2]);
    expect(batchMaxTimestamp(await bytesAt(log, 0), 0)).toBe(START_MS);
  }));

test.each<[string, Partial<LogConfig>, number, number]>([
  ["corrects a client's wrong largest timestamp", {}, START_MS + 99, START_MS + 1],
  ["sets the append time, also if it equals the client's timestamp", { messageTimestampType: 'LogAppendTime' }, START_MS, START_MS],
])('%s', (_, config, declared, expected) =>
  withLogs(async ({ create }) => {
    const log = await create('', config);
    const batch = batchOf(['a', 'b']);
    setMaxTimestamp(batch, 0, declared, false);
    updateCrc(batch, 0);
    log.append(batch, asClient);
    expect([batchMaxTimestamp(await bytesAt(log, 0), 0), (await recordsFrom(log, 1))[0]!.timestamp]).toEqual([expected, expected]);
  }),
);
