/**
 * StreamsGroupHeartbeat (KIP-1071): the only request that the members of a streams group need. A member joins with epoch 0 and its topology,
 * reports its tasks, and gets others bit by bit. It leaves with a negative epoch.
 */
import { type Decoded, ErrorCode } from '@millrace/protocol/internal';
import type { CreateTopicsRequestCreatableTopic } from '@millrace/protocol/messages/create-topics';
import type { StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse } from '@millrace/protocol/messages/streams-group-heartbeat';
import { encodeGroupRecord } from '../../group-records.js';
import { groupTombstone } from '../classic/group-metadata.js';
import { LEAVE_GROUP_STATIC_EPOCH } from '../consumer/consumer-member.js';
import { memberOf } from '../consumer/members.js';
import { assignmentDeadline, memberDeadline, sessionDeadline } from '../deadline-id.js';
import { type Decision, type GroupContext, respondOnly } from '../decision.js';
import type { GroupEnvironment } from '../group-environment.js';
import { decideOr, GroupError } from '../group-error.js';
import type { Groups } from '../groups.js';
import { checkEpoch, joinMember, removeMember } from './members.js';
import { reconcile, type ReportedTasks } from './reconciliation.js';
import { StreamsGroup, type TaskOffsets, type Topology } from './streams-group.js';
import {
  endpointOf,
  MemberState,
  needsOtherTasks,
  sameAssignment,
  sameEndpoint,
  sameMetadata,
  samePairs,
  sortedPairs,
  type StreamsMember,
} from './streams-member.js';
import { currentAssignmentRecord, memberMetadataRecord, nextEpochRecord, topologyOf, topologyRecord } from './streams-records.js';
import { StreamsTurn } from './streams-turn.js';
import { assignmentSettings, RACK_AWARE_TAGS, updateTarget } from './target-assignment.js';
import { bySubtopology, noOwnedTasks, noTasks, sameKeys, sameOwnedTasks, taskRoles, type TaskId, taskId, tasksOf } from './tasks.js';
import { type ConfiguredTopology, configureTopology, type Status, StatusCode } from './topology.js';
import { memberFields, Reason } from '../group-log-events.js';

type Request = Decoded<StreamsGroupHeartbeatRequest>;

export interface StreamsGroupHeartbeatResult {
  readonly response: StreamsGroupHeartbeatResponse;
  /** The internal topics that are missing. */
  readonly topicsToCreate: readonly CreateTopicsRequestCreatableTopic[];
}

/** From this version on clients know the status MISSING_CLIENT_TAGS. */
const FIRST_VERSION_WITH_MISSING_TAGS = 1;

export function streamsGroupHeartbeat(environment: GroupEnvironment, groups: Groups, request: Request, context: GroupContext): Decision {
  return decideOr(
    () => {
      validate(request);
      return request.memberEpoch < 0 ? leave(environment, groups, request, context) : beat(environment, groups, request, context);
    },
    ({ errorCode, message }) => respondOnly(context, resultOf({ errorCode, errorMessage: message })),
  );
}

function resultOf(
  fields: Partial<StreamsGroupHeartbeatResponse>,
  topicsToCreate: StreamsGroupHeartbeatResult['topicsToCreate'] = [],
): StreamsGroupHeartbeatResult {
  const response: StreamsGroupHeartbeatResponse = {
    throttleTimeMs: 0,
    errorCode: ErrorCode.NONE,
    memberId: '',
    memberEpoch: 0,
    heartbeatIntervalMs: 0,
    acceptableRecoveryLagLegacy: 0,
    taskOffsetIntervalMs: 0,
    status: [],
    endpointInformationEpoch: 0,
    ...fields,
  };
  return { response, topicsToCreate };
}

