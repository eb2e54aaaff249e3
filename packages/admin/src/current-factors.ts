/** During a reassignment, a partition lists its old and its new replicas together, so their number is not its replication factor. */
import type { Timers } from '@millrace/platform';
import type { Admin, PartitionDescription, PartitionReassignment, TopicDescription } from './index.js';

/** Both are the same unless a reassignment is changing the replication factor. */
export type ReplicationFactors = (
  topic: string,
  partition: Pick<PartitionDescription, 'partition' | 'replicas'>,
) => { readonly current: number; readonly target: number };

const CONTROLLER_WAIT_MS = 5_000;

/** Counts all replicas if the user may not list reassignments, or the cluster is too old for that. */
export async function replicationFactors(admin: Admin, signal?: AbortSignal): Promise<ReplicationFactors> {
  const moves = await admin.listPartitionReassignments(undefined, { signal }).catch((error: unknown) => {
    if (['CLUSTER_AUTHORIZATION_FAILED', 'UNSUPPORTED_VERSION'].includes((error as Error).name)) return [];
    throw error;
  });
  return factorsDuring(moves);
}

/**
 * For tools that must also work without an active controller: it then counts all replicas. The abandoned request still blocks its
 * connection, so make this the last call of `admin`.
 */
export async function bestEffortFactors(admin: Admin, topics: readonly TopicDescription[], timers: Timers): Promise<ReplicationFactors> {
  // A reassignment completes as soon as all replicas are in sync.
  const mayMove = topics.some(({ partitions }) => partitions.some((one) => one.inSyncReplicas.length < one.replicas.length));
  if (!mayMove) return factorsDuring([]);
  const timeout = new AbortController();
  const timer = timers.schedule(CONTROLLER_WAIT_MS, () => timeout.abort());
  return replicationFactors(admin, timeout.signal)
    .catch(() => factorsDuring([]))
    .finally(() => timer.cancel());
}

function factorsDuring(reassignments: readonly PartitionReassignment[]): ReplicationFactors {
  const moves = new Map(reassignments.map((move) => [`${move.topic}-${move.partition}`, move]));
  return (topic, { partition, replicas }) => {
    const move = moves.get(`${topic}-${partition}`) ?? { replicas, addingReplicas: [], removingReplicas: [] };
    return { current: move.replicas.length - move.addingReplicas.length, target: move.replicas.length - move.removingReplicas.length };
  };
}
