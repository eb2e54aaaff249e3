/** What the parts of a node take from its settings. */
import { type BrokerConfig, interNodeLogin, type SaslLogin } from '@millrace/config';
import type { ConnectTimeouts } from '@millrace/network-client';
import type { Heap } from '@millrace/platform';
import { staticVoters } from '@millrace/raft';
import type { LogManagerSettings } from '@millrace/storage';
import type { ShareCoordinatorsOptions } from '../coordinators/share-coordinators.js';
import { logCleanerSettings } from '../dynamic-config/log-config.js';
import type { ControllerSettings } from '../metadata/active-controller.js';
import type { HeartbeatConnectionsOptions } from '../metadata/heartbeat-connections.js';
import type { MetadataQuorumOptions } from '../quorum/metadata-quorum.js';
import type { QuorumPeersOptions } from '../quorum/quorum-peers.js';
import type { ReplicaManagerOptions } from '../replication/replica-manager.js';
import { nodeSettings } from '../dynamic-config/node-settings.js';
import { initialMinIsr } from '../dynamic-config/replication-defaults.js';

const FETCH_MAX_WAIT_MS = 500;
/** Producer state is outside the heap, but the heap's limit shows how much memory the process may use. */
const PRODUCER_STATE_SHARE = 0.25;
const IDLE_OFFSETS_SHARE = 0.1;
const ASSUMED_HEAP_BYTES = 2 * 1024 ** 3;

/** The listener for requests to controllers: the first of controller.listener.names. */
export function controllerListener(config: BrokerConfig): string {
  return config.controllerListenerNames[0] ?? 'CONTROLLER';
}

export function controllerLogin(config: BrokerConfig): SaslLogin | null {
  return interNodeLogin(config, config.controllerListenerNames[0] ?? '');
}

/** No attempt takes longer than the request that waits for the connection. */
export function connectTimeouts(config: BrokerConfig, requestTimeoutMs: number): ConnectTimeouts {
  return {
    connectTimeoutMs: config.long('socket.connection.setup.timeout.ms'),
    connectTimeoutMaxMs: Math.min(config.long('socket.connection.setup.timeout.max.ms'), requestTimeoutMs),
  };
}

export function logManagerSettings(config: BrokerConfig, heap: Heap | null = null): Partial<LogManagerSettings> {
  return {
    initialTaskDelayMs: config.isGiven('log.initial.task.delay.ms') ? config.long('log.initial.task.delay.ms') : null,
    retentionCheckIntervalMs: config.long('log.retention.check.interval.ms'),
    flushCheckIntervalMs: config.long('log.flush.scheduler.interval.ms'),
    recoveryPointCheckpointIntervalMs: config.int('log.flush.offset.checkpoint.interval.ms'),
    highWatermarkCheckpointIntervalMs: config.long('replica.high.watermark.checkpoint.interval.ms'),
    logStartOffsetCheckpointIntervalMs: config.int('log.flush.start.offset.checkpoint.interval.ms'),
    producerExpirationCheckIntervalMs: config.int('producer.id.expiration.check.interval.ms'),
    producerStateMaxBytes:
      config.longOrNull('millrace.producer.state.max.bytes') ??
      Math.floor(PRODUCER_STATE_SHARE * (heap?.limitBytes() ?? ASSUMED_HEAP_BYTES)),
    fileDeleteDelayMs: config.long('log.segment.delete.delay.ms'),
    cleaner: logCleanerSettings(config),
  };
}

export function idleOffsetsMaxBytes(config: BrokerConfig, heap: Heap | null = null): number {
  return (
    config.longOrNull('millrace.idle.offsets.max.bytes') ?? Math.floor(IDLE_OFFSETS_SHARE * (heap?.limitBytes() ?? ASSUMED_HEAP_BYTES))
  );
}

function quorumFetchLimits(config: BrokerConfig): Pick<MetadataQuorumOptions, 'fetchMaxBytes' | 'fetchSnapshotMaxBytes'> {
  return {
    fetchMaxBytes: config.int('controller.quorum.fetch.max.bytes'),
    fetchSnapshotMaxBytes: config.int('controller.quorum.fetch.snapshot.max.bytes'),
  };
}

export function quorumPeersOptions(config: BrokerConfig): QuorumPeersOptions {
  return {
    nodeId: config.nodeId,
    listenerName: controllerListener(config),
    requestTimeoutMs: config.int('controller.quorum.request.timeout.ms'),
    retryBackoffMs: config.int('controller.quorum.retry.backoff.ms'),
    ...quorumFetchLimits(config),
    fetchMaxWaitMs: FETCH_MAX_WAIT_MS,
    bootstrapServers: config.bootstrapServers,
    connectTimeouts: connectTimeouts(config, config.int('controller.quorum.request.timeout.ms')),
    sasl: controllerLogin(config),
  };
}

