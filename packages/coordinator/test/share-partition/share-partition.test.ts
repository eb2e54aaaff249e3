import { ErrorCode } from '@millrace/protocol';
import { expect, test } from 'vitest';
import { type Acquisition, SharePartition, type SharePartitionLimits, type StateChange } from '../../src/index.js';
import { combineStateBatches, type StateBatch } from '../../src/share-state/state-batches.js';

const limits: SharePartitionLimits = {
  lockMs: 30_000,
  deliveryCount: 5,
  recordLocks: 2_000,
  stateRanges: 50_000,
  canRenew: true,
  hasDeadLetterTopic: false,
};
const [ACCEPT, RELEASE, REJECT, RENEW] = [1, 2, 3, 4] as const;

/** Batches of the log, each from one offset to the next. */
function batches(...offsets: number[]): Acquisition['batches'] {
  return offsets.slice(1).map((next, index) => ({ firstOffset: offsets[index]!, lastOffset: next - 1, isAborted: false }));
}

function fetched(memberId: string, log: Acquisition['batches'], options: Partial<Acquisition> = {}): Acquisition {
  return { memberId, fetchOffset: log[0]!.firstOffset, batches: log, maxRecords: 500, batchSize: 500, isStrict: false, ...options };
}

function acknowledge(partition: SharePartition, memberId: string, first: number, last: number, types: number[], now = 0) {
  return partition.acknowledge(memberId, [{ firstOffset: first, lastOffset: last, acknowledgeTypes: types }], limits, now);
}

/** As if the share coordinator had written the change. */
function written(partition: SharePartition, change: unknown): StateChange {
  expect(change).toHaveProperty('stateBatches');
  partition.complete(change as StateChange, true);
  return change as StateChange;
}

test('delivers whole batches of the log, in groups of the batch size', () => {
  const partition = new SharePartition(10, []);
  const log = batches(10, 13, 16, 19, 30);
  expect(partition.acquire(fetched('a', log, { maxRecords: 8, batchSize: 5 }), limits, 0)).toEqual([
    { firstOffset: 10, lastOffset: 15, deliveryCount: 1 },
    { firstOffset: 16, lastOffset: 18, deliveryCount: 1 },
  ]);
  expect(partition.nextFetchOffset(limits)).toBe(19);
});

test('delivers no record more than asked for in the strict mode', () => {
  const partition = new SharePartition(10, []);
  expect(partition.acquire(fetched('a', batches(10, 20), { maxRecords: 4, isStrict: true }), limits, 0)).toEqual([
    { firstOffset: 10, lastOffset: 13, deliveryCount: 1 },
  ]);
  expect(partition.acquire(fetched('b', batches(10, 20), { fetchOffset: 14 }), limits, 0)).toEqual([
    { firstOffset: 14, lastOffset: 19, deliveryCount: 1 },
  ]);
});

test('moves its start when the acknowledgement is written, and not before', () => {
  const partition = new SharePartition(0, []);
  partition.acquire(fetched('a', batches(0, 10)), limits, 0);
  const change = acknowledge(partition, 'a', 0, 4, [ACCEPT, ACCEPT, RELEASE, REJECT, ACCEPT]);
  expect(change).toMatchObject({
    startOffset: 0,
    deliveryCompleteCount: 4,
    stateBatches: [
      { firstOffset: 0, lastOffset: 1, deliveryState: 2, deliveryCount: 1 },
      { firstOffset: 2, lastOffset: 2, deliveryState: 0, deliveryCount: 1 },
      { firstOffset: 3, lastOffset: 3, deliveryState: 4, deliveryCount: 1 },
      { firstOffset: 4, lastOffset: 4, deliveryState: 2, deliveryCount: 1 },
    ],
  });
  expect([partition.startOffset, partition.nextFetchOffset(limits)]).toEqual([0, 10]);
  written(partition, change);
  expect([partition.startOffset, partition.nextFetchOffset(limits)]).toEqual([2, 2]);
  expect(partition.acquire(fetched('b', batches(0, 10), { fetchOffset: 2 }), limits, 0)).toEqual([
    { firstOffset: 2, lastOffset: 2, deliveryCount: 2 },
  ]);
});

