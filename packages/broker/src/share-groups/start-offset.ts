/** Where a share group begins in a partition: `share.auto.offset.reset`. */
import { durationMs } from '@millrace/config';
import { runSteps } from '@millrace/platform';
import type { BrokerServices } from '../node/broker-services.js';
import type { Partition } from '../replication/partition.js';

const BY_DURATION = 'by_duration:';

export async function startOffsetOf(node: BrokerServices, autoOffsetReset: string, { log }: Partition): Promise<number> {
  if (autoOffsetReset === 'earliest') return log.logStartOffset;
  if (!autoOffsetReset.startsWith(BY_DURATION)) return log.highWatermark;
  const timestamp = node.platform.clock.now() - durationMs(autoOffsetReset.slice(BY_DURATION.length));
  const found = await (node.remoteLogs !== null && log.config.tiering !== null
    ? node.remoteLogs.offsets.offsetForTimestamp(log, timestamp)
    : runSteps(node.platform, log.offsetForTimestamp(timestamp)));
  return Math.min(found?.offset ?? Infinity, log.highWatermark);
}
