/**
 * The steps from one generation to the next: PreparingRebalance while members join, then CompletingRebalance until the leader has
 * sent the assignments.
 */
import { ErrorCode } from '@millrace/protocol/internal';
import { joinDeadline, syncDeadline } from '../deadline-id.js';
import { type ClassicGroup } from './classic-group.js';
import { groupRecord } from './group-metadata.js';
import type { GroupTurn } from './group-turn.js';
import type { JoinResponse } from './group-responses.js';
import { allJoined, electJoinedLeader, membersForLeader, rebalanceTimeoutMs, removeMember } from './members.js';
import { selectProtocol } from './protocol-selection.js';
import { subscribedTopics } from './subscription.js';
import { MEMBER_REMOVED, memberFields, Reason, REBALANCE_BEGAN } from '../group-log-events.js';

/** Call this after a change that requires a new generation. If a join phase is already running, it may now be complete. */
export function rebalanceOrComplete(turn: GroupTurn, reason: string, fields: Record<string, unknown> = {}): void {
  if (turn.group.state === 'PreparingRebalance') completeJoinIfAll(turn);
  else prepareRebalance(turn, reason, fields);
}

/** Starts a join phase. The first one of a group always waits for the initial delay. Others end as soon as all members have joined. */
export function prepareRebalance(turn: GroupTurn, reason: string, fields: Record<string, unknown> = {}): void {
  const { group } = turn;
  turn.report(REBALANCE_BEGAN, { protocol: 'classic', generation: group.generationId + 1, reason, ...fields });
  if (group.state === 'CompletingRebalance') cancelSyncs(turn);
  forgetPendingSyncs(group);
  turn.cancelDeadline(syncDeadline(group.groupId));
  const isInitial = group.state === 'Empty';
  turn.transitionTo('PreparingRebalance');
  if (isInitial) {
    const remainingMs = Math.max(rebalanceTimeoutMs(group) - turn.config.initialRebalanceDelayMs, 0);
    delayInitialRebalance(turn, turn.config.initialRebalanceDelayMs, remainingMs);
  } else if (allJoined(group)) {
    completeJoinPhase(turn);
  } else {
    turn.setDeadline(joinDeadline(group.groupId), rebalanceTimeoutMs(group));
  }
}

function forgetPendingSyncs({ pendingSync }: ClassicGroup): void {
  for (const memberId of pendingSync.keys()) pendingSync.delete(memberId);
}

/** Members that wait for an assignment have to rejoin. */
function cancelSyncs(turn: GroupTurn): void {
  for (const member of turn.group.members.values()) {
    member.assignment = noAssignment;
    if (turn.completeSync(member, { errorCode: ErrorCode.REBALANCE_IN_PROGRESS }))
      turn.renewSession(member.memberId, member.sessionTimeoutMs);
  }
}

function delayInitialRebalance(turn: GroupTurn, delayMs: number, remainingMs: number): void {
  const { group } = turn;
  group.newMemberAdded = false;
  group.initialDelayMs = delayMs;
  group.initialRemainingMs = remainingMs;
  turn.setDeadline(joinDeadline(group.groupId), delayMs);
}

/** Ends the join phase if every member has joined. The initial delay is never cut short. */
export function completeJoinIfAll(turn: GroupTurn): void {
  const { group } = turn;
  if (group.state === 'PreparingRebalance' && group.previousState !== 'Empty' && allJoined(group)) completeJoinPhase(turn);
}

/** Extends the initial delay while members keep joining, otherwise ends the join phase. */
export function onJoinDeadline(turn: GroupTurn): void {
  const { group } = turn;
  if (group.state !== 'PreparingRebalance') return;
  if (group.previousState === 'Empty' && group.newMemberAdded && group.initialRemainingMs !== 0) {
    const delayMs = Math.min(turn.config.initialRebalanceDelayMs, group.initialRemainingMs);
    delayInitialRebalance(turn, delayMs, Math.max(group.initialRemainingMs - group.initialDelayMs, 0));
  } else {
    completeJoinPhase(turn);
  }
}

/** Starts the next generation with the members that joined. Without any the group becomes Empty, which is written to the log. */
export function completeJoinPhase(turn: GroupTurn): void {
  const { group } = turn;
  turn.cancelDeadline(joinDeadline(group.groupId));
  dropAbsentDynamicMembers(turn);
  if (group.members.size > 0 && !electJoinedLeader(group)) {
    // Only static members are left and none has rejoined. Wait until one does, or until their sessions expire.
    turn.setDeadline(joinDeadline(group.groupId), rebalanceTimeoutMs(group));
    return;
  }
  group.generationId++;
  group.protocolName = selectProtocol(group);
  turn.report('group has a new generation', { generation: group.generationId, members: group.members.size, assignor: group.protocolName });
  group.subscribedTopics = subscribedTopics(group);
  forgetPendingSyncs(group);
  if (group.members.size === 0) {
    turn.transitionTo('Empty');
    turn.write(groupRecord(group));
  } else {
    turn.transitionTo('CompletingRebalance');
    respondToJoins(turn);
    turn.setDeadline(syncDeadline(group.groupId), rebalanceTimeoutMs(group));
  }
}

function dropAbsentDynamicMembers(turn: GroupTurn): void {
  for (const member of turn.group.members.values()) {
    if (member.awaitingJoin !== null || member.groupInstanceId !== null) continue;
    turn.report(MEMBER_REMOVED, { reason: Reason.REBALANCE_TIMEOUT, ...memberFields(member) });
    removeMember(turn.group, member.memberId);
    turn.endSession(member.memberId);
  }
}

function respondToJoins(turn: GroupTurn): void {
  const { group } = turn;
  for (const member of group.members.values()) {
    turn.completeJoin(member, currentGeneration(group, member.memberId));
    turn.renewSession(member.memberId, member.sessionTimeoutMs);
    member.isNew = false;
    member.earlierGeneration = null;
    group.pendingSync.set(member.memberId, true);
  }
}

/** The response to a member of the current generation. Only the leader gets the list of members. */
export function currentGeneration(group: ClassicGroup, memberId: string): JoinResponse {
  return {
    memberId,
    generationId: group.generationId,
    protocolType: group.protocolType,
    protocolName: group.protocolName,
    leader: group.leader,
    members: group.leader === memberId ? membersForLeader(group) : [],
  };
}

const noAssignment = new Uint8Array(0);