test('keeps the records with their member if the acknowledgement cannot be written', () => {
  const partition = new SharePartition(0, []);
  partition.acquire(fetched('a', batches(0, 10)), limits, 0);
  partition.complete(acknowledge(partition, 'a', 0, 9, [ACCEPT]) as StateChange, false);
  expect([partition.startOffset, partition.nextFetchOffset(limits), partition.nextExpiryMs]).toEqual([0, 10, 30_000]);
  written(partition, acknowledge(partition, 'a', 0, 9, [ACCEPT]));
  expect(partition.startOffset).toBe(10);
});

test('refuses all acknowledgements of a request if one is wrong', () => {
  const partition = new SharePartition(0, []);
  partition.acquire(fetched('a', batches(0, 10)), limits, 0);
  const refusal = (errorCode: number) => ({ errorCode, errorMessage: expect.any(String) as string });
  const both = [
    { firstOffset: 0, lastOffset: 4, acknowledgeTypes: [ACCEPT] },
    { firstOffset: 5, lastOffset: 10, acknowledgeTypes: [ACCEPT] },
  ];
  expect(partition.acknowledge('a', both, limits, 0)).toEqual(refusal(ErrorCode.INVALID_REQUEST));
  expect(acknowledge(partition, 'b', 0, 9, [ACCEPT])).toEqual(refusal(ErrorCode.INVALID_RECORD_STATE));
  const change = acknowledge(partition, 'a', 0, 4, [ACCEPT]);
  expect(acknowledge(partition, 'a', 4, 5, [ACCEPT])).toEqual(refusal(ErrorCode.INVALID_RECORD_STATE));
  written(partition, change);
  expect(acknowledge(partition, 'a', 3, 4, [ACCEPT])).toBeNull();
});

test('delivers records again when their lock expires, until the delivery limit', () => {
  const partition = new SharePartition(0, []);
  const strict = { ...limits, deliveryCount: 2 };
  partition.acquire(fetched('a', batches(0, 10)), strict, 0);
  expect(partition.releaseExpired(strict, 29_999)).toBeNull();
  expect(partition.releaseExpired(strict, 30_000)).toMatchObject({
    startOffset: 0,
    deliveryCompleteCount: 0,
    stateBatches: [{ firstOffset: 0, lastOffset: 9, deliveryState: 0, deliveryCount: 1 }],
  });
  expect(acknowledge(partition, 'a', 0, 9, [ACCEPT])).toMatchObject({ errorCode: ErrorCode.INVALID_RECORD_STATE });
  expect(partition.acquire(fetched('b', batches(0, 10)), strict, 30_000)).toEqual([{ firstOffset: 0, lastOffset: 9, deliveryCount: 2 }]);
  expect(partition.releaseExpired(strict, 60_000)?.stateBatches).toEqual([
    { firstOffset: 0, lastOffset: 9, deliveryState: 4, deliveryCount: 2 },
  ]);
  expect([partition.startOffset, partition.nextFetchOffset(strict)]).toEqual([10, 10]);
});

test('archives rejected records after they were written to the dead-letter topic', () => {
  const partition = new SharePartition(0, []);
  const withTopic = { ...limits, hasDeadLetterTopic: true };
  const reject = [{ firstOffset: 1, lastOffset: 2, acknowledgeTypes: [REJECT] }];
  partition.acquire(fetched('a', batches(0, 4)), withTopic, 0);
  expect(written(partition, partition.acknowledge('a', reject, withTopic, 0)).stateBatches).toMatchObject([
    { firstOffset: 1, lastOffset: 2, deliveryState: 3 },
  ]);
  // After a restart they are still there.
  for (const one of [partition, new SharePartition(0, [{ firstOffset: 1, lastOffset: 2, deliveryState: 3, deliveryCount: 1 }])]) {
    expect(one.deadLetters(9)).toMatchObject([{ firstOffset: 1, lastOffset: 2, deliveryCount: 1 }]);
    expect(written(one, one.archive(one.deadLetters(9))).stateBatches).toMatchObject([{ firstOffset: 1, lastOffset: 2, deliveryState: 4 }]);
    expect(one.deadLetters(9)).toEqual([]);
  }
});

