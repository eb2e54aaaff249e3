import { FakeBroker } from '@millrace/network-client/fake-broker';
import { FileError, type Platform } from '@millrace/platform';
import { Simulation } from '@millrace/platform/simulated';
import { ErrorCode, RecordBatchBuilder } from '@millrace/protocol';
import { fetchApi, fetchRequest, type FetchResponsePartitionData } from '@millrace/protocol/messages/fetch';
import { listOffsetsApi } from '@millrace/protocol/messages/list-offsets';
import { describe, expect, test, vi } from 'vitest';
import { ReplicationMetrics } from '../../src/metrics/replication-metrics.js';
import { Partition } from '../../src/replication/partition.js';
import { ReplicaFetchers } from '../../src/replication/replica-fetcher.js';
import { openOrders, registration, testNode } from './replica-node.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { ofFailedDisks } from '@millrace/tests/settings/storage-errors.js';

expectLoggedErrors('cannot be appended: CORRUPT_MESSAGE', ...ofFailedDisks);

async function follower(platform: Platform, index: number): Promise<Partition> {
  const partition = new Partition(await openOrders(platform, index), testNode());
  partition.update(registration({ leader: 2, replicas: [2, 1] }));
  return partition;
}

function fetchersOn(platform: Platform, leaderHost = () => 'leader'): ReplicaFetchers {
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
      brokerNode: (nodeId) => ({ nodeId, host: leaderHost(), port: 9092, rack: null }),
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
  leader.handle(fetchApi, async ({ topics, maxWaitMs }) => {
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

test('fetches from the new address of the leader, although the connection to the old one is open', async () => {
  const simulation = new Simulation(1);
  const fetchedFrom: string[] = [];
  for (const host of ['old', 'new']) {
    const leader = new FakeBroker(simulation.node(host).platform, host, 2);
    leader.handle(fetchApi, async ({ maxWaitMs }) => {
      fetchedFrom.push(host);
      await new Promise<void>((resolve) => simulation.after(maxWaitMs, resolve));
      return { throttleTimeMs: 0, errorCode: 0, sessionId: 0, responses: [] };
    });
    await simulation.complete(leader.listen());
  }
  const { platform } = simulation.node('follower');
  const fetchers = fetchersOn(platform, () => (fetchedFrom.length === 0 ? 'old' : 'new'));
  fetchers.follow(await simulation.complete(follower(platform, 0)), 2);
  await simulation.run({ until: () => fetchedFrom.length === 2, maxTimeMs: 5000 });
  fetchers.close();
  expect(fetchedFrom).toEqual(['old', 'new']);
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
    leader.handle(fetchApi, ({ topics }) => {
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
  leader.handle(fetchApi, () => {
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

describe('a follower whose log has the offsets 0 and 1 of epoch 0, and 2 and 3 of epoch 2', () => {
  type Result = Partial<FetchResponsePartitionData>;

  /** A batch of a leader with one record for each offset. */
  function stored(baseOffset: number, epoch: number, count = 1): Uint8Array {
    const builder = new RecordBatchBuilder({});
    for (let index = 0; index < count; index++) builder.append(0, null, new Uint8Array(10));
    const bytes = builder.build().slice();
    new DataView(bytes.buffer).setBigInt64(0, BigInt(baseOffset));
    new DataView(bytes.buffer).setInt32(12, epoch);
    return bytes;
  }

  /**
   * Lets the leader of epoch 5 return these results, one for each fetch, and the offsets to ListOffsets; a negative one is an error. A second
   * partition gets a record with every response.
   */
  async function follow(results: (Result | ((partition: Partition, fetchers: ReplicaFetchers) => Result))[], offsets: number[] = []) {
    const simulation = new Simulation(1);
    const leader = new FakeBroker(simulation.node('leader').platform, 'leader', 2);
    const { platform } = simulation.node('follower');
    const fetchers = fetchersOn(platform);
    await simulation.complete(leader.listen());
    const [partition, other] = (await simulation.complete(Promise.all([0, 1].map((index) => follower(platform, index))))) as [
      Partition,
      Partition,
    ];
    partition.update(registration({ leader: 2, replicas: [2, 1], leaderEpoch: 5 }));
    for (const offset of [0, 1, 2, 3]) partition.appendAsFollower(stored(offset, offset & 2), 1, 0);
    const asked: { fetchOffset: number; lastFetchedEpoch: number; sessionEpoch: number; ms: number }[] = [];
    let isAsked = false;
    leader.handle(fetchApi, async ({ topics, forgottenTopicsData, sessionEpoch, maxWaitMs }) => {
      const named = topics.flatMap((topic) => topic.partitions).some((one) => one.partition === 0);
      isAsked = named || (isAsked && sessionEpoch > 0 && !forgottenTopicsData.some(({ partitions }) => partitions.includes(0)));
      const { logEndOffset: fetchOffset, latestEpoch } = partition.log;
      if (isAsked) asked.push({ fetchOffset, lastFetchedEpoch: latestEpoch ?? -1, sessionEpoch, ms: simulation.timeMs });
      const next = isAsked ? results.shift() : undefined;
      if (next === undefined) await new Promise<void>((resolve) => simulation.after(maxWaitMs, resolve));
      const empty = { errorCode: 0, highWatermark: 0, logStartOffset: 0, abortedTransactions: null, records: null };
      const partitions: FetchResponsePartitionData[] = [{ ...empty, partitionIndex: 1, records: stored(other.log.logEndOffset, 0) }];
      if (next !== undefined)
        partitions.unshift({ ...empty, partitionIndex: 0, ...(typeof next === 'function' ? next(partition, fetchers) : next) });
      return { throttleTimeMs: 0, errorCode: 0, sessionId: 7, responses: [{ topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partitions }] };
    });
    leader.handle(listOffsetsApi, () => {
      const offset = offsets.shift()!;
      const partitions = [{ partitionIndex: 0, errorCode: offset < 0 ? ErrorCode.UNKNOWN_LEADER_EPOCH : 0, timestamp: -1, offset }];
      return { throttleTimeMs: 0, topics: [{ name: 'orders', partitions }] };
    });
    for (const one of [partition, other]) fetchers.follow(one, 2);
    await simulation.run({ maxTimeMs: 2_000 });
    const { maxLag, failedCount } = fetchers;
    fetchers.close();
    expect(other.log.logEndOffset).toBeGreaterThan(1);
    return { log: partition.log, asked, maxLag, failedCount };
  }

  test.each([
    ['the end of an epoch that both have', { epoch: 2, endOffset: 3 }, 3, 2],
    ['its own end of the epoch before one that it does not know', { epoch: 1, endOffset: 4 }, 2, 0],
    ['nothing if its log is shorter', { epoch: 2, endOffset: 9 }, 4, 2],
  ])('truncates to %s, and takes the offsets of that response from a new session', async (_, divergingEpoch, end, lastFetchedEpoch) => {
    const { log, asked } = await follow([{}, { divergingEpoch, highWatermark: 9, records: stored(4, 5) }]);
    expect(log).toMatchObject({ logEndOffset: end, highWatermark: 1 });
    expect(asked.slice(1, 3)).toMatchObject([{ sessionEpoch: 1 }, { fetchOffset: end, lastFetchedEpoch, sessionEpoch: 0 }]);
  });

  test.each([
    ['truncates if it is beyond the end of the leader', [3, 0], { logStartOffset: 0, logEndOffset: 3 }],
    ['starts again if it ends before the start of the leader', [20, 10], { logStartOffset: 10, logEndOffset: 10 }],
    ['keeps its log if the leader has its offset by now', [20, 0], { logStartOffset: 0, logEndOffset: 4 }],
    ['keeps its log if the leader is in another epoch', [-1, 10], { logStartOffset: 0, logEndOffset: 4 }],
  ])('after OFFSET_OUT_OF_RANGE %s, and fetches again', async (_, offsets, expected) => {
    const { log, asked } = await follow([{ errorCode: ErrorCode.OFFSET_OUT_OF_RANGE }], offsets);
    expect([log, asked[1]]).toMatchObject([expected, { fetchOffset: expected.logEndOffset }]);
  });

  test('takes a first batch that begins before the start of the leader', async () => {
    const results = [{ errorCode: ErrorCode.OFFSET_OUT_OF_RANGE }, { records: stored(8, 5, 4), highWatermark: 12, logStartOffset: 10 }];
    expect((await follow(results, [12, 10])).log).toMatchObject({ logStartOffset: 10, logEndOffset: 12 });
  });

  test.each([
    ['an error of the epoch', { errorCode: ErrorCode.FENCED_LEADER_EPOCH }],
    ['a damaged batch', { records: stored(4, 5).fill(1, 65, 70) }],
  ])('waits longer after each response with %s, without delaying the other partition', async (_, result) => {
    const { log, asked } = await follow([result, result, result, { records: stored(4, 5) }]);
    expect(asked.slice(1, 4).map(({ ms }, index) => Math.floor((ms - asked[index]!.ms) / 20))).toEqual([1, 2, 4]);
    expect(log.logEndOffset).toBe(5);
  });

  test('appends no batch of a later leader epoch than it knows', async () => {
    const { log } = await follow([{ records: Uint8Array.of(...stored(4, 5), ...stored(5, 6)) }]);
    expect(log.logEndOffset).toBe(5);
  });

  test.each([
    [
      'the leader epoch has changed',
      (partition: Partition) => partition.update(registration({ leader: 2, replicas: [2, 1], leaderEpoch: 6 })),
    ],
    ['it no longer follows', (partition: Partition, fetchers: ReplicaFetchers) => fetchers.unfollow(partition)],
  ])('neither appends nor truncates if %s since the request', async (_, change) => {
    for (const result of [{ records: stored(4, 5) }, { divergingEpoch: { epoch: 0, endOffset: 1 } }]) {
      const { log } = await follow([(...parts) => (change(...parts), result)]);
      expect(log.logEndOffset).toBe(4);
    }
  });

  test.each([
    ['an append', { records: stored(4, 5) }],
    ['a truncation', { divergingEpoch: { epoch: 0, endOffset: 1 } }],
  ])('counts the partition as failed if its log fails before %s, and goes on with the other', async (_, result) => {
    const { asked, failedCount } = await follow([({ log }) => (log.fail(new FileError('EIO', 'write', '/data')), result)]);
    expect([asked.length, failedCount]).toEqual([1, 1]);
  });

  test('takes the high watermark and its lag from a response without records', async () => {
    const { log, maxLag } = await follow([{ highWatermark: 10 }]);
    expect([log.highWatermark, maxLag]).toEqual([4, 6]);
  });
});

describe('a leader that is silent', () => {
  /** Returns when the leader got each fetch. `delayOf` is how long it takes for the fetch with this number. */
  async function fetchesWith(delayOf: (count: number) => number, forMs: number, pause?: { atMs: number; ms: number }) {
    const simulation = new Simulation(1);
    const leader = new FakeBroker(simulation.node('leader').platform, 'leader', 2);
    const times: number[] = [];
    leader.handle(fetchApi, async () => {
      const delayMs = delayOf(times.push(simulation.timeMs));
      await new Promise<void>((resolve) => delayMs < Infinity && simulation.after(delayMs, resolve));
      return { throttleTimeMs: 0, errorCode: 0, sessionId: 0, responses: [] };
    });
    await simulation.complete(leader.listen());
    const host = simulation.node('follower');
    const fetchers = fetchersOn(host.platform);
    fetchers.follow(await simulation.complete(follower(host.platform, 0)), 2);
    if (pause !== undefined) simulation.after(pause.atMs, () => host.pause(pause.ms));
    await simulation.run({ maxTimeMs: forMs });
    fetchers.close();
    return { times, warnings: host.logger.lines.filter((line) => line.includes('WARN')) };
  }

  test('gets a new connection within five seconds each time, with a warning', async () => {
    const { times, warnings } = await fetchesWith((count) => (count % 3 === 0 ? Infinity : 500), 17_000);
    const gaps = times.slice(1).map((ms, index) => ms - times[index]!);
    expect(gaps.filter((ms) => ms > 3000 && ms < 5000)).toHaveLength(3);
    expect(warnings).toEqual(Array(3).fill(expect.stringMatching(/cannot fetch from broker 2.*was silent for 3000 ms/)));
  });

  test('gets more time if it is only slow', async () => {
    const { times, warnings } = await fetchesWith(() => 10_000, 60_000);
    expect(times.slice(3).map((ms, index) => Math.round((ms - times[index + 2]!) / 1000))).toEqual([10, 10, 10, 10]);
    expect(warnings).toHaveLength(1);
  });

  test('is not blamed for a pause of the follower', async () => {
    expect((await fetchesWith(() => 500, 15_000, { atMs: 1200, ms: 8000 })).warnings).toEqual([]);
  });
});
