import { expect, test, vi } from 'vitest';
import { Driver, topicsOf } from '../driver.js';
import { GROUP } from '../requests.js';
import { beat, BILLS, describeGroup, ORDERS, twoTopics, written } from './requests.js';

function driverWithTopics(settings: Record<string, string> = { 'consumer.assignment.interval.ms': '0' }): Driver {
  const driver = new Driver();
  driver.topics = twoTopics();
  driver.settings = settings;
  return driver;
}

test('the first member creates the group and gets every partition', () => {
  const driver = driverWithTopics();
  expect(beat(driver, 'a')).toEqual({ errorCode: 0, epoch: 2, assignment: { [ORDERS]: [0, 1, 2, 3] } });
  const topics = [{ topicId: ORDERS, partitions: [0, 1, 2, 3] }];
  expect(driver.written).toMatchObject([
    {
      type: 'consumer-group-member-metadata',
      key: { groupId: GROUP, memberId: 'a' },
      value: { subscribedTopicNames: ['orders'], rebalanceTimeoutMs: 60_000, clientHost: '/127.0.0.1', classicMemberMetadata: null },
    },
    { type: 'consumer-group-metadata', value: { epoch: 2 } },
    { type: 'consumer-group-target-assignment-member', key: { memberId: 'a' }, value: { topicPartitions: topics } },
    { type: 'consumer-group-target-assignment-metadata', value: { assignmentEpoch: 2, assignmentTimestamp: driver.now } },
    {
      type: 'consumer-group-current-member-assignment',
      value: { memberEpoch: 2, previousMemberEpoch: 0, state: 0, assignedPartitions: [{ ...topics[0], assignmentEpochs: [2, 2, 2, 2] }] },
    },
  ]);
  expect(beat(driver, 'a', 2)).toEqual({ errorCode: 0, epoch: 2, assignment: null });
  expect(driver.written).toEqual([]);
});

test('a partition changes its owner only after the old one has given it up', () => {
  const driver = driverWithTopics();
  beat(driver, 'a');
  expect(beat(driver, 'b')).toEqual({ errorCode: 0, epoch: 3, assignment: {} });
  expect(describeGroup(driver)).toMatchObject({ groupState: 'Reconciling', groupEpoch: 3, assignmentEpoch: 3 });
  expect(beat(driver, 'a', 2)).toEqual({ errorCode: 0, epoch: 2, assignment: { [ORDERS]: [0, 1] } });
  expect(beat(driver, 'b', 3).assignment).toBeNull();
  expect(beat(driver, 'a', 2, {}, { [ORDERS]: [0, 1, 2] })).toEqual({ errorCode: 0, epoch: 2, assignment: null });
  expect(beat(driver, 'a', 2, {}, { [ORDERS]: [0, 1] })).toEqual({ errorCode: 0, epoch: 3, assignment: null });
  expect(beat(driver, 'b', 3)).toEqual({ errorCode: 0, epoch: 3, assignment: { [ORDERS]: [2, 3] } });
  expect(describeGroup(driver).groupState).toBe('Stable');
});

test('a member that does not give up its partitions in time is removed', () => {
  const driver = driverWithTopics({ 'consumer.assignment.interval.ms': '0', 'consumer.session.timeout.ms': '60000' });
  beat(driver, 'a', 0, { rebalanceTimeoutMs: 50_000 });
  beat(driver, 'b');
  beat(driver, 'a', 2);
  for (let passed = 0; passed < 50_000; passed += 10_000) {
    expect(beat(driver, 'a', 2).errorCode).toBe(0);
    beat(driver, 'b', 3);
    driver.pass(10_000);
  }
  expect(beat(driver, 'a', 2)).toMatchObject({ errorCode: 25 });
  expect(beat(driver, 'b', 3).assignment).toEqual({ [ORDERS]: [0, 1, 2, 3] });
});

test('a member without heartbeats is removed after its session timeout, also after the partition has moved', () => {
  for (const moves of [false, true]) {
    const driver = driverWithTopics();
    beat(driver, 'a');
    if (moves) driver.failOver();
    driver.pass(44_999);
    expect(describeGroup(driver).members).toHaveLength(1);
    driver.pass(1);
    expect(written(driver)).toEqual([
      'current-member-assignment deleted',
      'target-assignment-member deleted',
      'member-metadata deleted',
      'metadata',
      'target-assignment-metadata',
    ]);
    expect(describeGroup(driver)).toMatchObject({ groupState: 'Empty', groupEpoch: 3, assignmentEpoch: 3, members: [] });
  }
});

