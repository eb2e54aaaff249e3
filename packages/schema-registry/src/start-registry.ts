/** Starts a registry in this process. */
import { hash } from 'node:crypto';
import { hostname } from 'node:os';
import { Admin } from '@millrace/admin';
import { problemText, settingTexts } from '@millrace/config';
import type { SchemaRegistrySettings } from '@millrace/config';
import { checkOptionNames, type OptionNames } from '@millrace/config/options';
import type { ClientOptions } from '@millrace/network-client';
import { securityOptions } from '@millrace/network-client/properties';
import { httpClient, nodePlatform, type LogLevel, type Platform } from '@millrace/platform';
import { publishingErrors } from '@millrace/platform/node';
import { compatibilityLevel } from '@millrace/schema/internal';
import { addressText } from '@millrace/text/address';
import type { FastifyInstance } from 'fastify';
import type { RegistryRules } from './core/registry.js';
import { GroupElection } from './election/group-election.js';
import { Exporters } from './exporters/exporters.js';
import { ExporterSecrets } from './exporters/secrets.js';
import type { ServiceSettings } from './http/call.js';
import { createServer, type ServerSettings } from './http/server.js';
import { RegistryNode } from './registry-node.js';
import { authenticationOf, type Authentication } from './settings/authentication.js';
import { connectionOptions } from './settings/connection-options.js';
import { interInstance, type InterInstance } from './settings/inter-instance.js';
import {
  asksForMetadataEncryption,
  parseBootstrapServers,
  type HttpListener,
  type LoadedSettings,
  loadSettings,
  type SettingsSources,
} from './settings/load-settings.js';
import { listenersOf } from './settings/listeners.js';
import { registryTls, type RegistryTls } from './settings/tls-files.js';
import { KafkaSchemaLog } from './store/kafka-schema-log.js';
import { RegistryStore } from './store/registry-store.js';
import { ensureSchemasTopic } from './store/schemas-topic.js';

export interface StartRegistryOptions extends SettingsSources {
  /**
   * The brokers, for tests and development. The registry then uses a free port of 127.0.0.1 and logs only warnings, unless `properties`
   * change that. Default: none.
   */
  readonly bootstrapServers?: string | readonly string[];
  /** Replaces the clock, network, files and logger. Default: the real ones. */
  readonly platform?: Platform;
  /** Cancels a start that waits for brokers. Default: none. */
  readonly signal?: AbortSignal;
}

const optionNames: OptionNames<StartRegistryOptions> = {
  bootstrapServers: { kafka: 'kafkastore.bootstrap.servers' },
  properties: {},
  text: {},
  file: {},
  environment: {},
  overrides: {},
  platform: {},
  signal: {},
};

export interface RunningRegistry extends AsyncDisposable {
  /** The URL of the first listener, for example `http://127.0.0.1:8081`. */
  readonly url: string;
  /** The addresses that it listens on, such as `http://0.0.0.0:8081` for all interfaces. */
  readonly listeners: readonly string[];
  readonly node: RegistryNode;
  /** Closes everything. A second call waits for the first. */
  stop(): Promise<void>;
}

/** The reason why a registry could not start, in one sentence. */
export class RegistryStartError extends Error {
  override readonly name = 'RegistryStartError';
}

function withBrokers({ bootstrapServers, properties, ...sources }: StartRegistryOptions): SettingsSources {
  if (bootstrapServers === undefined) return { ...sources, ...(properties !== undefined && { properties }) };
  const embedded = {
    'kafkastore.bootstrap.servers': [bootstrapServers].flat().join(),
    listeners: 'http://127.0.0.1:0',
    'millrace.log.level': 'warn',
  };
  return { ...sources, properties: { ...embedded, ...settingTexts(properties ?? {}) } };
}

/** The Confluent release whose API is served. */
const RELEASE = '8.2.0';
const DEFAULT_MAX_BODY_BYTES = 16 * 1_048_576;
const ELECTION_RETRY_MS = 500;
const ELECTION_TIMEOUT_MS = 10_000;

