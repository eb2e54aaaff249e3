/** ShareGroupHeartbeat (KIP-932): the whole protocol of a member of a share group. */
import { type Decoded, ErrorCode, requestsShareRules, ZERO_UUID } from '@millrace/protocol/internal';
import type { ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse } from '@millrace/protocol/messages/share-group-heartbeat';
import type { GroupRecordOf } from '../../group-records.js';
import type { CoordinatorLogEvent } from '../../coordinator-core.js';
import type { CoordinatorRecord } from '../../records.js';
import { sessionDeadline } from '../deadline-id.js';
import { type Decision, type GroupContext, type GroupEvent, nothing, respondOnly } from '../decision.js';
import type { GroupEnvironment, GroupTopics } from '../group-environment.js';
import type { Groups } from '../groups.js';
import type { Assignment, AssignorMember } from '../modern/assignor.js';
import { metadataHash } from '../modern/metadata-hash.js';
import {
  memberTombstones,
  type NamedPartitions,
  newShareMember,
  ShareGroup,
  type ShareMember,
  statesRecord,
  topicPartitions,
  withoutPartitions,
  withPartitions,
} from './share-group.js';
import { assignShared } from './simple-assignor.js';
import { MEMBER_REMOVED, memberFields, Reason, REBALANCE_BEGAN, withLogEvents } from '../group-log-events.js';

/** The partitions whose state the share coordinator must begin, and with which epoch and offset. */
export interface ShareStateInitialization {
  readonly topicId: string;
  readonly partition: number;
  readonly stateEpoch: number;
  /** -1 if the group's settings say where to begin. */
  readonly startOffset: number;
}

export interface ShareGroupHeartbeatResult {
  readonly response: ShareGroupHeartbeatResponse;
  readonly initialize: readonly ShareStateInitialization[];
}

const LEAVE_EPOCH = -1;
const FIRST_RECORDS_OF_NEW_PARTITION = 0;
const BY_SETTINGS = -1;
const MIN_EARLY_HEARTBEAT_MS = 25;
const MISSING_TOPIC_HEARTBEAT_MS = 250;

export function shareGroupHeartbeat(
  environment: GroupEnvironment,
  groups: Groups,
  request: Decoded<ShareGroupHeartbeatRequest>,
  context: GroupContext,
): Decision {
  const { groupId, memberId, memberEpoch } = request;
  const invalid = problemOf(request);
  if (invalid !== null) return refuse(context, ErrorCode.INVALID_REQUEST, invalid);
  const known = groups.share(groupId);
  if (known === null && (memberEpoch !== 0 || groups.logged(groupId) !== null || groups.classic(groupId) !== null))
    return refuse(context, ErrorCode.GROUP_ID_NOT_FOUND, `Group ${groupId} is not a share group.`);
  const group = known ?? new ShareGroup(groupId);
  const member = group.members.get(memberId);
  if (memberEpoch !== 0 && member === undefined)
    return refuse(context, ErrorCode.UNKNOWN_MEMBER_ID, `Member ${memberId} is not a member of group ${groupId}.`);
  if (memberEpoch === LEAVE_EPOCH) return leave(environment, group, memberId, context);
  if (member === undefined && group.members.size >= environment.shareMaxSize) {
    const why = `The share group has reached its maximum capacity of ${environment.shareMaxSize} members.`;
    return refuse(context, ErrorCode.GROUP_MAX_SIZE_REACHED, why);
  }
  if (member !== undefined && memberEpoch !== 0 && memberEpoch !== member.epoch && memberEpoch !== member.previousEpoch) {
    const why = `Member epoch ${memberEpoch} of ${memberId}: expected ${member.epoch}. The member must join again.`;
    return refuse(context, ErrorCode.FENCED_MEMBER_EPOCH, why);
  }
  return beat(environment, group, member ?? newShareMember(memberId), request, context);
}

function problemOf({ groupId, memberId, memberEpoch, rackId, subscribedTopicNames }: Decoded<ShareGroupHeartbeatRequest>): string | null {
  if (memberId === '') return "MemberId can't be empty.";
  if (groupId === '') return "GroupId can't be empty.";
  if (rackId === '') return "RackId can't be empty.";
  if (memberEpoch < LEAVE_EPOCH) return 'MemberEpoch is invalid.';
  const hasTopics = subscribedTopicNames !== null && subscribedTopicNames.length > 0;
  return memberEpoch === 0 && !hasTopics ? 'SubscribedTopicNames must be set in first request.' : null;
}

