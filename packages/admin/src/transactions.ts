/** Transactions as their coordinators see them, and the end of those that hang (KIP-664, KIP-994, KIP-1152). */
import { byTopic, type Api, type TopicPartition } from '@millrace/network-client';
import { ErrorCode, KafkaError, type Decoded } from '@millrace/protocol/internal';
import { describeTransactionsApi, type DescribeTransactionsResponse } from '@millrace/protocol/messages/describe-transactions';
import { initProducerIdApi } from '@millrace/protocol/messages/init-producer-id';
import { listTransactionsApi } from '@millrace/protocol/messages/list-transactions';
import { writeTxnMarkersApi } from '@millrace/protocol/messages/write-txn-markers';
import { itemError, retry, sendToBrokers, throwIfError, type AdminContext, type ItemResult } from './admin-context.js';
import { sendToLeaders } from './partition-leaders.js';

/** Version 6 is for two-phase commit and not stable yet. */
const INIT_PRODUCER_ID_MAX_VERSION = 5;

export interface TransactionFilter {
  /** States by Kafka's names, such as 'Ongoing'. */
  states?: readonly string[] | undefined;
  producerIds?: readonly number[] | undefined;
  /** Only transactions that have run for longer. */
  minDurationMs?: number | undefined;
  /** A regular expression (RE2) that must match the whole transactional ID. */
  transactionalIdPattern?: string | undefined;
  /** Only those that these brokers coordinate. The other brokers need not respond. */
  brokerIds?: readonly number[] | undefined;
}

export interface TransactionListing {
  readonly transactionalId: string;
  /** The broker that coordinates it. */
  readonly coordinatorId: number;
  readonly producerId: number;
  /** 'Ongoing', 'CompleteCommit', … */
  readonly state: string;
}

export async function listTransactions(context: AdminContext, filter: TransactionFilter = {}): Promise<TransactionListing[]> {
  const { states = [], producerIds = [], minDurationMs, transactionalIdPattern } = filter;
  const responses = await sendToBrokers(context, filter.brokerIds, listTransactionsApi, (version) => {
    if ((version < 1 && minDurationMs !== undefined) || (version < 2 && transactionalIdPattern !== undefined))
      throw new KafkaError(ErrorCode.UNSUPPORTED_VERSION, 'ListTransactions: the broker does not support this filter');
    return {
      stateFilters: [...states],
      producerIdFilters: [...producerIds],
      ...(minDurationMs === undefined ? {} : { durationFilter: minDurationMs }),
      ...(transactionalIdPattern === undefined ? {} : { transactionalIdPattern }),
    };
  });
  return responses.flatMap(({ nodeId: coordinatorId, response }) => {
    throwIfError(response.errorCode, `ListTransactions of broker ${coordinatorId}`);
    return response.transactionStates.map(({ transactionalId, producerId, transactionState: state }) => ({
      transactionalId,
      coordinatorId,
      producerId,
      state,
    }));
  });
}

export interface TransactionDescription extends ItemResult, TransactionListing {
  readonly producerEpoch: number;
  readonly timeoutMs: number;
  /** Milliseconds since the epoch, or -1 if no transaction is open. */
  readonly startTimeMs: number;
  /** Partitions that the transaction still has to be written to or ended in. */
  readonly partitions: readonly TopicPartition[];
}

export function describeTransactions(context: AdminContext, transactionalIds: readonly string[]): Promise<TransactionDescription[]> {
  return Promise.all(transactionalIds.map((transactionalId) => describeTransaction(context, transactionalId)));
}

async function describeTransaction(context: AdminContext, transactionalId: string): Promise<TransactionDescription> {
  const message = { transactionalIds: [transactionalId] };
  const errorOf = (response: Decoded<DescribeTransactionsResponse>): number =>
    response.transactionStates[0]?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
  const { response, coordinatorId } = await toCoordinator(context, transactionalId, describeTransactionsApi, message, errorOf);
  const state = response.transactionStates[0];
  return {
    transactionalId,
    coordinatorId,
    error: itemError(errorOf(response), `transactionalId '${transactionalId}'`),
    producerId: state?.producerId ?? -1,
    producerEpoch: state?.producerEpoch ?? -1,
    state: state?.transactionState ?? '',
    timeoutMs: state?.transactionTimeoutMs ?? -1,
    startTimeMs: state?.transactionStartTimeMs ?? -1,
    partitions: (state?.topics ?? []).flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition }))),
  };
}

/** An open transaction in one partition, as `describeProducers` returns it. */
export interface HangingTransaction extends TopicPartition {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly coordinatorEpoch: number;
}

export async function abortTransaction(context: AdminContext, transaction: HangingTransaction): Promise<void> {
  const { producerId, producerEpoch, coordinatorEpoch } = transaction;
  const [result] = await sendToLeaders(context, [transaction], {
    what: 'aborting a transaction',
    send: async (nodeId, topics) => {
      const named = [...byTopic([...topics.values()].flat())].map(([name, list]) => ({
        name,
        partitionIndexes: list.map(({ partition }) => partition),
      }));
      const marker = { producerId, producerEpoch, coordinatorEpoch, transactionResult: false, topics: named };
      const response = await context.client.send(nodeId, writeTxnMarkersApi, { markers: [marker] });
      return response.markers.flatMap((written) =>
        written.topics.flatMap(({ name: topic, partitions }) =>
          partitions.map(({ partitionIndex: partition, errorCode }) => ({
            topic,
            partition,
            error: itemError(errorCode, `abort in ${topic}-${partition}`),
          })),
        ),
      );
    },
    failed: ({ topic, partition }, error) => ({ topic, partition, error }),
  });
  if (result !== undefined && result.error !== null) throw result.error;
}

export async function fenceProducer(context: AdminContext, transactionalId: string): Promise<void> {
  const message = { transactionalId, transactionTimeoutMs: context.client.settings.requestTimeoutMs };
  const { response } = await toCoordinator(context, transactionalId, initProducerIdApi, message, ({ errorCode }) => errorCode);
  throwIfError(response.errorCode, `transactionalId '${transactionalId}'`);
}

/** Sends to the transaction's coordinator, and again while it is loading, has moved, or ends the previous transaction. */
async function toCoordinator<Request, Response>(
  context: AdminContext,
  transactionalId: string,
  request: Api<Request, Response>,
  message: Request,
  code: (response: Decoded<Response>) => number,
): Promise<{ response: Decoded<Response>; coordinatorId: number }> {
  const what = `${request.name} for transactionalId '${transactionalId}'`;
  const { client } = context;
  return retry(context, what, async () => {
    const { nodeId: coordinatorId } = await client.coordinators.find('transaction', transactionalId);
    const maxVersion = request.key === initProducerIdApi.key ? INIT_PRODUCER_ID_MAX_VERSION : request.request.maxVersion;
    const response = await client.sendToCoordinator('transaction', transactionalId, request, message, { maxVersion });
    const failure = new KafkaError(code(response));
    if (!failure.retriable) return { response, coordinatorId };
    if (failure.code !== ErrorCode.CONCURRENT_TRANSACTIONS) client.coordinators.forget('transaction', transactionalId);
    throw failure;
  });
}
