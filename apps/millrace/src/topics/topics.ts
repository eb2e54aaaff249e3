/** `kafka-topics`: create, list, describe, alter and delete topics. `--fork` is our own. */
import type { Command } from 'commander';
import type { AdminPort } from '../admin-port.js';
import { withAdmin } from '../cluster.js';
import {
  keyValues,
  parseFlags,
  refuseFlags,
  repeated,
  requireOneAction,
  toolCommand,
  wholeNumber,
  withBootstrap,
  withJson,
  type CommonOptions,
} from '../command.js';
import { epochMs } from '../consumer-groups/datetime.js';
import type { ToolIo } from '../io.js';
import { printJson } from '../output.js';
import { oneLine } from '../run-tool.js';
import { ToolError, type Tool } from '../tool.js';
import { createTopic, parseReplicaAssignment } from './create-topic.js';
import { describeTopics } from './describe-topics.js';
import { requireTopics, selectTopics } from './select-topics.js';

export interface TopicsOptions extends CommonOptions {
  list?: true;
  create?: true;
  delete?: true;
  alter?: true;
  describe?: true;
  fork?: true;
  to?: string;
  /** Milliseconds since the epoch. */
  at?: number;
  topic?: string;
  topicId?: string;
  config?: string[];
  deleteConfig?: string;
  partitions?: number;
  replicationFactor?: number;
  replicaAssignment?: string;
  underReplicatedPartitions?: true;
  unavailablePartitions?: true;
  underMinIsrPartitions?: true;
  atMinIsrPartitions?: true;
  topicsWithOverrides?: true;
  ifExists?: true;
  ifNotExists?: true;
  excludeInternal?: true;
  partitionSizeLimitPerResponse?: number;
}

const actions = { list: '--list', describe: '--describe', create: '--create', alter: '--alter', delete: '--delete', fork: '--fork' };
const reports = {
  underReplicatedPartitions: '--under-replicated-partitions',
  unavailablePartitions: '--unavailable-partitions',
  underMinIsrPartitions: '--under-min-isr-partitions',
  atMinIsrPartitions: '--at-min-isr-partitions',
};

export const topicsTool: Tool = {
  async run(args, io) {
    const options = topicsOptions(args, io);
    if (options.fork) await (await import('./fork-topic.js')).forkTopic(options, io);
    else
      await withAdmin(options, io, (admin) =>
        runTopics(options, admin, io).catch((error: unknown) => {
          throw new ToolError(`Error while executing topic command : ${oneLine(error)}`);
        }),
      );
    return 0;
  },
  commands: (io) => ({ '': topicsCommand(io) }),
};

function topicsCommand(io: ToolIo): Command {
  return withJson(withBootstrap(toolCommand('Create, list, describe, alter, fork or delete topics.', io)))
    .option('--list', 'list topics')
    .option('--create', 'create a topic')
    .option('--delete', 'delete topics')
    .option('--alter', 'change the number of partitions')
    .option('--describe', 'show partitions, replicas and settings')
    .option('--fork', 'copy a topic with its partitions, settings and committed records to a new topic')
    .option('--topic <name>', 'the topic; a regular expression, except with --create and --fork')
    .option('--to <name>', 'with --fork: the new topic')
    .option('--at <time>', 'with --fork: leave out later records; 2026-01-31T12:00:00Z, or ms since the epoch', (text) =>
      /^\d{1,15}$/.test(text) ? Number(text) : epochMs(text),
    )
    .option('--topic-id <id>', 'the ID of the topic to describe')
    .addOption(repeated('--config <name=value>', 'a setting of the new topic; may be given several times'))
    .option('--delete-config <name>', 'not supported any more; use kafka-configs')
    .option('--partitions <count>', 'the number of partitions', wholeNumber)
    .option('--replication-factor <count>', 'the number of replicas of each partition', wholeNumber)
    .option('--replica-assignment <broker:broker,…>', 'the brokers of each partition')
    .option('--under-replicated-partitions', 'describe only partitions with replicas that are not in sync')
    .option('--unavailable-partitions', 'describe only partitions without a live leader')
    .option('--under-min-isr-partitions', 'describe only partitions with fewer in-sync replicas than min.insync.replicas')
    .option('--at-min-isr-partitions', 'describe only partitions with exactly min.insync.replicas in-sync replicas')
    .option('--topics-with-overrides', 'describe only topics that have settings of their own')
    .option('--if-exists', 'do nothing if the topic does not exist')
    .option('--if-not-exists', 'do nothing if the topic exists')
    .option('--exclude-internal', 'leave out internal topics')
    .option('--partition-size-limit-per-response <count>', 'the maximum number of partitions per response', wholeNumber);
}

