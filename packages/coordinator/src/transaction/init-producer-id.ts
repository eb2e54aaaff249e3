/** InitProducerId (KIP-98, KIP-360): gives a transactional ID to a producer, and fences the one that had it before. */
import { type Decoded, ErrorCode } from '@millrace/protocol/internal';
import type { InitProducerIdRequest, InitProducerIdResponse } from '@millrace/protocol/messages/init-producer-id';
import {
  end,
  fencedErrorCode,
  respondOnly,
  respondWith,
  type TransactionContext,
  type TransactionDecision,
  type TransactionEnvironment,
  write,
} from './decision.js';
import {
  isExhausted,
  isPrepared,
  newTransactionalId,
  NO_PRODUCER_EPOCH,
  NO_PRODUCER_ID,
  type Producer,
  type Transaction,
  withProducer,
} from './transaction.js';
import { abortEvent, fenceProducer } from './time-outs.js';
import type { Transactions } from './transactions.js';

type Request = Decoded<InitProducerIdRequest>;

const FIRST_VERSION_WITH_FENCED = 4;

export function initProducerId(
  environment: TransactionEnvironment,
  transactions: Transactions,
  request: Request,
  context: TransactionContext,
): TransactionDecision {
  const next = decide(environment, transactions, request, context);
  if (typeof next === 'number') return respondOnly(context, failure(fencedErrorCode(next, context, FIRST_VERSION_WITH_FENCED)));
  // The producer retries until its open transaction is aborted. Only then it gets an epoch.
  if (isPrepared(next)) {
    const logEvents = [
      abortEvent(transactions.get(next.transactionalId)!, 'a producer initialized its transactional ID again', context.now),
    ];
    return { ...respondWith(end(environment, next, context.now), context, failure(ErrorCode.CONCURRENT_TRANSACTIONS)), logEvents };
  }
  const { producerId, producerEpoch } = next;
  const body: InitProducerIdResponse = { throttleTimeMs: 0, errorCode: ErrorCode.NONE, producerId, producerEpoch };
  return respondWith(write(environment, next), context, body);
}

function failure(errorCode: number): InitProducerIdResponse {
  return { throttleTimeMs: 0, errorCode, producerId: NO_PRODUCER_ID, producerEpoch: NO_PRODUCER_EPOCH };
}

/** Returns the next state, or an error code. */
function decide(
  environment: TransactionEnvironment,
  transactions: Transactions,
  request: Request,
  { now }: TransactionContext,
): Transaction | ErrorCode {
  const { transactionalId, transactionTimeoutMs: timeoutMs } = request;
  if ((request.producerId === NO_PRODUCER_ID) !== (request.producerEpoch === NO_PRODUCER_EPOCH)) return ErrorCode.INVALID_REQUEST;
  if (transactionalId === null || transactionalId === '') return ErrorCode.INVALID_REQUEST;
  if (timeoutMs <= 0 || timeoutMs > environment.maxTimeoutMs) return ErrorCode.INVALID_TRANSACTION_TIMEOUT;
  const current = transactions.get(transactionalId);
  if (current === undefined) {
    const producerId = environment.takeProducerId();
    return producerId === null ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS : newTransactionalId(transactionalId, producerId, timeoutMs, now);
  }
  const expected = request.producerId === NO_PRODUCER_ID ? null : request;
  if (isPrepared(current)) return ErrorCode.CONCURRENT_TRANSACTIONS;
  if (expected !== null && !hasProducerId(current, expected)) return ErrorCode.PRODUCER_FENCED;
  if (current.state === 'Ongoing') return fenceProducer(environment, current, now) ?? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
  return startOver(environment, current, expected, timeoutMs, now);
}

/** A producer may repeat the request in which its exhausted ID was replaced. */
function hasProducerId(current: Transaction, { producerId, producerEpoch }: Producer): boolean {
  return producerId === current.producerId || (producerId === current.previousProducerId && isExhausted(producerEpoch));
}

/** @param expected the producer that continues after an error; null for a new one */
function startOver(
  environment: TransactionEnvironment,
  current: Transaction,
  expected: Producer | null,
  timeoutMs: number,
  now: number,
): Transaction | ErrorCode {
  const { producerId, producerEpoch } = current;
  const isCurrent = expected === null || expected.producerEpoch === producerEpoch;
  const lastProducerEpoch = expected === null ? NO_PRODUCER_EPOCH : producerEpoch;
  if (isCurrent && isExhausted(producerEpoch)) {
    const newProducerId = environment.takeProducerId();
    if (newProducerId === null) return ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
    return withProducer(current, { producerId: newProducerId, producerEpoch: 0, lastProducerEpoch }, timeoutMs, now);
  }
  if (isCurrent) return withProducer(current, { producerId, producerEpoch: producerEpoch + 1, lastProducerEpoch }, timeoutMs, now);
  // A repeated request gets the same epoch again. A new producer would have reset the last epoch.
  if (expected.producerEpoch === current.lastProducerEpoch) return withProducer(current, current, timeoutMs, now);
  return ErrorCode.PRODUCER_FENCED;
}
