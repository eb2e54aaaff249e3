/** How every tool declares its flags: Kafka's common flags, old names, and errors of one line. The help and the shell completion are generated from this. */
import { Command, CommanderError, InvalidArgumentError, Option } from 'commander';
import type { ToolIo } from './io.js';
import { loginFlags, type LoginFlags } from './login-flags.js';
import { flagAdvice } from './mistakes.js';
import { styled } from './output.js';
import { flagsOfProfile, PROFILE_VARIABLE, refusalWithProfile, type ProfileFlags } from './profiles.js';
import { clientFile } from './properties-file.js';
import { isKafkaScript, ToolError, VERSION_TEXT } from './tool.js';

export { propertiesFile, readProperties, readPropertiesText } from './properties-file.js';

export interface CommonOptions extends ProfileFlags, LoginFlags {
  bootstrapServer?: string;
  bootstrapController?: string;
  commandConfig?: string;
  /** `FROM=TO` pairs. */
  mapAddress?: string[] | undefined;
  /** Print JSON instead of Kafka's text. */
  json?: true;
}

/** It keeps the terminal, in which `parseFlags` looks for a profile. */
class ToolCommand extends Command {
  readonly io: ToolIo;

  constructor(name: string | undefined, io: ToolIo) {
    super(name);
    this.io = io;
  }

  override createCommand(name?: string): Command {
    return new ToolCommand(name, this.io);
  }
}

/** @param action the word after the command, such as `format` in `storage format` */
export function toolCommand(description: string, io: ToolIo, action?: string): Command {
  return (
    new ToolCommand(action === undefined ? io.command : `${io.command} ${action}`, io)
      .description(description)
      .version(VERSION_TEXT, '--version', 'print the version')
      .helpOption('--help', 'print this help')
      .allowExcessArguments(false)
      .exitOverride()
      .configureHelp({ styleTitle: (title) => styled(io.hasColours.out, 'bold', title) })
      // Errors are thrown, and printed like those of the tools themselves.
      .configureOutput({
        writeOut: (text) => io.write(text),
        writeErr: (text) => io.err(text),
        outputError: () => {},
        getOutHasColors: () => io.hasColours.out,
      })
  );
}

/** Adds the flags that locate the cluster. Like Kafka's tools, such a tool warns about arguments that belong to no flag, and ignores them. */
export function withBootstrap(command: Command): Command {
  return withConnection(command)
    .allowExcessArguments()
    .action(() => {
      if (command.args.length > 0) command.configureOutput().writeErr?.(`Ignored: ${command.args.join(' ')}`);
    });
}

/** The flags of `withConnection`. */
export const connectionFlags: readonly string[] = ['--bootstrap-server', '--command-config', '--map-address', '--profile'];

export function withConnection(command: Command, aboutConfig: string = 'a properties file with client settings'): Command {
  return command
    .option('--bootstrap-server <host:port,…>', 'the brokers to connect to (default: MILLRACE_BOOTSTRAP_SERVERS or 127.0.0.1:9092)')
    .option('--command-config <file>', aboutConfig)
    .addOption(mapAddressOption())
    .addOption(profileOption());
}

export function mapAddressOption(): Option {
  return repeated('--map-address <from=to>', 'reach the announced host:port `from` at the host:port `to`; may be given several times');
}

export function profileOption(): Option {
  return new Option(
    '--profile <name>',
    'a cluster that `millrace profile create` has saved (default: MILLRACE_PROFILE, except in kafka-*.sh)',
  );
}

/** For tools that also work with a quorum of controllers. */
export function withController(command: Command): Command {
  return withBootstrap(command).option('--bootstrap-controller <host:port,…>', 'controllers to connect to, instead of brokers');
}

/** For tools that list or describe something. */
export function withJson(command: Command): Command {
  return command.option('--json', 'print JSON');
}

