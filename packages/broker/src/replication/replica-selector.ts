/** Selects the replica that a consumer should read from (KIP-392). */
import type { BrokerConfig } from '@millrace/config';
import type { MetadataImage } from '@millrace/metadata';
import type { Logger } from '@millrace/platform';
import type { Partition } from './partition.js';

const RACK_AWARE = 'org.apache.kafka.common.replica.RackAwareReplicaSelector';

type ReplicaSelector = (partition: Partition, rack: string, fetchOffset: number) => number;

/**
 * Returns the selector of replica.selector.class, or null for the default, which always selects the leader. The rack-aware selector prefers
 * the most advanced in-sync replica in the consumer's rack.
 */
export function replicaSelector(config: BrokerConfig, image: () => MetadataImage, logger: Logger): ReplicaSelector | null {
  const name = config.stringOrNull('replica.selector.class') ?? '';
  if (name !== '' && name !== RACK_AWARE) {
    logger.warn(`replica.selector.class=${name} has no effect, and consumers read from leaders: the only selector is ${RACK_AWARE}`);
  }
  if (name !== RACK_AWARE) return null;
  return (partition, rack, fetchOffset) => {
    const { replicas } = partition;
    const { brokers } = image();
    if (replicas === null || brokers.get(partition.leaderId)?.rack === rack) return -1;
    let best = -1;
    let bestOffset = -1;
    for (const id of replicas.isr) {
      const progress = replicas.follower(id);
      if (progress === undefined || brokers.get(id)?.rack !== rack) continue;
      if (progress.logEndOffset < fetchOffset || progress.logStartOffset > fetchOffset || progress.logEndOffset <= bestOffset) continue;
      best = id;
      bestOffset = progress.logEndOffset;
    }
    return best;
  };
}
