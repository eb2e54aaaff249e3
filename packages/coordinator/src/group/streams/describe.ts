/** StreamsGroupDescribe: streams groups with their topology, and the tasks that their members have and will have. */
import { type Decoded, ErrorCode } from '@millrace/protocol/internal';
import type { StreamsGroupDescribeRequest, StreamsGroupDescribeResponse } from '@millrace/protocol/messages/streams-group-describe';
import { type Decision, type GroupContext, respondOnly } from '../decision.js';
import type { Groups } from '../groups.js';
import { STICKY_ASSIGNOR } from './sticky-assignor.js';
import type { StreamsGroup, Topology } from './streams-group.js';
import type { StreamsMember } from './streams-member.js';
import { bySubtopology, noTasks, type TaskId, taskId } from './tasks.js';

type Description = StreamsGroupDescribeResponse['groups'][number];
type MemberDescription = Description['members'][number];
type TopicInfo = Topology['subtopologies'][number]['stateChangelogTopics'][number];

/** Whether the response has the description of the topology, which Apache Kafka keeps in a plug-in. */
const DescriptionStatus = { NOT_REQUESTED: 0, NOT_STORED: 1 } as const;

export function streamsGroupDescribe(groups: Groups, request: Decoded<StreamsGroupDescribeRequest>, context: GroupContext): Decision {
  const topologyDescriptionStatus = request.includeTopologyDescription ? DescriptionStatus.NOT_STORED : DescriptionStatus.NOT_REQUESTED;
  const described = request.groupIds.map((groupId): Description => {
    const group = groups.streams(groupId);
    if (group !== null) return { ...describe(group), topologyDescriptionStatus };
    const isKnown = groups.classic(groupId) !== null || groups.logged(groupId) !== null;
    const errorMessage = `Group ${groupId} ${isKnown ? 'is not a streams group' : 'not found'}.`;
    return {
      errorCode: ErrorCode.GROUP_ID_NOT_FOUND,
      errorMessage,
      groupId,
      groupState: '',
      groupEpoch: 0,
      assignmentEpoch: 0,
      members: [],
    };
  });
  const body: StreamsGroupDescribeResponse = { throttleTimeMs: 0, groups: described };
  return respondOnly(context, body);
}

function describe(group: StreamsGroup): Description {
  return {
    errorCode: ErrorCode.NONE,
    groupId: group.groupId,
    groupState: group.state,
    groupEpoch: group.epoch,
    assignmentEpoch: group.assignmentEpoch,
    topology: group.topology && describeTopology(group, group.topology),
    members: [...group.members.values()].map((member) => describeMember(group, member)),
    assignorName: STICKY_ASSIGNOR,
  };
}

/** Internal topics have the number of partitions that was decided, if the group is ready. */
function describeTopology({ live }: StreamsGroup, { epoch, subtopologies }: Topology): Description['topology'] {
  const decided = live.configured?.problem === null ? live.configured.internalTopics : new Map<string, number>();
  const describeTopics = (topics: readonly TopicInfo[]) =>
    topics
      .map(({ name, partitions, replicationFactor, topicConfigs }) => ({
        name,
        partitions: decided.get(name) ?? partitions,
        replicationFactor,
        topicConfigs: topicConfigs.map(({ key, value }) => ({ key, value })),
      }))
      .toSorted((a, b) => (a.name < b.name ? -1 : 1));
  return {
    epoch,
    subtopologies: subtopologies
      .map((subtopology) => ({
        subtopologyId: subtopology.subtopologyId,
        sourceTopics: subtopology.sourceTopics.toSorted(),
        repartitionSinkTopics: subtopology.repartitionSinkTopics.toSorted(),
        stateChangelogTopics: describeTopics(subtopology.stateChangelogTopics),
        repartitionSourceTopics: describeTopics(subtopology.repartitionSourceTopics),
      }))
      .toSorted((a, b) => (a.subtopologyId < b.subtopologyId ? -1 : 1)),
  };
}

function describeMember({ targets, live }: StreamsGroup, member: StreamsMember): MemberDescription {
  const { memberId, assigned, clientTags, userEndpoint } = member;
  const target = targets.get(memberId) ?? noTasks;
  const reported = live.taskOffsets.get(memberId);
  return {
    memberId,
    memberEpoch: member.epoch,
    instanceId: member.instanceId,
    rackId: member.rackId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    topologyEpoch: member.topologyEpoch,
    processId: member.processId,
    userEndpoint,
    clientTags: [...clientTags],
    taskOffsets: offsetsOf(reported?.offsets),
    taskEndOffsets: offsetsOf(reported?.endOffsets),
    assignment: assignmentOf(assigned.active.keys(), assigned.standby.keys(), assigned.warmup.keys()),
    targetAssignment: assignmentOf(target.active, target.standby, target.warmup),
    isClassic: false,
  };
}

function assignmentOf(active: Iterable<TaskId>, standby: Iterable<TaskId>, warmup: Iterable<TaskId>): MemberDescription['assignment'] {
  return { activeTasks: bySubtopology(active), standbyTasks: bySubtopology(standby), warmupTasks: bySubtopology(warmup) };
}

function offsetsOf(offsets: ReadonlyMap<TaskId, number> = new Map()): MemberDescription['taskOffsets'] {
  return bySubtopology(offsets.keys()).flatMap(({ subtopologyId, partitions }) =>
    partitions.map((partition) => ({ subtopologyId, partition, offset: offsets.get(taskId(subtopologyId, partition)) ?? 0 })),
  );
}
