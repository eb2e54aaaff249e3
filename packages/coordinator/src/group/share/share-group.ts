import { type GroupRecord, type GroupRecordOf, tombstone } from '../../group-records.js';
import type { CoordinatorRecord } from '../../records.js';
import type { GroupTopics } from '../group-environment.js';
import type { LoggedGroup } from '../logged-group.js';
import type { Assignment } from '../modern/assignor.js';

/** Never changes. Records replace it. */
export interface ShareMember {
  readonly memberId: string;
  readonly rackId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly topicNames: readonly string[];
  readonly epoch: number;
  readonly previousEpoch: number;
  readonly assigned: Assignment;
}

export interface NamedPartitions {
  readonly name: string;
  readonly partitions: ReadonlySet<number>;
}

/** The share coordinator's state of the partitions that the group reads, by topic ID. */
export interface SharePartitionStates {
  /** The share coordinator has not confirmed yet that it initialized the state of these partitions. */
  readonly initializing: ReadonlyMap<string, NamedPartitions>;
  /** Only these partitions are assigned to members. */
  readonly initialized: ReadonlyMap<string, NamedPartitions>;
  /** The names of topics whose state is being deleted. */
  readonly deleting: ReadonlyMap<string, string>;
}

const noStates: SharePartitionStates = { initializing: new Map(), initialized: new Map(), deleting: new Map() };
/** What Kafka's groups have before their first record. */
const FIRST_EPOCH = 1;
const NO_EPOCH = -1;

/**
 * A share group (KIP-932). Several members can have the same partition, so a member moves to a new assignment at once, without waiting for
 * others.
 */
export class ShareGroup implements LoggedGroup {
  readonly type = 'share';
  readonly groupId: string;
  epoch: number = FIRST_EPOCH;
  metadataHash = 0n;
  /** The group epoch of the target assignment. */
  assignmentEpoch: number = FIRST_EPOCH;
  assignedMs: number = -Infinity;
  isDeleted = false;
  readonly members: Map<string, ShareMember> = new Map();
  readonly targets: Map<string, Assignment> = new Map();
  states: SharePartitionStates = noStates;
  /** Volatile: the topics that the metadata hash was last compared with. */
  comparedTopics: GroupTopics | null = null;
  /** Volatile: the monotonic time of the last initialization request to the share coordinator, which is retried without a response. */
  initializationMs: number | null = null;

  constructor(groupId: string) {
    this.groupId = groupId;
  }

  get hasMembers(): boolean {
    return this.members.size > 0;
  }

  get state(): 'Empty' | 'Stable' {
    return this.hasMembers ? 'Stable' : 'Empty';
  }

  isSubscribed(topic: string): boolean {
    return [...this.members.values()].some(({ topicNames }) => topicNames.includes(topic));
  }

  /** Share groups have no committed offsets. */
  committer(): undefined {
    return undefined;
  }

  replay(record: GroupRecord): void {
    switch (record.type) {
      case 'share-group-metadata':
        this.isDeleted = record.value === null;
        this.epoch = record.value?.epoch ?? FIRST_EPOCH;
        this.metadataHash = record.value?.metadataHash ?? 0n;
        return;
      case 'share-group-member-metadata': {
        const { key, value } = record;
        if (value === null) {
          this.members.delete(key.memberId);
          return;
        }
        const { rackId, clientId, clientHost, subscribedTopicNames } = value;
        const member = this.members.get(key.memberId) ?? newShareMember(key.memberId);
        this.members.set(key.memberId, { ...member, rackId, clientId, clientHost, topicNames: subscribedTopicNames });
        return;
      }
      case 'share-group-current-member-assignment': {
        const { key, value } = record;
        const member = this.members.get(key.memberId);
        if (value === null) {
          if (member !== undefined)
            this.members.set(key.memberId, { ...member, epoch: NO_EPOCH, previousEpoch: NO_EPOCH, assigned: new Map() });
          return;
        }
        const { memberEpoch: epoch, previousMemberEpoch: previousEpoch, assignedPartitions } = value;
        const assigned = assignmentOf(assignedPartitions);
        this.members.set(key.memberId, { ...(member ?? newShareMember(key.memberId)), epoch, previousEpoch, assigned });
        return;
      }
      case 'share-group-target-assignment-metadata':
        this.assignmentEpoch = record.value?.assignmentEpoch ?? FIRST_EPOCH;
        return;
      case 'share-group-target-assignment-member':
        if (record.value === null) this.targets.delete(record.key.memberId);
        else this.targets.set(record.key.memberId, assignmentOf(record.value.topicPartitions));
        return;
      case 'share-group-state-partition-metadata':
        this.states = record.value === null ? noStates : statesOf(record.value);
    }
  }

