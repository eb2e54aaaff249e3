/** Starts a worker in this process. */
import type { AddressInfo } from 'node:net';
import { hostname } from 'node:os';
import type { TlsOptions } from 'node:tls';
import { Admin } from '@millrace/admin';
import { problemText, settingTexts, type SettingsInput } from '@millrace/config';
import { checkOptionNames, type OptionNames } from '@millrace/config/options';
import { nodePlatform, type Metrics, type Platform } from '@millrace/platform';
import type { FastifyInstance } from 'fastify';
import type { Connector } from './connector.js';
import type { ConverterPlugin } from './converters/converter.js';
import { ConfigError } from './errors.js';
import { herderOf, kafkaLog, type Address } from './herder/assemble-herder.js';
import { connectorRecord } from './herder/config-state.js';
import { Herder } from './herder/herder.js';
import { workerCaller } from './http/call-worker.js';
import { advertisedListener, ALL_ADDRESSES, parseListener, readRestTls, serverOptionsOf, urlOf, type Listener } from './http/listeners.js';
import { loggerRoutes } from './http/logger-routes.js';
import { LOOPBACK, staysOnLoopback } from './http/loopback.js';
import { apiRoutes, createServer, type ApiContext, type Route } from './http/server.js';
import { SessionKeys } from './http/session-key.js';
import { loadPlugins } from './load-plugins.js';
import { LogLevels } from './log-levels.js';
import type { Config } from './options/option.js';
import { acceptConnector } from './options/validate-connector.js';
import { Plugins } from './plugins.js';
import { readWorkerSettings, unknownWorkerSettings, type WorkerSettings } from './settings/worker-settings.js';
import { StopDeadline } from './stop-deadline.js';
import { FileLog } from './store/file-log.js';
import { SourceOffsets } from './store/source-offsets.js';
import { securityOptionsOf } from './worker/client-options.js';
import { hostCheck } from './http/host-check.js';
import { readLogin } from './http/login.js';
import { responseHeaders } from './http/response-headers.js';

export interface StartWorkerOptions {
  /** The text of the worker's properties file. */
  readonly text?: string;
  /** Its name, for messages. */
  readonly file?: string;
  /** Settings that win over the file. */
  readonly properties?: SettingsInput;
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
  /** The addresses that it listens on, such as `http://0.0.0.0:8083` for all interfaces. */
  readonly listeners: readonly string[];
  /** Ends the tasks and stores their offsets. A second call waits for the first. */
  stop(): Promise<void>;
}

const INIT_TIMEOUT_MS = 60_000;

/** Resolves when the REST API can be used. @throws ConfigError that names each wrong setting, and TypeError for a wrong option */
export function startWorker(options: StartWorkerOptions): Promise<RunningWorker> {
  return runWorker(options, 'all');
}

/** For MirrorMaker, whose connectors come from its file: the REST API takes only the signed requests of other workers. */
export function startWorkerWithInternalApi(options: StartWorkerOptions, label?: (metrics: Metrics) => Metrics): Promise<RunningWorker> {
  return runWorker(options, 'internal', label);
}

/** For a simulated platform, which has no HTTP. Other workers cannot call this one, so only their leader can start new connectors. */
export function startWorkerWithoutApi(options: StartWorkerOptions): Promise<Omit<RunningWorker, 'url' | 'listeners'>> {
  return runWorker(options, 'none');
}

