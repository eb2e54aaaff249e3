/** `kafka-client-metrics`: subscriptions to the metrics that clients push (KIP-714). */
import type { Admin, ConfigResource } from '@millrace/admin';
import { nodeRandom } from '@millrace/platform';
import type { Command } from 'commander';
import { describedConfigs } from '../cli/admin-results.js';
import { withAdmin } from '../cli/cluster.js';
import {
  type CommonOptions,
  parseFlags,
  refuseFlags,
  repeated,
  requireOneAction,
  toolCommand,
  wholeNumber,
  withBootstrap,
  withJson,
} from '../cli/command.js';
import type { ToolIo } from '../cli/io.js';
import { printJson } from '../cli/output.js';
import { ToolError, type Tool } from '../cli/tool.js';

export interface ClientMetricsOptions extends CommonOptions {
  alter?: true;
  delete?: true;
  describe?: true;
  list?: true;
  name?: string;
  generateName?: true;
  /** Empty removes the setting. */
  interval?: string;
  match?: string[];
  metrics?: string[];
}

export const clientMetricsTool: Tool = {
  async run(args, io) {
    const options = clientMetricsOptions(args, io);
    await withAdmin(options, io, (admin) => runClientMetrics(options, admin, io));
    return 0;
  },
  commands: (io) => ({ '': clientMetricsCommand(io) }),
};

function clientMetricsCommand(io: ToolIo): Command {
  return withJson(withBootstrap(toolCommand('Choose which metrics clients push to the cluster.', io)))
    .option('--alter', 'create or change a subscription')
    .option('--delete', 'delete a subscription')
    .option('--describe', 'show one subscription, or all')
    .option('--list', 'list the names of subscriptions')
    .option('--name <name>', 'the name of the subscription')
    .option('--generate-name', 'give the subscription a new UUID as its name')
    .addOption(repeated('--metrics <prefix,…>', 'prefixes of the metrics, such as org.apache.kafka.producer; * for all'))
    .option('--interval <ms>', "how often clients push them; '' for the default of 300000", (text) => text && String(wholeNumber(text)))
    .addOption(
      repeated(
        '--match <name=pattern,…>',
        'only clients that match: client_id, client_instance_id, client_software_name, client_software_version, client_source_address, client_source_port',
      ),
    );
}

const settingFlags = { generateName: '--generate-name', interval: '--interval', match: '--match', metrics: '--metrics' };

export function clientMetricsOptions(args: readonly string[], io: ToolIo): ClientMetricsOptions {
  const options = parseFlags<ClientMetricsOptions>(clientMetricsCommand(io), args);
  const action = requireOneAction({ ...options }, { alter: '--alter', delete: '--delete', describe: '--describe', list: '--list' });
  if (action !== 'alter') refuseFlags({ ...options }, settingFlags, `--${action}`);
  if (action === 'list') refuseFlags({ ...options }, { name: '--name' }, '--list');
  if (action === 'alter' && (options.name === undefined) === (options.generateName === undefined))
    throw new ToolError('One of --name or --generate-name must be specified with --alter.');
  if (action === 'delete' && options.name === undefined)
    throw new ToolError('A client metrics resource name must be specified with --delete.');
  return options;
}

export async function runClientMetrics(options: ClientMetricsOptions, admin: Admin, io: ToolIo): Promise<void> {
  if (options.alter === true) return alter(options, admin, io);
  if (options.delete === true) {
    const resource = resourceOf(options.name!);
    const own = (await describedConfigs(admin, resource)).filter(({ source }) => source !== 'DEFAULT_CONFIG');
    await admin.alterConfigs([{ ...resource, changes: own.map(({ name }) => ({ name, value: null })) }]);
    io.out(`Deleted client metrics config for ${options.name}.`);
    return;
  }
  const names = (await admin.listConfigResources(['client-metrics']))
    .map(({ name }) => name)
    .filter((name) => name === (options.name ?? name));
  if (options.name !== undefined && names.length === 0 && !options.json)
    return io.out(`The client metric resource ${options.name} doesn't exist and doesn't have dynamic config.`);
  if (options.list === true) {
    if (options.json) printJson(io, names);
    else for (const name of names) io.out(name);
    return;
  }
  const described = await Promise.all(
    names.map(async (name) => {
      const entries = await describedConfigs(admin, resourceOf(name));
      return { name, configs: Object.fromEntries(entries.map((entry) => [entry.name, entry.value])) };
    }),
  );
  if (options.json) return printJson(io, described);
  for (const { name, configs } of described) {
    io.out(`Client metrics configs for ${name} are:`);
    for (const [setting, value] of Object.entries(configs)) io.out(`  ${setting}=${value}`);
  }
}

async function alter(
  { name = nodeRandom().uuid(), interval, match, metrics }: ClientMetricsOptions,
  admin: Admin,
  io: ToolIo,
): Promise<void> {
  const values = { 'interval.ms': interval, metrics: metrics?.join(','), match: match?.join(',') };
  // As in Kafka's tool, an empty value removes the setting.
  const changes = Object.entries(values).flatMap(([setting, value]) =>
    value === undefined ? [] : [{ name: setting, value: value === '' ? null : value }],
  );
  await admin.alterConfigs([{ ...resourceOf(name), changes }]);
  io.out(`Altered client metrics config for ${name}.`);
}

function resourceOf(name: string): ConfigResource {
  return { type: 'client-metrics', name };
}
