/** InitProducerId (KIP-98, KIP-360): the transaction coordinator decides for producers with a transactional ID. */
import { AclOperation, AclResourceType, ErrorCode } from '@millrace/protocol/internal';
import { initProducerIdApi, type InitProducerIdResponse } from '@millrace/protocol/messages/init-producer-id';
import { denied } from '../access/guard.js';
import { type AnyHandler, handler } from './handler.js';

const NONE = -1;
/** While the cluster has no controller. Clients retry after this error, but give up after others, such as REQUEST_TIMED_OUT. */
const noProducerIds = ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;

export const initProducerId: AnyHandler = handler(initProducerIdApi, {
  permission(access, { transactionalId }) {
    if (transactionalId !== null) {
      return access.allows(AclOperation.WRITE, AclResourceType.TRANSACTIONAL_ID, transactionalId)
        ? null
        : denied(refuse(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED));
    }
    // Whoever may write to some topic may do so idempotently (KIP-679).
    const isAllowed =
      access.allowsOnCluster(AclOperation.IDEMPOTENT_WRITE, false) || access.allowsOnAny(AclOperation.WRITE, AclResourceType.TOPIC);
    return isAllowed ? null : denied(refuse(ErrorCode.CLUSTER_AUTHORIZATION_FAILED));
  },
  async handle(node, request, { apiVersion }): Promise<InitProducerIdResponse> {
    if (request.transactionalId === '') return refuse(ErrorCode.INVALID_REQUEST);
    if (request.transactionalId !== null) {
      // The coordinator decides at once, so the IDs must be here before.
      if (!(await node.producerIds.fill())) return refuse(noProducerIds);
      return node.transactions.handle<InitProducerIdResponse>(
        request.transactionalId,
        (core, means) => core.initProducerId(request, { ...means, apiVersion }),
        refuse,
      );
    }
    if ((request.producerId === NONE) !== (request.producerEpoch === NONE)) return refuse(ErrorCode.INVALID_REQUEST);
    // Without a transactional ID the producer always gets a new producer ID, as in Kafka.
    const producerId = await node.producerIds.next();
    if (producerId === null) return refuse(noProducerIds);
    return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, producerId, producerEpoch: 0 };
  },
});

function refuse(errorCode: number): InitProducerIdResponse {
  return { throttleTimeMs: 0, errorCode, producerId: NONE, producerEpoch: NONE };
}
