import { metadataRecord } from '@millrace/metadata';
import { DirectoryId, ErrorCode } from '@millrace/protocol/internal';
import { expect, test } from 'vitest';
import { Cluster, directoryOf } from './cluster.js';

const second = 'second'.padEnd(21, 'x') + 'A';

/** Broker 1 has two log directories, so it chooses where its replicas go. */
function cluster(): Cluster {
  const one = new Cluster();
  const { brokerEpoch = -1 } = one.apply(one.register(1, { logDirs: [directoryOf(1), second] })).response;
  one.heartbeat(1);
  expect(brokerEpoch).toBeGreaterThan(0);
  one.addBroker(2);
  one.apply(one.createTopic('orders', { assignments: [[1, 2]] }));
  return one;
}

const topicId = (one: Cluster): string => one.controller.image.topicByName('orders')?.id ?? '';

function assign(
  one: Cluster,
  id: string,
  change: { brokerEpoch?: number; topicId?: string; partitionIndex?: number; brokerId?: number } = {},
) {
  const { brokerId = 1, partitionIndex = 0 } = change;
  const brokerEpoch = change.brokerEpoch ?? one.controller.image.brokers.get(brokerId)?.epoch ?? -1;
  const topics = [{ topicId: change.topicId ?? topicId(one), partitions: [{ partitionIndex }] }];
  return one.controller.assignReplicasToDirs({ brokerId, brokerEpoch, directories: [{ id, topics }] });
}

const heartbeat = (one: Cluster, more: { offlineLogDirs?: string[]; cordonedLogDirs?: string[] }) =>
  one.apply(
    one.controller.brokerHeartbeat(
      {
        brokerId: 1,
        brokerEpoch: one.controller.image.brokers.get(1)?.epoch ?? -1,
        currentMetadataOffset: one.log.length,
        wantFence: false,
        wantShutDown: false,
        ...more,
      },
      one.context,
    ),
  );

test('AssignReplicasToDirs stores the log directory of a replica', () => {
  const one = cluster();
  expect(one.partition('orders')?.directories).toEqual([DirectoryId.UNASSIGNED, directoryOf(2)]);
  const { records, response } = one.apply(assign(one, second));
  expect(records).toEqual([
    metadataRecord('PartitionChangeRecord', 2, { partitionId: 0, topicId: topicId(one), directories: [second, directoryOf(2)] }),
  ]);
  expect(response).toEqual({
    throttleTimeMs: 0,
    errorCode: ErrorCode.NONE,
    directories: [{ id: second, topics: [{ topicId: topicId(one), partitions: [{ partitionIndex: 0, errorCode: ErrorCode.NONE }] }] }],
  });
  expect(assign(one, second).records).toEqual([]);
});

test('the leadership moves when the directory of the replica has failed', () => {
  const one = cluster();
  one.apply(assign(one, second));
  heartbeat(one, { offlineLogDirs: [directoryOf(1)] });
  expect(one.partition('orders')).toMatchObject({ leader: 1, isr: [1, 2] });
  heartbeat(one, { offlineLogDirs: [directoryOf(1), second] });
  expect(one.partition('orders')).toMatchObject({ leader: 2, isr: [2] });
});

test('the leadership moves when a replica is reported in a directory that has failed already', () => {
  const one = cluster();
  heartbeat(one, { offlineLogDirs: [second] });
  expect(one.partition('orders')).toMatchObject({ leader: 1 });
  one.apply(assign(one, second));
  expect(one.partition('orders')).toMatchObject({ leader: 2, isr: [2], directories: [second, directoryOf(2)] });
});

test('a leader cannot hand its partition over to a replica in a failed directory', () => {
  const one = cluster();
  one.apply(assign(one, second));
  heartbeat(one, { offlineLogDirs: [second] });
  const alter = (newIsr: number[]) => {
    const { leaderEpoch, partitionEpoch } = one.controller.image.topicByName('orders')!.partitions[0]!;
    const topics = [{ topicId: topicId(one), partitions: [{ partitionIndex: 0, leaderEpoch, partitionEpoch, newIsr }] }];
    return one.apply(one.controller.alterPartition({ brokerId: 2, brokerEpoch: one.controller.image.brokers.get(2)!.epoch, topics }));
  };
  // The replica had caught up just before its directory failed.
  alter([2, 1]);
  expect(alter([1]).response.topics[0]?.partitions[0]?.errorCode).toBe(ErrorCode.INELIGIBLE_REPLICA);
  expect(one.partition('orders')).toMatchObject({ leader: 2, isr: [2, 1] });
});