/** Flags of older Kafka releases, and what replaced them. */
const removedFlags: Readonly<Record<string, string>> = {
  '--zookeeper': 'use --bootstrap-server, as Kafka no longer uses ZooKeeper',
  '--broker-list': 'use --bootstrap-server',
  '--bootstrap-servers': 'use --bootstrap-server',
  '--topic-id-type': 'use --topic-id with the ID of the topic',
  '--whitelist': 'use --include',
  '--new-consumer': 'leave it out',
  '--old-consumer': 'leave it out',
  '--new-producer': 'leave it out',
  '--old-producer': 'leave it out',
  '--delete-consumer-offsets': 'use `millrace consumer-groups --delete-offsets`',
  '--csv-reporter-enabled': 'leave it out',
  '--metrics-dir': 'leave it out',
  '--queue-size': 'use --max-memory-bytes',
  '--queue-enqueuetimeout-ms': 'use --max-block-ms',
  '--key-serializer': 'use --key-format',
  '--value-serializer': 'use --value-format',
  '--force': 'leave it out',
  '--disable-rack-aware': 'use --replica-assignment to place replicas yourself',
  '--max-wait-ms': 'leave it out',
};

/** Parses the arguments. A mistake becomes a ToolError of one line; `--help` and `--version` end the tool with 0. */
export function parseFlags<T extends object>(command: Command, args: readonly string[]): T {
  for (const option of command.options) if (option.required && !repeatable.has(option)) allowOnce(command, option);
  try {
    command.parse([...args], { from: 'user' });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.code === 'commander.unknownOption') throw unknownFlag(command, error.message);
    throw new ToolError(error.message.replace(/^error: /, ''), error.exitCode);
  }
  return { ...command.opts<T>(), ...profileFlags(command) };
}

/** The error leaves out a value that is joined to the flag, because it may be a password, as in `--password=…` or kcat's `-Xsasl.password=…`. */
function unknownFlag(command: Command, message: string): ToolError {
  const [, word = '', suggestion = ''] = /^error: unknown option '(.*)'(\n.*)?$/s.exec(message) ?? [];
  const [flag = ''] = word.startsWith('-X') ? ['-X'] : word.split('=');
  if (Object.hasOwn(removedFlags, flag)) return new ToolError(`${flag} is not supported any more: ${removedFlags[flag]}`);
  if (command.options.some(({ long }) => long === flag)) return new ToolError(`option '${flag}' takes no value`);
  const advice = flagAdvice(command, flag.startsWith('--') ? flag : flag.slice(0, 2));
  return new ToolError(`unknown option '${flag}'${advice === undefined ? suggestion : `: ${advice}`}`);
}

/** What the chosen profile stands for, if the tool takes one. */
function profileFlags(command: Command): object {
  if (!(command instanceof ToolCommand) || !command.options.some(({ long }) => long === '--profile')) return {};
  const { io } = command;
  const ofEnvironment = isKafkaScript(io.command) ? undefined : io.environment[PROFILE_VARIABLE] || undefined;
  const profile = command.opts<ProfileFlags>().profile ?? ofEnvironment;
  if (profile === undefined) return {};
  const replaced = ['--bootstrap-server', '--bootstrap-controller', '--command-config', '--map-address', ...loginFlags];
  for (const option of command.options) {
    const isReplaced = replaced.some((flag) => option.long === flag || option.description === deprecation(flag));
    if (isReplaced && command.getOptionValue(option.attributeName()) !== undefined) throw refusalWithProfile(profile, option.long!);
  }
  return flagsOfProfile(profile, io);
}

function deprecation(instead: string): string {
  return `deprecated: use ${instead}`;
}

/** The options that may be given several times. */
const repeatable = new WeakSet<Option>();

function allowOnce(command: Command, option: Option): void {
  let isGiven = false;
  command.on(`option:${option.name()}`, () => {
    if (isGiven) throw new ToolError(`Found multiple arguments for option --${option.name()}, but you asked for only one`);
    isGiven = true;
  });
}

/** An option that may be given several times. */
export function repeated(flags: string, description: string): Option {
  const option = new Option(flags, description).argParser<string[]>((value, previous) => [...(previous ?? []), value]);
  repeatable.add(option);
  return option;
}

/** An older name that still works; see `newerOf`. */
export function olderName(flags: string, instead: string): Option {
  return new Option(flags, deprecation(instead)).hideHelp();
}

