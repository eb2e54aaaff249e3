/** Starts a worker in this process. */
import type { AddressInfo } from 'node:net';
import { hostname } from 'node:os';
import { resolve } from 'node:path';
import type { TlsOptions } from 'node:tls';
import { pathToFileURL } from 'node:url';
import { Admin, adminOptionTable } from '@millrace/admin';
import { problemText, settingTexts, type Settings, type SettingValues } from '@millrace/config';
import type { ClientOptions } from '@millrace/network-client';
import { checkOptionNames, type OptionNames } from '@millrace/network-client/options';
import { nodePlatform, type Platform } from '@millrace/platform';
import type { FastifyInstance } from 'fastify';
import type { Connector } from './connector.js';
import type { ConverterPlugin } from './converters/converter.js';
import { ConfigError } from './errors.js';
import { ConnectGroup } from './group/connect-group.js';
import { protocolVersions, type ProtocolName } from './group/connect-protocol.js';
import { connectorRecord } from './herder/config-state.js';
import { Herder } from './herder/herder.js';
import { alone, type Membership } from './herder/membership.js';
import { workerCaller, type CallWorker } from './http/call-worker.js';
import { advertisedListener, ALL_ADDRESSES, parseListener, readRestTls, serverOptionsOf, urlOf, type Listener } from './http/listeners.js';
import { loggerRoutes } from './http/logger-routes.js';
import { apiRoutes, createServer, type ApiContext, type Route } from './http/server.js';
import { SessionKeys } from './http/session-key.js';
import { LogLevels } from './log-levels.js';
import { configWithPrefix, type Config } from './options/option.js';
import { acceptConnector } from './options/validate-connector.js';
import { Plugins } from './plugins.js';
import { readWorkerSettings, unknownWorkerSettings, type WorkerSettings } from './settings/worker-settings.js';
import { MemoryLog, type ConnectLog } from './store/connect-log.js';
import { FileLog } from './store/file-log.js';
import { KafkaLog } from './store/kafka-log.js';
import { LeaderWriter } from './store/leader-writer.js';
import { SourceOffsets } from './store/source-offsets.js';
import { clientOptionsOf, securityOptionsOf } from './worker/client-options.js';
import { readLogin } from './http/login.js';
import { responseHeaders } from './http/response-headers.js';
import { connectionSettings } from './settings/other-settings.js';

export interface StartWorkerOptions {
  /** The text of the worker's properties file. */
  readonly text?: string;
  /** Its name, for messages. */
  readonly file?: string;
  /** Settings that win over the file. */
  readonly properties?: SettingValues;
  /** Connectors besides those of `plugin.path`. */
  readonly connectors?: readonly Connector[];
  /** Converters besides those of Kafka and of `plugin.path`. */
  readonly converters?: readonly ConverterPlugin[];
  /** Connectors that are created when the worker starts, unless they exist with the same config. */
  readonly start?: readonly Config[];
  readonly environment?: Readonly<Record<string, string | undefined>>;
  readonly platform?: Platform;
}

const optionNames: OptionNames<StartWorkerOptions> = {
  text: {},
  file: {},
  properties: {},
  connectors: {},
  converters: {},
  start: {},
  environment: {},
  platform: {},
};

export interface RunningWorker extends AsyncDisposable {
  /** The REST API. */
  readonly url: string;
  /** Ends the tasks and stores their offsets. A second call waits for the first. */
  stop(): Promise<void>;
}

const INIT_TIMEOUT_MS = 60_000;
/** A leader that may not write, for example because of an ACL, must not keep the group in rebalances. */
const REJOIN_AFTER_MS = 500;

/** Where the other workers reach this one. The port is known once the server listens. */
interface Address {
  readonly scheme: string;
  readonly host: string;
  port: number;
}

/** Resolves when the REST API can be used. @throws ConfigError that names each wrong setting, and TypeError for a wrong option */
export function startWorker(options: StartWorkerOptions): Promise<RunningWorker> {
  return runWorker(options, 'all');
}

/** For MirrorMaker, whose connectors come from its file: the REST API takes only the signed requests of other workers. */
export function startWorkerWithInternalApi(options: StartWorkerOptions): Promise<RunningWorker> {
  return runWorker(options, 'internal');
}

/** For a simulated platform, which has no HTTP. Other workers cannot call this one, so only their leader can start new connectors. */
export function startWorkerWithoutApi(options: StartWorkerOptions): Promise<Omit<RunningWorker, 'url'>> {
  return runWorker(options, 'none');
}

