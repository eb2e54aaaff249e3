/** `millrace profile`: creates, lists, shows, updates and deletes profiles. */
import { resolve } from 'node:path';
import { hasVariable } from '@millrace/config/config-providers';
import type { Command } from 'commander';
import { action, actionTool } from '../../cli/action-tool.js';
import { addressMapOf } from '../../cli/address-map.js';
import { mapAddressOption, readProperties, withJson, type CommonOptions } from '../../cli/command.js';
import type { ToolIo } from '../../cli/io.js';
import { loginProperties, withLoginFlags } from '../../cli/login-flags.js';
import { librdkafkaWarnings } from '../../cli/mistakes.js';
import { printJson, printTable } from '../../cli/output.js';
import {
  ADDRESS_MAP_SETTING,
  existingProfilePath,
  PROFILE_SUFFIX,
  profileDirectory,
  profilePath,
  REGISTRY_SETTING,
  registryIn,
} from '../../cli/profiles.js';
import { withVariables } from '../../cli/properties-file.js';
import { ToolError, type Tool } from '../../cli/tool.js';
import { shownRegistry, shownSettings } from './shown-settings.js';
import { updatedSettings } from './updated-settings.js';

type Properties = Readonly<Record<string, string>>;

interface SettingFlags extends CommonOptions {
  schemaRegistry?: string;
}

export const profileTool: Tool = actionTool('Keep the addresses and client settings of a cluster under a name, for --profile.', {
  create: action<SettingFlags>('Create a profile.', withSettingFlags, createProfile),
  list: action<CommonOptions>('List the profiles with their addresses.', withJson, async (flags, io) => listProfiles(flags, io)),
  show: action<CommonOptions>(
    'Show the settings of a profile, without secrets.',
    (command) => withJson(command.argument('<name>')),
    showProfile,
  ),
  update: action<SettingFlags>(
    'Change the given settings of a profile. A new address needs its credentials again.',
    withSettingFlags,
    updateProfile,
  ),
  delete: action(
    'Delete a profile.',
    (command) => command.argument('<name>'),
    async (_flags, io, [name = '']) => {
      io.remove(existingProfilePath(name, io));
      io.out(`Deleted profile ${name}.`);
      return 0;
    },
  ),
});

function withSettingFlags(command: Command): Command {
  command.argument('<name>').option('--bootstrap-server <host:port,…>', 'the brokers (default: bootstrap.servers of --command-config)');
  return withLoginFlags(command)
    .option('--command-config <file>', 'a properties file with client settings, which are copied into the profile')
    .option('--schema-registry <url,…>', 'the schema registry (default: schema.registry.url of --command-config)')
    .addOption(mapAddressOption());
}

async function createProfile(flags: SettingFlags, io: ToolIo, [name = '']: readonly string[]): Promise<number> {
  const path = profilePath(name, io);
  if (io.exists(path))
    throw new ToolError(`The profile ${name} exists already. Change it with \`millrace profile update ${name}\`, or delete it first.`);
  await saveProfile(path, givenSettings(flags, io), flags, io, (all) => withVariables(io, all, flags.commandConfig ?? path, 'throw'));
  io.out(`Created profile ${name} in ${path}. Use it with --profile ${name}.`);
  return 0;
}

async function updateProfile(flags: SettingFlags, io: ToolIo, [name = '']: readonly string[]): Promise<number> {
  const path = existingProfilePath(name, io);
  if (Object.keys(flags).length === 0) throw new ToolError(`Nothing to change. \`${io.command} update --help\` lists the flags.`);
  const settings = updatedSettings(name, readProperties(io, path), givenSettings(flags, io), flags.saslUser !== undefined);
  await saveProfile(path, settings, flags, io, (all) => withoutUnresolved(withVariables(io, all, path, 'keep')));
  io.out(`Updated profile ${name}.`);
  return 0;
}

/** The settings of the file and the addresses. Variables of config providers stay variables, so that their secrets are not copied. */
function givenSettings({ bootstrapServer, commandConfig, schemaRegistry, mapAddress }: SettingFlags, io: ToolIo): Properties {
  const ofFile = commandConfig === undefined ? {} : readProperties(io, commandConfig);
  for (const warning of librdkafkaWarnings(ofFile, commandConfig ?? '')) io.err(warning);
  return {
    ...Object.fromEntries(Object.entries(ofFile).map(([key, value]) => [key, anchored(key, value)])),
    ...(bootstrapServer !== undefined && { 'bootstrap.servers': bootstrapServer }),
    ...(schemaRegistry !== undefined && { [REGISTRY_SETTING]: schemaRegistry }),
    ...(mapAddress !== undefined && { [ADDRESS_MAP_SETTING]: mapAddress.join() }),
  };
}

