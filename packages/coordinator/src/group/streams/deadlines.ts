/** Deadlines of streams groups. The group may have changed since one was set; then nothing happens. */
import { type DeadlineId, memberDeadline, sessionDeadline } from '../deadline-id.js';
import { type Decision, nothing } from '../decision.js';
import type { GroupEnvironment } from '../group-environment.js';
import { removeMember } from './members.js';
import type { StreamsGroup } from './streams-group.js';
import { MemberState } from './streams-member.js';
import { StreamsTurn } from './streams-turn.js';
import { updateTarget } from './target-assignment.js';
import { timeoutReason } from '../group-log-events.js';

export function onStreamsDeadline(environment: GroupEnvironment, group: StreamsGroup, deadline: DeadlineId, now: number): Decision {
  const turn = new StreamsTurn(environment, group, now);
  if (deadline.type === 'assignment') {
    turn.update({ isDelayed: false });
    if (group.hasMembers && group.live.configured !== null) updateTarget(turn, group.live.configured);
    return turn.end();
  }
  if (!('memberId' in deadline)) return nothing();
  const member = group.members.get(deadline.memberId);
  if (member === undefined) return nothing();
  // The member may have given up its tasks and got others to give up. Then the deadline was set again.
  if (deadline.type === 'rebalance' && member.state !== MemberState.UNREVOKED_TASKS) return nothing();
  removeMember(turn, member.memberId, timeoutReason(deadline.type));
  return turn.end();
}

/** Every member gets its full timeouts when the log is loaded. */
export function streamsGroupLoaded(environment: GroupEnvironment, group: StreamsGroup, now: number): Decision {
  const turn = new StreamsTurn(environment, group, now);
  for (const { memberId, state, rebalanceTimeoutMs } of group.members.values()) {
    turn.setDeadline(sessionDeadline(group.groupId, memberId), turn.settings.int('streams.session.timeout.ms'));
    if (state === MemberState.UNREVOKED_TASKS) turn.setDeadline(memberDeadline('rebalance', group.groupId, memberId), rebalanceTimeoutMs);
  }
  return turn.end();
}