function validate(request: Request): void {
  const refuse = (message: string): never => {
    throw new GroupError(ErrorCode.INVALID_REQUEST, message);
  };
  const { memberEpoch, topology, activeTasks, standbyTasks, warmupTasks } = request;
  if (topology?.subtopologies.some(({ sourceTopicRegex }) => sourceTopicRegex.length > 0) === true)
    refuse('Regular expressions for source topics are not supported.');
  if (request.memberId.trim() === '') refuse('MemberId must not be empty.');
  if (request.groupId.trim() === '') refuse('GroupId must not be empty.');
  if (request.instanceId?.trim() === '') refuse('InstanceId must not be empty.');
  if (request.rackId?.trim() === '') refuse('RackId must not be empty.');
  const tasks = [activeTasks, standbyTasks, warmupTasks];
  if (memberEpoch === 0) {
    if (request.rebalanceTimeoutMs === -1) refuse('A member that joins must send RebalanceTimeoutMs.');
    if (tasks.some((some) => some?.length !== 0)) refuse('A member that joins must send empty lists of tasks.');
    if (topology === null) refuse('A member that joins must send its Topology.');
  } else if (topology !== null) {
    refuse('Only a member that joins can send a Topology.');
  }
  if (memberEpoch === LEAVE_GROUP_STATIC_EPOCH && request.instanceId === null)
    refuse('Only a member with an InstanceId can leave with epoch -2.');
  if (memberEpoch < LEAVE_GROUP_STATIC_EPOCH) refuse(`MemberEpoch ${memberEpoch} is invalid: expected -2 or more.`);
  if (tasks.includes(null) && tasks.some((some) => some !== null)) refuse('A member must send all three lists of tasks or none.');
}

function beat(environment: GroupEnvironment, groups: Groups, request: Request, context: GroupContext): Decision {
  const { groupId, memberId, instanceId, memberEpoch } = request;
  const isJoining = memberEpoch === 0;
  const turn = isJoining ? joinGroup(environment, groups, groupId, context) : existingGroup(environment, groups, groupId, context);
  const { group, settings } = turn;
  const wasEmpty = !group.hasMembers;
  const reported = reportedTasks(request);
  const before = isJoining ? joinMember(turn, memberId, instanceId) : memberOf(group, memberId, instanceId);
  checkEpoch(before, memberEpoch, reported);

  const updated = withRequest(before, request, context);
  const isNew = !group.members.has(memberId);
  if (isNew || !sameMetadata(before, updated)) turn.write(memberMetadataRecord(groupId, updated));
  // A static member may return with another address and keep its tasks.
  const needsAssignment = instanceId === null ? isNew || !sameMetadata(before, updated) : needsOtherTasks(before, updated);
  const status: Status[] = [];
  const topology = updateTopology(turn, request);
  if (updated.topologyEpoch < topology.epoch) {
    const statusDetail = `The member's topology epoch ${updated.topologyEpoch} is behind the group's topology epoch ${topology.epoch}.`;
    status.push({ statusCode: StatusCode.STALE_TOPOLOGY, statusDetail });
  }
  const { epoch: formerEpoch } = turn.group;
  const configured = updateEpoch(turn, topology, reported, needsAssignment);
  if (turn.group.epoch !== formerEpoch && !needsAssignment) turn.reportRebalance('the topics or the settings of the group changed');
  else if (turn.group.epoch !== formerEpoch)
    turn.reportRebalance(request.memberEpoch === 0 ? Reason.JOINED : 'a member changed', memberFields({ ...context, memberId }));
  updateOffsets(turn, request);
  if (wasEmpty) delayAssignment(turn);
  const delay = updateTarget(turn, configured);
  if (delay !== null) status.push(delay);

  const member = reconcileMember(turn, updated, reported);
  turn.setDeadline(sessionDeadline(groupId, memberId), settings.int('streams.session.timeout.ms'));
  if (request.shutdownApplication) requestShutdown(turn, memberId);
  if (configured.problem !== null) status.push(configured.problem);
  status.push(...commonStatus(turn, member, context.apiVersion));

  const tasksChanged = !sameOwnedTasks(before.assigned, member.assigned);
  // A client that missed a response reports other tasks than it should have. Apache Kafka does not repeat them, so nobody would run them.
  const isBehind = reported !== null && taskRoles.some((role) => !sameKeys(reported[role], member.assigned[role]));
  const showsTasks = isJoining || tasksChanged || isBehind;
  const endpointChanged = !sameEndpoint(before.userEndpoint, member.userEndpoint);
  if (endpointChanged || (tasksChanged && member.userEndpoint !== null)) turn.update({ endpointEpoch: group.live.endpointEpoch + 1 });
  const { endpointEpoch } = group.live;
  const result = resultOf(
    {
      memberId,
      memberEpoch: member.epoch,
      heartbeatIntervalMs: settings.int('streams.heartbeat.interval.ms'),
      taskOffsetIntervalMs: settings.int('streams.task.offset.interval.ms'),
      acceptableRecoveryLag: settings.long('streams.acceptable.recovery.lag'),
      status,
      activeTasks: showsTasks ? bySubtopology(member.assigned.active.keys()) : null,
      standbyTasks: showsTasks ? bySubtopology(member.assigned.standby.keys()) : null,
      warmupTasks: showsTasks ? bySubtopology(member.assigned.warmup.keys()) : null,
      endpointInformationEpoch: endpointEpoch,
      partitionsByUserEndpoint: endpointEpoch === request.endpointInformationEpoch ? null : partitionsByEndpoint(turn, configured),
    },
    configured.topicsToCreate,
  );
  turn.respond(context.token, result);
  return turn.end();
}

