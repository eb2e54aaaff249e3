/**
 * Creates the parts of a node in the order of their dependencies, and stops them in reverse. Every node follows the metadata quorum. A
 * controller also votes in it and can lead it, a broker has partitions, and a combined node is both.
 */
import { type BrokerConfig, interNodeLogin, tlsListeners } from '@millrace/config';
import {
  ConfigResourceType,
  type MetadataImage,
  type MetadataUpdate,
  supportedFeatures,
  supportsCordonedLogDirs,
} from '@millrace/metadata';
import type { Files, Platform } from '@millrace/platform';
import { ensureCodec, ZERO_UUID, ZSTD } from '@millrace/protocol';
import { DiskSpace, type Log, type LogDirectory, LogManager, readMetaProperties } from '@millrace/storage';
import { nodeAuthorizer, type NodeAuthorizer } from '../access/node-authorizer.js';
import { GroupSettings, groupTopics } from '../coordinators/group-environment.js';
import { GroupCoordinators } from '../coordinators/group-coordinators.js';
import { ShareGroups } from '../share-groups/share-groups.js';
import { ShareCoordinators } from '../coordinators/share-coordinators.js';
import { TransactionCoordinators } from '../coordinators/transaction-coordinators.js';
import { writeMarkerToLeaders } from '../coordinators/transaction-markers.js';
import { Verifications } from '../coordinators/transaction-partitions.js';
import { configKnowledge } from '../dynamic-config/config-knowledge.js';
import { DynamicConfig } from '../dynamic-config/dynamic-config.js';
import { loadedLogConfig } from '../dynamic-config/log-config.js';
import { AUTHORIZER_LOGGER, LogLevels, ROOT_LOGGER } from '../dynamic-config/log-levels.js';
import { AuditFile } from '../events/audit-file.js';
import { ChangeLog } from '../events/change-log.js';
import { logEvents } from '../events/log-event.js';
import { metadataEvents } from '../events/metadata-events.js';
import { RepeatedLines } from '../events/repeated-lines.js';
import { ActiveController } from '../metadata/active-controller.js';
import { BrokerPeers } from '../metadata/broker-peers.js';
import { ControllerChannel } from '../metadata/controller-channel.js';
import { alterPartition, assignReplicasToDirs } from '../metadata/controller-requests.js';
import { CLUSTER_METADATA_TOPIC } from '../metadata/internal-topics.js';
import { openMetadataLog } from '../metadata/metadata-log.js';
import { MetadataPublisher } from '../metadata/metadata-publisher.js';
import { MetadataQuorum, type QuorumListener } from '../metadata/metadata-quorum.js';
import { MetadataStore } from '../metadata/metadata-store.js';
import { ProducerIds } from '../metadata/producer-ids.js';
import { QuorumPeers } from '../metadata/quorum-peers.js';
import { StreamsTopics } from '../metadata/streams-topics.js';
import { ControllerMetrics } from '../metrics/controller-metrics.js';
import { DelayedOperations } from '../metrics/delayed-operations.js';
import { registerNodeGauges } from '../metrics/node-gauges.js';
import { ReplicationMetrics } from '../metrics/replication-metrics.js';
import { RequestMetrics } from '../metrics/request-metrics.js';
import { ShareMetrics } from '../metrics/share-metrics.js';
import { TrafficMetrics } from '../metrics/traffic-metrics.js';
import { ClientTelemetry } from '../telemetry/client-telemetry.js';
import type { RemoteLogManager } from '../tiered-storage/remote-log-manager.js';
import type { RecordValidator } from '../record-validation/record-validator.js';
import { FetchSessionCache } from '../replication/fetch-session-cache.js';
import { Partitions } from '../replication/partitions.js';
import { replicaSelector } from '../replication/replica-selector.js';
import { type ReplicaCluster, ReplicaManager } from '../replication/replica-manager.js';
import { ReplicaMoves } from '../replication/replica-moves.js';
import { ClientQuotas } from '../quotas/client-quotas.js';
import { replicationThrottles } from '../quotas/replication-throttles.js';
import { type AdvertisedListener, BrokerLifecycle, type BrokerStatus } from './broker-lifecycle.js';
import { type BrokerServices, brokerServices } from './broker-services.js';
import { ControllerRegistration } from './controller-registration.js';
import { formattedClusterId } from './format.js';
import { nodeChecks } from './node-checks.js';
import { NodeHealth } from './node-health.js';
import { NodeListeners } from './node-listeners.js';
import type { NodeSecurity } from './node-security.js';
import { nodeSettings } from './node-settings.js';
import {
  connectTimeouts,
  controllerListener,
  controllerLogin,
  controllerSettings,
  logManagerSettings,
  quorumOptions,
  quorumPeersOptions,
  replicaManagerOptions,
  shareCoordinatorOptions,
} from './part-options.js';
import { StartCancelledError, StartError } from './start-error.js';

