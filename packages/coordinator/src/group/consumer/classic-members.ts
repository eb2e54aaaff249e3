/**
 * Members of a consumer group that use the classic protocol, while the group moves from one protocol to the other. The coordinator
 * assigns their partitions, too. Heartbeat tells them to join again whenever they have to give up or can get partitions.
 */
import { type Decoded, ErrorCode } from '@millrace/protocol/internal';
import type { HeartbeatRequest, HeartbeatResponse } from '@millrace/protocol/messages/heartbeat';
import type { SyncGroupRequest } from '@millrace/protocol/messages/sync-group';
import { FIRST_VERSION_WITH_MEMBER_ID_REQUIRED, type JoinRequest } from '../classic/await-join.js';
import { joinGroupResponse, syncGroupResponse } from '../classic/group-responses.js';
import { memberDeadline, sessionDeadline } from '../deadline-id.js';
import { respondOnly, type Decision, type GroupContext } from '../decision.js';
import type { GroupEnvironment } from '../group-environment.js';
import { decideOr, GroupError } from '../group-error.js';
import type { Assignment } from '../modern/assignor.js';
import type { ConsumerGroup } from './consumer-group.js';
import { type ClassicProtocol, type ConsumerMember, MemberState } from './consumer-member.js';
import { byTopicId, readSubscription, writeAssignment } from './consumer-protocol.js';
import { ConsumerTurn } from './consumer-turn.js';
import { canDowngrade, dismiss, downgrade } from './downgrade.js';
import { reconcileMember, updateMember } from './heartbeat.js';
import { checkSize, joinMember, memberOf } from './members.js';
import { updateTarget } from './target-assignment.js';

const PROTOCOL_TYPE = 'consumer';

/** JoinGroup: responds at once, because there is no join phase. */
export function joinConsumerGroup(
  environment: GroupEnvironment,
  group: ConsumerGroup,
  request: JoinRequest,
  context: GroupContext,
): Decision {
  return decideOr(
    () => join(new ConsumerTurn(environment, group, context.now), request, context),
    ({ errorCode }) => respondOnly(context, joinGroupResponse(context.apiVersion, { errorCode, memberId: request.memberId })),
  );
}

