/** Finds the partitions that an unclean election would empty: the replicas that return truncate their logs to that of the new leader. */
import type { Admin, TopicPartition } from '@millrace/admin';
import { candidatesOf } from '@millrace/rules';
import { topicNames } from '../cli/admin-results.js';

export interface OfflinePartition extends TopicPartition {
  /** The brokers that may have records and are down. Empty unless the election would choose a replica without any. */
  readonly awaited: readonly number[];
}

/** The partitions without a leader among these, or with null among all. */
export async function offlinePartitions(admin: Admin, chosen: readonly TopicPartition[] | null): Promise<OfflinePartition[]> {
  const names = chosen === null ? await topicNames(admin) : [...new Set(chosen.map(({ topic }) => topic))];
  const running = new Set((await admin.describeCluster()).brokers.map(({ nodeId }) => nodeId));
  const chosenKeys = new Set(chosen?.map(keyOf));
  const offline = (await admin.describeTopics(names))
    .flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, ...partition })))
    .filter((one) => one.leader === null && (chosen === null || chosenKeys.has(keyOf(one))))
    .map((one) => ({ ...one, online: one.replicas.filter((id) => running.has(id) && !one.offlineReplicas.includes(id)) }));
  // A replica that was in sync is empty because its partition is. The controller does not count one on a new disk among those.
  const doubtful = offline.filter((one) => one.online.length > 0 && !one.online.some((id) => candidatesOf(one).includes(id)));
  const nodeIds = [...new Set(doubtful.flatMap(({ online }) => online))];
  const places = doubtful.map(({ topic, partition }) => ({ topic, partition }));
  const directories = places.length === 0 ? [] : await admin.describeLogDirs(nodeIds, places);
  const empty = new Set(places.map(keyOf));
  for (const replica of directories.flatMap(({ replicas }) => replicas)) if (replica.sizeInBytes > 0) empty.delete(keyOf(replica));
  return offline.map(({ topic, partition, replicas, online }) => ({
    topic,
    partition,
    awaited: empty.has(keyOf({ topic, partition })) ? replicas.filter((id) => !online.includes(id)) : [],
  }));
}

export function keyOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}