function existingGroup(environment: GroupEnvironment, groups: Groups, groupId: string, { now }: GroupContext): StreamsTurn {
  const group = groups.streams(groupId);
  if (group === null) throw new GroupError(ErrorCode.GROUP_ID_NOT_FOUND, `Streams group ${groupId} not found.`);
  return new StreamsTurn(environment, group, now);
}

/** Creates the group if it does not exist. An empty classic group becomes a streams group. */
function joinGroup(environment: GroupEnvironment, groups: Groups, groupId: string, { now }: GroupContext): StreamsTurn {
  const group = groups.streams(groupId);
  if (group !== null) return new StreamsTurn(environment, group, now);
  const classic = groups.classic(groupId);
  if (groups.logged(groupId) !== null || (classic !== null && classic.state !== 'Empty'))
    throw new GroupError(ErrorCode.GROUP_ID_NOT_FOUND, `Group ${groupId} is not a streams group.`);
  const turn = new StreamsTurn(environment, new StreamsGroup(groupId), now);
  if (classic !== null) {
    const events = [{ type: 'classic-group-removed', groupId } as const];
    turn.include({ records: [groupTombstone(groupId)], events, responses: [], deadlines: [] });
  }
  return turn;
}

function reportedTasks({ activeTasks, standbyTasks, warmupTasks }: Request): ReportedTasks {
  if (activeTasks === null || standbyTasks === null || warmupTasks === null) return null;
  return { active: new Set(tasksOf(activeTasks)), standby: new Set(tasksOf(standbyTasks)), warmup: new Set(tasksOf(warmupTasks)) };
}

/** The member with what the request changes. Fields that are null stay as they are, except that a member can join without an endpoint. */
function withRequest(member: StreamsMember, request: Request, { clientId, clientHost }: GroupContext): StreamsMember {
  const { userEndpoint, clientTags, topology } = request;
  const keepsEndpoint = userEndpoint === null && request.memberEpoch !== 0;
  return {
    ...member,
    instanceId: request.instanceId ?? member.instanceId,
    rackId: request.rackId ?? member.rackId,
    rebalanceTimeoutMs: request.rebalanceTimeoutMs === -1 ? member.rebalanceTimeoutMs : request.rebalanceTimeoutMs,
    topologyEpoch: topology?.epoch ?? member.topologyEpoch,
    processId: request.processId ?? member.processId,
    userEndpoint: keepsEndpoint ? member.userEndpoint : userEndpoint && endpointOf(userEndpoint),
    clientTags: clientTags === null ? member.clientTags : sortedPairs(clientTags),
    clientId,
    clientHost,
  };
}

/** The first member brings the topology. A member with an older one can stay, and learns that from its status. */
function updateTopology(turn: StreamsTurn, request: Request): Topology {
  const { group } = turn;
  const wanted = request.topology === null ? null : topologyOf(request.topology);
  if (group.topology === null) {
    if (wanted === null) throw new GroupError(ErrorCode.UNKNOWN_SERVER_ERROR, `Streams group ${group.groupId} has no topology.`);
    turn.write(topologyRecord(group.groupId, wanted));
    return wanted;
  }
  if (wanted !== null && wanted.epoch >= group.topology.epoch && !sameTopology(wanted, group.topology)) {
    const message = `Group ${group.groupId} has another topology with epoch ${group.topology.epoch}. Updates of the topology are not supported.`;
    throw new GroupError(ErrorCode.INVALID_REQUEST, message);
  }
  return group.topology;
}

