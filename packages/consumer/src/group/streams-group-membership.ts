/**
 * Membership in a streams group (KIP-1071): the coordinator assigns tasks, and the consumer reads the partitions of the active ones. The
 * coordinator gives an active task to another member only after the heartbeats of this one no longer report it.
 */
import type { TopicPartition } from '@millrace/network-client';
import { ErrorCode, type Decoded } from '@millrace/protocol/internal';
import {
  streamsGroupHeartbeatApi,
  type StreamsGroupHeartbeatRequest,
  type StreamsGroupHeartbeatResponse,
} from '@millrace/protocol/messages/streams-group-heartbeat';
import type { MembershipParts } from './group-membership.js';
import type { HeartbeatResponse } from './heartbeat-member.js';
import { HeartbeatMembership } from './heartbeat-membership.js';

type Request = StreamsGroupHeartbeatRequest;
type Response = Decoded<StreamsGroupHeartbeatResponse>;
type TaskLists = NonNullable<Request['activeTasks']>;

/** The tasks of a member, as sorted IDs such as '0_1': the subtopology and the partition. */
export interface StreamsGroupTasks {
  readonly active: readonly string[];
  readonly standby: readonly string[];
  readonly warmup: readonly string[];
}

/** What a stream processor gives its consumer to be a member of a streams group. */
export interface StreamsGroupMember {
  /** Sent when the member joins. */
  readonly description: Pick<Request, 'topology' | 'processId' | 'userEndpoint'>;
  /** False while the group has not made its first assignment for this member. The empty one until then is not passed on. */
  readonly isGroupReady: boolean;
  /** Called inside `poll` with each new assignment, before the rebalance listener. Returns the partitions of the active tasks. */
  onTasks(tasks: StreamsGroupTasks): TopicPartition[];
  /** Called with each successful response, also outside of `poll`. It must not throw. */
  onResponse(response: Pick<Response, 'status' | 'partitionsByUserEndpoint'>): void;
  /** How much of the changelogs this member has for tasks that do not run here. */
  offsets(): Pick<Request, 'taskOffsets' | 'taskEndOffsets'>;
}

/** Brokers that only have version 0 may refuse a heartbeat with task offsets. */
const FIRST_VERSION_WITH_OFFSETS = 1;
/** No group has this epoch, so the response has all endpoints. */
const NO_ENDPOINT_EPOCH = -2;
const noTasks: StreamsGroupTasks = { active: [], standby: [], warmup: [] };

export class StreamsGroupMembership extends HeartbeatMembership<StreamsGroupTasks> {
  readonly #processor: StreamsGroupMember;
  /** The last assignment that was carried out completely. */
  #followed: StreamsGroupTasks | null = null;
  /** The assignment that is being carried out, or the last one. */
  #following = noTasks;
  #endpointEpoch = NO_ENDPOINT_EPOCH;
  #offsetsDueMs = -Infinity;

  constructor(parts: MembershipParts, processor: StreamsGroupMember) {
    super(parts);
    this.#processor = processor;
  }

  protected override forget(): void {
    super.forget();
    this.#followed = null;
    this.#following = noTasks;
  }

  protected isEmpty(tasks: StreamsGroupTasks): boolean {
    return isSame(tasks, noTasks);
  }

  protected async follow(): Promise<void> {
    for (;;) {
      const { assignment } = this.member;
      if (assignment === null || assignment === this.#followed) return;
      if (this.#followed === null && isSame(assignment, noTasks) && !this.#processor.isGroupReady) return;
      this.owner.metrics.begin();
      this.#following = assignment;
      const partitions = this.#processor.onTasks(assignment);
      await this.revoke(this.partitions.except(partitions));
      await this.partitions.add(partitions);
      this.#followed = assignment;
      this.#offsetsDueMs = -Infinity;
      void this.member.beat();
      this.owner.metrics.complete();
    }
  }

  protected async sendHeartbeat(memberId: string, epoch: number): Promise<HeartbeatResponse<StreamsGroupTasks>> {
    const { groupInstanceId, clientRack, maxPollIntervalMs } = this.settings;
    const nowMs = this.client.platform.clock.monotonic();
    const owned = epoch > 0 ? this.#owned() : noTasks;
    // A task that warms up becomes active when the coordinator sees that it has caught up.
    const hasOffsets = epoch === 0 || nowMs >= this.#offsetsDueMs || owned.warmup.length > 0;
    const endpointInformationEpoch = this.#endpointEpoch;
    // After a failure, another coordinator may respond, which counts this epoch from the start.
    this.#endpointEpoch = NO_ENDPOINT_EPOCH;
    const response = await this.member.requests.send(streamsGroupHeartbeatApi, (version) => ({
      groupId: this.groupId,
      memberId,
      memberEpoch: epoch,
      instanceId: groupInstanceId,
      endpointInformationEpoch,
      activeTasks: listsOf(owned.active),
      standbyTasks: listsOf(owned.standby),
      warmupTasks: listsOf(owned.warmup),
      ...(epoch === 0 && {
        ...this.#processor.description,
        rackId: clientRack === '' ? null : clientRack,
        rebalanceTimeoutMs: maxPollIntervalMs,
        clientTags: [],
      }),
      ...(epoch >= 0 && hasOffsets && version >= FIRST_VERSION_WITH_OFFSETS && this.#processor.offsets()),
    }));
    if (response.errorCode !== ErrorCode.NONE || epoch < 0) return { ...response, assignment: null };
    // A member that leaves changes the member epoch of the others, but not the epoch of the endpoints.
    if (response.memberEpoch === epoch) this.#endpointEpoch = response.endpointInformationEpoch;
    if (hasOffsets) this.#offsetsDueMs = nowMs + response.taskOffsetIntervalMs;
    this.#processor.onResponse(response);
    return { ...response, assignment: this.#newAssignment(response) };
  }

  /**
   * An active task counts as owned from the response that assigns it. Otherwise the coordinator could give it to another member without
   * waiting, while this one begins to run it.
   */
  #owned(): StreamsGroupTasks {
    const followed = this.#followed ?? noTasks;
    const active = new Set([...followed.active, ...this.#following.active, ...(this.member.assignment?.active ?? [])]);
    const copies = (tasks: readonly string[]): string[] => tasks.filter((task) => !active.has(task));
    return { active: [...active], standby: copies(followed.standby), warmup: copies(followed.warmup) };
  }

  #newAssignment({ activeTasks, standbyTasks, warmupTasks }: Response): StreamsGroupTasks | null {
    if (activeTasks === null) return null;
    const tasks = { active: idsOf(activeTasks), standby: idsOf(standbyTasks ?? []), warmup: idsOf(warmupTasks ?? []) };
    return isSame(tasks, this.member.assignment) ? null : tasks;
  }
}

function isSame(one: StreamsGroupTasks, other: StreamsGroupTasks | null): boolean {
  return JSON.stringify(one) === JSON.stringify(other);
}

function idsOf(lists: TaskLists): string[] {
  return lists.flatMap(({ subtopologyId, partitions }) => partitions.map((partition) => `${subtopologyId}_${partition}`)).toSorted();
}

function listsOf(ids: readonly string[]): TaskLists {
  const lists = new Map<string, number[]>();
  for (const id of ids) {
    const end = id.lastIndexOf('_');
    const partitions = lists.get(id.slice(0, end)) ?? [];
    partitions.push(Number(id.slice(end + 1)));
    lists.set(id.slice(0, end), partitions);
  }
  return [...lists].map(([subtopologyId, partitions]) => ({ subtopologyId, partitions }));
}
