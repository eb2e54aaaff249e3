import { api } from '@millrace/network-client';
import { FakeBroker } from '@millrace/network-client/fake-broker';
import type { Platform } from '@millrace/platform';
import { Simulation } from '@millrace/platform/simulated';
import { ErrorCode, RecordBatchBuilder } from '@millrace/protocol';
import { fetchRequest, fetchResponse } from '@millrace/protocol/messages/fetch';
import { expect, test, vi } from 'vitest';
import { ReplicationMetrics } from '../../src/metrics/replication-metrics.js';
import { Partition } from '../../src/replication/partition.js';
import { ReplicaFetchers } from '../../src/replication/replica-fetcher.js';
import { openOrders, registration, testNode } from './replica-node.js';

async function follower(platform: Platform, index: number): Promise<Partition> {
  const partition = new Partition(await openOrders(platform, index), testNode());
  partition.update(registration({ leader: 2, replicas: [2, 1] }));
  return partition;
}

function fetchersOn(platform: Platform): ReplicaFetchers {
  return new ReplicaFetchers(
    platform,
    {
      nodeId: 1,
      maxBytes: 1000,
      maxResponseBytes: 1000,
      minBytes: 1,
      maxWaitMs: 500,
      backoffMs: 1000,
      socketTimeoutMs: 30_000,
      connectTimeouts: { connectTimeoutMs: 10_000 },
      sasl: null,
    },
    {
      brokerEpoch: 1,
      brokerNode: (nodeId) => ({ nodeId, host: 'leader', port: 9092, rack: null }),
      maxFetchVersion: fetchRequest.maxVersion,
      quota: { isExceeded: () => false, record: () => {} } as never,
      metrics: new ReplicationMetrics(platform.metrics),
    },
  );
}

test('a partition whose leader is not ready is fetched again soon, while the leader has no records for the others', async () => {
  const simulation = new Simulation(1);
  const leader = new FakeBroker(simulation.node('leader').platform, 'leader', 2);
  const asked: { partition: number; ms: number }[] = [];
  leader.handle(api(fetchRequest, fetchResponse), async ({ topics, maxWaitMs }) => {
    const partitions = topics.flatMap((topic) => topic.partitions.map(({ partition }) => partition));
    const isNew = !asked.some(({ partition }) => partition === 1);
    for (const partition of partitions) asked.push({ partition, ms: simulation.timeMs });
    if (!isNew) await new Promise<void>((resolve) => simulation.after(maxWaitMs, resolve));
    const answers = partitions.map((partitionIndex) => ({
      partitionIndex,
      errorCode: partitionIndex === 1 && isNew ? ErrorCode.UNKNOWN_LEADER_EPOCH : ErrorCode.NONE,
      highWatermark: 0,
      abortedTransactions: null,
      records: null,
    }));
    return { throttleTimeMs: 0, errorCode: 0, sessionId: 0, responses: [{ topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partitions: answers }] };
  });
  const { platform } = simulation.node('follower');
  const fetchers = fetchersOn(platform);
  await simulation.complete(leader.listen());
  const partitions = [0, 1].map((index) => follower(platform, index));
  for (const partition of await simulation.complete(Promise.all(partitions))) fetchers.follow(partition, 2);
  await simulation.run({ maxTimeMs: 450 });
  fetchers.close();
  const times = asked.filter(({ partition }) => partition === 1).map(({ ms }) => ms);
  expect(times.length).toBeGreaterThan(1);
  expect(times[1]! - times[0]!).toBeLessThan(50);
});

test('with flush.messages=1 a new leader learns only of records that are synced here', async () => {
  const simulation = new Simulation(1);
  const leader = new FakeBroker(simulation.node('leader').platform, 'leader', 2);
  const { platform } = simulation.node('follower');
  const told: { fetchOffset: number; flushedOffset: number }[] = [];
  const story = async (): Promise<void> => {
    await leader.listen();
    const log = await openOrders(platform, 0, { flushMessages: 1 });
    const partition = new Partition(log, testNode());
    leader.handle(api(fetchRequest, fetchResponse), ({ topics }) => {
      for (const { fetchOffset } of topics.flatMap((topic) => topic.partitions))
        told.push({ fetchOffset, flushedOffset: log.flushedOffset });
      return new Promise(() => {});
    });
    const batch = new RecordBatchBuilder({});
    batch.append(0, null, new Uint8Array(10));
    partition.update(registration({ leader: 3, replicas: [3, 2, 1] }));
    partition.appendAsFollower(batch.build().slice(), 0, 0);
    partition.update(registration({ leader: 2, replicas: [3, 2, 1], leaderEpoch: 1 }));
    const fetchers = fetchersOn(platform);
    fetchers.follow(partition, 2);
    while (told.length === 0) await new Promise<void>((resolve) => simulation.after(1, resolve));
    fetchers.close();
  };
  await simulation.complete(story());
  expect(told).toEqual([{ fetchOffset: 1, flushedOffset: 1 }]);
});

test('the next responses do not change batches that wait for room on the disk', async () => {
  const simulation = new Simulation(1);
  const leader = new FakeBroker(simulation.node('leader').platform, 'leader', 2);
  const { platform } = simulation.node('follower');
  const batches = [0, 1].map((index) => {
    const batch = new RecordBatchBuilder({});
    batch.append(0, null, new Uint8Array(100).fill(index));
    return batch.build().slice();
  });
  const unsent = [...batches.entries()];
  leader.handle(api(fetchRequest, fetchResponse), () => {
    const [partitionIndex, records] = unsent.shift() ?? [];
    if (records === undefined) return new Promise(() => {});
    const partitions = [{ partitionIndex: partitionIndex!, errorCode: 0, highWatermark: 0, abortedTransactions: null, records }];
    return { throttleTimeMs: 0, errorCode: 0, sessionId: 0, responses: [{ topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partitions }] };
  });
  await simulation.complete(leader.listen());
  const partitions = await simulation.complete(Promise.all([0, 1].map((index) => follower(platform, index))));
  vi.spyOn(partitions[0]!.log.writer, 'drain').mockImplementation(() => {});
  vi.spyOn(partitions[0]!, 'whenStored').mockRejectedValue(new Error('the disk is full'));
  const fetchers = fetchersOn(platform);
  for (const partition of partitions) fetchers.follow(partition, 2);
  await simulation.run({ maxTimeMs: 100 });
  fetchers.close();
  expect(partitions.map(({ log }) => log.writtenOffset)).toEqual([0, 1]);
  expect(partitions[0]!.log.segments.active.pending.map(({ bytes }) => bytes)).toEqual([batches[0]]);
});
