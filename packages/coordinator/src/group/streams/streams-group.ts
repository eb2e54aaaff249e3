import type { Decoded } from '@millrace/protocol';
import type { StreamsGroupTopologyValue } from '../../generated/index.js';
import { type GroupRecord, tombstone } from '../../group-records.js';
import type { CoordinatorRecord } from '../../records.js';
import { LEAVE_GROUP_EPOCH } from '../consumer/consumer-member.js';
import { draftOf, type Keyed } from '../draft.js';
import type { GroupTopics } from '../group-environment.js';
import type { Committer, LoggedGroup } from '../logged-group.js';
import { type KeyValue, MemberState, newMember, sortedPairs, type StreamsMember, withAssignment, withMetadata } from './streams-member.js';
import { noOwnedTasks, type OwnedTasks, type TaskId, taskId, type TaskRole, type Tasks, tasksOf } from './tasks.js';
import type { ConfiguredTopology } from './topology.js';

export type Topology = Decoded<StreamsGroupTopologyValue>;

/** How far a member has read the changelogs of its tasks, and where these end. */
export interface TaskOffsets {
  readonly offsets: ReadonlyMap<TaskId, number>;
  readonly endOffsets: ReadonlyMap<TaskId, number>;
}

/** What is not in the log. It begins anew when another broker becomes the coordinator. */
export interface LiveState {
  /** The topics that `configured` was made from. */
  readonly comparedTopics: GroupTopics | null;
  readonly configured: ConfiguredTopology | null;
  /** The first assignment waits for more members until the group's assignment deadline. */
  readonly isDelayed: boolean;
  /** The member that asked the whole application to stop. */
  readonly shutdownRequestedBy: string | null;
  /** Increases when an endpoint or its partitions change. */
  readonly endpointEpoch: number;
  readonly taskOffsets: ReadonlyMap<string, TaskOffsets>;
}

const newLiveState: LiveState = {
  comparedTopics: null,
  configured: null,
  isDelayed: false,
  shutdownRequestedBy: null,
  endpointEpoch: 0,
  taskOffsets: new Map(),
};

/** A new group has this epoch, and an empty target assignment for it. */
const FIRST_EPOCH = 1;
const NO_TOPOLOGY_EPOCH = -1;

/**
 * A streams group (KIP-1071): the instances of one application of Kafka Streams. It works like a consumer group, but its members get tasks
 * of a topology instead of partitions. The first member brings the topology.
 */
export class StreamsGroup implements LoggedGroup {
  readonly type = 'streams';
  readonly groupId: string;
  epoch: number = FIRST_EPOCH;
  metadataHash = 0n;
  /** The epoch of the topology that had all its topics at the last change of the group. */
  validatedTopologyEpoch: number = NO_TOPOLOGY_EPOCH;
  /** The settings of the last assignment, sorted by name. */
  assignmentSettings: readonly KeyValue[] = [];
  /** Apache Kafka can store a description of the topology in a plug-in. The log says for which epoch. */
  descriptionEpochs: { readonly stored: number; readonly failed: number } = { stored: NO_TOPOLOGY_EPOCH, failed: NO_TOPOLOGY_EPOCH };
  /** The group epoch of the target assignment. */
  assignmentEpoch: number = FIRST_EPOCH;
  assignedMs: number = -Infinity;
  isDeleted = false;
  topology: Topology | null = null;
  live: LiveState = newLiveState;
  readonly members: Keyed<string, StreamsMember>;
  /** Member ID by instance ID. */
  readonly staticMembers: Keyed<string, string>;
  /** The target assignment by member ID. */
  readonly targets: Keyed<string, Tasks>;
  /** The process that runs a task, even if it must give it up. */
  readonly #running: Keyed<TaskId, string>;
  /** The members that keep a copy of a task. See {@link copyKey}. */
  readonly #copies: Keyed<string, string>;
  /** Subtopology ID by the name of a topic that it reads. */
  #readers: ReadonlyMap<string, string> = new Map();

