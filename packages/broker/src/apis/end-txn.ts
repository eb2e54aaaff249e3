/** EndTxn (KIP-98, KIP-890): commits or aborts a transaction. */
import { AclOperation, AclResourceType, ErrorCode } from '@millrace/protocol/internal';
import { endTxnApi, type EndTxnResponse } from '@millrace/protocol/messages/end-txn';
import { denied } from '../access/guard.js';
import { type AnyHandler, handler } from './handler.js';

export const endTxn: AnyHandler = handler(endTxnApi, {
  permission: (access, { transactionalId }) =>
    access.allows(AclOperation.WRITE, AclResourceType.TRANSACTIONAL_ID, transactionalId)
      ? null
      : denied(refuse(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED)),
  async handle(node, request, { apiVersion }): Promise<EndTxnResponse> {
    if (request.transactionalId === '') return refuse(ErrorCode.INVALID_REQUEST);
    return node.transactions.handle<EndTxnResponse>(
      request.transactionalId,
      (core, means) => core.endTxn(request, { ...means, apiVersion }),
      refuse,
    );
  },
});

function refuse(errorCode: number): EndTxnResponse {
  return { throttleTimeMs: 0, errorCode };
}
