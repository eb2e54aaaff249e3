/**
 * An instance checks each assignment before it begins a task. A leader of version 0.4 assigns by its own topology, and a static member gets
 * the assignment of the instance that it replaces.
 */
import type { TopicPartition } from '@millrace/consumer';
import { partitionKey } from '@millrace/network-client';
import type { TaskPlan } from './task-assignor.js';
import { layoutId, type TaskLayout } from './task-layout.js';

const OTHER_TOPOLOGY = 'the assignment was made for another topology';

/** Why the instance must not begin the tasks of these partitions, or null if it may. */
export function reasonToWait(
  layout: TaskLayout,
  plan: TaskPlan,
  assigned: readonly TopicPartition[],
  partitionCounts: ReadonlyMap<string, number>,
): string | null {
  if (plan.layoutId !== undefined && plan.layoutId !== layoutId(layout)) return OTHER_TOPOLOGY;
  if (plan.waitReason !== undefined) return plan.waitReason;
  const planned = Object.keys(plan.taskCounts).join(', ');
  const own = layout.groups.map(({ id }) => id).join(', ');
  if (planned !== own) return `${OTHER_TOPOLOGY}: it has the subtopologies ${planned}, and this topology has ${own}`;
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
