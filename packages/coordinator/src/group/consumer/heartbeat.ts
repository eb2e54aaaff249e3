/**
 * ConsumerGroupHeartbeat (KIP-848): the only request that members need. A member joins with epoch 0, reports what has changed, and
 * gets its assignment bit by bit. It leaves with a negative epoch.
 */
import { type Decoded, ErrorCode } from '@millrace/protocol/internal';
import type { ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse } from '@millrace/protocol/messages/consumer-group-heartbeat';
import { tombstone } from '../../group-records.js';
import { memberDeadline } from '../deadline-id.js';
import { respondOnly, type Decision, type GroupContext } from '../decision.js';
import type { GroupEnvironment } from '../group-environment.js';
import { decideOr, GroupError } from '../group-error.js';
import type { Groups } from '../groups.js';
import { metadataHash } from '../modern/metadata-hash.js';
import { ConsumerGroup } from './consumer-group.js';
import {
  type ConsumerMember,
  LEAVE_GROUP_EPOCH,
  LEAVE_GROUP_STATIC_EPOCH,
  MemberState,
  type OwnedPartitions,
  sameAssignment,
  sameMetadata,
  samePartitions,
  sameTopics,
} from './consumer-member.js';
import { ascending, currentAssignmentRecord, groupEpochRecord, memberMetadataRecord } from './consumer-records.js';
import { ConsumerTurn } from './consumer-turn.js';
import { dismiss } from './downgrade.js';
import { checkEpoch, checkSize, joinMember, memberOf } from './members.js';
import { reconcile, type ReportedPartitions } from './reconciliation.js';
import { updateRegexes } from './regexes.js';
import { assignorOf, subscribedTopicIds, updateTarget } from './target-assignment.js';
import { upgrade } from './upgrade.js';
import { memberFields, Reason } from '../group-log-events.js';

type Request = Decoded<ConsumerGroupHeartbeatRequest>;

export function consumerGroupHeartbeat(environment: GroupEnvironment, groups: Groups, request: Request, context: GroupContext): Decision {
  return decideOr(
    () => {
      validate(environment, request, context.apiVersion);
      return request.memberEpoch < 0 ? leave(environment, groups, request, context) : beat(environment, groups, request, context);
    },
    ({ errorCode, message }) => respondOnly(context, responseOf({ errorCode, errorMessage: message })),
  );
}

function responseOf(fields: Partial<ConsumerGroupHeartbeatResponse>): ConsumerGroupHeartbeatResponse {
  return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, memberEpoch: 0, heartbeatIntervalMs: 0, ...fields };
}

function validate(environment: GroupEnvironment, request: Request, apiVersion: number): void {
  const refuse = (message: string): never => {
    throw new GroupError(ErrorCode.INVALID_REQUEST, message);
  };
  const { memberEpoch, serverAssignor } = request;
  // Version 0 leaves the choice of the member ID to the coordinator.
  const needsId = apiVersion >= 1 || memberEpoch > 0 || memberEpoch === LEAVE_GROUP_EPOCH;
  if (needsId && request.memberId.trim() === '') refuse('MemberId must not be empty.');
  if (request.groupId.trim() === '') refuse('GroupId must not be empty.');
  if (request.instanceId?.trim() === '') refuse('InstanceId must not be empty.');
  if (request.rackId?.trim() === '') refuse('RackId must not be empty.');
  if (memberEpoch === 0) {
    if (request.rebalanceTimeoutMs === -1) refuse('A member that joins must send RebalanceTimeoutMs.');
    if (request.topicPartitions?.length !== 0) refuse('A member that joins must send an empty list of TopicPartitions.');
    if (request.subscribedTopicNames === null && request.subscribedTopicRegex === null)
      refuse('A member that joins must send SubscribedTopicNames or SubscribedTopicRegex.');
  }
  if (memberEpoch === LEAVE_GROUP_STATIC_EPOCH && request.instanceId === null)
    refuse('Only a member with an InstanceId can leave with epoch -2.');
  if (memberEpoch < LEAVE_GROUP_STATIC_EPOCH) refuse(`MemberEpoch ${memberEpoch} is invalid: expected -2 or more.`);
  if (serverAssignor !== null && !environment.consumerAssignors.includes(serverAssignor)) {
    const message = `ServerAssignor ${serverAssignor} is not supported. Use one of: ${environment.consumerAssignors.join(', ')}.`;
    throw new GroupError(ErrorCode.UNSUPPORTED_ASSIGNOR, message);
  }
}

