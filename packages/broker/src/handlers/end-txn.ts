/** EndTxn (KIP-98, KIP-890): commits or aborts a transaction. */
import { ErrorCode, type Decoded } from '@millrace/protocol';
import { endTxnRequest, type EndTxnRequest, endTxnResponse, type EndTxnResponse } from '@millrace/protocol/messages/end-txn';
import type { BrokerServices } from '../node/broker-services.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';

export const endTxn: AnyHandler = handler({
  request: endTxnRequest,
  response: endTxnResponse,
  next: 'after-response',
  async handle(node: BrokerServices, request: Decoded<EndTxnRequest>, { apiVersion }: RequestContext): Promise<EndTxnResponse> {
    const failure = (errorCode: number): EndTxnResponse => ({ throttleTimeMs: 0, errorCode });
    if (request.transactionalId === '') return failure(ErrorCode.INVALID_REQUEST);
    return node.transactions.handle<EndTxnResponse>(
      request.transactionalId,
      (core, means) => core.endTxn(request, { ...means, apiVersion }),
      failure,
    );
  },
});
