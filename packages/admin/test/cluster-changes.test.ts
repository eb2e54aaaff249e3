import { resultsOf } from '../src/internal.js';
import { FakeBroker } from '@millrace/network-client/fake-broker';
import { Simulation } from '@millrace/platform/simulated';
import { ErrorCode } from '@millrace/protocol';
import { addRaftVoterApi } from '@millrace/protocol/messages/add-raft-voter';
import { alterPartitionReassignmentsApi } from '@millrace/protocol/messages/alter-partition-reassignments';
import { alterReplicaLogDirsApi } from '@millrace/protocol/messages/alter-replica-log-dirs';
import { describeQuorumApi } from '@millrace/protocol/messages/describe-quorum';
import { electLeadersApi } from '@millrace/protocol/messages/elect-leaders';
import { listPartitionReassignmentsApi } from '@millrace/protocol/messages/list-partition-reassignments';
import { removeRaftVoterApi } from '@millrace/protocol/messages/remove-raft-voter';
import { unregisterBrokerApi } from '@millrace/protocol/messages/unregister-broker';
import { expect, test } from 'vitest';
import { Admin } from '../src/index.js';

const DIRECTORY_ID = 'BBBBBBBBBBBBBBBBBBBBBA';
const common = { throttleTimeMs: 0, errorCode: 0, errorMessage: null };

function world() {
  const simulation = new Simulation(1);
  const broker = new FakeBroker(simulation.node('broker').platform, 'broker');
  const admin = new Admin({ bootstrapServers: 'broker:9092', platform: simulation.node('client').platform, defaultApiTimeoutMs: 5_000 });
  return { simulation, broker, admin, complete: <T>(call: () => Promise<T>) => simulation.complete(broker.listen().then(call)) };
}

test('electLeaders returns a result for each partition', async () => {
  const { broker, admin, complete } = world();
  broker.handle(electLeadersApi, ({ electionType, topicPartitions, timeoutMs }) => {
    expect({ electionType, topicPartitions, timeoutMs }).toEqual({
      electionType: 1,
      topicPartitions: [{ topic: 't', partitions: [0, 1] }],
      timeoutMs: 30_000,
    });
    const partitionResult = [
      { partitionId: 0, errorCode: 0, errorMessage: null },
      { partitionId: 1, errorCode: ErrorCode.ELECTION_NOT_NEEDED, errorMessage: 'Leader election not needed' },
    ];
    return { throttleTimeMs: 0, errorCode: 0, replicaElectionResults: [{ topic: 't', partitionResult }] };
  });
  const partitions = [0, 1].map((partition) => ({ topic: 't', partition }));
  expect(await complete(() => admin.electLeaders('unclean', partitions))).toMatchObject([
    { topic: 't', partition: 0, error: null },
    { topic: 't', partition: 1, error: { name: 'ELECTION_NOT_NEEDED', message: 'unclean election for t-1: Leader election not needed' } },
  ]);
});

test('electLeaders refuses an unclean election on a broker that would hold a preferred one', async () => {
  const { broker, admin, complete } = world();
  broker.maxVersions.set(electLeadersApi.key, 0);
  broker.handle(electLeadersApi, () => ({ throttleTimeMs: 0, replicaElectionResults: [] }));
  await complete(async () => {
    await expect(admin.electLeaders('unclean', null)).rejects.toThrow('this broker supports only preferred elections');
    expect(await admin.electLeaders('preferred', null)).toEqual([]);
  });
});

test('alterPartitionReassignments starts and cancels reassignments, also when the controller moves', async () => {
  const { broker, admin, complete } = world();
  let calls = 0;
  broker.handle(alterPartitionReassignmentsApi, ({ topics, allowReplicationFactorChange }) => {
    if (++calls === 1) return { ...common, errorCode: ErrorCode.NOT_CONTROLLER, responses: [] };
    expect(allowReplicationFactorChange).toBe(false);
    expect(topics).toEqual([
      {
        name: 't',
        partitions: [
          { partitionIndex: 0, replicas: [1, 2] },
          { partitionIndex: 1, replicas: null },
        ],
      },
    ]);
    const partitions = [
      { partitionIndex: 0, errorCode: 0, errorMessage: null },
      { partitionIndex: 1, errorCode: ErrorCode.NO_REASSIGNMENT_IN_PROGRESS, errorMessage: null },
    ];
    return { ...common, responses: [{ name: 't', partitions }] };
  });
  const results = await complete(() =>
    resultsOf(
      admin.alterPartitionReassignments(
        [
          { topic: 't', partition: 0, replicas: [1, 2] },
          { topic: 't', partition: 1, replicas: null },
        ],
        { allowReplicationFactorChange: false },
      ),
    ),
  );
  expect(results).toMatchObject([{ error: null }, { topic: 't', partition: 1, error: { name: 'NO_REASSIGNMENT_IN_PROGRESS' } }]);
});

