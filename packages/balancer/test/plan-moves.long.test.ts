/** `MILLRACE_SEEDS=20000` tries more clusters for each rule. */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type Goal, planMoves } from '../src/planner/plan-moves.js';
import type { Cluster } from '../src/planner/cluster.js';
import { applied, broker, bytesIn, GIB, partition, range, sizes, stripedCluster, times } from './clusters.js';
import { caseCount, firstSeed } from '@millrace/tests/settings/seeds.js';

const runs = { numRuns: caseCount({ short: 150, full: 20_000 }), seed: firstSeed() };
const balance: Goal = { type: 'balance' };
const between = (min: number, max: number) => fc.integer({ min, max });

const anyBroker = fc.record({
  host: between(0, 5),
  isUp: between(0, 11).map((draw) => draw !== 7),
  disks: fc.array(fc.record({ freeGib: between(1, 900), isCordoned: between(0, 11).map((draw) => draw === 7) }), {
    minLength: 1,
    maxLength: 3,
  }),
});
const anyPartition = fc.record({
  draws: fc.array(between(0, 99), { minLength: 1, maxLength: 4 }),
  gib: between(0, 40),
  traffic: between(0, 9),
  topic: fc.constantFrom('a', 'b'),
});
const anyCluster = fc
  .tuple(
    fc.array(anyBroker, { minLength: 2, maxLength: 9 }),
    fc.array(anyPartition, { minLength: 1, maxLength: 70, size: 'max' }),
    between(1, 3),
  )
  .map(([brokers, drawn, racks]): Cluster => {
    const partitions = drawn.map(({ draws, gib, traffic, topic }, index) => {
      const replicas = [...new Set(draws.map((draw) => draw % brokers.length))];
      const inSyncReplicas = replicas.filter((id) => brokers[id]!.isUp);
      const logs = replicas.map((brokerId) => ({ brokerId, path: `/${index % brokers[brokerId]!.disks.length}` }));
      return partition(index, replicas, {
        topic,
        inSyncReplicas,
        leader: inSyncReplicas[0] ?? null,
        bytes: gib * GIB,
        bytesPerSecond: traffic * 1e6,
        logs,
      });
    });
    return {
      partitions,
      brokers: brokers.map(({ host, isUp, disks }, id) => ({
        id,
        isUp,
        host: `host-${host}`,
        rack: `rack-${host % racks}`,
        directories: disks.map(({ freeGib, isCordoned }, at) => ({
          path: `/${at}`,
          isCordoned,
          usableBytes: freeGib * GIB,
          totalBytes: freeGib * GIB + bytesIn(partitions, id, `/${at}`),
        })),
      })),
    };
  });
const roomyCluster = anyCluster.map(({ brokers, partitions }): Cluster => ({
  brokers: brokers.map((one) => ({ ...one, isUp: true, directories: [] })),
  partitions: partitions.map((one) => ({ ...one, inSyncReplicas: one.replicas, leader: one.replicas[0]! })),
}));
const anyGoal = fc.oneof(
  fc.constantFrom<Goal>(balance, { type: 'relieve-disks' }),
  fc.subarray([0, 1], { minLength: 1 }).map((brokerIds): Goal => ({ type: 'drain', brokerIds })),
  between(1, 4).map((replicationFactor): Goal => ({ type: 'replication-factor', topics: ['a'], replicationFactor })),
);
const forAll = <T>(values: fc.Arbitrary<T>, rule: (value: T) => void) => fc.assert(fc.property(values, rule), runs);
const distinct = ({ brokers }: Cluster, ids: readonly number[], of: 'rack' | 'host') => new Set(ids.map((id) => brokers[id]![of])).size;