const NO_EPOCH = -1;

export interface RunningNode extends AsyncDisposable {
  readonly nodeId: number;
  readonly clusterId: string;
  /** The addresses for clients, with the actual ports. Empty if the node is only a controller. */
  readonly listeners: readonly AdvertisedListener[];
  /** The addresses of its controller for other nodes. Empty if the node is only a broker. */
  readonly controllerListeners: readonly AdvertisedListener[];
  /** The port of `metrics.port`; null without it. */
  readonly metricsPort: number | null;
  /** The parts of the node, for tests and tools. */
  readonly node: BrokerServices;
  /** Null if the node is only a broker. */
  readonly activeController: ActiveController | null;
  /** Resolves with the reason if the node has stopped by itself, because all log directories failed or the one with the metadata log. */
  readonly failed: Promise<Error>;
  /** Hands over leaderships, closes connections, flushes logs, writes the clean-shutdown marker, and unlocks the directories. */
  stop(): Promise<void>;
  /** Stops without handing over leaderships, for a node that the others already consider dead. */
  abandon(): Promise<void>;
}

export interface StartNodeOptions {
  /**
   * `true` loads every handler before the first request, which the simulation requires. `'soon'` loads them after the start, so
   * that a running broker does not read source files that an update has replaced.
   */
  preloadHandlers?: boolean | 'soon';
  /** Checks records against their schemas, for topics that require it. */
  recordValidator?: RecordValidator;
  /** The files of the remote store `file-system`, which all brokers share. Default: those of the platform. */
  remoteFiles?: Files;
  /** Whether the caller serves the metrics of the platform. Clients then can push theirs (KIP-714), also without `metrics.port`. */
  servesMetrics?: boolean;
  /** Ends the start with a StartCancelledError if the broker still waits for its cluster, which may never have a quorum. */
  signal?: AbortSignal;
  /** Called when the ports are bound, before the node joins its cluster. */
  onListening?: (listeners: { readonly controllers: readonly AdvertisedListener[] }) => void;
}

/**
 * Starts a node. Resolves for a broker when the controller has unfenced it, and for a controller when it has joined the quorum.
 * @throws StartError, StartCancelledError, StorageError, NetworkError
 */
export async function startNode(platform: Platform, config: BrokerConfig, options: StartNodeOptions = {}): Promise<RunningNode> {
  const clusterId = formattedClusterId(platform, config);
  if (clusterId === null) throw new StartError(unformattedMessage(config));
  // Loading the compressor takes a fifth of the start. If only topics need it, `MetadataPublisher` loads it.
  if (options.preloadHandlers === true || compressesWithZstd(config)) await ensureCodec(ZSTD);
  const starting = new NodeAssembly(platform, config, clusterId, options);
  try {
    return await starting.start();
  } catch (error) {
    await starting.stop(error instanceof StartCancelledError);
    throw error;
  }
}

function compressesWithZstd(config: BrokerConfig): boolean {
  const codecs = ['offsets.topic.compression.codec', 'share.coordinator.state.topic.compression.codec'];
  return config.string('compression.type') === 'zstd' || codecs.some((name) => config.int(name) === ZSTD);
}

