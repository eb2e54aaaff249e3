import { type GroupRecord, tombstone } from '../../group-records.js';
import type { CoordinatorRecord } from '../../records.js';
import type { RegexRefresh, TopicFilter } from '../decision.js';
import { draftOf, type Keyed } from '../draft.js';
import type { GroupTopics } from '../group-environment.js';
import type { Committer, LoggedGroup } from '../logged-group.js';
import type { Assignment } from '../modern/assignor.js';
import {
  type ConsumerMember,
  LEAVE_GROUP_EPOCH,
  MemberState,
  newMember,
  type OwnedPartitions,
  withAssignment,
  withMetadata,
} from './consumer-member.js';

/** The topics that matched a regular expression at one moment. */
export interface ResolvedRegex {
  readonly topics: readonly string[];
  /** The offset of the metadata log that the topics come from. */
  readonly version: number;
  readonly timestampMs: number;
}

/** A new group has this epoch, and an empty target assignment for it. */
const FIRST_EPOCH = 1;

/**
 * A consumer group (KIP-848). The group epoch increases when the group needs another assignment. The target assignment has the group
 * epoch that it was made for, and each member moves to that epoch when it has given up what it must.
 */
export class ConsumerGroup implements LoggedGroup {
  readonly type = 'consumer';
  readonly groupId: string;
  epoch: number = FIRST_EPOCH;
  metadataHash = 0n;
  /** The group epoch of the target assignment. */
  assignmentEpoch: number = FIRST_EPOCH;
  assignedMs: number = -Infinity;
  isDeleted = false;
  /** The log has the topic metadata that Apache Kafka before 4.1 wrote. The next change deletes it. */
  hasPartitionMetadata = false;
  /** The topics that `metadataHash` was compared with. Volatile: null after the log was loaded. */
  comparedTopics: GroupTopics | null = null;
  /** For the next match of the regular expressions. Volatile, but set by every heartbeat that asks for a match. */
  mayDescribe: TopicFilter | undefined;
  /** Volatile: a match of the regular expressions that needs further turns. */
  regexRefresh: RegexRefresh | null = null;
  /** Volatile: the monotonic time of the last match of the regular expressions. */
  regexesMatchedMs: number = -Infinity;
  /** Volatile: member IDs that were returned with MEMBER_ID_REQUIRED and have not joined yet. A draft only reads them. */
  readonly pendingJoin: Set<string>;
  readonly members: Keyed<string, ConsumerMember>;
  /** Member ID by instance ID. */
  readonly staticMembers: Keyed<string, string>;
  /** The target assignment by member ID. */
  readonly targets: Keyed<string, Assignment>;
  readonly regexes: Keyed<string, ResolvedRegex>;
  /** The ID of the member that has a partition, even if it must give it up. See {@link ownerKey}. */
  readonly #owners: Keyed<string, string>;
  /** The number of members that name a topic. */
  readonly #topicSubscribers: Keyed<string, number>;
  /** The number of members that subscribe to a regular expression. */
  readonly #regexSubscribers: Keyed<string, number>;

  /** @param base the group that this one is a draft of */
  constructor(groupId: string, base: ConsumerGroup | null = null) {
    this.groupId = groupId;
    this.pendingJoin = base?.pendingJoin ?? new Set();
    this.members = draftOf(base?.members);
    this.staticMembers = draftOf(base?.staticMembers);
    this.targets = draftOf(base?.targets);
    this.regexes = draftOf(base?.regexes);
    this.#owners = draftOf(base === null ? undefined : base.#owners);
    this.#topicSubscribers = draftOf(base === null ? undefined : base.#topicSubscribers);
    this.#regexSubscribers = draftOf(base === null ? undefined : base.#regexSubscribers);
    if (base === null) return;
    this.epoch = base.epoch;
    this.metadataHash = base.metadataHash;
    this.assignmentEpoch = base.assignmentEpoch;
    this.assignedMs = base.assignedMs;
    this.hasPartitionMetadata = base.hasPartitionMetadata;
    this.comparedTopics = base.comparedTopics;
    this.mayDescribe = base.mayDescribe;
    this.regexRefresh = base.regexRefresh;
    this.regexesMatchedMs = base.regexesMatchedMs;
  }

  get hasMembers(): boolean {
    return this.members.size > 0;
  }

  get state(): 'Empty' | 'Assigning' | 'Reconciling' | 'Stable' {
    if (this.members.size === 0) return 'Empty';
    if (this.epoch > this.assignmentEpoch) return 'Assigning';
    for (const member of this.members.values()) {
      if (member.state !== MemberState.STABLE || member.epoch !== this.assignmentEpoch) return 'Reconciling';
    }
    return 'Stable';
  }

