/** The flags of `kafka-console-consumer`. */
import type { Command } from 'commander';
import { clusterAddress, type ClusterAddress } from '../../cli/cluster.js';
import { numberFrom, parseFlags, toolCommand, withBootstrap, wholeNumber } from '../../cli/command.js';
import type { ToolIo } from '../../cli/io.js';
import { ToolError } from '../../cli/tool.js';
import { topicExpression } from '../../cli/topic-filter.js';
import { startTimeMs } from '../consumer-groups/datetime.js';
import type { RecordRange, StartOffset } from './ports.js';
import type { PrintOptions } from './print-records.js';
import { givenSettings, printOptions, withPrinting, type PrintingFlags } from './printing-options.js';

export interface ConsoleConsumerOptions extends PrintOptions {
  /** The name of a topic, or a pattern. */
  topics: string | RegExp;
  /** Reads only this partition, without a group. Null: joins a group. */
  partition: number | null;
  from: StartOffset;
  /** Null without `--last`, `--from-time` and `--exit-at-end`. */
  range: RecordRange | null;
  skipMessageOnError: boolean;
  /** Says on standard error if the topic does not exist. */
  requiresTopic?: boolean;
  /** The settings of the consumer. */
  properties: Record<string, string>;
  address: ClusterAddress;
}

/** The offsets of that many records are kept in memory while they are counted. */
const MAX_LAST = 1_000_000;
const OLDER_CONFIG_FLAG = '--consumer.config';

export interface ConsumerFlags extends PrintingFlags {
  topic?: string;
  include?: string;
  partition?: number;
  offset?: string;
  fromBeginning?: true;
  last?: number;
  fromTime?: string;
  exitAtEnd?: true;
  isolationLevel?: string;
  skipMessageOnError?: true;
  'consumer.config'?: string;
}

/** What applies unless a flag or a setting says otherwise. */
export interface ConsumerDefaults {
  readonly isolationLevel: 'read_uncommitted' | 'read_committed';
  /** Where a named group starts if it has no committed offset. */
  readonly groupStart: 'earliest' | 'latest';
}

const kafkaDefaults: ConsumerDefaults = { isolationLevel: 'read_uncommitted', groupStart: 'latest' };

/** @param randomGroup a number for the name of a new group, if none is given */
export async function consoleConsumerOptions(args: readonly string[], io: ToolIo, randomGroup: number): Promise<ConsoleConsumerOptions> {
  return consumerOptionsOf(parseFlags<ConsumerFlags>(consumerCommand(io), args), io, randomGroup, kafkaDefaults);
}

export async function consumerOptionsOf(
  flags: ConsumerFlags,
  io: ToolIo,
  randomGroup: number,
  defaults: ConsumerDefaults,
): Promise<ConsoleConsumerOptions> {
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
    ...consumerProperties(flags, randomGroup, io, defaults),
  };
}

export function consumerCommand(io: ToolIo, defaults: ConsumerDefaults = kafkaDefaults): Command {
  const command = withBootstrap(toolCommand('Print the records of a topic.', io))
    .option('--topic <name>', 'the topic')
    .option('--include <pattern>', 'topics that match this regular expression')
    .option('--partition <number>', 'one partition, without a group', wholeNumber)
    .option('--offset <offset>', 'where to start in the partition: a number, earliest, or latest (the default)')
    .option('--from-beginning', 'start at the earliest record if the group has no committed offset')
    .option('--from-time <time>', 'start at a time: 2026-01-31T12:00Z, 2026-01-31, milliseconds since 1970, or an age such as 15m or PT15M')
    .option('--last <count>', 'start with the last records of each partition', numberFrom(0, MAX_LAST))
    .option('--exit-at-end', 'exit after the records that exist now; starts at the beginning unless another start is given')
    .option('--group <group>', 'the consumer group (default: a new one)')
    .option('--isolation-level <level>', `read_uncommitted or read_committed (default: ${defaults.isolationLevel})`)
    .option('--skip-message-on-error', 'skip records that cannot be printed');
  return withPrinting(command, OLDER_CONFIG_FLAG);
}

function startOffset({ offset, fromBeginning }: ConsumerFlags): StartOffset {
  if (offset === undefined) return fromBeginning ? 'earliest' : 'latest';
  const text = offset.toLowerCase();
  if (text === 'earliest' || text === 'latest') return text;
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw new ToolError(`The provided offset value '${offset}' is incorrect. Valid values are 'earliest', 'latest', or a non-negative long.`);
}

function rangeOf(flags: ConsumerFlags, group: string | undefined, io: ToolIo): RecordRange | null {
  const { last, fromTime, offset, fromBeginning } = flags;
  const stopsAtEnd = flags.exitAtEnd === true;
  const from =
    last !== undefined ? { last } : fromTime !== undefined ? { timestamp: startTimeMs('--from-time', fromTime, io.nowMs()) } : null;
  if (from !== null) {
    // Moving the offsets of a group is left to consumer-groups, which shows the change first.
    const starts = Object.entries({ last, 'from-time': fromTime, offset, 'from-beginning': fromBeginning, group });
    const given = starts.filter(([, value]) => value !== undefined).map(([name]) => name);
    if (given.length > 1) throw new ToolError(`Options ${given.join(' and ')} cannot be specified together.`);
    return { from, stopsAtEnd };
  }
  if (!stopsAtEnd) return null;
  if (group !== undefined && flags.partition === undefined) return { from: null, stopsAtEnd };
  return { from: offset === undefined ? 'earliest' : startOffset(flags), stopsAtEnd };
}

/** Without --group, the tool uses a new group and commits no offsets. */
function consumerProperties(
  flags: ConsumerFlags,
  randomGroup: number,
  io: ToolIo,
  defaults: ConsumerDefaults,
): Pick<ConsoleConsumerOptions, 'properties' | 'address' | 'range'> {
  const { given, group } = givenSettings(flags, { flag: OLDER_CONFIG_FLAG, file: flags['consumer.config'] }, io);
  const level = flags.isolationLevel;
  if (level !== undefined && level !== 'read_uncommitted' && level !== 'read_committed')
    throw new ToolError(`--isolation-level ${level} is not one of read_uncommitted, read_committed`);
  if (flags.fromBeginning && given['auto.offset.reset'] === 'latest')
    throw new ToolError("Can't simultaneously specify --from-beginning and 'auto.offset.reset=latest', please remove one option");
  const address = clusterAddress(flags, given, io);
  const range = rangeOf(flags, group, io);
  const joinsGroup = flags.partition === undefined && (range === null || range.from === null);
  const defaultStart = group !== undefined && joinsGroup ? defaults.groupStart : 'latest';
  const properties = {
    'client.id': 'console-consumer',
    'auto.offset.reset': flags.fromBeginning || (range !== null && flags.offset === undefined) ? 'earliest' : defaultStart,
    ...(defaults.isolationLevel !== kafkaDefaults.isolationLevel && { 'isolation.level': defaults.isolationLevel }),
    // A misspelt topic must not be created and then reported as empty.
    ...(range !== null && { 'allow.auto.create.topics': 'false' }),
    ...given,
    ...(level !== undefined && { 'isolation.level': level }),
    ...(joinsGroup && { 'group.id': group ?? `console-consumer-${randomGroup}` }),
    ...(group === undefined && { 'enable.auto.commit': 'false' }),
    'bootstrap.servers': address.servers,
  };
  return { properties, address, range };
}