/**
 * Starts a registry. Resolves when it serves requests and a leader is known, or after ten seconds without a leader.
 * @throws RegistryStartError that names the setting, the port or the topic, and TypeError for a wrong option
 */
export async function startRegistry(options: StartRegistryOptions): Promise<RunningRegistry> {
  checkOptionNames('startRegistry()', options, optionNames, "{ bootstrapServers: 'localhost:9092' }");
  const loaded = loadSettings(withBrokers(options), options.platform?.files);
  const { settings, topicConfigs, warnings, errors } = loaded;
  if (errors.length > 0) throw new RegistryStartError(errors.map((problem) => problemText(problem)).join('\n'));
  const machine = options.platform ?? nodePlatform({ log: { level: settings.string('millrace.log.level') as LogLevel } });
  const platform = { ...machine, logger: publishingErrors(machine.logger) };
  for (const warning of warnings) platform.logger.warn(warning);
  const prepared = await prepare(loaded, platform, options.environment);
  const exporterSecrets = new ExporterSecrets(settings.stringOrNull('password.encoder.secret'));
  const client: ClientOptions & { platform: Platform } = {
    bootstrapServers: parseBootstrapServers(settings.list('kafkastore.bootstrap.servers')),
    clientId: settings.string('kafkastore.client.id'),
    ...connectionOptions(settings),
    ...prepared.brokerSecurity,
    platform,
  };
  platform.logger.info('connecting to Kafka', { brokers: client.bootstrapServers, topic: settings.string('kafkastore.topic') });
  const clusterId = await openTopic(client, settings, topicConfigs, options.signal);
  const log = new KafkaSchemaLog({
    client,
    topic: settings.string('kafkastore.topic'),
    maxRequestSize: settings.int('kafkastore.max.request.size'),
  });
  const store = new RegistryStore({
    log,
    platform,
    rules: rulesOf(settings),
    parsedSchemas: settings.int('schema.cache.size'),
    timeoutMs: settings.int('kafkastore.timeout.ms'),
    hash: (bytes) => hash('md5', bytes, 'buffer'),
  });
  const servers: FastifyInstance[] = [];
  const [first] = prepared.listeners as [HttpListener];
  // The election needs the actual port, because it is part of the instance's identity.
  const portOfListener = (listener: HttpListener): number => portOf(servers[prepared.listeners.indexOf(listener)]) ?? listener.port;
  let election: GroupElection | null = null;
  const node = new RegistryNode(
    store,
    {
      start: (listener) => {
        election = electionOf(settings, client, prepared, portOfListener(prepared.interInstance.listener));
        election.start(listener);
      },
      stop: async () => election?.stop(),
    },
    platform,
  );
  node.addLeaderTask(new Exporters({ node, platform, secrets: exporterSecrets }));
  try {
    await node.load(settings.int('kafkastore.init.timeout.ms'));
    for (const listener of prepared.listeners) {
      const server = await createServer(
        node,
        prepared.authenticator,
        serverSettings(settings, prepared, listener, { clusterId, exporterSecrets, timers: platform.timers }),
        platform,
      );
      await listen(server, listener);
      servers.push(server);
    }
    await inTime(platform, node.elect(), ELECTION_TIMEOUT_MS);
  } catch (error) {
    await stopAll(node, servers);
    throw error instanceof RegistryStartError ? error : new RegistryStartError((error as Error).message, { cause: error });
  }
  let stopping: Promise<void> | null = null;
  const stop = (): Promise<void> => (stopping ??= stopAll(node, servers));
  const url = urlOf(isEverywhere(first.host) ? { ...first, host: '127.0.0.1' } : first, portOfListener(first));
  const listeners = prepared.listeners.map((one) => urlOf(one, portOfListener(one)));
  return { url, listeners, node, stop, [Symbol.asyncDispose]: stop };
}

function urlOf({ scheme, host }: HttpListener, port: number): string {
  return `${scheme}://${addressText({ host, port })}`;
}

function isEverywhere(host: string): boolean {
  return host === '0.0.0.0' || host === '::';
}

interface Prepared extends Authentication {
  readonly listeners: readonly HttpListener[];
  readonly interInstance: InterInstance;
  readonly tls: RegistryTls;
  readonly brokerSecurity: Pick<ClientOptions, 'securityProtocol' | 'ssl' | 'sasl'>;
}

