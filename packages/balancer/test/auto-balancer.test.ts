/** The policy on a model of a cluster. `tests/simulation/balancing.ts` runs it in real nodes. */
import { nodePlatform } from '@millrace/platform';
import { expect, test } from 'vitest';
import { AutoBalancer, type ClusterPort, clusterState, type PartitionReport } from '../src/internal.js';
import { GIB, partition, times } from './clusters.js';

const INTERVAL_MS = 30_000;

function model(brokerCount: number, assignments: readonly (readonly number[])[]) {
  const { timers } = nodePlatform();
  const settings = { topic: new Map<string, Map<string, string>>(), broker: new Map<string, Map<string, string>>() };
  const settled = (index: number, replicas: readonly number[]): PartitionReport => ({
    ...partition(index, replicas),
    addingReplicas: [],
    removingReplicas: [],
  });
  const lines: string[] = [];
  let nowMs = 0;
  const port: ClusterPort = {
    read() {
      const brokers = times(brokerCount, (id) => {
        const replicas = world.partitions
          .filter((one) => one.replicas.includes(id))
          .map((one) => ({ ...one, sizeInBytes: world.sizeOf(one), isFuture: false }));
        const directory = { path: '/0', totalBytes: 1000 * GIB, usableBytes: world.freeGib(id) * GIB, replicas };
        const isFenced = world.down.includes(id);
        return { id, rack: null, host: `host-${id}`, isFenced, failure: null, directories: isFenced ? [] : [directory] };
      });
      return timers.runStepped(
        clusterState({ brokers, partitions: world.partitions, topicSettings: settings.topic, brokerSettings: settings.broker }),
      );
    },
    async reassign(reassignments) {
      for (const { partition: index, replicas: to } of reassignments) {
        const old = world.partitions[index]!;
        const from = old.replicas.filter((id) => !old.addingReplicas.includes(id));
        if (to === null || !world.isSlow) world.partitions[index] = settled(index, to ?? from);
        else {
          const removingReplicas = from.filter((id) => !to.includes(id));
          world.partitions[index] = {
            ...old,
            replicas: [...to, ...removingReplicas],
            addingReplicas: to.filter((id) => !from.includes(id)),
            removingReplicas,
          };
        }
      }
      if (world.failsAfterReassigning) throw new Error('connection reset');
      return [];
    },
    async alterConfigs(resources) {
      for (const { type, name, changes } of resources)
        settings[type].set(name, new Map(changes.flatMap((one) => (one.value === null ? [] : [[one.name, one.value]]))));
      return [];
    },
    moveDirectories: async () => [],
    electPreferredLeaders: async () => [],
  };
  const log = (line: string) => void lines.push(line);
  const platform = { timers, clock: { monotonic: () => nowMs }, logger: { info: log, warn: log, error: log } } as never;
  let balancer = new AutoBalancer(platform, port);
  const world = {
    partitions: assignments.map((replicas, index) => settled(index, replicas)),
    down: [] as number[],
    freeGib: (_id: number) => 900,
    failsAfterReassigning: false,
    isSlow: false,
    isEnabled: true,
    sizeOf: (_: PartitionReport) => GIB,
    logged: (text: string) => lines.filter((line) => line.includes(text)).length,
    counts: () => times(brokerCount, (id) => world.partitions.filter(({ replicas }) => replicas.includes(id)).length),
    throttles: () => [...settings.topic.values(), ...settings.broker.values()].flatMap((values) => [...values.keys()]),
    markAsCommand() {
      for (const values of settings.topic.values())
        for (const [name, list] of values) values.set(name, list.replaceAll('2147483647', '2147483639'));
    },
    failOver: () => void (balancer = new AutoBalancer(platform, port)),
    finishMoves() {
      world.partitions = world.partitions.map((one, index) =>
        settled(
          index,
          one.replicas.filter((id) => !one.removingReplicas.includes(id)),
        ),
      );
    },
    async pass(intervals: number) {
      const options = {
        isEnabled: world.isEnabled,
        intervalMs: INTERVAL_MS,
        deadBrokerMs: 20 * INTERVAL_MS,
        throttleBytesPerSecond: 1e6,
        deleteDelayMs: INTERVAL_MS,
      };
      for (const endMs = nowMs + intervals * INTERVAL_MS; nowMs < endMs;) nowMs += await balancer.look(options);
      expect(world.logged('failed')).toBe(Number(world.failsAfterReassigning));
    },
  };
  return world;
}

const onThree = times(12, (index) => [index % 3, (index + 1) % 3]);

test('waits while a replica is out of sync, says so once, and then fills a new broker', async () => {
  const world = model(4, onThree);
  world.partitions[0] = { ...world.partitions[0]!, inSyncReplicas: [0] };
  await world.pass(50);
  expect([world.counts(), world.logged('waits: replicas on broker 1 are not in sync')]).toEqual([[8, 8, 8, 0], 1]);
  world.finishMoves();
  await world.pass(4);
  expect([world.counts(), world.throttles()]).toEqual([[6, 6, 6, 6], []]);
});

