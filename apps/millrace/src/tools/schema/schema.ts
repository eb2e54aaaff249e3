/** `millrace schema`: work with a schema registry, ours or Confluent's. Kafka has no such tool. */
import type { SchemaRegistryClient, SchemaRegistryOptions } from '@millrace/serde/registry';
import { Option, type Command } from 'commander';
import { parseFlags, profileOption, repeated, toolCommand, withJson } from '../../cli/command.js';
import { httpConfigOption } from '../../cli/http-config.js';
import type { ToolIo } from '../../cli/io.js';
import { chosenRegistry, defaultRegistry } from '../../cli/profiles.js';
import { ToolError, type Tool } from '../../cli/tool.js';
import { registryHttp } from './registry-http.js';
import type { SchemaCall, SchemaFlags } from './schema-call.js';

interface Action {
  readonly usage: string;
  readonly summary: string;
  readonly isOffline?: true;
  readonly declare: (command: Command) => Command;
  readonly load: () => Promise<(call: SchemaCall) => Promise<number>>;
}

const typeOption = (): Option =>
  new Option('--type <type>', 'the type of the schema (default: by the file name, .avsc, .avdl, .json or .proto)').choices([
    'AVRO',
    'JSON',
    'PROTOBUF',
  ]);
const referenceOption = (): Option =>
  repeated('--reference <name=subject:version>', 'a schema that this one references; may be given several times');
const recordOption = (): Option => new Option('--record <name>', 'the type to use, if an Avro IDL file has several');
const excludeOption = (): Option =>
  repeated('--exclude <pattern>', 'skip these files of a directory, such as vendor or **/*.test.json; may be given several times');
const versionOption = (text: string): Option => new Option('--version <version>', text);

const actions: Readonly<Record<string, Action>> = {
  register: {
    usage: '<subject|dir> [file]',
    summary: 'register a file or a directory, and print the versions and IDs',
    declare: (command) =>
      command
        .addOption(typeOption())
        .addOption(referenceOption())
        .addOption(recordOption())
        .addOption(excludeOption())
        .option('--dry-run', 'print what each file would change, and register nothing')
        .option('--normalize', 'register the normalized form of the schema')
        .option('--move-keys', 'register a schema of keys even if only its comments have changed')
        .option('--json', 'print JSON'),
    load: async () => (await import('./register-schemas.js')).registerSchemas,
  },
  get: {
    usage: '[subject]',
    summary: 'print a schema, by its subject or ID',
    declare: (command) =>
      command
        .addOption(versionOption('a number, or latest'))
        .option('--id <id>', 'the ID, instead of a subject')
        .option('--json', 'print JSON with ID, version, references, metadata and rules'),
    load: async () => (await import('./subject-actions.js')).getSchema,
  },
  list: {
    usage: '[subject]',
    summary: 'list subjects, or the versions of a subject',
    declare: (command) =>
      withJson(command)
        .option('--prefix <prefix>', 'only subjects with this prefix')
        .option('--deleted', 'include soft-deleted subjects and versions'),
    load: async () => (await import('./subject-actions.js')).listSubjects,
  },
  check: {
    usage: '<subject|dir> [file]',
    summary: 'check the compatibility of a file or a directory; exit code 1 if it fails',
    declare: (command) =>
      command
        .addOption(typeOption())
        .addOption(referenceOption())
        .addOption(versionOption('compare with this version or latest (default: as the compatibility level of the subject requires)'))
        .addOption(recordOption())
        .option('--against <path>', 'compare with the older schemas in this directory or file, without a registry')
        .addOption(
          new Option('--level <level>', 'the compatibility level for --against (default: BACKWARD)').choices([
            'BACKWARD',
            'FORWARD',
            'FULL',
          ]),
        )
        .addOption(excludeOption())
        .option('--allow-new', 'let a directory pass although files have no subject, or nothing was compared')
        .option('--strict', 'fail if a schema was not compared, for example because its subject does not exist')
        .option('--strict-formats', 'fail if a JSON Schema narrows a format, which a registry accepts')
        .option('--normalize', 'compare the normalized form of the schema')
        .option('--json', 'print JSON'),
    load: async () => (await import('./check-schemas.js')).checkSchemas,
  },
  diff: {
    usage: '<subject> <from> <to>',
    summary: 'print the changes between two versions, and whether they are compatible',
    declare: withJson,
    load: async () => (await import('./compare-schemas.js')).diffSchemas,
  },
  delete: {
    usage: '<subject>',
    summary: 'delete a subject, or one version of it',
    declare: (command) =>
      command.addOption(versionOption('only this version')).option('--permanent', 'hard delete; the version must be soft-deleted first'),
    load: async () => (await import('./subject-actions.js')).deleteSchemas,
  },
  types: {
    usage: '<subject|path...>',
    summary: 'print TypeScript types for subjects, schema files or directories',
    declare: (command) =>
      command
        .addOption(new Option('--long <type>', 'the TypeScript type of Avro longs').choices(['number', 'bigint', 'auto']))
        .addOption(excludeOption())
        .option('--out <file>', 'write to this file'),
    load: async () => (await import('./compare-schemas.js')).writeTypes,
  },
  infer: {
    usage: '[file]',
    summary: 'print an Avro schema for the JSON lines in a file or on standard input',
    isOffline: true,
    declare: (command) =>
      command
        .option('--name <name>', 'the name of the record, such as com.acme.Order (default: Value)')
        .option('--out <file>', 'write to this file'),
    load: async () => (await import('./infer-schema.js')).inferSchema,
  },
  export: {
    usage: '[module]',
    summary: "print the JSON Schema of a module's zod, Valibot or ArkType schema, or else all schemas of the registry",
    declare: (command) =>
      command
        .option('--name <export>', 'the schema to use, if the module exports several')
        .addOption(new Option('--draft <draft>', 'the draft of JSON Schema for a module (default: 2020-12)').choices(['7', '2020-12']))
        .addOption(new Option('--writes <side>', "the serializer's option writes, for a module").choices(['input', 'output']))
        .addOption(
          new Option('--part <part>', "the serializer's option part, if --subject does not end in -key or -value").choices([
            'key',
            'value',
          ]),
        )
        .option('--subject <subject>', "print a module's schema in the form that a serializer would use in this subject of the registry")
        .option('--prefix <prefix>', 'only subjects with this prefix')
        .option('--out <file>', 'write to this file'),
    load: async () => (await import('./transfer-schemas.js')).exportSchemas,
  },
  import: {
    usage: '<file>',
    summary: 'import schemas that `export` wrote, with the same IDs and versions',
    declare: (command) =>
      command
        .option('--dry-run', 'print the plan and its conflicts, and change nothing')
        .option('--replace-settings', "replace the registry's own configs and modes with those of the file"),
    load: async () => (await import('./import-schemas.js')).importSchemas,
  },
};

