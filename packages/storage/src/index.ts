/** The log of a partition on disk, in Kafka's own format, and all logs of a broker. */
export { defaultLogCleanerSettings, type LogCleaner, type LogCleanerSettings } from './cleaner/log-cleaner.js';
export { isTooLongToMove, METADATA_TOPIC } from './directory/directory-names.js';
export { DiskSpace } from './directory/disk-space.js';
export { makeDurableDirectory } from './directory/durable-directory.js';
export type { LogDirectory } from './directory/log-directory.js';
export {
  defaultLogManagerSettings,
  LogManager,
  type DescribedLog,
  type DirectoryDescription,
  type FoundLog,
  type LogManagerOptions,
  type LogManagerSettings,
  type NewLog,
} from './directory/log-manager.js';
export { formatDirectory, readMetaProperties, writeMetaProperties, type MetaProperties } from './directory/meta-properties.js';
export { readTopicId, writeTopicId } from './directory/partition-metadata.js';
export { type AppendOptions, type AppendResult, type RecordError, refused } from './log/append-result.js';
export { type CheckedBatch, decompressTask, mayBeLarge } from './log/batch-checks.js';
export type { EpochEntry } from './log/leader-epochs.js';
export { Log } from './log/log.js';
export type { LogCopy } from './log/log-copies.js';
export type { DamagedRange } from './log/log-damage.js';
export type { ActiveProducer } from './producer-state/active-producers.js';
export { defaultLogConfig, type LogConfig, type LogEnvironment } from './log/log-config.js';
export type { LogRead, ReadOptions, RecordsSlice } from './log/log-reader.js';
export { type RemoteRead, type RemoteReads, restartLike, type TieringConfig } from './log/log-tiering.js';
export { LogSlice } from './log/log-slice.js';
export type { TimestampOffset } from './log/timestamp-lookup.js';
export { OffsetWaiters } from './log/offset-waiters.js';
export { openLog } from './recovery/load-log.js';
export type { OpenLogOptions } from './recovery/load-options.js';
export { isDiskFull, StorageError, type StorageErrorKind } from './storage-error.js';
export { topicsWithReserve } from './directory/disk-space.js';
export { DAMAGE_FOUND_METRIC } from './log/log-damage.js';
export { JobAborted } from './log/log-removals.js';
export { LogScrubber } from './repair/log-scrubber.js';
export type { ReplicaRead, RepairSource } from './repair/other-replica.js';
export type { OffsetRange } from './repair/patch-log.js';
export { REMOTE_STORAGE_ID, repairLog, type RepairResult } from './repair/repair-log.js';
export { withoutLastAfterGap } from './segment/checked-batches.js';
