/** `kafka-consumer-groups`: list, describe, reset and delete groups. */
import type { Admin } from '@millrace/admin';
import { patternSizeProblem } from '@millrace/config/patterns';
import { withAdmin } from '../../cli/cluster.js';
import type { ToolIo } from '../../cli/io.js';
import { oneLine } from '../../cli/one-line.js';
import { ToolError, type Tool } from '../../cli/tool.js';
import { deleteGroups, deleteOffsets } from './delete-groups.js';
import { describeMembers } from './describe-members.js';
import { describeOffsets } from './describe-offsets.js';
import { describeStates } from './describe-states.js';
import { groupsCommand, groupsOptions, type GroupsOptions } from './groups-options.js';
import { listGroups, selectGroups } from './list-groups.js';
import { resetOffsets } from './reset-offsets.js';

export const consumerGroupsTool: Tool = {
  async run(args, io) {
    const options = groupsOptions(args, io);
    if (options.validateRegex !== undefined) {
      io.out(await regexResult(options.validateRegex));
      return 0;
    }
    const run = async (admin: Admin): Promise<number> => {
      try {
        return await runConsumerGroups(options, admin, io);
      } catch (error) {
        if (error instanceof ToolError) throw error;
        // As in Kafka, a failure of the broker does not change the exit code.
        io.err(`Error: Executing consumer group command failed due to ${oneLine(error)}`);
        return 0;
      }
    };
    return withAdmin(options, io, run, { overrides: { 'default.api.timeout.ms': String(options.timeout) } });
  },
  commands: (io) => ({ '': groupsCommand(io) }),
};

/** The exit code is 0 even if a group could not be handled; standard error says so. */
export async function runConsumerGroups(options: GroupsOptions, admin: Admin, io: ToolIo): Promise<number> {
  if (options.list) return listGroups(options, admin, io);
  const groupIds = await selectGroups(options, admin);
  if (options.delete) {
    await deleteGroups(groupIds, admin, io);
    return 0;
  }
  if (options.deleteOffsets) return deleteOffsets(groupIds[0] ?? '', options.topic ?? [], admin, io);
  if (options.resetOffsets) return resetOffsets(groupIds, options, admin, io);
  if (options.members) return describeMembers(groupIds, options, admin, io);
  if (options.state !== undefined) return describeStates(groupIds, options, admin, io);
  return describeOffsets(groupIds, options, admin, io);
}

/** Whether a broker would accept a subscription to this pattern, in Kafka's words. An invalid pattern is a result, not an error. */
async function regexResult(pattern: string): Promise<string> {
  const problem = patternSizeProblem(pattern);
  if (problem !== null) return `The regular expression \`${pattern}\` is invalid: ${problem}.`;
  const { RE2JS, RE2JSSyntaxException } = await import('re2js');
  try {
    RE2JS.compile(pattern);
    return `The regular expression \`${pattern}\` is valid.`;
  } catch (error) {
    if (!(error instanceof RE2JSSyntaxException)) throw error;
    return `The regular expression \`${pattern}\` is invalid: ${error.getDescription()}.`;
  }
}
