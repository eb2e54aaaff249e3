/** Where a share group begins in a partition: `share.auto.offset.reset`. */
import { durationMs } from '@millrace/config';
import { type Platform, runSteps } from '@millrace/platform';
import type { Partition } from '../replication/partition.js';
import type { RemoteLogManager } from '../tiered-storage/remote-log-manager.js';

const BY_DURATION = 'by_duration:';

export interface StartOffsetParts {
  readonly platform: Platform;
  readonly remoteLogs: RemoteLogManager | null;
}

export async function startOffsetOf(node: StartOffsetParts, autoOffsetReset: string, { log }: Partition): Promise<number> {
  if (autoOffsetReset === 'earliest') return log.logStartOffset;
  if (!autoOffsetReset.startsWith(BY_DURATION)) return log.highWatermark;
  const timestamp = node.platform.clock.now() - durationMs(autoOffsetReset.slice(BY_DURATION.length));
  const found = await (node.remoteLogs !== null && log.config.tiering !== null
    ? node.remoteLogs.offsets.offsetForTimestamp(log, timestamp)
    : runSteps(node.platform, log.offsetForTimestamp(timestamp)));
  return Math.min(found?.offset ?? Infinity, log.highWatermark);
}
