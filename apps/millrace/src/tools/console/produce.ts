/** `millrace produce TOPIC`, the short form of `console-producer`. */
import type { Command } from 'commander';
import { parseFlags, repeated, toolCommand } from '../../cli/command.js';
import type { ToolIo } from '../../cli/io.js';
import { withFlagsOf, withName } from '../../cli/short-command.js';
import { ToolError, type Tool } from '../../cli/tool.js';
import { producerCommand, producerOptionsOf, type ProducerFlags } from './console-producer-options.js';
import { connectAndProduce } from './console-producer.js';

interface ProduceFlags extends ProducerFlags {
  key?: string;
  header?: string[];
}

/** With the second for which Kafka's tool collects a batch, each confirmation would be late. */
const LINGER_MS = 5;

export const produceTool: Tool = {
  async run(args, io) {
    const command = produceCommand(io);
    const { key, header = [], ...flags } = parseFlags<ProduceFlags>(command, args);
    const topic = command.args[0]!;
    const options = producerOptionsOf({ ...flags, topic }, io, LINGER_MS);
    if (options.topic !== topic)
      throw new ToolError(`The reader property topic=${options.topic} names another topic than ${topic}: leave it out`);
    if (key !== undefined && (options.reader.parseKey || options.json))
      throw new ToolError(`--key cannot be used with ${options.json ? '--json' : 'parse.key'}, which reads the key from each line`);
    // A person who types must see the confirmation before the next prompt.
    const sync = options.sync || io.isTerminal;
    const confirms = io.isTerminal || io.isOutputTerminal === true;
    return connectAndProduce({ ...options, sync, key, headers: header.map(headerOf), confirms }, io);
  },
  commands: (io) => ({ '': produceCommand(io) }),
};

function produceCommand(io: ToolIo): Command {
  const command = withName(toolCommand('Send each line of standard input to a topic.', io), 'topic')
    .option('--key <key>', 'the key of all records')
    .addOption(repeated('--header <name=value>', 'a header of all records; may be given several times'));
  return withFlagsOf(command, producerCommand(io), (flag) => flag !== '--topic');
}

function headerOf(text: string): [name: string, value: string] {
  const split = text.indexOf('=');
  if (split <= 0) throw new ToolError(`--header ${text}: expected name=value`);
  return [text.slice(0, split), text.slice(split + 1)];
}
