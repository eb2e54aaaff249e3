import { expect, test } from 'vitest';
import { AcquiredRecords, acknowledgeTypes } from '../src/share/acquired-records.js';

function acquired(...ranges: [first: number, last: number, count?: number][]): AcquiredRecords {
  return new AcquiredRecords(
    't',
    'id',
    0,
    ranges.map(([firstOffset, lastOffset, deliveryCount = 1]) => ({ firstOffset, lastOffset, deliveryCount })),
  );
}

test('acknowledges offsets without a record as gaps, and delivers nothing outside of its ranges', () => {
  const records = acquired([10, 13], [20, 21, 3]);
  expect([9, 10, 13, 15, 21, 30].map((offset) => records.deliver(offset))).toEqual([0, 1, 1, 0, 3, 0]);
  records.acknowledgeAll('accept');
  expect(records.take()).toEqual([
    { firstOffset: 10, lastOffset: 13, acknowledgeTypes: [1, 0, 0, 1] },
    { firstOffset: 20, lastOffset: 21, acknowledgeTypes: [0, 1] },
  ]);
  expect(records.isDone).toBe(true);
});

test('sends one type for a range that is acknowledged in the same way, and each acknowledgement once', () => {
  const records = acquired([0, 5]);
  for (const offset of [0, 1, 2, 3]) records.deliver(offset);
  expect(records.unacknowledged).toBe(4);
  for (const offset of [0, 1, 2]) records.acknowledge(offset, 'release');
  expect(records.take()).toEqual([{ firstOffset: 0, lastOffset: 2, acknowledgeTypes: [2] }]);
  expect([records.isDone, records.hasNews, records.unacknowledged]).toEqual([false, false, 1]);
  expect(records.take()).toEqual([]);
  expect([records.acknowledge(1, 'accept'), records.acknowledge(4, 'accept'), records.acknowledge(9, 'accept')]).toEqual([
    false,
    false,
    false,
  ]);
  records.acknowledge(3, 'reject');
  records.acknowledge(3, 'accept');
  records.skipTo(Infinity, acknowledgeTypes.release);
  expect(records.take()).toEqual([{ firstOffset: 3, lastOffset: 5, acknowledgeTypes: [1, 2, 2] }]);
  expect([records.isDone, records.unacknowledged]).toEqual([true, 0]);
});

test('rejects offsets that are skipped, also in the middle of a range', () => {
  const records = acquired([0, 9]);
  records.deliver(0);
  records.skipTo(5, acknowledgeTypes.reject);
  records.deliver(6);
  records.acknowledgeAll('accept');
  expect(records.take()).toEqual([{ firstOffset: 0, lastOffset: 6, acknowledgeTypes: [1, 3, 3, 3, 3, 0, 1] }]);
});

test('a renewed record must be acknowledged again, unless that happened meanwhile', () => {
  const records = acquired([0, 2]);
  for (const offset of [0, 1, 2]) records.deliver(offset);
  for (const offset of [0, 1, 2]) records.acknowledge(offset, 'renew');
  expect(records.take()).toEqual([{ firstOffset: 0, lastOffset: 2, acknowledgeTypes: [4] }]);
  expect(records.isDone).toBe(false);
  records.acknowledge(1, 'accept');
  records.onRenewed(true);
  expect([0, 1, 2].map((offset) => records.takeRenewed(offset))).toEqual([true, false, true]);
  expect(records.unacknowledged).toBe(2);
  expect(records.renewals()).toEqual([
    { firstOffset: 0, lastOffset: 0, acknowledgeTypes: [4] },
    { firstOffset: 2, lastOffset: 2, acknowledgeTypes: [4] },
  ]);
  records.acknowledgeAll('accept');
  records.take();
  expect(records.isDone).toBe(true);
});
