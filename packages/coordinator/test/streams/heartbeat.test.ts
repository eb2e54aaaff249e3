import { expect, test } from 'vitest';
import { Driver, topicsOf } from '../driver.js';
import { commit, fetchOf, GROUP, join } from '../requests.js';
import { beat, countOrders, describeGroup, send, topologyOf } from './requests.js';

const ORDERS = { id: 'AAAAAAAAAAAAAAAAAAAAAQ', name: 'orders', partitionCount: 4 };
const counts = { id: 'AAAAAAAAAAAAAAAAAAAAAg', name: 'counts', partitionCount: 4 };

const withoutDelays = { 'streams.assignment.interval.ms': '0', 'streams.initial.rebalance.delay.ms': '0' };

function driverWithTopics(settings: Record<string, string> = {}, config: ConstructorParameters<typeof Driver>[0] = {}): Driver {
  const driver = new Driver(config);
  driver.topics = topicsOf(ORDERS, counts);
  driver.settings = { ...withoutDelays, ...settings };
  return driver;
}

const all = ['0_0', '0_1', '0_2', '0_3'];
const manyTopics = Array.from({ length: 5_000 }, () => 'orders');

/** The types of the written records. */
function written(driver: Driver): string[] {
  return driver.written.map(
    ({ type, value }: { type: string; value?: unknown }) => type.replace('streams-group-', '') + (value === null ? ' deleted' : ''),
  );
}

test('the first member brings the topology and gets every task', () => {
  const driver = driverWithTopics();
  expect(send(driver, 'a')).toEqual({
    topicsToCreate: [],
    response: {
      throttleTimeMs: 0,
      errorCode: 0,
      memberId: 'a',
      memberEpoch: 2,
      heartbeatIntervalMs: 5_000,
      acceptableRecoveryLagLegacy: 0,
      acceptableRecoveryLag: 10_000,
      taskOffsetIntervalMs: 60_000,
      status: [],
      activeTasks: [{ subtopologyId: '0', partitions: [0, 1, 2, 3] }],
      standbyTasks: [],
      warmupTasks: [],
      endpointInformationEpoch: 0,
      partitionsByUserEndpoint: null,
    },
  });
  const tasks = [{ subtopologyId: '0', partitions: [0, 1, 2, 3] }];
  expect(driver.written).toMatchObject([
    {
      type: 'streams-group-member-metadata',
      key: { groupId: GROUP, memberId: 'a' },
      value: { topologyEpoch: 0, processId: 'process-of-a', rebalanceTimeoutMs: 60_000, clientHost: '/127.0.0.1', userEndpoint: null },
    },
    { type: 'streams-group-topology', value: { epoch: 0, subtopologies: [{ subtopologyId: '0', sourceTopics: ['orders'] }] } },
    {
      type: 'streams-group-metadata',
      value: { epoch: 2, validatedTopologyEpoch: 0, lastAssignmentConfigs: [{ key: 'num.standby.replicas', value: '0' }] },
    },
    {
      type: 'streams-group-target-assignment-member',
      key: { memberId: 'a' },
      value: { activeTasks: tasks, standbyTasks: [], warmupTasks: [] },
    },
    { type: 'streams-group-target-assignment-metadata', value: { assignmentEpoch: 2, assignmentTimestamp: driver.now } },
    {
      type: 'streams-group-current-member-assignment',
      value: { memberEpoch: 2, previousMemberEpoch: 0, state: 1, activeTasks: [{ ...tasks[0], assignmentEpochs: [2, 2, 2, 2] }] },
    },
  ]);
  expect(beat(driver, 'a', 2)).toEqual({ errorCode: 0, epoch: 2, tasks: null, status: [] });
  expect(driver.written).toEqual([]);
});

