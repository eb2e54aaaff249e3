/** What consumer groups (KIP-848) and streams groups (KIP-1071) share: the coordinator assigns, and the member epoch fences commits. */
import { JOIN_WARNING_MS, type Committer, type NetworkClient } from '@millrace/network-client';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import type { ConsumerSettings } from '../consumer-options.js';
import type { PartitionState } from '../partition-state.js';
import { AssignedPartitions } from './assigned-partitions.js';
import type { GroupMembership, MembershipOwner, MembershipParts } from './group-membership.js';
import { HeartbeatMember, type HeartbeatResponse } from './heartbeat-member.js';

export abstract class HeartbeatMembership<Assignment> implements GroupMembership {
  /** The coordinator responds to heartbeats at once, so commits never wait. */
  readonly isJoining = false;
  readonly isReleasing = false;
  readonly isAlone = false;
  protected readonly client: NetworkClient;
  protected readonly settings: ConsumerSettings;
  protected readonly groupId: string;
  protected readonly owner: MembershipOwner;
  protected readonly partitions: AssignedPartitions;
  protected readonly member: HeartbeatMember<Assignment>;
  /** The first epoch since the member joined. */
  #joinedEpoch = -1;
  /** The assignment at the end of the last step. */
  #stepped: Assignment | null = null;
  /** When the member joined, until it gets its first partitions or has logged that it waits for them. */
  #waitingSinceMs: number | null = null;

  constructor({ client, settings, groupId, assigned, changed, owner }: MembershipParts) {
    this.client = client;
    this.settings = settings;
    this.groupId = groupId;
    this.owner = owner;
    this.partitions = new AssignedPartitions(client, settings.rebalanceListener, assigned, owner);
    this.member = new HeartbeatMember(client, {
      groupId,
      groupInstanceId: settings.groupInstanceId,
      maxPollIntervalMs: settings.maxPollIntervalMs,
      missedPollWarning: settings.missedPollWarning,
      send: async (memberId, epoch) => {
        const response = await this.sendHeartbeat(memberId, epoch).catch(withAdvice);
        if (response.errorCode === ErrorCode.NONE && epoch === 0) this.#joinedEpoch = response.memberEpoch;
        if (response.errorCode === ErrorCode.NONE && epoch >= 0) this.#noteWait(epoch === 0, response.assignment ?? this.member.assignment);
        return response;
      },
      isFinishing: () => owner.isFinishing(),
      onChange: () => changed.raise(),
      onConfirmed: () => owner.onConfirmed(),
    });
  }

  get memberId(): string {
    return this.member.memberId;
  }

  get generation(): number {
    return this.member.epoch;
  }

  /** It joins again only after `step` has dropped the partitions. */
  get isLost(): boolean {
    return this.generation < 0;
  }

  get confirmedUntilMs(): number {
    return this.isLost ? -Infinity : this.member.requests.confirmedUntilMs;
  }

  get isAwaited(): boolean {
    return this.member.assignment !== this.#stepped;
  }

  get hasAssignment(): boolean {
    return this.#stepped !== null && !this.isAwaited;
  }

  get committer(): Committer {
    const { generation } = this;
    return { memberId: generation < 0 ? '' : this.memberId, generation, groupInstanceId: this.settings.groupInstanceId };
  }

  async step(): Promise<void> {
    if (this.member.takeLost()) {
      this.forget();
      await this.partitions.lose();
    }
    const topics = this.owner.topics();
    if (topics === null || (topics.length === 0 && this.owner.pattern() === null && this.generation < 0)) return;
    this.member.join();
    await this.follow();
    this.#stepped = this.member.assignment;
  }

  onSubscriptionChange(): void {
    void this.member.beat();
  }

  /** The coordinator watches the topics. */
  needsTopic(): boolean {
    return false;
  }

  /** The epoch rises with each change of the assignment. As long as the member has not joined again, its partitions are its own. */
  renewed({ generation }: Committer): Committer | null {
    const isStill = generation < 0 ? this.generation < 0 : this.generation >= 0 && generation >= this.#joinedEpoch;
    return isStill ? this.committer : null;
  }

  async onOffsetError(errorCode: number, { generation }: Committer): Promise<boolean> {
    if (errorCode !== ErrorCode.STALE_MEMBER_EPOCH && errorCode !== ErrorCode.UNKNOWN_MEMBER_ID) return false;
    // The response to a heartbeat has the current epoch, or says that the group went on without this member.
    await this.member.beat();
    return this.generation > generation;
  }

  async release(): Promise<void> {
    const states = this.partitions.states();
    await this.owner.beforeRevoke(states);
    await (this.member.takeLost() ? this.partitions.lose() : this.partitions.revoke(states));
  }

  leave(_reason: string, isForGood?: boolean): Promise<void> {
    this.forget();
    return this.member.leave(isForGood);
  }

  remain(): Promise<void> {
    return this.member.remain();
  }

  stop(): void {
    this.member.stop();
  }

  protected abstract sendHeartbeat(memberId: string, epoch: number): Promise<HeartbeatResponse<Assignment>>;

  protected abstract isEmpty(assignment: Assignment): boolean;

  /** Makes the partitions those of the latest assignment. It may change while partitions are given up. */
  protected abstract follow(): Promise<void>;

  /** The member owns nothing any more. */
  protected forget(): void {
    this.#joinedEpoch = -1;
  }

  protected async revoke(states: readonly PartitionState[]): Promise<void> {
    await this.owner.beforeRevoke(states);
    await this.partitions.revoke(states);
  }

  #noteWait(hasJoined: boolean, assignment: Assignment | null): void {
    const { metadata, platform } = this.client;
    const nowMs = platform.clock.monotonic();
    if (hasJoined) this.#waitingSinceMs = nowMs;
    if (assignment !== null && !this.isEmpty(assignment)) this.#waitingSinceMs = null;
    if (this.#waitingSinceMs === null) return;
    // A missing topic has its own warning.
    const hasTopic = this.owner.topics()?.some((topic) => (metadata.view.topics.get(topic)?.partitions.length ?? 0) > 0) === true;
    if (!hasTopic && this.owner.pattern() === null) this.#waitingSinceMs = nowMs;
    if (nowMs - this.#waitingSinceMs < JOIN_WARNING_MS) return;
    this.#waitingSinceMs = null;
    platform.logger.warn(
      'waiting for partitions: the group has assigned none to this member. It may have more members than partitions, or one may have crashed and stay in the group until its session times out',
      { group: this.groupId },
    );
  }
}

function withAdvice(error: unknown): never {
  if (error instanceof KafkaError && error.code === ErrorCode.UNSUPPORTED_VERSION && error.message.includes('GroupHeartbeat'))
    throw new KafkaError(error.code, `${error.message}. Use groupProtocol 'classic' until the cluster is upgraded`, { cause: error });
  throw error;
}
