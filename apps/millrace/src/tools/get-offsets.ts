/** `kafka-get-offsets`: the offset of each partition at the end or start of its log, or at a time. */
import type { Admin, OffsetSpec } from '@millrace/admin';
import { Command } from 'commander';
import { describedTopics } from '../cli/admin-results.js';
import { withAdmin } from '../cli/cluster.js';
import { newerOf, olderName, parseFlags, toolCommand, withBootstrap, withJson, type CommonOptions } from '../cli/command.js';
import type { ToolIo } from '../cli/io.js';
import { offsetsOrErrors } from '../cli/log-offsets.js';
import { printJson } from '../cli/output.js';
import { oneLine } from '../cli/one-line.js';
import { ToolError, type Tool } from '../cli/tool.js';
import { byTopicAndPartition, partitionFilter, topicPartitionsFilter, topicPattern, type PartitionFilter } from '../cli/topic-filter.js';

export interface GetOffsetsOptions extends CommonOptions {
  brokerList?: string;
  topic?: string;
  topicPartitions?: string;
  partitions?: string;
  time: string;
  excludeInternalTopics?: true;
}

export const getOffsetsTool: Tool = {
  async run(args, io) {
    const options = getOffsetsOptions(args, io);
    await withAdmin(options, io, (admin) =>
      getOffsets(options, admin, io).catch((error: unknown) => {
        throw new ToolError(`Error occurred: ${oneLine(error)}`);
      }),
    );
    return 0;
  },
  commands: (io) => ({ '': offsetsCommand(io) }),
};

function offsetsCommand(io: ToolIo): Command {
  return withJson(withBootstrap(toolCommand('Print the offsets of partitions.', io)))
    .addOption(olderName('--broker-list <host:port,…>', '--bootstrap-server'))
    .option('--topic <pattern>', 'topics that match this regular expression (default: all)')
    .option('--topic-partitions <topic:partition,…>', 'topics and partitions, such as a:0,b:1-3,c:2-,d')
    .option('--partitions <partition,…>', 'these partitions of each topic (default: all)')
    .option(
      '--time <time>',
      'a timestamp in ms, or -1 latest, -2 earliest, -3 max-timestamp, -4 earliest-local, -5 latest-tiered, -6 earliest-pending-upload',
      'latest',
    )
    .option('--exclude-internal-topics', 'exclude internal topics');
}

export function getOffsetsOptions(args: readonly string[], io: ToolIo): GetOffsetsOptions {
  const options = parseFlags<GetOffsetsOptions>(offsetsCommand(io), args);
  const bootstrapServer = newerOf(
    io,
    { flag: '--broker-list', value: options.brokerList },
    { flag: '--bootstrap-server', value: options.bootstrapServer },
  );
  if (options.topicPartitions !== undefined && (options.topic !== undefined || options.partitions !== undefined)) {
    throw new ToolError('--topic-partitions cannot be used with --topic or --partitions');
  }
  offsetSpec(options.time);
  return { ...options, ...(bootstrapServer !== undefined && { bootstrapServer }) };
}

export async function getOffsets(options: GetOffsetsOptions, admin: Admin, io: ToolIo): Promise<void> {
  const isWanted = filterOf(options);
  const listed = (await admin.listTopics({ includeInternal: true })).filter(
    (topic) => !(options.excludeInternalTopics && topic.isInternal) && isWanted(topic.topic, null),
  );
  const described =
    listed.length === 0
      ? []
      : await describedTopics(
          admin,
          listed.map((topic) => topic.topic),
        );
  const partitions = described
    .flatMap(({ topic, partitions: all }) => all.map(({ partition }) => ({ topic, partition })))
    .filter(({ topic, partition }) => isWanted(topic, partition));
  if (partitions.length === 0) throw new ToolError('Could not match any topic-partitions with the specified filters');
  const offsets = await offsetsOrErrors(admin, partitions.toSorted(byTopicAndPartition), offsetSpec(options.time));
  for (const { topic, partition, offset, error } of offsets) {
    if (error !== null) io.err(`Skip getting offsets for topic-partition ${topic}-${partition} due to error: ${error.message}`);
    else if (offset >= 0 && !options.json) io.out(`${topic}:${partition}:${offset}`);
  }
  if (options.json)
    printJson(
      io,
      offsets
        .filter(({ error, offset }) => error === null && offset >= 0)
        .map(({ topic, partition, offset }) => ({ topic, partition, offset })),
    );
}

function filterOf(options: GetOffsetsOptions): PartitionFilter {
  if (options.topicPartitions !== undefined) return topicPartitionsFilter(options.topicPartitions);
  const isTopic = options.topic === undefined ? () => true : topicPattern(options.topic);
  const isPartition = options.partitions === undefined ? () => true : partitionFilter(options.partitions);
  return (topic, partition) => isTopic(topic) && (partition === null || isPartition(partition));
}

const offsetSpecs = new Map<string, OffsetSpec>([
  ['latest', 'latest'],
  ['earliest', 'earliest'],
  ['max-timestamp', 'maxTimestamp'],
  ['earliest-local', 'earliestLocal'],
  ['latest-tiered', 'latestTiered'],
  ['earliest-pending-upload', 'earliestPendingUpload'],
]);

function offsetSpec(text: string): OffsetSpec {
  const named = offsetSpecs.get(text);
  if (named !== undefined) return named;
  if (!/^-?\d{1,15}$/.test(text))
    throw new ToolError(
      `Malformed time argument ${text}. Please use -1 or latest / -2 or earliest / -3 or max-timestamp / -4 or earliest-local / -5 or latest-tiered / -6 or earliest-pending-upload, or a specified long format timestamp`,
    );
  const number = Number(text);
  return number >= 0 ? { timestamp: number } : ([...offsetSpecs.values()][-number - 1] ?? refuseTime(text));
}

function refuseTime(text: string): never {
  throw new ToolError(`Malformed time argument ${text}: negative times are -1 to -${offsetSpecs.size}`);
}