function unformattedMessage(config: BrokerConfig): string {
  // A controller that is formatted with --standalone for a cluster that exists would begin a second quorum with the same cluster ID.
  const isDynamic = config.isController && config.voters.length === 0;
  return (
    `No readable meta.properties in ${config.metadataLogDir}: the directory is not formatted. Format it with ` +
    `'millrace storage format -t CLUSTER_ID -c server.properties${isDynamic ? ' --no-initial-controllers' : ''}', where CLUSTER_ID is the ID ` +
    `of the cluster that this node joins. For a new cluster, 'millrace storage random-uuid' gives the ID` +
    `${isDynamic ? ', and its first controller needs --standalone instead' : ''}.`
  );
}

/** As the leader of such a topic, this broker would report its first local offset as the start, and the remote records would be deleted. */
function refuseTieredTopics(image: MetadataImage): void {
  for (const { name } of image.topics.byId.values()) {
    if (image.configValues(ConfigResourceType.TOPIC, name).get('remote.storage.enable')?.trim().toLowerCase() !== 'true') continue;
    throw new StartError(
      `Topic ${name} has remote.storage.enable=true, but remote.log.storage.system.enable is false. Turn tiered storage off for all topics first.`,
    );
  }
}

/** The parts of a broker. */
interface BrokerParts {
  readonly groups: GroupCoordinators;
  readonly transactions: TransactionCoordinators;
  readonly shareStates: ShareCoordinators;
  readonly shareGroups: ShareGroups;
  readonly replicas: ReplicaManager;
  readonly publisher: MetadataPublisher;
  readonly lifecycle: BrokerLifecycle;
}

/** Kafka's numbers. */
const BrokerState = { STARTING: 1, RUNNING: 3, PENDING_CONTROLLED_SHUTDOWN: 6 } as const;

class NodeAssembly {
  readonly #platform: Platform;
  readonly #config: BrokerConfig;
  readonly #clusterId: string;
  readonly #options: StartNodeOptions;
  readonly #health: NodeHealth;
  readonly #dynamicConfig: DynamicConfig;
  readonly #logLevels: LogLevels;
  readonly #repeats: RepeatedLines;
  readonly #audit: AuditFile | null;
  readonly #changes: ChangeLog;
  /** False while the start replays what happened earlier. */
  #isCaughtUp = false;
  #logs: LogManager | null = null;
  #metadataLog: Log | null = null;
  #quorum: MetadataQuorum | null = null;
  #controller: ActiveController | null = null;
  #channel: ControllerChannel | null = null;
  #registration: ControllerRegistration | null = null;
  #controllerMetrics: ControllerMetrics | null = null;
  #broker: BrokerParts | null = null;
  #listeners: NodeListeners | null = null;
  #peers: BrokerPeers | null = null;
  /** Null if no listener uses TLS. */
  #security: NodeSecurity | null = null;
  #remoteLogs: RemoteLogManager | null = null;
  #metrics: { readonly port: number; close(): Promise<void> } | null = null;
  #isReady = false;
  readonly #authorizer: NodeAuthorizer | null;
  #stopping = false;