describe('for any cluster', () => {
  test('the input stays as it is, and gives the same plan again', () =>
    forAll(fc.tuple(anyCluster, anyGoal), ([cluster, goal]) => {
      const copy = JSON.stringify(cluster);
      expect(planMoves(cluster, goal)).toEqual(planMoves(cluster, goal));
      expect(JSON.stringify(cluster)).toBe(copy);
    }));

  test('a partition has the right number of replicas, and new ones only on running brokers', () =>
    forAll(fc.tuple(anyCluster, anyGoal), ([cluster, goal]) => {
      for (const { from, to } of planMoves(cluster, goal).moves) {
        const factor = goal.type === 'replication-factor' ? goal.replicationFactor : from.length;
        expect([to.length, new Set(to).size]).toEqual([factor, factor]);
        expect(to.filter((id) => !from.includes(id) && !cluster.brokers[id]!.isUp)).toEqual([]);
      }
    }));

  test('no cordoned directory grows, and no disk beyond its limit', () =>
    forAll(fc.tuple(anyCluster, anyGoal), ([cluster, goal]) => {
      const limit = goal.type === 'drain' || goal.type === 'replication-factor' ? 0.95 : 0.8;
      for (const { id, directories } of applied(cluster, planMoves(cluster, goal)).brokers)
        for (const [at, { usableBytes, totalBytes, isCordoned }] of directories.entries()) {
          if (usableBytes >= cluster.brokers[id]!.directories[at]!.usableBytes) continue;
          expect(isCordoned).toBe(false);
          expect(totalBytes - usableBytes).toBeLessThanOrEqual(totalBytes * limit);
        }
    }));

  test('the result of a balance gives an empty plan', () =>
    forAll(anyCluster, (cluster) => {
      expect(planMoves(applied(cluster, planMoves(cluster, balance)), balance).moves).toEqual([]);
    }));

  test('the result of a balance gives no move with twice the tolerance, at which a controller starts', () =>
    forAll(anyCluster, (cluster) => {
      expect(planMoves(applied(cluster, planMoves(cluster, balance)), balance, { tolerance: 0.2 }).moves).toEqual([]);
    }));

  test('no plan puts a partition on fewer machines, and none in fewer racks or hosts without a warning', () =>
    forAll(fc.tuple(anyCluster, anyGoal), ([{ brokers, partitions }, goal]) => {
      const machineOf = ({ id, host }) => brokers.find((one) => one.host === host && one.id % 2 === id % 2)!.id;
      const cluster = { partitions, brokers: brokers.map((one) => ({ ...one, machineId: machineOf(one) })) };
      const { moves, warnings } = planMoves(cluster, goal);
      for (const { from, to } of moves) {
        const loses = (of) => distinct(cluster, to, of) < Math.min(to.length, distinct(cluster, from, of));
        if (to.length >= from.length) expect(loses('machineId')).toBe(false);
        if (['machineId', 'host', 'rack'].some(loses)) expect(warnings.join()).toContain('can fail together');
      }
    }));

  test('a balance never puts a partition into fewer racks', () =>
    forAll(anyCluster, (cluster) => {
      for (const { from, to } of planMoves(cluster, balance).moves)
        expect(distinct(cluster, to, 'rack')).toBeGreaterThanOrEqual(distinct(cluster, from, 'rack'));
    }));

  test.each(['rack', 'host'] as const)('after a balance no replicas share a %s while another is free', (of) =>
    forAll(roomyCluster, ({ brokers, partitions }) => {
      const cluster = { partitions, brokers: of === 'rack' ? brokers : brokers.map((one) => ({ ...one, rack: null })) };
      const all = distinct(cluster, [...brokers.keys()], of);
      for (const { replicas } of applied(cluster, planMoves(cluster, balance)).partitions)
        expect(distinct(cluster, replicas, of)).toBe(Math.min(all, replicas.length));
    }),
  );

  test('without racks and hosts the numbers of replicas differ by at most 1 or 2 %', () =>
    forAll(roomyCluster, ({ brokers, partitions }) => {
      const counts = planMoves({ partitions, brokers: brokers.map(({ id }) => broker(id)) }, balance).brokers.map(
        ({ after }) => after.replicas,
      );
      expect(range(counts)).toBeLessThanOrEqual(Math.max(1, 0.02 * Math.max(...counts)));
    }));

  test('a drain copies exactly the bytes of its broker, or says why it cannot', () =>
    forAll(anyCluster, (cluster) => {
      const { brokers, bytes, problems, leaderless } = planMoves(cluster, { type: 'drain', brokerIds: [0] });
      const { before, after } = brokers[0]!;
      expect(bytes).toBe(before.bytes - after.bytes);
      expect(after.replicas > 0).toBe(problems.length + leaderless.length > 0);
    }));

  test('`within` leaves the replicas of other brokers alone', () =>
    forAll(anyCluster, (cluster) => {
      const others = (ids: readonly number[]) => new Set(ids.filter((id) => id > 1));
      for (const goal of [
        { type: 'balance', within: [0, 1] },
        { type: 'drain', brokerIds: [0], within: [0, 1] },
      ] as const)
        for (const { from, to } of planMoves(cluster, goal).moves) expect(others(to)).toEqual(others(from));
    }));
});

