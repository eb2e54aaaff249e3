/**
 * Membership in a classic consumer group. A rebalance has four steps: give up partitions (all of them, or with cooperative
 * assignors only those that must go), join, take the assignment, and if partitions had to go join once more (KIP-429).
 */
import {
  GroupMember,
  type ClusterView,
  type Committer,
  type JoinResult,
  type MemberAssignment,
  type NetworkClient,
  type TopicPartition,
} from '@millrace/network-client';
import type { ChangeSignal } from '@millrace/network-client';
import { sleep } from '@millrace/platform/waiting';
import { ErrorCode, KafkaError, type Decoded } from '@millrace/protocol/internal';
import type { JoinGroupResponse } from '@millrace/protocol/messages/join-group';
import { withoutMoves } from '../assignors/cooperative-sticky-assignor.js';
import type { ConsumerSettings } from '../consumer-options.js';
import { AssignedPartitions } from './assigned-partitions.js';
import {
  assignmentData,
  decodeAssignment,
  decodeMember,
  encodeAssignment,
  encodeSubscription,
  PROTOCOL_TYPE,
} from './consumer-protocol.js';
import type { GroupMembership, MembershipOwner, MembershipParts } from './group-membership.js';
import { warnOfMissedPoll } from './heartbeat-member.js';

type JoinOutcome =
  | { readonly kind: 'joined'; readonly result: JoinResult }
  | { readonly kind: 'again' }
  | { readonly kind: 'failed'; readonly error: Error };

/** Replaces the assignors by those of another library, which encode subscriptions and assignments themselves. */
export interface ForeignAssignors {
  protocols(topics: readonly string[]): { readonly name: string; readonly metadata: Uint8Array }[];
  assign(joined: Decoded<JoinGroupResponse>): Promise<MemberAssignment[]>;
  /** The assigned partitions that this member reads. */
  accepted(partitions: TopicPartition[]): TopicPartition[];
}

export class ClassicMembership implements GroupMembership {
  readonly #client: NetworkClient;
  readonly #settings: ConsumerSettings;
  readonly #groupId: string;
  readonly #partitions: AssignedPartitions;
  readonly #changed: ChangeSignal;
  readonly #owner: MembershipOwner;
  readonly #member: GroupMember;
  readonly #isCooperative: boolean;
  readonly #foreign: ForeignAssignors | null;
  #lastPollMs = 0;
  #join: Promise<void> | null = null;
  #outcome: JoinOutcome | null = null;
  #isReleasing = false;
  #isLost = false;
  /** Only the leader learns the number. */
  #members = 0;
  #joinedTopics: readonly string[] = [];
  /** The last assignment. Sticky assignors need it even after its partitions were given up for a rebalance. */
  #last: { readonly partitions: readonly TopicPartition[]; readonly generation: number } = { partitions: [], generation: -1 };
  /** On the leader: the partition counts of the group's topics at the last assignment. A change needs a new assignment. */
  #assignedCounts: ReadonlyMap<string, number> = new Map();
  /** The last metadata that had these counts. Each poll would otherwise compare all topics. */
  #matchingView: ClusterView | null = null;

