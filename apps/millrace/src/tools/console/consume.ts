/** `millrace consume TOPIC`, the short form of `console-consumer`. */
import { nodeRandom } from '@millrace/platform';
import { Option, type Command } from 'commander';
import { parseFlags, toolCommand, wholeNumber } from '../../cli/command.js';
import type { ToolIo } from '../../cli/io.js';
import { loginProperties } from '../../cli/login-flags.js';
import { withFlagsOf, withName } from '../../cli/short-command.js';
import { ToolError, type Tool } from '../../cli/tool.js';
import { consumerCommand, consumerOptionsOf, type ConsumerDefaults, type ConsumerFlags } from './console-consumer-options.js';
import { connectAndConsume } from './console-consumer.js';

/** With Kafka's defaults, a copy would contain aborted records, and a look at a new group would commit the end and skip its backlog. */
const clientDefaults: ConsumerDefaults = { isolationLevel: 'read_committed', groupStart: 'earliest' };

export const consumeTool: Tool = {
  async run(args, io) {
    const command = consumeCommand(io);
    const flags = parseFlags<ConsumerFlags>(command, args);
    checkOffset(flags);
    const options = await consumerOptionsOf({ ...flags, topic: command.args[0]! }, io, nodeRandom().below(100_000), clientDefaults);
    Object.assign(options.properties, await loginProperties(flags, options.properties, options.address.servers, io));
    const creates = (options.properties['allow.auto.create.topics'] ??= 'false');
    return connectAndConsume({ ...options, requiresTopic: creates.trim().toLowerCase() !== 'true' }, io);
  },
  commands: (io) => ({ '': consumeCommand(io) }),
};

function consumeCommand(io: ToolIo): Command {
  const format = new Option(
    '-f, --format <text>',
    'print each record as this text: %t topic, %p partition, %o offset, %k key, %s or %v value, %h headers, %T timestamp, \\n, \\t',
  );
  const command = withName(toolCommand('Print the records of a topic.', io), 'topic')
    .addOption(format.conflicts('json'))
    .option('-n, --max-messages <count>', 'exit after this many records', wholeNumber);
  return withFlagsOf(command, consumerCommand(io, clientDefaults), (flag) => !['--topic', '--include', '--max-messages'].includes(flag));
}

/** In rpk and kcat, the offset applies to all partitions, and a negative one counts from the end. */
function checkOffset({ offset, partition }: ConsumerFlags): void {
  if (offset === undefined) return;
  if (/^-\d+$/.test(offset)) throw new ToolError(`--offset ${offset}: for the last records, use --last ${offset.slice(1)}`);
  if (partition === undefined)
    throw new ToolError('--offset needs --partition. For all partitions, use --from-beginning, --last COUNT or --from-time TIME.');
}
