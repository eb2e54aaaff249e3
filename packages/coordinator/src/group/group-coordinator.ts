import type { Decoded } from '@millrace/protocol';
import { groupTable, readSettings, type Settings } from '@millrace/config';
import type { ConsumerGroupDescribeRequest } from '@millrace/protocol/messages/consumer-group-describe';
import type { ConsumerGroupHeartbeatRequest } from '@millrace/protocol/messages/consumer-group-heartbeat';
import type { DeleteGroupsRequest } from '@millrace/protocol/messages/delete-groups';
import type { DescribeGroupsRequest } from '@millrace/protocol/messages/describe-groups';
import type { HeartbeatRequest } from '@millrace/protocol/messages/heartbeat';
import type { JoinGroupRequest } from '@millrace/protocol/messages/join-group';
import type { LeaveGroupRequest } from '@millrace/protocol/messages/leave-group';
import type { ListGroupsRequest } from '@millrace/protocol/messages/list-groups';
import type { OffsetCommitRequest } from '@millrace/protocol/messages/offset-commit';
import type { OffsetDeleteRequest } from '@millrace/protocol/messages/offset-delete';
import type { OffsetFetchRequest } from '@millrace/protocol/messages/offset-fetch';
import type { ShareGroupDescribeRequest } from '@millrace/protocol/messages/share-group-describe';
import type { ShareGroupHeartbeatRequest } from '@millrace/protocol/messages/share-group-heartbeat';
import type { StreamsGroupDescribeRequest } from '@millrace/protocol/messages/streams-group-describe';
import type { StreamsGroupHeartbeatRequest } from '@millrace/protocol/messages/streams-group-heartbeat';
import type { SyncGroupRequest } from '@millrace/protocol/messages/sync-group';
import type { TxnOffsetCommitRequest } from '@millrace/protocol/messages/txn-offset-commit';
import type { CoordinatorRecord } from '../records.js';
import { onDeadline } from './classic/deadlines.js';
import { deleteGroups } from './classic/delete-groups.js';
import { describeGroups } from './classic/describe-groups.js';
import { GroupTurn } from './classic/group-turn.js';
import { heartbeat } from './classic/heartbeat.js';
import { joinGroup } from './classic/join-group.js';
import { leaveGroup } from './classic/leave-group.js';
import { listGroups } from './classic/list-groups.js';
import { groupsLoaded, groupsUnloaded } from './classic/loading.js';
import { rebalanceOrComplete } from './classic/rebalance.js';
import { syncGroup } from './classic/sync-group.js';
import { consumerGroupDescribe } from './consumer/describe.js';
import { consumerGroupHeartbeat } from './consumer/heartbeat.js';
import { parseDeadline, sessionDeadline } from './deadline-id.js';
import { type Decision, type GroupContext, type GroupEvent, nothing } from './decision.js';
import { defaultGroupConfig } from './group-config.js';
import { type GroupEnvironment, noTopics } from './group-environment.js';
import type { CoordinatorCore, LogPosition } from '../coordinator-core.js';
import { Groups } from './groups.js';
import { expireOffsets, idleOffsets } from './offsets/expire-offsets.js';
import { offsetCommit } from './offsets/offset-commit.js';
import { offsetDelete } from './offsets/offset-delete.js';
import { offsetFetch } from './offsets/offset-fetch.js';
import { partitionsDeleted } from './offsets/partitions-deleted.js';
import { shareGroupDescribe } from './share/describe.js';
import { shareGroupHeartbeat } from './share/heartbeat.js';
import {
  alterShareOffsets,
  deleteShareOffsets,
  initializedPartitions,
  shareOffsetsDeleted,
  shareStateInitialized,
  shareTopicDeleted,
} from './share/offsets.js';
import { streamsGroupDescribe } from './streams/describe.js';
import { streamsGroupHeartbeat } from './streams/heartbeat.js';
import { txnOffsetCommit } from './offsets/txn-offset-commit.js';

export interface MemberKind {
  /** The protocol that the member speaks. A consumer group can have classic members. */
  readonly protocol: 'classic' | 'consumer' | 'share' | 'streams';
  readonly isStatic: boolean;
}

/**
 * The groups of one partition of `__consumer_offsets`. Requests return decisions and change nothing. Only `replay`, `replayMarker`
 * and `advance` change state, in the order of the decisions. The broker splits a request for several groups, so that each
 * coordinator gets its own.
 */
export class GroupCoordinator implements CoordinatorCore<CoordinatorRecord, GroupEvent> {
  readonly #environment: GroupEnvironment;
  readonly #groups: Groups = new Groups();

  /** What is left out has Kafka's defaults, in a cluster without topics. */
  constructor(environment: Partial<GroupEnvironment> & Pick<GroupEnvironment, 'monotonic'>) {
    const settingsOf = (): Settings => readSettings(groupTable, new Map()).settings;
    this.#environment = { ...defaultGroupConfig, topics: () => noTopics, settingsOf, ...environment };
  }