test('listPartitionReassignments returns all reassignments, or those of some partitions', async () => {
  const { broker, admin, complete } = world();
  const ongoing = { partitionIndex: 0, replicas: [1, 2, 3], addingReplicas: [3], removingReplicas: [1] };
  const asked: unknown[] = [];
  broker.handle(listPartitionReassignmentsApi, ({ topics }) => {
    asked.push(topics);
    return { ...common, topics: [{ name: 't', partitions: [ongoing] }] };
  });
  await complete(async () => {
    expect(await admin.listPartitionReassignments()).toEqual([
      { topic: 't', partition: 0, replicas: [1, 2, 3], addingReplicas: [3], removingReplicas: [1] },
    ]);
    await admin.listPartitionReassignments([{ topic: 't', partition: 0 }]);
  });
  expect(asked).toEqual([null, [{ name: 't', partitionIndexes: [0] }]]);
});

test('alterReplicaLogDirs sends to each broker its own replicas, and reports a broker that does not exist', async () => {
  const { broker, admin, complete } = world();
  broker.handle(alterReplicaLogDirsApi, ({ dirs }) => {
    expect(dirs).toEqual([
      { path: '/a', topics: [{ name: 't', partitions: [0] }] },
      { path: '/b', topics: [{ name: 't', partitions: [1] }] },
    ]);
    const partitions = [
      { partitionIndex: 0, errorCode: 0 },
      { partitionIndex: 1, errorCode: ErrorCode.LOG_DIR_NOT_FOUND },
    ];
    return { throttleTimeMs: 0, results: [{ topicName: 't', partitions }] };
  });
  const results = await complete(() =>
    resultsOf(
      admin.alterReplicaLogDirs([
        { topic: 't', partition: 0, nodeId: 1, path: '/a' },
        { topic: 't', partition: 0, nodeId: 9, path: '/a' },
        { topic: 't', partition: 1, nodeId: 1, path: '/b' },
      ]),
    ),
  );
  expect(results.map(({ nodeId, error }) => [nodeId, error?.name ?? null])).toEqual([
    [1, null],
    [9, 'BROKER_NOT_AVAILABLE'],
    [1, 'LOG_DIR_NOT_FOUND'],
  ]);
});

test('addRaftVoter and removeRaftVoter name the voter in their errors', async () => {
  const { broker, admin, complete } = world();
  const endpoints = [{ name: 'CONTROLLER', host: 'c4', port: 9093 }];
  broker.handle(addRaftVoterApi, ({ voterId, voterDirectoryId, listeners, clusterId }) => {
    expect({ voterId, voterDirectoryId, listeners, clusterId }).toMatchObject({
      voterId: 4,
      voterDirectoryId: DIRECTORY_ID,
      listeners: endpoints,
      clusterId: 'c',
    });
    return common;
  });
  broker.handle(removeRaftVoterApi, () => ({ ...common, errorCode: ErrorCode.VOTER_NOT_FOUND, errorMessage: 'no such voter' }));
  await complete(async () => {
    await admin.addRaftVoter(4, DIRECTORY_ID, endpoints, { clusterId: 'c' });
    await expect(admin.removeRaftVoter(4, DIRECTORY_ID)).rejects.toThrow('removing voter 4: no such voter');
  });
});

test('unregisterBroker rejects for an unknown broker', async () => {
  const { broker, admin, complete } = world();
  broker.handle(unregisterBrokerApi, ({ brokerId }) => ({ ...common, errorCode: brokerId === 7 ? 0 : ErrorCode.BROKER_ID_NOT_REGISTERED }));
  await complete(async () => {
    await admin.unregisterBroker(7);
    await expect(admin.unregisterBroker(8)).rejects.toMatchObject({ name: 'BROKER_ID_NOT_REGISTERED' });
  });
});

test('describeMetadataQuorum tries again while the quorum has no leader', async () => {
  const { broker, admin, complete } = world();
  let calls = 0;
  broker.handle(describeQuorumApi, () => {
    const errorCode = ++calls === 1 ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.NONE;
    const partition = { partitionIndex: 0, errorCode, errorMessage: null, leaderId: 3, leaderEpoch: 4, highWatermark: 5 };
    const topics = [{ topicName: '__cluster_metadata', partitions: [{ ...partition, currentVoters: [], observers: [] }] }];
    return { errorCode: 0, errorMessage: null, topics, nodes: [] };
  });
  expect(await complete(() => admin.describeMetadataQuorum())).toMatchObject({ leaderId: 3, leaderEpoch: 4, highWatermark: 5 });
  expect(calls).toBe(2);
});
