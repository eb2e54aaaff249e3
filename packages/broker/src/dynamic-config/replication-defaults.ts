/** The defaults of the replication settings, which depend on the cluster. */
import type { BrokerConfig } from '@millrace/config';
import { automaticReplicationFactor, DEFAULT_REPLICAS } from '@millrace/controller';
import type { MetadataImage } from '@millrace/metadata';

/** `default.replication.factor`, as far as this node knows it. The active controller decides. */
export function defaultReplicationFactor(config: BrokerConfig, image: MetadataImage): number {
  return config.isGiven('default.replication.factor') ? config.int('default.replication.factor') : automaticReplicationFactor(image);
}

/** The `min.insync.replicas` that the file of this node asks of a new cluster. With fewer than three replicas, 2 would stop writes at each restart. */
export function initialMinIsr(config: BrokerConfig): number {
  if (config.isGiven('min.insync.replicas')) return config.int('min.insync.replicas');
  return config.int('offsets.topic.replication.factor') >= DEFAULT_REPLICAS ? 2 : 1;
}
