import { joinGroupApi as joinGroup } from '@millrace/protocol/messages/join-group';
import { FakeBroker } from '@millrace/network-client/fake-broker';
import { Simulation } from '@millrace/platform/simulated';
import { ErrorCode } from '@millrace/protocol';
import { pollProcessed } from '@millrace/tests/settings/poll-processed.js';
import { expect, test } from 'vitest';
import { Consumer } from '../src/index.js';
import { findCoordinator, GroupWorld, offsetCommit, partitionsOf, pollUntil, slowCommits } from './group-world.js';

test('slow automatic commits do not queue up before an explicit one', async () => {
  const world = new GroupWorld(23, 1);
  const consumer = world.consumer({ autoCommitIntervalMs: 500, requestTimeoutMs: 60_000 });
  consumer.subscribe('t');
  await world.run(async () => {
    await pollUntil(consumer, () => consumer.assignment().length === 1);
    slowCommits(world, 5_000);
    for (let count = 0; count < 200; count++) await pollProcessed(consumer, { timeoutMs: 100 });
    const startedMs = world.simulation.timeMs;
    await consumer.commit();
    expect(world.simulation.timeMs - startedMs).toBeLessThan(11_000);
    await consumer.close();
  });
});

test('a commit fails after defaultApiTimeoutMs from its call, even if it waited for an earlier commit', async () => {
  const world = new GroupWorld(24, 1);
  const consumer = world.consumer({ enableAutoCommit: false, defaultApiTimeoutMs: 5_000 });
  consumer.subscribe('t');
  await world.run(async () => {
    await pollUntil(consumer, () => consumer.assignment().length === 1);
    world.fate = () => 14; // COORDINATOR_LOAD_IN_PROGRESS
    const startedMs = world.simulation.timeMs;
    await Promise.allSettled([1, 2, 3, 4].map((offset) => consumer.commit([{ topic: 't', partition: 0, offset }])));
    expect(world.simulation.timeMs - startedMs).toBeLessThan(7_000);
    await consumer.close();
  });
});

test('a deleted partition does not delay a rebalance', async () => {
  const world = new GroupWorld(36, 2);
  const consumer = world.consumer({ heartbeatIntervalMs: 20, autoCommitIntervalMs: 60_000 });
  consumer.subscribe('t');
  await world.run(async () => {
    await pollUntil(consumer, () => consumer.assignment().length === 2);
    await pollProcessed(consumer);
    const committed: number[] = [];
    world.broker.handle(offsetCommit, ({ topics }) => ({
      throttleTimeMs: 0,
      topics: topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex }) => {
          if (partitionIndex === 0) committed.push(partitionIndex);
          return { partitionIndex, errorCode: partitionIndex === 0 ? 0 : 3 }; // UNKNOWN_TOPIC_OR_PARTITION
        }),
      })),
    }));
    world.assignment = world.assignment.slice(0, 1);
    world.isRebalancing = true;
    const startedMs = world.simulation.timeMs;
    await pollUntil(consumer, () => consumer.assignment().length === 1);
    expect(world.simulation.timeMs - startedMs).toBeLessThan(2_000);
    expect(committed).toContain(0);
    await consumer.close();
    expect(world.simulation.timeMs - startedMs).toBeLessThan(3_000);
  });
});

test('a failed commit is not retried in the next generation', async () => {
  const world = new GroupWorld(1, 2);
  const consumer = world.consumer({
    autoCommitIntervalMs: 1_000,
    heartbeatIntervalMs: 20,
    retryBackoffMs: 2_000,
    retryBackoffMaxMs: 2_000,
  });
  consumer.subscribe('t');
  await world.run(async () => {
    await pollUntil(consumer, () => consumer.assignment().length === 2);
    let failures = 0;
    world.fate = () => (failures++ === 0 ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS : 0);
    await pollUntil(consumer, () => failures === 1);
    world.assignment = world.assignment.slice(0, 1);
    world.isRebalancing = true;
    await pollUntil(consumer, () => partitionsOf(consumer).length === 1);
    const generation = world.generation;
    const before = world.commits.length;
    for (let count = 0; count < 100; count++) await pollProcessed(consumer, { timeoutMs: 100 });
    expect(world.commits.slice(before).filter((commit) => commit.generation >= generation && commit.partition === 1)).toEqual([]);
    await consumer.close();
  });
});

test('a retried commit does not undo a later one', async () => {
  const world = new GroupWorld(2, 1);
  const consumer = world.consumer({ autoCommitIntervalMs: 1_000, retryBackoffMs: 1_000 });
  consumer.subscribe('t');
  await world.run(async () => {
    await pollUntil(consumer, () => consumer.assignment().length === 1);
    await pollProcessed(consumer);
    let failures = 0;
    world.fate = () => (failures++ === 0 ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS : 0);
    world.commits.length = 0;
    await pollUntil(consumer, () => failures === 1);
    await consumer.commit([{ topic: 't', partition: 0, offset: 1_000 }]);
    await world.wait(4_000);
    expect(world.commits.map(({ offset }) => offset).at(-1)).toBe(1_000);
    await consumer.close();
  });
});

