/** The parts of a node with the role of a broker: its replicas, its coordinators, and its registration with the controller. */
import { type BrokerConfig, interNodeLogin } from '@millrace/config';
import { isActive } from '@millrace/controller';
import { ConfigResourceType, type MetadataImage, type MetadataUpdate, NO_LEADER, supportsCordonedLogDirs } from '@millrace/metadata';
import type { Files, Metrics, Platform } from '@millrace/platform';
import { alterPartitionApi } from '@millrace/protocol/messages/alter-partition';
import { assignReplicasToDirsApi } from '@millrace/protocol/messages/assign-replicas-to-dirs';
import type { LogDirectory } from '@millrace/storage';
import { type BrokerServices, type NodeServices, withImage } from '../apis/services.js';
import { GroupCoordinators } from '../coordinators/group-coordinators.js';
import { GroupSettings, groupTopics } from '../coordinators/group-environment.js';
import { ShareCoordinators } from '../coordinators/share-coordinators.js';
import { TransactionCoordinators, type TransactionCoordinatorsOptions } from '../coordinators/transaction-coordinators.js';
import { writeMarkerToLeaders } from '../coordinators/transaction-markers.js';
import { Verifications } from '../coordinators/transaction-partitions.js';
import { REPLICA_LOGGER } from '../dynamic-config/log-levels.js';
import type { ActiveController } from '../metadata/active-controller.js';
import { BrokerPeers, justFenced } from '../metadata/broker-peers.js';
import { BrokerStanding } from '../metadata/broker-standing.js';
import { EarlyFence } from '../metadata/early-fence.js';
import { HeartbeatConnections } from '../metadata/heartbeat-connections.js';
import { logEndsTags } from '../replication/log-ends-tag.js';
import { ProducerIds } from '../metadata/producer-ids.js';
import { StreamsTopics } from '../metadata/streams-topics.js';
import { DelayedOperations } from '../metrics/delayed-operations.js';
import { ReplicationMetrics } from '../metrics/replication-metrics.js';
import { ShareMetrics } from '../metrics/share-metrics.js';
import { TrafficMetrics } from '../metrics/traffic-metrics.js';
import { replicationThrottles } from '../quotas/replication-throttles.js';
import { FetchSessionCache } from '../replication/fetch-session-cache.js';
import { LeaderHandovers } from '../replication/leader-handovers.js';
import { type ReplicaCluster, ReplicaManager } from '../replication/replica-manager.js';
import { ReplicaMoves } from '../replication/replica-moves.js';
import { ReplicaRepairs } from '../replication/replica-repairs.js';
import { replicaSelector } from '../replication/replica-selector.js';
import { ShareGroups } from '../share-groups/share-groups.js';
import { StartError } from '../start-error.js';
import type * as TieredStorage from '../tiered-storage/remote-log-manager.js';
import { BrokerLifecycle, type BrokerStatus } from './broker-lifecycle.js';
import { keepRetention, retentionToKeep } from './kept-retention.js';
import { noteDisplacedLogs } from './lost-records.js';
import { MetadataPublisher } from './metadata-publisher.js';
import { confirmDirectories, refuseUnrelatedQuorum } from './missing-volumes.js';
import type { NodeBase } from './node-base.js';
import type { NodeListeners } from './node-listeners.js';
import type { NodeSecurity } from './node-security.js';
import {
  connectTimeouts,
  heartbeatConnectionsOptions,
  idleOffsetsMaxBytes,
  replicaManagerOptions,
  shareCoordinatorOptions,
} from './part-options.js';
import { NO_EPOCH, type SharedParts } from './shared-parts.js';

export interface BrokerParts {
  readonly services: BrokerServices;
  readonly lifecycle: BrokerLifecycle;
  readonly handovers: LeaderHandovers;
  readonly publisher: MetadataPublisher;
  readonly repairs: ReplicaRepairs;
  readonly security: NodeSecurity | null;
}

let tieredStorage: typeof TieredStorage | undefined;

/** A simulation calls this before it begins, because loading takes real time. */
export async function loadTieredStorage(): Promise<typeof TieredStorage> {
  return (tieredStorage ??= await import('../tiered-storage/remote-log-manager.js'));
}

/** Null without tiered storage, whose code is then not loaded. */
export async function openTieredStorage(
  { platform, config, stops }: NodeBase,
  files: Files,
): Promise<TieredStorage.RemoteLogManager | null> {
  if (!config.isBroker || !config.boolean('remote.log.storage.system.enable')) return null;
  const { openRemoteLogs } = await loadTieredStorage();
  const remoteLogs = await openRemoteLogs(platform, config, files);
  stops.set('remoteLogs', () => remoteLogs.close());
  return remoteLogs;
}