test('a task changes its owner only after the old one has stopped it', () => {
  const driver = driverWithTopics();
  beat(driver, 'a');
  expect(beat(driver, 'b')).toMatchObject({ epoch: 3, tasks: {} });
  expect(beat(driver, 'a', 2)).toMatchObject({ epoch: 2, tasks: { active: ['0_0', '0_1'] } });
  expect(describeGroup(driver)).toMatchObject({ groupState: 'Reconciling', groupEpoch: 3, assignmentEpoch: 3 });
  expect(beat(driver, 'b', 3).tasks).toBeNull();
  expect(beat(driver, 'a', 2, {}, { active: ['0_0', '0_1'] })).toMatchObject({ epoch: 3, tasks: null });
  expect(beat(driver, 'b', 3)).toMatchObject({ epoch: 3, tasks: { active: ['0_2', '0_3'] } });
  expect(describeGroup(driver).groupState).toBe('Stable');
});

test('repeats the tasks for a client that missed a response', () => {
  const driver = driverWithTopics();
  beat(driver, 'a');
  beat(driver, 'b');
  beat(driver, 'a', 2);
  beat(driver, 'a', 2, {}, { active: ['0_0', '0_1'] });
  beat(driver, 'b', 3);
  expect(beat(driver, 'b', 3, {}, {})).toMatchObject({ errorCode: 0, epoch: 3, tasks: { active: ['0_2', '0_3'] } });
  expect(beat(driver, 'b', 3, {}, { active: ['0_2', '0_3'] }).tasks).toBeNull();
});

test('a new group waits for more members before its first assignment', () => {
  const driver = driverWithTopics({ 'streams.initial.rebalance.delay.ms': '3000' });
  expect(beat(driver, 'a')).toEqual({ errorCode: 0, epoch: 1, tasks: {}, status: [5] });
  driver.pass(2_999);
  expect(beat(driver, 'b')).toEqual({ errorCode: 0, epoch: 1, tasks: {}, status: [5] });
  expect(describeGroup(driver).groupState).toBe('Assigning');
  driver.pass(1);
  expect(written(driver)).toEqual(['target-assignment-member', 'target-assignment-member', 'target-assignment-metadata']);
  expect(beat(driver, 'a', 1)).toMatchObject({ epoch: 3, tasks: { active: ['0_0', '0_2'] }, status: [] });
  expect(beat(driver, 'b', 1)).toMatchObject({ epoch: 3, tasks: { active: ['0_1', '0_3'] } });
});

test('assigns at most once per interval', () => {
  const driver = driverWithTopics({ 'streams.assignment.interval.ms': '1000' });
  beat(driver, 'a');
  driver.pass(999);
  expect(beat(driver, 'b')).toEqual({ errorCode: 0, epoch: 2, tasks: {}, status: [5] });
  driver.pass(1);
  expect(beat(driver, 'a', 2).tasks).toEqual({ active: ['0_0', '0_1'] });
});

test('has no tasks until all topics exist, and says which to create', () => {
  const driver = driverWithTopics();
  driver.topics = topicsOf();
  const { response } = send(driver, 'a', 0, { topology: countOrders });
  expect(response.status).toEqual([{ statusCode: 1, statusDetail: 'Source topics orders are missing.' }]);
  expect(describeGroup(driver).groupState).toBe('NotReady');
  driver.topics = topicsOf(ORDERS);
  const later = send(driver, 'a', 2);
  expect(later.response.status).toEqual([{ statusCode: 3, statusDetail: 'Internal topics are missing: counts' }]);
  expect(later.topicsToCreate).toEqual([{ name: 'counts', numPartitions: 4, replicationFactor: -1, assignments: [], configs: [] }]);
  expect(beat(driver, 'a', 3)).toEqual({ errorCode: 0, epoch: 3, tasks: null, status: [3] });
  expect(driver.written).toEqual([]);
  driver.topics = topicsOf(ORDERS, { ...counts, partitionCount: 3 });
  expect(beat(driver, 'a', 3).status).toEqual([2]);
  driver.topics = topicsOf(ORDERS, counts);
  expect(beat(driver, 'a', 4)).toEqual({ errorCode: 0, epoch: 5, tasks: { active: all }, status: [] });
});

