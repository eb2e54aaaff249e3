/** JoinGroup: adds a member to the group, or lets a member join the next generation. */
import { ErrorCode } from '@millrace/protocol/internal';
import { respondOnly, type Decision, type GroupContext } from '../decision.js';
import { joinConsumerGroup } from '../consumer/classic-members.js';
import { NEW_MEMBER_JOIN_TIMEOUT_MS } from '../group-config.js';
import type { GroupEnvironment } from '../group-environment.js';
import type { Groups } from '../groups.js';
import { awaitJoin, FIRST_VERSION_WITH_MEMBER_ID_REQUIRED, type JoinRequest } from './await-join.js';
import { type ClassicGroup, type ClassicMember, emptyGroup } from './classic-group.js';
import { newGroupRecord } from './group-metadata.js';
import { GroupTurn } from './group-turn.js';
import { joinGroupResponse } from './group-responses.js';
import { uuidToBytes } from '@millrace/protocol/internal';
import { addMember, removeMember, validateMember } from './members.js';
import { sameProtocols, supportsProtocols } from './protocol-selection.js';
import { currentGeneration, rebalanceOrComplete } from './rebalance.js';
import { replaceStaticMember } from './static-member.js';
import { memberFields, Reason } from '../group-log-events.js';

export function joinGroup(environment: GroupEnvironment, groups: Groups, request: JoinRequest, context: GroupContext): Decision {
  const { groupId, memberId } = request;
  const refuse = (errorCode: ErrorCode, id: string = memberId): Decision =>
    respondOnly(context, joinGroupResponse(context.apiVersion, { errorCode, memberId: id }));
  if (groupId === '') return refuse(ErrorCode.INVALID_GROUP_ID);
  if (request.sessionTimeoutMs < environment.minSessionTimeoutMs || request.sessionTimeoutMs > environment.maxSessionTimeoutMs) {
    return refuse(ErrorCode.INVALID_SESSION_TIMEOUT);
  }
  const other = groups.logged(groupId);
  const consumerGroup = groups.consumer(groupId);
  if (consumerGroup?.hasMembers === true) return joinConsumerGroup(environment, consumerGroup, request, context);
  // An empty consumer or streams group becomes a classic group.
  if (other?.type === 'share' || other?.hasMembers === true) return refuse(ErrorCode.INCONSISTENT_GROUP_PROTOCOL, '');
  const existing = groups.classic(groupId);
  if (existing === null && memberId !== '') return refuse(ErrorCode.UNKNOWN_MEMBER_ID);

  const turn = new GroupTurn(environment, existing ?? emptyGroup(groupId, context.now), context.now);
  if (existing === null) {
    if (other !== null) turn.write(...other.tombstones());
    turn.write(newGroupRecord(groupId, context.now));
  }
  if (!hasRoom(environment, turn.group, memberId)) {
    removeMember(turn.group, memberId);
    refuseIn(turn, context, '', ErrorCode.GROUP_MAX_SIZE_REACHED);
  } else if (!supportsProtocols(turn.group, request.protocolType, request.protocols)) {
    refuseIn(turn, context, memberId, ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
  } else if (memberId === '') {
    joinWithoutId(turn, request, context);
  } else {
    joinWithId(turn, request, context);
  }
  return turn.end();
}

function refuseIn(turn: GroupTurn, context: GroupContext, memberId: string, errorCode: ErrorCode): void {
  turn.respondToJoin(context, { errorCode, memberId });
}

/** Applies `group.max.size`. During a join phase it limits the members that have joined, so the last ones are refused. */
function hasRoom(environment: GroupEnvironment, group: ClassicGroup, memberId: string): boolean {
  const member = group.members.get(memberId);
  switch (group.state) {
    case 'Empty':
      return true;
    case 'PreparingRebalance':
      return member?.awaitingJoin != null || group.joinedCount < environment.maxSize;
    default:
      return member !== undefined || group.members.size < environment.maxSize;
  }
}

function joinWithoutId(turn: GroupTurn, request: JoinRequest, context: GroupContext): void {
  const { group } = turn;
  const { groupInstanceId } = request;
  const memberId = newMemberId(groupInstanceId ?? context.clientId, context.random);
  const existing = groupInstanceId === null ? undefined : group.staticMembers.get(groupInstanceId);
  if (existing !== undefined) {
    replaceStaticMember(turn, request, context, existing, memberId);
  } else if (groupInstanceId === null && context.apiVersion >= FIRST_VERSION_WITH_MEMBER_ID_REQUIRED) {
    group.pendingJoin.set(memberId, true);
    turn.renewSession(memberId, request.sessionTimeoutMs);
    refuseIn(turn, context, memberId, ErrorCode.MEMBER_ID_REQUIRED);
  } else {
    joinAsNew(turn, request, context, memberId);
  }
}

function joinAsNew(turn: GroupTurn, request: JoinRequest, context: GroupContext, memberId: string): void {
  const { group } = turn;
  const member: ClassicMember = {
    memberId,
    groupInstanceId: request.groupInstanceId,
    clientId: context.clientId,
    clientHost: context.clientHost,
    rebalanceTimeoutMs: 0,
    sessionTimeoutMs: 0,
    protocols: [],
    assignment: new Uint8Array(0),
    isNew: true,
    earlierGeneration: null,
    awaitingJoin: null,
    awaitingSync: null,
  };
  if (group.state === 'PreparingRebalance' && group.previousState === 'Empty') group.newMemberAdded = true;
  addMember(group, member, request.protocolType);
  awaitJoin(turn, member, request, context);
  turn.renewSession(memberId, NEW_MEMBER_JOIN_TIMEOUT_MS);
  const fields = { ...memberFields(member), clientReason: request.reason || null };
  if (group.state === 'PreparingRebalance') turn.report('group member joined the rebalance', fields);
  rebalanceOrComplete(turn, Reason.JOINED, fields);
}

function joinWithId(turn: GroupTurn, request: JoinRequest, context: GroupContext): void {
  const { group } = turn;
  const { memberId } = request;
  if (group.pendingJoin.has(memberId) && request.groupInstanceId === null) {
    joinAsNew(turn, request, context, memberId);
    return;
  }
  const error = validateMember(group, memberId, request.groupInstanceId);
  const member = group.members.get(memberId);
  if (error !== ErrorCode.NONE || member === undefined || group.state === 'Empty') {
    refuseIn(turn, context, memberId, error === ErrorCode.NONE ? ErrorCode.UNKNOWN_MEMBER_ID : error);
  } else if (repeatsItself(group, member, request)) {
    turn.respondToJoin(context, currentGeneration(group, memberId));
  } else {
    const reason = sameProtocols(member.protocols, request.protocols)
      ? 'the leader joined again'
      : 'a member joined again with other metadata';
    awaitJoin(turn, member, request, context);
    rebalanceOrComplete(turn, reason, { ...memberFields(member), clientReason: request.reason || null });
  }
}

/**
 * Whether the member is already in this generation and has not changed its protocols. If the leader of a stable group rejoins, it
 * asks for a rebalance.
 */
function repeatsItself(group: ClassicGroup, member: ClassicMember, request: JoinRequest): boolean {
  if (group.state === 'PreparingRebalance' || !sameProtocols(member.protocols, request.protocols)) return false;
  return group.state === 'CompletingRebalance' || group.leader !== member.memberId;
}

/**
 * Returns `<prefix>-<uuid>` with the UUID in its usual 36 characters. The prefix is the client ID, or the group instance ID of a
 * static member.
 */
function newMemberId(prefix: string, random: () => string): string {
  let hex = '';
  for (const byte of uuidToBytes(random())) hex += byte.toString(16).padStart(2, '0');
  return `${prefix}-${hex.slice(0, 8)}-${hex.slice(8, 12)}-${hex.slice(12, 16)}-${hex.slice(16, 20)}-${hex.slice(20)}`;
}
