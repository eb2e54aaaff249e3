/** `kafka-streams-application-reset`: lets a Kafka Streams application begin again. Its input offsets are reset, and its own topics deleted. */
import type { Admin } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal/results-of';
import { shellWord } from '@millrace/text';
import { Option, type Command } from 'commander';
import { describedConsumerGroups, describedTopics, topicNames, withoutQuotaRetry } from '../cli/admin-results.js';
import { withAdmin } from '../cli/cluster.js';
import { newerOf, olderName, parseFlags, toolCommand, wholeNumber, withBootstrap, type CommonOptions } from '../cli/command.js';
import { newOffsets, type NewOffset } from './consumer-groups/new-offsets.js';
import type { ToolIo } from '../cli/io.js';
import { ownCommand } from '../cli/own-command.js';
import { isInternalTopic } from './streams-groups/internal-topics.js';
import { ToolError, type Tool } from '../cli/tool.js';
import { byTopicAndPartition } from '../cli/topic-filter.js';

export interface ResetOptions extends CommonOptions {
  applicationId: string;
  configFile?: string;
  inputTopics?: string[];
  internalTopics?: string[];
  toOffset?: number;
  toDatetime?: string;
  byDuration?: string;
  toEarliest?: true;
  toLatest?: true;
  shiftBy?: number;
  fromFile?: string;
  force?: true;
  dryRun?: true;
}

export const streamsApplicationResetTool: Tool = {
  async run(args, io) {
    const options = resetOptions(args, io);
    return withAdmin(options, io, (admin) => resetApplication(options, admin, io));
  },
  commands: (io) => ({ '': resetCommand(io) }),
};

const list = (flags: string, description: string): Option =>
  new Option(flags, description).argParser((text) => text.split(',').filter(Boolean));

/** Streams always puts a name between the application's ID and these ends. */
const bareEnds = /^-(changelog|repartition|subscription-(registration|response)-topic)$/;

const scenarios = {
  toOffset: '--to-offset',
  toDatetime: '--to-datetime',
  byDuration: '--by-duration',
  toEarliest: '--to-earliest',
  toLatest: '--to-latest',
  shiftBy: '--shift-by',
  fromFile: '--from-file',
} as const;

function resetCommand(io: ToolIo): Command {
  return withBootstrap(
    toolCommand('Reset a Kafka Streams application, so that it reprocesses its input. Stop all of its instances first.', io),
  )
    .requiredOption('--application-id <id>', 'the ID of the application')
    .addOption(list('--input-topics <topic,…>', 'topics that the application reads (default position: earliest)'))
    .addOption(list('--internal-topics <topic,…>', 'delete only these of its internal topics (default: all)'))
    .option('--to-earliest', 'read the input topics from their beginning')
    .option('--to-latest', 'read only new records')
    .option('--to-offset <offset>', 'read from this offset', wholeNumber)
    .option('--to-datetime <time>', 'read from this time, such as 2026-01-31T12:00:00.000')
    .option('--by-duration <duration>', 'read from this long ago, such as P1DT2H')
    .option('--shift-by <count>', 'move the committed offsets, forward or back', wholeNumber)
    .option('--from-file <file>', 'read the offsets from a file with lines of the form topic,partition,offset')
    .option('--force', 'remove members that are still in the group')
    .option('--dry-run', 'only show what would happen')
    .addOption(olderName('--config-file <file>', '--command-config'));
}

export function resetOptions(args: readonly string[], io: ToolIo): ResetOptions {
  const options = parseFlags<ResetOptions>(resetCommand(io), args);
  const given = Object.entries(scenarios).flatMap(([name, flag]) => (options[name as keyof ResetOptions] === undefined ? [] : [flag]));
  if (given.length > 1) throw new ToolError(`${given.join(' and ')} cannot be used together`);
  const commandConfig = newerOf(
    io,
    { flag: '--config-file', value: options.configFile },
    { flag: '--command-config', value: options.commandConfig },
  );
  return { ...options, ...(commandConfig !== undefined && { commandConfig }) };
}

/** Returns the exit code: 1 if an input topic is missing. */
export async function resetApplication(options: ResetOptions, admin: Admin, io: ToolIo): Promise<number> {
  const { applicationId, inputTopics = [], dryRun } = options;
  await ensureStopped(options, admin, io);
  const topics = await topicNames(admin);
  const deleted = await internalTopics(options, topics, admin, io);
  if (dryRun) io.out('----Dry run displays the actions which will be performed when running Streams Reset Tool----');
  const missing = inputTopics.filter((topic) => !topics.includes(topic));
  if (inputTopics.length === 0) io.out('No input or intermediate topics specified. Skipping seek.');
  else {
    io.out(`Reset-offsets for input topics [${inputTopics.join(', ')}]`);
    if (missing.length > 0) io.out('Following input topics are not found, skipping them');
    for (const topic of missing) io.out(`Topic: ${topic}`);
    const present = inputTopics.filter((topic) => topics.includes(topic));
    if (present.length > 0) {
      const offsets = await inputOffsets(options, present, admin, io);
      io.out(`Following input topics offsets will be reset to (for consumer group ${applicationId})`);
      for (const { topic, partition, offset } of offsets) io.out(`Topic: ${topic} Partition: ${partition} Offset: ${offset}`);
      if (!dryRun && offsets.length > 0) await admin.alterConsumerGroupOffsets(applicationId, offsets);
      io.out('Done.');
    }
  }
  io.out(`Deleting ${options.internalTopics === undefined ? 'inferred' : 'specified'} internal topics [${deleted.join(', ')}]`);
  if (!dryRun && deleted.length > 0) await admin.deleteTopics(deleted, withoutQuotaRetry);
  io.out('Done.');
  return missing.length > 0 ? 1 : 0;
}

