/** The start and the end of coordinating a partition. */
import type { CoordinatorLogEvent } from '../../coordinator-core.js';
import { ErrorCode } from '@millrace/protocol/internal';
import { type Decision, nothing } from '../decision.js';
import { sessionDeadline } from '../deadline-id.js';
import { consumerGroupLoaded } from '../consumer/deadlines.js';
import { streamsGroupLoaded } from '../streams/deadlines.js';
import type { GroupEnvironment } from '../group-environment.js';
import type { Groups } from '../groups.js';
import { GroupTurn } from './group-turn.js';
import { joinGroupResponse, syncGroupResponse } from './group-responses.js';
import { prepareRebalance } from './rebalance.js';
import { withLogEvents } from '../group-log-events.js';

/** Starts the session timeout of every member. A group that exceeds `group.max.size` has to rebalance. */
export function groupsLoaded(environment: GroupEnvironment, groups: Groups, now: number): Decision {
  const all = nothing();
  const reported: CoordinatorLogEvent[] = [];
  for (const group of groups.classicGroups()) {
    if (group.members.size === 0) continue;
    const turn = new GroupTurn(environment, group, now);
    for (const member of turn.group.members.values()) turn.renewSession(member.memberId, member.sessionTimeoutMs);
    if (turn.group.members.size > environment.maxSize) prepareRebalance(turn, 'the group has more members than group.max.size');
    const { events, deadlines, logEvents = [] } = turn.end();
    reported.push(...logEvents);
    all.events.push(...events);
    all.deadlines.push(...deadlines);
  }
  for (const { groupId } of groups.loggedGroups()) {
    const group = groups.consumer(groupId);
    if (group !== null) all.deadlines.push(...consumerGroupLoaded(environment, group, now).deadlines);
    const streamsGroup = groups.streams(groupId);
    if (streamsGroup !== null) all.deadlines.push(...streamsGroupLoaded(environment, streamsGroup, now).deadlines);
    const memberIds = [...(groups.share(groupId)?.members.keys() ?? [])];
    if (memberIds.length === 0) continue;
    const atMs = now + environment.settingsOf(groupId).int('share.session.timeout.ms');
    all.deadlines.push(...memberIds.map((memberId) => ({ id: sessionDeadline(groupId, memberId), atMs })));
  }
  return { ...all, ...withLogEvents(reported) };
}

/** Fails all waiting requests. The coordinator is not used afterwards. */
export function groupsUnloaded(groups: Groups): Decision {
  const { responses, ...rest } = nothing();
  const errorCode = ErrorCode.NOT_COORDINATOR;
  for (const group of groups.classicGroups()) {
    for (const { memberId, awaitingJoin, awaitingSync } of group.members.values()) {
      if (awaitingJoin !== null)
        responses.push({ token: awaitingJoin.token, body: joinGroupResponse(awaitingJoin.apiVersion, { errorCode, memberId }) });
      if (awaitingSync !== null) responses.push({ token: awaitingSync.token, body: syncGroupResponse({ errorCode }) });
    }
  }
  return { ...rest, responses };
}
