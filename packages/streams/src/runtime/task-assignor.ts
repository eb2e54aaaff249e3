/**
 * Assigns whole tasks: all partitions with the same number of the topics that a subtopology reads. Tasks stay where they are if that is
 * fair, because their state is there. One that moves is first given up by its owner (KIP-429). Standby tasks keep copies of the state.
 */
import type { Assignor, GroupMember, TopicPartition } from '@millrace/consumer';
import { instanceOf, runningLayout, waitReasonOf, type Instance, type InstanceData } from './running-layout.js';
import { layoutId, type TaskGroup, type TaskLayout } from './task-layout.js';

/** An instance of the application. */
export interface InstanceMetadata {
  /** Its option `applicationServer`. */
  readonly server: string | null;
  /** Task IDs, such as '0_1'. */
  readonly active: readonly string[];
  readonly standby: readonly string[];
}

/** What each instance gets with its partitions. */
export interface TaskPlan {
  readonly standby: readonly string[];
  readonly instances: readonly InstanceMetadata[];
  /** The number of tasks of each subtopology. */
  readonly taskCounts: Readonly<Record<number, number>>;
  /** The topology of the instance for which the plan was made. */
  readonly layoutId?: string;
  /** Why the instance gets no new tasks. */
  readonly waitReason?: string | undefined;
}

export interface TaskAssignorOptions {
  readonly layout: TaskLayout;
  readonly standbyReplicas: number;
  instance(): Omit<InstanceData, 'layout'>;
  onPlan(plan: TaskPlan): void;
}

export function taskAssignor({ layout, standbyReplicas, instance, onPlan }: TaskAssignorOptions): Assignor {
  return {
    name: 'millrace-streams',
    isCooperative: true,
    assign: (members, counts) => assign(layout, members.map(instanceOf), counts),
    userData: () => Buffer.from(JSON.stringify({ ...instance(), layout })),
    assignmentData: (members, assignment, counts) => plans(layout, standbyReplicas, members.map(instanceOf), assignment, counts),
    onAssignment: (data) => onPlan(JSON.parse(Buffer.from(data).toString()) as TaskPlan),
  };
}

/** Splits an ID such as '0_1'. */
export function parseTaskId(id: string): { subtopology: number; partition: number } {
  const [subtopology, partition] = id.split('_').map(Number) as [number, number];
  return { subtopology, partition };
}

interface Task {
  readonly id: string;
  readonly partitions: readonly TopicPartition[];
  /** The member that has the task now. */
  readonly owner: string | null;
}

interface Share {
  readonly memberId: string;
  readonly states: ReadonlySet<string>;
  /** The tasks of the subtopology that is being assigned. */
  tasks: Task[];
  /** Of all subtopologies so far. */
  total: number;
  readonly assigned: Task[];
}

function assign(own: TaskLayout, all: readonly Instance[], counts: ReadonlyMap<string, number>): Map<string, TopicPartition[]> {
  const running = runningLayout(own, all);
  const owners = ownersOf(all);
  const assignment = new Map(all.map(({ memberId }): [string, TopicPartition[]] => [memberId, []]));
  for (const { memberId, assigned } of shareOut(running.layout.groups, running.instances, counts, owners)) {
    for (const { partitions } of assigned) {
      const owned = partitions.filter((place) => ownerOf(place, owners) === memberId);
      const free = partitions.filter((place) => ownerOf(place, owners) === null);
      // A member gets the rest of a task at once, when the others have given up all of it.
      const isComplete = owned.length + free.length === partitions.length && !running.isHandingOver;
      assignment.get(memberId)!.push(...(isComplete ? partitions : owned));
    }
  }
  return new Map([...assignment].toSorted(([left], [right]) => (left < right ? -1 : 1)));
}

/** Every member gets its share of each subtopology, because their tasks differ in their work. */
function shareOut(
  groups: readonly TaskGroup[],
  members: readonly Instance[],
  counts: ReadonlyMap<string, number>,
  owners: ReadonlyMap<string, GroupMember>,
): Share[] {
  const shares = members
    .map(({ memberId, states }): Share => ({ memberId, states: new Set(states), tasks: [], total: 0, assigned: [] }))
    .toSorted((left, right) => (left.memberId < right.memberId ? -1 : 1));
  const give = (share: Share, task: Task): void => {
    share.tasks.push(task);
    share.total++;
  };
  for (const group of groups) {
    for (const share of shares) share.tasks = [];
    const moving: Task[] = [];
    for (const task of tasksOf(group, counts, owners)) {
      const share = shares.find(({ memberId }) => memberId === task.owner);
      if (share === undefined) moving.push(task);
      else give(share, task);
    }
    for (const task of moving) {
      const sorted = byLoad(shares);
      give(sorted.find(({ states }) => states.has(task.id)) ?? sorted[0]!, task);
    }
    for (;;) {
      const sorted = byLoad(shares);
      const [least, most] = [sorted[0]!, sorted.at(-1)!];
      const difference = most.tasks.length - least.tasks.length;
      if (difference < 1 || (difference === 1 && most.total - least.total < 2)) break;
      // Giving up a running task takes another rebalance. A member that did so to keep a new one could swap the two for ever.
      const added = most.tasks.filter(({ owner }) => owner !== most.memberId);
      const movable = added.length > 0 ? added : most.tasks;
      const preferred = movable.findLast(({ id }) => least.states.has(id)) ?? movable.findLast(({ id }) => !most.states.has(id));
      const moved = preferred ?? movable.at(-1)!;
      most.tasks.splice(most.tasks.indexOf(moved), 1);
      give(least, moved);
      most.total--;
    }
    for (const { tasks, assigned } of shares) assigned.push(...tasks);
  }
  return shares;
}

