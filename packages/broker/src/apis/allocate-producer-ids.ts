/** AllocateProducerIds (KIP-730): a broker gets a block of producer IDs. */
import { AclOperation } from '@millrace/protocol/internal';
import { allocateProducerIdsApi, type AllocateProducerIdsResponse } from '@millrace/protocol/messages/allocate-producer-ids';
import { onCluster } from '../access/guard.js';
import { type ControllerHandler, controllerHandler } from './shared/controller.js';

export const allocateProducerIds: ControllerHandler = controllerHandler(allocateProducerIdsApi, {
  permission: onCluster(AclOperation.CLUSTER_ACTION, refuse),
  // Apache Kafka accepts it there, although no client sends it.
  allowsEnvelope: true,
  decide: (controller, request) => controller.allocateProducerIds(request),
  refuse,
});

function refuse(errorCode: number): AllocateProducerIdsResponse {
  return { throttleTimeMs: 0, errorCode, producerIdStart: -1, producerIdLen: 0 };
}
