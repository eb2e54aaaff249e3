/** DescribeTransactions (KIP-664): the producers and partitions of transactions that this broker coordinates. */
import { AclOperation, AclResourceType, ErrorCode } from '@millrace/protocol/internal';
import { describeTransactionsApi, type DescribeTransactionsResponse } from '@millrace/protocol/messages/describe-transactions';
import { split } from '../access/guard.js';
import { type AnyHandler, handler } from './handler.js';
import { inList } from './shared/request-limits.js';

type State = DescribeTransactionsResponse['transactionStates'][number];

export const describeTransactions: AnyHandler = handler(describeTransactionsApi, {
  permission(access, request) {
    const { allowed } = split(request.transactionalIds, (id) => access.allows(AclOperation.DESCRIBE, AclResourceType.TRANSACTIONAL_ID, id));
    return {
      request: allowed.length === 0 ? null : { ...request, transactionalIds: allowed },
      complete: (response) => {
        const found = new Map((response?.transactionStates ?? []).map((state) => [state.transactionalId, state]));
        const transactionStates = request.transactionalIds.map((transactionalId) => {
          const state = found.get(transactionalId);
          if (state === undefined) return failed(transactionalId, ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
          return {
            ...state,
            topics: state.topics.filter(({ topic }) => access.allows(AclOperation.DESCRIBE, AclResourceType.TOPIC, topic)),
          };
        });
        return { throttleTimeMs: 0, transactionStates };
      },
    };
  },
  async handle(node, request, { apiVersion }): Promise<DescribeTransactionsResponse> {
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
  dropRepeats: inList('transactionalIds'),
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