/** An older name of an option that may be given several times. */
export function olderRepeated(flags: string, instead: string): Option {
  return repeated(flags, deprecation(instead)).hideHelp();
}

/** The value that was given under either name, with a warning for the older one. */
export function newerOf<T>(
  io: ToolIo,
  older: { flag: string; value: T | undefined },
  newer: { flag: string; value: T | undefined },
): T | undefined {
  if (older.value === undefined) return newer.value;
  if (newer.value !== undefined) throw new ToolError(`Options ${older.flag} and ${newer.flag} cannot be specified together.`);
  io.err(`Option ${older.flag} is deprecated and will be removed in a future version. Use ${newer.flag} instead.`);
  return older.value;
}

export function wholeNumber(text: string): number {
  if (!/^[+-]?\d{1,15}$/.test(text)) throw new InvalidArgumentError(`${text} is not a whole number.`);
  return Number(text);
}

/** A parser of whole numbers that are at least `minimum` and at most `maximum`. */
export function numberFrom(minimum: number, maximum: number = Infinity): (text: string) => number {
  return (text) => {
    if (wholeNumber(text) < minimum) throw new InvalidArgumentError(`Expected a whole number ≥ ${minimum}.`);
    if (Number(text) > maximum) throw new InvalidArgumentError(`Expected a whole number ≤ ${maximum}.`);
    return Number(text);
  };
}

/** Requires exactly one of these flags and returns its name. `actions` maps names to flags, in the order for the message. */
export function requireOneAction(options: Readonly<Record<string, unknown>>, actions: Readonly<Record<string, string>>): string {
  const given = Object.keys(actions).filter((name) => options[name] !== undefined);
  const [action] = given;
  if (given.length === 1 && action !== undefined) return action;
  const names = Object.values(actions);
  throw new ToolError(`Command must include exactly one action: ${names.slice(0, -1).join(', ')} or ${names.at(-1)}`);
}

/** Refuses flags that have no meaning together with the action. */
export function refuseFlags(options: Readonly<Record<string, unknown>>, flags: Readonly<Record<string, string>>, action: string): void {
  for (const [name, flag] of Object.entries(flags)) {
    if (options[name] !== undefined) throw new ToolError(`Option ${flag} can't be used with option ${action}`);
  }
}

/** Properties of clients, readers and formatters. As in Kafka's tools, `key` alone means `key=`. */
export function looseKeyValues(pairs: readonly string[] | undefined): Record<string, string> {
  return keyValues(pairs?.map((pair) => (pair.includes('=') ? pair : `${pair}=`)));
}

/** `key=value` arguments as a record. */
export function keyValues(pairs: readonly string[] | undefined): Record<string, string> {
  const record: Record<string, string> = {};
  for (const pair of pairs ?? []) {
    const split = pair.indexOf('=');
    if (split <= 0) throw new ToolError(`Invalid command line properties: ${pair} is not of the form key=value`);
    record[pair.slice(0, split).trim()] = pair.slice(split + 1);
  }
  return record;
}

export interface ClientPropertyFlags extends ProfileFlags {
  commandConfig?: string;
  commandProperty?: string[];
}

/** Client settings from a file and from flags; flags win. `older` has the names that these flags had before Kafka 4.2. */
export function clientProperties(
  flags: ClientPropertyFlags,
  older: { configFlag: string; config: string | undefined; propertyFlag: string; property: string[] | undefined },
  io: ToolIo,
): Record<string, string> {
  const config = newerOf(io, { flag: older.configFlag, value: older.config }, { flag: '--command-config', value: flags.commandConfig });
  const property = newerOf(
    io,
    { flag: older.propertyFlag, value: older.property },
    { flag: '--command-property', value: flags.commandProperty },
  );
  const ofFlags = looseKeyValues(property);
  const address = Object.keys(ofFlags).find((name) => /^bootstrap\.(servers|controllers)$|\.url$/.test(name));
  if (flags.profile !== undefined && address !== undefined) throw refusalWithProfile(flags.profile, address);
  return { ...clientFile(io, config), ...ofFlags };
}
