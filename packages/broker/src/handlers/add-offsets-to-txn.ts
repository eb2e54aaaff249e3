/** AddOffsetsToTxn (KIP-98): the offsets of a group become part of a transaction. */
import { ErrorCode, type Decoded } from '@millrace/protocol';
import {
  addOffsetsToTxnRequest,
  type AddOffsetsToTxnRequest,
  addOffsetsToTxnResponse,
  type AddOffsetsToTxnResponse,
} from '@millrace/protocol/messages/add-offsets-to-txn';
import { ensureGroupMetadataTopic } from '../metadata/auto-create-topics.js';
import type { BrokerServices } from '../node/broker-services.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';

export const addOffsetsToTxn: AnyHandler = handler({
  request: addOffsetsToTxnRequest,
  response: addOffsetsToTxnResponse,
  next: 'after-response',
  async handle(
    node: BrokerServices,
    request: Decoded<AddOffsetsToTxnRequest>,
    { apiVersion }: RequestContext,
  ): Promise<AddOffsetsToTxnResponse> {
    const failure = (errorCode: number): AddOffsetsToTxnResponse => ({ throttleTimeMs: 0, errorCode });
    if (request.transactionalId === '') return failure(ErrorCode.INVALID_REQUEST);
    // The partition of the group is known only when the topic exists.
    if (!(await ensureGroupMetadataTopic(node))) return failure(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    const partition = node.groups.partitionFor(request.groupId);
    return node.transactions.handle<AddOffsetsToTxnResponse>(
      request.transactionalId,
      (core, means) => core.addOffsetsToTxn(request, partition, { ...means, apiVersion }),
      failure,
    );
  },
});