export function topicsOptions(args: readonly string[], io: ToolIo): TopicsOptions {
  const options = parseFlags<TopicsOptions>(topicsCommand(io), args);
  checkOptions(options, io);
  return options;
}

function checkOptions(options: TopicsOptions, io: ToolIo): void {
  const action = requireOneAction({ ...options }, actions) as keyof typeof actions;
  const flag = actions[action];
  if (options.deleteConfig !== undefined)
    io.err(
      'delete-config option is no longer supported and deprecated since version 4.0. The config will be fully removed in future releases.',
    );
  if (action === 'describe' && options.ifExists && options.topic === undefined && options.topicId === undefined)
    throw new ToolError('--topic or --topic-id is required to describe a topic');
  if (action !== 'list' && action !== 'describe' && options.topic === undefined) throw new ToolError('Missing required argument "[topic]"');
  if (action === 'alter' && options.config !== undefined)
    throw new ToolError(
      `Option "[config]" can't be used with option "[alter]" (To alter topic configurations, the kafka-configs tool can be used.)`,
    );
  if (action === 'alter' && options.partitions === undefined) throw new ToolError('Missing required argument "[partitions]"');
  if (action === 'fork' && options.to === undefined) throw new ToolError('--fork needs --to with the name of the new topic');
  if (action !== 'fork') refuseFlags({ ...options }, { to: '--to', at: '--at' }, flag);
  const isCreating = action === 'create' || action === 'fork';
  if (!isCreating)
    refuseFlags({ ...options }, { config: '--config', replicationFactor: '--replication-factor', ifNotExists: '--if-not-exists' }, flag);
  if (action !== 'create' && action !== 'alter')
    refuseFlags({ ...options }, { partitions: '--partitions', replicaAssignment: '--replica-assignment' }, flag);
  if (action !== 'list' && action !== 'describe') refuseFlags({ ...options }, { json: '--json' }, flag);
  if (action !== 'describe')
    refuseFlags(
      { ...options },
      {
        ...reports,
        topicsWithOverrides: '--topics-with-overrides',
        topicId: '--topic-id',
        partitionSizeLimitPerResponse: '--partition-size-limit-per-response',
      },
      flag,
    );
  if (isCreating) refuseFlags({ ...options }, { ifExists: '--if-exists' }, flag);
  if (action === 'create' && options.replicaAssignment !== undefined)
    refuseFlags({ ...options }, { partitions: '--partitions', replicationFactor: '--replication-factor' }, '--replica-assignment');
  if (action === 'list') refuseFlags({ ...options }, { ifExists: '--if-exists' }, flag);
  if (isCreating || action === 'delete') refuseFlags({ ...options }, { excludeInternal: '--exclude-internal' }, flag);
  if (options.topicsWithOverrides) refuseFlags({ ...options }, reports, '--topics-with-overrides');
}

export async function runTopics(options: TopicsOptions, admin: AdminPort, io: ToolIo): Promise<void> {
  if (options.create) return createTopic({ ...options, topic: options.topic ?? '' }, keyValues(options.config), admin, io);
  if (options.describe) return describeTopics(options, admin, io);
  const topics = await selectTopics(options, admin);
  if (options.list) return options.json ? printJson(io, topics) : io.out(topics.map((topic) => topic.name).join('\n'));
  requireTopics(topics, options);
  if (topics.length === 0) return;
  if (options.delete) return admin.deleteTopics(topics.map((topic) => topic.name));
  await alterTopics(
    topics.map((topic) => topic.name),
    options,
    admin,
  );
}

/** A replica assignment lists all partitions; only those of the new partitions are sent. */
async function alterTopics(names: readonly string[], options: TopicsOptions, admin: AdminPort): Promise<void> {
  const assignment = options.replicaAssignment === undefined ? null : parseReplicaAssignment(options.replicaAssignment);
  for (const { name, partitions } of await admin.describeTopics(names)) {
    await admin.createPartitions(name, options.partitions ?? 0, assignment?.slice(partitions.length) ?? null);
  }
}
