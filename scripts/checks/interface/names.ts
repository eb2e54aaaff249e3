/** Lists what users type: the flags of each program, the names of settings, and the routes of each server. Each is one line. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { tools } from '../../../apps/millrace/src/tools/table.js';
import { fakeIo } from '../../../apps/millrace/test/fake-io.js';
import * as config from '../../../packages/config/src/index.js';
import { groupSettings } from '../../../packages/config/src/tables/group.js';
import { clientMetricsSettings } from '../../../packages/config/src/tables/run-time.js';
import { topicSettings } from '../../../packages/config/src/tables/topic.js';
import { loggerRoutes } from '../../../packages/connect/src/http/logger-routes.js';
import { apiRoutes } from '../../../packages/connect/src/http/server.js';
import { sinkOptions, sourceOptions } from '../../../packages/connect/src/options/connector-options.js';
import { Plugins } from '../../../packages/connect/src/plugins.js';
import { distributedTable, standaloneTable } from '../../../packages/connect/src/settings/worker-settings.js';
import { routes as registryRoutes } from '../../../packages/schema-registry/src/http/routes/table.js';
import type { Package } from './exports.js';

const root = join(import.meta.dirname, '../../..');

export async function flags(): Promise<string[]> {
  const lines = readdirSync(join(root, 'bin')).map((script) => `bin/${script}`);
  for (const [tool, { load }] of Object.entries(tools))
    for (const [action, command] of Object.entries((await load()).commands(fakeIo()))) {
      const name = `millrace ${tool} ${action}`.trim();
      lines.push(name);
      for (const { short, long, required, optional, argChoices } of command.options) {
        const values = [...(required ? [] : ['']), ...(required || optional ? (argChoices ?? ['<value>']) : [])];
        for (const flag of [short, long].filter((one) => one !== undefined))
          lines.push(...values.map((value) => `${name} ${flag} ${value}`.trim()));
      }
    }
  for (const server of ['millrace-broker', 'millrace-connect', 'millrace-schema-registry']) {
    const sources = `apps/${server}/src`;
    lines.push(...inSources(sources, /[!=]== '(--?[a-z][a-z-]*)'/g).map(([, flag]) => `${server} ${flag}`));
    // The other flags are options of `parseArgs`.
    for (const [, name, short] of inSources(sources, /([a-z][a-z-]*)'?: \{ type: '(?:string|boolean)'(?:, short: '(\w)')?/g))
      lines.push(`${server} --${name}`, ...(short === undefined ? [] : [`${server} -${short}`]));
  }
  return lines;
}

export async function settings(packages: readonly Package[]): Promise<string[]> {
  const tables: Readonly<Record<string, readonly config.Setting[]>> = {
    broker: [...config.brokerTable.values()],
    topic: topicSettings,
    group: groupSettings,
    quota: [...config.userAndClientQuotas, ...config.ipQuotas, ...config.brokerQuotas],
    'client-metrics': clientMetricsSettings,
    producer: [...config.producerTable.values()],
    consumer: [...config.consumerTable.values()],
    admin: [...config.adminTable.values()],
    'schema-registry': [...config.schemaRegistryTable.values()],
    'connect-distributed': [...distributedTable.values()],
    'connect-standalone': [...standaloneTable.values()],
  };
  const lines = Object.entries(tables).flatMap(([owner, rows]) => rows.map(({ name }) => `${owner} ${name}`));
  // A setting that is still accepted, but has lost its effect, is narrower.
  for (const { name } of [...config.brokerTable.values()])
    if (config.brokerSettingEffect(name) === 'yes') lines.push(`broker ${name} works`);
  const { connectors, converters, transformations, predicates } = new Plugins();
  const plugins: unknown[] = [
    { name: 'sink', options: sinkOptions },
    { name: 'source', options: sourceOptions },
    ...[connectors, converters, transformations, predicates].flatMap<unknown>(({ all }) => all),
  ];
  for (const { directory } of packages.filter(({ name }) => name.startsWith('@millrace/connect')))
    plugins.push(...Object.values((await import(pathToFileURL(join(directory, 'src/index.ts')).href)) as object).flat());
  for (const { name, options } of plugins.filter(isPlugin))
    lines.push(`connect ${name}`, ...Object.keys(options).map((option) => `connect ${name} ${option}`));
  return lines;
}

const isPlugin = (value: unknown): value is { name: string; options: object } =>
  typeof value === 'object' && value !== null && 'name' in value && 'options' in value;

export function routes(): string[] {
  // These servers declare each route where they handle it.
  const registered = /\.(get|post|put|patch|delete)(?:<[^(]*>)?\(\s*'(\/[^']*)'/g;
  const declared = (server: string, directory: string): string[] =>
    inSources(directory, registered).map(([, method, path]) => `${server} ${method!.toUpperCase()} ${path}`);
  return [
    ...registryRoutes.flatMap(({ method, path, query = {} }) =>
      ['', ...Object.keys(query).map((name) => ` ?${name}`)].map((end) => `schema-registry ${method} ${path}${end}`),
    ),
    ...declared('schema-registry', 'packages/schema-registry/src/http'),
    ...[...apiRoutes, ...loggerRoutes].map(({ method, path }) => `connect ${method} ${path}`),
    ...declared('console', 'apps/console/src'),
    ...inSources('packages/metrics/src', /path === '(\/[^']*)'/g).map(([, path]) => `metrics GET ${path}`),
    ...inSources('packages/streams/src', /\bGET (\/[\w/<>]+)/g).map(([, path]) => `streams GET ${path}`),
  ];
}

/** The pages of the console are left out: they call routes, and do not declare them. */
function inSources(directory: string, pattern: RegExp): RegExpExecArray[] {
  return readdirSync(join(root, directory), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts') && !file.startsWith('web/'))
    .flatMap((file) => [...readFileSync(join(root, directory, file), 'utf8').matchAll(pattern)]);
}
