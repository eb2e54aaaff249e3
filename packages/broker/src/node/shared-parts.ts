/** The parts of every node: its log directories, its copy of the metadata log, and the way to the active controller. */
import { tlsListeners } from '@millrace/config';
import type { Platform } from '@millrace/platform';
import { ZERO_UUID } from '@millrace/protocol/internal';
import { type Log, LogManager, readMetaProperties } from '@millrace/storage';
import { allocateProducerIds } from '../apis/allocate-producer-ids.js';
import { alterPartition } from '../apis/alter-partition.js';
import { assignReplicasToDirs } from '../apis/assign-replicas-to-dirs.js';
import { brokerHeartbeat } from '../apis/broker-heartbeat.js';
import { brokerRegistration } from '../apis/broker-registration.js';
import { controllerRegistration } from '../apis/controller-registration.js';
import { createTopics } from '../apis/create-topics.js';
import { incrementalAlterConfigs } from '../apis/incremental-alter-configs.js';
import { type NodeLogins, type NodeServices, withImage } from '../apis/services.js';
import { loadedLogConfig } from '../dynamic-config/log-config.js';
import { nodeSettings } from '../dynamic-config/node-settings.js';
import { CLUSTER_METADATA_TOPIC } from '../internal-topics.js';
import type { ActiveController } from '../metadata/active-controller.js';
import { justFenced } from '../metadata/broker-peers.js';
import { ControllerChannel } from '../metadata/controller-channel.js';
import { RequestMetrics } from '../metrics/request-metrics.js';
import { Slowness } from '../metrics/slowness.js';
import { openMetadataLog } from '../quorum/metadata-log.js';
import { MetadataQuorum, type QuorumListener } from '../quorum/metadata-quorum.js';
import { MetadataStore } from '../quorum/metadata-store.js';
import { QuorumPeers } from '../quorum/quorum-peers.js';
import { ClientQuotas } from '../quotas/client-quotas.js';
import { Partitions } from '../replication/partitions.js';
import { ClientTelemetry } from '../telemetry/client-telemetry.js';
import type { RemoteLogManager } from '../tiered-storage/remote-log-manager.js';
import type { NodeBase } from './node-base.js';
import type { NodeSecurity } from './node-security.js';
import {
  connectTimeouts,
  controllerListener,
  controllerLogin,
  logManagerSettings,
  quorumOptions,
  quorumPeersOptions,
} from './part-options.js';

export const NO_EPOCH: number = -1;
/** What a node sends to the controller in its own name. These files are loaded at the start, because its own controller may decide. */
const ownRequests = [
  allocateProducerIds,
  alterPartition,
  assignReplicasToDirs,
  brokerHeartbeat,
  brokerRegistration,
  controllerRegistration,
  createTopics,
  incrementalAlterConfigs,
];

export interface SharedParts extends NodeBase {
  readonly logs: LogManager;
  readonly metadataLog: Log;
  readonly quorum: MetadataQuorum;
  readonly quorumPeers: QuorumPeers;
  /** The parts that follow the quorum, in the order in which they learn of a change. Only one may return a promise from `publish`. */
  readonly subscribers: Partial<Omit<QuorumListener, 'failed'>>[];
  /** The platform for connections to the controllers. */
  readonly toControllers: Platform;
}

/** Null if no listener uses TLS, whose code is then not loaded. */
export async function openSecurity({ platform, config, dynamicConfig, stops }: NodeBase): Promise<NodeSecurity | null> {
  if (tlsListeners(config).length === 0) return null;
  const { NodeSecurity: Security } = await import('./node-security.js');
  const security = new Security(platform, () => dynamicConfig.broker);
  stops.set('security', () => security.close());
  return security;
}

