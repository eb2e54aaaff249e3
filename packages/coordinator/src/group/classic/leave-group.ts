/** LeaveGroup: removes members. An administrator can remove static ones by their instance ID. */
import { type Decoded, ErrorCode } from '@millrace/protocol/internal';
import type { LeaveGroupRequest, LeaveGroupResponse } from '@millrace/protocol/messages/leave-group';
import { respondOnly, type Decision, type GroupContext } from '../decision.js';
import { leaveConsumerGroup } from '../consumer/classic-members.js';
import type { GroupEnvironment } from '../group-environment.js';
import type { Groups } from '../groups.js';
import { GroupTurn } from './group-turn.js';
import { removeMember, validateMember } from './members.js';
import { rebalanceOrComplete } from './rebalance.js';
import { MEMBER_REMOVED, memberFields, Reason } from '../group-log-events.js';

type Request = Decoded<LeaveGroupRequest>;

interface Leaving {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  /** The words of the client (KIP-800). */
  readonly reason?: string | null;
}

/** From this version on a request names several members, and each has its own error code. */
const FIRST_VERSION_WITH_MEMBERS = 3;

export function leaveGroup(environment: GroupEnvironment, groups: Groups, request: Request, context: GroupContext): Decision {
  if (request.groupId === '') return respondOnly(context, leaveGroupResponse(ErrorCode.INVALID_GROUP_ID));
  const leaving: Leaving[] =
    context.apiVersion < FIRST_VERSION_WITH_MEMBERS ? [{ memberId: request.memberId, groupInstanceId: null }] : request.members;
  const consumerGroup = groups.consumer(request.groupId);
  if (consumerGroup !== null) {
    const { turn, errors } = leaveConsumerGroup(environment, consumerGroup, leaving, context.now);
    turn.respond(context.token, bodyOf(context, leaving, errors));
    return turn.end();
  }
  const group = groups.classic(request.groupId);
  if (group === null) {
    return respondOnly(
      context,
      bodyOf(
        context,
        leaving,
        leaving.map(() => ErrorCode.UNKNOWN_MEMBER_ID),
      ),
    );
  }
  const turn = new GroupTurn(environment, group, context.now);
  const errors = leaving.map((member) => leave(turn, member));
  turn.respond(context.token, bodyOf(context, leaving, errors));
  if (errors.includes(ErrorCode.NONE) && turn.group.state !== 'Empty') rebalanceOrComplete(turn, Reason.LEFT);
  return turn.end();
}

function leave(turn: GroupTurn, { memberId, groupInstanceId, reason }: Leaving): ErrorCode {
  const { group } = turn;
  if (memberId === '') {
    const staticMemberId = groupInstanceId === null ? undefined : group.staticMembers.get(groupInstanceId);
    if (staticMemberId === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
    return dismiss(turn, staticMemberId, 'a request named its instance ID', reason);
  }
  if (group.pendingJoin.has(memberId)) return dismiss(turn, memberId, Reason.LEFT);
  const error = validateMember(group, memberId, groupInstanceId);
  return error === ErrorCode.NONE ? dismiss(turn, memberId, Reason.LEFT, reason) : error;
}

/** Removes a member and fails its waiting requests, so that a running client rejoins. */
export function dismiss(turn: GroupTurn, memberId: string, reason: string, clientReason: string | null = null): ErrorCode {
  const member = turn.group.members.get(memberId);
  if (member !== undefined) {
    turn.report(MEMBER_REMOVED, { reason, ...memberFields(member), clientReason });
    turn.completeJoin(member, { errorCode: ErrorCode.UNKNOWN_MEMBER_ID, memberId: '' });
    turn.completeSync(member, { errorCode: ErrorCode.UNKNOWN_MEMBER_ID });
  }
  removeMember(turn.group, memberId);
  turn.endSession(memberId);
  return ErrorCode.NONE;
}

function bodyOf({ apiVersion }: GroupContext, leaving: readonly Leaving[], errors: readonly number[]): LeaveGroupResponse {
  if (apiVersion < FIRST_VERSION_WITH_MEMBERS) return leaveGroupResponse(errors[0] ?? ErrorCode.NONE);
  const members = leaving.map(({ memberId, groupInstanceId }, index) => ({
    memberId,
    groupInstanceId,
    errorCode: errors[index] ?? ErrorCode.NONE,
  }));
  return { ...leaveGroupResponse(ErrorCode.NONE), members };
}

function leaveGroupResponse(errorCode: number): LeaveGroupResponse {
  return { throttleTimeMs: 0, errorCode, members: [] };
}