export function brokerParts(shared: SharedParts, node: NodeServices, security: NodeSecurity | null, optional: OptionalParts): BrokerParts {
  const { platform, config, clusterId, health, stops } = shared;
  const toBrokers = security?.connectingTo(config.interBrokerListenerName) ?? platform;
  const handovers = new LeaderHandovers(platform, node.partitions, config.int('broker.heartbeat.interval.ms'));
  const lifecycle: BrokerLifecycle = new BrokerLifecycle(
    platform,
    config,
    node.controller,
    clusterId,
    () => brokerStatus(services),
    handovers,
  );
  health.onDirectoryFailed = () => lifecycle.beatSoon();
  lifecycle.onResponse = (response) => node.logins.checkIfAsked(response, () => lifecycle.beatSoon());
  lifecycle.onDirectoryUnreported = (reason) => health.giveUp(reason);
  const services = brokerServices(node, config, toBrokers, lifecycle, optional);
  const repairs = new ReplicaRepairs(services);
  const ofReplicas = { ...toBrokers, logger: shared.loggerOf(REPLICA_LOGGER) };
  const earlyFence: EarlyFence = new EarlyFence(platform, config.int('broker.session.timeout.ms'), {
    isAtRisk: () => connections?.isAtRisk === true,
    async confirm() {
      // The heartbeat itself may have ended a fence, which this broker must apply first.
      if ((await lifecycle.beatAgain())?.isFenced !== false || !(await standing.catchUp())) return false;
      await publisher.whenIdle();
      return true;
    },
    release: () => replicas.brokersChanged(),
  });
  const cluster = replicaCluster(services, lifecycle, repairs, earlyFence);
  const replicas = new ReplicaManager(ofReplicas, node.partitions, replicaManagerOptions(config), cluster);
  const { nodeId, logs, dynamicConfig, moves, peers, groups, transactions, shareStates, shareGroups, standing } = services;
  const publisher = new MetadataPublisher({ platform, nodeId, logs, dynamicConfig, replicas, moves, groups, transactions, shareStates });
  lifecycle.onBeat = (response) => standing.noteHeartbeat(response);
  const connections = heartbeatConnections(shared);
  if (connections !== null) connections.watcher = earlyFence;
  lifecycle.onRegistered = () => connections?.update(lifecycle.epoch);
  shared.subscribers.push({
    publish: (update) => {
      lifecycle.refresh(update.image);
      connections?.update(lifecycle.epoch);
      for (const broker of justFenced(update)) {
        peers.leaveFenced(broker);
        replicas.leaveFenced(broker.id);
      }
      // The controller touches the registration when it has a handover for the next heartbeat.
      if (update.changes.brokers.includes(nodeId) && isActive(update.before, nodeId) && isActive(update.image, nodeId))
        lifecycle.beatSoon();
      if (needsRecovery(nodeId, update)) lifecycle.beatSoon();
      return publisher.publish(update);
    },
  });
  stops.set('brokerLifecycle', (stop) => {
    if (lifecycle.epoch >= 0) stop.registration = lifecycle;
    return lifecycle.stop(stop.isOrderly && config.boolean('controlled.shutdown.enable'));
  });
  stops.set('broker', () => {
    for (const part of [earlyFence, standing, groups, transactions, shareStates, shareGroups, peers, replicas]) part.close();
    return publisher.stop();
  });
  services.remoteLogs?.attach(services);
  return { services, lifecycle, handovers, publisher, repairs, security };
}