/** Checks settings and files before anything is opened. */
async function prepare(loaded: LoadedSettings, platform: Platform, environment: SettingsSources['environment']): Promise<Prepared> {
  const { settings } = loaded;
  try {
    const listeners = listenersOf(settings, environment);
    const tls = await registryTls(settings, platform.clock.now());
    if (tls.server === null && listeners.some(({ scheme }) => scheme === 'https'))
      throw new TypeError('an https listener needs ssl.keystore.location');
    if (tls.server?.rejectUnauthorized === true && tls.server.ca === undefined && listeners.some(({ scheme }) => scheme === 'https'))
      throw new TypeError(
        'ssl.client.authentication=REQUIRED needs ssl.truststore.location. Without it, client certificates of all public CAs would be accepted',
      );
    const authentication = await authenticationOf(loaded, listeners, platform);
    const reached = interInstance(settings, listeners);
    if (reached.warning !== null) platform.logger.warn(reached.warning);
    return { ...authentication, listeners, interInstance: reached, tls, brokerSecurity: securityOptions(settings, 'kafkastore.') };
  } catch (error) {
    throw new RegistryStartError((error as Error).message, { cause: error });
  }
}

/** Creates or checks the topic and returns the cluster ID. */
async function openTopic(
  client: ClientOptions & { platform: Platform },
  settings: SchemaRegistrySettings,
  configs: Readonly<Record<string, string>>,
  signal?: AbortSignal,
): Promise<string> {
  await using admin = new Admin({ ...client, defaultApiTimeoutMs: settings.int('kafkastore.init.timeout.ms') });
  const giveUp = (): void => void admin.close();
  signal?.addEventListener('abort', giveUp);
  try {
    signal?.throwIfAborted();
    await ensureSchemasTopic(
      admin,
      {
        topic: settings.string('kafkastore.topic'),
        replicationFactor: settings.isGiven('kafkastore.topic.replication.factor')
          ? settings.int('kafkastore.topic.replication.factor')
          : null,
        configs,
        skipsValidation: settings.boolean('kafkastore.topic.skip.validation'),
        maxRequestSize: settings.int('kafkastore.max.request.size'),
      },
      client.platform.logger,
    );
    return (await admin.describeCluster()).clusterId ?? '';
  } catch (error) {
    if (signal?.aborted === true) throw new RegistryStartError('the start was cancelled', { cause: error });
    throw new RegistryStartError(
      `kafkastore.bootstrap.servers ${settings.text('kafkastore.bootstrap.servers')}: ${(error as Error).message}`,
      { cause: error },
    );
  }
}

function rulesOf(settings: SchemaRegistrySettings): RegistryRules {
  return {
    compatibilityLevel: compatibilityLevel(settings.string('schema.compatibility.level')) ?? 'BACKWARD',
    validateFields: settings.boolean('schema.validate.fields'),
    validateNewSchemas: settings.boolean('schema.validate.new.schemas'),
    rejectsEmptySubject: settings.boolean('schema.reject.empty.subject'),
    allowsModeChanges: settings.boolean('mode.mutability'),
    rejectsSensitiveMetadata: asksForMetadataEncryption(settings),
    incompatibleCode: settings.string('millrace.incompatible.error.code') === '409' ? 409 : 40901,
  };
}

function electionOf(
  settings: SchemaRegistrySettings,
  client: ClientOptions & { platform: Platform },
  { interInstance: { listener, scheme }, instanceKeys }: Prepared,
  port: number,
): GroupElection {
  return new GroupElection({
    client,
    groupId: settings.string('schema.registry.group.id'),
    identity: {
      host: settings.stringOrNull('host.name') ?? (isEverywhere(listener.host) ? hostname() : listener.host),
      port: settings.intOrNull('host.port') ?? port,
      scheme,
      isEligible: settings.boolean('leader.eligibility'),
      ...(instanceKeys && { publicKey: instanceKeys.publicKey }),
    },
    onPublicKeys: (publicKeys) => instanceKeys?.trust(publicKeys),
    sessionTimeoutMs: settings.int('kafkagroup.session.timeout.ms'),
    heartbeatIntervalMs: settings.int('kafkagroup.heartbeat.interval.ms'),
    rebalanceTimeoutMs: settings.int('kafkagroup.rebalance.timeout.ms'),
    retryAfterMs: ELECTION_RETRY_MS,
    isSticky: settings.boolean('leader.election.sticky'),
  });
}

