/** InitProducerId (KIP-98, KIP-360): the transaction coordinator decides for producers with a transactional ID. */
import { ErrorCode, type Decoded } from '@millrace/protocol';
import {
  initProducerIdRequest,
  initProducerIdResponse,
  type InitProducerIdRequest,
  type InitProducerIdResponse,
} from '@millrace/protocol/messages/init-producer-id';
import type { BrokerServices } from '../node/broker-services.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';

const NONE = -1;
/** While the cluster has no controller. Clients retry after this error, but give up after others, such as REQUEST_TIMED_OUT. */
const noProducerIds = ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;

export const initProducerId: AnyHandler = handler({
  request: initProducerIdRequest,
  response: initProducerIdResponse,
  next: 'after-response',
  async handle(
    node: BrokerServices,
    request: Decoded<InitProducerIdRequest>,
    { apiVersion }: RequestContext,
  ): Promise<InitProducerIdResponse> {
    const failure = (errorCode: number): InitProducerIdResponse => ({
      throttleTimeMs: 0,
      errorCode,
      producerId: NONE,
      producerEpoch: NONE,
    });
    if (request.transactionalId === '') return failure(ErrorCode.INVALID_REQUEST);
    if (request.transactionalId !== null) {
      // The coordinator decides at once, so the IDs must be here before.
      if (!(await node.producerIds.fill())) return failure(noProducerIds);
      return node.transactions.handle<InitProducerIdResponse>(
        request.transactionalId,
        (core, means) => core.initProducerId(request, { ...means, apiVersion }),
        failure,
      );
    }
    if ((request.producerId === NONE) !== (request.producerEpoch === NONE)) return failure(ErrorCode.INVALID_REQUEST);
    // Without a transactional ID the producer always gets a new producer ID, as in Kafka.
    const producerId = await node.producerIds.next();
    if (producerId === null) return failure(noProducerIds);
    return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, producerId, producerEpoch: 0 };
  },
});
