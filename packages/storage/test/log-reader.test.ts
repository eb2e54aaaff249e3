/** Which bytes and which aborted transactions a fetch gets. */
import type { Log } from '@millrace/storage';
import { beforeAll, expect, test } from 'vitest';
import { fill, lasting } from './simulated-logs.js';
import { newLog } from './world.js';

let log: Log;

// A batch has 69 bytes, and a marker 78. The last stable offset is 11, and the high watermark 13.
beforeAll(async () => {
  log = await newLog(undefined, { ...lasting, indexIntervalBytes: 1 });
  await fill(log, '0:a 1:b@7 2:c@8 3:ABORT@8 | 4:ABORT@7 5:d@8 6:ABORT@8 | 9:e 10:f 11:g@9 12:h');
  return () => log.close();
});

test.each([
  [0, 68, false, 'highWatermark', 0, 0],
  [0, 69, false, 'highWatermark', 69, 4],
  [0, 1, true, 'highWatermark', 69, 4],
  [0, 100, true, 'highWatermark', 100, 4],
  [0, 100, true, 'lastStable', 100, 2],
  [0, 999, true, 'lastStable', 285, 4],
  [3, 999, true, 'highWatermark', 78, 4],
  [7, 999, true, 'highWatermark', 276, 13],
  [9, 999, true, 'lastStable', 138, 11],
  [12, 999, true, 'lastStable', 0, 12],
  [13, 999, true, 'logEnd', 0, 13],
] as const)(
  'from %i, with a limit of %i, at least one batch: %s, up to %s: %i bytes before %i',
  (offset, limit, minOneBatch, upTo, bytes, end) => {
    const { errorCode, records, upperBoundOffset } = log.read(offset, limit, { upTo, minOneBatch });
    records?.release();
    expect([errorCode, records?.byteLength ?? 0, upperBoundOffset]).toEqual([0, bytes, end]);
  },
);

test.each([
  [0, 1, 'highWatermark', true],
  [3, 999, 'lastStable', true],
  [6, 999, 'logEnd', true],
  [7, 999, 'highWatermark', false],
  [9, 1, 'highWatermark', false],
  [13, 999, 'logEnd', false],
] as const)('from %i, with a limit of %i, up to %s, the records are in an older segment: %s', (offset, limit, upTo, expected) => {
  const { records, isInOlderSegment } = log.read(offset, limit, { upTo, minOneBatch: true });
  records?.release();
  expect(isInOlderSegment).toBe(expected);
});

test.each([
  ['0:a 1:b |', true],
  ['0:a 1:b@7 | 2:c', false],
  ['0:a | 1:b@7 2:c', true],
])('a read of committed records from the start of %s is in an older segment than its bound: %s', async (batches, expected) => {
  const other = await newLog(undefined, lasting);
  await fill(other, batches);
  const { records, isInOlderSegment } = other.read(0, 999, { upTo: 'lastStable', minOneBatch: true });
  records.release();
  expect(isInOlderSegment).toBe(expected);
  await other.close();
});

test.each([
  [0, 1, []],
  [0, 2, ['7 from 1']],
  [3, 4, ['8 from 2', '7 from 1']],
  [4, 6, ['7 from 1', '8 from 5']],
  [5, 11, ['8 from 5']],
  [7, 11, []],
])('the offsets from %i to before %i have the aborted transactions %j', (from, to, expected) => {
  expect(log.collectAborted(from, to).map(({ producerId, firstOffset }) => `${producerId} from ${firstOffset}`)).toEqual(expected);
});
