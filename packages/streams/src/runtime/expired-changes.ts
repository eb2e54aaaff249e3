/** Brokers delete the changelog of windows by the time of its records, so the state of an old backlog can expire as soon as it is written. */
import { warn } from '@millrace/platform/warnings';
import type { RecordCollector } from '../task/stream-task.js';
import { changelogTopics } from './internal-topics.js';
import type { WorkerOptions } from './worker-options.js';

const EXPIRED =
  "a store writes records that are older than the retention of its changelog, so a restart or a rebalance can lose open windows. Remove processingGuarantee: 'at_least_once', or set 'retention.ms' in the store's logConfig to more than the age of the input";

/** Returns `send` with a check that warns once for each changelog. */
export function warningOfExpiredChanges(
  { topology, settings, platform }: WorkerOptions,
  send: RecordCollector['send'],
): RecordCollector['send'] {
  const retentions = new Map<string, number>();
  for (const { topic, configs } of topology.subtopologies().flatMap((one) => changelogTopics(topology, settings.applicationId, one))) {
    const retentionMs = Number(configs['retention.ms']);
    if (retentionMs >= 0 && String(configs['cleanup.policy']).includes('delete')) retentions.set(topic, retentionMs);
  }
  // The markers of transactions have the current time, which keeps their segments.
  if (settings.isExactlyOnce || retentions.size === 0) return send;
  return (record, onRefused) => {
    const { topic, timestamp, value } = record;
    const retentionMs = retentions.get(topic);
    if (retentionMs !== undefined && value !== null && timestamp >= 0 && timestamp < platform.clock.now() - retentionMs) {
      retentions.delete(topic);
      warn(platform.logger, 'MLR_EXPIRED_STATE', EXPIRED, { fields: { topic, retentionMs, ageMs: platform.clock.now() - timestamp } });
    }
    return send(record, onRefused);
  };
}
