/** `millrace profile`: creates, lists and deletes profiles. No action prints a setting, because any of them may be a secret. */
import { resolve } from 'node:path';
import { hasVariable } from '@millrace/config/config-providers';
import { action, actionTool } from '../cli/action-tool.js';
import { addressMapOf } from '../cli/address-map.js';
import { mapAddressOption, propertiesFile, readProperties, withJson, type CommonOptions } from '../cli/command.js';
import type { ToolIo } from '../cli/io.js';
import { printJson, printTable } from '../cli/output.js';
import {
  ADDRESS_MAP_SETTING,
  existingProfilePath,
  PROFILE_SUFFIX,
  profileDirectory,
  profilePath,
  REGISTRY_SETTING,
  registryIn,
} from '../cli/profiles.js';
import { ToolError, type Tool } from '../cli/tool.js';

interface CreateFlags extends CommonOptions {
  schemaRegistry?: string;
}

export const profileTool: Tool = actionTool('Keep the addresses and client settings of a cluster under a name, for --profile.', {
  create: action<CreateFlags>(
    'Create a profile.',
    (command) =>
      command
        .argument('<name>')
        .option('--bootstrap-server <host:port,…>', 'the brokers (default: bootstrap.servers of --command-config)')
        .option('--command-config <file>', 'a properties file with client settings, which are copied into the profile')
        .option('--schema-registry <url,…>', 'the schema registry (default: schema.registry.url of --command-config)')
        .addOption(mapAddressOption()),
    createProfile,
  ),
  list: action<CommonOptions>('List the profiles with their addresses.', withJson, async (flags, io) => listProfiles(flags, io)),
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

async function createProfile(flags: CreateFlags, io: ToolIo, [name = '']: readonly string[]): Promise<number> {
  const path = profilePath(name, io);
  if (io.exists(path))
    throw new ToolError(`The profile ${name} exists already. To replace it, run \`millrace profile delete ${name}\` first.`);
  const { bootstrapServer, commandConfig, schemaRegistry, mapAddress } = flags;
  const addresses = {
    ...(bootstrapServer !== undefined && { 'bootstrap.servers': bootstrapServer }),
    ...(schemaRegistry !== undefined && { [REGISTRY_SETTING]: schemaRegistry }),
    ...(mapAddress !== undefined && { [ADDRESS_MAP_SETTING]: mapAddress.join() }),
  };
  await checkSettings({ ...propertiesFile(io, commandConfig), ...addresses });
  // Variables of config providers stay variables, so that their secrets are not copied.
  const settings = { ...(commandConfig !== undefined && readProperties(io, commandConfig)), ...addresses };
  const lines = Object.entries(settings).map(([key, value]) => `${escaped(key, /[=:#! ]/g)}=${escaped(anchored(key, value), /^ /g)}\n`);
  io.writeSecret(path, lines.join(''), { isPrivateDirectory: true });
  io.out(`Created profile ${name} in ${path}. Use it with --profile ${name}.`);
  return 0;
}

async function checkSettings(properties: Readonly<Record<string, string>>): Promise<void> {
  const servers = properties['bootstrap.servers'];
  if (servers === undefined)
    throw new ToolError('A profile needs --bootstrap-server, or bootstrap.servers in the file of --command-config.');
  const map = properties[ADDRESS_MAP_SETTING];
  if (map !== undefined) addressMapOf([map]);
  registryIn(properties);
  const { parseBootstrapServers } = await import('@millrace/network-client');
  parseBootstrapServers(servers);
  const { adminTable } = await import('@millrace/config');
  const { clientOptions, clientSettings } = await import('../cli/client-settings.js');
  clientOptions(clientSettings(adminTable, properties));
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
    return {
      name,
      bootstrapServers: settings['bootstrap.servers'] ?? null,
      schemaRegistry:
        settings[REGISTRY_SETTING]
          ?.split(/,\s*(?=https?:)/i)
          .map(withoutSecrets)
          .join() ?? null,
      addressMap: settings[ADDRESS_MAP_SETTING] ?? null,
    };
  });
  const rows = profiles.map((profile) => Object.values(profile).map((value) => value ?? '-'));
  if (json) printJson(io, profiles);
  else printTable(io, ['NAME', 'SERVERS', 'REGISTRY', 'ADDRESS-MAP'], rows);
  return 0;
}

/** Credentials and parameters can be secret. */
function withoutSecrets(url: string): string {
  return url.replace(/^(\w+:\/\/)?.*@/s, '$1').replace(/\?.*/s, '');
}
