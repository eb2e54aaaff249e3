import { ErrorCode } from '@millrace/protocol';
import type { AlterPartitionRequest, AlterPartitionResponse } from '@millrace/protocol/messages/alter-partition';
import { Simulation } from '@millrace/platform/simulated';
import type { Log } from '@millrace/storage';
import { expect, test } from 'vitest';
import { IsrChanges } from '../../src/replication/isr-changes.js';
import { Partition } from '../../src/replication/partition.js';
import { registration, testNode } from './replica-node.js';

const emptyLog = {
  topic: 't',
  topicId: 'tttttttttttttttttttttw',
  partition: 0,
  config: { flushMessages: 2 ** 40, minInSyncReplicas: 1 },
  highWatermark: 0,
  writtenOffset: 10,
  logEndOffset: 10,
  failure: null,
  space: null,
  damage: {},
  assignEpochStart: () => {},
  updateHighWatermark(offset: number): boolean {
    const moved = offset > this.highWatermark;
    this.highWatermark = Math.max(offset, this.highWatermark);
    return moved;
  },
};

/** Broker 1 leads. Broker 2 has caught up to offset 10 and joins the in-sync set, or lags and leaves it. `respond` is the controller. */
function leader(respond: (request: AlterPartitionRequest, attempt: number) => Promise<AlterPartitionResponse>, change = 'joins') {
  const simulation = new Simulation(1);
  const { platform } = simulation.node('n1');
  const node = testNode();
  const log = { ...emptyLog };
  const partition = new Partition(log as unknown as Log, node);
  const requests: AlterPartitionRequest[] = [];
  const changes = new IsrChanges(platform, {
    nodeId: 1,
    brokerEpoch: () => 100,
    send: (request) => respond(request, requests.push(request)),
    onResult: () => {},
  });
  partition.update(registration({ replicas: [1, 2], isr: change === 'joins' ? [1] : [1, 2] }));
  partition.recordFetch(2, 200, change === 'joins' ? 10 : 5, 0);
  node.nowMs += node.maxLagMs + 1;
  partition.dropLaggingReplicas();
  changes.submit(node.requested[0]!);
  const wait = (ms: number): Promise<void> =>
    simulation.complete(new Promise<void>((resolve) => void platform.timers.schedule(ms, resolve)));
  return { partition, log, requests, wait };
}

const result = (errorCode: number, isr: number[] = [], partitionEpoch = 0): AlterPartitionResponse => ({
  throttleTimeMs: 0,
  errorCode: ErrorCode.NONE,
  topics: [{ topicId: emptyLog.topicId, partitions: [{ partitionIndex: 0, errorCode, leaderId: 1, leaderEpoch: 0, isr, partitionEpoch }] }],
});

/** The leader appends two records that broker 2 does not have. Returns whether they are committed. */
function commitsAlone({ partition, log }: ReturnType<typeof leader>): boolean {
  log.writtenOffset = log.logEndOffset = 12;
  partition.writes.advance();
  return log.highWatermark === 12;
}

test('commits nothing without a replica that the controller may have added', async () => {
  // The first response is lost, and the repeated request finds that the partition has changed.
  const one = leader((_request, attempt) =>
    attempt === 1 ? Promise.reject(new Error('timed out')) : Promise.resolve(result(ErrorCode.INVALID_UPDATE_VERSION)),
  );
  await one.wait(200);
  expect(one.requests).toHaveLength(2);
  expect(commitsAlone(one)).toBe(false);
  one.partition.update(registration({ replicas: [1, 2], isr: [1], partitionEpoch: 1 }));
  expect(one.log.highWatermark).toBe(12);
});

test('goes on without a replica that the controller refused', async () => {
  const one = leader(() => Promise.resolve(result(ErrorCode.INELIGIBLE_REPLICA)));
  await one.wait(1);
  expect(one.partition.replicas?.isr).toEqual([1]);
  expect(commitsAlone(one)).toBe(true);
});

test('waits for a replica that joined, until the metadata remove it', async () => {
  const one = leader(() => Promise.resolve(result(ErrorCode.NONE, [1, 2], 1)));
  await one.wait(1);
  expect(one.partition.replicas?.isr).toEqual([1, 2]);
  expect(commitsAlone(one)).toBe(false);
});

test('commits nothing without a replica that left until the metadata say so, because they also have the latest min.insync.replicas', async () => {
  const one = leader(() => Promise.resolve(result(ErrorCode.NONE, [1], 1)), 'leaves');
  await one.wait(200);
  expect(one.requests).toHaveLength(1);
  expect(commitsAlone(one)).toBe(false);
  one.partition.update(registration({ replicas: [1, 2], isr: [1], partitionEpoch: 1 }));
  expect(one.log.highWatermark).toBe(12);
});

test.each([
  ['NEW_LEADER_ELECTED', 1],
  ['FENCED_LEADER_EPOCH', 1],
  ['INVALID_UPDATE_VERSION', 1],
  ['INVALID_REQUEST', 1],
  ['UNKNOWN_TOPIC_ID', 1],
  ['UNKNOWN_TOPIC_OR_PARTITION', 1],
  ['UNKNOWN_SERVER_ERROR', 3],
  ['NOT_CONTROLLER', 3],
] as const)('after %s a change is sent %i times in 120 ms, and the leader waits for both sets', async (name, count) => {
  for (const change of ['joins', 'leaves']) {
    const one = leader(() => Promise.resolve(result(ErrorCode[name])), change);
    await one.wait(120);
    expect([one.requests.length, one.partition.replicas?.isr.length, commitsAlone(one)]).toEqual([
      count,
      change === 'joins' ? 1 : 2,
      false,
    ]);
  }
});

test('ignores a response that comes after newer metadata', async () => {
  let respond = (_: AlterPartitionResponse): void => {};
  const one = leader(() => new Promise((resolve) => (respond = resolve)));
  await one.wait(1);
  one.partition.update(registration({ replicas: [1, 2], isr: [1], partitionEpoch: 2 }));
  respond(result(ErrorCode.NONE, [1, 2], 1));
  await one.wait(1);
  expect(one.partition.replicas).toMatchObject({ isr: [1], partitionEpoch: 2, hasPendingChange: false });
});
