import { leaveGroupApi, type LeaveGroupRequest } from '@millrace/protocol/messages/leave-group';
import { sendToCoordinator, itemError, throwIfError, type AdminContext, type ItemResult } from './admin-context.js';
import { describeConsumerGroups } from './describe-consumer-groups.js';

/** The first version of LeaveGroup that can remove other members. */
const FIRST_VERSION = 3;

/** Static members are named by their instance id, others by their member id. */
export type MemberToRemove = { readonly groupInstanceId: string } | { readonly memberId: string };

export interface RemovedMember extends ItemResult {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
}

export async function removeMembersFromConsumerGroup(
  context: AdminContext,
  groupId: string,
  members: readonly MemberToRemove[] | 'all',
): Promise<RemovedMember[]> {
  const leaving = (members === 'all' ? await allMembers(context, groupId) : members).map((member) =>
    'groupInstanceId' in member
      ? { memberId: '', groupInstanceId: member.groupInstanceId }
      : { memberId: member.memberId, groupInstanceId: null },
  );
  if (leaving.length === 0) return [];
  const message = (version: number): LeaveGroupRequest => {
    if (version < FIRST_VERSION)
      throw new TypeError(
        `removing members of group '${groupId}': this broker supports LeaveGroup up to v${version}, but this needs v${FIRST_VERSION}`,
      );
    return { groupId, members: leaving.map((member) => (version >= 5 ? { ...member, reason: 'removed by an administrator' } : member)) };
  };
  const response = await sendToCoordinator(context, groupId, leaveGroupApi, message, ({ errorCode }) => errorCode);
  throwIfError(response.errorCode, `LeaveGroup for group '${groupId}'`);
  return response.members.map(({ memberId, groupInstanceId, errorCode }) => ({
    memberId,
    groupInstanceId,
    error: itemError(errorCode, `removing '${groupInstanceId ?? memberId}' from group '${groupId}'`),
  }));
}

async function allMembers(context: AdminContext, groupId: string): Promise<MemberToRemove[]> {
  const [group] = await describeConsumerGroups(context, [groupId]);
  if (group?.error !== null && group?.error !== undefined) throw group.error;
  return (group?.members ?? []).map((member) =>
    member.groupInstanceId === null ? { memberId: member.memberId } : { groupInstanceId: member.groupInstanceId },
  );
}
