/** EndTxn: commits or aborts a transaction. From version 5 on the producer continues with a new epoch (KIP-890). */
import { type Decoded, ErrorCode } from '@millrace/protocol/internal';
import type { EndTxnRequest, EndTxnResponse } from '@millrace/protocol/messages/end-txn';
import {
  end,
  fencedErrorCode,
  respondOnly,
  respondWith,
  supportsVersion,
  type TransactionContext,
  type TransactionDecision,
  type TransactionEnvironment,
} from './decision.js';
import {
  bumpsEpoch,
  complete,
  isExhausted,
  isPrepared,
  MAX_CLIENT_EPOCH,
  NO_PRODUCER_EPOCH,
  NO_PRODUCER_ID,
  prepare,
  type Producer,
  type Transaction,
} from './transaction.js';
import type { Transactions } from './transactions.js';

type Request = Decoded<EndTxnRequest>;

const FIRST_VERSION_WITH_FENCED = 2;
const FIRST_VERSION_WITH_EPOCH_BUMP = 5;
const noProducer: Producer = { producerId: NO_PRODUCER_ID, producerEpoch: NO_PRODUCER_EPOCH };

export function endTxn(
  environment: TransactionEnvironment,
  transactions: Transactions,
  request: Request,
  context: TransactionContext,
): TransactionDecision {
  const current = transactions.get(request.transactionalId);
  if (request.transactionalId === '') return respondOnly(context, response(ErrorCode.INVALID_REQUEST));
  if (current === undefined) return respondOnly(context, response(ErrorCode.INVALID_PRODUCER_ID_MAPPING));
  return context.apiVersion < FIRST_VERSION_WITH_EPOCH_BUMP
    ? endWithoutBump(environment, current, request, context)
    : endWithBump(environment, current, request, context);
}

function response(errorCode: number, { producerId, producerEpoch }: Producer = noProducer): EndTxnResponse {
  return { throttleTimeMs: 0, errorCode, producerId, producerEpoch };
}

function endWithoutBump(
  environment: TransactionEnvironment,
  current: Transaction,
  request: Request,
  context: TransactionContext,
): TransactionDecision {
  const fail = (errorCode: ErrorCode): TransactionDecision =>
    respondOnly(context, response(fencedErrorCode(errorCode, context, FIRST_VERSION_WITH_FENCED)));
  if (request.producerId !== current.producerId) return fail(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
  if (request.producerEpoch !== current.producerEpoch) return fail(ErrorCode.PRODUCER_FENCED);
  if (isPrepared(current)) return fail(ErrorCode.CONCURRENT_TRANSACTIONS);
  if (current.state !== 'Ongoing') return fail(hasEnded(current, request) ? ErrorCode.NONE : ErrorCode.INVALID_TXN_STATE);
  const prepared = prepare(current, request.committed ? 'PrepareCommit' : 'PrepareAbort', 0, NO_PRODUCER_ID, context.now);
  return respondWith(end(environment, prepared, context.now), context, response(ErrorCode.NONE));
}

function endWithBump(
  environment: TransactionEnvironment,
  current: Transaction,
  request: Request,
  context: TransactionContext,
): TransactionDecision {
  const fail = (errorCode: ErrorCode): TransactionDecision => respondOnly(context, response(errorCode));
  if (isPrepared(current)) return fail(ErrorCode.CONCURRENT_TRANSACTIONS);
  const isRepeated = hasEndedEpoch(current, request);
  if (request.producerId !== current.producerId && !isRepeated) return fail(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
  if (request.producerEpoch !== current.producerEpoch && !isRepeated) return fail(ErrorCode.PRODUCER_FENCED);
  if (isRepeated) {
    return hasEnded(current, request) ? respondOnly(context, response(ErrorCode.NONE, current)) : fail(ErrorCode.INVALID_TXN_STATE);
  }
  // A producer may abort without a transaction: it does not know whether a failed request has started one.
  if (current.state !== 'Ongoing' && request.committed) return fail(ErrorCode.INVALID_TXN_STATE);
  if (!supportsVersion(environment, 2)) return fail(ErrorCode.UNSUPPORTED_VERSION);
  const nextProducerId = isExhausted(current.producerEpoch) ? environment.takeProducerId() : NO_PRODUCER_ID;
  if (nextProducerId === null) return fail(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
  const prepared = prepare(current, request.committed ? 'PrepareCommit' : 'PrepareAbort', 2, nextProducerId, context.now);
  return respondWith(end(environment, prepared, context.now), context, response(ErrorCode.NONE, complete(prepared, context.now)));
}

/** Whether the last transaction has ended as requested. */
function hasEnded({ state }: Transaction, { committed }: Request): boolean {
  return state === (committed ? 'CompleteCommit' : 'CompleteAbort');
}

/**
 * Whether the last transaction ended the epoch of the request. Then the producer repeats it, because it got no response. Kafka 4.4 does
 * not check the version of that transaction, so a fenced producer can get the epoch of an old client that has replaced it.
 */
function hasEndedEpoch(current: Transaction, { producerId, producerEpoch }: Producer): boolean {
  if (current.state !== 'CompleteCommit' && current.state !== 'CompleteAbort') return false;
  if (!bumpsEpoch(current.transactionVersion)) return false;
  if (producerId === current.producerId && producerEpoch + 1 === current.producerEpoch) return true;
  return producerId === current.previousProducerId && producerEpoch === MAX_CLIENT_EPOCH && current.producerEpoch === 0;
}
