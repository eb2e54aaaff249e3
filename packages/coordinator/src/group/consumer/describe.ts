/** ConsumerGroupDescribe: consumer groups with their members, what these have, and what they will have. */
import { type Decoded, ErrorCode } from '@millrace/protocol/internal';
import type { ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse } from '@millrace/protocol/messages/consumer-group-describe';
import { respondOnly, type Decision, type GroupContext } from '../decision.js';
import type { GroupEnvironment, GroupTopics } from '../group-environment.js';
import type { Groups } from '../groups.js';
import type { ConsumerGroup } from './consumer-group.js';
import type { ConsumerMember, OwnedPartitions } from './consumer-member.js';
import { ascending } from './consumer-records.js';
import { assignorOf } from './target-assignment.js';

type Description = ConsumerGroupDescribeResponse['groups'][number];
type MemberDescription = Description['members'][number];

const MemberType = { CLASSIC: 0, CONSUMER: 1 } as const;

export function consumerGroupDescribe(
  environment: GroupEnvironment,
  groups: Groups,
  request: Decoded<ConsumerGroupDescribeRequest>,
  context: GroupContext,
): Decision {
  const described = request.groupIds.map((groupId): Description => {
    const group = groups.consumer(groupId);
    if (group !== null) return describe(environment, group);
    const isKnown = groups.classic(groupId) !== null || groups.logged(groupId) !== null;
    return refused(
      groupId,
      ErrorCode.GROUP_ID_NOT_FOUND,
      isKnown ? `Group ${groupId} is not a consumer group.` : `Group ${groupId} not found.`,
    );
  });
  const body: ConsumerGroupDescribeResponse = { throttleTimeMs: 0, groups: described };
  return respondOnly(context, body);
}

/** The description of a group that cannot be described. */
export function refused(groupId: string, errorCode: number, errorMessage: string | null): Description {
  return { errorCode, errorMessage, groupId, groupState: '', groupEpoch: 0, assignmentEpoch: 0, assignorName: '', members: [] };
}

function describe(environment: GroupEnvironment, group: ConsumerGroup): Description {
  const topics = environment.topics();
  return {
    errorCode: ErrorCode.NONE,
    groupId: group.groupId,
    groupState: group.state,
    groupEpoch: group.epoch,
    assignmentEpoch: group.assignmentEpoch,
    assignorName: assignorOf({ group, environment }),
    members: [...group.members.values()].map((member) => describeMember(group, member, topics)),
  };
}

function describeMember(group: ConsumerGroup, member: ConsumerMember, topics: GroupTopics): MemberDescription {
  return {
    memberId: member.memberId,
    instanceId: member.instanceId,
    rackId: member.rackId,
    memberEpoch: member.epoch,
    clientId: member.clientId,
    clientHost: member.clientHost,
    subscribedTopicNames: [...member.topicNames],
    subscribedTopicRegex: member.topicRegex,
    assignment: { topicPartitions: partitionsOf(ownedBy(member), topics) },
    targetAssignment: {
      topicPartitions: partitionsOf(group.targets.get(member.memberId) ?? new Map<string, ReadonlySet<number>>(), topics),
    },
    memberType: member.classic === null ? MemberType.CONSUMER : MemberType.CLASSIC,
  };
}

/** What the member has, including what it still must give up. */
function ownedBy({ assigned, pendingRevocation }: ConsumerMember): OwnedPartitions {
  const owned = new Map(assigned);
  for (const [topicId, partitions] of pendingRevocation) owned.set(topicId, new Map([...(owned.get(topicId) ?? []), ...partitions]));
  return owned;
}

function partitionsOf(assignment: ReadonlyMap<string, { keys(): Iterable<number> }>, topics: GroupTopics) {
  return [...assignment].flatMap(([topicId, partitions]) => {
    const topic = topics.byId(topicId);
    return topic === undefined ? [] : [{ topicId, topicName: topic.name, partitions: ascending(partitions.keys()) }];
  });
}