function join(turn: ConsumerTurn, request: JoinRequest, context: GroupContext): Decision {
  const { group, environment } = turn;
  const { groupInstanceId: instanceId } = request;
  const isUnknown = request.memberId === '';
  const memberId = isUnknown ? context.random() : request.memberId;
  if (environment.migrationPolicy === 'disabled') refuseProtocol(group, 'group.consumer.migration.policy is disabled');
  checkSize(turn, memberId, instanceId);
  if (!supportsProtocols(group, request)) refuseProtocol(group, 'its members do not support the protocols of the request');
  if (isUnknown && instanceId === null && context.apiVersion >= FIRST_VERSION_WITH_MEMBER_ID_REQUIRED) {
    turn.setPending(memberId, true);
    turn.setDeadline(sessionDeadline(group.groupId, memberId), request.sessionTimeoutMs);
    turn.respond(context.token, joinGroupResponse(context.apiVersion, { errorCode: ErrorCode.MEMBER_ID_REQUIRED, memberId }));
    return turn.end();
  }
  const isPending = instanceId === null && group.pendingJoin.has(memberId);
  if (isPending) turn.setPending(memberId, false);
  const replacesMember = instanceId !== null && group.staticMembers.has(instanceId);
  // A removed member must learn that it was, or it would keep its former partitions and commit old offsets for them.
  const member = isUnknown || isPending ? joinMember(turn, memberId, instanceId, true) : memberOf(group, memberId, instanceId);
  const [first] = request.protocols;
  const subscription = readSubscription(first?.metadata ?? new Uint8Array(0));
  if (subscription === null)
    throw new GroupError(ErrorCode.INCONSISTENT_GROUP_PROTOCOL, `The subscription of member ${memberId} is malformed.`);

  const joined: ConsumerMember = {
    ...member,
    instanceId: instanceId ?? member.instanceId,
    rackId: subscription.rackId === null || subscription.rackId === '' ? member.rackId : subscription.rackId,
    rebalanceTimeoutMs: request.rebalanceTimeoutMs === -1 ? member.rebalanceTimeoutMs : request.rebalanceTimeoutMs,
    topicNames: [...new Set(subscription.topics)].toSorted(),
    topicRegex: '',
    clientId: context.clientId,
    clientHost: context.clientHost,
    classic: classicProtocol(request),
  };
  const updated = updateMember(turn, member, joined, context);
  const reported = [...byTopicId(subscription.ownedPartitions, turn.topics)].map(([topicId, indexes]) => ({
    topicId,
    partitions: [...indexes],
  }));
  const members = [...group.members.values()];
  const response = (epoch: number) =>
    joinGroupResponse(context.apiVersion, {
      memberId,
      generationId: epoch,
      protocolType: PROTOCOL_TYPE,
      protocolName: first?.name ?? null,
    });

  if (replacesMember && member.classic === null && canDowngrade(turn, members)) {
    // The last member that used the new protocol has come back with the classic one.
    const isOutdated = group.assignmentEpoch < group.epoch;
    const settled = isOutdated ? joined : reconcileMember(turn, joined, reported, updated.subscriptionChanged);
    downgrade(turn, members, isOutdated);
    turn.respond(context.token, response(settled.epoch));
    return turn.end();
  }
  updateTarget(turn);
  const settled = reconcileMember(turn, joined, reported, updated.subscriptionChanged);
  turn.cancelDeadlines(memberId);
  turn.renewSession(settled);
  turn.setDeadline(memberDeadline('resync', group.groupId, memberId), settled.rebalanceTimeoutMs);
  turn.respond(context.token, response(settled.epoch));
  return turn.end();
}

function refuseProtocol({ groupId }: ConsumerGroup, reason: string): never {
  throw new GroupError(
    ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
    `Cannot join consumer group ${groupId} with the classic protocol: ${reason}.`,
  );
}

/** One protocol must be common to all classic members, so that the group can become a classic one again. */
function supportsProtocols(group: ConsumerGroup, { protocolType, protocols }: JoinRequest): boolean {
  if (protocolType !== PROTOCOL_TYPE) return false;
  const classic = [...group.members.values()].flatMap((member) => (member.classic === null ? [] : [member.classic]));
  return protocols.some(({ name }) => classic.every((other) => other.protocols.some((protocol) => protocol.name === name)));
}

function classicProtocol({ sessionTimeoutMs, protocols }: JoinRequest): ClassicProtocol {
  return { sessionTimeoutMs, protocols: protocols.map(({ name, metadata }) => ({ name, metadata: metadata.slice() })) };
}

/** SyncGroup: returns what the member has now. */
export function syncConsumerGroup(
  environment: GroupEnvironment,
  group: ConsumerGroup,
  request: Decoded<SyncGroupRequest>,
  context: GroupContext,
): Decision {
  const turn = new ConsumerTurn(environment, group, context.now);
  return decideOr(
    () => {
      const { protocolType, protocolName } = request;
      const { member, classic } = classicMemberOf(group, request);
      const [protocol] = classic.protocols;
      if ((protocolType !== null && protocolType !== PROTOCOL_TYPE) || (protocolName !== null && protocolName !== protocol?.name))
        throw new GroupError(ErrorCode.INCONSISTENT_GROUP_PROTOCOL, `Member ${member.memberId} joined with another protocol.`);
      if (group.assignmentEpoch > member.epoch && member.state !== MemberState.UNREVOKED_PARTITIONS) {
        mustRejoin(turn, member);
        turn.respond(context.token, syncGroupResponse({ errorCode: ErrorCode.REBALANCE_IN_PROGRESS }));
        return turn.end();
      }
      turn.setDeadline(memberDeadline('resync', group.groupId, member.memberId), null);
      turn.renewSession(member);
      const assigned: Assignment = new Map([...member.assigned].map(([topicId, partitions]) => [topicId, new Set(partitions.keys())]));
      const assignment = writeAssignment(assigned, protocol?.metadata ?? new Uint8Array(2), turn.topics);
      turn.respond(context.token, syncGroupResponse({ protocolType, protocolName, assignment }));
      return turn.end();
    },
    ({ errorCode }) => respondOnly(context, syncGroupResponse({ errorCode })),
  );
}

