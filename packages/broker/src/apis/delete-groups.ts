/** DeleteGroups (KIP-229): deletes groups without members, and their offsets. */
import { AclOperation, AclResourceType, ErrorCode, errorMessage } from '@millrace/protocol/internal';
import { deleteGroupsApi, type DeleteGroupsResponse } from '@millrace/protocol/messages/delete-groups';
import { split } from '../access/guard.js';
import { change } from '../events/requested-changes.js';
import { deleteShareGroupStates } from '../share-groups/share-group-states.js';
import { groupContext } from './shared/groups.js';
import { type AnyHandler, handler } from './handler.js';

export const deleteGroups: AnyHandler = handler(deleteGroupsApi, {
  permission(access, request) {
    const { allowed, denied: refused } = split(request.groupsNames, (groupId) =>
      access.allows(AclOperation.DELETE, AclResourceType.GROUP, groupId),
    );
    if (refused.length === 0) return null;
    const errorCode = ErrorCode.GROUP_AUTHORIZATION_FAILED;
    return {
      request: allowed.length === 0 ? null : { ...request, groupsNames: allowed },
      complete: (response) => ({
        throttleTimeMs: 0,
        results: [...(response?.results ?? []), ...refused.map((groupId) => ({ groupId, errorCode }))],
      }),
    };
  },
  async handle(node, request, context): Promise<DeleteGroupsResponse> {
    const responses = await Promise.all(
      [...new Set(request.groupsNames)].map(async (groupId) => {
        // A share group also has state in `__share_group_state`. Other groups have none, and are refused here.
        const errors = await deleteShareGroupStates(node, groupId, null);
        // The group may be a share group, whose state would be left behind if the coordinator recovered before the next step.
        if (!(errors instanceof Map) && errors.errorCode === ErrorCode.COORDINATOR_NOT_AVAILABLE)
          return { throttleTimeMs: 0, results: [{ groupId, errorCode: errors.errorCode }] };
        const failed = errors instanceof Map ? [...errors.values()].find((errorCode) => errorCode !== ErrorCode.NONE) : undefined;
        if (failed !== undefined)
          return {
            throttleTimeMs: 0,
            results: [{ groupId, errorCode: ErrorCode.GROUP_DELETION_FAILED, errorMessage: errorMessage(failed) }],
          };
        return node.groups.handle<DeleteGroupsResponse>(
          groupId,
          (core, given) => core.deleteGroups({ ...request, groupsNames: [groupId] }, groupContext(context, given)),
          (errorCode) => ({ throttleTimeMs: 0, results: [{ groupId, errorCode }] }),
        );
      }),
    );
    return { throttleTimeMs: 0, results: responses.flatMap((response) => response.results) };
  },
  changes: (_, { results }) => results.map((result) => change('delete group', result, { groupId: result.groupId })),
});
