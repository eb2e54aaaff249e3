/** `kafka-leader-election`: makes preferred replicas the leaders again, or elects any replica. */
import type { Admin, TopicPartition } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal/results-of';
import { InvalidArgumentError, type Command } from 'commander';
import { withAdmin } from '../cli/cluster.js';
import { newerOf, olderName, parseFlags, toolCommand, wholeNumber, withBootstrap, withJson, type CommonOptions } from '../cli/command.js';
import type { ToolIo } from '../cli/io.js';
import { printJson } from '../cli/output.js';
import { jsonList, parseJson, partitionOf } from './reassign/json-input.js';
import { oneLine } from '../cli/one-line.js';
import { ToolError, type Tool } from '../cli/tool.js';
import { byTopicAndPartition } from '../cli/topic-filter.js';

type ElectionType = 'preferred' | 'unclean';

interface Outcome extends TopicPartition {
  readonly error: Error | null;
}

export interface LeaderElectionOptions extends CommonOptions {
  electionType: ElectionType;
  topic?: string;
  partition?: number;
  allTopicPartitions?: true;
  pathToJsonFile?: string;
  force?: true;
  'admin.config'?: string;
}

/** Elections of many partitions take long; these are Kafka's limits. */
const defaults = { 'default.api.timeout.ms': '30000', 'request.timeout.ms': '15000' };

export const leaderElectionTool: Tool = {
  async run(args, io) {
    const options = leaderElectionOptions(args, io);
    return withAdmin(options, io, (admin) => electLeaders(options, admin, io), { defaults });
  },
  commands: (io) => ({ '': electionCommand(io) }),
};

function electionCommand(io: ToolIo): Command {
  return withJson(withBootstrap(toolCommand('Elect new leaders for partitions.', io)))
    .addOption(olderName('--admin.config <file>', '--command-config'))
    .requiredOption('--election-type <preferred|unclean>', 'preferred, or unclean, which may lose records', electionType)
    .option('--topic <name>', 'the topic of the partition')
    .option('--partition <number>', 'the partition', wholeNumber)
    .option('--all-topic-partitions', 'all partitions that need an election')
    .option('--path-to-json-file <file>', 'a file with partitions: {"partitions":[{"topic":"a","partition":0}]}')
    .option('--force', 'elect an empty replica, which deletes the records of the replicas that are down');
}

function electionType(text: string): ElectionType {
  const type = text.toLowerCase();
  if (type !== 'preferred' && type !== 'unclean') throw new InvalidArgumentError('Expected preferred or unclean.');
  return type;
}

export function leaderElectionOptions(args: readonly string[], io: ToolIo): LeaderElectionOptions {
  const options = parseFlags<LeaderElectionOptions>(electionCommand(io), args);
  const given = [options.topic, options.allTopicPartitions, options.pathToJsonFile].filter((value) => value !== undefined);
  if (given.length !== 1)
    throw new ToolError('One and only one of the following options is required: --topic, --all-topic-partitions, --path-to-json-file');
  if (options.topic !== undefined && options.partition === undefined) throw new ToolError('Missing required option: --partition');
  if (options.topic === undefined && options.partition !== undefined)
    throw new ToolError('Option --partition is only allowed if --topic is used');
  const commandConfig = newerOf(
    io,
    { flag: '--admin.config', value: options['admin.config'] },
    { flag: '--command-config', value: options.commandConfig },
  );
  return { ...options, ...(commandConfig !== undefined && { commandConfig }) };
}

/** Returns the exit code: 1 if a partition got no leader. */
export async function electLeaders(options: LeaderElectionOptions, admin: Admin, io: ToolIo): Promise<number> {
  const { electionType: type } = options;
  const chosen = chosenPartitions(options, io);
  const { allowed, refused } =
    type === 'unclean' && options.force !== true ? await withoutEmptyReplicas(chosen, admin, io) : { allowed: chosen, refused: [] };
  const held = allowed?.length === 0 && refused.length > 0 ? [] : await resultsOf(admin.electLeaders(type, allowed));
  const results = [...held, ...refused].toSorted(byTopicAndPartition);
  const notNeeded = results.filter(({ error }) => error?.name === 'ELECTION_NOT_NEEDED');
  const elected = results.filter(({ error }) => error === null);
  const failed = results.filter(({ error }) => error !== null && error.name !== 'ELECTION_NOT_NEEDED');
  if (options.json) {
    const error = (result: Outcome): string | null => (result.error === null ? null : oneLine(result.error));
    printJson(
      io,
      results.map((result) => ({ topic: result.topic, partition: result.partition, elected: result.error === null, error: error(result) })),
    );
    return failed.length === 0 ? 0 : 1;
  }
  const kind = type.toUpperCase();
  if (elected.length > 0) io.out(`Successfully completed leader election (${kind}) for partitions ${names(elected)}`);
  if (notNeeded.length > 0) io.out(`Valid replica already elected for partitions ${names(notNeeded)}`);
  for (const { topic, partition, error } of failed)
    io.out(`Error completing leader election (${kind}) for partition: ${topic}-${partition}: ${oneLine(error)}`);
  if (failed.length > 0) throw new ToolError(`${failed.length} replica(s) could not be elected`);
  return 0;
}

/** A user who may elect leaders need not be allowed to describe topics, so a failed check only warns. */
async function withoutEmptyReplicas(
  chosen: TopicPartition[] | null,
  admin: Admin,
  io: ToolIo,
): Promise<{ allowed: TopicPartition[] | null; refused: Outcome[] }> {
  // The rules would delay --help.
  const { keyOf, offlinePartitions } = await import('./empty-replicas.js');
  const offline = await offlinePartitions(admin, chosen).catch((error: unknown) => {
    io.err(`WARN: Cannot check whether the running replicas are empty: ${oneLine(error)}`);
    return [];
  });
  const refused = offline
    .filter(({ awaited }) => awaited.length > 0)
    .map(({ topic, partition, awaited }) => {
      const remedy = `Start broker ${awaited.join(' or ')}, or add --force to give up all records of the partition`;
      return { topic, partition, error: new ToolError(`every running replica is empty. ${remedy}`) };
    });
  if (refused.length === 0) return { allowed: chosen, refused };
  const keys = new Set(refused.map(keyOf));
  const allowed = (chosen ?? offline).filter((one) => !keys.has(keyOf(one))).map(({ topic, partition }) => ({ topic, partition }));
  return { allowed, refused };
}

/** Null means all partitions. */
function chosenPartitions({ topic, partition, pathToJsonFile }: LeaderElectionOptions, io: ToolIo): TopicPartition[] | null {
  if (topic !== undefined && partition !== undefined) return [{ topic, partition }];
  if (pathToJsonFile === undefined) return null;
  const partitions = jsonList(pathToJsonFile, parseJson(pathToJsonFile, io.readText(pathToJsonFile)), 'partitions').map((item) =>
    partitionOf(pathToJsonFile, item),
  );
  const keys = partitions.map((one) => `${one.topic}-${one.partition}`);
  const twice = keys.find((key, index) => keys.indexOf(key) < index);
  if (twice !== undefined) throw new ToolError(`${pathToJsonFile} contains ${twice} more than once`);
  return partitions;
}

function names(partitions: readonly TopicPartition[]): string {
  return partitions.map(({ topic, partition }) => `${topic}-${partition}`).join(', ');
}