test('replaces a broker only if it stays dead without a break', async () => {
  const world = model(3, onThree);
  for (const down of [[2], [], [2]]) {
    world.down = down;
    await world.pass(19);
  }
  expect(world.counts()).toEqual([8, 8, 8]);
  await world.pass(3);
  expect(world.counts()).toEqual([12, 12, 0]);
});

test('replaces nothing while most brokers are down', async () => {
  const world = model(5, [
    [0, 2],
    [0, 3],
    [1, 4],
  ]);
  world.down = [2, 3, 4];
  await world.pass(30);
  expect([world.counts(), world.logged('most brokers are down')]).toEqual([[2, 1, 1, 1, 1], 1]);
});

test('relieves a full disk although its replicas have fallen behind', async () => {
  const world = model(3, onThree);
  world.freeGib = (id) => (id === 1 ? 10 : 900);
  world.partitions[0] = { ...world.partitions[0]!, inSyncReplicas: [0] };
  await world.pass(10);
  expect(world.counts()).toEqual([12, 0, 12]);
});

test('does not follow sizes that swing', async () => {
  const world = model(
    3,
    times(12, (index) => [index % 3]),
  );
  const balances: number[] = [];
  for (let swing = 0; swing < 20; swing++) {
    // Whatever the balancer does, the partitions on one broker become the large ones.
    const large = world.partitions.filter(({ leader }) => leader === swing % 3).map((one) => one.partition);
    world.sizeOf = (one) => (large.includes(one.partition) ? GIB / 4 : GIB / 16);
    await world.pass(30);
    world.sizeOf = () => GIB / 16;
    await world.pass(5);
    balances.push(world.logged('evens out bytes'));
  }
  expect(balances).toEqual([1, ...times(19, () => 2)]);
});

test('the next controller removes the throttles of its predecessor', async () => {
  const world = model(4, onThree);
  world.isSlow = true;
  await world.pass(4);
  world.failOver();
  await world.pass(1);
  expect(world.throttles()).toHaveLength(5);
  world.finishMoves();
  await world.pass(1);
  expect(world.throttles()).toEqual([]);
});

test('copies four large partitions to a broker at a time, and starts no more after it was turned off', async () => {
  const world = model(4, onThree);
  world.isSlow = true;
  await world.pass(4);
  world.isEnabled = false;
  world.finishMoves();
  await world.pass(10);
  expect([world.counts()[3], world.throttles()]).toEqual([4, []]);
});

test('cancels moves to a dead broker, unless min.insync.replicas depends on an added replica', async () => {
  const world = model(5, [
    [0, 1],
    [0, 1],
  ]);
  const moving = { replicas: [2, 3, 0, 1], addingReplicas: [2, 3], removingReplicas: [0, 1], minInSyncReplicas: 2 };
  world.partitions = world.partitions.map((one, index) => ({ ...one, ...moving, inSyncReplicas: [0, index + 1] }));
  world.down = [3];
  await world.pass(22);
  expect(world.partitions.map(({ replicas }) => replicas)).toEqual([[0, 1], moving.replicas]);
});

test('relieves a disk once, although the moved replicas are deleted only later', async () => {
  const world = model(3, onThree);
  world.sizeOf = () => 30 * GIB;
  let freeGib = 145;
  world.freeGib = (id) => (id === 1 ? freeGib : 900);
  while (world.logged('has finished') === 0) await world.pass(0.01);
  await world.pass(1);
  freeGib += 60;
  await world.pass(50);
  expect([world.counts()[1], world.logged('relieves')]).toEqual([6, 1]);
});

test('cancels its moves onto a disk that has no room left', async () => {
  const world = model(4, onThree);
  world.isSlow = true;
  await world.pass(4);
  expect(world.counts()[3]).toBe(4);
  world.freeGib = (id) => (id === 3 ? 0 : 900);
  await world.pass(10);
  expect([world.counts(), world.throttles(), world.logged('whose disks are full')]).toEqual([[8, 8, 8, 0], [], 1]);
});

test('keeps the throttles of moves that have started although their step failed', async () => {
  const world = model(4, onThree);
  Object.assign(world, { isSlow: true, failsAfterReassigning: true });
  await world.pass(10);
  expect(world.throttles()).toHaveLength(5);
});

test('logs the progress of moves that take long', async () => {
  const world = model(4, onThree);
  world.isSlow = true;
  await world.pass(45);
  expect(world.logged('is still moving: 0 of')).toBe(2);
});

test('replaces a dead broker only after the moves of a command have ended', async () => {
  const world = model(4, onThree);
  world.isSlow = true;
  await world.pass(4);
  world.markAsCommand();
  world.down = [2];
  await world.pass(30);
  expect(world.logged('replaces')).toBe(0);
  world.isSlow = false;
  world.finishMoves();
  await world.pass(3);
  expect([world.counts()[2], world.throttles()]).toEqual([0, []]);
});
