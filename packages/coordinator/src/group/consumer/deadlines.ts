/** Deadlines of consumer groups. The group may have changed since one was set; then nothing happens. */
import type { DeadlineId } from '../deadline-id.js';
import { memberDeadline } from '../deadline-id.js';
import { type Decision, nothing } from '../decision.js';
import type { GroupEnvironment } from '../group-environment.js';
import type { ConsumerGroup } from './consumer-group.js';
import { MemberState } from './consumer-member.js';
import { ConsumerTurn } from './consumer-turn.js';
import { dismiss } from './downgrade.js';
import { refreshRegexes } from './regexes.js';
import { timeoutReason } from '../group-log-events.js';

export function onConsumerDeadline(environment: GroupEnvironment, group: ConsumerGroup, deadline: DeadlineId, now: number): Decision {
  const turn = new ConsumerTurn(environment, group, now);
  if (deadline.type === 'regexes') {
    refreshRegexes(turn);
    return turn.end();
  }
  if (!('memberId' in deadline)) return nothing();
  if (group.pendingJoin.has(deadline.memberId)) turn.setPending(deadline.memberId, false);
  const member = group.members.get(deadline.memberId);
  if (member === undefined) return turn.end();
  // The member may have given up its partitions and got others to give up. Then the deadline was set again.
  if (deadline.type === 'rebalance' && member.state !== MemberState.UNREVOKED_PARTITIONS) return nothing();
  dismiss(turn, [member.memberId], timeoutReason(deadline.type));
  return turn.end();
}

/** Every member gets its full timeouts when the log is loaded. */
export function consumerGroupLoaded(environment: GroupEnvironment, group: ConsumerGroup, now: number): Decision {
  const turn = new ConsumerTurn(environment, group, now);
  for (const member of group.members.values()) {
    turn.renewSession(member);
    if (member.state === MemberState.UNREVOKED_PARTITIONS)
      turn.setDeadline(memberDeadline('rebalance', group.groupId, member.memberId), member.rebalanceTimeoutMs);
  }
  return turn.end();
}
