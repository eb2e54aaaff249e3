/** What a single node and a supervisor do alike: they read the arguments and the settings, and turn an error into one line and exit code 1. */
import { StartCancelledError } from '@millrace/broker';
import { directoriesOf, logOptions } from '@millrace/broker/internal';
import { type BrokerConfig, problemText } from '@millrace/config';
import { MILLRACE_VERSION } from '@millrace/config/version';
import { nodePlatform, type Platform } from '@millrace/platform';
import { type BrokerArguments, parseArguments, usage } from './arguments.js';
import { loadSettings } from './load-settings.js';
import { type Machine, thisMachine } from './machine.js';
import { withOwnerAdvice } from './owner-advice.js';

export interface CommandProcess {
  environment: Readonly<Record<string, string | undefined>>;
  out(line: string): void;
  err(line: string): void;
  /** Resolves on SIGINT, SIGTERM or SIGHUP. */
  stopRequested: Promise<void>;
}

/** A command whose settings are valid. */
export interface Command {
  readonly platform: Platform;
  readonly config: BrokerConfig;
  readonly machine: Machine;
  readonly formatIfNew: boolean;
}

type Serve = (command: Command) => Promise<number>;

const VERSION = `4.4.0 (Millrace ${MILLRACE_VERSION})`;

/** Returns the exit code. */
export async function runCommand(args: readonly string[], process: CommandProcess, serve: Serve): Promise<number> {
  const parsed = parseArguments(args);
  if (parsed.kind === 'help') process.out(usage);
  if (parsed.kind === 'version') process.out(VERSION);
  if (parsed.kind === 'wrong') process.err(parsed.message);
  if (parsed.kind !== 'run') return parsed.kind === 'wrong' ? 1 : 0;
  return exitCodeOf(process, () => loadAndServe(parsed.arguments, process, serve));
}

export async function exitCodeOf(process: CommandProcess, run: () => Promise<number>): Promise<number> {
  try {
    return await run();
  } catch (error) {
    // A node that waits for its cluster stops like a running one.
    if (error instanceof StartCancelledError) return 0;
    process.err((error as Error).message.replaceAll(/\s*\n\s*/g, ' '));
    return 1;
  }
}

async function loadAndServe(args: BrokerArguments, process: CommandProcess, serve: Serve): Promise<number> {
  const { file, overrides, formatIfNew, imageFile } = args;
  const hasVariables = Object.keys(process.environment).some((name) => name.startsWith('KAFKA_'));
  if (file === null && imageFile === undefined && !hasVariables && overrides.length === 0) {
    process.err('Missing properties file. Run `millrace-broker --help` for its usage.');
    return 1;
  }
  const machine = thisMachine(process.environment);
  const { config, warnings, errors } = await loadSettings(args, machine);
  if (errors.length > 0) {
    // A mistake in the syntax of the file can be the cause of an error.
    for (const warning of warnings) if (warning.startsWith(`${file}:`)) process.err(`Warning: ${warning}`);
    for (const problem of errors) process.err(problemText(problem));
    return 1;
  }
  const platform = nodePlatform({ log: logOptions(config) });
  for (const warning of warnings) platform.logger.warn(warning);
  try {
    return await serve({ platform, config, machine, formatIfNew });
  } catch (error) {
    if (error instanceof Error) error.message = withOwnerAdvice(error.message, directoriesOf(config));
    throw error;
  }
}
