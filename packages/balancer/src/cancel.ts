import type { ClusterPort } from './cluster-port.js';
import { type ClusterState, isReassigning, type PartitionReport, type PartitionState } from './cluster-state.js';
import { ErrorCode } from '@millrace/protocol/internal';

/** Takes back the moves of these partitions. */
export async function revert(port: ClusterPort, partitions: readonly PartitionState[]): Promise<void> {
  const reassignments = partitions.filter(isReassigning).map(({ topic, partition }) => ({ topic, partition, replicas: null }));
  // A move between log directories ends when the replica is sent to where it still is.
  const directories = partitions.flatMap(({ topic, partition, logs, futureLogs }) =>
    logs
      .filter((log) => futureLogs.some(({ brokerId }) => brokerId === log.brokerId))
      .map(({ brokerId, path }) => ({ topic, partition, brokerId, path })),
  );
  const refusals = [
    ...(reassignments.length === 0 ? [] : await port.reassign(reassignments, true)),
    ...(directories.length === 0 ? [] : await port.moveDirectories(directories)),
  ];
  for (const { error } of refusals) if (error.code !== ErrorCode.NO_REASSIGNMENT_IN_PROGRESS) throw error;
}

/** Cancelling removes the added replicas, also those that are in sync already and that min.insync.replicas now depends on. */
export function canRevert({ inSyncReplicas, addingReplicas, minInSyncReplicas }: PartitionReport): boolean {
  const staying = inSyncReplicas.filter((id) => !addingReplicas.includes(id)).length;
  return staying > 0 && staying >= Math.min(minInSyncReplicas, inSyncReplicas.length);
}

/** The moves towards brokers that are to leave. If such a broker is dead, they would never end. */
export function movesTowards({ partitions }: ClusterState, brokerIds: readonly number[]): PartitionState[] {
  return partitions.filter((partition) => partition.addingReplicas.some((id) => brokerIds.includes(id)) && canRevert(partition));
}
