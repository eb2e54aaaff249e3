/** AddPartitionsToTxn and AddOffsetsToTxn: partitions join a transaction before data is written to them. */
import { type Decoded, ErrorCode } from '@millrace/protocol/internal';
import type { AddOffsetsToTxnRequest, AddOffsetsToTxnResponse } from '@millrace/protocol/messages/add-offsets-to-txn';
import type { AddPartitionsToTxnRequest, AddPartitionsToTxnResponse } from '@millrace/protocol/messages/add-partitions-to-txn';
import {
  fencedErrorCode,
  noDecision,
  respondWith,
  supportsVersion,
  type TransactionContext,
  type TransactionDecision,
  type TransactionEnvironment,
  write,
} from './decision.js';
import { hasAll, hasPartition, type TopicPartitions, topicPartitions } from './topic-partitions.js';
import { isPrepared, type Producer, withPartitions } from './transaction.js';
import type { Transactions } from './transactions.js';

export type AddPartitionsTransaction = Decoded<AddPartitionsToTxnRequest>['transactions'][number];
type Result = NonNullable<AddPartitionsToTxnResponse['resultsByTransaction']>[number];

const OFFSETS_TOPIC = '__consumer_offsets';
const FIRST_VERSION_WITH_FENCED = 2;
/** Brokers use these versions, for producers that support `transaction.version` 2 (KIP-890). */
const FIRST_VERSION_OF_BROKERS = 4;

/** Responds with the result of one transaction. */
export function addPartitionsToTxn(
  environment: TransactionEnvironment,
  transactions: Transactions,
  request: AddPartitionsTransaction,
  context: TransactionContext,
): TransactionDecision {
  const { transactionalId } = request;
  const partitions = topicPartitions(request.topics.map(({ name, partitions: indexes }) => [name, indexes]));
  const respond = (decision: TransactionDecision, errorCodeOf: (topic: string, partition: number) => number): TransactionDecision => {
    const body: Result = {
      transactionalId,
      topicResults: [...partitions].map(([name, indexes]) => ({
        name,
        resultsByPartition: [...indexes].map((index) => ({ partitionIndex: index, partitionErrorCode: errorCodeOf(name, index) })),
      })),
    };
    return respondWith(decision, context, body);
  };

  if (request.verifyOnly) return respond(noDecision(), verify(transactions, transactionalId, request));
  const transactionVersion = context.apiVersion >= FIRST_VERSION_OF_BROKERS ? 2 : 0;
  const { errorCode, decision } = add(environment, transactions, transactionalId, request, partitions, transactionVersion, context.now);
  return respond(decision, () => fencedErrorCode(errorCode, context, FIRST_VERSION_WITH_FENCED));
}

/** @param offsetsPartition the partition of `__consumer_offsets` that holds the group */
export function addOffsetsToTxn(
  environment: TransactionEnvironment,
  transactions: Transactions,
  request: Decoded<AddOffsetsToTxnRequest>,
  offsetsPartition: number,
  context: TransactionContext,
): TransactionDecision {
  const partitions = topicPartitions([[OFFSETS_TOPIC, [offsetsPartition]]]);
  // Producers with transaction.version 2 do not send this request.
  const { errorCode, decision } = add(environment, transactions, request.transactionalId, request, partitions, 0, context.now);
  const body: AddOffsetsToTxnResponse = { throttleTimeMs: 0, errorCode: fencedErrorCode(errorCode, context, FIRST_VERSION_WITH_FENCED) };
  return respondWith(decision, context, body);
}

function add(
  environment: TransactionEnvironment,
  transactions: Transactions,
  transactionalId: string,
  producer: Producer,
  partitions: TopicPartitions,
  transactionVersion: number,
  now: number,
): { readonly errorCode: ErrorCode; readonly decision: TransactionDecision } {
  const fail = (errorCode: ErrorCode): ReturnType<typeof add> => ({ errorCode, decision: noDecision() });
  if (transactionalId === '') return fail(ErrorCode.INVALID_REQUEST);
  const current = transactions.get(transactionalId);
  if (current === undefined) return fail(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
  // This comes first: the completion can replace the producer ID, and the client already has the new one.
  if (isPrepared(current)) return fail(ErrorCode.CONCURRENT_TRANSACTIONS);
  if (producer.producerId !== current.producerId) return fail(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
  if (producer.producerEpoch !== current.producerEpoch) return fail(ErrorCode.PRODUCER_FENCED);
  if (current.state === 'Ongoing' && hasAll(current.partitions, partitions)) return fail(ErrorCode.NONE);
  if (!supportsVersion(environment, transactionVersion)) return fail(ErrorCode.UNSUPPORTED_VERSION);
  return { errorCode: ErrorCode.NONE, decision: write(environment, withPartitions(current, partitions, transactionVersion, now)) };
}

/** Leaders ask this before they accept the first batch of a transaction, so that no late batch starts one that nobody ends. */
function verify(transactions: Transactions, transactionalId: string, producer: Producer): (topic: string, partition: number) => number {
  if (transactionalId === '') return () => ErrorCode.INVALID_REQUEST;
  const current = transactions.get(transactionalId);
  if (current?.producerId !== producer.producerId) return () => ErrorCode.INVALID_PRODUCER_ID_MAPPING;
  if (producer.producerEpoch !== current.producerEpoch) return () => ErrorCode.PRODUCER_FENCED;
  if (isPrepared(current)) return () => ErrorCode.CONCURRENT_TRANSACTIONS;
  return (topic, partition) => (hasPartition(current.partitions, topic, partition) ? ErrorCode.NONE : ErrorCode.TRANSACTION_ABORTABLE);
}