export async function sharedParts(
  base: NodeBase,
  security: NodeSecurity | null,
  remoteLogs: RemoteLogManager | null,
): Promise<SharedParts> {
  const { platform, config, clusterId, health, stops } = base;
  const toControllers = security?.connectingTo(controllerListener(config)) ?? platform;
  const metadataPath = `${config.metadataLogDir}/${CLUSTER_METADATA_TOPIC}-0`;
  const queues = [...config.logDirs, metadataPath].map((path) => platform.files.separateQueue?.(path, { isUrgent: path === metadataPath }));
  stops.set('fileQueues', () => queues.forEach((end) => end?.()));
  const loadedConfig = loadedLogConfig(config);
  const logs = await LogManager.open({
    platform: remoteLogs === null ? platform : { ...platform, remoteReads: remoteLogs.reads },
    directories: config.logDirs,
    nodeId: config.nodeId,
    clusterId,
    configOf: () => loadedConfig,
    settings: logManagerSettings(config, platform.heap),
  });
  // The marker also covers the metadata log, which may not have been recovered yet.
  stops.set('logs', ({ isOrderly, registration, isMetadataLogClosed = false }) =>
    logs.shutdown(registration?.epoch ?? logs.cleanShutdownBrokerEpoch ?? NO_EPOCH, isOrderly || isMetadataLogClosed),
  );
  health.watch(logs);
  const quorumPeers = new QuorumPeers(toControllers, quorumPeersOptions(config));
  const directory = logs.directories.find((candidate) => candidate.path === config.metadataLogDir);
  const wasClosed = directory?.wasClosed ?? false;
  // A refused log stays closed. Otherwise the next start could take its damage for a torn write.
  stops.set('quorum', (stop) => void (stop.isMetadataLogClosed = wasClosed));
  const store = new MetadataStore(platform.files, config.metadataLogDir, metadataPath);
  const { log, committed } = await openMetadataLog(platform, config, store, wasClosed);
  // After a failed read, nothing else would stop a leader that can append no more records.
  log.onFailed = (_log, error) => {
    if (directory !== undefined) directory.fail(error);
    else if (!stops.hasBegun) health.giveUp(`the metadata log has failed: ${error.message}`);
  };
  const options = {
    ...quorumOptions(config),
    committed,
    clusterId,
    directoryId: readMetaProperties(platform.files, config.metadataLogDir)?.directoryId ?? ZERO_UUID,
  };
  const subscribers: SharedParts['subscribers'] = [];
  const quorum = new MetadataQuorum(platform, log, store, quorumPeers, options, quorumListener(base, subscribers));
  stops.set('quorum', async (stop) => {
    log.space?.close();
    try {
      await quorum.stop();
      stop.isMetadataLogClosed = true;
    } catch (error) {
      platform.logger.error('cannot close the metadata log', { error: String(error) });
    }
  });
  return { ...base, logs, metadataLog: log, quorum, quorumPeers, subscribers, toControllers };
}

function quorumListener({ authorizer, health, stops }: NodeBase, subscribers: SharedParts['subscribers']): QuorumListener {
  return {
    publish: (update) => {
      authorizer?.publish(update);
      return subscribers.reduce<Promise<void> | null>((publishing, part) => part.publish?.(update) ?? publishing, null);
    },
    leading: (epoch) => subscribers.forEach((part) => part.leading?.(epoch)),
    resigned: () => subscribers.forEach((part) => part.resigned?.()),
    committed: (highWatermark, publishing) => subscribers.forEach((part) => part.committed?.(highWatermark, publishing)),
    leaderChanged: (leaderId) => subscribers.forEach((part) => part.leaderChanged?.(leaderId)),
    failed: (what, error) => {
      if (!stops.hasBegun) health.giveUp(`${what}: ${error instanceof Error ? error.message : String(error)}`);
    },
  };
}

/** @param local the controller of this node; null on a node that is only a broker */
export function nodeServices(
  shared: SharedParts,
  local: ActiveController | null,
  logins: NodeLogins,
  servesMetrics: boolean,
): NodeServices {
  const { platform, config, clusterId, logs, quorum, quorumPeers, toControllers, dynamicConfig, logLevels, changes, authorizer } = shared;
  const windows = (prefix: 'quota.window' | 'controller.quota.window') => ({
    count: config.int(`${prefix}.num`),
    ms: config.int(`${prefix}.size.seconds`) * 1000,
  });
  const quotaOptions = { windows: windows('quota.window'), mutationWindows: windows('controller.quota.window') };
  const clientQuotas = new ClientQuotas(platform, quotaOptions, () => quorum.image);
  const controller = new ControllerChannel(toControllers, quorum, quorumPeers, local, dynamicConfig, clientQuotas, {
    nodeId: config.nodeId,
    ownRequests: ownRequests.map(({ decision }) => decision),
    requestTimeoutMs: config.int('request.timeout.ms'),
    socketTimeoutMs: config.int('controller.socket.timeout.ms'),
    connectTimeouts: connectTimeouts(config, config.int('request.timeout.ms')),
    retryBackoffMs: 50,
    deleteTopicEnabled: config.boolean('delete.topic.enable'),
    hasAuthorizer: authorizer !== null,
    sasl: controllerLogin(config),
  });
  shared.subscribers.push({
    leading: () => controller.controllerChanged(),
    leaderChanged: () => controller.controllerChanged(),
    publish: (update) => {
      // A fenced broker may also be a controller, and return at another address. The active controller is evidently still there.
      for (const { id } of justFenced(update).filter((broker) => broker.id !== quorum.leaderId)) {
        controller.closeIdle(id);
        quorumPeers.closeIdle(id);
      }
      return null;
    },
  });
  shared.stops.set('controllerChannel', () => controller.close());
  const slowness = new Slowness(platform, quorum);
  slowness.start();
  shared.stops.set('slowness', () => slowness.close());
  return withImage({
    platform,
    nodeId: config.nodeId,
    clusterId,
    settings: nodeSettings(config, () => dynamicConfig.broker),
    logs,
    partitions: new Partitions(),
    quorum,
    quorumPeers,
    controller,
    dynamicConfig,
    logLevels,
    changes,
    clientQuotas,
    authorizer,
    logins,
    slowness,
    telemetry: servesMetrics ? new ClientTelemetry(platform, () => quorum.image, config.int('telemetry.max.bytes')) : null,
    requestMetrics: new RequestMetrics(platform.metrics, platform.clock),
  });
}