/** Resolves when the broker leads its partitions and serves clients. */
export async function joinAsBroker(
  { platform, config, logs, quorum, dynamicConfig, stops }: SharedParts,
  { services: { remoteLogs, controller: channel, standing }, lifecycle, handovers, publisher, repairs, security }: BrokerParts,
  listeners: NodeListeners,
  controller: ActiveController | null,
): Promise<void> {
  await quorum.caughtUp();
  refuseUnrelatedQuorum(config, logs, quorum.image);
  confirmDirectories(platform, config, logs, quorum.image);
  noteDisplacedLogs(config.nodeId, logs, quorum.image);
  const kept = retentionToKeep(config, quorum.image);
  if (kept.length > 0) await keepRetention(platform, config, channel, kept);
  controller?.endSession(config.nodeId);
  await lifecycle.register({
    listeners: listeners.advertised(),
    directories: logs.directories.flatMap(({ directoryId, error }) => (error === null ? (directoryId ?? []) : [])),
    previousEpoch: logs.cleanShutdownBrokerEpoch ?? NO_EPOCH,
  });
  // Earlier metadata may name this node as the leader of partitions that its former process led.
  await quorum.applied(lifecycle.epoch);
  // A cancelled start stops the parts below while this function still waits.
  if (stops.hasBegun) return;
  if (remoteLogs === null) refuseTieredTopics(quorum.image);
  dynamicConfig.onUpdated = () => listeners.update(() => lifecycle.advertise(listeners.advertised(), quorum.image));
  await publisher.start(quorum.image);
  // Dynamic settings may have replaced the trust store of the file.
  if (security !== null) await security.refresh();
  await lifecycle.unfence();
  // The controller has now made this broker the leader of partitions. Clients must not find it before it leads them.
  await publisher.whenIdle();
  if (!stops.hasBegun) listeners.begin('broker');
  void standing.watch({
    missingReplica: () => publisher.missingReplica(),
    prepareFence: () => handovers.prepareFence(),
    holdGates: () => handovers.holdAll(),
    beatSoon: () => lifecycle.beatSoon(),
    refuseClients: (isRefusing) => listeners.refuseClients(isRefusing),
  });
  remoteLogs?.start();
  repairs.start();
}

/** Null without fast failover. */
function heartbeatConnections({ config, toControllers, quorum, stops }: SharedParts): HeartbeatConnections | null {
  if (!config.boolean('millrace.fast.failover.enable')) return null;
  const connections = new HeartbeatConnections(toControllers, quorum, heartbeatConnectionsOptions(config));
  stops.set('heartbeatConnections', () => connections.close());
  return connections;
}

type OptionalParts = Pick<BrokerServices, 'remoteLogs' | 'recordValidator'>;

function brokerServices(
  node: NodeServices,
  config: BrokerConfig,
  toBrokers: Platform,
  lifecycle: BrokerLifecycle,
  optional: OptionalParts,
): BrokerServices {
  const { platform, settings, logs, quorum } = node;
  const throttles = replicationThrottles(config, () => node.dynamicConfig.broker);
  const producerIds = new ProducerIds(platform.timers, node.controller, config.nodeId, () => lifecycle.epoch);
  const peerOptions = {
    nodeId: config.nodeId,
    listenerName: config.interBrokerListenerName,
    requestTimeoutMs: settings.requestTimeoutMs,
    connectTimeouts: connectTimeouts(config, settings.requestTimeoutMs),
    sasl: interNodeLogin(config, config.interBrokerListenerName),
  };
  const peers = new BrokerPeers(toBrokers, peerOptions, () => quorum.image);
  const services: BrokerServices = withImage({
    ...node,
    ...optional,
    ...coordinators(node, config, producerIds, (marker, report) => writeMarkerToLeaders(services, marker, report)),
    moves: new ReplicaMoves(platform, {
      logs,
      quota: throttles.alterLogDirs,
      copiesAtOnce: config.intOrNull('num.replica.alter.log.dirs.threads') ?? logs.directories.length,
      backoffMs: config.int('replica.fetch.backoff.ms'),
    }),
    peers,
    standing: new BrokerStanding(platform, {
      nodeId: config.nodeId,
      heartbeatIntervalMs: config.int('broker.heartbeat.interval.ms'),
      sessionTimeoutMs: config.int('broker.session.timeout.ms'),
      quorum,
      controller: node.controller,
      slowness: node.slowness,
      peers,
    }),
    throttles,
    streamsTopics: new StreamsTopics(),
    producerIds,
    fetchSessions: new FetchSessionCache(config.int('max.incremental.fetch.session.cache.slots'), platform.random),
    ...brokerMeters(platform.metrics),
    replicaSelector: replicaSelector(config, () => quorum.image, platform.logger),
  });
  return services;
}

/** Registers the meters of a broker. A node that is only a controller has them too, at 0: alerts may expect them on every node. */
export function brokerMeters(
  metrics: Metrics,
): Pick<BrokerServices, 'verifications' | 'trafficMetrics' | 'replicationMetrics' | 'shareMetrics' | 'delayed'> {
  return {
    verifications: new Verifications(metrics),
    trafficMetrics: new TrafficMetrics(metrics),
    replicationMetrics: new ReplicationMetrics(metrics),
    shareMetrics: new ShareMetrics(metrics),
    delayed: new DelayedOperations(metrics),
  };
}

