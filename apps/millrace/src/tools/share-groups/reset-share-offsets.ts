/** `kafka-share-groups --reset-offsets`. */
import type { Admin, TopicPartition } from '@millrace/admin';
import { type NewOffset, newOffsets } from '../consumer-groups/new-offsets.js';
import { printOffsets } from '../consumer-groups/reset-offsets.js';
import { partitionsOfTopics, requirePartitions } from '../consumer-groups/topic-scope.js';
import type { ToolIo } from '../../cli/io.js';
import { ToolError } from '../../cli/tool.js';
import type { ShareGroupsOptions } from './share-groups-options.js';

/** @param onPlan is called before anything changes */
export async function resetShareOffsets(
  groupId: string,
  options: ShareGroupsOptions,
  admin: Admin,
  io: ToolIo,
  onPlan?: (offsets: readonly NewOffset[]) => Promise<void>,
): Promise<number> {
  // The reader of CSV would delay --help.
  const { readResetPlan } = await import('../consumer-groups/reset-plan.js');
  const plan = options.fromFile === undefined ? null : (readResetPlan(options.fromFile, io, [groupId]).get(groupId) ?? []);
  const [group] = await admin.describeShareGroups([groupId]);
  // A group that does not exist begins with these offsets.
  if (group?.error === null && group.state !== 'Empty') throw new ToolError(`Share group '${groupId}' is not empty.`);
  if (plan !== null) await requirePartitions(plan, admin);
  const partitions = plan ?? (await partitionsToReset(groupId, options, admin));
  const offsets = await newOffsets(groupId, partitions, options, plan, admin, io);
  await onPlan?.(offsets);
  if (options.execute && offsets.length > 0) await admin.alterShareGroupOffsets(groupId, offsets);
  printOffsets(new Map([[groupId, offsets]]), io);
  return 0;
}

async function partitionsToReset(groupId: string, options: ShareGroupsOptions, admin: Admin): Promise<TopicPartition[]> {
  if (options.topic !== undefined) return partitionsOfTopics(options.topic, admin);
  return (await admin.listShareGroupOffsets(groupId)).map(({ topic, partition }) => ({ topic, partition }));
}
