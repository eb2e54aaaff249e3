/** Finds or adds the member that a request comes from, and removes members. */
import { ErrorCode } from '@millrace/protocol/internal';
import { tombstone } from '../../group-records.js';
import type { Keyed } from '../draft.js';
import { GroupError } from '../group-error.js';
import { metadataHash } from '../modern/metadata-hash.js';
import { type ConsumerMember, LEAVE_GROUP_STATIC_EPOCH, newMember } from './consumer-member.js';
import { currentAssignmentRecord, groupEpochRecord, memberMetadataRecord, targetEpochRecord, targetRecord } from './consumer-records.js';
import type { ConsumerTurn } from './consumer-turn.js';
import type { ReportedPartitions } from './reconciliation.js';
import { MEMBER_REPLACED } from '../group-log-events.js';

interface GroupWithMembers<Member> {
  readonly groupId: string;
  readonly members: Keyed<string, Member>;
  readonly staticMembers: Keyed<string, string>;
}

/** @throws GroupError if the group has no such member */
export function memberOf<Member>(group: GroupWithMembers<Member>, memberId: string, instanceId: string | null): Member {
  const staticMemberId = instanceId === null ? memberId : group.staticMembers.get(instanceId);
  if (staticMemberId === undefined) throw new GroupError(ErrorCode.UNKNOWN_MEMBER_ID, `Instance ID ${instanceId} is unknown.`);
  if (staticMemberId !== memberId) {
    const message = `Instance ID ${instanceId} belongs to member ${staticMemberId}, not to ${memberId}.`;
    throw new GroupError(ErrorCode.FENCED_INSTANCE_ID, message);
  }
  const member = group.members.get(memberId);
  if (member === undefined) throw new GroupError(ErrorCode.UNKNOWN_MEMBER_ID, `Group ${group.groupId} has no member ${memberId}.`);
  return member;
}

/** Adds a member, or lets one join again. A static member that has left gets its place back under its new ID. */
export function joinMember(turn: ConsumerTurn, memberId: string, instanceId: string | null, isClassic: boolean): ConsumerMember {
  const { group } = turn;
  const formerId = instanceId === null ? undefined : group.staticMembers.get(instanceId);
  const former = formerId === undefined ? undefined : group.members.get(formerId);
  if (former === undefined) return group.members.get(memberId) ?? newMember(memberId);
  if (!isClassic && former.classic === null && former.epoch !== LEAVE_GROUP_STATIC_EPOCH) {
    const message = `Instance ID ${instanceId} is in use by member ${former.memberId}, which has not left the group.`;
    throw new GroupError(ErrorCode.UNRELEASED_INSTANCE_ID, message);
  }
  const member: ConsumerMember = { ...former, memberId, epoch: 0, previousEpoch: 0 };
  const target = group.targets.get(former.memberId) ?? new Map<string, ReadonlySet<number>>();
  const { groupId } = group;
  turn.report(MEMBER_REPLACED, { instanceId, memberId });
  turn.remove(former.memberId);
  turn.write(memberMetadataRecord(groupId, member), targetRecord(groupId, memberId, target), currentAssignmentRecord(groupId, member));
  return member;
}

/**
 * Checks the epoch that the client knows. The previous one is fine if the last response was lost, which shows in that the client owns
 * nothing else than what it has now.
 */
export function checkEpoch(member: ConsumerMember, epoch: number, reported: ReportedPartitions): void {
  if (epoch === 0 || epoch === member.epoch) return;
  const missedResponse = epoch < member.epoch && epoch === member.previousEpoch && ownsOnlyAssigned(member, reported);
  if (missedResponse) return;
  const message = `Member ${member.memberId} has epoch ${epoch}, expected ${member.epoch}. It must give up its partitions and join again.`;
  throw new GroupError(ErrorCode.FENCED_MEMBER_EPOCH, message);
}

function ownsOnlyAssigned({ assigned }: ConsumerMember, reported: ReportedPartitions): boolean {
  if (reported === null) return false;
  return reported.every(({ topicId, partitions }) => {
    const own = assigned.get(topicId);
    return own !== undefined && partitions.every((partition) => own.has(partition));
  });
}

export function checkSize(turn: ConsumerTurn, memberId: string, instanceId: string | null): void {
  const { group, environment } = turn;
  const isKnown = group.members.has(memberId) || (instanceId !== null && group.staticMembers.has(instanceId));
  if (isKnown || group.members.size < environment.consumerMaxSize) return;
  const message = `Group ${group.groupId} already has ${group.members.size} members, which is the limit of group.consumer.max.size.`;
  throw new GroupError(ErrorCode.GROUP_MAX_SIZE_REACHED, message);
}

/** Removes members for good. The others get their partitions after the next heartbeat. */
export function removeMembers(turn: ConsumerTurn, memberIds: Iterable<string>): void {
  const { group, topics } = turn;
  const { groupId } = group;
  for (const memberId of memberIds) turn.remove(memberId);
  for (const regularExpression of group.regexes.keys()) {
    if (group.regexSubscribers(regularExpression) === 0)
      turn.write(tombstone('consumer-group-regular-expression', { groupId, regularExpression }));
  }
  turn.write(groupEpochRecord(groupId, group.epoch + 1, metadataHash(group.subscribedTopics(), topics)));
  // Nothing is left to assign.
  if (group.members.size === 0) turn.write(targetEpochRecord(groupId, group.epoch, 0));
}