/** Chooses the standby tasks, which stay where a copy is if that is fair, and tells all members about each other. */
function plans(
  own: TaskLayout,
  standbyReplicas: number,
  all: readonly Instance[],
  assignment: ReadonlyMap<string, readonly TopicPartition[]>,
  counts: ReadonlyMap<string, number>,
): Map<string, Uint8Array> {
  const running = runningLayout(own, all);
  const { groups } = running.layout;
  const placed = all.map((instance) => {
    const active = new Set<string>();
    for (const { topic, partition } of assignment.get(instance.memberId) ?? []) {
      const group = groups.find(({ topics }) => topics.includes(topic));
      if (group !== undefined) active.add(`${group.id}_${partition}`);
    }
    return { instance, active, standby: [] as string[] };
  });
  const candidates = placed.filter(({ instance }) => running.instances.includes(instance));
  for (const group of groups.filter(({ hasState }) => hasState)) {
    for (const { id } of tasksOf(group, counts, new Map())) {
      const rank = ({ standby, instance }: (typeof placed)[number]): number => standby.length - (instance.states.includes(id) ? 1.5 : 0);
      const others = candidates.filter(({ active }) => !active.has(id)).toSorted((left, right) => rank(left) - rank(right));
      for (const { standby } of others.slice(0, standbyReplicas)) standby.push(id);
    }
  }
  const taskCounts = Object.fromEntries(groups.map((group) => [group.id, tasksOf(group, counts, new Map()).length]));
  const instances = placed.map(({ instance, active, standby }): InstanceMetadata => ({
    server: instance.server,
    active: [...active],
    standby,
  }));
  const planOf = ({ instance, standby }: (typeof placed)[number]): TaskPlan => {
    const { layout } = instance;
    const id = layout === undefined ? '' : layoutId(layout);
    const plan = { standby, instances, taskCounts, layoutId: id, waitReason: waitReasonOf(instance, running) };
    return layout === undefined || running.instances.includes(instance) ? plan : renumbered(plan, groups, layout.groups);
  };
  return new Map(placed.map((one) => [one.instance.memberId, Buffer.from(JSON.stringify(planOf(one)))]));
}

/** An instance that waits can forward queries for those of its subtopologies that read the same topics as a running one. */
function renumbered(plan: TaskPlan, running: readonly TaskGroup[], own: readonly TaskGroup[]): TaskPlan {
  const ids = new Map<number, number>();
  for (const { id, topics } of own) {
    const same = running.find((group) => sameTopics(group.topics, topics));
    if (same !== undefined) ids.set(same.id, id);
  }
  const ownIds = (tasks: readonly string[]): string[] =>
    tasks.map(parseTaskId).flatMap(({ subtopology, partition }) => (ids.has(subtopology) ? [`${ids.get(subtopology)}_${partition}`] : []));
  return {
    ...plan,
    instances: plan.instances.map(({ server, active, standby }) => ({ server, active: ownIds(active), standby: ownIds(standby) })),
    taskCounts: Object.fromEntries([...ids].map(([theirs, id]) => [id, plan.taskCounts[theirs]!])),
  };
}

function sameTopics(left: readonly string[], right: readonly string[]): boolean {
  return left.toSorted().join() === right.toSorted().join();
}

function byLoad(shares: readonly Share[]): Share[] {
  return shares.toSorted((left, right) => left.tasks.length - right.tasks.length || left.total - right.total);
}

/** The members by the partitions that they have now. After a split of the group, the later generation counts. */
function ownersOf(members: readonly GroupMember[]): Map<string, GroupMember> {
  const owners = new Map<string, GroupMember>();
  for (const member of members) {
    for (const { topic, partition } of member.ownedPartitions) {
      const key = `${topic}-${partition}`;
      if (member.generation >= (owners.get(key)?.generation ?? -Infinity)) owners.set(key, member);
    }
  }
  return owners;
}

function ownerOf({ topic, partition }: TopicPartition, owners: ReadonlyMap<string, GroupMember>): string | null {
  return owners.get(`${topic}-${partition}`)?.memberId ?? null;
}

function tasksOf({ id, topics }: TaskGroup, counts: ReadonlyMap<string, number>, owners: ReadonlyMap<string, GroupMember>): Task[] {
  const count = Math.max(0, ...topics.map((topic) => counts.get(topic) ?? 0));
  return Array.from({ length: count }, (_, partition): Task => {
    const partitions = topics.filter((topic) => partition < (counts.get(topic) ?? 0)).map((topic) => ({ topic, partition }));
    const owner = partitions.map((place) => ownerOf(place, owners)).find((memberId) => memberId !== null);
    return { id: `${id}_${partition}`, partitions, owner: owner ?? null };
  });
}