function beat(environment: GroupEnvironment, groups: Groups, request: Request, context: GroupContext): Decision {
  const { groupId, instanceId, memberEpoch, topicPartitions } = request;
  const isJoining = memberEpoch === 0;
  const turn = isJoining ? joinGroup(environment, groups, groupId, context) : existingGroup(environment, groups, groupId, context);
  const memberId = request.memberId === '' ? context.random() : request.memberId;
  checkSize(turn, memberId, instanceId);
  const member = isJoining ? joinMember(turn, memberId, instanceId, false) : memberOf(turn.group, memberId, instanceId);
  checkEpoch(member, memberEpoch, topicPartitions);

  const updated = updateMember(turn, member, withRequest(member, request, context), context);
  updateTarget(turn);
  const reconciled = reconcileMember(turn, updated.member, topicPartitions, updated.subscriptionChanged);
  turn.renewSession(reconciled);

  const isFullRequest =
    request.rebalanceTimeoutMs !== -1 &&
    (request.subscribedTopicNames !== null || request.subscribedTopicRegex !== null) &&
    topicPartitions !== null;
  const showsAssignment = isJoining || isFullRequest || !samePartitions(member.assigned, reconciled.assigned);
  const response = responseOf({
    memberId,
    memberEpoch: reconciled.epoch,
    heartbeatIntervalMs: turn.settings.int('consumer.heartbeat.interval.ms'),
    assignment: showsAssignment ? { topicPartitions: topicPartitionsOf(reconciled.assigned) } : null,
  });
  turn.respond(context.token, response);
  return turn.end();
}

function existingGroup(environment: GroupEnvironment, groups: Groups, groupId: string, { now }: GroupContext): ConsumerTurn {
  const group = groups.consumer(groupId);
  if (group === null) throw new GroupError(ErrorCode.GROUP_ID_NOT_FOUND, `Consumer group ${groupId} not found.`);
  return new ConsumerTurn(environment, group, now);
}

/** Creates the group if it does not exist, or makes a classic group a consumer group. */
function joinGroup(environment: GroupEnvironment, groups: Groups, groupId: string, context: GroupContext): ConsumerTurn {
  const group = groups.consumer(groupId);
  if (group !== null) return new ConsumerTurn(environment, group, context.now);
  const classic = groups.classic(groupId);
  if (classic !== null) return upgrade(environment, classic, context.now);
  if (groups.logged(groupId) !== null) throw new GroupError(ErrorCode.GROUP_ID_NOT_FOUND, `Group ${groupId} is not a consumer group.`);
  return new ConsumerTurn(environment, new ConsumerGroup(groupId), context.now);
}

/** The member with what the request changes. Fields that are null stay as they are. */
function withRequest(member: ConsumerMember, request: Request, { clientId, clientHost }: GroupContext): ConsumerMember {
  return {
    ...member,
    instanceId: request.instanceId ?? member.instanceId,
    rackId: request.rackId ?? member.rackId,
    rebalanceTimeoutMs: request.rebalanceTimeoutMs === -1 ? member.rebalanceTimeoutMs : request.rebalanceTimeoutMs,
    serverAssignor: request.serverAssignor ?? member.serverAssignor,
    topicNames: request.subscribedTopicNames === null ? member.topicNames : [...new Set(request.subscribedTopicNames)].toSorted(),
    topicRegex: request.subscribedTopicRegex ?? member.topicRegex,
    clientId,
    clientHost,
    classic: null,
  };
}