function beat(
  environment: GroupEnvironment,
  group: ShareGroup,
  before: ShareMember,
  request: Decoded<ShareGroupHeartbeatRequest>,
  context: GroupContext,
): Decision {
  const { groupId } = group;
  const { memberId } = before;
  const settings = environment.settingsOf(groupId);
  const topics = environment.topics();
  const records: CoordinatorRecord[] = [];
  const events: GroupEvent[] = [];
  const monotonicMs = environment.monotonic();
  let member: ShareMember = {
    ...before,
    rackId: request.rackId ?? before.rackId,
    clientId: context.clientId,
    clientHost: context.clientHost,
    topicNames: request.subscribedTopicNames === null ? before.topicNames : [...new Set(request.subscribedTopicNames)].toSorted(),
  };
  if (!group.members.has(memberId) || !isSameMember(before, member)) records.push(memberRecord(groupId, member));
  const members = new Map(group.members).set(memberId, member);
  const names = new Set([...members.values()].flatMap(({ topicNames }) => topicNames));

  const hasChanged = before.topicNames.join('\n') !== member.topicNames.join('\n');
  let needsEpoch = hasChanged || (group.assignmentEpoch >= group.epoch && hasUnassignedPartitions(group, names, topics));
  let { epoch } = group;
  if (needsEpoch || group.comparedTopics !== topics) {
    const hash = metadataHash(names, topics);
    needsEpoch ||= hash !== group.metadataHash;
    if (needsEpoch) records.push(groupRecord(groupId, ++epoch, hash));
  }

  const changeOfMember = group.members.has(memberId) ? Reason.SUBSCRIPTION : Reason.JOINED;
  const logEvents = !needsEpoch
    ? []
    : [hasChanged ? rebalanceEvent(group, changeOfMember, memberFields(member)) : rebalanceEvent(group, Reason.TOPICS)];

  let { assignmentEpoch } = group;
  let target: Assignment = group.targets.get(memberId) ?? new Map();
  // Other clients get Kafka's timing, in which a new group waits for a whole heartbeat interval.
  const isEager = requestsShareRules(request) && before.assigned.size === 0;
  const isFirstAssignment = isEager && [...group.targets.values()].every(({ size }) => size === 0);
  const dueInMs = isFirstAssignment ? 0 : group.assignedMs + settings.int('share.assignment.interval.ms') - monotonicMs;
  if (assignmentEpoch < epoch && dueInMs <= 0) {
    const targets = assignShared(assignorMembers(members, group, topics), topics, (topicId, partition) =>
      isInitialized(group, topicId, partition),
    );
    for (const [id, assignment] of targets)
      if (!isSameAssignment(group.targets.get(id), assignment)) records.push(targetRecord(groupId, id, assignment));
    records.push(assignmentRecord(groupId, epoch, context.now));
    events.push({ type: 'target-assigned', groupId, atMs: monotonicMs });
    assignmentEpoch = epoch;
    target = targets.get(memberId)!;
  }
  member = reconcile(member, assignmentEpoch, target, needsEpoch, topics);
  if (member.epoch !== before.epoch || !isSameAssignment(before.assigned, member.assigned)) records.push(currentRecord(groupId, member));

  const initialize = statesToBegin(environment, group, names, topics, monotonicMs);
  if (initialize.size > 0) {
    const deleting = new Map([...group.states.deleting].filter(([topicId]) => !initialize.has(topicId)));
    const initializing = withPartitions(group.states.initializing, initialize);
    records.push(statesRecord(groupId, { initializing, initialized: group.states.initialized, deleting }));
  }
  const mustTell =
    request.memberEpoch === 0 || request.subscribedTopicNames !== null || !isSameAssignment(before.assigned, member.assigned);
  const waitsMs = [
    assignmentEpoch < epoch ? dueInMs : Infinity,
    // The wait doubles with each heartbeat, so an unavailable share coordinator causes few of them.
    initialize.size > 0 ? 0 : group.states.initializing.size > 0 ? monotonicMs - (group.initializationMs ?? -Infinity) : Infinity,
    member.topicNames.some((name) => topics.byName(name) === undefined) ? MISSING_TOPIC_HEARTBEAT_MS : Infinity,
  ];
  const earlyMs = isEager && member.assigned.size === 0 ? Math.max(MIN_EARLY_HEARTBEAT_MS, Math.ceil(Math.min(...waitsMs))) : Infinity;
  const response: ShareGroupHeartbeatResponse = {
    throttleTimeMs: 0,
    errorCode: ErrorCode.NONE,
    memberId,
    memberEpoch: member.epoch,
    heartbeatIntervalMs: Math.min(settings.int('share.heartbeat.interval.ms'), earlyMs),
    assignment: mustTell ? { topicPartitions: topicPartitions(member.assigned) } : null,
  };
  const result: ShareGroupHeartbeatResult = { response, initialize: initializations(group, epoch, initialize) };
  events.push({ type: 'share-group-checked', groupId, topics, initializationMs: initialize.size > 0 ? monotonicMs : null });
  return {
    records,
    events,
    responses: [{ token: context.token, body: result }],
    deadlines: [{ id: sessionDeadline(groupId, memberId), atMs: context.now + settings.int('share.session.timeout.ms') }],
    ...withLogEvents(logEvents),
  };
}

