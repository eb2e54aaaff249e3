/** The settings of a worker, with the names and defaults of Kafka. */
import {
  parseProperties,
  readSettings,
  settingsTable,
  type ConfigProblem,
  type Given,
  type Setting,
  type SettingsTable,
} from '@millrace/config';
import type { TypedSettings } from '@millrace/config';
import { similarOption } from '@millrace/config/options';
import type { Files } from '@millrace/platform';
import type { WorkerNames } from '../generated/setting-names.js';
import { ConfigProviders } from '../options/config-providers.js';
import type { Config } from '../options/option.js';
import { defaultAllowLists, oauthProblems, overridePolicy } from '../options/client-policy.js';
import { refusedOptions, unclassifiedOptions, type OptionProblem } from '../options/option-rules.js';
import { systemProperty } from './java-options.js';
import { otherWorkerSettings } from './other-settings.js';
import { ALLOWED_FILES, ALLOWED_URLS, protectionSettings, sessionKeySettings } from './protection-settings.js';

const common: readonly Setting[] = [
  {
    name: 'bootstrap.servers',
    type: 'LIST',
    default: null,
    required: true,
    importance: 'HIGH',
    doc: 'The brokers to connect to first, as `host:port`.',
  },
  {
    name: 'key.converter',
    type: 'CLASS',
    default: null,
    required: true,
    importance: 'HIGH',
    doc: 'The converter for the keys of all connectors that have none of their own.',
  },
  { name: 'value.converter', type: 'CLASS', default: null, required: true, importance: 'HIGH', doc: 'The same for values.' },
  {
    name: 'header.converter',
    type: 'CLASS',
    default: 'org.apache.kafka.connect.storage.SimpleHeaderConverter',
    importance: 'LOW',
    doc: 'The same for headers.',
  },
  {
    name: 'listeners',
    type: 'LIST',
    default: 'http://:8083',
    importance: 'LOW',
    doc: 'Where the REST API listens, as `http://host:port` or `https://host:port`. If unset, the host is 127.0.0.1, except with authentication, with `rest.advertised.host.name`, and in the container image.',
  },
  {
    name: 'admin.listeners',
    type: 'LIST',
    default: null,
    importance: 'LOW',
    doc: 'Where `/admin` is served. Default: on the listeners. Empty: nowhere.',
  },
  {
    name: 'rest.advertised.listener',
    type: 'STRING',
    default: null,
    importance: 'LOW',
    doc: 'The protocol that other workers use: `http` or `https`.',
  },
  {
    name: 'rest.advertised.host.name',
    type: 'STRING',
    default: null,
    importance: 'LOW',
    doc: 'The host name that other workers use. Default: the host of the listener, or the name of the machine if it listens on all interfaces.',
  },
  {
    name: 'rest.advertised.port',
    type: 'INT',
    default: null,
    importance: 'LOW',
    doc: 'The port that other workers use. Default: the port of the listener.',
  },
  {
    name: 'plugin.path',
    type: 'LIST',
    default: null,
    importance: 'LOW',
    doc: 'JavaScript modules with connectors or converters: names of npm packages, or paths.',
  },
  {
    name: 'config.providers',
    type: 'LIST',
    default: '',
    importance: 'LOW',
    doc: 'Names for config providers. Each has a `config.providers.<name>.class`.',
  },
  {
    name: 'offset.flush.interval.ms',
    type: 'LONG',
    default: null,
    importance: 'LOW',
    doc: 'The time between two commits of offsets. Default: 1000 for sources, and 5000 for sinks.',
  },
  {
    name: 'task.shutdown.graceful.timeout.ms',
    type: 'LONG',
    default: '5000',
    importance: 'LOW',
    doc: 'How long a task may take to stop. Then a built-in sink gives up its batch, unless the worker is shutting down.',
  },
  {
    name: 'topic.creation.enable',
    type: 'BOOLEAN',
    default: 'true',
    importance: 'LOW',
    doc: 'Whether sources may create topics with `topic.creation.*`.',
  },
  {
    name: 'topic.tracking.enable',
    type: 'BOOLEAN',
    default: 'true',
    importance: 'LOW',
    doc: 'Whether the topics of each connector are recorded.',
  },
  {
    name: 'topic.tracking.allow.reset',
    type: 'BOOLEAN',
    default: 'true',
    importance: 'LOW',
    doc: 'Whether the list of tracked topics can be reset.',
  },
  {
    name: 'security.protocol',
    type: 'STRING',
    default: 'PLAINTEXT',
    check: '(case insensitive) [SSL, SASL_SSL, PLAINTEXT, SASL_PLAINTEXT]',
    importance: 'MEDIUM',
    doc: 'How the worker and its connectors connect to the brokers, with `ssl.*` and `sasl.*`.',
  },
  ...protectionSettings,
];

const storage = (name: string, partitions: string | null): readonly Setting[] => [
  {
    name: `${name}.storage.topic`,
    type: 'STRING',
    default: null,
    required: true,
    importance: 'HIGH',
    doc: `The topic for ${name === 'status' ? 'statuses' : `${name}s`}.`,
  },
  {
    name: `${name}.storage.replication.factor`,
    type: 'SHORT',
    default: '3',
    importance: 'LOW',
    doc: 'The replication factor of that topic, if it has to be created. It is reduced to the number of brokers, or of machines if unset.',
  },
  ...(partitions === null
    ? []
    : [
        {
          name: `${name}.storage.partitions`,
          type: 'INT',
          default: partitions,
          importance: 'LOW',
          doc: 'The number of partitions of that topic, if it has to be created.',
        } as const,
      ]),
];

