/** `kafka-streams-groups`: list, describe, reset and delete streams groups. */
import type { Admin } from '@millrace/admin';
import { withAdmin } from '../../cli/cluster.js';
import { deleteGroupsOfKind, type GroupKind, listGroupsOfKind, selectGroupsOfKind } from '../groups-of-kind.js';
import type { ToolIo } from '../../cli/io.js';
import type { Tool } from '../../cli/tool.js';
import { describeStreamsGroups } from './describe-streams-groups.js';
import { deleteInternalTopics, internalTopicsOf } from './internal-topics.js';
import { deleteStreamsOffsets, resetStreamsOffsets } from './reset-streams-offsets.js';
import { streamsGroupsCommand, streamsGroupsOptions, type StreamsGroupsOptions } from './streams-groups-options.js';

const streamsGroups: GroupKind = {
  type: 'streams',
  states: ['Empty', 'NotReady', 'Stable', 'Assigning', 'Reconciling', 'Dead'],
  unknown: 'does not exist or is not a streams group',
};

export const streamsGroupsTool: Tool = {
  run(args, io) {
    const options = streamsGroupsOptions(args, io);
    const overrides = { 'default.api.timeout.ms': String(options.timeout) };
    return withAdmin(options, io, (admin) => runStreamsGroups(options, admin, io), { overrides });
  },
  commands: (io) => ({ '': streamsGroupsCommand(io) }),
};

export async function runStreamsGroups(options: StreamsGroupsOptions, admin: Admin, io: ToolIo): Promise<number> {
  if (options.list) return listGroupsOfKind(streamsGroups, options, admin, io);
  const groupIds = await selectGroupsOfKind(streamsGroups, options, admin);
  if (options.delete) {
    await deleteStreamsGroups(groupIds, options, admin, io);
    return 0;
  }
  if (options.deleteOffsets) return deleteStreamsOffsets(groupIds[0] ?? '', options, admin, io);
  if (options.resetOffsets) return resetStreamsOffsets(groupIds, options, admin, io);
  return describeStreamsGroups(groupIds, options, admin, io);
}

/** Returns the groups that were deleted. */
export async function deleteStreamsGroups(
  groupIds: readonly string[],
  { deleteAllInternalTopics }: StreamsGroupsOptions,
  admin: Admin,
  io: ToolIo,
): Promise<string[]> {
  // Only the groups know their topics. One that cannot be described has none, and its deletion fails with the reason.
  const groups = deleteAllInternalTopics ? await admin.describeStreamsGroups(groupIds) : [];
  const deleted = await deleteGroupsOfKind(streamsGroups, groupIds, admin, io);
  if (!deleteAllInternalTopics || deleted.length === 0) return deleted;
  await deleteInternalTopics(groups.filter(({ groupId }) => deleted.includes(groupId)).flatMap(internalTopicsOf), admin);
  io.out(`Deletion of associated internal topics of the streams groups ('${deleted.join("', '")}') was successful.`);
  return deleted;
}
