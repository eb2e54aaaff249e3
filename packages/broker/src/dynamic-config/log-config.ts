/** Converts settings to those of the logs and of the log cleaner. */
import { type BrokerConfig, localRetention, topicConfig } from '@millrace/config';
import type { TopicSettings } from '@millrace/config';
import type { LogCleanerSettings, LogConfig, TieringConfig } from '@millrace/storage';

export function logConfig(topic: TopicSettings, broker: BrokerConfig): LogConfig {
  const policy = topic.list('cleanup.policy');
  return {
    segmentBytes: topic.intOrNull('internal.segment.bytes') ?? topic.int('segment.bytes'),
    segmentMs: topic.long('segment.ms'),
    segmentJitterMs: topic.long('segment.jitter.ms'),
    segmentIndexBytes: topic.int('segment.index.bytes'),
    indexIntervalBytes: topic.int('index.interval.bytes'),
    retentionMs: topic.long('retention.ms'),
    retentionBytes: topic.long('retention.bytes'),
    maxMessageBytes: topic.int('max.message.bytes'),
    maxDecompressedBytes: topic.int('max.decompressed.message.bytes'),
    cleanupDelete: policy.includes('delete'),
    cleanupCompact: policy.includes('compact'),
    flushMessages: topic.long('flush.messages'),
    flushMs: topic.long('flush.ms'),
    fileDeleteDelayMs: topic.long('file.delete.delay.ms'),
    messageTimestampType: topic.string('message.timestamp.type') === 'LogAppendTime' ? 'LogAppendTime' : 'CreateTime',
    messageTimestampBeforeMaxMs: topic.long('message.timestamp.before.max.ms'),
    messageTimestampAfterMaxMs: topic.long('message.timestamp.after.max.ms'),
    compressionType: compressionType(topic.string('compression.type')),
    compressionLevel: compressionLevel(topic),
    minInSyncReplicas: topic.int('min.insync.replicas'),
    minCompactionLagMs: topic.long('min.compaction.lag.ms'),
    maxCompactionLagMs: topic.long('max.compaction.lag.ms'),
    minCleanableDirtyRatio: topic.double('min.cleanable.dirty.ratio'),
    deleteRetentionMs: topic.long('delete.retention.ms'),
    producerIdExpirationMs: broker.int('producer.id.expiration.ms'),
    tiering: topic.boolean('remote.storage.enable') ? tieringConfig(topic) : null,
  };
}

/**
 * For the logs that a start finds, until their topics are known. That can take long, and the defaults of the broker must not delete or compact
 * their records meanwhile. Any of them may be tiered, and must then keep its start.
 */
export function loadedLogConfig(broker: BrokerConfig): LogConfig {
  const config = { ...logConfig(topicConfig({}, broker), broker), cleanupDelete: false, cleanupCompact: false };
  if (!broker.boolean('remote.log.storage.system.enable')) return config;
  const tiering = { localRetentionMs: -1, localRetentionBytes: -1, isCopyDisabled: true, copyLagMs: 0, copyLagBytes: 0, isAssumed: true };
  return { ...config, tiering };
}

function tieringConfig(topic: TopicSettings): TieringConfig {
  const lag = (unit: 'ms' | 'bytes'): number => {
    const given = topic.long(`remote.copy.lag.${unit}`);
    return given === -1 ? localRetention(topic, unit) : given;
  };
  return {
    localRetentionMs: localRetention(topic, 'ms'),
    localRetentionBytes: localRetention(topic, 'bytes'),
    isCopyDisabled: topic.boolean('remote.log.copy.disable'),
    copyLagMs: lag('ms'),
    copyLagBytes: lag('bytes'),
  };
}

export function logCleanerSettings(config: BrokerConfig): LogCleanerSettings {
  return {
    isEnabled: config.boolean('log.cleaner.enable'),
    threads: config.int('log.cleaner.threads'),
    backoffMs: config.long('log.cleaner.backoff.ms'),
    dedupeBufferBytes: config.long('log.cleaner.dedupe.buffer.size'),
    loadFactor: config.double('log.cleaner.io.buffer.load.factor'),
    ioBufferBytes: config.int('log.cleaner.io.buffer.size'),
    maxBytesPerSecond: config.double('log.cleaner.io.max.bytes.per.second'),
  };
}

const compressionTypes = ['producer', 'uncompressed', 'gzip', 'snappy', 'lz4', 'zstd'] as const;

function compressionLevel(topic: TopicSettings): number | null {
  const codec = topic.string('compression.type');
  return ['gzip', 'lz4', 'zstd'].includes(codec) ? topic.int(`compression.${codec}.level`) : null;
}

function compressionType(text: string): LogConfig['compressionType'] {
  return compressionTypes.find((type) => type === text) ?? 'producer';
}
