/** `kafka-consumer-groups --describe --members`. */
import type { Admin, GroupDescription, MemberDescription, TopicPartition } from '@millrace/admin';
import type { ToolIo } from '../../cli/io.js';
import { cell, columnWidth, printHeading, printJson } from '../../cli/output.js';
import { describedGroups, groupJson, printStateMessage, type DescribeGroupsOptions } from './describe-states.js';

export async function describeMembers(
  groupIds: readonly string[],
  { verbose, json }: DescribeGroupsOptions,
  admin: Admin,
  io: ToolIo,
): Promise<number> {
  const groups = await describedGroups(groupIds, admin);
  for (const group of groups) {
    printStateMessage(group.groupId, group.state, group.members.length, io);
    if (group.state !== 'Dead' && !json) printMembers(group, verbose === true, io);
  }
  if (json) printJson(io, groups.map(membersJson));
  return 0;
}

function membersJson(group: GroupDescription): object {
  return { ...groupJson(group), members: group.members.map(({ clientHost, ...member }) => ({ ...member, host: clientHost })) };
}

/** A classic group has no epochs and no target assignment. */
function printMembers({ groupId, members, targetAssignmentEpoch }: GroupDescription, verbose: boolean, io: ToolIo): void {
  const isStatic = members.some((member) => member.groupInstanceId !== null);
  // While the group changes its protocol it has members of both.
  const isMixed = new Set(members.map(({ upgraded }) => upgraded)).size > 1;
  const groupWidth = columnWidth(
    members.map(() => groupId),
    15,
  );
  const widths = {
    memberId: columnWidth(
      members.map((member) => member.memberId),
      15,
    ),
    instance: columnWidth(
      members.map((member) => member.groupInstanceId ?? ''),
      17,
    ),
    host: columnWidth(
      members.map((member) => member.clientHost),
      15,
    ),
    clientId: columnWidth(
      members.map((member) => member.clientId),
      15,
    ),
    assignment: columnWidth(
      members.map(({ assignment }) => assignmentText(assignment)),
      20,
    ),
    target: columnWidth(
      members.map(({ targetAssignment }) => assignmentText(targetAssignment)),
      20,
    ),
  };
  const line = ({
    memberId,
    groupInstanceId,
    clientHost,
    clientId,
    assignment,
    epoch,
    targetAssignment,
    upgraded,
  }: MemberDescription): string =>
    [
      cell(groupId, groupWidth),
      cell(memberId, widths.memberId),
      ...(isStatic ? [cell(groupInstanceId ?? '', widths.instance)] : []),
      cell(clientHost, widths.host),
      cell(clientId, widths.clientId),
      cell(assignment.length, 15),
      ...(verbose
        ? [
            cell(epoch, 15),
            cell(assignmentText(assignment), widths.assignment),
            cell(targetAssignmentEpoch, 15),
            cell(assignmentText(targetAssignment), widths.target),
            ...(isMixed ? [String(upgraded)] : []),
          ]
        : ['']),
    ].join(' ');
  io.out('');
  printHeading(io, header(isStatic, isMixed, verbose, groupWidth, widths));
  for (const member of members) io.out(line(member));
}

function header(
  isStatic: boolean,
  isMixed: boolean,
  verbose: boolean,
  groupWidth: number,
  widths: { memberId: number; instance: number; host: number; clientId: number; assignment: number; target: number },
): string {
  return [
    cell('GROUP', groupWidth),
    cell('CONSUMER-ID', widths.memberId),
    ...(isStatic ? [cell('GROUP-INSTANCE-ID', widths.instance)] : []),
    cell('HOST', widths.host),
    cell('CLIENT-ID', widths.clientId),
    cell('#PARTITIONS', 15),
    ...(verbose
      ? [
          cell('CURRENT-EPOCH', 15),
          cell('CURRENT-ASSIGNMENT', widths.assignment),
          cell('TARGET-EPOCH', 15),
          cell('TARGET-ASSIGNMENT', widths.target),
          ...(isMixed ? ['UPGRADED'] : []),
        ]
      : ['']),
  ].join(' ');
}

/** `orders:0,1;payments:2`. */
function assignmentText(assignment: readonly TopicPartition[] | null): string {
  const byTopic = new Map<string, number[]>();
  for (const { topic, partition } of assignment ?? []) byTopic.set(topic, [...(byTopic.get(topic) ?? []), partition]);
  if (byTopic.size === 0) return '-';
  return [...byTopic]
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([topic, partitions]) => `${topic}:${partitions.toSorted((a, b) => a - b).join(',')}`)
    .join(';');
}
