/** Handles a deadline that is due. The group may have changed since it was set; then nothing happens. */
import type { DeadlineId } from '../deadline-id.js';
import { type Decision, nothing } from '../decision.js';
import { onConsumerDeadline } from '../consumer/deadlines.js';
import type { GroupEnvironment } from '../group-environment.js';
import type { Groups } from '../groups.js';
import { shareSessionExpired } from '../share/heartbeat.js';
import { onStreamsDeadline } from '../streams/deadlines.js';
import { GroupTurn } from './group-turn.js';
import { dismiss } from './leave-group.js';
import { allJoined, removeMember } from './members.js';
import { completeJoinPhase, onJoinDeadline, prepareRebalance, rebalanceOrComplete } from './rebalance.js';
import { Reason, timeoutReason } from '../group-log-events.js';

export function onDeadline(environment: GroupEnvironment, groups: Groups, deadline: DeadlineId, now: number): Decision {
  const shareGroup = groups.share(deadline.groupId);
  if (shareGroup !== null && (deadline.type === 'session' || deadline.type === 'process'))
    return shareSessionExpired(environment, shareGroup, deadline.memberId, timeoutReason(deadline.type));
  const consumerGroup = groups.consumer(deadline.groupId);
  if (consumerGroup !== null) return onConsumerDeadline(environment, consumerGroup, deadline, now);
  const streamsGroup = groups.streams(deadline.groupId);
  if (streamsGroup !== null) return onStreamsDeadline(environment, streamsGroup, deadline, now);
  const group = groups.classic(deadline.groupId);
  if (group === null) return nothing();
  const turn = new GroupTurn(environment, group, now);
  switch (deadline.type) {
    case 'join':
      onJoinDeadline(turn);
      break;
    case 'sync':
      onSyncDeadline(turn);
      break;
    case 'session':
    case 'process':
      onSessionEnd(turn, deadline.memberId, deadline.type);
  }
  return turn.end();
}

/** Removes the members that joined and never sent SyncGroup. */
function onSyncDeadline(turn: GroupTurn): void {
  const { group } = turn;
  if ((group.state !== 'CompletingRebalance' && group.state !== 'Stable') || group.pendingSync.size === 0) return;
  for (const memberId of group.pendingSync.keys()) dismiss(turn, memberId, Reason.REBALANCE_TIMEOUT);
  prepareRebalance(turn, Reason.REBALANCE_TIMEOUT);
}

function onSessionEnd(turn: GroupTurn, memberId: string, type: 'session' | 'process'): void {
  const { group } = turn;
  const member = group.members.get(memberId);
  if (group.pendingJoin.has(memberId)) {
    removeMember(group, memberId);
  } else if (member === undefined) {
    return;
  } else {
    // A member that waits for a response sends no heartbeats. Only a new member expires, because its client may be gone.
    if (type === 'session' && !member.isNew && (member.awaitingJoin !== null || member.awaitingSync !== null)) return;
    dismiss(turn, memberId, timeoutReason(type));
    if (group.state === 'Stable' || group.state === 'CompletingRebalance') rebalanceOrComplete(turn, timeoutReason(type));
  }
  if (group.state === 'PreparingRebalance' && allJoined(group)) completeJoinPhase(turn);
}