test.each(Object.entries(sizes))('a new broker gets its share for at most 1.2 times its bytes, with sizes: %s', (_, size) =>
  fc.assert(
    fc.property(fc.nat(), between(3, 20), between(40, 90), between(1, 3), (seed, count, each, factor) => {
      const striped = stripedCluster(seed, count, count * each, factor, size);
      const { brokers, partitions } = applied(striped, planMoves(striped, balance));
      const plan = planMoves({ brokers: [...brokers, broker(count)], partitions }, balance);
      const share = (factor * partitions.reduce((sum, { bytes }) => sum + bytes, 0)) / (count + 1);
      expect(plan.bytes / share).toBeLessThanOrEqual(1.2);
      expect(range(plan.brokers.map(({ after }) => after.bytes)) / share).toBeLessThanOrEqual(0.15);
      expect(range(plan.brokers.map(({ after }) => after.leaders))).toBeLessThanOrEqual(1);
    }),
    { ...runs, numRuns: Math.ceil(runs.numRuns / 10) },
  ),
);

test('a new broker in one of several racks gets its share for at most 1.2 times the bytes that it has then', () =>
  fc.assert(
    fc.property(fc.nat(), between(3, 5), between(1, 4), between(1, 3), (seed, racks, perRack, factor) => {
      const count = racks * perRack;
      const inRack = (id: number) => broker(id, { rack: `rack-${id % racks}` });
      const striped = { ...stripedCluster(seed, count, count * 60, factor, sizes.exponential), brokers: times(count, inRack) };
      const { partitions } = applied(striped, planMoves(striped, balance));
      const plan = planMoves({ brokers: times(count + 1, inRack), partitions }, balance);
      const { bytes } = plan.brokers[count]!.after;
      expect(plan.bytes / bytes).toBeLessThanOrEqual(1.2);
      expect(bytes / plan.brokers[0]!.after.bytes).toBeGreaterThan(0.85);
    }),
    { ...runs, numRuns: Math.ceil(runs.numRuns / 10) },
  ));

const three = times(3, (id) => broker(id));

test('a new broker gets its share of each topic', () => {
  const { brokers, partitions } = stripedCluster(1, 3, 96, 1, sizes.equal);
  const { moves } = planMoves({ brokers: [...brokers, broker(3)], partitions }, balance);
  expect(times(4, (index) => moves.filter(({ topic }) => topic === `topic-${index}`).length)).toEqual([6, 6, 6, 6]);
});

test.each([
  ['equal', () => GIB],
  ['small, or empty as in internal topics', (topic: number) => topic * 20_000],
])('after brokers join, each leads its share of each topic, with sizes: %s', (_, bytesOf) =>
  forAll(
    fc.tuple(between(1, 4), between(1, 3), between(1, 3), fc.array(between(4, 50), { minLength: 2, maxLength: 4 })),
    ([old, added, factor, counts]) => {
      const partitions = counts.flatMap((count, topic) =>
        times(count, (index) =>
          partition(
            index,
            times(Math.min(old, factor), (at) => (index + at) % old),
            { topic: `t${topic}`, bytes: bytesOf(topic) },
          ),
        ),
      );
      const cluster = { brokers: times(old + added, (id) => broker(id)), partitions };
      const after = applied(cluster, planMoves(cluster, balance)).partitions;
      for (const topic of counts.keys())
        expect(
          range(times(old + added, (id) => after.filter((one) => one.topic === `t${topic}` && one.leader === id).length)),
        ).toBeLessThanOrEqual(2);
    },
  ),
);

test.each([false, true])('replaces a dead broker next to a cordoned one, unless hasStrictCordon=%s forbids it', (hasStrictCordon) => {
  const directories = [{ path: '/0', totalBytes: -1, usableBytes: -1, isCordoned: true }];
  const brokers = [broker(0, { directories, hasStrictCordon }), broker(1, { isUp: false }), broker(2)];
  const { moves, problems } = planMoves({ brokers, partitions: [partition(0, [0, 1])] }, { type: 'drain', brokerIds: [1] });
  expect([moves.map(({ to }) => to), problems.length]).toEqual(hasStrictCordon ? [[], 1] : [[[0, 2]], 0]);
});

