/** Produce (KIP-98, KIP-110, KIP-467, KIP-516): appends one batch per partition, and responds as `acks` requires. */
import { AclOperation, AclResourceType, ErrorCode, type Decoded } from '@millrace/protocol/internal';
import {
  produceApi,
  type ProduceRequest,
  type ProduceRequestTopicProduceData,
  type ProduceResponse,
  type ProduceResponseTopicProduceResponse,
} from '@millrace/protocol/messages/produce';
import { checkTopics, denied, requestedName } from '../access/guard.js';
import { CloseConnection } from '../network/client-connection.js';
import { append, appendInSteps, failedPartition, hasManyPartitions, noResponse } from './produce/append.js';
import { checkAhead } from './produce/check-ahead.js';
import type { ProduceResult } from './produce/delayed-produce.js';
import type { BrokerServices } from './services.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';
import { hasSeveralProducers, hasTransactional, unverified, verifyAndAppend } from './produce/transactions.js';
import { afterBacklog, hasBacklog } from './produce/write-backlog.js';

type Topic = Decoded<ProduceRequestTopicProduceData>;

/** A budget in time would not cover the writes at the end of the same turn, which take several times as long as the appends. */
const ONE_STEP_PER_TURN = 0;

export const produce: AnyHandler = handler(produceApi, {
  permission(access, request, context) {
    const { transactionalId, acks } = request;
    // Without a response, a closed connection is the only sign of an error.
    const reported = (response: ProduceResponse): ProduceResponse => {
      if (acks === 0) throw new CloseConnection('acks=0 and the client may not write to all topics of the request');
      return response;
    };
    const mayWriteId = (): boolean =>
      transactionalId !== null && access.allows(AclOperation.WRITE, AclResourceType.TRANSACTIONAL_ID, transactionalId);
    if (hasTransactional(request) && !mayWriteId())
      return denied(reported(refuseAll(request, ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED)));
    const nameOf = (topic: Topic): string | undefined => requestedName(topic, context);
    const { allowed, refused } = checkTopics(access, AclOperation.WRITE, request.topicData, nameOf, (topic) => topic.partitionData.length);
    if (refused.length === 0) return null;
    const results = refused.map(({ topic, errorCode }) => refuseTopic(topic, errorCode));
    return {
      request: allowed.length === 0 ? null : { ...request, topicData: allowed },
      complete: (response) => reported({ ...response, responses: [...(response?.responses ?? []), ...results] }),
    };
  },
  next: 'after-effect',
  countErrors({ responses }, errors): void {
    for (const { partitionResponses } of responses) for (const { errorCode } of partitionResponses) errors.error(errorCode);
  },
  handle(node, request, context): ProduceResult {
    const { acks } = request;
    if (acks !== 0 && acks !== 1 && acks !== -1) return refuseAll(request, ErrorCode.INVALID_REQUIRED_ACKS);
    const hasId = request.transactionalId !== null;
    if (hasId ? hasSeveralProducers(request) : hasTransactional(request)) {
      const refusal = refuseAll(request, hasId ? ErrorCode.INVALID_PRODUCER_ID_MAPPING : ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
      return acks === 0 ? noResponse(refusal.responses) : refusal;
    }
    return appendInOrder(node, request, context);
  },
});

/** Batches must be appended in the order of the requests. If one has to wait, the connection starts no further request. */
function appendInOrder(node: BrokerServices, request: Decoded<ProduceRequest>, context: RequestContext): ProduceResult {
  const checked = hasBacklog(node, request, context)
    ? afterBacklog(node, request, context).then(() => checkAhead(node, request, context))
    : checkAhead(node, request, context);
  const needsSteps = request.transactionalId === null && hasManyPartitions(request);
  if (!needsSteps && !(checked instanceof Promise) && unverified(node, request, context).length === 0)
    return append(node, request, context, checked, () => ErrorCode.NONE);
  // The response may take longer than the append, so the promise of the append must not include it.
  const appended = needsSteps
    ? Promise.resolve(checked).then((done) =>
        node.platform.timers.runStepped(appendInSteps(node, request, context, done), ONE_STEP_PER_TURN),
      )
    : verifyAndAppend(node, request, context, checked);
  context.connection.holdUntil(appended);
  return appended.then(({ response }) => response);
}

function refuseAll(request: Decoded<ProduceRequest>, errorCode: number): ProduceResponse {
  return { responses: request.topicData.map((topic) => refuseTopic(topic, errorCode)), throttleTimeMs: 0 };
}

function refuseTopic({ name, topicId, partitionData }: Topic, errorCode: number): ProduceResponseTopicProduceResponse {
  return { name, topicId, partitionResponses: partitionData.map(({ index }) => failedPartition(index, errorCode, null)) };
}
