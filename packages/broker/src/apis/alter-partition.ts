/** AlterPartition (KIP-497): a leader changes the in-sync replicas of its partitions. */
import { AclOperation } from '@millrace/protocol/internal';
import { alterPartitionApi, type AlterPartitionResponse } from '@millrace/protocol/messages/alter-partition';
import { onCluster } from '../access/guard.js';
import { type ControllerHandler, controllerHandler } from './shared/controller.js';

export const alterPartition: ControllerHandler = controllerHandler(alterPartitionApi, {
  permission: onCluster(AclOperation.CLUSTER_ACTION, refuse),
  decide: (controller, request) => controller.alterPartition(request),
  refuse,
});

function refuse(errorCode: number): AlterPartitionResponse {
  return { throttleTimeMs: 0, errorCode, topics: [] };
}
