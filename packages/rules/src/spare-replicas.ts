/** Whether a partition can do without some of its replicas. Every tool that calls something safe or unsafe decides it here. */

export interface Replication {
  readonly replicationFactor: number;
  readonly minInSyncReplicas: number;
}

/** What happens to a partition: it has no leader, or it refuses writes with acks=all. */
export type Outage = 'offline' | 'unwritable';

/** Brokers limit min.insync.replicas to the number of replicas. */
export function outageWith(inSyncCount: number, { replicationFactor, minInSyncReplicas }: Replication): Outage | null {
  if (inSyncCount === 0) return 'offline';
  return inSyncCount < Math.min(minInSyncReplicas, replicationFactor) ? 'unwritable' : null;
}

/** What the failure of one broker does although all replicas are in sync. Nobody expects a single machine to survive its own failure. */
export function riskOfFactor(replication: Replication, machineCount: number): Outage | null {
  return machineCount > 1 ? outageWith(replication.replicationFactor - 1, replication) : null;
}

export function riskSentence(outage: Outage): string {
  return outage === 'offline'
    ? 'with one replica, a partition goes offline if its broker fails'
    : 'the replication factor is not above min.insync.replicas, so writes with acks=all stop if one broker fails';
}

/** In Apache Kafka, a replica that is still being copied raises the number of replicas, and with it the number that must be in sync. */
export function stopsWritesWhileCopied({ replicationFactor, minInSyncReplicas }: Replication): boolean {
  return outageWith(replicationFactor, { replicationFactor: replicationFactor + 1, minInSyncReplicas }) !== null;
}