test('keeps copies of the state on other processes, and uses them when a member leaves', () => {
  const driver = driverWithTopics({ 'streams.num.standby.replicas': '1' });
  beat(driver, 'a', 0, { topology: countOrders });
  beat(driver, 'b', 0, { topology: countOrders });
  beat(driver, 'a', 2);
  expect(beat(driver, 'a', 2, {}, { active: ['0_0', '0_1'] }).tasks).toEqual({ active: ['0_0', '0_1'], standby: ['0_2', '0_3'] });
  expect(beat(driver, 'b', 3).tasks).toEqual({ active: ['0_2', '0_3'], standby: ['0_0', '0_1'] });
  expect(beat(driver, 'a', -1)).toMatchObject({ errorCode: 0, epoch: -1 });
  expect(beat(driver, 'b', 3).tasks).toEqual({ active: all });
});

test('another number of copies gives the group another assignment', () => {
  const driver = driverWithTopics();
  beat(driver, 'a');
  driver.settings = { ...withoutDelays, 'streams.num.standby.replicas': '2' };
  expect(beat(driver, 'a', 2).epoch).toBe(3);
  expect(beat(driver, 'a', 3).epoch).toBe(3);
});

test('a member that does not give up its tasks in time is removed', () => {
  const driver = driverWithTopics({ 'streams.session.timeout.ms': '60000' });
  beat(driver, 'a', 0, { rebalanceTimeoutMs: 50_000 });
  beat(driver, 'b');
  beat(driver, 'a', 2);
  driver.pass(49_999);
  expect(beat(driver, 'a', 2).errorCode).toBe(0);
  beat(driver, 'b', 3);
  driver.pass(1);
  expect(beat(driver, 'a', 2).errorCode).toBe(25);
  expect(beat(driver, 'b', 3).tasks).toEqual({ active: all });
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

test('continues after the partition has moved, also with a topology that came in another order', () => {
  const driver = driverWithTopics();
  const [first, second] = [
    { id: '0', sources: ['orders'] },
    { id: '1', sources: ['counts'] },
  ];
  beat(driver, 'a', 0, { topology: topologyOf(first, second) });
  driver.failOver();
  expect(beat(driver, 'a', 2)).toEqual({ errorCode: 0, epoch: 2, tasks: null, status: [] });
  expect(driver.written).toEqual([]);
  expect(beat(driver, 'b', 0, { topology: topologyOf(second, first) }).errorCode).toBe(0);
});

test.each([
  ['a newer epoch', 'a', 3, {}, 110],
  ['an older epoch', 'a', 1, {}, 110],
  ['an unknown member', 'z', 2, {}, 25],
  ['an invalid epoch', 'a', -3, {}, 42],
  ['an empty member ID', '', 2, {}, 42],
  ['a join without a topology', 'b', 0, { topology: null }, 42],
  ['a join without a rebalance timeout', 'b', 0, { rebalanceTimeoutMs: -1 }, 42],
  ['another topology', 'b', 0, { topology: countOrders }, 42],
  ['a topology without source topics', 'b', 0, { groupId: 'new', topology: topologyOf({ id: '0' }) }, 130],
  ['a topology that is too large', 'b', 0, { groupId: 'new', topology: topologyOf({ id: '0', sources: manyTopics }) }, 130],
  ['a task that does not exist', 'a', 2, {}, 42],
  ['an unknown group', 'a', 2, { groupId: 'none' }, 69],
])('refuses %s', (name, memberId, epoch, fields, errorCode) => {
  const driver = driverWithTopics();
  beat(driver, 'a');
  const owned = name === 'a task that does not exist' ? { active: ['0_4'] } : null;
  expect(beat(driver, memberId, epoch, fields, owned).errorCode).toBe(errorCode);
  expect(driver.written).toEqual([]);
});

test('a member with an older topology is told so', () => {
  const driver = driverWithTopics();
  beat(driver, 'a', 0, { topology: { ...topologyOf({ id: '0', sources: ['orders'] }), epoch: 1 } });
  expect(beat(driver, 'b').status).toEqual([0]);
});

test('a static member returns to its tasks, and its old ID is fenced', () => {
  const driver = driverWithTopics();
  const one = { instanceId: 'one', processId: 'one' };
  beat(driver, 'a', 0, one);
  beat(driver, 'b', 0, { instanceId: 'two' });
  expect(beat(driver, 'c', 0, one).errorCode).toBe(111);
  expect(beat(driver, 'a', -2, { instanceId: 'one' })).toMatchObject({ errorCode: 0, epoch: -2 });
  expect(beat(driver, 'c', 0, one)).toMatchObject({ errorCode: 0, epoch: 3, tasks: { active: ['0_0', '0_1'] } });
  expect(beat(driver, 'a', 3, { instanceId: 'one' }).errorCode).toBe(82);
  expect(describeGroup(driver)).toMatchObject({ groupEpoch: 3 });
});

test('limits the number of members', () => {
  const driver = driverWithTopics({}, { streamsMaxSize: 1 });
  beat(driver, 'a');
  expect(beat(driver, 'b').errorCode).toBe(81);
  expect(beat(driver, 'a').errorCode).toBe(0);
});

test('one member can stop the whole application', () => {
  const driver = driverWithTopics();
  beat(driver, 'a');
  beat(driver, 'b');
  beat(driver, 'a', -1, { shutdownApplication: true });
  expect(beat(driver, 'b', 3).status).toEqual([4]);
  beat(driver, 'b', -1);
  expect(beat(driver, 'b').status).toEqual([]);
});

test('a client without the tags for standby tasks is told so', () => {
  const driver = driverWithTopics({ 'streams.rack.aware.assignment.tags': 'zone,cluster' });
  expect(beat(driver, 'a').status).toEqual([6]);
  const clientTags = ['cluster', 'zone'].map((key) => ({ key, value: 'x', unknownTags: undefined }));
  expect(beat(driver, 'b', 0, { clientTags }).status).toEqual([]);
});

test('tells members where each partition can be queried', () => {
  const driver = driverWithTopics();
  const userEndpoint = { host: 'a.example', port: 80, unknownTags: undefined };
  const partitions = {
    userEndpoint: { host: 'a.example', port: 80 },
    activePartitions: [{ topic: 'orders', partitions: [0, 1, 2, 3] }],
    standbyPartitions: [],
  };
  const joined = send(driver, 'a', 0, { userEndpoint }).response;
  expect(joined).toMatchObject({ endpointInformationEpoch: 1, partitionsByUserEndpoint: [partitions] });
  expect(send(driver, 'b').response).toMatchObject({ endpointInformationEpoch: 1, partitionsByUserEndpoint: [partitions] });
  expect(send(driver, 'b', 3, { endpointInformationEpoch: 1 }).response.partitionsByUserEndpoint).toBeNull();
});

test('describes members with their tasks and offsets, and topics with the partitions that were decided', () => {
  const driver = driverWithTopics();
  const offset = { subtopologyId: '0', partition: 1, offset: 5, unknownTags: undefined };
  beat(driver, 'a', 0, { topology: countOrders, taskOffsets: [offset], taskEndOffsets: [{ ...offset, offset: 9 }] });
  const tasks = { activeTasks: [{ subtopologyId: '0', partitions: [0, 1, 2, 3] }], standbyTasks: [], warmupTasks: [] };
  expect(describeGroup(driver)).toMatchObject({
    errorCode: 0,
    groupState: 'Stable',
    assignorName: 'sticky',
    topology: {
      epoch: 0,
      subtopologies: [{ subtopologyId: '0', sourceTopics: ['orders'], stateChangelogTopics: [{ name: 'counts', partitions: 4 }] }],
    },
    members: [
      {
        memberId: 'a',
        processId: 'process-of-a',
        assignment: tasks,
        targetAssignment: tasks,
        taskOffsets: [{ subtopologyId: '0', partition: 1, offset: 5 }],
        taskEndOffsets: [{ subtopologyId: '0', partition: 1, offset: 9 }],
      },
    ],
  });
  expect(describeGroup(driver, 'none')).toMatchObject({ errorCode: 69, errorMessage: 'Group none not found.' });
});

test('members commit the offsets of their tasks, also with the epoch in which they got them', () => {
  const driver = driverWithTopics();
  beat(driver, 'a');
  const send = (memberId: string, generationIdOrMemberEpoch: number, apiVersion = 9, topic = 'orders') => {
    const request = commit({ [topic]: { 0: 1 } }, { memberId, generationIdOrMemberEpoch });
    const token = driver.request((coordinator, context) => coordinator.offsetCommit(request, context), { apiVersion });
    return driver.response<{ topics: { partitions: { errorCode: number }[] }[] }>(token).topics[0]!.partitions[0]!.errorCode;
  };
  expect([send('a', 2), send('a', 3), send('a', 1), send('z', 2), send('', -1), send('a', 2, 8)]).toEqual([0, 113, 113, 25, 25, 35]);
  beat(driver, 'b');
  beat(driver, 'a', 2);
  beat(driver, 'a', 2, {}, { active: ['0_0', '0_1'] });
  expect([send('a', 2), send('b', 2), send('a', 2, 9, 'counts')]).toEqual([0, 113, 113]);
  const fetched = driver.request((coordinator, context) => coordinator.offsetFetch(fetchOf({ orders: [0] }), context));
  expect(driver.response(fetched)).toMatchObject({ groups: [{ errorCode: 0, topics: [{ partitions: [{ committedOffset: 1 }] }] }] });
});

test('keeps the offsets of its source topics while it has members, and is deleted with the last offset', () => {
  const driver = driverWithTopics({}, { offsetsRetentionMs: 1_000 });
  driver.request((coordinator, context) => coordinator.offsetCommit(commit({ orders: { 0: 1 } }), context));
  beat(driver, 'a');
  expect(written(driver)[0]).toBe('group-metadata deleted');
  driver.pass(1_000);
  driver.apply(driver.coordinator.expireOffsets(driver.now));
  expect(driver.written).toEqual([]);
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0 }] }];
  const deletion = driver.request((coordinator, context) => coordinator.offsetDelete({ groupId: GROUP, topics }, context));
  expect(driver.response(deletion)).toMatchObject({ errorCode: 0, topics: [{ partitions: [{ errorCode: 86 }] }] });
  beat(driver, 'a', -1);
  driver.apply(driver.coordinator.expireOffsets(driver.now));
  expect(written(driver)).toEqual(['offset-commit deleted', 'target-assignment-metadata deleted', 'metadata deleted', 'topology deleted']);
  expect(describeGroup(driver).errorCode).toBe(69);
});

