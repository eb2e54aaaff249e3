/** `kafka-mirror-maker`, the first MirrorMaker: copies the records of topics to topics of the same names in another cluster. */
import type { Command } from 'commander';
import { addressMapOf, type AddressMap } from '../../cli/address-map.js';
import { mapAddressOption, newerOf, parseFlags, propertiesFile, toolCommand, wholeNumber } from '../../cli/command.js';
import type { ToolIo } from '../../cli/io.js';
import { ToolError, type Tool } from '../../cli/tool.js';
import { topicExpression } from '../../cli/topic-filter.js';

interface Flags {
  'consumer.config'?: string;
  'producer.config'?: string;
  mapAddress?: string[];
  include?: string;
  whitelist?: string;
  'num.streams': number;
  'offset.commit.interval.ms': number;
  'abort.on.send.failure': string;
}

export interface MirrorOptions {
  readonly consumer: Readonly<Record<string, string>>;
  readonly producer: Readonly<Record<string, string>>;
  /** It applies to both clusters. */
  readonly addressMap?: AddressMap | undefined;
  readonly topics: RegExp;
  /** The number of consumers. */
  readonly streams: number;
  readonly commitIntervalMs: number;
  /** Stops at the first record that cannot be written. Otherwise the record is lost. */
  readonly abortsOnFailure: boolean;
  /** Goes on if the source has deleted records that were not copied. */
  readonly acceptsGaps: boolean;
}

export const mirrorMakerTool: Tool = {
  async run(args, io) {
    const options = mirrorOptions(args, io);
    const { mirror } = await import('./mirror.js');
    return mirror(options, io);
  },
  commands: (io) => ({ '': mirrorCommand(io) }),
};

function mirrorCommand(io: ToolIo): Command {
  return toolCommand('Copy the records of topics to another cluster, continuously.', io)
    .option('--consumer.config <file>', 'a properties file for the source: bootstrap.servers, group.id, …')
    .option('--producer.config <file>', 'a properties file for the target: bootstrap.servers, …')
    .addOption(mapAddressOption())
    .option('--include <pattern>', 'the topics, as a regular expression')
    .option('--whitelist <pattern>', 'deprecated: use --include')
    .option('--num.streams <number>', 'how many consumers share the partitions', wholeNumber, 1)
    .option('--offset.commit.interval.ms <ms>', 'the time between commits', wholeNumber, 60_000)
    .option('--abort.on.send.failure <true|false>', 'stop at a record that cannot be written, instead of skipping it', 'true');
}

export function mirrorOptions(args: readonly string[], io: ToolIo): MirrorOptions {
  const flags = parseFlags<Flags>(mirrorCommand(io), args);
  const topics = newerOf(io, { flag: '--whitelist', value: flags.whitelist }, { flag: '--include', value: flags.include });
  if (topics === undefined) throw new ToolError('include must be specified when using consumer in mirror maker.');
  const file = (name: 'consumer.config' | 'producer.config'): Record<string, string> => {
    if (flags[name] === undefined) throw new ToolError(`Missing required argument "[${name}]"`);
    return propertiesFile(io, flags[name]);
  };
  const given = file('consumer.config');
  const consumer: Record<string, string> = {
    'auto.offset.reset': 'earliest',
    'metadata.max.age.ms': '10000',
    'isolation.level': 'read_committed',
    ...given,
    'enable.auto.commit': 'false',
  };
  // A target that is away for an hour must not cost a record.
  const producer: Record<string, string> = {
    acks: 'all',
    // The limit of the target topic decides, as far as the producer's buffer allows.
    'max.request.size': '33554432',
    'delivery.timeout.ms': '2147483647',
    'max.block.ms': '9007199254740991',
    ...file('producer.config'),
  };
  if (!('group.id' in consumer)) throw new ToolError(`${flags['consumer.config']}: group.id is required`);
  return {
    consumer,
    producer,
    addressMap: addressMapOf(flags.mapAddress),
    topics: topicExpression(topics),
    streams: flags['num.streams'],
    commitIntervalMs: flags['offset.commit.interval.ms'],
    acceptsGaps: 'auto.offset.reset' in given,
    abortsOnFailure: flags['abort.on.send.failure'].trim().toLowerCase() !== 'false',
  };
}
