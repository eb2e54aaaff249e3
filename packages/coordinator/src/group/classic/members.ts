/** The members of a classic group. */
import { ErrorCode } from '@millrace/protocol/internal';
import type { JoinGroupResponse } from '@millrace/protocol/messages/join-group';
import type { ClassicGroup, ClassicMember } from './classic-group.js';
import { countProtocols, metadataOf } from './protocol-selection.js';

/** Adds a member. The first one sets the protocol type of the group and becomes its leader. */
export function addMember(group: ClassicGroup, member: ClassicMember, protocolType: string): void {
  if (group.members.size === 0) group.protocolType = protocolType;
  group.leader ??= member.memberId;
  group.members.set(member.memberId, member);
  if (member.groupInstanceId !== null) group.staticMembers.set(member.groupInstanceId, member.memberId);
  group.pendingJoin.delete(member.memberId);
}

/** Removes a member or a pending member ID. If it was the leader, the member that joined first becomes the leader. */
export function removeMember(group: ClassicGroup, memberId: string): void {
  const member = group.members.get(memberId);
  if (member !== undefined) {
    countProtocols(group, member.protocols, -1);
    if (member.awaitingJoin !== null) group.joinedCount--;
    if (member.groupInstanceId !== null) group.staticMembers.delete(member.groupInstanceId);
  }
  group.members.delete(memberId);
  if (group.leader === memberId) group.leader = group.members.keys().next().value ?? null;
  group.pendingJoin.delete(memberId);
  group.pendingSync.delete(memberId);
}

/** Checks that a request comes from this member. Returns UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID or NONE. */
export function validateMember(group: ClassicGroup, memberId: string, groupInstanceId: string | null): ErrorCode {
  if (groupInstanceId !== null) {
    const existing = group.staticMembers.get(groupInstanceId);
    if (existing === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
    if (existing !== memberId) return ErrorCode.FENCED_INSTANCE_ID;
  }
  return group.members.has(memberId) ? ErrorCode.NONE : ErrorCode.UNKNOWN_MEMBER_ID;
}

/** Checks also that the member is in the current generation. Otherwise returns ILLEGAL_GENERATION. */
export function validateGeneration(
  group: ClassicGroup,
  { memberId, groupInstanceId }: { readonly memberId: string; readonly groupInstanceId: string | null },
  generationId: number,
): ErrorCode {
  const error = validateMember(group, memberId, groupInstanceId);
  if (error !== ErrorCode.NONE || generationId === group.generationId) return error;
  return generationId === group.members.get(memberId)?.earlierGeneration ? ErrorCode.NONE : ErrorCode.ILLEGAL_GENERATION;
}

/** Whether every member has joined, and every pending member ID has been used. */
export function allJoined(group: ClassicGroup): boolean {
  return group.pendingJoin.size === 0 && group.joinedCount === group.members.size;
}

/** The longest of the members' rebalance timeouts. */
export function rebalanceTimeoutMs(group: ClassicGroup): number {
  let longest = 0;
  for (const member of group.members.values()) longest = Math.max(longest, member.rebalanceTimeoutMs);
  return longest;
}

/** The members as the leader gets them, including itself. */
export function membersForLeader(group: ClassicGroup): JoinGroupResponse['members'] {
  return [...group.members.values()].map((member) => ({
    memberId: member.memberId,
    groupInstanceId: member.groupInstanceId,
    metadata: metadataOf(member.protocols, group.protocolName),
  }));
}

/** Makes a member that has joined the leader. Returns false if none has. */
export function electJoinedLeader(group: ClassicGroup): boolean {
  if (group.leader === null) return false;
  if (group.members.get(group.leader)?.awaitingJoin != null) return true;
  for (const member of group.members.values()) {
    if (member.awaitingJoin === null) continue;
    group.leader = member.memberId;
    return true;
  }
  return false;
}