test('an empty streams group can become a classic group, and a classic group with members stays one', () => {
  const driver = driverWithTopics();
  beat(driver, 'a');
  const joinClassic = (memberId = '') =>
    driver.response(driver.request((coordinator, context) => coordinator.joinGroup(join({ memberId }), context)));
  expect(joinClassic()).toMatchObject({ errorCode: 23 });
  beat(driver, 'a', -1);
  expect(joinClassic()).toMatchObject({ errorCode: 79 });
  expect(written(driver)).toEqual(['target-assignment-metadata deleted', 'metadata deleted', 'topology deleted', 'group-metadata']);
  driver.request((coordinator, context) => coordinator.joinGroup(join({ memberId: '', groupInstanceId: 'one' }), context));
  expect(beat(driver, 'a').errorCode).toBe(69);
});

test('ends the initial delay and the interval while the wall clock stands still', () => {
  const driver = driverWithTopics({ 'streams.assignment.interval.ms': '1000', 'streams.initial.rebalance.delay.ms': '3000' });
  driver.wallClockMs = 5_000;
  const { epoch } = beat(driver, 'a');
  driver.pass(3_000);
  const assigned = beat(driver, 'a', epoch);
  expect(assigned.tasks).toEqual({ active: all });
  expect(beat(driver, 'b').status).toEqual([5]);
  driver.pass(1_000);
  expect(beat(driver, 'a', assigned.epoch).tasks.active).toHaveLength(2);
});
