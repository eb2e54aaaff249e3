/** Turns the flags of a reset into the offset of each partition, with the messages of Kafka's tools. */
import type { Admin, TopicPartition } from '@millrace/admin';
import { type ResetOffset, resetOffsets, type ResetSource, type ResetTarget } from '@millrace/rules/reset-plan';
import type { ToolIo } from '../../cli/io.js';
import { offsetsOrErrors } from '../../cli/log-offsets.js';
import { ToolError } from '../../cli/tool.js';
import { durationMs, startTimeMs } from './datetime.js';
import type { GroupsOptions } from './groups-options.js';

export interface NewOffset extends TopicPartition {
  offset: number;
}

export async function newOffsets(
  groupId: string,
  partitions: readonly TopicPartition[],
  options: GroupsOptions,
  planned: readonly NewOffset[] | null,
  admin: Admin,
  io: ToolIo,
): Promise<NewOffset[]> {
  if (partitions.length === 0) return [];
  const source = resetSource(admin, () => admin.listConsumerGroupOffsets(groupId));
  const target: ResetTarget = planned === null ? targetOf(options, io) : { to: 'offset', value: planned.map(({ offset }) => offset) };
  const offsets = await resetOffsets(source, planned ?? partitions, target);
  const moved = new Set(offsets.map(nameOf));
  const unmoved = partitions.find((one) => !moved.has(nameOf(one)));
  if (unmoved !== undefined)
    throw new ToolError(`Cannot shift offset for partition ${nameOf(unmoved)} since there is no current committed offset`);
  for (const one of offsets) if (one.wanted !== undefined) io.err(adjustmentText(one, one.wanted));
  return offsets.map(({ topic, partition, offset }) => ({ topic, partition, offset }));
}

export function resetSource(admin: Admin, positions: ResetSource['positions']): ResetSource {
  const offsetsAt: ResetSource['offsetsAt'] = async (partitions, at) =>
    (await offsetsOrErrors(admin, partitions, at)).map(({ offset, error, ...partition }) => {
      if (error !== null) throw new ToolError(`Error getting offset of topic partition ${nameOf(partition)}: ${error.message}`);
      return offset;
    });
  return { offsetsAt, positions };
}

function targetOf(options: GroupsOptions, io: ToolIo): ResetTarget {
  if (options.toOffset !== undefined) return { to: 'offset', value: options.toOffset };
  if (options.toEarliest) return { to: 'earliest' };
  if (options.toLatest) return { to: 'latest' };
  if (options.toDatetime !== undefined) return { to: 'time', value: startTimeMs('--to-datetime', options.toDatetime, io.nowMs()) };
  if (options.byDuration !== undefined) return { to: 'time', value: Math.max(0, io.nowMs() - durationMs(options.byDuration)) };
  return options.shiftBy === undefined ? { to: 'current' } : { to: 'shift', value: options.shiftBy };
}

function adjustmentText({ topic, partition, offset }: ResetOffset, wanted: number | null): string {
  if (wanted === null)
    return `\nWarn: Partition ${partition} from topic ${topic} is empty or has no record that late. Falling back to latest known offset.`;
  const side = wanted > offset ? 'higher than latest' : 'lower than earliest';
  return `New offset (${wanted}) is ${side} offset for topic partition ${nameOf({ topic, partition })}. Value will be set to ${offset}`;
}

function nameOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}
