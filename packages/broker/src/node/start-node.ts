/**
 * Puts a node together from the shared parts and those of its roles. Every node follows the metadata quorum. A controller also votes in it
 * and can lead it, a broker has partitions, and a combined node is both.
 */
import type { BrokerConfig } from '@millrace/config';
import { machinesByBroker } from '@millrace/metadata';
import type { Files, Platform } from '@millrace/platform';
import { ensureCodec, ZSTD } from '@millrace/protocol/internal';
import { DiskSpace } from '@millrace/storage';
import { CONTROLLER_LOGGER, STATE_CHANGE_LOGGER } from '../dynamic-config/log-levels.js';
import { logEvents } from '../events/log-event.js';
import { metadataEvents } from '../events/metadata-events.js';
import { ActiveController } from '../metadata/active-controller.js';
import { brokerMeters, brokerParts, joinAsBroker, openTieredStorage } from './broker-parts.js';
import { controllerParts } from './controller-parts.js';
import { nodeBase, type NodeBase } from './node-base.js';
import { watchHeap } from '../metrics/heap-watch.js';
import { heapContents, registerNodeGauges } from './node-gauges.js';
import type { RecordValidator } from '../record-validation/record-validator.js';
import type { AdvertisedListener } from './broker-lifecycle.js';
import type { NodeServices } from '../apis/services.js';
import { directoriesOf, formattedClusterId } from './format.js';
import { LoginCheck } from './login-check.js';
import { nodeChecks } from './node-checks.js';
import { NodeListeners } from './node-listeners.js';
import type { NodeSecurity } from './node-security.js';
import { RaisedMinIsr } from './raised-min-isr.js';
import { StartCancelledError, StartError } from '../start-error.js';
import { nodeServices, openSecurity, sharedParts, type SharedParts } from './shared-parts.js';

/** Kafka's numbers. */
const BrokerState = { STARTING: 1, RUNNING: 3, PENDING_CONTROLLED_SHUTDOWN: 6 } as const;

export interface RunningNode extends AsyncDisposable {
  readonly nodeId: number;
  readonly clusterId: string;
  /** The addresses for clients, with the actual ports. Empty if the node is only a controller. */
  readonly listeners: readonly AdvertisedListener[];
  /** The addresses of its controller for other nodes. Empty if the node is only a broker. */
  readonly controllerListeners: readonly AdvertisedListener[];
  /** The port of `metrics.port`; null without it. */
  readonly metricsPort: number | null;
  /** The parts of the node, for tests and tools. Those of a broker are `BrokerServices`. */
  readonly node: NodeServices;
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
  const base = nodeBase(platform, config, clusterId);
  try {
    return await unlessFailed(base, assemble(base, options));
  } catch (error) {
    await base.stops.run(error instanceof StartCancelledError);
    throw error;
  }
}

async function assemble(base: NodeBase, options: StartNodeOptions): Promise<RunningNode> {
  const { platform, config, stops } = base;
  // Wrong stores stop the start before it touches the data.
  const security = await openSecurity(base);
  denyOthers(base);
  const remoteLogs = await openTieredStorage(base, options.remoteFiles ?? platform.files);
  const shared = await sharedParts(base, security, remoteLogs);
  const ofController = { ...platform, logger: base.loggerOf(CONTROLLER_LOGGER) };
  const controller = config.isController ? controllerParts({ ...shared, platform: ofController }, security) : null;
  const activeController = controller?.active ?? null;
  const logins = loginCheck(shared, security);
  const common = nodeServices(
    shared,
    activeController,
    logins,
    options.servesMetrics === true || config.intOrNull('metrics.port') !== null,
  );
  const recordValidator = options.recordValidator ?? null;
  const broker = config.isBroker ? brokerParts(shared, common, security, { remoteLogs, recordValidator }) : null;
  const node = broker?.services ?? common;
  if (broker === null) brokerMeters(platform.metrics);

  let reached: number = BrokerState.STARTING;
  const state = (): number => (stops.hasBegun ? BrokerState.PENDING_CONTROLLED_SHUTDOWN : reached);
  registerNodeGauges(node, broker?.services ?? null, state);
  const processes = (): number => machinesByBroker(node.image.brokers.values()).get(config.nodeId)?.brokerIds.length ?? 1;
  const heapWatch = platform.heap ? watchHeap(platform, platform.heap, () => heapContents(broker?.services ?? null), processes) : null;
  stops.set('heapWatch', () => heapWatch?.cancel());
  const listeners = new NodeListeners(platform, config, node, security);
  stops.set('listeners', () => listeners.close());
  await listeners.open();
  const metricsPort = await openMetricsPort(base, node, () => state() === BrokerState.RUNNING);
  if (options.preloadHandlers === true) await listeners.preload();
  const controllers = config.isController ? listeners.advertisedControllers() : [];
  shared.quorumPeers.setOwnEndpoints(controllers);
  options.onListening?.({ controllers });

  const early = base.authorizer === null ? null : config.listOrNull('early.start.listeners');
  if (config.isController) listeners.begin('controller', early);
  const isNewNode = shared.metadataLog.logEndOffset === 0;
  await shared.quorum.start();
  base.authorizer?.load(node.image.acls);
  // It fails only if the node stops first.
  shared.quorum.caughtUp().then(
    () => onCaughtUp(shared, early === null ? null : listeners),
    () => {},
  );
  controller?.join(node, controllers);
  if (broker !== null) await Promise.race([joinAsBroker(shared, broker, listeners, activeController), cancelled(options.signal)]);
  if (options.preloadHandlers === 'soon')
    listeners.preload().catch((error: unknown) => platform.logger.warn('cannot load the request handlers', { error: String(error) }));
  // Only from here on does the metadata log wait for room. A start fails instead, and says why.
  const space = shared.logs.directories.find(({ path }) => path === config.metadataLogDir)?.space;
  shared.metadataLog.space = space ?? new DiskSpace(platform, config.metadataLogDir);
  reached = BrokerState.RUNNING;
  logins.start();
  const raisedMinIsr = new RaisedMinIsr(node, config, isNewNode);
  stops.set('raisedMinIsr', () => raisedMinIsr.stop());
  shared.quorum.caughtUp().then(
    () => raisedMinIsr.start(),
    () => {},
  );
  return {
    nodeId: config.nodeId,
    clusterId: base.clusterId,
    listeners: config.isBroker ? listeners.advertised() : [],
    controllerListeners: controllers,
    metricsPort,
    node,
    activeController,
    ...waysToStop(base),
  };
}

