/** Which segments a patch touches, and which patches are refused. */
import type { Log } from '@millrace/storage';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { expect, test, vi } from 'vitest';
import { ownOffsets } from '../src/log/log-offsets.js';
import { patchLog } from '../src/repair/patch-log.js';
import { ASIDE_SUFFIX } from '../src/segment/file-names.js';
import { contentOf, fill, overwrite, parseBatch, segmentPath, segmentsOnDisk, withLogs, wordsOf } from './simulated-logs.js';

expectLoggedErrors(/^found damaged records.*\/a\/t-0/);

async function patch(log: Log, firstOffset: number, endOffset: number, batches: string, more = {}): Promise<void> {
  await log.damage.verify();
  const patches = [{ firstOffset, endOffset, batches: wordsOf(batches).map((word) => parseBatch(word)), ...more }];
  await patchLog(log, log.removals.claim(), patches);
}

test('a patch of a closed segment leaves the others alone, and keeps the damaged bytes', () =>
  withLogs(async ({ create, files }) => {
    const log = await create('0:a | !1:b 2:c | 3:d');
    const before = log.segments.all.slice();
    await patch(log, 1, 2, '1:b');
    expect(log.segments.all.map((segment) => before.includes(segment))).toEqual([true, false, true]);
    expect([await contentOf(log), segmentsOnDisk(log)]).toEqual(['0:a 1:b 2:c 3:d', [0, 1, 3]]);
    expect(files.stat(segmentPath(log, 1, ASIDE_SUFFIX)).size).toBe(parseBatch('1:b').length);
  }));

test.each([
  [false, 3],
  [true, 0],
])('after a patch with changesCompaction=%s, the cleaner continues at offset %i', (changesCompaction, cleanedOffset) =>
  withLogs(async ({ create }) => {
    const log = await create('0:a !1:b 2:c | 3:d');
    log[ownOffsets].noteCleaned(3);
    await patch(log, 1, 2, '1:b', { changesCompaction });
    expect(log.cleanedOffset).toBe(cleanedOffset);
  }),
);

test.each([
  ['1:b 1:b', 'offsets 1 to 1, expected some from 2 to 2'],
  ['1:b,c,d', 'offsets 1 to 3, expected some from 1 to 2'],
])('refuses the batches %s, which overlap others', (batches, message) =>
  withLogs(async ({ create }) => {
    const log = await create('0:a !1:b 2:c | 3:d');
    await expect(patch(log, 1, 2, batches)).rejects.toThrow(message);
    expect(log.damage.needsRepair).toBe(true);
  }),
);

test('writes nothing if the disk has no room for all affected segments', () =>
  withLogs(async ({ create, files }) => {
    const log = await create('0:a !1:b 2:c | 3:d');
    vi.spyOn(log.space, 'hasRoomFor').mockImplementation((bytes) => bytes < log.segments.at(0).size);
    await expect(patch(log, 1, 2, '1:b')).rejects.toThrow('has no room for the repaired segments');
    expect(files.exists(segmentPath(log, 1, ASIDE_SUFFIX))).toBe(false);
  }));

test('gives up if an affected segment is not synced', () =>
  withLogs(async ({ create }) => {
    const log = await create('0:a !1:b 2:c | 3:d');
    vi.spyOn(log.segments.at(0), 'isDurable', 'get').mockReturnValue(false);
    await expect(patch(log, 1, 2, '1:b')).rejects.toThrow('a segment is not synced yet');
  }));

test.each([
  ['intact records', '0:a | 1:b | !2:c | 3:d'],
  ['damage between other damage', '!0:a | !1:b | !2:c | 3:d'],
])('a patch of %s rewrites only their segment', (_, batches) =>
  withLogs(async ({ create }) => {
    const log = await create(batches);
    const before = log.segments.all.slice();
    await patch(log, 1, 2, '1:x');
    expect(log.segments.all.map((segment) => before.includes(segment))).toEqual([true, false, true, true]);
  }),
);

test('an empty patch removes damaged bytes at the end of a segment that have no offsets', () =>
  withLogs(async ({ create }) => {
    const log = await create('0:a');
    overwrite(log.files, segmentPath(log, 0), log.sizeInBytes, new Uint8Array(70));
    log.segments.active.size = log.segments.active.writtenSize += 70;
    await fill(log, '| 1:b');
    await patch(log, 1, 1, '');
    expect([log.damage.needsRepair, log.segments.at(0).size]).toEqual([false, parseBatch('0:a').length]);
  }));

test.each([
  ['1:b', 3],
  ['1:b@7', 1],
])('after a patch with %s that leaves later damage, read_committed stops at offset %i', (batches, lastStableOffset) =>
  withLogs(async ({ create }) => {
    const log = await create('0:a !1:b 2:c !3:d 4:e | 5:f');
    await log.damage.verify();
    log.segments.at(0).damage[1].unstableOffset = 3;
    log.damage.report();
    await patch(log, 1, 2, batches);
    expect(log.lastStableOffset).toBe(lastStableOffset);
  }),
);

test('changes nothing without patches while damage is left', () =>
  withLogs(async ({ create }) => {
    const log = await create('0:a !1:b 2:c | 3:d');
    await log.damage.verify();
    await patchLog(log, log.removals.claim(), []);
    expect(log.damage.ranges).toMatchObject([{ firstOffset: 1, endOffset: 2 }]);
  }));

test('refuses batches with which the segment would exceed 2 GiB', () =>
  withLogs(async ({ create }) => {
    const log = await create('!0:a | 1:b');
    const huge = Object.defineProperty(parseBatch('0:a'), 'length', { value: 2 ** 31 });
    // Without the check, the writer would loop forever on the false length. With this mock it fails instead.
    vi.spyOn(log.space, 'hasRoomFor').mockImplementation((bytes) => bytes < huge.length);
    await expect(patch(log, 0, 1, '', { batches: [huge] })).rejects.toThrow('the repaired segment would exceed 2 GiB');
  }));