test('delivers records that fail often in smaller and smaller parts', () => {
  const partition = new SharePartition(0, []);
  const log = batches(0, 8);
  const sizes: number[] = [];
  for (let delivery = 1; partition.startOffset < 8; delivery++) {
    const acquired = partition.acquire(fetched('a', log, { fetchOffset: partition.nextFetchOffset(limits)! }), limits, 0);
    sizes.push(acquired.reduce((count, { firstOffset, lastOffset }) => count + lastOffset - firstOffset + 1, 0));
    const change = partition.release('a', limits);
    if (change !== null) partition.complete(change, true);
  }
  expect(sizes).toEqual([8, 8, 8, 4, 1, 1, 1, 1, 4, 1, 1, 1, 1]);
});

test('extends a lock only for groups that allow it', () => {
  const partition = new SharePartition(0, []);
  partition.acquire(fetched('a', batches(0, 10)), limits, 0);
  expect(acknowledge(partition, 'a', 0, 9, [RENEW], 20_000)).toBeNull();
  expect(partition.nextExpiryMs).toBe(50_000);
  const renew = [{ firstOffset: 0, lastOffset: 9, acknowledgeTypes: [RENEW] }];
  expect(partition.acknowledge('a', renew, { ...limits, canRenew: false }, 0)).toMatchObject({ errorCode: ErrorCode.INVALID_RECORD_STATE });
});

test('delivers nothing new while it has too many locks', () => {
  const partition = new SharePartition(0, []);
  const few = { ...limits, recordLocks: 15 };
  partition.acquire(fetched('a', batches(0, 10, 20)), few, 0);
  expect(partition.nextFetchOffset(few)).toBeNull();
  partition.complete(partition.release('a', few)!, true);
  expect(partition.acquire(fetched('b', batches(0, 10, 20, 30)), few, 0)).toEqual([{ firstOffset: 0, lastOffset: 19, deliveryCount: 2 }]);
});

test('never delivers aborted records, or waits for records that compaction has removed', () => {
  const partition = new SharePartition(0, [{ firstOffset: 0, lastOffset: 9, deliveryState: 0, deliveryCount: 1 }]);
  const log = batches(5, 10, 15, 20).map((batch) => ({ ...batch, isAborted: batch.firstOffset === 10 }));
  expect(partition.acquire(fetched('a', log, { fetchOffset: 0 }), limits, 0)).toEqual([
    { firstOffset: 5, lastOffset: 9, deliveryCount: 2 },
    { firstOffset: 15, lastOffset: 19, deliveryCount: 1 },
  ]);
  written(partition, acknowledge(partition, 'a', 5, 9, [ACCEPT]));
  expect(partition.startOffset).toBe(15);
});

test('continues after a restart with what was written', () => {
  const partition = new SharePartition(5, [
    { firstOffset: 5, lastOffset: 6, deliveryState: 2, deliveryCount: 1 },
    { firstOffset: 9, lastOffset: 9, deliveryState: 0, deliveryCount: 1 },
  ]);
  expect(partition.startOffset).toBe(7);
  expect(partition.acquire(fetched('a', batches(5, 12), { fetchOffset: 7 }), limits, 0)).toEqual([
    { firstOffset: 7, lastOffset: 8, deliveryCount: 1 },
    { firstOffset: 9, lastOffset: 9, deliveryCount: 2 },
    { firstOffset: 10, lastOffset: 11, deliveryCount: 1 },
  ]);
});

