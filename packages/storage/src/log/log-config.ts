/** What a log needs from outside: its topic settings, under Kafka's names with units, and its platform. */
import type { Platform } from '@millrace/platform';
import type { RemoteReads, TieringConfig } from './log-tiering.js';

export type LogEnvironment = Pick<Platform, 'clock' | 'timers' | 'random' | 'files' | 'compute' | 'logger'> &
  Partial<Pick<Platform, 'metrics'>> & { readonly remoteReads?: RemoteReads };

/** The default and the largest value of `max.decompressed.message.bytes`. A batch in a log may have been accepted with any value. */
export const MAX_STORED_RECORD_BYTES = 2_147_483_639;

export interface LogConfig {
  segmentBytes: number;
  segmentMs: number;
  segmentJitterMs: number;
  segmentIndexBytes: number;
  /** From this size on a segment gets a mark (`LogSegment.mark`). Not a setting of Kafka; the default is half of `segmentBytes`, from 4 to 32 MiB. */
  markedSegmentBytes?: number;
  indexIntervalBytes: number;
  /** -1: no limit. */
  retentionMs: number;
  /** -1: no limit. */
  retentionBytes: number;
  maxMessageBytes: number;
  /** The limit for a batch after decompression. The protocol package has its own limit as well. */
  maxDecompressedBytes: number;
  cleanupDelete: boolean;
  /** The log cleaner keeps the last record of each key. Records without a key are refused. */
  cleanupCompact: boolean;
  /** The number of records after which the log syncs. With 1 every acknowledgement waits for a sync. */
  flushMessages: number;
  flushMs: number;
  fileDeleteDelayMs: number;
  messageTimestampType: 'CreateTime' | 'LogAppendTime';
  messageTimestampBeforeMaxMs: number;
  messageTimestampAfterMaxMs: number;
  compressionType: 'producer' | 'uncompressed' | 'gzip' | 'snappy' | 'lz4' | 'zstd';
  /** The level for `compressionType`, if the log compresses a batch. Null for the default of the codec. */
  compressionLevel: number | null;
  /** Fewest in-sync replicas with which acks=all is accepted. */
  minInSyncReplicas: number;
  minCompactionLagMs: number;
  maxCompactionLagMs: number;
  minCleanableDirtyRatio: number;
  deleteRetentionMs: number;
  producerIdExpirationMs: number;
  /** Null without remote.storage.enable. */
  tiering: TieringConfig | null;
}

/** Kafka 4.4's defaults. 2^63 stands for Long.MAX_VALUE. */
export const defaultLogConfig: Readonly<LogConfig> = {
  segmentBytes: 1_073_741_824,
  segmentMs: 604_800_000,
  segmentJitterMs: 0,
  segmentIndexBytes: 10_485_760,
  indexIntervalBytes: 4096,
  retentionMs: 604_800_000,
  retentionBytes: -1,
  maxMessageBytes: 1_048_588,
  maxDecompressedBytes: MAX_STORED_RECORD_BYTES,
  cleanupDelete: true,
  cleanupCompact: false,
  flushMessages: 2 ** 63,
  flushMs: 2 ** 63,
  fileDeleteDelayMs: 60_000,
  messageTimestampType: 'CreateTime',
  messageTimestampBeforeMaxMs: 2 ** 63,
  messageTimestampAfterMaxMs: 3_600_000,
  compressionType: 'producer',
  compressionLevel: null,
  minInSyncReplicas: 1,
  minCompactionLagMs: 0,
  maxCompactionLagMs: 2 ** 63,
  minCleanableDirtyRatio: 0.5,
  deleteRetentionMs: 86_400_000,
  producerIdExpirationMs: 86_400_000,
  tiering: null,
};
