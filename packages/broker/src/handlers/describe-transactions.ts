/** DescribeTransactions (KIP-664): the producers and partitions of transactions that this broker coordinates. */
import { ErrorCode, type Decoded } from '@millrace/protocol';
import {
  describeTransactionsRequest,
  type DescribeTransactionsRequest,
  describeTransactionsResponse,
  type DescribeTransactionsResponse,
} from '@millrace/protocol/messages/describe-transactions';
import type { BrokerServices } from '../node/broker-services.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';

type State = DescribeTransactionsResponse['transactionStates'][number];

export const describeTransactions: AnyHandler = handler({
  request: describeTransactionsRequest,
  response: describeTransactionsResponse,
  next: 'after-response',
  async handle(
    node: BrokerServices,
    request: Decoded<DescribeTransactionsRequest>,
    { apiVersion }: RequestContext,
  ): Promise<DescribeTransactionsResponse> {
    const responses = await Promise.all(
      request.transactionalIds.map(async (transactionalId) => {
        if (transactionalId === '') return { throttleTimeMs: 0, transactionStates: [failed('', ErrorCode.INVALID_REQUEST)] };
        return node.transactions.handle<DescribeTransactionsResponse>(
          transactionalId,
          (core, means) => core.describeTransactions({ ...request, transactionalIds: [transactionalId] }, { ...means, apiVersion }),
          (errorCode) => ({ throttleTimeMs: 0, transactionStates: [failed(transactionalId, errorCode)] }),
        );
      }),
    );
    return { throttleTimeMs: 0, transactionStates: responses.flatMap(({ transactionStates }) => transactionStates) };
  },
});

function failed(transactionalId: string, errorCode: number): State {
  return {
    errorCode,
    transactionalId,
    transactionState: '',
    transactionTimeoutMs: 0,
    transactionStartTimeMs: 0,
    producerId: 0,
    producerEpoch: 0,
    topics: [],
  };
}
