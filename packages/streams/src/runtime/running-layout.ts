/**
 * The leader of a classic group gives tasks to the instances of one topology only. That topology keeps them until its last instance has
 * left, so that a deployment switches once, and no store misses records that another topology has processed in between.
 */
import type { GroupMember } from '@millrace/consumer';
import { differenceText, layoutId, type TaskGroup, type TaskLayout } from './task-layout.js';

/** What each instance tells the leader. */
export interface InstanceData {
  /** The option `applicationServer`. */
  readonly server: string | null;
  /** The tasks whose state the instance has: on disk, or as standby tasks. */
  readonly states: readonly string[];
  /** A member that does not describe its topology gets no tasks. */
  readonly layout?: TaskLayout;
  /** Whether the instance has accepted its last assignment. */
  readonly isRunning?: boolean;
}

export type Instance = GroupMember & InstanceData;

export interface RunningLayout {
  readonly layout: TaskLayout;
  /** The instances that get tasks. */
  readonly instances: readonly Instance[];
  /** The others still have partitions. Their tasks can write to the same changelogs, so no task may begin yet. */
  readonly isHandingOver: boolean;
}

export function instanceOf(member: GroupMember): Instance {
  if (member.userData === undefined) return { ...member, server: null, states: [] };
  const { server, states, layout, isRunning = false } = JSON.parse(Buffer.from(member.userData).toString()) as InstanceData;
  return { ...member, server, states, isRunning, ...(layout !== undefined && { layout }) };
}

/** `own` is that of the leader, which counts if no instance runs yet. */
export function runningLayout(own: TaskLayout, all: readonly Instance[]): RunningLayout {
  const latest = all.filter(({ isRunning }) => isRunning === true).toSorted((left, right) => right.generation - left.generation)[0];
  const chosen = latest?.layout ?? own;
  const id = layoutId(chosen);
  const instances = all.filter(({ layout }) => layout !== undefined && layoutId(layout) === id);
  const layout = { parts: chosen.parts, groups: chosen.groups.map((group) => withAllTopics(group, instances)) };
  const isHandingOver = all.some((one) => !instances.includes(one) && one.ownedPartitions.length > 0);
  return { layout, instances, isHandingOver };
}

/** Why an instance gets no new tasks; undefined if it does. */
export function waitReasonOf(instance: Instance, running: RunningLayout): string | undefined {
  if (running.instances.includes(instance))
    return running.isHandingOver ? 'instances with another topology are giving up their tasks' : undefined;
  return `instances with another topology are running: ${differenceText(instance.layout?.parts ?? [], running.layout.parts)}`;
}

/** One instance can find a topic for a pattern before the others do. */
function withAllTopics(group: TaskGroup, instances: readonly Instance[]): TaskGroup {
  const found = instances.flatMap(({ layout }) => layout!.groups.find(({ id }) => id === group.id)!.topics);
  return { ...group, topics: [...new Set([...group.topics, ...found])] };
}
