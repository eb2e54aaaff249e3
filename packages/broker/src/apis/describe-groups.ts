/** DescribeGroups (KIP-430, KIP-1043): classic groups with their members. */
import { AclOperation, AclResourceType, ErrorCode } from '@millrace/protocol/internal';
import { describeGroupsApi, type DescribeGroupsResponse } from '@millrace/protocol/messages/describe-groups';
import { split } from '../access/guard.js';
import { ALL_GROUP_OPERATIONS, groupContext, OPERATIONS_NOT_REQUESTED, withOperations } from './shared/groups.js';
import { type AnyHandler, handler } from './handler.js';
import { inList } from './shared/request-limits.js';

export const describeGroups: AnyHandler = handler(describeGroupsApi, {
  permission(access, request) {
    const { allowed, denied: refused } = split(request.groups, (groupId) =>
      access.allows(AclOperation.DESCRIBE, AclResourceType.GROUP, groupId),
    );
    const errorCode = ErrorCode.GROUP_AUTHORIZATION_FAILED;
    return {
      request: allowed.length === 0 ? null : { ...request, groups: allowed },
      complete: (response) => ({
        ...response,
        groups: [
          ...(response?.groups ?? []).map((group) => withOperations(access, group, request.includeAuthorizedOperations)),
          ...refused.map((groupId) => failed(groupId, errorCode)),
        ],
      }),
    };
  },
  async handle(node, request, context): Promise<DescribeGroupsResponse> {
    const authorizedOperations = request.includeAuthorizedOperations ? ALL_GROUP_OPERATIONS : OPERATIONS_NOT_REQUESTED;
    const responses = await Promise.all(
      request.groups.map((groupId) =>
        node.groups.handle<DescribeGroupsResponse>(
          groupId,
          (core, given) => core.describeGroups({ ...request, groups: [groupId] }, groupContext(context, given)),
          (errorCode) => ({ groups: [failed(groupId, errorCode)] }),
        ),
      ),
    );
    const groups = responses
      .flatMap((response) => response.groups)
      .map((group) => (group.errorCode === ErrorCode.NONE ? { ...group, authorizedOperations } : group));
    return { throttleTimeMs: 0, groups };
  },
  dropRepeats: inList('groups'),
});

function failed(groupId: string, errorCode: number): DescribeGroupsResponse['groups'][number] {
  return { errorCode, groupId, groupState: '', protocolType: '', protocolData: '', members: [] };
}
