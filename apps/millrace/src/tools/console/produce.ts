/** `millrace produce TOPIC`, the short form of `console-producer`. */
import { Option, type Command } from 'commander';
import { numberFrom, parseFlags, repeated, toolCommand } from '../../cli/command.js';
import type { ToolIo } from '../../cli/io.js';
import { loginProperties } from '../../cli/login-flags.js';
import { REGISTRY_SETTING } from '../../cli/profiles.js';
import { withFlagsOf, withName } from '../../cli/short-command.js';
import { ToolError, type Tool } from '../../cli/tool.js';
import { producerCommand, producerOptionsOf, type ConsoleProducerOptions, type ProducerFlags } from './console-producer-options.js';
import { connectAndProduce } from './console-producer.js';
import { registryAccess, type RegistryAccess } from './registry-access.js';

interface ProduceFlags extends ProducerFlags {
  key?: string;
  header?: string[];
  partition?: number;
  keySeparator?: string;
  tombstone?: true;
}

/** With the second for which Kafka's tool collects a batch, each confirmation would be late. */
const LINGER_MS = 5;
const ESCAPED_TAB = '\\t';

export const produceTool: Tool = {
  async run(args, io) {
    const command = produceCommand(io);
    const flags = parseFlags<ProduceFlags>(command, args);
    const options = produceOptions(flags, command.args[0]!, io);
    Object.assign(options.properties, await loginProperties(flags, options.properties, options.address.servers, io));
    const registry = registryToCheck(options, io);
    const parts = partsWithoutFormat(options);
    const endWatch =
      registry === null || parts.length === 0
        ? null
        : (await import('./unused-subjects.js')).watchSubjects({ ...options, registry }, parts, io);
    try {
      return await connectAndProduce(options, io);
    } finally {
      await endWatch?.();
    }
  },
  commands: (io) => ({ '': produceCommand(io) }),
};

function produceCommand(io: ToolIo): Command {
  const separator = new Option(
    '--key-separator <text>',
    'each line has a key, which ends at the first occurrence of this text; \\t is a tab',
  );
  const tombstone = new Option('--tombstone', 'delete --key in the partitions that have it, and read no input');
  const command = withName(toolCommand('Send each line of standard input to a topic.', io), 'topic')
    .option('--key <key>', 'the key of all records')
    .addOption(separator.conflicts(['key', 'json', 'avroContainer']))
    .addOption(repeated('--header <name=value>', 'a header of all records; may be given several times'))
    .option('--partition <number>', 'the partition of all records (default: chosen by the key)', numberFrom(0, 2 ** 31 - 1))
    .addOption(tombstone.conflicts(['keySeparator', 'json', 'avroContainer', 'valueSchema']));
  return withFlagsOf(command, producerCommand(io), (flag) => flag !== '--topic');
}

function produceOptions(flags: ProduceFlags, topic: string, io: ToolIo): ConsoleProducerOptions {
  const { key, header = [], partition, tombstone } = flags;
  if (tombstone && key === undefined) throw new ToolError('--tombstone needs --key');
  const options = producerOptionsOf({ ...withKeySeparator(flags), topic }, io, LINGER_MS);
  if (options.topic !== topic)
    throw new ToolError(`The reader property topic=${options.topic} names another topic than ${topic}: leave it out`);
  if (key !== undefined && (options.reader.parseKey || options.json))
    throw new ToolError(`--key cannot be used with ${options.json ? '--json' : 'parse.key'}, which reads the key from each line`);
  // A person who types must see the confirmation before the next prompt.
  const sync = options.sync || io.isTerminal;
  const confirms = io.isTerminal || io.isOutputTerminal === true;
  const reader =
    flags.keySeparator === ESCAPED_TAB ? { ...options.reader, keySeparator: '\t', otherKeySeparator: ESCAPED_TAB } : options.reader;
  const record = { key, headers: header.map(headerOf), partition, isTombstone: tombstone === true };
  return { ...options, ...record, reader, sync, confirms, requiresTopic: true };
}

function withKeySeparator(flags: ProduceFlags): ProducerFlags {
  if (flags.keySeparator === undefined) return flags;
  if (flags.keySeparator === '') throw new ToolError('--key-separator is empty: expected text such as :');
  const name = flags.property === undefined ? 'readerProperty' : 'property';
  return { ...flags, [name]: [...(flags[name] ?? []), 'parse.key=true', `key.separator=${flags.keySeparator}`] };
}

function headerOf(text: string): [name: string, value: string] {
  const split = text.indexOf('=');
  if (split <= 0) throw new ToolError(`--header ${text}: expected name=value`);
  return [text.slice(0, split), text.slice(split + 1)];
}

/** The client properties of a managed service often name its registry. The records do not use that one, but the check does. */
function registryToCheck(options: ConsoleProducerOptions, io: ToolIo): RegistryAccess | null {
  if (options.hasRegistry === true) return options.registry;
  const urls = options.properties[REGISTRY_SETTING];
  return urls ? registryAccess(urls, options.properties, io) : null;
}

/** The parts of the records that are written as text, although no flag says so. */
function partsWithoutFormat(options: ConsoleProducerOptions): ('key' | 'value')[] {
  const isWritten = { key: options.key !== undefined || options.reader.parseKey || options.json, value: options.isTombstone !== true };
  return (['key', 'value'] as const).filter(
    (part) => isWritten[part] && options[`${part}Schema`] === null && options[`${part}Format`] === undefined,
  );
}