test('a replica in a failed directory is not elected', () => {
  const one = cluster();
  one.apply(assign(one, second));
  heartbeat(one, { offlineLogDirs: [second] });
  one.heartbeat(2, { wantFence: true });
  expect(one.partition('orders')).toMatchObject({ leader: -1, isr: [2] });
  const topicPartitions = [{ topic: 'orders', partitions: [0] }];
  const { response } = one.controller.electLeaders({ electionType: 1, topicPartitions });
  expect(response.replicaElectionResults[0]?.partitionResult[0]?.errorCode).toBe(ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE);
});

test('a broker that comes back does not lead in a directory that has failed meanwhile', () => {
  const one = cluster();
  one.apply(assign(one, second));
  for (const id of [2, 1]) one.heartbeat(id, { wantFence: true });
  expect(one.partition('orders')).toMatchObject({ leader: -1, isr: [1] });
  for (let beat = 0; beat < 2; beat++) heartbeat(one, { offlineLogDirs: [second] });
  expect(one.controller.image.brokers.get(1)?.fenced).toBe(false);
  expect(one.partition('orders')).toMatchObject({ leader: -1, isr: [1] });
});

test('refuses a stale broker, and reports errors by partition', () => {
  const one = cluster();
  one.apply(one.createTopic('payments', { assignments: [[2]] }));
  expect(assign(one, second, { brokerEpoch: 0 }).response.errorCode).toBe(ErrorCode.STALE_BROKER_EPOCH);
  const errorOf = (change: Parameters<typeof assign>[2]) =>
    assign(one, second, change).response.directories[0]?.topics[0]?.partitions[0]?.errorCode;
  expect(errorOf({ topicId: directoryOf(9) })).toBe(ErrorCode.UNKNOWN_TOPIC_ID);
  expect(errorOf({ partitionIndex: 4 })).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  expect(errorOf({ topicId: one.controller.image.topicByName('payments')?.id ?? '' })).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
});

test('a broker whose directories are all cordoned gets no new replicas', () => {
  const one = cluster();
  heartbeat(one, { cordonedLogDirs: [second] });
  expect(one.createTopic('one', { assignments: [[1]] }).response.topics[0]?.errorCode).toBe(ErrorCode.NONE);
  heartbeat(one, { cordonedLogDirs: [directoryOf(1), second] });
  expect(one.createTopic('two', { assignments: [[1]] }).response.topics[0]).toMatchObject({
    errorCode: ErrorCode.INVALID_REPLICA_ASSIGNMENT,
    errorMessage: expect.stringContaining('all its log directories are cordoned') as string,
  });
  const { response } = one.createTopic('three', { partitions: 1, replicationFactor: 2 });
  expect(response.topics[0]?.errorCode).toBe(ErrorCode.INVALID_REPLICATION_FACTOR);
});

test('a cordoned broker keeps its replica in a reassignment, and gets no other', () => {
  const one = cluster();
  one.apply(one.createTopic('both', { assignments: [[1], [2]] }));
  heartbeat(one, { cordonedLogDirs: [directoryOf(1), second] });
  const topics = [{ name: 'both', partitions: [0, 1].map((partitionIndex) => ({ partitionIndex, replicas: [1, 2] })) }];
  const { responses } = one.controller.alterPartitionReassignments({ timeoutMs: 0, topics }).response;
  expect(responses[0]!.partitions.map(({ errorCode }) => errorCode)).toEqual([ErrorCode.NONE, ErrorCode.INVALID_REPLICA_ASSIGNMENT]);
});

test('refuses AssignReplicasToDirs at a metadata.version without directories', () => {
  const one = cluster();
  const lowered = metadataRecord('FeatureLevelRecord', 0, { name: 'metadata.version', featureLevel: 15 });
  one.apply({ records: [lowered], events: [], response: null });
  expect(assign(one, second)).toMatchObject({ records: [], response: { errorCode: ErrorCode.UNSUPPORTED_VERSION } });
});

test.each([
  ['its old directory', directoryOf(1), 1],
  ['a replaced directory', second, -1],
])('the last leader of a partition returns after a crash with %s', (_, directory, leader) => {
  const one = new Cluster({}, new Map([['eligible.leader.replicas.version', 1]]));
  for (const id of [1, 2]) one.addBroker(id);
  one.apply(one.createTopic('orders', { assignments: [[1, 2]] }));
  for (const id of [2, 1]) one.heartbeat(id, { wantFence: true });
  one.now += 9001;
  one.apply(one.register(1, { run: 2, logDirs: [directory] }));
  one.apply(assign(one, directory));
  for (const id of [1, 2]) one.heartbeat(id);
  expect(one.partition('orders')?.leader).toBe(leader);
  one.heartbeat(1, { wantFence: true });
  one.apply(one.controller.electLeaders({ electionType: 1, topicPartitions: [{ topic: 'orders', partitions: [0] }] }));
  expect(one.partition('orders')).toMatchObject({ leader: 2, isr: [2] });
});
