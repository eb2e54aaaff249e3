/** StreamsGroupDescribe (KIP-1071): streams groups with their topology, members and tasks. */
import { AclOperation, AclResourceType, ErrorCode, errorMessage } from '@millrace/protocol/internal';
import { streamsGroupDescribeApi, type StreamsGroupDescribeResponse } from '@millrace/protocol/messages/streams-group-describe';
import { split } from '../access/guard.js';
import { ALL_GROUP_OPERATIONS, groupContext, OPERATIONS_NOT_REQUESTED, withOperations } from './shared/groups.js';
import { type AnyHandler, handler } from './handler.js';
import { inList } from './shared/request-limits.js';
import { supportsStreamsGroups, topicsOfTopology } from './shared/streams-groups.js';

type Description = StreamsGroupDescribeResponse['groups'][number];

export const streamsGroupDescribe: AnyHandler = handler(streamsGroupDescribeApi, {
  permission(access, request) {
    const { allowed, denied: refused } = split(request.groupIds, (groupId) =>
      access.allows(AclOperation.DESCRIBE, AclResourceType.GROUP, groupId),
    );
    const hidden = 'The group uses topics that the client is not authorized to describe.';
    return {
      request: allowed.length === 0 ? null : { ...request, groupIds: allowed },
      complete: (response) => ({
        throttleTimeMs: 0,
        groups: [
          ...(response?.groups ?? []).map((group) => {
            const names = group.topology == null ? [] : topicsOfTopology({ subtopologies: group.topology.subtopologies ?? null });
            if (!names.every((name) => access.allows(AclOperation.DESCRIBE, AclResourceType.TOPIC, name)))
              return refusedDescription(group.groupId, ErrorCode.TOPIC_AUTHORIZATION_FAILED, hidden);
            return withOperations(access, group, request.includeAuthorizedOperations);
          }),
          ...refused.map((groupId) => refusedDescription(groupId, ErrorCode.GROUP_AUTHORIZATION_FAILED)),
        ],
      }),
    };
  },
  async handle(node, request, context): Promise<StreamsGroupDescribeResponse> {
    const authorizedOperations = request.includeAuthorizedOperations ? ALL_GROUP_OPERATIONS : OPERATIONS_NOT_REQUESTED;
    const describe = async (groupId: string): Promise<Description[]> => {
      if (!supportsStreamsGroups(node)) return [refusedDescription(groupId, ErrorCode.UNSUPPORTED_VERSION)];
      if (groupId === '') return [refusedDescription(groupId, ErrorCode.INVALID_GROUP_ID)];
      const response = await node.groups.handle<StreamsGroupDescribeResponse>(
        groupId,
        (core, given) => core.streamsGroupDescribe({ ...request, groupIds: [groupId] }, groupContext(context, given)),
        (errorCode) => ({ throttleTimeMs: 0, groups: [refusedDescription(groupId, errorCode)] }),
      );
      return response.groups;
    };
    const groups = (await Promise.all(request.groupIds.map(describe))).flat();
    return {
      throttleTimeMs: 0,
      groups: groups.map((group) => (group.errorCode === ErrorCode.NONE ? { ...group, authorizedOperations } : group)),
    };
  },
  dropRepeats: inList('groupIds'),
});

function refusedDescription(
  groupId: string,
  errorCode: number,
  message: string | null = errorMessage(errorCode),
): StreamsGroupDescribeResponse['groups'][number] {
  return { errorCode, errorMessage: message, groupId, groupState: '', groupEpoch: 0, assignmentEpoch: 0, members: [] };
}