function sameTopology(a: Topology, b: Topology): boolean {
  const bytes = (topology: Topology): string => {
    const subtopologies = topology.subtopologies.toSorted((one, other) => (one.subtopologyId < other.subtopologyId ? -1 : 1));
    return String(encodeGroupRecord(topologyRecord('', { ...topology, subtopologies })).value);
  };
  return bytes(a) === bytes(b);
}

/** Increases the group epoch if the group needs another assignment: for a member, a topic or a setting. */
function updateEpoch(turn: StreamsTurn, topology: Topology, reported: ReportedTasks, needsAssignment: boolean): ConfiguredTopology {
  const { group, topics } = turn;
  let { configured } = group.live;
  if (configured === null || group.live.comparedTopics !== topics) {
    configured = configureTopology(topology, topics);
    turn.update({ comparedTopics: topics, configured });
  }
  const { problem, metadataHash } = configured;
  if (problem === null && reported !== null) checkTasks(configured, reported);
  const changes = {
    metadataHash,
    validatedTopologyEpoch: problem === null ? topology.epoch : -1,
    assignmentSettings: assignmentSettings(turn),
  };
  const isSame =
    !needsAssignment &&
    metadataHash === group.metadataHash &&
    changes.validatedTopologyEpoch === group.validatedTopologyEpoch &&
    samePairs(changes.assignmentSettings, group.assignmentSettings);
  if (!isSame) turn.write(nextEpochRecord(group, changes));
  return configured;
}

function checkTasks({ subtopologies }: ConfiguredTopology, { active, standby, warmup }: NonNullable<ReportedTasks>): void {
  for (const { subtopologyId, partitions } of bySubtopology([...active, ...standby, ...warmup])) {
    const taskCount = subtopologies.get(subtopologyId)?.taskCount ?? 0;
    const unknown = partitions.find((partition) => partition < 0 || partition >= taskCount);
    if (unknown === undefined) continue;
    throw new GroupError(
      ErrorCode.INVALID_REQUEST,
      `Task ${taskId(subtopologyId, unknown)} does not exist: subtopology ${subtopologyId} has ${taskCount}.`,
    );
  }
}

function updateOffsets(turn: StreamsTurn, { memberId, taskOffsets, taskEndOffsets }: Request): void {
  if (taskOffsets === null && taskEndOffsets === null) return;
  const { live } = turn.group;
  const known = live.taskOffsets.get(memberId);
  const offsets: TaskOffsets = {
    offsets: taskOffsets === null ? (known?.offsets ?? new Map<TaskId, number>()) : offsetsOf(taskOffsets),
    endOffsets: taskEndOffsets === null ? (known?.endOffsets ?? new Map<TaskId, number>()) : offsetsOf(taskEndOffsets),
  };
  turn.update({ taskOffsets: new Map(live.taskOffsets).set(memberId, offsets) });
}

function offsetsOf(reported: NonNullable<Request['taskOffsets']>): Map<TaskId, number> {
  const offsets = new Map(reported.map(({ subtopologyId, partition, offset }) => [taskId(subtopologyId, partition), offset]));
  if (offsets.size !== reported.length) throw new GroupError(ErrorCode.INVALID_REQUEST, 'The task offsets name a task twice.');
  return offsets;
}

/** A group without members waits, because the instances of an application usually start together. */
function delayAssignment(turn: StreamsTurn): void {
  const delayMs = turn.settings.int('streams.initial.rebalance.delay.ms');
  if (delayMs === 0 || turn.group.live.isDelayed) return;
  turn.update({ isDelayed: true });
  turn.setDeadline(assignmentDeadline(turn.group.groupId), delayMs);
}

