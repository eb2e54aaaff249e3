/** `kafka-reassign-partitions`: moves partitions to other brokers or log directories. */
import type { Admin } from '@millrace/admin';
import { sleep } from '@millrace/platform/waiting';
import type { Command } from 'commander';
import { withAdmin } from '../../cli/cluster.js';
import {
  parseFlags,
  refuseFlags,
  requireOneAction,
  toolCommand,
  wholeNumber,
  withController,
  withJson,
  type CommonOptions,
} from '../../cli/command.js';
import type { ToolIo } from '../../cli/io.js';
import { printJson } from '../../cli/output.js';
import { ToolError, type Tool } from '../../cli/tool.js';
import { byTopicAndPartition } from '../../cli/topic-filter.js';
import { cancelReassignments } from './cancel.js';
import { executeReassignments } from './execute.js';
import { parseReassignments } from './reassignment-json.js';
import { verifyReassignments } from './verify.js';

export interface ReassignOptions extends CommonOptions {
  generate?: true;
  execute?: true;
  verify?: true;
  cancel?: true;
  list?: true;
  reassignmentJsonFile?: string;
  topicsToMoveJsonFile?: string;
  brokerList?: string;
  disableRackAware?: true;
  throttle?: number;
  replicaAlterLogDirsThrottle?: number;
  timeout?: number;
  additional?: true;
  preserveThrottles?: true;
  disallowReplicationFactorChange?: true;
}

/** What the tool needs besides the cluster. Tests replace it. */
export interface ReassignWorld {
  /** A random integer in [0, limit). */
  below(limit: number): number;
  pause(ms: number): Promise<void>;
}

const actions = { generate: '--generate', execute: '--execute', verify: '--verify', cancel: '--cancel', list: '--list' };
type ActionName = keyof typeof actions;

/** The actions that each flag belongs to. */
const flagActions: Readonly<Record<string, readonly [flag: string, ...actions: ActionName[]]>> = {
  reassignmentJsonFile: ['--reassignment-json-file', 'execute', 'verify', 'cancel'],
  topicsToMoveJsonFile: ['--topics-to-move-json-file', 'generate'],
  brokerList: ['--broker-list', 'generate'],
  disableRackAware: ['--disable-rack-aware', 'generate'],
  throttle: ['--throttle', 'execute'],
  replicaAlterLogDirsThrottle: ['--replica-alter-log-dirs-throttle', 'execute'],
  timeout: ['--timeout', 'execute', 'cancel'],
  additional: ['--additional', 'execute'],
  preserveThrottles: ['--preserve-throttles', 'verify', 'cancel'],
  disallowReplicationFactorChange: ['--disallow-replication-factor-change', 'execute'],
  bootstrapController: ['--bootstrap-controller', 'cancel', 'list'],
  json: ['--json', 'generate', 'verify', 'list'],
};

const DEFAULT_TIMEOUT_MS = 10_000;

export const reassignPartitionsTool: Tool = {
  async run(args, io) {
    const options = reassignOptions(args, io);
    // Loaded only here, because `--help` must not load a client.
    const { nodePlatform } = await import('@millrace/platform');
    const { random, timers } = nodePlatform({ log: { level: 'silent' } });
    const world = { below: (limit: number) => random.below(limit), pause: (ms: number) => sleep(timers, ms) };
    await withAdmin(options, io, (admin) => reassignPartitions(options, admin, io, world));
    return 0;
  },
  commands: (io) => ({ '': reassignCommand(io) }),
};

function reassignCommand(io: ToolIo): Command {
  return withJson(withController(toolCommand('Reassign partitions to other brokers or log directories.', io)))
    .option('--generate', 'propose a new assignment for topics; changes nothing')
    .option('--execute', 'start the reassignment')
    .option('--verify', 'check whether the reassignment is complete, and remove the throttles if it is')
    .option('--cancel', 'cancel active reassignments')
    .option('--list', 'list active reassignments')
    .option('--topics-to-move-json-file <file>', 'for --generate: {"topics":[{"topic":"a"}],"version":1}')
    .option('--broker-list <id,…>', 'for --generate: the brokers that should have the partitions')
    .option('--disable-rack-aware', 'for --generate: ignore the racks of brokers')
    .option('--reassignment-json-file <file>', 'what to move: {"partitions":[{"topic":"a","partition":0,"replicas":[1,2]}],"version":1}')
    .option('--throttle <bytes>', 'the maximum bytes per second that move between brokers', wholeNumber)
    .option('--replica-alter-log-dirs-throttle <bytes>', 'the maximum bytes per second that move between log directories', wholeNumber)
    .option('--timeout <ms>', `how long to wait for moves between log directories to start (default: ${DEFAULT_TIMEOUT_MS})`, wholeNumber)
    .option('--additional', 'run in addition to active reassignments, or change their throttle')
    .option('--preserve-throttles', 'do not remove the throttles')
    .option('--disallow-replication-factor-change', 'reject a reassignment that changes the replication factor');
}

export function reassignOptions(args: readonly string[], io: ToolIo): ReassignOptions {
  const options = parseFlags<ReassignOptions>(reassignCommand(io), args);
  const action = requireOneAction({ ...options }, actions) as ActionName;
  for (const [name, [flag, ...allowed]] of Object.entries(flagActions))
    if (!allowed.includes(action)) refuseFlags({ ...options }, { [name]: flag }, actions[action]);
  const required = { generate: ['topicsToMoveJsonFile', 'brokerList'], list: [] };
  for (const name of action === 'generate' || action === 'list' ? required[action] : ['reassignmentJsonFile'])
    if (options[name as keyof ReassignOptions] === undefined)
      throw new ToolError(`Missing required argument "[${flagActions[name]![0].slice(2)}]"`);
  return options;
}

export async function reassignPartitions(options: ReassignOptions, admin: Admin, io: ToolIo, world: ReassignWorld): Promise<void> {
  if (options.list) return listReassignments(admin, io, options.json === true);
  if (options.generate) return (await import('./generate.js')).generateAssignment(options, admin, io, world);
  const file = options.reassignmentJsonFile ?? '';
  const targets = parseReassignments(file, io.readText(file));
  if (options.verify) return verifyReassignments(targets, options, admin, io);
  const deadlineMs = io.nowMs() + (options.timeout ?? DEFAULT_TIMEOUT_MS);
  if (options.cancel) return cancelReassignments(targets, { ...options, deadlineMs }, admin, io, world);
  return executeReassignments(targets, { ...options, deadlineMs }, admin, io, world);
}

async function listReassignments(admin: Admin, io: ToolIo, isJson: boolean): Promise<void> {
  const ongoing = (await admin.listPartitionReassignments()).toSorted(byTopicAndPartition);
  if (isJson) return printJson(io, ongoing);
  if (ongoing.length === 0) return io.out('No partition reassignments found.');
  io.out('Current partition reassignments:');
  for (const { topic, partition, replicas, addingReplicas, removingReplicas } of ongoing) {
    const adding = addingReplicas.length === 0 ? '' : ` adding: ${addingReplicas.join(',')}.`;
    const removing = removingReplicas.length === 0 ? '' : ` removing: ${removingReplicas.join(',')}.`;
    io.out(`${topic}-${partition}: replicas: ${replicas.join(',')}.${adding}${removing}`);
  }
}
