import { expect, test } from 'vitest';
import { Driver } from './driver.js';
import { joinWithId, stableGroup } from './group.js';
import { commit, leave } from './requests.js';

const RETENTION = 60_000;

function expire(driver: Driver): string[] {
  driver.apply(driver.coordinator.expireOffsets(driver.now));
  return driver.written.map((record) => {
    if (record.type === 'offset-commit') return `${record.key.topic}-${record.key.partition}`;
    return record.type === 'group-metadata' && record.value === null ? 'group' : record.type;
  });
}

function commitAs(driver: Driver, memberId: string, offsets: Record<string, Record<number, number>>): void {
  driver.request((coordinator, context) =>
    coordinator.offsetCommit(commit(offsets, { memberId, generationIdOrMemberEpoch: memberId === '' ? -1 : 1 }), context),
  );
}

test('retention of a simple group starts at the commit, and the group is deleted with its last offset', () => {
  const driver = new Driver({ offsetsRetentionMs: RETENTION });
  commitAs(driver, '', { orders: { 0: 1 } });
  driver.pass(30_000);
  commitAs(driver, '', { orders: { 1: 1 } });
  driver.pass(29_999);
  expect(expire(driver)).toEqual([]);
  driver.pass(1);
  expect(expire(driver)).toEqual(['orders-0']);
  driver.pass(30_000);
  expect(expire(driver)).toEqual(['orders-1', 'group']);
  expect(expire(driver)).toEqual([]);
});

test('retention of an empty group starts when it became empty', () => {
  const driver = new Driver({ offsetsRetentionMs: RETENTION });
  const [memberId = ''] = stableGroup(driver, 1, { sessionTimeoutMs: 200_000 });
  commitAs(driver, memberId, { orders: { 0: 1 } });
  driver.pass(100_000);
  driver.request((coordinator, context) => coordinator.leaveGroup(leave({ memberId }), context));
  driver.failOver();
  driver.pass(59_999);
  expect(expire(driver)).toEqual([]);
  driver.pass(1);
  expect(expire(driver)).toEqual(['orders-0', 'group']);
});

test('in a stable group only offsets of topics without subscriber expire', () => {
  const driver = new Driver({ offsetsRetentionMs: RETENTION });
  const [memberId = ''] = stableGroup(driver, 1, { sessionTimeoutMs: 200_000 });
  commitAs(driver, memberId, { orders: { 0: 1 }, former: { 0: 1 } });
  driver.pass(60_000);
  expect(expire(driver)).toEqual(['former-0']);
});

test('nothing expires during a join phase', () => {
  const driver = new Driver({ offsetsRetentionMs: RETENTION });
  const [memberId = ''] = stableGroup(driver, 1, { sessionTimeoutMs: 200_000 });
  commitAs(driver, memberId, { former: { 0: 1 } });
  joinWithId(driver, { rebalanceTimeoutMs: 200_000 });
  driver.pass(61_000);
  expect(expire(driver)).toEqual([]);
});

test('a stable group of another protocol type keeps its offsets', () => {
  const driver = new Driver({ offsetsRetentionMs: RETENTION });
  const [memberId = ''] = stableGroup(driver, 1, { protocolType: 'connect', sessionTimeoutMs: 200_000 });
  commitAs(driver, memberId, { former: { 0: 1 } });
  driver.pass(61_000);
  expect(expire(driver)).toEqual([]);
});

test('an offset with its own expiry time is kept until then', () => {
  const driver = new Driver({ offsetsRetentionMs: RETENTION });
  driver.request((coordinator, context) => coordinator.offsetCommit(commit({ orders: { 0: 1 } }, { retentionTimeMs: 100_000 }), context), {
    apiVersion: 2,
  });
  driver.pass(99_999);
  expect(expire(driver)).toEqual([]);
  driver.pass(1);
  expect(expire(driver)).toEqual(['orders-0', 'group']);
});

test("a pending offset of a transaction protects the partition's offset and the group", () => {
  const driver = new Driver({ offsetsRetentionMs: RETENTION });
  commitAs(driver, '', { orders: { 0: 1 } });
  const [record] = driver.written;
  if (record === undefined) throw new Error('nothing was written');
  driver.append(record, 77);
  driver.pass(RETENTION);
  expect(expire(driver)).toEqual([]);
  driver.coordinator.replayMarker(77, false);
  expect(expire(driver)).toEqual(['orders-0', 'group']);
  expect(driver.log.at(-1)?.value).toBe(null);
  driver.failOver();
  const listed = driver.request((coordinator, context) =>
    coordinator.listGroups({ statesFilter: [], typesFilter: [], unknownTags: undefined }, context),
  );
  expect(driver.response(listed)).toMatchObject({ groups: [] });
});

const DAY = 86_400_000;

test('by default, an idle group keeps its offsets for a year', () => {
  const driver = new Driver();
  commitAs(driver, '', { orders: { 0: 1 } });
  driver.pass(365 * DAY - 1);
  expect(expire(driver)).toEqual([]);
  driver.pass(1);
  expect(expire(driver)).toEqual(['orders-0', 'group']);
});

test('the offsets of a topic that a live group has left expire after the minimum retention', () => {
  const driver = new Driver({ offsetsMinRetentionMs: RETENTION });
  const [memberId = ''] = stableGroup(driver, 1, { sessionTimeoutMs: 200_000 });
  commitAs(driver, memberId, { orders: { 0: 1 }, former: { 0: 1 } });
  driver.pass(RETENTION - 1);
  expect(expire(driver)).toEqual([]);
  driver.pass(1);
  expect(expire(driver)).toEqual(['former-0']);
});

test('an eviction spares young offsets, and those with their own expiry time', () => {
  const driver = new Driver();
  commitAs(driver, '', { old: { 0: 1 } });
  driver.request((coordinator, context) => coordinator.offsetCommit(commit({ own: { 0: 1 } }, { retentionTimeMs: 30 * DAY }), context), {
    apiVersion: 2,
  });
  driver.pass(1);
  commitAs(driver, '', { young: { 0: 1 } });
  driver.pass(7 * DAY - 1);
  const { records, logEvents } = driver.coordinator.expireOffsets(driver.now, Infinity);
  expect(records.map(({ key }) => key.topic)).toEqual(['old']);
  expect(logEvents).toMatchObject([{ fields: { offsets: 1, isGroupDeleted: false, reason: 'millrace.idle.offsets.max.bytes' } }]);
});