/** Heartbeat: responds with REBALANCE_IN_PROGRESS if the member has to join again to get its next assignment. */
export function heartbeatInConsumerGroup(
  environment: GroupEnvironment,
  group: ConsumerGroup,
  request: Decoded<HeartbeatRequest>,
  context: GroupContext,
): Decision {
  const responseOf = (errorCode: number): HeartbeatResponse => ({ throttleTimeMs: 0, errorCode });
  return decideOr(
    () => {
      const turn = new ConsumerTurn(environment, group, context.now);
      const { member } = classicMemberOf(group, request);
      turn.renewSession(member);
      const isBehind =
        member.epoch < group.assignmentEpoch ||
        member.state === MemberState.UNREVOKED_PARTITIONS ||
        (member.state === MemberState.UNRELEASED_PARTITIONS && !waitsForOthers(group, member));
      if (isBehind) mustRejoin(turn, member);
      turn.respond(context.token, responseOf(isBehind ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE));
      return turn.end();
    },
    ({ errorCode }) => respondOnly(context, responseOf(errorCode)),
  );
}

/** LeaveGroup: an administrator can also remove members that use the new protocol. */
export function leaveConsumerGroup(
  environment: GroupEnvironment,
  group: ConsumerGroup,
  leaving: readonly { readonly memberId: string; readonly groupInstanceId: string | null }[],
  now: number,
): { turn: ConsumerTurn; errors: number[] } {
  const turn = new ConsumerTurn(environment, group, now);
  const memberIds = new Set<string>();
  const errors = leaving.map(({ memberId, groupInstanceId }) =>
    decideOr(
      () => {
        const staticMemberId = groupInstanceId === null ? undefined : group.staticMembers.get(groupInstanceId);
        memberIds.add(memberOf(group, memberId === '' ? (staticMemberId ?? '') : memberId, groupInstanceId).memberId);
        return ErrorCode.NONE as number;
      },
      ({ errorCode }) => errorCode,
    ),
  );
  dismiss(turn, [...memberIds]);
  return { turn, errors };
}

function classicMemberOf(
  group: ConsumerGroup,
  { memberId, groupInstanceId, generationId }: Pick<Decoded<HeartbeatRequest>, 'memberId' | 'groupInstanceId' | 'generationId'>,
): { member: ConsumerMember; classic: ClassicProtocol } {
  const member = memberOf(group, memberId, groupInstanceId);
  const { classic, epoch } = member;
  if (classic === null) throw new GroupError(ErrorCode.UNKNOWN_MEMBER_ID, `Member ${memberId} does not use the classic protocol.`);
  if (generationId !== epoch)
    throw new GroupError(ErrorCode.ILLEGAL_GENERATION, `Member ${memberId} has generation ${generationId}, expected ${epoch}.`);
  return { member, classic };
}

function mustRejoin(turn: ConsumerTurn, { memberId, rebalanceTimeoutMs }: ConsumerMember): void {
  turn.setDeadlineIfAbsent(memberDeadline('rejoin', turn.group.groupId, memberId), rebalanceTimeoutMs);
}

/** Whether another member still has a partition that this one waits for. */
function waitsForOthers(group: ConsumerGroup, { memberId, assigned }: ConsumerMember): boolean {
  for (const [topicId, partitions] of group.targets.get(memberId) ?? []) {
    for (const partition of partitions) {
      if (assigned.get(topicId)?.has(partition) !== true && group.isOwned(topicId, partition)) return true;
    }
  }
  return false;
}
