/** `kafka-configs`: describe and alter settings of topics, brokers, groups and client metrics, quotas, and credentials of users. */
import type { Admin, ConfigEntry, ConfigResource } from '@millrace/admin';
import { isSecretSetting } from '@millrace/config/secrets';
import { describedConfigs, topicNames } from '../../cli/admin-results.js';
import { withAdmin } from '../../cli/cluster.js';
import type { ToolIo } from '../../cli/io.js';
import { printJson } from '../../cli/output.js';
import { oneLine } from '../../cli/one-line.js';
import { ToolError, type Tool } from '../../cli/tool.js';
import { describeEachConfig } from '../batches.js';
import { runningProcessesOf } from '../node-ids.js';
import { changesOf, type ConfigChange } from './config-changes.js';
import { configsCommand, configsOptions, type ConfigsOptions, type EntityType } from './configs-options.js';
import { alterCredentials, describeCredentials, printCredentials } from './credentials.js';
import { alterQuotas, isQuota, printQuotas, quotaFilters } from './quotas.js';

export const configsTool: Tool = {
  async run(args, io) {
    const options = configsOptions(args, io);
    await withAdmin(options, io, (admin) =>
      runConfigs(options, admin, io).catch((error: unknown) => {
        if (error instanceof ToolError) throw error;
        const shown = args.map((arg) => (arg.includes('=') && isSecretSetting(arg) ? '[hidden]' : arg));
        throw new ToolError(`Error while executing config command with args '${shown.join(' ')}': ${oneLine(error)}`);
      }),
    );
    return 0;
  },
  commands: (io) => ({ '': configsCommand(io) }),
};

export async function runConfigs(options: ConfigsOptions, admin: Admin, io: ToolIo): Promise<void> {
  if (options.describe) return describe(options, admin, io);
  const { entities } = options;
  const [{ type, name }] = entities;
  const changes = changesOf(options, io);
  if (type === 'users' || type === 'clients') {
    const isComplete = await alterUsersAndClients(options, changes, admin, io);
    if (!isComplete) return;
  } else if (type === 'ips') await alterQuotas(entities, changes, admin);
  else await alterSettings(type, name ?? '', changes, admin);
  io.out(
    name === ''
      ? `Completed updating default config for ${type} in the cluster.`
      : `Completed updating config for ${singular[type]} ${name}.`,
  );
}

async function describe(options: ConfigsOptions, admin: Admin, io: ToolIo): Promise<void> {
  const { entities, json } = options;
  const [{ type, name }] = entities;
  if (type !== 'users' && type !== 'clients' && type !== 'ips') return describeSettings(type, name, options, admin, io);
  const quotas = await admin.describeClientQuotas(quotaFilters(entities));
  const areUsers = entities.every((entity) => entity.type === 'users' && entity.name !== '');
  const credentials = areUsers ? await describeCredentials(name === null ? null : [name], admin) : [];
  if (json) {
    const plain = quotas.map((described) => ({ entity: described.entity, quotas: Object.fromEntries(described.quotas) }));
    return printJson(io, areUsers ? { quotas: plain, credentials } : { quotas: plain });
  }
  printQuotas(quotas, io);
  printCredentials(credentials, io);
}

/** A user has quotas and credentials, which cannot be changed together. Other entities have only quotas. */
/** Returns false if a password stays as it is. */
async function alterUsersAndClients(options: ConfigsOptions, changes: readonly ConfigChange[], admin: Admin, io: ToolIo): Promise<boolean> {
  const { entities } = options;
  const scram = changes.filter(({ name }) => isScram(name));
  const unknown = changes.filter(({ name }) => !isScram(name) && !isQuota(name));
  const [{ type, name: user }] = entities;
  const isOneUser = entities.length === 1 && type === 'users';
  if (!isOneUser) refuse([...unknown, ...scram], `Only quota configs can be added or deleted for 'clients'`);
  else refuse(unknown, `Only quota and SCRAM credential configs can be added or deleted for 'users'`);
  if (scram.length === 0) {
    await alterQuotas(entities, changes, admin);
    return true;
  }
  if (user === '' || user === null)
    throw new ToolError('The use of --entity-default or --user-defaults is not allowed with User SCRAM Credentials.');
  if (scram.length < changes.length)
    throw new ToolError("Cannot alter both quota and SCRAM credential configs simultaneously for 'users'.");
  return alterCredentials(user, scram, options, admin, io);
}

function isScram(name: string): boolean {
  return name === 'SCRAM-SHA-256' || name === 'SCRAM-SHA-512';
}

function refuse(changes: readonly ConfigChange[], rule: string): void {
  if (changes.length > 0) throw new ToolError(`${rule}. Unexpected config names: ${changes.map(({ name }) => name).join(', ')}`);
}