  constructor({ client, settings, groupId, assigned, changed, owner }: MembershipParts, foreign: ForeignAssignors | null = null) {
    this.#foreign = foreign;
    this.#client = client;
    this.#settings = settings;
    this.#groupId = groupId;
    this.#partitions = new AssignedPartitions(client, settings.rebalanceListener, assigned, owner);
    this.#changed = changed;
    this.#owner = owner;
    this.#isCooperative = settings.assignors.every((assignor) => assignor.isCooperative);
    const { groupInstanceId, sessionTimeoutMs, heartbeatIntervalMs, maxPollIntervalMs } = settings;
    this.#member = new GroupMember(client, {
      groupId,
      protocolType: PROTOCOL_TYPE,
      groupInstanceId,
      sessionTimeoutMs,
      heartbeatIntervalMs,
      rebalanceTimeoutMs: maxPollIntervalMs,
      wantsFastFailover: !settings.hasOwnSessionTimeout,
      onRejoin: () => changed.raise(),
      onConfirmed: () => owner.onConfirmed(),
      isAlive: () => this.#isPolled(),
    });
  }

  get memberId(): string {
    return this.#member.memberId;
  }

  get generation(): number {
    return this.#member.generation;
  }

  get committer(): Committer {
    return this.#member.committer;
  }

  get isJoining(): boolean {
    return this.#member.isJoining;
  }

  /** A join that was prepared before the loss can bring a new generation, so the generation alone does not show it. */
  get isLost(): boolean {
    this.#isLost ||= this.#member.takeLost();
    return this.#isLost;
  }

  get confirmedUntilMs(): number {
    return this.isLost ? -Infinity : this.#member.confirmedUntilMs;
  }

  get isReleasing(): boolean {
    return this.#isReleasing;
  }

  get isAwaited(): boolean {
    return this.#member.needsJoin;
  }

  get hasAssignment(): boolean {
    return this.#join === null && !this.isAwaited && !this.isLost;
  }

  get isAlone(): boolean {
    return this.#members === 1 && !this.isAwaited;
  }

  async step(): Promise<void> {
    this.#member.ensureNotFenced();
    this.#lastPollMs = this.#client.platform.clock.monotonic();
    if (this.#takeLost()) {
      this.#last = { partitions: [], generation: -1 };
      await this.#partitions.lose();
    }
    if (this.#outcome !== null) {
      const outcome = this.#outcome;
      this.#outcome = null;
      this.#join = null;
      if (outcome.kind === 'again') this.#owner.metrics.fail();
      if (outcome.kind === 'failed') throw outcome.error;
      // The member may have left the generation before this poll.
      if (outcome.kind === 'joined' && outcome.result.generation === this.#member.generation) await this.#takeAssignment(outcome.result);
    }
    if (this.isJoining && this.#partitions.states().length > 0) this.#member.stayConfirmed();
    if (!this.#member.needsJoin) this.#compareTopics();
    if (!this.#canJoin()) return;
    this.#owner.metrics.begin();
    await this.#prepareJoin();
    // The consumer may have been closed or unsubscribed meanwhile.
    if (this.#canJoin()) this.#startJoin();
  }

  onSubscriptionChange(reason: string): void {
    this.#member.requestJoin(reason);
  }

  needsTopic(topic: string): boolean {
    return this.#assignedCounts.has(topic);
  }

  renewed(committer: Committer): Committer | null {
    return committer.memberId === this.memberId && committer.generation === this.generation ? committer : null;
  }

  onOffsetError(errorCode: number): Promise<boolean> {
    this.#member.onError(errorCode);
    return Promise.resolve(false);
  }

  async release(): Promise<void> {
    const states = this.#partitions.states();
    this.#isReleasing = true;
    try {
      await this.#owner.beforeRevoke(states);
      await (this.#takeLost() ? this.#partitions.lose() : this.#partitions.revoke(states));
    } finally {
      this.#isReleasing = false;
    }
    this.#last = { partitions: [], generation: -1 };
  }

  leave(reason: string, isForGood?: boolean): Promise<void> {
    return this.#member.leave(reason, undefined, isForGood);
  }

  remain(): Promise<void> {
    return this.#member.remain();
  }

  stop(): void {
    this.#member.stop();
  }

  /** A step compares, because the end of a join in flight would clear a request that was made when the metadata arrived. */
  #compareTopics(): void {
    const { view } = this.#client.metadata;
    if (view === this.#matchingView) return;
    for (const [topic, count] of this.#assignedCounts) {
      if ((view.topics.get(topic)?.partitions.length ?? 0) !== count) return this.#member.requestJoin(`topic '${topic}' has changed`);
    }
    this.#matchingView = view;
  }

  #takeLost(): boolean {
    const isLost = this.#member.takeLost() || this.#isLost;
    this.#isLost = false;
    return isLost;
  }

  #isPolled(): boolean {
    if (this.#owner.isFinishing()) this.#lastPollMs = this.#client.platform.clock.monotonic();
    const { maxPollIntervalMs } = this.#settings;
    if (this.#client.platform.clock.monotonic() - this.#lastPollMs <= maxPollIntervalMs) return true;
    warnOfMissedPoll(this.#client.platform.logger, this.#groupId, this.#settings);
    return false;
  }

  /** A current member must rejoin even if it has no topics left, because the rebalance waits for it. */
  #canJoin(): boolean {
    const topics = this.#owner.topics();
    return (
      this.#member.needsJoin &&
      this.#join === null &&
      topics !== null &&
      (topics.length > 0 || this.#member.generation >= 0 || this.#foreign !== null)
    );
  }

  #topics(): readonly string[] {
    return this.#owner.topics() ?? [];
  }

  async #prepareJoin(): Promise<void> {
    const topics = new Set(this.#topics());
    const going = this.#partitions.states().filter((state) => !this.#isCooperative || !topics.has(state.topic));
    await this.#owner.beforeRevoke(going);
    await this.#partitions.revoke(going);
    if (this.#isCooperative) this.#last = { ...this.#last, partitions: this.#partitions.names() };
  }

  #startJoin(): void {
    const topics = this.#topics();
    this.#joinedTopics = topics;
    this.#matchingView = null;
    this.#members = 0;
    const { partitions: last, generation } = this.#last;
    const subscription = { topics, last, owned: this.#partitions.names(), generation, rack: this.#settings.clientRack };
    const protocols =
      this.#foreign?.protocols(topics) ??
      this.#settings.assignors.map((assignor) => ({
        name: assignor.name,
        metadata: encodeSubscription(assignor, subscription),
      }));
    this.#join = this.#member
      .join(protocols, (joined) => this.#assignAll(joined))
      .then(
        async (result) => {
          if (result === undefined) await sleep(this.#client.platform.timers, this.#client.settings.retryBackoffMs);
          else if (!result.isLeader) this.#assignedCounts = new Map();
          this.#outcome = result === undefined ? { kind: 'again' } : { kind: 'joined', result };
        },
        (error: Error) => {
          this.#outcome = { kind: 'failed', error };
        },
      )
      .finally(() => this.#changed.raise());
  }

  /** On the leader: the assignment of every member. */
  async #assignAll(joined: Decoded<JoinGroupResponse>): Promise<MemberAssignment[]> {
    this.#members = joined.members.length;
    if (this.#foreign !== null) {
      this.#assignedCounts = await this.#owner.partitionCounts(this.#joinedTopics);
      return this.#foreign.assign(joined);
    }
    const assignor = this.#settings.assignors.find(({ name }) => name === joined.protocolName);
    if (assignor === undefined)
      throw new KafkaError(
        ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
        `group '${this.#groupId}' chose the assignor '${joined.protocolName}', which is not among this consumer's partitionAssignors`,
      );
    const members = joined.members.map((member) => decodeMember(member.memberId, member.groupInstanceId, member.metadata, assignor));
    const counts = await this.#owner.partitionCounts([...new Set(members.flatMap((member) => member.topics))]);
    this.#assignedCounts = counts;
    // KIP-814: a static leader that returns keeps the assignment as it is, but still watches the topics.
    if (joined.skipAssignment) return [];
    const wanted = assignor.assign(members, counts);
    const assignment = this.#isCooperative ? withoutMoves(members, new Map(wanted)) : wanted;
    const data = assignor.assignmentData?.(members, assignment, counts);
    return [...assignment].map(([memberId, partitions]) => ({
      memberId,
      assignment: encodeAssignment(partitions, data?.get(memberId)),
    }));
  }

  async #takeAssignment(result: JoinResult): Promise<void> {
    const assigned = decodeAssignment(result.assignment);
    const partitions = this.#foreign?.accepted(assigned) ?? assigned;
    const data = assignmentData(result.assignment);
    if (data !== null) for (const assignor of this.#settings.assignors) assignor.onAssignment?.(data);
    const going = this.#partitions.except(partitions);
    try {
      if (going.length > 0) {
        await this.#owner.beforeRevoke(going);
        await this.#partitions.revoke(going);
      }
    } finally {
      // Even if the listener throws: no other member reads the partitions assigned to this one. The partitions given up can
      // only be assigned to others in the next rebalance (KIP-429).
      if (going.length > 0) this.#member.requestJoin('gave up partitions for others');
      await this.#add(partitions, result.generation);
    }
  }

  async #add(partitions: readonly TopicPartition[], generation: number): Promise<void> {
    const added = this.#partitions.add(partitions);
    this.#last = { partitions: this.#partitions.names(), generation };
    if (this.#joinedTopics.join('\n') !== this.#topics().join('\n')) this.#member.requestJoin('the subscription changed');
    await added;
    this.#owner.metrics.complete();
  }
}
