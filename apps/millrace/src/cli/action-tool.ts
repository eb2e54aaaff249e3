/** Tools whose first word is an action, such as `kafka-features describe`. */
import type { Command } from 'commander';
import { connectionFlags, parseFlags, toolCommand } from './command.js';
import type { ToolIo } from './io.js';
import { meantCommand } from './mistakes.js';
import { ToolError, type Tool } from './tool.js';

export interface Action<Options = unknown> {
  summary: string;
  /** Adds the flags of this action. */
  flags(command: Command, io: ToolIo): Command;
  /** `options` are the parsed flags, and `names` the arguments that belong to no flag. The result is the exit code. */
  run(options: Options, io: ToolIo, names: readonly string[]): Promise<number>;
}

/** Lets the flags of an action type themselves. */
export function action<Options>(summary: string, flags: Action['flags'], run: Action<Options>['run']): Action {
  return { summary, flags, run: (options, io, names) => run(options as Options, io, names) };
}

/** Flags that Kafka's tools take before the action. A value follows each of them. */
const leadingFlags = [...connectionFlags, '--sasl-mechanism', '--sasl-user', '--bootstrap-controller', '--config', '-b', '-C', '-c'];

export function actionTool(summary: string, actions: Readonly<Record<string, Action>>): Tool {
  const names = Object.keys(actions);
  const commandOf = (chosen: string, { summary: about, flags }: Action, io: ToolIo): Command => flags(toolCommand(about, io, chosen), io);
  return {
    async run(args, io) {
      const at = actionIndex(args);
      const word = args[at] ?? '';
      if (word === '' && args.some((flag) => flag === '--help' || flag === '-h')) {
        io.out(
          `Usage: ${io.command} (${names.join(' | ')}) [options]\n\n${summary} \`${io.command} ${names[0]} --help\` lists the flags of an action.`,
        );
        return 0;
      }
      const chosen = Object.hasOwn(actions, word) ? actions[word] : undefined;
      if (chosen === undefined) throw unknownAction(mayBeValue(args, at) ? '' : word, names, io);
      const command = commandOf(word, chosen, io);
      const options = parseFlags(command, args.toSpliced(at, 1));
      return chosen.run(options, io, command.args);
    },
    commands: (io) => ({
      '': toolCommand(summary, io),
      ...Object.fromEntries(Object.entries(actions).map(([word, chosen]) => [word, commandOf(word, chosen, io)])),
    }),
  };
}

/** The index of the first word that is neither a flag nor the value of one; the number of arguments if there is none. */
export function actionIndex(args: readonly string[]): number {
  let at = 0;
  while (at < args.length && args[at]!.startsWith('-')) at += leadingFlags.includes(args[at]!) ? 2 : 1;
  return Math.min(at, args.length);
}

/** Whether the word at this index follows a flag that may take a value. That value may be a password, so no error repeats it. */
export function mayBeValue(args: readonly string[], at: number): boolean {
  return /^-(?!-tls$)[^=]*$/.test(args[at - 1] ?? '');
}

function unknownAction(word: string, names: readonly string[], io: ToolIo): ToolError {
  const meant = meantCommand(io.command, word, names);
  const suggestion = meant === undefined ? '' : `. Did you mean \`${meant}\`?`;
  return new ToolError(`${io.command}: expected ${listed(names)}${word && `, got ${word}`}${suggestion}`);
}

function listed(words: readonly string[]): string {
  return `${words.slice(0, -1).join(', ')} or ${words.at(-1)}`;
}
