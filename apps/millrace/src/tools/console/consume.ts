/** `millrace consume TOPIC`, the short form of `console-consumer`. */
import { nodeRandom } from '@millrace/platform';
import type { Command } from 'commander';
import { parseFlags, toolCommand } from '../../cli/command.js';
import type { ToolIo } from '../../cli/io.js';
import { withFlagsOf, withName } from '../../cli/short-command.js';
import type { Tool } from '../../cli/tool.js';
import { consumerCommand, consumerOptionsOf, type ConsumerFlags } from './console-consumer-options.js';
import { connectAndConsume } from './console-consumer.js';

export const consumeTool: Tool = {
  async run(args, io) {
    const command = consumeCommand(io);
    const flags = parseFlags<ConsumerFlags>(command, args);
    return connectAndConsume(await consumerOptionsOf({ ...flags, topic: command.args[0]! }, io, nodeRandom().below(100_000)), io);
  },
  commands: (io) => ({ '': consumeCommand(io) }),
};

function consumeCommand(io: ToolIo): Command {
  const command = withName(toolCommand('Print the records of a topic.', io), 'topic');
  return withFlagsOf(command, consumerCommand(io), (flag) => flag !== '--topic' && flag !== '--include');
}
