import { type Decoded, ErrorCode } from '@millrace/protocol/internal';
import type { JoinGroupRequest } from '@millrace/protocol/messages/join-group';
import type { GroupContext } from '../decision.js';
import type { ClassicMember } from './classic-group.js';
import type { GroupTurn } from './group-turn.js';
import { countProtocols } from './protocol-selection.js';

export type JoinRequest = Decoded<JoinGroupRequest>;

/** From this version on a dynamic member first gets its ID and then joins with it (KIP-394). */
export const FIRST_VERSION_WITH_MEMBER_ID_REQUIRED = 4;

/** Stores the member's new protocols and timeouts, and keeps its request until the join phase ends. */
export function awaitJoin(turn: GroupTurn, member: ClassicMember, request: JoinRequest, context: GroupContext): void {
  // The member sent another request, so it no longer waits for this response.
  turn.completeJoin(member, { errorCode: ErrorCode.REBALANCE_IN_PROGRESS, memberId: member.memberId });
  countProtocols(turn.group, member.protocols, -1);
  member.protocols = request.protocols.map(({ name, metadata }) => ({ name, metadata: metadata.slice() }));
  countProtocols(turn.group, member.protocols, 1);
  member.sessionTimeoutMs = request.sessionTimeoutMs;
  // Version 0 has one timeout for both.
  member.rebalanceTimeoutMs = request.rebalanceTimeoutMs === -1 ? request.sessionTimeoutMs : request.rebalanceTimeoutMs;
  turn.group.joinedCount++;
  member.awaitingJoin = { token: context.token, apiVersion: context.apiVersion };
}