async function runWorker(options: StartWorkerOptions, api: 'all' | 'internal' | 'none'): Promise<RunningWorker> {
  checkOptionNames('startWorker()', options, optionNames, '{ properties }');
  const machine = options.platform ?? nodePlatform({ log: { level: 'debug' } });
  const levels = new LogLevels(machine.logger, machine.clock, options.platform?.logger.level ?? 'info');
  const platform = { ...machine, logger: levels.logger('org.apache.kafka.connect.runtime') };
  const surroundings = { files: platform.files, environment: options.environment ?? {} };
  const { text = '', file = 'worker.properties', start = [] } = options;
  const worker = readWorkerSettings(text, file, settingTexts(options.properties ?? {}), surroundings, start);
  if (worker.problems.length > 0) throw new ConfigError(worker.problems.map(problemText).join('\n'));
  const { settings, providers } = worker;
  for (const name of unknownWorkerSettings(Object.keys(worker.config)))
    platform.logger.warn(`the setting ${name} of the worker is unknown and has no effect`);
  const login = readLogin(settings, surroundings);
  const setHeaders = responseHeaders(settings, platform);
  const sessionKeys = worker.isDistributed ? new SessionKeys(settings, platform) : null;
  const installed = await loadPlugins(settings.listOrNull('plugin.path') ?? [], platform);
  const plugins = new Plugins(
    [...(options.connectors ?? []), ...installed.filter(isConnector)],
    [...(options.converters ?? []), ...installed.filter(isConverter)],
    settings.list('connectors.disabled'),
  );
  for (const config of start) providers.with(config, (resolved) => acceptConnector(plugins, resolved, worker.config, platform.logger));
  const client = {
    bootstrapServers: settings.list('bootstrap.servers'),
    platform: { ...machine, logger: levels.logger('org.apache.kafka.clients') },
    ...securityOptionsOf(worker.config),
  };
  const routes = settings.isGiven('admin.listeners') ? apiRoutes : [...apiRoutes, ...loggerRoutes];
  const endpoints = await endpointsOf('listeners', routes, worker, platform);
  const adminEndpoints = await endpointsOf('admin.listeners', loggerRoutes, worker, platform);
  const listener = advertisedListener(endpoints, settings.stringOrNull('rest.advertised.listener'));
  const callWorker = workerCaller(() => readRestTls('listeners', worker.config, platform));
  const address: Address = {
    scheme: listener.scheme,
    host: settings.stringOrNull('rest.advertised.host.name') ?? (listener.host === ALL_ADDRESSES ? hostname() : listener.host),
    port: listener.port,
  };
  const offsets = new SourceOffsets(
    worker.isDistributed
      ? kafkaLog('offset', worker, client)
      : new FileLog(platform.files, settings.string('offset.storage.file.filename')),
  );
  const herder = herderOf(worker, { platform, plugins, client, offsets, address, callWorker, levels, sessionKeys });
  const admin = new Admin({ ...client, defaultApiTimeoutMs: INIT_TIMEOUT_MS });
  const servers = new Map<Listener, FastifyInstance>();
  let stopping: Promise<void> | null = null;
  const stopAll = async (): Promise<void> => {
    sessionKeys?.stop();
    await Promise.all(Array.from(servers.values(), (server) => server.close()));
    await herder.stop();
    await offsets.stop();
    await admin.close();
  };
  try {
    const { clusterId } = await admin.describeCluster();
    const context: ApiContext = {
      levels,
      callWorker,
      login,
      setHeaders,
      sessionKeys,
      platform,
      herder,
      plugins,
      providers,
      config: worker.config,
      offsets,
      client,
      admin,
      clusterId: clusterId ?? '',
      tracksTopics: settings.boolean('topic.tracking.enable'),
      allowsTopicReset: settings.boolean('topic.tracking.allow.reset'),
    };
    for (const endpoint of api !== 'none' ? [...endpoints, ...adminEndpoints] : []) {
      const served = endpoint.routes.filter(({ isInternal }) => api === 'all' || isInternal === true);
      const server = createServer(context, served, endpoint.tls);
      servers.set(endpoint, server);
      await server.listen({ host: endpoint.host, port: endpoint.port });
    }
    address.port = settings.intOrNull('rest.advertised.port') ?? portOf(listener, servers);
    await offsets.start();
    // Otherwise connectors would run for a moment with the configs of the last start.
    await herder.start(async () => {
      for (const config of start) await startConnector(config, herder);
    });
  } catch (error) {
    await stopAll();
    throw error;
  }
  return {
    url: urlOf({ ...listener, host: listener.host === ALL_ADDRESSES ? '127.0.0.1' : listener.host, port: portOf(listener, servers) }),
    stop: () => (stopping ??= stopAll()),
    [Symbol.asyncDispose]: () => (stopping ??= stopAll()),
  };
}

