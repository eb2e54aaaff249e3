import { ErrorCode } from '@millrace/protocol/internal';
import { deleteGroupsApi } from '@millrace/protocol/messages/delete-groups';
import { sendToCoordinator, itemError, type AdminContext, type ItemResult } from './admin-context.js';

export function deleteConsumerGroups(
  context: AdminContext,
  groupIds: readonly string[],
): Promise<(ItemResult & { readonly groupId: string })[]> {
  return Promise.all(
    groupIds.map(async (groupId) => {
      const response = await sendToCoordinator(
        context,
        groupId,
        deleteGroupsApi,
        { groupsNames: [groupId] },
        ({ results }) => results[0]?.errorCode ?? ErrorCode.NONE,
      );
      const result = response.results[0];
      return {
        groupId,
        error: itemError(result?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR, `deleting group '${groupId}'`, result?.errorMessage),
      };
    }),
  );
}