export function quorumOptions(config: BrokerConfig): Omit<MetadataQuorumOptions, 'clusterId' | 'directoryId' | 'committed'> {
  const listenerName = controllerListener(config);
  return {
    nodeId: config.nodeId,
    staticVoters: staticVoters(config.voters.map(({ id, host, port }) => ({ id, endpoints: [{ name: listenerName, host, port }] }))),
    listenerName,
    bootstrapServers: config.bootstrapServers.length,
    autoJoin: config.isController && config.boolean('controller.quorum.auto.join.enable'),
    hasFastFailover: config.boolean('millrace.fast.failover.enable'),
    timeouts: {
      electionTimeoutMs: config.int('controller.quorum.election.timeout.ms'),
      fetchTimeoutMs: config.int('controller.quorum.fetch.timeout.ms'),
      electionBackoffMaxMs: config.int('controller.quorum.election.backoff.max.ms'),
      requestTimeoutMs: config.int('controller.quorum.request.timeout.ms'),
      retryBackoffMs: config.int('controller.quorum.retry.backoff.ms'),
      // A fetch that waits at the leader for news must not look like a dead leader.
      fetchMaxWaitMs: Math.min(FETCH_MAX_WAIT_MS, config.int('controller.quorum.fetch.timeout.ms') / 4),
    },
    snapshotBytes: config.long('metadata.log.max.record.bytes.between.snapshots'),
    snapshotIntervalMs: config.long('metadata.log.max.snapshot.interval.ms'),
    retentionBytes: config.long('metadata.max.retention.bytes'),
    retentionMs: config.long('metadata.max.retention.ms'),
    ...quorumFetchLimits(config),
  };
}

export function controllerSettings(config: BrokerConfig): Omit<ControllerSettings, 'clusterId' | 'configs' | 'features'> {
  return {
    nodeId: config.nodeId,
    defaultReplicationFactor: config.isGiven('default.replication.factor') ? config.int('default.replication.factor') : null,
    initialMinIsr: config.isGiven('min.insync.replicas') ? null : initialMinIsr(config),
    defaultNumPartitions: config.int('num.partitions'),
    sessionTimeoutMs: config.int('broker.session.timeout.ms'),
    leaderBalanceIntervalMs: config.boolean('auto.leader.rebalance.enable')
      ? config.long('leader.imbalance.check.interval.seconds') * 1000
      : Infinity,
    uncleanElectionIntervalMs: config.long('unclean.leader.election.interval.ms'),
    // With Kafka's default, a broker that nobody uses would sync its disk twice per second.
    maxIdleMs: config.isGiven('metadata.max.idle.interval.ms') ? config.int('metadata.max.idle.interval.ms') : 0,
    hasFastFailover: config.boolean('millrace.fast.failover.enable'),
    slowDecisionMs: config.long('controller.performance.always.log.threshold.ms'),
    delegationTokens: {
      secretKey: nodeSettings(config).tokenSecretKey,
      maxLifetimeMs: config.long('delegation.token.max.lifetime.ms'),
      expiryTimeMs: config.long('delegation.token.expiry.time.ms'),
      checkIntervalMs: config.long('delegation.token.expiry.check.interval.ms'),
    },
  };
}

export function heartbeatConnectionsOptions(config: BrokerConfig): HeartbeatConnectionsOptions {
  const sessionTimeoutMs = config.int('broker.session.timeout.ms');
  return {
    nodeId: config.nodeId,
    listenerName: config.interBrokerListenerName,
    sessionTimeoutMs,
    connectTimeouts: connectTimeouts(config, sessionTimeoutMs),
    sasl: controllerLogin(config),
  };
}

export function shareCoordinatorOptions(config: BrokerConfig): Omit<ShareCoordinatorsOptions, 'partitionExists'> {
  return {
    updatesPerSnapshot: config.int('share.coordinator.snapshot.update.records.per.snapshot'),
    coldPartitionMs: config.int('share.coordinator.cold.partition.snapshot.interval.ms'),
    pruneIntervalMs: config.int('share.coordinator.state.topic.prune.interval.ms'),
    commitTimeoutMs: config.int('share.coordinator.write.timeout.ms'),
    codec: config.int('share.coordinator.state.topic.compression.codec'),
    partitionsWhenNew: config.int('share.coordinator.state.topic.num.partitions'),
  };
}

export function replicaManagerOptions(config: BrokerConfig): ReplicaManagerOptions {
  return {
    nodeId: config.nodeId,
    maxLagMs: config.long('replica.lag.time.max.ms'),
    syncsUnreplicated: config.boolean('millrace.sync.unreplicated.enable'),
    interBrokerListenerName: config.interBrokerListenerName,
    maxBytes: config.int('replica.fetch.max.bytes'),
    maxResponseBytes: config.int('replica.fetch.response.max.bytes'),
    minBytes: config.int('replica.fetch.min.bytes'),
    maxWaitMs: config.int('replica.fetch.wait.max.ms'),
    backoffMs: config.int('replica.fetch.backoff.ms'),
    socketTimeoutMs: config.int('replica.socket.timeout.ms'),
    connectTimeouts: connectTimeouts(config, config.int('replica.socket.timeout.ms')),
    sasl: interNodeLogin(config, config.interBrokerListenerName),
  };
}
