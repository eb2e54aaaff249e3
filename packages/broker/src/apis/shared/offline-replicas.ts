/** What Metadata and DescribeTopicPartitions report as offline: the replicas on fenced brokers and in failed log directories (KIP-858). */
import { hasOnlineDirectory } from '@millrace/controller';
import type { MetadataImage, PartitionRegistration } from '@millrace/metadata';

export function offlineReplicas(image: MetadataImage, { replicas, directories }: PartitionRegistration): number[] {
  return replicas.filter((id, at) => image.brokers.get(id)?.fenced !== false || !hasOnlineDirectory(image, id, directories[at]));
}