function reconcile(member: ShareMember, epoch: number, target: Assignment, hasChanged: boolean, topics: GroupTopics): ShareMember {
  if (member.epoch === epoch && !hasChanged) return member;
  const subscribed = new Set(member.topicNames.map((name) => topics.byName(name)?.id ?? ZERO_UUID));
  const assigned = new Map([...target].filter(([topicId]) => subscribed.has(topicId)));
  return member.epoch === epoch ? { ...member, assigned } : { ...member, assigned, previousEpoch: member.epoch, epoch };
}

/** The member leaves, or its session has expired. */
function withoutMember(environment: GroupEnvironment, group: ShareGroup, memberId: string): CoordinatorRecord[] {
  const { groupId } = group;
  const names = [...group.members.values()].filter((member) => member.memberId !== memberId).flatMap(({ topicNames }) => topicNames);
  const epoch = group.epoch + 1;
  const records = [...memberTombstones(groupId, memberId), groupRecord(groupId, epoch, metadataHash(new Set(names), environment.topics()))];
  if (group.members.size === 1) records.push(assignmentRecord(groupId, epoch, 0));
  return records;
}

function leave(environment: GroupEnvironment, group: ShareGroup, memberId: string, context: GroupContext): Decision {
  const response: ShareGroupHeartbeatResponse = {
    throttleTimeMs: 0,
    errorCode: ErrorCode.NONE,
    memberId,
    memberEpoch: LEAVE_EPOCH,
    heartbeatIntervalMs: 0,
  };
  const result: ShareGroupHeartbeatResult = { response, initialize: [] };
  return {
    ...respondOnly(context, result),
    records: withoutMember(environment, group, memberId),
    logEvents: removalEvents(group, memberId, Reason.LEFT),
    deadlines: [{ id: sessionDeadline(group.groupId, memberId), atMs: null }],
  };
}

/** Removes a member that sends no heartbeats any more. */
export function shareSessionExpired(environment: GroupEnvironment, group: ShareGroup, memberId: string, reason: string): Decision {
  if (!group.members.has(memberId)) return nothing();
  return {
    ...nothing(),
    records: withoutMember(environment, group, memberId),
    logEvents: removalEvents(group, memberId, reason),
  };
}

function removalEvents(group: ShareGroup, memberId: string, reason: string): CoordinatorLogEvent[] {
  const fields = { groupId: group.groupId, reason, ...memberFields(group.members.get(memberId)!) };
  return [{ message: MEMBER_REMOVED, fields }, rebalanceEvent(group, reason)];
}

function rebalanceEvent({ groupId, epoch }: ShareGroup, reason: string, more: Record<string, unknown> = {}): CoordinatorLogEvent {
  return { message: REBALANCE_BEGAN, fields: { groupId, protocol: 'share', epoch: epoch + 1, reason, ...more } };
}

function assignorMembers(members: ReadonlyMap<string, ShareMember>, group: ShareGroup, topics: GroupTopics): Map<string, AssignorMember> {
  return new Map(
    [...members].map(([memberId, { topicNames }]) => {
      const topicIds = new Set(topicNames.flatMap((name) => topics.byName(name)?.id ?? []));
      return [memberId, { instanceId: null, topicIds, assigned: group.targets.get(memberId) ?? new Map() }];
    }),
  );
}

function isInitialized({ states }: ShareGroup, topicId: string, partition: number): boolean {
  return states.initialized.get(topicId)?.partitions.has(partition) === true;
}

/** Whether partitions were initialized after the last assignment. */
function hasUnassignedPartitions(group: ShareGroup, names: ReadonlySet<string>, topics: GroupTopics): boolean {
  if (!group.hasMembers) return false;
  const targets = [...group.targets.values()];
  for (const [topicId, { name, partitions }] of group.states.initialized) {
    // If the coordinator moves while a topic is deleted, the group keeps the state of its partitions, which nobody can get.
    if (!names.has(name) || topics.byId(topicId) === undefined) continue;
    for (const partition of partitions) if (!targets.some((target) => target.get(topicId)?.has(partition) === true)) return true;
  }
  return false;
}