  /** All subscribed topics, whether they exist or not. */
  subscribedTopics(): Set<string> {
    const topics = new Set<string>(this.#topicSubscribers.keys());
    for (const regex of this.regexes.values()) for (const topic of regex.topics) topics.add(topic);
    return topics;
  }

  /** All subscribed regular expressions, whether they are resolved or not. */
  subscribedRegexes(): string[] {
    return [...this.#regexSubscribers.keys()];
  }

  regexSubscribers(regex: string): number {
    return this.#regexSubscribers.get(regex) ?? 0;
  }

  isSubscribed(topic: string): boolean {
    if (this.#topicSubscribers.has(topic)) return true;
    for (const regex of this.regexes.values()) if (regex.topics.includes(topic)) return true;
    return false;
  }

  get hasUnresolvedPattern(): boolean {
    return [...this.#regexSubscribers.keys()].some((regex) => !this.regexes.has(regex));
  }

  /** Whether a member still has the partition, or has not confirmed that it gave it up. */
  isOwned(topicId: string, partition: number): boolean {
    return this.#owners.has(ownerKey(topicId, partition));
  }

  committer(memberId: string): Committer | undefined {
    const member = this.members.get(memberId);
    if (member === undefined) return undefined;
    const { epoch, classic, assigned, pendingRevocation } = member;
    const ownedSince: Committer['ownedSince'] = ({ topicId }, partition) =>
      assigned.get(topicId)?.get(partition) ?? pendingRevocation.get(topicId)?.get(partition) ?? Infinity;
    return { epoch, isClassic: classic !== null, ownedSince };
  }

  replay(record: GroupRecord): void {
    switch (record.type) {
      case 'consumer-group-metadata':
        this.isDeleted = record.value === null;
        this.epoch = record.value?.epoch ?? FIRST_EPOCH;
        this.metadataHash = record.value?.metadataHash ?? 0n;
        return;
      case 'consumer-group-partition-metadata':
        this.hasPartitionMetadata = record.value !== null;
        return;
      case 'consumer-group-member-metadata': {
        const { memberId } = record.key;
        const member = this.members.get(memberId);
        this.#replace(member, record.value === null ? undefined : withMetadata(member ?? newMember(memberId), record.value));
        return;
      }
      case 'consumer-group-current-member-assignment': {
        const { memberId } = record.key;
        const member = this.members.get(memberId);
        if (record.value !== null) this.#replace(member, withAssignment(member ?? newMember(memberId), record.value));
        else if (member !== undefined) this.#replace(member, leaving(member));
        return;
      }
      case 'consumer-group-target-assignment-metadata':
        this.assignmentEpoch = record.value?.assignmentEpoch ?? FIRST_EPOCH;
        return;
      case 'consumer-group-target-assignment-member': {
        const { value } = record;
        if (value === null) this.targets.delete(record.key.memberId);
        else this.targets.set(record.key.memberId, new Map(value.topicPartitions.map((t) => [t.topicId, new Set(t.partitions)])));
        return;
      }
      case 'consumer-group-regular-expression': {
        const { value } = record;
        if (value === null) this.regexes.delete(record.key.regularExpression);
        else this.regexes.set(record.key.regularExpression, { ...value, timestampMs: value.timestamp });
      }
    }
  }

  tombstones(): CoordinatorRecord[] {
    const { groupId } = this;
    const memberIds = [...this.members.keys()];
    return [
      ...memberIds.map((memberId) => tombstone('consumer-group-current-member-assignment', { groupId, memberId })),
      ...memberIds.map((memberId) => tombstone('consumer-group-target-assignment-member', { groupId, memberId })),
      tombstone('consumer-group-target-assignment-metadata', { groupId }),
      ...memberIds.map((memberId) => tombstone('consumer-group-member-metadata', { groupId, memberId })),
      ...[...this.regexes.keys()].map((regularExpression) =>
        tombstone('consumer-group-regular-expression', { groupId, regularExpression }),
      ),
      tombstone('consumer-group-partition-metadata', { groupId }),
      tombstone('consumer-group-metadata', { groupId }),
    ];
  }

  #replace(before: ConsumerMember | undefined, after: ConsumerMember | undefined): void {
    if (before !== undefined) {
      this.#release(before, before.assigned);
      this.#release(before, before.pendingRevocation);
      this.#countSubscriptions(before, -1);
      // Another member may have taken over the instance ID.
      if (before.instanceId !== null && this.staticMembers.get(before.instanceId) === before.memberId)
        this.staticMembers.delete(before.instanceId);
      if (after === undefined) this.members.delete(before.memberId);
    }
    if (after === undefined) return;
    this.members.set(after.memberId, after);
    this.#own(after, after.assigned);
    this.#own(after, after.pendingRevocation);
    this.#countSubscriptions(after, 1);
    if (after.instanceId !== null) this.staticMembers.set(after.instanceId, after.memberId);
  }

  #own({ memberId }: ConsumerMember, topics: OwnedPartitions): void {
    for (const [topicId, partitions] of topics) {
      for (const partition of partitions.keys()) this.#owners.set(ownerKey(topicId, partition), memberId);
    }
  }

  #release({ memberId }: ConsumerMember, topics: OwnedPartitions): void {
    for (const [topicId, partitions] of topics) {
      for (const partition of partitions.keys()) {
        const key = ownerKey(topicId, partition);
        if (this.#owners.get(key) === memberId) this.#owners.delete(key);
      }
    }
  }

  #countSubscriptions({ topicNames, topicRegex }: ConsumerMember, by: 1 | -1): void {
    for (const topic of topicNames) count(this.#topicSubscribers, topic, by);
    if (topicRegex !== null && topicRegex !== '') count(this.#regexSubscribers, topicRegex, by);
  }
}

function count(counts: Keyed<string, number>, key: string, by: 1 | -1): void {
  const next = (counts.get(key) ?? 0) + by;
  if (next === 0) counts.delete(key);
  else counts.set(key, next);
}

function leaving(member: ConsumerMember): ConsumerMember {
  return { ...member, epoch: LEAVE_GROUP_EPOCH, previousEpoch: LEAVE_GROUP_EPOCH, assigned: new Map(), pendingRevocation: new Map() };
}

function ownerKey(topicId: string, partition: number): string {
  return `${topicId}:${partition}`;
}