async function alterSettings(type: SettingsType, name: string, changes: readonly ConfigChange[], admin: Admin): Promise<void> {
  const resource = { type: resourceTypes[type], name };
  if (type === 'broker-loggers') {
    const known = new Set((await describedConfigs(admin, resource)).map((entry) => entry.name));
    const unknown = changes.filter((change) => !known.has(change.name)).map((change) => change.name);
    if (unknown.length > 0) throw new ToolError(`Invalid broker logger(s): ${unknown.join(',')}`);
  }
  // Log levels are not in the metadata, so the processes of a machine cannot inherit them.
  const names = type === 'broker-loggers' ? (await runningProcessesOf(admin, [Number(name)])).map(String) : [name];
  for (const one of names) await admin.alterConfigs([{ ...resource, name: one, changes }]);
}

async function describeSettings(
  type: SettingsType,
  wanted: string | null,
  { all, json }: ConfigsOptions,
  admin: Admin,
  io: ToolIo,
): Promise<void> {
  // With --all, a group or subscription that does not exist shows the defaults.
  if (!all && wanted !== null && wanted !== '' && !(await exists(type, wanted, admin)))
    return json ? printJson(io, []) : io.out(`The ${singular[type]} '${wanted}' doesn't exist and doesn't have dynamic config.`);
  const described: object[] = [];
  const names = wanted === null ? await namesOf(type, admin) : [wanted];
  await describeEachConfig(admin, resourceTypes[type], names, ({ name, configs, error }) => {
    if (error !== null) throw error;
    const resource = { type: resourceTypes[type], name };
    const entries = configs.toSorted((a, b) => (a.name < b.name ? -1 : 1));
    const shown = entries.filter((entry) => all || isDynamic(entry, resource));
    described.push({ ...resource, configs: shown });
    if (json) return;
    io.out(
      name === ''
        ? `Default configs for ${type} in the cluster are:`
        : `${all ? 'All' : 'Dynamic'} configs for ${singular[type]} ${name} are:`,
    );
    for (const entry of shown) io.out(entryLine(entry));
  });
  if (json) printJson(io, described);
}

/** All topics or subscriptions; all groups that exist or have settings; all brokers and their defaults. */
async function namesOf(type: SettingsType, admin: Admin): Promise<string[]> {
  if (type === 'topics') return topicNames(admin);
  if (type === 'brokers' || type === 'broker-loggers')
    return [...(await admin.describeCluster()).brokers.map(({ nodeId }) => String(nodeId)), ''];
  const groups = type === 'groups' ? (await admin.listGroups()).map(({ groupId }) => groupId) : [];
  return [...new Set([...groups, ...(await admin.listConfigResources([resourceTypes[type]])).map(({ name }) => name)])];
}

/** Checked first, because describing an entity that does not exist fails or returns nothing. A group may have settings before it has members. */
async function exists(type: SettingsType, name: string, admin: Admin): Promise<boolean> {
  // Listing the groups with settings needs a permission on the cluster, which the user of one group may lack.
  if (type === 'groups' && (await admin.listGroups()).some(({ groupId }) => groupId === name)) return true;
  return (await namesOf(type, admin)).includes(name);
}

/** The types with settings. The others have quotas. */
type SettingsType = Exclude<EntityType, 'users' | 'clients' | 'ips'>;

const resourceTypes: Readonly<Record<SettingsType, ConfigResource['type']>> = {
  topics: 'topic',
  brokers: 'broker',
  'broker-loggers': 'broker-logger',
  groups: 'group',
  'client-metrics': 'client-metrics',
};
const singular: Readonly<Record<EntityType, string>> = {
  topics: 'topic',
  brokers: 'broker',
  'broker-loggers': 'broker-logger',
  groups: 'group',
  'client-metrics': 'client-metric',
  users: 'user',
  clients: 'client',
  ips: 'ip',
};

function isDynamic({ source }: ConfigEntry, { type, name }: ConfigResource): boolean {
  if (type === 'broker') return source === (name === '' ? 'DYNAMIC_DEFAULT_BROKER_CONFIG' : 'DYNAMIC_BROKER_CONFIG');
  return (
    source ===
    {
      topic: 'DYNAMIC_TOPIC_CONFIG',
      group: 'DYNAMIC_GROUP_CONFIG',
      'client-metrics': 'DYNAMIC_CLIENT_METRICS_CONFIG',
      'broker-logger': 'DYNAMIC_BROKER_LOGGER_CONFIG',
    }[type]
  );
}

function entryLine({ name, value, isSensitive, synonyms }: ConfigEntry): string {
  const others = synonyms.map((synonym) => `${synonym.source}:${synonym.name}=${synonym.value ?? 'null'}`).join(', ');
  return `  ${name}=${value ?? 'null'} sensitive=${isSensitive} synonyms={${others}}`;
}
