/** What `kafka-share-groups` and `kafka-streams-groups` do alike: listing and deleting groups. */
import type { Admin } from '@millrace/admin';
import { mapConcurrently } from '@millrace/platform/map-concurrently';
import { withPrintedType } from '../cli/admin-results.js';
import type { ToolIo } from '../cli/io.js';
import { cell, columnWidth, printHeading, printJson } from '../cli/output.js';
import { printable } from '../cli/printable.js';
import { oneLine } from '../cli/one-line.js';
import { ToolError } from '../cli/tool.js';

export interface GroupKind {
  readonly type: 'share' | 'streams';
  readonly states: readonly string[];
  /** What is wrong with a group that is not in the list. */
  readonly unknown: string;
}

/** @param options `state` is true without names: then all states are shown */
export async function listGroupsOfKind(
  { type, states }: GroupKind,
  { state, json }: { state?: string | true; json?: true },
  admin: Admin,
  io: ToolIo,
): Promise<number> {
  const wanted = state === undefined || state === true ? null : state.split(',').map((name) => stateNamed(name, state, states));
  const groups = await admin.listGroups({ types: [type], ...(wanted !== null && { states: wanted }) });
  if (json) printJson(io, groups.map(withPrintedType));
  else if (state === undefined) for (const { groupId } of groups) io.out(printable(groupId));
  else {
    const width = columnWidth(
      groups.map(({ groupId }) => groupId),
      15,
    );
    printHeading(io, `${cell('GROUP', width)} STATE`);
    for (const { groupId, state: name } of groups) io.out(`${cell(groupId, width)} ${name}`);
  }
  return 0;
}

function stateNamed(name: string, given: string, states: readonly string[]): string {
  const found = states.find((state) => state.toLowerCase() === name.trim().toLowerCase());
  if (found === undefined) throw new ToolError(`Invalid state list '${given}'. Valid states are: ${states.join(', ')}`);
  return found;
}

/** The groups that flags name, or all of this kind. */
export async function selectGroupsOfKind(
  { type }: GroupKind,
  { group, allGroups }: { group?: string[]; allGroups?: true },
  admin: Admin,
): Promise<string[]> {
  return allGroups ? (await admin.listGroups({ types: [type] })).map(({ groupId }) => groupId) : [...new Set(group)];
}

/** Deletes those without members, and returns them. */
export async function deleteGroupsOfKind(
  { type, unknown }: GroupKind,
  groupIds: readonly string[],
  admin: Admin,
  io: ToolIo,
): Promise<string[]> {
  const known = new Map((await admin.listGroups({ types: [type] })).map((group) => [group.groupId, group.state]));
  const { deleted, failures } = await deleteEachGroup(groupIds, admin, (groupId) => {
    const state = known.get(groupId);
    if (state === undefined) return `Group '${groupId}' ${unknown}.`;
    return state === 'Empty' ? null : `${type === 'share' ? 'Share' : 'Streams'} group '${groupId}' is not EMPTY.`;
  });
  const names = `'${deleted.join("', '")}'`;
  if (failures.length === 0) io.out(`Deletion of requested ${type} groups (${names}) was successful.`);
  else {
    io.err(`\nError: Deletion of some ${type} groups failed:`);
    for (const failure of failures) io.err(failure);
    if (deleted.length > 0) io.out(`\nThese ${type} groups were deleted successfully: ${names}`);
  }
  return deleted;
}

/**
 * The failure of one group does not stop the others. Returns the deleted groups, and a line for each other one.
 * @param refusalOf why a group must stay, or null
 */
export async function deleteEachGroup(
  groupIds: readonly string[],
  admin: Admin,
  refusalOf: (groupId: string) => string | null = () => null,
): Promise<{ deleted: string[]; failures: string[] }> {
  const problems = await mapConcurrently(
    groupIds,
    async (groupId) => refusalOf(groupId) ?? (await problemOf(async () => void (await admin.deleteConsumerGroups([groupId])))),
  );
  return {
    deleted: groupIds.filter((_, index) => problems[index] === null),
    failures: problems.flatMap((problem, index) =>
      problem === null ? [] : `* Group '${groupIds[index]}' could not be deleted due to: ${problem}`,
    ),
  };
}

/** Returns the message of the error, or null. */
export async function problemOf(run: () => Promise<void>): Promise<string | null> {
  try {
    await run();
    return null;
  } catch (error) {
    return oneLine(error);
  }
}
