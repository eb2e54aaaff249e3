/** `kafka-groups`: lists groups of all types (KIP-1043). */
import type { GroupListing } from '@millrace/admin';
import type { Command } from 'commander';
import { withPrintedType } from '../cli/admin-results.js';
import { withAdmin } from '../cli/cluster.js';
import { parseFlags, refuseFlags, toolCommand, withBootstrap, withJson, type CommonOptions } from '../cli/command.js';
import type { ToolIo } from '../cli/io.js';
import { cell, columnWidth, printHeading, printJson } from '../cli/output.js';
import { oneLine } from '../cli/one-line.js';
import { ToolError, type Tool } from '../cli/tool.js';

export interface GroupsOptions extends CommonOptions {
  list?: true;
  groupType?: string;
  protocol?: string;
  consumer?: true;
  share?: true;
  streams?: true;
}

const groupTypes = ['classic', 'consumer', 'share', 'streams'];

export const groupsTool: Tool = {
  async run(args, io) {
    const options = parseFlags<GroupsOptions>(groupsCommand(io), args);
    if (!options.list) throw new ToolError('Command must include exactly one action: --list.');
    return listAllGroups(options, io);
  },
  commands: (io) => ({ '': groupsCommand(io) }),
};

export async function listAllGroups(options: GroupsOptions, io: ToolIo): Promise<number> {
  checkFilters(options);
  const all = await withAdmin(options, io, (admin) =>
    admin.listGroups({}).catch((error: unknown) => {
      throw new ToolError(`Error while executing groups command : ${oneLine(error)}`);
    }),
  );
  const groups = all.map(withPrintedType).filter((group) => isWanted(options, group));
  if (options.json) printJson(io, groups);
  else printGroups(groups, io);
  return 0;
}

export function groupsCommand(io: ToolIo): Command {
  return withJson(withBootstrap(toolCommand('List groups of all types.', io)))
    .option('--list', 'list the groups')
    .option('--group-type <type>', `only groups of this type: ${groupTypes.join(', ')}`)
    .option('--protocol <protocol>', 'only groups with this protocol type, such as connect')
    .option('--consumer', 'only consumer groups of any type, also those that only commit offsets')
    .option('--share', 'only share groups')
    .option('--streams', 'only streams groups');
}

function checkFilters(options: GroupsOptions): void {
  if (options.groupType !== undefined && !groupTypes.includes(options.groupType.toLowerCase()))
    throw new ToolError(`--group-type ${options.groupType}: expected ${groupTypes.join(', ')}`);
  const filters = { groupType: '--group-type', protocol: '--protocol', consumer: '--consumer', share: '--share', streams: '--streams' };
  for (const kind of ['consumer', 'share', 'streams'] as const)
    if (options[kind]) refuseFlags({ ...options, [kind]: undefined }, filters, filters[kind]);
}

function isWanted({ groupType, protocol, consumer, share, streams }: GroupsOptions, { type, protocolType }: GroupListing): boolean {
  if (consumer) return type === 'Consumer' || protocolType === 'consumer' || protocolType === '';
  const wantedType = share ? 'share' : streams ? 'streams' : (groupType ?? type);
  return type.toLowerCase() === wantedType.toLowerCase() && protocolType === (protocol ?? protocolType);
}

/** All columns have the same width. */
function printGroups(groups: readonly GroupListing[], io: ToolIo): void {
  const rows = groups.map(({ groupId, type, protocolType }) => [groupId, type, protocolType]);
  const width = columnWidth(rows.flat(), 20);
  const line = (cells: readonly string[]): string => cells.map((text) => cell(text, width)).join(' ');
  printHeading(io, line(['GROUP', 'TYPE', 'PROTOCOL']));
  for (const row of rows) io.out(`${line(row)} `);
}
