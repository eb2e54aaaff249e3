/** Adds, checks and removes the members of streams groups. */
import { ErrorCode } from '@millrace/protocol/internal';
import { LEAVE_GROUP_STATIC_EPOCH } from '../consumer/consumer-member.js';
import { GroupError } from '../group-error.js';
import type { ReportedTasks } from './reconciliation.js';
import { newMember, type StreamsMember } from './streams-member.js';
import { currentAssignmentRecord, memberMetadataRecord, nextEpochRecord, targetEpochRecord, targetRecord } from './streams-records.js';
import type { StreamsTurn } from './streams-turn.js';
import { noTasks, taskRoles } from './tasks.js';
import { MEMBER_REMOVED, MEMBER_REPLACED, memberFields, Reason } from '../group-log-events.js';

/** Adds a member, or lets one join again. A static member that has left gets its place back under its new ID. */
export function joinMember(turn: StreamsTurn, memberId: string, instanceId: string | null): StreamsMember {
  const { group } = turn;
  const { groupId } = group;
  const formerId = instanceId === null ? undefined : group.staticMembers.get(instanceId);
  const former = formerId === undefined ? undefined : group.members.get(formerId);
  if (former === undefined) {
    checkSize(turn, memberId);
    return group.members.get(memberId) ?? newMember(memberId);
  }
  if (former.epoch !== LEAVE_GROUP_STATIC_EPOCH) {
    const message = `Instance ID ${instanceId} is in use by member ${former.memberId}, which has not left the group.`;
    throw new GroupError(ErrorCode.UNRELEASED_INSTANCE_ID, message);
  }
  const member: StreamsMember = { ...former, memberId, epoch: 0, previousEpoch: 0 };
  const target = group.targets.get(former.memberId) ?? noTasks;
  turn.report(MEMBER_REPLACED, { instanceId, memberId });
  turn.remove(former.memberId);
  turn.write(memberMetadataRecord(groupId, member), targetRecord(groupId, memberId, target), currentAssignmentRecord(groupId, member));
  return member;
}

function checkSize({ group, environment }: StreamsTurn, memberId: string): void {
  if (group.members.has(memberId) || group.members.size < environment.streamsMaxSize) return;
  const message = `Group ${group.groupId} already has ${group.members.size} members, which is the limit of group.streams.max.size.`;
  throw new GroupError(ErrorCode.GROUP_MAX_SIZE_REACHED, message);
}

/**
 * Checks the epoch that the client knows. The previous one is fine if the last response was lost, which shows in that the client owns
 * nothing else than what it has now.
 */
export function checkEpoch(member: StreamsMember, epoch: number, reported: ReportedTasks): void {
  if (epoch === 0 || epoch === member.epoch) return;
  const ownsOnlyAssigned =
    reported !== null && taskRoles.every((role) => [...reported[role]].every((task) => member.assigned[role].has(task)));
  if (epoch < member.epoch && epoch === member.previousEpoch && ownsOnlyAssigned) return;
  const message = `Member ${member.memberId} has epoch ${epoch}, expected ${member.epoch}. It must give up its tasks and join again.`;
  throw new GroupError(ErrorCode.FENCED_MEMBER_EPOCH, message);
}

/** Removes a member for good. The others get its tasks after the next heartbeat. */
export function removeMember(turn: StreamsTurn, memberId: string, reason: string = Reason.LEFT): void {
  const { group } = turn;
  turn.report(MEMBER_REMOVED, { reason, ...memberFields(group.members.get(memberId)!) });
  turn.remove(memberId);
  turn.write(nextEpochRecord(group));
  turn.reportRebalance(reason);
  // Nothing is left to assign.
  if (!group.hasMembers) turn.write(targetEpochRecord(group.groupId, group.epoch, 0));
}
