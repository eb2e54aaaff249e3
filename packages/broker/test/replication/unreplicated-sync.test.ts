/** Brokers 1 and 2 are processes of one machine, and broker 3 is on another. The replica under test is on broker 1. */
import { machineFeature, type MetadataImage, type PartitionRegistration } from '@millrace/metadata';
import { Simulation } from '@millrace/platform/simulated';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { expect, test } from 'vitest';
import { Partition } from '../../src/replication/partition.js';
import { areOnOneMachine } from '../../src/replication/unreplicated-sync.js';
import { batch } from '../story.js';
import { openOrders, registration, testNode } from './replica-node.js';

const brokers = new Map([1, 2, 3].map((id) => [id, { id, features: id === 2 ? [machineFeature(1)] : [] }]));
const image = { brokers } as unknown as MetadataImage;

async function replica(first: Partial<PartitionRegistration>) {
  const simulation = new Simulation(1);
  const { platform, disk } = simulation.node('broker');
  disk.faults.syncMs = [100, 100];
  const log = await simulation.complete(openOrders(platform, 0));
  const node = Object.assign(testNode(), { needsSync: (isr: readonly number[]) => areOnOneMachine(image, 1, isr) });
  const partition = new Partition(log, node);
  let state = registration({ replicas: [1, 2, 3], ...first });
  partition.update(state);
  return {
    disk,
    log,
    node,
    partition,
    update: (changes: Partial<PartitionRegistration>) =>
      partition.update((state = { ...state, partitionEpoch: state.partitionEpoch + 1, ...changes })),
    /** Returns before any sync has ended. */
    async write() {
      log.append(batch(['a']), { leaderEpoch: 0, origin: 'client', now: platform.clock.now() });
      await simulation.complete(log.whenWritten(log.logEndOffset));
    },
    settle: () => simulation.run({ maxTimeMs: 5_000 }),
  };
}

test.for([
  [[1], true],
  [[1, 2], true],
  [[1, 3], false],
  [[1, 2, 3], false],
] as const)('a leader with the in-sync set %j waits for a sync: %s', async ([isr, syncs]) => {
  const { log, partition, write, settle } = await replica({ isr: [...isr] });
  await write();
  for (const id of isr.slice(1)) partition.recordFetch(id, id * 100, 1, 0);
  const written: number[] = [];
  partition.writes.whenWritten(1, (errorCode) => written.push(errorCode));
  expect([written, log.highWatermark]).toEqual([[0], syncs ? 0 : 1]);
  await settle();
  expect([log.highWatermark, log.durableOffset]).toEqual([1, syncs ? 1 : 0]);
});

test.for([
  [{ leader: 2, isr: [2, 1] }, 0],
  [{ leader: 2, isr: [2] }, 0],
  [{ leader: 2, isr: [2, 1, 3] }, 1],
  [{ leader: 3, isr: [3] }, 1],
] as const)('a follower of %j reports %i records before a sync', async ([{ leader, isr }, stored]) => {
  const { partition, write, settle } = await replica({ leader, isr: [...isr] });
  await write();
  expect(partition.storedOffset).toBe(stored);
  await settle();
  expect(partition.storedOffset).toBe(1);
});

async function withLaggingFollower() {
  const one = await replica({ isr: [1, 3] });
  await one.write();
  one.partition.recordFetch(3, 300, 1, 0);
  await one.write();
  one.node.nowMs += one.node.maxLagMs + 1;
  return one;
}

test('a leader syncs before it requests an in-sync set on one machine', async () => {
  const { log, node, partition, settle } = await withLaggingFollower();
  partition.dropLaggingReplicas();
  expect(node.requested).toEqual([]);
  await settle();
  expect([node.requested.map(({ isr }) => isr.length), log.durableOffset]).toEqual([[1], 2]);
});

test('while that request is pending, a record that the leaving follower has is committed only after a sync', async () => {
  const { log, partition, write, settle } = await withLaggingFollower();
  partition.dropLaggingReplicas();
  await settle();
  await write();
  partition.recordFetch(3, 300, 3, 0);
  expect(log.highWatermark).toBe(2);
  await settle();
  expect(log.highWatermark).toBe(3);
});

test('a leader whose sync fails keeps the follower that has its records', async () => {
  expectLoggedErrors('log failed');
  const { disk, node, partition, settle } = await withLaggingFollower();
  disk.failNext('sync', 'EIO', '.log');
  partition.dropLaggingReplicas();
  await settle();
  expect([node.requested, partition.replicas!.hasPendingChange]).toEqual([[], false]);
});

test.for([
  ['learns of a shrink', { isr: [1, 3] }, { isr: [1] }],
  ['is elected alone', { leader: 3, isr: [3, 1] }, { leader: 1, leaderEpoch: 1, isr: [1] }],
] as [string, object, object][])('a leader syncs without another write when it %s', async ([, first, change]) => {
  const { log, update, write, settle } = await replica(first);
  await write();
  await settle();
  expect(log.durableOffset).toBe(0);
  update(change);
  await settle();
  expect([log.durableOffset, log.highWatermark]).toEqual([1, 1]);
});

test('a leader stops syncing when a follower on another machine has joined, and not when it requests that', async () => {
  const { log, partition, update, write, settle } = await replica({ isr: [1] });
  partition.recordFetch(3, 300, 0, 0);
  await write();
  partition.recordFetch(3, 300, 1, 0);
  expect([partition.replicas!.requestedIsr, log.highWatermark]).toEqual([[1, 3], 0]);
  await settle();
  update({ isr: [1, 3] });
  await write();
  partition.recordFetch(3, 300, 2, 0);
  await settle();
  expect([log.highWatermark, log.durableOffset]).toEqual([2, 1]);
});
