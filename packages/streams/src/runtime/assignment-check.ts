/** An instance checks each assignment before it begins a task, because a static member gets that of the instance that it replaces. */
import type { TopicPartition } from '@millrace/consumer';
import { partitionKey } from '@millrace/network-client';
import type { InstanceMetadata, TaskPlan } from './task-assignor.js';
import { layoutId, type TaskLayout } from './task-layout.js';

const OTHER_TOPOLOGY = 'the assignment was made for another topology';

/** Why the instance must not begin the tasks of these partitions, or null if it may. */
export function reasonToWait(
  layout: TaskLayout,
  plan: TaskPlan,
  assigned: readonly TopicPartition[],
  partitionCounts: ReadonlyMap<string, number>,
): string | null {
  if (plan.layoutId !== layoutId(layout)) return OTHER_TOPOLOGY;
  if (plan.waitReason !== undefined) return plan.waitReason;
  const keys = new Set(assigned.map(({ topic, partition }) => partitionKey(topic, partition)));
  const active = new Set(plan.instances.flatMap((instance) => instance.active));
  for (const { topic, partition } of assigned) {
    const group = layout.groups.find(({ topics }) => topics.includes(topic));
    if (group === undefined) return `${OTHER_TOPOLOGY}: this one does not read ${topic}`;
    const task = `${group.id}_${partition}`;
    const missing = group.topics.find((input) => partition < partitionCounts.get(input)! && !keys.has(partitionKey(input, partition)));
    if (missing !== undefined) return `task ${task} was assigned without its input ${missing}`;
    if (!active.has(task)) return `${OTHER_TOPOLOGY}: it does not read ${topic} in subtopology ${group.id}`;
  }
  return null;
}

interface Member extends Omit<InstanceMetadata, 'standby'> {
  readonly layout: TaskLayout;
}

/** Whether the plan has the member's topology, and sends the queries for its tasks to its address. */
export function isMadeFor(member: Member, plan: TaskPlan): boolean {
  if (plan.layoutId !== layoutId(member.layout)) return false;
  return plan.instances.some(
    ({ server, active, standby }) => server === member.server && isSame(active, member.active) && isSame(standby, plan.standby),
  );
}

function isSame(tasks: readonly string[], others: readonly string[]): boolean {
  return tasks.length === others.length && tasks.every((task) => others.includes(task));
}