export const schemaTool: Tool = {
  run: (args, io) => runSchema(args, io),
  commands: (io) => ({
    '': toolCommand('Work with a schema registry.', io),
    ...Object.fromEntries(Object.entries(actions).map(([name, action]) => [name, actionCommand(name, action, io)])),
  }),
};

type Connect = (options: SchemaRegistryOptions) => SchemaRegistryClient | Promise<SchemaRegistryClient>;

const connectRegistry: Connect = async (options) => new (await import('@millrace/serde/registry')).SchemaRegistryClient(options);

/** Tests replace `connect`. */
export async function runSchema(args: readonly string[], io: ToolIo, connect: Connect = connectRegistry): Promise<number> {
  const [name = '--help', ...rest] = args;
  if (name === '--help') {
    io.out(overview(io.command));
    return args.length === 0 ? 1 : 0;
  }
  const action = Object.hasOwn(actions, name) ? actions[name] : undefined;
  if (action === undefined) throw new ToolError(`${io.command}: expected ${Object.keys(actions).join(', ')}, got ${name}`);
  const command = actionCommand(name, action, io);
  const flags = parseFlags<SchemaFlags>(command, rest);
  const urls = chosenRegistry(flags, flags.url ?? io.environment['SCHEMA_REGISTRY_URL']) ?? defaultRegistry(flags);
  const client = await connect({
    urls,
    maxRetries: 1,
    onWarning: (message) => io.err(`Warning: ${message}.`),
    ...authOf(flags),
    ...(await registryHttp(io, urls, flags)),
  });
  const run = await action.load();
  try {
    return await run({ client, flags, args: command.args, io });
  } catch (error) {
    const { RegistryError } = await import('@millrace/serde/registry');
    if (!(error instanceof RegistryError && error.status === 401)) throw error;
    const { origin } = new URL(error.url);
    throw new ToolError(`Authentication with the schema registry at ${origin} failed (${error.message}). Check --user or --token.`);
  }
}

function actionCommand(name: string, action: Action, io: ToolIo): Command {
  const command = plainCommand(name, action, io);
  return action.declare(action.isOffline ? command : withRegistry(command));
}

/** A command without the common flag `--version`, which means the version of a schema here. */
function plainCommand(name: string, action: Action, io: ToolIo): Command {
  const command = toolCommand(action.summary, io, name);
  const withoutVersion = command.createCommand(command.name());
  withoutVersion
    .copyInheritedSettings(command)
    .description(action.summary)
    .helpOption('--help', 'print this help')
    .allowExcessArguments(false);
  return withoutVersion.arguments(action.usage);
}

function withRegistry(command: Command): Command {
  return command
    .option('--url <url,…>', 'the schema registry (default: SCHEMA_REGISTRY_URL or http://localhost:8081)')
    .addOption(profileOption())
    .option('--user <name:password>', 'the credentials for basic authentication')
    .option('--token <token>', 'a bearer token')
    .addOption(httpConfigOption('the registry'))
    .option('--ca <file>', "the registry's CA certificate, as PEM (default: SCHEMA_REGISTRY_CA)")
    .option('--cert <file>', 'a client certificate, as PEM (default: SCHEMA_REGISTRY_CERT)')
    .option('--key <file>', 'its private key (default: SCHEMA_REGISTRY_KEY, or the file of the certificate)');
}

function authOf({ user, token }: SchemaFlags): Pick<SchemaRegistryOptions, 'auth'> {
  if (user !== undefined && token !== undefined) throw new ToolError('Options --user and --token cannot be specified together.');
  if (token !== undefined) return { auth: { token } };
  if (user === undefined) return {};
  const split = user.indexOf(':');
  if (split < 0) throw new ToolError('--user: expected name:password');
  return { auth: { username: user.slice(0, split), password: user.slice(split + 1) } };
}

function overview(command: string): string {
  const rows = Object.entries(actions).map(([name, { usage, summary }]) => `  ${`${name} ${usage}`.padEnd(32)}${summary}`);
  return [`Usage: ${command} <action> [options]`, '', ...rows, '', `\`${command} <action> --help\` lists its options.`].join('\n');
}
