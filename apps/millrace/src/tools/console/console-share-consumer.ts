/** `kafka-console-share-consumer`: prints the records that a share group delivers, and acknowledges them. */
import type { Command } from 'commander';
import { clusterAddress, type ClusterAddress } from '../../cli/cluster.js';
import { parseFlags, toolCommand, withBootstrap } from '../../cli/command.js';
import type { ToolIo } from '../../cli/io.js';
import { oneLine } from '../../cli/one-line.js';
import { ToolError, type Tool } from '../../cli/tool.js';
import type { ShareConsumerPort } from './ports.js';
import { printRecords, type PrintOptions } from './print-records.js';
import { givenSettings, printOptions, withPrinting, type PrintingFlags } from './printing-options.js';

const OLDER_CONFIG_FLAG = '--consumer-config';

export interface ConsoleShareConsumerOptions extends PrintOptions {
  topic: string;
  /** What becomes of a record that was printed. */
  acknowledgement: 'accept' | 'release' | 'reject';
  rejectMessageOnError: boolean;
  /** The settings of the consumer. */
  properties: Record<string, string>;
  address: ClusterAddress;
}

interface Flags extends PrintingFlags {
  topic?: string;
  reject?: true;
  release?: true;
  rejectMessageOnError?: true;
  consumerConfig?: string;
}

export const consoleShareConsumerTool: Tool = {
  async run(args, io) {
    const options = await consoleShareConsumerOptions(args, io);
    const { connectShareConsumer, withConsumer } = await import('./connect-consumer.js');
    return withConsumer(
      (platform) => connectShareConsumer(options.properties, platform),
      (consumer) => shareToConsole(options, consumer, io),
      options,
      io,
    );
  },
  commands: (io) => ({ '': shareConsumerCommand(io) }),
};

export function shareToConsole(options: ConsoleShareConsumerOptions, consumer: ShareConsumerPort, io: ToolIo): Promise<number> {
  return printRecords(
    options,
    {
      begin: () => consumer.subscribe(options.topic),
      poll: (timeoutMs) => consumer.poll(timeoutMs),
      wakeup: () => consumer.wakeup(),
      onPrinted: (record) => consumer.acknowledge(record, options.acknowledgement),
      onError: (record, error) => {
        if (!options.rejectMessageOnError) throw error;
        io.err(`Error processing message, rejecting this message: ${oneLine(error)}`);
        consumer.acknowledge(record, 'reject');
      },
    },
    io,
  );
}

export async function consoleShareConsumerOptions(args: readonly string[], io: ToolIo): Promise<ConsoleShareConsumerOptions> {
  const flags = parseFlags<Flags>(shareConsumerCommand(io), args);
  if (flags.topic === undefined) throw new ToolError('--topic is a required argument');
  if (flags.reject && flags.release) throw new ToolError('At most one of --reject and --release may be specified.');
  const { given, group = 'console-share-consumer' } = givenSettings(flags, { flag: OLDER_CONFIG_FLAG, file: flags.consumerConfig }, io);
  const address = clusterAddress(flags, given, io);
  return {
    topic: flags.topic,
    acknowledgement: flags.reject ? 'reject' : flags.release ? 'release' : 'accept',
    rejectMessageOnError: flags.rejectMessageOnError === true,
    ...(await printOptions(flags, io)),
    properties: { 'client.id': 'console-share-consumer', ...given, 'group.id': group, 'bootstrap.servers': address.servers },
    address,
  };
}

function shareConsumerCommand(io: ToolIo): Command {
  const command = withBootstrap(toolCommand('Print the records of a topic that a share group delivers.', io))
    .option('--topic <name>', 'the topic')
    .option('--group <group>', 'the share group (default: console-share-consumer)')
    .option('--release', 'release the records after printing them, so that they are redelivered')
    .option('--reject', 'reject the records after printing them')
    .option('--reject-message-on-error', 'reject records that cannot be printed, instead of exiting');
  return withPrinting(command, OLDER_CONFIG_FLAG);
}
