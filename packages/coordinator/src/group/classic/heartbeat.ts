/** Heartbeat: keeps the session of a member alive, and tells it when it has to rejoin. */
import { type Decoded, ErrorCode } from '@millrace/protocol/internal';
import type { HeartbeatRequest, HeartbeatResponse } from '@millrace/protocol/messages/heartbeat';
import { sessionDeadline } from '../deadline-id.js';
import { respondOnly, type Decision, type GroupContext } from '../decision.js';
import { heartbeatInConsumerGroup } from '../consumer/classic-members.js';
import type { GroupEnvironment } from '../group-environment.js';
import type { Groups } from '../groups.js';
import type { ClassicGroup } from './classic-group.js';
import { validateGeneration } from './members.js';

type Request = Decoded<HeartbeatRequest>;

export function heartbeat(environment: GroupEnvironment, groups: Groups, request: Request, context: GroupContext): Decision {
  const consumerGroup = groups.consumer(request.groupId);
  if (consumerGroup !== null) return heartbeatInConsumerGroup(environment, consumerGroup, request, context);
  const group = groups.classic(request.groupId);
  const errorCode = validate(group, request);
  const body: HeartbeatResponse = { throttleTimeMs: 0, errorCode };
  const decision = respondOnly(context, body);
  const member = group?.members.get(request.memberId);
  if (member !== undefined && (errorCode === ErrorCode.NONE || errorCode === ErrorCode.REBALANCE_IN_PROGRESS)) {
    decision.deadlines.push({ id: sessionDeadline(request.groupId, request.memberId), atMs: context.now + member.sessionTimeoutMs });
  }
  return decision;
}

function validate(group: ClassicGroup | null, request: Request): ErrorCode {
  if (request.groupId === '') return ErrorCode.INVALID_GROUP_ID;
  if (group === null) return ErrorCode.UNKNOWN_MEMBER_ID;
  const error = validateGeneration(group, request, request.generationId);
  if (error !== ErrorCode.NONE) return error;
  return group.state === 'PreparingRebalance' ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE;
}
