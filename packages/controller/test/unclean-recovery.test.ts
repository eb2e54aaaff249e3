import { ConfigResourceType, RECOVERED, RECOVERING } from '@millrace/metadata';
import { expect, test } from 'vitest';
import { uncleanRecoveryFeature } from '../src/unclean-recovery.js';
import { Cluster, config } from './cluster.js';

/** `orders` has a replica on each broker, and min.insync.replicas=2. The brokers in `apache` do not report their logs. */
function clusterOf(ids: number[], { apache = [] as number[], controllerIds = [1] } = {}) {
  const cluster = new Cluster({ controllerIds }, new Map([['eligible.leader.replicas.version', 1]]));
  let run = 0;
  const register = (id: number) => {
    cluster.controller.advance({ type: 'sessionEnded', brokerId: id }, cluster.now);
    cluster.apply(cluster.register(id, { run: ++run, moreFeatures: apache.includes(id) ? [] : [uncleanRecoveryFeature] }));
  };
  for (const id of ids) {
    register(id);
    cluster.heartbeat(id);
  }
  cluster.apply(cluster.createTopic('orders', { assignments: [ids] }));
  cluster.apply({ records: [config(ConfigResourceType.TOPIC, 'orders', 'min.insync.replicas', '2')], events: [], response: null });
  const report = (brokerId: number, epoch: number, offset: number, more = {}) => {
    const topicId = cluster.controller.image.topicByName('orders')!.id;
    const { leaderEpoch } = cluster.partition('orders')!;
    cluster.heartbeat(brokerId);
    const reports = [{ topicId, partition: 0, leaderEpoch, end: { epoch, offset, isFit: true }, ...more }];
    cluster.controller.advance({ type: 'logEndsReported', brokerId, reports }, cluster.now);
    cluster.apply(cluster.controller.runDueTask(cluster.context));
    return cluster.partition('orders')!.leader;
  };
  return { cluster, register, report };
}

test.each([
  ['the longest log', [0, 200], [0, 100], 1],
  ['a later epoch before a longer log', [0, 200], [1, 100], 3],
  ['the preferred replica among equal logs', [0, 200], [0, 200], 1],
  ['a log that retention has emptied before a shorter one', [0, 99], [-1, 100], 3],
  ['a longer log before an emptied one', [0, 101], [-1, 100], 1],
  ['a shorter log before an emptied one that was not in sync', [-1, 200], [1, 100], 3],
])('elects %s when all running replicas have reported', (_what, first, third, leader) => {
  const { cluster, register, report } = clusterOf([1, 2, 3]);
  for (const id of [1, 2, 3]) register(id);
  expect(cluster.partition('orders')).toMatchObject({ leader: -1, isr: [], eligibleLeaderReplicas: [], lastKnownElr: [2, 3] });
  expect([report(3, ...third), report(2, 0, 50), report(1, ...first)]).toEqual([-1, -1, leader]);
  expect(cluster.partition('orders')).toMatchObject({ isr: [leader], leaderRecoveryState: RECOVERED });
  expect(cluster.controller.nextDeadline()).toBeGreaterThan(cluster.now);
});

test('prefers a fit replica among equal logs', () => {
  const { register, report } = clusterOf([1, 2]);
  for (const id of [1, 2]) register(id);
  report(1, 0, 9, { end: { epoch: 0, offset: 9, isFit: false } });
  expect(report(2, 0, 9)).toBe(2);
});

test('waits for a replica that was eligible last, and not for another one that is down', () => {
  const { cluster, register, report } = clusterOf([1, 2, 3]);
  for (const id of [1, 2, 3]) register(id);
  cluster.now += 60_000;
  expect([report(3, 0, 100), report(2, 0, 200)]).toEqual([-1, 2]);
});

test('also waits for a replica that was fenced while the leader was silent too', () => {
  const { cluster, register, report } = clusterOf([1, 2, 3]);
  cluster.now += 60_000;
  for (let count = 0; count < 3; count++) cluster.apply(cluster.controller.runDueTask(cluster.context));
  for (const id of [2, 3]) register(id);
  expect([report(3, 0, 100), report(2, 0, 100)]).toEqual([-1, -1]);
  register(1);
  expect(report(1, 0, 200)).toBe(1);
});

test('a preferred election does not forget a replica that was fenced while the leader was silent', () => {
  const { cluster } = clusterOf([1, 2, 3]);
  cluster.now += 60_000;
  cluster.apply(cluster.controller.runDueTask(cluster.context));
  expect(cluster.partition('orders')).toMatchObject({ isr: [2, 3], lastKnownElr: [1] });
  const { records } = cluster.controller.electLeaders({ electionType: 0, topicPartitions: null, timeoutMs: 1000 });
  expect(records).toEqual([]);
});