interface Endpoint extends Listener {
  readonly routes: readonly Route[];
  readonly tls: TlsOptions | null;
}

async function endpointsOf(
  setting: string,
  routes: readonly Route[],
  { settings, config }: WorkerSettings,
  platform: Platform,
): Promise<Endpoint[]> {
  const listeners = (settings.listOrNull(setting) ?? []).map((text) => parseListener(setting, text));
  const tls = listeners.some(({ scheme }) => scheme === 'https')
    ? serverOptionsOf(setting, await readRestTls(setting, config, platform))
    : null;
  return listeners.map((listener) => ({ ...listener, routes, tls: listener.scheme === 'https' ? tls : null }));
}

interface Parts {
  readonly platform: Platform;
  readonly plugins: Plugins;
  readonly client: Client;
  readonly offsets: SourceOffsets;
  readonly address: Address;
  readonly levels: LogLevels;
  readonly callWorker: CallWorker;
  readonly sessionKeys: SessionKeys | null;
}

type Client = ClientOptions & { readonly platform: Platform };

function herderOf(worker: WorkerSettings, parts: Parts): Herder {
  const { platform, plugins, client, offsets, address, levels } = parts;
  const { settings, isDistributed, providers } = worker;
  const leaderWriter =
    !isDistributed || !fencesLeaders(settings)
      ? null
      : new LeaderWriter({
          client: ownClient(client, worker.config, '-leader'),
          groupId: settings.string('group.id'),
          topic: settings.string('config.storage.topic'),
          onFenced: () => void platform.timers.schedule(REJOIN_AFTER_MS, () => herder.membership.onConfigChange(), { keepAlive: false }),
        });
  const herder: Herder = new Herder({
    leaderWriter,
    platform,
    plugins,
    providers,
    configs: isDistributed ? kafkaLog('config', worker, client) : new MemoryLog(),
    statuses: isDistributed ? kafkaLog('status', worker, client) : new MemoryLog(),
    membership: isDistributed ? groupOf(worker, parts, leaderWriter, () => herder) : alone,
    workerId: () => `${address.host}:${address.port}`,
    tracksTopics: settings.boolean('topic.tracking.enable'),
    services: {
      levels,
      platform,
      plugins,
      client,
      config: worker.config,
      offsets,
      flushIntervalMs: settings.long('offset.flush.interval.ms'),
      stopTimeoutMs: settings.long('task.shutdown.graceful.timeout.ms'),
    },
    publishTasks: (leaderUrl, connector, configs) =>
      callLeader(leaderUrl, 'POST', `/connectors/${encodeURIComponent(connector)}/tasks`, JSON.stringify(configs), herder, parts),
    exactlyOnce: !isDistributed
      ? null
      : {
          isEnabled: settings.string('exactly.once.source.support').toLowerCase() === 'enabled',
          groupId: settings.string('group.id'),
          offsetsTopic: settings.string('offset.storage.topic'),
          async fenceProducers(transactionalIds) {
            await using admin = new Admin(client);
            await Promise.all(transactionalIds.map((id) => admin.fenceProducer(id)));
          },
          requestFencing: (leaderUrl, connector) =>
            callLeader(leaderUrl, 'PUT', `/connectors/${encodeURIComponent(connector)}/fence`, '', herder, parts),
        },
  });
  return herder;
}

/** Adds the settings for the worker's own connections, which connectors do not inherit. */
function ownClient(client: Client, config: Config, suffix: string): Client {
  const given = Object.fromEntries(Object.entries(config).filter(([name]) => connectionSettings.includes(name)));
  const { clientId = '', ...options } = clientOptionsOf<ClientOptions>(adminOptionTable, given);
  return { ...options, ...client, ...(clientId !== '' && { clientId: clientId + suffix }) };
}

function fencesLeaders(settings: Settings): boolean {
  return settings.string('exactly.once.source.support').toLowerCase() !== 'disabled';
}

