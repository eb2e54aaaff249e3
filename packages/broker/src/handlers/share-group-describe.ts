/** ShareGroupDescribe (KIP-932). */
import { type Decoded, ErrorCode, errorMessage } from '@millrace/protocol';
import {
  shareGroupDescribeRequest,
  type ShareGroupDescribeRequest,
  shareGroupDescribeResponse,
  type ShareGroupDescribeResponse,
} from '@millrace/protocol/messages/share-group-describe';
import type { BrokerServices } from '../node/broker-services.js';
import { supportsShareGroups } from '../share-groups/share-groups.js';
import { ALL_GROUP_OPERATIONS, OPERATIONS_NOT_REQUESTED } from './describe-groups.js';
import { groupContext } from './group-context.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';

export const shareGroupDescribe: AnyHandler = handler({
  request: shareGroupDescribeRequest,
  response: shareGroupDescribeResponse,
  next: 'after-response',
  async handle(
    node: BrokerServices,
    request: Decoded<ShareGroupDescribeRequest>,
    context: RequestContext,
  ): Promise<ShareGroupDescribeResponse> {
    const groupIds = [...new Set(request.groupIds)];
    const failure = (groupId: string, errorCode: number): ShareGroupDescribeResponse => {
      const state = { groupState: '', groupEpoch: 0, assignmentEpoch: 0, assignorName: '', members: [] };
      return { throttleTimeMs: 0, groups: [{ groupId, errorCode, errorMessage: errorMessage(errorCode), ...state }] };
    };
    const responses = await Promise.all(
      groupIds.map(async (groupId) => {
        if (!supportsShareGroups(node)) return failure(groupId, ErrorCode.UNSUPPORTED_VERSION);
        if (groupId === '') return failure(groupId, ErrorCode.INVALID_GROUP_ID);
        return node.groups.handle<ShareGroupDescribeResponse>(
          groupId,
          (core, given) => core.shareGroupDescribe({ ...request, groupIds: [groupId] }, groupContext(context, given)),
          (errorCode) => failure(groupId, errorCode),
        );
      }),
    );
    const authorizedOperations = request.includeAuthorizedOperations ? ALL_GROUP_OPERATIONS : OPERATIONS_NOT_REQUESTED;
    const groups = responses
      .flatMap((response) => response.groups)
      .map((group) => (group.errorCode === ErrorCode.NONE ? { ...group, authorizedOperations } : group));
    return { throttleTimeMs: 0, groups };
  },
});
