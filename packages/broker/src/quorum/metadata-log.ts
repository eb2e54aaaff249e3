/** Opens `__cluster_metadata-0`. Only snapshots allow to delete its records, so it has no retention. */
import type { BrokerConfig } from '@millrace/config';
import type { Logger, Platform } from '@millrace/platform';
import { METADATA_TOPIC_ID } from '@millrace/protocol';
import { defaultLogConfig, type Log, METADATA_TOPIC, openLog } from '@millrace/storage';

const LARGEST_BATCH = 2_147_483_647;
const NO_LIMIT = -1;

/** @param wasClosed whether the directory was closed cleanly, so that no recovery is needed */
export async function openMetadataLog(platform: Platform, config: BrokerConfig, wasClosed: boolean): Promise<Log> {
  const directory = `${config.metadataLogDir}/${METADATA_TOPIC}-0`;
  return openLog(platform, {
    directory,
    topic: METADATA_TOPIC,
    partition: 0,
    topicId: METADATA_TOPIC_ID,
    config: {
      ...defaultLogConfig,
      segmentBytes: config.intOrNull('internal.metadata.log.segment.bytes') ?? config.int('metadata.log.segment.bytes'),
      segmentMs: config.long('metadata.log.segment.ms'),
      fileDeleteDelayMs: config.long('internal.metadata.delete.delay.millis'),
      retentionMs: NO_LIMIT,
      retentionBytes: NO_LIMIT,
      maxMessageBytes: LARGEST_BATCH,
    },
    wasClosed,
    recoveryPoint: 0,
    logStartOffset: 0,
    highWatermark: 0,
  });
}

/** If the log ends before its snapshot, or in an older epoch, continue at the end of the snapshot. The next start would ignore records below it. */
export function continueAt(log: Log, snapshotEnd: number, logger: Logger): void {
  logger.warn(`the metadata log ends at offset ${log.logEndOffset}, and its snapshot is newer; continuing at offset ${snapshotEnd}`);
  log.truncateFullyAndStartAt(snapshotEnd);
}
