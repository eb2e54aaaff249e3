/** AddOffsetsToTxn (KIP-98): the offsets of a group become part of a transaction. */
import { AclOperation, AclResourceType, ErrorCode } from '@millrace/protocol/internal';
import { addOffsetsToTxnApi, type AddOffsetsToTxnResponse } from '@millrace/protocol/messages/add-offsets-to-txn';
import { denied } from '../access/guard.js';
import { ensureGroupMetadataTopic } from '../metadata/auto-create-topics.js';
import { type AnyHandler, handler } from './handler.js';

export const addOffsetsToTxn: AnyHandler = handler(addOffsetsToTxnApi, {
  permission(access, { transactionalId, groupId }) {
    if (!access.allows(AclOperation.WRITE, AclResourceType.TRANSACTIONAL_ID, transactionalId)) {
      return denied(refuse(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED));
    }
    return access.allows(AclOperation.READ, AclResourceType.GROUP, groupId) ? null : denied(refuse(ErrorCode.GROUP_AUTHORIZATION_FAILED));
  },
  async handle(node, request, { apiVersion }): Promise<AddOffsetsToTxnResponse> {
    if (request.transactionalId === '') return refuse(ErrorCode.INVALID_REQUEST);
    // The partition of the group is known only when the topic exists.
    if (!(await ensureGroupMetadataTopic(node))) return refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    const partition = node.groups.partitionFor(request.groupId);
    return node.transactions.handle<AddOffsetsToTxnResponse>(
      request.transactionalId,
      (core, means) => core.addOffsetsToTxn(request, partition, { ...means, apiVersion }),
      refuse,
    );
  },
});

function refuse(errorCode: number): AddOffsetsToTxnResponse {
  return { throttleTimeMs: 0, errorCode };
}