test('commits take effect in the order of their calls, even if the first is retried', async () => {
  const world = new GroupWorld(10, 1);
  const consumer = world.consumer({ enableAutoCommit: false, retryBackoffMs: 1_000 });
  consumer.subscribe('t');
  await world.run(async () => {
    await pollUntil(consumer, () => consumer.assignment().length === 1);
    let failures = 0;
    world.fate = () => (failures++ === 0 ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS : 0);
    await Promise.all(
      [10, 30, 20].map((offset, index) => world.wait(index * 50).then(() => consumer.commit([{ topic: 't', partition: 0, offset }]))),
    );
    // The two that wait share a request, in which the last call counts.
    expect(world.commits.map(({ offset }) => offset)).toEqual([10, 20]);
    world.fate = () => ErrorCode.OFFSET_METADATA_TOO_LARGE;
    const refused = consumer.commit([{ topic: 't', partition: 0, offset: 40 }]);
    const taken = refused.catch(() => {}).then(() => (world.fate = () => 0));
    const next = taken.then(() => consumer.commit([{ topic: 't', partition: 0, offset: 50 }]));
    await expect(refused).rejects.toThrow('t-0');
    await next;
    expect(world.commits.at(-1)?.offset).toBe(50);
    await consumer.close();
  });
});

/**
 * A broker handles the requests of a connection in order and holds a JoinGroup until the rebalance ends. A commit sent after it
 * would take effect late, when the consumer no longer waits for it, and could undo a later commit.
 */
test('refuses a commit while the consumer joins, without sending it', async () => {
  const simulation = new Simulation(1);
  const broker = new FakeBroker(simulation.node('broker').platform, 'broker');
  broker.topics.set('t', { topicId: 'BBBBBBBBBBBBBBBBBBBBBB', leaderEpochs: [0] });
  broker.handle(findCoordinator, ({ coordinatorKeys }) => ({
    throttleTimeMs: 0,
    coordinators: coordinatorKeys.map((key) => ({ key, nodeId: 1, host: 'broker', port: broker.port, errorCode: 0, errorMessage: null })),
  }));
  broker.handle(joinGroup, () => new Promise(() => {}));
  broker.handle(offsetCommit, () => ({ throttleTimeMs: 0, topics: [] }));
  const consumer = new Consumer({
    bootstrapServers: 'broker:9092',
    platform: simulation.node('client').platform,
    groupId: 'g',
    enableAutoCommit: false,
  });
  consumer.subscribe('t');
  const story = async (): Promise<void> => {
    await broker.listen();
    await consumer.poll({ timeoutMs: 500 });
    expect(broker.seen.get('JoinGroup')).toBe(1);
    await expect(consumer.commit([{ topic: 't', partition: 0, offset: 5 }])).rejects.toMatchObject({
      code: ErrorCode.REBALANCE_IN_PROGRESS,
    });
  };
  await simulation.complete(story());
  expect(broker.seen.get('OffsetCommit')).toBeUndefined();
});

test('a refused offset fails only its own commit, and close waits for the others', async () => {
  const world = new GroupWorld(3, 1);
  const consumer = world.consumer({ enableAutoCommit: false });
  consumer.subscribe('t');
  await world.run(async () => {
    await pollUntil(consumer, () => consumer.assignment().length === 1);
    const usual = world.handlers.get(offsetCommit.key)!;
    world.broker.handle(offsetCommit, (request) => {
      world.fate = () => (request.topics[0].partitions[0].committedOffset === 2 ? ErrorCode.OFFSET_METADATA_TOO_LARGE : 0);
      return usual(request);
    });
    const outcomes = Promise.allSettled([1, 2].map((offset) => consumer.commit([{ topic: 't', partition: 0, offset }])));
    await consumer.close();
    expect((await outcomes).map(({ status }) => status)).toEqual(['fulfilled', 'rejected']);
  });
  expect(world.commits.map(({ offset }) => offset)).toEqual([1]);
});

test('an aborted run does not wait out the timeout of a silent broker', async () => {
  const world = new GroupWorld(4, 1);
  const consumer = world.consumer({});
  consumer.subscribe('t');
  await world.run(async () => {
    const abort = new AbortController();
    const running = consumer.run({ eachMessage: () => {}, signal: abort.signal });
    await world.wait(1_000);
    world.broker.handle(offsetCommit, () => 'no response');
    const abortedMs = world.simulation.timeMs;
    abort.abort();
    await running;
    expect(Math.round(world.simulation.timeMs - abortedMs)).toBe(3_000);
  });
});

test.each([
  ['for await', false],
  ['for await', true],
  ['poll', false],
  ['poll', true],
])('close warns of a break in %s unless it was committed (%s)', async (way, commits) => {
  const world = new GroupWorld(5, 1);
  const warnings = [];
  const consumer = world.consumer({ logger: { debug() {}, info() {}, error() {}, warn: (text) => warnings.push(text) } });
  consumer.subscribe('t');
  await world.run(async () => {
    for await (const { offset } of way === 'poll' ? await consumer.poll({ timeoutMs: 5_000 }) : consumer) if (offset === 0) break;
    if (commits) await consumer.commit();
    await consumer.close();
  });
  expect(warnings).toEqual(
    commits
      ? []
      : [
          expect.stringMatching(
            way === 'poll' ? /t-0: the last poll .* offset 0.*processed\(/ : /t-0: a loop ended at offset 0.*commit\(\)/,
          ),
        ],
  );
});

test('the timeouts of commits that wait for a silent coordinator do not add up', async () => {
  const world = new GroupWorld(6, 1);
  const consumer = world.consumer({ enableAutoCommit: false, logLevel: 'silent' });
  consumer.assign([{ topic: 't', partition: 0 }]);
  await world.run(async () => {
    world.broker.handle(offsetCommit, () => 'no response');
    const durations = Array.from({ length: 25 }, async (_, offset) => {
      await world.wait(offset * 2_000);
      const begunMs = world.simulation.timeMs;
      await expect(consumer.commit([{ topic: 't', partition: 0, offset }])).rejects.toMatchObject({ code: 'ETIMEDOUT' });
      return world.simulation.timeMs - begunMs;
    });
    // The last attempt can begin just before defaultApiTimeoutMs, and takes requestTimeoutMs.
    expect(Math.max(...(await Promise.all(durations)))).toBeLessThan(91_000);
  });
});
