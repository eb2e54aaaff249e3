/** `kafka-share-groups`: list, describe, reset and delete share groups. */
import type { Admin } from '@millrace/admin';
import { withAdmin } from '../../cli/cluster.js';
import { deleteGroupsOfKind, type GroupKind, listGroupsOfKind, selectGroupsOfKind } from '../groups-of-kind.js';
import type { ToolIo } from '../../cli/io.js';
import { oneLine } from '../../cli/one-line.js';
import { ToolError, type Tool } from '../../cli/tool.js';
import { deleteShareOffsets } from './delete-share-offsets.js';
import { describeShareGroups } from './describe-share-groups.js';
import { resetShareOffsets } from './reset-share-offsets.js';
import { shareGroupsCommand, shareGroupsOptions, type ShareGroupsOptions } from './share-groups-options.js';

export const shareGroups: GroupKind = { type: 'share', states: ['Empty', 'Stable', 'Dead'], unknown: 'is not a share group' };

export const shareGroupsTool: Tool = {
  async run(args, io) {
    const options = shareGroupsOptions(args, io);
    const run = async (admin: Admin): Promise<number> => {
      try {
        return await runShareGroups(options, admin, io);
      } catch (error) {
        if (error instanceof ToolError) throw error;
        // As in Kafka, a failure of the broker does not change the exit code.
        io.err(`Error: Executing share group command failed due to ${oneLine(error)}`);
        return 0;
      }
    };
    return withAdmin(options, io, run, { overrides: { 'default.api.timeout.ms': String(options.timeout) } });
  },
  commands: (io) => ({ '': shareGroupsCommand(io) }),
};

export async function runShareGroups(options: ShareGroupsOptions, admin: Admin, io: ToolIo): Promise<number> {
  if (options.list) return listGroupsOfKind(shareGroups, options, admin, io);
  const groupIds = await selectGroupsOfKind(shareGroups, options, admin);
  if (options.delete) {
    await deleteGroupsOfKind(shareGroups, groupIds, admin, io);
    return 0;
  }
  if (options.deleteOffsets) return deleteShareOffsets(groupIds[0] ?? '', options.topic ?? [], admin, io);
  if (options.resetOffsets) return resetShareOffsets(groupIds[0] ?? '', options, admin, io);
  return describeShareGroups(groupIds, options, admin, io);
}