async function runWorker(
  options: StartWorkerOptions,
  api: 'all' | 'internal' | 'none',
  label = (metrics: Metrics): Metrics => metrics,
): Promise<RunningWorker> {
  checkOptionNames('startWorker()', options, optionNames, '{ properties }');
  const machine = options.platform ?? nodePlatform({ log: { level: 'debug' } });
  const levels = new LogLevels(machine.logger, machine.clock, options.platform?.logger.level ?? 'info');
  // Records that are not written at the exit are no loss, because their offsets are not committed.
  const platform = { ...machine, exit: null, metrics: label(machine.metrics), logger: levels.logger('org.apache.kafka.connect.runtime') };
  const surroundings = { files: platform.files, environment: options.environment ?? {} };
  const { text = '', file = 'worker.properties', start = [] } = options;
  const worker = readWorkerSettings(text, file, settingTexts(options.properties ?? {}), surroundings, start);
  if (worker.problems.length > 0) throw new ConfigError(worker.problems.map(problemText).join('\n'));
  const { settings, providers } = worker;
  for (const name of unknownWorkerSettings(Object.keys(worker.config)))
    platform.logger.warn(`the setting ${name} of the worker is unknown and has no effect`);
  const login = readLogin(settings, surroundings, platform.logger);
  const setHeaders = responseHeaders(settings, platform);
  const sessionKeys = worker.isDistributed ? new SessionKeys(settings, platform) : null;
  const installed = await loadPlugins(settings.listOrNull('plugin.path') ?? [], platform);
  const plugins = new Plugins(
    [...(options.connectors ?? []), ...installed.connectors],
    [...(options.converters ?? []), ...installed.converters],
    settings.list('connectors.disabled'),
  );
  for (const config of start) providers.with(config, (resolved) => acceptConnector(plugins, resolved, worker.config, platform.logger));
  const client = {
    bootstrapServers: settings.list('bootstrap.servers'),
    platform: { ...machine, logger: levels.logger('org.apache.kafka.clients') },
    ...securityOptionsOf(worker.config),
  };
  const routes = settings.isGiven('admin.listeners') ? apiRoutes : [...apiRoutes, ...loggerRoutes];
  const isLoopbackOnly = api !== 'none' && staysOnLoopback(settings, login !== null, surroundings);
  const configured = await endpointsOf('listeners', routes, worker, platform);
  const endpoints = isLoopbackOnly ? configured.map((endpoint) => ({ ...endpoint, host: LOOPBACK })) : configured;
  const adminEndpoints = await endpointsOf('admin.listeners', loggerRoutes, worker, platform);
  const listener = advertisedListener(endpoints, settings.stringOrNull('rest.advertised.listener'));
  const callWorker = workerCaller(() => readRestTls('listeners', worker.config, platform));
  const address: Address = {
    scheme: listener.scheme,
    host: settings.stringOrNull('rest.advertised.host.name') ?? (listener.host === ALL_ADDRESSES ? hostname() : listener.host),
    port: listener.port,
    isLoopbackOnly,
  };
  const stopDeadline = new StopDeadline(platform, settings.long('task.shutdown.graceful.timeout.ms'));
  const offsets = new SourceOffsets(
    worker.isDistributed
      ? kafkaLog('offset', worker, client, stopDeadline)
      : new FileLog(platform.files, settings.string('offset.storage.file.filename')),
  );
  const herder = herderOf(worker, { platform, plugins, client, offsets, stopDeadline, address, callWorker, levels, sessionKeys });
  const admin = new Admin({ ...client, defaultApiTimeoutMs: INIT_TIMEOUT_MS });
  const servers = new Map<Listener, FastifyInstance>();
  let stopping: Promise<void> | null = null;
  const stopAll = async (): Promise<void> => {
    stopDeadline.begin();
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
      checkHost: hostCheck(settings, address.host),
      sessionKeys,
      platform,
      herder,
      plugins,
      providers,
      config: worker.config,
      offsets,
      stopDeadline,
      client,
      admin,
      clusterId: clusterId ?? '',
      tracksTopics: settings.boolean('topic.tracking.enable'),
      allowsTopicReset: settings.boolean('topic.tracking.allow.reset'),
    };
    for (const endpoint of api !== 'none' ? [...endpoints, ...adminEndpoints] : []) {
      const served = endpoint.routes.filter(({ isInternal }) => api === 'all' || isInternal === true);
      const server = createServer(context, served, endpoint);
      servers.set(endpoint, server);
      await server.listen({ host: endpoint.host, port: endpoint.port });
    }
    address.port = settings.intOrNull('rest.advertised.port') ?? portOf(listener, servers);
    await offsets.start();
    // Otherwise connectors would run for a moment with the configs of the last start.
    await herder.start(async () => {
      for (const config of start) await startConnector(config, herder);
    });
    // Only the join shows whether the group has workers on other machines.
    if (isLoopbackOnly) await herder.membership.joined;
  } catch (error) {
    await stopAll();
    throw error;
  }
  return {
    url: urlOf({ ...listener, host: listener.host === ALL_ADDRESSES ? LOOPBACK : listener.host, port: portOf(listener, servers) }),
    listeners: endpoints.map((endpoint) => urlOf({ ...endpoint, port: portOf(endpoint, servers) })),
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

async function startConnector(config: Config, herder: Herder): Promise<void> {
  const existing = herder.configs.find(config['name'] ?? '')?.config;
  const isSame = existing !== undefined && Object.keys({ ...existing, ...config }).every((name) => existing[name] === config[name]);
  if (isSame) return;
  await herder.appendUnfenced([connectorRecord(config['name'] ?? '', config)]);
}

function portOf(listener: Listener, servers: ReadonlyMap<Listener, FastifyInstance>): number {
  return (servers.get(listener)?.server.address() as AddressInfo | undefined)?.port ?? listener.port;
}