/** @param withValues replaces the variables for the check. Its result is never written. */
async function saveProfile(
  path: string,
  settings: Properties,
  flags: SettingFlags,
  io: ToolIo,
  withValues: (all: Properties) => Properties,
): Promise<void> {
  const servers = settings['bootstrap.servers'];
  if (servers === undefined)
    throw new ToolError('A profile needs --bootstrap-server, or bootstrap.servers in the file of --command-config.');
  const login = await loginProperties(flags, settings, servers, io);
  await checkSettings(withValues({ ...settings, ...login }));
  const lines = Object.entries({ ...settings, ...login }).map(([key, value]) => `${escaped(key, /[=:#! ]/g)}=${escaped(value, /^ /g)}\n`);
  io.writeSecret(path, lines.join(''), { isPrivateDirectory: true });
}

async function checkSettings(properties: Properties): Promise<void> {
  const { 'bootstrap.servers': servers, [ADDRESS_MAP_SETTING]: map } = properties;
  if (map !== undefined) addressMapOf([map]);
  registryIn(properties);
  const { parseBootstrapServers } = await import('@millrace/network-client');
  if (servers !== undefined) parseBootstrapServers(servers);
  const { adminTable } = await import('@millrace/config');
  const { clientOptions, clientSettings } = await import('../../cli/client-settings.js');
  clientOptions(clientSettings(adminTable, properties));
}

/** The shell that changes a profile may lack the variables with its secrets. Such settings cannot be checked, nor a login that needs them. */
function withoutUnresolved(properties: Properties): Properties {
  const unresolved = Object.keys(properties).filter((key) => hasVariable(properties[key]!));
  if (unresolved.length > 0) unresolved.push('security.protocol');
  return Object.fromEntries(Object.entries(properties).filter(([key]) => !unresolved.includes(key)));
}

/** A profile is used from any directory, so its paths must be absolute. */
function anchored(key: string, value: string): string {
  const isPath = /\.(location|file)$/.test(key) && value.trim() !== '' && !hasVariable(value);
  return isPath ? resolve(value.trim()) : value;
}

/** `special` matches the characters that need a backslash only in a key, or only in a value. */
function escaped(text: string, special: RegExp): string {
  const code = (control: string): string => `\\u${control.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return text
    .replaceAll('\\', '\\\\')
    .replaceAll(special, '\\$&')
    .replaceAll(/\p{Cc}/gu, code);
}

function listProfiles({ json }: CommonOptions, io: ToolIo): number {
  const files = (io.list(profileDirectory(io)) ?? []).filter((file) => file.endsWith(PROFILE_SUFFIX) && !file.startsWith('.'));
  const names = files.map((file) => file.slice(0, -PROFILE_SUFFIX.length)).toSorted();
  const profiles = names.map((name) => {
    const settings = readProperties(io, profilePath(name, io));
    const registry = settings[REGISTRY_SETTING];
    return {
      name,
      bootstrapServers: settings['bootstrap.servers'] ?? null,
      schemaRegistry: registry === undefined ? null : shownRegistry(registry),
      addressMap: settings[ADDRESS_MAP_SETTING] ?? null,
    };
  });
  const rows = profiles.map((profile) => Object.values(profile).map((value) => value ?? '-'));
  if (json) printJson(io, profiles);
  else printTable(io, ['NAME', 'SERVERS', 'REGISTRY', 'ADDRESS-MAP'], rows);
  return 0;
}

async function showProfile({ json }: CommonOptions, io: ToolIo, [name = '']: readonly string[]): Promise<number> {
  const path = existingProfilePath(name, io);
  const shown = await shownSettings(readProperties(io, path));
  const { settings, saslUser, otherSettings } = shown;
  if (json) printJson(io, { name, path, ...shown });
  else {
    io.out(`# ${path}`);
    for (const [key, value] of Object.entries(settings)) io.out(`${key}=${value}`);
    if (saslUser !== null) io.out(`# SASL user: ${saslUser}`);
    if (otherSettings > 0) io.out(`# Other settings, which may be secret: ${otherSettings}`);
  }
  return 0;
}
