import { metadataRecord } from '@millrace/metadata';
import { ErrorCode } from '@millrace/protocol';
import { describe, expect, test } from 'vitest';
import { Cluster, typesOf } from './cluster.js';

function cluster(): Cluster {
  const one = new Cluster();
  for (const id of [1, 2, 3]) one.addBroker(id);
  one.apply(one.createTopic('orders', { assignments: [[1, 2, 3]] }));
  return one;
}

interface Change {
  readonly isr?: readonly number[];
  readonly brokerId?: number;
  readonly leaderEpoch?: number;
  readonly partitionEpoch?: number;
  readonly leaderRecoveryState?: number;
  readonly replicaEpoch?: number;
}

function alter(on: Cluster, change: Change) {
  const { isr = [1, 2], brokerId = 1, leaderEpoch = 0, partitionEpoch = 0, leaderRecoveryState = 0, replicaEpoch = -1 } = change;
  const brokerEpoch = on.controller.image.brokers.get(brokerId)?.epoch ?? -1;
  const newIsrWithEpochs = isr.map((id) => ({ brokerId: id, brokerEpoch: replicaEpoch }));
  const topicId = on.controller.image.topicByName('orders')?.id ?? '';
  const partitions = [{ partitionIndex: 0, leaderEpoch, newIsrWithEpochs, leaderRecoveryState, partitionEpoch }];
  return on.controller.alterPartition({ brokerId, brokerEpoch, topics: [{ topicId, partitions }] });
}

test('a smaller in-sync set keeps the leader epoch and increments the partition epoch', () => {
  const one = cluster();
  const topicId = one.controller.image.topicByName('orders')?.id ?? '';
  const { records, response } = one.apply(alter(one, {}));
  expect(records).toEqual([metadataRecord('PartitionChangeRecord', 2, { partitionId: 0, topicId, isr: [1, 2] })]);
  expect(response.topics[0]?.partitions[0]).toEqual({
    partitionIndex: 0,
    errorCode: ErrorCode.NONE,
    leaderId: 1,
    leaderEpoch: 0,
    isr: [1, 2],
    leaderRecoveryState: 0,
    partitionEpoch: 1,
  });
  expect(alter(one, { partitionEpoch: 1 }).records).toEqual([]);
});

test('a leader that leaves the in-sync set to the other members gets a successor', () => {
  const one = cluster();
  const { response } = one.apply(alter(one, { isr: [2, 3] }));
  expect(response.topics[0]?.partitions[0]?.errorCode).toBe(ErrorCode.NEW_LEADER_ELECTED);
  expect(one.controller.image.topicByName('orders')?.partitions[0]).toMatchObject({ leader: 2, leaderEpoch: 1, isr: [2, 3] });
});

test.each<[Change, number]>([
  [{ leaderEpoch: 1 }, ErrorCode.NOT_CONTROLLER],
  [{ partitionEpoch: 1 }, ErrorCode.NOT_CONTROLLER],
  [{ leaderEpoch: -1 }, ErrorCode.FENCED_LEADER_EPOCH],
  [{ brokerId: 2 }, ErrorCode.INVALID_REQUEST],
  [{ partitionEpoch: -1 }, ErrorCode.INVALID_UPDATE_VERSION],
  [{ isr: [2] }, ErrorCode.INVALID_REQUEST],
  [{ isr: [1, 1] }, ErrorCode.INVALID_REQUEST],
  [{ isr: [1, 9] }, ErrorCode.INVALID_REQUEST],
  [{ isr: [1], leaderRecoveryState: 1 }, ErrorCode.INVALID_REQUEST],
  [{ replicaEpoch: 0 }, ErrorCode.INELIGIBLE_REPLICA],
])('refuses %j with error %i', (change, errorCode) => {
  const { records, response } = alter(cluster(), change);
  expect([records, response.topics[0]?.partitions[0]?.errorCode]).toEqual([[], errorCode]);
});

test('refuses a fenced broker as in-sync replica, and a request of a stale broker', () => {
  const one = cluster();
  one.heartbeat(2, { wantFence: true });
  expect(alter(one, { partitionEpoch: 1 }).response.topics[0]?.partitions[0]?.errorCode).toBe(ErrorCode.INELIGIBLE_REPLICA);
  expect(one.controller.alterPartition({ brokerId: 1, brokerEpoch: 0, topics: [] }).response.errorCode).toBe(ErrorCode.STALE_BROKER_EPOCH);
});

