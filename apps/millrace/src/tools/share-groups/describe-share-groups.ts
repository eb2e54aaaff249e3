/** `kafka-share-groups --describe`. */
import type { Admin, TopicPartition, ShareGroupDescription, ShareGroupOffset } from '@millrace/admin';
import { mapConcurrently } from '@millrace/platform/map-concurrently';
import { addressText } from '@millrace/text/address';
import type { ToolIo } from '../../cli/io.js';
import { printColumns, printJson } from '../../cli/output.js';
import { byTopicAndPartition } from '../../cli/topic-filter.js';
import type { ShareGroupsOptions } from './share-groups-options.js';

type Described = ShareGroupDescription;

export async function describeShareGroups(
  groupIds: readonly string[],
  options: ShareGroupsOptions,
  admin: Admin,
  io: ToolIo,
): Promise<number> {
  const groups = (await admin.describeShareGroups(groupIds)).toSorted((one, other) => (one.groupId < other.groupId ? -1 : 1));
  for (const { error } of groups) if (error !== null) throw error;
  const described: object[] = [];
  const verbose = options.verbose === true;
  if (options.members || options.state !== undefined)
    for (const group of groups) {
      if (group.state === 'Empty') io.err(`\nShare group '${group.groupId}' has no active members.`);
      if (!options.json && options.members) printMembers(group, verbose, io);
      else if (!options.json) printState(group, verbose, io);
      const { members, ...rest } = group;
      described.push(options.members ? group : { ...rest, memberCount: members.length });
    }
  else
    await mapConcurrently(groups, ({ groupId }) => admin.listShareGroupOffsets(groupId), {
      onResult(found, { groupId, state }) {
        const offsets = found.toSorted(byTopicAndPartition);
        described.push({ groupId, state, offsets });
        if (!options.json) printOffsets(groupId, offsets, verbose, io);
      },
    });
  if (options.json) printJson(io, described);
  return 0;
}

function printOffsets(groupId: string, offsets: readonly ShareGroupOffset[], verbose: boolean, io: ToolIo): void {
  if (offsets.length === 0) return io.out(`\nShare group '${groupId}' has no offset information.`);
  const rows = offsets.map(({ topic, partition, leaderEpoch, startOffset, lag }) => [
    groupId,
    topic,
    partition,
    ...(verbose ? [leaderEpoch] : []),
    startOffset,
    lag,
  ]);
  const heading = ['GROUP', 'TOPIC', 'PARTITION', ...(verbose ? ['LEADER-EPOCH'] : []), 'START-OFFSET', 'LAG'];
  printColumns(io, heading, [15, 15, -10, ...(verbose ? [-13] : []), -13], rows);
}

function printState({ groupId, coordinator, state, epoch, assignmentEpoch, members }: Described, verbose: boolean, io: ToolIo): void {
  const address = `${addressText(coordinator)}  (${coordinator.nodeId})`;
  const epochs = verbose ? [epoch, assignmentEpoch] : [];
  const heading = ['GROUP', 'COORDINATOR (ID)', 'STATE', ...(verbose ? ['GROUP-EPOCH', 'ASSIGNMENT-EPOCH'] : []), '#MEMBERS'];
  printColumns(io, heading, [15, 25, -15, ...(verbose ? [-12, -17] : [])], [[groupId, address, state, ...epochs, members.length]]);
}

function printMembers({ groupId, members }: Described, verbose: boolean, io: ToolIo): void {
  if (members.length === 0) return;
  const rows = members
    .toSorted((one, other) => (one.memberId < other.memberId ? -1 : 1))
    .map(({ memberId, clientHost, clientId, assignment, epoch }) => {
      return [groupId, memberId, clientHost, clientId, assignment.length, ...(verbose ? [epoch] : []), assignmentText(assignment)];
    });
  const heading = ['GROUP', 'CONSUMER-ID', 'HOST', 'CLIENT-ID', '#PARTITIONS', ...(verbose ? ['MEMBER-EPOCH'] : []), 'ASSIGNMENT'];
  printColumns(io, heading, [15, 15, 15, 15, -12, ...(verbose ? [-13] : [])], rows);
}

/** `orders:0,1;payments:2`. */
function assignmentText(assignment: readonly TopicPartition[]): string {
  const byTopic = new Map<string, number[]>();
  for (const { topic, partition } of assignment) byTopic.set(topic, [...(byTopic.get(topic) ?? []), partition]);
  return [...byTopic]
    .map(([topic, partitions]) => `${topic}:${partitions.toSorted((one, other) => one - other).join(',')}`)
    .toSorted()
    .join(';');
}