async function ensureStopped({ applicationId, force, dryRun }: ResetOptions, admin: Admin, io: ToolIo): Promise<void> {
  const members = (await describedConsumerGroups(admin, [applicationId])).flatMap((group) => group.members);
  if (members.length === 0) return;
  if (!force)
    throw new ToolError(
      `Consumer group '${applicationId}' is still active and has ${members.length} members. Make sure to stop all running application instances before running the reset tool. You can use option '--force' to remove active members from the group.`,
    );
  io.out(`Force deleting all active members in the group: ${applicationId}`);
  if (!dryRun) await resultsOf(admin.removeMembersFromConsumerGroup(applicationId, 'all'));
}

async function inputOffsets(options: ResetOptions, topics: readonly string[], admin: Admin, io: ToolIo): Promise<NewOffset[]> {
  const { applicationId, fromFile, toOffset, toDatetime, byDuration, toLatest, shiftBy } = options;
  const described = await describedTopics(admin, topics);
  const partitions = described.flatMap(({ topic, partitions: all }) => all.map(({ partition }) => ({ topic, partition })));
  const planned =
    fromFile === undefined ? null : (await plannedOffsets(fromFile, applicationId, io)).filter(({ topic }) => topics.includes(topic));
  const isEarliest = [toOffset, toDatetime, byDuration, toLatest, shiftBy].every((scenario) => scenario === undefined);
  const scenario = { ...options, timeout: 0, ...(isEarliest && { toEarliest: true as const }) };
  return (await newOffsets(applicationId, partitions, scenario, planned, admin, io)).toSorted(byTopicAndPartition);
}

async function plannedOffsets(file: string, applicationId: string, io: ToolIo): Promise<NewOffset[]> {
  // The reader of CSV would delay --help.
  const { readResetPlan } = await import('./consumer-groups/reset-plan.js');
  const plan = readResetPlan(file, io, [applicationId]);
  if (!plan.has(applicationId)) throw new ToolError(`${file} has no line for ${applicationId}: expected topic,partition,offset`);
  return plan.get(applicationId)!;
}

async function internalTopics(options: ResetOptions, topics: readonly string[], admin: Admin, io: ToolIo): Promise<readonly string[]> {
  const { applicationId, internalTopics: wanted } = options;
  const internal = topics.filter((topic) => isInternalTopic(topic, applicationId));
  const wrong = wanted?.find((topic) => !internal.includes(topic));
  if (wrong !== undefined)
    throw new ToolError(
      `--internal-topics: '${wrong}' is not an internal topic of '${applicationId}'. Those are: ${internal.join(', ') || 'none'}`,
    );
  if (wanted !== undefined) return wanted;
  // The topics of the application 'shop-v2' also begin with 'shop-'.
  const others = (await admin.listGroups()).map(({ groupId }) => groupId).filter((groupId) => groupId.startsWith(`${applicationId}-`));
  const own: string[] = [];
  for (const topic of internal) {
    const other = others.find((groupId) => isInternalTopic(topic, groupId) && !bareEnds.test(topic.slice(groupId.length)));
    if (other === undefined) own.push(topic);
    else
      io.err(
        `Warning: keeping ${topic}, which is named after the group '${other}'. If it belongs to '${applicationId}', records will count twice unless you delete it before you start the application: ${deletionOf(topic, options)}`,
      );
  }
  return own;
}

function deletionOf(topic: string, { applicationId, bootstrapServer, commandConfig, profile, mapAddress = [] }: ResetOptions): string {
  const connection = [
    ['--bootstrap-server', bootstrapServer],
    ['--command-config', commandConfig],
    ...mapAddress.map((pair) => ['--map-address', pair]),
  ];
  // A profile has filled in those flags, and cannot be combined with them.
  const cluster = profile === undefined ? connection : [['--profile', profile]];
  const flags = [['--application-id', applicationId], ['--internal-topics', topic], ...cluster];
  const words = flags.flatMap(([flag, value]) => (value === undefined ? [] : [flag, shellWord(value)]));
  return `${ownCommand()} streams-application-reset ${words.join(' ')}`;
}