test('evens out traffic where counts and bytes are even', () => {
  const partitions = times(18, (index) => partition(index, [index % 3], { bytesPerSecond: index % 3 === 0 ? 1e7 : 0 }));
  const { brokers } = planMoves({ brokers: three, partitions }, balance);
  expect(brokers.map(({ after }) => after)).toEqual(times(3, () => ({ replicas: 6, leaders: 6, bytes: 6 * GIB, bytesPerSecond: 2e7 })));
});

test('evens out leaders and their traffic without a copy', () => {
  const cluster = { brokers: three, partitions: times(9, (index) => partition(index, [0, 1, 2], { bytesPerSecond: index > 5 ? 1e7 : 0 })) };
  const plan = planMoves(cluster, balance);
  expect([plan.bytes, ...plan.brokers.map(({ after }) => after.leaders)]).toEqual([0, 3, 3, 3]);
  expect(
    new Set(
      applied(cluster, plan)
        .partitions.slice(6)
        .map(({ leader }) => leader),
    ).size,
  ).toBe(3);
});

test('relieves a full disk into another directory of its broker', () => {
  const directories = [10, 100].map((free, at) => ({ path: `/${at}`, totalBytes: 100 * GIB, usableBytes: free * GIB }));
  const partitions = [70, 12, 8].map((gib, index) => partition(index, [0], { bytes: gib * GIB, logs: [{ brokerId: 0, path: '/0' }] }));
  const { moves } = planMoves({ brokers: [broker(0, { directories }), broker(1)], partitions }, { type: 'relieve-disks' });
  expect(moves).toMatchObject([1, 2].map((index) => ({ partition: index, to: [0], directories: [{ brokerId: 0, path: '/1' }] })));
});

test('balances brokers that share a nearly full disk', () => {
  const directories = [{ path: '/0', totalBytes: 100 * GIB, usableBytes: 10 * GIB, disk: 'one' }];
  const cluster = { brokers: times(3, (id) => broker(id, { directories })), partitions: times(6, (index) => partition(index, [0])) };
  expect(planMoves(cluster, balance).brokers.map(({ after }) => after.replicas)).toEqual([2, 2, 2]);
});

test('a lower factor drops the replica that is not in sync', () => {
  const partitions = [partition(0, [0, 1, 2], { inSyncReplicas: [0, 2] })];
  const { moves } = planMoves({ brokers: three, partitions }, { type: 'replication-factor', topics: ['orders'], replicationFactor: 2 });
  expect(moves).toMatchObject([{ to: [0, 2], bytes: 0 }]);
});

test('a balance leaves a topic whose writes a move would stop', () => {
  const partitions = times(6, (index) => partition(index, [0], { minInSyncReplicas: 2 }));
  expect(planMoves({ brokers: three, partitions }, balance).moves).toHaveLength(4);
  const plan = planMoves({ brokers: three.map((one) => ({ ...one, countsAddedReplicas: true })), partitions }, balance);
  expect(plan).toMatchObject({ moves: [], warnings: [expect.stringContaining('Topic orders stays in place')] });
});

test.each<[Goal, string]>([
  [{ type: 'drain', brokerIds: [7] }, 'The cluster has no broker 7. It has 0, 1, 2.'],
  [{ type: 'drain', brokerIds: [2] }, 'a replication factor of 3 needs as many brokers, and 2 can be used'],
  [{ type: 'replication-factor', topics: ['orders'], replicationFactor: 1 }, 'is below min.insync.replicas=2'],
  [{ type: 'replication-factor', topics: ['other'], replicationFactor: 2 }, 'Topic other does not exist.'],
])('says why it cannot reach %j', (goal, text) => {
  const plan = planMoves({ brokers: three, partitions: [partition(0, [0, 1, 2], { minInSyncReplicas: 2 })] }, goal);
  expect(plan).toMatchObject({ moves: [], problems: [expect.stringContaining(text)] });
});

test('says why a balance leaves a broker with a full disk empty', () => {
  const warningsWith = (freeGib: number) => {
    const directories = [{ path: '/0', totalBytes: 100 * GIB, usableBytes: freeGib * GIB }];
    const partitions = times(4, (index) => partition(index, [0], { bytes: GIB }));
    return planMoves({ brokers: [broker(0), broker(1, { directories })], partitions }, balance).warnings;
  };
  expect(warningsWith(50)).toEqual([]);
  expect(warningsWith(19)).toEqual([
    'A disk of broker 1 is more than 80 % full afterwards.',
    'Broker 1 stays empty, because a balance fills no disk above 80 %.',
  ]);
});
