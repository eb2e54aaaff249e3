/**
 * A static member that restarted and joins without its member ID (KIP-345). It gets a new ID, the old one is fenced, and a stable
 * group needs no rebalance.
 */
import { ErrorCode } from '@millrace/protocol/internal';
import type { GroupContext } from '../decision.js';
import type { ClassicMember } from './classic-group.js';
import { groupRecord } from './group-metadata.js';
import type { GroupTurn } from './group-turn.js';
import { awaitJoin, type JoinRequest } from './await-join.js';
import { selectProtocol } from './protocol-selection.js';
import { completeJoinIfAll, currentGeneration, prepareRebalance, rebalanceOrComplete } from './rebalance.js';
import { MEMBER_REPLACED, memberFields } from '../group-log-events.js';

/** From this version on the leader can be told to keep the assignment (KIP-814). */
const FIRST_VERSION_WITH_SKIP_ASSIGNMENT = 9;

export function replaceStaticMember(
  turn: GroupTurn,
  request: JoinRequest,
  context: GroupContext,
  oldMemberId: string,
  newMemberId: string,
): void {
  const { group } = turn;
  const oldLeader = group.leader;
  const member = rename(turn, oldMemberId, newMemberId);
  if (member === null) return;
  turn.report(MEMBER_REPLACED, { instanceId: member.groupInstanceId, ...memberFields({ ...context, memberId: newMemberId }) });
  awaitJoin(turn, member, request, context);
  turn.renewSession(member.memberId, member.sessionTimeoutMs);
  switch (group.state) {
    case 'Stable':
      if (selectProtocol(group) === group.protocolName) keepGeneration(turn, member, context, oldLeader);
      else rebalanceOrComplete(turn, 'a static member returned with other assignors');
      return;
    case 'CompletingRebalance':
      // The leader may just be computing an assignment for the old ID.
      prepareRebalance(turn, 'a static member returned during the assignment');
      return;
    default:
      completeJoinIfAll(turn);
  }
}

/** Gives the member its new ID, and fences requests that wait under the old one. */
function rename(turn: GroupTurn, oldMemberId: string, newMemberId: string): ClassicMember | null {
  const { group } = turn;
  const old = group.members.get(oldMemberId);
  if (old === undefined) return null;
  turn.completeJoin(old, { errorCode: ErrorCode.FENCED_INSTANCE_ID, memberId: oldMemberId });
  turn.completeSync(old, { errorCode: ErrorCode.FENCED_INSTANCE_ID });
  turn.endSession(oldMemberId);
  const member: ClassicMember = { ...old, memberId: newMemberId, isNew: false };
  group.members.delete(oldMemberId);
  group.members.set(newMemberId, member);
  if (member.groupInstanceId !== null) group.staticMembers.set(member.groupInstanceId, newMemberId);
  if (group.leader === oldMemberId) group.leader = newMemberId;
  if (group.pendingSync.delete(oldMemberId)) group.pendingSync.set(newMemberId, true);
  return member;
}

/**
 * Writes the group with the new ID, without a rebalance. Before SkipAssignment existed, a restarted leader got the old member ID as
 * the leader, so that it did not assign again.
 */
function keepGeneration(turn: GroupTurn, member: ClassicMember, context: GroupContext, oldLeader: string | null): void {
  const { group } = turn;
  turn.write(groupRecord(group));
  const response = currentGeneration(group, member.memberId);
  const isLeader = group.leader === member.memberId;
  if (context.apiVersion >= FIRST_VERSION_WITH_SKIP_ASSIGNMENT) turn.completeJoin(member, { ...response, skipAssignment: isLeader });
  else turn.completeJoin(member, { ...response, leader: oldLeader, members: [] });
}
