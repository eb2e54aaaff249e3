/** Short commands, such as `topics create NAME`, are another way to call a tool that has Kafka's flags. */
import { InvalidArgumentError, type Command, type Option } from 'commander';
import { actionIndex, actionTool, mayBeValue, type Action } from './action-tool.js';
import { connectionFlags } from './command.js';
import type { ToolIo } from './io.js';
import { withLoginFlags } from './login-flags.js';
import { isKafkaScript, type Tool } from './tool.js';

/** Gives a short command those flags of its tool that `isWanted` accepts, and the ones that reach the cluster. */
export function withFlagsOf(command: Command, tool: Command, isWanted: (flag: string) => boolean): Command {
  const isTaken = ({ long = '' }: Option): boolean => long !== '--version' && (connectionFlags.includes(long) || isWanted(long));
  for (const option of tool.options.filter(isTaken)) command.addOption(option);
  return withLoginFlags(command);
}

/** An empty name is usually a variable that the shell did not have. */
export function withName(command: Command, what: 'topic' | 'topic...' | 'group'): Command {
  return command.argument(`<${what}>`, what === 'topic...' ? 'the names of the topics' : `the name of the ${what}`, (name) => {
    if (name === '') throw new InvalidArgumentError('Expected a name.');
    return name;
  });
}

/**
 * Adds actions to a tool. Kafka's forms ignore stray words, as in `topics delete --list`. So a call with one of Kafka's action flags stays
 * such a form, and so does each call of a script in bin/.
 */
export function withShortCommands(tool: Tool, kafkaActions: readonly string[], actions: Readonly<Record<string, Action>>): Tool {
  const short = actionTool('', actions);
  return {
    async run(args, io) {
      if (isKafkaScript(io.command) || args.some((word) => kafkaActions.includes(word))) return tool.run(args, io);
      const at = actionIndex(args);
      if (Object.hasOwn(actions, args[at] ?? '')) return short.run(args, io);
      if (args.includes('--help')) io.out(usageOf(short, io));
      // Without an action, both forms fail. The error names the short commands, unless the call has Kafka's flags.
      const isOfKafka = args.includes('--help') || args.includes('--version') || mayBeValue(args, at);
      return (isOfKafka ? tool : short).run(args, io);
    },
    commands: (io) => ({ ...short.commands(io), ...tool.commands(io) }),
  };
}

function usageOf(short: Tool, io: ToolIo): string {
  const commands = Object.entries(short.commands(io)).filter(([word]) => word !== '');
  const rows = commands.map(([word, command]) => `  ${`${word} ${command.usage()}`.padEnd(30)}${command.description()}`);
  return [`Usage: ${io.command} <action> [options]`, '', ...rows, '', "Kafka's flags work too.", ''].join('\n');
}