/** Writes what has changed, and increases the group epoch if the group needs another assignment. */
export function updateMember(
  turn: ConsumerTurn,
  before: ConsumerMember,
  after: ConsumerMember,
  { mayDescribe }: GroupContext,
): { member: ConsumerMember; subscriptionChanged: boolean } {
  const { group, topics } = turn;
  const [{ epoch }, isNew] = [group, !group.members.has(after.memberId)];
  const votesChanged = before.serverAssignor !== after.serverAssignor;
  const formerAssignor = votesChanged ? assignorOf(turn) : null;
  if (!sameMetadata(before, after) || !group.members.has(after.memberId)) turn.write(memberMetadataRecord(group.groupId, after));
  const regex = updateRegexes(turn, before.topicRegex, after.topicRegex, mayDescribe);
  const topicsChanged = !sameTopics(before.topicNames, after.topicNames);
  const needsAssignment = topicsChanged || regex === 'resolved' || (votesChanged && assignorOf(turn) !== formerAssignor);
  if (needsAssignment || group.comparedTopics !== topics) compareTopics(turn, needsAssignment);
  if (group.epoch !== epoch && needsAssignment) turn.reportRebalance(isNew ? Reason.JOINED : Reason.SUBSCRIPTION, memberFields(after));
  else if (group.epoch !== epoch) turn.reportRebalance(Reason.TOPICS);
  return { member: after, subscriptionChanged: topicsChanged || regex !== 'unchanged' };
}

/** Increases the group epoch if it must be, or if a subscribed topic has changed. */
function compareTopics(turn: ConsumerTurn, needsAssignment: boolean): void {
  const { group, topics } = turn;
  const { groupId } = group;
  const hash = metadataHash(group.subscribedTopics(), topics);
  if (needsAssignment || hash !== group.metadataHash) turn.write(groupEpochRecord(groupId, group.epoch + 1, hash));
  if (group.hasPartitionMetadata) turn.write(tombstone('consumer-group-partition-metadata', { groupId }));
  turn.raise({ type: 'topics-compared', groupId, topics });
}

/** Moves the member towards the target, and sets the time limit for giving up partitions. */
export function reconcileMember(
  turn: ConsumerTurn,
  member: ConsumerMember,
  reported: ReportedPartitions,
  subscriptionChanged: boolean,
): ConsumerMember {
  const { group } = turn;
  if (!subscriptionChanged && member.state === MemberState.STABLE && member.epoch === group.assignmentEpoch) return member;
  const target = {
    epoch: group.assignmentEpoch,
    assignment: group.targets.get(member.memberId) ?? new Map<string, ReadonlySet<number>>(),
    subscribedTopicIds: subscribedTopicIds(turn, member),
    isOwned: (topicId: string, partition: number) => group.isOwned(topicId, partition),
  };
  const reconciled = reconcile(member, target, reported, subscriptionChanged);
  if (sameAssignment(member, reconciled)) return member;
  turn.write(currentAssignmentRecord(group.groupId, reconciled));
  if (reconciled.classic === null) {
    const mustRevoke = reconciled.state === MemberState.UNREVOKED_PARTITIONS;
    const deadline = memberDeadline('rebalance', group.groupId, member.memberId);
    turn.setDeadline(deadline, mustRevoke ? reconciled.rebalanceTimeoutMs : null);
  }
  return reconciled;
}

function topicPartitionsOf(assigned: OwnedPartitions): { topicId: string; partitions: number[] }[] {
  return [...assigned].map(([topicId, partitions]) => ({ topicId, partitions: ascending(partitions.keys()) }));
}

/** A static member that leaves with epoch -2 keeps its place until its session expires. */
function leave(environment: GroupEnvironment, groups: Groups, request: Request, context: GroupContext): Decision {
  const { groupId, memberId, instanceId, memberEpoch } = request;
  const turn = existingGroup(environment, groups, groupId, context);
  const member = memberOf(turn.group, memberId, instanceId);
  if (instanceId !== null && memberEpoch === LEAVE_GROUP_STATIC_EPOCH) turn.write(currentAssignmentRecord(groupId, onLeave(member)));
  else dismiss(turn, [memberId]);
  turn.respond(context.token, responseOf({ memberId, memberEpoch }));
  return turn.end();
}

/** Its next owner may commit from any epoch on. */
function onLeave(member: ConsumerMember): ConsumerMember {
  const assigned = new Map(
    [...member.assigned].map(([topicId, partitions]) => [topicId, new Map([...partitions.keys()].map((partition) => [partition, 0]))]),
  );
  return { ...member, epoch: LEAVE_GROUP_STATIC_EPOCH, assigned, pendingRevocation: new Map() };
}
