/** LeaveGroup (KIP-345): removes one member, or from version 3 on several. */
import { AclOperation } from '@millrace/protocol/internal';
import { leaveGroupApi, type LeaveGroupResponse } from '@millrace/protocol/messages/leave-group';
import { onGroup } from '../access/guard.js';
import { change, unlessRefused } from '../events/requested-changes.js';
import { groupContext } from './shared/groups.js';
import { type AnyHandler, handler } from './handler.js';

export const leaveGroup: AnyHandler = handler(leaveGroupApi, {
  permission: onGroup(AclOperation.READ, refuse),
  handle(node, request, context): Promise<LeaveGroupResponse> {
    return node.groups.handle<LeaveGroupResponse>(
      request.groupId,
      (core, given) => core.leaveGroup(request, groupContext(context, given)),
      refuse,
    );
  },
  changes: ({ groupId }, response) =>
    unlessRefused('remove member', response, { groupId }, () =>
      (response.members ?? []).map((result) =>
        change('remove member', result, { groupId, memberId: result.memberId || null, instanceId: result.groupInstanceId }),
      ),
    ),
});

function refuse(errorCode: number): LeaveGroupResponse {
  return { errorCode, members: [] };
}