test('a leader reports that it has recovered from an unclean election', () => {
  const one = new Cluster({}, new Map([['eligible.leader.replicas.version', 1]]));
  one.addBroker(1);
  one.apply(one.createTopic('orders'));
  one.now += 9001;
  one.apply(one.register(1, { run: 2 }));
  one.heartbeat(1);
  const before = one.partition('orders');
  expect(before?.leaderRecoveryState).toBe(1);
  const { leaderEpoch = 0, partitionEpoch = 0 } = before ?? {};
  one.apply(alter(one, { isr: [1], leaderEpoch, partitionEpoch }));
  expect(one.partition('orders')).toMatchObject({ leaderRecoveryState: 0, leaderEpoch, partitionEpoch: partitionEpoch + 1 });
});

test('refuses a broker that is shutting down as in-sync replica', () => {
  const one = cluster();
  one.apply(one.createTopic('other', { assignments: [[2, 1]] }));
  one.heartbeat(2, { wantShutDown: true });
  expect(one.controller.image.brokers.get(2)).toMatchObject({ fenced: false, inControlledShutdown: true });
  expect(alter(one, { partitionEpoch: 1 }).response.topics[0]?.partitions[0]?.errorCode).toBe(ErrorCode.INELIGIBLE_REPLICA);
});

test('refuses an unknown topic ID and an unknown partition', () => {
  const { controller } = cluster();
  const topics = [controller.image.topicByName('orders')!.id, 'x'.repeat(21) + 'A'].map((topicId) => ({
    topicId,
    partitions: [{ partitionIndex: 1, leaderEpoch: 0, newIsrWithEpochs: [], partitionEpoch: 0 }],
  }));
  const { response } = controller.alterPartition({ brokerId: 1, brokerEpoch: controller.image.brokers.get(1)!.epoch, topics });
  const errorCodes = response.topics.map(({ partitions }) => partitions[0]?.errorCode);
  expect(errorCodes).toEqual([ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.UNKNOWN_TOPIC_ID]);
});

describe('eligible leader replicas', () => {
  function withElr(minIsr: number): Cluster {
    const one = new Cluster({}, new Map([['eligible.leader.replicas.version', 1]]));
    for (const id of [1, 2, 3]) one.addBroker(id);
    one.apply(one.createTopic('orders', { assignments: [[1, 2, 3]], configs: { 'min.insync.replicas': String(minIsr) } }));
    return one;
  }

  function setIsr(one: Cluster, isr: number[]): readonly number[] {
    const { leaderEpoch, partitionEpoch } = one.partition('orders')!;
    one.apply(alter(one, { isr, leaderEpoch, partitionEpoch }));
    return one.partition('orders')!.eligibleLeaderReplicas;
  }

  test('are those that left the in-sync set below min.insync.replicas, until it is large enough again', () => {
    const one = withElr(2);
    expect([[1, 2], [1], [1, 3]].map((isr) => setIsr(one, isr))).toEqual([[], [2], []]);
  });

  test('count a min.insync.replicas of at most all replicas', () => {
    const one = withElr(5);
    expect([[1], [1, 3], [1, 2, 3]].map((isr) => setIsr(one, isr))).toEqual([[2, 3], [2], []]);
  });

  test('lead without an unclean election when no replica is in sync, unless they may have lost records', () => {
    const one = withElr(3);
    for (const id of [3, 2, 1]) one.heartbeat(id, { wantFence: true });
    expect(one.partition('orders')).toMatchObject({ leader: -1, isr: [], eligibleLeaderReplicas: [3, 2, 1], lastKnownElr: [1] });
    one.now += 9001;
    one.addBroker(3, { run: 2 });
    expect(one.partition('orders')).toMatchObject({ leader: -1, eligibleLeaderReplicas: [2, 1] });
    one.heartbeat(2);
    expect(one.partition('orders')).toMatchObject({ leader: 2, isr: [2], eligibleLeaderReplicas: [1], leaderRecoveryState: 0 });
  });

  test('end with their topic', () => {
    const one = withElr(2);
    setIsr(one, [1]);
    one.apply(one.controller.deleteTopics({ topicNames: ['orders'], timeoutMs: 1000 }));
    one.now += 9001;
    expect(typesOf(one.register(2, { run: 2 }).records)).toEqual(['RegisterBrokerRecord']);
  });
});
