/** `kafka-topics`: create, list, describe, alter and delete topics. `--fork` and `--alter --replication-factor` are our own. */
import type { Admin } from '@millrace/admin';
import type { Command } from 'commander';
import { describedTopics, withoutQuotaRetry } from '../../cli/admin-results.js';
import { withAdmin } from '../../cli/cluster.js';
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
} from '../../cli/command.js';
import { epochMs } from '../consumer-groups/datetime.js';
import type { ToolIo } from '../../cli/io.js';
import { printJson } from '../../cli/output.js';
import { oneLine } from '../../cli/one-line.js';
import { ToolError, type Tool } from '../../cli/tool.js';
import { moveFlagNames, type MoveFlags, withMoveFlags } from '../balance/move-flags.js';
import { createTopic, parseReplicaAssignment } from './create-topic.js';
import { describeTopics } from './describe-topics.js';
import { requireTopics, selectTopics } from './select-topics.js';

export interface TopicsOptions extends CommonOptions, MoveFlags {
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
  /** `topic` is a name, not a pattern. */
  isLiteral?: boolean;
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

export const actions: Readonly<Record<'list' | 'describe' | 'create' | 'alter' | 'delete' | 'fork', string>> = {
  list: '--list',
  describe: '--describe',
  create: '--create',
  alter: '--alter',
  delete: '--delete',
  fork: '--fork',
};
export const reports: Readonly<Record<string, string>> = {
  underReplicatedPartitions: '--under-replicated-partitions',
  unavailablePartitions: '--unavailable-partitions',
  underMinIsrPartitions: '--under-min-isr-partitions',
  atMinIsrPartitions: '--at-min-isr-partitions',
};

export const topicsTool: Tool = {
  run: async (args, io) => connectAndRun(topicsOptions(args, io), io),
  commands: (io) => ({ '': topicsCommand(io) }),
};

export async function connectAndRun(options: TopicsOptions, io: ToolIo): Promise<number> {
  if (options.fork) await (await import('./fork-topic.js')).forkTopic(options, io);
  else
    await withAdmin(options, io, (admin) =>
      runTopics(options, admin, io).catch((error: unknown) => {
        throw new ToolError(`Error while executing topic command : ${oneLine(error)}`, error instanceof ToolError ? error.exitCode : 1);
      }),
    );
  return 0;
}

export function topicsCommand(io: ToolIo): Command {
  const command = withJson(withBootstrap(toolCommand('Create, list, describe, alter, fork or delete topics.', io)))
    .option('--list', 'list topics')
    .option('--create', 'create a topic')
    .option('--delete', 'delete topics')
    .option('--alter', 'change the number of partitions, or the replication factor')
    .option('--describe', 'show partitions, replicas and settings')
    .option('--fork', 'copy a topic with its partitions, settings and committed records to a new topic')
    .option('--topic <name>', 'the topic; a regular expression, except with --create and --fork')
    .option('--to <name>', 'with --fork: the new topic')
    .option('--at <time>', 'with --fork: exclude later records; 2026-01-31T12:00:00Z, or ms since the epoch', (text) =>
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
    .option('--topics-with-overrides', 'describe only topics that override a setting')
    .option('--if-exists', 'do nothing if the topic does not exist')
    .option('--if-not-exists', 'do nothing if the topic exists')
    .option('--exclude-internal', 'exclude internal topics')
    .option('--partition-size-limit-per-response <count>', 'the maximum number of partitions per response', wholeNumber);
  return withMoveFlags(command, 'with --alter --replication-factor: ');
}

export function topicsOptions(args: readonly string[], io: ToolIo): TopicsOptions {
  const options = parseFlags<TopicsOptions>(topicsCommand(io), args);
  checkOptions(options, io);
  return options;
}

export function checkOptions(options: TopicsOptions, io: ToolIo): void {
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
  const changesFactor = action === 'alter' && options.replicationFactor !== undefined;
  checkMoveFlags(options, changesFactor);
  if (action === 'alter' && !changesFactor && options.partitions === undefined)
    throw new ToolError('Missing required argument "[partitions]"');
  if (action === 'fork' && options.to === undefined) throw new ToolError('--fork needs --to with the name of the new topic');
  if (action !== 'fork') refuseFlags({ ...options }, { to: '--to', at: '--at' }, flag);
  const isCreating = action === 'create' || action === 'fork';
  if (!isCreating) refuseFlags({ ...options }, { config: '--config', ifNotExists: '--if-not-exists' }, flag);
  if (!isCreating && !changesFactor) refuseFlags({ ...options }, { replicationFactor: '--replication-factor' }, flag);
  if (action !== 'create' && action !== 'alter')
    refuseFlags({ ...options }, { partitions: '--partitions', replicaAssignment: '--replica-assignment' }, flag);
  if (action !== 'list' && action !== 'describe' && !changesFactor) refuseFlags({ ...options }, { json: '--json' }, flag);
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

function checkMoveFlags(options: TopicsOptions, changesFactor: boolean): void {
  if (changesFactor) {
    refuseFlags({ ...options }, { partitions: '--partitions', replicaAssignment: '--replica-assignment' }, '--replication-factor');
    if (options.replicationFactor! < 1)
      throw new ToolError(`--replication-factor ${options.replicationFactor}: expected a whole number ≥ 1`);
  } else
    for (const [name, flag] of Object.entries(moveFlagNames))
      if (name in options) throw new ToolError(`${flag} needs --alter and --replication-factor`);
}

export async function runTopics(options: TopicsOptions, admin: Admin, io: ToolIo): Promise<void> {
  if (options.create) return createTopic({ ...options, topic: options.topic ?? '' }, keyValues(options.config), admin, io);
  if (options.describe) return describeTopics(options, admin, io);
  const topics = await selectTopics(options, admin);
  const names = topics.map(({ topic }) => topic);
  const listed = topics.map(({ topic: name, ...rest }) => ({ name, ...rest }));
  if (options.list) return options.json ? printJson(io, listed) : io.out(names.join('\n'));
  requireTopics(topics, options);
  if (topics.length === 0) return;
  if (options.delete) await admin.deleteTopics(names, withoutQuotaRetry);
  else if (options.replicationFactor === undefined) await alterTopics(names, options, admin);
  else {
    const { runGoal } = await import('../balance/run-goal.js');
    await runGoal({ type: 'replication-factor', topics: names, replicationFactor: options.replicationFactor }, options, admin, io);
  }
}

/** A replica assignment lists all partitions; only those of the new partitions are sent. */
async function alterTopics(names: readonly string[], options: TopicsOptions, admin: Admin): Promise<void> {
  const assignment = options.replicaAssignment === undefined ? null : parseReplicaAssignment(options.replicaAssignment);
  for (const { topic, partitions } of await describedTopics(admin, names)) {
    const wanted = { topic, totalCount: options.partitions ?? 0, assignments: assignment?.slice(partitions.length) };
    await admin.createPartitions([wanted], withoutQuotaRetry);
  }
}