  tombstones(): CoordinatorRecord[] {
    const { groupId } = this;
    return [
      ...[...this.members.keys()].flatMap((memberId) => memberTombstones(groupId, memberId)),
      tombstone('share-group-target-assignment-metadata', { groupId }),
      tombstone('share-group-state-partition-metadata', { groupId }),
      tombstone('share-group-metadata', { groupId }),
    ];
  }
}

export function newShareMember(memberId: string): ShareMember {
  return { memberId, rackId: null, clientId: '', clientHost: '', topicNames: [], epoch: 0, previousEpoch: -1, assigned: new Map() };
}

export function memberTombstones(groupId: string, memberId: string): CoordinatorRecord[] {
  return [
    tombstone('share-group-current-member-assignment', { groupId, memberId }),
    tombstone('share-group-target-assignment-member', { groupId, memberId }),
    tombstone('share-group-member-metadata', { groupId, memberId }),
  ];
}

export function statesRecord(groupId: string, states: SharePartitionStates): GroupRecordOf<'share-group-state-partition-metadata'> {
  const topics = (of: ReadonlyMap<string, NamedPartitions>) =>
    [...of].map(([topicId, { name, partitions }]) => ({
      topicId,
      topicName: name,
      partitions: [...partitions].toSorted((one, other) => one - other),
      unknownTags: undefined,
    }));
  const value = {
    initializingTopics: topics(states.initializing),
    initializedTopics: topics(states.initialized),
    deletingTopics: [...states.deleting].map(([topicId, topicName]) => ({ topicId, topicName, unknownTags: undefined })),
    unknownTags: undefined,
  };
  return { type: 'share-group-state-partition-metadata', key: { groupId }, value };
}

function statesOf(value: NonNullable<GroupRecordOf<'share-group-state-partition-metadata'>['value']>): SharePartitionStates {
  const named = (topics: typeof value.initializingTopics) =>
    new Map(topics.map(({ topicId, topicName, partitions }) => [topicId, { name: topicName, partitions: new Set(partitions) }]));
  return {
    initializing: named(value.initializingTopics),
    initialized: named(value.initializedTopics),
    deleting: new Map(value.deletingTopics.map(({ topicId, topicName }) => [topicId, topicName])),
  };
}

export function withPartitions(
  topics: ReadonlyMap<string, NamedPartitions>,
  added: ReadonlyMap<string, NamedPartitions>,
): Map<string, NamedPartitions> {
  const all = new Map(topics);
  for (const [topicId, { name, partitions }] of added)
    all.set(topicId, { name, partitions: new Set([...(topics.get(topicId)?.partitions ?? []), ...partitions]) });
  return all;
}

export function withoutPartitions(
  topics: ReadonlyMap<string, NamedPartitions>,
  removed: ReadonlyMap<string, NamedPartitions>,
): Map<string, NamedPartitions> {
  const left = new Map<string, NamedPartitions>();
  for (const [topicId, { name, partitions }] of topics) {
    const rest = [...partitions].filter((partition) => removed.get(topicId)?.partitions.has(partition) !== true);
    if (rest.length > 0) left.set(topicId, { name, partitions: new Set(rest) });
  }
  return left;
}

function assignmentOf(topics: readonly { readonly topicId: string; readonly partitions: readonly number[] }[]): Assignment {
  return new Map(topics.map(({ topicId, partitions }) => [topicId, new Set(partitions)]));
}

export function topicPartitions(assignment: Assignment): { topicId: string; partitions: number[]; unknownTags: undefined }[] {
  return [...assignment]
    .filter(([, partitions]) => partitions.size > 0)
    .map(([topicId, partitions]) => ({
      topicId,
      partitions: [...partitions].toSorted((one, other) => one - other),
      unknownTags: undefined,
    }));
}
