/** ShareGroupDescribe (KIP-932). */
import { ErrorCode, errorMessage } from '@millrace/protocol/internal';
import { shareGroupDescribeApi, type ShareGroupDescribeResponse } from '@millrace/protocol/messages/share-group-describe';
import { supportsShareGroups } from '../share-groups/share-groups.js';
import { mayDescribeGroups, refusedGroup } from './shared/consumer-groups.js';
import { ALL_GROUP_OPERATIONS, groupContext, OPERATIONS_NOT_REQUESTED } from './shared/groups.js';
import { type AnyHandler, handler } from './handler.js';
import { inList } from './shared/request-limits.js';

export const shareGroupDescribe: AnyHandler = handler(shareGroupDescribeApi, {
  permission: mayDescribeGroups,
  async handle(node, request, context): Promise<ShareGroupDescribeResponse> {
    const groupIds = [...new Set(request.groupIds)];
    const failure = (groupId: string, errorCode: number): ShareGroupDescribeResponse => ({
      throttleTimeMs: 0,
      groups: [refusedGroup(groupId, errorCode, errorMessage(errorCode))],
    });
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
  dropRepeats: inList('groupIds'),
});