/** The subscribed partitions that the share coordinator does not have yet. */
function statesToBegin(
  environment: GroupEnvironment,
  { initializationMs, states }: ShareGroup,
  names: ReadonlySet<string>,
  topics: GroupTopics,
  monotonicMs: number,
): Map<string, NamedPartitions> {
  const isWaiting = initializationMs !== null && monotonicMs - initializationMs < environment.shareInitializeRetryMs;
  const subscribed = new Map<string, NamedPartitions>();
  for (const name of names) {
    const topic = topics.byName(name);
    if (topic !== undefined)
      subscribed.set(topic.id, { name, partitions: new Set(Array.from({ length: topic.partitionCount }, (_, index) => index)) });
  }
  return withoutPartitions(subscribed, isWaiting ? withPartitions(states.initialized, states.initializing) : states.initialized);
}

function initializations(group: ShareGroup, stateEpoch: number, topics: ReadonlyMap<string, NamedPartitions>): ShareStateInitialization[] {
  return [...topics].flatMap(([topicId, { name, partitions }]) => {
    // A partition that was added to a topic of the group has no records to skip. Kafka also begins there if the first attempt for the topic
    // got no answer, and then delivers the whole topic.
    const startOffset = group.states.initialized.has(topicId) || wasAwaited(group, name) ? FIRST_RECORDS_OF_NEW_PARTITION : BY_SETTINGS;
    return [...partitions].map((partition) => ({ topicId, partition, stateEpoch, startOffset }));
  });
}

/** The write that creates a topic comes before the next heartbeat, so the end of such a topic would skip the first records. */
function wasAwaited({ comparedTopics, members }: ShareGroup, name: string): boolean {
  const wasMissing = comparedTopics !== null && comparedTopics.byName(name) === undefined;
  return wasMissing && [...members.values()].some(({ topicNames }) => topicNames.includes(name));
}

function isSameMember(one: ShareMember, other: ShareMember): boolean {
  const fields = ({ rackId, clientId, clientHost, topicNames }: ShareMember): string =>
    JSON.stringify([rackId, clientId, clientHost, topicNames]);
  return fields(one) === fields(other);
}

function isSameAssignment(one: Assignment | undefined, other: Assignment): boolean {
  const text = (assignment: Assignment): string =>
    topicPartitions(assignment)
      .map(({ topicId, partitions }) => `${topicId}:${partitions.join()}`)
      .toSorted()
      .join();
  return one !== undefined && text(one) === text(other);
}

function memberRecord(groupId: string, member: ShareMember): GroupRecordOf<'share-group-member-metadata'> {
  const { memberId, rackId, clientId, clientHost, topicNames } = member;
  const value = { rackId, clientId, clientHost, subscribedTopicNames: [...topicNames], unknownTags: undefined };
  return { type: 'share-group-member-metadata', key: { groupId, memberId }, value };
}

function groupRecord(groupId: string, epoch: number, hash: bigint): GroupRecordOf<'share-group-metadata'> {
  return { type: 'share-group-metadata', key: { groupId }, value: { epoch, metadataHash: hash, unknownTags: undefined } };
}

function assignmentRecord(
  groupId: string,
  assignmentEpoch: number,
  assignmentTimestamp: number,
): GroupRecordOf<'share-group-target-assignment-metadata'> {
  const value = { assignmentEpoch, assignmentTimestamp, unknownTags: undefined };
  return { type: 'share-group-target-assignment-metadata', key: { groupId }, value };
}

function targetRecord(groupId: string, memberId: string, assignment: Assignment): GroupRecordOf<'share-group-target-assignment-member'> {
  const value = { topicPartitions: topicPartitions(assignment), unknownTags: undefined };
  return { type: 'share-group-target-assignment-member', key: { groupId, memberId }, value };
}

function currentRecord(groupId: string, member: ShareMember): GroupRecordOf<'share-group-current-member-assignment'> {
  const { memberId, epoch, previousEpoch, assigned } = member;
  const value = {
    memberEpoch: epoch,
    previousMemberEpoch: previousEpoch,
    state: 0,
    assignedPartitions: topicPartitions(assigned),
    unknownTags: undefined,
  };
  return { type: 'share-group-current-member-assignment', key: { groupId, memberId }, value };
}

function refuse(context: GroupContext, errorCode: number, errorMessage: string): Decision {
  const response: ShareGroupHeartbeatResponse = { throttleTimeMs: 0, errorCode, errorMessage, memberEpoch: 0, heartbeatIntervalMs: 0 };
  const result: ShareGroupHeartbeatResult = { response, initialize: [] };
  return respondOnly(context, result);
}
