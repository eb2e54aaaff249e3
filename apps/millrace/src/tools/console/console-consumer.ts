/** `kafka-console-consumer`: prints records as they arrive. */
import { nodeRandom, type Platform } from '@millrace/platform';
import type { ToolIo } from '../../cli/io.js';
import { oneLine } from '../../cli/one-line.js';
import type { Tool } from '../../cli/tool.js';
import { consoleConsumerOptions, consumerCommand, type ConsoleConsumerOptions } from './console-consumer-options.js';
import type { ConsumerPort } from './ports.js';
import { printRecords } from './print-records.js';

export const consoleConsumerTool: Tool = {
  run: async (args, io) => connectAndConsume(await consoleConsumerOptions(args, io, nodeRandom().below(100_000)), io),
  commands: (io) => ({ '': consumerCommand(io) }),
};

export async function connectAndConsume(options: ConsoleConsumerOptions, io: ToolIo): Promise<number> {
  const { connectConsumer, withConsumer } = await import('./connect-consumer.js');
  const { topics, properties } = options;
  const ended = new AbortController();
  const checkTopic = async (platform: Platform): Promise<void> => {
    if (options.requiresTopic !== true || typeof topics !== 'string') return;
    await (await import('./topic-checks.js')).requireTopic(topics, properties, platform, ended.signal);
  };
  return withConsumer(
    (platform) => connectConsumer(properties, platform),
    (consumer, platform) => consumeToConsole(options, consumer, io, () => checkTopic(platform)),
    options,
    io,
  ).finally(() => ended.abort());
}

/** @param prepare runs before the consumer's first request */
export function consumeToConsole(
  options: ConsoleConsumerOptions,
  consumer: ConsumerPort,
  io: ToolIo,
  prepare?: () => Promise<void>,
): Promise<number> {
  const { topics, partition, from, range, skipMessageOnError } = options;
  return printRecords(
    options,
    {
      begin: async () => {
        await prepare?.();
        if (range !== null) return consumer.select(topics, partition, range);
        if (typeof topics === 'string' && partition !== null) return consumer.assign(topics, partition, from);
        return consumer.subscribe(typeof topics === 'string' ? [topics] : topics);
      },
      poll: (timeoutMs) => consumer.poll(timeoutMs),
      wakeup: () => consumer.wakeup(),
      isAtEnd: () => consumer.isAtEnd,
      onError: (_record, error) => {
        if (!skipMessageOnError) throw error;
        io.err(`Error processing message, skipping this message: ${oneLine(error)}`);
      },
      onRest: (records) => consumer.putBack(records),
    },
    io,
  );
}