test('assigns at most once per interval, by the next heartbeat', () => {
  const driver = driverWithTopics({});
  beat(driver, 'a');
  driver.pass(400);
  expect(beat(driver, 'b')).toEqual({ errorCode: 0, epoch: 2, assignment: {} });
  expect(describeGroup(driver).groupState).toBe('Assigning');
  driver.pass(599);
  expect(beat(driver, 'a', 2).assignment).toBeNull();
  driver.pass(1);
  expect(beat(driver, 'a', 2).assignment).toEqual({ [ORDERS]: [0, 1] });
});

test.each([
  ['a newer epoch', 'a', 3, 110],
  ['an older epoch', 'a', 1, 110],
  ['an unknown member', 'z', 2, 25],
])('refuses %s', (_, memberId, epoch, errorCode) => {
  const driver = driverWithTopics();
  beat(driver, 'a');
  expect(beat(driver, memberId, epoch).errorCode).toBe(errorCode);
  expect(driver.written).toEqual([]);
});

test('accepts the previous epoch if the response with the new one was lost', () => {
  const driver = driverWithTopics();
  beat(driver, 'a');
  beat(driver, 'b');
  beat(driver, 'a', 2);
  expect(beat(driver, 'a', 2, {}, { [ORDERS]: [0, 1] }).epoch).toBe(3);
  expect(beat(driver, 'a', 2, {}, { [ORDERS]: [0, 1] })).toMatchObject({ errorCode: 0, epoch: 3 });
  expect(beat(driver, 'a', 2, {}, { [ORDERS]: [2] }).errorCode).toBe(110);
});

test('a new partition or topic gives the group another assignment', () => {
  const driver = driverWithTopics();
  beat(driver, 'a', 0, { subscribedTopicNames: ['orders', 'later'] });
  driver.topics = twoTopics(5);
  expect(beat(driver, 'a', 2)).toEqual({ errorCode: 0, epoch: 3, assignment: { [ORDERS]: [0, 1, 2, 3, 4] } });
  driver.topics = twoTopics(5);
  expect(beat(driver, 'a', 3)).toEqual({ errorCode: 0, epoch: 3, assignment: null });
  expect(driver.written).toEqual([]);
});

test('a member gives up the topics that it no longer reads, even before the next assignment', () => {
  const driver = driverWithTopics({});
  beat(driver, 'a', 0, { subscribedTopicNames: ['orders', 'bills'] });
  expect(beat(driver, 'a', 2, { subscribedTopicNames: ['bills'] }).assignment).toEqual({ [BILLS]: [0, 1] });
  expect(describeGroup(driver)).toMatchObject({ groupState: 'Assigning', groupEpoch: 3 });
});

test('a static member returns to its partitions, and its old ID is fenced', () => {
  const driver = driverWithTopics();
  beat(driver, 'a', 0, { instanceId: 'one' });
  beat(driver, 'b', 0, { instanceId: 'two' });
  expect(beat(driver, 'c', 0, { instanceId: 'one' }).errorCode).toBe(111);
  expect(beat(driver, 'a', -2, { instanceId: 'one' })).toMatchObject({ errorCode: 0, epoch: -2 });
  expect(beat(driver, 'c', 0, { instanceId: 'one' })).toEqual({ errorCode: 0, epoch: 3, assignment: { [ORDERS]: [0, 1] } });
  expect(beat(driver, 'a', 3, { instanceId: 'one' }).errorCode).toBe(82);
  expect(describeGroup(driver)).toMatchObject({ groupEpoch: 3 });
});

