/** `kafka-consumer-groups --list`, and the selection of groups for other actions. */
import type { Admin, GroupListing } from '@millrace/admin';
import { withPrintedType } from '../../cli/admin-results.js';
import type { ToolIo } from '../../cli/io.js';
import { cell, columnWidth, printHeading, printJson } from '../../cli/output.js';
import { printable } from '../../cli/printable.js';
import { ToolError } from '../../cli/tool.js';
import type { GroupsOptions } from './groups-options.js';

const states = ['PreparingRebalance', 'CompletingRebalance', 'Stable', 'Dead', 'Empty', 'Assigning', 'Reconciling'];
const types = ['Consumer', 'Classic'];

export async function listGroups(options: GroupsOptions, admin: Admin, io: ToolIo): Promise<number> {
  const wantedStates = namesOf(options.state, states, 'state');
  const wantedTypes = namesOf(options.type, types, 'types');
  const groups = await consumerGroups(admin, { ...(wantedStates && { states: wantedStates }), ...(wantedTypes && { types: wantedTypes }) });
  if (options.json) {
    printJson(io, groups);
    return 0;
  }
  if (options.state === undefined && options.type === undefined) {
    for (const group of groups) io.out(printable(group.groupId));
    return 0;
  }
  const width =
    columnWidth(
      groups.map((group) => group.groupId),
      15,
    ) + 10;
  const line = (groupId: string, type: string, state: string): string =>
    cell(groupId, width) +
    (options.type === undefined ? '' : ` ${cell(type, 20)}`) +
    (options.state === undefined ? '' : ` ${cell(state, 20)}`);
  printHeading(io, line('GROUP', 'TYPE', 'STATE'));
  for (const group of groups) io.out(line(group.groupId, group.type, group.state));
  return 0;
}

/** The groups that flags name, or all. */
export async function selectGroups(options: GroupsOptions, admin: Admin): Promise<string[]> {
  if (!options.allGroups) return options.group ?? [];
  return (await consumerGroups(admin, {})).map((group) => group.groupId);
}

/** Leaves out groups of other protocols, such as those of Connect. */
async function consumerGroups(admin: Admin, filter: { states?: string[]; types?: string[] }): Promise<GroupListing[]> {
  const groups = (await admin.listGroups(filter)).map(withPrintedType);
  return groups.filter((group) => types.includes(group.type) && (group.protocolType === 'consumer' || group.protocolType === ''));
}

/** Names from a comma-separated list, ignoring case, hyphens and underscores. Null if there is no list. */
function namesOf(given: string | true | undefined, known: readonly string[], what: string): string[] | null {
  if (given === undefined || given === true || given === '') return null;
  return given.split(',').map((part) => {
    const wanted = part.trim().replaceAll(/[-_ ]/g, '').toLowerCase();
    const found = known.find((name) => name.toLowerCase() === wanted);
    if (found === undefined)
      throw new ToolError(`Invalid ${what} list '${given}'. Valid ${what === 'state' ? 'states' : what} are: ${known.join(', ')}`);
    return found;
  });
}