  /** @param base the group that this one is a draft of */
  constructor(groupId: string, base: StreamsGroup | null = null) {
    this.groupId = groupId;
    this.members = draftOf(base?.members);
    this.staticMembers = draftOf(base?.staticMembers);
    this.targets = draftOf(base?.targets);
    this.#running = draftOf(base === null ? undefined : base.#running);
    this.#copies = draftOf(base === null ? undefined : base.#copies);
    if (base === null) return;
    this.epoch = base.epoch;
    this.metadataHash = base.metadataHash;
    this.validatedTopologyEpoch = base.validatedTopologyEpoch;
    this.assignmentSettings = base.assignmentSettings;
    this.descriptionEpochs = base.descriptionEpochs;
    this.assignmentEpoch = base.assignmentEpoch;
    this.assignedMs = base.assignedMs;
    this.topology = base.topology;
    this.live = base.live;
    this.#readers = base.#readers;
  }

  get hasMembers(): boolean {
    return this.members.size > 0;
  }

  get state(): 'Empty' | 'NotReady' | 'Assigning' | 'Reconciling' | 'Stable' {
    if (this.members.size === 0) return 'Empty';
    if (this.topology?.epoch !== this.validatedTopologyEpoch) return 'NotReady';
    if (this.epoch > this.assignmentEpoch) return 'Assigning';
    for (const member of this.members.values()) {
      if (member.state !== MemberState.STABLE || member.epoch !== this.assignmentEpoch) return 'Reconciling';
    }
    return 'Stable';
  }

  isSubscribed(topic: string): boolean {
    return this.hasMembers && this.#readers.has(topic);
  }

  committer(memberId: string): Committer | undefined {
    const member = this.members.get(memberId);
    if (member === undefined) return undefined;
    const { epoch, assigned, pendingRevocation } = member;
    const ownedSince: Committer['ownedSince'] = ({ name }, partition) => {
      const subtopologyId = this.#readers.get(name);
      if (subtopologyId === undefined) return Infinity;
      const task = taskId(subtopologyId, partition);
      return assigned.active.get(task) ?? pendingRevocation.active.get(task) ?? Infinity;
    };
    return { epoch, isClassic: false, ownedSince };
  }

  /** The process that runs the task, or has not confirmed that it stopped. */
  processRunning(task: TaskId): string | undefined {
    return this.#running.get(task);
  }

  /** Whether a member of the process keeps a copy of the task in this role, or has not confirmed that it gave it up. */
  hasCopy(role: TaskRole, task: TaskId, processId: string): boolean {
    return this.#copies.has(copyKey(role, task, processId));
  }

