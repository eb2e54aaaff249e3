/** AssignReplicasToDirs (KIP-858): a broker reports which log directories have its replicas. */
import { AclOperation } from '@millrace/protocol/internal';
import { assignReplicasToDirsApi, type AssignReplicasToDirsResponse } from '@millrace/protocol/messages/assign-replicas-to-dirs';
import { onCluster } from '../access/guard.js';
import { type ControllerHandler, controllerHandler } from './shared/controller.js';

export const assignReplicasToDirs: ControllerHandler = controllerHandler(assignReplicasToDirsApi, {
  permission: onCluster(AclOperation.CLUSTER_ACTION, refuse),
  decide: (controller, request) => controller.assignReplicasToDirs(request),
  refuse,
});

function refuse(errorCode: number): AssignReplicasToDirsResponse {
  return { throttleTimeMs: 0, errorCode, directories: [] };
}
