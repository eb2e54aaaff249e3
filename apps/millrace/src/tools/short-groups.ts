/** `millrace groups list|describe|reset|delete`. A group goes to the tool for its type. */
import type { Admin } from '@millrace/admin';
import { action, type Action } from '../cli/action-tool.js';
import { withAdmin } from '../cli/cluster.js';
import type { ToolIo } from '../cli/io.js';
import { withFlagsOf, withName, withShortCommands } from '../cli/short-command.js';
import { ToolError, type Tool } from '../cli/tool.js';
import { runConsumerGroups } from './consumer-groups/consumer-groups.js';
import { deleteGroups } from './consumer-groups/delete-groups.js';
import { checkDescribe, groupsCommand as consumerGroupsCommand, resetScenarios } from './consumer-groups/groups-options.js';
import { deleteGroupsOfKind } from './groups-of-kind.js';
import { groupsCommand, groupsTool, listAllGroups, type GroupsOptions } from './groups.js';
import { checkReset, resetGroup } from './reset-group.js';
import { streamsGroupsCommand, type StreamsGroupsOptions } from './streams-groups/streams-groups-options.js';

interface Call {
  readonly groupId: string;
  readonly type: string;
  readonly options: StreamsGroupsOptions;
  readonly admin: Admin;
  readonly io: ToolIo;
}

const describeFlags = ['--json', '--members', '--offsets', '--state', '--verbose', '--timeout'];
const resetFlags = [...Object.values(resetScenarios), '--topic', '--execute', '--dry-run', '--export', '--json', '--timeout'];
const deleteFlags = ['--delete-all-internal-topics', '--timeout'];

export const shortGroupsTool: Tool = withShortCommands(groupsTool, ['--list'], {
  list: action<GroupsOptions>(
    'List groups of all types.',
    (command, io) => withFlagsOf(command, groupsCommand(io), (flag) => flag !== '--list'),
    listAllGroups,
  ),
  describe: action(
    'Show the offsets and lag, the members or the state of a group.',
    (command, io) => withFlagsOf(withName(command, 'group'), consumerGroupsCommand(io), (flag) => describeFlags.includes(flag)),
    withGroup(describeGroup, checkDescribe),
  ),
  reset: action(
    'Show new offsets for all topics of a group without members, or for --topic. --execute sets them.',
    (command, io) => withFlagsOf(withName(command, 'group'), consumerGroupsCommand(io), (flag) => resetFlags.includes(flag)),
    withGroup(({ groupId, type, options, admin, io }) => resetGroup(groupId, type, options, admin, io), checkReset),
  ),
  delete: action(
    'Delete a group without members, and its offsets.',
    (command, io) => withFlagsOf(withName(command, 'group'), streamsGroupsCommand(io), (flag) => deleteFlags.includes(flag)),
    withGroup(deleteGroup),
  ),
});

/** @param check refuses wrong flags before the tool connects */
function withGroup(
  run: (call: Call) => Promise<number>,
  check?: (options: StreamsGroupsOptions) => void,
): Action<StreamsGroupsOptions>['run'] {
  return (options, io, [groupId = '']) => {
    check?.(options);
    const use = async (admin: Admin): Promise<number> => {
      const group = (await admin.listGroups({})).find((listed) => listed.groupId === groupId);
      if (group === undefined) throw new ToolError(`Group '${groupId}' does not exist, or you lack the permission to describe it.`);
      return run({ groupId, type: group.type.toLowerCase(), options, admin, io });
    };
    return withAdmin(options, io, use, { overrides: { 'default.api.timeout.ms': String(options.timeout) } });
  };
}

async function describeGroup({ groupId, type, options, admin, io }: Call): Promise<number> {
  if (type === 'share') return (await import('./share-groups/describe-share-groups.js')).describeShareGroups([groupId], options, admin, io);
  if (type === 'streams')
    return (await import('./streams-groups/describe-streams-groups.js')).describeStreamsGroups([groupId], options, admin, io);
  return runConsumerGroups({ ...options, group: [groupId] }, admin, io);
}

async function deleteGroup(call: Call): Promise<number> {
  return (await deletedGroups(call)).length === 1 ? 0 : 1;
}

async function deletedGroups({ groupId, type, options, admin, io }: Call): Promise<string[]> {
  if (type === 'streams') return (await import('./streams-groups/streams-groups.js')).deleteStreamsGroups([groupId], options, admin, io);
  if (options.deleteAllInternalTopics)
    throw new ToolError(`--delete-all-internal-topics needs a streams group, and '${groupId}' is not one.`);
  if (type !== 'share') return deleteGroups([groupId], admin, io);
  return deleteGroupsOfKind((await import('./share-groups/share-groups.js')).shareGroups, [groupId], admin, io);
}
