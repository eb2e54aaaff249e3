/** ListGroups (KIP-518, KIP-848): the groups that this broker coordinates. */
import { AclOperation, AclResourceType, ErrorCode } from '@millrace/protocol/internal';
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
  /** Does not wait for commits: one partition without followers would hide all groups from monitors during the outage. */
  handle(node, request, context): ListGroupsResponse {
    if (node.groups.countIn('loading') > 0) return { throttleTimeMs: 0, errorCode: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, groups: [] };
    const { clock, random } = node.platform;
    const given = groupContext(context, { now: clock.now(), random: () => random.uuid(), token: null });
    // A closed coordinator has no groups to list. The others are still listed, as in Kafka.
    const responses = [...node.groups.active()].map((core) => core.listGroups(request, given).responses[0]!.body as ListGroupsResponse);
    return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, groups: responses.flatMap(({ groups }) => groups) };
  },
});