export const distributedTable: SettingsTable = settingsTable(
  common,
  storage('config', null),
  storage('offset', '25'),
  storage('status', '5'),
  sessionKeySettings,
  [
    {
      name: 'internal.topics.automatic.creation.enable',
      type: 'BOOLEAN',
      default: 'true',
      importance: 'LOW',
      doc: 'Whether missing topics for configs, offsets and statuses are created.',
    },
    {
      name: 'group.id',
      type: 'STRING',
      default: null,
      required: true,
      importance: 'HIGH',
      doc: 'The group of the workers that share their connectors.',
    },
    {
      name: 'exactly.once.source.support',
      type: 'STRING',
      default: 'disabled',
      check: '(case insensitive) [DISABLED, PREPARING, ENABLED]',
      importance: 'HIGH',
      doc: 'Whether sources write records and offsets in transactions. All workers of a group need the same value.',
    },
    {
      name: 'connect.protocol',
      type: 'STRING',
      default: 'sessioned',
      check: '[compatible, sessioned]',
      importance: 'LOW',
      doc: 'The newest protocol between workers.',
    },
    {
      name: 'session.timeout.ms',
      type: 'INT',
      default: '10000',
      importance: 'HIGH',
      doc: 'A worker is removed from the group after this time without a heartbeat.',
    },
    { name: 'heartbeat.interval.ms', type: 'INT', default: '3000', importance: 'HIGH', doc: 'The time between two heartbeats.' },
    { name: 'rebalance.timeout.ms', type: 'INT', default: '60000', importance: 'HIGH', doc: 'How long a rebalance waits for workers.' },
    {
      name: 'scheduled.rebalance.max.delay.ms',
      type: 'INT',
      default: '300000',
      check: '[0,...,2147483647]',
      importance: 'LOW',
      doc: 'How long the tasks of a lost worker wait for it.',
    },
  ],
);

export const standaloneTable: SettingsTable = settingsTable(common, [
  { name: 'offset.storage.file.filename', type: 'STRING', default: null, required: true, importance: 'HIGH', doc: 'The file for offsets.' },
]);

export type WorkerConfig = TypedSettings<WorkerNames>;

export interface WorkerSettings {
  readonly settings: WorkerConfig;
  /** All settings as text, with those of clients, converters and config providers. */
  readonly config: Config;
  readonly providers: ConfigProviders;
  readonly isDistributed: boolean;
  readonly problems: readonly ConfigProblem[];
}

/** Where config providers find their values. */
export interface Surroundings {
  readonly files: Files;
  readonly environment: Readonly<Record<string, string | undefined>>;
}

/**
 * A worker with a `group.id` is distributed. `start` has the connectors of the operator's own files.
 * @throws PropertiesError, and ConfigError for a config provider or a policy
 */
export function readWorkerSettings(
  text: string,
  file: string,
  overrides: Config,
  { files, environment }: Surroundings,
  start: readonly Config[] = [],
): WorkerSettings {
  const given = new Map<string, Given>(
    parseProperties(text).map(({ key, value, line }) => [key, { text: value, origin: `${file}:${line}` }]),
  );
  for (const [name, value] of Object.entries(overrides)) given.set(name, { text: value, origin: '--override' });
  for (const name of [ALLOWED_URLS, ALLOWED_FILES]) {
    const list = systemProperty(environment, name);
    if (list !== undefined && !given.has(name)) given.set(name, { text: list, origin: 'KAFKA_OPTS' });
  }
  const isDistributed = given.has('group.id');
  const raw = Object.fromEntries(Array.from(given, ([name, entry]) => [name, entry.text]));
  const providers = new ConfigProviders(raw, files, environment);
  const own = providers.resolve(raw);
  const config = { ...defaultAllowLists([own, ...start.map((connector) => providers.resolve(connector))]), ...own };
  for (const [name, entry] of given) given.set(name, { ...entry, text: config[name]! });
  const { settings, problems } = readSettings(isDistributed ? distributedTable : standaloneTable, given);
  overridePolicy(config);
  for (const { name, message } of [
    ...refusedOptions(otherWorkerSettings, config),
    ...oauthProblems(config, config),
    ...misspeltProtections(config),
  ])
    problems.push({ name, value: null, reason: message, allowed: null, origin: given.get(name)?.origin ?? null });
  return { settings, config, providers, isDistributed, problems };
}

export function unknownWorkerSettings(names: readonly string[]): string[] {
  return unclassifiedOptions(otherWorkerSettings, names).filter((name) => !distributedTable.has(name) && !standaloneTable.has(name));
}

/** Other unknown settings get a warning. With these, the worker would run without the protection that its operator expects. */
function misspeltProtections(config: Config): OptionProblem[] {
  const protections = {
    'rest.basic.auth.file': {},
    'rest.extension.classes': {},
    'connectors.disabled': {},
    'connector.client.config.override.policy': {},
  };
  return unknownWorkerSettings(Object.keys(config)).flatMap((name) => {
    const meant = similarOption(name, protections);
    return meant === undefined || Object.hasOwn(config, meant) ? [] : [{ name, message: `${name} is unknown. Did you mean ${meant}?` }];
  });
}