test('matches regular expressions after the heartbeat, and again when a topic was created', () => {
  const driver = driverWithTopics();
  const regex = { subscribedTopicNames: null, subscribedTopicRegex: 'or.*' };
  expect(beat(driver, 'a', 0, regex)).toEqual({ errorCode: 0, epoch: 1, assignment: {} });
  driver.pass(0);
  expect(driver.written).toMatchObject([
    { type: 'consumer-group-regular-expression', key: { regularExpression: 'or.*' }, value: { topics: ['orders'], timestamp: driver.now } },
    { type: 'consumer-group-metadata', value: { epoch: 2 } },
  ]);
  expect(beat(driver, 'a', 1).assignment).toEqual({ [ORDERS]: [0, 1, 2, 3] });
  const { byName, byId } = driver.topics;
  const organs = { id: BILLS, name: 'organs', partitionCount: 1, racks: () => [] };
  driver.topics = {
    version: 2,
    names: () => ['orders', 'organs'],
    byName: (name) => (name === 'organs' ? organs : byName(name)),
    byId: (id) => (id === BILLS ? organs : byId(id)),
  };
  driver.pass(10_001);
  beat(driver, 'a', 2);
  driver.pass(0);
  expect(beat(driver, 'a', 2).assignment).toEqual({ [ORDERS]: [0, 1, 2, 3], [BILLS]: [0] });
  expect(beat(driver, 'a', 3, { subscribedTopicRegex: '(' }).errorCode).toBe(128);
  beat(driver, 'a', -1);
  expect(written(driver)).toContain('regular-expression deleted');
});

test('refuses a regular expression whose program is too large', () => {
  const regex = { subscribedTopicNames: null, subscribedTopicRegex: '.{0,999}'.repeat(11) };
  expect(beat(driverWithTopics(), 'a', 0, regex).errorCode).toBe(128);
});

test('matches a large regular expression against many topics in several turns', () => {
  const driver = driverWithTopics();
  const others = Array.from({ length: 1000 }, (_, index) => String(index).padEnd(30, 'x'));
  driver.topics = { ...driver.topics, names: () => [...others, 'orders', 'bills'] };
  const turns = vi.spyOn(driver.coordinator, 'deadline');
  beat(driver, 'a', 0, { subscribedTopicNames: null, subscribedTopicRegex: 'orders|y{1,500}|bills' });
  driver.pass(0);
  expect(turns.mock.calls.length).toBeGreaterThan(5);
  expect(beat(driver, 'a', 1).assignment).toEqual({ [ORDERS]: [0, 1, 2, 3], [BILLS]: [0, 1] });
});

test('an expression in the log that does not compile here matches nothing', () => {
  const driver = driverWithTopics();
  beat(driver, 'a', 0, { subscribedTopicNames: null, subscribedTopicRegex: 'or.*' });
  const member = driver.written.find((record) => record.type === 'consumer-group-member-metadata')!;
  driver.append({ ...member, key: { ...member.key, memberId: 'b' }, value: { ...member.value!, subscribedTopicRegex: '(' } });
  driver.pass(0);
  expect(driver.written).toMatchObject([
    { key: { regularExpression: 'or.*' }, value: { topics: ['orders'] } },
    { key: { regularExpression: '(' }, value: { topics: [] } },
    { type: 'consumer-group-metadata' },
  ]);
});

test('matches regular expressions only against topics that the client may describe', () => {
  const driver = driverWithTopics();
  const regex = { subscribedTopicNames: null, subscribedTopicRegex: '.*' };
  beat(driver, 'a', 0, regex, null, { mayDescribe: (topic) => topic === 'bills' });
  driver.pass(0);
  expect(beat(driver, 'a', 1).assignment).toEqual({ [BILLS]: [0, 1] });
});

test('limits the number of members', () => {
  const driver = new Driver({ consumerMaxSize: 1 });
  beat(driver, 'a', 0, { instanceId: 'one' });
  expect(beat(driver, 'b').errorCode).toBe(81);
  beat(driver, 'a', -2, { instanceId: 'one' });
  expect(beat(driver, 'b', 0, { instanceId: 'one' }).errorCode).toBe(0);
});

test('assigns and matches regular expressions again while the wall clock stands still, and stores its time', () => {
  const driver = driverWithTopics({ 'consumer.assignment.interval.ms': '1000' });
  driver.wallClockMs = 5_000;
  driver.topics = topicsOf();
  const { epoch } = beat(driver, 'a', 0, { subscribedTopicNames: [], subscribedTopicRegex: 'ord.*' });
  driver.pass(10_001);
  driver.topics = { ...twoTopics(), version: 2 };
  const before = beat(driver, 'a', epoch);
  driver.pass(1_000);
  expect(beat(driver, 'a', before.epoch).assignment).toEqual({ [ORDERS]: [0, 1, 2, 3] });
  expect(driver.written).toContainEqual(expect.objectContaining({ value: expect.objectContaining({ assignmentTimestamp: 5_000 }) }));
});
