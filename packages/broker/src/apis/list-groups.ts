/** ListGroups (KIP-518, KIP-848): the groups that this broker coordinates. */
import { AclOperation, AclResourceType, ErrorCode } from '@millrace/protocol';
import { listGroupsApi, type ListGroupsResponse } from '@millrace/protocol/messages/list-groups';
import { groupContext } from './shared/groups.js';
import { type AnyHandler, handler } from './handler.js';

export const listGroups: AnyHandler = handler(listGroupsApi, {
  permission(access, request) {
    if (access.allowsOnCluster(AclOperation.DESCRIBE, false)) return null;
    return {
      request,
      complete: (response) =>
        response && {
          ...response,
          groups: response.groups.filter(({ groupId }) => access.allows(AclOperation.DESCRIBE, AclResourceType.GROUP, groupId, false)),
        },
    };
  },
  async handle(node, request, context): Promise<ListGroupsResponse> {
    const responses = await node.groups.handleInAll<ListGroupsResponse>(
      (core, given) => core.listGroups(request, groupContext(context, given)),
      (errorCode) => ({ errorCode, groups: [] }),
    );
    // A closed coordinator has no groups to list. The others are still listed, as in Kafka.
    const failed = responses.find(({ errorCode }) => errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.NOT_COORDINATOR);
    if (failed !== undefined) return { throttleTimeMs: 0, errorCode: failed.errorCode, groups: [] };
    return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, groups: responses.flatMap(({ groups }) => groups) };
  },
});