function kafkaLog(name: 'config' | 'offset' | 'status', { settings, config }: WorkerSettings, client: Client): ConnectLog {
  const prefix = `${name}.storage.`;
  const { topic: _topic, partitions: _partitions, 'replication.factor': _factor, ...topicConfigs } = configWithPrefix(config, prefix);
  return new KafkaLog({
    client: ownClient(client, config, `-${name}`),
    mayCreate: settings.boolean('internal.topics.automatic.creation.enable'),
    setting: `${prefix}topic`,
    topic: settings.string(`${prefix}topic`),
    partitions: name === 'config' ? 1 : settings.int(`${prefix}partitions`),
    replicationFactor: settings.int(`${prefix}replication.factor`),
    topicConfigs,
    hasOnePartition: name === 'config',
    hasTransactions: name === 'offset' || (name === 'config' && fencesLeaders(settings)),
  });
}

function groupOf(
  { settings, config }: WorkerSettings,
  { client, address, sessionKeys }: Parts,
  writer: LeaderWriter | null,
  herder: () => Herder,
): Membership {
  const protocols = (Object.keys(protocolVersions) as ProtocolName[]).filter(
    (name) => name === 'compatible' || settings.string('connect.protocol') === name,
  );
  return new ConnectGroup({
    client: ownClient(client, config, ''),
    groupId: settings.string('group.id'),
    url: () => `${urlOf(address)}/`,
    protocols,
    sessionTimeoutMs: settings.int('session.timeout.ms'),
    heartbeatIntervalMs: settings.int('heartbeat.interval.ms'),
    rebalanceTimeoutMs: settings.int('rebalance.timeout.ms'),
    maxDelayMs: settings.int('scheduled.rebalance.max.delay.ms'),
    stopTimeoutMs: settings.long('task.shutdown.graceful.timeout.ms'),
    runnerOf: (task) => {
      const status = herder().statuses.of(task);
      return status?.state === 'RUNNING' ? status.workerId : null;
    },
    state: () => herder().configs,
    readConfigs: () => herder().readConfigs(),
    onLead: (isNew) => {
      writer?.claim(isNew);
      void sessionKeys?.rotate(herder());
    },
  });
}

/** Sends a request to the leader of the workers, signed with the key that all of them know. */
async function callLeader(
  leaderUrl: string,
  method: string,
  path: string,
  body: string,
  herder: Herder,
  { callWorker, sessionKeys }: Parts,
): Promise<void> {
  const key = herder.configs.sessionKey;
  if (leaderUrl === '' || key === null || sessionKeys === null) throw new Error('the leader of the workers is not known yet');
  const { status, text } = await callWorker({ method, url: new URL(path, leaderUrl), headers: sessionKeys.sign(body, key), body });
  if (status >= 300) throw new Error(`the leader ${leaderUrl} refused ${method} ${path}: ${text}`);
}

async function startConnector(config: Config, herder: Herder): Promise<void> {
  const existing = herder.configs.find(config['name'] ?? '')?.config;
  const isSame = existing !== undefined && Object.keys({ ...existing, ...config }).every((name) => existing[name] === config[name]);
  if (isSame) return;
  await herder.appendUnfenced([connectorRecord(config['name'] ?? '', config)]);
}

/** Modules export connectors and converters under any name, one by one or as lists. */
async function loadPlugins(modules: readonly string[], { logger }: Platform): Promise<unknown[]> {
  const loaded: unknown[] = [];
  for (const name of modules) {
    try {
      // A path, or the name of a package that is installed beside the program.
      const module = (await import(/^[./]/.test(name) ? pathToFileURL(resolve(name)).href : name)) as Record<string, unknown>;
      loaded.push(...Object.values(module).flat());
    } catch (error) {
      // Files for Apache's workers name directories with Java archives here.
      logger.warn('cannot load connectors', { 'plugin.path': name, error: (error as Error).message });
    }
  }
  return loaded;
}

function isConnector(value: unknown): value is Connector {
  return (
    typeof value === 'object' &&
    value !== null &&
    'kind' in value &&
    (value.kind === 'source' || value.kind === 'sink') &&
    'options' in value
  );
}

function isConverter(value: unknown): value is ConverterPlugin {
  return typeof value === 'object' && value !== null && 'isForRecords' in value && 'create' in value;
}

function portOf(listener: Listener, servers: ReadonlyMap<Listener, FastifyInstance>): number {
  return (servers.get(listener)?.server.address() as AddressInfo | undefined)?.port ?? listener.port;
}
