/** `kafka-consumer-groups --describe --state`. */
import type { Admin, GroupDescription } from '@millrace/admin';
import { addressText } from '@millrace/text/address';
import { describedConsumerGroups } from '../../cli/admin-results.js';
import type { ToolIo } from '../../cli/io.js';
import { cell, printHeading, printJson } from '../../cli/output.js';

export interface DescribeGroupsOptions {
  verbose?: true;
  json?: true;
}

export async function describeStates(
  groupIds: readonly string[],
  { verbose, json }: DescribeGroupsOptions,
  admin: Admin,
  io: ToolIo,
): Promise<number> {
  const groups = await describedGroups(groupIds, admin);
  for (const group of groups) {
    if (printStateMessage(group.groupId, group.state, 1, io) && !json) printState(group, verbose === true, io);
  }
  if (json)
    printJson(
      io,
      groups.map((group) => ({ ...groupJson(group), memberCount: group.members.length })),
    );
  return 0;
}

/** A group as `--json` prints it, without its members. */
export function groupJson({ groupId, state, assignor, coordinator, epoch, targetAssignmentEpoch }: GroupDescription): object {
  const { nodeId: id, host, port } = coordinator;
  return { groupId, state, protocol: assignor, coordinator: { id, host, port }, epoch, targetAssignmentEpoch };
}

/** Sorted by group ID. */
export async function describedGroups(groupIds: readonly string[], admin: Admin): Promise<GroupDescription[]> {
  const groups = await describedConsumerGroups(admin, groupIds);
  return groups.toSorted((a, b) => (a.groupId < b.groupId ? -1 : 1));
}

/** A classic group has no epochs. */
function printState(
  { groupId, coordinator, assignor, state, epoch, targetAssignmentEpoch, members }: GroupDescription,
  verbose: boolean,
  io: ToolIo,
): void {
  const address = `${addressText(coordinator)}  (${coordinator.nodeId})`;
  const groupWidth = Math.max(15, groupId.length);
  const line = (group: string, where: string, strategy: string, name: string, epochs: readonly string[], count: string | number): string =>
    [cell(group, groupWidth), cell(where, Math.max(25, address.length)), cell(strategy, 20), cell(name, 20), ...epochs, count].join(' ');
  io.out('');
  printHeading(
    io,
    line(
      'GROUP',
      'COORDINATOR (ID)',
      'ASSIGNMENT-STRATEGY',
      'STATE',
      verbose ? [cell('GROUP-EPOCH', 15), cell('TARGET-ASSIGNMENT-EPOCH', 25)] : [],
      '#MEMBERS',
    ),
  );
  io.out(
    line(
      groupId,
      address,
      assignor === '' ? '-' : assignor,
      state,
      verbose ? [cell(epoch, 15), cell(targetAssignmentEpoch, 25)] : [],
      members.length,
    ),
  );
}

const rebalancing: ReadonlySet<string> = new Set(['PreparingRebalance', 'CompletingRebalance', 'Assigning', 'Reconciling']);

/** Prints Kafka's message about the state of a group, if any. Returns false if there is no table to print. */
export function printStateMessage(groupId: string, state: string, rows: number, io: ToolIo): boolean {
  if (state === 'Dead') io.err(`\nError: Consumer group '${groupId}' does not exist.`);
  else if (state === 'Empty') io.err(`\nConsumer group '${groupId}' has no active members.`);
  else if (rebalancing.has(state)) io.err(`\nWarning: Consumer group '${groupId}' is rebalancing.`);
  return state !== 'Dead' && rows > 0;
}