/** Moves the member towards the target, and sets the time limit for giving up tasks. */
function reconcileMember(turn: StreamsTurn, member: StreamsMember, reported: ReportedTasks): StreamsMember {
  const { group } = turn;
  const reconciled = reconcile(group, member, group.targets.get(member.memberId) ?? noTasks, reported);
  if (sameAssignment(member, reconciled)) return member;
  turn.write(currentAssignmentRecord(group.groupId, reconciled));
  const mustRevoke = reconciled.state === MemberState.UNREVOKED_TASKS;
  const deadline = memberDeadline('rebalance', group.groupId, member.memberId);
  turn.setDeadline(deadline, mustRevoke ? reconciled.rebalanceTimeoutMs : null);
  return reconciled;
}

function requestShutdown(turn: StreamsTurn, memberId: string): void {
  turn.update({ shutdownRequestedBy: turn.group.live.shutdownRequestedBy ?? memberId });
}

function commonStatus({ group }: StreamsTurn, { clientTags }: StreamsMember, apiVersion: number): Status[] {
  const status: Status[] = [];
  const { shutdownRequestedBy } = group.live;
  if (shutdownRequestedBy !== null) {
    const statusDetail = `Member ${shutdownRequestedBy} had a fatal error and asked the whole application to stop.`;
    status.push({ statusCode: StatusCode.SHUTDOWN_APPLICATION, statusDetail });
  }
  const required = group.assignmentSettings.find(({ key }) => key === RACK_AWARE_TAGS)?.value.split(',') ?? [];
  const missing = required.filter((tag) => !clientTags.some(({ key }) => key === tag));
  if (missing.length > 0 && apiVersion >= FIRST_VERSION_WITH_MISSING_TAGS) {
    const statusDetail = `The client has no tags ${missing.join(', ')}, over which standby tasks are spread. Set client.tag.${missing[0]} in its settings.`;
    status.push({ statusCode: StatusCode.MISSING_CLIENT_TAGS, statusDetail });
  }
  return status;
}

type EndpointPartitions = NonNullable<StreamsGroupHeartbeatResponse['partitionsByUserEndpoint']>[number];

/** Tells clients which instance can respond to interactive queries for a partition. */
function partitionsByEndpoint({ group, topics }: StreamsTurn, { subtopologies }: ConfiguredTopology): EndpointPartitions[] {
  const partitionsOf = (tasks: Iterable<TaskId>): EndpointPartitions['activePartitions'] =>
    bySubtopology(tasks).flatMap(({ subtopologyId, partitions }) =>
      (subtopologies.get(subtopologyId)?.sourceTopics ?? []).flatMap((topic) => {
        const count = topics.byName(topic)?.partitionCount ?? 0;
        const existing = partitions.filter((partition) => partition < count);
        return existing.length === 0 ? [] : [{ topic, partitions: existing }];
      }),
    );
  return [...group.members.values()].flatMap(({ userEndpoint, assigned }) => {
    if (userEndpoint === null) return [];
    const standbyPartitions = partitionsOf(new Set([...assigned.standby.keys(), ...assigned.warmup.keys()]));
    return [{ userEndpoint, activePartitions: partitionsOf(assigned.active.keys()), standbyPartitions }];
  });
}

/** A static member that leaves with epoch -2 keeps its place until its session expires. */
function leave(environment: GroupEnvironment, groups: Groups, request: Request, context: GroupContext): Decision {
  const { groupId, memberId, instanceId, memberEpoch } = request;
  const turn = existingGroup(environment, groups, groupId, context);
  const member = memberOf(turn.group, memberId, instanceId);
  if (request.shutdownApplication) requestShutdown(turn, memberId);
  if (memberEpoch === LEAVE_GROUP_STATIC_EPOCH) turn.write(currentAssignmentRecord(groupId, onLeave(member)));
  else removeMember(turn, memberId);
  turn.respond(context.token, resultOf({ memberId, memberEpoch }));
  return turn.end();
}

/** Its next owner may commit from any epoch on. */
function onLeave(member: StreamsMember): StreamsMember {
  const active = new Map([...member.assigned.active.keys()].map((task) => [task, 0]));
  return { ...member, epoch: LEAVE_GROUP_STATIC_EPOCH, assigned: { ...member.assigned, active }, pendingRevocation: noOwnedTasks };
}