  replay(record: GroupRecord): void {
    switch (record.type) {
      case 'streams-group-metadata': {
        const { value } = record;
        this.isDeleted = value === null;
        this.epoch = value?.epoch ?? FIRST_EPOCH;
        this.metadataHash = value?.metadataHash ?? 0n;
        this.validatedTopologyEpoch = value?.validatedTopologyEpoch ?? NO_TOPOLOGY_EPOCH;
        this.assignmentSettings = sortedPairs(value?.lastAssignmentConfigs ?? []);
        this.descriptionEpochs = {
          stored: value?.storedDescriptionTopologyEpoch ?? NO_TOPOLOGY_EPOCH,
          failed: value?.failedDescriptionTopologyEpoch ?? NO_TOPOLOGY_EPOCH,
        };
        return;
      }
      case 'streams-group-member-metadata': {
        const { memberId } = record.key;
        const member = this.members.get(memberId);
        if (record.value !== null) this.#replace(member, withMetadata(member ?? newMember(memberId), record.value));
        else if (member !== undefined) this.#remove(member);
        return;
      }
      case 'streams-group-current-member-assignment': {
        const { memberId } = record.key;
        const member = this.members.get(memberId);
        if (record.value !== null) this.#replace(member, withAssignment(member ?? newMember(memberId), record.value));
        else if (member !== undefined) this.#replace(member, leaving(member));
        return;
      }
      case 'streams-group-target-assignment-metadata':
        this.assignmentEpoch = record.value?.assignmentEpoch ?? FIRST_EPOCH;
        return;
      case 'streams-group-target-assignment-member': {
        const { value } = record;
        if (value === null) {
          this.targets.delete(record.key.memberId);
          return;
        }
        const setOf = (tasks: typeof value.activeTasks) => new Set(tasksOf(tasks));
        const target = { active: setOf(value.activeTasks), standby: setOf(value.standbyTasks), warmup: setOf(value.warmupTasks) };
        this.targets.set(record.key.memberId, target);
        return;
      }
      case 'streams-group-topology':
        this.topology = record.value;
        this.#readers = new Map(
          record.value?.subtopologies.flatMap(({ subtopologyId, sourceTopics, repartitionSourceTopics }) =>
            [...sourceTopics, ...repartitionSourceTopics.map(({ name }) => name)].map((topic) => [topic, subtopologyId] as const),
          ),
        );
    }
  }

  tombstones(): CoordinatorRecord[] {
    const { groupId } = this;
    const memberIds = [...this.members.keys()];
    return [
      ...memberIds.map((memberId) => tombstone('streams-group-current-member-assignment', { groupId, memberId })),
      ...memberIds.map((memberId) => tombstone('streams-group-target-assignment-member', { groupId, memberId })),
      tombstone('streams-group-target-assignment-metadata', { groupId }),
      ...memberIds.map((memberId) => tombstone('streams-group-member-metadata', { groupId, memberId })),
      tombstone('streams-group-metadata', { groupId }),
      tombstone('streams-group-topology', { groupId }),
    ];
  }

  #replace(before: StreamsMember | undefined, after: StreamsMember): void {
    if (before !== undefined) this.#release(before);
    this.members.set(after.memberId, after);
    for (const { active, standby, warmup } of [after.assigned, after.pendingRevocation]) {
      for (const task of active.keys()) this.#running.set(task, after.processId);
      for (const task of standby.keys()) this.#copies.set(copyKey('standby', task, after.processId), after.memberId);
      for (const task of warmup.keys()) this.#copies.set(copyKey('warmup', task, after.processId), after.memberId);
    }
    if (after.instanceId !== null) this.staticMembers.set(after.instanceId, after.memberId);
  }

  #remove(member: StreamsMember): void {
    const { memberId } = member;
    this.#release(member);
    this.members.delete(memberId);
    const taskOffsets = new Map([...this.live.taskOffsets].filter(([id]) => id !== memberId));
    // The next members start the application again.
    const shutdownRequestedBy = this.hasMembers ? this.live.shutdownRequestedBy : null;
    this.live = { ...this.live, taskOffsets, shutdownRequestedBy };
  }

  #release({ memberId, instanceId, processId, assigned, pendingRevocation }: StreamsMember): void {
    for (const { active, standby, warmup } of [assigned, pendingRevocation]) {
      for (const task of active.keys()) if (this.#running.get(task) === processId) this.#running.delete(task);
      for (const task of standby.keys()) this.#releaseCopy(copyKey('standby', task, processId), memberId);
      for (const task of warmup.keys()) this.#releaseCopy(copyKey('warmup', task, processId), memberId);
    }
    // Another member may have taken over the instance ID.
    if (instanceId !== null && this.staticMembers.get(instanceId) === memberId) this.staticMembers.delete(instanceId);
  }

  #releaseCopy(key: string, memberId: string): void {
    if (this.#copies.get(key) === memberId) this.#copies.delete(key);
  }
}

function leaving(member: StreamsMember): StreamsMember {
  const none: OwnedTasks = noOwnedTasks;
  return { ...member, epoch: LEAVE_GROUP_EPOCH, previousEpoch: LEAVE_GROUP_EPOCH, assigned: none, pendingRevocation: none };
}

function copyKey(role: TaskRole, task: TaskId, processId: string): string {
  return `${role}:${task}:${processId}`;
}
