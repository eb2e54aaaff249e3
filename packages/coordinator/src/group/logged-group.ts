/**
 * A group whose whole state is in the log, so that only `replay` changes it. That is every group except a classic one. To serve another
 * type of group, implement this interface and create the group in {@link Groups}.
 */
import type { CoordinatorRecord } from '../records.js';
import type { GroupRecord } from '../group-records.js';

export type LoggedGroupType = 'consumer' | 'share' | 'streams';

/** A member, as the checks of its commits and fetches see it. */
export interface Committer {
  readonly epoch: number;
  /** Whether it uses JoinGroup, SyncGroup and Heartbeat, and knows the epoch as its generation. */
  readonly isClassic: boolean;
  /** The epoch in which the member got the partition; Infinity if it does not have it. */
  readonly ownedSince: (topic: { readonly name: string; readonly topicId: string }, partition: number) => number;
}

export interface LoggedGroup {
  readonly groupId: string;
  readonly type: LoggedGroupType;
  /** As ListGroups returns it. */
  readonly state: string;
  readonly hasMembers: boolean;
  /** Whether a member has subscribed to a pattern whose topics are not known yet. */
  readonly hasUnresolvedPattern?: boolean;
  /** The log has no record of the group any more. */
  readonly isDeleted: boolean;
  /** Volatile: the monotonic time at which this coordinator made the target assignment, or -Infinity. */
  assignedMs: number;
  /** Whether a member reads the topic, so that its offsets must be kept. */
  isSubscribed(topic: string): boolean;
  /** Undefined if there is no such member. */
  committer(memberId: string): Committer | undefined;
  replay(record: GroupRecord): void;
  /** The records that delete the group, without its offsets. */
  tombstones(): CoordinatorRecord[];
}

/** Returns the type of group that writes records of this type. */
export function groupTypeOf({ type }: GroupRecord): LoggedGroupType {
  if (type.startsWith('consumer-')) return 'consumer';
  return type.startsWith('share-') ? 'share' : 'streams';
}