  constructor(platform: Platform, config: BrokerConfig, clusterId: string, options: StartNodeOptions) {
    this.#logLevels = new LogLevels(platform.logger);
    this.#repeats = new RepeatedLines(platform.timers);
    const logger = this.#repeats.logger(this.#logLevels.logger(ROOT_LOGGER));
    this.#platform = { ...platform, logger };
    this.#config = config;
    this.#clusterId = clusterId;
    this.#options = options;
    this.#health = new NodeHealth(logger, config.metadataLogDir);
    this.#dynamicConfig = new DynamicConfig(config, logger);
    this.#authorizer = nodeAuthorizer(config, this.#repeats.logger(this.#logLevels.logger(AUTHORIZER_LOGGER)));
    const auditPath = config.stringOrNull('millrace.audit.log.file');
    this.#audit = auditPath ? new AuditFile(this.#platform, config, auditPath) : null;
    const nowMs = (): number => platform.clock.monotonic();
    this.#changes = new ChangeLog(this.#logLevels.logger(ROOT_LOGGER), this.#audit?.logger ?? null, this.#repeats, nowMs);
    if (this.#authorizer !== null && this.#audit !== null) this.#authorizer.onDenied = (fields) => this.#changes.refused('access', fields);
  }

  /** @throws also if the node's disk fails during the start. Otherwise the start would wait for the metadata log for ever. */
  start(): Promise<RunningNode> {
    const failed = this.#health.failed.then((reason) => {
      throw new StartError(reason.message);
    });
    const started = Promise.race([this.#start(), failed]);
    if (!this.#config.isGiven('server.max.startup.time.ms')) return started;
    const limitMs = this.#config.long('server.max.startup.time.ms');
    const giveUp = (): void => this.#health.giveUp(`the node did not start within server.max.startup.time.ms=${limitMs}`);
    const timer = this.#platform.timers.schedule(limitMs, giveUp, { keepAlive: false });
    return started.finally(() => timer.cancel());
  }

  async #start(): Promise<RunningNode> {
    const config = this.#config;
    // Loaded only if it is needed. Wrong stores stop the start before it touches the data.
    if (tlsListeners(config).length > 0) {
      const { NodeSecurity: Security } = await import('./node-security.js');
      this.#security = new Security(this.#platform, () => this.#dynamicConfig.broker);
    }
    if (config.isBroker && config.boolean('remote.log.storage.system.enable')) {
      const { openRemoteLogs } = await import('../tiered-storage/remote-log-manager.js');
      this.#remoteLogs = await openRemoteLogs(this.#platform, config, this.#options.remoteFiles ?? this.#platform.files);
    }
    const toControllers = this.#connectingTo(controllerListener(config));
    const logs = (this.#logs = await this.#openLogs());
    this.#health.watch(logs);
    const peers = new QuorumPeers(toControllers, quorumPeersOptions(config));
    const quorum = (this.#quorum = await this.#openQuorum(logs, peers));
    if (config.isController) {
      const configs = configKnowledge(() => this.#dynamicConfig.broker);
      const options = { ...controllerSettings(config), clusterId: this.#clusterId, configs, features: supportedFeatures };
      this.#controller = new ActiveController(this.#platform, quorum, options);
    }
    const windows = (prefix: string) => ({ count: config.int(`${prefix}.num`), ms: config.int(`${prefix}.size.seconds`) * 1000 });
    const quotaOptions = { windows: windows('quota.window'), mutationWindows: windows('controller.quota.window') };
    const clientQuotas = new ClientQuotas(this.#platform, quotaOptions, () => quorum.image);
    const channel = (this.#channel = new ControllerChannel(
      toControllers,
      quorum,
      peers,
      this.#controller,
      this.#dynamicConfig,
      clientQuotas,
      {
        nodeId: config.nodeId,
        requestTimeoutMs: config.int('request.timeout.ms'),
        socketTimeoutMs: config.int('controller.socket.timeout.ms'),
        connectTimeouts: connectTimeouts(config, config.int('request.timeout.ms')),
        retryBackoffMs: 50,
        deleteTopicEnabled: config.boolean('delete.topic.enable'),
        hasAuthorizer: this.#authorizer !== null,
        sasl: controllerLogin(config),
      },
    ));
    const services = this.#services(logs, quorum, channel, clientQuotas);
    this.#remoteLogs?.attach(services);
    const { isBroker, isController } = config;
    registerNodeGauges(services, { isBroker, isController, state: () => this.#state });
    const listeners = (this.#listeners = new NodeListeners(this.#platform, config, services, this.#security));
    await listeners.open();
    await this.#serveMetrics(services);
    if (this.#options.preloadHandlers === true) await listeners.preload();
    const controllers = config.isController ? listeners.advertisedControllers() : [];
    peers.setOwnEndpoints(controllers);
    this.#options.onListening?.({ controllers });
    const early = this.#authorizer === null ? null : config.listOrNull('early.start.listeners');
    if (config.isController) listeners.begin('controller', early);
    await quorum.start();
    const { image } = quorum;
    this.#authorizer?.load(image.acls);
    const authorize = (): void => {
      this.#authorizer?.ready();
      if (early !== null) listeners.begin('controller');
    };
    // It fails only if the node stops first.
    if (this.#authorizer !== null) quorum.caughtUp().then(authorize, () => {});
    quorum.caughtUp().then(
      () => (this.#isCaughtUp = true),
      () => {},
    );
    if (config.isController) {
      this.#registration = new ControllerRegistration(this.#platform, channel, config.nodeId, controllers, quorum.image);
      // Elections in the log before this start do not count.
      this.#controllerMetrics = new ControllerMetrics(services, this.#controller!);
    }
    if (this.#broker !== null) await Promise.race([this.#joinAsBroker(this.#broker, logs, quorum, listeners), this.#cancelled()]);
    if (this.#options.preloadHandlers === 'soon') this.#preloadSoon(listeners);
    // Only from here on does the metadata log wait for room. A start fails instead, and says why.
    const { metadataLogDir } = config;
    const shared = logs.directories.find(({ path }) => path === metadataLogDir)?.space;
    this.#metadataLog!.space = shared ?? new DiskSpace(this.#platform, metadataLogDir);
    this.#isReady = true;
    let stopping: Promise<void> | null = null;
    const stop = (): Promise<void> => (stopping ??= this.stop(true));
    const abandon = (): Promise<void> => (stopping ??= this.stop(false));
    return {
      nodeId: config.nodeId,
      clusterId: this.#clusterId,
      listeners: config.isBroker ? listeners.advertised() : [],
      controllerListeners: controllers,
      metricsPort: this.#metrics?.port ?? null,
      node: services,
      activeController: this.#controller,
      failed: this.#health.failed.then(async (reason) => {
        await stop();
        return reason;
      }),
      stop,
      [Symbol.asyncDispose]: stop,
      abandon,
    };
  }

  async #joinAsBroker({ publisher, lifecycle }: BrokerParts, logs: LogManager, quorum: MetadataQuorum, listeners: NodeListeners) {
    await quorum.caughtUp();
    this.#controller?.endSession(this.#config.nodeId);
    await lifecycle.register({
      listeners: listeners.advertised(),
      directories: logs.directories.flatMap(({ directoryId, error }) => (error === null ? (directoryId ?? []) : [])),
      previousEpoch: logs.cleanShutdownBrokerEpoch ?? NO_EPOCH,
    });
    // Earlier metadata may name this node as the leader of partitions that its former process led.
    await quorum.applied(lifecycle.epoch);
    // A cancelled start stops the parts below while this method still waits.
    if (this.#stopping) return;
    if (this.#remoteLogs === null) refuseTieredTopics(quorum.image);
    this.#dynamicConfig.onUpdated = () => listeners.update(() => lifecycle.advertise(listeners.advertised(), quorum.image));
    await publisher.start(quorum.image);
    await lifecycle.unfence();
    // The controller has now made this broker the leader of partitions. Clients must not find it before it leads them.
    await publisher.whenIdle();
    if (!this.#stopping) listeners.begin('broker');
    this.#remoteLogs?.start();
  }

  /** Rejects when the caller cancels the start. */
  #cancelled(): Promise<never> {
    const { signal } = this.#options;
    return new Promise((_resolve, reject) => {
      const cancel = (): void => reject(new StartCancelledError());
      if (signal?.aborted === true) cancel();
      else signal?.addEventListener('abort', cancel, { once: true });
    });
  }

  /**
   * Stops the parts that were started.
   * @param isOrderly false after a failed start. The clean-shutdown marker then has the broker epoch of the previous one.
   */
  async stop(isOrderly: boolean): Promise<void> {
    const wasRunning = this.#isReady;
    if (wasRunning) this.#platform.logger.info('shutting down', { nodeId: this.#config.nodeId });
    this.#stopping = true;
    this.#security?.close();
    this.#isReady = false;
    this.#registration?.stop();
    const broker = this.#broker;
    const hasRegistered = (broker?.lifecycle.epoch ?? NO_EPOCH) >= 0;
    await broker?.lifecycle.stop(isOrderly && this.#config.boolean('controlled.shutdown.enable'));
    this.#remoteLogs?.close();
    await this.#listeners?.close();
    broker?.groups.close();
    broker?.transactions.close();
    broker?.shareStates.close();
    broker?.shareGroups.close();
    this.#peers?.close();
    broker?.replicas.close();
    await broker?.publisher.stop();
    this.#controller?.deactivate();
    this.#channel?.close();
    this.#metadataLog?.space?.close();
    // Close the metadata log first: if that fails, its directory must not get a clean-shutdown marker.
    const isClosed = await this.#quorum?.stop().then(
      () => true,
      (error: unknown) => {
        this.#platform.logger.error('cannot close the metadata log', { error: String(error) });
        return false;
      },
    );
    const epoch = hasRegistered ? broker!.lifecycle.epoch : (this.#logs?.cleanShutdownBrokerEpoch ?? NO_EPOCH);
    // The marker also covers the metadata log, which may not have been recovered yet.
    await this.#logs?.shutdown(epoch, isOrderly || isClosed === true);
    await this.#metrics?.close();
    this.#repeats.close();
    this.#audit?.close();
    if (wasRunning) this.#platform.logger.info('stopped', { nodeId: this.#config.nodeId });
  }

  get #state(): number {
    if (this.#stopping) return BrokerState.PENDING_CONTROLLED_SHUTDOWN;
    return this.#isReady ? BrokerState.RUNNING : BrokerState.STARTING;
  }

  async #serveMetrics(services: BrokerServices): Promise<void> {
    const port = this.#config.intOrNull('metrics.port');
    if (port === null) return;
    const { serveMetrics } = await import('@millrace/metrics');
    const checks = nodeChecks(services, () => this.#isReady);
    const options = { setting: 'metrics.port', host: this.#config.string('metrics.host'), port, checks };
    this.#metrics = await serveMetrics(this.#platform, options);
    this.#platform.logger.info('serving metrics', { host: options.host, port: this.#metrics.port });
  }

  #preloadSoon(listeners: NodeListeners): void {
    listeners.preload().catch((error: unknown) => {
      this.#platform.logger.warn('cannot load the request handlers', { error: String(error) });
    });
  }

  /** The platform for connections to a listener of other nodes. */
  #connectingTo(listenerName: string): Platform {
    return this.#security?.connectingTo(listenerName) ?? this.#platform;
  }

  #openLogs(): Promise<LogManager> {
    const config = this.#config;
    return LogManager.open({
      platform: this.#remoteLogs === null ? this.#platform : { ...this.#platform, remoteReads: this.#remoteLogs.reads },
      directories: config.logDirs,
      nodeId: config.nodeId,
      clusterId: this.#clusterId,
      configOf: () => loadedLogConfig(config),
      settings: logManagerSettings(config),
    });
  }

  async #openQuorum(logs: LogManager, peers: QuorumPeers): Promise<MetadataQuorum> {
    const platform = this.#platform;
    const config = this.#config;
    const directory = logs.directories.find((candidate) => candidate.path === config.metadataLogDir);
    const log = (this.#metadataLog = await openMetadataLog(platform, config, directory?.wasClosed ?? false));
    log.onFailed = (_log, error) => void directory?.fail(error);
    const store = new MetadataStore(platform.files, config.metadataLogDir, `${config.metadataLogDir}/${CLUSTER_METADATA_TOPIC}-0`);
    const options = {
      ...quorumOptions(config),
      clusterId: this.#clusterId,
      directoryId: readMetaProperties(platform.files, config.metadataLogDir)?.directoryId ?? ZERO_UUID,
    };
    return new MetadataQuorum(platform, log, store, peers, options, this.#quorumListener());
  }

  #quorumListener(): QuorumListener {
    return {
      publish: (update) => this.#publish(update),
      leading: (epoch) => {
        void this.#controller?.activate(epoch);
        this.#channel?.controllerChanged();
      },
      resigned: () => this.#controller?.deactivate(),
      committed: (highWatermark, publishing) => this.#controller?.committed(highWatermark, publishing),
      leaderChanged: () => this.#channel?.controllerChanged(),
      failed: (what, error) => {
        if (!this.#stopping) this.#health.giveUp(`${what}: ${error instanceof Error ? error.message : String(error)}`);
      },
    };
  }

  #publish(update: MetadataUpdate): Promise<void> | null {
    if (this.#isCaughtUp) logEvents(this.#platform.logger, metadataEvents(update));
    this.#authorizer?.publish(update);
    this.#registration?.update(update.image);
    this.#controllerMetrics?.update(update);
    this.#broker?.lifecycle.refresh(update.image);
    if (this.#broker !== null) return this.#broker.publisher.publish(update);
    if (update.changes.configs.some(({ type }) => type === ConfigResourceType.BROKER)) this.#dynamicConfig.update(update.image);
    return null;
  }

  #services(logs: LogManager, quorum: MetadataQuorum, channel: ControllerChannel, clientQuotas: ClientQuotas): BrokerServices {
    const platform = this.#platform;
    const config = this.#config;
    const settings = nodeSettings(config, () => this.#dynamicConfig.broker);
    const partitions = new Partitions();
    const groupSettings = new GroupSettings(
      () => quorum.image,
      () => this.#dynamicConfig.broker,
    );
    const groups = new GroupCoordinators(platform, {
      environment: {
        ...settings.group,
        topics: () => groupTopics(quorum.image),
        settingsOf: (groupId) => groupSettings.of(groupId),
      },
      commitTimeoutMs: config.int('offsets.commit.timeout.ms'),
      codec: config.int('offsets.topic.compression.codec'),
      expiryIntervalMs: settings.offsetsRetentionCheckIntervalMs,
      partitionsWhenNew: settings.offsetsTopic.partitions,
    });
    const lifecycle = new BrokerLifecycle(platform, config, channel, this.#clusterId, () => this.#brokerStatus(logs, quorum));
    this.#health.onDirectoryFailed = () => lifecycle.beatSoon();
    lifecycle.onDirectoryUnreported = (reason) => this.#health.giveUp(reason);
    const throttles = replicationThrottles(config, () => quorum.image);
    const moves = new ReplicaMoves(platform, {
      logs,
      quota: throttles.alterLogDirs,
      copiesAtOnce: config.intOrNull('num.replica.alter.log.dirs.threads') ?? logs.directories.length,
      backoffMs: config.int('replica.fetch.backoff.ms'),
    });
    const replication = { throttles, moves, metrics: new ReplicationMetrics(platform.metrics) };
    const producerIds = new ProducerIds(platform.timers, channel, config.nodeId, () => lifecycle.epoch);
    const transactions = new TransactionCoordinators(platform, {
      config: settings.transaction,
      partitionsWhenNew: settings.transactionsTopic.partitions,
      commitTimeoutMs: settings.requestTimeoutMs,
      transactionVersion: () => quorum.image.features.get('transaction.version') ?? 0,
      takeProducerId: () => producerIds.take(),
      writeMarker: (marker, report) => writeMarkerToLeaders(services, marker, report),
    });
    const shareStates = new ShareCoordinators(platform, {
      ...shareCoordinatorOptions(config),
      partitionExists: (topicId, partition) => quorum.image.partition(topicId, partition) !== undefined,
    });
    const peerOptions = {
      nodeId: config.nodeId,
      listenerName: config.interBrokerListenerName,
      requestTimeoutMs: settings.requestTimeoutMs,
      connectTimeouts: connectTimeouts(config, settings.requestTimeoutMs),
      sasl: interNodeLogin(config, config.interBrokerListenerName),
    };
    const peers = (this.#peers = new BrokerPeers(this.#connectingTo(config.interBrokerListenerName), peerOptions, () => quorum.image));
    const shareGroups = new ShareGroups(
      config.int('group.share.max.share.sessions'),
      groupSettings,
      () => (quorum.image.features.get('share.version') ?? 0) >= 2,
    );
    const coordinators = { groups, transactions, shareStates, shareGroups };
    if (config.isBroker) this.#broker = this.#brokerParts(logs, quorum, channel, partitions, coordinators, lifecycle, replication);
    else for (const unused of [groups, shareStates]) unused.close();
    const servesMetrics = this.#options.servesMetrics === true || config.intOrNull('metrics.port') !== null;
    const services: BrokerServices = brokerServices({
      platform,
      nodeId: config.nodeId,
      clusterId: this.#clusterId,
      settings,
      logs,
      partitions,
      moves,
      remoteLogs: this.#remoteLogs,
      quorum,
      controller: channel,
      peers,
      ...coordinators,
      streamsTopics: new StreamsTopics(),
      verifications: new Verifications(platform.metrics),
      producerIds,
      fetchSessions: new FetchSessionCache(config.int('max.incremental.fetch.session.cache.slots'), platform.random),
      dynamicConfig: this.#dynamicConfig,
      logLevels: this.#logLevels,
      changes: this.#changes,
      recordValidator: this.#options.recordValidator ?? null,
      trafficMetrics: new TrafficMetrics(platform.metrics),
      replicationMetrics: replication.metrics,
      shareMetrics: new ShareMetrics(platform.metrics),
      delayed: new DelayedOperations(platform.metrics),
      telemetry: servesMetrics ? new ClientTelemetry(platform, () => quorum.image, config.int('telemetry.max.bytes')) : null,
      throttles: replication.throttles,
      clientQuotas,
      authorizer: this.#authorizer,
      requestMetrics: new RequestMetrics(platform.metrics, platform.clock),
      replicaSelector: replicaSelector(config, () => quorum.image, platform.logger),
    });
    return services;
  }

  #brokerStatus(logs: LogManager, { image }: MetadataQuorum): BrokerStatus {
    const idsOf = (directories: readonly LogDirectory[]): string[] => directories.flatMap(({ directoryId }) => directoryId ?? []);
    const cordoned = this.#dynamicConfig.cordonedDirectories(logs.directories.map(({ path }) => path));
    return {
      metadataOffset: image.offset,
      offlineDirectories: idsOf(logs.directories.filter(({ error }) => error !== null)),
      cordonedDirectories: supportsCordonedLogDirs(image.metadataVersion)
        ? idsOf(logs.directories.filter(({ path }) => cordoned.has(path)))
        : null,
    };
  }

  #brokerParts(
    logs: LogManager,
    quorum: MetadataQuorum,
    channel: ControllerChannel,
    partitions: Partitions,
    coordinators: Pick<BrokerParts, 'groups' | 'transactions' | 'shareStates' | 'shareGroups'>,
    lifecycle: BrokerLifecycle,
    replication: Pick<ReplicaCluster, 'metrics' | 'moves' | 'throttles'>,
  ): BrokerParts {
    const config = this.#config;
    const replicas = new ReplicaManager(this.#connectingTo(config.interBrokerListenerName), partitions, replicaManagerOptions(config), {
      get image() {
        return quorum.image;
      },
      get brokerEpoch() {
        return lifecycle.epoch;
      },
      alterPartition: (request) => channel.send(alterPartition, request),
      assignDirectories: (request) => channel.send(assignReplicasToDirs, request),
      directoryOf: (log) => logs.directoryOf(log)?.directoryId ?? null,
      skipTiered: this.#remoteLogs?.skipTiered,
      ...replication,
    });
    const publisher = new MetadataPublisher({
      nodeId: config.nodeId,
      logs,
      replicas,
      ...coordinators,
      moves: replication.moves,
      dynamicConfig: this.#dynamicConfig,
      platform: this.#platform,
    });
    return { ...coordinators, replicas, publisher, lifecycle };
  }
}
