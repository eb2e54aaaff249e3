/** Names of deadlines. Group and member IDs may contain any character, so the length of the group ID separates them. */
export type DeadlineId =
  | { readonly type: MemberDeadline; readonly groupId: string; readonly memberId: string }
  | { readonly type: GroupDeadline; readonly groupId: string };

/**
 * - session: the member's session expires.
 * - rebalance: the member must have given up partitions (KIP-848).
 * - rejoin, resync: a member of a consumer group that uses the classic protocol must have sent JoinGroup or SyncGroup.
 * - process: the member's process has ended. The broker finds that out, so no timer has this type.
 */
type MemberDeadline = 'session' | 'rebalance' | 'rejoin' | 'resync' | 'process';
/**
 * - join: the join phase ends, or a round of the initial delay.
 * - sync: all members of a generation must have sent SyncGroup.
 * - regexes: the regular expressions of the group are matched against the topics.
 * - assignment: a new streams group has waited long enough for more members.
 */
type GroupDeadline = 'join' | 'sync' | 'regexes' | 'assignment';

export const memberDeadlines: readonly MemberDeadline[] = ['session', 'rebalance', 'rejoin', 'resync'];
const groupDeadlines: readonly GroupDeadline[] = ['join', 'sync', 'regexes', 'assignment'];

export function memberDeadline(type: MemberDeadline, groupId: string, memberId: string): string {
  return `${type}:${groupId.length}:${groupId}${memberId}`;
}

export function sessionDeadline(groupId: string, memberId: string): string {
  return memberDeadline('session', groupId, memberId);
}

export function joinDeadline(groupId: string): string {
  return `join:${groupId}`;
}

export function syncDeadline(groupId: string): string {
  return `sync:${groupId}`;
}

export function regexesDeadline(groupId: string): string {
  return `regexes:${groupId}`;
}

export function assignmentDeadline(groupId: string): string {
  return `assignment:${groupId}`;
}

/** Returns null if it is not the name of a deadline. */
export function parseDeadline(id: string): DeadlineId | null {
  const colon = id.indexOf(':');
  const type = id.slice(0, colon);
  const rest = id.slice(colon + 1);
  const groupDeadline = groupDeadlines.find((name) => name === type);
  if (groupDeadline !== undefined) return { type: groupDeadline, groupId: rest };
  const ofMember = memberDeadlines.find((name) => name === type);
  if (ofMember === undefined) return null;
  const second = rest.indexOf(':');
  const length = Number(rest.slice(0, second));
  const ids = rest.slice(second + 1);
  return { type: ofMember, groupId: ids.slice(0, length), memberId: ids.slice(length) };
}