/** An operator or another program may have created the directories. They hold the records, and the metadata log holds passwords. */
function denyOthers({ platform: { files, logger }, config }: NodeBase): void {
  for (const directory of directoriesOf(config)) {
    try {
      files.denyOthers?.(directory);
    } catch (error) {
      // Some file systems have no modes, and a failed disk must not stop a node that has others.
      logger.warn(`cannot remove the access of other users to ${directory}: ${(error as Error).message}`);
    }
  }
}

function loginCheck(shared: SharedParts, security: NodeSecurity | null): LoginCheck {
  const logins = new LoginCheck(shared, security);
  shared.stops.set('logins', () => logins.close());
  shared.subscribers.push({
    publish: (update) => {
      logins.publish(update);
      return null;
    },
  });
  return logins;
}

/**
 * The node has replayed what happened before its start: the ACLs are complete, and further changes are news.
 * @param waiting the listeners, if those outside early.start.listeners have waited for the ACLs
 */
function onCaughtUp({ loggerOf, authorizer, subscribers }: SharedParts, waiting: NodeListeners | null): void {
  authorizer?.ready();
  waiting?.begin('controller');
  const logger = loggerOf(STATE_CHANGE_LOGGER);
  subscribers.unshift({
    publish: (update) => {
      logEvents(logger, metadataEvents(update));
      return null;
    },
  });
}

/** @throws also if the node's disk fails during the start. Otherwise the start would wait for the metadata log for ever. */
function unlessFailed({ platform, config, health }: NodeBase, starting: Promise<RunningNode>): Promise<RunningNode> {
  const failed = health.failed.then((reason) => {
    throw new StartError(reason.message);
  });
  const started = Promise.race([starting, failed]);
  if (!config.isGiven('server.max.startup.time.ms')) return started;
  const limitMs = config.long('server.max.startup.time.ms');
  const giveUp = (): void => health.giveUp(`the node did not start within server.max.startup.time.ms=${limitMs}`);
  const timer = platform.timers.schedule(limitMs, giveUp, { keepAlive: false });
  return started.finally(() => timer.cancel());
}

/** Rejects when the caller cancels the start. */
function cancelled(signal: AbortSignal | undefined): Promise<never> {
  return new Promise((_resolve, reject) => {
    const cancel = (): void => reject(new StartCancelledError());
    if (signal?.aborted === true) cancel();
    else signal?.addEventListener('abort', cancel, { once: true });
  });
}

function waysToStop({ platform: { logger }, config: { nodeId }, health, stops }: NodeBase) {
  const run = async (isOrderly: boolean): Promise<void> => {
    logger.info('shutting down', { nodeId });
    await stops.run(isOrderly);
    logger.info('stopped', { nodeId });
  };
  let stopping: Promise<void> | null = null;
  const stop = (): Promise<void> => (stopping ??= run(true));
  const abandon = (): Promise<void> => (stopping ??= run(false));
  return { stop, abandon, [Symbol.asyncDispose]: stop, failed: health.failed.then((reason) => stop().then(() => reason)) };
}

async function openMetricsPort(
  { platform, config, stops }: NodeBase,
  node: NodeServices,
  isRunning: () => boolean,
): Promise<number | null> {
  const port = config.intOrNull('metrics.port');
  if (port === null) return null;
  const { serveMetrics } = await import('@millrace/metrics');
  const host = config.string('metrics.host');
  const server = await serveMetrics(platform, { setting: 'metrics.port', host, port, checks: nodeChecks(node, isRunning) });
  stops.set('metrics', () => server.close());
  platform.logger.info('serving metrics', { host, port: server.port });
  return server.port;
}

function compressesWithZstd(config: BrokerConfig): boolean {
  const codecs = ['offsets.topic.compression.codec', 'share.coordinator.state.topic.compression.codec'] as const;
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
