/** When followers join and leave the in-sync set, and whom the high watermark waits for. Broker 1 leads. */
import type { PartitionRegistration } from '@millrace/metadata';
import { nodePlatform } from '@millrace/platform';
import { memoryFiles } from '@millrace/platform/memory';
import { ErrorCode } from '@millrace/protocol';
import { describe, expect, test } from 'vitest';
import { Partition } from '../../src/replication/partition.js';
import { batch } from '../story.js';
import { openOrders, registration, testNode } from './replica-node.js';

async function leader(first: Partial<PartitionRegistration>, minInSyncReplicas = 1) {
  const environment = { ...nodePlatform({ log: { level: 'error' } }), files: memoryFiles() };
  const log = await openOrders(environment, 0, { minInSyncReplicas });
  const node = testNode();
  const partition = new Partition(log, node);
  let state = registration({ replicas: [1, 2, 3], ...first });
  partition.update(state);
  return {
    log,
    node,
    partition,
    update: (changes: Partial<PartitionRegistration>) =>
      partition.update((state = { ...state, partitionEpoch: state.partitionEpoch + 1, ...changes })),
    async write(count: number) {
      expect(partition.append(batch(Array<string>(count).fill('a')), 'client', Date.UTC(2026, 0, 1)).errorCode).toBe(ErrorCode.NONE);
      await log.whenWritten(log.logEndOffset);
      partition.writes.advance();
    },
    fetch: (id: number, offset: number, brokerEpoch = id * 100) => partition.recordFetch(id, brokerEpoch, offset, 0),
    requested: () => node.requested.map(({ isr }) => isr.map(({ brokerId }) => brokerId)),
  };
}

/** Broker 2 has all that the leader had at its last fetch, but the high watermark has gone on to 20. */
async function withJoiningFollower() {
  const one = await leader({ isr: [1] });
  await one.write(10);
  one.fetch(2, 0);
  await one.write(10);
  one.fetch(2, 10);
  await one.write(10);
  return one;
}

describe('a follower outside the in-sync set', () => {
  test('holds back the high watermark when it keeps pace, so that it joins under steady writes', async () => {
    const { log, fetch, requested } = await withJoiningFollower();
    expect([log.highWatermark, requested()]).toEqual([20, []]);
    fetch(2, 20);
    expect([log.highWatermark, requested()]).toEqual([20, [[1, 2]]]);
  });

  test('holds back nothing while it is further behind than one fetch', async () => {
    const { log, write, fetch, requested } = await leader({ isr: [1] });
    for (const offset of [0, 5, 15]) {
      await write(10);
      fetch(2, offset);
    }
    await write(10);
    expect([log.highWatermark, requested()]).toEqual([40, []]);
  });

  test('holds back nothing after replica.lag.time.max.ms without progress', async () => {
    const { log, node, partition } = await withJoiningFollower();
    node.nowMs += node.maxLagMs;
    partition.dropLaggingReplicas();
    expect(log.highWatermark).toBe(20);
    node.nowMs += 1;
    partition.dropLaggingReplicas();
    expect(log.highWatermark).toBe(30);
  });

  test('neither joins nor holds back anything while its broker is fenced or shutting down', async () => {
    const { log, node, partition, fetch, requested } = await withJoiningFollower();
    const { activeBrokerEpoch } = { ...node };
    node.activeBrokerEpoch = () => null;
    partition.stopWaitingForAbsent();
    expect(log.highWatermark).toBe(30);
    fetch(2, 30);
    expect(requested()).toEqual([]);
    node.activeBrokerEpoch = activeBrokerEpoch;
    fetch(2, 30);
    expect(requested()).toEqual([[1, 2]]);
  });

  test.each([
    ['was fenced', 200],
    ['has restarted', 201],
  ])('holds back nothing until it has caught up again if it %s', async (_, brokerEpoch) => {
    const { log, node, update, write, fetch } = await leader({ isr: [1, 2] });
    await write(10);
    fetch(2, 10);
    update({ isr: [1] });
    await write(1000);
    node.activeBrokerEpoch = () => brokerEpoch;
    fetch(2, 10, brokerEpoch);
    await write(10);
    expect(log.highWatermark).toBe(1020);
  });

  test('joins only with the broker epoch that the metadata have, or without one', async () => {
    const { node, fetch } = await leader({ isr: [1] });
    fetch(2, 0, 201);
    expect(node.requested).toEqual([]);
    fetch(3, 0, -1);
    expect(node.requested).toMatchObject([{ isr: [{ brokerId: 1 }, { brokerId: 3, brokerEpoch: -1 }], leaderEpoch: 0, partitionEpoch: 0 }]);
  });

  test("joins only when it has reached the leader's epoch, which a change within the epoch does not move", async () => {
    const { log, update, write, fetch, requested } = await leader({ isr: [1, 3] });
    await write(10);
    update({ leaderEpoch: 1 });
    await write(10);
    update({});
    fetch(2, 9);
    expect([log.highWatermark, log.endOffsetForEpoch(0), requested()]).toEqual([0, { epoch: 0, endOffset: 10 }, []]);
    fetch(2, 10);
    expect(requested()).toEqual([[1, 3, 2]]);
  });

  test('waits while another change is requested', async () => {
    const { update, fetch, requested } = await leader({ isr: [1] });
    for (const id of [2, 3, 2]) fetch(id, 0);
    expect(requested()).toEqual([[1, 2]]);
    update({ isr: [1, 2] });
    fetch(3, 0);
    expect(requested()).toEqual([
      [1, 2],
      [1, 2, 3],
    ]);
  });
});

