/** Settings that handlers read often. */
import type { BrokerConfig } from '@millrace/config';
import type { LogLevel, NodeLoggerOptions } from '@millrace/platform';
import { type GroupConfig, type MigrationPolicy, supportedAssignors, type TransactionConfig } from '@millrace/coordinator';

export type ListenerKind = 'broker' | 'controller';

/** How an internal topic is created. */
interface StateTopic {
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly segmentBytes: number;
  readonly minInSyncReplicas: number;
}

export interface NodeSettings {
  readonly autoCreateTopics: boolean;
  readonly deleteTopicEnabled: boolean;
  readonly fetchMaxBytes: number;
  /** For each log directory. */
  readonly maxUnwrittenBytes: number;
  readonly maxRequestPartitionSizeLimit: number;
  readonly requestTimeoutMs: number;
  readonly offsetsTopic: { readonly partitions: number; readonly replicationFactor: number; readonly segmentBytes: number };
  readonly transactionsTopic: StateTopic;
  readonly shareStateTopic: StateTopic;
  readonly group: GroupConfig;
  /** group.coordinator.rebalance.protocols, in lower case */
  readonly groupProtocols: ReadonlySet<string>;
  readonly transaction: TransactionConfig;
  readonly verifiesTransactions: boolean;
  /** For requests that this broker sends to a transaction coordinator. */
  readonly addPartitionsRetry: { readonly backoffMs: number; readonly maxMs: number };
  readonly offsetsRetentionCheckIntervalMs: number;
  listenerKind(listenerName: string): ListenerKind;
  /** `delegation.token.secret.key`; null without delegation tokens. */
  readonly tokenSecretKey: string | null;
  /** SSL, SASL_SSL, PLAINTEXT or SASL_PLAINTEXT by listener. `NodeListeners` adds each listener that it opens. */
  readonly securityProtocols: Map<string, string>;
}

/** Kafka's default for `offsets.retention.minutes`. */
const MIN_OFFSETS_RETENTION_MINUTES = 10_080;
const MINUTE_MS = 60_000;

/** @param current with the dynamic settings */
export function nodeSettings(config: BrokerConfig, current: () => BrokerConfig = () => config): NodeSettings {
  const controllerNames = new Set(config.controllerListenerNames);
  const queuedBytes = config.long('queued.max.request.bytes');
  return {
    autoCreateTopics: config.boolean('auto.create.topics.enable'),
    deleteTopicEnabled: config.boolean('delete.topic.enable'),
    fetchMaxBytes: config.int('fetch.max.bytes'),
    maxUnwrittenBytes: Math.min(config.long('millrace.log.max.unwritten.bytes'), queuedBytes > 0 ? queuedBytes : Infinity),
    maxRequestPartitionSizeLimit: config.int('max.request.partition.size.limit'),
    requestTimeoutMs: config.int('request.timeout.ms'),
    offsetsTopic: {
      partitions: config.int('offsets.topic.num.partitions'),
      replicationFactor: config.int('offsets.topic.replication.factor'),
      segmentBytes: config.int('offsets.topic.segment.bytes'),
    },
    transactionsTopic: {
      partitions: config.int('transaction.state.log.num.partitions'),
      replicationFactor: config.int('transaction.state.log.replication.factor'),
      segmentBytes: config.int('transaction.state.log.segment.bytes'),
      minInSyncReplicas: config.int('transaction.state.log.min.isr'),
    },
    shareStateTopic: {
      partitions: config.int('share.coordinator.state.topic.num.partitions'),
      replicationFactor: config.int('share.coordinator.state.topic.replication.factor'),
      segmentBytes: config.int('share.coordinator.state.topic.segment.bytes'),
      minInSyncReplicas: config.int('share.coordinator.state.topic.min.isr'),
    },
    transaction: {
      maxTimeoutMs: config.int('transaction.max.timeout.ms'),
      transactionalIdExpirationMs: config.int('transactional.id.expiration.ms'),
      abortTimedOutIntervalMs: config.int('transaction.abort.timed.out.transaction.cleanup.interval.ms'),
      removeExpiredIntervalMs: config.int('transaction.remove.expired.transaction.cleanup.interval.ms'),
    },
    get verifiesTransactions() {
      return current().boolean('transaction.partition.verification.enable');
    },
    addPartitionsRetry: {
      backoffMs: config.int('add.partitions.to.txn.retry.backoff.ms'),
      maxMs: config.int('add.partitions.to.txn.retry.backoff.max.ms'),
    },
    groupProtocols: new Set(config.list('group.coordinator.rebalance.protocols').map((name) => name.toLowerCase())),
    group: {
      initialRebalanceDelayMs: config.int('group.initial.rebalance.delay.ms'),
      minSessionTimeoutMs: config.int('group.min.session.timeout.ms'),
      maxSessionTimeoutMs: config.int('group.max.session.timeout.ms'),
      maxSize: config.int('group.max.size'),
      offsetMetadataMaxBytes: config.int('offset.metadata.max.bytes'),
      offsetsRetentionMs: config.int('offsets.retention.minutes') * MINUTE_MS,
      // A retention that the user has set holds for all offsets.
      offsetsMinRetentionMs: config.isGiven('offsets.retention.minutes') ? Infinity : MIN_OFFSETS_RETENTION_MINUTES * MINUTE_MS,
      shareMaxSize: config.int('group.share.max.size'),
      shareInitializeRetryMs: config.int('group.share.initialize.retry.interval.ms'),
      streamsMaxSize: config.int('group.streams.max.size'),
      consumerMaxSize: config.int('group.consumer.max.size'),
      consumerAssignors: supportedAssignors(config.list('group.consumer.assignors')),
      // The table allows nothing else.
      migrationPolicy: config.string('group.consumer.migration.policy').toLowerCase() as MigrationPolicy,
      regexRefreshIntervalMs: config.int('group.consumer.regex.refresh.interval.ms'),
    },
    offsetsRetentionCheckIntervalMs: config.long('offsets.retention.check.interval.ms'),
    listenerKind: (listenerName) => (controllerNames.has(listenerName) ? 'controller' : 'broker'),
    tokenSecretKey: config.stringOrNull('delegation.token.secret.key') || null,
    securityProtocols: new Map(),
  };
}

/** How the node writes its log lines. */
export function logOptions(config: BrokerConfig): NodeLoggerOptions {
  return {
    // The table allows nothing else.
    level: config.string('millrace.log.level') as LogLevel,
    format: config.boolean('millrace.log.json') ? 'json' : 'line',
  };
}
