/** Opens `__cluster_metadata-0`. Only snapshots allow to delete its records, so it has no retention. */
import type { BrokerConfig } from '@millrace/config';
import type { Logger, Platform } from '@millrace/platform';
import { METADATA_TOPIC_ID } from '@millrace/protocol/internal';
import { defaultLogConfig, type Log, makeDurableDirectory, METADATA_TOPIC, openLog } from '@millrace/storage';
import { StartError } from '../start-error.js';
import { CommittedOffset } from './committed-offset.js';
import { missingMetadata } from './metadata-damage.js';
import type { MetadataStore } from './metadata-store.js';

const LARGEST_BATCH = 2_147_483_647;
const NO_LIMIT = -1;

/**
 * @param wasClosed whether the directory was closed cleanly, so that no recovery is needed
 * @throws StartError if a controller lacks committed records. Its vote could elect a leader without them
 */
export async function openMetadataLog(
  platform: Platform,
  config: BrokerConfig,
  store: MetadataStore,
  wasClosed: boolean,
): Promise<{ log: Log; committed: CommittedOffset }> {
  const { files, logger, random } = platform;
  const directory = `${config.metadataLogDir}/${METADATA_TOPIC}-0`;
  const committed = new CommittedOffset(platform, directory);
  const log = await open(platform, config, directory, wasClosed, committed.acknowledgedOffset);
  const missing = await missingMetadata(platform, log, store, committed).catch((error: unknown) => {
    log.abandon();
    throw error;
  });
  if (missing === null) return { log, committed };
  log.abandon();
  if (config.isController)
    throw new StartError(
      `${missing}. No committed record was removed. Restore the file, or replace all files in ${directory} except quorum-state with those ` +
        'of the node that has the longest metadata log.',
    );
  const aside = `${directory}.${Buffer.from(random.bytes(16)).toString('hex')}-stray`;
  files.rename(directory, aside);
  makeDurableDirectory(files, directory);
  logger.error(`${missing}. Moved the metadata to ${aside}; fetching it again from the controllers`);
  return openMetadataLog(platform, config, store, true);
}

function open(platform: Platform, config: BrokerConfig, directory: string, wasClosed: boolean, recoveryPoint: number): Promise<Log> {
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
    recoveryPoint,
    logStartOffset: 0,
    highWatermark: 0,
  });
}

/** If the log ends before its snapshot, or in an older epoch, continue at the end of the snapshot. The next start would ignore records below it. */
export function continueAt(log: Log, snapshotEnd: number, logger: Logger): void {
  logger.warn(`the metadata log ends at offset ${log.logEndOffset}, and its snapshot is newer; continuing at offset ${snapshotEnd}`);
  log.truncateFullyAndStartAt(snapshotEnd);
}
