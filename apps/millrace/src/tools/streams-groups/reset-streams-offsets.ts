/** `kafka-streams-groups --reset-offsets` and `--delete-offsets`. */
import type { Admin, TopicPartition } from '@millrace/admin';
import { deleteOffsets } from '../consumer-groups/delete-groups.js';
import { resetInactiveGroups } from '../consumer-groups/reset-offsets.js';
import { partitionsOfTopics } from '../consumer-groups/topic-scope.js';
import type { ToolIo } from '../../cli/io.js';
import { ToolError } from '../../cli/tool.js';
import { describedGroups, type StreamsGroup } from './describe-streams-groups.js';
import { deleteInternalTopics, internalTopicsOf } from './internal-topics.js';
import type { StreamsGroupsOptions } from './streams-groups-options.js';

export async function resetStreamsOffsets(
  groupIds: readonly string[],
  options: StreamsGroupsOptions,
  admin: Admin,
  io: ToolIo,
): Promise<number> {
  const groups = await describedGroups(groupIds, admin);
  const internal = new Set(groups.flatMap(internalTopicsOf));
  const wanted = options.deleteAllInternalTopics ? internal : new Set(options.deleteInternalTopic);
  for (const topic of wanted)
    if (!internal.has(topic)) throw new ToolError(`--delete-internal-topic: '${topic}' is not an internal topic of these groups`);
  const partitionsOf = async (groupId: string, ofGroup: ToolIo): Promise<TopicPartition[]> => {
    const group = groups.find((described) => described.groupId === groupId);
    return group === undefined ? [] : partitionsToReset(group, options, admin, ofGroup);
  };
  const reset = await resetInactiveGroups(groups, partitionsOf, options, admin, io);
  const ownTopics = groups.filter(({ groupId }) => reset.includes(groupId)).flatMap(internalTopicsOf);
  await deleteInternalTopics(
    ownTopics.filter((topic) => wanted.has(topic)),
    admin,
  );
  return 0;
}

export async function deleteStreamsOffsets(groupId: string, options: StreamsGroupsOptions, admin: Admin, io: ToolIo): Promise<number> {
  let scopes = options.inputTopic ?? [];
  if (options.allInputTopics) {
    const groups = await describedGroups([groupId], admin);
    const partitions = await Promise.all(groups.map((group) => committedInput(group, admin)));
    scopes = partitions.flat().map(({ topic, partition }) => `${topic}:${partition}`);
  }
  return deleteOffsets(groupId, scopes, admin, io, 'streams');
}

export async function partitionsToReset(
  group: StreamsGroup,
  { inputTopic, allInputTopics }: StreamsGroupsOptions,
  admin: Admin,
  io: ToolIo,
): Promise<TopicPartition[]> {
  const committed = await committedInput(group, admin);
  if (allInputTopics) return committed;
  const partitions = await partitionsOfTopics(inputTopic ?? [], admin);
  const isCommitted = ({ topic, partition }: TopicPartition): boolean =>
    committed.some((other) => other.topic === topic && other.partition === partition);
  if (partitions.every(isCommitted)) return partitions;
  io.err(`\nError: One or more topics are not part of the group '${group.groupId}'.`);
  return [];
}

/** The partitions of input topics for which the group has offsets. */
async function committedInput({ groupId, subtopologies }: StreamsGroup, admin: Admin): Promise<TopicPartition[]> {
  const input = new Set(subtopologies.flatMap(({ sourceTopics }) => sourceTopics));
  const committed = await admin.listConsumerGroupOffsets(groupId);
  return committed.filter(({ topic }) => input.has(topic)).map(({ topic, partition }) => ({ topic, partition }));
}