interface Started {
  readonly clusterId: string;
  readonly exporterSecrets: ExporterSecrets;
  readonly timers: Platform['timers'];
}

function serverSettings(
  settings: SchemaRegistrySettings,
  prepared: Prepared,
  { scheme, host }: HttpListener,
  started: Started,
): ServerSettings {
  const origin = settings.string('access.control.allow.origin');
  const hostName = settings.stringOrNull('host.name');
  return {
    service: serviceSettings(settings, prepared, started),
    // Quoting a schema in JSON makes it longer, often by half.
    maxBodyBytes: settings.boolean('size.limit.filter.enabled')
      ? settings.int('max.request.body.size')
      : Math.max(DEFAULT_MAX_BODY_BYTES, 2 * settings.int('kafkastore.max.request.size')),
    requestTimeoutMs: settings.int('request.timeout.ms'),
    cors: origin === '' ? null : { origin, methods: settings.string('access.control.allow.methods') },
    tls: scheme === 'https' ? prepared.tls.server : null,
    hosts: { listenerHost: host, allowedHosts: hostName === null ? [] : [hostName] },
    hasAssociations: settings.boolean('associations.enable'),
    compresses: settings.boolean('compression.enable'),
  };
}

function serviceSettings(
  settings: SchemaRegistrySettings,
  { tls, instanceKeys }: Prepared,
  { clusterId, exporterSecrets, timers }: Started,
): ServiceSettings {
  const paging = (what: 'schema' | 'subject' | 'subject.version' | 'context'): { default: number; max: number } => ({
    default: settings.int(`${what}.search.default.limit`),
    max: settings.int(`${what}.search.max.limit`),
  });
  return {
    style: { isLegacy: settings.boolean('millrace.legacy.responses') },
    schemaPaging: paging('schema'),
    subjectPaging: paging('subject'),
    versionPaging: paging('subject.version'),
    contextPaging: paging('context'),
    groupId: settings.string('schema.registry.group.id'),
    kafkaClusterId: clusterId,
    exporterSecrets,
    version: RELEASE,
    leaderTimeoutMs: ELECTION_TIMEOUT_MS,
    forwarding: {
      timers,
      headers: settings.list('inter.instance.headers.whitelist').map((name) => name.toLowerCase()),
      http: httpClient({
        tls: tls.outgoing,
        proxy: false,
        timeoutMs: Infinity,
        connectTimeoutMs: settings.int('leader.connect.timeout.ms'),
        readTimeoutMs: settings.int('leader.read.timeout.ms'),
        timers,
      }),
      instanceKeys,
    },
  };
}

async function listen(server: FastifyInstance, { host, port }: HttpListener): Promise<void> {
  try {
    await server.listen({ host, port });
  } catch (error) {
    await server.close();
    const isTaken = (error as NodeJS.ErrnoException).code === 'EADDRINUSE';
    throw new RegistryStartError(
      isTaken
        ? `listeners: address already in use: ${addressText({ host, port })}; set another port`
        : `listeners: ${(error as Error).message}`,
      { cause: error },
    );
  }
}

function inTime({ timers }: Platform, event: Promise<void>, timeoutMs: number): Promise<void> {
  return new Promise((resolve) => {
    const timer = timers.schedule(timeoutMs, resolve);
    void event.then(() => {
      timer.cancel();
      resolve();
    });
  });
}

function portOf(server: FastifyInstance | undefined): number | undefined {
  const address = server?.server.address();
  return typeof address === 'object' && address !== null ? address.port : undefined;
}

async function stopAll(node: RegistryNode, servers: readonly FastifyInstance[]): Promise<void> {
  await Promise.all(servers.map((server) => server.close()));
  await node.stop();
}