test('forgets records that the log has deleted', () => {
  const partition = new SharePartition(0, []);
  partition.acquire(fetched('a', batches(0, 10)), limits, 0);
  partition.startAt(4);
  expect(partition.startOffset).toBe(4);
  expect(written(partition, acknowledge(partition, 'a', 0, 9, [ACCEPT])).stateBatches).toEqual([
    { firstOffset: 4, lastOffset: 9, deliveryState: 2, deliveryCount: 1 },
  ]);
  expect(partition.startOffset).toBe(10);
});

test('skips whole aborted batches in the strict mode, and does not count them', () => {
  const partition = new SharePartition(0, []);
  const log = batches(0, 3_000, 6_000, 6_010).map((batch) => ({ ...batch, isAborted: batch.firstOffset < 6_000 }));
  const two = { maxRecords: 2, isStrict: true };
  expect(partition.acquire(fetched('a', log.slice(0, 1), two), limits, 0)).toEqual([]);
  expect(partition.nextFetchOffset(limits)).toBe(3_000);
  expect(partition.acquire(fetched('a', log.slice(1), two), limits, 0)).toEqual([
    { firstOffset: 6_000, lastOffset: 6_001, deliveryCount: 1 },
  ]);
  expect(partition.startOffset).toBe(6_000);
});

/** Acquires one record, and acknowledges it unless the type is null. Returns null if the partition delivers nothing. */
function processOne(
  partition: SharePartition,
  offset: number,
  type: number | null,
  given: SharePartitionLimits,
): StateChange | 'held' | null {
  if (partition.nextFetchOffset(given) === null) return null;
  expect(partition.acquire(fetched('a', batches(offset, offset + 1)), given, 0)).toHaveLength(1);
  const acknowledgement = { firstOffset: offset, lastOffset: offset, acknowledgeTypes: [type!] };
  return type === null ? 'held' : written(partition, partition.acknowledge('a', [acknowledgement], given, 0));
}

test('delivers any number of records past an unfinished one, and stores the finished ones as one range', () => {
  const partition = new SharePartition(0, []);
  const few = { ...limits, recordLocks: 2, stateRanges: 4 };
  let stored: StateBatch[] = [];
  processOne(partition, 0, null, few);
  for (let offset = 1; offset <= 300; offset++) {
    const change = processOne(partition, offset, offset % 2 === 0 ? ACCEPT : REJECT, few) as StateChange;
    stored = combineStateBatches([...stored, ...change.stateBatches], 0);
  }
  expect(stored).toEqual([
    { firstOffset: 1, lastOffset: 299, deliveryState: 4, deliveryCount: 1 },
    { firstOffset: 300, lastOffset: 300, deliveryState: 2, deliveryCount: 1 },
  ]);
  expect([partition.startOffset, partition.inFlightCount]).toEqual([0, 1]);
});

test('stops at the limit of stored ranges, also within a batch of the log', () => {
  const partition = new SharePartition(0, []);
  const few = { ...limits, stateRanges: 10 };
  for (let offset = 0; offset < 6; offset++) processOne(partition, offset, offset % 2 === 0 ? null : ACCEPT, few);
  expect(partition.acquire(fetched('a', batches(6, 100)), few, 0)).toEqual([{ firstOffset: 6, lastOffset: 9, deliveryCount: 1 }]);
  expect([partition.isFullBefore(100, few), partition.isFullBefore(10, few)]).toEqual([true, false]);
});

test('does not count dead letters as locks', () => {
  const partition = new SharePartition(0, []);
  const few = { ...limits, recordLocks: 2, hasDeadLetterTopic: true };
  for (let offset = 0; offset < 10; offset++) expect(processOne(partition, offset, REJECT, few)).not.toBeNull();
  expect(partition.deadLetterCount).toBe(10);
});

