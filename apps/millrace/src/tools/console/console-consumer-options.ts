/** The flags of `kafka-console-consumer`. */
import type { Command } from 'commander';
import { clusterAddress } from '../../cli/cluster.js';
import { parseFlags, toolCommand, withBootstrap, wholeNumber } from '../../cli/command.js';
import type { ToolIo } from '../../cli/io.js';
import { ToolError } from '../../cli/tool.js';
import { topicExpression } from '../../cli/topic-filter.js';
import type { StartOffset } from './ports.js';
import type { PrintOptions } from './print-records.js';
import { givenSettings, printOptions, withPrinting, type PrintingFlags } from './printing-options.js';

export interface ConsoleConsumerOptions extends PrintOptions {
  /** The name of a topic, or a pattern. */
  topics: string | RegExp;
  /** Reads only this partition, without a group. Null: joins a group. */
  partition: number | null;
  from: StartOffset;
  skipMessageOnError: boolean;
  /** The settings of the consumer. */
  properties: Record<string, string>;
  /** See `ClusterAddress.origin`. */
  addressOrigin: string | null;
}

const OLDER_CONFIG_FLAG = '--consumer.config';

interface Flags extends PrintingFlags {
  topic?: string;
  include?: string;
  partition?: number;
  offset?: string;
  fromBeginning?: true;
  isolationLevel?: string;
  skipMessageOnError?: true;
  'consumer.config'?: string;
}

/** @param randomGroup a number for the name of a new group, if none is given */
export async function consoleConsumerOptions(args: readonly string[], io: ToolIo, randomGroup: number): Promise<ConsoleConsumerOptions> {
  const flags = parseFlags<Flags>(consumerCommand(io), args);
  if ((flags.topic === undefined) === (flags.include === undefined)) throw new ToolError('Exactly one of --include/--topic is required.');
  if (flags.partition !== undefined && flags.topic === undefined) throw new ToolError('The topic is required when partition is specified.');
  if (flags.offset !== undefined && flags.partition === undefined)
    throw new ToolError('The partition is required when offset is specified.');
  if (flags.fromBeginning && flags.offset !== undefined)
    throw new ToolError('Options from-beginning and offset cannot be specified together.');
  if (flags.group !== undefined && flags.partition !== undefined)
    throw new ToolError('Options group and partition cannot be specified together.');
  return {
    topics: flags.topic ?? topicExpression(flags.include ?? ''),
    partition: flags.partition ?? null,
    from: startOffset(flags),
    skipMessageOnError: flags.skipMessageOnError === true,
    ...(await printOptions(flags, io)),
    ...consumerProperties(flags, randomGroup, io),
  };
}

export function consumerCommand(io: ToolIo): Command {
  const command = withBootstrap(toolCommand('Print the records of a topic.', io))
    .option('--topic <name>', 'the topic')
    .option('--include <pattern>', 'topics that match this regular expression')
    .option('--partition <number>', 'one partition, without a group', wholeNumber)
    .option('--offset <offset>', 'where to start in the partition: a number, earliest, or latest (the default)')
    .option('--from-beginning', 'start at the earliest record if the group has no committed offset')
    .option('--group <group>', 'the consumer group (default: a new one)')
    .option('--isolation-level <level>', 'read_uncommitted (the default) or read_committed')
    .option('--skip-message-on-error', 'skip records that cannot be printed');
  return withPrinting(command, OLDER_CONFIG_FLAG);
}

function startOffset({ offset, fromBeginning }: Flags): StartOffset {
  if (offset === undefined) return fromBeginning ? 'earliest' : 'latest';
  const text = offset.toLowerCase();
  if (text === 'earliest' || text === 'latest') return text;
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw new ToolError(`The provided offset value '${offset}' is incorrect. Valid values are 'earliest', 'latest', or a non-negative long.`);
}

/** Without --group, the tool uses a new group and commits no offsets. */
function consumerProperties(flags: Flags, randomGroup: number, io: ToolIo): Pick<ConsoleConsumerOptions, 'properties' | 'addressOrigin'> {
  const { given, group } = givenSettings(flags, { flag: OLDER_CONFIG_FLAG, file: flags['consumer.config'] }, io);
  const level = flags.isolationLevel;
  if (level !== undefined && level !== 'read_uncommitted' && level !== 'read_committed')
    throw new ToolError(`--isolation-level ${level} is not one of read_uncommitted, read_committed`);
  if (flags.fromBeginning && given['auto.offset.reset'] === 'latest')
    throw new ToolError("Can't simultaneously specify --from-beginning and 'auto.offset.reset=latest', please remove one option");
  const { servers, origin } = clusterAddress(flags.bootstrapServer, given, io);
  const properties = {
    'client.id': 'console-consumer',
    'auto.offset.reset': flags.fromBeginning ? 'earliest' : 'latest',
    ...given,
    ...(level !== undefined && { 'isolation.level': level }),
    ...(flags.partition === undefined && { 'group.id': group ?? `console-consumer-${randomGroup}` }),
    ...(group === undefined && { 'enable.auto.commit': 'false' }),
    'bootstrap.servers': servers,
  };
  return { properties, addressOrigin: origin };
}