describe('a follower in the in-sync set', () => {
  test.each([
    ['never fetches', null, true],
    ['is stuck', () => 5, true],
    ['is always two fetches behind', (end: number) => end - 20, true],
    ['always has what the leader had at its last fetch', (end: number) => end - 10, false],
  ])('leaves it after replica.lag.time.max.ms only if it lags: one that %s', async (_, offsetOf, leaves) => {
    const { log, node, partition, write, fetch, requested } = await leader({ replicas: [1, 2] });
    await write(20);
    for (let round = 0; round < 4; round++) {
      partition.dropLaggingReplicas();
      expect(requested()).toEqual([]);
      await write(10);
      if (offsetOf !== null) fetch(2, offsetOf(log.logEndOffset));
      node.nowMs += node.maxLagMs / 3;
    }
    partition.dropLaggingReplicas();
    partition.dropLaggingReplicas();
    expect(requested()).toEqual(leaves ? [[1]] : []);
  });

  test('stays without fetching if it has all records', async () => {
    const { node, partition, write, fetch, requested } = await leader({ replicas: [1, 2] });
    await write(10);
    fetch(2, 10);
    node.nowMs += 10 * node.maxLagMs;
    partition.dropLaggingReplicas();
    expect(requested()).toEqual([]);
  });

  test('gets the full time again in a new leader epoch, and keeps its progress within one', async () => {
    const { node, partition, update, write, fetch, requested } = await leader({ isr: [1, 2] });
    await write(10);
    fetch(2, 5);
    update({});
    expect(partition.replicas!.follower(2)).toMatchObject({ logEndOffset: 5, brokerEpoch: 200 });
    node.nowMs += node.maxLagMs;
    update({ leaderEpoch: 1 });
    expect([2, 3].map((id) => partition.replicas!.follower(id))).toMatchObject([
      { logEndOffset: -1, lastCaughtUpMs: node.nowMs },
      { logEndOffset: -1, lastCaughtUpMs: -Infinity },
    ]);
    node.nowMs += node.maxLagMs;
    partition.dropLaggingReplicas();
    expect(requested()).toEqual([]);
  });

  test('commits nothing with a fetch from before its restart', async () => {
    const { log, write, fetch } = await leader({ isr: [1, 2] });
    await write(10);
    expect([fetch(2, 10, 199), log.highWatermark]).toEqual([ErrorCode.NOT_LEADER_OR_FOLLOWER, 0]);
    expect([fetch(2, 10, 200), log.highWatermark]).toEqual([ErrorCode.NONE, 10]);
  });
});

test('the high watermark stands still below min.insync.replicas, which counts for at most all replicas', async () => {
  const { log, partition, update, write, fetch } = await leader({ isr: [1] }, 2);
  const health = () => [partition.isUnderMinIsr, partition.isAtMinIsr, partition.isUnderReplicated];
  await write(10);
  expect([log.highWatermark, health()]).toEqual([0, [true, false, true]]);
  fetch(2, 10);
  expect(log.highWatermark).toBe(0);
  update({ isr: [1, 2] });
  expect([log.highWatermark, health()]).toEqual([10, [false, true, true]]);
  update({ replicas: [1], isr: [1] });
  await write(10);
  expect([log.highWatermark, health()]).toEqual([20, [false, true, false]]);
});

test('a leader tracks the replicas of the latest metadata, and ignores older ones', async () => {
  const { partition, update, fetch } = await leader({ leaderEpoch: 5, partitionEpoch: 5 });
  update({ replicas: [1, 2, 4], isr: [1, 2], addingReplicas: [4] });
  expect([fetch(3, 0), partition.isAdding(4), partition.replicas!.follower(4)?.logEndOffset]).toEqual([
    ErrorCode.UNKNOWN_LEADER_EPOCH,
    true,
    -1,
  ]);
  expect(update({ isr: [1], partitionEpoch: 5 })).toBe(false);
  expect(update({ leader: 2, leaderEpoch: 4 })).toBe(false);
  expect(partition.replicas).toMatchObject({ isr: [1, 2], partitionEpoch: 6 });
});

test('a follower tracks no replicas, and starts again only in a new leader epoch', async () => {
  const { partition, update, fetch } = await leader({});
  expect(update({ leader: 2, leaderEpoch: 1 })).toBe(true);
  expect([partition.replicas, partition.isUnderReplicated, fetch(3, 0)]).toEqual([null, false, ErrorCode.NOT_LEADER_OR_FOLLOWER]);
  expect(update({ isr: [2] })).toBe(false);
  expect(update({ leaderEpoch: 3 })).toBe(true);
  expect(update({ leader: 3, leaderEpoch: 2 })).toBe(false);
  expect(partition).toMatchObject({ leaderId: 2, leaderEpoch: 3 });
});