  /** Responds with a JoinGroupResponse, usually after the other members have joined. */
  joinGroup(request: Decoded<JoinGroupRequest>, context: GroupContext): Decision {
    return joinGroup(this.#environment, this.#groups, request, context);
  }

  /** Responds with a SyncGroupResponse. Followers get theirs after the leader has sent the assignments. */
  syncGroup(request: Decoded<SyncGroupRequest>, context: GroupContext): Decision {
    return syncGroup(this.#environment, this.#groups, request, context);
  }

  heartbeat(request: Decoded<HeartbeatRequest>, context: GroupContext): Decision {
    return heartbeat(this.#environment, this.#groups, request, context);
  }

  leaveGroup(request: Decoded<LeaveGroupRequest>, context: GroupContext): Decision {
    return leaveGroup(this.#environment, this.#groups, request, context);
  }

  /** Responds with a ShareGroupHeartbeatResult. The driver then lets the share coordinators begin its partitions. */
  shareGroupHeartbeat(request: Decoded<ShareGroupHeartbeatRequest>, context: GroupContext): Decision {
    return shareGroupHeartbeat(this.#environment, this.#groups, request, context);
  }

  shareGroupDescribe(request: Decoded<ShareGroupDescribeRequest>, context: GroupContext): Decision {
    return shareGroupDescribe(this.#environment, this.#groups, request, context);
  }

  alterShareOffsets(groupId: string, offsets: Parameters<typeof alterShareOffsets>[3], context: GroupContext): Decision {
    return alterShareOffsets(this.#environment, this.#groups, groupId, offsets, context);
  }

  shareStateInitialized(groupId: string, initialized: Parameters<typeof shareStateInitialized>[3], context: GroupContext): Decision {
    return shareStateInitialized(this.#environment, this.#groups, groupId, initialized, context);
  }

  deleteShareOffsets(groupId: string, topicIds: ReadonlySet<string> | null, context: GroupContext): Decision {
    return deleteShareOffsets(this.#environment, this.#groups, groupId, topicIds, context);
  }

  shareOffsetsDeleted(groupId: string, topicIds: ReadonlySet<string>, context: GroupContext): Decision {
    return shareOffsetsDeleted(this.#groups, groupId, topicIds, context);
  }

  initializedSharePartitions(groupId: string, context: GroupContext): Decision {
    return initializedPartitions(this.#groups, groupId, context);
  }

  /** The whole protocol of a member of a consumer group (KIP-848). */
  consumerGroupHeartbeat(request: Decoded<ConsumerGroupHeartbeatRequest>, context: GroupContext): Decision {
    return consumerGroupHeartbeat(this.#environment, this.#groups, request, context);
  }

  consumerGroupDescribe(request: Decoded<ConsumerGroupDescribeRequest>, context: GroupContext): Decision {
    return consumerGroupDescribe(this.#environment, this.#groups, request, context);
  }

  /** Responds with a StreamsGroupHeartbeatResult. The driver then creates the missing internal topics. */
  streamsGroupHeartbeat(request: Decoded<StreamsGroupHeartbeatRequest>, context: GroupContext): Decision {
    return streamsGroupHeartbeat(this.#environment, this.#groups, request, context);
  }

  streamsGroupDescribe(request: Decoded<StreamsGroupDescribeRequest>, context: GroupContext): Decision {
    return streamsGroupDescribe(this.#groups, request, context);
  }

  describeGroups(request: Decoded<DescribeGroupsRequest>, context: GroupContext): Decision {
    return describeGroups(this.#groups, request, context);
  }

  listGroups(request: Decoded<ListGroupsRequest>, context: GroupContext): Decision {
    return listGroups(this.#groups, request, context);
  }

  /** What metrics count. */
  summaries(): readonly { readonly protocol: string; readonly state: string }[] {
    const classic = this.#groups.classicGroups().map(({ state }) => ({ protocol: 'classic', state }));
    return [...classic, ...Array.from(this.#groups.loggedGroups(), ({ type, state }) => ({ protocol: type, state }))];
  }

  get groupCount(): number {
    return this.#groups.count;
  }

  get offsetCount(): number {
    return this.#groups.offsets.count;
  }

  committedOffsets(): Iterable<{ readonly groupId: string; readonly topic: string; readonly partition: number; readonly offset: number }> {
    return this.#groups.offsets.all();
  }

  committedOffset(groupId: string, topic: string, partition: number): number | undefined {
    return this.#groups.offsets.get(groupId, topic, partition)?.offset;
  }

  /** The members of a group of any type. */
  membersOf(groupId: string): { memberId: string; clientId: string; isInClassicGroup: boolean }[] {
    const groups = this.#groups;
    const logged = groups.consumer(groupId) ?? groups.share(groupId) ?? groups.streams(groupId);
    const members = [...((logged ?? groups.classic(groupId))?.members.values() ?? [])];
    return members.map(({ memberId, clientId }) => ({ memberId, clientId, isInClassicGroup: logged === null }));
  }

  /** Null if the group has no such member. */
  memberKind(groupId: string, memberId: string): MemberKind | null {
    const groups = this.#groups;
    const consumer = groups.consumer(groupId)?.members.get(memberId);
    if (consumer !== undefined)
      return { protocol: consumer.classic === null ? 'consumer' : 'classic', isStatic: consumer.instanceId !== null };
    const streams = groups.streams(groupId)?.members.get(memberId);
    if (streams !== undefined) return { protocol: 'streams', isStatic: streams.instanceId !== null };
    if (groups.share(groupId)?.members.has(memberId) === true) return { protocol: 'share', isStatic: false };
    const classic = groups.classic(groupId)?.members.get(memberId);
    return classic === undefined ? null : { protocol: 'classic', isStatic: classic.groupInstanceId !== null };
  }

  /** Removes a member whose process has ended, even if the coordinator holds a request of it. */
  removeEndedMember(groupId: string, memberId: string, now: number): Decision {
    return onDeadline(this.#environment, this.#groups, { type: 'process', groupId, memberId }, now);
  }

  /** Handles the session timeout of a member before it is due, to inject a fault. */
  expireSession(groupId: string, memberId: string, now: number): Decision {
    return this.deadline(sessionDeadline(groupId, memberId), now);
  }

  /** Makes the members of a classic group join again, to inject a fault. */
  forceRebalance(groupId: string, now: number): Decision {
    const group = this.#groups.classic(groupId);
    if (group === null || group.members.size === 0) return nothing();
    const turn = new GroupTurn(this.#environment, group, now);
    rebalanceOrComplete(turn, 'a test forced it');
    return turn.end();
  }

  deleteGroups(request: Decoded<DeleteGroupsRequest>, context: GroupContext): Decision {
    return deleteGroups(this.#groups, request, context);
  }

  /** Topics have their name and, if known, their ID. The response has both. */
  offsetCommit(request: Decoded<OffsetCommitRequest>, context: GroupContext): Decision {
    return offsetCommit(this.#environment, this.#groups, request, context);
  }

  /** As `offsetCommit`, in a transaction. The broker has checked that the transaction includes the partition of this coordinator. */
  txnOffsetCommit(request: Decoded<TxnOffsetCommitRequest>, context: GroupContext): Decision {
    return txnOffsetCommit(this.#environment, this.#groups, request, context);
  }

  /** Without a list of topics it returns all offsets of the group. */
  offsetFetch(request: Decoded<OffsetFetchRequest>, context: GroupContext): Decision {
    return offsetFetch(this.#environment, this.#groups, request, context);
  }

  offsetDelete(request: Decoded<OffsetDeleteRequest>, context: GroupContext): Decision {
    return offsetDelete(this.#groups, request, context);
  }

  /** Handles a deadline that an earlier decision has set. If it is obsolete, nothing happens. */
  deadline(id: string, now: number): Decision {
    const deadline = parseDeadline(id);
    return deadline === null ? nothing() : onDeadline(this.#environment, this.#groups, deadline, now);
  }

  /**
   * Deletes the offsets that `offsets.retention.minutes` allows (KIP-211). Call it every `offsets.retention.check.interval.ms`.
   * @param evictUntilMs also deletes the offsets of `idleOffsets` that have been idle since this time or longer
   */
  expireOffsets(now: number, evictUntilMs: number = -Infinity): Decision {
    return expireOffsets(this.#environment, this.#groups, now, evictUntilMs);
  }

  /** Reports the offsets that may be evicted to save memory: since when each is idle, and its approximate size. */
  idleOffsets(now: number, report: (idleSinceMs: number, bytes: number) => void): void {
    idleOffsets(this.#environment, this.#groups, now, report);
  }

  /** Deletes the offsets of deleted partitions. */
  onPartitionsDeleted(partitions: readonly { readonly topic: string; readonly partition: number }[]): Decision {
    return partitionsDeleted(this.#groups, partitions);
  }

  /** Share groups forget the partitions of a deleted topic. */
  onTopicDeleted(topicId: string): Decision {
    return { records: shareTopicDeleted(this.#groups, topicId), events: [], responses: [], deadlines: [] };
  }

  /** Call this when the log has been replayed. Every member gets its full session timeout from now on. */
  onLoaded(now: number): Decision {
    return groupsLoaded(this.#environment, this.#groups, now);
  }

  /** Call this when another broker leads the partition. Waiting requests fail with NOT_COORDINATOR. */
  onUnloaded(): Decision {
    return groupsUnloaded(this.#groups);
  }

  /** Applies one record of the log. */
  replay(record: CoordinatorRecord, at: LogPosition): void {
    this.#groups.replay(record, at);
  }

  /** Applies the end of a transaction: its offsets are committed or dropped. */
  replayMarker(producerId: number, committed: boolean): void {
    this.#groups.offsets.endTransaction(producerId, committed);
  }

  /** Applies one event of a decision. */
  advance(event: GroupEvent, _now: number): void {
    this.#groups.advance(event);
  }
}
