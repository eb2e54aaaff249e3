import type { GroupMember, TopicPartition } from '@millrace/consumer';
import { seededRandom } from '@millrace/platform/simulated';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { taskAssignor } from '../src/runtime/task-assignor.js';
import { layoutId } from '../src/runtime/task-layout.js';

const layout = {
  groups: [
    { id: 0, topics: ['orders', 'users'], hasState: false },
    { id: 2, topics: ['repartition'], hasState: true },
  ],
  parts: ['input users'],
};
const assignor = taskAssignor({
  layout,
  standbyReplicas: 1,
  instance: () => ({ server: null, states: [] }),
  onPlan: () => {},
});
const counts = new Map([
  ['orders', 3],
  ['users', 3],
  ['repartition', 4],
]);

function member(memberId: string, ownedPartitions: readonly TopicPartition[] = [], generation = 1): GroupMember {
  return { memberId, groupInstanceId: null, topics: [...counts.keys()], ownedPartitions, generation, userData: dataOf({ layout }) };
}

function dataOf(fields: object): Buffer {
  return Buffer.from(JSON.stringify({ server: null, states: [], ...fields }));
}

function text(assignment: Map<string, TopicPartition[]>): string[] {
  return [...assignment].map(([id, partitions]) => `${id}: ${partitions.map(({ topic, partition }) => `${topic}-${partition}`).join(' ')}`);
}

test('assigns the partitions of a task together, and a share of each subtopology to every member', () => {
  expect(text(assignor.assign([member('b'), member('a')], counts))).toEqual([
    'a: orders-0 users-0 orders-2 users-2 repartition-1 repartition-3',
    'b: orders-1 users-1 repartition-0 repartition-2',
  ]);
});

test('moves only as many tasks as a new member needs, and assigns them when their owner has given them up', () => {
  const all = assignor.assign([member('a')], counts).get('a')!;
  const first = assignor.assign([member('a', all), member('b')], counts);
  expect(text(first)).toEqual(['a: orders-0 users-0 orders-1 users-1 repartition-0 repartition-1', 'b: ']);
  const second = assignor.assign([member('a', first.get('a')), member('b')], counts);
  expect(text(second)).toEqual([
    'a: orders-0 users-0 orders-1 users-1 repartition-0 repartition-1',
    'b: orders-2 users-2 repartition-2 repartition-3',
  ]);
  const stable = assignor.assign([member('a', second.get('a')), member('b', second.get('b'))], counts);
  expect(text(stable)).toEqual(text(second));
});

test('believes the later generation if two members claim a task', () => {
  const place = [{ topic: 'repartition', partition: 0 }];
  const assignment = assignor.assign([member('a', place, 1), member('b', place, 2)], new Map([['repartition', 1]]));
  expect(text(assignment)).toEqual(['a: ', 'b: repartition-0']);
});

test('gives tasks without an owner to the members that have their state', () => {
  const withState = (memberId: string, ...states: string[]): GroupMember => ({
    ...member(memberId),
    userData: dataOf({ server: `${memberId}:80`, states, layout }),
  });
  const members = [withState('a', '2_3', '2_2'), withState('b', '2_0')];
  const assignment = assignor.assign(members, counts);
  expect(text(assignment)).toEqual([
    'a: orders-0 users-0 orders-2 users-2 repartition-2 repartition-3',
    'b: orders-1 users-1 repartition-0 repartition-1',
  ]);
  const plans = assignor.assignmentData!(members, assignment, counts);
  expect(JSON.parse(Buffer.from(plans.get('a')!).toString())).toEqual({
    layoutId: layoutId(layout),
    standby: ['2_0', '2_1'],
    taskCounts: { 0: 3, 2: 4 },
    instances: [
      { server: 'a:80', active: ['0_0', '0_2', '2_2', '2_3'], standby: ['2_0', '2_1'] },
      { server: 'b:80', active: ['0_1', '2_0', '2_1'], standby: ['2_2', '2_3'] },
    ],
  });
});

test.each(['memory', 'disk'])('the rebalances after a member joins or leaves come to an end, with state in %s', (kind) => {
  for (const seed of seeds({ short: 40, full: 2_000 })) {
    const random = seededRandom(seed);
    const groups = Array.from({ length: 1 + random.below(5) }, (_, id) => ({ id, topics: [`t${id}`], hasState: random.below(4) > 0 }));
    const own = { groups, parts: [] };
    const sizes = new Map(groups.map(({ topics }) => [topics[0], 1 + random.below(8)]));
    const taskCount = [...sizes.values()].reduce((sum, size) => sum + size);
    const standbyReplicas = random.below(3);
    const leader = taskAssignor({ layout: own, standbyReplicas, instance: () => ({ server: null, states: [] }), onPlan: () => {} });
    const instances = [];
    /** Returns the number of tasks that run afterwards. */
    const rebalance = (): number => {
      const members = instances.map(({ id, owned, states }) => ({
        ...member(id, owned),
        topics: [...sizes.keys()],
        userData: dataOf({ layout: own, states }),
      }));
      const assignment = leader.assign(members, sizes);
      const plans = leader.assignmentData!(members, assignment, sizes);
      for (const [index, instance] of instances.entries()) {
        const { active, standby } = JSON.parse(Buffer.from(plans.get(instance.id)!).toString()).instances[index];
        instance.owned = assignment.get(instance.id);
        instance.states = kind === 'memory' ? standby : [...new Set([...instance.states, ...active, ...standby])];
      }
      return [...assignment.values()].flat().length;
    };
    for (let step = 0; step < 7; step++) {
      if (instances.length > 1 && random.below(3) === 0) instances.splice(random.below(instances.length), 1);
      else instances.push({ id: `${random.below(10)}-${step}`, owned: [], states: [] });
      for (let rounds = 1; rebalance() < taskCount; rounds++) expect(rounds, `seed ${seed}, ${standbyReplicas} standbys`).toBeLessThan(20);
    }
  }
});

const otherLayout = { groups: [{ id: 0, topics: ['orders'], hasState: true }], parts: ['store sums'] };

test('leaves all tasks to the topology that runs, also if the leader has another one', () => {
  const members = [member('a'), { ...member('b'), userData: dataOf({ layout: otherLayout, isRunning: true }) }];
  const assignment = assignor.assign(members, counts);
  expect(text(assignment)).toEqual(['a: ', 'b: orders-0 orders-1 orders-2']);
  expect(JSON.parse(Buffer.from(assignor.assignmentData!(members, assignment, counts).get('a')!).toString())).toMatchObject({
    standby: [],
    waitReason: 'instances with another topology are running: this topology adds input users; this topology lacks store sums',
  });
});

test('begins no task while an instance with another topology has a partition', () => {
  const other = { ...member('b', [{ topic: 'orders', partition: 0 }]), topics: ['orders'], userData: dataOf({}) };
  expect(text(assignor.assign([member('a'), other], counts))).toEqual(['a: ', 'b: ']);
});

test('gives no task to an instance that does not describe its topology', () => {
  const undescribed = { ...member('b'), userData: dataOf({}) };
  expect(text(assignor.assign([member('a'), undescribed], counts))).toEqual([...text(assignor.assign([member('a')], counts)), 'b: ']);
});