test('gives back the delivery of an uncounted release, even the last one', () => {
  const partition = new SharePartition(0, [{ firstOffset: 0, lastOffset: 2, deliveryState: 0, deliveryCount: 1 }]);
  const two = { ...limits, deliveryCount: 2 };
  partition.acquire(fetched('a', batches(0, 3)), two, 0);
  const release = [{ firstOffset: 0, lastOffset: 1, acknowledgeTypes: [RELEASE] }];
  const result = partition.acknowledgeSeparately('a', release, [{ firstOffset: 1, lastOffset: 2 }], two, 0);
  expect(result).toMatchObject({ change: { changed: [{ firstOffset: 0, lastOffset: 0, deliveryState: 4 }] }, refused: [] });
  expect(partition.release('a', two, () => true)).toBeNull();
  expect(partition.acquire(fetched('b', batches(0, 3)), two, 0)).toEqual([
    { firstOffset: 1, lastOffset: 1, deliveryCount: 2 },
    { firstOffset: 2, lastOffset: 2, deliveryCount: 2 },
  ]);
});

test('allows a late accept, except of a dead letter, and then any acknowledgement of the present holder', () => {
  const partition = new SharePartition(0, []);
  const withTopic = { ...limits, hasDeadLetterTopic: true };
  partition.acquire(fetched('late', batches(0, 4)), withTopic, 0);
  partition.releaseExpired(withTopic, 30_000);
  partition.acquire(fetched('b', batches(0, 4), { maxRecords: 3, isStrict: true }), withTopic, 30_000);
  written(partition, partition.acknowledge('b', [{ firstOffset: 0, lastOffset: 0, acknowledgeTypes: [REJECT] }], withTopic, 30_000));
  const all = [{ firstOffset: 0, lastOffset: 5, acknowledgeTypes: [ACCEPT] }];
  const result = partition.acknowledgeSeparately('late', all, [], withTopic, 35_000);
  expect(result).toMatchObject({
    refused: [
      { firstOffset: 0, lastOffset: 0 },
      { firstOffset: 4, lastOffset: 5 },
    ],
  });
  // The write can still fail.
  expect(acknowledge(partition, 'b', 1, 2, [ACCEPT])).toBe('busy');
  expect(written(partition, result === 'busy' ? null : result.change).changed).toEqual([
    { firstOffset: 1, lastOffset: 3, deliveryState: 2, deliveryCount: 2 },
  ]);
  for (const type of [RENEW, RELEASE, REJECT, ACCEPT]) expect(acknowledge(partition, 'b', 1, 2, [type])).toBeNull();
  expect(acknowledge(partition, 'c', 1, 2, [ACCEPT])).toMatchObject({ errorCode: ErrorCode.INVALID_RECORD_STATE });
  expect([partition.inFlightCount, partition.nextFetchOffset(withTopic)]).toEqual([1, 4]);
});

/** Offsets 0 to 2 have had this many deliveries. */
function redelivered(deliveryCount: number): SharePartition {
  return new SharePartition(0, [{ firstOffset: 0, lastOffset: 2, deliveryState: 0, deliveryCount }]);
}

test('delivers the records after those that exceed the highest delivery count of a member', () => {
  const partition = redelivered(2);
  const log = batches(0, 10);
  expect(partition.acquire(fetched('a', log, { maxDeliveryCount: Infinity }), limits, 0)).toEqual([
    { firstOffset: 0, lastOffset: 0, deliveryCount: 3 },
  ]);
  expect([partition.nextFetchOffset(limits), partition.nextFetchOffset(limits, 2)]).toEqual([1, 3]);
  expect(partition.acquire(fetched('a', log, { fetchOffset: 3, maxDeliveryCount: 2 }), limits, 0)).toEqual([
    { firstOffset: 3, lastOffset: 9, deliveryCount: 1 },
  ]);
});

test('counts an expired lock only for the records that are not spared', () => {
  const partition = redelivered(3);
  const acquire = (): number[] =>
    [0, 1].map(() => partition.acquire(fetched('a', batches(0, 3), { isStrict: true }), limits, 0)[0]!.deliveryCount);
  expect(acquire()).toEqual([4, 4]);
  partition.releaseExpired(limits, 30_000, ({ firstOffset }) => firstOffset === 0);
  expect(acquire()).toEqual([4, 5]);
});
