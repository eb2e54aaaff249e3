/** Handles a deadline that is due. The group may have changed since it was set; then nothing happens. */
import { parseDeadline } from '../deadline-id.js';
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
import { Reason } from '../group-log-events.js';

export function onDeadline(environment: GroupEnvironment, groups: Groups, id: string, now: number): Decision {
  const deadline = parseDeadline(id);
  const shareGroup = deadline?.type === 'session' ? groups.share(deadline.groupId) : null;
  if (deadline?.type === 'session' && shareGroup !== null) return shareSessionExpired(environment, shareGroup, deadline.memberId);
  const consumerGroup = deadline === null ? null : groups.consumer(deadline.groupId);
  if (deadline !== null && consumerGroup !== null) return onConsumerDeadline(environment, consumerGroup, deadline, now);
  const streamsGroup = deadline === null ? null : groups.streams(deadline.groupId);
  if (deadline !== null && streamsGroup !== null) return onStreamsDeadline(environment, streamsGroup, deadline, now);
  const group = deadline === null ? null : groups.classic(deadline.groupId);
  if (deadline === null || group === null) return nothing();
  const turn = new GroupTurn(environment, group, now);
  switch (deadline.type) {
    case 'join':
      onJoinDeadline(turn);
      break;
    case 'sync':
      onSyncDeadline(turn);
      break;
    case 'session':
      onSessionTimeout(turn, deadline.memberId);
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

function onSessionTimeout(turn: GroupTurn, memberId: string): void {
  const { group } = turn;
  const member = group.members.get(memberId);
  if (group.pendingJoin.has(memberId)) {
    removeMember(group, memberId);
  } else if (member === undefined) {
    return;
  } else {
    // A member that waits for a response sends no heartbeats. Only a new member expires, because its client may be gone.
    if (!member.isNew && (member.awaitingJoin !== null || member.awaitingSync !== null)) return;
    dismiss(turn, memberId, Reason.SESSION_TIMEOUT);
    if (group.state === 'Stable' || group.state === 'CompletingRebalance') rebalanceOrComplete(turn, Reason.SESSION_TIMEOUT);
  }
  if (group.state === 'PreparingRebalance' && allJoined(group)) completeJoinPhase(turn);
}
