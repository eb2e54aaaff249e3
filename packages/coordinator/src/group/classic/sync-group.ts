/** SyncGroup: the leader sends the assignments, and every member gets its own. */
import { type Decoded, ErrorCode } from '@millrace/protocol/internal';
import type { SyncGroupRequest } from '@millrace/protocol/messages/sync-group';
import { syncDeadline } from '../deadline-id.js';
import { respondOnly, type Decision, type GroupContext } from '../decision.js';
import { syncConsumerGroup } from '../consumer/classic-members.js';
import type { GroupEnvironment } from '../group-environment.js';
import type { Groups } from '../groups.js';
import type { ClassicGroup, ClassicMember } from './classic-group.js';
import { groupRecord } from './group-metadata.js';
import { GroupTurn } from './group-turn.js';
import { validateGeneration } from './members.js';
import { syncGroupResponse } from './group-responses.js';

type Request = Decoded<SyncGroupRequest>;

export function syncGroup(environment: GroupEnvironment, groups: Groups, request: Request, context: GroupContext): Decision {
  const consumerGroup = groups.consumer(request.groupId);
  if (consumerGroup !== null) return syncConsumerGroup(environment, consumerGroup, request, context);
  const group = groups.classic(request.groupId);
  const errorCode = validate(group, request);
  if (group === null || errorCode !== ErrorCode.NONE) return respondOnly(context, syncGroupResponse({ errorCode }));

  const turn = new GroupTurn(environment, group, context.now);
  const member = turn.group.members.get(request.memberId);
  if (member === undefined) return respondOnly(context, syncGroupResponse({ errorCode: ErrorCode.UNKNOWN_MEMBER_ID }));
  // The member sent another request, so it no longer waits for this response.
  turn.completeSync(member, { errorCode: ErrorCode.REBALANCE_IN_PROGRESS });
  member.awaitingSync = { token: context.token, apiVersion: context.apiVersion };
  turn.group.pendingSync.delete(member.memberId);
  if (turn.group.pendingSync.size === 0) turn.cancelDeadline(syncDeadline(group.groupId));
  // In a stable group no other member waits. Looking at all of them for each request would take quadratic time.
  if (turn.group.state === 'Stable') respondToSync(turn, member);
  else if (turn.group.leader === member.memberId) assign(turn, request.assignments);
  return turn.end();
}

function validate(group: ClassicGroup | null, request: Request): ErrorCode {
  if (request.groupId === '') return ErrorCode.INVALID_GROUP_ID;
  if (group === null || group.state === 'Empty') return ErrorCode.UNKNOWN_MEMBER_ID;
  const error = validateGeneration(group, request, request.generationId);
  if (error !== ErrorCode.NONE) return error;
  if (differs(request.protocolType, group.protocolType) || differs(request.protocolName, group.protocolName)) {
    return ErrorCode.INCONSISTENT_GROUP_PROTOCOL;
  }
  return group.state === 'PreparingRebalance' ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE;
}

function differs(requested: string | null, present: string | null): boolean {
  return requested !== null && present !== null && requested !== present;
}

/** Writes the generation and its assignments to the log. A member that the leader left out gets an empty assignment. */
function assign(turn: GroupTurn, assignments: Request['assignments']): void {
  const byMember = new Map(assignments.map(({ memberId, assignment }) => [memberId, assignment.slice()]));
  for (const member of turn.group.members.values()) member.assignment = byMember.get(member.memberId) ?? new Uint8Array(0);
  turn.write(groupRecord(turn.group));
  turn.transitionTo('Stable');
  for (const member of turn.group.members.values()) respondToSync(turn, member);
}

/** If the member waits for its assignment, sends it and restarts its session timeout. */
function respondToSync(turn: GroupTurn, member: ClassicMember): void {
  const { protocolType, protocolName } = turn.group;
  if (turn.completeSync(member, { protocolType, protocolName, assignment: member.assignment }))
    turn.renewSession(member.memberId, member.sessionTimeoutMs);
}