function reassign(cluster, replicas) {
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, replicas }] }];
  cluster.apply(cluster.controller.alterPartitionReassignments({ timeoutMs: 1000, topics }, cluster.context));
}

test.each([
  ['a cancelled reassignment', (cluster) => [[1, 2, 3, 5], null].forEach((replicas) => reassign(cluster, replicas)), [1]],
  ['an unregistered broker', (cluster) => cluster.apply(cluster.controller.unregisterBroker({ brokerId: 4 })), [1]],
  ['a clean shutdown', (cluster) => cluster.heartbeat(4, { wantShutDown: true }), [1, 4]],
  ['a broker that steps aside', (cluster) => cluster.heartbeat(4, { wantFence: true }), [1, 4]],
  [
    'a shutdown after a heartbeat of the leader',
    (cluster) => [2, 4].forEach((id) => cluster.heartbeat(id, { wantShutDown: id === 4 })),
    [],
  ],
])('only a sign of the leader makes it forget a crashed replica: %s', (_, change, lastKnownElr) => {
  const { cluster, register } = clusterOf([1, 2, 3, 4]);
  register(5);
  cluster.heartbeat(5);
  cluster.now += 60_000;
  cluster.apply(cluster.controller.runDueTask(cluster.context));
  const before = cluster.partition('orders');
  expect(before).toMatchObject({ leader: 2, isr: [2, 3, 4], lastKnownElr: [1] });
  change(cluster);
  expect(cluster.partition('orders').partitionEpoch).toBeGreaterThan(before.partitionEpoch);
  expect(cluster.partition('orders').lastKnownElr).toEqual(lastKnownElr);
});

test('ignores a report of an earlier leader epoch, and one of an earlier process', () => {
  const { register, report } = clusterOf([1, 2]);
  for (const id of [1, 2]) register(id);
  report(1, 0, 200, { leaderEpoch: 0 });
  expect(report(2, 0, 100)).toBe(-1);
  register(2);
  expect([report(1, 0, 200), report(2, 0, 100)]).toEqual([-1, 1]);
});

test('does not wait for a broker that was unregistered', () => {
  const { cluster, register, report } = clusterOf([1, 2]);
  for (const id of [1, 2]) register(id);
  cluster.apply(cluster.controller.unregisterBroker({ brokerId: 2 }));
  expect(report(1, 0, 100)).toBe(1);
});

test('a forced election takes the most complete log of the running replicas', () => {
  const { cluster, register, report } = clusterOf([1, 2, 3]);
  for (const id of [1, 2, 3]) register(id);
  expect([report(1, 0, 100), report(2, 0, 200)]).toEqual([-1, -1]);
  cluster.apply(cluster.controller.electLeaders({ electionType: 1, topicPartitions: null, timeoutMs: 1000 }));
  expect(cluster.partition('orders')).toMatchObject({ leader: 2, leaderRecoveryState: RECOVERING, lastKnownElr: [] });
});

test('an only replica leads again at once, and that election is clean', () => {
  const { cluster, register } = clusterOf([1]);
  register(1);
  cluster.heartbeat(1);
  expect(cluster.partition('orders')).toMatchObject({ leader: 1, isr: [1], leaderRecoveryState: RECOVERED, lastKnownElr: [] });
});

test('with a broker of Apache Kafka, the last leader is elected', () => {
  const { cluster, register } = clusterOf([1, 2, 3], { apache: [2] });
  for (const id of [1, 2, 3]) register(id);
  expect(cluster.partition('orders')).toMatchObject({ leader: -1, lastKnownElr: [3] });
  cluster.heartbeat(3);
  expect(cluster.partition('orders')).toMatchObject({ leader: 3, leaderRecoveryState: RECOVERING, lastKnownElr: [] });
});

test('with a controller of Apache Kafka in the quorum, the metadata name only the last leader, and the logs are still compared', () => {
  const { cluster, register, report } = clusterOf([1, 2, 3], { controllerIds: [1, 9] });
  for (const id of [1, 2, 3]) register(id);
  expect(cluster.partition('orders')).toMatchObject({ leader: -1, lastKnownElr: [3] });
  expect([report(3, 0, 100), report(1, 0, 150), report(2, 0, 200)]).toEqual([-1, -1, 2]);
  expect(cluster.partition('orders')!.lastKnownElr).toEqual([]);
});