function coordinators(
  { platform, settings, quorum, dynamicConfig, authorizer }: NodeServices,
  config: BrokerConfig,
  producerIds: ProducerIds,
  writeMarker: TransactionCoordinatorsOptions['writeMarker'],
): Pick<BrokerServices, 'groups' | 'transactions' | 'shareStates' | 'shareGroups'> {
  const groupSettings = new GroupSettings(
    () => quorum.image,
    () => dynamicConfig.broker,
  );
  const groups = new GroupCoordinators(platform, {
    environment: {
      ...settings.group,
      monotonic: () => platform.clock.monotonic(),
      topics: () => groupTopics(quorum.image),
      settingsOf: (groupId) => groupSettings.of(groupId),
    },
    hasFastFailover: config.boolean('millrace.fast.failover.enable'),
    isGiven: (groupId, name) => groupSettings.isGiven(groupId, name),
    commitTimeoutMs: config.int('offsets.commit.timeout.ms'),
    codec: config.int('offsets.topic.compression.codec'),
    expiryIntervalMs: settings.offsetsRetentionCheckIntervalMs,
    idleOffsetsMaxBytes: idleOffsetsMaxBytes(config, platform.heap),
    partitionsWhenNew: settings.offsetsTopic.partitions,
  });
  const transactions = new TransactionCoordinators(platform, {
    config: settings.transaction,
    partitionsWhenNew: settings.transactionsTopic.partitions,
    commitTimeoutMs: settings.requestTimeoutMs,
    transactionVersion: () => quorum.image.features.get('transaction.version') ?? 0,
    takeProducerId: () => producerIds.take(),
    writeMarker,
  });
  const shareStates = new ShareCoordinators(platform, {
    ...shareCoordinatorOptions(config),
    partitionExists: (topicId, partition) => quorum.image.partition(topicId, partition) !== undefined,
  });
  const shareGroups = new ShareGroups(config.int('group.share.max.share.sessions'), {
    settings: groupSettings,
    image: () => quorum.image,
    broker: () => dynamicConfig.broker,
    areNewTopicsPublic: authorizer?.allowEveryoneIfNoAclFound === true,
  });
  return { groups, transactions, shareStates, shareGroups };
}

function replicaCluster(
  services: BrokerServices,
  lifecycle: BrokerLifecycle,
  repairs: ReplicaRepairs,
  earlyFence: EarlyFence,
): ReplicaCluster {
  const { quorum, controller, logs, remoteLogs, throttles, moves, replicationMetrics: metrics } = services;
  return {
    get image() {
      return quorum.image;
    },
    get brokerEpoch() {
      return lifecycle.epoch;
    },
    alterPartition: (request) => controller.send(alterPartitionApi, request),
    assignDirectories: (request) => controller.send(assignReplicasToDirsApi, request),
    directoryOf: (log) => logs.directoryOf(log)?.directoryId ?? null,
    skipTiered: remoteLogs?.skipTiered,
    mayBeFenced: () => earlyFence.isPossible,
    throttles,
    moves,
    repairs,
    metrics,
  };
}

function brokerStatus({ nodeId, image, logs, partitions, dynamicConfig, logins, standing }: BrokerServices): BrokerStatus {
  const idsOf = (directories: readonly LogDirectory[]): string[] => directories.flatMap(({ directoryId }) => directoryId ?? []);
  const cordoned = dynamicConfig.cordonedDirectories(logs.directories.map(({ path }) => path));
  return {
    metadataOffset: image.offset,
    wantsFence: standing.wantsFence,
    offlineDirectories: idsOf(logs.directories.filter(({ error }) => error !== null)),
    cordonedDirectories: supportsCordonedLogDirs(image.metadataVersion)
      ? idsOf(logs.directories.filter(({ path }) => cordoned.has(path)))
      : null,
    logEnds: logEndsTags(nodeId, image, partitions, logs),
    logins: logins.heartbeatTags,
  };
}

/** Whether a partition with a replica on this broker has just been left without any that is known to be complete. */
function needsRecovery(nodeId: number, { changes }: MetadataUpdate): boolean {
  return changes.topics.changed.some(({ before, after }) =>
    after.partitions.some((partition, index) => {
      const { leader, replicas, isr, eligibleLeaderReplicas } = partition;
      const hasCandidate = leader !== NO_LEADER || isr.length > 0 || eligibleLeaderReplicas.length > 0;
      return !hasCandidate && partition !== before.partitions[index] && replicas.length > 1 && replicas.includes(nodeId);
    }),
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
