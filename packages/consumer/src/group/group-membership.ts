/**
 * The consumer's membership in its group, whatever the group's protocol. `step` runs inside `poll`: partitions come and go,
 * and the rebalance listener is called, only there and in `release`.
 */
import type { Committer, NetworkClient } from '@millrace/network-client';
import type { ChangeSignal } from '@millrace/network-client';
import type { RebalanceMetrics } from '../consumer-metrics.js';
import type { ConsumerSettings } from '../consumer-options.js';
import type { PartitionState } from '../partition-state.js';

export interface GroupMembership {
  readonly memberId: string;
  /** The generation or member epoch; -1 outside of the group. */
  readonly generation: number;
  /** The member as an OffsetCommit names it. */
  readonly committer: Committer;
  /** The coordinator holds a request of this member until the rebalance ends, and reads nothing behind it. */
  readonly isJoining: boolean;
  /** The group went on without this member. Its partitions stay assigned until the next `step`, but may belong to others. */
  readonly isLost: boolean;
  /** The monotonic time before which the coordinator cannot have removed this member; -Infinity if it may have already. */
  readonly confirmedUntilMs: number;
  /** `release` is under way. The partitions are still this member's, even if it is joining. */
  readonly isReleasing: boolean;
  /** The group waits for the next `step` of this member. */
  readonly isAwaited: boolean;
  /** The partitions of the consumer are those of its latest assignment, and no rebalance is known to follow. */
  readonly hasAssignment: boolean;
  /** The group is known to have no other member. */
  readonly isAlone: boolean;
  /** Does what can be done now. Call again when something has changed. @throws KafkaError, and what the rebalance listener throws */
  step(): Promise<void>;
  /** The member wants other topics than before. */
  onSubscriptionChange(reason: string): void;
  /** The metadata of this topic is needed for the group, even if this consumer does not read it. */
  needsTopic(topic: string): boolean;
  /** The member as the next attempt of a commit must name it. Null if its partitions may belong to another member by now. */
  renewed(committer: Committer): Committer | null;
  /** Offsets were refused with this error: the membership may be over. Returns true if the request may be sent again at once. */
  onOffsetError(errorCode: number, committer: Committer): Promise<boolean>;
  /** Commits and gives up all partitions, before `leave`. @throws what the rebalance listener throws */
  release(): Promise<void>;
  /** A static member keeps its partitions until its session ends, unless it leaves for good. */
  leave(reason: string, isForGood?: boolean): Promise<void>;
  /** Makes the coordinator keep the member for its whole session after the consumer has closed. Never throws. */
  remain(): Promise<void>;
  /** Ends the heartbeats without leaving. */
  stop(): void;
}

/** What a membership is made of. */
export interface MembershipParts {
  readonly client: NetworkClient;
  readonly settings: ConsumerSettings;
  readonly groupId: string;
  /** The partitions of the consumer, which the membership changes. */
  readonly assigned: Map<string, PartitionState>;
  readonly changed: ChangeSignal;
  readonly owner: MembershipOwner;
}

/** What the membership needs from its consumer. */
export interface MembershipOwner {
  /** The topics to read; null if the consumer does not want to be in the group. */
  topics(): readonly string[] | null;
  /** The pattern for which the coordinator looks for topics; null without one. */
  pattern(): string | null;
  /** The consumer closes or ends a run. That has its own time limits, so it needs no polls to stay a member. */
  isFinishing(): boolean;
  /** Called when a response has ended a doubt about the membership. */
  onConfirmed(): void;
  /** How many partitions these topics have now. */
  partitionCounts(topics: readonly string[]): Promise<ReadonlyMap<string, number>>;
  /** Called for new partitions, before the rebalance listener. */
  onAssigned(partitions: readonly PartitionState[]): void;
  /** What the listener's `onAssigned` has to wait for, if anything. Never rejects. */
  beforeListener(partitions: readonly PartitionState[]): Promise<void> | null;
  /** Called before partitions are given up: ends their processing and commits, if that is automatic. Never throws. */
  beforeRevoke(partitions: readonly PartitionState[]): Promise<void>;
  readonly metrics: RebalanceMetrics;
}
