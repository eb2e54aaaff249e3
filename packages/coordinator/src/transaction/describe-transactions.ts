/** DescribeTransactions and ListTransactions. */
import { type Decoded, ErrorCode } from '@millrace/protocol/internal';
import type { DescribeTransactionsRequest, DescribeTransactionsResponse } from '@millrace/protocol/messages/describe-transactions';
import type { ListTransactionsRequest, ListTransactionsResponse } from '@millrace/protocol/messages/list-transactions';
import { respondOnly, type TransactionContext, type TransactionDecision } from './decision.js';
import { type Transaction, transactionStates } from './transaction.js';
import type { Transactions } from './transactions.js';

type Description = DescribeTransactionsResponse['transactionStates'][number];

/** States that Kafka never logs. They are valid filters that match nothing. */
const unloggedStates = ['Dead', 'PrepareEpochFence'];
const knownStates: ReadonlySet<string> = new Set([...transactionStates, ...unloggedStates]);

export function describeTransactions(
  transactions: Transactions,
  request: Decoded<DescribeTransactionsRequest>,
  context: TransactionContext,
): TransactionDecision {
  const body: DescribeTransactionsResponse = {
    throttleTimeMs: 0,
    transactionStates: request.transactionalIds.map((transactionalId) => describe(transactions, transactionalId)),
  };
  return respondOnly(context, body);
}

function describe(transactions: Transactions, transactionalId: string): Description {
  const transaction = transactions.get(transactionalId);
  if (transaction === undefined) {
    return {
      errorCode: transactionalId === '' ? ErrorCode.INVALID_REQUEST : ErrorCode.TRANSACTIONAL_ID_NOT_FOUND,
      transactionalId,
      transactionState: '',
      transactionTimeoutMs: 0,
      transactionStartTimeMs: 0,
      producerId: 0,
      producerEpoch: 0,
      topics: [],
    };
  }
  const partitions = transactions.markersOf(transactionalId)?.unwritten ?? transaction.partitions;
  return {
    errorCode: ErrorCode.NONE,
    transactionalId,
    transactionState: transaction.state,
    transactionTimeoutMs: transaction.timeoutMs,
    transactionStartTimeMs: transaction.startMs,
    producerId: transaction.producerId,
    producerEpoch: transaction.producerEpoch,
    topics: [...partitions].map(([topic, indexes]) => ({ topic, partitions: [...indexes] })),
  };
}

/** @param matchesPattern tests a transactional ID against the pattern of the request */
export function listTransactions(
  transactions: Transactions,
  request: Decoded<ListTransactionsRequest>,
  matchesPattern: (transactionalId: string) => boolean,
  context: TransactionContext,
): TransactionDecision {
  const { stateFilters, producerIdFilters, durationFilter } = request;
  const [states, producerIds] = [new Set(stateFilters), new Set(producerIdFilters)];
  // A producer without a transaction has the start -1, so it passes every duration filter, as in Kafka.
  const isListed = ({ transactionalId, state, producerId, startMs }: Transaction): boolean =>
    (producerIdFilters.length === 0 || producerIds.has(producerId)) &&
    (stateFilters.length === 0 || states.has(state)) &&
    (durationFilter < 0 || context.now - startMs > durationFilter) &&
    matchesPattern(transactionalId);
  const body: ListTransactionsResponse = {
    throttleTimeMs: 0,
    errorCode: ErrorCode.NONE,
    unknownStateFilters: stateFilters.filter((state) => !knownStates.has(state)),
    transactionStates: [...transactions.all()]
      .filter(isListed)
      .map(({ transactionalId, producerId, state }) => ({ transactionalId, producerId, transactionState: state })),
  };
  return respondOnly(context, body);
}
